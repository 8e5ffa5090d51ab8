/* SPDX-License-Identifier: GPL-2.0-or-later */
/* DRBD's configuration as `drbdadm dump-xml` prints it. A NULL configuration is empty. */
#ifndef RELEVO_DRBD_CONFIG_H
#define RELEVO_DRBD_CONFIG_H

#include "cli/common.h"
#include "drbd/drbd.h"
#include "remote/host_facts.h"

/* The <resource> after `last`, or the first with NULL. Nested <config> elements are other files. */
const xmlNode *drbd_config_next(const xmlDoc *config, const xmlNode *last);

/* NOLINTBEGIN(bugprone-macro-parentheses): the first argument is a declared name */
#define drbd_config_each(resource, config)                                                         \
	for (const xmlNode *resource = drbd_config_next(config, NULL); resource;                   \
		resource = drbd_config_next(config, resource))
/* NOLINTEND(bugprone-macro-parentheses) */

/* The <resource> with this name, or NULL. */
const xmlNode *drbd_config_find(const xmlDoc *config, const char *name);

/* The <host> of a resource or connection, or NULL. Letter case and domain may differ. */
const xmlNode *drbd_config_host(const xmlNode *resource, const char *host);

/* True if a <host>, which may be NULL, has exactly this name, as drbdadm requires on that host. */
bool drbd_host_has_uname(const xmlNode *section, const char *uname);

/* The cluster node of a <host>, or NULL. */
const char *drbd_host_node(const xmlNode *section, const xmlNode *cib);

/* True if a <host>, which may be NULL, is a client or tiebreaker: none of its volumes has a disk.
 */
bool drbd_host_is_diskless(const xmlNode *section);

/* The same by either name of a host: its uname or its name in the cluster. */
const xmlNode *drbd_config_own_host(const xmlNode *resource, const struct host_facts *facts);

/* True if the resource has more than DRBD_VOLUMES volumes on that host. */
bool drbd_has_too_many_volumes(const struct host_facts *facts, const char *resource);

/*
 * The state of a resource in a host's facts, in the arena. NULL if it is not up there, or `facts`
 * is NULL. With too many volumes it is also NULL, except on DRBD 8.4: there `disk` is the worst of
 * all volumes, and the rest describes only the first DRBD_VOLUMES.
 */
const struct drbd *drbd_host_state(const struct host_facts *facts, const char *resource);

/* What a host knows of its connection to another host, or NULL. */
const struct drbd_peer *drbd_host_peer(
	const struct host_facts *facts, const char *resource, const struct host_facts *other);

/*
 * Why a resource is not connected and UpToDate on those of the hosts that have it in their
 * configuration, such as "is not up on 'b'"; or NULL.
 */
const char *drbd_find_problem(const struct host_facts facts[], int count, const char *resource);

/*
 * Plans call drbdadm with its default configuration, and `facts` has only that. Refuses a DRBD
 * primitive, which may be NULL, whose resource is only in the file of its parameter drbdconf.
 */
enum exit_code drbd_check_configured(
	const xmlNode *mirror, const struct host_facts facts[], int count);

/* The file that has a <resource>. `ret_line`, unless NULL, gets the line of its opening brace. */
const char *drbd_config_file(const xmlNode *resource, int *ret_line);

/* The lines from there up to the next resource in that file, as a range for sed: "5,17". */
const char *drbd_config_range(const xmlNode *resource);

/* What the path of a device says, also about a resource that is in no configuration. */
struct drbd_device_name {
	char resource[DRBD_NAME_MAX]; /* or "" */
	int volume;
	int minor; /* or -1 */
};

struct drbd_device_name drbd_parse_device(const char *path);

/* The <volume> on a host whose device `path` names or has this `minor` (-1: unknown), or NULL. */
const xmlNode *drbd_config_device(
	const xmlDoc *config, const char *host, const char *path, int minor);

/* The <volume> on a host whose backing disk is `path`, or NULL. */
const xmlNode *drbd_config_backing(const xmlDoc *config, const char *host, const char *path);

/* The name of the resource to which a <volume> belongs. */
const char *drbd_volume_resource(const xmlNode *volume);

/* The device of a <volume> by its minor number: "/dev/drbd1". */
const char *drbd_volume_device(const xmlNode *volume);

/* A <section> such as "net" of a resource, a connection or <common>; or NULL. */
const xmlNode *drbd_config_section(const xmlNode *owner, const char *name);

/* An option in such a section; "" if it is not given there. */
const char *drbd_section_option(const xmlNode *owner, const char *section, const char *name);

/* An option of a resource, of one of its connections, or of <common>; "" if it is not given. */
const char *drbd_config_option(const xmlNode *resource, const char *section, const char *name);

/* True if the resource uses the quorum of DRBD 9. */
bool drbd_has_quorum(const xmlNode *resource);

#endif
