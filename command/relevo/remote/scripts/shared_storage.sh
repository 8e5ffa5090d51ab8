#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Whether a host reaches the storage that it shares with others. Callers test the result, which turns
# `set -e` off in some shells, so each check ends with the command that decides it.

# LVM remembers which disks are physical volumes, and does not notice vgcreate or vgextend on another
# host. Its next command reads all disks and writes the file again.
relevo_forget_lvm_hints() (
	[ ! -e /run/lvm/hints ] || rm -f /run/lvm/hints 2>/dev/null || :
)

# COMMAND...: runs a query that hangs with its storage. Exits with 124 then, and ignores other failures.
relevo_query_storage() (
	timeout --foreground --kill-after=2 10 "$@" 2>/dev/null || case $? in 124 | 137) exit 124 ;; esac
)

# NAME: prints a second device with a physical volume of the group, if that keeps LVM from activating a
# volume. LVM warns of exactly those devices, and not of the paths of a multipath device. Volumes that
# stay active are not affected.
relevo_find_duplicate_disk() (
	device=$(timeout --foreground --kill-after=2 10 vgs --noheadings -o pv_uuid "$1" 2>&1 | awk '
		NF == 1 { own[$1] }
		/WARNING: Not using device .* for PV / { sub(/\.$/, ""); unused[$NF] = $5 }
		END { for (id in unused) if (id in own) { print unused[id]; exit } }')
	[ -n "$device" ] || exit 0
	! lvmconfig devices/allow_changes_with_duplicate_pvs 2>/dev/null | grep -q '=1$' || exit 0
	relevo_query_storage lvs --noheadings --binary -o lv_active_locally,lv_tags "$1" |
		awk -v device="$device" '$1 != 1 || /relevo:vm=/ { needed = 1 } END { if (needed || !NR) print device }'
)

# NAME: prints the UUID of a volume group whose disks this host sees completely. LVM lists a group that
# lacks a disk, or whose disk has grown unnoticed, but cannot activate all its volumes.
relevo_reach_group() (
	relevo_forget_lvm_hints
	if ! uuid=$(relevo_query_storage vgs --noheadings -o vg_uuid "$1") ||
		! disks=$(relevo_query_storage vgs --noheadings --nosuffix --units b --separator '|' \
			-o pv_name,pv_missing,pe_start,pv_size,dev_size "$1"); then
		relevo_fail "LVM does not answer about volume group '$1' (check the paths to its disks)" || exit 124
	fi
	small=$(printf '%s\n' "$disks" | tr -d ' ' | awk -F'|' 'NF == 5 && $3 + $4 > $5 { print $1; exit }')
	# A host that writes the metadata while it lacks a disk marks the disk as missing for all hosts.
	missing=$(printf '%s\n' "$disks" | tr -d ' ' | awk -F'|' '$2 == "missing" { print $1 }')
	# vgimportdevices would write the metadata of the group, without the lock that relevo takes for that.
	also=
	! relevo_lvm_has_devices_file || also=", and run lvmdevices --adddev with each disk or multipath device"
	if [ -z "$uuid" ]; then
		relevo_fail "there is no volume group '$1' (connect its disks$also)"
	elif printf '%s\n' "$missing" | grep -q '^[^/]'; then
		relevo_fail "volume group '$1' lacks a disk (connect it$also; pvs shows which)"
	elif [ -n "$missing" ]; then
		disk=$(printf '%s\n' "$missing" | head -n 1)
		relevo_fail "volume group '$1' has $disk marked as missing, although it is connected (run vgextend --restoremissing $1 $disk on one host; vgreduce --removemissing would delete volumes)"
	elif [ -n "$small" ]; then
		relevo_fail "disk $small is smaller than volume group '$1' expects (rescan it, and resize its multipath device)"
	elif duplicate=$(relevo_find_duplicate_disk "$1") && [ -n "$duplicate" ]; then
		relevo_fail "LVM does not activate volume group '$1' while $duplicate duplicates one of its disks (set up multipath, or exclude the device in lvm.conf)"
	else
		printf '%s\n' "$uuid" | tr -d ' '
	fi
)

# shared|present PATH: a disk that must be on a shared file system, or only exist.
relevo_reach_file() (
	if ! relevo_query_storage stat -f -c %T "$2" >/dev/null; then
		relevo_fail "the file system of '$2' does not answer (check the connection to its server)" || exit 124
	elif [ ! -e "$2" ]; then
		relevo_fail "there is no '$2' (mount or connect its storage)"
	elif [ "$1" = shared ] && [ "$(relevo_classify_file_system "$2")" != shared ]; then
		relevo_fail "'$2' is on a local file system (mount the shared one)"
	fi
)

# PATH: prints the file to which the path leads, or else the nearest directory above it that exists.
relevo_find_existing() (
	path=$(readlink -m -- "$1")
	while [ -n "$path" ] && [ ! -e "$path" ]; do
		path=${path%/*}
	done
	printf '%s\n' "${path:-/}"
)

# PATH: prints the mount point, type and options of its file system, which may cover an automount point.
relevo_find_mount() (
	findmnt --noheadings --raw --output TARGET,FSTYPE,OPTIONS --target "$1" 2>/dev/null | tail -n 1
)

# PATH: before version 4, NFS has no leases, so a lock lasts until its host has booted again.
relevo_check_file_locks() (
	mount=$(relevo_find_mount "$1")
	case ${mount#* } in
	'nfs '*,vers=[23],*) ;;
	*) exit 0 ;;
	esac
	case $mount, in
	*,nolock,* | *,local_lock=all,* | *,local_lock=posix,*)
		relevo_fail "'${mount%% *}' has only local locks, which do not keep a second host from writing to an image (mount it with vers=4)"
		;;
	*)
		relevo_fail "'${mount%% *}' is NFS version 3, which keeps the locks of a failed host, so its VMs cannot fail over (mount it with vers=4)"
		;;
	esac
)

# PATH: a soft NFS mount gives up on a request after a timeout, and QEMU passes the error to the VM.
relevo_check_file_errors() (
	mount=$(relevo_find_mount "$1")
	case ${mount#* }, in
	nfs*,soft,* | nfs*,softerr,*)
		relevo_fail "'${mount%% *}' is a soft NFS mount, so its VMs get I/O errors when the server pauses (mount it with hard)"
		;;
	esac
)

# PATH: libvirt has its own list of shared file systems.
relevo_check_file_migration() (
	mount=$(relevo_find_mount "$1")
	type=${mount#* }
	type=${type%% *}
	case $type in
	fuse.glusterfs | fuse.quobyte) ;;
	fuse | fuse.* | fuseblk | lustre | 9p)
		relevo_fail "libvirt does not regard '${mount%% *}' ($type) as shared, so a live migration ends in a restart (set allow-migrate=false, or migrate_options=--unsafe if it is coherent between hosts)"
		;;
	esac
)

# PREFIX: prints each drawback of the file systems whose paths are on standard input, once.
relevo_warn_of_mounts() (
	while IFS= read -r path; do
		for kind in locks errors migration; do
			relevo_check_need $kind - "$path" 2>&1 </dev/null || :
		done
	done | sort -u | while IFS= read -r line; do
		printf '%s%s\n' "$1" "$line"
	done
)
