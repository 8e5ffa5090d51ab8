// SPDX-License-Identifier: GPL-2.0-or-later
/* recover_scope: follows the links between services and DRBD resources until nothing is added. */
#include "verbs/recover/recover_scope.h"

#include "cli/common.h"
#include "cluster/cluster_state.h"
#include "cluster/constraints.h"

const char *scope_resource(const struct scope *scope, int index)
{
	return scope->cluster->mirror[scope->mirror[index]].resource;
}

const struct cluster_service *scope_clone(const struct scope *scope, int index)
{
	return &scope->cluster->service[scope->cluster->mirror[scope->mirror[index]].service];
}

static bool contains_mirror(const int mirrors[], int count, int mirror)
{
	for (int i = 0; i < count; i++)
		if (mirrors[i] == mirror)
			return true;
	return false;
}

static bool uses_mirror(const struct cluster_service *service, int mirror)
{
	return service->drbd < 0 && contains_mirror(service->mirror, service->mirrors, mirror);
}

/* The service with this name, or the first that uses the DRBD resource with this name; or -1. */
static int find_service(const struct cluster_state *cluster, const char *name)
{
	int number = cluster_service_of(cluster, name);
	int mirror =
		number < 0 ? cluster_mirror_number(cluster, name) : cluster->service[number].drbd;

	if (mirror < 0)
		return number;
	for (int i = 0; i < cluster->services; i++)
		if (uses_mirror(&cluster->service[i], mirror))
			return i;
	return cluster->mirror[mirror].service;
}

static void add_user(struct scope *scope, int number, bool is_listed[])
{
	const struct cluster_service *service = &scope->cluster->service[number];

	is_listed[number] = true;
	arena_append(scope->user, scope->users, service);
	for (int i = 0; i < service->mirrors; i++)
		if (!contains_mirror(scope->mirror, scope->mirrors, service->mirror[i]))
			arena_append(scope->mirror, scope->mirrors, service->mirror[i]);
}

static void add_dependents(
	struct scope *scope, const struct cluster_service *needed, bool is_listed[])
{
	for (int i = 0; i < scope->cluster->services; i++) {
		const struct cluster_service *service = &scope->cluster->service[i];

		if (is_listed[i] || service->drbd >= 0 ||
			!constraints_need(service->resource, needed->resource))
			continue;
		is_listed[i] = true;
		arena_append(scope->dependent, scope->dependents, service);
	}
}

bool scope_find(struct scope *ret, const struct cluster_state *cluster, const char *name)
{
	int named = find_service(cluster, name);
	bool *is_listed;

	if (named < 0)
		return false;
	is_listed = arena_alloc((size_t)cluster->services * sizeof(*is_listed));
	*ret = (struct scope){ .cluster = cluster };
	add_user(ret, named, is_listed);
	for (int i = 0; i < ret->mirrors; i++)
		for (int j = 0; j < cluster->services; j++)
			if (!is_listed[j] && uses_mirror(&cluster->service[j], ret->mirror[i]))
				add_user(ret, j, is_listed);
	for (int i = 0; i < ret->mirrors; i++)
		add_dependents(ret, scope_clone(ret, i), is_listed);
	for (int i = 0; i < ret->users; i++)
		add_dependents(ret, ret->user[i], is_listed);
	for (int i = 0; i < ret->dependents; i++)
		add_dependents(ret, ret->dependent[i], is_listed);
	return true;
}
