# SPDX-License-Identifier: GPL-2.0-or-later
# cut: kills `relevo add`, `change` and `remove` before each line that they type, for suites with a lab.

# Stand-ins of sh and ssh on node a, which kill who calls them once they have had CUT lines of a plan.
prepare_cuts() {
	local folder=$STATE/log/a/cut name
	mkdir -p "$folder"
	for name in sh ssh; do
		cat >"$folder/$name" <<-END
			#!/bin/bash
			if [[ "\$*" == *"relevo_run_step "* ]]; then
				echo >>/run/cut
				((\$(wc -l </run/cut) <= CUT)) || { kill -KILL \$PPID; exit 1; }
			fi
			exec /usr/bin/$name "\$@"
		END
		chmod 755 "$folder/$name"
	done
}

# Types the same words again and again: the first call is killed before its second line, the next one
# STEP lines later, until one comes to its end, or finds that there is nothing left to do.
until_whole() { # STEP VERB...
	local cut status=137 count=-1
	for ((cut = 1; status == 137; cut += $1)); do
		count=$((count + 1))
		run lab run a bash -c "rm -f /run/cut; PATH=/var/log/cut:\$PATH CUT=$cut relevo ${*:2}; exit \$?"
	done
	((count > 0)) || fail "it was not killed: $output"
	[[ $status = 0 || $output = *"there is no guest"* ]] || fail "$output"
}
