// SPDX-License-Identifier: GPL-2.0-or-later
/* service_certificates: a renewal runs unattended, so a warning would not save the site. */
#include "balancing/service_certificates.h"

#include "cli/common.h"

#define CERTIFICATES_MAX 32
#define NAMES_SHOWN      8
#define DELIBERATE       "if you mean it, also write certificate=-%s"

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
	if (has_sign && *value == '-' && value[1 + strspn(value + 1, ", \t\n")]) {
		const struct words *names = words_split_list(value + 1);

		for (int i = 0; i < names->count; i++)
			words_add(&changes->removed, names->word[i]);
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

static bool is_self_signed(const struct certificate *certificate)
{
	return strcmp(certificate->subject, certificate->issuer) == 0;
}

static int count_names(const struct certificate *certificate, const struct words *names)
{
	int count = 0;

	for (int i = 0; i < certificate->names.count; i++)
		count += words_contain(names, certificate->names.word[i]);
	return count;
}

static enum exit_code check_known(const char *name, const struct certificates *list, bool is_adding)
{
	for (int i = 0; i < list->count; i++)
		if (words_contain(&list->each[i].names, name) ||
			(is_adding && certificate_covers(&list->each[i], name)))
			return EXIT_OK;
	return cli_error(0, "certificate=- removes all", "no certificate has the name '%s'", name);
}

/* For how many names HAProxy would use only one of the two. It offers RSA and ECDSA together. */
static int count_rival_names(const struct certificate *one, const struct certificate *other)
{
	return strcmp(one->algorithm, other->algorithm) ? 0 : count_names(one, &other->names);
}

static bool supersedes(const struct certificate *new, const struct certificate *old)
{
	return old->names.count && count_rival_names(old, new) == old->names.count;
}

/* The names of `old` that `new` would serve, except those that the user gives up. */
static struct words list_inherited(
	const struct certificate *old, const struct certificate *new, const struct words *removed)
{
	struct words names = { 0 };

	for (int i = 0; i < old->names.count; i++)
		if (certificate_covers(new, old->names.word[i]) &&
			!words_contain(removed, old->names.word[i]))
			words_add(&names, old->names.word[i]);
	return names;
}

/* 0 if `new` cannot take the place of `old`. Each rank outweighs all below it. */
static int rate_likeness(const struct certificate *old, const struct certificate *new,
	const struct words *removed, bool is_added)
{
	int same = count_names(old, &new->names);
	bool is_removed = count_names(old, removed);

	if (supersedes(new, old))
		return (3 << 16) + same;
	if (is_added && !is_removed)
		return 0;
	if (same)
		return (count_rival_names(old, new) ? 2 << 16 : 1 << 16) + same;
	if (list_inherited(old, new, removed).count)
		return 2 + (strcmp(old->algorithm, new->algorithm) == 0);
	return is_removed;
}

/*
 * Puts each certificate in the place of the most similar one of `old`, or else at the end. A single
 * renewal is not put at the end.
 */
static enum exit_code install(const struct certificate_changes *changes, bool is_added,
	const struct certificates *old, struct certificates *list)
{
	const struct certificates *given = is_added ? &changes->added : &changes->renewed;
	bool must_renew = !is_added && given->count == 1 && !changes->removed.count;

	for (int k = 0; k < given->count; k++) {
		const struct certificate *new = &given->each[k];
		int place = must_renew && old->count == 1 ? 0 : -1, best = 0;

		for (int i = 0; i < old->count; i++) {
			int likeness =
				rate_likeness(&old->each[i], new, &changes->removed, is_added);

			if (list->each[i].text == old->each[i].text && likeness > best) {
				best = likeness;
				place = i;
			}
		}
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

static bool is_old(int place, const struct certificates *old, const struct certificates *list)
{
	return place < old->count && list->each[place].text == old->each[place].text;
}

/*
 * Leaves out the old certificates that are removed or superseded. HAProxy serves a name by the
 * first certificate that has it, so an old one must not hide a further name of a new one.
 */
static enum exit_code select_served(const struct words *removed, const struct certificates *old,
	const struct certificates *list, struct certificates *ret)
{
	for (int i = 0; i < list->count; i++) {
		const struct certificate *one = &list->each[i];
		bool stays = is_old(i, old, list), goes = stays && count_names(one, removed);

		for (int j = 0; j < list->count && stays; j++)
			goes |= !is_old(j, old, list) && supersedes(&list->each[j], one);
		for (int j = i + 1; j < list->count && !goes; j++) {
			const struct certificate *new = &list->each[j];
			int before = j < old->count ? count_rival_names(&old->each[j], one) : 0;

			if (!is_old(j, old, list) && strcmp(one->text, new->text) != 0 &&
				(stays ? count_rival_names(new, one) > before
				       : supersedes(one, new)))
				return cli_error(0, "renew that one too, or leave one of them out",
					"the certificate for %s would hide names of the new one for %s",
					words_summarize(&one->names, NAMES_SHOWN),
					words_summarize(&new->names, NAMES_SHOWN));
		}
		if (!goes)
			arena_append(ret->each, ret->count, *one);
	}
	return EXIT_OK;
}

static bool has_certificate(const struct certificates *list, const struct certificate *wanted)
{
	for (int i = 0; i < list->count; i++)
		if (strcmp(list->each[i].text, wanted->text) == 0)
			return true;
	return false;
}

/* What a client of that algorithm gets for a name, or NULL. An exact name beats a wildcard. */
static const struct certificate *find_served(
	const struct certificates *list, const char *name, const char *algorithm)
{
	const struct certificate *served = NULL;
	int best = 0;

	for (const struct certificate *one = list->each; one && one < list->each + list->count;
		one++) {
		int rank = 1 + words_contain(&one->names, name) +
			   2 * (strcmp(one->algorithm, algorithm) == 0);

		if (rank > best && certificate_covers(one, name)) {
			served = one;
			best = rank;
		}
	}
	return served;
}

/* The names whose clients got `one` of the old list, and now get `new` of the new list. */
static struct words list_taken_over(const struct certificate *one, const struct certificates *old,
	const struct certificate *new, const struct certificates *list, const struct words *removed)
{
	struct words names = { 0 };

	for (int i = 0; i < one->names.count + new->names.count; i++) {
		const char *name = i < one->names.count ? one->names.word[i]
							: new->names.word[i - one->names.count];

		if (!words_contain(removed, name) &&
			find_served(old, name, new->algorithm) == one &&
			find_served(list, name, new->algorithm) == new)
			words_add_once(&names, name);
	}
	return names;
}

/* A private CA is known only by the issuer at which the previous chain ended. */
static enum exit_code check_chain(
	const struct certificate *old, const struct certificate *new, const struct words *names)
{
	const char *anchor = certificate_find_anchor(old), *end = certificate_find_anchor(new);
	const char *why = arena_printf("ends at '%s', and no longer leads to '%s'", end, anchor);

	if (!names->count || certificate_is_trusted(new))
		return EXIT_OK;
	if (!certificate_is_intact(new))
		why = "has a certificate that is expired, or did not sign the one below it";
	else if (is_self_signed(old) ||
		 (!certificate_is_trusted(old) && words_contain(&new->issuers, anchor)))
		return EXIT_OK;
	return cli_error(0,
		arena_printf(
			"give fullchain.pem from the same CA; " DELIBERATE, words_join(names, ",")),
		"clients would refuse the certificate for '%s': its chain %s", first_name(new),
		why);
}

/* Judges by what the clients of `one` get afterwards, however the new list has come about. */
static enum exit_code check_successors(struct service *service, const struct certificate *one,
	const struct certificates *old, const struct certificates *list)
{
	const struct words *removed = &service->certificate_changes.removed;
	bool stays = has_certificate(list, one);

	for (const struct certificate *new = list->each; new &&new < list->each + list->count;
		new ++) {
		const struct words names = list_taken_over(one, old, new, list, removed);

		if (has_certificate(old, new))
			continue;
		if (check_chain(one, new, &names) != EXIT_OK)
			return EXIT_REFUSED;
		if (stays && one->names.count && !count_names(one, &new->names) &&
			list_inherited(one, new, removed).count == one->names.count)
			service_note(service,
				"%s keeps its own certificate, although the new one covers it (certificate=-%s removes that)",
				first_name(one), words_join(&one->names, ","));
	}
	return EXIT_OK;
}

/* A self-signed certificate is often a placeholder. Without openssl, no names are known. */
static enum exit_code check_names(
	struct service *service, const struct certificate *old, const struct certificates *list)
{
	struct words lost = { 0 };

	for (int i = 0; i < old->names.count; i++) {
		bool is_kept =
			words_contain(&service->certificate_changes.removed, old->names.word[i]);

		for (int j = 0; j < list->count; j++)
			is_kept |= certificate_covers(&list->each[j], old->names.word[i]);
		if (!is_kept)
			words_add(&lost, old->names.word[i]);
	}
	if (lost.count && !is_self_signed(old))
		return cli_error(0,
			arena_printf("certificate=+FILES adds a certificate; " DELIBERATE,
				words_join(&lost, ",")),
			"'%s' would have no certificate for %s", service->name,
			words_summarize(&lost, NAMES_SHOWN));
	if (lost.count)
		service_note(service, "warning: it no longer has a certificate for %s",
			words_summarize(&lost, NAMES_SHOWN));
	return EXIT_OK;
}

static void describe_certificate(
	struct service *service, const struct certificate *one, const struct certificates *old)
{
	bool is_known = is_self_signed(one);

	if (!one->dates.ends) {
		service_note(service,
			"warning: openssl does not read the certificate, so its names, chain and expiry are not checked");
		return;
	}
	service_note(service, "its new certificate is for %s, is issued by '%s', and expires on %s",
		words_summarize(&one->names, NAMES_SHOWN), one->issuer,
		certificate_format_day(one->dates.ends));
	for (int i = 0; i < old->count; i++)
		is_known |= words_contain(&one->issuers, certificate_find_anchor(&old->each[i]));
	if (!(is_known && certificate_is_intact(one)) && !certificate_is_trusted(one))
		service_note(service,
			"warning: its chain ends at '%s', and this host does not accept it (for a public CA, give fullchain.pem)",
			certificate_find_anchor(one));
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
	struct certificates old = { 0 }, placed = { 0 }, list = { 0 };
	enum exit_code code = EXIT_OK;

	if (!changes->renewed.count && !changes->added.count && !changes->removed.count)
		return EXIT_OK;
	for (int i = 0; i < texts.count; i++)
		arena_append(old.each, old.count, certificate_parse(texts.word[i]));
	for (int i = 0; i < changes->removed.count && !(is_repeated && keeps); i++)
		if (check_known(changes->removed.word[i], &old, changes->added.count > 0) !=
			EXIT_OK)
			return EXIT_REFUSED;
	for (int i = 0; i < old.count; i++)
		arena_append(placed.each, placed.count, old.each[i]);
	if (install(changes, false, &old, &placed) != EXIT_OK ||
		install(changes, true, &old, &placed) != EXIT_OK ||
		select_served(&changes->removed, &old, &placed, &list) != EXIT_OK)
		return EXIT_REFUSED;
	for (int i = 0; i < old.count && code == EXIT_OK; i++) {
		code = check_names(service, &old.each[i], &list);
		if (code == EXIT_OK)
			code = check_successors(service, &old.each[i], &old, &list);
	}
	if (code == EXIT_OK && (!list.count || list.count > CERTIFICATES_MAX))
		code = cli_error(0,
			arena_printf(
				"it needs 1 to %d, and certificate=- ends TLS", CERTIFICATES_MAX),
			"'%s' would have %d certificates", service->name, list.count);
	if (code == EXIT_OK)
		conclude(service, &list, &old, present);
	return code;
}
