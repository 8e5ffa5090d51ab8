// SPDX-License-Identifier: GPL-2.0-or-later
/* plain: names that would move a terminal's cursor, turn its lines, or are no text at all. */
#include "command/relevo/cli/plain.h"
#include "tap.h"

static void shows(const char *text, const char *wanted, const char *what)
{
	char line[64];

	same_text(plain_format(line, sizeof(line), text), wanted, what);
	same(plain_width(text), (long long)strlen(wanted), "as wide as it is shown");
}

int main(void)
{
	char line[8];

	shows("web-1", "web-1", "a name");
	shows("a\033[2Jb\tc\n", "a\\x1b[2Jb\\x09c\\x0a", "C0");
	shows("a\x7f", "a\\x7f", "DEL");
	shows("\xc2\x9b"
	      "2J",
		"\\xc2\\x9b2J", "C1, by which some terminals begin a sequence");
	shows("\xe2\x80\xaegnp", "\\xe2\\x80\\xaegnp", "a mark that turns the line");
	shows("\xff\xc3", "\\xff\\xc3", "bytes that are no UTF-8");
	shows("\xc0\x9b", "\\xc0\\x9b", "a control character, written too long");
	shows("", "", "nothing");
	same_text(plain_format(line, sizeof(line), "Zo\xc3\xab"), "Zo\xc3\xab", "another alphabet");
	same(plain_width("Zo\xc3\xab"), 3, "takes a column for each letter");
	same_text(plain_format(line, sizeof(line), "123456\xc3\xab"), "123456",
		"a letter that does not fit is left out whole");
	return done();
}
