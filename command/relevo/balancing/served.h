/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Reads the services of `relevo serve` from the CIB. Pure, and without the arena: all strings and
 * nodes belong to the CIB.
 *
 * A service NAME has the address primitives NAME-ip1, NAME-ip2..., optionally the primitive
 * NAME-balancer in the clone NAME-balancers, and a tag NAME that refers to the addresses and the
 * clone. Each of them has an allow list. It is known by the property set relevo-service-NAME, whose
 * options are called relevo-service-NAME.KEY.
 */
#ifndef RELEVO_SERVED_H
#define RELEVO_SERVED_H

#include "cli/common.h"

#define SERVED_SETTINGS "relevo-service-"
#define SERVED_VERSION  "1" /* of the settings, in the key "version" */
#define SERVED_VERSION_SNI                                                                         \
	"1.1" /* with several certificates, which an older release would drop                      \
	       */
#define SERVED_ADDRESSES_MAX 16
#define SERVED_CERTIFICATE   "/etc/relevo/%s.pem"   /* with the service's name */
#define SERVED_CERTIFICATES  "/etc/relevo/%s.certs" /* the directory of all but the first */
#define SERVED_BACKEND       "%s-servers"           /* HAProxy's section with its servers */

/* The meta-attribute of a VM with the address at which a balancer reaches it. */
#define SERVED_VM_ADDRESS "relevo-address"

/* An interrupted command can leave a service without resources. */
struct served {
	const char *name;
	const xmlNode *settings; /* the property set */
	/* The primitives; their parameters are ip and cidr_netmask. A change adds before it
	 * removes. */
	const xmlNode *address[2 * SERVED_ADDRESSES_MAX];
	int addresses;
	const xmlNode *balancer, *clone; /* NULL if the service is only an address */
	const char *file;                /* HAProxy's configuration, or "" */
};

/* Advances to the next service, from a zeroed `service` to the first. False at the end. */
bool served_next(const xmlNode *cib, struct served *service);

/* NOLINTBEGIN(bugprone-macro-parentheses): the first argument is a declared name */
#define served_each(service, cib) for (struct served service = { 0 }; served_next(cib, &service);)
/* NOLINTEND(bugprone-macro-parentheses) */

bool served_find(const xmlNode *cib, const char *name, struct served *ret);

/* Finds the service of which this is an address, the balancer or its clone. */
bool served_find_by_member(const xmlNode *cib, const char *id, struct served *ret);

/* False if a newer relevo has written the settings. The resources can be read all the same. */
bool served_is_supported(const struct served *service);

/* A setting, or "". The keys are listed in service_settings.c. */
const char *served_setting(const struct served *service, const char *key);

/* The service's primitives from 0: the addresses, then the balancer, then NULL. */
const xmlNode *served_member(const struct served *service, int index);

/* True if the primitive's target-role is Stopped. */
bool served_is_stopped(const xmlNode *primitive);

/* True if the allow list of the balancer, or else of an address, names this node. */
bool served_has_host(const struct served *service, const char *host);

#endif
