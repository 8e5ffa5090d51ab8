// SPDX-License-Identifier: GPL-2.0-or-later
/* served: a member has one of the service's ids, and the tag refers to it. */
#include "balancing/served.h"

#include "cli/common.h"
#include "cluster/allow_list.h"

/* What follows `prefix` in the text, or NULL. */
static const char *after(const char *text, const char *prefix)
{
	return text && strncmp(text, prefix, strlen(prefix)) == 0 ? text + strlen(prefix) : NULL;
}

static void read_member(struct served *service, const xmlNode *cib, const char *id)
{
	const char *suffix = after(id, service->name);
	const xmlNode *top = suffix ? cib_find_top(cib, id) : NULL;
	const xmlNode *primitive = top ? cib_find_primitive(cib, id) : NULL;

	if (primitive && after(suffix, "-ip") && cib_kind(primitive) == KIND_ADDRESS &&
		service->addresses < (int)ARRAY_SIZE(service->address))
		service->address[service->addresses++] = primitive;
	primitive = xml_child(top, "primitive");
	if (primitive && strcmp(suffix, "-balancers") == 0 &&
		cib_kind(primitive) == KIND_BALANCER) {
		service->clone = top;
		service->balancer = primitive;
		service->file = cib_parameter(primitive, "config");
	}
}

bool served_next(const xmlNode *cib, struct served *service)
{
	const xmlNode *configuration = cib_configuration(cib);
	const xmlNode *set = service->settings
				     ? xml_next(service->settings, NULL)
				     : xml_child(xml_child(configuration, "crm_config"), NULL);

	while (set && !after(xml_get(set, "id"), SERVED_SETTINGS))
		set = xml_next(set, NULL);
	if (!set)
		return false;
	*service = (struct served){
		.name = xml_get(set, "id") + strlen(SERVED_SETTINGS),
		.settings = set,
		.file = "",
	};
	xml_each (tag, xml_child(configuration, "tags"), "tag")
		if (xml_is(tag, "id", service->name))
			xml_each (reference, tag, "obj_ref")
				read_member(service, cib, xml_get(reference, "id"));
	return true;
}

bool served_find(const xmlNode *cib, const char *name, struct served *ret)
{
	served_each (service, cib)
		if (strcmp(service.name, name) == 0) {
			*ret = service;
			return true;
		}
	return false;
}

static bool has_member(const struct served *service, const char *id)
{
	for (int i = 0; i < service->addresses; i++)
		if (xml_is(service->address[i], "id", id))
			return true;
	return xml_is(service->balancer, "id", id) || xml_is(service->clone, "id", id);
}

bool served_find_by_member(const xmlNode *cib, const char *id, struct served *ret)
{
	served_each (service, cib)
		if (has_member(&service, id)) {
			*ret = service;
			return true;
		}
	return false;
}

const char *served_setting(const struct served *service, const char *key)
{
	xml_each (pair, service->settings, "nvpair") {
		const char *name =
			after(after(xml_get(pair, "name"), xml_get(service->settings, "id")), ".");

		if (name && strcmp(name, key) == 0)
			return xml_get(pair, "value");
	}
	return "";
}

bool served_is_supported(const struct served *service)
{
	const char *version = served_setting(service, "version");

	return strcmp(version, SERVED_VERSION) == 0 || strcmp(version, SERVED_VERSION_SNI) == 0;
}

const xmlNode *served_member(const struct served *service, int index)
{
	if (index < service->addresses)
		return service->address[index];
	return index == service->addresses ? service->balancer : NULL;
}

bool served_is_stopped(const xmlNode *primitive)
{
	const char *role = cib_meta(primitive, "target-role");

	return role && strcasecmp(role, "Stopped") == 0;
}

bool served_has_host(const struct served *service, const char *host)
{
	const xmlNode *member = service->balancer ? service->balancer : service->address[0];

	xml_each (entry, xml_child(member ? allow_list_find(member) : NULL, "rule"), "expression")
		if (host_name_equal(xml_get(entry, "value"), host))
			return true;
	return false;
}
