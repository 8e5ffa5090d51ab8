// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * doctor_drbd: checks that DRBD keeps the data safe while a resource has lost its peer. drbdadm(8)
 * prints each resource's own options, and the inherited ones in <common>.
 */
#include "verbs/doctor/doctor_drbd.h"

#include "cli/common.h"
#include "cli/quote.h"
#include "cluster/node_status.h"
#include "cluster/replica_state.h"
#include "guest/drbd/drbd_config.h"
#include "guest/drbd/drbd_edit.h"
#include "guest/drbd/drbd_template.h"
#include "verbs/doctor/doctor_drbd_peers.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"
#include "verbs/doctor/doctor_mirrors.h"

#define HANDLER "/usr/lib/drbd/mirror-fence-peer"

/* The secret in the example of drbd.conf(5). */
#define KNOWN_SECRET "FooFunFactory"

/* How drbdadm is called for a configuration. */
static const char *write_drbdadm(const char *file)
{
	return *file ? arena_printf("drbdadm -c %s", shell_word(file)) : "drbdadm";
}

void check_drbd_resource(struct doctor *doctor)
{
	if (doctor->facts->drbd_problem) {
		doctor_find(doctor, "drbdadm cannot read DRBD's configuration on '%s': %s",
			doctor->facts->node, doctor->facts->drbd_problem);
		doctor_advise(doctor,
			"fix the reported error; `%s dump` checks the whole configuration",
			write_drbdadm(doctor->facts->drbd_file));
	}
	for (doctor_each(mirror, doctor->facts, mirror, mirrors)) {
		if (!doctor->facts->drbd || drbd_config_host(mirror->resource, doctor->facts->node))
			continue;
		doctor_find(doctor,
			"DRBD's configuration on '%s' has no resource '%s'%s, which cluster resource '%s' needs",
			doctor->facts->node, mirror->name, mirror->resource ? " for this node" : "",
			xml_get(mirror->primitive, "id"));
		doctor_advise(doctor, "copy its file in /etc/drbd.d from a node that has it");
	}
}

struct option {
	const char *name, *value;
};

/*
 * Writes the arguments with which sed edits the resource that begins in `line`. They replace the
 * old value, insert the option at the start of the section, or add the section. They add no line,
 * which would shift the line numbers in the commands for other resources.
 */
static void write_edits(FILE *to, const xmlNode *resource, int line, const char *section,
	const struct option *options)
{
	bool has_section = drbd_config_section(resource, section) != NULL;

	fprintf(to, " -e '%s!b' -e '/^\\s*common\\b/,$b'", drbd_config_range(resource));
	if (!has_section)
		fprintf(to, " -e '%ds@{@& %s {", line, section);
	for (; options->name; options++)
		if (!has_section)
			fprintf(to, " %s %s;", options->name, options->value);
		else if (*drbd_section_option(resource, section, options->name))
			fprintf(to, " -e 's@\\(^\\|[^-]\\)\\b%s *[^;]*;@\\1%s %s;@'", options->name,
				options->name, options->value);
		else
			fprintf(to, " -e 's@\\b%s\\s*{@& %s %s;@'", section, options->name,
				options->value);
	if (!has_section)
		fputs(" }@'", to);
}

/*
 * Suggests the command that sets options in the resource's file. It undoes the edit unless drbdadm
 * then shows each option, because DRBD calls no handler while a file cannot be parsed. `options`
 * ends with an empty entry.
 */
