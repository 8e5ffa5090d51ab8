#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# add-input: relevo add with other people's clusters, VMs, images and keys (offline-hosts.bash).
load ../support/offline-hosts.bash

IMAGE=--image=system.qcow2
HOSTS='on kvm-01 { address 192.0.2.1:7788; } on kvm-02 { address 192.0.2.2:7788; }'
VOLUME='device /dev/drbd0; disk /dev/vg/r0; meta-disk internal;'

file_disk() { # [MORE [DRIVER-OPTIONS]]
	echo "<disk type='file'><driver name='qemu' type='qcow2' ${2-}/><source file='$WORK/system.qcow2'/><target dev='vda' bus='virtio'/>${1-}</disk>"
}

# bats test_tags=night
@test "a VM's resources have its own names, whatever those of the model are" {
	for ids in 'web-01 web-01-mirrors' 'g1 ms-r0' 'db.old db-x'; do
		read -r guest clone <<<"$ids"
		write_cib "$(guest_entries "$guest" "$clone" r0)" "$(ties "$guest" "$clone")"
		plan add db $IMAGE
		[ "$(input ^cibadmin | grep -oP '<(clone|primitive) id="\K[^"]*' | xargs)" = "db-mirrors db-mirror db" ]
		input ^cibadmin | cibadmin --modify --allow-create --xml-pipe
	done
}

@test "it is tied to its own mirror, and to no disk of the model" {
	set='<resource_ref id="m1"/><resource_ref id="g1"/></resource_set>'
	others="$(mirror_entries m2 r2)<primitive id='fs' class='ocf' provider='heartbeat' type='Filesystem'/><primitive id='dns' class='ocf' provider='relevo' type='vip'/>"
	domain g1 "" >/etc/relevo/g1.xml
	for constraints in "<rsc_order id='o'><resource_set id='os'>$set</rsc_order>" "$(ties g1 m1; ties g1 m2)" "$(ties g1 fs; ties dns g1)"; do
		write_cib "$(guest_entries g1 m1 'r1 r2')$others" "$constraints"
		plan add db $IMAGE --like=g1
		has "$(input ^cibadmin)" 'first="db-mirrors" then="db"' 'rsc="db" with-rsc="db-mirrors"'
		lacks "$(input ^cibadmin)" '"m1"' '"m2"' '"fs"' '"dns"'
	done
}

# bats test_tags=night
@test "it gets the model's general settings, and nothing that identifies the model" {
	write_cib "$(guest_entries g1 m1 r1 probe=http://192.0.2.10/ name=g1 cpus=2,5 monitor_scripts=/g1 migration_speed=99)"
	domain g1 "<serial type='file'><source path='/var/log/g1.console'/></serial><vsock model='virtio'><cid address='7'/></vsock>
		<hostdev mode='subsystem' type='pci'><source><address bus='6' slot='2'/></source></hostdev>" '<title>Shop</title>' >/etc/relevo/g1.xml
	for like in --vcpus=1 --like=g1; do
		plan add db $IMAGE $like
		has "$(input ^cibadmin)" 'name="migration_speed" value="99"'
		lacks "$(cat plan)" 192.0.2.10 g1 2,5 hostdev Shop 'address="7"'
	done
	has "$(cat said plan)" "'probe' of 'g1' is not copied" "<hostdev> of 'g1' is not copied" /var/log/db.console
}

# bats test_tags=night
@test "a DRBD resource takes the model's addresses and tuning, and always has fencing" {
	use_drbd 9.2.16
	for links in "$HOSTS" 'floating 192.0.2.1:7788; floating 192.0.2.9:7788;' 'on kvm-01 { node-id 0; } on kvm-02 { node-id 1; }
		connection { host kvm-01 address 192.0.2.1:7781; host kvm-02 address 192.0.2.2:7781; net { ping-int 7; } }'; do
		echo "resource r0 { $VOLUME options { quorum majority; } net { allow-two-primaries yes; } disk { c-max-rate 3M; size 1G; }
			$links }" >/etc/drbd.d/r0.res
		[[ $links != floating* ]] || stand_in ip 'echo "1: br0 inet 192.0.2.$(uname -n | sed "s/.*0//; s/2/9/")/24"'
		plan add db $IMAGE
		has "$(input ^relevo_drbd_write)" 'address 192.0.2.1:' 'fencing resource-and-stonith' fence-peer 'c-max-rate 3M'
		lacks "$(input ^relevo_drbd_write)" quorum two-primaries 'size 1G' c-min-rate before-resync-target
	done
	has "$(input ^relevo_drbd_write)" 192.0.2.2:7782 'ping-int 7' 'kvm-01 { node-id 0; address' 'kvm-02 { node-id 1; address'
}

