#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# balancer: the agent balancer with real HAProxy, in front of servers that are HAProxy, too.
load ../../support/node.bash

export FULL_REASONS=1
BALANCER=$AS_PACEMAKER/balancer
CONFIG=/etc/balancer.cfg
URL=http://127.0.0.1:8080

setup() {
	unset "${!OCF_@}"
	export OCF_RESKEY_config=$CONFIG OCF_RESOURCE_INSTANCE=web
	export META_timeout=60000
	write_config >$CONFIG
	# No Pacemaker runs here. Each call is a line of the file `sent`.
	mkdir "$BATS_TEST_TMPDIR/bin"
	printf '#!/bin/sh\ncd %s && echo "$*" >>sent && [ ! -e refuses ]\n' "$BATS_TEST_TMPDIR" \
		>"$BATS_TEST_TMPDIR/bin/attrd_updater"
	chmod 755 "$BATS_TEST_TMPDIR/bin/attrd_updater"
	PATH=$BATS_TEST_TMPDIR/bin:$PATH
}

# Whatever a test left behind; the node's own processes alone are seen here.
teardown() {
	local pid
	for pid in $(pidof haproxy) $(cat "$BATS_TEST_TMPDIR"/*.pid 2>/dev/null); do
		kill_and_wait -KILL --pid "$pid" || true
	done
	until_true 30 nobody haproxy
	rm -rf /run/relevo
}

nobody() {
	local pid
	for pid in $(pidof "$1"); do
		grep -q '^State:.Z' "/proc/$pid/status" 2>/dev/null || return 1
	done
}

write_config() {
	cat <<-END
		global
		 maxconn 500
		defaults
		 mode http
		 retries 3
		 option redispatch
		 timeout connect 2s
		 timeout client 100s
		 timeout server 20s
		frontend web
		 bind 127.0.0.1:8080
		 default_backend guests
		backend guests
		 balance roundrobin
		 server one 127.0.0.1:9001 check inter 100ms fall 2 rise 1
		 server two 127.0.0.1:9002 check inter 100ms fall 2 rise 1
	END
}

# A server, which tells its name: /slow takes two seconds.
serve() { # NAME PORT
	cat >"$BATS_TEST_TMPDIR/$1.cfg" <<-END
		global
		 maxconn 500
		 nbthread 1
		defaults
		 mode http
		 timeout connect 1s
		 timeout client 20s
		 timeout server 20s
		 timeout tarpit 2s
		frontend server
		 bind 127.0.0.1:$2
		 http-request tarpit deny_status 200 if { path /slow }
		 http-request return status 200 content-type text/plain string "I am $1"
	END
	haproxy -D -p "$BATS_TEST_TMPDIR/$1.pid" -f "$BATS_TEST_TMPDIR/$1.cfg" 3>&-
}

unserve() { # NAME
	kill_and_wait -KILL --pid "$(cat "$BATS_TEST_TMPDIR/$1.pid")"
	rm "$BATS_TEST_TMPDIR/$1.pid"
}

serve_both() {
	serve one 9001
	serve two 9002
}

ask() { # COMMAND: of the master's socket
	python3 -S - "$1" "${INSTANCE-web}" <<-'PY'
		import socket, sys
		to = socket.socket(socket.AF_UNIX)
		to.connect(f"/run/relevo/balancer-{sys.argv[2]}.sock")
		to.sendall(sys.argv[1].encode() + b"\n")
		to.shutdown(socket.SHUT_WR)
		print(to.makefile().read())
	PY
}

master() {
	sed -n 's/^process=\([0-9]*\) .*/\1/p' /run/relevo/balancer-web
}

worker() {
	ask 'show proc' | sed -n '/^# workers/,/^# old/s/^\([0-9][0-9]*\) *worker.*/\1/p'
}

reloads() { # HAProxy before 2.5 has another column, with 0, before them
	ask 'show proc' | sed -nE 's/^[0-9]+ +master +(0 +)?([0-9]+) .*/\2/p'
}

level() { # LEVEL CODE: a recurring monitor
	run --separate-stderr env OCF_CHECK_LEVEL="$1" META_interval=10000 $BALANCER monitor
	[ "$status" = "$2" ] || fail "level $1: $status, not $2: $stderr"
}

ends_with() { # CODE LEVEL
	local code=0
	OCF_CHECK_LEVEL=$2 META_interval=10000 $BALANCER monitor 2>/dev/null || code=$?
	[ $code = "$1" ]
}

refused() { # CODE WORDS: start fails with these, and nothing runs or is left
	run --separate-stderr $BALANCER start
	[ "$status" = "$1" ] || fail "start: $status, not $1: $stderr"
	reason_has "$2"
	run --separate-stderr -7 $BALANCER monitor
	[ -z "$stderr" ]
}

ended() { # PID
	! grep -q '^State:.[^Z]' "/proc/$1/status" 2>/dev/null
}

@test "start, monitor and stop; each may be asked twice, and nothing is left" {
	serve_both
	run -7 $BALANCER monitor
	for _ in 1 2; do
		run --separate-stderr -0 $BALANCER start
		[ -z "$output$stderr" ] || fail "$stderr"
		level 0 0
	done
	until_true 20 curl -fs $URL
	until_true 20 ends_with 0 10
	pids="$(master) $(worker)"
	for _ in 1 2; do
		run --separate-stderr -0 $BALANCER stop
		run --separate-stderr -7 $BALANCER monitor
		[ -z "$stderr" ]
	done
	run --separate-stderr -7 $BALANCER reload
	reason_has "cannot reload balancer '$CONFIG': it does not run"
	for pid in $pids; do
		ended "$pid"
	done
	run ! curl -s $URL
	[ -z "$(ls /run/relevo)" ]
}

has_sent() { # WORDS: of the last call of attrd_updater, which has ended
	[ "$(tail -n 1 "$BATS_TEST_TMPDIR/sent")" = "--private --name relevo-backends-web $1" ] &&
		[ ! -e /run/relevo/balancer-web.backends.lock ]
}

publishes() { # REPORT: after a recurring monitor
	ends_with 0 0 && has_sent "--update $1"
}

@test "a recurring monitor publishes each change of the servers, and stop withdraws the report" {
	serve one 9001
	$BALANCER start
	$BALANCER monitor
	[ ! -e "$BATS_TEST_TMPDIR/sent" ]
	until_true 20 publishes "1 1 1 0 0 -guests/two +guests/one"
	serve two 9002
	touch "$BATS_TEST_TMPDIR/refuses"
	until_true 20 publishes "1 2 0 0 0 +guests/one +guests/two"
	rm "$BATS_TEST_TMPDIR"/{refuses,sent}
	until_true 20 publishes "1 2 0 0 0 +guests/one +guests/two"
	# A pacemaker-attrd that has restarted gets the report again after a minute.
	rm "$BATS_TEST_TMPDIR/sent"
	sed -i 's/^sent=.*/sent=-60000/' /run/relevo/balancer-web.backends
	until_true 20 publishes "1 2 0 0 0 +guests/one +guests/two"
	ask '@1 set server guests/one state maint'
	until_true 20 publishes "1 1 0 1 0 +guests/one +guests/two"
	$BALANCER stop
	until_true 20 has_sent --delete
}

@test "a reload publishes its servers, and none counts as up before its first health check" {
	sed -i '/ server /d' $CONFIG
	$BALANCER start
	until_true 20 publishes "1 0 0 0 0"
	[ "$(curl -s -o /dev/null -w '%{http_code}' $URL)" = 503 ]
	# HAProxy spreads the first checks over their interval.
	printf ' server %s\n' "plain 127.0.0.1:9001" "one 127.0.0.1:9001 check inter 2s" \
		"two 127.0.0.1:9002 check inter 2s" >>$CONFIG
	env -u META_timeout /usr/lib/ocf/resource.d/relevo/balancer reload
	until_true 20 has_sent "--update 1 0 2 0 1 -guests/one -guests/two +guests/plain"
	run -1 grep -- '--update 1 [1-9]' "$BATS_TEST_TMPDIR/sent"
}

@test "a recurring monitor starts no process at any level" {
	serve_both
	export OCF_RESKEY_probe=$URL/ META_interval=10000
	$BALANCER start
	until_true 20 ends_with 0 20
	until_true 20 publishes "1 2 0 0 0 +guests/one +guests/two"
	for check in 0 10 20; do
		UNDER="strace -f -o $BATS_TEST_TMPDIR/strace -e trace=execve,fork,vfork,clone,clone3" \
			OCF_CHECK_LEVEL=$check $BALANCER monitor
		[ "$(grep -c execve "$BATS_TEST_TMPDIR/strace")" = 1 ]
		run -1 grep -E 'fork|clone' "$BATS_TEST_TMPDIR/strace"
	done
}

# bats test_tags=slow
@test "the names of the haproxy script of 2012 are taken" {
	unset OCF_RESKEY_config
	cp "$(type -P haproxy)" "$BATS_TEST_TMPDIR/balance"
	export OCF_RESKEY_conffile=$CONFIG OCF_RESKEY_binpath=$BATS_TEST_TMPDIR/balance
	export OCF_RESKEY_extraconf="-L me  -f $BATS_TEST_TMPDIR/more.cfg"
	printf 'frontend more\n mode http\n bind 127.0.0.1:8088\n timeout client 1s\n' >"$BATS_TEST_TMPDIR/more.cfg"
	$BALANCER start
	[ "$(readlink "/proc/$(master)/exe")" = "$BATS_TEST_TMPDIR/balance" ]
	[ "$(curl -so /dev/null -w '%{http_code}' http://127.0.0.1:8088)" = 503 ]
	$BALANCER stop
	for word in -c -db -sf; do
		OCF_RESKEY_extraconf="-L me $word" run --separate-stderr -6 $BALANCER start
		reason_has "has '$word', which is not allowed here"
	done
}

@test "heartbeat gives the configuration by position" {
	unset "${!OCF_@}"
	serve_both
	run -0 $BALANCER $CONFIG start
	run -0 $BALANCER $CONFIG status
	[ "$output" = running ]
	run -0 $BALANCER $CONFIG stop
	run -7 $BALANCER $CONFIG status
	[ "$output" = stopped ]
}

# bats test_tags=slow
@test "a configuration that is not there or wrong is refused in the program's words" {
	OCF_RESKEY_config=/nonexistent refused 5 "'/nonexistent': its configuration cannot be read: No such file"
	sed -i 's/ balance roundrobin/ ballance roundrobin/' $CONFIG
	refused 2 "parsing [$CONFIG:14] : unknown keyword 'ballance'"
	OCF_CHECK_LEVEL=10 run --separate-stderr -2 $BALANCER validate-all
	reason_has "parsing [$CONFIG:14]"
	write_config >$CONFIG
	echo ' errorfile 503 /nonexistent' >>$CONFIG
	refused 2 "/nonexistent"
	write_config >$CONFIG
	sed -i 's#^global#&\n stats socket /nonexistent/stats.sock#' $CONFIG
	refused 2 "cannot bind UNIX socket"
	mkfifo "$BATS_TEST_TMPDIR/endless"
	OCF_RESKEY_config=$BATS_TEST_TMPDIR/endless META_timeout=4000 refused 1 "it does not exit in time"
	: >$CONFIG
	refused 2 "balancer '$CONFIG': "
	OCF_RESKEY_binary=/nonexistent refused 5 "'/nonexistent': No such file"
	run --separate-stderr -5 env PATH=/nonexistent $BALANCER start
	reason_has "'haproxy': No such file"
}

resolves_later() { # NAME
	(sleep 1 && echo "127.0.0.1 $1" >>/etc/hosts) 3>&- &
}

# After a power cut the DNS server may be a guest that starts at the same time.
# bats test_tags=night
@test "start waits for host names that do not resolve yet; what stays unknown is tried again" {
	local name=0 line
	cp /etc/hosts "$BATS_TEST_TMPDIR/hosts"
	echo 'hosts: files' >/etc/nsswitch.conf
	for line in "backend more\n server s NAME:80" "listen more\n bind NAME:8081" \
		"peers more\n peer $(uname -n) 127.0.0.1:8082\n peer other NAME:8082"; do
		name=$((name + 1))
		write_config >$CONFIG
		printf "${line/NAME/later$name.test}\n" >>$CONFIG
		resolves_later later$name.test
		run --separate-stderr -0 $BALANCER start
		$BALANCER stop
	done
	printf 'backend never\n server s never.test:80\n' >>$CONFIG
	META_timeout=5000 refused 1 "could not resolve address 'never.test'. (check DNS or /etc/hosts)"
	OCF_CHECK_LEVEL=10 run --separate-stderr -1 $BALANCER validate-all
	reason_has "never.test"
	cp "$BATS_TEST_TMPDIR/hosts" /etc/hosts
}

made() { # FOLDER OWNER MODE
	[ "$(stat -c '%U:%G %a' "$1")" = "$2 $3" ] || fail "$(ls -ld "$1")"
}

# It is off, as the cluster starts HAProxy, and /run is empty after a boot.
@test "start makes the folders below /run that HAProxy's own service had made, and no others" {
	rm -rf /run/haproxy
	printf 'd /run/haproxy 2775 haproxy haproxy -\n' >/etc/tmpfiles.d/haproxy.conf
	sed -i 's#^global#&\n stats socket /run/haproxy/admin.sock mode 660 level admin\n stats socket /run/a/b/c.sock#' $CONFIG
	printf 'listen more\n bind unix@/var/run/web/web.sock\n' >>$CONFIG
	OCF_RESKEY_pid=/run/pids/web.pid run --separate-stderr -0 $BALANCER start
	[ -S /run/haproxy/admin.sock ]
	[ -S /run/a/b/c.sock ]
	[ -S /run/web/web.sock ]
	[ -s /run/pids/web.pid ]
	made /run/haproxy haproxy:haproxy 2775
	made /run/a/b root:root 755
	made /run/pids root:root 755
	OCF_RESKEY_pid=/run/pids/web.pid $BALANCER stop
	ln -s /srv /run/link
	for path in /srv/nowhere/x.sock /run/link/nowhere/x.sock /run/../srv/nowhere/x.sock; do
		write_config >$CONFIG
		printf "listen more\n bind $path\n" >>$CONFIG
		refused 2 "cannot bind UNIX socket"
		[ ! -e /srv/nowhere ]
	done
	rm /run/link
}

@test "two balancers with one configuration and variables of their own leave each other alone" {
	sed -i 's/127.0.0.1:8080/"127.0.0.1:$PORT"/' $CONFIG
	local port
	for port in 8080 8088; do echo PORT=$port >"$BATS_TEST_TMPDIR/$port"; done
	as() { # PORT ACTION
		OCF_RESOURCE_INSTANCE=web$1 OCF_RESKEY_envfile=$BATS_TEST_TMPDIR/$1 $BALANCER "$2"
	}
	as 8080 start
	run -7 as 8088 monitor
	as 8088 stop
	as 8080 monitor
	as 8088 start
	as 8080 stop
	run -7 as 8080 monitor
	as 8088 monitor
	as 8088 stop
}

@test "a folder without a file that HAProxy reads is refused with that" {
	folder=$BATS_TEST_TMPDIR/conf.d
	mkdir "$folder"
	export OCF_RESKEY_config=$folder
	for file in empty site.conf .site.cfg; do
		[ $file = empty ] || cp $CONFIG "$folder/$file"
		refused 2 "cannot start balancer '$folder': the directory has no file *.cfg (HAProxy reads only these from a directory)"
		OCF_CHECK_LEVEL=10 run --separate-stderr -2 $BALANCER validate-all
		reason_has "cannot validate balancer '$folder': the directory has no file *.cfg"
	done
	# One that is empty does no harm beside another file, and takes no blame for its faults.
	OCF_RESKEY_extraconf="-f $CONFIG" OCF_CHECK_LEVEL=10 run --separate-stderr -0 $BALANCER validate-all
	echo ' nonsense' >>$CONFIG
	OCF_RESKEY_extraconf="-f $CONFIG" refused 2 "unknown keyword 'nonsense'"
	OCF_RESKEY_config="$CONFIG $folder" refused 2 "unknown keyword 'nonsense'"
}

@test "one that the kernel kills at its start is no wrong configuration" {
	printf '#!/bin/sh\nkill -KILL $$\n' >"$BATS_TEST_TMPDIR/haproxy"
	chmod 755 "$BATS_TEST_TMPDIR/haproxy"
	OCF_RESKEY_binpath=$BATS_TEST_TMPDIR/haproxy refused 1 "was killed by signal 9"
}

@test "a full /run is named, and the next start needs no help" {
	mkdir -p /run/relevo
	mount -t tmpfs -o size=16k small /run/relevo
	head -c 16k /dev/zero >/run/relevo/filler
	run --separate-stderr -1 "$BALANCER" start
	[[ $stderr == *"cannot write '/run/relevo/balancer-web.cfg': No space left on device"* ]] || fail "$stderr"
	rm /run/relevo/filler
	run -0 "$BALANCER" start
	run -0 "$BALANCER" stop
	umount -l /run/relevo
}

@test "a warning before the fault does not hide it, nor do many" {
	for i in {1..300}; do
		printf 'backend b%d\n mode http\n server s 127.0.0.1:1\n' "$i"
	done >>$CONFIG # each without timeouts
	sed -i '/timeout/d' $CONFIG
	echo ' nonsense' >>$CONFIG
	refused 2 "unknown keyword 'nonsense'"
}

# bats test_tags=slow
@test "a configuration of five megabytes is read" {
	seq -f ' # %090.0f' 55000 >>$CONFIG
	serve_both
	$BALANCER start
	level 0 0
}

@test "a folder of configurations is one" {
	mkdir "$BATS_TEST_TMPDIR/conf"
	cp $CONFIG "$BATS_TEST_TMPDIR/conf/one.cfg"
	export OCF_RESKEY_config=$BATS_TEST_TMPDIR/conf
	$BALANCER start
	level 0 0
	$BALANCER stop
}

write_sites() { # a folder with the sites, which need the defaults of $CONFIG
	sed '/^frontend/,$d' $CONFIG >"$BATS_TEST_TMPDIR/base.cfg"
	mkdir "$BATS_TEST_TMPDIR/conf d"
	printf 'listen site\n bind 127.0.0.1:8080\n http-request return status 200 content-type text/plain string site\n' \
		>"$BATS_TEST_TMPDIR/conf d/site.cfg"
	echo nonsense >"$BATS_TEST_TMPDIR/conf d/site.cfg.old"
}

# bats test_tags=slow
@test "several configurations are read in their order, also one of extraconf" {
	write_sites
	export OCF_RESKEY_config="$BATS_TEST_TMPDIR/base.cfg $BATS_TEST_TMPDIR/conf d"
	$BALANCER start
	[ "$(curl -fs $URL)" = site ]
	level 0 0
	$BALANCER reload
	[ "$(curl -fs $URL)" = site ]
	rm -r /run/relevo/balancer-web # it is found by its files, too
	run -0 $BALANCER monitor
	$BALANCER stop
	nobody_serves
	OCF_RESKEY_config="$BATS_TEST_TMPDIR/base.cfg /nonexistent" refused 5 "'/nonexistent': its configuration cannot be read"
	mv "$BATS_TEST_TMPDIR/conf d" "$BATS_TEST_TMPDIR/conf.d"
	export OCF_RESKEY_config=$BATS_TEST_TMPDIR/base.cfg OCF_RESKEY_extraconf="-f $BATS_TEST_TMPDIR/conf.d"
	$BALANCER start
	[ "$(curl -fs $URL)" = site ]
	$BALANCER stop
	# The other way round it is as it always was: the defaults come first.
	export OCF_RESKEY_config=$BATS_TEST_TMPDIR/conf.d OCF_RESKEY_extraconf="-f $BATS_TEST_TMPDIR/base.cfg"
	$BALANCER start
	[ "$(curl -fs $URL)" = site ]
	$BALANCER reload
	[ "$(curl -fs $URL)" = site ]
}

# bats test_tags=slow
@test "the environment file of the distribution's unit is read, or another, and no shell runs it" {
	sed -i 's/127.0.0.1:8080/"127.0.0.1:$PORT"/; /^global/a\ description "$WORDS"' $CONFIG
	mkdir -p /etc/default
	cat >/etc/default/haproxy <<-'END'
		# As people save it, and as systemd reads it.
		PORT="8080"
		WORDS=$(touch /run/touched) `touch /run/touched`
		EXTRAOPTS="-S /run/haproxy-master.sock -L somebody"
	END
	sed -i 's/$/\r/' /etc/default/haproxy
	serve_both
	$BALANCER start
	until_true 20 curl -fs $URL
	tr '\0' ' ' <"/proc/$(master)/cmdline" | grep -q -- ' -L somebody'
	[ ! -e /run/touched ]
	[ ! -e /run/haproxy-master.sock ]
	$BALANCER reload
	level 0 0
	$BALANCER stop
	printf 'PORT=8088\nWORDS=x' >"$BATS_TEST_TMPDIR/web"
	OCF_RESKEY_envfile=$BATS_TEST_TMPDIR/web $BALANCER start
	until_true 20 curl -fs http://127.0.0.1:8088
	$BALANCER stop
	OCF_RESKEY_envfile=/nonexistent refused 5 "its environment file '/nonexistent' cannot be read: No such file"
	OCF_RESKEY_envfile=/dev/null refused 2 "parsing [$CONFIG:"
	rm /etc/default/haproxy
}

@test "a folder that extraconf and the environment file name is read once" {
	write_sites
	mkdir -p /etc/default "$BATS_TEST_TMPDIR/sites"
	cp "$BATS_TEST_TMPDIR/conf d/site.cfg" "$BATS_TEST_TMPDIR/sites"
	echo "EXTRAOPTS=\"-L me -f $BATS_TEST_TMPDIR/sites/\"" >/etc/default/haproxy
	export OCF_RESKEY_config=$BATS_TEST_TMPDIR/base.cfg OCF_RESKEY_extraconf="-f $BATS_TEST_TMPDIR/sites"
	run --separate-stderr $BALANCER start
	rm /etc/default/haproxy
	[ "$status" = 0 ] || fail "$stderr"
	[ "$(curl -fs $URL)" = site ]
}

# bats test_tags=slow
@test "a reload needs no environment file, and one that is new has no effect on it" {
	mkdir -p /etc/default
	echo PORT=8080 >"$BATS_TEST_TMPDIR/web"
	sed -i 's/127.0.0.1:8080/"127.0.0.1:$PORT"/' $CONFIG
	OCF_RESKEY_envfile=$BATS_TEST_TMPDIR/web $BALANCER start
	echo 'EXTRAOPTS="-f /nonexistent"' >/etc/default/haproxy
	for _ in 1 2; do # the second time HAProxy has its own variables, too
		run --separate-stderr $BALANCER reload
		[ "$status" = 0 ] || break
	done
	rm /etc/default/haproxy
	[ "$status" = 0 ] || fail "$stderr"
	sed -i 's/"127.0.0.1:$PORT"/"127.0.0.1:$OTHER"/' $CONFIG
	echo OTHER=8080 >"$BATS_TEST_TMPDIR/web"
	OCF_RESKEY_envfile=$BATS_TEST_TMPDIR/web run --separate-stderr -1 $BALANCER reload
	reason_has "parsing [$CONFIG:"
	level 0 0
}

# HAProxy's own verdict on a file is the agent's.
# bats test_tags=slow
@test "a configuration is taken as people save it, if HAProxy takes it" {
	write_config >"$BATS_TEST_TMPDIR/clean"
	declare -A changes=([clean]='' [crlf]='s/$/\r/' [mark]='1s/^/\xef\xbb\xbf/' [blanks]='s/$/  /')
	for kind in "${!changes[@]}" cut; do
		sed "${changes[$kind]-}" "$BATS_TEST_TMPDIR/clean" >"$BATS_TEST_TMPDIR/my $kind.cfg"
		[ $kind != cut ] || truncate -s -1 "$BATS_TEST_TMPDIR/my $kind.cfg"
		export OCF_RESKEY_config="$BATS_TEST_TMPDIR/my $kind.cfg"
		if haproxy -c -f "$OCF_RESKEY_config" >/dev/null 2>&1; then
			$BALANCER start || fail "$kind"
			level 0 0
			$BALANCER stop
		else
			refused 2 "my $kind.cfg"
			[ "$kind" != mark ] || refused 2 "save it without one"
		fi
	done
}

@test "a port that another program has is named with that" {
	python3 -m http.server -b 127.0.0.1 8080 >/dev/null 2>&1 3>&- &
	echo $! >"$BATS_TEST_TMPDIR/other.pid"
	until_true 20 curl -s -o /dev/null $URL
	other=$!
	python3 -m http.server -b 127.0.0.2 8080 >/dev/null 2>&1 3>&- & # on the same port of another address
	echo $! >"$BATS_TEST_TMPDIR/another.pid"
	until_true 20 curl -s -o /dev/null http://127.0.0.2:8080
	refused 1 "process $other (python3) listens there"
}

@test "a port that another HAProxy shares is a failure, at start and at level 10" {
	serve foreign 8080
	refused 1 "process $(cat "$BATS_TEST_TMPDIR/foreign.pid") (haproxy) listens on 127.0.0.1:8080, too"
	unserve foreign
	until_true 20 $BALANCER start
	serve foreign 8080
	level 10 1
	reason_has "does not serve on all its addresses: process $(cat "$BATS_TEST_TMPDIR/foreign.pid") (haproxy)"
}

listens_on() { # BIND LINES...: instead of that of write_config
	write_config | sed '/ bind /d' | sed "/^frontend/r "<(printf ' %s\n' "$@") >$CONFIG
}

# bats test_tags=slow
@test "listeners in a network namespace, on a link, with an abstract name or for packets are proven" {
	serve_both
	ip netns add blue
	ip -n blue link set lo up
	listens_on "bind 127.0.0.1:8080 namespace blue"
	$BALANCER start
	until_true 20 ends_with 0 10
	ip netns exec blue curl -fs $URL
	ip netns exec blue haproxy -D -p "$BATS_TEST_TMPDIR/other.pid" -f <(write_config) 3>&-
	until_true 20 ends_with 1 10
	level 10 1
	reason_has "process $(cat "$BATS_TEST_TMPDIR/other.pid") (haproxy) listens on 127.0.0.1:8080, too"
	unserve other
	$BALANCER stop
	ip netns del blue
	listens_on "bind abns@relevo"
	$BALANCER start
	until_true 20 ends_with 0 10
	$BALANCER stop
	! haproxy -v | grep -q '^HA-Proxy version 2.2' || return 0
	printf 'log-forward relay\n dgram-bind unix@/run/in.sock\n log 127.0.0.1:5515 local0\n' >$CONFIG
	$BALANCER start
	level 10 0
}

@test "another process on another link or for other addresses takes nothing" {
	serve_both
	ip link add other0 type veth peer name other1
	ip link set other0 up
	serve any 8080
	sed -i 's/127.0.0.1:8080/*:8080 interface other0/' "$BATS_TEST_TMPDIR/any.cfg"
	unserve any
	haproxy -D -p "$BATS_TEST_TMPDIR/any.pid" -f "$BATS_TEST_TMPDIR/any.cfg" 3>&-
	listens_on "bind *:8080 interface lo"
	$BALANCER start
	until_true 20 ends_with 0 10
	$BALANCER stop
	unserve any
	sed -i 's/ interface other0//' "$BATS_TEST_TMPDIR/any.cfg"
	haproxy -D -p "$BATS_TEST_TMPDIR/any.pid" -f "$BATS_TEST_TMPDIR/any.cfg" 3>&-
	write_config >$CONFIG # 127.0.0.1:8080, which the kernel prefers to *:8080
	$BALANCER start
	until_true 20 ends_with 0 10
	ip link del other0
}

# bats test_tags=slow
@test "a listener whose link was made anew hears nothing: monitor fails, and a restart helps" {
	serve_both
	ip link add front0 type veth peer name front1
	listens_on "bind *:8080 interface front0" "bind *:8081"
	$BALANCER start
	until_true 20 ends_with 0 10
	ip link del front0
	ip link add front0 type veth peer name front1
	level 10 1
	reason_has "does not serve on all its addresses: the interface of its listener *:8080 is gone"
	$BALANCER stop
	$BALANCER start
	until_true 20 ends_with 0 10
	ip link del front0
}

@test "a Unix socket whose file is gone or another's is a failure, unless it only takes commands" {
	serve_both
	listens_on "bind /run/web.sock"
	sed -i 's#^global#&\n stats socket /run/stats.sock#' $CONFIG
	$BALANCER start
	until_true 20 ends_with 0 10
	$BALANCER reload
	rm /run/stats.sock
	level 10 0
	listens_on "bind /run/web.sock"
	cp $CONFIG "$BATS_TEST_TMPDIR/other.cfg"
	haproxy -D -p "$BATS_TEST_TMPDIR/other.pid" -f "$BATS_TEST_TMPDIR/other.cfg" 3>&-
	level 10 1
	reason_has "process $(cat "$BATS_TEST_TMPDIR/other.pid") (haproxy) listens on /run/web.sock, too"
	rm /run/web.sock
	level 10 1
	reason_has "the file of its socket '/run/web.sock' is gone"
	$BALANCER stop
	$BALANCER start
	until_true 20 ends_with 0 10
}

@test "HAProxy in a chroot has the system's log there, until it stops" {
	root=$BATS_TEST_TMPDIR/root
	mkdir "$root"
	sed -i "s#^global#&\n chroot $root\n log /dev/log local0#" $CONFIG
	$BALANCER start
	[ "$(stat -c %i "$root/dev/log")" = "$(stat -c %i /dev/log)" ]
	$BALANCER reload
	[ "$(grep -c "$root" /proc/self/mountinfo)" = 1 ]
	$BALANCER stop
	run -1 grep "$root" /proc/self/mountinfo
	rm "$root/dev/log"
	python3 -c 'import socket, sys; socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).bind(sys.argv[1])' "$root/dev/log"
	$BALANCER start # that of a syslog daemon stays as it is
	run -1 grep "$root" /proc/self/mountinfo
	$BALANCER stop
	rm -r "$root/dev"
	mkdir "$root.outside"
	ln -s ../root.outside "$root/dev"
	chown -hR nobody "$root" # whose programs run in it
	$BALANCER start
	[ -z "$(ls "$root.outside")" ]
	run -1 grep "$root" /proc/self/mountinfo
}

@test "the log's mount in a chroot ends with stop when start was killed, and follows a new /dev/log" {
	root=$BATS_TEST_TMPDIR/root
	mkdir "$root"
	sed -i "s#^global#&\n chroot $root\n log /dev/log local0#" $CONFIG
	strace -qq -o /dev/null -e trace=mount -e inject=mount:delay_exit=60000000 $BALANCER start 3>&- &
	until_true 30 grep -q "$root" /proc/self/mountinfo
	kill_and_wait -KILL --pid "$(pidof balancer)" $! # without its tracer nothing holds it
	$BALANCER stop
	run -1 grep "$root" /proc/self/mountinfo
	$BALANCER start
	python3 -c 'import socket, sys; socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).bind(sys.argv[1])' /run/new.log
	mount --bind /run/new.log /dev/log
	$BALANCER reload
	seen=$(stat -c %i "$root/dev/log")
	umount -l /dev/log
	[ "$seen" = "$(stat -c %i /run/new.log)" ]
	$BALANCER stop
	run -1 grep "$root" /proc/self/mountinfo
}

@test "a Unix socket with the same path and file number in a container takes nothing" {
	serve_both
	mkdir -p /run/front
	listens_on "bind /run/front/web.sock"
	cp $CONFIG "$BATS_TEST_TMPDIR/other.cfg"
	unshare -m sh -c "mount -t tmpfs front /run/front &&
		exec haproxy -D -p $BATS_TEST_TMPDIR/other.pid -f $BATS_TEST_TMPDIR/other.cfg" 3>&-
	mount -t tmpfs front /run/front
	$BALANCER start
	until_true 20 ends_with 0 10
	unserve other
	$BALANCER stop
	umount -l /run/front
}

@test "one that listens on a Unix socket alone serves" {
	sed -i "s#bind .*#bind $BATS_TEST_TMPDIR/web.sock#" $CONFIG
	$BALANCER start
	level 0 0
	[ "$(curl -s -o /dev/null -w '%{http_code}' --unix-socket "$BATS_TEST_TMPDIR/web.sock" http://web)" = 503 ]
	$BALANCER stop
}

@test "an address that is not here needs transparent, and says so" {
	sed -i 's/127.0.0.1:8080/192.0.2.77:8080/' $CONFIG
	run -1 --separate-stderr $BALANCER start
	reason_has "$CONFIG': 192.0.2.77:8080 is not a local address: "
	FULL_REASONS= run -1 --separate-stderr $BALANCER start
	[ "${#stderr}" -le 143 ] # with the prefix: pacemaker keeps 127
	[[ $stderr == *"192.0.2.77:8080 is not a local address: "*" (add 'transparent' to its bind line)" ]] || fail "$stderr"
	sed -i 's/192.0.2.77:8080/& transparent/' $CONFIG
	serve_both
	$BALANCER start
	until_true 20 ends_with 0 10
	ip address add 192.0.2.77/32 dev lo
	curl -fs http://192.0.2.77:8080
	$BALANCER stop
	ip address del 192.0.2.77/32 dev lo
}

# bats test_tags=slow
@test "each server that is lost is named, and min_up decides" {
	serve_both
	$BALANCER start
	until_true 20 ends_with 0 10
	unserve two
	until_true 20 ends_with 190 10
	level 10 190
	reason_has "has servers that are not up: guests/two"
	curl -fs $URL
	level 0 0
	OCF_RESKEY_min_up=2 level 10 1
	reason_has "has too few servers up (min_up=2): 'guests' 1 of 2"
	OCF_RESKEY_min_up=3 level 10 1
	reason_has "a backend has fewer servers than min_up"
	unserve one
	until_true 20 is_empty
	level 10 190 # a restart would help nobody
	reason_has "has backends without a server that is up: 'guests'; servers that are not up: guests/one, guests/two"
	OCF_RESKEY_min_up=1 level 10 1
	reason_has "'guests' 0 of 2"
	export OCF_RESKEY_crm_feature_set=3.0.9 # a Pacemaker that does not know the code
	level 10 0
}

is_empty() {
	OCF_RESKEY_min_up=1 ends_with 1 10
}

# bats test_tags=slow
@test "servers in maintenance and free slots of a server-template are not lost" {
	cat >>$CONFIG <<-END
		resolvers nowhere
		 nameserver none 127.0.0.1:1
		backend later
		 server now 127.0.0.1:9001
		 server-template later 1-3 nowhere.invalid:80 resolvers nowhere init-addr none
	END
	serve_both
	$BALANCER start
	until_true 20 ends_with 0 10
	printf ' server app2 nowhere.invalid:80 resolvers nowhere init-addr none\n' >>$CONFIG
	$BALANCER reload # its DNS record was removed
	until_true 20 ends_with 190 10
	level 10 190
	reason_has "has servers that are not up: later/app2"
	sed -i '$d' $CONFIG
	$BALANCER reload
	until_true 20 ends_with 0 10
	for state in maint drain; do
		ask "@1 set server guests/one state $state"
		level 10 0
		OCF_RESKEY_min_up=2 level 10 1 # for 'later', which has one
		[[ $stderr != *guests* ]]
	done
	ask '@1 set server guests/two state maint'
	level 10 190
	reason_has "has backends without a server that is up: 'guests'"
}

# Makes HAProxy wait for a line at its next start: it reads a file that is a pipe.
write_gate() {
	gate=$BATS_TEST_TMPDIR/gate
	printf 'local gate = io.open("%s")\nif gate then gate:read() gate:close() end\n' "$gate" >"$BATS_TEST_TMPDIR/gate.lua"
	sed -i "s#^global#&\n lua-load $BATS_TEST_TMPDIR/gate.lua#" $CONFIG
}

start_with_gate() { # that closes after the start
	write_gate
	serve_both
	$BALANCER start
	before=$(worker)
	mkfifo "$gate"
}

# The previous worker has served all the time.
end_long_reload() {
	curl -fs $URL
	kill -0 "$before"
	timeout 20 sh -c 'echo go >"$1"' x "$gate"
	rm "$gate"
	until_true 20 ends_with 0 0
	[ "$(worker)" != "$before" ]
}

# bats test_tags=night,slow
@test "a long reload is no failure until reload_timeout: the previous worker serves" {
	haproxy -vv | grep -q '+LUA' || skip "needs HAProxy with Lua"
	start_with_gate
	ask reload 3>&- >/dev/null &
	if haproxy -v | grep -qE '^HAProxy version 2|^HA-Proxy|version 3\.0'; then
		until_true 20 is_reloading
		level 0 190
		reason_has "is still reloading, since 20"
		first=$stderr
		sleep 1
		level 10 190
		[ "$stderr" = "$first" ]
		OCF_RESKEY_reload_timeout=1ms level 0 1
		reason_has "longer than reload_timeout allows"
	else # these answer all the time
		until_true 20 has_two_workers
		level 0 0
	fi
	end_long_reload
	run -1 grep reloading /run/relevo/balancer-web
	wait
}

# bats test_tags=slow,night
@test "a reload that takes longer than its action goes on, and is no reason for a restart" {
	haproxy -vv | grep -q '+LUA' || skip "needs HAProxy with Lua"
	start_with_gate
	timeout 20 sh -c 'echo go >"$1"' x "$gate" 3>&- & # for the check of the configuration
	META_timeout=8000 run --separate-stderr -0 $BALANCER reload-agent
	reason_has "balancer '$CONFIG' is still reloading: its previous worker serves until the new one is ready"
	grep -q '^reloading=' /run/relevo/balancer-web
	end_long_reload
	[ "$(reloads)" = 1 ]
}

has_two_workers() {
	[ "$(ask 'show proc' | grep -c ' worker ')" = 2 ]
}

is_reloading() {
	META_timeout=4000 ends_with 190 0
}

# bats test_tags=slow
@test "ten megabytes about servers are read, and all of them count" {
	name=$(printf 'x%.0s' {1..900})
	for i in {1..9}; do
		printf 'backend %d%s\n server-template %s 1-500 127.0.0.1:9001\n' "$i" "$name" "$name"
	done >>$CONFIG
	printf 'backend last\n server lost 127.0.0.1:9 check inter 100ms fall 1\n' >>$CONFIG
	serve_both
	$BALANCER start
	[ "$(ask '@1 show stat' | wc -c)" -gt 8400000 ]
	until_true 60 ends_with 190 10
	level 10 190
	reason_has "last/lost"
}

# bats test_tags=slow
@test "a program in a section of its own runs and ends with HAProxy" {
	printf 'global\n expose-deprecated-directives\n' >"$BATS_TEST_TMPDIR/new.cfg" # from 3.1 on
	! haproxy -c -f "$BATS_TEST_TMPDIR/new.cfg" 2>&1 | grep -q "unknown keyword" || : >"$BATS_TEST_TMPDIR/new.cfg"
	printf 'program api\n command /bin/sleep 1234\n' | cat "$BATS_TEST_TMPDIR/new.cfg" - $CONFIG >"$BATS_TEST_TMPDIR/all.cfg"
	cp "$BATS_TEST_TMPDIR/all.cfg" $CONFIG
	if haproxy -c -f $CONFIG 2>&1 | grep -q "unknown keyword 'program'"; then # from 3.3 on
		run --separate-stderr ! "$BALANCER" start
		reason_has "'program'"
		return
	fi
	serve_both
	$BALANCER start
	until_true 20 ends_with 0 10
	pgrep -f 'sleep 123[4]'
	$BALANCER stop
	run ! pgrep -f 'sleep 123[4]'
}

# bats test_tags=slow
@test "one that listens on UDP alone serves, and another on its port is a failure" {
	printf 'log-forward relay\n dgram-bind 127.0.0.1:5514\n log 127.0.0.1:5515 local0\n' >$CONFIG
	if haproxy -v | grep -q '^HA-Proxy version 2.2'; then # it has none yet
		run --separate-stderr ! "$BALANCER" start
		reason_has "'log-forward'"
		return
	fi
	$BALANCER start
	level 0 0
	level 10 0
	python3 - 3>&- <<-'PY' &
		import socket, time
		other = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
		other.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
		other.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
		other.bind(("127.0.0.1", 5514))
		time.sleep(60)
	PY
	echo $! >"$BATS_TEST_TMPDIR/other.pid"
	until_true 20 ends_with 1 10
	level 10 1
	reason_has "process $! (python3) listens on 127.0.0.1:5514/udp, too"
	$BALANCER stop
	refused 1 "(python3) listens"
}

@test "level 20 makes a request" {
	serve_both
	$BALANCER start
	until_true 20 ends_with 0 10
	export OCF_RESKEY_probe=$URL/health OCF_RESKEY_probe_text="I am"
	level 20 0
	OCF_RESKEY_probe_text="You are" level 20 1
	reason_has "does not serve: '$URL/health' answers without the text 'You are'"
	OCF_RESKEY_probe_status=204 level 20 1
	reason_has "answers 200, not 204"
	OCF_RESKEY_probe=http://127.0.0.1:8081/ level 20 1
	reason_has "cannot be reached: Connection refused"
	OCF_RESKEY_probe=http://127.0.0.1:8081/ level 10 0
}

# bats test_tags=slow,night
@test "one that is stopped by a signal fails in time, and can be ended" {
	serve_both
	$BALANCER start
	for who in master worker; do
		kill_and_wait -STOP --pid "$($who)"
		begin=$SECONDS
		META_timeout=4000 level 0 1
		reason_has "does not answer on its socket in time"
		((SECONDS - begin < 20))
		kill -CONT "$(master)" "$($who)" 2>/dev/null || true
		kill_and_wait -CONT -P "$(master)" || true
		until_true 20 ends_with 0 0
	done
	pids="$(master) $(worker)"
	kill_and_wait -STOP --pid $pids
	OCF_RESKEY_drain=500ms $BALANCER stop
	for pid in $pids; do
		ended "$pid"
	done
}

@test "a worker or a master that is killed is not running, and start makes it new" {
	serve_both
	for who in worker master; do
		$BALANCER start
		kill -KILL "$($who)"
		until_true 20 nobody_serves
		until_true 20 ends_with 7 0
	done
	$BALANCER start
	until_true 20 curl -fs $URL
}

# bats test_tags=slow
@test "one that has ended by itself is not running, and monitor says that nobody stopped it" {
	$BALANCER start
	pid=$(master)
	kill -KILL "$pid"
	until_true 20 ends_with 7 0
	level 0 7
	reason_has "has exited unexpectedly: its process "
	run --separate-stderr -7 $BALANCER monitor # a probe only asks
	[ -z "$stderr" ]
	$BALANCER stop
	level 0 7
	[ -z "$stderr" ]
	printf '%s\n' '#!/bin/sh' 'case $1 in -c) exit 0 ;; esac' \
		'echo "[NOTICE]   (9) : New worker (10) forked" >&2' \
		'echo "[ALERT]    (9) : cannot keep its promise" >&2' >"$BATS_TEST_TMPDIR/haproxy"
	chmod 755 "$BATS_TEST_TMPDIR/haproxy"
	OCF_RESKEY_binary=$BATS_TEST_TMPDIR/haproxy refused 1 "it exited immediately after starting: cannot keep its promise"
}

nobody_serves() {
	! curl -s -o /dev/null $URL
}

# Asks again and again, each time by a new connection, until the file is gone: "COUNT FAILED".
start_load() {
	touch /run/load
	python3 - >"$BATS_TEST_TMPDIR/load" 3>&- <<-'PY' &
		import http.client, os, threading
		count = failed = 0
		lock = threading.Lock()
		def run():
		    global count, failed
		    while os.path.exists("/run/load"):
		        good = False
		        try:
		            to = http.client.HTTPConnection("127.0.0.1", 8080, timeout=20)
		            to.request("GET", "/")
		            good = to.getresponse().status == 200
		            to.close()
		        except (OSError, http.client.HTTPException) as error:
		            print(repr(error))
		        with lock:
		            count += 1
		            failed += not good
		threads = [threading.Thread(target=run) for _ in range(2)]
		for thread in threads: thread.start()
		for thread in threads: thread.join()
		print(count, failed)
	PY
	load=$!
}

end_load() {
	rm /run/load
	wait $load
	read -r count failed < <(tail -n 1 "$BATS_TEST_TMPDIR/load")
}

# bats test_tags=slow,night
@test "reload under load makes a new generation and fails no request" {
	serve_both
	$BALANCER start
	until_true 20 ends_with 0 10
	start_load
	for i in {1..5}; do
		before=$(worker)
		$BALANCER reload
		[ "$(worker)" != "$before" ]
		[ "$(reloads)" = "$i" ]
	done
	$BALANCER reload-agent
	end_load
	[ "$count" -gt 20 ]
	[ "$failed" = 0 ] || fail "$(cat "$BATS_TEST_TMPDIR/load")"
}

# Runs an action several times at once: each must succeed.
at_once() { # ACTION
	local job jobs=()
	for _ in 1 2 3; do
		$BALANCER "$1" 3>&- &
		jobs+=($!)
	done
	for job in "${jobs[@]}"; do
		wait "$job"
	done
}

# bats test_tags=slow
@test "a person and the cluster at once: one balancer, a reload each, and a stop" {
	serve_both
	at_once start
	[ "$(pgrep -cf "haproxy.*-f $CONFIG")" = 2 ]
	until_true 20 ends_with 0 10
	at_once reload
	[ "$(reloads)" = 3 ]
	level 10 0
	at_once stop
	nobody_serves
	[ -z "$(ls /run/relevo)" ]
}

# bats test_tags=slow
@test "a monitor that meets a reload is not misled" {
	serve_both
	$BALANCER start
	until_true 20 ends_with 0 10
	(
		for _ in {1..5}; do
			$BALANCER reload || touch "$BATS_TEST_TMPDIR/failed"
		done
	) 3>&- &
	while kill -0 $! 2>/dev/null; do
		level 0 0
		level 10 0
	done
	[ ! -e "$BATS_TEST_TMPDIR/failed" ]
}

# bats test_tags=slow
@test "who may not see its processes is not told that it does not run" {
	$BALANCER start
	as_nobody="setpriv --reuid 65534 --regid 65534 --clear-groups"
	UNDER=$as_nobody run --separate-stderr -1 $BALANCER monitor
	reason_has "Permission denied"
	UNDER=$as_nobody OCF_RESKEY_drain=0 META_timeout=4000 run --separate-stderr -1 $BALANCER stop
	level 0 0
}

# bats test_tags=slow
@test "reload with a configuration that is wrong leaves the old one running and says why" {
	serve_both
	$BALANCER start
	before=$(worker)
	sed -i 's/ balance roundrobin/ ballance roundrobin/' $CONFIG
	run --separate-stderr -1 $BALANCER reload
	reason_has "cannot reload balancer '$CONFIG': parsing [$CONFIG:14] : unknown keyword 'ballance'"
	run --separate-stderr -0 $BALANCER reload-agent
	reason_has "parsing [$CONFIG:14]"
	[ "$(worker)" = "$before" ]
	level 0 0
	ask reload # by somebody else, who did not look
	until_true 20 ends_with 190 0
	level 0 190
	reason_has "uses its previous configuration"
	OCF_RESKEY_min_up=3 level 10 190 # a restart would end in a start that fails
	kill -0 "$before"
	curl -fs $URL
	write_config >$CONFIG
	$BALANCER reload
	level 0 0
}

@test "reload by hand with another configuration is refused, and the cluster's is no failure" {
	$BALANCER start
	cp $CONFIG "$BATS_TEST_TMPDIR/other.cfg"
	for other in "$BATS_TEST_TMPDIR/other.cfg" /nonexistent "$CONFIG $BATS_TEST_TMPDIR/other.cfg"; do
		run --separate-stderr -1 $BALANCER reload config="$other"
		reason_has "cannot reload balancer '$other': the running process uses '$CONFIG' (stop and start it to use another file)"
	done
	[ "$(reloads)" = 0 ]
	run --separate-stderr -0 $BALANCER reload-agent config=/nonexistent
	[ -z "$stderr" ]
	ln -s $CONFIG "$BATS_TEST_TMPDIR/link.cfg"
	$BALANCER reload config="$BATS_TEST_TMPDIR/link.cfg"
	env -u OCF_RESKEY_config $BALANCER reload
	[ "$(reloads)" = 3 ]
	level 0 0
}

# bats test_tags=slow,night
@test "a HAProxy without its master's socket is told from one with a prefix before that" {
	printf '%s\n' '#!/bin/bash' 'for word; do case $word in -S) skip=1 ;; *) [ "$skip" ] || words+=("$word"); skip= ;; esac; done' \
		'exec haproxy "${words[@]}"' >"$BATS_TEST_TMPDIR/haproxy"
	chmod +x "$BATS_TEST_TMPDIR/haproxy"
	export OCF_RESKEY_binpath=$BATS_TEST_TMPDIR/haproxy META_timeout=8000
	run --separate-stderr -1 $BALANCER start
	reason_has "does not listen on its socket"
	[[ $stderr != *unix-bind* ]]
}

# bats test_tags=slow
@test "a reload that fails on a port which another process has names that" {
	serve_both
	$BALANCER start
	python3 -m http.server -b 127.0.0.1 8088 >/dev/null 2>&1 3>&- &
	echo $! >"$BATS_TEST_TMPDIR/other.pid"
	until_true 20 curl -s -o /dev/null http://127.0.0.1:8088
	listens_on "bind 127.0.0.1:8080" "bind 127.0.0.1:8087-8089"
	run --separate-stderr -1 $BALANCER reload
	reason_has "its previous configuration stays in use: "
	if haproxy -v | grep -qE '^HA-?Proxy version 2\.[0-6]\.'; then
		reason_has "process $! (python3) listens on 127.0.0.1:8088"
	else
		reason_has "127.0.0.1:8088"
	fi
	level 0 190
	reason_has "127.0.0.1:8088"
	curl -fs $URL
}

# bats test_tags=slow
@test "stop lets sessions end, and ends those that do not, of older generations, too" {
	serve_both
	$BALANCER start
	until_true 20 ends_with 0 10
	curl -fs -o /dev/null $URL/slow 3>&- &
	until_true 20 has_sessions
	$BALANCER stop
	wait $!
	$BALANCER start
	until_true 20 ends_with 0 10
	exec 9<>/dev/tcp/127.0.0.1/8080
	printf 'GET / HTTP/1.1\r\n' >&9 # and no more of it
	until_true 20 has_connections
	old=$(worker)
	$BALANCER reload
	ask 'show proc' | grep -q "^$old "
	pids="$(master) $(worker) $old"
	OCF_RESKEY_drain=0 $BALANCER stop
	for pid in $pids; do
		ended "$pid"
	done
	[ -z "$(cat <&9)" ] # closed or reset, without an answer
	exec 9>&-
}

has_connections() {
	ask '@1 show stat' | grep -q '^web,FRONTEND,[^,]*,[^,]*,[1-9]'
}

has_sessions() {
	ask '@1 show stat' | grep -q '^guests,BACKEND,[0-9]*,[0-9]*,[1-9]'
}

# bats test_tags=slow
@test "stop needs no configuration, and a wrong parameter does not keep it from the evidence" {
	serve_both
	$BALANCER start
	pid=$(master)
	rm $CONFIG
	level 0 0
	OCF_RESKEY_min_up=x level 0 0
	OCF_RESKEY_config=nonsense OCF_RESKEY_program=x $BALANCER stop
	ended "$pid"
	write_config >$CONFIG
	$BALANCER start
	rm -r /run/relevo # as a reboot does; its process does not outlive one
	META_timeout=4000 level 0 1
	$BALANCER stop
	nobody_serves
	# With a configuration that is not understood, another one's process is nobody's.
	haproxy -D -p "$BATS_TEST_TMPDIR/foreign.pid" -f $CONFIG 3>&-
	OCF_RESKEY_config=nonsense $BALANCER stop
	curl -fs $URL
}

# bats test_tags=slow
@test "a stale pid file does no harm, whosever pid it has" {
	sleep 1000 3>&- &
	echo $! >"$BATS_TEST_TMPDIR/sleep.pid"
	export OCF_RESKEY_pid=$BATS_TEST_TMPDIR/stale
	for pid in $! 99999999 nonsense; do
		echo "$pid" >"$BATS_TEST_TMPDIR/stale"
		run --separate-stderr -7 $BALANCER monitor
		$BALANCER stop
		kill -0 $!
		echo "$pid" >"$BATS_TEST_TMPDIR/stale"
		$BALANCER start
		level 0 0
		$BALANCER stop
	done
}

@test "one that was started otherwise is found by its configuration" {
	serve_both
	haproxy -D -p "$BATS_TEST_TMPDIR/adopted.pid" -f $CONFIG 3>&-
	run --separate-stderr -0 $BALANCER monitor
	level 10 190
	reason_has "has no control socket that reports the state of its servers"
	run --separate-stderr -1 $BALANCER reload
	reason_has "no master CLI socket"
	$BALANCER stop
	nobody_serves
	haproxy -W -D -p "$BATS_TEST_TMPDIR/adopted.pid" -S "$BATS_TEST_TMPDIR/m.sock,mode,600" -f $CONFIG 3>&-
	until_true 20 $BALANCER monitor
	until_true 20 ends_with 0 10
	$BALANCER stop
	nobody_serves
}

@test "peers that are not connected are named" {
	printf 'peers nodes\n bind 127.0.0.1:1234\n server me\n server other 127.0.0.1:1235\n' >>$CONFIG
	sed -i 's/ balance roundrobin/&\n stick-table type ip size 1k peers nodes\n stick on src/' $CONFIG
	export OCF_RESKEY_extraconf="-L me"
	serve_both
	$BALANCER start
	until_true 20 ends_with 190 10
	level 10 190
	reason_has "has peers that are not connected: other"
	sed 's/:8080/:8081/; s/1234/1236/; s/bind 127.0.0.1:1236/bind 127.0.0.1:1235/
		s/server me/server me 127.0.0.1:1234/; s/server other.*/server other/' $CONFIG >"$BATS_TEST_TMPDIR/other.cfg"
	haproxy -D -L other -p "$BATS_TEST_TMPDIR/other.pid" -f "$BATS_TEST_TMPDIR/other.cfg" 3>&-
	until_true 30 ends_with 0 10
}

has_stuck() { # INSTANCE: its table has the client, with the second server
	INSTANCE=$1 ask '@1 show table guests' | grep -qE 'key=127.0.0.1 .*server_(key|name)=two' # name: HAProxy 2.2
}

# bats test_tags=night
@test "a sticky client keeps its server over a reload that renumbers the servers, and when its balancer is killed" {
	local other=$BATS_TEST_TMPDIR/other.cfg
	printf 'peers nodes\n peer %s 127.0.0.1:1234\n peer other 127.0.0.1:1235\n' "$(uname -n)" >>$CONFIG
	sed -i 's/ balance roundrobin/ balance first\n stick-table type ip size 1k peers nodes\n stick on src/' $CONFIG
	sed 's/:8080/:8081/; s/^global/&\n localpeer other/' $CONFIG >"$other"
	serve_both
	$BALANCER start
	OCF_RESOURCE_INSTANCE=other OCF_RESKEY_config=$other $BALANCER start
	until_true 30 ends_with 0 10
	ask '@1 set server guests/one state maint'
	[ "$(curl -fs $URL)" = "I am two" ]
	sed -i 's/^ server one.*/ server new 127.0.0.1:9001\n&/' $CONFIG
	$BALANCER reload
	until_true 20 has_stuck web
	[ "$(curl -fs $URL)" = "I am two" ]
	until_true 20 has_stuck other
	kill_and_wait -KILL --pid "$(worker)"
	[ "$(curl -fs http://127.0.0.1:8081)" = "I am two" ]
}

# bats test_tags=night
@test "two balancers with cpus=auto run on a host of one or two cores, on addresses that come later" {
	local cores other=$BATS_TEST_TMPDIR/other.cfg
	sed 's/bind .*/bind [2001:db8::80]:8080 transparent/' $CONFIG >"$other"
	serve_both
	ip link add pinned0 up type bridge
	ip address add 198.51.100.1/24 dev pinned0
	export OCF_RESKEY_cpus=auto OCF_RESKEY_nic=198.51.100.80
	for cores in 1 2; do
		export HWLOC_SYNTHETIC="core:$cores pu:1"
		$BALANCER start
		OCF_RESOURCE_INSTANCE=other OCF_RESKEY_config=$other $BALANCER start
		curl -fs $URL
		$BALANCER stop
		ip address add 2001:db8::80/64 dev lo nodad
		curl -fs 'http://[2001:db8::80]:8080'
		ip address del 2001:db8::80/64 dev lo
		[ "$(tr -d '0,\n' </sys/class/net/pinned0/queues/rx-0/rps_cpus)" = "${cores#1}" ]
		OCF_RESOURCE_INSTANCE=other OCF_RESKEY_config=$other $BALANCER stop
		[ -z "$(tr -d '0,\n' </sys/class/net/pinned0/queues/rx-0/rps_cpus)" ]
	done
	ip link del pinned0
	$BALANCER start
	$BALANCER stop
	[ -z "$(ls /run/relevo)" ]
}

@test "on a host with more than 1024 CPUs it starts unpinned, and validate-all says why" {
	for cpus in auto 0; do
		export HWLOC_SYNTHETIC='package:2 l3:33 core:8 pu:2' OCF_RESKEY_cpus=$cpus
		$BALANCER start
		OCF_CHECK_LEVEL=10 run -0 $BALANCER validate-all
		[[ $output == *1024* ]]
		run -1 grep -r cpu-map /run/relevo
		$BALANCER stop
	done
}

@test "its files are as many as it is told" {
	OCF_RESKEY_maxfiles=2048 $BALANCER start
	grep -qE '^Max open files +[0-9]+ +2048 ' "/proc/$(master)/limits"
}

# hwloc is told of another machine: four nodes of four cores.
OPTERON="numa:4 l3:1 core:4 pu:1"

# bats test_tags=slow
@test "validate-all at level 10 prints where threads and packets would go, and changes nothing" {
	export OCF_CHECK_LEVEL=10 HWLOC_SYNTHETIC=$OPTERON
	plan() { # CPUS WORDS
		OCF_RESKEY_cpus=$1 run --separate-stderr -0 $BALANCER validate-all
		[ "$output" = "$2" ] || fail "$1: $output"
	}
	plan off ""
	plan auto "threads on 0/1/4/5"
	plan 4,5,0,1 "threads on 4/5/0/1"
	OCF_RESKEY_threads=2 plan auto "threads on 0/1"
	OCF_RESKEY_threads=40 plan auto "this node has too few cores without network interrupts for 40 threads"
	sed -i 's/^global/&\n nbthread 3/' $CONFIG
	plan auto "threads on 0/1/4"
	OCF_RESKEY_nic=lo plan 0,1,4,5 "threads on 0/1/4, packets of 'lo' on 2-3,6-7 (mask cc)"
	[ ! -e /run/relevo ] || [ -z "$(ls /run/relevo)" ]
}

@test "bad CPU lists, a link that is not there and a cpu-map of its own are refused" {
	for list in 5-2 1,1 x 1, 0-9999; do
		OCF_RESKEY_cpus=$list run --separate-stderr -6 $BALANCER start
		reason_has "'cpus' is '$list', which"
	done
	OCF_RESKEY_cpus=0,500 refused 5 "CPU 500 of cpus '0,500' is not on this node or not online"
	OCF_RESKEY_cpus=0 OCF_RESKEY_nic=nothing0 refused 1 "nic 'nothing0': there is no such link"
	sed -i 's/^global/&\n cpu-map 1\/1 0/' $CONFIG
	OCF_RESKEY_cpus=0 refused 2 "has a cpu-map, which conflicts with parameter 'cpus'"
	OCF_RESKEY_cpus=off $BALANCER start
}

placed() { # LIST: of the worker's only thread that serves
	grep -qx "Cpus_allowed_list:	$1" /proc/"$(worker)"/task/*/status
}

# bats test_tags=slow
@test "threads and packets are placed, stay so over reloads, and are as before after stop" {
	ip link add steered0 type veth peer name steered1
	queue=/sys/class/net/steered0/queues/rx-0/rps_cpus
	flows=${queue%cpus}flow_cnt
	echo 64 >$flows
	before=$(cat $queue)
	serve_both
	# The mask depends on the topology: on this machine CPUs 0 and 1 may be threads of one core.
	export OCF_RESKEY_cpus=0 OCF_RESKEY_nic=steered0 HWLOC_SYNTHETIC="core:2 pu:1"
	$BALANCER start
	placed 0
	[ "$(cat $flows)" = 0 ]
	[ "$(tr -d '0,\n' <$queue)" = 2 ] || fail "$(cat $queue)"
	$BALANCER reload
	placed 0
	OCF_RESKEY_cpus=1 $BALANCER reload-agent
	placed 1
	[ "$(tr -d '0,\n' <$queue)" = 1 ]
	OCF_RESKEY_cpus=off $BALANCER reload-agent
	run ! placed 1
	[ "$(cat $queue)" = "$before" ]
	$BALANCER reload-agent
	[ "$(cat $queue)" != "$before" ]
	$BALANCER stop
	[ "$(cat $queue)" = "$before" ]
	[ "$(cat $flows)" = 64 ]
	[ -z "$(ls /run/relevo)" ]
	ip link del steered0
}

has_threads() { # COUNT
	local threads=(/proc/"$(worker)"/task/*)
	[ ${#threads[@]} = "$1" ]
}

# Only these versions take nbthread in the last file, too.
is_haproxy_26() {
	haproxy -v | grep -qE '^HA-?Proxy version 2\.[0-6]\.'
}

# The real HAProxy with a rule that versions from 2.7 on have.
write_strict_haproxy() {
	cat >"$BATS_TEST_TMPDIR/strict" <<-'END'
		#!/bin/bash
		for word; do
			if [ "$last" = -f ] && [ "$seen" ] && grep -q nbthread "$word"; then
				echo "[ALERT] (1) : config : parsing [$word:3] : 'nbthread' not allowed if a non-global section was previously defined." >&2
				exit 1
			fi
			[ "$last" != -f ] || ! grep -qE '^(defaults|listen|frontend|backend)' "$word" || seen=yes
			last=$word
		done
		exec haproxy "$@"
	END
	chmod 755 "$BATS_TEST_TMPDIR/strict"
}

@test "nbthread comes before the first section that is not global" {
	write_strict_haproxy
	export OCF_RESKEY_binary=$BATS_TEST_TMPDIR/strict OCF_RESKEY_cpus=0
	printf 'frontend more\n mode http\n bind 127.0.0.1:8088\n timeout client 1s\n' >"$BATS_TEST_TMPDIR/more.cfg"
	export OCF_RESKEY_extraconf="-f $BATS_TEST_TMPDIR/more.cfg"
	$BALANCER start
	placed 0
	OCF_RESKEY_cpus=1 $BALANCER reload-agent
	placed 1
	$BALANCER stop
	unset OCF_RESKEY_extraconf
	sed -i 's/^global/&\n nbthread 2/' $CONFIG
	$BALANCER start
	OCF_RESKEY_threads=1 $BALANCER reload
	has_threads 2
	placed 0
	$BALANCER stop
	[ -z "$(ls /run/relevo)" ]
}

@test "threads has priority over the configuration's nbthread up to HAProxy 2.6" {
	sed -i 's/^global/&\n nbthread 2/' $CONFIG
	OCF_RESKEY_cpus=0 $BALANCER start
	has_threads 2
	OCF_RESKEY_cpus=0 OCF_RESKEY_threads=1 $BALANCER reload
	if is_haproxy_26; then
		has_threads 1
	else
		has_threads 2
	fi
}

@test "one that an older agent started reads the CPUs from its last file, if HAProxy can" {
	mkdir -p /run/relevo
	echo "# written by ocf:relevo:balancer at each start and reload" >/run/relevo/balancer-web.cfg
	haproxy -W -D -p /run/relevo/balancer-web.pid -S /run/relevo/balancer-web.sock \
		-f $CONFIG -f /run/relevo/balancer-web.cfg 3>&-
	until_true 20 ends_with 0 0
	if is_haproxy_26; then
		OCF_RESKEY_cpus=0 $BALANCER reload
		placed 0
	else
		OCF_RESKEY_cpus=0 run --separate-stderr -1 $BALANCER reload
		reason_has "(stop and start it once)"
		level 0 0
	fi
	$BALANCER stop
	[ -z "$(ls /run/relevo)" ]
}

# A FAKE of HAProxy's master for versions other than the installed one: it answers with the file "proc"
# or "logs", where MASTER and WORKER stand for its processes, and to "reload" with "busy". With a file
# "early" it listens on its socket before it goes to the background; with a file "silent" its newest
# worker does not answer.
write_master() {
	cat >"$BATS_TEST_TMPDIR/master.py" <<-'PY'
		import contextlib, os, socket, sys, time
		words, folder = sys.argv, os.path.dirname(sys.argv[0])
		if "-c" in words:
		    sys.exit()
		def listen():
		    master = socket.socket(socket.AF_UNIX)
		    master.bind(words[words.index("-S") + 1])
		    master.listen()
		    return master
		web = socket.create_server(("127.0.0.1", 8080))
		master = listen() if os.path.exists(folder + "/early") else None
		if os.fork():
		    os._exit(0)
		os.setsid()
		master = master or listen()
		main = os.getpid()
		worker = os.fork()
		while not worker:
		    time.sleep(0.1)
		    if os.getppid() != main:
		        os._exit(0)
		web.close()
		with open(words[words.index("-p") + 1], "w") as file:
		    file.write(f"{main}\n")
		while True:
		    link, _ = master.accept()
		    command = link.recv(1000)
		    if b"@1" in command and os.path.exists(folder + "/silent"):
		        silent = link
		        continue
		    name = "/logs" if b"startup-logs" in command else "/proc"
		    if command == b"reload\n" and os.path.exists(folder + "/busy"):
		        name = "/busy"
		    with open(folder + name) as file:
		        text = file.read()
		    with contextlib.suppress(OSError): # who asked may have given up
		        link.sendall(text.replace("MASTER", str(main)).replace("WORKER", str(worker)).encode())
		    link.close()
	PY
	printf '%s\n' '#!/bin/bash' "exec -a haproxy python3 $BATS_TEST_TMPDIR/master.py \"\$@\"" >"$BATS_TEST_TMPDIR/haproxy"
	chmod 755 "$BATS_TEST_TMPDIR/haproxy"
	export OCF_RESKEY_binary=$BATS_TEST_TMPDIR/haproxy OCF_RESKEY_pid=$BATS_TEST_TMPDIR/master.pid
}

@test "HAProxy 2.4: who listened on its socket has ended, and a reload that failed makes its worker an old one" {
	write_master
	cd "$BATS_TEST_TMPDIR"
	touch early
	cat >proc <<-END
		#<PID>          <type>          <relative PID>  <reloads>       <uptime>        <version>
		MASTER          master          0               0               0d00h00m00s     2.4.0-6cbbecf09
		# workers
		WORKER          worker          1               0               0d00h00m00s     2.4.0-6cbbecf09
		# programs

		Pid: WORKER
		CurrConns: 0
		Stopping: 0

	END
	echo "Unknown command, but maybe one of the following ones is a better match:" >logs
	META_timeout=8000 $BALANCER start
	level 0 0
	cat >proc <<-END
		#<PID>          <type>          <relative PID>  <reloads>       <uptime>        <version>
		MASTER          master          0               1               0d00h00m00s     2.4.0-6cbbecf09
		# workers
		# old workers
		WORKER          worker          [was: 1]        1               0d00h00m00s     2.4.0-6cbbecf09
		# programs

		Pid: WORKER
		CurrConns: 0
		Stopping: 0

	END
	level 0 190
	reason_has "uses its previous configuration, because its last reload failed"
	$BALANCER stop
}

write_first_proc() { # what HAProxy 3.1 says of itself before any reload
	cat >proc <<-END
		#<PID>          <type>          <reloads>       <uptime>        <version>
		MASTER          master          0 [failed: 0]   0d00h00m01s     3.1.0-f2b97918e
		# workers
		WORKER          worker          0               0d00h00m01s     3.1.0-f2b97918e

		Pid: WORKER
		CurrConns: 0
		Stopping: 0

	END
}

write_second_proc() { # what it says while a new worker reads the configuration
	cat >proc <<-END
		#<PID>          <type>          <reloads>       <uptime>        <version>
		MASTER          master          1 [failed: 0]   0d00h00m02s     3.1.0-f2b97918e
		# workers
		99999           worker          0               0d00h00m01s     3.1.0-f2b97918e
		# old workers
		WORKER          worker          1               0d00h00m01s     3.1.0-f2b97918e

		Pid: WORKER
		CurrConns: 0
		Stopping: 0

	END
}

@test "HAProxy 3.1: after a reload that failed an old worker serves, and monitor says what is wrong" {
	write_master
	cd "$BATS_TEST_TMPDIR"
	write_first_proc
	$BALANCER start
	level 0 0
	cat >proc <<-END
		#<PID>          <type>          <reloads>       <uptime>        <version>
		MASTER          master          1 [failed: 1]   0d00h00m02s     3.1.0-f2b97918e
		# workers
		# old workers
		WORKER          worker          1               0d00h00m01s     3.1.0-f2b97918e

		Pid: WORKER
		CurrConns: 0
		Stopping: 0

	END
	cat >logs <<-END
		[NOTICE]   (18) : Initializing new worker (40)
		[ALERT]    (40) : config : parsing [$CONFIG:14] : unknown keyword 'ballance' in 'backend' section
		[ALERT]    (40) : config : Fatal errors found in configuration.
		[WARNING]  (18) : Failed to load worker!

	END
	level 0 190
	reason_has "because its last reload failed: parsing [$CONFIG:14] : unknown keyword 'ballance'"
	$BALANCER stop
}

# bats test_tags=slow
@test "HAProxy 3.1: while a new worker reads the configuration it does not answer, and the old one serves" {
	write_master
	cd "$BATS_TEST_TMPDIR"
	write_first_proc
	$BALANCER start
	write_second_proc
	touch silent
	META_timeout=4000 level 0 190
	reason_has "is still reloading, since 20"
	sed -i 's/Stopping: 0/Stopping: 1/' proc
	META_timeout=4000 level 0 1
	reason_has "does not answer on its socket in time"
	rm silent
	$BALANCER stop
}

# bats test_tags=night,slow
@test "a reload that HAProxy puts off, as another one runs, restarts nothing but is repeated by hand" {
	write_master
	cd "$BATS_TEST_TMPDIR"
	write_first_proc
	$BALANCER start
	write_second_proc
	echo "Another reload is still in progress." >busy
	export META_timeout=8000
	run --separate-stderr -0 $BALANCER reload-agent
	reason_has "an earlier reload is still under way (try again afterwards)"
	run --separate-stderr -1 $BALANCER reload
	reason_has "an earlier reload is still under way (try again afterwards)"
	flock -o /run/relevo/balancer-web.lock sleep 20 3>&- &
	echo $! >"$BATS_TEST_TMPDIR/lock.pid"
	until_true 20 test -e /run/relevo/balancer-web.lock
	run --separate-stderr -0 $BALANCER reload-agent
	reason_has "another start, stop or reload of it is still running"
	run --separate-stderr -1 $BALANCER reload
}

@test "ocf-tester passes it" {
	run ocf-tester -n web -o "config=$CONFIG" $AGENTS/balancer
	[ "$status" = 0 ] || fail "$output"
	[[ $output == *"passed all tests"* ]]
}

# bats test_tags=slow
@test "whatever pacemaker's front ends ask of it is answered" {
	run crm_resource --validate --class ocf --provider relevo --agent balancer --option "config=$CONFIG" \
		--option cpus=auto
	[ "$status" = 0 ] || fail "$output"
	run pcs resource describe ocf:relevo:balancer
	[ "$status" = 0 ] || fail "$output"
	[[ $output == *"min_up"* ]]
}
