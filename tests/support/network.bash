# SPDX-License-Identifier: GPL-2.0-or-later
# network: the rows of the first table in docs/network.md, on the cluster that relevo join --watchdog creates,
# with real sbd and DRBD. The suites network and network-qnetd play them for each kind of third vote.
load "${BASH_SOURCE[0]%/*}/watchdog.bash"

set_up_cluster() { # NAME VOTE
	set_up_hosts "$1"
	lab distances
	# shellcheck disable=SC2086 # a list of words
	on "$A" relevo join "$B" --vote="$2" $BMCS --watchdog --yes "$SLOW" </dev/null >"$STATE/joined" 2>&1
	add_services 2
}

# A writer continues after the highest record that it finds. So a lost write and a second writer both show
# as a record that was acknowledged twice.
no_write_is_lost() {
	local writer twice
	for writer in 1 2; do
		(($(total_records $writer) > 0)) || fail "writer $writer has no records" || return
		twice=$(cat "$STATE"/log/*/acked-$writer | awk 'NF == 2 && seen[$2]++ { print $2; exit }')
		[ -z "$twice" ] || fail "record $twice of writer $writer was acknowledged twice" || return
	done
}

# What must not change while nothing happens to the VMs: the sites' resets, and the writers' starts.
disturbances() {
	echo "resets $(ends "$A") $(ends "$B"), starts $(starts)"
}

is_undisturbed() { # EARLIER DISTURBANCES
	[ "$(disturbances)" = "$1" ] || fail "before: $1; now: $(disturbances)"
}

all_write_on() { # NODE
	writes "$1" 1 && writes "$1" 2
}

total_records() { # WRITER
	echo $(($(records "$A" "$1") + $(records "$B" "$1")))
}

both_write() {
	local first second
	first=$(total_records 1) second=$(total_records 2)
	until_true 60 eval "((\$(total_records 1) > $first + 1 && \$(total_records 2) > $second + 1))"
}

# Writes 20 s worth of records, which is twice the watchdog timeout.
keeps_writing() { # NODE WRITER
	until_true 30 writes_more_than $(($(records "$1" "$2") + 200)) "$1" "$2"
}

is_redundant() {
	on "$A" drbdsetup status </dev/null 2>&1 | grep -c peer-disk:UpToDate | grep -qx 2
}

recovers() {
	PAUSE=2 until_true 90 is_redundant || return
	PAUSE=3 until_true 60 is_healthy || fail "$(cat "$STATE/status")" || return
	both_write && no_write_is_lost
}

logged() { # NODE PATTERN: prints how often
	grep -acE "$2" "$STATE/log/$1/messages" || true
}

has_logged_more() { # NODE PATTERN COUNT
	(($(logged "$1" "$2") > $3))
}

short_pauses_change_nothing() {
	local before paths
	before=$(disturbances)
	grep -q 'pauses of up to 4 s' "$STATE/joined"
	for paths in all "$A,$B" "$A" "$B:$A" "$C" all; do
		lab pause "$paths" 4
		both_write
		PAUSE=2 until_true 60 is_redundant
	done
	lab pause all 4 ring
	lab pause all 4 replication
	recovers
	is_undisturbed "$before"
	has_ended "$C" 0
	[ "$(logged "$A" 'Requesting fencing')$(logged "$B" 'Requesting fencing')" = 00 ]
}

packet_loss_changes_nothing() {
	local before end=$((SECONDS + 60))
	before=$(disturbances)
	lab lose all 2
	while ((SECONDS < end)); do both_write; done
	lab lose all 0
	recovers
	is_undisturbed "$before"
	has_ended "$C" 0
}

recovers_from_long_pause() { # SECONDS
	local began
	lab pause all "$1"
	began=$(now)
	both_write
	note "after a pause of $1 s, both writers run again in $(($(now) - began)) ms; $(disturbances)"
	recovers
	go_home
}

# The excluded host boots while the link is still down, and stays out for more than a consensus timeout of
# relevo-tiebreak.
cut_has_one_result() { # PATHS
	local began resets_a resets_b winner=$A loser=$B before boots
	resets_a=$(ends "$A") resets_b=$(ends "$B") began=$(now)
	lab lose "$1" 100
	until_true 15 eval "! has_ended $A $resets_a || ! has_ended $B $resets_b"
	has_ended "$A" "$resets_a" || winner=$B loser=$A
	boots=$(logged "$loser" 'Corosync Cluster Engine .* starting up')
	all_write_on "$winner"
	note "$winner runs all writers after $(($(now) - began)) ms"
	(($(now) - began < 60000))
	before="$(ends "$winner") $(starts)"
	until_true 60 has_logged_more "$loser" 'Corosync Cluster Engine .* starting up' "$boots"
	for _ in 1 2 3 4; do
		keeps_writing "$winner" 1
		on "$winner" timeout 15 crm_attribute --name network-test --update "$(now)" </dev/null
	done
	lab lose "$1" 0
	restore_bmcs
	recovers
	[ "$(ends "$winner") $(starts)" = "$before" ]
	go_home
}

lose_bmcs() {
	lose_bmc "$A"
	lose_bmc "$B"
	touch "$STATE/without-bmcs"
}

restore_bmcs() {
	local device
	[ -e "$STATE/without-bmcs" ] || return 0
	rm "$STATE/without-bmcs"
	restore_bmc "$A"
	restore_bmc "$B"
	PAUSE=2 until_true 90 is_redundant
	# relevo status reports the failed monitors of the fence devices until then.
	for device in "fence-$A" "fence-$B"; do
		on "$B" crm_resource --cleanup --resource "$device" </dev/null
	done
}

# B takes over, although a tie would go to the lower node ID of A.
lost_site_fails_over() {
	local began
	lose_bmc "$A"
	began=$(now)
	power_off "$A"
	writes "$B" 1
	note "failover: $(($(now) - began)) ms"
	(($(now) - began < 45000))
	all_write_on "$B"
	no_write_is_lost
}

running_site_survives_flaps() {
	local before joins
	before="$(ends "$B") $(starts)" joins=$(logged "$B" 'Members joined: 1')
	restore_bmc "$A"
	power_on "$A"
	PAUSE=0.1 until_true 60 has_logged_more "$B" 'Members joined: 1' "$joins"
	lab flap "$A,$B" 9 3 2
	lab flap "$A,$B" 1 1 3
	lab flap "$A,$B" 6 2 3
	# A monitor of the fence device may have failed while the BMC was lost.
	on "$B" crm_resource --cleanup --resource "fence-$A" --node "$B" </dev/null
	recovers
	# Now A is a full member without VMs, as after a drain.
	lab flap "$A,$B" 15 2 2
	all_write_on "$B"
	recovers
	[ "$(ends "$B") $(starts)" = "$before" ]
	go_home
}

third_location_changes_nothing() {
	local before
	before=$(disturbances)
	lab delay "$C" 400
	keeps_writing "$A" 1
	lab delay "$C" 20
	lab flap "$C" 3 2 3
	lab pause "$B,$C" 15
	lab flap "$C" 8 2 3
	lab lose "$C" 100
	keeps_writing "$B" 2
	lab lose "$C" 0
	recovers
	is_undisturbed "$before"
}
