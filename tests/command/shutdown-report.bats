#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# shutdown-report: what relevo shutdown warns of, and what relevo status says from then until the cluster runs again.
# Pacemaker's tools work on a file, and systemctl only records its call. The suite operations has a real cluster.
# shellcheck disable=SC2034 # write_cib reads HISTORY
load ../support/replicas.bash

teardown() {
	while mountpoint -q /usr/libexec/relevo/votes; do umount -l /usr/libexec/relevo/votes; done
	rm -f /run/relevo/shutdown /etc/corosync/corosync.conf
}

# Writes the CIB. These are Corosync's members.
start_cluster() { # ID:VOTES:NAME...
	write_cib
	stand_in votes "cat >/dev/null; echo 'ok $# 2 $*'"
	mount --bind bin/votes /usr/libexec/relevo/votes
	stand_in systemctl "echo \"\$(uname -n) \$*\" >>$WORK/calls"
	stand_in pgrep 'exit 1'
	rm bin/drbdsetup
	stand_in drbdsetup :
}

stop_pacemaker() {
	rm bin/cibadmin
	hash -r
}

warned_of() { # PATTERN...: one for each warning
	local patterns=("$@") warnings i
	mapfile -t warnings < <(grep '^Warning' <<<"$output")
	[ ${#warnings[@]} = $# ] || fail "$output" || return
	for i in "${!warnings[@]}"; do
		[[ ${warnings[i]} =~ ${patterns[i]} ]] || fail "$output" || return
	done
}

@test "a healthy cluster shuts down without a warning" {
	add_drbd r0 Connected
	start_cluster 1:1:a 2:1:b
	run -0 relevo shutdown --yes
	warned_of
	output_has 'Everything starts again'
}

@test "a replica that is not in sync is named before the prompt, and does not stop a UPS" {
	for resource in r0 r1 r2; do add_drbd $resource Connected; done
	degrade b r1 sync-target
	degrade a r1 sync-source:b
	ATTRIBUTES['a']+="<nvpair id='only' name='mirror-r1-only-copy' value='yes'/>"
	degrade a r2 'bad-disk out-of-date'
	start_cluster 1:1:a 2:1:b
	run -2 relevo shutdown </dev/null
	warned_of 'r1 on b' "r1's only UpToDate replica is on 'a'" 'r2 on a'
	[[ $output != *'Everything starts again'* && ! -e calls ]]
	run -0 relevo shutdown --print
	warned_of r1 r1 r2
	run -0 relevo shutdown --yes
	warned_of r1 r1 r2
	[ "$(grep -c poweroff calls)" = 2 ]
}

@test "a replica that the handler's constraint bars is a problem before any monitor says so" {
	add_drbd r0 Connected
	add_drbd r0-2 Connected
	# shellcheck disable=SC2034 # write_cib reads it
	CONSTRAINTS="<rsc_location id='drbd-fence-by-handler-r0-2-r0-2-clone' rsc='r0-2-clone'><rule id='f' role='Promoted'
		score='-INFINITY'><expression id='f.e' attribute='#uname' operation='ne' value='a'/></rule></rsc_location>"
	start_cluster 1:1:a 2:1:b
	run -0 relevo shutdown --print
	warned_of 'r0-2 on b'
}

@test "a missing host is named, also if Pacemaker does not answer" {
	add_drbd r0 Connected
	HISTORY['b']='' HISTORY['c']=''
	start_cluster 1:1:a 3:1:c
	switch_off b
	run -0 relevo shutdown --yes
	warned_of 'r0 .*only on a' ' b is not a member'
	stop_pacemaker
	mkdir -p /etc/corosync
	printf 'nodelist {\n%b}\n' "$(printf 'node {\\nname: %s\\nnodeid: %s\\nring0_addr: 192.0.2.%s\\n}\\n' a 1 1 b 2 2 c 3 3)" \
		>/etc/corosync/corosync.conf
	run -0 relevo shutdown --yes
	warned_of 'not checked' ' b is not a member'
}

@test "after an interruption, status names the commands that finish and cancel the shutdown" {
	local pid
	HISTORY['a']='' HISTORY['b']=''
	start_cluster 1:1:a 2:1:b
	stand_in systemctl "[ \"\$1\" != stop ] || { touch $WORK/stopping; exec sleep 60; }"
	relevo shutdown --yes --reboot=b >/dev/null 2>&1 3>&- &
	pid=$!
	until_true 10 test -e stopping
	kill $pid
	wait $pid || [ $? = 1 ]
	run -1 relevo status
	output_has 'relevo shutdown --reboot=b finishes' 'relevo shutdown --cancel'
	mv bin/cibadmin .
	run -2 relevo status
	output_has 'relevo shutdown --reboot=b finishes' 'relevo shutdown --cancel'
	[[ $output != *'run it on a node'* ]]
	mv cibadmin bin
	relevo shutdown --cancel --yes
	run relevo status
	[[ $output != *shutdown* ]] || fail "$output"
	stop_pacemaker
	run -2 relevo status
	output_has 'run it on a node'
}

@test "Pacemaker's unit forgets an interrupted shutdown when it starts" {
	HISTORY['a']=''
	start_cluster 1:1:a
	relevo shutdown --yes
	sed -n 's/^ExecStartPre=-//p' "$TESTS/../lib/systemd/relevo.conf" | sh -e
	stop_pacemaker
	run -2 relevo status
	output_has 'run it on a node'
}

@test "during the start delay, status says that the cluster starts by itself, and when" {
	local pid
	stop_pacemaker
	stand_in systemctl :
	echo "SBD_DELAY_START=$(($(cut -d. -f1 /proc/uptime) + 100))" >>/etc/default/sbd
	setsid /usr/libexec/relevo/watchdog-host await-uptime >/dev/null 2>&1 3>&- &
	pid=$!
	until_true 10 pgrep -P $pid -x sleep
	run -2 relevo status
	kill -- -$pid
	wait $pid || true
	[[ $output =~ 'by itself in '(100|[89][0-9])' s' ]] || fail "$output"
	run -2 relevo status
	output_has 'run it on a node'
	stand_in systemctl 'echo "112 pacemaker.service start waiting"'
	run -2 relevo status
	output_has 'systemctl list-jobs'
}

@test "a cold start with a replica that is out of date offers no way to start it" {
	for vm in web db; do
		add_drbd "r-$vm" Connected
		add_vm $vm "r-$vm"
	done
	HISTORY['b']=''
	degrade a r-web bad-disk
	degrade a r-db 'bad-disk out-of-date'
	write_cib
	switch_off b
	run -1 relevo status
	grep '^! web: .*may be newer' <<<"$output"
	grep '^! db: .*waits for b.*out of date' <<<"$output"
	output_has 'recover --without=b'
	run -0 relevo recover --without=b --print
	output_has 'relevo_replicas_accept web' 'fail-count-web#start' 'db: stays stopped'
	run -1 grep -E 'accept db|--cleanup|fail-count-.*db' <<<"$output"
	record_handler_calls
	rm bin/drbdadm
	# shellcheck disable=SC2016 # for the stand-in's shell
	stand_in drbdadm 'case $1 in dstate) echo UpToDate/DUnknown ;; esac'
	run -1 relevo recover --without=b --yes
	grep fail-count-web cleanups
	set_meta web target-role Stopped
	run -1 relevo status --json
	[[ $output != *recover* ]] || fail "$output"
	run -1 relevo status
	[[ $output != *recover* ]] || fail "$output"
	run -2 relevo recover --without=b --yes
}

@test "recover --without includes a VM whose start is pending here, but none that runs or starts elsewhere" {
	for vm in 0 1 2; do add_drbd r$vm Connected; done
	add_starting_vm vm0 r0 a
	add_vm vm1 r1 a
	add_starting_vm vm2 r2 c
	HISTORY['b']=''
	degrade a r0 bad-disk
	write_cib
	switch_off b
	run -0 relevo recover --without=b --print
	output_has 'relevo_replicas_accept vm0'
	[[ $output != *'accept vm'[12]* ]] || fail "$output"
}

# bats test_tags=night
@test "recover --without needs no record: status shows what is left after a kill, and the same command does it" {
	local kills=0
	for vm in web db; do
		add_drbd "r-$vm" Connected
		add_vm $vm "r-$vm"
		degrade a "r-$vm" bad-disk
	done
	HISTORY['b']=''
	write_cib
	switch_off b
	sed -i "s/expected='down'/expected='member'/" cib.xml
	# Kills relevo before each change that no call has reached yet.
	stand_in change "cd $WORK; if mkdir \"seen \$*\" 2>/dev/null; then kill -KILL \$(cat pid); exit 1; fi; echo \"\$*\" >>changes"
	stand_in stonith_admin "[ \"\$1\" = --confirm ] && change \"\$@\" &&
		sed -i \"s/join='down' expected='member'/join='down' expected='down'/\" $WORK/cib.xml"
	stand_in attrd_updater 'case $* in *fail-count-*) change "$@" ;; *) exit 78 ;; esac'
	stand_in corosync-quorumtool 'echo "Quorate: Yes"'
	record_handler_calls
	rm bin/drbdadm
	# shellcheck disable=SC2016 # for the stand-in's shell
	stand_in drbdadm 'case $1 in dstate) echo UpToDate/DUnknown ;; esac'
	while run sh -c 'echo $$ >pid; exec relevo recover --without=b --yes' && [ "$status" = 137 ]; do
		kills=$((kills + 1))
		run -1 relevo status
		output_has 'recover --without=b'
	done
	[ "$status $kills" = '0 3' ] || fail "$status $kills: $output"
	[ "$(grep -c -e --confirm changes)" = 1 ]
	grep fail-count-web changes
	grep fail-count-db changes
}

@test "no host, which may switch off the UPS, powers off while a member without ssh still runs Pacemaker" {
	HISTORY['a']='' HISTORY['b']='' HISTORY['c']=''
	start_cluster 1:1:a 2:1:b 3:1:c
	sed -i '2i case " $* " in *" -- c "*) exit 255 ;; esac' bin/ssh
	stand_in corosync-cpgtool "[ -e $WORK/asked ] && echo 'c has stopped' >>$WORK/calls || printf 'crmd\\\\x00\\n'; touch $WORK/asked"
	run -1 relevo shutdown --yes
	[ "$(tail -n 3 calls | xargs)" = 'c has stopped b --no-block poweroff a --no-block poweroff' ] || fail "$(<calls)"
}

@test "with the manual's lines for NUT, the primary outlasts the shutdown of the secondaries" {
	local commands within
	mapfile -t commands < <(sed -n 's|/usr/sbin/||; s|/sbin/poweroff|echo off|; s/^SHUTDOWNCMD ".*systemd-run .* -c .\(.*\)."$/\1/p' "$TESTS/../docs/maintenance.md")
	[ ${#commands[@]} = 2 ]
	# shellcheck disable=SC2016 # for the stand-in's shell
	stand_in sleep 'echo "$1"'
	run --separate-stderr -0 sh -c "${commands[0]}"
	# shellcheck disable=SC2154 # bats' run sets it
	[[ $stderr == *'Corosync does not answer'* && ${lines[1]} == off ]] || fail "$stderr $output"
	[[ ${commands[1]} =~ --within=([0-9]+)m ]]
	within=$((BASH_REMATCH[1] * 60))
	((lines[0] > within))
	HISTORY['a']='' HISTORY['b']=''
	start_cluster 1:1:a 2:1:b
	stand_in ssh 'exit 255' # the link fails during the shutdown
	stand_in sleep "echo \"\$1\" >>$WORK/calls"
	run -1 sh -c "${commands[0]%% ||*}"
	mapfile -t lines < <(tail -n 2 calls)
	# The others have stopped DRBD and Pacemaker 36 s before the end.
	((lines[0] >= within - 36 && lines[0] < within)) || fail "$(<calls)"
	[[ ${lines[1]} == *poweroff ]]
}
