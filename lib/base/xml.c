// SPDX-License-Identifier: GPL-2.0-or-later
/* xml: short names for what libxml2 has long ones for. */
#include <libxml/parser.h>
#include <libxml/parserInternals.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "xml.h"

static void silence(void *context, const char *format, ...)
{
	(void)context;
	(void)format;
}

struct input {
	const char *text;
	size_t size;
};

static int read_input(void *context, char *buffer, int capacity)
{
	struct input *input = context;
	size_t size = input->size < (size_t)capacity ? input->size : (size_t)capacity;

	memcpy(buffer, input->text, size);
	input->text += size;
	input->size -= size;
	return (int)size;
}

/*
 * libxml2 rejects an input buffer above XML_MAX_LOOKUP_LIMIT (10 MB), so a larger document is fed
 * to it in pieces. XML_PARSE_HUGE would also lift the limits on nesting and on entity expansion,
 * which protect against hostile input and bound the depth of our recursive functions.
 */
static xmlDoc *parse(const char *text, size_t size, int more)
{
	int options = XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING |
		      XML_PARSE_NOCDATA | more;
	struct input input = { text, size };

	xmlSetGenericErrorFunc(NULL, silence);
	if (size > INT_MAX)
		return NULL;
	if (size >= XML_MAX_LOOKUP_LIMIT)
		return xmlReadIO(read_input, NULL, &input, NULL, NULL, options);
	return xmlReadMemory(text, (int)size, NULL, NULL, options);
}

xmlDoc *xml_read(const char *text, size_t size)
{
	return parse(text, size, 0);
}

xmlDoc *xml_read_bare(const char *text, size_t size)
{
	return parse(text, size, XML_PARSE_NOBLANKS);
}

char *xml_write(xmlDoc *document)
{
	xmlChar *text = NULL;
	int length;
	char *ret;

	xmlDocDumpMemory(document, &text, &length);
	ret = text ? strdup((char *)text) : NULL;
	xmlFree(text);
	return ret;
}

bool xml_named(const xmlNode *node, const char *name)
{
	return node && node->type == XML_ELEMENT_NODE &&
	       (!name || strcmp((const char *)node->name, name) == 0);
}

static xmlNode *first(xmlNode *node, const char *name)
{
	while (node && !xml_named(node, name))
		node = node->next;
	return node;
}

xmlNode *xml_child(const xmlNode *parent, const char *name)
{
	return parent ? first(parent->children, name) : NULL;
}

xmlNode *xml_next(const xmlNode *node, const char *name)
{
	return first(node->next, name);
}

const char *xml_get(const xmlNode *node, const char *name)
{
	const xmlAttr *attribute = node ? node->properties : NULL;

	for (; attribute; attribute = attribute->next) {
		const xmlNode *text = attribute->children;

		if (*(const char *)attribute->name != *name ||
			strcmp((const char *)attribute->name, name) != 0)
			continue;
		if (text && text->type == XML_TEXT_NODE && !text->next && text->content)
			return (const char *)text->content;
		return "";
	}
	return "";
}

bool xml_is(const xmlNode *node, const char *name, const char *value)
{
	return *value && strcmp(xml_get(node, name), value) == 0;
}

bool xml_has_attributes_of(const xmlNode *node, const xmlNode *model)
{
	for (const xmlAttr *each = model->properties; each; each = each->next) {
		const char *name = (const char *)each->name;

		if (strcmp(xml_get(node, name), xml_get(model, name)) != 0)
			return false;
	}
	return true;
}

bool xml_same(const xmlNode *one, const xmlNode *other)
{
	if (!one || !xml_named(other, (const char *)one->name) ||
		!xml_has_attributes_of(one, other) || !xml_has_attributes_of(other, one))
		return false;
	one = xml_child(one, NULL);
	other = xml_child(other, NULL);
	while (xml_same(one, other)) {
		one = xml_next(one, NULL);
		other = xml_next(other, NULL);
	}
	return !one && !other;
}

void xml_copy_text(char *ret, size_t size, const xmlNode *element)
{
	xmlChar *content = element ? xmlNodeGetContent(element) : NULL;

	snprintf(ret, size, "%s", content ? (const char *)content : "");
	xmlFree(content);
}

bool xml_has_text(const xmlNode *element, const char *text)
{
	xmlChar *content = element ? xmlNodeGetContent(element) : NULL;
	bool same = content && *text && strcmp((const char *)content, text) == 0;

	xmlFree(content);
	return same;
}
