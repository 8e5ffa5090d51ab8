// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_cluster: builds the CIB entries of a new VM by copying and renaming those of another VM on
 * DRBD. So the new VM has the operations, options and rules that the administrator has chosen. The
 * first VM gets those of the examples.
 */
#include "verbs/add/add_cluster.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "verbs/add/add_context.h"

#define TEXT(text) ((const xmlChar *)(text))

#define OP(id, name, rest) "<op id='" id "-" name "' name='" name "' " rest "/>"

/* docs/examples/active-active/cluster.crm has the same for g1. */
static const char example_cib[] =
	"<cib><configuration><resources>"
	"<clone id='m'><meta_attributes id='m-meta'>"
	"<nvpair id='m-clone-max' name='clone-max' value='2'/>"
	"<nvpair id='m-interleave' name='interleave' value='true'/></meta_attributes>"
	"<primitive id='r' class='ocf' provider='relevo' type='mirror'>"
	"<instance_attributes id='r-options'>"
	"<nvpair id='r-drbd_resource' name='drbd_resource' value='r'/>"
	"<nvpair id='r-role_by' name='role_by' value='consumer'/></instance_attributes><operations>" OP(
		"r", "start", "interval='0s' timeout='240s'") OP("r", "stop",
		"interval='0s' timeout='120s'") OP("r", "monitor",
		"interval='10s' timeout='60s'") "</operations></primitive></clone>"
						"<primitive id='g' class='ocf' provider='relevo' type='domain'>"
						"<meta_attributes id='g-meta'><nvpair id='g-allow-migrate' name='allow-migrate' value='true'/>"
						"</meta_attributes><instance_attributes id='g-options'>"
						"<nvpair id='g-config' name='config' value='g'/><nvpair id='g-mirrors' name='mirrors' value='r'/>"
						"<nvpair id='g-migration_transport' name='migration_transport' value='tls'/>"
						"</instance_attributes><operations>" OP("g",
							"start",
							"interval='0s' timeout='120s'") OP("g",
							"stop",
							"interval='0s' timeout='120s'") OP("g",
							"migrate_to",
							"interval='0s' timeout='300s'") OP("g",
							"migrate_from",
							"interval='0s' timeout='60s'") OP("g",
							"reload-agent",
							"interval='0s' timeout='90s'") OP("g",
							"monitor",
							"interval='10s'") "</operations></primitive></resources><constraints>"
									  "<rsc_order id='g-after-m' kind='Mandatory' first='m' then='g'/>"
									  "<rsc_colocation id='g-on-m' score='INFINITY' rsc='g' with-rsc='m'/>"
									  "</constraints></configuration></cib>";

/*
 * The ids in the model and in the copy: of the VM, of its DRBD primitive, and of that one's clone.
 */
struct names {
	const char *old[3], *new[3];
	const char *guest;
};

static const xmlNode *find_mirror_primitive(const xmlNode *primitive)
{
	const xmlNode *cib = xmlDocGetRootElement(primitive->doc), *node = NULL;
	const char *list = cib_parameter(primitive, "mirrors");
	size_t length = strcspn(list, " ");

	while (length && (node = cib_next_primitive(cib, node))) {
		const char *resource = cib_parameter(node, "drbd_resource");

		if (cib_is_agent(node, mirror_agents) && strlen(resource) == length &&
			strncmp(resource, list, length) == 0 && cib_clone(node))
			return node;
	}
	return NULL;
}

const xmlNode *add_find_model(const xmlNode *cib, const char *like)
{
	const xmlNode *node = NULL;

	while ((node = cib_next_primitive(cib, node)))
		if (cib_kind(node) == KIND_GUEST &&
			strcmp(xml_get(node, "provider"), "relevo") == 0 &&
			(like ? xml_is(node, "id", like)
			      : add_options.directory || find_mirror_primitive(node)))
			return node;
	return NULL;
}

static const char *map_name(const struct names *names, const char *old)
{
	for (int i = 0; i < 3 && *old; i++)
		if (names->old[i] && strcmp(old, names->old[i]) == 0)
			return names->new[i];
	return NULL;
}

