#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Corosync, its quorum device, and the membership of a host.

# Installs corosync.conf.new and keeps that file. A power cut leaves the old or the new version.
relevo_install_corosync_conf() (
	conf=/etc/corosync/corosync.conf
	cp $conf.new $conf~
	sync $conf~
	mv $conf~ $conf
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
		relevo_fail 'pacemaker runs there, in this ring'
)

# UNIT...: stops and disables those that are installed.
relevo_disable_units() (
	for unit; do
		! systemctl cat "$unit" >/dev/null 2>&1 || systemctl disable --quiet --now "$unit"
	done
)

# Makes this host forget the cluster, which it would otherwise look for at its next boot.
relevo_forget_cluster() (
	relevo_disable_units pacemaker ringd corosync-qdevice corosync
	rm -f /etc/corosync/authkey /etc/corosync/corosync.conf /var/lib/pacemaker/cib/*
)

# 'ADDRESS NAME...'...: adds the lines to /etc/hosts unless their names resolve already.
# Debian's line for 127.0.1.1 would misdirect live migrations. cloud-init may rewrite the file from
# its template at each boot.
relevo_add_host_names() (
	for file in /etc/hosts /etc/cloud/templates/hosts.*.tmpl; do
		[ ! -e "$file" ] || sed -i '/^127\.0\.1\.1[[:blank:]]/d' "$file"
	done
	for line; do
		for name in ${line#* }; do
			! getent ahosts "$name" | grep -qF "${line%% *} " || continue
			echo "$line" >>/etc/hosts
			for file in /etc/cloud/templates/hosts.*.tmpl; do
				[ ! -e "$file" ] || echo "$line" >>"$file"
			done
			break
		done
	done
)

relevo_enable_ntp() (
	timedatectl set-ntp true 2>/dev/null || :
)

relevo_qnetd_is_ready() (
	grep -q '^COROSYNC_QNETD_OPTIONS="-s req"' /etc/default/corosync-qnetd &&
		systemctl is-active --quiet corosync-qnetd
)

# Makes qnetd require TLS, but does not restart it while it serves another cluster.
relevo_qnetd_set_up() (
	[ -e /etc/corosync/qnetd/nssdb/qnetd-cacert.crt ] || corosync-qnetd-certutil -i
	! corosync-qnetd-tool -l 2>/dev/null | grep -q Cluster || exit 0
	echo 'COROSYNC_QNETD_OPTIONS="-s req"' >>/etc/default/corosync-qnetd
	systemctl enable --quiet corosync-qnetd
	systemctl restart corosync-qnetd
)

# CLUSTER: prints the other clusters that this qnetd serves.
relevo_qnetd_other_clusters() (
	list=$(corosync-qnetd-tool -l) || [ $? = 3 ] # 3: qnetd does not run
	echo "$list" | sed -n 's/^Cluster "\(.*\)":$/\1/p' | grep -vxF -e "$1" || :
)

# ADDRESS: succeeds if this cluster has a certificate for the qnetd at this address.
relevo_qdevice_has_certificate() (
	[ -e /etc/corosync/qdevice/net/nssdb/qdevice-net-node.p12 ] &&
		grep -qs "host: $1\$" /etc/corosync/corosync.conf /etc/corosync/corosync.conf.new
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
