# SPDX-License-Identifier: GPL-2.0-or-later
# reference: runs the commands of a section of docs/reference-systems.md on the hosts that its comments name.
# A suite loads node.bash first, and sets NETWORK and STATE. It may set IMAGE, the path on the hosts that stands
# for each --image, and RELEVO_TIMEOUT. All else that its lab needs goes into its own in_lab().

# Prints a line "HOST SUBCOMMAND ARGUMENT..." for each call of relevo, with the page's loops unrolled. No word
# of these commands has a space.
reference_commands() { # SECTION
	local listed step hosts line host
	listed=$(python3 -B "$TESTS/support/steps.py" "$TESTS/../docs/reference-systems.md") || return
	while IFS=$'\t' read -r _ step hosts line; do
		[ "$step" = "$1" ] || continue
		line=${line//192.0.2./$NETWORK.}
		[ -z "${IMAGE-}" ] || line=$(sed -E "s|--image=[^ ;]+|--image=$(realpath -m "$IMAGE")|g" <<<"$line")
		for host in $hosts; do
			bash -efuc "PATH= HOSTNAME=$host; relevo() { echo $host \"\$@\"; }; $line" </dev/null || return
		done
	done <<<"$listed"
}

# Runs them, or those whose line matches a regular expression.
reference() { # SECTION [PATTERN]
	local listed commands command words
	listed=$(reference_commands "$1") || return
	listed=$(grep -E -- "${2-.}" <<<"$listed") || fail "section $1 has no such command: ${2-}" || return
	mapfile -t commands <<<"$listed"
	for command in "${commands[@]}"; do
		read -ra words <<<"$command"
		in_lab "${words[@]}" || return
	done
}

# A suite replaces this function, to add BMCs or sizes. `set -e` is off in it.
in_lab() { # HOST SUBCOMMAND ARGUMENT...
	relevo_on "$@"
}

# Runs a changing command, records it in $STATE/commands, and keeps its output in $STATE/said.
relevo_on() { # HOST SUBCOMMAND ARGUMENT...
	echo "$*" >>"$STATE/commands"
	lab run "$1" relevo "${@:2}" --yes --timeout="${RELEVO_TIMEOUT-120s}" </dev/null >"$STATE/said" 2>&1 ||
		fail "on $1: relevo ${*:2}: $(cat "$STATE/said")"
}
