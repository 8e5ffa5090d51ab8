#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Corosync, its quorum device, and the membership of a host.

# Installs corosync.conf.new and keeps that file. A power cut leaves the old or the new version.
relevo_install_corosync_conf() (
	conf=/etc/corosync/corosync.conf
	file=$(readlink -f $conf) || file=$conf
	draft=$file.$(uname -n).new # hosts may share the target of a link
	cp $conf.new "$draft"
	relevo_install_draft "$draft" "$file"
)

# Fails if Corosync would not start with the file on standard input.
relevo_check_corosync_conf() (
	file=$(mktemp)
	trap 'rm -f "$file"' EXIT
	cat >"$file"
	corosync -t -c "$file"
)

# Fails unless corosync.conf is the text on standard input. A missing file counts as empty.
relevo_check_same_conf() (
	[ "$(cat /etc/corosync/corosync.conf 2>/dev/null)" = "$(cat)" ] ||
		relevo_fail 'its corosync.conf is not the one that this command has read (run the command again)'
)

# Succeeds if the cluster already runs on this host with corosync.conf.new.
relevo_runs_new_conf() (
	conf=/etc/corosync/corosync.conf
	[ -s $conf.new ] && [ "$(grep -v '^#' $conf.new)" = "$(grep -v '^#' $conf)" ] &&
		systemctl is-active --quiet corosync && systemctl is-active --quiet pacemaker
)

