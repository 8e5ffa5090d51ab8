#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# balancer-examples: what HAProxy's guides set up, each as a small configuration: it starts, is well at level 10,
# reloads and stops, and HAProxy answers as it should.
load ../../support/node.bash

export FULL_REASONS=1
BALANCER=$AS_PACEMAKER/balancer
CONFIG=/etc/balancer.cfg

setup() {
	unset "${!OCF_@}"
	export OCF_RESKEY_config=$CONFIG OCF_RESOURCE_INSTANCE=web
	export META_timeout=60000 META_interval=10000
	cat >"$BATS_TEST_TMPDIR/server.cfg" <<-'END'
		defaults
		 mode http
		 timeout connect 1s
		 timeout client 20s
		 timeout server 20s
		frontend server
		 bind 127.0.0.1:9001
		 bind 127.0.0.1:9002
		 http-request return status 200 content-type text/plain string server
	END
	haproxy -D -p "$BATS_TEST_TMPDIR/server.pid" -f "$BATS_TEST_TMPDIR/server.cfg" 3>&-
}

teardown() {
	local pid
	for pid in $(pidof haproxy); do
		kill_and_wait -KILL --pid "$pid" || true
	done
	rm -rf /run/relevo
}

is_well() {
	OCF_CHECK_LEVEL=10 $BALANCER monitor
}

# The configuration on standard input, behind the usual defaults: starts, answers, reloads and stops.
lives() { # WORDS URL AND OPTIONS OF curl
	{
		printf 'defaults\n mode http\n timeout connect 2s\n timeout client 20s\n timeout server 20s\n'
		cat
	} >$CONFIG
	run --separate-stderr $BALANCER start
	[ "$status" = 0 ] || fail "$stderr"
	until_true 20 is_well
	[[ "$(curl -sk -m 10 "${@:2}")" == *"$1"* ]] || fail "no '$1' from ${*:2}"
	$BALANCER reload
	until_true 20 is_well
	[[ "$(curl -sk -m 10 "${@:2}")" == *"$1"* ]]
	$BALANCER stop
	run -7 $BALANCER monitor
}

make_certificate() { # DAYS
	openssl req -x509 -newkey rsa:2048 -nodes -days "$1" -subj /CN=web -keyout "$BATS_TEST_TMPDIR/key" \
		-out "$BATS_TEST_TMPDIR/crt" 2>/dev/null
	cat "$BATS_TEST_TMPDIR/crt" "$BATS_TEST_TMPDIR/key" >"$BATS_TEST_TMPDIR/web.pem"
}

@test "a proxy for one server, in two sections and in one" {
	lives server http://127.0.0.1:8080 <<-END
		frontend web
		 bind *:8080
		 default_backend servers
		backend servers
		 server one 127.0.0.1:9001 maxconn 32
	END
	lives server http://127.0.0.1:8080 <<-END
		listen web
		 bind *:8080
		 server one 127.0.0.1:9001 maxconn 32
	END
}

@test "TLS ends at the balancer, and plain HTTP is sent there" {
	make_certificate 30
	lives server https://127.0.0.1:8443 <<-END
		frontend web
		 bind :8080
		 bind :8443 ssl crt $BATS_TEST_TMPDIR/web.pem alpn h2,http/1.1
		 http-request redirect scheme https unless { ssl_fc }
		 http-response set-header Strict-Transport-Security max-age=60
		 default_backend servers
		backend servers
		 option forwardfor
		 server one 127.0.0.1:9001 check inter 100ms
	END
}

