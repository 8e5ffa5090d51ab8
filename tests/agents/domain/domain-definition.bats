#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# domain-definition: a host that lacks a VM's definition does not get the VM. If the VM is there all the
# same, the agent finds it or fails. A host with only other VMs reports that the resource is stopped.
load ../../support/node.bash
load ../../support/guests.bash

A=qemu+tcp://127.0.0.1:16509/system
B=qemu+tcp://127.0.0.1:16510/system
OTHER_UUID=5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b02
DEFINITIONS=/run/definitions # each host has its own
DEFECTS=(no-directory missing empty broken directory dangling other-name other-vm)

setup_file() {
	local host
	skip_bios
	start_host a 16509
	start_host b 16510
	mkdir -p $DEFINITIONS
	for host in a b; do
		on $host mount -t tmpfs definitions $DEFINITIONS
	done
}

teardown_file() {
	end_host a
	end_host b
}

# The resource, its file and its VM have three different names.
setup() {
	export OCF_RESOURCE_INSTANCE=resource OCF_RESKEY_config=$DEFINITIONS/vms/file.xml
	export OCF_RESKEY_remoteuri=$B OCF_RESKEY_migrateuri=tcp://127.0.0.1 OCF_RESKEY_force_stop=1
	export META_migrate_source=a META_migrate_target=b
	define a intact
	define b intact
}

teardown() {
	local uri name
	for uri in $A $B; do
		for name in $(virsh -c "$uri" list --name); do
			virsh -q -c "$uri" destroy "$name"
		done
	done
	[ -z "${hung-}" ] || kill -KILL "$hung" 2>/dev/null || true
	for name in $(virsh -c $B pool-list --name); do
		virsh -q -c $B pool-destroy "$name"
	done
	on a sh -c 'rm -rf /run/relevo/*'
	forget_on_b
}

forget_on_b() {
	on b sh -c 'rm -rf /run/relevo/*'
}

define() { # HOST DEFECT
	local file=$OCF_RESKEY_config
	on "$1" rm -rf "${file%/*}"
	[ "$2" = no-directory ] || on "$1" mkdir "${file%/*}"
	case $2 in
	directory) on "$1" mkdir "$file" ;;
	dangling) on "$1" ln -s nowhere "$file" ;;
	empty) on "$1" touch "$file" ;;
	broken) bare_guest guest "$UUID" | head -n 4 | on "$1" tee "$file" ;;
	other-uuid) bare_guest guest $OTHER_UUID | on "$1" tee "$file" ;;
	other-name) bare_guest stranger '' | grep -v uuid | on "$1" tee "$file" ;;
	other-vm) bare_guest stranger $OTHER_UUID | on "$1" tee "$file" ;;
	renamed) bare_guest renamed "$UUID" | on "$1" tee "$file" ;;
	no-uuid) bare_guest guest '' | grep -v uuid | on "$1" tee "$file" ;;
	xl) echo 'name = "guest"' | on "$1" tee "$file" ;;
	intact) bare_guest guest "$UUID" | on "$1" tee "$file" ;;
	esac >/dev/null
}

running_are() { # "NAMES ON a" "NAMES ON b"
	local there
	there="$(virsh -c $A list --name | sort | xargs)/$(virsh -c $B list --name | sort | xargs)"
	[ "$there" = "$1/$2" ] || fail "running on a/b: $there"
}

# Starts a VM without the agent, so that it has no tag, like the VMs of older releases.
create_by_hand() { # URI NAME UUID
	bare_guest "$2" "$3" >"$BATS_TEST_TMPDIR/by-hand.xml"
	virsh -q -c "$1" create "$BATS_TEST_TMPDIR/by-hand.xml"
}

# Like older releases, virsh does not look for the definition on the target.
migrate_by_hand() { # NAME
	virsh -q -c $A migrate --live "$1" $B tcp://127.0.0.1
}

pools_are() { # NAMES
	[ "$(virsh -c $B pool-list --name | sort | xargs)" = "$1" ]
}

# Runs only the check that precedes a migration, which is cheaper than a migration.
check_says() { # found|wrong|unknown
	local -A answers=([found]='ok *' [wrong]='error 2 *' [unknown]='error 11 *')
	local answer
	answer=$(PATH=$BATS_TEST_TMPDIR:$PATH on a "$ROOT/build/helpers/migrate" $B 20000 "$UUID" guest \
		"$OCF_RESKEY_config" '' resource)
	# shellcheck disable=SC2053 # a pattern
	[[ $answer == ${answers[$1]} ]] || fail "expected $1: $answer"
}

# For check_says, the cluster has these resources.
cib_has() { # XML
	echo "<cib><configuration><resources>$1</resources></configuration></cib>" >"$BATS_TEST_TMPDIR/cib.xml"
	printf '#!/bin/sh\nexec cat %s\n' "$BATS_TEST_TMPDIR/cib.xml" >"$BATS_TEST_TMPDIR/cibadmin"
	chmod +x "$BATS_TEST_TMPDIR/cibadmin"
}

