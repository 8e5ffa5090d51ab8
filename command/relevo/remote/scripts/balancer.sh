#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# The addresses, files and balancers of relevo serve.

# FILE CERTIFICATE: prints one line that changes with their content, and with the further certificates.
relevo_sum_files() (
	for file in "$@" "${2%.pem}".certs/[0-9][0-9].pem; do
		if [ -e "$file" ] || [ -L "$file" ]; then
			cksum <"$file"
		else
			echo absent 0
		fi
	done | tr '\n' ' '
)

# SOCKET [WORKER]: prints "BACKEND/SERVER STATE REASON" for each of HAProxy's servers, with the state up,
# down or pending. The columns are those of its management guide, section 9.1.
relevo_list_servers() (
	# shellcheck disable=SC2016 # for perl
	timeout 10 perl -MSocket -e 'socket(S, AF_UNIX, SOCK_STREAM, 0) and connect(S, pack_sockaddr_un($ARGV[0])) or exit;
		syswrite(S, "$ARGV[1] show stat -1 4 -1\n"); shutdown(S, 1); print <S>' -- "$1" "${2-}" 2>/dev/null |
		awk -F, '/^#/ || NF < 38 { next }
			{ state = $18 !~ /^(UP|no check)/ ? "down" : $37 ~ /INI/ ? "pending" : "up"; sub(/^\* /, "", $37) }
			{ print $1 "/" $2, state, $18 ~ /^MAINT/ ? $18 : $66 ($38 == "" ? "" : ", HTTP code " $38) }'
)

# FILE CERTIFICATE SOCKET NAME...: see struct service_host.
relevo_service_facts() (
	file=$1 certificate=$2 socket=$3
	shift 3
	relevo_part servers
	[ ! -S "$socket" ] || relevo_list_servers "$socket" @1 | awk '$2 != "down" { print $1 }'
	relevo_part hostname
	uname -n
	relevo_part version
	haproxy -v 2>/dev/null | sed -n '1s/.* version \([0-9.]*\).*/\1/p'
	relevo_part ports
	ss -Hltn | awk '{ sub(/.*:/, "", $4); print $4 }'
	relevo_part addresses
	for name; do
		timeout 10 getent ahosts "$name" | awk -v name="$name" '$2 == "STREAM" { print name "=" $1 }' &
	done
	wait
	relevo_part sums
	relevo_sum_files "$file" "$certificate"
	relevo_part certificate
	if [ -e "$certificate" ] || [ -L "$certificate" ]; then cat "$certificate"; fi
	relevo_part others
	# The user may have renewed a file by hand, without the mark or the last newline.
	[ ! -s "$certificate" ] || [ ! -e "${certificate%.pem}.certs/01.pem" ] || [ -z "$(tail -c 1 "$certificate")" ] || echo
	for other in "${certificate%.pem}".certs/[0-9][0-9].pem; do
		[ -e "$other" ] || continue
		echo "# relevo certificate of the service $(basename "$certificate" .pem)"
		awk '!/^# relevo certificate /' "$other"
	done
	relevo_part file
	if [ -e "$file" ] || [ -L "$file" ]; then cat "$file"; fi
)

# SUMS FILE CERTIFICATE
relevo_check_same_files() (
	[ "$(relevo_sum_files "$2" "$3")" = "$1" ] ||
		relevo_fail "'$2' or its certificate is not what this command has read (run the command again)"
)

# CERTIFICATE: stores the first certificate of standard input there, and the others in NAME.certs. HAProxy
# reads all files of that directory, so a file is written outside of it. The directory stays for a rollback.
relevo_write_certificates() (
	umask 077
	all=$(cat && echo .) directory=${1%.pem}.certs number=0
	while one=$(printf %s "${all%.}" | awk -v wanted=$number 'NR > 1 && /^# relevo certificate / { seen++ } seen == wanted' && echo .) &&
		[ "$one" != . ]; do
		new=$1.$(uname -n).new file=$1
		[ $number = 0 ] || { mkdir -p "$directory" && file=$directory/$(printf %02d $number).pem; }
		printf %s "${one%.}" >"$new"
		sync "$new"
		mv "$new" "$file"
		number=$((number + 1))
	done
	[ "$one" = . ]
	for file in "$directory"/[0-9][0-9].pem; do
		[ ! -e "$file" ] || [ "$(basename "$file" .pem)" -lt $number ] || rm "$file"
	done
)

