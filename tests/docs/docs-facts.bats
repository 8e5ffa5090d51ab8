#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# docs-facts: each command, option, path, name and figure of the manual is compared with what has it: a
# program's help, a file, a constant. statements.py finds them all, so a new one fails until it is held here.
load ../support/node.bash

setup_file() {
	is_throw_away || fail "this starts daemons: tests/lab/lab once bats $BATS_TEST_FILENAME"
}

setup() {
	cd "$TESTS/.."
	export DRBD_DRIVER_VERSION_OVERRIDE=9.2.16
}

stated() { # KIND
	python3 -B "$TESTS/support/statements.py" "$1"
}

# Commands

# The shell's own words, and a line of crm's and one of DRBD's that look like commands.
NO_PROGRAM='for|location|fence-peer'
# What test hosts lack, or nobody should ask; and what the pages on development have one build first.
NOT_ASKED='update-initramfs|dracut|grub-install|virt-v2v|semanage|subscription-manager|wget|man|reboot|build/(unit|sanitized)/.*'
OF_THE_NIGHT='dnf|zypper'

help_of() { # PROGRAM VERB
	case $1:$2 in
	relevo:-) relevo status --help ;;
	relevo:*) relevo "$2" --help ;;
	mirror-fence-peer:*) /usr/lib/drbd/$1 --help ;;
	virsh:*) virsh help "$2" && virsh --help ;;
	drbdadm:*) drbdadm help "$2" | sed -n '/^USAGE: drbdadm [a-z]/,$p' ;;
	drbdsetup:*) drbdsetup help "$2" ;;
	crm:*) # its help takes ten seconds
		grep -oP "(def do_|command\.(name|alias)\(.*?')\K\w+" "/usr/lib/python3/dist-packages/crmsh/ui_${2% *}.py" | sed "s/^/${2% *} /"
		;;
	curl:*) curl --help all ;;
	crm_mon:* | crm_resource:* | crm_attribute:* | stonith_admin:*) "$1" --help-all ;;
	openssl:*) openssl "$2" -help 2>&1 | grep -v '^Invalid command' ;;
	git:*) git "$2" -h 2>&1 | grep -v 'is not a git command' ;;
	apt-get:*) apt-get --help && grep -aoE -- '--allow-[a-z-]+' /usr/lib/*/libapt-private.so.*.0 && echo -y ;;
	dnf:config-manager) echo "$2 --set-enabled" ;; # a plugin of RHEL's
	dnf:*) dnf "$2" --help ;;
	zypper:*) zypper --help && zypper help "$2" ;;
	rpmspec:*) rpmspec --help && rpm --help ;;
	corosync-*:* | fence_virt:* | haproxy:* | ping:*) "$1" -h ;;
	ssh:* | scp:* | ssh-keygen:*) "$1" -? ;;
	*) "$1" --help ;;
	esac </dev/null 2>&1 || true
}

# One letter may stand among others, in the help (-46Aa) and on the page (-1rf).
has_option() { # HELP OPTION
	local letter
	grep -qE -- "(^|[^a-zA-Z-])$2([^a-zA-Z-]|\$)" "$1" && return
	[[ $2 != --* ]] || return 1
	for letter in $(grep -o '[[:alnum:]]' <<<"$2"); do
		grep -qE -- "(^|[ [|,])-($letter\b|[[:alnum:]]*${letter}[[:alnum:]]*\])" "$1" || return 1
	done
}

# Prints what is wrong with the commands on standard input.
check_commands() {
	local program verb option help
	while IFS=$'\t' read -r program verb option; do
		[[ ! $program =~ ^($NO_PROGRAM|$NOT_ASKED)$ ]] || continue
		PATH=$PATH:/usr/lib/drbd type "$program" >/dev/null 2>&1 || { echo "no program $program"; continue; }
		[ "$verb$option" != -- ] || continue
		help=$BATS_TEST_TMPDIR/${program//\//_}.$verb
		[ -e "$help" ] || help_of "$program" "$verb" >"$help"
		[ "$verb" = - ] || grep -v '^error:\|^relevo:' "$help" | grep -qwF -- "$verb" || echo "$program has no verb $verb"
		[[ $option = - || $option = --help && -s $help ]] || has_option "$help" "$option" || echo "$program $verb has no option $option"
	done | sort -u
}

@test "each command is there, with its verb and its options" {
	stated commands | grep -vE "^($OF_THE_NIGHT)	" >"$BATS_TEST_TMPDIR/commands"
	[ "$(wc -l <"$BATS_TEST_TMPDIR/commands")" -gt 300 ]
	run -0 check_commands <"$BATS_TEST_TMPDIR/commands"
	[ -z "$output" ] || fail "$output"
}

# bats test_tags=night
@test "... also those of RHEL and SUSE" {
	run -0 check_commands < <(stated commands | grep -E "^($OF_THE_NIGHT)	" || echo none)
	[ -z "$output" ] || fail "$output"
}

@test "a wrong program, verb or option is found" {
	run -0 check_commands < <(printf '%s\t%s\t%s\n' crm_resorce - - crm_resource - --clean crm_mon - -1Z \
		virsh undefined - drbdadm promote - relevo ad - crm 'node stand' - relevo drain --really)
	[ "${#lines[@]}" = 8 ] || fail "$output"
}

@test "each option that stands alone is one of a program that the pages speak of" {
	local verb all=$BATS_TEST_TMPDIR/all
	{
		for verb in $(stated commands | awk -F '\t' '$1 == "relevo" && $2 != "-" { print $2 }' | uniq); do
			relevo "$verb" --help
		done
		ringd --help && tests/lab/lab --help && build/explore --help && crm_resource --help-all && virsh help migrate
		/usr/lib/drbd/mirror-fence-peer --help && cat /usr/lib/drbd/crm-fence-peer.9.sh
	} >"$all"
	for option in $(stated options); do
		has_option "$all" "$option" || fail "nothing has $option"
	done
}

# Paths and names

# All that is built or shipped, and the programs of others that the pages tell of.
write_known() { # FILE
	find agents command fence lib packaging Makefile docs/examples tests/{demo,explore,deps} -type f ! -name "*.pyc" -exec cat {} + >"$1"
	cat /usr/lib/pacemaker/pacemaker-{controld,fenced} /usr/sbin/{corosync,haproxy,boothd,lvm} /sbin/drbd{adm,setup} \
		/usr/lib/*/libpe_status.so.* /usr/lib/*/libvirt.so.0 /usr/lib/*/libvirt/connection-driver/libvirt_driver_qemu.so |
		strings -n 3 >>"$1"
}

