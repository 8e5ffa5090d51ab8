#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# runner: which suites tests/run finds, and that its end is the end of all; and what make and apt-get need
# before.
load ../support/node.bash

python() {
	PYTHONPATH=$TESTS/runner python3 -B -c "$1"
}

@test "every suite says how it runs, in words that the runner knows" {
	run -0 python "
from suites import KINDS, all_suites
for suite in all_suites().values():
    if suite.kind not in (*KINDS, ''):
        print(suite.name, suite.kind)"
	[ -z "$output" ] || fail "$output"
}

deps_of() { # SUITE
	env -u MAKEFLAGS make -C "$TESTS/.." --dry-run MAKE=: check ONLY="$1" | sed -n 's,^tests/deps ,,p'
}

# bats test_tags=night
@test "ONLY accepts the former name of a suite, and make installs the same packages for both names" {
	run -0 python "
import plans, suites
for old in suites.RENAMED:
    assert old not in suites.all_suites(), old
    print(old, plans.only([old], False)[-1].name)"
	[[ $output == *"twenty tutorial"$'\n'* && $output == *"move vip-replace"* ]] || fail "$output"
	while read -r old new; do
		[ "$(deps_of "$old")" = "$(deps_of "$new")" ] || fail "$old and $new get different packages"
	done <<<"$output"
	[ "$(deps_of dashboard) $(deps_of vip)" = "night check" ]
}

@test "two suites of one name are refused, also in different directories" {
	mkdir "$BATS_TEST_TMPDIR"/{one,two}
	touch "$BATS_TEST_TMPDIR"/{one,two}/vip.bats
	run -1 python "
import pathlib, suites
suites.all_suites(pathlib.Path('$BATS_TEST_TMPDIR'))"
	[[ $output == *"two suites have one name"* ]] || fail "$output"
}

