/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A TLS certificate with its chain and its key, as HAProxy reads it from one file. */
#ifndef RELEVO_CERTIFICATE_H
#define RELEVO_CERTIFICATE_H

#include "balancing/certificate_dates.h"
#include "cli/common.h"

/* What openssl cannot read is empty. */
struct certificate {
	const char *text; /* PEM */
	const char *subject, *issuer, *public_key, *algorithm;
	struct words names; /* DNS names and addresses, or else the common name */
	struct certificate_dates dates;
	struct words chain, issuers; /* each PEM certificate from the server's up, and its issuer */
};

struct certificates {
	struct certificate *each;
	int count;
};

/* Appends a certificate for each one that has its key in the files "a,b", in any order. Reports
 * what is wrong. */
enum exit_code certificates_read_files(const char *paths, struct certificates *list);

/* Reads a text that HAProxy has accepted. */
struct certificate certificate_parse(const char *text);

/* True if it has this name, or a wildcard that matches it. */
bool certificate_covers(const struct certificate *certificate, const char *name);

/* True if the chain is valid now, and leads to a CA that this host trusts. */
bool certificate_is_trusted(const struct certificate *certificate);

/* The CA at which the chain ends. */
const char *certificate_find_anchor(const struct certificate *certificate);

/* True if the chain is valid now for a client that trusts that CA. */
bool certificate_is_intact(const struct certificate *certificate);

#endif