# bats test_tags=night
@test "it gets the tiebreaker of a DRBD 9 cluster, and remove takes it away there too" {
	use_drbd 9.2.16
	for third in 'disk none;' ''; do
		write_cib "" "" 3
		rm -f /etc/drbd.d/db.res /etc/relevo/db.xml
		echo "resource r0 { $VOLUME options { quorum majority; on-no-quorum suspend-io; } connection-mesh { hosts kvm-01 kvm-02 kvm-03; }
			on kvm-01 { node-id 0; address 192.0.2.1:7788; } on kvm-02 { node-id 1; address 192.0.2.2:7788; }
			on kvm-03 { node-id 2; address 192.0.2.3:7788; $third } }" >/etc/drbd.d/r0.res
		plan add db $IMAGE --hosts=KVM-01,kvm-02
		has "$(cat plan)" 'quorum majority' 'on-no-quorum suspend-io' 'on kvm-03 { node-id 2; disk none; }' 'host kvm-03 address 192.0.2.3:7781' \
			'name="clone-max" value="3"' 'value="tiebreaker"' db.allowed-hosts mirror-db-score $'# on kvm-03\ndrbdadm up db'
		lacks "$(cat plan)" db-mirrors-not-on
		apply_plan db
	done
	plan remove db
	has "$(sed -n '/^# on kvm-03/,/^# on kvm-01/p' plan)" 'relevo_drbd_remove_unfinished db'
	stand_in drbdadm '[ $(uname -n) != kvm-03 ] && exec /usr/sbin/drbdadm "$@"'
	plan remove db
	lacks "$(cat plan)" relevo_drbd_remove_unfinished
	has "$(cat said)" "will stay in the configuration of its tiebreaker 'kvm-03'"
	rm bin/drbdadm
	write_cib
	refused "'kvm-03', the third host" add web $IMAGE
}

@test "with DRBD 8.4 a resource gets the settings that protect its data, whatever the common section has" {
	use_drbd 8.4.11
	echo "resource r0 { $VOLUME $HOSTS }" >/etc/drbd.d/r0.res
	plan add db $IMAGE
	has "$(input ^relevo_drbd_write)" 'before-resync-target || true"' 'on-no-data-accessible suspend-io'
	has "$(cat plan)" 'influence="false"'
	cp /etc/drbd.d/global_common.conf common
	echo 'common { disk { on-io-error pass_on; } handlers { before-resync-target snapshot.sh; } }' >/etc/drbd.d/global_common.conf
	plan add db $IMAGE
	cp common /etc/drbd.d/global_common.conf
	has "$(input ^relevo_drbd_write)" 'before-resync-target || true; snapshot.sh"' 'on-io-error detach'
}

@test "options that can cost data come only from a named model, also beside LINSTOR's files" {
	use_drbd 9.2.16
	echo 'common { }' >template
	echo "resource r0 { template-file \"$WORK/template\"; $VOLUME net { protocol A; } disk { disk-flushes no; } $HOSTS }" >/etc/drbd.d/r0.res
	write_cib "$(guest_entries g1 m1 r0)"
	domain g1 "" >/etc/relevo/g1.xml
	plan add db $IMAGE
	lacks "$(cat plan)" disk-flushes
	has "$(cat said)" "gets protocol A" "will not migrate live"
	plan add db $IMAGE --like=g1
	has "$(cat plan)" 'disk-flushes no'
}

