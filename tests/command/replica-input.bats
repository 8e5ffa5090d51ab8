#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# replica-input: what relevo change VM replica=HOST refuses and plans, and the numbers and addresses of new
# DRBD resources in a larger cluster (offline-hosts.bash). grow-cluster moves real replicas.
# shellcheck disable=SC2016 # the stand-ins expand their own variables
load ../support/offline-hosts.bash

UUID=11111111-2222-3333-4444-555555555555
TAG=relevo.web:replica.$UUID
MOVE=(change web replica=kvm-03)

resource() { # NAME MINOR PORT HOST HOST
	echo "resource $1 {
	device /dev/drbd$2; disk /dev/vg/$1; meta-disk /dev/vg/$1.md;
	net { shared-secret first; }
	on kvm-0$4 { address 10.0.0.$4:$3; }
	on kvm-0$5 { address 10.0.0.$5:$3; }
}"
}

old_bans() { # RESOURCE...
	local id
	for id; do
		echo "<rsc_location id='$id-not-on-kvm-03' rsc='$id' node='kvm-03' score='-INFINITY'/>"
	done
}

# Of the resources r0 and r1, on the first two hosts.
drbd_state() { # DISK PEER-DISK
	stand_in drbdsetup "for n in 0 1; do [ \$(uname -n) != kvm-03 ] && [ -e /etc/drbd.d/r\$n.res ] || continue
		echo exists resource name:r\$n role:Primary
		echo exists connection name:r\$n peer-node-id:1 conn-name:p connection:Connected role:Secondary
		echo exists device name:r\$n volume:0 minor:\$n disk:$1
		echo exists peer-device name:r\$n peer-node-id:1 conn-name:p volume:0 replication:Established peer-disk:$2
		done; echo exists -"
}

# The VM web of an earlier release runs on kvm-01, and has its home and its other replica on kvm-02. Each host
# has its own /etc/drbd.d, and a replication link.
web_runs() { # [CONSTRAINTS]
	domain web "<disk type='block'><source dev='/dev/drbd0'/><target dev='vda' bus='virtio'/></disk>
		<interface type='bridge'><source bridge='br0'/></interface>" "<uuid>$UUID</uuid>" | tee running.xml >/etc/relevo/web.xml
	write_cib "$(guest_entries web m0 r0 | sed "s|<nvpair id='m0.r'|<nvpair id='m0.c' name='role_by' value='consumer'/>&|")" \
		"$(ties web m0; old_bans web m0)<rsc_location id='web-home' rsc='web' node='kvm-02' score='100'/>${1-}" 3
	sed -i "/<status>/s|/>|><lrm id='1'><lrm_resources><lrm_resource id='web' class='ocf' provider='relevo' type='domain'><lrm_rsc_op \
id='web_last_0' operation='start' interval='0' call-id='2' rc-code='0' op-status='0' \
transition-key='2:5:0:11111111-1111-1111-1111-111111111111'/></lrm_resource></lrm_resources></lrm></node_state>|
		s|uname='kvm-03'/>|uname='kvm-03'><utilization id='u'><nvpair id='u.m' name='host_memory' value='4096'/></utilization></node>|" cib.xml
	mkdir -p kvm-02 kvm-03
	for number in 1 2 3; do
		/usr/sbin/ip address replace 10.0.0.$number/24 dev br0
	done
	resource r0 0 7788 1 2 | tee kvm-02/r0.res >/etc/drbd.d/r0.res
	printf '%s\n' '/dev/vg/r0|vg|1073741824|||' '/dev/vg/r0.md|vg|37748736|||' | tee volumes-kvm-01 >volumes-kvm-02
	stand_in ssh "while [ \"\$1\" != -- ]; do [ \"\$1\" != -Oexit ] || exit 0; shift; done
		exec unshare -mu sh -c \"echo \$2 >/proc/sys/kernel/hostname; mount --bind $WORK/\$2 /etc/drbd.d; \$3\""
	cp /etc/drbd.d/global_common.conf kvm-02
	cp /etc/drbd.d/global_common.conf kvm-03
	stand_in ip 'number=$(uname -n | tail -c 2); printf "1: eth inet %s\n" 192.0.2.$number/24 10.0.0.$number/24'
	stand_in virsh "case \$* in *dumpxml*) [ \$(uname -n) = kvm-01 ] && cat $WORK/running.xml ;; esac"
	drbd_state UpToDate UpToDate
}

