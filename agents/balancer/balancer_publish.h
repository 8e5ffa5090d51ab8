/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Publishes the state of a balancer's servers (net/backend_report.h) for relevo status. The node
 * attribute is private: it never reaches the CIB, so a change aborts no transition. A detached
 * process sets it, and no action waits for that or fails because of it.
 */
#ifndef RELEVO_BALANCER_PUBLISH_H
#define RELEVO_BALANCER_PUBLISH_H

#include "balancer_process.h"
#include "ocf/resource_agent.h"

/* For a recurring monitor of Pacemaker. Starts no process while the attribute is current. */
void balancer_publish(const struct balancer *balancer, const struct call *call);

/* After a reload, whoever has asked for it: updates the attribute if a monitor has set it. */
void balancer_publish_again(const struct balancer *balancer, const struct call *call);

/* After a stop: deletes the attribute if it was set. */
void balancer_publish_end(const struct call *call);

#endif
