# SPDX-License-Identifier: GPL-2.0-or-later
# partial-failures: the checks of the suites with this prefix. A test calls `begin`, and then injects a fault of
# partial-faults.bash. All limits count from `begin`.
load "${BASH_SOURCE[0]%/*}/partial-faults.bash"

teardown() {
	[ -n "${BATS_TEST_COMPLETED-}" ] || on c 'relevo status; crm_mon -1Arf; relevo log --since=10m | tail -n 30' || true
	recover
}

recover() {
	repair
	bring_back a
	bring_back b
}

note() {
	echo "# $*" >&3
}

elapsed() {
	echo $((EPOCHSECONDS - ${begun%.*}))
}

# Without this, a failure of an earlier test would explain the exit code of relevo status. A cleanup would keep
# the source's half of an earlier migration, and Pacemaker 2.1 would then restart the VM. So would a refresh
# of a replica, whose degraded monitors crm_mon lists as failures.
forget_failures() {
	local resource
	for resource in $(on c 'crm_mon -1 --output-as=xml' | sed -n 's/.*<failure op_key="\([^_]*\)_.*/\1/p' | sort -u |
		grep -v -- -mirror); do
		on c "crm_resource --refresh --resource $resource >/dev/null" && await_idle || return
	done
}

is_healthy() {
	forget_failures && on c 'relevo status --timeout=30s' >"$STATE/status"
}

has_no_fault() {
	local cib
	cib=$(on c 'cibadmin --query') && ! grep -qE '&quot;subject&quot;|<rsc_location [^>]*id="relevo-health-' <<<"$cib"
}

# For a minute after a fault, a host is no target.
await_trust() {
	until_true 40 has_no_fault
	await_idle
}

begin() { # VM|www...
	await_use "$@"
	until_true 40 is_healthy || fail "$(<"$STATE/status")"
	save_system a
	save_system b
	cuts=$(count_power_cuts)
	pages=$(cat "$STATE"/log/?/pages 2>/dev/null | wc -l)
	begun=$EPOCHREALTIME
}

# It waits for twice the limit, so that a failure shows by how much the limit was missed.
within() { # SECONDS COMMAND...
	until "${@:2}"; do
		(($(elapsed) < 2 * $1)) || fail "not after $(elapsed) s: ${*:2}" || return
		sleep 1
	done
	(($(elapsed) <= $1)) || fail "after $(elapsed) s instead of $1 s: ${*:2}"
}

holds_until() { # SECONDS COMMAND...
	while (($(elapsed) < $1)); do
		"${@:2}" || return
		sleep 2
	done
	"${@:2}"
}

# Reports

# Some line of the input matches all the extended regular expressions as words.
has_line() { # PATTERN...
	local pattern found
	found=$(cat)
	for pattern; do
		found=$(grep -wE -- "$pattern" <<<"$found") || return
	done
}

# A backend that is down is only a consequence.
status_names() { # PATTERN...
	local code=0
	on c 'relevo status' >"$STATE/status" || code=$?
	[ $code = 1 ] && grep '^!' "$STATE/status" | grep -v '^! www: .*backend' | has_line "$@"
}

# On a host without the fault, if there is one.
log_names() { # PATTERN...
	on "$(other "${host-b}")" "relevo log --since=@${begun%.*} || true" | has_line "$@"
}

page_names() { # PATTERN...
	cat "$STATE"/log/?/pages | has_line "$@" && (($(cat "$STATE"/log/?/pages | wc -l) > pages))
}

is_reported() { # PATTERN...
	within 60 status_names "$@"
	note "relevo status named $* after $(elapsed) s"
	until_true 10 log_names "$@"
}

is_notified() { # PATTERN...
	until_true 45 page_names "$@"
}

# The forecast for the loss of the other host puts the resource on this one.
counts_on() { # RESOURCE HOST
	on c 'relevo status --json || true' | python3 -Sc 'import json, sys
found = [each["if_host_fails"] for each in json.load(sys.stdin)["services"] if each["name"] == sys.argv[1]][0]
sys.exit(0 if sys.argv[2] in found[{"a": "b", "b": "a"}[sys.argv[2]]]["nodes"] else 3)' "$@"
}

does_not_count_on() { # RESOURCE HOST
	local code=0
	counts_on "$@" || code=$?
	[ $code = 3 ]
}

# Reactions

# The seconds from `begin` to each result of such operations. All arguments are regular expressions.
operations() { # OPERATION RESOURCE [HOST [RESULT]]
	local when
	grep -ahE "Result of ($1) operation for ($2) on ${3-[ab]}: ${4-}" "$STATE"/log/[ab]/pacemaker/pacemaker.log |
		cut -c -19 | date -f - +%s.%N | sort -n | while read -r when; do
		[[ $when < $begun ]] || echo $((${when%.*} - ${begun%.*}))
	done
}

