// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_bmc: fences a node by its BMC over Redfish. The helper redfish talks to the BMC. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "base/child.h"
#include "base/helper.h"
#include "base/state.h"
#include "fencing/fencing.h"
#include "net/redfish.h"

#define ATTRIBUTE_MS 3000
#define MONITOR_MS   16000 /* Pacemaker ends a monitor after 20 s by default */
#define POWER_ON_MS  20000 /* for all that follows the fencing, because the failover waits */
#define REFUSAL_MS   30000 /* for which monitors do not repeat a refused login */
#define DOUBT_MS     10000 /* for which a system must read as Off if no ForceOff is answered */
#define SETTLE_MS    2000  /* ... and after one is accepted */

static struct {
	const char *root, *system, *pin, *ca_file, *wanted_uuid;
	bool is_secure, is_insecure;
	long silence_ms; /* 0 once the BMC has answered */
	char origin[REDFISH_ORIGIN_MAX];

	/* From the BMC's answers. */
	char key[REDFISH_PIN_MAX], power[40], uuid[40], path[REDFISH_PATH_MAX];
} bmc;

/* The evidence of a fencing. */
static struct {
	bool has_seen_on;
	long long off_since; /* the instant since which every reading was Off, or 0 */
	long needed_ms;      /* how long that must last */
	long long complete;  /* the instant since which the fencer could go on, or 0 */
} proof = { .needed_ms = DOUBT_MS };

static const struct param params[] = {
	{
		.name = "ipport",
		.letter = 'u',
		.num = &fencing_login.port,
		.min = 1,
		.max = 65535,
		.fallback = "443",
		.summary = "HTTPS port of the BMC, unless ip has the form HOST:PORT.",
	},
	{
		.name = "pinned_key",
		.str = &bmc.pin,
		.summary = "Hash of the BMC's public key, in the form sha256//BASE64.",
		.text = "Only a BMC with this key is trusted, whoever has signed its certificate. "
			"The action identify prints it.",
	},
	{
		.name = "ca_file",
		.path = &bmc.ca_file,
		.summary = "File with the certificate of the CA that has signed the BMC's.",
		.text = "Without this, pinned_key or ssl_insecure, the system's CAs are trusted.",
	},
	{
		.name = "ssl_secure",
		.flag = &bmc.is_secure,
		.fallback = "false",
		.summary = "Verify the certificate, even with pinned_key.",
	},
	{
		.name = "ssl_insecure",
		.flag = &bmc.is_insecure,
		.fallback = "false",
		.summary = "Do not verify the certificate. A pinned_key is still checked.",
	},
	{
		.name = "systems_uri",
		.aliases = { "systems-uri" },
		.str = &bmc.system,
		.summary = "Path of the system, such as /redfish/v1/Systems/1.",
		.text = "It is required if the BMC has several systems.",
	},
	{
		.name = "uuid",
		.str = &bmc.wanted_uuid,
		.summary =
			"UUID of the system. A system with another one is neither read nor switched.",
	},
	{
		.name = "redfish_uri",
		.aliases = { "redfish-uri" },
		.str = &bmc.root,
		.fallback = "/redfish/v1",
		.summary = "Path of the service root.",
	},
	{
		.name = "silence_timeout",
		.ms = &bmc.silence_ms,
		.max = 3600000,
		.fallback = "8",
		.scope = FENCING_MINOR,
		.summary = "Give up if the BMC sends nothing for this time before its first reply. "
			   "0 waits for login_timeout and shell_timeout.",
		.text = "This starts the next fencing level sooner. The first request needs no "
			"login, so a BMC with slow logins keeps its time.",
	},
	{
		.name = "shell_timeout",
		.letter = 'Y',
		.ms = &fencing_settings.shell_timeout,
		.max = 3600000,
		.fallback = "20",
		.scope = FENCING_MINOR,
		.summary = "How long the BMC may take for one command, which is several requests.",
	},
	FENCING_DUMP_WAIT,
	FENCING_UNUSED_FLAG("ssl",
		"Accepted for fence_redfish configurations, without effect: HTTPS is always used.",
		.letter = 'z'),
	FENCING_UNUSED("gnutlscli_path",
		"Accepted for fence_redfish configurations, without effect: gnutls-cli is not used."),
	{ 0 },
};

static const char *or_empty(const char *value)
{
	return value ? value : "";
}

