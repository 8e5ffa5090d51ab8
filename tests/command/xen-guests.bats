#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# xen-guests: relevo add, change, remove and console on Xen hosts (offline-xen.bash).
# shellcheck disable=SC2016 # the stand-ins expand their own variables
load ../support/offline-xen.bash

UUID=7d2f6c11-9a0b-4b7e-8c52-3a5d8c1a7d01
XEN=hypervisor=xen:///system

drive() { # PATH TARGET [BUS [DRIVER FORMAT]]
	local type=file source=file
	[[ $1 != /dev/* ]] || type=block source=dev
	echo "<disk type='$type' device='disk'><driver name='${4-phy}' type='${5-raw}'/><source $source='$1'/><target dev='$2' bus='${3-xen}'/></disk>"
}

xen_domain() { # NAME KIND DEVICES
	echo "<domain type='xen'><name>$1</name><uuid>$UUID</uuid><memory unit='MiB'>128</memory><vcpu>2</vcpu>
		<os><type arch='x86_64'>$2</type>$([ "$2" = hvm ] || echo "<kernel>$GRUB/grub-x86_64-xen.bin</kernel>")</os><devices>
		$3
		<interface type='bridge'><source bridge='br0'/><mac address='00:16:3e:00:00:01'/></interface><console type='pty'/></devices></domain>"
}

# The cluster runs the VM shop on kvm-01.
shop_runs() { # KIND DEVICES [ENTRIES]
	xen_domain shop "$1" "$2" | tee libvirt-running.xml >/etc/relevo/shop.xml
	write_cib "${3-$(primitive shop config=/etc/relevo/shop.xml $XEN)}"
	mark_started shop
}

volumes() { # NAME...
	printf '/dev/vg/%s|vg|1073741824|||\n' "$@" | tee volumes-kvm-01 >volumes-kvm-02
}

# As xen-create-image writes it.
xen_tools_file() { # NAME [LINE...]
	truncate -s 8M "$1-disk.img" "$1-swap.img"
	touch vmlinuz initrd.img
	cat <<-END
		#  Kernel + memory size
		kernel      = '$WORK/vmlinuz'
		extra       = 'elevator=noop'
		ramdisk     = '$WORK/initrd.img'
		vcpus       = '1'
		memory      = '256'
		root        = '/dev/xvda2 ro'
		disk        = [
		                  'file:$WORK/$1-disk.img,xvda2,w',
		                  'file:$WORK/$1-swap.img,xvda1,w',
		              ]
		name        = '$1'
		dhcp        = 'dhcp'
		vif         = [ 'mac=00:16:3E:5F:48:E4,bridge=br0' ]
		on_crash    = 'restart'
	END
	printf '%s\n' "${@:2}"
}

@test "add creates a PVH guest on DRBD that boots by GRUB and can migrate" {
	use_xen
	plan add web --image=system.qcow2,system.qcow2 --xen=pvh --max-memory=8G
	planned_definition
	defines "/domain[@type='xen']/os[type='xenpvh'][kernel='$GRUB/grub-i386-xen_pvh.bin']" "/domain[memory=8192][currentMemory=1024]" \
		"//disk[driver[@name='phy'][@discard='ignore']][starts-with(source/@dev, '/dev/drbd')]/target[@dev='xvdb'][@bus='xen']" \
		"//disk[@device='disk'][readonly][contains(source/@file, 'web-seed.iso')]" "//interface[not(model)]/mac[starts-with(@address, '00:16:3e')]"
	[ "$(planned hypervisor) $(planned migration_transport) $(planned allow-migrate)" = 'xen:///system tls true' ]
	[ "$(planned io_timeout)/$(planned on_io_error)" = 180s/ ]
	run -1 grep -E 'error_policy|<panic' plan
}

# bats test_tags=night
@test "add makes an HVM guest by default, and leaves the places of its CDs free" {
	use_xen
	touch a.iso b.iso
	plan add win --iso="$WORK/a.iso" --cdrom="$WORK/b.iso" --size=1G --system=win10
	planned_definition
	defines "//os[type='hvm'][boot[2]/@dev='cdrom']" //viridian //graphics "//disk[@device='cdrom']/target[@dev='xvdc']" \
		"//disk[source/@file='$WORK/b.iso']/target[@dev='xvdd']"
	plan add web --image=system.qcow2,system.qcow2,system.qcow2 --cdrom="$WORK/b.iso"
	planned_definition
	defines "//disk[3][@device='disk']/target[@dev='xvdd']" "//disk[@device='cdrom']/target[@dev='xvdc']"
}

# bats test_tags=night
@test "a Xen VM that cannot migrate live gets allow-migrate=false, and passes that on to no other" {
	use_xen
	echo pv hvm hap >virt-caps-kvm-02
	plan add old --image=system.qcow2 --xen=pv
	[ "$(planned allow-migrate)" = false ]
	has "$(cat said)" "'kvm-02' lacks the shadow paging"
	apply_plan old
	plan add web --image=system.qcow2 --xen=pvh
	[ "$(planned allow-migrate)" = true ]

	stand_in crm_resource 'echo "resource is running on: kvm-01"'
	run -0 relevo add file --image=system.qcow2 --size=16M --xen=pvh --folder="$WORK/shared" --yes
	has "$output" 'page cache'
	has "$(qemu-img info shared/file.raw)" 'format: raw' '16 MiB'
	use_xen
	run -0 relevo remove file --yes
	[ -z "$(ls shared)" ]
}

# bats test_tags=night
@test "add refuses what Xen, the kind of guest or a host cannot do" {
	add=(add web --image=system.qcow2)
	refused 'has not booted Xen' "${add[@]}" --xen=pv
	use_xen
	refused 'pv, pvh or hvm' "${add[@]}" --xen=pvm
	for option in --cpu=auto --uefi --secure-boot --tpm --system=win11; do
		refused "${option%=auto} is not possible" "${add[@]}" $option
	done
	refused 'no CD drive' add web --iso="$WORK/system.qcow2" --size=1G --xen=pvh
	refused "'kvm-01' has 64 GiB" "${add[@]}" --memory=65G
	echo pv >virt-caps-kvm-02
	refused "'kvm-02' cannot run a pvh guest" "${add[@]}" --xen=pvh
	rm virt-caps-kvm-02 "$GRUB"/* /usr/libexec/xen-qemu-system-i386
	refused grub-xen-host "${add[@]}" --xen=pv
	refused qemu-system-xen "${add[@]}"
	use_xen
	echo "web /dev/other" >xl-running
	refused "Xen runs a VM 'web'" "${add[@]}"
}

# bats test_tags=night
@test "add refuses an HVM guest while AppArmor forbids libvirtd to start its QEMU" {
	use_xen
	mount -t tmpfs tmpfs /sys/kernel/security
	mkdir -p /sys/kernel/security/apparmor /etc/apparmor.d/local
	echo 'libvirtd (enforce)' >/sys/kernel/security/apparmor/profiles
	refused "add the line '/usr/libexec/xen-qemu-system-i386 PUx,'" add web --image=system.qcow2
	allow_qemu() { sh -ec ". $TESTS/../command/relevo/remote/scripts/xen.sh; relevo_xen_allow_qemu"; }
	stand_in apparmor_parser false
	run -1 allow_qemu
	refused 'AppArmor forbids' add web --image=system.qcow2
	stand_in apparmor_parser :
	allow_qemu
	allow_qemu
	[ "$(grep -c '^/usr/libexec/xen-qemu-system-i386 PUx,' /etc/apparmor.d/local/usr.sbin.libvirtd)" = 1 ]
	plan add web --image=system.qcow2
	umount -l /sys/kernel/security
}

# bats test_tags=night
@test "a VM gets only hosts of one hypervisor" {
	use_xen
	echo kvm-02 >kvm-hosts
	refused "'kvm-01', a Xen host, and 'kvm-02', a KVM host" add web --image=system.qcow2
	write_cib '' '' 3
	plan add web --image=system.qcow2 --folder="$WORK/shared"
	has "$(steps)" 'kvm-01 and kvm-03'
	lacks "$(steps)" kvm-02
	refused 'a KVM host' add web --image=system.qcow2 --hosts=kvm-01,kvm-02
}

@test "add on KVM hosts never writes a KVM definition for a resource of Xen" {
	xen_domain mail xen "$(drive "$WORK/mail.img" xvda)" >/etc/relevo/mail.xml
	write_cib "$(primitive mail config=/etc/relevo/mail.xml $XEN)"
	refused "'mail' is a Xen VM, and 'kvm-01' is a KVM host" add web --image=system.qcow2 --folder="$WORK/shared"
}

# bats test_tags=night
@test "--like copies the kind of a Xen VM, and imports do not cross hypervisors" {
	truncate -s 8M old.img
	xen_domain old linux "$(drive "$WORK/old.img" xvda xen qemu)" >old.xml
	domain old "$(drive "$WORK/old.img" vda virtio qemu)" >kvm.xml
	xen_tools_file old >old.cfg
	refused "hypervisor 'xen'" add old --import=old.xml
	refused 'needs Xen hosts' add old --import=old.cfg
	use_xen
	refused "hypervisor 'qemu'" add old --import=kvm.xml
	cp old.xml libvirt-defined.xml
	for source in --from=xen+ssh://kvm-02/system --adopt --import=old.xml; do
		stand_in ssh 'case $1 in -n) exec sh -c "$3" ;; esac
			while [ "$1" != -- ]; do [ "$1" != -Oexit ] || exit 0; shift; done; exec unshare -u sh -c "hostname $2; $3"'
		plan add old $source
		planned_definition
		defines "//disk[starts-with(source/@dev, '/dev/drbd')]/driver[@name='phy'][not(@cache)]"
	done
	apply_plan old
	plan add new --like=old --image=system.qcow2
	planned_definition
	defines "//os[type='linux']/kernel" "//disk[1]/target[@dev='xvda'][@bus='xen']" "/domain[not(os/boot)][memory=128]"
	refused 'of the kind pv, and not hvm' add new --like=old --image=system.qcow2 --xen=hvm
}

@test "add adopts a running xl guest, and a rollback gives it back to xl" {
	use_xen
	xen_tools_file old "cpus = '2-3'" >/etc/xen/old.cfg
	ln -s ../old.cfg /etc/xen/auto/10-old
	echo "old $WORK/old-disk.img" >xl-running
	echo data | dd of=old-disk.img conv=notrunc status=none
	adopt=(relevo add old --adopt "--folder=$WORK/shared" --yes)
	write_cib "$(primitive managed xmfile=/etc/xen/auto/10-old)"
	refused "the cluster resource 'managed'" add old --adopt
	write_cib
	run -1 "${adopt[@]}"
	[ "$(cat xl-log)" = $'shutdown -F old\ncreate -q /etc/xen/old.cfg' ]
	[ -e /etc/xen/auto/10-old ]

	echo "old $WORK/old-disk.img" >xl-running
	stand_in crm_resource 'case $* in *--locate*) echo "resource is running on: kvm-01" ;; esac'
	run -0 "${adopt[@]}"
	has "$output" 'not carried over: dhcp, cpus'
	cmp old-disk.img shared/old.raw
	[ -z "$(ls /etc/xen/auto)" ]
	[ /etc/xen/auto.disabled/10-old -ef /etc/xen/old.cfg ]
	cp /etc/relevo/old.xml new.xml
	defines "//os[cmdline='root=/dev/xvda2 ro elevator=noop'][initrd]" "//disk[1]/target[@dev='xvda2']" "//mac[@address='00:16:3E:5F:48:E4']"
}

# bats test_tags=night
@test "an adopted xl guest keeps its volume, its bootloader and the bridge of xl.conf" {
	use_xen
	mkdir -p /dev/vg
	truncate -s 1G /dev/vg/old-disk
	echo '/dev/vg/old-disk|vg|1073741824|||' >volumes-kvm-01
	echo 'vif.default.bridge="br0"' >/etc/xen/xl.conf
	printf '\xef\xbb\xbf# old\r\nname="old"\r\nbootloader="/usr/lib/xen-4.4/bin/pygrub"\r\nmemory=128\r\nvif=[""]\r\ndisk=["phy:vg/old-disk,xvda2,w"]' >/etc/xen/auto/legacy
	plan add old --adopt
	planned_definition
	defines "/domain[bootloader='pygrub']" "//interface[mac]/source[@bridge='br0']"
	has "$(steps)" 'relevo_xl_move_entry /etc/xen/auto/legacy' 'relevo_xl_check_off old'
	lacks "$(steps)" 'qemu-img convert'
	plan add renamed --adopt --import=/etc/xen/auto/legacy
	has "$(steps)" 'relevo_xl_check_off old'
}

# bats test_tags=night
@test "add refuses an xl guest that it would damage" {
	use_xen
	xen_tools_file old >old.cfg
	echo "old $WORK/old-disk.img" >xl-running
	refused 'still runs under xl' add old --import=old.cfg
	echo "old /dev/vg/attached" >>xl-running
	refused "the disk '/dev/vg/attached'" add old --adopt --import=old.cfg
	: >xl-running
	install -D /dev/null /var/lib/xen/save/old
	refused suspended add old --import=old.cfg
	rm /var/lib/xen/save/old
	xen_tools_file old "pci = ['01:00.0']" >old.cfg
	refused 'the setting pci' add old --import=old.cfg
	xen_tools_file old 'import os' >old.cfg
	refused 'line 16' add old --import=old.cfg
	xen_tools_file old | tee /etc/xen/one >/etc/xen/two
	refused '/etc/xen/one, /etc/xen/two' add old --adopt
	xen_domain old xen '' >old.xml
	refused 'only if it is an xl configuration' add old --adopt --import=old.xml
}

@test "a Xen VM gets its CD without force or a policy, and needs it on all hosts" {
	use_xen
	mkdir media
	touch shared/shop.raw media/tools.iso
	shop_runs hvm "$(drive "$WORK/shared/shop.raw" hda ide)<disk type='file' device='cdrom'><target dev='hdc' bus='ide'/></disk>"
	plan change shop cdrom="$WORK/media/tools.iso"
	has "$(input ^relevo_replace_private) $(steps)" tools.iso update-device
	lacks "$(input ^relevo_replace_private) $(steps)" startupPolicy --force
	sed -i "s|\$hide|&[ \$2 != kvm-02 ] \|\| mount -t tmpfs none $WORK/media; |" bin/ssh
	refused kvm-02 change shop cdrom="$WORK/media/tools.iso"
}

@test "change never truncates or zeroes what a Xen VM may use" {
	use_xen
	truncate -s 8M shared/shop.raw shared/data.qcow2
	shop_runs xen "$(drive "$WORK/shared/shop.raw" xvda; drive "$WORK/shared/data.qcow2" xvdb xen qemu qcow2)"
	refused 'as a raw disk' change shop xvdb=+8M
	plan change shop xvda=+8M
	run_steps ^relevo_xen_grow_disk
	[ "$(stat -c %s shared/shop.raw)" = $((16 << 20)) ]
	truncate -s 32M shared/shop.raw
	run_steps ^relevo_xen_grow_disk
	[ "$(stat -c %s shared/shop.raw)" = $((32 << 20)) ]

	mkdir -p /dev/vg
	truncate -s 1G /dev/vg/shop
	volumes shop
	stand_in vgs 'case $* in *pv_name*) ;; *) echo "vg|one-uuid|107374182400|4194304" ;; esac'
	shop_runs xen "$(drive /dev/vg/shop xvda)"
	plan change shop xvda=+1G
	has "$(steps) $(cat said)" lvextend 'Xen shows it to the VM at once'
	lacks "$(steps)" relevo_zero_extension
}

# bats test_tags=night
@test "change gives a Xen VM only devices that Xen hot-plugs" {
	use_xen
	truncate -s 8M shared/shop.raw shared/data.raw
	shop_runs hvm "$(drive "$WORK/shared/shop.raw" hda ide; drive "$WORK/shared/data.raw" hdb ide)"
	plan change shop disk=+8M net=+br0 memory=64M vcpus=1
	planned_definition
	defines "//disk/target[@dev='xvdc'][@bus='xen']" "//interface[2][not(model)]/mac[starts-with(@address, '00:16:3e')]"
	has "$(steps)" 'virsh -c xen:///system setmem shop --live 65536' 'virsh -c xen:///system setvcpus shop --live 1'
	refused 'emulated drive' change shop hdb=-
	refused 'no CPU models' change shop cpu=auto
	refused 'nor a TPM' change shop firmware=replicated
	run -0 sh -c 'echo n | script -qec "relevo change shop hda=+8M" /dev/null; :'
	has "$output" 'at its next start'
}

# bats test_tags=night
@test "remove deletes what libvirt and Xen keep of a VM" {
	use_xen
	shop_runs xen "$(drive "$WORK/shared/shop.raw" xvda)"
	cp libvirt-running.xml libvirt-defined.xml
	kept=(/var/log/libvirt/libxl/shop.logs.log /var/log/xen/qemu-dm-shop2.log)
	gone=(/var/lib/libvirt/libxl/save/shop.save /var/log/libvirt/libxl/shop.log /var/log/xen/qemu-dm-shop.log.1 shared/shop.raw)
	for file in "${kept[@]}" "${gone[@]}"; do install -D /dev/null "$file"; done
	plan remove shop
	has "$(steps)" 'virsh -c xen:///system undefine shop --managed-save'
	run -0 relevo remove shop --yes
	ls "${kept[@]}"
	[ -z "$(ls "${gone[@]}" 2>/dev/null)" ]
}

# bats test_tags=night
@test "an xl guest counts with its memory and not its maxmem, and --xen ignores case" {
	use_xen
	xen_tools_file old "memory = 512" "maxmem = 4096" >/etc/xen/old.cfg
	plan add old --import=/etc/xen/old.cfg --xen=PV --volume-group=/dev/vg
	[ "$(planned host_memory) $(planned autoset_utilization_host_memory)" = "512 false" ]
	planned_definition
	defines "/domain[memory=4096 and currentMemory=512]"
}

# bats test_tags=night
@test "a card's script must exist, and a bridge of Open vSwitch may have a VLAN" {
	use_xen
	xen_tools_file old "vif = ['bridge=br0,script=vif-mine']" >/etc/xen/old.cfg
	refused "there is no '/etc/xen/scripts/vif-mine'" add old --adopt
	xen_tools_file old "vif = ['script=vif-openvswitch,bridge=br0.100']" >/etc/xen/old.cfg
	run -2 relevo add old --adopt </dev/null
	[[ ${lines[-1]} == *--yes* ]] || fail "$output"
}

@test "remove deletes the disks of an xl guest, unless another VM has them or they are in doubt" {
	use_xen
	touch install.iso
	xen_tools_file shop "disk += ['$WORK/install.iso,,xvdc,cdrom']" >/etc/xen/shop.cfg
	ln -s ../shop.cfg /etc/xen/auto/
	write_cib "$(primitive shop xmfile=/etc/xen/shop.cfg)"
	echo "name='db'; disk=['$WORK/shop-swap.img,raw,xvda,w']" >/etc/xen/db.cfg
	refused "'db' uses its disk" remove shop
	mv /etc/xen/db.cfg /etc/xen/db
	refused "'db' uses its disk" remove shop
	rm /etc/xen/db
	echo "transient $WORK/shop-disk.img" >xl-running
	refused "'transient' uses its disk" remove shop
	echo "shop $WORK/shop-disk.img" >xl-running
	echo "disk += ['backend=storage,vdev=xvdd,target=/dev/vg/db']" >>/etc/xen/shop.cfg
	refused --keep-disk remove shop
	sed -i '$d' /etc/xen/shop.cfg
	run -2 relevo remove shop --yes
	[[ $output == *"Xen runs a VM 'shop'"* && -e shop-disk.img ]] || fail "$output"
	: >xl-running
	# The hosts share /etc/xen, and the other one is faster.
	stand_in rm 'case $* in */auto/*) /bin/rm -f "$@" ;; esac; exec /bin/rm "$@"'
	run -0 relevo remove shop --yes
	[ -z "$(ls shop-*.img /etc/xen/shop.cfg 2>/dev/null)$(ls /etc/xen/auto)" ]
	[ -e install.iso ]
}

@test "change deletes no disk of a VM that xl runs" {
	use_xen
	truncate -s 8M shared/shop.raw shared/data.raw
	xen_domain shop xen "$(drive "$WORK/shared/shop.raw" xvda)$(drive "$WORK/shared/data.raw" xvdb)" >/etc/relevo/shop.xml
	write_cib "$(primitive shop config=/etc/relevo/shop.xml $XEN)"
	CIB_file=cib.xml /usr/sbin/crm_resource --resource shop --meta --set-parameter target-role --parameter-value Stopped
	echo "shop $WORK/shared/data.raw" >xl-running
	run -2 relevo change shop xvdb=- --yes
	[[ $output == *"Xen runs a VM 'shop'"* && -e shared/data.raw ]] || fail "$output"
	stand_in crm_resource 'case $* in *--locate*) echo "resource shop is running on: kvm-01" ;; esac'
	run -0 relevo change shop xvdb=- --yes
}

@test "remove and add go on only if xenstore tells which disks are in use" {
	use_xen
	xen_tools_file shop | sed s/shop-disk/café/ >/etc/xen/shop.cfg
	mv shop-disk.img café.img
	write_cib "$(primitive shop xmfile=/etc/xen/shop.cfg)"
	printf '%s\n' "transient $WORK/caf\\xc3\\xa9.img" >xl-running
	refused "'transient' uses its disk" remove shop
	stand_in xenstore-read 'exit 124'
	refused 'xenstore does not tell' remove shop
	stand_in xenstore-ls 'exit 1'
	refused 'xenstore does not tell' remove shop
	write_cib
	xen_tools_file old >old.cfg
	rm -r /etc/xen # so that only the question about this guest reaches xenstore
	refused 'xenstore does not tell' add old --adopt --import=old.cfg
}

@test "add keeps an xl guest running if libvirt refuses its card, or its entry cannot move" {
	use_xen
	xen_tools_file old "vif = ['mac=01:16:3e:00:00:01,bridge=br0']" >/etc/xen/old.cfg
	echo "old $WORK/old-disk.img" >xl-running
	sed -i '2i case $* in *domxml-to-native*) ! grep -q 01:16:3e "$5" || { echo multicast >&2; exit 1; } ;; esac' bin/virsh
	refused multicast add old --adopt
	xen_tools_file old | tee /etc/xen/old.cfg >/etc/xen/auto/old
	install -D /dev/null /etc/xen/auto.disabled/old
	refused /etc/xen/auto.disabled/old add old --adopt
}

@test "remove refuses an xl guest whose hosts name different disks" {
	use_xen
	xen_tools_file shop | tee /etc/xen/shop.cfg | sed s/shop-disk/db-disk/ >other.cfg
	write_cib "$(primitive shop xmfile=/etc/xen/shop.cfg)"
	sed -i "s|/hostname;|& mount --bind $WORK/other.cfg /etc/xen/shop.cfg;|" bin/ssh
	refused "differs between 'kvm-01' and 'kvm-02'" remove shop
}

# bats test_tags=night
@test "remove --keep-disk keeps an xl file, and a Python script of xm counts as a user" {
	use_xen
	xen_tools_file shop >/etc/xen/shop.cfg
	write_cib "$(primitive shop config=/etc/xen/shop.cfg $XEN name=store)"
	plan remove shop
	refused 'xl configuration' change shop memory=64M
	printf 'import os\ndisk = ["file:%s,xvda,w"]\n' "$WORK/shop-disk.img" >/etc/xen/python.cfg
	refused 'uses its disk' remove shop
	rm /etc/xen/python.cfg
	run -0 relevo remove shop --keep-disk --yes
	ls /etc/xen/shop.cfg shop-disk.img
}

# bats test_tags=night
@test "console reaches a Xen VM by its hypervisor, also on another host" {
	use_xen
	xen_tools_file shop "uuid = '$UUID'" >/etc/xen/shop.cfg
	shop_runs hvm "<graphics type='vnc'/>" "$(primitive shop xmfile=/etc/xen/shop.cfg)"
	sed -i '2i case $* in *console*) echo "$(uname -n): virsh $*"; exit ;; esac' bin/virsh
	sed -i '2i case $* in console*) echo "$(uname -n): xl $*"; exit ;; esac' bin/xl
	stand_in crm_node 'echo kvm-02'
	run -0 script -qec 'relevo console shop' /dev/null
	has "$output" "kvm-01: virsh -c xen:///system console --domain $UUID"
	run -0 relevo console shop --screen
	has "$output" xen+ssh://root@kvm-01/system
	sed -i "s/provider='relevo' type='domain'/provider='heartbeat' type='Xen'/g" cib.xml
	run -0 script -qec 'relevo console shop' /dev/null
	has "$output" 'kvm-01: xl console shop'
}
