/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The former place of guest/vm_needs.h. */
#include "guest/vm_needs.h"
