#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: three minutes of two hosts with their own kernels
# relevo-change: on two hosts with LVM and DRBD of their own `relevo change` gives a guest a larger disk,
# on other storage, while it writes, and `relevo remove` leaves nothing. Each is killed once before.
NAME=relevochange NETWORK=10.151.0
load ../support/change.bash

# Kills a call on node a as soon as LVM has a tag with these words, or the command in LOOK says them.
cut_off() { # WORDS VERB...
	lab run a sh -c "relevo ${*:2} --yes --timeout=60s & until ${LOOK-lvs -o lv_tags} | grep -q '$1'; do
		sleep 0.1; done; kill -KILL \$!"
}

# On node a, crm_resource cannot set `mirrors` to this value. Its first failure is slow, and leaves /run/reached.
break_crm_resource() { # VALUE
	lab run a sh -c 'echo "$0" >/run/failing' "#!/bin/sh
		case \$* in *'--parameter-value $1') mkdir /run/reached && sleep 2; exit 1 ;; esac
		exec /run/crm_resource \"\$@\""
	lab run a sh -c 'rm -rf /run/reached; cp /usr/sbin/crm_resource /run; chmod +x /run/crm_resource /run/failing
		mount --bind /run/failing /usr/sbin/crm_resource'
}

# The change fails because of that, and must not undo what an earlier call has done.
stays_incomplete() { # CHANGE
	run relevo change g5 "$1"
	lab run a umount -l /usr/sbin/crm_resource
	[[ $output == *"incomplete; run the same command again"* ]] || fail "$output"
}

no_verify() {
	! says a cs:Verify
}

# DRBD's current UUID, without the digit that has the role.
generation() { # NODE
	lab run "$1" drbdadm get-gi g5 | cut -c1-15
}

has_no_old_data() {
	for node in a b; do
		run -1 lab run $node sh -c "dd if=/dev/vg/g5 bs=1M iflag=direct status=none | tr -d '\\0' | grep -aq 'old data'"
	done
}

@test "a new disk has nothing of an earlier volume, and was redundant without a resync" {
	has_no_old_data
	run -1 lab run a sh -c 'dmesg | grep "Began resync"'
}

@test "both halves of a new guest's mirror are of one generation, or a failover would split its brain" {
	[[ $(generation a) = "$(generation b)" && $(generation b) = *[1-9A-F]* ]] ||
		fail "$(generation a), $(generation b)"
}

@test "relevo add says how much memory is left if a host fails, of the half that these small hosts have for VMs" {
	local total
	total=$(for node in a b; do lab run $node cat /proc/meminfo; done | awk '/^MemTotal/ { print int($2 / 1024) }' | sort -n | head -1)
	grep -F "N+1 holds: if one host fails, $((total / 2 - 128)) MiB of memory is left." "$BATS_FILE_TMPDIR/added" ||
		fail "hosts with $total MiB: $(cat "$BATS_FILE_TMPDIR/added")"
}

@test "a disk grows while its guest writes, and only once, though the first call was killed" {
	cut_off g5.vda.by-16777216 change g5 vda=+16M
	relevo change g5 vda=+16M
	until_true 30 shows 64
	same_boot
	has_no_old_data
	[ "$(volumes a) $(volumes b)" = "vg g5 vg g5.md vg g5 vg g5.md" ]
}