# What the reader makes himself: by a block that a test types, or under a name of his choice.
is_readers() { # PATH
	grep -qF -- "$1" "$BATS_TEST_TMPDIR"/sh/* ||
		[[ $1 =~ ^/etc/(relevo/[a-z0-9]+\.xml|drbd\.d/[a-z0-9]+\.res|haproxy/(page\.pem|web\.env)|xen/mail\.cfg)$ ]] ||
		[[ $1 =~ ^/etc/(NetworkManager/conf|systemd/network/.*network)\.d/relevo\.conf$ ]]
}

is_path() { # PATH KNOWN
	local example=${1#/usr/share/doc/relevo/examples}
	case $1 in
	/usr/share/doc/relevo/changelog.gz) grep -q 'dh_installchangelogs.*CHANGES.md' packaging/debian/rules ;;
	/usr/share/doc/relevo/examples*) [ -e "docs/examples$example" ] ;;
	/etc/network/interfaces | /etc/booth/authkey) ;; # docs-typed.bats and tickets.bats use them
	/run/relevo/window-NAME) grep -qF '"window-' "$2" ;;
	*/NAME_VARS.fd | */g5-seed.iso | */UUID | */drills/* | */NAME.c) is_path "${1%/*}" "$2" ;;
	*) [ -e "$1" ] || [ -e "$1.bats" ] || grep -qF -- "$1" "$2" || is_readers "$1" ;;
	esac
}

