# SPDX-License-Identifier: GPL-2.0-or-later
# offline-hosts: hosts kvm-01 to kvm-03 in one throw-away node, for commands that read and write the
# configuration of VMs. libvirt, Pacemaker's schema, drbdadm's parser and qemu-img are real. ssh leads back
# into the node under another name, the CIB is a file, and LVM and DRBD's module only list what they are told.
load "${BASH_SOURCE[0]%/*}/node.bash"

# For a stand-in of ssh: sets $hide to a command that empties /etc/libvirt, if the remote command uses that.
HIDE_LIBVIRT='case $3 in */etc/libvirt*) hide="mount -t tmpfs none /etc/libvirt;" ;; *) hide= ;; esac'

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"$WORK/bin/$1"
	[ -x "$WORK/bin/$1" ] || chmod +x "$WORK/bin/$1"
}

setup_file() {
	is_throw_away
	hostname kvm-01
	ip link add br0 up type bridge
	for number in 1 2 3; do
		ip address add 192.0.2.$number/24 dev br0
		echo "192.0.2.$number kvm-0$number"
	done >/etc/hosts
	PYTHONPATH=$TESTS/lab python3 -B -c 'import hypervisor; hypervisor.configure("127.0.0.1", 1)'
	libvirtd --daemon 3>&-
	rm -rf /etc/xen # KVM hosts, until use_xen
	qemu-img create -q -f qcow2 "$BATS_FILE_TMPDIR/system.qcow2" 8M
}

teardown_file() {
	kill "$(cat /run/libvirtd.pid)"
}

