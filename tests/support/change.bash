# SPDX-License-Identifier: GPL-2.0-or-later
# change: two hosts with LVM and DRBD of their own, and a guest g5 that `relevo add` has made there.
load "${BASH_SOURCE[0]%/*}/drbd.bash"

IMAGE=$TESTS/../build/guest/cloud.qcow2

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	"$TESTS/lab/guest" cloud
	lab --name "$NAME" --network $NETWORK --kind uml --nodes a,b --plain "" --ssh --disks 2 \
		--disk-mib 160 --volumes --memory-mib 900 --token 5000 up
	for node in a b; do # as a removed VM leaves it
		lab run $node sh -ec 'lvcreate -qy -L 120M -n old vg; yes old data of $(uname -n) | dd of=/dev/vg/old bs=1M count=120 iflag=fullblock conv=fsync
			lvremove -qy vg/old'
	done
	lab wait-online
	add_guest
	page >"$BATS_FILE_TMPDIR/boot"
}

# Typed on the host that is not its home.
add_guest() {
	lab run b relevo add g5 --image="$IMAGE" --size=48M --memory=128M --vcpus=1 --system=linux2016 \
		--address=$NETWORK.155/24 --home=a --volume-group=vg --yes --timeout=60s >"$BATS_FILE_TMPDIR/added"
	until_true 60 says b 'cs:Connected .* ds:UpToDate/UpToDate'
	until_true 90 is_there
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

relevo() {
	lab run a relevo "$@" --yes --timeout=60s
}

page() { # PATH
	lab run client curl -sfm 5 "http://$NETWORK.155/$1"
}

# The guest can write to a disk of this size, and was not started anew.
shows() { # MIB
	[ "$(page disk)" = "g5 $(($1 << 20))" ]
}

is_there() {
	shows 48
}

same_boot() {
	page | cmp - "$BATS_FILE_TMPDIR/boot"
}

volumes() { # NODE
	lab run "$1" lvs --noheadings -o vg_name,lv_name,lv_tags | xargs
}
