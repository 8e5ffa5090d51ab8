/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The former place of guest/vm_portable.h. */
#include "guest/vm_portable.h"