set_attribute() { # NODE NAME VALUE
	CIB_file=$WORK/cib.xml crm_attribute --node "$1" --name "$2" --update "$3"
}

allowed() { # RESOURCE
	cibadmin --query --xpath "//rsc_location[@id='$1.allowed-hosts']" | sed -n 's/.* value="\([^"]*\)".*/\1/p' | xargs
}

@test "the VM loses the old host first, gets the new one after the resync, and the old volumes go last" {
	web_runs "<rsc_location id='drbd-fence-by-handler-r0-m0' rsc='m0'><rule id='f' role='Promoted' score='-INFINITY'>
		<expression id='f.e' attribute='#uname' operation='ne' value='kvm-02'/></rule></rsc_location>"
	set_attribute kvm-01 site north
	set_attribute kvm-03 site north
	plan "${MOVE[@]}"
	has "$(cat said)" "both replicas will be at the site 'north'"
	has "$(cat plan)" "relevo_check_same_volumes /dev/vg/r0 '' /dev/vg/r0.md ''"$'\n'"lvchange --quiet --addtag $TAG"
	# shellcheck disable=SC2053 # a pattern
	[[ $(cat plan) == '# on kvm-01'*$'\nrelevo_replica_check_readable '*'# on kvm-03'*"/dev/vg/r0 $TAG --size 1073741824b"*"--addtag $TAG /dev/vg/r0 /dev/vg/r0.md"*\
'relevo_drbd_check_primary_in_sync r0'*web.allows.kvm-01*'relevo_drbd_await_alone r0'*"check_uptodate 'the other host' r0"*\
'create-md --force r0'*\
m0.allows.kvm-03*'relevo_replica_await_resync r0'*'check_in_sync r0'*web.allows.kvm-03*'check_in_sync r0'*\
'# on kvm-02'*"relevo_remove_tagged_volumes $TAG"*"relevo_finish_volumes $TAG"* ]] || fail "$(cat plan)"
	[ "$(awk '/^# on / { hosts = $0 } /^drbdadm create-md/ { print hosts }' plan)" = '# on kvm-03' ]
	# The kept replica is checked on its own host, also before its configuration forgets the old replica.
	[ "$(awk '/^# on / { hosts = $0 } /^relevo_drbd_check_uptodate .the/ { print hosts }' plan | uniq)" = '# on kvm-01' ]
	[[ $(cat plan) == *'await_alone r0'*'relevo_drbd_check_uptodate '*'relevo_drbd_draft_peer '* ]] || fail "$(cat plan)"
	run_steps '^(relevo_cib_delete|cibadmin.*allows.kvm-01|relevo_drbd_(draft_peer|install_draft))'
	[ "$(allowed web), $(allowed m0)" = 'kvm-01, kvm-01' ]
	lacks "$(cibadmin --query --scope constraints)" kvm-02 kvm-03
	has "$(cat /etc/drbd.d/r0.res)" 'on kvm-03 { address 10.0.0.3:7788; }'
	lacks "$(cat /etc/drbd.d/r0.res)" 'secret first'

	# An interrupted run continues without the old replica, and never overwrites one that the cluster runs.
	drbd_state UpToDate Outdated
	plan "${MOVE[@]}"
	has "$(cat plan)" 'create-md --force r0'
	run_steps '^cibadmin.*m0.allows.kvm-03'
	cp /etc/drbd.d/r0.res kvm-03/r0.res.new
	ssh -- kvm-03 "$(grep ^drbdadm.--config-to-test plan)"
	mv kvm-03/r0.res.new kvm-03/r0.res
	sed "s/|||/|$TAG||/" volumes-kvm-01 >volumes-kvm-03
	plan "${MOVE[@]}"
	lacks "$(cat plan)" create-md
	run_steps '^cibadmin'
	[ "$(allowed web), $(allowed m0)" = 'kvm-01 kvm-03, kvm-01 kvm-03' ]

	# relevo recover --without leaves the same lists. With the VM on the target, the move deletes only the old replica.
	CIB_file=$WORK/cib.xml crm_attribute --name relevo-unfinished-vm.web.replica --update '1 time=1 host=kvm-01 directory=/ subject=web word=change note=replica-host:kvm-02'
	crm_simulate --xml-file cib.xml --op-inject web_stop_0@kvm-01=0 --op-inject web_start_0@kvm-03=0 --save-input moved.xml >/dev/null
	mv moved.xml cib.xml
	sed -i "s/|||/|$TAG||/" volumes-kvm-02
	drbd_state UpToDate UpToDate
	sed -i 's/!= kvm-03/!= kvm-02/' bin/drbdsetup
	sed -i s/kvm-01/kvm-03/ bin/virsh
	plan "${MOVE[@]}"
	lacks "$(cat plan)" create-md
	[ "$(awk '/^# on / { hosts = $0 } /^relevo_remove_tagged_volumes / { print hosts }' plan)" = '# on kvm-02' ]
}