@test "each path is there, or known to the program that uses it" {
	mkdir "$BATS_TEST_TMPDIR/sh"
	python3 -B tests/support/pages.py blocks sh "$BATS_TEST_TMPDIR/sh"
	write_known "$BATS_TEST_TMPDIR/known"
	run -0 stated paths
	((${#lines[@]} > 100))
	for path in "${lines[@]}"; do
		is_path "$path" "$BATS_TEST_TMPDIR/known" || wrong+=" $path"
	done
	[ -z "${wrong-}" ] || fail "nothing has$wrong"
	run ! is_path /etc/relevo/ring.conf "$BATS_TEST_TMPDIR/known"
}

is_name() { # NAME KNOWN
	case $1 in
	CONFIG_* | *_t | NetworkManager-config-server | linux-image-amd64) ;; # of what no test host has
	efidisk0 | tpmstate0) ;; # of Proxmox
	g5-disk2 | g5-firmware) grep -qF "VM-${1#g5-}" tests/command/firmware.bats ;;
	g1-vdb) grep -qF "g5-vdb" tests/command/relevo-change-cut.bats ;;
	ring1_addr) grep -qF 'ring%u_addr' "$2" ;;
	_*) grep -qE "\"(relevo_)?[a-z_]+$1\"" "$2" ;;
	mirror-r[0-9]-*) grep -qE "[\"-]${1#mirror-r?-}\"" "$2" ;;
	drbd-fence-by-handler-*) grep -qF '"drbd-fence-by-handler' "$2" ;;
	ringd-window) grep -qF 'PR_SET_NAME, "ringd-"' "$2" ;;
	*) is_suite "$1" || type "$1" >/dev/null 2>&1 || type "${1}3" >/dev/null 2>&1 ;;
	esac
}

@test "each single word that is set as code is in a program, an example or a page's block" {
	local known=$BATS_TEST_TMPDIR/known
	write_known "$known"
	sed -n '/^```./,/^```$/p' docs/*.md >>"$known"
	grep -ho '`fencing_topology [^`]*' docs/*.md >>"$known"
	stated names >"$BATS_TEST_TMPDIR/names"
	[ "$(wc -l <"$BATS_TEST_TMPDIR/names")" -gt 250 ]
	for name in $(tr -cs 'A-Za-z0-9_-' '\n' <"$known" | sort -u | comm -13 - <(sort "$BATS_TEST_TMPDIR/names")); do
		is_name "$name" "$known" || wrong+=" $name"
	done
	[ -z "${wrong-}" ] || fail "nothing has$wrong"
}

# Figures

# The value of a constant of C, Python or JavaScript, divided by a unit.
const() { # FILE NAME [UNIT]
	local value
	value=$(sed -nE "s/^(#define +$2 +|(const )?$2 = )([^/#,;]+).*/\3/p" "$1" | tr -d UL)
	echo $((${value:?$1 has no $2} / ${3-1}))
}

# The number that follows some words.
after() { # WORDS; the text on standard input
	tr -s '\n\t ' ' ' | grep -oP -- "$1\D*\K\d+" | head -n 1
}

says() { # PAGE WORDS
	printf '%s\t%s\n' "$@"
}

# A time as the manual spells it out; in ms if it has no such words, which no page has then.
spelt() { # MS
	local -A words=([500]="half a second" [1000]="a second" [60000]="a minute" [120000]="two minutes"
		[180000]="three minutes" [3600000]="an hour" [604800000]="a week")
	echo "${words[$1]-$1 ms}"
}

