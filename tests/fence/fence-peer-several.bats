#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# fence-peer-several: the handler for a mirror of DRBD 9 with two to four peers, called as drbdadm 9
# and the kernel call it. The CIB is a file that the real cibadmin changes; drbdsetup's lines have the
# form of 9.2.16. What DRBD does with the answers is in conn_try_outdate_peer() of its drbd_nl.c.
load ../support/node.bash
load ../support/drbd9.bash

HANDLER=/usr/lib/drbd/mirror-fence-peer
ID=drbd-fence-by-handler-r0-ms

setup() {
	export CIB_file=$BATS_TEST_TMPDIR/cib.xml CIB_shadow_dir=$BATS_TEST_TMPDIR
	unset "${!DRBD_@}" UP_TO_DATE_NODES
	DOMAIN='' HOSTS=(a b c d e)
	fake crmadmin <<<'echo "Controller on $2 in state S_IDLE: ok"'
	write_cib false a b c d
}

write_cib() { # FENCING NODE...
	local name nodes states
	for name in "${@:2}"; do
		nodes+="<node id=\"n$name\" uname=\"$name\"/>"
		states+="<node_state id=\"n$name\" uname=\"$name\" in_ccm=\"true\" crmd=\"online\" "
		states+="join=\"member\" expected=\"member\"/>"$'\n'
	done
	cat >"$CIB_file" <<-END
		<cib crm_feature_set="3.13.0" validate-with="pacemaker-3.9" epoch="1" num_updates="0"
		 admin_epoch="0" have-quorum="1"><configuration><crm_config><cluster_property_set id="o">
		<nvpair id="f" name="stonith-enabled" value="$1"/></cluster_property_set></crm_config>
		<nodes>$nodes</nodes><resources><clone id="ms"><meta_attributes id="m">
		<nvpair id="p" name="promotable" value="true"/></meta_attributes>
		<primitive id="r0" class="ocf" provider="linbit" type="drbd"><instance_attributes id="i">
		<nvpair id="n" name="drbd_resource" value="r0"/></instance_attributes></primitive></clone>
		</resources><constraints/></configuration><status>$states</status></cib>
	END
	rm -f "$CIB_file.sig"
}

# The cluster has lost a node, or seen it shut down.
node_is() { # NAME lost | down
	local expected=member
	[ "$2" = lost ] || expected=down
	sed -i "/node_state id=\"n$1\"/s|in_ccm=.*|in_ccm=\"false\" crmd=\"offline\" join=\"down\" expected=\"$expected\"/>|" \
		"$CIB_file"
	rm -f "$CIB_file.sig"
}

# What the kernel of the node that is asked next knows: its disk ("none": it is to have none), and
# each peer's. A disk of a peer that is lost is DUnknown or Outdated.
disks() { # OWN ID:DISK...
	local peer id disk link connection client name role
	{
		echo "cat <<LINES"
		echo "exists resource name:r0 role:${ROLE-Primary} suspended:${SUSPENDED-fencing} force-io-failures:no"
		client=no disk=$1
		[ "$1" != none ] || client=yes disk=Diskless
		echo "exists device name:r0 volume:0 minor:0 backing_dev:/dev/vda disk:$disk client:$client quorum:yes"
		for peer in "${@:2}"; do
			id=${peer%%:*} disk=${peer#*:} link=Established connection=Connected client=no
			name=${HOSTS[id]}$DOMAIN role=Secondary
			[ "$id" != "${PRIMARY-}" ] || role=Primary
			case $disk in
			DUnknown | Outdated | gone | told) link=Off connection=Connecting ;;
			Inconsistent) link=SyncSource ;;
			esac
			[[ $disk != none && $disk != gone && $disk != told ]] || client=yes
			[ "$disk" != none ] || disk=Diskless
			[ "$disk" != gone ] || disk=DUnknown
			[ "$disk" != told ] || disk=Inconsistent # what DRBD makes of the handler's 3
			echo "exists connection name:r0 peer-node-id:$id conn-name:$name connection:$connection role:$role"
			echo "exists peer-device name:r0 peer-node-id:$id conn-name:$name volume:0 replication:$link peer-disk:$disk peer-client:$client resync-suspended:no"
		done
		echo "exists -"
		echo LINES
	} | fake drbdsetup
}

