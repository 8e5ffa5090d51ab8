#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# relevo-join: `relevo join` makes a cluster of hosts as the installer leaves them, goes on after a call that
# was cut off, takes in again a host that died and comes back empty, and extends rings that crm and
# pcs have made. join-sbd has hosts without BMCs that share a disk.
load ../support/node.bash
load ../support/bare.bash

LAB_SECONDS=400
NETWORK=10.154.0

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name relevojoin --network $NETWORK --no-cluster --ssh up
	make_hosts
	make_bmc a 21
	make_bmc b 22
	make_bmc c 23
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

make_host() { # NODE: it has two networks
	make_bare "$1"
	lab run "$1" ip addr add 10.155.0.$(($(printf '%d' "'$1") - 96))/24 dev br0
}

make_hosts() {
	for node in a b c; do
		make_host $node
	done
	lab run a sh -c '(umask 077; echo pass-w0rd >/etc/bmc)'
}

install_anew() {
	for node in a b c; do lab kill $node; done
	for node in a b c; do lab on $node; done
	make_hosts
}

BMCS="--bmc=a:$NETWORK.21,b:$NETWORK.22,c:$NETWORK.23 --bmc-password-file=/etc/bmc --yes"

join() { # WORDS
	# shellcheck disable=SC2086 # a list of words
	lab run a relevo join "$@" $BMCS
}

# Kills a call on a as soon as it says these words, or sends it another SIGNAL.
cut_off() { # WORDS VERB...
	lab run a truncate -s 0 /var/log/said # tail may read it before the background job opens it
	lab run a sh -c "relevo ${*:2} 2>/var/log/said & pid=\$!
		tail -n +1 -f -s 0.02 --pid=\$pid /var/log/said | { grep -q '$1' && kill -${SIGNAL-KILL} \$pid; } || { cat /var/log/said; exit 1; }"
}

online() { # NODE "NAMES"
	lab run "$1" crm_mon -1 | grep -qF "Online: [ $2 ]"
}

pids() { # NODE
	lab run "$1" pgrep -x 'corosync|pacemakerd|libvirtd|ringd' | xargs
}

# Nothing is left to mend but what this machine lacks, and a real power cut.
is_sound() { # NODE [,CHECK TO LEAVE OUT]
	run lab run "$1" relevo doctor --skip="clock,fence-test${2-}"
	[[ $output == "No mistakes found."* ]] || fail "$output"
}

refused() { # WORDS VERB...
	# shellcheck disable=SC2086
	run -2 lab run a relevo "${@:2}"
	[[ $output == *"$1"* ]] || fail "$output"
}

@test "what is missing or wrong is named, and nothing is done" {
	refused "its fence device is missing (--bmc=a:ADDRESS" join b --vote=c --yes
	refused "or --vote=qnetd:c, which needs none" join b --vote=c --bmc=a:$NETWORK.21,b:$NETWORK.22 --bmc-password-file=/etc/bmc --yes
	refused "the password of the BMCs is missing" join b --vote=c --bmc=a:$NETWORK.21 --yes
	refused "cannot query 'd': cannot log in" join d --yes
	refused "cannot join itself" join a --yes
	refused "the host name alone" join root@b --yes
	refused "the host name alone" join b --vote=qnetd: --yes
	refused "'a' and 'b' have the same fence device" join b --bmc=a:$NETWORK.21,b:$NETWORK.21 --bmc-password-file=/etc/bmc --yes
	refused "'a' and 'b' have the same fence device" join b --fence="a: fence_apc ip=$NETWORK.200 port=1; b: fence_apc ip=$NETWORK.200 port=1" --yes
	lab run a sh -c 'echo wrong >/etc/wrong'
	refused "the fence device of 'a' fails" join b --bmc=a:$NETWORK.21,b:$NETWORK.22 --bmc-password-file=/etc/wrong --yes
	for node in a b c; do
		lab run $node grep -q '^127.0.1.1' /etc/hosts
		lab run $node test ! -e /etc/relevo -a ! -e /etc/corosync/authkey
	done
}