has_done() { # OPERATION RESOURCE HOST
	[ -n "$(operations "$@" '(ok|OK)')" ]
}

is_done_within() { # SECONDS OPERATION RESOURCE HOST
	local took
	until has_done "${@:2}"; do
		(($(elapsed) < $1 + 120)) || fail "no $2 of $3 on $4 after $(elapsed) s" || return
		sleep 1
	done
	took=$(operations "${@:2}" '(ok|OK)' | sed -n 1p)
	note "$2 of $3 on $4 after $took s"
	((took <= $1)) || fail "the limit is $1 s"
}

count_power_cuts() {
	echo "$(power_cuts a) $(power_cuts b) $(power_cuts c)"
}

nobody_is_fenced() {
	[ "$(count_power_cuts)" = "$cuts" ] || fail "power cuts of a, b and c: $(count_power_cuts), before: $cuts"
}

stays() { # RESOURCE-PATTERN
	[ -z "$(operations 'start|stop|migrate_to' "$1")" ] || fail "$1 was stopped or moved"
}

nothing_happens() {
	nobody_is_fenced && stays '[gx][0-9]|www[-a-z0-9]*'
}

boots() { # VM
	awk -v since="$begun" '$2 == "used" { if ($1 < since) delete seen; seen[$3] } END { for (boot in seen) count++; print count - 1 }' \
		"$(client_log "$1")"
}

# Waits until the client can use it again, and prints how long it could not.
is_back() { # VM|www [SECONDS [KIND OF LINE]]
	local downtime
	await_use "$1"
	downtime=$(python3 -SB "$CLIENT" downtime "$(client_log "$1")" "$begun" "${@:3}")
	note "downtime of $1: $downtime s"
	((downtime <= ${2-downtime})) || fail "the limit is $2 s"
}

continues() { # VM [SECONDS OF DOWNTIME]
	is_back "$@"
	[ "$(boots "$1")" = 0 ] || fail "$1 has booted"
	no_write_is_lost "$1"
}

migrates() { # VM HOST SECONDS
	is_done_within "$3" migrate_from "$1" "$2"
	continues "$1" "$3"
}

# The limit is for the start, because an emulated guest boots slowly.
restarts() { # VM HOST SECONDS
	is_done_within "$3" start "$1" "$2"
	is_back "$1"
	[ "$(boots "$1")" = 1 ] || fail "$1 has booted $(boots "$1") times"
	no_write_is_lost "$1"
}

# For a fault that no move would cure. It lasts longer than the reaction to it on one host would take.
outlasts() { # SECONDS VM...
	local vm
	holds_until "$1" nothing_happens
	run -1 on c 'relevo status'
	repair
	for vm in "${@:2}"; do
		continues "$vm"
	done
	await_trust
	nothing_happens
}

# Sequences for each kind of shared storage. They set `host` to the host with the fault.

prepare_vm() { # VM
	need_vm "$1"
	await_trust
	host=$(host_of "$1")
}

# After the refresh of an earlier test, Pacemaker would restart the VM for a new parameter.
need_reloadable() { # VM
	prepare_vm "$1"
	begin "$1"
	place "$(other "$host")" "$1"
}

storage_fails_on_one_host() { # VM PATTERN [FAULT [SECONDS]]
	prepare_vm "$1"
	begin "$1"
	"${3-fail_storage}" "$host" "$1"
	is_reported "$host" "$2"
	restarts "$1" "$(other "$host")" "${4-60}"
	nobody_is_fenced
	status_names "$host" "$2"
	does_not_count_on "$1" "$host"
}

storage_fails_on_all_hosts() { # VM PATTERN
	prepare_vm "$1"
	begin "$1"
	fail_storage a "$1"
	fail_storage b "$1"
	is_reported "$2"
	outlasts 90 "$1"
}

# The stop may fail, and the host is then fenced.
storage_hangs_on_one_host() { # VM PATTERN IO-TIMEOUT
	need_reloadable "$1"
	prepare_vm "$1"
	set_io_timeout "$1" "$3s"
	begin "$1"
	hang_storage "$host" "$1"
	is_reported "$host" "$2"
	holds_until $(($3 - 5)) nothing_happens
	restarts "$1" "$(other "$host")" $(($3 + 60))
}

storage_hangs_on_all_hosts() { # VM PATTERN
	need_reloadable "$1"
	prepare_vm "$1"
	set_io_timeout "$1" 40s
	begin "$1"
	hang_storage a "$1"
	hang_storage b "$1"
	is_reported "$2"
	outlasts 130 "$1"
}

storage_is_missing_on_idle_host() { # VM PATTERN COMMAND REPAIR
	prepare_vm "$1"
	host=$(other "$host")
	begin "$1"
	counts_on "$1" "$host"
	break_on "$host" "$3" "$4"
	is_reported "$host" "$2"
	does_not_count_on "$1" "$host"
	nothing_happens
}
