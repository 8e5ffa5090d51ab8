// SPDX-License-Identifier: GPL-2.0-or-later
/* join_bmc: IPMI is tried first, so that a BMC with both protocols keeps the agent that it has had.
 */
#include "verbs/join/join_bmc.h"

#include "cib/cib.h"
#include "cib/fence_kinds.h"
#include "fencing/redfish.h"
#include "remote/cib_edits.h"
#include "verbs/join/fence_params.h"

/* The silence_timeout that watchdog fencing gives to a BMC. */
#define SILENCE_S 3

/* What fence_bmc needs to know beyond the address and the login. */
static const char *const redfish_params[] = { "ipport", "ca_file", "ssl_secure", "ssl_insecure",
	"pinned_key", "redfish_uri", "redfish-uri", "systems_uri", "systems-uri", "uuid" };

static struct join_device_reply call_agent(
	const struct join *join, const struct join_device *device, const char *action)
{
	return join_device_call(device->agent, join_device_input(join, device, action, true));
}

/* A value in the output of the action identify, or "". */
static const char *read_value(struct join_device_reply reply, const char *name)
{
	const struct words *lines = fence_params_parse(reply.output);

	return lines ? fence_params_get(lines, name) : "";
}

static const xmlNode *find_old_device(const struct join *join, const struct join_device *device)
{
	return join->cib ? cib_find_primitive(xmlDocGetRootElement(join->cib),
				   arena_printf("fence-%s", device->target))
			 : NULL;
}

/* The UUID in a host's firmware, or "". */
static const char *read_host_uuid(const struct join_host *host)
{
	const char *uuid = host->reply ? join_host_fact(host, "uuid") : "";

	return redfish_uuid_is_set(uuid) ? uuid : "";
}

static const char *find_host_uuid(const struct join *join, const char *name)
{
	for (int i = 0; i < join->count; i++)
		if (host_name_equal(join->host[i].name, name))
			return read_host_uuid(&join->host[i]);
	return "";
}

/* The device that the cluster has for this very BMC, or NULL. A replaced host has another BMC. */
static const xmlNode *find_same_bmc(
	const struct join *join, const struct join_device *device, const char *agent)
{
	const xmlNode *old = find_old_device(join, device);
	const char *own = find_host_uuid(join, device->target);

	if (!old || !xml_is(old, "type", agent) ||
		(join->is_replacement && host_name_equal(device->target, join->joining->name)) ||
		(*own && *cib_parameter(old, "uuid") &&
			!redfish_uuid_equal(own, cib_parameter(old, "uuid"))))
		return NULL;
	return strcmp(cib_parameter(old, "ip"), fence_params_get(&device->params, "ip")) == 0
		       ? old
		       : NULL;
}

const char *join_bmc_find_old_node(const struct join *join)
{
	for (int i = 0; i < join->count; i++)
		if (join->host[i].is_node && join->host[i].reply &&
			!*join_host_fact(&join->host[i], "redfish"))
			return join->host[i].name;
	return NULL;
}

/* A BMC of another machine would switch that off, and report success while the host runs on. */
static enum exit_code check_uuid(
	const struct join *join, struct join_device *device, const char *uuid)
{
	const char *target = device->target, *own = find_host_uuid(join, target), *twin = NULL;
	bool is_named = *fence_params_get(&device->params, "uuid"),
	     is_own = redfish_uuid_equal(own, uuid);

	for (int i = 0; i < join->count; i++)
		if (!host_name_equal(join->host[i].name, target) &&
			redfish_uuid_equal(read_host_uuid(&join->host[i]), uuid))
			twin = join->host[i].name;
	if (twin && !is_own)
		return cli_error(0, "are the addresses swapped?",
			"nothing was done: the BMC that is given for '%s' belongs to '%s'", target,
			twin);
	if (*own && *uuid && !is_own && !is_named)
		return cli_error(0,
			arena_printf(
				"check its address; if it is right, use --fence='%s: fence_bmc ip=... username=... uuid=%s'",
				target, uuid),
			"nothing was done: the BMC that is given for '%s' has another UUID than that host, which has %s",
			target, own);
	if (*uuid && !is_named)
		words_add(&device->params, arena_printf("uuid=%s", uuid));
	words_add(&device->notes, is_own && !twin
					  ? "its system has the UUID of this host"
					  : "no UUID proves that it is the BMC of this host");
	return EXIT_OK;
}

static struct join_device_reply ask_impatiently(
	const struct join *join, const struct join_device *device)
{
	return join_device_call(
		device->agent, arena_printf("silence_timeout=%d\n%s", SILENCE_S,
				       join_device_input(join, device, "status", true)));
}

/* A BMC that is too slow for the watchdog's silence_timeout keeps the agent's default. */
static enum exit_code check_state(const struct join *join, struct join_device *device)
{
	struct join_device_reply reply = ask_impatiently(join, device);

	if (reply.status == 1 && !*fence_params_get(&device->params, "silence_timeout")) {
		words_add(&device->params, arena_printf("silence_timeout=%ld",
						   fence_kind_named(device->agent)->silence_s));
		reply = call_agent(join, device, "status");
	}
	return join_device_judge(device, reply, NULL);
}

