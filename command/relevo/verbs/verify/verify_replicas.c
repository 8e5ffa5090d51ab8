// SPDX-License-Identifier: GPL-2.0-or-later
/* verify_replicas: all hosts read the same regions at the same time, and send only checksums. */
#include "verbs/verify/verify_replicas.h"

#include <poll.h>
#include <stdint.h>

#include "cli/common.h"
#include "drbd/drbd.h"
#include "drbd/replica_checksums.h"
#include "guest/drbd/drbd_config.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/verify/verify_compare.h"

#define QUERY_MS     60000
#define SLOW_DISK_MS 1800000 /* that a read may take beyond what the rate allows */
#define PROGRESS_MS  60000
#define SAMPLE_MS    1000 /* the least time for repeated samples, so that the hosts overlap */
#define LINE_LENGTH  (CHECKSUM_DIGITS + 1)

static int fail_on_host(struct replicas *replicas, const char *host, const char *why)
{
	snprintf(replicas->why, sizeof(replicas->why), "on %s: %s", host, why);
	return -ECOMM;
}

/* While a volume grows, the hosts may disagree on its size. */
static int read_sizes(struct replicas *replicas, const struct host_call *call)
{
	const struct words *sizes = words_split(call->text);

	if (sizes->count > DRBD_VOLUMES)
		return fail_on_host(replicas, call->host,
			arena_printf("it has more than %d volumes", DRBD_VOLUMES));
	if (replicas->volumes && replicas->volumes != sizes->count)
		return fail_on_host(replicas, call->host, "it has a different number of volumes");
	replicas->total_size = 0;
	for (int i = 0; i < sizes->count; i++) {
		long long size = strtoll(sizes->word[i], NULL, 10);

		if (size <= 0)
			return fail_on_host(replicas, call->host, "a volume has no size");
		if (!replicas->volumes || size < replicas->size[i])
			replicas->size[i] = size;
		replicas->total_size += replicas->size[i];
	}
	replicas->volumes = sizes->count;
	words_add(&replicas->hosts, call->host);
	return 0;
}

int replicas_find(struct replicas *replicas, const char *hosts)
{
	const struct words *names = words_split(hosts);
	const struct host_call *calls = host_ask_each(replicas->self, names,
		shell_command("relevo_replica_sizes %s", replicas->resource), QUERY_MS);
	int r = 0;

	replicas->hosts = (struct words){ 0 };
	replicas->volumes = 0;
	for (int i = 0; i < names->count && r == 0; i++)
		if (calls[i].status != 0)
			r = fail_on_host(replicas, calls[i].host, calls[i].why);
		else if (calls[i].size)
			r = read_sizes(replicas, &calls[i]);
	if (r < 0 || replicas->hosts.count >= 2)
		return r;
	snprintf(replicas->why, sizeof(replicas->why), "it is up on fewer than two hosts");
	return -ENODEV;
}

const char *replicas_role(const struct host_facts *facts, const char *resource)
{
	const struct drbd *state = drbd_host_state(facts, resource);

	if (!state || state->role == DRBD_UNKNOWN)
		return "role unknown";
	return state->role == DRBD_PRIMARY ? "primary" : "secondary";
}

struct commands replicas_checksum_command(const char *resource, int volume, long long rate)
{
	return shell_command("relevo_replica_checksums %s %s %d %lld", CHECKSUM_HELPER, resource,
		volume + 1, rate);
}

struct reader {
	struct replicas *replicas;
	struct host_call *calls; /* one for each host that has had no read error */
	int hosts, volume;
	long long reported; /* when the progress was last reported */
};

static char *list_regions(
	const struct region regions[], int count, int samples, long long *ret_bytes)
{
	char *text;
	size_t size;
	FILE *to = open_memstream(&text, &size);

	if (!to)
		abort();
	*ret_bytes = 0;
	for (int i = 0; i < count * samples; i++) {
		fprintf(to, "%lld %d\n", regions[i % count].offset, regions[i % count].length);
		*ret_bytes += regions[i % count].length;
	}
	fclose(to);
	return text;
}

static uint64_t checksum_in_line(const struct host_call *call, int line)
{
	return strtoull(call->text + (size_t)line * LINE_LENGTH, NULL, 16);
}

static int order_checksums(const void *one, const void *other)
{
	uint64_t left = *(const uint64_t *)one, right = *(const uint64_t *)other;

	return (left > right) - (left < right);
}

