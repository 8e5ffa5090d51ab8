#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# night: each test restarts hosts
# relevo-hosts: `relevo drain --upgrade` brings new packages to one host after the other, also to that on
# which it was typed; `relevo leave` takes a host out for good. Whatever ends them, the same command goes
# on. Each node has an apt-get, a dpkg, a reboot and a systemctl of its own, laid over the machine's: the
# first notes what it is asked, reboot has the lab's switch restart the node.
load ../support/node.bash

LAB=$TESTS/lab/lab
LAB_SECONDS=300
NETWORK=10.155.0
LOG=/var/log/relevo-upgrade.log

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	stage=$BATS_FILE_TMPDIR/stage
	cp -a "$TESTS/../build/stage" "$stage"
	mkdir -p "$stage/usr/bin"
	lay reboot sbin 'touch /run/lab/reboot-$(uname -n)'
	for name in shutdown poweroff halt; do lay $name sbin 'exit 1'; done
	lay systemctl bin '
		case "$*" in
		*pacemaker) unit=pacemakerd ;;
		*corosync) unit=corosync ;;
		*corosync-qdevice) unit=corosync-qdevic ;;
		*) exit 1 ;;
		esac
		[ "$*" != "start corosync-qdevice" ] || exec corosync-qdevice
		[ $1 = disable ] || exit 0
		kill_and_wait -TERM -x $unit || [ $? = 1 ] || exit
		while [ $unit = corosync ] && [ -e /run/lab/hold-stop ]; do sleep 0.1; done'
	lay dpkg bin 'exit 0'
	# What was upgraded stands in /var/log, which is the node's own and outlives its restart.
	lay apt-get bin '
		case $* in
		*-qqs*) [ -e /var/log/new ] || printf "Inst libc6 [1] (2)\nInst linux-image (2)\n" ;;
		*--download-only*) uname -n >>/run/lab/fetched ;;
		*upgrade*)
			uname -n >>/run/lab/upgraded
			sleep "$(cat /run/lab/takes)"
			[ ! -e /run/lab/fail ] || { echo "E: no space left" >&2; exit 100; }
			touch /var/log/new
			! grep -qx "$(uname -n)" /run/lab/kernel || touch /run/reboot-required ;;
		esac'
	lab --name relevohosts --network $NETWORK --ssh --plain a,b,c --stage "$stage" --token 1000 up
	for node in a b c; do
		for name in reboot apt-get dpkg systemctl; do
			lab run $node sh -c "head -c 40 \"\$(command -v $name)\"" | grep -q 'a stand-in'
		done
	done
	lab wait-online
	cat >"$STATE/cluster.crm" <<-END
		primitive address ocf:relevo:vip params ip=$NETWORK.50 cidr_netmask=24 op monitor interval=10s
		primitive web ocf:pacemaker:Dummy op monitor interval=10s
		group site address web meta resource-stickiness=100
		primitive job ocf:pacemaker:Dummy op monitor interval=10s \
		  op migrate_to interval=0 timeout=20s op migrate_from interval=0 timeout=20s \
		  meta allow-migrate=true resource-stickiness=100
		location site-home site 50: a
		location job-home job 50: b
		location not-on-c /^(site|job)$/ resource-discovery=never -inf: c
	END
	lab run a crm configure load update /run/lab/cluster.crm
}

teardown_file() {
	lab down
}

lay() { # NAME FOLDER TEXT: a program of the nodes' own
	rm -f "$stage/usr/$2/$1"
	printf '#!/bin/sh\n# a stand-in\n%s\n' "$3" >"$stage/usr/$2/$1"
	chmod 755 "$stage/usr/$2/$1"
}

place() { # RESOURCE
	lab run c crm_resource --quiet --locate --resource "$1"
}

all_home() {
	[ "$(place address) $(place web) $(place job)" = "a a b" ]
}

ended() { # NODE: its pacemaker is
	! lab run "$1" pgrep -x pacemakerd >/dev/null
}

