# SPDX-License-Identifier: GPL-2.0-or-later
"""xen_system: what a full host of kind xen has beside a basic one. Its changes to /etc and /var/lib
outlive a power cut on a disk of their own, /dev/vdb. Its data disk is /dev/vdc. Its systemctl is the
lab's stub, which starts the enabled units at each boot."""
import os
import subprocess
from pathlib import Path

import emulator
import kernel
import tree
import volumes

SYSTEM_DISK, DATA_DISK = "vdb", "vdc"
DOM0_WEIGHT = 1024  # a guest has 256
CHANGES = "/run/system"
INSTALLED = Path(CHANGES, "installed")
DRIVER = Path("/sys/bus/virtio/drivers/virtio_blk")
XEN_STATE = ("/var/lib/xen", "/var/lib/xenstored")  # in use since dom0-init


def probe_disks(count: int) -> None:
    """The saved kernel has seen only placeholders in the drives."""
    devices = [Path("/sys/block", name, "device").resolve().name for name in (SYSTEM_DISK, DATA_DISK)]
    for device in devices:
        (DRIVER / "unbind").write_text(device)
    for device in devices[:count]:
        (DRIVER / "bind").write_text(device)


def mount_disks(config: dict) -> None:
    """After tree.own_folders(), whose empty folders below /etc and /var/lib it hides."""
    probe_disks(1 + config["disks"])
    os.mkdir(CHANGES)
    kernel.mount(f"/dev/{SYSTEM_DISK}", CHANGES, "ext4")
    held = {path: tree.hold(path) for path in XEN_STATE}
    for path in ("/etc", "/var/lib"):
        tree.keep_changes(path, CHANGES)
    for path, fd in held.items():
        tree.bind(fd, path)
    for path, mode, user in tree.PRIVATE + tree.FOLDERS:
        tree.make_folder(path, mode, user)
    kernel.mount(f"{emulator.SHARE}/code/systemctl", "/usr/bin/systemctl", None, kernel.MS_BIND)
    if not is_installed():
        volumes.configure_lvm()
    if config["volumes"]:
        volumes.activate_group(f"/dev/{DATA_DISK}")


def prefer_dom0() -> None:
    """dom0 shares one CPU with its guests, and GRUB polls for its disk. At Xen's default weight, a few
    booting guests keep Pacemaker's daemons from answering."""
    subprocess.run(["xl", "sched-credit", "-d", "0", "-w", str(DOM0_WEIGHT)], check=True)


def is_installed() -> bool:
    """The lab has configured this host at an earlier boot, and leaves its files alone."""
    return INSTALLED.exists()


def finish_installation() -> None:
    Path("/etc/machine-id").write_text(f"{os.urandom(16).hex()}\n")
    INSTALLED.touch()
    os.sync()


def start_units() -> None:
    """Does not return."""
    os.execv("/usr/bin/systemctl", ["systemctl", "start", "multi-user.target"])
