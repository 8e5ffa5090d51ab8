#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# night: a VM that is saved and resumed many times
# saved-memory-cluster: saved memory is resumed only if the VM has not run since, wherever that was.
load ../../support/stamped.bash

# shellcheck disable=SC2034 # stamped.bash reads it
GUESTS=(g1)
SHARED=/run/lab/saved
LOCAL=/var/log/saved

setup_file() {
	start_lab --name sm
	mkdir "$STATE/saved" "$STATE"/log/{a,b}/saved
}

write_guests() {
	write_xml g1
	cat <<-END
		primitive g1 ocf:relevo:domain \
		  params config=/var/log/g1.xml hypervisor=qemu:///system \
		  op start timeout=60s op stop timeout=60s op monitor interval=5s timeout=20s \
		  meta target-role=Stopped
		location g1-not-on-c g1 resource-discovery=never -inf: c
	END
}

save_in() { # DIRECTORY
	resource --set-parameter snapshot --parameter-value "$1"
}

try_start_on() { # NODE
	resource --clear
	resource --ban --node "$(other "$1")"
	set_role Started
}

start_on() { # NODE
	try_start_on "$1"
	[ "$(place g1)" = "$1" ]
	until_true 90 serves g1
	until_true 30 has_stamps g1 $(($(stamps g1) + 2))
}

# The guest's page names its boot, which a resumed guest keeps.
boot() {
	page g1 | grep -o 'boot [^ ]*'
}

is_refused_on() { # NODE FILE
	local before
	before=$(stamps g1)
	try_start_on "$1"
	run -0 failures
	[[ $output = *"disks may have changed since the save"* ]] || fail "$output"
	run -1 pids g1
	[ "$(stamps g1)" = "$before" ]
	[ -s "$2" ]
}

has_record() {
	lab run c cibadmin --query --xpath '//primitive[@id="g1"]//nvpair[@name="relevo-run"]'
}

setup() {
	require_lab
}

teardown() {
	resource --meta --delete-parameter is-managed
	set_role Stopped
	rm -f "$STATE"/{.,log/a,log/b}/saved/*
	resource --cleanup
	lab wait-idle
}

@test "memory in a shared directory is resumed on the other node, without a write to the CIB" {
	save_in $SHARED
	start_on a
	first=$(boot)
	set_role Stopped
	record=$(has_record)
	start_on b
	[ "$(boot)" = "$first" ]
	[ -z "$(ls "$STATE/saved")" ]
	no_failure
	[ "$(has_record)" = "$record" ]
}

@test "memory that only one node sees is refused after the VM has run on the other" {
	save_in $LOCAL
	start_on a
	first=$(boot)
	set_role Stopped
	start_on b
	set_role Stopped
	is_refused_on a "$STATE/log/a/saved/g1.state"
	resource --meta --set-parameter is-managed --parameter-value false
	run lab run a crm_resource --resource g1 --force-start
	[[ $status != 0 && $output = *"disks may have changed"* ]] || fail "$output"
	resource --meta --delete-parameter is-managed
	rm "$STATE/log/a/saved/g1.state"
	resource --cleanup
	start_on a
	[ "$(boot)" != "$first" ]
}

@test "memory is refused after the VM has run without the parameter, also if it was booted without a record" {
	save_in $SHARED
	start_on a
	resource --meta --delete-parameter relevo-run
	set_role Stopped
	resource --delete-parameter snapshot
	start_on a
	set_role Stopped
	save_in $SHARED
	is_refused_on a "$STATE/saved/g1.state"
}

@test "memory without a record, as of an earlier release, is resumed" {
	save_in $SHARED
	start_on a
	first=$(boot)
	set_role Stopped
	rm "$STATE/saved/g1.state.run"
	resource --meta --delete-parameter relevo-run
	start_on b
	[ "$(boot)" = "$first" ]
	no_failure
}

@test "memory that only the other node sees is refused after a restore of the disks" {
	save_in $LOCAL
	start_on b
	backup=$(lab run b relevo backup g1 /run/lab)
	set_role Stopped
	rm "$STATE/log/b/saved/g1.state"
	start_on a
	set_role Stopped
	lab run b relevo restore "$backup" --replace
	is_refused_on a "$STATE/log/a/saved/g1.state"
}

@test "a start that fails on a node without the directory leaves the memory valid" {
	save_in $LOCAL
	start_on a
	first=$(boot)
	set_role Stopped
	cp "$STATE/log/b/g1.xml" "$BATS_TEST_TMPDIR"
	sed -i 's|g1.disk|missing.disk|' "$STATE/log/b/g1.xml"
	try_start_on b
	cp "$BATS_TEST_TMPDIR/g1.xml" "$STATE/log/b"
	run -0 failures
	[[ $output = *missing.disk* ]] || fail "$output"
	start_on a
	[ "$(boot)" = "$first" ]
}

@test "a node that starts the VM without quorum leaves the record to a later monitor" {
	save_in $SHARED
	lab run c cibadmin --delete-all --force --xpath '//nvpair[@name="relevo-run"]'
	printf '#!/bin/sh\necho 0\n' | install /dev/stdin "$STATE/no-quorum"
	lab run a mount --bind /run/lab/no-quorum /usr/sbin/crm_node
	try_start_on a
	run ! has_record
	lab run a umount -l /usr/sbin/crm_node
	no_failure
	until_true 30 has_record
	[ "$(grep -ac 'cannot mark any saved memory.*no quorum' "$STATE/log/a/messages")" = 1 ]
}

@test "the record is written although another resource has the id that crm_resource would choose" {
	save_in $SHARED
	lab run c cibadmin --delete-all --force --xpath '//nvpair[@name="relevo-run"]'
	lab run c cibadmin --create --scope resources --xml-text '<primitive id="old" class="ocf" provider="pacemaker"
		type="Dummy"><meta_attributes id="old-meta"><nvpair id="g1-meta_attributes-relevo-run" name="relevo-run"
		value="1 0"/></meta_attributes></primitive>'
	start_on a
	has_record
}
