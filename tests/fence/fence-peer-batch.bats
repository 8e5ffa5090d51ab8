#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# fence-peer-batch: requests to the helper `constraint` that wait at the same time share their calls of Pacemaker.
load ../support/stand-in-drbd.bash

setup_file() {
	install_stand_ins
}

setup() {
	begin_failover 4
	ASKED=() PEERS=()
}

teardown() {
	touch "$STAND_INS/go"
}

answer_of() { # NUMBER
	cat "$STAND_INS/answer-$1"
}

ask() { # VERB NUMBER: in the background
	"$HELPERS/constraint" <<<"$1"$'\n'"web-0$2"$'\n\n'"${PEERS[$2]:-kvm-01}"$'\nkvm-02\n30000' >"$STAND_INS/answer-$2" 3>&- 9>&- &
	ASKED[$2]=$!
}

has_backlog() { # COUNT
	ss -xlH | grep -qE "LISTEN +$1 .*constraint-1.socket"
}

# Holds back the next batch until open_gate. The first request is the leader's.
queue_up() { # VERB NUMBER...
	local number waiting=0
	exec 9>/run/relevo/constraint-batch.lock
	flock 9
	for number in "${@:2}"; do
		ask "$1" "$number"
		until_true 20 has_backlog $((waiting++))
	done
}

open_gate() {
	exec 9>&-
	wait "${ASKED[@]}" || true
}

# The first such call of cibadmin waits for the file "go".
hold_cibadmin() { # OPTION
	cat >"$STAND_INS/before-cibadmin" <<-END
		if [ "\$1" = $1 ] && mkdir $STAND_INS/held 2>/dev/null; then
			until [ -e $STAND_INS/go ]; do sleep 0.05; done
		fi
	END
}

# Just before the first such call of cibadmin, the constraint of web-02 becomes the peer's.
lose_race_at() { # OPTION
	cat >"$STAND_INS/before-cibadmin" <<-END
		if [ "\$1" = $1 ] && mkdir $STAND_INS/raced 2>/dev/null; then
			export CIB_file=$CIB
			printf '%s\n' replace web-02 kvm-01 kvm-02 kvm-01 30000 | PATH=/usr/sbin:/usr/bin $HELPERS/constraint >&2
		fi
	END
}

@test "four handlers share one update, its token rounds and one history, to place and to remove" {
	queue_up place 1 2 3 4
	open_gate
	[ "$(constraints)" = "web-01 web-02 web-03 web-04" ]
	for number in 1 2 3 4; do
		[[ $(answer_of $number) == "ok web-0$number-mirrors "*" kvm-01 kvm-02 1 1 1 1 1 1 0 0 kvm-02" ]]
	done
	[ "$(cut -d ' ' -f 1,2 "$CALLS" | paste -sd ,)" = \
		"crm_node,cibadmin --query,quorum round,cibadmin --modify,cibadmin --create,cibadmin --query,quorum round,stonith_admin --history" ]
	grep -q '^<cib .* epoch="5"' "$CIB"
	: >"$CALLS"
	queue_up remove 1 2 4
	open_gate
	[ "$(constraints)" = web-03 ]
	[[ $(answer_of 4) == "ok web-04-mirrors "*" kvm-01 - 1 1 1 1 1 0 0 0 kvm-02" ]]
	[ "$(count_calls 'cibadmin --delete')" = 1 ]
}

@test "without a majority of the nodes, each constraint of a batch raises the epoch twice" {
	sed -i 's|<node id="3" uname="quorum"/>||' "$CIB"
	queue_up place 1 2
	open_gate
	grep -q '^<cib .* epoch="5"' "$CIB"
}

@test "against a peer that is lost and not yet fenced, each constraint of a batch counts, too" {
	sed -i '/uname="kvm-01" in_ccm/s/in_ccm="false".*expected="down"/in_ccm="false" crmd="offline" join="member" expected="member"/' "$CIB"
	queue_up place 1 2 3
	open_gate
	[ "$(count_calls 'cibadmin --create')" = 1 ]
	grep -q '^<cib .* epoch="4"' "$CIB"
}

