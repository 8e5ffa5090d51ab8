/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Builds and changes XML. Texts that are returned are in the arena. */
#ifndef RELEVO_XML_EDIT_H
#define RELEVO_XML_EDIT_H

#include <libxml/tree.h>
#include <stdbool.h>

/* Appends an element. Names and values of attributes follow in turn, and end with NULL. */
xmlNode *xml_add(xmlNode *parent, const char *name, ...) __attribute__((sentinel));

/* Sets an attribute, or removes it if `value` is NULL. Does nothing without a node. */
void xml_set(xmlNode *node, const char *name, const char *value);

/* Replaces the content of the child with this name, which is created if it is missing. */
xmlNode *xml_set_child(xmlNode *parent, const char *name, const char *text);

/* Appends a deep copy of an element, which may be from another document. */
xmlNode *xml_add_copy(xmlNode *parent, const xmlNode *element);

/* Removes and frees an element, if there is one; or all children with this name. */
void xml_remove(xmlNode *element);
void xml_remove_all(xmlNode *parent, const char *name);

/* The content of an element; "" without one. */
const char *xml_text(const xmlNode *element);

/* Serializes an element, on indented lines or as it is. There is no final newline. */
const char *xml_dump(const xmlNode *element, bool indent);

#endif
