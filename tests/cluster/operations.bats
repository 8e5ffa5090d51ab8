#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: three kernels with four VMs, which are switched off and on
# alone: sbd resets a host that other suites stall
# minutes: 60
# operations: notifications, verification, backups, a split brain and a UPS, in a cluster with a quorum node
# and watchdog fencing. The mail server, the webhook and NUT are real.
NETWORK=10.129.23
load ../support/operations.bash

VMS='web-01 web-02 web-03 web-04'
SERVER=$NETWORK.50

setup_file() {
	set_up_cluster operations $C 4
	INBOX=$STATE/log/client
	export INBOX
	[ ! -e "$INBOX/ready" ] || return 0
	lab run client sh -c "ip address add $SERVER/24 dev br0
		setsid -f /usr/bin/python3 -B $REPOSITORY/tests/support/receivers.py $SERVER /var/log >/var/log/receivers 2>&1 </dev/null" 3>&- 4>&-
	until_true 30 test -e "$INBOX/ready"
}

clear_inbox() {
	: >"$INBOX/mail"
	: >"$INBOX/webhook"
}

has_messages() { # COUNT: by each channel
	[ "$(wc -l <"$INBOX/mail") $(wc -l <"$INBOX/webhook")" = "$1 $1" ]
}

were_sent() { # PATTERN: by each channel
	grep -q "$1" "$INBOX/mail" && grep -q "$1" "$INBOX/webhook"
}

# A slow failover is first reported as an outage.
outage_has_ended() { # CHANNEL
	tail -n 1 "$INBOX/$1" | grep -v 'Down: ' | grep -qE 'Failover: |All services run again'
}

all_run_on() { # HOST
	[ "$(on "$1" crm_mon -1 </dev/null | grep -c "web-0.\s.*Started $1 *$")" = 4 ]
}

write_block() { # HOST DEVICE WORD
	on "$1" sh -c "echo $3 | dd of=$2 bs=4096 seek=1000 conv=sync oflag=direct status=none" </dev/null
}

read_block() { # HOST DEVICE
	on "$1" dd if="$2" bs=4096 skip=1000 count=1 iflag=direct status=none </dev/null | tr -d '\0'
}

@test "verify finds replicas equal while the VMs write, and join has enabled its timer" {
	run -0 relevo verify --settle=6s
	[ "$(grep -c 'the replicas are equal (8 MiB' <<<"$output")" = 4 ] || fail "$output"
	status_has '^web-04 +never +equal, .* ago$'
	on $B systemctl is-active relevo-verify.timer
	run -0 relevo verify --due
	[ -z "$output" ]
}

@test "systemd runs the health checks, which report a fault and its end" {
	on $B systemctl is-active relevo-health.timer
	on $B sh -c 'mkdir -p /var/log/libvirt; mount -t tmpfs -o ro full /var/log/libvirt'
	until_true 30 status_has "^! .*$B.*/var/log/libvirt is read-only"
	on $B umount -l /var/log/libvirt
	settle
}

@test "a block that is corrupted below DRBD is found, and stays until it is overwritten on request" {
	write_block $B /dev/vg/web-02 corrupt
	HOST=$C run -1 relevo verify web-02 --settle=3s
	[[ $output == *"differ in 4 KiB, first at byte 4096000"* ]] || fail "$output"
	status_has '^! web-02: its replicas differed in 4 KiB'
	on $A relevo metrics $SLOW | grep -qx 'relevo_mirror_verify_equal{mirror="web-02"} 0'
	on $B sh -c 'drbdadm disconnect web-02; drbdadm adjust web-02'
	until_true 30 eval '[ "$(on $B drbdadm dstate web-02)" = UpToDate/UpToDate ]'
	[ "$(read_block $B /dev/vg/web-02)" = corrupt ]
	run -2 relevo verify web-01 --overwrite=$B
	run -0 relevo verify web-02 --overwrite=$B --settle=3s
	[[ $output == *"$B (secondary)"*"$A (primary)"* ]] || fail "$output"
	[ -z "$(read_block $B /dev/vg/web-02)" ]
	# As if the command had been interrupted in the resync.
	on $A crm_resource -r web-02-mirror --meta -p relevo-last-verify -v "1 $(date +%s) different 4"
	run -0 relevo verify web-02 --overwrite=$B --settle=3s
	[[ $output != *"overwriting web-02"* ]] || fail "$output"
	settle
}

@test "the timer's service verifies what is a month old" {
	on $A crm_resource -r web-03-mirror --meta -p relevo-last-verify -v "1 $(($(date +%s) - 31 * 86400)) equal 0"
	status_has '^web-03 +never +equal, 31 d'
	on $B systemctl start relevo-verify.service
	until_true 60 status_has '^web-03 +never +equal, [0-9]+ (s|min) ago'
}

