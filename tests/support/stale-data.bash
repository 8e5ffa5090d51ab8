# SPDX-License-Identifier: GPL-2.0-or-later
# stale-data: sequences of faults after which a replica is out of date, on the hosts of operations.bash with one VM.
# The BMCs fence, and a fenced host stays off until a test boots it. A sequence begins with a healthy cluster, in
# which the VM runs on $primary. A suite sets NETWORK.
load "${BASH_SOURCE[0]%/*}/operations.bash"

export PAUSE=1
VM=web

in_parallel() { # FUNCTION NODE...
	local node pid pids=()
	for node in "${@:2}"; do
		"$1" "$node" 3>&- &
		pids+=($!)
	done
	for pid in "${pids[@]}"; do
		wait "$pid"
	done
}

set_up_pair() { # NAME VOTE
	local bmcs=$A:$NETWORK.21,$B:$NETWORK.22
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name "$1" --network "$NETWORK" --kind uml --nodes "$A,$B,$C" --plain "$A,$B,$C" --no-cluster --ssh \
		--disks 2 --disk-mib 100 --volumes --memory 1200 up
	touch "$STATE/slow-firmware"
	in_parallel start_systemd "$A" "$B" "$C"
	make_bmc "$A" 21
	make_bmc "$B" 22
	if [ "$2" = "$C" ]; then
		make_bmc "$C" 23
		bmcs+=,$C:$NETWORK.23
	fi
	make_image 1 | on "$A" sh -c 'cat >/run/counter.raw; umask 077; echo pass-w0rd >/etc/bmc'
	relevo join "$B" --vote="$2" --bmc="$bmcs" --bmc-password-file=/etc/bmc --no-watchdog
	relevo add $VM --image=/run/counter.raw --size=4M --memory=64M --vcpus=1 --system=linux2016 \
		--hosts="$A,$B" --home="$A" --volume-group=vg
	await_redundancy
}

setup() {
	[ ! -e "$STATE/failed" ] || skip "not run: it continues a test that has failed"
	read -r primary secondary <"$STATE/roles"
}

teardown() {
	local node
	[ -z "${BATS_TEST_COMPLETED-}" ] && [ ! -e "$STATE/failed" ] || return 0
	touch "$STATE/failed"
	for node in "$A" "$B"; do
		on "$node" sh -c 'uname -n; cat /proc/drbd; crm_mon -1Af' </dev/null || true
		grep -aE 'mirror|domain|ringd' "$STATE/log/$node/messages.all" | tail -n 15
	done
}

start_systemd() { # NODE
	on "$1" boot </dev/null
}

switch_off() { # HOST
	lab kill "$1"
}

switch_on() { # HOST
	rm -f "$STATE/in-firmware-$1"
	lab on "$1"
	start_systemd "$1"
}

# The error lasts until repair_disk, or until the host reboots.
break_disk() { # HOST
	on "$1" sh -es "vg-$VM" "vg-$VM.md" <<-'END'
		for volume; do
			dmsetup table $volume >/run/table-$volume
			dmsetup wipe_table --noudevsync $volume
		done
	END
}

repair_disk() { # HOST
	on "$1" sh -es "vg-$VM" "vg-$VM.md" <<-'END'
		for volume; do
			dmsetup load $volume /run/table-$volume
			dmsetup resume --noudevsync $volume
		done
	END
}

# relevo add replicates over the second link. Corosync continues on the first.
lose_replication() { # PERCENT
	lab lose "$A,$B" "$1" replication
}

drbd_shows() { # HOST PATTERN
	lab run "$1" grep -qE "$2" /proc/drbd </dev/null
}

cib_lacks() { # HOST TEXT
	local cib
	cib=$(on "$1" cibadmin --query </dev/null) && [[ $cib != *"$2"* ]]
}

find_primary() {
	primary=$A secondary=$B
	drbd_shows "$A" ro:Primary && return
	primary=$B secondary=$A
	drbd_shows "$B" ro:Primary
}

await_writes() { # HOST
	until_true 20 counts_beyond "$1" $VM $(($(counter "$1" $VM) + 1))
}

await_redundancy() {
	until_true 30 find_primary
	echo "$primary $secondary" >"$STATE/roles"
	until_true 30 drbd_shows "$primary" 'cs:Connected .*ds:UpToDate/UpToDate'
	await_writes "$secondary"
	until_true 20 cib_lacks "$primary" "mirror-$VM-state"
}

# A VM that starts on old data soon reaches its former count again, but cannot repeat this write.
write_marker() {
	await_writes "$primary"
	echo "$EPOCHREALTIME" | tee "$STATE/marker" | on "$primary" sh -c \
		"dd of=\$(drbdadm sh-dev $VM) bs=4096 seek=100 conv=sync,fsync oflag=direct status=none"
}

