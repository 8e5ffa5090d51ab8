# SPDX-License-Identifier: GPL-2.0-or-later
# operations: the hosts of watchdog.bash, with a cluster by relevo join and VMs by relevo add (counter.s).
# With KEEP=DIR the lab stays there, and the next call continues in it: use --filter.
load "${BASH_SOURCE[0]%/*}/watchdog.bash"

PAUSE=2
SLOW=--timeout=120s

# The third VM ignores the power button.
make_image() { # NUMBER
	local image=$BATS_FILE_TMPDIR/counter.raw
	as -o "$image.o" "$TESTS/support/counter.s"
	objcopy -O binary -j .text "$image.o" "$image"
	truncate -s 4M "$image"
	[ "$1" != 3 ] || printf '\1' | dd of="$image" bs=1 seek=524 conv=notrunc status=none
	cat "$image"
}

join_hosts() { # NAME VOTE
	MEMORY=1600 set_up_hosts "$1" 400
	# shellcheck disable=SC2086 # a list of words
	relevo join $B --vote="$2" $BMCS --watchdog-timeout=30s
}

set_up_cluster() { # NAME VOTE VMS
	export STATE=${KEEP:-$BATS_FILE_TMPDIR/state}
	rm -f "$STATE/failed"
	[ -e "$STATE/running" ] || join_hosts "$1" "$2"
	for i in $(seq "$3"); do
		[ ! -e "$STATE/web-0$i" ] || continue
		make_image "$i" | on $A sh -c 'cat >/run/counter.raw'
		relevo add "web-0$i" --image=/run/counter.raw --size=8M --memory=64M --vcpus=1 --system=linux2016 \
			--hosts=$A,$B --home=$A --volume-group=vg
		touch "$STATE/web-0$i"
		settle
	done
}

teardown_file() {
	[ -z "${KEEP-}" ] || return 0
	rm -f "$STATE/running"
	lab down
}

relevo() { # on the first host, or on HOST
	on "${HOST-$A}" relevo "$@" --yes $SLOW </dev/null
}

status_has() { # WORDS
	is_healthy "${HOST-$B}" || true
	grep -qE -- "$1" "$STATE/status"
}

settle() {
	until_true 120 is_healthy || fail "$(cat "$STATE/status")"
}

# The VM's counter, boots and clean shutdowns on a host's replica.
record() { # HOST VM
	lab run "$1" dd if="/dev/vg/$2" bs=4096 count=1 iflag=direct status=none </dev/null | od -An -tu4 -j512 -N12 | xargs
}

counter() { # HOST VM
	record "$@" | cut -d' ' -f1
}

counts_beyond() { # HOST VM NUMBER
	(($(counter "$1" "$2") > $3))
}

# systemd is not the first process of a test host, so the kernel outlives a poweroff. A host that its
# watchdog resets loses this mark.
mark_hosts() { # HOST...
	local node
	for node; do
		lab run "$node" touch /run/same-boot </dev/null
	done
}

await_power_off() { # HOST...
	local node
	for node; do
		until_true 90 lab run "$node" sh -c '! pgrep -x systemd >/dev/null' </dev/null
		lab run "$node" test -e /run/same-boot </dev/null || fail "$node was reset"
	done
}
