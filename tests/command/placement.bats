#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# placement: what Pacemaker's scheduler does with the constraints of relevo add, and whether add and change
# predict it (offline-hosts.bash). Fencing is enabled, because it changes the order in which VMs are placed.
load ../support/offline-hosts.bash

teardown() {
	! mountpoint -q /usr/libexec/relevo/votes || umount -l /usr/libexec/relevo/votes
}

# Sizes are in units of 64 MiB, and hosts are numbers.
pool() { # SIZE...
	local number
	write_cib "" "" $#
	for number in $(seq $#); do
		sed -i "s|<node id='$number' [^/]*|&><utilization id='u$number'><nvpair id='m$number' name='host_memory' value='$((${!number} * 64))'/></utilization></node|
			s|</node/>|</node>|" cib.xml
	done
	sed -i "s|<crm_config/>|<crm_config><cluster_property_set id='o'><nvpair id='o1' name='have-watchdog' value='true'/>\
		<nvpair id='o2' name='placement-strategy' value='balanced'/></cluster_property_set></crm_config>|
		s|</constraints>|&<rsc_defaults><meta_attributes id='d'><nvpair id='d1' name='resource-stickiness' value='200'/></meta_attributes></rsc_defaults>|" cib.xml
	stand_in crm_resource "case \$* in *--wait*) exec crm_simulate -x $WORK/cib.xml -S -O $WORK/cib.xml >/dev/null ;; esac
		CIB_file=$WORK/cib.xml exec /usr/sbin/crm_resource \"\$@\""
	touch empty.iso
}

try_add() { # NAME SIZE HOME OPTION...
	run relevo add "$1" --iso="$WORK/empty.iso" --size=1M --folder="$WORK/shared" --memory=$(($2 * 64))M \
		--max-memory=1G --home="kvm-0$3" --yes "${@:4}"
}

add() { # NAME SIZE HOME OPTION...
	try_add "$@"
	[ "$status" = 0 ] || fail "$output"
}

# What the cluster would do to the VMs, such as "Move web kvm-01 kvm-02, Stop db kvm-02".
after_loss() { # HOST
	crm_simulate -x cib.xml --run --node-fail "kvm-0$1" |
		sed -En '/^Transition Summary/,$ { s/ due to .*//; s/[()]|->//g; s/^ *\* (Move|Migrate|Stop|Restart|Recover) /\1 /p }' |
		sort | paste -sd, | sed 's/ *,/, /g' | xargs
}

# Adds and grows random VMs. After each command, "N+1 holds" must agree with the scheduler.
check_random_pool() { # SEED STEPS
	local step host options vm stops holds=0
	RANDOM=$1
	pool $((12 + RANDOM % 8)) $((12 + RANDOM % 8)) $((8 + RANDOM % 8))
	for ((step = 0; step < $2; step++)); do
		options=() vm=v$((RANDOM % (step + 1)))
		((RANDOM % 3)) || options+=(--priority=$((1 + RANDOM % 2)))
		((RANDOM % 3)) || options+=(--apart=group)
		if ((RANDOM % 4 == 0)) && [ -e "/etc/relevo/$vm.xml" ]; then
			run relevo change "$vm" memory=$(($(crm_resource --resource "$vm" -z -g host_memory) + 128))M --yes
		else
			try_add "v$step" $((2 + RANDOM % 8)) $((1 + RANDOM % 3)) "${options[@]}"
		fi
		[ "$status" != 2 ] || [[ $output != *'no room'* ]] || continue
		[ "$status" = 0 ] || fail "seed $1, step $step: $output"
		crm_resource --wait
		stops=$(for host in 1 2 3; do after_loss $host; done | grep Stop || :)
		case $output:$stops in
		*'N+1 holds'*:) holds=$((holds + 1)) ;;
		*'N+1 does not hold'*:*Stop*) ;;
		*) fail "seed $1, step $step: '$stops' after: $output" ;;
		esac
	done
	((holds > 0))
}

# bats test_tags=night
@test "a VM that is kept apart fails over without disturbing another VM" {
	pool 16 16 16
	add dns1 2 1 --apart=dns
	add dns2 6 2 --apart=dns
	add x 8 2
	add y 14 3
	[ "$(after_loss 1)" = 'Move dns1 kvm-01 kvm-03' ] || fail "$(after_loss 1)"
}

# bats test_tags=night
@test "a VM that is kept apart does not take the place of a more important one" {
	pool 4 4
	add dns1 4 1 --apart=dns
	add dns2 4 2 --apart=dns --priority=10
	[ "$(after_loss 1)" = 'Stop dns1 kvm-01' ] || fail "$(after_loss 1)"
}

# bats test_tags=night
@test "add names the VM that would be stopped although another host has room" {
	pool 16 16 8
	add big 12 2
	add db 6 1 --priority=10
	has "$output" 'N+1 does not hold: if kvm-01 fails, big would be stopped'
	has "$(after_loss 1)" 'Stop big'
}

# bats test_tags=night
@test "add knows that a VM away from its home can lose its place to a lost VM of the same priority" {
	pool 16 16 8
	add big 12 2
	cibadmin --modify --xml-text '<rsc_location id="big-home" node="kvm-01"/>'
	add db 6 1
	has "$output" 'N+1 does not hold: if kvm-01 fails, big would be stopped'
	has "$(after_loss 1)" 'Stop big'
}

# bats test_tags=night
@test "add and change name a VM that has to migrate, and refuse to restart one" {
	pool 16 16 16
	add old 8 1
	add app 4 1 --priority=1
	stand_in virsh 'case $* in *" dumpxml app") cat /etc/relevo/app.xml ;; *) exec /usr/bin/virsh "$@" ;; esac'
	run -2 relevo change app memory=640M </dev/null
	has "$output" 'old will migrate live from kvm-01 to kvm-0'
	plan change app memory=640M
	[ "$(grep -oE 'parameter host_memory|crm_resource --wait|setmem' plan | xargs)" = 'parameter host_memory crm_resource --wait setmem' ]
	crm_resource --resource old --meta --set-parameter allow-migrate --parameter-value false
	refused "would restart 'old'" change app memory=640M
	try_add db 8 1 --priority=5
	has "$status $output" "2 " "would restart 'old'"
}

@test "add says what --apart does, that quorum is at risk, and why there is no room" {
	pool 4 4
	stand_in votes 'echo ok 2 2 1:1:kvm-01 2:1:kvm-02 expected:3'
	mount --bind bin/votes /usr/libexec/relevo/votes
	add dns1 2 1 --apart=dns
	has "$output" "first VM of the group 'dns'" 'can cost quorum'
	lacks "$output" 'N+1 holds'
	stand_in votes 'echo ok 2 1 1:1:kvm-01 2:1:kvm-02'
	add dns2 2 2 --apart=dns
	has "$output" 'dns2 is kept apart from dns1.' 'N+1 holds: '
	try_add big 8 1
	has "$output" "no room for 'big': even without a failure, " 'is missing (choose'
}

# bats test_tags=night
@test "when add or change says that N+1 holds, the loss of a host stops no VM" {
	check_random_pool "${SEED:-1}" 5
}
