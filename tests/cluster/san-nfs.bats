#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: four hosts with their own kernels
# san-nfs: the pool of the suite san on a directory of the kernel's NFS server.
export NETWORK=10.183.3 STORAGE=nfs
load ../support/san.bash

@test "three hosts get a VM" {
	join_hosts
	add_vm g1 --home=b
}

@test "stop, start, restart and the restore of the running VM work, and a snapshot is refused" {
	daily_commands g1
	[ "$(host_of g1)" = b ]
}

@test "it migrates live" {
	migrate g1 c
}

@test "it survives a power cut without a lost write" {
	fails_over g1 lab kill c
}
