#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# compiles: small files, and runs clang-tidy
# style-checks: the checks of `make style` for layers, cycles, shell code, suites and clang-tidy, each on a small tree
# that breaks its rule.
load ../support/node.bash

C=command/relevo

setup() {
	cd "$BATS_TEST_TMPDIR"
}

write_file() { # PATH LINE...
	mkdir -p "$(dirname "$1")"
	printf '%s\n' "${@:2}" >"$1"
}

# A compiled source with a function of the file's name that calls other functions.
write_object() { # SOURCE [FUNCTION...]
	local name body=
	for name in "${@:2}"; do
		body+="void $name(void); $name(); "
	done
	write_file "$1" "void $(basename "$1" .c)(void) { $body}"
	cc -c -o "${1%c}o" "$1"
}

# Runs a check on the tree in this directory.
check() { # EXPRESSION
	run -0 env PYTHONPATH="$TESTS/runner" python3 -Bc "
import absent_phrases, dataclasses, house, linters, one_answer, pathlib, shell_lint, shell_scripts, suite_rules, tidy
root = pathlib.Path('.')
sources = sorted(map(str, root.rglob('*.c')))
files = sorted(str(path) for path in root.rglob('*') if path.is_file())
for complaint in $1:
    print(complaint)"
}

complaints_are() { # LINE...
	diff <(printf '%s\n' "$@" | sort) <(sort <<<"$output")
}

@test "a layer includes only the layers below it, and no subcommand includes another" {
	write_file lib/base/text.h
	write_file $C/cli/message.h '#include "base/text.h"'
	write_file $C/report/table.h '#include "cli/message.h"'
	write_file $C/verbs/subcommands.h '#include "cli/message.h"'
	write_file $C/verbs/add/add_disk.h
	write_file $C/verbs/add/add.c '#include "add_disk.h"' '#include "verbs/subcommands.h"' '#include "report/table.h"'
	write_file $C/verbs/move.h
	write_file $C/verbs/move.c '#include "verbs/move.h"'
	write_file command/relevo.c '#include "verbs/subcommands.h"'
	check 'house.complaints(root)'
	complaints_are

	write_file $C/guest/image.c '#include "report/table.h"' '#include "../verbs/subcommands.h"'
	write_file $C/verbs/drain.c '#include "move.h"' '#include "verbs/add/add_disk.h"'
	write_file $C/misc/tools.c
	check 'house.complaints(root)'
	complaints_are "$C/guest/image.c includes $C/report/table.h, which is above the layer guest" \
		"$C/guest/image.c includes $C/verbs/subcommands.h, which is above the layer guest" \
		"$C/verbs/drain.c includes $C/verbs/move.h, which belongs to the subcommand move" \
		"$C/verbs/drain.c includes $C/verbs/add/add_disk.h, which belongs to the subcommand add" \
		"$C/misc/tools.c is in none of the layers verbs, report, relocate, health, balancing, storage, guest, remote, cluster, cli"
}

# bats test_tags=night
@test "the symbols show a call upward or into another subcommand that no include shows" {
	write_object lib/base/text.c
	write_object $C/cli/message.c text
	write_object $C/verbs/add/add_disk.c message
	write_object $C/verbs/add/add.c add_disk
	write_object command/relevo.c add
	check 'house.calls_up(house.calls(root, sources)[0])'
	complaints_are

	write_object $C/remote/plan.c add relevo
	write_object $C/verbs/move.c add_disk
	write_object lib/base/log.c message
	check 'house.calls_up(house.calls(root, sources)[0])'
	complaints_are "$C/remote/plan.c uses add of $C/verbs/add/add.c, which is above the layer remote" \
		"$C/remote/plan.c uses relevo of command/relevo.c, which is above the layer remote" \
		"$C/verbs/move.c uses add_disk of $C/verbs/add/add_disk.c, which belongs to the subcommand add" \
		"lib/base/log.c uses message of $C/cli/message.c, which is not below it"
}