# bats test_tags=night
@test "in an opt-in cluster it may run on its hosts, and needs the model's tickets" {
	write_cib "$(guest_entries g1 m1 r0)" "<rsc_ticket id='t' rsc='m1' ticket='site'/>"
	CIB_file=cib.xml crm_attribute --name symmetric-cluster --update false
	plan add db $IMAGE --hosts=kvm-01,kvm-02
	has "$(input ^cibadmin)" 'rsc="db-mirrors" node="kvm-02" score="0"' 'rsc="db" node="kvm-02" score="0"' 'rsc="db-mirrors" ticket="site"'
}

# bats test_tags=night
@test "a name that is a keyword of DRBD is quoted, and a resync is not throttled to a crawl" {
	for name in proxy net volume; do
		plan add $name $IMAGE
		has "$(input ^relevo_drbd_write)" "resource \"$name\"" 'resync-rate 100M' 'c-min-rate 20M' 'max-buffers 32000' verify-alg
	done
}

@test "a disk on DRBD gets io_uring only if QEMU can use it on both hosts" {
	plan add db $IMAGE --hosts=kvm-01,kvm-02
	has "$(input ^relevo_write_private)" 'io="io_uring"'
	if [ -e /proc/sys/kernel/io_uring_disabled ]; then # since Linux 6.6
		mount --bind /proc/sys/net/ipv4/tcp_syncookies /proc/sys/kernel/io_uring_disabled # a real sysctl that is 1
		run plan add db $IMAGE --hosts=kvm-01,kvm-02
		umount -l /proc/sys/kernel/io_uring_disabled
		has "$(input ^relevo_write_private)" '<driver '
		lacks "$(input ^relevo_write_private)" io_uring
	fi
	stand_in uname 'case $(hostname):$1 in kvm-02:-r) echo 5.10.0 ;; *) exec /bin/uname "$@" ;; esac'
	plan add db $IMAGE --hosts=kvm-01,kvm-02
	lacks "$(input ^relevo_write_private)" io_uring
}

# bats test_tags=night
@test "the first VM needs --hosts if a third node has libvirt" {
	write_cib "" "" 3
	refused "3 nodes qualify (choose two, for example with --hosts=kvm-01,kvm-02)" add db $IMAGE
	plan add db $IMAGE --hosts=kvm-01,kvm-02
}

# bats test_tags=night
@test "what a host or its tools would refuse is refused first" {
	refused "the cluster has no node 'kvm-9'" add db $IMAGE --hosts=kvm-01,kvm-9
	refused "run this on the VM's host" add wkii --adopt
	refused "Unknown CPU model Nonesuch" add db $IMAGE --cpu=Nonesuch
	TYPE=kvm refused "does not support virt type 'kvm'" add db $IMAGE
	stand_in crm_simulate 'sed s/INFINITY/always/ | /usr/sbin/crm_simulate "$@"'
	refused "Pacemaker refuses the new entries" add db $IMAGE
	rm bin/crm_simulate
	echo "resource r0 { ${VOLUME/r0/db} $HOSTS }" >/etc/drbd.d/r0.res
	refused "drbdadm refuses the new resource on 'kvm-01'" add db $IMAGE
}

# bats test_tags=night
@test "hosts with different CPUs give a VM one that both have" {
	export TYPE=kvm
	stand_in virsh 'case $* in
		*domcapabilities*) echo "<domainCapabilities><machine>pc-q35-$(uname -n | sed "s/.*01/10.0/; s/.*02/7.2/")</machine><cpu>
			<mode name=\"host-model\" supported=\"yes\"><model>of-$(uname -n)</model></mode></cpu></domainCapabilities>" ;;
		*baseline*) shift 2; /usr/bin/virsh -c test:///default "$@" 2>&1 | grep "does not contain" >&2 && exit 1
			[ ! -e vendors ] || { echo "CPU vendors do not match" >&2; exit 1; }
			echo "<cpu><model>Haswell</model><feature policy=\"require\" name=\"invtsc\"/><feature policy=\"require\" name=\"aes\"/></cpu>" ;;
		*--inactive*) sed s/qemu/kvm/ old.xml ;;
		*domstate*) echo "shut off" ;;
		*domblkinfo*) echo "Capacity: 8388608" ;;
		esac'
	plan add db $IMAGE
	has "$(cat plan)" '<model>Haswell' '"aes"' pc-q35-7.2 'hotpluggable="yes"'
	lacks "$(cat plan)" invtsc host-passthrough
	domain old "$(file_disk)" "<cpu mode='host-passthrough'/>" >old.xml
	plan add old --adopt
	has "$(cat plan said)" host-passthrough 'name="allow-migrate" value="false"' --cpu=auto
	touch vendors
	refused "CPU vendors do not match" add db $IMAGE --cpu=auto
	plan add db $IMAGE
	has "$(cat said)" qemu64 "CPU vendors do not match" --cpu=
	has "$(input ^cibadmin)" 'name="allow-migrate" value="true"'
	input ^relevo_write_private | sed 's/type="kvm"/type="qemu"/' >db.xml
	/usr/bin/virsh domxml-to-native qemu-argv db.xml | grep -e '-cpu qemu64,svm=off '
	plan add db $IMAGE --cpu=Westmere
	has "$(cat plan)" '>Westmere<'
}

