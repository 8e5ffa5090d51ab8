#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# What libvirt's driver for Xen lacks, and the VMs that xl runs without libvirt.

# Prints the kinds of guest that Xen can run, and "shadow" if it has shadow paging.
relevo_xen_capabilities() (
	timeout 20 xl info virt_caps </dev/null
)

# libvirtd's profile has no rule for the place where Debian installs QEMU for Xen.
relevo_xen_is_qemu_forbidden() (
	grep -qx 'libvirtd (enforce)' /sys/kernel/security/apparmor/profiles 2>/dev/null &&
		! grep -qsE '^[^#]*(xen-qemu|/usr/libexec/\*)' /etc/apparmor.d/usr.sbin.libvirtd /etc/apparmor.d/local/usr.sbin.libvirtd
)

# A rule that was not loaded is removed again, because it would hide that QEMU is still forbidden.
relevo_xen_allow_qemu() (
	relevo_xen_is_qemu_forbidden || exit 0
	additions=/etc/apparmor.d/local/usr.sbin.libvirtd
	printf '\n%s\n' '/usr/libexec/xen-qemu-system-i386 PUx, # added by relevo join' >>$additions
	apparmor_parser -r /etc/apparmor.d/usr.sbin.libvirtd && exit
	sed -i '$d' $additions
	exit 1
)

# Prints the device model of HVM guests and screens, if there is one. Its place depends on the distribution.
relevo_xen_find_qemu() (
	for program in /usr/libexec/xen-qemu-system-i386 /usr/lib*/xen*/bin/qemu-system-i386 /usr/bin/qemu-system-i386; do
		# Debian's program for KVM has the last of these names, and no support for Xen.
		if "$program" -accel help 2>/dev/null | grep -qx xen; then
			echo "$program"
			exit
		fi
	done
)

relevo_xen_check_qemu() (
	program=$(relevo_xen_find_qemu)
	[ -n "$program" ] || relevo_fail 'there is no QEMU for Xen (install the package qemu-system-xen)'
	[ "$program" != /usr/libexec/xen-qemu-system-i386 ] || ! relevo_xen_is_qemu_forbidden ||
		relevo_fail "AppArmor forbids libvirtd to start QEMU (add the line '$program PUx,' to /etc/apparmor.d/local/usr.sbin.libvirtd, and run apparmor_parser -r /etc/apparmor.d/usr.sbin.libvirtd)"
)

relevo_xen_check_pygrub() (
	for program in /usr/lib*/xen*/bin/pygrub; do
		[ ! -x "$program" ] || exit 0
	done
	relevo_fail 'there is no pygrub (install the package xen-utils)'
)

# PATH: prints the bytes of a device or a raw file.
relevo_xen_size() (
	if [ -b "$1" ]; then blockdev --getsize64 "$1"; else stat -L -c %s "$1"; fi
)

# URI DOMAIN: prints the target and the path of each disk of a running VM.
relevo_xen_disks() (
	timeout 20 virsh -q -c "$1" domblklist "$2" | sed -n 's|^ *\([^ ]*\)  *\(/.*[^ ]\) *$|\1 \2|p'
)

# URI DOMAIN: prints the target and the size of each, in place of virsh domblkinfo.
relevo_xen_disk_sizes() (
	relevo_xen_disks "$1" "$2" | while read -r target path; do
		echo "$target $(relevo_xen_size "$path" </dev/null)"
	done
)

# URI DOMAIN TARGET BYTES: the backend tells the VM of a larger device at its next request. A raw
# file is extended here, and never truncated.
relevo_xen_grow_disk() (
	path=$(relevo_xen_disks "$1" "$2" | awk -v disk="$3" '$1 == disk { sub("^[^ ]* ", ""); print }')
	[ -n "$path" ] || relevo_fail "$2 does not run here with a disk $3 (run the command again)"
	[ -b "$path" ] || truncate --no-create --size ">$4" "$path"
	[ "$(relevo_xen_size "$path")" -ge "$4" ] || relevo_fail "$path has not grown"
	sync --data "$path"
)

# URI DOMAIN TARGET DEVICE
relevo_xen_announce_size() (
	size=$(relevo_xen_size "$4")
	relevo_xen_grow_disk "$1" "$2" "$3" "$size"
)

