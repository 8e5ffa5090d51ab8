#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# watchdog-device: chooses the watchdog that sbd uses. Hardware is preferred to softdog. It runs
# before each start of sbd, because device numbers change between boots, and because distributions
# blacklist watchdog drivers, which systemd's module loader obeys.
# usage: watchdog-device select   loads the driver, and links /run/relevo/watchdog to the device
#        watchdog-device show     changes nothing
# Both print "hardware NAME", "softdog softdog", "custom PATH" or "none none".
set -eu

LINK=/run/relevo/watchdog
CLASS=/sys/class/watchdog

# A pretimeout raises an NMI before the timeout: hpwdt's 9 s would leave sbd 1 s of its 10 s. With
# nowayout, every clean stop of sbd would reset the host. Intel AMT's watchdog only raises an alarm.
is_usable() { # DIRECTORY
	least=$(cat "$1/min_timeout" 2>/dev/null || echo 0)
	! grep -qsvx 0 "$1/pretimeout" "$1/nowayout" && ! grep -qsx iamt_wdt "$1/identity" && [ "$least" -le 10 ]
}

# Most hardware watchdogs have a parent device, but i6300esb has none.
is_hardware() { # DIRECTORY
	[ -e "$1/device" ] || grep -qsvx 'Software Watchdog' "$1/identity"
}

# The legacy ipmi_watchdog is not listed here, and would be no second level anyway: it is the BMC.
find_hardware() {
	for directory in "$CLASS"/watchdog*; do
		if is_hardware "$directory" && is_usable "$directory"; then
			echo "$directory"
			return
		fi
	done
}

find_softdog() {
	for directory in "$CLASS"/watchdog*; do
		if [ -e "$directory" ] && ! is_hardware "$directory" && is_usable "$directory"; then
			echo "$directory"
			return
		fi
	done
}

# Watchdog drivers that match a device of this host. Others are not tried: some of them register a
# watchdog without having found one.
list_drivers() {
	cat /sys/bus/pci/devices/*/modalias /sys/bus/platform/devices/*/modalias 2>/dev/null | sort -u |
		xargs -r modprobe --all --resolve-alias 2>/dev/null | sort -u |
		while read -r module; do
			case $(modinfo --filename "$module" 2>/dev/null) in
			*/drivers/watchdog/*) echo "$module" ;;
			esac
		done
}

load_drivers() {
	for module in $(list_drivers); do
		if [ "$module" = hpwdt ]; then
			modprobe --quiet --remove hpwdt || :
			modprobe --quiet hpwdt pretimeout=0 nowayout=0 || :
		else
			modprobe --quiet "$module" nowayout=0 || :
		fi
	done
}

describe() { # DIRECTORY
	if is_hardware "$1"; then
		echo "hardware $(cat "$1/identity" 2>/dev/null || basename "$1")"
	else
		echo 'softdog softdog'
	fi
}

select_device() {
	[ -n "$(find_hardware)" ] || load_drivers
	device=$(find_hardware)
	if [ -z "$device" ]; then
		modprobe --quiet softdog nowayout=0 || :
		device=$(find_softdog)
	fi
	if [ -z "$device" ]; then
		echo 'no watchdog: there is no hardware watchdog, and softdog is missing or has nowayout' >&2
		exit 1
	fi
	[ -d "${LINK%/*}" ] || mkdir -m 700 "${LINK%/*}"
	ln -sfn "/dev/${device##*/}" $LINK
	describe "$device"
}

# A driver that is loaded and has no device has failed, as iTCO_wdt does if the firmware forbids it.
first_untried_driver() {
	for module in $(list_drivers); do
		if [ "$module" = hpwdt ] || [ ! -d "/sys/module/$module" ]; then
			echo "$module"
			return
		fi
	done
}

show_device() {
	if [ -e $LINK ]; then
		describe "$CLASS/$(basename "$(readlink $LINK)")"
	elif [ -n "$(find_hardware)" ]; then
		describe "$(find_hardware)"
	elif driver=$(first_untried_driver) && [ -n "$driver" ]; then
		echo "hardware $driver"
	elif [ -n "$(find_softdog)" ] || modprobe --quiet --dry-run softdog; then
		echo 'softdog softdog'
	else
		echo 'none none'
	fi
}

case ${1-} in
select | show) ;;
*)
	echo 'usage: watchdog-device select|show' >&2
	exit 2
	;;
esac
if [ "${SBD_WATCHDOG_DEV:-$LINK}" != $LINK ] && [ -e "$SBD_WATCHDOG_DEV" ]; then
	echo "custom $SBD_WATCHDOG_DEV"
else
	"$1_device"
fi
