// SPDX-License-Identifier: GPL-2.0-or-later
/* join_device: calls a fence agent as Pacemaker's fencer does, with lines on standard input. */
#include "verbs/join/join_device.h"

#include "base/child.h"
#include "cib/fence_devices.h"
#include "remote/agent_reason.h"
#include "remote/plan_run.h"
#include "verbs/join/fence_params.h"

#define CALL_MS 40000

const char *join_device_masked_value(const char *param)
{
	return plan_options.print && fence_param_is_secret(param) ? "PASSWORD"
								  : fence_param_value(param);
}

const char *join_device_port(const struct join *join, const char *map, const char *name)
{
	const char *port = arena_own(fence_map_port(join->cib, map, name));

	return port ? port : name;
}

const char *join_device_input(const struct join *join, const struct join_device *device,
	const char *action, bool is_local)
{
	const char *map = fence_params_get(&device->params, "pcmk_host_map");
	const char *text = arena_printf(
		"action=%s\nport=%s\n", action, join_device_port(join, map, device->target));

	for (int i = 0; i < device->params.count; i++) {
		const char *param = device->params.word[i], *name = fence_param_name(param);
		const char *value =
			is_local ? fence_param_value(param) : join_device_masked_value(param);

		if (is_local && device->password_file && strcmp(name, "password_file") == 0)
			value = device->password_file;
		if (strncmp(name, "pcmk_", 5) != 0)
			text = arena_printf("%s%s=%s\n", text, name, value);
	}
	return text;
}

struct join_device_reply join_device_call(const char *agent, const char *input)
{
	const char *const argv[] = { agent, NULL };
	struct child child = { .argv = argv, .input = input };
	struct deadline deadline = deadline_in(CALL_MS);
	int r = child_run(&child, &deadline);

	return (struct join_device_reply){ .status = r < 0 ? r : child.status,
		.output = arena_printf("%s", child.output),
		.reason = r < 0 ? strerror(-r)
				: agent_find_reason(child.errors, arena_alloc(REASON_MAX)) };
}

enum exit_code join_device_judge(
	const struct join_device *device, struct join_device_reply reply, const char *hint)
{
	if (reply.status < 0)
		return cli_error(-reply.status,
			reply.status == -ENOENT ? "is its package installed?" : hint,
			"nothing was done: '%s' for '%s' does not answer", device->agent,
			device->target);
	if (reply.status == 2)
		return cli_error(0, hint ? hint : "is it that of another host?",
			"nothing was done: the fence device of '%s' reports that it is off",
			device->target);
	if (reply.status != 0)
		return cli_error(0, hint, "nothing was done: the fence device of '%s' fails: %s",
			device->target, reply.reason);
	return EXIT_OK;
}
