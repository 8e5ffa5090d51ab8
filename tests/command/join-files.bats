#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# join-files: what relevo join and leave overwrite or delete on a host. The host "other" is this node with
# another /etc/relevo.
load ../support/node.bash

setup() {
	is_throw_away
	cd "$BATS_TEST_TMPDIR" || return
	rm -rf /etc/relevo
	mkdir bin other /etc/relevo
	PATH=$PWD/bin:$PATH
	stand_in ssh "shift; exec unshare -m sh -c \"mount --bind $PWD/other /etc/relevo; \$*\""
}

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

call() { # FUNCTION ARGUMENT...
	sh -ec "$(cat "$TESTS"/../command/relevo/remote/scripts/{step,services,pacemaker,lvm}.sh); \"\$@\"" sh "$@"
}

@test "a definition that differs on the joining host is kept, also by a second join" {
	echo ours | tee /etc/relevo/{web,same,new,"it's mine"}.xml >other/same.xml
	echo theirs | tee other/web.xml >"other/it's mine.xml"
	run -0 call relevo_keep_differing_definitions other
	[[ $output == *web.xml.replaced* ]]
	[ "$(cat other/*.replaced | xargs)" = "theirs theirs" ]
	echo later >other/web.xml
	call relevo_keep_differing_definitions other
	[ "$(cat other/web.xml.replaced*| sort | xargs)" = "later theirs" ]
}

@test "a password file is deleted only if the CIB shows that no fence device uses it" {
	echo secret >/etc/relevo/bmc-b
	stand_in cibadmin 'exit 102'
	run ! call relevo_remove_unused_password /etc/relevo/bmc-b
	stand_in cibadmin "echo '<nvpair value=\"/etc/relevo/bmc-b\"/>'"
	call relevo_remove_unused_password /etc/relevo/bmc-b
	[ -e /etc/relevo/bmc-b ]
	stand_in cibadmin "echo '<nvpair value=\"/etc/relevo/bmc-b2\"/>'"
	call relevo_remove_unused_password /etc/relevo/bmc-b
	[ ! -e /etc/relevo/bmc-b ]
}