setup() {
	WORK=$BATS_TEST_TMPDIR PATH=$BATS_TEST_TMPDIR/bin:$PATH
	cd "$WORK" || return
	mkdir -p bin shared /etc/relevo /var/lib/libvirt/images
	rm -rf /etc/drbd.d/*.res /etc/relevo/* /var/lib/libvirt/images/*
	echo 'global { usage-count no; }' >/etc/drbd.d/global_common.conf
	if compgen -G '/etc/libvirt/qemu/*.xml' >/dev/null; then
		virsh list --all --name | xargs -rn1 virsh -q undefine --nvram
	fi
	for tool in ssh cibadmin crm_{mon,node,resource} attrd_updater lvs vgs stat scp sync virsh virt-install drbdsetup modinfo; do
		: >"bin/$tool"
	done
	chmod +x bin/* # once, instead of in each stand_in
	stand_in ssh 'while [ "$1" != -- ]; do [ "$1" != -Oexit ] || exit 0; shift; done
		'"$HIDE_LIBVIRT"'
		exec unshare -mu sh -c "echo $2 >/proc/sys/kernel/hostname; $hide $3"'
	# Each command looks for its VM on each host. libvirt is asked only where it has a domain.
	stand_in_virsh '*" dumpxml "* | *" list --all --name --persistent")
		for file in /etc/libvirt/qemu/*.xml /run/libvirt/qemu/*.xml; do
			[ "$host" != kvm-01 ] || [ ! -e "$file" ] || exec /usr/bin/virsh "$@"
		done
		case $* in *" dumpxml "*) exit 1 ;; *) exit 0 ;; esac ;;'
	# Without a module, the real one would run modprobe each time.
	stand_in drbdsetup '[ "$1" != events2 ] || exit 20; exec /usr/sbin/drbdsetup "$@"'
	for tool in cibadmin crm_mon; do
		stand_in $tool "CIB_file=$WORK/cib.xml exec /usr/sbin/$tool \"\$@\""
	done
	stand_in crm_node '[ "$1" != --quorum ] || exec echo 1
		read -r host </proc/sys/kernel/hostname; echo "$host"'
	stand_in attrd_updater 'exit 78' # there is no such attribute
	stand_in crm_resource 'case $* in *--locate*) [ -e stopped ] || echo "resource is running on: kvm-01" ;; esac'
	stand_in lvs "read -r host </proc/sys/kernel/hostname; [ ! -e $WORK/volumes-\$host ] || exec cat $WORK/volumes-\$host"
	stand_in vgs 'read -r host </proc/sys/kernel/hostname
		case $* in *pv_name*) ;; *) echo "vg|$host|4398046511104|4194304" ;; esac'
	stand_in stat 'case $1 in -f) echo nfs ;; *) exec /usr/bin/stat "$@" ;; esac'
	stand_in scp :
	stand_in sync :
	# virt-install takes a second; relevo-add has the real one.
	stand_in virt-install 'while [ $# -gt 0 ]; do case $1 in --name) name=$2 ;; --uuid) uuid=$2 ;; --vcpus) vcpus=$2 ;; esac; shift; done
		echo "<domain type=\"${TYPE:-qemu}\"><name>$name</name><uuid>$uuid</uuid><memory>131072</memory><vcpu>$vcpus</vcpu>
		<os><type arch=\"x86_64\" machine=\"q35\">hvm</type></os><cpu mode=\"host-passthrough\"/><devices/></domain>"'
	use_drbd 8.4.11
	write_cib
	cp "$BATS_FILE_TMPDIR/system.qcow2" .
}

use_drbd() { # VERSION
	export DRBD_DRIVER_VERSION_OVERRIDE=$1
	stand_in modinfo "echo $1"
}

write_cib() { # [RESOURCES [CONSTRAINTS [NODES]]]
	local nodes states
	for ((number = 1; number <= ${3-2}; number++)); do
		nodes+="<node id='$number' uname='kvm-0$number'/>"
		states+="<node_state id='$number' uname='kvm-0$number' in_ccm='true' crmd='online' join='member' expected='member'/>"
	done
	echo "<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.7' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1' dc-uuid='1'>
		<configuration><crm_config/><nodes>$nodes</nodes><resources>${1-}</resources><constraints>${2-}</constraints></configuration>
		<status>$states</status></cib>" >cib.xml
}

# Of a VM whose definition is /etc/relevo/ID.xml.
guest_entries() { # ID CLONE DRBD-RESOURCE [NAME=VALUE...]
	local pair options=
	for pair in "config=/etc/relevo/$1.xml" "mirrors=$3" "${@:4}"; do
		options+="<nvpair id='$1.${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"
	done
	echo "<primitive id='$1' class='ocf' provider='relevo' type='domain'><instance_attributes id='$1.o'>$options</instance_attributes></primitive>"
	mirror_entries "$2" "${3%% *}"
}

mirror_entries() { # CLONE DRBD-RESOURCE
	echo "<clone id='$1'><primitive id='$1.p' class='ocf' provider='relevo' type='mirror'><instance_attributes id='$1.o'>
		<nvpair id='$1.r' name='drbd_resource' value='$2'/></instance_attributes></primitive></clone>"
}

ties() { # VM RESOURCE
	echo "<rsc_order id='$1.after.$2' first='$2' then='$1'/><rsc_colocation id='$1.with.$2' rsc='$1' with-rsc='$2' score='INFINITY'/>"
}

domain() { # NAME DEVICES [MORE]
	echo "<domain type='qemu'><name>$1</name><memory unit='MiB'>128</memory>${3-}<os><type arch='x86_64' machine='${MACHINE-pc}'>hvm</type></os>
		<devices>$2</devices></domain>"
}

define() { # NAME DEVICES [MORE]
	domain "$@" | virsh -q define /dev/stdin
	hide_domains
}

# The hosts share one libvirtd, whose domains are those of kvm-01. Its capabilities are read once per suite.
stand_in_virsh() { # CASES: of HOST:ARGUMENTS, which run before the real virsh
	stand_in virsh "saved=$BATS_FILE_TMPDIR/capabilities"'
		read -r host </proc/sys/kernel/hostname
		case $host:$* in
		*":-c qemu:///system domcapabilities --machine q35")
			[ -e $saved ] || { /usr/bin/virsh "$@" >$saved.$$ && mv $saved.$$ $saved; } || exit
			exec cat $saved ;;
		'"$1"'
		esac
		exec /usr/bin/virsh "$@"'
}

hide_domains() {
	stand_in_virsh 'kvm-01:* | *domxml* | *domcap* | *net-uuid* | *" uri") ;; *) exit 0 ;;'
}

plan() { # VERB ARGUMENT...
	relevo "$@" --print >plan 2>said || fail "$*: $(cat said)"
}

refused() { # WORDS VERB ARGUMENT...
	run -2 relevo "${@:2}" --print
	[[ $output == *"$1"* && ${#lines[@]} = 1 ]] || fail "${*:2}: $output"
}

# What the plan's last matching command gets as its input.
input() { # PATTERN
	awk -v pattern="$1" '$0 == end { end = "" } end { text = text $0 "\n" }
		!end && $0 ~ pattern && match($0, /<<.END[0-9]*.$/) { end = substr($0, RSTART + 3, RLENGTH - 4); text = "" }
		END { printf "%s", text }' plan
}

has() { # TEXT WORDS...
	local words
	for words in "${@:2}"; do
		[[ $1 == *"$words"* ]] || fail "no '$words' in: $1" || return
	done
}

lacks() { # TEXT WORDS...
	local words
	for words in "${@:2}"; do
		[[ $1 != *"$words"* ]] || fail "'$words' in: $1" || return
	done
}

# Runs the plan's commands that match, with the functions that it defines.
run_steps() { # PATTERN
	sh -ec "$(sed -n '/^relevo_[a-z_]*() ($/,/^)$/p' plan; sed '/^relevo_[a-z_]*() ($/,/^)$/d' plan | grep -E "$1" | awk '!seen[$0]++')"
}

# Writes what the plan of `relevo add` would.
apply_plan() { # NAME
	input ^cibadmin | cibadmin --modify --allow-create --xml-pipe
	input ^relevo_write_private | sed 1d >"/etc/relevo/$1.xml"
	input ^relevo_drbd_write_file | sed s/@SECRET@/secret/ >"/etc/drbd.d/$1.res"
}
