#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Pacemaker's resources, options and nodes.

# RESOURCE: prints a line for each node that runs it, and fails if there is none.
relevo_locate() (
	crm_resource --resource "$1" --locate 2>/dev/null | grep 'is running'
)

# RESOURCE
relevo_check_started() (
	! relevo_locate "$1" || exit 0
	echo 'the cluster starts it nowhere' >&2
	crm_mon --one-shot --exclude=all --include=failures | grep -F "$1" >&2
	exit 1
)

# CLONE
relevo_check_started_twice() (
	[ "$(relevo_locate "$1" | wc -l)" -ge 2 ] || relevo_fail 'the cluster does not start it on both hosts'
)

# RESOURCE
relevo_check_stopped() (
	! relevo_locate "$1" >&2
)

# Succeeds if the CIB on standard input conforms to its schema. crm_verify would also refuse mistakes
# that the cluster already lives with.
relevo_check_cib() (
	relevo_quietly crm_simulate --quiet --xml-pipe
)

# XPATH
relevo_cib_has() (
	cibadmin --query --xpath "$1" >/dev/null 2>&1
)

# XPATH: prints "some" or "none", and fails if the CIB cannot be read.
relevo_cib_find() (
	status=0
	relevo_cib_has "$1" || status=$?
	case $status in
	0) echo some ;;
	105) echo none ;;
	*) relevo_fail 'Pacemaker does not answer' ;;
	esac
)

# XPATH: waits for the cluster's actions if the CIB has a match.
relevo_await_idle_if() (
	! relevo_cib_has "$1" || crm_resource --wait --timeout=600
)

# Waits if a resource with the record of a migration has a pending action, which includes the stop on
# the source. A lost node's actions never end, so they do not count. Pacemaker 2.1.7 writes 0 for such a node.
# Before that version, --wait ignores a pending action that the scheduler no longer wants.
relevo_await_migrations() (
	node="/cib/status/node_state[not(@in_ccm='false' or @in_ccm='0' or @crmd='offline' or @crmd='0')]"
	resource="lrm_resource[lrm_rsc_op[@operation='migrate_to' or @operation='migrate_from']]"
	pending="$node/lrm/lrm_resources/$resource/lrm_rsc_op[@op-status=-1 and @interval=0]"
	relevo_cib_has "$pending" || exit 0
	echo 'waiting for a live migration to end'
	end=$(($(date +%s) + 600))
	while [ "$(date +%s)" -lt "$end" ] && crm_resource --wait --timeout=600 >/dev/null; do
		relevo_cib_has "$pending" || exit 0
		sleep 1
	done
	relevo_fail 'the cluster has not become idle, and a join could restart a migrating VM (repeat the command after the migration)'
)

# XPATH DIFFERENCE: fails unless the CIB still has a match.
relevo_check_same_cib() (
	relevo_cib_has "$1" || relevo_fail "$2 (run the command again)"
)

# configuration|all: prints a checksum of the cluster, without the records on which no plan depends.
relevo_sum_cluster() (
	state=$(cibadmin --query --scope configuration)
	[ "$1" = configuration ] ||
		state="$state$(crm_mon -1 --exclude=all --include=nodes,resources)$(corosync-quorumtool -s | grep '^Total votes' || :)"
	printf '%s\n' "$state" | grep -vE '^ *</|id="relevo-(notified|health-|run-)|name="(relevo-last-backup|relevo-run|last-lrm-refresh)"' | cksum | tr -d '\n'
)

# configuration|all CHECKSUM
relevo_check_same_cluster() (
	[ "$(relevo_sum_cluster "$1")" = "$2" ] ||
		relevo_fail 'its configuration, nodes or resources are not as this command has read them (run the command again)'
)

# XPATH...: deletes the matching elements, if there are any.
relevo_cib_delete() (
	for xpath; do
		found=$(relevo_cib_find "$xpath") || exit
		[ "$found" = none ] || cibadmin --delete-all --force --xpath "$xpath"
	done
)

# Applies the patch on standard input, and waits until the cluster has acted on it.
relevo_patch_and_wait() (
	cibadmin --patch --xml-pipe
	crm_resource --wait --timeout=600
)

