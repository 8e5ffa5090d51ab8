#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# guest-removal: relevo remove and change delete neither the last good copy of a disk, nor storage that
# something else uses (offline-hosts.bash).
# shellcheck disable=SC2016 # the stand-ins expand their own variables
load ../support/offline-hosts.bash

IMAGES=/var/lib/libvirt/images
UUID=7d2f6c11-9a0b-4b7e-8c52-3a5d8c1a7d01
OTHER_UUID=7d2f6c11-9a0b-4b7e-8c52-3a5d8c1a7d02

drive() { # PATH TARGET [FORMAT]
	local type=file source=file
	[[ $1 != /dev/* ]] || type=block source=dev
	echo "<disk type='$type' device='disk'><driver name='qemu' type='${3-raw}'/><source $source='$1'/><target dev='$2'/></disk>"
}

# The cluster has the stopped VM shop.
shop() { # DEVICES [DRBD-RESOURCES [NODES]]
	domain shop "$1" "<uuid>$UUID</uuid>" >/etc/relevo/shop.xml
	if [ -n "${2-}" ]; then
		write_cib "$(guest_entries shop m0 "$2")" "" "${3-2}"
	else
		write_cib "<primitive id='shop' class='ocf' provider='relevo' type='domain'><instance_attributes id='o'>
			<nvpair id='c' name='config' value='/etc/relevo/shop.xml'/></instance_attributes></primitive>"
	fi
	stand_in crm_resource 'case $* in *--locate*) echo "resource shop is NOT running" >&2 ;; esac'
}

resource() { # MINOR HOST-NUMBER DISK HOST-NUMBER DISK
	echo "resource r$1 { device /dev/drbd$1; meta-disk internal; on kvm-0$2 { disk $3; address 192.0.2.$2:778$1; }
		on kvm-0$4 { disk $5; address 192.0.2.$4:778$1; } }" >"/etc/drbd.d/r$1.res"
}

volumes() { # HOST-NUMBER GROUP/NAME[:TAG]...
	local volume tag
	for volume in "${@:2}"; do
		IFS=: read -r volume tag <<<"$volume"
		echo "/dev/$volume|${volume%/*}|4194304|${tag:+relevo.shop.$tag}||"
	done >"volumes-kvm-0$1"
}

# r0 is connected, and UpToDate except on this host.
replicas() { # [HOST]
	stand_in drbdsetup "disk=UpToDate; [ \$(uname -n) != '${1-}' ] || disk=Inconsistent
echo \"exists resource name:r0 role:Secondary suspended:no
exists connection name:r0 peer-node-id:0 conn-name:peer connection:Connected role:Secondary
exists device name:r0 volume:0 minor:0 disk:\$disk
exists peer-device name:r0 peer-node-id:0 conn-name:peer volume:0 replication:Established peer-disk:UpToDate
exists -\""
}

# The plan's commands that match, as "HOST COMMAND" for each host.
steps() { # PATTERN
	sed '/^relevo_[a-z_]*() ($/,/^)$/d' plan | awk -v pattern="^($1)" '/^# on / { hosts = $0 }
		$0 ~ pattern { for (n = 1; n <= 3; n++) if (hosts ~ "kvm-0" n) print "kvm-0" n, $1 == "lvremove" ? $1 " " $NF : $1 }' | xargs
}

@test "a VM on DRBD stays and keeps its disks while the disk of any replica hangs" {
	shop "$(drive /dev/drbd0 vda)" r0
	resource 0 1 /dev/vg/r0 2 /dev/vg/r0
	volumes 1 vg/r0
	volumes 2 vg/r0
	replicas
	plan remove shop
	CIB_file=cib.xml /usr/sbin/crm_attribute --node kvm-02 --lifetime reboot --name relevo-health --update \
		'{"version":1,"faults":[{"code":"storage-hangs","subject":"sdb","text":"sdb hangs","resources":["shop"]}]}'
	refused "on 'kvm-02', sdb hangs" remove shop
	refused "on 'kvm-02', sdb hangs" change shop disk=+8M
}

@test "--keep-disk keeps a copy of each disk, wherever the command runs" {
	shop "$(drive /dev/vg/shop vda)"
	volumes 2 vg/shop
	plan remove shop --keep-disk
	[ -z "$(steps lvremove)" ]
	volumes 1 vg/shop
	plan remove shop --keep-disk
	[ -z "$(steps lvremove)" ]

	shop "$(drive /dev/drbd0 vda)" r0 3
	resource 0 2 /dev/vg/r0 3 /dev/vg/r0
	resource 5 1 /dev/vg/r5 2 /dev/vg/r5
	volumes 1 vg/r5
	replicas
	# The tags are those of interrupted runs, with and without the option.
	for row in "::kvm-03" ":kept:kvm-02" "going:going:kvm-03"; do
		IFS=: read -r second third loser <<<"$row"
		volumes 2 "vg/r0:$second"
		volumes 3 "vg/r0:$third"
		plan remove shop --keep-disk
		[ "$(steps lvremove)" = "$loser lvremove /dev/vg/r0" ]
	done
	has "$(grep -e '--deltag relevo.shop.kept' plan)" '--deltag relevo.shop.going'
	replicas kvm-02
	refused kvm-02 remove shop --keep-disk

	stand_in drbdadm 'echo UpToDate/UpToDate'
	run_steps ^relevo_drbd_check_still_in_sync
	stand_in drbdadm 'echo Diskless/UpToDate'
	run -1 run_steps ^relevo_drbd_check_still_in_sync
	stand_in drbdadm '[ $1 != dstate ] || echo Consistent' # it is down
	run_steps ^relevo_drbd_check_still_in_sync

	# The kept disk may fail while the VM shuts down.
	[ "$(grep -oE '^(relevo_drbd_check_still_in_sync r0|crm_resource --resource [a-z0-9]+ .* Stopped)' plan |
		awk '{ print $3 ? $3 : "check" }' | uniq | xargs)" = "check shop check m0" ]
}

@test "the metadata of a DRBD resource that is down does not pass for the state of its disk" {
	call() { sh -ec "$(cat "$TESTS"/../command/relevo/remote/scripts/{step,drbd,replicas}.sh); $1"; }
	for row in "0 UpToDate/DUnknown" "1 UpToDate"; do
		stand_in drbdadm "case \$1 in dstate) echo ${row#* } ;; sh-ll-dev) echo /dev/vg/r0 ;; esac"
		for check in 'drbd_check_uptodate peer r0' 'replica_is_attached r0' 'replica_check_usable r0' 'drbd_uses_disk r0/0 /dev/vg/r0'; do
			run "-${row% *}" call "relevo_$check"
		done
	done
	# DRBD 9 prints the same for an attached volume without peers.
	stand_in drbdadm 'case $1 in dstate) echo UpToDate ;; sh-minor) echo 3 ;; esac'
	stand_in drbdsetup '[ "$*" = "dstate 3" ] && [ -e attached ] && echo UpToDate'
	run -1 call 'relevo_drbd_check_uptodate peer r0'
	touch attached
	run -0 call 'relevo_drbd_check_uptodate peer r0'
}

@test "the rollback of a growth shrinks a volume whatever its content, with an old and a new LVM" {
	stand_in cat 'echo 8'
	for row in "--resizefs:" "--fs String:--fs ignore "; do
		stand_in lvreduce "[ \$1 != --help ] || exec echo '[ ${row%:*} ]'; echo \"\$*\""
		run -0 sh -ec ". $TESTS/../command/relevo/remote/scripts/lvm.sh; relevo_shrink_unused_volume /dev/vg/r0 4096 0 8"
		[ "$output" = "--quiet --force ${row#*:}--size 4096b /dev/vg/r0" ]
	done
	rm bin/cat
}

@test "--keep-disk keeps and names the TPM state and the UEFI variables, and frees the VM's name" {
	tpm=/var/lib/libvirt/swtpm/$UUID variables=/var/lib/libvirt/qemu/nvram/shop_VARS.fd
	shop "$(drive "$WORK/shared/shop.raw" vda)<tpm><backend type='emulator' version='2.0'/></tpm>"
	sed -i "s,</os>,<loader type='pflash'>/OVMF.fd</loader><nvram>$variables</nvram></os><features><acpi/></features>," /etc/relevo/shop.xml
	# This libvirt need not have swtpm, so the stand-in deletes what undefine does.
	stand_in virsh "case \$(uname -n):\$* in
		kvm-01:*--persistent) echo shop ;;
		kvm-01:*dumpxml*) cat /etc/relevo/shop.xml ;;
		*undefine*--keep-nvram*) rm -rf $tpm; touch $WORK/undefined ;;
		*undefine*) rm -rf $tpm $variables ;;
		esac"
	# The hosts share their files here, so only one of them may rename.
	write_cib "$(xmllint --xpath //primitive cib.xml)" "" 1
	mkdir -p $tpm "${variables%/*}"
	echo keys >$tpm/state
	echo entries >$variables
	echo older >$variables.kept
	run -0 relevo remove shop --keep-disk --yes
	has "$output" $tpm $variables.kept
	[ -e undefined ]
	[ "$(cat $tpm/state $variables.kept{,.~1~} | xargs)" = "keys entries older" ]
	[ ! -e $variables ]
}

@test "a disk that a VM of the same name and another UUID uses stays" {
	shop "$(drive $IMAGES/a.raw vda)$(drive $IMAGES/b.raw vdb)"
	define shop "$(drive $IMAGES/b.raw vda)" "<uuid>$OTHER_UUID</uuid>"
	refused "'shop'" remove shop
	refused "'shop'" change shop vdb=-
	virsh -q undefine shop
	define shop "$(drive $IMAGES/b.raw vda)" "<uuid>$UUID</uuid>"
	plan remove shop
}

@test "a disk that another VM reaches through a pool, a link or a backing file stays" {
	mkdir -p /dev/vg
	truncate -s 1M /dev/vg/shop $IMAGES/shop.raw
	ln -s /dev/vg/shop link
	qemu-img create -q -f qcow2 -b /dev/vg/shop -F raw middle.qcow2
	qemu-img create -q -f qcow2 -b middle.qcow2 -F qcow2 top.qcow2
	qemu-img create -q -f qcow2 -u -b /dev/drbd/by-res/r0/0 -F raw on-drbd.qcow2 1M
	shop "$(drive /dev/vg/shop vda)$(drive $IMAGES/shop.raw vdb)$(drive /dev/drbd0 vdc)" r0
	resource 0 1 /dev/vg/r0 2 /dev/vg/r0
	volumes 1 vg/shop vg/r0
	virsh -q pool-define-as images dir --target $IMAGES
	pooled="<disk type='volume' device='disk'><source pool='images' volume='shop.raw'/><target dev='vda'/></disk>"
	for disk in "$(drive "$WORK/link" vda)" "$(drive "$WORK/top.qcow2" vda qcow2)" \
		"$(drive "$WORK/on-drbd.qcow2" vda qcow2)" "$pooled"; do
		define db "$disk" "<uuid>$OTHER_UUID</uuid>"
		refused "'db'" remove shop
	done
	virsh -q pool-start images
	refused "'db'" change shop vdb=-
	replicas
	plan remove shop --keep-disk
	virsh -q undefine db
	plan remove shop

	# It runs without a definition.
	printf '<domstatus>\n%s\n</domstatus>\n' "$(domain db "$(drive "$WORK/link" vda)" | sed 's,</domain>,\n&,')" >/run/libvirt/qemu/db.xml
	refused "'db'" remove shop
	rm /run/libvirt/qemu/db.xml
}

@test "a volume of the same path that backs another DRBD resource stays" {
	shop "$(drive /dev/vg/data vda)"
	volumes 1 vg/data
	volumes 2 vg/data
	resource 5 1 /dev/vg/r5 2 /dev/mapper/vg-data
	plan remove shop
	[ "$(steps lvremove)" = "kvm-01 lvremove /dev/vg/data" ]
	mkdir -p /dev/vg
	touch /dev/vg/data
	ln -s /dev/vg/data /dev/link
	resource 5 1 /dev/vg/r5 2 /dev/link
	refused "'r5'" remove shop
}

@test "change removes no disk whose DRBD resource has another volume" {
	shop "$(drive "$WORK/shared/shop.raw" vda)$(drive /dev/drbd1 vdb)" r1
	echo "resource r1 { volume 0 { device /dev/drbd1; disk /dev/vg/r1; meta-disk internal; }
		volume 1 { device /dev/drbd2; disk /dev/vg/store; meta-disk internal; }
		on kvm-01 { address 192.0.2.1:7788; } on kvm-02 { address 192.0.2.2:7788; } }" >/etc/drbd.d/r1.res
	volumes 1 vg/r1 vg/store
	refused /dev/drbd2 change shop vdb=-
}

@test "a move gives up a replica only while the other one is UpToDate" {
	switch=relevo_drbd_switch_disk await=relevo_drbd_await_sync
	shop "$(drive /dev/drbd0 vda)" r0
	resource 0 1 /dev/old/r0 2 /dev/old/r0
	volumes 1 old/r0
	volumes 2 old/r0
	replicas kvm-02
	refused kvm-02 change shop vda@vg

	# A run was interrupted during the resync of kvm-02, or after it.
	resource 0 1 /dev/old/r0 2 /dev/vg/r0
	volumes 2 old/r0:vda.moves vg/r0:vda.target
	replicas kvm-01
	sed -i s/disk=UpToDate/disk=Outdated/ bin/drbdsetup
	refused "not UpToDate on 'kvm-02'" change shop vda@vg
	for stale in kvm-02 ""; do
		replicas $stale
		plan change shop vda@vg
		[ "$(steps "$switch|$await|lvremove")" = "$(for host in kvm-02 kvm-01; do
			echo $host $switch $host $await $host lvremove /dev/old/r0
		done | xargs)" ]
	done

	for row in "1 Connected UpToDate/Inconsistent" "1 WFConnection UpToDate/DUnknown" "1 Connected Diskless/Outdated" \
		"0 Connected UpToDate/UpToDate"; do
		read -r code connection disks <<<"$row"
		[ ! -e changed ]
		stand_in drbdadm "case \$1 in cstate) echo $connection ;; dstate) echo $disks ;; sh-ll-dev) echo /dev/vg/r0 ;; *) touch changed ;; esac"
		run "-$code" run_steps "^$switch .*/dev/old/r0"
	done
	[ -e changed ]
}

@test "a repeated --keep-disk does not delete a replica that has become the only good one" {
	shop "$(drive /dev/drbd0 vda)" r0
	resource 0 1 /dev/vg/r0 2 /dev/vg/r0
	volumes 1 vg/r0:kept
	volumes 2 vg/r0:going
	replicas kvm-01
	refused r0 remove shop --keep-disk
	# shellcheck disable=SC2016 # for the stand-in's shell
	sed -i '1a [ $(uname -n) = kvm-01 ] || exit 0' bin/drbdsetup
	refused r0 remove shop --keep-disk
	# It has come up on one host alone. The kept replica is then Consistent, and the other one may have been written.
	cp bin/drbdsetup connected
	sed 's/Inconsistent/Consistent/; s/:Connected/:Connecting/; s/peer-disk:UpToDate/peer-disk:DUnknown/' connected >bin/drbdsetup
	plan remove shop --keep-disk
	[ -z "$(steps lvremove)" ]
	has "$(cat said)" "each remaining replica of 'r0' stays" 'Consistent on kvm-01, down on kvm-02'
	sed -i '2s/kvm-01/kvm-02/' bin/drbdsetup
	plan remove shop --keep-disk
	[ "$(steps 'lvremove|drbdadm down')" = "kvm-01 drbdadm kvm-02 drbdadm" ]
	stand_in drbdsetup : # down, which does not show that it has been down all the time
	plan remove shop --keep-disk
	[ -z "$(steps lvremove)" ]
	replicas kvm-01 # and the other host knows that
	sed -i 's/peer-disk:UpToDate/peer-disk:$([ $disk = UpToDate ] \&\& echo Inconsistent || echo UpToDate)/' bin/drbdsetup
	plan remove shop --keep-disk
	[ -z "$(steps lvremove)" ]
	replicas
	plan remove shop --keep-disk
	[ "$(steps lvremove)" = "kvm-02 lvremove /dev/vg/r0" ]
	rm /etc/drbd.d/r0.res
	stand_in drbdsetup :
	plan remove shop --keep-disk
	[ -z "$(steps lvremove)" ]
}

@test "a repeated --keep-disk that leaves both replicas also leaves their external metadata" {
	shop "$(drive /dev/drbd0 vda)" r0
	resource 0 1 /dev/vg/r0 2 /dev/vg/r0
	sed -i 's|meta-disk internal|meta-disk /dev/vg/r0.md|' /etc/drbd.d/r0.res
	volumes 1 vg/r0:kept vg/r0.md:going
	volumes 2 vg/r0:going vg/r0.md:going
	stand_in drbdsetup : # down
	plan remove shop --keep-disk
	[ -z "$(steps lvremove)" ]
	replicas
	plan remove shop --keep-disk
	[ "$(grep ^lvremove plan | grep -o '/dev/.*' | xargs)" = "/dev/vg/r0.md /dev/vg/r0 /dev/vg/r0.md" ]
}

@test "remove clears the fail counts of a VM, but only after its stop" {
	shop "$(drive /dev/vg/shop vda)"
	sed -i "s|</status>|<node_state id='9' uname='kvm-01' in_ccm='true' crmd='online' join='member' expected='member'>\\
		<transient_attributes id='9'><instance_attributes id='s9'><nvpair id='f9' name='fail-count-shop#monitor_10000' value='1'/>\\
		</instance_attributes></transient_attributes></node_state>&|" cib.xml
	plan remove shop
	grep -A1 'crm_resource --wait' plan | grep -e '--cleanup --resource shop$'
}

@test "change removes a disk although another VM is based on a different one, and numbers a new disk" {
	truncate -s 1M shared/{a,b,c}.raw
	qemu-img create -q -f qcow2 -b "$WORK/shared/c.raw" -F raw shared/clone.qcow2
	shop "$(drive "$WORK/shared/a.raw" vda; drive "$WORK/shared/b.raw" vdb; drive "$WORK/shared/c.raw" vdc)"
	define clone "$(drive "$WORK/shared/clone.qcow2" vda qcow2; drive "$WORK/shared/a.raw" vdb)"
	plan change shop vdb=-
	refused clone change shop vdc=-
	plan change shop disk=+1G
	grep -qE '<serial>relevo-[0-9a-f]{12}</serial>' plan
}

@test "the only VM that a drain has moved is not removed while the drain binds others" {
	shop "$(drive "$WORK/shared/shop.raw" vda)"
	cibadmin --create --scope constraints --xml-text "<rsc_location id='relevo-drain-home-shop' rsc='shop' node='kvm-02' score='0'/>"
	plan remove shop
	grep -q 'warning: .*ends the drain.* kvm-02' said
	cibadmin --create --scope resources --xml-text "<primitive id='other' class='ocf' provider='pacemaker' type='Dummy'/>"
	cibadmin --create --scope constraints --xml-text "<rsc_location id='relevo-drain-away-other' rsc='other' node='kvm-01' score='100001'/>"
	refused "relevo drain kvm-02 --end" remove shop
}
