#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# domain-firmware: the parameter firmware_store, with real OVMF and swtpm and a store in a file. Deleting
# libvirt's files stands for a start on another host; the suite firmware has real ones.
load ../../support/node.bash
load ../../support/guests.bash
load ../../support/uefi.bash

export FULL_REASONS=1
HELPER=/usr/libexec/relevo/firmware
VARIABLES=/var/lib/libvirt/qemu/nvram/guest_VARS.fd
TPM=/var/lib/libvirt/swtpm/$UUID/tpm2/tpm2-00.permall
TEMPLATE=/usr/share/OVMF/OVMF_VARS_4M.fd
EMULATOR="<tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm>"

setup_file() {
	export OCF_RESKEY_force_stop=1 OCF_RESOURCE_INSTANCE=guest META_interval=10000 META_timeout=120000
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
	rm -rf $VARIABLES* /var/lib/libvirt/swtpm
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

# The same VM with OVMF's real template, for tests/support/flash.py.
flash_guest() { # [DEVICES]
	idle_guest "${1-}"
	cp $TEMPLATE "$BATS_TEST_TMPDIR/template"
}

flash() { # ACTION ARGUMENT...
	python3 -BS "$TESTS/support/flash.py" "${file-$VARIABLES}" "$@"
}

is_stored() { # [FILE]
	$HELPER get "$store" nvram | cmp -s - "${1-$VARIABLES}"
}

store_contains() { # TEXT
	$HELPER get "$store" nvram | grep -a "$1" >/dev/null
}

bytes_read() {
	awk '$1 == "rchar:" { print $2 }' "/proc/$(replicator)/io"
}

has_read() { # BYTES
	(($(bytes_read) >= $1))
}

# Changes the variables, and waits until the replicator has read them.
flash_and_wait() { # ACTION ARGUMENT...
	local pid before
	pid=$(replicator)
	kill_and_wait -STOP --pid "$pid"
	flash "$@"
	before=$(bytes_read)
	kill -CONT "$pid"
	until_true 10 has_read $((before + 2 * $(stat -c %s $VARIABLES))) # twice, so it has judged them
}

is_degraded() {
	[ "$("$DOMAIN" monitor >&2; echo $?)" = 190 ]
}

power_off() {
	virsh -q -c qemu:///system destroy guest
}

# Writes the template with these variables to a file, and prints its path.
variables_with() { # TEXT...
	local file=$BATS_TEST_TMPDIR/with-${*: -1}
	cp $TEMPLATE "$file"
	flash add "$@"
	echo "$file"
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
	UNDER="strace -f -qq -e trace=execve,clone,clone3,fork,vfork -o $BATS_TEST_TMPDIR/calls" run -0 "$DOMAIN" monitor
	[ "$(wc -l <"$BATS_TEST_TMPDIR/calls")" = 1 ]
	for action in monitor stop; do
		kill_and_wait -KILL --pid "$(replicator)"
		write_variables "before $action"
		run -0 "$DOMAIN" $action
		store_has "before $action"
	done
}

# bats test_tags=night
@test "a replicator that hangs is reported until it renews its record" {
	idle_guest
	run -0 "$DOMAIN" start
	pid=$(replicator)
	kill_and_wait -STOP --pid "$pid"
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
	yes | head -c 4M >"$store"
	blames_the_store() { "$DOMAIN" monitor 2>&1 | grep -q "other data"; }
	until_true 5 blames_the_store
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

@test "no state in the middle of a write is saved, while the VM runs or at its stop" {
	flash_guest
	run -0 "$DOMAIN" start
	flash add entry
	until_true 5 is_stored
	cp $VARIABLES "$BATS_TEST_TMPDIR/good"
	flash_and_wait compact 100 # like the template, but for the unfinished write
	is_stored "$BATS_TEST_TMPDIR/good"
	run -0 "$DOMAIN" monitor
	flash resume
	until_true 5 is_stored
	cp $VARIABLES "$BATS_TEST_TMPDIR/good"
	for row in "tear half" "compact 40"; do
		kill_and_wait -STOP --pid "$(replicator)"
		# shellcheck disable=SC2086 # two arguments
		flash $row
		kill -CONT "$(replicator)"
		run -0 "$DOMAIN" stop
		[[ $output == *"$VARIABLES"* ]] || fail "$row: no warning: $output"
		run -0 "$DOMAIN" start
		cmp $VARIABLES "$BATS_TEST_TMPDIR/good"
	done
}

# bats test_tags=command
@test "variables that a live migration has damaged are reported, and a restart returns to the intact ones" {
	flash_guest
	run -0 "$DOMAIN" start
	flash add entry
	until_true 5 is_stored
	cp $VARIABLES "$BATS_TEST_TMPDIR/good"
	kill_and_wait -STOP --pid "$(replicator)"
	flash gap unreachable
	kill -CONT "$(replicator)"
	until_true 5 is_degraded
	run -190 --separate-stderr env -u FULL_REASONS "$DOMAIN" monitor
	reason_has reboot
	truncate -s 4M "$store.empty"
	OCF_RESKEY_firmware_store=$store.empty run -190 "$DOMAIN" monitor
	store=$store.empty is_stored
	run -190 "$DOMAIN" monitor
	cmp $VARIABLES.replaced "$BATS_TEST_TMPDIR/good"
	mkdir "$BATS_TEST_TMPDIR/backups"
	run -0 relevo backup guest "$BATS_TEST_TMPDIR/backups"
	[[ $output == *"$VARIABLES"* ]] || fail "no warning: $output"
	run -0 "$DOMAIN" stop
	run -0 "$DOMAIN" start
	cmp $VARIABLES "$BATS_TEST_TMPDIR/good"
	grep -qa unreachable $VARIABLES.replaced
	run -0 "$DOMAIN" monitor
	run -0 $HELPER put "$store.empty" nvram <$VARIABLES.replaced
	[[ $output == *nvram* ]] || fail "no warning: $output"

	# A variable that is lost whole leaves no gap yet.
	: >/var/log/messages
	dd if=$TEMPLATE of=$VARIABLES bs=1M conv=notrunc status=none
	until_true 5 grep -qa "$VARIABLES.*\.replaced" /var/log/messages
	until_true 5 cmp -s $VARIABLES.replaced "$BATS_TEST_TMPDIR/good"
}

@test "the store's copy is kept before each lost write, also if five copies exist" {
	local number text
	flash_guest
	run -0 "$DOMAIN" start
	for number in '' .1 .2 .3 .4; do
		cp "$(variables_with "old$number")" "$VARIABLES.replaced$number"
	done
	for text in first second; do
		flash add $text
		until_true 5 is_stored
		cp $VARIABLES "$BATS_TEST_TMPDIR/good"
		dd if=$TEMPLATE of=$VARIABLES bs=1M conv=notrunc status=none
		until_true 10 is_stored
		cmp $VARIABLES.replaced "$BATS_TEST_TMPDIR/good"
	done
	grep -qa first $VARIABLES.replaced.1
}

@test "a start warns of a damaged copy in the store, and also of the file that it replaces" {
	flash_guest
	damaged=$(variables_with entry)
	file=$damaged flash gap unreachable
	$HELPER put "$store" nvram <"$damaged"
	cp "$(variables_with local)" $VARIABLES
	run -0 "$DOMAIN" start
	until_true 5 grep -qa "migration.*$VARIABLES\.replaced" /var/log/messages
}

# bats test_tags=command
@test "--keep deletes no backup with intact variables for one with damaged variables" {
	local backups=$BATS_TEST_TMPDIR/backups intact damaged
	mkdir "$backups"
	flash_guest
	run -0 "$DOMAIN" start
	flash add entry
	intact=$(relevo backup guest "$backups" --keep=1)
	flash gap unreachable
	damaged=$(relevo backup guest "$backups" --keep=1)
	run -0 relevo backup guest "$backups" --keep=1
	[ -s "$intact/nvram" ]
	[ ! -e "$damaged" ]
	run -0 "$DOMAIN" stop
	run -0 "$DOMAIN" start
	run -0 relevo backup guest "$backups" --keep=2
	[ -s "$intact/nvram" ]
	run -0 relevo backup guest "$backups" --keep=2
	[ ! -e "$intact" ]
}

@test "a VM that never pauses its writes is saved, with few reads" {
	flash_guest
	run -0 "$DOMAIN" start
	before=$(bytes_read) begin=$SECONDS
	nice -n -20 python3 -BS "$TESTS/support/flash.py" $VARIABLES steady 3>&- &
	writer=$!
	until_true 10 store_contains steady
	first=$($HELPER get "$store" nvram | cksum)
	has_changed() { [ "$($HELPER get "$store" nvram | cksum)" != "$first" ]; }
	until_true 5 has_changed
	kill $writer # fails if it has ended
	((($(bytes_read) - before) >> 20 <= 10 * (SECONDS - begin + 1)))
}

# bats test_tags=night
@test "an empty store gets no torn file, which is reported; a new template is saved" {
	flash_guest
	OCF_RESKEY_firmware_store= run -0 "$DOMAIN" start
	flash add entry
	flash compact 0
	run -0 "$DOMAIN" reload-agent
	until_true 15 is_degraded
	run -1 $HELPER get "$store" nvram
	flash resume
	until_true 5 is_stored
	until_true 5 "$DOMAIN" monitor
	for template in /usr/share/OVMF/OVMF_VARS*.fd; do
		dd if="$template" of=$VARIABLES status=none
		until_true 10 is_stored
	done
	qemu-img convert -f raw -O qcow2 -o cluster_size=4096 $TEMPLATE "$BATS_TEST_TMPDIR/qcow2"
	dd if="$BATS_TEST_TMPDIR/qcow2" of=$VARIABLES status=none
	until_true 10 is_stored
}

@test "a stop saves what a dead replicator has missed, unless another node has written since" {
	flash_guest "$EMULATOR"
	run -0 "$DOMAIN" start
	virsh -q -c qemu:///system suspend guest
	kill_and_wait -KILL --pid "$(replicator)"
	flash add "before the pause"
	run -0 "$DOMAIN" stop
	is_stored

	run -0 "$DOMAIN" start
	kill_and_wait -KILL --pid "$(replicator)"
	flash add "before the power-off"
	power_off
	printf '\1' | dd of=$TPM bs=1 seek=100 conv=notrunc status=none
	cp $TPM "$BATS_TEST_TMPDIR/tpm"
	run -0 "$DOMAIN" stop
	is_stored
	$HELPER get "$store" tpm2-00.permall | cmp - "$BATS_TEST_TMPDIR/tpm"

	flash_guest
	run -0 "$DOMAIN" start
	kill_and_wait -KILL --pid "$(replicator)"
	flash add outdated
	power_off
	$HELPER put "$store" nvram <"$(variables_with elsewhere)"
	run -0 "$DOMAIN" stop
	[[ $output == *"$VARIABLES"* ]] || fail "no warning: $output"
	run -0 "$DOMAIN" stop
	is_stored "$BATS_TEST_TMPDIR/with-elsewhere"
}

@test "a last save that fails is reported, and repeated by the next start but by no other stop" {
	flash_guest
	run -0 "$DOMAIN" start
	kill_and_wait -KILL --pid "$(replicator)"
	flash add late
	power_off
	mv "$store" "$store.away"
	run -0 "$DOMAIN" stop
	[[ $output == *"$store"* ]] || fail "no warning: $output"
	mv "$store.away" "$store"
	run -0 "$DOMAIN" stop
	is_stored $TEMPLATE
	run -0 "$DOMAIN" start
	grep -qa late $VARIABLES
	is_stored
}

@test "after a power cut the node's file is kept, and outdated files do not displace it" {
	flash_guest
	run -0 "$DOMAIN" start
	kill_and_wait -KILL --pid "$(replicator)"
	flash add unsaved
	power_off
	rm /run/relevo/domain-guest*
	run -0 "$DOMAIN" start
	[[ $output == *"$VARIABLES.replaced"* ]] || fail "no warning: $output"
	cmp $VARIABLES $TEMPLATE
	grep -qa unsaved $VARIABLES.replaced
	run -0 "$DOMAIN" stop
	for round in 1 2 3 4 5 6 7; do
		$HELPER put "$store" nvram <"$(variables_with "round$round")"
		run -0 $HELPER < <(printf '%s\n' restore "$store" "$OCF_RESKEY_config")
		is_stored
	done
	grep -qa round6 $VARIABLES.replaced
	grep -qa unsaved $VARIABLES.replaced.4
	[ ! -e $VARIABLES.replaced.5 ]
}

@test "a torn copy in the store does not replace an intact file, and a broken one is never started" {
	flash_guest
	old=$(variables_with one) new=$(variables_with one two) other=$(variables_with other)
	cp "$new" "$BATS_TEST_TMPDIR/erased"
	file=$BATS_TEST_TMPDIR/erased flash compact 0
	$HELPER put "$store" nvram <"$BATS_TEST_TMPDIR/erased"
	run -1 --separate-stderr "$DOMAIN" start
	reason_has "damaged"
	cp "$other" $VARIABLES
	run -0 "$DOMAIN" start
	is_stored "$other"
	run -0 "$DOMAIN" stop
	$HELPER put "$store" nvram <"$new"
	$HELPER put "$store" nvram <"$BATS_TEST_TMPDIR/erased"
	# This node's file, and which one is used. The store's other slot is $new.
	for row in "$old:$new" "$BATS_TEST_TMPDIR/erased:$new" "$other:$other"; do
		cp "${row%:*}" $VARIABLES
		run -0 $HELPER < <(printf '%s\n' restore "$store" "$OCF_RESKEY_config")
		cmp $VARIABLES "${row#*:}"
	done
	cmp $VARIABLES.replaced "$new"
}

@test "a replicator with the record of release 0.19.0 is replaced by the first monitor" {
	flash_guest
	run -0 "$DOMAIN" start
	pid=$(replicator)
	kill_and_wait -STOP --pid "$pid"
	sed -i -E '/^(qemu|variables\.[a-z]*)=/d' /run/relevo/domain-guest.replicator
	flash add upgraded
	run -0 "$DOMAIN" monitor
	has_exited "$pid"
	is_stored
}

# bats test_tags=night
@test "a backup waits for the end of a compaction" {
	flash_guest
	run -0 "$DOMAIN" start
	flash add entry
	flash compact 100
	mkdir "$BATS_TEST_TMPDIR/backups"
	strace -f -qq -e trace=openat -o "$BATS_TEST_TMPDIR/calls" relevo backup guest "$BATS_TEST_TMPDIR/backups" \
		>"$BATS_TEST_TMPDIR/path" 3>&- &
	backup=$!
	has_read_thrice() { (($(grep -c '"guest_VARS.fd", O_RDONLY|O_NONBLOCK' "$BATS_TEST_TMPDIR/calls") >= 3)); }
	until_true 20 has_read_thrice
	flash resume
	wait $backup
	cmp -n 262144 "$(cat "$BATS_TEST_TMPDIR/path")/nvram" $VARIABLES
}

# bats test_tags=night
@test "the store has no state from the middle of a real compaction, and the VM boots from its result" {
	"$TESTS/lab/uefi-guest" "$disk" "$disk.2"
	plain_definition guest "$disk" "$disk.2" | with_firmware $UUID |
		sed "s|<os firmware.*</firmware>|<os><loader readonly='yes' type='pflash'>${TEMPLATE/VARS/CODE}</loader><nvram template='$TEMPLATE'/>|" \
			>"$OCF_RESKEY_config"
	full=$(variables_with survivor)
	file=$full flash fill
	$HELPER put "$store" nvram <"$full"
	run -0 "$DOMAIN" start
	# The first byte of the write queue is 0xff before the compaction, and 0xf8 after it.
	queue() { od -An -tx1 -j $((0x41020)) -N1 | tr -d ' '; }
	sample() {
		queue <$VARIABLES >>"$BATS_TEST_TMPDIR/local"
		$HELPER get "$store" nvram >"$BATS_TEST_TMPDIR/sample"
		queue <"$BATS_TEST_TMPDIR/sample" >>"$BATS_TEST_TMPDIR/stored"
		has_counted 1 2
	}
	until_true 600 sample
	echo "# the replicator has read $(($(bytes_read) >> 20)) MiB" >&3
	grep -qx fc "$BATS_TEST_TMPDIR/local"
	[ "$(uniq "$BATS_TEST_TMPDIR/stored" | xargs)" = "ff f8" ]
	run -0 "$DOMAIN" stop
	forget_files
	run -0 "$DOMAIN" start
	booted_with_state 2 1
	grep -qa survivor $VARIABLES
}
