#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# systemd: in which order a node that shuts down stops pacemaker, its guests and libvirt, as systemd
# itself reads the unit files: pacemaker's own, what is installed, and stand-ins for libvirt's. And, under a
# systemd that has booted, what the services do with no more rights than their units leave them.
load ../support/node.bash
load ../support/alone.bash
load ../support/guests.bash

UNITS=/usr/lib/systemd/system
SYSTEMD=/lib/systemd/systemd

setup() {
	# systemd looks for its control groups, also when it starts nothing.
	[ "$(stat -f -c %T /sys/fs/cgroup)" = cgroup2fs ] || mount -t cgroup2 cgroup2 /sys/fs/cgroup
	# Where nobody may look, systemd's own user may not either.
	made=/run/made-$BATS_TEST_NUMBER groups=/sys/fs/cgroup/relevo-$$-$BATS_TEST_NUMBER
	mkdir -m 755 -p $made /run/systemd
	# As libvirt 9.0 ships it, and the properties that it gives to a guest's scope.
	printf '[Unit]\nDescription=Libvirt guests shutdown\n' >$made/virt-guest-shutdown.target
	service libvirtd 'After=network.target'
	service libvirt-guests 'Requires=virt-guest-shutdown.target' 'After=virt-guest-shutdown.target'
	service machine-guest 'After=libvirtd.service' 'Before=virt-guest-shutdown.target'
	service xendomains # as upstream ships it, which knows of no cluster
	service xenstored 'Before=libvirtd.service libvirt-guests.service'
	service virtqemud
	service corosync
	service pacemaker_remote 'After=network.target'
	[ -f $UNITS/pacemaker.service ]
}

teardown() {
	end_manager
	kill_and_wait -KILL 'corosync|pacema' || [ $? = 1 ]
	kill_and_wait -KILL 'libvirtd|qemu' || [ $? = 1 ]
}

service() { # NAME LINES of [Unit]
	{
		printf '[Unit]\nDescription=%s\n' "$1"
		printf '%s\n' "${@:2}"
		printf '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n'
	} >"$made/$1.service"
}

# systemd loads the units and says what it knows of them; not as root, as it asks for.
load_units() { # UNIT
	SYSTEMD_LOG_TARGET=console SYSTEMD_UNIT_PATH=$made:$UNITS HOME=/ \
		setpriv --reuid=65534 --regid=65534 --clear-groups \
		timeout 60 $SYSTEMD --test --system --unit "$1" >"$BATS_TEST_TMPDIR/dump" 2>&1 || { head "$BATS_TEST_TMPDIR/dump" >&2; return 1; }
}

relation() { # UNIT RELATION OTHER: systemd has it so
	awk -v unit="$1" '/^\t(->|→) Unit / {on = $3 == unit ":"} on' "$BATS_TEST_TMPDIR/dump" |
		grep -qE "^[[:space:]]*$2: $3( |\$)"
}

@test "pacemaker stops before the target, the target before the guests, these before libvirt" {
	for unit in pacemaker pacemaker_remote; do
		load_units $unit.service
		relation $unit.service Wants virt-guest-shutdown.target
		relation $unit.service After virt-guest-shutdown.target
		relation $unit.service After libvirtd.service
		relation $unit.service After virtqemud.service
		relation $unit.service After libvirt-guests.service
		relation $unit.service After xendomains.service
		relation $unit.service After xenstored.service
		relation virt-guest-shutdown.target Conflicts shutdown.target
	done
	service all 'Wants=pacemaker.service machine-guest.service libvirtd.service'
	load_units all.service
	relation virt-guest-shutdown.target After machine-guest.service
	relation machine-guest.service After libvirtd.service
	relation pacemaker.service After virt-guest-shutdown.target
}

@test "pacemaker stops before what its resources need by their own units: ringd, corosync, qdevice, DRBD" {
	service all 'Wants=pacemaker.service ringd.service corosync-qdevice.service drbd.service drbd@r0.service'
	load_units all.service
	for unit in ringd corosync corosync-qdevice drbd drbd@r0 blk-availability; do
		relation pacemaker.service After $unit.service
	done
	relation ringd.service After corosync.service
}

