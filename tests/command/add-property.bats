#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# add-property: relevo add and remove with generated names, definitions and clusters (random_cluster.py).
# SEEDS="7 8" repeats those.
load ../support/offline-hosts.bash

snapshot() {
	cibadmin --query --scope configuration
	grep -r '' /etc/drbd.d /etc/relevo | sort
}

add_and_remove() { # SEED
	local version name options
	rm -f /etc/drbd.d/*.res /etc/relevo/* volumes-*
	read -r version name options < <(python3 -B "$TESTS/support/random_cluster.py" "$1")
	echo "seed $1: DRBD $version, relevo add $name $options"
	use_drbd "$version"
	write_cib "$(cat resources.xml)" "$(cat constraints.xml)"
	hide_domains
	[[ $options != --adopt* ]] || virsh -q define source.xml
	snapshot >before

	plan add "$name" $options
	[[ $options != --adopt* ]] || virsh -q undefine "$name"
	apply_plan "$name"
	drbdadm dump "$name" >/dev/null
	virsh -q define --validate "/etc/relevo/$name.xml"
	virsh -q undefine "$name"
	cibadmin --query --xpath "//rsc_colocation[@rsc='$name' and @with-rsc='$name-mirrors']" >/dev/null

	printf '/dev/vg/%s|vg|4194304|||\n' "$name" "$name.md" lv{0..11} | tee volumes-kvm-01 >volumes-kvm-02
	plan remove "$name"
	[ "$(grep ^lvremove plan)" = "lvremove --quiet --yes /dev/vg/$name /dev/vg/$name.md" ]
	run_steps '^(rm|relevo_remove_replaced|relevo_drbd_remove_lines) '
	input '^cibadmin --patch' | cibadmin --patch --xml-pipe
	snapshot | diff before -
}

@test "libvirt, Pacemaker and drbdadm accept each plan, and remove leaves all else as it was" {
	for seed in ${SEEDS-$(seq 2)}; do
		add_and_remove "$seed"
	done
}

# bats test_tags=night
@test "the same with many more seeds" {
	for seed in ${SEEDS-$(seq 3 150)}; do
		add_and_remove "$seed"
	done
}
