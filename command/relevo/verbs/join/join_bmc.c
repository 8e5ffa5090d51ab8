// SPDX-License-Identifier: GPL-2.0-or-later
/* join_bmc: IPMI is tried first, so that a BMC with both protocols keeps the agent that it has had.
 */
#include "verbs/join/join_bmc.h"

#include "cib/cib.h"
#include "cib/fence_kinds.h"
#include "net/redfish.h"
#include "remote/cib_edits.h"
#include "remote/cleanup_steps.h"
#include "remote/watchdog_levels.h"
#include "verbs/join/fence_params.h"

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
	return cib_find_primitive(join->cib, arena_printf("fence-%s", device->target));
}

/* The UUID in a host's firmware, or "". */
static const char *read_host_uuid(const struct join_host *host)
{
	const char *uuid = host && host->reply ? join_host_fact(host, "uuid") : "";

	return redfish_uuid_is_set(uuid) ? uuid : "";
}

static const char *find_host_uuid(const struct join *join, const char *name)
{
	return read_host_uuid(join_find_host(join, name));
}

bool join_bmc_is_foreign(const struct join *join, const xmlNode *device, const char *name)
{
	const char *own = find_host_uuid(join, name), *uuid = cib_parameter(device, "uuid");

	return xml_is(cib_agent(device), "type", "fence_bmc") && *own && *uuid &&
	       !redfish_uuid_equal(own, uuid);
}

/* The device that the cluster has for this very BMC, or NULL. A replaced host may have another BMC.
 */