@test "a certificate that runs out soon is named, if that is asked for" {
	for kind in good "soon out"; do
		make_certificate $([ "$kind" = good ] && echo 60 || echo 5)
		mv "$BATS_TEST_TMPDIR/web.pem" "$BATS_TEST_TMPDIR/$kind.pem"
	done
	cat >$CONFIG <<-END
		defaults
		 mode http
		 timeout connect 1s
		 timeout client 1s
		 timeout server 1s
		frontend web
		 bind :8443 ssl crt "$BATS_TEST_TMPDIR/good.pem" crt "$BATS_TEST_TMPDIR/soon out.pem"
		 http-request return status 200
	END
	$BALANCER start
	is_well
	OCF_RESKEY_certificate_days=2 is_well
	OCF_CHECK_LEVEL=10 OCF_RESKEY_certificate_days=14 run --separate-stderr -190 $BALANCER monitor
	reason_has "has certificates that expire soon: soon out.pem on $(date -u -d '+5 days' +%F)"
	OCF_CHECK_LEVEL=10 OCF_RESKEY_certificate_days=90 run --separate-stderr -190 $BALANCER monitor
	[[ $stderr == *good.pem*soon* ]]
	$BALANCER stop
}

@test "paths and hosts choose the backend" {
	lives server http://127.0.0.1:8080/static/x <<-END
		frontend web
		 bind :8080
		 acl is_static path_beg /static /images
		 use_backend static if is_static
		 use_backend %[req.hdr(host),lower,word(1,:)]
		 default_backend none
		backend static
		 balance roundrobin
		 server one 127.0.0.1:9001 check inter 100ms
		backend none
		 http-request deny deny_status 404
	END
}

@test "sessions stick by a cookie, and health is asked for by HTTP" {
	lives 'ROUTE=' -D - http://127.0.0.1:8080 <<-END
		listen web
		 bind :8080
		 balance leastconn
		 cookie ROUTE insert indirect nocache
		 option httpchk GET /health
		 http-check expect status 200
		 default-server check inter 100ms fall 3 rise 1
		 server one 127.0.0.1:9001 cookie one
		 server two 127.0.0.1:9002 cookie two
		 server spare 127.0.0.1:9002 backup
	END
}

@test "connections of TCP are passed on, with the client's address in front" {
	lives server http://127.0.0.1:8080 <<-END
		listen inner
		 bind 127.0.0.1:8090 accept-proxy
		 server one 127.0.0.1:9001
		listen outer
		 mode tcp
		 option tcplog
		 bind :8080
		 timeout tunnel 1h
		 server inner 127.0.0.1:8090 send-proxy-v2 check inter 100ms
	END
}

@test "who asks too often is refused, and the statistics have a page" {
	lives Statistics http://127.0.0.1:8404/stats <<-END
		frontend web
		 bind :8080
		 stick-table type ip size 10k expire 30s store http_req_rate(10s)
		 http-request track-sc0 src
		 http-request deny deny_status 429 if { sc_http_req_rate(0) gt 20 }
		 default_backend servers
		backend servers
		 server one 127.0.0.1:9001
		frontend stats
		 bind :8404
		 stats enable
		 stats uri /stats
		 stats refresh 10s
	END
}

@test "answers are compressed and kept, and a Unix socket leads from one proxy to the next" {
	lives server http://127.0.0.1:8080 <<-END
		cache small
		 total-max-size 4
		 max-age 60
		frontend web
		 bind :8080 name web
		 compression algo gzip
		 compression type text/plain
		 http-request cache-use small
		 http-response cache-store small
		 default_backend next
		backend next
		 server next unix@$BATS_TEST_TMPDIR/next.sock
		listen next-one
		 bind unix@$BATS_TEST_TMPDIR/next.sock mode 600
		 server one 127.0.0.1:9001
	END
}

@test "Debian's own haproxy.cfg and default file work as they are, beside a file with a site" {
	[ -e /etc/debian_version ] && [ -e /etc/haproxy/haproxy.cfg ] || skip "needs Debian's haproxy"
	mkdir -p /run/haproxy # as its tmpfiles.d does at boot
	printf 'listen web\n bind 127.0.0.1:8080\n server one 127.0.0.1:9001 check inter 100ms\n' >"$BATS_TEST_TMPDIR/site.cfg"
	export OCF_RESKEY_config="/etc/haproxy/haproxy.cfg $BATS_TEST_TMPDIR/site.cfg"
	$BALANCER start
	until_true 20 is_well
	[ "$(curl -s -m 10 http://127.0.0.1:8080)" = server ]
	$BALANCER reload
	is_well
	$BALANCER stop
	run -7 $BALANCER monitor
}
