/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The one plan that takes a service from any state to the wanted one, whether it is created,
 * changed or removed, or its VMs or hosts have changed.
 *
 * The settings are stored first, and the state last. So any later command finishes an interrupted
 * one, and reloads a balancer that may not have read its file.
 */
#ifndef RELEVO_SERVICE_PLAN_H
#define RELEVO_SERVICE_PLAN_H

#include "balancing/service_context.h"
#include "cli/message.h"
#include "remote/plan.h"

/*
 * Queries the hosts, runs the checks that need no lock, and appends the steps and the other checks.
 * It appends nothing if the service is as wanted. The caller sees to SERVICE_LOCK.
 */
enum exit_code service_plan(struct service *service, struct plan *plan);

/* The same for the removal of the service. */
enum exit_code service_plan_removal(struct service *service, struct plan *plan);

/* Prints the service's notes on standard error. */
void service_report_notes(const struct service *service);

#endif