# CONSTRAINTS: merges these elements into the CIB.
relevo_cib_add_constraints() (
	printf '<constraints>%s</constraints>\n' "$1" | cibadmin --modify --allow-create --scope constraints --xml-pipe
)

# COMMAND...: a deletion by crm_resource, which from Pacemaker 2.1.8 on exits with 105 if there is nothing to delete.
relevo_if_present() (
	code=0
	said=$("$@" 2>&1) || code=$?
	[ $code = 0 ] || [ $code = 105 ] || relevo_fail "$said"
)

# RESOURCE
relevo_stop_resource() (
	crm_resource --resource "$1" --meta --set-parameter target-role --parameter-value Stopped
	crm_resource --wait --timeout=300
)

# XPATH RESOURCE...: stops and deletes a new VM, the first resource, if the CIB has it.
relevo_remove_new_guest() (
	xpath=$1
	shift
	found=$(relevo_cib_find "//primitive[@id='$1']") || exit
	[ "$found" = some ] || exit 0
	for resource; do
		relevo_stop_resource "$resource"
		crm_resource --resource "$resource" --cleanup
	done
	cibadmin --delete-all --force --xpath "$xpath"
)

# CLONE DRBD_RESOURCE: stops and deletes the clone of a new DRBD resource, if the CIB has it.
relevo_remove_new_clone() (
	found=$(relevo_cib_find "//*[@id='$1']") || exit
	[ "$found" = some ] || exit 0
	! drbdadm role "$2" 2>/dev/null | grep -q Primary ||
		relevo_fail 'the guest still has the device, maybe on its other host'
	relevo_stop_resource "$1"
	cibadmin --delete-all --force --xpath "//*[@id='$1']|//rsc_location[@rsc='$1']"
)

# SECTION NAME VALUE: sets an option that nobody has set.
relevo_set_default() (
	crm_attribute --type "$1" --name "$2" --query --quiet >/dev/null 2>&1 ||
		crm_attribute --type "$1" --name "$2" --update "$3"
)

# NODE
relevo_is_online() (
	timeout --foreground 60 crm_mon -1 --output-as=xml 2>/dev/null |
		grep -q "<node name=\"$1\" .*online=\"true\" .*pending=\"false\""
)

# NODE...
relevo_await_online() (
	for node; do
		relevo_await 180 1 relevo_is_online "$node" ||
			relevo_fail "$node is not online: is UDP port 5405 open in the firewalls of all hosts?"
	done
)

# NODE NAME: sets a transient attribute, and waits until the CIB has it.
relevo_set_transient() (
	crm_attribute --quiet --node "$1" --name "$2" --lifetime reboot --update 1
	until cibadmin --query --local --scope status | grep -q "name=\"$2\""; do
		sleep 0.2
	done
)

# NAME: fails unless crm_attribute can set this cluster option. It refuses an option that several sets
# have, and would write to a set whose rule does not apply.
relevo_check_single_option() (
	options=$(cibadmin --query --scope crm_config)
	count=$(printf '%s\n' "$options" | grep -o " name=\"$1\"" | wc -l)
	[ "$count" -le 1 ] || relevo_fail "$count property sets have $1 (keep one: crm configure edit, or pcs cluster edit)"
	! cibadmin --query --xpath "//cluster_property_set[rule]/nvpair[@name='$1']" >/dev/null 2>&1 ||
		relevo_fail "$1 depends on a rule (move it to a property set without a rule)"
)

# Keeps services running while quorum is lost. The administrator's policy is saved in the CIB.
relevo_freeze_without_quorum() (
	policy=$(crm_attribute --quiet --name no-quorum-policy --query --default stop)
	case $policy in freeze | ignore) exit 0 ;; esac
	crm_attribute --quiet --name relevo-leave-policy --update "$policy"
	crm_attribute --quiet --name no-quorum-policy --update freeze
)