@test "the old host takes along the ban from a change that it has missed" {
	web_runs "<rsc_location id='web.unprepared.2' rsc='web' node='kvm-02' score='-INFINITY'/>"
	plan "${MOVE[@]}"
	grep '^relevo_cib_delete .*web.unprepared.2' plan
}

@test "replica= and remove are refused if Pacemaker would not stop what they need stopped" {
	web_runs
	CIB_file=$WORK/cib.xml /usr/sbin/crm_resource --resource web --meta --set-parameter maintenance --parameter-value true
	refused 'web is in maintenance or unmanaged' "${MOVE[@]}"
	refused 'web is in maintenance or unmanaged' remove web
	crm_simulate --xml-file cib.xml --op-inject web_monitor_10000@kvm-01=1 --save-input failed.xml >/dev/null
	mv failed.xml cib.xml
	refused 'web is in maintenance or unmanaged' remove web
}

@test "remove is refused if Pacemaker would not stop the VM's DRBD resource" {
	web_runs
	sed -i "s|<lrm_resource id='web'.*</lrm_resource>|&\\n&|" cib.xml
	sed -i "/^<lrm_resource id='web'/{s/web/m0.p/g; s/domain/mirror/}" cib.xml # it runs beside the VM
	plan remove web
	CIB_file=$WORK/cib.xml /usr/sbin/crm_resource --resource m0 --meta --set-parameter is-managed --parameter-value false
	refused "does not manage 'm0'" remove web
}

@test "remove warns of a running resource that depends on the VM, and replica= does not" {
	web_runs "$(ties app web)"
	sed -i "s|<resources>|&<primitive id='app' class='ocf' provider='pacemaker' type='Dummy'/>|" cib.xml
	CIB_file=cib.xml crm_attribute --name stonith-enabled --update false
	crm_simulate --xml-file cib.xml --simulate --save-output up.xml >/dev/null
	mv up.xml cib.xml
	plan remove web
	has "$(cat said)" "warning: the cluster will also stop 'app'"
	lacks "$(cat said)" "'m0"
	plan "${MOVE[@]}"
	lacks "$(cat said)" 'will also' 'is not checked'
}

@test "a VM with io_uring does not get a host whose QEMU lacks it" {
	web_runs
	sed -i "s|<source dev=|<driver type='raw' io='io_uring'/>&|" running.xml /etc/relevo/web.xml
	stand_in qemu-img :
	refused "'web' uses io_uring, which QEMU cannot use on 'kvm-03'" "${MOVE[@]}"
}

@test "the target needs the VM's media and devices, except an optional CD" {
	web_runs
	sed -i "s|<interface|<disk type='file' device='cdrom'><source file='/srv/a.iso' startupPolicy='optional'/><target dev='sda'/></disk>&|" \
		/etc/relevo/web.xml
	plan "${MOVE[@]}"
	sed -i "s| startupPolicy='optional'||" /etc/relevo/web.xml
	refused "there is no '/srv/a.iso'" "${MOVE[@]}"
	sed -i "s|cdrom|floppy|; s|sda|fda|" /etc/relevo/web.xml
	refused "there is no '/srv/a.iso'" "${MOVE[@]}"
	sed -i "s|<interface type='bridge'|<interface type='hostdev'|" /etc/relevo/web.xml
	refused 'uses a device of its host' "${MOVE[@]}"
}

