// SPDX-License-Identifier: GPL-2.0-or-later
/* host_report: writes and reads the JSON in which a host publishes its health. */
#include "cluster/host_health/host_report.h"

#include "base/json.h"
#include "cli/common.h"
#include "cluster/history.h"

#define VERSION 1

static const char *const code_names[FAULT_CODES] = {
	[FAULT_UNKNOWN] = "unknown",
	[FAULT_UPLINK] = "uplink",
	[FAULT_GATEWAY] = "gateway",
	[FAULT_REDUNDANCY] = "redundancy",
	[FAULT_STORAGE_ERRORS] = "storage-errors",
	[FAULT_STORAGE_HANGS] = "storage-hangs",
	[FAULT_STORAGE_FULL] = "storage-full",
	[FAULT_REPLICA_FAILED] = "replica-failed",
	[FAULT_LACK] = "lack",
};

const char *fault_code_name(enum fault_code code)
{
	return code_names[code];
}

bool fault_ends_service(enum fault_code code)
{
	return code == FAULT_UPLINK || code == FAULT_GATEWAY || code == FAULT_STORAGE_ERRORS ||
	       code == FAULT_STORAGE_HANGS || code == FAULT_REPLICA_FAILED;
}

bool host_faults_have(const struct host_faults *faults, enum fault_code code)
{
	host_faults_each (fault, faults)
		if (fault->code == code && !fault->is_over)
			return true;
	return false;
}

const struct host_fault *host_faults_get(
	const struct host_faults *faults, const struct host_fault *wanted)
{
	host_faults_each (fault, faults)
		if (fault->code == wanted->code && strcmp(fault->subject, wanted->subject) == 0)
			return fault;
	return NULL;
}

struct host_fault *host_faults_add(
	struct host_faults *faults, enum fault_code code, const char *subject, const char *text)
{
	const struct host_fault fault = { .code = code, .subject = subject, .text = text };
	const struct host_fault *known = host_faults_get(faults, &fault);

	if (known)
		return &faults->each[known - faults->each];
	arena_append(faults->each, faults->count, fault);
	return &faults->each[faults->count - 1];
}

/* Members that are empty or false are left out, so that a healthy host has a short attribute. */
static void put_text(json_t *object, const char *name, const char *text)
{
	if (text && *text)
		json_object_set_new(object, name, json_text(text));
}

static void put_flag(json_t *object, const char *name, bool is_set)
{
	if (is_set)
		json_object_set_new(object, name, json_true());
}

static void put_words(json_t *object, const char *name, const struct words *words)
{
	json_t *array = words->count ? json_array() : NULL;

	for (int i = 0; i < words->count; i++)
		json_array_append_new(array, json_text(words->word[i]));
	if (array)
		json_object_set_new(object, name, array);
}

static json_t *format_fault(const struct host_fault *fault)
{
	json_t *object = json_object();

	put_text(object, "code", fault_code_name(fault->code));
	put_text(object, "subject", fault->subject);
	put_text(object, "text", fault->text);
	put_words(object, "resources", &fault->resources);
	put_flag(object, "all", fault->hits_all);
	put_flag(object, "over", fault->is_over);
	if (fault->observed) {
		json_object_set_new(object, "begun", json_integer(fault->begun));
		json_object_set_new(object, "observed", json_integer(fault->observed));
	}
	return object;
}

json_t *host_faults_format(const struct host_faults *faults)
{
	json_t *array = json_array();

	host_faults_each (fault, faults)
		json_array_append_new(array, format_fault(fault));
	return array;
}

const char *host_report_format(const struct host_report *report)
{
	json_auto_t *object = json_pack("{si}", "version", VERSION);

	if (report->faults.count)
		json_object_set_new(object, "faults", host_faults_format(&report->faults));
	put_text(object, "question", report->question);
	put_words(object, "answers", &report->answers);
	put_flag(object, "evacuating", report->is_evacuating);
	put_text(object, "obstacle", report->obstacle);
	/* The value must come back from Pacemaker's tools byte for byte. */
	return arena_own(json_dumps(object, JSON_COMPACT | JSON_ENSURE_ASCII));
}

static const char *get_text(const json_t *object, const char *name)
{
	return arena_printf("%s", json_member(object, name));
}

static struct words get_words(const json_t *object, const char *name)
{
	const json_t *array = json_object_get(object, name);
	struct words words = { 0 };

	for (size_t i = 0; i < json_array_size(array); i++)
		if (json_is_string(json_array_get(array, i)))
			words_add(&words,
				arena_printf("%s", json_string_value(json_array_get(array, i))));
	return words;
}

static struct host_fault parse_fault(const json_t *object)
{
	struct host_fault fault = {
		.subject = get_text(object, "subject"),
		.text = get_text(object, "text"),
		.resources = get_words(object, "resources"),
		.hits_all = json_is_true(json_object_get(object, "all")),
		.is_over = json_is_true(json_object_get(object, "over")),
		.begun = json_whole_number(object, "begun"),
		.observed = json_whole_number(object, "observed"),
	};

	for (enum fault_code code = FAULT_UNKNOWN; code < FAULT_CODES; code++)
		if (strcmp(json_member(object, "code"), code_names[code]) == 0)
			fault.code = code;
	return fault;
}

struct host_faults host_faults_parse(const json_t *array)
{
	struct host_faults faults = { 0 };

	for (size_t i = 0; i < json_array_size(array); i++)
		arena_append(faults.each, faults.count, parse_fault(json_array_get(array, i)));
	return faults;
}

struct host_report host_report_parse(const char *text)
{
	json_auto_t *object = text ? json_read(text) : NULL;
	struct host_report report = { .question = "", .obstacle = "" };

	if (json_number_value(json_object_get(object, "version")) != VERSION)
		return report;
	report.is_known = true;
	report.faults = host_faults_parse(json_object_get(object, "faults"));
	report.question = get_text(object, "question");
	report.answers = get_words(object, "answers");
	report.is_evacuating = json_is_true(json_object_get(object, "evacuating"));
	report.obstacle = get_text(object, "obstacle");
	return report;
}

struct host_report host_report_of(const xmlNode *cib, const char *node)
{
	return host_report_parse(history_attribute(cib, node, HOST_REPORT_ATTRIBUTE));
}

static const char *find_hang(const xmlNode *vm, const char *node)
{
	const struct host_report report = host_report_of(xmlDocGetRootElement(vm->doc), node);

	host_faults_each (fault, &report.faults)
		if (fault->code == FAULT_STORAGE_HANGS && !fault->is_over &&
			words_contain(&fault->resources, xml_get(vm, "id")))
			return arena_printf("on '%s', %s", node, fault->text);
	return NULL;
}

const char *host_report_hang(const xmlNode *vm, const char *node)
{
	if (!vm)
		return NULL;
	if (node)
		return find_hang(vm, node);
	cib_each_node (each, xmlDocGetRootElement(vm->doc)) {
		const char *hang = find_hang(vm, xml_get(each, "uname"));

		if (hang)
			return hang;
	}
	return NULL;
}
