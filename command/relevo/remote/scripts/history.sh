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
# back further, and the lines that are in both count once. Their times are in seconds or as in RFC 3339.
relevo_print_command_lines() (
	journalctl --quiet --no-pager --identifier=relevo --output=short-unix --since="@$1" 2>/dev/null || :
	for file in /var/log/syslog* /var/log/messages /var/log/messages[.-][0-9]*; do
		[ ! -f "$file" ] || [ "$(stat -c %Y "$file")" -lt "$1" ] || zcat -f "$file" | grep -a ' relevo\[' || :
	done | tr -d '\000' | TZ=UTC0 awk -v since="$1" '
		$1 ~ /^[0-9]+\.[0-9]+$/ && $1 >= since
		match($1, /(Z|[-+][0-9][0-9]:?[0-9][0-9])$/) {
			offset = substr($1, RSTART, 1) == "-" ? -60 : 60
			offset *= RLENGTH > 1 ? 60 * substr($1, RSTART + 1, 2) + substr($1, length($1) - 1) : 0
			split(substr($1, 1, RSTART - 1), at, /[-T:.]/)
			time = mktime(at[1] " " at[2] " " at[3] " " at[4] " " at[5] " " at[6]) - offset
			if (time >= since) printf "%.0f.%s%s\n", time, at[7] "0", substr($0, length($1) + 1)
		}'
)

# SINCE BYTES: SINCE is in seconds since 1970. Only the newest BYTES of the lines are printed.
relevo_print_history() (
	since=$(($1 > 0 ? $1 : 0))
	log=$(sed -n 's/^PCMK_logfile=//p' /etc/default/pacemaker /etc/sysconfig/pacemaker 2>/dev/null | tr -d "\"'" | tail -n 1)
	log=${log:-/var/log/pacemaker/pacemaker.log}
	[ -r "$log" ] || relevo_fail "cannot read Pacemaker's log '$log'"
	relevo_part clock
	date +%s
	relevo_part lines
	{
		for file in "$log"[.-][0-9]* "$log"; do
			[ ! -f "$file" ] || relevo_print_pacemaker_lines "$file" "$since"
		done
		relevo_print_command_lines "$since" | tr -d '\000\001'
	} | sort -s -n -k 1,1 | tail -c "$2"
)

# TEXT: prints its time in seconds since 1970. date would take a bare number for an hour. It would take
# a single letter, as in "yesterday 7h", for a time zone, and also the number in "22:00 -1 hour".
# For journalctl, 3M is three months.
relevo_parse_time() (
	! printf %s "$1" | grep -qE '[0-9] *M($|[^[:alpha:]])' || exit
	text=$(printf %s "$1" | tr '[:upper:]' '[:lower:]')
	unit='(s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?|w|weeks?)'
	zone='(^|[^a-z.])([a-su-y]($|[^a-z.])|t($|[^a-z0-9]))|:[0-9]+ *[-+] *[0-9]{1,2} *[a-z]'
	if printf %s "$text" | grep -qxE -e "-?([0-9]{1,9} *$unit *)+(ago)?"; then
		age=$(printf %s "${text#-}" | sed -E 's/0*([0-9]+) *([a-z])[a-z ]*/+\1*\2/g; s/s/1/g; s/m/60/g; s/h/3600/g; s/d/86400/g; s/w/604800/g')
		echo $(($(date +%s) - (0$age)))
	elif [ "$text" = today ] || [ "$text" = yesterday ]; then
		date --date="$(date --date="$text" +%F)" +%s
	else
		! printf %s "$text" | grep -qE "^ *[0-9]+ *z? *\$|$zone" && date --date="$1" +%s
	fi
)
