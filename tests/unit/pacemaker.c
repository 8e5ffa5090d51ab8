// SPDX-License-Identifier: GPL-2.0-or-later
/* pacemaker: what the end of a tool means. A shell plays the tool. */
#include "cib/pacemaker.h"
#include "base/cleanup.h"
#include "tap.h"

static int run(const char *script, struct pacemaker_call *ret, char **ret_text)
{
	const char *argv[] = { "sh", "-c", script, NULL };
	struct deadline deadline = deadline_in(60000);

	*ret = (struct pacemaker_call){ .argv = argv };
	return pacemaker_run(ret, &deadline, ret_text);
}

static void test_ends(void)
{
	static const struct {
		const char *script;
		enum pacemaker_end end;
	} rows[] = {
		{ "exit 0", PACEMAKER_DONE }, { "echo 'r0 is not running' >&2", PACEMAKER_DONE },
		{ "exit 105", PACEMAKER_NO_SUCH }, { "exit 102", PACEMAKER_AWAY },
		{ "echo 'Error: Transport endpoint is not connected' >&2; exit 1", PACEMAKER_AWAY },
		{ "echo 'cluster is not running on this node' >&2; exit 1", PACEMAKER_AWAY },
		{ "exit 6", PACEMAKER_FAILED }, /* only that of cibadmin is ENXIO */
	};
	struct pacemaker_call call;

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		same(run(rows[i].script, &call, NULL), rows[i].end, rows[i].script);
}

static void test_words(void)
{
	const char *argv[] = { "crm_nothing", NULL };
	struct pacemaker_call call = { .argv = argv };
	struct deadline deadline = deadline_in(60000);
	auto_free char *text = NULL;

	same(pacemaker_run(&call, &deadline, &text), -ENOENT, "a tool that is not there");
	same_text(call.why, "crm_nothing: No such file or directory", "... is named");
	run("echo half; echo first >&2; echo last >&2; exit 3", &call, &text);
	same_text(call.why, "sh exited with 3: last", "why one failed");
	same_text(text, "half\n", "and what it printed before");
}

static int ask(const char *script, char **ret_text, char why[REASON_MAX])
{
	const char *argv[] = { "sh", "-c", script, NULL };
	struct deadline deadline = deadline_in(60000);

	return pacemaker_ask(argv, &deadline, ret_text, why);
}

static void test_ask(void)
{
	auto_free char *text = NULL;
	char why[REASON_MAX];

	same(ask("echo one; echo two", &text, why), 1, "a question with an answer");
	same_text(text, "one\ntwo\n", "... returns all of it");
	same(ask("exit 105", NULL, why), 0, "a missing element is no error");
	same(ask("exit 102", NULL, why), -EIO, "a missing Pacemaker is not a missing element");
	same_text(why, "sh exited with 102", "... and has a reason");
}

int main(void)
{
	test_ends();
	test_words();
	test_ask();
	return done();
}
