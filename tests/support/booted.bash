# SPDX-License-Identifier: GPL-2.0-or-later
# booted: types README's install lines and docs/two-sites.md into hosts that have booted Debian RELEASE. The
# hosts a, b and c are called kvm-01.example.org and so on, the VMs web-01 and web-03. typed()
# has all that differs from the page.
load "${BASH_SOURCE[0]%/*}/by-hand.bash"

LAB_SECONDS=3600
PAGE=$TESTS/../docs/two-sites.md
CHECKS=$TESTS/support/tutorial-checks.txt
RELEASE=${RELEASE-13}
IMAGES=${BOOTED_CACHE:-$TESTS/../build/booted}
NETWORK=192.0.2
EXAMPLE=active-active
CLONE=/root/relevo
SKIPPED='^$'
SLOWDOWN=$(sed -n 's/^SLOWDOWN = //p' "$TESTS/lab/booted_clock.py")
PAUSE=10
PAGE_SECONDS=30 # how long boot_of waits for a VM's page
A=kvm-01.example.org B=kvm-02.example.org C=kvm-03.example.org
SLOW=--timeout=120s
# Each release has another kind of quorum vote.
if [ "$RELEASE" = 12 ]; then
	VOTE=qnetd:c NODES="a b"
else
	VOTE=c NODES="a b c"
fi

typed() {
	local bmcs="--bmc=a:$NETWORK.21,b:$NETWORK.22"
	[ $VOTE != c ] || bmcs+=,c:$NETWORK.23
	sed -E "s/make deb/tar -xf \/srv\/packages.tar/
		s/for i in 1 2;/for i in 1;/; s/for i in 3 4;/for i in 3;/; s/\bg([13]|\\\$i)\b/web-0\1/g; s/'g\*:/'web-*:/
		s/relevo add [^;]*/& --memory=192M --vcpus=1 $SLOW/
		s;--vote=c ;--vote=$VOTE $bmcs --bmc-password-file=/etc/bmc ;
		s/relevo (join|move|drill|serve).*/& --yes $SLOW/
		$([ $VOTE = c ] || echo 's/\[ a b c \]/[ a b ]/; s/ sbd curl/& corosync-qdevice/')
		s/\ba\b/$A/g; s/\bb\b/$B/g; s/\bc\b/$C/g" <<<"$1"
}

hosts() { # STEP "NODES"
	if [ "$1" = 1 ] && [ $VOTE != c ]; then echo "${2% c}"; else echo "$2"; fi
}

own_way() { return 3; }

boot() { :; }

is_up() { # NODE
	timeout 180 "$LAB" --state "$STATE" run "$1" systemctl --quiet is-active multi-user.target 2>/dev/null </dev/null
}

# systemd is done some seconds before Pacemaker has joined.
is_online() { # NODE
	on "$1" 'crm_mon -1 | grep -q " Online: .* $(uname -n) "' 2>/dev/null
}

is_off() { # NODE
	lab status | grep "^$1 off" >/dev/null
}

host_boot() { # NODE
	on "$1" "cat /proc/sys/kernel/random/boot_id"
}