@test "without the drop-in there is no such order" {
	cp -a $UNITS $made/bare
	rm -r $made/bare/pacemaker.service.d
	UNITS=$made/bare load_units pacemaker.service
	relation pacemaker.service After corosync.service
	run ! relation pacemaker.service After virt-guest-shutdown.target
	run ! relation pacemaker.service After libvirtd.service
	run ! relation pacemaker.service After xendomains.service
}

@test "the drop-in is understood as it stands, with and without libvirt, and makes no circle" {
	for libvirt in with without; do
		service all 'Wants=pacemaker.service libvirt-guests.service machine-guest.service'
		run env SYSTEMD_UNIT_PATH=$made:$UNITS systemd-analyze verify --man=no \
			--recursive-errors=yes pacemaker.service pacemaker_remote.service all.service
		[[ $output != *relevo.conf* ]] || fail "$output"
		[[ $output != *"ordering cycle"* ]] || fail "$output"
		rm -f $made/virt-guest-shutdown.target $made/libvirt*.service $made/machine-guest.service
	done
	load_units pacemaker.service
	relation pacemaker.service After corosync.service
}

# As process 1 of namespaces in this node, a systemd of this test's own with the units in $made/units. What
# asks it has to be in them: $booted COMMAND...
run_manager() {
	local unit
	mkdir -p $made/units
	for unit in sysinit basic sockets network-online; do
		printf '[Unit]\nDescription=%s\n' $unit >$made/units/$unit.target
	done
	cat >$made/boot <<-END
		echo 0 >$groups/cgroup.procs
		exec unshare --cgroup --pid --mount --fork --kill-child --mount-proc sh -ec '
			umount -l /sys/fs/cgroup # which shows all that there are
			mount -t cgroup2 cgroup2 /sys/fs/cgroup
			mount --bind /proc/sys /proc/sys
			mount -o remount,bind,ro /proc/sys
			touch $made/console
			mount --bind $made/console /dev/console
			exec env -i PATH="$PATH" container=lab SYSTEMD_UNIT_PATH=$made/units \
				$SYSTEMD --system --unit=basic.target --log-target=console --show-status=no'
	END
	mkdir $groups
	sh -e $made/boot >"$BATS_TEST_TMPDIR/boot" 2>&1 3>&- &
	manager=$!
	until_true 20 has_booted
}

has_booted() {
	booted="nsenter --target $(pgrep -x systemd -P $manager) --pid --mount"
	$booted systemctl --quiet is-active basic.target 2>/dev/null
}

# With ringd's unit and another program in its place.
run_ringd() { # EXIT-STATUS OF THE PROGRAM
	mkdir -p $made/units/ringd.service.d
	cp $UNITS/ringd.service $made/units
	printf '[Service]\nExecStart=\nExecStart=/bin/sh -c "exit %d"\n' "$1" \
		>$made/units/ringd.service.d/program.conf
	run_manager
	run ! $booted systemctl start ringd.service
}

end_manager() {
	[ -n "${manager-}" ] || return 0
	kill -KILL $manager
	wait $manager || true
	manager=
	until_true 10 no_groups
}

# Of control groups, whose processes have ended.
no_groups() {
	find $groups -depth -type d -exec rmdir {} + 2>/dev/null
	[ ! -d $groups ]
}

restarted() { # TIMES, or more
	[ "$($booted systemctl show ringd.service --property NRestarts --value)" -ge "$1" ]
}

# bats test_tags=night
@test "ringd is started again and again, unless its options are wrong" {
	run_ringd 1
	until_true 20 restarted 8 # systemd's own limit is 5
	end_manager
	run_ringd 2
	until_true 20 $booted systemctl --quiet is-failed ringd.service
	run ! restarted 1
}

