// SPDX-License-Identifier: GPL-2.0-or-later
/* old_connections: from a private attribute, or from the CIB if the node has an older agent. */
#include "cluster/old_connections.h"

#include "cli/common.h"
#include "cluster/history.h"
#include "cluster/private_attributes.h"
#include "net/connection.h"

static bool is_migrating_address(const xmlNode *primitive)
{
	return cib_kind(primitive) == KIND_ADDRESS &&
	       cib_is_true(cib_meta(primitive, "allow-migrate"));
}

const char *old_connections_query(const xmlNode *cib)
{
	return private_attributes_query(cib, CONNECTION_LEFT, is_migrating_address);
}

long old_connections_count(
	const char *reports, const xmlNode *cib, const char *address, const char *node)
{
	long count = connection_left(
		private_attributes_find(reports, CONNECTION_LEFT, address, node), time(NULL));
	char name[256];

	if (count != 0)
		return count;
	snprintf(name, sizeof(name), CONNECTION_LEFT_IN_CIB "%s", address);
	return connection_left(history_attribute(cib, node, name), time(NULL));
}