/* Compares the samples of each host with those of the first host. */
static void store_checksums(
	const struct reader *reader, struct region regions[], int count, int samples)
{
	auto_free uint64_t *first = calloc((size_t)samples, sizeof(*first));

	if (!first)
		abort();
	for (int i = 0; i < count; i++) {
		for (int j = 0; j < samples; j++)
			first[j] = checksum_in_line(&reader->calls[0], j * count + i);
		qsort(first, (size_t)samples, sizeof(*first), order_checksums);
		regions[i].differs = false;
		regions[i].signature = 0;
		for (int host = 0; host < reader->hosts; host++) {
			uint64_t checksum = 0;
			bool is_shared = false;

			for (int j = 0; j < samples && !is_shared; j++) {
				checksum = checksum_in_line(&reader->calls[host], j * count + i);
				is_shared = bsearch(&checksum, first, (size_t)samples,
					sizeof(*first), order_checksums);
			}
			regions[i].differs |= !is_shared;
			regions[i].signature = regions[i].signature * 31 + checksum;
		}
	}
}

static void report_progress(struct reader *reader, const struct region *region)
{
	const struct replicas *replicas = reader->replicas;
	long long done = region->offset;

	if (region->length <= CHECKSUM_BLOCK || deadline_now() - reader->reported < PROGRESS_MS)
		return;
	for (int i = 0; i < reader->volume; i++)
		done += replicas->size[i];
	cli_report(replicas->resource, "%lld %%", done * 100 / replicas->total_size);
	reader->reported = deadline_now();
}

/* Drops the hosts that had a read error. Fails unless all others have sent `lines` checksums. */
static int check_replies(struct reader *reader, int lines)
{
	struct replicas *replicas = reader->replicas;
	int kept = 0, r = 0;

	for (int i = 0; i < reader->hosts; i++) {
		struct host_call *call = &reader->calls[i];

		if (call->status == CHECKSUM_READ_ERROR) {
			cli_error(0, NULL, "cannot verify '%s': on %s: %s", replicas->resource,
				call->host, call->why);
			words_add(&replicas->unreadable, call->host);
			free(call->text);
			continue;
		}
		if (call->status != 0)
			r = fail_on_host(replicas, call->host, call->why);
		else if (call->size != (size_t)lines * LINE_LENGTH)
			r = fail_on_host(replicas, call->host, "the reply is incomplete");
		reader->calls[kept++] = *call;
	}
	reader->hosts = kept;
	if (kept)
		return r;
	snprintf(replicas->why, sizeof(replicas->why), "no replica can be read to its end");
	return -EIO;
}

static int read_regions(void *data, struct region regions[], int count, int samples)
{
	struct reader *reader = data;
	struct replicas *replicas = reader->replicas;
	long long bytes, rate = replicas->rate;
	auto_free char *input = list_regions(regions, count, samples, &bytes);
	struct deadline deadline = deadline_in(bytes * 1000 / rate + SLOW_DISK_MS);
	int r;

	if (samples > 1 && bytes * 1000 / SAMPLE_MS < rate)
		rate = bytes * 1000 / SAMPLE_MS;
	report_progress(reader, regions);
	for (int i = 0; i < reader->hosts; i++)
		reader->calls[i] = (struct host_call){ .host = reader->calls[i].host,
			.input = input,
			.commands = replicas_checksum_command(
				replicas->resource, reader->volume, rate) };
	host_call_all(replicas->self, reader->calls, reader->hosts, &deadline);
	r = check_replies(reader, count * samples);
	if (r == 0)
		store_checksums(reader, regions, count, samples);
	for (int i = 0; i < reader->hosts; i++)
		free(reader->calls[i].text);
	return r;
}

static void pause_between_reads(void *data)
{
	const struct reader *reader = data;

	poll(NULL, 0, (int)(reader->replicas->settle_ms / COMPARE_REREADS));
}

int replicas_compare(struct replicas *replicas, struct comparison *ret)
{
	struct reader reader = { .replicas = replicas,
		.calls = arena_alloc((size_t)replicas->hosts.count * sizeof(*reader.calls)),
		.hosts = replicas->hosts.count,
		.reported = deadline_now() };
	int r = 0;

	for (int i = 0; i < reader.hosts; i++)
		reader.calls[i].host = replicas->hosts.word[i];
	replicas->unreadable = (struct words){ 0 };
	*ret = (struct comparison){
		.read = read_regions, .pause = pause_between_reads, .data = &reader
	};
	for (; reader.volume < replicas->volumes && r == 0; reader.volume++)
		r = compare_volume(ret, replicas->size[reader.volume]);
	ret->data = NULL;
	return r;
}
