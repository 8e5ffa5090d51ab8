#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# recover-choice: which host's data relevo recover discards after a split brain, and for which services.
# The suite operations has real DRBD.
load ../support/replicas.bash

all_have() { # HOST FILE...: the data that this host had
	[ "$(head -qn1 "${@:2}" | sort -u)" = "$1" ] || fail "$(head -n1 "${@:2}")"
}

left_nothing() {
	run -1 grep -o 'relevo-recover[^"]*' cib.xml
}

# Types a host's name at the prompt.
answer() { # HOST ARGUMENT...
	python3 -Sc 'import os, sys
master, terminal = os.openpty()
os.write(master, sys.argv[1].encode() + b"\n")
os.set_inheritable(master, True)
os.dup2(terminal, 0)
os.execvp("relevo", ["relevo", "recover", *sys.argv[2:]])' "$@"
}

keeps() { # RUN-ON KEPT DISCARDED
	add_drbd r0 split 2
	add_drbd r1 StandAlone
	add_drbd r2 split
	add_vm web 'r0 r1'
	write_cib
	hostname "$1"
	relevo recover web --keep="$2" --yes
	gave_up "$3 r0 discard" "$3 r1 invalidate" "$3 r1 discard"
	all_have "$2" r0/[ab].[01] r1/[ab].0
	left_nothing
}

@test "--keep=a on a discards b" { keeps a a b; }
@test "--keep=b on a discards a" { keeps a b a; }
@test "--keep=a on b discards b" { keeps b a b; }
@test "--keep=b on b discards a" { keeps b b a; }

@test "the base of an unmerged overlay is not discarded" {
	add_drbd r0 split
	add_vm web r0 b
	write_cib
	set_meta web relevo-overlay '1 new'
	run -2 relevo recover web --keep=a --yes
	output_has "'web' has an unmerged overlay"
	left_nothing
	run -0 relevo recover web --keep=b --print
}

@test "a VM's saved memory is outdated after its stop, and no other VM gets a record" {
	add_drbd r0 split
	add_vm web r0 b
	add_vm accounts r0 b
	write_cib
	crm_resource --resource web --set-parameter snapshot --parameter-value /srv/saved
	set_meta web relevo-run '1 0'
	relevo recover web --keep=a --print >plan
	run -0 sh -c "grep -o 'relevo_replica_await_secondary r0\|set-parameter relevo-run' plan | xargs"
	[ "$output" = 'relevo_replica_await_secondary r0 set-parameter relevo-run' ] || fail "$output"
	run -0 relevo recover web --keep=a --yes
	output_has "will refuse any saved memory in '/srv/saved'"
	[ "$(grep -c 'name="relevo-run"' cib.xml)" = 1 ]
	grep -E 'name="relevo-run" value="1 [0-9a-f]{16}"' cib.xml
}

proposes() { # KEPT DISCARDED
	add_drbd r0 split
	add_vm web r0 "$1"
	add_vm accounts r0 "$1"
	write_cib
	run -2 answer "$2" web
	output_has "Type $1"
	gave_up
	answer "$1" web
	gave_up "$2 r0 discard"
}

@test "a is proposed if all VMs run there" { proposes a b; }
@test "b is proposed if all VMs run there" { proposes b a; }

@test "no host is proposed if a VM is stopped or runs on the other host, or if that host is primary" {
	add_drbd r0 split
	add_vm stopped r0
	add_drbd r1 split
	add_vm twice r1 a b
	add_drbd r2 split
	add_vm left r2 a
	add_vm right r2 b
	add_drbd r3 split
	add_vm running r3 a
	add_vm idle r3
	add_drbd r4 split
	add_vm forced r4 a
	echo Primary >r4/b.role
	write_cib
	for name in stopped twice left running forced; do
		run -2 relevo recover $name --print
		output_has --keep
	done
}

@test "all services on a resource are named, and banned from the discarded host" {
	PROMOTABLE=true add_drbd r0 split
	add_drbd r1 split
	for name in web accounts mail nested; do
		add_vm $name ''
	done
	add_vm unrelated r1 b
	RESOURCES+="<group id='files'><primitive id='mount' class='ocf' provider='heartbeat' type='Filesystem'/>
		<primitive id='export' class='ocf' provider='heartbeat' type='exportfs'/></group>"
	CONSTRAINTS="<rsc_colocation id='c1' rsc='web' with-rsc='r0-clone' with-rsc-role='Promoted' score='INFINITY'/>
		<rsc_colocation id='c2' rsc='mount' with-rsc='r0-clone' with-rsc-role='Promoted' score='INFINITY'/>
		<rsc_colocation id='c3' score='INFINITY'><resource_set id='s1' sequential='false'><resource_ref id='accounts'/><resource_ref id='mail'/></resource_set>
		<resource_set id='s2' role='Promoted'><resource_ref id='r0-clone'/></resource_set></rsc_colocation>
		<rsc_colocation id='c4' rsc='nested' with-rsc='files' score='INFINITY'/>"
	add_history b accounts domain 0
	add_history a mail domain 0
	write_cib
	run -2 relevo recover r0 --keep=a </dev/null
	output_has web accounts mail files nested
	[[ $output != *unrelated* ]] || fail "$output"
	relevo recover web --keep=a --print >plan
	run -0 sh -c "sed -n 's/.* rsc=\"\(.*\)\" node=\"\(.\)\".*/\1:\2/p' plan | sort | xargs"
	[ "$output" = 'accounts:a accounts:b files:a files:b mail:b r0-clone:b web:a web:b' ] || fail "$output"
	set_meta accounts is-managed false
	run -2 relevo recover web --keep=a --yes
	gave_up
}

