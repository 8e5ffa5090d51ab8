#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# VMs, their images and their cloud-init seeds.

# Prints "none" on a host where libvirt does not run.
relevo_probe_libvirt() (
	virsh -c "$(relevo_libvirt_uri)" uri >/dev/null 2>&1 || echo none
)

# URI: prints nothing if libvirt does not answer, which relevo_check_definition reports.
relevo_domain_capabilities() (
	virsh -c "$1" domcapabilities --machine q35 2>/dev/null && exit
	virsh -c "$1" uri >/dev/null 2>&1 || exit 0
	virsh -c "$1" domcapabilities
)

# URI: prints the machine types of the host's emulators on one line.
relevo_list_machines() (
	virsh -c "$1" capabilities 2>/dev/null | sed -n 's/^ *<machine[^>]*>\([^<]*\)<.*/\1/p' | tr '\n' ' '
)

# URI: prints the CPU that all hosts can provide whose <domainCapabilities> are on standard input.
relevo_cpu_baseline() (
	file=$(mktemp -p /run)
	trap 'rm "$file"' EXIT
	cat >"$file"
	virsh -c "$1" hypervisor-cpu-baseline "$file" --migratable
)

# URI: succeeds if libvirt could start a VM with the definition on standard input, which covers its
# machine type and CPU. A change is not blamed if libvirt refuses the definition before it, too.
relevo_check_definition() (
	file=$(mktemp -p /run)
	trap 'rm -f "$file" "$file.old"' EXIT
	awk -v file="$file" '$0 == "<!-- before -->" { file = file ".old"; next } { print >file }'
	case $1 in xen*) format=xen-xl ;; *) format=qemu-argv ;; esac
	reason=$(relevo_quietly virsh -c "$1" domxml-to-native $format "$file" 2>&1) && exit
	virsh -c "$1" uri >/dev/null 2>&1 || relevo_unchecked 'libvirt does not answer (systemctl status libvirtd)'
	[ ! -s "$file.old" ] || virsh -c "$1" domxml-to-native $format "$file.old" >/dev/null 2>&1 || exit 0
	relevo_fail "$reason"
)

# PATH
relevo_check_path() (
	[ -e "$1" ] || relevo_fail "there is no '$1' (copy it there)"
)

# PATH DISK...: PATH can be the CD of a VM with these disks.
relevo_check_medium() (
	medium=$1
	shift
	relevo_check_path "$medium" || exit
	[ -f "$medium" ] || [ -b "$medium" ] || relevo_fail "'$medium' is neither a file nor a block device (name an ISO image)"
	for disk; do
		# shellcheck disable=SC3013 # dash, bash and busybox have -ef
		[ ! "$medium" -ef "$disk" ] || relevo_fail "'$medium' is a disk of the VM (name an ISO image)"
	done
)

# STATE-FILE: prints the number of the Xen guest that the agent has recorded, if it runs. libvirt does not know one that
# xl has started.
relevo_find_xen_guest() (
	grep -qs '^xen=' "$1" && name=$(sed -n 's/^name=//p' "$1") && [ -n "$name" ] && xl domid "$name" 2>/dev/null
)

# URI DOMAIN STATE-FILE: the agent's state names the VM that it has started, even if the definition has changed since.
# The VM may have ended by itself meanwhile.
relevo_destroy_domain() (
	started=$(sed -n 's/^uuid=//p' "$3" 2>/dev/null) || true
	set -- "$1" "${started:-$2}" "$3"
	[ -z "$2" ] || ! reason=$(relevo_quietly virsh -c "$1" destroy --domain "$2" 2>&1) || exit 0
	if id=$(relevo_find_xen_guest "$3"); then
		relevo_quietly xl destroy "$id"
		exit
	fi
	[ -n "$2" ] || relevo_fail "neither its definition nor the agent's state names the VM"
	running=$(virsh -c "$1" list --name && virsh -c "$1" list --uuid) || relevo_fail "$reason"
	! printf '%s\n' "$running" | grep -qxF -- "$2" || relevo_fail "$reason"
)

# URI MODEL
relevo_check_security_model() (
	virsh -c "$1" capabilities | grep -qF "<model>$2</model>" ||
		relevo_fail "libvirt has no security driver '$2' (delete the <seclabel>)"
)

