// SPDX-License-Identifier: GPL-2.0-or-later
/* virt_dom0: what libxl makes room for. */
#include "helpers/tune/virt_host.c"
#include "tap.h"

#define MIB 1024LL

int main(void)
{
	same(virt_dom0_guest_memory(128 * MIB, 128 * MIB, 1), (128 + 1 + 1 + 2) * MIB,
		"of a small guest");
	same(virt_dom0_guest_memory(64 * MIB, 128 * MIB, 1), (64 + 1 + 1 + 2) * MIB,
		"of one that may grow: its tables are as large as at the most");
	same(virt_dom0_guest_memory(8192 * MIB, 8192 * MIB, 4), (8192 + 64 + 4 + 2) * MIB,
		"of a larger");
	same(virt_dom0_guest_memory(1, 1, 0), 1 + 8 + 2 * MIB, "part of a MiB counts as one");
	return done();
}
