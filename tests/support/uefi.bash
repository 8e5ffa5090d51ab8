# SPDX-License-Identifier: GPL-2.0-or-later
# uefi: checks what tests/lab/uefi_guest.c has written. The suite defines disk_bytes, which prints the
# line on the VM's first disk.

# The arguments by which dd reads that line.
LINE_SECTOR='bs=512 skip=12288 count=1 status=none'

# A VM for that program, which still lacks UEFI and a TPM. The odd amount of memory keeps an emulating qemu
# before 9.0 from losing writes in a migration (tests/lab/guest.py).
plain_definition() { # NAME FIRST-DISK SECOND-DISK
	cat <<-XML
		<domain type='qemu' xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'><name>$1</name>
		<memory unit='MiB'>128</memory><features><acpi/></features><os><type arch='x86_64' machine='q35'>hvm</type></os>
		<devices><controller type='usb' model='none'/><memballoon model='none'/>
		<disk type='file'><driver type='raw'/><source file='$2'/><target dev='vda' bus='virtio'/></disk>
		<disk type='file'><driver type='raw'/><source file='$3'/><target dev='vdb' bus='virtio'/></disk>
		</devices><qemu:commandline>
		<qemu:arg value='-object'/><qemu:arg value='memory-backend-ram,id=odd,size=131080k'/>
		<qemu:arg value='-machine'/><qemu:arg value='memory-backend=odd'/><qemu:arg value='-m'/><qemu:arg value='131080k'/>
		</qemu:commandline></domain>
	XML
}

# Adds what relevo add --uefi --tpm does to such a definition on standard input.
with_firmware() { # UUID
	sed "s|</name>|&<uuid>$1</uuid>|; s|<devices>|&<tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm>|
		s|<os>|<os firmware='efi'><firmware><feature enabled='no' name='enrolled-keys'/><feature enabled='no' name='secure-boot'/></firmware>|"
}

# Sets boots, counter, variable, tpm, first, second and secret.
read_line() {
	local line
	line=$(disk_bytes | head -c 128 | tr -d '\0') && [[ $line =~ ^boots=[0-9a-z=\ ]*$ ]] && eval "$line"
}

has_counted() { # BOOTS COUNTER
	read_line && ((boots >= $1 && counter >= $2))
}

# Waits until the VM has written twice more, without a new boot.
keeps_counting() {
	until_true 60 read_line
	local before=$boots
	until_true 60 has_counted "$boots" $((counter + 2))
	[ "$boots" = "$before" ] || fail "it has booted again"
}

# qemu can lose a write to the UEFI variables during a live migration (docs/virtual-machines.md), so the VM
# makes none between hold_variable 1 and hold_variable 0. It must run on $host.
hold_variable() { # 1|0 DRBD-RESOURCE
	on "$host" "printf $1 | dd of=\$(drbdadm sh-dev $2) bs=512 seek=12296 conv=sync,nocreat oflag=direct status=none"
	keeps_counting
}

# Waits for a boot. The VM writes the variable and the TPM before the first disk, and that before the second.
booted_with_state() { # BOOT [CHANGES THAT MAY BE LOST]
	until_true 300 has_counted "$1" 0
	echo "# boots=$boots variable=$variable tpm=$tpm first=$first second=$second secret=$secret"
	((boots == $1 && secret == 1 && first > 0 && variable >= first - ${2-0} && tpm >= first - ${2-0})) &&
		((variable <= first + 1 && tpm <= first + 1 && second <= first && second >= first - 1))
}
