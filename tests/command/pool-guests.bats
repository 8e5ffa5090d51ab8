#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# pool-guests: relevo add, change and remove with more than two hosts (offline-hosts.bash). Pacemaker's
# scheduler shows where the VMs would run. LVM is tests/fakes/shared-lvm; the suite san has the real one.
load ../support/offline-hosts.bash

IMAGE=--image=system.qcow2

# Each argument is a host: its attributes, such as "zone=dmz,spare=true". All have 1 GiB for VMs.
pool() {
	local number attributes pair
	write_cib "" "" $#
	number=0
	for attributes; do
		number=$((number + 1))
		CIB_file=cib.xml crm_attribute --node kvm-0$number --utilization --name host_memory --update 1024
		for pair in ${attributes//,/ }; do
			CIB_file=cib.xml crm_attribute --node kvm-0$number --name "${pair%=*}" --update "${pair#*=}"
		done
	done
	CIB_file=cib.xml crm_attribute --name stonith-enabled --update false
	stand_in crm_resource "case \$* in *--wait*) exec crm_simulate -x $WORK/cib.xml -S -O $WORK/cib.xml >/dev/null ;; esac
		CIB_file=$WORK/cib.xml exec /usr/sbin/crm_resource \"\$@\""
}

# These hosts see the group san.
share_group() { # HOST...
	local tool
	export SHARED_LVM=$WORK/lvm
	mkdir -p lvm/volumes
	echo "$*" >lvm/hosts
	for tool in vgs lvs pvs lvcreate lvchange lvremove blkdiscard; do
		rm -f bin/$tool
		ln -s "$TESTS/fakes/shared-lvm" bin/$tool
	done
}

# Adds the VM's entries and definition as the plan has them, and lets the cluster start it.
enter() { # NAME OPTION...
	plan add "$1" $IMAGE --folder="$WORK/shared" --memory=256M "${@:2}"
	input ^cibadmin | cibadmin --modify --allow-create --xml-pipe
	input ^relevo_write_private | sed 1d >"/etc/relevo/$1.xml"
	crm_resource --wait
}

# Where the VMs run after these hosts have gone into standby.
places() { # "VM..." HOST...
	local host vm
	cp cib.xml trial.xml
	for host in "${@:2}"; do
		CIB_file=trial.xml crm_attribute --node "$host" --name standby --update on
	done
	crm_simulate -x trial.xml -S -O trial.xml >/dev/null
	for vm in $1; do
		CIB_file=trial.xml /usr/sbin/crm_resource --quiet --locate --resource "$vm" 2>/dev/null | grep . || echo nowhere
	done | xargs
}

# The stopped VM web on a shared volume.
add_to_group() {
	pool "" ""
	share_group kvm-01 kvm-02
	touch empty.iso
	relevo add web --iso="$WORK/empty.iso" --size=8M --volume-group=san --yes
	crm_resource --resource web --meta --set-parameter target-role --parameter-value Stopped
	crm_resource --wait
}

# Writes old.xml, for --import.
write_source() { # MEMORY CURRENT-MEMORY [ELEMENTS [DEVICES]]
	domain old "<disk type='file'><driver name='qemu' type='qcow2'/><source file='$WORK/system.qcow2'/>
		<target dev='vda' bus='virtio'/></disk>${4-}" "<currentMemory unit='MiB'>$2</currentMemory>${3-}" |
		sed "s|>128</memory>|>$1</memory>|" >old.xml
}

add_lvm_resource() { # AGENT NAME=VALUE...
	local pair options=
	for pair in "${@:2}"; do
		options+="<nvpair id='vg.${pair%=*}' name='${pair%=*}' value='${pair#*=}'/>"
	done
	cibadmin --create --scope resources --xml-text "<primitive id='vg' class='ocf' provider='heartbeat' type='$1'>
		<instance_attributes id='vg.o'>$options</instance_attributes></primitive>"
}

# Another administrator runs COMMANDS when relevo first sends kvm-02 something that matches. relevo
# calls relevo_is_released as it takes its locks, after the confirmation.
meanwhile() { # WORD COMMANDS
	[ -e bin/ssh.all ] || mv bin/ssh bin/ssh.all
	rm -f interfered
	stand_in ssh "case \$* in *$1*) [ -e $WORK/interfered ] || (cd $WORK; touch interfered; $2) ;; esac; exec ssh.all \"\$@\""
}

# bats test_tags=night
@test "a VM keeps to its zone, uses the spare last, and never a host that joins later" {
	pool zone=office zone=dmz zone=dmz zone=dmz,spare=true
	enter web --zone=dmz
	[ "$(places web kvm-02) $(places web kvm-02 kvm-03)" = 'kvm-03 kvm-04' ]
	sed -i "s|</nodes>|<node id='5' uname='kvm-05'><instance_attributes id='n5'><nvpair id='z5' name='zone' value='dmz'/></instance_attributes></node>&|
		s|</status>|<node_state id='5' uname='kvm-05' in_ccm='true' crmd='online' join='member' expected='member'/>&|" cib.xml
	[ "$(places web kvm-02 kvm-03 kvm-04)" = nowhere ]
}

# bats test_tags=night
@test "VMs that are kept apart share a host only if no other is left" {
	pool "" "" ""
	enter dns1 --apart=dns --home=kvm-01 --priority=5
	enter dns2 --like=dns1 --apart=dns --priority=10
	enter other --home=kvm-03
	[ "$(places 'dns1 dns2')" = 'kvm-01 kvm-02' ]
	[[ $(places 'dns1 dns2' kvm-01) =~ ^kvm-0(3\ kvm-02|2\ kvm-03)$ ]]
	[ "$(places 'dns1 dns2' kvm-01 kvm-03)" = 'kvm-02 kvm-02' ]
	[ "$(crm_resource --resource dns2 --meta --get-parameter priority)" = 10 ]
	[ "$(grep -c 'name="priority"' cib.xml)" = 2 ]
}

# bats test_tags=night
@test "a new VM does not inherit a rule that bans it from its own hosts" {
	pool room=a room=a room=b room=b
	enter files --hosts=kvm-01,kvm-02
	cibadmin --create --scope constraints --xml-text "<rsc_location id='own' rsc='files'><rule id='r' score='-INFINITY'>
		<expression id='e' attribute='room' operation='ne' value='a'/></rule></rsc_location>"
	enter web --hosts=kvm-03,kvm-04
	[[ $(places web) = kvm-0[34] ]]
}

# bats test_tags=night
@test "a host from which a VM is banned for now still gets its new definition" {
	pool "" "" ""
	enter web
	crm_resource --ban --resource web --node kvm-03
	crm_resource --resource web --meta --set-parameter target-role --parameter-value Stopped
	crm_resource --wait
	plan change web vcpus=1
	grep '^# on .*kvm-03' plan
}

# bats test_tags=night
@test "the peer of a DRBD replica is at another site, or add warns" {
	pool site=east site=east site=west
	plan add db $IMAGE
	has "$(input ^relevo_drbd_write)" 'on kvm-01' 'on kvm-03'
	lacks "$(<said)" warning
	plan add db $IMAGE --hosts=kvm-01,kvm-02
	has "$(<said)" warning east
}

# bats test_tags=night
@test "add warns when N+1 breaks, and refuses only a VM that a pool would not start" {
	pool "" ""
	enter one --memory=768M
	run -2 relevo add two $IMAGE --folder="$WORK/shared" --memory=768M </dev/null
	has "$output" '512 MiB' 'cannot prompt'
	enter two --memory=768M
	plan add three $IMAGE --folder="$WORK/shared" --memory=768M
	CIB_file=cib.xml crm_attribute --name placement-strategy --update balanced
	refused "no room for 'three'" add three $IMAGE --folder="$WORK/shared" --memory=768M
}

# bats test_tags=night
@test "a host without a figure keeps 1/16 of its memory, as after relevo join" {
	pool "" ""
	cibadmin --delete-all --force --xpath //node/utilization
	# shellcheck disable=SC2016 # for the stand-in's shell
	stand_in cat '[ "$1" = /proc/meminfo ] || exec /bin/cat "$@"; echo "MemTotal: 67108864 kB"'
	run -2 relevo add one $IMAGE --folder="$WORK/shared" --memory=1G </dev/null
	has "$output" '59 GiB of memory is left'
}

# bats test_tags=night
@test "only the memory that a VM starts with counts, and options that make no sense are refused" {
	pool zone=dmz zone=dmz zone=office
	enter web --max-memory=1G
	has "$(</etc/relevo/web.xml)" '>1024</memory>' '>256</currentMemory>'
	[ "$(crm_resource --resource web --utilization --get-parameter host_memory)" = 256 ]
	refused --max-memory add db $IMAGE --memory=1G --max-memory=512M
	refused 'needs two hosts' add db $IMAGE --zone=office
	refused "'kvm-03' is not in the zone" add db $IMAGE --zone=dmz --hosts=kvm-01,kvm-03
	refused --priority add db $IMAGE --priority=high
	refused --apart add db $IMAGE '--apart=a b'
}

# bats test_tags=night
@test "add needs all disks of a shared group on each host, despite LVM's hints and a broken local group" {
	pool "" ""
	share_group kvm-01 kvm-02
	touch empty.iso
	add=(add web "--iso=$WORK/empty.iso" --size=8M --volume-group=san)
	mkdir -p real /run/lvm
	mv bin/{vgs,pvs,sync} real
	stand_in vgs "[ ! -e /run/lvm/hints ] || exit 0
		case \$(uname -n)\$* in kvm-02*dev_size*) cat $WORK/disks ;; *) exec $WORK/real/vgs \"\$@\" ;; esac"
	stand_in pvs "echo '  $WORK/disks'; echo '  [unknown]'"
	echo '  [unknown]|missing|1048576|8388608|0' >disks
	touch /run/lvm/hints
	refused "'kvm-02': volume group 'san' lacks a disk" "${add[@]}"
	: >disks
	stand_in sync "case \$* in *unknown*) exit 1 ;; esac"
	relevo "${add[@]}" --yes
	echo '  /dev/sdb||1048576|8388608|4194304' >disks
	stand_in virsh "case \$* in *domblkinfo*) echo ' vda 8388608 1 1' ;; *dumpxml*) cat /etc/relevo/web.xml ;; esac"
	refused "/dev/sdb is smaller" change web vda=+8M
}

