#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# log-input: relevo log with logs as hosts keep them: rotated, damaged, in local time. Its lines are worded as
# those of Pacemaker 2.1.5, and the suite history has the real daemons. Host N has its /var/log in the directory N.
# shellcheck disable=SC2016,SC2030,SC2031 # stand-ins expand their own variables, and setup sets BEGIN for each test
load ../support/node.bash

setup() {
	is_throw_away
	hostname a
	cd "$BATS_TEST_TMPDIR" || return
	mkdir -p bin {a,b,c}/pacemaker
	touch {a,b,c}/pacemaker/pacemaker.log
	mount --bind a /var/log
	PATH=$PWD/bin:$PATH
	script ssh 'while [ "$1" != -- ]; do shift; done
		exec unshare -m sh -c "mount --bind '"$PWD"'/$2 /var/log && $3"'
	script journalctl "cat /var/log/journal.txt"
	script crm_node 'echo a'
	python3 -B "$TESTS/support/cib.py" empty a b c >cib.xml
	script cibadmin "CIB_file=$PWD/cib.xml exec /usr/sbin/cibadmin \"\$@\""
	export TZ=UTC
	BEGIN=$(($(date +%s) - 3000))
}

teardown() {
	umount -l /var/log
	hostname once
}

script() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

logs() { # HOSTS SECOND DAEMON MESSAGE
	local host
	for host in $1; do
		printf '%s.250 %s %-20s[9] (function) \tnotice: %s\n' "$(date -d "@$((BEGIN + $2))" '+%b %d %T')" \
			"$host" "pacemaker-$3" "$4" >>"$host/pacemaker/pacemaker.log"
	done
}

tells() { # the events on standard input
	run -0 relevo log
	diff - <(cut -c 22- <<<"$output")
}

@test "a partition is told once, from the quorate side, with its replicas in one line each" {
	logs b 10 controld 'Node a state is now lost | nodeid=1 previous=member'
	logs b 10 controld 'Quorum lost | membership=9 members=1'
	logs 'a c' 11 controld 'Node b state is now lost | nodeid=2 previous=member'
	logs c 12 schedulerd 'Actions: Move       web    ( b -> a )'
	logs 'a c' 13 controld 'Peer b was not terminated (reboot) by a on behalf of pacemaker-controld.1@c: Timer expired | event=1'
	logs 'a c' 30 controld 'Peer b was terminated (reboot) by c on behalf of pacemaker-controld.1@c: OK | event=2'
	logs a 31 controld 'Result of probe operation for web on a: not running | rc=7'
	logs a 41 controld 'Result of start operation for web on a: ok | rc=0'
	logs a 50 controld 'Result of monitor operation for web-mirror on a: OCF_DEGRADED (lost) | rc=190'
	for resource in web db; do
		logs 'a c' 51 attrd "Setting mirror-$resource-state[a]: (unset) -> 1 peer-lost:peer | from a"
		logs 'a b c' 140 attrd "Setting mirror-$resource-state[b]: (unset) -> 1 sync-target | from b"
		logs 'a b c' 150 attrd "Setting mirror-$resource-state[a]: 1 peer-lost:peer -> (unset) | from a"
		logs 'a b c' 160 attrd "Setting mirror-$resource-state[b]: 1 sync-target -> (unset) | from b"
	done
	logs 'a c' 131 controld 'Node b state is now member | nodeid=2 previous=lost'
	logs b 132 controld 'Quorum acquired | membership=10 members=3'
	logs b 133 controld 'Result of start operation for web-mirror on b: ok | rc=0'
	logs c 200 attrd 'Setting shutdown[a]: (unset) -> 1798766839 | from a'
	logs 'b c' 210 controld 'Node a state is now lost | nodeid=1 previous=member'
	logs b 330 controld 'Node a state is now member | nodeid=1 previous=unknown'
	logs 'a c' 340 controld 'Starting Pacemaker controller'
	tells <<-END
		b has lost quorum
		b is lost
		b could not be fenced: Timer expired
		b was fenced by c (reboot)
		web failed over from b to a, 30 s after the loss
		DRBD web, db has lost its peer on a
		b is back after 2 min
		DRBD web, db no longer reports a problem
		a was shut down
		a is back after 2 min
		c has started Pacemaker
	END
}

