#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# join-redfish: the plan of relevo join for BMCs with Redfish, and for stock fence agents. Nothing is started here: ssh
# leads back into this node under another name. The agents are real. watchdog-redfish has real hosts.
load ../support/node.bash
load ../support/redfish.bash

BMCS=("--bmc=a:127.0.0.21,b:127.0.0.22" --bmc-password-file=/run/password --no-watchdog)
UUID_A=4c4c4544-0047-3510-8031-b7c04f4e3132 UUID_B=e7b45c00-8909-11eb-8000-3cecef123456

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

setup_file() {
	is_throw_away
	start_redfish /run/bmc-a 127.0.0.21
	start_redfish /run/bmc-b 127.0.0.22
	mount -t tmpfs sys /sys
	mkdir -p /sys/class/watchdog/watchdog0/device /sys/class/dmi/id
	echo iTCO_wdt >/sys/class/watchdog/watchdog0/identity
	echo $UUID_A >/sys/class/dmi/id/product_uuid
	(umask 077 && echo pass-w0rd >/run/password && echo guest-w0rd >/run/guest)
}

teardown_file() {
	stop_redfish /run/bmc-a
	stop_redfish /run/bmc-b
}

teardown() {
	ip address delete 192.0.2.2/32 dev lo 2>/dev/null || true
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	hostname a
	rm -f /etc/corosync/corosync.conf
	mkdir bin
	PATH=$PWD/bin:$PATH
	reset_redfish /run/bmc-a
	reset_redfish /run/bmc-b
	echo $UUID_A >/run/bmc-a/uuid
	echo $UUID_B | tee /run/bmc-b/uuid >/run/uuid-b
	: >/run/uuid-c
	echo supermicro >/run/bmc-b/vendor
	# shellcheck disable=SC2016 # for the stand-in
	stand_in ssh 'while [ "$1" != -- ]; do shift; done
		SSH_CONNECTION="192.0.2.1 4000 192.0.2.$(echo $2 | tr abc 123) 22" exec unshare -mu sh -c "hostname $2
		mount --bind /run/uuid-$2 /sys/class/dmi/id/product_uuid; ${3-}"'
	stand_in modprobe 'exit 1'
	stand_in fence_ipmi 'echo "no IPMI" >&2; exit 1' # the real one would take seconds to find that out
	for name in drbdadm drbdsetup lvs vgs libvirtd virsh haproxy sbd; do
		stand_in $name 'exit 0'
	done
}

plan() { # OPTION...
	relevo join b "$@" --print >plan 2>said || fail "$(cat said)"
}

refused() { # WORDS OPTION...
	run -2 relevo join b "${@:2}" --print
	[[ $output == *"$1"* && $output != *w0rd* ]] || fail "$output"
}

planned() { # NAME VALUE
	grep -qF "name=\"$1\" value=\"$2\"" plan || fail "$(grep nvpair plan)"
}

@test "--bmc finds Redfish where IPMI is off, shows and pins each key, and compares the UUIDs" {
	rm bin/fence_ipmi
	run relevo join b "${BMCS[@]:1}" --bmc=a:127.0.0.21 '--fence=b: fence_bmc ip=127.0.0.22 username=cluster' </dev/null
	[[ $output == *"a "*"fenced by fence_bmc"*"$(bmc_pin /run/bmc-a)"*"has the UUID of this host"*"$(bmc_pin /run/bmc-b)"*"has the UUID of this host"* ]] ||
		fail "$output"
}

@test "the plan has the key and the system, and IPMI stays the first choice" {
	plan "${BMCS[@]}"
	planned pinned_key "$(bmc_pin /run/bmc-b)"
	planned systems_uri /redfish/v1/Systems/1
	planned uuid $UUID_A
	[ ! -s /run/bmc-b/resets ]
	stand_in fence_ipmi 'exit 0'
	plan "${BMCS[@]}"
	grep -q 'type="fence_ipmi"' plan
	run -1 grep fence_bmc plan
}

