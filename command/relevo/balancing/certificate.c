// SPDX-License-Identifier: GPL-2.0-or-later
/* certificate: HAProxy needs only OpenSSL's library, so the program openssl may be missing. */
#include "balancing/certificate.h"

#include "base/child.h"
#include "base/file.h"
#include "base/value.h"
#include "cli/common.h"

#include <sys/mman.h>

#define CERTIFICATE_MAX (256 << 10) /* bytes */
#define OPENSSL_MS      60000
#define CLOCK_SLACK     3600 /* s; a certificate may have just been issued */

/* The blocks of a PEM text. */
struct pem {
	struct certificates certificates;
	struct words keys, others, used;
};

/* The output, or "" after a failure. */
static const char *run_openssl(const char *arguments, const char *input)
{
	struct words *argv = words_split(arena_printf("openssl %s", arguments));
	struct deadline deadline = deadline_in(OPENSSL_MS);
	struct child child = { .input = input };
	char *output;
	size_t size;

	words_add(argv, NULL);
	child.argv = argv->word;
	if (child_capture(&child, &deadline, CERTIFICATE_MAX, &output, &size) < 0)
		return "";
	arena_own(output);
	return child.status == 0 ? output : "";
}

/* The text after `key`, up to one of the characters `ends`; or "". */
static const char *find_field(const char *text, const char *key, const char *ends)
{
	const char *at = strstr(text, key);

	at = at ? at + strlen(key) : "";
	return arena_printf("%.*s", (int)strcspn(at, ends), at);
}

static struct certificate read_block(const char *text)
{
	const char *output = run_openssl(
		"x509 -noout -dates -subject -issuer -nameopt RFC2253 -pubkey -text", text);
	const struct words *names = words_split_list(
		find_field(find_field(output, "Subject Alternative Name:", ""), "\n", "\n"));
	struct certificate one = {
		.text = text,
		.subject = find_field(output, "\nsubject=", "\n"),
		.issuer = find_field(output, "\nissuer=", "\n"),
		.public_key = find_field(output, "BEGIN PUBLIC KEY-----", "-"),
		.algorithm = find_field(output, "Public Key Algorithm: ", "\n"),
		.dates = certificate_parse_dates(output),
	};

	for (int i = 0; i < names->count; i++)
		if (strncmp(names->word[i], "DNS:", 4) == 0 || strstr(names->word[i], "Address:"))
			words_add_once(&one.names, strchr(names->word[i], ':') + 1);
	if (!one.names.count && strstr(one.subject, "CN="))
		words_add(&one.names, find_field(one.subject, "CN=", ","));
	return one;
}

static struct pem split_pem(const char *text)
{
	struct pem pem = { 0 };
	const char *end;

	for (; (text = strstr(text, "-----BEGIN ")) && (end = strstr(text, "-----END "));
		text = end) {
		const char *kind = find_field(text, "BEGIN ", "-"), *block;

		end += strlen("-----END ");
		end += strcspn(end, "-");
		end += strnlen(end, strlen("-----"));
		block = arena_printf("%.*s\n", (int)(end - text), text);
		if (strcmp(kind, "CERTIFICATE") == 0)
			arena_append(
				pem.certificates.each, pem.certificates.count, read_block(block));
		else
			words_add_once(
				strstr(kind, "PRIVATE KEY") ? &pem.keys : &pem.others, block);
	}
	return pem;
}

/* Gives a certificate the chain of all that have issued it, directly or not. */
static struct certificate add_chain(struct pem *pem, struct certificate one)
{
	words_add(&one.chain, one.text);
	words_add(&one.issuers, one.issuer);
	for (int link = 0; link < one.issuers.count && strcmp(one.subject, one.issuer) != 0; link++)
		for (int i = 0; i < pem->certificates.count; i++) {
			const struct certificate *ca = &pem->certificates.each[i];

			if (strcmp(ca->subject, one.issuers.word[link]) != 0 ||
				words_contain(&one.chain, ca->text))
				continue;
			words_add(&one.chain, ca->text);
			words_add(&one.issuers, ca->issuer);
		}
	for (int i = 0; i < one.chain.count; i++)
		words_add(&pem->used, one.chain.word[i]);
	return one;
}

struct certificate certificate_parse(const char *text)
{
	struct pem pem = split_pem(text);
	struct certificate one = add_chain(
		&pem, pem.certificates.count ? pem.certificates.each[0] : read_block(text));

	one.text = text;
	return one;
}

/* Appends a file without its byte-order mark and carriage returns. */
static enum exit_code append_pem(const char **pem, const char *path)
{
	size_t size, length = 0;
	auto_free char *text = file_text(path, CERTIFICATE_MAX, &size);

	if (!text)
		return cli_error(errno, NULL, "cannot read the certificate '%s'", path);
	for (size_t i = value_byte_order_mark(text, size); i < size; i++) {
		if ((unsigned char)text[i] < '\t')
			return cli_error(0,
				"save it as ASCII text; openssl pkcs12 -nodes converts PFX, and openssl x509 DER",
				"'%s' is not a PEM file", path);
		if (text[i] != '\r')
			text[length++] = text[i];
	}
	*pem = arena_printf("%s%.*s%s", *pem, (int)length, text,
		length && text[length - 1] != '\n' ? "\n" : "");
	return EXIT_OK;
}

