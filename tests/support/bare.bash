# SPDX-License-Identifier: GPL-2.0-or-later
# bare: hosts of a lab (--no-cluster --ssh) as the installer leaves them, with the packages: a ring of one
# host each, Debian's /etc/hosts, and BMCs in the client. A suite sets NETWORK and STATE, and SLOW_HOSTS for slow
# hosts, which are spared that ring.
load "${BASH_SOURCE[0]%/*}/bmc.bash"

# Only a knows the others by name, as root types all there.
make_bare() { # NODE
	local number
	number=$(printf '%d' "'$1")
	cp "$TESTS/lab/systemctl" "$STATE/log/$1/systemctl"
	lab run "$1" sh -ec "cp /var/log/systemctl /run/; mount --bind /run/systemctl /usr/bin/systemctl
		printf '%s\n' '127.0.0.1 localhost' '127.0.1.1 $1.example.org $1' >/etc/hosts
		[ $1 != a ] || printf '%s\n' '$NETWORK.2 b' '$NETWORK.3 c' >>/etc/hosts
		cat >/etc/corosync/corosync.conf
		[ -n '${SLOW_HOSTS-}' ] || systemctl start corosync pacemaker" <<-END
		# Please read the corosync.conf.5 manual page
		totem {
			version: 2
			# the name of the cluster
			cluster_name: debian
			crypto_cipher: none
			crypto_hash: none
		}
		logging {
			to_logfile: yes
			logfile: /var/log/corosync/corosync.log
			to_syslog: yes
		}
		quorum {
			provider: corosync_votequorum
		}
		nodelist {
			node {
				name: node$((number - 96))
				nodeid: 1
				ring0_addr: 127.0.0.1
			}
		}
	END
}

# A BMC as the examples have it. It switches in a moment of its own, as they do.
make_bmc() { # NODE NUMBER
	lab run client ip addr add $NETWORK.$2/24 dev br0
	echo 0 >"$STATE/slow-$1"
	write_bmc "$STATE/bmc-$1" $NETWORK.$2 623 "python3 -S -E -B $(realpath "$TESTS")/lab/chassis.py $1"
	sed -i 's/"admin" "pass-w0rd"/"cluster" "pass-w0rd"/' "$STATE/bmc-$1/lan.conf"
	lab run client sh -c "cd /run/lab/bmc-$1 && setsid -f ipmi_sim -n -c lan.conf -f sim.emu -s state >>out 2>&1 </dev/null"
}

# Prints the command that changes the definition of a VM with 128 MiB on a host. Otherwise an emulating QEMU would lose
# writes to memory in a live migration: see lab/guest.py.
odd_memory_command() { # VM
	local word words=''
	for word in -object memory-backend-ram,id=odd,size=131080k -machine memory-backend=odd -m 131080k; do
		words+="<arg value=\"$word\"/>"
	done
	echo "sed -i 's|^</domain>|<commandline xmlns=\"http://libvirt.org/schemas/domain/qemu/1.0\">$words</commandline>&|'" \
		"/etc/relevo/$1.xml"
}