# Prints a line "NAME KIND" for each bridge. A Linux bridge is "private" if libvirt or a container engine has made it for
# this host's own guests, "internal" with an address but no port except those of guests, and "unused" with neither a
# port nor an address.
relevo_list_bridges() (
	for path in /sys/class/net/*/bridge; do
		[ -d "$path" ] || continue
		name=${path#/sys/class/net/} && name=${name%/bridge}
		case $name in
		virbr* | docker* | lx[cd]br* | incusbr* | podman* | cni*) kind=private ;;
		*)
			kind=unused
			[ -z "$(ls "${path%/*}/brif")" ] || kind=linux
			[ -z "$(ip -o address show dev "$name" scope global)" ] || kind=internal
			for port in "${path%/*}"/brif/*; do
				case ${port##*/} in '*' | vif[0-9]*) ;; *) [ -e "/sys/class/net/${port##*/}/tun_flags" ] || kind=linux ;; esac
			done
			;;
		esac
		printf '%s %s\n' "$name" "$kind"
	done 2>/dev/null
	ovs-vsctl --timeout=5 list-br 2>/dev/null | sed 's/$/ openvswitch/'
)

# The bridges, and a line "NETWORK ADDRESS/LENGTH" for each address of the host: see guest/bridges.h. An internal port of
# Open vSwitch, or a VLAN interface, is in a network of the bridge below it.
relevo_bridge_facts() (
	bridges=$(relevo_list_bridges)
	relevo_part bridges
	printf '%s\n' "$bridges"
	relevo_part networks
	vlans=$(ip -d -o link show type vlan 2>/dev/null | sed -n 's/^[0-9]*: \([^@]*\)@\([^:]*\):.* vlan protocol [^ ]* id \([0-9]*\).*/\1 \2.\3/p')
	ip -o address show scope global 2>/dev/null | while read -r _ link _ address _; do
		network=${vlans:+$(printf '%s\n' "$vlans" | awk -v link="$link" '$1 == link { print $2 }')}
		if [ "${bridges% openvswitch}" != "$bridges" ] && switch=$(ovs-vsctl --timeout=5 port-to-br "$link" 2>/dev/null); then
			network=$switch$(ovs-vsctl --timeout=5 get port "$link" tag | sed -n 's/^[1-9]/.&/p')
		fi
		printf '%s %s\n' "${network:-$link}" "$address"
	done
)

# URI BRIDGE: before version 11, libvirt can set a VLAN tag only on Open vSwitch. A bridge that does not filter ignores it.
relevo_check_vlan() (
	[ "$(virsh -c "$1" version | sed -n 's/^Using library: libvirt \([0-9]*\).*/\1/p')" -ge 11 ] ||
		relevo_fail "libvirt cannot set a VLAN tag on the Linux bridge '$2' before version 11 (use Open vSwitch, or a bridge on that VLAN without a tag)" || exit
	! grep -qsx 0 "/sys/class/net/$2/bridge/vlan_filtering" ||
		relevo_fail "the bridge '$2' would ignore a VLAN tag (switch on its vlan_filtering, and allow the VLAN on its uplink)"
)

# FILE BYTES: leaves a tenth of a GiB for the cluster's own files.
relevo_check_room() (
	directory=$1
	until [ -d "$directory" ]; do directory=$(dirname "$directory"); done
	[ -e "$1" ] || [ "$(df --output=avail -B1 "$directory" | tail -n 1)" -gt $(($2 + 107374182)) ] ||
		relevo_fail "'$directory' has too little free space for $2 bytes"
)

relevo_check_huge_pages() (
	grep -qs '^[1-9]' /sys/kernel/mm/hugepages/*/nr_hugepages /sys/kernel/mm/hugepages/*/nr_overcommit_hugepages ||
		relevo_fail 'there are no huge pages (reserve them, or delete <hugepages>)'
)

# PROGRAM REMEDY
relevo_check_program() (
	command -v "$1" >/dev/null || relevo_fail "there is no $1 ($2)"
)

# URI
relevo_check_uefi() (
	capabilities=$(virsh -c "$1" domcapabilities --machine q35 2>/dev/null) ||
		relevo_unchecked 'libvirt does not list its firmware (virsh domcapabilities --machine q35)' || exit
	case $capabilities in
	*'<value>efi</value>'*) ;;
	*) relevo_fail 'libvirt finds no UEFI firmware (install the package ovmf)' ;;
	esac
)

