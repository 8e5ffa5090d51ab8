/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the user wants of a service. One parser reads options, changes and the CIB. Pure. */
#ifndef RELEVO_SERVICE_SETTINGS_H
#define RELEVO_SERVICE_SETTINGS_H

#include "cli/common.h"

enum service_key {
	SERVICE_ADDRESS,    /* 192.0.2.100/24,2001:db8::100/64 */
	SERVICE_TO,         /* web*:80,[2001:db8::7]:80; without it there is no balancer */
	SERVICE_PORT,       /* 80,443 */
	SERVICE_TCP,        /* yes */
	SERVICE_CHECK,      /* /health */
	SERVICE_STICKY,     /* source or cookie */
	SERVICE_PIN,        /* yes */
	SERVICE_TLS,        /* yes */
	SERVICE_PEERS_PORT, /* 10240 */
	SERVICE_HOSTS,      /* a,b */
	SERVICE_ZONE,
	SERVICE_KEYS,
};

/* Each value is in its canonical form, in the arena; NULL if it is not set. */
struct service_settings {
	const char *value[SERVICE_KEYS];
};

/* The name in the CIB and on the command line. */
const char *service_key_name(enum service_key key);

/* A valid value, for a hint. */
const char *service_key_example(enum service_key key);

/*
 * Sets a value, or clears it with "-". In a list, "+A" adds and "-A" removes an item. Removing an
 * absent item is a mistake, unless the change `is_repeated`. Returns NULL, or what is wrong.
 */
const char *service_set(struct service_settings *settings, enum service_key key, const char *text,
	bool is_repeated);

/* The items of a list. */
const struct words *service_list(const struct service_settings *settings, enum service_key key);

/* Chooses the default port. Returns NULL, or why the values do not fit together. */
const char *service_complete(struct service_settings *settings);

/* With a certificate, every port has TLS, except HTTP's port 80. */
bool service_port_has_tls(const struct service_settings *settings, const char *port);

/* True if it listens on just the ports of its backends, of which each port then reaches its own. */
bool service_has_port_pools(const struct service_settings *settings);

/* The name of HAProxy's backend section for a listening port. */
const char *service_pool(
	const char *name, const struct service_settings *settings, const char *port);

/* Whether clients would reach a backend of another protocol. `old` is from before the change. */
enum port_mix { PORTS_APART, PORTS_MAY_MIX, PORTS_MIXED };
enum port_mix service_find_port_mix(
	const struct service_settings *settings, const struct service_settings *old);

/* An item of SERVICE_TO. */
enum target_kind { TARGET_VMS, TARGET_ADDRESS, TARGET_NAME /* of a VM, or else of a host */ };
struct service_target {
	enum target_kind kind;
	const char *host, *port; /* an IPv6 address has no brackets */
};
struct service_target service_target(const char *item);

/* "HOST:PORT", with brackets around an IPv6 address. */
const char *service_endpoint(const char *host, const char *port);

/* An item of SERVICE_ADDRESS without its length. */
const char *service_bare_address(const char *item);

/* The canonical form of a host's address, without a length; NULL if the text is none. */
const char *service_host_address(const char *text);

#endif
