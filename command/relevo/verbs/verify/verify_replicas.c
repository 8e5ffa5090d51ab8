// SPDX-License-Identifier: GPL-2.0-or-later
/* verify_replicas: all hosts read the same regions at the same time, and send only checksums. */
#include "verbs/verify/verify_replicas.h"

#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "cli/message.h"
#include "cli/words.h"
#include "drbd/drbd.h"
#include "drbd/replica_checksums.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/verify/verify_compare.h"

#define QUERY_MS     60000
#define SLOW_DISK_MS 1800000 /* that a read may take beyond what the rate allows */
#define PROGRESS_MS  60000
#define LINE_LENGTH  (CHECKSUM_DIGITS + 1)

static int fail_on_host(struct replicas *replicas, const struct host_call *call)
{
	replicas->failed_host = call->host;
	snprintf(replicas->why, sizeof(replicas->why), "on %s: %s", call->host,
		call->status ? call->why : "the reply is incomplete");
	return call->status == CHECKSUM_READ_ERROR ? -EIO : -ECOMM;
}

/* While a volume grows, the hosts may disagree on its size. */
static void read_sizes(struct replicas *replicas, const char *text)
{
	const struct words *lines;
	char copy[DRBD_VOLUMES * 24];

	snprintf(copy, sizeof(copy), "%s", text);
	for (char *end = strchr(copy, '\n'); end; end = strchr(end, '\n'))
		*end = ' ';
	lines = words_split(copy);
	replicas->total_size = 0;
	for (int i = 0; i < lines->count && i < DRBD_VOLUMES; i++) {
		long long size = strtoll(lines->word[i], NULL, 10);

		if (i >= replicas->volumes || size < replicas->size[i])
			replicas->size[i] = size;
		replicas->total_size += replicas->size[i];
	}
	replicas->volumes = lines->count < DRBD_VOLUMES ? lines->count : DRBD_VOLUMES;
}

int replicas_find(struct replicas *replicas, const char *hosts)
{
	const struct words *names = words_split(hosts);
	struct deadline deadline = deadline_in(QUERY_MS);
	struct host_call calls[PLAN_HOSTS];
	int count = 0, r = 0;

	replicas->hosts = (struct words){ 0 };
	replicas->volumes = 0;
	for (; count < names->count && count < PLAN_HOSTS; count++)
		calls[count] = (struct host_call){ .host = names->word[count],
			.commands = shell_command("relevo_replica_sizes %s", replicas->resource) };
	host_call_all(replicas->self, calls, count, &deadline);
	for (int i = 0; i < count; i++) {
		if (calls[i].status != 0) {
			fail_on_host(replicas, &calls[i]);
			r = -ECOMM;
		} else if (*calls[i].text) {
			words_add(&replicas->hosts, calls[i].host);
			read_sizes(replicas, calls[i].text);
		}
		free(calls[i].text);
	}
	if (r < 0 || replicas->hosts.count >= 2)
		return r;
	snprintf(replicas->why, sizeof(replicas->why), "it is up on fewer than two hosts");
	return -ENODEV;
}

struct commands replicas_checksum_command(const struct replicas *replicas, int volume)
{
	return shell_command("relevo_replica_checksums %s %s %d %lld", RELEVO_LIBEXEC "/checksums",
		replicas->resource, volume + 1, replicas->rate);
}

struct reader {
	struct replicas *replicas;
	int volume;
	long long reported; /* when the progress was last reported */
};

static char *list_regions(const struct region regions[], int count, long long *ret_bytes)
{
	char *text;
	size_t size;
	FILE *to = open_memstream(&text, &size);

	if (!to)
		abort();
	*ret_bytes = 0;
	for (int i = 0; i < count; i++) {
		fprintf(to, "%lld %d\n", regions[i].offset, regions[i].length);
		*ret_bytes += regions[i].length;
	}
	fclose(to);
	return text;
}

static void store_checksums(
	struct region regions[], int count, const struct host_call calls[], int hosts)
{
	for (int i = 0; i < count; i++) {
		size_t line = (size_t)i * LINE_LENGTH;

		regions[i].differs = false;
		regions[i].signature = 0;
		for (int host = 0; host < hosts; host++) {
			regions[i].differs |= memcmp(calls[host].text + line, calls[0].text + line,
						      LINE_LENGTH) != 0;
			regions[i].signature = regions[i].signature * 31 +
					       strtoull(calls[host].text + line, NULL, 16);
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

static int read_regions(void *data, struct region regions[], int count)
{
	struct reader *reader = data;
	struct replicas *replicas = reader->replicas;
	long long bytes;
	auto_free char *input = list_regions(regions, count, &bytes);
	struct deadline deadline = deadline_in(bytes * 1000 / replicas->rate + SLOW_DISK_MS);
	struct host_call calls[PLAN_HOSTS];
	int hosts = replicas->hosts.count, r = 0;

	report_progress(reader, regions);
	for (int i = 0; i < hosts; i++)
		calls[i] = (struct host_call){ .host = replicas->hosts.word[i],
			.input = input,
			.commands = replicas_checksum_command(replicas, reader->volume) };
	host_call_all(replicas->self, calls, hosts, &deadline);
	for (int i = 0; i < hosts && r != -EIO; i++)
		if (calls[i].status != 0 || calls[i].size != (size_t)count * LINE_LENGTH)
			r = fail_on_host(replicas, &calls[i]);
	if (r == 0)
		store_checksums(regions, count, calls, hosts);
	for (int i = 0; i < hosts; i++)
		free(calls[i].text);
	return r;
}

static void pause_between_reads(void *data)
{
	const struct reader *reader = data;

	poll(NULL, 0, (int)(reader->replicas->settle_ms / COMPARE_REREADS));
}

int replicas_compare(struct replicas *replicas, struct comparison *ret)
{
	struct reader reader = { .replicas = replicas, .reported = deadline_now() };
	int r = 0;

	*ret = (struct comparison){
		.read = read_regions, .pause = pause_between_reads, .data = &reader
	};
	snprintf(replicas->why, sizeof(replicas->why), "%s", strerror(ENOMEM));
	for (; reader.volume < replicas->volumes && r == 0; reader.volume++)
		r = compare_volume(ret, replicas->size[reader.volume]);
	ret->data = NULL;
	return r;
}
