// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_resource: --all runs this for each VM, so the whole CIB is read only as a last resort. */
#include "verbs/backup/backup_resource.h"

#include "balancing/served.h"
#include "base/file.h"
#include "cli/common.h"
#include "cluster/data_records.h"
#include "cluster/session.h"
#include "guest/hypervisor.h"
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

int backup_read_resource(const char *domain, const xmlNode **ret, char why[REASON_MAX])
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

void backup_describe_resource(const char *domain, struct backup_manifest *manifest)
{
	const xmlNode *primitive = NULL;
	char why[REASON_MAX];

	backup_read_resource(domain, &primitive, why);
	manifest->is_clustered = primitive || getenv(BACKUP_RESOURCE_VARIABLE);
	if (primitive)
		manifest->address = backup_manifest_address(
			cib_option(primitive, "meta_attributes", SERVED_VM_ADDRESS));
}