# Otherwise a wrong path in a suite of the night would go unnoticed until the night.
@test "the helpers that suites load and the paths that they name exist" {
	local file path wrong= only=(--include='*.bats' --include='*.bash')
	run -1 grep -rn "${only[@]}" 'BATS_TEST_[D]IRNAME' "$TESTS"
	while IFS=: read -r file path; do
		[ -f "${file%/*}/$path" ] || wrong+=" $file:$path"
	done < <(grep -roP "${only[@]}" '^load ("\$\{BASH_SOURCE\[0\]%/\*\}/)?\K[^"]+' "$TESTS")
	run -0 grep -roP "${only[@]}" '\$(TESTS|EXAMPLES)"?/(?!\.\./build)[\w./@-]*' "$TESTS"
	((${#lines[@]} > 100))
	while IFS=: read -r file path; do
		path=${path/\"/}
		path=${path/#\$TESTS/$TESTS}
		[ -e "${path/#\$EXAMPLES/$EXAMPLES}" ] || wrong+=" $file:$path"
	done <<<"$output"
	[ -z "$wrong" ] || fail "missing:$wrong"
}

@test "at most 15 files are directly in tests/, and no suite" {
	run -0 find "$TESTS" -maxdepth 1 -type f
	((${#lines[@]} <= 15)) && [[ $output != *.bats* ]] || fail "$output"
}

# A monitor or a daemon may have the file open just then, and the mount would stay for the next tests.
@test "a suite takes its mounts away lazily, unless it needs their disk" {
	run -1 grep -nP '\bumount (?!-l|.*# frees the disk)' -r "$TESTS" --include='*.bats' --include='*.bash' --exclude=runner.bats
}

is_up() { # STATE
	"$TESTS/lab/lab" --state "$1" status >/dev/null 2>&1
}

is_down() {
	! is_up "$1"
}

@test "a lab ends with the run that it was made in, however that ends" {
	local state=$BATS_TEST_TMPDIR/state
	sleep 1000 3>&- &
	LAB_KEEPER=$! "$TESTS/lab/lab" --state "$state" --nodes a --plain a --no-cluster up
	is_up "$state"
	kill -KILL $!
	until_true 10 is_down "$state"
}

@test "an include that leads upward, into another program, or in a circle is named, and a name that exists twice" {
	mkdir -p "$BATS_TEST_TMPDIR"/{agents/vip,agents/domain,fence,lib/base,lib/ocf}
	cd "$BATS_TEST_TMPDIR"
	echo '#include "ocf/ocf.h"' >lib/base/low.h
	touch lib/ocf/ocf.h agents/domain/own.h
	echo '#include "domain/own.h"' >agents/vip.c
	echo '#include "two.h"' >lib/ocf/one.h
	echo '#include "one.h"' >lib/ocf/two.c
	touch lib/ocf/two.h lib/base/own.h
	run -0 python "
import house, pathlib
print(*house.complaints(pathlib.Path('.')), sep='\n')"
	[[ $output == *"lib/base/low.h includes lib/ocf/ocf.h, which is not below it"* ]] || fail "$output"
	[[ $output == *"agents/vip.c includes agents/domain/own.h"* ]] || fail "$output"
	[[ $output == *"these include each other: "*lib/ocf/one*lib/ocf/two* ]] || fail "$output"
	[[ $output == *"agents/domain/own.h and lib/base/own.h have one name"* ]] || fail "$output"
}

@test "what lies in lib/ and is linked by one program alone is named" {
	cd "$BATS_TEST_TMPDIR"
	mkdir -p agents lib/base
	echo 'int both(void), own(void); int main(void) { return both() + own(); }' >agents/one.c
	echo 'int both(void); int main(void) { return both(); }' >agents/two.c
	echo 'int deep(void); int both(void) { return deep(); }' >lib/base/both.c
	echo 'int deep(void) { return 0; }' >lib/base/deep.c
	echo 'int own(void) { return 0; }' >lib/base/own.c
	for source in agents/*.c lib/base/*.c; do cc -c -o "${source%c}o" "$source"; done
	run -0 env PYTHONPATH="$TESTS/runner" python3 -Bc "
import house, pathlib, sys
print(*house.lodgers(pathlib.Path('.'), sys.argv[1:]))" agents/*.c lib/base/*.c
	[ "$output" = "lib/base/own.c is linked by agents/one.c alone" ] || fail "$output"
}

# Each of its locks in turn, in folders of the test's own, is another's for a second.
@test "apt-get waits for one that is at work already" {
	local words lock state=$BATS_TEST_TMPDIR
	mkdir -p "$state"/{lists,archives}/partial "$state/dpkg/updates"
	touch "$state/dpkg/status" "$state/sources"
	cat >"$state/conf" <<-END
		Dir::State::lists "$state/lists";
		Dir::State::status "$state/dpkg/status";
		Dir::Cache::archives "$state/archives";
		Dir::Cache::pkgcache "";
		Dir::Cache::srcpkgcache "";
		Dir::Etc::sourcelist "$state/sources";
		Dir::Etc::sourceparts "/dev/null";
	END
	while read -r lock words; do
		mkfifo "$state/held"
		python "
import fcntl, time
lock = open('$state/$lock', 'w')
fcntl.lockf(lock, fcntl.LOCK_EX)
open('$state/held', 'w').close()
time.sleep(1)" 3>&- &
		read -r _ <"$state/held" || rm "$state/held"
		APT_CONFIG=$state/conf run -0 "$TESTS/apt-get" $words
		wait $!
	done <<-END
		lists/lock update
		archives/lock install -y
		dpkg/lock-frontend install -y
	END
}

@test "without the headers make says what installs them, and goes on with what needs none" {
	cd "$TESTS/.."
	export PKG_CONFIG_LIBDIR=$BATS_TEST_TMPDIR
	run -2 make B="$BATS_TEST_TMPDIR/build" all
	[[ $output == *"cannot build without libmnl (package libmnl-dev) "*" libxml2-dev) "*" libhwloc-dev) "*" nettle-dev) (make deps-build installs "* ]] || fail "$output"
	[[ $output != *" CC "* && $output != *error:* ]] || fail "$output"
	run -0 make B="$BATS_TEST_TMPDIR/build" clean
	run -0 make B="$BATS_TEST_TMPDIR/build" help
	[[ $output == *"make check"* ]]
}
