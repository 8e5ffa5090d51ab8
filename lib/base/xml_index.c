// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xml_index: numbers the elements of a frozen document, and keeps a key table of those numbers for
 * each index and scope in use. libxml2 reserves `_private` for the application: the document's
 * points to its struct frozen, and an element's to its entry in the array of elements.
 */
#include "xml_index.h"

#include <stdlib.h>
#include <string.h>

#include "key_table.h"
#include "xml.h"

struct built_index {
	const struct xml_index *index;
	const xmlNode *scope;
	struct key_table *table;
	struct built_index *next;
};

struct frozen {
	struct built_index *indexes;
	int count;
	const xmlNode *elements[]; /* in document order */
};

struct xml_keys {
	struct key_table *table;
	int position;
};

/* The element after `element` in document order, or NULL. */
static xmlNode *next_in_document(const xmlNode *element)
{
	xmlNode *next = xml_child(element, NULL);

	for (; !next && xml_named(element, NULL); element = element->parent)
		next = xml_next(element, NULL);
	return next;
}

void xml_freeze(xmlDoc *document)
{
	xmlNode *root = document ? xmlDocGetRootElement(document) : NULL;
	struct frozen *frozen;
	size_t count = 0;

	if (!root || document->_private)
		return;
	for (const xmlNode *element = root; element; element = next_in_document(element))
		count++;
	frozen = calloc(1, sizeof(*frozen) + count * sizeof(const xmlNode *));
	if (!frozen)
		return; /* lookups work without indexes */
	for (xmlNode *element = root; element; element = next_in_document(element)) {
		frozen->elements[frozen->count] = element;
		element->_private = &frozen->elements[frozen->count++];
	}
	document->_private = frozen;
}

void xml_free_frozen(xmlDoc *document)
{
	struct frozen *frozen = document ? document->_private : NULL;

	while (frozen && frozen->indexes) {
		struct built_index *built = frozen->indexes;

		frozen->indexes = built->next;
		key_table_free(built->table);
		free(built);
	}
	free(frozen);
	xmlFreeDoc(document);
}

void xml_keys_add(struct xml_keys *keys, const char *key)
{
	key_table_add(keys->table, key, keys->position);
}

void xml_keys_add_prefixes(struct xml_keys *keys, const char *key, char separator)
{
	for (const char *end = strchr(key, separator); end; end = strchr(end + 1, separator))
		key_table_add_prefix(keys->table, key, (size_t)(end - key), keys->position);
	xml_keys_add(keys, key);
}

static int get_position(const struct frozen *frozen, const xmlNode *element)
{
	return (int)((const xmlNode **)element->_private - frozen->elements);
}

static const xmlNode *next_in_scope(
	const struct xml_index *index, const xmlNode *scope, const xmlNode *last)
{
	if (index->next)
		return index->next(scope, last);
	return last ? xml_next(last, index->child_name) : xml_child(scope, index->child_name);
}

static struct key_table *build_table(
	const struct frozen *frozen, const struct xml_index *index, const xmlNode *scope)
{
	const xmlNode *element = NULL;
	struct xml_keys keys;
	int count = 0;

	while ((element = next_in_scope(index, scope, element)))
		count++;
	keys.table = key_table_new(count);
	while ((element = next_in_scope(index, scope, element))) {
		keys.position = get_position(frozen, element);
		if (index->add_keys)
			index->add_keys(&keys, element);
		else
			xml_keys_add(&keys, xml_get(element, "id"));
	}
	if (key_table_is_complete(keys.table))
		return keys.table;
	key_table_free(keys.table);
	return NULL;
}

/* NULL if memory ran out. */
static const struct key_table *get_table(
	struct frozen *frozen, const struct xml_index *index, const xmlNode *scope)
{
	struct built_index *built;

	for (built = frozen->indexes; built; built = built->next)
		if (built->index == index && built->scope == scope)
			return built->table;
	built = calloc(1, sizeof(*built));
	if (!built)
		return NULL;
	built->index = index;
	built->scope = scope;
	built->table = build_table(frozen, index, scope); /* which may build other indexes */
	built->next = frozen->indexes;
	frozen->indexes = built;
	return built->table;
}

const xmlNode *xml_lookup_any(const struct xml_index *index, const xmlNode *scope,
	const char *const keys[], const xmlNode *last)
{
	struct frozen *frozen = scope && scope->doc ? scope->doc->_private : NULL;
	const struct key_table *table = frozen ? get_table(frozen, index, scope) : NULL;
	int first = KEY_TABLE_END;

	if (!table)
		return scope ? next_in_scope(index, scope, last) : NULL;
	for (; *keys; keys++) {
		int position = key_table_next(table, *keys, last ? get_position(frozen, last) : -1);

		if (position < first)
			first = position;
	}
	return first < frozen->count ? frozen->elements[first] : NULL;
}

const xmlNode *xml_lookup(
	const struct xml_index *index, const xmlNode *scope, const char *key, const xmlNode *last)
{
	return xml_lookup_any(index, scope, (const char *const[]){ key, NULL }, last);
}

static const xmlNode *find_by_id(
	const struct xml_index *index, const xmlNode *scope, const char *name, const char *id)
{
	xml_each_candidate (element, index, scope, id)
		if (xml_named(element, name) && xml_is(element, "id", id))
			return element;
	return NULL;
}

const xmlNode *xml_child_by_id(const xmlNode *parent, const char *name, const char *id)
{
	static const struct xml_index children = { 0 };

	return find_by_id(&children, parent, name, id);
}

static const xmlNode *next_from_root(const xmlNode *root, const xmlNode *last)
{
	return last ? next_in_document(last) : root;
}

const xmlNode *xml_element_by_id(const xmlDoc *document, const char *name, const char *id)
{
	static const struct xml_index all = { .next = next_from_root };

	return find_by_id(&all, xmlDocGetRootElement(document), name, id);
}
