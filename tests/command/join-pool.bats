#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# join-pool: what relevo join and leave do for VMs. libvirt, drbdadm's parser and Pacemaker's scheduler are real,
# and the CIB is a file. ssh leads back into this node, where host hN has the directories and the network
# interfaces in host/hN. The suite zones has real hosts.
# shellcheck disable=SC2016,SC2030,SC2031 # stand-ins have their own shell, and each test its own CIB
load ../support/node.bash
load ../support/certificates.bash

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

setup_file() {
	is_throw_away
	hostname h1
	for i in {1..6}; do ip address add "192.0.2.$i/32" dev lo; done # drbdadm looks for them
	mkdir -p /etc/relevo /var/lib/libvirt/images
	PYTHONPATH=$TESTS/lab python3 -B -c 'import hypervisor; hypervisor.configure("127.0.0.1", 1)'
	libvirtd --daemon 3>&-
}

teardown_file() {
	kill "$(cat /run/libvirtd.pid)"
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export HOST=h1 WORK=$PWD PATH=$PWD/bin:$PATH DRBD_DRIVER_VERSION_OVERRIDE=8.4.11
	mkdir -p bin shared local host/h{1..6}/{relevo,images,net/br0/bridge,drbd,corosync}
	for i in {1..6}; do echo 'global { usage-count no; }' >"host/h$i/drbd/global_common.conf"; done
	stand_in on 'cd $WORK/host/$1 && export HOST=$1 && exec unshare -mu sh -ec "hostname $1; mount --bind relevo /etc/relevo
		mount --bind images /var/lib/libvirt/images; mount --bind net /sys/class/net; mount --bind drbd /etc/drbd.d
		mount --bind corosync /etc/corosync; cd $WORK; SSH_CONNECTION=\"192.0.2.1 1 192.0.2.${1#h} 22\" exec sh -c \"\$0\"" "$2"'
	stand_in ssh 'case $1 in -*) while [ "$1" != -- ]; do shift; done; shift ;; esac
		host=$1; shift; echo $host >>$WORK/calls; exec on $host "$*"'
	stand_in ip 'echo "2: eth0 inet 192.0.2.${HOST#h}/24 scope global eth0"'
	for tool in cibadmin crm_mon; do
		stand_in $tool "echo $tool \$1 >>\$WORK/calls; CIB_file=\$WORK/cib.xml exec /usr/sbin/$tool \"\$@\""
	done
	stand_in crm_simulate 'case " $* " in *" --live-check "*) export CIB_file=$WORK/cib.xml ;; esac; exec /usr/sbin/crm_simulate "$@"'
	stand_in crm_node '[ "$1" = --list ] || echo $HOST'
	stand_in stat 'case $* in *shared/*) [ -e $WORK/unmounted-$HOST ] && echo xfs || echo nfs ;; *) echo xfs ;; esac'
	stand_in vgs 'uuid=shared-uuid; [ ! -e $WORK/uuid-$HOST ] || read -r uuid <$WORK/uuid-$HOST
		[ ! -e $WORK/unplugged-$HOST ] || exit 0
		case $* in *pv_name*) echo "san|/dev/lun" ;; *vg_free*) echo "san|$uuid|4398046511104|4194304" ;; *vg_uuid*) echo "  $uuid" ;; esac'
	stand_in lsblk '[ ! -e $WORK/wwn-$HOST ] || read -r wwn <$WORK/wwn-$HOST; echo disk $wwn'
	stand_in lvs '[ "$HOST" != h1 ] || echo "/dev/san/r0|san|8388608|||"'
	stand_in drbdadm 'case $1 in dstate) [ $HOST = h1 ] && echo UpToDate/DUnknown ;; *) exec /usr/sbin/drbdadm "$@" ;; esac'
	stand_in blockdev 'echo 8388608'
	stand_in modinfo 'echo 8.4.11'
	stand_in drbdsetup '[ "$1 $HOST" != "events2 h1" ] ||
		printf "exists %s\n" "resource name:r0 role:Secondary suspended:no" "device name:r0 volume:0 minor:1 disk:UpToDate" -'
	for tool in fence_socket sync; do stand_in $tool :; done
	RESOURCES='' CONSTRAINTS='' PROPERTIES=''
}