@test "a BMC that would not fence its host is refused" {
	refused "is given for 'a' belongs to 'b'" "${BMCS[@]:1}" --bmc=a:127.0.0.22,b:127.0.0.21
	refused "may not switch the power" "${BMCS[0]}" --bmc-user=guest --bmc-password-file=/run/guest
	refused "refuses the user 'cluster' or the password" "${BMCS[0]}" --bmc-password-file=/run/guest
	refused "no IPMI; fence_bmc: " "${BMCS[@]:1}" --bmc=a:127.0.0.23,b:127.0.0.22
	echo 11111111-2222-3333-4444-555555555555 >/run/bmc-b/uuid
	refused "than that host, which has $UUID_B" "${BMCS[@]}"
	plan "${BMCS[@]:1}" --bmc=a:127.0.0.21 "--fence=b: fence_bmc ip=127.0.0.22 username=cluster uuid=$(cat /run/bmc-b/uuid)"
	echo 00000000-0000-0000-0000-000000000000 >/run/bmc-a/uuid
	refused "have the same fence device" "${BMCS[@]:1}" --bmc=a:127.0.0.21,b:127.0.0.21:443
	echo Off >/run/bmc-a/power
	refused "reports that it is off" "${BMCS[@]}"
	echo GPUs >/run/bmc-a/systems
	refused "name one in systems_uri (--fence='a: fence_bmc ip=..." "${BMCS[@]}"
	refused "have the same fence device" '--fence=a: fence_redfish ip=127.0.0.21; b: fence_ipmilan ip=127.0.0.21'
}

# A cluster of a and b runs, as far as a file and stand-ins can show, and has this device for a.
running_with() { # AGENT NAME=VALUE...
	local pair pairs=
	for pair in ip=127.0.0.21 pcmk_host_list=a "${@:2}"; do
		pairs+="<nvpair id='fence-a-${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"
	done
	printf '%s\n' 'totem {' 'version: 2' 'cluster_name: office' '}' 'quorum {' 'provider: corosync_votequorum' 'two_node: 1' '}' 'nodelist {' \
		'node {' 'name: a' 'nodeid: 1' 'ring0_addr: 192.0.2.1' '}' 'node {' 'name: b' 'nodeid: 2' 'ring0_addr: 192.0.2.2' '}' '}' \
		>/etc/corosync/corosync.conf
	cat >cib.xml <<-END
		<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
		<configuration><crm_config/><nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources>
		<primitive id="fence-a" class="stonith" type="$1"><instance_attributes id="fence-a-params">$pairs</instance_attributes></primitive>
		</resources><constraints/></configuration><status>
		<node_state id="1" uname="a" in_ccm="true" crmd="online" join="member" expected="member"/>
		<node_state id="2" uname="b" in_ccm="true" crmd="online" join="member" expected="member">${STATE_OF_B-}</node_state></status></cib>
	END
	for tool in cibadmin crm_mon crm_simulate; do
		stand_in $tool "CIB_file=$PWD/cib.xml exec /usr/sbin/$tool \"\$@\""
	done
	stand_in crm_node 'uname -n'
}

@test "a repeated join keeps the cluster's trust, and removes what another protocol has left" {
	running_with fence_bmc "pinned_key=$(bmc_pin /run/bmc-b)"
	refused "is not the pinned one" "${BMCS[@]}"
	refused "is not the pinned one" "${BMCS[@]:1}" --bmc=b:127.0.0.22 '--fence=a: fence_bmc ip=127.0.0.21 username=cluster'
	run -1 grep -v ' -$' /run/bmc-a/requests
	running_with fence_bmc "pinned_key=$(bmc_pin /run/bmc-b)" uuid=11111111-2222-3333-4444-555555555555
	plan "${BMCS[@]}"
	planned pinned_key "$(bmc_pin /run/bmc-a)"
	running_with fence_bmc ca_file=/run/bmc-a/certificate.pem
	plan "${BMCS[@]}"
	run -1 grep -F "$(bmc_pin /run/bmc-a)" plan
	running_with fence_ipmi ipport=623 ipaddr=127.0.0.23 passwd=old lanplus=1
	plan "${BMCS[@]}"
	[ "$(grep '^relevo_cib_delete .*fence-a' plan | grep -oE 'ipport|ipaddr|passwd|lanplus' | xargs)" = 'ipport ipaddr passwd' ]
}

@test "a replaced host does not keep the BMC of the old machine" {
	running_with fence_bmc "pinned_key=$(bmc_pin /run/bmc-a)" uuid=11111111-2222-3333-4444-555555555555
	sed -i "s/fence-a/fence-b/g; s/value='a'/value='b'/
		/<node_state id=.2/s/in_ccm.*expected=.member./in_ccm='false' crmd='offline' join='down' expected='down'/" cib.xml
	ip address add 192.0.2.2/32 dev lo
	refused "'fence-b' switches another machine than the new 'b'" "${BMCS[@]:1}" --bmc=a:127.0.0.21
}