# README's "make deb", in the tree of these hosts but at the machine's own speed, and the initramfs that the
# package's trigger would build. Prints an archive of the packages.
build_packages() {
	local work=$STATE/packages
	git clone -q "$TESTS/.." "$work"
	git -C "$TESTS/.." diff --binary HEAD | git -C "$work" apply --allow-empty
	"$TESTS/lab/booted-image" "$RELEASE" run "$work" \
		"DEB_BUILD_OPTIONS='noautodbgsym nocheck parallel=$(nproc)' make deb; tests/support/site-initramfs.sh" >&2
	(cd "$work" && tar -c build/deb/*.deb)
}

# The tests' cloud image, whose system writes a record every three seconds instead of five times a second.
make_image() {
	qemu-img convert -O raw "$TESTS/../build/guest/cloud.qcow2" "$STATE/cloud.raw"
	mtype -i "$STATE/cloud.raw@@1M" ::syslinux.cfg | sed 's/^append .*/& pause=3/' >"$STATE/syslinux.cfg"
	mcopy -o -i "$STATE/cloud.raw@@1M" "$STATE/syslinux.cfg" ::
	qemu-img convert -O qcow2 "$STATE/cloud.raw" "$STATE/cloud.qcow2"
	echo "$STATE/cloud.qcow2"
}

# "Before you begin": names, logins and storage. The bridge and the clock are the installer's (booted.py).
prepare_hosts() {
	local node
	for node in a b c; do
		until_true 150 is_up $node
		lab run $node sh -ec "printf '%s\n' '$NETWORK.1 $A' '$NETWORK.2 $B' '$NETWORK.3 $C' >>/etc/hosts
			mkdir -p $CLONE /root/.ssh; cat >/srv/packages.tar; umask 077; echo pass-w0rd >/etc/bmc
			loginctl enable-linger root; apt-get update -qq" <"$STATE/packages.tar"
	done
	for node in a b; do
		on $node "ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519; cat /root/.ssh/id_ed25519.pub"
	done >"$STATE/keys"
	for node in a b c; do
		lab run $node sh -c 'cat >>/root/.ssh/authorized_keys' <"$STATE/keys"
	done
	on a "ssh -o StrictHostKeyChecking=accept-new $B true && ssh -o StrictHostKeyChecking=accept-new $C true"
	on b "ssh -o StrictHostKeyChecking=accept-new $A true && ssh -o StrictHostKeyChecking=accept-new $C true"
	for node in a b; do
		on $node "test -c /dev/kvm && vgcreate vg /dev/disk/by-id/scsi-0*_disk-0"
	done
	lab run a sh -c "cat >$CLONE/debian-12.qcow2" <"$(make_image)"
}

# It is used from the next power-on.
update_initramfs() { # NODE
	cp "$STATE/packages/build/initrd" "$STATE/disk/$1/initrd"
}

start_servers() {
	make_bmc a 21
	make_bmc b 22
	make_bmc c 23
	lab run client sh -c "setsid -f python3 -B $(realpath "$TESTS")/lab/booted_clock.py $NETWORK.200 >/dev/null 2>&1 </dev/null"
}

set_up() {
	local bare=c
	[ $VOTE != c ] || bare=
	"$TESTS/lab/guest" cloud
	"$TESTS/lab/booted-image" "$RELEASE"
	"$TESTS/lab/booted-image" cloud
	mkdir -p "$STATE"
	build_packages >"$STATE/packages.tar"
	lab --name "booted-$RELEASE" --network $NETWORK --kind booted --release "$RELEASE" --bare "$bare" \
		--disks 1 --disk-mib 2048 --memory 2560 up
	start_servers 3>&- 4>&- # bats would wait for them in a lab that is kept
	prepare_hosts
}

# Each test goes on where the last one has ended.
setup() {
	[ ! -e "$STATE/failed" ] || skip "not run: it continues a test that has failed"
}

teardown() {
	[ -z "${BATS_TEST_COMPLETED-}" ] && [ ! -e "$STATE/failed" ] || return 0
	touch "$STATE/failed"
	cat "$STATE/power.log"
	for node in a b; do
		timeout 300 "$LAB" --state "$STATE" run $node sh -c 'uname -n; cat /proc/drbd; crm_mon -1; journalctl -p warning -n 25' </dev/null ||
			tail -n 25 "$STATE/log/$node/console"
	done
}

runs_on() { # NODE VM: and it answers
	on "$1" "virsh domstate $2" 2>/dev/null | grep -q running && boot_of "g${2#web-0}" >/dev/null
}

# Waits until all nodes are up, the replicas are equal, and relevo status has no problem.
settle() {
	local node
	for node in $NODES; do
		until_true 150 is_up $node
	done
	until_true 150 eval 'on a "[ \$(drbdadm dstate all | uniq) = UpToDate/UpToDate ] && [ \$(crm_node -p | wc -w) = $(wc -w <<<"$NODES") ]" 2>/dev/null'
	until_true 100 eval 'on a "crm_resource --wait --timeout=120s; relevo status $SLOW" >"$STATE/status" 2>&1' || fail "$(cat "$STATE/status")"
}

# The hosts' power supply, on which their BMCs depend, too.
lose_site() { # NODE NUMBER
	lab run client ip address del "$NETWORK.$2/24" dev br0
	lab kill "$1"
}

restore_site() { # NODE NUMBER
	lab run client ip address add "$NETWORK.$2/24" dev br0
	lab on "$1"
}

power_off() { # NODE...
	local node
	for node; do
		on "$node" "systemctl poweroff --no-block"
	done
	for node; do
		until_true 100 is_off "$node"
	done
}

# A record that the VM has reported as written is on the host's replica.
has_record() { # NODE VM RECORD
	on "$1" "dd if=/dev/vg/$2 bs=1M skip=26 count=6 iflag=direct status=none | tr -d '\\0' | grep -aq 'stamp $2 $3'"
}

# What AppArmor has denied. Debian's profiles deny two files that are not needed: OpenSSL's configuration
# to swtpm, and to qemu 10 the sysfs attribute that says whether a block device is zoned.
denials() { # NODE
	on "$1" "dmesg | grep 'apparmor=.DENIED' | grep -vE '/etc/ssl/openssl.cnf|/queue/zoned'"
}
