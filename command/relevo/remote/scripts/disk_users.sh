#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Who uses the files and devices of a host. See guest/storage_users.h.

# PATH...: reports if storage that is missing may hide definitions there. A path that exists is no proof, because
# old files may lie under a mount point. A pattern without a match stands for its directory.
relevo_report_hidden() (
	for path; do
		[ -e "$path" ] || [ "${path%.iso}" != "$path" ] || ! reason=$(relevo_find_path_error "$path") ||
			relevo_part failure "$reason"
	done
	reason=$(printf '%s\n' "$@" | sed '/\.iso$/d' | relevo_find_missing_mount) || exit 0
	relevo_part failure "definitions may be hidden, because $reason"
)

# FILE...: these definitions, and those of all VMs that libvirt or xl knows.
relevo_definition_facts() (
	set -- "$@" /etc/libvirt/qemu/*.xml /etc/libvirt/libxl/*.xml /etc/libvirt/lxc/*.xml
	relevo_report_hidden "$@" /etc/libvirt/storage /etc/xen/* /etc/xen/*/* /etc/xen/*/*/* \
		"$(relevo_xl_directory XENDOMAINS_AUTO /etc/xen/auto)"/*
	for file; do
		relevo_part other "$file"
		[ ! -e "$file" ] || cat "$file" 2>/dev/null || relevo_part failure "'$file' cannot be read"
	done
	# A VM that runs need not be defined, or may have been given more disks since it was.
	for file in /run/libvirt/libxl/*.xml /run/libvirt/qemu/*.xml; do
		relevo_part domain "$file"
		[ ! -e "$file" ] || sed -n '/^ *<domain /,/^ *<\/domain>/p' "$file" 2>/dev/null || :
	done
	relevo_xl_definitions
)

# FILE: one configuration of DRBD. "" is the default, which may be a variant such as drbd-84.conf. If drbdadm
# rejects it, the part "rejected" has the reason. That is no "failure" if the file does not exist.
relevo_drbd_config() (
	file=$1 path=$1
	[ -n "$file" ] || for path in /etc/drbd*.conf; do :; done
	set -- drbdadm ${file:+-c "$file"} dump-xml
	relevo_part drbd "$file"
	if config=$("$@" 2>/dev/null); then
		printf '%s\n' "$config"
		case $config in *'<host floating='*) relevo_part addresses && relevo_addresses ;; esac
		exit
	fi
	[ ! -e "$path" ] || relevo_part failure "drbdadm dump-xml fails for '$path'"
	relevo_part rejected "$file"
	{ "$@" >/dev/null; } 2>&1 || :
)

# FILE...: these configurations of DRBD, for host_read_drbd().
relevo_drbd_configs() (
	if ! command -v drbdadm >/dev/null; then
		relevo_part rejected "$1"
		echo 'drbdadm is not installed'
		exit
	fi
	relevo_part name
	uname -n
	for file; do
		relevo_drbd_config "$file"
	done
)

# Prints the number of each partition with that of its disk, and of each loop device with its file.
relevo_list_containers() (
	for device in /sys/dev/block/*; do
		if [ -e "$device/partition" ]; then
			read -r disk <"$device/../dev" && echo "b${device##*/} b$disk"
		elif [ -e "$device/loop/backing_file" ]; then
			IFS= read -r file <"$device/loop/backing_file" && printf 'b%s %s\n' "${device##*/}" "$file"
		fi || :
	done
)

# Reads lines with a number, a format, a pool or "/", and a volume or path, separated by tabs. Prints
# the number with each layer of that disk.
relevo_list_layers() (
	tab=$(printf '\t')
	while IFS=$tab read -r number format pool path; do
		if [ "$format$pool" = raw/ ]; then
			printf '%s %s\n' "$number" "$path"
		elif [ -n "$path" ]; then
			if [ "$pool" = / ]; then
				relevo_image_layers "$format" "$path"
			else
				relevo_volume_layers "$format" "$pool" "$path"
			fi </dev/null | while IFS= read -r layer; do
				printf '%s %s\n' "$number" "$layer"
			done
		fi
	done
)

