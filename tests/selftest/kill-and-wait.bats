#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# kill-and-wait: the helper returns only when the signal has taken effect.
load ../support/node.bash

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	# After SIGTERM it holds its lock until the file `gate` exists.
	# shellcheck disable=SC2016 # for the inner shell
	sh -c 'exec 9>lock; flock 9; trap "touch signalled" TERM; touch ready
		until [ -e signalled ] && [ -e gate ]; do sleep 0.05; done' 3>&- &
	pid=$!
	until_true 10 test -e ready
}

teardown() {
	kill -KILL "$pid" 2>/dev/null || true
}

@test "it fails while the process outlives the signal, and otherwise returns after the locks are released" {
	KILL_WAIT_SECONDS=1 run -3 kill_and_wait -TERM --pid "$pid"
	run -1 flock --nonblock lock true
	rm signalled
	touch gate
	kill_and_wait -TERM --pid "$pid"
	flock --nonblock lock true
}

@test "after STOP the process has stopped" {
	kill_and_wait -STOP --pid "$pid"
	grep -q '^State:.T' "/proc/$pid/status"
}

@test "no match is 1, and a wrong call or a process group is 2" {
	run -1 kill_and_wait -CONT -x no-such-name
	run -2 kill_and_wait -x sh
	run -2 kill_and_wait -CONT --pid 0
	run -2 kill_and_wait -CONT --pid "$pid" -1
}
