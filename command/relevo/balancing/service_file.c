// SPDX-License-Identifier: GPL-2.0-or-later
/* service_file: checksums ignore white space at the ends of lines, which editors change. */
#include "balancing/service_file.h"

#include "base/value.h"
#include "cli/common.h"

#define FORMAT "1"
#define MARK   "# relevo service "
#define BEGIN  "# relevo begin "
#define END    "# relevo end "

#define ADVICE                                                                                       \
	"# Add your own lines outside of relevo's blocks, on one host. Then run relevo serve with\n" \
	"# the name of the service, which checks this file, copies it and reloads HAProxy.\n"

#define SECTIONS                                                                                   \
	"global defaults listen frontend backend peers resolvers userlist mailers program "        \
	"cache ring http-errors fcgi-app log-forward crt-store traces acme"

static const char *const block_names[SERVICE_BLOCKS] = { "global", "defaults", "frontend",
	"backend", "servers" };

/* The lines of a text, without their ends. */
static struct words split_lines(const char *text)
{
	char *rest = (char *)arena_printf("%s", text ? text : "");
	struct words lines = { 0 };

	while (rest && *rest) {
		char *line = strsep(&rest, "\n");
		size_t length = strlen(line);

		while (length && line[length - 1] == '\r')
			line[--length] = '\0';
		words_add(&lines, line);
	}
	return lines;
}

static const char *join_lines(const struct words *lines, int from, int to)
{
	const struct words part = { lines->word + from, to - from };

	return part.count ? arena_printf("%s\n", words_join(&part, "\n")) : "";
}

static const char *trim(const char *line)
{
	size_t length;

	line += strspn(line, " \t");
	length = strlen(line);
	while (length && strchr(" \t\r", line[length - 1]))
		length--;
	return arena_printf("%.*s", (int)length, line);
}

/* Empty lines do not count. The number of a line does, because words_hash() ignores the order. */
static struct words number_lines(const char *text)
{
	struct words lines = split_lines(text), numbered = { 0 };

	for (int i = 0; i < lines.count; i++)
		if (*trim(lines.word[i]))
			words_add(&numbered,
				arena_printf("%d %s", numbered.count, trim(lines.word[i])));
	return numbered;
}

static const char *sum_block(const char *text)
{
	const struct words numbered = number_lines(text);

	return arena_printf("%08x", (unsigned)words_hash(&numbered));
}

/* All additions as one text, which also tells their places. */
static const char *join_additions(const struct service_additions *additions)
{
	const char *all = "";

	for (int i = 0; i <= SERVICE_BLOCKS; i++)
		all = arena_printf(
			"%s%s" END "\n", all, additions->text[i] ? additions->text[i] : "");
	return all;
}

static bool are_equal(const struct service_additions *one, const struct service_additions *other)
{
	const struct words first = number_lines(join_additions(one));
	const struct words second = number_lines(join_additions(other));

	return strcmp(words_join(&first, "\n"), words_join(&second, "\n")) == 0;
}

bool service_additions_are_empty(const struct service_additions *additions)
{
	return are_equal(additions, &(struct service_additions){ 0 });
}

static bool begins_with(const char *line, const char *prefix)
{
	return strncmp(trim(line), prefix, strlen(prefix)) == 0;
}

/* The next line that begins or ends a block, or the number of lines. */
static int find_frame(const struct words *lines, int from)
{
	while (from < lines->count && !begins_with(lines->word[from], BEGIN) &&
		!begins_with(lines->word[from], END))
		from++;
	return from;
}

/* The word of a line with this number from 0, or "". */
static const char *word_of(const struct words *lines, int line, int number)
{
	const struct words *words = words_split(line < lines->count ? trim(lines->word[line]) : "");

	return number < words->count ? words->word[number] : "";
}

static const char *find_section(const char *text, const char *keywords)
{
	const struct words *sections = words_split(keywords);
	struct words lines = split_lines(text);

	for (int i = 0; i < lines.count; i++) {
		const char *line = trim(lines.word[i]);

		if (words_contain(sections, arena_printf("%.*s", (int)strcspn(line, " \t#"), line)))
			return line;
	}
	return NULL;
}

const char *service_additions_find_section(const struct service_additions *additions)
{
	return find_section(additions->text[BLOCK_SERVERS], SECTIONS);
}

void service_additions_copy_rules(const struct service_additions *additions, struct words *rules)
{
	struct words lines = split_lines(additions->text[BLOCK_BACKEND]);

	for (int i = 0; i < lines.count && !find_section(lines.word[i], SECTIONS); i++)
		if (find_section(lines.word[i], "acl use_backend .if .elif .else .endif"))
			words_add(rules, lines.word[i]);
}

