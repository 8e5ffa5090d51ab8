#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# watchdog-cluster: the steps of relevo join and relevo leave that change the CIB for watchdog
# fencing. Each step runs on one host, and can be repeated.
# usage: watchdog-cluster begin SECONDS   maintenance mode; records the watchdog timeout to come, or 0
#        watchdog-cluster disarm          Pacemaker no longer relies on the watchdogs
#        watchdog-cluster settle          until the end of maintenance mode would move nothing
#        watchdog-cluster arm WAIT        the fencing levels are on standard input
#        watchdog-cluster levels          replaces only the fencing levels
#        watchdog-cluster end
set -eu

PENDING=relevo-watchdog-pending
SAVED_POLICY=relevo-leave-policy # by an interrupted join or leave, which has set freeze
OWN="[starts-with(@id,'relevo-watchdog-')]"
SETTLE_SECONDS=90

set_option() { # NAME VALUE
	crm_attribute --type crm_config --name "$1" --update "$2" >/dev/null
}

get_option() { # NAME
	crm_attribute --type crm_config --name "$1" --query --quiet 2>/dev/null || :
}

delete_option() { # NAME
	[ -z "$(get_option "$1")" ] || crm_attribute --type crm_config --name "$1" --delete >/dev/null
}

delete_all() { # XPATH
	! cibadmin --query --xpath "$1" >/dev/null 2>&1 || cibadmin --delete-all --force --xpath "$1"
}

disarm() {
	delete_all "//fencing-level[@devices='watchdog'] | //fencing-level$OWN"
	delete_all "//instance_attributes$OWN | //meta_attributes$OWN"
	delete_option fencing-watchdog-timeout
	delete_option stonith-watchdog-timeout
	saved=
	[ "$(get_option no-quorum-policy)" != freeze ] || saved=$(get_option $SAVED_POLICY)
	case ${saved:-$(get_option no-quorum-policy)} in
	suicide | fence) set_option no-quorum-policy stop ;;
	*) [ -z "$saved" ] || set_option no-quorum-policy "$saved" ;;
	esac
	delete_option $SAVED_POLICY
}

# Pacemaker 3, feature set 3.20, calls it "fence" and warns of the older name.
self_fencing_policy() {
	if cibadmin --query --xpath /cib --no-children | grep -Eq 'crm_feature_set="3\.1?[0-9]\.'; then
		echo suicide
	else
		echo fence
	fi
}

replace_levels() { # XML
	delete_all "//fencing-level$OWN"
	printf '%s\n' "$1" | cibadmin --modify --allow-create --xml-pipe
}

# With any other policy sbd learns of the lost quorum only after an election, which can take longer
# than the wait. The wait comes before the levels, which would fail without it.
arm() { # WAIT
	levels=$(cat)
	set_option no-quorum-policy "$(self_fencing_policy)"
	if [ -n "$(get_option fencing-watchdog-timeout)" ]; then
		set_option fencing-watchdog-timeout "$1"
	else
		set_option stonith-watchdog-timeout "$1"
	fi
	replace_levels "$levels"
}

# The first action that would interrupt a resource if maintenance mode ended now. A restart of
# Pacemaker erases the node's transient attributes, and agents need a moment to set them again.
find_interruption() {
	cibadmin --query >"$copy"
	CIB_file=$copy crm_attribute --type crm_config --name maintenance-mode --update false >/dev/null
	summary=$(crm_simulate --xml-file "$copy" --run 2>/dev/null)
	printf '%s\n' "$summary" | sed -En 's/^ *\* ((Move|Migrate|Stop|Demote|Restart|Recover|Re-promote|Fence) .*)/\1/p' |
		tr -s ' ' | head -n 1
}

has_probed() {
	dc=$(crm_mon -1 --output-as=xml | sed -n 's/.*<current_dc .* name="\([^"]*\)".*/\1/p')
	[ -n "$dc" ] && crmadmin --status "$dc" 2>&1 | grep -q S_IDLE
}

settle() {
	copy=$(mktemp)
	trap 'rm -f "$copy"' EXIT
	end=$(($(date +%s) + SETTLE_SECONDS))
	action='the cluster is still busy'
	while [ "$(date +%s)" -lt $end ]; do
		if has_probed; then
			action=$(find_interruption)
			[ -n "$action" ] || return 0
		fi
		sleep 1
	done
	echo "the cluster stays in maintenance mode: $action (to end maintenance mode anyway, run: crm_attribute --name maintenance-mode --delete)" >&2
	exit 1
}

case ${1-}:$# in
begin:2)
	set_option $PENDING "$2"
	set_option maintenance-mode true
	;;
disarm:1) disarm ;;
settle:1) settle ;;
arm:2) arm "$2" ;;
levels:1) replace_levels "$(cat)" ;;
end:1)
	delete_option maintenance-mode
	delete_option $PENDING
	;;
*)
	sed -n 's/^# \(usage:\|      \)/\1/p' "$0" >&2
	exit 2
	;;
esac
