#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# interrupted-guests: what relevo status says about an interrupted add, change or remove, and what repeating
# the command does (offline-hosts.bash). The suites relevo-add and relevo-guest do that with running VMs.
load ../support/offline-hosts.bash
load ../support/interrupt.bash

# shellcheck disable=SC2016 # expanded when it is used
ADD='add shop --image=system.qcow2 --folder=$WORK/shared'

with_quorum() {
	export WORK
	# shellcheck disable=SC2016 # for the stand-in's shell
	stand_in crm_node 'case $1 in --quorum) echo 1 ;; *) uname -n ;; esac'
	stand_in crm_attribute "CIB_file=$WORK/cib.xml exec /usr/sbin/crm_attribute \"\$@\""
	rm -rf /run/interrupt-step
}

stopped_shop() {
	with_quorum
	qemu-img create -q -f qcow2 shared/shop.qcow2 8M
	domain shop "<disk type='file' device='disk'><driver name='qemu' type='qcow2'/>
		<source file='$WORK/shared/shop.qcow2'/><target dev='vda' bus='virtio'/></disk>" \
		'<uuid>7d2f6c11-9a0b-4b7e-8c52-3a5d8c1a7d01</uuid>' >/etc/relevo/shop.xml
	write_cib "<primitive id='shop' class='ocf' provider='relevo' type='domain'><instance_attributes id='o'>
		<nvpair id='c' name='config' value='/etc/relevo/shop.xml'/></instance_attributes></primitive>"
	stand_in crm_resource 'case $* in *--locate*) echo "resource shop is NOT running" >&2 ;; esac'
}

kill_at_next_step() { # WORDS
	run -137 "$TESTS/fakes/interrupt-step" KILL "relevo $1 --yes"
}

record() { # KEY VALUE
	crm_attribute --set-name "relevo-unfinished-$1" --name "relevo-unfinished-$1" --update "$2"
}

count_in_definition() { # ELEMENT
	xmllint --xpath "count(//devices/$1)" /etc/relevo/shop.xml
}

# bats test_tags=night
@test "status shows how to finish, cancel and dismiss an interrupted add" {
	with_quorum
	mv system.qcow2 "it's mine.qcow2"
	kill_at_next_step "add shop --image=\"it's mine.qcow2\" --folder=$WORK/shared"
	run -1 relevo status
	has "$output" '! shop: relevo add has not finished' "on kvm-01 in $WORK:" \
		"relevo add shop '--image=it'\\''s mine.qcow2' --folder=$WORK/shared"$'\n' 'relevo remove shop'
	cp cib.xml interrupted.xml
	eval "$(grep -o 'crm_attribute --delete.*' <<<"$output")"
	is_finished
	cp interrupted.xml cib.xml
	relevo remove shop --yes
	is_finished
}

# bats test_tags=night
@test "a change that is killed at each step adds one card and one disk" {
	stopped_shop
	interrupt_each_step 'change shop net=+br0 disk=+8M' 2
	[ "$(count_in_definition interface) $(count_in_definition disk)" = '1 2' ]
	[ "$(echo shared/*)" = 'shared/shop-vdb.qcow2 shared/shop.qcow2' ]
}

# bats test_tags=night
@test "... removes them without a complaint, and a finished change can be made again" {
	stopped_shop
	relevo change shop net=+br0 disk=+8M --yes
	interrupt_each_step "change shop vdb=- net=-$(xmllint --xpath 'string(//mac/@address)' /etc/relevo/shop.xml)" 2
	[ "$(count_in_definition interface) $(count_in_definition disk)" = '0 1' ]
	interrupt_each_step 'change shop net=+br0' 2
	relevo change shop net=+br0 --yes
	[ "$(count_in_definition interface)" = 2 ]
}

# bats test_tags=night
@test "only a change of the same thing, or the removal of the VM, ends an interrupted change" {
	stopped_shop
	kill_at_next_step 'change shop memory=256M'
	relevo change shop vcpus=2 --yes
	[ "$(unfinished_command)" = 'relevo change shop memory=256M' ]
	relevo change shop memory=192M --yes
	is_finished
	kill_at_next_step 'change shop net=+br0'
	record vm.shop_2e2.restore '1 host=kvm-02 subject=shop.2 word=restore'
	relevo remove shop --yes
	[ "$(unfinished_command)" = 'relevo restore' ]
}

