// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_resource: --all runs this for each VM, so the whole CIB is read only as a last resort. */
#include "verbs/backup/backup_resource.h"

#include <stdint.h>

#include "balancing/served.h"
#include "base/digest.h"
#include "base/file.h"
#include "cli/common.h"
#include "cluster/data_records.h"
#include "cluster/session.h"
#include "guest/hypervisor.h"
#include "guest/storage_users.h"
#include "guest/vm_definition.h"
#include "libvirt/virt_definition.h"
#include "libvirt/virt_xml.h"

const char *backup_domain_name(const char *definition, const char *name, const char *id)
{
	struct domain_xml domain;
	char why[REASON_MAX];

	if (definition && domain_definition_parse(definition, strlen(definition), name, id, &domain,
				  why, sizeof(why)) == 0)
		return arena_printf("%s", domain.name);
	return *name ? name : id;
}

static bool runs_domain(const xmlNode *primitive, const char *domain)
{
	size_t size;
	auto_free char *definition =
		file_text(hypervisor_resource_file(primitive), DOMAIN_XML_MAX, &size);
	const char *name = backup_domain_name(
		definition, cib_parameter(primitive, "name"), xml_get(primitive, "id"));

	return strcmp(name, domain) == 0;
}

/* A resource is usually named after its domain, and then no other definition has to be read. */
const xmlNode *backup_find_resource(const xmlNode *cib, const char *domain)
{
	const xmlNode *namesake = cib_find_primitive(cib, domain);

	if (namesake && cib_is_agent(namesake, guest_agents) && runs_domain(namesake, domain))
		return namesake;
	cib_each_of_agent (primitive, cib, guest_agents)
		if (runs_domain(primitive, domain))
			return primitive;
	return NULL;
}

/* Arranges the matches of an XPath query as a CIB. NULL if they refer to other parts of it. */
static xmlDoc *build_excerpt(const char *text, size_t size)
{
	xmlDoc *excerpt = strstr(text, "id-ref=") ? NULL : xml_read_bare(text, size);
	xmlNode *root, *configuration, *resources, *match;

	if (!excerpt)
		return NULL;
	root = xmlDocGetRootElement(excerpt);
	configuration = xmlNewDocNode(excerpt, NULL, BAD_CAST "configuration", NULL);
	resources = xmlNewChild(configuration, NULL, BAD_CAST "resources", NULL);
	while ((match = xml_child(root, NULL))) {
		bool is_resource = xml_named(match, "primitive") || xml_named(match, "template");

		xmlUnlinkNode(match);
		xmlAddChild(is_resource ? resources : configuration, match);
	}
	xmlNodeSetName(root, BAD_CAST "cib");
	xmlAddChild(root, configuration);
	return excerpt;
}

static xmlDoc *read_excerpt(const char *id)
{
	const char *const argv[] = { "cibadmin", "--query", "--xpath",
		arena_printf("/cib/configuration/crm_config|/cib/configuration/nodes|"
			     "/cib/configuration/resources/template|"
			     "/cib/configuration/resources//primitive[@id='%s']",
			id),
		NULL };
	struct cluster_call call = { .argv = argv };
	xmlDoc *excerpt = NULL;

	if (strchr(id, '\''))
		return NULL;
	cluster_call_all(&call, 1, session_deadline());
	if (call.error == 0 && call.status == 0)
		excerpt = build_excerpt(call.text, call.size);
	free(call.text);
	return excerpt;
}

/*
 * Asks the cluster for the primitive of this libvirt domain, or NULL. Its CIB may have only that,
 * the cluster's options and its nodes. Returns 0, or the error of session_explain().
 */
static int backup_read_resource(const char *domain, const xmlNode **ret, char why[REASON_MAX])
{
	const char *id = getenv(BACKUP_RESOURCE_VARIABLE);
	xmlDoc *cib = arena_own_xml(read_excerpt(id ? id : domain));

	*ret = cib ? backup_find_resource(xmlDocGetRootElement(cib), domain) : NULL;
	if (*ret)
		return 0;
	cib = session_cib();
	if (!cib)
		return session_explain(why);
	*ret = backup_find_resource(xmlDocGetRootElement(cib), domain);
	return 0;
}

void backup_record(const char *domain, long long time)
{
	const xmlNode *primitive = NULL;
	char why[REASON_MAX];
	int r = cluster_from_file() ? -ENOENT : backup_read_resource(domain, &primitive, why);

	if (r == -ENOENT || r == -ENOTCONN)
		return;
	if (primitive)
		r = backup_record_write(primitive, time, why);
	if (r < 0)
		cli_report(domain, "the backup is complete, but relevo status will not show it: %s",
			why);
}

