#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# domain-owner: no action of the resource web touches the VM of the resource db, whatever web's definition says.
# A renamed resource still finds its VM. cibadmin reads the CIB from a file.
load ../../support/node.bash
load ../../support/guests.bash

DB_UUID=${UUID%?}2

setup_file() {
	start_libvirtd
}

teardown_file() {
	kill_libvirtd
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export OCF_RESKEY_force_stop=1 META_migrate_source=a META_migrate_target=b CIB_file=$PWD/cib.xml
	export OCF_RESKEY_autoset_utilization_{cpu,host_memory,hv_memory}=false # that would rewrite the CIB file later
	bare_guest web "$UUID" >web.xml
	bare_guest db "$DB_UUID" >db.xml
	configure web db
}

teardown() {
	virsh list --name | xargs -rn1 virsh -q destroy
	rm -rf /run/relevo/*
}

configure() { # RESOURCE...
	local id resources=
	for id; do
		resources+="<primitive id='$id' class='ocf' provider='relevo' type='domain'><instance_attributes id='$id-o'>
			<nvpair id='$id-c' name='config' value='$PWD/$id.xml'/></instance_attributes></primitive>"
	done
	echo "<cib validate-with='pacemaker-3.0' epoch='1' num_updates='0' admin_epoch='0'><configuration><crm_config/><nodes/>
		<resources>$resources</resources><constraints/></configuration><status/></cib>" >cib.xml
}

agent() { # RESOURCE ACTION [FILE]
	OCF_RESOURCE_INSTANCE=$1 OCF_RESKEY_config=$PWD/${3-$1.xml} "$DOMAIN" "$2"
}

running_are() { # NAMES
	[ "$(virsh list --name | sort | xargs)" = "$1" ] || fail "$(virsh list)"
}

web_leaves_db_alone() {
	run -7 agent web monitor
	META_interval=10000 run -7 agent web monitor
	run -7 agent web reload-agent
	run --separate-stderr -6 agent web start
	reason_has "resource 'db'"
	agent web stop
	running_are db
}

@test "a definition that was overwritten with another VM's: stop ends only the resource's own VM" {
	agent web start
	agent db start
	cp db.xml web.xml
	agent web stop
	web_leaves_db_alone
	rm /run/relevo/domain-db
	sed -i /uuid/d web.xml
	web_leaves_db_alone
	unset CIB_file # no Pacemaker runs
	web_leaves_db_alone
}

@test "the stop of a copied resource leaves the disks of the original alone" {
	agent db start
	cp db.xml web.xml
	run -6 agent web start
	OCF_RESKEY_mirrors=db OCF_RESKEY_volume_group=san strace -f -o calls -e trace=%file env OCF_RESOURCE_INSTANCE=web \
		OCF_RESKEY_config="$PWD/web.xml" "$DOMAIN" stop
	run -1 grep -E '/proc/drbd|drbdsetup|deactivate' calls
	running_are db
}

@test "a VM without a tag is left alone if the resource has its own, or another resource monitors it" {
	agent web start
	virsh -q create db.xml
	cp db.xml web.xml
	rm /run/relevo/domain-web
	agent web stop
	running_are db
	agent db monitor
	web_leaves_db_alone
}

@test "a renamed resource takes over its VM, and keeps it when the former name is used again" {
	agent web start db.xml
	configure db
	agent db monitor
	configure db web
	run -7 agent web monitor
	agent web start
	agent web stop
	running_are db
	agent db stop
	running_are ''
}

# bats test_tags=night
@test "another resource's VM is neither migrated nor taken for the one that arrives" {
	agent db start
	cp db.xml web.xml
	run --separate-stderr -1 agent web migrate_to
	reason_has "does not run here"
	META_timeout=3000 run -1 agent web migrate_from
	web_leaves_db_alone
}

# bats test_tags=night
@test "a state that names another resource's VM gives no right to it" {
	cp db.xml web.xml
	agent web start
	virsh -q destroy db
	agent db start
	web_leaves_db_alone
	# Earlier releases adopted the process.
	cp /run/relevo/domain-db /run/relevo/domain-web
	web_leaves_db_alone
}

# bats test_tags=night
@test "a second resource with the same file finds the VM, and so does a call from a shell" {
	agent db start
	sed -i s/web.xml/db.xml/ cib.xml
	agent web monitor db.xml
	agent '' monitor db.xml
	agent db stop
	running_are ''
}

# bats test_tags=night
@test "the stop of an orphan ends its VM, even if a successor has found it" {
	agent web start
	cp web.xml db.xml
	configure db
	agent db monitor
	agent web stop
	running_are ''
}

# bats test_tags=night
@test "if the CIB cannot be read, a disputed VM is neither stopped nor reported as stopped" {
	agent db start
	cp db.xml web.xml
	ln -s /bin/false cibadmin
	PATH=$PWD:$PATH
	run -1 agent web monitor
	run -1 agent web stop
	agent db monitor
}

# bats test_tags=night
@test "the owner is recognised by an id that is too long for a file name" {
	id=$(printf 'd%.0s' {1..300})
	configure web "$id"
	agent "$id" start db.xml
	cp db.xml web.xml
	agent web stop
	running_are db
}