# new|existing: starts this host in a new or an existing cluster, without its old CIB.
# A CIB with resources is kept as a backup, and never replaced by a new cluster.
relevo_start_cluster() (
	cib=/var/lib/pacemaker/cib
	if grep -qs '<primitive ' $cib/cib.xml; then
		[ "$1" = existing ] || relevo_fail 'its cluster has resources by now'
		rm -rf $cib.old
		cp -a $cib $cib.old
	fi
	systemctl stop pacemaker corosync
	rm -f $cib/*
	relevo_install_corosync_conf
	sync
	systemctl enable --quiet corosync pacemaker
	systemctl start corosync pacemaker
)

# ADDRESS: fails if Pacemaker runs here in the cluster that has this address.
relevo_check_not_member() (
	! pgrep -x pacemakerd >/dev/null ||
		! grep -qE "_addr:[[:blank:]]*$1[[:blank:]]*\$" /etc/corosync/corosync.conf ||
		relevo_fail 'pacemaker runs there, in this cluster'
)

# UNIT...: stops and disables those that are installed.
relevo_disable_units() (
	for unit; do
		! systemctl cat "$unit" >/dev/null 2>&1 || systemctl disable --quiet --now "$unit"
	done
)

# Prints the path of Corosync's key. A relative path begins in its state directory.
relevo_key_file() (
	file=$(sed -n 's/^\s*keyfile\s*:\s*\(.*\S\)\s*$/\1/p' /etc/corosync/corosync.conf 2>/dev/null | tail -n 1)
	case $file in
	'') echo /etc/corosync/authkey ;;
	/*) printf '%s\n' "$file" ;;
	*) printf '/var/lib/corosync/%s\n' "$file" ;;
	esac
)

# Two clusters may have the same addresses. The part "cluster" is a checksum of the name and the key.
relevo_print_identity() (
	relevo_part uname
	uname -n
	relevo_part cluster
	lines=$(grep -sE '^\s*(cluster_name|key|keyfile)\s*:' /etc/corosync/corosync.conf | tr -d ' \t\r' | sort)
	{ printf '%s\n' "$lines"; cat "$(relevo_key_file)" 2>/dev/null || :; } | sha256sum
	relevo_part ring # last, because relevo_forget_cluster deletes this file first
	cat /etc/corosync/corosync.conf 2>/dev/null || :
)

relevo_check_key_file() (
	file=$(relevo_key_file)
	[ -s "$file" ] || relevo_fail "the keyfile $file of corosync.conf is missing or empty (copy it from another node)"
)

# HOST: gives it the key that corosync.conf names with keyfile. A different file of that name is kept as a backup.
relevo_copy_key_file() (
	relevo_check_key_file
	file=$(relevo_key_file)
	# shellcheck disable=SC2016 # the remote shell expands it; the path and a checksum come first on standard input
	{ printf '%s\n' "$file"; cksum <"$file"; cat "$file"; } | ssh "$1" 'set -e; umask 077; IFS= read -r file; read -r sum
		mkdir -p "${file%/*}"; new=$file.$(uname -n).new; cat >"$new"; [ "$(cksum <"$new")" = "$sum" ]
		if cmp -s "$new" "$file"; then rm "$new"; else sync "$new"; mv --backup=numbered "$new" "$file"; fi'
)

# Makes this host forget the cluster, which it would otherwise look for at its next boot.
relevo_forget_cluster() (
	relevo_disable_health_timer || :
	relevo_disable_units pacemaker ringd corosync-qdevice corosync relevo-tiebreak
	rm -f /etc/systemd/system/corosync-qdevice.service.d/relevo-priority.conf
	rm -f /etc/corosync/corosync.conf /etc/corosync/authkey /var/lib/pacemaker/cib/*
)

# FILE NAME...: removes the names from the lines of loopback addresses, and Debian's line for
# 127.0.1.1. The last line gets its newline.
relevo_remove_loopback_names() (
	file=$1
	shift
	cp -p "$file" "$file.new"
	NAMES=" $* " awk '
		$1 == "127.0.1.1" { next }
		$1 ~ /^127\./ || $1 == "::1" {
			line = $1
			kept = removed = 0
			for (i = 2; i <= NF && $i !~ /^#/; i++)
				if (index(tolower(ENVIRON["NAMES"]), " " tolower($i) " ")) {
					removed++
				} else {
					line = line " " $i
					kept++
				}
			if (removed && kept) print line
			if (removed) next
		}
		{ print }' "$file" >"$file.new"
	! cmp -s "$file.new" "$file" || exec rm "$file.new"
	relevo_install_draft "$file.new" "$file"
)

# 'ADDRESS NAME...'...: adds the lines to /etc/hosts unless their names resolve already.
# A name on a loopback address would misdirect live migrations. cloud-init may rewrite the file from
# its template at each boot.
relevo_add_host_names() (
	for file in /etc/hosts /etc/cloud/templates/hosts.*.tmpl; do
		[ ! -e "$file" ] || relevo_remove_loopback_names "$file" "$@"
	done
	for line; do
		for name in ${line#* }; do
			! getent ahosts "$name" | cut -d' ' -f1 | grep -qxF "${line%% *}" || continue
			for file in /etc/hosts /etc/cloud/templates/hosts.*.tmpl; do
				[ ! -e "$file" ] || echo "$line" >>"$file"
			done
			break
		done
	done
)

relevo_enable_ntp() (
	timedatectl set-ntp true 2>/dev/null || :
)

# corosync-quorumtool waits without limit for a Corosync that hangs.
relevo_has_device_vote() (
	timeout 3 corosync-quorumtool -s 2>/dev/null | grep -q ' A,V,.*(local)'
)

# systemd calls corosync-qdevice started before it has connected to qnetd.
relevo_await_device_vote() (
	relevo_await 60 0.5 relevo_has_device_vote ||
		relevo_fail 'qnetd does not vote for this host (is TCP port 5403 open? corosync-qdevice-tool -s)'
)

# A remote node has no Corosync.
relevo_restore_device_vote() (
	[ -e /etc/corosync/corosync.conf ] || exit 0
	relevo_has_device_vote || systemctl start corosync-qdevice
	relevo_await_device_vote
)

# Prints nothing if corosync-qdevice does not answer.
relevo_print_used_qnetd() (
	timeout 3 corosync-qdevice-tool -s 2>/dev/null | sed -n 's/^QNetd host:[[:blank:]]*\(.*\):[0-9]*$/\1/p'
)

# A daemon without the vote may have an old certificate. It reads qnetd's address only when it
# starts, so it is also restarted if that differs from the optional argument.
relevo_start_qdevice() (
	used=$(relevo_print_used_qnetd)
	if [ "$used" != "${1-$used}" ] || ! relevo_has_device_vote; then
		systemctl restart corosync-qdevice
	fi
)

# Corosync drops the device's vote if corosync-qdevice stalls, and spins at real-time priority while it
# waits for the vote. The child process runs the heuristics. CPUSchedulingPolicy would keep the daemon
# from starting where a control group has no real-time budget.
relevo_prioritize_qdevice() (
	directory=/etc/systemd/system/corosync-qdevice.service.d
	mkdir -p $directory
	cat >$directory/relevo-priority.conf <<-'END'
		# Written by relevo join.
		[Service]
		ExecStartPost=-/bin/sh -c 'for pid in $$MAINPID $$(pgrep -P $$MAINPID); do chrt --rr --pid 99 $$pid; done'
		MemorySwapMax=0
	END
	systemctl daemon-reload
	for pid in $(pgrep -x corosync-qdevic); do
		chrt --rr --pid 99 "$pid" 2>/dev/null || :
	done
)

# A host with a release before 0.21 lacks the unit. relevo doctor reports that after its upgrade.
relevo_enable_tiebreak() (
	! systemctl cat relevo-tiebreak >/dev/null 2>&1 || systemctl enable --quiet --now relevo-tiebreak
)

relevo_qnetd_options_file() (
	if [ -e /etc/sysconfig/corosync-qnetd ]; then echo /etc/sysconfig/corosync-qnetd; else echo /etc/default/corosync-qnetd; fi
)

relevo_qnetd_is_ready() (
	grep -q '^COROSYNC_QNETD_OPTIONS="-s req"' "$(relevo_qnetd_options_file)" &&
		systemctl is-active --quiet corosync-qnetd
)

# Makes qnetd require TLS, but does not restart it while it serves another cluster.
relevo_qnetd_set_up() (
	database=/etc/corosync/qnetd/nssdb
	[ -e $database/qnetd-cacert.crt ] || corosync-qnetd-certutil -i -G
	! corosync-qnetd-tool -l 2>/dev/null | grep -q Cluster || exit 0
	# Debian runs qnetd in this group, but only its package gives the group access to a new database.
	chgrp coroqnetd $database $database/cert9.db $database/key4.db 2>/dev/null || :
	echo 'COROSYNC_QNETD_OPTIONS="-s req"' >>"$(relevo_qnetd_options_file)"
	systemctl enable --quiet corosync-qnetd
	systemctl restart corosync-qnetd
)

# CLUSTER: prints the other clusters that this qnetd serves.
relevo_qnetd_other_clusters() (
	list=$(corosync-qnetd-tool -l) || [ $? = 3 ] # 3: qnetd does not run
	echo "$list" | sed -n 's/^Cluster "\(.*\)":$/\1/p' | grep -vxF -e "$1" || :
)

# HOST CLUSTER: succeeds if this host has a certificate from the qnetd on HOST, which knows CLUSTER
# or already votes for it. A reinstalled qnetd has a new certificate authority.
relevo_qdevice_has_certificate() (
	own=/etc/corosync/qdevice/net/nssdb
	[ -e $own/qdevice-net-node.p12 ] || exit 1
	[ -e "$own/cluster-$2.crt" ] || relevo_has_device_vote || exit 1
	trusted=$(certutil -L -d $own -n 'QNet CA' -a) || exit 1
	ssh -n "$1" cat /etc/corosync/qnetd/nssdb/qnetd-cacert.crt | tr -d '\r\n' |
		grep -qF -e "$(echo "$trusted" | tr -d '\r\n')"
)

# HOST CLUSTER SIGN: gets the cluster's certificate. SIGN is the command that signs it on HOST.
relevo_qdevice_get_certificate() (
	own=/etc/corosync/qdevice/net/nssdb remote=$1:/etc/corosync/qnetd/nssdb
	rm -rf $own
	scp -q "$remote/qnetd-cacert.crt" /run/relevo/
	corosync-qdevice-net-certutil -i -c /run/relevo/qnetd-cacert.crt
	corosync-qdevice-net-certutil -r -n "$2"
	scp -q $own/qdevice-net-node.crq "$remote/"
	# shellcheck disable=SC2029 # the caller has quoted it for the remote shell
	ssh -n "$1" "$3"
	scp -q "$remote/cluster-$2.crt" $own/
	corosync-qdevice-net-certutil -M -c "$own/cluster-$2.crt"
)

# HOST FILE: succeeds if the host has notification settings that are no older than those of this host.
relevo_has_current_notifications() (
	pattern='s/.*"created": *\([0-9]*\).*/\1/p'
	settings=$(ssh -n "$1" cat "$2" 2>/dev/null) && [ -n "$settings" ] || exit
	theirs=$(printf '%s\n' "$settings" | sed -n "$pattern") ours=$(sed -n "$pattern" "$2")
	[ "${theirs:-0}" -ge "${ours:-0}" ]
)

# FILE TIMER: a failed test is no reason to keep the host out of the cluster, or to leave its timer off,
# because relevo status reports a failed delivery and the next node takes over.
relevo_start_notifications() (
	reason=$(relevo notify --test-file="$1" 2>&1 >/dev/null) ||
		printf '%s\n' "$(uname -n) failed to send its test notification: ${reason#relevo: } (fix that, then run relevo notify --test)"
	systemctl enable --quiet --now "$2"
)
