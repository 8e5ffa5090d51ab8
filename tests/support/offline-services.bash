# SPDX-License-Identifier: GPL-2.0-or-later
# offline-services: the hosts of offline-hosts.bash for relevo serve. Each has its own /etc/relevo. HAProxy and
# the agents are real, but no cluster starts them: a resource "runs" on all hosts unless it is stopped in the CIB.
load "${BASH_SOURCE[0]%/*}/offline-hosts.bash"

# shellcheck disable=SC2016 # for the stand-ins' shells
with_hosts() { # NODES [VM[=ADDRESS]...]
	local vm resources='' meta
	for vm in "${@:2}"; do
		meta=
		[[ $vm != *=* ]] || meta="<meta_attributes id='${vm%=*}.m'><nvpair id='${vm%=*}.a' name='relevo-address' value='${vm#*=}'/></meta_attributes>"
		vm=${vm%=*}
		resources+="<primitive id='$vm' class='ocf' provider='relevo' type='domain'>$meta<instance_attributes id='$vm.o'>
			<nvpair id='$vm.c' name='config' value='/etc/relevo/$vm.xml'/></instance_attributes></primitive>"
	done
	write_cib "$resources" '' "$1"
	mkdir -p kvm-02 kvm-03
	ln -sfn /etc/relevo kvm-01
	stand_in ssh 'while [ "$1" != -- ]; do [ "$1" != -Oexit ] || exit 0; shift; done
		'"$HIDE_LIBVIRT"'
		exec unshare -mu sh -c "echo $2 >/proc/sys/kernel/hostname; $hide mount --bind '"$WORK"'/$2 /etc/relevo; $3"'
	stand_in stat 'case $* in -f*/etc/relevo/*) echo "${ETC_TYPE-xfs}" ;; -f*) echo nfs ;; *) exec /usr/bin/stat "$@" ;; esac'
	stand_in attrd_updater 'case $* in *--delete) ;; *) exit 78 ;; esac'
	stand_in crm_node 'case $1 in --quorum) echo 1 ;; *) uname -n ;; esac'
	stand_in crm_attribute "CIB_file=$WORK/cib.xml exec /usr/sbin/crm_attribute \"\$@\""
	stand_in crm_resource 'case $* in
		*--set-parameter* | *--delete-parameter*) CIB_file='"$WORK"'/cib.xml exec /usr/sbin/crm_resource "$@" ;;
		*--locate*) [ "$2" = "${BROKEN-}" ] || cibadmin -Q --xpath "//*[@id=\"$2\"]/*/nvpair[@value=\"Stopped\"]" >/dev/null 2>&1 ||
			printf "resource is running on: kvm-0%s\n" 1 2 3 ;;
		esac'
	rm -rf /run/interrupt-step
}

in_cib() { # XPATH: the matching attributes' values, in one line
	xmllint --xpath "$1" cib.xml 2>/dev/null | sed 's/^[^"]*"\(.*\)"$/\1/' | xargs
}

hosts_of() { # RESOURCE
	in_cib "//rsc_location[@rsc='$1']/rule/expression/@value"
}

servers() { # [HOST]
	awk '$1 == "server" { print $2 "=" $3 }' "${1-kvm-01}/www.cfg" | xargs
}

# Everything that a command could change.
snapshot() {
	xmllint --xpath '//configuration//*[@id]/@*' cib.xml | sort
	{ grep -r '' kvm-0[123]/ || true; } | sort --stable -t: -k1,1 # a rewritten file has another place in its directory
}

# Without --print, so that it would show if anything were changed.
# shellcheck disable=SC2154 # bats' run sets them
changes_nothing() { # WORDS VERB ARGUMENT...
	local before
	before=$(snapshot)
	run -2 relevo "${@:2}" --yes
	[[ $output == *"$1"* && ${#lines[@]} = 1 ]] || fail "${*:2}: $output" || return
	[ "$(snapshot)" = "$before" ]
}

make_certificate() { # NAME: NAME.crt, NAME.key and both in NAME.pem
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/CN=$1" -keyout "$1.key" -out "$1.crt" 2>/dev/null
	cat "$1.crt" "$1.key" >"$1.pem"
}

set_offline() { # HOST
	sed -i "s/\(<node_state [^>]*uname=.$1.\)[^>]*[^/>]/\1 in_ccm='false' crmd='offline' join='down' expected='down'/" cib.xml
}

set_online() { # HOST
	sed -i "s/\(<node_state [^>]*uname=.$1.\)[^>]*[^/>]/\1 in_ccm='true' crmd='online' join='member' expected='member'/" cib.xml
}
