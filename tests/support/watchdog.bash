# SPDX-License-Identifier: GPL-2.0-or-later
# watchdog: three hosts with kernels of their own, the real systemd, sbd, softdog and DRBD, and BMCs that can
# vanish. A host that resets itself boots again. A process that writes numbered records stands in for each VM;
# the demo has real ones. A suite sets NETWORK.
load "${BASH_SOURCE[0]%/*}/node.bash"
load "${BASH_SOURCE[0]%/*}/bare.bash"

LAB=$TESTS/lab/lab
LAB_SECONDS=900
REPOSITORY=$(realpath "$TESTS/..")
PAUSE=0.5
A=kvm-01 B=kvm-02 C=witness
NODES="$A $B $C"
ADDRESS=$NETWORK.100
BMCS="--bmc=$A:$NETWORK.21,$B:$NETWORK.22 --bmc-password-file=/etc/bmc"
SLOW=--timeout=60s

on() { # NODE COMMAND...
	lab run "$1" "$REPOSITORY/tests/lab/systemd-host" "${@:2}"
}

now() {
	echo "${EPOCHREALTIME/[.,]/}" | sed 's/...$//'
}

note() { # WORDS: a measurement, for the reader
	echo "# $*" >&3
}

# What a real host has on its system disk beside /etc: the tests' agents.
boot() { # NODE
	lab run "$1" sh -ec "[ $1 != $C ] || hostname $C.example.org
		mkdir -p /usr/lib/ocf/resource.d/test
		cp $REPOSITORY/build/fakes/consumer /usr/lib/ocf/resource.d/test/
		cp $REPOSITORY/tests/soak/writer.sh /usr/lib/ocf/resource.d/test/writer
		cp $REPOSITORY/build/writer /usr/libexec/relevo/
		chmod 755 /usr/lib/ocf/resource.d/test/writer
		$REPOSITORY/tests/lab/systemd-host boot" </dev/null
}

is_on() { # NODE
	lab run "$1" true 2>/dev/null </dev/null
}

# A host that has ended starts again, unless its site has no power. Each end is a line in $STATE/ends.
firmware() { # NODE
	while [ -e "$STATE/running" ]; do
		read -r pid _ <"$STATE/pid/$1"
		tail --pid="$pid" --sleep-interval=0.1 -f /dev/null
		echo "$1 $(now)" >>"$STATE/ends"
		while [ -e "$STATE/dark-$1" ] && [ -e "$STATE/running" ]; do sleep 0.2; done
		# Its BMC may cut the power again while it boots.
		until [ ! -e "$STATE/running" ] || { lab on "$1" && boot "$1"; }; do sleep 1; done
	done
}

set_up_hosts() { # NAME [DISK-MIB [OPTION OF lab up...]]
	export STATE=${KEEP:-$BATS_FILE_TMPDIR/state}
	cc -O2 -D_GNU_SOURCE -o "$REPOSITORY/build/writer" "$REPOSITORY/tests/lab/writer.c"
	lab --name "$1" --network $NETWORK --kind uml --nodes "${NODES// /,}" --plain "${NODES// /,}" --no-cluster --ssh \
		--disks 2 --disk-mib "${2-200}" --volumes --memory "${MEMORY-800}" "${@:3}" up
	touch "$STATE/running" "$STATE/ends"
	for node in $NODES; do
		lab run $node sh -c 'umask 077; echo pass-w0rd >/etc/bmc'
		boot $node
		firmware $node >>"$STATE/firmware.log" 2>&1 3>&- 4>&- &
	done
	make_bmc $A 21
	make_bmc $B 22
}

teardown_file() {
	rm -f "$STATE/running"
	lab down
}

# Each test goes on where the last one has ended.
setup() {
	[ ! -e "$STATE/failed" ] || skip "not run: it continues a test that has failed"
}

