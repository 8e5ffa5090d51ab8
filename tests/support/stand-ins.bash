# SPDX-License-Identifier: GPL-2.0-or-later
# stand-ins: a lab of bare hosts in namespaces, for a reference system with more VMs than this machine can run.
# Their agent is stand-in-domain, and virt-install prints a minimal definition. A suite sets NETWORK and HOSTS,
# of which the first knows the others by name. Each test continues the last one.
load "${BASH_SOURCE[0]%/*}/node.bash"
load "${BASH_SOURCE[0]%/*}/bare.bash"
load "${BASH_SOURCE[0]%/*}/reference.bash"

export LAB_SECONDS=600 SLOW_HOSTS=1 IMAGE=/run/lab/system.qcow2

begin_stand_ins() { # NAME [HOSTS WITHOUT LIBVIRT]
	local i
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name "$1" --network "$NETWORK" --nodes "$(IFS=,; echo "${HOSTS[*]}")" --plain "${2-}" --no-cluster --ssh up
	mkdir "$STATE/bin"
	qemu-img create -q -f qcow2 "$STATE/system.qcow2" 1M
	cat >"$STATE/bin/virt-install" <<-'END'
		#!/bin/sh
		while [ $# -gt 0 ]; do case $1 in --name) name=$2 ;; --uuid) uuid=$2 ;; esac; shift; done
		echo "<domain type='qemu'><name>$name</name><uuid>$uuid</uuid><memory>65536</memory><vcpu>1</vcpu>
		<os><type arch='x86_64' machine='q35'>hvm</type></os><devices/></domain>"
	END
	cp "$TESTS/support/stand-in-domain" "$STATE/bin/domain"
	cp "$TESTS/support/stand_in_web.py" "$STATE/bin/"
	chmod 755 "$STATE"/bin/*
	for i in "${!HOSTS[@]}"; do install_stand_ins "${HOSTS[i]}"; done
	for i in "${!HOSTS[@]}"; do echo "$NETWORK.$((i + 1)) ${HOSTS[i]}"; done | sed 1d |
		lab run "${HOSTS[0]}" sh -c 'cat >>/etc/hosts'
}

install_stand_ins() { # HOST
	make_bare "$1"
	lab run "$1" sh -ec "mkdir -p /run/real /var/lib/libvirt/images
		cp $AGENTS/domain /run/real/; mount --bind /run/lab/bin/domain $AGENTS/domain
		mount --bind /run/lab/bin/virt-install /usr/bin/virt-install"
}

teardown_file() {
	lab down
}

setup() {
	[ ! -e "$STATE/broken" ] || fail "an earlier test has failed"
}

teardown() {
	[ -z "${BATS_TEST_COMPLETED-}" ] && [ ! -e "$STATE/broken" ] || return 0
	touch "$STATE/broken"
	lab run "${HOSTS[0]}" sh -c 'relevo status --timeout=30s; crm_mon -1 --exclude=resources' </dev/null || true
}

# The option of relevo join for the lab's power switch.
fence() { # HOST...
	echo "--fence=$(printf '%s: fence_lab socket=/run/lab/power.sock;' "$@")"
}

# The device switches the host on again, so `lab wait-fenced` would not find it off.
was_fenced() { # HOST WITNESS
	lab run "$2" stonith_admin --history "$1" --output-as=xml | grep -q 'status="success"'
}

# Cuts the power, and waits until the cluster has recovered.
lose() { # HOST WITNESS
	lab kill "$1"
	until_true 60 was_fenced "$1" "$2"
	lab wait-idle "$2"
}

# Writes the file status.json.
ask_status() { # HOST
	lab run "$1" relevo status --json --timeout=120s >"$STATE/status.json" || [ $? = 1 ]
}

# Prints "VM HOST" for each VM that runs on these hosts.
running() { # HOST...
	local host
	for host; do
		lab run "$host" find /run -maxdepth 1 -name 'stand-in-*' -printf "%f $host\n"
	done | sed 's/^stand-in-//' | sort
}