figures_in_words() {
	local at=command/relevo
	says README "(more above $([ "$(after 'return \(\(\(' <$at/guest/drbd_create.c)" = 2 ] && echo half) a TiB)"
	says testing "\`MINUTES=60 SEED=7\` repeats $(spelt $((60 * 60000)))"
	says maintenance "relevo waits $(spelt "$(const $at/relocate/relocate.c HEALTH_WAIT_MS)") at most"
	says maintenance "\`drain=60s\`…then have $(spelt 60000) to finish"
	says drbd "updated once $(spelt "$(const agents/mirror/mirror_attributes.c PROGRESS_PAUSE)")"
	says drbd "A promotion waits $(spelt "$(const fence/handlers/mirror-fence-peer.c PROMOTE_TIME)") at most"
	says drbd "not reported as degraded for $(spelt "$(const agents/mirror/mirror_settings.c TAKEOVER)000")"
	says relevo "or once $(spelt "$(const $at/cluster/scheduler.c CACHE_LIFETIME)000")"
	says relevo "runs every $(after '"monitor", ' <$at/guest/cib_entries.c) s"
	says replace-an-agent "below fails after $(spelt "$(after 'wait --timeout=' <docs/replace-an-agent.md)000")"
	says ringd "at most $(spelt "$(const fence/daemons/ringd/ring_table.c MISSED)000") before"
	says failover "back every $(spelt "$(after failure-timeout= <docs/examples/cluster.crm)000")"
	says failover "noticed after $(spelt "$(after 'knet_ping_timeout:' <docs/failover.md)")"
	says virtual-ip "\`handover\` ($(spelt "$($AGENTS/vip --help | after ' handover How')000"))"
	says virtual-ip "which takes $(spelt "$(const lib/net/announce.c LISTEN_MS)")"
}

figures_of_agents() {
	local moves=lib/helpers/migrate/virt_migration.c ipmi=lib/fencing/ipmi.h
	local reason=$(const lib/ocf/ocf.c CLUSTER_REASON_MAX)
	says development "Pacemaker keeps $reason bytes"
	says troubleshooting "Pacemaker keeps only $reason bytes"
	slot=$((1 << $(after 'define FIRMWARE_SLOT \(\(size_t\)1 <<' <lib/guest/firmware_store.h)))
	says virtual-machines "a DRBD resource of $(($(after 'define FIRMWARE_STORE_SIZE' <lib/guest/firmware_store.h) * slot >> 20)) MiB"
	says virtual-machines "up to $(const lib/helpers/firmware/firmware_replaced.h FIRMWARE_REPLACED_MAX) copies"
	says virtual-machines "can be up to $((slot / 1024 - $(const lib/guest/firmware_store.h FIRMWARE_BLOCK 1024))) KiB"
	says virtual-machines "is left ($(const lib/base/deadline.c RESERVE_MAX 1000) s at most)"
	says live-migration "allows $(const $moves FIRST_DOWNTIME) ms for these changes at first, $(const $moves SECOND_DOWNTIME) ms"
	says live-migration "QEMU's default of $(const $moves DEFAULT_DOWNTIME) ms"
	says live-migration "The check takes more than $(const lib/helpers/helper_migrate.c DEFINITION_TIMEOUT 1000) s"
	says virtual-ip "\`drain\` time, $($AGENTS/balancer --help | after ' drain How') s"
	says virtual-ip "rules for table $(const lib/net/route.h ROUTE_TABLE)"
	says drbd "and at least $(const fence/handlers/mirror-fence-peer.c TOOLS_TIME 1000) s"
	says drbd "$(after TimeoutStopSec= <lib/systemd/relevo-mirrors.service) minutes at most (\`TimeoutStopSec\`"
	says fencing "at most $(const $ipmi IPMI_PASSWORD_MAX) bytes, or $(const $ipmi IPMI_1_5_PASSWORD_MAX) with…a user name at most $(const $ipmi IPMI_USERNAME_MAX)"
	says fencing "\`dump_wait\` ($(fence_ipmi --help | after --dump-wait) s)"
	says fencing "waits only $(const lib/fencing/fencing_power.c ON_PATIENCE 1000) s for the power"
	says fencing "one loop, and $(const fence/fence_pill/pill_verbs.c IO_SECONDS) s"
	says ringd "less than $(const fence/daemons/ringd.c KEY_LEAST) bytes"
	says ringd "up to $(const fence/daemons/ringd/ring_address.c MOST) local"
	says ringd "the last $(sed -E 's/...$/,&/' <<<$(($(const fence/daemons/ringd/xvm.c ROWS) * $(const fence/daemons/ringd/xvm.c MOST)))) until"
}