# Prints the path of relevo's hook for this host's hypervisor.
relevo_libvirt_hook() (
	if relevo_is_xen_host; then driver=libxl; else driver=qemu; fi
	echo "/etc/libvirt/hooks/$driver.d/relevo"
)

# Installs the hook that activates a VM's shared volumes when it migrates to this host. AppArmor lets
# libvirtd read the helper, but not execute it. libvirtd looks for hooks at its start and at SIGHUP.
# A different file of that name is kept outside of the directory in which libvirtd would run it.
relevo_enable_shared_volumes() (
	hook=$(relevo_libvirt_hook) kept=/etc/libvirt/hooks/relevo.replaced reloaded=/run/relevo/libvirt-hook
	helper=$(relevo_find_helper shared-volumes) ||
		relevo_fail 'its relevo is missing, or too old for shared volume groups (install or upgrade it)'
	text="#!/bin/sh
# Written by relevo: activates the shared volumes of a VM that migrates to this host.
[ \"\$2 \$3\" = 'migrate begin' ] && [ -e '$helper' ] || exit 0
set -- receive
. '$helper'"
	if [ -s "$hook" ] && [ "$(cat "$hook")" != "$text" ]; then
		cp -pL --backup=numbered "$hook" $kept
		sync $kept
		echo "$hook was different on $(uname -n), and is kept there as $kept"
	fi
	if [ ! -x "$hook" ] || [ "$(cat "$hook")" != "$text" ]; then
		rm -f $reloaded
		mkdir -p "${hook%/*}"
		printf '%s\n' "$text" >/etc/libvirt/hooks/relevo.new
		chmod 755 /etc/libvirt/hooks/relevo.new
		sync /etc/libvirt/hooks/relevo.new
		mv /etc/libvirt/hooks/relevo.new "$hook"
	fi
	[ ! -e $reloaded ] || exit 0
	pkill -HUP --ns $$ --nslist pid -x 'libvirtd|virtqemud|virtxend' || [ $? = 1 ]
	mkdir -p "${reloaded%/*}"
	: >$reloaded
)

# FILE: creates an empty firmware store, unless there is one.
relevo_create_firmware_store() (
	[ -s "$1" ] || relevo_privately dd if=/dev/zero of="$1" bs=1M count=4 conv=fsync status=none
)

# HELPER STORE NAME COMMAND...: saves the command's output as a file of a firmware store.
relevo_save_firmware() (
	helper=$1 store=$2 name=$3 file=$(mktemp -p /run)
	trap 'rm "$file"' EXIT
	shift 3
	"$@" >"$file"
	"$helper" put "$store" "$name" <"$file"
)

# HELPER STORE NAME
relevo_await_firmware() (
	relevo_await 60 1 "$1" get "$2" "$3" >/dev/null 2>&1 ||
		relevo_fail "the VM's agent does not save it: journalctl -t domain -t firmware shows why"
)

# URI DOMAIN TEXT: succeeds if the XML of the running VM contains the text.
relevo_has_device() (
	virsh -c "$1" dumpxml "$2" | grep -qF "$3"
)

# URI DOMAIN TEXT: succeeds if libvirt confirms that the VM lacks the text, or does not run here.
relevo_lacks_device() (
	if xml=$(virsh -c "$1" dumpxml "$2"); then
		! printf '%s\n' "$xml" | grep -qF "$3"
	else
		running=$(virsh -c "$1" list --name) && ! printf '%s\n' "$running" | grep -qxF -e "$2"
	fi
)

# URI DOMAIN TEXT XML: hot-plugs a device, unless the VM has it.
relevo_attach_device() (
	! relevo_has_device "$1" "$2" "$3" || exit 0
	printf '%s\n' "$4" | virsh -c "$1" attach-device "$2" /dev/stdin --live >/dev/null
)

# URI DOMAIN TEXT XML: unplugs a device. libvirt reports success at once, even if the VM is paused
# or booting and releases nothing.
relevo_detach_device() (
	printf '%s\n' "$4" | virsh -c "$1" detach-device "$2" /dev/stdin --live >/dev/null
	for _ in $(seq 60); do
		! relevo_lacks_device "$1" "$2" "$3" || exit 0
		sleep 0.5
	done
	relevo_lacks_device "$1" "$2" "$3" || relevo_fail 'the guest has not released the device, but may still do so'
)

# URI DOMAIN TEXT XML: the same if the VM has the device.
relevo_detach_if_present() (
	! relevo_lacks_device "$1" "$2" "$3" || exit 0
	relevo_detach_device "$@"
)

# URI DOMAIN TARGET: prints the bytes that the VM sees.
relevo_disk_capacity() (
	virsh -c "$1" domblkinfo "$2" --all |
		awk -v disk="$3" '$1 == disk && $2 ~ /^[0-9]+$/ { print $2; found = 1 } END { exit !found }' ||
		relevo_fail "$2 does not run here with a disk $3 (run the command again)"
)

# URI DOMAIN TARGET BYTES: blockresize itself would also truncate a disk.
relevo_grow_disk() (
	seen=$(relevo_disk_capacity "$1" "$2" "$3")
	[ "$seen" -le "$4" ] || relevo_fail "$3 has $seen bytes by now, and cannot be made smaller"
	virsh -c "$1" blockresize "$2" "$3" "$4B" >/dev/null
)

# URI DOMAIN TARGET DEVICE: tells qemu the present size of a block device.
relevo_announce_size() (
	size=$(blockdev --getsize64 "$4")
	relevo_grow_disk "$1" "$2" "$3" "$size"
)

# FILE OPTIONS: fails if the image, which qemu opens by OPTIONS, exists and has data or snapshots.
relevo_check_image_empty() (
	[ -s "$1" ] || exit 0
	if ! qemu-img compare -q --image-opts driver=raw,file.filename=/dev/null "$2" ||
		[ -n "$(qemu-img snapshot -l --image-opts "$2" 2>/dev/null)" ]; then
		relevo_fail "'$1' has data already: move it away, or remove it"
	fi
)

# FORMAT POOL VOLUME: as relevo_image_layers. libvirt knows the volumes of an active pool only, so the
# pool's definition is read otherwise. Prints nothing on a host that does not have the pool.
relevo_volume_layers() (
	if path=$(timeout 20 virsh -c storage:///system vol-path --pool "$2" --vol "$3" 2>/dev/null); then
		relevo_image_layers "$1" "$path"
		exit
	fi
	active=/run/libvirt/storage/$2.xml
	pool=$(cat "$active" 2>/dev/null || cat "/etc/libvirt/storage/$2.xml" 2>/dev/null) || exit 0
	directory=$(printf '%s\n' "$pool" | sed -n '/<target>/,/<\/target>/s|.*<path>\(.*\)</path>.*|\1|p')
	[ -z "$directory" ] || relevo_image_layers "$1" "$directory/$3"
	# The volumes of other types of pool may appear when the pool is started.
	case $pool in *'<pool type='?dir?'>'*) exit 0 ;; esac
	[ -e "$active" ] || [ -e "${directory:-/dev/null}/$3" ] ||
		printf "!the volume '%s' is in the inactive pool '%s' (virsh pool-start starts it)\n" "$3" "$2"
)

# PATH: prints the error if its file system does not work, and otherwise fails. A directory that is closed to root,
# as on a root_squash export, is no fault.
relevo_find_path_error() (
	reason=$(LC_ALL=C stat -L -c '' -- "$1" 2>&1) && exit 1
	case ${reason##*: } in
	'No such file'* | 'Not a directory' | 'Permission denied' | 'File name too long' | 'Too many levels'*) exit 1 ;;
	esac
	printf '%s\n' "$reason"
)

# Reads paths, and prints why one of them may lie in a missing mount. Otherwise it fails, also in older releases,
# which lack the helper.
relevo_find_missing_mount() (
	helper=$(relevo_find_helper mounts) || exit
	answer=$("$helper" 2>/dev/null) || answer=
	case $answer in
	'ok /'*) printf "'%s' of /etc/fstab is not mounted\n" "${answer#ok }" ;;
	ok*) exit 1 ;;
	*) printf "'%s' cannot check the mounts of /etc/fstab\n" "$helper" ;;
	esac
)

