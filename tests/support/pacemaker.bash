# SPDX-License-Identifier: GPL-2.0-or-later
# pacemaker: the environment that Pacemaker gives to each action of a resource agent. The suite
# pacemaker-environment compares it with what the real Pacemaker passes.
#
# A test describes the resource with OCF_RESOURCE_INSTANCE, OCF_RESKEY_* and the variables below. It
# never sets OCF_RESKEY_CRM_meta_* itself, because each action gets only some of them.
#   META_timeout               in ms; default: what the agent's metadata advises
#   META_interval, META_role   of the recurring monitor; without an interval, monitor is a probe
#   OCF_CHECK_LEVEL            of monitor and validate-all
#   META_on_node, META_on_node_uuid, META_migrate_source, META_migrate_target
#   META_clone_max             makes it a clone: META_clone, _clone_node_max, _globally_unique, _notify
#   META_promoted_max          makes the clone promotable
#   META_notify_type, META_notify_operation, and lists such as META_notify_promoted_uname

# For hosts that do not see this file, and get the functions from `declare -f`.
# shellcheck disable=SC2034 # used by xen.bash
PACEMAKER_FUNCTIONS=(export_meta export_notify_lists export_clone_meta read_actions export_timeout pacemaker_environment)

# Exports a meta attribute with the value that the test has given, or else with the default.
export_meta() { # NAME [DEFAULT]
	local given=META_$1
	export "OCF_RESKEY_CRM_meta_$1=${!given-${2-}}"
}

# Pacemaker passes an empty list as a space, and the roles under their old names as well.
export_notify_lists() {
	local list kind
	for kind in resource uname; do
		for list in active start stop promote demote promoted unpromoted; do
			export_meta "notify_${list}_$kind" ' '
		done
		list=OCF_RESKEY_CRM_meta_notify_promoted_$kind
		export_meta "notify_master_$kind" "${!list}"
		list=OCF_RESKEY_CRM_meta_notify_unpromoted_$kind
		export_meta "notify_slave_$kind" "${!list}"
	done
	for list in inactive_resource all_uname available_uname; do
		export_meta "notify_$list" ' '
	done
}

export_clone_meta() { # ACTION
	export_meta clone 0
	export_meta clone_max
	export_meta clone_node_max 1
	export_meta globally_unique false
	export_meta notify false
	if [ -n "${META_promoted_max-}" ]; then
		export_meta promoted_max
		export_meta promoted_node_max 1
		export_meta master_max "$META_promoted_max"
		export_meta master_node_max "${META_promoted_node_max-1}"
	fi
	case ${META_notify-}:$1 in
	true:start | true:stop | true:promote | true:demote)
		export_notify_lists
		;;
	true:notify)
		export_notify_lists
		export_meta notify_type post
		export_meta notify_operation start
		export_meta notify_key_type "${META_notify_type-post}"
		case ${META_notify_type-post}:${META_notify_operation-start} in
		pre:*) export_meta notify_key_operation "${META_notify_operation-start}" ;;
		*:start) export_meta notify_key_operation running ;;
		*:stop) export_meta notify_key_operation stopped ;;
		*) export_meta notify_key_operation "${META_notify_operation}d" ;;
		esac
		;;
	esac
}

# Sets `actions`. Asking the agent costs as much as most actions do, so the answer is kept for the suite.
read_actions() { # AGENT
	local kept=${BATS_FILE_TMPDIR-}/actions${1//\//-}
	[[ -d ${BATS_FILE_TMPDIR-} && $kept -nt $1 && -r $kept ]] && read -r actions <"$kept" && return
	actions=$("$1" meta-data)
	[[ ! $actions =~ \<actions\>.* ]] || actions=${BASH_REMATCH[0]}
	actions=${actions//$'\n'/}
	# A reader that finds no complete line asks the agent itself.
	[[ ! -w ${BATS_FILE_TMPDIR-} ]] || { echo "$actions" >"$kept"; } 2>/dev/null || true
}

export_timeout() { # AGENT ACTION
	local actions advice="<action name=\"$2\" timeout=\"([0-9]+)s\""
	if [[ -z ${META_timeout-} ]] && read_actions "$1" && [[ $actions =~ $advice ]]; then
		export_meta timeout "${BASH_REMATCH[1]}000"
	else
		export_meta timeout 20000
	fi
}

# Turns the description of the resource into the environment of this action. Use it in a subshell.
pacemaker_environment() { # AGENT ACTION
	local stray=("${!OCF_RESKEY_CRM_meta_@}")
	if ((${#stray[@]})); then
		echo "the test sets ${stray[*]}: use META_NAME, see tests/support/pacemaker.bash" >&2
		return 1
	fi
	export_timeout "$1" "$2"
	export OCF_ROOT=/usr/lib/ocf OCF_RA_VERSION_MAJOR=1 OCF_RA_VERSION_MINOR=1 OCF_OUTPUT_FORMAT=text
	export OCF_RESOURCE_PROVIDER=${OCF_RESOURCE_PROVIDER-relevo} OCF_RESOURCE_TYPE=${1##*/}
	export OCF_RESKEY_crm_feature_set=${OCF_RESKEY_crm_feature_set-3.16.1}
	export OCF_EXIT_REASON_PREFIX=ocf-exit-reason:
	export HA_LOGFILE=/var/log/pacemaker/pacemaker.log PCMK_service=pacemaker-execd
	export_meta on_node "$HOSTNAME"
	export_meta on_node_uuid 1
	[ -z "${META_clone_max-}" ] || export_clone_meta "$2"
	case $2 in
	monitor)
		if [ "${META_interval:-0}" != 0 ]; then
			export_meta name monitor
			export_meta interval
			[ -z "${META_role-}" ] || export_meta role
		fi
		;;
	validate-all) ;;
	*)
		export_meta name "$2"
		unset OCF_CHECK_LEVEL
		;;&
	migrate_to | migrate_from)
		export_meta migrate_source
		export_meta migrate_target
		;;&
	migrate_to)
		export_meta record_pending true
		;;
	esac
	unset "${!META_@}"
}
