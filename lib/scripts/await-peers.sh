#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# await-peers: delays the start of corosync-qdevice until a new Corosync has met the nodes that run.
# When the daemon registers, Corosync announces the quorum device's votes before its own. If that
# happens while a membership forms, each node that does not know this node yet aborts (Corosync 3.1.7,
# "assert(sender_node != NULL)" in votequorum.c). A boot starts both programs in just that order.
# usage: await-peers   returns when all nodes are members, or when the others would have been found
set -u

# A later restart of corosync-qdevice is not delayed, because the node lacks the device's vote meanwhile.
NEW_SECONDS=10

# Unlike the keys runtime.members, this list changes only at the end of a synchronisation.
count_members() {
	timeout 3 corosync-quorumtool -l -i | grep -cE '^ *[1-9][0-9]* '
}

# Sets $age. Fails if Corosync does not run.
corosync_is_younger_than() { # SECONDS
	age=$(ps -o etimes= -C corosync | sort -n | head -n 1)
	[ -n "$age" ] && [ "$age" -lt "$1" ]
}

corosync_is_younger_than $NEW_SECONDS || exit 0
keys=$(timeout 3 corosync-cmapctl nodelist.node. runtime.config.totem.token) || exit 0
nodes=$(echo "$keys" | sed -n 's/^nodelist\.node\.\([0-9]*\)\..*/\1/p' | sort -u | wc -l)
token_ms=$(echo "$keys" | sed -n 's/^runtime\.config\.totem\.token (u32) = //p')
# With Corosync's or relevo's ping intervals, knet brings a link up within the token timeout.
end=$((age + ${token_ms:-0} / 1000 + 2))
while corosync_is_younger_than $end && [ "$(count_members)" -lt "$nodes" ]; do
	sleep 0.2
done