static const xmlNode *find_same_bmc(
	const struct join *join, const struct join_device *device, const char *agent)
{
	const xmlNode *old = find_old_device(join, device);
	const char *name = device->target;

	if (!old || !xml_is(old, "type", agent) || join_bmc_is_foreign(join, old, name) ||
		strcmp(cib_parameter(old, "ip"), fence_params_get(&device->params, "ip")) != 0)
		return NULL;
	if (!join->is_replacement || !host_name_equal(name, join->joining->name))
		return old;
	return redfish_uuid_equal(find_host_uuid(join, name), cib_parameter(old, "uuid")) ? old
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
		device->agent, arena_printf("silence_timeout=%d\n%s", WATCHDOG_SILENCE_S,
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

/* The action identify names no system unless a parameter has given trust. Then the key is pinned.
 */
static struct join_device_reply identify_system(const struct join *join, struct join_device *device)
{
	struct join_device_reply reply = call_agent(join, device, "identify");

	if (reply.status != 0 || *read_value(reply, "systems_uri"))
		return reply;
	words_add(&device->params, arena_printf("pinned_key=%s", read_value(reply, "pinned_key")));
	return call_agent(join, device, "identify");
}

/* `reply` is that of identify_system(). */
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

/* True if the new parameters say the same in another way. An agent might prefer the old one. */
static bool is_superseded(const struct words *params, const char *name)
{
	static const char *const groups[] = { "ip ipaddr", "username login",
		"systems_uri systems-uri", "redfish_uri redfish-uri",
		"password passwd password_file password_script passwd_script" };

	for (size_t i = 0; i < ARRAY_SIZE(groups); i++) {
		const struct words *names = words_split(groups[i]);

		for (int j = 0; j < names->count && words_contain(names, name); j++)
			if (*fence_params_get(params, names->word[j]))
				return true;
	}
	return false;
}

static bool names_trust(const struct words *params)
{
	return *fence_params_get(params, "pinned_key") || *fence_params_get(params, "ca_file") ||
	       *fence_params_get(params, "ssl_insecure") || *fence_params_get(params, "ssl_secure");
}

/* A repeated join trusts what the cluster trusts, so it cannot accept a changed key by accident.
 */
static void inherit_redfish(const xmlNode *old, struct join_device *device)
{
	device->agent = "fence_bmc";
	for (size_t i = 0; i < ARRAY_SIZE(redfish_params); i++)
		if (*cib_parameter(old, redfish_params[i]) &&
			!*fence_params_get(&device->params, redfish_params[i]) &&
			!is_superseded(&device->params, redfish_params[i]))
			words_add(&device->params, arena_printf("%s=%s", redfish_params[i],
							   cib_parameter(old, redfish_params[i])));
	if (!names_trust(&device->params))
		words_add(&device->params, "ssl_secure=1");
}

static bool has_answered(struct join_device_reply reply)
{
	return reply.status == 0 || reply.status == 2;
}

/* IPMI gets its whole time if it has worked before, or if Redfish does not work either. */
static enum exit_code find_protocol(const struct join *join, struct join_device *device)
{
	bool has_worked = find_same_bmc(join, device, "fence_ipmi");
	long long began = deadline_now();
	struct join_device_reply ipmi =
		has_worked ? call_agent(join, device, "status") : ask_impatiently(join, device);
	bool was_silent = deadline_now() - began >= WATCHDOG_SILENCE_S * 1000LL;
	struct join_device other = *device;
	struct join_device_reply redfish;

	if (has_answered(ipmi))
		return join_device_judge(device, ipmi, NULL);
	other.agent = "fence_bmc";
	redfish = identify_system(join, &other);
	if (was_silent && !has_worked && (redfish.status != 0 || join_bmc_find_old_node(join)))
		ipmi = call_agent(join, device, "status");
	if (!has_answered(ipmi) && *fence_params_get(&other.params, "pinned_key")) {
		*device = other;
		return adopt_redfish(join, device, redfish);
	}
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
	if (old && (device->finds_protocol || (strcmp(device->agent, "fence_bmc") == 0 &&
						      !names_trust(&device->params))))
		inherit_redfish(old, device);
	if (strcmp(device->agent, "fence_bmc") == 0)
		return adopt_redfish(join, device, identify_system(join, device));
	if (device->finds_protocol)
		return find_protocol(join, device);
	if (strcmp(device->agent, "fence_ipmi") == 0) /* its monitor checks the privilege level */
		code = join_device_judge(device, call_agent(join, device, "monitor"), NULL);
	return code == EXIT_OK ? join_device_judge(device, call_agent(join, device, "status"), NULL)
			       : code;
}

static bool is_redfish_agent(const char *agent)
{
	return strcmp(agent, "fence_bmc") == 0 || strcmp(agent, "fence_redfish") == 0;
}

struct cleanup {
	const struct join_device *device;
	bool was_redfish, is_updated;
	struct words xpaths;
};

/*
 * The port of the other protocol goes before the update, because a repeated join could not tell
 * afterwards that it is left over. The old device keeps all else until it is replaced.
 */
static void select_leftover(const char *name, void *data)
{
	struct cleanup *cleanup = data;
	const struct join_device *device = cleanup->device;
	bool is_redfish = is_redfish_agent(device->agent), is_left = false, goes_first;

	for (size_t i = 0; i < ARRAY_SIZE(redfish_params); i++)
		is_left |= strcmp(name, redfish_params[i]) == 0 &&
			   (strcmp(device->agent, "fence_bmc") == 0 ||
				   is_redfish != cleanup->was_redfish);
	goes_first = is_redfish != cleanup->was_redfish && is_left && strcmp(name, "ipport") == 0;
	if ((is_left || is_superseded(&device->params, name)) &&
		goes_first != cleanup->is_updated && !*fence_params_get(&device->params, name))
		words_add_once(&cleanup->xpaths,
			arena_printf("//primitive[@id='fence-%s']//nvpair[@name='%s']",
				device->target, name));
}

void join_bmc_plan_cleanup(struct join *join, const struct join_device *device, bool is_updated)
{
	const xmlNode *old = find_old_device(join, device);
	struct cleanup cleanup = { .device = device, .is_updated = is_updated };
	struct commands retry;

	if (!old)
		return;
	cleanup.was_redfish = is_redfish_agent(xml_get(old, "type"));
	cib_each_option(old, "instance_attributes", select_leftover, &cleanup);
	if (cleanup.xpaths.count)
		plan_add_commands(&join->plan, join->self, edit_delete_each(&cleanup.xpaths));
	/* A new password in the file changes no parameter, so Pacemaker would not try again. */
	retry = cleanup_failures(join->cib, words_split(xml_get(old, "id")), NULL);
	if (is_updated && retry.text)
		plan_add_commands(&join->plan, join->self, retry);
}
