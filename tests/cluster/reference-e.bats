#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: xen
# night: an emulated Xen host with three guests
# alone: the host needs a CPU of its own to keep the cluster's timeouts
# minutes: 120
# reference-e: system E of docs/reference-systems.md, one Xen host, and the daily work on its guests.
load ../support/xen-hosts.bash

NETWORK=10.184.2
# shellcheck disable=SC2034 # xen-hosts.bash reads it
XEN_HOSTS=(a)
OLD=151 NEW=152 FULL=153 LEGACY=154 # the last bytes of the guests' addresses

setup_file() {
	begin_xen_hosts refe
}

in_lab() { # HOST SUBCOMMAND ARGUMENT...
	case $2 in
	add) relevo_on "$@" "${SMALL[@]}" --address=$NETWORK.$OLD/24 ;;
	*) relevo_on "$@" ;;
	esac
}

# The BIOS of an HVM guest reads its kernel from an emulated IDE disk without DMA, at about 30 kB/s.
add_vm() { # VM LAST-BYTE OPTION...
	timed "add $1" relevo_on a add "$1" --image="$IMAGE" "${SMALL[@]}" --address="$NETWORK.$2/24" "${@:3}"
	timed "boot of $1" until_true 450 answers "$2" "$1"
}

pings() { # LAST-BYTE
	on client ping -c 1 -W 2 "$NETWORK.$1" >/dev/null
}

set_role() { # VM ROLE
	on a sh -ec "crm_resource --resource $1 --meta --set-parameter target-role --parameter-value $2
		crm_resource --wait --timeout=600"
}

@test "the page's commands set up a host with a PV guest" {
	timed 'join and add' reference E
	timed 'boot of old' until_true 180 answers $OLD old
	[ "$(guests_of a)" = 'old pv' ]
	await_no_problems a
}