@test "the other disks of a second VM get the same host's data, but not without a prompt" {
	add_drbd r0 split
	add_drbd r1 split
	add_vm web r0
	add_vm accounts 'r0 r1'
	add_vm mail r1
	write_cib
	run -2 relevo recover web --keep=b --yes
	gave_up
	run -0 answer b web --keep=b
	output_has accounts mail
	gave_up 'a r0 discard' 'a r1 discard'
	left_nothing
}

@test "nothing is discarded for a replica with an unusable volume" {
	add_drbd r0 split 2
	add_vm web r0
	write_cib
	for state in Inconsistent Diskless DUnknown; do
		echo $state >r0/b.1.state
		run -2 relevo recover web --keep=b --yes
		output_has "'r0' on 'b'"
	done
	gave_up
}

@test "... or that DRBD 9 would not make an UpToDate sync source" {
	add_drbd r0 split
	add_drbd r1 StandAlone
	add_vm web 'r0 r1'
	write_cib
	stand_in sed "[ \"\$3\" != /proc/drbd ] || set -- \"\$1\" \"\$2\" $WORK/module; exec /usr/bin/sed \"\$@\""
	echo 'version: 9.0.32-1 (api:2/proto:86-120)' >module
	run -1 relevo recover web --keep=b --yes
	gave_up
	echo 'version: 9.2.16 (api:2/proto:118-123)' >module
	echo Outdated >r0/b.0.state
	cp cib.xml before.xml
	run -1 relevo recover web --keep=b --yes
	cmp cib.xml before.xml # nothing was stopped
	gave_up
	echo UpToDate >r0/b.0.state
	relevo recover web --keep=b --yes
	gave_up "a r0 discard" "a r1 invalidate" "a r1 discard"
}

@test "... or whose disk fails while the services stop" {
	add_drbd r0 split 2
	add_vm web r0
	write_cib
	sed -i "1a case \$* in *--modify*) echo Diskless >$WORK/r0/b.1.state ;; esac" bin/cibadmin
	run -1 relevo recover web --keep=b --yes
	gave_up
	left_nothing
}

@test "... or that is copied in full, and has a read error" {
	add_drbd r0 split
	add_drbd r1 StandAlone 2
	add_vm web 'r0 r1'
	write_cib
	truncate -s -512 r1/b.1
	run -1 relevo recover web --keep=b --yes
	output_has r1/b.1
	gave_up
}

@test "... also if only its changes are copied" {
	add_drbd r0 split
	add_vm web r0
	write_cib
	truncate -s -512 r0/b.0
	run -1 relevo recover web --keep=b --yes
	output_has r0/b.0
	gave_up
}

@test "a replica that was found to differ is overwritten in full only after a prompt" {
	add_drbd r0 split
	add_drbd r1 StandAlone
	add_vm web 'r0 r1'
	write_cib
	set_meta r1-mirror relevo-last-verify '1 1700000000 different 4'
	run -2 relevo recover web --keep=b --yes
	output_has "'r1' may be the intact one"
	gave_up
	answer b web --keep=b
	gave_up 'a r0 discard' 'a r1 invalidate' 'a r1 discard'
}

@test "an interrupted recovery binds each VM on the resource, also if an earlier release began it" {
	add_drbd r0 split
	add_vm web r0 a
	add_vm accounts r0 a
	# shellcheck disable=SC2034 # replicas.bash reads it
	CONSTRAINTS="<rsc_location id='relevo-recover-web--web-0' rsc='web' node='a' score='-INFINITY'/>"
	write_cib
	set_meta web relevo-recover-keep '1 b'
	run -2 relevo recover accounts --keep=a --yes
	run -2 relevo recover accounts --keep=b --yes
	output_has 'may have written on a'
	answer b accounts
	gave_up 'a r0 discard'
	left_nothing
}

@test "a choice whose bans were deleted by hand does not decide a later split brain" {
	add_drbd r0 split
	add_vm web r0 a
	write_cib
	set_meta web relevo-recover-keep '1 b'
	run -2 relevo recover web --keep=a --yes
	output_has 'the data of b'
	run -2 relevo recover web --keep=b --yes
	gave_up
	answer a web
	gave_up 'b r0 discard'
	left_nothing
}

@test "a command that is interrupted in the resync is finished by the same command" {
	add_drbd r0 split
	add_vm web r0
	write_cib
	interrupt_at 'for the resync' recover web --keep=b --yes
	sed -i 's/rc-code="190"/rc-code="0"/' cib.xml
	rm slow cleanups
	run -2 relevo recover web --keep=a --yes
	relevo recover web --keep=b --yes
	gave_up 'a r0 discard'
	grep 'fail-count-web#start' cleanups
	run -1 grep -e --cleanup cleanups
	left_nothing
	run -2 relevo recover web --keep=b --yes
}

@test "... and does not decide a later split brain" {
	add_drbd r0 split
	add_vm web r0
	write_cib
	set_meta web relevo-recover-resync '1 b'
	run -2 relevo recover web --print
	relevo recover web --keep=a --yes
	gave_up 'b r0 discard'
	left_nothing
}