/* "g1-after-m1" becomes "g5-after-g5-mirrors". Any other id gets the VM's name as a prefix. */
static void rename_id(const struct names *names, xmlNode *node)
{
	const char *old = xml_get(node, "id");
	auto_free char *id = NULL;
	bool named = false;
	size_t size;
	FILE *to = open_memstream(&id, &size);

	if (!to)
		abort();
	while (*old) {
		size_t length = strcspn(old, "-");
		auto_free char *word = strndup(old, length);
		const char *name = map_name(names, word);

		fputs(name ? name : word, to);
		named = named || name;
		old += length;
		if (*old)
			fputc(*old++, to);
	}
	fclose(to);
	if (!named) {
		auto_free char *rest = id;

		if (asprintf(&id, "%s-%s", names->guest, rest) < 0)
			abort();
	}
	xmlSetProp(node, TEXT("id"), TEXT(id));
}

static void rename_tree(const struct names *names, xmlNode *node)
{
	static const char *const references[] = { "rsc", "with-rsc", "first", "then" };

	if (*xml_get(node, "id"))
		rename_id(names, node);
	for (size_t i = 0; i < ARRAY_SIZE(references); i++) {
		const char *name = map_name(names, xml_get(node, references[i]));

		if (name && *xml_get(node, references[i]))
			xmlSetProp(node, TEXT(references[i]), TEXT(name));
	}
	for (xmlNode *child = xml_child(node, NULL); child; child = xml_next(child, NULL))
		rename_tree(names, child);
}

static xmlNode *copy_element(const struct names *names, const xmlNode *node, xmlNode *parent)
{
	xmlNode *copy = xmlAddChild(parent, xmlDocCopyNode((xmlNode *)node, parent->doc, 1));

	rename_tree(names, copy);
	return copy;
}

static void remove_element(xmlNode *node)
{
	xmlUnlinkNode(node);
	xmlFreeNode(node);
}

/* Removes the named nvpairs from all sets of a type. `with_rules` also removes sets with a rule. */
static void remove_nvpairs(
	xmlNode *resource, const char *sets, const char *const list[], bool with_rules)
{
	for (xmlNode *set = xml_child(resource, sets), *next; set; set = next) {
		next = xml_next(set, sets);
		for (xmlNode *pair = xml_child(set, "nvpair"), *after; pair; pair = after) {
			after = xml_next(pair, "nvpair");
			for (int i = 0; list[i]; i++)
				if (xml_is(pair, "name", list[i])) {
					remove_element(pair);
					break;
				}
		}
		if (with_rules && xml_child(set, "rule"))
			remove_element(set);
	}
}

/* Sets an nvpair in each set that already has it. */
static void set_nvpair(xmlNode *resource, const char *sets, const char *name, const char *value)
{
	for (xmlNode *set = xml_child(resource, sets); set; set = xml_next(set, sets))
		for (xmlNode *pair = xml_child(set, "nvpair"); pair;
			pair = xml_next(pair, "nvpair"))
			if (xml_is(pair, "name", name))
				xmlSetProp(pair, TEXT("value"), TEXT(value));
}

/* Removes the meta attributes that the administrator has set temporarily on the model. */
static void clear_admin_state(xmlNode *resource)
{
	static const char *const state[] = { "target-role", "is-managed", "maintenance", NULL };

	remove_nvpairs(resource, "meta_attributes", state, false);
}

/* Sets the parameter `mirrors`. A model on shared storage does not have it. */
static void set_mirror(xmlNode *guest, const char *mirror)
{
	static const char *const mirrors[] = { "mirrors", NULL };
	xmlNode *set = xml_child(guest, "instance_attributes"), *pair;
	auto_free char *id = NULL;

	remove_nvpairs(guest, "instance_attributes", mirrors, false);
	if (add_options.directory || asprintf(&id, "%s-mirrors", xml_get(set, "id")) < 0)
		return;
	pair = xmlNewChild(set, NULL, TEXT("nvpair"), NULL);
	xmlSetProp(pair, TEXT("id"), TEXT(id));
	xmlSetProp(pair, TEXT("name"), TEXT("mirrors"));
	xmlSetProp(pair, TEXT("value"), TEXT(mirror));
}

