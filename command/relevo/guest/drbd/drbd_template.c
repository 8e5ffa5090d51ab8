// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drbd_template: relevo decides how a resource is protected against a split brain. From the model
 * it takes only the options that tune the network and the disks, and that name no other resource.
 */
#include "guest/drbd/drbd_template.h"

#include "cli/common.h"
#include "guest/drbd/drbd_config.h"
#include "guest/drbd/new_drbd.h"
#include "guest/guest.h"
#include "remote/host_facts.h"

#define HANDLER "/usr/lib/drbd/mirror-fence-peer"

/* An older release fails for this event, and DRBD would then disconnect. */
#define RESYNC_COMMAND HANDLER " before-resync-target || true"

/* Options that depend on each other. The defaults apply only if none of them is configured. */
struct option_group {
	const char *section, *names, *defaults;
};

static const struct option_group option_groups[] = {
	/*
	 * I/O is suspended until DRBD detects a lost peer, which takes up to 20 s by default.
	 * timeout must be below ping-int. This ko-count keeps the default limit of 42 s for a slow
	 * peer disk.
	 */
	{ "net", "ping-int ping-timeout timeout ko-count connect-int",
		"ping-int 2;\n\t\tping-timeout 20;\n\t\ttimeout 15;\n\t\tko-count 28;" },
	{ "net", "max-buffers max-epoch-size", DRBD_BUFFER_OPTIONS },
	{ "net", "verify-alg", "verify-alg sha256;" },
	{ "net",
		"sndbuf-size rcvbuf-size tcp-cork use-rle csums-alg csums-after-crash-only data-integrity-alg "
		"socket-check-timeout transport tls "
		"rr-conflict",
		NULL },
	{ "disk", DRBD_RESYNC_NAMES, DRBD_RESYNC_OPTIONS("\n\t\t") },
	{ "disk",
		"disk-timeout al-extents al-updates "
		"read-balancing discard-zeroes-if-aligned rs-discard-granularity disable-write-same",
		NULL },
	{ "startup", "wfc-timeout degr-wfc-timeout outdated-wfc-timeout", NULL },
	{ "handlers",
		"split-brain initial-split-brain out-of-sync local-io-error pri-lost pri-lost-after-sb "
		"pri-on-incon-degr quorum-lost",
		NULL },
};

/* These can cost data, and suit one VM but not another. They are taken only from a named model. */
const struct drbd_risky_option drbd_risky_options[] = {
	{ "net", "on-congestion", "block" },
	{ "net", "congestion-fill", NULL },
	{ "net", "congestion-extents", NULL },
	{ "net", "after-sb-0pri", "disconnect discard-zero-changes" },
	{ "net", "after-sb-1pri", "disconnect consensus" },
	{ "net", "after-sb-2pri", "disconnect" },
	{ "disk", "disk-barrier", NULL },
	{ "disk", "disk-flushes", "yes" },
	{ "disk", "disk-drain", "yes" },
	{ "disk", "md-flushes", "yes" },
	{ 0 },
};

static const struct option_group quorum_options = { "options",
	"on-no-quorum on-suspended-primary-outdated", NULL };

