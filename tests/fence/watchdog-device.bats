#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# watchdog-device: which watchdog sbd gets. No test host has a hardware watchdog, so /sys and modprobe are
# stand-ins here, and no device is opened.
load ../support/node.bash

SCRIPT=/usr/libexec/relevo/watchdog-device
LINK=/run/relevo/watchdog

setup_file() {
	is_throw_away
}

setup() {
	cd "$BATS_TEST_TMPDIR"
	mount -t tmpfs sys /sys
	mkdir -p bin /sys/class/watchdog /sys/bus/pci/devices/0000:00:1f.0 /sys/module
	echo pci:v8086 >/sys/bus/pci/devices/0000:00:1f.0/modalias
	rm -f $LINK
	touch drivers
	# A driver NAME registers the watchdog that the file NAME.watchdog describes.
	cat >bin/modprobe <<-'END'
		#!/bin/bash
		case $* in
		*--resolve-alias*) exec cat drivers ;;
		*--dry-run*) exec test -e softdog.watchdog ;;
		*--remove*) exec rm -rf /sys/class/watchdog/watchdog* ;;
		esac
		echo "${*:2}" >>loaded
		mkdir -p "/sys/module/$2"
		[ ! -e "$2.watchdog" ] || cp -a "$2.watchdog" "/sys/class/watchdog/watchdog$(ls /sys/class/watchdog | wc -l)"
	END
	printf '#!/bin/sh\ncase $2 in *wdt) echo /lib/modules/drivers/watchdog/$2.ko ;; *) echo /lib/modules/drivers/net/$2.ko ;; esac\n' >bin/modinfo
	chmod +x bin/*
	PATH=$PWD/bin:$PATH
	make_watchdog softdog.watchdog 'Software Watchdog'
}

make_watchdog() { # DIRECTORY IDENTITY [device]
	mkdir -p "$1/${3-}"
	echo "$2" >"$1/identity"
}

selects() { # LINE NUMBER
	run -0 $SCRIPT select
	[ "$output $(readlink $LINK)" = "$1 /dev/watchdog$2" ] || fail "$output $(readlink $LINK)"
}

@test "hardware is preferred, also if softdog came first" {
	make_watchdog /sys/class/watchdog/watchdog0 'Software Watchdog'
	make_watchdog /sys/class/watchdog/watchdog1 iTCO_wdt device
	selects 'hardware iTCO_wdt' 1
	[ ! -e loaded ]
}

@test "i6300esb is hardware, although it has no parent device" {
	make_watchdog /sys/class/watchdog/watchdog0 'i6300ESB timer'
	selects 'hardware i6300ESB timer' 0
}

@test "a driver that the distribution does not load is loaded, but not by show" {
	printf '%s\n' e1000e iTCO_wdt >drivers
	make_watchdog iTCO_wdt.watchdog iTCO_wdt device
	[ "$($SCRIPT show)" = 'hardware iTCO_wdt' ]
	[ ! -e loaded ]
	selects 'hardware iTCO_wdt' 0
	[ "$(cat loaded)" = 'iTCO_wdt nowayout=0' ]
}

@test "softdog is taken if the firmware forbids the hardware watchdog" {
	echo iTCO_wdt >drivers
	selects 'softdog softdog' 0
}

@test "hpwdt is loaded again without its pretimeout" {
	echo hpwdt >drivers
	make_watchdog hpwdt.watchdog 'HPE iLO2+ HW Watchdog Timer' device
	cp -a hpwdt.watchdog /sys/class/watchdog/watchdog0
	echo 9 >/sys/class/watchdog/watchdog0/pretimeout
	selects 'hardware HPE iLO2+ HW Watchdog Timer' 0
	grep -q '^hpwdt pretimeout=0' loaded
}

@test "watchdogs that cannot be stopped, only raise an alarm or are too slow are passed over" {
	make_watchdog /sys/class/watchdog/watchdog0 wdat_wdt device
	echo 1 >/sys/class/watchdog/watchdog0/nowayout
	make_watchdog /sys/class/watchdog/watchdog1 iamt_wdt device
	make_watchdog /sys/class/watchdog/watchdog2 slow_wdt device
	echo 60 >/sys/class/watchdog/watchdog2/min_timeout
	selects 'softdog softdog' 3
}

@test "the administrator's own device stays" {
	touch device
	[ "$(SBD_WATCHDOG_DEV=$PWD/device $SCRIPT select)" = "custom $PWD/device" ]
	[ ! -L $LINK ]
}

@test "without any watchdog sbd does not start" {
	rm -r softdog.watchdog
	[ "$($SCRIPT show)" = 'none none' ]
	run -1 $SCRIPT select
	[[ $output == 'no watchdog: '* ]]
}