# A person at a terminal on a: gives an answer to each question as it comes, and prints all that was said.
answer() { # ANSWER...
	lab run a python3 -c "
import os, pty, sys, termios
answers = sys.argv[1:]
pid, terminal = pty.fork()
if not pid:
    os.execvp('relevo', ['relevo', 'join', 'b', '--vote=c'])
said = b''
while True:
    try:
        piece = os.read(terminal, 4096)
    except OSError:
        break
    said += piece
    if answers and said.endswith((b'none): ', b']: ', b'  password: ', b'] ')):
        os.write(terminal, answers.pop(0).encode().decode('unicode_escape').encode())
print(said.decode())
sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))" "$@"
}

@test "a person is asked for BMCs; their password is not shown, and kept nowhere if nothing is done" {
	run -2 answer 'n\n' "$NETWORK.21\n" '\n' '\n' 'pass-w0rd\n' "$NETWORK.22\n" '\n' '\n' "$NETWORK.23\n" '\n' '\n' 'n\n'
	[[ $output == *"BMC address of b"*"password [as before]"*"/etc/hosts"*"is fenced by fence_ipmi"*"Begin?"*"nothing was done"* ]] ||
		fail "$output"
	[[ $output != *pass-w0rd* && $output != *"gives no password"* ]] || fail "$output"
	run -2 answer 'n\n' "$NETWORK.21\n" '\n' 'wrong\n' "$NETWORK.21\n" '\n' 'pass-w0rd\n' '\n'
	[[ $output == *"the fence device of 'a' fails"*"BMC address of a"*"BMC address of b"*"prove that 'b' is off"* ]] || fail "$output"
	run -130 answer 'n\n' "$NETWORK.21\n" '\n' 'pass-w0rd\n' "$NETWORK.22\n" '\n' '\x03'
	run ! lab run a sh -c 'ls /run/relevo | grep bmc'
}

@test "cut off at each of its steps, the same command goes on" {
	lab run b sh -c 'mkdir -p /etc/cloud/templates; echo 127.0.1.1 {{fqdn}} >/etc/cloud/templates/hosts.debian.tmpl'
	for words in "certificates for" "starting Corosync" "hosts to join" "reach the fence device of b"; do
		# shellcheck disable=SC2086
		cut_off "$words" join b --vote=c $BMCS
	done
	join b --vote=c
	[[ $(lab run b cat /etc/cloud/templates/hosts.debian.tmpl) == "$NETWORK.1 "*a* ]]
	for node in a b c; do
		online $node "a b c"
		is_sound $node
		[ "$(lab run $node sh -c 'crm_attribute -qGn load-threshold; crm_attribute -qGn transition-delay' | xargs)" = "1000% 100ms" ]
		[ "$(lab run $node crm_attribute -qGn migration-limit)" = 1 ]
		[ "$(lab run $node crm_attribute --type rsc_defaults -qGn failure-timeout)" = 600s ]
		run -1 lab run $node grep -r unfinished /etc/corosync
		run -0 lab run $node corosync-cfgtool -s
		[ "$(grep -c '[[:blank:]]connected' <<<"$output")" = 4 ] || fail "$output"
	done
}

@test "a drill is not refused on the node that it empties, whose fencer does not know its device" {
	lab run a cibadmin --create --scope resources --xml-text '<primitive id="job" class="ocf" provider="pacemaker" type="Dummy"/>'
	lab run a crm_resource --wait
	node=$(lab run a crm_resource --quiet --locate --resource job)
	run -2 lab run "$node" relevo drill site "$node" --folder=/var/log/drills </dev/null
	lab run a cibadmin --delete --xml-text '<primitive id="job"/>'
	[[ $output == *"job stops on $node and starts on"* ]] || fail "$output"
}

@test "without quorum, a join that adds no vote leaves the CIB alone" {
	lab run a install -D /dev/stdin /run/inquorate/crm_node <<<$'#!/bin/sh\n[ "$1" != --quorum ] || exec echo 0\nexec /usr/sbin/crm_node "$@"'
	run -1 lab run a sh -c 'PATH=/run/inquorate:$PATH relevo join b --spare --yes'
	[[ $output == *"this node has no quorum, or"* ]] || fail "$output"
	run -1 lab run a sh -c 'cibadmin --query --scope nodes | grep spare'
}

