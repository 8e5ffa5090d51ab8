#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# fence-peer: the handler's part in the CIB, by the real cibadmin on CIBs of pacemaker 2.0, 2.1 and
# 3 in files; and what the handler answers when DRBD or the cluster is not there.
load ../support/node.bash
load ../support/drbd9.bash

HANDLER=/usr/lib/drbd/mirror-fence-peer
HELPER=/usr/libexec/relevo/constraint
ID=drbd-fence-by-handler-r0-ms

setup() {
	export CIB_file=$BATS_TEST_TMPDIR/cib.xml CIB_shadow_dir=$BATS_TEST_TMPDIR
	unset "${!DRBD_@}" UP_TO_DATE_NODES
}

# A CIB with three nodes: c is lost, b is a member.
write_cib() { # SCHEMA [ELEMENT] [PROVIDER:TYPE]
	local element=${2-clone} agent=${3-linbit:drbd}
	cat >"$CIB_file" <<-END
		<cib crm_feature_set="3.13.0" validate-with="$1" epoch="1" num_updates="0"
		 admin_epoch="0" have-quorum="1"><configuration><crm_config/>
		<nodes><node id="1" uname="a"/><node id="2" uname="b"/><node id="3" uname="c"/></nodes>
		<resources><$element id="ms">
		$([ $element = master ] || echo '<meta_attributes id="m">
			<nvpair id="p" name="promotable" value="true"/></meta_attributes>')
		<primitive id="r0" class="ocf" provider="${agent%:*}" type="${agent#*:}">
		<instance_attributes id="i"><nvpair id="n" name="drbd_resource" value="r0"/>
		</instance_attributes></primitive></$element></resources><constraints/></configuration>
		<status><node_state id="2" uname="b" in_ccm="true" crmd="online" join="member"
		 expected="member"/></status></cib>
	END
}

ask() { # VERB NODE PEER ALLOWED
	printf '%s\n' "$1" r0 "$2" "$3" "$4" 30000 | "$HELPER"
}

role() {
	xmllint --xpath "string(//rsc_location[@id='$ID']/rule/@role)" "$CIB_file"
}

allowed() {
	xmllint --xpath "//rsc_location[@id='$ID']//expression/@value" "$CIB_file" |
		sed 's/.*"\(.*\)"/\1/' | paste -sd ' '
}

# place, again, the other node's try, remove by the other, remove, again
whole_life() { # ROLE
	run -0 ask place a b a
	[[ $output == "ok ms $ID b a "* ]]
	[ "$(role)" = "$1" ]
	[ "$(allowed)" = a ]
	cp "$CIB_file" "$BATS_TEST_TMPDIR/once"
	run -0 ask place a b a
	[[ $output == "ok "* ]]
	diff <(grep -v '^<cib ' "$BATS_TEST_TMPDIR/once") <(grep -v '^<cib ' "$CIB_file")
	run -0 ask place b a b
	[[ $output == "error "*"is not this node's" ]]
	run -0 ask remove b a b
	[[ $output == "error "*"is not this node's" ]]
	[ "$(allowed)" = a ]
	run -0 ask remove a b a
	[[ $output == "ok ms $ID b - "* ]]
	run -1 grep -q "$ID" "$CIB_file"
	run -0 ask remove a b a
	[[ $output == "ok "* ]]
}

@test "pacemaker 2.0: Master, a <master> or a <clone>" {
	write_cib pacemaker-2.10 master
	whole_life Master
	write_cib pacemaker-3.2
	whole_life Master
}

@test "pacemaker 2.1: Promoted" {
	write_cib pacemaker-3.9
	whole_life Promoted
	write_cib pacemaker-3.7 clone relevo:mirror
	whole_life Promoted
}

@test "a node that another has gone on without learns it before it asks DRBD, whoever that is" {
	write_cib pacemaker-3.9
	run -0 ask look b "" b
	[[ $output == "ok ms $ID - - "*" 0 0 0" ]]
	run -0 ask place a b a
	run -0 ask look b "" b
	[[ $output == "ok ms $ID - a "*" 3 0 0" ]]
	run -0 ask look a "" a
	[[ $output == "ok ms $ID - a "*" 1 0 0" ]]
}

# A cibadmin that finds the CIB changed at the last moment: runs WORDS before the first such VERB.
late() { # VERB WORDS
	mkdir -p "$BATS_TEST_TMPDIR/bin"
	cat >"$BATS_TEST_TMPDIR/bin/cibadmin" <<-END
		#!/bin/sh
		case "\$*" in *$1*) $2 ;; esac
		exec /usr/sbin/cibadmin "\$@"
	END
	chmod 755 "$BATS_TEST_TMPDIR/bin/cibadmin"
	PATH=$BATS_TEST_TMPDIR/bin:$PATH
}

