#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Whether this host has what a VM needs: see guest/vm_needs.h. Callers test the result, which turns
# `set -e` off in some shells, so each check ends with the command that decides it.

# FILE: prints the mount point below which a definition is or would be, and then the definition.
# Fails if the definition is missing.
relevo_show_config() (
	mount=$(findmnt --noheadings --first-only --output TARGET --target "$(relevo_find_existing "$1")" 2>/dev/null) || :
	printf '%s\n' "${mount:-/}"
	[ -s "$1" ] && relevo_definition "$1"
)

# UUID NAME: the UUID "-" accepts any volume group of that name.
relevo_check_group() (
	uuid=$(relevo_reach_group "$2") || exit
	[ "$1" = - ] || [ "$uuid" = "$1" ] ||
		relevo_fail "its volume group '$2' has another UUID, so it is not the shared one" || exit
	relevo_check_activation agent "$2"
)

# PATH: the backing files and data files of an image. Only QEMU can check a layer that is a URL.
relevo_check_layers() (
	relevo_image_layers '' "$1" | sed -n '1d; /^\//p' | while IFS= read -r layer; do
		[ -e "$layer" ] || relevo_fail "there is no '$layer', on which '$1' is based (copy it there)" || exit
	done
)

# URI NETWORK REMEDY
relevo_check_active_network() (
	info=$(virsh -c "$1" net-info "$2" 2>/dev/null) || virsh -c "$1" net-uuid "$2" >/dev/null 2>&1 ||
		relevo_fail "libvirt has no network '$2' ($3)" || exit
	! printf '%s\n' "$info" | grep -q '^Active: *no' ||
		relevo_fail "libvirt's network '$2' is off (virsh net-start, and net-autostart)"
)

# URI COMMAND NAME LACK: the command of virsh fails if libvirt has no object of that name.
relevo_check_libvirt_object() (
	virsh -c "$1" "$2" "$3" >/dev/null 2>&1 || relevo_fail "$4"
)

# NAME OPTION KIND: KIND is "bridge" or "-". The administrator's hook may create the interface when the VM starts.
relevo_check_interface() (
	if [ -e "/sys/class/net/$1" ]; then
		[ "${3-}" != bridge ] || relevo_list_bridges | cut -d ' ' -f 1 | grep -qxF -e "$1" ||
			relevo_fail "the interface '$1' is not a bridge${2:+ (choose a bridge with $2)}"
		exit
	fi
	for hook in /etc/libvirt/hooks/qemu /etc/libvirt/hooks/libxl /etc/libvirt/hooks/*.d/*; do
		[ "${hook##*/}" = relevo ] || ! grep -qsFw -e "$1" "$hook" ||
			relevo_unchecked "there is no interface '$1' now, but the hook $hook names it" || exit
	done
	relevo_fail "there is no interface '$1' (create it${2:+, or choose another with $2})"
)

# CHECK URI ARGUMENT...: a libvirt that does not answer proves nothing about its networks or secrets.
relevo_ask_libvirt() (
	reason=$("$@" 2>&1) && exit
	virsh -c "$2" uri >/dev/null 2>&1 || relevo_unchecked 'libvirt does not answer (systemctl status libvirtd)' || exit
	relevo_fail "$reason"
)

