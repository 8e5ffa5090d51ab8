#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# The other services of a host: libvirt's TLS, ringd, sbd and backups.

# Prints the path of the CA's key, which need not exist.
relevo_ca_key() (
	if [ -e /root/cakey.pem ]; then echo /root/cakey.pem; else echo /etc/pki/CA/private/cakey.pem; fi
)

# Succeeds if relevo has made the CA, and its key is here. Other CAs renew their own certificates.
relevo_has_own_ca() (
	[ -e "$(relevo_ca_key)" ] || exit 1
	[ "$(openssl x509 -in /etc/pki/CA/cacert.pem -noout -subject -nameopt RFC2253)" = subject=CN=sites-ca ]
)

# FILE: succeeds if the certificate is valid for another year.
relevo_certificate_lasts() (
	openssl x509 -in "$1" -noout -checkend 31536000 >/dev/null
)

# NAME...: succeeds if libvirt's certificate is valid for all names, and needs no renewal.
relevo_certificate_covers() (
	for name; do
		openssl x509 -in /etc/pki/libvirt/clientcert.pem -noout -checkhost "$name" |
			grep -q 'does match' || exit 1
	done
	[ -e /etc/pki/libvirt/private/clientkey.pem ] || exit 1
	relevo_has_own_ca || exit 0
	relevo_certificate_lasts /etc/pki/libvirt/clientcert.pem && relevo_certificate_lasts /etc/pki/CA/cacert.pem
)

# DIRECTORY EXTENSIONS OPTION...: signs DIRECTORY/request, and writes DIRECTORY/certificate.
# libvirtd does not start outside the certificate's validity, so that begins before any clock that
# was reset, and lasts 100 years. Before OpenSSL 3.4, only `openssl ca` can set the beginning.
relevo_sign_request() (
	directory=$1 extensions=$2
	shift 2
	: >"$directory/index"
	printf '%s\n' '[ca]' default_ca=signer '[signer]' "database=$directory/index" "new_certs_dir=$directory" \
		"serial=$directory/serial" default_md=sha256 policy=names '[names]' commonName=optional '[extensions]' \
		subjectKeyIdentifier=hash "$extensions" >"$directory/config"
	openssl ca -batch -notext -config "$directory/config" -extensions extensions -rand_serial -preserveDN \
		-startdate 19700101000000Z -days 36500 -keyfile "$(relevo_ca_key)" \
		-in "$directory/request" -out "$directory/certificate" "$@"
	chmod 644 "$directory/certificate"
	sync "$directory/certificate"
)

# DIRECTORY: creates the CA, or renews it. It keeps its key and name, so old certificates stay valid.
relevo_prepare_ca() (
	ca=/etc/pki/CA/cacert.pem key=$(relevo_ca_key)
	if [ ! -e $ca ]; then
		openssl req -new -newkey rsa:3072 -nodes -subj /CN=sites-ca -keyout "$key" -out "$1/request"
	elif [ ! -e "$key" ]; then
		relevo_fail 'the private key of its CA is not here, in /etc/pki/CA/private/cakey.pem'
	elif ! relevo_has_own_ca || relevo_certificate_lasts $ca; then
		exit 0
	else
		[ "$(openssl x509 -in $ca -noout -pubkey)" = "$(openssl pkey -in "$key" -pubout)" ] ||
			relevo_fail "$key is not the key of $ca"
		openssl x509 -x509toreq -in $ca -signkey "$key" -out "$1/request"
	fi
	relevo_sign_request "$1" basicConstraints=critical,CA:true -selfsign
	mv "$1/certificate" $ca
)

# NAME...: issues one certificate for all hosts.
relevo_issue_certificate() (
	names=$(printf 'DNS:%s,' "$@") work=/etc/pki/CA/private/work
	rm -rf $work
	mkdir -p $work /etc/pki/libvirt/private
	cd /etc/pki || exit
	chmod 700 CA/private
	relevo_prepare_ca $work
	openssl req -new -newkey rsa:3072 -nodes -subj /CN=sites -keyout $work/key -out $work/request
	relevo_sign_request $work "$(printf '%s\n' basicConstraints=CA:false "subjectAltName=${names%,}")" -cert CA/cacert.pem
	cp $work/key libvirt/private/serverkey.pem
	cp $work/certificate libvirt/servercert.pem
	cp $work/key libvirt/private/clientkey.pem
	cp $work/certificate libvirt/clientcert.pem
	rm -r $work
)

