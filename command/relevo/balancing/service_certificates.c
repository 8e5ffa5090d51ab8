// SPDX-License-Identifier: GPL-2.0-or-later
/* service_certificates: a renewal runs unattended, so a warning would not save the site. */
#include "balancing/service_certificates.h"

#include "cli/common.h"

#define CERTIFICATES_MAX 32
#define NAMES_SHOWN      8
#define DELIBERATE       "if you mean it, write certificate=-%s before the new certificate"

#define add_note(service, ...) words_add(&(service)->notes, arena_printf(__VA_ARGS__))

enum exit_code service_set_certificate(struct service *service, const char *value)
{
	struct certificate_changes *changes = &service->certificate_changes;
	bool has_sign = strchr("+-", *value) &&
			access(arena_printf("%.*s", (int)strcspn(value, ","), value), F_OK) < 0;

	if (strcmp(value, "-") == 0) {
		*changes = (struct certificate_changes){ .removes_all = true };
		service->settings.value[SERVICE_TLS] = NULL;
		return EXIT_OK;
	}
	service->settings.value[SERVICE_TLS] = "yes";
	if (has_sign && *value == '-') {
		words_add(&changes->removed, value + 1);
		return EXIT_OK;
	}
	return certificates_read_files(
		value + has_sign, has_sign ? &changes->added : &changes->renewed);
}

struct words service_split_certificates(const char *text)
{
	struct words texts = { 0 };

	while (text && (text = strchr(text, '\n'))) {
		const char *end = strstr(text, "\n" SERVICE_CERTIFICATE_MARK);

		words_add_once(
			&texts, arena_printf("%.*s", end ? (int)(end - text) : INT_MAX, text + 1));
		text = end ? end + 1 : NULL;
	}
	return texts;
}

static const char *first_name(const struct certificate *certificate)
{
	return certificate->names.count ? certificate->names.word[0] : "";
}

/* The CA at which the chain ends. */
static const char *find_anchor(const struct certificate *certificate)
{
	return certificate->issuers.word[certificate->issuers.count - 1];
}

static bool is_self_signed(const struct certificate *certificate)
{
	return strcmp(certificate->subject, certificate->issuer) == 0;
}

static enum exit_code remove_named(const char *name, struct certificates *list, bool is_repeated)
{
	int kept = 0, count = list->count;

	for (int i = 0; i < count; i++)
		if (!words_contain(&list->each[i].names, name))
			list->each[kept++] = list->each[i];
	list->count = kept;
	if (kept == count && !is_repeated)
		return cli_error(
			0, "certificate=- removes all", "no certificate has the name '%s'", name);
	return EXIT_OK;
}

/* 0 without a common name. An RSA and an ECDSA certificate may have the same names. */
static int rate_likeness(
	const struct certificate *old, const struct certificate *new, bool is_added)
{
	bool has_same_algorithm = strlen(old->public_key) == strlen(new->public_key);
	int same = 0, covered = 0;

	for (int i = 0; i < old->names.count; i++) {
		same += words_contain(&new->names, old->names.word[i]);
		covered += certificate_covers(new, old->names.word[i]);
	}
	if (has_same_algorithm && same == old->names.count && same == new->names.count)
		return INT_MAX;
	return is_added || !covered ? 0 : 2 * (same + covered) + has_same_algorithm;
}

/* A private CA is known only by the issuer at which the previous chain ended. */
static enum exit_code check_chain(const struct certificate *old, const struct certificate *new)
{
	const char *anchor = find_anchor(old);

	if (!*new->issuer || certificate_is_trusted(new) ||
		(!certificate_is_trusted(old) &&
			(is_self_signed(old) || words_contain(&new->issuers, anchor))))
		return EXIT_OK;
	return cli_error(0,
		arena_printf("give fullchain.pem from the same CA; " DELIBERATE, first_name(old)),
		"clients would refuse the certificate for '%s': its chain ends at '%s', and no longer leads to '%s'",
		first_name(new), find_anchor(new), anchor);
}

/*
 * Puts each certificate in the place of the most similar one of `old`, or else at the end. One that
 * `must_renew` is not put at the end.
 */
static enum exit_code install(const struct certificates *given, bool is_added, bool must_renew,
	const struct certificates *old, struct certificates *list)
{
	for (const struct certificate *new = given->each; new &&new < given->each + given->count;
		new ++) {
		int place = must_renew && old->count == 1 ? 0 : -1, best = 0;

		for (int i = 0; i < old->count; i++) {
			int likeness = rate_likeness(&old->each[i], new, is_added);

			if (list->each[i].text == old->each[i].text && likeness > best) {
				best = likeness;
				place = i;
			}
		}
		if (best && check_chain(&old->each[place], new) != EXIT_OK)
			return EXIT_REFUSED;
		if (place < 0 && must_renew && old->count)
			return cli_error(0, "certificate=+FILES adds it",
				"the certificate for '%s' renews none of the service's",
				first_name(new));
		if (place < 0)
			arena_append(list->each, list->count, *new);
		else
			list->each[place] = *new;
	}
	return EXIT_OK;
}

