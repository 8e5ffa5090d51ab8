# SPDX-License-Identifier: GPL-2.0-or-later
# tutorial: types docs/two-sites.md into hosts with kernels of their own, as the installer leaves them: real
# DRBD, LVM, libvirt and guests from an image. typed() has all that the lab does otherwise.
load "${BASH_SOURCE[0]%/*}/by-hand.bash"

PAGE=$TESTS/../docs/two-sites.md
CHECKS=$TESTS/support/tutorial-checks.txt
IMAGE=$TESTS/../build/guest/cloud.qcow2
SLOW_HOSTS=1
EXAMPLE=${EXAMPLE-active-active}
SKIPPED='^(apt-get install|make deb|systemctl disable)'

# BMCs are what a person would be asked for; the lab's guests are small, and its hosts slow.
typed() {
	sed -E "s/192\.0\.2\./$NETWORK./g
		s/for i in 1 2;/for i in 1;/; s/for i in 3 4;/for i in 3;/; s,debian-12.qcow2,$(realpath "$IMAGE"),
		s/relevo add [^;]*/& --size=48M --memory=128M --vcpus=1 --system=linux2016 --timeout=60s/
		s;relevo join .*--vote.*;& $BMCS;; s/relevo (join|move|serve).*/& --yes --timeout=60s/" <<<"$1"
}

hosts() { # STEP "NODES"
	echo "$2"
}

own_way() { return 3; }

# Nothing of a host comes back by itself.
boot() { :; }

prepare() { # NODE...
	local node
	for node; do
		make_bare "$node"
		lab run "$node" sh -c "mkdir -p $CLONE; (umask 077; echo pass-w0rd >/etc/bmc)
			[ -e /root/.ssh/id_ed25519 ] || ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
			mkdir -p /etc/modprobe.d; echo options softdog soft_panic=1 >/etc/modprobe.d/lab.conf"
	done
}

set_up() { # NAME
	export STATE=$BATS_FILE_TMPDIR/state
	"$TESTS/lab/guest" cloud
	lab --name "$1" --network $NETWORK --kind uml --no-cluster --plain c --ssh --disks 1 --disk-mib 200 \
		--volumes --memory 1024 up
	prepare a b c
	make_bmc a 21
	make_bmc b 22
	make_bmc c 23
}

# A host without power, and then one in its place whose disk is empty.
lose() { # NODE
	echo 1000 >"$STATE/slow-$1"
	lab kill "$1"
}

# Of a lab's host only /var/log and its volumes outlast a power cut. These two keep what its system disk would.
save_system() { # NODE
	lab run "$1" tar -C / -cf /var/log/system.tar etc/{corosync,default/sbd,drbd.d,hosts,libvirt,modprobe.d,pki,relevo,systemd/system} \
		var/lib/{enabled-units,libvirt/images,pacemaker/cib} </dev/null
}

restart() { # NODE
	echo 0 >"$STATE/slow-$1"
	lab on "$1"
	until_true 60 lab run "$1" true
	lab run "$1" sh -ec 'tar -C / -xf /var/log/system.tar; cp /var/log/systemctl /run/
		mount --bind /run/systemctl /usr/bin/systemctl; vgchange -ay
		systemctl restart libvirtd; systemctl start corosync ringd pacemaker' </dev/null
}

replace() { # NODE
	local disk=$STATE/disk/$1/0 size
	size=$(stat -c %s "$disk")
	rm "$STATE/slow-$1"
	truncate -s 0 "$disk"
	truncate -s "$size" "$disk"
	lab on "$1"
	until_true 60 lab run "$1" true
	echo 0 >"$STATE/slow-$1"
	prepare "$1"
}

# Each test goes on where the last one has ended.
setup() {
	[ ! -e "$STATE/failed" ] || skip "not run: it continues a test that has failed"
}

teardown() {
	[ -z "${BATS_TEST_COMPLETED-}" ] && [ ! -e "$STATE/failed" ] || return 0
	touch "$STATE/failed"
	for node in a b; do
		lab run $node sh -c 'uname -n; cat /proc/drbd; dmesg | tail -n 15; crm_mon -1' </dev/null || true
	done
}

stamp_of() { # GUEST
	lab run client curl -sfm 5 "http://$NETWORK.15${1#g}/stamp"
}

# A record that the guest has on its disk is on the host's half of the mirror, too.
has_record() { # NODE GUEST RECORD
	lab run "$1" sh -c "dd if=/dev/vg/$2 bs=1M iflag=direct status=none | tr -d '\\0' | grep -aq 'stamp $2 $3'"
}