# PATH: prints why a file that is not found may yet exist, and otherwise fails.
relevo_explain_absence() (
	[ ! -e "$1" ] || exit
	relevo_find_path_error "$1" && exit
	reason=$(printf '%s\n' "$1" | relevo_find_missing_mount) || exit
	printf "'%s' may be hidden, because %s\n" "$1" "$reason"
)

# FORMAT PATH: prints the path, and those of its backing files and data files. qemu-img's own
# --backing-chain prints nothing if one layer cannot be opened, such as a DRBD device on a Secondary.
# For a file that cannot be read, a line with "!" and the reason follows. Other file names, such as
# the extents of a VMDK, follow a "?". A terminal or a pipe is never opened.
relevo_image_layers() (
	format=$1 path=$2 depth=0
	while [ -n "$path" ] && [ $((depth += 1)) -le 200 ]; do
		printf '%s\n' "$path"
		[ "$format" != raw ] || break
		if [ ! -f "$path" ] && [ ! -b "$path" ]; then
			! reason=$(relevo_explain_absence "$path") || printf '!%s\n' "$reason"
			break
		fi
		if ! info=$(LC_ALL=C timeout 20 qemu-img info -U "$path" 2>&1); then
			# A DRBD device on a Secondary refuses to be opened, and its Primary reports it.
			case $info in '' | *'Input/output error'*) ;; *) [ -f "$path" ] || break ;; esac
			printf '!%s\n' "${info:-qemu-img info does not answer for $path}" | head -n 1
			break
		fi
		case $info in *'data file: '* | *'backing file: '* | *'extents:'*) ;; *) break ;; esac
		printf '%s\n' "$info" | sed -n 's/^ *data file: //p; s/^ *filename: /?/p'
		format=$(printf '%s\n' "$info" | sed -n 's/^backing file format: //p')
		path=$(printf '%s\n' "$info" | sed -n 's/^backing file: .* (actual path: \(.*\))$/\1/p; t; s/^backing file: //p')
	done
)

