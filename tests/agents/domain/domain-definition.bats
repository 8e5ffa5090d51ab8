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
DEFECTS=(no-directory missing empty broken directory dangling other-uuid other-name other-vm)

setup_file() {
	local host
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
	broken) bare_guest guest $UUID | head -n 4 | on "$1" tee "$file" ;;
	other-uuid) bare_guest guest $OTHER_UUID | on "$1" tee "$file" ;;
	other-name) bare_guest stranger '' | grep -v uuid | on "$1" tee "$file" ;;
	other-vm) bare_guest stranger $OTHER_UUID | on "$1" tee "$file" ;;
	renamed) bare_guest renamed $UUID | on "$1" tee "$file" ;;
	no-uuid) bare_guest guest '' | grep -v uuid | on "$1" tee "$file" ;;
	intact) bare_guest guest $UUID | on "$1" tee "$file" ;;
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
@test "a definition with the VM's UUID, or with its name and no UUID, lets it migrate" {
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

# bats test_tags=night
@test "a storage pool that the target has on that directory is used, and stays" {
	define b missing
	virsh -q -c $B pool-create-as own dir --target "${OCF_RESKEY_config%/*}"
	on a "$DOMAIN" start
	run -1 on a "$DOMAIN" migrate_to
	define b intact
	on a "$DOMAIN" migrate_to
	running_are '' guest
	virsh -q -c $B pool-destroy own
}

# An inactive pool on the directory keeps libvirt from starting another one there.
@test "a target whose libvirt cannot show the file gets the VM, and recognises it" {
	define b missing
	virsh -q -c $B pool-define-as inactive dir --target "${OCF_RESKEY_config%/*}"
	create_by_hand $A guest $UUID
	run on a "$DOMAIN" migrate_to
	virsh -q -c $B pool-undefine inactive
	[ "$status" = 0 ] || fail "$output"
	on b "$DOMAIN" migrate_from
	running_are '' guest
	on b "$DOMAIN" stop
	running_are '' ''
}

@test "probe, monitor, migrate_from and stop find the VM by its tag, and leave others alone" {
	create_by_hand $B bystander ${UUID%?}3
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

@test "a host with only other VMs answers probe with 7 and stop with 0" {
	create_by_hand $A bystander ${UUID%?}3
	migrate_by_hand bystander
	# Named like the resource, but managed by another one: with a tag, and from an older release.
	bare_guest resource ${UUID%?}4 >"$BATS_TEST_TMPDIR/tagged.xml"
	OCF_RESOURCE_INSTANCE=other OCF_RESKEY_config=$BATS_TEST_TMPDIR/tagged.xml on b "$DOMAIN" start
	forget_on_b
	create_by_hand $B file ${UUID%?}5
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
		create_by_hand $B $name $UUID
		for action in monitor stop; do
			run --separate-stderr -1 on b "$DOMAIN" $action
			reason_has "'$name'"
		done
		virsh -q -c $B destroy $name
	done
}

@test "an untagged VM that was migrated here is taken by its name, or makes the stop fail" {
	define b other-uuid
	create_by_hand $A guest $UUID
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
