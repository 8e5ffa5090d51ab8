/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Which certificates a service has after a change. They are passed around as one text, in which
 * each begins with SERVICE_CERTIFICATE_MARK. A host has a file for each.
 */
#ifndef RELEVO_SERVICE_CERTIFICATES_H
#define RELEVO_SERVICE_CERTIFICATES_H

#include "balancing/service_context.h"

/* Takes the value of certificate=, which is FILES, +FILES, -NAMES or "-". */
enum exit_code service_set_certificate(struct service *service, const char *value);

/*
 * Applies those values to the text that the hosts have, or NULL, and sets `certificate`. Refuses a
 * renewal after which clients would no longer accept a name.
 */
enum exit_code service_change_certificates(struct service *service, const char *present);

/* The PEM texts in such a text, or NULL, without their marks. */
struct words service_split_certificates(const char *text);

#endif
