#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# LVM volumes and other backing disks. A device is flushed with sync --data, because the sync of uutils
# ignores its operands without an option. It then flushes the file systems, but not the cache of a disk.

# PATH LVCREATE_ARGUMENT...: the flush is for LVM's metadata.
relevo_ensure_volume() (
	path=$1
	shift
	[ -e "$path" ] || lvcreate --quiet --yes "$@"
	sync --data "$path"
)

# TAG [PATH]: prints the volumes that have the tag, or only this one. Fails if LVM cannot list them.
relevo_tagged_volumes() (
	paths=$(lvs --noheadings -o lv_path "@$1") || exit
	printf '%s\n' "$paths" | awk -v path="${2-}" 'NF && (path == "" || $1 == path) { print $1 }'
)

# TAG PATH: fails unless the volume has the tag with which this command has created it.
relevo_check_new_volume() (
	found=$(relevo_tagged_volumes "$1" "$2") || exit
	[ -n "$found" ] || relevo_fail "'$2' is not the volume that this command has created"
)

# PATH UUID [PATH UUID]...: fails if a volume is gone, or another one has its name.
relevo_check_same_volumes() (
	rows=$(lvs --noheadings --separator '|' -o lv_path,lv_uuid)
	while [ $# -gt 0 ]; do
		printf '%s\n' "$rows" | tr -d ' ' | awk -F'|' -v path="$1" -v uuid="$2" '
			$1 == path && $NF == uuid { found = 1 } END { exit !found }' ||
			relevo_fail "'$1' is not the volume that this command has checked (find out whose it is before you repeat the command)"
		shift 2
	done
)

# PATH BYTES
relevo_check_volume_size() (
	lvs --noheadings --separator '|' --units b --nosuffix -o lv_path,vg_name,lv_size | tr -d ' ' |
		awk -F'|' -v path="$1" -v size="$2" '$1 == path && $3 == size { found = 1 } END { exit !found }' ||
		relevo_fail "'$1' was resized meanwhile (run the command again)"
)

# PATH TAG LVCREATE_ARGUMENT...: creates a volume with the tag, unless an interrupted run has done so.
relevo_ensure_tagged_volume() (
	found=$(relevo_tagged_volumes "$2" "$1") || exit
	[ -z "$found" ] || exit 0
	relevo_check_activation boot "$1"
	shift
	lvcreate --quiet --yes --addtag "$@"
)

# PATH TAG: removes the volume if it has the tag.
relevo_remove_volume() (
	found=$(relevo_tagged_volumes "$2" "$1") || exit
	[ -z "$found" ] || lvremove --quiet --yes "$1"
)

# TAG
relevo_remove_tagged_volumes() (
	command -v lvs >/dev/null || exit 0
	paths=$(relevo_tagged_volumes "$1") || exit
	echo "$paths" | xargs -r lvremove --quiet --yes
)

# TAG...: removes the tags from all volumes.
relevo_remove_tags() (
	for tag; do
		paths=$(relevo_tagged_volumes "$tag") || exit
		echo "$paths" | xargs -r lvchange --quiet --deltag "$tag"
	done
)

# TAG...: removes the tags that mark new volumes as unfinished. The first flush is for their content, and
# is repeated after an interruption. The second is for LVM's metadata, because a tag permits a deletion.
relevo_finish_volumes() (
	for tag; do
		paths=$(relevo_tagged_volumes "$tag") || exit
		echo "$paths" | xargs -r sync --data
		echo "$paths" | xargs -r lvchange --quiet --deltag "$tag"
		echo "$paths" | xargs -r sync --data
	done
)

# LVM does not flush the disks to which it has written its metadata. A missing disk has no path.
relevo_flush_lvm() (
	pvs --noheadings -o pv_name | grep / | xargs -r sync --data
)

# PATH BYTES MINOR SECTORS: shrinks a volume, but only while its DRBD device still has SECTORS.
# If someone has grown the device since, the VM may already use the new space. A newer lvreduce
# refuses content whose size it cannot tell, such as a VM's physical volume, unless it gets --fs ignore.
relevo_shrink_unused_volume() (
	[ "$(cat "/sys/block/drbd$3/size")" = "$4" ] || exit 0
	set -- --size "$2b" "$1"
	case $(lvreduce --help 2>/dev/null) in *'--fs '*) set -- --fs ignore "$@" ;; esac
	lvreduce --quiet --force "$@"
)