# KIND DETAIL NAME [OPTION]: checks one need. DETAIL is a URI, a UUID or the like, or "-". OPTION is the
# one with which the user can choose another bridge. Exits with 77 if the need cannot be checked, and
# with 124 if storage hangs.
relevo_check_need() (
	case $1 in
	missing) relevo_fail "$3" ;;
	config) relevo_show_config "$3" ;;
	definition) printf '%s\n' "$3" | relevo_check_definition "$2" ;;
	path) relevo_check_path "$3" ;;
	layers) relevo_check_layers "$3" ;;
	group) relevo_check_group "$2" "$3" ;;
	shared | present) relevo_reach_file "$1" "$3" ;;
	directory) relevo_reach_file shared "$(relevo_find_existing "$3")" ;;
	marked) relevo_check_marked_disk "$2" "$3" ;;
	hook)
		[ -x "$(relevo_libvirt_hook)" ] ||
			relevo_fail "libvirt lacks the hook that activates shared volumes (on another host, run relevo join $3)"
		;;
	locks) relevo_check_file_locks "$3" ;;
	errors) relevo_check_file_errors "$3" ;;
	migration) relevo_check_file_migration "$3" ;;
	interface) relevo_check_interface "$3" "${4-}" "$2" ;;
	defined-network) # for a VM whose agent starts its networks
		relevo_ask_libvirt relevo_check_libvirt_object "$2" net-uuid "$3" "libvirt has no network '$3' (virsh net-define creates it)"
		;;
	network)
		remedy=${4:+$4 takes a bridge instead}
		relevo_ask_libvirt relevo_check_active_network "$2" "$3" "${remedy:-virsh net-define creates it}"
		;;
	filter)
		relevo_ask_libvirt relevo_check_libvirt_object "$2" nwfilter-dumpxml "$3" "libvirt has no network filter '$3' (virsh nwfilter-define creates it)"
		;;
	secret)
		relevo_ask_libvirt relevo_check_libvirt_object "$2" secret-dumpxml "$3" "libvirt lacks the secret $3 (virsh secret-define and secret-set-value copy it)"
		;;
	program) relevo_check_program "$2" "$3" ;;
	device) [ -e "$3" ] || relevo_fail "there is no '$3', which its <$2> needs (create it, or delete that element)" ;;
	switch)
		ovs-vsctl --timeout=10 br-exists "$3" 2>/dev/null ||
			relevo_fail "'$3' is not a bridge of Open vSwitch (--bridge=NAME takes a Linux bridge instead)"
		;;
	vlan) relevo_ask_libvirt relevo_check_vlan "$2" "$3" ;;
	label) relevo_ask_libvirt relevo_check_security_model "$2" "$3" ;;
	cpu) # only one that is online has a topology
		[ -e "/sys/devices/system/cpu/cpu$3/topology" ] ||
			relevo_fail "its <$2> names CPU $3, which this host lacks (change or delete that cpuset)"
		;;
	pages) relevo_check_huge_pages ;;
	grub) [ -e "$3" ] || relevo_fail "there is no '$3' (install the package grub-xen-host)" ;;
	pygrub) relevo_xen_check_pygrub ;;
	qemu) relevo_xen_check_qemu ;;
	uefi) relevo_check_uefi "$2" ;;
	*) relevo_unchecked "unknown need '$1'" ;;
	esac
)

# Checks the lines "KIND DETAIL NAME" on standard input. Each gets a part with its number, which has
# the exit code of the check on a line, and then its output. Storage that hangs ends the list, because
# the next lines would hang too.
relevo_check_needs() (
	[ "$(id -u)" = 0 ] || relevo_unchecked 'only root can check it'
	number=0
	while IFS=' ' read -r kind detail name; do
		status=0
		said=$(relevo_check_need "$kind" "$detail" "$name" 2>&1 </dev/null) || status=$?
		relevo_part "need-$number"
		printf '%s\n%s\n' $status "$said"
		[ $status != 124 ] || break
		number=$((number + 1))
	done
)

# URI NETWORK: prints the interface below a network of libvirt, or /routed, or /isolated.
relevo_find_network_interface() (
	network=$(timeout 10 virsh -c "$1" net-dumpxml "$2" 2>/dev/null) || exit 0
	case $network in
	*"mode='bridge'"* | *"mode='private'"* | *"mode='vepa'"* | *"mode='passthrough'"*)
		printf '%s\n' "$network" | sed -n "s/.*<\(bridge name\|interface dev\)='\([^']*\)'.*/\2/p" | head -n 1
		;;
	*'<forward'*) echo /routed ;;
	*) echo /isolated ;;
	esac
)

# KIND URI NAME: prints lines "NAME VALUE" about what is below a DRBD resource, a network, a volume
# POOL/VOLUME of libvirt, or all volumes GROUP/VOLUME of LVM. LVM does not name a disk that has failed.
relevo_find_devices() (
	case $1 in
	replica) values=$(drbdadm sh-ll-dev "$3" 2>/dev/null) || exit 0 ;;
	network) values=$(relevo_find_network_interface "$2" "$3") ;;
	pool) values=$(timeout 10 virsh -c "$2" vol-path --pool "${3%%/*}" --vol "${3#*/}" 2>/dev/null) || exit 0 ;;
	volumes)
		values=$(relevo_query_storage pvs --noheadings --segments --separator '|' -o vg_name,lv_name,pv_name) || exit 0
		echo 'listed yes'
		printf '%s\n' "$values" | awk -F'|' '{ sub(/^ */, "") } $2 != "" && !seen[$0]++ { print $1 "/" $2, $3 }'
		exit
		;;
	esac
	printf '%s\n' "$values" | while IFS= read -r value; do
		[ -z "$value" ] || printf '%s %s\n' "$3" "$value"
	done
)

# QUESTION...: each is "KIND URI NAME". The answers of one kind are one part of the reply.
relevo_list_devices() (
	for kind in replica network pool volumes; do
		relevo_part $kind
		for question; do
			rest=${question#* }
			[ "${question%% *}" != $kind ] || relevo_find_devices $kind "${rest%% *}" "${rest#* }" </dev/null
		done
	done
)
