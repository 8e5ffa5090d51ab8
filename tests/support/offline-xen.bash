# SPDX-License-Identifier: GPL-2.0-or-later
# offline-xen: makes the hosts of offline-hosts.bash Xen hosts. xl, xenstore and libvirt's driver for Xen are
# stand-ins that refuse what the real ones lack. Definitions are judged by libvirt's schema.
# shellcheck disable=SC2016 # the stand-ins expand their own variables
load "${BASH_SOURCE[0]%/*}/offline-hosts.bash"

GRUB=/usr/lib/grub-xen

# Files in $WORK: kvm-hosts, virt-caps[-HOST], xl-running (lines NAME DISK), libvirt-running.xml, libvirt-defined.xml.
use_xen() {
	if [ ! -d /run/xen-usr ]; then
		mkdir -p /run/xen-usr/{upper,work}
		mount -t overlay -o lowerdir=/usr,upperdir=/run/xen-usr/upper,workdir=/run/xen-usr/work overlay /usr
	fi
	rm -rf /etc/xen /var/lib/xen /etc/libvirt/libxl
	mkdir -p /etc/xen/{auto,scripts} $GRUB /usr/lib/xen-4.17/bin /usr/libexec
	touch /etc/xen/scripts/vif-{bridge,route,openvswitch}
	touch $GRUB/grub-x86_64-xen.bin $GRUB/grub-i386-xen_pvh.bin kvm-hosts xl-running
	install /dev/null /usr/lib/xen-4.17/bin/pygrub
	printf '#!/bin/sh\necho xen\n' >/usr/libexec/xen-qemu-system-i386
	chmod +x /usr/libexec/xen-qemu-system-i386
	echo pv hvm hap shadow >virt-caps
	stand_in xl "cd $WORK; read -r host </proc/sys/kernel/hostname"'
		[ ! -s kvm-hosts ] || ! grep -qx "$host" kvm-hosts || exit 1
		case $* in
		info) printf "nr_cpus : 8\ntotal_memory : 65536\nfree_memory : 60000\n" ;;
		"info virt_caps") cat "virt-caps-$host" 2>/dev/null || cat virt-caps ;;
		list*) printf "Name ID Mem VCPUs State Time(s)\nDomain-0 0 1024 1 r----- 1.0\n"
			[ "$host" != kvm-01 ] || awk "{ print \$1, 5, 96, 1, \"-b----\", 0.1 }" xl-running ;;
		shutdown*) echo "$*" >>xl-log; : >xl-running ;;
		create*) [ -f "$3" ] && echo "$*" >>xl-log ;;
		esac'
	stand_in xenstore-ls "cd $WORK"'; read -r host </proc/sys/kernel/hostname
		[ "$host" = kvm-01 ] && [ -s xl-running ] || exit 0
		awk "{ print \"/local/domain/0/backend/vbd/\" NR \"/51712/params = \\\"\" \$2 \"\\\"\" }" xl-running'
	stand_in xenstore-read "cd $WORK"'; awk -v key="$1" "key == \"/local/domain/\" NR \"/name\" { print \$1 }" xl-running | grep .'
	stand_in virsh "cd $WORK"'
		case $* in
		*" uri") ;;
		*qemu:*) ! xl info >/dev/null || exit 1 ;;
		*domxml-to-native*) [ "$4" = xen-xl ] ;;
		*domblkinfo* | *blockresize* | *snapshot* | *nvram*) echo "error: not supported" >&2; exit 1 ;;
		*--inactive*) cat libvirt-defined.xml ;;
		*dumpxml*) cat libvirt-running.xml ;;
		*domblklist*) sed -n "s/.*<source [a-z]*=.\([^\"'\'']*\).*<target dev=.\([a-z0-9]*\).*/ \2   \1/p" libvirt-running.xml ;;
		*domstate*) echo "shut off" ;;
		*--persistent*) [ ! -e libvirt-defined.xml ] || [ "$(uname -n)" != kvm-01 ] || sed -n "s,.*<name>\(.*\)</name>.*,\1,p" libvirt-defined.xml 2>/dev/null || : ;;
		esac'
	stand_in crm_resource 'case $* in *--locate*) echo "resource is NOT running" >&2 ;; esac'
}

# Saves the definition of the plan as new.xml, and has libvirt's schema check it.
planned_definition() {
	input ^relevo_write_private >new.xml
	[ -s new.xml ] || input ^relevo_replace_private >new.xml
	xmllint --noout --relaxng /usr/share/libvirt/schemas/domain.rng new.xml 2>schema || fail "$(cat new.xml schema)"
}

defines() { # XPATH...
	local path
	for path; do
		[ "$(xmllint --xpath "boolean($path)" new.xml)" = true ] || fail "no $path in: $(cat new.xml)" || return
	done
}

# The value of a parameter or meta attribute of the planned resource.
planned() { # NAME
	input ^cibadmin | xmllint --xpath "string(//primitive[@type='domain']//nvpair[@name='$1']/@value)" -
}

# The plan without the functions that it defines.
steps() {
	sed '/^relevo_[a-z_]*() ($/,/^)$/d' plan
}

primitive() { # ID NAME=VALUE...
	local pair options=
	for pair in "${@:2}"; do
		options+="<nvpair id='$1.${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"
	done
	echo "<primitive id='$1' class='ocf' provider='relevo' type='domain'><instance_attributes id='$1.o'>$options</instance_attributes></primitive>"
}

# The cluster has started the resource on kvm-01.
mark_started() { # ID
	sed -i "/<status>/s|/>|><lrm id='1'><lrm_resources><lrm_resource id='$1' class='ocf' provider='relevo' type='domain'><lrm_rsc_op \
id='$1_last_0' operation='start' interval='0' op-force-restart=' config ' call-id='2' rc-code='0' op-status='0' \
transition-key='2:5:0:11111111-1111-1111-1111-111111111111'/></lrm_resource></lrm_resources></lrm></node_state>|" cib.xml
}
