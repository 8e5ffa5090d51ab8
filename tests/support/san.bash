# SPDX-License-Identifier: GPL-2.0-or-later
# san: three hosts a, b and c with kernels of their own and shared storage, which become system B of
# docs/reference-systems.md. A suite sets NETWORK, and STORAGE to disk (one that all have), iscsi or nfs (served by host d).
# With SAN_LAB=DIRECTORY the lab stays up there, and the next run continues in it, for example with --filter.
load "${BASH_SOURCE[0]%/*}/node.bash"
load "${BASH_SOURCE[0]%/*}/bare.bash"
load "${BASH_SOURCE[0]%/*}/reference.bash"
load "${BASH_SOURCE[0]%/*}/san-storage.bash"

HOSTS=(a b c)
export LAB_SECONDS=600 PAUSE=0.5 SLOW_HOSTS=1 RELEVO_TIMEOUT=60s IMAGE=$TESTS/../build/guest/cloud.qcow2

setup_file() {
	export STATE=${SAN_LAB:-$BATS_FILE_TMPDIR/state}
	rm -f "$STATE/failed"
	[ ! -e "$STATE/moves" ] || return 0
	"$TESTS/lab/guest" cloud
	# shellcheck disable=SC2046 # a list of options
	lab --name "san-$STORAGE" --network "$NETWORK" --kind uml --no-cluster --ssh --memory-mib 1400 \
		$("${STORAGE}_options") up
	"${STORAGE}_serve"
	for host in "${HOSTS[@]}"; do
		make_bare "$host"
		attach "$host"
	done
	make_bmc a 21
	make_bmc b 22
	make_bmc c 23
	on a '(umask 077; echo pass-w0rd >/etc/bmc)'
	[ "$STORAGE" = nfs ] || on a "vgcreate --quiet san $LUN"
	: >"$STATE/moves"
}

teardown_file() {
	[ -n "${SAN_LAB-}" ] || lab down
}

setup() {
	[ ! -e "$STATE/failed" ] || skip "not run: it continues a test that has failed"
}

teardown() {
	[ -z "${BATS_TEST_COMPLETED-}" ] && [ ! -e "$STATE/failed" ] || return 0
	touch "$STATE/failed"
	on a 'crm_mon -1 --inactive; lvs -o +lv_tags' || true
}

on() { # HOST COMMAND
	lab run "$1" sh -ec "$2" </dev/null
}

relevo() {
	lab run a relevo "$@" --yes --timeout=60s </dev/null
}

attach() { # HOST
	"${STORAGE}_attach" "$1"
	on "$1" "setsid -f python3 -S -B $(realpath "$TESTS")/lab/volume_watch.py record /var/log/volumes >/dev/null 2>&1"
}

# A command of the page with the lab's BMCs, storage and sizes.
lab_words() { # SUBCOMMAND ARGUMENT...
	local script="s/^join .*/& --bmc=a:$NETWORK.21,b:$NETWORK.22,c:$NETWORK.23 --bmc-password-file=\/etc\/bmc/
		s/^add .*/& --size=48M --vcpus=1 --system=linux2016/; s/=2G/=128M/; s/=4G/=192M/; s/=8G/=256M/"
	[ "$STORAGE" != nfs ] || script+="; s,--volume-group=san,--folder=/srv/vms,"
	sed "$script" <<<"$*"
}

in_lab() { # HOST SUBCOMMAND ARGUMENT...
	# shellcheck disable=SC2046 # a list of words
	relevo_on "$1" $(lab_words "${@:2}")
}

join_hosts() {
	reference B ' join '
}

add_words() { # VM
	lab_words "$(reference_commands B | grep -o "add $1 .*")"
}

add_vm() { # VM OPTION...
	# shellcheck disable=SC2046 # a list of words
	relevo $(add_words "$1") "${@:2}"
	until_true 60 page "$1" stamp
}

page() { # VM PATH
	lab run client curl -sfm 5 "http://$NETWORK.15${1#g}/${2-}"
}

page_differs() { # VM PATH TEXT
	local text
	text=$(page "$1" "$2") && [ "$text" != "$3" ]
}

# The VM has written to the last sector of a disk of this size.
has_disk_of() { # VM MIB
	[ "$(page "$1" disk)" = "$1 $(($2 << 20))" ]
}

host_of() { # VM
	on a "crm_resource --quiet --locate --resource $1 2>/dev/null" | grep -x '[abc]'
}

runs_elsewhere() { # VM HOST
	local host
	host=$(host_of "$1") && [ "$host" != "$2" ]
}

set_role() { # VM ROLE
	on a "crm_resource --resource $1 --meta --set-parameter target-role --parameter-value $2
		crm_resource --wait --timeout=240s"
}

