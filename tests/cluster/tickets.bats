#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# night: booth's own part of a configuration
# tickets: docs/three-sites.md's two clusters of a site each, a and b, and their arbitrator c, typed from that page
# with its addresses. Only its times are shorter, all by the same factor. A guest is the service, and its
# processes are counted all the while on this machine, and so at both sites.
load ../support/node.bash

LAB=$TESTS/lab
A=192.0.2.61
B=192.0.2.62

setup_file() {
	command -v boothd >/dev/null || skip "booth is not installed"
	[ "$(id -u)" = 0 ] || skip "needs root, to make namespaces"
	export STATE=$BATS_FILE_TMPDIR/state UUID
	UUID=$(cat /proc/sys/kernel/random/uuid)
	lab --name tickets --network 192.0.2 --plain c --alone a,b up
	"$LAB/copies.py" "$UUID" >"$STATE/copies" 3>&- &
	echo $! >"$STATE/copies.pid"
	write_files
	lab wait-online
	begin_arbitrator
	lab run a crm configure load update /run/lab/site.crm
	sed "/booth-address/s/$A/$B/" "$STATE/site.crm" >"$STATE/other.crm"
	lab run b crm configure load update /run/lab/other.crm
	until_true 60 sees a
	until_true 60 sees b
}

teardown_file() {
	kill "$(cat "$STATE/copies.pid")" || true
	lab down
}

setup() {
	require_lab
}

# What the page has the reader write, on each of the three.
write_files() {
	local kind node
	cc -shared -fPIC -D_GNU_SOURCE -o "$STATE/done.so" "$LAB/netlink_done.c" -ldl
	for kind in crm ini; do
		mkdir "$STATE/$kind"
		python3 -B "$TESTS/support/pages.py" blocks $kind "$STATE/$kind"
	done
	# Booth takes whole seconds, and wants timeout * (retries + 1) to be below half of expire.
	sed 's/timeout = .*/timeout = 1/; s/retries = .*/retries = 3/' "$(grep -l '^arbitrator' "$STATE"/ini/three-sites-*)" |
		quicker '(?:expire|acquire-after) = ' >"$STATE/booth.conf"
	quicker '(?:stop timeout|startdelay)=' <"$(grep -l '^rsc_ticket' "$STATE"/crm/three-sites-*)" >"$STATE/site.crm"
	lab run a booth-keygen
	lab run a cat /etc/booth/authkey >"$STATE/authkey"
	for node in a b c; do
		write_guest $node >"$STATE/$node.xml"
		furnish $node
	done
}