write_cib_without_c() {
	write_cib pacemaker-3.9
	sed -i 's,</status>,<node_state id="3" uname="c" in_ccm="false" crmd="offline" join="down" expected="down"/>&,' \
		"$CIB_file"
}

@test "of a node that was fenced twice the last time counts" {
	write_cib_without_c
	fence_twice "2026-11-21 11:40:25Z" "2026-11-21 12:40:25Z"
	run -0 ask place a c a
	[[ $output == "ok "*" 1795264825 0" ]]
}

@test "a fencing is looked for only when the verdict depends on it" {
	write_cib_without_c
	fence_twice "2026-11-21 11:40:25Z" "2026-11-21 12:40:25Z"
	run -0 ask look a c a
	[[ $output == "ok "*" 0 0" ]]
	run -0 ask place a c a
	[[ $output == "ok "*" 1795264825 0" ]]
}

@test "a constraint that is another's at the last moment is neither removed nor replaced" {
	write_cib pacemaker-3.9
	ask place b a b
	cp "$CIB_file" "$BATS_TEST_TMPDIR/theirs"
	write_cib pacemaker-3.9
	ask place a b a
	late --delete "cp $BATS_TEST_TMPDIR/theirs $CIB_file; rm -f $CIB_file.sig"
	run -0 ask remove a b a
	[[ $output == "error "*"is not this node's" ]]
	[ "$(allowed)" = b ]
	write_cib pacemaker-3.9
	late --create "cp $BATS_TEST_TMPDIR/theirs $CIB_file; rm -f $CIB_file.sig"
	run -0 ask place a b a
	[[ $output == "error "* ]]
	[ "$(allowed)" = b ]
}

@test "DRBD 9: the constraint lets all good nodes through, and is narrowed, never widened" {
	write_cib pacemaker-3.9
	run -0 ask place a b "a c"
	[ "$(allowed)" = "a c" ]
	run -0 ask place a c a
	[ "$(allowed)" = a ]
	run -0 ask place a b "a c"
	[ "$(allowed)" = a ]
	run -0 ask remove a b a
	[ -z "$(allowed 2>/dev/null)" ]
}

@test "what is not a handler's constraint is left alone" {
	write_cib pacemaker-3.9
	cibadmin --create --scope constraints --xml-text \
		"<rsc_location id='$ID' rsc='ms' node='b' score='-INFINITY'/>"
	run -0 ask place a b a
	[[ $output == error* ]]
	run -0 ask remove a b a
	[[ $output == error* ]]
	grep -q "$ID" "$CIB_file"
}

@test "a CIB without the mirror, and none at all" {
	write_cib pacemaker-3.9 clone heartbeat:Dummy
	run -0 ask look a b a
	[[ $output == "error "*"no clone of the cluster manages it" ]]
	write_cib pacemaker-3.9
	run -0 ask look a d a
	[[ $output == "error "*"the cluster has no node of the peer's name" ]]
	rm "$CIB_file"
	run -0 ask look a b a
	[[ $output == "error "*cibadmin* ]]
	run -0 ask look "a'b" b a
	[[ $output == "error "*"is malformed" ]]
}

@test "without DRBD, a cluster or sense the handler returns 1, and says why" {
	run -1 --separate-stderr env -i $HANDLER
	[[ $stderr == *"DRBD_RESOURCE is not set"* ]]
	run -1 --separate-stderr env -i DRBD_RESOURCE=r0 DRBD_PEERS=b $HANDLER --timeout 10 fence-peer
	[[ $stderr == *"cannot read the disk states of 'r0'"* ]]
	run -1 --separate-stderr env -i DRBD_RESOURCE=r0 DRBD_PEERS=b $HANDLER unfence-peer
	[[ $stderr == *"cannot read the disk states of 'r0'"* ]]
	run -1 --separate-stderr env -i $HANDLER --explain r0
	[[ $stderr == *"cannot look into the cluster for 'r0': pacemaker does not answer here (cibadmin exited with "* ]]
	run -0 env -i $HANDLER split-brain minor-0
	run -2 $HANDLER --explain a/b
	run -1 env -i $HANDLER --nonsense --timeout x
	[[ $output == *"ignores '--nonsense': it is not known"* ]]
	[[ $output == *"ignores '--timeout': its value is not a time"* ]]
	[[ $output == *"DRBD_RESOURCE is not set"* ]]
	run -0 $HANDLER --help
	[[ $output == *"--explain RESOURCE"* ]]
}

