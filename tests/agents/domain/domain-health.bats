#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# domain-health: a guest whose process, storage or service fails in part, and the marks of relevo health.
# The suite domain-volumes has the block devices, and migrate the migration of a watched service.
# shellcheck disable=SC2030,SC2031 # each test exports its own parameters
load ../../support/node.bash
load ../../support/guests.bash

export FULL_REASONS=1
STATE_FILE=/run/relevo/domain-guest

setup_file() {
	export OCF_ROOT=/usr/lib/ocf
	skip_bios
	start_libvirtd
}

teardown_file() {
	kill_libvirtd
}

setup() {
	export OCF_RESOURCE_INSTANCE=guest OCF_RESKEY_config=$BATS_TEST_TMPDIR/guest.xml META_interval=10000
	rm -rf /run/relevo
	mounted=$BATS_TEST_TMPDIR/mounted
	mkdir "$mounted"
	disk=$BATS_TEST_TMPDIR/disk
}

teardown() {
	[ -z "${hungfs-}" ] || kill_and_wait -KILL --pid "$hungfs" || true
	[ -z "${lapsefs-}" ] || kill_and_wait -KILL --pid "$lapsefs" || true
	[ -z "${server-}" ] || kill_and_wait -KILL --pid "$server" || true
	kill_guest || true
	until_true 20 sh -c '! virsh -c qemu:///system list --name | grep -q .'
	rm -f "$FILES/guest.pid"
	umount -l "$mounted" 2>/dev/null || true
}

monitor_is() { # CODE [WORDS]
	run --separate-stderr "-$1" "$DOMAIN" monitor
	[ -z "${2-}" ] || reason_has "$2"
}

# Moves an instant in the agent's state into the past.
pass_time() { # KEY SECONDS
	local instant
	instant=$(sed -n "s/^$1=\([-0-9]*\).*/\1/p" "$STATE_FILE")
	[ -n "$instant" ]
	sed -i "s/^$1=[-0-9]*/$1=$((instant - $2 * 1000))/" "$STATE_FILE"
}

guest_on_full_storage() { # SECTOR
	mount -t tmpfs -o size=64k small "$mounted"
	disk=$mounted/disk
	guest_with "$1"
	head -c 100000 /dev/zero >"$mounted/filler" || true
}

is_paused_by_error() {
	grep -qs "^<domstatus state='paused' reason='ioerror'" "$FILES/guest.xml"
}

@test "a stopped QEMU is degraded, fails after 20 s without a break, and is then killed at once" {
	guest_with "$IDLE"
	start_guest
	kill_and_wait -STOP --pid "$(guest_pid)"
	monitor_is 190 "a signal has stopped"
	pass_time stopped 20
	kill_and_wait -CONT --pid "$(guest_pid)"
	kill_and_wait -STOP --pid "$(guest_pid)"
	monitor_is 190
	pass_time stopped 10
	monitor_is 190
	pass_time stopped 10
	monitor_is 1 "for too long"
	SECONDS=0
	META_timeout=120000 run -0 "$DOMAIN" stop
	((SECONDS < 5))
	no_guest
	start_guest
}

@test "a guest on full storage stays degraded while it is resumed, and continues by itself" {
	export OCF_RESKEY_on_io_error=resume
	guest_on_full_storage "$WRITE"
	"$DOMAIN" start
	until_true 20 is_paused_by_error
	monitor_is 190 "the storage of hda is full"
	# A resumed guest runs for a moment, until its write fails again.
	for _ in {1..10}; do
		until_true 20 is_paused_by_error
		monitor_is 190 "the storage of hda is full"
	done
	until_true 20 is_paused_by_error
	rm "$mounted/filler"
	until_true 10 "$DOMAIN" monitor
}

