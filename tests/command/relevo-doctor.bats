#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# relevo-doctor: makes each mistake in a configuration that is shipped, sees it found, types the command that
# the finding names, and sees it mended; and finds nothing in the shipped ones. No cluster runs here.
load ../support/node.bash

DEMO=$EXAMPLES
CIB="python3 -B $TESTS/support/cib.py"
DEVICE='<primitive id="fencing" class="stonith" type="fence_ipmi"/>'

setup_file() {
	cd "$BATS_FILE_TMPDIR"
	load_crm active-passive/cluster a b
	cp active-passive_cluster.xml good.xml
	CIB_file=good.xml crm_attribute --name relevo-health-checks --update false # the suite protection has that hint
}

setup() {
	cd "$BATS_FILE_TMPDIR"
	hostname elsewhere
	cp good.xml cib.xml
	export CIB_file=$PWD/cib.xml
}

# An example as crm reads it, in a cluster that has fencing.
load_crm() { # EXAMPLE NODE...
	local file=$PWD/${1/\//_}.xml
	$CIB empty "${@:2}" >"$file"
	grep -q stonith: "$DEMO/$1.crm" ||
		CIB_file=$file cibadmin --create --scope resources --xml-text "$DEVICE"
	CIB_file=$file crm configure load update "$DEMO/$1.crm"
}

# A default of all resources.
default() { # NAME VALUE
	cibadmin --modify --scope rsc_defaults --xml-text "<rsc_defaults><meta_attributes id='rsc-options'>
		<nvpair id='rsc-options-$1' name='$1' value='$2'/></meta_attributes></rsc_defaults>"
}
no_default() { # NAME
	cibadmin --delete --xpath "//rsc_defaults//nvpair[@name='$1']"
}

doctor() {
	relevo doctor --cib="$CIB_file" "$@"
}

# What the last findings say to run is run as it stands, until there are none.
mend() {
	for _ in 1 2 3; do
		sed -n 's/^  run:  //p' <<<"$output" >mend.sh
		[ -s mend.sh ] || fail "no command in: $output"
		sh -e mend.sh
		run doctor
		[ "$status" != 0 ] || return 0
	done
	fail "after three rounds still: $output"
}

finds() { # CHECK WORDS
	run -1 doctor
	[[ $output == *" ($1): $2"* ]] || fail "no '$1: $2' in: $output"
}

# Found, and nothing else; and mended by its command.
finds_alone() { # CHECK WORDS
	finds "$@"
	[ "$(grep -c '^  why: ' <<<"$output")" = 1 ] || fail "more than that: $output"
	mend
}

parameter() { # RESOURCE NAME VALUE
	crm_resource --resource "$1" --set-parameter "$2" --parameter-value "$3"
}

meta() { # RESOURCE NAME VALUE
	crm_resource --resource "$1" --meta --set-parameter "$2" --parameter-value "$3"
}

property() { # NAME VALUE
	crm_attribute --name "$1" --update "$2"
}

without() { # ID OF A CONSTRAINT
	cibadmin --delete --xpath "//*[@id='$1']"
}

# bats test_tags=night
@test "nothing is wrong with the shipped configurations" {
	run -0 doctor
	[[ $output == "No mistakes found."* ]]
	load_crm active-active/cluster a b c
	load_crm zones/zones intranet1 intranet2 office1 office2 dmz1 dmz2
	load_crm cluster a b c
	load_crm balancers a b c
	load_crm balancer-pair a b c
	for file in active-active_cluster zones_zones cluster balancers balancer-pair; do
		run -0 relevo doctor --cib=$file.xml
		[[ $output == "No mistakes found."* ]]
	done
}

@test "fencing: off, without a device, on its own target; quorum ignored; maintenance" {
	property stonith-enabled false
	finds_alone fencing-off "fencing is off (stonith-enabled=false)"
	without fence-b-elsewhere
	finds_alone fence-target "fence device 'fence-b' may run on its own target, node 'b'"
	property no-quorum-policy ignore
	finds_alone quorum-policy "no-quorum-policy is ignore"
	property maintenance-mode true
	finds_alone maintenance "maintenance-mode is on"
	meta fence-b target-role Stopped
	finds_alone fence-device "fence device 'fence-b' for node 'b' is stopped"
	crm_resource --resource fence-b --ban --node a
	finds fence-device "no other node may use fence device 'fence-b' for node 'b'"
	crm_resource --resource fence-b --clear
	without fence-b
	finds fence-device "there is no fence device for node 'b'"
}

level() { # NODE INDEX DEVICES
	cibadmin --modify --allow-create --scope configuration --xml-text "<configuration><fencing-topology>
		<fencing-level id='$1-$2' target='$1' index='$2' devices='$3'/></fencing-topology></configuration>"
}

@test "fencing: a level that cannot work is named, also if a later one can" {
	level b 1 fence-b-old
	finds fence-device "fence device 'fence-b-old' for node 'b' does not exist (fencing level 1, 'b-1')"
	[[ $output == *"If a host fails, failover is manual: "*fence-b-old* && $output != *"(fence-level)"* ]] || fail "$output"
	level b 2 fence-b
	finds fence-level "fencing level 'b-1' names the device 'fence-b-old'"
	[[ $output != *"(fence-device)"* ]] || fail "$output"
	without b-1
	level gone 1 fence-gone
	run -0 doctor
	cibadmin --modify --xml-text '<primitive id="fence-b" type="fence_kdump"/>'
	finds fence-device "fence device 'fence-b' (fence_kdump) cannot switch off node 'b'"
}

@test "fencing: a watchdog with a time is enough, one with 0s is none" {
	for device in fence-a fence-b; do
		without "$device-elsewhere"
		without "$device"
	done
	property have-watchdog true
	property stonith-watchdog-timeout 0s
	finds fence-device "there is no fence device for node 'a'"
	property stonith-watchdog-timeout 30s
	finds watchdog-policy "no-quorum-policy is stop"
	property no-quorum-policy suicide
	run -0 doctor
	cibadmin --create --scope resources --xml-text '<primitive id="watchdog" class="stonith" type="fence_watchdog"/>'
	run -0 doctor
	parameter watchdog pcmk_host_list a
	finds fence-device "there is no fence device for node 'b'"
	[[ $output != *"for node 'a'"* ]]
}

@test "failures that are never forgotten, and a move that is still in force" {
	no_default failure-timeout
	no_default migration-threshold
	property start-failure-is-fatal true
	finds_alone start-failure "nothing clears a failed start: g1, g2"
	no_default failure-timeout
	default migration-threshold 3
	finds_alone migration-threshold "migration-threshold without failure-timeout: g1, g2"
	crm_resource --resource g1 --ban --node a
	finds_alone left-move "a manual move of 'g1' is still in force (cli-ban-g1-on-a)"
	crm_resource --resource g1 --ban --node a --lifetime PT1H
	finds left-move "a manual move of 'g1' is still in force (cli-ban-g1-on-a)"
	sed -i 's/ end="20/ end="19/' cib.xml
	run -0 doctor
	cibadmin --create --scope constraints --xml-text \
		'<rsc_location id="relevo-drain-home-g1" rsc="g1" node="a" score="0"/>'
	finds left-move "'a' is drained, and its services run elsewhere"
}

@test "failures that expire before Pacemaker can act on them" {
	default failure-timeout 180s
	finds_alone failure-timeout "failures of '"
	[ "$(crm_resource --resource g1 --meta --get-parameter failure-timeout)" = 600s ]
	meta g2 failure-timeout PT9M59S
	finds_alone failure-timeout "failures of 'g2' expire after 599 s, and it needs 600 s"
	meta m1 failure-timeout 5min
	finds_alone failure-timeout "failures of 'r1' expire after 300 s, and it needs 360 s"
	# Another VM's long action delays the recovery.
	meta g2 failure-timeout 0
	sed -i '/<op .*id="g2-stop/s/timeout="120s"/timeout="900s"/' cib.xml
	finds_alone failure-timeout "failures of 'g1' expire after 600 s, and it needs 1200 s"
}

@test "time: a guest that is killed while it shuts down, a move that is cut off" {
	parameter g1 shutdown_timeout 150s
	finds_alone guest-stop "guest 'g1' may take 150 s to shut down, and stop has 120 s"
	cibadmin --delete --xpath "//primitive[@id='g2']/operations/op[@name='stop']"
	finds_alone guest-stop "guest 'g2' has 20 s for stop"
	cibadmin --delete --xpath "//primitive[@id='g2']/operations/op[@name='migrate_to']"
	finds_alone timeout "migrate_to of 'g2' has 20 s, and its agent advises 120 s"
}

@test "a guest and its mirror: missing, not waited for, elsewhere, promoted by two" {
	without g1-after-m1
	finds_alone mirror-order "guest 'g1' does not wait for its DRBD resource 'm1'"
	without g1-on-m1
	finds_alone mirror-colocation "guest 'g1' may run where its DRBD resource 'm1' does not"
	parameter r1 role_by cluster
	finds_alone mirror-clone "guest 'g1' promotes its DRBD resource 'r1', which has no role_by=consumer"
	cibadmin --create --scope resources --xml-text "<primitive id='plain' class='ocf' provider='linbit' type='drbd'/>"
	finds mirror-clone "DRBD resource 'plain' is in no clone, and so on one node alone"
	parameter g1 mirrors "r1 r3"
	finds mirror-resource "guest 'g1' needs the DRBD resource 'r3', which no resource of the cluster starts"
}

@test "a promotable mirror: constraints without its role, and a guest that cannot move live" {
	crm_resource --resource g1 --delete-parameter mirrors
	crm_resource --resource r1 --delete-parameter role_by
	meta m1 promotable true
	finds mirror-role "constraint 'g1-after-m1' also applies to a DRBD resource that is not promoted"
	finds mirror-role "constraint 'g1-on-m1' also applies to a DRBD resource that is not promoted"
	finds live-move "guest 'g1' has allow-migrate, but its DRBD resource 'm1' cannot be dual-primary"
	mend
	run -0 cibadmin --query --xpath "//rsc_colocation[@id='g1-on-m1']"
	[[ $output == *'with-rsc-role="Promoted"'* ]]
}

@test "files as people save them, and those that are none" {
	cp cib.xml "it's mine.xml"
	CIB_file="$PWD/it's mine.xml" property stonith-enabled false
	sed -i '1s/^/\xef\xbb\xbf/; s/$/\r/' "it's mine.xml"
	run -1 relevo doctor --cib="it's mine.xml"
	[[ $output == *"CIB_file='it'\''s mine.xml' crm_attribute"* ]]
	cibadmin --query --scope configuration >part.xml
	run -0 relevo doctor --cib=part.xml
	for input in - /dev/stdin; do
		run relevo doctor --cib=$input < <(cat part.xml)
		[ "$status" = 0 ] || fail "$output"
	done
	run -2 relevo doctor --cib="$DEMO/cluster.crm"
	[[ $output == *"is not a CIB in XML (crm's format: load it with CIB_file=new.xml"* ]]
	bzip2 -k part.xml
	run -2 relevo doctor --cib=part.xml.bz2
	[[ $output == *"it is compressed: bunzip2 first"* ]]
	for file in none.xml /dev/null .; do
		run -2 relevo doctor --cib=$file
		[ "${#lines[@]}" = 1 ]
	done
	unset CIB_file
	mkdir -p slow
	printf '#!/bin/sh\nexec sleep 60\n' >slow/cibadmin
	chmod 755 slow/cibadmin
	began=$SECONDS
	PATH=$PWD/slow:$PATH run -2 relevo doctor --timeout=1s
	[[ $output == *"cibadmin: Connection timed out"* ]]
	((SECONDS - began < 8))
	run -2 relevo doctor
	[[ $output == "relevo: cannot read the cluster's configuration: pacemaker does not run here"* ]]
}

interface() { # NAME
	ip link add "$1" type veth peer name "$1-far"
	ip link set "$1" up
	ip link set "$1-far" up
}

# What node 'a' of active/passive has: DRBD's configuration, the guests' files, the address's interface.
a_node() {
	hostname a
	rm -f /etc/corosync/corosync.conf
	ip address replace 192.0.2.1/24 dev lo
	[ -e /proc/sys/net/ipv4/conf/br0 ] || interface br0
	export DRBD_DRIVER_VERSION_OVERRIDE=${1-8.4.11}
	sed 's/<SECRET>/of-this-test/' "$DEMO/active-passive/drbd.res" >r.res
	for i in 1 2; do
		sed "s/>g1</>g$i</; s/b01</b0$i</; s/drbd1/drbd$i/; s/:97'/:9$i'/" \
			"$DEMO/active-active/g1.xml" >"g$i.xml"
		parameter r$i drbdconf "$PWD/r.res"
		parameter g$i config "$PWD/g$i.xml"
	done
	(umask 077 && echo password >bmc-b.new && mv bmc-b.new bmc-b)
	parameter fence-b password_file "$PWD/bmc-b"
	printf '%s\n' 'defaults' ' mode tcp' ' timeout connect 1s' ' timeout client 1s' ' timeout server 1s' \
		'listen web' ' bind 127.0.0.1:8080' ' server one 127.0.0.1:8081' >haproxy.cfg
	parameter balancer config "$PWD/haproxy.cfg"
}

# Beside what the machine below has or lacks.
on_node() { # finds|finds_alone CHECK WORDS
	doctor() {
		relevo doctor --cib="$CIB_file" --skip=clock,ringd
	}
	"$@"
}

# bats test_tags=night
@test "DRBD: no policy, no handler, another handler, always two primaries, an unknown mirror" {
	a_node
	on_node true
	run -0 doctor
	[[ $output == "No mistakes found."*"checked on 'a' only. Also run relevo doctor on: b" ]]
	sed -i '0,/disk { fencing.*/s///' r.res
	finds drbd-fencing "DRBD resource 'r1' has neither a fencing policy nor a quorum"
	edit
	sed -i '0,/mirror-fence-peer fence-peer/s//crm-fence-peer.sh/' r.res
	finds drbd-handler "DRBD resource 'r1' has another fence-peer handler: /usr/lib/drbd/crm-fence-peer.sh"
	edit
	sed -i '/^resource r1/,/^}/{ /handlers {/,/}/d }' r.res
	finds drbd-handler "DRBD resource 'r1' has no fence-peer handler"
	edit
	sed -i '0,/protocol C;/s//protocol C; allow-two-primaries;/' r.res
	finds drbd-primaries "DRBD resource 'r1' always allows two primaries"
	edit
	sed -i '0,/cram-hmac-alg sha256;/s///' r.res
	finds drbd-secret "DRBD resource 'r1' has a shared-secret, but no cram-hmac-alg that uses it"
	edit
	sed -i '0,/of-this-test/s//"FooFunFactory"/' r.res
	finds drbd-secret "DRBD resource 'r1' has the shared-secret of DRBD's manual"
	sed -i 's/"FooFunFactory"/<SECRET>/' r.res
	finds drbd-resource "drbdadm cannot read DRBD's configuration on 'a': $PWD/r.res:"
	sed -i 's/<SECRET>/of-this-test/' r.res
	# A file of its own for the second mirror, with other common options.
	sed -n '/^resource r2/,/^}/p' r.res >"second one.res"
	sed -i '/^resource r2/,/^}/d' r.res
	finds drbd-resource "DRBD's configuration on 'a' has no resource 'r2', which cluster resource 'r2' needs"
	parameter r2 drbdconf "$PWD/second one.res"
	run -0 doctor
	sed -i '0,/disk { fencing.*/s///' "second one.res"
	finds drbd-fencing "DRBD resource 'r2' has neither a fencing policy nor a quorum"
	[[ $output == *"drbdadm -c '$PWD/second one.res' disk-options --fencing=resource-and-stonith r2"* ]] || fail "$output"
	parameter r2 drbdconf "$PWD/r.res"
	finds drbd-resource "DRBD's configuration on 'a' has no resource 'r2', which cluster resource 'r2' needs"
	echo '}' >>r.res
	finds drbd-resource "drbdadm cannot read DRBD's configuration on 'a': "
}

hints() {
	run doctor --skip=clock,ringd
	[[ $status == 0 && $output == *"No mistakes found."* && $output != *"  run: "* ]] || fail "$output"
	[ "$(sed -n 's/^hint (\([^)]*\)).*/\1/p' <<<"$output" | xargs)" = "$*" ] || fail "$output"
}

@test "slow defaults of Pacemaker get hints, which are no findings; chosen values get none" {
	hints
	crm_attribute --name load-threshold --delete
	crm_attribute --name transition-delay --update 50ms
	doctor --json | python3 -c 'import json, sys; report = json.load(sys.stdin)
assert report["findings"] == [] and [hint["check"] for hint in report["hints"]] == ["load-threshold", "transition-delay"]'
	run -0 doctor --skip=load-threshold,transition-delay
	[[ $output != *"hint ("* ]]
	hints load-threshold transition-delay
	sed -n 's/^  try:  //p' <<<"$output" | sh -e
	for name in load-threshold transition-delay; do
		[ "$(crm_attribute -qGn $name)" = "$(CIB_file=good.xml crm_attribute -qGn $name)" ]
	done
	crm_attribute --name load-threshold --update 80%
	crm_attribute --name transition-delay --update 0
	hints
}

@test "VMs that could all migrate at once get a hint, and a chosen limit gets none" {
	crm_attribute --name migration-limit --delete
	hints migration-limit
	sed -n 's/^  try:  //p' <<<"$output" | sh -e
	[ "$(crm_attribute -qGn migration-limit)" = "$(CIB_file=good.xml crm_attribute -qGn migration-limit)" ]
	crm_attribute --name migration-limit --update 4
	hints
}

@test "DRBD's default resync rate gets one hint, whose options drbdadm accepts; so does native AIO" {
	for version in 8.4.11 9.2.0; do
		a_node $version
		[ $version = 8.4.11 ] || sed -i 's/disk { \(fencing[^;]*;\)/net { \1 } disk {/; /net { protocol/d; s/on a {/& node-id 0;/; s/on b {/& node-id 1;/' r.res
		hints
		sed -Ei 's/ (resync-rate|c-[a-z-]+|max-buffers) \w+;//g' r.res
		hints resync-rate
		[[ $output == *"DRBD resource 'r1' and 1 more"* ]]
		sed -i "1i common { ${output##*: } }" r.res
		hints
		sed -i '1c common { disk { c-max-rate 3M; } }' r.res # a deliberate limit
		hints
	done
	sed -i "s/cache='none'/& io='native'/" g2.xml
	hints native-io
	[[ $output == *"disk 'vda' of guest 'g2' has io='native'"* ]]
	sed -i "s/io='native'/& iothread='1'/" g2.xml
	hints native-io
	sed -i "s/io='native'/io='io_uring'/" g2.xml
	hints
}

@test "a SHUTDOWNCMD of an older manual is found, and those of this one are not" {
	a_node
	on_node true
	mkdir -p /etc/nut /etc/ups
	old='SHUTDOWNCMD "/usr/sbin/relevo shutdown --yes --within=4m || /sbin/poweroff"'
	mapfile -t current < <(grep ^SHUTDOWNCMD "$TESTS/../docs/maintenance.md")
	for last in "${current[0]}" "${current[1]/--linger/$'\\\n'--linger}" 'SHUTDOWNCMD "/sbin/shutdown -h +0"'; do
		printf '%s\n' "$old" "$last" "# $old" >/etc/nut/upsmon.conf
		hints
	done
	printf '%s\r\n\t%s' "${current[0]}" "$old # no systemd-run" >/etc/nut/upsmon.conf
	finds ups-command "SHUTDOWNCMD in /etc/nut/upsmon.conf runs relevo shutdown without systemd-run and --linger"
	rm /etc/nut/upsmon.conf
	echo "${current[1]/--linger/}" >/etc/ups/upsmon.conf
	finds ups-command "SHUTDOWNCMD in /etc/ups/upsmon.conf runs relevo shutdown without --linger"
	echo "${current[1]/--yes/}" | tr -d '"' >/etc/ups/upsmon.conf
	finds ups-command "SHUTDOWNCMD in /etc/ups/upsmon.conf runs relevo shutdown without quotes and --yes"
	rm /etc/ups/upsmon.conf
}

# The commands that doctor has printed for these resources, without the step that needs a running DRBD.
print_edits() { # PATTERN
	sed -n "s/^  run:  .*\(sed -i.* dump $1 \)/\1/p" <<<"$output"
}

edit() {
	print_edits r1 >mend.sh
	[ -s mend.sh ] || fail "no command in: $output"
	sh -e mend.sh
	run -0 doctor
}

@test "a resource of an earlier release gets the handler for resyncs, and another command there is kept" {
	a_node
	on_node true
	sed -i /before-resync-target/d r.res
	run doctor
	[[ $output != *adjust* ]] || fail "$output"
	print_edits r. | sh -e
	drbdadm -c r.res dump r1 | grep -F 'mirror-fence-peer before-resync-target || true"'
	run doctor
	[[ $output != *drbd-resync-handler* ]] || fail "$output"
	sed -i 's/before-resync-target "[^"]*"/before-resync-target snapshot.sh/' r.res
	run doctor
	[[ $output == *"begin its before-resync-target with"* ]] || fail "$output"
}

@test "the commands for two resources in one file work in turn, if each needs a new section" {
	a_node
	sed -i '/handlers {/,/}/d' r.res
	on_node finds drbd-handler "DRBD resource 'r2' has no fence-peer handler"
	print_edits r. | sh -e
	run -0 doctor
}

@test "a command edits only its own resource, and undoes an edit that DRBD cannot parse" {
	a_node
	sed -i '/before-resync-target/d; s/^}/ }/' r.res
	on_node finds drbd-resync-handler "DRBD resource 'r1'"
	print_edits r1 | sh -e
	[ "$(grep -c before-resync-target r.res)" = 1 ]
	sed -i 's/[a-z-]* *"[^"]*mirror-fence-peer[^;]*;//' r.res # drbdadm does not show an empty section
	cp r.res before
	finds drbd-handler "DRBD resource 'r1'"
	run -1 sh -c "$(print_edits r1)"
	cmp r.res before
}

@test "a command fails and changes nothing if it misses its option, and spares the next resource's first line" {
	a_node
	sed -i 's/mirror-fence-peer fence-peer/crm-fence-peer.sh/' r.res
	cp r.res stock
	sed -i 's/\bfence-peer "/fence-peer\n"/' r.res
	cp r.res before
	on_node finds drbd-handler "DRBD resource 'r1'"
	run -1 sh -c "$(print_edits r1)"
	cmp r.res before
	{ sed '/^resource r2/,$d' stock; sed -n '/^resource r2/,$p' stock | paste -s; } >r.res
	finds drbd-handler "DRBD resource 'r1'"
	print_edits r1 | sh -e
	[ "$(grep -c crm-fence-peer r.res)" = 1 ]
}

@test "DRBD must detach a disk after an error, and suspend the I/O of a VM that has no data" {
	a_node
	sed -i '0,/disk { /s//&on-io-error pass_on; /' r.res
	on_node finds drbd-error-policy "DRBD resource 'r1' keeps a disk after an error"
	edit
	sed -i '0,/options {.*/s///' r.res
	finds drbd-error-policy "DRBD resource 'r1' acknowledges pending writes"
	sh -c "$(sed -n 's/^  run:  drbdadm \(.*resource-options[^;]*\);.*/drbdadm --dry-run \1/p' <<<"$output")" |
		grep 'resource-options r1 --on-no-data-accessible=suspend-io'
	edit
}

@test "a guest that is barred from its replica's host does not restart that replica when the peer returns" {
	cibadmin --create --scope nodes --xml-text '<node id="3" uname="c"/>'
	for id in m1 m2; do crm_resource --resource $id --ban --node c; done
	meta g1 critical true
	meta g2 critical false
	run doctor
	[[ $output == *"(mirror-influence): the failures of guest 'g1'"* && $output != *"failures of guest 'g2'"* ]] || fail "$output"
	sed -n 's/^  try:  //p' <<<"$output" | sh -e
	run doctor
	[[ $output != *mirror-influence* ]]
	crm_resource --resource g1 --ban --node a
	crm_resource --resource g2 --ban --node a
	crm_simulate --xml-file cib.xml --quorum true --node-up a --node-up c --node-down b --simulate --save-output alone.xml
	run -0 crm_simulate --xml-file alone.xml --node-up b --run
	grep -E 'Start +r1:.*\( +b \)' <<<"$output"
	run -1 grep -E '(Move|Restart|Stop) +r[12]' <<<"$output"
}

@test "DRBD 9 has the policy elsewhere" {
	a_node 9.1.7
	sed -i 's/disk { fencing.*//; s/on a {/& node-id 0;/; s/on b {/& node-id 1;/' r.res
	on_node finds drbd-fencing "DRBD resource 'r2' has neither a fencing policy nor a quorum"
	print_edits r. >mend.sh
	sh -e mend.sh
	run -0 doctor
	[ "$(grep -c 'net { fencing resource-and-stonith;' r.res)" = 2 ]
}

@test "guests: a missing file, a disk on no mirror, below one, or of another guest, twins" {
	a_node
	on_node true
	sed -i 's/drbd2/vg\/r2/' g2.xml
	finds_alone disk-below "guest 'g2' writes to '/dev/vg/r2', the backing device of DRBD resource 'r2'"
	sed -i 's/b02</b01</' g2.xml
	finds_alone guest-twin "guests 'g1' and 'g2' have one UUID, 7d2f6c11-9a0b-4b7e-8c52-3a5d8c1a7b01"
	sed -i "s/<mac .*/<mac address='52:54:00:00:02:91'\/>/" g2.xml
	finds_alone guest-twin "guests 'g1' and 'g2' have one MAC address, 52:54:00:00:02:91"
	sed -i "s,</disk>,&<disk type='file'><source file='/srv/more.img'/><target dev='vdb'/></disk>," g2.xml
	finds guest-disk "no DRBD resource covers disk '/srv/more.img' of guest 'g2'"
	sed -i "s,/srv/more.img,/dev/drbd1," g2.xml
	finds guest-twin "guests 'g1' and 'g2' both write to '/dev/drbd1'"
	finds guest-disk "guest 'g2' has a disk on DRBD resource 'r1', which its parameter mirrors lacks"
	rm g2.xml
	finds guest-file "guest 'g2' cannot start on 'a': "
}

@test "a disk is found by its links, also while its DRBD device is down; a mount that hangs is reported" {
	a_node
	on_node true
	ln -sfn /dev/drbd/by-res/r1/0 link
	sed -i "s,/dev/drbd2,$PWD/link," g2.xml
	finds guest-twin "guests 'g1' and 'g2' both write to '/dev/drbd1'"
	rm -f link one.img
	install -m 644 /dev/null one.img
	ln one.img link
	sed -i "s,/dev/drbd1,$PWD/one.img," g1.xml
	finds guest-twin "guests 'g1' and 'g2' both write to '$PWD/one.img'"
	[[ $output == *"all users can read the disk '$PWD/link' of guest 'g2'"* ]] || fail "$output"
	truncate -s 1M one.img
	ln -sfn "$(losetup --find --show one.img)" link
	run doctor
	losetup -d "$(readlink link)"
	[[ $output == *"guests 'g1' and 'g2' both write to '$PWD/one.img'"* ]] || fail "$output"
	rm link
	qemu-img create -q -f qcow2 -b "$PWD/one.img" -F raw link 1M
	sed -i "s/type='raw'/type='qcow2'/" g2.xml
	finds guest-twin "guest 'g1' writes to '$PWD/one.img', on which disk 'vda' of guest 'g2' is based"
	mkdir -p stuck
	printf '#!/bin/sh\nexec sleep 60\n' >stuck/stat
	chmod 755 stuck/stat
	PATH=$PWD/stuck:$PATH run -1 doctor --timeout=4s
	[[ $output == *"not checked: the disks of VMs: "* && $output != *"no DRBD resource covers"* ]] || fail "$output"
}

@test "a guest's file that hangs leaves time for the other checks" {
	a_node
	on_node true
	sed -i '0,/disk { fencing.*/s///' r.res
	mkdir -p hangs
	printf '#!/bin/sh\ncase $2 in */g1.xml) exec sleep 60 ;; esac\nexec %s "$@"\n' "$(command -v cat)" >hangs/cat
	chmod 755 hangs/cat
	PATH=$PWD/hangs:$PATH finds drbd-fencing "DRBD resource 'r1' has neither a fencing policy nor a quorum"
	[[ $output == *"not checked: $PWD/g1.xml: Connection timed out"* ]] || fail "$output"
}

# bats test_tags=night
@test "an address's interface: down, missing, or under another name; two nodes that race; ringd" {
	a_node
	on_node true
	ip link set br0 down
	finds_alone address-link "interface 'br0' of address 'vip' is down on 'a'"
	ip link del br0
	finds address-link "interface 'br0' of address 'vip' is missing on 'a'"
	interface eth7
	ip address add 192.0.2.1/24 dev eth7
	finds_alone address-link "interface 'br0' of address 'vip' is missing on 'a'"
	ip link del eth7
	interface br0
	printf 'quorum {\n\tprovider: corosync_votequorum\n\ttwo_node: 1\n}\n' >/etc/corosync/corosync.conf
	finds_alone fence-race "two nodes without a quorum node or device, and no fence device has a delay"
	cibadmin --create --scope resources --xml-text '<primitive id="pill" class="stonith" type="fence_pill"/>'
	run -1 doctor
	[[ $output == *"(sbd): sbd does not run on 'a', which is fenced by it"* ]]
	(exec -a "sbd: inquisitor" sleep 60) 3>&- &
	until_true 5 grep -q '^sbd: inq' /proc/$!/cmdline
	finds agent "'pill' cannot start on 'a': fence_pill: "
	truncate -s 1M disk
	fence_pill -d "$PWD/disk" -4 90 create
	parameter pill devices "$PWD/disk"
	finds_alone pill-time "stonith-timeout is 60 s, and a poison pill takes effect after 90 s"
	printf 'SBD_WATCHDOG_TIMEOUT="30"\r\n' >/etc/default/sbd
	property stonith-watchdog-timeout 20s
	finds_alone watchdog "stonith-watchdog-timeout is 20 s, and sbd's watchdog needs 60 s"
	rm /etc/default/sbd
	parameter pill pcmk_reboot_timeout 80s
	finds_alone pill-time "pcmk_reboot_timeout is 80 s, and a poison pill takes effect after 90 s"
	property stonith-timeout 60s
	run -0 doctor
	kill_and_wait -TERM --pid $!
	run -1 relevo doctor --cib="$CIB_file" --skip=clock
	[[ $output == *"(ringd): ringd does not run on 'a'"*"  run:  systemctl enable --now ringd"* ]]
}

@test "an interface that the cluster makes before the address is not missing here" {
	a_node
	on_node true
	parameter vip nic br0.90
	finds address-link "interface 'br0.90' of address 'vip' is missing on 'a'"
	cibadmin --create --scope resources --xml-text "<primitive id='vlan' class='ocf' provider='heartbeat' type='iface-vlan'>
		<instance_attributes id='vlan-i'><nvpair id='vlan-l' name='vlan_interface' value='br0'/><nvpair id='vlan-n'
		name='vlan_id' value='90'/></instance_attributes></primitive>"
	finds address-link "interface 'br0.90' of address 'vip' is missing on 'a'"
	cibadmin --create --scope constraints --xml-text '<rsc_colocation id="vlan-with" rsc="vip" with-rsc="vlan" score="INFINITY"/>'
	run -0 doctor
	without vlan-with
	cibadmin --create --scope constraints --xml-text '<rsc_order id="vlan-first" first="vlan" then="vip"/>'
	run -0 doctor
	# What is there is looked at all the same.
	ip link add br0.90 type veth peer name far90
	finds address-link "interface 'br0.90' of address 'vip' is down on 'a'"
	ip link del br0.90
}

# An agent whose validate-all says with which parameters it was called, and does what `does` says.
agent() { # NAME
	export OCF_ROOT=$PWD/ocf
	mkdir -p "$OCF_ROOT/resource.d/test"
	ln -sfn /usr/lib/ocf/resource.d/{relevo,pacemaker} "$OCF_ROOT/resource.d"
	cat >"$OCF_ROOT/resource.d/test/$1" <<-'END'
		#!/bin/sh
		echo "$1 of $OCF_RESOURCE_INSTANCE at $OCF_CHECK_LEVEL" >>"${0%/ocf/*}/asked"
		eval "$OCF_RESKEY_does"
	END
	chmod 755 "$OCF_ROOT/resource.d/test/$1"
}

primitive() { # ID TYPE DOES
	cibadmin --create --scope resources --xml-text "<primitive id='$1' class='ocf' provider='test' type='$2'>
		<instance_attributes id='$1-i'><nvpair id='$1-does' name='does' value='$3'/></instance_attributes></primitive>"
}

# bats test_tags=night
@test "agents that do not accept their parameters here: their own reason, in the time that there is" {
	a_node
	on_node true
	agent app
	primitive fine app "exit 0"
	primitive old app "exit 3"
	# Its agent is only a name: pacemaker itself does the work.
	cibadmin --create --scope resources --xml-text '<primitive id="far" class="ocf" provider="pacemaker" type="remote">
		<meta_attributes id="far-m"><nvpair id="far-r" name="target-role" value="Stopped"/></meta_attributes></primitive>'
	run -0 doctor
	[[ $(sort asked) == "validate-all of fine at 10"$'\n'"validate-all of old at 10" ]] || fail "$(cat asked)"
	primitive wrong app 'echo line; echo "ocf-exit-reason:no user web" &gt;&amp;2; echo more &gt;&amp;2; exit 5'
	finds agent "'wrong' cannot start on 'a': no user web"
	primitive absent none ""
	finds agent "'absent' cannot start on 'a': its agent is not installed"
	parameter vip ip 192.0.2.300
	finds agent "'vip' cannot start on 'a': parameter 'ip' is '192.0.2.300'"
	rm asked
	cibadmin --create --scope constraints --xml-text '<rsc_location id="not-here" rsc="wrong" node="A" score="-INFINITY"/>'
	cibadmin --delete --xpath "//primitive[@id='absent']"
	parameter vip ip 192.0.2.100
	run -0 doctor
	! grep wrong asked || fail "it may not run here"
	primitive hangs app "sleep 4711; exit 0"
	began=$SECONDS
	run -1 doctor --timeout=4s
	[[ $output == *"error (incomplete): 1 check did not finish"*"--timeout"* ]] || fail "$output"
	[[ $output == *"not checked: the parameters of 'hangs': its agent does not answer"* ]] || fail "$output"
	((SECONDS - began < 15))
	! pgrep -xf "sleep 4711" || fail "it left something"
	rm asked
	chmod 666 cib.xml
	run -0 doctor
	[[ $output == *"not checked: the agents' validation: other users can change that file"* ]] || fail "$output"
	[ ! -e asked ]
}

# Pacemaker ignores the parameter, which many guides set.
# bats test_tags=night
@test "a fence device with an action of its own is asked, and fences nobody" {
	a_node
	on_node true
	truncate -s 1M pills
	fence_pill -d "$PWD/pills" -1 1 -4 2 create
	fence_pill -d "$PWD/pills" allocate b
	cibadmin --create --scope resources --xml-text '<primitive id="pill" class="stonith" type="fence_pill"/>'
	parameter pill devices "$PWD/pills"
	parameter pill port b
	for name in action option Action; do
		parameter pill $name off
		doctor --timeout=10s || true
		run -0 fence_pill -d "$PWD/pills" list
		[[ $output == *b*clear* ]] || fail "$name: $output"
	done
}

@test "a file system that the cluster mounts elsewhere: its files are not missing here" {
	a_node
	on_node true
	mkdir -p guests
	mv g2.xml guests
	parameter g2 config "$PWD/guests/g2.xml"
	cibadmin --create --scope resources --xml-text "<primitive id='fs' class='ocf' provider='heartbeat' type='Filesystem'>
		<instance_attributes id='fs-i'><nvpair id='fs-d' name='device' value='/dev/drbd2'/><nvpair id='fs-p'
		name='directory' value='$PWD/guests/'/><nvpair id='fs-t' name='fstype' value='ext4'/></instance_attributes></primitive>"
	mv guests/g2.xml saved.xml
	finds guest-file "guest 'g2' cannot start on 'a'"
	cibadmin --create --scope constraints --xml-text '<rsc_colocation id="fs-with" rsc="g2" with-rsc="fs" score="INFINITY"/>'
	run -0 doctor
	without fs-with
	cibadmin --create --scope constraints --xml-text '<rsc_order id="fs-first" first="fs" then="g2"/>'
	cibadmin --create --scope constraints --xml-text '<rsc_order id="fs-later" first="m2" then="fs"/>'
	run -0 doctor
	mount -t tmpfs guests guests
	finds guest-file "guest 'g2' cannot start on 'a'"
	umount -l guests
	# The guest's file is here, and only its disk is there.
	sed "s,dev='/dev/drbd2',file='$PWD/guests/disk'," saved.xml >g2.xml
	grep -q guests/disk g2.xml
	parameter g2 config "$PWD/g2.xml"
	run -0 doctor
	parameter fs device /dev/vg/guests
	run -0 doctor
	without fs-first
	finds guest-disk "no DRBD resource covers disk '$PWD/guests/disk' of guest 'g2'"
}

@test "a guest that libvirt or Xen also starts by itself" {
	a_node
	on_node true
	mkdir -p /etc/libvirt/qemu/autostart
	ln -s /nowhere /etc/libvirt/qemu/autostart/g3.xml
	run -0 doctor
	touch /etc/libvirt/qemu/autostart/g2.xml
	finds autostart "'g2' is also started when 'a' boots, without the cluster"
	[[ $output == *"run:  virsh --connect=qemu:///system autostart --disable g2"* ]] || fail "$output"
	rm -r /etc/libvirt/qemu/autostart
	mkdir -p /etc/xen/auto
	touch /etc/xen/auto/g1.xml
	finds_alone autostart "'g1' is also started when 'a' boots, without the cluster"
	[ ! -e /etc/xen/auto/g1.xml ]
}

# Until it has configured br0, or given up.
networkd() {
	/lib/systemd/systemd-networkd >networkd.out 2>&1 3>&- &
	daemon=$!
	until_true 10 grep -qs ADMIN_STATE=configured "/run/systemd/netif/links/$index"
}
again() {
	kill $daemon
	wait $daemon || true
	rm -f /run/systemd/netif/links/*
	networkd
}

@test "systemd-networkd removes the address at each start, until the command has run" {
	a_node
	on_node true
	index=$(ip -o link show dev br0 | cut -d: -f1)
	mkdir -p /run/systemd/network /run/systemd/netif/{links,leases} /run/udev/data
	chown -R systemd-network /run/systemd/netif
	printf '[Match]\nName=br0\n[Network]\nAddress=192.0.2.7/24\nLinkLocalAddressing=no\nIPv6AcceptRA=no\n' \
		>/run/systemd/network/10-netplan-br0.network
	printf 'I:1000000\nG:systemd\nQ:systemd\nV:1\n' >"/run/udev/data/n$index" # as udev writes it
	networkd
	ip address add 192.0.2.100/24 dev br0
	again
	[[ $(ip address show dev br0) != *192.0.2.100* ]] || fail "$(cat networkd.out)"
	finds_alone address-removed "each start of systemd-networkd, as by an update, removes address 'vip' from 'br0' on 'a'"
	ip address add 192.0.2.100/24 dev br0
	again
	[[ $(ip address show dev br0) == *192.0.2.100* ]] || fail "$(cat networkd.out)"
	folder=/etc/systemd/network/10-netplan-br0.network.d
	printf '[Network]\r\nKeepConfiguration = dhcp\r\n' >$folder/zz.conf
	finds address-removed "each start of systemd-networkd"
	printf '[DHCP]\nCriticalConnection=yes\n' >$folder/relevo.conf
	rm $folder/zz.conf
	run -0 doctor
	rm -r $folder
	kill $daemon
	wait $daemon || true
	rm -f /run/systemd/netif/links/*
	# NetworkManager, by what it writes of each link
	mkdir -p /run/NetworkManager/devices /etc/NetworkManager/conf.d
	printf '[device]\nmanaged=true\n' >"/run/NetworkManager/devices/$index"
	printf '[device-x]\nmatch-device=interface-name:eth9\nignore-carrier=yes\n' >/etc/NetworkManager/conf.d/x.conf
	finds_alone address-removed "NetworkManager, when the link has no carrier for some seconds, removes address 'vip' from 'br0'"
	rm /etc/NetworkManager/conf.d/relevo-br0.conf
	printf '[main]\nignore-carrier=*\n' >/etc/NetworkManager/conf.d/00-server.conf
	run -0 doctor
	rm -r /run/NetworkManager
}

@test "a file that is too large for a CIB is refused without reading it all" {
	truncate -s 200G huge.xml
	for file in huge.xml /dev/zero; do
		run -2 relevo doctor --cib=$file
		[[ $output == *"'$file' has more than 64 MiB"* ]] || fail "$output"
	done
}

@test "DRBD options that can cost data are found, also in common unless the resource overrides them" {
	a_node
	cp r.res plain.res
	printf '%s\n' 'common { disk { no-md-flushes; disk-barrier no; }' \
		'net { after-sb-0pri discard-zero-changes; after-sb-1pri discard-secondary; } }' | cat - plain.res >r.res
	on_node finds drbd-risky-option "DRBD resource 'r2' has options that can cost data: after-sb-1pri discard-secondary, md-flushes no"$'\n'
	echo 'common { disk { disk-drain no; } } resource r1 { disk { disk-drain yes; disk-flushes no; }
		volume 0 { device minor 1; disk /dev/vg/a; meta-disk internal; }
		on a { address 192.0.2.1:7789; } on b { address 192.0.2.2:7789; } }' >r.res
	finds drbd-risky-option "DRBD resource 'r1' has options that can cost data: disk-flushes no"$'\n'
}

@test "a file that CIB_file names is not taken for the cluster" {
	hostname a
	mkdir -p /var/lib/pacemaker/cib
	cp good.xml /var/lib/pacemaker/cib/cib.xml
	property maintenance-mode false
	run relevo doctor
	[[ $output == *"not checked: the other nodes: CIB_file is set, so all this is from a file"* ]] || fail "$output"
	[[ $output != *"(unsaved)"* ]] || fail "$output"
}

@test "exit code by severity, checks that are left out, JSON" {
	without fence-b-elsewhere
	run -1 doctor
	run -0 doctor --least=error
	run -0 doctor --skip=fence-target,mtu
	run -2 doctor --skip=fence-targets
	[[ $output == *"'fence-targets' is not a check (relevo doctor --list has their names)"* ]]
	sed -i $'s/id="fence-b"/id="fence-b\u009b31m"/' cib.xml
	run -1 doctor
	[[ $output == *"fence device 'fence-b\\xc2\\x9b31m'"* ]]
	run -1 doctor --json
	python3 -c 'import json, sys
found = json.load(sys.stdin)
finding, = found["findings"]
assert (finding["check"], finding["severity"]) == ("fence-target", "warning"), finding
assert "fence-b\u009b31m" in finding["what"] and found["warnings"] == 1, found' <<<"$output"
}
