#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# replica-ring: the requests between two replicas, with the real ringd, Corosync and Pacemaker. stale-data has real DRBD.
load ../support/node.bash

HANDLER=/usr/lib/drbd/mirror-fence-peer

on() { # HOST COMMAND...
	lab run "$1" env LD_PRELOAD=/run/lab/proc.so DRBD_RESOURCE=r0 DRBD_PEER="$(tr ab ba <<<"$1")" "${@:2}"
}

start_ringd() { # HOST
	on "$1" sh -c 'setsid -f ringd --config /run/lab/ringd.conf >>/var/log/ringd.out 2>&1'
}

hosts_see_each_other() {
	on a ringd --status | grep -E '^host +b .*(member|blind)' && on b ringd --status | grep -E '^host +a .*(member|blind)'
}

monitor() { # HOST
	on "$1" OCF_RESOURCE_INSTANCE=r0 OCF_RESKEY_{drbd_resource=r0,role_by=consumer,crm_feature_set=3.16.1} \
		OCF_RESKEY_CRM_meta_{on_node="$1",interval=10000,timeout=60000} "$AGENTS/mirror" monitor
}

is_unverified() { # HOST
	on "$1" $HANDLER --explain r0 | grep 'not known to be current'
}

has_constraint() {
	lab run c cibadmin --query --scope constraints | grep drbd-fence-by-handler
}

cut_link() {
	on a drbdsetup set WFConnection Primary Unknown UpToDate DUnknown s
	on b drbdsetup set WFConnection Secondary Unknown UpToDate DUnknown r
}

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name replica-ring --network 10.94.17 --plain a,b,c --token 3000 up
	cc -shared -fPIC -o "$STATE/proc.so" "$TESTS/bench/stand_in_proc.c"
	cp "$TESTS/fakes/one-replica" "$STATE"
	echo multicast=false >"$STATE/ringd.conf"
	lab wait-online
	lab run b crm configure load update - <<-END
		primitive r0 ocf:relevo:mirror params drbd_resource=r0 role_by=consumer
		clone m0 r0 meta target-role=Stopped
		location nowhere m0 resource-discovery=never rule -inf: defined #uname
		property stonith-enabled=false
	END
	for host in a b; do
		lab run $host sh -ec 'mkdir /run/stand-ins
			mount --bind /run/lab/one-replica /usr/sbin/drbdsetup; mount --bind /run/lab/one-replica /usr/sbin/drbdadm'
		start_ringd $host
	done
}

teardown_file() {
	lab down
}

setup() {
	require_lab
	until_true 30 hosts_see_each_other
	on a drbdsetup set Connected Primary Secondary UpToDate UpToDate r
	on b drbdsetup set Connected Secondary Primary UpToDate UpToDate r
	monitor a
	monitor b
}

@test "the secondary outdates its disk before the primary continues, and cannot outdate the primary" {
	cut_link
	run -1 on b $HANDLER
	run -4 on a $HANDLER
	on a grep ds:UpToDate/ /run/stand-ins/drbd
	on b grep ds:Outdated/ /run/stand-ins/drbd
	run -1 has_constraint
}

@test "a secondary whose disk hangs gives up its trust without a call of drbdsetup" {
	cut_link
	on b drbdsetup set NetworkFailure Secondary Unknown UpToDate DUnknown r
	run -4 on a $HANDLER
	on b grep ds:UpToDate/ /run/stand-ins/drbd
	is_unverified b
}

@test "a sync target is trusted only when the resync has ended on the source, which reports that at once" {
	on a drbdsetup set SyncSource Primary Secondary UpToDate Inconsistent r
	on b drbdsetup set SyncTarget Secondary Primary Inconsistent UpToDate r
	run -190 monitor b
	on b drbdsetup set Connected Secondary Primary UpToDate UpToDate r
	run -190 monitor b
	cut_link
	is_unverified b
	on a drbdsetup set Connected Primary Secondary UpToDate UpToDate r
	on b drbdsetup set Connected Secondary Primary UpToDate UpToDate r
	on a $HANDLER unfence-peer
	cut_link
	run -1 is_unverified b
}

@test "a resync that is cut off before any monitor has seen it ends the trust" {
	on b $HANDLER before-resync-target
	cut_link
	is_unverified b
	on b DRBD_RESOURCE=unmanaged $HANDLER before-resync-target
	on b test ! -e /run/relevo/trust-unmanaged
}

@test "a resync also ends the trust while the local ringd does not answer" {
	lab run b kill_and_wait -STOP -x ringd
	on b $HANDLER before-resync-target
	lab run b kill_and_wait -CONT -x ringd
	cut_link
	is_unverified b
}

@test "a peer without ringd is barred by the constraint, and a restart of ringd costs no trust" {
	lab run b kill_and_wait -KILL -x ringd
	cut_link
	run -4 on a $HANDLER
	has_constraint
	on a drbdsetup set Connected Primary Secondary UpToDate UpToDate r
	on a $HANDLER unfence-peer
	run -1 has_constraint
	start_ringd b
	until_true 30 hosts_see_each_other
	run -1 is_unverified b
}

@test "the primary resumes when a stalled peer is excluded, and that peer returns without its trust" {
	cut_link
	lab run b kill_and_wait -STOP -x ringd
	lab run b kill_and_wait -STOP -x corosync
	run -4 on a $HANDLER
	[[ $output == *"has excluded the peer"* ]] || fail "$output"
	run -1 has_constraint
	lab run b kill_and_wait -KILL -x ringd # so it never gets the request to outdate its disk
	lab run b pkill -CONT -x corosync      # no wait: the next lines wait for its membership
	lab wait-online
	run -1 on b $HANDLER
	[[ $output == *"not known to be current"* ]] || fail "$output"
	run -1 has_constraint
	start_ringd b
	until_true 30 hosts_see_each_other
	on b grep ds:UpToDate/ /run/stand-ins/drbd
	is_unverified b
	run -1 is_unverified a
}

@test "a running ringd records an exclusion by itself, also for a replica that has no record yet" {
	cut_link
	lab cut b
	until_true 60 is_unverified b
	lab run b rm /run/relevo/trust-r0
	run -190 monitor b
	is_unverified b
}
