// SPDX-License-Identifier: GPL-2.0-or-later
/* drbd_edit: commands that change or remove a resource in the administrator's DRBD files. */
#include "guest/drbd_edit.h"

#include <libxml/tree.h>
#include <stdio.h>
#include <string.h>

#include "base/xml.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "remote/host_facts.h"
#include "remote/plan.h"

/* The lines of its file that a resource has, for sed: "5,17". */
static const char *find_lines(struct plan *plan, const xmlNode *resource, char ret_file[256])
{
	int first = 1, last = 0, line;
	char file[256];

	sscanf(xml_get(resource, "conf-file-line"), "%255[^:]:%d", ret_file, &first);
	xml_each (other, resource->parent, "resource")
		if (sscanf(xml_get(other, "conf-file-line"), "%255[^:]:%d", file, &line) == 2 &&
			strcmp(file, ret_file) == 0 && line > first && (!last || line <= last))
			last = line - 1;
	return last ? plan_text(plan, "%d,%d", first, last) : plan_text(plan, "%d,\\$", first);
}

/* "192.0.2.2:7781", as sed and grep look for it. */
static const char *write_address(struct plan *plan, const xmlNode *element, const char *address)
{
	const char *port = xml_get(element, "port");

	return strchr(address, ':') ? plan_text(plan, "\\[%s]:%s", address, port)
				    : plan_text(plan, "%s:%s", address, port);
}

/*
 * DRBD 8.4 lets in who knows the secret, from any address: a host that has left must not know it.
 * The shell there makes the new one, so that nobody sees it.
 */
static const char new_secret[] = "s/(shared-secret\\s+)(\"[^\"]*\"|[^;]*)/\\1$(od -An -N24 -tx1 "
				 "/dev/urandom | tr -d ' \\n')/\n";

const char *join_give_half(struct plan *plan, const xmlNode *replica, const char *host,
	const char *address, bool tries)
{
	const xmlNode *element = xml_child(replica, "address");
	const char *name = xml_get(replica->parent, "name"), *secret = host ? "" : new_secret;
	char file[256] = "", old[256];
	const char *lines = find_lines(plan, replica->parent, file), *line;

	xml_copy_text(old, sizeof(old), element);
	if (!host) {
		host = DRBD_VACANT_HOST;
		address = strchr(old, ':') ? "::1" : "127.0.0.1";
	}
	address = write_address(plan, element, address);
	line = plan_text(plan,
		"file=%s\ncp -p $file $file.new\nsed -Ef - $file >$file.new <<END\n"
		"%s{\ns/\\bon\\s+\"?%s\"?(\\s|\\{|\\$)/on %s\\1/\ns/%s%s\\b/%s/\n%s}\nEND\n"
		"[ $(drbdadm -c $file.new dump %s | grep -c -e '^ *on %s {' -e 'address.* %s;') = 2 ] || {\n"
		"rm $file.new; echo \"mirror '%s' needs lines of its own in $file, with 'on %s {'\" >&2; exit 1; }\n",
		plan_word(plan, file), lines, xml_get(replica, "name"), host,
		strchr(old, ':') ? "" : "\\b", write_address(plan, element, old), address, secret,
		name, host, address, name, xml_get(replica, "name"));
	/* A number that another mirror has would keep drbdadm from all of them. */
	return plan_text(plan, "%s%s", line,
		tries ? "rm $file.new\n"
		      : "cp -p $file $file.old\nsync $file.new\nmv $file.new $file\n"
			"drbdadm sh-nop || { mv $file.old $file; exit 1; }\nrm $file.old\n");
}

/* The end of the braces that open from `at` on, outside of comments and quotes. */
static const char *skip_block(const char *at, const char *end)
{
	int depth = 0;

	for (; at < end; at++) {
		if (*at == '#')
			while (at + 1 < end && at[1] != '\n')
				at++;
		else if (*at == '"')
			while (at + 1 < end && *++at != '"')
				;
		else if (*at == '{')
			depth++;
		else if (*at == '}' && --depth == 0)
			return at + 1;
	}
	return at;
}

/* True if there is nothing but blanks and comments. */
static bool is_empty(const char *at, const char *end)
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

int guest_resource_end(const struct guest *guest, int host, const char *file, int line)
{
	size_t size;
	const char *text = host_part(guest->reply[host], file, &size), *end = text + size;
	const char *begin = text, *after;
	int last = line;

	if (!size)
		return -1;
	for (int i = 1; i < line && begin < end; i++) {
		const char *next = memchr(begin, '\n', (size_t)(end - begin));

		begin = next ? next + 1 : end;
	}
	after = skip_block(begin, end);
	if (is_empty(text, begin) && is_empty(after, end))
		return 0;
	for (const char *at = begin; at < after; at++)
		last += *at == '\n';
	return last;
}

const char *remove_mirror_line(
	struct plan *plan, const struct guest *guest, int host, const char *mirror)
{
	const char *name = plan_word(plan, mirror);

	for (int i = 0; i < guest->replicas; i++) {
		const struct drbd_replica *replica = &guest->replica[i];
		const char *file = plan_word(plan, replica->file);
		int last;

		if (replica->host != &guest->facts[host] || strcmp(replica->mirror, mirror) != 0)
			continue;
		last = guest_resource_end(guest, host, replica->file, replica->line);
		return last ? plan_text(plan,
				      "drbdadm down %s\nsed -n %dp %s | grep -qw %s\nsed -i %d,%dd %s",
				      name, replica->line, file, name, replica->line, last, file)
			    : plan_text(plan, "drbdadm down %s\nrm %s", name, file);
	}
	return "";
}

const char *remove_mirror_states(struct plan *plan, const struct guest *guest, const char *mirror)
{
	const xmlNode *primitive = guest_mirror_primitive(guest, mirror);
	const char *name = plan_word(plan, mirror);
	const char *id = primitive ? plan_word(plan, xml_get(primitive, "id")) : name;

	return plan_text(plan,
		" /run/relevo/mirror-%s /run/relevo/mirror-%s[.:]* /run/relevo/mirror-of-%s.lock"
		" /run/relevo/fence-%s.lock /run/relevo/unfenced-%s /run/relevo/unfencing-%s.lock",
		id, id, name, name, name, name);
}
