/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A buffer for the part of a reply that a client has not read yet. */
#ifndef RELEVO_RING_OUTPUT_H
#define RELEVO_RING_OUTPUT_H

#include <stdbool.h>
#include <stddef.h>

struct ring_output {
	char *bytes;
	size_t size, room, sent;
	bool failed; /* some of it is missing: there was no memory */
};

void ring_output_add(struct ring_output *output, const void *bytes, size_t size);
void ring_output_print(struct ring_output *output, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Sends as much as the socket takes: 1 once all is sent, 0 if some is left, or -errno. */
int ring_output_send(struct ring_output *output, int fd);

void ring_output_free(struct ring_output *output);

#endif
