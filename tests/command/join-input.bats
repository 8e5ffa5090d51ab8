#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# join-input: relevo join on hosts and clusters that others have set up. Nothing is started here: ssh leads
# back into this node under another name, and Pacemaker's tools read a file. relevo-join has real hosts.
load ../support/node.bash

SOCKETS='--fence=kvm-01: fence_socket port=1; kvm-02: fence_socket port=2'
CONF=/etc/corosync/corosync.conf

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

setup_file() {
	is_throw_away
	ip link add sites up type bridge
	ip address add 192.0.2.1/24 dev sites
	ip address add 198.51.100.1/24 dev sites
	for n in 1 2 3 4; do # the hosts that ssh reaches
		touch /run/{net,uts}-$n
		unshare --net=/run/net-$n --uts=/run/uts-$n sh -ec "hostname kvm-0$n; ip link add sites up type bridge
			ip address add 192.0.2.$n/24 dev sites; ip address add 198.51.100.$n/24 dev sites"
	done
}

setup() {
	cd "$BATS_TEST_TMPDIR"
	hostname kvm-01
	rm -rf $CONF /etc/pki/{CA,libvirt} /etc/relevo/bmc-* /etc/drbd.d/*.res /var/lib/pacemaker/cib/*
	for number in 1 2 3 4; do
		echo "192.0.2.$number kvm-0$number.example.org kvm-0$number"
		echo "198.51.100.$number kvm-0$number-sync"
	done >/etc/hosts
	mkdir bin
	PATH=$PWD/bin:$PATH
	# Only kvm-02 is in the cluster, if there is one.
	stand_in ssh 'while [ "$1" != -- ]; do shift; done
		case $2 in *-0?*) n=${2##*-0} && n=${n%"${n#?}"} ;; *) n=${2##*.} ;; esac
		exec nsenter --net=/run/net-$n --uts=/run/uts-$n unshare -m sh -c "
			[ $n = 2 -a -e '"$PWD"'/cib.xml ] || mount -t tmpfs none /etc/corosync
			export SSH_CONNECTION=\"192.0.2.1 40000 192.0.2.$n 22\"; eval \"\$0\"" "${3-}"'
	for name in fence_socket drbdadm drbdsetup lvs vgs libvirtd virsh haproxy corosync-qnetd-tool; do
		stand_in $name 'exit 0'
	done
}

# A cluster of kvm-01 and kvm-02 runs. In NODE, N is the node's number.
running() { # NODE [QUORUM]
	{
		printf 'totem {\nversion: 2\ncluster_name: office\n}\nnodelist {\n'
		for number in 1 2; do printf 'node {\n%b\n}\n' "${1//N/$number}"; done
		printf '}\nquorum {\nprovider: corosync_votequorum\n%b\n}\n' "${2-two_node: 1}"
	} >$CONF
	cat >cib.xml <<-END
		<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
		<configuration><crm_config/><nodes><node id="1" uname="kvm-01"/><node id="2" uname="kvm-02"/></nodes><resources>
		<primitive id="sockets" class="stonith" type="fence_socket"><instance_attributes id="s">
		<nvpair id="s-list" name="pcmk_host_list" value="kvm-01 kvm-02 kvm-03"/></instance_attributes></primitive>
		</resources><constraints/></configuration><status>
		<node_state id="1" uname="kvm-01" in_ccm="true" crmd="online" join="member" expected="member"/>
		<node_state id="2" uname="kvm-02" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>
	END
	for tool in cibadmin crm_mon crm_simulate; do
		stand_in $tool "CIB_file=$PWD/cib.xml exec /usr/sbin/$tool \"\$@\""
	done
	stand_in crm_node 'uname -n'
}

NODE='name: kvm-0N\nnodeid: N\nring0_addr: 192.0.2.N'

plan() { # ARGUMENT...
	relevo join "$@" --no-watchdog --print >plan 2>said || fail "$(cat said)"
}

refused() { # WORDS ARGUMENT...
	run -2 relevo join "${@:2}" --no-watchdog --print
	[[ $output == *"$1"* && ${#lines[@]} = 1 ]] || fail "$output"
}

planned_conf() {
	sed -n "\\|^relevo_write_file /etc/corosync/.*<<|,/^END/p" plan | sed '1d; /^END/,$d'
}

# Runs the plan's first command that matches, with the functions that the plan defines.
run_step() { # PATTERN
	sh -ec "$(sed -n '/^relevo_[a-z_]*() ($/,/^)$/p' plan)
		$(grep -m 1 -e "$1" plan)"
}

@test "a host's name leads to its address, whatever /etc/hosts had" {
	for before in '127.0.0.1 localhost kvm-01\n192.0.2.2 kvm-02\n' '127.0.0.1 localhost\n192.0.2.2 kvm-02' \
		'127.0.0.1 localhost\n::1 localhost KVM-01 # IPv6\n127.0.1.1 kvm-01\n192.0.2.11 kvm-01-old\n'; do
		printf '%b' "$before" >/etc/hosts
		plan kvm-02 "$SOCKETS"
		run_step '^relevo_add_host_names '
		for name in kvm-01:192.0.2.1 kvm-02:192.0.2.2; do
			[ "$(getent ahosts "${name%:*}" | cut -d' ' -f1 | sort -u)" = "${name#*:}" ] || fail "$(cat /etc/hosts)"
		done
		grep -q '^127.0.0.1 localhost' /etc/hosts
	done
}

@test "a new node gets the links that the cluster has" {
	while IFS='|' read -r -u 4 links expected; do
		running "name: kvm-0N\nnodeid: N\n$links"
		plan kvm-02 --vote=kvm-03
		planned_conf >new.conf
		[ "$(sed -n '/name: kvm-03/,/}/p' new.conf | grep ring | xargs)" = "$expected" ] || fail "$(cat new.conf)"
		corosync -t -c new.conf
	done 4<<-'END'
		ring0_addr: kvm-0N\nring1_addr: kvm-0N-sync|ring0_addr: 192.0.2.3 ring1_addr: 198.51.100.3
		ring1_addr: 192.0.2.N|ring1_addr: 192.0.2.3
		ring1_addr: kvm-0N.example.org\nring3_addr: 198.51.100.N|ring1_addr: 192.0.2.3 ring3_addr: 198.51.100.3
	END
}

steps() { # PATTERN: the matching commands of the plan, each after its hosts
	awk -v pattern="^($1)" '/^# on / { hosts = substr($0, 6) } $0 ~ pattern && !/\(\) \($/ { print hosts ": " $0 }' plan
}

migration_addresses() {
	sed -n 's/^crm_attribute --quiet --node \(.*\) --name relevo-migration-address --\(update \)\?/\1=/p' plan | xargs
}

@test "the health checks begin with a new cluster, and on a host that joins a cluster which has them" {
	plan kvm-02 --vote=kvm-03 "$SOCKETS; kvm-03: fence_socket port=3"
	[ "$(steps relevo_enable_health_timer)" = "kvm-01 and kvm-02: relevo_enable_health_timer" ]
	grep -qx 'relevo_set_default crm_config relevo-health-checks true' plan
	running "$NODE"
	plan kvm-03
	run -1 grep health plan
	CIB_file=cib.xml crm_attribute --name relevo-health-checks --update true
	plan kvm-03
	[ "$(steps relevo_enable_health_timer)" = "kvm-03: relevo_enable_health_timer" ]
}

@test "VM hosts get their address on the second link, or in the network of --replication" {
	plan kvm-02 --vote=kvm-03 "$SOCKETS; kvm-03: fence_socket port=3"
	[ "$(migration_addresses)" = "kvm-01=198.51.100.1 kvm-02=198.51.100.2" ]
	plan kvm-02 "$SOCKETS" --replication=192.0.2.0/24
	[ "$(migration_addresses)" = "kvm-01=192.0.2.1 kvm-02=192.0.2.2" ]
	grep -qx 'crm_attribute --name relevo-replication --update 192.0.2.0/24' plan
	refused "'kvm-01' has no address in the replication network 10.1.0.0/24" kvm-02 "$SOCKETS" --replication=10.1.0.0/24
	refused "--replication does not know '10.1.0.1'" kvm-02 --replication=10.1.0.1
	running 'name: kvm-0N\nnodeid: N\nring0_addr: kvm-0N-sync\nring1_addr: kvm-0N'
	for node in kvm-01 kvm-02; do CIB_file=cib.xml crm_attribute --node $node --utilization --name host_memory --update 4096; done
	CIB_file=cib.xml crm_attribute --node kvm-01 --name relevo-migration-address --update 203.0.113.1
	plan kvm-02
	[ "$(migration_addresses)" = "kvm-02=198.51.100.2" ]
	plan kvm-02 --replication=names
	[ "$(migration_addresses)" = "kvm-01=delete" ]
}

@test "nodes without names, and more nodes than join can handle, are refused" {
	running 'ring0_addr: 192.0.2.N'
	refused "corosync.conf' does not name its nodes" kvm-02 --vote=kvm-03
	running "$NODE"
	for number in {5..35}; do
		sed -i "/^nodelist/a node {\nname: host$number\nnodeid: $number\nring0_addr: 192.0.2.$number\n}" $CONF
	done
	refused "at most 32" kvm-02
}

@test "a member is not added again under another of its names" {
	running "$NODE"
	plan KVM-02
	run -1 grep relevo_forget_cluster plan
	mv plan member
	plan kvm-02.example.org
	diff <(grep -v relevo.join member) <(grep -v relevo.join plan)
	refused "both have the host name 'kvm-02'" 192.0.2.2
}

# bats test_tags=night
@test "each new cluster has a name of its own, and qnetd must not serve that name yet" {
	plan kvm-02 --vote=qnetd:kvm-04 "$SOCKETS"
	first=$(planned_conf | sed -n 's/.*cluster_name: //p')
	[[ $first == kvm-01-kvm-02-?????? ]] || fail "$first"
	plan kvm-02 --vote=qnetd:kvm-04 "$SOCKETS"
	planned_conf | grep -q "cluster_name: $first"
	# A pair at another customer's has the same host names and addresses.
	rm -f /etc/machine-id && echo 0123456789abcdef0123456789abcdef >/etc/machine-id
	plan kvm-02 --vote=qnetd:kvm-04 "$SOCKETS"
	[[ $(planned_conf) == *"cluster_name: kvm-01-kvm-02-"* && $(planned_conf) != *"$first"* ]]
	running "$NODE"
	stand_in corosync-qnetd-tool 'printf "Cluster \"office\":\n    Node ID 1:\n"'
	refused "qnetd on 'kvm-04' already serves a cluster named 'office'" kvm-02 --vote=qnetd:kvm-04
}

# bats test_tags=night
@test "a quorum device keeps its settings, under any name of its host and on another host" {
	for host in kvm-03 kvm-03.example.org 198.51.100.3 192.0.2.4; do
		running "$NODE" "device {\nmodel: net\nvotes: 1\nnet {\nhost: $host\nalgorithm: lms\ntie_breaker: 2\n}\n}"
		plan kvm-02 --vote=qnetd:kvm-03
		[[ $(planned_conf) == *"host: ${host/192.0.2.4/192.0.2.3}"$'\n'*"algorithm: lms"*"tie_breaker: 2"* ]] || fail "$(planned_conf)"
		grep -qx relevo_await_device_vote plan
	done
}

# kvm-03 is the third node of the running cluster, whose qnetd is at 192.0.2.9.
running_with_three() { # ATTRIBUTES OF ITS node_state
	running "$NODE" 'device {\nmodel: net\nvotes: 1\nnet {\nhost: 192.0.2.9\nalgorithm: ffsplit\n}\n}'
	sed -i "s/^nodelist {/&\nnode {\n${NODE//N/3}\n}/" $CONF
	sed -i -e 's|</nodes>|<node id="3" uname="kvm-03"/>&|' \
		-e "s|</status>|<node_state id='3' uname='kvm-03' $1/>&|" cib.xml
	sed -i 's/\[ $n = 2 -a/[ $n != 4 -a/' bin/ssh
}

ONLINE="in_ccm='true' crmd='online' join='member' expected='member'"

@test "qnetd moves for all nodes, or for none" {
	running_with_three "$ONLINE"
	# Any option for the watchdog would involve all nodes anyway.
	move=(relevo join kvm-02 --vote=qnetd:kvm-04 --print)
	moves_all() {
		"${move[@]}" >plan
		for step in relevo_install_corosync_conf 'systemctl restart corosync-qdevice'; do
			hosts=$(awk -v step="$step" '/^# on / { hosts = $0 } $0 == step { print hosts }' plan)
			[ "$hosts" = '# on kvm-01, kvm-02 and kvm-03' ] || fail "$step: $hosts"
		done
	}
	moves_all
	run -2 relevo join kvm-02 --vote=qnetd:kvm-03 --print
	[[ $output == *"'kvm-03' is a node"* ]] || fail "$output"
	# An earlier release has left kvm-03 with the old qnetd.
	cp $CONF old.conf
	sed -i 's/192.0.2.9/192.0.2.4/' $CONF
	sed -i "s|export SSH_CONNECTION|[ \$n != 3 ] \|\| mount --bind $PWD/old.conf $CONF; &|" bin/ssh
	moves_all
	# All files are new, but the daemons may not be. Only a plan with all nodes restarts one that has the vote.
	cp $CONF old.conf
	"${move[@]}" | grep -x 'relevo_start_qdevice 192.0.2.4'
	relevo join kvm-02 --print | grep -x relevo_start_qdevice
}

@test "qnetd moves without a node only if that restores quorum" {
	running_with_three "in_ccm='false' crmd='offline' join='down' expected='down'"
	move=(relevo join kvm-02 --vote=qnetd:kvm-04 --print)
	run -2 "${move[@]}"
	[[ $output == *"'kvm-03' is off"* && ${#lines[@]} = 1 ]] || fail "$output"
	refused "only one vote can be added at a time" kvm-03 --vote=qnetd:kvm-04
	sed -i 's/have-quorum="1"/have-quorum="0"/' cib.xml
	run -0 "${move[@]}"
	[[ $output == *"warning: 'kvm-03' is off"* ]] || fail "$output"
	# With lms, the old qnetd would give quorum to one node.
	sed -i s/ffsplit/lms/ $CONF
	run -2 "${move[@]}"
	# Without a move, the command is not refused.
	sed -i 's/192.0.2.9/192.0.2.4/' $CONF
	run -0 "${move[@]}"
	[[ $output == *"warning: 'kvm-03' is off"* ]] || fail "$output"
}

@test "with qnetd, the watchdog timeout grows until sync_timeout outlasts a cut" {
	running_with_three "$ONLINE"
	stand_in sbd 'exit 0'
	stand_in modprobe 'exit 0'
	# Corosync's default token_coefficient lengthens the token timeout of three nodes.
	run -0 relevo join kvm-02 --vote=qnetd:kvm-04 --watchdog --print
	[[ $output == *"sync_timeout: 12000"* && $output == *"SBD_WATCHDOG_TIMEOUT=12 "* ]] || fail "$output"
	run -0 relevo join kvm-02 --vote=qnetd:kvm-04 --watchdog-timeout=10s --print
	[[ $output == *"sync_timeout: 10000"* && $output == *"SBD_WATCHDOG_TIMEOUT=10 "* ]] || fail "$output"
}

@test "the user of a BMC reaches the agent and the CIB whole" {
	stand_in fence_ipmi "cat >$PWD/asked"
	(umask 077 && echo pass-w0rd >password)
	for user in 'Cluster Admin' 'ops a=b' 'R&D'; do
		plan kvm-02 --bmc=kvm-01:192.0.2.21,kvm-02:192.0.2.22 --bmc-user="$user" --bmc-password-file="$PWD/password"
		grep -qxF "username=$user" asked || fail "$(cat asked)"
		grep -qF "name=\"username\" value=\"${user//&/\&amp;}\"" plan
	done
}

@test "a password file may have a relative path" {
	stand_in fence_ipmi :
	(umask 077 && echo pass-w0rd >pw)
	for file in pw ./pw; do
		plan kvm-02 --bmc=kvm-01:192.0.2.21,kvm-02:192.0.2.22 --bmc-password-file=$file
		grep -qF "$PWD/pw" plan || fail "$(grep bmc plan)"
	done
}

@test "a new node gets the notification settings, which stay private, and sends although its test fails" {
	running "$NODE"
	mkdir -p new /etc/relevo
	stand_in pager "uname -n >>$PWD/paged; [ ! -e $PWD/broken ]"
	stand_in systemctl "echo \"\$*\" >>$PWD/units"
	(umask 077 && echo "{\"version\": 1, \"script\": \"$PWD/bin/pager\", \"note\": \"s3cret\"}" >/etc/relevo/notify.json)
	plan kvm-02 --vote=kvm-03
	run -1 grep s3cret plan
	stand_in ssh "shift; exec unshare -m sh -c \"mount --bind $PWD/new /etc/relevo; \$*\""
	run_step '^relevo_copy_existing kvm-03 .*notify'
	cmp new/notify.json /etc/relevo/notify.json
	[ "$(stat -c %a new/notify.json)" = 600 ]
	[ "$(awk '/^# on / { host = $3 } /^relevo_start_notifications / { print host }' plan | xargs)" = 'kvm-02 kvm-03' ]
	run -0 run_step '^relevo_start_notifications '
	[[ -z $output && -s paged ]] || fail "$output"
	touch broken
	run -0 run_step '^relevo_start_notifications '
	rm /etc/relevo/notify.json
	[[ $output == *"failed to send its test notification: cannot send by script"* ]] || fail "$output"
	[ "$(grep -c 'enable .*--now relevo-notify.timer' units)" = 2 ]
}

@test "a member's notification settings are replaced only by newer ones" {
	is_current() { # OUR-TIME THEIR-SETTINGS
		echo "{\"version\": 1, \"created\": $1}" >ours.json
		stand_in ssh "echo '$2'"
		# shellcheck disable=SC2016 # for the inner shell
		sh -c '. "$1"; relevo_has_current_notifications kvm-02 ours.json' - "$TESTS/../command/relevo/remote/scripts/corosync.sh"
	}
	is_current 5 '{"created": 5}'
	is_current 5 '{"created": 6}'
	run -1 is_current 5 '{"created": 4}'
	run -1 is_current 0 ''
}

@test "a device is tested on the port that the fencer will use" {
	stand_in fence_socket "grep '^port=' >>$PWD/ports; exit 0"
	plan kvm-02 '--fence=kvm-01: fence_socket pcmk_host_map=kvm-01:1,2; kvm-02: fence_socket pcmk_host_map=kvm-02:3,4'
	grep -x port=1,2 ports
	grep -x port=3,4 ports
}

# The real agent describes itself, and a stand-in answers for the device.
# bats test_tags=night
@test "a password in --fence goes into a file, and into no output" {
	while read -r -u 4 agent name expected; do
		stand_in "$agent" "input=\$(cat); case \$input in action=metadata*) echo \"\$input\" | $(command -v "$agent") ;; esac"
		plan kvm-02 "--fence=kvm-01: $agent ip=192.0.2.21 $name=Xk29vQpL; kvm-02: $agent ip=192.0.2.22 $name=Xk29vQpL"
		grep -qF "$expected" plan || fail "$(grep nvpair plan)"
		run -1 grep -e Xk29vQpL -e "name=\"$name\"" plan said
		grep -q '^relevo_install_password /etc/relevo/bmc-kvm-01 ' plan
	done 4<<-'END'
		fence_ipmi password name="password_file" value="/etc/relevo/bmc-kvm-02"
		fence_ipmilan passwd name="password_script" value="/bin/cat /etc/relevo/bmc-kvm-02"
	END
	plan kvm-02 "${SOCKETS//port=/password=Xk29vQpL port=}"
	grep -q 'warning: the password of fence_socket will be in the CIB' said
	for wrong in 'typo: fence_socket password=Xk29vQpL' 'kvm-01: fence_socket password=my Xk29vQpL' \
		'kvm-01: password=Xk29vQpL' 'kvm-01: fence_socket a"b=Xk29vQpL'; do
		refused '--fence has' kvm-02 "--fence=$wrong"
		[[ $output != *Xk29vQpL* ]] || fail "$output"
	done
}

@test "a password that an earlier join has put into the CIB makes way for the file" {
	running "$NODE"
	stand_in fence_ipmi "input=\$(cat); case \$input in action=metadata*) echo \"\$input\" | /usr/sbin/fence_ipmi ;; esac"
	cibadmin --create --scope resources --xml-text '<primitive id="fence-kvm-02" class="stonith" type="fence_ipmi">
		<instance_attributes id="fence-kvm-02-params"><nvpair id="old" name="password" value="old"/></instance_attributes></primitive>'
	plan kvm-02 '--fence=kvm-02: fence_ipmi ip=192.0.2.22 password=new'
	run_step '^relevo_cib_delete .*fence-kvm-02'
	grep fence-kvm-02-params cib.xml
	run -1 grep '"password"' cib.xml
}

set_level() { # TARGET-ATTRIBUTE DEVICES
	cibadmin --modify --allow-create --scope configuration --xml-text "<configuration><fencing-topology>
		<fencing-level id='first' index='1' $1 devices='$2'/></fencing-topology></configuration>"
}

# bats test_tags=night
@test "join warns of a device that the levels omit, and of a node that cannot be fenced" {
	local device='--fence=kvm-03: fence_socket port=3'
	running "$NODE"
	plan kvm-03 "$device"
	run -1 grep 'be fenced\|be used' said
	set_level 'target-pattern="03$"' sockets
	plan kvm-03 "$device"
	grep "'fence-kvm-03' will not be used" said
	run -1 grep 'be fenced' said
	set_level 'target-pattern="03$"' deleted
	plan kvm-03
	grep "'kvm-03' cannot be fenced.*'deleted'.*does not exist" said
	run_step '^echo .*warning' | grep "'kvm-03' cannot be fenced"
	set_level 'target-pattern="03$"' fence-kvm-03
	plan kvm-03 "$device"
	run -1 grep 'be fenced\|be used' said
	set_level 'target-pattern="0[13]$"' fence-kvm-03
	plan kvm-03 "$device"
	grep "'kvm-01' cannot be fenced" said
}

@test "a new cluster is warned of an agent that switches nothing off" {
	plan kvm-02 "$SOCKETS"
	run -1 grep 'be fenced' said
	stand_in fence_dummy 'exit 0'
	plan kvm-02 "${SOCKETS/fence_socket/fence_dummy}"
	grep "'kvm-01' cannot be fenced" said
}

@test "a replaced host gets all volumes of 70 VMs, but no data is replaced unless a good copy remains" {
	running "$NODE"
	sed -i '/<node_state id="2"/s/in_ccm.*"member"/in_ccm="false" crmd="offline" join="down" expected="down"/' cib.xml
	cp cib.xml /var/lib/pacemaker/cib/
	for i in {1..70}; do
		echo "resource web-$i { device /dev/drbd$i; disk /dev/vg/web-$i; meta-disk /dev/vg/web-$i.md;
			on kvm-01 { address 192.0.2.1:$((7780 + i)); } on kvm-02 { address 192.0.2.2:$((7780 + i)); } }" >"/etc/drbd.d/web-$i.res"
		printf '/dev/vg/%s|vg|8388608|||\n' "web-$i" "web-$i.md"
	done >volumes-kvm-01
	: >volumes-kvm-02
	stand_in lvs "cat $PWD/volumes-\$(uname -n)"
	stand_in vgs 'echo "vg|$(uname -n)|107374182400|4194304"'
	rm bin/drbdadm
	stand_in drbdsetup '[ "$1" != events2 ] || { for i in $(seq 70); do
		printf "exists %s\n" "resource name:web-$i role:Secondary suspended:no" "device name:web-$i volume:0 minor:$i disk:UpToDate"
		done; echo exists -; }'
	stand_in blockdev 'echo 8388608'
	stand_in modinfo 'echo 8.4.11'
	plan kvm-02
	[ "$(grep -cE '^relevo_.* --name web-[0-9]+(\.md)? ' plan)" = 140 ] || fail "$(grep web-70 plan)"
	tail -n 1 volumes-kvm-01 >volumes-kvm-02
	refused "'/dev/vg/web-70.md' on 'kvm-02' is not active, and may hold data" kvm-02

	rm /etc/drbd.d/web-{2..70}.res
	: >volumes-kvm-02
	mknod data b 7 999
	sed -i "s,disk /dev/vg/web-1;,disk $PWD/data;," /etc/drbd.d/web-1.res
	stand_in wipefs 'echo ext4'
	refused "--overwrite=$PWD/data" kvm-02
	plan kvm-02 --overwrite="$PWD/data"
	sed -i s,UpToDate,Outdated, bin/drbdsetup
	refused "drbdadm dstate web-1" kvm-02 --overwrite="$PWD/data"
}

findings() { # CHECK
	relevo doctor --json | python3 -c '
import json, sys
for finding in json.load(sys.stdin)["findings"]:
    if finding["check"] == sys.argv[1]:
        print(finding["what"], finding["command"], sep="; ")' "$1"
}

# bats test_tags=night
@test "doctor finds certificates that expire, and join renews them under the same CA" {
	running "$NODE"
	cibadmin --create --scope resources --xml-text '<primitive id="web-01" class="ocf" provider="relevo" type="domain"/>'
	mkdir -p /etc/pki/{CA,libvirt}/private
	# These are the commands of release 0.19.0, but for the days.
	(cd /etc/pki && openssl req -x509 -newkey rsa:2048 -nodes -days 9 -subj /CN=sites-ca -keyout CA/private/cakey.pem -out CA/cacert.pem &&
		openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=sites -CA CA/cacert.pem -CAkey CA/private/cakey.pem \
			-extensions usr_cert -addext subjectAltName=DNS:kvm-01,DNS:kvm-02 -keyout libvirt/private/clientkey.pem -out libvirt/clientcert.pem) 2>/dev/null
	cp /etc/pki/CA/cacert.pem /etc/pki/libvirt/clientcert.pem .
	echo damaged >/etc/pki/libvirt/servercert.pem
	run findings certificate
	[ "$output" = "certificate '/etc/pki/CA/cacert.pem' on 'kvm-01' expires on $(date -ud '+9 days' +%F); relevo join kvm-02
'/etc/pki/libvirt/servercert.pem' on 'kvm-01' is not a certificate; None" ] || fail "$output"
	plan kvm-02
	run_step '^relevo_issue_certificate ' 2>/dev/null
	[ -z "$(findings certificate)" ]
	# While the hosts are updated one by one, each accepts the other's certificate.
	openssl verify -CAfile /etc/pki/CA/cacert.pem clientcert.pem
	openssl verify -CAfile cacert.pem /etc/pki/libvirt/servercert.pem
	for year in 1971 2099; do
		openssl verify -attime "$(date -d $year-01-01 +%s)" -CAfile /etc/pki/CA/cacert.pem /etc/pki/libvirt/servercert.pem
	done
	# Another CA stays as it is, also in its last year.
	openssl req -x509 -key /etc/pki/CA/private/cakey.pem -days 300 -subj /CN=office-ca -out cacert.pem
	cp cacert.pem /etc/pki/CA/
	run_step '^relevo_issue_certificate ' 2>/dev/null
	cmp cacert.pem /etc/pki/CA/cacert.pem
	openssl verify -CAfile cacert.pem /etc/pki/libvirt/servercert.pem
}

@test "doctor does not pass certificates that it cannot check" {
	running "$NODE"
	cibadmin --create --scope resources --xml-text '<primitive id="web-01" class="ocf" provider="relevo" type="domain"/>'
	mkdir -p /etc/pki/CA
	openssl req -x509 -newkey ed25519 -nodes -days 9 -subj /CN=sites-ca -keyout /dev/null -out /etc/pki/CA/cacert.pem
	run relevo doctor
	[[ $output == *"(certificate)"* && $output != *"not checked: libvirt's certificates"* ]] || fail "$output"
	run -1 unshare --mount sh -c 'mount --bind /dev/null /usr/bin/openssl; exec relevo doctor'
	[[ $output == *"error (incomplete)"*"not checked: libvirt's certificates: cannot run openssl: "* ]] || fail "$output"
}

# bats test_tags=night
@test "doctor finds an LVM that reads DRBD devices, and join extends its filter" {
	running "$NODE"
	cibadmin --modify --scope resources --xml-text '<resources><primitive id="web-01" class="ocf" provider="relevo" type="domain"/>
		<primitive id="disk" class="ocf" provider="relevo" type="mirror"/></resources>' --allow-create
	stand_in drbdadm 'echo "<config/>"'
	plan kvm-02
	while IFS='~' read -r -u 4 setting after; do
		printf 'devices {\n%b\n}\n' "$setting" >/etc/lvm/lvm.conf
		if [ -z "$after" ]; then
			[ -z "$(findings lvm-filter)" ] || fail "$setting"
			continue
		fi
		[ "$(findings lvm-filter)" = "LVM on 'kvm-01' reads DRBD devices; relevo join kvm-02" ] || fail "$setting"
		run_step '^[^#]*relevo_hide_drbd_from_lvm$'
		[ "$(LVM_SUPPRESS_FD_WARNINGS=1 lvmconfig devices/global_filter 2>&1)" = 'global_filter=["r|^/dev/drbd|","r|^/dev/block/147:|"'"$after" ] || fail "$(cat /etc/lvm/lvm.conf)"
	done 4<<-'END'
		# global_filter = [ "a|.*|" ]~]
		global_filter = [ ]~]
		global_filter=["r|/dev/zd.*|",\n"a|.*|"]~,"r|/dev/zd.*|","a|.*|"]
		filter = [ "r|/dev/drbd|", "a|.*|" ]~]
		filter = [ "a|^/dev/sd|", "r|.*|" ]~
		global_filter = "r/drbd/"~
	END
	: >/etc/lvm/lvm.conf
	cibadmin --create --scope resources --xml-text '<primitive id="group" class="ocf" provider="heartbeat" type="LVM-activate"/>'
	[ -z "$(findings lvm-filter)" ]
	plan kvm-02
	run -1 grep relevo_hide_drbd_from_lvm plan
}

@test "doctor and join find a replica that the lists of lvm.conf leave inactive" {
	running "$NODE"
	cibadmin --modify --scope resources --xml-text '<resources><primitive id="web-01" class="ocf" provider="relevo" type="domain"/>
		<primitive id="disk" class="ocf" provider="relevo" type="mirror"/></resources>' --allow-create
	stand_in drbdadm 'case $1 in sh-ll-dev) echo /dev/vg/web ;; sh-md-dev) echo internal ;; *) echo "<config/>" ;; esac'
	stand_in lvs 'case $* in *lv_full_name*) echo "  vg,vg/web,fast,mine" ;; esac'
	plan kvm-02
	while IFS='~' read -r -u 4 list settings; do
		echo "$settings" >/etc/lvm/lvm.conf
		run -0 run_step '^relevo_find_inactive_replica$'
		[ "$output" = "${list:+on 'kvm-01', $list in lvm.conf keeps LVM from activating '/dev/vg/web' (add \"vg\" to that list)}" ] ||
			fail "$settings: $output"
	done 4<<-'END'
		~
		~activation { volume_list = [ "system", "vg" ] auto_activation_volume_list = [ "vg/web" ] }
		~activation { volume_list = [ "@fast" ] auto_activation_volume_list = [ "@mine" ] }
		~tags { fast { } } activation { auto_activation_volume_list = [ "@*" ] }
		volume_list~tags { hosttags = 1 }
		volume_list~activation { volume_list = [ "vg2", "vg/web2", "fast" ] }
		auto_activation_volume_list~activation { auto_activation_volume_list = [ ] }
	END
	run relevo doctor
	: >/etc/lvm/lvm.conf
	[[ $output == *"(lvm-activation): "*"auto_activation_volume_list in lvm.conf"*'fix:  add "vg" to that list'* ]] || fail "$output"
}

@test "a new node is spelled as its host is called, and the fence devices find it" {
	plan KVM-02 '--fence=KVM-01.example.org: fence_socket port=1; kvm-02.example.org: fence_socket port=2'
	[[ $(planned_conf) == *$'name: kvm-02\n'* ]]
	grep -q 'id="fence-kvm-01"' plan
	grep -q 'id="fence-kvm-02"' plan
}

@test "a host that is named with its domain keeps it" {
	hostname kvm-01.example.org
	plan kvm-02.example.org "${SOCKETS//:/.example.org:}"
	[[ $(planned_conf) == *"name: kvm-01.example.org"* ]]
	plan kvm-02 "$SOCKETS"
	[[ $(planned_conf) == *$'name: kvm-01\n'* ]]
}

@test "drain --upgrade fails if apt cannot fetch its lists" {
	running "$NODE"
	mkdir -p apt/{lists/partial,none}
	printf '%s\n' "Dir::Etc::SourceList \"$PWD/apt/sources.list\";" "Dir::Etc::SourceParts \"$PWD/apt/none\";" \
		"Dir::Etc::Parts \"$PWD/apt/none\";" "Dir::State::Lists \"$PWD/apt/lists\";" 'Acquire::Retries "0";' >apt/conf
	stand_in apt-get "APT_CONFIG=$PWD/apt/conf exec /usr/bin/apt-get \"\$@\""
	for source in 'http://127.0.0.1:9/debian stable main' "file:$PWD/unmounted ./" 'http://127.0.0.1:9/debian'; do
		echo "deb $source" >apt/sources.list
		run -2 relevo drain --upgrade kvm-01 --print
		[[ $output == *"apt-get update cannot fetch all package lists"* ]] || fail "$source: $output"
	done
}

# bats test_tags=night
@test "--alone makes a cluster without fencing, at an address that a second host can reach" {
	plan --alone
	[[ $(planned_conf) == *"ring0_addr: 192.0.2.1"* && $(planned_conf | grep -c _addr) = 1 ]] || fail "$(planned_conf)"
	[ "$(grep stonith-enabled plan)" = 'crm_attribute --name stonith-enabled --update false' ]
	echo '198.51.100.1 kvm-01' >/etc/hosts
	plan --alone
	[[ $(planned_conf) == *"ring0_addr: 198.51.100.1"* ]]
	refused "needs the name of a host"
	refused "--alone takes no other host" --alone kvm-02
	refused "needs no fencing" --alone "$SOCKETS"
	running "$NODE"
	refused "in a cluster with other hosts" --alone
}

@test "a single host enables fencing before Corosync learns of a second one" {
	running "$NODE" ''
	sed -i '/^node {$/{N;/kvm-02/{N;N;N;d}}' $CONF
	sed -i 's|<node id="2"[^>]*>||; s|<node_state id="2"[^>]*>||' cib.xml
	cibadmin --delete --xpath //primitive
	mv cib.xml single.xml
	sed -i 's/cib\.xml/single.xml/' bin/{cibadmin,crm_mon,crm_simulate}
	refused "its fence device is missing" kvm-02
	plan kvm-02 "$SOCKETS"
	[[ $(grep -m 1 -E '^(crm_attribute --name stonith-enabled|relevo_write_file /etc/corosync)' plan) == *'--update true' ]]
	grep 'fence-kvm-01-pcmk_delay_base' plan
	CIB_file=single.xml crm_attribute --node kvm-01 --name role --update balancer
	plan kvm-02 "$SOCKETS"
	[ "$(grep -o 'fence-[^"]*-pcmk_delay_base' plan)" = fence-kvm-02-pcmk_delay_base ]
}

@test "fencing is enabled under the name of Pacemaker 3.0.2 too, if that is set" {
	running "$NODE"
	plan kvm-02 "$SOCKETS"
	[ "$(grep -e '-enabled --update' plan)" = 'crm_attribute --name stonith-enabled --update true' ]
	CIB_file=cib.xml crm_attribute --name fencing-enabled --update false
	CIB_file=cib.xml crm_attribute --name stonith-enabled --update false
	plan kvm-02 "$SOCKETS"
	grep -e '-enabled --update' plan | CIB_file=cib.xml sh -e
	[ "$(grep -o 'name="[a-z]*-enabled" value="true"' cib.xml | wc -l)" = 2 ]
}

@test "a single node that shares a ticket with another cluster still needs fencing" {
	running "$NODE" ''
	sed -i '/^node {$/{N;/kvm-02/{N;N;N;d}}' $CONF
	sed -i 's|<node id="2"[^>]*>||; s|<node_state id="2"[^>]*>||; s|class="stonith" type="fence_socket"|class="ocf" provider="pacemaker" type="Dummy"|' cib.xml
	CIB_file=cib.xml crm_attribute --name stonith-enabled --update false
	run env CIB_file=cib.xml relevo status
	[[ $output == *"nothing fails over"* ]] || fail "$output"
	cibadmin --create --scope constraints --xml-text '<rsc_ticket id="t" rsc="sockets" ticket="site" loss-policy="fence"/>'
	run -1 env CIB_file=cib.xml relevo status
	[[ $output == *"fencing is off"* && $output != *"nothing fails over"* ]] || fail "$output"
	plan --alone
	run -1 grep 'stonith-enabled --update false' plan
}

@test "a pair gets its fencing delay when the join is repeated after a device has failed" {
	running "$NODE"
	cibadmin --delete --xpath //primitive
	plan kvm-02 "$SOCKETS"
	grep 'fence-kvm-01-pcmk_delay_base' plan
}

@test "libvirtd is not started while xendomains would stop the VMs of xl" {
	stand_in xl 'printf "Name ID\nDomain-0 0\nmail 1\n"'
	stand_in systemctl '[ "$*" = "is-active --quiet xendomains" ]'
	stand_in virsh "touch $PWD/started"
	refused "would stop xendomains on 'kvm-01'" --alone
	[ ! -e started ]
	stand_in systemctl 'exit 3'
	plan --alone
}

@test "libvirtd is not started beside a modular daemon of libvirt that is active or enabled" {
	local daemon state
	for daemon in virtproxyd:active virtqemud:enabled; do
		state=${daemon#*:} daemon=${daemon%:*}
		stand_in "$daemon" :
		stand_in systemctl "case \$(uname -n)\$* in kvm-02is-$state*$daemon.socket*) ;; *) exit 3 ;; esac"
		refused "'kvm-02' uses libvirt's modular daemon $daemon" kvm-02 "$SOCKETS"
	done
	stand_in systemctl 'exit 3'
	plan kvm-02 "$SOCKETS"
	stand_in systemctl 'case $* in is-enabled*virtqemud* | is-active*libvirtd-tls.socket) ;; *) exit 3 ;; esac'
	plan kvm-02 "$SOCKETS"
}

@test "a new VM host needs HAProxy if it will run the cluster's balancer" {
	running "$NODE"
	cibadmin --create --scope resources --xml-text '<primitive id="lb" class="ocf" provider="relevo" type="balancer"/>'
	rm bin/haproxy
	unshare -m bash -ec 'mount --bind /dev/null "$(realpath /usr/sbin/haproxy)"
		relevo join kvm-03 --no-watchdog --print 2>&1 | grep "kvm-03.*apt-get install -y haproxy"'
}

# bats test_tags=night
@test "a director needs HAProxy and fencing, and a VM host needs no HAProxy" {
	plan kvm-02 "$SOCKETS" --role=balancer
	[ "$(grep -c 'name="role" value="balancer"' plan)" = 2 ]
	run -1 grep -E '^(relevo_(issue_certificate|start_ringd|hide_drbd_from_lvm) ?[^(]*$|.*host_memory)' plan
	refused "its fence device is missing" kvm-02 --role=balancer
	refused "--role does not know 'web'" kvm-02 --role=web
	refused "a director runs no VMs" kvm-02 --role=balancer --spare
	rm bin/haproxy
	unshare -m bash -ec 'mount --bind /dev/null "$(realpath /usr/sbin/haproxy)"
		relevo join kvm-02 "$0" --no-watchdog --print >/dev/null
		relevo join kvm-02 "$0" --no-watchdog --print --role=balancer 2>&1 | grep "apt-get install -y haproxy"' "$SOCKETS"
}

# HOSTS is a pattern for the names of the hosts that are dom0.
run_xen() { # HOSTS
	stand_in xl "case \$(uname -n) in $1) ;; *) exit 1 ;; esac
		case \$* in
		info) printf '%s : %s\n' total_memory 36864 free_memory 32000 hw_caps \$(uname -n) xen_commandline dom0_mem=4G ;;
		'list 0') printf 'Name ID Mem\nDomain-0 0 4096\n' ;;
		esac"
}

# bats test_tags=night
@test "Xen hosts get Xen's memory and URI, and xendomains saves no VM" {
	run_xen 'kvm-0[12]'
	plan kvm-02 "$SOCKETS"
	[ "$(grep -c 'name="host_memory" value="30720"' plan)" = 2 ]
	grep -x 'relevo_check_libvirt xen+tls://kvm-01/system xen+tls://kvm-02/system' plan
	grep "the CPUs of 'kvm-02' and 'kvm-01' differ" said
	printf 'XENDOMAINS_SAVE=/var/lib/xen/save' >/etc/default/xendomains
	for _ in 1 2; do run_step '^relevo_restrain_xendomains$'; done
	[ "$(sh -c '. /etc/default/xendomains; echo "[$XENDOMAINS_SAVE]"') $(grep -c SAVE /etc/default/xendomains)" = '[] 2' ]
	stand_in virsh 'exit 1'
	refused "apt-get install -y libvirt-daemon-driver-xen" kvm-02 "$SOCKETS"
}

# bats test_tags=night
@test "a host that has not booted its Xen does not join a Xen host" {
	run_xen kvm-01
	plan kvm-02 "$SOCKETS"
	grep "'kvm-02' runs KVM and 'kvm-01' does not" said
	grep -x 'relevo_check_libvirt xen+tls://kvm-01/system qemu+tls://kvm-02/system' plan
	stand_in ls 'case $1 in /boot/xen*) echo /boot/xen-4.17-amd64.gz ;; *) exec /bin/ls "$@" ;; esac'
	refused "'kvm-02' has booted without it" kvm-02 "$SOCKETS"
}

@test "a zone's name has up to 63 characters, and corosync.conf up to 1 MiB" {
	plan kvm-02 "$SOCKETS" "--zone=$(printf 'n%.0s' {1..63})"
	refused 'name of a zone' kvm-02 "$SOCKETS" "--zone=$(printf 'n%.0s' {1..64})"
	running "$NODE"
	missing=$((1048576 - $(wc -c <$CONF)))
	head -c $missing /dev/zero | tr '\0' '\n' >>$CONF
	plan kvm-02
	echo >>$CONF
	refused 'too large' kvm-02
}
