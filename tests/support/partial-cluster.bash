# SPDX-License-Identifier: GPL-2.0-or-later
# partial-cluster: the cluster of the suites partial-failures*: the hosts a and b and the quorum node c, with two Corosync
# links, a gateway and BMCs. Host d serves iSCSI and NFS. A suite sets NETWORK, and STORAGE_OF for each VM: directory
# (hosts of kind ns), drbd, drbd-lan (replicated over the uplink's network), iscsi or nfs. The tests create what they need.
# With KEEP=DIRECTORY the lab stays up there, and the next run continues in it.
# shellcheck disable=SC2034 # san-storage.bash reads it
STORAGE=iscsi
load "${BASH_SOURCE[0]%/*}/node.bash"
load "${BASH_SOURCE[0]%/*}/bare.bash"
load "${BASH_SOURCE[0]%/*}/san-storage.bash"

export LAB_SECONDS=600 PAUSE=0.5 SLOW_HOSTS=1
GATEWAY=$NETWORK.254
CLIENT=$(realpath "$TESTS")/support/service_client.py
MOST_STAMPS=8000 # of the 12288 that fit on a VM's disk

on() { # HOST COMMAND
	lab run "$1" sh -ec "$2" </dev/null 3>&- 4>&-
}

on_both() { # COMMAND
	on a "$1" && on b "$1"
}

relevo() {
	lab run a relevo "$@" --yes --timeout=60s </dev/null 3>&- 4>&-
}

uses() { # STORAGE
	[[ " ${STORAGE_OF[*]}" == *" $1"* ]]
}

other() { # HOST
	tr ab ba <<<"$1"
}

is_on() { # HOST
	[ -e "$STATE/pid/$1" ] && lab run "$1" true 2>/dev/null </dev/null
}

lab_options() {
	uses directory || echo --kind uml --memory-mib 1400
	! uses drbd || echo --disks 1 --disk-mib 200 --volumes
	if uses iscsi || uses nfs; then echo --nodes a,b,c,d --plain c,d; else echo --plain c; fi
}

# What a host does at each boot. Hosts of kind ns have no network file system, so stat and libvirt are told otherwise.
attach_storage() { # HOST
	! uses directory || on "$1" "cp /usr/bin/stat /run; mount --bind $(realpath "$STATE")/stat /usr/bin/stat"
	! uses iscsi || iscsi_attach "$1"
	! uses nfs || nfs_attach "$1"
}

export_to() { # HOST [OPTIONS]
	on d "exportfs -i -o ${2-rw,no_root_squash},sync,fsid=0,no_subtree_check $1:/srv/vms; exportfs -f"
}

serve_storage() {
	mkdir "$STATE/shared"
	install /dev/stdin "$STATE/stat" <<-'END'
		#!/bin/sh
		case "$*" in -f*%T*) echo nfs ;; *) exec /run/stat "$@" ;; esac
	END
	! uses iscsi || iscsi_serve
	uses nfs || return 0
	nfs_serve
	export_to a
	export_to b
	on d "exportfs -u $NETWORK.0/24:/srv/vms; mount -o remount,size=200M /srv/vms"
}

setup_file() {
	local host
	export STATE=${KEEP:-$BATS_FILE_TMPDIR/state}
	[ ! -e "$STATE/joined" ] || return 0
	"$TESTS/lab/guest" cloud
	# shellcheck disable=SC2046 # a list of options
	lab --name "partial-${NETWORK##*.}" --network "$NETWORK" --no-cluster --ssh --two-cables --gateway $(lab_options) up
	serve_storage
	for host in a b c; do
		make_bare $host
		[ $host = c ] || attach_storage $host
	done
	make_bmc a 21 3>&- 4>&-
	make_bmc b 22 3>&- 4>&-
	make_bmc c 23 3>&- 4>&-
	! uses iscsi || on a "vgcreate --quiet san $LUN"
	on a '(umask 077; echo pass-w0rd >/etc/bmc)'
	relevo join b --vote=c --bmc="a:$NETWORK.21,b:$NETWORK.22,c:$NETWORK.23" --bmc-password-file=/etc/bmc
	on a 'grep -q ring1_addr /etc/corosync/corosync.conf'
	touch "$STATE/joined"
}

teardown_file() {
	[ -n "${KEEP-}" ] || lab down
}

# VMs and the service

address_of() { # VM
	echo "$NETWORK.15${1#?}"
}

client_log() { # VM|www
	echo "$STATE/log/client/$1.uses"
}

start_client() { # NAME vm|address ADDRESS
	on client "setsid python3 -SB $CLIENT $2 $GATEWAY $3 >/var/log/$1.uses 2>>/var/log/clients & echo \$! >/run/$1.pid"
}

# The client has used it since the given time.
is_used() { # VM|www SINCE
	awk -v since="$2" '$2 == "used" && $1 > since { found = 1 } END { exit !found }' "$(client_log "$1")"
}

await_use() { # VM|www...
	local name
	for name; do
		until_true 45 is_used "$name" "$EPOCHREALTIME" || return
	done
}

storage_options() { # VM
	case ${STORAGE_OF[$1]} in
	directory) echo "--folder=$(realpath "$STATE")/shared" ;;
	drbd*) echo --volume-group=vg ;;
	iscsi) echo --volume-group=san ;;
	nfs) echo --folder=/srv/vms ;;
	esac
}

