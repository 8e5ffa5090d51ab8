// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fence_ipmi: fences a node by its BMC (baseboard management controller) over the network. The
 * helper ipmi talks to the BMC, and repeats what gets lost until the deadline.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/helper.h"
#include "fencing/fencing.h"
#include "fencing/ipmi.h"

/* The highest cipher suite of the specification (IPMI 2.0, table 22-20). */
#define CIPHER_MAX 17
#define NO_TOOL    "Accepted for fence_ipmilan configurations, without effect: ipmitool is not used."

static struct {
	bool rmcp_plus;
	int authentication, privilege, method;
	long cipher, target, target_channel;
	long silence_ms; /* 0 once the BMC has answered */
	const char *key, *workarounds;
} bmc = { .cipher = IPMI_CIPHER_BEST };

static const char *const authentications[] = { "md5", "md2", "password", "none", NULL };
static const char *const privileges[] = { "administrator", "operator", "user", "callback", NULL };
static const char *const methods[] = { "onoff", "cycle", NULL };

static const struct param params[] = {
	{
		.name = "ipport",
		.letter = 'u',
		.num = &fencing_login.port,
		.min = 1,
		.max = 65535,
		.fallback = "623",
		.summary = "UDP port of the BMC.",
	},
	{
		.name = "lanplus",
		.letter = 'P',
		.flag = &bmc.rmcp_plus,
		.fallback = "true",
		.summary = "Use IPMI 2.0 (RMCP+). With false, use IPMI 1.5, which is unencrypted.",
	},
	{
		.name = "cipher",
		.letter = 'C',
		.num = &bmc.cipher,
		.min = 0,
		.max = CIPHER_MAX,
		.summary =
			"Cipher suite of IPMI 2.0: 17 (SHA256, AES) or 3 (SHA1, AES), for example.",
		.text = "The default is the stronger of these that the BMC supports.",
	},
	{
		.name = "auth",
		.letter = 'A',
		.choice = &bmc.authentication,
		.choices = authentications,
		.fallback = "md5",
		.summary = "Authentication type of IPMI 1.5.",
	},
	{
		.name = "privlvl",
		.letter = 'L',
		.choice = &bmc.privilege,
		.choices = privileges,
		.fallback = "administrator",
		.summary = "Privilege level of the session. Power control needs operator or "
			   "administrator.",
	},
	{
		.name = "hexadecimal_kg",
		.str = &bmc.key,
		.secret = true,
		.summary = "BMC key (K_g) of IPMI 2.0, up to 40 hexadecimal digits.",
	},
	{
		.name = "target",
		.num = &bmc.target,
		.min = 0,
		.max = 255,
		.fallback = "0",
		.summary = "Address of a controller behind the BMC, such as 0x82. 0 or 0x20 is the "
			   "BMC itself.",
	},
	{
		.name = "target_channel",
		.num = &bmc.target_channel,
		.min = 0,
		.max = 15,
		.fallback = "0",
		.summary = "Channel of the BMC to that controller.",
	},
	{
		.name = "workaround_flags",
		.letter = 'W',
		.str = &bmc.workarounds,
		.summary =
			"Workarounds for a faulty BMC: comma-separated flags from FreeIPMI's ipmipower(8).",
		.text = "They are " IPMI_WORKAROUNDS ".",
	},
	{
		.name = "silence_timeout",
		.ms = &bmc.silence_ms,
		.max = 3600000,
		.fallback = "0",
		.scope = FENCING_MINOR,
		.summary = "Give up after this time if the BMC does not answer at all. 0 waits for "
			   "login_timeout and shell_timeout.",
		.text = "This starts the next fencing level sooner. A slow BMC keeps its time.",
	},
	FENCING_DUMP_WAIT,
	{
		.name = "method",
		.letter = 'm',
		.choice = &bmc.method,
		.choices = methods,
		.fallback = "onoff",
		.scope = FENCING_MINOR,
		.summary = "Reboot method. Both methods power off, verify the state, and power on.",
		.text = "The power cycle command of IPMI cannot be verified and fails if the "
			"chassis is off already, so cycle does the same as onoff.",
	},
	FENCING_UNUSED("ipmitool_path", NO_TOOL),
	FENCING_UNUSED("ipmitool_timeout", NO_TOOL),
	FENCING_UNUSED_FLAG("use_sudo", NO_TOOL, .aliases = { "sudo" }),
	FENCING_UNUSED("sudo_path", NO_TOOL),
	{ 0 },
};

static const char *text_or_empty(const char *value)
{
	return value ? value : "";
}

/*
 * Takes the cipher suite that the helper has found off its answer, and keeps it for the next
 * question: a BMC that does not say which ones it has costs a second each time.
 */
static void keep_cipher(char *text)
{
	char *found = strstr(text, IPMI_CIPHER_FOUND);

	if (!found)
		return;
	bmc.cipher = strtol(found + strlen(IPMI_CIPHER_FOUND), NULL, 10);
	*found = '\0';
}

/* Asks the helper. 0 with its text in `said`, or -errno; `answer` gets the text or the reason. */
static int ask_bmc(const char *verb, const struct deadline *deadline, struct answer *said,
	struct fence_answer *answer)
{
	char host[IPMI_HOST_MAX + 16], numbers[4][24], left[16];
	const long values[] = { bmc.rmcp_plus ? bmc.cipher : IPMI_CIPHER_NONE, bmc.target,
		bmc.target_channel, bmc.silence_ms };
	const char *fields[] = { verb, host, text_or_empty(fencing_login.username),
		text_or_empty(fencing_login.password), text_or_empty(bmc.key),
		authentications[bmc.authentication], privileges[bmc.privilege], numbers[0],
		numbers[1], numbers[2], left, text_or_empty(bmc.workarounds), numbers[3], NULL };
	int r = ipmi_host_format(fencing_login.ip, fencing_login.port, host);

