# SPDX-License-Identifier: GPL-2.0-or-later
# stand-in-drbd: a failover of many VMs in a throw-away node, which is kvm-02. Its peer kvm-01 has been fenced.
# The agents, the handler and Pacemaker's tools are real, and work on a CIB in a file. The stand-ins of
# tests/bench play DRBD 8.4 and libvirt, and $CALLS records the calls of Pacemaker's tools and of Corosync.
load "${BASH_SOURCE[0]%/*}/node.bash"

STAND_INS=/run/stand-ins
CIB=$STAND_INS/cib.xml
CALLS=$STAND_INS/calls
HELPERS=/usr/libexec/relevo
LOST="cs:WFConnection ro:Secondary/Unknown ds:UpToDate/DUnknown"

write_script() { # PATH: the commands are on standard input
	{ echo '#!/bin/sh' && cat; } >/run/script
	install /run/script "$1"
}

# The helper `constraint` serves no one else if it has CIB_file, so only the tools get that. A tool first runs
# the script before-TOOL, if there is one.
install_stand_ins() {
	local tool
	is_throw_away && hostname kvm-02 || return
	cc -o /run/stand_in_tools "$TESTS/bench/stand_in_tools.c"
	cc -shared -fPIC -o /run/stand_in_proc "$TESTS/bench/stand_in_proc.c"
	for tool in /usr/sbin/drbdsetup /usr/sbin/drbdadm $HELPERS/virt; do
		mount --bind /run/stand_in_tools "$tool"
	done
	mkdir /run/tools
	for tool in cibadmin crm_attribute crm_simulate; do
		write_script /run/tools/$tool <<-END
			echo "$tool \$1" >>$CALLS
			[ ! -e $STAND_INS/before-$tool ] || . $STAND_INS/before-$tool
			CIB_file=$CIB exec /usr/sbin/$tool "\$@"
		END
	done
	for tool in attrd_updater stonith_admin; do
		write_script /run/tools/$tool <<<"echo \"$tool \$*\" >>$CALLS"
	done
	write_script /run/tools/crm_node <<<"echo crm_node >>$CALLS; echo kvm-02"
	write_script /run/quorum <<<"echo \"quorum \$(cat)\" >>$CALLS; nice >>$STAND_INS/nice; cat $STAND_INS/quorum"
	mount --bind /run/quorum $HELPERS/quorum
	export PATH=/run/tools:$PATH
}

set_replica() { # NUMBER STATE [s, for suspended I/O]
	printf '%127s\n' "$1: $2 C ${3-r}-----" | dd of=$STAND_INS/drbd bs=128 seek="$1" conv=notrunc status=none
}

replica_is() { # NUMBER WORDS
	grep -q "^ *$1: .*$2" $STAND_INS/drbd
}

count_calls() { # WORDS
	grep -c -e "^$1" $CALLS || true
}

constraints() { # the resources that have one
	grep -o 'rsc_location id="drbd-fence-by-handler-web-[0-9]*' $CIB | grep -o 'web-.*' | sort | paste -sd ' '
}

epoch() {
	xmllint --xpath 'string(/cib/@epoch)' $CIB
}

describe_vm() { # NAME
	cat <<-END
		<clone id="$1-mirrors"><primitive id="$1-mirror" class="ocf" provider="relevo" type="mirror">
		<instance_attributes id="$1-m"><nvpair id="$1-r" name="drbd_resource" value="$1"/>
		<nvpair id="$1-b" name="role_by" value="consumer"/></instance_attributes></primitive></clone>
		<primitive id="$1" class="ocf" provider="relevo" type="domain"><instance_attributes id="$1-i">
		<nvpair id="$1-c" name="config" value="$STAND_INS/$1.xml"/><nvpair id="$1-d" name="mirrors" value="$1"/>
		</instance_attributes></primitive>
	END
}

describe_history() { # RESOURCE TYPE EXIT-CODE-OF-ITS-PROBE
	echo "<lrm_resource id='$1' class='ocf' provider='relevo' type='$2'><lrm_rsc_op id='$1_last_0' operation='monitor'
		operation_key='$1_monitor_0' interval='0' call-id='1' op-status='0' rc-code='$3'
		transition-magic='0:$3;1:1:7:00000000-0000-0000-0000-000000000000'
		transition-key='1:1:7:00000000-0000-0000-0000-000000000000'/></lrm_resource>"
}

# The VMs web-01 to web-COUNT ran on kvm-01. The third node is a member, and runs nothing.
begin_failover() { # COUNT
	local number vm resources='' history=''
	rm -rf $STAND_INS /run/relevo
	mkdir $STAND_INS /run/relevo
	echo "ok yes" >$STAND_INS/quorum
	: >$CALLS
	printf '%-127s\n' "version: 8.4.11 (api:1/proto:86-101)" >$STAND_INS/drbd
	for ((number = 1; number <= $1; number++)); do
		printf -v vm web-%02d $number
		resources+=$(describe_vm "$vm")
		history+=$(describe_history "$vm-mirror" mirror 0 && describe_history "$vm" domain 7)
		set_replica $number "$LOST"
		: >"$STAND_INS/up-$vm"
		[ -e /dev/drbd$number ] || mknod /dev/drbd$number b 147 $number
		echo "<domain type='test'><name>$vm</name><uuid>00000000-0000-0000-0000-0000000000${vm#web-}</uuid><devices>
			<disk type='block'><source dev='/dev/drbd$number'/></disk></devices></domain>" >"$STAND_INS/$vm.xml"
	done
	cat >$CIB <<-END
		<cib crm_feature_set="3.13.0" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"
		 have-quorum="1"><configuration><crm_config/><nodes><node id="1" uname="kvm-01"/><node id="2" uname="kvm-02"/>
		<node id="3" uname="quorum"/></nodes><resources><primitive id="bmc" class="stonith" type="fence_ipmi"/>
		$resources</resources><constraints><rsc_location id="none"
		 rsc-pattern="web" node="quorum" score="-INFINITY" resource-discovery="never"/></constraints></configuration>
		<status><node_state id="1" uname="kvm-01" in_ccm="false" crmd="offline" join="down" expected="down"/>
		<node_state id="3" uname="quorum" in_ccm="true" crmd="online" join="member" expected="member"/>
		<node_state id="2" uname="kvm-02" in_ccm="true" crmd="online" join="member" expected="member">
		<lrm id="2"><lrm_resources>$history</lrm_resources></lrm></node_state></status></cib>
	END
}

teardown_file() {
	[ "$(uname -n)" != kvm-02 ] || hostname once
}
