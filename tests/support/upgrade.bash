# SPDX-License-Identifier: GPL-2.0-or-later
# upgrade: the hosts of operations.bash with the packages of a released commit, and a client that receives
# notifications. A suite sets NETWORK, LAB_NAME and RELEASED.
load "${BASH_SOURCE[0]%/*}/operations.bash"
load "${BASH_SOURCE[0]%/*}/packages.bash"

setup_file() {
	export STATE=${KEEP:-$BATS_FILE_TMPDIR/state}
	export MADE=$STATE-packages
	rm -f "$STATE/failed"
	[ ! -e "$STATE/running" ] || return 0
	[ -e "$MADE/old" ] || make_released_packages "$RELEASED" "$MADE/old"
	[ -e "$MADE/new" ] || make_packages "$MADE/new"
	mkdir -p "$MADE/nothing/usr"
	MEMORY=1600 set_up_hosts "$LAB_NAME" 400 --stage "$MADE/nothing"
	for node in $A $B $C; do
		install_on "$node" old
	done
	lab run client setsid -f /usr/bin/python3 "$TESTS/support/receivers.py" "$NETWORK.200" /var/log \
		</dev/null >"$STATE/receivers.log" 2>&1 3>&- 4>&-
	until_true 30 test -e "$STATE/log/client/ready"
}

# These hosts have only what the packages install. In a container, policy-rc.d forbids restarts.
boot() { # NODE
	lab run "$1" rm -f /usr/sbin/policy-rc.d </dev/null
	on "$1" boot </dev/null
}

install_on() { # NODE old|new
	cp -rT "$MADE/$2/deb" "$STATE/log/$1/$2"
	on "$1" sh -ec "dpkg --no-triggers --unpack /var/log/$2/*.deb
		$REPOSITORY/tests/lab/systemd-host units
		dpkg --no-triggers --configure ${PACKAGES[*]}" </dev/null
}

# The names of the checks with a finding or a hint, except those that a new test cluster has too.
# The whole report is in $STATE/doctor-NODE.
findings() { # NODE
	on "$1" relevo doctor --skip=clock,fence-test,softdog "$SLOW" </dev/null >"$STATE/doctor-$1" || true
	grep -q "were checked on" "$STATE/doctor-$1" || echo no-report
	sed -n 's/^[a-z]* (\([a-z-]*\)): .*/\1/p' "$STATE/doctor-$1" | sort -u | xargs
}