# PATH...: reads the input of relevo_list_layers, and prints where those layers and the paths lead.
relevo_locate_disks() (
	containers=$(relevo_list_containers)
	layers=$(relevo_list_layers)
	relevo_part containers
	printf '%s\n' "$containers"
	relevo_part layers
	printf '%s\n' "$layers"
	relevo_part shared
	for path; do
		case $path in /dev/*) continue ;; esac
		[ -e "$path" ] && file=$path || file=${path%/*}/
		[ "$(relevo_classify_file_system "$file" 2>/dev/null)" != shared ] || printf '%s\n' "$path"
	done
	set -f
	IFS='
'
	for line in $containers $layers; do
		case ${line#* } in /*) printf '%s\n' "${line#* }" ;; esac
	done | {
		# shellcheck disable=SC2046 # a word for each line
		set -- "$@" $(sort -u)
		[ $# -gt 0 ] || exit 0
		relevo_part paths
		printf '%s\n' "$@"
		relevo_part real
		realpath -m -- "$@" 2>/dev/null || :
		relevo_part identities
		stat -L -c '%A %t %T %d:%i %n' -- "$@" 2>/dev/null || :
	}
)

# PATH: prints the names of its data in the form of relevo_list_containers: its own, those of its
# partitions and loop devices, and those of the disk or file that contains it.
relevo_list_overlaps() (
	if [ -b "$1" ]; then
		number=$(stat -L -c '0x%t 0x%T' -- "$1")
		own=$(printf b%d:%d "${number% *}" "${number#* }")
	else
		own=$(realpath -- "$1")
	fi
	relevo_list_containers | own=$own awk '
		{ outer[$1] = substr($0, length($1) + 2) }
		function is_within(name, container,  depth) {
			while (name != container && name in outer && depth++ < 8) name = outer[name]
			return name == container
		}
		END {
			print own = ENVIRON["own"]
			for (name in outer) {
				if (name != own && is_within(name, own)) print name
				if (is_within(own, name)) print outer[name]
			}
		}'
)

# LINK: names the process that has this link in /proc/PID/fd.
relevo_name_process() (
	process=${1%/fd/*}
	echo "process ${process#/proc/} ($(cat "$process/comm" 2>/dev/null || echo '?'))"
)

# FILE: names a process that has the file open. Only the links are read, because other files may hang.
relevo_name_file_opener() (
	pattern=$(printf '%s\n' "$1" | sed 's/[][*?\\]/\\&/g')
	link=$(find /proc/[0-9]*/fd -lname "$pattern" -print -quit 2>/dev/null) || :
	[ -z "$link" ] || relevo_name_process "$link"
)

# /proc/PID NAME UUID: succeeds if the process has ended, or will close the disks when that VM stops: its
# QEMU, a device model of Xen, a daemon of the hypervisor, or a helper of relevo.
relevo_serves_vm() (
	program=$(cat "$1/comm" 2>/dev/null) || exit 0
	case $program in relevo-* | libvirtd | virt*d | sanlock | qemu-pr-helper | tapdisk*) exit 0 ;; esac
	tr '\0' '\n' 2>/dev/null <"$1/cmdline" | name=$2 uuid=$3 awk '
		option == "-name" { sub(/^guest=/, ""); gsub(/,,/, ","); if (index($0 ",", ENVIRON["name"] ",") == 1) found = 1 }
		option == "-uuid" && tolower($0) == tolower(ENVIRON["uuid"]) || $0 == "-xen-domid" { found = 1 }
		{ option = $0 }
		END { exit NR && !found }'
)

# MAJOR:MINOR [NAME UUID]: names what has the block device open. Xen's blkback needs no process for that.
# With a VM, its processes and all of Xen's backends are left out.
relevo_name_device_opener() (
	hexadecimal=$(printf %x:%x "${1%:*}" "${1#*:}")
	awk -v device="$1" '$3 == device { print "the mount \047" $5 "\047" }' /proc/self/mountinfo
	for holder in "/sys/dev/block/$1/holders"/*; do
		[ ! -e "$holder" ] || echo "device ${holder##*/}"
	done
	for link in /sys/block/*/loop/backing_file; do
		read -r file 2>/dev/null <"$link" || continue
		case $file in /dev/*) ;; *) continue ;; esac
		[ "$(stat -L -c %t:%T "$file" 2>/dev/null)" != "$hexadecimal" ] || echo "device $(echo "$link" | cut -d / -f 4)"
	done
	[ $# -gt 1 ] || grep -slx "$hexadecimal" /sys/bus/xen-backend/devices/vbd-*/physical_device | sed 's/.*vbd-\([0-9]*\).*/Xen domain \1/'
	find /proc/[0-9]*/fd -lname '/dev/*' -exec stat -L -c '%A %t:%T %n' {} + 2>/dev/null |
		sed -n "s/^b[^ ]* $hexadecimal //p" | while read -r link; do
		if [ $# = 1 ] || ! relevo_serves_vm "${link%/fd/*}" "$2" "$3"; then relevo_name_process "$link"; fi
	done
)

