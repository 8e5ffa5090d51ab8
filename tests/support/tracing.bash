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
# For setup_file it sets them earlier, but a change made while a file is being loaded does not last.
if [[ $0 == */bats-exec-@(test|file) && ${BATS_TRACE_LEVEL:-0} = 0 ]]; then
	bats_debug_trap() {
		[[ ${FUNCNAME[1]} != bats_setup_tracing && ${FUNCNAME[*]} != *' source '* ]] || return 0
		trap - DEBUG
		trap 'bats_error_trap; record_failed_command' ERR
	}
fi

# This version runs date twice for each test.
if [[ ${BATS_VERSION-} == 1.8.* ]]; then
	get_mills_since_epoch() {
		echo $((${EPOCHREALTIME/[.,]/} / 1000))
	}
fi

# From fast-bats. The programs under test do not need it in their environment.
unset -f bats-preprocess
