#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# fence-peer-ring: what the handler's helper says of the quorum in a real ring, whose token takes its time.
load ../support/node.bash

# A mirror that is stopped everywhere; a has lost its power, and is fenced.
setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name peer-ring --network 10.94.7 --plain a,b,c --token 3000 up
	lab wait-online
	lab run b crm configure load update - <<-END
		primitive r0 ocf:relevo:mirror params drbd_resource=r0 role_by=consumer
		clone m0 r0 meta target-role=Stopped
		location nowhere m0 resource-discovery=never rule -inf: defined #uname
		property stonith-enabled=true
	END
	lab kill a
	until_true 60 eval 'lab run b crm_mon -1 | grep "OFFLINE: \[ a \]"'
}

teardown_file() {
	lab down
}

setup() {
	LAB_NODES="b c"
	require_lab
}

# Prints 1 if the handler on b would take its part for quorate.
quorate() { # VERB
	printf '%s\n' "$1" r0 b a b 60000 | lab run b /usr/libexec/relevo/constraint | awk '$1 == "ok" { print $7 }'
}

@test "a constraint counts while the token comes round, and not on a node that has yet to miss it" {
	[ "$(quorate place)" = 1 ]
	lab run c cibadmin --query --xpath "//rsc_location[@id='drbd-fence-by-handler-r0-m0']"
	lab cut b
	[ "$(quorate look)" = 0 ]
}
