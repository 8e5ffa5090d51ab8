// SPDX-License-Identifier: GPL-2.0-or-later
/* drbd_edit: commands that change or remove a resource in the administrator's DRBD files. */
#include "guest/drbd_edit.h"

#include <libxml/tree.h>
#include <stdio.h>
#include <string.h>

#include "base/xml.h"
#include "cli/arena.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "remote/reply.h"
#include "remote/shell.h"

/* The file of a resource, and the range of its lines for sed: "5,17". */
static const char *find_lines(const xmlNode *resource, char ret_file[256])
{
	int first = 1, last = 0, line;
	char file[256];

	sscanf(xml_get(resource, "conf-file-line"), "%255[^:]:%d", ret_file, &first);
	xml_each (other, resource->parent, "resource")
		if (sscanf(xml_get(other, "conf-file-line"), "%255[^:]:%d", file, &line) == 2 &&
			strcmp(file, ret_file) == 0 && line > first && (!last || line <= last))
			last = line - 1;
	return last ? arena_printf("%d,%d", first, last) : arena_printf("%d,$", first);
}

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
	 * when a host is removed.
	 */
	const char *secret = host ? "keep-secret" : "new-secret";
	char file[256] = "", old[256];
	const char *lines = find_lines(peer->parent, file);
	struct commands commands;

	xml_copy_text(old, sizeof(old), endpoint);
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

int drbd_resource_last_line(const struct guest *guest, int host, const char *file, int line)
{
	size_t size;
	const char *text = reply_part(guest->reply[host], file, &size), *end = text + size;
	const char *begin = text, *after;
	int last = line;

	if (!size)
		return -1;
	for (int i = 1; i < line && begin < end; i++) {
		const char *next = memchr(begin, '\n', (size_t)(end - begin));

		begin = next ? next + 1 : end;
	}
	after = skip_block(begin, end);
	if (has_only_comments(text, begin) && has_only_comments(after, end))
		return 0;
	for (const char *at = begin; at < after; at++)
		last += *at == '\n';
	return last;
}

struct commands drbd_remove_resource(const struct guest *guest, int host, const char *resource)
{
	struct commands commands = { 0 };

	for (int i = 0; i < guest->replicas && !commands.text; i++) {
		const struct drbd_replica *replica = &guest->replica[i];
		int last;

		if (replica->host != &guest->facts[host] || strcmp(replica->mirror, resource) != 0)
			continue;
		last = drbd_resource_last_line(guest, host, replica->file, replica->line);
		shell_add(&commands, "drbdadm down %s", resource);
		if (last)
			shell_add(&commands, "relevo_drbd_remove_lines %s %s %d %d", resource,
				replica->file, replica->line, last);
		else
			shell_add(&commands, "rm %s", replica->file);
	}
	return commands;
}

struct commands drbd_remove_state(const struct guest *guest, const char *resource)
{
	const xmlNode *primitive = guest_mirror_primitive(guest, resource);

	return shell_command("relevo_drbd_remove_state %s %s", resource,
		primitive ? xml_get(primitive, "id") : resource);
}
