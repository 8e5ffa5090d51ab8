// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drill_svg: draws a drill as SVG, with one panel for the failover and one for the failback. Each
 * service and address has a lane over time. It resembles the image of `make demo`, but fits the
 * width of a manual page without scaling.
 */
#include "report/drill_svg.h"

#include "cli/common.h"
#include "cli/plain.h"
#include "ocf/metadata.h"
#include "relocate/probe.h"
#include "relocate/relocation_record.h"
#include "relocate/service_moves.h"

#define WIDTH     860
#define LEFT_MIN  110
#define LEFT_MAX  344 /* an IPv6 address and its port */
#define MARGIN    16
#define INDENT    12 /* between a name and its lane */
#define RIGHT     30
#define LANE      34
#define GAP       10
#define TITLE     46
#define AXIS      46
#define LEGEND    24
#define LANES_MAX 24
#define CHARACTER 7.3 /* the mean width of a bold letter of 12 pixels */

struct panel {
	FILE *to;
	const char *title;
	const char *axis;
	long long zero, begin, end; /* ms; the seconds count from `zero` */
	double top, left;
};

struct colour {
	const char *fill, *text;
};

static const struct colour answers = { "#bfe5cc", "#14532d" }, outage = { "#d62f2f", "#ffffff" },
			   at_home = { "#3b82c4", "#ffffff" }, elsewhere = { "#8a5cc2", "#ffffff" },
			   nowhere = { "#e3e8ee", "#475569" };

static double x_of(const struct panel *panel, long long t)
{
	t = t < panel->begin ? panel->begin : t > panel->end ? panel->end : t;
	return panel->left + (double)(t - panel->begin) / (double)(panel->end - panel->begin) *
				     (WIDTH - panel->left - RIGHT);
}

/* Of a text of 12 pixels. */
static double width_of(const char *words)
{
	return plain_width(words) * CHARACTER;
}

static void text(FILE *to, double x, double y, const char *anchor, const char *colour, int size,
	const char *words)
{
	char shown[256];

	fprintf(to,
		"<text x=\"%.1f\" y=\"%.1f\" font-size=\"%d\" fill=\"%s\" text-anchor=\"%s\" "
		"font-weight=\"%s\">",
		x, y, size, colour, anchor, size == 11 ? "normal" : "bold");
	markup_xml(to, plain_format(shown, sizeof(shown), words));
	fputs("</text>\n", to);
}

static void line(FILE *to, double x1, double y1, double x2, double y2, const char *colour)
{
	fprintf(to, "<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"%s\"/>\n", x1,
		y1, x2, y2, colour);
}

static void bar(const struct panel *panel, double y, long long from, long long to,
	const struct colour *colour, const char *words)
{
	double left, width;

	if (to <= panel->begin || from >= panel->end)
		return;
	left = x_of(panel, from);
	width = x_of(panel, to) - left;
	fprintf(panel->to,
		"<rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%d\" rx=\"3\" fill=\"%s\"/>\n",
		left, y, width < 0.5 ? 0.5 : width, LANE, colour->fill);
	if (*words && width_of(words) + 6 <= width)
		text(panel->to, left + width / 2, y + LANE / 2.0 + 4, "middle", colour->text, 12,
			words);
}

/* A name that is too long for its place ends with dots. */
static void label(const struct panel *panel, double y, const char *name)
{
	double room = panel->left - MARGIN - INDENT;
	char words[LEFT_MAX];

	if (width_of(name) > room + 1) {
		plain_format(words, (size_t)(room / CHARACTER), name);
		strcat(words, "\u2026");
		name = words;
	}
	text(panel->to, panel->left - INDENT, y + LANE / 2.0 + 4, "end", "#1f2937", 12, name);
}

static void draw_service(const struct panel *panel, double y, const struct service_move *service)
{
	label(panel, y, service->id);
	for (int i = 0; i < service->stay_count; i++) {
		const struct service_stay *stay = &service->stays[i];
		const struct colour *colour =
			strcmp(stay->place, service->home) == 0 ? &at_home : &elsewhere;

		bar(panel, y, i ? stay->since : panel->begin,
			i + 1 < service->stay_count ? stay[1].since : panel->end,
			*stay->place ? colour : &nowhere,
			*stay->place ? arena_printf("on %s", stay->place) : "nowhere");
	}
}

/* Labels a downtime with its length: inside its bar, or beside it if there is room. */
static void draw_downtime(
	const struct panel *panel, double y, const struct probe_target *target, int number)
{
	const struct probe_outage *silence = &target->silences[number];
	double left = x_of(panel, silence->from), right = x_of(panel, silence->to);
	double before = number ? x_of(panel, silence[-1].to) : panel->left;
	double after = number + 1 < target->count ? x_of(panel, silence[1].from) : WIDTH - RIGHT;
	const char *words = arena_printf("%.2f s", (double)(silence->to - silence->from) / 1e3);
	double needed = width_of(words) + 6;

	bar(panel, y, silence->from, silence->to, &outage, words);
	if (silence->to <= panel->begin || silence->from >= panel->end || needed <= right - left)
		return;
	if (needed <= after - right)
		text(panel->to, right + 5, y + LANE / 2.0 + 4, "start", outage.fill, 12, words);
	else if (needed <= left - before)
		text(panel->to, left - 5, y + LANE / 2.0 + 4, "end", outage.fill, 12, words);
}