start_vote() {
	lab run client sh -c 'mkdir -p /run/sshd /run/corosync-qnetd && /usr/sbin/sshd && corosync-qnetd -s off'
}

# Restarts the nodes that ask for it, as a host does: pacemaker ends first. A second one would be away
# while another still is: that is noted.
restart_nodes() {
	local node
	while sleep 0.2; do
		for node in a b c client; do
			[ -e "$STATE/reboot-$node" ] || continue
			lab run $node sh -c 'kill_and_wait -TERM -x pacemakerd || [ $? = 1 ]'
			lab kill $node
			rm "$STATE/reboot-$node"
			echo $node >>"$STATE/restarted"
			[ "$(lab status | grep -c ' off ')" = 1 ] || echo "two are away" >>"$STATE/restarted"
			lab on $node
			[ $node != client ] || start_vote
		done
	done
}

setup() {
	require_lab all_home
	rm -f "$STATE"/{fetched,upgraded,restarted,fail,kernel,reboot-*} "$STATE"/log/*/{new,relevo-upgrade.log}
	printf '%s\n' a b c client >"$STATE/kernel" # who has to restart
	touch "$STATE/upgraded" "$STATE/restarted"
	echo 0 >"$STATE/takes"
	restart_nodes >"$BATS_TEST_TMPDIR/switch" 2>&1 3>&- &
	switch=$!
	lab wait-online
	until_true 60 all_home
	lab wait-idle
}

teardown() {
	kill $switch || true
	wait $switch || true
}

list() { # FILE: its lines as words
	paste -sd' ' "$STATE/$1"
}

# All are done, and nothing is left in the configuration.
done_with() {
	all_home && run -0 lab run c cibadmin --query --scope configuration && [[ $output != *relevo-* ]]
}

@test "typed on a: c and b, then a itself, whose restart b waits for; all is home then" {
	run -0 lab run a relevo drain --upgrade --yes
	[[ $output == *"b: 2 packages"*"job live-migrates from b to a"*"a: 2 packages"*"clients of site wait for about"* ]]
	[[ $output == *"a restarts now. b continues the upgrade"* ]]
	until_true 90 done_with
	[ "$(list upgraded)" = "b c a" ]
	[ "$(list fetched)" = "b c a" ]
	[ "$(list restarted)" = "b c a" ]
	run -0 lab run a relevo drain --upgrade --yes
	[[ $output == *"a: no upgrades are available"*"c: no upgrades are available"* ]]
}

# Pacemaker erases a node's transient attributes when it stops there, and lists the node as online for
# a moment longer.
@test "a host that is slow to shut down does not count as rebooted" {
	kill $switch
	wait $switch || true
	lab run a relevo drain --upgrade b --yes --limit=8s >"$BATS_TEST_TMPDIR/said" 2>&1 3>&- &
	until_true 60 [ -e "$STATE/reboot-b" ]
	lab run a crm_attribute --node b --lifetime reboot --name relevo-restart --delete
	wait $! && fail "$(cat "$BATS_TEST_TMPDIR/said")"
	grep -q "'b' has not come back" "$BATS_TEST_TMPDIR/said"
	[ "$(place job)" = a ]
	restart_nodes >"$BATS_TEST_TMPDIR/switch" 2>&1 3>&- &
	switch=$!
	lab run a relevo drain --upgrade b --yes
	[ "$(list restarted)" = b ]
	done_with
}

@test "a host whose drain was ended before its reboot is drained again" {
	kill $switch
	wait $switch || true
	run -1 lab run a relevo drain --upgrade b --yes --limit=8s
	rm "$STATE/reboot-b"
	lab run a relevo drain b --end
	[ "$(place job)" = b ]
	lab run b relevo drain --upgrade b --yes
	[ -e "$STATE/reboot-b" ]
	[ "$(place job)" = a ]
	restart_nodes >"$BATS_TEST_TMPDIR/switch" 2>&1 3>&- &
	switch=$!
	until_true 90 done_with
}

# Begins an upgrade on a node, and kills it there once something is so.
kill_when() { # NODE CONDITION...
	local node=$1
	shift
	lab run "$node" relevo drain --upgrade --yes >"$BATS_TEST_TMPDIR/said" 2>&1 3>&- &
	until_true 60 "$@"
	lab run "$node" kill_and_wait -KILL -x relevo
	wait $! || true
}

is_drained() { # NODE
	lab run c cibadmin --query --scope constraints | grep -q "relevo-drain-home-.*node=\"$1\""
}

is_upgraded() { # NODE
	grep -qx "$1" "$STATE/upgraded"
}

is_restarted() { # NODE
	grep -qx "$1" "$STATE/restarted"
}

@test "SIGKILL while a host is emptied, gets its packages, or restarts: the same command goes on, from any host" {
	echo 3 >"$STATE/takes"
	kill_when c is_drained a
	kill_when c is_upgraded a
	run -0 lab run c relevo drain --upgrade --print
	[[ $output == *"# on a"*" upgrade"*"relevo drain a --end"*"relevo drain b --yes"* ]] || fail "$output"
	kill_when b is_restarted a
	run -0 lab run c relevo drain --upgrade --yes
	[[ $output == *"a: restarts, and gets its services back"*"All services are back on b."*"c restarts now"* ]] || fail "$output"
	until_true 60 done_with
	[ "$(list restarted)" = "a b c" ] || fail "$(list restarted)"
}

@test "packages that fail stop it: it says where, and --end brings all back" {
	touch "$STATE/fail"
	run -1 lab run c relevo drain --upgrade --yes
	[[ $output == *"a: its packages could not be upgraded"*"E: no space left"*"Stopped at a, whose services run elsewhere. Run the same command again to resume"* ]] ||
		fail "$output"
	[ "$(list upgraded)" = "a a" ] # once more after dpkg has ended what was interrupted
	[ "$(place address)" = b ]
	run -0 lab run b relevo drain --upgrade --end
	done_with
	rm "$STATE/fail"
	: >"$STATE/kernel"
	run -0 lab run c relevo drain --upgrade --yes --command='uname -n >>/run/lab/restarted'
	done_with
	[ "$(list restarted)" = "a b c" ] # by the command, as no host had to
}

@test "a failed live migration stops the upgrade before that host is upgraded" {
	local agent=/usr/lib/ocf/resource.d/pacemaker/Dummy
	lab run b sh -c "sed 's/^ *migrate_to).*/migrate_to) exit 1 ;; x)/' $agent >/run/Dummy
		chmod +x /run/Dummy; mount --bind /run/Dummy $agent"
	: >"$STATE/kernel"
	run lab run c relevo drain --upgrade --yes
	lab run b umount -l $agent
	[[ $status = 1 && $output == *"'job' could not be live-migrated"*"Stopped at b"* ]] || fail "$output"
	[ "$(list upgraded)" = a ]
	run lab run a relevo status
	[[ $output == *"rolling upgrade of b"*"relevo drain --upgrade --end"* ]] || fail "$output"
	lab run a crm_resource --cleanup --resource job
	run -0 lab run c relevo drain --upgrade --yes
	[ "$(list upgraded)" = "a b c" ]
	done_with
}

