#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# docs-typed: the short blocks of the manual's pages, typed as they stand into one host, and what comes of them.
load ../support/alone.bash
load ../support/guests.bash

setup_file() {
	is_throw_away || fail "this changes /etc: tests/lab/lab once bats $BATS_TEST_FILENAME"
	python3 -B "$TESTS/support/pages.py" blocks sh "$BATS_FILE_TMPDIR"
	ip address add 192.0.2.1/24 dev eth0
	start_libvirtd
}

setup() {
	cd "$BATS_TEST_TMPDIR"
}

# Such a node has nothing else of these names.
teardown() {
	for name in ringd heartbeat haproxy qemu; do
		kill_and_wait -KILL $name || [ $? = 1 ]
	done
	end_cluster
}

teardown_file() {
	! is_throw_away || kill_and_wait -KILL virt || [ $? = 1 ]
}

# This host has no systemd: the units must be there, and two of them start.
systemctl() {
	local unit
	for unit in "${@:2}"; do
		[[ $unit = -* ]] || ls /lib/systemd/system/"$unit"* >/dev/null || return
		[ "$unit" != ringd ] || setsid -f ringd >>/var/log/ringd 2>&1
		[ "$unit" != heartbeat ] || /usr/libexec/heartbeat/heartbeat
	done 3>&- 4>&-
}

type_block() { # PAGE-NUMBER [WHAT sed CHANGES]
	(export -f systemctl && sed "${2-}" "$BATS_FILE_TMPDIR/$1" >typed && bash -e typed 3>&- 4>&-)
}

@test "each block of the manual is typed here, or another suite runs its commands" {
	local elsewhere=(
		'README-1'                    # these tests, and demo
		'README-2|platforms-.'        # packages; what rpm's distributions need was not tried, as the page says
		'manual-setup-.*|two-sites-.' # by-hand, tutorial
		'reference-systems-.'         # reference-a, san, zones, reference-d, reference-e
		'replace-an-agent-.'          # docs
		'(development|tests|lab)-.'   # new-agent, packages, and the runner itself
		'backup-.'                    # snapshot, disaster
		'import-.'                    # import, import-input, import-v2v
		'maintenance-.'               # relevo-hosts, relevo-join, operations, operations-qnetd
		'xen-.'                       # xen-guests
	)
	for block in $(ls "$BATS_FILE_TMPDIR" | grep -E -- '-[0-9]+$' | grep -vxE "$(IFS='|' && echo "${elsewhere[*]}")"); do
		grep -qE "^[^#]*type_block $block\b" "$BATS_TEST_FILENAME" || fail "nobody types $block"
	done
}

@test "README: the call of an agent prints the result that is shown, and 0 with the address" {
	local call
	python3 -B "$TESTS/support/pages.py" blocks console .
	call=$(sed -n 's/^# //p' README-1)
	run -0 bash -c "$call"
	[ "$output" = "$(grep -v '^# ' README-1)" ] || fail "$output"
	ip address add 192.0.2.77/24 dev eth0
	run bash -c "$call"
	ip address delete 192.0.2.77/24 dev eth0
	[ "$output" = 0 ] || fail "$output"
}

@test "balancer: a reload takes the changed configuration" {
	answer() { # WORD
		printf '%s\n' defaults 'mode http' 'timeout client 5s' 'frontend web' 'bind 127.0.0.1:8080' \
			"http-request return status 200 content-type text/plain string $1" >/etc/haproxy/haproxy.cfg
	}
	answer old
	OCF_RESOURCE_INSTANCE=balancer $AGENTS/balancer start config=/etc/haproxy/haproxy.cfg 3>&- 4>&-
	answer new
	type_block balancer-1
	[ "$(curl -s http://127.0.0.1:8080/)" = new ]
}

@test "guests: a kept copy of the UEFI variables replaces those in the firmware store" {
	local firmware=/usr/libexec/relevo/firmware kept=/var/lib/libvirt/qemu/nvram/g1_VARS.fd.replaced
	truncate -s 4M store
	$firmware put store nvram </usr/share/OVMF/OVMF_VARS_4M.fd
	install -D /usr/share/OVMF/OVMF_VARS_4M.ms.fd $kept
	type_block virtual-machines-2 "/^drbdadm/d; s,^store=.*,store=$PWD/store,; s,/root/,$PWD/,"
	cmp g1-nvram.old /usr/share/OVMF/OVMF_VARS_4M.fd
	$firmware get store nvram | cmp - $kept
}

@test "guests: the file of a guest that libvirt has serves the agent, and only root" {
	disk=/run/web.img OCF_RESKEY_config=$PWD/web.xml guest_with $IDLE
	sed -i 's,<name>guest<,<name>web<,' web.xml
	virsh define web.xml
	virsh autostart web
	virsh start web
	type_block virtual-machines-1
	$DOMAIN monitor config=/etc/relevo/web.xml
	[ "$(stat -c %a /etc/relevo/web.xml)" = 600 ]
	[ -z "$(virsh list --all --autostart --name)" ]
}

