#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Precedes everything that relevo runs on a host. $1 marks the beginning of the reply, so that the
# output of a login script is never taken for an answer.
printf '\n%s\n' "$1"
printf '\n%s\n' "$1" >&2

# relevo parses the output of some tools, and LVM warns about descriptors that it does not know.
export PATH="$PATH:/usr/sbin:/usr/bin:/sbin:/bin" LC_ALL=C LVM_SUPPRESS_FD_WARNINGS=1
set -e
