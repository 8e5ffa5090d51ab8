#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# network-short: a pause, and a cut between the sites, in the clusters that relevo join creates. These hosts
# cannot run sbd, so the tests count each loss of quorum, which would be a reset. The suite network has sbd.
load ../support/node.bash
load ../support/bare.bash

export LAB_SECONDS=200 PAUSE=0.3
NETWORK=10.129.26
BMCS="--bmc=a:$NETWORK.21,b:$NETWORK.22,c:$NETWORK.23 --bmc-password-file=/etc/bmc"

# Without the cluster of one node that Debian starts. The suite relevo-join has that.
make_hosts() {
	for node in a b c; do SLOW_HOSTS=1 make_bare $node; done
	lab run a sh -c 'umask 077; echo pass-w0rd >/etc/bmc'
}

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name netshort --network $NETWORK --no-cluster --ssh up
	make_hosts
	make_bmc a 21
	make_bmc b 22
	make_bmc c 23
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

logged() { # NODE TEXT: prints how often
	grep -c "$2" "$STATE/log/$1/corosync/corosync.log" || true
}

has_logged_more() { # NODE TEXT COUNT
	(($(logged "$1" "$2") > $3))
}

losses() {
	echo "$(logged a non-primary) $(logged b non-primary) $(logged c non-primary)"
}

has_votes() { # NODE TOTAL
	lab run "$1" timeout 3 corosync-quorumtool -s | tr -s ' \n' ' ' | grep -q "Quorate: Yes .* Total votes: $2 "
}

has_consensus() { # NODE MS
	[ "$(lab run "$1" corosync-cmapctl -g runtime.config.totem.consensus | sed 's/.* //')" = "$2" ]
}

# The VM is paused, so it costs no CPU time. It runs on b, because a tie goes to the lower node ID.
start_vm_on_b() {
	lab run b sh -ec 'cat >/etc/idle.xml' <<-END
		<domain type='qemu' xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'>
		<name>idle</name><uuid>5b0c1f0e-81aa-4c5e-9d11-0a0b0c0d0e0f</uuid>
		<memory unit='MiB'>16</memory><os><type arch='x86_64'>hvm</type></os></domain>
	END
	lab run b env OCF_RESOURCE_INSTANCE=idle OCF_RESKEY_config=/etc/idle.xml "$AS_PACEMAKER/domain" start
	lab run b virsh suspend idle
}

pause_keeps_quorum() {
	local before syncs
	before=$(losses) syncs=$(logged a 'Completed service')
	lab pause all 4
	until_true 10 has_logged_more a 'Completed service' "$syncs"
	until_true 20 has_votes a 3
	until_true 20 has_votes b 3
	[ "$(losses)" = "$before" ]
}

# The BMC of a is lost with the link, so a keeps running.
cut_keeps_b() {
	local own
	own=$(logged b non-primary)
	lab lose client 100
	lab lose a,b 100
	until_true 15 has_votes b 2
	[ "$(logged b non-primary)" = "$own" ]
}

# bats test_tags=night
@test "with qnetd, a pause of 4 s costs no quorum" {
	# shellcheck disable=SC2086 # a list of words
	run -0 lab run a relevo join b --vote=qnetd:c ${BMCS/,c:$NETWORK.23/} --yes
	[[ $output == *"up to 4 s"* ]]
	start_vm_on_b
	pause_keeps_quorum
}

# bats test_tags=night
@test "corosync-qdevice and its heuristics have Corosync's priority" {
	[ "$(lab run b ps -o cls=,rtprio= -C corosync-qdevice | xargs)" = 'RR 99 RR 99' ]
}

# bats test_tags=night
@test "--network selects the short timeouts in a running cluster, and the long ones again" {
	before=$(losses)
	run -0 lab run a relevo join b --network=lan --yes
	has_consensus b 1200
	run -0 lab run a relevo join b --network=wan --yes
	has_consensus b 3600
	[ "$(losses)" = "$before" ]
	run -2 lab run a relevo join b --network=fast --yes
	[[ $output == *"'fast'"* ]]
}

# bats test_tags=night
@test "with qnetd, the site that runs the VM wins a cut between the sites" {
	other=$(logged a non-primary)
	cut_keeps_b
	until_true 15 has_logged_more a non-primary "$other"
}

