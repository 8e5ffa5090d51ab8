#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# drain-definition: relevo drain starts no live migration to a host that lacks the VM's definition. The CIB is a
# file, on which crm_simulate plays the cluster, and each host has its own /etc/relevo.
load ../support/node.bash

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

settle() {
	/usr/sbin/crm_simulate -x cib.xml -S -O next.xml >/dev/null
	mv next.xml cib.xml
}

@test "neither a drain nor its end migrates a VM to a host without the definition" {
	local tool
	is_throw_away
	cd "$BATS_TEST_TMPDIR" || return
	hostname a
	mkdir -p bin b /etc/relevo
	PATH=$PWD/bin:$PATH
	for tool in cibadmin crm_mon crm_simulate crm_resource; do
		stand_in $tool "CIB_file=\${CIB_file:-$PWD/cib.xml} exec /usr/sbin/$tool \"\$@\""
	done
	stand_in crm_node "case \$1 in --quorum | -q) echo 1 ;; *) uname -n ;; esac"
	stand_in ssh "while [ \$1 != -- ]; do shift; done; exec unshare -m sh -c \"mount --bind $PWD/b /etc/relevo; \$3\""
	cat >cib.xml <<-END
		<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.7' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1' dc-uuid='1'>
		<configuration><crm_config><cluster_property_set id='o'><nvpair id='o1' name='have-watchdog' value='true'/>
		<nvpair id='o2' name='stonith-watchdog-timeout' value='20s'/></cluster_property_set></crm_config>
		<nodes><node id='1' uname='a'/><node id='2' uname='b'/></nodes><resources>
		<primitive id='web' class='ocf' provider='relevo' type='domain'>
		<instance_attributes id='i'><nvpair id='i1' name='config' value='/etc/relevo/web.xml'/></instance_attributes>
		<meta_attributes id='m'><nvpair id='m1' name='allow-migrate' value='true'/></meta_attributes></primitive>
		</resources><constraints><rsc_location id='home' rsc='web' node='a' score='50'/></constraints></configuration><status>
		$(printf "<node_state id='%s' uname='%s' in_ccm='true' crmd='online' join='member' expected='member'/>" 1 a 2 b)
		</status></cib>
	END
	settle
	echo '<domain/>' >/etc/relevo/web.xml
	run -2 relevo drain a --yes --timeout=60s --limit=1s
	[[ $output == *"'b'"*/etc/relevo/web.xml* ]] || fail "$output"

	mv /etc/relevo/web.xml b
	run -1 relevo drain a --yes --timeout=60s --limit=1s # the cluster moves nothing by itself
	settle
	run -2 relevo drain a --end --yes --timeout=60s --limit=1s
	[[ $output == *"'a'"*/etc/relevo/web.xml* ]] || fail "$output"
}
