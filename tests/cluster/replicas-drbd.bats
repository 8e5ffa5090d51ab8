#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: two hosts with their own kernels, and several resyncs
# replicas-drbd: relevo verify --overwrite and relevo recover on real DRBD and Pacemaker, with two volumes,
# two services on one promotable clone, a disk with a bad sector, and interruptions in the resync.
load ../support/drbd.bash

REPLICATION=10.173.1
VERIFY=(verify r0 --settle=1s)

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name replicas --network 10.173.0 --kind uml --nodes a,b --plain a,b --ssh --disks 2 --disk-mib 16 --token 10000 up
	for node in a b; do
		lab run $node sh -ec 'cat >/etc/drbd.d/r0.res
			echo "0 32768 linear /dev/vdb 0" | dmsetup create second --noudevsync
			dmsetup mknodes
			drbdadm create-md --force r0 </dev/null
			drbdadm up r0' <<-END
			resource r0 {
				volume 0 { device minor 0; disk /dev/vda; meta-disk internal; }
				volume 1 { device minor 1; disk /dev/mapper/second; meta-disk internal; }
				disk { c-plan-ahead 0; resync-rate 100M; c-min-rate 0; }
				net { connect-int 2; }
				on a { address $REPLICATION.1:7788; }
				on b { address $REPLICATION.2:7788; }
			}
		END
	done
	lab run a sh -ec 'drbdadm wait-connect r0; drbdadm new-current-uuid --clear-bitmap r0/0 r0/1'
	lab wait-online
	lab run a crm configure load update - <<-'END'
		primitive r0 ocf:relevo:mirror params drbd_resource=r0 op monitor role=Promoted interval=4 timeout=60 op monitor role=Unpromoted interval=5 timeout=60
		clone m0 r0 meta promotable=true notify=true
		primitive web ocf:pacemaker:Dummy
		primitive accounts ocf:pacemaker:Dummy
		colocation with-m0 inf: ( web accounts ) m0:Promoted
		order after-m0 Mandatory: m0:promote ( web:start accounts:start )
		location m0-on-a m0 rule $role=Promoted 50: #uname eq a
	END
	until_true 90 both_run_on a
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

teardown() {
	[ -z "${BATS_TEST_COMPLETED-}" ] || return 0
	for node in a b; do
		lab run $node sh -c 'cat /proc/drbd; dmesg | tail -n 30'
	done
	lab run a crm_mon -1A
}

both_run_on() { # HOST
	[ "$(lab run a crm_mon -1 | grep -cE "(web|accounts).*Started $1")" = 2 ]
}

relevo() {
	lab run a relevo "$@" --yes --timeout=60s
}

write_block() { # HOST DEVICE WORD
	lab run "$1" sh -c "echo $3 | dd of=$2 bs=4096 seek=100 conv=sync oflag=direct status=none"
}

both_have() { # WORD DEVICE
	for node in a b; do
		[ "$(lab run $node dd if="$2" bs=4096 skip=100 count=1 iflag=direct status=none | tr -d '\0')" = "$1" ]
	done
}

load_table() { # HOST LINE...: of the second volume's disk
	printf '%s\n' "${@:2}" | lab run "$1" sh -ec 'dmsetup reload second; dmsetup resume --noudevsync second'
}

count_resyncs() {
	lab run b dmesg | grep -c 'Began resync' || :
}

# In the file too, because a reconnection applies it.
set_resync_rate() { # RATE
	for node in a b; do
		lab run $node sh -ec "sed -i 's/resync-rate [^;]*/resync-rate $1/' /etc/drbd.d/r0.res
			drbdsetup disk-options 0 --resync-rate=$1; drbdsetup disk-options 1 --resync-rate=$1"
	done
}

# Ends relevo by a signal when it has printed these words, and a slow resync runs.
interrupt_at() { # WORDS ARGUMENT...
	set_resync_rate 40K
	run -1 lab run a sh -c "relevo ${*:2} --yes --timeout=60s >/run/output 2>&1 &
		until grep -q '$1' /run/output && grep -q cs:Sync /proc/drbd || ! kill -0 \$!; do sleep 0.2; done
		kill \$!; wait \$!; code=\$?; cat /run/output; exit \$code"
	says a cs:Sync || fail "$output"
	set_resync_rate 100M
}

@test "a replica is not overwritten from a source that has had a bad sector since the verification" {
	write_block b /dev/vda corrupt
	run -1 relevo "${VERIFY[@]}"
	load_table a '0 16384 linear /dev/vdb 0' '16384 8 error' '16392 16376 linear /dev/vdb 16392'
	run -1 relevo "${VERIFY[@]}" --overwrite=b
	[[ $output == *"b (secondary)"*"a (primary)"*/dev/mapper/second* ]] || fail "$output"
	[ "$(count_resyncs)" = 0 ]
	load_table a '0 32768 linear /dev/vdb 0'
}

@test "an interrupted repair is finished without a second resync" {
	run -1 relevo "${VERIFY[@]}"
	interrupt_at overwriting "${VERIFY[@]}" --overwrite=b
	until_true 60 eval '! says a Inconsistent'
	relevo "${VERIFY[@]}" --overwrite=b
	[ "$(count_resyncs)" = 2 ]
	both_have '' /dev/vda
}

@test "a split brain moves both services to the host that is kept, although the command is interrupted" {
	lab run a crm_attribute --name maintenance-mode --update true
	lab run b sh -ec 'drbdadm disconnect r0; drbdadm primary --force r0'
	for node in a b; do
		write_block $node /dev/drbd0 from-$node
		write_block $node /dev/drbd1 from-$node
	done
	lab run a dd if=/dev/urandom of=/dev/drbd0 bs=1M seek=1 count=14 oflag=direct status=none
	lab run b sh -ec 'drbdadm secondary r0; drbdadm connect r0'
	until_true 20 eval 'says a cs:StandAlone || says b cs:StandAlone'
	lab run a crm_attribute --name maintenance-mode --update false
	until_true 20 eval 'lab run a cibadmin --query | grep -q "1 split-brain"'
	run -2 lab run a relevo recover web --timeout=60s </dev/null
	[[ $output == *"accounts runs here"*"data on a will be kept"* ]] || fail "$output"
	interrupt_at 'for the resync' recover web --keep=b
	relevo recover web --keep=b
	both_have from-b /dev/vda
	both_have from-b /dev/vdb
	until_true 60 both_run_on '[ab]'
	run ! lab run a sh -c 'cibadmin --query | grep relevo-recover'
}
