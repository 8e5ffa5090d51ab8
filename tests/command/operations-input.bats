#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# operations-input: what notify, verify, recover, shutdown and backup --all refuse, and the delivery of a
# message to a real mail server and webhook. The suites operations and operations-qnetd have real clusters.
load ../support/node.bash

setup_file() {
	is_throw_away
	ip link set lo up
	/usr/bin/python3 -B "$TESTS/support/receivers.py" 127.0.0.1 "$BATS_FILE_TMPDIR" >/dev/null 2>&1 3>&- &
	echo $! >"$BATS_FILE_TMPDIR/pid"
	until_true 20 test -e "$BATS_FILE_TMPDIR/ready"
}

teardown_file() {
	kill "$(cat "$BATS_FILE_TMPDIR/pid")"
}

setup() {
	cd "$BATS_FILE_TMPDIR" || return
	rm -f mail webhook refuse
	export no_proxy=127.0.0.1
}

refused() { # WORDS ARGUMENT...
	run -2 relevo "${@:2}"
	[[ $output == *"$1"* && ${#lines[@]} = 1 ]] || fail "${*:2}: $output"
}

send_test() { # JSON MEMBERS
	echo "{\"version\": 1, $1}" >settings
	relevo notify --test-file="$PWD/settings"
}

# Two hosts, and the VM web on the DRBD resource r0. Each further argument is a transient attribute of kvm-01.
write_cib() { # META-ATTRIBUTE of the mirror, ATTRIBUTE...
	local pair pairs= mark="op-status='0' transition-key='2:5:0:11111111-1111-1111-1111-111111111111'"
	for pair in "${@:2}"; do
		pairs+="<nvpair id='${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"
	done
	cat >cib.xml <<-END
		<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.7' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1' dc-uuid='1'>
		<configuration><crm_config/><nodes><node id='1' uname='kvm-01'/><node id='2' uname='kvm-02'/></nodes><resources>
		<primitive id='web' class='ocf' provider='relevo' type='domain'>
			<instance_attributes id='w'><nvpair id='w1' name='mirrors' value='r0'/></instance_attributes>
			<meta_attributes id='x'><nvpair id='x1' name='relevo-last-backup' value='1 $(($(date +%s) - 7200))'/></meta_attributes></primitive>
		<clone id='m0'><primitive id='p0' class='ocf' provider='relevo' type='mirror'>
			<instance_attributes id='m'><nvpair id='m1' name='drbd_resource' value='r0'/></instance_attributes>
			<meta_attributes id='v'><nvpair id='v1' name='relevo-last-verify' value='$1'/></meta_attributes></primitive></clone>
		</resources><constraints/></configuration><status>
		<node_state id='1' uname='kvm-01' in_ccm='true' crmd='online' join='member' expected='member'>
			<transient_attributes id='1'><instance_attributes id='status-1'>$pairs</instance_attributes></transient_attributes>
			<lrm id='1'><lrm_resources><lrm_resource id='p0' class='ocf' provider='relevo' type='mirror'>
			<lrm_rsc_op id='p0_last_0' operation='start' call-id='2' rc-code='0' interval='0' $mark/>
			<lrm_rsc_op id='p0_monitor_10000' operation='monitor' call-id='3' rc-code='190' interval='10000' $mark exit-reason='is Consistent'/>
			</lrm_resource></lrm_resources></lrm></node_state>
		<node_state id='2' uname='kvm-02' in_ccm='false' crmd='offline' join='down' expected='down'/></status></cib>
	END
	export CIB_file=$PWD/cib.xml
}

@test "a message reaches a mail server, a webhook and a script, and a strange host name stays text" {
	printf '#!/bin/sh\n{ printf "%%s\\n" "$@"; cat; } >%s/script.out\n' "$PWD" >script
	chmod +x script
	printf 'k"v\\m\r\nBcc: x' | unshare --uts sh -ec "python3 -c 'import socket, sys; socket.sethostname(sys.stdin.buffer.read())'
		echo '{\"version\": 1, \"mail\": \"a@example.org, b@example.org\", \"from\": \"ha@example.org\", \"script\": \"$PWD/script\",
			\"smtp\": \"smtp://127.0.0.1:2525/node\", \"webhook\": \"http://127.0.0.1:8080/hook?a=[1]\"}' >settings
		relevo notify --test-file=$PWD/settings"
	python3 - <<-'END'
		import json
		mail, webhook = (json.load(open(name)) for name in ("mail", "webhook"))
		subject = r'[relevo] Test message from k"v\m\x0d\x0aBcc: x'
		assert mail["subject"] == webhook["subject"] == subject, (mail, webhook)
		assert (mail["from"], mail["to"], mail["defects"]) == ("ha@example.org", ["a@example.org", "b@example.org"], 0), mail
		assert (webhook["version"], webhook["event"], webhook["path"]) == (1, "test", "/hook?a=[1]"), webhook
		text = mail["text"].replace("\r\n", "\n")
		assert webhook["text"] == f"{subject}\n\n{text}", (webhook, mail)
		assert open("script.out").read() == f"test\n{subject}\n{text}"
	END
}

@test "the mail server is greeted with the node's name" {
	send_test '"mail": "a@example.org", "smtp": "smtp://127.0.0.1:2525"'
	grep "\"greeting\": \"$(uname -n)\"" mail
}

@test "without --smtp the mail goes to sendmail" {
	mkdir -p bin
	printf '#!/bin/sh\n{ echo "$*"; cat; } >%s/sendmail.out\n' "$PWD" >bin/sendmail
	chmod +x bin/sendmail
	PATH=$PWD/bin:$PATH send_test '"mail": "root"'
	[[ $(<sendmail.out) == "-i -t"$'\n'*$'\nTo: root\nSubject: [relevo] Test message'* ]] || fail "$(<sendmail.out)"
}

@test "a delivery that fails says why, without the URL's secret" {
	touch refuse
	run -1 send_test '"webhook": "http://me:s3cret@127.0.0.1:8080/s3cret", "mail": "a@example.org", "smtp": "smtp://127.0.0.1:2525"'
	[[ $output == *"by mail: "*"by webhook: http://127.0.0.1:8080 answers with HTTP status 503" ]] || fail "$output"
	rm refuse
	run -1 send_test '"webhook": "http://127.0.0.1:8080/moved"'
	run -1 send_test '"script": "/bin/false"'
	run -1 send_test '"mail": "a@example.org", "smtp": "smtp://me:s3cret@127.0.0.1:2525"'
	[[ $output == *STARTTLS* && $output != *s3cret* && ! -e mail ]] || fail "$output"
}

@test "notify refuses bad settings before it asks the cluster" {
	refused "is not a mail address" notify --mail='Ops <ops@example.org>'
	refused "is not a mail address" notify --mail=-oQ/tmp
	refused "needs a domain" notify --mail=root --smtp=smtp://mail
	refused "must begin with smtp://HOST" notify --mail=a@example.org --smtp=mail.example.org
	refused "must begin with http://HOST" notify --webhook=file:///etc/shadow
	refused "percent-encode" notify --webhook='https://example.org/a"b'
	refused "need --mail" notify --smtp=smtp://mail
	refused "absolute path" notify --script=page.sh
	refused "exclude each other" notify --mail=root --off
	refused "not set up on this node" notify
	echo https://example.org/s3cret >url
	refused "other users may read" notify --webhook="$PWD/url"
	echo '{"version": 2}' >settings
	refused 'with "version": 1' notify --test-file="$PWD/settings"
}

@test "the other subcommands refuse a wrong call, and a saved CIB" {
	refused "too short" shutdown --within=5
	refused "Corosync does not answer" shutdown --yes
	refused "--rate must be at least 1M" verify --rate=50
	refused "--overwrite needs the name" verify --overwrite=kvm-01
	refused "either the NAME" recover
	refused "needs an absolute path" backup --all backups
	refused "takes only DIRECTORY" backup --all web /srv
	write_cib "1 1 equal 0"
	for call in "shutdown --yes" "verify --yes" "recover --without=kvm-02 --yes" "backup --all /srv --yes" "notify --off --yes"; do
		# shellcheck disable=SC2086 # a list of words
		refused "read a saved CIB" $call
	done
	refused "no service or DRBD resource 'wbe'" verify wbe --print
	refused "nothing to repair" verify web --overwrite=kvm-01 --print
	write_cib "1 1 unreadable 0 kvm-02"
	refused "up only on 'kvm-01'" verify web --overwrite=kvm-01 --print
	refused "has no split brain" recover r0 --keep=kvm-01 --print
	refused "is a member of the cluster" recover --without=kvm-01 --print
	refused "no node 'kvm-2'" recover --without=kvm-2 --print
}

@test "status and the metrics show backups, verifications, a failing delivery, and what a VM waits for" {
	write_cib "1 $(($(date +%s) - 86400)) different 12" "relevo-notify=1 failing 1800000000 mail: refused" "mirror-r0-state=1 bad-disk peer-lost"
	run -1 relevo status
	for line in '^web +2 h ago +different, 1 d ago$' '^! r0: its replicas differed in 12 KiB' \
		'^! kvm-01: cannot deliver a notification since 2027-.*: mail: refused$' \
		'^! web: does not run: it waits for kvm-02' '^    relevo recover --without=kvm-02$'; do
		grep -qE "$line" <<<"$output" || fail "no '$line' in: $output"
	done
	relevo metrics >metrics
	promtool check metrics <metrics
	grep -x 'relevo_mirror_verify_equal{mirror="r0"} 0' metrics
	grep -E '^relevo_service_backup_timestamp_seconds.service="web". [0-9]{10}$' metrics
	relevo status --json | grep '"verify_result":"different"'
	write_cib "2 of a later release"
	run -1 relevo status
	grep -qE '^web +2 h ago +never$' <<<"$output" || fail "$output"
}
