#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: it boots OVMF in emulated VMs on emulated hosts, for four minutes
# firmware: a VM with two disks, real OVMF and real swtpm, on real DRBD. It writes a counter to a UEFI
# variable, to its TPM and to both disks (tests/lab/uefi_guest.c). CUTS=30 makes a soak of the power cut.
NAME=firmware NETWORK=10.171.0
load ../support/firmware.bash

setup_file() {
	set_up_hosts
}

@test "relevo add gives a VM UEFI, a TPM and two disks, and replicates all of them" {
	add_counting_vm
	host=a
	until_true 150 has_counted 1 2
	[ "$secret" = 1 ]
	[ "$(on b 'drbdadm sh-resources')" = "$VM-disk2 $VM-firmware $VM" ]
}

@test "it migrates live there and back, and its host's store follows" {
	host=a
	for node in b a; do
		hold_variable 1 $VM
		migrate_to $node
		hold_variable 0 $VM
		[ "$boots" = 1 ]
		on "$(peer_of $node)" '! pgrep -x relevo-firmware && ! grep -q ro:Primary /proc/drbd'
	done
}

@test "it loses its host, and boots at the other site with its variables, its TPM and its sealed secret" {
	host=a
	for cut in $(seq "${CUTS-1}"); do
		((cut == 1)) || bring_back
		keeps_counting
		cut_power
		booted_with_state $((cut + 1)) 1 >&3
	done
}

@test "a restored backup has the state of its own time, on the other host too" {
	host=$(runs_on a && echo a || echo b)
	lost=$(peer_of "$host")
	bring_back
	backup=$(on "$host" "mkdir -p /var/log/backups; relevo backup $VM /var/log/backups --scratch=/var/log/backups --timeout=60s")
	read_line
	saved=$counter boot=$boots
	until_true 60 has_counted "$boot" $((saved + 4))
	on "$host" "crm_resource --resource $VM --meta --set-parameter target-role --parameter-value Stopped
		crm_resource --wait --timeout=300; drbdadm primary $VM $VM-disk2"
	on "$host" "drbdadm primary $VM-firmware; relevo restore $backup --replace --timeout=60s; drbdadm secondary all
		cibadmin --modify --xml-text '<rsc_location id=\"$VM-home\" node=\"$lost\"/>'
		crm_resource --resource $VM --meta --delete-parameter target-role"
	host=$lost
	until_true 150 has_counted $((boot + 1)) 0
	runs_on "$host"
	((secret == 1 && variable <= saved + 1 && tpm <= saved + 1 && variable >= first - 1 && tpm >= first - 1))
}

@test "status and doctor find a VM without a store, and relevo change adds one while it runs" {
	host=$(runs_on a && echo a || echo b)
	on "$host" "crm_resource --resource $VM --delete-parameter firmware_store; crm_resource --wait --timeout=300
		crm_resource --resource $VM --set-parameter mirrors --parameter-value '$VM $VM-disk2'; crm_resource --wait --timeout=300
		cibadmin --delete-all --force --xpath \"//constraints/*[contains(@id,'$VM-firmware')]\"
		crm_resource --resource $VM-firmware-mirrors --meta --set-parameter target-role --parameter-value Stopped
		crm_resource --wait --timeout=300; cibadmin --delete --xml-text '<clone id=\"$VM-firmware-mirrors\"/>'"
	for node in a b; do
		on $node "rm /etc/drbd.d/$VM-firmware.res; lvremove -qy vg/$VM-firmware vg/$VM-firmware.md"
	done
	run -1 on "$host" "relevo status --timeout=60s"
	[[ $output == *"its TPM and UEFI variables are not replicated"* ]] || fail "$output"
	run -1 on "$host" "relevo doctor --timeout=120s"
	[[ $output == *"relevo change $VM firmware=replicated"* ]] || fail "$output"
	on "$host" "relevo change $VM firmware=replicated --yes --timeout=60s"
	run on "$host" "relevo status --timeout=60s; relevo doctor --timeout=120s"
	[[ $output != *"not replicated"* ]] || fail "$output"
	keeps_counting
	boot=$boots
	cut_power
	booted_with_state $((boot + 1)) 1
}

@test "relevo remove leaves no volume, no firmware file and no process" {
	host=$(runs_on a && echo a || echo b)
	lost=$(peer_of "$host")
	bring_back
	on "$host" "relevo remove $VM --yes --timeout=60s"
	for node in a b; do
		run -0 on $node "lvs --noheadings; pgrep -x relevo-firmware || :
			find /etc/drbd.d /var/lib/libvirt /run/relevo -name '*$VM*' -o -name '*.permall'"
		[ -z "$output" ] || fail "$node: $output"
	done
}

@test "a VM of this host is adopted with its two volumes as they are, its variables and its TPM" {
	host=a
	plain_definition $VM /dev/vg/$VM /dev/vg/data | with_firmware 5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b01 |
		sed "s/type='file'/type='block'/; s/source file/source dev/; s/driver type='raw'/& cache='none'/" >"$STATE/log/a/old.xml"
	"$TESTS/lab/uefi-guest" "$STATE/log/a/system.raw" "$STATE/log/a/data.raw"
	on a "lvcreate -qy -L 8M -n $VM vg; lvcreate -qy -L 8M -n data vg
		dd if=/var/log/system.raw of=/dev/vg/$VM bs=1M oflag=direct; dd if=/var/log/data.raw of=/dev/vg/data bs=1M oflag=direct
		virsh define /var/log/old.xml; virsh start $VM"
	until_true 150 has_counted 1 2
	on a "virsh destroy $VM; relevo add $VM --adopt --yes --timeout=60s"
	booted_with_state 2
	[ "$(on a "drbdadm sh-ll-dev $VM $VM-disk2" | xargs)" = "/dev/vg/$VM /dev/vg/data" ]
	until_true 100 is_redundant
	cut_power
	booted_with_state 3 1
}
