# SPDX-License-Identifier: GPL-2.0-or-later
# anyone: runs a command without privileges, whether or not the suite runs as root.

as_anyone() { # COMMAND...
	if ((EUID == 0)); then
		setpriv --reuid=65534 --regid=65534 --clear-groups "$@"
	else
		"$@"
	fi
}
