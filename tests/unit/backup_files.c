// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_files: the lines of SHA256SUMS, as sha256sum writes and accepts them. */
#include "storage/backups/backup_files.h"

#include "base/cleanup.h"
#include "tap.h"

#define SUM "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

int main(void)
{
	static const struct {
		const char *text, *last_name, *what;
	} rows[] = {
		{ SUM "  guest.xml\n" SUM "  vda.qcow2\n", "vda.qcow2", "two lines" },
		{ SUM " *vda.qcow2", "vda.qcow2", "binary mode, and no line end" },
		{ SUM "  ./vda.qcow2\r\n", "vda.qcow2", "a relative path, and CRLF" },
		{ "\n# note\n" SUM "  a b\n", "a b", "a comment, and a name with a space" },
		{ SUM "  \n", NULL, "no name" },
		{ SUM "0 vda.qcow2\n", NULL, "too many digits" },
		{ SUM "  guest.xml\ne3b0c4", NULL, "a file that ends within a checksum" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const char *text = rows[i].text, *name = rows[i].last_name;
		struct backup_sum sum = { .digest = "", .name = "" };
		int r;

		while ((r = backup_sum_next(&text, &sum)) > 0)
			;
		if (name)
			ok(r == 0 && sum.name_length == (int)strlen(name) &&
					strncmp(sum.name, name, strlen(name)) == 0 &&
					strncmp(sum.digest, SUM, strlen(SUM)) == 0,
				"read: %s", rows[i].what);
		else
			ok(r < 0, "refused: %s", rows[i].what);
	}
	return done();
}
