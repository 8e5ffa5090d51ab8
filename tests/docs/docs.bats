#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# docs: what README and the pages of docs/ have a reader type, copy or follow. tutorial.bats types two-sites.md.
load ../support/alone.bash

PAGES="python3 -B $TESTS/support/pages.py"

setup() {
	cd "$BATS_TEST_TMPDIR"
}

# What pacemaker, corosync, libvirt, systemd or this project's make call so, and the disk of an example.
is_others() { # NAME
	[[ " interval timeout role provider type priority critical influence vda vdb check disk net cpu firmware after replica pin hosts apart zone home iso cdrom live certificate port to tcp address dom0_mem mode bridge startupPolicy on_crash io cache rerror_policy discard vers OCF_CHECK_LEVEL OCF_TRACE_RA OCF_TRACE_FILE
		OCF_EXIT_REASON_PREFIX SBD_DELAY_START CIB_file KeepConfiguration Restart pcmk_delay_base pcmk_delay_max LAB KEEP ONLY PART CUTS ROUNDS RUNS MINUTES SEED FIRST REPLAY AGAIN FILTER BUSY DESTDIR PREFIX CFLAGS " == *[[:space:]]"$1"[[:space:]]* ]]
}

parameters() {
	local program
	for program in "$AGENTS"/*; do
		"$program" meta-data
	done | grep -oP '<parameter name="\K[^"]+'
	for program in /usr/sbin/fence_{ipmi,bmc,domain,pill,ring}; do
		"$program" -o metadata
	done | grep -oP '<parameter name="\K[^"]+'
	ringd --help | grep -oP '^ .*--\K[a-z-]+' | tr - _
}

@test "every link leads somewhere, and README lists every page" {
	run -0 $PAGES links
	[ -z "$output" ] || fail "$output"
}

copy_manual() {
	mkdir -p tests/support
	cp -r "$TESTS"/../{README.md,CHANGES.md,docs} .
	cp "$TESTS"/support/pages.py tests/support
}

@test "a link that leads nowhere is found" {
	copy_manual
	echo '[x](nowhere.md), [y](#no-heading)' >>docs/xen.md
	run -0 python3 -B tests/support/pages.py links
	[[ $output == *"xen.md: nowhere.md"* && $output == *"xen.md: #no-heading"* ]] || fail "$output"
}

@test "the former names of pages are links to existing pages in the packages" {
	cd "$TESTS/.."
	while read -r page former; do
		[[ -f docs/${page##*/} && ! -e docs/${former##*/} ]] || fail "$former"
	done <packaging/debian/relevo.links
}

@test "the manual has at most 30 pages" {
	pages=("$TESTS"/../docs/*.md)
	((${#pages[@]} <= 30))
}

@test "each manual page has all words of its notes, and is clean troff" {
	for notes in "$TESTS"/../man/*.md; do
		page=$(ls /usr/share/man/man[78]/"$(basename "$notes" .md)".[78])
		run -0 groff -man -ww -z "$page"
		[ -z "$output" ] || fail "$output"
		groff -man -Tascii -P-cbou -rLL=2000n -rHY=0 "$page" >text
		run -1 grep -F -e '`' -e '**' -e '|---' text
		grep -oE '[A-Za-z]{4,}' text | sort -uf >shown
		# The heading of a table's first column is left out, and with two columns that of the second too.
		run -1 grep -vixFf shown <(tac "$notes" | sed '/^|---/,+1d; /^```/d' | grep -oE '[A-Za-z]{4,}')
	done
}

@test "every picture is whole, and shown by a page" {
	[ -n "$(ls "$TESTS"/../docs/*.svg)" ]
	for picture in "$TESTS"/../docs/*.svg; do
		xmllint --noout "$picture"
		grep -qE "!\[.+\]\((docs/)?${picture##*/}\)" "$TESTS"/../{README.md,docs/*.md} || fail "$picture"
	done
}

@test "every parameter that the text names is one" {
	parameters >known
	[ "$(wc -l <known)" -gt 150 ]
	$PAGES settings >named
	[ "$(wc -l <named)" -gt 40 ]
	while read -r name; do
		grep -qx "$name" known || is_others "$name" || fail "no program has a parameter '$name'"
	done <named
}

@test "every option of relevo, suite, target of make and installed file that the pages name is there" {
	local kind name option
	$PAGES named >named
	[ "$(cut -d' ' -f1 named | sort | uniq -c | awk '$1 > 6' | wc -l)" = 4 ]
	while read -r kind name option; do
		case $kind in
		option) relevo "$name" --help | grep -qE -- "$option\b" ;;
		suite) is_suite "$name" ;;
		target) grep -qE "^([a-z -]* )?$name( [a-z -]*)?:" "$TESTS/../Makefile" ;;
		file) [ -e "$name" ] ;;
		esac || fail "$kind $name $option"
	done <named
}

