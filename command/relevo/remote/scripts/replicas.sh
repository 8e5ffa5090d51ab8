#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Compares and repairs DRBD replicas, for `relevo verify` and `relevo recover`.

# RESOURCE...
relevo_replicas_check_in_sync() (
	for resource; do
		relevo_drbd_is_in_sync "$resource" ||
			relevo_fail "its replicas are not connected and UpToDate (drbdadm status $resource)" || exit
	done
)

# MINOR: in bytes.
relevo_replica_volume_size() (
	sectors=$(cat "/sys/block/drbd$1/size")
	echo $((sectors * 512))
)

# RESOURCE: prints the bytes of each volume, or nothing on a node without a disk.
relevo_replica_sizes() (
	[ "$(relevo_drbd_disk_state "$1")" != Diskless ] || exit 0
	relevo_replicas_check_in_sync "$1"
	minors=$(drbdadm sh-minor "$1")
	for minor in $minors; do
		size=$(relevo_replica_volume_size "$minor")
		printf '%s ' "$size"
	done
)

# HELPER RESOURCE VOLUME RATE: the checksums of the regions on standard input. VOLUME counts from 1.
# They prove nothing if the replicas were out of sync meanwhile.
relevo_replica_checksums() (
	[ -x "$1" ] || relevo_fail 'its relevo is too old for this: upgrade it'
	"$1" "$(drbdadm sh-ll-dev "$2" </dev/null | sed -n "$3p")" "$4"
	relevo_replicas_check_in_sync "$2"
)

# HELPER DEVICE BYTES [RATE]: prints a checksum for each MiB of the first BYTES.
relevo_device_checksums() (
	[ -x "$1" ] || relevo_fail 'its relevo is too old for this: upgrade it'
	awk -v size="$3" -v step=1048576 'BEGIN {
		for (at = 0; at < size; at += step) printf "%.0f %d\n", at, (size - at < step ? size - at : step) }' |
		"$1" "$2" "${4:-1099511627776}"
)

# HELPER DEVICE...: reads each device to its end.
relevo_check_devices_readable() (
	helper=$1
	shift
	for device; do
		size=$(blockdev --getsize64 "$device")
		relevo_device_checksums "$helper" "$device" "$size" >/dev/null
	done
)

# HELPER RESOURCE [RATE]: reads all volumes of this replica. A read error during a resync would detach
# its source, and leave no usable replica.
relevo_replica_check_readable() (
	minors=$(drbdadm sh-minor "$2") volume=0
	for minor in $minors; do
		volume=$((volume + 1)) size=$(relevo_replica_volume_size "$minor")
		relevo_device_checksums "$1" "$(drbdadm sh-ll-dev "$2" </dev/null | sed -n "${volume}p")" "$size" "${3-}" >/dev/null
	done
)

# RESOURCE: succeeds if all volumes of this replica can be the source of a resync.
relevo_replica_check_usable() (
	states=$(relevo_drbd_disk_state "$1")
	! printf '%s\n' "$states" | grep -Eqvx 'UpToDate|Consistent|Outdated' ||
		relevo_fail "the replica of $1 is not usable here, and cannot be kept (drbdadm status $1)"
)

# RESOURCE changes|all: fails if DRBD 9 would not make this replica an UpToDate sync source. It leaves an
# Outdated source Outdated, and before protocol 121 it copies from the side that has written, even if that
# side is invalidated.
relevo_replica_check_drbd9_source() (
	protocol=$(sed -n 's/^version: 9\..*proto:.*-\([0-9]*\)).*/\1/p' /proc/drbd 2>/dev/null) || :
	[ -n "$protocol" ] || exit 0
	! relevo_drbd_disk_state "$1" | grep -qx Outdated ||
		relevo_fail "$1 is Outdated here: to keep it anyway, first run drbdadm primary --force $1; drbdadm secondary $1"
	[ "$2" = changes ] || [ "$protocol" -ge 121 ] ||
		relevo_fail "this DRBD may resync $1 in the wrong direction: upgrade it, or see docs/split-brain.md"
)

# RESOURCE: copies the peer's replica over this one, unless a resync does that already. Without the
# check, DRBD would also invalidate a disconnected replica.
relevo_replica_overwrite() (
	! relevo_drbd_disk_state "$1" | grep -qx Inconsistent || exit 0
	relevo_replicas_check_in_sync "$1"
	drbdadm invalidate "$1"
)

# CONNECTION: a resource, or RESOURCE:PEER.
relevo_replica_is_connected() (
	drbdadm cstate "$1" | grep -Eq '^(Connected|Sync|PausedSync)'
)

# RESOURCE: waits until the replicas are in sync. Fails if a disk is detached, which ends a resync.
relevo_replica_await_resync() (
	until relevo_drbd_is_in_sync "$1"; do
		! drbdadm dstate "$1" | grep -Eq '^Diskless/|^[^/]*(/Diskless)+$' ||
			relevo_fail "a disk of $1 is detached, so the resync cannot finish (read the kernel logs of both hosts)"
		relevo_replica_is_connected "$1" || relevo_drbd_await_sync "$1"
		sleep 1
	done
)

