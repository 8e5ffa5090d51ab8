/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * An xl configuration (xl.cfg(5)) describes a guest of Xen, by statements KEY = VALUE with line
 * ends or ';' between. A value is a text in quotes, a number, or a list in brackets, which may have
 * several lines. If a key is there twice, the last value counts. All of this is pure.
 */
#ifndef RELEVO_XL_CONFIG_H
#define RELEVO_XL_CONFIG_H

#include <stdbool.h>
#include <stddef.h>

#define XL_CONFIG_WHY 96

struct xl_config {
	char name[256];   /* empty: not given */
	char uuid[37];    /* lower case with hyphens; empty: not given */
	long long cpus;   /* that the guest starts with; 1 if not given */
	long long memory; /* MiB at most; 0: not given */
};

/* True if the text is not empty and not XML, which is libvirt's format. */
bool xl_config_is(const char *text, size_t size);

/*
 * All statements without spaces and comments, as "KEY=VALUE\n" or "KEY+=VALUE\n" each. For free();
 * NULL with errno and the reason.
 */
char *xl_config_statements(const char *text, size_t size, char why[XL_CONFIG_WHY]);

/*
 * Reads the guest's name, UUID and size. 0; or -EBADMSG if it is no xl configuration, -EINVAL for a
 * name or UUID that libvirt would refuse, both with the reason in `why`; or -ENOMEM.
 */
int xl_config_parse(const char *text, size_t size, struct xl_config *ret, char why[XL_CONFIG_WHY]);

/*
 * Rewrites the configuration for libvirt's parser, which takes the first value of a key, needs a
 * name, and does not know comments in lists. It gets this name, and this UUID unless that is empty.
 * For free(); NULL with errno as above, EINVAL also for a name with both kinds of quotes.
 */
char *xl_config_native(const char *text, size_t size, const char *name, const char *uuid);

#endif