teardown() {
	[ -z "${BATS_TEST_COMPLETED-}" ] && [ ! -e "$STATE/failed" ] || return 0
	touch "$STATE/failed"
	echo "${output-}"
	cat "$STATE/ends"
	[ ! -e "$STATE/status" ] || cat "$STATE/status"
	for node in $NODES; do
		echo "== $node"
		grep -aE 'sbd|quorumd|fenced|QUORUM' "$STATE/log/$node/messages" | tail -n 12 | cut -c1-200
	done
}

# DRBD resources with the settings of relevo add, a writer on each of the first two, and an address.
add_services() { # COUNT
	local i node
	for i in $(seq "$1"); do
		cat <<-END
			resource r$i {
				net { protocol C; ping-int 2; ping-timeout 20; timeout 15; ko-count 28; }
				disk { fencing resource-and-stonith; }
				handlers {
					fence-peer "/usr/lib/drbd/mirror-fence-peer fence-peer";
					unfence-peer "/usr/lib/drbd/mirror-fence-peer unfence-peer";
					before-resync-target "/usr/lib/drbd/mirror-fence-peer before-resync-target || true";
				}
				device /dev/drbd$i; disk /dev/vg/r$i; meta-disk internal;
				on $A { address $NETWORK.1:$((7780 + i)); }
				on $B { address $NETWORK.2:$((7780 + i)); }
			}
		END
	done | tee "$STATE/log/$A/all.res" >"$STATE/log/$B/all.res"
	for node in $A $B; do
		on $node sh -ec "cp /var/log/all.res /etc/drbd.d/; for i in \$(seq $1); do lvcreate -qq -L 12M -n r\$i vg; done
			drbdadm create-md --force all >/dev/null 2>&1; drbdadm up all; sync" </dev/null
	done
	on $A sh -ec "drbdadm wait-connect all; for i in \$(seq $1); do drbdadm new-current-uuid --clear-bitmap r\$i/0; done" </dev/null
	write_services "$1" >"$STATE/log/client/services.crm"
	on $A cibadmin --query >"$STATE/log/client/cib.xml"
	lab run client sh -ec "mkdir -p /run/ocf/resource.d/test; cp -a /usr/lib/ocf/. /run/ocf/
		cp $REPOSITORY/build/fakes/consumer /run/ocf/resource.d/test/
		install $REPOSITORY/tests/soak/writer.sh /run/ocf/resource.d/test/writer; mount --bind /run/ocf /usr/lib/ocf
		CIB_file=/var/log/cib.xml crm --force configure load update /var/log/services.crm" </dev/null
	on $A cibadmin --replace --scope configuration --xml-pipe <"$STATE/log/client/cib.xml"
	until_true 90 is_healthy
}

# Odd ones are at home on the first host, even ones on the second.
write_services() { # COUNT
	local i home
	for i in $(seq "$1"); do
		home=$A
		((i % 2)) || home=$B
		echo "primitive r$i ocf:relevo:mirror params drbd_resource=r$i role_by=consumer op start timeout=240s op stop timeout=120s op monitor interval=10s timeout=60s"
		echo "clone m$i r$i meta clone-max=2 interleave=true"
		echo "primitive vm-$i ocf:test:consumer params drbd_resource=r$i op start timeout=120s op stop timeout=120s"
		echo "order vm-$i-after Mandatory: m$i vm-$i"
		echo "colocation vm-$i-with inf: vm-$i m$i"
		echo "location vm-$i-home vm-$i 100: $home"
		((i <= 2)) || continue
		echo "primitive writer-$i ocf:test:writer params device=/dev/drbd$i report=/var/log/acked-$i pause=100"
		echo "order writer-$i-after Mandatory: vm-$i writer-$i"
		echo "colocation writer-$i-with inf: writer-$i vm-$i"
	done
	echo "primitive address ocf:relevo:vip params ip=$ADDRESS cidr_netmask=24 op monitor interval=10s"
	echo "location address-home address 100: $A"
	! on $A crm_node --list </dev/null | grep -q $C ||
		echo "location not-on-witness /^(m[0-9]+|vm-.*|writer-.*|address)$/ resource-discovery=never -inf: $C"
}

