#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# notifications: mail logins, chat services, URL files, and which node sends what and when. The hosts
# a, b and c are this node under three names, and share a CIB in a file. notifications-cluster has a
# real cluster, and operations-input the plain mail server and webhook.
load ../support/node.bash

CHAT=http://127.0.0.1:8081

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"$WORK/bin/$1"
	chmod +x "$WORK/bin/$1"
}

# shellcheck disable=SC2016 # the stand-ins expand their own variables
setup_file() {
	is_throw_away
	export WORK=$BATS_FILE_TMPDIR no_proxy=127.0.0.1
	cd "$WORK" || return
	ip link set lo up
	hostname a
	mkdir -p bin /run/relevo /etc/relevo
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=mail \
		-addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem 2>/dev/null
	/usr/bin/python3 -B "$TESTS/support/providers.py" "$WORK" >providers.log 2>&1 3>&- &
	echo $! >pid
	stand_in cibadmin "CIB_file=$WORK/cib.xml exec flock $WORK/lock /usr/sbin/cibadmin \"\$@\""
	stand_in crm_attribute "CIB_file=$WORK/cib.xml exec flock $WORK/lock /usr/sbin/crm_attribute \"\$@\""
	stand_in attrd_updater '[ "$1" != --query ] || set -- "$2" "$3" "$1"
		private=$WORK/private/$2
		case $3$5 in
		--query*) cat "$private"@* ;;
		--update--private) echo "name=\"$2\" host=\"$(uname -n)\" value=\"$4\"" >"$private@$(uname -n)" ;;
		*) exec crm_attribute --type status "${5---node=$(uname -n)}" "$1" "$2" "$3" "$4" ;;
		esac'
	stand_in crm_node 'case $1 in --quorum) echo 1 ;; *) uname -n ;; esac'
	stand_in stonith_admin "echo \"<pacemaker-result>\$(cat $WORK/fencings)</pacemaker-result>\""
	stand_in systemctl :
	stand_in curl "echo \"\$*\" >>$WORK/arguments; exec /usr/bin/curl \"\$@\""
	stand_in pager "echo \"\$(uname -n) \$*\" >>$WORK/pages"
	export PATH=$WORK/bin:$PATH
	until_true 20 test -e ready
}

teardown_file() {
	kill "$(cat "$WORK/pid")"
}

setup() {
	cd "$WORK" || return
	umask 077
	rm -rf run-? private /etc/relevo/notify.json
	mkdir private
	tee inbox pages fencings arguments </dev/null
	write_cib a
}

# The CIB

node_id() { # a, b or c
	tr abc 123 <<<"$1"
}

node_state() { # NAME up|lost|fenced
	local states="in_ccm='true' crmd='online' join='member' expected='member'"
	[ "$2" != lost ] || states="in_ccm='false' crmd='offline' join='down' expected='member'"
	[ "$2" != fenced ] || states="in_ccm='false' crmd='offline' join='down' expected='down'"
	echo "id='$(node_id "$1")' uname='$1' $states"
}

lrm_section() { # NODE RUNNING-SERVICE...
	local service
	echo "<lrm id='$1'><lrm_resources>"
	for service in "${@:2}"; do
		echo "<lrm_resource id='$service' class='ocf' provider='relevo' type='domain'>
			<lrm_rsc_op id='${service}_last_0' operation='start' call-id='2' rc-code='0' op-status='0' interval='0'
			last-rc-change='$(date +%s)' transition-key='2:5:0:11111111-1111-1111-1111-111111111111'/></lrm_resource>"
	done
	echo "</lrm_resources></lrm>"
}

# All nodes are ready to send, and no service runs.
write_cib() { # NODES SERVICE...
	local node service
	{
		echo "<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.7' epoch='1' num_updates='0' admin_epoch='0'
			have-quorum='1' dc-uuid='1'><configuration><crm_config><cluster_property_set id='o'>
			<nvpair id='o2' name='have-watchdog' value='true'/><nvpair id='o3' name='stonith-watchdog-timeout' value='20s'/>
			<nvpair id='o1' name='cluster-name' value='${CLUSTER-shop}'/></cluster_property_set></crm_config><nodes>"
		for node in $1; do
			echo "<node id='$(node_id "$node")' uname='$node'/>"
		done
		echo "</nodes><resources>"
		for service in "${@:2}"; do
			echo "<primitive id='$service' class='ocf' provider='relevo' type='domain'/>"
		done
		echo "</resources><constraints/></configuration><status>"
		for node in $1; do
			echo "<node_state $(node_state "$node" up)><transient_attributes id='$(node_id "$node")'><instance_attributes id='status-$(node_id "$node")'>
				<nvpair id='status-$(node_id "$node")-relevo-notify' name='relevo-notify' value='1 ready'/>
				</instance_attributes></transient_attributes>$(lrm_section "$node")</node_state>"
		done
		echo "</status></cib>"
	} >cib.xml
}