# A fifth of each number of seconds that follows the words.
quicker() { # WORDS
	python3 -c 'import re, sys
print(re.sub(f"({sys.argv[1]})([0-9]+)", lambda found: found[1] + str(int(found[2]) // 5), sys.stdin.read()), end="")' "$1"
}

write_guest() { # NODE
	PYTHONPATH=$LAB python3 -B - "$UUID" "$(realpath "$TESTS/../build/guest")" "$1" <<-'END'
		import sys
		from guest import guest_xml
		uuid, folder, node = sys.argv[1:]
		print(guest_xml("web", uuid, "192.0.2.80/24", "52:54:00:92:00:80", f"{folder}/vmlinuz",
		                f"{folder}/initrd", node))
	END
}

furnish() { # NODE
	lab run "$1" sh -ec 'cd /run/lab
		echo /run/lab/done.so >/etc/ld.so.preload
		install -D -m 600 authkey /etc/booth/authkey
		install -m 644 booth.conf /etc/booth/booth.conf
		install -D -m 600 "$0.xml" /etc/relevo/web.xml' "$1"
}

# As systemd starts it.
begin_arbitrator() {
	lab run c sh -c "setsid -f $(sed -n 's/^ExecStart=//p' /lib/systemd/system/booth-arbitrator.service) \
		>>/var/log/booth 2>&1"
}

# The site whose ticket it is, as a host knows it: an address, or none.
leader() { # HOST
	lab run "$1" booth list 2>/dev/null | sed -n 's/.*ticket: web, leader: \([^,]*\).*/\1/p'
}

# Booth writes "none" once the ticket was revoked, and "NONE" before its first grant.
has_ticket() { # HOST SITE
	local found
	found=$(leader "$1")
	[ "${found,,}" = "$2" ]
}

# On a node, a command that the page has.
typed() { # NODE COMMAND
	grep -qF "\`$2\`" "$TESTS/../docs/three-sites.md" || fail "the page does not have: $2"
	lab run "$1" sh -c "$2"
}

# A host's booth answers.
sees() { # HOST
	[ -n "$(leader "$1")" ]
}

# The guest's process is at that site.
runs_at() { # SITE
	lab run "$1" pgrep -f -- "-uuid $UUID" >/dev/null 2>&1
}

stopped_at() { # SITE
	! runs_at "$1"
}

# Seconds since 1970 at which the ticket ends, unless its site renews it.
ticket_end() {
	date -d "$(lab run a booth list | sed -n 's/.*expires: //p')" +%s
}

lasts_until() { # SECONDS
	[ "$(ticket_end)" -gt "$1" ]
}

teardown() {
	run -1 grep -E 'TWICE|migrated' "$STATE/copies"
}

@test "a service runs only at the site that has its ticket" {
	stopped_at a
	stopped_at b
	typed a "booth grant -s $A web"
	until_true 60 runs_at a
	has_ticket b $A
	stopped_at b
	run -0 lab run a relevo status
	[[ $output == *"goes with ticket web"* && $output != *"does not run"* ]] || fail "$output"
	run -0 lab run b relevo status
	[[ $output == *"(no ticket)"* && $output != *"does not run"* ]] || fail "$output"
}

@test "the arbitrator is lost: nothing changes" {
	local before
	before=$(cat "$STATE/copies")
	lab kill c
	until_true 60 lasts_until $(($(ticket_end) + 12)) # renewed after the end of the one that c had agreed to
	runs_at a
	[ "$(cat "$STATE/copies")" = "$before" ]
	lab on c
	furnish c
	begin_arbitrator
	until_true 60 sees c
}

# The guest does nothing for a while, so that its stop takes longer than the ticket's way to the other site.
@test "the ticket is given to the other site by hand, once the service has stopped" {
	local guest waits
	guest=$(sed -n '$s/.* one //p' "$STATE/copies")
	kill -STOP "$guest"
	typed a "booth revoke web && crm_resource --wait" &
	waits=$!
	until_true 30 has_ticket b none
	kill -0 $waits
	kill -CONT "$guest"
	wait $waits
	stopped_at a
	typed a "booth grant -s $B web"
	until_true 60 runs_at b
}

# The guest's process on that site.
guest_at() { # SITE
	lab run "$1" pgrep -f -- "-uuid $UUID"
}

booth_runs_at() { # SITE
	lab run "$1" pgrep -x boothd
}

@test "booth restarts, and the service goes on; booth ends, and the other site takes over" {
	local guest booth
	guest=$(guest_at b)
	booth=$(booth_runs_at b)
	lab run b kill -KILL "$booth"
	until_true 60 booth_runs_at b
	lab run b crm_resource --wait
	[ "$(guest_at b)" = "$guest" ]
	lab run b crm resource stop booth
	until_true 90 runs_at a
	stopped_at b
	lab run b crm resource start booth # b's ticket is still there
	until_true 60 booth_runs_at b
	lab run b crm_resource --wait
	stopped_at b
}

# Its guest ignores the power button, and so takes all the time that a stop may take.
@test "the site with the ticket is cut off, then loses its power: the other one takes over" {
	kill -STOP "$(sed -n '$s/.* one //p' "$STATE/copies")"
	lab cut a
	until_true 60 stopped_at a
	stopped_at b
	lab kill a
	until_true 90 runs_at b
	has_ticket c $B
}
