/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "cli/xml_edit.h"