set_node() { # NAME STATE
	cibadmin --modify --scope status --xml-text "<node_state $(node_state "$@")/>"
}

set_running() { # NODE SERVICE...
	cibadmin --replace --scope status --xml-text "$(lrm_section "$@")"
}

# The nodes

configure() { # JSON-MEMBERS
	echo "{\"version\": 1, $1}" >/etc/relevo/notify.json
}

send_test() { # JSON-MEMBERS
	configure "$1"
	relevo notify --test-file=/etc/relevo/notify.json
}

check() { # NODE...
	local node
	for node; do
		mkdir -p "run-$node"
		unshare --mount --uts sh -ec "hostname $node; mount --bind run-$node /run/relevo
			exec relevo notify --check --timeout=60s" || return
	done
}

# Makes the times that the nodes remember older.
pass_seconds() { # SECONDS
	local file
	for file in run-?/notify-*; do
		awk -F= -v seconds="$1" '$1 ~ /^(since|since-.*|ready-since|failed)$/ { $0 = sprintf("%s=%.0f", $1, $2 - seconds) } 1' "$file" >older
		mv older "$file"
	done
}

pages_are() { # LINE...
	[ "$(<pages)" = "$(printf '%s\n' "$@")" ] || fail "the pages are: $(<pages)"
}

# Checks the only message in the inbox, and removes it.
received() { # PYTHON-EXPRESSION of m
	python3 -c 'import json, sys
m = json.load(open("inbox", encoding="utf-8"))
assert eval(f"({sys.argv[1]})"), m' "$1" || return
	: >inbox
}

trust_certificate() {
	export CURL_CA_BUNDLE=$WORK/cert.pem
}

@test "a provider's login works as it is written, with STARTTLS and with TLS, and is the sender" {
	password='Tiger77#/?@: 5%;"ü'\\
	printf '%s\n' ops@example.org "$password" >login
	trust_certificate
	echo "smtp://ops@example.org:$password@127.0.0.1:587" >url
	run -0 relevo notify --mail=ops@example.org --smtp=url --yes
	[[ $output == *accepted* && $output != *Tiger77* ]] || fail "$output"
	received 'm["tls"] and m["user"] == "ops@example.org"'
	run -0 relevo notify --mail=ops@example.org --smtp="smtps://ops%40example.org:$password@127.0.0.1" --yes
	received 'm["tls"] and m["user"] == "ops@example.org"'
	[ -s arguments ]
	run -1 grep Tiger77 arguments
}

# bats test_tags=night
@test "a refused login or sender shows the server's reason, and a password needs a valid certificate" {
	printf '%s\n' ops@example.org right >login
	run -1 send_test '"mail": "a@example.org", "smtp": "smtp://ops@example.org:right@127.0.0.1:587"'
	[[ $output == *certificate* ]] || fail "$output"
	trust_certificate
	run -1 send_test '"mail": "a@example.org", "smtp": "smtp://ops@example.org:right@127.0.0.1:587", "from": "x@example.org"'
	[[ $output == *"not owned by this user"* ]] || fail "$output"
	run -1 send_test '"mail": "a@example.org", "smtp": "smtp://ops@example.org:Tiger77/Lion88@127.0.0.1:587"'
	[[ $output == *"Login not accepted"* && $output != *Tiger77* && $output != *Lion88* ]] || fail "$output"
	[ ! -s inbox ]
}

@test "without a login STARTTLS is used with any certificate, and a relay with broken TLS still gets the mail" {
	send_test '"mail": "a@example.org", "smtp": "smtp://127.0.0.1"'
	received 'm["tls"]'
	send_test '"mail": "a@example.org", "smtp": "smtp://127.0.0.1:26"'
	received 'not m["tls"]'
	run -1 send_test '"mail": "a@example.org", "smtp": "smtp://ops:Tiger77@127.0.0.1:26"'
	run -1 send_test '"mail": "a@example.org", "smtp": "smtps://127.0.0.1"'
	[ ! -s inbox ]
	send_test '"mail": "a@example.org", "smtp": "smtp://127.0.0.1:26/ops@node.invalid"' # of an older release
}

