#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: four hosts with their own kernels, and the real limits
# minutes: 60
# partial-failures-nfs: an export of the kernel's NFS server returns errors, hangs, is full or is not mounted.
# shellcheck disable=SC2154 # partial-failures.bash sets host
export NETWORK=10.184.6
# shellcheck disable=SC2034 # partial-cluster.bash reads it
declare -gA STORAGE_OF=([g1]=nfs)
load ../support/partial-failures.bash

@test "one host's mount returns errors: the VM starts on the other host, and a notification is sent" {
	need_notifications
	storage_fails_on_one_host g1 /srv/vms protect_export
	is_notified /srv/vms
}

# The host cannot give back its lock on the image, so the server keeps that for its lease time of 90 s.
@test "the server refuses one host: the VM starts on the other host when the lock has expired" {
	storage_fails_on_one_host g1 /srv/vms fail_storage 120
}

@test "an export that squashes root has no failed storage" {
	prepare_vm g1
	begin g1
	to_repair export_to "$(other "$host")"
	export_to "$(other "$host")" rw,root_squash
	run -1 on "$(other "$host")" 'head -c 1 /srv/vms/g1.qcow2'
	holds_until 30 has_no_fault
}

@test "the export is full: the VM pauses, and continues by itself" {
	prepare_vm g1
	begin g1
	fill_export
	is_reported /srv/vms
	holds_until 110 nothing_happens
	run -1 is_used g1 $((EPOCHSECONDS - 30))
	outlasts 120 g1
}

@test "the mounts of all hosts return errors: the VM pauses, and continues by itself" {
	storage_fails_on_all_hosts g1 /srv/vms
}

@test "the server hangs: the VM continues afterwards" {
	storage_hangs_on_all_hosts g1 /srv/vms
}

# The server is told to end the lease, which it otherwise does only if another host's request conflicts with it.
@test "the lease of a host ends while its mount hangs: the VM is restarted when the storage is back" {
	prepare_vm g1
	set_io_timeout g1 180s
	begin g1
	hang_storage "$host" g1
	within 60 status_names g1 'no answer'
	on d "info=\$(grep -lF '\"$NETWORK.$(tr ab 12 <<<"$host"):' /proc/fs/nfsd/clients/*/info); echo expire >\${info%info}ctl"
	repair
	restarts g1 '[ab]' 240
	log_names g1 'its storage is back'
	nobody_is_fenced
}

@test "the forecast does not count on a host without the mount" {
	storage_is_missing_on_idle_host g1 /srv/vms 'umount -l /srv/vms' "mount -t nfs4 $NETWORK.4:/ /srv/vms"
}

@test "one host's mount hangs: the VM starts on the other host after its limit" {
	storage_hangs_on_one_host g1 /srv/vms 70
}