is_healthy() { # [NODE]
	on "${1-$B}" relevo status $SLOW </dev/null >"$STATE/status" 2>&1
}

runs_on() { # RESOURCE NODE
	on "$2" crm_resource --locate --resource "$1" </dev/null 2>/dev/null | grep -q "running on: $2"
}

records() { # NODE WRITER: how many it has acknowledged there
	cat "$STATE/log/$1/acked-$2" 2>/dev/null | wc -l
}

starts() { # how often the writers were started
	cat "$STATE"/log/*/acked-* | grep -c ' found '
}

writes_more_than() { # COUNT NODE WRITER
	(($(records "$2" "$3") > $1 + 1))
}

writes() { # NODE WRITER
	PAUSE=0.1 until_true 30 writes_more_than "$(records "$1" "$2")" "$1" "$2"
}

# Until it is stopped, keeps the longest pause between two records, in ms, in $STATE/pause.
watch_pauses() { # NODE WRITER
	local count seen=0 last longest=0
	last=$(now)
	echo 0 >"$STATE/pause"
	while [ -e "$STATE/pause" ] && [ -e "$STATE/running" ]; do
		count=$(records "$1" "$2")
		if ((count != seen)); then
			(($(now) - last <= longest)) || { longest=$(($(now) - last)) && echo $longest >"$STATE/pause"; }
			seen=$count last=$(now)
		fi
		sleep 0.1
	done 3>&- &
}

longest_pause() {
	cat "$STATE/pause"
	rm "$STATE/pause"
}

# The writer that took over has found the last record that the first one acknowledged.
lost_no_record() { # FROM TO WRITER
	local acked found
	acked=$(tail -n 1 "$STATE/log/$1/acked-$3" | cut -d' ' -f2)
	found=$(grep ' found ' "$STATE/log/$2/acked-$3" | tail -n 1 | cut -d' ' -f3)
	((acked > 0 && found >= acked)) || fail "$1 has acknowledged record $acked, and $2 has found $found"
}

signal_bmc() { # SIGNAL NODE
	lab run client sh -c "for pid in \$(pgrep -x ipmi_sim); do
		[ \$(readlink /proc/\$pid/cwd) != /run/lab/bmc-$2 ] || kill -$1 \$pid; done" </dev/null
}

# The BMC is ended, and not stopped: it would carry out the commands that it has missed.
lose_bmc() { # NODE
	signal_bmc KILL "$1"
}

restore_bmc() { # NODE
	lab run client sh -c "cd /run/lab/bmc-$1 && setsid -f ipmi_sim -n -c lan.conf -f sim.emu -s state >>out 2>&1 </dev/null"
}

# The start or the monitor of a fence device fails while its BMC is away, and status lists that for ten minutes.
clear_bmc_failure() { # NODE [ON]
	on "${2-$B}" crm_resource --cleanup --resource "fence-$1" </dev/null
}

power_off() { # NODE
	touch "$STATE/dark-$1"
	lab kill "$1"
}

power_on() { # NODE
	rm "$STATE/dark-$1"
}

ends() { # NODE: how often it has ended
	grep -c "^$1 " "$STATE/ends" || true
}

last_end() { # NODE
	grep "^$1 " "$STATE/ends" | tail -n 1 | cut -d' ' -f2
}

has_ended() { # NODE TIMES
	[ "$(ends "$1")" = "$2" ]
}

is_cleaned_up() {
	on $B crm_resource --cleanup </dev/null >/dev/null 2>&1 && sleep 3 && is_healthy
}

# After a host has returned.
go_home() {
	PAUSE=3 until_true 90 eval 'on $B crm_mon -1 </dev/null 2>/dev/null | grep -q "Online: .*$A $B"'
	PAUSE=3 until_true 60 is_healthy
	on $B relevo move --home --yes $SLOW </dev/null
	writes $A 1
	writes $B 2
}

option() { # NAME
	on $B crm_attribute --name "$1" --query --quiet --default '' </dev/null
}
