#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# mirror-peers: the agent mirror on DRBD 9 with three nodes, one of them a diskless tiebreaker, while
# links and nodes fail. DRBD is a fake that plays the states of fakes/three-nodes, where it also says
# which page of DRBD's own documentation they are from. recorded/drbd9 has what drbdsetup 9.22 said of a
# module 9.2.16 on the nodes a, b and c: the events, and of some states "status --json" and "show", too;
# recorded/drbd9.1 has the same of a module 9.1.23.
load ../../support/node.bash
load ../../support/drbd9.bash

STORIES=$TESTS/fakes/three-nodes
RECORDED=$TESTS/recorded/drbd9
export DRBD_NOW=$BATS_TEST_TMPDIR/now
HURRY=META_timeout=5000 # for what fails only once its time is over

setup() {
	mkdir -p "$BATS_TEST_TMPDIR/bin"
	cp "$TESTS/../build/fakes/drbdsetup" "$BATS_TEST_TMPDIR/bin"
	fake crm_attribute <<<'exit 0' # there is no cluster; the agent's state has the score, too
	fake attrd_updater <<<'exit 105' # no other node has one
	fake drbdadm <<-'END'
		echo "${*#-c}" >>"${0%/*}/../asked"
		case $* in
		*--protocol=[BC]*--on-congestion=[pd]* | *--on-congestion=[pd]*--protocol=[BC]*) false ;;
		*--protocol=[BC]*--on-congestion=block*) ;;
		*--protocol=[BC]*) [ "${DRBD_NET#*on-congestion}" = "$DRBD_NET" ] ;;
		esac || {
			echo "r0: Failure: (155) on-congestion policy pull-ahead only with prot A allowed" >&2
			exit 10
		}
		case $* in
		*adjust*) exec drbdsetup up ;;
		*--allow-two-primaries=yes*) : >"$DRBD_NOW.two" ;;
		*--allow-two-primaries=no*) rm -f "$DRBD_NOW.two" ;;
		esac
	END
	[ -b /dev/drbd0 ] || mknod /dev/drbd0 b 147 0
}

# Becomes the agent on a node: agent NODE ACTION [VARIABLE...]
agent() {
	export DRBD_NODE="$1" OCF_RESOURCE_INSTANCE=r0 OCF_RESKEY_drbd_resource=r0 \
		OCF_RESKEY_drbdconf=/dev/null OCF_RESKEY_diskless="${DISKLESS-tiebreaker}" \
		OCF_RESKEY_fail_promote_early_if_peer_primary=true OCF_RESKEY_wfc_timeout=0 \
		FULL_REASONS=1 META_timeout=20000 \
		META_clone_max=3 META_promoted_max=1 META_notify=true "${@:3}"
	exec "$AS_PACEMAKER/mirror" "$2"
}

# Calls it.
act() {
	complaint agent "$@"
}

# An action must end with this code and say this; - for nothing: is CODE WORDS NODE ACTION [VARIABLE...]
is() {
	act "${@:3}"
	[ "$status" = "$1" ] || fail "$4 on $3: $status, not $1: $stderr"
	[ "$2" = - ] || [[ $stderr == *"$2"* ]] || fail "$4 on $3 does not say '$2': $stderr"
}

now_is() {
	[ "$(cat "$DRBD_NOW")" = "$1" ] || fail "not $1, but $(cat "$DRBD_NOW")"
}

# Each call below finds the state of one node alone.
forget() {
	rm -f /run/relevo/mirror-r0*
}