@test "a host that lacks a LUN does not write the metadata of a shared group" {
	pool "" ""
	share_group kvm-01 kvm-02
	touch empty.iso
	relevo add web --iso="$WORK/empty.iso" --size=8M --volume-group=san --yes
	plan remove web
	mkdir real
	mv bin/vgs real
	stand_in vgs "case \$* in *dev_size*) echo '  [unknown]|missing|1048576|8388608|0' ;; *) exec $WORK/real/vgs \"\$@\" ;; esac"
	run -2 relevo remove web --yes
	has "$output" "nothing was done" "volume group 'san' lacks a disk"
	[ -e lvm/volumes/web ]
	# The LUN may also be lost after the plan was checked.
	grep -q '^relevo_change_group [^ ]* san ' plan
	echo "relevo_change_group $WORK/lock san 'touch written'" >>plan
	run -1 run_steps 'touch written'
	[ ! -e written ]
}

@test "add warns of NFS version 3 once for all hosts" {
	pool "" ""
	stand_in findmnt 'echo /srv nfs rw,vers=3,local_lock=none'
	plan add web $IMAGE --folder="$WORK/shared"
	[ "$(grep -c "kvm-01, kvm-02: '/srv' is NFS version 3" said)" = 1 ]
}

@test "shared volumes are changed by one host, and removed only when no host has them active" {
	pool "" "" ""
	share_group kvm-01 kvm-02 kvm-03
	touch empty.iso
	relevo add web --iso="$WORK/empty.iso" --size=8M --volume-group=san --yes
	[ "$(cut -d' ' -f1 lvm/changes | sort -u)" = kvm-01 ]
	[ -z "$(find lvm -name 'active.*')" ]
	[ "$(<lvm/volumes/web/tags)" = "relevo:vm=$(xmllint --xpath 'string(//uuid)' /etc/relevo/web.xml)" ]
	touch lvm/volumes/web/{active,open}.kvm-03
	run -1 relevo remove web --yes
	rm lvm/volumes/web/open.kvm-03
	cp lvm/volumes/web/tags tags
	echo relevo:vm=7d2f6c11-9a0b-4b7e-8c52-3a5d8c1a7d02 >lvm/volumes/web/tags
	refused 7d2f6c11 remove web
	cp tags lvm/volumes/web/tags
	relevo remove web --yes
	[ -z "$(ls lvm/volumes)" ]
	[ ! -e lvm/stale ]
}

