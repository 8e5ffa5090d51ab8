#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# drain-definition: relevo drain, move and drill send no VM to a host that lacks its definition, its shared
# storage or another need, and relevo doctor finds the same, and disks that two VMs share. The CIB is a file, on which
# crm_simulate plays the cluster, and each host has its own /etc/relevo.
# shellcheck disable=SC2016 # stand-ins have their own shell
load ../support/node.bash

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

settle() {
	/usr/sbin/crm_simulate -x cib.xml -S -O next.xml >/dev/null
	mv next.xml cib.xml
}

setup_file() {
	is_throw_away
	hostname a
}

setup() {
	local tool
	cd "$BATS_TEST_TMPDIR" || return
	mkdir -p bin b /etc/relevo
	export WORK=$PWD PATH=$PWD/bin:$PATH
	stand_in cibadmin "$(cibadmin_on_file)"
	for tool in crm_attribute crm_mon crm_simulate crm_resource; do
		stand_in $tool "CIB_file=\${CIB_file:-$PWD/cib.xml} exec /usr/sbin/$tool \"\$@\""
	done
	stand_in crm_node "case \$1 in --quorum | -q) echo 1 ;; *) uname -n ;; esac"
	stand_in ssh "while [ \$1 != -- ]; do shift; done; exec unshare -mu sh -c \"hostname \$2; mount --bind $PWD/b /etc/relevo; \$3\""
	cat >cib.xml <<-END
		<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.7' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1' dc-uuid='1'>
		<configuration><crm_config><cluster_property_set id='o'><nvpair id='o1' name='have-watchdog' value='true'/>
		<nvpair id='o2' name='stonith-watchdog-timeout' value='20s'/></cluster_property_set></crm_config>
		<nodes><node id='1' uname='a'/><node id='2' uname='b'/></nodes><resources>
		<primitive id='web' class='ocf' provider='relevo' type='domain'>
		<instance_attributes id='i'><nvpair id='i1' name='config' value='/etc/relevo/web.xml'/></instance_attributes>
		<meta_attributes id='m'><nvpair id='m1' name='allow-migrate' value='true'/></meta_attributes></primitive>
		</resources><constraints><rsc_location id='home' rsc='web' node='a' score='50'/></constraints></configuration><status>
		$(printf "<node_state id='%s' uname='%s' in_ccm='true' crmd='online' join='member' expected='member'/>" 1 a 2 b)
		</status></cib>
	END
	settle
}

set_parameter() { # NAME VALUE [OPTION]
	crm_resource --resource web --set-parameter "$1" --parameter-value "$2" "${@:3}" >/dev/null
	settle
}

# Gives both hosts a definition with these devices.
use_devices() { # XML
	echo "<domain type='qemu'><name>web</name><devices>$1</devices></domain>" | tee b/web.xml >/etc/relevo/web.xml
}

use_disk() { # ATTRIBUTE PATH
	use_devices "<disk><source $1='$2'/></disk>"
}

add_stopped_vm() { # ID PARAMETER FILE
	cibadmin --create --scope resources --xml-text "<primitive id='$1' class='ocf' provider='relevo' type='domain'>
		<instance_attributes id='$1.i'><nvpair id='$1.i1' name='$2' value='$3'/></instance_attributes>
		<meta_attributes id='$1.m'><nvpair id='$1.m1' name='target-role' value='Stopped'/></meta_attributes></primitive>"
}

# A host has what the file group.HOST says: a row of vgs for each disk, or nothing.
use_group() {
	stand_in vgs 'rows=$WORK/group.$(uname -n); [ -s $rows ] || exit 5
		case $* in *dev_size*) cat $rows ;; *) echo "  uuid" ;; esac'
	echo '  /dev/sda||1048576|8388608|9437184' | tee group.a >group.b
	install -D /dev/null /etc/libvirt/hooks/qemu.d/relevo
	use_disk dev /dev/san/web
	set_parameter volume_group san
}

refused() { # PATTERN SUBCOMMAND ARGUMENT...
	run -2 relevo "${@:2}" --yes --timeout=60s --limit=10s
	# shellcheck disable=SC2053 # a pattern
	[[ ${lines[-1]} == *"nothing was moved"*$1* ]] || fail "$output"
}

# The drain gets as far as its question.
is_offered() {
	run -2 relevo drain a --timeout=60s </dev/null
	[[ $output == *"cannot prompt"* ]] || fail "$output"
}

