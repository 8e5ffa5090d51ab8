#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# site-initramfs: writes build/initrd, the initramfs of a booted host that has LVM, mdadm and the package
# from build/deb. It has only the drivers of such a host. For `booted-image RELEASE run`.
set -eu

work=$PWD/build/initramfs
rm -rf "$work"
mkdir "$work"
dpkg-deb --extract build/deb/relevo_*.deb "$work/package"
mount -t overlay -o "lowerdir=$work/package/usr:/usr" overlay /usr
# Without a list of arrays, mdadm's hook would look for some on the disks of this machine.
echo 'ARRAY /dev/md/0 UUID=00000000:00000000:00000000:00000001' >"$work/mdadm.conf"
mount --bind "$work/mdadm.conf" /etc/mdadm/mdadm.conf
cp -r /etc/initramfs-tools "$work/config"
printf '%s\n' MODULES=list RESUME=none FSTYPE=ext4 >"$work/config/conf.d/lab"
printf '%s\n' virtio_pci virtio_scsi sd_mod ext4 crc32c >>"$work/config/modules"
mkinitramfs -d "$work/config" -o build/initrd "$(ls /lib/modules)"
