#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# The other services of a host: libvirt's TLS, ringd and sbd.

# NAME...: succeeds if libvirt's certificate is valid for all names.
relevo_certificate_covers() (
	for name; do
		openssl x509 -in /etc/pki/libvirt/clientcert.pem -noout -checkhost "$name" |
			grep -q 'does match' || exit 1
	done
	[ -e /etc/pki/libvirt/private/clientkey.pem ]
)

# NAME...: issues one certificate for all hosts, and creates the CA if there is none.
relevo_issue_certificate() (
	names=$(printf 'DNS:%s,' "$@")
	mkdir -p /etc/pki/CA/private /etc/pki/libvirt/private
	cd /etc/pki || exit
	chmod 700 CA/private
	key=/root/cakey.pem
	[ -e $key ] || key=CA/private/cakey.pem
	[ -e CA/cacert.pem ] || openssl req -x509 -newkey rsa:3072 -nodes -days 3650 \
		-subj /CN=sites-ca -keyout $key -out CA/cacert.pem
	[ -e $key ] || relevo_fail 'the key of its authority is not here, as /etc/pki/CA/private/cakey.pem'
	openssl req -x509 -newkey rsa:3072 -nodes -days 3650 -subj /CN=sites \
		-CA CA/cacert.pem -CAkey $key -extensions usr_cert -addext "subjectAltName=${names%,}" \
		-keyout libvirt/private/serverkey.pem -out libvirt/servercert.pem
	cp libvirt/servercert.pem libvirt/clientcert.pem
	cp libvirt/private/serverkey.pem libvirt/private/clientkey.pem
	! systemctl is-active --quiet libvirtd || systemctl restart libvirtd
)

# HOST
relevo_libvirt_answers() (
	timeout 60 virsh -c "qemu+tls://$1/system" hostname >/dev/null
)

# HOST: restarts this host's libvirtd if it still uses an old certificate.
relevo_reload_certificate() (
	relevo_libvirt_answers "$1" || systemctl restart libvirtd
)

# HOST...
relevo_check_libvirt() (
	for host; do
		relevo_libvirt_answers "$host" ||
			relevo_fail "libvirt on $host does not answer: is TCP port 16514 open, and are the clocks right?"
	done
)

# HOST: copies the files that VMs have beside their disks, such as seeds and UEFI variables.
relevo_copy_guest_files() (
	grep -ohsE "/var/lib/libvirt/[^'\"<]*" /etc/relevo/*.xml | sort -u |
		while read -r file; do [ ! -f "$file" ] || echo "$file"; done |
		tar --create --file=- --absolute-names --files-from=- |
		ssh "$1" tar --extract --file=- --absolute-names --skip-old-files
)

# HOST
relevo_copy_bmc_passwords() (
	relevo_copy_existing "$1" /etc/relevo /etc/relevo/bmc-*
)

relevo_start_ringd() (
	mkdir -p /etc/relevo
	[ -e /etc/relevo/ringd.conf ] || echo multicast=false >/etc/relevo/ringd.conf
	modprobe --quiet drbd || :
	systemctl enable --quiet --now ringd
)

# HOST: tells a running ringd that the host is gone for good.
relevo_ringd_forget() (
	ringd --status >/dev/null 2>&1 || exit 0
	reply=$(ringd --forget "$1" 2>&1) && exit 0
	case $reply in *'no lost host'*) ;; *) relevo_fail "$reply" ;; esac
)

# DISKS
relevo_check_sbd_disks() (
	fence_pill -d "$1" dump >/dev/null 2>&1 ||
		relevo_fail 'it has another disk there, or none (/dev/disk/by-id has names that hold on both)'
)

# DISK,DISK...
relevo_configure_sbd_disks() (
	printf 'SBD_DEVICE="%s"\nSBD_DELAY_START=yes\n' "$(echo "$1" | tr , ';')" >>/etc/default/sbd
)

relevo_sbd_has_disks() (
	grep -q '^SBD_DEVICE=.*/' /etc/default/sbd && systemctl is-enabled --quiet sbd
)

relevo_check_sbd() (
	systemctl is-active --quiet sbd || relevo_fail 'sbd does not run, which ends this host when it is lost'
)
