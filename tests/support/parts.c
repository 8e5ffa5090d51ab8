// SPDX-License-Identifier: GPL-2.0-or-later
/* parts: all units in one program, or all fuzz targets (FUZZ), as to link each takes longer than to
 * run it. PART=NAME says which one it is; the Makefile says which there are (PARTS). */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>

#ifdef FUZZ
typedef int part_run(const uint8_t *data, size_t size);
part_run LLVMFuzzerTestOneInput;
#else
typedef int part_run(int argc, char **argv);
#endif

#define PART(name) part_run part_##name;
PARTS
#undef PART

#define PART(name) { #name, part_##name },
static const struct {
	const char *name;
	part_run *run;
} parts[] = { PARTS };

static part_run *part_find(void)
{
	const char *name = getenv("PART");

	for (size_t i = 0; name && i < sizeof(parts) / sizeof(*parts); i++)
		if (strcmp(name, parts[i].name) == 0) {
			prctl(PR_SET_NAME, name);
			return parts[i].run;
		}
	fprintf(stderr, "PART is '%s', and must be one of:", name ? name : "");
	for (size_t i = 0; i < sizeof(parts) / sizeof(*parts); i++)
		fprintf(stderr, " %s", parts[i].name);
	fputc('\n', stderr);
	exit(2);
}

#ifdef FUZZ
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static part_run *run;

	if (!run)
		run = part_find();
	return run(data, size);
}
#else
/* Most units define main(void), and from version 17 on clang's sanitizer compares the types. */
#ifdef __clang__
__attribute__((no_sanitize("function")))
#endif
int main(int argc, char **argv)
{
	return part_find()(argc, argv);
}
#endif