# bats test_tags=night
@test "every call cycle is reported with its symbols, and a diamond is no cycle" {
	write_object agents/vip/top.c left right
	write_object agents/vip/left.c bottom
	write_object agents/vip/right.c bottom
	write_object agents/vip/bottom.c
	check 'house.call_cycles(house.calls(root, sources)[0])'
	complaints_are

	write_object agents/vip/bottom.c left
	write_object lib/net/one.c two
	write_object lib/net/two.c three
	write_object lib/net/three.c one
	check 'house.call_cycles(house.calls(root, sources)[0])'
	complaints_are "call cycle between agents/vip/bottom.c, agents/vip/left.c:" \
		"  agents/vip/bottom.c uses left of agents/vip/left.c" \
		"  agents/vip/left.c uses bottom of agents/vip/bottom.c" \
		"call cycle between lib/net/one.c, lib/net/three.c, lib/net/two.c:" \
		"  lib/net/one.c uses two of lib/net/two.c" \
		"  lib/net/two.c uses three of lib/net/three.c" \
		"  lib/net/three.c uses one of lib/net/one.c"
}

@test "a second reader of a definition's source is found, and a writer is accepted" {
	write_file $C/guest/vm_definition.c 'xml_child(disk, "source");'
	write_file $C/verbs/add/add_xen.c 'xml_add(disk, "source", "file", path, NULL);'
	write_file $C/verbs/remove.c '' 'xml_get(xml_child(disk, "source"), "dev");' 'shell_command("lvremove --yes %s", path);'
	check 'one_answer.complaints(root)'
	complaints_are "$C/verbs/remove.c:2: read a definition through guest/vm_definition.h" \
		"$C/verbs/remove.c:3: a step that destroys data needs a proof of the storage layer"
}

@test "a directory may have 25 C files, but not 26" {
	mkdir -p lib/base
	touch lib/base/part{1..25}.{c,h}
	check 'house.complaints(root)'
	complaints_are
	touch lib/base/part26.c
	check 'house.complaints(root)'
	complaints_are "lib/base has 26 C files, more than 25"
}

@test "each function of a remote script is used, and each that is called is defined" {
	local script=$C/remote/scripts/lvm.sh
	write_file $script '#!/bin/sh' 'relevo_fail() (' '	exit 1' ')' 'relevo_grow() (' '	lvextend "$1" || relevo_fail' ')'
	write_file $C/verbs/change.c 'plan_add_step(plan, host,' '	"relevo_" "grow %s", volume);' 'puts("relevo_a_metric 1");'
	check 'shell_scripts.function_complaints(root)'
	complaints_are

	printf '%s\n' '# unlike relevo_gro' 'relevo_gro() (' '	relevo_inner' ')' 'relevo_inner()' '(' '	relevo_gro' ')' >>$script
	write_file $C/remote/scripts/more.sh 'relevo_fail() (' '	exit 2' ')'
	write_file $C/verbs/add.c '/* "relevo_gro" */' 'shell_command("relevo_grwo %s", volume);'
	check 'shell_scripts.function_complaints(root)'
	complaints_are "$script: relevo_gro is not used" "$script: relevo_inner is not used" \
		"$script: relevo_inner is never sent to a host (write \`relevo_inner() (\`)" \
		"$C/verbs/add.c:2: no script defines relevo_grwo" \
		"$C/remote/scripts/more.sh does not begin with #!/bin/sh, so shellcheck does not check it" \
		"$C/remote/scripts/more.sh: relevo_fail is also defined in $script"
}