@test "typed again it restarts nothing, also if the first call never came to its end" {
	before="$(pids a) $(pids b) $(pids c)"
	lab run a sed -i '1i # unfinished: relevo join' /etc/corosync/corosync.conf
	join b --vote=c
	[ "$(pids a) $(pids b) $(pids c)" = "$before" ]
	run -1 lab run a grep unfinished /etc/corosync/corosync.conf
}

@test "a member that restarts while a new host is only listed does not wait for its fencing" {
	lab run a relevo leave c --yes
	# shellcheck disable=SC2086
	cut_off "adding the new hosts" join b --vote=c $BMCS
	lab run b grep -q 'name: c$' /etc/corosync/corosync.conf
	lab run b sh -c 'systemctl stop pacemaker corosync && systemctl start corosync pacemaker'
	until_true 30 online b "a b"
	run -0 lab run a crm_mon -1
	[[ $output == *"OFFLINE: [ c ]"* ]] || fail "$output"
	lab run a cibadmin --create --scope resources --xml-text '<primitive id="job" class="ocf" provider="pacemaker" type="Dummy"/>'
	until_true 10 lab run a sh -c 'crm_mon -1 | grep -q "job.*Started"'
	lab run a cibadmin --delete --xml-text '<primitive id="job"/>'
	join b --vote=c
	online c "a b c"
	is_sound c
}

# Starts a command on a, and leaves it waiting for its confirmation.
leave_waiting() { # WORDS
	lab run a sh -c "rm -f /run/answer; mkfifo /run/answer; : >/var/log/late
		setsid -f script -qfec 'relevo $1; echo ended \$?' /var/log/late 0<>/run/answer >/dev/null 2>&1"
	until_true 30 lab run a grep -q 'Begin?' /var/log/late
}

CHANGED="its configuration, nodes or resources are not as this command has read them"

describe_cluster() {
	local node
	for node in a b c; do
		lab run $node sh -c 'cat /etc/corosync/corosync.conf; pgrep -x "corosync|pacemakerd"; :'
	done
	lab run a cibadmin --query --scope configuration
}

is_refused_late() { # WORDS
	local before
	before=$(describe_cluster)
	lab run a sh -c 'echo y >/run/answer'
	until_true 60 lab run a grep -q '^ended' /var/log/late
	run -0 lab run a cat /var/log/late
	[[ $output == *"nothing was done: the cluster has changed on "*"$1"*"ended 2"* ]] || fail "$output"
	[ "$(describe_cluster)" = "$before" ]
}

@test "a join is refused if corosync.conf has changed before its confirmation, here or on the new host" {
	lab run a relevo leave c --yes
	leave_waiting "join b --vote=c ${BMCS% --yes} --no-watchdog"
	lab run c sh -c 'echo "totem { cluster_name: other }" >/etc/corosync/corosync.conf'
	is_refused_late "'c': its corosync.conf"
	lab run c rm /etc/corosync/corosync.conf
	leave_waiting "join b --vote=c ${BMCS% --yes} --no-watchdog"
	join b --vote=c
	is_refused_late "'a': its corosync.conf"
}

@test "a leave is refused if corosync.conf, an option or the place of a resource has changed before its confirmation" {
	lab wait-idle # or the resources of the last join would be the change that is reported
	leave_waiting "leave c"
	lab run a sh -c 'echo "# edited" >>/etc/corosync/corosync.conf'
	is_refused_late "'a': its corosync.conf"
	lab run a sed -i '$d' /etc/corosync/corosync.conf

	lab run a cibadmin --create --scope resources --xml-text '<primitive id="job" class="ocf" provider="pacemaker" type="Dummy"/>'
	lab run a crm_resource --resource job --move --node b
	lab wait-idle
	lab run a crm_resource --resource job --clear
	leave_waiting "leave c"
	lab run a crm_attribute --name relevo-watchdog-pending --update 10
	is_refused_late "$CHANGED"
	lab run a crm_attribute --name relevo-watchdog-pending --delete

	# This changes only the status section.
	leave_waiting "leave c"
	lab run a crm_attribute --node b --lifetime reboot --name fail-count-job#start_0 --update INFINITY
	until_true 30 lab run a sh -c 'crm_mon -1 | grep -q "job.*Started [ac]"'
	is_refused_late "$CHANGED"
	lab run a cibadmin --delete --xml-text '<primitive id="job"/>'
}