@test "with a quorum node, a pause of 4 s costs no quorum" {
	if [ "$BATS_TEST_NUMBER" != 1 ]; then # the nightly tests have used the hosts
		lab lose all 0
		for node in a b c; do lab kill $node; done
		for node in a b c; do lab on $node; done
		make_hosts
	fi
	# shellcheck disable=SC2086 # a list of words
	run -0 lab run a relevo join b --vote=c $BMCS --yes
	start_vm_on_b
	pause_keeps_quorum
}

@test "relevo-tiebreak restores the consensus timeout when it ends, also after a kill or a reload" {
	until_true 10 has_consensus c 5040
	lab run c kill_and_wait -KILL -x relevo-tiebreak
	lab run c systemctl start relevo-tiebreak
	lab run c corosync-cfgtool -R
	until_true 10 has_consensus c 5040
	# A reload that fails leaves the adjusted timeout in place.
	lab run c sh -c 'cd /etc/corosync; cp corosync.conf good; sed -i "s/token: 3000/token: 1/" corosync.conf
		corosync-cfgtool -R; mv good corosync.conf'
	lab run c kill_and_wait -KILL -x relevo-tiebreak
	lab run c systemctl start relevo-tiebreak
	until_true 10 lab run c sh -c "pgrep -x relevo-tiebreak | xargs -I PID cat /proc/PID/maps | grep -q 'qb-request-cmap'"
	lab run c systemctl stop relevo-tiebreak
	has_consensus c 3600
	lab run c systemctl start relevo-tiebreak
}

@test "with a quorum node, the site that runs the VM wins a cut, and the other one leaves it in peace after a boot" {
	until_true 10 has_consensus b 3600
	until_true 10 has_consensus a 5040
	until_true 10 has_consensus c 5040
	own=$(logged b non-primary)
	cut_keeps_b
	# a boots again, as after its fencing.
	lab run a kill_and_wait -KILL -x 'corosync|pacemaker.*'
	memberships=$(logged b 'new membership')
	lab run a systemctl start corosync
	# Without relevo-tiebreak, b forms a membership every 3.6 s and completes few of these writes.
	# The two memberships that it may form on a busy host delay a write by up to 12 s.
	end=$((SECONDS + 20))
	while ((SECONDS < end)); do
		lab run b timeout 15 crm_attribute --name network-test --update $SECONDS
		sleep 1
	done
	(($(logged b 'new membership') <= memberships + 2))
	lab lose a,b 0
	until_true 15 has_votes a 3
	[ "$(logged b non-primary)" = "$own" ]
}

# relevo-tiebreak starts at the worst moment, just before Corosync accepts clients.
# bats test_tags=night
@test "a Corosync that starts during a cut has the long consensus timeout in its first attempt to join" {
	until_true 10 has_consensus a 5040
	cut_keeps_b
	for _ in 1 2 3; do
		lab run a kill_and_wait -KILL -x 'corosync|relevo-tiebreak'
		own=$(logged a 'new membership') others=$(logged b 'new membership')
		lab run a sh -ec 'corosync -f 2>&1 | { grep -q "totemknet initialized"; systemctl start relevo-tiebreak; cat; } >/dev/null 2>&1 &'
		until_true 10 has_logged_more b 'new membership' "$others"
		sleep 9 # a second attempt would end within this time
		[ "$(logged a 'new membership') $(logged b 'new membership')" = "$((own + 1)) $((others + 1))" ]
	done
	lab lose a,b 0
	until_true 15 has_votes a 3
}

# The trace log slows c down, so that the join messages of a abort each of its synchronisations. Its Corosync
# then never reports the loss of quorum. A process that sleeps stands in for sbd.
@test "a cut between the second site and the quorum node excludes the quorum node, which cannot keep its quorum" {
	before="$(logged a non-primary) $(logged b non-primary)" own=$(logged c non-primary)
	lab run c sh -c "setsid -f sh -c 'echo \$\$ >/run/sbd.pid; exec sleep 600' >/dev/null 2>&1"
	lab run c corosync-cmapctl -s logging.debug str trace
	lab lose b,c 100
	until_true 15 has_votes b 2
	until_true 15 has_votes a 2
	until_true 10 eval "has_logged_more c non-primary $own || grep -q 'ending Corosync' '$STATE/log/c/messages'"
	has_logged_more c non-primary "$own" || until_true 5 eval '! lab run c pgrep -x corosync'
	[ "$(logged a non-primary) $(logged b non-primary)" = "$before" ]
	run -1 grep 'ending Corosync' "$STATE"/log/[ab]/messages
	grep -h 'ending Corosync' "$STATE/log/c/messages" | sed 's/^/# /' >&3
}
