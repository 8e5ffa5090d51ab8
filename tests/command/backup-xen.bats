#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: xen
# night: emulated hosts
# minutes: 60
# backup-xen: relevo backup and relevo restore on a Xen host with LVM and DRBD. Where a test needs a cluster,
# Pacemaker's tools work on a file.
load ../support/node.bash
load ../support/xen.bash

# shellcheck disable=SC2034 # for xen_guest
XEN_HOSTS=(x1)
IN_HOST+=(relevo agent exits number is_beyond is_paused nothing_left resource)

lab() {
	timeout 1800 "$TESTS/lab/lab" --state "$STATE" "$@"
}

disk() { # TARGET PATH
	local type=file attribute=file
	[[ $2 != /dev/* ]] || type=block attribute=dev
	echo "<disk type='$type'><driver name='phy' type='raw'/><source $attribute='$2'/><target dev='$1' bus='xen'/></disk>"
}

# The guest writes a growing number to each of its disks in turn. web has one on DRBD with internal metadata.
setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	"$TESTS/lab/dom0" full
	lab --name bx --network 10.93.0 --kind xen --nodes x1 --disks 1 --disk-mib 128 --volumes up
	elements="$(disk xvda /dev/drbd3)$(disk xvdb /dev/vg/data)" xen_guest web pv
	elements=$(disk xvda /srv/small.raw) xen_guest small pv
	elements=$(disk xvda /dev/vg/own) xen_guest own pv
	steps x1 <<-'SH'
		# Under emulation, Xen's own script can exceed libxl's limit of 40 s for two disks.
		cat >/etc/xen/scripts/block <<-'END'
			#!/bin/sh -e
			path=$(xenstore-read "$XENBUS_PATH/params")
			if [ "$1" = add ]; then
				[ -b "$path" ] || path=$(losetup --find --show "$path")
				xenstore-write "$XENBUS_PATH/physical-device" "$(stat -L -c %t:%T "$path")" "$XENBUS_PATH/hotplug-status" connected
			elif [ -f "$path" ]; then
				losetup --detach "$(losetup --noheadings --output NAME --associated "$path")"
			fi
		END
		mkdir -p /srv/backups /tmp/root /etc/drbd.d
		cd /tmp/root
		cat >init <<-'END'
			#!/bin/busybox sh
			b=/bin/busybox
			$b mount -t devtmpfs dev /dev
			for module in $($b cat /modules/order); do $b insmod /modules/$module; done
			while :; do
				n=$((n + 1))
				for disk in /dev/xvd?; do printf %08d $n | $b dd of=$disk conv=fsync,notrunc 2>/dev/null; done
				$b sleep 0.5
			done
		END
		chmod +x init
		echo init | busybox cpio -o -H newc >>/srv/guest/initrd
		for volume in replica data; do lvcreate -qq --yes --name $volume --size 8M vg; done
		lvcreate -qq --yes --name own --size 8M --addtag "relevo:vm=$(uuid_of own)" vg
		head -c 4M /dev/urandom >/srv/small.raw
		echo 'resource r0 { device minor 3; disk /dev/vg/replica; meta-disk internal;
			on x1 { address 127.0.0.1:7790; } on peer { address 127.0.0.1:7791; } }' >/etc/drbd.d/r0.res
		modprobe drbd
		drbdadm create-md --force r0 </dev/null
		drbdadm up r0
		drbdadm primary --force r0
		agent 0 web start
		until_true 120 is_beyond /dev/vg/data 1
	SH
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

# In a host, which is slow.
relevo() {
	command relevo "$@" --timeout=300s
}

agent() { # CODE NAME ACTION [VAR=VALUE...]
	try "$@" META_timeout=600000 OCF_RESKEY_force_stop=1
}

# In a host: a command ends with this code. What it has printed is in /tmp/said.
exits() { # CODE COMMAND...
	local code=0
	"${@:2}" >/tmp/said 2>&1 || code=$?
	[ $code = "$1" ] || fail "${*:2}: $code, not $1: $(</tmp/said)"
}

# In a host: the number that the guest has written to a disk or an image.
number() { # PATH
	if [[ $1 == *.qcow2 ]]; then
		qemu-img dd -O raw bs=512 count=1 if="$1" of=/tmp/sector
	else
		dd if="$1" of=/tmp/sector bs=4096 count=1 iflag=direct status=none
	fi
	echo $((10#0$(head -c 8 /tmp/sector | tr -cd 0-9)))
}

is_beyond() { # PATH NUMBER
	(($(number "$1") > $2))
}

is_paused() { # NAME
	[[ $(xl list "$1") == *' --p--- '* ]]
}

nothing_left() {
	[[ $(lvs) != *backup-* && $(ls /srv/backups) != *unfinished* ]]
}

# In a host: Pacemaker's tools see a cluster of two nodes with this stopped VM.
resource() { # NAME CONSTRAINTS PARAMETER=VALUE...
	local pair pairs='' tool
	for pair in "${@:3}"; do
		pairs+="<nvpair id='$1-${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"
	done
	echo "<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.7' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1'>
		<configuration><crm_config/><nodes><node id='1' uname='x1'/><node id='2' uname='x2'/></nodes><resources>
		<primitive id='$1' class='ocf' provider='relevo' type='domain'><instance_attributes id='p'>$pairs</instance_attributes>
		<meta_attributes id='m'><nvpair id='r' name='target-role' value='Stopped'/></meta_attributes></primitive>
		</resources><constraints>$2</constraints></configuration><status/></cib>" >/tmp/cib.xml
	mkdir -p /tmp/cluster
	for tool in cibadmin crm_mon crm_resource crm_attribute; do
		printf '#!/bin/sh\nCIB_file=/tmp/cib.xml exec /usr/sbin/%s "$@"\n' $tool >/tmp/cluster/$tool
		chmod +x /tmp/cluster/$tool
	done
	# shellcheck disable=SC2016 # the stand-in expands it
	printf '#!/bin/sh\ncase $1 in --quorum) echo 1 ;; *) uname -n ;; esac\n' >/tmp/cluster/crm_node
	chmod +x /tmp/cluster/crm_node
	PATH=/tmp/cluster:$PATH
}

@test "all disks of a running guest are copied at one instant, without DRBD's metadata, and old snapshots go" {
	steps x1 <<-'SH'
		lvcreate -qq --snapshot --size 4M --name "backup-$(uuid_of web)-1" --addtag "relevo:backup=$(uuid_of web)" vg/data
		exits 0 relevo backup web /srv/backups --keep=1
		said 'an interrupted backup has left'
		said 'was paused'
		backup=$(echo /srv/backups/web-*)
		first=$(number "$backup/xvda.qcow2") second=$(number "$backup/xvdb.qcow2")
		((second > 0 && (first == second || first == second + 1))) || fail "$first and $second"
		[[ $(qemu-img info "$backup/xvda.qcow2") == *"($(blockdev --getsize64 /dev/drbd3) bytes)"* ]]
		until_true 20 is_beyond /dev/vg/data $((second + 1))
		nothing_left
	SH
}

@test "the monitor ignores the pause, and the guest is resumed after SIGKILL of the command's process group" {
	steps x1 <<-'SH'
		mkdir /tmp/slow
		mkfifo /tmp/barrier
		printf '#!/bin/sh\ncase "$*" in *vg/data) cat /tmp/barrier ;; esac\nexec /usr/sbin/lvcreate "$@"\n' >/tmp/slow/lvcreate
		chmod +x /tmp/slow/lvcreate
		PATH=/tmp/slow:$PATH setsid relevo backup web /srv/backups --timeout=300s >/dev/null 2>&1 </dev/null &
		until_true 60 is_paused web
		agent 0 web monitor META_interval=10000
		is_paused web
		kill -KILL -- -$!
		: >/tmp/barrier
		until_true 60 nothing_left
		until_true 20 is_beyond /dev/vg/data "$(number /dev/vg/data)"
		rm /run/relevo/xen-*.paused
		xl pause web
		agent 190 web monitor META_interval=10000
		xl unpause web
	SH
}

@test "a snapshot that overflows gives no backup, and removes no older one" {
	steps x1 <<-'SH'
		before=$(ls /srv/backups)
		mkdir /tmp/busy
		printf '#!/bin/sh\n/usr/bin/qemu-img "$@" || exit\ndd if=/dev/urandom of=/dev/vg/data bs=1M seek=1 count=6 oflag=direct 2>/dev/null\n' >/tmp/busy/writer
		printf '#!/bin/sh\ncase "$*" in *xvdb*) exec /tmp/busy/writer "$@" ;; esac\nexec /usr/bin/qemu-img "$@"\n' >/tmp/busy/qemu-img
		chmod +x /tmp/busy/*
		PATH=/tmp/busy:$PATH exits 1 relevo backup web /srv/backups --keep=1 --snapshot-size=4M
		said overflowed
		[ "$(ls /srv/backups)" = "$before" ]
		nothing_left
	SH
}

@test "a restore makes a copy without network cards, and replaces only a guest that is stopped" {
	steps x1 <<-'SH'
		backup=$(echo /srv/backups/web-*)
		cp -a "$backup" /tmp/wired
		cd /tmp/wired
		sed -i "s|</devices>|<interface type='bridge'><source bridge='br0'/></interface>&|" guest.xml
		sha256sum -- *.* >SHA256SUMS
		exits 0 relevo restore /tmp/wired --name=copy --disks=/srv --stopped
		qemu-img compare -F raw xvdb.qcow2 /srv/copy-xvdb.raw
		virsh -c xen:///system start --paused copy
		[[ $(virsh -c xen:///system dumpxml copy) != *'<interface'* ]]
		virsh -c xen:///system destroy copy
		virsh -c xen:///system undefine copy
		exits 2 relevo restore "$backup" --replace
		said "guest 'web' runs"
		agent 0 web stop
		resource web '' config="$GUESTS/web.xml" hypervisor=xen:///system
		exits 0 relevo restore "$backup" --replace
		qemu-img compare -F raw "$backup/xvda.qcow2" /dev/drbd3
		qemu-img compare -F raw "$backup/xvdb.qcow2" /dev/vg/data
	SH
}

@test "a guest that xl has started, and a disk that blkback has open, are found" {
	steps x1 <<-'SH'
		backup=$(echo /srv/backups/web-*)
		xl_file web "disk = ['phy:/srv/small.raw,xvda,w', 'phy:/dev/vg/data,xvdb,w']"
		xl create -q -p "$GUESTS/web.cfg"
		exits 2 relevo backup web /srv/backups
		said 'started with xl'
		exits 2 relevo restore "$backup" --replace
		said 'runs as Xen domain'
		for place in /dev/vg/data /srv/small.raw; do
			exits 2 relevo restore "$backup" --name=copy --replace xvda=/srv/new.raw xvdb=$place
			said "'$place': Xen domain $(id_of web) uses it"
		done
		xl destroy web
	SH
}

@test "a guest on a file is backed up only while it is stopped and the file does not change" {
	steps x1 <<-'SH'
		resource small '' config="$GUESTS/small.xml" hypervisor=xen:///system
		agent 0 small start
		exits 2 relevo backup small /srv/backups
		said 'is a file'
		agent 0 small stop
		exits 0 relevo backup small /srv/backups
		qemu-img compare -F raw /srv/backups/small-*/xvda.qcow2 /srv/small.raw
		mkdir /tmp/writing
		printf '#!/bin/sh\necho 1<>/srv/small.raw\nexec /usr/bin/qemu-img "$@"\n' >/tmp/writing/qemu-img
		chmod +x /tmp/writing/qemu-img
		PATH=/tmp/writing:$PATH exits 1 relevo backup small /srv/backups
		said 'has changed'
		exits 0 relevo restore /srv/backups/small-* --replace
		qemu-img compare -F raw /srv/backups/small-*/xvda.qcow2 /srv/small.raw
	SH
}

@test "a volume gets a snapshot only if its VM has no failover, and is otherwise read while the VM is stopped" {
	steps x1 <<-'SH'
		list="<rsc_location id='own.allowed-local' rsc='own'><rule id='own.rule' score='-INFINITY'>
			<expression id='own.allows.x1' attribute='#uname' operation='ne' value='x1'/></rule></rsc_location>"
		parameters=(config="$GUESTS/own.xml" hypervisor=xen:///system volume_group=vg)
		printf 00000007 | dd of=/dev/vg/own conv=fsync status=none
		agent 0 own start OCF_RESKEY_volume_group=vg
		resource own '' "${parameters[@]}"
		exits 2 relevo backup own /srv/backups
		said 'a snapshot is unsafe'
		resource own "$list" "${parameters[@]}"
		exits 0 relevo backup own /srv/backups
		is_beyond /srv/backups/own-*/xvda.qcow2 0
		agent 0 own stop OCF_RESKEY_volume_group=vg
		exits 0 relevo restore /srv/backups/own-* --replace
		restored=$(number /srv/backups/own-*/xvda.qcow2)
		resource own '' "${parameters[@]}"
		exits 0 relevo backup own /srv/backups --keep=1
		said 'cannot start it'
		said removed
		[ "$(number /srv/backups/own-*/xvda.qcow2)" = "$restored" ]
		[[ ! -e /dev/vg/own && $(</tmp/cib.xml) != *rsc_location* ]]
	SH
}

@test "a resource with an xl configuration is backed up and restored" {
	steps x1 <<-'SH'
		xl_file old "disk = ['phy:/dev/drbd3,xvda,w']"
		resource legacy '' xmfile="$GUESTS/old.cfg"
		exits 0 relevo backup old /srv/backups
		dd if=/dev/urandom of=/dev/drbd3 bs=1M count=1 oflag=direct status=none
		exits 0 relevo restore /srv/backups/old-* --replace
		qemu-img compare -F raw /srv/backups/old-*/xvda.qcow2 /dev/drbd3
	SH
}