# bats test_tags=night
@test "a record does not take a later disk or VM of the same name for its own" {
	stopped_shop
	kill_at_next_step 'change shop disk=+20M net=+br0'
	relevo change shop disk=+8M --yes
	relevo change shop disk=+20M net=+br0 --yes
	[ "$(count_in_definition disk)" = 3 ]
	kill_at_next_step 'change shop vdb=- memory=256M'
	relevo change shop vdb=- --yes
	relevo change shop disk=+8M --yes
	relevo change shop vdb=- memory=256M --yes
	[ -e shared/shop-vdb.qcow2 ]
	is_finished
	sed -i 's|<serial>[^<]*</serial>||' /etc/relevo/shop.xml
	rm -rf /run/interrupt-step
	cp shared/shop-vdb.qcow2 shared/shop-later.qcow2
	kill_at_next_step 'change shop vdb=- vcpus=2'
	rm -f shared/shop-vdb.qcow2 # the other host may still have carried out that step
	sed -i s/shop-vdb/shop-later/ /etc/relevo/shop.xml
	relevo change shop vdb=- vcpus=2 --yes
	[ -e shared/shop-later.qcow2 ]
}

@test "an interrupted add or remove does not delete a later VM of that name" {
	stopped_shop
	kill_at_next_step 'remove shop'
	sed -i s/7d2f6c11/8d2f6c11/ /etc/relevo/shop.xml
	refused 'another VM of this name' remove shop
	record vm.shop '1 host=kvm-01 subject=shop word=remove word=shop note=no-uuid'
	refused 'another VM of this name' remove shop
	record vm.shop '1 host=kvm-01 subject=shop word=add word=shop note=7d2f6c11-9a0b-4b7e-8c52-3a5d8c1a7d01'
	refused 'another VM of this name' remove shop
	refused 'there is a guest' add shop --image=system.qcow2 --folder="$WORK/shared"
}

@test "a new VM ends the unfinished restore of an earlier VM of its name" {
	with_quorum
	record vm.shop.restore '1 host=kvm-01 subject=shop word=restore word=/backups/shop-1 word=--replace'
	run -1 relevo status
	has "$output" '! shop: relevo restore has not finished'
	until grep -q '<primitive' cib.xml; do kill_at_next_step "$ADD --no-start"; done
	grep -q relevo-unfinished-vm.shop.restore cib.xml
	relevo add shop --image=system.qcow2 --folder="$WORK/shared" --no-start --yes
	run -1 grep relevo-unfinished cib.xml
}

# bats test_tags=night
@test "add and remove are killed at each step, and get Ctrl-C at each step" {
	with_quorum
	for signal in KILL INT; do
		stand_in crm_resource 'case $* in *--locate*) echo "resource is running on: kvm-01" ;; esac'
		SIGNAL=$signal interrupt_each_step "$ADD" 2
		[ "$(echo shared/*) $(grep -c '<primitive' cib.xml)" = 'shared/shop.qcow2 1' ]
		run -1 grep unfinished /etc/relevo/shop.xml
		stand_in crm_resource :
		SIGNAL=$signal interrupt_each_step 'remove shop' 2
		[ -z "$(find shared /etc/relevo /var/lib/libvirt/images -type f)" ]
		run -1 grep shop cib.xml
	done
}

# bats test_tags=night
@test "an unfinished join is a problem, and add warns of it" {
	with_quorum
	eval "plan $ADD"
	lacks "$(<said)" 'relevo join'
	record host.kvm-02.join-0 '1 host=kvm-01 subject=kvm-02 word=join word=kvm-02'
	[ "$(unfinished_command)" = 'relevo join kvm-02' ]
	eval "plan $ADD"
	has "$(<said)" 'warning: relevo join has not finished'
	write_cib
	echo '# unfinished: relevo join kvm-02' >/etc/corosync/corosync.conf
	eval "plan $ADD"
	run relevo status
	rm /etc/corosync/corosync.conf
	has "$status $output" '1 ' '! relevo join has not finished'
	has "$(<said)" 'warning: relevo join has not finished'
}

@test "the record of a later release is a problem too" {
	with_quorum
	record vm.shop '2 {}'
	run -1 relevo status
	has "$output" 'cannot read its record' 'crm_attribute --delete --name relevo-unfinished-vm.shop'
}

@test "a restore on any host keeps out a command that names the VM by its file" {
	local host words
	stopped_shop
	sed -i "s/primitive id='shop'/primitive id='vm_shop'/" cib.xml
	mkdir -p /run/relevo
	for host in kvm-01 kvm-02; do
		run -2 flock /run/relevo/plan-vm_shop@$host relevo remove shop --yes
		has "$output" "another relevo command is changing 'vm_shop' on $host"
	done
	# The lock of a host that cannot run the VM is not tested.
	record vm.vm_5fshop.restore '1 time=1 host=kvm-03 subject=vm_shop word=restore word=/backup'
	stand_in attrd_updater "echo 'name=\"x\" value=\"1 $(date +%s) 1\"'"
	for words in 'remove shop' 'change shop vcpus=2'; do
		# shellcheck disable=SC2086 # a list of words
		run -2 relevo $words --yes
		has "$output" "relevo restore is changing 'vm_shop' on kvm-03"
	done
	stand_in attrd_updater 'exit 78' # it was interrupted
	run -0 relevo remove shop --yes
}
