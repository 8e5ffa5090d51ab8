// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_certificates: with a TLS socket, libvirtd does not start outside their validity. */
#include "verbs/doctor/doctor_certificates.h"

#include <errno.h>
#include <stdbool.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "cli/arena.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

#define DAY        (24L * 3600)
#define EARLY_DAYS 180
#define LATE_DAYS  14

/* Reads a line such as "notAfter=Dec 27 04:00:00 2036 GMT". */
static bool read_date(const char *output, const char *key, time_t *ret)
{
	const char *line = strstr(output, key);
	struct tm date = { 0 };

	if (!line || !strptime(line + strlen(key), "%b %d %H:%M:%S %Y", &date))
		return false;
	*ret = timegm(&date);
	return true;
}

const char *doctor_gather_certificates(struct doctor_facts *facts, const struct deadline *deadline)
{
	static const char *const files[] = { "/etc/pki/CA/cacert.pem",
		"/etc/pki/libvirt/servercert.pem", "/etc/pki/libvirt/clientcert.pem" };

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		const char *const argv[] = { "openssl", "x509", "-noout", "-dates", "-in", files[i],
			NULL };
		struct doctor_certificate certificate = { .file = files[i] };
		struct child child = { .argv = argv };
		int r;

		if (access(files[i], R_OK) < 0)
			continue;
		r = child_run(&child, deadline);
		if (r == -ETIMEDOUT)
			return "libvirt's certificates: openssl timed out";
		if (r < 0)
			return arena_printf(
				"libvirt's certificates: cannot run openssl: %s (install the package openssl)",
				strerror(-r));
		if (!read_date(child.output, "notBefore=", &certificate.begins) ||
			!read_date(child.output, "notAfter=", &certificate.ends))
			certificate.ends = 0;
		facts->certificate =
			doctor_add(facts->certificate, &facts->certificates, sizeof(certificate));
		facts->certificate[facts->certificates - 1] = certificate;
	}
	return NULL;
}

static const char *format_day(time_t when)
{
	struct tm date;
	char text[32] = "";

	if (gmtime_r(&when, &date) && strftime(text, sizeof(text), "%F", &date))
		return arena_printf("%s", text);
	return "an unknown day";
}

/* relevo join renews in the last year. Other tools renew short-lived certificates much later. */
static bool expires_soon(const struct doctor_certificate *certificate, time_t now)
{
	time_t left = certificate->ends - now;

	return left < LATE_DAYS * DAY ||
	       (left < EARLY_DAYS * DAY && left < (certificate->ends - certificate->begins) / 4);
}

void check_certificates(struct doctor *doctor)
{
	const struct doctor_facts *facts = doctor->facts;

	for (int i = 0; facts && i < facts->certificates; i++) {
		const struct doctor_certificate *certificate = &facts->certificate[i];

		if (!certificate->ends) {
			doctor_find(doctor, "'%s' on '%s' is not a certificate", certificate->file,
				facts->node);
			doctor_advise(doctor, "copy it from another host");
		} else if (certificate->begins > facts->now) {
			doctor_find(doctor, "certificate '%s' on '%s' is not valid before %s",
				certificate->file, facts->node, format_day(certificate->begins));
			doctor_advise(doctor, "set this host's clock");
		} else if (expires_soon(certificate, facts->now)) {
			doctor_find(doctor, "certificate '%s' on '%s' %s on %s", certificate->file,
				facts->node, certificate->ends < facts->now ? "expired" : "expires",
				format_day(certificate->ends));
			doctor_advise(doctor,
				"if you use your own CA, issue a new certificate with it; otherwise run this on a host that has the CA's key");
			doctor_suggest_join(doctor);
		}
	}
}
