// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_seed: the ISO from which cloud-init reads the VM's host name, keys and address, in the format
 * of the NoCloud data source (volume "cidata"). The keys go into meta-data, so that --user-data is
 * passed unchanged.
 */
#include "verbs/add/add_seed.h"

#include <arpa/inet.h>
#include <sys/socket.h>

#include "base/file.h"
#include "base/state.h"
#include "base/value.h"
#include "cli/common.h"
#include "guest/guest_identity.h"
#include "guest/guest_parts.h"
#include "net/prefix.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "verbs/add/add_context.h"
#include "verbs/add/add_keys.h"

#define RESOLV_CONF_MAX 65536
#define USER_DATA_MAX   (1 << 20)

/* True if cloud-init knows the format of user-data by its beginning. It ignores any other. */
static bool has_header(const char *text)
{
	static const char *const headers[] = { "#cloud-config", "#!", "#include", "#cloud-boothook",
		"#part-handler", "## template:", "Content-Type:", "MIME-Version:", "From " };

	text += strspn(text, " \t\r\n");
	for (size_t i = 0; i < ARRAY_SIZE(headers); i++)
		if (strncasecmp(text, headers[i], strlen(headers[i])) == 0)
			return true;
	return false;
}

/* Other programs than cloud-init read user-data too, so an unknown format is no reason to refuse.
 */
static enum exit_code check_user_data(struct add *add)
{
	const char *path = add_options.user_data;
	size_t size;
	auto_free char *data = file_text(path, USER_DATA_MAX, &size);

	if (!data)
		return cli_error(errno, NULL, "cannot read '%s'", path);
	if (strncmp(data, "\xff\xfe", 2) == 0 || strncmp(data, "\xfe\xff", 2) == 0)
		return cli_error(0, "save it as UTF-8",
			"'%s' is UTF-16, which cloud-init does not read", path);
	add->has_binary_user_data = strlen(data) != size || strncmp(data, "\x1f\x8b", 2) == 0;
	if (strncmp(data, "\x1f\x8b", 2) != 0 &&
		!has_header(data + value_byte_order_mark(data, size)))
		add_note(add,
			"cloud-init will ignore '%s', because it does not begin with a line such as #cloud-config",
			path);
	return EXIT_OK;
}

enum exit_code add_check_seed(struct add *add)
{
	const struct prefix *address = &add_options.address, *gateway = &add_options.gateway;
	const char *problem = address->family ? prefix_unusable(address) : NULL;

	if ((add_options.key && add_read_keys(add) != EXIT_OK) ||
		(add_options.user_data && check_user_data(add) != EXIT_OK))
		return EXIT_REFUSED;
	if (problem)
		return cli_error(0, NULL, "--address %s", problem);
	if (add_has_seed() && address->family && address->length == PREFIX_NO_LENGTH)
		return cli_error(0, "such as 192.0.2.155/24", "--address has no prefix length");
	if (gateway->family && (!address->family || address->length == PREFIX_NO_LENGTH ||
				       !prefix_contains(address, gateway)))
		return cli_error(0, NULL, "--gateway is not in the network of --address");
	if (add_has_seed() && !add_options.key && !add_options.user_data)
		add_note(add,
			"if this is a cloud image, nobody can log in, because those have no password: give --key=FILE or --user-data=FILE");
	if (!add_has_seed() && (add_options.key || add_options.user_data))
		add_note(add, "--key and --user-data have no effect without --image");
	if (!add_has_seed() && address->family)
		add_note(add,
			"it keeps its own network settings; the address is recorded for load balancers");
	return EXIT_OK;
}

bool add_has_seed(void)
{
	return add_options.image;
}

/*
 * Underscores and dots in the VM's name become hyphens, because a host name cannot have them.
 * relevo_seed_owner recognizes the seeds of all releases by the first two lines.
 */