# DEVICE NAME UUID: names an opener besides that VM. It must last for two seconds, unlike a probe of udev.
relevo_name_foreign_opener() (
	[ -b "$1" ] || exit 0
	numbers=$(relevo_list_overlaps "$1" | sed -n 's/^b//p')
	before=$(for number in $numbers; do relevo_name_device_opener "$number" "$2" "$3"; done)
	[ -n "$before" ] || exit 0
	sleep 2
	for number in $numbers; do relevo_name_device_opener "$number" "$2" "$3"; done | grep -Fx -e "$before" || :
)

# FILE: names a QEMU on any host that has the image open, also as a backing file. The filter blkdebug
# asks for the only access to the file, which QEMU's locks then refuse. If qemu-io cannot tell, F_GETLK
# does. Without either, the list of processes suffices for a local file, and on Xen without QEMU.
relevo_name_locker() (
	locker='a QEMU that has locked it, probably on another host,'
	options=driver=blkdebug,image.driver=file,image.filename=/proc/self/fd/3
	options=$options,unshare-child-perms.0=write,unshare-child-perms.1=consistent-read
	! reason=$(qemu-io --read-only --image-opts "$options" -c quit 2>&1 3<"$1" </dev/null) || exit 0
	case $reason in
	*'Failed to get '*' lock'*) echo "$locker" && exit ;;
	*'Failed to lock byte'*) echo "it is locked, or its file system has no locks (does the NFS server's lock service run?), so perhaps a VM" && exit ;;
	esac
	# shellcheck disable=SC2016 # Perl's variable
	case $(perl -MFcntl -e '$l = pack "s x62", F_WRLCK; print unpack("s", $l) == F_UNLCK ? "free" : "held" if fcntl STDIN, F_GETLK, $l' 2>/dev/null <"$1") in
	free) exit 0 ;;
	held) echo "$locker" && exit ;;
	esac
	case $(relevo_classify_file_system "$1" 2>/dev/null) in shared | '') ;; *) exit 0 ;; esac
	if relevo_is_xen_host && [ -z "$(relevo_xen_find_qemu)" ]; then exit 0; fi
	printf 'its lock cannot be tested (%s), so perhaps a VM\n' "$(printf '%s\n' "$reason" | head -n 1)"
)

# DEVICE: whatever else the kernel has claimed it for, such as swap, btrfs, ZFS, an iSCSI target or a
# mount in another namespace, makes an exclusive open fail.
relevo_name_claimant() (
	# shellcheck disable=SC2016 # Perl's variables
	perl -MFcntl -e 'sysopen(F, $ARGV[0], O_RDONLY | O_EXCL | O_NONBLOCK) or $! == 16 and print "the kernel (for swap, a file system or the like)\n"' -- "$1" 2>/dev/null || :
)

# PATH [NAME UUID]: prints the subject for "uses it" if a file or block device is open, and otherwise
# nothing. The VM with that name or UUID does not count. See storage/disk_openers.h.
relevo_name_opener() (
	if [ $# -gt 1 ]; then
		relevo_name_foreign_opener "$@"
		exit
	fi
	reason=$(LC_ALL=C stat -L -c '' -- "$1" 2>&1) || case $reason in
	*'No such file'* | *'Not a directory'*) ;;
	*) echo "it cannot be examined (${reason##*: }), so perhaps a VM" ;;
	esac
	[ -f "$1" ] || [ -b "$1" ] || exit 0
	overlaps=$(relevo_list_overlaps "$1")
	openers=$(printf '%s\n' "$overlaps" | while IFS= read -r name; do
		case $name in
		/*) relevo_name_file_opener "$name" ;;
		*) relevo_name_device_opener "${name#b}" ;;
		esac
	done)
	if [ -n "$openers" ]; then
		printf '%s\n' "$openers" | head -n 1
	elif [ -f "$1" ]; then
		relevo_name_locker "$1"
	else
		relevo_name_claimant "$1"
	fi
)

# PATH...: fails if one of them is open.
relevo_check_closed() (
	for path; do
		opener=$(relevo_name_opener "$path")
		[ -z "$opener" ] || relevo_fail "'$path': $opener uses it"
	done
)