device_of() { # DRBD-RESOURCE
	on $A drbdadm sh-dev "$1" </dev/null
}

# As an administrator can cause one: the second host's replicas are forced to primary while disconnected.
split_brain() { # DRBD-RESOURCE...
	local resource
	for resource; do
		on $B sh -ec "drbdadm disconnect $resource; drbdadm primary --force $resource" </dev/null
		write_block $A "$(device_of "$resource")" "from-$A"
		write_block $B "$(device_of "$resource")" "from-$B"
		on $B sh -ec "drbdadm secondary $resource" </dev/null # the agent reconnects it
	done
	for resource; do
		until_true 60 status_has "$resource-mirrors: is degraded on $B: .*is in a split brain"
	done
}

both_have() { # WORD DRBD-RESOURCE...
	local resource
	for resource in "${@:2}"; do
		[ "$(read_block $A "/dev/vg/$resource") $(read_block $B "/dev/vg/$resource")" = "$1 $1" ]
	done
}

@test "a split brain is resolved in favour of the host that runs the VM, which keeps running" {
	boots=$(record $A web-01 | cut -d' ' -f2)
	split_brain web-01
	status_has 'relevo recover web-01'
	run -2 on $B relevo recover web-01 $SLOW </dev/null
	[[ $output == *"$A: web-01 runs here"*"$B: web-01 is stopped here"*"web-01 would lose 4 KiB"*"The data on $A will be kept"* ]] || fail "$output"
	relevo recover web-01 --keep=$A
	until_true 60 eval '! on $A cibadmin --query </dev/null | grep -q "1 split-brain"'
	both_have from-$A web-01
	settle
	[ "$(record $A web-01 | cut -d' ' -f2)" = "$boots" ]
	run -2 relevo recover web-01 --keep=$B
}

@test "... and in favour of the other host, for both disks, although the first command is killed" {
	relevo change web-02 disk=+8M
	split_brain web-02 web-02-vdb
	on $A sh -c "relevo recover web-02-vdb --keep=$B --yes $SLOW &
		until cibadmin --query | grep -q relevo-recover-keep; do sleep 0.3; done; kill -KILL \$!" </dev/null
	run -2 relevo recover web-02 --keep=$A
	[[ $output == *"an interrupted recovery"* ]] || fail "$output"
	relevo recover web-02 --keep=$B
	both_have from-$B web-02 web-02-vdb
	settle
	until_true 30 counts_beyond $B web-02 "$(counter $B web-02)"
	run ! on $A sh -c 'cibadmin --query | grep relevo-recover'
}

@test "one command backs up all VMs where they run, and keeps the newest backups" {
	on $A crm_resource --move --resource web-04 --node $B
	until_true 90 runs_on web-04 $B
	settle
	on $A mkdir -p /run/backups
	HOST=$C run -1 relevo backup --all /run/backups --keep=1
	[[ $output == *"web-03: /run/backups/web-03-"*"of the VMs could not be backed up"* ]] || fail "$output"
	status_has '^web-04 +never '
	on $B mkdir -p /run/backups
	relevo backup --all /run/backups --keep=1
	[ "$(on $B sh -c 'ls /run/backups; ssh kvm-01 ls /run/backups' | cut -c1-6 | sort | xargs)" = "$VMS" ]
	status_has '^web-04 +[0-9]+ (s|min) ago '
	on $A relevo metrics $SLOW | grep -E '^relevo_service_backup_timestamp_seconds.service="web-04". 1[0-9]{9}$'
	on $A crm_resource --clear --resource web-04
	relevo move --home
	settle
}

@test "notify is set up only if each node delivers its test message" {
	settings="--mail=ops@example.org --smtp=smtp://$SERVER:2525 --webhook=http://$SERVER:8080/hook"
	touch "$INBOX/refuse"
	# shellcheck disable=SC2086 # a list of words
	run -1 relevo notify $settings
	[[ $output == *"HTTP status 503"* ]] || fail "$output"
	run ! on $C sh -c 'ls /etc/relevo/notify*'
	rm "$INBOX/refuse"
	clear_inbox
	# shellcheck disable=SC2086
	relevo notify $settings
	has_messages 3
	until_true 30 eval '[ "$(on $A cibadmin --query </dev/null | grep -c "relevo-notify.*1 ready")" = 3 ]'
}

