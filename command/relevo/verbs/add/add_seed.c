// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_seed: the ISO from which cloud-init reads the VM's host name, keys and address, in the format
 * of the NoCloud data source (volume "cidata"). The keys go into meta-data, so that --user-data is
 * passed unchanged.
 */
#include "verbs/add/add_seed.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/host_name.h"
#include "base/value.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "net/prefix.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "verbs/add/add_context.h"

/* libvirt's AppArmor profile does not let a VM read below /etc. */
#define IMAGE_DIRECTORY "/var/lib/libvirt/images"

#define KEYS_MAX      65536
#define USER_DATA_MAX (1 << 20)

/* The next line of a public key file that is neither empty nor a comment, or NULL. */
static const char *next_key(char **rest)
{
	char *line;

	while ((line = strsep(rest, "\r\n"))) {
		line += strspn(line, " \t");
		if (*line && *line != '#')
			return line;
	}
	return NULL;
}

static char *read_keys(void)
{
	size_t size, bom_size;
	char *text = file_text(add_options.key, KEYS_MAX, &size);

	if (!text)
		return NULL;
	bom_size = value_byte_order_mark(text, size);
	memmove(text, text + bom_size, size - bom_size + 1);
	return text;
}

static enum exit_code check_keys(void)
{
	auto_free char *text = read_keys();
	char *rest = text;
	const char *key;
	int count = 0;

	if (!text)
		return cli_error(errno, NULL, "cannot read '%s'", add_options.key);
	if (strstr(text, "PRIVATE KEY"))
		return cli_error(0, "the public one ends with .pub", "'%s' is a private key",
			add_options.key);
	for (; (key = next_key(&rest)); count++)
		if (!strstr(key, "ssh-") && !strstr(key, "ecdsa-"))
			return cli_error(0, "ssh-keygen makes one, in a file that ends with .pub",
				"'%s' has a line that is no public key of ssh", add_options.key);
	return count ? EXIT_OK : cli_error(0, NULL, "there is no key in '%s'", add_options.key);
}

enum exit_code add_check_seed(void)
{
	enum exit_code code = add_options.key ? check_keys() : EXIT_OK;
	const struct prefix *address = &add_options.address, *gateway = &add_options.gateway;
	const char *problem = address->family ? prefix_unusable(address) : NULL;
	auto_free char *data = NULL;
	size_t size;

	if (code != EXIT_OK)
		return code;
	if (add_options.user_data) {
		data = file_text(add_options.user_data, USER_DATA_MAX, &size);
		if (!data)
			return cli_error(errno, NULL, "cannot read '%s'", add_options.user_data);
	}
	if (problem)
		return cli_error(0, NULL, "--address %s", problem);
	if (address->family && address->length == PREFIX_NO_LENGTH)
		return cli_error(
			0, "192.0.2.155/24, say", "--address has no length of its network");
	if (gateway->family && (!address->family || !prefix_contains(address, gateway)))
		return cli_error(0, NULL, "--gateway is not in the network of --address");
	return EXIT_OK;
}

bool add_has_seed(void)
{
	return add_options.image;
}

const char *add_seed_path(struct add *add)
{
	return arena_printf(IMAGE_DIRECTORY "/%s-seed.iso", add->name);
}

/* Underscores and dots in the VM's name become hyphens, because a host name cannot have them. */
static const char *write_meta_data(struct add *add)
{
	const char *text = arena_printf("instance-id: %s\nlocal-hostname: ", add->uuid);
	auto_free char *keys = add_options.key ? read_keys() : NULL;
	char *rest = keys;
	const char *key;

	for (const char *c = add->name; *c; c++)
		text = arena_printf("%s%c", text, strchr("_.", *c) ? '-' : *c);
	text = arena_printf("%s\n%s", text, keys ? "public-keys:\n" : "");
	while (keys && (key = next_key(&rest))) {
		text = arena_printf("%s  - '", text);
		for (; *key; key++)
			text = arena_printf(*key == '\'' ? "%s''" : "%s%c", text, *key);
		text = arena_printf("%s'\n", text);
	}
	return text;
}

/* The name servers of this host, except those on a loopback address. */
static const char *write_resolvers(void)
{
	size_t size;
	auto_free char *text = file_text("/etc/resolv.conf", KEYS_MAX, &size);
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
	const char *self = add->guest.self,
		   *directory = arena_printf(IMAGE_DIRECTORY "/%s-seed", add->name);
	const char *other = host_name_equal(add->home, self) ? add->peer : add->home;
	struct plan_step *step;

	step = plan_add_step(plan, self, "mkdir -p -m 700 %s", directory);
	shell_add(&step->run, "relevo_write_file %s/meta-data", directory);
	step->input = write_meta_data(add);
	if (add_options.user_data)
		plan_add_step(plan, self, "relevo_copy_user_data %s %s/user-data",
			add_options.user_data, directory);
	else
		plan_add_step(plan, self, "relevo_write_file %s/user-data", directory)->input =
			"#cloud-config\n";
	if (add_options.address.family)
		plan_add_step(plan, self, "relevo_write_file %s/network-config", directory)->input =
			write_network_config(add);
	step = plan_add_step(plan, self, "relevo_pack_seed %s", directory);
	shell_add(&step->run, "scp -pq %s.iso %s:" IMAGE_DIRECTORY "/", directory, other);
}
