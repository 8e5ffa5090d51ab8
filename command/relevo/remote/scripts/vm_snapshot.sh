#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# The snapshot of relevo snapshot: see storage/vm_snapshot.h.

# UUID COMMAND...: runs a command of LVM out of the reach of signals. One that is killed can leave the
# VM's volume suspended, and its I/O would hang.
relevo_run_lvm_to_end() (
	lock=/run/relevo/snapshot-$1.lock
	shift
	relevo_create_lock "$lock"
	trap '' PIPE
	relevo_quietly setsid --wait flock -w 300 "$lock" "$@" </dev/null
)

# UUID DIRECTORY: deletes the volumes that have both the tag and the name of the VM's snapshots, and
# the saved definitions. After a power failure, one may still be a plain volume.
relevo_delete_vm_snapshot() (
	relevo_run_lvm_to_end "$1" true # an interrupted command may still be creating one
	volumes=$(lvs --noheadings -o lv_full_name "@relevo:snapshot=$1")
	for volume in $(printf '%s\n' "$volumes" | grep '\.snap-[0-9]* *$'); do
		relevo_run_lvm_to_end "$1" lvremove --yes "$volume"
	done
	rm -f "$2/$1"-*.xml "/run/relevo/snapshot-$1.writes"
	relevo_flush_lvm
)

# UUID ORIGIN NAME BYTES
relevo_create_vm_snapshot() (
	relevo_run_lvm_to_end "$1" lvcreate --snapshot --permission r --chunksize 64k --size "$4b" \
		--name "$3" --addtag "relevo:snapshot=$1" "$2"
)

# UUID TIME COUNT: succeeds if this host has that many valid volumes of the snapshot.
relevo_check_vm_snapshot() (
	rows=$(lvs --noheadings -o lv_name,lv_attr "@relevo:snapshot=$1")
	count=$(printf '%s\n' "$rows" | grep -c "\.snap-$2  *sr..[a-]") || :
	[ "$count" = "$3" ] || relevo_fail "only $count of its $3 volumes are intact"
)

# PATH: fails for a firmware store without a file, with which a start keeps the files of its host.
relevo_check_store_filled() (
	[ ! -e "$1" ] || dd if="$1" iflag=direct bs=1M count=4 status=none | grep -qa relevoFW ||
		relevo_fail 'its firmware store is still empty (start the VM once)'
)

# MARK URI UUID: reverts relevo_pause_guest, as far as the file MARK says.
relevo_resume_guest() (
	[ -e "$1" ] || exit 0
	exec 7<"$1"
	flock -w 90 7
	if grep -qs paused "$1"; then
		timeout 30 virsh -c "$2" resume "$3" >/dev/null 2>&1 ||
			[ "$(timeout 10 virsh -c "$2" domstate "$3" 2>/dev/null)" = running ] ||
			relevo_fail "cannot resume the VM (if it is paused, run virsh resume and virsh domfsthaw for $3 on its host)"
	fi
	if grep -qs frozen "$1"; then
		relevo_await 20 1 relevo_thaw_guest "$2" "$3" ||
			relevo_fail "its file systems may still be frozen (virsh domfsthaw $3)"
	fi
	rm -f "$1"
)

# URI UUID: the guest agent tells the time only if nothing is frozen.
relevo_thaw_guest() (
	timeout 20 virsh -c "$1" domfsthaw "$2" >/dev/null 2>&1 || timeout 10 virsh -c "$1" domtime "$2" >/dev/null 2>&1
)

# MARK URI UUID SECONDS
relevo_resume_guest_later() (
	relevo_await "$4" 1 test ! -e "$1" || relevo_resume_guest "$1" "$2" "$3"
)

# MARK URI UUID freeze|no-freeze GUARD: pauses a VM that runs. The program GUARD resumes it if the
# command does not. MARK ends with a dot and the time of the attempt. The guard inherits a lock that
# the agent holds while it migrates the VM.
relevo_pause_guest() (
	for old in "${1%.*}".*; do
		relevo_resume_guest "$old" "$2" "$3"
	done
	relevo_create_lock "/run/relevo/pause-$3.lock"
	exec 8>>"/run/relevo/pause-$3.lock"
	flock -w 10 8 || relevo_fail 'a migration has begun'
	! virsh -c "$2" domjobinfo "$3" 2>/dev/null | grep -q 'Operation:' || relevo_fail 'a migration or a backup has begun'
	state=$(virsh -c "$2" domstate "$3")
	[ "$state" != paused ] || exit 0
	relevo_create_lock "$1"
	setsid --fork sh -c "$5" </dev/null >/dev/null 2>&1
	exec 7>>"$1"
	flock 7
	if [ "$4" = freeze ] && timeout 10 virsh -c "$2" domtime "$3" >/dev/null 2>&1; then
		echo frozen >&7
		timeout 20 virsh -c "$2" domfsfreeze "$3" >/dev/null 2>&1 ||
			echo 'its file systems are only crash-consistent, because the guest agent could not freeze them'
	else
		echo 'its file systems are only crash-consistent, because no guest agent has frozen them'
	fi
	echo paused >&7
	relevo_quietly timeout 20 virsh -c "$2" suspend "$3"
)

# HELPER STORE NAME FILE
relevo_store_has_file() (
	"$1" get "$2" "$3" 2>/dev/null | cmp -s - "$4"
)

# HELPER STORE NAME FILE: the replicator saves a file a moment after its last change.
relevo_await_stored() (
	relevo_await 5 0.1 relevo_store_has_file "$@" ||
		relevo_fail "its firmware store lacks the last change of '$4' (try again, or stop the VM first)"
)

# RESOURCE|VOLUME...: prints how much was written to each on this host. Fails for a DRBD resource
# whose replicas may differ.
relevo_count_writes() (
	for name; do
		case $name in
		/*) [ ! -e "$name" ] || awk '{ print $7, $14 }' "/sys/dev/block/$(relevo_device_number "$name")/stat" || exit ;;
		*)
			drbdsetup events2 --now --statistics "$name" | awk '
				$2 == "device" && match($0, / written:[0-9]+/) { print substr($0, RSTART, RLENGTH); found = 1 }
				$2 == "device" && !/ disk:UpToDate/ { bad = 1 }
				$2 == "peer-device" && !/ peer-client:yes/ { peers++; if (!/ peer-disk:UpToDate/) bad = 1 }
				END { exit bad || !found || !peers }' ||
				relevo_fail "DRBD resource '$name' is not connected and UpToDate" || exit
			;;
		esac
	done
)

# UUID RESOURCE|VOLUME...
relevo_note_writes() (
	file=/run/relevo/snapshot-$1.writes
	shift
	relevo_count_writes "$@" >"$file"
)

# DEVICE...: Xen pauses only a guest's CPUs. Its emulated disks have writes in dom0's page cache.
relevo_flush_devices() (
	for device; do
		relevo_quietly timeout 20 sync --data "$device"
	done
)

# UUID RESOURCE|VOLUME...: without a write on any host, all volumes of a snapshot are of one instant.
relevo_check_no_writes() (
	file=/run/relevo/snapshot-$1.writes
	shift
	writes=$(relevo_count_writes "$@")
	[ "$writes" = "$(cat "$file")" ] || relevo_fail 'its disks were written to meanwhile (run the command again)'
	rm "$file"
)