# After monitor: a score is what pacemaker goes by. Only a node with a quorum and UpToDate data has one.
check_score() { # STATE
	local line score good=0
	while read -r line; do
		[[ $line != score=* ]] || score=${line#score=}
	done </run/relevo/mirror-r0.wanted
	[[ $1 != ?Uq ]] || good=1
	((good == (score > 0))) || fail "$fails: a node that is $1 has the score $score"
}

# Monitor returns this on a node, and names each peer that it does not see, and no other.
check_monitor() { # NODE CODE LINKS
	local peer
	act "$1" monitor
	[ "$status" = "$2" ] || fail "$fails: monitor on $1: $status, not $2: $stderr" || return
	for peer in a b c; do
		[ "$peer" != "$1" ] || continue
		if [[ $3 == *$1$peer* || $3 == *$peer$1* ]] && [[ ${now[$peer]} != --- ]]; then
			[[ $stderr != *"has lost '$peer'"* ]] || fail "$fails: $1 sees $peer: $stderr" || return
		else
			[[ $stderr == *"has lost '$peer'"* ]] || fail "$fails: $1 has lost $peer: $stderr" || return
		fi
	done
	[[ ${now[$1]} != P?- || $stderr == *"has lost DRBD's quorum, and its I/O waits"* ]] ||
		fail "$fails: $1 has no quorum: $stderr"
}

# A node is promoted if it may be, and else the reason says what is in the way.
check_promotion() { # NODE MAY
	act "$1" promote
	if [[ $2 == *$1* ]]; then
		[ "$status" = 0 ] || fail "$fails: $1 may be promoted: $stderr"
		return
	fi
	[ "$status" = 1 ] || fail "$fails: promote on $1: $status: $stderr" || return
	case $1${now[$1]} in
	b??-) reason_has "DRBD has no quorum without the peer" ;;
	b?O*) reason_has "(here Outdated; " && reason_has "'a' not connected" ;;
	b*) reason_has "the peer 'a' is primary" ;;
	c??-) reason_has "DRBD has no quorum" ;;
	c*) reason_has "only votes (diskless=tiebreaker)" ;;
	esac
}

play_stories() {
	local fails links a b c may says node count=0
	local -A now code
	while read -r fails links a b c code[a] code[b] code[c] may says; do
		[[ $fails != '#'* ]] || continue
		now=([a]=$a [b]=$b [c]=$c)
		for node in a b c; do
			[ "${now[$node]}" != --- ] || continue
			forget
			echo "$links $a $b $c" >"$DRBD_NOW"
			check_monitor "$node" "${code[$node]}" "$links" || return
			check_score "${now[$node]}" || return
			[[ ${now[$node]} == P* ]] || check_promotion "$node" "$may" || return
		done
		count=$((count + 1))
	done <"$STORIES"
	[ $count -ge 31 ] || fail "only $count stories"
}

# Runs a function of this file where DRBD 9 is.
in_drbd9() {
	local names
	names=$(declare -F | cut -d ' ' -f 3)
	# shellcheck disable=SC2086 # a list
	export -f $names
	export AS_PACEMAKER STORIES RECORDED HURRY
	with_drbd9 a bash -ec "$*"
}

# State and node, what monitor returned there, and what it said.
replay() {
	local code says
	while read -r RECORD code says; do
		export RECORD
		forget
		is "$code" "${says:--}" "${RECORD##*-}" monitor
	done <<-'END'
		connected-a 8
		connected-b 0
		connected-c 0
		outdated-a 191 has lost 'b': not connected since
		outdated-b 190 has a disk that is Outdated; has lost 'a': not connected since
		outdated-c 0
		syncing-a 191 synchronises 'b': SyncSource since
		syncing-b 190 is being synchronised: SyncTarget since
		detached-a 191 has a peer 'b' with a disk that is Diskless since
		detached-b 190 has a disk that is Diskless since
		suspended-a 191 has lost DRBD's quorum, and its I/O waits; has lost 'c': not connected; has lost 'b'
		suspended-b 190 has lost 'a': not connected since
		suspended-c 190 has lost 'a': not connected since
		taken-over-b 191 has lost 'a': not connected since
		returned-a 0
		alone-a 190 has lost 'c': not connected; has lost 'b': StandAlone since
		lost-client-a 191 has its I/O suspended: fencing; has lost 'c': not connected; synchronises 'b'
	END
}

