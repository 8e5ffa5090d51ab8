// SPDX-License-Identifier: GPL-2.0-or-later
/* xml_edit: wraps libxml2, so that callers need neither its casts nor its allocator. */
#include "cli/xml_edit.h"

#include <libxml/tree.h>
#include <stdarg.h>

#include "base/xml.h"
#include "cli/arena.h"

#define TEXT(text) ((const xmlChar *)(text))

xmlNode *xml_add(xmlNode *parent, const char *name, ...)
{
	xmlNode *element = xmlNewChild(parent, NULL, TEXT(name), NULL);
	const char *attribute;
	va_list args;

	va_start(args, name);
	while ((attribute = va_arg(args, const char *)))
		xml_set(element, attribute, va_arg(args, const char *));
	va_end(args);
	return element;
}

void xml_set(xmlNode *node, const char *name, const char *value)
{
	if (node && value)
		xmlSetProp(node, TEXT(name), TEXT(value));
	else if (node)
		xmlUnsetProp(node, TEXT(name));
}

xmlNode *xml_set_child(xmlNode *parent, const char *name, const char *text)
{
	xmlNode *child = xml_child(parent, name);

	if (!child)
		child = xml_add(parent, name, NULL);
	xmlNodeSetContent(child, NULL);
	xmlNodeAddContent(child, TEXT(text));
	return child;
}

xmlNode *xml_add_copy(xmlNode *parent, const xmlNode *element)
{
	return xmlAddChild(parent, xmlDocCopyNode((xmlNode *)element, parent->doc, 1));
}

void xml_remove(xmlNode *element)
{
	xmlUnlinkNode(element);
	xmlFreeNode(element);
}

void xml_remove_all(xmlNode *parent, const char *name)
{
	for (xmlNode *child = xml_child(parent, name), *next; child; child = next) {
		next = xml_next(child, name);
		xml_remove(child);
	}
}

const char *xml_text(const xmlNode *element)
{
	xmlChar *content = element ? xmlNodeGetContent(element) : NULL;
	const char *text = content ? arena_printf("%s", (const char *)content) : "";

	xmlFree(content);
	return text;
}

const char *xml_dump(const xmlNode *element, bool indent)
{
	xmlBuffer *buffer = xmlBufferCreate();
	const char *text;

	xmlNodeDump(buffer, element->doc, (xmlNode *)element, 0, indent);
	text = arena_printf("%s", (const char *)xmlBufferContent(buffer));
	xmlBufferFree(buffer);
	return text;
}
