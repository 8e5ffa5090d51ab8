#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# night: guests with an emulated TPM
# domain-tpm: what a guest keeps beside its disks, an emulated TPM and the variables of UEFI, stays when
# the guest is stopped, and start says what other nodes do not have. With a real swtpm and qemu.
load ../../support/node.bash
load ../../support/guests.bash

URI=qemu:///system
TPMS=/var/lib/libvirt/swtpm
EMULATOR="<tpm model='tpm-tis'><backend type='emulator' version='2.0'/></tpm>"

setup_file() {
	export OCF_RESKEY_force_stop=1 OCF_RESOURCE_INSTANCE=guest
	start_libvirtd
}

teardown_file() {
	kill -KILL "$(cat $FILES/driver.pid)" || true
}

setup() {
	export OCF_RESKEY_config=$BATS_TEST_TMPDIR/guest.xml
	disk=$BATS_TEST_TMPDIR/disk
	: >/var/log/messages
}

teardown() {
	kill_guest || true
	until_true 20 sh -c "! virsh -c $URI list --all --name | grep -q ."
	umount -l $TPMS 2>/dev/null || true
	rm -rf /run/relevo $TPMS
}

needs_swtpm() {
	command -v swtpm swtpm_setup >/dev/null || skip "swtpm is not installed (Debian 12 and newer have it)"
}

logged() { # WORDS
	grep -qa "domain(guest).*guest 'guest' $1" /var/log/messages
}

@test "a guest's TPM is the same after a stop and a start, and start says that only this node has it" {
	needs_swtpm
	guest_with $IDLE "$EMULATOR"
	start_guest
	until_true 10 logged "keeps its TPM in '$TPMS/$UUID' on this node alone"
	# libvirt makes a new TPM only where there is no such folder.
	touch $TPMS/$UUID/tpm2/the-same
	run -0 "$DOMAIN" stop
	[ -s $TPMS/$UUID/tpm2/tpm2-00.permall ]
	start_guest
	[ -e $TPMS/$UUID/tpm2/the-same ]
	run -0 "$DOMAIN" stop
}

@test "a TPM on storage that is mounted in its place is not complained of" {
	needs_swtpm
	mkdir -p $TPMS
	mount -t tmpfs shared $TPMS
	guest_with $IDLE "$EMULATOR"
	start_guest
	run -0 "$DOMAIN" stop
	[ -e $TPMS/$UUID/tpm2/tpm2-00.permall ]
	run -1 grep -a "on this node alone" /var/log/messages
}

@test "a TPM that the XML says not to keep is gone after the stop" {
	needs_swtpm
	guest_with $IDLE "$EMULATOR"
	sed -i "s/type='emulator'/& persistent_state='no'/" "$OCF_RESKEY_config"
	start_guest
	run -0 "$DOMAIN" stop
	[ ! -e $TPMS/$UUID ]
}

@test "start says that a guest whose XML has no UUID gets a new TPM each time" {
	needs_swtpm
	guest_with $IDLE "$EMULATOR"
	sed -i '/<uuid>/d' "$OCF_RESKEY_config"
	start_guest
	until_true 10 logged "has a new TPM after each start, because its XML has no <uuid>"
	run -0 "$DOMAIN" stop
	[ -z "$(ls $TPMS)" ]
}

@test "UEFI variables stay, and start says that only this node has them" {
	guest_with $IDLE
	truncate -s 256K "$BATS_TEST_TMPDIR/code" "$BATS_TEST_TMPDIR/template"
	sed -i "s|</type></os>|</type><loader readonly='yes' type='pflash'>$BATS_TEST_TMPDIR/code</loader><nvram template='$BATS_TEST_TMPDIR/template'/></os>|" \
		"$OCF_RESKEY_config"
	start_guest
	variables=/var/lib/libvirt/qemu/nvram/guest_VARS.fd
	until_true 10 logged "keeps its UEFI variables in '$variables' on this node alone"
	run -0 "$DOMAIN" stop
	echo changed | dd of=$variables conv=notrunc status=none
	start_guest
	run -0 "$DOMAIN" stop
	[ "$(head -c 7 $variables)" = changed ]
}
