// SPDX-License-Identifier: GPL-2.0-or-later
/* html_base64: the examples of RFC 4648, section 10, and data that takes several chunks. */
#include <stdlib.h>

#include "base/cleanup.h"
#include "command/relevo/report/html.h"
#include "tap.h"

static void expect_base64(const char *data, const char *wanted, const char *what)
{
	auto_free char *text = NULL;
	size_t size;
	FILE *to = open_memstream(&text, &size);

	html_put_base64(to, data, strlen(data));
	same(fclose(to), 0, "the stream is written");
	same_text(text, wanted, what);
}

int main(void)
{
	enum { GROUPS = 700 };
	static char data[3 * GROUPS + 2], wanted[4 * GROUPS + 5];
	char *data_end = data, *wanted_end = wanted;

	expect_base64("", "", "no data");
	expect_base64("foob", "Zm9vYg==", "two padding characters");
	expect_base64("fooba", "Zm9vYmE=", "one padding character");
	expect_base64("foobar", "Zm9vYmFy", "no padding");
	for (int i = 0; i < GROUPS; i++) {
		data_end = stpcpy(data_end, i % 3 ? "foo" : "bar");
		wanted_end = stpcpy(wanted_end, i % 3 ? "Zm9v" : "YmFy");
	}
	stpcpy(data_end, "f");
	stpcpy(wanted_end, "Zg==");
	expect_base64(data, wanted, "long data is padded only at its end");
	return done();
}
