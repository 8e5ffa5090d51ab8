#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# DRBD resources and their configuration files.
#
# Shared secrets are generated on the host and pass only through shell builtins. So they appear
# neither in a printed plan nor in the arguments of a process.

relevo_drbd_secret() (
	od -An -N24 -tx1 /dev/urandom | tr -d ' \n'
)

# FILE: stores standard input, with a new secret in place of @SECRET@.
relevo_drbd_write_file() (
	secret=$(relevo_drbd_secret)
	while IFS= read -r line; do
		case $line in
		*'shared-secret @SECRET@;') line="${line%@SECRET@;}$secret;" ;;
		esac
		printf '%s\n' "$line"
	done | relevo_write_private "$1"
)

# RESOURCE: removes a resource that was being created, if it exists.
# A file that drbdadm cannot parse blocks all resources of the host, so it is removed in any case.
relevo_drbd_remove_unfinished() (
	rm -f "/etc/drbd.d/$1.new"
	if [ -s "/etc/drbd.d/$1.res" ]; then
		if drbdadm sh-nop; then
			drbdadm down "$1"
		else
			drbdsetup down "$1" || :
		fi
	fi
	rm -f "/etc/drbd.d/$1.res"
)

# RESOURCE: succeeds unless it is configured in a file that relevo_drbd_remove_unfinished must not remove.
relevo_drbd_has_own_file() (
	config=$(drbdadm dump-xml)
	printf '%s\n' "$config" | awk -v name="\"$1\"" -v file="\"/etc/drbd.d/$1.res:" '
		/<resource / && !index($0, name) != !index($0, file) { exit 1 }'
)

# Fails if drbdadm cannot parse the resource on standard input.
relevo_drbd_check_syntax() (
	file=$(mktemp -p /run)
	trap 'rm "$file"' EXIT
	relevo_drbd_write_file "$file"
	! drbdadm --config-file "$file" sh-nop 2>&1 | grep -q 'Parse error'
)

# Succeeds if drbdadm accepts the resource on standard input beside the existing ones.
relevo_drbd_check_file() (
	file=$(mktemp -p /run)
	trap 'rm "$file"' EXIT
	relevo_drbd_write_file "$file"
	relevo_quietly drbdadm --config-to-test "$file" sh-nop
)

# DISK MINOR FIRST: fills a backing disk with zeroes from the byte FIRST on, or from the end of its
# DRBD device if that is later. It stops if the device grows, which DRBD does when it reconnects.
relevo_drbd_zero_unused() (
	size=/sys/block/drbd$2/size end=$(blockdev --getsize64 "$1")
	sectors=$(cat "$size")
	[ "$sectors" -gt 0 ] || relevo_fail 'its DRBD device is down'
	offset=$((sectors * 512 > $3 ? sectors * 512 : $3))
	while [ $offset -lt "$end" ] && [ "$(cat "$size")" = "$sectors" ]; do
		length=$((end - offset < 268435456 ? end - offset : 268435456))
		fallocate --zero-range --offset $offset --length $length "$1"
		offset=$((offset + length))
	done
	sync --data "$1"
)

# RESOURCE FILE FIRST_LINE LAST_LINE: removes a resource from a file that has others too.
relevo_drbd_remove_lines() (
	sed -n "$3,$4p" "$2" | tr -d '" \t\r\n' | grep -q "^resource$1[{#]"
	relevo_edit_file "$3,$4d" "$2"
)

# RESOURCE INSTANCE OTHER...: removes what the agents keep about a resource. The names of the OTHER
# instances begin with INSTANCE, and their files stay.
relevo_drbd_remove_state() (
	cd /run/relevo 2>/dev/null || exit 0
	resource=$1 instance=$2
	shift 2
	for file in "mirror-$instance" "mirror-$instance"[.:]*; do
		for other; do
			case $file in "mirror-$other" | "mirror-$other"[.:]*) continue 2 ;; esac
		done
		rm -f "$file"
	done
	rm -f "mirror-of-$resource.lock" "fence-$resource.lock" "unfenced-$resource" "unfencing-$resource.lock" \
		"promotion-$resource.lock" "failover-$resource" "excluded-$resource" "refused-$resource" \
		"trust-$resource" "trust-$resource.lock"
)

