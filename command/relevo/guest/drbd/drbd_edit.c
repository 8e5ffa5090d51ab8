// SPDX-License-Identifier: GPL-2.0-or-later
/* drbd_edit: commands that change or remove a resource in the administrator's DRBD files. */
#include "guest/drbd/drbd_edit.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "remote/operation.h"
#include "remote/plan.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"

static const char *format_endpoint(const char *address, const char *port)
{
	return strchr(address, ':') ? arena_printf("[%s]:%s", address, port)
				    : arena_printf("%s:%s", address, port);
}

struct commands drbd_replace_peer(
	const xmlNode *peer, const char *host, const char *address, bool dry_run)
{
	const xmlNode *endpoint = xml_child(peer, "address");
	const char *port = xml_get(endpoint, "port");
	/*
	 * DRBD 8.4 accepts a peer that knows the secret, from any address. So the secret changes
	 * whenever a host loses its replica.
	 */
	const char *secret =
		host && xml_is(peer, "name", DRBD_VACANT_HOST) ? "keep-secret" : "new-secret";
	const char *file = drbd_config_file(peer->parent, NULL),
		   *lines = drbd_config_range(peer->parent);
	const char *old = xml_text(endpoint);
	struct commands commands;

	if (!host) {
		host = DRBD_VACANT_HOST;
		address = strchr(old, ':') ? "::1" : "127.0.0.1";
	}
	commands = shell_command("relevo_drbd_draft_peer %s %s %s %s %s %s %s %s", file, lines,
		xml_get(peer->parent, "name"), xml_get(peer, "name"), format_endpoint(old, port),
		host, format_endpoint(address, port), secret);
	if (dry_run)
		shell_add(&commands, "rm %s.new", file);
	else
		shell_add(&commands, "relevo_drbd_install_draft %s", file);
	return commands;
}

/* Skips to the end of the next block in braces, ignoring comments and quoted strings. */
static const char *skip_block(const char *position, const char *end)
{
	int depth = 0;

	for (; position < end; position++) {
		if (*position == '#')
			while (position + 1 < end && position[1] != '\n')
				position++;
		else if (*position == '"')
			while (position + 1 < end && *++position != '"')
				;
		else if (*position == '{')
			depth++;
		else if (*position == '}' && --depth == 0)
			return position + 1;
	}
	return position;
}

/* True if the text has only white space and comments. */
static bool has_only_comments(const char *at, const char *end)
{
	while (at < end && (strchr(" \t\r\n", *at) || *at == '#')) {
		if (*at == '#')
			while (at < end && *at != '\n')
				at++;
		else
			at++;
	}
	return at >= end;
}

/* The beginning of a line, counted from 1. */
static const char *find_line(const char *text, const char *end, int line)
{
	for (int i = 1; i < line && text < end; i++) {
		const char *next = memchr(text, '\n', (size_t)(end - text));

		text = next ? next + 1 : end;
	}
	return text;
}

static bool begins_resource(const char *line)
{
	line += strspn(line, " \t");
	return strncmp(line, "resource", 8) == 0 && line[8] && strchr(" \t\r\n\"", line[8]);
}

int drbd_resource_lines(
	const struct guest *guest, const struct drbd_replica *replica, struct drbd_lines *ret)
{
	size_t size;
	const char *text =
		reply_part(guest->reply[replica->host - guest->facts], replica->file, &size);
	const char *end = text + size, *begin, *after, *block;

	if (!size)
		return -ENOENT;
	/* drbdadm names the line of the opening brace, which may be below the word "resource". */
	ret->first = replica->line;
	begin = find_line(text, end, ret->first);
	while (ret->first > 1 && !begins_resource(begin))
		begin = find_line(text, end, --ret->first);
	after = skip_block(begin, end);
	block = memchr(begin, '{', (size_t)(after - begin));
	ret->last = ret->first;
	for (const char *at = begin; at < after; at++)
		ret->last += *at == '\n';
	if (!begins_resource(begin) || !block || after <= find_line(text, end, replica->line) ||
		!memmem(begin, (size_t)(block - begin), replica->mirror, strlen(replica->mirror)) ||
		!has_only_comments(after, find_line(after, end, 2)))
		return -EINVAL;
	ret->is_whole_file = has_only_comments(text, begin) && has_only_comments(after, end);
	return 0;
}

