#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# shares: a lab of guests
# pacemaker-environment: the agent suites get from support/pacemaker.bash what the real Pacemaker passes
# to each action. An agent records its environment while a primitive and two clones start, move and stop.
load ../support/node.bash
load ../support/pacemaker.bash

RECORDER=/usr/lib/ocf/resource.d/pacemaker/Dummy # is covered by the recording agent
COMPARED='^(OCF_|HA_LOGFILE=|PCMK_service=)'     # agents read no others of Pacemaker's variables

write_recorder() {
	cat <<-'SH'
		#!/bin/bash
		if [ "$1" = meta-data ]; then
			echo '<resource-agent name="Dummy" version="1"><version>1.1</version><parameters>
			<parameter name="size" reloadable="1"><content type="string"/></parameter></parameters>
			<actions>'
			printf '<action name="%s" timeout="20s"/>' start stop monitor promote demote notify \
				migrate_to migrate_from reload-agent
			echo '</actions></resource-agent>'
			exit
		fi
		state=/run/recorder-$OCF_RESOURCE_INSTANCE
		tr '\0' '\n' </proc/$$/environ >"/run/lab/calls/$OCF_RESOURCE_INSTANCE.$HOSTNAME.$1.$$"
		case $1 in
		start | migrate_from | demote) echo 0 >"$state" ;;
		promote) echo 8 >"$state" ;;
		stop | migrate_to) rm -f "$state" ;;
		monitor) exit "$(cat "$state" 2>/dev/null || echo 7)" ;;
		esac
	SH
}

write_resources() {
	local ops='op start timeout=30s op stop timeout=30s' resource
	cat <<-END
		primitive single ocf:pacemaker:Dummy params size=1 $ops op reload-agent timeout=30s \
		  op monitor interval=10s timeout=30s op migrate_to timeout=30s op migrate_from timeout=30s \
		  meta allow-migrate=true
		primitive plain ocf:pacemaker:Dummy $ops op monitor interval=10s timeout=30s OCF_CHECK_LEVEL=10
		primitive roles ocf:pacemaker:Dummy $ops op promote timeout=30s op demote timeout=30s \
		  op notify timeout=30s op monitor interval=10s timeout=30s role=Promoted \
		  op monitor interval=11s timeout=30s role=Unpromoted
		clone plain-clone plain meta clone-max=2
		clone roles-clone roles meta clone-max=2 promotable=true notify=true
		location single-home single 100: a
		location roles-home roles-clone rule role=Promoted 100: #uname eq a
		property transition-delay=50ms
	END
	for resource in single plain-clone roles-clone; do
		echo "location $resource-not-on-c $resource resource-discovery=never -inf: c"
	done
}

was_called() { # RESOURCE.NODE.ACTION
	compgen -G "$STATE/calls/$1.*" >/dev/null
}

settle_after() { # RESOURCE.NODE.ACTION
	until_true 60 was_called "$1"
	lab wait-idle c
}

setup_file() {
	local node
	begin_lab --name environment --token 1000
	rm -rf "$STATE/calls"
	mkdir "$STATE/calls"
	write_recorder >"$STATE/recorder"
	chmod 755 "$STATE/recorder"
	write_resources >"$STATE/cluster.crm"
	for node in a b; do
		lab run $node mount --bind /run/lab/recorder $RECORDER
	done
	lab wait-online
	lab run a crm --force configure load update /run/lab/cluster.crm
	settle_after roles.a.promote
	lab run a crm_resource --resource single --set-parameter size --parameter-value 2
	settle_after single.a.reload-agent
	lab run a crm_attribute --node a --name standby --update on
	settle_after single.b.migrate_from
}

teardown_file() {
	local node
	lab run a crm_attribute --node b --name standby --update on
	settle_after single.b.stop
	for node in a b; do
		lab run $node umount -l $RECORDER
	done
	end_lab
}

setup() {
	require_lab
}

# Describes the resource as a suite does: with everything at once, whatever the action is. Only values that
# Pacemaker chooses come from the recorded call.
describe() { # RESOURCE NODE CALL
	local line
	export OCF_RESOURCE_INSTANCE=$1 OCF_RESOURCE_PROVIDER=pacemaker
	export META_timeout=30000 META_on_node=$2 META_migrate_source=a META_migrate_target=b
	export META_interval=10000 META_notify_type=pre META_notify_operation=stop META_notify_all_uname=a
	[ "$1" = single ] || export META_clone_max=2
	[ "$1" != plain ] || export OCF_CHECK_LEVEL=10
	[ "$1" != roles ] || export META_promoted_max=1 META_notify=true META_role=Promoted
	if [[ $3 == *.monitor.* ]] && ! grep -q _interval= "$3"; then
		unset META_interval OCF_CHECK_LEVEL # a probe
	fi
	while IFS= read -r line; do
		export "${line/#OCF_RESKEY_CRM_meta_/META_}"
	done < <(grep -E '^OCF_RESKEY_(size|crm_feature_set|CRM_meta_(on_node_uuid|clone|role|interval))=' "$3"
		grep -E '_notify_(type|operation)=|_notify_[a-z]+_(uname|resource)=[^ ]' "$3" | grep -v 'master\|slave')
}

@test "each action gets from the helper exactly what it gets from Pacemaker" {
	local call resource node action different=0
	for call in "$STATE"/calls/*; do
		IFS=. read -r resource node action _ <<<"${call##*/}"
		diff --label "Pacemaker: ${call##*/}" --label helper -U0 <(grep -E "$COMPARED" "$call" | sort) <(
			describe "$resource" "$node" "$call"
			pacemaker_environment $RECORDER "$action"
			env | grep -E "$COMPARED" | sort
		) || different=1
	done
	[ $different = 0 ]
}

@test "the record has every action, and an interval only in recurring monitors" {
	local call resource
	for call in single.a.{start,reload-agent,migrate_to,stop} single.b.migrate_from plain.a.{start,stop} \
		roles.a.{start,promote,notify,demote,stop}; do
		was_called "$call" || fail "no $call"
	done
	for resource in single plain roles; do
		grep -q _interval= "$STATE/calls/$resource".*.monitor.*
		# shellcheck disable=SC2143 # the status of grep -L differs between versions
		[ -n "$(grep -L _interval= "$STATE/calls/$resource".*.monitor.*)" ] || fail "no probe of $resource"
	done
	run -1 grep --recursive --exclude='*.monitor.*' _interval= "$STATE/calls"
}

@test "the helper refuses a test that sets Pacemaker's variables itself" {
	OCF_RESOURCE_INSTANCE=web OCF_RESKEY_CRM_meta_interval=10000 run -99 "$AS_PACEMAKER/vip" meta-data
	[[ $output == *OCF_RESKEY_CRM_meta_interval* ]]
}