static void set_options(struct doctor *doctor, const struct doctor_mirror *mirror,
	const char *section, const struct option *options)
{
	const xmlNode *resource = mirror->resource;
	const char *name = shell_word(mirror->name);
	const char *drbdadm = write_drbdadm(xml_get(resource->parent, "file"));
	int line, count = 0;
	const char *file = drbd_config_file(resource, &line), *quoted = shell_word(file);
	const char *settings = "";
	struct arena_text command;
	FILE *to;

	if (!*file)
		return;
	to = arena_text_open(&command);
	/*
	 * The running resource comes first, because the checks read only the file. DRBD reads the
	 * handlers at each call. `adjust` would also attach, connect or bring up.
	 */
	if (strcmp(section, "handlers") != 0) {
		fprintf(to, "%s %s-options", drbdadm,
			strcmp(section, "options") == 0 ? "resource" : section);
		for (const struct option *option = options; option->name; option++)
			fprintf(to, " --%s=%s", option->name, option->value);
		fprintf(to, " %s; ", name);
	}
	fputs("sed -i~", to);
	write_edits(to, resource, line, section, options);
	fprintf(to, " %s && { %s dump %s | tr -s ' ' | grep -cF", quoted, drbdadm, name);
	for (; options->name; options++, count++) {
		fprintf(to, " -e ' %s %s;'", options->name, options->value);
		settings = arena_printf("%s %s %s;", settings, options->name, options->value);
	}
	fprintf(to, " | grep -qx %d || ! mv %s~ %s; }", count, quoted, quoted);
	doctor_advise(doctor,
		"set `%s {%s }` with this command, and by hand if it prints an error or fails; then run `relevo doctor` on the resource's other hosts, whose files may differ",
		section, settings);
	doctor_shell(doctor, "%s", arena_text_close(&command));
}

/* DRBD 9 has the policy in the section net, 8.4 in disk. */
static const char *policy_section(const xmlNode *resource)
{
	return xml_child(resource, "connection") ? "net" : "disk";
}

static bool has_policy(const xmlNode *resource)
{
	const char *policy = drbd_config_option(resource, policy_section(resource), "fencing");

	return *policy && strcmp(policy, "dont-care") != 0;
}

void check_drbd_fencing(struct doctor *doctor, const struct doctor_mirror *mirror)
{
	if (has_policy(mirror->resource) || drbd_has_quorum(mirror->resource))
		return;
	doctor_find(doctor, "DRBD resource '%s' has neither a fencing policy nor a quorum",
		mirror->name);
	set_options(doctor, mirror, policy_section(mirror->resource),
		(struct option[]){ { "fencing", "resource-and-stonith" }, { 0 } });
}

/* True if a handler runs this program, from any directory. */
static bool runs_program(const char *handler, const char *program)
{
	size_t length = strcspn(handler, " ");
	const char *slash = memrchr(handler, '/', length);
	const char *name = slash ? slash + 1 : handler;

	return strncmp(name, program, strlen(program)) == 0;
}

static bool has_our_handlers(const xmlNode *resource)
{
	return runs_program(drbd_config_option(resource, "handlers", "fence-peer"),
		       "mirror-fence-peer") &&
	       runs_program(drbd_config_option(resource, "handlers", "unfence-peer"),
		       "mirror-fence-peer");
}

/* The command that DRBD 8.4 runs before a resync instead of relevo's, perhaps ""; or NULL. */
static const char *find_other_resync_command(const struct doctor_mirror *mirror)
{
	const char *command =
		drbd_config_option(mirror->resource, "handlers", "before-resync-target");
	bool needs_ours = !xml_child(mirror->resource, "connection") &&
			  strcmp(cib_parameter(mirror->primitive, "role_by"), "consumer") == 0;

	return needs_ours && !strstr(command, "mirror-fence-peer") ? command : NULL;
}

static const struct option resync_option = { "before-resync-target",
	"\"" HANDLER " before-resync-target || true\"" };

void check_drbd_handler(struct doctor *doctor, const struct doctor_mirror *mirror)
{
	const char *const ours[] = { "ocf:relevo:mirror", NULL };
	const char *fence = drbd_config_option(mirror->resource, "handlers", "fence-peer");
	const char *resync = find_other_resync_command(mirror);

	if (drbd_has_quorum(mirror->resource) ||
		(*fence && (!cib_is_agent(mirror->primitive, ours) ||
				   has_our_handlers(mirror->resource))))
		return;
	if (!*fence)
		doctor_find(doctor, "DRBD resource '%s' has no fence-peer handler", mirror->name);
	else if (!runs_program(fence, "mirror-fence-peer"))
		doctor_find(doctor, "DRBD resource '%s' has another fence-peer handler: %s",
			mirror->name, fence);
	else
		doctor_find(doctor,
			"DRBD resource '%s' has no unfence-peer handler of the same kind",
			mirror->name);
	set_options(doctor, mirror, "handlers",
		(struct option[]){ { "fence-peer", "\"" HANDLER " fence-peer\"" },
			{ "unfence-peer", "\"" HANDLER " unfence-peer\"" },
			resync && !*resync ? resync_option : (struct option){ 0 }, { 0 } });
}