static const char *choose_ca(void)
{
	if (bmc.is_insecure)
		return "";
	if (bmc.ca_file)
		return bmc.ca_file;
	return bmc.pin && !bmc.is_secure ? "" : "system";
}

/* The verb "key" trusts anybody, and gets no credentials. */
static int ask_helper(const char *verb, const struct deadline *deadline, struct answer *said)
{
	bool logs_in = strcmp(verb, "key") != 0;
	char left[16], silence[24];
	const char *fields[REDFISH_FIELDS + 1] = {
		[REDFISH_VERB] = verb,
		[REDFISH_ORIGIN] = bmc.origin,
		[REDFISH_USERNAME] = logs_in ? or_empty(fencing_login.username) : "",
		[REDFISH_PASSWORD] = logs_in ? or_empty(fencing_login.password) : "",
		[REDFISH_PIN] = logs_in ? or_empty(bmc.pin) : "",
		[REDFISH_CA] = logs_in ? choose_ca() : "",
		[REDFISH_ROOT] = bmc.root,
		[REDFISH_SYSTEM] = *bmc.path ? bmc.path : or_empty(bmc.system),
		[REDFISH_TIME] = left,
		[REDFISH_SILENCE] = silence,
	};
	int r;

	/* A little less time than the helper has, so that it can report itself what went wrong. */
	snprintf(left, sizeof(left), "%d", deadline_left(deadline) / 20 * 19);
	snprintf(silence, sizeof(silence), "%ld", bmc.silence_ms);
	r = helper_ask("redfish", fields, NULL, deadline, said);
	if (r == 0 && !logs_in)
		snprintf(bmc.key, sizeof(bmc.key), "%.52s", said->text);
	return r;
}

/* 0 with the helper's text in `said`, or -errno; `answer` gets the text or the reason. */
static int ask_bmc(const char *verb, const struct deadline *deadline, struct answer *said,
	struct fence_answer *answer)
{
	static struct answer key;
	struct deadline rest = *deadline;
	int r;

	if (proof.complete)
		rest = deadline_slice(deadline, proof.complete + POWER_ON_MS +
							fencing_settings.power_wait -
							deadline_now());
	r = ask_helper(verb, &rest, said);
	if (r == 0)
		bmc.silence_ms = 0;
	if ((r == -EKEYREJECTED || r == -EKEYREVOKED) && ask_helper("key", &rest, &key) == 0)
		snprintf(answer->text, sizeof(answer->text),
			"BMC '%.64s': %.250s; if this is its key, %sset pinned_key=%s",
			fencing_login.ip, said->text,
			bmc.ca_file || bmc.is_secure ? "remove ca_file and ssl_secure, and " : "",
			bmc.key);
	else
		snprintf(answer->text, sizeof(answer->text), "BMC '%.64s': %.420s",
			fencing_login.ip, said->text);
	return r;
}

/* A BMC that is starting has no PowerState, or one of its own such as "Unknown". */
static int read_system(
	const char *verb, const struct deadline *deadline, struct fence_answer *answer)
{
	struct answer said;
	int r = ask_bmc(verb, deadline, &said, answer);

	if (r < 0)
		return r;
	if (sscanf(said.text, "%39s %39s %1023s", bmc.power, bmc.uuid, bmc.path) != 3)
		return -EPROTO;
	if (bmc.wanted_uuid && redfish_uuid_is_set(bmc.uuid) &&
		!redfish_uuid_equal(bmc.uuid, bmc.wanted_uuid)) {
		snprintf(answer->text, sizeof(answer->text),
			"BMC '%.64s' belongs to another machine: its system has the UUID %s; correct ip or uuid",
			fencing_login.ip, bmc.uuid);
		return -ENODEV;
	}
	snprintf(answer->text, sizeof(answer->text), "BMC '%.64s': PowerState of %.300s is %s",
		fencing_login.ip, bmc.path, strcmp(bmc.power, "-") != 0 ? bmc.power : "missing");
	if (strcmp(bmc.power, "Off") == 0)
		return FENCE_OFF;
	if (!strcmp(bmc.power, "On") || !strcmp(bmc.power, "PoweringOn") ||
		!strcmp(bmc.power, "Paused"))
		return FENCE_ON;
	return FENCE_PENDING;
}

static bool is_fencing(void)
{
	return fencing_delays(fencing_settings.action) ||
	       strcasecmp(fencing_settings.action, "diag") == 0;
}

