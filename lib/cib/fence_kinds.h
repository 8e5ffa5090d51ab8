/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What is known about fence agents by their names, because their metadata does not say it. Pure. */
#ifndef RELEVO_FENCE_KINDS_H
#define RELEVO_FENCE_KINDS_H

#include <libxml/tree.h>
#include <stdbool.h>

/* What an agent does when its target has lost power. */
enum fence_effect {
	EFFECT_SWITCHES,   /* it cuts the power; assumed for unknown agents */
	EFFECT_STORAGE,    /* it cuts off shared disks, and the node keeps running */
	EFFECT_PILL,       /* it writes a poison pill, and waits for msgwait */
	EFFECT_GUESTS,     /* it switches off VMs, and knows no host */
	EFFECT_FAILS,      /* it needs a running target or a person */
	EFFECT_UNVERIFIED, /* it reports success without switching anything off */
};

struct fence_kind {
	const char *type;
	enum fence_effect effect;
	bool is_bmc; /* its address selects the machine; without `targets` it lists none */
	bool has_optional_plug;  /* it is for a BMC or, with a plug, for a blade in a chassis */
	bool needs_target;       /* it switches only what is in `targets` */
	bool has_no_timeout;     /* its requests ignore login_timeout and shell_timeout */
	long silence_s, shell_s; /* its own defaults of silence_timeout and shell_timeout, or 0 */
	const char *address;     /* the parameter with the address, if not ip or ipaddr */
	const char *targets;     /* the parameter from which the agent lists its targets, or NULL */
	const char *wait;        /* the parameter with the time after which it fails, or NULL */
	long wait_s;             /* the default of that parameter */
};

/* Never NULL. */
const struct fence_kind *fence_kind_of(const xmlNode *device);
const struct fence_kind *fence_kind_named(const char *type);

/* True if only the fencer's timeout ends the agent's wait for a device that is silent. */
bool fence_agent_lacks_timeout(const xmlNode *device);

#endif