@test "a host that has its packages does not get them again when the upgrade is resumed" {
	local command='--command=[ $(uname -n) != a ] || attrd_updater --name mirror-r0-resync --update 55%; uname -n >>/run/lab/upgraded'
	: >"$STATE/kernel"
	lab run c relevo drain --upgrade --yes "$command" >"$BATS_TEST_TMPDIR/said" 2>&1 3>&- &
	until_true 60 grep -q "Waiting: DRBD resource 'r0'" "$BATS_TEST_TMPDIR/said"
	run -2 lab run b relevo drain a --end
	[[ $output == *"upgrade is running on c"* ]] || fail "$output"
	run -2 lab run b relevo drain --upgrade --end
	lab run c kill_and_wait -KILL -x relevo
	wait $! || true
	lab run a attrd_updater --name mirror-r0-resync --delete
	run -0 lab run b relevo drain --upgrade --yes "$command"
	[ "$(list upgraded)" = "a c b" ] || fail "$(list upgraded)"
	done_with
}

is_due() { # NODE: by what the upgrade would do there
	run -2 sh -c "'$LAB' --state '$STATE' run a relevo drain --upgrade </dev/null"
	[[ $output == *"$1: a restart is due"* && $output == *"cannot prompt"* ]] || fail "$output"
}

