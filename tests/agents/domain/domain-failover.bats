#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# domain-failover: what the agents do and postpone while many VMs fail over. mirror-failover has real DRBD.
load ../../support/stand-in-drbd.bash

FOLLOWING="cs:Connected ro:Secondary/Primary ds:UpToDate/UpToDate"
PROMOTED_EARLY="ro:Secondary/Unknown ds:UpToDate/Outdated"

setup_file() {
	install_stand_ins
}

setup() {
	begin_failover 4
	for number in 1 2 3 4; do
		set_replica $number "$FOLLOWING"
		monitor $number
		set_replica $number "$LOST"
	done
}

teardown() {
	touch "$STAND_INS/go"
	rm -f /run/tools/drbdsetup
	end_watch
}

end_watch() { # the process that waits for the starts
	kill_and_wait -KILL -x domain || [ $? = 1 ] # it may have ended
}

call() { # AGENT RESOURCE ACTION VARIABLE...
	env LD_PRELOAD=/run/stand_in_proc OCF_RESOURCE_INSTANCE="$2" OCF_RESKEY_crm_feature_set=3.16.1 \
		OCF_RESKEY_CRM_meta_on_node=kvm-02 OCF_RESKEY_CRM_meta_timeout=60000 "${@:4}" "$AGENTS/$1" "$3" 3>&-
}

monitor() { # NUMBER [INTERVAL]
	call mirror "web-0$1-mirror" monitor OCF_RESKEY_drbd_resource="web-0$1" OCF_RESKEY_role_by=consumer \
		OCF_RESKEY_CRM_meta_interval="${2-10000}" OCF_RESKEY_CRM_meta_clone_max=2
}

start() { # NUMBER [VARIABLE...]
	call domain "web-0$1" start OCF_RESKEY_config="$STAND_INS/web-0$1.xml" OCF_RESKEY_mirrors="web-0$1" \
		OCF_RESKEY_hypervisor=test:///default "${@:2}"
}

configure() { # ARGUMENTS OF crm_resource
	CIB_file=$CIB crm_resource "$@" >/dev/null
}

return_during_scheduling() {
	cat >"$STAND_INS/before-crm_simulate" <<-END
		CIB_file=$CIB /usr/sbin/crm_simulate "\$@"
		exec sed -i '/uname="kvm-01"/s/in_ccm="false"/in_ccm="true"/' $CIB
	END
}

end_failover() {
	sed -i 's/^at=.*/at=0/' /run/relevo/failover
}

@test "the first start promotes the replicas of the VMs that will start here, and those need no handler" {
	configure --resource web-03 --meta --set-parameter target-role --parameter-value Stopped
	start 1
	[ "$(constraints)" = "web-01 web-02 web-04" ]
	replica_is 1 ro:Primary
	replica_is 2 "$PROMOTED_EARLY"
	replica_is 3 "$LOST"
	replica_is 4 "$PROMOTED_EARLY"
	: >"$CALLS"
	start 2
	replica_is 2 ro:Primary
	[ "$(count_calls c)" = 0 ]
}

@test "no replica is promoted early that a start would refuse, or that is not UpToDate" {
	sed -i 's/drbd2/drbd1/' "$STAND_INS/web-02.xml"
	set_replica 3 "${LOST/UpToDate/Consistent}"
	start 1
	[ "$(constraints)" = "web-01 web-04" ]
	[ ! -e /run/relevo/fence-web-03.lock ] # no handler was called
	replica_is 2 "$LOST"
}

@test "a VM's two replicas are promoted early together, and neither if the peer has continued alone on one" {
	configure --resource web-03 --meta --set-parameter target-role --parameter-value Stopped
	configure --resource web-02 --set-parameter mirrors --parameter-value "web-02 web-03"
	cp "$CIB" "$STAND_INS/before"
	start 1
	[ "$(constraints)" = "web-01 web-02 web-03 web-04" ]
	replica_is 3 "$PROMOTED_EARLY"
	end_watch
	cp "$STAND_INS/before" "$CIB"
	rm "$STAND_INS/web-01"
	for number in 1 2 3; do
		set_replica $number "$LOST"
	done
	printf '%s\n' place web-03 kvm-01 kvm-02 kvm-01 30000 | "$HELPERS/constraint"
	start 1
	[ "$(constraints)" = "web-01 web-03" ]
}

@test "a VM's two replicas are not promoted early once the peer is back" {
	configure --resource web-03 --meta --set-parameter target-role --parameter-value Stopped
	configure --resource web-04 --meta --set-parameter target-role --parameter-value Stopped
	configure --resource web-02 --set-parameter mirrors --parameter-value "web-02 web-03"
	return_during_scheduling
	start 1
	[ "$(count_calls crm_simulate)" = 1 ]
	[[ $(constraints) == web-01 && ! -e /run/relevo/fence-web-02.lock ]]
}