@test "against a peer that is a member, each constraint gets an update of its own" {
	sed -i '/uname="kvm-01" in_ccm/s/in_ccm="false".*expected="down"/in_ccm="true" crmd="online" join="member"/' "$CIB"
	queue_up place 1 2 3
	open_gate
	[[ $(count_calls 'cibadmin --create') == 3 && $(count_calls 'cibadmin --modify') == 0 ]]
	[ "$(constraints)" = "web-01 web-02 web-03" ]
}

@test "a request against a member is carried out beside a shared update against a peer that is down" {
	PEERS[2]=quorum
	queue_up place 1 2 3
	open_gate
	[ "$(count_calls 'cibadmin --create')" = 2 ]
	[ "$(constraints | xargs -n 1 | sort | xargs)" = "web-01 web-02 web-03" ]
}

@test "a batch adds its epochs to those that another host has added meanwhile" {
	echo "[ \$1 != --modify ] || sed -i '1s/ epoch=\"1\"/ epoch=\"12\"/' $CIB" >"$STAND_INS/before-cibadmin"
	queue_up place 1 2 3
	open_gate
	grep -q '^<cib .* epoch="15"' "$CIB"
}

@test "a batch keeps the distance to the CIB of a returning node, whether that is older or newer" {
	for epoch in 0 2; do
		sed "1s/ epoch=\"1\"/ epoch=\"$epoch\"/" "$CIB" >"$STAND_INS/other-$epoch.xml"
	done
	echo "for other in $STAND_INS/other-*; do CIB_file=\$other /usr/sbin/cibadmin \"\$@\" <$STAND_INS/input >/dev/null; done" |
		sed "1i [ \$1 != --create ] || cat >$STAND_INS/input; exec <$STAND_INS/input" >"$STAND_INS/before-cibadmin"
	: >"$STAND_INS/input"
	queue_up place 1 2 3
	open_gate
	[ "$(grep -ho ' epoch="[0-9]*"' "$STAND_INS/other-0.xml" "$CIB" "$STAND_INS/other-2.xml" | tr -dc 0-9)" = 345 ]
}

@test "while a node is joining, each constraint gets an update of its own" {
	sed -i '/<node_state id="3"/s/join="member"/join="down"/' "$CIB"
	queue_up place 1 2 3
	open_gate
	[[ $(count_calls 'cibadmin --create') == 3 && $(count_calls 'cibadmin --modify') == 0 ]]
}

@test "if more than two nodes are left, each constraint gets an update of its own" {
	sed -i 's|<node_state id="3".*|&<node_state id="4" uname="kvm-04" in_ccm="true" crmd="online" join="member"/>|' "$CIB"
	queue_up place 1 2 3
	open_gate
	[[ $(count_calls 'cibadmin --create') == 3 && $(count_calls 'cibadmin --modify') == 0 ]]
}

@test "during an upgrade to Pacemaker 3, each constraint gets an update of its own" {
	sed -i 's|\(<node_state id="3".*\)/>|\1><transient_attributes id="3"><instance_attributes id="s3"><nvpair id="f3" name="#feature-set" value="3.20.1"/></instance_attributes></transient_attributes></node_state>|' "$CIB"
	queue_up place 1 2 3
	open_gate
	[[ $(count_calls 'cibadmin --create') == 3 && $(count_calls 'cibadmin --modify') == 0 ]]
}

@test "a node that has lost its quorum unnoticed, or waits for it, gains no epoch by a batch" {
	for answer in "ok no" "error 110 it did not answer in time"; do
		echo "$answer" >"$STAND_INS/quorum"
		queue_up place 1 2 3
		open_gate
		[[ $(answer_of 1) == error*"not quorate" && $(answer_of 3) == error*"not quorate" && -z $(constraints) ]]
		grep -q '<cib .* epoch="1"' "$CIB"
	done
}

@test "a node that is cut off during a shared update does not add single updates to it" {
	echo "[ \$1 != --create ] || { echo error 5 no answer >$STAND_INS/quorum; exit 1; }" >"$STAND_INS/before-cibadmin"
	queue_up place 1 2 3
	open_gate
	[[ $(answer_of 2) == error*"not quorate" && $(count_calls 'cibadmin --create') == 1 ]]
}

@test "if Corosync cannot be asked, each constraint gets an update of its own" {
	echo "error 5 no answer" >"$STAND_INS/quorum"
	queue_up place 1 2 3
	open_gate
	[[ $(count_calls 'cibadmin --create') == 3 && $(count_calls 'cibadmin --modify') == 0 ]]
}

