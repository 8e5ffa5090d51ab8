#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: xen
# light: one host with one CPU, and no cluster
# domain-xen-smoke: the programs run on a real Xen host. The other Xen suites run only at night.
load ../../support/node.bash
load ../../support/xen.bash

XEN_HOSTS=(x1)

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name smoke --kind xen --nodes x1 up
}

teardown_file() {
	lab down
}

lab() {
	timeout 300 "$TESTS/lab/lab" --state "$STATE" "$@"
}

@test "domain starts, monitors and stops a PV guest" {
	xen_guest pv pv
	steps x1 <<-'SH'
		try 7 pv monitor
		try 0 pv start
		[ "$(domains)" = 1 ]
	SH
	until_true 30 is_up x1 pv
	steps x1 <<-'SH'
		try 0 pv monitor
		# Without state and definition, as after a migration, it is found by its tag.
		mv $GUESTS/pv.xml /tmp/pv.xml
		rm /run/relevo/domain-pv
		try 7 stranger monitor
		# The tag also protects it from a resource with a copy of its definition.
		try 0 stranger stop OCF_RESKEY_config=/tmp/pv.xml
		[ "$(domains)" = 1 ]
		try 0 pv stop
		[ "$(domains)" = 0 ]
		try 7 pv monitor
	SH
	until_true 10 grep -aqF "guest 'pv' has shut down" "$STATE/log/x1/messages"
}

# bats test_tags=night
@test "dom0's image is out of date when a program links another library, and gets its package" {
	cd "$BATS_TEST_TMPDIR"
	cp -r "$TESTS/../build/stage" "$TESTS/../build/xen/stamp" .
	echo 'int main(void) { return 0; }' | cc -x c -o stage/usr/sbin/new - -Wl,--no-as-needed -lfuse3
	run -0 env PYTHONPATH="$TESTS/lab" python3 -B - "$TESTS/lab/dom0" <<-'PY'
		import pathlib, runpy, sys
		dom0 = runpy.run_path(sys.argv[1])
		for stage in (dom0["STAGE"], pathlib.Path("stage")):
		    libraries = dom0["read_needed_libraries"](stage)
		    print(dom0["is_fresh"](pathlib.Path("stamp"), libraries),
		          any(name.startswith("libfuse3-") for name in dom0["find_library_packages"](libraries)))
	PY
	[ "$output" = $'True False\nFalse True' ] || fail "$output"
}
