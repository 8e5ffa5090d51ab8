# SPDX-License-Identifier: GPL-2.0-or-later
# A boot sector in place of an operating system. Its disk's second sector has three 32-bit numbers:
# a counter that grows twice a second, the number of boots, and the number of clean shutdowns.
# It shuts down at ACPI's power button, unless the fourth number is not 0.
	.code16
	.set RECORD, 0x8000
	.set PM1_STATUS, 0x600
	.set PM1_ENABLE, 0x602
	.set PM1_CONTROL, 0x604
	.set POWER_BUTTON, 0x100

	xor %ax, %ax
	mov %ax, %ds
	mov %ax, %es
	mov %ax, %ss
	mov $0x7c00, %sp
	sti
	mov $0x0201, %ax
	call transfer
	incl RECORD + 4
	mov $PM1_ENABLE, %dx
	mov $POWER_BUTTON, %ax
	out %ax, %dx
count:
	incl RECORD
	call write
	mov $9, %cx
tick:
	hlt
	loop tick
	cmpl $0, RECORD + 12
	jne count
	mov $PM1_STATUS, %dx
	in %dx, %ax
	test $POWER_BUTTON, %ax
	jz count
	incl RECORD + 8
	call write
	mov $PM1_CONTROL, %dx
	mov $0x2000, %ax
	out %ax, %dx
halt:
	hlt
	jmp halt
write:
	mov $0x0301, %ax
transfer:
	mov $RECORD, %bx
	mov $2, %cx
	mov $0x80, %dx
	int $0x13
	ret

	.org 510
	.word 0xaa55