# The kernel's variables, and those that drbdadm adds.
call() { # NODE'S ID, EVENT, PEER'S ID, MASK [OPTION...]
	local i
	for i in "${!HOSTS[@]}"; do
		export "DRBD_NODE_ID_$i=${HOSTS[i]}$DOMAIN"
	done
	DRBD_RESOURCE=r0 DRBD_CONF=/etc/drbd.conf DRBD_MY_NODE_ID=$1 DRBD_PEER_NODE_ID=$3 \
		DRBD_CSTATE=Connecting DRBD_MINOR_0=0 DRBD_MINOR=0 DRBD_VOLUME=0 UP_TO_DATE_NODES=$4 \
		with_drbd9 "${HOSTS[$1]}$DOMAIN" $HANDLER "${@:5}" "$2"
}

# Who may be promoted: "" if there is no constraint.
allowed() {
	xmllint --xpath "//rsc_location[@id='$ID']//expression/@value" "$CIB_file" 2>/dev/null |
		sed 's/.*"\(.*\)"/\1/' | sort | paste -sd ' '
}

# bats test_tags=night
@test "each of three peers lost in turn: kept out while it is synchronised, let in when it is UpToDate" {
	disks UpToDate 1:DUnknown 2:UpToDate 3:UpToDate
	run -4 call 0 fence-peer 1 0x0000000D
	[ "$(allowed)" = "a c d" ]
	disks UpToDate 1:Inconsistent 2:UpToDate 3:UpToDate
	run -0 call 0 unfence-peer 1 0x0000000D
	[ "$(allowed)" = "a c d" ]
	disks UpToDate 1:UpToDate 2:UpToDate 3:UpToDate
	run -0 call 0 unfence-peer 1 0x0000000F
	[ -z "$(allowed)" ]
	disks UpToDate 1:UpToDate 2:DUnknown 3:UpToDate
	run -4 call 0 fence-peer 2 0x0000000B
	[ "$(allowed)" = "a b d" ]
	disks UpToDate 1:UpToDate 2:UpToDate 3:UpToDate
	run -0 call 0 unfence-peer 2 0x0000000F
	disks UpToDate 1:UpToDate 2:UpToDate 3:DUnknown
	run -4 call 0 fence-peer 3 0x00000007
	[ "$(allowed)" = "a b c" ]
}

@test "two lost one after the other: each is let in by itself, whoever is back first" {
	disks UpToDate 1:DUnknown 2:UpToDate 3:UpToDate
	run -4 call 0 fence-peer 1 0x0000000D
	disks UpToDate 1:Outdated 2:DUnknown 3:UpToDate
	run -4 call 0 fence-peer 2 0x00000009
	[ "$(allowed)" = "a d" ]
	disks UpToDate 1:UpToDate 2:Outdated 3:UpToDate
	run -0 call 0 unfence-peer 1 0x0000000B
	[[ $output == *"lets only a,d,b be promoted until"* ]]
	[ "$(allowed)" = "a b d" ]
	run -0 call 0 unfence-peer 1 0x0000000B
	[ "$(allowed)" = "a b d" ]
	disks UpToDate 1:DUnknown 2:Outdated 3:UpToDate
	run -4 call 0 fence-peer 1 0x00000009
	[ "$(allowed)" = "a d" ]
	disks UpToDate 1:UpToDate 2:UpToDate 3:UpToDate
	run -0 call 0 unfence-peer 2 0x0000000F
	[ -z "$(allowed)" ]
}

# b cannot be fenced. c answers, and its handler must not wait for that of b.
@test "two lost at once: one that nobody fences does not keep the other's verdict back" {
	write_cib true a b c d
	node_is b lost
	disks UpToDate 1:DUnknown 2:DUnknown 3:UpToDate
	call 0 fence-peer 1 0x00000009 --timeout 600 >"$BATS_TEST_TMPDIR/b" 2>&1 3>&- &
	until_true 30 [ -e /run/relevo/fence-r0.lock ]
	run -4 call 0 fence-peer 2 0x00000009 --timeout 300
	[ "$(allowed)" = "a d" ]
	kill -0 $! # still at it
	CIB_file=$BATS_TEST_TMPDIR/next write_cib false a b c d
	CIB_file=$BATS_TEST_TMPDIR/next node_is b down
	rm -f "$CIB_file.sig"
	mv "$BATS_TEST_TMPDIR/next" "$CIB_file"
	code=0
	wait $! || code=$?
	[ $code = 5 ] || fail "$code: $(cat "$BATS_TEST_TMPDIR/b")"
	[ "$(allowed)" = "a d" ]
}

