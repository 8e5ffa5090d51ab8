# SPDX-License-Identifier: GPL-2.0-or-later
# replicas: the hosts a and b in one throw-away node, for the commands that give up a replica. ssh leads back
# into the node under another name, Pacemaker's tools use a file, and DRBD is tests/fakes/two-replicas.
load "${BASH_SOURCE[0]%/*}/node.bash"

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"$WORK/bin/$1"
	chmod +x "$WORK/bin/$1"
}

setup_file() {
	is_throw_away
	mount -t tmpfs none /sys/block
	ip link set lo up
	ip address add 192.0.2.1/32 dev lo
	ip address add 192.0.2.2/32 dev lo
}

setup() {
	export WORK=$BATS_TEST_TMPDIR PATH=$BATS_TEST_TMPDIR/bin:$PATH
	cd "$WORK" || return
	hostname a
	mkdir bin
	ln -s "$TESTS/fakes/two-replicas" bin/drbdadm
	ln -s "$TESTS/fakes/two-replicas" bin/drbdsetup
	# shellcheck disable=SC2016 # for the stand-in's shell
	stand_in ssh 'while [ "$1" != -- ]; do [ "$1" != -Oexit ] || exit 0; shift; done
		exec unshare -u sh -c "hostname $2; $3"'
	for tool in cibadmin crm_mon crm_simulate; do
		stand_in $tool "CIB_file=\${CIB_file:-$WORK/cib.xml} exec /usr/sbin/$tool \"\$@\""
	done
	stand_in crm_resource "case \$* in *--cleanup*) echo \"\$*\" >>$WORK/cleanups; exit ;; esac
		CIB_file=$WORK/cib.xml exec /usr/sbin/crm_resource \"\$@\""
	# shellcheck disable=SC2016 # for the stand-in's shell
	stand_in crm_node 'case $1 in -q | --quorum) echo 1 ;; *) uname -n ;; esac'
	stand_in attrd_updater "case \$* in *fail-count-* | *last-failure-*) echo \"\$*\" >>$WORK/cleanups; exit ;; esac
		exit 78" # there is no such attribute
	for tool in lvs vgs modinfo; do
		stand_in $tool :
	done
	echo 'global { usage-count no; }' >drbd.conf
	: >given-up
	RESOURCES='' CONSTRAINTS='' MINOR=0
	declare -gA HISTORY=() ATTRIBUTES=()
}

# Each host's volumes begin with its name, unless the resource is Connected.
add_drbd() { # RESOURCE Connected|StandAlone|split [VOLUMES [SIZE]]
	local host volume volumes='' size=${4-1048576} code=0
	mkdir -p "$1"
	echo "${2/split/StandAlone}" >"$1/cstate"
	for ((volume = 0; volume < ${3-1}; volume++, MINOR++)); do
		echo "$MINOR" >>"$1/minors"
		mkdir -p "/sys/block/drbd$MINOR"
		echo $((size / 512)) >"/sys/block/drbd$MINOR/size"
		volumes+="volume $volume { device minor $MINOR; disk /dev/vg/$1-$volume; meta-disk internal; }"
		for host in a b; do
			[ "$2" = Connected ] || echo $host >"$1/$host.$volume"
			truncate -s "$size" "$1/$host.$volume"
			echo UpToDate >"$1/$host.$volume.state"
		done
	done
	echo "resource $1 { $volumes on a { address 192.0.2.1:$((7000 + MINOR)); } on b { address 192.0.2.2:$((7000 + MINOR)); } }" >>drbd.conf
	RESOURCES+="<clone id='$1-clone'><meta_attributes id='$1.m'><nvpair id='$1.p' name='promotable' value='${PROMOTABLE-false}'/></meta_attributes>
		<primitive id='$1-mirror' class='ocf' provider='relevo' type='mirror'>
		<instance_attributes id='$1.o'><nvpair id='$1.r' name='drbd_resource' value='$1'/></instance_attributes></primitive></clone>"
	[ "$2" != split ] || code=190
	for host in a b; do
		echo Secondary >"$1/$host.role"
		add_history $host "$1-mirror" mirror $code
		[ "$2" != split ] || ATTRIBUTES[$host]+="<nvpair id='$host.$1' name='mirror-$1-state' value='1 split-brain'/>"
	done
}

