// SPDX-License-Identifier: GPL-2.0-or-later
/* shell: values reach a real shell unchanged, and commands bring the functions that they use. */
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "command/relevo/cli/arena.h"
#include "command/relevo/cli/words.h"
#include "command/relevo/remote/shell.h"
#include "command/relevo/remote/ssh.h"
#include "tap.h"

static char *run(struct commands commands)
{
	return host_run("here", "here", commands, 20000, NULL);
}

static const char *random_word(unsigned *seed)
{
	static const char hostile[] = " \t\n'\"\\$`;&|<>()[]{}*?#~!%=-a\xc3\xa4";
	int length = rand_r(seed) % 8;
	char *word = arena_alloc((size_t)length + 1);

	for (int i = 0; i < length; i++)
		word[i] = hostile[(size_t)rand_r(seed) % (sizeof(hostile) - 1)];
	return word;
}

static void test_values_stay_text(void)
{
	struct commands commands = { 0 };
	auto_free char *reply = NULL;
	const char *expected = "";
	unsigned seed = 1;

	for (int i = 0; i < 200; i++) {
		const char *one = random_word(&seed), *other = random_word(&seed);
		struct words list = { 0 };

		words_add(&list, other);
		words_add(&list, one);
		shell_add(&commands, "printf %s x%s/%d %s %p", "[%s]", one, i, other, &list);
		expected =
			arena_printf("%s[x%s/%d][%s][%s][%s]", expected, one, i, other, other, one);
	}
	reply = run(commands);
	ok(reply && strcmp(reply, expected) == 0, "each value arrives as one unchanged word");
}

static void test_format(void)
{
	same_text(shell_command("a  %lldb %ld | $x", 1LL << 40, -2L).text,
		"a 1099511627776b -2 '|' '$x'", "a format cannot contain shell syntax");
	same_text(shell_command("rm %p %s", words_split(""), "").text, "rm ''",
		"an empty list adds no word, and an empty value adds one");
}

static void test_functions(void)
{
	const char *program = shell_program(shell_command("relevo_replace_private file"));
	struct commands commands = shell_command("relevo_drbd_remove_lines r1 /no/such/file 1 2");

	ok(strstr(program, "relevo_write_private() (\n"), "a function brings those that it calls");
	ok(!strstr(program, "lvremove"), "and no others");
	shell_add(&commands, "true");
	ok(!run(commands), "the first command that fails ends the list");
}

int main(void)
{
	test_values_stay_text();
	test_format();
	test_functions();
	return done();
}
