#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# relevo-watchdog: what relevo join and relevo leave would write for watchdog fencing, and what they refuse.
# sbd needs a kernel of its own, so nothing is started here: ssh, the BMCs and modprobe are stand-ins, and
# Pacemaker's tools read a file. watchdog-node and watchdog-qnetd run the same commands on real hosts.
load ../support/node.bash

BMCS='--bmc=a:192.0.2.21,b:192.0.2.22,c:192.0.2.23 --bmc-password-file=/run/bmc'

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

setup_file() {
	is_throw_away
}

setup() {
	cd "$BATS_TEST_TMPDIR"
	hostname a
	mount -t tmpfs sys /sys
	mkdir -p bin /sys/class/watchdog/watchdog0/device
	echo iTCO_wdt >/sys/class/watchdog/watchdog0/identity
	rm -f /etc/corosync/corosync.conf
	(umask 077 && echo pass-w0rd >/run/bmc)
	PATH=$PWD/bin:$PATH
	stand_in ssh 'while [ "$1" != -- ]; do shift; done
		[ ! -e off-$2 ] || exit 255
		SSH_CONNECTION="192.0.2.1 4000 192.0.2.$(echo $2 | tr abc 123) 22" exec unshare -u sh -c "hostname $2; ${3-}"'
	stand_in modprobe 'exit 1'
	for name in fence_ipmi drbdadm drbdsetup lvs vgs libvirtd virsh haproxy sbd; do
		stand_in $name 'exit 0'
	done
}