@test "an adopted VM keeps its definition, and every change is reported" {
	define old "$(file_disk "<serial>system-0001</serial><blockio logical_block_size='4096' physical_block_size='4096'/>
		<iotune><total_iops_sec>500</total_iops_sec></iotune><boot order='1'/>" "discard='unmap' cache='writeback'")
		<disk type='file' device='cdrom'><source file='/srv/tools.iso'/><target dev='hdc'/></disk>
		<interface type='bridge'><source bridge='br0'/><target dev='tap-old'/><boot order='2'/></interface>"
	plan add old --adopt
	virsh dumpxml old >before.xml
	input ^relevo_write_private | virsh -q define /dev/stdin
	[ "$(virsh dumpxml old | diff before.xml - | grep -oP '^> *<\K\w+' | xargs)" = "on_crash disk driver source source panic" ]
	has "$(cat said)" "a disk error pauses it" "<panic>" "<on_crash>" "from qcow2 to raw" "in place of writeback" /srv/tools.iso
}

# bats test_tags=night
@test "--vcpus and --bridge apply to an adopted VM, and what the other host lacks is refused" {
	define old "$(file_disk)<interface type='network'><source network='nat'/></interface>" \
		"<vcpu>2</vcpu><cpu><topology sockets='1' cores='2' threads='1'/></cpu>"
	refused "libvirt has no network 'nat'" add old --adopt
	refused "there is no interface 'br7'" add old --adopt --bridge=br7
	plan add old --adopt --vcpus=4 --bridge=br0
	has "$(cat plan)" 'cores="4"' 'bridge="br0"'
	virsh -q undefine old
	define old "$(file_disk)<hostdev mode='subsystem' type='pci'><source><address bus='6' slot='2'/></source></hostdev>"
	refused "a device of its host" add old --adopt
}

@test "a volume is adopted under any of its paths, unless it holds an image" {
	mkdir -p /dev/vg /dev/mapper /dev/disk/by-id
	cp system.qcow2 /dev/dm-3
	for path in /dev/vg/old /dev/mapper/vg-old /dev/disk/by-id/dm-uuid-LVM-1; do ln -sf /dev/dm-3 $path; done
	stand_in lvs '[ $(uname -n) = kvm-01 ] || exit 0; case $* in *lv_size*) echo "/dev/vg/old|vg|8388608|||" ;; *) echo "  /dev/vg/old" ;; esac'
	for disk in raw:/dev/mapper/vg-old raw:/dev/disk/by-id/dm-uuid-LVM-1 qcow2:/dev/vg/old; do
		define old "<disk type='block'><driver name='qemu' type='${disk%:*}'/><source dev='${disk#*:}'/><target dev='vda' bus='virtio'/></disk>"
		plan add old --adopt
		virsh -q undefine old
		[[ $disk != raw* ]] || has "$(cat plan)" 'on kvm-01 { disk /dev/vg/old;'
		[[ $disk != raw* ]] || lacks "$(cat plan)" 'qemu-img convert'
	done
	has "$(cat plan)" '-f qcow2 /dev/vg/old /dev/drbd1' '--name old.raw vg'
}

