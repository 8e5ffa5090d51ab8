# SPDX-License-Identifier: GPL-2.0-or-later
# xen-hosts: full Xen hosts as the installer leaves them, for suites that build a system with the relevo command.
# Their guests run the image of `tests/lab/guest xen`. A suite sets NETWORK and XEN_HOSTS, and each of its tests
# continues the one before it.
# shellcheck disable=SC2034 # the suites and the other support files read these variables
load "${BASH_SOURCE[0]%/*}/node.bash"
load "${BASH_SOURCE[0]%/*}/bare.bash"
load "${BASH_SOURCE[0]%/*}/reference.bash"

IMAGE=$(realpath -m "$TESTS/../build/guest/xen.raw")
SMALL=(--memory=160M --vcpus=1 --size=40M)
STAMPS_MIB=34 # where the image's second partition begins
LAB_SECONDS=1800
RELEVO_TIMEOUT=300s
SLOW_HOSTS=1
PAUSE=2 # each look takes CPU time from an emulated host

begin_xen_hosts() { # LAB-NAME [QUORUM-NODE]
	local node nodes=("${XEN_HOSTS[@]}" "${@:2}")
	export STATE=$BATS_FILE_TMPDIR/state
	"$TESTS/lab/dom0" full
	"$TESTS/lab/guest" xen
	lab --name "$1" --network "$NETWORK" --kind xen --nodes "$(IFS=,; echo "${nodes[*]}")" --uml "${2-}" --plain "${2-}" \
		--ssh --disks 1 --disk-mib 2048 --volumes up
	for node in "${nodes[@]}"; do
		make_bare "$node"
	done
}

teardown_file() {
	lab down
}

setup() {
	[ ! -e "$STATE/failed" ] || skip "not run: it continues a test that has failed"
}

teardown() {
	local host
	[ -z "${BATS_TEST_COMPLETED-}" ] && [ ! -e "$STATE/failed" ] || return 0
	touch "$STATE/failed"
	for host in "${XEN_HOSTS[@]}"; do
		on "$host" sh -c 'uname -n; xl list; cat /proc/drbd; timeout 60 crm_mon -1r; tail -n 15 /var/log/messages' || true
	done
}

on() { # HOST COMMAND...
	lab run "$@" </dev/null
}

note() { # WORDS: a measurement, for the reader
	echo "# $*" >&3
}

timed() { # WORDS COMMAND...
	local began=$SECONDS
	"${@:2}"
	note "$1: $((SECONDS - began)) s"
}

fetch() { # LAST-BYTE PATH
	on client curl -sfm 30 "http://$NETWORK.$1$2"
}

answers() { # LAST-BYTE VM
	[[ $(fetch "$1" /) == "guest $2 boot "* ]]
}

has_no_problems() { # HOST
	on "$1" relevo status --timeout=$RELEVO_TIMEOUT >"$STATE/status" 2>&1 && grep -q '^No problems' "$STATE/status"
}

await_no_problems() { # HOST
	PAUSE=5 until_true 90 has_no_problems "$1" || fail "$(<"$STATE/status")"
}

# Prints "NAME KIND" for each of the host's guests, as Xen has them.
guests_of() { # HOST
	# shellcheck disable=SC2016 # for the host's shell
	on "$1" sh -ec 'for id in $(xenstore-list /local/domain); do
		[ $id = 0 ] || echo $(xenstore-read /local/domain/$id/name /libxl/$id/type); done' | sort | xargs
}

volumes_of() { # HOST
	on "$1" lvs --noheadings -o lv_name | xargs
}

# Prints the guest's boot, and the number of the last record that its disk has acknowledged.
stamp() { # LAST-BYTE
	fetch "$1" /stamp | grep .
}

has_advanced() { # LAST-BYTE STAMP
	local now
	now=$(stamp "$1") && [ "${now% *}" = "${2% *}" ] && [ "${now#* }" -gt "${2#* }" ]
}

has_rebooted() { # LAST-BYTE STAMP
	local now
	now=$(stamp "$1") && [ "${now% *}" != "${2% *}" ]
}

# Prints the number of the last record of a boot on a raw disk. Fails if a record is missing, or if two copies of
# the guest have written at once.
last_record() { # HOST DISK BOOT
	local runs
	on "$1" dd if="$2" bs=1M skip=$STAMPS_MIB count=6 iflag=direct status=none >"$STATE/stamps" || return
	runs=$(python3 -B "$TESTS/lab/stamps.py" "$STATE/stamps") || fail "$2 on $1: $runs" || return
	[[ $runs$'\n' =~ \ $3\ 1\ ([0-9]+)$'\n' ]] || fail "$2 on $1 lacks the boot $3: $runs" || return
	echo "${BASH_REMATCH[1]}"
}

has_record() { # HOST DISK STAMP
	local last
	last=$(last_record "$1" "$2" "${3% *}") || return
	[ "$last" -ge "${3#* }" ] || fail "record ${3#* } was acknowledged, and $2 on $1 ends at $last"
}

has_disk_size() { # LAST-BYTE MIB
	[[ $(fetch "$1" /disk) == *" $(($2 << 20))" ]]
}

# Backs up a guest that writes, and sets BACKUP. The copy has what was acknowledged before, and the guest goes on.
back_up() { # HOST VM LAST-BYTE
	local before after volumes
	volumes=$(volumes_of "$1")
	before=$(stamp "$3")
	on "$1" mkdir -p /srv/backups
	timed "backup of $2" relevo_on "$1" backup "$2" /srv/backups
	BACKUP=$(grep '^/srv/backups/' "$STATE/said")
	after=$(stamp "$3")
	[ "${after% *}" = "${before% *}" ]
	until_true 60 has_advanced "$3" "$after"
	on "$1" sh -ec "qemu-img convert -O raw $BACKUP/xvda.* /srv/copy.raw"
	has_record "$1" /srv/copy.raw "$before"
	[ "$(volumes_of "$1")" = "$volumes" ]
}
