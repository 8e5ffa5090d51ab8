# SPDX-License-Identifier: GPL-2.0-or-later
# paths: the directories that suites refer to, so that a suite's paths do not depend on where it is.

TESTS=$(cd "${BASH_SOURCE[0]%/*}/.." && pwd)
EXAMPLES=${TESTS%/*}/docs/examples
export TESTS EXAMPLES

is_suite() { # NAME
	[ -n "$(find "$TESTS" -name "$1.bats" -print -quit)" ]
}
