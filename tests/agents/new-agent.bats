#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# alone: it compiles, and then runs tests with deadlines
# new-agent: an agent that is one new file is built, installed and held to the contract, and a
# faulty one is found out, with no other edit.
load ../support/node.bash

setup_file() {
	export CLONE=$BATS_FILE_TMPDIR/relevo PATH=${BUILD_PATH:-$PATH}
	mkdir "$CLONE"
	cd "$TESTS/.." || return
	git ls-files -z --cached --others --exclude-standard | tar c --null -T - | tar x -C "$CLONE"
	# What is built already is not built again: only the new file is.
	tar c --exclude={lab,check,evidence,history,corpus,sanitized,guest,xen,uml,demo,soak} build | tar x -C "$CLONE"
	marker >"$CLONE/agents/marker.c"
	sed -i 's/^| `ocf:relevo:domain` .*/&\n| `ocf:relevo:marker` | Marks this node with a file. | |/' "$CLONE/README.md"
	make -C "$CLONE" -j2 >&2
}

# The smallest agent that is of use.
marker() {
	cat <<-'C'
		// SPDX-License-Identifier: GPL-2.0-or-later
		/* marker: the resource is a file; it runs where the file is. */
		#include <errno.h>
		#include <fcntl.h>
		#include <stdio.h>
		#include <string.h>
		#include <unistd.h>

		#include "base/cleanup.h"
		#include "ocf/agent.h"

		static struct call call;

		static const char *name;
		static bool hidden;

		static const struct param params[] = {
			{
				.name = "name",
				.str = &name,
				.required = true,
				.unique_group = "name",
				.summary = "What follows /run/marker- in the file's name.",
			},
			{
				.name = "hidden",
				.flag = &hidden,
				.fallback = "false",
				.summary = "Only root may read it.",
			},
			{ 0 },
		};

		static const char *path(void)
		{
			static char text[512];

			snprintf(text, sizeof(text), "/run/marker-%s", name);
			return text;
		}

		static enum ocf monitor(void)
		{
			if (!name)
				return OCF_NOT_RUNNING;
			if (access(path(), F_OK) == 0)
				return OCF_SUCCESS;
			if (errno == ENOENT)
				return OCF_NOT_RUNNING;
			return ocf_fail(ocf_from_errno(errno), errno, NULL, "cannot look for '%s'", path());
		}

		static enum ocf start(void)
		{
			auto_close int fd = open(path(), O_WRONLY | O_CREAT | O_CLOEXEC, hidden ? 0600 : 0644);

			if (fd >= 0)
				return OCF_SUCCESS;
			return ocf_fail(ocf_from_errno(errno), errno, "run it as root",
				"cannot make '%s'", path());
		}

		static enum ocf stop(void)
		{
			if (!name || unlink(path()) == 0 || errno == ENOENT)
				return OCF_SUCCESS;
			return ocf_fail(ocf_from_errno(errno), errno, NULL, "cannot remove '%s'", path());
		}

		static enum ocf validate(void)
		{
			return OCF_SUCCESS;
		}

		static void check(struct param_fault *fault)
		{
			if (name && (strchr(name, '/') || strlen(name) > 255))
				param_blame(fault, &params[0], name, "is no file's name");
		}

		static const struct ra_action actions[] = {
			{ "start", start, .timeout = 10 },
			{ "stop", stop, .timeout = 10 },
			{ "monitor", monitor, .timeout = 10, .interval = 10 },
			{ "validate-all", validate, .timeout = 10 },
			{ 0 },
		};

		static const struct ra_agent agent = {
			.name = "marker",
			.summary = "Marks this node with a file.",
			.text = "The smallest agent that is of use: the resource is a file.",
			.example = "name=here",
			.params = params,
			.actions = actions,
			.call = &call,
			.check = check,
			.positional = { "name" },
		};

		int main(int argc, char **argv)
		{
			return agent_main(&agent, argc, argv);
		}
	C
}

contract() { # [OPTIONS OF BATS]
	run "$CLONE/tests/lab/lab" once bats --tap "$@" "$CLONE/tests/agents/contract.bats"
}

# bats test_tags=night
@test "an agent that is one new file passes the contract" {
	[ -x "$CLONE/build/stage/usr/lib/ocf/resource.d/relevo/marker" ]
	contract
	[ "$status" = 0 ] || { echo "$output" >&2 && false; }
}

# But for the lines that install packages, or start these tests.
# bats test_tags=night
@test "docs/development.md and tests/lab/README.md: a newcomer's first lines work, and those for test hosts" {
	python3 -B "$CLONE/tests/support/pages.py" blocks sh "$BATS_TEST_TMPDIR"
	cd "$CLONE"
	run -0 env -i "PATH=/usr/sbin:/usr/bin" bash -e <(grep -vE '^(apt-get|make check|make format)' "$BATS_TEST_TMPDIR/development-1" |
		sed 's/; echo \$?/ || echo "exit $?"/; s/arp_bg=perhaps/& || echo "exit $?"/')
	[[ $output == *"exit 7"*"exit 6"*"ok 1 - "*"ok 1 "*"loopback addresses"* ]] || fail "$output"
	run bash -e "$BATS_TEST_TMPDIR/lab-1" 3>&-
	tests/lab/lab down
	[[ $status = 0 && $output == *"Online: [ a b c ]"* ]] || fail "$output"
}

@test "an agent that names headers without their rooms is still built" {
	sed -E 's/^#include "(base|ocf)\//#include "/' "$CLONE/agents/marker.c" >"$CLONE/agents/older.c"
	grep -qx '#include "agent.h"' "$CLONE/agents/older.c"
	make -C "$CLONE" build/agents/older >&2
	rm "$CLONE/agents/older.c"
}

@test "an agent whose default does not parse fails the contract" {
	sed -i 's/\.fallback = "false"/.fallback = "perhaps"/' "$CLONE/agents/marker.c"
	make -C "$CLONE" >&2
	contract -f "a default parses to itself"
	[ "$status" = 1 ]
	[[ $output == *"not ok"*"a default parses to itself"* ]]
}