@test "a link failure begins no early promotion and is reported at once, even during another host's failover" {
	printf '%s\n' "relevo-state 1" at=999999999999 >/run/relevo/failover
	sed -i '/id="1" uname="kvm-01" in_ccm/s/in_ccm="false".*expected="down"/in_ccm="true" crmd="online" join="member"/' "$CIB"
	write_script /run/tools/crmadmin <<<'echo "Controller on kvm-01 in state S_IDLE: ok"'
	start 1
	[ "$(constraints)" = web-01 ]
	run -190 monitor 1
}

@test "an early promotion leaves a replica primary that its VM's start has promoted meanwhile" {
	echo "mkdir $STAND_INS/held && until [ -e $STAND_INS/go ]; do sleep 0.05; done" >"$STAND_INS/before-crm_simulate"
	start 1 &
	until_true 20 test -e "$STAND_INS/held"
	start 2
	touch "$STAND_INS/go"
	wait $!
	replica_is 2 ro:Primary
	replica_is 3 "$PROMOTED_EARLY"
}

@test "a start waits for the early promotion of its replica, which would demote it" {
	exec 9>/run/relevo/promotion-web-02.lock
	flock 9
	run -1 start 2 OCF_RESKEY_CRM_meta_timeout=1000
	[[ $output == *"the early promotion of DRBD resource 'web-02' has not ended"* ]]
	start 1 9>&-
	replica_is 2 "$LOST"
	replica_is 3 "$PROMOTED_EARLY"
}

@test "early promotions do not ask Corosync each, and are left out if the partition has lost its quorum" {
	start 1
	[ "$(count_calls 'quorum $')" = 1 ]
	end_watch
	begin_failover 4
	monitor 2 || true
	echo "echo ok no >$STAND_INS/quorum" >"$STAND_INS/before-crm_simulate"
	start 1
	[ "$(count_calls crm_simulate)" = 1 ]
	[[ $(constraints) == web-01 && ! -e /run/relevo/fence-web-02.lock ]]
}

@test "an early promotion gives up when quorum is lost, so that its replica can be stopped" {
	echo "[ \$2 != --allow-create ] || { CIB_file=$CIB /usr/sbin/cibadmin \"\$@\"; exec sed -i 's/have-quorum=.1./have-quorum=\"0\"/' $CIB; }" \
		>"$STAND_INS/before-cibadmin"
	start 1
	[[ $(constraints) == web-01 && -e /run/relevo/fence-web-02.lock ]]
	flock --nonblock /run/relevo/promotion-web-02.lock true
}

@test "the stop of a replica ends its early promotion, which waits for a fencing, before it calls DRBD" {
	echo "[ \$2 != --allow-create ] || sed -i 's/join=.down. expected=.down./join=\"member\" expected=\"member\"/' $CIB" \
		>"$STAND_INS/before-cibadmin"
	write_script /run/tools/drbdsetup <<-END
		[ "\$1" != down ] || rm $STAND_INS/up-web-02
		/usr/sbin/drbdsetup "\$@"
		status=\$?
		[ "\$*" != "primary 2" ] || echo promoted >>$CALLS
		[ "\$1" != down ] || echo down >>$CALLS
		exit \$status
	END
	start 1 &
	until_true 20 test -e /run/relevo/fence-web-02.lock
	call mirror web-02-mirror stop OCF_RESKEY_drbd_resource=web-02 OCF_RESKEY_role_by=consumer \
		OCF_RESKEY_CRM_meta_timeout=30000
	[ "$(grep -x 'promoted\|down' "$CALLS" | paste -sd ' ')" = "promoted down" ]
	wait $!
}

@test "the volumes of one resource are promoted early only while the peer is down" {
	configure --resource web-03 --meta --set-parameter target-role --parameter-value Stopped
	configure --resource web-04 --meta --set-parameter target-role --parameter-value Stopped
	write_script /run/tools/drbdsetup <<-'END'
		/usr/sbin/drbdsetup "$@" | sed '/name:web-02.* volume:0/{p; s/volume:0/volume:1/; s/minor:2/minor:3/}'
	END
	cp "$CIB" "$STAND_INS/before"
	start 1
	replica_is 2 "$PROMOTED_EARLY"
	end_watch
	cp "$STAND_INS/before" "$CIB"
	rm "$STAND_INS/web-01" /run/relevo/fence-web-02.lock
	for number in 1 2 3; do
		set_replica $number "$LOST"
	done
	return_during_scheduling
	start 1
	[[ $(constraints) == web-01 && ! -e /run/relevo/fence-web-02.lock ]]
}

@test "without the scheduler, each start promotes its own replica" {
	echo "exit 1" >"$STAND_INS/before-crm_simulate"
	start 1
	start 2
	[ "$(constraints)" = "web-01 web-02" ]
}

