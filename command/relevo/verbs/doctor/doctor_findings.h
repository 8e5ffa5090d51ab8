/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A finding is a mistake in the configuration, with its consequence and its remedy. A check is
 * pure: it sees only the CIB and this node's facts.
 */
#ifndef RELEVO_DOCTOR_FINDINGS_H
#define RELEVO_DOCTOR_FINDINGS_H

#include "cli/common.h"
#include "verbs/doctor/doctor_facts.h"

enum severity {
	SEVERITY_NOTICE,  /* works, but not as well as it could */
	SEVERITY_WARNING, /* a failover takes longer, or leaves something behind */
	SEVERITY_ERROR,   /* data is at risk, or a service will not start elsewhere */
	SEVERITY_NONE,    /* a hint: it is not counted, and does not change the exit code */
};

struct doctor;

typedef void doctor_guest_check(struct doctor *doctor, const struct doctor_guest *guest);
typedef void doctor_disk_check(
	struct doctor *doctor, const struct doctor_guest *guest, const struct vm_reference *disk);
typedef void doctor_mirror_check(struct doctor *doctor, const struct doctor_mirror *mirror);

/* A check reports what it finds. It reads nothing but what struct doctor has. */
struct doctor_check {
	const char *name;
	enum severity severity;
	const char *summary; /* what it finds, for the list of checks */
	const char *why;
	/* It has one of these functions. */
	void (*run)(struct doctor *doctor);
	doctor_guest_check *each_guest;
	doctor_disk_check *each_disk;     /* of each guest */
	doctor_mirror_check *each_mirror; /* that is in DRBD's configuration */
};

struct finding {
	const struct doctor_check *check;
	const char *what, *mend, *command; /* `mend` and `command` may be NULL */
};

struct doctor {
	const xmlNode *cib;               /* <cib> */
	const xmlNode *monitor;           /* <pacemaker-result> of crm_mon, or NULL */
	const struct doctor_facts *facts; /* of this node; all unknown on another machine */
	const char *unseen;               /* why crm_mon's output is missing, or NULL */
	const char *file;                 /* where the CIB is from; NULL: the cluster */
	const struct doctor_check *check; /* which runs now */
	struct finding *findings;
	int count;
};

/* Adds a finding of the check that runs. */
void doctor_find(struct doctor *doctor, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Adds advice on how to fix the last finding. */
void doctor_advise(struct doctor *doctor, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/*
 * Adds a command to the last finding. The arguments end with NULL, and are quoted for the shell. If
 * the CIB is from a file, the command changes that file.
 */
void doctor_command(struct doctor *doctor, ...) __attribute__((sentinel));

/* The same for a cluster property, a resource's parameter or meta-attribute, and an element. */
void doctor_set_property(struct doctor *doctor, const char *name, const char *value);
void doctor_set_parameter(
	struct doctor *doctor, const char *id, const char *name, const char *value);
void doctor_set_meta(struct doctor *doctor, const char *id, const char *name, const char *value);
void doctor_modify(struct doctor *doctor, const char *xml);

/* Adds a line for the shell as the command. */
void doctor_shell(struct doctor *doctor, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Adds the command that sets up again this node and another one of VMs. The cluster has a VM. */
void doctor_suggest_join(struct doctor *doctor);

/* Reports a text of the form "WHAT (REMEDY)". */
void doctor_find_reason(struct doctor *doctor, const char *subject, const char *reason);

#endif