static void draw_client(const struct panel *panel, double y, const struct probe_target *target)
{
	label(panel, y, target->name);
	bar(panel, y, panel->begin, panel->end, &answers, "");
	for (int i = 0; i < target->count; i++)
		draw_downtime(panel, y, target, i);
	if (panel->end - target->answered >= PROBE_OUTAGE_MIN_MS)
		bar(panel, y, target->answered, panel->end, &outage, "silent");
}

/* A round number of seconds that gives at most 14 ticks. */
static void draw_axis(const struct panel *panel, double top, double bottom)
{
	static const int steps[] = { 500, 1000, 2000, 5000, 10000, 20000, 60000, 300000, 1800000 };
	size_t step = 0;

	while (step < ARRAY_SIZE(steps) - 1 && (panel->end - panel->begin) / steps[step] > 14)
		step++;
	line(panel->to, panel->left, bottom, WIDTH - RIGHT, bottom, "#94a3b8");
	for (long long t = panel->zero; t <= panel->end; t += steps[step]) {
		double x = x_of(panel, t);

		line(panel->to, x, top, x, bottom + 5, t == panel->zero ? "#94a3b8" : "#e5e7eb");
		text(panel->to, x, bottom + 19, "middle", "#475569", 11,
			arena_printf("%g", (double)(t - panel->zero) / 1e3));
	}
	text(panel->to, WIDTH - RIGHT, bottom + 35, "end", "#475569", 11, panel->axis);
}

static bool is_drawn(const struct service_move *service)
{
	return service->change != MOVE_NONE && service->kind != MOVE_CLONE;
}

static void widen(double *left, const char *name)
{
	double needed = MARGIN + width_of(name) + INDENT;

	*left = needed > LEFT_MAX ? LEFT_MAX : needed > *left ? needed : *left;
}

/* Room for the longest name. */
static double find_left(const struct relocation_record *record)
{
	double left = LEFT_MIN;

	for (int i = 0; i < record->services.count; i++)
		if (is_drawn(&record->services.each[i]))
			widen(&left, record->services.each[i].id);
	for (int i = 0; i < record->client.count; i++)
		if (record->client.targets[i].answered)
			widen(&left, record->client.targets[i].name);
	return left;
}

/* Explains the colours of bars that may be too short for a label. */
static void draw_legend(FILE *to, double x, double y)
{
	static const struct {
		const struct colour *colour;
		const char *words;
	} entries[] = {
		{ &at_home, "runs where it was" },
		{ &elsewhere, "runs elsewhere" },
		{ &nowhere, "runs nowhere" },
		{ &answers, "answers clients" },
		{ &outage, "no answer" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(entries); i++) {
		fprintf(to,
			"<rect x=\"%.1f\" y=\"%.1f\" width=\"11\" height=\"11\" rx=\"2\" fill=\"%s\"/>\n",
			x, y - 10, entries[i].colour->fill);
		text(to, x + 16, y, "start", "#475569", 11, entries[i].words);
		x += width_of(entries[i].words) * 11 / 12 + 28;
	}
}

static int count_lanes(const struct relocation_record *record)
{
	int lanes = 0;

	for (int i = 0; i < record->services.count; i++)
		lanes += is_drawn(&record->services.each[i]);
	lanes = lanes <= LANES_MAX ? lanes : LANES_MAX + 1; /* the last one counts the others */
	for (int i = 0; i < record->client.count; i++)
		lanes += record->client.targets[i].answered != 0;
	return lanes;
}

static void draw_panel(const struct panel *panel, const struct relocation_record *record)
{
	double y = panel->top + TITLE;
	int lanes = 0;

	text(panel->to, MARGIN, panel->top + 26, "start", "#1f2937", 17, panel->title);
	draw_axis(panel, y, y + count_lanes(record) * (LANE + GAP));
	for (int i = 0; i < record->services.count; i++)
		if (is_drawn(&record->services.each[i]) && lanes++ < LANES_MAX) {
			draw_service(panel, y, &record->services.each[i]);
			y += LANE + GAP;
		}
	if (lanes > LANES_MAX) {
		text(panel->to, panel->left + INDENT, y + LANE / 2.0 + 4, "start", "#1f2937", 12,
			arena_printf("and %d more: see the text report", lanes - LANES_MAX));
		y += LANE + GAP;
	}
	for (int i = 0; i < record->client.count; i++)
		if (record->client.targets[i].answered) {
			draw_client(panel, y, &record->client.targets[i]);
			y += LANE + GAP;
		}
}

void drill_svg_print(const struct relocation_record *record, FILE *to)
{
	int height = TITLE + AXIS + count_lanes(record) * (LANE + GAP);
	int whole = height * (record->returned ? 2 : 1) + LEGEND + 20;
	long long now = deadline_now(), away = record->returned ? record->returned : now;
	const char *title = arena_printf("drill %s %s: failover", record->what, record->name);
	struct panel panel = { to, title, "seconds since the drill began", record->asked,
		record->asked - 1000, away, 8, find_left(record) };

	fprintf(to,
		"<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" "
		"viewBox=\"0 0 %d %d\" font-family=\"'DejaVu Sans', Verdana, Arial, sans-serif\">\n"
		"<rect width=\"100%%\" height=\"100%%\" fill=\"#fdfdfb\"/>\n",
		WIDTH, whole, WIDTH, whole);
	draw_panel(&panel, record);
	if (record->returned) {
		panel.title = "Failback";
		panel.axis = "seconds since the failback began";
		panel.zero = record->returned;
		panel.begin = record->returned - 1000;
		panel.end = now;
		panel.top += height;
		draw_panel(&panel, record);
	}
	draw_legend(to, MARGIN, whole - 14);
	fputs("</svg>\n", to);
}
