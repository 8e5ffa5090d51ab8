/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the parameters say about a guest: which one the resource is (a claim), and how it is asked
 * to shut down.
 */
#ifndef RELEVO_GUEST_CLAIM_H
#define RELEVO_GUEST_CLAIM_H

#include <stdbool.h>

#define DOMAIN_NAME_MAX 256

/*
 * Each may be NULL. With a file the guest is the one that it describes; without one libvirt must
 * define the guest. For an xl configuration (xl_config.h) `name` wins over the name in the file,
 * and if there is neither the guest is called as the instance.
 */
struct domain_claim {
	const char *config, *name, *uuid, *instance;
	bool recurring; /* for a recurring monitor, which must be cheap */
};

/* Pure: true if libvirt could give a guest this name, or this UUID. */
bool domain_is_name(const char *name);
bool domain_is_uuid(const char *uuid);

/* Pure: true for DRIVER[+TRANSPORT]://..., or a name that libvirt.conf can give such a URI. */
bool domain_is_uri(const char *uri);

/* True if it names a guest. */
bool domain_is_claimed(const struct domain_claim *claim);

/* A mode is a way to ask a guest to shut down, with the words of virsh shutdown --mode. */

/* libvirt's numbers (virDomainShutdownFlagValues); the helper virt asserts that they are equal. */
enum domain_mode {
	DOMAIN_MODE_ACPI = 1,
	DOMAIN_MODE_AGENT = 2,
	DOMAIN_MODE_INITCTL = 4,
	DOMAIN_MODE_SIGNAL = 8,
	DOMAIN_MODE_PARAVIRT = 16,
};

/* Pure: the sum of the modes in a list such as "acpi,agent"; -EINVAL if it is no such list. */
int domain_mode_parse(const char *words);

#endif