@test "if the epoch cannot be raised, each constraint gets an update of its own" {
	echo "[ \$1 != --modify ] || exit 1" >"$STAND_INS/before-cibadmin"
	queue_up place 1 2 3
	open_gate
	grep -q '^<cib .* epoch="4"' "$CIB"
}

@test "if the token round after the update finds no quorum, every handler of the batch is told" {
	echo "[ \$1 != --create ] || echo ok no >$STAND_INS/quorum" >"$STAND_INS/before-cibadmin"
	queue_up place 1 2
	open_gate
	[[ $(answer_of 1) == *" kvm-01 kvm-02 1 0 1 1 1 1 "* && $(answer_of 2) == *" kvm-01 kvm-02 1 0 1 1 1 1 "* ]]
}

@test "the peer's constraint of the last moment fails one request, and stays" {
	for verb in place remove; do
		rm -rf "$STAND_INS/raced"
		lose_race_at "$([ $verb = place ] && echo --create || echo --delete-all)"
		queue_up $verb 1 2 3
		open_gate
		[[ $(answer_of 1) == ok* && $(answer_of 2) == error* && $(answer_of 3) == ok* ]]
		grep -q 'web-02-expr-kvm-01' "$CIB"
		[ $verb = remove ] || printf '%s\n' replace web-02 kvm-02 kvm-01 kvm-02 30000 | "$HELPERS/constraint"
	done
	[ "$(constraints)" = web-02 ]
}

@test "the request of a helper that has ended is not carried out" {
	queue_up place 1 2 3
	kill_and_wait -KILL --pid "${ASKED[2]}"
	open_gate
	[ "$(constraints)" = "web-01 web-03" ]
}

@test "if the leader is killed, the others do the work" {
	hold_cibadmin --create
	queue_up place 1 2 3
	exec 9>&-
	until_true 20 test -e "$STAND_INS/held"
	kill_and_wait -KILL --pid "${ASKED[1]}"
	wait "${ASKED[2]}" "${ASKED[3]}"
	[[ $(answer_of 2) == ok* && $(answer_of 3) == ok* ]]
	[ "$(constraints)" = "web-02 web-03" ]
}

# Otherwise a handler could return its verdict for a constraint that is about to be removed.
@test "a removal whose handler has given up is complete before the next request is looked at" {
	queue_up place 1 2
	open_gate
	hold_cibadmin --delete-all
	queue_up remove 1 2
	exec 9>&-
	until_true 20 test -e "$STAND_INS/held"
	kill_and_wait -KILL --pid "${ASKED[2]}"
	: >"$CALLS"
	run -0 "$HELPERS/constraint" <<<$'place\nweb-02\nkvm-02\nkvm-01\nkvm-02\n300'
	[[ $output == *"has not answered an earlier request yet" && ! -s $CALLS ]]
	ask place 2
	touch "$STAND_INS/go"
	wait "${ASKED[1]}" "${ASKED[2]}"
	[ "$(constraints)" = web-02 ]
}

@test "a helper for another CIB neither answers the cluster's handlers nor waits for them" {
	queue_up place 1
	run -0 env CIB_file="$CIB" "$HELPERS/constraint" <<<$'look\nweb-02\nkvm-02\nkvm-01\nkvm-02\n5000'
	[[ $output == "ok web-02-mirrors "* ]]
	[ -z "$(constraints)" ]
	open_gate
}

@test "a node that has lost its quorum unnoticed gains no epoch by a series of single updates" {
	sed -i '/uname="kvm-01" in_ccm/s/in_ccm="false".*expected="down"/in_ccm="true" crmd="online" join="member"/' "$CIB"
	echo "ok no" >"$STAND_INS/quorum"
	queue_up place 1 2 3
	open_gate
	[[ $(answer_of 3) == error*"not quorate" && -z $(constraints) ]]
}

@test "a series of single updates ends when the node is cut off" {
	sed -i '/uname="kvm-01" in_ccm/s/in_ccm="false".*expected="down"/in_ccm="true" crmd="online" join="member"/' "$CIB"
	queue_up place 1 2 3
	echo "[ \"\$1\" != --create ] || echo 'ok no' >$STAND_INS/quorum" >>"$STAND_INS/before-cibadmin"
	open_gate
	[ "$(constraints)" = web-01 ]
}