const char *service_additions_find_defaults(const struct service_additions *additions)
{
	const char *line = find_section(additions->text[BLOCK_FRONTEND], "defaults");

	return line ? line : find_section(additions->text[BLOCK_BACKEND], "defaults");
}

static bool is_frame(const struct words *lines, int line, const char *prefix, int block)
{
	return line < lines->count && begins_with(lines->word[line], prefix) &&
	       strcmp(word_of(lines, line, 3), block_names[block]) == 0;
}

static struct service_file read_blocks(const struct words *lines)
{
	struct service_file file = { .state = SERVICE_FILE_INTACT };
	int at = 0;

	for (int block = 0; block < SERVICE_BLOCKS; block++) {
		int begin = find_frame(lines, at), end = find_frame(lines, begin + 1);
		const char *sum = word_of(lines, begin, 4);

		if (!is_frame(lines, begin, BEGIN, block))
			return (struct service_file){ .state = SERVICE_FILE_BROKEN,
				.line = begin + 1 };
		if (!is_frame(lines, end, END, block))
			return (struct service_file){ .state = SERVICE_FILE_BROKEN,
				.line = end + 1 };
		if (*sum && strcmp(sum, sum_block(join_lines(lines, begin + 1, end))) != 0)
			return (struct service_file){ .state = SERVICE_FILE_EDITED,
				.line = begin + 1 };
		file.additions.text[block] = join_lines(lines, at, begin);
		at = end + 1;
	}
	if (find_frame(lines, at) < lines->count)
		return (struct service_file){ .state = SERVICE_FILE_BROKEN,
			.line = find_frame(lines, at) + 1 };
	file.additions.text[SERVICE_BLOCKS] = join_lines(lines, at, lines->count);
	return file;
}

/* The mark is "# relevo service NAME format 1 revision 0 additions SUM", in the first block. */
struct service_file service_file_parse(const char *name, const char *text, size_t size)
{
	size_t skipped = value_byte_order_mark(text, size);
	struct words lines =
		split_lines(arena_printf("%.*s", (int)(size - skipped), text + skipped));
	int mark = find_frame(&lines, 0);
	struct service_file file = { .state = size ? SERVICE_FILE_FOREIGN : SERVICE_FILE_ABSENT };
	long revision;

	if (mark == lines.count)
		mark = 0;
	while (mark < lines.count && !begins_with(lines.word[mark], MARK))
		mark++;
	if (strcmp(word_of(&lines, mark, 3), name) != 0 || memchr(text, '\0', size))
		return file;
	if (strcmp(word_of(&lines, mark, 5), FORMAT) != 0)
		return (struct service_file){ .state = SERVICE_FILE_NEWER };
	if (value_integer(word_of(&lines, mark, 7), &revision) < 0 || revision < 0 ||
		revision > 1000000000)
		return (struct service_file){ .state = SERVICE_FILE_BROKEN, .line = mark + 1 };
	file = read_blocks(&lines);
	file.additions.revision = revision;
	file.additions.is_edited =
		strcmp(word_of(&lines, mark, 9), sum_block(join_additions(&file.additions))) != 0;
	return file;
}

const char *service_file_format(const char *name, const char *const blocks[SERVICE_BLOCKS],
	const struct service_additions *additions)
{
	const char *text = additions->text[0] ? additions->text[0] : "";

	for (int i = 0; i < SERVICE_BLOCKS; i++) {
		const char *block = blocks[i], *after = additions->text[i + 1];

		if (i == 0)
			block = arena_printf(MARK "%s format " FORMAT
						  " revision %ld additions %s\n" ADVICE "%s",
				name, additions->revision, sum_block(join_additions(additions)),
				block);
		if (!after)
			after = i < BLOCK_BACKEND ? "\n" : "";
		text = arena_printf("%s" BEGIN "%s %s\n%s" END "%s\n%s", text, block_names[i],
			sum_block(block), block, block_names[i], after);
	}
	return text;
}

static long rank(const struct service_file *file)
{
	if (file->state != SERVICE_FILE_INTACT)
		return -1;
	return file->additions.revision + file->additions.is_edited;
}

int service_additions_choose(const struct service_file files[], int count,
	struct service_additions *ret, int *ret_conflict)
{
	int best = -1;

	*ret = (struct service_additions){ 0 };
	*ret_conflict = -1;
	for (int i = 0; i < count; i++)
		if (rank(&files[i]) > (best < 0 ? -1 : rank(&files[best])))
			best = i;
	if (best < 0)
		return -1;
	for (int i = 0; i < count; i++)
		if (rank(&files[i]) >= 0 &&
			!are_equal(&files[i].additions, &files[best].additions) &&
			(files[i].additions.is_edited || rank(&files[i]) == rank(&files[best])))
			*ret_conflict = i;
	*ret = files[best].additions;
	ret->revision = rank(&files[best]);
	return best;
}