@test "a join or leave is refused if a host has returned or stopped before its confirmation" {
	lab run b systemctl stop pacemaker corosync
	until_true 30 online a "a c"
	leave_waiting "join b --no-watchdog"
	lab run b systemctl start corosync pacemaker
	until_true 30 online a "a b c"
	is_refused_late "$CHANGED"
	lab wait-idle
	leave_waiting "leave c"
	lab run b systemctl stop pacemaker corosync
	until_true 30 online a "a c"
	is_refused_late "$CHANGED"
	lab run b systemctl start corosync pacemaker
	until_true 30 online a "a b c"
}

# Runs COMMAND on a when relevo takes its lock.
with_late() { # COMMAND ARGUMENT...
	lab run a install -D /dev/stdin /run/late/flock <<<"#!/bin/sh"$'\n'"$1 >/dev/null; exec /usr/bin/flock \"\$@\""
	lab run a touch /run/relevo/plan-cluster@a.step
	lab run a sh -c "PATH=/run/late:\$PATH relevo ${*:2}"
}

@test "with --yes, a new verification or a command on the leaving host stops a leave, but a node's state stops no join" {
	local record="crm_resource --resource fence-a --meta --set-parameter relevo-last-verify"
	run -2 with_late "$record --parameter-value '1 200 unreadable 0 a'" leave c --yes
	[[ $output == *"$CHANGED"* ]] || fail "$output"
	lab run a crm_resource --resource fence-a --meta --delete-parameter relevo-last-verify
	lab run c sh -c 'setsid -f flock -s /run/relevo/plan-cluster@c sh -c "touch /run/held; until [ -e /run/free ]; do sleep 0.1; done" >/dev/null 2>&1'
	until_true 10 lab run c test -e /run/held
	run -2 lab run a relevo leave c --yes
	lab run c touch /run/free
	[[ $output == *"another relevo command is changing 'cluster' on c"* ]] || fail "$output"
	with_late "attrd_updater --node b --name standby --update on" join b --yes
	lab run a attrd_updater --node b --name standby --delete
}

@test "the leave of an online host is refused if ssh reaches a host with another key" {
	lab run c sh -c 'mv /etc/corosync/authkey /run/authkey; echo theirs >/etc/corosync/authkey'
	refused "has another corosync.conf or key" leave c --yes
	lab run c mv /run/authkey /etc/corosync/authkey
}

@test "the records of notifications, backups and cleanups do not stop a waiting leave" {
	lab run a crm_resource --resource fence-a --meta --set-parameter relevo-last-backup --parameter-value '1 100'
	lab wait-idle
	leave_waiting "leave c"
	lab run a sh -ec "crm_attribute --set-name relevo-notified --name relevo-notified-mail --update '1 0'
		crm_resource --resource fence-a --meta --set-parameter relevo-last-backup --parameter-value '1 200'
		crm_attribute --name last-lrm-refresh --update 200
		echo y >/run/answer"
	until_true 60 lab run a grep -q '^ended' /var/log/late
	lab run a grep -q '^ended 0' /var/log/late
	lab run a cibadmin --delete-all --force --xpath '//*[@id="relevo-notified" or @name="relevo-last-backup"]'
}

policy() {
	lab run a crm_attribute --quiet --query --name no-quorum-policy
}