# RESOURCE
relevo_drbd_await_connection() (
	timeout 60 drbdadm wait-connect "$1" ||
		relevo_fail 'DRBD did not connect: is the port open in the firewalls of both hosts?'
)

# RESOURCE
relevo_drbd_await_primary() (
	relevo_await 30 0.2 relevo_drbd_is_primary "$1" ||
		relevo_fail "the guest's agent does not promote its DRBD resource: journalctl -t domain shows why"
)

# RESOURCE
relevo_drbd_is_primary() (
	drbdadm role "$1" 2>/dev/null | grep -q ^Primary
)

# RESOURCE
relevo_drbd_check_secondary() (
	! relevo_drbd_is_primary "$1" || relevo_fail 'the DRBD device is still open, or the agent leaves it primary'
)

# DEVICE BYTES
relevo_drbd_await_size() (
	until [ "$(blockdev --getsize64 "$1")" -ge "$2" ]; do
		sleep 0.2
	done
)

# RESOURCE: succeeds if all replicas of all volumes are connected and UpToDate.
relevo_drbd_is_in_sync() (
	states=$(drbdadm dstate "$1" </dev/null) &&
		! printf '%s\n' "$states" | grep -Eqvx 'UpToDate(/Diskless)*/UpToDate(/(UpToDate|Diskless))*'
)

# RESOURCE: waits until all replicas are UpToDate, and reports a lost peer.
relevo_drbd_await_sync() (
	seconds=0
	until relevo_drbd_is_in_sync "$1"; do
		if drbdadm cstate "$1" | grep -Eq 'StandAlone|Unconnected|Connecting|WFConnection'; then
			seconds=$((seconds + 1))
		else
			seconds=0
		fi
		if [ $seconds = 5 ]; then
			echo 'its DRBD resource has lost the other host, and this waits until both are connected' \
				'(drbdadm status). After Ctrl-C, run the same command again to resume'
		fi
		sleep 1
	done
)

# RESOURCE: the hosts that have a disk in its configuration.
relevo_drbd_list_hosts() (
	xml=$(drbdadm dump-xml "$1" </dev/null) || exit
	printf '%s\n' "$xml" | awk -F '"' '/<host name=/ { host = $2 }
		/<disk>/ && !/<disk>none</ && !listed[host]++ { printf " %s", host }'
)

# RESOURCE: the states of its local disks, each state once. For a volume that is down, drbdadm prints
# the state in the metadata, which may be UpToDate. Such a line lacks a peer's state, but so does that of
# a DRBD 9 volume without peers. drbdsetup then tells them apart, because it asks only the kernel.
relevo_drbd_disk_state() (
	states=$(drbdadm dstate "$1" 2>/dev/null) || :
	[ -n "$states" ] || exit 0
	if printf '%s\n' "$states" | grep -qv /; then
		states=$(for minor in $(drbdadm sh-minor "$1" 2>/dev/null); do
			drbdsetup dstate "$minor" 2>/dev/null | grep . || echo Unconfigured
		done)
	fi
	printf '%s\n' "${states:-Unconfigured}" | sed 's|/.*||' | sort -u
)

# VOLUME: for one that was in sync a moment ago. One that is down has not been written to since.
relevo_drbd_check_still_in_sync() (
	case $(relevo_drbd_disk_state "$1") in '' | Unconfigured) exit 0 ;; esac
	relevo_drbd_is_in_sync "$1" || relevo_fail "the replicas of '$1' are no longer in sync (drbdadm status)"
)

# RESOURCE...: prints those that have a disk on this host.
relevo_drbd_list_attached() (
	for resource; do
		case $(relevo_drbd_disk_state "$resource") in
		'' | Diskless | Unconfigured) ;;
		*) printf ' %s' "$resource" ;;
		esac
	done
)

# PEER RESOURCE...
relevo_drbd_check_uptodate() (
	peer=$1
	shift
	for resource; do
		[ "$(relevo_drbd_disk_state "$resource")" = UpToDate ] ||
			relevo_fail "DRBD resource '$resource' is not UpToDate, its current data may be on $peer alone"
	done
)