# DISK...: a line with the size of each.
relevo_disk_sizes() (
	for disk; do
		blockdev --getsize64 "$disk"
	done
)

# DISK...: a line with the logical sector size of each, or 0.
relevo_sector_sizes() (
	for disk; do
		blockdev --getss "$disk" 2>/dev/null || echo 0
	done
)

# DISK: prints its path, and its hardware's identity if it has one, because /dev/sdb may be another
# disk after a reboot.
relevo_identify_disk() (
	identity=$(lsblk --nodeps --noheadings --raw --output WWN,SERIAL,PARTUUID "$1" 2>/dev/null | tr -d ' ')
	echo "$1${identity:+ $identity}"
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
		if ! grep -qsxF -e "$disk" -e "$(relevo_identify_disk "$disk")" "$list"; then
			content=$(wipefs --no-act --noheadings --output TYPE "$disk" | head -1)
			[ -n "$content" ] || cmp -sn 1048576 "$disk" /dev/zero || content=data
		fi
		echo "$(blockdev --getsize64 "$disk")${content:+ $content}"
	done
)

# LIST DISK: notes that an interrupted command may overwrite the disk again.
relevo_claim_disk() (
	relevo_identify_disk "$2" >>"$1"
)

# FILTER: succeeds if this filter of lvm.conf rejects DRBD devices. For each name of a device the
# first matching pattern counts, and one accepted name is enough.
relevo_lvm_filter_rejects_drbd() (
	lvmconfig "devices/$1" 2>/dev/null | grep -o '"[^"]*"' | awk '
		BEGIN { names["/dev/drbd0"]; names["/dev/block/147:0"] }
		{ pattern = substr($0, 4, length($0) - 5); gsub(/\\\\/, "\\", pattern) }
		{ for (name in names) if (!names[name] && name ~ pattern) seen[names[name] = substr($0, 2, 1)] }
		END { exit !("r" in seen) || ("a" in seen) }'
)

# Succeeds if LVM reads only the disks that are listed in its devices file.
relevo_lvm_has_devices_file() (
	[ -e /etc/lvm/devices/system.devices ] || exit 1
	[ "$(lvmconfig --type full devices/use_devicesfile 2>/dev/null)" = use_devicesfile=1 ]
)

# Succeeds if LVM does not read DRBD devices.
relevo_lvm_ignores_drbd() (
	command -v lvmconfig >/dev/null || exit 0
	! relevo_lvm_has_devices_file || exit 0
	relevo_lvm_filter_rejects_drbd global_filter || relevo_lvm_filter_rejects_drbd filter
)

# boot|agent GROUP|PATH...: fails if a list in lvm.conf keeps a volume from being activated, at a boot or
# by the VM's agent. A group stands for its VMs' volumes, or for a new one. volume_list defaults to "@*" on a
# host with tags, which matches these tags.
relevo_check_activation() (
	lists=volume_list
	[ "$1" = agent ] || lists="$lists auto_activation_volume_list"
	shift
	settings=$(lvmconfig activation/volume_list activation/auto_activation_volume_list 2>/dev/null) || :
	tags=$(lvm tags 2>/dev/null | awk 'NF { printf "\"@%s\"", $1 }')
	[ -n "$settings$tags" ] || exit 0
	for target; do
		new=${target#/dev/}
		rows=$(relevo_query_storage lvs --noheadings --separator , -o vg_name,lv_full_name,vg_tags,lv_tags "$target" |
			grep -e "$([ "$new" != "$target" ] || echo relevo:vm=)") ||
			rows=$(relevo_query_storage vgs --noheadings --separator ",$new," -o vg_name,vg_tags "${new%%/*}") || exit
		for list in $lists; do
			entries=$(printf '%s\n' "$settings" | grep "^$list=") ||
				{ [ "$list" = volume_list ] && [ -n "$tags" ] && entries=$tags; } || continue
			case $entries in *'"@*"'*) entries=$entries$tags ;; esac
			printf '%s\n' "$rows" | tr -d ' ' | entries=$entries awk -F, 'NF {
				for (i = 1; i <= NF; i++) if (index(ENVIRON["entries"], "\"" (i > 2 ? "@" : "") $i "\"")) next
				print $1; exit }' | { ! read -r group ||
				relevo_fail "$list in lvm.conf keeps LVM from activating '$target' (add \"$group\" to that list)"; } || exit
		done
	done
)