@test "fencing: the disks for poison pills are found by sbd's file" {
	mkdir -p /run/by-id
	truncate -s 4M /run/by-id/{x,y,z}
	type_block fencing-2 's,/dev/disk/,/run/,g'
	run -0 fence_pill dump
	[ "$(grep -c msgwait <<<"$output")" = 3 ] || fail "$output"
}

@test "ringd: both configurations start it, the second one for the guests' fence_xvm" {
	type_block fencing-3
	until_true 20 ringd --status
	run -1 grep ':1229 ' <(ss -Hlnu)
	kill_and_wait -TERM ringd
	ip link add br0 up type bridge
	ip address add 192.0.2.2/32 dev br0
	type_block fencing-4
	until_true 20 eval 'ss -Hlnu | grep ":1229 "'
	ip link delete br0
}

@test "DRBD, split brain, three sites: drbdadm takes each line, and passes its options on" {
	python3 -B "$TESTS/support/pages.py" blocks drbd .
	sed "s/<SECRET>/of-this-test/; s/on a /on $(uname -n) /; s/hosts a /hosts $(uname -n) /" three-sites-1 >r0.res
	export DRBD_DRIVER_VERSION_OVERRIDE=9.2.16
	dry="s,^drbdadm,drbdadm --dry-run -c $PWD/r0.res,"
	run -0 type_block three-sites-1 "$dry"
	[[ $output == *create-md*"new-resource r0"*"new-current-uuid 0 --clear-bitmap"*"down r0"* ]] || fail "$output"
	run -0 type_block split-brain-1 "$dry"
	[[ $output == *"secondary r0"*"connect r0 1 --discard-my-data"* ]] || fail "$output"
	run -0 type_block maintenance-6 "$dry; /^crm_resource --cleanup$/d"
	[[ $output == *"primary r0 --force"*"secondary r0"* ]] || fail "$output"
}

# bats test_tags=night
@test "in a cluster: metrics by cron, a copy for doctor, and a fence device that is replaced" {
	begin_cluster "$NETWORK"
	type_block monitoring-1
	mkdir -p /etc/cron.d /var/lib/prometheus/node-exporter
	type_block monitoring-2
	sh -c "$(cut -d' ' -f7- /etc/cron.d/relevo)"
	grep -x 'relevo_cluster_up 1' /var/lib/prometheus/node-exporter/relevo.prom
	echo 'primitive vip ocf:relevo:vip params ip=192.0.2.10' >cluster.crm
	run -1 type_block relevo-1
	[[ $output == *"(start-failure)"*"vip"*"CIB_file=new.xml "* ]] || fail "$output"
	grep -q 'id="vip"' new.xml
	run ! crm_resource --resource vip --query-xml
	cibadmin --create --scope resources --xml-text '<primitive id="fence-a" class="stonith" type="fence_ipmilan"/>'
	type_block fencing-1
	crm_mon -1r | grep 'fence-a.*stonith:fence_ipmi)'
}

@test "trouble: systemd has pacemaker wait for /srv" {
	type_block troubleshooting-1
	run env SYSTEMD_LOG_LEVEL=debug systemd-analyze verify --man=no resource-agents-deps.target
	[[ $output == *"RequiresMountsFor: /srv"* ]]
	grep -x 'After=resource-agents-deps.target' /lib/systemd/system/pacemaker.service
}

# bats test_tags=night
@test "heartbeat: the first of the pair takes the address" {
	PYTHONPATH=$ROOT/tests/lab python3 -B -c 'import heartbeat, tree; [tree.make_folder(*row) for row in heartbeat.FOLDERS]'
	type_block replace-an-agent-6 "/^scp /d; s/'a vip/'$(uname -n) vip/; s/node a b/node $(uname -n) b/"
	PAUSE=1 until_true 15 eval 'ip address show dev eth0 | grep -w 192.0.2.10/24' || fail "$(tail /var/log/ha-debug)"
}

# bats test_tags=night
@test "two sites: ifup makes the bridge of the page's file" {
	sed -n '/^auto lo br0$/,/^```$/p' "$TESTS/../docs/two-sites.md" | sed '$d' >/etc/network/interfaces
	unshare --net --mount bash -ec 'mount -t sysfs none /sys
		ip link add eno1 type veth peer name cable; ifup --force --all
		ip -o address show dev br0; ip -o link show dev eno1; ip route' >said
	grep -q 'inet 192.0.2.1/24' said && grep -q 'master br0' said && grep -q 'default via 192.0.2.254 dev br0' said || fail "$(cat said)"
}