parameter_set() { # NAME VALUE [RULE]
	echo "<instance_attributes id='$1-set'>${3-}<nvpair id='$1' name='$1' value='$2'/></instance_attributes>"
}

@test "a migration to a host without the definition is refused before it begins" {
	on a "$DOMAIN" start
	for defect in "${DEFECTS[@]}"; do
		define b "$defect"
		run --separate-stderr on a "$DOMAIN" migrate_to
		[ "$status" = 1 ] || fail "$defect: $status"
		reason_has definition
		running_are guest ''
	done
	on b [ ! -e /var/log/libvirt/qemu/guest.log ]
	[ -z "$(virsh -c $B pool-list --all --name)" ]
	run -0 on a "$DOMAIN" monitor
	run -0 on b "$DOMAIN" stop
}

# bats test_tags=night
@test "a definition with the VM's UUID or name lets it migrate" {
	for variant in renamed no-uuid; do
		define b $variant
		on a "$DOMAIN" start
		on a "$DOMAIN" migrate_to
		on b "$DOMAIN" migrate_from
		running_are '' guest
		on b "$DOMAIN" stop
		running_are '' ''
	done
	[ -z "$(virsh -c $B pool-list --all --name)" ]
}

@test "a definition that differs but has the VM's UUID or name is accepted, also an xl file" {
	for variant in renamed no-uuid xl; do
		define b $variant
		check_says found
	done
	define b other-uuid
	check_says wrong
}

@test "a missing file proves nothing if rules choose the path, or the cluster mounts it" {
	local rule="<rule id='r' score='0'><expression id='e' attribute='#uname' operation='eq' value='b'/></rule>"
	local vm="<primitive id='resource' class='ocf' provider='relevo' type='domain'>"
	local mount="<primitive id='fs' class='ocf' provider='heartbeat' type='Filesystem'>"
	local per_node resources
	per_node=$(parameter_set config /etc/b.xml "$rule")
	define b missing
	for resources in "$vm$per_node</primitive>" \
		"<group id='g'>$per_node$vm</primitive></group>" \
		"<template id='t' type='domain'>$per_node</template><primitive id='resource' template='t'/>" \
		"<primitive id='other'>$per_node</primitive>$vm<instance_attributes id-ref='config-set'/></primitive>" \
		"$vm</primitive><clone id='c'>$mount$(parameter_set directory $DEFINITIONS/)</primitive></clone>" \
		"<broken"; do
		cib_has "$resources"
		check_says unknown
	done
	for resources in "$vm$(parameter_set force_stop 1 "$rule")$(parameter_set config /x)</primitive>" \
		"<primitive id='other'>$per_node</primitive>$vm</primitive>" \
		"$vm</primitive>$mount$(parameter_set directory $DEFINITIONS/vm)</primitive>"; do
		cib_has "$resources"
		check_says wrong
	done
}