@test "smtps:// on a STARTTLS port gets a hint, and a password without a host is not shown" {
	trust_certificate
	run -1 send_test '"mail": "a@example.org", "smtp": "smtps://127.0.0.1:587"'
	[[ $output == *"port 587 needs smtp://"* ]] || fail "$output"
	run -1 send_test '"mail": "a@example.org", "smtp": "smtp://ops:Big@tiger77.invalid"'
	[[ $output == *"cannot resolve"* && $output != *tiger77* ]] || fail "$output"
}

@test "no refusal, plan or process list shows a password" {
	for option in --smtp=ops:Tiger77@127.0.0.1 --smtp=smtp://ops:Tiger77 --smtp=$'smtp://ops:Tiger77\t@127.0.0.1' \
		--webhook=http://ops:Tiger77/x@127.0.0.1 --{mail,from,script}=smtp://ops:Tiger77@127.0.0.1; do
		run -2 relevo notify --mail=a@example.org "$option" --print
		[[ $output != *Tiger77* && ${#lines[@]} = 1 ]] || fail "$output"
	done
	run -0 relevo notify --mail=a@example.org --smtp=smtp://ops:Tiger77@127.0.0.1 --print
	[[ $output != *Tiger77* ]] || fail "$output"
	# The port is the beginning of the password.
	run -1 send_test '"webhook": "http://127.0.0.1:7755/x@127.0.0.1"'
	[[ $output != *7755* ]] || fail "$output"
	stand_in list-processes "ps axww >$WORK/processes"
	printf '%s\n' a@example.org Tiger77 >login
	CURL_CA_BUNDLE=$WORK/cert.pem relevo notify --mail=a@example.org --smtp=smtps://a@example.org:Tiger77@127.0.0.1 \
		--script="$WORK/bin/list-processes" --yes
	grep -q 'relevo notify --mail' processes
	run -1 grep Tiger77 processes
}

@test "a URL file may be long, relative, commented, or from Windows" {
	path=/slack/$(printf 'x%.0s' {1..3000})
	printf '\xef\xbb\xbf# the channel ops\r\n\r\n "%s" \r\n' "$CHAT$path" >url
	relevo notify --webhook=url --yes
	[ "$(<path)" = "$path" ]
	echo "$CHAT$path$path" >long
	echo "$CHAT$path" | iconv -t UTF-16 >wide
	echo >empty
	for file in long wide empty missing "$WORK"; do
		run -2 relevo notify --webhook="$file" --print
		[[ $output != *xxxx* && ${#lines[@]} = 1 ]] || fail "$output"
	done
}

@test "each chat service shows the longest message, in which a cluster's name stays text" {
	# Pacemaker 2.1.5 does not escape what follows a non-ASCII character.
	CLUSTER='&lt;!channel> @everyone ``` \ " *ü*' write_cib a virtual-machine-{001..090}-of-the-accounting-department
	configure "\"webhook\": \"$CHAT/slack/x\""
	check a
	pass_seconds 20
	cp cib.xml before.xml
	cp run-a/notify-webhook before
	for service in slack teams discord ntfy; do
		cp before.xml cib.xml
		rm -f private/*
		cp before run-a/notify-webhook
		configure "\"webhook\": \"$CHAT/$service/x\", \"receiver\": \"$service\""
		check a
		received '"[<!channel> @everyone " in m["text"] and " \\ \" *ü*] Down: virtual-machine-001-" in m["text"]
			and "Not running: virtual-machine-020" in m["text"] and "[Shortened." in m["text"]
			and not m.get("mentions") and not m.get("is_split") and m.get("priority", "high") == "high"
			and (m["service"] in ("teams", "ntfy") or m["text"].count("```") == 2)'
	done
}

# bats test_tags=night
@test "--receiver is stored, and a receiver's error is shown without the URL's secrets" {
	relevo notify --webhook=$CHAT/discord/x --receiver=discord --yes
	received '"Test message from a" in m["text"] and "Shortened" not in m["text"]'
	run -0 relevo notify
	[[ $output == *discord* ]] || fail "$output"
	for pair in slack/revoked=invalid_token "teams/revoked=credentials are not valid" "teams/connector=error 429" \
		"discord/revoked=Unknown Webhook" ntfy/revoked=forbidden; do
		run -1 send_test "\"webhook\": \"$CHAT/${pair%=*}\", \"receiver\": \"${pair%%/*}\""
		[[ $output == *"${pair#*=}"* ]] || fail "$output"
	done
	run -1 send_test '"webhook": "http://me:Tiger77@127.0.0.1:8081/echo/Lion88?sig=Bear%2F99"'
	[[ $output == *"404: Cannot POST /"* && ${#lines[@]} = 1 && ${#output} -lt 256 ]] || fail "$output"
	run -1 grep -E "Tiger77|Lion88|Bear|2F99|$(printf me:Tiger77 | base64 | cut -c1-12)" <<<"$output"
}

@test "an outage is reported before the fencing ends, and the next node takes over from a stalled one" {
	write_cib "a b c" web db
	configure "\"script\": \"$WORK/bin/pager\""
	set_running b web db
	set_node b lost
	check c
	pass_seconds 20
	check c
	pages_are
	pass_seconds 20
	check c
	down="c redundancy-lost [shop] Down: web, db. Redundancy is lost: b is missing"
	pages_are "$down"
	echo "<fence_event action='off' target='b' status='success' completed='$(date -u '+%F %T')Z'/>" >fencings
	set_node b fenced
	set_running b
	set_running c web
	check c
	pass_seconds 30
	check c a c
	pass_seconds 20
	check c a
	pages_are "$down" "c failover [shop] Down: db. Failover: b was fenced, 1 service restarted"
}

# bats test_tags=night
@test "a host whose checks stop or never ran is a problem until they run, and the next node reports that" {
	write_cib "a b c"
	configure "\"script\": \"$WORK/bin/pager\""
	cibadmin --delete --xml-text "<nvpair id='status-3-relevo-notify'/>"
	check a b
	relevo status
	pass_seconds 180
	check b
	run -1 relevo status
	[[ $output == *"! a: cannot deliver"*"checks do not run"*"! c: cannot deliver"* ]] || fail "$output"
	check b
	pass_seconds 30
	check b
	[[ $(<pages) == "b problem [shop] The cluster has a problem: a: cannot deliver"* ]] || fail "$(<pages)"
	check a c
	relevo status
	echo '{' >/etc/relevo/notify.json
	run -2 check a
	run -1 relevo status
	[[ $output == *"! a: cannot deliver"*"settings are invalid"* ]] || fail "$output"
}

@test "a standing problem does not hide one of another kind, which the subject names" {
	write_cib 'a b' web
	configure "\"script\": \"$WORK/bin/pager\""
	set_running a web
	for setting in stonith-enabled=false is-managed=false; do
		type=crm_config
		[ "$setting" = stonith-enabled=false ] || type=rsc_defaults
		crm_attribute --type "$type" --name "${setting%=*}" --update false
		check a a
		pass_seconds 30
		check a
	done
	[[ $(<pages) == *"problem: fencing is off"*$'\n'*"problem: web: is unmanaged"* ]] || fail "$(<pages)"
}

# bats test_tags=night
@test "a drain on another node is reported once its lease has expired" {
	local field fields=''
	write_cib 'a b' web
	configure "\"script\": \"$WORK/bin/pager\""
	set_running a web
	for field in format=1 kind=drain name=b node=b host=b 'process=77 1' begun=1; do
		fields+="<expression id='${field%=*}' attribute='${field%=*}' operation='eq' value='${field#*=}'/>"
	done
	cibadmin --replace --scope constraints --xml-text "<constraints>
		<rsc_location id='relevo-drain-home-web' rsc='web' node='b' score='-1'/>
		<rsc_location id='relevo-drain-marker' rsc-pattern='^\$'><rule id='r' score='0'>$fields</rule></rsc_location></constraints>"
	for age in 0 100; do
		[[ $(<pages) != *interrupted* ]] || fail "$(<pages)"
		echo "name=\"relevo-running-relocation\" host=\"b\" value=\"1 $(($(date +%s) - age)) 77\"" >private/relevo-running-relocation@b
		check a a
		pass_seconds 30
		check a
	done
	[[ $(<pages) == *"problem: b: a drain was interrupted"* ]] || fail "$(<pages)"
}

# bats test_tags=night
@test "a start that hangs is an outage, whose notice reaches the CIB only after the start" {
	write_cib "a b" web
	configure "\"script\": \"$WORK/bin/pager\""
	cibadmin --replace --scope status --xml-text "$(lrm_section a web | sed "s/'2' rc-code='0' op-status='0'/'-1' rc-code='193' op-status='-1'/")"
	check a b
	pass_seconds 20
	check b a
	pass_seconds 20
	check b
	pages_are "a problem [shop] Down: web. The cluster has a problem"
	check a
	run -1 grep relevo-notified cib.xml
	set_running a web
	check a
	grep relevo-notified cib.xml
}

# bats test_tags=night
@test "a greylisted alarm is retried; a deleted mailbox fails the test, but keeps no alarm from the others" {
	write_cib a web
	configure '"mail": "later@example.org, a@example.org", "smtp": "smtp://127.0.0.1"'
	check a
	pass_seconds 20
	run -1 check a
	run -1 send_test '"mail": "gone@example.org, a@example.org", "smtp": "smtp://127.0.0.1"'
	pass_seconds 30
	run -0 check a
	[[ $output == *"No such mailbox"* ]] || fail "$output"
	received '"Down: web" in m["text"]'
}

# bats test_tags=night
@test "a service that fails while another one recovers is reported" {
	write_cib a web db
	configure "\"script\": \"$WORK/bin/pager\""
	for running in web db; do
		set_running a $running
		check a
		pass_seconds 20
		check a
	done
	pages_are "a problem [shop] Down: db. The cluster has a problem" "a problem [shop] Down: web. The cluster has a problem"
}

# bats test_tags=night
@test "a VM whose disk I/O is suspended is down" {
	write_cib a web
	configure "\"script\": \"$WORK/bin/pager\""
	cibadmin --modify --scope resources --xml-text "<primitive id='web'>
		<instance_attributes id='w'><nvpair id='w1' name='mirrors' value='r0'/></instance_attributes></primitive>"
	cibadmin --create --scope resources --xml-text "<clone id='m0'><primitive id='r0' class='ocf' provider='relevo' type='mirror'>
		<instance_attributes id='m'><nvpair id='m1' name='drbd_resource' value='r0'/></instance_attributes></primitive></clone>"
	set_running a web r0
	cibadmin --modify --scope status --xml-text "<lrm_resource id='r0' type='mirror'>
		<lrm_rsc_op id='r0_monitor_10000' operation='monitor' call-id='3' rc-code='190' op-status='0' interval='10000'
		last-rc-change='$(date +%s)' transition-key='2:5:0:11111111-1111-1111-1111-111111111111' exit-reason='has its I/O suspended'/></lrm_resource>"
	check a
	pass_seconds 20
	check a
	pages_are "a redundancy-lost [shop] Down: web. Redundancy is lost"
}

# bats test_tags=night
@test "a node that loses quorum reports that sooner than one that has just booted" {
	write_cib "a b c" web
	configure "\"script\": \"$WORK/bin/pager\""
	check a
	sed -i "s/have-quorum=.1./have-quorum='0'/" cib.xml
	check a c
	pass_seconds 20
	check a c
	pages_are "a quorum-lost [shop] Possibly down: web. a has no quorum"
}

# bats test_tags=night
@test "each node tries a refused message once, then they take turns, and status shows the reason" {
	write_cib "a b" web
	configure "\"webhook\": \"$CHAT/echo/Lion88\""
	check a b
	pass_seconds 20
	run -1 check a
	run -1 check b
	run -1 relevo status
	[[ $output == *"a: cannot deliver"*"Cannot POST"*"b: cannot deliver"* && $output != *Lion88* ]] || fail "$output"
	configure "\"webhook\": \"$CHAT/slack/x\""
	pass_seconds 30
	run -1 check b
	[ ! -s inbox ]
	check a b
	received '"Down: web" in m["text"]'
}

# bats test_tags=night
@test "a mail server that does not answer delays no other channel" {
	write_cib a web
	configure "\"mail\": \"a@example.org\", \"smtp\": \"smtp://127.0.0.1:27\", \"script\": \"$WORK/bin/pager\""
	check a
	pass_seconds 20
	check a 3>&- &
	until_true 3 test -e private/relevo-notified-script@a
	until_true 3 pgrep -x curl
	kill_and_wait -KILL -x curl
	wait $! || [ $? = 1 ]
	pages_are "a problem [shop] Down: web. The cluster has a problem"
}