# libvirtd reads its certificates only when it starts. Its VMs keep running.
relevo_load_new_certificate() (
	systemctl is-active --quiet libvirtd || exit 0
	[ -z "$(find /etc/pki/libvirt/servercert.pem -newer /run/libvirtd.pid)" ] || systemctl restart libvirtd
)

# URI
relevo_libvirt_answers() (
	timeout 60 virsh -c "$1" hostname >/dev/null
)

# URI: restarts this host's libvirtd if it still uses an old certificate.
relevo_reload_certificate() (
	relevo_libvirt_answers "$1" || systemctl restart libvirtd
)

# URI...
relevo_check_libvirt() (
	for uri; do
		host=${uri#*://}
		relevo_libvirt_answers "$uri" ||
			relevo_fail "libvirt on ${host%/*} does not answer: is TCP port 16514 open, and are the clocks right?"
	done
)

# URI
relevo_host_uuid() (
	timeout 60 virsh -c "$1" capabilities | sed -n '/<uuid>/{p;q}'
)

# OWN-URI URI...: libvirt refuses to migrate between hosts with the same UUID, which clones and some mainboards have.
relevo_separate_host_uuid() (
	own=$1 uuid=$(relevo_host_uuid "$1")
	for uri; do
		if [ -z "$uuid" ] || [ "$uri" = "$own" ] || [ "$(relevo_host_uuid "$uri")" != "$uuid" ]; then continue; fi
		sed -i -e "\$a host_uuid = \"$(cat /proc/sys/kernel/random/uuid)\"" -e '/^[[:space:]]*host_uuid[[:space:]]*=/d' /etc/libvirt/libvirtd.conf
		systemctl restart libvirtd
		[ "$(relevo_host_uuid "$own")" != "$uuid" ] ||
			relevo_fail 'its libvirt has the UUID of another host (set host_uuid in /etc/libvirt/libvirtd.conf)'
		exit
	done
)

# HOST: before HOST gets this host's VM and DRBD definitions, keeps a copy of each of its own that has
# the same name and other content. It may be that of another VM.
relevo_keep_differing_definitions() (
	# Not sha256sum --check, which may quote the names that it prints.
	files=$(for file in /etc/relevo/*.xml /etc/drbd.d/*.res; do
		[ ! -f "$file" ] || printf '%s %s\n' "$(sha256sum <"$file" | cut -c-64)" "$file"
	done | ssh "$1" 'while read -r sum file; do
		[ ! -f "$file" ] || sha256sum <"$file" | grep -q "^$sum " || printf "\ndiffers %s\n" "$file"; done') || exit
	# A login script may print lines too.
	printf '%s\n' "$files" | sed -n 's|^differs /|/|p' | while IFS= read -r file; do
		printf '%s\0' "$file" "$file.replaced" | ssh "$1" xargs -0 cp -pL --backup=numbered || exit
		echo "$file was different on $1, and is kept there as $file.replaced"
	done
)

# HOST DEFINITION...: copies /etc/relevo, and the files that VMs have beside their disks, such as seeds
# and UEFI variables. The VMs with these definitions are left out.
relevo_copy_guest_files() (
	host=$1 excluded=$(mktemp -p /run)
	trap 'rm -f "$excluded" "$excluded.tar"' EXIT
	shift
	printf '%s\n' "$@" >"$excluded"
	[ -e /etc/relevo ] || exit 0
	relevo_privately tar --create --dereference --file="$excluded.tar" --absolute-names --no-wildcards \
		--exclude-from="$excluded" /etc/relevo
	ssh "$host" tar --extract --overwrite --keep-directory-symlink --file=- --directory=/ <"$excluded.tar"
	printf '%s\n' /etc/relevo/*.xml | grep -vxFf "$excluded" | tr '\n' '\0' |
		xargs -0r grep -ohsE "/var/lib/libvirt/[^'\"<]*" | sort -u |
		while read -r file; do [ ! -f "$file" ] || echo "$file"; done |
		relevo_copy_missing "$host"
)

# HOST: copies those of the files on standard input that the host lacks. A file gets its name only when it is
# whole, because a repeated command would keep a truncated one.
relevo_copy_missing() (
	missing=$(ssh "$1" 'while read -r file; do [ -e "$file" ] || [ -L "$file" ] || printf "\nlacks %s\n" "$file"; done')
	missing=$(printf '%s\n' "$missing" | sed -n 's/^lacks //p') # a login script may print too
	[ -n "$missing" ] || exit 0
	printf '%s\n' "$missing" |
		tar --create --file=- --absolute-names --verbatim-files-from --files-from=- --transform='s/$/.relevo-new/S' |
		ssh "$1" tar --extract --file=- --absolute-names
	printf '%s\n' "$missing" |
		ssh "$1" 'while read -r file; do [ -L "$file.relevo-new" ] || sync "$file.relevo-new" || exit; mv -n "$file.relevo-new" "$file" || exit; done'
)

# FILE: stores the password on standard input.
relevo_install_password() (
	mkdir -p "${1%/*}"
	relevo_replace_private "$1"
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

# Prints the file by which xendomains saves or migrates the VMs that are left at a shutdown, as in
# maintenance mode. It would restore a saved VM at the next boot, although that may run elsewhere.
relevo_find_xendomains_saving() (
	for file in /etc/default/xendomains /etc/sysconfig/xendomains; do
		[ -f $file ] || continue
		[ -z "$(bash -c '. "$0"; printf %s "$XENDOMAINS_SAVE$XENDOMAINS_MIGRATE"' $file)" ] || echo $file
	done
)

relevo_restrain_xendomains() (
	for file in $(relevo_find_xendomains_saving); do
		printf '\n%s\n' '# Added by relevo join: only the cluster starts and moves its VMs.' >>"$file"
		printf '%s\n' XENDOMAINS_SAVE= XENDOMAINS_MIGRATE= >>"$file"
	done
)

# A host with relevo 0.19.0 or older has no such timer.
relevo_enable_verify_timer() (
	! systemctl cat relevo-verify.timer >/dev/null 2>&1 || systemctl enable --quiet --now relevo-verify.timer
)

# Prints "on", "off", or "missing" for a release without relevo health.
relevo_health_timer_state() (
	if ! systemctl cat relevo-health.timer >/dev/null 2>&1; then
		echo missing
	elif systemctl is-enabled --quiet relevo-health.timer && systemctl is-active --quiet relevo-health.timer; then
		echo on
	else
		echo off
	fi
)

relevo_enable_health_timer() (
	[ "$(relevo_health_timer_state)" = missing ] || systemctl enable --quiet --now relevo-health.timer
)

# Also ends a round that is running, and removes the routes and marks that the checks have left.
relevo_disable_health_timer() (
	[ "$(relevo_health_timer_state)" != missing ] || exit 0
	systemctl disable --quiet --now relevo-health.timer
	systemctl stop relevo-health.service
	relevo health --clear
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
		relevo_fail 'it has another disk there, or none (/dev/disk/by-id has names that are the same on both hosts)'
)

# Prints the path of sbd's configuration, which is in /etc/sysconfig outside Debian.
relevo_sbd_config() (
	if [ ! -e /etc/default/sbd ] && [ -e /etc/sysconfig/sbd ]; then
		echo /etc/sysconfig/sbd
	else
		echo /etc/default/sbd
	fi
)

# DISK,DISK...
relevo_configure_sbd_disks() (
	printf 'SBD_DEVICE="%s"\nSBD_DELAY_START=yes\n' "$(echo "$1" | tr , ';')" >>"$(relevo_sbd_config)"
)

relevo_sbd_has_disks() (
	grep -q '^SBD_DEVICE=.*/' "$(relevo_sbd_config)" && systemctl is-enabled --quiet sbd
)

relevo_check_sbd() (
	systemctl is-active --quiet sbd || relevo_fail 'sbd does not run, so nothing would reset this host when it is lost'
)

# DOMAIN DIRECTORY OPTION...: runs relevo backup, and prints each message except the progress on
# standard output as it comes. Only the last error of a failed backup stays on standard error.
relevo_back_up() (
	domain=$1 directory=$2 status=0
	shift 2
	{
		relevo backup "$@" -- "$domain" ${directory:+"$directory"} 2>&1 || status=$?
		printf '\n\1%s\n' "$status"
	} | relevo_pass_messages "$domain"
)

# DOMAIN: filters that output, whose last line is the byte 1 and the exit code.
relevo_pass_messages() (
	end=$(printf '\1') error='' status=1
	while IFS= read -r line; do
		case $line in
		'' | "$1: disk "*" %" | "$1: disk "*" %, about "*" left") ;;
		"$end"*) status=${line#"$end"} ;;
		"$1: "* | /*) printf '%s\n' "${line#"$1: "}" ;;
		*)
			[ -z "$error" ] || printf '%s\n' "$error"
			error=$line
			;;
		esac
	done
	[ "$status" = 0 ] || exec >&2
	[ -z "$error" ] || printf '%s\n' "$error"
	exit "$status"
)