@test "a lost peer is reported when the failover is over" {
	monitor 1
	start 1
	monitor 1
	monitor 2
	[ "$(count_calls attrd_updater)" = 0 ]
	end_failover
	run -190 monitor 1
	until_true 20 grep -q 'mirror-web-01-state --update 1 peer-lost' "$CALLS"
	until_true 20 grep -q 'mirror-web-01-only-copy --update yes' "$CALLS"
	monitor 2
	sed -i "s/^since=.*/since=$(($(date +%s) - 61))/" /run/relevo/mirror-web-02-mirror
	run -190 monitor 2
	set_replica 1 "cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate"
	monitor 1
	[[ ! -e /run/relevo/failover && ! -e /run/relevo/failover-web-01 ]]
}

@test "a failover postpones no other problem, no probe, and nothing that was reported or for long" {
	start 1
	set_replica 2 "cs:StandAlone ro:Secondary/Unknown ds:UpToDate/DUnknown"
	run -190 monitor 2
	run -190 monitor 3 0
	run -190 monitor 3
	monitor 1
	sed -i "s/^since=.*/since=$(($(date +%s) - 601))/" /run/relevo/mirror-web-01-mirror
	run -190 monitor 1
}

@test "a start that no other precedes has a lower nice value" {
	set_replica 1 "cs:Connected ro:Secondary/Secondary ds:UpToDate/UpToDate"
	set_replica 2 "cs:Connected ro:Secondary/Secondary ds:UpToDate/UpToDate"
	mkfifo "$STAND_INS/start-ms" # holds the first start in libvirt
	start 1 &
	exec 9>"$STAND_INS/start-ms"
	rm "$STAND_INS/start-ms"
	start 2 9>&-
	exec 9>&-
	wait $!
	[ "$(paste -sd ' ' "$STAND_INS/nice")" = "$(($(nice) - 10)) $(nice)" ]
}

@test "nothing is promoted early if the peer has an older release" {
	give_peer_older_release
	start 1
	[[ $(constraints) == web-01 && -z $(preference) ]]
}

@test "nothing is promoted early if the VMs cannot be made to prefer this host" {
	echo "[ \$2 != --allow-create ] || exit 1" >"$STAND_INS/before-cibadmin"
	start 1
	[[ $(constraints) == web-01 && $(count_calls crm_simulate) == 1 ]]
}

planned_node() { # VM, if kvm-01 returns now
	/usr/sbin/crm_simulate --xml-file "$CIB" --node-up kvm-01 --run | sed -n "s/.* Start  *$1  *( *\([^ ]*\) *).*/\1/p"
}

has_no_preference() {
	[ -z "$(preference)" ]
}

@test "VMs that were promoted early start here even if their home returns, and are free afterwards" {
	configure --resource web-04 --meta --set-parameter target-role --parameter-value Stopped
	cibadmin --create --scope constraints --xml-text '<rsc_location id="home" rsc-pattern="^web-0.$" node="kvm-01" score="49999"/>'
	[ "$(planned_node web-03)" = kvm-01 ]
	start 1
	[[ $(planned_node web-02) == kvm-02 && $(planned_node web-03) == kvm-02 && $(preference) != *web-04* ]]
	start 2
	ask_to_tidy
	[ "$(planned_node web-03)" = kvm-02 ]
	start 3
	until_true 20 has_no_preference
}

ask_to_tidy() {
	printf '%s\n' tidy web-01 kvm-02 kvm-01 kvm-02 30000 | "$HELPERS/constraint"
}

@test "a VM is not promoted early if another constraint could outweigh the preference" {
	cibadmin --create --scope constraints --xml-text '<rsc_location id="home" rsc="web-03" node="kvm-01" score="INFINITY"/>'
	start 1
	[[ $(constraints) == "web-01 web-02 web-04" && $(preference) != *web-03* ]]
}

@test "the preference is deleted although the first attempt fails" {
	echo "[ \$1 != --delete ] || ! mkdir $STAND_INS/failed || exit 1" >"$STAND_INS/before-cibadmin"
	for number in 1 2 3 4; do
		start $number
	done
	until_true 30 has_no_preference
	[ "$(count_calls 'cibadmin --delete')" = 2 ]
}

@test "the preference also ends when a replica is in sync again or down" {
	configure --resource web-04 --meta --set-parameter target-role --parameter-value Stopped
	start 1
	set_replica 2 "cs:Connected ro:Secondary/Secondary ds:UpToDate/UpToDate"
	LD_PRELOAD=/run/stand_in_proc DRBD_RESOURCE=web-02 /usr/lib/drbd/mirror-fence-peer unfence-peer
	[[ $(constraints) == "web-01 web-03" && -n $(preference) ]]
	rm "$STAND_INS/up-web-03"
	printf '%127s\n' "3: cs:Unconfigured" | dd of="$STAND_INS/drbd" bs=128 seek=3 conv=notrunc status=none
	until_true 20 has_no_preference
}

@test "the preference of a killed agent ends with the next resync" {
	start 1
	end_watch
	[ -n "$(preference)" ]
	set_replica 1 "cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate"
	LD_PRELOAD=/run/stand_in_proc DRBD_RESOURCE=web-01 /usr/lib/drbd/mirror-fence-peer unfence-peer
	has_no_preference
}
