# SPDX-License-Identifier: GPL-2.0-or-later
# uefi: checks what tests/lab/uefi_guest.c has written. The suite defines disk_bytes, which prints the
# line on the VM's first disk.

# The arguments by which dd reads that line.
LINE_SECTOR='bs=512 skip=12288 count=1 status=none'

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

# Waits for a boot. The VM writes the variable and the TPM before the first disk, and that before the second.
booted_with_state() { # BOOT [CHANGES THAT MAY BE LOST]
	until_true 150 has_counted "$1" 0
	echo "# boots=$boots variable=$variable tpm=$tpm first=$first second=$second secret=$secret"
	((boots == $1 && secret == 1 && first > 0 && variable >= first - ${2-0} && tpm >= first - ${2-0})) &&
		((variable <= first + 1 && tpm <= first + 1 && second <= first && second >= first - 1))
}
