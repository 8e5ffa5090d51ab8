/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Indexes for XML documents that are no longer modified. An index only narrows a search: a lookup
 * returns candidates in document order, which the caller still compares. In a document that is not
 * frozen every element is a candidate, so the same code is correct, though slower, for documents
 * that change. An index is built at its first lookup, so only one thread may use a frozen document.
 */
#ifndef RELEVO_XML_INDEX_H
#define RELEVO_XML_INDEX_H

#include <libxml/tree.h>
#include <stddef.h>

/* Collects the keys of one element. */
struct xml_keys;

/* Defines an index over the elements within some `scope` element. Its address identifies it. */
struct xml_index {
	/* The element after `last` (NULL: the first) in document order. NULL: the children. */
	const xmlNode *(*next)(const xmlNode *scope, const xmlNode *last);
	const char *child_name; /* if `next` is NULL: only children with this name, or all */

	/* Adds every key by which the element must be found. NULL: its attribute `id`. */
	void (*add_keys)(struct xml_keys *keys, const xmlNode *element);
};

/* Adds a key. With NULL the element is a candidate for every key. */
void xml_keys_add(struct xml_keys *keys, const char *key);

/* Adds the string, and each prefix of it that is followed by `separator`. */
void xml_keys_add_prefixes(struct xml_keys *keys, const char *key, char separator);

/* Enables indexes. Afterwards the document must not be modified, and needs xml_free_frozen(). */
void xml_freeze(xmlDoc *document);

/* Frees a document with its indexes. It also takes NULL, or a document that is not frozen. */
void xml_free_frozen(xmlDoc *document);

/* The candidate for a key after `last` (NULL: the first); NULL at the end or without a scope. */
const xmlNode *xml_lookup(
	const struct xml_index *index, const xmlNode *scope, const char *key, const xmlNode *last);

/* The same for any of several keys, which end with NULL. */
const xmlNode *xml_lookup_any(const struct xml_index *index, const xmlNode *scope,
	const char *const keys[], const xmlNode *last);

/* NOLINTBEGIN(bugprone-macro-parentheses): the first argument is a declared name */
#define xml_each_candidate(element, index, scope, key)                                             \
	for (const xmlNode *element = xml_lookup(index, scope, key, NULL); element;                \
		element = xml_lookup(index, scope, key, element))
/* NOLINTEND(bugprone-macro-parentheses) */

/* The first child called `name` (NULL: any) with this attribute `id`, or NULL. */
const xmlNode *xml_child_by_id(const xmlNode *parent, const char *name, const char *id);

/* The same among all elements of a document. */
const xmlNode *xml_element_by_id(const xmlDoc *document, const char *name, const char *id);

#endif
