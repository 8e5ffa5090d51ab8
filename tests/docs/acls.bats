#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# night: pacemaker's own part of a configuration
# acls: the ACLs of docs/security.md in a cluster of one node: who may look, move a guest, drill, and
# configure.
load ../support/alone.bash

USERS="anna bert carla dora emil"

setup_file() {
	cd "$BATS_FILE_TMPDIR"
	begin_cluster "$NETWORK"
	crm configure property stonith-enabled=false
	crm configure primitive g1 ocf:pacemaker:Dummy op monitor interval=10s
	python3 -B "$TESTS/support/pages.py" blocks crm .
	crm configure load update security-1
	add_users
}

teardown_file() {
	end_cluster
}

add_users() {
	local number=3000 group name
	group=$(getent group haclient | cut -d: -f3)
	cp /etc/passwd passwd
	for name in $USERS; do
		echo "$name:x:$((number += 1)):$group::/tmp:/bin/sh" >>passwd
	done
	mount --bind passwd /etc/passwd
}

as() { # USER COMMAND...
	setpriv --reuid="$1" --regid=haclient --clear-groups "${@:2}"
}

may() { # USER COMMAND...
	run as "$@"
	[ "$status" = 0 ] || fail "$*: $output"
}

may_not() { # USER COMMAND...
	run as "$@"
	[[ $status != 0 && $output =~ (Permission denied|Insufficient privileges) ]] || fail "$*: $output"
}

@test "each role may do what its name says, and no more" {
	local user node
	node=$(uname -n)
	for user in anna bert carla dora; do
		may $user cibadmin --query --scope resources
		[[ $output == *'id="g1"'* ]]
	done
	may_not emil cibadmin --query --scope resources

	may_not anna crm_resource --ban --resource g1 --node "$node"
	for user in bert carla dora; do
		may $user crm_resource --ban --resource g1 --node "$node"
		may $user crm_resource --clear --resource g1
	done

	for user in anna bert; do
		may_not $user crm_attribute --node "$node" --name standby --update off
	done
	may carla crm_attribute --node "$node" --name standby --update off

	for user in anna bert carla; do
		may_not $user crm_attribute --name maintenance-mode --update false
		may_not $user crm_resource --resource g1 --meta --set-parameter target-role --parameter-value Started
	done
	may dora crm_attribute --name maintenance-mode --update false
}
