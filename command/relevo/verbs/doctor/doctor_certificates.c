// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_certificates: with a TLS socket, libvirtd does not start outside their validity. */
#include "verbs/doctor/doctor_certificates.h"

#include "balancing/certificate_dates.h"
#include "balancing/served.h"
#include "cli/common.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

#define DAY        (24L * 3600)
#define EARLY_DAYS 180
#define LATE_DAYS  14

/* Adds the first certificate of a file, if that can be read. Returns NULL, or an obstacle. */
static const char *gather_certificate(struct doctor_facts *facts,
	struct doctor_certificate certificate, const struct deadline *deadline)
{
	const char *owner = certificate.service ? certificate.service : "libvirt";
	int r;

	if (access(certificate.file, R_OK) < 0) {
		certificate.is_missing = certificate.service && errno == ENOENT;
		if (certificate.is_missing)
			arena_append(facts->certificate, facts->certificates, certificate);
		return NULL;
	}
	r = certificate_read_dates(certificate.file, deadline, &certificate.dates);
	if (r == -ETIMEDOUT)
		return arena_printf("%s's certificates: openssl timed out", owner);
	if (r < 0)
		return arena_printf(
			"%s's certificates: cannot run openssl: %s (install the package openssl)",
			owner, strerror(-r));
	arena_append(facts->certificate, facts->certificates, certificate);
	return NULL;
}

const char *doctor_gather_certificates(struct doctor_facts *facts, const struct deadline *deadline)
{
	static const char *const files[] = { "/etc/pki/CA/cacert.pem",
		"/etc/pki/libvirt/servercert.pem", "/etc/pki/libvirt/clientcert.pem" };
	const char *obstacle = NULL;

	for (size_t i = 0; i < ARRAY_SIZE(files) && !obstacle; i++)
		obstacle = gather_certificate(
			facts, (struct doctor_certificate){ .file = files[i] }, deadline);
	return obstacle;
}

const char *doctor_gather_service_certificates(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline)
{
	const char *obstacle = NULL;

	served_each (service, cib) {
		struct doctor_certificate certificate = {
			.file = arena_printf(SERVED_CERTIFICATE, service.name),
			.service = service.name,
		};

		if (!*served_setting(&service, "tls") || !served_has_host(&service, facts->node))
			continue;
		for (int i = 1; !obstacle && (i == 1 || access(certificate.file, F_OK) == 0); i++) {
			obstacle = gather_certificate(facts, certificate, deadline);
			certificate.file =
				arena_printf(SERVED_CERTIFICATES "/%02d.pem", service.name, i);
		}
	}
	return obstacle;
}

/* relevo join renews libvirt's in the last year. Other tools renew certificates much later. */
static bool expires_soon(const struct doctor_certificate *certificate, time_t now)
{
	time_t left = certificate->dates.ends - now;
	bool is_last_quarter = left < (certificate->dates.ends - certificate->dates.begins) / 4;

	if (certificate->service)
		return now > certificate_renewal_time(&certificate->dates);
	return left < LATE_DAYS * DAY || (left < EARLY_DAYS * DAY && is_last_quarter);
}

static void advise_renewal(struct doctor *doctor, const struct doctor_certificate *certificate)
{
	if (certificate->service) {
		doctor_advise(doctor, "renew it, and run relevo change %s certificate=FILE",
			certificate->service);
		return;
	}
	doctor_advise(doctor,
		"if you use your own CA, issue a new certificate with it; otherwise run this on a host that has the CA's key");
	doctor_suggest_join(doctor);
}

static void check_certificate(struct doctor *doctor, const struct doctor_certificate *certificate)
{
	const struct doctor_facts *facts = doctor->facts;

	if (certificate->is_missing) {
		doctor_find(doctor, "certificate '%s' is missing on '%s'", certificate->file,
			facts->node);
		doctor_advise(doctor, "this copies it from another host");
		doctor_command(doctor, "relevo", "serve", certificate->service, NULL);
	} else if (!certificate->dates.ends) {
		doctor_find(doctor, "'%s' on '%s' is not a certificate", certificate->file,
			facts->node);
		doctor_advise(doctor, "copy it from another host");
	} else if (certificate->dates.begins > facts->now) {
		doctor_find(doctor, "certificate '%s' on '%s' is not valid before %s",
			certificate->file, facts->node,
			certificate_format_day(certificate->dates.begins));
		doctor_advise(doctor, "set this host's clock");
	} else if (expires_soon(certificate, facts->now)) {
		doctor_find(doctor, "certificate '%s' on '%s' %s on %s", certificate->file,
			facts->node, certificate->dates.ends < facts->now ? "expired" : "expires",
			certificate_format_day(certificate->dates.ends));
		advise_renewal(doctor, certificate);
	}
}

void check_certificates(struct doctor *doctor)
{
	for (doctor_each(certificate, doctor->facts, certificate, certificates))
		if (!certificate->service)
			check_certificate(doctor, certificate);
}

void check_service_certificates(struct doctor *doctor)
{
	for (doctor_each(certificate, doctor->facts, certificate, certificates))
		if (certificate->service)
			check_certificate(doctor, certificate);
}
