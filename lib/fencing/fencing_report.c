// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fencing_report: says why an action failed, what was fenced, and what an action would do: one line
 * for each failure, one receipt for each fencing.
 */
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/json.h"
#include "base/log.h"
#include "fencing.h"

/* Bytes of a text as JSON, at most: with the keys, ten texts and the evidence have room. */
#define TEXT_MAX     60
#define EVIDENCE_MAX 220

/* Adds a text, cut to `most` bytes of JSON. Bytes above ASCII become '?', as a cut may part them.
 */
static void add_text(json_t *receipt, const char *key, const char *text, size_t most)
{
	char kept[EVIDENCE_MAX + 1];
	size_t length = 0, bytes = 0;

	if (!text)
		return;
	for (; text[length]; length++) {
		unsigned char c = (unsigned char)text[length];

		bytes += c < ' ' ? strlen("\\u0001") : c == '"' || c == '\\' ? 2 : 1;
		if (bytes > most - strlen("..."))
			break;
		kept[length] = c < 0x7f ? (char)c : '?';
	}
	strcpy(kept + length, text[length] ? "..." : "");
	json_object_set_new(receipt, key, json_string(kept));
}

void receipt_format(const struct receipt *receipt, char line[RECEIPT_MAX])
{
	json_auto_t *json = json_object();
	auto_free char *text = NULL;
	char when[32] = "";
	struct tm tm;

	strftime(when, sizeof(when), "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&receipt->begun, &tm));
	add_text(json, "fencing", receipt->action, TEXT_MAX);
	add_text(json, "result", receipt->done ? "done" : "failed", TEXT_MAX);
	add_text(json, "state", receipt->state, TEXT_MAX);
	add_text(json, "plug", receipt->plug, TEXT_MAX);
	add_text(json, "node", receipt->node, TEXT_MAX);
	add_text(json, "program", receipt->program, TEXT_MAX);
	add_text(json, "device", receipt->device, TEXT_MAX);
	add_text(json, "host", receipt->host, TEXT_MAX);
	add_text(json, "caller", receipt->caller, TEXT_MAX);
	add_text(json, "begun", when, TEXT_MAX);
	add_text(json, "evidence", receipt->evidence, EVIDENCE_MAX);
	json_object_set_new(json, "took_ms", json_integer(receipt->took));
	text = json_dumps(json, JSON_COMPACT | JSON_PRESERVE_ORDER);
	snprintf(line, RECEIPT_MAX, "%s", text ? text : "{}");
}

/* Name of the caller: pacemaker's service (PCMK_service), or else the parent process. */
static void name_caller(char *text, size_t size)
{
	const char *service = getenv("PCMK_service");
	char path[64];
	auto_close int fd = -1;
	ssize_t length = 0;

	if (service && *service) {
		snprintf(text, size, "%s", service);
		return;
	}
	snprintf(path, sizeof(path), "/proc/%d/comm", (int)getppid());
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd >= 0)
		length = read(fd, text, size - 1);
	text[length > 0 ? length : 0] = '\0';
	text[strcspn(text, "\n")] = '\0';
}

int fencing_fail(const struct fence_agent *agent, bool logged, int errnum, const char *hint,
	const char *format, ...)
{
	char line[REASON_MAX];
	va_list args;

	va_start(args, format);
	reason_format(line, sizeof(line), errnum, hint, format, args);
	va_end(args);
	fprintf(stderr, "%s: %s\n", agent->name, line);
	if (logged)
		log_line(LOG_ERR, "%s", line);
	return FENCING_FAILED;
}

static void describe_device(const struct fence_agent *agent, char *text, size_t size)
{
	snprintf(text, size, "%s", agent->name);
	if (agent->describe)
		agent->describe(text, size);
}

void fencing_receipt(const struct fencing_plugs *plugs, const char *action, bool done,
	const char *state, long took)
{
	char device[256], host[128] = "", caller[64], line[RECEIPT_MAX];
	struct receipt receipt = { .program = plugs->agent->name,
		.action = action,
		.device = device,
		.plug = fencing_settings.plug,
		.node = fencing_settings.nodename,
		.host = host,
		.caller = caller,
		.done = done,
		.state = state,
		.evidence = plugs->answer.text,
		.begun = time(NULL) - took / 1000,
		.took = took };

	describe_device(plugs->agent, device, sizeof(device));
	gethostname(host, sizeof(host) - 1);
	name_caller(caller, sizeof(caller));
	receipt_format(&receipt, line);
	log_line(done ? LOG_NOTICE : LOG_ERR, "%s", line);
}

static void explain_delay(void)
{
	struct workload workload;
	char words[WORKLOAD_WORDS];

	if (fencing_settings.delay)
		printf("- wait %g s (delay)\n", (double)fencing_settings.delay / 1000);
	if (!fencing_settings.role_delay)
		return;
	workload_look(&workload);
	printf("- wait %g s (role_delay %g s: %s here)\n",
		(double)fencing_delay_share(fencing_settings.role_delay, &workload) / 1000,
		(double)fencing_settings.role_delay / 1000, workload_format(&workload, words));
}

static void explain_switch(const char *power)
{
	printf("- read it: if it is %s already, that is all\n- switch it %s\n", power, power);
	if (fencing_settings.power_wait)
		printf("- wait %g s (power_wait)\n", (double)fencing_settings.power_wait / 1000);
	printf("- read it repeatedly, for up to %g s (power_timeout), until it is %s\n",
		(double)fencing_settings.power_timeout / 1000, power);
}

void fencing_explain(const struct fencing_plugs *plugs, const char *action)
{
	bool diag = strcmp(action, "diag") == 0, off = strcmp(action, "off") == 0;
	bool reboot = strcmp(action, "reboot") == 0 || (diag && fencing_by_fencer());
	char device[256];

	describe_device(plugs->agent, device, sizeof(device));
	printf("%s of %s%s%s by %s:\n", action, fencing_settings.plug ? "'" : "the device",
		fencing_settings.plug ? fencing_settings.plug : "",
		fencing_settings.plug ? "'" : "", plugs->agent->name);
	if (fencing_delays(action))
		explain_delay();
	printf("- ask %s\n", device);
	if (diag)
		printf("- send the diagnostic interrupt, for which the node writes a crash dump\n");
	if (diag && reboot)
		printf("- wait %g s (dump_wait)\n", (double)fencing_settings.dump_wait / 1000);
	if (diag && !reboot)
		return;
	if (reboot || off)
		explain_switch("off");
	if (reboot)
		printf("- now it is fenced: the exit status is 0, whatever follows\n");
	if (reboot && plugs->agent->comes_back && plugs->agent->comes_back())
		printf("- it comes on again by itself\n");
	else if (reboot || strcmp(action, "on") == 0)
		explain_switch("on");
	if (!reboot)
		printf("- exit status 0 only if the device confirms it%s\n",
			off ? ": a plug that cannot be read is not off" : "");
}
