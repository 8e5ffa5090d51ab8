// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * doctor_validate: runs each resource's validate-all, with the environment that Pacemaker's
 * executor would provide. Fence agents get their options on standard input.
 */
#include "verbs/doctor/doctor_validate.h"

#include "base/child.h"
#include "cli/common.h"
#include "cluster/constraints.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_files.h"
#include "verbs/doctor/doctor_jobs.h"
#include "verbs/doctor/doctor_links.h"

#define AGENT_TIMEOUT 20000
#define END_TIME      1000 /* ms to kill an agent that hangs, and its children */
#define UNIMPLEMENTED 3    /* OCF's code for an action that an agent does not know */

/*
 * Our fence agents, whose validate-all contacts no node. The check fence-device covers fence_ring.
 */
static const char *const fence_programs[] = { "stonith:fence_ipmi", "stonith:fence_bmc",
	"stonith:fence_domain", "stonith:fence_pill", NULL };

static struct {
	const char *node;
	struct words environment; /* relevo's own, because setenv() modifies `environ` */
	const struct deadline *deadline;
} validation;

/* True for a file name that cannot lead into another directory. */
static bool is_file_name(const char *name)
{
	return *name && *name != '.' && !strchr(name, '/');
}

static enum rule_holds holds_on(const xmlNode *set, const char *node)
{
	const xmlNode *rule = xml_child(set, "rule");

	return rule ? rule_holds(rule, &(struct rule_subject){ .node = node }) : RULE_HOLDS;
}

static bool has_decidable_rules(const xmlNode *owner, const char *node)
{
	xml_each (set, owner, "instance_attributes")
		if (holds_on(set, node) == RULE_MAY_HOLD)
			return false;
	return true;
}

static bool starts_after_agent(
	const xmlNode *cib, const xmlNode *resource, const char *const agents[])
{
	if (!constraints_may_wait(resource))
		return false;
	cib_each_of_agent (other, cib, agents)
		if (other != resource && constraints_order(other, resource))
			return true;
	return false;
}

/* True if validation is meaningful here, because the resource depends on no missing storage. */
static bool can_validate(const xmlNode *cib, const xmlNode *resource)
{
	/* A VM's agent checks no disk. A DRBD device exists only while its resource is started. */
	bool needs_device = cib_kind(resource) != KIND_GUEST;

	if (starts_after_agent(cib, resource, storage_agents) ||
		(needs_device && starts_after_agent(cib, resource, mirror_agents)))
		return false;
	return !doctor_makes_link(cib, resource) && !doctor_find_unmounted(cib, resource, NULL);
}

/*
 * True if a resource can be validated here. That excludes systemd resources, bundles, resources
 * whose storage is not on this node, and parameters with rules that only Pacemaker can evaluate.
 */
static bool may_ask(const xmlNode *primitive, const char *node)
{
	const xmlNode *agent = cib_agent(primitive);

	/* ocf:pacemaker:remote is implemented inside Pacemaker. */
	if (xml_named(cib_top(primitive), "bundle") || cib_is_agent(primitive, remote_agents) ||
		!has_decidable_rules(primitive, node) || !has_decidable_rules(agent, node) ||
		!is_file_name(xml_get(agent, "type")) ||
		!can_validate(xmlDocGetRootElement(primitive->doc), primitive))
		return false;
	return xml_is(agent, "class", "ocf") ? is_file_name(xml_get(agent, "provider"))
					     : cib_is_agent(primitive, fence_programs);
}

static bool set_applies(const xmlNode *set, const void *node)
{
	return holds_on(set, node) == RULE_HOLDS;
}

/* The value of a parameter on this node. */
static const char *read_parameter(const xmlNode *primitive, const char *name)
{
	const char *value = cib_option_where(
		primitive, "instance_attributes", name, set_applies, validation.node);

	if (!value)
		value = cib_option_where(cib_agent(primitive), "instance_attributes", name,
			set_applies, validation.node);
	return value;
}

static void set_parameter(const char *name, void *data)
{
	const char *value = read_parameter(data, name);

	if (value)
		setenv(arena_printf("OCF_RESKEY_%s", name), value, 1);
}

/* Sets the clone's meta-attributes in the environment. */
static void set_clone(const xmlNode *clone)
{
	static const char *const rows[][2] = {
		{ "clone-max", "OCF_RESKEY_CRM_meta_clone_max" },
		{ "clone-node-max", "OCF_RESKEY_CRM_meta_clone_node_max" },
		{ "globally-unique", "OCF_RESKEY_CRM_meta_globally_unique" },
		{ "notify", "OCF_RESKEY_CRM_meta_notify" },
	};

	setenv("OCF_RESKEY_CRM_meta_clone", "0", 1);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const char *value = cib_meta(clone, rows[i][0]);

		if (value)
			setenv(rows[i][1], value, 1);
	}
}