/* HAProxy ignores the dates. */
static enum exit_code check_dates(const struct certificate_dates *dates, const char *paths)
{
	if (dates->ends && dates->ends <= time(NULL))
		return cli_error(0, "give the renewed file, or set this host's clock",
			"the certificate in '%s' expired on %s", paths,
			certificate_format_day(dates->ends));
	if (dates->begins > time(NULL) + CLOCK_SLACK)
		return cli_error(0, "wait, or set this host's clock",
			"the certificate in '%s' is not valid before %s", paths,
			certificate_format_day(dates->begins));
	return EXIT_OK;
}

/* A single key also gets the certificates that are neither its own nor in the chain. */
static enum exit_code add_leaf(struct pem *pem, const struct certificate *leaf, const char *key,
	const char *paths, struct certificates *list)
{
	const struct certificate *all = pem->certificates.each;
	struct certificate one = add_chain(pem, *leaf);
	struct words blocks = { 0 };

	for (int i = 0; i < one.chain.count; i++)
		words_add(&blocks, one.chain.word[i]);
	for (int i = 0; i < pem->certificates.count && pem->keys.count == 1; i++)
		if (!*one.public_key || strcmp(all[i].public_key, one.public_key) != 0)
			words_add_once(&blocks, all[i].text);
	one.text =
		arena_printf("%s%s%s", words_join(&blocks, ""), words_join(&pem->others, ""), key);
	arena_append(list->each, list->count, one);
	return check_dates(&one.dates, paths);
}

/* Several certificates may share a key. HAProxy judges a single key if none of them fits. */
static enum exit_code add_key(
	struct pem *pem, const char *key, const char *paths, struct certificates *list)
{
	const char *public_key =
		find_field(run_openssl("pkey -pubout", key), "BEGIN PUBLIC KEY-----", "-");
	const struct certificate *all = pem->certificates.each;
	bool fits = false;

	for (int i = 0; i < pem->certificates.count && *public_key; i++) {
		if (strcmp(all[i].public_key, public_key) != 0)
			continue;
		fits = true;
		if (!words_contain(&pem->used, all[i].text) &&
			add_leaf(pem, &all[i], key, paths, list) != EXIT_OK)
			return EXIT_REFUSED;
	}
	if (!fits && pem->keys.count > 1)
		return cli_error(0,
			"give each key with its certificate, and check that openssl runs",
			"'%s' has a key that fits none of its certificates", paths);
	return fits ? EXIT_OK : add_leaf(pem, all, key, paths, list);
}

enum exit_code certificates_read_files(const char *paths, struct certificates *list)
{
	char *rest = (char *)arena_printf("%s", paths);
	const char *text = "";
	struct pem pem;

	while (rest)
		if (append_pem(&text, strsep(&rest, ",")) != EXIT_OK)
			return EXIT_REFUSED;
	pem = split_pem(text);
	if (!pem.certificates.count || !pem.keys.count)
		return cli_error(0,
			"give one PEM file with both, or two: fullchain.pem,privkey.pem",
			"'%s' lacks the certificate or its key", paths);
	if (strstr(text, "BEGIN ENCRYPTED PRIVATE KEY") || strstr(text, "Proc-Type: 4,ENCRYPTED"))
		return cli_error(0, "openssl pkey removes the passphrase",
			"the key in '%s' is encrypted, and nobody can type its passphrase at a failover",
			paths);
	for (int i = 0; i < pem.keys.count; i++)
		if (add_key(&pem, pem.keys.word[i], paths, list) != EXIT_OK)
			return EXIT_REFUSED;
	for (int i = 0; i < pem.certificates.count && pem.keys.count > 1; i++)
		if (!words_contain(&pem.used, pem.certificates.each[i].text))
			return cli_error(0, "give each certificate with its key",
				"'%s' lacks the key of '%s'", paths,
				pem.certificates.each[i].subject);
	return EXIT_OK;
}

bool certificate_covers(const struct certificate *certificate, const char *name)
{
	const char *wildcard = arena_printf("*%s", name + strcspn(name, "."));

	for (int i = 0; i < certificate->names.count; i++)
		if (strcasecmp(certificate->names.word[i], name) == 0 ||
			strcasecmp(certificate->names.word[i], wildcard) == 0)
			return true;
	return false;
}

/* openssl takes only the server's certificate from its standard input, and the CAs from a file. */
static const char *pass_file(int fd, const char *option, const struct words *texts)
{
	dprintf(fd, "%s", words_join(texts, ""));
	return arena_printf("%s /proc/%d/fd/%d", option, getpid(), fd);
}

static bool verify(const struct certificate *one, const char *options)
{
	auto_close int fd = memfd_create("chain", MFD_CLOEXEC);
	long long now = time(NULL), begins = one->dates.begins;

	return *run_openssl(arena_printf("verify -attime %lld %s %s", begins > now ? begins : now,
				    pass_file(fd, "-untrusted", &one->chain), options),
		one->chain.word[0]);
}

bool certificate_is_trusted(const struct certificate *certificate)
{
	return verify(certificate, "");
}

const char *certificate_find_anchor(const struct certificate *certificate)
{
	return certificate->issuers.word[certificate->issuers.count - 1];
}

bool certificate_is_intact(const struct certificate *certificate)
{
	auto_close int fd = memfd_create("top", MFD_CLOEXEC);
	struct words top = { 0 };

	for (int i = 1; i < certificate->chain.count; i++)
		if (strcmp(certificate->issuers.word[i], certificate_find_anchor(certificate)) == 0)
			words_add(&top, certificate->chain.word[i]);
	return !top.count || verify(certificate, pass_file(fd, "-partial_chain -trusted", &top));
}
