# SPDX-License-Identifier: GPL-2.0-or-later
# drbd9: a mirror r0 on DRBD 9, for tests in a throw-away node: its tools are fakes, as no kernel of the
# lab has that module.

# The module lets only who has CAP_SYS_ADMIN change something (drbd_nl.c, drbd_adm_prepare).
ADMIN='case ${0##*/}\ $* in
*\ events2*|*\ show*|*\ status*|*\ dump*) ;;
drbdsetup*|drbdadm*)
	while read -r key value; do
		[ "$key" != CapEff: ] || [ $((0x$value >> 21 & 1)) = 1 ] || {
			echo "r0: Operation not permitted" >&2
			exit 20
		}
	done </proc/self/status ;;
esac'

# A program in place of the real one, with its shell commands on standard input.
fake() { # NAME
	mkdir -p "$BATS_TEST_TMPDIR/bin"
	{ echo '#!/bin/sh' && echo "$ADMIN" && cat; } >"$BATS_TEST_TMPDIR/bin/$1"
	chmod 755 "$BATS_TEST_TMPDIR/bin/$1"
}

# drbdsetup: this node is primary and has lost its peer, whose disk is so. SUSPENDED=no: its I/O goes on,
# so that the handler ends when its time is over.
fake_disks() { # PEER'S DISK
	fake drbdsetup <<-END
		cat <<LINES
		exists resource name:r0 role:Primary suspended:${SUSPENDED-fencing}
		exists connection name:r0 peer-node-id:1 conn-name:b connection:Connecting role:Unknown
		exists device name:r0 volume:0 minor:0 disk:UpToDate client:no quorum:yes
		exists peer-device name:r0 peer-node-id:1 conn-name:b volume:0 replication:Off peer-disk:$1
		exists -
		LINES
	END
}

# The same with a peer that is connected, and every disk UpToDate.
fake_whole() { # ROLE
	fake drbdsetup <<-END
		cat <<LINES
		exists resource name:r0 role:$1 suspended:no
		exists connection name:r0 peer-node-id:1 conn-name:b connection:Connected role:Secondary
		exists device name:r0 volume:0 minor:0 disk:UpToDate client:no quorum:yes
		exists peer-device name:r0 peer-node-id:1 conn-name:b volume:0 replication:Established peer-disk:UpToDate
		exists -
		LINES
	END
}

# Runs a command on a host of this name, where the module is that of DRBD 9.
with_drbd9() { # HOST COMMAND...
	mkdir -p "$BATS_TEST_TMPDIR/proc"
	PATH=$BATS_TEST_TMPDIR/bin:$PATH unshare -mu bash -ec 'hostname "$1"
		mount --rbind /proc "$0/proc" && mount -t tmpfs proc /proc
		ln -s "$0"/proc/* /proc
		rm -f /proc/drbd && echo "version: 9.1.17 (api:2/proto:86-121)" >/proc/drbd
		exec "${@:2}"' "$BATS_TEST_TMPDIR" "$@"
}