void check_drbd_resync_handler(struct doctor *doctor, const struct doctor_mirror *mirror)
{
	const char *command = find_other_resync_command(mirror);

	if (!command || !has_our_handlers(mirror->resource))
		return;
	doctor_find(doctor, "DRBD resource '%s' does not call mirror-fence-peer before a resync",
		mirror->name);
	if (*command)
		doctor_advise(doctor, "on both hosts, begin its before-resync-target with: " HANDLER
				      " before-resync-target || true;");
	else
		set_options(doctor, mirror, "handlers", (struct option[]){ resync_option, { 0 } });
}

void check_drbd_error_policy(struct doctor *doctor, const struct doctor_mirror *mirror)
{
	const char *on_error = drbd_config_option(mirror->resource, "disk", "on-io-error");
	const char *on_no_data =
		drbd_config_option(mirror->resource, "options", "on-no-data-accessible");

	if (xml_child(mirror->resource, "connection"))
		return;
	if (strcmp(on_error, "pass_on") == 0) {
		doctor_find(doctor,
			"DRBD resource '%s' keeps a disk after an error, and an Outdated peer can then overwrite it",
			mirror->name);
		set_options(doctor, mirror, "disk",
			(struct option[]){ { "on-io-error", "detach" }, { 0 } });
	}
	/* The agent of a VM that promotes the resource can end its suspended I/O. */
	if (strcmp(on_no_data, "suspend-io") != 0 &&
		find_mirror_owner(doctor, domain_agent, mirror->name)) {
		doctor_find(doctor,
			"DRBD resource '%s' acknowledges pending writes if it loses its sync source (upgrade both hosts first)",
			mirror->name);
		set_options(doctor, mirror, "options",
			(struct option[]){ { "on-no-data-accessible", "suspend-io" }, { 0 } });
	}
}

/* There is no command, because an administrator may have chosen these options for a reason. */
void check_drbd_risky_options(struct doctor *doctor, const struct doctor_mirror *mirror)
{
	struct words found = { 0 };

	for (const struct drbd_risky_option *risky = drbd_risky_options; risky->name; risky++) {
		const char *value =
			drbd_config_option(mirror->resource, risky->section, risky->name);

		if (*value && risky->safe && !words_contain(words_split(risky->safe), value))
			words_add(&found, arena_printf("%s %s", risky->name, value));
	}
	if (!found.count)
		return;
	doctor_find(doctor, "DRBD resource '%s' has options that can cost data: %s", mirror->name,
		words_join(&found, ", "));
	doctor_advise(doctor,
		"on each host, remove them from the resource or from DRBD's common section, and run `drbdadm adjust` while no VM migrates; flushes may stay off if the disks' caches have a battery");
}

void check_drbd_peer(struct doctor *doctor, const struct doctor_mirror *mirror)
{
	const char *handler = drbd_config_option(mirror->resource, "handlers", "fence-peer");

	if (has_policy(mirror->resource) && runs_program(handler, "mirror-fence-peer"))
		report_unidentified_peer(doctor, mirror->resource);
}

void check_drbd_primaries(struct doctor *doctor, const struct doctor_mirror *mirror)
{
	const char *value = drbd_config_option(mirror->resource, "net", "allow-two-primaries");

	if (!*value || strcmp(value, "no") == 0 || cib_is_promotable(cib_clone(mirror->primitive)))
		return;
	doctor_find(doctor, "DRBD resource '%s' always allows two primaries", mirror->name);
	set_options(
		doctor, mirror, "net", (struct option[]){ { "allow-two-primaries", "no" }, { 0 } });
}

void check_drbd_secret(struct doctor *doctor, const struct doctor_mirror *mirror)
{
	const char *secret = drbd_config_option(mirror->resource, "net", "shared-secret");

	if (*secret && !*drbd_config_option(mirror->resource, "net", "cram-hmac-alg")) {
		doctor_find(doctor,
			"DRBD resource '%s' has a shared-secret, but no cram-hmac-alg that uses it",
			mirror->name);
		set_options(doctor, mirror, "net",
			(struct option[]){ { "cram-hmac-alg", "sha256" }, { 0 } });
	} else if (strcmp(secret, KNOWN_SECRET) == 0) {
		doctor_find(doctor, "DRBD resource '%s' has the shared-secret of DRBD's manual",
			mirror->name);
		doctor_advise(doctor,
			"replace it by what `openssl rand -hex 24` prints, the same on each node of "
			"the DRBD resource, and run `drbdadm adjust` there");
	}
}

