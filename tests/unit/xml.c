// SPDX-License-Identifier: GPL-2.0-or-later
/* xml: what is a document, and what is found in it. */
#include "base/xml.h"

#include <stdlib.h>

#include "tap.h"

static bool is_same(const char *text)
{
	static const char model[] = "<a><b m='1' n='2'><c/></b><d/></a>";
	xmlDoc *one = xml_read(model, strlen(model)), *other = xml_read(text, strlen(text));
	bool answer = xml_same(xmlDocGetRootElement(one), xmlDocGetRootElement(other));

	xmlFreeDoc(one);
	xmlFreeDoc(other);
	return answer;
}

static void test_same(void)
{
	ok(is_same("<a>\n <b n='2' m='1'><!-- c --><c/></b> <d/></a>"), "the same in another hand");
	ok(!is_same("<a><b m='1' n='3'><c/></b><d/></a>"), "another value");
	ok(!is_same("<a><b m='1'><c/></b><d/></a>"), "an attribute less");
	ok(!is_same("<a><b m='1' n='2'><c o='3'/></b><d/></a>"), "... or more");
	ok(!is_same("<a><b m='1' n='2'/><d/></a>"), "an element less");
	ok(!is_same("<a><b m='1' n='2'><c/></b><d/><d/></a>"), "... or more");
	ok(!is_same("<a><b m='1' n='2'><c/></b><e/></a>"), "another name");
}

/* Parses `head`, 11 MB of a CIB's status section, `depth` nested elements, and `tail`. */
static xmlDoc *read_large(const char *head, int depth, const char *tail)
{
	char *text = NULL;
	size_t size;
	FILE *to = open_memstream(&text, &size);
	xmlDoc *document;

	fprintf(to, "%s<cib>", head);
	for (int i = 0; i < 45000; i++)
		fprintf(to, "<node_state id='%d' uname='%0220d'/>\n", i, 0);
	fprintf(to, "<last uname='%0600d' join='down'/>", 0); /* as long as an operation's record */
	for (int i = 0; i < 2 * depth; i++)
		fputs(i < depth ? "<a>" : "</a>", to);
	fprintf(to, "%s</cib>", tail);
	fclose(to);
	document = xml_read_bare(text, size);
	free(text);
	return document;
}

static void test_large(void)
{
	xmlDoc *document = read_large("", 0, "");
	xmlNode *root = document ? xmlDocGetRootElement(document) : NULL;
	char entities[1024] = "<!DOCTYPE cib [<!ENTITY e0 'xxxxxxxxxx'>";

	ok(xml_is(xml_child(root, "last"), "join", "down") && xmlChildElementCount(root) == 45001,
		"a CIB above 10 MB is read to its end");
	xmlFreeDoc(document);
	ok(!read_large("", 5000, ""), "... with the limit on nesting");
	for (int i = 0; i < 30; i++)
		snprintf(entities + strlen(entities), sizeof(entities) - strlen(entities),
			"<!ENTITY e%d '&e%d;&e%d;'>%s", i + 1, i, i, i == 29 ? "]>" : "");
	ok(!read_large(entities, 0, "<b c='&e30;'/>"), "... and the limit on entities");
}

int main(void)
{
	static const char text[] = "<!DOCTYPE a [<!ENTITY e 'x'>]>"
				   "<a>b<!-- b --><b n='1' m='&e;'/>&e;<c/><b n=''/></a>";
	char content[2];
	xmlDoc *document = xml_read(text, sizeof(text) - 1);
	const xmlNode *root = document ? xmlDocGetRootElement(document) : NULL;
	const xmlNode *b = xml_child(root, "b"), *second = b ? xml_next(b, "b") : NULL;

	ok(xml_named(root, "a") && xml_named(root, NULL) && !xml_named(root, "b"),
		"the root is called as it is");
	ok(!xml_named(NULL, "a") && !xml_named(NULL, NULL) && !xml_named(root->children, "text") &&
			!xml_named(root->children, NULL),
		"nothing and text are no elements");
	ok(b && xml_is(b, "n", "1") && !xml_is(b, "n", "2"),
		"the first child of the name is found");
	ok(second && !xml_next(second, "b"), "... the next of its name, and no third");
	ok(xml_named(xml_child(root, NULL), "b") && xml_named(xml_next(b, NULL), "c"),
		"... or of any name");
	ok(b && b->next && b->next->type == XML_ENTITY_REF_NODE, "an entity is not expanded");
	same_text(xml_get(b, "m"), "", "... and no attribute's value");
	same_text(xml_get(b, "o"), "", "an attribute that is not there is empty");
	ok(!xml_is(second, "n", "") && !xml_is(NULL, "n", "1"), "... and is nothing");
	ok(!xml_child(root, "d") && !xml_child(NULL, "b"), "none is none");
	xml_copy_text(content, sizeof(content), b);
	ok(xml_has_text(root, "bx") && !xml_has_text(root, "b") && !xml_has_text(b, "") &&
			!xml_has_text(NULL, "b") && !*content,
		"an element's text is all that is in it");
	xml_copy_text(content, sizeof(content), root);
	same_text(content, "b", "... and is cut to the room that there is");
	ok(!xml_read("<a>", 3) && !xml_read("", 0), "half a document is none");
	xmlFreeDoc(document);
	test_same();
	test_large();
	return done();
}
