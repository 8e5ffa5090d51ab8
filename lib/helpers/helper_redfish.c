// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * redfish: reads or switches the power of a machine through its BMC, by libcurl. The request has
 * the fields of enum redfish_field. The verbs and their answers:
 *
 *	key            the pin of the BMC's key; no credentials are sent
 *	status         the system's PowerState, UUID and path, with "-" for a missing value
 *	monitor        the same, unless the BMC tells that it would not switch the power
 *	on, off, diag  the reset type that the BMC has accepted
 */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "base/helper.h"
#include "base/secret.h"
#include "helpers/redfish/redfish_reply.h"
#include "helpers/redfish/redfish_session.h"

#define OPTIONAL_MS 5000 /* for requests whose failure changes nothing */

static struct redfish_session session;

static bool is_verb(const char *verb)
{
	return strcmp(session.fields[REDFISH_VERB], verb) == 0;
}

/* The root needs no login, so even a slow BMC answers at once. Some demand one all the same. */
static int get_root(json_t **ret)
{
	int r = redfish_get(&session, session.fields[REDFISH_ROOT], ret);

	session.logs_in = true;
	return r == -EACCES ? redfish_get(&session, session.fields[REDFISH_ROOT], ret) : r;
}

static int answer_key(void)
{
	json_auto_t *root = NULL;
	int r = redfish_get(&session, session.fields[REDFISH_ROOT], &root);

	if (r < 0)
		return helper_answer(-r, "%s", session.why);
	if (!*json_member(root, "RedfishVersion") && !*redfish_link(root, "Systems"))
		return helper_answer(EPROTO, "it is a web server without Redfish");
	if (!*session.key)
		return helper_answer(EBADMSG, "its certificate cannot be read");
	return helper_answer(0, "%s", session.key);
}

static const char *member_link(const json_t *collection, size_t index)
{
	return json_member(
		json_array_get(json_object_get(collection, "Members"), index), "@odata.id");
}

static int get_only_system(const json_t *root, json_t **ret)
{
	json_auto_t *systems = NULL;
	int r;

	if (!*redfish_link(root, "Systems"))
		return redfish_fail(&session, -EOPNOTSUPP, "it has no Redfish systems");
	r = redfish_get(&session, redfish_link(root, "Systems"), &systems);
	if (r < 0)
		return r;
	if (json_array_size(json_object_get(systems, "Members")) > 1 ||
		json_whole_number(systems, "Members@odata.count") > 1 ||
		*json_member(systems, "Members@odata.nextLink"))
		return redfish_fail(&session, -ENOTUNIQ,
			"it has several systems, such as %.100s and %.100s: name one in systems_uri",
			member_link(systems, 0),
			*member_link(systems, 1) ? member_link(systems, 1) : "others");
	if (!*member_link(systems, 0))
		return redfish_fail(&session, -EAGAIN, "it lists no system");
	return redfish_get(&session, member_link(systems, 0), ret);
}

/* A manager, a chassis and a GPU board have a PowerState too, which is not that of the host. */
static int get_system(const json_t *root, json_t **ret)
{
	const char *named = session.fields[REDFISH_SYSTEM];
	int r = *named ? redfish_get(&session, named, ret) : get_only_system(root, ret);

	if (r == 0 && !redfish_reset_action(*ret))
		return redfish_fail(&session, -EOPNOTSUPP,
			"%.200s is not a system that can be switched", session.path);
	return r;
}

static int choose_reset_type(const json_t *system, const char *verb, const char **ret)
{
	const json_t *action = redfish_reset_action(system);
	const char *link = json_member(action, "@Redfish.ActionInfo");
	json_auto_t *info = NULL;

	if (*link && !json_object_get(action, "ResetType@Redfish.AllowableValues")) {
		const struct deadline whole = session.deadline;

		session.deadline = deadline_slice(&whole, OPTIONAL_MS);
		redfish_get(&session, link, &info);
		session.deadline = whole;
	}
	*ret = redfish_reset_type(action, info, verb);
	if (!*ret)
		return redfish_fail(&session, -EOPNOTSUPP, "it does not offer the reset type %s",
			redfish_reset_type(NULL, NULL, verb));
	return 0;
}