# What a module refused, and in which state, the action, and what the agent says then.
refuse() {
	local action says
	while read -r REFUSAL RECORD action says; do
		export REFUSAL RECORD
		forget
		is 1 "$says" "${RECORD##*-}" "$action" $HURRY
	done <<-'END'
		open suspended-a demote it is held open
		read connected-c stop it is held open
		by-peer suspended-c promote Declined by peer b
	END
}

# bats test_tags=night
@test "what a real module said is understood" {
	fake drbdsetup <<-'END'
		case $1 in
		events2) part=0 ;;
		status) part=1 ;;
		show) part=2 ;;
		*) sed '$d' "$RECORDED/refused-$REFUSAL" >&2 && exit "$(sed -n '$s/exit //p' "$RECORDED/refused-$REFUSAL")" ;;
		esac
		exec awk -v part=$part '/^%%$/ { at++; next } at + 0 == part' "$RECORDED/$RECORD"
	END
	in_drbd9 replay
	RECORDED+=.1
	in_drbd9 replay
	DISKLESS=client in_drbd9 refuse
}

# Each word of the fake's must be in the same line of the recording.
is_as_recorded() { # STATE NODE
	awk '/^%%$/ { exit } /^exists path/ { next } NR == FNR { fake[++lines] = $0; next } {
		count = split(fake[++line], words)
		for (i = 1; i <= count; i++)
			if (!index(" " $0 " ", " " words[i] " ")) {
				print "the fake has " words[i] ", but not: " $0
				wrong = 1
			}
	} END { exit wrong || line != lines || !line }' \
		<(DRBD_UTILS=9.22 DRBD_NODE=$2 drbdsetup events2) "$RECORDED/$1-$2" || fail "$1 on $2"
}

@test "the fake of DRBD 9 says what a real module said" {
	local state now node
	PATH=$BATS_TEST_TMPDIR/bin:$PATH
	while read -r state now; do
		echo "$now" >"$DRBD_NOW"
		for node in a b c; do
			[ ! -e "$RECORDED/$state-$node" ] || is_as_recorded "$state" "$node"
		done
	done <<-'END'
		connected ab+ac+bc PUq SUq SDq
		outdated ac+bc PUq SOq SDq
		suspended bc PU- SUq SDq
		taken-over bc PU- PUq SDq
		returned ab+ac+bc SUq PUq SDq
	END
}

live() {
	echo "ab+ac+bc --- SUq SDq" >"$DRBD_NOW"
	forget
	is 7 - a monitor
	is 0 - a start
	now_is "ab+ac+bc SUq SUq SDq"
	is 0 - a monitor
	is 0 - a promote
	is 8 - a monitor
	is 0 - a notify META_notify_type=post META_notify_operation=promote
	is 0 - a demote
	is 0 - a monitor
	is 0 - a stop
	now_is "ab+ac+bc --- SUq SDq"
}

# A degraded monitor would hold up the takeover: see mirror_awaits_takeover().
lose_primary() {
	forget
	echo "ab+ac+bc PUq SUq SDq" >"$DRBD_NOW"
	is 0 - b monitor
	echo "bc --- SUq SDq" >"$DRBD_NOW"
	is 0 "has lost 'a': not connected since" b monitor
	is 0 "has lost 'a': not connected since" b monitor
	sed -i 's/^since=.*/since=1000000000/' /run/relevo/mirror-r0
	is 190 "has lost 'a': not connected since 2001" b monitor
	echo "ab+ac+bc SUq SUq SDq" >"$DRBD_NOW"
	is 0 - b monitor
	echo "bc --- SUq SDq" >"$DRBD_NOW" # it was no primary
	is 190 "has lost 'a': not connected since" b monitor
}

@test "a secondary that has just lost its primary is not degraded yet" {
	in_drbd9 lose_primary
}