# DOMAIN: removes what libvirt and Xen keep under the VM's name. "web.logs.log" is the log of another VM.
relevo_xen_remove_domain_state() (
	rm -f "/var/lib/libvirt/libxl/save/$1.save" "/var/lib/libvirt/libxl/save/$1.save.unused"
	for log in "/var/log/libvirt/libxl/$1.log" "/var/log/xen/qemu-dm-$1.log" "/var/log/xen/xl-$1.log" "/var/log/xen/console/guest-$1.log"; do
		[ "$log" != /var/log/libvirt/libxl/libxl-driver.log ] || continue
		for file in "$log" "$log"[.-][0-9]*; do
			case $file in "$log"*.log*) ;; *) rm -f "$file" ;; esac
		done
	done
)

# VARIABLE DEFAULT: prints a directory of xendomains, which starts VMs when the host boots.
relevo_xl_directory() (
	value=$(sed -n "s/^[[:space:]]*$1=[\"']*\([^\"' ]*\).*/\1/p" /etc/default/xendomains /etc/sysconfig/xendomains 2>/dev/null | tail -n 1)
	value=${value:-$2}
	echo "${value%/}"
)

# Prints a line for each disk of each running VM: its name, a tab and the path. A backend has only the VM's number.
# The key "backend" is absent while no VM runs, so its parent is listed. xenstore's tools print other bytes than ASCII
# as \xHH, which the printf of dash does not decode.
relevo_xl_running_disks() (
	relevo_is_xen_host || exit 0
	silent='xenstore does not tell which disks are in use (see xenstore-ls /local/domain/0)'
	keys=$(timeout 20 xenstore-ls -f /local/domain/0 2>/dev/null </dev/null) || relevo_fail "$silent"
	printf '%s\n' "$keys" |
		sed -n 's|^/local/domain/0/backend/[^/ ]*/\([0-9]*\)/[0-9]*/params = "\([a-z0-9]*:\)\{0,1\}\(/.*\)"$|\1 \3|p' |
		while read -r id path; do
			# A backend may outlive its VM.
			name=$(timeout 20 xenstore-read "/local/domain/$id/name" 2>/dev/null </dev/null) || [ $? = 1 ] || relevo_fail "$silent"
			env printf '%b\t%b\n' "${name:-domain-$id}" "$path"
		done
)

# The host's xl files, and in the same syntax the disks that its VMs have now.
relevo_xl_definitions() (
	[ -d /etc/xen ] || exit 0
	auto=$(relevo_xl_directory XENDOMAINS_AUTO /etc/xen/auto)
	set -- /etc/xen/* /etc/xen/*/* /etc/xen/*/*/*
	case $auto in /etc/xen/*) ;; *) set -- "$@" "$auto"/* ;; esac
	for file; do
		[ -f "$file" ] || continue
		case $file in
		/etc/xen/scripts/*) continue ;;
		*.cfg | "$auto"/*) ;;
		*) grep -qI '\(^\|;\)[[:space:]]*disk[[:space:]]*+\{0,1\}=' "$file" || continue ;;
		esac
		relevo_part domain "$file"
		cat "$file"
		echo
	done
	disks=$(relevo_xl_running_disks)
	[ -n "$disks" ] || exit 0
	printf '%s\n' "$disks" | sed 's/["\\]/\\&/g' | while IFS=$(printf '\t') read -r name path; do
		relevo_part domain running
		printf 'name = "%s"\ndisk = ["vdev=xvda, target=%s"]\n' "$name" "$path"
	done
)

# FILE NAME PATH: prints a text file that mentions NAME, as a part with PATH. The command reads which VM it describes.
relevo_xl_candidate() (
	[ -f "$1" ] && grep -qIF -e "$2" "$1" || exit 0
	relevo_part candidate "$3"
	cat "$1"
	echo
)

# URI NAME: prints the xl files that may describe the VM, or nothing if libvirt has its definition.
relevo_xl_find() (
	names=$(virsh -c "$1" list --all --persistent --name)
	! printf '%s\n' "$names" | grep -qxF "$2" || exit 0
	if [ -f "/etc/xen/$2.cfg" ]; then
		relevo_part certain "/etc/xen/$2.cfg"
		exit
	fi
	auto=$(relevo_xl_directory XENDOMAINS_AUTO /etc/xen/auto)
	for file in /etc/xen/* "$auto"/* "$auto.disabled"/*; do
		[ ! -f "$file" ] || relevo_xl_candidate "$file" "$2" "$(realpath "$file")"
	done
)

# NAME: fails, unlike xl domid, if Xen does not answer.
relevo_xl_state() (
	list=$(timeout 60 xl list </dev/null)
	printf '%s\n' "$list" | awk -v name="$1" 'NR > 1 && index($0, name " ") == 1 && split(substr($0, length(name) + 1), rest) == 5 { runs = 1 }
		END { print runs ? "running" : "off" }'
)

# FILE NAME: a VM of xl that is about to be taken over. The files in the reply are entries of xendomains.
relevo_xl_facts() (
	relevo_part state
	relevo_xl_state "$2"
	relevo_part disks
	disks=$(relevo_xl_running_disks)
	printf '%s\n' "$disks" | awk -F '\t' -v name="$2" '$1 == name { print $2 }'
	relevo_part saved
	ls -d "$(relevo_xl_directory XENDOMAINS_SAVE /var/lib/xen/save)/$2" 2>/dev/null || :
	for entry in "$(relevo_xl_directory XENDOMAINS_AUTO /etc/xen/auto)"/*; do
		# shellcheck disable=SC3013 # dash, bash and busybox have -ef
		if [ "$entry" -ef "$1" ]; then relevo_part certain "$entry"; else relevo_xl_candidate "$entry" "$2" "$entry"; fi
	done
	for key in bridge script; do
		relevo_part "$key"
		sed -n "s/^[[:space:]]*vif.default.${key}[[:space:]]*=[[:space:]]*[\"']\([^\"']*\).*/\1/p" /etc/xen/xl.conf 2>/dev/null | tail -n 1
	done
)

