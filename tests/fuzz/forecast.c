// SPDX-License-Identifier: GPL-2.0-or-later
/* forecast: a CIB, what the scheduler said, and its graph, with a zero between them. */
#include "command/relevo/cluster/forecast.h"
#include "base/cleanup.h"
#include "base/xml.h"
#include "command/relevo/cli/session_scope.h"
#include "command/relevo/cluster/cluster_state.h"
#include "input.h"

/* The document in the next part of the input, or NULL. */
static xmlDoc *next(const char **text, const char *end)
{
	size_t length = strnlen(*text, (size_t)(end - *text));
	xmlDoc *document = xml_read(*text, length);

	*text += length + (*text + length < end);
	return document;
}

static const xmlNode *root(xmlDoc *document)
{
	return document ? xmlDocGetRootElement(document) : NULL;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	session_round();
	const char *text = (const char *)data, *end = text + size;
	xmlDoc *cib = next(&text, end), *status = next(&text, end), *graph = next(&text, end);
	struct cluster_state picture;

	MUST(cluster_state_read(&picture, root(cib), root(status), "") == 0);
	if (picture.nodes) {
		struct forecast_site site = {
			.site = picture.site[0],
			.quorate = true,
			.graph = root(graph),
			.result = calloc((size_t)picture.services + 1, sizeof(struct forecast)),
		};

		forecast_make(&picture, &site);
		free(site.result);
	}
	cluster_state_free(&picture);
	xmlFreeDoc(cib);
	xmlFreeDoc(status);
	xmlFreeDoc(graph);
	return 0;
}