@test "a misspelled event in drbd.conf is said, and fails" {
	run -1 env -i DRBD_RESOURCE=r0 DRBD_PEERS=b $HANDLER --timeout=45 fecne-peer
	[[ $output == *"does nothing for 'fecne-peer'"*"drbd.conf"* ]]
}

@test "a handler waits for the one before it, and no longer than its time" {
	mkdir -p /run/relevo
	exec 8>/run/relevo/fence-r0.lock
	flock 8
	run -1 env -i DRBD_RESOURCE=r0 DRBD_PEERS=b $HANDLER --timeout 1 8>&-
	[[ $output == *"another handler for 'r0' is still running"* ]]
	exec 8>&-
}

@test "a lock that cannot be had is not taken for another handler" {
	rm -rf /run/relevo
	mkdir -p /run/relevo/fence-r0.lock
	run -1 env -i DRBD_RESOURCE=r0 DRBD_PEERS=b $HANDLER --timeout 1
	rmdir /run/relevo/fence-r0.lock
	[[ $output == *"cannot lock 'r0' by a file in /run/relevo: Is a directory"* ]] || fail "$output"
}

# Runs the handler as DRBD 9 does on the host $HOST, a by default, when it has lost its peer. The peer's
# controller answers; cibadmin is the real one.
call_handler() { # PEER [WORD...]
	fake crmadmin <<<'echo "Controller on $2 in state S_IDLE: ok"'
	[ -e "$BATS_TEST_TMPDIR/bin/drbdsetup" ] || fake_disks DUnknown
	DRBD_RESOURCE=r0 DRBD_MY_NODE_ID=0 DRBD_PEER_NODE_ID=1 UP_TO_DATE_NODES=0x00000001 \
		DRBD_NODE_ID_0=${HOST-a} DRBD_NODE_ID_1=$1 \
		with_drbd9 "${HOST-a}" "${PROGRAM-$HANDLER}" "${@:2}"
}

# Sets properties of the cluster: NAME=VALUE...
set_properties() {
	local pair pairs=
	for pair; do
		pairs+="<nvpair id=\"${pair%=*}\" name=\"${pair%=*}\" value=\"${pair#*=}\"/>"
	done
	pairs="<cluster_property_set id=\"cib-bootstrap-options\">$pairs</cluster_property_set>"
	sed -i "s|<crm_config/>|<crm_config>$pairs</crm_config>|" "$CIB_file"
}

@test "a lost peer that the cluster may still fence is waited for: fencing-enabled counts first" {
	write_cib pacemaker-3.9
	set_properties stonith-enabled=false fencing-enabled=true
	SUSPENDED=no fake_disks DUnknown
	run -1 call_handler c --timeout 1
	[[ $output == *"the peer is lost and not fenced yet"* ]]
	run -1 grep -q "$ID" "$CIB_file"
	write_cib pacemaker-3.9
	set_properties stonith-enabled=false
	run -5 call_handler c --timeout 1
	[ "$(allowed)" = a ]
}

# DRBD asks four times for one promotion, and nobody can stop the mirror meanwhile.
@test "a promotion that has waited in vain does not wait four times" {
	write_cib pacemaker-3.9
	fake_disks DUnknown
	sed -i 's/role:Primary suspended:fencing/role:Secondary/' "$BATS_TEST_TMPDIR/bin/drbdsetup"
	run -1 call_handler c --timeout 1
	[[ $output == *"the peer is lost and not fenced yet"* ]] || fail "$output"
	for _ in 1 2 3; do
		run -1 call_handler c --timeout 1
		[[ $output == *"this promotion has just failed"* ]] || fail "$output"
	done
	run -1 call_handler c --timeout 1
	[[ $output == *"the peer is lost and not fenced yet"* ]] || fail "$output"
	SUSPENDED=no fake_disks DUnknown # a primary is not meant
	run -1 call_handler c --timeout 1
	[[ $output == *"the peer is lost and not fenced yet"* ]] || fail "$output"
	rm /run/relevo/fence-r0.lock
}

