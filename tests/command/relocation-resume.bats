#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# relocation-resume: relevo drain, move and drill limit and check their live migrations, and can be killed after
# each change of the CIB. The CIB is a file, and crm_simulate carries out the actions after each change.
load ../support/node.bash

OPTIONS=(--yes --timeout=60s)

stand_in() { # NAME: its text on standard input
	{ echo '#!/bin/sh' && cat; } >"bin/$1"
	chmod +x "bin/$1"
}

# The file `failing` has options for crm_simulate. While the file `paused` exists, the cluster does nothing.
# With the file `slow`, it acts only after the command has seen twice that actions are pending.
# `changes` counts the changes, and the command is killed after the one that `kill-after` names.
install_cluster() {
	local tool
	for tool in crm_mon crm_resource crm_attribute; do
		stand_in $tool <<<"CIB_file=\${CIB_file:-$PWD/cib.xml} exec /usr/sbin/$tool \"\$@\""
	done
	stand_in crm_simulate <<-END
		cd $PWD
		if [ -e slow ] && [ "\$1" = --live-check ] && echo >>slow && [ "\$(wc -l <slow)" = 3 ]; then settle; fi
		CIB_file=\${CIB_file:-cib.xml} exec /usr/sbin/crm_simulate "\$@"
	END
	stand_in crm_node <<<"case \$1 in --quorum | -q) echo 1 ;; *) uname -n ;; esac"
	stand_in stonith_admin </dev/null
	stand_in ssh <<<"exit 255"
	stand_in settle <<-END
		cd $PWD
		# Pacemaker orders a failure and the later records of other nodes by their times, in seconds.
		[ ! -s failing ] || sleep 1
		limit=\$(CIB_file=cib.xml /usr/sbin/crm_attribute -qGn migration-limit -d none)
		/usr/sbin/crm_simulate -x cib.xml -S -O next.xml \$(cat failing) |
			awk -v limit=\$limit '/Resource action:/ { print \$4, \$5, \$7, "limit=" (limit + 0) }' >>actions
		mv next.xml cib.xml
	END
	stand_in cibadmin <<-END
		cd $PWD
		$(cibadmin_on_file)
		case \$1 in --modify | --delete-all) ;; *) exit 0 ;; esac
		echo >>changes
		if [ -e slow ]; then : >slow; elif [ ! -e paused ]; then settle; fi
		[ ! -s failing ] || settle
		[ "\$(wc -l <changes)" != "\$(cat kill-after)" ] || kill -KILL "\$(cat pid)"
	END
}

vm() { # NAME MIB
	echo "<primitive id='$1' class='ocf' provider='relevo' type='domain'>
		<utilization id='$1-u'><nvpair id='$1-u1' name='host_memory' value='$2'/></utilization>
		<meta_attributes id='$1-m'><nvpair id='$1-m1' name='allow-migrate' value='true'/>
		<nvpair id='$1-m2' name='resource-stickiness' value='200'/></meta_attributes>
		<operations><op id='$1-o' name='migrate_to' interval='0' timeout='300s'/></operations></primitive>"
}

setup() {
	is_throw_away
	cd "$BATS_TEST_TMPDIR" || return
	hostname a
	mkdir bin
	PATH=$PWD/bin:$PATH
	install_cluster
	cat >cib.xml <<-END
		<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.7' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1' dc-uuid='1'>
		<configuration><crm_config><cluster_property_set id='cib-bootstrap-options'>
		<nvpair id='o1' name='have-watchdog' value='true'/><nvpair id='o2' name='stonith-watchdog-timeout' value='20s'/>
		</cluster_property_set></crm_config><nodes><node id='1' uname='a'/><node id='2' uname='b'/></nodes>
		<resources>$(vm db 16384) $(vm web 8192)</resources><constraints>
		<rsc_location id='db-home' rsc='db' node='a' score='50'/><rsc_location id='web-home' rsc='web' node='a' score='50'/>
		</constraints></configuration><status>
		$(printf "<node_state id='%s' uname='%s' in_ccm='true' crmd='online' join='member' expected='member'/>" 1 a 2 b)
		</status></cib>
	END
	touch failing kill-after
	settle
	: >actions
}