/* `reply` is that of the action identify. It names no system unless a parameter has given trust. */
static enum exit_code adopt_redfish(
	const struct join *join, struct join_device *device, struct join_device_reply reply)
{
	const char *old_node = join_bmc_find_old_node(join), *hint = NULL;
	struct words *params = &device->params;
	enum exit_code code;

	if (old_node)
		return cli_error(0, "upgrade the package relevo there",
			"nothing was done: relevo on '%s' is too old for the Redfish BMC of '%s'",
			old_node, device->target);
	if (reply.status == 0 && !*read_value(reply, "systems_uri")) {
		words_add(params, arena_printf("pinned_key=%s", read_value(reply, "pinned_key")));
		reply = call_agent(join, device, "identify");
	}
	if (find_same_bmc(join, device, "fence_bmc"))
		hint = arena_printf(
			"crm_resource --resource fence-%s --set-parameter NAME --parameter-value VALUE changes the device",
			device->target);
	else if (device->finds_protocol)
		hint = arena_printf(
			"--fence='%s: fence_bmc ip=... username=...' takes other parameters",
			device->target);
	code = join_device_judge(device, reply, hint);
	if (code != EXIT_OK)
		return code;
	if (*fence_params_get(params, "pinned_key"))
		words_add(&device->notes, arena_printf("its key is pinned: %s",
						  fence_params_get(params, "pinned_key")));
	if (!*fence_params_get(params, "systems_uri") && !*fence_params_get(params, "systems-uri"))
		words_add(params, arena_printf("systems_uri=%s", read_value(reply, "systems_uri")));
	code = check_uuid(join, device, read_value(reply, "uuid"));
	return code == EXIT_OK ? check_state(join, device) : code;
}

/* A repeated --bmc trusts what the cluster trusts, so it cannot accept a changed key by accident.
 */
static void inherit_redfish(const xmlNode *old, struct join_device *device)
{
	device->agent = "fence_bmc";
	for (size_t i = 0; i < ARRAY_SIZE(redfish_params); i++)
		if (*cib_parameter(old, redfish_params[i]))
			words_add(&device->params, arena_printf("%s=%s", redfish_params[i],
							   cib_parameter(old, redfish_params[i])));
	if (!*cib_parameter(old, "pinned_key") && !*cib_parameter(old, "ca_file") &&
		!*cib_parameter(old, "ssl_insecure") && !*cib_parameter(old, "ssl_secure"))
		words_add(&device->params, "ssl_secure=1");
}

static bool has_answered(struct join_device_reply reply)
{
	return reply.status == 0 || reply.status == 2;
}

/* IPMI gets its whole time if it has worked before, or if Redfish does not answer either. */
static enum exit_code find_protocol(const struct join *join, struct join_device *device)
{
	bool has_worked = find_same_bmc(join, device, "fence_ipmi");
	long long began = deadline_now();
	struct join_device_reply ipmi =
		has_worked ? call_agent(join, device, "status") : ask_impatiently(join, device);
	bool was_silent = deadline_now() - began >= SILENCE_S * 1000LL;
	struct join_device_reply redfish;

	if (has_answered(ipmi))
		return join_device_judge(device, ipmi, NULL);
	redfish = join_device_call("fence_bmc", join_device_input(join, device, "identify", true));
	if (redfish.status == 0) {
		device->agent = "fence_bmc";
		return adopt_redfish(join, device, redfish);
	}
	if (was_silent && !has_worked)
		ipmi = call_agent(join, device, "status");
	ipmi.reason = arena_printf("%s; %s", ipmi.reason, redfish.reason);
	return join_device_judge(device, ipmi,
		was_silent && !has_answered(ipmi)
			? "check its address, and enable IPMI over LAN or Redfish in it"
			: NULL);
}

enum exit_code join_bmc_test(const struct join *join, struct join_device *device)
{
	const xmlNode *old = find_same_bmc(join, device, "fence_bmc");
	enum exit_code code = EXIT_OK;

	if (device->is_tested)
		return EXIT_OK;
	device->is_tested = true;
	if (device->finds_protocol && old)
		inherit_redfish(old, device);
	if (strcmp(device->agent, "fence_bmc") == 0)
		return adopt_redfish(join, device, call_agent(join, device, "identify"));
	if (device->finds_protocol)
		return find_protocol(join, device);
	if (strcmp(device->agent, "fence_ipmi") == 0) /* its monitor checks the privilege level */
		code = join_device_judge(device, call_agent(join, device, "monitor"), NULL);
	return code == EXIT_OK ? join_device_judge(device, call_agent(join, device, "status"), NULL)
			       : code;
}

void join_bmc_plan_cleanup(struct join *join, const struct join_device *device)
{
	const xmlNode *old = find_old_device(join, device);
	struct words xpaths = { 0 };

	if (!old || (!xml_is(old, "type", "fence_bmc") && strcmp(device->agent, "fence_bmc") != 0))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(redfish_params); i++)
		if (*cib_parameter(old, redfish_params[i]) &&
			!*fence_params_get(&device->params, redfish_params[i]))
			words_add(&xpaths,
				arena_printf("//primitive[@id='fence-%s']//nvpair[@name='%s']",
					device->target, redfish_params[i]));
	if (xpaths.count)
		plan_add_commands(&join->plan, join->self, edit_delete_each(&xpaths));
}