@test "a shutdown waits for a mirror that stop has left up, also after pacemaker was stopped by hand" {
	service all 'Wants=pacemaker.service'
	load_units all.service
	relation pacemaker.service Wants relevo-mirrors.service
	relation pacemaker.service After relevo-mirrors.service
	relation relevo-mirrors.service Conflicts shutdown.target
	for unit in shutdown disconnect down; do
		relation relevo-mirrors.service After drbd-graceful-$unit.service
	done
	mkdir -p $made/units /run/relevo
	cp $UNITS/relevo-mirrors.service $made/units
	printf '[Unit]\nWants=relevo-mirrors.service\n[Service]\nExecStart=sleep 600\n' >$made/units/pacemaker.service
	run_manager
	$booted systemctl start pacemaker
	until_true 20 $booted systemctl --quiet is-active relevo-mirrors
	flock /run/relevo/left-r0.lock sleep 600 3>&- &
	until_true 10 is_locked
	timeout 20 $booted systemctl stop pacemaker
	$booted systemctl --quiet is-active relevo-mirrors
	$booted systemctl stop --no-block relevo-mirrors # as a shutdown does
	until_true 20 pgrep -f '^flock /run/relevo/left-r0.lock true'
	[ "$($booted systemctl show -p ActiveState --value relevo-mirrors)" = deactivating ]
	kill "$(pgrep -f '^sleep 600$' -P "$!")"
	until_true 20 ended relevo-mirrors
}

is_locked() {
	run ! flock --nonblock /run/relevo/left-r0.lock true
}

ended() { # SERVICE
	[ "$($booted systemctl show -p ActiveState --value "$1")" = inactive ]
}