/*
 * OpenBMC also says Off when it does not know the host's state. So the answer to ForceOff decides
 * how long a fencing must read Off.
 */
static int state(const char *plug, const struct deadline *deadline, struct fence_answer *answer)
{
	int r = read_system("status", deadline, answer);
	long long now = deadline_now();

	(void)plug;
	proof.has_seen_on |= r == FENCE_ON;
	if (r != FENCE_OFF || !proof.off_since)
		proof.off_since = r == FENCE_OFF ? now : 0;
	if (r != FENCE_OFF || !is_fencing())
		return r;
	if (now - proof.off_since < proof.needed_ms)
		return FENCE_PENDING;
	if (!proof.complete && fencing_by_fencer())
		proof.complete = now;
	return FENCE_OFF;
}

static int set(
	const char *plug, bool on, const struct deadline *deadline, struct fence_answer *answer)
{
	struct answer said;
	int r = ask_bmc(on ? "on" : "off", deadline, &said, answer);

	(void)plug;
	if (on)
		return r;
	if (r == 0 || r == -EALREADY) {
		proof.needed_ms = r == 0 && !proof.has_seen_on ? SETTLE_MS : 0;
		proof.off_since = 0;
	}
	if (r == -EBUSY && !proof.has_seen_on && proof.needed_ms > SETTLE_MS)
		proof.needed_ms = SETTLE_MS;
	/* A BMC may refuse ForceOff in other words because the system is off. */
	if (r == -EOPNOTSUPP)
		state(plug, deadline, &(struct fence_answer){ "" });
	return r == -EOPNOTSUPP && proof.off_since ? -EAGAIN : r;
}

static int dump(const char *plug, const struct deadline *deadline, struct fence_answer *answer)
{
	int r = read_system("status", deadline, answer);
	struct answer said;

	(void)plug;
	return r < 0 ? r : ask_bmc("diag", deadline, &said, answer);
}

/*
 * Pacemaker records no reason for the failure of a fence device, so relevo status learns of a new
 * key from a node attribute. A state file of the same name shows that the attribute is set.
 */
static void publish_key(bool has_changed)
{
	char name[REDFISH_ORIGIN_MAX + 16], value[2 * REDFISH_PIN_MAX + 8];
	const char *argv[] = { "attrd_updater", "--name", name,
		has_changed ? "--update" : "--delete", has_changed ? value : NULL, NULL };
	struct deadline deadline = deadline_in(ATTRIBUTE_MS);
	struct child child = { .argv = argv };
	struct state mark;

	redfish_key_attribute(bmc.origin, name);
	snprintf(value, sizeof(value), "1 %s %s", or_empty(bmc.pin), bmc.key);
	if (state_load(&mark, name) < 0 && !has_changed)
		return;
	if (has_changed)
		state_save(&mark);
	if (child_run(&child, &deadline) == 0 && child.status == 0 && !has_changed)
		state_remove(name);
}

/* Enough to notice a new login, and too little to reveal the password. Never 0. */
static long long sum_login(void)
{
	const char *const texts[] = { fencing_login.username, fencing_login.password };
	unsigned sum = 0;

	for (size_t i = 0; i < 2; i++)
		for (const char *c = or_empty(texts[i]); *c; c++)
			sum = (sum * 31 + (unsigned char)*c) % 4093;
	return sum + 1LL;
}

/*
 * Pacemaker repeats a failed monitor and start several times within seconds, and BMCs lock the
 * account or the address after about three refused logins.
 */
static int monitor_for_fencer(const struct deadline *deadline, struct fence_answer *answer)
{
	char name[REDFISH_ORIGIN_MAX + 16];
	struct state refusal;
	int r;

	snprintf(name, sizeof(name), "bmc-refused-%.280s", bmc.origin + strlen("https://"));
	if (state_load(&refusal, name) == 0 && state_get_number(&refusal, "login") == sum_login() &&
		deadline_now() - state_get_number(&refusal, "at") < REFUSAL_MS) {
		snprintf(answer->text, sizeof(answer->text),
			"BMC '%.64s' has just refused the user or the password", fencing_login.ip);
		return -EACCES;
	}
	r = read_system("monitor", deadline_within(deadline, MONITOR_MS), answer);
	if (r == -EACCES) {
		state_set_number(&refusal, "login", sum_login());
		state_set_number(&refusal, "at", deadline_now());
		state_save(&refusal);
	}
	publish_key(r == -EKEYREVOKED && *bmc.key);
	return r;
}