@test "a failover of four VMs is reported by each channel, and so is the recovery; web-01 starts last" {
	relevo change web-01 after=web-02,web-03,web-04
	all_run_on $A
	clear_inbox
	power_off $A
	until_true 120 all_run_on $B
	until_true 45 outage_has_ended mail
	until_true 45 outage_has_ended webhook
	were_sent "$A was fenced.*At risk.*ssh $A systemctl start pacemaker"
	on $B cibadmin --query </dev/null | python3 -c 'import json, sys, xml.etree.ElementTree as xml
starts = {op.get("id")[:6]: (int(op.get("last-rc-change")), int(op.get("exec-time")) / 1000)
          for op in xml.parse(sys.stdin).iterfind(".//node_state[@uname=\"kvm-02\"]//lrm_rsc_op[@operation=\"start\"]")
          if op.get("id")[:5] == "web-0" and op.get("id")[6] == "_"}
assert all(starts["web-01"][0] + 1 >= sum(starts[vm]) for vm in ("web-02", "web-03", "web-04")), starts
for path in sys.argv[1:]:
    late = json.loads(open(path).readlines()[-1])["received"] - sum(starts["web-01"])
    print(f"# the message came {late:.0f} s after the last start")
    assert late < 60' "$INBOX/mail" "$INBOX/webhook" >&3
	clear_inbox
	touch "$INBOX/refuse"
	power_on $A
	until_true 150 status_has '^! .*: cannot deliver a notification since'
	rm "$INBOX/refuse"
	until_true 60 has_messages 1
	were_sent 'Redundancy is restored'
	settle
	for node in $A $B $C; do
		on $node relevo notify --check $SLOW
	done
	has_messages 1
}

@test "an interrupted shutdown is reported, and is cancelled" {
	on $B sh -c "relevo shutdown --yes $SLOW &
		until cibadmin --query | grep -q relevo-shutdown; do sleep 0.3; done; kill \$!; wait" </dev/null
	status_has '^! the cluster is being shut down'
	until_true 120 eval '! on $B crm_mon -1 </dev/null | grep -q "web-0.*St[ao]"'
	relevo shutdown --cancel
	settle
}

start_nut() { # HOST
	on "$1" sh -e <<-'END'
		mkdir -p /run/nut /run/ups
		cd /run/ups
		export NUT_CONFPATH=/run/ups
		echo 'ups.status: OL' >ups.dev
		printf '[ups]\ndriver = dummy-ups\nport = ups.dev\n' >ups.conf
		echo 'LISTEN 127.0.0.1' >upsd.conf
		printf '[monitor]\npassword = secret\nupsmon primary\n' >upsd.users
		printf '%s\n' 'MONITOR ups@127.0.0.1 1 monitor secret primary' 'POWERDOWNFLAG /run/ups/killpower' \
			'SHUTDOWNCMD "/usr/sbin/relevo shutdown --yes --within=3m --timeout=60s >/var/log/shutdown 2>&1 || /sbin/poweroff"' >upsmon.conf
		for daemon in '/lib/nut/dummy-ups -a ups' /lib/nut/upsd /lib/nut/upsmon; do
			$daemon -u root </dev/null >>/var/log/nut 2>&1
		done
	END
}

@test "NUT shuts the cluster down, and it returns in any order with all records" {
	declare -A before
	settle
	for vm in $VMS; do
		until_true 30 counts_beyond $B "$vm" "$(counter $B "$vm")"
		before[$vm]=$(record $B "$vm")
	done
	start_nut $B
	mark_hosts $A $B $C
	began=$SECONDS
	on $B sh -c "echo 'ups.status: OB LB' >/run/ups/ups.dev"
	await_power_off $C $A $B
	note "all hosts were off after $((SECONDS - began)) s"
	grep 'web-03 has not shut down in time' "$STATE/log/$B/shutdown"
	run -1 grep ^relevo: "$STATE/log/$B/shutdown"
	for vm in $VMS; do
		read -r count boots shutdowns <<<"${before[$vm]}"
		[ "$vm" = web-03 ] || shutdowns=$((shutdowns + 1))
		before[$vm]=$(record $A "$vm")
		[[ ${before[$vm]} == *" $boots $shutdowns" && ${before[$vm]} == "$(record $B "$vm")" ]] || fail "$vm: ${before[$vm]}"
		counts_beyond $A "$vm" "$count"
	done
	for node in $A $B $C; do
		power_off $node
	done
	clear_inbox
	power_on $B
	until_true 120 were_sent "$B has no quorum"
	power_on $A
	power_on $C
	settle
	for vm in $VMS; do
		read -r count boots _ <<<"${before[$vm]}"
		until_true 30 counts_beyond $A "$vm" "$count"
		[ "$(record $B "$vm" | cut -d' ' -f2)" = $((boots + 1)) ]
	done
}

@test "notify --off leaves nothing" {
	relevo notify --off
	run ! on $A sh -c 'cibadmin --query | grep -E "relevo-notified|relevo-notify.*ready"'
	run ! on $C systemctl is-active relevo-notify.timer
}