has_marker() { # HOST
	[ "$(lab run "$1" dd if=/dev/vg/$VM bs=4096 skip=100 count=1 iflag=direct status=none </dev/null | tr -d '\0')" = \
		"$(<"$STATE/marker")" ]
}

# The results of all starts of the VM that these hosts have logged.
start_results() { # HOST...
	local host
	for host; do
		sed -n "s/.*Result of start operation for $VM on $host: \([A-Za-z]*\).*/\L\1/p" \
			"$STATE/log/$host/pacemaker/pacemaker.log"
	done
}

count_starts() {
	declare -gA attempts=([$A]=$(start_results "$A" | wc -l) [$B]=$(start_results "$B" | wc -l))
	successes=$(start_results "$A" "$B" | grep -cx ok)
}

has_not_started() {
	[ "$(start_results "$A" "$B" | grep -cx ok)" = "$successes" ]
}

was_attempted() { # HOST
	(($(start_results "$1" | wc -l) > attempts[$1])) || ! has_not_started
}

has_given_up() { # HOST
	was_attempted "$1" && on "$1" is_idle </dev/null
}

# Since count_starts, Pacemaker has tried to start the VM on this host, and it has started nowhere.
start_is_refused() { # HOST
	until_true 40 was_attempted "$1"
	has_not_started || fail "the VM has started"
	drbd_shows "$1" ro:Secondary
}

advises_recover() { # HOST MISSING-HOST
	HOST=$1 until_true 10 status_has "relevo recover --without=$2" || fail "$(<"$STATE/status")"
}

clear_failures() {
	on "$primary" crm_resource --cleanup --resource $VM </dev/null
}

no_write_is_lost() {
	await_redundancy
	has_marker "$A"
	has_marker "$B"
	until_true 20 cib_lacks "$primary" "fail-count-$VM#start_0\" value="
	until_true 20 is_healthy || fail "$(<"$STATE/status")"
}

secondary_misses_writes() {
	break_disk "$secondary"
	until_true 10 drbd_shows "$primary" ds:UpToDate/Diskless
	write_marker
}

# Also true for qnetd. A host that returns before this waits a minute for its membership.
witness_is_alone() {
	[[ $(on "$C" corosync-quorumtool -l </dev/null 2>/dev/null) != *kvm-* ]]
}

only_secondary_returns() {
	count_starts
	in_parallel switch_off "$A" "$B"
	until_true 10 witness_is_alone
	switch_on "$secondary"
	start_is_refused "$secondary"
}

disk_error_and_power_cut() {
	secondary_misses_writes
	only_secondary_returns
	run -1 has_marker "$secondary"
	advises_recover "$secondary" "$primary"
}

primary_returns() {
	switch_on "$primary"
	no_write_is_lost
}

replication_link_fails() {
	count_starts
	lose_replication 100
	until_true 15 drbd_shows "$secondary" ds:Outdated/
	write_marker
	cib_lacks "$primary" drbd-fence-by-handler
	lose_replication 0
	no_write_is_lost
	has_not_started
}

# A replica that has lost both disks has failed, and Pacemaker has stopped it.
primary_disk_returns() {
	repair_disk "$primary"
	on "$primary" sh -c "if grep -q cs: /proc/drbd; then drbdadm attach $VM
		else crm_resource --cleanup --resource $VM-mirrors --node $primary; fi" </dev/null
	until_true 20 drbd_shows "$primary" 'cs:Connected .*ds:UpToDate/UpToDate'
	no_write_is_lost
}

standby_ends_beside_detached_disk() {
	on "$primary" crm_standby --node "$secondary" --update on </dev/null
	until_true 20 drbd_shows "$primary" ds:UpToDate/Outdated
	write_marker
	relevo stop $VM
	count_starts
	break_disk "$primary"
	on "$primary" sh -ec "drbdadm detach --force $VM; crm_standby --node $secondary --delete" </dev/null
	until_true 20 drbd_shows "$secondary" 'cs:(WFConnection|Connected)'
	on "$primary" crm_resource --resource $VM --meta --delete-parameter target-role </dev/null
	start_is_refused "$secondary"
	primary_disk_returns
}

both_disks_fail() {
	secondary_misses_writes
	count_starts
	break_disk "$primary"
	until_true 15 has_given_up "$secondary"
	repair_disk "$secondary"
	on "$secondary" drbdadm attach $VM </dev/null
	has_not_started
	count_starts
	clear_failures
	start_is_refused "$secondary"
	primary_disk_returns
}

sync_target_returns() { # TARGET SOURCE
	local target=$1 source=$2
	lose_replication 0
	on "$target" drbdadm resume-sync $VM </dev/null || true # unless the cluster has restarted the resource
	until_true 30 drbd_shows "$source" 'cs:Connected .*ds:UpToDate/UpToDate'
	on "$source" crm_resource --cleanup --resource $VM-mirrors --node "$target" </dev/null
	no_write_is_lost
}