static void write_guest(
	struct add *add, const struct names *names, const xmlNode *model, xmlNode *resources)
{
	static const char *const sizes[] = { "memory", "vcpus", NULL };
	xmlNode *copy = copy_element(names, model, resources);
	char number[32];

	clear_admin_state(copy);
	set_nvpair(copy, "instance_attributes", "config", add->guest.file);
	set_mirror(copy, add->mirror.name);
	if (add_options.like && !add_options.memory && !add_options.vcpus)
		return;
	remove_nvpairs(copy, "instance_attributes", sizes, true);
	snprintf(number, sizeof(number), "%lld", add->memory >> 20);
	set_nvpair(copy, "utilization", "host_memory", number);
	set_nvpair(copy, "utilization", "hv_memory", number);
	snprintf(number, sizeof(number), "%ld", add->vcpus);
	set_nvpair(copy, "utilization", "cpu", number);
}

static void write_mirror(
	struct add *add, const struct names *names, const xmlNode *clone, xmlNode *resources)
{
	xmlNode *copy = copy_element(names, clone, resources);

	clear_admin_state(copy);
	clear_admin_state(xml_child(copy, "primitive"));
	set_nvpair(xml_child(copy, "primitive"), "instance_attributes", "drbd_resource",
		add->mirror.name);
}

static xmlNode *write_location(xmlNode *constraints, const char *resource, const char *suffix,
	const char *node, const char *score)
{
	xmlNode *location = xmlNewChild(constraints, NULL, TEXT("rsc_location"), NULL);
	auto_free char *id = NULL;

	if (asprintf(&id, "%s-%s", resource, suffix) < 0)
		abort();
	xmlSetProp(location, TEXT("id"), TEXT(id));
	xmlSetProp(location, TEXT("rsc"), TEXT(resource));
	xmlSetProp(location, TEXT("node"), TEXT(node));
	xmlSetProp(location, TEXT("score"), TEXT(score));
	return location;
}

/* Counts the resources that a constraint refers to: those of the model, and all. */
static void count_references(
	const struct names *names, const xmlNode *constraint, int *ret_own, int *ret_all)
{
	static const char *const attributes[] = { "rsc", "with-rsc", "first", "then" };

	*ret_own = *ret_all = 0;
	for (size_t i = 0; i < ARRAY_SIZE(attributes); i++) {
		const char *reference = xml_get(constraint, attributes[i]);

		*ret_all += *reference != '\0';
		*ret_own += *reference && map_name(names, reference);
	}
}

/*
 * Copies the constraints between the model's own resources, and with --like also those with other
 * resources. Node preferences are written again later. Constraints of crm_resource and of the
 * fence-peer handler are temporary, and are not copied.
 */
static void copy_constraints(const struct names *names, const xmlNode *model, xmlNode *constraints)
{
	const xmlNode *configuration = cib_configuration(xmlDocGetRootElement(model->doc));
	const xmlNode *node = xml_child(xml_child(configuration, "constraints"), NULL);

	for (; node; node = xml_next(node, NULL)) {
		const char *id = xml_get(node, "id");
		int own, all;

		count_references(names, node, &own, &all);
		if (!own || (own < all && !add_options.like) ||
			(own > 1 && add_options.directory) || *xml_get(node, "node") ||
			strncmp(id, "cli-", 4) == 0 ||
			strncmp(id, "drbd-fence-by-handler", 21) == 0)
			continue;
		copy_element(names, node, constraints);
	}
}

static void write_locations(struct add *add, const struct names *names, xmlNode *constraints)
{
	write_location(constraints, add->name, "home", add->home, "100");
	for (int i = 0; i < add->excluded_count; i++)
		for (int j = 0; j < (add_options.directory ? 1 : 3);
			j += 2) { /* the VM and clone */
			auto_free char *suffix = NULL;
			xmlNode *location;

			if (asprintf(&suffix, "not-on-%s", add->excluded[i]) < 0)
				abort();
			location = write_location(
				constraints, names->new[j], suffix, add->excluded[i], "-INFINITY");
			xmlSetProp(location, TEXT("resource-discovery"), TEXT("never"));
		}
}