# RESOURCE [WRAPPER...]: promotes and demotes a secondary. The agents promote under the same lock, so a
# VM that is starting never loses its disk.
relevo_drbd_promote_briefly() (
	resource=$1
	shift
	[ -d /run/relevo ] || mkdir -m 700 /run/relevo || exit
	exec 9>>"/run/relevo/promotion-$resource.lock"
	flock -w 120 9 || relevo_fail "a promotion of $resource does not end" || exit
	! relevo_drbd_is_primary "$resource" || exit 0
	"$@" drbdadm primary "$resource" || exit
	relevo_await 5 0.2 drbdadm secondary "$resource" # udev opens the device for a moment
)

# RESOURCE...: disconnects them, and has DRBD record the peer as Outdated. A secondary does that
# only when it is promoted.
relevo_drbd_outdate_peer() (
	for resource; do
		case $(drbdadm cstate "$resource" | sort -u) in
		Connected | Sync*) drbdadm disconnect "$resource" ;;
		esac
		relevo_drbd_promote_briefly "$resource"
	done
)

# RESOURCE...: applies the configuration to those that are up. The first attempt can fail, because
# the agent may be connecting the resource at that moment.
relevo_drbd_adjust() (
	for resource; do
		drbdadm role "$resource" >/dev/null 2>&1 || continue
		drbdadm adjust "$resource" || drbdadm adjust "$resource"
	done
)

# RESOURCE...: the same for those that still use the placeholder address of a vacant peer.
relevo_drbd_adjust_vacant() (
	for resource; do
		if drbdsetup show "$resource" | grep -qE ' (127.0.0.1|.::1.):'; then
			relevo_drbd_adjust "$resource"
		fi
	done
)

# VOLUME DISK [METADATA]: succeeds if the DRBD volume is attached to these devices.
relevo_drbd_uses_disk() (
	[ $# = 2 ] || drbdadm sh-md-dev "$1" | grep -qxF "$3" || exit 1
	drbdadm sh-ll-dev "$1" | grep -qxF "$2" && relevo_replica_is_attached "$1"
)

# VOLUME: fails unless a connected peer has an UpToDate replica of it.
relevo_drbd_check_peer() (
	if ! drbdadm dstate "$1" | grep -Eq '/UpToDate(/|$)' ||
		! drbdadm cstate "${1%/*}" | grep -Eqv 'StandAlone|Unconnected|Connecting|WFConnection'; then
		relevo_fail "the other replica of '$1' is not connected and UpToDate, so this one stays (drbdadm status)"
	fi
)

# VOLUME FILE DISK OLD NEW [OLD NEW]: replaces paths in FILE, and attaches the volume to DISK.
relevo_drbd_switch_disk() (
	volume=$1 file=$2 disk=$3 edits=
	shift 3
	while [ $# -gt 0 ]; do
		edits="${edits}s|$1\\([;\" ]\\)|$2\\1|;"
		shift 2
	done
	relevo_drbd_check_peer "$volume"
	! relevo_replica_is_attached "$volume" || drbdadm detach "$volume"
	relevo_edit_file "$edits" "$file"
	if ! drbdadm sh-ll-dev "$volume" | grep -qxF "$disk"; then
		drbdadm attach "$volume"
		relevo_fail 'the DRBD resource file does not name its disk as LVM does'
	fi
	drbdadm create-md --force "$volume"
	drbdadm attach "$volume"
)

# FILE LINES RESOURCE OLD_HOST OLD_ADDRESS HOST ADDRESS keep-secret|new-secret
# Writes FILE.new, in which another host has the replica of OLD_HOST. LINES is the resource's range
# for sed, and addresses include their port.
relevo_drbd_draft_peer() (
	file=$1 lines=$2 resource=$3 old_host=$4 old_address=$5 host=$6 address=$7
	case $old_address in \[*) old_pattern="\\$old_address" ;; *) old_pattern="\\b$old_address" ;; esac
	case $address in \[*) pattern="\\$address" ;; *) pattern=$address ;; esac
	secret=
	[ "$8" = keep-secret ] || secret="s/(shared-secret\\s+)(\"[^\"]*\"|[^;]*)/\\1$(relevo_drbd_secret)/"
	cp -p "$file" "$file.new"
	printf '%s\n' "$lines{" \
		"s/\\bon\\s+\"?$old_host\"?(\\s|\\{|\$)/on $host\\1/" \
		"s/$old_pattern\\b/$address/" \
		"$secret" '}' | sed -Ef - "$file" >"$file.new"
	found=$(drbdadm -c "$file.new" dump "$resource" | grep -c -e "^ *on $host {" -e "address.* $pattern;" || :)
	if [ "$found" != 2 ]; then
		rm "$file.new"
		relevo_fail "DRBD resource '$resource' needs lines of its own in $file, with 'on $old_host {'"
	fi
)