@test "a peer was fenced if that was just now, and not if the clock was set back since" {
	write_cib pacemaker-3.9
	sed -i 's|<status>|&<node_state id="3" uname="c" in_ccm="false" crmd="offline" join="down" expected="down"/>|' \
		"$CIB_file"
	fence_twice "2026-11-21 11:40:25Z" "$(date -u '+%F %TZ')"
	run -7 call_handler c --timeout 1
	fence_twice "2026-11-21 11:40:25Z" "$(date -u -d '1 hour' '+%F %TZ')"
	run -5 call_handler c --timeout 1
}

@test "every option of crm-fence-peer.9.sh is taken, in both spellings" {
	write_cib pacemaker-3.9
	run -4 call_handler b --timeout 5 --dc-timeout=5 --network-hickup 1 --logfacility=local5 \
		--role Promoted --quiet --flock-required --flock-timeout 0 --lock-dir=/x --lock-file NONE \
		-r r0 -i ms --fencing-attribute '#uname' --id-prefix own fence-peer
	[[ $output != *ignores* ]]
	ID=own-r0-ms
	[ "$(allowed)" = a ]
	run -4 call_handler b --id-prefix=own --suicide-on-failure-if-primary --of-a-later-release 7
	[[ $output == *"ignores '--suicide-on-failure-if-primary': this handler never reboots"* ]]
	[[ $output == *"ignores '--of-a-later-release': it is not known"* ]]
}