@test "a host restarts also for a kernel that is newer than its start, and for a service whose code is gone" {
	touch "$STATE"/log/{a,b,c}/new
	lab run b sh -c 'mount -t tmpfs none /boot && touch /boot/vmlinuz-9'
	is_due b
	lab run b sh -c 'mount -t tmpfs none /sys/module && mkdir /sys/module/drbd && echo 8.4.11 >/sys/module/drbd/version'
	: >"$STATE/kernel"
	run -1 lab run a relevo drain --upgrade b --yes
	[[ $output == *"b: it does not restart: kernel 9 needs a module of DRBD 8 first"*"Stopped at b"* ]] || fail "$output"
	[ "$(list restarted)" = "" ]
	run -0 lab run a relevo drain --upgrade --end
	done_with
	lab run b umount -l /sys/module /boot
	lab run c sh -c 'mount -t tmpfs none /usr/local && cp /usr/bin/sleep /usr/local/service &&
		setsid -f /usr/local/service 600 </dev/null >/dev/null 2>&1 && sleep 0.2 && rm /usr/local/service'
	is_due c
	lab run c sh -c 'kill_and_wait -TERM -x service; umount -l /usr/local'
	# Another one has apt's lists for a while.
	lab run b sh -c 'mount -t tmpfs none /var/lib/apt && mkdir /var/lib/apt/lists && exec python3 -c "
import fcntl, pathlib, time
with open(\"/var/lib/apt/lists/lock\", \"w\") as lock:
    fcntl.lockf(lock, fcntl.LOCK_EX)
    pathlib.Path(\"/run/lab/locked\").touch()
    time.sleep(4)
    pathlib.Path(\"/run/lab/locked\").unlink()"' 3>&- &
	until_true 10 [ -e "$STATE/locked" ]
	run -0 lab run a relevo drain --upgrade
	[ ! -e "$STATE/locked" ]
	wait $!
	lab run b umount -l /var/lib/apt
	[[ $output == *"a: no upgrades are available"*"b: no upgrades are available"*"c: no upgrades are available"* ]] || fail "$output"
}

@test "an upgrade is refused that the cluster could not bear, and changes nothing then" {
	run -2 lab run c relevo drain --upgrade --yes --end a b
	run -2 lab run c relevo drain a --print
	[[ $output == *"--print and --command are for --upgrade"* ]] || fail "$output"
	run -2 lab run c relevo drain --yes
	[[ $output == *"drain needs a host or site"* ]] || fail "$output"
	run -2 lab run c relevo drain --upgrade d --yes
	[[ $output == *"'d' is neither a host nor a site (there are a, b, c)"* ]] || fail "$output"
	run -2 sh -c "'$LAB' --state '$STATE' run c relevo drain --upgrade </dev/null"
	[[ $output == *"add --yes"* ]] || fail "$output"
	lab run a crm_attribute --name stonith-enabled --update false
	run -2 lab run c relevo drain --upgrade --yes
	lab run a crm_attribute --name stonith-enabled --update true
	[[ $output == *"fencing is off"* ]] || fail "$output"
	lab run c mount --bind /bin/false /usr/libexec/relevo/votes
	run -2 lab run c relevo drain --upgrade --yes
	lab run c umount -l /usr/libexec/relevo/votes
	[[ $output == *"cannot determine whether the others have quorum without node"* ]] || fail "$output"
	lab run b sh -c 'mkdir -p /run/relevo; exec 9>/run/relevo/plan-.upgrade; flock 9; sleep 4' &
	until_true 5 lab run b sh -c '! flock -n /run/relevo/plan-.upgrade true'
	run -2 lab run c relevo drain --upgrade --yes
	[[ $output == *"another rolling upgrade is running on b"* ]] || fail "$output"
	wait $!
	[ "$(list upgraded)$(list restarted)" = "" ]
	done_with
}

@test "a mirror that is late is named, and the next host is not emptied before it is good" {
	local resync='[ $(uname -n) != a ] || attrd_updater --name mirror-r0-resync --update 55%'
	: >"$STATE/kernel"
	lab run c relevo drain --upgrade --yes --limit=10s --command="$resync; uname -n >>/run/lab/upgraded" \
		>"$BATS_TEST_TMPDIR/said" 2>&1 3>&- &
	until_true 10 grep -q "Delayed after 1. s: DRBD resource 'r0' is not up to date: 'a' synchronises it (55%)" "$BATS_TEST_TMPDIR/said" ||
		fail "$(cat "$BATS_TEST_TMPDIR/said")"
	[ "$(list upgraded) $(place address) $(place job)" = "a b b" ]
	lab run a attrd_updater --name mirror-r0-resync --delete
	wait $! || fail "$(cat "$BATS_TEST_TMPDIR/said")"
	[ "$(list upgraded)" = "a b c" ]
	done_with
}

# Two versions of a package, whose name is too long for a line of dnf's; the second one is in a repository.
PACKAGE=a-package-whose-name-takes-more-than-half-of-the-eighty-columns-of-a-line
make_rpms() {
	for version in 1 2; do
		cat >"$STATE/spec" <<-END
			Name: $PACKAGE
			Version: $version
			Release: 1
			Summary: Says its version
			License: GPL-2.0-or-later
			BuildArch: noarch
			%description
			%install
			mkdir %{buildroot}/etc
			echo $version | tee %{buildroot}/etc/version >%{buildroot}/etc/settings
			%files
			/etc/version
			%config(noreplace) /etc/settings
		END
		lab run a rpmbuild --quiet -bb --define "_topdir /run/rpm" --define "_rpmdir /run/lab/rpm$version" /run/lab/spec
	done
	lab run a createrepo_c --quiet /run/lab/rpm2
}

# The node has the first version, and no other program for packages than this one.
make_rpm_host() { # NODE dnf|zypper FOLDER OF ITS REPOSITORIES
	lab run "$1" sh -ec "for name in apt-get dnf zypper; do
			[ \$name = $2 ] || mount --bind /dev/null \"\$(command -v \$name)\"; done
		mkdir -p /etc/rpm /etc/dnf/vars $3
		echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
		echo 1 >/etc/dnf/vars/releasever
		printf '%s\n' '[lab]' name=lab baseurl=file:///run/lab/rpm2 gpgcheck=0 skip_if_unavailable=0 >$3/lab.repo
		rpm --force-debian --install /run/lab/rpm1/noarch/*.rpm
		echo mine >/etc/settings"
}

@test "the real dnf and zypper count, fetch and upgrade; a repository that fails is not taken for an old one" {
	touch "$STATE/log/a/new"
	make_rpms
	make_rpm_host b dnf /etc/yum.repos.d
	make_rpm_host c zypper /etc/zypp/repos.d
	mv "$STATE/rpm2" "$STATE/away"
	for node in b c; do
		run -2 lab run a relevo drain --upgrade $node --yes
		[[ $output == *"cannot query '$node'"* ]] || fail "$output"
	done
	mv "$STATE/away" "$STATE/rpm2"
	run -0 lab run a relevo drain --upgrade --yes
	[[ $output == *"b: 1 package"*"c: 1 package"*"All hosts are done."* ]] || fail "$output"
	for node in b c; do
		[ "$(lab run $node cat /etc/version /etc/settings | xargs)" = "2 mine" ]
	done
	run -0 lab run a relevo drain --upgrade --yes
	[[ $output == *"b: no upgrades are available"*"c: no upgrades are available"* ]] || fail "$output"
	for node in b c; do
		lab run $node sh -c 'umount -l /usr/bin/apt-get'
	done
	done_with
}

has_votes() { # NODE COUNT
	lab run "$1" corosync-quorumtool -s | grep -q "^Total votes: *$2\$"
}

@test "the host of qnetd is upgraded first, and no other before it votes again" {
	start_vote
	echo client >"$STATE/kernel"
	for node in a b c; do
		lab run $node sh -c 'mkdir -p /run/corosync-qdevice
			sed -i "/provider:/a device {\n model: net\n votes: 1\n net {\n host: client\n algorithm: ffsplit\n tls: off\n }\n }" /etc/corosync/corosync.conf'
	done
	lab run a corosync-cfgtool -R
	for node in a b c; do until_true 10 lab run $node corosync-qdevice; done
	until_true 30 has_votes a 4
	# Each node has its own vote: a still counts 4, and knows that b does not.
	lab run b corosync-qdevice-tool -H
	until_true 30 has_votes b 3
	for node in a b; do
		run -1 lab run $node relevo status
		[[ $output == *"b: has no vote from the quorum device"* ]] || fail "$output"
	done
	run -1 lab run a relevo doctor
	[[ $output == *"error (quorum-vote): 'b' has no vote"* && $output != *"'a' has no vote"* ]] || fail "$output"
	run -2 lab run a relevo drain a --yes
	[[ $output == *"without node 'a' the others have no quorum: 'b' has no vote from the quorum device"* ]] || fail "$output"
	until_true 10 lab run b corosync-qdevice
	until_true 30 has_votes b 4
	# For a cluster of another name qnetd has one more.
	lab run a sed -i 's/cluster_name: /&not-/' /etc/corosync/corosync.conf
	run -0 lab run a relevo drain --upgrade --print
	[[ $output == *"client, which provides the quorum vote, is not upgraded: the cluster '"*"' has its vote from there, too"* ]] || fail "$output"
	[[ $output != *"# on client"* ]] || fail "$output"
	lab run a sed -i 's/cluster_name: not-/cluster_name: /' /etc/corosync/corosync.conf
	run -0 lab run a relevo drain --upgrade --yes
	[[ $output == *"client, which provides the quorum vote: 2 packages"*"b: 2 packages"*"All hosts are done."* ]] ||
		fail "$output"
	[ "$(list restarted)" = client ]
	[ "$(list upgraded)" = "client b c a" ]
	# Debian's package stops the daemon at an upgrade.
	lab run a relevo drain --upgrade c --yes --command='corosync-qdevice-tool -H; while pidof corosync-qdevice; do sleep 0.1; done'
	has_votes c 4
	# A call was cut off after it had written the file.
	lab run a sed -i '/device {/,+8d' /etc/corosync/corosync.conf
	run -0 lab run a relevo leave client --yes
	[[ $output == *"client leaves the cluster permanently. a, b and c remain."* ]] || fail "$output"
	until_true 30 has_votes a 3
}

# What a host knows of another one.
remembers() { # NODE OF
	lab run "$1" sh -c "cibadmin --query --scope configuration; crm_mon -1; cat /etc/corosync/corosync.conf
		corosync-quorumtool -l; crm_node --list" | grep -E "['\" /]$2['\" /]|name: $2\$"
}

is_off() { # NODE: for certain, by what a knows
	lab run a crm_mon -1 --output-as=xml | grep -q "<node name=\"$1\".* online=\"false\".* unclean=\"false\""
}

leave() { # WORDS
	lab run a relevo leave "$@"
}

# As on a busy host, crm_node disconnects before the controller gets a CPU: they share one, and it has priority.
leave_before_controller() { # WORDS
	lab run a sh -ec 'cpu=$(taskset -cp $$ | grep -o "[0-9]*$")
		taskset -cp $cpu $(pidof pacemaker-controld) >/dev/null
		mkdir /run/hasty
		printf "#!/bin/sh\nexec taskset -c $cpu chrt --fifo 1 /usr/sbin/crm_node \"\$@\"\n" >/run/hasty/crm_node
		chmod 755 /run/hasty/crm_node
		PATH=/run/hasty:$PATH exec relevo leave "$@"' sh "$@"
}

refuses() { # WORDS, WORDS OF THE CALL
	run -2 leave "${@:2}"
	[[ $output == *"$1"* ]] || fail "$output"
}

@test "a host leaves for good, also after SIGKILL, and the others remember nothing of it" {
	refuses "this is 'a'" a --yes
	refuses "no node 'd' (there are a, b, c)" d --yes
	lab run a sed -i 's/name: b$/#&/; s/nodeid: 2$/nodeid: 22/' /etc/corosync/corosync.conf
	refuses "'/etc/corosync/corosync.conf' does not name its nodes (give each" b --yes
	lab run a sed -i 's/#name: b$/name: b/; s/nodeid: 22$/nodeid: 2/' /etc/corosync/corosync.conf
	refuses "'job' runs on 'b' (relevo drain b)" b --yes
	lab run a crm configure location only-b job -inf: a
	refuses "'job' could run nowhere without 'b'" b --yes
	lab run a crm configure delete only-b
	lab run a crm configure primitive fence-b stonith:fence_lab params pcmk_host_list=b socket=/run/lab/power.sock
	lab run a crm configure location fence-b-elsewhere fence-b -inf: b
	run -0 lab run a relevo drain b --yes
	touch "$STATE/hold-stop"
	leave b --yes >"$BATS_TEST_TMPDIR/said" 2>&1 3>&- &
	until_true 60 ended b
	lab run a kill_and_wait -KILL -x relevo
	rm "$STATE/hold-stop"
	wait $! || true
	# As if it had been cut off later: the ring's new file is there, and nobody has read it.
	lab run a sed -i '/node {/{N;N;N;N;/name: b\n/d}' /etc/corosync/corosync.conf
	run -1 lab run a grep "name: b" /etc/corosync/corosync.conf
	run -0 leave b --yes
	[[ $output == *"b leaves the cluster permanently. a and c remain."*"b has left"* ]] || fail "$output"
	for node in a c; do
		run remembers $node b
		[ "$status" = 1 ] || fail "$node: $output"
		run -0 lab run $node corosync-quorumtool -s
		[[ $output == *"Expected votes:   2"*"2Node Quorate"* ]] || fail "$output"
	done
	[ "$(place address) $(place job)" = "a a" ]
	run lab run a relevo doctor
	[[ $output == *"Errors: 0,"* && $output != *"fence-race"* ]] || fail "$output"
	lab kill c
	until_true 30 is_off c
	lab run a sed -i '/provider:/a device {\n model: net\n net {\n host: client\n algorithm: ffsplit\n }\n }' /etc/corosync/corosync.conf
	refuses "it can gain quorum and fence a (wipe or unplug its disks, then --is-wiped)" c --yes
	run -0 leave_before_controller c --yes --is-wiped
	[[ $output == *"a continues alone"*"It is off"* && $output != *"may list"* ]] || fail "$output"
	run remembers a c
	[ "$status" = 1 ] || fail "$output"
	run -0 lab run a corosync-quorumtool -s
	[[ $output == *"Expected votes:   1"*"Quorate:"*"Yes"* || $output == *"Quorate:"*"Yes"* ]] || fail "$output"
	lab wait-idle
	[ "$(lab run a crm_resource --quiet --locate --resource address)" = a ]
}
