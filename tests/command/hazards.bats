#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# hazards: each destructive subcommand against each hazard to the data (offline-hosts.bash). The VM web has the
# resource vm_web and two disks, and the hazards concern the second disk.
# shellcheck disable=SC2016 # the stand-ins expand their own variables
load ../support/offline-hosts.bash

HAZARDS=(vm link backing pool domain xl template drbdconf lock mount lun differ unreadable name uuid busy remote copy doubt)

# The circumstances (a function on_*), a letter for each hazard, and the command. R: it is refused. W: it goes on, but
# warns. G: it goes on, because the hazard does not concern it. A dot: that hazard cannot occur with that storage.
# backup has no prompt, and instead of a refusal it keeps the old backup.
TABLE=(
	'files RRRRRRRRRR...RRRRRR remove web'
	'files RGGGRRRGGG...RRRRRR remove web --keep-disk'
	'files RRRRRRRRRR...RRRRRR change web vdb=-'
	'files RRRRRRRRRR...RRRRRR restore backup --replace --stopped'
	'san   RRRRRRRR..R..RRRRRR remove web'
	'san   RRRRRRRR..R..RRRRRR change web vdb=-'
	'drbd  RRRRRRRR...GGRRRRRR remove web'
	'drbd  RRRRRRRR...RRRRRRRR remove web --keep-disk'
	'drbd  RRRRRRRR...GGRRRRRR change web vdb=-'
	'drbd  RRRRRRRR...RRRRRRRR change web replica=kvm-03'
	'drbd  GGGGGGGG...RRGGRRGG change web vdb@new'
	'drbd  RRRRRRRR...RRRRRRRR snapshot web'
	'drbd  RRRRRRRR...RRRRRRRR rollback web'
	'leftover RRRRRRRRRR...RRRRRR add web --image=system.qcow2 --folder=SHARED'
	'backups  RRRRRRRRRG...RRGGRR backup web shared/backups --keep=1'
	'detached RRRRRRRR...WWRRGGRR join kvm-02 --overwrite=/dev/vg/r1,/dev/vg/r1.md'
	'members  GGGGGGGR...RRGGGGGG leave kvm-02'
	'split    GGGGGGGG...WWGGRRGG recover web --keep=kvm-01'
	'damaged  GGGGGGGG...GRGGRRGG verify vm_web --overwrite=kvm-02'
)

KEEP_ALL_DISKS='console doctor drain drill health log metrics move notify restart serve shutdown start status stop'

UUID=11111111-2222-3333-4444-555555555555
OTHER_UUID=11111111-2222-3333-4444-666666666666