@test "the PV guest is stopped, started, rolled back to a snapshot, and restored from restic" {
	local restic=(--restic=/srv/restic --password-file=/srv/password) before after kept
	before=$(stamp $OLD)
	timed snapshot relevo_on a snapshot old
	until_true 60 has_advanced $OLD "$before"
	after=$(stamp $OLD)
	timed 'stop --force' relevo_on a stop old --force
	[ -z "$(guests_of a)" ]
	timed rollback relevo_on a rollback old
	[ -z "$(guests_of a)" ]
	timed start relevo_on a start old
	until_true 180 has_rebooted $OLD "$after"
	kept=$(last_record a /dev/vg/old "${before% *}")
	((kept >= ${before#* } && kept < ${after#* }))
	relevo_on a snapshot old --delete
	[ "$(volumes_of a)" = old ]

	before=$(stamp $OLD)
	on a sh -ec 'echo secret >/srv/password; restic init --repo=/srv/restic --password-file=/srv/password'
	timed 'backup to restic' relevo_on a backup old "${restic[@]}"
	after=$(stamp $OLD)
	timed 'restore from restic' relevo_on a restore old "${restic[@]}" --replace
	until_true 180 has_rebooted $OLD "$after"
	kept=$(last_record a /dev/vg/old "${before% *}")
	((kept >= ${before#* } && kept < ${after#* }))
	await_no_problems a
}

@test "stop --force ends a PV guest that xl has started behind the cluster's back" {
	lab run a sh -ec 'cat >/etc/xen/stray.cfg; xl create -q /etc/xen/stray.cfg' <<-END
		name = 'stray'
		memory = 96
		kernel = '/srv/guest/kernel'
		ramdisk = '/srv/guest/initrd'
		extra = 'console=hvc0 quiet rdinit=/bin/busybox -- sleep 9999'
	END
	lab run a sh -ec 'cibadmin --create --scope resources --xml-pipe; crm_resource --wait --timeout=300' <<-END
		<primitive id="stray" class="ocf" provider="relevo" type="domain">
		<instance_attributes id="stray-p"><nvpair id="stray-f" name="xmfile" value="/etc/xen/stray.cfg"/></instance_attributes>
		<operations><op id="stray-m" name="monitor" interval="0" timeout="120s"/>
		<op id="stray-s" name="stop" interval="0" timeout="900s"/></operations></primitive>
	END
	[ "$(guests_of a)" = 'old pv stray pv' ]
	timed 'stop --force' relevo_on a stop stray --force --limit=200s
	[ "$(guests_of a)" = 'old pv' ]
	on a sh -ec 'cibadmin --delete --xpath "//primitive[@id=\"stray\"]"; rm /etc/xen/stray.cfg'
}

@test "a guest is HVM by default" {
	add_vm full $FULL
	[ "$(guests_of a)" = 'full hvm old pv' ]
}

@test "remove deletes a guest with its volume and its files" {
	timed remove relevo_on a remove full
	[ "$(guests_of a), $(volumes_of a)" = 'old pv, old' ]
	[ -z "$(on a find /etc/relevo /var/lib/libvirt/images -name 'full*')" ]
}

@test "a guest that xl runs is adopted with its disk" {
	lab run a sh -ec 'cat >/etc/xen/legacy.cfg; lvcreate -qq --yes -n legacy-disk -L 4M vg
		echo payroll | dd of=/dev/vg/legacy-disk conv=fsync status=none
		xl create -q /etc/xen/legacy.cfg' <<-END
		name = 'legacy'
		memory = 96
		kernel = '/srv/guest/kernel'
		ramdisk = '/srv/guest/initrd'
		extra = 'console=hvc0 quiet ip4=$NETWORK.$LEGACY/24'
		disk = [ 'phy:/dev/vg/legacy-disk,xvda,w' ]
		vif = [ 'mac=00:16:3e:00:00:54,bridge=br0' ]
	END
	until_true 60 pings $LEGACY
	timed adoption relevo_on a add legacy --adopt
	until_true 60 pings $LEGACY
	[ "$(guests_of a)" = 'legacy pv old pv' ]
	on a virsh -q -c xen:///system domblklist legacy | grep -E 'xvda +/dev/vg/legacy-disk'
	[ "$(on a head -n 1 /dev/vg/legacy-disk)" = payroll ]
}

@test "a PVH guest is added" {
	add_vm new $NEW --xen=pvh
	[ "$(guests_of a)" = 'legacy pv new pvh old pv' ]
}

@test "status lists the guests, and doctor misses only a time server" {
	await_no_problems a
	for vm in old new legacy; do
		grep -E "^$vm +[a-z]+ +a " "$STATE/status"
	done
	run -1 on a relevo doctor --timeout="$RELEVO_TIMEOUT"
	[[ $output == 'warning (clock)'*'Errors: 0, warnings: 1,'* ]] || fail "$output"
}

@test "console shows what a guest prints" {
	local out=$BATS_TEST_TMPDIR/console
	# shellcheck disable=SC2094 # Ctrl-] follows the output
	{
		until_true 60 grep -qs 'guest counts' "$out"
		printf '\035'
	} | lab run a script -qec "relevo console legacy --timeout=$RELEVO_TIMEOUT" /dev/null >"$out"
	grep 'guest counts' "$out"
}

memory_is_below() { # LAST-BYTE MIB
	local kib
	kib=$(fetch "$1" /size | awk '$1 == "MemTotal:" { print $2 }')
	[ -n "$kib" ] && [ "$kib" -lt $(($2 << 10)) ]
}

@test "change grows the disk and shrinks the memory of a running guest" {
	local before total
	before=$(stamp $NEW)
	total=$(fetch $NEW /size | awk '$1 == "MemTotal:" { print int($2 / 1024) }')
	relevo_on a change new xvda=+8M
	until_true 60 has_disk_size $NEW 48
	relevo_on a change new memory=128M
	until_true 60 memory_is_below $NEW $((total - 16))
	until_true 60 has_advanced $NEW "$before"
}

@test "a restore returns a guest to the moment of its backup" {
	local last kept
	back_up a new $NEW
	last=$(stamp $NEW)
	kept=$(last_record a /srv/copy.raw "${last% *}")
	[ "$kept" -lt "${last#* }" ]
	set_role new Stopped
	timed restore on a relevo restore "$BACKUP" --replace --timeout="$RELEVO_TIMEOUT"
	set_role new Started
	until_true 180 has_rebooted $NEW "$last"
	[ "$(last_record a /dev/vg/new "${last% *}")" = "$kept" ]
}

all_are_back() { # STAMP-OF-OLD STAMP-OF-NEW
	has_rebooted $OLD "$1" && has_rebooted $NEW "$2" && pings $LEGACY
}

@test "after a power cut the guests start again, and have their acknowledged records" {
	local old new
	old=$(stamp $OLD)
	new=$(stamp $NEW)
	lab kill a
	lab on a
	timed 'from power to all guests' until_true 300 all_are_back "$old" "$new"
	has_record a /dev/vg/old "$old"
	has_record a /dev/vg/new "$new"
	await_no_problems a
}