# bats test_tags=night
@test "a host without the group is left out, and nothing changes while another host has or may have the lock" {
	pool "" "" ""
	share_group kvm-01 kvm-02
	touch empty.iso
	add=(add web "--iso=$WORK/empty.iso" --size=8M --volume-group=san --yes)
	mkdir -p /run/relevo
	run -2 flock /run/relevo/plan-.lvm-shared@kvm-03 relevo "${add[@]}"
	has "$output" "volume group 'san' on kvm-03"
	mv bin/ssh bin/ssh.all
	stand_in ssh "case \$* in *'-- kvm-03 '*) exit 255 ;; esac; exec ssh.all \"\$@\""
	run -2 relevo "${add[@]}" --hosts=kvm-01,kvm-02
	mv bin/ssh.all bin/ssh
	[ ! -e lvm/changes ]
	relevo "${add[@]}"
	[ "$(places web kvm-01 kvm-02)" = nowhere ]
}

# bats test_tags=night
@test "a group that only has the same UUID on another host is rolled back" {
	pool "" ""
	share_group kvm-01 kvm-02
	touch empty.iso lvm/clone.kvm-02
	run -1 relevo add web --iso="$WORK/empty.iso" --size=8M --volume-group=san --yes
	has "$output" 'vgchange --uuid' 'rolled back'
	[ -z "$(ls lvm/volumes)" ]
}

