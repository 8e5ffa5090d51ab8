# SPDX-License-Identifier: GPL-2.0-or-later
"""The sites of `make demo`, built and operated as a user would: bare hosts with systemd, then `relevo join`, `add`,
`serve` and `move`. They replace the handwritten cluster of sites.py, which the soak tests need."""
from __future__ import annotations

import os
import subprocess
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Sequence

import pacemaker
import sites_files
from acts import SLOWEST, Acts
from lab import REPOSITORY, Lab
from sites import other
from sites_files import ADDRESSES, ARBITRATOR, DISKS, FOLDER, GUESTS, SITES, THROUGH
from watchdog import FIRST_BMC

SYSTEMD_HOST = REPOSITORY / "tests/lab/systemd-host"
NODES = (*SITES, ARBITRATOR)
IMAGE, IMAGE_BYTES = f"{FOLDER}/empty.raw", 4 << 20
COMMAND_S = 600


class SystemdLab(Lab):
    """Runs the commands for a node beside its systemd."""

    def __init__(self, **options: Any) -> None:
        super().__init__(kind="uml", plain=NODES, cluster=False, disks=2, disk_mib=200, volumes=True, memory_mib=1400,
                         with_ssh=True, two_cables=True, gateway=True, die_with_parent=True, **options)

    def enter(self, node: str, command: Sequence[object]) -> list[str]:
        return super().enter(node, command if node == "client" else [SYSTEMD_HOST, *command])

    def boot(self, node: str) -> None:
        pacemaker.ask(self, node, ["boot"], timeout=COMMAND_S)


class JoinedSites(Acts):
    balancers = tuple(f"{name}-balancer" for name in ADDRESSES)

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.devices: dict[str, str] = {}  # of each guest, such as drbd1

    @staticmethod
    def resource(name: str) -> str:
        return f"{name}-ip1" if name in ADDRESSES else name

    def mirrors(self, site: str) -> dict[str, str]:
        by_minor = super().mirrors(site)
        return {mirror: by_minor.get(self.devices[guest].replace("drbd", "r"), "")
                for mirror, guest in zip(DISKS, GUESTS)}

    def disk(self, guest: str, is_primary: bool) -> str:
        return self.devices[guest] if is_primary else f"vg/{guest}"

    def relevo(self, node: str, words: str) -> None:
        self.screen.say(f"  {node}# relevo {words}")
        done = self.lab.run(node, ["relevo", *words.split(), "--yes"], timeout=COMMAND_S, text=True,
                            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.commands.append({"node": node, "command": f"relevo {words}", "output": done.stdout.splitlines()})
        if done.returncode:
            raise pacemaker.ClusterError(f"'relevo {words}' on {node} ended with {done.returncode}: "
                                         f"{done.stdout.strip().rpartition(os.linesep)[2]}")

    def order(self, thing: str, site: str) -> None:
        self.event(other(site), "move", f"relevo move {thing} {site}")
        self.relevo(site, f"move {thing} {site}")

    def take_back(self, thing: str) -> None:
        """`relevo move` leaves no constraint."""

    def prepare_act(self, name: str) -> None:
        if name == "live_move":
            self.wait(lambda: "relevo-health-" not in self.tell(ARBITRATOR, "cibadmin", "--query", "--scope", "constraints"),
                      SLOWEST, "the end of the wait after the fault of site b")
        elif name == "site_lost":  # so that each site has a VM
            self.relevo("a", "move --home")
            self.await_whole(SLOWEST)

    def power_on(self, site: str) -> None:
        self.booting.add(site)
        self.lab.on(site)
        self.bmcs.leave_firmware(site)
        self.event(site, "on", f"site {site} is powered on")
        self.lab.boot(site)
        self.booting.discard(site)
        self.event(site, "joined", f"site {site} has booted")

    def add_guest(self, guest: str, home: str) -> None:
        folder = self.lab.log_dir(home)
        with open(folder / os.path.basename(IMAGE), "wb") as image:
            image.truncate(IMAGE_BYTES)
        definition = sites_files.domain(self.lab, guest, home, IMAGE).replace("<shareable/>", "")
        (folder / f"{guest}.xml").write_text(definition)
        self.relevo(home, f"add {guest} --import={FOLDER}/{guest}.xml --volume-group=vg --home={home}")
        self.devices[guest] = os.path.basename(self.tell(home, "drbdadm", "sh-dev", guest).strip())

    def add_service(self, guest: str, home: str) -> None:
        name = THROUGH[guest]
        self.relevo(home, f"serve {name} --address={sites_files.address(self.lab, ADDRESSES[name])}/24 "
                          f"--to={sites_files.guest_address(self.lab, guest)}:80 --home={home}")

    def set_up(self) -> None:
        self.step("three hosts boot: a and b (the sites), and c (the quorum node)")
        self.lab.up()
        self.is_ours = True
        self.bmcs.install()
        with ThreadPoolExecutor() as pool:
            list(pool.map(self.lab.boot, NODES))
        self.step("relevo builds the cluster, with a VM on DRBD and a virtual IP for each site")
        bmcs = ",".join(f"{node}:{sites_files.address(self.lab, number)}"
                        for number, node in enumerate(NODES, FIRST_BMC))
        self.relevo("a", f"join b --vote={ARBITRATOR} --watchdog --bmc={bmcs} --bmc-password-file={FOLDER}/bmc-a")
        self.follow_logs({**dict.fromkeys(GUESTS, "relevo:domain"),
                          **{f"{guest}-mirror": "relevo:mirror" for guest in GUESTS},
                          **{self.resource(name): "relevo:vip" for name in ADDRESSES},
                          **dict.fromkeys(self.balancers, "relevo:balancer")})
        for add in (self.add_guest, self.add_service):
            for guest, home in GUESTS.items():
                add(guest, home)
        self.await_clients()