# Prints a line if a disk of DRBD would be missing after a boot.
relevo_find_inactive_replica() (
	# shellcheck disable=SC2046 # LVM's names have no spaces
	reason=$(relevo_check_activation boot $({ drbdadm sh-ll-dev all; drbdadm sh-md-dev all; } 2>/dev/null | grep ^/dev/) 2>&1) ||
		echo "on '$(uname -n)', ${reason:-LVM does not answer}"
)

# A VM's own volume group may have the name of the host's, or be activated on the host. An existing
# global_filter keeps its patterns.
relevo_hide_drbd_from_lvm() (
	patterns='"r|^/dev/drbd|", "r|^/dev/block/147:|"' start='^[[:blank:]]*global_filter[[:blank:]]*=[[:blank:]]*\['
	file=$(grep -ls "$start" /etc/lvm/lvmlocal.conf /etc/lvm/lvm.conf | head -n 1)
	if [ -n "$file" ]; then
		cp -p "$file" "$file.new"
		sed -i "s#${start}[[:blank:]]*\]#\tglobal_filter = [ $patterns ]#; t; s#$start#& $patterns,#" "$file.new"
	elif lvmconfig devices/global_filter >/dev/null 2>&1; then
		relevo_fail "cannot extend LVM's global_filter: put $patterns at its beginning"
	else
		file=/etc/lvm/lvm.conf
		cp -p $file $file.new
		printf '\n%s\ndevices {\n\tglobal_filter = [ %s ]\n}\n' '# Added by relevo: DRBD devices are the disks of VMs.' "$patterns" >>$file.new
	fi
	relevo_install_draft "$file.new" "$file"
	relevo_lvm_ignores_drbd || relevo_fail "LVM does not accept the global_filter in $file: see lvmconfig --validate"
)

# LOCK GROUP COMMANDS: changes the metadata of a shared volume group. Each host must see the result.
# lvremove and lvchange also work while this host lacks a disk, and then mark the disk as missing for
# all hosts. GROUP is empty for a group that no other host uses.
relevo_change_group() (
	relevo_create_lock "$1"
	exec 8<>"$1"
	flock -w 60 8
	export LVM_SUPPRESS_FD_WARNINGS=1
	[ -z "$2" ] || relevo_reach_group "$2" >/dev/null
	eval "$3"
	relevo_flush_lvm
)

# PATH TAG: hosts that were installed from one image have the same UUID for different groups.
relevo_check_volume_shared() (
	found=$(relevo_tagged_volumes "$2" "$1") || exit
	[ -n "$found" ] ||
		relevo_fail "it does not see the new volume $1, so its group only has the same UUID (vgchange --uuid changes that)"
)

# PATH...: fails if one is open.
relevo_deactivate_volumes() (
	for path; do
		lvs "$path" >/dev/null 2>&1 || [ -e "$path" ] || continue
		lvchange --quiet --activate n "$path"
	done
)

# PATH: lvchange succeeds without activating a volume that volume_list omits.
relevo_activate_volume() (
	lvchange --quiet --activate y "$1"
	[ -e "$1" ] || relevo_check_activation agent "$1"
)

# PATH COMMANDS: runs them while a shared volume is active on this host.
relevo_with_volume() (
	trap 'lvchange --quiet --activate n "$1"' EXIT
	relevo_activate_volume "$1"
	eval "$2"
	sync --data "$1"
)

# URI DOMAIN DISK PATH FROM TO: zeroes what lvextend has added, as long as the VM sees none of it.
# It works in pieces, because the volume must be closed soon after the VM has left.
relevo_zero_extension() (
	at=$5
	while [ "$at" -lt "$6" ]; do
		length=$(($6 - at < 67108864 ? $6 - at : 67108864))
		seen=$(relevo_disk_capacity "$1" "$2" "$3")
		[ "$seen" -le "$5" ] || relevo_fail "$2 has restarted or grown meanwhile"
		fallocate --zero-range --offset "$at" --length "$length" "$4"
		at=$((at + length))
	done
	sync --data "$4"
)