# partial-failures-nfs has the real server.
@test "an I/O error fails the monitor only if the file works for others than QEMU, as after a lost NFS lock" {
	export OCF_RESKEY_on_io_error=resume OCF_RESKEY_io_timeout=180s
	cache=" cache='none'" guest_with "$WRITE"
	sed -i "s|'$disk'/>|'$mounted/disk'><seclabel model='dac' relabel='no'/></source>|" "$OCF_RESKEY_config"
	echo writes >"$disk.fault"
	"$ROOT/build/fakes/lapsefs" "$disk" -f -o allow_other "$mounted" 3>&- &
	lapsefs=$!
	until_true 20 mountpoint -q "$mounted"
	"$DOMAIN" start
	for fault in writes all; do
		echo $fault >"$disk.fault"
		until_true 20 is_paused_by_error
		monitor_is 190 "the storage of hda fails"
		run -1 grep ^forfeited= "$STATE_FILE"
	done
	echo lapsed >"$disk.fault"
	until_true 20 is_paused_by_error
	monitor_is 190
	pass_time forfeited 10
	until_true 20 is_paused_by_error
	monitor_is 1 "still gets I/O errors although its storage is back"
	"$DOMAIN" stop
	"$DOMAIN" start
	monitor_is 0
}

@test "a stop does not wait for a guest that an I/O error pauses during its shutdown" {
	guest_on_full_storage "$WAIT$WRITE"
	start_guest
	OCF_TRACE_RA=1 OCF_TRACE_FILE=$BATS_TEST_TMPDIR/trace META_timeout=60000 "$DOMAIN" stop 3>&- &
	until_true 20 grep -qs "libvirt: shutdown" "$BATS_TEST_TMPDIR/trace"
	release_guest
	SECONDS=0
	wait $!
	((SECONDS < 20))
	no_guest
}

# In place of QEMU: a process that has two files open, and is not waiting for the one that hangs.
pose_on_hung_storage() {
	guest_with "$IDLE"
	"$ROOT/build/fakes/hungfs" -f "$mounted" 3>&- &
	hungfs=$!
	until_true 20 mountpoint -q "$mounted"
	python3 -c 'import signal; signal.pause()' -name guest=guest, -uuid "$UUID" 3>&- 5<>"$disk" 6<>"$mounted/disk" &
	echo $! >"$FILES/guest.pid"
	until_true 20 "$DOMAIN" monitor
}

@test "with io_timeout a file that hangs is degraded, has one reader, and fails a forced stop" {
	pose_on_hung_storage
	export OCF_RESKEY_io_timeout=180s META_timeout=6000
	OCF_RESKEY_io_timeout=0 monitor_is 0
	run -1 pgrep -x domain
	monitor_is 0
	pass_time waiting 10
	monitor_is 190 "gets no answer from a disk, since 20"
	reason_has "$mounted/disk"
	pass_time waiting 1000
	OCF_RESKEY_probe=tcp://127.0.0.1:1 OCF_RESKEY_probe_failures=1 OCF_CHECK_LEVEL=20 monitor_is 190 "$mounted/disk"
	[ "$(pgrep -cx domain)" = 1 ]
	META_timeout=3000 OCF_RESKEY_force_stop=1 run --separate-stderr -1 "$DOMAIN" stop
	reason_has "may still be pending"
}

@test "a guest that fails while its storage hangs is only degraded, because its stop would get the host fenced" {
	pose_on_hung_storage
	export OCF_RESKEY_io_timeout=180s META_timeout=6000
	kill_and_wait -STOP --pid "$(guest_pid)"
	monitor_is 190 "a signal has stopped"
	[ ! -e /run/relevo/suffering-guest ]
	pass_time stopped 20
	monitor_is 190 "$mounted/disk"
	[ -e /run/relevo/suffering-guest ]
	OCF_RESKEY_io_timeout=0 monitor_is 1 "for too long"
}

@test "without io_timeout a file that hangs does not fail a forced stop" {
	pose_on_hung_storage
	META_timeout=3000 OCF_RESKEY_force_stop=1 run -0 "$DOMAIN" stop
}

@test "a forced stop flushes a file that root may not open as QEMU's user" {
	local private=/run/private
	guest_with "$IDLE"
	install -o nobody -m 600 /dev/null $private
	setpriv --reuid nobody --regid 65534 --clear-groups /usr/bin/python3 -c 'import signal; signal.pause()' \
		-name guest=guest, -uuid "$UUID" 3>&- 5<>$private &
	echo $! >"$FILES/guest.pid"
	until_true 20 "$DOMAIN" monitor
	OCF_RESKEY_io_timeout=180s OCF_RESKEY_force_stop=1 run -0 strace -fy -o "$BATS_TEST_TMPDIR/calls" \
		-P $private -e trace=openat,fsync -e inject=openat:error=EACCES:when=1 "$DOMAIN" stop
	rm $private
	grep "fsync(.*$private" "$BATS_TEST_TMPDIR/calls"
}

