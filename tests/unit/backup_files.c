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
		const char *name = rows[i].last_name;
		struct backup_files files = { 0 };
		bool is_read = backup_sums_parse(rows[i].text, &files);
		int last = files.listed.count - 1;

		if (name)
			ok(is_read && last >= 0 && strcmp(files.listed.word[last], name) == 0 &&
					strcmp(files.digests.word[last], SUM) == 0,
				"read: %s", rows[i].what);
		else
			ok(!is_read, "refused: %s", rows[i].what);
	}
	return done();
}
