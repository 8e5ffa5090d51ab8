/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Records an operation in the cluster from its first change to its last, so that relevo status
 * shows it if the command ends in between. See cluster/activities/operation_state.h. The plan
 * runner does this for a plan that has an operation.
 *
 * A record costs two changes of the CIB, however many steps there are. It is never a precondition:
 * a command that has to restore quorum must work without it.
 */
#ifndef RELEVO_OPERATION_H
#define RELEVO_OPERATION_H

#include "cli/common.h"

struct operation {
	/* The subcommand may set these. */
	const char *cancel;          /* as in struct operation_record */
	struct words notes;          /* the same */
	const struct words *command; /* that finishes it; NULL: the one that was typed */
	const char
		*omitted; /* an option such as "--keep=" that the user must choose again, or NULL */

	bool is_resumed;            /* an earlier command has left a record with this key */
	bool is_repeated;           /* and that was the same subcommand */
	struct words earlier_notes; /* of that record */

	const char *key, *subject;
	const char *superseded; /* an XPath condition for the records that its success also ends */
	bool is_recorded;
	struct lease *lease;
};

/*
 * An operation in the arena. It replaces the record with the same kind ("vm", "host", "drbd"
 * or "cluster"), subject and topic. `topic` and `cib` may be NULL.
 */
struct operation *operation_new(
	const xmlDoc *cib, const char *kind, const char *subject, const char *topic);

/* Makes the operation's success end another one too, or all that have this subject. */
void operation_supersede(
	struct operation *operation, const char *kind, const char *subject, const char *topic);
void operation_supersede_key(struct operation *operation, const char *key);
void operation_supersede_all(struct operation *operation, const char *kind, const char *subject);

/* Writes the record unless that is done. Without quorum it does nothing, and can be repeated. */
void operation_record(struct operation *operation, const char *self);

/* Deletes the record, because nothing is left to do. */
void operation_finish(struct operation *operation);

/* The same after a rollback, which supersedes nothing and leaves an earlier attempt unfinished. */
void operation_roll_back(struct operation *operation);

/* Leaves the record as that of an interrupted command. */
void operation_abandon(struct operation *operation);

/* Renews a lease without a record until this process ends. Only the first call has an effect. */
void operation_hold_lease(const char *key);

/* Warns if a relevo join has not finished. */
void operation_warn_of_join(const xmlDoc *cib);

#endif
