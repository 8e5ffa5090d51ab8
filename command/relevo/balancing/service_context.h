/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A service as a command wants it, and what the cluster and the hosts have of it now. */
#ifndef RELEVO_SERVICE_CONTEXT_H
#define RELEVO_SERVICE_CONTEXT_H

#include "balancing/certificate.h"
#include "balancing/served.h"
#include "balancing/service_backends.h"
#include "balancing/service_file.h"
#include "balancing/service_settings.h"
#include "cli/arena.h"
#include "cli/common.h"
#include "cluster/cluster_tools.h"
#include "cluster/node_status.h"
#include "remote/plan.h"

/*
 * Beside the user's settings, the property set has these keys:
 *   backends  the servers in the file
 *   holders   the hosts that may have the file and the certificate
 *   absent    the hosts that were left out because they were off; only relevo status reads it
 *   expires   when the certificate that must be renewed first expires, as time(2)
 *   lifetime  for how many seconds that certificate is valid in all
 *   expiring  its first name, if there are several certificates
 *   state     a checksum once a plan has finished, none while it runs, or SERVICE_REMOVING
 */
#define SERVICE_REMOVING "removing"

/* The first line of a certificate that relevo has written, before the service's name. */
#define SERVICE_CERTIFICATE_MARK "# relevo certificate of the service "

/* The kind of a service's operation. */
#define SERVICE_OPERATION "service"

/* One lock for all services, because they compete for addresses and ports. */
#define SERVICE_LOCK      ".services"
#define SERVICE_LOCK_WHAT "a service"

struct service_cluster {
	xmlDoc *document, *monitor;
	xmlNode *cib;
	const char *self;
};

/* What a host has answered. */
struct service_host {
	const char *name;
	const char *hostname; /* by which HAProxy finds its own entry among the peers */
	const char *version;  /* of HAProxy; "" if it is not installed */
	const char *sums;     /* of all files */
	const char *text,
		*certificate; /* NULL if there is no such file; see service_certificates.h */
	struct words up;      /* "BACKEND/SERVER" for the servers that are up for its balancer */
	struct service_file file;
	struct words ports;     /* on which it listens */
	struct words addresses; /* NAME=ADDRESS for the backends whose names resolve there */
};

/* What the user has written after certificate=. */
struct certificate_changes {
	struct certificates renewed, added;
	struct words removed; /* names */
	bool removes_all;
};

struct service {
	const struct service_cluster *cluster;
	const char *name, *path, *certificate_path;
	struct served present; /* zeroed for a new service */

	/* What is wanted. */
	struct service_settings settings;
	struct words homes; /* for each address, if the user names them */
	struct certificate_changes certificate_changes;
	const char *leaving; /* a VM that is about to be removed, or NULL */
	bool keeps_hosts;    /* the allow list stays as it is */

	/* What follows from that. */
	struct words hosts;
	struct words absent;     /* hosts that are left out until they are online again */
	const char *certificate; /* all certificates if the user has named any, or NULL */
	const struct certificate *first_to_renew; /* of those, or NULL */
	int certificates;                         /* how many it has, changed or not */
	struct backends backends;
	struct service_host
		*host; /* of a balancer's `hosts`, then of former hosts that are online */
	int queried;
	struct words notes; /* warnings for the user */
};

#define service_note(service, ...) words_add(&(service)->notes, arena_printf(__VA_ARGS__))

/* Reads the CIB and the status, and reports a failure or a lack of quorum. */
enum exit_code service_cluster_read(struct service_cluster *ret);
struct node_status service_cluster_node(const struct service_cluster *cluster, const char *host);
bool service_cluster_is_online(const struct service_cluster *cluster, const char *host);

/* The online hosts on which another command may hold SERVICE_LOCK, with `more` or NULL: "a b". */
const char *service_lock_hosts(const struct service_cluster *cluster, const struct words *more);

/* Begins with the settings that the CIB has, if any. Refuses those of a newer release. */
enum exit_code service_open(
	struct service *ret, const struct service_cluster *cluster, const char *name);

/* An empty plan with the service's operation. */
struct plan service_new_plan(const struct service *service);

/* True if the CIB has the record of an unfinished command for the service. */
bool service_is_interrupted(const xmlDoc *cib, const char *name);

/* True if the last plan has finished. */
bool service_is_settled(const struct served *service);
bool service_is_being_removed(const struct served *service);

#endif