@test "a disk in one of libvirt's pools is adopted" {
	mkdir pool
	mv system.qcow2 pool/
	virsh -q pool-create-as images dir --target "$WORK/pool"
	define old "<disk type='volume'><driver name='qemu' type='qcow2'/><source pool='images' volume='system.qcow2'/><target dev='vda' bus='virtio'/></disk>"
	plan add old --adopt
	has "$(cat plan)" "-f qcow2 $WORK/pool/system.qcow2" '--size 8M'
}

# bats test_tags=night
@test "an image is taken in any format and under any name" {
	qemu-img create -q -f qcow2 -o lazy_refcounts=on open.qcow2 8M
	qemu-io -c 'write 0 1M' -c flush -c 'sigraise 9' open.qcow2 || true
	plan add db --image=open.qcow2
	for image in vdi:a.vdi vmdk:a.vmdk vpc:a.vhd qcow2:copy-12:00.qcow2 raw:-old.img; do
		qemu-img create -q -f "${image%%:*}" "./${image#*:}" 8M
		plan add db "--image=${image#*:}"
		truncate -s 9M disk
		sh -ec "$(grep '^qemu-img convert' plan | sed s,/dev/drbd1,disk,)"
		grep -Eq "(-f |driver=)${image%%:*}[ ,]" plan
		has "$(cat plan)" 'blkdiscard --zeroout /dev/vg/db'
		run -1 run_steps ^relevo_check_new_volume # LVM lists no volume with its tag
	done
}

@test "archives, empty and truncated files are no images" {
	tar --format=ustar -cf app.ova system.qcow2
	printf '7z\274\257\047\034 and more' >app.7z
	printf 'VMA\0\0\0\0\1' >dump.vma
	: >empty
	mkfifo pipe
	head -c 4M /dev/urandom >random
	qemu-img convert -O qcow2 random cut.qcow2
	qemu-img convert -O vdi random cut.vdi
	truncate -s 2M cut.qcow2 cut.vdi
	{ head -c 450 /dev/zero; printf '\203\0\0\0\0\10\0\0\0\0\1\0'; head -c 48 /dev/zero; printf '\125\252'; } >cut.raw
	for pair in 'app.ova:tar -xf' 'app.7z:7z x' 'dump.vma:vma extract' 'empty:is empty' 'pipe:neither a file' cut.qcow2:truncated cut.vdi:truncated cut.raw:truncated; do
		refused "${pair#*:}" add db "--image=${pair%%:*}"
	done
}

@test "an image brings no file of the host into the VM, and names those that came with it" {
	qemu-img create -q -f qcow2 -u -F raw -b /etc/shadow backing.qcow2 1M
	qemu-img create -q -f qcow2 -u -F qcow2 -b backing.qcow2 chain.qcow2 1M
	qemu-img create -q -f qcow2 -o data_file=/run/private data.qcow2 1M
	qemu-img create -q -f vmdk -o subformat=monolithicFlat flat.vmdk 1M
	sed 's,"flat-flat.vmdk","/run/private",' flat.vmdk >extent.vmdk
	ln -s /etc/shadow link
	qemu-img create -q -f qcow2 -u -F raw -b link link.qcow2 1M
	for image in backing.qcow2 chain.qcow2 data.qcow2 extent.vmdk link.qcow2; do
		refused "which is not a file beside it" add db --image=$image
	done
	plan add db --image=flat.vmdk
	has "$(cat said)" flat-flat.vmdk
}

# bats test_tags=night
@test "sizes are taken as people type them, and a number alone asks for its unit" {
	for pair in 20GB:20G 20Gi:20G 1.5T:1536G '512 MiB:512M' 21474836480:20G; do
		plan add db $IMAGE "--size=${pair%:*}" --memory=0.5G
		has "$(cat plan)" "--size ${pair#*:} --name db vg"
	done
	refused "write --memory=2048M" add db $IMAGE --memory=2048
	refused "write --memory=4096000K" add db $IMAGE --memory=4096000
	refused "write --size=20G" add db $IMAGE --size=20
	refused "write vda=+10G" change db vda=+10
}