/* The peer's <host> in a resource. DRBD 8.4 has only one peer, and does not name it. */
static const xmlNode *find_peer(
	const struct doctor *doctor, const xmlNode *resource, const char *peer)
{
	const xmlNode *host = drbd_config_host(resource, peer);

	if (host)
		return host;
	host = xml_child(resource, "host");
	while (host && host == drbd_config_host(resource, doctor->facts->node))
		host = xml_next(host, "host");
	return host;
}

static bool is_online(const struct doctor *doctor, const xmlNode *peer)
{
	status_each_node (node, doctor->monitor)
		if (drbd_config_host(peer->parent, node.name) == peer)
			return node.online && !node.standby;
	return false;
}

static void report_cut(
	struct doctor *doctor, const struct doctor_mirror *mirror, const struct drbd_peer *cut)
{
	const xmlNode *peer = find_peer(doctor, mirror->resource, cut->name);
	const char *name = shell_word(mirror->name);
	const char *drbdadm = write_drbdadm(mirror->file);

	if (xml_is(peer, "name", DRBD_VACANT_HOST)) {
		doctor_find(doctor, "DRBD resource '%s' has no second replica: its host has left",
			mirror->name);
		doctor_advise(doctor, "run `relevo join HOST` here to add a new one");
	}
	if (!peer || !is_online(doctor, peer))
		return;
	if (split_brain_is_published(doctor->cib, mirror->name)) {
		doctor_find(doctor, "DRBD resource '%s' is in a split brain with '%s'",
			mirror->name, xml_get(peer, "name"));
		doctor_shell(doctor, "relevo recover %s", name);
		return;
	}
	doctor_find(doctor, "DRBD resource '%s' has no connection with '%s': %s", mirror->name,
		xml_get(peer, "name"), cut->state);
	if (strcmp(cut->state, "StandAlone") == 0)
		doctor_shell(doctor, "%s connect %s", drbdadm, name);
	else
		doctor_advise(doctor,
			"let its TCP port %s through the firewalls of both nodes, or see why it is "
			"not up on '%s'",
			xml_get(xml_child(peer, "address"), "port"), xml_get(peer, "name"));
}

void check_drbd_connection(struct doctor *doctor, const struct doctor_mirror *mirror)
{
	for (int i = 0; i < mirror->state.peers; i++)
		if (mirror->state.peer[i].connection != DRBD_CONNECTED)
			report_cut(doctor, mirror, &mirror->state.peer[i]);
}

/* Reconnecting makes the replica a sync target, which a Primary cannot be. */
void check_drbd_generation(struct doctor *doctor)
{
	for (doctor_each(replica, doctor->facts, mirror, mirrors)) {
		const char *name = shell_word(replica->name);
		const char *drbdadm = write_drbdadm(replica->file);

		if (!replica->is_new)
			continue;
		doctor_find(doctor, "DRBD resource '%s' has the UUID of a new disk on '%s'",
			replica->name, doctor->facts->node);
		if (replica->state.role == DRBD_PRIMARY) {
			doctor_advise(doctor,
				"move what uses it to the other node (`relevo move`), "
				"and run `relevo doctor` here again");
			continue;
		}
		doctor_advise(doctor,
			"the command starts a full resync of this replica; meanwhile the peer has the only UpToDate replica");
		doctor_shell(
			doctor, "%s disconnect %s && %s connect %s", drbdadm, name, drbdadm, name);
	}
}

void check_drbd_quorum(struct doctor *doctor, const struct doctor_mirror *mirror)
{
	const char *quorum = drbd_config_option(mirror->resource, "options", "quorum");
	int hosts = 0;

	xml_each (host, mirror->resource, "host")
		hosts++;
	if (hosts != 2 || !drbd_has_quorum(mirror->resource) || strcmp(quorum, "1") == 0)
		return;
	doctor_find(
		doctor, "DRBD resource '%s' has two hosts and 'quorum %s'", mirror->name, quorum);
	set_options(doctor, mirror, "options", (struct option[]){ { "quorum", "off" }, { 0 } });
	doctor_advise(doctor,
		"add a tiebreaker; or run this on both nodes, and then set the fencing policy and handlers that doctor asks for");
}