# The CIB follows the controller a moment later, so it counts only if the answer is not understood.
relevo_is_quorate() (
	answer=$(timeout --foreground 60 crm_node --quorum) || exit 1
	case $answer in
	1) ;;
	0 | '') exit 1 ;;
	*) timeout --foreground 60 cibadmin --query --no-children | grep -qE 'have-quorum="(1|true)"' ;;
	esac
)

# Waits for the quorum of the hosts that remain after relevo leave.
relevo_await_quorum() (
	relevo_await 60 1 relevo_is_quorate || relevo_fail 'the hosts that stay have no quorum'
)

# TOOL ARGUMENT...: fails without quorum, unless the call only reads or concerns the status section.
# A write would give this node's CIB a higher version, which could replace that of the quorate nodes.
relevo_check_may_write() (
	last=
	for argument; do
		case $argument in --query | --locate | --wait | --cleanup | --refresh | --get-parameter) exit 0 ;; esac
		case $argument in //transient_attributes/*) exit 0 ;; esac
		case "$last $argument" in '--scope status' | '--lifetime reboot') exit 0 ;; esac
		last=$argument
	done
	relevo_is_quorate </dev/null || relevo_fail 'this node has no quorum, or Pacemaker does not answer'
)

# Puts that check before each later call of the tools in this shell, also within functions.
# shellcheck disable=SC2317 # the step calls them
relevo_guard_cib() {
	cibadmin() { relevo_check_may_write cibadmin "$@" || return; command cibadmin "$@"; }
	crm_attribute() { relevo_check_may_write crm_attribute "$@" || return; command crm_attribute "$@"; }
	crm_resource() { relevo_check_may_write crm_resource "$@" || return; command crm_resource "$@"; }
}

# Reverts relevo_freeze_without_quorum, once the cluster has quorum again.
relevo_restore_quorum_policy() (
	policy=$(crm_attribute --quiet --name relevo-leave-policy --query --default none)
	[ "$policy" != none ] || exit 0
	relevo_await_quorum
	current=$(crm_attribute --quiet --name no-quorum-policy --query --default stop)
	[ "$current" != freeze ] || crm_attribute --quiet --name no-quorum-policy --update "$policy"
	crm_attribute --quiet --name relevo-leave-policy --delete
)

# NODE
relevo_is_forgotten() (
	nodes=$(crm_node --list) || exit
	case $nodes in *" $1 "*) exit 1 ;; esac
)

# NODE
# crm_node of Pacemaker 2.0.5 to 2.1.6 disconnects without waiting for the controller, which then drops
# the request; on a busy host it nearly always does. So the second call is held just before it
# disconnects: it logs a line there, to a pipe that stays full until the controller has acted.
relevo_forget_node() (
	crm_node --force --remove "$1" >/dev/null
	! relevo_is_forgotten "$1" || exit 0
	{
		dd if=/dev/zero of=/dev/stdout bs=4096 oflag=nonblock 2>/dev/null || true
		PCMK_stderr=1 PCMK_trace_functions=pcmk_free_ipc_api crm_node --force --remove "$1" 2>&1
	} | {
		relevo_await 20 1 relevo_is_forgotten "$1" || true
		cat >/dev/null
	}
	relevo_is_forgotten "$1" ||
		echo "pacemaker may list $1 again, until it is restarted: then run the same command again"
)

# FILE: removes a password file that no fence device uses.
relevo_remove_unused_password() (
	resources=$(cibadmin --query --scope resources) || exit
	case $resources in *"$1\""*) ;; *) rm -f "$1" ;; esac
)

# NODE: stops waiting for a node that is known to be off, in Corosync and in Pacemaker.
relevo_confirm_off() (
	if ! relevo_is_quorate; then
		corosync-cmapctl -s quorum.cancel_wait_for_all u8 1
		relevo_await 60 1 relevo_is_quorate || relevo_fail 'this host gets no quorum: is qnetd reachable? If corosync-qdevice does not start, reboot this host'
	fi
	stonith_admin --confirm "$1"
)

# XPATH REASON: fails if the CIB has a match, or does not answer. 105 is Pacemaker's "no such object".
relevo_check_cib_lacks() (
	found=$(relevo_cib_find "$1") || exit
	[ "$found" = none ] || relevo_fail "$2"
)