/* A self-signed certificate is often a placeholder. Without openssl, no names are known. */
static enum exit_code check_names(
	struct service *service, const struct certificate *old, const struct certificates *list)
{
	struct words lost = { 0 };

	for (int i = 0; i < old->names.count; i++) {
		bool is_kept = false;

		for (int j = 0; j < list->count; j++)
			is_kept |= certificate_covers(&list->each[j], old->names.word[i]);
		if (!is_kept)
			words_add(&lost, old->names.word[i]);
	}
	if (lost.count && !is_self_signed(old))
		return cli_error(0,
			arena_printf(
				"certificate=+FILES adds a certificate; " DELIBERATE, lost.word[0]),
			"'%s' would have no certificate for %s", service->name,
			words_summarize(&lost, NAMES_SHOWN));
	if (lost.count)
		add_note(service, "warning: it no longer has a certificate for %s",
			words_summarize(&lost, NAMES_SHOWN));
	return EXIT_OK;
}

static void describe_certificate(
	struct service *service, const struct certificate *one, const struct certificates *old)
{
	bool is_known = is_self_signed(one);

	if (!one->dates.ends) {
		add_note(service,
			"warning: openssl does not read the certificate, so its names, chain and expiry are not checked");
		return;
	}
	add_note(service, "its new certificate is for %s, is issued by '%s', and expires on %s",
		words_summarize(&one->names, NAMES_SHOWN), one->issuer,
		certificate_format_day(one->dates.ends));
	for (int i = 0; i < old->count; i++)
		is_known |= words_contain(&one->issuers, find_anchor(&old->each[i]));
	if (!is_known && !certificate_is_trusted(one))
		add_note(service,
			"warning: its chain ends at '%s', which this host does not trust (for a public CA, give fullchain.pem)",
			find_anchor(one));
}

static void conclude(struct service *service, const struct certificates *list,
	const struct certificates *old, const char *present)
{
	service->certificate = "";
	for (int i = 0; i < list->count; i++) {
		const struct certificate *one = &list->each[i], *first = service->first_to_renew;

		service->certificate = arena_printf("%s" SERVICE_CERTIFICATE_MARK "%s\n%s",
			service->certificate, service->name, one->text);
		if (!present || !strstr(present, one->text))
			describe_certificate(service, one, old);
		if (one->dates.ends && (!first || certificate_renewal_time(&one->dates) <
							  certificate_renewal_time(&first->dates)))
			service->first_to_renew = one;
	}
}

enum exit_code service_change_certificates(struct service *service, const char *present)
{
	const struct certificate_changes *changes = &service->certificate_changes;
	bool keeps = !changes->removes_all && *served_setting(&service->present, "tls");
	const struct words texts = service_split_certificates(keeps ? present : NULL);
	bool is_repeated = !service_is_settled(&service->present) ||
			   service_is_interrupted(service->cluster->document, service->name);
	struct certificates old = { 0 }, list = { 0 };
	enum exit_code code = EXIT_OK;

	if (!changes->renewed.count && !changes->added.count && !changes->removed.count)
		return EXIT_OK;
	for (int i = 0; i < texts.count; i++)
		arena_append(old.each, old.count, certificate_parse(texts.word[i]));
	for (int i = 0; i < changes->removed.count && code == EXIT_OK; i++)
		code = remove_named(changes->removed.word[i], &old, is_repeated && keeps);
	for (int i = 0; i < old.count; i++)
		arena_append(list.each, list.count, old.each[i]);
	if (code == EXIT_OK)
		code = install(&changes->renewed, false,
			changes->renewed.count == 1 && !changes->removed.count, &old, &list);
	if (code == EXIT_OK)
		code = install(&changes->added, true, false, &old, &list);
	for (int i = 0; i < old.count && code == EXIT_OK; i++)
		code = check_names(service, &old.each[i], &list);
	if (code == EXIT_OK && (!list.count || list.count > CERTIFICATES_MAX))
		code = cli_error(0,
			arena_printf(
				"it needs 1 to %d, and certificate=- ends TLS", CERTIFICATES_MAX),
			"'%s' would have %d certificates", service->name, list.count);
	if (code == EXIT_OK)
		conclude(service, &list, &old, present);
	return code;
}
