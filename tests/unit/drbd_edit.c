// SPDX-License-Identifier: GPL-2.0-or-later
/* drbd_edit: the scripts that write and edit DRBD's files. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "command/relevo/cli/arena.h"
#include "command/relevo/remote/shell.h"
#include "command/relevo/remote/ssh.h"
#include "tap.h"

static char directory[] = "/tmp/drbd edit-XXXXXX";

static bool run(struct commands commands, const char *input)
{
	struct deadline deadline = deadline_in(20000);
	struct host_call call = { .host = "here", .commands = commands, .input = input };

	host_call_all("here", &call, 1, &deadline);
	free(call.text);
	return call.status == 0;
}

static const char *content(const char *path)
{
	size_t size;
	auto_free char *text = file_text(path, 4096, &size);

	return arena_printf("%s", text ? text : "");
}

static void test_secret(void)
{
	static const char input[] =
		"net {\n\tshared-secret @SECRET@;\n\tx \"$HOME \\\"`id`\";\n}\n";
	const char *text, *secret;

	ok(run(shell_command("relevo_drbd_write_file new.res"), input), "a file is written");
	text = content("new.res");
	secret = strstr(text, "shared-secret ");
	ok(secret && strspn(secret + strlen("shared-secret "), "0123456789abcdef") == 48,
		"it gets a secret");
	ok(strstr(text, ";\n\tx \"$HOME \\\"`id`\";\n}\n"), "and its other lines stay as they are");
}

static void test_remove_lines(void)
{
	static const char text[] = "resource r1 {\n}\nresource r10 {\n}\n";

	file_write("all.res", text, strlen(text), 0600);
	ok(!run(shell_command("relevo_drbd_remove_lines r1 all.res 3 4"), NULL),
		"the lines of another resource are refused");
	same_text(content("all.res"), text, "and stay");
	ok(run(shell_command("relevo_drbd_remove_lines r10 all.res 3 4"), NULL),
		"its own are removed");
	same_text(content("all.res"), "resource r1 {\n}\n", "and no others");
}

int main(void)
{
	if (!mkdtemp(directory) || chdir(directory) < 0)
		return 1;
	test_secret();
	test_remove_lines();
	ok(run(shell_command("rm -r %s", directory), NULL), "the directory is removed");
	return done();
}