finding() { # CHECK [OPTION...]
	relevo doctor --timeout=60s --json "${@:2}" | python3 -c 'import json, sys
for one in json.load(sys.stdin)["findings"]:
    if one["check"] == sys.argv[1]: print(one["what"], "-", one["mend"])' "$1"
}

# bats test_tags=night
@test "no VM moves to a host that lacks its volume group, a part of it, or the hook" {
	use_group
	set_parameter resource-stickiness 200 --meta
	is_offered
	echo '  [unknown]|missing|1048576|8388608|0' >>group.b
	refused "'web'*'b'*'san' lacks a disk" drain a
	echo '  /dev/sdb|missing|1048576|8388608|9437184' >group.b
	refused "vgextend --restoremissing san /dev/sdb" drain a
	echo '  /dev/sda||1048576|8388608|8912896' >group.b
	refused "/dev/sda is smaller*rescan" move web b
	cp group.a group.b
	rm /etc/libvirt/hooks/qemu.d/relevo
	refused "hook*relevo join b" drain a

	set_parameter allow-migrate false --meta
	run -1 relevo drain a --yes --timeout=60s --limit=1s
	settle
	: >group.a
	refused "'a'*no volume group 'san'" drain a --end
	[[ $(finding shared-storage) == *"'a'"*web*"no volume group 'san' - connect"* ]]
}

@test "a drain needs the VM's files on the target, but no ssh, and does not check a VM on DRBD" {
	use_disk file "$PWD/web.qcow2"
	refused "'b'*no '$PWD/web.qcow2'" drain a
	stand_in ssh 'exit 255'
	is_offered
	[[ $output == *"storage of 'b' was not checked"* ]] || fail "$output"
	set_parameter allow-migrate false --meta
	set_parameter mirrors r0
	is_offered
	[[ $output != *"storage of"* && $output == *"definitions on 'b' were not checked"* ]] || fail "$output"
}

@test "doctor, drain and move find a missing bridge, unless a resource creates it" {
	use_devices "<interface type='bridge'><source bridge='br7'/></interface>"
	set_parameter mirrors r0
	set_parameter resource-stickiness 200 --meta
	[[ $(finding guest-needs) == *"'a'"*web*"no interface 'br7' - create it" ]]
	refused "'web'*'b'*no interface 'br7'" drain a
	refused "'web'*'b'*no interface 'br7'" move web b
	cibadmin --create --scope resources --xml-text "<primitive id='br7' class='ocf' provider='pacemaker' type='Dummy'/>"
	cibadmin --create --scope constraints --xml-text "<rsc_colocation id='with' rsc='web' with-rsc='br7' score='INFINITY'/>"
	set_parameter allow-migrate false --meta
	is_offered
}

# bats test_tags=night
@test "a drain needs the target's networks and read-only files, and says so if libvirt does not answer" {
	use_devices "<disk device='cdrom'><source file='$PWD/tools.iso'/></disk><interface type='network'><source network='lan'/></interface>"
	stand_in virsh 'case $* in *" uri") ;; *) exit 1 ;; esac'
	refused "'b'*no '$PWD/tools.iso'" drain a
	touch tools.iso
	refused "'b'*no network 'lan'" drain a
	stand_in virsh 'exit 1'
	is_offered
	[[ $output == *"networks and files on 'b' were not checked: libvirt does not answer"* ]] || fail "$output"
}