# DOMAIN
relevo_is_shut_off() (
	timeout --foreground 60 virsh -c "$(relevo_libvirt_uri)" domstate "$1" | grep -q 'shut off'
)

# DOMAIN: succeeds if the VM is off, and otherwise asks it to shut down.
relevo_request_shutdown() (
	! relevo_is_shut_off "$1" || exit 0
	timeout --foreground 60 virsh -c "$(relevo_libvirt_uri)" shutdown "$1"
	exit 1
)

# DOMAIN: repeats the request, because a VM that is booting ignores it.
relevo_shut_down() (
	relevo_await 300 3 relevo_request_shutdown "$1"
)

# DOMAIN: reverts relevo_shut_down.
relevo_start_again() (
	relevo_await 180 1 relevo_is_shut_off "$1" ||
		relevo_fail 'it still runs, but may yet shut down: virsh start starts it then'
	virsh -c "$(relevo_libvirt_uri)" start "$1"
)

# DOMAIN: libvirt refuses to undefine a VM with UEFI variables unless it is told what to do with them.
relevo_undefine() (
	names=$(virsh -c "$(relevo_libvirt_uri)" list --all --persistent --name) || exit
	if printf '%s\n' "$names" | grep -qxF "$1"; then
		virsh -c "$(relevo_libvirt_uri)" undefine "$1" --keep-nvram
	fi
)

# FILE: removes a VM's UEFI variables, and the copies that its starts have kept.
relevo_remove_variables() (
	rm -f "$1" "$1.replaced" "$1.replaced".[1-4]
)

# DOMAIN: removes what libvirt keeps under the VM's name. "web.logs.log" is the log of another VM.
relevo_remove_domain_state() (
	log=/var/log/libvirt/qemu/$1.log
	rm -f "/var/lib/libvirt/qemu/save/$1.save" "/var/lib/libvirt/qemu/save/$1.save.unused"
	for file in "$log" "$log"[.-][0-9]*; do
		case $file in "$log"*.log*) ;; *) rm -f "$file" ;; esac
	done
)

# DOMAIN INSTANCE: removes what the agent and relevo backup keep about the VM.
relevo_remove_guest_state() (
	rm -f "/run/relevo/domain-$2" "/run/relevo/domain-$2.utilization" "/run/relevo/domain-$2.lock" \
		"/run/relevo/domain-$2.expected" "/run/relevo/domain-$2.replicator" \
		"/run/relevo/domain-$2.replicator.lock" "/run/relevo/domain-$2.volumes" "/run/relevo/backup-$1.lock"
)

# LINE FILE
relevo_delete_line() (
	relevo_edit_file "/^$1\$/d" "$2"
)

# NAME: on the source host of --from, ends the export of relevo_open_tunnel.
relevo_stop_export() (
	kill "$(cat "/run/$1.nbd.pid")" 2>/dev/null || :
	rm -f "/run/$1.nbd" "/run/$1.nbd.pid"
)

