#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# host-health: the rounds of relevo health on host a, with its real links and disks and Pacemaker's real scheduler.
# The other hosts are only their reports, and a preloaded library lets the time pass. The suites partial-failures*
# have whole clusters.
# shellcheck disable=SC2030,SC2031 # setup resets the lists of resources for each test
load ../support/simulated-cluster.bash

eval "cluster_$(declare -f setup)"
eval "cluster_$(declare -f teardown)"

setup_file() {
	cc -shared -fPIC -o "$BATS_FILE_TMPDIR/later.so" "$TESTS/support/later.c"
}

setup() {
	cluster_setup
	stand_in attrd_updater "cd $PWD && exec python3 -SB $TESTS/support/health_attributes.py \"\$@\""
	stand_in corosync-cmapctl 'exit 1'
	stand_in cibadmin "CIB_file=$PWD/cib.xml exec /usr/sbin/cibadmin \"\$@\""
	ip link add br0 up type bridge
	ip link add eno1 up master br0 type veth peer name switch
	ip link set switch up
	ip address add 192.0.2.1/24 dev br0
	mkdir -p /srv/images
	mount -t tmpfs -o size=4M images /srv/images
	CLOCK=0 SUFFERING=() ANSWERING=(b)
}

teardown() {
	await_jobs
	ip link delete eno1
	ip link delete br0
	umount -l /srv/images
	rm -rf /run/relevo /dev/lun
	cluster_teardown
}

await_jobs() {
	local lock
	for lock in /run/relevo/health-{inventory,reads}.lock; do
		[ ! -e "$lock" ] || flock "$lock" true
	done
}