wait_for_quorum() {
	echo "bc MU- SUq SDq" >"$DRBD_NOW"
	forget
	is 191 "has lost DRBD's quorum, and its I/O waits" a monitor
	is 1 "held open by" a demote $HURRY
	[[ $stderr == *"drbdadm secondary --force"* ]] || fail "$stderr"
}

@test "a demotion that fails without a quorum says how to end the I/O that waits" {
	in_drbd9 wait_for_quorum
}

@test "start, promote, notify, demote and stop with two peers" {
	in_drbd9 live
}

# What auto-promote does when somebody mounts the mirror, or drbd-reactor before it starts a service.
leave_to_others() {
	echo "ab+ac+bc --- SUq SDq" >"$DRBD_NOW"
	forget
	is 0 - a start
	echo "ab+ac+bc MUq SUq SDq" >"$DRBD_NOW"
	is 190 "mirror 'r0' was promoted outside the cluster" a monitor
	is 1 "must not promote DRBD resource 'r0': promoted outside the cluster, and held open by" a promote
	is 0 - a start
	is 0 - a demote
	is 0 "" a stop
	now_is "ab+ac+bc MUq SUq SDq"
	echo "ab+ac+bc SUq SUq SDq" >"$DRBD_NOW" # DRBD demotes it once it is closed
	is 0 - a monitor
	is 0 - a promote
	is 8 - a monitor
	echo "ab+ac+bc MUq SUq SDq" >"$DRBD_NOW" # now the cluster has mounted it
	is 8 - a monitor
	is 1 "held open by" a stop $HURRY
}

# bats test_tags=night
@test "a mirror that somebody else has promoted is said, and never demoted" {
	in_drbd9 leave_to_others
}

# drbd-utils before 9.29 do not tell whether a device is open.
leave_open() {
	mount -t tmpfs block /sys/block
	mkdir -p /sys/block/drbd0/holders/dm-7
	forget
	echo "ab+ac+bc SUq SUq SDq" >"$DRBD_NOW"
	is 0 - a start
	echo "ab+ac+bc MUq SUq SDq" >"$DRBD_NOW"
	is 1 "promoted outside the cluster, and held open by device dm-7" a promote
	is 0 - a stop
	now_is "ab+ac+bc MUq SUq SDq"
}

@test "... by older tools, too, and with an older module" {
	DRBD_UTILS=9.22 in_drbd9 leave_open
	DRBD_UTILS=unknown in_drbd9 leave_open
}

stop_read() {
	forget
	echo "ab+ac+bc RUq SUq SDq" >"$DRBD_NOW"
	is 0 - a stop
	now_is "ab+ac+bc --- SUq SDq"
}

@test "stop waits until nobody reads the mirror" {
	in_drbd9 stop_read
}

# What attrd_updater is told while r0 is on a, in a plain clone; it is told in a process of its own.
tell_score() {
	echo "$1" >"$DRBD_NOW"
	is "$2" "" a monitor OCF_RESKEY_role_by=consumer
	until_true 20 grep -q "mirror-r0-score $3" "$BATS_TEST_TMPDIR/told"
}

tell_scores() {
	forget
	tell_score "ab+ac+bc PUq SUq SDq" 0 "--update 10000"
	tell_score "bc PU- SUq SDq" 190 "--update 0"
	is 0 - a stop OCF_RESKEY_role_by=consumer
	until_true 20 grep -q "mirror-r0-score --delete" "$BATS_TEST_TMPDIR/told"
}

@test "with role_by=consumer a node attribute has the score" {
	fake attrd_updater <<<'echo "$*" >>"${0%/*}/../told"'
	in_drbd9 tell_scores
}