@test "a peer that is back before its handler is done is let in, and the other stays out" {
	disks UpToDate 1:UpToDate 2:DUnknown
	run -4 call 0 fence-peer 2 0x00000003
	[ "$(allowed)" = "a b" ]
	disks UpToDate 1:UpToDate 2:DUnknown
	mv "$BATS_TEST_TMPDIR/bin/drbdsetup" "$BATS_TEST_TMPDIR/back"
	disks UpToDate 1:DUnknown 2:DUnknown
	mv "$BATS_TEST_TMPDIR/bin/drbdsetup" "$BATS_TEST_TMPDIR/lost"
	fake drbdsetup <<-END
		grep -q 'value="b"' $CIB_file && exec $BATS_TEST_TMPDIR/lost
		exec $BATS_TEST_TMPDIR/back
	END
	run -1 call 0 fence-peer 1 0x00000001
	[[ $output == *"returns 1 for peer 'b': the peer is connected again, and may be promoted again"* ]]
	[ "$(allowed)" = "a b" ]
}

@test "a primary without a disk: all bits of the mask are set, and DRBD would ignore a 5" {
	disks none 1:DUnknown 2:UpToDate
	run -4 call 0 fence-peer 1 0xFFFFFFFFFFFFFFFF
	[ "$(allowed)" = "a c" ]
	write_cib false a b c
	node_is b down
	run -4 call 0 fence-peer 1 0xFFFFFFFFFFFFFFFF
	[ "$(allowed)" = "a c" ]
	# DRBD calls unfence-peer on the nodes with a disk only.
	PRIMARY=0 ROLE=Secondary disks UpToDate 0:none 1:UpToDate
	run -0 call 2 unfence-peer 1 0x00000006
	[ -z "$(allowed)" ]
	SUSPENDED=no disks none 1:DUnknown
	run -1 call 0 fence-peer 1 0xFFFFFFFFFFFFFFFF --timeout 1
	[[ $output == *"this node has no disk, and no other peer is UpToDate"* ]]
	[ -z "$(allowed)" ]
}

@test "a lost peer without a disk: 3, and no constraint, be it in the cluster or not" {
	disks UpToDate 1:UpToDate 2:gone
	node_is c lost
	run -3 call 0 fence-peer 2 0x00000003
	[[ $output == *"the peer has no disk by configuration"* ]]
	write_cib true a b
	run -3 call 0 fence-peer 2 0x00000003
	[ -z "$(allowed)" ]
	disks UpToDate 1:DUnknown 2:none
	run -4 call 0 fence-peer 1 0x00000001
	[ "$(allowed)" = a ]
	disks UpToDate 1:UpToDate 2:told
	run -0 with_drbd9 a $HANDLER --explain r0
	[[ $output == *"peer        c is not a node of this cluster, and has no disk by configuration"* ]]
	run -0 call 0 unfence-peer 1 0x00000003
	[ -z "$(allowed)" ]
}

@test "a third site outside the cluster: 5, as nobody here can promote it" {
	write_cib true a b
	disks UpToDate 1:UpToDate 2:DUnknown
	run -5 call 0 fence-peer 2 0x00000003
	[[ $output == *"the peer is not a node of this cluster"* ]]
	[ -z "$(allowed)" ]
	SUSPENDED=no disks Consistent 1:Consistent 2:DUnknown
	run -1 call 0 fence-peer 2 0x00000001 --timeout 1
	write_cib true a b other
	SUSPENDED=no disks UpToDate 1:UpToDate 2:DUnknown
	run -1 call 0 fence-peer 2 0x00000003 --timeout 1
	[[ $output == *"the cluster has no node of the peer's name"* ]]
}

@test "hosts with a domain, nodes without; and the kernel that calls by itself" {
	DOMAIN=.example.org
	disks UpToDate 1:DUnknown 2:UpToDate 3:UpToDate
	run -4 call 0 fence-peer 1 0x0000000D
	[ "$(allowed)" = "a c d" ]
	disks UpToDate 1:UpToDate 2:DUnknown 3:UpToDate
	run -4 call 0 fence-peer 2 0x0000000B
	disks UpToDate 1:UpToDate 2:Outdated 3:UpToDate
	unset "${!DRBD_@}"
	DRBD_PEER_NODE_ID=1 UP_TO_DATE_NODES=0x0000000B with_drbd9 a$DOMAIN $HANDLER unfence-peer r0
	[ "$(allowed)" = "a b d" ]
	disks UpToDate 1:UpToDate 2:Outdated 3:DUnknown
	DRBD_PEER_NODE_ID=3 UP_TO_DATE_NODES=0x00000003 run -4 with_drbd9 a$DOMAIN $HANDLER fence-peer r0
	[[ $output == *"returns 4 for peer 'd$DOMAIN'"* ]]
	[ "$(allowed)" = "a b" ]
}