@test "another disk comes and goes while its guest runs; one that was cut off keeps its size" {
	LOOK='cibadmin --query' cut_off g5-vdb-mirrors change g5 disk=+8M
	run -2 relevo change g5 disk=+20M
	[[ $output == *"was interrupted: relevo change g5 disk=+8M completes it"* ]] || fail "$output"
	LOOK='crm_resource --resource g5 --get-parameter mirrors' cut_off g5-vdb change g5 disk=+8M
	break_crm_resource 'g5 g5-vdb'
	stays_incomplete disk=+8M
	lab run a crm_resource --resource g5 --get-parameter mirrors | grep -w g5-vdb
	relevo change g5 disk=+8M
	[ "$(lab run a virsh domblklist g5 | grep -c drbd)" = 2 ]
	[ "$(volumes a)" = "vg g5 vg g5-vdb vg g5-vdb.md vg g5.md" ]
	until_true 30 says b 'ro:Secondary/Primary ds:UpToDate/UpToDate'
	lab run a drbdadm verify g5-vdb
	until_true 30 no_verify
	run -0 lab run a cat /proc/drbd
	[[ ! $output =~ oos:[1-9] ]] || fail "$output"
	break_crm_resource g5
	LOOK='ls /run' cut_off reached change g5 vdb=-
	stays_incomplete vdb=-
	relevo change g5 vdb=-
	[ "$(volumes a) $(volumes b)" = "vg g5 vg g5.md vg g5 vg g5.md" ]
	[ "$(lab run a virsh domblklist g5 | grep -c drbd)" = 1 ]
	lab wait-gone resource vdb
	same_boot
}

@test "it moves to another volume group while its guest writes" {
	for node in a b; do
		lab run $node vgcreate --quiet fast /dev/vda
	done
	relevo change g5 vda@fast
	[ "$(volumes a) $(volumes b)" = "fast g5 fast g5.md fast g5 fast g5.md" ]
	says a 'ds:UpToDate/UpToDate'
	shows 64
	same_boot
}

@test "a guest is removed without a trace, though the first call was killed" {
	cut_off g5.going remove g5
	relevo remove g5
	lab wait-gone resource g5
	for node in a b; do
		run lab run $node sh -c "lvs --noheadings; ls /etc/drbd.d /etc/relevo /run/relevo /run/lock \
			/var/lib/libvirt/images /var/log/libvirt/qemu; cibadmin --query; cat /proc/drbd; virsh list --all"
		[[ ! $output =~ g5|cs: ]] || fail "$node: $output"
	done
	run -2 --separate-stderr relevo remove g5
	[[ ${stderr-} == *"there is no guest 'g5'"* ]]
}

# bats test_tags=night
@test "doctor finds the half that relevo 0.18 left without a generation, and its command mends that" {
	! is_there || relevo remove g5
	lab run b sh -c 'cp /usr/sbin/drbdadm /run/drbdadm; chmod +x /run/drbdadm
		printf "#!/bin/sh\ncase \$1 in disconnect | connect) exit ;; esac\nexec /run/drbdadm \"\$@\"\n" >/run/older
		chmod +x /run/older; mount --bind /run/older /usr/sbin/drbdadm'
	add_guest
	lab run b umount -l /usr/sbin/drbdadm
	lab run b drbdadm invalidate g5 # as that release did
	until_true 60 says b 'cs:Connected .* ds:UpToDate/UpToDate'
	run -1 lab run b relevo doctor --timeout=60s
	lab run b sh -c "$(sed -n '/(drbd-generation).*on .b./,/^$/s/^  run: *//p' <<<"$output" | grep connect || echo false)"
	until_true 60 eval '[ "$(generation a)" = "$(generation b)" ] && says b "cs:Connected .* ds:UpToDate/UpToDate"'
	run lab run b relevo doctor --timeout=60s
	[[ $output != *drbd-generation* ]] || fail "$output"
}

# bats test_tags=night
@test "a new guest survives the power cut of its site, with another disk, and all that it had written" {
	local last
	is_there || add_guest
	relevo change g5 disk=+8M
	until_true 60 says a '5: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate'
	last=$(page stamp)
	lab kill a
	until_true 240 shows 48
	[ "$(lab run b virsh domblklist g5 | grep -c drbd)" = 2 ]
	run -0 lab run b sh -c "dd if=/dev/drbd5 bs=1M skip=26 status=none | tr -d '\\0'"
	[[ $output == *"stamp g5 $last"* ]] || fail "no $last in ${output: -300}"
}