@test "a shared volume stays if it has a snapshot, or another one has taken its name since the checks" {
	add_to_group
	cp -r lvm/volumes/web lvm/volumes/saved
	: >lvm/volumes/saved/tags
	echo web >lvm/volumes/saved/origin
	refused "'/dev/san/saved' on 'kvm-01' would be lost" remove web
	rm -r lvm/volumes/saved lvm/changes
	meanwhile relevo_is_released 'echo second >lvm/volumes/web/uuid'
	run -2 relevo remove web --yes
	has "$output" 'nothing was done' "'/dev/san/web' is not the volume"
	meanwhile relevo_deactivate_volumes 'echo third >lvm/volumes/web/uuid'
	run -1 relevo remove web --yes
	has "$output" "'/dev/san/web' is not the volume"
	[ ! -e lvm/changes ]
}

@test "an image stays if the definition was written, or another file has taken its name since the checks" {
	pool "" ""
	enter web
	crm_resource --resource web --meta --set-parameter target-role --parameter-value Stopped
	crm_resource --wait
	echo first >shared/web.qcow2
	for command in 'remove web' 'change web vcpus=1'; do
		meanwhile relevo_is_released 'echo >>/etc/relevo/web.xml'
		# shellcheck disable=SC2086 # a command with its arguments
		run -2 relevo $command --yes
		has "$output" 'nothing was done' "'/etc/relevo/web.xml' was written"
	done
	meanwhile relevo_is_released 'echo second >new; mv new shared/web.qcow2'
	run -1 relevo remove web --yes
	has "$output" "web.qcow2' is not the file"
	[ "$(<shared/web.qcow2)" = second ]
}