# A refresh would fail on the truncated image, and libvirt would then stop the pool.
@test "the target's own storage pool is only read, and a miss in it proves nothing" {
	local directory=${OCF_RESKEY_config%/*}
	virsh -q -c $B pool-create-as own dir --target "$directory"
	qemu-img create -q -f qcow2 "$BATS_TEST_TMPDIR/image" 1G
	head -c 90 "$BATS_TEST_TMPDIR/image" | on b tee "$directory/half.qcow2" >/dev/null
	check_says found
	on b cp "$OCF_RESKEY_config" "$directory/new.xml"
	OCF_RESKEY_config=$directory/new.xml check_says unknown
	pools_are own
}

@test "a check conflicts with no other pool, and removes only the pools that earlier checks left" {
	local directory=${OCF_RESKEY_config%/*} concurrent=relevo-check-$EPOCHSECONDS-$OTHER_UUID
	virsh -q -c $B pool-create-as "$concurrent" dir --target "$directory/."
	virsh -q -c $B pool-create-as relevo-check-1000-$OTHER_UUID dir --target "$directory/./."
	virsh -q -c $B pool-create-as relevo-check-1 dir --target $DEFINITIONS
	virsh -q -c $B pool-define-as inactive dir --target "$directory"
	run check_says found
	virsh -q -c $B pool-undefine inactive
	[ "$status" = 0 ] || fail "$output"
	pools_are "relevo-check-1 $concurrent"
}

# libvirt reads every file in the directory of a pool. One is on a file system whose server is stopped.
# bats test_tags=night
@test "a check that hangs lets the VM migrate, and removes its pool afterwards" {
	define b missing
	on b ln -s $DEFINITIONS/hung/file "${OCF_RESKEY_config%/*}/slow"
	on b mkdir -p $DEFINITIONS/hung $DEFINITIONS/served
	echo text | on b tee $DEFINITIONS/served/file >/dev/null
	nsenter --target "$(pgrep -P "$(cat "$BATS_FILE_TMPDIR/host-b")")" --root --mount \
		"$ROOT/build/fakes/lossy" -f $DEFINITIONS/hung $DEFINITIONS/served 3>&- &
	hung=$!
	until_true 20 on b mountpoint -q $DEFINITIONS/hung
	kill_and_wait -STOP --pid "$hung"
	create_by_hand $A guest "$UUID"
	META_timeout=30000 on a "$DOMAIN" migrate_to
	on b "$DOMAIN" migrate_from
	running_are '' guest
	on b sh -c 'ls /run/libvirt/storage/relevo-check-*'
	kill -CONT "$hung"
	until_true 20 on b sh -c '! ls /run/libvirt/storage/relevo-check-*'
	pools_are ''
	on b umount -l $DEFINITIONS/hung
	on b "$DOMAIN" stop
	running_are '' ''
}

@test "probe, monitor, migrate_from and stop find the VM by its tag, and leave others alone" {
	create_by_hand $B bystander "${UUID%?}3"
	on a "$DOMAIN" start
	migrate_by_hand guest
	for defect in "${DEFECTS[@]}"; do
		define b "$defect"
		forget_on_b
		on b "$DOMAIN" monitor || fail "probe: $defect"
		forget_on_b
		META_interval=10000 on b "$DOMAIN" monitor || fail "monitor: $defect"
		forget_on_b
		META_timeout=10000 on b "$DOMAIN" migrate_from || fail "migrate_from: $defect"
	done
	define b missing
	forget_on_b
	on b "$DOMAIN" stop
	running_are '' bystander
}

# bats test_tags=night
@test "a host with only other VMs answers probe with 7 and stop with 0" {
	create_by_hand $A bystander "${UUID%?}3"
	migrate_by_hand bystander
	# Named like the resource, but managed by another one: with a tag, and from an older release.
	bare_guest resource "${UUID%?}4" >"$BATS_TEST_TMPDIR/tagged.xml"
	OCF_RESOURCE_INSTANCE=other OCF_RESKEY_config=$BATS_TEST_TMPDIR/tagged.xml on b "$DOMAIN" start
	forget_on_b
	create_by_hand $B file "${UUID%?}5"
	OCF_RESOURCE_INSTANCE=older OCF_RESKEY_config=$BATS_TEST_TMPDIR/by-hand.xml on b "$DOMAIN" monitor
	for defect in "${DEFECTS[@]}"; do
		define b "$defect"
		run -7 on b "$DOMAIN" monitor
		run -0 on b "$DOMAIN" stop
	done
	running_are '' 'bystander file resource'
}

@test "an untagged VM with the name of the resource or of its file makes probe and stop fail" {
	define b missing
	for name in resource file; do
		create_by_hand $B $name "$UUID"
		for action in monitor stop; do
			run --separate-stderr -1 on b "$DOMAIN" $action
			reason_has "'$name'"
		done
		virsh -q -c $B destroy $name
	done
}

@test "an untagged VM that was migrated here is taken by its name, or makes the stop fail" {
	define b other-uuid
	create_by_hand $A guest "$UUID"
	migrate_by_hand guest
	run -1 on b "$DOMAIN" stop
	run -0 on b "$DOMAIN" migrate_from
	forget_on_b
	define b missing
	META_timeout=2000 run -1 on b "$DOMAIN" migrate_from
	run --separate-stderr -1 on b "$DOMAIN" stop
	reason_has "'guest'"
	running_are '' guest
	define b intact
	on b "$DOMAIN" stop
	running_are '' ''
	on b [ ! -e /run/relevo/domain-resource.expected ]
}

# bats test_tags=night
@test "after a failed migrate_from, a VM that cannot be the resource's does not make the stop fail" {
	create_by_hand $A bystander "${UUID%?}3"
	migrate_by_hand bystander
	create_by_hand $B resource "${UUID%?}4"
	# The definition names another VM than the one that was migrated, or the one that booted here.
	META_timeout=1000 run -1 on b "$DOMAIN" migrate_from
	on b "$DOMAIN" stop
	virsh -q -c $B destroy resource
	# The resource's own VM turns up.
	define b missing
	META_timeout=1000 run -1 on b "$DOMAIN" migrate_from
	on a "$DOMAIN" start
	migrate_by_hand guest
	on b "$DOMAIN" stop
	# The other VM arrived long ago.
	on b touch -d '2 hours ago' "$FILES/bystander.xml"
	META_timeout=1000 run -1 on b "$DOMAIN" migrate_from
	on b "$DOMAIN" stop
	running_are '' bystander
}
