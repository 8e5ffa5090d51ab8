// SPDX-License-Identifier: GPL-2.0-or-later
/* service_haproxy: each block ends inside the section that the user's next lines extend. */
#include "balancing/service_haproxy.h"

#include "cli/common.h"

#define add_line(lines, ...) words_add(lines, arena_printf(__VA_ARGS__))

/* HAProxy looks a name up only once. Without an answer, it takes the address after this. */
#define FALLBACK " init-addr libc,"

static bool is_sticky_by(const struct service *service, const char *key)
{
	const char *value = service->settings.value[SERVICE_STICKY];

	return value && strcmp(value, key) == 0;
}

/* After a reload, a backend that is down gets requests until its first check. */
static void write_global(struct words *lines)
{
	add_line(lines, "global");
	add_line(lines, "\tlog /dev/log local0 notice");
	add_line(lines, "\tuser haproxy");
	add_line(lines, "\tgroup haproxy");
	add_line(lines, "\tmax-spread-checks 1ms");
}

static bool has_version(const struct service *service, const char *version)
{
	for (int i = 0; i < service->hosts.count; i++)
		if (strverscmp(service->host[i].version, version) < 0)
			return false;
	return true;
}

/* A connection that a lost backend does not accept is retried on another one. */
static void write_defaults(struct words *lines, const struct service *service)
{
	bool is_tcp = service->settings.value[SERVICE_TCP];

	add_line(lines, "defaults");
	add_line(lines, "\tmode %s", is_tcp ? "tcp" : "http");
	add_line(lines, "\tlog global");
	add_line(lines, "\tretries 3");
	add_line(lines, "\toption redispatch 1");
	add_line(lines, "\ttimeout connect 2s");
	add_line(lines, "\ttimeout check 10s");
	add_line(lines, "\ttimeout client %s", is_tcp ? "1h" : "60s");
	add_line(lines, "\ttimeout server %s", is_tcp ? "1h" : "60s");
	if (is_tcp)
		return;
	add_line(lines, "\ttimeout tunnel 1h");
	add_line(lines, "\ttimeout http-request 10s");
	add_line(lines, "\ttimeout http-keep-alive 10s");
	/* Later releases close idle connections at a reload, and with them a request on its way. */
	if (has_version(service, "2.4.11"))
		add_line(lines, "\toption idle-close-on-response");
}

/* With a single host, the old process still hands its table to the new one through this section. */
static void write_peers(
	struct words *lines, const struct service *service, const struct words *peers)
{
	add_line(lines, "peers %s", service->name);
	for (int i = 0; i < peers->count; i++)
		add_line(lines, "\tpeer %s %s", service->host[i].hostname,
			service_endpoint(
				peers->word[i], service->settings.value[SERVICE_PEERS_PORT]));
	words_add(lines, "");
}

/* "transparent" binds an address that is on another host, so that HAProxy is ready when it moves.
 */
static void write_frontend(struct words *lines, const struct service *service,
	const struct service_additions *additions)
{
	const struct service_settings *settings = &service->settings;
	const struct words *addresses = service_list(settings, SERVICE_ADDRESS);
	const struct words *ports = service_list(settings, SERVICE_PORT);
	const char *tls = arena_printf(" ssl crt %s", service->certificate_path);

	if (service->certificates > 1)
		tls = arena_printf("%s crt " SERVED_CERTIFICATES, tls, service->name);
	add_line(lines, "frontend %s", service->name);
	for (int i = 0; i < addresses->count; i++)
		for (int j = 0; j < ports->count; j++)
			add_line(lines, "\tbind %s transparent%s",
				service_endpoint(
					service_bare_address(addresses->word[i]), ports->word[j]),
				service_port_has_tls(settings, ports->word[j]) ? tls : "");
	if (!settings->value[SERVICE_TCP]) {
		add_line(lines, "\toption forwardfor");
		add_line(lines, "\thttp-request set-header X-Forwarded-Proto https if { ssl_fc }");
		add_line(lines,
			"\thttp-request set-header X-Forwarded-Proto http unless { ssl_fc }");
	}
	if (service_has_port_pools(settings)) /* the first rule that matches wins */
		service_additions_copy_rules(additions, lines);
	for (int i = 1; i < ports->count && service_has_port_pools(settings); i++)
		add_line(lines, "\tuse_backend %s if { dst_port %s }",
			service_pool(service->name, settings, ports->word[i]), ports->word[i]);
	add_line(lines, "\tdefault_backend " SERVED_BACKEND, service->name);
}

/* A table of type ipv6 holds IPv4 clients too. A name that does not resolve stops no other server.
 */