static int compare_words(const void *one, const void *other)
{
	return strcmp(*(const char *const *)one, *(const char *const *)other);
}

static const char *join_sorted(struct words *words)
{
	const char *text = "";

	if (words->count > 1)
		qsort((void *)words->word, (size_t)words->count, sizeof(*words->word),
			compare_words);
	for (int i = 0; i < words->count; i++)
		text = arena_printf("%s%s\n", text, words->word[i]);
	return text;
}

static const char *list_disks(const char *definition)
{
	struct words paths = { 0 };

	for (const struct storage_use *use = storage_read_definition(definition)->uses; use;
		use = use->next)
		if (use->role == STORAGE_DISK)
			words_add(&paths, use->path);
	return join_sorted(&paths);
}

/* Guest nodes and remote nodes come and go, so only Corosync's nodes count. */
static const char *list_nodes(const xmlNode *cib)
{
	struct words names = { 0 };

	cib_each_node (node, cib)
		words_add(&names, xml_get(node, "uname"));
	return join_sorted(&names);
}

/* The model may only guess the disks of an xl configuration, so that may have further paths. */
static bool has_disks(const char *text, size_t size, const char *disks)
{
	const struct vm_definition *definition = vm_definition_read(text, size, "");
	char *rest = (char *)arena_printf("%s", disks);
	const char *path;

	if (!definition || !definition->is_xl)
		return strcmp(list_disks(text), disks) == 0;
	while ((path = strsep(&rest, "\n")) && *path)
		if (!vm_refers_to(definition, path))
			return false;
	return true;
}

static bool lacks_uuid(const xmlNode *primitive, const char *guest, const char *disks)
{
	auto_free char *text = NULL;
	struct domain_xml domain;
	char why[REASON_MAX];
	size_t size;

	if (!*cib_parameter(primitive, "uuid"))
		text = file_text(hypervisor_resource_file(primitive), DOMAIN_XML_MAX, &size);
	return text &&
	       domain_definition_parse(text, size, guest, "", &domain, why, sizeof(why)) == 0 &&
	       !*domain.uuid && has_disks(text, size, disks);
}

static const char *format_digest(const char *text)
{
	uint8_t digest[SHA256_DIGEST_SIZE];
	struct sha256_ctx hash;
	const char *digits = "";

	sha256_init(&hash);
	digest_update(&hash, text, strlen(text));
	digest_finish(&hash, digest);
	for (size_t i = 0; i < sizeof(digest); i++)
		digits = arena_printf("%s%02x", digits, digest[i]);
	return digits;
}

/*
 * For a VM whose definition has no UUID, libvirt invents one at each start. This returns a digest
 * of the cluster's name and nodes, and of the VM's name and disk paths. It is "" unless the
 * resource's definition file proves that the VM has no UUID of its own.
 */
static const char *find_identity(const xmlNode *primitive, const char *guest)
{
	const xmlNode *cib = xmlDocGetRootElement(primitive->doc);
	const char *file = access("domain.xml", F_OK) == 0 ? "./domain.xml" : "./guest.xml";
	size_t size;
	auto_free char *running = file_text(file, DOMAIN_XML_MAX, &size);
	const char *disks;

	/* A domain that is defined in libvirt keeps its UUID. */
	if (!running || access(arena_printf("/etc/libvirt/qemu/%s.xml", guest), F_OK) == 0 ||
		access(arena_printf("/etc/libvirt/libxl/%s.xml", guest), F_OK) == 0)
		return "";
	disks = list_disks(running);
	if (!*disks || !lacks_uuid(primitive, guest, disks))
		return "";
	return format_digest(arena_printf("%s\n%s\n%s\n%s", cib_property(cib, "cluster-name"),
		list_nodes(cib), guest, disks));
}

void backup_describe_resource(const char *domain, struct backup_manifest *manifest)
{
	const xmlNode *primitive = NULL;
	char why[REASON_MAX];

	backup_read_resource(domain, &primitive, why);
	manifest->identity = primitive ? find_identity(primitive, domain) : "";
	manifest->is_clustered = primitive || getenv(BACKUP_RESOURCE_VARIABLE);
	if (primitive)
		manifest->address = backup_manifest_address(
			cib_option(primitive, "meta_attributes", SERVED_VM_ADDRESS));
}