/* The user's account, or NULL. The search ends at a refused login, which may count as an attack. */
static json_t *find_account(const json_t *root)
{
	json_auto_t *service = NULL, *accounts = NULL;
	int r = redfish_get(&session, redfish_link(root, "AccountService"), &service);

	if (r == 0)
		r = redfish_get(&session, redfish_link(service, "Accounts"), &accounts);
	for (size_t i = 0; *member_link(accounts, i) && (r == 0 || r == -EPERM); i++) {
		json_auto_t *account = NULL;

		r = redfish_get(&session, member_link(accounts, i), &account);
		if (r == 0 &&
			!strcmp(json_member(account, "UserName"), session.fields[REDFISH_USERNAME]))
			return json_incref(account);
	}
	return NULL;
}

/* Some BMCs list only the reset types that fit the present state. */
static int check_power_control(const json_t *root, const json_t *system)
{
	json_auto_t *account = NULL, *role = NULL;
	const char *type;

	session.deadline = deadline_slice(&session.deadline, OPTIONAL_MS);
	if (strcmp(json_member(system, "PowerState"), "On") == 0 &&
		choose_reset_type(system, "off", &type) == -EOPNOTSUPP)
		return -EOPNOTSUPP;
	account = find_account(root);
	if (*redfish_link(json_object_get(account, "Links"), "Role") &&
		redfish_get(&session, redfish_link(json_object_get(account, "Links"), "Role"),
			&role) == -ETIMEDOUT)
		return 0;
	if (redfish_lacks_power_right(account, role))
		return redfish_fail(&session, -EPERM,
			"user '%.64s' may not switch the power: give it that privilege in the BMC",
			session.fields[REDFISH_USERNAME]);
	return 0;
}

static const char *read_word(const json_t *system, const char *name)
{
	const char *word = json_member(system, name);

	return *word && strlen(word) < 40 && !strpbrk(word, " \t\r\n\v\f") ? word : "-";
}

static int answer_state(const json_t *root, const json_t *system)
{
	char path[REDFISH_PATH_MAX];
	int r;

	memcpy(path, session.path, sizeof(path));
	r = is_verb("monitor") ? check_power_control(root, system) : 0;
	if (r < 0)
		return helper_answer(-r, "%s", session.why);
	return helper_answer(
		0, "%s %s %s", read_word(system, "PowerState"), read_word(system, "UUID"), path);
}

static int answer_reset(const json_t *system)
{
	const char *type = NULL;
	char payload[64];
	int r = choose_reset_type(system, session.fields[REDFISH_VERB], &type);

	if (r == 0) {
		snprintf(payload, sizeof(payload), "{\"ResetType\":\"%s\"}", type);
		r = redfish_post(
			&session, json_member(redfish_reset_action(system), "target"), payload);
	}
	return r < 0 ? helper_answer(-r, "%s", session.why) : helper_answer(0, "%s", type);
}

static int answer_system(void)
{
	json_auto_t *root = NULL, *system = NULL;
	int r = 0;

	if (session.silence_ms || !*session.fields[REDFISH_SYSTEM] || is_verb("monitor"))
		r = get_root(&root);
	session.logs_in = true;
	if (r == 0 || (r == -EOPNOTSUPP && *session.fields[REDFISH_SYSTEM]))
		r = get_system(root, &system);
	if (r < 0)
		return helper_answer(-r, "%s", session.why);
	if (is_verb("status") || is_verb("monitor"))
		return answer_state(root, system);
	return answer_reset(system);
}

int main(void)
{
	static const char *fields[HELPER_FIELDS];
	static char buffer[16384];
	int r;

	secret_guard();
	signal(SIGPIPE, SIG_IGN);
	if (helper_request(buffer, sizeof(buffer), fields) < 0)
		return helper_answer(EPROTO, "the request is malformed");
	r = redfish_open(&session, fields);
	if (r < 0)
		return helper_answer(-r, "%s", session.why);
	if (is_verb("key"))
		return answer_key();
	if (!is_verb("status") && !is_verb("monitor") &&
		!redfish_reset_type(NULL, NULL, fields[REDFISH_VERB]))
		return helper_answer(EPROTO, "unknown operation '%s'", fields[REDFISH_VERB]);
	return answer_system();
}