is_on() { # HOST
	[ -e "$STATE/pid/$1" ] && lab run "$1" true 2>/dev/null
}

# The active volumes of the hosts that are on, as "b:g1 b:g1-disk2".
active() {
	local host
	for host in "${HOSTS[@]}"; do
		! is_on "$host" || on "$host" 'cat /sys/block/dm-*/dm/name 2>/dev/null || :' |
			sed "s/^san-/$host:/; s/--/-/g" | sort
	done | xargs
}

# Also checks all that the hosts' watchers have seen so far.
only_active() { # HOST:VOLUME...
	local found
	[ "$STORAGE" != nfs ] || return 0
	found=$(active)
	[ "$found" = "$*" ] || fail "active: $found" || return
	"$TESTS/lab/volume_watch.py" check "$STATE/moves" "$STATE"/log/[abc]/volumes
}

has_stamp() { # HOST VM STAMP
	local read="dd if=/dev/san/$2 bs=1M skip=26 count=6 iflag=direct status=none"
	[ "$STORAGE" != nfs ] || read="qemu-img convert -U -O raw /srv/vms/$2.* /run/disk; cat /run/disk"
	on "$1" "($read) | tr -d '\\0' | grep -aq 'stamp $2 $3\\b'"
}

move_live() { # VM HOST
	local began=$EPOCHREALTIME
	relevo move "$1" "$2"
	on a 'crm_resource --wait --timeout=120s'
	echo "$began $EPOCHREALTIME" >>"$STATE/moves"
	on "$2" "pgrep -f 'guest=$1,.* -incomin[g] '"
}

# Without KVM a live migration may crash the VM's kernel (lab/guest.py), so its boot is not compared.
migrate() { # VM HOST
	move_live "$1" "$2"
	until_true 60 page "$1" stamp
	until_true 10 has_stamp "$2" "$1" "$(page "$1" stamp)"
}

daily_commands() { # VM
	local host boot before after restic='--restic=/var/log/restic --password-file=/run/password'
	run -2 relevo snapshot "$1"
	# shellcheck disable=SC2154 # set by run
	[[ $output == *'relevo backup'* ]] || fail "$output"
	run -2 relevo rollback "$1"
	relevo stop "$1"
	only_active
	relevo start "$1"
	until_true 60 page "$1" stamp
	boot=$(page "$1")
	relevo restart "$1" --force
	until_true 60 page_differs "$1" '' "$boot"
	until_true 60 page "$1" stamp
	host=$(host_of "$1") before=$(page "$1" stamp)
	on "$host" "echo secret >/run/password; restic init ${restic/restic/repo}; relevo backup $1 $restic --timeout=60s"
	until_true 60 page_differs "$1" stamp "$(page "$1" stamp)"
	after=$(page "$1" stamp)
	on "$host" "relevo restore $1 $restic --replace --yes --timeout=60s"
	until_true 60 page "$1" stamp
	has_stamp "$(host_of "$1")" "$1" "$before"
	run -1 has_stamp "$(host_of "$1")" "$1" "$after"
	only_active "$(host_of "$1"):$1"
}

# Of a host only /var/log outlasts a power cut, so this keeps what its system disk would.
prepare_loss() { # HOST
	on "$1" 'tar -C / -cf /var/log/system.tar etc/corosync etc/hosts etc/libvirt etc/pki etc/relevo \
		var/lib/enabled-units var/lib/libvirt/images var/lib/pacemaker/cib'
}

# The VM's last acknowledged write is on the disk after COMMAND has taken its host away.
fails_over() { # VM COMMAND...
	local host boot stamp
	host=$(host_of "$1")
	prepare_loss "$host"
	boot=$(page "$1")
	stamp=$(page "$1" stamp)
	"${@:2}"
	until_true 90 runs_elsewhere "$1" "$host"
	until_true 60 page "$1" stamp
	[ "$(page "$1")" != "$boot" ]
	has_stamp "$(host_of "$1")" "$1" "$stamp"
}

# The fence agent switches it on again. At boot, a host activates what LVM allows it to.
bring_back() { # HOST
	until_true 60 is_on "$1"
	on "$1" 'tar -C / -xf /var/log/system.tar; cp /var/log/systemctl /run/; mount --bind /run/systemctl /usr/bin/systemctl'
	attach "$1"
	[ "$STORAGE" = nfs ] || on "$1" 'vgchange --activate ay'
	on "$1" 'systemctl restart libvirtd; systemctl start corosync ringd pacemaker'
	until_true 90 on a "crm_mon -1 | grep -q 'Online: . a b c '"
	on a 'crm_resource --wait --timeout=120s'
}
