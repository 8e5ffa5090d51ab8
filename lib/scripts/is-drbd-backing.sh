#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# is-drbd-backing: for a udev rule. Exits 0 if the device with the names in DEVLINKS is the backing
# disk of a DRBD resource on this host.
set -fu
PATH=/usr/sbin:/usr/bin:/sbin:/bin

for disk in $(drbdadm sh-ll-dev all 2>/dev/null); do
	case " ${DEVLINKS-} " in
	*" $disk "*) exit 0 ;;
	esac
done
exit 1
