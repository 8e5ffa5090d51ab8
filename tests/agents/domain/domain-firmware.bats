#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# domain-firmware: the parameter firmware_store, with real OVMF and swtpm and a store in a file. Deleting
# libvirt's files stands for a start on another host; the suite firmware has real ones.
load ../../support/node.bash
load ../../support/guests.bash
load ../../support/uefi.bash

HELPER=/usr/libexec/relevo/firmware
VARIABLES=/var/lib/libvirt/qemu/nvram/guest_VARS.fd
TPM=/var/lib/libvirt/swtpm/$UUID/tpm2/tpm2-00.permall
EMULATOR="<tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm>"

setup_file() {
	export OCF_ROOT=/usr/lib/ocf OCF_RESKEY_force_stop=1 OCF_RESOURCE_INSTANCE=guest OCF_RESKEY_crm_feature_set=3.16.2
	export OCF_RESKEY_CRM_meta_interval=10000 OCF_RESKEY_CRM_meta_timeout=120000
	start_libvirtd
}

teardown_file() {
	kill -KILL "$(cat $FILES/driver.pid)" || true
}

setup() {
	disk=$BATS_TEST_TMPDIR/disk store=$BATS_TEST_TMPDIR/store
	export OCF_RESKEY_config=$BATS_TEST_TMPDIR/guest.xml OCF_RESKEY_firmware_store=$store
	truncate -s 4M "$store"
	: >/var/log/messages
}

teardown() {
	"$DOMAIN" stop
	forget_files
}

forget_files() {
	rm -rf $VARIABLES /var/lib/libvirt/swtpm
}

disk_bytes() {
	# shellcheck disable=SC2086 # a list of arguments
	dd if="$disk" $LINE_SECTOR
}

replicator() {
	awk -F '[= ]' '$1 == "process" { print $2 }' /run/relevo/domain-guest.replicator
}

# A VM whose firmware does nothing, so that the test can write its variables.
idle_guest() { # [DEVICES]
	guest_with $IDLE "${1-}"
	{ head -c $((256 * 1024 - 16)) /dev/zero && printf '\xfa\xf4\xeb\xfc%12s' ''; } >"$BATS_TEST_TMPDIR/code"
	truncate -s 256K "$BATS_TEST_TMPDIR/template"
	sed -i "s|</type></os>|</type><loader readonly='yes' type='pflash'>$BATS_TEST_TMPDIR/code</loader><nvram template='$BATS_TEST_TMPDIR/template'/></os>|" \
		"$OCF_RESKEY_config"
}

write_variables() { # TEXT
	printf %s "$1" | dd of=$VARIABLES conv=notrunc status=none
}

store_has() { # TEXT
	[ "$($HELPER get "$store" nvram | head -c ${#1})" = "$1" ]
}

# bats test_tags=night
@test "a VM that starts without its files has its variables, its TPM and its sealed secret" {
	"$TESTS/lab/uefi-guest" "$disk" "$disk.2"
	plain_definition guest "$disk" "$disk.2" | with_firmware $UUID >"$OCF_RESKEY_config"
	export OCF_RESKEY_save_config_on_stop=true # so that it starts from what libvirt has made of the definition
	run -0 "$DOMAIN" start
	until_true 100 has_counted 1 2
	run -0 "$DOMAIN" stop
	grep -q "<loader" "$OCF_RESKEY_config"
	forget_files
	run -0 "$DOMAIN" start
	booted_with_state 2
	run -1 grep -a "on this node alone" /var/log/messages
}

@test "each change is saved while the VM runs, and the store wins over this node's outdated files" {
	idle_guest "$EMULATOR"
	run -0 "$DOMAIN" start
	$HELPER get "$store" tpm2-00.permall | cmp - $TPM
	write_variables first
	until_true 5 store_has first
	pid=$(replicator)
	run -0 "$DOMAIN" stop
	until_true 5 has_exited "$pid"
	cp $TPM "$BATS_TEST_TMPDIR/tpm"
	write_variables stale
	echo stale >$TPM
	run -0 "$DOMAIN" start
	[ "$(head -c 5 $VARIABLES)" = first ]
	cmp $TPM "$BATS_TEST_TMPDIR/tpm"
}

@test "a healthy monitor starts no program; a dead replicator is replaced by a monitor and by a stop" {
	idle_guest
	run -0 "$DOMAIN" start
	run -0 strace -f -qq -e trace=execve,clone,clone3,fork,vfork -o "$BATS_TEST_TMPDIR/calls" "$DOMAIN" monitor
	[ "$(wc -l <"$BATS_TEST_TMPDIR/calls")" = 1 ]
	for action in monitor stop; do
		kill_and_wait "$(replicator)"
		write_variables "before $action"
		run -0 "$DOMAIN" $action
		store_has "before $action"
	done
}

@test "a replicator that hangs is reported until it renews its record" {
	idle_guest
	run -0 "$DOMAIN" start
	pid=$(replicator)
	kill -STOP "$pid"
	sed -i 's/^expires=.*/expires=1/' /run/relevo/domain-guest.replicator # instead of waiting a minute
	run --separate-stderr "$DOMAIN" monitor
	kill -CONT "$pid"
	[ "$status" = 190 ]
	reason_has "the replicator (process $pid) is stopped"
	until_true 30 "$DOMAIN" monitor
	[ "$(replicator)" = "$pid" ]
}

@test "a reload adds the store to a running VM, and a store that cannot be written is reported" {
	idle_guest
	OCF_RESKEY_firmware_store= run -0 "$DOMAIN" start
	write_variables mine
	mv "$store" "$store.away"
	run -0 "$DOMAIN" reload-agent
	run -190 --separate-stderr "$DOMAIN" monitor
	reason_has "its firmware state is not replicated"
	mv "$store.away" "$store"
	until_true 5 "$DOMAIN" monitor
	store_has mine
	OCF_RESKEY_firmware_store= run -0 "$DOMAIN" reload-agent
	[ ! -e /run/relevo/domain-guest.replicator ]
}

@test "the files of a VM that is still arriving are never saved" {
	idle_guest "$EMULATOR"
	echo current | $HELPER put "$store" tpm2-00.permall
	OCF_RESKEY_firmware_store= run -0 "$DOMAIN" start
	sed -i "s/<domstatus state='running' reason='[a-z]*'/<domstatus state='paused' reason='starting up'/" $FILES/guest.xml
	grep -q "starting up" $FILES/guest.xml
	run -0 "$DOMAIN" stop
	[ "$($HELPER get "$store" tpm2-00.permall)" = current ]
}

@test "a store that is damaged, has other data, is too small or is the VM's disk fails the start, and stays as it is" {
	idle_guest
	head -c 256K /dev/urandom | $HELPER put "$store" nvram
	for slot in 0 1; do
		printf damage | dd of="$store" bs=1 seek=$((slot * 1048576 + 5000)) conv=notrunc status=none
	done
	yes | head -c 4M >"$store.other"
	truncate -s 1M "$store.small"
	for row in "$store:are damaged" "$store.other:other data" "$store.small:no room" "$disk:one of its disks"; do
		before=$(cksum <"${row%%:*}")
		OCF_RESKEY_firmware_store=${row%%:*} run -1 --separate-stderr "$DOMAIN" start
		reason_has "${row#*:}"
		[ "$(cksum <"${row%%:*}")" = "$before" ]
	done
	run -7 "$DOMAIN" monitor
}