@test "doctor compares the disks of VMs under all their names, also in xl files" {
	local name found
	local -A disks=([lv1]=/dev/san/data [lv2]=/dev/mapper/san-data [lv3]=$PWD/inactive [img1]=$PWD/one.img [img2]=$PWD/link.img
		[drbd1]=/dev/drbd7 [drbd2]=/dev/drbd/by-res/r7/0 [drbd3]=/dev/drbd/by-disk/vg/r7)
	touch one.img
	ln -s one.img link.img
	ln -s /dev/san/data inactive
	for name in "${!disks[@]}"; do
		echo "<domain type='qemu'><name>$name</name><devices><disk><source file='${disks[$name]}'/></disk></devices></domain>" >"$name.xml"
		add_stopped_vm "$name" config "$PWD/$name.xml"
	done
	# relevo does not fully understand a file whose disk has a script.
	disks=([xl1]="'file:$PWD/xl.img,xvda,w'" [xl2]="'file:$PWD/xl.img,xvda,w'" [own1]="'phy:/dev/vg/own1,xvda2,w'"
		[own2]="'script=block-iscsi,vdev=xvda,target=iqn=two'" [own3]="'script=block-iscsi,vdev=xvda,target=iqn=three'")
	for name in "${!disks[@]}"; do
		printf '%s\n' "name = '$name'" "bootloader = 'pygrub'" "root = '/dev/xvda2 ro'" "disk = [ ${disks[$name]} ]" >"$name.cfg"
		add_stopped_vm "$name" xmfile "$PWD/$name.cfg"
	done
	cibadmin --create --scope resources --xml-text "<primitive id='r7' class='ocf' provider='relevo' type='mirror'>
		<instance_attributes id='r7.i'><nvpair id='r7.i1' name='drbd_resource' value='r7'/></instance_attributes></primitive>"
	stand_in drbdadm "echo '<config><resource name=\"r7\"><host name=\"a\"><volume vnr=\"0\">
		<device minor=\"7\">/dev/drbd7</device><disk>/dev/vg/r7</disk></volume></host></resource></config>'"
	found=$(finding guest-twin --skip=agent | while read -r _ one _ other _; do printf '%s\n' "$one" "$other" | sort | xargs; done | sort | paste -sd,)
	[ "$found" = "drbd1 drbd2,drbd1 drbd3,drbd2 drbd3,img1 img2,lv1 lv2,lv1 lv3,lv2 lv3,xl1 xl2" ] || fail "$found"
}

# bats test_tags=night
@test "doctor reports file systems without failover or live migration" {
	local row
	touch web.qcow2
	use_disk file "$PWD/web.qcow2"
	stand_in findmnt 'echo "/srv autofs rw"; echo "/srv $(cat $WORK/mount)"'
	for row in 'nfs rw,vers=3,local_lock=none:cannot fail over' 'nfs rw,vers=3,nolock:local locks' \
		'nfs4 rw,vers=4.2,soft:soft NFS mount' 'nfs4 rw,softerr,vers=4.2:soft NFS mount' 'fuse.ceph-fuse rw:--unsafe'; do
		echo "${row%:*}" >mount
		[[ $(finding shared-mount) == *"'/srv'"*"${row#*:}"* ]] || fail "$row"
	done
	set_parameter migrate_options --unsafe
	[ -z "$(finding shared-mount)" ]
	echo 'nfs4 rw,vers=4.2,hard,softreval,local_lock=none' >mount
	[ -z "$(finding shared-mount)" ]
}

@test "neither a drain nor its end migrates a VM to a host without the definition" {
	echo '<domain/>' >/etc/relevo/web.xml
	run -2 relevo drain a --yes --timeout=60s --limit=1s
	[[ $output == *"'b'"*/etc/relevo/web.xml* ]] || fail "$output"

	mv /etc/relevo/web.xml b
	run -1 relevo drain a --yes --timeout=60s --limit=1s # the cluster moves nothing by itself
	settle
	run -2 relevo drain a --end --yes --timeout=60s --limit=1s
	[[ $output == *"'a'"*/etc/relevo/web.xml* ]] || fail "$output"
}

@test "no drill, drain or move restarts a VM on a host without the definition" {
	local drill=(--folder="$PWD/drills" --really)
	stand_in stonith_admin ''
	set_parameter allow-migrate false --meta
	set_parameter mirrors r0
	echo '<domain/>' >/etc/relevo/web.xml
	refused "'web'*'b'*/etc/relevo/web.xml*copy it from 'a'" drill site a "${drill[@]}"
	refused "'web'*'b'*/etc/relevo/web.xml" drain a
	set_parameter resource-stickiness 150 --meta
	refused "'web'*'b'*/etc/relevo/web.xml" move web b
	mv /etc/relevo/web.xml b
	refused "'web'*'a'*/etc/relevo/web.xml*another host" drill move web "${drill[@]}"
	rm b/web.xml
	refused "'web'*'b'*/etc/relevo/web.xml*restore it" drill move web "${drill[@]}"
}

