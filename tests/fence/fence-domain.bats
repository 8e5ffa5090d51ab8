#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# fence-domain: fence_domain with guests of a real qemu on one libvirtd and on two.
load ../support/node.bash
load ../support/guests.bash

FENCE=/usr/sbin/fence_domain
LOGGED=/var/log/messages
HERE=qemu:///system
PORT=16591
THERE=qemu+tcp://127.0.0.1:$PORT/system
# Nobody listens there.
NOWHERE=qemu+tcp://127.0.0.1:16592/system

setup_file() {
	skip_bios
	start_libvirtd
	start_host there $PORT
}

teardown_file() {
	end_host there
	kill_and_wait -KILL -x libvirtd || true
}

setup() {
	unset PCMK_service
	rm -rf /run/relevo
}

teardown() {
	local uri name
	kill_and_wait -CONT -x 'libvirtd|qemu-system-x86' || true
	nft delete table ip hosts 2>/dev/null || true
	umount -l /usr/libexec/relevo/virt 2>/dev/null || true
	pidof libvirtd >/dev/null || start_libvirtd
	[ -s "$BATS_FILE_TMPDIR/host-there" ] || start_host there $PORT
	for uri in $HERE $THERE; do
		for name in $(virsh -c $uri list --all --name); do
			virsh -c $uri destroy "$name" >/dev/null 2>&1 || true
			virsh -c $uri undefine "$name" >/dev/null 2>&1 || true
		done
	done
}

define() { # URI NAME [UUID]
	bare_guest "$2" "${3-$UUID}" >"$BATS_TEST_TMPDIR/$2.xml"
	virsh -c "$1" define "$BATS_TEST_TMPDIR/$2.xml" >/dev/null
}

start() { # URI NAME
	virsh -c "$1" start "$2" >/dev/null
}

state() { # URI NAME
	virsh -c "$1" domstate "$2" 2>/dev/null | head -n 1
}

fence() { # [CODE] NAME=VALUE...: the options on standard input
	local code=-0
	[[ $1 != -* ]] || { code=$1 && shift; }
	run --separate-stderr "$code" "$FENCE" < <(printf '%s\n' plug=guest "$@")
}

receipt_has() { # WORDS
	grep -a 'fence_domain\[' "$LOGGED" | grep -ao '{"fencing".*' | tail -n 1 | grep -qF "$1"
}

@test "off, on, reboot and status of a guest, by name and by UUID" {
	define $HERE guest
	for plug in guest $UUID; do
		start $HERE guest
		fence -0 action=status plug=$plug
		[ "$output" = "Status: ON" ]
		fence -0 action=off plug=$plug
		[ "$output" = "Success: Powered OFF" ]
		[ "$(state $HERE guest)" = "shut off" ]
		until_true 10 receipt_has "$HERE: shutoff"
		fence -2 action=status plug=$plug
		fence -0 action=off plug=$plug
		[ "$output" = "Success: Already OFF" ]
		fence -0 action=on plug=$plug
		[ "$output" = "Success: Powered ON" ]
		[ "$(state $HERE guest)" = running ]
		before=$(guest_pid)
		fence -0 action=reboot plug=$plug
		[ "$(state $HERE guest)" = running ]
		[ "$(guest_pid)" != "$before" ]
		virsh -c $HERE destroy guest
	done
}

# bats test_tags=night
@test "several plugs: off when all are, on when one is" {
	define $HERE guest
	define $HERE second 5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b02
	start $HERE guest
	start $HERE second
	fence -0 action=off plug=guest
	fence -0 action=status plug=guest,second
	fence -0 action=off plug=guest:second plug_separator=:
	[ "$(state $HERE second)" = "shut off" ]
	fence -2 action=status plug=guest,second
	fence -0 action=reboot plug=guest,second
	[ "$(state $HERE guest) $(state $HERE second)" = "running running" ]
}

