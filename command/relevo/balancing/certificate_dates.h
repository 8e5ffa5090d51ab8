/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The period in which a TLS certificate is valid. */
#ifndef RELEVO_CERTIFICATE_DATES_H
#define RELEVO_CERTIFICATE_DATES_H

#include "cli/common.h"

struct certificate_dates {
	time_t begins, ends; /* `ends` is 0 if there is no certificate */
};

/* Reads the output of openssl x509 -dates. */
struct certificate_dates certificate_parse_dates(const char *output);

/* Reads the first certificate of a file. 0, or -errno from openssl's start. */
int certificate_read_dates(
	const char *file, const struct deadline *deadline, struct certificate_dates *ret);

/* The time after which a service's certificate is reported as about to expire. */
time_t certificate_renewal_time(const struct certificate_dates *dates);

/* Such as "2036-12-27", in the arena. */
const char *certificate_format_day(time_t when);

#endif
