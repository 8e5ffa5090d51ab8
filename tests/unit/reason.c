// SPDX-License-Identifier: GPL-2.0-or-later
/* reason: the three parts of a reason line, on one line that fits. */
#include <errno.h>
#include <stdarg.h>

#include "base/log.h"
#include "tap.h"

static char line[REASON_MAX];

__attribute__((format(printf, 4, 5))) static const char *format(
	size_t size, int errnum, const char *hint, const char *text, ...)
{
	va_list args;

	memset(line, '#', sizeof(line));
	va_start(args, text);
	reason_format(line, size, errnum, hint, text, args);
	va_end(args);
	return line;
}

static void parts(void)
{
	same_text(format(REASON_MAX, 0, NULL, "cannot do '%s'", "x"), "cannot do 'x'", "what");
	same_text(format(REASON_MAX, EPERM, NULL, "cannot do '%s'", "x"),
		"cannot do 'x': Operation not permitted", "what and why");
	same_text(format(REASON_MAX, 0, "try root", "cannot do it"), "cannot do it (try root)",
		"what and what to do");
	same_text(format(REASON_MAX, ENOENT, "create it", "cannot open %d", 7),
		"cannot open 7: No such file or directory (create it)", "all three");
	same_text(format(REASON_MAX, 0, "100% %s", "%s", "50% %d"), "50% %d (100% %s)",
		"marks of a format are only text");
	ok(strstr(format(REASON_MAX, 99999, NULL, "x"), "x: Unknown error 99999") != NULL,
		"an error number that nobody knows");
}

static void one_line(void)
{
	same_text(format(REASON_MAX, 0, "do\nthis", "a\nb\r\tc\x1b[1m\x7f."),
		"a b  c [1m . (do this)", "control characters become spaces");
	same_text(format(REASON_MAX, 0, NULL, "caf\xc3\xa9"), "caf\xc3\xa9", "other bytes stay");
	for (int c = 1; c < 256; c++)
		if (strpbrk(format(REASON_MAX, 0, NULL, "a%cb", c), "\n\r\x1b\x7f") ||
			strlen(line) != 3)
			ok(false, "byte %d stays on the line", c);
}

static void cut(void)
{
	char big[2000];

	memset(big, 'w', sizeof(big) - 1);
	big[sizeof(big) - 1] = '\0';
	for (size_t size = 1; size <= 64; size++) {
		format(size, EPERM, "hint", "%s", "cannot");
		if (strlen(line) >= size ||
			strncmp(line, "cannot: Operation not permitted (hint)", strlen(line)) != 0)
			ok(false, "cut to %zu bytes: '%s'", size, line);
		if (size < 64 && line[size] != '#')
			ok(false, "a byte after %zu was written", size);
	}
	same((long long)strlen(format(REASON_MAX, EPERM, "hint", "%s", big)), REASON_MAX - 1,
		"a long what is cut");
	same((long long)strlen(format(REASON_MAX, EPERM, big, "x")), REASON_MAX - 1,
		"a long hint is cut");
	big[REASON_MAX - 3] = '\0';
	format(REASON_MAX, EPERM, "hint", "%s", big);
	ok(strcmp(line + REASON_MAX - 3, ": ") == 0, "why is cut in its middle");
	same_text(format(1, EPERM, "hint", "x"), "", "no room, no text");
}

/* What a cluster keeps of a line, whose names are as long as people make them. */
static void fits(void)
{
	static const struct {
		const char *line, *kept;
	} rows[] = {
		{ "cannot start balancer '/etc/haproxy/haproxy.cfg': parsing "
		  "[/etc/haproxy/haproxy.cfg:35] : 'bind :443' in section 'frontend' : unable to stat "
		  "SSL certificate from file '/srv/certificates/site.pem' : No such file or directory.",
			"parsing [.../haproxy.cfg:35] : unable to stat SSL certificate from file "
			"'.../site.pem' : No such file or directory." },
		{ "cannot start guest 'web': it is not defined (define it with virsh define)",
			"cannot start guest 'web': it is not defined (define it with virsh define)" },
		{ "cannot start balancer '/etc/haproxy/sites/of/the/north/haproxy.cfg': "
		  "[/etc/haproxy/sites/of/the/north/haproxy.cfg:8] : 'server shop/app1' : could not "
		  "resolve address 'app1.internal.example'. (check DNS or /etc/hosts)",
			"[.../haproxy.cfg:8] : 'server shop/app1' : could not resolve address "
			"'app1.internal.example'. (check DNS or /etc/hosts)" },
		{ "mirror 'vmail' is in a split brain since 2026-12-21 12:00:00, 4096 KiB here are "
		  "not on the peer (drbdadm connect --discard-my-data vmail gives up the data here; "
		  "before that: drbdadm secondary vmail)",
			"is in a split brain since 2026-12-21 12:00:00 (drbdadm connect "
			"--discard-my-data vmail gives up the data here)" },
		{ "must not promote DRBD resource 'the-mirror-of-the-mail-server-of-the-north': neither the "
		  "disk here nor the disk of a connected peer is UpToDate (here Outdated; 'b' not "
		  "connected)",
			"neither the disk here nor the disk of a connected peer is UpToDate (here "
			"Outdated; 'b' not connected)" },
		{ "cannot put a clone's '2001:db8:1234:5678:9abc:def0:1234:5678' on 'enp129s0f0np0': "
		  "every node would answer for it (give the clone globally-unique=true; or another)",
			"every node would answer for it (give the clone globally-unique=true)" },
		{ "guest 'web' is degraded, and a message of somebody else goes on and on about "
		  "what it has seen, with no end in sight, and so has to be cut off after a word "
		  "(look at it)",
			"is degraded, and a message of somebody else goes on and on about what it "
			"has seen, with no end in sight (look at it)" },
	};
	char kept[REASON_MAX], big[REASON_MAX];

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		snprintf(kept, sizeof(kept), "%s", rows[i].line);
		reason_fit(kept, 127);
		same_text(kept, rows[i].kept, "a line");
	}
	for (size_t length = 1; length < sizeof(big); length++) {
		for (size_t j = 0; j < length; j++)
			big[j] = "a word/ \xc3\xb6 ("[(j * length) % 12];
		big[length] = '\0';
		reason_fit(big, 127);
		if (strlen(big) > 127)
			ok(false, "%zu bytes of %zu stay", strlen(big), length);
	}
	memset(big, 'x', sizeof(big) - 1);
	big[sizeof(big) - 1] = '\0';
	reason_fit(big, 127);
	same_text(big, "xxxxxxx...xxxxxxx", "one long name");
	strcpy(big, "");
	reason_fit(big, 127);
	same_text(big, "", "nothing");
}

int main(void)
{
	parts();
	fits();
	one_line();
	cut();
	return done();
}