@test "the status of a cluster has the command that accepts a changed key" {
	local old new monitor=(fence_bmc -a 127.0.0.21 -l cluster --password-file /run/password -o monitor)
	local record="operation='monitor' call-id='5' op-status='0' interval='60000'"
	old=$(bmc_pin /run/bmc-b) new=$(bmc_pin /run/bmc-a)
	stand_in attrd_updater "printf '%s\n' \"\$@\" >$PWD/attribute"
	PCMK_service=pacemaker-fenced run -1 "${monitor[@]}" --pinned-key "$old"
	STATE_OF_B="<transient_attributes id='2'><instance_attributes id='status-2'>
		<nvpair id='key' name='$(sed -n 2p attribute)' value='$(sed -n 4p attribute)'/></instance_attributes></transient_attributes>
		<lrm id='2'><lrm_resources><lrm_resource id='fence-a' class='stonith' type='fence_bmc'>
		<lrm_rsc_op id='fence-a_monitor_60000' $record rc-code='0' last-rc-change='1000'/>
		<lrm_rsc_op id='fence-a_last_failure_0' $record rc-code='1' last-rc-change='1060'/></lrm_resource></lrm_resources></lrm>"
	running_with fence_bmc "pinned_key=$old"
	run -1 relevo status
	[[ $output == *"fence-a: cannot fence, because the key of its BMC has changed"*"pinned_key --parameter-value $new"* ]] || fail "$output"
	STATE_OF_B=${STATE_OF_B/\'1000\'/\'1120\'} running_with fence_bmc "pinned_key=$old" # the monitor works again
	run relevo status
	[[ $output != *"key of its BMC"* ]] || fail "$output"
	running_with fence_bmc "pinned_key=$new"
	run relevo status
	[[ $output != *"key of its BMC"* ]] || fail "$output"
	plan "${BMCS[@]}"
	grep -qx 'crm_resource --quiet --cleanup --force --resource fence-a --node b --operation monitor --interval 60000ms' plan
	# The pending start may still use the old settings.
	STATE_OF_B=${STATE_OF_B/<\/lrm_resource>/"<lrm_rsc_op id='fence-a_last_0' operation='start' interval='0' call-id='-1'
		transition-key='1:1:0:x' rc-code='193' op-status='-1' last-rc-change='1100'/></lrm_resource>"} running_with fence_bmc "pinned_key=$new"
	plan "${BMCS[@]}"
	grep -q -e '--cleanup --force --resource fence-a --node b' plan
	PCMK_service=pacemaker-fenced "${monitor[@]}" --pinned-key "$new"
	grep -qx -e --delete attribute
}

# bats test_tags=night
@test "a stock agent's own reason is shown" {
	local other='b: fence_bmc ip=127.0.0.22 username=cluster'
	refused "certificate verify failed" "${BMCS[@]:1}" "--fence=a: fence_redfish ip=127.0.0.21 username=cluster; $other"
	refused "are the user and the password right?" "${BMCS[@]:1}" "--fence=a: fence_redfish ip=127.0.0.21 username=guest ssl_insecure=1; $other"
	rm bin/fence_ipmi
	refused "privlvl=user may not switch" "${BMCS[@]:1}" "--fence=a: fence_ipmi ip=127.0.0.21 privlvl=user; $other"
}

@test "--fence takes quoted values, and shows no part of a password" {
	stand_in fence_socket "grep -v '^action\|^port' >>$PWD/asked; exit 0"
	plan --no-watchdog "--fence=a: fence_socket plug=1 login=\"two words; b: x\" script='/bin/cat \"F\"'; b: fence_socket plug=2 note=it's quote=\"a"
	printf '%s\n' plug=1 'login=two words; b: x' 'script=/bin/cat "F"' plug=2 "note=it's" 'quote="a' | diff - asked
	refused "after the password of 'a'" '--fence=a: fence_socket password=my;w0rd; b: fence_socket'
}

@test "before the watchdog, an agent without a timeout is limited, replaced or reported" {
	local options=(--vote=c --watchdog --bmc-password-file=/run/password)
	local redfish='--fence=a: fence_redfish ip=127.0.0.21 username=cluster ssl_insecure=1'
	stand_in fence_redfish 'exit 0'
	stand_in fence_xenapi 'exit 0'
	stand_in pacemakerd 'echo " Supporting v3.16.2: agent-manpages"'
	plan "${options[@]}" "$redfish; b: fence_xenapi plug=b"
	grep -q 'id="fence-a" class="stonith" type="fence_bmc"' plan
	planned silence_timeout 3
	grep -q "fence device 'fence-b' has no timeout" said
	run -1 grep pcmk_reboot_timeout plan
	refused "certificate is not trusted" "${options[@]}" "${redfish% *}"
	stand_in pacemakerd 'echo " Supporting v3.17.4: agent-manpages"'
	plan "${options[@]}" "$redfish delay=5"
	grep -q 'id="fence-a" class="stonith" type="fence_redfish"' plan
	planned pcmk_reboot_timeout 35
	run -1 grep 'has no timeout' said
}
