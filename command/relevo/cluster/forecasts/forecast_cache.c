// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * forecast_cache: only root can read the file. It has {"version": 2, "answers": {"DIGEST QUESTION":
 * {"at": S, "said": XML}}}, with S in seconds since boot.
 */
#include "cluster/forecasts/forecast_cache.h"

#include <fnmatch.h>
#include <sys/stat.h>

#include "base/child.h"
#include "base/digest.h"
#include "base/file.h"
#include "base/state.h"

#define CACHE_FILE STATE_DIR "/forecast.json"
#define CACHE_MAX  (32 << 20)
#define VERSION    2
#define LIFETIME_S 60
/* Answers that depend on the time are renewed during at most one such part of their lifetime. */
#define RENEWAL_DIVISOR 4

struct reading {
	struct sha256_ctx hash;
	struct words referenced; /* the attributes that rules and constraints read */
	bool is_timed;
};

static long long now(void)
{
	struct timespec time = { 0 };

	clock_gettime(CLOCK_BOOTTIME, &time);
	return time.tv_sec;
}

/* Includes the terminator, so that adjacent strings cannot be confused. */
static void hash_text(struct sha256_ctx *hash, const char *text)
{
	digest_update(hash, text, strlen(text) + 1);
}

/* Another version of the program may give another result. */
static void hash_program(struct sha256_ctx *hash, const char *name)
{
	char path[PATH_MAX] = "";
	struct stat status;

	if (program_find(name, path) == 0 && stat(path, &status) == 0)
		hash_text(hash, arena_printf("%s %lld %lld.%ld", path, (long long)status.st_size,
					(long long)status.st_mtim.tv_sec, status.st_mtim.tv_nsec));
}

static void find_references(struct reading *reading, const xmlNode *element)
{
	static const char *const names[] = { "attribute", "score-attribute", "node-attribute" };

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		const char *name = xml_get(element, names[i]);

		/* With rsc-pattern, %1 stands for a part of the resource's id. */
		if (*name && *name != '#')
			words_add_once(&reading->referenced, strchr(name, '%') ? "*" : name);
	}
	if (*xml_get(element, "value-source"))
		words_add_once(&reading->referenced, xml_get(element, "value"));
	xml_each (child, element, NULL)
		find_references(reading, child);
}

static bool matches_any(const char *name, const char *const patterns[], int count)
{
	for (int i = 0; i < count; i++)
		if (fnmatch(patterns[i], name, 0) == 0)
			return true;
	return false;
}

/* True for a record of relevo that no rule reads, and for a set that has nothing else. */
static bool is_irrelevant(const struct reading *reading, const xmlNode *element)
{
	static const char *const records[] = { "relevo-*", "mirror-*", "last-lrm-refresh" };
	const char *name = xml_get(element, "name");

	if (xml_named(element, "nvpair"))
		return !xml_named(element->parent, "utilization") &&
		       matches_any(name, records, ARRAY_SIZE(records)) &&
		       !matches_any(name, reading->referenced.word, reading->referenced.count);
	if ((!strstr((const char *)element->name, "_attributes") &&
		    !xml_named(element, "cluster_property_set")) ||
		*xml_get(element, "id-ref"))
		return false;
	xml_each (child, element, NULL)
		if (!is_irrelevant(reading, child))
			return false;
	return true;
}

static void hash_element(struct reading *reading, const xmlNode *element)
{
	static const char *const versions[] = { "*epoch", "num_updates", "cib-last-written",
		"update-*" };
	bool is_root = element->parent->type == XML_DOCUMENT_NODE;

	if (is_irrelevant(reading, element))
		return;
	reading->is_timed |= xml_named(element, "date_expression") ||
			     strncmp(xml_get(element, "name"), "fail-count-", 11) == 0;
	hash_text(&reading->hash, (const char *)element->name);
	for (const xmlAttr *attribute = element->properties; attribute;
		attribute = attribute->next) {
		const char *name = (const char *)attribute->name;

		if (strcmp(name, "crm-debug-origin") == 0 ||
			(is_root && matches_any(name, versions, ARRAY_SIZE(versions))))
			continue;
		hash_text(&reading->hash, name);
		hash_text(&reading->hash, xml_get(element, name));
	}
	hash_text(&reading->hash, ">");
	xml_each (child, element, NULL)
		hash_element(reading, child);
	hash_text(&reading->hash, "/");
}

void forecast_cache_open(struct forecast_cache *ret, const xmlNode *cib, long work_ms)
{
	struct reading reading = { 0 };
	uint8_t digest[SHA256_DIGEST_SIZE];

	sha256_init(&reading.hash);
	hash_program(&reading.hash, "crm_simulate");
	find_references(&reading, cib_configuration(cib));
	hash_element(&reading, cib);
	digest_finish(&reading.hash, digest);
	*ret = (struct forecast_cache){ .is_timed = reading.is_timed,
		.lifetime_s = LIFETIME_S + RENEWAL_DIVISOR * work_ms / 1000,
		.answers = json_object() };
	for (int i = 0; i < SHA256_DIGEST_SIZE; i++)
		snprintf(ret->digest + 2 * i, 3, "%02x", digest[i]);
	forecast_cache_reload(ret);
}

void forecast_cache_close(struct forecast_cache *cache)
{
	json_decref(cache->answers);
	cache->answers = NULL;
}

static bool is_current(const struct forecast_cache *cache, const char *key, const json_t *answer)
{
	long long age = now() - json_integer_value(json_object_get(answer, "at"));
	const char *said = json_string_value(json_object_get(answer, "said"));

	if (!said || age < 0 || strncmp(key, cache->digest, strlen(cache->digest)) != 0)
		return false;
	return age < cache->lifetime_s || (*said && !cache->is_timed);
}

void forecast_cache_reload(struct forecast_cache *cache)
{
	size_t size;
	auto_free char *text = file_text(CACHE_FILE, CACHE_MAX, &size);
	json_t *file = text ? json_loadb(text, size, 0, NULL) : NULL, *answer;
	const char *key;

	if (json_integer_value(json_object_get(file, "version")) == VERSION)
		json_object_foreach (json_object_get(file, "answers"), key, answer)
			if (is_current(cache, key, answer) && !json_object_get(cache->answers, key))
				json_object_set(cache->answers, key, answer);
	json_decref(file);
}

const char *forecast_cache_find(const struct forecast_cache *cache, const char *question)
{
	const char *key = arena_printf("%s %s", cache->digest, question);

	return json_string_value(json_object_get(json_object_get(cache->answers, key), "said"));
}

void forecast_cache_add(struct forecast_cache *cache, const char *question, const char *answer)
{
	cache->has_news = true;
	json_object_set_new(cache->answers, arena_printf("%s %s", cache->digest, question),
		json_pack("{s:I, s:s}", "at", (json_int_t)now(), "said", answer));
}

bool forecast_cache_save(struct forecast_cache *cache)
{
	auto_free char *text = NULL;
	json_t *file;

	if (state_make_folder() < 0 || access(STATE_DIR, W_OK) < 0)
		return false;
	if (!cache->has_news)
		return true;
	forecast_cache_reload(cache);
	file = json_pack("{s:i, s:O}", "version", VERSION, "answers", cache->answers);
	text = json_dumps(file, JSON_COMPACT);
	json_decref(file);
	cache->has_news = !text || strlen(text) > CACHE_MAX ||
			  file_write(CACHE_FILE, text, strlen(text), 0600) < 0;
	return !cache->has_news;
}