@test "a multi-line shell program in a C string is found, and other strings are accepted" {
	mkdir -p $C/verbs
	cat >$C/verbs/good.c <<-'END'
		/* "for r in 1 2; do\necho $r\ndone" */
		const char quote = '"', *help = "Moves a service; then it waits.\n"
			"What to do if it is not done:\nrelevo move g1 b\n";
		const char *xml = "<domain>\n<name>%s</name>\n</domain>\n";
		const char *drbd = "resource %s {\n\tdisk %s;\n}\n";
		#define FIRST "test -e /a || exit\n" /* a comment */
		#define SECOND /* another */ "test -e /b\n"
		plan_add_step(plan, host, "systemctl is-active --quiet %s || "
			"systemctl start %s", unit, unit);
	END
	cat >$C/verbs/bad.c <<-'END'
		const char *loop = "for r in %s; do\ndrbdadm down $r\ndone";
		const char *joined = "lvs " VOLUME " >/dev/null\n" /* why */
			"lvremove " VOLUME;
		const char *wrapped = "if test -e /a; then rm /a; "
			"else touch /a; fi";
		plan_add_step(plan, host, "drbdadm down r0\nlvremove vg/r0");
	END
	check 'shell_scripts.programs_in_strings(root)'
	output=$(cut -d' ' -f1 <<<"$output")
	complaints_are $C/verbs/bad.c:{1,2,4,6}:
}

# Checks the suite on standard input: exactly its lines that end in "# bad" are reported. Each line has a margin,
# up to "|", so that neither bats nor `make style` takes it for a part of this file. PKILL is the command.
marked_lines_are_reported() {
	sed 's/^| \?//; s/PKILL/\L&/; s/KILLALL/\L&/' >sample.bats
	check 'suite_rules.complaints(root, ["sample.bats"])'
	diff <(grep -n '# bad$' sample.bats | cut -d: -f1) <(printf '%s\n' "${lines[@]}" | cut -d: -f2) || fail "$output"
}

@test "a negation or an && list is reported where bats ignores its failure" {
	marked_lines_are_reported <<-'END'
		| @test "ignored" {
		|   ! grep -q a file # bad
		|   true; ! true | cat # bad
		|   [ -e a ] && [ -e b ] # bad
		|   [[ $a =~ ^(b|c)$ && $d ]] && # bad
		|     echo yes
		|   is_up a && is_up b # bad
		|   true || ! true # bad
		|   { ((a << 1)) && true; } >file # bad
		|   if true; then ! true; fi # bad
		|   case a in a | b) ! true ;; esac # bad
		|   a=$(! true; echo ")") # bad
		|   for a in 1 2; do test -e $a && test -s $a; done # bad
		| }
		| @test "used" {
		|   run ! true
		|   [ ! -e a ]
		|   ! true || fail "a && b"
		|   [ -e a ] && [ -e b ] \
		|     || return
		|   [ -e a ] && continue
		|   mkdir a && cd a
		|   if ! true && [ -e a ]; then true; fi
		|   while ! true; do true; done
		|   (true; ! true)
		|   { true; ! true; } || fail no
		|   coproc NAME { true; }
		|   ! true
		| }
		| is_ready() {
		|   if true; then [ -e a ] && [ -e b ]; else ! true; fi
		| }
	END
}

