/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The headers that nearly every file above the layer cli/ needs. */
#ifndef RELEVO_COMMON_H
#define RELEVO_COMMON_H

#include <errno.h>
#include <libxml/tree.h>
#include <limits.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/host_name.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/words.h"

#endif