add_history() { # HOST PRIMITIVE AGENT MONITOR-CODE
	local mark="op-status='0' transition-key='2:5:0:11111111-1111-1111-1111-111111111111'"
	HISTORY[$1]+="<lrm_resource id='$2' class='ocf' provider='relevo' type='$3'>
		<lrm_rsc_op id='$2_last_0' operation='start' call-id='2' rc-code='0' interval='0' $mark/>
		<lrm_rsc_op id='$2_monitor_10000' operation='monitor' call-id='3' rc-code='$4' interval='10000' $mark/></lrm_resource>"
}

add_vm() { # NAME DRBD-RESOURCES [HOST...]
	local host
	RESOURCES+="<primitive id='$1' class='ocf' provider='relevo' type='domain'>
		<instance_attributes id='$1.o'><nvpair id='$1.r' name='mirrors' value='$2'/></instance_attributes></primitive>"
	for host in "${@:3}"; do
		add_history "$host" "$1" domain 0
	done
}

write_cib() {
	local host id=0 nodes='' states=''
	for host in $(printf '%s\n' "${!HISTORY[@]}" | sort); do
		nodes+="<node id='$((++id))' uname='$host'/>"
		states+="<node_state id='$id' uname='$host' in_ccm='true' crmd='online' join='member' expected='member'>
			<transient_attributes id='$id'><instance_attributes id='status-$id'>${ATTRIBUTES[$host]-}</instance_attributes></transient_attributes>
			<lrm id='$id'><lrm_resources>${HISTORY[$host]}</lrm_resources></lrm></node_state>"
	done
	echo "<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.7' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1' dc-uuid='1'>
		<configuration><crm_config/><nodes>$nodes</nodes><resources>$RESOURCES</resources><constraints>$CONSTRAINTS</constraints></configuration>
		<status>$states</status></cib>" >cib.xml
}

degrade() { # HOST RESOURCE CODES
	HISTORY[$1]=${HISTORY[$1]/"$2-mirror_monitor_10000' operation='monitor' call-id='3' rc-code='0'"/"$2-mirror_monitor_10000' operation='monitor' call-id='3' rc-code='190'"}
	ATTRIBUTES[$1]+="<nvpair id='$1.$2' name='mirror-$2-state' value='1 $3'/>"
}

add_starting_vm() { # NAME DRBD-RESOURCE HOST
	add_vm "$1" "$2"
	HISTORY[$3]+="<lrm_resource id='$1' class='ocf' provider='relevo' type='domain'>
		<lrm_rsc_op id='$1_last_0' operation_key='$1_start_0' operation='start' interval='0'
		transition-key='1:1:0:x' call-id='-1' rc-code='193' op-status='-1'/></lrm_resource>"
}

switch_off() { # HOST
	sed -i "s/uname='$1' in_ccm='true' crmd='online' join='member' expected='member'/uname='$1' in_ccm='false' crmd='offline' join='down' expected='down'/" cib.xml
}

# Replaces the fence-peer handler, whose calls go to the file `accepted`.
record_handler_calls() {
	if ! mountpoint -q /usr/lib/drbd; then
		cp /usr/lib/drbd/drbdadm-84 .
		mount -t tmpfs none /usr/lib/drbd
		mv drbdadm-84 /usr/lib/drbd
	fi
	stand_in mirror-fence-peer "echo \"\$(uname -n) \$*\" >>$WORK/accepted"
	mv bin/mirror-fence-peer /usr/lib/drbd
}

set_meta() { # RESOURCE NAME VALUE
	crm_resource --quiet --resource "$1" --meta --set-parameter "$2" --parameter-value "$3"
}

gave_up() { # LINE...: exactly these replicas, as "HOST RESOURCE discard|invalidate"
	[ "$(<given-up)" = "$(printf '%s\n' "$@")" ] || fail "given up: $(<given-up)"
}

output_has() { # WORDS...
	local words
	for words; do
		# shellcheck disable=SC2154 # bats' run sets it
		[[ $output == *"$words"* ]] || fail "no '$words' in: $output" || return
	done
}

# Ends relevo by a signal when it prints these words. The resync lasts until the file `slow` is removed.
interrupt_at() { # WORDS ARGUMENT...
	local status=0 pid
	touch slow
	relevo "${@:2}" >interrupted 2>&1 3>&- &
	pid=$!
	until_true 10 grep -q "$1" interrupted || fail "$(<interrupted)"
	until_true 20 test -s given-up
	kill $pid
	wait $pid || status=$?
	[ $status = 1 ] || fail "exit code $status: $(<interrupted)"
}
