// SPDX-License-Identifier: GPL-2.0-or-later
/* definition_path: rules are not evaluated, because most conditions are Pacemaker's to judge. */
#include <errno.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/pacemaker.h"
#include "definition_path.h"

static bool has_rule(const xmlNode *set, const void *data)
{
	(void)data;
	return xml_child(set, "rule");
}

static bool is_any_set(const xmlNode *set, const void *data)
{
	(void)set;
	(void)data;
	return true;
}

/* True if one of the element's sets that count has a parameter that says which VM is meant. */
static bool sets_claim(const xmlNode *element, cib_set_counts *counts)
{
	static const char *const names[] = { "config", "xmfile", "name" };

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (cib_option_where(element, "instance_attributes", names[i], counts, NULL))
			return true;
	return false;
}

/* By a rule, or by parameters of a single operation. */
static bool has_varying_claim(const xmlNode *element)
{
	const xmlNode *operations = xml_child(element, "operations");

	if (operations)
		xml_each (operation, operations, "op")
			if (sets_claim(operation, is_any_set))
				return true;
	return sets_claim(element, has_rule);
}

bool definition_path_has_rules(const xmlNode *primitive)
{
	for (const xmlNode *element = primitive; element && !xml_named(element, "resources");
		element = element->parent)
		if (has_varying_claim(element))
			return true;
	return has_varying_claim(cib_agent(primitive));
}

static bool is_below(const char *path, const char *directory)
{
	size_t length = strlen(directory);

	while (length > 0 && directory[length - 1] == '/')
		length--;
	return *directory && strncmp(path, directory, length) == 0 && path[length] == '/';
}

/* `resolved` is `path` without symbolic links, or NULL. */
static bool may_mount(const xmlNode *primitive, const char *path, const char *resolved)
{
	const char *type = xml_get(cib_agent(primitive), "type");
	auto_free char *resolved_directory = NULL;
	const char *directory;

	/* The CIB does not have the mount points of these. */
	if (strcmp(type, "ZFS") == 0 || fnmatch("*.mount", type, 0) == 0)
		return true;
	if (strcmp(type, "Filesystem") != 0)
		return false;
	if (cib_option_where(primitive, "instance_attributes", "directory", has_rule, NULL))
		return true;
	directory = cib_parameter(primitive, "directory");
	resolved_directory = realpath(directory, NULL);
	return is_below(path, directory) ||
	       (resolved && resolved_directory && is_below(resolved, resolved_directory));
}

bool definition_path_may_be_mounted(const xmlNode *cib, const char *config)
{
	auto_free char *resolved = realpath(config, NULL);

	cib_each_primitive (primitive, cib)
		if (may_mount(primitive, config, resolved))
			return true;
	return false;
}

static bool may_vary_in(const xmlNode *cib, const char *instance, const char *config)
{
	/* An instance of a unique clone is called ID:NUMBER. */
	auto_free char *id = strndup(instance, strcspn(instance, ":"));
	const xmlNode *own = id ? cib_find_primitive(cib, id) : NULL;

	return !id || (own && definition_path_has_rules(own)) ||
	       definition_path_may_be_mounted(cib, config);
}

bool definition_path_may_vary(const struct domain_claim *claim, const struct deadline *deadline)
{
	const char *const argv[] = { PACEMAKER_CIB, NULL };
	struct pacemaker_call call = { .argv = argv };
	auto_free char *text = NULL;
	int r = pacemaker_run(&call, deadline, &text);
	xmlDoc *document;
	bool may_vary;

	if (r != PACEMAKER_DONE)
		return r != PACEMAKER_AWAY && r != -ENOENT;
	document = xml_read(text, call.size);
	may_vary = !document ||
		   may_vary_in(xmlDocGetRootElement(document), claim->instance, claim->config);
	xmlFreeDoc(document);
	return may_vary;
}