figures_of_relevo() {
	local at=command/relevo socket=lib/systemd/relevo-metrics.socket
	says README "and $(($(const $at/guest/drbd_create.c METADATA_PER_TIB) + $(const $at/guest/drbd_create.c METADATA_EXTRA) >> 20)) MiB for DRBD metadata"
	says README "and $(($(after 'define HOST_RESERVE' <$at/guest/guest_memory.c) >> 10)) GiB more"
	says maintenance "within $(const $at/verbs/doctor/doctor_certificates.c EARLY_DAYS) days and…within $(const $at/verbs/doctor/doctor_certificates.c LATE_DAYS) days"
	says drill "$((1000 / $(const $at/relocate/probe.c INTERVAL_MS))) times a second"
	says drill "up to 0.$(const $at/relocate/probe.c PAUSE_MAX_MS 100) s earlier"
	says drill "outages of 0.$(const $at/relocate/probe.h PROBE_OUTAGE_MIN_MS 100) s"
	says drill "\`--limit\` ($(relevo drill --help | after --limit=) minutes)"
	says daily-tasks "\`--limit\` ($(relevo move --help | after --limit=) minutes)"
	says maintenance "\`--limit\` ($(relevo drain --help | after --limit=) minutes)"
	says relevo "\`--timeout\` ($(relevo status --help | after --timeout=) seconds"
	says relevo "the output every $(const $at/verbs/status.c WATCH_INTERVAL) seconds"
	says relevo "subcommand changes | $(const lib/base/host_name.h CLUSTER_HOSTS_MAX),"
	says relevo "remote nodes together | $(const $at/cluster/node_set.h CLUSTER_NODES_MAX) |"
	says relevo "disks of a VM | $(const $at/guest/guest.h GUEST_DISKS), on at most $(const $at/guest/guest.h GUEST_MIRRORS) DRBD"
	says relevo "CPUs of a host | $(const lib/cpu/cpu.h CPU_MAX) |"
	says relevo "downtime of $(const $at/report/outage_log.h MONTHS) months"
	says dashboard "rewritten every $(const $at/verbs/status.c WATCH_INTERVAL) seconds"
	says dashboard "refreshes every $(const $at/report/dashboard.js EVERY) seconds"
	says dashboard "at most every $(const $at/verbs/metrics.c CACHE_LIFETIME) seconds"
	says dashboard "the last $(const $at/report/dashboard_history.c DAY 3600) hours"
	says metrics "more than $(const $at/report/outage_log.c RECENT 60) minutes earlier"
	says metrics "at most $(after PerSource= <$socket) concurrent connections per client address, and $(after MaxConnections= <$socket) in total"
}

figures_of_operations() {
	local at=command/relevo delays=command/relevo/verbs/notify/notify_event.c
	says notifications "at most $(const $delays DELAY_STARTS) s"
	says notifications "missing for $(const $delays DELAY_PROBLEM) s. Fencing gets $(const $delays DELAY_FENCING) s"
	says notifications "Another problem has lasted for $(const $delays DELAY_PROBLEM) s"
	says notifications "Pacemaker, for $(const $delays DELAY_QUORUM) s"
	says notifications "exit with 0 within $(const $at/verbs/notify/notify_send.c SEND_SECONDS) s"
	says notifications "each node every $(after OnUnitInactiveSec= <lib/systemd/relevo-notify.timer) s"
	says notifications "retried every $(const $at/verbs/notify/notify_check.c RETRY_SECONDS) s"
	says notifications "turns every $(const $at/cluster/notifier_state.c TURN_SECONDS 60) minutes"
	says shutdown "The default is $(after 'within,.*?fallback =' <$at/verbs/shutdown.c) minutes"
	says shutdown "the last $(const $at/verbs/shutdown.c RESERVE_MAX_MS 60000) minutes"
	says verify "by default at $(after 'rate,.*?fallback =' <$at/verbs/verify/verify.c) MiB/s"
	says verify "both hosts for $(after 'settle,.*?fallback =' <$at/verbs/verify/verify.c) s"
	says verify "is $(const $at/verbs/verify/verify.c DUE_SECONDS 86400) days old"
}