add_vm() { # VM OPTION...
	# shellcheck disable=SC2046 # a list of options
	relevo add "$1" --image="$(realpath "$TESTS/../build/guest/cloud.qcow2")" --size=48M --memory=128M --vcpus=1 \
		--system=linux2016 --address="$(address_of "$1")/24" $(storage_options "$1") "${@:2}"
}

remove_vm() { # VM
	[ ! -e "$(client_log "$1")" ] || on client "kill \$(cat /run/$1.pid); mv /var/log/$1.uses /var/log/$1.old"
	relevo remove "$1"
}

# A VM whose disk is nearly full of stamps is replaced.
need_vm() { # VM OPTION...
	if [ -e "$(client_log "$1")" ]; then
		(($(awk '$2 == "used" { last[$3] = $4 } END { for (boot in last) sum += last[boot]; print sum + 0 }' \
			"$(client_log "$1")") > MOST_STAMPS)) || return 0
		remove_vm "$1"
	fi
	[ "${STORAGE_OF[$1]}" != drbd-lan ] || relevo join b --replication=names
	add_vm "$@" --no-start
	[ "${STORAGE_OF[$1]}" != drbd-lan ] || relevo join b --replication=auto
	on_both "$(odd_memory_command "$1")"
	! uses directory || on c "crm_resource --resource $1 --set-parameter migrate_options --parameter-value=--unsafe"
	lab run a relevo start "$1" </dev/null
	start_client "$1" vm "$(address_of "$1")"
}

need_service() {
	[ ! -e "$(client_log www)" ] || return 0
	relevo serve www --address="$NETWORK.100/24" --to='g*:80'
	start_client www address "$NETWORK.100"
}

# These hosts have no relevo-notify.timer.
start_notify_timer() { # HOST
	on "$1" "setsid -f sh -c 'while :; do relevo notify --check --timeout=30s & sleep 10; wait; done' >>/var/log/checks 2>&1"
}

need_notifications() {
	local host
	[ ! -e "$STATE/notifies" ] || return 0
	for host in a b c; do
		printf '#!/bin/sh\n{ echo "$*"; cat; } >>/var/log/pages\n' | lab run $host install -D /dev/stdin /etc/relevo/pager
	done
	relevo notify --script=/etc/relevo/pager
	for host in a b c; do
		start_notify_timer $host
	done
	touch "$STATE/notifies"
}

host_of() { # VM|www
	on c "crm_resource --quiet --locate --resource ${1/www/www-ip1} 2>/dev/null" | grep -x '[ab]'
}

runs_on() { # VM|www HOST
	[ "$(host_of "$1")" = "$2" ]
}

await_idle() {
	on c 'crm_resource --wait --timeout=300s'
}

# Leaves no constraint behind.
place() { # HOST VM|www...
	local name
	for name in "${@:2}"; do
		! runs_on "$name" "$1" || continue
		relevo move "$name" "$1"
		await_idle
		runs_on "$name" "$1"
	done
}

set_io_timeout() { # VM DURATION
	on c "crm_resource --resource $1 --set-parameter io_timeout --parameter-value $2"
	await_idle
}

# The partition with the VM's stamps, as its host reads it.
read_stamps() { # VM
	local host disk=/dev/vg/$1 folder=/srv/vms flags=direct
	host=$(host_of "$1") || return
	case ${STORAGE_OF[$1]} in
	iscsi) disk=/dev/san/$1 ;;
	directory) folder=$(realpath "$STATE")/shared ;;&
	directory | nfs)
		disk=/var/log/disk.raw flags=fullblock
		on "$host" "qemu-img convert -U -T none -O raw $folder/$1.qcow2 $disk" || return
		;;
	esac
	on "$host" "dd if=$disk bs=1M skip=26 count=6 iflag=$flags status=none; rm -f /var/log/disk.raw"
}

# Since the VM was added. The log is copied first, because the VM continues to write.
no_write_is_lost() { # VM...
	local vm
	for vm; do
		cp "$(client_log "$vm")" "$BATS_TEST_TMPDIR/uses"
		read_stamps "$vm" >"$BATS_TEST_TMPDIR/stamps"
		python3 -SB "$CLIENT" writes "$BATS_TEST_TMPDIR/uses" <"$BATS_TEST_TMPDIR/stamps"
	done
}

# Power cycles

# Of a host only /var/log outlasts a power cut, so this keeps what its system disk would.
save_system() { # HOST
	on "$1" 'touch /run/same-boot; tar -C / --ignore-failed-read -cf /var/log/system.tar etc/corosync etc/drbd.d etc/hosts \
		etc/libvirt etc/lvm etc/pki etc/relevo var/lib/enabled-units var/lib/libvirt/images var/lib/pacemaker/cib \
		var/lib/relevo 2>/dev/null'
}

# Completes the boot of a host that was fenced.
bring_back() { # HOST
	until_true 60 is_on "$1"
	! on "$1" 'test -e /run/same-boot || test ! -e /var/log/system.tar' || return 0
	on "$1" 'tar -C / -xf /var/log/system.tar; cp /var/log/systemctl /run/; mount --bind /run/systemctl /usr/bin/systemctl'
	attach_storage "$1"
	! uses drbd || on "$1" 'vgchange --activate ay vg'
	on "$1" 'systemctl restart libvirtd; systemctl start multi-user.target; touch /run/same-boot' >/dev/null 2>&1
	[ ! -e "$STATE/notifies" ] || start_notify_timer "$1"
	until_true 90 on c "crm_mon -1 | grep -q 'Online: . a b c '"
}