@test "quoted scripts and here-documents are checked, other text is not, and bad syntax is reported" {
	marked_lines_are_reported <<-'END'
		| on a <<'SCRIPT'
		| ! saves # bad
		| [ -e a ] && exec b
		| ! last
		| SCRIPT
		| sh -ec '[ -e a ] && [ -e b ] # bad
		|   ! last'
		| cat <<TEXT
		| ! it's no script
		| TEXT
		| echo "it's $(echo "a; ! b")" ${#a} # ! a; b
		| ! true # bad
	END
	marked_lines_are_reported <<-'END'
		| if true; then true
		| done # bad
	END
}

@test "where a caller tests the status, each check but the last must return" {
	marked_lines_are_reported <<-'END'
		| until_true() { shift; until "$@"; do sleep 1; done; }
		| inner() {
		|   [ -e a ] || fail no # bad
		|   [ -e b ]
		| }
		| waited_for() {
		|   inner # bad
		|   run -0 true # bad
		|   for a in 1 2; do grep -q $a file; done # bad
		|   [ -e a ] || fail no || return
		|   if [ -e a ]; then [ -e b ]; return; fi
		|   [ -e a ] || { fail no; return 1; }
		|   [ -e a ] || touch a
		|   grep a file
		|   [ -e b ]
		| }
		| negated() { [ -e a ]; true; } # bad
		| condition() { [ -e a ]; true; } # bad
		| before_or() { [ -e a ]; true; } # bad
		| under_run() { [ -e a ]; true; } # bad
		| substituted() { [ -e a ]; echo a; } # bad
		| plain() { [ -e a ]; [ -e b ]; }
		| @test "callers" {
		|   until_true 5 waited_for
		|   if condition; then plain; fi
		|   before_or || fail no
		|   run -0 under_run
		|   a=$(substituted)
		|   plain || true
		|   { [ -e a ]; [ -e b ]; } || fail no # bad
		|   ([ -e a ]; [ -e b ]) || fail no # bad
		|   for a in 1 2; do [ -e $a ]; done || fail no # bad
		|   ! negated
		| }
	END
}

@test "a function of a loaded file is reported once, and only if a suite tests its status" {
	write_file support/inner.bash 'tested() { [ -e a ]; true; }' 'plain() { [ -e a ]; true; } # '$'\xe9'
	write_file support/outer.bash 'load "${BASH_SOURCE[0]%/*}/inner.bash"'
	write_file one.bats 'load support/outer.bash' 'run -0 tested' plain
	cp one.bats two.bats
	check 'suite_rules.complaints(root, files)'
	output=$(cut -d' ' -f1 <<<"$output")
	complaints_are support/inner.bash:1:
}

@test "two files may load each other" {
	write_file one.bash 'load two.bash' '! true'
	write_file two.bash 'load one.bash'
	check 'suite_rules.complaints(root, files)'
	[[ ${#lines[@]} == 1 && $output == one.bash:2:* ]]
}

@test "a check is reported if a list, a shell without -e or run hides its failure" {
	marked_lines_are_reported <<-'END'
		| @test "hidden" {
		|   a=$(false) && [ "$a" = 1 ] # bad
		|   [ -e a ] && [ -e b ] || echo no # bad
		|   [ -e a ] && echo yes || echo no
		|   sh -c '[ -e a ]; [ -e b ]' # bad
		|   sh -ec '[ -e a ]; [ -e b ]'
		|   /bin/bash -o pipefail -c '[ -e a ]; true' # bad
		|   for a do grep -q "$a" file || echo missing; done # bad
		|   sh -c "[ \$(wc -l <a) = 2 ] || exit; [ -e b ]"
		|   sh -ec "! grep -q \"a\" file; true" # bad
		|   sh -ec '! grep -q '$a' file; true' # bad
		|   run ! grep a file # bad
		|   run ! lab run a grep a file # bad
		|   run -1 grep a file
		|   run true | cat # bad
		|   run -137 wait $! # bad
		|   run [ -e a ] # bad
		|   run grep a file
		|   [ "$status" = 1 ]
		|   run grep a file # bad
		| }
	END
}

@test "a kill by name that does not wait needs a reason" {
	marked_lines_are_reported <<-'END'
		| PKILL -x a # bad
		| lab run a sh -c 'true # a comment
		|   /usr/bin/KILLALL b' # bad
		| PKILL -x a # no wait: it ignores the signal
		| PKILL -x \
		|   a # no wait: it ignores the signal
		| kill_and_wait -KILL -x a # unlike PKILL
	END
}

@test "a test may not demand the absence of a phrase that only a comment of the product has" {
	write_file lib/report.c '/* added up */' 'puts("total of "' '"its outages");'
	write_file tests/unit/report.c 'ok(!strstr(text, "of its outages"), "a");' 'ok(!strstr(print(1, text), "added up"), "b");'
	write_file tests/command/report.bats '[[ $output != *"added up"* ]]' '[[ $output != *"outages of web-01"* ]]' \
		'echo own words' '[[ $output != *"own words"* ]]' "run -1 grep -q 'added up' log" \
		'run -1 grep "of its outages" log' "[[ \$output != *'added up'* ]]"
	check 'absent_phrases.complaints(root, files)'
	output=$(cut -d' ' -f1 <<<"$output")
	complaints_are tests/unit/report.c:2: tests/command/report.bats:{1,5,7}:
}

@test "shellcheck gets every sh script, and the bash and bats files that are not exempt" {
	write_file tests/runner/shellcheck-exempt old.bats 'before.bash moved.bash' old-script 'clean.bats -'
	touch {old,new,clean}.bats {moved,new}.bash notes
	write_file old-script '#!/bin/bash'
	write_file new-script '#!/bin/bash'
	write_file posix '#!/bin/sh'
	check 'shell_lint.checked_files(root, files)'
	complaints_are {new,clean}.bats new.bash new-script posix
}

EXEMPT=tests/runner/tidy-exempt

# Writes the list, and sets DIGEST to that of its first column.
exempt() { # LINE...
	write_file $EXEMPT '# a comment' "$@"
	check '[tidy.EXEMPTIONS.digest(root)]'
	DIGEST=$output
}

commit_all() {
	git add --all
	git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit --quiet --message=test
}

@test "clang-tidy fails a new source, header or test, and skips exempt files" {
	local bad='int size(char *text) { return sizeof(sizeof(text)); }'
	cp "$TESTS/../.clang-tidy" .
	write_file build/flags "cc -O2 -std=gnu23 -iquote lib -MMD -DVERSION='\"1\"' -Wl,--as-needed 2>said"
	write_file lib/base/old.h "$bad"
	write_file lib/base/moved.c "$bad"
	write_file agents/good.c '#include "base/old.h"' 'const char *version = VERSION;'
	exempt lib/base/old.h 'lib/old.c lib/base/moved.c' 'lib/base/retired.c -'
	check 'tidy.findings(root)'
	complaints_are

	# An earlier pass does not count after a header has changed.
	write_file lib/base/old.h "$bad" '#undef VERSION'
	check 'tidy.findings(root)'
	[[ $output == *good.c* ]] || fail "$output"
	write_file lib/base/old.h "$bad"

	write_file lib/base/retired.c "$bad"
	write_file lib/base/new.h "$bad"
	write_file lib/base/used.h '#include "old.h"' '#define TWICE(x) x * 2' 'int __hidden(void);'
	write_file lib/base/inline.h 'static inline int first(void)' '{' 'int *none = 0;' 'return *none;' '}'
	write_file agents/own.h '#define HALF(x) (x) / 2'
	write_file agents/user.c '#include "base/inline.h"' '#include "base/used.h"' '#include "own.h"'
	write_file tests/unit/null.c 'int main(void) { int *none = 0; return *none; }'
	write_file agents/shell.c '#include <stdlib.h>' 'int run(char *text) { return system(text); }'
	check 'tidy.findings(root)'
	output=$(sed -nE 's/.*\/([a-z]+\.[ch]):.* error: .*\[([^],]+).*/\1 \2/p' <<<"$output")
	complaints_are {retired.c,new.h}' bugprone-sizeof-expression' 'shell.c cert-env33-c' \
		{null.c,inline.h}' clang-analyzer-core.NullDereference' {used.h,own.h}' bugprone-macro-parentheses' \
		'used.h clang-diagnostic-reserved-identifier'
}

# bats test_tags=night
@test "without git, an added exemption and one of a missing file are refused" {
	write_file lib/old.c
	write_file lib/new.c
	exempt lib/old.c lib/gone.c
	check "dataclasses.replace(tidy.EXEMPTIONS, base_digest='$DIGEST').complaints(root)"
	[[ ${#lines[@]} = 1 && $output == *"lib/gone.c does not exist"* ]] || fail "$output"
	sed -i 's,lib/gone.c,& -,' $EXEMPT
	check "dataclasses.replace(tidy.EXEMPTIONS, base_digest='$DIGEST').complaints(root)"
	complaints_are
	echo lib/new.c >>$EXEMPT
	check "dataclasses.replace(tidy.EXEMPTIONS, base_digest='$DIGEST').complaints(root)"
	[[ $output == *"the first column has changed"* ]] || fail "$output"
}

# bats test_tags=night
@test "the update follows a move and ends the exemption of a removed file, which cannot be restored" {
	git init --quiet
	write_file lib/old.c 'int moved;'
	write_file lib/gone.c 'static const char *removed = "entirely";'
	exempt lib/gone.c lib/old.c
	commit_all
	git mv lib/old.c lib/moved.c
	git rm --quiet lib/gone.c
	write_file lib/new.c 'void fresh(void);'
	commit_all
	check 'tidy.EXEMPTIONS.update(root)'
	diff $EXEMPT <(printf '%s\n' '# a comment' 'lib/gone.c -' 'lib/old.c lib/moved.c')
	commit_all
	check "dataclasses.replace(tidy.EXEMPTIONS, base_digest='$DIGEST').complaints(root)"
	complaints_are
	sed -i 's, -$, lib/new.c,' $EXEMPT
	check "dataclasses.replace(tidy.EXEMPTIONS, base_digest='$DIGEST').complaints(root)"
	[[ $output == *"lib/gone.c had ended, and cannot be restored" ]] || fail "$output"
}

@test "the changed files are those that are new, edited or not yet in the upstream branch" {
	git init --quiet upstream
	cd upstream
	touch same committed edited removed .clang-format
	commit_all
	git clone --quiet . ../clone
	cd ../clone
	local changed='linters.changed_files(root, [name for name in files if not name.startswith(".git/")])'
	check "$changed"
	complaints_are
	echo x >committed
	commit_all
	echo x | tee edited 'new one'
	rm removed
	check "$changed"
	complaints_are committed edited 'new one'
	git checkout --quiet --detach
	check "$changed"
	complaints_are committed edited 'new one'
	echo x >.clang-format
	check "$changed"
	complaints_are same committed edited 'new one' .clang-format
	cd ../upstream
	check "$changed"
	complaints_are same committed edited removed .clang-format
}

@test "the findings of a linter fail a run, unless the linter is newer than Debian 12's" {
	local real version
	real=$(command -v pyflakes3)
	write_file unused.py 'import os'
	mkdir -p bin said tests/runner
	touch tests/runner/{shellcheck,tidy}-exempt
	for version in 2.4.0 2.5.9 2.10.0 3.2.0; do
		write_file bin/pyflakes3 '#!/bin/sh' "[ \$1 != --version ] || exec echo $version Python 3.11.2" "exec $real \$1"
		chmod 755 bin/pyflakes3
		run -0 env PYTHONPATH="$TESTS/runner" python3 -Bc "
import command, linters, pathlib
command.ROOT, command.SAID = pathlib.Path.cwd(), pathlib.Path('said')
command.ENVIRONMENT['PATH'] = '$PWD/bin:/usr/bin'
print('failed:', *(name for name, complaint in linters.results(command.ROOT, ['unused.py']) if complaint))"
		if [[ $version == 2.[45].* ]]; then
			complaints_are 'failed: pyflakes3'
		else
			complaints_are failed: \
				'style: pyflakes3 is newer than 2.5, so its findings do not count (they are in said/pyflakes3-findings)'
			grep "'os' imported but unused" said/pyflakes3-findings
		fi
	done
}