drive() { # PATH TARGET [FORMAT]
	local type=file source=file
	[[ $1 != /dev/* ]] || type=block source=dev
	echo "<disk type='$type'><driver name='qemu' type='${3-raw}'/><source $source='$1'/><target dev='$2' bus='virtio'/></disk>"
}

pairs() { # ELEMENT OWNER NAME=VALUE...
	local pair
	echo "<$1 id='$2.$1'>"
	for pair in "${@:3}"; do echo "<nvpair id='$2.$1.${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"; done
	echo "</$1>"
}

add_resource() { # XML
	sed -i "s|</resources>|${1//$'\n'/}&|" cib.xml
}

on_both() { # PATH BELOW /etc
	tee "/etc/$1" >"kvm-02/$1"
}

# Each other host has its own /etc/relevo, /etc/drbd.d, /etc/xen, /etc/libvirt and locks.
make_hosts() {
	local host
	rm -rf kvm-0? shared/* backup volumes-* /etc/relevo/* /etc/drbd.d/*.res /run/relevo/plan-* /var/lib/relevo-snapshots
	mkdir -p /etc/xen /run/relevo kvm-0{2,3}/{relevo,drbd.d,xen,libvirt/{qemu,storage},run}
	for host in 2 3; do cp /etc/drbd.d/global_common.conf kvm-0$host/drbd.d; done
	stand_in ssh "while [ \"\$1\" != -- ]; do [ \"\$1\" != -Oexit ] || exit 0; shift; done
		exec unshare -mu sh -c \"echo \$2 >/proc/sys/kernel/hostname; mount --bind $WORK/\$2/run /run/relevo
			for d in relevo drbd.d xen libvirt; do mount --bind $WORK/\$2/\\\$d /etc/\\\$d; done; \$3\""
	stand_in stat 'case $* in "-f "*) [ -e $WORK/unmounted ] && [ $(uname -n) = kvm-01 ] && echo ext4 || echo nfs ;; *) exec /usr/bin/stat "$@" ;; esac'
	stand_in virsh 'case $* in *vol-path*) exit 1 ;; *dumpxml*) [ $(uname -n) = kvm-01 ] && cat $WORK/running.xml ;;
		*domblkinfo*) printf " %s 1073741824 1 1\n" vda vdb ;; esac'
	stand_in attrd_updater 'exit 78'
	# A command that gets this far has begun its plan.
	stand_in crm_resource 'echo "$*" >>$WORK/begun; exit 1'
	rm -f unmounted lun-missing running.xml begun bin/{drbdadm,blockdev} /etc/corosync/corosync.conf /dev/vg/r1{,.md} /var/lib/libvirt/images/*
	ID=vm_web
	export WORK
}

allow() { # RESOURCE KIND
	echo "<rsc_location id='$1.allowed-$2' rsc='$1' resource-discovery='never'><rule id='$1.allowed-$2-rule' score='-INFINITY' boolean-op='and'>
		$(printf "<expression id='$1.allows.%s' attribute='#uname' operation='ne' value='%s'/>" kvm-01{,} kvm-02{,})</rule></rsc_location>"
}

# Defines web, and sets DISK to the path of its second disk.
make_vm() { # FIRST-DISK SECOND-DISK META-ATTRIBUTE PARAMETER MORE-RESOURCES CONSTRAINTS
	DISK=$2
	domain web "$(drive "$1" vda; drive "$2" vdb)" "<uuid>$UUID</uuid>" | on_both relevo/web.xml
	write_cib "<primitive id='vm_web' class='ocf' provider='relevo' type='domain'>$(pairs meta_attributes web "$3")
		$(pairs instance_attributes web config=/etc/relevo/web.xml "$4")</primitive>$5" "$6" 3
	sed -i "s|uname='kvm-03'/>|uname='kvm-03'>$(pairs utilization 3 host_memory=4096 | sed "s/id='/&n/" | tr -d '\n')</node>|" cib.xml
}

on_files() {
	make_vm "$WORK"/shared/web{,-vdb}.raw target-role=Stopped force_stop=true '' "$(allow vm_web pool)"
	echo today | tee shared/web.raw >"$DISK"
	truncate -s 1M shared/*
	mkdir backup
	cp /etc/relevo/web.xml backup/guest.xml
	cp system.qcow2 backup/vda.qcow2
	cp system.qcow2 backup/vdb.qcow2
	(cd backup && sha256sum -- * >SHA256SUMS)
	stand_in vgs :
}

on_san() {
	make_vm /dev/san/web{,-vdb} target-role=Stopped volume_group=san '' "$(allow vm_web pool)"
	printf "/dev/san/%s|san|1073741824|relevo:vm=$UUID|||id\n" web web-vdb | tee volumes-kvm-01 >volumes-kvm-02
	stand_in vgs '[ $(uname -n) != kvm-03 ] || exit 0
		case $* in
		*dev_size*) [ -e $WORK/lun-missing ] && echo "  [unknown]|missing|1048576|8388608|0" || echo "  /dev/sda||1048576|8388608|9437184" ;;
		*pv_name*) ;;
		*) echo "san|one-uuid|4398046511104|4194304" ;;
		esac'
}

on_drbd() { # [with-snapshot]
	local n resources='' constraints meta=allow-migrate=true
	constraints=$(allow vm_web hosts)
	for n in 0 1; do
		echo "resource r$n {
			device /dev/drbd$n; disk /dev/vg/r$n; meta-disk /dev/vg/r$n.md; net { shared-secret first; }
			on kvm-01 { address 192.0.2.1:778$n; }
			on kvm-02 { address 192.0.2.2:778$n; }
		}" | on_both drbd.d/r$n.res
		printf '%s\n' "/dev/vg/r$n|vg|1073741824||||u$n" "/dev/vg/r$n.md|vg|37748736||||m$n" >>volumes-kvm-01
		[ $# = 0 ] || echo "/dev/vg/r$n.snap-1700000000|vg|1073741824|relevo:snapshot=$UUID|r$n||s$n" >>volumes-kvm-01
		resources+=$(mirror_entries m$n r$n | sed "s|<nvpair|<nvpair id='m$n.c' name='role_by' value='consumer'/>&|")
		constraints+=$(ties vm_web m$n; allow m$n hosts)
	done
	cp volumes-kvm-01 volumes-kvm-02
	[ $# = 0 ] || meta='relevo-snapshot=1 1700000000 2'
	make_vm /dev/drbd{0,1} "$meta" 'mirrors=r0 r1' "$resources" "$constraints"
	install -D /etc/relevo/web.xml /var/lib/relevo-snapshots/$UUID-1700000000.xml
	cp /etc/relevo/web.xml running.xml
	sed -i "/<status>/s|/>|><lrm id='1'><lrm_resources><lrm_resource id='vm_web' class='ocf' provider='relevo' type='domain'><lrm_rsc_op \
id='last' operation='start' interval='0' call-id='2' rc-code='0' op-status='0' transition-key='2:5:0:$UUID'/></lrm_resource></lrm_resources></lrm></node_state>|" cib.xml
	stand_in vgs 'case $* in *pv_name*) ;; *) for group in vg new; do echo "$group|$group-$(uname -n)|4398046511104|4194304"; done ;; esac'
	stand_in ip 'echo "1: eth inet 192.0.2.$(uname -n | tail -c 2)/24"'
	stand_in drbdsetup 'own=Primary peer=Secondary; [ $(uname -n) = kvm-01 ] || own=Secondary peer=Primary
		[ $(uname -n) = kvm-03 ] || for n in 0 1; do
			echo exists resource name:r$n role:$own
			echo exists connection name:r$n peer-node-id:1 conn-name:p connection:Connected role:$peer
			echo exists device name:r$n volume:0 minor:$n disk:UpToDate
			echo exists peer-device name:r$n peer-node-id:1 conn-name:p volume:0 replication:Established peer-disk:UpToDate
		done; echo exists -'
}

# An interrupted relevo add has left an image, which its repetition deletes.
on_leftover() {
	DISK=$WORK/shared/web.qcow2 ID=web
	{
		echo '<!-- unfinished: relevo add -->'
		domain web "$(drive "$DISK" vda qcow2)" "<uuid>$UUID</uuid>"
	} | on_both relevo/web.xml
	cp system.qcow2 "$DISK"
	write_cib
	stand_in vgs :
}

# web really runs, and the hazards concern an image of its old backup.
on_backups() {
	on_files
	mkdir shared/backups
	mv backup shared/backups/web-20200101T000000Z
	DISK=$WORK/shared/backups/web-20200101T000000Z/vdb.qcow2
	/usr/bin/virsh -q create --paused /etc/relevo/web.xml
}

# Pacemaker runs DRBD on both hosts.
on_replicas() { # [MONITOR-CODE]
	local n history='' mark="op-status='0' transition-key='2:5:0:$UUID'"
	on_drbd
	for n in 0 1; do
		history+="<lrm_resource id='m$n.p' class='ocf' provider='relevo' type='mirror'>\
<lrm_rsc_op id='m$n.start' operation='start' interval='0' call-id='2' rc-code='0' $mark/>\
<lrm_rsc_op id='m$n.monitor' operation='monitor' interval='10000' call-id='3' rc-code='${1-0}' $mark/></lrm_resource>"
	done
	sed -i "s|<lrm_resources>|&$history|; s|\(<node_state id='2'[^/]*\)/>|\1><lrm id='2'><lrm_resources>$history</lrm_resources></lrm></node_state>|" cib.xml
}

on_damaged() {
	on_replicas
	record_verification 'different 4'
}

on_split() {
	on_replicas 190
	sed -i "s|<lrm id='\(.\)'>|<transient_attributes id='\1'>$(pairs instance_attributes 's\1' mirror-r{0,1}-state='1 split-brain' | tr -d '\n')</transient_attributes>&|g" cib.xml
	sed -i 's/connection:Connected/connection:StandAlone/; s/peer-disk:UpToDate/peer-disk:DUnknown/' bin/drbdsetup
}

# The hosts are members of Corosync, and the cluster does nothing on kvm-02 that it could not do without it.
on_members() {
	on_drbd
	printf 'totem {\nversion: 2\ncluster_name: office\n}\nquorum {\nprovider: corosync_votequorum\n}\nnodelist {\n%s\n}\n' \
		"$(printf 'node {\nname: kvm-0%s\nnodeid: %s\nring0_addr: 192.0.2.%s\n}\n' 1 1 1 2 2 2 3 3 3)" >/etc/corosync/corosync.conf
	add_resource "<primitive id='fence' class='stonith' type='fence_socket'>$(pairs instance_attributes fence 'pcmk_host_list=kvm-01 kvm-02 kvm-03')</primitive>"
	stand_in fence_socket :
	stand_in votes 'echo ok 3 2 1:1:kvm-01 2:1:kvm-02 3:1:kvm-03'
	mount --bind bin/votes /usr/libexec/relevo/votes
	stand_in crm_simulate 'case " $* " in *" --live-check "*) export CIB_file=$WORK/cib.xml ;; esac; exec /usr/sbin/crm_simulate "$@"'
	stand_in drbdadm '[ "$1" != dstate ] || exec echo UpToDate/UpToDate; exec /usr/sbin/drbdadm "$@"'
}

# DRBD on kvm-02 does not use the backing disk of r1, and the hazards concern that backing disk.
on_detached() {
	on_members
	DISK=/dev/vg/r1
	sed -i '$a exit' bin/drbdsetup
	sed -i 's/^\t*\[ $(uname -n) = kvm-03 \] || for n in 0 1; do/&\ndisk=UpToDate other=UpToDate; case $n$own in 1Primary) other=Diskless ;; 1*) disk=Diskless ;; esac/
		s/ disk:UpToDate/ disk:$disk/; s/peer-disk:UpToDate/peer-disk:$other/' bin/drbdsetup
	stand_in blockdev 'echo 1073741824'
	stand_in wipefs 'echo drbd'
	mkdir -p /dev/vg
	mknod $DISK b 60 1
	mknod $DISK.md b 60 2
}

# The cluster's VM db, which only kvm-02 has.
other_vm() { # DRIVE
	domain db "$1" "<uuid>$OTHER_UUID</uuid>" >kvm-02/relevo/db.xml
	add_resource "<primitive id='db' class='ocf' provider='relevo' type='domain'>$(pairs instance_attributes db config=/etc/relevo/db.xml)</primitive>"
}

record_verification() { # RESULT
	CIB_file=cib.xml /usr/sbin/crm_resource --quiet --resource m1.p --meta --set-parameter relevo-last-verify --parameter-value "1 1700000000 $1"
}

hold_lock() { # FILE
	sh -c 'echo $$ >holder.new; flock 9; mv holder.new holder; exec sleep 600' 9>"$1" 3>&- &
	disown
	until_true 10 test -e holder
}

# Brings a hazard about, and sets CAUSE to a pattern for the refusal.
add_hazard() { # HAZARD
	CAUSE="*'db'*"
	case $1 in
	vm) other_vm "$(drive "$DISK" vda)" ;;
	link)
		ln -s "$DISK" shared/link
		other_vm "$(drive "$WORK/shared/link" vda)"
		;;
	backing)
		qemu-img create -q -u -f qcow2 -b "$DISK" -F raw shared/db.qcow2 1M
		other_vm "$(drive "$WORK/shared/db.qcow2" vda qcow2)"
		;;
	pool)
		echo "<pool><target><path>${DISK%/*}</path></target></pool>" >kvm-02/libvirt/storage/images.xml
		other_vm "<disk type='volume'><source pool='images' volume='${DISK##*/}'/><target dev='vda'/></disk>"
		;;
	domain) domain db "$(drive "$DISK" vda)" >kvm-02/libvirt/qemu/db.xml ;;
	xl)
		printf '%s\n' "name = 'db'" "disk = ['$DISK,raw,xvda,w']" >kvm-02/xen/db.cfg
		CAUSE='*db*'
		;;
	template)
		add_resource "<template id='mount' class='ocf' provider='heartbeat' type='Filesystem'>
			$(pairs instance_attributes mount "device=$DISK")</template><primitive id='db' template='mount'/>"
		;;
	drbdconf)
		echo "resource db { device /dev/drbd9; disk $DISK; meta-disk internal;
			on kvm-01 { address 192.0.2.1:7799; } on kvm-02 { address 192.0.2.2:7799; } }" >shared/second.conf
		add_resource "$(mirror_entries second db | sed "s|<nvpair|<nvpair id='f' name='drbdconf' value='$WORK/shared/second.conf'/>&|")"
		;;
	copy) other_vm "$(drive /srv/db.raw vda | sed "s|</disk>|<mirror type='file' job='copy'><source file='$DISK'/></mirror>&|")" ;;
	doubt)
		printf 'QFI\373\0\0\0\11' >shared/db.qcow2
		truncate -s 1M shared/db.qcow2
		other_vm "$(drive "$WORK/shared/db.qcow2" vda qcow2)"
		CAUSE='*@(does not report|is unknown whether)*'
		;;
	lock) # in another pid namespace, as on another host
		qemu-nbd --fork --socket="$WORK/nbd" --pid-file="$WORK/holder" --format=raw "$DISK" 3>&-
		CAUSE='*locked*'
		;;
	mount) touch unmounted && CAUSE='*@(mount|not a shared directory)*' ;;
	lun) touch lun-missing && CAUSE='*lacks a disk*' ;;
	differ) record_verification 'different 4' && CAUSE='*differ*' ;;
	unreadable) record_verification 'unreadable 0 kvm-01' && CAUSE='*read error*' ;;
	name)
		domain web "$(drive "$DISK" vda)" "<uuid>$OTHER_UUID</uuid>" >kvm-02/libvirt/qemu/web.xml
		CAUSE="*'web'*"
		;;
	uuid) domain db "$(drive "$DISK" vda)" "<uuid>$UUID</uuid>" >kvm-02/libvirt/qemu/db.xml ;;
	busy)
		hold_lock /run/relevo/plan-$ID@kvm-01
		CAUSE='*another*'
		;;
	remote)
		hold_lock kvm-02/run/plan-$ID@kvm-02
		CIB_file=cib.xml /usr/sbin/crm_attribute --set-name relevo-unfinished-vm.$ID.restore --name relevo-unfinished-vm.$ID.restore \
			--update "1 time=1 host=kvm-02 directory=/ subject=$ID word=restore note=marks"
		stand_in attrd_updater 'echo " value=\"1 $(date +%s) 1\""'
		CAUSE='*kvm-02*'
		;;
	esac
}

