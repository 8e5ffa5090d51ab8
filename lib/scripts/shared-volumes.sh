#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# shared-volumes: activates and deactivates a VM's volumes in a volume group that several hosts share.
# They have the LVM tag relevo:vm=UUID. LVM's metadata is read from the disks each time, and never written.
#
#   activate GROUP UUID RECORD    activates them, and renews mappings that were left over
#   complete GROUP UUID RECORD    activates the missing ones, and does not suspend those of a running VM
#   deactivate GROUP UUID RECORD  deactivates them through LVM
#   unmap RECORD                  removes what is left of them, without reading a disk; exits 3 if one is open
#   vm PATH                       prints the UUID in the tag of the volume at PATH, active or not
#   receive                       as libvirt's hook: activates those of the domain XML on standard input
#
# RECORD is a file in /run/relevo with a line "1 DEVICE-MAPPER-UUID" for each volume that may be active.
# The 1 is the version of the format.
set -efu
export PATH="${PATH:+$PATH:}/usr/sbin:/usr/bin:/sbin:/bin" LC_ALL=C LVM_SUPPRESS_FD_WARNINGS=1

STILL_OPEN=3
LVM_TIMEOUT=30 # seconds; libvirt sets no limit for a hook

fail() {
	echo "$*" >&2
	exit 1
}

# LVM's hints may lack a disk that another host has added to the group. A read that meets another
# host's write of the metadata can fail, so it is repeated.
run_lvm() { # COMMAND ARGUMENT...
	set -- timeout --foreground --signal=KILL $LVM_TIMEOUT "$@" \
		--config 'global/metadata_read_only=1 devices/hints="none" backup/backup=0 backup/archive=0'
	"$@" 2>/dev/null && return
	[ $? -lt 124 ] || fail "LVM is not installed, or does not answer"
	sleep 0.3
	"$@"
}

# Prints a line for each volume: GROUP/NAME, and its name and UUID in the device mapper.
# An empty GROUP stands for all.
list_volumes() { # GROUP UUID
	rows=$(run_lvm lvs --noheadings -o lv_full_name,lv_dm_path,vg_uuid,lv_uuid \
		--select "${1:+vg_name=\"$1\" && }lv_tags={\"relevo:vm=$2\"}") || return
	printf '%s\n' "$rows" | awk 'NF == 4 {
		sub(".*/", "", $2); id = $3 $4; gsub("-", "", id); print $1, $2, "LVM-" id }'
}

# Prints a column of a mapping, or nothing if there is none.
mapping_column() { # KEY-COLUMN KEY COLUMN
	mappings=$(dmsetup info --columns --noheadings --separator ' ' -o "$1,$3") || return
	printf '%s\n' "$mappings" | awk -v key="$2" '$1 == key { print $2 }'
}

record_volumes() { # VOLUMES RECORD
	mkdir -p "${2%/*}"
	printf '%s\n' "$1" | while read -r _ _ id; do
		[ -z "$id" ] || grep -qsxF "1 $id" "$2" || echo "1 $id" >>"$2"
	done
}

# Another host may have resized a volume, or removed it and given its name to a new one.
renew_mappings() { # VOLUMES
	printf '%s\n' "$1" | while read -r volume name id; do
		mapped=$(mapping_column name "$name" uuid)
		if [ "$mapped" = "$id" ]; then
			run_lvm lvchange --refresh "$volume"
		elif [ -n "$mapped" ]; then
			dmsetup remove --retry "$name" ||
				fail "an earlier volume with the name '$volume' is still open on this host"
		fi
	done
}

change_activation() { # y|n VOLUMES
	# shellcheck disable=SC2046 # LVM's names have no spaces
	run_lvm lvchange --activate "$1" $(printf '%s\n' "$2" | cut -d' ' -f1)
	[ "$1" = y ] || return 0
	# lvchange succeeds without activating a volume that volume_list omits.
	mapped=$(dmsetup info --columns --noheadings -o uuid)
	printf '%s\n' "$2" | while read -r volume _ id; do
		case $mapped in
		*"$id"*) ;;
		*) fail "LVM has not activated '$volume' (add \"${volume%/*}\" to volume_list in lvm.conf)" ;;
		esac
	done
}