@test "node ids above 31" {
	HOSTS=([33]=a [40]=b [63]=c)
	disks UpToDate 40:DUnknown 63:UpToDate
	run -4 call 33 fence-peer 40 0x8000000200000000
	[ "$(allowed)" = "a c" ]
	disks UpToDate 40:UpToDate 63:UpToDate
	run -0 call 33 unfence-peer 40 0x8000010200000000
	[ -z "$(allowed)" ]
}

# The ids of its expressions end in numbers.
@test "a constraint of crm-fence-peer.9.sh is narrowed, widened and removed" {
	cibadmin --create --scope constraints --xml-text "<rsc_location rsc='ms' id='$ID'>
		<rule role='Promoted' score='-INFINITY' id='drbd-fence-by-handler-r0-rule-ms'>
		<expression attribute='#uname' operation='ne' value='a' id='drbd-fence-by-handler-r0-expr-0-ms'/>
		<expression attribute='#uname' operation='ne' value='d' id='drbd-fence-by-handler-r0-expr-3-ms'/>
		</rule></rsc_location>"
	disks UpToDate 1:UpToDate 2:Outdated 3:UpToDate
	run -0 call 0 unfence-peer 1 0x0000000B
	[ "$(allowed)" = "a b d" ]
	disks UpToDate 1:UpToDate 2:Outdated 3:DUnknown
	run -4 call 0 fence-peer 3 0x00000003
	[ "$(allowed)" = "a b" ]
	disks UpToDate 1:UpToDate 2:UpToDate 3:UpToDate
	run -0 call 0 unfence-peer 3 0x0000000F
	[ -z "$(allowed)" ]
}

@test "a secondary leaves the constraint to the primary, which may have lost the peer again" {
	disks UpToDate 1:DUnknown 2:UpToDate
	run -4 call 0 fence-peer 1 0x00000005
	PRIMARY=0 ROLE=Secondary disks UpToDate 0:UpToDate 1:UpToDate
	run -0 call 2 unfence-peer 1 0x00000007
	[ "$(allowed)" = "a c" ]
	disks UpToDate 1:UpToDate 2:UpToDate
	run -0 call 0 unfence-peer 1 0x00000007
	[ -z "$(allowed)" ]
}

# a crashes after it went on without b; c is promoted in its place.
@test "the next primary takes the constraint over, and shuts the last one out" {
	disks UpToDate 1:DUnknown 2:UpToDate
	run -4 call 0 fence-peer 1 0x00000005
	ROLE=Secondary disks UpToDate 0:DUnknown 1:DUnknown
	run -4 call 2 fence-peer 0 0x00000004
	[ "$(allowed)" = c ]
	ROLE=Secondary disks Consistent 0:DUnknown 2:DUnknown
	run -6 call 1 fence-peer 2 0x00000002
	disks UpToDate 0:UpToDate 1:DUnknown
	run -0 call 2 unfence-peer 0 0x00000005
	[ "$(allowed)" = "a c" ]
}

@test "--explain names each peer, and who may be promoted" {
	node_is c down
	disks UpToDate 1:UpToDate 2:DUnknown
	run -5 call 0 fence-peer 2 0x00000003
	run -0 with_drbd9 a $HANDLER --explain r0
	[[ $output == *"$ID lets only some nodes be promoted"* ]]
	[[ $output == *"for         a,b"* ]]
	[[ $output == *"peer        b is in the cluster, its disk is UpToDate"* ]]
	[[ $output == *"peer        c has left the cluster and is down, its disk is DUnknown"* ]]
}

@test "with several peers a Consistent disk is refused too, and --explain offers no remedy" {
	disks UpToDate 1:DUnknown 2:DUnknown
	run -4 call 0 fence-peer 1 0x00000001
	ROLE=Secondary SUSPENDED=no disks Consistent 1:DUnknown 2:DUnknown
	run -1 call 0 fence-peer 1 0x00000000
	ROLE=Secondary SUSPENDED=no disks Outdated 1:DUnknown 2:DUnknown
	run -0 with_drbd9 a $HANDLER --explain r0 b
	[[ $output != *remedy* ]] || fail "$output"
}