# NAME STOP SSH_ARGUMENT...: closes the tunnel, and runs the program STOP on the source host.
relevo_close_tunnel() (
	name=$1 stop=$2
	shift 2
	ssh -S "/run/$name.ssh" -O exit "$@" 2>/dev/null || :
	# shellcheck disable=SC2029 # the caller has quoted it for the remote shell
	ssh "$@" "$stop" || :
	rm -f "/run/$name.nbd"
)

# NAME EXPORT SSH_ARGUMENT...: runs the program EXPORT on the source host, and forwards its socket.
relevo_open_tunnel() (
	name=$1 export=$2
	shift 2
	# shellcheck disable=SC2029 # the caller has quoted it for the remote shell
	ssh "$@" "$export"
	ssh -fNM -S "/run/$name.ssh" -L "/run/$name.nbd:/run/$name.nbd" "$@" >/dev/null 2>&1
)

# SOURCE TARGET: copies user-data without the byte order mark and carriage returns of Windows.
relevo_copy_user_data() (
	sed '1s/^\xef\xbb\xbf//; s/\r$//' <"$1" >"$2"
)

# FILE OFFSET SIZE: prints a part of a file.
relevo_print_part() (
	dd if="$1" bs=1M skip="$2" count="$3" iflag=skip_bytes,count_bytes,fullblock status=none
)

# FILE OFFSET SIZE
relevo_hash_part() (
	relevo_print_part "$@" | sha256sum
)

# FILE OFFSET SIZE TARGET HASH [HOST]: copies a part of a file to a host, unless the target exists.
# The target has no character that a shell interprets, and HASH begins its SHA-256.
relevo_copy_part() (
	receive="[ ! -e $4 ] || exit 0; umask 077; cat >$4.part && sha256sum $4.part | grep -q ^$5 && sync $4.part && mv $4.part $4"
	relevo_print_part "$1" "$2" "$3" | if [ -n "${6-}" ]; then ssh -- "$6" "$receive"; else sh -c "$receive"; fi ||
		relevo_fail "cannot write all of '$4'${6:+ on $6}"
)

# DIRECTORY: packs it into DIRECTORY.iso, which may contain passwords.
relevo_pack_seed() (
	umask 077
	relevo_check_absent "$1.iso"
	xorrisofs -quiet -o "$1.iso" -V cidata -r -J "$1" || {
		rm -f "$1.iso"
		exit 1
	}
	rm -r "$1"
)

# PATH: prints the UUID of the VM for which relevo add has made this seed, packed or not. That is the
# instance-id of meta-data in the form of write_meta_data(). Prints nothing for any other file.
relevo_seed_owner() (
	export LC_ALL=C
	file=$1
	[ ! -L "$1" ] || exit 0
	if [ -d "$1" ]; then
		file=$1/meta-data
	elif [ -f "$1" ]; then
		# The volume and the data preparer in the primary volume descriptor of ISO 9660.
		[ "$(head -c 32814 "$1" | tail -c 6 | tr -d '\0')" = cidata ] || exit 0
		[ "$(head -c 33221 "$1" | tail -c 7 | tr -d '\0')" = XORRISO ] || exit 0
	fi
	[ -f "$file" ] || exit 0
	head -c 2097152 "$file" | tr -s '\0' '\n' |
		sed -n "/^instance-id: /{N;s/^instance-id: \([0-9a-f-]*\)\nlocal-hostname: '.*'\$/\1/p;q;}"
)

# UUID PATH: succeeds for this VM's seed, and for a file or directory that a crash has left empty.
relevo_is_own_seed() (
	[ -n "$1" ] && [ -e "$2" ] && [ ! -L "$2" ] || exit 1
	[ "$(relevo_seed_owner "$2")" = "$1" ] || [ -z "$(find "$2" ! -type d ! -empty)" ]
)

# UUID PATH...: fails if one of them exists, and is not from an interrupted run for this VM.
relevo_check_seed_replaceable() (
	uuid=$1
	shift
	for path; do
		relevo_is_own_seed "$uuid" "$path" || relevo_check_absent "$path"
	done
)

# UUID PATH...: removes those that are this VM's seed.
relevo_remove_seed() (
	uuid=$1
	shift
	for path; do
		if relevo_is_own_seed "$uuid" "$path"; then rm -rf "$path"; fi
	done
)
