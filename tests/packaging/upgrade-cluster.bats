#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: two releases are compiled, and three kernels run a VM with OVMF
# alone: it compiles, and sbd resets a host that other suites stall
# minutes: 60
# upgrade-cluster: the packages of 313772d2 build a cluster with qnetd, watchdog fencing, a UEFI VM,
# notifications and backups. Each host then gets this tree's packages, under systemd.
# shellcheck disable=SC2030,SC2031,SC2034,SC2086,SC2154,SC2016 # the loaded files have the variables, some of them lists
NETWORK=10.129.31
load ../support/upgrade.bash
load ../support/uefi.bash

RELEASED=313772d2 LAB_NAME=upgradecl
BACKUPS=/var/log/backups

# With the line of the manual's page on standard input.
configure_ups() {
	local line node
	line=$(grep ^SHUTDOWNCMD | tail -n 1)
	for node in $A $B; do
		on $node install -D /dev/null /etc/nut/upsmon.conf </dev/null
		on $node tee /etc/nut/upsmon.conf <<<"$line"
	done
}

disk_bytes() {
	lab run $B dd if=/dev/vg/win-01 iflag=direct $LINE_SECTOR </dev/null
}

# As hold_variable of uefi.bash, which has the reason.
hold_firmware() { # 1|0
	printf %s "$1" | on $A sh -c 'dd of=$(drbdadm sh-dev win-01) bs=512 seek=12296 conv=sync,nocreat oflag=direct status=none'
	keeps_counting
}

# Both VMs still write in their first boot, and no host was reset or fenced.
nothing_restarted() {
	keeps_counting
	until_true 30 counts_beyond $B web-01 "$(counter $B web-01)"
	[ "$boots $(record $B web-01 | cut -d' ' -f2)" = "1 1" ]
	[ ! -s "$STATE/ends" ]
}

@test "the released packages build the cluster, and back up its VMs" {
	run -0 on $A relevo --version
	[[ $output == *0.19.0* ]]
	relevo join $B --vote=qnetd:$C $BMCS --watchdog
	make_image 1 >"$STATE/log/$A/counter.raw"
	relevo add web-01 --image=/var/log/counter.raw --size=8M --memory=64M --vcpus=1 --system=linux2016 \
		--hosts=$A,$B --home=$B --volume-group=vg
	"$TESTS/lab/uefi-guest" "$STATE/log/$A/system.raw" "$STATE/log/$A/data.raw"
	plain_definition win-01 system.raw data.raw >"$STATE/log/$A/win-01.xml"
	relevo add win-01 --import=/var/log/win-01.xml --uefi --tpm --home=$A
	until_true 150 has_counted 1 2
	settle
	relevo notify --mail=ops@example.org --smtp=smtp://$NETWORK.200:2525 --webhook=http://$NETWORK.200:8080/
	git -C "$HERE" show $RELEASED:docs/shutdown.md | configure_ups
	mkdir "$STATE"/log/{$A,$B}/backups
	read_line
	echo "$counter $(counter $B web-01)" >"$STATE/before-backup"
	relevo backup --all $BACKUPS --scratch=$BACKUPS --keep=2
	read_line
	echo "$counter $(counter $B web-01)" >"$STATE/after-backup"
	for node in $A $B; do
		basename "$STATE/log/$node"/backups/w*Z >"$STATE/backup-$node"
	done
	nothing_restarted
}

@test "with one host upgraded, both releases report no problems, and the VMs migrate both ways" {
	install_on $B new
	run -0 on $B relevo --version
	[[ $output == *"$VERSION"* ]]
	nothing_restarted
	hold_firmware 1
	for node in $A $B; do
		until_true 30 is_healthy $node || fail "$(cat "$STATE/status")"
		HOST=$node relevo drain $node
		HOST=$node relevo drain $node --end
	done
	hold_firmware 0
	nothing_restarted
}

@test "the other hosts are upgraded, and their daemons are the new ones" {
	install_on $A new
	install_on $C new
	settle
	nothing_restarted
	for node in $A $B; do
		run -0 on $node sh -c 'for pid in $(pidof ringd relevo-quorumd); do readlink /proc/$pid/exe; done'
		[[ $output == *ringd*relevo-quorumd* && $output != *deleted* ]] || fail "$node: $output"
	done
}

@test "doctor names each conversion, and its commands restart nothing" {
	for node in $A $B; do
		[ "$(findings $node)" = "default-io drbd-error-policy drbd-resync-handler failure-timeout migration-limit partial-failures ups-command watchdog-network" ] ||
			fail "$(cat "$STATE/doctor-$node")"
	done
	read -ra words < <(sed -n "s/.*fix:  on $A, run: relevo //p" "$STATE/doctor-$A")
	relevo "${words[@]}"
	on $A sh -ec "$(sed -n 's/^  try:  \(crm_attribute\)/\1/p' "$STATE/doctor-$A")" </dev/null
	on $A sh -ec "$(sed -n 's/^  run:  \(cibadmin.*failure-timeout\)/\1/p' "$STATE/doctor-$A")" </dev/null
	configure_ups <"$HERE/docs/maintenance.md"
	for node in $A $B; do
		on $node sh -ec "$(sed -n 's/^  run:  \(.*sed -i.*drbd\)/\1/p' "$STATE/doctor-$node")" </dev/null
		on $node sed -i 's/cache=.none./& io="io_uring"/' /etc/relevo/win-01.xml </dev/null
		on $node sed -i 's/cache=.none./& io="threads"/' /etc/relevo/web-01.xml </dev/null
	done
	# The conversion has restarted Pacemaker, which has forgotten what the agent can change in a running VM.
	run -2 relevo health --enable
	[[ $output == *live-migrate* ]] || fail "$output"
	hold_firmware 1
	for node in $A $B; do
		HOST=$node relevo drain $node
		HOST=$node relevo drain $node --end
	done
	hold_firmware 0
	relevo health --enable
	settle
	for node in $A $B; do
		[ -z "$(findings $node)" ] || fail "$(cat "$STATE/doctor-$node")"
	done
	lab pause all 3
	settle
	nothing_restarted
}

@test "the old backups restore, with the UEFI variables and the TPM of their time" {
	read -r least_win least_web <"$STATE/before-backup"
	read -r most_win most_web <"$STATE/after-backup"
	relevo backup --all $BACKUPS --scratch=$BACKUPS --keep=2
	counts_beyond $A web-01 "$most_web"
	HOST=$B relevo restore "$BACKUPS/$(<"$STATE/backup-$B")" --replace --stopped
	count=$(counter $A web-01)
	((count >= least_web && count <= most_web + 1))
	on $B relevo start web-01 $SLOW </dev/null
	until_true 60 counts_beyond $A web-01 "$count"

	has_counted 1 $((most_win + 2))
	relevo stop win-01 --force
	relevo restore "$BACKUPS/$(<"$STATE/backup-$A")" --replace
	on $A relevo start win-01 $SLOW </dev/null
	booted_with_state 2 1
	((first >= least_win && first <= most_win + 1))
}

@test "a site is lost: its VM fails over, and the old settings deliver the notification" {
	settle
	runs_on win-01 $A
	keeps_counting
	written=$counter
	lose_bmc $A
	power_off $A
	booted_with_state 3 1
	((first >= written))
	for channel in mail webhook; do
		until_true 60 grep -q "$A was fenced" "$STATE/log/client/$channel"
	done
	has_ended $B 0
}