figures_of_watchdog() {
	local at=command/relevo
	local least=$(const $at/cluster/watchdog_timeouts.h WATCHDOG_LEAST_S)
	says README "stalls for $least s"
	says two-sites "stalls for $least s"
	says watchdog "stalls for $least s"
	says watchdog "W, $least s by default"
	says watchdog "($least to $(const $at/cluster/watchdog_timeouts.h WATCHDOG_MOST_S) s)"
	says watchdog "Pacemaker waits $((2 * least)) s"
	says watchdog "times out after $(const $at/cluster/watchdog_timeouts.c SILENT_BMC_S) s"
	says watchdog "the pause is up to $((2 * $(/lib/drbd/drbdsetup-84 xml-help connect | after '"ping-int".*?<default>'))) s"
	says relevo "assumed to respond in $(const $at/cluster/fencing_time.c SWITCH_MS 1000) s"
}

port_of() { # DAEMON
	ss -Hlnptu | grep "\"${1:0:15}\"" | grep -oP ':\K\d+(?= )' | head -n 1
}

# A ring of three nodes, of which this is the first, and a qnetd.
start_daemons() {
	ip address add 192.0.2.1/24 dev eth0
	sed '/token_coefficient\|consensus\|crypto_/d' docs/examples/active-active/corosync.conf >/etc/corosync/corosync.conf
	mkdir -p /run/corosync-qnetd
	corosync 3>&- 4>&-
	corosync-qnetd -s off 3>&- 4>&-
	until_true 20 eval '[[ $(port_of corosync) && $(port_of corosync-qnetd) ]] && corosync-cmapctl >/dev/null'
}

teardown() {
	pkill -KILL corosync || true # this node has no other
}

figures_of_ports() {
	local doctor=command/relevo/verbs/doctor/doctor_node.c page=$(grep ^Listen lib/systemd/relevo-metrics.socket | after =)
	local moves="$(const $doctor MIGRATION_PORT_MIN) to $(const $doctor MIGRATION_PORT_MAX)" first=$(const command/relevo/guest/drbd_create.c FIRST_PORT)
	local ring=$(port_of corosync) qnetd=$(port_of corosync-qnetd) tls=$(after '"\+tls:' <lib/guest/guest_migrate.c)
	says manual-setup "TCP port $qnetd of \`c\`"
	says examples "TCP port $qnetd;"
	says two-sites "Corosync | UDP $ring,…SSH | TCP $(getent services ssh | after ssh) | | qnetd | TCP $qnetd | | DRBD | TCP $first and up…TCP $tls, and $moves"
	says two-sites "on UDP port $(fence_ipmi --help | after --ipport=)"
	says two-sites "on port $(after 'bind [0-9.]+:' <docs/examples/active-active/haproxy.cfg),"
	says manual-setup "UDP port $ring is closed"
	says manual-setup "TCP port $tls is closed. … ports $moves"
	says manual-setup "UDP port $(after ListenPort <docs/manual-setup.md) is closed"
	says manual-setup "TCP ports $(grep -oP ':\K\d+(?=;)' docs/examples/active-active/drbd.res | sed -n '1s/$/ to/p; $p' | xargs)"
	says two-sites "UDP $((ring + 1)) on a second network"
	says security "(UDP $ring)"
	says security "(TCP $first and up)"
	says security "(TCP $tls)"
	says security "(TCP $moves)"
	says security "TCP port $(ringd --help | after --ipport=), open only"
	says security "TCP port $page, if"
	says metrics "at port $page"
	says relevo "TCP port ${moves%% *} and"
}

totem() { # KEY
	corosync-cmapctl -g "$1" | after =
}

# How many KiB of a volume DRBD keeps for itself.
kept_by_drbd() { # MIB
	truncate -s "$1M" "$BATS_TEST_TMPDIR/$1"
	drbdmeta --force - v08 "$BATS_TEST_TMPDIR/$1" internal create-md >/dev/null 2>&1
	echo $((($1 << 10) - $(drbdmeta --force - v08 "$BATS_TEST_TMPDIR/$1" internal dump-md 2>&1 | after bm_offset) / 1024))
}

