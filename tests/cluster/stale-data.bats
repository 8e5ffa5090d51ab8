#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# alone: the boots of its hosts starve the suites that have short deadlines
# stale-data: a VM never starts on an out-of-date replica, in a pair with a quorum node.
# Each test continues the one before it.
export NETWORK=10.129.62
load ../support/stale-data.bash

setup_file() {
	set_up_pair stale "$C"
}

@test "after a disk error and a power cut, the VM waits on the old replica, and status names the override" {
	disk_error_and_power_cut
}

# bats test_tags=night
@test "... and starts with all its data when the other host returns" {
	primary_returns
}

# bats test_tags=night
@test "without the replication link the secondary becomes Outdated, and the VM writes on without a constraint" {
	replication_link_fails
}

# bats test_tags=night
@test "a sync target that loses its source acknowledges no write, and its VM restarts on the source" {
	sync_target_loses_source
}

# bats test_tags=night
@test "... and a start on a sync target that loses its source does not wait for its timeout" {
	start_on_sync_target_loses_source
}

# bats test_tags=night
@test "... nor does a stop" {
	stop_on_sync_target_loses_source
}

# bats test_tags=night
@test "the VM fails over when its host loses power" {
	primary_fails
}

# bats test_tags=night
@test "... and does not start on that host after edits without quorum, when the survivor fails" {
	lone_host_is_edited
}

# bats test_tags=night
@test "a replica that returns from standby beside a detached disk is not used" {
	standby_ends_beside_detached_disk
}

# bats test_tags=night
@test "after both disks have failed, the one that failed first is not used" {
	both_disks_fail
}

# bats test_tags=night
@test "recover --without starts the VM while the other host stays off" {
	recover_without_dead_host
}

# bats test_tags=night
@test "recover --without starts the VM when both hosts have booted without the replication link" {
	recover_without_link
}

# bats test_tags=night
@test "the VM also fails over to a host whose ringd is stopped" {
	primary_fails_without_ringd
}