# FILE: replaces it by FILE.new, unless drbdadm then rejects the configuration.
relevo_drbd_install_draft() (
	cp -p "$1" "$1.old"
	relevo_install_draft "$1.new" "$1"
	if ! drbdadm sh-nop; then
		mv "$1.old" "$1"
		exit 1
	fi
	rm "$1.old"
)

# The host's addresses with their prefix lengths, without those that a virtual IP has added.
relevo_drbd_networks() (
	ip -o address show scope global primary | awk '{ print $4 }'
)

# The parts of relevo_host_facts that show which minors, ports and addresses DRBD uses.
relevo_drbd_facts() (
	relevo_part name
	uname -n
	relevo_part drbd
	! command -v drbdadm >/dev/null || drbdadm dump-xml
)

# RESOURCE...: succeeds if this host is primary, and both replicas are UpToDate.
relevo_drbd_check_primary_in_sync() (
	for resource; do
		relevo_drbd_is_primary "$resource" || relevo_fail "'$resource' is no longer primary here"
		relevo_replicas_check_in_sync "$resource"
	done
)

# RESOURCE
relevo_drbd_is_alone() (
	drbdadm cstate "$1" | grep -Eq '^(StandAlone|Unconnected|WFConnection)'
)

# RESOURCE...: waits until the cluster has stopped their other replicas.
relevo_drbd_await_alone() (
	for resource; do
		relevo_await 180 1 relevo_drbd_is_alone "$resource" ||
			relevo_fail "the cluster does not stop the other replica of '$resource' (relevo status shows why)"
	done
)

# PATH...: removes files unless their file system may be shared with other hosts, which still need them.
relevo_remove_local_files() (
	for path; do
		[ -e "$path" ] || continue
		case $(relevo_classify_type "$(stat -f -c %T "$path")") in
		local) rm -f "$path" ;;
		*) echo "$path stays on $(uname -n), because other hosts may share its file system" ;;
		esac
	done
)

# HOST ADDRESS PORT: runs on two hosts at once. HOST listens, and the other one connects. A firewall
# that rejects looks like a port on which nothing listens, so only HOST can tell the difference.
relevo_drbd_check_link() (
	if [ "$(uname -n)" = "$1" ]; then
		relevo_drbd_await_caller "$2" "$3"
	elif command -v bash >/dev/null; then
		relevo_drbd_call_port "$2" "$3"
	else
		relevo_unchecked 'bash is not installed'
	fi
)

# ADDRESS PORT: waits for one connection. Without systemd, only the route is checked.
relevo_drbd_await_caller() (
	command -v systemd-socket-activate >/dev/null || exit 0
	case $1 in *:*) socket="[$1]:$2" ;; *) socket=$1:$2 ;; esac
	reason=$(timeout 20 systemd-socket-activate --listen="$socket" true 2>&1) && exit
	[ $? = 124 ] || relevo_fail "cannot listen on $socket: $(printf '%s\n' "$reason" | tail -n 1)"
	relevo_fail "no connection arrives at TCP port $2 of $1 (open it in the firewalls)"
)

# ADDRESS PORT: repeats a refused connection, because the other host may not listen yet.
relevo_drbd_call_port() (
	for _ in $(seq 40); do
		# shellcheck disable=SC2016 # bash expands them
		reason=$(LC_ALL=C timeout 10 bash -c ': <"/dev/tcp/$0/$1"' "$1" "$2" 2>&1) && exit
		case $reason in
		*'Connection reset'*) exit 0 ;;
		*'Connection refused'*) sleep 0.25 ;;
		*) relevo_fail "TCP port $2 of $1 is unreachable (check the route and the firewalls)" ;;
		esac
	done
)