figures_of_others() {
	local token=$(totem runtime.config.totem.token) volume=$(after 'lvcreate -L' <docs/manual-setup.md)
	local each=$((($(kept_by_drbd $((2 * volume))) - $(kept_by_drbd "$volume")) / (volume >> 10)))
	says failover "adds $((token - $(totem totem.token))) ms to the token"
	says failover "1.$(($(totem runtime.config.totem.consensus) * 10 / token - 10)) times the token"
	says manual-setup "each of $((volume - ($(kept_by_drbd "$volume") + 1023) / 1024 >> 10)) GiB at most"
	says manual-setup "$each KiB for each GiB, and 1 MiB. For $((volume >> 10)) GiB, the metadata fits into an extra LVM extent of $((volume % 1024)) MiB"
	says manual-setup "packets of $(($(after 'ping -c 3 -M do -s' <docs/manual-setup.md) + 28 + 60)) bytes" # ICMP, and WireGuard's own
	says maintenance "a shutdown after $(/usr/lib/pacemaker/pacemaker-controld metadata | after '"shutdown-escalation".*?default=') minutes"
	says replace-an-agent "not after $(after 'SECONDS <' </usr/lib/ocf/resource.d/linbit/drbd) s"
}

figures_of_tests() {
	says development "more than $(const tests/runner/style.py LONGEST_FUNCTION) lines"
	says development "more than $(const tests/runner/house.py MOST_SOURCES) C files"
	says testing "$(after 'LONG_FUZZ = .*?max_total_time=1.*?time=' <tests/run) s of fuzzing"
	says testing "within $(const tests/soak/chaos.py HEALTHY_S 60) minutes"
	says development "a template of about $(($(sed -n "/<<-'C'/,/^\tC\$/p" tests/agents/new-agent.bats | wc -l) / 20 * 20)) lines"
	says testing "a ping every $(after 'ping -n -i 0\.' <tests/agents/vip/vip-replace.bats | sed 's/^0//')0 ms"
	says failover "\`start\` ($(after 'op start timeout=' <docs/examples/cluster.crm) s for a VM)"
}

# Those that only repeat what an example beside them has, or what the reader is asked for.
figures_of_examples() {
	says daily-tasks "\`vda=+10G\` does not add another 10 GiB"
	says fencing "\`role_delay=10\`, a node waits 10 s"
	says drill "Waiting: 4 connections"
	says development "in 72 characters"
	says geo-clusters "(here $(after 'op stop timeout=' <docs/geo-clusters.md) and $(($(after 'acquire-after =' <docs/geo-clusters.md) - $(after 'op stop timeout=' <docs/geo-clusters.md))) s)"
	says manual-setup "A check may need a minute"
	says drill "much longer than a second"
	says performance "token timeout of $(after '"totem.token",' <command/relevo/verbs/join/join_corosync.c) ms set by"
}

# No test compares a time. Each stands with the command that measures it, and that is there.
figures_of_measurements() {
	local name
	for name in $(grep -ohP 'make bench ONLY=\K\w+' README.md docs/*.md); do
		grep -qE "^[A-Z_, ]+ = .*\"$name\"" tests/bench/bench || fail "no bench $name"
	done
	for name in 'make bench ONLY=' 'make demo` gave' 'top` shows' OCF_TRACE_RA=1; do
		says performance "\`$name…#" # from the command to the end of its section
	done
	says README "$(sed -n 's/^| quorum node |.*| \(.*\) | \(.*\) |$/fails over in \1, and a small VM in \2/p' docs/performance.md)"
	says failover "Below 200 ms, knet cannot keep up"
	says failover "Pacemaker pauses for a second"
	says testing "\`make check-fast\` | in a minute"
	says testing "\`make check\` | in…minutes on"
}

@test "each figure is that of its source" {
	start_daemons
	for part in of_{agents,relevo,operations,watchdog,ports,others,tests,examples,measurements} in_words; do
		figures_$part
	done >"$BATS_TEST_TMPDIR/said"
	run -0 stated figures <"$BATS_TEST_TMPDIR/said"
	[ -z "$output" ] || fail "$output"
}