# The write is pending when DRBD notices the cut. Only the Inconsistent disk has it.
sync_target_loses_source() {
	local target=$primary source=$secondary
	write_marker
	on "$target" sh -ec "drbdadm pause-sync $VM; drbdadm invalidate $VM" </dev/null
	until_true 10 drbd_shows "$target" 'ro:Primary.*ds:Inconsistent/UpToDate'
	lose_replication 100
	# It stands in for the VM, and so is killed with QEMU.
	on "$target" sh -c "dd if=/dev/zero of=\$(drbdadm sh-dev $VM) bs=4096 seek=101 count=1 oflag=direct status=none &
		until grep -q cs:WFConnection /proc/drbd; do sleep 0.1; done
		grep ' s[-a-z]\{5\}\$' /proc/drbd && kill -KILL \$!" </dev/null
	until_true 20 drbd_shows "$source" ro:Primary
	await_writes "$source"
	is_on "$target" || fail "$target was fenced"
	sync_target_returns "$target" "$source"
}

# QEMU reads the disk before libvirt reports the start. A stopped libvirtd holds the start until the link is cut.
start_on_sync_target_loses_source() {
	local target=$secondary source=$primary
	write_marker
	relevo stop $VM
	on "$target" sh -ec "drbdadm pause-sync $VM; drbdadm invalidate $VM
		crm_resource --ban --resource $VM --node $source" </dev/null
	on "$target" kill_and_wait -STOP -x libvirtd </dev/null
	on "$target" crm_resource --resource $VM --meta --delete-parameter target-role </dev/null
	until_true 10 drbd_shows "$target" ro:Primary
	lose_replication 100
	on "$target" kill_and_wait -CONT -x libvirtd </dev/null
	on "$source" crm_resource --clear --resource $VM </dev/null
	until_true 15 drbd_shows "$source" ro:Primary # half of the start's timeout at most
	is_on "$target" || fail "$target was fenced"
	sync_target_returns "$target" "$source"
}

# DRBD notices the cut after the stop has begun.
stop_on_sync_target_loses_source() {
	local target=$primary source=$secondary
	write_marker
	on "$target" sh -ec "drbdadm pause-sync $VM; drbdadm invalidate $VM" </dev/null
	lose_replication 100
	on "$target" crm_resource --resource $VM --meta --set-parameter target-role --parameter-value Stopped </dev/null
	until_true 10 drbd_shows "$target" ro:Secondary # a third of the stop's timeout at most
	on "$target" crm_resource --resource $VM --meta --delete-parameter target-role </dev/null
	until_true 15 drbd_shows "$source" ro:Primary
	sync_target_returns "$target" "$source"
}

primary_fails() {
	write_marker
	switch_off "$primary"
	await_writes "$secondary"
	has_marker "$secondary"
	cib_lacks "$secondary" drbd-fence-by-handler
	echo "$secondary $primary" >"$STATE/roles"
}

has_elected_itself() { # HOST
	[ "$(on "$1" crmadmin --dc_lookup --quiet --timeout=2s </dev/null 2>/dev/null)" = "$1" ]
}

# After primary_fails. The edits make the CIB of the isolated host the newest.
lone_host_is_edited() {
	write_marker
	lab lose "$secondary" 100
	switch_on "$secondary"
	until_true 30 has_elected_itself "$secondary"
	on "$secondary" sh -ec "crm_resource --refresh --resource $VM
		crm_standby --node $secondary --update on; crm_standby --node $secondary --delete" </dev/null
	count_starts
	switch_off "$primary"
	until_true 10 witness_is_alone
	lab lose "$secondary" 0
	start_is_refused "$secondary"
	primary_returns
}

recover_without_primary() {
	HOST=$secondary relevo recover --without="$primary"
	await_writes "$secondary"
}

recover_without_dead_host() {
	write_marker
	only_secondary_returns
	advises_recover "$secondary" "$primary"
	recover_without_primary
	primary_returns
}

recover_without_link() {
	write_marker
	only_secondary_returns
	lose_replication 100
	switch_on "$primary"
	start_is_refused "$primary"
	advises_recover "$secondary" "($A|$B)" # neither replica is known to be the better one
	recover_without_primary
	drbd_shows "$primary" 'ro:Secondary.*ds:Outdated/'
	lose_replication 0
	no_write_is_lost
}

# As with a peer of an older release, the handler then places the constraint.
primary_fails_without_ringd() {
	on "$secondary" systemctl stop ringd </dev/null
	write_marker
	switch_off "$primary"
	await_writes "$secondary"
	has_marker "$secondary"
	on "$secondary" cibadmin --query </dev/null | grep drbd-fence-by-handler
}
