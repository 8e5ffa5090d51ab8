// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_outlet: compares the parameters that the fencer passes to the agents in two calls. */
#include "cib/fence_outlet.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/fence_devices.h"
#include "cib/fence_kinds.h"

struct outlet {
	const xmlNode *device;
	const struct fence_kind *kind;
	const char *argument; /* the parameter in which the fencer passes `target` */
	const char *target;   /* the node's port in the map, or its name */
	const char *address;  /* or "" */
	const char *plugs;    /* separated by commas; NULL: the address alone selects the machine */
};

struct comparison {
	const struct outlet *one, *other;
	bool differs;
};

static const char *read_fixed(const xmlNode *device, const char *name)
{
	const char *value = cib_parameter(device, name);

	return strcasecmp(value, "dynamic") == 0 ? "" : value;
}

static const char *read_passed(const struct outlet *outlet, const char *name)
{
	const char *value = read_fixed(outlet->device, name);

	return !*value && strcmp(name, outlet->argument) == 0 ? outlet->target : value;
}

static const char *read_address(const struct outlet *outlet)
{
	const char *address =
		read_passed(outlet, outlet->kind->address ? outlet->kind->address : "ip");

	return *address ? address : read_passed(outlet, "ipaddr");
}

/* `port` is what the map has for the node, or NULL. */
static struct outlet find_outlet(struct fence_call call, const char *port)
{
	const char *argument = cib_parameter(call.device, "pcmk_host_argument");
	const char *plug = read_fixed(call.device, "plug");
	bool passes_plug = !*argument || !strcmp(argument, "plug") || !strcmp(argument, "port");
	struct outlet outlet = { .device = call.device,
		.kind = fence_kind_of(call.device),
		.argument = argument,
		.target = port ? port : call.node };

	outlet.address = read_address(&outlet);
	if (!*plug)
		plug = read_fixed(call.device, "port");
	if (!*plug)
		plug = passes_plug ? port : NULL;
	if (outlet.kind->is_bmc && cib_is_true(cib_parameter(call.device, "port_as_ip")))
		outlet.address = plug ? plug : call.node;
	if (!outlet.kind->is_bmc)
		outlet.plugs = plug || outlet.kind->has_optional_plug ? plug : call.node;
	return outlet;
}

static bool is_known(const struct outlet *outlet)
{
	if (outlet->kind->effect != EFFECT_SWITCHES && outlet->kind->effect != EFFECT_STORAGE)
		return false;
	if (!outlet->plugs)
		return *outlet->address != '\0';
	/* The plugins of cluster-glue get no plug. */
	return strncmp(xml_get(cib_agent(outlet->device), "type"), "fence_", 6) == 0;
}

static bool have_common_plug(const char *one, const char *other)
{
	for (const char *a = one; a; a = strchr(a, ',') ? strchr(a, ',') + 1 : NULL)
		for (const char *b = other; b; b = strchr(b, ',') ? strchr(b, ',') + 1 : NULL)
			if (strcspn(a, ",") == strcspn(b, ",") && !strncmp(a, b, strcspn(a, ",")))
				return true;
	return false;
}

static void compare_parameter(struct comparison *comparison, const char *name)
{
	comparison->differs |= strcmp(read_passed(comparison->one, name),
				       read_passed(comparison->other, name)) != 0;
}

/* An unknown parameter may select another machine, as a region or a chassis does. */
static void compare_unless_irrelevant(const char *name, void *data)
{
	static const char *const irrelevant[] = { "pcmk_*", "ip", "ipaddr", "plug", "port",
		"passw*", "*delay*", "*timeout", "*_wait", "retry_on", "method", "action",
		"verbose*", "debug*", "quiet", "ssl*", "ssh*", "secure", "identity_file",
		"snmp_*" };
	struct comparison *comparison = data;

	for (size_t i = 0; i < ARRAY_SIZE(irrelevant); i++)
		if (fnmatch(irrelevant[i], name, 0) == 0)
			return;
	/* Without an address, the account may select a cloud. */
	if (!*comparison->one->address ||
		(strcmp(name, "login") != 0 && strcmp(name, "username") != 0))
		compare_parameter(comparison, name);
}

static bool is_same_bmc(const struct outlet *one, const struct outlet *other)
{
	static const char *const selectors[] = { "ipport", "udpport", "target", "target_channel",
		"systems_uri", "systems-uri" };
	struct comparison comparison = { one, other, false };

	for (size_t i = 0; i < ARRAY_SIZE(selectors); i++)
		compare_parameter(&comparison, selectors[i]);
	/* cluster-glue's ipmilan has its UDP port there. */
	if (one->kind->targets && other->kind->targets)
		compare_parameter(&comparison, "port");
	return !comparison.differs;
}

static bool is_same_plug(const struct outlet *one, const struct outlet *other)
{
	const xmlNode *const owners[] = { one->device, other->device, cib_agent(one->device),
		cib_agent(other->device) };
	struct comparison comparison = { one, other, !have_common_plug(one->plugs, other->plugs) };

	if (!*one->address && !xml_is(owners[2], "type", xml_get(owners[3], "type")))
		return false;
	if (*one->argument)
		compare_unless_irrelevant(one->argument, &comparison);
	for (size_t i = 0; i < ARRAY_SIZE(owners) && !comparison.differs; i++)
		cib_each_option(
			owners[i], "instance_attributes", compare_unless_irrelevant, &comparison);
	return !comparison.differs;
}

bool fence_find_redfish_origin(const xmlNode *device, char ret[REDFISH_ORIGIN_MAX])
{
	const struct outlet outlet = find_outlet((struct fence_call){ device, "" }, NULL);
	long port = strtol(cib_parameter(device, "ipport"), NULL, 10);

	return xml_is(cib_agent(device), "type", "fence_bmc") &&
	       redfish_origin(outlet.address, port ? port : 443, ret) == 0;
}

static bool have_same_value(const xmlNode *one, const xmlNode *other, const char *name)
{
	return *cib_parameter(one, name) &&
	       strcmp(cib_parameter(one, name), cib_parameter(other, name)) == 0;
}

/* A BMC can have several names. BMCs may share a factory key, and boards a UUID, but hardly both.
 */
static bool is_same_redfish_system(const xmlNode *one, const xmlNode *other)
{
	char first[REDFISH_ORIGIN_MAX], second[REDFISH_ORIGIN_MAX];

	return fence_find_redfish_origin(one, first) && fence_find_redfish_origin(other, second) &&
	       have_same_value(one, other, "systems_uri") &&
	       (strcasecmp(first, second) == 0 || (have_same_value(one, other, "pinned_key") &&
							  have_same_value(one, other, "uuid")));
}

bool fence_calls_share_outlet(struct fence_call one, struct fence_call other)
{
	auto_free char *port = fence_device_port(one.device, one.node);
	auto_free char *other_port = fence_device_port(other.device, other.node);
	const struct outlet first = find_outlet(one, port), second = find_outlet(other, other_port);

	if (one.device != other.device && is_same_redfish_system(one.device, other.device))
		return true;
	if (!is_known(&first) || !is_known(&second) || !first.plugs != !second.plugs ||
		strcasecmp(first.address, second.address) != 0)
		return false;
	return first.plugs ? is_same_plug(&first, &second) : is_same_bmc(&first, &second);
}