@test "the old host keeps a file unless its file system is known to be local" {
	local scripts=$TESTS/../command/relevo/remote/scripts type
	for type in xfs nfs vboxsf; do
		touch $type.xml
		stand_in stat "echo $type"
		sh -ec ". $scripts/facts.sh; . $scripts/drbd.sh; relevo_remove_local_files $type.xml"
	done
	[ "$(echo {xfs,nfs,vboxsf}.xm*)" = 'xfs.xm* nfs.xml vboxsf.xml' ]
}

@test "nothing is deleted or overwritten without proof" {
	web_runs
	drbd_state Inconsistent UpToDate
	refused "'r0' is not UpToDate on 'kvm-01'" "${MOVE[@]}"
	drbd_state UpToDate UpToDate
	CIB_file=$WORK/cib.xml crm_attribute --name relevo-unfinished-vm.web.replica --update 1
	refused "replica of 'web' has not finished" remove web
	refused "replica of 'web' has not finished" change web memory=64M
	echo '/dev/vg/r0|vg|1073741824|relevo.web:replica.another||' >volumes-kvm-03
	refused "there is a volume '/dev/vg/r0' on 'kvm-03'" "${MOVE[@]}"
	rm volumes-kvm-03
	sed -i 's/r0.md/&[0]/' kvm-02/r0.res
	resource r1 1 7789 2 3 | sed 's/r1.md/r0.md[1]/' >kvm-02/r1.res
	refused "'/dev/vg/r0.md' on 'kvm-02' is not an LVM volume that only 'web' uses" "${MOVE[@]}"
}

record() { # RESULT: as relevo verify has left it
	CIB_file=$WORK/cib.xml /usr/sbin/crm_resource --quiet --resource m0.p --meta --set-parameter relevo-last-verify \
		--parameter-value "1 1700000000 $1"
}

@test "a DRBD resource that is only in the file of drbdconf is refused" {
	web_runs
	sed -i "s|<nvpair id='m0.r'|<nvpair id='m0.f' name='drbdconf' value='/etc/own.conf'/>&|" cib.xml
	plan remove web
	rm /etc/drbd.d/r0.res kvm-02/r0.res
	refused "'r0' is only in '/etc/own.conf'" remove web
}

@test "no command gives up a replica while the remaining one is known to be damaged" {
	web_runs
	stand_in vgs 'case $* in *pv_name*) ;; *) for group in vg new; do echo "$group|$group-$(uname -n)|4398046511104|4194304"; done ;; esac'
	record 'different 4'
	for command in "${MOVE[*]}" 'change web vda@new' 'remove web --keep-disk' 'snapshot web'; do
		# shellcheck disable=SC2086 # several words
		refused 'its replicas differ' $command
	done
	record 'unreadable 0 kvm-01'
	refused "read error on 'kvm-01'" "${MOVE[@]}"
	refused "read error on 'kvm-01'" change web vda@new

	# The replica with the read error may be given up. Each source is read before its resync.
	record 'unreadable 0 kvm-02'
	plan change web vda@new
	[ "$(awk '/^# on / { host = $3 } /^relevo_(replica_check_readable|drbd_switch_disk) / { print host, $1 }' plan | xargs)" = \
		'kvm-01 relevo_replica_check_readable kvm-02 relevo_drbd_switch_disk kvm-02 relevo_replica_check_readable kvm-01 relevo_drbd_switch_disk' ]
}