# NAME: libvirt does not see the VMs of xl, and Xen refuses a second one with a name.
relevo_xl_check_off() (
	state=$(relevo_xl_state "$1")
	[ "$state" = off ] || relevo_fail "Xen runs a VM '$1' (xl shutdown stops it)"
)

# NAME RESOURCE: the same, unless the cluster has started it or moved it here meanwhile.
relevo_xl_check_not_outside() (
	relevo_is_xen_host || exit 0
	! relevo_locate "$2" | tr -s ' ' '\n' | grep -qixF "$(crm_node --name)" || exit 0
	relevo_xl_check_off "$1"
)

# NAME: succeeds if the VM is off, and otherwise asks it to shut down, by ACPI if it has no drivers.
relevo_xl_request_shutdown() (
	[ "$(relevo_xl_state "$1")" != off ] || exit 0
	timeout --foreground 60 xl shutdown -F "$1" >/dev/null </dev/null
	exit 1
)

# NAME: repeats the request, because a VM that is booting ignores it.
relevo_xl_shut_down() (
	relevo_await 300 3 relevo_xl_request_shutdown "$1" || relevo_fail "$1 does not shut down"
)

# NAME FILE: reverts relevo_xl_shut_down. xl leaves a daemon, which must keep none of our descriptors.
relevo_xl_start_again() (
	relevo_await 180 1 relevo_xl_check_off "$1" 2>/dev/null ||
		relevo_fail "it still runs, but may yet shut down: xl create $2 starts it then"
	setsid --wait xl create -q "$2" </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- ||
		relevo_fail "it does not start: xl create $2 shows why"
)

# FROM TO: moves an entry of xendomains, which may be a link that leads nowhere.
relevo_xl_move_entry() (
	[ -e "$1" ] || [ -L "$1" ] || exit 0
	relevo_check_absent "$2"
	mkdir -p "${2%/*}"
	mv -T "$1" "$2"
	sync "${1%/*}" "${2%/*}"
)

# FILE: removes the links by which xendomains starts the VM of this file.
relevo_xl_remove_links() (
	for entry in "$(relevo_xl_directory XENDOMAINS_AUTO /etc/xen/auto)"/*; do
		# shellcheck disable=SC3013 # dash, bash and busybox have -ef
		if [ -L "$entry" ] && [ "$entry" -ef "$1" ]; then rm -f "$entry"; fi
	done
)