enum exit_code drbd_check_removable(const struct guest *guest, const char *resource)
{
	guest_each_replica (replica, guest) {
		struct drbd_lines lines;
		int r = strcmp(replica->mirror, resource) == 0
				? drbd_resource_lines(guest, replica, &lines)
				: 0;

		if (r == -ENOENT)
			return cli_error(0, NULL, "'%s' stays: cannot read '%s' on '%s'",
				guest->name, replica->file, replica->host->host);
		if (r < 0)
			return cli_error(0, "give it lines of its own",
				"DRBD resource '%s' shares a line with other text in '%s' on '%s'",
				resource, replica->file, replica->host->host);
	}
	return drbd_check_configured(
		guest_mirror_primitive(guest, resource), guest->facts, guest->count);
}

struct commands drbd_remove_resource(const struct guest *guest, int host, const char *resource)
{
	struct commands commands = { 0 };

	guest_each_replica (replica, guest) {
		struct drbd_lines lines;

		if (commands.text || replica->host != &guest->facts[host] ||
			strcmp(replica->mirror, resource) != 0 ||
			drbd_resource_lines(guest, replica, &lines) < 0)
			continue;
		shell_add(&commands, "drbdadm down %s", resource);
		if (lines.is_whole_file)
			shell_add(&commands, "rm %s", replica->file);
		else
			shell_add(&commands, "relevo_drbd_remove_lines %s %s %d %d", resource,
				replica->file, lines.first, lines.last);
	}
	return commands;
}

void drbd_plan_tiebreaker_removal(
	struct plan *plan, const struct guest *guest, const char *resource)
{
	const xmlNode *config = NULL;

	for (int i = 0; i < guest->count && !config; i++)
		config = drbd_config_find(guest->facts[i].drbd, resource);
	cib_each_node (node, xmlDocGetRootElement(guest->cib)) {
		const char *name = xml_get(node, "uname");

		if (guest_host_number(guest, name) >= 0 ||
			!drbd_host_is_diskless(drbd_config_host(config, name)))
			continue;
		if (arena_own(host_run(guest->self, name,
			    shell_command("relevo_drbd_has_own_file %s", resource), 20000, NULL)))
			plan_add_step(plan, name, "relevo_drbd_remove_unfinished %s", resource)
				->no_rollback = true;
		else
			cli_report(guest->name,
				"DRBD resource '%s' will stay in the configuration of its tiebreaker '%s': delete it there afterwards",
				resource, name);
	}
}

struct commands drbd_remove_state(const struct guest *guest, const char *resource)
{
	const xmlNode *primitive = guest_mirror_primitive(guest, resource);
	const char *id = primitive ? xml_get(primitive, "id") : resource;
	const char *prefix = arena_printf("%s.", id);
	struct words instances = { 0 };

	words_add(&instances, id);
	cib_each_of_agent (other, xmlDocGetRootElement(guest->cib), mirror_agents)
		if (strncmp(xml_get(other, "id"), prefix, strlen(prefix)) == 0)
			words_add(&instances, xml_get(other, "id"));
	return shell_command("relevo_drbd_remove_state %s %p", resource, &instances);
}

enum exit_code drbd_check_not_moving(const struct guest *guest)
{
	if (!operation_new(guest->cib, "vm", guest->id, DRBD_MOVE_TOPIC)->is_resumed)
		return EXIT_OK;
	return cli_error(0,
		"relevo status shows how to finish it, and how to dismiss it, which leaves both the old and the new replica in place",
		"the move of a replica of '%s' has not finished", guest->name);
}