# bats test_tags=night
@test "if the kept disk fails, the old replica stays, and the refusals name the ways out" {
	web_runs
	plan "${MOVE[@]}"
	run_steps '^(relevo_cib_delete|cibadmin.*allows.kvm-01|relevo_drbd_(draft_peer|install_draft))'
	sed -i "s/|||/|$TAG||/" volumes-kvm-02
	drbd_state Diskless UpToDate
	refused 'drbdadm create-md r0 and drbdadm attach r0' "${MOVE[@]}"
	drbd_state Diskless Inconsistent
	refused 'without create-md; or return to the old replica' "${MOVE[@]}"
	CIB_file=$WORK/cib.xml crm_attribute --name relevo-unfinished-vm.web.replica --update 1
	refused 'how to dismiss it' remove web
	CIB_file=$WORK/cib.xml crm_attribute --name relevo-unfinished-vm.web.replica --delete
	plan remove web
	lacks "$(cat plan)" kvm-02

	# The return to the old replica, as in docs/drbd.md.
	sed -i 's/value="kvm-01"/value="kvm-02"/; s/operation="start"/operation="stop"/' cib.xml
	drbd_state UpToDate DUnknown
	plan "${MOVE[@]}"
	has "$(cat plan)" 'kvm-02:/etc/drbd.d/r0.res kvm-03:' 'create-md --force r0'
	lacks "$(grep -v '^[[:blank:]]' plan)" "relevo_remove_tagged_volumes $TAG"
}

# bats test_tags=night
@test "a firewall that rejects DRBD's port is found before the old replica stops" {
	web_runs
	stand_in timeout '[ $2 != systemd-socket-activate ] || { shift; set -- 1 "$@"; }; exec /usr/bin/timeout "$@"'
	stand_in sleep :
	nft 'table inet relevo { chain in { type filter hook input priority 0; tcp dport 7788 reject; }; }'
	run relevo "${MOVE[@]}" --print
	nft delete table inet relevo
	[ "$status" = 2 ]
	has "$output" 'no connection arrives at TCP port 7788 of 10.0.0.3'
}

# bats test_tags=night
@test "a host that cannot take the replica is refused" {
	web_runs
	refused 'cannot be combined' "${MOVE[@]}" memory=1G
	refused "no node 'kvm-09'" change web replica=kvm-09
	resource r1 0 7789 2 3 >kvm-03/r1.res
	refused "/dev/drbd0 of DRBD resource 'r0' is in use on 'kvm-03'" "${MOVE[@]}"
	resource r1 1 7788 2 3 >kvm-03/r1.res
	refused 'TCP port 7788' "${MOVE[@]}"
	rm kvm-03/r1.res
	resource r0 0 7788 2 3 >kvm-03/r0.res
	refused "'kvm-03' has another DRBD resource 'r0'" "${MOVE[@]}"
	rm kvm-03/r0.res
	sed -i s/br0/br7/ /etc/relevo/web.xml
	refused "no interface 'br7'" "${MOVE[@]}"
	sed -i s/br7/br0/ /etc/relevo/web.xml
	stand_in ip 'echo 1: eth inet 10.9.0.3/8'
	refused 'TCP port 7788 of 10.9.0.3 is unreachable' "${MOVE[@]}"
	echo 'common { net { protocol A; } }' >>kvm-03/global_common.conf
	refused "option 'protocol' differs" "${MOVE[@]}"
	cp kvm-02/global_common.conf kvm-03
	stand_in ip 'echo 1: eth inet 192.0.2.3/24'
	refused 'no address in the network of 10.0.0.1' "${MOVE[@]}"
	web_runs "<rsc_location id='own' rsc='web' node='kvm-03' score='-INFINITY'/>"
	refused "a constraint keeps 'web' away from 'kvm-03'" "${MOVE[@]}"
	web_runs "<rsc_location id='own' rsc='web' node='kvm-03' score='500'/>"
	CIB_file=$WORK/cib.xml crm_attribute --name stonith-enabled --update false
	refused "would restart 'web' on 'kvm-03'" "${MOVE[@]}"
	stand_in vgs 'echo "vg|$(uname -n)|1073741824|4194304"'
	refused "'vg' on 'kvm-03' lacks 36 MiB" "${MOVE[@]}"
	set_attribute kvm-03 zone dmz
	refused "'kvm-03' is in the zone 'dmz'" "${MOVE[@]}"
	sed -i s/host_memory/other/ cib.xml
	refused "'kvm-03' is not a VM host" "${MOVE[@]}"
}