# The signal arrives just after the agent has removed its record of the problem.
kill_and_tell() {
	forget
	echo "ab+ac+bc SUq SUq SDq" >"$DRBD_NOW"
	is 0 - a monitor
	printf '%s\n' 'relevo-state 1' reason=old >/run/relevo/mirror-r0.problem
	mkdir "$BATS_TEST_TMPDIR/killing"
	printf '#!/bin/sh\nexec strace -P /run/relevo/mirror-r0.problem -e inject=unlink,unlinkat:signal=USR1 %s "$@"\n' \
		"$AS_PACEMAKER/mirror" | install /dev/stdin "$BATS_TEST_TMPDIR/killing/mirror"
	AS_PACEMAKER=$BATS_TEST_TMPDIR/killing act a monitor
	[[ $status = 138 && ! -e /run/relevo/mirror-r0.problem ]] || fail "$status: $stderr" || return
	is 0 - a monitor
	until_true 10 grep -qs mirror-r0-problem "$BATS_TEST_TMPDIR/told"
}

@test "the attribute of a problem goes although Pacemaker kills the monitor that has seen its end" {
	fake attrd_updater <<<'echo "$*" >>"${0%/*}/../told"'
	in_drbd9 kill_and_tell
}

# On a, whose I/O waits for the quorum.
tell_stranded() {
	forget
	echo "bc PU- SUq SDq" >"$DRBD_NOW"
	act a monitor META_on_node=a
	until_true 20 grep -q "master-r0 .*--update 10000" "$BATS_TEST_TMPDIR/told"
	fake attrd_updater <<<"echo 'name=\"master-r0\" host=\"b\" value=\"1000\"'"
	act a monitor META_on_node=a
	until_true 20 grep -q "master-r0 .*--delete" "$BATS_TEST_TMPDIR/told"
}

@test "a primary without DRBD's quorum keeps its promotion score until another node has one" {
	fake crm_attribute <<<'echo "$*" >>"${0%/*}/../told"'
	in_drbd9 tell_stranded
}

@test "a node without a disk is promoted if it is a client, and only then" {
	echo "bc --- SUq SDq" >"$DRBD_NOW"
	DISKLESS=client in_drbd9 'forget; is 190 "lost" c monitor; is 0 - c promote'
	now_is "bc --- SUq PDq"
}

decline() {
	forget
	is 190 "has lost 'a'" c monitor
	is 1 "Declined by peer b" c promote $HURRY
}

@test "a client that has lost the primary is not promoted: the peer between them declines" {
	echo "ab+bc PUq SUq SDq" >"$DRBD_NOW"
	DISKLESS=client in_drbd9 decline
	now_is "ab+bc PUq SUq SDq"
}

# Runs it on b, by the COMMAND before it. For a host without a ring it is its own source.
start_ringd() { # COMMAND...
	DRBD_NODE=b "$@" ringd --node=b --ring=false --multicast=false >"$BATS_TEST_TMPDIR/ringd" 2>&1 3>&- &
	ringd=$!
	until_true 20 test -S /run/relevo/ringd.sock
}

fail_guest() {
	forget
	echo "ab+ac+bc SUq PUq SDq" >"$DRBD_NOW"
	is 1 "was demoted by force, and fails all I/O" a monitor OCF_RESKEY_role_by=consumer
	is 190 "was demoted by force, and fails all I/O" a monitor
}

# Seen with 9.2.19 and quorum majority: the guest had just come when its node lost both peers. They went on,
# and it was left running with I/O errors.
@test "a mirror that was demoted by force below its guest has failed, so that pacemaker restarts that" {
	mv "$BATS_TEST_TMPDIR/bin/drbdsetup" "$BATS_TEST_TMPDIR/bin/whole"
	fake drbdsetup <<<'whole "$@" | sed s/force-io-failures:no/force-io-failures:yes/'
	in_drbd9 fail_guest
}

leave_tiebreaker_out() {
	forget
	mount --bind "$BATS_TEST_TMPDIR/bin/quorum" /usr/libexec/relevo/quorum
	echo "ab+ac+bc SUq SUq SDq" >"$DRBD_NOW"
	is 0 - a promote OCF_RESKEY_require_fencing=true
}

@test "a fencing policy need not be that of a peer without a disk" {
	fake quorum <<<'echo "ok yes"'
	DRBD_FENCING=yes in_drbd9 leave_tiebreaker_out
}

