#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# fence-peer-batch: requests to the helper `constraint` that wait at the same time share their reads of the CIB.
load ../support/stand-in-drbd.bash

setup_file() {
	install_stand_ins
}

setup() {
	begin_failover 4
	ASKED=()
}

teardown() {
	touch "$STAND_INS/go"
}

answer_of() { # NUMBER
	cat "$STAND_INS/answer-$1"
}

ask() { # VERB NUMBER: in the background
	"$HELPERS/constraint" <<<"$1"$'\n'"web-0$2"$'\n\n'"kvm-01"$'\nkvm-02\n30000' >"$STAND_INS/answer-$2" 3>&- 9>&- &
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

@test "four handlers share their reads and one history, and each change follows a token round" {
	queue_up place 1 2 3 4
	open_gate
	[ "$(constraints)" = "web-01 web-02 web-03 web-04" ]
	for number in 1 2 3 4; do
		[[ $(answer_of $number) == "ok web-0$number-mirrors "*" kvm-01 kvm-02 1 1 1 1 1 1 0 0 kvm-02" ]]
	done
	[[ $(count_calls crm_node) == 1 && $(count_calls 'cibadmin --query') == 2 && $(count_calls stonith_admin) == 1 ]]
	[[ $(epoch) == 9 && $(count_calls 'quorum round') == 9 ]]
	: >"$CALLS"
	queue_up remove 1 2 4
	open_gate
	[ "$(constraints)" = web-03 ]
	[[ $(answer_of 4) == "ok web-04-mirrors "*" kvm-01 - 1 1 1 1 1 0 0 0 kvm-02" ]]
	[ "$(count_calls 'cibadmin --delete')" = 3 ]
}

# As a joining node does, each file other-* gets all changes.
mirror_changes() {
	cat >"$STAND_INS/before-cibadmin" <<-END
		case "\$*" in *--xml-pipe*) cat >$STAND_INS/input ;; *) : >$STAND_INS/input ;; esac
		for other in $STAND_INS/other-*.xml; do
			CIB_file=\$other /usr/sbin/cibadmin "\$@" <$STAND_INS/input >/dev/null 2>&1
		done
		exec <$STAND_INS/input
	END
}

@test "a joining node gets both changes of a constraint, or neither if it has the opposite one" {
	cp "$CIB" "$STAND_INS/before"
	printf '%s\n' place web-02 kvm-01 kvm-02 kvm-01 30000 | "$HELPERS/constraint"
	sed 's/ epoch="3"/ epoch="2"/' "$CIB" >"$STAND_INS/other-own.xml"
	sed 's/ epoch="1"/ epoch="0"/' "$STAND_INS/before" >"$STAND_INS/other-old.xml"
	sed 's/ epoch="1"/ epoch="2"/' "$STAND_INS/before" >"$STAND_INS/other-new.xml"
	cp "$STAND_INS/before" "$CIB"
	mirror_changes
	queue_up place 2
	open_gate
	[[ $(epoch) -ge 3 && $(CIB=$STAND_INS/other-own.xml epoch) == 2 ]]
	[[ $(CIB=$STAND_INS/other-old.xml epoch) == $(($(epoch) - 1)) ]]
	[[ $(CIB=$STAND_INS/other-new.xml epoch) == $(($(epoch) + 1)) ]]
	[ "$(CIB=$STAND_INS/other-new.xml constraints)" = "$(constraints)" ]
}

@test "a node that has lost its quorum unnoticed, waits for it, or cannot ask Corosync changes nothing" {
	for answer in "ok no" "error 110 it did not answer in time" "error 5 no answer"; do
		echo "$answer" >"$STAND_INS/quorum"
		: >"$CALLS"
		queue_up place 1 2 3
		open_gate
		[[ $(answer_of 1) == error*"not quorate" && $(answer_of 3) == error*"not quorate" ]]
		[[ $(epoch) == 1 && $(count_calls quorum) == 1 ]]
	done
}

# Runs the requests once for each of their changes, during which the node is cut off.
expect_one_epoch_after_cut() { # VERB CHANGES
	local change
	cp "$CIB" "$STAND_INS/before"
	for ((change = 1; change <= $2; change++)); do
		cp "$STAND_INS/before" "$CIB"
		echo "ok yes" >"$STAND_INS/quorum"
		: >"$CALLS"
		cat >"$STAND_INS/before-cibadmin" <<-END
			[ \$1 != --query ] || return
			if [ \$(grep -c '^cibadmin --[^q]' $CALLS) = $change ]; then
				echo ok no >$STAND_INS/quorum
				xmllint --xpath 'string(/cib/@epoch)' $CIB >$STAND_INS/epoch-$1-$change
			fi
		END
		queue_up "$1" 1 2 3
		open_gate
		[ "$(epoch)" = $(($(cat "$STAND_INS/epoch-$1-$change") + 1)) ]
	done
}

@test "a node that is cut off during any change ends one epoch ahead" {
	expect_one_epoch_after_cut place 4
	expect_one_epoch_after_cut remove 2
}

@test "a change waits for that of another helper on this host" {
	exec 9>/run/relevo/cib-change.lock
	flock 9
	run -0 "$HELPERS/constraint" <<<$'place\nweb-02\nkvm-02\nkvm-01\nkvm-02\n1500'
	[[ $output == error* && $(count_calls 'cibadmin --query') -ge 1 && $(epoch) == 1 ]]
}

@test "unfence-peer deletes the start preference that an older release has left" {
	cibadmin --create --scope constraints \
		--xml-text "<rsc_location id='relevo-early-start-9' node='kvm-01' score='50000' rsc-pattern='web'/>"
	queue_up look 1
	open_gate
	grep -q relevo-early-start "$CIB"
	queue_up tidy 1
	open_gate
	run -1 grep relevo-early-start "$CIB"
	grep -q 'rsc_location id="none"' "$CIB"
}

@test "if the token round after the update finds no quorum, every handler of the batch is told" {
	echo "! grep -q fence-by-handler-web-02 $CIB || echo ok no >$STAND_INS/quorum" >"$STAND_INS/before-cibadmin"
	queue_up place 1 2
	open_gate
	[[ $(answer_of 1) == *" kvm-01 kvm-02 1 0 1 1 1 1 "* && $(answer_of 2) == *" kvm-01 kvm-02 1 0 1 1 1 1 "* ]]
}

@test "the peer's constraint of the last moment fails one request, and stays" {
	for verb in place remove; do
		rm -rf "$STAND_INS/raced"
		lose_race_at "$([ $verb = place ] && echo --create || echo --delete)"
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
	hold_cibadmin --delete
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
