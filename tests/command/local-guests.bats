#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# local-guests: relevo add, change and remove for VMs without failover (offline-hosts.bash). Each host has its own
# volume group vg. The suite local-volumes has the real LVM, and local-cluster has status and drain.
# shellcheck disable=SC2016 # stand-ins have their own shell
load ../support/offline-hosts.bash

IMAGE=--image=system.qcow2
HERE=--hosts=kvm-01

enter() { # NAME OPTION...
	plan add "$1" $IMAGE "${@:2}"
	input ^cibadmin | cibadmin --modify --allow-create --xml-pipe
	input ^relevo_write_private | sed 1d >"/etc/relevo/$1.xml"
}

# The hosts on which the plan runs a command that matches.
hosts_of() { # PATTERN
	sed '/^relevo_[a-z_]*() ($/,/^)$/d' plan | awk -v pattern="$1" '/^# on / { hosts = $0 } $0 ~ pattern { print hosts }' |
		grep -o 'kvm-0.' | sort -u | xargs
}

switch_off() { # HOST-NUMBER
	sed -i "/<node_state id=.$1./s/\(id=.$1. uname=[^ ]*\) in_ccm=[^>]*expected=.member./\1 in_ccm='false' crmd='offline' join='down' expected='down'/" cib.xml
}

# The other hosts have their own /etc/relevo, in the directory "elsewhere".
separate_definitions() {
	mkdir -p elsewhere
	stand_in ssh "while [ \$1 != -- ]; do [ \$1 != -Oexit ] || exit 0; shift; done
		exec unshare -mu sh -c \"echo \$2 >/proc/sys/kernel/hostname; mount --bind $WORK/elsewhere /etc/relevo; \$3\""
}

volume() { # HOST-NUMBER NAME [TAGS]
	echo "/dev/vg/$2|vg|8388608|${3-}|||uuid-$1" >>"volumes-kvm-0$1"
}

# bats test_tags=night
@test "one host in --hosts gives a VM without failover, even while another host is off" {
	switch_off 2
	run -2 relevo add w1 $IMAGE $HERE --pin </dev/null
	has "$output" 'w1 will run on kvm-01 alone. It has no failover, and its disks have no second copy' 'kvm-01   volume vg/w1' \
		'pinned to cores of kvm-01'
	lacks "$output" 'N+1' replica migration
	plan add w1 $IMAGE $HERE --pin
	has "$(input ^cibadmin)" 'id="w1.allowed-local"' 'name="volume_group" value="vg"' 'name="cpus" value="spread"' \
		'node="kvm-01" score="INFINITY"'
	[ "$(hosts_of .)" = kvm-01 ]
	run -1 grep -E '^(drbdadm|relevo_enable_shared_volumes)' plan
}

@test "no VM loses its failover by accident" {
	refused "cannot pin 'w1': it has failover" add w1 $IMAGE --pin
	refused "needs two hosts, and not 1" add w1 $IMAGE --hosts=kvm-01,
	refused "run the command on kvm-02" add w1 $IMAGE --hosts=kvm-02
	refused "needs two hosts, and not 1: '$WORK/shared' is on a shared file system" add w1 $IMAGE $HERE --folder="$WORK/shared"
	stand_in vgs 'echo "vg|same|4398046511104|4194304"'
	refused "needs two hosts, and not 1: 'kvm-01' shares the volume group 'vg' with 'kvm-02'" add w1 $IMAGE $HERE
	stand_in vgs '[ "$(uname -n)" != kvm-01 ] || echo "vg|own|4398046511104|4194304"'
	refused "there is no volume group 'vg' on 'kvm-02'" add w1 $IMAGE --volume-group=vg
	switch_off 2
	refused "'kvm-02' is missing" add w1 $IMAGE
	CIB_file=cib.xml crm_attribute --node kvm-01 --utilization --name host_memory --update 4096
	refused "--hosts=kvm-01 creates it without failover" add w1 $IMAGE
	CIB_file=cib.xml crm_attribute --node kvm-02 --name role --update balancer
	plan add w1 $IMAGE
	has "$(input ^cibadmin)" 'id="w1.allowed-local"'
	write_cib "$(guest_entries db db-disk r0)" "" 1
	refused "--hosts=kvm-01 creates it without failover" add w1 $IMAGE
}

# bats test_tags=night
@test "a SAN does not become local while its other hosts are off, and a later VM of a pair is replicated" {
	enter w1 $HERE
	plan add db $IMAGE
	has "$(input ^cibadmin)" 'id="db.allowed-hosts"' 'name="mirrors"'
	stand_in vgs 'echo "vg|same|4398046511104|4194304"'
	enter db --volume-group=vg
	switch_off 2
	refused "'kvm-01' shares the volume group 'vg' with 'kvm-02'" add w2 $IMAGE $HERE
}

