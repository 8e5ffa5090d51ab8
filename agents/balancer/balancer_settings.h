/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The parameters of the agent balancer, also under their names in the haproxy script of 2012 and in
 * ocf:heartbeat:pound, and the checks of how they fit together. Nothing here reads the system.
 */
#ifndef RELEVO_BALANCER_SETTINGS_H
#define RELEVO_BALANCER_SETTINGS_H

#include "balancer_process.h"
#include "net/service.h"
#include "ocf/param.h"

/* Most words of extraconf. */
#define BALANCER_WORDS 32

struct balancer_settings {
	int program;                           /* a row of balancer_programs */
	const char *config, *binary;           /* NULL: the usual ones of the program */
	const char *pid, *socket;              /* NULL: in the folder of the state files */
	const char *environment;               /* NULL: the files of the distribution's unit */
	const char *words[BALANCER_WORDS + 1]; /* of extraconf; ends with NULL */
	long files;             /* how many it may open; 0: as many as this process */
	long min_up;            /* how many servers of each backend */
	long certificate_days;  /* how long certificates must be valid; 0: not checked */
	long drain;             /* ms */
	long reload_timeout;    /* ms */
	const char *cpus, *nic; /* see balancer_place.h */
	long threads;
	const char *probe;      /* NULL: none */
	struct service service; /* what 'probe' names */
	struct service_answer answer;
	long probe_timeout; /* ms */
	struct {
		const char *name, *control;
	} unused;
	char split[4096]; /* what words point into */
	struct {          /* texts that balancer_check() has still to parse */
		const char *extra;
		long status;
	} given;
};

extern struct balancer_settings balancer_settings;

/* In the order of the choices of parameter program. */
extern const struct balancer_program *const balancer_programs[];

extern const struct param balancer_params[];

/* Parses what one row cannot, and checks how the parameters fit together. */
void balancer_check(struct param_fault *fault);

#endif
