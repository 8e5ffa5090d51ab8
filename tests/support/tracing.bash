# SPDX-License-Identifier: GPL-2.0-or-later
# tracing: bats records the call stack before each command, in case that command fails. That takes most of
# the time of a test's own shell. Here the stack is recorded only when a command has failed.
# `bats --trace` keeps bats's own way, which also finds the line of an `exit` or of a teardown.

record_failed_command() {
	# A test that only returns an error leaves no line of its own.
	[[ ${BASH_SOURCE[1]} == "$BATS_ROOT"/lib*/bats-core/* ]] || bats_capture_stack_trace
	# shellcheck disable=SC2034 # for bats
	BATS_DEBUG_LAST_STACK_TRACE_IS_VALID=1
}

# In a test, bats sets its traps after it has loaded the suite, so the first one to fire replaces them.
if [[ $0 == */bats-exec-test && ${BATS_TRACE_LEVEL:-0} = 0 ]]; then
	bats_debug_trap() {
		[[ ${FUNCNAME[1]} != bats_setup_tracing ]] || return 0
		trap - DEBUG
		trap 'bats_error_trap; record_failed_command' ERR
	}
fi