# CERTIFICATE: deletes the certificates and keys that relevo has written for a service.
relevo_remove_certificates() (
	for file in "${1%.pem}".certs/[0-9][0-9].pem "$1"; do
		relevo_remove_marked "$file" '# relevo certificate of the service '
	done
	rmdir "${1%.pem}.certs" 2>/dev/null || :
)

# REMOVER FILE ARGUMENT...: runs that, unless other hosts may have this very file or its further
# certificates, by their mounts or this host's exports.
relevo_unless_shared() (
	kept=
	for file in "$2" "${2%.pem}.certs"; do
		[ -e "$file" ] || continue
		if [ "$(relevo_classify_type "$(stat -f -c %T "$file")")" != local ] || grep -qs ^/ /var/lib/nfs/etab; then
			echo "warning: $file stays on $(uname -n), because other hosts may share it (if they do not, delete it)"
			kept=yes
		fi
	done
	[ -n "$kept" ] || "$@"
)

# COMMAND...: runs it with the variables that the agent gives to HAProxy.
relevo_with_haproxy_variables() (
	for file in /etc/default/haproxy /etc/sysconfig/haproxy; do
		[ -r "$file" ] || continue
		sed -n 's/^\([A-Za-z_][A-Za-z_0-9]*\)=["'\'']\{0,1\}\([^"'\'']*\).*/\1=\2/p' "$file"
	done | {
		while IFS= read -r variable; do
			export "${variable?}"
		done
		"$@"
	}
)

# SOCKET BACKEND...: prints why one of them has no server that is up, if so. Fails while that may change.
relevo_judge_backends() (
	socket=$1
	shift
	relevo_list_servers "$socket" | awk -v wanted="$*" '{ split($1, name, "/"); count[name[1], $2]++ }
		$2 == "down" && count[name[1], $2] <= 2 { $1 = $2 = ""; why[name[1]] = why[name[1]] "; " name[2] ":" substr($0, 2) }
		END { for (i = split(wanted, pools, " "); i; i--) {
			if (count[pools[i], "up"]) continue
			print "no server in " pools[i] " would be up" why[pools[i]]
			if (count[pools[i], "pending"]) exit 1
		} }'
)

# SECONDS BACKEND...: fails if one of them has no server that is up with the file on standard input. The
# second HAProxy gets no line by which it would listen, log, write a file or meet the running one.
relevo_try_backends() (
	directory=$(mktemp -d -p /run) seconds=$1
	shift
	trap 'kill "$(cat "$directory/pid")" 2>/dev/null || :; rm -rf "$directory"' EXIT
	trap exit HUP INT TERM
	{
		grep -Ev '^[[:space:]]*(bind|dgram-bind|unix-bind|stats[[:space:]]+socket|log|email-alert|backing-file|pidfile|localpeer|master-worker|zero-warning)([[:space:]]|$)'
		printf '%s\n' global " stats socket $directory/socket"
	} >"$directory/cfg"
	if ! relevo_with_haproxy_variables haproxy -D -n 100 -L relevo-trial -p "$directory/pid" -f "$directory/cfg" >/dev/null 2>&1; then
		echo "warning: the backends were not checked on $(uname -n), because a second HAProxy does not start with your lines"
		exit 0
	fi
	relevo_await "$seconds" 0.2 relevo_judge_backends "$directory/socket" "$@" >/dev/null || :
	reason=$(relevo_judge_backends "$directory/socket" "$@") || :
	[ -z "$reason" ] || relevo_fail "$(printf '%s\n' "$reason" | head -n 1)"
)

# FILE CERTIFICATE LINES: lets HAProxy check standard input, whose first LINES are meant for FILE, and
# the others for CERTIFICATE.
relevo_check_haproxy() (
	directory=$(mktemp -d -p /run 2>/dev/null) || relevo_unchecked 'cannot write to /run'
	trap 'rm -rf "$directory"' EXIT
	cat >"$directory/input"
	head -n "$3" "$directory/input" >"$directory/cfg"
	tail -n "+$(($3 + 1))" "$directory/input" | relevo_write_certificates "$directory/new.pem"
	[ ! -s "$directory/new.pem" ] ||
		sed -i "s| crt $2| crt $directory/new.pem|; s| crt ${2%.pem}\.certs\$| crt $directory/new.certs|" "$directory/cfg"
	# An alert that ends in "Continuing.", as for a second user line, is not the reason.
	output=$(relevo_with_haproxy_variables haproxy -c -f "$directory/cfg" 2>&1) ||
		relevo_fail "$(printf '%s\n' "$output" | sed -n '/Continuing\.$/d; /^\[ALERT\]/{s/^[^:]*: *//;p;q;}' |
			sed "s|$directory/cfg|$1|g; s|$directory/new|${2%.pem}|g")"
)

