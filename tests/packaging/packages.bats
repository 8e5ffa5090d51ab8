#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# night: the whole is compiled twice
# alone: it compiles, and then runs tests with deadlines
# packages: what `make deb` makes, as dpkg installs, upgrades and removes it beside the packages of this
# machine, on a /usr that is the node's own.
load ../support/node.bash
load ../support/packages.bash

setup_file() {
	export MADE=$BATS_FILE_TMPDIR
	make_packages "$MADE/one" tested
	eval "$WRITABLE_USR"
}

teardown() {
	dpkg --purge "${PACKAGES[@]}" relevo-agents >/dev/null 2>&1
}

# All files but what dpkg notes for itself.
files() {
	find /usr /etc /var/lib /var/cache -path /var/lib/dpkg -prune -o -path /var/cache/man -prune -o -print | sort
}

@test "the build has run the unit tests and both contracts, and not as root" {
	grep -E '^units as user [1-9][0-9]*: [1-9][0-9]+ passed, .* 0 failed' "$MADE/one/deb/log"
	[ "$(grep -cE '^1\.\.[1-9][0-9]+$' "$MADE/one/deb/log")" = 2 ]
	run -1 grep '^not ok' "$MADE/one/deb/log"
}

@test "the files of make install make way for the packages, and are gone with them" {
	[ -x $AGENTS/vip ]
	[ -f /usr/share/man/man7/ocf_relevo_vip.7 ]
	dpkg -i $(packages "$MADE/one")
	[ ! -e /usr/share/man/man7/ocf_relevo_vip.7 ]
	[ -f /usr/share/man/man7/ocf_relevo_vip.7.gz ]
	dpkg -V "${PACKAGES[@]}"
	$AGENTS/vip meta-data >/dev/null
	dpkg --purge "${PACKAGES[@]}"
	run -0 find /usr /etc -name '*relevo*' -o -name 'ringd*' -o -path '*/libexec/relevo*' -o -name mirror-fence-peer
	[ -z "$output" ] || fail "$output"
}

@test "the packages hold what make install installs, each file once" {
	diff <(cd "$HERE/build/stage" && find . -type f | sort) \
		<(for deb in $(packages "$MADE/one"); do dpkg-deb --fsys-tarfile "$deb" | tar -t; done |
			grep -v '/$\|/share/doc/' | sed '/\/man\//s/\.gz$//' | sort)
}

programs_of() { # DEB
	dpkg-deb --fsys-tarfile "$1" | tar -t | grep -v '/$\|/share/doc/' | sort
}

@test "relevo-agents is relevo without the command, and serves relevo-libvirt too" {
	diff <(programs_of "$(package relevo-agents "$MADE/one")") <(programs_of "$(package relevo "$MADE/one")" |
		grep -vE '/(sbin|completions)/relevo$|/relevo\.8\.gz$|/share/relevo/|/relevo-(health|metrics|notify|verify)')
	dpkg -i "$(package relevo-agents "$MADE/one")" "$(package relevo-libvirt "$MADE/one")"
	$AGENTS/vip meta-data >/dev/null
	[ -f /usr/share/doc/relevo-agents/docs/platforms.md ]
	run -1 dpkg -i "$(package relevo "$MADE/one")"
	ln -sf /bin/false /usr/libexec/relevo/check-removal
	run -1 dpkg --force-depends --purge relevo-agents
	ln -sf /bin/true /usr/libexec/relevo/check-removal
}

