#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# shortcuts: what saves CPU time in the other suites changes none of their results.
load ../support/node.bash

setup() {
	cd "$BATS_TEST_TMPDIR" || return
}

@test "a query of a CIB file is answered from the cache only for the same arguments and content" {
	export CIB_file=$PWD/cib.xml
	python3 -B "$TESTS/support/cib.py" empty a >cib.xml
	cibadmin --query >first
	[ -n "$(ls /run/cib-answers)" ]
	strace -f -o calls -e trace=execve cibadmin --query | cmp - first
	run -1 grep /usr/libexec/lab/cibadmin calls
	[[ $(cibadmin --query --scope nodes) == '<nodes>'* ]]
	touch -r cib.xml stamp
	sed -i 's/uname="a"/uname="b"/' cib.xml
	touch -r stamp cib.xml
	cibadmin --query | grep 'uname="b"'
	run -105 cibadmin --query --xpath //primitive
	run -105 cibadmin --query --xpath //primitive
}

@test "a failed test names the line of the command that has failed, also in a helper" {
	printf '%s\n' "load '$TESTS/support/node.bash'" 'helper() {' '[[ a = b ]]' 'true' '}' \
		'@''test one {' 'true' 'helper' 'true' '}' >inner.bats
	run -1 env -i PATH=/usr/bin:/bin bats --tap inner.bats 3>&-
	[[ $output == *"helper' in file inner.bats, line 3,"*"inner.bats, line 8)"* ]] || fail "$output"
}