# bats test_tags=night
@test "a single host needs no option, and takes a local directory or one of its groups" {
	write_cib "" "" 1
	stand_in stat 'case $1 in -f) echo xfs ;; *) exec /usr/bin/stat "$@" ;; esac'
	enter w1 --folder="$WORK/shared" --uefi
	has "$(cat cib.xml)" w1.allowed-local "$WORK/shared/w1-firmware"
	stand_in vgs 'echo "vg|1|4398046511104|4194304"; echo "ssd|2|4398046511104|4194304"'
	refused 'select a volume group with --volume-group=NAME (there are vg, ssd)' add w2 $IMAGE
	refused "there is no volume group 'none' on 'kvm-01'" add w2 $IMAGE --volume-group=none
	enter w2 --volume-group=ssd
	plan add w3 $IMAGE
	has "$(input ^relevo_write_private)" /dev/ssd/w3
	stand_in vgs :
	refused "'kvm-01' has no volume group" add w3 $IMAGE
}

@test "remove deletes no volume of the same name on another host, also without a resource" {
	separate_definitions
	plan add w1 $IMAGE $HERE
	input ^cibadmin >entries.xml
	input ^relevo_write_private >/etc/relevo/w1.xml
	volume 1 w1 relevo.w1
	volume 2 w1
	plan remove w1
	[ "$(hosts_of ^lvremove)" = kvm-01 ]

	sed -i 1d /etc/relevo/w1.xml
	rm volumes-kvm-01
	volume 1 w1
	plan remove w1
	[ "$(hosts_of ^lvremove)" = kvm-01 ]

	cibadmin --modify --allow-create --xml-file entries.xml
	rm volumes-kvm-01
	volume 1 w1 relevo:vm=7d2f6c11-9a0b-4b7e-8c52-3a5d8c1a7d02
	refused 'its tag says that it belongs to the VM 7d2f6c11' remove w1
}

@test "change removes no local volume that has a snapshot" {
	enter w1 $HERE
	sed -i "s|</devices>|<disk type='block'><source dev='/dev/vg/data'/><target dev='vdb'/></disk>&|" /etc/relevo/w1.xml
	touch stopped
	volume 1 w1
	volume 1 data
	plan change w1 vdb=-
	[ "$(hosts_of ^lvremove)" = kvm-01 ]
	echo '/dev/vg/saved|vg|8388608||data||uuid-2' >>volumes-kvm-01
	refused "'/dev/vg/saved' on 'kvm-01' would be lost" change w1 vdb=-
}

@test "after interrupted adds on two hosts, remove spares the volume of a third" {
	write_cib "" "" 3
	separate_definitions
	plan add w1 $IMAGE $HERE
	input ^relevo_write_private >/etc/relevo/w1.xml
	volume 1 w1 relevo.w1
	volume 2 w1 relevo.w1
	volume 3 w1
	plan remove w1
	[ "$(hosts_of ^lvremove)" = 'kvm-01 kvm-02' ]
}

@test "an image in a directory that was shared later stays while a VM of another host uses it" {
	separate_definitions
	stand_in stat 'case $1 in -f) echo xfs ;; *) exec /usr/bin/stat "$@" ;; esac'
	enter w1 $HERE --folder="$WORK/shared"
	cp system.qcow2 shared/w1.qcow2
	cibadmin --modify --allow-create --xml-text "<configuration><resources>
		<primitive id='other' class='ocf' provider='relevo' type='domain'><instance_attributes id='o'>
		<nvpair id='o1' name='config' value='/etc/relevo/other.xml'/></instance_attributes></primitive></resources></configuration>"
	plan remove w1
	[ "$(hosts_of .)" = kvm-01 ]
	domain other "<disk type='file'><source file='$WORK/shared/w1.qcow2'/><target dev='vda'/></disk>" >elsewhere/other.xml
	refused "'other' uses its disk, too" remove w1
}

@test "so does an image or a shared volume of a VM that also has a local volume" {
	local image="<disk type='file' device='disk'><source file='$WORK/shared/data.qcow2'/><target dev='vdb'/></disk>"
	separate_definitions
	enter w1 $HERE
	volume 1 w1
	cp system.qcow2 shared/data.qcow2
	sed -i "s|</devices>|$image&|" /etc/relevo/w1.xml
	cibadmin --modify --allow-create --xml-text "<configuration><resources>
		<primitive id='other' class='ocf' provider='relevo' type='domain'><instance_attributes id='o'>
		<nvpair id='o1' name='config' value='/etc/relevo/other.xml'/></instance_attributes></primitive></resources></configuration>"
	domain other "$image" >elsewhere/other.xml
	refused "'other' uses its disk, too" remove w1
	sed -i "s|type='file' device='disk'><source file='$WORK/shared/data.qcow2'|type='block' device='disk'><source dev='/dev/san/data'|" \
		/etc/relevo/w1.xml elsewhere/other.xml
	echo '/dev/san/data|san|8388608||||uuid-s' | tee -a volumes-kvm-01 >>volumes-kvm-02
	stand_in vgs 'echo "vg|$(uname -n)|4398046511104|4194304"; echo "san|same|4398046511104|4194304"'
	refused "'other' uses its disk, too" remove w1
}