@test "each decision is where the page on development says" {
	cd "$TESTS/.."
	run -0 sed -nE 's/^\|.*\| `([^`]+\.c)` \| `(\w+)\(\)` \|$/\1 \2/p' docs/development.md
	((${#lines[@]} >= 5))
	while read -r file name; do
		grep -qE "^[a-z].*\b$name\(" "$file" || fail "$file has no $name()"
	done <<<"$output"
}

# bats test_tags=night
@test "each single file to copy loads into a cluster that has nothing yet" {
	for file in cluster balancers balancer-pair; do
		python3 -B "$TESTS/support/cib.py" empty a b c >$file.xml
		CIB_file=$PWD/$file.xml crm configure load update "$EXAMPLES/$file.crm" </dev/null \
			>said 2>&1 || fail "$file: $(cat said)"
		run -1 grep ERROR said
		CIB_file=$PWD/$file.xml relevo doctor >said || fail "$file: $(cat said)"
	done
}

# bats test_tags=night
@test "crm takes every configuration, and pacemaker has nothing to say against it" {
	$PAGES blocks crm .
	[ "$(ls | wc -l)" -ge 9 ]
	online=$(printf '<node_state id="%s" uname="%s" in_ccm="true" crmd="online" join="member" expected="member"/>' \
		1 a 2 b 3 c)
	python3 -B "$TESTS/support/cib.py" empty a b c |
		sed "s|<cib |&have-quorum='1' |; s|<status/>|<status>$online</status>|" >empty.xml
	CIB_file=$PWD/empty.xml crm configure primitive fence stonith:fence_ipmi params ip=192.0.2.23 \
		username=cluster password_file=/etc/relevo/bmc-c pcmk_host_list=c op monitor interval=60s
	for block in *-[0-9]; do
		cp empty.xml "$block.xml"
		export CIB_file=$PWD/$block.xml
		crm configure load update "$block" >"$block.said" 2>&1 || fail "$block: $(cat "$block.said")"
		run -1 grep -E 'ERROR|WARNING' "$block.said"
		[ "$(crm configure show | grep -c '^primitive')" = $(($(grep -c '^primitive' "$block") + 1)) ]
		run crm_verify -VV --xml-file "$CIB_file"
		[ "$status$output" = 0 ] || fail "$block: $output"
	done
}

# A line "# COMMAND", and below it what the command prints.
@test "what is typed at a shell prints what the page shows" {
	$PAGES blocks console .
	[ "$(ls | wc -l)" -ge 1 ]
	for block in *; do
		while IFS= read -r command; do
			echo "# $command"
			bash -c "$command" 2>/dev/null
		done < <(sed -n 's/^# //p' "$block") >"$block.said"
		diff "$block" "$block.said"
	done
}

# The blocks of docs/replace-an-agent.md: the second tries the new agent, the next two replace the old one, the
# last is the way back.
# bats test_tags=night
@test "an agent is replaced as the page says, and back, and the address stays" {
	$PAGES blocks sh .
	begin_cluster "$NETWORK"
	crm_attribute --name stonith-enabled --update false
	cibadmin --delete --xml-text '<primitive id="fencing"/>' # this node has no switch
	cibadmin --create --scope resources --xml-text '<primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
		<instance_attributes id="v"><nvpair id="v-ip" name="ip" value="192.0.2.10"/><nvpair id="v-nic" name="nic" value="eth0"/>
		<nvpair id="v-length" name="cidr_netmask" value="24"/></instance_attributes>
		<operations><op id="v-monitor" name="monitor" interval="10s"/></operations></primitive>'
	until_true 60 eval 'crm_mon -1 | grep "(ocf:heartbeat:IPaddr2):.*Started"'
	crm_resource --wait --timeout=120s
	run -0 bash replace-an-agent-2
	[ "$output" = $'fits\n0' ] || fail "$output"
	ip -o monitor address >changes 3>&- &
	run ! bash -c "$(sed 's/^id=vip/id=misspelt/' replace-an-agent-3)"
	[ "$(crm_attribute --name maintenance-mode --query --quiet)" = true ]
	for block in 3 4; do
		bash -e replace-an-agent-$block
		crm_mon -1 | grep "(ocf:relevo:vip):.*Started"
		[ "$(cibadmin --query --scope resources | grep -cE '"(ignore|false)"')" = $((block == 4 ? 2 : 0)) ]
		if ((block == 4)); then
			[ "$(crm_resource --resource vip --get-parameter check_link_status)" = ignore ]
			[ "$(crm_resource --resource vip --get-parameter kill_connections)" = false ]
		fi
		bash -e replace-an-agent-5
		[[ ! $(crm_resource --resource vip --query-xml) =~ check_link_status|kill_connections ]]
		crm_mon -1 | grep "(ocf:heartbeat:IPaddr2):.*Started"
	done
	crm_resource --wait --timeout=120s
	kill $!
	end_cluster
	[ ! -s changes ] || fail "$(cat changes)"
}
