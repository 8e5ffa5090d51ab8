# SPDX-License-Identifier: GPL-2.0-or-later
# alone: what the suites share that have a cluster of one node, their own.
load "${BASH_SOURCE[0]%/*}/node.bash"

# A cluster in this network; pacemaker begins with these words, if there are any.
begin_cluster() { # NETWORK [WORDS...]
	(cd "$TESTS/lab" && python3 -B -) <<-END
		import cluster
		cluster.configure({"name": "alone", "kind": "ns", "network": "$1", "nodes": ["$(uname -n)"],
		                   "token_ms": 1000, "consensus_ms": None, "transition_delay_ms": 50})
	END
	corosync 3>&- 4>&-
	until_true 20 corosync-cmapctl -g totem.version
	setsid -f "${@:2}" pacemakerd >/dev/null 2>&1 3>&- 4>&-
	until_true 60 is_online
}

# bats waits for all that it has started; such a node has nothing else of these names.
end_cluster() {
	kill_and_wait -KILL 'corosync|pacemaker' || true
}

is_online() {
	crm_mon -1 2>/dev/null | grep -q "Online: \[ $(uname -n) \]"
}