static bool has_id(const xmlNode *node, const char *id)
{
	if (xml_is(node, "id", id))
		return true;
	for (const xmlNode *child = xml_child(node, NULL); child; child = xml_next(child, NULL))
		if (has_id(child, id))
			return true;
	return false;
}

/* The first id that the CIB already has, or NULL. */
static const char *find_duplicate_id(const xmlNode *node, const xmlNode *cib)
{
	const char *id = xml_get(node, "id"), *found = *id && has_id(cib, id) ? id : NULL;

	for (const xmlNode *child = xml_child(node, NULL); child && !found;
		child = xml_next(child, NULL))
		found = find_duplicate_id(child, cib);
	return found;
}

/* Returns an XPath for cibadmin, such as "//primitive[@id='g5']|//rsc_location[@id='g5-home']". */
static const char *write_xpath(const xmlNode *configuration)
{
	const char *all = "";

	for (const xmlNode *part = xml_child(configuration, NULL); part;
		part = xml_next(part, NULL))
		for (const xmlNode *node = xml_child(part, NULL); node; node = xml_next(node, NULL))
			all = arena_printf("%s%s//%s[@id='%s']", all, *all ? "|" : "",
				(const char *)node->name, xml_get(node, "id"));
	return all;
}

static char *dump_element(const xmlNode *node)
{
	xmlBuffer *buffer = xmlBufferCreate();
	char *text;

	xmlNodeDump(buffer, node->doc, (xmlNode *)node, 0, 1);
	if (asprintf(&text, "%s\n", (const char *)xmlBufferContent(buffer)) < 0)
		abort();
	xmlBufferFree(buffer);
	return text;
}

static void set_model_names(struct names *names, const xmlNode *model, const xmlNode *mirror)
{
	names->old[0] = xml_get(model, "id");
	names->old[1] = mirror ? xml_get(mirror, "id") : NULL;
	names->old[2] = mirror ? xml_get(cib_clone(mirror), "id") : NULL;
}

/* Copies the model's entries. Those that the model lacks come from the example. */
static void write_configuration(
	struct add *add, struct names *names, xmlNode *root, const xmlNode *example)
{
	xmlNode *resources = xmlNewChild(root, NULL, TEXT("resources"), NULL);
	xmlNode *constraints = xmlNewChild(root, NULL, TEXT("constraints"), NULL);
	const xmlNode *model = add->model ? add->model : example,
		      *mirror = find_mirror_primitive(model);

	set_model_names(names, model, mirror);
	if (!add_options.directory && mirror)
		write_mirror(add, names, cib_clone(mirror), resources);
	write_guest(add, names, model, resources);
	copy_constraints(names, model, constraints);
	if (!add_options.directory && !mirror) {
		mirror = find_mirror_primitive(example);
		set_model_names(names, example, mirror);
		write_mirror(add, names, cib_clone(mirror), resources);
		copy_constraints(names, example, constraints);
	}
	write_locations(add, names, constraints);
}

enum exit_code add_write_cluster(struct add *add)
{
	const xmlNode *cib = xmlDocGetRootElement(add->guest.cib);
	xmlDoc *example = xml_read_bare(example_cib, strlen(example_cib));
	xmlDoc *document = xmlNewDoc(TEXT("1.0"));
	xmlNode *root = xmlNewNode(NULL, TEXT("configuration"));
	struct names names = { .guest = add->name };
	const char *duplicate;

	names.new[0] = add->name;
	names.new[1] = arena_printf("%s-mirror", add->name);
	names.new[2] = arena_printf("%s-mirrors", add->name);
	xmlDocSetRootElement(document, root);
	write_configuration(
		add, &names, root, cib_find_primitive(xmlDocGetRootElement(example), "g"));
	duplicate = find_duplicate_id(root, cib_configuration(cib));
	if (duplicate)
		cli_error(0, "take another name", "the cluster's configuration has '%s' already",
			duplicate);
	add->cib_xml = dump_element(root);
	add->cib_xpath = write_xpath(root);
	xmlFreeDoc(document);
	xmlFreeDoc(example);
	return duplicate ? EXIT_REFUSED : EXIT_OK;
}
