# SPDX-License-Identifier: GPL-2.0-or-later
# simulated-cluster: the CIB is a file, and Pacemaker's scheduler carries out the actions after each change.
# shellcheck disable=SC2034,SC2154 # the suites use OPTIONS, and bats sets output
load "${BASH_SOURCE[0]%/*}/node.bash"

OPTIONS=(--yes --timeout=60s)

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

setup() {
	local tool
	is_throw_away
	cd "$BATS_TEST_TMPDIR" || return
	hostname a
	mkdir -p bin /etc/relevo
	PATH=$PWD/bin:$PATH
	for tool in crm_mon crm_resource crm_attribute crm_simulate; do
		stand_in $tool "CIB_file=$PWD/cib.xml exec /usr/sbin/$tool \"\$@\""
	done
	stand_in settle "cd $PWD && /usr/sbin/crm_simulate -x cib.xml -S -O next.xml \"\$@\" >/dev/null && mv next.xml cib.xml"
	stand_in cibadmin "$(cibadmin_on_file)
		case \$1 in --modify | --delete-all) settle ;; esac"
	stand_in crm_node "case \$1 in --quorum | -q) echo 1 ;; *) uname -n ;; esac"
	stand_in stonith_admin :
	stand_in ssh 'exit 255'
	NODES='' STATES='' RESOURCES='' CONSTRAINTS='' COUNT=0
}

teardown() {
	! mountpoint -q /usr/libexec/relevo/votes || umount -l /usr/libexec/relevo/votes
	rm -f /etc/relevo/*.xml
	hostname once
}

# Sets XML to a set of options.
pairs() { # ELEMENT OWNER [NAME=VALUE...]
	local pair
	XML="<$1 id='$2.$1'>"
	for pair in "${@:3}"; do
		XML+="<nvpair id='$2.$1.${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"
	done
	XML+="</$1>"
}

host() { # NAME GIB|- [ATTRIBUTE=VALUE...]
	COUNT=$((COUNT + 1))
	pairs instance_attributes "$1" "${@:3}"
	NODES+="<node id='$COUNT' uname='$1'>$XML"
	[ "$2" = - ] || { pairs utilization "$1" host_memory=$(($2 * 1024)) && NODES+=$XML; }
	NODES+="</node>"
	STATES+="<node_state id='$COUNT' uname='$1' in_ccm='true' crmd='online' join='member' expected='member'/>"
}

constraint() { # XML
	CONSTRAINTS+=$1
}

rule() { # RESOURCE SUFFIX SCORE ATTRIBUTE VALUE...: for nodes that have none of the values
	local value
	CONSTRAINTS+="<rsc_location id='$1$2' rsc='$1' resource-discovery='${DISCOVERY:-always}'>"
	CONSTRAINTS+="<rule id='$1$2-rule' score='$3' boolean-op='and'>"
	for value in "${@:5}"; do
		CONSTRAINTS+="<expression id='$1${INFIX:-$2}$value' attribute='$4' operation='ne' value='$value'/>"
	done
	CONSTRAINTS+="</rule></rsc_location>"
}

allow() { # RESOURCE HOST...
	INFIX=.allows. DISCOVERY=never rule "$1" .allowed-pool -INFINITY '#uname' "${@:2}"
}

vm() { # NAME GIB HOME [META-ATTRIBUTE=VALUE...]; PARAMETER and UTILIZATION add a NAME=VALUE
	[ -e "/etc/relevo/$1.xml" ] || echo '<domain/>' >"/etc/relevo/$1.xml"
	RESOURCES+="<primitive id='$1' class='ocf' provider='relevo' type='domain'>"
	pairs instance_attributes "$1" "config=/etc/relevo/$1.xml" ${PARAMETER:+"$PARAMETER"} && RESOURCES+=$XML
	pairs utilization "$1" host_memory=$(($2 * 1024)) ${UTILIZATION:+"$UTILIZATION"} && RESOURCES+=$XML
	pairs meta_attributes "$1" "${@:4}"
	RESOURCES+="$XML<operations><op id='$1.monitor' name='monitor' interval='10s'/></operations></primitive>"
	CONSTRAINTS+="<rsc_location id='$1-home' rsc='$1' node='$3' score='100'/>"
}

start_cluster() { # [PROPERTY=VALUE...]
	pairs cluster_property_set options have-watchdog=true stonith-watchdog-timeout=20s "$@"
	cat >cib.xml <<-END
		<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.7' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1' dc-uuid='1'>
		<configuration><crm_config>$XML</crm_config><nodes>$NODES</nodes><resources>$RESOURCES</resources>
		<constraints>$CONSTRAINTS</constraints><rsc_defaults><meta_attributes id='d'>
		<nvpair id='d1' name='resource-stickiness' value='200'/></meta_attributes></rsc_defaults>
		</configuration><status>$STATES</status></cib>
	END
	settle
}

status() {
	CIB_file=$PWD/cib.xml relevo status --timeout=60s "$@"
}

json() { # EXPRESSION about `nodes` and `vms`, which are indexed by name
	status --json | python3 -c "import json, sys
all = json.load(sys.stdin)
nodes, vms = ({one['name']: one for one in all[key]} for key in ('nodes', 'services'))
print($1)"
}

has() { # PATTERN...: each matches a line of the output
	local pattern
	for pattern in "$@"; do
		grep -Eq -- "$pattern" <<<"$output" || fail "no '$pattern' in: $output" || return
	done
}

places() { # VM...
	local name
	for name in "$@"; do crm_resource --quiet --locate --resource "$name"; done | xargs
}