@test "a paused guest, and one that is told to shut down and does not hear it, are on" {
	define $HERE guest
	start $HERE guest
	virsh -c $HERE shutdown guest
	fence -0 action=status
	virsh -c $HERE suspend guest
	fence -0 action=status
	fence -0 action=off
	[ "$(state $HERE guest)" = "shut off" ]
}

@test "a transient guest is off once it was seen running and ended; one that was not is unknown" {
	bare_guest guest $UUID >"$BATS_TEST_TMPDIR/x"
	for plug in guest $UUID; do
		virsh -c $HERE create "$BATS_TEST_TMPDIR/x"
		fence -0 action=off plug=$plug
		[ "$output" = "Success: Powered OFF" ]
		no_guest
		fence -1 action=off plug=$plug
		fence -1 action=status plug=$plug
		fence -0 action=off plug=$plug missing_as_off=true
		[ "$output" = "Success: Already OFF" ]
	done
	virsh -c $HERE create "$BATS_TEST_TMPDIR/x"
	fence -0 action=reboot
	[[ $stderr == *"cannot switch it on again"*"it is defined on no host"* ]]
	no_guest
}

@test "a guest that no host knows may run under another name: it is off only if missing_as_off says so" {
	define $HERE guest
	start $HERE guest
	for action in off reboot on status; do
		fence -1 action=$action plug=gest
		[ -z "$output" ]
		[[ $stderr == "fence_domain: cannot "*": no host knows 'gest', so it may run under another name ($HERE: absent)" ]]
	done
	fence -1 action=off plug=guest,gest power_timeout=1
	fence -0 action=off plug=gest missing_as_off=Yes
	[ "$output" = "Success: Already OFF" ]
	fence -2 action=status plug=gest missing_as_off=1
	fence -1 action=off plug=gest missing_as_off=1 uri="$HERE $NOWHERE"
	fence -1 action=status plug=gest missing_as_off=1 uri="$NOWHERE $HERE"
}

@test "a guest of this node that libvirt has forgotten, and whose process runs, is on, and is ended" {
	define $HERE guest
	leave_process $UUID
	for plug in guest $UUID; do
		fence -0 action=status plug=$plug
		[ "$output" = "Status: ON" ]
	done
	fence -0 action=off
	! kill -0 $left || fail "process $left runs"
	rm $FILES/guest.pid
}

# bats test_tags=night
@test "two hosts: it is found where it runs, and that host is named" {
	define $HERE guest
	define $THERE guest
	start $THERE guest
	for uris in "$HERE $THERE" "$THERE,$HERE"; do
		fence -0 action=status uri="$uris" verbose=1
		[[ $stderr == *"is on: $THERE: running; $HERE: shutoff"* ]]
	done
	fence -0 action=reboot uri="$HERE $THERE"
	[ "$(state $THERE guest)" = running ]
	[ "$(state $HERE guest)" = "shut off" ]
	fence -0 action=off uri="$HERE $THERE"
	[ "$(state $THERE guest)" = "shut off" ]
	fence -0 action=on uri="$HERE $THERE"
	[ "$(state $HERE guest)" = running ]
	[ "$(state $THERE guest)" = "shut off" ]
}

@test "a guest that runs on both hosts is ended on both" {
	define $HERE guest
	define $THERE guest
	start $HERE guest
	start $THERE guest
	fence -0 action=off uri="$HERE $THERE"
	[ "$(state $HERE guest) $(state $THERE guest)" = "shut off shut off" ]
}

@test "one host that does not answer: a guest that is off on the other is unknown, and not started" {
	define $HERE guest
	for action in status off reboot on; do
		fence -1 action=$action uri="$HERE $NOWHERE" power_timeout=1
		[[ $stderr == *"$NOWHERE"* ]]
		[ "$(state $HERE guest)" = "shut off" ]
	done
	start $HERE guest
	fence -0 action=status uri="$HERE $NOWHERE"
	fence -1 action=off uri="$HERE $NOWHERE" power_timeout=1
	[ "$(state $HERE guest)" = "shut off" ]
	until_true 10 receipt_has '"result":"failed","state":"unknown"'
	fence -1 action=monitor uri="$HERE $NOWHERE"
	[[ $stderr == *"$NOWHERE"* ]]
}

