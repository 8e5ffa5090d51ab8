# SPDX-License-Identifier: GPL-2.0-or-later
"""volumes: LVM on a node that has a kernel of its own."""
import subprocess

# These hosts have no udev.
LVM_CONF = """activation { udev_sync = 0 udev_rules = 0 monitoring = 0 }
devices { use_devicesfile = 0 obtain_device_list_from_udev = 0 external_device_info_source = "none" }
global { use_lvmpolld = 0 }
"""


def configure_lvm() -> None:
    with open("/etc/lvm/lvm.conf", "w") as file:
        file.write(LVM_CONF)
    subprocess.run(["modprobe", "dm_mod"], check=True)


def activate_group(disk: str) -> None:
    """The volume group of this disk, with the volumes that it has from an earlier boot."""
    if subprocess.run(["pvs", disk], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).returncode:
        subprocess.run(["vgcreate", "vg", disk], check=True)
        subprocess.run(["sync", disk], check=True)
    subprocess.run(["vgchange", "--activate", "y", "vg"], check=True)