teardown() {
	[ ! -d "$BATS_TEST_TMPDIR/bin" ] || hostname once
}

# The VMs' migrations and starts since the setup, as "db>a db+b": db has left a live, and was started on b.
moves() {
	awk '$2 == "migrate_to" { print $1 ">" $3 } $2 == "start" { print $1 "+" $3 }' actions | sort -s -k1.1,1.2 | xargs
}

limits() {
	awk '$2 == "migrate_to" { print $4 }' actions | sort -u | xargs
}

has_no_trace() {
	run -1 grep 'id="relevo-' cib.xml
}

relocations() { # EXPRESSION about each entry, `it`
	relevo status --json --timeout=60s | python3 -c "import json, sys
for it in json.load(sys.stdin)['relocations']: print($1)"
}

# Fails if the command has ended before that change.
kill_after() { # CHANGE WORD...
	local code=0
	: >changes
	echo "$1" >kill-after
	sh -c 'echo $$ >pid; exec relevo "$@"' sh "${@:2}" "${OPTIONS[@]}" >said 2>&1 || code=$?
	: >kill-after
	[ $code = 137 ]
}

# db is stopped on purpose, and no node may run web.
take_vms_down() {
	crm_resource --resource db --meta --set-parameter target-role --parameter-value Stopped
	cibadmin --create --scope constraints --xml-text "<rsc_location id='nowhere' rsc='web'>
		<rule id='any' score='-INFINITY'><expression id='name' attribute='#uname' operation='defined'/></rule></rsc_location>"
	settle
}

reports_web_down() { # SUBCOMMAND ARGUMENT...
	run -1 relevo "$@" "${OPTIONS[@]}"
	[[ $output == *"'web' runs nowhere"* && $output != *"'db' runs"* && $output != *"has failed back"* ]] || fail "$output"
}

# Runs a command while the cluster stands still, until it has written its constraints.
begin_paused() { # WORD...
	touch paused
	env --default-signal=INT relevo "$@" "${OPTIONS[@]}" >said 2>&1 3>&- &
	command=$!
	until_true 30 grep -q -- '-marker"' cib.xml
}

interrupt() { # SIGNAL
	kill "-$1" $command
	wait $command || true
}

continue_cluster() {
	rm paused
	settle
}

