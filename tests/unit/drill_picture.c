// SPDX-License-Identifier: GPL-2.0-or-later
/* drill_svg_print: no words of a drill's picture leave it or lie over others, and names stay text.
 */
#include <libxml/parser.h>
#include <stdlib.h>

#include "base/cleanup.h"
#include "command/relevo/relocate/probe.h"
#include "command/relevo/relocate/relocation_record.h"
#include "command/relevo/relocate/service_moves.h"
#include "command/relevo/report/drill_svg.h"
#include "tap.h"

#define IPV6   "[2001:db8:1234:5678:9abc:def0:1234:5678]:80"
#define WIDEST 7.4 /* of a bold letter of 12 pixels */

struct label {
	double left, right, y;
	const char *text;
};

static double number(xmlNode *node, const char *name)
{
	xmlChar *value = xmlGetProp(node, (const xmlChar *)name);
	double result = value ? atof((const char *)value) : -1;

	xmlFree(value);
	return result;
}

static struct label read_words(xmlNode *node)
{
	xmlChar *text = xmlNodeGetContent(node),
		*anchor = xmlGetProp(node, (const xmlChar *)"text-anchor");
	double width = xmlUTF8Strlen(text) * WIDEST * number(node, "font-size") / 12;
	double x = number(node, "x");
	double left = *anchor == 's' ? x : *anchor == 'e' ? x - width : x - width / 2;

	xmlFree(anchor);
	return (struct label){ left, left + width, number(node, "y"), (const char *)text };
}

static void check_places(const struct label *all, int count, double width)
{
	for (int i = 0; i < count; i++) {
		ok(all[i].left >= 0 && all[i].right <= width, "'%s' is whole", all[i].text);
		for (int j = 0; j < i; j++)
			if (all[i].y == all[j].y && all[i].left < all[j].right &&
				all[j].left < all[i].right)
				ok(false, "'%s' lies over '%s'", all[i].text, all[j].text);
	}
}

static bool has(const struct label *all, int count, const char *text)
{
	for (int i = 0; i < count; i++)
		if (strcmp(all[i].text, text) == 0)
			return true;
	return false;
}

/* Two services and one or two addresses; the second is silent three times, the last near the end.
 */
static char *draw(const char *service, int addresses)
{
	long long now = deadline_now(), asked = now - 7000;
	struct service_move services[] = {
		{ .id = service,
			.home = "a",
			.change = MOVE_RESTART,
			.stay_count = 3,
			.stays = (struct service_stay[]){ { 0, "a" }, { asked + 100, "" },
				{ asked + 400, "b" } } },
		{ .id = "g1",
			.home = "a",
			.change = MOVE_LIVE,
			.stay_count = 2,
			.stays = (struct service_stay[]){ { 0, "a" }, { asked + 1300, "b" } } },
	};
	struct probe_target targets[] = {
		{ .name = "192.0.2.100:80", .answered = now },
		{ .name = IPV6,
			.answered = now,
			.count = 3,
			.silences = { { asked + 100, asked + 370 }, { asked + 600, asked + 840 },
				{ asked + 3200, asked + 3390 } } },
	};
	struct relocation_record record = { .what = "site",
		.name = "a",
		.asked = asked,
		.returned = asked + 3400,
		.services = { services, 2, NULL },
		.client = { .targets = targets, .count = addresses } };
	char *text;
	size_t size;
	FILE *to = open_memstream(&text, &size);

	drill_svg_print(&record, to);
	fclose(to);
	return text;
}

/* Draws it and looks at its words. What has to be there, whole, ends with NULL. */
static void check(const char *service, int addresses, const char *const wanted[])
{
	auto_free char *text = draw(service, addresses);
	xmlDoc *document = xmlReadMemory(text, (int)strlen(text), NULL, NULL, 0);
	xmlNode *root = xmlDocGetRootElement(document);
	struct label all[200];
	int count = 0;

	ok(root != NULL, "it is XML");
	for (xmlNode *node = root ? root->children : NULL; node && count < 200; node = node->next)
		if (node->type == XML_ELEMENT_NODE &&
			xmlStrEqual(node->name, (const xmlChar *)"text"))
			all[count++] = read_words(node);
	check_places(all, count, root ? number(root, "width") : 0);
	for (; *wanted; wanted++)
		ok(has(all, count, *wanted), "it has '%s'", *wanted);
	for (int i = 0; i < count; i++)
		free((char *)all[i].text);
	xmlFreeDoc(document);
}

int main(void)
{
	check("web", 1, (const char *const[]){ "web", "192.0.2.100:80", "on a", "on b", NULL });
	check("web", 2, (const char *const[]){ IPV6, "0.27 s", "0.24 s", "0.19 s", NULL });
	check("the-database-of-the-northern-warehouse-and-its-reports", 2,
		(const char *const[]){ "g1", NULL });
	check("\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9", 1,
		(const char *const[]){
			"\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9",
			NULL });
	check("a<b>&\x1b[2J\"", 2, (const char *const[]){ "a<b>&\\x1b[2J\"", NULL });
	return done();
}