@test "--fencing-attribute lets the nodes of one site be promoted, and not the peer's" {
	write_cib pacemaker-3.9
	for node in a:north b:south c:north; do
		crm_attribute --node ${node%:*} --name site --update ${node#*:}
	done
	run -4 call_handler b --fencing-attribute site
	[ "$(xmllint --xpath "string(//rsc_location[@id='$ID']//expression/@attribute)" "$CIB_file")" = site ]
	[ "$(allowed)" = north ]
	run -4 call_handler b --fencing-attribute site
	fake_disks UpToDate
	run -0 call_handler b --fencing-attribute site unfence-peer
	run -1 grep -q "$ID" "$CIB_file"
}

# c is at another site and is gone; then b, of this node's site, must be excluded, too.
# bats test_tags=night
@test "--fencing-attribute: what lets this node through is not taken away with the peer" {
	write_cib pacemaker-3.9
	set_properties stonith-enabled=false
	for node in a:north b:north c:south; do
		crm_attribute --node ${node%:*} --name site --update ${node#*:}
	done
	run -5 call_handler c --fencing-attribute site
	[ "$(allowed)" = north ]
	SUSPENDED=no fake_disks DUnknown
	run -1 call_handler b --fencing-attribute site --timeout 1
	[ "$(allowed)" = north ]
}

@test "--network-hickup: a peer that connects again in that time is not kept from promotion" {
	write_cib pacemaker-3.9
	fake_disks DUnknown
	mv "$BATS_TEST_TMPDIR/bin/drbdsetup" "$BATS_TEST_TMPDIR/lost"
	fake_disks UpToDate
	mv "$BATS_TEST_TMPDIR/bin/drbdsetup" "$BATS_TEST_TMPDIR/found"
	fake drbdsetup <<-END
		[ -e $BATS_TEST_TMPDIR/asked ] && exec $BATS_TEST_TMPDIR/found
		touch $BATS_TEST_TMPDIR/asked
		exec $BATS_TEST_TMPDIR/lost
	END
	run -1 call_handler b --network-hickup 60
	[[ $output == *"the peer is connected again and UpToDate"* ]]
	run -1 grep -q "$ID" "$CIB_file"
}

@test "the cluster's names of the nodes need not be the hosts' names" {
	write_cib pacemaker-3.9
	HOST=a.example.org run -4 call_handler b.example.org
	[ "$(allowed)" = a ]
	write_cib pacemaker-3.9
	sed -i '/<nodes>/s|<node id="3" uname="c"/>||' "$CIB_file"
	fake crm_node <<<'echo a'
	HOST=host1 run -4 call_handler host2
	[[ $output == *"for peer 'host2': the peer is in the cluster and answers"* ]]
	[ "$(allowed)" = a ]
	SUSPENDED=no fake_disks DUnknown
	HOST=a run -1 call_handler elsewhere
	[[ $output == *"the cluster has no node of the peer's name"* ]]
}

# a was off while c went on alone, which only c's copy of the CIB has.
@test "a node that boots alone, with a quorum device's vote, does not take its data for good" {
	write_cib pacemaker-3.9
	sed -i -e '/<nodes>/s|<node id="2" uname="b"/>||' \
		-e 's|<status>|&<node_state id="3" uname="c" in_ccm="false" crmd="offline" join="down" expected="down"/>|' "$CIB_file"
	fence_twice "2026-11-21 11:40:25Z" "$(date -u '+%F %TZ')"
	fake_disks DUnknown
	sed -i 's/role:Primary suspended:fencing/role:Secondary/; s/disk:UpToDate/disk:Consistent/' \
		"$BATS_TEST_TMPDIR/bin/drbdsetup"
	run -1 call_handler c
	[[ $output == *"this node's disk is not UpToDate: the peer may have newer data"* ]] || fail "$output"
}

boot_with_consistent_disk() {
	fake_disks DUnknown
	sed -i 's/role:Primary suspended:fencing/role:Secondary/; s/disk:UpToDate/disk:Consistent/' \
		"$BATS_TEST_TMPDIR/bin/drbdsetup"
}

@test "a Consistent disk is refused at once, whether the peer answers, is lost or was fenced" {
	write_cib pacemaker-3.9
	boot_with_consistent_disk
	for peer in b c; do
		run -1 call_handler $peer
		[[ $output == *"the peer may have newer data"* ]] || fail "$output"
	done
	write_cib_without_c
	fence_twice "2026-11-21 11:40:25Z" "$(date -u '+%F %TZ')"
	run -1 call_handler c
	run -1 grep "$ID" "$CIB_file"
}

@test "a constraint that this node has never used does not make its Consistent disk good" {
	write_cib pacemaker-3.9
	run -4 call_handler b # the node fails before DRBD has this verdict
	boot_with_consistent_disk
	run -1 call_handler b # the peer has no score, as in a plain clone or on standby
	[[ $output == *"the peer may have newer data"* ]] || fail "$output"
	run -0 with_drbd9 a $HANDLER --explain r0
	[[ $output == *"not known to be current"*"recover --without"* ]] || fail "$output"

	write_cib_without_c
	ask place a c a
	fence_twice "2026-11-21 11:40:25Z" "$(date -u '+%F %TZ')"
	run -1 call_handler c
	{
		flock 9
		run -7 call_handler c
	} 9>/run/relevo/accept-r0.lock
}

@test "--explain offers to accept a disk only if it is not Outdated" {
	write_cib pacemaker-3.9
	run -4 call_handler b
	boot_with_consistent_disk
	run -0 with_drbd9 a $HANDLER --explain r0
	[[ $output == *"recover --without"* ]] || fail "$output"
	sed -i 's/disk:Consistent/disk:Outdated/' "$BATS_TEST_TMPDIR/bin/drbdsetup"
	run -0 with_drbd9 a $HANDLER --explain r0
	[[ $output == *"Outdated here"* && $output != *--without* ]] || fail "$output"
}

@test "--explain offers to reverse the constraint of an Outdated peer only if that peer is down" {
	fake_disks Outdated
	sed -i 's/role:Primary suspended:fencing/role:Secondary/' "$BATS_TEST_TMPDIR/bin/drbdsetup"
	for peer in b c; do # a member, and a node that is lost but not fenced
		write_cib pacemaker-3.9
		ask place $peer a $peer
		run -0 with_drbd9 a $HANDLER --explain r0
		[[ $output == *"may be stale"* && $output != *cibadmin* ]] || fail "$output"
	done
	write_cib_without_c
	ask place c a c
	run -0 with_drbd9 a $HANDLER --explain r0
	[[ $output == *"may be stale"*"lost for good"* ]] || fail "$output"
	sh -ec "$(grep cibadmin <<<"$output")"
	run -0 with_drbd9 a $HANDLER --explain r0 c
	[[ $output == *"lets only this node be promoted"* && $output != *remedy* ]] || fail "$output"
}

has_no_remedy() { # CONSTRAINT'S-NODE DISK PEER'S-DISK
	write_cib_without_c
	if [ "$1" = a ]; then ask place a c a; else ask place c a c; fi
	SUSPENDED=no fake_disks "$3"
	sed -i "s/role:Primary/role:Secondary/; s/ disk:UpToDate/ disk:$2/" "$BATS_TEST_TMPDIR/bin/drbdsetup"
	run -0 with_drbd9 a $HANDLER --explain r0 c
	[[ $output == *"$2 here, $3 at the peer"* && $output != *remedy* ]] || fail "$output"
}

@test "--explain has no remedy against a constraint that agrees with the disks" {
	has_no_remedy a UpToDate Outdated
	has_no_remedy c UpToDate DUnknown
	has_no_remedy c Consistent DUnknown
	has_no_remedy c Outdated Outdated
}

@test "--explain offers a frozen primary to delete a constraint only if its owner is down" {
	fake_disks DUnknown
	write_cib_without_c
	ask place b a b
	for peer in "" b c; do
		run -0 with_drbd9 a $HANDLER --explain r0 $peer
		[[ $output == *"is suspended"* && $output != *cibadmin* ]] || fail "$output"
	done
	write_cib pacemaker-3.9
	ask place c a c
	run -0 with_drbd9 a $HANDLER --explain r0
	[[ $output == *"stonith_admin --confirm c"* && $output != *cibadmin* ]] || fail "$output"
	write_cib_without_c
	ask place c a c
	run -0 with_drbd9 a $HANDLER --explain r0
	[[ $output == *"is suspended"*"cibadmin --delete"* ]] || fail "$output"
}

changes() { # of the configuration, since write_cib
	echo $(($(xmllint --xpath 'string(/cib/@epoch)' "$CIB_file") - 1))
}

# c may have placed a constraint when it was cut off, which counts for one.
@test "who goes on without a peer that is down has the newer configuration, also with a quorum device's vote" {
	write_cib_without_c
	run -0 ask place a c a
	[ "$(changes)" = 2 ]
	write_cib_without_c
	sed -i '/<nodes>/s|<node id="2" uname="b"/>||' "$CIB_file"
	run -0 ask place a c a
	[ "$(changes)" = 2 ]
	run -0 ask place a c a
	[ "$(changes)" = 2 ]
}

# a has no majority of the nodes, as with a quorum device.
write_cib_without_b() {
	write_cib pacemaker-3.9
	sed -i '/<nodes>/s|<node id="2" uname="b"/>||' "$CIB_file"
}

# c is lost, and its fencing needs longer than the handler's time: a second level, or a person's --confirm.
@test "while I/O is frozen the handler goes on after its time, until the peer is fenced" {
	write_cib_without_b
	call_handler c --timeout 1 >"$BATS_TEST_TMPDIR/said" 2>&1 3>&- &
	until_true 20 grep -q "I/O is suspended until .* 'c' is known: the peer is lost and not fenced yet" "$BATS_TEST_TMPDIR/said"
	run -1 grep -q "$ID" "$CIB_file"
	run -0 with_drbd9 a $HANDLER --explain r0 c
	[[ $output == *"I/O         is suspended until "*": stonith_admin --confirm c"* ]] || fail "$output"
	fence_twice "2026-11-21 11:40:25Z" "$(date -u '+%F %TZ')"
	cp "$CIB_file" "$BATS_TEST_TMPDIR/next"
	sed -i 's|<status>|&<node_state id="3" uname="c" in_ccm="false" crmd="offline" join="down" expected="down"/>|' \
		"$BATS_TEST_TMPDIR/next"
	rm -f "$CIB_file.sig"
	mv "$BATS_TEST_TMPDIR/next" "$CIB_file"
	code=0
	wait $! || code=$?
	[[ $code = [57] ]] || fail "$code: $(cat "$BATS_TEST_TMPDIR/said")"
	[ "$(allowed)" = a ]
}

@test "it ends when a person has resumed the I/O, and when the mirror is down" {
	for last in "SUSPENDED=no fake_disks DUnknown" "fake drbdsetup <<<'echo exists -'"; do
		write_cib_without_b
		fake_disks DUnknown
		call_handler c --timeout 1 >"$BATS_TEST_TMPDIR/said" 2>&1 3>&- &
		until_true 20 grep -q "I/O is suspended until" "$BATS_TEST_TMPDIR/said"
		eval "$last"
		code=0
		wait $! || code=$?
		[ $code = 1 ] || fail "$code: $(cat "$BATS_TEST_TMPDIR/said")"
	done
	grep -q "it is not up" "$BATS_TEST_TMPDIR/said"
}

# drbdadm ends with its handler's parent, after cmd-timeout-long.
@test "a handler whose caller is gone has I/O go on itself" {
	write_cib_without_b
	fake drbdadm <<<'echo "$*" >"${0%/*}/../resumed"'
	call_handler c --timeout 1 >"$BATS_TEST_TMPDIR/said" 2>&1 3>&- &
	until_true 20 grep -q "I/O is suspended until" "$BATS_TEST_TMPDIR/said"
	handler=$(pgrep -f "^$HANDLER --timeout 1")
	kill -KILL "$(ps -o ppid= "$handler")"
	set_properties stonith-enabled=false
	rm -f "$CIB_file.sig"
	until_true 20 grep -qx "resume-io r0" "$BATS_TEST_TMPDIR/resumed"
	[ "$(allowed)" = a ]
}

# The link is back, and the guest may have moved to b, before b's controller has answered.
@test "no constraint is placed against a peer that is connected again" {
	write_cib pacemaker-3.9
	fake_whole Primary
	mv "$BATS_TEST_TMPDIR/bin/drbdsetup" "$BATS_TEST_TMPDIR/found"
	fake_disks DUnknown
	mv "$BATS_TEST_TMPDIR/bin/drbdsetup" "$BATS_TEST_TMPDIR/lost"
	fake drbdsetup <<-END
		[ -e $BATS_TEST_TMPDIR/asked ] && exec $BATS_TEST_TMPDIR/found
		exec $BATS_TEST_TMPDIR/lost
	END
	late --create "touch $BATS_TEST_TMPDIR/created"
	call_handler b --help >/dev/null # sets the fakes
	fake crmadmin <<-END
		touch $BATS_TEST_TMPDIR/asked
		echo "Controller on b in state S_NOT_DC: ok"
	END
	DRBD_RESOURCE=r0 DRBD_PEER_NODE_ID=1 DRBD_NODE_ID_0=a DRBD_NODE_ID_1=b run -1 with_drbd9 a $HANDLER
	[[ $output == *"the peer is connected again"* ]]
	[ ! -e "$BATS_TEST_TMPDIR/created" ]
}

# c's constraint was left over; the guest has moved here since. Then c dies before its monitor has removed it.
@test "the old constraint of a peer that was fenced does not freeze the only primary" {
	write_cib pacemaker-3.9
	run -0 ask place c a c
	[ "$(allowed)" = c ]
	sed -i 's|<status>|&<node_state id="3" uname="c" in_ccm="false" crmd="offline" join="down" expected="down"/>|' \
		"$CIB_file"
	rm -f "$CIB_file.sig"
	fence_twice "2026-11-21 11:40:25Z" "$(date -u '+%F %TZ')"
	fake_disks DUnknown
	run -7 call_handler c
	[ "$(allowed)" = a ]
}

@test "without quorum no constraint is placed or removed" {
	write_cib pacemaker-3.9
	sed -i 's/have-quorum="1"/have-quorum="0"/' "$CIB_file"
	run -0 ask place a b a
	[[ $output == "error "*"this partition is not quorate" ]]
	run -1 grep -q "id=\"$ID\"" "$CIB_file"
}

# The agent's recurring monitor, with the real drbdadm.
monitor() {
	with_drbd9 a env OCF_RESKEY_drbd_resource=r0 OCF_RESOURCE_INSTANCE=r0 OCF_RESKEY_role_by=consumer \
		OCF_RESKEY_drbdconf="$BATS_TEST_TMPDIR/drbd.conf" OCF_RESKEY_crm_feature_set=3.16.2 \
		OCF_RESKEY_CRM_meta_timeout=20000 OCF_RESKEY_CRM_meta_interval=10000 "$@" $AGENTS/mirror monitor
}

# With the handlers where DRBD's own global_common.conf has a place for them.
write_drbd_conf() { # HANDLERS
	cat >"$BATS_TEST_TMPDIR/drbd.conf" <<-END
		common { handlers { $1 } }
		resource r0 {
			device /dev/drbd0; disk /dev/null; meta-disk internal;
			on a { node-id 0; address 192.0.2.1:7788; }
			on b { node-id 1; address 192.0.2.2:7788; }
		}
	END
}

no_constraint() {
	! grep -q "id=\"$ID\"" "$CIB_file"
}

is_noted() { # none | perhaps
	grep -qx "constraint=$1" /run/relevo/unfenced-r0
}

# The guest may have moved to b since, which pacemaker allows in a plain clone; then a's constraint would
# freeze it once a dies.
@test "a constraint that was left over is removed by its node's monitor, primary or not, however often that fails" {
	write_drbd_conf "fence-peer \"$HANDLER fence-peer\"; unfence-peer \"$HANDLER unfence-peer\";"
	for role in Primary Secondary; do
		write_cib pacemaker-3.9
		fake_disks DUnknown
		run -4 call_handler b
		run ! is_noted none
		fake_whole $role
		late --delete "touch $BATS_TEST_TMPDIR/tried; exit 124"
		monitor
		until_true 20 [ -e "$BATS_TEST_TMPDIR/tried" ]
		until_true 20 flock --nonblock /run/relevo/unfencing-r0.lock true
		[ "$(allowed)" = a ]
		rm "$BATS_TEST_TMPDIR/bin/cibadmin" "$BATS_TEST_TMPDIR/tried"
		monitor
		until_true 20 is_noted none
		no_constraint
	done
	monitor strace -f -o "$BATS_TEST_TMPDIR/trace" -e trace=execve
	run -1 grep drbdadm "$BATS_TEST_TMPDIR/trace"
}

@test "... and while this node is given the data of its peer, which could not be promoted with them" {
	write_drbd_conf "fence-peer \"$HANDLER fence-peer\"; unfence-peer \"$HANDLER unfence-peer\";"
	write_cib pacemaker-3.9
	fake_disks DUnknown
	run -4 call_handler b
	fake_whole Secondary
	sed -i 's/disk:UpToDate client/disk:Inconsistent client/; s/Established/SyncTarget/' "$BATS_TEST_TMPDIR/bin/drbdsetup"
	run -190 monitor
	until_true 20 is_noted none
	no_constraint
}

@test "monitor starts nothing for another handler, without pacemaker, and while a disk is behind" {
	write_cib pacemaker-3.9
	run -0 ask place a b a
	write_drbd_conf 'unfence-peer "/usr/lib/drbd/crm-unfence-peer.9.sh";'
	rm -f /run/relevo/unfenced-r0
	fake_whole Secondary
	monitor OCF_RESKEY_crm_feature_set= env -u OCF_RESKEY_crm_feature_set strace -f \
		-o "$BATS_TEST_TMPDIR/trace" -e trace=execve
	run -1 grep drbdadm "$BATS_TEST_TMPDIR/trace"
	monitor
	until_true 20 is_noted none
	[ "$(allowed)" = a ]
	rm /run/relevo/unfenced-r0
	fake_disks Outdated
	rm "$BATS_TEST_TMPDIR/trace"
	run monitor strace -f -o "$BATS_TEST_TMPDIR/trace" -e trace=execve
	grep -q 'execve.*/mirror' "$BATS_TEST_TMPDIR/trace"
	run -1 grep drbdadm "$BATS_TEST_TMPDIR/trace"
}

# The page's lines for drbd.conf, as drbdadm reads them and calls the handler.
# bats test_tags=night
@test "what its manual page has one write in place of crm-fence-peer.9.sh works" {
	local count=0 event line
	while read -r line; do
		event=${line%% *}
		write_drbd_conf "$line"
		write_cib pacemaker-3.9
		fake_disks DUnknown
		if [ "$event" = unfence-peer ]; then
			run -4 call_handler b
			fake_disks UpToDate
		fi
		PROGRAM=/usr/sbin/drbdadm run call_handler b -c "$BATS_TEST_TMPDIR/drbd.conf" "$event" r0
		[[ $output != *ignores* ]]
		case $event/$status in
		fence-peer/4) [ "$(allowed)" = a ] ;;
		unfence-peer/0) run -1 grep -q "$ID" "$CIB_file" ;;
		*) fail "$line: $status: $output" ;;
		esac
		count=$((count + 1))
	done < <(grep -oP '^\| `[a-z-]+ "/usr/lib/drbd/crm-.*\| `\K[^`]+' "$TESTS/../man/mirror-fence-peer.md")
	[ $count = 4 ]
}

@test "a link called crm-unfence-peer.9.sh does what that does" {
	write_cib pacemaker-3.9
	run -4 call_handler b
	fake_disks UpToDate
	ln -s $HANDLER "$BATS_TEST_TMPDIR/crm-unfence-peer.9.sh"
	PROGRAM=$BATS_TEST_TMPDIR/crm-unfence-peer.9.sh run -0 call_handler b
	[[ $output == *"removes the constraint '$ID'"* ]]
	run -1 grep -q "$ID" "$CIB_file"
}

@test "what ocf:linbit:drbd adds for the unfence-peer handler counts, too" {
	run -1 call_handler b unfence-peer
	[[ $output == *"keeps the constraint: not every disk is UpToDate"* ]]
	OCF_RESKEY_unfence_extra_args="--quiet --flock-required --flock-timeout 0 --unfence-only-if-owner-match" \
		run -1 call_handler b unfence-peer
	[ -z "$output" ]
}
