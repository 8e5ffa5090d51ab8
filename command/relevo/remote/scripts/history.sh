#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# The lines of a host's logs that relevo log needs. Each begins with its time, a word and the program.

# FILE SINCE: Pacemaker writes the local time without a year, which is taken from the file's age.
# A power failure can leave zeroes in the file.
relevo_print_pacemaker_lines() (
	written=$(stat -c %Y "$1")
	[ "$written" -ge "$2" ] || exit 0
	zcat -f "$1" | tr -d '\000\001' |
		grep -aE '(notice|warning|error|crit): (Result of|Peer [^ ]* was|Node [^ ]* state is|Quorum (lost|acq)|Starting Pacemaker controller|Actions: (Move|Recover|Stop) |Setting (mirror-[^ ]*-state|shutdown)\[)' |
		awk -v written="$written" -v since="$2" '
			function in_year(year) { return mktime(year " " month " " ($2 + 0) " " (at[1] + 0) " " (at[2] + 0) " " (at[3] + 0)) }
			BEGIN { year = strftime("%Y", written) }
			match($0, /[A-Z][a-z][a-z] [0-9][0-9] [0-9][0-9]:[0-9][0-9]:[0-9.]* [^ ]* pacemaker-/) {
				$0 = substr($0, RSTART)
				month = (index("JanFebMarAprMayJunJulAugSepOctNovDec", $1) + 2) / 3
				split($3, at, /[:.]/)
				time = in_year(year)
				if (time > written + 86400) time = in_year(year - 1)
				if (time >= since) printf "%.0f.%s %s\n", time, substr(at[4] "000", 1, 3), substr($0, index($0, $3) + length($3) + 1)
			}'
)

# SINCE: prints what relevo has sent to the journal, and to the files of a syslog daemon. These may go
# back further, and the lines that are in both count once.
relevo_print_command_lines() (
	journalctl --quiet --no-pager --identifier=relevo --output=short-unix --since="@$1" 2>/dev/null || :
	for file in /var/log/syslog* /var/log/messages /var/log/messages[.-][0-9]*; do
		[ ! -f "$file" ] || [ "$(stat -c %Y "$file")" -lt "$1" ] || zcat -f "$file" | grep -a ' relevo\[' || :
	done
)

# SINCE: in seconds since 1970.
relevo_print_history() (
	since=$(($1 > 0 ? $1 : 0))
	log=$(sed -n 's/^PCMK_logfile=//p' /etc/default/pacemaker /etc/sysconfig/pacemaker 2>/dev/null | tr -d "\"'" | tail -n 1)
	log=${log:-/var/log/pacemaker/pacemaker.log}
	[ -r "$log" ] || relevo_fail "cannot read Pacemaker's log '$log'"
	relevo_part clock
	date +%s
	relevo_part lines
	for file in "$log"[.-][0-9]* "$log"; do
		[ ! -f "$file" ] || relevo_print_pacemaker_lines "$file" "$since"
	done
	relevo_print_command_lines "$since" | tr -d '\000\001'
)