# bats test_tags=night
@test "keys are taken as people save and paste them" {
	ssh-keygen -q -t ed25519 -N '' -C "O'Neill" -f id
	sed 's/ /\xc2\xa0/g' id.pub >pasted
	ssh-keygen -e -f id.pub | sed 's/$/\r/' >putty
	{ printf '\357\273\277'; tr ' ' '\t' <id.pub; } >tabs
	for file in pasted putty tabs; do
		plan add db $IMAGE --key=$file
		has "$(input meta-data)" "- '$(cut -d' ' -f1,2 id.pub)"
		[ ! -s said ]
	done
	fold -w 50 id.pub >wrapped
	iconv -t UTF-16 id.pub >wide
	echo 'PuTTY-User-Key-File-3: ssh-ed25519' >id.ppk
	for pair in 'wrapped:line 1' wide:UTF-16 'id.ppk:private key'; do
		refused "${pair#*:}" add db $IMAGE "--key=${pair%:*}"
	done
	for _ in $(seq 80); do echo "ssh-rsa $(head -c 535 /dev/urandom | base64 -w0) user"; done >team
	(
		# AddressSanitizer reserves far more than this limit.
		grep -q __asan_init "$(command -v relevo)" || ulimit -d 200000
		plan add db $IMAGE --key=team
	)
	has "$(cat said)" "only 0 of the 80 keys"
}

# bats test_tags=night
@test "user-data arrives intact, and one that cloud-init would ignore is reported" {
	{ printf '\037\213\010\0\r\n\0\0\0\003'; printf '#cloud-config\n' | gzip -n | tail -c +11; } >data.gz
	printf '\357\273\277#cloud-config\r\n' >./-n
	for file in data.gz -n; do
		plan add db $IMAGE --user-data=$file
		run_steps '^mkdir -p -m|/user-data$'
		[ "$(zcat -f /var/lib/libvirt/images/db-seed/user-data)" = '#cloud-config' ] && [ ! -s said ] || fail "$file"
		rm -r /var/lib/libvirt/images/db-seed
	done
	for text in 'timezone: UTC' '' '# cloud-config'; do
		echo "$text" >mine.yaml
		plan add db $IMAGE --user-data=mine.yaml
		has "$(cat said)" "cloud-init will ignore 'mine.yaml'"
	done
}

@test "files that the command has not created are neither overwritten nor removed" {
	for file in /var/lib/libvirt/images/old-seed{.iso,} /etc/drbd.d/old.res; do
		echo '# mine' >$file
		refused "'$file' exists" add old $IMAGE
		rm $file
	done
	echo mine >/var/lib/libvirt/images/old-seed.iso
	define old "$(file_disk)"
	stand_in qemu-img 'echo "No space left on device" >&2; exit 1'
	run -1 relevo add old --adopt --folder="$WORK/shared" --yes
	has "$output" "all changes were rolled back"
	[ -e /var/lib/libvirt/images/old-seed.iso ]
}

@test "a login that prints a greeting is no obstacle" {
	sed -i 's/exec unshare/echo "Welcome to $2"; &/' bin/ssh
	plan add db $IMAGE --folder="$WORK/shared"
}

@test "no replica is created that lvm.conf would leave inactive at a boot" {
	export LVM_SYSTEM_DIR=$PWD
	echo 'activation { auto_activation_volume_list = [ "system" ] }' >lvm.conf
	run -2 relevo add db $IMAGE --print
	has "$output" "auto_activation_volume_list in lvm.conf keeps LVM from activating '/dev/vg/db.md'"
}

# bats test_tags=night
@test "a VM inherits the shared directory of its model, and without any storage the refusal names --folder" {
	write_cib "" "" 3
	stand_in vgs :
	refused "or name a shared directory with --folder" add web1 --image=system.qcow2
	plan add web1 --image=system.qcow2 --folder="$WORK/shared"
	apply_plan web1
	plan add web2 --image=system.qcow2
	has "$(input ^relevo_write_private)" "$WORK/shared/web2.qcow2"
	stand_in vgs 'case $* in *pv_name*) ;; *) echo "vg|$(uname -n)|4398046511104|4194304" ;; esac'
	plan add web2 --image=system.qcow2 --like=web1
	has "$(input ^relevo_write_private)" "$WORK/shared/web2.qcow2"
	plan add web2 --image=system.qcow2 --hosts=kvm-01,kvm-02
	has "$(input ^relevo_write_private)" /dev/drbd
}
