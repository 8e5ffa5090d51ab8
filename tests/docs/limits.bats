#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# limits: each number in the table of docs/limits.md works, and one more is refused (offline-services.bash).
# shellcheck disable=SC2016,SC2317 # backticks are the manual's, and ends_at calls the functions
load ../support/offline-services.bash
load ../support/ova.bash

# Prints the limit of the row that begins so, in items or bytes.
limit() { # SUBJECT
	awk -F ' *[|] *' -v subject="$1" 'index($2, subject) == 1 {
		split($3, word, /[ ,;]+/)
		print word[1] * (word[2] == "MiB" ? 1048576 : word[2] == "KiB" ? 1024 : 1)
	}' "$TESTS/../docs/limits.md" | grep -x '[1-9][0-9]*'
}

# COMMAND gets a number, and prints the arguments of relevo, one in each line.
ends_at() { # SUBJECT REFUSAL COMMAND
	local most words
	most=$(limit "$1")
	mapfile -t words < <("$3" "$most")
	plan "${words[@]}"
	mapfile -t words < <("$3" $((most + 1)))
	refused "$2" "${words[@]}"
}

arguments() {
	printf '%s\n' "$@"
}

letters() { # COUNT
	printf "%$1s" '' | tr ' ' n
}

pad() { # FILE SIZE
	local missing=$(($2 - $(wc -c <"$1")))
	head -c $missing /dev/zero | tr '\0' '\n' >>"$1"
}

drive() { # FILE
	echo "<disk type='file'><driver type='qcow2'/><source file='$WORK/$1'/><target dev='vda' bus='virtio'/></disk>"
}

@test "each row of the table is tested here, or names its test" {
	local elsewhere=(
		'hosts'                                                     # large-cluster
		'corosync.conf|name of a zone'                              # join-input
		'volumes of a DRBD|name of a DRBD|names of a VM|DRBD resou' # units drbd, mirror_settings, window, domain_mirrors
		'password|IPMI user'                                        # unit secret, fence-ipmi
		'UEFI variables'                                            # unit firmware_store
	)
	run -0 sed -n '/^| Subject | Limit |$/,/^$/p' "$TESTS/../docs/limits.md"
	((${#lines[@]} > 20))
	grep -oP "^[^#]*(ends_at|limit) '\K[^']+" "$BATS_TEST_FILENAME" >tested
	run -1 grep -vFf tested <(printf '%s\n' "${lines[@]:2}" | grep -vE "^\| .?($(IFS='|' && echo "${elsewhere[*]}"))")
}

@test "the name, user data and keys of a new VM" {
	named() { arguments add "$(letters "$1")" --image=system.qcow2; }
	ends_at 'name of a new VM' 'cannot be the name' named
	echo '#cloud-config' >data
	with_data() { pad data "$1" && arguments add db --image=system.qcow2 --user-data=data; }
	ends_at '`--user-data`' 'too large' with_data
	ssh-keygen -q -t ed25519 -N '' -f id
	with_keys() { pad id.pub "$1" && arguments add db --image=system.qcow2 --key=id.pub; }
	ends_at '`--key`' 'too large' with_keys
}

@test "the disks and drives of a VM" {
	truncate -s 1M d{1..99}.raw
	with_disks() { arguments add db "--image=$(seq -s, -f d%g.raw "$1")"; }
	ends_at 'disks of a new VM' 'more than 16 disks' with_disks
	with_drives() {
		local targets=(sd{a..h}{a..i})
		domain db "$(drive system.qcow2; printf "<disk device='cdrom'><target dev='%s' bus='scsi'/></disk>" "${targets[@]:0:$1-1}")
			<controller type='scsi' model='virtio-scsi'/>" >db.xml
		arguments add db --import=db.xml
	}
	ends_at 'drives of a VM' 'more than 64 drives' with_drives
}

@test "the cards and the size of an OVF descriptor" {
	to_vmdk system.qcow2 disk.vmdk
	with_cards() {
		ovf_descriptor "$(for _ in $(seq "$1"); do ovf_item 10 ResourceSubType=E1000; done)" disk.vmdk >shop.ovf
		arguments add db --import=shop.ovf
	}
	ends_at 'network cards in an OVF' 'more than 16 network cards' with_cards
	ovf_descriptor '' disk.vmdk >shop.ovf
	of_size() { pad shop.ovf "$1" && arguments add db --import=shop.ovf; }
	ends_at 'OVF descriptor' 'larger than 8 MiB' of_size
}

# The command adds a little to the definition. The unit test domain_xml has the agent's exact limit.
@test "no definition is written that the agent would refuse" {
	most=$(limit 'VM definition')
	domain db "$(drive system.qcow2)" "<description>$(letters $((most - 4096)))</description>" >db.xml
	plan add db --import=db.xml
	domain db "$(drive system.qcow2)" "<description>$(letters "$most")</description>" >db.xml
	refused '1 MiB' add db --import=db.xml
}

# bats test_tags=night
@test "the name, addresses, ports, backends and certificate of a service" {
	with_hosts 2
	at=--address=192.0.2.100/24
	named() { arguments serve "$(letters "$1")" $at; }
	ends_at 'name of a service' 'cannot be the name' named
	with_addresses() { arguments serve www "--address=$(seq -s, -f 192.0.2.1%02g/24 "$1")"; }
	ends_at 'addresses of a service' 'limit of 16' with_addresses
	with_ports() { arguments serve www $at --to=192.0.2.7:80 "--port=$(seq -s, -f 80%02g "$1")"; }
	ends_at 'ports of a service' 'limit of 16' with_ports
	with_backends() { arguments serve www $at --port=80 "--to=$(seq -s, -f 192.0.2.7:%g "$1")"; }
	ends_at 'items in `--to`' 'limit of 256' with_backends
	with_certificates() {
		for name in $(seq -f site%g "$1"); do
			[ -e "$name.pem" ] || make_certificate "$name"
		done
		arguments serve www $at --to=192.0.2.7:80 "--certificate=$(seq -s, -f site%g.pem "$1")"
	}
	ends_at 'certificates of a service' '1 to 32' with_certificates
	make_certificate one
	with_certificate() { pad one.pem "$1" && arguments serve www $at --to=192.0.2.7:80 --certificate=one.pem; }
	ends_at 'each file of `--certificate`' 'too large' with_certificate
}

# bats test_tags=night
@test "the size of a CIB" {
	most=$(limit 'CIB')
	# libxml2 refuses a single text of more than 10 MB.
	for _ in $(seq $((most / 1048576 - 1))); do
		echo "<!-- $(letters 1048560) -->"
	done >>cib.xml
	pad cib.xml "$most"
	run -1 relevo doctor --cib=cib.xml --timeout=60s
	has "$output" fence-device
	pad cib.xml $((most + 1))
	run -2 relevo doctor --cib=cib.xml
	has "$output" 'too large'
}