refused() { # WORDS OPTION...
	run -2 relevo join b "${@:2}" --yes
	[[ $output == *"$1"* && ${#lines[@]} = 1 ]] || fail "$output"
}

# Runs the printed steps that write the CIB.
apply_to_cib() { # SCRIPT
	awk '/^(cibadmin --modify|crm_attribute --name|[^ ]*watchdog-cluster arm)/ { print; inside = /<</; next }
		inside { print; if (/^END/) inside = 0 }' "$1" >steps.sh
	sh -e steps.sh
}

# The fence devices, their levels and the options, without ids and in one order.
print_fencing() {
	cibadmin --query | python3 -c '
import sys, xml.etree.ElementTree as tree
cib = tree.parse(sys.stdin)
for level in cib.iter("fencing-level"):
    print("level", *map(level.get, ("target", "index", "devices")))
for pair in cib.iterfind(".//crm_config//nvpair"):
    if any(word in pair.get("name") for word in ("stonith", "fencing", "quorum")):
        print("option", pair.get("name"), pair.get("value"))
for device in cib.iterfind(".//primitive[@class=\"stonith\"]"):
    settings = {pair.get("name"): pair.get("value") for pair in device.iter("nvpair")}
    for operation in device.iter("op"):
        settings.update(operation.attrib, id="")
    print("device", device.get("id"), device.get("type"), sorted(settings.items()))' | sort
}

demo() { # EXPRESSION of tests/demo/watchdog.py
	PYTHONPATH=$TESTS/demo:$TESTS/lab python3 -B -c "from watchdog import *; import sys; print($1)"
}

# bats test_tags=night
@test "the soak sites has the fencing and the timeouts that relevo join --watchdog writes" {
	printf 'totem {\nversion: 2\n}\nquorum {\nprovider: corosync_votequorum\n}\n' >/etc/corosync/corosync.conf
	printf 'nodelist {\nnode {\nnodeid: 1\nname: a\nring0_addr: 127.0.0.1\n}\n}\n' >>/etc/corosync/corosync.conf
	# shellcheck disable=SC2086 # a list of words
	relevo join b --vote=c $BMCS --watchdog --print >printed
	for name in joined demo; do
		python3 -B "$TESTS/support/cib.py" empty a b c >$name.xml
	done
	CIB_file=joined.xml apply_to_cib printed
	demo 'add_levels(sys.stdin.read())' <"$EXAMPLES/active-active/cluster.crm" >demo.crm
	CIB_file=demo.xml crm --force configure load update demo.crm
	CIB_file=joined.xml print_fencing >joined
	CIB_file=demo.xml print_fencing | diff joined -
	grep -qx 'level a 2 watchdog' joined
	sh -ec "$(grep -o '[^ ]*watchdog-host set [A-Z_=a-z0-9 ]*' printed)"
	demo '*(f"{name}={value}" for name, value in sbd_settings(TOKEN_MS).items() if "DEV" not in name), sep="\n"' | sort >demo
	grep -E '^SBD_(WATCHDOG_TIMEOUT|PACEMAKER|DELAY_START)=' /etc/default/sbd | sort | diff demo -
	demo '__import__("cluster").corosync_conf({"name": "x", "nodes": "abc", "network": "192.0.2", "sbd": True,
		"token_ms": TOKEN_MS, "consensus_ms": None})' | grep -oE '(token|knet)[a-z_]*: [0-9]+' | sort >demo
	grep -oE '(token|knet)[a-z_]*: [0-9]+' printed | sort -u | diff demo -
}

@test "sbd gets its node's name, and keeps its other options" {
	echo 'SBD_OPTS="-n old -I 5"' >/etc/default/sbd
	/usr/libexec/relevo/watchdog-host name kvm-01
	grep -x 'SBD_OPTS="-I 5 -n kvm-01"' /etc/default/sbd
	/usr/libexec/relevo/watchdog-host facts | grep -x name=kvm-01
}

@test "options that cannot work are refused in one line" {
	refused 'needs a quorum node or device' --watchdog
	refused 'contradicts' --vote=c --watchdog --no-watchdog
	refused 'whole seconds from 10 to 120' --vote=c --watchdog-timeout=5s
	refused 'sbd fences by shared disks here' --vote=c --watchdog --disk=/dev/null
	rm -r /sys/class/watchdog/watchdog0
	refused "'a' has no watchdog" --vote=c --watchdog
}

# A person at a terminal: gives an answer to each question as it comes, and prints all that was said.
answer() { # ANSWER...
	python3 -c '
import os, pty, sys
answers = sys.argv[1:]
pid, terminal = pty.fork()
if not pid:
    os.execvp("relevo", ["relevo", "join", "b", "--vote=c"])
said = b""
try:
    while piece := os.read(terminal, 4096):
        said += piece
        if said.endswith((b"none): ", b"] ")):
            os.write(terminal, answers.pop(0).encode() + b"\n")
except OSError:
    print(said.decode())' "$@"
}

@test "the dialogue offers it with its cost, and Enter accepts" {
	run -0 answer '' '' '' '' n
	[[ $output == *"resets itself"*"[Y/n]"*"BMC address of a"*"has the watchdog iTCO_wdt"*"Begin?"* ]] ||
		fail "$output"
	run -0 answer n ''
	[[ $output == *"nothing can prove that 'a' is off"* ]] || fail "$output"
}

@test "a script without either option gets no sbd" {
	# shellcheck disable=SC2086
	run -0 relevo join b --vote=c $BMCS --print
	[[ $output != *SBD_* && $output != *fencing-level* && $output != *watchdog-cluster* ]] || fail "$output"
}

@test "with qnetd, sync_timeout is within the watchdog's timeout, also for sbd with a disk" {
	run -0 relevo join b --vote=qnetd:c --watchdog-timeout=20s --print
	[[ $output == *"sync_timeout: 16000"* && $output == *"SBD_WATCHDOG_TIMEOUT=20 "* && $output == *"arm 40s"* ]] || fail "$output"
	truncate -s 4M disk
	relevo join b --vote=qnetd:c --disk="$PWD/disk" --print >printed
	sh -ec "$(grep -m 1 '^fence_pill .*create' printed)"
	seconds=$(fence_pill -d "$PWD/disk" dump | sed -n 's/^Timeout (watchdog) *: *//p')
	(($(sed -n 's/^[[:blank:]]*sync_timeout: //p' printed) <= seconds * 1000))
}

@test "leave does not turn three hosts with watchdogs into two_node" {
	{
		printf 'totem {\nversion: 2\n}\nquorum {\nprovider: corosync_votequorum\n}\nnodelist {\n'
		printf 'node {\nnodeid: %s\nname: %s\nring0_addr: 192.0.2.%s\n}\n' 1 a 1 2 b 2 3 c 3
		echo '}'
	} >/etc/corosync/corosync.conf
	python3 -B "$TESTS/support/cib.py" empty a b c >cib.xml
	CIB_file=cib.xml crm_attribute --name stonith-watchdog-timeout --update 10s
	CIB_file=cib.xml crm_simulate --xml-file cib.xml --node-up a --node-up b --node-down c --quorum true --simulate --save-output cib.xml >/dev/null
	for tool in cibadmin crm_mon crm_simulate; do
		stand_in $tool "CIB_file=$PWD/cib.xml exec /usr/sbin/$tool \"\$@\""
	done
	touch off-c
	run -2 relevo leave c --print
	[[ $output == *"would reset one host whenever the other is off"* ]] || fail "$output"
	run -2 relevo leave c --no-watchdog --print
	[[ $output == *"only its watchdog can fence 'a'"* ]] || fail "$output"
	cibadmin --create --scope resources --xml-text '<primitive id="disks" class="stonith" type="fence_pill"/>'
	run -0 relevo leave c --no-watchdog --print
	[[ $output != *stop-sbd* ]] || fail "it stops an sbd that reads poison pills: $output"
}

@test "a last host with a ticket needs no fence device beside its watchdog" {
	{
		printf 'totem {\nversion: 2\n}\nquorum {\nprovider: corosync_votequorum\ndevice {\nmodel: net\nvotes: 1\nnet {\nhost: 192.0.2.9\nalgorithm: ffsplit\n}\n}\n}\nnodelist {\n'
		printf 'node {\nnodeid: %s\nname: %s\nring0_addr: 192.0.2.%s\n}\n' 1 a 1 2 b 2
		echo '}'
	} >/etc/corosync/corosync.conf
	python3 -B "$TESTS/support/cib.py" empty a b >cib.xml
	CIB_file=cib.xml crm_attribute --name stonith-watchdog-timeout --update 10s
	CIB_file=cib.xml crm_attribute --name have-watchdog --update true
	CIB_file=cib.xml cibadmin -C -o resources -X "<primitive id='d' class='ocf' provider='pacemaker' type='Dummy'/>"
	CIB_file=cib.xml cibadmin -C -o constraints -X "<rsc_ticket id='t' rsc='d' ticket='site' loss-policy='stop'/>"
	CIB_file=cib.xml crm_simulate --xml-file cib.xml --node-up a --node-down b --quorum true --simulate --save-output cib.xml >/dev/null
	for tool in cibadmin crm_mon crm_simulate; do
		stand_in $tool "CIB_file=$PWD/cib.xml exec /usr/sbin/$tool \"\$@\""
	done
	touch off-b
	run -0 relevo leave b --is-wiped --print
	[[ $output == *'watchdog-cluster arm'* ]] || fail "$output"
}

@test "suspending the watchdog restores the policy that an interrupted join has saved, unless that would reset hosts" {
	local row current saved wanted
	export CIB_file=$PWD/cib.xml
	cibadmin --empty >cib.xml
	for row in "freeze demote demote" "freeze freeze freeze" "freeze suicide stop" "demote ignore demote"; do
		read -r current saved wanted <<<"$row"
		crm_attribute --name no-quorum-policy --update "$current"
		crm_attribute --name relevo-leave-policy --update "$saved"
		/usr/libexec/relevo/watchdog-cluster disarm
		[ "$(crm_attribute --quiet --query --name no-quorum-policy)" = "$wanted" ]
		run -105 crm_attribute --query --name relevo-leave-policy
	done
}