# RESOURCE CONNECTION changes|all: gives up this replica, and connects it. DRBD heeds
# --discard-my-data only in a split brain. Otherwise it copies from whichever side has written.
relevo_replica_discard() (
	! relevo_replica_is_connected "$2" || exit 0
	drbdadm secondary "$1"
	# The mirror agent may reconnect it between these commands.
	for _ in 1 2 3; do
		drbdadm disconnect "$2" || :
		[ "$3" = changes ] || drbdadm invalidate "$1"
		! drbdadm connect --discard-my-data "$2" || exit 0
	done
	exit 1
)

# CONNECTION: connects the replica that is kept.
relevo_replica_reconnect() (
	relevo_await 90 2 relevo_replica_try_connect "$1" ||
		relevo_fail "$1 does not connect: check the replication link, and read the kernel's log"
)

# CONNECTION: the mirror agent may do the same at this moment.
relevo_replica_connect() (
	! drbdadm cstate "$1" | grep -q StandAlone || drbdadm connect "$1" || :
)

# RESOURCE HOST: attaches the volumes that have lost their disks, with the metadata that is on them.
relevo_replica_attach() (
	minors=$(drbdadm sh-minor "$1")
	for minor in $minors; do
		drbdadm dstate "minor-$minor" | grep -Eq '^(Diskless|Unconfigured)' || continue
		output=$(drbdadm attach "minor-$minor" 2>&1 </dev/null) ||
			relevo_fail "cannot attach $1: $(printf '%s\n' "$output" | head -n 1) (for a new disk, run relevo join $2 on the other host)"
	done
)

# CONNECTION
relevo_replica_try_connect() (
	relevo_replica_connect "$1"
	relevo_replica_is_connected "$1"
)

# RESOURCE
relevo_replica_is_attached() (
	relevo_drbd_list_attached "$1" | grep -q .
)

# RESOURCE...: fails if a replica here has been used without its peer, and prints those of which that
# is unknown. DRBD sets the bitmap UUID before it writes alone, and clears it after the resync.
relevo_replicas_check_not_ahead() (
	for resource; do
		! relevo_drbd_is_primary "$resource" || relevo_fail "$resource is primary"
		minors=$(drbdadm sh-minor "$resource") unknown=
		for minor in $minors; do
			hint='use the replicas of that host instead; if both have written, repair the link and resolve the split brain'
			state=$(timeout 10 drbdadm dstate "minor-$minor" 2>/dev/null) || state=
			uuids=$(timeout 10 drbdadm get-gi "minor-$minor" </dev/null 2>/dev/null) || uuids=
			case $state in
			UpToDate/Outdated*) relevo_fail "$resource has continued alone: $hint" ;;
			UpToDate/* | Consistent/*) ;;
			*) hint="repair its disk, and run relevo recover $resource" ;;
			esac
			[ -n "$uuids" ] || unknown=" $resource"
			! printf '%s\n' "$uuids" | cut -s -d: -f2 | grep -q '[^0]' ||
				relevo_fail "$resource has writes that its peer lacks: $hint"
		done
		printf %s "$unknown"
	done
)

# SERVICE RESOURCE...: declares the service's replicas on this host current, unless one is known to be
# old. While the lock is held, mirror-fence-peer accepts a Consistent replica, and excludes the peer.
# `drbdadm primary --force` would not exclude it, and can make DRBD 8.4 report a split brain later.
relevo_replicas_accept() (
	service=$1
	shift
	for resource; do
		relevo_await 120 1 relevo_replica_is_attached "$resource" ||
			relevo_fail "the cluster does not start $resource here (relevo status shows why)"
		case $(relevo_drbd_disk_state "$resource" | grep -vx UpToDate) in
		'' | Consistent) ;;
		*) relevo_fail "$resource is known to be out of date here, so $service stays stopped" ;;
		esac
	done
	for resource; do
		[ "$(relevo_drbd_disk_state "$resource")" != UpToDate ] || continue
		lock=/run/relevo/accept-$resource.lock
		relevo_await 30 3 relevo_drbd_promote_briefly "$resource" flock "$lock" ||
			relevo_fail "DRBD refuses $resource: /usr/lib/drbd/mirror-fence-peer --explain $resource"
		rm -f "$lock"
	done
	for resource; do
		relevo_replica_connect "$resource" # the agents see a split brain for as long as it is StandAlone
		/usr/lib/drbd/mirror-fence-peer --accept "$resource"
	done
)

# RESOURCE: waits until the cluster has stopped the service that uses it here.
relevo_replica_await_secondary() (
	relevo_await 600 1 relevo_drbd_check_secondary "$1" 2>/dev/null ||
		relevo_fail "$1 is still primary here: stop whatever uses it, and run drbdadm secondary $1"
)