# FILE: if a balancer could not start with this file, prints the agent's reason and exits with 1.
relevo_check_balancer_file() (
	output=$(OCF_CHECK_LEVEL=10 "${OCF_ROOT:-/usr/lib/ocf}/resource.d/relevo/balancer" validate-all "config=$1" 2>&1) ||
		{ printf '%s\n' "$output" | sed -n '$s/^\(ocf-exit-reason:\|balancer: \)*//p' && exit 1; }
)

# PARAMETER...: fails if the vip agent finds no interface for the address.
relevo_check_served_network() (
	output=$(OCF_CHECK_LEVEL=10 "${OCF_ROOT:-/usr/lib/ocf}/resource.d/relevo/vip" validate-all "$@" 2>&1) ||
		relevo_fail "$(printf '%s\n' "$output" | sed -n '$s/^\(ocf-exit-reason:\|vip: \)*//p')"
)

# ADDRESS
relevo_check_not_local() (
	[ -z "$(ip -o address show to "$1")" ] || relevo_fail "this host has $1 (choose another address)"
)

# ADDRESS: a datagram to the discard port makes the kernel ask by ARP or neighbour discovery, which a
# machine answers even behind a firewall.
relevo_check_unanswered() (
	ip neighbour flush to "$1" 2>/dev/null || relevo_unchecked 'only root can look for an address conflict'
	# shellcheck disable=SC2016 # for bash
	bash -c 'echo >"/dev/udp/$1/9"' - "$1" 2>/dev/null || exit 0
	sleep 0.5
	owner=$(ip neighbour show to "$1" | sed -n 's/.* lladdr \([^ ]*\).*/\1/p')
	[ -z "$owner" ] || relevo_fail "the machine with the MAC address $owner has $1 (choose another address)"
)

# RESOURCE PARAMETER...: reloads a balancer, unless it does not run here.
relevo_reload_balancer() (
	export OCF_RESOURCE_INSTANCE="$1"
	shift
	code=0
	output=$("${OCF_ROOT:-/usr/lib/ocf}/resource.d/relevo/balancer" reload "$@" 2>&1 </dev/null) || code=$?
	[ $code = 0 ] || [ $code = 7 ] || relevo_fail "$(printf '%s\n' "$output" | tail -n 1)"
)

# WRITER FILE RESOURCE PARAMETER...: puts standard input back into the file, for a rollback.
relevo_restore_and_reload() (
	"$1" "$2"
	shift 2
	relevo_reload_balancer "$@"
)

# PID_FILE: succeeds if HAProxy's master process has no workers from before a reload.
relevo_has_one_worker() (
	master=$(cat "$1" 2>/dev/null) || exit 0
	[ "$(grep -ls "^PPid:[[:space:]]*$master\$" /proc/[0-9]*/status | wc -l)" -le 1 ]
)

# PID_FILE SECONDS: succeeds unless the process is younger.
relevo_has_run_for() (
	master=$(cat "$1" 2>/dev/null) || exit 0
	state=$(cat "/proc/${master:-0}/stat" 2>/dev/null) || exit 0
	ticks=$(echo "${state##*) }" | cut -d' ' -f20)
	[ $(($(cut -d. -f1 /proc/uptime) - ticks / $(getconf CLK_TCK))) -ge "$2" ]
)

# PID_FILE SECONDS: waits for the requests that the previous configuration has accepted.
relevo_await_requests() (
	relevo_await "$2" 0.2 relevo_has_one_worker "$1" ||
		echo "$(uname -n) still has connections from before the change after $2 s"
)

# RESOURCE NODE...
relevo_check_started_on() (
	resource=$1
	shift
	for node; do
		relevo_locate "$resource" | grep -qwF -- "$node" ||
			relevo_fail "$resource does not start on $node: $(crm_mon --one-shot --exclude=all --include=failures | grep -F "${resource%s}" | head -n 1)"
	done
)

# FILE MARK: deletes a file that has a line with the mark, and what an interrupted write has left.
relevo_remove_marked() (
	if [ ! -e "$1" ] || grep -qF -- "$2" "$1"; then
		relevo_remove_replaced "$1"
	fi
)