# Its definition is on the hosts HOLDERS.
vm() { # NAME DISK [NAME=VALUE...]
	local pair options='' source="type='file'><source file='$2'/>" host
	if [[ $2 == /dev/* ]]; then source="type='block'><source dev='$2'/>"; else truncate -s 1M "$2"; fi
	for pair in "config=/etc/relevo/$1.xml" "${@:3}"; do
		options+="<nvpair id='$1.${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"
	done
	RESOURCES+="<primitive id='$1' class='ocf' provider='relevo' type='domain'><instance_attributes id='$1.o'>$options</instance_attributes>
		<utilization id='$1.u'><nvpair id='$1.m' name='host_memory' value='1024'/><nvpair id='$1.c' name='cpu' value='2'/></utilization></primitive>"
	for host in ${HOLDERS-h1 h2}; do
		echo "seed of $1" >"host/$host/images/$1-seed.iso"
		echo "<domain type='qemu'><name>$1</name><memory unit='MiB'>64</memory><os><type arch='x86_64' machine='${MACHINE-pc}'>hvm</type></os>
			<devices><disk $source<driver name='qemu' type='raw'/><target dev='vda' bus='virtio'/></disk>
			<disk type='file' device='cdrom'><source file='/var/lib/libvirt/images/$1-seed.iso'/><target dev='hda'/></disk>
			<interface type='bridge'><source bridge='${BRIDGE-br0}'/></interface></devices></domain>" >"host/$host/relevo/$1.xml"
	done
}

drbd_vm() { # NAME PEER PEER-ADDRESS
	local host
	vm "$1" /dev/drbd1 mirrors=r0
	RESOURCES+="<clone id='r0s'><meta_attributes id='r0.m'><nvpair id='r0.max' name='clone-max' value='2'/></meta_attributes>
		<primitive id='r0p' class='ocf' provider='relevo' type='mirror'><instance_attributes id='r0.o'>
		<nvpair id='r0.r' name='drbd_resource' value='r0'/></instance_attributes></primitive></clone>"
	CONSTRAINTS+="<rsc_colocation id='with' rsc='$1' with-rsc='r0s' score='INFINITY'/>"
	for host in ${HOLDERS-h1 h2}; do
		printf '%s\n' 'resource r0 {' 'device /dev/drbd1;' 'disk /dev/san/r0;' 'meta-disk internal;' \
			'on h1 { address 192.0.2.1:7781; }' "on $2 { address $3:7781; }" '}' >"host/$host/drbd/r0.res"
	done
}

ban() { # RESOURCE HOST [ID]
	CONSTRAINTS+="<rsc_location id='${3-$1-not-$2}' rsc='$1' node='$2' score='-INFINITY'/>"
}

property() { # NAME VALUE
	PROPERTIES+="<nvpair id='o.$1' name='$1' value='$2'/>"
}

# Makes h1 to hCOUNT the members, and lets the cluster do what it plans.
settle() { # COUNT
	local i nodes='' members='' states=''
	for ((i = 1; i <= $1; i++)); do
		nodes+="node {\nname: h$i\nnodeid: $i\nring0_addr: 192.0.2.$i\n}\n"
		members+="<node id='$i' uname='h$i'/>"
		states+="<node_state id='$i' uname='h$i' in_ccm='true' crmd='online' join='member' expected='member'/>"
	done
	cibadmin --modify --allow-create --xml-text "<cib><configuration><nodes>$members</nodes></configuration><status>$states</status></cib>"
	for ((i = 1; i <= $1; i++)); do
		printf 'totem {\nversion: 2\nconfig_version: 7\ncluster_name: office\n}\nnodelist {\n%b}\nquorum {\nprovider: corosync_votequorum\n}\n' \
			"$nodes" >"host/h$i/corosync/corosync.conf"
	done
	/usr/sbin/crm_simulate --xml-file cib.xml --simulate --save-output cib.xml >/dev/null
}

cluster() { # COUNT
	property enable-startup-probes false
	echo "<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.7' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1' dc-uuid='1'>
		<configuration><crm_config><cluster_property_set id='cib-bootstrap-options'>$PROPERTIES</cluster_property_set></crm_config><nodes/>
		<resources><primitive id='fence' class='stonith' type='fence_socket'><instance_attributes id='f'>
		<nvpair id='f1' name='pcmk_host_list' value='h1 h2 h3 h4 h5 h6'/></instance_attributes></primitive>$RESOURCES</resources>
		<constraints>$CONSTRAINTS</constraints><rsc_defaults><meta_attributes id='d'><nvpair id='d1' name='resource-stickiness' value='200'/>
		</meta_attributes></rsc_defaults></configuration><status/></cib>" >cib.xml
	settle "$1"
}

plan() { # SUBCOMMAND ARGUMENT...
	on h1 "relevo $* --print" >plan 2>said || fail "$*: $(cat said)"
}

# Runs the plan's steps for VMs and nodes on their hosts, or only those before a command.
apply() { # [COMMAND]
	python3 - "${1-never}" <<-'END' >>said
		import re, subprocess, sys
		text = open("plan").read()
		function = r"(?ms)^relevo_\w+\(\) \($.*?^\)\n"
		library = "".join(re.findall(function, text))
		for command, _ in re.findall(r"(?m)^(.*<<'(END\d*)'\n(?s:.*?)^\2$|.+)", re.sub(function, "", text)):
		    if command.startswith("# on "):
		        hosts = re.findall(r"h\d", command)
		    if command.startswith(sys.argv[1]):
		        break
		    if re.match("cibadmin --(modify|patch)|echo 'warning|echo warning|relevo_(send_files|install_files|admit_host|cib_delete|mark_disks|await_marks|unmark_disks)", command):
		        for host in hosts:
		            subprocess.run(["on", host, f"set -e\n{library}{command}"], check=True)
	END
}

join() { # ARGUMENT...
	plan join "$@"
	apply
}

refused() { # WORDS SUBCOMMAND ARGUMENT...
	run -2 on h1 "relevo ${*:2} --print"
	[[ ${lines[-1]} == *"$1"* ]] || fail "$output"
}

values() { # XPATH
	xmllint --xpath "$1/@value" cib.xml 2>/dev/null | cut -d'"' -f2 | xargs
}

is() { # ACTUAL EXPECTED
	[ "$1" = "$2" ] || fail "'$1' instead of '$2'; $(cat said)"
}

has_list() { # RESOURCE KIND HOSTS
	is "$1: $(values "//rsc_location[@id='$1.allowed-$2']//expression")" "$1: $3"
}

attribute() { # HOST NAME
	values "//node[@uname='$1']//nvpair[@name='$2']"
}

runs_on() { # VM
	crm_mon --output-as=xml | xmllint --xpath "string(//resource[@id='$1']/node/@name)" -
}

is_idle() {
	run -1 grep -E '\* (Stop|Move|Migrate|Restart) +[^ f]' <(/usr/sbin/crm_simulate --xml-file cib.xml --run)
}

@test "VMs get their lists before a node starts, and a new host gets those that it can run" {
	vm web "$PWD/shared/web"
	HOLDERS=h2 BRIDGE=br7 vm dmz "$PWD/shared/dmz"
	MACHINE=pc-q35-99.0 vm modern "$PWD/shared/modern"
	vm local "$PWD/local/disk"
	vm pinned "$PWD/shared/pinned"
	drbd_vm db h2 192.0.2.2
	ban pinned h2
	ban web h2 cli-ban-web-on-h2
	CONSTRAINTS+="<rsc_location id='home' rsc='dmz' node='h2' score='100'/>"
	cluster 2
	echo 'another VM' >host/h3/relevo/web.xml
	plan join h3
	apply relevo_start_cluster
	has_list web pool "h1 h2"
	has_list dmz pool h2
	has_list local hosts "h1 h2"
	has_list pinned hosts "h1 h2"
	has_list db hosts "h1 h2"
	has_list r0s hosts "h1 h2"
	is_idle
	apply
	has_list web pool "h1 h2 h3"
	has_list modern pool "h1 h2"
	has_list dmz pool h2
	has_list db hosts "h1 h2"
	grep "'dmz' cannot run on 'h3'.*br7" said
	grep "'modern' cannot run on 'h3'.*pc-q35-99.0" said
	grep "fixed hosts.*'h3': local pinned " said
	cmp host/h{1,3}/relevo/web.xml
	cmp host/h{2,3}/images/dmz-seed.iso
	grep -x 'another VM' host/h3/relevo/web.xml.replaced
	[ ! -e host/h3/relevo/local.xml ]
	settle 3
	mkdir -p host/h3/net/br7/bridge
	join h3
	has_list dmz pool "h2 h3"
}

# The VM has h1, and a vacancy.
vacant() { # VM
	CONSTRAINTS+="<rsc_location id='$1.allowed-hosts' rsc='$1'><rule id='$1.allowed-hosts-rule' score='-INFINITY' boolean-op='and'>
		<expression id='$1.allows.h1' attribute='#uname' operation='ne' value='h1'/>
		<expression id='$1.allows.relevo-vacant.h9' attribute='#uname' operation='ne' value='relevo-vacant.h9'/></rule></rsc_location>"
}

# Each host has its own copy of the VM's directory, which counts as NFS.
copied_vm() { # NAME DIRECTORY
	vm "$1" "$PWD/shared/$1"
	edit "$1" "s|$PWD/shared|/var/lib/libvirt/images/shared/$2|"
	mkdir -p host/h{1,2,3}/images/shared/"$2"
	touch host/h{1,2,3}/images/shared/"$2/$1"
}

@test "a new host gets no VM of whose storage or firmware state it has only a copy" {
	copied_vm copy nfs
	copied_vm fixed nfs
	copied_vm late cached
	mkdir host/h{1,3}/images/shared/nfs/.relevo-join-h3 shared/ro local/shared
	vm frozen "$PWD/shared/ro/frozen"
	vm lun /dev/san/lun volume_group=san
	vm served "$PWD/local/served"
	vm tpm "$PWD/local/tpm"
	edit tpm "s|</devices>|<tpm><backend type='emulator'/></tpm>&|"
	edit served "s|</devices>|<filesystem><source dir='$PWD/shared/ro'/><target dir='ro'/><readonly/></filesystem>&|"
	vm unshared "$PWD/local/shared/unshared"
	for id in fixed served tpm; do vacant $id; done
	echo other-uuid >uuid-h3
	sed -i '1a case $(uname -n):$* in h3:*local/*) echo xfs; exit ;; *:-c*) exec /usr/bin/stat "$@" ;; esac' bin/stat
	stand_in sleep 'echo >>$WORK/slept; [ $(wc -l <$WORK/slept) != 3 ] || cp -r $WORK/host/h1/images/shared/cached $WORK/host/h3/images/shared/'
	stand_in seq 'echo $1 >>$WORK/rounds; echo 1 2 3 4'
	cluster 2
	plan join h3
	is "$(find host/h1 local shared -name '.relevo-join*')" host/h1/images/shared/nfs/.relevo-join-h3
	mount --bind -o ro shared/ro shared/ro
	apply
	umount -l shared/ro
	has_list late pool "h1 h2 h3"
	has_list served hosts "h1 h3"
	for id in copy frozen lun unshared; do has_list $id pool "h1 h2"; done
	for id in fixed tpm; do has_list $id hosts "h1 relevo-vacant.h9"; done
	grep "'copy' cannot run on 'h3'.*may be a copy" said
	grep "h1 cannot leave a mark in '$PWD/shared/ro/'.*Read-only" said
	grep "'lun' cannot run on 'h3'.*another UUID" said
	grep "'unshared' cannot run on 'h3'.*local file system" said
	grep "'tpm' cannot run on 'h3'.*relevo change tpm firmware=replicated" said
	is "$(cat rounds) $(find host/h1 local shared -name '.relevo-join*')" "70 "
}

@test "a replaced host gets no VM of a fixed list from a copy of the export, and no definition from outside the list" {
	copied_vm copy nfs
	HOLDERS="h1 h2 h3" vm web "$PWD/shared/web"
	for id in copy web; do
		vacant $id
		ban $id h3 "cli-ban-$id"
	done
	CONSTRAINTS=${CONSTRAINTS//relevo-vacant.h9/h2}
	CONSTRAINTS=${CONSTRAINTS/"<expression id='web.allows.h1' attribute='#uname' operation='ne' value='h1'/>"/"<expression
		id='web.allows.h3' attribute='#uname' operation='ne' value='h3'/>"}
	sed -i 's/>64</>32</' host/h1/relevo/web.xml
	stand_in sleep :
	stand_in seq 'echo 1'
	cluster 3
	sed -i '/<node_state id="2"/s/in_ccm.*"member"/in_ccm="false" crmd="offline" join="down" expected="down"/' cib.xml
	/usr/sbin/crm_simulate --xml-file cib.xml --simulate --save-output cib.xml >/dev/null
	rm host/h2/{relevo,corosync}/*
	plan join h2
	apply
	cmp host/h{2,3}/relevo/web.xml
	grep "'copy' cannot run on 'h2'.*may be a copy" said
	grep copy.unprepared cib.xml
	run -1 grep web.unprepared cib.xml
	settle 3
	touch unmounted-h2
	join h2
	grep "'copy' cannot run on 'h2'.*local file system" said
	grep copy.unprepared cib.xml
}

@test "a banned host with an old definition is not listed" {
	for id in same old; do
		HOLDERS="h1 h2 h3" vm $id "$PWD/shared/$id"
		ban $id h2
	done
	sed -i 's/>64</>32</' host/h2/relevo/old.xml
	cluster 3
	stand_in ls 'case $1 in *servercert.pem) echo "$1" ;; *) exec /bin/ls "$@" ;; esac'
	join h3
	has_list same hosts "h1 h3 h2"
	has_list old hosts "h1 h3"
	grep "'old' will be kept off 'h2' even without your ban.*current definition" said
}

@test "join waits for a live migration, but not for one that has ended or whose host is lost" {
	migration() { # NODE-STATE OPERATION OP-STATUS
		cp idle.xml cib.xml
		cibadmin --modify --allow-create --scope status --xml-text "<node_state id='2' $1><lrm id='2'><lrm_resources>
			<lrm_resource id='web' class='ocf' provider='relevo' type='domain'>
			<lrm_rsc_op id='web_migrate_to_0' operation='migrate_to' call-id='8' rc-code='0' op-status='0' interval='0'/>
			<lrm_rsc_op id='web_last_0' operation='$2' op-status='$3' interval='0'/></lrm_resource></lrm_resources></lrm></node_state>"
		sh -ec "$(sed -n '/^relevo_[a-z_]*() ($/,/^)$/p' plan); relevo_await_migrations"
	}
	vm web "$PWD/shared/web"
	cluster 2
	cp cib.xml idle.xml
	plan join h3
	run -0 sed -n '/^relevo_[a-z_]*() ($/,/^)$/d; s/^relevo_await_migrations.*/wait/p; s/^corosync-cfgtool -R.*/reload/p' plan
	is "${lines[*]}" "wait wait reload wait"
	stand_in crm_resource '[ "$1" != --wait ] || exit 124'
	for operation in migrate_to migrate_from stop; do run -1 migration '' $operation -1; done
	run -1 migration "in_ccm='1700000000' crmd='1700000000'" migrate_to -1
	# Pacemaker 2.1.5 does not wait for a migration that it no longer wants.
	stand_in crm_resource '[ "$1" != --wait ] || exec mkdir waited'
	run -1 migration '' migrate_to -1
	migration '' stop 0
	for lost in "in_ccm='false'" "in_ccm='0'" "crmd='offline'" "crmd='0'"; do migration "$lost" migrate_to -1; done
	cp idle.xml cib.xml
	cibadmin --modify --allow-create --scope status --xml-text "<node_state id='1'><lrm id='1'><lrm_resources>
		<lrm_resource id='web'><lrm_rsc_op id='web_pending' operation='migrate_to' operation_key='web_migrate_to_0'
		call-id='-1' rc-code='193' op-status='-1' interval='0' transition-key='1:1:0:x' transition-magic='-1:193;1:1:0:x'
		last-rc-change='$((EPOCHSECONDS + 60))' migrate_source='h1' migrate_target='h2'/></lrm_resource></lrm_resources></lrm></node_state>"
	run -1 on h1 'relevo join h3 --yes'
	[[ $output == *"waiting for a live migration"*"could restart a migrating VM"* ]] || fail "$output"
}

@test "join does nothing while a VM is being changed, or if it was changed after the plan was made" {
	vm web "$PWD/shared/web"
	cluster 2
	join h2
	mkdir -p /run/relevo
	for host in h1 h2; do
		run -2 flock /run/relevo/plan-web@$host on h1 'relevo join h3 --yes'
		[[ ${lines[-1]} == *"another relevo command is changing 'web'"* ]] || fail "$output"
	done
	sed -i '1a case $* in *plan-cluster@*) echo >>$WORK/host/h1/relevo/web.xml ;; esac' bin/ssh
	run -2 on h1 'relevo join h3 --yes'
	[[ ${lines[-1]} == *"'/etc/relevo/web.xml' was written"* ]] || fail "$output"
}

# bats test_tags=night
@test "a host that an earlier release has added loses the VMs for which it has no definition or replica" {
	vm web "$PWD/shared/web"
	HOLDERS="h1 h2 h3" drbd_vm db h2 192.0.2.2
	cluster 2
	settle 3
	join h2
	has_list web pool "h1 h2"
	has_list db hosts "h1 h2"
	has_list r0s hosts "h1 h2"
}

# bats test_tags=night
@test "a host that the user has banned is listed if it is prepared, and is checked when it is replaced" {
	vm web "$PWD/shared/web"
	vm added "$PWD/shared/added"
	HOLDERS=h1 vm undefined "$PWD/shared/undefined"
	vm diskless "$PWD/local/diskless"
	sed -i "s|$PWD/local|/var/lib/libvirt/images|" host/h[12]/relevo/diskless.xml
	touch host/h1/images/diskless
	vm lun /dev/san/lun volume_group=san
	echo other-uuid >uuid-h2
	drbd_vm db h2 192.0.2.2
	for id in web undefined diskless lun db r0s; do ban $id h2; done
	ban added h2 added-not-on-h2
	cluster 2
	stand_in ls 'case $1 in *servercert.pem) echo "$1" ;; *) exec /bin/ls "$@" ;; esac'
	join h2
	for id in web db r0s; do has_list $id hosts "h1 h2"; done
	for id in added undefined diskless lun; do has_list $id hosts h1; done
	grep "'diskless' will be kept off 'h2' even without your ban" said
	cp cib.xml converted.xml
	join h2 --zone=dmz
	grep web.unprepared.2.zone cib.xml
	cp converted.xml cib.xml
	sed -i '/<node_state id="2"/s/in_ccm.*"member"/in_ccm="false" crmd="offline" join="down" expected="down"/' cib.xml
	rm host/h2/{relevo,images,corosync}/*
	plan join h2
	apply relevo_start_cluster
	grep web.unprepared cib.xml
	apply
	run -1 grep web.unprepared cib.xml
}

# bats test_tags=night
@test "a VM on a LUN that only one host sees gets new hosts, but not one with a copy of the LUN" {
	vm lun /dev/san/lun
	mkdir -p /dev/san
	touch /dev/san/lun unplugged-h1
	echo 0x6001 | tee wwn-h2 >wwn-h3
	echo 0x5002 >wwn-h4
	cluster 2
	join h3 h4
	has_list lun pool "h1 h2 h3"
	grep "'lun' cannot run on 'h4'.*a copy" said
}

# bats test_tags=night
@test "a host needs the same volume group and a shared file system, and the calls do not grow with the VMs" {
	for i in 1 2 3 4 5 6; do vm "nfs$i" "$PWD/shared/$i"; done
	vm lun /dev/san/lun volume_group=san
	cluster 2
	touch unmounted-h3
	echo other-uuid >uuid-h4
	plan join h3 h4 h5
	sed -i '/^relevo_enable_shared_volumes() ($/a uname -n >>$WORK/enabled; exit' plan
	: >calls
	apply
	has_list nfs6 pool "h1 h2 h4 h5"
	has_list lun pool "h1 h2 h3 h5"
	grep "'nfs6' cannot run on 'h3'.*local file system" said
	grep "'lun' cannot run on 'h4'.*another UUID" said
	is "$(xargs <enabled)" "h3 h5"
	is "$(grep -c '^h5' calls) $(grep -c 'cibadmin --modify' calls)" "1 9" # three record a new host as stopped
}

# bats test_tags=night
@test "join admits no host with half a group, warns of NFS version 3, and installs a member's hook" {
	vm one "$PWD/shared/1"
	vm two "$PWD/shared/2"
	vm lun /dev/san/lun volume_group=san
	cluster 2
	sed -i '1a case $* in *dev_size*) echo "  [unknown]|missing|1|1|0"; exit ;; esac' bin/vgs
	stand_in findmnt 'echo /srv nfs rw,vers=3,local_lock=none'
	join h2 h3
	has_list two pool "h1 h2 h3"
	has_list lun pool "h1 h2"
	grep "'lun' cannot run on 'h3'.*lacks a disk" said
	is "$(grep -c "on h3: '/srv' is NFS version 3" said)" 1
	is "$(awk '/^# on / { host = $3 } /^relevo_enable_shared_volumes$/ { print host }' plan)" h2
}

edit() { # VM SED-SCRIPT
	sed -i "$2" host/h[12]/relevo/"$1".xml
}

# bats test_tags=night
@test "a new host needs the backing files and filters of a VM, but not its optional CD" {
	local id base=/var/lib/libvirt/images/base
	for id in header chain ended filtered cd; do vm "$id" "$PWD/shared/$id"; done
	qemu-img create -q -f qcow2 -u -b $base -F raw shared/middle 1M
	for id in header chain ended; do
		qemu-img create -q -f qcow2 -u -b middle -F qcow2 "shared/$id" 1M
		edit "$id" "s/'raw'/'qcow2'/"
	done
	edit chain "s|<target dev='vda'|<backingStore type='file'><format type='raw'/><source file='$base-2'/></backingStore>&|"
	edit ended "s|<target dev='vda'|<backingStore/>&|"
	edit filtered "s|</interface>|<filterref filter='customer'/>&|"
	edit cd "s|seed.iso'|& startupPolicy='optional'|
		s|</devices>|<disk type='file' device='cdrom'><source file='/absent.iso' startupPolicy='optional'/><target dev='hdb'/></disk>&|"
	rm host/h[12]/images/cd-seed.iso
	cluster 2
	join h3
	for id in header chain filtered; do has_list $id pool "h1 h2"; done
	for id in ended cd; do has_list $id pool "h1 h2 h3"; done
	grep "'header' cannot run on 'h3'.*'$base'" said
	grep "'chain' cannot run on 'h3'.*'$base-2'" said
	grep "'filtered' cannot run on 'h3'.*filter 'customer'" said
	settle 3
	touch host/h3/images/base{,-2}
	stand_in virsh 'case $* in *"nwfilter-dumpxml customer") ;; *) exec /usr/bin/virsh "$@" ;; esac'
	join h3
	for id in header chain filtered; do has_list $id pool "h1 h2 h3"; done
}

# bats test_tags=night
@test "a definition of virt-install is not fixed, but one with pinned CPUs is" {
	local id
	for id in debian11 win10 pinned; do vm $id "$PWD/shared/$id"; done
	for id in debian11 win10; do
		virt-install --connect qemu:///system --name $id --osinfo $id --memory 64 --import --disk "$PWD/shared/$id" \
			--network bridge=br0 --print-xml >host/h1/relevo/$id.xml
		cp host/h{1,2}/relevo/$id.xml
	done
	edit pinned "s|<os>|<cputune><vcpupin vcpu='0' cpuset='46'/></cputune>&|"
	cluster 2
	join h2
	for id in debian11 win10; do has_list $id pool "h1 h2"; done
	has_list pinned hosts "h1 h2"
}

# bats test_tags=night
@test "zones ignore case, and join says that it removes expected_votes" {
	vm web "$PWD/shared/web"
	cluster 2
	CIB_file=cib.xml crm_attribute --node h1 --name zone --update DMZ
	CIB_file=cib.xml crm_attribute --node h2 --name zone --update DMZ
	sed -i 's/^provider.*/&\nexpected_votes: 2/' host/h[12]/corosync/corosync.conf
	join h3 --zone=dmz
	has_list web pool "h1 h2 h3"
	grep "'expected_votes: 2' will be removed" said
	settle 3
	join h2 --zone=Dmz
	has_list web pool "h1 h2 h3"
	run -1 grep expected_votes said
	is "$(on h1 'relevo status --json' | grep -io '"dmz"' | uniq)" '"DMZ"'
}

# bats test_tags=night
@test "in an opt-in cluster a new host also gets a score" {
	vm web "$PWD/shared/web"
	property symmetric-cluster false
	CONSTRAINTS+="<rsc_location id='l1' rsc='web' node='h1' score='9'/><rsc_location id='l2' rsc='web' node='h2' score='0'/>
		<rsc_location id='l3' rsc='fence' node='h2' score='0'/><rsc_location id='l4' rsc='fence' node='h1' score='0'/>"
	cluster 2
	join h3
	settle 3
	CIB_file=cib.xml crm_attribute --node h2 --name standby --update on
	/usr/sbin/crm_simulate --xml-file cib.xml --run --node-fail=h1 | grep 'web .*h1 -> h3'
}

@test "hosts join a running cluster one at a time" {
	cluster 1
	plan join h2 h3 h4 --vote=h5
	run -0 sed -n '/^relevo_[a-z_]*() ($/,/^)$/d; s/^.*\(nodeid\|two_node\|config_version\): /\1=/p; s/^relevo_start_cluster.*/start/p' plan
	is "$(xargs <<<"${output//nodeid=/}")" \
		"config_version=8 1 2 two_node=1 start config_version=8 1 2 3 start config_version=8 1 2 3 4 5 start"
	refused "named twice" join h2 H2
	refused "named twice" join h2 --vote=h2
	refused "by spaces" join h2,h3
	refused "at most 32" join x{1..32}
	refused "contradicts" join h2 --spare --no-spare
	refused "name of a zone" join h2 --zone=a/b
	refused "needs a unit" join h2 --host-memory=64
}

# bats test_tags=night
@test "options reach the named hosts, and the first one of a new cluster, but never a quorum node" {
	cluster 0
	join h2 h3 --vote=h4 --zone=in --site=west --host-memory=3G --spare \
		"--fence='$(printf 'h%s: fence_socket port=%s;' 1 1 2 2 3 3 4 4)'"
	is "$(attribute h1 zone)/$(attribute h1 site)/$(attribute h1 spare)/$(attribute h1 host_memory)" in///3072
	is "$(attribute h3 zone)/$(attribute h3 site)/$(attribute h3 spare)/$(attribute h3 host_memory)" in/west/true/3072
	is "$(values "//node[@id='2'][@uname='h4']/*/nvpair")" true
	is "$(values "//nvpair[@name='placement-strategy']")" balanced
	run -1 grep pcmk_delay_base plan
}

# bats test_tags=night
@test "a repeated join changes a member, and keeps what the administrator has set" {
	cluster 2
	CIB_file=cib.xml crm_attribute --node h1 --utilization --name host_memory --update 5000
	CIB_file=cib.xml crm_attribute --node h1 --utilization --name cpu --update 8
	join h2 --vote=h3 --spare
	settle 3
	is "$(attribute h1 host_memory) $(attribute h1 cpu) $(attribute h2 spare)" "5000 8 true"
	total=$(awk '/^MemTotal/ { print int($2 / 1024) }' /proc/meminfo)
	(($(attribute h2 host_memory) < total && $(attribute h2 host_memory) >= total / 2))
	join h2 --no-spare --host-memory=2G --site=east
	is "$(attribute h1 host_memory) $(attribute h2 host_memory) $(attribute h2 spare) $(attribute h2 site)" "5000 2048 false east"
	join h3
	is "$(attribute h3 host_memory)$(values "//nvpair[@name='placement-strategy']")" ""
	refused "'h3' is a quorum node" join h3 --host-memory=2G
}

# bats test_tags=night
@test "a quorum node with libvirt that an earlier release has added stays one" {
	cluster 3
	stand_in ls 'case $(uname -n):$1 in h[12]:*servercert.pem) echo "$1" ;; *) exec /bin/ls "$@" ;; esac'
	join h4
	is "$(xmllint --xpath '//node[utilization]/@uname' cib.xml | xargs)" "uname=h1 uname=h2 uname=h4"
	run -1 grep '^relevo_issue_certificate .*h3' plan
	join h3
	is "$(attribute h3 host_memory)" ""
}

# bats test_tags=night
@test "a quorum node with libvirt and its certificate stays one, because it has no VM" {
	vm early "$PWD/shared/early"
	vm web "$PWD/shared/web"
	ban web h3 web-not-on-h3
	cluster 2
	settle 3
	stand_in ls 'case $(uname -n):$1 in h[123]:*servercert.pem) echo "$1" ;; *) exec /bin/ls "$@" ;; esac'
	join h4
	is "$(xmllint --xpath '//node[utilization]/@uname' cib.xml | xargs)" "uname=h1 uname=h2 uname=h4"
	has_list web pool "h1 h2 h4"
	settle 4
	join h3
	grep "'h3' has no VMs, and counts as a quorum node" said
	has_list early pool "h1 h2 h4"
	join h3 --host-memory=2G
	has_list early pool "h1 h2 h4 h3"
}

# bats test_tags=night
@test "memory is enforced only if that stops and moves nothing" {
	for i in 1 2 3 4; do vm "web$i" "$PWD/shared/$i"; done
	cluster 2
	join h2 --host-memory=1G
	join h3
	grep 'placement-strategy=balanced is not set.*web' said
	is "$(values "//nvpair[@name='placement-strategy']")" ""
	settle 3
	join h2 h3 --host-memory=2G
	is "$(values "//nvpair[@name='placement-strategy']")" balanced
	is_idle
	CIB_file=cib.xml crm_attribute --node h1 --utilization --name host_memory --update 1024
	settle 3
	refused "would stop" join h2 h3 --host-memory=1G
}

# bats test_tags=night
@test "a utilization attribute of the user takes no host from a VM, and a new host that lacks it is named" {
	vm web "$PWD/shared/web"
	CONSTRAINTS+="<rsc_location id='home' rsc='web' node='h1' score='100'/>"
	cluster 2
	CIB_file=cib.xml crm_resource --resource web --utilization --set-parameter iops --parameter-value 5
	CIB_file=cib.xml crm_attribute --node h1 --utilization --name iops --update 9
	join h3
	grep "balanced is not set, because .*h2.* lacks the utilization iops" said
	settle 3
	for host in h2 h3; do CIB_file=cib.xml crm_attribute --node $host --utilization --name iops --update 9; done
	join h4
	is "$(values "//nvpair[@name='placement-strategy']")" balanced
	grep "'web' cannot run on 'h4' until that has the utilization iops" said
}

# bats test_tags=night
@test "a host gets only the VMs of its zone, and changes its zone only while it runs none" {
	vm web "$PWD/shared/web"
	drbd_vm db h2 192.0.2.2
	CONSTRAINTS+="<rsc_location id='home' rsc='web' node='h2' score='100'/><rsc_location id='db-home' rsc='db' node='h1' score='100'/>"
	cluster 2
	join h3 --zone=dmz
	settle 3
	has_list web pool "h1 h2"
	[ ! -e host/h3/relevo/web.xml ]
	refused "'web' would" join h2 --zone=dmz
	cibadmin --modify --xml-text "<rsc_location id='home' node='h1' score='900'/>"
	settle 3
	join h2 --zone=dmz
	has_list web pool h1
	grep "'web' will have only the host 'h1'" said
	grep db.unprepared cib.xml
	CIB_file=cib.xml crm_attribute --node h1 --name zone --update dmz
	join h2
	has_list web pool "h1 h2"
	run -1 grep unprepared cib.xml
}

print_step() { # FUNCTION
	echo 'set -e'
	sed -n '/^relevo_[a-z_]*() ($/,/^)$/p' plan
	grep "^$1 " plan
}

@test "a VM's file that arrives in part is sent again, and one that the host has is kept" {
	vm web "$PWD/shared/web"
	vm db "$PWD/shared/db"
	cluster 2
	sed -i '/<node_state id="2"/s/in_ccm.*"member"/in_ccm="false" crmd="offline" join="down" expected="down"/' cib.xml
	/usr/sbin/crm_simulate --xml-file cib.xml --simulate --save-output cib.xml >/dev/null
	rm host/h2/{relevo,images,corosync}/*
	plan join h2
	print_step relevo_copy_guest_files >step
	echo own >host/h2/images/db-seed.iso
	head -c 100K /dev/urandom >host/h1/images/web-seed.iso
	cp bin/ssh bin/whole-ssh
	stand_in ssh 'head -c 50K | whole-ssh "$@"'
	run ! on h1 "$(<step)"
	[ ! -e host/h2/images/web-seed.iso ]
	stand_in ssh 'echo Welcome; exec whole-ssh "$@"'
	on h1 "$(<step)"
	cmp host/h{1,2}/images/web-seed.iso
	is "$(cd host/h2/images && echo *), $(<host/h2/images/db-seed.iso)" 'db-seed.iso web-seed.iso, own'
}

# bats test_tags=night
@test "a replaced host is banned until it has passed the checks, and gets no definition of another zone" {
	vm web "$PWD/shared/web"
	BRIDGE=br7 vm fixed "$PWD/local/fixed"
	HOLDERS="h1 h3" vm other "$PWD/shared/other"
	ban other h2
	ban other h1
	cluster 3
	CIB_file=cib.xml crm_attribute --node h3 --name zone --update dmz
	sed -i '/<node_state id="2"/s/in_ccm.*"member"/in_ccm="false" crmd="offline" join="down" expected="down"/' cib.xml
	/usr/sbin/crm_simulate --xml-file cib.xml --simulate --save-output cib.xml >/dev/null
	rm host/h2/{relevo,images,corosync}/*
	CIB_file=cib.xml crm_attribute --node h2 --utilization --name host_memory --update 999999999
	refused "relevo join h2 alone" join h2 h4
	plan join h2
	apply relevo_start_cluster
	grep 'web.unprepared' cib.xml
	on h1 "$(print_step relevo_copy_guest_files)"
	is "$(cd host/h2 && echo relevo/* images/*)" "relevo/fixed.xml relevo/web.xml images/fixed-seed.iso images/web-seed.iso"
	apply
	run -1 grep 'web.unprepared' cib.xml
	grep 'fixed.unprepared' cib.xml
	(($(attribute h2 host_memory) < 999999999))
	settle 3
	mkdir -p host/h2/net/br7/bridge
	join h2
	run -1 grep unprepared cib.xml
}

@test "a host that was off during a change gets the definition and its VM back, but not from its own copy" {
	vm web "$PWD/shared/web"
	drbd_vm db h2 192.0.2.2
	cluster 2
	join h2
	sed -i '/<node_state id="2"/s/in_ccm.*"member"/in_ccm="false" crmd="offline" join="down" expected="down"/' cib.xml
	/usr/sbin/crm_simulate --xml-file cib.xml --simulate --save-output cib.xml >/dev/null
	stand_in crm_node 'case $1 in --list) ;; --quorum) echo 1 ;; *) echo $HOST ;; esac'
	stand_in crm_resource :
	on h1 'relevo change web vcpus=3 --yes; relevo change db vcpus=3 --yes'
	run -1 grep '>3<' host/h2/relevo/{web,db}.xml
	settle 2
	run -1 on h1 'relevo status --json'
	[[ $output == *'not prepared for web'* && $output == *'relevo join h2'* ]] || fail "$output"
	mv host/h1/relevo/db.xml .
	join h2
	grep db.unprepared cib.xml
	mv db.xml host/h1/relevo
	join h2
	run -1 grep unprepared cib.xml
	[ "$(grep -l '>3<' host/h2/relevo/{web,db}.xml | wc -l)" = 2 ]
}

@test "a host that hosts= adds needs the bridge and the same directory, and gets the definition" {
	vm web "$PWD/shared/web"
	ban web h3
	cluster 3
	join h2
	cibadmin --delete --xml-text '<rsc_location id="web-not-h3"/>'
	rm host/h[12]/images/web-seed.iso
	sed -i 's|seed.iso.|& startupPolicy="optional"|' host/h[12]/relevo/web.xml
	rm -r host/h3/net/br0
	refused "no interface 'br0'" change web hosts=h1,h2,h3
	mkdir -p host/h3/net/br0/bridge
	plan change web hosts=h1,h2,h3
	grep '^relevo_check_marked_disk .relevo-join-' plan
	apply
	cmp host/h[13]/relevo/web.xml
}

# bats test_tags=night
@test "a vacant replica goes to a host of the same zone, which then gets its VM" {
	HOLDERS=h1 drbd_vm db relevo-vacant 0.0.0.0
	cluster 1
	join h2 --zone=dmz
	run -1 grep create-md plan
	has_list db hosts h1
	settle 2
	join h3 h4
	grep create-md plan
	has_list r0s hosts "h1 h3"
	has_list db hosts "h1 h3"
}

describe_leave() { # HOST
	run -2 on h1 "relevo leave $1" </dev/null
}

# bats test_tags=night
@test "leave takes a host out of the lists, and says what the VMs lose" {
	for i in 1 2 3; do vm "web$i" "$PWD/shared/$i"; done
	CONSTRAINTS+="<rsc_location id='zone' rsc='web1'><rule id='z' score='-INFINITY'>
		<expression id='ze' attribute='zone' operation='eq' value='dmz'/></rule></rsc_location>"
	stand_in votes 'echo ok 4 3 1:1:h1 2:1:h2 3:1:h3 4:1:h4'
	cluster 2
	CIB_file=cib.xml crm_attribute --node h1 --utilization --name host_memory --update 2048
	join h2 h3 --host-memory=2G
	settle 3
	join h4 --zone=dmz
	settle 4
	mount --bind bin/votes /usr/libexec/relevo/votes
	describe_leave h4
	[[ $output == *"N+1 holds"* ]] || fail "$output"
	cibadmin --delete --xpath "//expression[@id='web3.allows.$(runs_on web3 | tr 12 21)']"
	describe_leave h3
	[[ $output == *"only the host"*web3*"N+1 does not hold"* ]] || fail "$output"
	plan leave h3
	apply
	has_list web1 pool "h1 h2"
	cibadmin --modify --xml-text "<expression id='web3.allows.$(runs_on web3)' value='h2'/>"
	refused "'web3' could run nowhere" leave h2
	umount -l /usr/libexec/relevo/votes
}

# bats test_tags=night
@test "a VM without failover gets no other host, stays banned from a replaced one, and leaves only with one that is off" {
	HOLDERS=h2 vm web "$PWD/local/web"
	CONSTRAINTS+="<rsc_location id='web.allowed-local' rsc='web'><rule id='r' score='-INFINITY'>
		<expression id='web.allows.h2' attribute='#uname' operation='ne' value='h2'/></rule></rsc_location>"
	stand_in votes 'echo ok 3 2 1:1:h1 2:1:h2 3:1:h3'
	cluster 3
	mount --bind bin/votes /usr/libexec/relevo/votes
	refused "'h2' has VMs without failover: web" leave h2
	sed -i '/<node_state id="2"/s/in_ccm.*"member"/in_ccm="false" crmd="offline" join="down" expected="down"/' cib.xml
	/usr/sbin/crm_simulate --xml-file cib.xml --simulate --save-output cib.xml >/dev/null
	plan leave h2 --is-wiped
	umount -l /usr/libexec/relevo/votes
	grep -q "operation=\"delete\".*primitive\[@id=.web.\]" plan
	plan join h3
	run -1 grep -E 'web.allows.h3|have fixed hosts' plan said
	rm host/h2/{relevo,corosync}/*
	plan join h2
	apply
	grep web.unprepared cib.xml
}

@test "a replica that is not known to be current neither overwrites its peer nor remains as the last one" {
	drbd_vm db h2 192.0.2.2
	stand_in votes 'echo ok 3 2 1:1:h1 2:1:h2 3:1:h3'
	ban r0s h3
	ban db h2
	cluster 3
	CIB_file=cib.xml crm_attribute --node h1 --type status --name mirror-r0-state --update '1 bad-disk unverified'
	mount --bind bin/votes /usr/libexec/relevo/votes
	refused "the newest data of DRBD resource 'r0' may be on 'h2'" leave h2
	umount -l /usr/libexec/relevo/votes
	rm host/h2/{relevo/*,corosync/*,drbd/r0.res}
	sed -i '/<node_state id="2"/s/in_ccm.*"member"/in_ccm="false" crmd="offline" join="down" expected="down"/' cib.xml
	refused "'r0' is not known to be current here" join h2 --is-off
}

@test "leave and join find a host's DRBD section and constraint under another spelling" {
	drbd_vm db H2.example.org 192.0.2.92
	sed -i 's/on h1 /on h0 h1 /' host/h[12]/drbd/r0.res
	stand_in votes 'echo ok 3 2 1:1:h1 2:1:h2 3:1:h3'
	ban r0s h3
	ban db h2
	CONSTRAINTS+="<rsc_location id='drbd-fence-by-handler-r0-r0s' rsc='r0s'><rule id='b' role='Promoted' score='-INFINITY'>
		<expression id='b.e' attribute='#uname' operation='ne' value='H2'/></rule></rsc_location>"
	cluster 3
	mount --bind bin/votes /usr/libexec/relevo/votes
	refused "the newest data of DRBD resource 'r0' is on 'h2'" leave h2
	CIB_file=cib.xml crm_resource --resource r0p --set-parameter drbdconf --parameter-value /etc/own.conf
	mv host/h1/drbd/r0.res own.conf
	refused "'r0' is only in '/etc/own.conf'" leave h2
	umount -l /usr/libexec/relevo/votes
	mv own.conf host/h1/drbd/r0.res
	refused "'r0' has 'H2.example.org' for the host name 'h2'" join h2
}

@test "leave warns if the last verification could not read the replica that remains, and needs it UpToDate" {
	drbd_vm db h2 192.0.2.2
	stand_in votes 'echo ok 3 2 1:1:h1 2:1:h2 3:1:h3'
	ban r0s h3
	ban db h2
	cluster 3
	CIB_file=cib.xml crm_resource --resource r0p --meta --set-parameter relevo-last-verify --parameter-value "1 $(date +%s) unreadable 0 h1"
	mount --bind bin/votes /usr/libexec/relevo/votes
	run on h1 'relevo leave h2 --print'
	warned=$output
	sed -i s/disk:UpToDate/disk:Outdated/ bin/drbdsetup
	refused "'r0' is not UpToDate on 'h1'" leave h2
	umount -l /usr/libexec/relevo/votes
	[[ $warned == *"'r0' on 'h1' may be damaged"* ]] || fail "$warned"
}

# Forgets a node, as the last step of relevo leave does.
forget() { # HOST
	cibadmin --delete-all --force --xpath "//*[@uname='$1']"
	rm -f "host/$1"/{relevo,images,corosync}/*
}

# bats test_tags=night
@test "the place of a host that has left a fixed list goes to one new host that has the same disks" {
	vm web "$PWD/local/web"
	vm copied "$PWD/local/copied"
	vm device /dev/null
	sed -i "s|$PWD/local|/var/lib/libvirt/images|" host/h[12]/relevo/copied.xml
	touch host/h{1,2}/images/copied
	for id in web copied device fence; do CONSTRAINTS+="<rsc_location id='$id-home' rsc='$id' node='h1' score='100'/>"; done
	stand_in votes 'echo ok 2 1 1:1:h1 2:1:h2'
	cluster 2
	cp cib.xml unconverted.xml
	join h2
	mount --bind bin/votes /usr/libexec/relevo/votes
	plan leave h2
	umount -l /usr/libexec/relevo/votes
	apply
	has_list web hosts "h1 relevo-vacant.h2"
	forget h2
	settle 1
	touch host/h2/images/copied
	join h2
	has_list web hosts "h1 h2"
	cmp host/h{1,2}/relevo/web.xml
	is "$(find local host -name '.relevo-join*')" ""
	has_list copied hosts "h1 relevo-vacant.h2"
	grep "'copied' cannot run on 'h2'.*local file system" said
	grep "fixed hosts.*'h2': device " said
	settle 2
	join h3
	has_list web hosts "h1 h2"
	cp unconverted.xml cib.xml # as if h2 had left before the VMs had lists
	forget h2
	settle 1
	join h3
	has_list web hosts "h1 h3"
}

allow() { # RESOURCE KIND HOST...
	local host
	CONSTRAINTS+="<rsc_location id='$1.allowed-$2' rsc='$1' resource-discovery='never'><rule id='$1.allowed-$2-rule' score='-INFINITY' boolean-op='and'>"
	for host in "${@:3}"; do
		CONSTRAINTS+="<expression id='$1.allows.$host' attribute='#uname' operation='ne' value='$host'/>"
	done
	CONSTRAINTS+="</rule></rsc_location>"
}

run_xen() { # HOSTS
	stand_in xl "case \$(uname -n):\$1 in $1:info) echo 'total_memory : 8192' ;; *) exit 1 ;; esac"
	stand_in virsh 'case $* in *xen:*) ;; *) exec /usr/bin/virsh "$@" ;; esac'
}

# bats test_tags=night
@test "a VM gets only new hosts of its hypervisor, and one without failover gets none" {
	vm kvm "$PWD/shared/kvm"
	HOLDERS=h2 vm xen "$PWD/shared/xen" hypervisor=xen:///system
	HOLDERS=h1 vm own "$PWD/local/own"
	allow kvm pool h1
	allow xen pool h2
	allow own local h1
	run_xen 'h[23]'
	cluster 2
	join h3 h4
	has_list kvm pool "h1 h4"
	has_list xen pool "h2 h3"
	has_list own local h1
	grep "'kvm' cannot run on 'h3': it is a Xen host" said
	grep "'xen' cannot run on 'h4': it is not a Xen host" said
	run -1 grep -w own said
}

# bats test_tags=night
@test "a director gets no VM, and no member changes its role" {
	vm web "$PWD/shared/web"
	cluster 2
	join h3 --role=balancer
	settle 3
	is "$(attribute h3 role)/$(attribute h3 host_memory)/$(attribute h1 role)" balancer//
	join h3
	is "$(attribute h3 host_memory)" ''
	has_list web pool "h1 h2"
	refused "'h2' is a VM host, and a member cannot change its role" join h2 --role=balancer
	refused "'h3' is a director, and a member cannot" join h2 --vote=h3
	refused "'h3' is a director, and runs no VMs" join h3 --host-memory=1G
	run -2 on h3 'relevo join h4 --print'
	[[ $output == *"cannot set up a VM host (run it on 'h1')"* ]] || fail "$output"
}

@test "a director's vote is named, and the director loses a fencing race with the last VM host" {
	stand_in votes 'echo ok 3 2 1:1:h1 2:1:h2 3:1:h3'
	RESOURCES="<primitive id='fence-h2' class='stonith' type='fence_socket'><instance_attributes id='g'>
		<nvpair id='g1' name='pcmk_host_list' value='h2'/></instance_attributes></primitive>"
	cluster 3
	run -2 on h1 'relevo join h4 --role=balancer' </dev/null
	[[ $output == *"unless 3 of the 4 votes remain"* ]] || fail "$output"
	CIB_file=cib.xml crm_attribute --node h1 --name role --update balancer
	CIB_file=cib.xml crm_attribute --node h2 --utilization --name host_memory --update 2048
	mount --bind bin/votes /usr/libexec/relevo/votes
	plan leave h3
	umount -l /usr/libexec/relevo/votes
	grep 'fence-h2 --set-parameter pcmk_delay_base' plan
}

@test "the last host runs without fencing only if no other cluster can take over by a ticket" {
	vm web "$PWD/shared/web"
	ban web h2
	stand_in votes 'echo ok 2 1 1:1:h1 2:1:h2'
	cluster 2
	CIB_file=cib.xml crm_resource --resource fence --set-parameter pcmk_host_list --parameter-value h2
	mount --bind bin/votes /usr/libexec/relevo/votes
	plan leave h2
	mv plan alone
	cibadmin --create --scope constraints --xml-text "<rsc_ticket id='t' rsc='web' ticket='site' loss-policy='stop'/>"
	refused "'h1' would have no fence device" leave h2
	CIB_file=cib.xml crm_resource --resource fence --set-parameter pcmk_host_list --parameter-value 'h1 h2'
	plan leave h2
	umount -l /usr/libexec/relevo/votes
	grep 'stonith-enabled --update false' alone
	run -1 grep 'stonith-enabled --update false' plan
}

service() { # HOST...
	local host
	RESOURCES+="<clone id='www-balancers'><primitive id='www-balancer' class='ocf' provider='relevo' type='balancer'>
		<instance_attributes id='www.o'><nvpair id='www.c' name='config' value='/etc/relevo/www.cfg'/></instance_attributes></primitive></clone>"
	allow www-balancers hosts "$@"
	for host; do echo global >"host/$host/relevo/www.cfg"; done
	cluster 3
	cibadmin --modify --allow-create --xml-text "<cib><configuration><crm_config><cluster_property_set id='relevo-service-www'>
		<nvpair id='www.v' name='relevo-service-www.version' value='1'/></cluster_property_set></crm_config>
		<tags><tag id='www'><obj_ref id='www-balancers'/></tag></tags></configuration></cib>"
}

findings() { # CHECK
	on h1 'relevo doctor --json --timeout=60' | python3 -c 'import json, sys
print(*(one["what"] for one in json.load(sys.stdin)["findings"] if one["check"] == sys.argv[1]), sep="; ")' "$1"
}

@test "a replaced host leaves the list of a service before it starts" {
	service h1 h2
	sed -i '/<node_state id="2"/s/in_ccm.*"member"/in_ccm="false" crmd="offline" join="down" expected="down"/' cib.xml
	/usr/sbin/crm_simulate --xml-file cib.xml --simulate --save-output cib.xml >/dev/null
	rm host/h2/{relevo,corosync}/*
	plan join h2
	apply relevo_start_cluster
	has_list www-balancers hosts h1
}

# bats test_tags=night
@test "doctor finds a service's file that differs or is missing" {
	service h1 h2
	touch said
	is "$(findings service-file)" ''
	echo more >>host/h2/relevo/www.cfg
	is "$(findings service-file)" "'/etc/relevo/www.cfg' of service 'www' differs on 'h2'"
	rm host/h1/relevo/www.cfg
	is "$(findings service-file)$(findings agent)" "'/etc/relevo/www.cfg' of service 'www' is missing on 'h1'"
}

# bats test_tags=night
@test "doctor finds a service's certificate that is missing, has expired, or is about to" {
	service h1 h2
	touch said
	CIB_file=cib.xml crm_attribute --set-name relevo-service-www --name relevo-service-www.tls --update yes
	openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:prime256v1 -out key
	is "$(findings service-certificate)" "certificate '/etc/relevo/www.pem' is missing on 'h1'"
	while read -r begins ends words; do
		dated_certificate key "$begins" "$ends" | cat key - >host/h1/relevo/www.pem
		is "$(findings service-certificate </dev/null | sed 's/.* on .h1. //; s/ [0-9-]*$//')" "$words"
	done <<-END
		-75 15
		-77 13 expires on
		-1 5
		-5 1 expires on
		-91 -1 expired on
	END
	mkdir host/h1/relevo/www.certs
	mv host/h1/relevo/www.pem host/h1/relevo/www.certs/01.pem
	dated_certificate key -1 89 | cat key - >host/h1/relevo/www.pem
	[[ $(findings service-certificate) == *"www.certs/01.pem' on 'h1' expired on "* ]]
}

@test "doctor finds a VM with io_uring on a host whose QEMU lacks it" {
	vm web "$PWD/shared/web"
	vm mail "$PWD/shared/mail"
	cluster 2
	touch said
	sed -i "s/<driver name='qemu'/& io='io_uring'/" host/h1/relevo/web.xml
	is "$(findings io-uring)" ''
	stand_in qemu-img :
	is "$(findings io-uring)" "'web' uses io_uring, which QEMU cannot use on 'h1'"
}

# bats test_tags=night
@test "doctor finds the wrong hypervisor, and an xendomains that saves VMs" {
	vm mail "$PWD/shared/mail" hypervisor=xen:///system
	cluster 2
	touch said
	echo XENDOMAINS_SAVE=/var/lib/xen/save >/etc/default/xendomains
	is "$(findings hypervisor)$(findings xendomains)" "'h1' does not run Xen, which these VMs need: mail"
	run_xen h1
	is "$(findings hypervisor)$(findings xendomains)" "xendomains saves or migrates the VMs that still run when 'h1' shuts down"
	on h1 'relevo doctor --timeout=60' | sed -n 's/^  run:  \(.*xendomains\)$/\1/p' | sh -e
	is "$(findings xendomains)" ''
}

@test "a new host that corosync.conf lists needs no fencing before it has joined, and the join can be repeated" {
	cluster 2
	plan join h3
	apply relevo_install_corosync_conf
	# As the controller of a member does at its start.
	cibadmin --modify --allow-create --scope nodes --xml-text '<node id="3" uname="h3"/>'
	run -0 /usr/sbin/crm_simulate --xml-file cib.xml --run
	[[ $output == *'OFFLINE: [ h3 ]'* && $output != *Fence* ]] || fail "$output"
	sed -i -e '1i # unfinished: relevo join h3' -e 's/^nodelist {/&\nnode {\nname: h3\nnodeid: 3\nring0_addr: 192.0.2.3\n}/' \
		host/h[12]/corosync/corosync.conf
	plan join h3
	run -1 grep -e 'stonith_admin --confirm' -e '<node_state' plan
	plan leave h3
	run -1 grep '^# unfinished: relevo join' plan
	sed -i '1s/h3/H3 h4/' host/h[12]/corosync/corosync.conf
	plan leave h3
	is "$(grep '^# unfinished: relevo join' plan)" '# unfinished: relevo join h4'
}

@test "a new host does not get the id of another node in the CIB, and join says that it ends the policy ignore" {
	property no-quorum-policy ignore
	cluster 2
	cibadmin --create --scope nodes --xml-text '<node id="3" uname="oldbox"/>'
	plan join h3
	grep -q 'nodeid: 4$' plan
	grep 'no-quorum-policy will be stop' said
	grep -q '^crm_attribute.*no-quorum-policy.*stop' plan
}

@test "leave erases a host that is off only if its corosync.conf still belongs to this cluster" {
	local edit
	cluster 3
	cibadmin --modify --xml-text '<node_state id="3" in_ccm="false" crmd="offline" join="down" expected="down"/>'
	plan leave h3
	grep -qx relevo_forget_cluster plan
	cp host/h3/corosync/corosync.conf ours.conf
	for edit in s/office/office2/ /cluster_name/d '/cluster_name/a key: c2VjcmV0'; do
		sed "$edit" ours.conf >host/h3/corosync/corosync.conf
		refused "has another corosync.conf or key" leave h3
	done
	cp ours.conf host/h3/corosync/corosync.conf
	echo ours | tee host/h{1,2}/corosync/authkey
	refused "has another corosync.conf or key" leave h3
	echo theirs >host/h3/corosync/authkey
	refused "has another corosync.conf or key" leave h3
	plan leave h3 --is-wiped
	run -1 grep -e relevo_forget_cluster -e '^# on.* h3' plan
	mkdir -p /var/lib/pacemaker/cib
	cp cib.xml /var/lib/pacemaker/cib/cib.xml
	refused "'h3' has another cluster name or key" join h3
	rm /var/lib/pacemaker/cib/cib.xml
	cp host/h{1,3}/corosync/authkey
	plan leave h3
	grep -qx relevo_forget_cluster plan
	sed -i 's/192.0.2.\([12]\)$/192.0.2.1\1/' host/h3/corosync/corosync.conf
	refused "has another corosync.conf or key" leave h3
	echo theirs >host/h3/corosync/authkey
	plan leave h3
	run -1 grep -e relevo_forget_cluster -e '^# on.* h3' plan
	rm host/h3/corosync/corosync.conf
	plan leave h3
	run -1 grep relevo_forget_cluster plan
}

@test "a join also restores the policy that an abandoned leave has saved" {
	property relevo-leave-policy stop
	cluster 3
	plan join h3
	grep -qx relevo_restore_quorum_policy plan
}

@test "join and leave refuse a no-quorum-policy that they cannot set, before their first step" {
	property no-quorum-policy stop
	stand_in votes 'echo ok 3 2 1:1:h1 2:1:h2 3:1:h3'
	mount --bind bin/votes /usr/libexec/relevo/votes
	cluster 3
	stops_early() { # WORDS SUBCOMMAND ARGUMENT...
		run -2 on h1 "relevo ${*:2} --yes"
		[[ ${lines[-1]} == *"nothing was done"*"$1"* ]] || fail "$output"
	}
	cibadmin --create --scope crm_config --xml-text \
		'<cluster_property_set id="night"><nvpair id="n1" name="no-quorum-policy" value="stop"/></cluster_property_set>'
	stops_early "2 property sets have no-quorum-policy" leave h3
	stops_early "2 property sets have no-quorum-policy" join h4
	cibadmin --delete --xml-text '<nvpair id="o.no-quorum-policy"/>'
	cibadmin --replace --xml-text '<cluster_property_set id="night"><rule id="r" score="0"><date_expression id="e"
		operation="lt" end="2020-01-01"/></rule><nvpair id="n1" name="no-quorum-policy" value="stop"/></cluster_property_set>'
	stops_early "no-quorum-policy depends on a rule" leave h3
	umount -l /usr/libexec/relevo/votes
}

@test "join copies the key that corosync.conf names" {
	cluster 3
	sed -i '/cluster_name/a keyfile: /etc/keys/ring' host/h{1..3}/corosync/corosync.conf
	plan join h4
	grep -qx 'relevo_copy_key_file h4' plan
	run -2 on h1 'relevo join h4 --yes'
	[[ ${lines[-1]} == *"nothing was done"*"/etc/keys/ring of corosync.conf is missing"* ]] || fail "$output"
}

@test "leave is refused while a remaining host shuts down" {
	cluster 3
	CIB_file=cib.xml crm_attribute --node h2 --lifetime reboot --name shutdown --update 1
	refused "'h2' is off" leave h3
}

@test "join checks that a host is not running before it confirms its fencing" {
	cluster 3
	cibadmin --modify --xml-text '<node_state id="3" in_ccm="false" crmd="offline" join="down" expected="member"/>'
	rm host/h3/corosync/corosync.conf
	plan join h3 --is-off
	is "$(grep -oE '^(relevo_check_not_member 192.0.2.1|stonith_admin --confirm h3)$' plan | xargs)" \
		'relevo_check_not_member 192.0.2.1 stonith_admin --confirm h3'
}

@test "a new host gets another UUID for libvirt only if another host has the same" {
	local conf=/etc/libvirt/libvirtd.conf before
	separate() { sh -ec "$(sed -n '/^relevo_[a-z_]*() ($/,/^)$/p' plan); relevo_separate_host_uuid $*"; }
	cluster 2
	plan join h3
	grep -q '^relevo_separate_host_uuid [^ ]*h3[^ ]* [^ ]*h1' plan
	stand_in systemctl 'pid=$(cat /run/libvirtd.pid); kill $pid; tail --pid=$pid -s 0.1 -f /dev/null; libvirtd --daemon 3>&-'
	before=$(<$conf)
	separate qemu:///system qemu:///system test:///default
	[ "$(<$conf)" = "$before" ]
	separate qemu:///system qemu:///system qemu+unix:///system
	is "$(grep -c '^host_uuid = "[0-9a-f-]\{36\}"$' $conf)" 1
	[ "$(grep ^host_uuid $conf)" != "$(grep ^host_uuid <<<"$before")" ]
	stand_in systemctl :
	run -1 separate qemu:///system qemu+unix:///system
}