guest() { # NAME HOME DISK [META-ATTRIBUTE=VALUE...]
	local source="type='file'><source file='$3'"
	[[ $3 != /dev/* ]] || source="type='block'><source dev='$3'"
	[[ $3 = /dev/* ]] || echo data >"$3"
	cat >"/etc/relevo/$1.xml" <<-END
		<domain type='kvm'><name>$1</name><devices><disk device='disk' $source/><target dev='vda'/></disk>
		<interface type='bridge'><source bridge='br0'/></interface></devices></domain>
	END
	PARAMETER=${PARAMETER-io_timeout=180s} vm "$1" 1 "$2" allow-migrate=true "${@:4}"
}

address() { # NAME HOME
	pairs instance_attributes "$1" ip=192.0.2.100
	RESOURCES+="<primitive id='$1' class='ocf' provider='relevo' type='vip'>$XML</primitive>"
	constraint "<rsc_location id='$1-home' rsc='$1' node='$2' score='100'/>"
}

# Lets this time pass, and runs a round. The other hosts answer, and the cluster acts.
round() { # [SECONDS]
	local name
	CLOCK=$((CLOCK + ${1-5}))
	for name in "${SUFFERING[@]}"; do
		printf 'relevo-state 1\nrenewed=%s\n' $((1 << 50)) >"/run/relevo/suffering-$name"
	done
	LD_PRELOAD=$BATS_FILE_TMPDIR/later.so LATER_SECONDS=$CLOCK relevo health --check --timeout=60s
	[ -n "${HANGS-}" ] || await_jobs
	attrd_updater answer "${ANSWERING[@]}"
	settle
}

begin() { # [PROPERTY=VALUE...]
	local host
	start_cluster relevo-health-checks=true "$@"
	round
	for host in "${ANSWERING[@]}"; do attrd_updater report "$host"; done
	until_true 10 test -s /run/relevo/health-inventory.json
	round
}

pair() {
	host a -
	host b -
	guest web a /srv/images/web.img
	address vip a
}

# As its monitor marks a VM that is paused or stalled.
suffers() { # VM...
	SUFFERING=("$@")
}

is_marked() { # VM
	[ -e "/run/relevo/abandoned-$1" ] || [ -e "/run/relevo/stranded-$1" ]
}

count_constraints() {
	grep -c '<rsc_location id="relevo-health-' cib.xml || :
}

@test "a dead uplink is reported, the address leaves before the VM, and nothing returns while the link flaps" {
	pair
	begin
	cibadmin --modify --xml-text "<nvpair id='d1' name='resource-stickiness' value='0'/>"
	run -0 relevo health
	has '^a: healthy' '^b: healthy'
	ip link set switch down
	round
	run -0 relevo health
	round
	[ "$(places vip web)" = 'b a' ]
	run -1 status
	has 'a: .*vip.*eno1' 'web.*eno1'
	round 20
	[ "$(places vip web)" = 'b b' ]
	run ! is_marked web
	run -2 relevo move web a "${OPTIONS[@]}"
	has eno1
	ip link set switch up
	round
	run -0 relevo health
	ip link set switch down
	round 50
	ip link set switch up
	round 50
	[ "$(places vip web)" = 'b b' ]
	round 15
	[ "$(places vip web)" = 'a a' ]
	[ "$(count_constraints)" = 0 ]
}

@test "nothing moves for a short fault, for one that all hosts have, or to a host that does not answer" {
	pair
	begin
	ip link set switch down
	round
	ip link set switch up
	round
	attrd_updater report b uplink:vip uplink:web
	ip link set switch down
	round
	round 100
	run -1 relevo health
	has 'no other host is known to be better'
	ANSWERING=()
	attrd_updater report b
	round
	round 60
	run -1 relevo health
	has 'does not answer'
	[ "$(places vip web) $(count_constraints)" = 'a a 0' ]
	attrd_updater answer b
	round
	[ "$(places vip web)" = 'b b' ]
}

@test "a move to a host with a fault is refused, unless the present host has the same one" {
	pair
	begin
	attrd_updater report a lack:web
	attrd_updater report b uplink:web
	run -2 relevo move web b --timeout=60s </dev/null
	has 'its uplink is bad'
	attrd_updater report a uplink:web
	run -2 relevo move web b --timeout=60s </dev/null
	has 'cannot prompt'
}

@test "a service does not leave if another one would have to stop for it" {
	host a 4
	host b 1
	guest web a /srv/images/web.img priority=10
	guest mail b /srv/images/mail.img
	allow mail b
	begin placement-strategy=utilization
	ip link set switch down
	round
	round 30
	[ "$(places web mail)" = 'a b' ]
	run -1 relevo health
	has 'web stays there.* mail would have to stop'
}

@test "a VM is given up for errors of its LUN only when another host has had the LUN for a while" {
	host a -
	host b -
	ln -s /dev/zero /dev/lun
	guest web a /dev/lun
	PARAMETER='' guest old a /dev/lun
	guest mail a /srv/images/mail.img
	begin
	attrd_updater report b storage-errors:web:over
	rm /dev/lun
	suffers web old
	round 10
	round 100
	attrd_updater report b
	round
	round 15
	[ "$(places web)" = a ]
	run ! is_marked web
	round
	[ "$(places web old mail)" = 'b a a' ]
	[ -e /run/relevo/stranded-web ]
	[ ! -e /run/relevo/abandoned-web ]
	run -1 status
	has 'web.*/dev/lun' 'old stays there.*io_timeout'
	ln -s /dev/zero /dev/lun
	round
	run ! is_marked web
}

@test "with hung storage, the healthy VMs leave first, and one that cannot migrate keeps the host from being fenced" {
	host a -
	host b -
	host c -
	mkdir /srv/images/nfs
	PARAMETER=io_timeout=2min guest web a /srv/images/nfs/web.img
	guest mail a /srv/images/nfs/mail.img
	guest fixed a /srv/images/fixed.img
	constraint "<rsc_location id='web-not-c' rsc='web' node='c' score='-INFINITY'/>"
	stand_in votes 'echo ok 3 2 1:1:a 2:1:b 3:1:c'
	mount --bind bin/votes /usr/libexec/relevo/votes
	begin
	crm_resource --resource fixed --meta --set-parameter allow-migrate --parameter-value false
	rm /srv/images/nfs/web.img
	mkfifo /srv/images/nfs/web.img # an open() of it hangs
	suffers web
	round 10
	HANGS=1
	round 15
	run -2 relevo restart web --timeout=60s </dev/null
	has '^Warning: .*/srv/images/nfs.* fenced' 'cannot prompt'
	run -2 relevo move web b "${OPTIONS[@]}"
	has 'nothing was moved: .* fenced'
	round 25
	round
	[ "$(places web mail fixed)" = 'a a a' ]
	round 30
	round
	[ "$(places web mail fixed)" = 'a b a' ]
	round 20
	round 20
	run -1 relevo health
	has 'web stays there.* fenced.* fixed'
	run ! is_marked web
	crm_resource --resource fixed --meta --set-parameter allow-migrate --parameter-value true
	round
	[ "$(places web fixed)" = 'a b' ]
	run ! is_marked web
	round
	[ "$(places web)" = b ]
	is_marked web
	: <>/srv/images/nfs/web.img
}

# bats test_tags=night
@test "io_timeout counts from when the VM suffers, not from when its directory began to hang" {
	PARAMETER=io_timeout=45s pair
	stand_in votes 'echo ok 3 2 1:1:a 2:1:b 3:1:c'
	mount --bind bin/votes /usr/libexec/relevo/votes
	begin
	rm /srv/images/web.img
	mkfifo /srv/images/web.img
	round 10
	HANGS=1
	for seconds in 15 25 25; do round $seconds; done
	# The mark of one monitor, which is older than a minute at the end.
	now=$(python3 -Sc 'import time; print(int(time.monotonic()))')
	printf 'relevo-state 1\nrenewed=%s\n' $(((now + CLOCK - 30) * 1000)) >/run/relevo/suffering-web
	for seconds in 5 5 25; do round $seconds; done
	[ "$(places web)" = a ]
	for seconds in 15 5; do round $seconds; done
	[ "$(places web)" = b ]
	: <>/srv/images/web.img
}

@test "a host that lacks a bridge is not counted on, and a failover prefers another host" {
	host a -
	host b -
	host c -
	guest web b /srv/images/web.img
	guest db b /srv/images/db.img
	constraint "<rsc_location id='db-not-c' rsc='db' node='c' score='-INFINITY'/>"
	constraint "<rsc_location id='web-second' rsc='web' node='a' score='50'/>"
	ANSWERING=(b c)
	begin
	ip link set br0 name br1
	round 30
	round 10
	round
	ip link set br1 name br0
	run -1 status
	has "a: cannot start web, db: .*'br0'" "b: if it failed now, db would not run: on a, .*'br0'" 'web .*moves to c'
	round 10
	round
	run -0 relevo health
	[ "$(count_constraints)" = 0 ]
}

@test "a running VM whose port has left its bridge is reported" {
	pair
	printf 'tuntap add %s mode tap\nlink set %s master br0\n' vnet7{,} vnet8{,} | ip -batch -
	mkdir -p /run/libvirt/qemu
	cat >/run/libvirt/qemu/web.xml <<-END
		<domstatus state='running'><domain type='kvm'><name>web</name><devices>
		<interface type='bridge'><source bridge='br0'/><target dev='vnet7'/></interface>
		<interface type='network'><source network='lan'/><actual type='bridge'><source bridge='br0'/></actual>
		<target dev='vnet8'/></interface></devices></domain></domstatus>
	END
	begin
	round 30
	run -0 relevo health
	printf 'link set %s nomaster\n' vnet7 vnet8 | ip -batch -
	for seconds in 30 10 5; do round $seconds; done
	printf 'link delete %s\n' vnet7 vnet8 | ip -batch -
	rm /run/libvirt/qemu/web.xml
	run -1 status
	has 'a: .*vnet7 of web is not on its bridge br0' 'vnet8 of web'
	[ "$(places web)" = a ]
}

@test "a host that has recovered decides again at once when its peer is cut off" {
	pair
	begin
	ip link set switch down
	round
	round
	[ "$(places vip)" = b ]
	ip link set switch up
	round
	round
	grep -q 'id="relevo-health-1.vip"' cib.xml
	attrd_updater report b uplink:vip
	round
	run -1 grep 'id="relevo-health-1.vip"' cib.xml
}

@test "full storage and a read-only state directory are reported, and move nothing" {
	pair
	begin
	run ! dd if=/dev/zero of=/srv/images/filler bs=1M
	mkdir -p /var/lib/corosync
	mount -t tmpfs -o ro state /var/lib/corosync
	round 10
	round 100
	umount -l /var/lib/corosync
	run -1 status
	has 'web: .*/srv/images is full' 'cannot start services: .*/var/lib/corosync is read-only'
	[ "$(places vip web)" = 'a a' ]
}

@test "a stop and a move say first that a process which holds the VM's volume would get the host fenced" {
	host a -
	host b -
	mknod /dev/lun b 147 77
	PARAMETER=volume_group=san guest web a /dev/lun
	start_cluster
	python3 -Sc 'import os, time
os.open("/dev/lun", os.O_PATH)
print(os.getpid(), flush=True)
time.sleep(60)' >holder 3>&- &
	until_true 5 test -s holder
	run -2 relevo stop web --timeout=60s </dev/null
	has "^Warning: process $(<holder) .*'/dev/lun'.* fenced" 'cannot prompt'
	run -2 relevo move web b "${OPTIONS[@]}"
	has "nothing was moved: process $(<holder) .* fenced"
	kill_and_wait -KILL --pid "$(<holder)"
}

@test "a stop warns of a fencing as soon as the VM's monitor has seen a hung disk" {
	pair
	start_cluster
	sed -i "0,/<lrm_resource id=\"web\"[^>]*>/s//&<lrm_rsc_op id='web_monitor_10000' operation='monitor' call-id='99' \
rc-code='190' op-status='0' interval='10000' last-rc-change='$((EPOCHSECONDS + 5))' exit-reason='gets no answer from a disk' \
transition-key='2:5:0:11111111-1111-1111-1111-111111111111'\/>/" cib.xml
	run -2 relevo stop web --limit=2s --timeout=60s </dev/null
	has '^Warning: .*no answer from a disk.* fenced'
}

@test "a VM is sent to one host of a pool, so that the plan cannot change halfway, and a fence device leaves too" {
	host a -
	host b -
	host c -
	guest web a /srv/images/web.img
	RESOURCES+="<primitive id='fence-b' class='stonith' type='fence_ipmi'/>"
	constraint "<rsc_location id='fence-b-home' rsc='fence-b' node='a' score='100'/>"
	constraint "<rsc_location id='fence-b-not-b' rsc='fence-b' node='b' score='-INFINITY'/>"
	constraint "<rsc_location id='web-second' rsc='web' node='c' score='50'/>"
	ANSWERING=(b c)
	begin
	ip link set switch down
	round
	round 30
	[ "$(places web fence-b)" = 'c c' ]
	[ "$(xmllint --xpath "//rsc_location[@rsc='web']//expression/@value" cib.xml | xargs)" = value=c ]
}

@test "it watches a LUN that is named like a volume, a pool's volume, and the bridge of a libvirt network" {
	host a -
	host b -
	mkdir -p /dev/mapper
	ln -s /dev/zero /dev/mapper/vm-web
	guest web a /dev/mapper/vm-web
	guest db a /srv/images/db.img
	sed -i "s|type='file'><source [^>]*|type='volume'><source pool='images' volume='db.img'/|
		s|type='bridge'><source bridge='br0'|type='network'><source network='lan'|" /etc/relevo/db.xml
	stand_in pvs :
	stand_in virsh "case \$* in *vol-path*) echo /srv/images/db.img ;;
		*net-dumpxml*) printf '%s\n' \"<forward mode='bridge'/>\" \"<bridge name='br0'/>\" ;; esac"
	begin
	rm /dev/mapper/vm-web
	mount -o remount,ro /srv/images
	ip link set switch down
	round 10
	round 10
	run -1 relevo health
	has 'storage for web: .*vm-web' 'storage for db: .*/srv/images' 'network for web, db: .*eno1'
}

@test "the image of a VM that waits for a clone is watched" {
	pair
	RESOURCES+="<clone id='daemons'><primitive id='daemon' class='ocf' provider='pacemaker' type='Dummy'/></clone>"
	constraint "<rsc_order id='web-after' first='daemons' then='web'/>"
	begin
	mount -o remount,ro /srv/images
	round 10
	round 10
	run -1 relevo health
	has 'storage for web: .*/srv/images'
}

stays() { # REASON: web is on a, and neither a constraint nor a mark would end it
	[ "$(places web) $(count_constraints)" = 'a 0' ]
	run ! is_marked web
	run -1 relevo health
	has "web stays there.* $1"
}

set_attribute() { # HOST NAME [VALUE]
	if [ -n "${3-}" ]; then
		crm_attribute --node "$1" --lifetime reboot --name "$2" --update "$3"
	else
		crm_attribute --node "$1" --lifetime reboot --name "$2" --delete
	fi
}

mirror() { # NAME
	pairs instance_attributes "$1" "drbd_resource=$1"
	RESOURCES+="<clone id='$1-clone'><primitive id='$1' class='ocf' provider='relevo' type='mirror'>$XML</primitive></clone>"
}

# bats test_tags=night
@test "a VM with hung storage stays while its host cannot be fenced, is needed for quorum, or has the only replica" {
	host a -
	host b -
	mirror r0
	PARAMETER=io_timeout=20s guest web a /srv/images/web.img
	PARAMETER='' guest old a /srv/images/old.img
	stand_in votes "cat $PWD/votes"
	echo ok 2 2 1:1:a 2:1:b >votes
	mount --bind bin/votes /usr/libexec/relevo/votes
	begin
	rm /srv/images/web.img
	mkfifo /srv/images/web.img
	suffers web
	round 10
	HANGS=1
	round 15
	round 25
	round 25
	stays 'lose quorum'
	echo ok 3 2 1:1:a 2:1:b 3:1:c >votes
	crm_attribute --name stonith-enabled --update false
	round
	stays 'cannot be fenced'
	crm_attribute --name stonith-enabled --delete
	set_attribute a mirror-r0-only-copy 1
	round
	stays 'only UpToDate replica of r0'
	set_attribute a mirror-r0-only-copy
	round
	[ "$(places web old)" = 'a a' ] # nothing shows that a migration of old would not hang
	crm_resource --resource old --meta --set-parameter target-role --parameter-value Stopped
	settle
	round
	[ "$(places web)" = b ]
	: <>/srv/images/web.img
}

@test "a VM on DRBD leaves only for a host whose replica is current" {
	host a -
	host b -
	mirror r0
	PARAMETER=mirrors=r0 guest web a /srv/images/web.img
	begin
	set_attribute a mirror-r0-only-copy 1
	ip link set switch down
	round
	round 50
	round
	stays 'current replica'
	cibadmin --create --scope constraints --xml-text "<rsc_location id='drbd-fence-by-handler-r0-r0-clone' rsc='r0-clone'>
		<rule id='fence' role='Promoted' score='-INFINITY'><expression id='fence-a' attribute='#uname' operation='ne' value='a'/></rule>
		</rsc_location>"
	set_attribute a mirror-r0-only-copy
	round
	stays 'current replica'
	cibadmin --delete --xml-text "<rsc_location id='drbd-fence-by-handler-r0-r0-clone'/>"
	round
	[ "$(places web)" = b ]
}

@test "a service leaves only for a host that has answered this fault, and is not being evacuated" {
	host a -
	host b -
	host c -
	host d -
	guest web a /srv/images/web.img
	ANSWERING=(b c d)
	begin
	set_attribute b relevo-health '{"version":1,"answers":["1/1/1"]}'
	set_attribute c relevo-health '{"version":1,"evacuating":true}'
	ANSWERING=(c)
	ip link set switch down
	round
	round 50
	stays 'does not answer'
	ANSWERING=(c d)
	round
	round
	[ "$(places web)" = d ]
}

@test "a host answers only after it has read its disks, and not while it doubts them" {
	host a -
	host b -
	ln -s /dev/zero /dev/lun
	guest web b /dev/lun
	begin
	exec {lock}</run/relevo/health-reads.lock
	flock "$lock" # as a job that has begun before the question
	set_attribute b relevo-health '{"version":1,"question":"2/1/1"}'
	HANGS=1 round
	exec {lock}<&-
	run -1 grep -q answers cib.xml
	round
	round
	grep -q answers cib.xml
	rm /dev/lun
	set_attribute b relevo-health '{"version":1,"question":"2/2/1"}'
	round 1
	round 1
	run -1 grep -q answers cib.xml
}

@test "a VM does not leave a dead uplink before its storage has been read again" {
	host a -
	host b -
	guest web a /srv/images/web.img
	begin
	exec {lock}</run/relevo/health-reads.lock
	flock "$lock"
	ip link set switch down
	HANGS=1 round
	HANGS=1 round 30
	exec {lock}<&-
	[ "$(places web)" = a ]
	round
	round
	[ "$(places web)" = b ]
}

@test "a VM is not marked if it is unmanaged, if it cannot move, or if its constraint cannot be written" {
	host a -
	host b -
	ln -s /dev/zero /dev/lun
	guest web a /dev/lun resource-stickiness=INFINITY
	begin
	rm /dev/lun
	suffers web
	round 10
	round 30
	stays stickiness
	crm_resource --resource web --meta --delete-parameter resource-stickiness
	crm_resource --resource web --meta --set-parameter is-managed --parameter-value false
	round
	run ! is_marked web
	[ "$(count_constraints)" = 0 ]
	crm_resource --resource web --meta --delete-parameter is-managed
	mv bin/cibadmin bin/working
	# shellcheck disable=SC2016 # the stand-in expands them
	stand_in cibadmin 'case $1 in --modify | --patch) exit 1 ;; esac; exec working "$@"'
	round 30
	round
	run ! is_marked web
	mv bin/working bin/cibadmin
	round
	is_marked web
}

@test "a round keeps the constraints of other hosts and of the administrator" {
	pair
	constraint "<rsc_location id='relevo-health-mine' rsc='web' node='a' score='1'/>"
	constraint "<rsc_location id='relevo-health-2.web' rsc='web' node='a' score='1'/>"
	begin
	round 30
	[ "$(count_constraints)" = 2 ]
}

@test "the plan does not change during a migration" {
	pair
	guest mail a /srv/images/mail.img
	begin
	stand_in settle :
	cibadmin --modify --allow-create --scope status --xml-text "<node_state id='1'><lrm id='1'><lrm_resources>
		<lrm_resource id='mail'><lrm_rsc_op id='mail_pending'
		operation='migrate_to' operation_key='mail_migrate_to_0' call-id='-1' rc-code='193' op-status='-1' interval='0'
		transition-key='1:1:0:x' transition-magic='-1:193;1:1:0:x' last-rc-change='$((EPOCHSECONDS + 60))'
		migrate_source='a' migrate_target='b'/></lrm_resource></lrm_resources></lrm></node_state>"
	crm_mon --output-as=xml | grep -q Migrating
	ip link set switch down
	round
	round 30
	[ "$(count_constraints)" = 0 ]
}

@test "after a long break of the rounds, a fault must last its whole delay again" {
	pair
	begin
	ip link set switch down
	round
	round
	round 130
	round
	round
	[ "$(places web)" = a ]
	round 20
	[ "$(places web)" = b ]
}

@test "a VM that works despite errors of a LUN may only migrate" {
	host a -
	host b -
	ln -s /dev/zero /dev/lun
	guest web a /dev/lun
	begin
	crm_resource --resource web --meta --set-parameter allow-migrate --parameter-value false
	rm /dev/lun
	round 10
	round 30
	stays 'cannot migrate live'
	crm_resource --resource web --meta --set-parameter allow-migrate --parameter-value true
	round
	[ "$(places web)" = b ]
	run ! is_marked web
}

@test "no other VM is restarted to make room" {
	host a 4
	host b 1
	host c 1
	guest web a /srv/images/web.img priority=10
	vm mail 1 b
	constraint "<rsc_location id='web-not-c' rsc='web' node='c' score='-INFINITY'/>"
	constraint "<rsc_location id='mail-not-a' rsc='mail' node='a' score='-INFINITY'/>"
	begin placement-strategy=utilization
	ip link set switch down
	round
	round 30
	stays 'mail would have to stop'
}

@test "the constraint of a host that is down does not keep a VM on a host with a fault" {
	pair
	host c -
	constraint "<rsc_location id='relevo-health-3.web' rsc='web'><rule id='relevo-health-3.web.rule' score='10000'>
		<expression id='to-a' attribute='#uname' operation='eq' value='a'/></rule></rsc_location>"
	STATES=${STATES%<*}"<node_state id='3' uname='c' in_ccm='false' crmd='offline' join='down' expected='down'/>"
	begin
	ip link set switch down
	round
	round 30
	[ "$(places web)" = b ]
}