static void set_environment(const xmlNode *primitive)
{
	const xmlNode *agent = cib_agent(primitive), *clone = cib_clone(primitive);
	const xmlNode *cib = xmlDocGetRootElement(primitive->doc);

	setenv("OCF_ROOT", "/usr/lib/ocf", 0);
	setenv("OCF_RA_VERSION_MAJOR", "1", 1);
	setenv("OCF_RA_VERSION_MINOR", "1", 1);
	setenv("OCF_CHECK_LEVEL", "10", 1);
	setenv("OCF_RESOURCE_INSTANCE", xml_get(primitive, "id"), 1);
	setenv("OCF_RESOURCE_PROVIDER", xml_get(agent, "provider"), 1);
	setenv("OCF_RESOURCE_TYPE", xml_get(agent, "type"), 1);
	setenv("OCF_RESKEY_CRM_meta_timeout", "20000", 1);
	setenv("OCF_RESKEY_crm_feature_set", xml_get(cib, "crm_feature_set"), 1);
	if (clone)
		set_clone(clone);
	cib_each_option(agent, "instance_attributes", set_parameter, (void *)primitive);
	cib_each_option(primitive, "instance_attributes", set_parameter, (void *)primitive);
}

struct text {
	const xmlNode *primitive;
	FILE *to;
};

/*
 * Omits a device's own action under both of its names, as Pacemaker does, because it would fence
 * the node.
 */
static void write_option(const char *name, void *data)
{
	const struct text *text = data;
	const char *value = read_parameter(text->primitive, name);
	bool acts = strcasecmp(name, "action") == 0 || strcasecmp(name, "option") == 0;

	if (value && !acts && !strchr(value, '\n') && !strchr(name, '\n'))
		fprintf(text->to, "%s=%s\n", name, value);
}

/* What a fence agent reads. */
static const char *write_options(const xmlNode *primitive)
{
	struct arena_text options;
	struct text text = { primitive, arena_text_open(&options) };

	cib_each_option(cib_agent(primitive), "instance_attributes", write_option, &text);
	cib_each_option(primitive, "instance_attributes", write_option, &text);
	fputs("action=validate-all\n", text.to); /* the last one counts */
	return arena_text_close(&options);
}

/* The last reason that an agent gave, or else its last line. */
static void copy_reason(const struct child *child, char *ret, size_t size)
{
	static const char mark[] = "ocf-exit-reason:";
	const char *reason = NULL;

	for (const char *at = child->errors; (at = strstr(at, mark)); at += strlen(mark))
		reason = at + strlen(mark);
	if (!reason)
		reason = child->error;
	if (*reason)
		snprintf(ret, size, "%.*s", (int)strcspn(reason, "\n"), reason);
	else
		snprintf(ret, size, "validate-all exited with %d", child->status);
}

/* Removes the variables that were set for the previous resource. */
static void reset_environment(void)
{
	clearenv();
	for (int i = 0; i < validation.environment.count; i++)
		putenv((char *)validation.environment.word[i]);
}

static void validate_resource(const void *agents, int number, void *result)
{
	struct doctor_agent *agent = result;
	const xmlNode *primitive = ((const struct doctor_agent *)agents)[number].primitive,
		      *type = cib_agent(primitive);
	bool fences = xml_is(type, "class", "stonith");
	const char *options = fences ? write_options(primitive) : NULL;
	char path[PATH_MAX];
	const char *argv[] = { path, fences ? NULL : "validate-all", NULL };
	struct child child = { .argv = argv, .input = options, .light = true };
	int r;

	reset_environment();
	agent->primitive = primitive;
	if (fences) {
		snprintf(path, sizeof(path), "/usr/sbin/%s", xml_get(type, "type"));
	} else {
		set_environment(primitive);
		snprintf(path, sizeof(path), "%s/resource.d/%s/%s", getenv("OCF_ROOT"),
			xml_get(type, "provider"), xml_get(type, "type"));
	}
	r = child_run(&child, deadline_within(validation.deadline, AGENT_TIMEOUT));
	if (r == -ENOENT)
		snprintf(agent->problem, sizeof(agent->problem),
			"its agent is not installed (there is no %.200s)", path);
	else if (r == 0 && child.status && (fences || child.status != UNIMPLEMENTED))
		copy_reason(&child, agent->problem, sizeof(agent->problem));
	agent->has_answered = r >= 0 || r == -ENOENT;
}

void doctor_gather_agents(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline)
{
	int left = deadline_left(deadline);
	struct deadline work =
		deadline_slice(deadline, left > 2 * END_TIME ? left - END_TIME : left / 2);
	const struct doctor_agent *results;

	cib_each_primitive (node, cib)
		if (constraints_allow(node, facts->node) && may_ask(node, facts->node))
			arena_append(facts->agent, facts->agents,
				(struct doctor_agent){ .primitive = node });
	validation.node = facts->node;
	for (char **variable = environ; variable && *variable; variable++)
		words_add(&validation.environment, *variable);
	validation.deadline = &work;
	results = doctor_run_jobs(
		validate_resource, facts->agent, facts->agents, sizeof(*results), deadline);
	for (int i = 0; i < facts->agents; i++) {
		if (results[i].has_answered) {
			facts->agent[i] = results[i];
			continue;
		}
		words_add(&facts->gaps,
			arena_printf("the parameters of '%s': its agent does not answer",
				xml_get(facts->agent[i].primitive, "id")));
		facts->failed_checks++;
	}
}