@test "the purge of a replaced package leaves the state and the enabled units to the one that has its place" {
	local pair
	for pair in relevo:relevo-agents relevo-agents:relevo; do
		dpkg -i "$(package "${pair%:*}" "$MADE/one")"
		systemctl --root=/ enable relevo-quorumd.service
		dpkg --remove "${pair%:*}"
		dpkg -i "$(package "${pair#*:}" "$MADE/one")"
		mkdir -p /run/relevo
		dpkg --purge "${pair%:*}"
		[ -d /run/relevo ]
		systemctl --root=/ is-enabled relevo-quorumd.service
		dpkg --purge "${pair#*:}"
		[ ! -e /run/relevo ]
	done
}

@test "relevo-agents replaces a relevo that does not know it, whose purge then deletes nothing" {
	cd "$BATS_TEST_TMPDIR"
	dpkg-deb -R "$(package relevo "$MADE/one")" old
	sed -i "s/$VERSION/0.31.4/" old/DEBIAN/control
	git -C "$HERE" show bf47d82a:packaging/debian/relevo.postrm >old/DEBIAN/postrm
	dpkg-deb -Znone -b old old.deb
	dpkg -i old.deb
	apt-get install -y --no-install-recommends "$(package relevo-agents "$MADE/one")"
	mkdir -p /run/relevo
	dpkg --purge relevo
	[ -d /run/relevo ]
	$AGENTS/vip meta-data >/dev/null
}

@test "the manual's pages and pictures have the names by which they lead to each other" {
	dpkg-deb -x "$(package relevo "$MADE/one")" "$BATS_TEST_TMPDIR"
	while read -r page former; do
		cmp "$BATS_TEST_TMPDIR/$page" "$BATS_TEST_TMPDIR/$former"
		rm "$BATS_TEST_TMPDIR/$former"
	done <"$HERE/packaging/debian/relevo.links"
	diff -r --exclude=examples "$HERE/docs" "$BATS_TEST_TMPDIR/usr/share/doc/relevo/docs"
}

@test "a node without guests needs no libvirt, and an agent says which package has it" {
	run -0 dpkg-deb -f "$(package relevo "$MADE/one")" Depends
	[[ $output == *libmnl* && $output != *libvirt* ]]
	dpkg -i $(packages "$MADE/one")
	dpkg --purge relevo-ringd relevo-libvirt
	export OCF_RESOURCE_INSTANCE=g OCF_RESKEY_config=/etc/g.xml
	printf '<domain type="qemu"><name>g</name><memory>1024</memory><os><type>hvm</type></os></domain>\n' >/etc/g.xml
	run --separate-stderr $AGENTS/domain start
	[ "$status" = 5 ] || fail "$status: $stderr"
	reason_has "install the package relevo-libvirt"
	run -1 fence_domain -o status -n g --uri qemu:///system
	[[ $output == *"install the package relevo-libvirt"* ]] || fail "$output"
	# No helper of the other package is left out of that answer, and none of this one is in it.
	dpkg-deb --fsys-tarfile "$(package relevo-libvirt "$MADE/one")" | tar -t | sed -n 's|.*/libexec/relevo/\(.\)|\1|p' |
		while read -r helper; do
			grep -q "\"$helper\"" "$HERE/lib/base/helper.c" || fail "$helper"
		done
}

# As if systemd ran: what the packages' scripts want of it is asked of policy-rc.d first, which says no.
note_services() {
	mkdir -p /run/systemd/system
	printf '#!/bin/sh\necho "$*" >>/run/services\nexit 101\n' >/usr/sbin/policy-rc.d
	chmod 755 /usr/sbin/policy-rc.d
}

@test "an upgrade of corosync-qdevice is followed by its start, if it is enabled and Corosync runs" {
	dpkg -i $(packages "$MADE/one")
	cd "$BATS_TEST_TMPDIR"
	mkdir -p bin qdevice/{DEBIAN,usr/sbin} /run/systemd/system
	cp /usr/sbin/corosync-qdevice qdevice/usr/sbin
	printf '%s\n' 'Package: corosync-qdevice' 'Version: 99' 'Architecture: all' 'Maintainer: test' 'Description: test' >qdevice/DEBIAN/control
	dpkg-deb --build qdevice
	rm -f /usr/sbin/policy-rc.d
	printf '#!/bin/sh\necho "$*" >>%s/calls\ncase $* in *$FAILS*) exit 1 ;; esac\necho enabled\n' "$PWD" >bin/systemctl
	chmod +x bin/systemctl
	: >calls
	for fails in is-enabled is-active nothing; do
		run -1 grep 'start corosync-qdevice' calls
		FAILS=$fails PATH=$PWD/bin:$PATH dpkg --triggers -i qdevice.deb
	done
	rm -r /run/systemd/system
	grep 'start corosync-qdevice' calls
}

@test "install, upgrade, remove and purge leave nothing behind" {
	if [ -e $AGENTS/vip ]; then # the files of make install, unless an earlier test has replaced them
		dpkg -i $(packages "$MADE/one")
		dpkg --purge "${PACKAGES[@]}"
	fi
	note_services
	before=$(files)
	for deb in $(packages "$MADE/one"); do
		name=$(dpkg-deb -f "$deb" Package)
		dpkg-deb -R "$deb" "$BATS_TEST_TMPDIR/$name"
		sed -i "s/$VERSION/0.0.1/" "$BATS_TEST_TMPDIR/$name/DEBIAN/control"
		dpkg-deb -b "$BATS_TEST_TMPDIR/$name" "$BATS_TEST_TMPDIR/$name.deb"
	done
	dpkg -i "$BATS_TEST_TMPDIR"/*.deb
	dpkg -i $(packages "$MADE/one")
	[ "$(dpkg-query -W -f='${Version} ' "${PACKAGES[@]}")" = "$VERSION $VERSION $VERSION " ]
	mkdir -p /run/relevo /run/relevo-metrics
	systemctl --root=/ enable relevo-metrics.socket
	dpkg --remove "${PACKAGES[@]}"
	grep -qx "relevo-metrics.socket stop" /run/services
	grep -q "invoke stop .*relevo-quorumd.service" "$BATS_TEST_TMPDIR/relevo/DEBIAN/prerm"
	[ -d /run/relevo ]
	mkdir -p /etc/libvirt/hooks/{qemu,libxl}.d
	grep '^# Written by relevo: activates' "$TESTS/../command/relevo/remote/scripts/libvirt.sh" >/etc/libvirt/hooks/qemu.d/relevo
	echo mine >/etc/libvirt/hooks/libxl.d/relevo
	dpkg --purge "${PACKAGES[@]}"
	rm /etc/libvirt/hooks/libxl.d/relevo
	rmdir /etc/libvirt/hooks/{qemu,libxl}.d
	rmdir --ignore-fail-on-non-empty /etc/libvirt/hooks
	rm -r /run/systemd
	[ ! -e /run/relevo ]
	[ ! -e /run/relevo-metrics ]
	diff <(echo "$before") <(files)
}

# The suite removal tests the check itself.
@test "the check before a removal stops that of each package, but no upgrade" {
	local name
	dpkg -i $(packages "$MADE/one")
	for name in "${PACKAGES[@]}"; do
		ln -sf /bin/false /usr/libexec/relevo/check-removal
		run -1 dpkg --force-depends --purge "$name"
		dpkg -i $(packages "$MADE/one")
	done
	ln -sf /bin/false /usr/libexec/relevo/check-removal
	run -1 dpkg --purge "${PACKAGES[@]}"
	[ "$(dpkg-query -W -f='${db:Status-Status} ' "${PACKAGES[@]}")" = "installed installed installed " ]
	dpkg -i $(packages "$MADE/one")
}

# 9f0e046 is release 0.8.0 as it was in use.
@test "agents and state of the package before understand each other, both ways" {
	make_older_packages 9f0e046 "$MADE/one" "$MADE/old"
	export OCF_RESKEY_CRM_meta_timeout=60000
	printf '%s\n' defaults ' mode http' ' timeout client 9s' ' timeout connect 9s' ' timeout server 9s' \
		'frontend web' ' bind 127.0.0.1:8080' ' http-request return status 200' >/etc/balancer.cfg
	dpkg -i $(packages "$MADE/old")
	act vip start
	act balancer start
	pid=$(pidof -s haproxy)
	for folder in one old one; do
		dpkg -i $(packages "$MADE/$folder") # dpkg goes back, too, with a warning
		act vip monitor
		act balancer monitor
		curl -fs http://127.0.0.1:8080
		[ "$(pidof -s haproxy)" = "$pid" ]
	done
	act vip stop
	act balancer stop
	run -1 pidof haproxy
	run -1 grep -F 10.77.0.50 <(ip address)
}

# Both agents get what either needs.
act() { # AGENT ACTION
	OCF_RESOURCE_INSTANCE=$1 OCF_RESKEY_ip=10.77.0.50 OCF_RESKEY_config=/etc/balancer.cfg \
		run -0 "$AGENTS/$1" "$2"
}

@test "lintian has no error and no warning, and all programs are hardened" {
	lintian --allow-root --fail-on none --display-info "$MADE"/one/deb/{*.changes,agents/*.deb} >"$BATS_TEST_TMPDIR/said"
	run grep -E '^[EW]:|hardening-no' "$BATS_TEST_TMPDIR/said"
	[ -z "$output" ] || fail "$output"
}

@test "another folder and another day give the same bytes" {
	make_packages "$MADE/else where/two"
	run -1 grep '^units as user' "$MADE/else where/two/deb/log" # nocheck
	cmp "$MADE/one/relevo-$VERSION.tar.xz" "$MADE/else where/two/relevo-$VERSION.tar.xz"
	for name in "${PACKAGES[@]}" relevo-agents; do
		cmp "$(package "$name" "$MADE/one")" "$(package "$name" "$MADE/else where/two")"
	done
}

# What GCC 7 refuses, the compiler of SLES 15.
write_old_compiler() { # FILE
	cat >"$1" <<-'END'
		#!/bin/sh
		for word; do
			case $word in
			-std=*17 | -std=*2? | -ffile-prefix-map=* | -fmacro-prefix-map=*) echo "unrecognized: $word" >&2; exit 1 ;;
			esac
		done
		exec cc "$@"
	END
	chmod 755 "$1"
}

# Debian's rpm knows no packages of that family, so that it cannot look for what the build needs; nor
# systemd's macros.
@test "the packages for rpm hold the same files, by Debian's own rpm, also where SLES 15 has the helpers" {
	rpmspec --parse "$HERE/packaging/relevo.spec" >"$BATS_TEST_TMPDIR/parsed"
	run -1 grep -n '%{' "$BATS_TEST_TMPDIR/parsed"
	rpmspec --parse --define 'systemd_preun() stops %*' "$HERE/packaging/relevo.spec" |
		sed -En 's/.*check-removal [a-z-]+ \|\| exit 1$/checks/; /^(%preun|checks|stops)/p' |
		diff - <(printf '%s\n' %preun checks 'stops relevo-metrics.socket relevo-health.timer relevo-notify.timer relevo-verify.timer' \
			'stops relevo-quorumd.service relevo-tiebreak.service' \
			'%preun agents' checks 'stops relevo-quorumd.service relevo-tiebreak.service' \
			'%preun libvirt' checks '%preun ringd' checks 'stops ringd.service')
	diff <(sed -n 's/^PKGS := //p' "$HERE/Makefile" | tr ' ' '\n' | sort) \
		<(rpmspec -q --buildrequires "$HERE/packaging/relevo.spec" | sed -n 's/^pkgconfig(\(.*\))$/\1/p' | sort)
	write_old_compiler "$BATS_TEST_TMPDIR/cc"
	CC=$BATS_TEST_TMPDIR/cc "$HERE/packaging/rpm" "$MADE/one/relevo-$VERSION.tar.xz" "$MADE/rpm" --nodeps \
		--define '_libexecdir /usr/lib'
	mv "$MADE"/rpm/agents/*.rpm "$MADE/rpm"
	for name in "${PACKAGES[@]}" relevo-agents; do
		diff <(dpkg-deb --fsys-tarfile "$(package "$name" "$MADE/one")" | tar -t | sed 's|^\.||' |
			grep -v '/$\|/share/doc/\|/initramfs-tools/' | sed 's/\.gz$//; s|/libexec/|/lib/|' | sort) \
			<(rpm -qp --qf '[%{FILEMODES:perms} %{FILENAMES}\n]' "$MADE/rpm/$name-$VERSION"-*.rpm |
				sed -n 's/^-[^ ]* //p' | sed 's/\.gz$//' | grep -v '/share/doc/\|/licenses/\|/\.build-id/' | sort)
	done
	diff <(dpkg-deb --fsys-tarfile "$(package relevo "$MADE/one")" | tar -t | sed -n 's|.*/doc/relevo/examples/\(.*[^/]\)$|\1|p' | sort) \
		<(rpm -qp --qf '[%{FILEMODES:perms} %{FILENAMES}\n]' "$MADE/rpm/relevo-$VERSION"-*.rpm |
			sed -n 's|^-.*/doc/[^/]*/examples/||p' | sort)
}