# bats test_tags=night
@test "after an interrupted join, a leave or a repeated join leaves the administrator's last no-quorum-policy" {
	lab run a crm_attribute --name no-quorum-policy --update demote
	# shellcheck disable=SC2086
	cut_off "adding the new hosts" join b c $BMCS
	[ "$(policy)" = freeze ]
	lab run a cibadmin --query --xpath '//nvpair[starts-with(@name,"relevo-unfinished-host.set-")]'
	lab run a relevo leave c --yes
	run -105 lab run a cibadmin --query --xpath '//nvpair[starts-with(@name,"relevo-unfinished-")]'
	[ "$(policy)" = demote ]
	run -1 lab run b grep unfinished /etc/corosync/corosync.conf
	# shellcheck disable=SC2086
	cut_off "adding the new hosts" join b --vote=c $BMCS
	lab run a crm_attribute --name no-quorum-policy --update stop # by hand, before the command is repeated
	join b --vote=c
	[ "$(policy)" = stop ]
	run -105 lab run a crm_attribute --query --name relevo-leave-policy
	lab run a crm_attribute --name relevo-leave-policy --update demote # the same if c has joined by then
	lab run a sed -i '1i # unfinished: relevo join c' /etc/corosync/corosync.conf
	join b --vote=c
	[ "$(policy)" = stop ]
	run -105 lab run a crm_attribute --query --name relevo-leave-policy
}

# bats test_tags=night
@test "a service keeps running if a remaining host stops while another one leaves" {
	local before
	lab run a sh -ec "cibadmin --create --scope resources --xml-text '<primitive id=\"job\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\"/>'
		crm_resource --wait; crm_resource --resource job --locate | grep -q ': a$' || crm_resource --resource job --move --node a
		crm_resource --wait; crm_resource --resource job --clear"
	before=$(lab run a stat -c '%i %z' /run/Dummy-job.state)
	run -1 with_late "ssh -n b systemctl stop pacemaker corosync" leave c --yes
	[[ $output == *"removing it from the other nodes"* ]] || fail "$output"
	lab run b systemctl start corosync pacemaker
	until_true 30 online a "a b"
	lab run a relevo leave c --yes
	[ "$(policy) $(lab run a stat -c '%i %z' /run/Dummy-job.state)" = "stop $before" ]
	lab run a cibadmin --delete --xml-text '<primitive id="job"/>'
	join b --vote=c
}

# bats test_tags=night
@test "a host that died is refused until it is off, and comes back empty, though the call was killed" {
	lab run a cibadmin --create --scope resources --xml-text '<primitive id="work" class="ocf" provider="pacemaker" type="Dummy"/>'
	lab run a sh -c 'mkdir -p /etc/relevo; echo kept >/etc/relevo/notes'
	lab run a crm_resource --resource fence-b --set-parameter pcmk_delay_base --parameter-value 20s
	lab run b sh -c "kill -STOP \$(pgrep -x corosync)"
	until_true 20 lab run a sh -c 'crm_mon -1 | grep -q "b: UNCLEAN"'
	refused "the cluster cannot know that 'b' is off" join b --yes
	refused "pacemaker runs there, in this cluster" join b --is-off --yes
	lab kill b
	until_true 90 lab run a sh -c 'crm_mon -1 | grep -q "OFFLINE: . b"'
	until_true 30 lab run b true
	make_host b
	run -2 lab run b relevo join $NETWORK.1 --yes # from the host that is empty: the cluster would be lost
	[[ $output == *"is in a cluster of its own"*"run it there"* ]] || fail "$output"
	refused "is a node, and cannot run" join b --vote=qnetd:c --yes
	for machine in none pc; do # the first is how libvirtd asks what qemu can do
		lab run b qemu-system-x86_64 -S -nodefaults -display none -machine $machine,accel=tcg -daemonize \
			-pidfile /run/$machine.pid </dev/null 3>&-
	done
	refused "'b' is not off, 1 guests or DRBD resources are in use there" join b --yes
	lab run b kill_and_wait -TERM --pidfile /run/pc.pid
	lab run a sh -c 'cat >/etc/drbd.d/r0.res' <<-END
		resource r0 {
			device /dev/drbd0;
			disk /dev/vg/r0;
			meta-disk internal;
			on a { address $NETWORK.1:7000; }
			on b.example.org { address $NETWORK.2:7000; }
		}
	END
	refused "no DRBD resource knows that name" join b --yes
	lab run a rm /etc/drbd.d/r0.res
	cut_off "starting Corosync" join b --yes
	run -0 lab run a relevo join b --yes
	[[ $output == *"test the fencing of the new host: relevo drill cut b --really"* ]] || fail "$output"
	online b "a b c"
	is_sound b
	[ "$(lab run b cat /etc/relevo/notes)" = kept ]
	run -0 lab run a crm_mon -1
	[[ $output != *Failed* ]] || fail "$output"
}

