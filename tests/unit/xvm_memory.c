// SPDX-License-Identifier: GPL-2.0-or-later
/* xvm_memory: a signature is new once, over a restart too; the oldest are forgotten. */
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/digest.h"
#include "fence/daemons/ringd/xvm.h"
#include "tap.h"

static uint8_t *sign(uint32_t number)
{
	static uint8_t signature[SHA256_DIGEST_SIZE];
	struct sha256_ctx hash;

	sha256_init(&hash);
	digest_update(&hash, &number, sizeof(number));
	digest_finish(&hash, signature);
	return signature;
}

static int count_new(struct xvm_memory *memory, uint32_t from, uint32_t to)
{
	int count = 0;

	for (uint32_t number = from; number < to; number++)
		count += xvm_memory_add(memory, sign(number));
	return count;
}

int main(void)
{
	static const uint8_t zero[XVM_SIGNATURE_SIZE];
	char path[] = "/tmp/xvm_memory.XXXXXX";
	struct xvm_memory *memory;
	struct stat status;

	close(mkstemp(path));
	unlink(path);
	memory = xvm_memory_open(path);
	ok(memory && stat(path, &status) == 0 && (status.st_mode & 0777) == 0600,
		"a file of root's");
	same(count_new(memory, 0, 1000), 1000, "what comes first is new");
	same(count_new(memory, 0, 1000), 0, "and once only");
	ok(xvm_memory_add(memory, zero) && !xvm_memory_add(memory, zero), "zeros are like others");
	memory = xvm_memory_open(path);
	same(count_new(memory, 0, 1000), 0, "nor after a restart");
	same(count_new(memory, 1000, 60000), 59000, "there is room for many");
	same(count_new(memory, 59000, 60000), 0, "all of the newest are there");
	count_new(memory, 60000, 400000);
	same(count_new(memory, 399000, 400000), 0, "also when it is full");
	same(count_new(memory, 0, 1000), 1000, "then the oldest are forgotten");
	unlink(path);
	memory = xvm_memory_open("/none/file");
	same(count_new(memory, 0, 1000), 1000, "without a file it begins anew");
	same(count_new(memory, 0, 1000), 0, "and remembers all the same");
	return done();
}