static void write_backend(struct words *lines, const struct service *service, const char *port)
{
	const char *const *value = service->settings.value;
	const char *pool = service_pool(service->name, &service->settings, port);

	add_line(lines, "backend %s", pool);
	add_line(lines, "\tbalance %s", value[SERVICE_TCP] ? "leastconn" : "roundrobin");
	if (value[SERVICE_CHECK])
		add_line(lines, "\toption httpchk GET '%s'", value[SERVICE_CHECK]);
	if (is_sticky_by(service, "source")) {
		add_line(
			lines, "\tstick-table type ipv6 size 1m expire 8h peers %s", service->name);
		add_line(lines, "\tstick on src");
	}
	if (is_sticky_by(service, "cookie"))
		add_line(lines, "\tcookie relevo-%s%s insert indirect nocache httponly",
			service->name, strchr(pool, ':') ? arena_printf(".%s", port) : "");
	add_line(lines,
		"\tdefault-server check inter 2s fastinter 500ms downinter 1s fall 3 rise 2 init-addr libc,none");
	if (has_version(service, "2.3"))
		add_line(lines, "\toption srvtcpka\n\tsrvtcpka-idle 10s\n\tsrvtcpka-intvl 5s");
	/* A web server may fail its check to finish its requests, which have their own timeout. */
	if (!value[SERVICE_CHECK] || value[SERVICE_TCP])
		add_line(lines, "\tdefault-server on-marked-down shutdown-sessions");
}

/*
 * A process from before a reload runs no checks, so the kernel must notice a dead host. HAProxy 2.6
 * ignores tcp-ut in default-server, so the user's own value can only switch ours off there.
 */
static void write_servers(
	struct words *lines, const struct service *service, const char *port, const char *additions)
{
	const char *limit = additions && strstr(additions, "tcp-ut") ? "" : " tcp-ut 30s";
	bool has_pools = service_has_port_pools(&service->settings);

	for (struct backend *server = service->backends.first; server; server = server->next) {
		const char *cookie = arena_printf(
			" cookie %08x", (unsigned)words_hash(&(struct words){ &server->name, 1 }));

		if (has_pools && strcmp(server->port, port) != 0)
			continue;
		add_line(lines, "\tserver %s %s%s%s%s", server->name,
			service_endpoint(server->host, server->port),
			server->fallback ? arena_printf(FALLBACK "%s", server->fallback) : "",
			is_sticky_by(service, "cookie") ? cookie : "", limit);
	}
}

/* The user's lines extend the first port's pool, so the pools of the other ports get a copy. */
static void write_other_pools(
	struct words *lines, const struct service *service, const char *additions)
{
	const struct words *ports = service_list(&service->settings, SERVICE_PORT);

	for (int i = 1; i < ports->count && service_has_port_pools(&service->settings); i++) {
		write_backend(lines, service, ports->word[i]);
		if (additions && *additions)
			add_line(lines, "%.*s", (int)strlen(additions) - 1, additions);
		write_servers(lines, service, ports->word[i], additions);
		words_add(lines, "");
	}
}

const char *service_haproxy_fallback(const char *file, const struct backend *server)
{
	const char *start =
		arena_printf(" %s" FALLBACK, service_endpoint(server->host, server->port));
	const char *at = file ? strstr(file, start) : NULL;

	if (!at)
		return NULL;
	at += strlen(start);
	return service_host_address(arena_printf("%.*s", (int)strcspn(at, " \t\r\n"), at));
}

const char *service_haproxy_file(const struct service *service, const struct words *peers,
	const struct service_additions *additions)
{
	struct words lines[SERVICE_BLOCKS] = { 0 };
	const char *port = service_list(&service->settings, SERVICE_PORT)->word[0];
	const char *blocks[SERVICE_BLOCKS];

	write_global(&lines[BLOCK_GLOBAL]);
	write_defaults(&lines[BLOCK_DEFAULTS], service);
	if (is_sticky_by(service, "source"))
		write_peers(&lines[BLOCK_FRONTEND], service, peers);
	write_frontend(&lines[BLOCK_FRONTEND], service, additions);
	write_other_pools(&lines[BLOCK_BACKEND], service, additions->text[BLOCK_SERVERS]);
	write_backend(&lines[BLOCK_BACKEND], service, port);
	write_servers(&lines[BLOCK_SERVERS], service, port, additions->text[BLOCK_SERVERS]);
	for (int i = 0; i < SERVICE_BLOCKS; i++)
		blocks[i] = lines[i].count ? arena_printf("%s\n", words_join(&lines[i], "\n")) : "";
	return service_file_format(service->name, blocks, additions);
}