sockets() {
	echo "join b --vote=qnetd:c --yes --fence='a: fence_lab socket=/run/lab/power.sock; b: fence_lab socket=/run/lab/power.sock'"
}

# bats test_tags=night
@test "a ring that crm has made is extended while it works, with qnetd and switched sockets" {
	install_anew
	lab run b hostname kvm2
	lab run a sh -ec "systemctl stop pacemaker corosync; rm /var/lib/pacemaker/cib/* /etc/corosync/corosync.conf
		PYTHONPATH=/usr/lib/python3/dist-packages python3 -c 'from crmsh import corosync
corosync.create_configuration(ringXaddr=[\"$NETWORK.1\"], mcastport=[5405], transport=\"knet\")'
		corosync-keygen; systemctl start corosync pacemaker"
	until_true 60 online a a
	lab run a crm_attribute --name stonith-enabled --update false
	lab run a cibadmin --create --scope resources --xml-text '<primitive id="work" class="ocf" provider="pacemaker" type="Dummy"/>'
	until_true 30 lab run a sh -c 'crm_mon -1 | grep -q "work.*Started a"'
	before=$(lab run a sh -c "pgrep -x 'corosync|pacemakerd'; stat -c '%i %z' /run/Dummy-work.state")
	lab run a sed -i 's/^quorum {/&\n\tlast_man_standing: 1/' /etc/corosync/corosync.conf
	run -2 lab run a sh -c "relevo $(sockets)"
	[[ $output == *"cannot use qnetd together with its option last_man_standing"* ]] || fail "$output"
	lab run a sed -i /last_man_standing/d /etc/corosync/corosync.conf
	run -0 lab run a sh -c "relevo $(sockets | sed 's/power.sock/& passwd=s3cret/g') --print"
	[[ $output == *PASSWORD* && $output != *s3cret* ]] || fail "$output"
	for words in "adding the new hosts" "starting Corosync" ""; do
		if [ -n "$words" ]; then cut_off "$words" "$(sockets)"; else lab run a sh -c "relevo $(sockets)"; fi
	done
	online b "a b"
	now=$(lab run a sh -c "pgrep -x 'corosync|pacemakerd'; stat -c '%i %z' /run/Dummy-work.state")
	[ "$now" = "$before" ] || fail "before: $before; now: $now"
	run -0 lab run b corosync-quorumtool -s
	[[ $output == *"Flags:"*"Quorate Qdevice"* ]] || fail "$output"
	is_sound b ,encryption # crm's ring has none, and stays as it is
}

# bats test_tags=night
@test "join gets the vote back from a reinstalled qnetd, and renews a certificate that expires" {
	lab run c sh -c 'systemctl stop corosync-qnetd; rm -r /etc/corosync/qnetd/nssdb; : >/etc/default/corosync-qnetd'
	lab run a sh -ec 'cd /etc/pki; openssl req -x509 -key libvirt/private/serverkey.pem -days 5 -subj /CN=sites -CA CA/cacert.pem \
			-CAkey CA/private/cakey.pem -extensions usr_cert -addext "subjectAltName=DNS:a,DNS:b,DNS:kvm2" -out old.pem
		cp old.pem libvirt/clientcert.pem; mv old.pem libvirt/servercert.pem; systemctl restart libvirtd'
	until_true 60 lab run b sh -c 'relevo doctor | grep -c "error (quorum-vote)" | grep -qx 2'
	before=$(lab run a pgrep -x 'corosync|pacemakerd')
	lab run a sh -c "relevo $(sockets)"
	for node in a b; do
		lab run $node corosync-quorumtool -s | grep -q '^Total votes: *3$'
		lab run a sh -c "openssl s_client -connect $node:16514 </dev/null 2>/dev/null | openssl x509 -noout -checkend 999999999"
	done
	[ "$(lab run a pgrep -x 'corosync|pacemakerd')" = "$before" ]
	before=$(lab run b sh -c "pgrep -x 'corosync-qdevic|libvirtd'")
	lab run a sh -c "relevo $(sockets)"
	[ "$(lab run b sh -c "pgrep -x 'corosync-qdevic|libvirtd'")" = "$before" ]
}

# bats test_tags=night
@test "join restarts a corosync-qdevice that has the vote, but not from the address in corosync.conf" {
	for address in c $NETWORK.3; do
		for node in a b; do
			lab run $node sed -i "s/\\bhost: .*/host: $address/" /etc/corosync/corosync.conf
		done
		lab run a corosync-cfgtool -R
		run lab run a relevo doctor
		[[ $output == *"(quorum-host): 'b' uses the qnetd at "*", but corosync.conf on 'a' names $address"* ]] || fail "$output"
		lab run a sh -c "relevo $(sockets)"
		for node in a b; do
			lab run $node corosync-qdevice-tool -s | grep -P "^QNetd host:\\s+$address:5403\$"
		done
		run lab run a relevo doctor
		[[ $output != *quorum-host* && $output != *"the qnetd of"* ]] || fail "$output"
	done
}

# bats test_tags=night
@test "a host leaves that ring, also the one that has no name there, and comes again under another name" {
	lab run a crm_standby --update on
	until_true 30 lab run b sh -c 'crm_mon -1 | grep -q "work.*Started b"'
	lab run b relevo leave a --yes
	run -0 lab run b cibadmin --query --scope crm_config
	[[ $output == *'"no-quorum-policy" value="stop"'* && $output != *relevo-* ]] || fail "$output"
	run -1 lab run b sh -c "cibadmin --query --scope configuration | grep '\"a\"' || grep -w $NETWORK.1 /etc/corosync/corosync.conf"
	lab run b sh -c 'corosync-quorumtool -s && crm_mon -1 | grep -q "work.*Started b"'
	lab run a sh -c "hostname d; sed -i '/ a\$/d' /etc/hosts"
	lab run b sh -c "sed -i '/ a\$/d' /etc/hosts; echo $NETWORK.1 d >>/etc/hosts"
	lab run b sh -c '(umask 077; echo pass-w0rd >/etc/bmc)'
	lab run b relevo join d --vote=qnetd:c --bmc=d:$NETWORK.21 --bmc-password-file=/etc/bmc --yes
	online a "b d"
	run -1 lab run b sh -c '{ crm_node --list; crm_mon -1 | grep OFFLINE; } | grep -w a'
	run -0 lab run a corosync-quorumtool -s
	[[ $output == *"Total votes:      3"*"Quorate Qdevice"* ]] || fail "$output"
}

# The lab's nodes lose all with their power. This one gets back what a disk would have, and boots from that.
cut_power() { # NODE
	lab run "$1" sh -c 'kill_and_wait -STOP -x "relevo|corosync|pacemaker-based"; cd /; tar -cf - $(ls -d etc/bmc etc/corosync \
		etc/hosts etc/libvirt/libvirtd.conf etc/pki etc/relevo var/lib/pacemaker var/lib/enabled-units 2>/dev/null)' >"$STATE/disk.tar"
	lab kill "$1"
	lab on "$1"
	SLOW_HOSTS=1 make_host "$1" # which starts no ring
	lab run "$1" tar -C / -xpf - <"$STATE/disk.tar"
	lab run "$1" sh -c '! grep -qx libvirtd-tls.socket /var/lib/enabled-units || systemctl restart libvirtd
		systemctl start corosync pacemaker'
}

# bats test_tags=night
@test "after a closed terminal, and a power cut here or there, the same command goes on" {
	install_anew
	# shellcheck disable=SC2086
	SIGNAL=HUP cut_off "certificates for" join b --vote=c $BMCS
	until_true 10 lab run a grep -q "run the same command again to resume" /var/log/said ||
		fail "$(lab run a cat /var/log/said)"
	for cut in "a starting Corosync" "b hosts to join" "a reach the fence device of b"; do
		# shellcheck disable=SC2086
		SIGNAL=STOP cut_off "${cut#* }" join b --vote=c $BMCS </dev/null >/dev/null 3>&-
		cut_power "${cut%% *}"
		lab run a sh -c 'kill_and_wait -KILL -x relevo || :'
	done
	until_true 60 online a "a b c"
	join b --vote=c
	for node in a b c; do
		online $node "a b c"
		is_sound $node
	done
}

# A switched socket that the stock fence_apc speaks with: a has its outlet 1, b 2, c 3.
outlets() {
	local apc="fence_apc ip=$NETWORK.200 username=apc password_script=/etc/apc"
	echo "--fence=a: $apc port=1; b: $apc plug=2; c: $apc pcmk_host_map=c:3"
}

is_fenced() { # NODE: by its outlet, and by no other one
	: >"$STATE/switched"
	# If the node is missed before this fencing has ended, Pacemaker fences it too, and must not switch it on.
	lab run a crm_attribute --name stonith-action --update off
	lab wait-idle
	lab run a stonith_admin --fence "$1"
	[ "$(cat "$STATE/switched")" = "off $1" ] || fail "$(cat "$STATE/switched")"
	lab status | grep -q "^$1 off "
	lab wait-fenced "$1"
	lab run a crm_attribute --name stonith-action --delete
}

# bats test_tags=night
@test "a ring of two that pcs has made gets a third vote and switched sockets, and loses and replaces a host" {
	install_anew
	lab run client setsid -f python3 -B "$(realpath "$TESTS")/lab/outlets.py" a b c </dev/null >"$STATE/outlets" 2>&1 3>&-
	for node in a b c; do
		lab run $node sh -c 'printf "#!/bin/sh\necho pass-w0rd\n" >/etc/apc; chmod 700 /etc/apc'
	done
	for node in a b; do # pcs has names in its ring
		lab run $node sh -ec "systemctl stop pacemaker corosync; rm -f /var/lib/pacemaker/cib/*
			printf '%s\n' '127.0.0.1 localhost' '$NETWORK.1 a' '$NETWORK.2 b' '$NETWORK.3 c' >/etc/hosts
			pcs cluster setup mine a addr=a b addr=b totem token=1000 --corosync_conf /etc/corosync/corosync.conf --overwrite"
	done
	lab run a sh -ec 'corosync-keygen; scp -p /etc/corosync/authkey b:/etc/corosync/'
	for node in a b; do lab run $node systemctl enable --now corosync pacemaker; done
	until_true 60 online a "a b"
	lab run a sh -ec 'pcs property set stonith-enabled=false; pcs resource create work ocf:pacemaker:Dummy meta resource-stickiness=9
		pcs constraint location work prefers a'
	until_true 30 lab run a sh -c 'crm_mon -1 | grep -q "work.*Started a"'
	before=$(lab run a sh -c "pgrep -x 'corosync|pacemakerd'; stat -c '%i %z' /run/Dummy-work.state")
	refused "the fence device of 'b' fails" join b --vote=c --yes "$(outlets | sed s/plug=2/plug=7/)"
	lab run a relevo join b --vote=c --yes "$(outlets)"
	online c "a b c"
	is_sound c
	run -0 lab run c pcs cluster config
	[[ $output == *"Cluster Name: mine"*"c:"*"$NETWORK.3"* && $output != *two_node* ]] || fail "$output"

	is_fenced b
	lab on b
	make_host b
	lab run b sh -c 'printf "#!/bin/sh\necho pass-w0rd\n" >/etc/apc; chmod 700 /etc/apc'
	lab run a relevo join b --yes
	online b "a b c"
	is_sound b

	is_fenced c
	lab run a relevo leave c --yes
	# Pacemaker lists the deleted fence device as an orphan until it has stopped it.
	until_true 60 lab run b sh -c '! crm_mon -1 | grep -q ORPHANED'
	run -0 lab run b pcs status
	[[ $output == *"2 nodes configured"* && $output != *fence-c* ]] || fail "$output"
	now=$(lab run a sh -c "pgrep -x 'corosync|pacemakerd'; stat -c '%i %z' /run/Dummy-work.state")
	[ "$now" = "$before" ] || fail "before: $before; now: $now"
}