	for (size_t i = 0; i < ARRAY_SIZE(values); i++)
		snprintf(numbers[i], sizeof(numbers[i]), "%ld", values[i]);
	/* A little less time than the helper has, so that it can report itself what went wrong. */
	snprintf(left, sizeof(left), "%d", deadline_left(deadline) / 20 * 19);
	if (r == 0)
		r = helper_ask("ipmi", fields, NULL, deadline, said);
	if (r == 0) {
		keep_cipher(said->text);
		bmc.silence_ms = 0;
	}
	snprintf(answer->text, sizeof(answer->text), "BMC '%s': %.400s", fencing_login.ip,
		r == -EINVAL ? "that is not an address or host name" : said->text);
	return r;
}

static int dump(const char *plug, const struct deadline *deadline, struct fence_answer *answer)
{
	struct answer said;

	(void)plug;
	return ask_bmc("diag", deadline, &said, answer);
}

static int state(const char *plug, const struct deadline *deadline, struct fence_answer *answer)
{
	struct answer said;
	int r = ask_bmc("status", deadline, &said, answer);

	(void)plug;
	if (r < 0)
		return r;
	if (strcmp(said.text, "chassis power is off") == 0)
		return FENCE_OFF;
	return strcmp(said.text, "chassis power is on") == 0 ? FENCE_ON : -EPROTO;
}

static int set(
	const char *plug, bool on, const struct deadline *deadline, struct fence_answer *answer)
{
	struct answer said;

	(void)plug;
	return ask_bmc(on ? "on" : "off", deadline, &said, answer);
}

static int validate(const struct deadline *deadline, struct fence_answer *answer)
{
	const char *level = privileges[bmc.privilege];

	(void)deadline;
	if (strcmp(level, "user") != 0 && strcmp(level, "callback") != 0)
		return 0;
	snprintf(answer->text, sizeof(answer->text),
		"privlvl=%s may not switch the power: set operator or administrator", level);
	return -EPERM;
}

static int monitor(const struct deadline *deadline, struct fence_answer *answer)
{
	int r = validate(deadline, answer);

	if (r == 0)
		r = state(NULL, deadline, answer);
	return r < 0 ? r : 0;
}

/* Longer ones no BMC can have, though some take them on their web page. */
static void check_length(
	struct param_fault *fault, const char *name, const char *value, size_t most)
{
	char words[96];

	if (!value || strlen(value) <= most || fault->code)
		return;
	snprintf(words, sizeof(words), "is too long: it has %zu bytes, and IPMI %s takes %zu",
		strlen(value), bmc.rmcp_plus ? "2.0" : "1.5", most);
	param_blame(fault, fencing_row(name), NULL, "%s", words);
	snprintf(fault->hint, sizeof(fault->hint), "set a shorter one in the BMC, too");
}

static void check(struct param_fault *fault)
{
	char host[IPMI_HOST_MAX + 16];
	struct ipmi_key key;
	unsigned flags;

	check_length(fault, "username", fencing_login.username, IPMI_USERNAME_MAX);
	check_length(fault, "password", fencing_login.password,
		bmc.rmcp_plus ? IPMI_PASSWORD_MAX : IPMI_1_5_PASSWORD_MAX);
	if (bmc.key && ipmi_key_parse(bmc.key, &key) < 0)
		param_blame(fault, fencing_row("hexadecimal_kg"), NULL,
			"is not a key of hexadecimal digits");
	if (bmc.key && !bmc.rmcp_plus)
		param_blame(fault, fencing_row("hexadecimal_kg"), NULL,
			"is only for IPMI 2.0: set lanplus");
	if (bmc.workarounds && ipmi_workarounds_parse(bmc.workarounds, false, &flags) < 0)
		param_blame(fault, fencing_row("workaround_flags"), bmc.workarounds,
			"has an unknown flag");
	if (!fault->code && ipmi_host_format(fencing_login.ip, fencing_login.port, host) < 0)
		param_blame(fault, fencing_row("ip"), fencing_login.ip,
			"is not an address or host name");
}

static void describe(char *words, size_t size)
{
	snprintf(words, size, "BMC %s port %ld (%s, as '%s', %s)", text_or_empty(fencing_login.ip),
		fencing_login.port, bmc.rmcp_plus ? "IPMI 2.0" : "IPMI 1.5",
		text_or_empty(fencing_login.username), privileges[bmc.privilege]);
}

static const struct fence_agent agent = {
	.name = "fence_ipmi",
	.summary = "Fences a node by its BMC over IPMI 2.0 or 1.5.",
	.text = "fence_ipmi controls the power of a node through its BMC. The node counts as off "
		"only when the BMC reports this after the command. A chassis that is already off "
		"is a success. The action diag sends a diagnostic interrupt, which makes the node "
		"write a crash dump. Because this does not prove that the node has stopped, a "
		"call from Pacemaker's fencer also power-cycles the node after dump_wait. "
		"fence_ipmi accepts the parameters of fence_ipmilan, and does not use ipmitool.",
	.example = "ip=192.0.2.21 username=cluster password_file=/etc/relevo/bmc-a",
	.params = params,
	.login = true,
	.state = state,
	.set = set,
	.dump = dump,
	.monitor = monitor,
	.check = check,
	.validate = validate,
	.describe = describe,
};

int main(int argc, char **argv)
{
	return fencing_main(&agent, argc, argv);
}