@test "an abandoned or stranded guest is not migrated, and its stop powers it off and clears both marks" {
	guest_with "$IDLE"
	for mark in abandoned stranded; do
		start_guest
		OCF_RESKEY_io_timeout=180s monitor_is 0
		set_health_mark $mark
		META_migrate_target=b run --separate-stderr -1 "$DOMAIN" migrate_to
		reason_has "is lost on this node, so it will be restarted on 'b'"
		monitor_is 0
		set_health_mark stranded
		SECONDS=0
		META_timeout=120000 run -0 "$DOMAIN" stop
		((SECONDS < 5))
		no_guest
		[ ! -e /run/relevo/abandoned-guest ]
		[ ! -e /run/relevo/stranded-guest ]
	done
}

# bats test_tags=night,slow
@test "the stop of a stranded guest outlasts an error that takes more than 15 s" {
	pose_on_hung_storage
	set_health_mark stranded
	(sleep 18 && kill -KILL "$hungfs") 3>&- &
	SECONDS=0
	META_timeout=120000 run -0 "$DOMAIN" stop
	((SECONDS >= 17))
}

# bats test_tags=night,slow
@test "the stop of an abandoned guest fails after 15 s if a write may be pending" {
	pose_on_hung_storage
	set_health_mark abandoned
	SECONDS=0
	META_timeout=120000 run --separate-stderr -1 "$DOMAIN" stop
	((SECONDS >= 14 && SECONDS < 20))
	reason_has "a write to '$mounted/disk' may still be pending"
	[ -e /run/relevo/abandoned-guest ]
}

# The service answers while the file $page exists.
start_watched_guest() {
	page=$mounted/page
	python3 -m http.server --bind 127.0.0.1 --directory "$mounted" 8000 >/dev/null 2>&1 3>&- &
	server=$!
	until_true 20 curl -so /dev/null http://127.0.0.1:8000/
	export OCF_RESKEY_probe=http://127.0.0.1:8000/page OCF_RESKEY_probe_mode=watch
	export OCF_RESKEY_probe_failures=2 OCF_RESKEY_force_stop=1
	guest_with "$IDLE"
	start_guest
}

never_fails() { # WORDS
	for _ in 1 2 3; do
		monitor_is 190 "$1"
	done
}

@test "a watched service fails the monitor only after it has answered, so there is no restart loop" {
	start_watched_guest
	pass_time boots-until 290
	monitor_is 0
	pass_time boots-until 10
	never_fails "has not answered since the VM started"
	touch "$page"
	monitor_is 0
	rm "$page"
	monitor_is 190 "1 of 2 times"
	monitor_is 1 "does not serve since"
	"$DOMAIN" stop
	"$DOMAIN" start
	never_fails "has not answered since the VM started"
	"$DOMAIN" stop
	start_guest
}

@test "a watched service is not blamed for a new address, a pause, or a fault of the host" {
	start_watched_guest
	touch "$page"
	monitor_is 0
	OCF_RESKEY_probe=http://127.0.0.1:8000/wrong never_fails "has not answered since the VM started"
	monitor_is 0
	rm "$page"
	monitor_is 190 "1 of 2 times"
	virsh -c qemu:///system suspend guest
	never_fails "is paused"
	virsh -c qemu:///system resume guest
	monitor_is 190 "1 of 2 times"
	set_health_mark excused
	never_fails "while its host has a fault"
	rm /run/relevo/excused-guest
	monitor_is 190 "1 of 2 times"
	monitor_is 1
}

@test "a mark that has not been renewed for a minute is ignored" {
	guest_with "$IDLE"
	start_guest
	set_health_mark abandoned
	STATE_FILE=/run/relevo/abandoned-guest pass_time renewed 61
	META_migrate_target=b META_timeout=5000 run --separate-stderr -1 "$DOMAIN" migrate_to
	# shellcheck disable=SC2154 # bats sets it
	[[ $stderr == *migrat* && $stderr != *"is lost on this node"* ]] || fail "$stderr"
}