/* A value in the syntax of drbd.conf. */
static const char *format_value(const char *value, bool quote)
{
	static const char plain[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./";
	char *text = arena_alloc(2 * strlen(value) + 3), *at = text;

	if (!quote && *value && !value[strspn(value, plain)])
		return value;
	*at++ = '"';
	for (; *value; value++) {
		if (*value == '"')
			*at++ = '\\';
		*at++ = *value;
	}
	*at = '"';
	return text;
}

/* Options in <common> are not repeated, so that the new resource follows a change there. */
static void write_group(
	FILE *to, const struct option_group *group, const xmlNode *model, const xmlNode *common)
{
	const struct words *names = words_split(group->names);
	bool configured = false;

	for (int i = 0; i < names->count; i++) {
		const char *value = drbd_config_option(model, group->section, names->word[i]);
		const char *inherited = drbd_section_option(common, group->section, names->word[i]);

		if (*value && strcmp(value, inherited) != 0)
			fprintf(to, "\t\t%s %s;\n", names->word[i], format_value(value, false));
		configured = configured || *value || *inherited;
	}
	if (!configured && group->defaults)
		fprintf(to, "\t\t%s\n", group->defaults);
}

/*
 * What DRBD 8.4 needs for the guarantee of docs/drbd.md, whatever the model or <common> has. With
 * pass_on, one error makes the current replica Inconsistent, and an Outdated peer overwrites it.
 * Without suspend-io, a sync target that loses its source reports its pending writes as done.
 */
static void write_guarantee(
	FILE *to, const char *section, const xmlNode *model, const xmlNode *common)
{
	const char *on_error = drbd_config_option(model, "disk", "on-io-error");
	const char *inherited = drbd_section_option(common, section, "before-resync-target");
	const char *command = RESYNC_COMMAND;

	if (!*on_error)
		on_error = drbd_section_option(common, "disk", "on-io-error");
	if (strcmp(section, "disk") == 0)
		fprintf(to, "\t\ton-io-error %s;\n",
			strcmp(on_error, "call-local-io-error") == 0 ? on_error : "detach");
	if (strcmp(section, "options") == 0)
		fputs("\t\ton-no-data-accessible suspend-io;\n", to);
	if (strcmp(section, "handlers") != 0 || strstr(inherited, "mirror-fence-peer"))
		return;
	/* A command in <common>, such as an LVM snapshot, stays in effect. */
	if (*inherited)
		command = arena_printf(RESYNC_COMMAND "; %s", inherited);
	fprintf(to, "\t\tbefore-resync-target %s;\n", format_value(command, true));
}

/* Two hosts need fencing, because neither has a majority alone. */
static void write_protection(FILE *to, const char *section, const struct new_drbd *mirror,
	const xmlNode *common, bool is_version_9)
{
	bool has_tiebreaker = mirror->tiebreaker.node;
	bool fences = !has_tiebreaker ||
		      strstr(drbd_config_option(mirror->model, "net", "fencing"), "resource-");
	const char *protocol = drbd_config_option(mirror->model, "net", "protocol");

	if (strcmp(section, "net") == 0)
		fprintf(to,
			"\t\tcram-hmac-alg sha256;\n\t\tshared-secret @SECRET@;\n\t\tprotocol %s;\n",
			*protocol ? protocol : "C");
	if (fences && strcmp(section, is_version_9 ? "net" : "disk") == 0)
		fputs("\t\tfencing resource-and-stonith;\n", to);
	if (fences && strcmp(section, "handlers") == 0)
		fputs("\t\tfence-peer \"" HANDLER " fence-peer\";\n\t\tunfence-peer \"" HANDLER
		      " unfence-peer\";\n",
			to);
	if (!is_version_9) {
		write_guarantee(to, section, mirror->model, common);
		return;
	}
	if (strcmp(section, "disk") == 0)
		write_group(to, &(struct option_group){ section, "on-io-error", NULL },
			mirror->model, common);
	if (strcmp(section, "options") != 0)
		return;
	write_group(to, &(struct option_group){ section, "on-no-data-accessible", NULL },
		mirror->model, common);
	fputs("\t\tauto-promote no;\n", to);
	if (has_tiebreaker) {
		fputs("\t\tquorum majority;\n", to);
		write_group(to, &quorum_options, mirror->model, common);
	} else if (*drbd_section_option(common, "options", "quorum")) {
		fputs("\t\tquorum off;\n", to);
	}
}

static void write_section(FILE *to, const char *section, const struct new_drbd *mirror,
	const struct host_facts *facts)
{
	const xmlNode *common = xml_child(xmlDocGetRootElement(facts->drbd), "common");
	struct arena_text text;
	FILE *list = arena_text_open(&text);
	const char *options;

	write_protection(list, section, mirror, common, atoi(facts->module) >= 9);
	for (size_t i = 0; i < ARRAY_SIZE(option_groups); i++)
		if (strcmp(option_groups[i].section, section) == 0)
			write_group(list, &option_groups[i], mirror->model, common);
	for (const struct drbd_risky_option *risky = drbd_risky_options; risky->name; risky++)
		if (mirror->like && strcmp(risky->section, section) == 0)
			write_group(list, &(struct option_group){ section, risky->name, NULL },
				mirror->model, common);
	options = arena_text_close(&text);
	if (*options)
		fprintf(to, "\t%s {\n%s\t}\n", section, options);
}

static const char *format_address(const char *address, int port)
{
	return arena_printf(
		strchr(address, ':') ? "address ipv6 [%s]:%d;" : "address %s:%d;", address, port);
}

/* Each link has its own addresses, because the tiebreaker is often reached by another network. */
static void write_connections(FILE *to, const struct new_drbd *mirror, const char *const names[2])
{
	static const char format[] = "\tconnection { host %s %s host %s %s }\n";
	const char *third = format_value(mirror->tiebreaker.facts.name, mirror->quote_names);

	fprintf(to, "\ton %s { node-id 2; disk none; }\n", third);
	fprintf(to, format, names[0], format_address(mirror->address[0], mirror->port), names[1],
		format_address(mirror->address[1], mirror->port));
	for (int i = 0; i < 2; i++)
		fprintf(to, format, names[i],
			format_address(mirror->tiebreaker.host_address[i], mirror->port), third,
			format_address(mirror->tiebreaker.address[i], mirror->port));
}

const char *drbd_template_write(const struct guest *guest, const struct new_drbd *mirror)
{
	static const char *const sections[] = { "options", "net", "disk", "startup", "handlers" };
	const char *disk = arena_printf("/dev/%s/%s", mirror->group, mirror->volume), *names[2];
	struct arena_text text;
	FILE *to = arena_text_open(&text);

	fprintf(to, "resource %s {\n\tdevice /dev/drbd%d;\n\tmeta-disk %s;\n",
		format_value(mirror->name, mirror->quote_names), mirror->minor,
		format_value(arena_printf("%s.md", disk), false));
	if (!mirror->adopted)
		fprintf(to, "\tdisk %s;\n", format_value(disk, false));
	for (size_t i = 0; i < ARRAY_SIZE(sections); i++)
		write_section(to, sections[i], mirror, &guest->facts[mirror->host[0]]);
	for (int i = 0; i < 2; i++) {
		names[i] = format_value(guest->facts[mirror->host[i]].name, mirror->quote_names);
		fprintf(to, "\ton %s { ", names[i]);
		if (mirror->adopted)
			fprintf(to, "disk %s; ",
				format_value(i == 0 ? mirror->adopted : disk, false));
		/* DRBD 9 would derive the ids from the addresses, and its metadata keeps them. */
		if (mirror->tiebreaker.node || atoi(guest->facts[mirror->host[0]].module) >= 9)
			fprintf(to, "node-id %d; ", i);
		if (!mirror->tiebreaker.node)
			fprintf(to, "%s ", format_address(mirror->address[i], mirror->port));
		fputs("}\n", to);
	}
	if (mirror->tiebreaker.node)
		write_connections(to, mirror, names);
	fputs("}\n", to);
	return arena_text_close(&text);
}