static const char *write_meta_data(struct add *add)
{
	struct arena_text text;
	FILE *to = arena_text_open(&text);

	/* Without quotes YAML would read a name such as "no" as a boolean. */
	fprintf(to, "instance-id: %s\nlocal-hostname: '", add->uuid);
	for (const char *c = add->name; *c; c++)
		fputc(strchr("_.", *c) ? '-' : *c, to);
	fputs(add->keys ? "'\npublic-keys:\n" : "'\n", to);
	for (int i = 0; add->keys && i < add->keys->count; i++) {
		fputs("  - '", to);
		for (const char *c = add->keys->word[i]; *c; c++)
			fprintf(to, *c == '\'' ? "'%c" : "%c", *c);
		fputs("'\n", to);
	}
	return arena_text_close(&text);
}

/* The name servers of this host, except those on a loopback address. */
static const char *write_resolvers(void)
{
	size_t size;
	auto_free char *text = file_text("/etc/resolv.conf", RESOLV_CONF_MAX, &size);
	const char *list = "";
	char *rest = text, *line, server[64];

	while (text && (line = strsep(&rest, "\n"))) {
		struct prefix address;

		if (sscanf(line, "nameserver %63s", server) == 1 &&
			prefix_parse(server, &address) == 0 && !prefix_loopback(&address))
			list = arena_printf("%s%s%s", list, *list ? ", " : "", server);
	}
	return *list ? arena_printf("        dns_nameservers: [%s]\n", list) : "";
}

static const char *write_network_config(struct add *add)
{
	char address[PREFIX_TEXT_MAX], gateway[PREFIX_TEXT_MAX];
	bool is_ipv6 = add_options.address.family == AF_INET6;
	const char *text = arena_printf(
		"version: 1\nconfig:\n  - type: physical\n    name: eth0\n    mac_address: '%s'\n"
		"    subnets:\n      - type: static%s\n        address: %s\n",
		add->mac, is_ipv6 ? "6" : "", prefix_format(&add_options.address, address));

	if (add_options.gateway.family)
		text = arena_printf("%s        gateway: %s\n", text,
			prefix_format(&add_options.gateway, gateway));
	return arena_printf("%s%s", text, write_resolvers());
}

/* The seed may contain passwords. Only root can read it until libvirt gives it to qemu's user. */
void add_plan_seed(struct add *add)
{
	struct plan *plan = &add->plan;
	const char *self = add->guest.self;
	/* A host that does not run the VM keeps no copy. */
	bool is_kept = guest_host_number(&add->guest, self) >= 0;
	const char *temporary = arena_printf(STATE_DIR "/seed-%s", add->name);
	const char *directory =
		arena_printf("%s/%s-seed", is_kept ? GUEST_SEED_DIRECTORY : temporary, add->name);
	struct plan_step *step;

	if (!is_kept) {
		step = plan_add_step(plan, self, "rm -rf %s", temporary);
		step->undo = step->run;
	}
	step = plan_add_step(plan, self, "relevo_check_absent %s", directory);
	shell_add(&step->run, "mkdir -p -m 700 %s", directory);
	shell_add(&step->run, "relevo_write_file %s/meta-data", directory);
	step->input = write_meta_data(add);
	if (add->has_binary_user_data)
		plan_add_step(
			plan, self, "cp -- %s %s/user-data", add_options.user_data, directory);
	else if (add_options.user_data)
		plan_add_step(plan, self, "relevo_copy_user_data %s %s/user-data",
			add_options.user_data, directory);
	else
		plan_add_step(plan, self, "relevo_write_file %s/user-data", directory)->input =
			"#cloud-config\n";
	if (add_options.address.family)
		plan_add_step(plan, self, "relevo_write_file %s/network-config", directory)->input =
			write_network_config(add);
	step = plan_add_step(plan, self, "relevo_pack_seed %s", directory);
	for (int i = 0; i < add->guest.count; i++)
		if (!host_name_equal(add->guest.hosts[i], self))
			shell_add(&step->run, "scp -pq %s.iso %s:" GUEST_SEED_DIRECTORY "/",
				directory, add->guest.hosts[i]);
	if (!is_kept)
		shell_add(&step->run, "rm -rf %s", temporary);
}

struct words add_seed_files(struct add *add)
{
	struct words files = { 0 };

	words_add(&files, guest_seed_path(add->name));
	words_add(&files, arena_printf(GUEST_SEED_DIRECTORY "/%s-seed", add->name));
	return files;
}
