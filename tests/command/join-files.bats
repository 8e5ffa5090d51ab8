#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# join-files: what relevo join and leave overwrite or delete on a host. The host "other" is this node with
# another /etc/relevo.
load ../support/node.bash

setup() {
	is_throw_away
	cd "$BATS_TEST_TMPDIR" || return
	rm -rf /etc/relevo
	mkdir bin other /etc/relevo
	PATH=$PWD/bin:$PATH
	stand_in ssh "shift; exec unshare -m sh -c \"mount --bind $PWD/other /etc/relevo; \$*\""
}

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

call() { # FUNCTION ARGUMENT...
	sh -ec "$(cat "$TESTS"/../command/relevo/remote/scripts/{step,services,pacemaker,lvm}.sh); \"\$@\"" sh "$@"
}

@test "a definition that differs on the joining host is kept, also by a second join" {
	echo ours | tee /etc/relevo/{web,same,new,"it's mine"}.xml >other/same.xml
	echo theirs | tee other/web.xml >"other/it's mine.xml"
	run -0 call relevo_keep_differing_definitions other
	[[ $output == *web.xml.replaced* ]]
	[ "$(cat other/*.replaced | xargs)" = "theirs theirs" ]
	echo later >other/web.xml
	sed -i '1a printf "Welcome\\n/to the host"' bin/ssh
	call relevo_keep_differing_definitions other
	[ "$(cat other/web.xml.replaced*| sort | xargs)" = "later theirs" ]
}

@test "a password file is deleted only if the CIB shows that no fence device uses it" {
	echo secret >/etc/relevo/bmc-b
	stand_in cibadmin 'exit 102'
	run ! call relevo_remove_unused_password /etc/relevo/bmc-b
	stand_in cibadmin "echo '<nvpair value=\"/etc/relevo/bmc-b\"/>'"
	call relevo_remove_unused_password /etc/relevo/bmc-b
	[ -e /etc/relevo/bmc-b ]
	stand_in cibadmin "echo '<nvpair value=\"/etc/relevo/bmc-b2\"/>'"
	call relevo_remove_unused_password /etc/relevo/bmc-b
	[ ! -e /etc/relevo/bmc-b ]
}

@test "an interrupted join may overwrite its disk again, but not another disk that has got its name" {
	mknod disk b 7 999
	stand_in blockdev 'echo 4096'
	stand_in wipefs 'echo ext4'
	stand_in lsblk "cat $PWD/serial"
	echo ' S1 ' >serial
	[ "$(call relevo_inspect_disks claimed disk)" = "4096 ext4" ]
	call relevo_claim_disk claimed disk
	[ "$(call relevo_inspect_disks claimed disk)" = 4096 ]
	echo ' S2 ' >serial
	[ "$(call relevo_inspect_disks claimed disk)" = "4096 ext4" ]
	echo disk >claimed # as release 0.19.0 writes it
	[ "$(call relevo_inspect_disks claimed disk)" = 4096 ]
}

@test "a join does not go on if the joining host's definitions cannot be compared" {
	echo ours >/etc/relevo/web.xml
	stand_in ssh 'exit 255'
	run -255 call relevo_keep_differing_definitions other
}

# shellcheck disable=SC2016 # the stand-ins expand their own variables
@test "a volume that volume_list omits is not written, and its group is of no use to a VM" {
	on_host() { sh -ec "$(cat "$TESTS"/../command/relevo/remote/scripts/{step,lvm,shared_storage,needs}.sh); \"\$@\"" sh "$@"; }
	stand_in lvchange :
	stand_in lvs 'case $* in *lv_full_name*/dev/san/web) echo "  san,san/web,," ;; esac'
	stand_in vgs 'case $* in *vg_uuid*) echo id ;; *vg_tags*) echo "  san$3" ;; esac'
	export LVM_SYSTEM_DIR=$PWD
	echo 'activation { volume_list = [ "system" ] }' >lvm.conf
	run -1 on_host relevo_with_volume /dev/san/web 'touch written'
	[[ $output == *"volume_list in lvm.conf"* && ! -e written ]] || fail "$output"
	run -1 on_host relevo_check_group id san
	[[ $output == *'(add "san" to that list)' ]] || fail "$output"
	echo 'activation { auto_activation_volume_list = [ "system" ] }' >lvm.conf
	on_host relevo_check_group id san # the agent activates these volumes
	run -1 on_host relevo_check_activation boot /dev/san/new
}