@test "a volume that turns out to be on a SAN stays while a VM of another host uses it" {
	separate_definitions
	enter w1 $HERE
	volume 1 w1
	domain other "<disk type='block'><source dev='/dev/vg/w1'/><target dev='vda'/></disk>" >elsewhere/other.xml
	cibadmin --modify --allow-create --xml-text "<configuration><resources>
		<primitive id='other' class='ocf' provider='relevo' type='domain'><instance_attributes id='o'>
		<nvpair id='o1' name='config' value='/etc/relevo/other.xml'/></instance_attributes></primitive></resources></configuration>"
	stand_in vgs 'echo "vg|same|4398046511104|4194304"'
	refused "'other' uses its disk, too" remove w1
}

# bats test_tags=night
@test "a repeated adoption leaves one owner on the volume" {
	mkdir -p /dev/vg
	truncate -s 8M /dev/vg/system
	define old "<disk type='file'><driver name='qemu' type='raw'/><source file='/dev/vg/system'/><target dev='vda'/></disk>"
	volume 1 system relevo.old:taken,relevo:vm=7d2f6c11-9a0b-4b7e-8c52-3a5d8c1a7d02
	plan add old --adopt $HERE
	rm -r /dev/vg
	grep -q '^lvchange .*--deltag relevo:vm=7d2f6c11' plan || fail "$(grep lvchange plan)"
}

# bats test_tags=night
@test "a VM or resource on another host may have the same path, and a host that is off blocks no change" {
	separate_definitions
	enter w1 $HERE
	volume 1 w1
	domain other "<disk type='block'><source dev='/dev/vg/w1'/><target dev='vda'/></disk>" >elsewhere/other.xml
	cibadmin --modify --allow-create --xml-text "<configuration><resources>
		<primitive id='other' class='ocf' provider='relevo' type='domain'><instance_attributes id='o'>
		<nvpair id='o1' name='config' value='/etc/relevo/other.xml'/><nvpair id='o2' name='firmware_store' value='/dev/vg/w1'/>
		</instance_attributes></primitive></resources>
		<constraints><rsc_location id='ban' rsc='other' node='kvm-01' score='-INFINITY'/></constraints></configuration>"
	plan remove w1
	[ "$(hosts_of ^lvremove)" = kvm-01 ]
	switch_off 2
	plan change w1 memory=512M disk=+8M
	[ "$(hosts_of .)" = kvm-01 ]
	cibadmin --delete --xml-text "<rsc_location id='ban'/>"
	refused "'other' uses its disk, too" remove w1
}

# bats test_tags=night
@test "--like copies a VM from its own host with its pinning, and the plan says when cores are shared" {
	enter w1 $HERE --pin --vcpus=200
	separate_definitions
	cp /etc/relevo/w1.xml elsewhere/
	plan add w2 $IMAGE --like=w1
	has "$(input ^cibadmin)" 'id="w2.allowed-local"' 'value="spread"'
	has "$(cat said)" 'the 400 pinned vCPUs on kvm-01 share its'
	lacks "$(cat said)" 'is not copied'
	rm /etc/relevo/w1.xml
	sed -i 's/\(id="w1.allows.kvm-01".*value=\)"kvm-01"/\1"kvm-02"/' cib.xml
	plan add w2 $IMAGE --like=w1 $HERE
	has "$(input ^relevo_write_private)" '>200</vcpu>'
	has "$(cat said)" 'the 200 pinned vCPUs'
	plan add w2 $IMAGE --like=w1 --hosts=kvm-01,kvm-02
	lacks "$(input ^cibadmin)" allowed-local spread
}

# bats test_tags=night
@test "new resources get their own failure-timeout only if the cluster's is too short" {
	for value in 0 600s 180s; do
		CIB_file=cib.xml crm_attribute --type rsc_defaults --name failure-timeout --update $value
		plan add w1 $IMAGE
		[ $value = 180s ] || lacks "$(input ^cibadmin)" failure-timeout
	done
	has "$(input ^cibadmin)" 'id="w1-failure-timeout" name="failure-timeout" value="600s"' \
		'id="w1-mirror-failure-timeout" name="failure-timeout" value="360s"'
	apply_plan w1
	sed -i 's/timeout="300s"/timeout="900s"/' cib.xml
	plan add w2 $IMAGE
	has "$(input ^cibadmin)" 'name="failure-timeout" value="1800s"'
}

# bats test_tags=night
@test "change switches pinning on and off, but not on for a VM with failover" {
	enter w1 $HERE
	volume 1 w1
	plan change w1 pin=on
	grep -q '^crm_resource .* cpus --parameter-value spread' plan
	plan change w1 pin=off
	grep -q '^crm_resource .* cpus --parameter-value off' plan
	refused 'pin=on or pin=off' change w1 pin=2,3
	enter db --folder="$WORK/shared"
	refused "cannot pin 'db': it has failover" change db pin=on
}
