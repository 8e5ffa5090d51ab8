# SPDX-License-Identifier: GPL-2.0-or-later
# san-storage: for each kind of shared storage in san.bash, the lab's options, what the server does once, and
# what a host does at each boot.
TARGET=iqn.2026-01.org.example:san
LUN=/dev/ubda
[ "$STORAGE" != iscsi ] || LUN=/dev/sda

unpack_tools() { # HOST
	"$TESTS/lab/storage-tools"
	on "$1" "tar -C / --keep-directory-symlink --skip-old-files -xf $(realpath "$TESTS/../build/storage-tools.tar")"
}

disk_options() {
	echo --nodes a,b,c --plain= --shared-mib 400
}

disk_serve() { :; }

disk_attach() { :; }

iscsi_options() {
	echo --nodes a,b,c,d --plain d
}

# The kernel's target, without authentication.
iscsi_serve() {
	on d "modprobe -a target_core_file iscsi_target_mod; mount -t configfs none /sys/kernel/config
		cd /sys/kernel/config/target; disk=\$PWD/core/fileio_0/lun; group=iscsi/$TARGET/tpgt_1
		mkdir -p \$disk \$group/lun/lun_0
		echo fd_dev_name=/run/lun,fd_dev_size=$((400 << 20)) >\$disk/control; echo 1 >\$disk/enable
		ln -s \$disk \$group/lun/lun_0/disk; mkdir \$group/np/$NETWORK.4:3260; cd \$group
		echo 0 >attrib/authentication; echo 0 >attrib/demo_mode_write_protect
		echo 1 >attrib/generate_node_acls; echo 1 >enable"
}

iscsi_attach() { # HOST
	unpack_tools "$1"
	on "$1" "PYTHONPATH=$(realpath "$TESTS")/lab python3 -B -c 'import volumes; volumes.configure_lvm()'
		modprobe -a iscsi_tcp sd_mod; mkdir -p /run/lock/iscsi
		echo InitiatorName=${TARGET%:*}:$1 >/etc/iscsi/initiatorname.iscsi; iscsid
		iscsiadm --mode discovery --type sendtargets --portal $NETWORK.4 --login"
	until_true 20 on "$1" "test -b $LUN"
}

nfs_options() {
	iscsi_options
}

# A new server has no clients that would need its grace period.
nfs_serve() {
	unpack_tools d
	on d "modprobe nfsd; mount -t nfsd nfsd /proc/fs/nfsd; mkdir -p /srv/vms /var/lib/nfs/v4recovery
		touch /var/lib/nfs/etab; mount -t tmpfs vms /srv/vms
		exportfs -i -o rw,sync,fsid=0,no_root_squash,no_subtree_check $NETWORK.0/24:/srv/vms
		rpc.mountd --no-nfs-version 3; rpc.nfsd --no-nfs-version 3 --grace-time 10"
}

nfs_attach() { # HOST
	unpack_tools "$1"
	on "$1" "modprobe nfsv4; mkdir -p /srv/vms; mount -t nfs4 $NETWORK.4:/ /srv/vms"
}