@test "add deletes only the image that an interrupted run has left" {
	pool "" ""
	add=(add web "$IMAGE" "--folder=$WORK/shared" --memory=256M)
	plan "${add[@]}"
	input ^relevo_write_private >unfinished.xml
	echo first >shared/web.qcow2
	refused "there is a file '$WORK/shared/web.qcow2'" "${add[@]}"
	sed s/web.qcow2/other.qcow2/ unfinished.xml >/etc/relevo/web.xml
	refused "there is a file '$WORK/shared/web.qcow2'" "${add[@]}"
	cp unfinished.xml /etc/relevo/web.xml
	meanwhile relevo_is_released 'echo >>/etc/relevo/web.xml'
	run -2 relevo "${add[@]}" --yes
	has "$output" "'/etc/relevo/web.xml' was written"
	meanwhile relevo_is_released 'echo second >new; mv new shared/web.qcow2'
	run -1 relevo "${add[@]}" --yes
	[ "$(<shared/web.qcow2)" = second ]
	plan "${add[@]}"
	run_steps '^(relevo_check_same_file|rm -f .*qcow2)'
	[ ! -e shared/web.qcow2 ]
}

@test "add deletes only the shared volume that an interrupted run has left, and keeps a different hook" {
	pool "" ""
	share_group kvm-01 kvm-02
	touch empty.iso
	add=(add web "--iso=$WORK/empty.iso" --size=8M --volume-group=san)
	lvcreate --activate n --addtag relevo.web2 --size 8M --name web san
	refused "there is a volume '/dev/san/web'" "${add[@]}"
	lvcreate --activate n --addtag relevo.db --size 8M --name db san
	echo relevo.web >lvm/volumes/web/tags
	plan "${add[@]}"
	[ "$(grep -o "lvremove --quiet --yes /dev/[^']*" plan)" = 'lvremove --quiet --yes /dev/san/web' ]
	mkdir -p /etc/libvirt/hooks/qemu.d
	echo mine >/etc/libvirt/hooks/qemu.d/relevo
	run -0 run_steps ^relevo_enable_shared_volumes
	has "$output" relevo.replaced
	run_steps ^relevo_enable_shared_volumes
	[ "$(cat /etc/libvirt/hooks/relevo.replaced*) $(ls /etc/libvirt/hooks/qemu.d)" = 'mine relevo' ]
}

@test "add refuses a group that lvmlockd or a resource manages, or that only one host sees" {
	pool "" "" ""
	share_group kvm-01 kvm-02 kvm-03
	touch empty.iso
	add=(add web "--iso=$WORK/empty.iso" --size=8M --volume-group=san)
	echo dlm >lvm/lock-type
	refused lvmlockd "${add[@]}"
	echo none >lvm/lock-type
	add_lvm_resource LVM volgrpname=san
	refused "resource 'vg'" "${add[@]}"
	echo kvm-01 >lvm/hosts
	refused "'san' is missing on kvm-02, kvm-03" "${add[@]}"
}

@test "remove keeps a volume that a resource activates, and names a disk in a libvirt pool as staying" {
	add_to_group
	add_lvm_resource LVM-activate vgname=san lvname=web
	refused "'vg'" remove web
	crm_resource --resource vg --set-parameter lvname --parameter-value other
	sed -i 's|type=.block.|type="volume"|; s|dev=./dev/san/web.|pool="san" volume="web"|' /etc/relevo/web.xml
	run -2 relevo remove web </dev/null
	has "$output" 'disk vda stays'
}

# bats test_tags=night
@test "an imported VM with a setting of its host gets a fixed list" {
	pool "" ""
	write_source 128 128
	plan add old --import=old.xml --folder="$WORK/shared"
	has "$(input ^cibadmin)" old.allowed-pool
	write_source 128 128 "<cputune><vcpupin vcpu='0' cpuset='0'/></cputune>"
	plan add old --import=old.xml --folder="$WORK/shared"
	has "$(input ^cibadmin)" old.allowed-hosts
}

# bats test_tags=night
@test "a VM that can grow counts with the memory it starts with, also as a copy or an import" {
	pool "" ""
	enter web --max-memory=1G
	plan add copy $IMAGE --folder="$WORK/shared" --like=web --vcpus=1
	has "$(input ^cibadmin)" '"host_memory" value="256"' autoset_utilization_host_memory
	plan add plain $IMAGE --folder="$WORK/shared"
	lacks "$(input ^cibadmin)" autoset_utilization_host_memory
	write_source 512 128
	plan add old --import=old.xml --folder="$WORK/shared" --max-memory=1G
	has "$(input ^relevo_write_private)" '>1024</memory>' '>128</currentMemory>'
	has "$(input ^cibadmin)" '"host_memory" value="128"'
}

# bats test_tags=night
@test "change counts the maximum of a VM whose agent writes the figure" {
	pool "" ""
	enter web --max-memory=768M
	crm_resource --resource web --delete-parameter autoset_utilization_host_memory
	crm_resource --resource web --utilization --set-parameter host_memory --parameter-value 768
	run -2 relevo change web memory=384M </dev/null
	has "$output" '256 MiB of memory is left'
}

# bats test_tags=night
@test "--max-memory is refused where the balloon cannot hold memory back" {
	pool "" ""
	add=(add old --import=old.xml "--folder=$WORK/shared" --max-memory=1G)
	write_source 128 128 '<memoryBacking><hugepages/></memoryBacking>'
	refused 'huge pages' "${add[@]}"
	write_source 128 128 '<memoryBacking><locked/></memoryBacking>'
	refused 'locked memory' "${add[@]}"
	write_source 128 128 '<memtune><hard_limit unit="MiB">400</hard_limit></memtune>'
	refused hard_limit "${add[@]}"
	write_source 128 128 '<memtune><hard_limit>2097152</hard_limit></memtune>'
	plan "${add[@]}"
	enter web
	sed -i "s|</devices>|<interface type='vdpa'><source dev='/dev/vhost-vdpa-0'/></interface>&|" /etc/relevo/web.xml
	refused 'device of its host' add copy $IMAGE --folder="$WORK/shared" --like=web --max-memory=1G
}

# The VMs stay where they are unless something outweighs that, as after relevo join.
sticky_pool() { # HOST...
	pool "$@"
	CIB_file=cib.xml crm_attribute --type rsc_defaults --name resource-stickiness --update 200
}

switch_off() { # HOST-NUMBER [EXPECTED]
	sed -i "/<node_state id=.$1./s/in_ccm=[^>]*expected=.member./in_ccm='false' crmd='offline' join='down' expected='${2-down}'/" cib.xml
}

switch_on() { # HOST-NUMBER
	sed -i "/<node_state id=.$1./s/in_ccm=[^>]*expected=.[a-z]*./in_ccm='true' crmd='online' join='member' expected='member'/" cib.xml
}

# The constraints and meta-attributes, in any order.
settings() {
	xmllint --xpath '//constraints/*|//primitive/meta_attributes/nvpair' cib.xml | sed 's/^ *//' | sort
}

# bats test_tags=night
@test "change writes priority, home and apart as add does, and removes them" {
	sticky_pool "" "" ""
	enter dns1 --home=kvm-01 --apart=dns
	cp cib.xml first.xml
	enter dns2 --home=kvm-02 --apart=dns --priority=5
	settings >wanted
	cp first.xml cib.xml
	rm /etc/relevo/dns2.xml
	enter dns2 --home=kvm-01
	settings >plain
	run -0 relevo change dns2 home=KVM-02 apart=dns priority=5 --yes
	has "$output" 'kept apart from dns1' "will live-migrate 'dns" 'N+1 holds'
	settings | diff wanted -
	plan change dns2 home=kvm-02 apart=dns priority=5
	[ ! -s plan ]
	relevo change dns2 priority=- --yes
	grep -F dns2-apart-from-dns1 cib.xml
	relevo change dns2 apart=- home=kvm-01 vcpus=1 --yes
	settings | diff plain -
	relevo change dns2 home=- --yes
	run -1 grep dns2-home cib.xml
}

@test "change names its keys, and refuses a bad placement or one that restarts or stops a VM" {
	sticky_pool "" "" ""
	enter web --home=kvm-01
	for row in 'prio=5:priority, apart' 'size=5G:unknown key' 'priority=5G:0 to 100000' 'apart=a/b:one word' 'home=x:kvm-03' \
		'live=maybe:live=on' 'cdrom=a.iso:absolute' 'hosts=kvm-01:two hosts' 'zone=dmz:two hosts'; do
		refused "${row#*:}" change web "${row%%:*}"
	done
	refused twice change web home=kvm-01 home=kvm-02
	refused 'one command for each' change web hosts=kvm-01,kvm-02 vcpus=1
	refused 'may not run' change web hosts=kvm-01,kvm-02 home=kvm-03
	relevo change web live=off --yes
	refused "would restart 'web'" change web hosts=kvm-02,kvm-03
	CIB_file=cib.xml crm_attribute --node kvm-02 --name standby --update on
	CIB_file=cib.xml crm_attribute --node kvm-03 --name standby --update on
	refused "would stop 'web'" change web live=on hosts=kvm-02,kvm-03
}

# bats test_tags=night
@test "zone= and hosts= move a VM to hosts that have its storage, and hosts=- makes it a pool's again" {
	sticky_pool zone=office zone=office zone=dmz zone=dmz
	enter web --home=kvm-01
	touch shared/web.qcow2
	refused "not in the zone 'office'" change web hosts=kvm-01,kvm-03
	mv bin/stat bin/stat.nfs
	# shellcheck disable=SC2016 # for the stand-in's shell
	stand_in stat '[ "$1 $(uname -n)" != "-f kvm-04" ] || exec echo ext4; exec stat.nfs "$@"'
	refused "could not start on 'kvm-04'" change web zone=dmz
	mv bin/stat.nfs bin/stat
	stand_in_virsh 'kvm-03:*domxml*) echo "error: the CPU is incompatible" >&2; exit 1 ;;'
	refused 'CPU is incompatible' change web zone=dmz
	stand_in_virsh '*" dumpxml "*) exit 1 ;;'
	run -0 relevo change web zone=dmz --yes
	has "$output" "live-migrate 'web' to 'kvm-0" 'kvm-01 is not its home'
	[ "$(places web kvm-03) $(places web kvm-03 kvm-04)" = 'kvm-04 nowhere' ]
	grep web.allowed-pool cib.xml
	relevo change web zone=- hosts=kvm-02,kvm-03 --yes
	[ "$(places web kvm-03) $(places web kvm-02 kvm-03)" = 'kvm-02 nowhere' ]
	grep web.allowed-hosts cib.xml
	relevo change web hosts=- zone=dmz --yes
	[ "$(places web kvm-03)" = kvm-04 ]
	grep web.allowed-pool cib.xml
}

@test "a new host must share the volume group, and one that is off blocks remove but not change" {
	add_to_group
	sed -i "s|</nodes>|<node id='3' uname='kvm-03'/>&|
		s|</status>|\n<node_state id='3' uname='kvm-03' in_ccm='true' crmd='online' join='member' expected='member'/>&|" cib.xml
	refused "'kvm-03' does not share the volume group 'san'" change web hosts=kvm-01,kvm-03
	switch_off 3
	switch_off 2 member
	refused 'may still run' change web vcpus=1
	switch_on 2
	switch_off 2
	relevo change web priority=3 "iso=$WORK/empty.iso" --yes
	run -1 grep unprepared cib.xml
	run -0 relevo change web vcpus=1 disk=+8M --yes
	has "$output" 'relevo join kvm-02'
	grep -F /dev/san/web-vdb /etc/relevo/web.xml
	relevo change web vdb=- --yes
	switch_on 2
	refused 'relevo join kvm-02' change web home=kvm-02
	run -0 relevo change web hosts=kvm-01,kvm-02 --yes
	has "$output" 'until you have run relevo join kvm-02'
	# The outdated definition is not used even if the host with the current one is banned for good.
	cp cib.xml allowed.xml
	cp bin/ssh ssh
	sed -i "s|</constraints>|<rsc_location id='never' rsc='web' node='kvm-01' score='-INFINITY'/>&|" cib.xml
	sed 's|<name>|<title>outdated</title>&|' /etc/relevo/web.xml >outdated.xml
	sed -i "s|\$hide|&[ \$2 != kvm-02 ] \|\| mount --bind $WORK/outdated.xml /etc/relevo/web.xml; |" bin/ssh
	plan change web vcpus=2
	has "$(cat said)" 'on kvm-02 differs from that on kvm-01, which is used'
	cp ssh bin/ssh
	cp allowed.xml cib.xml
	crm_resource --resource web --meta --delete-parameter target-role
	[ "$(places web kvm-01)" = nowhere ]
	crm_resource --resource web --meta --set-parameter target-role --parameter-value Stopped
	switch_off 1
	refused 'current definition' change web vcpus=2
	switch_on 1
	switch_off 2
	refused 'relevo leave kvm-02' remove web
}

@test "a change is not made if the host that was off has returned during the confirmation" {
	pool "" "" ""
	enter web --home=kvm-01
	cp cib.xml online.xml
	switch_off 3
	meanwhile relevo_is_released 'cp online.xml cib.xml'
	run -2 relevo change web vcpus=1 --yes
	has "$output" 'kvm-03 is back'
}

@test "hosts= does not return a VM to an outdated definition that it would not replace" {
	pool "" "" ""
	enter web --hosts=kvm-01,kvm-02
	touch shared/web.qcow2
	mkdir own stale
	cp /etc/relevo/web.xml own/
	sed -i "s|/etc/relevo/web.xml|$WORK/own/web.xml|" cib.xml
	plan change web hosts=kvm-01,kvm-02,kvm-03
	sed 's|<name>|<title>outdated</title>&|' own/web.xml >stale/web.xml
	sed -i "s|\$hide|&[ \$2 != kvm-03 ] \|\| mount --bind $WORK/stale $WORK/own; |" bin/ssh
	refused "differs between 'kvm-01' and 'kvm-03'" change web hosts=kvm-01,kvm-02,kvm-03
}

@test "the definition that a host has kept of an earlier VM blocks neither add nor hosts=" {
	pool "" "" ""
	enter web --hosts=kvm-01,kvm-02
	touch shared/web.qcow2
	ln -s shared/web.qcow2 link
	refused 'is a disk of the VM' change web cdrom="$WORK/link"
	mkdir stale
	sed -E 's|<uuid>[^<]*|<uuid>7d2f6c11-9a0b-4b7e-8c52-3a5d8c1a7d02|' /etc/relevo/web.xml >stale/web.xml
	sed -i "s|\$hide|&[ \$2 != kvm-03 ] \|\| mount --bind $WORK/stale /etc/relevo; |" bin/ssh
	plan change web hosts=kvm-01,kvm-02,kvm-03
	pool "" "" ""
	rm shared/web.qcow2
	refused 'there is a file' add web $IMAGE --folder="$WORK/shared"
	rm /etc/relevo/web.xml
	plan add web $IMAGE --folder="$WORK/shared" --memory=256M
	has "$(cat said)" 'earlier VM on kvm-03'
	mv stale/web.xml /etc/relevo/
	run_steps '^relevo_(remove_seed 7d2f|rename_if_present)'
	[ "$(ls /etc/relevo)" = web.xml.replaced ]
}
