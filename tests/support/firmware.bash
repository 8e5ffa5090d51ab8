# SPDX-License-Identifier: GPL-2.0-or-later
# firmware: two hosts with LVM and DRBD of their own, for VMs with UEFI and a TPM. A host that loses its
# power comes back without any of libvirt's files, as a replacement host would.
load "${BASH_SOURCE[0]%/*}/drbd.bash"
load "${BASH_SOURCE[0]%/*}/uefi.bash"

VM=win-01

set_up_hosts() { # [DISK-MIB [MEMORY-MIB]]
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name "$NAME" --network $NETWORK --kind uml --nodes a,b --plain "" --ssh --disks 1 \
		--disk-mib "${1-200}" --volumes --memory-mib "${2-900}" --token 5000 up
	lab wait-online
	start_ringd a
	start_ringd b
}

start_ringd() { # NODE
	on "$1" 'setsid ringd --multicast=false >>/var/log/ringd 2>&1 &'
}

teardown_file() {
	lab down
}

# Each test continues where the last one has ended.
setup() {
	[ ! -e "$STATE/failed" ] || skip "not run: it continues a test that has failed"
}

teardown() {
	[ -z "${BATS_TEST_COMPLETED-}" ] && [ ! -e "$STATE/failed" ] || return 0
	touch "$STATE/failed"
	for node in a b; do
		on $node 'uname -n; cat /proc/drbd; crm_mon -1; grep -aE "domain|firmware" /var/log/messages | tail -n 15' || true
	done
}

on() { # NODE COMMAND
	lab run "$1" sh -ec "$2" </dev/null
}

peer_of() { # NODE
	[ "$1" = a ] && echo b || echo a
}

# The UEFI program ignores a request to shut down. The lab's ready-made cluster has no TLS.
add_counting_vm() {
	"$TESTS/lab/uefi-guest" "$STATE/log/a/system.raw" "$STATE/log/a/data.raw"
	plain_definition $VM system.raw data.raw >"$STATE/log/a/$VM.xml"
	on a "relevo add $VM --import=/var/log/$VM.xml --uefi --tpm --home=a --yes --timeout=60s"
	on a "crm_resource --quiet --resource $VM --set-parameter force_stop --parameter-value true
		crm_resource --quiet --resource $VM --set-parameter migration_transport --parameter-value tcp"
}

# From the replica on the host $host.
disk_bytes() {
	on "$host" "dd if=/dev/vg/$VM iflag=direct $LINE_SECTOR"
}

runs_on() { # NODE
	on "$1" "virsh domstate $VM" 2>/dev/null | grep -q running
}

is_redundant() {
	on "$host" '[ "$(drbdadm dstate all | sort -u)" = UpToDate/UpToDate ]' 2>/dev/null
}

# The VM's preferred node changes, and Pacemaker migrates it.
migrate_to() { # NODE
	on "$1" "cibadmin --modify --xml-text '<rsc_location id=\"$VM-home\" node=\"$1\" score=\"INFINITY\"/>'
		crm_resource --wait --timeout=300"
	host=$1
	runs_on "$host"
}

# Cuts the power of $host, which is then the other one.
cut_power() {
	lost=$host host=$(peer_of "$host")
	on "$lost" 'tar -C / --ignore-failed-read -cf /var/log/system.tar etc/drbd.d etc/relevo var/lib/relevo-snapshots
		sync /var/log/system.tar'
	sleep "$((RANDOM % 2)).$((RANDOM % 10))$((RANDOM % 10))" # any moment of the VM's round
	lab kill "$lost"
	on "$host" "crm_attribute --node $lost --name standby --update on"
}

# The lost host gets the files that relevo join would copy.
bring_back() {
	lab on "$lost"
	until_true 100 on "$lost" 'tar -C / -xf /var/log/system.tar; vgchange -qay' 2>/dev/null
	lab wait-online
	start_ringd "$lost"
	on "$host" "cibadmin --modify --xml-text '<rsc_location id=\"$VM-home\" node=\"$host\"/>'
		crm_attribute --node $lost --name standby --delete; crm_resource --cleanup --node $lost"
	until_true 100 is_redundant
	on "$host" "crm_resource --wait --timeout=300"
}