# bats test_tags=night
@test "a VM whose replica cannot move is refused, and one that has it there is left alone" {
	web_runs
	plan change web replica=kvm-02
	[ ! -s plan ]
	drbd_state UpToDate Inconsistent
	refused 'not connected to an UpToDate replica' "${MOVE[@]}"
	drbd_state UpToDate UpToDate
	echo '/dev/vg/saved|vg|1073741824||r0|' >>volumes-kvm-02
	refused "'/dev/vg/saved' on 'kvm-02' would be lost" "${MOVE[@]}"
	resource r1 1 7789 1 2 >>/etc/drbd.d/r0.res
	refused 'give it a file of its own' "${MOVE[@]}"
	use_drbd 9.2.16
	resource r0 0 7788 1 2 | sed 's/on kvm-0\(.\) {/& node-id \1;/' | tee kvm-02/r0.res >/etc/drbd.d/r0.res
	refused 'only with DRBD 8.4' "${MOVE[@]}"
	sed -i '$s/^/on q { node-id 0; disk none; address 10.0.0.9:7788; } connection-mesh { hosts kvm-01 kvm-02 q; }/' /etc/drbd.d/r0.res
	refused 'neither a tiebreaker' "${MOVE[@]}"
	sed -i 's/operation=.start./operation="stop"/' cib.xml
	refused 'either replica could be meant' "${MOVE[@]}"
	sed -i "s|<interface|<disk type='file'><source file='/srv/x.raw'/><target dev='vdb'/></disk>&|" /etc/relevo/web.xml
	refused "'vdb' of 'web' is not on one of" "${MOVE[@]}"
}

# bats test_tags=night
@test "the firmware store moves too, the CPU must suit, and a host that is too small breaks N+1" {
	web_runs
	sed -i "s|</devices>|<tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm>&|" /etc/relevo/web.xml
	refused 'firmware=replicated' "${MOVE[@]}"
	resource r1 1 7789 1 2 | tee kvm-02/r1.res >/etc/drbd.d/r1.res
	printf '%s\n' '/dev/vg/r1|vg|4194304|||' '/dev/vg/r1.md|vg|37748736|||' | tee -a volumes-kvm-01 >>volumes-kvm-02
	sed -i "s|name='mirrors' value='r0'/>|name='mirrors' value='r0 r1'/><nvpair id='s' name='firmware_store' value='/dev/drbd1'/>|
		s|</resources>|$(mirror_entries m1 r1 | tr -d '\n' | sed "s|<nvpair|<nvpair id='m1.c' name='role_by' value='consumer'/>&|")&|
		s|</constraints>|$(ties web m1)$(old_bans m1)&|" cib.xml
	for name in kvm-01 kvm-02; do
		CIB_file=$WORK/cib.xml crm_attribute --utilization --node $name --name host_memory --update 8192
	done
	CIB_file=$WORK/cib.xml crm_attribute --name placement-strategy --update balanced
	CIB_file=$WORK/cib.xml /usr/sbin/crm_resource --utilization --resource web --set-parameter host_memory --parameter-value 6000
	plan "${MOVE[@]}"
	has "$(cat plan)" 'create-md --force r0 r1' m1.allows.kvm-03
	has "$(cat said)" N+1
	sed -i "s|<os>|<cpu mode='host-model'/>&|" /etc/relevo/web.xml
	sed -i 's|esac|*domcap*) echo "<c><cpu><mode name=\\"host-model\\">$(uname -n)</mode></cpu></c>" ;; &|' bin/virsh
	refused 'have different CPUs' "${MOVE[@]}"
}

# bats test_tags=night
@test "a new pair uses the replication link, and numbers that are free on all hosts" {
	web_runs
	resource r1 1 7782 2 4 >kvm-02/r1.res
	rm bin/virsh /etc/drbd.d/r0.res
	plan add db --image=system.qcow2 --memory=128M --hosts=kvm-01,kvm-03
	has "$(input ^relevo_drbd_write_file)" /dev/drbd2 'address 10.0.0.1:7783' 'address 10.0.0.3:7783'
}