# Kills the command after each of its changes in turn, and repeats it. It ends as one that was not interrupted.
survives_each_kill() { # LEAST-CHANGES MOVES WORD...
	local change=1 expected
	cp cib.xml before.xml
	touch slow
	relevo "${@:3}" "${OPTIONS[@]}"
	expected=$(grep -o 'id="relevo-[^"]*"' cib.xml | sort)
	while cp before.xml cib.xml && : >actions && kill_after $change "${@:3}"; do
		cp cib.xml killed.xml
		if grep -q 'id="relevo-dr' killed.xml; then
			[[ $(relocations "it['state']") =~ ^(interrupted|drained)$ ]] || fail "status hides change $change"
		fi
		# A drill that has removed its constraints is over, and the same command would begin another.
		if [[ $3 != drill || ! -s actions ]] || grep -q 'id="relevo-' killed.xml; then
			run relevo "${@:3}" "${OPTIONS[@]}"
			[[ $status = 0 || $status$output = 1*"interrupted drill has failed back"* ]] || fail "$status: $output"
		fi
		[ "$(moves)" = "$2" ] || fail "after change $change: $(moves); $output"
		[ "$(grep -o 'id="relevo-[^"]*"' cib.xml | sort)" = "$expected" ] || fail "after change $change: $(<cib.xml)"
		change=$((change + 1))
	done
	((change > $1)) || fail "only $((change - 1)) changes: $(<said)"
}

# bats test_tags=night
@test "a drain and its end migrate one VM at a time, with an estimate and progress, and status shows the drain" {
	run -0 relevo drain a "${OPTIONS[@]}"
	# 24 GiB take 206 s on Gigabit Ethernet.
	[[ $output == *"2 VMs migrate, 1 at a time, in about 3 min"*"24 GiB"*"arrived on b (2 of 2)"* ]] || fail "$output"
	[[ $output != *"may be restarted"* ]] || fail "$output"
	run -0 relevo status --timeout=60s
	[[ $output == *"relevo drain a --end"* ]] || fail "$output"
	[ "$(relocations "it['kind'], it['name'], it['state'], it['finish_command']")" = "drain a drained relevo drain a --end" ]
	run -0 relevo drain a --end "${OPTIONS[@]}"
	[ "$(moves) $(limits)" = "db>a db>b web>a web>b limit=1" ] || fail "$(<actions)"
	has_no_trace
}

@test "a limit that the administrator has set stays, and the plan names the VMs that it puts at risk" {
	crm_attribute --name migration-limit --update 2
	crm_resource --resource web --utilization --set-parameter host_memory --parameter-value 12288
	run -2 relevo drain a --limit=1m --timeout=60s </dev/null
	[[ $output == *"2 at a time"*"db may be restarted"*"--limit="* ]] || fail "$output"
	[ "$(grep -c 'may be restarted' <<<"$output")" = 1 ]
	run -0 relevo drain a "${OPTIONS[@]}"
	[ "$(limits) $(crm_attribute -qGn migration-limit)" = "limit=2 2" ]
}

@test "a VM that a drain has restarted is named, and the exit code is 1" {
	echo --op-fail=web_migrate_to_0@a=1 >failing
	run -1 relevo drain a "${OPTIONS[@]}"
	[[ $output == *"web was RESTARTED"*"'web' could not be live-migrated"* && $output != *"'db'"* ]] || fail "$output"
	[[ $(moves) == *web+b* ]]
	run -1 relevo status --timeout=60s
	[[ $output == *"! web: a live migration failed on a"* && $output != *"! db"* ]] || fail "$output"
}

@test "an expired migration failure stays a problem if no recovery has followed it" {
	crm_attribute --type rsc_defaults --name failure-timeout --update 180s
	key=1:1:0:00000000-0000-0000-0000-000000000000
	record="<lrm_rsc_op id='web_migrate_to_0' operation_key='web_migrate_to_0' operation='migrate_to' interval='0' \
		on_node='a' migrate_source='a' migrate_target='b' call-id='99' rc-code='1' op-status='0' transition-key='$key' \
		transition-magic='0:1;$key' last-rc-change='$((EPOCHSECONDS - 300))' exec-time='290000'/>"
	sed -i "0,/<lrm_rsc_op id=.web_last_0.*operation=.start.*/s||&$record|" cib.xml
	[[ $(crm_simulate --xml-file cib.xml --run) != *Recover* ]]
	run -1 relevo status --timeout=60s
	[[ $output == *"! web: not monitored since"*"may run on b"* ]] || fail "$output"
	run -1 relevo status --json --timeout=60s
	[[ $output == *'"command":"relevo start web"'* ]] || fail "$output"
	crm_attribute --node a --lifetime reboot --name 'last-failure-web#migrate_to_0' --update "$EPOCHSECONDS"
	crm_attribute --node a --lifetime reboot --name 'fail-count-web#migrate_to_0' --update 1
	[[ $(crm_simulate --xml-file cib.xml --run) == *Recover* ]]
	run -1 relevo status --timeout=60s
	[[ $output == *"! web: a live migration failed on a"* ]] || fail "$output"
	sed -i '/#migrate_to_0/d; s/exec-time="290000"/exec-time="0"/; s/call-id="99"/call-id="0"/' cib.xml
	run -0 relevo status --timeout=60s
}

# bats test_tags=night
@test "a migration that failed on its target is a problem until the failure-timeout, and is listed afterwards" {
	crm_attribute --type rsc_defaults --name failure-timeout --update 1h
	echo --op-fail=db_migrate_from_0@b=1 >failing
	run -1 relevo move db b "${OPTIONS[@]}"
	run -1 relevo status --timeout=60s
	[[ $output == *"! db: a live migration failed on b"* ]] || fail "$output"
	sed -i "/db_migrate_from_0/s/last-rc-change=\"[0-9]*\"/last-rc-change=\"$(($(date +%s) - 3700))\"/" cib.xml
	run -0 relevo status --timeout=60s
	[[ $output == *"(db: a live migration failed on b"* ]] || fail "$output"
	sed -i '/db_migrate_from_0/{s/rc-code="1"/rc-code="193"/; s/op-status="[0-9]*"/op-status="-1"/}' cib.xml
	run relevo status --timeout=60s
	[[ $output != *"migration failed"* ]] || fail "a pending one: $output"
}

# bats test_tags=night
@test "an interrupted drain is a problem in the metrics and the dashboard, and a running one is not" {
	begin_paused drain a
	run -0 relevo status --timeout=60s
	interrupt KILL
	continue_cluster
	run -1 relevo status --html --timeout=60s
	[[ $output == *"a drain was interrupted"*"relevo drain a"* ]] || fail "$output"
	relevo metrics --timeout=60s | grep -x 'relevo_cluster_problems.* 1'
	relevo drain a "${OPTIONS[@]}"
	run -0 relevo status --timeout=60s
}

# bats test_tags=night
@test "so is one that is restarted in a failback, in a drill, or while no command is watching" {
	cp cib.xml before.xml
	relevo drain a "${OPTIONS[@]}"
	echo --op-fail=db_migrate_to_0@b=1 >failing
	run -1 relevo drain a --end "${OPTIONS[@]}"
	[[ $output == *"'db' could not be live-migrated"* && $output != *"'web'"* ]] || fail "$output"
	has_no_trace

	cp before.xml cib.xml
	echo --op-fail=web_migrate_to_0@a=1 >failing
	run -1 --separate-stderr relevo drill move web --folder="$PWD/drills" --json "${OPTIONS[@]}"
	python3 -c "import json, sys; assert json.load(sys.stdin)['services'][0]['how'] == 'restart'" <<<"$output"

	cp before.xml cib.xml
	kill_after 2 drain a
	run -1 relevo drain a "${OPTIONS[@]}"
	[[ $output == *"'web' could not be live-migrated"* ]] || fail "$output"
	run -0 relevo drain a "${OPTIONS[@]}"
}

# bats test_tags=night
@test "an interrupted failback is shown, and does not block a drain once the VMs have arrived" {
	relevo drain a "${OPTIONS[@]}"
	begin_paused drain a --end
	until_true 30 eval '! grep -q relevo-drain- cib.xml'
	interrupt INT
	[ "$(relocations "it['kind'], it['state'], it['finish_command']")" = "failback interrupted relevo drain a --end" ]
	continue_cluster
	run -0 relevo drain a "${OPTIONS[@]}"
	[ "$(moves)" = "db>a db>b db>a web>a web>b web>a" ] || fail "$(moves)"
}

@test "a drain whose target has failed before any VM left ends without that host" {
	begin_paused drain a
	interrupt KILL
	sed -i -E '/<node_state[^>]*uname="b"/{s/in_ccm="true"/in_ccm="false"/; s/crmd="online"/crmd="offline"/; s/"member"/"down"/g}' cib.xml
	continue_cluster
	relevo drain a --end --limit=5s "${OPTIONS[@]}"
	has_no_trace
	[ -z "$(moves)" ]
}

# bats test_tags=night
@test "a move under way refuses others; after its interruption, the way back waits for it" {
	begin_paused move web b
	[ "$(relocations "it['state'], it['node'], it['finish_command']")" = "running a relevo move web b" ]
	run -2 relevo move web a "${OPTIONS[@]}"
	interrupt KILL
	relevo move web a "${OPTIONS[@]}" >said 2>&1 3>&- &
	until_true 30 grep -q Waiting said
	continue_cluster
	wait $! || fail "$(<said)"
	[ "$(moves)" = "web>a web>b" ] || fail "$(moves)"
	has_no_trace
}

# bats test_tags=night
@test "a service that Pacemaker is about to move is not on its target already" {
	crm_resource --ban --resource web --node a
	relevo move web a "${OPTIONS[@]}" >said 2>&1 3>&- &
	until_true 30 grep -q Waiting said
	settle
	wait $! || code=$?
	[ "${code-}" = 2 ] || fail "$(<said)"
}

# bats test_tags=night
@test "a drain that is resumed during a migration announces no restart, and changes nothing" {
	begin_paused drain a
	interrupt INT
	[ "$(relocations "it['finish_command'], it['cancel_command']")" = "relevo drain a relevo drain a --end" ]
	/usr/sbin/crm_simulate -x cib.xml -S -O next.xml >/dev/null
	python3 - <<-'END'
		import xml.etree.ElementTree as xml
		tree, after = xml.parse("cib.xml"), xml.parse("next.xml")
		history = ".//node_state[@uname='a']//lrm_resource[@id='web']"
		tree.find(history).append(after.find(history + "/*[@operation='migrate_to']"))
		tree.write("cib.xml")
	END
	: >changes
	run -1 relevo drain a --limit=1s "${OPTIONS[@]}"
	[[ $output != *"stops on"* && ! -s changes ]] || fail "$output"
	continue_cluster
	run -0 relevo drain a "${OPTIONS[@]}"
	[[ $(moves) != *+* ]] || fail "$(moves)"
}

# bats test_tags=night
@test "an interrupted drill keeps other commands waiting until relevo drill --end, also from another host" {
	kill_after 2 drill site a --folder="$PWD/drills"
	hostname b
	[ "$(relocations "it['kind'], it['state'], it['finish_command']")" = "drill unfinished relevo drill --end" ]
	run -2 relevo drain b "${OPTIONS[@]}"
	[[ $output == *"relevo drill --end"* ]] || fail "$output"
	run -2 relevo drill site a --folder="$PWD/drills" "${OPTIONS[@]}"
	run -2 relevo drill --end --timeout=60s </dev/null
	run -0 relevo drill --end "${OPTIONS[@]}"
	[ "$(moves) $(limits)" = "db>a db>b web>a web>b limit=1" ] || fail "$(<actions)"
	has_no_trace
	run -0 relevo drill --end --timeout=60s
}

@test "relevo drill --end fails for a VM that cannot start, but not for one that was stopped, also after the expiry" {
	kill_after 2 drill site a --folder="$PWD/drills"
	take_vms_down
	sed -E 's/ (start|end)="2[0-9]{3}-/ \1="2001-/g' cib.xml >expired.xml
	reports_web_down drill --end
	has_no_trace
	mv expired.xml cib.xml
	reports_web_down drill --end
	has_no_trace
}

@test "a service that waits for a stopped member of its group is not reported as down" {
	cibadmin --create --scope resources --xml-text "<group id='pair'>$(printf "<primitive id='%s' class='ocf' provider='pacemaker' type='Dummy'/>" first second)</group>"
	cibadmin --create --scope constraints --xml-text "<rsc_location id='pair-home' rsc='pair' node='a' score='INFINITY'/>"
	settle
	kill_after 2 drill site a --folder="$PWD/drills"
	crm_resource --resource first --meta --set-parameter target-role --parameter-value Stopped
	take_vms_down
	reports_web_down drill --end
	[[ $output != *"'first' runs"* && $output != *"'second' runs"* ]] || fail "$output"
}

@test "the repetition of an interrupted relevo drain --end fails for a VM that cannot start" {
	relevo drain a "${OPTIONS[@]}"
	kill_after 2 drain a --end
	take_vms_down
	reports_web_down drain a --end
}

@test "a failback does not wait for a VM that the administrator stops meanwhile" {
	relevo drain a "${OPTIONS[@]}"
	touch paused
	relevo drain a --end "${OPTIONS[@]}" --limit=20s >said 2>&1 3>&- &
	local failback=$!
	# The removal of the drain is the command's last write before it waits.
	until_true 30 eval '! grep -q relevo-drain- cib.xml'
	crm_resource --resource db --meta --set-parameter target-role --parameter-value Stopped
	settle
	wait $failback || fail "$(<said)"
}

@test "a failback that times out names the VM that runs nowhere" {
	relevo drain a "${OPTIONS[@]}"
	take_vms_down
	reports_web_down drain a --end --limit=1s
}

# bats test_tags=night
@test "what a move on another host or of an older release has left is shown, and removed by the next command" {
	local marker
	kill_after 1 move web b
	hostname b
	cp cib.xml before.xml
	for marker in kept deleted; do
		cp before.xml cib.xml
		[ $marker = kept ] || cibadmin --delete --xml-text '<rsc_location id="relevo-drill-marker"/>'
		[ "$(relocations "it['state'], it['finish_command']")" = "unfinished relevo move web b" ]
		run -0 relevo move db b "${OPTIONS[@]}"
		has_no_trace
	done
}

# bats test_tags=night
@test "the failback of an older release is finished by the same command" {
	relevo drain a "${OPTIONS[@]}"
	kill_after 3 drain a --end
	cibadmin --delete --xml-text '<rsc_location id="relevo-drill-marker"/>'
	[ "$(relocations "it['finish_command']")" = "relevo drain a --end" ]
	run -0 relevo drain a --end "${OPTIONS[@]}"
	has_no_trace
}

# bats test_tags=night
@test "a restart is named even after the constraints have expired" {
	echo --op-fail=web_migrate_to_0@a=1 >failing
	kill_after 1 move web b
	sed -i 's/last-rc-change="[0-9]*"/last-rc-change="1000"/; s/ end="[^"]*"/ end="2001-01-01T00:00:00Z"/' cib.xml
	[ -z "$(relocations it)" ]
	run -1 relevo move web b "${OPTIONS[@]}"
	[[ $output == *"'web' could not be live-migrated"* ]] || fail "$output"
	has_no_trace
}

# bats test_tags=night
@test "an expired failback names the VMs that have not returned" {
	relevo drain a "${OPTIONS[@]}"
	touch paused
	kill_after 3 drain a --end
	sed -i 's/ end="[^"]*"/ end="2001-01-01T00:00:00Z"/' cib.xml
	run -1 relevo drain a --end "${OPTIONS[@]}"
	[[ $output == *"'db' has not returned"* ]] || fail "$output"
}

# bats test_tags=night
@test "a limit that is set during a drain stays" {
	kill_after 2 drain a
	run relevo doctor --cib=cib.xml
	[[ $output == *"hint (migration-limit)"* ]] || fail "$output"
	crm_attribute --name migration-limit --update 1
	run -0 relevo drain a "${OPTIONS[@]}"
	[ "$(crm_attribute -qGn migration-limit)" = 1 ]
}

# bats test_tags=night
@test "Ctrl-C in a drill leaves the constraints as they are until the migrations have ended" {
	begin_paused drill site a --folder="$PWD/drills"
	: >changes
	kill -INT $command
	until_true 30 grep -q "cannot be cancelled" said
	[ ! -s changes ]
	continue_cluster
	wait $command || [ $? = 1 ]
	[ "$(moves)" = "db>a db>b web>a web>b" ] || fail "$(moves)"
	has_no_trace
}

# bats test_tags=night
@test "a migration that another service waits for comes before the VMs" {
	cibadmin --modify --allow-create --scope resources --xml-text "<resources><group id='site'>
		<primitive id='vip' class='ocf' provider='relevo' type='vip'><meta_attributes id='vip-m'>
		<nvpair id='vip-m1' name='allow-migrate' value='true'/></meta_attributes></primitive>
		<primitive id='server' class='ocf' provider='pacemaker' type='Dummy'/></group></resources>"
	cibadmin --modify --allow-create --scope constraints \
		--xml-text "<constraints><rsc_location id='site-home' rsc='site' node='a' score='50'/></constraints>"
	run relevo doctor --cib=cib.xml
	[[ $output == *"hint (migration-priority)"*"--resource site --meta --set-parameter priority"* ]] || fail "$output"
	: >actions
	run -0 relevo drain a "${OPTIONS[@]}"
	run -0 relevo drain a --end "${OPTIONS[@]}"
	[ "$(awk '$2 == "migrate_to" { print $1 }' actions | xargs)" = "vip db web vip db web" ] || fail "$(<actions)"
	has_no_trace
}

# bats test_tags=night
@test "the estimate uses the slowest card below the source's bridge" {
	local net=/sys/class/net/lo
	mount -t tmpfs none /sys/class/net
	mkdir -p $net/lower_tap0 $net/lower_bond0/lower_eth{0,1,2}/device
	echo 20000 | tee $net/speed $net/lower_bond0/speed
	echo 10 >$net/lower_tap0/speed
	echo 10000 >$net/lower_bond0/lower_eth0/speed
	echo 2500 >$net/lower_bond0/lower_eth1/speed
	echo -1 >$net/lower_bond0/lower_eth2/speed
	stand_in getent <<<"echo 127.0.0.1 STREAM"
	run relevo drain a --timeout=60s </dev/null
	umount -l /sys/class/net
	[[ $output == *"in about 1 min"*"a link of 2500 Mbit/s"* ]] || fail "$output"
}

# bats test_tags=night
@test "another host asks by ssh whether the first command still runs" {
	stand_in ssh <<<"while [ \$1 != -- ]; do shift; done; exec sh -c \"\$3\""
	begin_paused drill site a --folder="$PWD/drills"
	hostname b
	run -2 relevo drill --end "${OPTIONS[@]}"
	interrupt KILL
	continue_cluster
	run -0 relevo drill --end --timeout=60s </dev/null
	has_no_trace
}

# bats test_tags=night
@test "a drain is completed after a kill at each step" {
	survives_each_kill 4 "db>a web>a" drain a
}

# bats test_tags=night
@test "the end of a drain is completed after a kill at each step" {
	relevo drain a "${OPTIONS[@]}"
	survives_each_kill 5 "db>b web>b" drain a --end
}

# bats test_tags=night
@test "a move is completed after a kill at each step" {
	relevo move db b "${OPTIONS[@]}"
	relevo move web b "${OPTIONS[@]}"
	survives_each_kill 4 "db>b web>b" move --home
}

# bats test_tags=night
@test "a drill is completed after a kill at each step" {
	survives_each_kill 6 "db>a db>b web>a web>b" drill site a --folder="$PWD/drills"
}

# bats test_tags=night
@test "a drain waits until the records of an earlier migration can be deleted, or warns" {
	relevo drain a "${OPTIONS[@]}"
	relevo drain a --end "${OPTIONS[@]}"
	cp cib.xml before.xml
	# As in a busy cluster of Pacemaker 2.1.7, the first deletions have no effect.
	# shellcheck disable=SC2016 # for the stand-in's shell
	sed -i '2a case $* in --delete-all*_migrate_from_0*) echo >>tries; [ $(wc -l <tries) -gt $BUSY ] || exit 0 ;; esac' bin/cibadmin
	BUSY=2 run -0 relevo drain a "${OPTIONS[@]}"
	[[ $(wc -l <tries) == 4 && $output != *warning* ]] || fail "$(wc -l <tries): $output"
	cp before.xml cib.xml
	BUSY=999 run relevo drain a "${OPTIONS[@]}"
	[[ $output == *warning*"pending actions"* ]] || fail "$output"
}

@test "a host is not drained while a restore runs on it, even if that begins at the prompt" {
	local name=relevo-unfinished-vm.web.restore
	stand_in attrd_updater <<<"echo \"name=\\\"x\\\" value=\\\"1 \$(date +%s) 1\\\"\""
	cp cib.xml idle.xml
	crm_attribute --set-name $name --name $name --update "1 time=1 host=a subject=web word=restore word=/backup"
	run -2 relevo drain a "${OPTIONS[@]}"
	[[ $output == "relevo: not now: relevo restore is changing 'web' on a (wait for it)" ]] || fail "$output"
	run -2 relevo drill site a --folder="$PWD" "${OPTIONS[@]}"
	[[ $output == *"relevo restore is changing 'web' on a"* ]] || fail "$output"
	run -0 relevo drain b "${OPTIONS[@]}"
	mv cib.xml busy.xml
	cp idle.xml cib.xml
	{ until_true 30 grep -q 'depend on' said && cp busy.xml cib.xml && echo y; } |
		script -qfec "relevo drain a --timeout=60s" said >/dev/null || true
	grep -q "relevo restore is changing 'web' on a" said || fail "$(cat said)"
	[ -z "$(moves)" ]
}

@test "a node may be named in any letter case, and with its domain" {
	run -0 relevo move web B.example.org "${OPTIONS[@]}"
	[[ $output == *"web runs on b."* ]] || fail "$output"
	run -0 relevo drain A "${OPTIONS[@]}"
	run -2 relevo move web a "${OPTIONS[@]}"
	[[ $output == *"'a' is drained (relevo drain a --end"* ]] || fail "$output"
	run -0 relevo drain a.example.org --end "${OPTIONS[@]}"
	has_no_trace
}