# Has the target's ringd open or close its end, and answer this.
ask_window() { # VERB MS [ANSWER]
	local said
	said=$(timeout 60 python3 -c "import socket, sys
end = socket.socket(socket.AF_UNIX)
end.connect('/run/relevo/ringd.sock')
end.send(sys.argv[1].encode() + b'\n')
print(end.recv(1000).decode(), end='')" "window 20000 $1 $2 b "$'vm\tsource\tb\t/etc/hosts\t'"${PROTOCOL-C}r0")
	[[ $said == "${3-ok }"* ]] || fail "$1: $said"
}

move() {
	local ringd
	echo "ab+bc PUq SUq SDq" >"$DRBD_NOW" # the tiebreaker has lost a
	start_ringd env
	ask_window open 60000
	now_is "ab+bc PUq PUq SDq"
	ask_window close 0
	now_is "ab+bc PUq SUq SDq"
	kill $ringd
	wait $ringd
}

# What drbdadm was asked for were these net-options: asked_for WORDS...
asked_for() {
	run grep -o "net-options.*" "$BATS_TEST_TMPDIR/asked"
	[ "$output" = "$(printf 'net-options %s\n' "$@")" ] || fail "$output"
}

@test "a live move opens the connection between its two ends, and no other" {
	in_drbd9 move
	asked_for "--protocol=C --allow-two-primaries=yes --on-congestion=block r0:a" \
		"--protocol=C --allow-two-primaries=no --on-congestion=block r0:a"
}

@test "... also one with protocol A that is not to hold up its writers, and puts that back" {
	PROTOCOL=A DRBD_NET="protocol A;
		on-congestion pull-ahead;" in_drbd9 move
	asked_for "--protocol=C --allow-two-primaries=yes --on-congestion=block r0:a" \
		"--protocol=A --allow-two-primaries=no --on-congestion=pull-ahead r0:a"
}

move_without() {
	local ringd
	echo "ab+ac+bc PUq SUq SDq" >"$DRBD_NOW"
	start_ringd setpriv --bounding-set=-sys_admin
	ask_window open 60000 "error 1 DRBD 9 demands CAP_SYS_ADMIN (restart ringd; "
	kill $ringd
	wait $ringd
}

@test "a ringd that may not open mirrors of DRBD 9 says what it lacks" {
	in_drbd9 move_without
}

# The journal of a target whose window is over, and the helper that closes it.
close_alone() {
	local said
	mkdir -p /run/relevo
	printf '%s\n' "relevo-state 1" $'window=vm\ttarget\tb\t/etc/hosts\tAr0' until=1 >/run/relevo/window-vm
	said=$(/usr/libexec/relevo/window <<<settle)
	[ "$said" = "ok 0" ] || fail "$said"
	[ ! -e /run/relevo/window-vm ]
}

# DRBD 9 frees them only with the connection (drbd_main.c, drbd_destroy_connection), and lets no two ends
# connect that differ in them (drbd_receiver.c, receive_protocol).
@test "a window's options are restored although the peers have parted: the connection keeps them" {
	fake drbdsetup <<<"cat $RECORDED/alone-a"
	in_drbd9 close_alone
	asked_for "--protocol=A --allow-two-primaries=no r0:b" # 0.13.3 noted no more, and changed no more
}

# bats test_tags=slow,night
@test "each link and each node that fails, and every two in both orders: monitor, score and promotion" {
	in_drbd9 play_stories
}

explain_delay() {
	echo "ab+ac+bc $1 SUq SDq" >"$DRBD_NOW"
	printf '%s\n' action=off plug=nobody uri=qemu:///system explain=1 role_delay=60 |
		DRBD_NODE=a fence_domain
}

@test "a fence agent's role_delay counts the primary volumes of DRBD 9" {
	run in_drbd9 explain_delay PUq
	[[ $output == *"wait 30 s (role_delay 60 s: 1 primary volume here)"* ]] || fail "$output"
	run in_drbd9 explain_delay SUq
	[[ $output == *"wait 60 s (role_delay 60 s: nothing here)"* ]] || fail "$output"
}

# The configuration of docs/three-sites.md: page LANGUAGE
page() {
	mkdir -p "$BATS_TEST_TMPDIR/$1"
	python3 -B "$TESTS/support/pages.py" blocks "$1" "$BATS_TEST_TMPDIR/$1"
	echo "$BATS_TEST_TMPDIR/$1/three-sites-1"
}

@test "drbdadm of DRBD 9 takes the page's configuration, and r0:b as the connection with b" {
	export DRBD_DRIVER_VERSION_OVERRIDE=9.2.16
	sed 's/<SECRET>/of-this-test/' "$(page drbd)" >"$BATS_TEST_TMPDIR/r0.res"
	run unshare -u bash -c 'hostname a && drbdadm -d -c "$0" "$@"' "$BATS_TEST_TMPDIR/r0.res" \
		net-options --protocol=C --allow-two-primaries=yes r0:b
	[ "$status" = 0 ] && [ "$(grep -c '^drbdsetup' <<<"$output")" = 1 ] || fail "$output"
	[[ $output == *"drbdsetup net-options r0 1 "*"--allow-two-primaries=yes"* ]]
}

# What pacemaker does now.
plan() { # [EVENT OPTIONS...]
	crm_simulate --xml-file cib.xml --simulate --save-output next.xml "$@" >said
	mv next.xml cib.xml
}

score() { # NODE [SCORE]
	python3 -B "$TESTS/support/cib.py" attribute cib.xml "$1" "${SCORE-master-r0}" "${@:2}"
}

# With role_by=consumer, as the page says it.
# bats test_tags=night
@test "the rule of a guest that moves live takes it away from a node without a quorum, if there is another" {
	cd "$BATS_TEST_TMPDIR"
	python3 -B "$TESTS/support/cib.py" empty a b c >cib.xml
	export CIB_file=$PWD/cib.xml
	crm_attribute --name stonith-enabled --update false
	crm configure load update - <<-END
		primitive r0 ocf:relevo:mirror params drbd_resource=r0 role_by=consumer diskless=tiebreaker op monitor interval=10s
		clone m0 r0 meta clone-max=3 interleave=true
		primitive vm ocf:relevo:domain params config=/etc/relevo/vm.xml mirrors=r0 op monitor interval=10s meta allow-migrate=true resource-stickiness=1000
		order vm-after-m0 Mandatory: m0 vm
		colocation vm-on-m0 inf: vm m0
		$(grep -oE 'location vm-[a-z-]+ vm [^`]+' "$TESTS/../docs/three-sites.md")
	END
	plan --quorum 1 --node-up a --node-up b --node-up c
	SCORE=mirror-r0-score
	score a 10000
	score b 10000
	plan
	guest_is_on a
	score a 0
	plan
	guest_is_on b
	score b 0 # everywhere
	plan
	guest_is_on b
}

guest_is_on() {
	[ "$(crm_resource --resource vm --locate --quiet 2>/dev/null)" = "$1" ] || fail "not on $1: $(cat said)"
}

# bats test_tags=night
@test "the page's cluster moves the guest from a node that has lost DRBD's quorum" {
	cd "$BATS_TEST_TMPDIR"
	python3 -B "$TESTS/support/cib.py" empty a b c >cib.xml
	export CIB_file=$PWD/cib.xml
	crm_attribute --name stonith-enabled --update false
	crm configure load update "$(page crm)"
	plan --quorum 1 --node-up a --node-up b --node-up c
	score a 10000
	plan
	guest_is_on a
	score b 10000
	plan
	guest_is_on a
	score b # no node has a quorum, and the agent leaves a its score
	plan
	guest_is_on a
	score b 1000
	score a # as the agent does when another node has one
	plan
	guest_is_on b
}
