#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# LVM volumes and other backing disks.

# PATH LVCREATE_ARGUMENT...
relevo_ensure_volume() (
	[ ! -e "$1" ] || exit 0
	shift
	lvcreate --quiet --yes "$@"
)

# PATH
relevo_remove_volume() (
	[ ! -e "$1" ] || lvremove --quiet --yes "$1"
)

# TAG
relevo_remove_tagged_volumes() (
	lvs --noheadings -o lv_path "@$1" | xargs -r lvremove --quiet --yes
)

# TAG...: removes the tags from all volumes.
relevo_remove_tags() (
	for tag; do
		lvs --noheadings -o lv_path "@$tag" | xargs -r lvchange --quiet --deltag "$tag"
	done
)

# LVM does not flush the disks to which it has written its metadata.
relevo_flush_lvm() (
	pvs --noheadings -o pv_name | xargs sync
)

# PATH BYTES MINOR SECTORS: shrinks a volume, but only while its DRBD device still has SECTORS.
# If someone has grown the device since, the VM may already use the new space.
relevo_shrink_unused_volume() (
	[ "$(cat "/sys/block/drbd$3/size")" != "$4" ] || lvreduce --quiet --force --size "$2b" "$1"
)

# DISK...: a line with the size of each.
relevo_disk_sizes() (
	for disk; do
		blockdev --getsize64 "$disk"
	done
)

# LIST DISK...: a line for each with its size (0: missing) and the kind of its content, if any.
# Disks in the file LIST count as empty. wipefs recognizes partitions, LVM, file systems and DRBD's
# metadata; other content shows in the first MiB.
relevo_inspect_disks() (
	list=$1
	shift
	for disk; do
		if [ ! -b "$disk" ]; then
			echo 0
			continue
		fi
		content=
		if ! grep -qsxF "$disk" "$list"; then
			content=$(wipefs --no-act --noheadings --output TYPE "$disk" | head -1)
			[ -n "$content" ] || cmp -sn 1048576 "$disk" /dev/zero || content=data
		fi
		echo "$(blockdev --getsize64 "$disk")${content:+ $content}"
	done
)

# LIST DISK: notes that an interrupted command may overwrite the disk again.
relevo_claim_disk() (
	echo "$2" >>"$1"
)