# As libvirt 9.0 ships them.
libvirt_socket() { # NAME PLACE [LINE of [Unit]...]
	{
		printf '[Unit]\nBefore=libvirtd.service\n'
		[ $# = 2 ] || printf '%s\n' "${@:3}"
		printf '[Socket]\nListenStream=%s\nService=libvirtd.service\n[Install]\nWantedBy=sockets.target\n' "$2"
	} >"$made/units/$1.socket"
}

# Takes connections, and calls none; and who holds one to it, and connects again when it was lost, as ringd does.
write_libvirtd() {
	cat >$made/libvirtd <<-'END'
		import os, select, socket
		sockets = [socket.socket(fileno=3 + n) for n in range(int(os.environ["LISTEN_FDS"]))]
		held = []
		while True:
		    for ready in select.select(sockets, [], [])[0]:
		        held.append(ready.accept())
	END
	cat >$made/client <<-'END'
		import socket, sys, time
		while True:
		    try:
		        with socket.socket(socket.AF_UNIX) as client:
		            client.connect(sys.argv[1])
		            print("connected", flush=True)
		            client.recv(1)
		    except OSError:
		        pass
		    time.sleep(0.1)
	END
	{
		printf '[Unit]\nWants=libvirtd.socket libvirtd-ro.socket\n'
		printf '[Service]\nExecStart=/usr/bin/python3 %s/libvirtd\nKillMode=process\n' $made
	} >$made/units/libvirtd.service
}

@test "manual-setup.md: libvirtd has its socket for TLS after step 5, although ringd wakes it at once" {
	local line client
	line=$(python3 -B "$TESTS/support/steps.py" "$TESTS/../docs/manual-setup.md" |
		awk -F '\t' '$1 == "do" && $2 == 5 && /libvirtd-tls.socket/ { print $4 }')
	mkdir -p $made/units
	write_libvirtd
	libvirt_socket libvirtd $made/sock
	libvirt_socket libvirtd-ro $made/sock-ro BindsTo=libvirtd.socket After=libvirtd.socket
	libvirt_socket libvirtd-tls 16514 BindsTo=libvirtd.socket After=libvirtd.socket
	run_manager
	$booted systemctl start libvirtd.service
	python3 $made/client $made/sock >$made/connected 3>&- &
	client=$!
	until_true 10 grep -q connected $made/connected
	run $booted bash -c "$line"
	kill $client
	[ "$status" = 0 ] || fail "$output"
	$booted systemctl is-active libvirtd libvirtd.socket libvirtd-ro.socket libvirtd-tls.socket
	ss -ltn | grep :16514
}

metrics() { # OPTIONS OF curl...
	curl --noproxy '*' -sS -m 60 "$@" http://127.0.0.1:10964/metrics
}

# systemd's own limit is 200 connections in 2 seconds, after which it gives up.
@test "metrics: no number of clients ends the port, and one address does not keep others out" {
	mkdir -p $made/units/relevo-metrics.socket.d
	printf '[Socket]\nTriggerLimitBurst=20\n' >$made/units/relevo-metrics.socket.d/soon.conf
	cp $UNITS/relevo-metrics* $made/units
	run_manager
	ip link set lo up
	$booted systemctl start relevo-metrics.socket
	for _ in {1..40}; do
		exec {silent}<>/dev/tcp/127.0.0.1/10964
	done
	metrics --interface 127.0.0.2 >"$BATS_TEST_TMPDIR/metrics"
	grep -qx 'relevo_cluster_up 0' "$BATS_TEST_TMPDIR/metrics"
	$booted systemctl --quiet is-active relevo-metrics.socket
}

begin_ringd() {
	mkdir -p /etc/relevo
	(umask 077 && head -c 512 /dev/urandom >/run/key)
	printf '%s\n' listen=true interface=eth0 key_file=/run/key >/etc/relevo/ringd.conf
	cp $UNITS/ringd.service $UNITS/relevo-metrics* $made/units
	run_manager
	ip link set lo up
	ip route add 224.0.0.0/4 dev eth0
	$booted systemctl start ringd.service relevo-metrics.socket
}

ringd_has() { # WORDS
	ringd --status | grep -q "$1"
}

# A process that waits for its client, as the unit has it.
confined() { # LINE of /proc/PID/status...
	local line
	exec {silent}<>/dev/tcp/127.0.0.1/10964
	until_true 20 pgrep -xf '/usr/sbin/relevo metrics --http'
	for line; do
		grep -qP "^$line\$" "/proc/$(pgrep -xf '/usr/sbin/relevo metrics --http')/status" || fail "not $line"
	done
	exec {silent}>&-
}

are_same_metrics() {
	diff <(relevo metrics) <(metrics)
}

# bats test_tags=night
@test "with the rights of their units ringd ends a guest, and metrics are those that root gets" {
	uname -n >/etc/hostname # or systemd gives the node that of the machine
	rm -rf /var/lib/relevo
	mkdir -p $made/units /var/lib/relevo # as an older release has left it: root's
	begin_cluster $NETWORK
	begin_ringd
	until_true 20 ringd_has 'joined, quorate'
	until_true 20 ringd_has blind # which only ringd knows
	# What root has counted before is kept, and both go on with it.
	(umask 077 && printf '{"version": 1, "services": {}, "nodes": {"%s": {"last": 0.0, "count": 4.0}}}' \
		"$(uname -n)" >/var/lib/relevo/metrics.json)
	metrics >"$BATS_TEST_TMPDIR/metrics"
	grep -qx "relevo_node_fencings_total{node=\"$(uname -n)\"} 4" "$BATS_TEST_TMPDIR/metrics"
	run --separate-stderr -0 relevo metrics
	[ -z "$stderr" ] || fail "$stderr"
	until_true 20 are_same_metrics # a cluster that has just begun still changes
	page=$(curl --noproxy '*' -sS -m 60 -H 'Accept: text/html' http://127.0.0.1:10964/)
	[[ $page == *"has a ringd that does not know its guests"* ]] || fail "$page"
	[ "$(cat /run/relevo-metrics/page.html)" = "$page" ] # for who asks in the next seconds
	relevo status | grep 'has a ringd that does not know its guests'
	confined "Uid:(\t$(id -u hacluster)){4}" 'CapBnd:\t0+' 'NoNewPrivs:\t1' 'Seccomp:\t2'
	start_libvirtd
	bare_guest guest $UUID >$made/guest.xml
	virsh -c qemu:///system create $made/guest.xml
	until_true 20 ringd_has '1 guests, 1 on'
	run -0 fence_ring -o status -n guest
	run -0 fence_virt -T 127.0.0.1 -k /run/key -t 60 -o off -H guest
	no_guest
}
