#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# night: it needs Chromium, which is larger than all that the other tests install
# dashboard: Debian's Chromium looks at the page of `relevo status --html`, in good times and bad ones, on a telephone
# and at a desk, light and dark. The pictures are in build/page; a person should look at them after a change. The
# upper part of one, well-1400-fails.png, is docs/relevo-page.png.
load ../support/node.bash

BROWSER="python3 -B $TESTS/support/browser.py"
PICTURES=$TESTS/../build/page
PORT=18966

setup_file() {
	command -v chromium >/dev/null || fail "no chromium: tests/deps night installs it"
	is_throw_away
	hostname b
	cd "$BATS_FILE_TMPDIR"
	python3 -B "$TESTS/support/scenes.py" .
}

# The scene is the cluster: pacemaker's tools read it from the file, and outages are shown, too.
play() { # SCENE
	mkdir -p bin
	printf '#!/bin/sh\nCIB_file=%s exec %s "$@"\n' "$BATS_FILE_TMPDIR/$1.xml" "$(PATH=/usr/sbin:/usr/bin command -v cibadmin)" \
		>bin/cibadmin
	printf '#!/bin/sh\ncat %s/fencings\n' "$BATS_FILE_TMPDIR" >bin/stonith_admin
	chmod 755 bin/*
	python3 -B "$TESTS/support/scenes.py" --past "$1" /var/lib/relevo >"$BATS_FILE_TMPDIR/fencings"
	export PATH=$PWD/bin:$PATH
}

setup() {
	cd "$BATS_TEST_TMPDIR"
}

@test "nothing is cut, pale or lies over something else, on a telephone and at a desk, also with large letters" {
	for scene in well dark moved resync split many; do
		play $scene
		relevo status --html >$scene.html || true
	done
	cp well.html silent.html
	rm -r bin
	run -2 relevo status --html --output=silent.html
	run -2 relevo status --html --output=none.html
	run $BROWSER "$PICTURES" ./*.html
	[ "$status$output" = 0 ] || fail "$output"
	[ "$(find "$PICTURES" -name '*.png' -newer none.html | wc -l)" -ge 32 ]
}

@test "it stays fresh by itself, keeps open what is open, and says when nobody answers any more" {
	play well
	ip link set lo up
	# shellcheck disable=SC2046 # a command and its words
	systemd-socket-activate --accept --inetd -E PATH -l 127.0.0.1:$PORT \
		$(sed -n 's/^ExecStart=-//p' /usr/lib/systemd/system/relevo-metrics@.service) >activate 2>&1 3>&- &
	server=$!
	touch answers
	(while [ -e answers ]; do sleep 0.2; done; kill $server) 3>&- &
	until_true 20 curl --noproxy '*' -s -o page "http://127.0.0.1:$PORT/"
	run $BROWSER --live "http://127.0.0.1:$PORT/" answers
	[ "$status$output" = 0 ] || fail "$output"
}