# In the place of the helper: what it says of a guest that moves from a slow host to a quick one, which
# had answered before.
fake_move() {
	local fake=$BATS_TEST_TMPDIR/helper
	cat >"$fake" <<-'END'
		#!/bin/sh
		read -r verb
		read -r uri
		[ "$uri" != quick:1 ] || [ ! -e /run/asked ] || { echo "ok running"; exit; }
		[ "$uri" != quick:1 ] || : >/run/asked
		echo "ok ${word:-shutoff}"
	END
	chmod 755 "$fake"
	rm -f /run/asked
	mount --bind "$fake" /usr/libexec/relevo/virt
}

# bats test_tags=night
@test "a guest that moves while the hosts are asked is on" {
	fake_move
	for word in shutoff absent; do
		export word
		for uri in "slow:1 quick:1" "quick:1 slow:1"; do
			rm -f /run/asked
			fence -0 action=status uri="$uri"
			[ "$output" = "Status: ON" ]
			rm -f /run/asked
			fence -1 action=off uri="$uri" power_timeout=1
		done
	done
}

# bats test_tags=night
@test "a libvirtd that hangs, and one behind a firewall: unknown, in bounded time" {
	define $HERE guest
	define $THERE guest
	nft -f - <<-END
		table ip hosts {
			chain input {
				type filter hook input priority 0
				tcp dport $PORT drop
			}
		}
	END
	SECONDS=0
	fence -1 action=off uri="$HERE $THERE" login_timeout=1 shell_timeout=2 power_timeout=1
	((SECONDS < 30))
	nft delete table ip hosts
	kill_and_wait -STOP -x libvirtd
	SECONDS=0
	for action in off reboot status monitor; do
		fence -1 action=$action uri="$HERE" login_timeout=1 shell_timeout=1 power_timeout=1
		[[ $stderr == *"in time"* ]]
	done
	((SECONDS < 60))
	run ! pgrep -f libexec/relevo/vir[t]
}

# bats test_tags=night
@test "a guest that does not end in time is not off, and is once it has ended" {
	define $HERE guest
	start $HERE guest
	pid=$(guest_pid)
	# It takes no SIGTERM: libvirt waits for ten seconds, then ends it for good.
	kill_and_wait -STOP --pid "$pid"
	fence -0 action=status
	fence -1 action=off login_timeout=1 shell_timeout=1 power_timeout=1
	kill -0 "$pid"
	fence -0 action=off power_timeout=60 login_timeout=30
	run ! kill -0 "$pid"
}

@test "list and list-status: each guest once, with its UUID, whichever host has it" {
	define $HERE guest
	define $THERE guest
	define $THERE other 5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b03
	start $THERE guest
	fence -0 action=list uri="$HERE $THERE"
	[ "$(sort <<<"$output")" = "guest,$UUID"$'\n'"other,5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b03" ]
	fence -0 action=list-status uri="$HERE $THERE" separator='" "'
	[ "$(grep guest <<<"$output")" = "guest $UUID on" ]
	[ "$(grep other <<<"$output")" = "other 5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b03 off" ]
	fence -0 action=list uri="$HERE"
	[ "$output" = "guest,$UUID" ]
	fence -1 action=list uri="$HERE $NOWHERE"
	[ -z "$output" ]
}

# bats test_tags=night
@test "a list of many guests, in more than one page" {
	{
		for i in {1000..1399}; do
			bare_guest "guest-with-a-rather-long-name-$i" \
				"5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a$i" >"/run/many-$i.xml"
			echo "define /run/many-$i.xml"
		done
	} | virsh -c $HERE >/dev/null
	fence -0 action=list
	[ "$(wc -l <<<"$output")" = 400 ]
	diff <(cut -d, -f1 <<<"$output") <(virsh -c $HERE list --all --name | grep . | sort)
	for i in {1000..1399}; do echo "undefine guest-with-a-rather-long-name-$i"; done |
		virsh -c $HERE >/dev/null
}