clean_up() {
	[ ! -e holder ] || kill_and_wait -KILL --pid "$(<holder)"
	rm -f holder
	[ ! -e /run/libvirt/qemu/web.xml ] || /usr/bin/virsh -q destroy web
	[ ! -e bin/votes ] || { umount -l /usr/libexec/relevo/votes && rm bin/votes; }
}

teardown() {
	clean_up
}

state() {
	grep -o "<primitive [^>]*" cib.xml | wc -l
	cat /etc/relevo/* /etc/drbd.d/* shared/web* 2>/dev/null | cksum
}

is_refused() { # PATTERN: of the last line. It reads the variables of `try`.
	# shellcheck disable=SC2053 # a pattern
	[[ $code = 2 && ${said##*$'\n'} == $1 && ! -e begun && $(state) = "$before" ]]
}

# Prints what is wrong with one cell of the table.
try() { # ROW COLUMN
	local storage cells words verdict before said code=0 how=()
	read -r storage cells words <<<"${TABLE[$1]}"
	read -ra words <<<"${words/SHARED/$WORK/shared}"
	verdict=${cells:$2:1}
	[ "$verdict" != . ] || return 0
	make_hosts
	case $storage:${words[*]} in
	drbd:rollback*) on_drbd with-snapshot ;;
	drbd:*vdb=-)
		on_drbd
		rm running.xml
		sed -i 's|<lrm id.*</lrm>||' cib.xml
		;;
	*) "on_$storage" ;;
	esac
	add_hazard "${HAZARDS[$2]}"
	before=$(state)
	[ "$verdict" != R ] || words+=(--yes)
	[ "${HAZARDS[$2]}" != lock ] || how=(unshare --mount --pid --fork --mount-proc)
	said=$("${how[@]}" relevo "${words[@]}" --timeout=60s 2>&1 </dev/null) || code=$?
	clean_up
	# shellcheck disable=SC2053 # patterns
	case $verdict:${words[0]} in
	G:restore) [ $code != 0 ] || return 0 ;;& # it asks nothing about a stopped VM
	G:backup) [[ $code = 0 && ! -e $DISK ]] ;;
	R:backup) [[ $code = 0 && -e $DISK && ${said##*$'\n'} == *kept$CAUSE ]] ;;
	R:*) is_refused "$CAUSE" ;;
	W:*) [[ $said == *warning$CAUSE ]] && is_refused '*cannot prompt*' ;;
	G:*) is_refused '*cannot prompt*' ;;
	esac || echo "$storage, ${words[*]}, ${HAZARDS[$2]}: expected $verdict, but exit code $code: ${said##*$'\n'}"
}

@test "each subcommand has a row, or destroys no disk" {
	local name rows
	rows=$(printf '%s\n' "${TABLE[@]}" | awk '{ print $3 }')
	for name in $(relevo --help | awk '/^  [a-z]+ +[A-Z]/ { print $1 }'); do
		grep -qw "$name" <<<"$rows $KEEP_ALL_DISKS" || fail "relevo $name has no row"
	done
	[ -n "$name" ]
	[ "$(printf '%s\n' "${TABLE[@]}" | awk '{ print length($2) }' | sort -u)" = ${#HAZARDS[@]} ]
}

@test "each row is refused for one hazard, and each hazard for one row" {
	local cell
	for cell in 4,0 5,1 3,2 12,2 2,3 1,4 6,5 0,6 0,7 3,8 3,9 4,10 9,11 10,12 7,13 8,14 0,15 11,16 0,17 2,18 0,8 0,9 \
		13,0 14,18 15,0 15,11 16,12 17,12 18,15 3,18; do
		try "${cell%,*}" "${cell#*,}"
	done >wrong
	[ ! -s wrong ] || fail "$(<wrong)"
}

overlay_vm() { # BACKING-NAME
	qemu-img create -q -u -f qcow2 -b "$1" -F raw shared/db.qcow2 1M
	other_vm "$(drive "$WORK/shared/db.qcow2" vda qcow2)"
}

vmdk_vm() {
	qemu-img create -q -f vmdk -o subformat=monolithicFlat shared/db.vmdk 1M
	sed -i s/db-flat.vmdk/web-vdb.raw/ shared/db.vmdk
	other_vm "$(drive "$WORK/shared/db.vmdk" vda vmdk)"
}

# The unit test path_mentions has the users that need no host.
@test "remove finds the users that only a host's files reveal, and names the VMs that it cannot examine" {
	local code text setup
	while IFS='|' read -r code text setup; do
		make_hosts
		on_files
		eval "$setup"
		run "-$code" relevo remove web --print </dev/null
		has "$output" "$text"
	done <<-'END'
		2|is based on|vmdk_vm
		2|is based on|overlay_vm "file:$DISK"
		2|'db' uses its disk|install -D <(echo "name = 'db'; disk = ['tap:aio:$DISK,xvda,w']") kvm-02/xen/vm/db
		2|not named by its path|overlay_vm 'json:{"file":{"driver":"file","filename":"web-vdb.raw"}}'
		0|web-vdb.raw|overlay_vm 'json:{"file":{"driver":"nbd","host":"127.0.0.1"}}'
		0|'db' uses the same disks: its definition is not found|other_vm ''; rm kvm-02/relevo/db.xml
		0|'db' uses the same disks: its image '/srv/db' is not found|other_vm "$(drive /srv/db vda qcow2)"
	END
}

@test "nothing is deleted or overwritten while a missing mount hides another VM's image" {
	local nas="$WORK/nas 1" words
	mkdir "$nas"
	make_hosts
	on_files
	other_vm "$(drive "$nas/db.qcow2" vda qcow2)"
	printf '%s\n' '/dev/sda1 / ext4 defaults 0 1' "nas:/vms ${nas/ /\\040}/ nfs nofail 0 0" >/etc/fstab
	for words in 'remove web' 'change web vdb=-' 'restore backup --replace --stopped'; do
		# shellcheck disable=SC2086 # the words of a command
		run -2 relevo $words --yes </dev/null
		has "$output" "'$nas' of /etc/fstab is not mounted"
	done
	grep -q today "$DISK"
	mount -t tmpfs nas "$nas"
	run -0 relevo remove web --print
	umount -l "$nas"
	sed -i s/nofail/noauto/ /etc/fstab
	run -0 relevo remove web --print
	: >/etc/fstab
}

is_refused_only_while_missing() {
	refused "'$WORK/nas' of /etc/fstab is not mounted" remove web
	mount -t tmpfs nas nas
	run -0 relevo remove web --print
	umount -l nas
	sed -i s/nofail/noauto/ /etc/fstab
	run -0 relevo remove web --print
	sed -i s/noauto/nofail/ /etc/fstab
}

@test "nothing is deleted while a link leads to an image or definition in a missing mount" {
	local link
	mkdir nas
	touch nas/old.cfg
	make_hosts
	on_files
	echo "nas:/vms $WORK/nas nfs nofail 0 0" >/etc/fstab
	for link in libvirt/qemu/db.xml:db.xml libvirt/libxl:libxl libvirt/lxc:lxc \
		xen/db.cfg:db.cfg xen/db.cfg:old.cfg xen/vms:vms xen/vms:; do
		ln -s "$WORK/nas/${link#*:}" "kvm-02/${link%:*}"
		is_refused_only_while_missing
		rm "kvm-02/${link%:*}"
	done
	ln -s "$WORK/nas" nas-link
	domain db "$(drive "$WORK/nas-link/vms/db.qcow2" vda qcow2)" >kvm-02/libvirt/qemu/db.xml
	is_refused_only_while_missing
	rm kvm-02/libvirt/qemu/db.xml
	other_vm ''
	run -0 relevo remove web --print
	sed -i "s|/etc/relevo/db.xml|$WORK/nas-link/db.xml|" cib.xml
	is_refused_only_while_missing
	: >/etc/fstab
}

@test "nothing is deleted while a directory of definitions is itself a missing mount, even with old files in it" {
	local directory
	make_hosts
	on_files
	for directory in libvirt/qemu libvirt/lxc libvirt/storage xen/auto xen/gäste xen/vms/old; do
		mkdir -p /etc/$directory
		touch /etc/$directory/old.{xml,cfg}
		echo "nas:/definitions /etc/$directory nfs defaults 0 0" >/etc/fstab
		refused "'/etc/$directory' of /etc/fstab is not mounted" remove web
		rm /etc/$directory/old.*
	done
	: >/etc/fstab
	run -0 relevo remove web --print
}

@test "an image that is not found counts as unreadable if the search for missing mounts fails" {
	make_hosts
	on_files
	other_vm "$(drive "$WORK/db.qcow2" vda qcow2)"
	run -0 relevo remove web --print
	stand_in failing 'case $(cat) in *db.qcow2) exit 1 ;; esac; echo ok'
	mount --bind bin/failing /usr/libexec/relevo/mounts
	run relevo remove web --yes </dev/null
	umount -l /usr/libexec/relevo/mounts
	[ "$status" = 2 ] || fail "$status: $output"
	has "$output" "db.qcow2' may be hidden"
	grep -q today "$DISK"
}

@test "the search for missing mounts follows the links of fstab, but not into another mount that hangs" {
	local hungfs request
	mkdir -p hung disks/nas/vms disks/other
	ln -s "$WORK/hung" to-hung
	ln -s disks/other/.././nas to-nas
	ln -s loop loop
	printf "nas:/vms $WORK/%s nfs nofail 0 0\n" hung/sub to-hung/ to-hung/sub loop to-nas/vms >/etc/fstab
	"$TESTS/../build/fakes/hungfs" -f "$WORK/hung" 3>&- &
	hungfs=$!
	until_true 20 grep -q "$WORK/hung " /proc/self/mounts
	kill -STOP $hungfs # so that lookups hang too
	request=$(printf '%s\n' "$WORK"/disks/{other,nas/vms}/db.xml)
	run timeout 20 /usr/libexec/relevo/mounts <<<"$request"
	kill -KILL $hungfs
	umount -l hung
	: >/etc/fstab
	[ "$status $output" = "0 ok $WORK/disks/nas/vms" ] || fail "$status: $output"
}

@test "a missing mount is no obstacle if it hides a raw disk or a CD, but a failed automount is one for an image" {
	mkdir nas
	echo "nas:/vms $WORK/nas nfs defaults 0 0" >/etc/fstab
	make_hosts
	on_files
	other_vm "$(drive "$WORK/nas/db.raw" vda)"
	ln -s "$WORK/nas/install.iso" kvm-02/xen
	run -0 relevo remove web --print
	: >/etc/fstab
	domain db "$(drive "$WORK/nas/db.qcow2" vda qcow2)" "<uuid>$OTHER_UUID</uuid>" >kvm-02/relevo/db.xml
	run -0 relevo remove web --print
	sed -i 's|case $\* in|& *db.qcow2) echo "stat: cannot statx: No such device" >\&2; exit 1 ;;|' bin/stat
	refused 'No such device' remove web
}

@test "on a terminal, restore asks once whether to go on although another VM's image is unreadable" {
	local restore='relevo restore backup --replace --stopped'
	make_hosts
	on_files
	add_hazard doubt
	# What the VM's own definition mentions is no obstacle.
	sed -i "s|</domain>|<future option='file=$DISK'/>&|" /etc/relevo/web.xml
	run -2 script -qec "$restore" /dev/null <<<no
	grep -q today "$DISK"
	run -0 script -qec "$restore" /dev/null <<<web
	run -1 grep -q today "$DISK"
}

@test "a snapshot needs room on each host, and checks that DRBD has not written while it was made" {
	make_hosts
	on_drbd
	plan snapshot web
	[ "$(grep -oE '^(relevo_(note|check_no)_writes .*|relevo_create_vm_snapshot )' plan | grep -vF '() (' | uniq | xargs)" = \
		"relevo_note_writes $UUID r0 r1 relevo_create_vm_snapshot relevo_check_no_writes $UUID r0 r1" ]
	# This is enough for one of the two disks.
	sed -i 's/4398046511104/$([ $(uname -n) = kvm-02 ] \&\& echo 1610612736 || echo &)/' bin/vgs
	refused "in the volume group 'vg' on kvm-02" snapshot web
}

@test "rollback needs a replica that can be promoted, and a snapshot that equals that of the other host" {
	make_hosts
	on_drbd with-snapshot
	sed -i "s|<nvpair id='web.instance_attributes.mirrors[^>]*>||" cib.xml # Pacemaker promotes them
	CIB_file=cib.xml crm_attribute --name stonith-enabled --update false
	stand_in crm_simulate 'CIB_file=${CIB_file:-$WORK/cib.xml} exec /usr/sbin/crm_simulate "$@"'
	mkdir -p /dev/vg kvm-02/vg
	mount -t tmpfs none /sys/dev/block
	for n in 0 1; do
		mknod /dev/drbd$n b 60 $n
		install -D <(echo 4096) /sys/dev/block/60:$n/size
		truncate -s 2M {.,kvm-02/vg}/r$n.snap-1700000000
		ln -sf "$WORK/r$n.snap-1700000000" /dev/vg
	done
	sed -i "s|for d in|mount --bind $WORK/kvm-02/vg /dev/vg; &|" bin/ssh
	echo damaged | dd of=kvm-02/vg/r1.snap-1700000000 bs=1M seek=1 conv=notrunc status=none
	stand_in cibadmin 'case $* in *--query*) CIB_file=$WORK/cib.xml exec /usr/sbin/cibadmin "$@" ;; esac; touch $WORK/begun; exit 1'
	run -2 timeout 60 relevo rollback web --yes
	has "$output" "disk vdb of 'web' on kvm-01 and kvm-02 differ in up to 1 MiB"
	[ ! -e begun ]
	run timeout 60 relevo rollback web --yes --ignore-difference
	rm begun
	truncate -s 1M kvm-02/vg/r1.snap-1700000000
	run timeout 60 relevo rollback web --yes
	has "$output" 'cannot compare the snapshot of its disk vdb with that on kvm-02'
	rm begun
	truncate -s 1M r1.snap-1700000000
	run -2 timeout 60 relevo rollback web --yes --ignore-difference
	has "$output" "cannot read the snapshot '/dev/vg/r1.snap-1700000000'"
	sed -i s/disk:UpToDate/disk:Outdated/ bin/drbdsetup
	run -2 timeout 60 relevo rollback web --yes
	has "$output" "'r0' is Outdated on 'kvm-01'"
	[ ! -e begun ]
	umount -l /sys/dev/block
	rm /dev/drbd[01]
}

# bats test_tags=night
@test "backups that only this host reaches are pruned, although an image of another host is unreadable" {
	make_hosts
	on_backups
	add_hazard doubt
	add_hazard mount
	relevo backup web shared/backups --keep=1 --timeout=60s
	[ ! -e "$DISK" ]
}

# bats test_tags=night
@test "join overwrites no disk that is open, but ignores a resource that never runs on the host" {
	make_hosts
	on_detached
	add_hazard template
	sed -i "s|</constraints>|<rsc_location id='never' rsc='db' node='kvm-02' score='-INFINITY'/>&|" cib.xml
	plan join kvm-02 --overwrite=/dev/vg/r1,/dev/vg/r1.md
	grep -x 'relevo_check_closed /dev/vg/r1 /dev/vg/r1.md' plan
	mount -t tmpfs none /sys/dev/block
	mkdir -p /sys/dev/block/60:1/holders/dm-3
	run -2 relevo join kvm-02 --overwrite=/dev/vg/r1,/dev/vg/r1.md --print
	umount -l /sys/dev/block
	has "$output" 'device dm-3 uses it'
}

# bats test_tags=night
@test "each destructive subcommand meets each hazard" {
	local row column
	for row in "${!TABLE[@]}"; do
		for column in "${!HAZARDS[@]}"; do
			try "$row" "$column"
		done
	done >wrong
	[ ! -s wrong ] || fail "$(<wrong)"
}

@test "only the drain of another host keeps a host from leaving" {
	make_hosts
	on_members
	sed -i "s|</constraints>|<rsc_location id='relevo-drain-home-vm_web' rsc='vm_web' node='kvm-02' score='0'/>&|" cib.xml
	CIB_file=cib.xml /usr/sbin/crm_attribute --set-name relevo-unfinished-vm.vm_web.restore --name relevo-unfinished-vm.vm_web.restore \
		--update "1 time=1 host=kvm-02 directory=/ subject=vm_web word=restore"
	refused "'kvm-02' is drained (relevo drain kvm-02 --end" leave kvm-03
	plan leave kvm-02
}

@test "a rollback warns if a host has less memory than the snapshot's definition" {
	make_hosts
	on_drbd with-snapshot
	rm running.xml
	sed -i 's|<lrm id.*</lrm>||' cib.xml
	stand_in crm_simulate "CIB_file=$WORK/cib.xml exec /usr/sbin/crm_simulate \"\$@\""
	run -2 relevo rollback web --stopped --timeout=60s </dev/null
	lacks "$output" 'may not start'
	sed -i 's/>128</>99999999</' /var/lib/relevo-snapshots/*.xml
	run -2 relevo rollback web --stopped --timeout=60s </dev/null
	has "$output" 'of memory' 'may not start' 'is rolled back too'
}

@test "a restore refuses before its question if the stop could get the host fenced" {
	local mark="op-status='0' transition-key='2:5:0:$UUID'"
	make_hosts
	on_files
	stand_in crm_simulate "CIB_file=$WORK/cib.xml exec /usr/sbin/crm_simulate \"\$@\""
	sed -i "s/Stopped/Started/; /<status>/s|/>|><lrm id='1'><lrm_resources><lrm_resource id='vm_web' class='ocf' provider='relevo' type='domain'>\
<lrm_rsc_op id='last' operation='start' interval='0' call-id='2' rc-code='0' $mark/>\
<lrm_rsc_op id='stalled' operation='monitor' interval='10000' call-id='3' rc-code='190' $mark last-rc-change='$EPOCHSECONDS' \
exit-reason='gets no answer from a disk'/></lrm_resource></lrm_resources></lrm></node_state>|" cib.xml
	run -2 relevo restore backup --replace --timeout=60s </dev/null
	has "${lines[-1]}" 'kvm-01 would then be fenced' 'accept the risk with relevo stop'
}

@test "a restore refuses a stopped VM that has an unmerged overlay" {
	make_hosts
	on_files
	CIB_file=$WORK/cib.xml /usr/sbin/crm_resource --resource vm_web --meta --set-parameter relevo-overlay --parameter-value '1 new'
	run -2 relevo restore backup --replace --timeout=60s </dev/null
	has "${lines[-1]}" 'has an unmerged overlay'
}

@test "remove leaves another host's libvirt domain alone that only has the VM's name" {
	make_hosts
	on_files
	domain web "$(drive /srv/other vda)" "<uuid>$OTHER_UUID</uuid>" >kvm-02/libvirt/qemu/web.xml
	# A second resource has a copy of the VM's definition.
	domain web "$(drive /srv/copy vda)" "<uuid>$UUID</uuid>" | on_both relevo/copy.xml
	add_resource "<primitive id='copy' class='ocf' provider='relevo' type='domain'>$(pairs instance_attributes copy config=/etc/relevo/copy.xml)</primitive>"
	plan remove vm_web
	has "$(cat said)" "libvirt's domain 'web' on 'kvm-02' stays"
}

@test "change keeps a DRBD disk on which another disk of the VM is based under the device's other name" {
	make_hosts
	on_drbd
	rm running.xml
	sed -i 's|<lrm id.*</lrm>||' cib.xml
	sed -i "s|dev='/dev/drbd1'|dev='/dev/drbd/by-res/r1/0'|" /etc/relevo/web.xml kvm-02/relevo/web.xml
	plan change web vdb=-
	qemu-img create -q -f qcow2 -u -b /dev/drbd1 -F raw shared/top.qcow2 1M
	sed -i "s|</devices>|$(drive "$WORK/shared/top.qcow2" vdc qcow2)&|" /etc/relevo/web.xml kvm-02/relevo/web.xml
	refused "'web' itself" change web vdb=-
	qemu-img rebase -u -b /dev/vg/r1 -F raw shared/top.qcow2
	refused "'web' itself" change web vdb=-
}
