#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# newer-package: on a booted test host, puts newer versions of sbd and corosync-qdevice into its apt repository,
# as far as they are installed. They have the old files, and ask for a reboot as a kernel's package does.
cd /srv/repo || exit 1
for package in sbd corosync-qdevice; do
	[ -e "/var/lib/dpkg/info/$package.list" ] || continue
	dpkg-deb --raw-extract "$package"_*.deb /tmp/$package
	sed -i 's/^Version: .*/&+lab1/' /tmp/$package/DEBIAN/control
	sed -i '2i touch /run/reboot-required' /tmp/$package/DEBIAN/postinst
	rm "$package"_*.deb
	dpkg-deb -Znone --build /tmp/$package .
done
apt-ftparchive packages . >Packages
