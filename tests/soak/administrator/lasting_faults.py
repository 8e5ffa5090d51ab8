# SPDX-License-Identifier: GPL-2.0-or-later
"""lasting_faults: the faults of the soak `operator`. Each stays until it is repaired. A boot ends those that only
the running system has."""
from __future__ import annotations

import time
from dataclasses import dataclass

from disk_model import DAMAGED_BLOCK
from host_probe import BLOCK_BYTES, FIRST_BYTE
from test_site import Site, for_each

LUNS = {"lun-0": 0, "lun-1": 1}
ENDS_AT_BOOT = ("unmounted", "replica-fails", *LUNS)


@dataclass(frozen=True)
class Fault:
    kind: str
    host: str
    vm: str = ""

    def __str__(self) -> str:
        return f"{self.kind} {self.host} {self.vm}".strip()


class Faults:
    def __init__(self, site: Site) -> None:
        self.site = site
        self._boot_of: dict[Fault, int] = {}
        self.last_change = 0.0

    def active(self) -> list[Fault]:
        return [fault for fault, boot in self._boot_of.items()
                if fault.kind not in ENDS_AT_BOOT or boot == self.site.boots[fault.host]]

    def hosts_with(self, kind: str) -> set[str]:
        return {fault.host for fault in self.active() if fault.kind == kind}

    def fill_block(self, host: str, vm: str, value: int) -> bool:
        """Below DRBD."""
        block = FIRST_BYTE // BLOCK_BYTES + DAMAGED_BLOCK
        return not self.site.run(host, (
            f"test -b /dev/vg/{vm} && head -c {BLOCK_BYTES} /dev/zero | tr '\\0' '\\{value:o}' | dd of=/dev/vg/{vm} "
            f"bs={BLOCK_BYTES} seek={block} iflag=fullblock oflag=direct,sync")).code

    def _cut_all_but(self, lost: str) -> None:
        """All VM hosts lose power at once, and one does not return."""
        hosts = [host for host in self.site.hosts if host not in self.site.dark]
        for_each(self.site.cut_power, hosts)
        for_each(self.site.give_power, [host for host in hosts if host != lost])

    def inject(self, fault: Fault) -> bool:
        """False if the fault is impossible now, as is a missing mount on a host whose VM uses it."""
        site, host = self.site, fault.host
        if fault.kind == "blackout":
            self._cut_all_but(host)
            fault = Fault("off", host)
        elif fault.kind == "off":
            site.cut_power(host)
        elif fault.kind == "uplink":
            site.lab.cut(host, "ring")
        elif fault.kind != "damage" and site.run(host, self._breaking_command(fault)).code:
            return False
        self._boot_of[fault] = site.boots[host]
        if fault.kind != "damage":  # which has no effects of its own
            self.last_change = time.monotonic()
        return True

    @staticmethod
    def _breaking_command(fault: Fault) -> str:
        if fault.kind == "unmounted":
            return "umount /srv/vms"
        if fault.kind in LUNS:
            return (f"cd /sys/class/scsi_disk/*:{LUNS[fault.kind]}/device && ! ls block/*/holders/* && "
                    "echo 1 >delete")
        return (f"dmsetup info vg-{fault.vm}.md && for volume in vg-{fault.vm} vg-{fault.vm}.md; do "
                "dmsetup wipe_table --noudevsync $volume; done")

    def forget(self, fault: Fault) -> None:
        self._boot_of.pop(fault, None)

    def repair(self, fault: Fault) -> None:
        """Only the hardware. Damage stays, because its repair is a command of relevo."""
        site, host = self.site, fault.host
        if fault not in self.active() or fault.kind == "damage":
            return
        if fault.kind == "off":
            site.give_power(host)
        elif fault.kind == "uplink":
            site.lab.heal(host, "ring")
        elif fault.kind == "unmounted":
            site.run(host, f"mount -t nfs4 {site.network}.4:/ /srv/vms")
        elif fault.kind in LUNS:
            site.run(host, "for adapter in /sys/class/scsi_host/*; do echo - - - >$adapter/scan; done")
        else:
            site.run(host, f"lvchange --refresh vg/{fault.vm}; lvchange --refresh vg/{fault.vm}.md")
        self.forget(fault)
        self.last_change = time.monotonic()