static int monitor(const struct deadline *deadline, struct fence_answer *answer)
{
	int r = fencing_by_fencer() ? monitor_for_fencer(deadline, answer)
				    : read_system("monitor", deadline, answer);

	if (r == FENCE_PENDING && strcmp(bmc.power, "PoweringOff") != 0)
		return -ENODATA;
	/* A BMC may lack the UUID from its own reset until the next boot, so it may still fence. */
	if (r > 0 && bmc.wanted_uuid && !redfish_uuid_is_set(bmc.uuid) && bmc.is_insecure &&
		!bmc.pin) {
		snprintf(answer->text, sizeof(answer->text),
			"BMC '%.64s' shows no UUID, so nothing identifies the machine: set pinned_key",
			fencing_login.ip);
		return -ENODEV;
	}
	return r < 0 ? r : 0;
}

/* The credentials are sent only if a parameter says whom to trust. */
static int identify(const struct deadline *deadline, struct fence_answer *answer)
{
	struct answer said;
	int r = ask_bmc("key", deadline, &said, answer);

	if (r == 0)
		printf("pinned_key=%s\n", bmc.key);
	if (r == -ETIMEDOUT || (!bmc.pin && !bmc.ca_file && !bmc.is_secure && !bmc.is_insecure))
		return r;
	r = read_system("monitor", deadline, answer);
	if (r < 0)
		return r;
	printf("systems_uri=%s\nuuid=%s\n", bmc.path,
		redfish_uuid_is_set(bmc.uuid) ? bmc.uuid : "");
	return 0;
}

static void check_path(struct param_fault *fault, const char *name, const char *path)
{
	if (path && (*path != '/' || path[1] == '/' || strlen(path) >= REDFISH_PATH_MAX))
		param_blame(fault, fencing_row(name), path, "is not a path such as /redfish/v1");
}

static void check(struct param_fault *fault)
{
	if (bmc.pin && !redfish_is_pin(bmc.pin))
		param_blame(fault, fencing_row("pinned_key"), bmc.pin,
			"is not a key as the action identify prints it");
	if (bmc.wanted_uuid && !redfish_uuid_is_set(bmc.wanted_uuid))
		param_blame(fault, fencing_row("uuid"), bmc.wanted_uuid,
			"is not the UUID of a machine");
	check_path(fault, "systems_uri", bmc.system);
	check_path(fault, "redfish_uri", bmc.root);
	if (!fault->code && redfish_origin(fencing_login.ip, fencing_login.port, bmc.origin) < 0)
		param_blame(fault, fencing_row("ip"), fencing_login.ip,
			"is not an address or host name");
}

static int validate(const struct deadline *deadline, struct fence_answer *answer)
{
	int r = bmc.ca_file && access(bmc.ca_file, R_OK) < 0 ? -errno : 0;

	(void)deadline;
	if (r < 0)
		snprintf(answer->text, sizeof(answer->text), "cannot read ca_file '%.300s': %s",
			bmc.ca_file, strerror(-r));
	return r;
}

static void describe(char *words, size_t size)
{
	snprintf(words, size, "BMC %s (Redfish, as '%s')", bmc.origin,
		or_empty(fencing_login.username));
}

static const struct fence_agent agent = {
	.name = "fence_bmc",
	.summary = "Fences a node by its BMC over Redfish.",
	.text = "fence_bmc controls the power of a node through its BMC. The node counts as off "
		"only when the BMC reports the PowerState Off. The monitor also fails if the BMC "
		"tells that the account may not switch the power. The action identify prints the "
		"BMC's key without logging in; with pinned_key, ca_file, ssl_secure or "
		"ssl_insecure it also prints the path and the UUID of the system. The action diag "
		"is that of fence_ipmi. fence_bmc accepts the parameters of fence_redfish.",
	.example = "ip=192.0.2.21 username=cluster password_file=/etc/relevo/bmc-a "
		   "ca_file=/etc/relevo/bmc-ca.pem",
	.params = params,
	.login = true,
	.state = state,
	.set = set,
	.dump = dump,
	.monitor = monitor,
	.identify = identify,
	.check = check,
	.validate = validate,
	.describe = describe,
};

int main(int argc, char **argv)
{
	return fencing_main(&agent, argc, argv);
}