@test "names that are no names: quoted, with spaces, of a shell's meaning" {
	for plug in 'guest; virsh destroy guest' '$(reboot)' '../guest' '-' 'a b'; do
		fence -1 action=status plug="$plug"
		fence -2 action=status plug="$plug" missing_as_off=1
	done
}

@test "uri: nonsense, too many, and fence_virsh's way to say it" {
	for uri in qemu '/system' ' , ' "$(printf 'qemu:///%s ' {1..33})"; do
		fence -1 action=status uri="$uri"
		[[ $stderr == *"'uri'"* ]]
	done
	fence -1 action=status uri=nosuch:///system
	fence -0 action=off ip=192.0.2.5 login=root identity_file=/root/key explain=1
	[[ $output == *"qemu+ssh://root@192.0.2.5/system?no_tty=1&keyfile=/root/key"* ]]
	fence -0 action=off ip=fd00::5 ipport=2222 explain=1
	[[ $output == *"qemu+ssh://[fd00::5]:2222/system?no_tty=1:"* ||
		$output == *"qemu+ssh://[fd00::5]:2222/system?no_tty=1"$'\n'* ]]
	fence -1 action=off ipport=2222
	[[ $stderr == *"'ipport' is the port of 'ip', which is missing"* ]]
	fence -1 action=status ip='a/b'
	fence -1 action=status ip=192.0.2.5 uri=$HERE
	[[ $stderr == *"'ip'"* ]]
}

# In the place of ssh: it cannot log in, and says why as OpenSSH does.
# libvirt has sent its first words by the time that a real one says no.
ssh_that_says() { # WORDS
	printf '#!/bin/sh\nhead -c 4 >/dev/null\necho "%s" >&2\nexit 255\n' "$1" >/run/ssh
	chmod 755 /run/ssh
}

@test "a host that ssh does not log in to: why, and the command that helps" {
	local there=qemu+ssh://root@192.0.2.5:2222/system?no_tty=1\&command=/run/ssh action
	for action in status monitor list off; do
		ssh_that_says "Host key verification failed."
		fence -1 action=$action uri="$there"
		[[ $stderr == *"this node does not know its ssh key: 'ssh ssh://root@192.0.2.5:2222 true' as root shows and adds it" ]]
		ssh_that_says "root@192.0.2.5: Permission denied (publickey,password)."
		fence -1 action=$action uri="$HERE $there"
		[[ $stderr == *"ssh needs a key there, not a password: 'ssh ssh://root@192.0.2.5:2222 true' as root"* ]]
	done
	ssh_that_says "@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@"
	fence -1 action=status uri="$there"
	[[ $stderr == *"its ssh key has changed"* ]]
	ssh_that_says "Connection closed"
	fence -1 action=status uri="$there"
	[[ $stderr != *"as root"* ]]
}

@test "fence_virsh's password is taken, has no effect, and is not shown" {
	define $HERE guest
	run -0 --separate-stderr "$FENCE" -n guest -o off -p s3cret -x
	[ "$stderr" = "fence_domain: without effect here: password" ]
	for name in passwd password; do
		fence -0 action=off $name=s3cret passwd_script=/no/such use_sudo=1
		[ "$stderr" = "fence_domain: without effect here: password, password_script, use_sudo" ]
		fence -2 action=status $name=s3cret
		[ -z "$stderr" ]
	done
	run -1 grep -aq s3cret "$LOGGED"
}

@test "what the fencer ends leaves no process behind" {
	kill_and_wait -STOP -x libvirtd
	"$FENCE" -n guest -o off --uri="$HERE $THERE" --disable-timeout=true 3>&- &
	local pid=$!
	until_true 20 pgrep -f libexec/relevo/vir[t]
	kill -TERM $pid
	wait $pid || [ $? = 143 ]
	until_true 10 sh -c '! pgrep -f libexec/relevo/vir[t]'
}
