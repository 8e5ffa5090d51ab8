// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xvm: any bytes as a request; a name that is taken has an end and no control characters. Signed by
 * a key of any length it is taken, but for one that may be made of the response to a challenge.
 */
#include "fence/daemons/ringd/xvm.h"
#include "base/digest.h"
#include "input.h"

#define SIGNED (XVM_REQUEST_SIZE - XVM_CHALLENGE_SIZE) /* what is before the signature */

static void sign(uint8_t *request)
{
	static struct xvm_key key;
	struct sha256_ctx hash;

	key.size = 1 + (request[0] | request[1] << 8) % XVM_KEY_MAX;
	memset(request + SIGNED, 0, XVM_CHALLENGE_SIZE);
	sha256_init(&hash);
	digest_update(&hash, key.bytes, key.size);
	digest_update(&hash, request, XVM_REQUEST_SIZE);
	digest_finish(&hash, request + SIGNED);
	MUST(xvm_signed(request, &key) || request[XVM_CHALLENGE_SIZE] == 0x80);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const struct xvm_key key = { "k", 1 };
	struct xvm_request request;
	char *text = input_text(data, size);

	if (xvm_parse((uint8_t *)text, size, &request) == 0) {
		MUST(size == XVM_REQUEST_SIZE && strlen(request.guest) < XVM_GUEST_MAX);
		for (const char *c = request.guest; *c; c++)
			MUST((unsigned char)*c >= ' ');
		xvm_signed((uint8_t *)text, &key);
	}
	if (size == XVM_REQUEST_SIZE)
		sign((uint8_t *)text);
	free(text);
	return 0;
}
