// SPDX-License-Identifier: GPL-2.0-or-later
/* digest: the wrappers of SHA-256 with the examples of FIPS 180-2, appendix B. */
#include "base/digest.h"
#include "tap.h"

/* Hashes the text in pieces of `step` bytes. */
static const char *hash_to_hex(const char *text, size_t step)
{
	static char hex[2 * SHA256_DIGEST_SIZE + 1];
	uint8_t bytes[SHA256_DIGEST_SIZE];
	size_t size = strlen(text);
	struct sha256_ctx hash;

	sha256_init(&hash);
	for (size_t at = 0; at < size; at += step)
		digest_update(&hash, text + at, size - at < step ? size - at : step);
	digest_finish(&hash, bytes);
	for (size_t i = 0; i < SHA256_DIGEST_SIZE; i++)
		snprintf(hex + 2 * i, 3, "%02x", bytes[i]);
	return hex;
}

int main(void)
{
	same_text(hash_to_hex("", 1),
		"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855", "no data");
	same_text(hash_to_hex("abc", 3),
		"ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad", "one block");
	same_text(hash_to_hex("abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq", 7),
		"248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1",
		"two blocks, in pieces");
	return done();
}