activate() { # activate|complete GROUP UUID RECORD
	volumes=$(list_volumes "$2" "$3")
	if [ -z "$volumes" ]; then
		run_lvm vgs "$2" >/dev/null 2>&1 || fail "this host does not see the volume group"
		fail "it has no volume with the tag relevo:vm=$3"
	fi
	record_volumes "$volumes" "$4"
	[ "$1" = complete ] || renew_mappings "$volumes"
	change_activation y "$volumes"
}

deactivate() { # GROUP UUID RECORD
	volumes=$(list_volumes "$1" "$2")
	[ -n "$volumes" ] || return 0
	record_volumes "$volumes" "$3"
	change_activation n "$volumes"
}

# Works when the array is unreachable, or the metadata no longer has the volume.
unmap() { # RECORD
	[ -e "$1" ] || return 0
	status=0
	while read -r version id; do
		[ "$version" = 1 ] || continue
		name=$(mapping_column uuid "$id" name)
		if [ -z "$name" ] || dmsetup remove --uuid "$id"; then
			continue
		elif [ "$(mapping_column uuid "$id" open)" -gt 0 ] 2>/dev/null; then
			open=$name
		else
			status=1
		fi
	done <"$1"
	if [ -n "${open-}" ]; then
		echo "/dev/mapper/$open"
		exit $STILL_OPEN
	fi
	[ $status = 0 ] || exit $status
	rm -f "$1"
}

find_vm() { # PATH
	case $(realpath -m "$1") in
	/dev/dm-* | /dev/mapper/*) ;;
	/dev/*/*) [ ! -e "$1" ] || return 0 ;;
	*) return 0 ;;
	esac
	command -v lvs >/dev/null || return 0
	rows=$(run_lvm lvs --noheadings -o lv_path,lv_dm_path,lv_tags)
	printf '%s\n' "$rows" | while read -r path mapping tags; do
		# shellcheck disable=SC3013 # dash, bash and busybox have -ef
		if [ "$1" = "$path" ] || [ "$1" = "$mapping" ] || [ "$1" -ef "$mapping" ]; then
			echo "$tags" | tr , '\n' | sed -n 's/^relevo:vm=//p'
		fi
	done
}

# Prints the groups of the volumes that a <source> names, by any of their names. The tag alone would
# also select the copies in a snapshot of the LUN, which the host may have imported for a backup.
named_groups() { # VOLUMES SOURCES
	printf '%s\n' "$1" | while read -r volume name id; do
		[ -n "$volume" ] || continue
		case $2 in
		*"'/dev/${volume%/*}/"* | *"/mapper/$name'"* | *"/dm-name-$name'"* | *"/dm-uuid-$id'"* | *" volume='${volume#*/}'"*)
			echo "${volume%/*}"
			;;
		esac
	done | sort -u
}

# The hook sees every VM that arrives, and must print nothing, which libvirt would take for new XML.
# The VM's tag (guest_tag.h) names the state of its resource, whose stop then finds the record.
receive() {
	xml=$(cat)
	uuid=$(printf '%s\n' "$xml" | sed -n 's|^  <uuid>\([0-9a-f-]*\)</uuid>$|\1|p')
	state=$(printf '%s\n' "$xml" | sed -n "s|.*:resource .*>$uuid \\([A-Za-z0-9_.:-]*\\)</.*|\\1|p")
	sources=$(printf '%s\n' "$xml" | grep -E "^ *<source ((dev|file)='/dev/|pool=')" | grep -Ev "='/dev/(drbd|md)[0-9/]") ||
		return 0
	tagged=$(list_volumes '' "$uuid") || fail "cannot read the volume groups"
	for group in $(named_groups "$tagged" "$sources"); do
		volumes=$(printf '%s\n' "$tagged" | awk -F/ -v group="$group" '$1 "" == group')
		[ -z "$state" ] || record_volumes "$volumes" "/run/relevo/$state.volumes"
		renew_mappings "$volumes"
		change_activation y "$volumes"
	done >&2
}

case ${1-}/$# in
activate/4 | complete/4) activate "$@" ;;
deactivate/4) deactivate "$2" "$3" "$4" ;;
unmap/2) unmap "$2" ;;
vm/2) find_vm "$2" ;;
receive/1) receive ;;
*) fail "usage: shared-volumes activate|complete|deactivate GROUP UUID RECORD, unmap RECORD, or vm PATH" ;;
esac