@test "an xl file is checked too, and a definition is taken as provided only if it is on another file system" {
	set_parameter allow-migrate false --meta
	crm_resource --resource web --delete-parameter config
	set_parameter xmfile /etc/relevo/web.cfg
	cibadmin --create --scope resources --xml-text "<primitive id='files' class='ocf' provider='pacemaker' type='Dummy'/>"
	cibadmin --create --scope constraints \
		--xml-text "<rsc_colocation id='with' rsc='web' with-rsc='files' score='INFINITY'/>"
	settle
	echo 'name = "web"' | tee /run/web.cfg >/etc/relevo/web.cfg
	refused "'web'*'b'*/etc/relevo/web.cfg" drain a
	cibadmin --create --scope resources --xml-text "<primitive id='pool' class='ocf' provider='heartbeat' type='ZFS'/>"
	settle
	refused "'web'*'b'*/etc/relevo/web.cfg" drain a
	rm /etc/relevo/web.cfg
	refused "'web'*'b'*/etc/relevo/web.cfg" drain a
	ln -sf /run/web.cfg /etc/relevo/web.cfg
	is_offered
	# The other host has mounted that file system already, and still lacks the file.
	ln -s /run/other.cfg b/web.cfg
	refused "'web'*'b'*/etc/relevo/web.cfg" drain a
}

@test "a drain does not stop a VM without failover whose own host lacks the definition" {
	cibadmin --create --scope constraints --xml-text "<rsc_location id='web.allowed-local' rsc='web' resource-discovery='never'>
		<rule id='others' score='-INFINITY'><expression id='web.allows.a' attribute='#uname' operation='ne' value='a'/></rule></rsc_location>"
	rm -f /etc/relevo/web.xml
	refused "'web'*'a'*/etc/relevo/web.xml" drain a
	echo '<domain/>' >/etc/relevo/web.xml
	is_offered
}

@test "the end of an interrupted drill moves no VM back to a host that has lost the definition" {
	local drill
	stand_in stonith_admin ''
	echo '<domain/>' | tee b/web.xml >/etc/relevo/web.xml
	relevo drill move web --folder="$PWD/drills" --yes --timeout=60s 3>&- &
	drill=$!
	until_true 30 grep -q relevo-drill-home cib.xml
	kill -KILL $drill
	wait $drill || true
	crm_attribute --node a --name standby --update on
	settle
	rm /etc/relevo/web.xml
	run -1 relevo drill --end --yes --timeout=60s --limit=10s
	[[ $output == *"'web'"*"'a', which lacks its definition"* ]] || fail "$output"
	crm_attribute --node a --name standby --delete
	settle
	[ "$(crm_resource --quiet --locate --resource web)" = b ]
}

@test "a drill cancels its failback if the former host loses the definition, and bans the VM from that host" {
	local drill code=0
	stand_in stonith_admin ''
	echo '<domain/>' | tee b/web.xml >/etc/relevo/web.xml
	cibadmin --create --scope constraints --xml-text "<rsc_location id='cli-ban-web-on-a' rsc='web'><rule id='r' score='-INFINITY'>
		<date_expression id='d' operation='lt' end='2001-01-01'/></rule></rsc_location>"
	relevo drill move web --folder="$PWD/drills" --yes --timeout=60s >said 2>&1 3>&- &
	drill=$!
	until_true 30 grep -q relevo-drill-home cib.xml
	rm /etc/relevo/web.xml
	settle
	wait $drill || code=$?
	[[ $code = 1 && $(<said) == *"'a', which lacks its definition"*banned*cancelled* ]] || fail "$code: $(<said)"
	run -1 grep 'rsc_location.*relevo-drill' cib.xml
	settle # the VM prefers a, and has no stickiness
	[ "$(crm_resource --quiet --locate --resource web)" = b ]
	eval "$(sed -n 's/.*after the repair: \(.*\))$/\1/p' said)"
	settle
	[ "$(crm_resource --quiet --locate --resource web)" = a ]
}

@test "a drill also bans a VM that is still stopping on such a host at Ctrl-C" {
	local drill
	stand_in stonith_admin ''
	set_parameter allow-migrate false --meta
	echo '<domain/>' | tee b/web.xml >/etc/relevo/web.xml
	env --default-signal=INT relevo drill move web --folder="$PWD/drills" --yes --timeout=60s --limit=10s >said 2>&1 3>&- &
	drill=$!
	until_true 30 grep -q relevo-drill-home cib.xml
	rm /etc/relevo/web.xml
	kill -INT $drill
	until_true 30 eval 'grep -q cli-ban-web-on-a cib.xml && ! grep -q relevo-drill cib.xml'
	settle
	wait $drill || [ $? = 1 ]
	[ "$(crm_resource --quiet --locate --resource web)" = b ]
}