@test "a rotated log of another year counts, in the host's time zone, also behind the zeroes of a power failure" {
	export TZ=Europe/Berlin
	BEGIN=$(date -d '2025-12-31 23:59:50' +%s)
	head -c 3000 /dev/zero >b/pacemaker/pacemaker.log
	logs b 0 controld 'Result of start operation for web on b: ok | rc=0'
	logs b 20 controld $'Result of monitor operation for web on b: error (it says \e[2J) | rc=1'
	gzip <b/pacemaker/pacemaker.log >b/pacemaker/pacemaker.log-20260104.gz
	touch -d 2026-01-04 b/pacemaker/pacemaker.log-20260104.gz
	: >b/pacemaker/pacemaker.log
	run -0 relevo log --since='2025-12-31 12:00'
	[ "${lines[0]}" = "2025-12-31 23:59:50  web started on b" ]
	[ "${lines[1]}" = '2026-01-01 00:00:10  web failed on b: monitor: error (it says \x1b[2J)' ]
	run -0 relevo log --since='2026-01-01 00:00' --json
	[[ $output == *'"time_ms":1767222010250,"kind":"failure","subject":"web","node":"b"'* && $output != *started* ]]
	run -0 relevo log --since=7d
	[[ $output == "No events since "* ]]
}

@test "commands come from the journal and from the syslog daemon's file, each once" {
	echo "$BEGIN.000001 a relevo[7]: user anna runs: relevo drain a" >a/journal.txt
	echo "$((BEGIN + 9)).5 a relevo[7]: exit status 1" >>a/journal.txt
	echo "$(date -d "@$BEGIN" +%FT%T.%6N%:z) a relevo[7]: user anna runs: relevo drain a" >a/syslog
	echo "$(TZ=Asia/Tokyo date -d "@$((BEGIN + 5))" +%FT%T.%6N%:z) b relevo[7]: user bert runs: relevo stop db" >b/syslog
	tells <<-END
		anna on a ran: relevo drain a (failed)
		bert on b ran: relevo stop db (has not ended, or was interrupted)
	END
}

@test "a missing log and a wrong clock are reported, and a wrong name or time is refused" {
	rm c/pacemaker/pacemaker.log
	script date '[ "$1" = +%s ] && [ -e /var/log/ahead ] && exec /bin/date -d "1 hour" +%s; exec /bin/date "$@"'
	touch b/ahead
	run -1 relevo log
	[[ $output == *"the clock of 'b' is at least 3"*" s ahead"* && $output == *"the log of 'c' is missing: "*"cannot read"* ]]
	for argument in nothing --since=12 --since={tomorrow,soon,7y,7Z,3M,1d2M,1.5h,1d2x,+1h,'yesterday 7h','2025-01-31 22:00 -1 hour'}; do
		run -2 relevo log "$argument"
		[ ${#lines[@]} = 1 ]
	done
}

begins_at() { # TIME
	relevo log --since="$1" --json | grep -o '"since":[0-9]*' | tr -dc 0-9
}

@test "--since ignores case, adds up units, and begins a day at midnight" {
	export TZ=Asia/Tokyo
	for pair in 7D=604800 24H=86400 '2 days=172800' 1h30m=5400 -1h=3600 '1 Week 08min ago=605280' 0s=0; do
		earliest=$(($(date +%s) - ${pair#*=}))
		came=$(begins_at "${pair%=*}")
		((earliest <= came && came <= $(date +%s) - ${pair#*=})) || fail "$pair: $came"
	done
	for word in today Yesterday; do
		midnight=$(date -d "$word 00:00" +%s)
		came=$(begins_at $word)
		((came == midnight || came == $(date -d "$word 00:00" +%s))) || fail "$word: $came"
	done
	for time in 2025-01-31T13:00:00Z '2025-01-31 14:00 +01:00' '2025-01-31 13:00 UTC' '2025-01-31 10 p.m.' @1738328400; do
		[ "$(begins_at "$time")" = 1738328400 ] || fail "$time"
	done
}

@test "of more events than fit a reply the newest are shown, and 40,000 commands take no more than seconds" {
	awk -v begin="$BEGIN" 'BEGIN { for (i = 1; i <= 60000; i++)
		printf "%.3f b relevo[%d]: user anna runs: relevo stop vm%d %0190d\n", begin + i / 50, i, i, 0 }' >b/journal.txt
	logs a 1 controld 'Result of start operation for early on a: ok | rc=0'
	logs b 2000 controld 'Result of start operation for late on b: ok | rc=0'
	(ulimit -t 8 && relevo log >events 2>said)
	grep -q 'too many events, so the older ones, before .*, are left out' said
	(($(wc -l <events) > 40000))
	[[ $(tail -n 2 events) == *"stop vm60000 "*"late started on b" ]]
	run -1 grep -e early -e 'vm1 ' events
}
