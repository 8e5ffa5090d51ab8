# SPDX-License-Identifier: GPL-2.0-or-later
"""The BMCs of the demo, and the fencing of the soak `sites`: a BMC for each node, then its watchdog. These are the
settings that `relevo join --watchdog` writes; tests/command/relevo-watchdog.bats compares them."""
from __future__ import annotations

import math
import os
import re
import signal
import subprocess
from pathlib import Path

from lab import Lab

TESTS = Path(__file__).resolve().parent.parent
PASSWORD = "pass-w0rd"  # of bmc.bash
TOKEN_MS = 3000
FIRST_BMC = 21  # as in the example
DEVICE_OPTIONS = "pcmk_reboot_retries=1 pcmk_off_retries=1 pcmk_monitor_retries=1 silence_timeout=3"
PROPERTIES = "no-quorum-policy=suicide stonith-watchdog-timeout=20s stonith-timeout=120s"


def sbd_settings(token_ms: int) -> dict[str, str]:
    """The start delay grows with the time that corosync takes to miss a node."""
    return {"SBD_WATCHDOG_TIMEOUT": "10", "SBD_PACEMAKER": "yes",
            "SBD_WATCHDOG_DEV": "/run/relevo/watchdog",
            "SBD_DELAY_START": str(math.ceil(2.2 * token_ms / 1000) + 37)}


def add_levels(configuration: str) -> str:
    """The example's cluster, in crm's syntax, with the watchdog as its second fencing level."""
    nodes = re.findall(r"(?m)^primitive fence-(\S+)", configuration)
    text = re.sub(r"(?m)^(primitive fence-.*) (op monitor .*)$",
                  rf"\1 {DEVICE_OPTIONS} \2 on-fail=ignore", configuration)
    levels = " ".join(f"{node}: fence-{node} watchdog" for node in nodes)
    return f"{text.replace('no-quorum-policy=stop', PROPERTIES)}fencing_topology {levels}\n"


class Bmcs:
    """An ipmi_sim for each node, in the lab's client."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.running: dict[str, subprocess.Popen[bytes]] = {}

    def install(self) -> None:
        """A node that its BMC switches on stays in its firmware until the story boots it."""
        (self.lab.path / "slow-firmware").touch()
        for number, node in enumerate(self.lab.config["nodes"], FIRST_BMC):
            address = f"{self.lab.config['network']}.{number}"
            folder = self.lab.path / f"bmc-{node}"
            subprocess.run(["bash", "-ec", '. "$0"; write_bmc "$@"; sed -i s/\\"admin\\"/\\"cluster\\"/ "$1/lan.conf"',
                            TESTS / "support/bmc.bash", folder, address, "623",
                            f"python3 -S -E -B {TESTS}/lab/chassis.py {node}"], check=True)
            self.lab.run("client", ["ip", "addr", "add", f"{address}/24", "dev", "br0"], check=True)
            for reader in self.lab.config["nodes"]:
                password = self.lab.log_dir(reader) / f"bmc-{node}"
                password.touch(0o600)
                password.write_text(f"{PASSWORD}\n")
            self.leave_firmware(node)
            self.restore(node)

    def restore(self, node: str) -> None:
        if node not in self.running:
            self.running[node] = self.lab.popen(
                "client", ["sh", "-c", f"cd /run/lab/bmc-{node} && "
                           "exec ipmi_sim -n -c lan.conf -f sim.emu -s state"],
                stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                start_new_session=True)

    def lose(self, node: str) -> None:
        process = self.running.pop(node, None)
        if process:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()

    def has_switched_on(self, node: str) -> bool:
        return (self.lab.path / f"in-firmware-{node}").exists()

    def leave_firmware(self, node: str) -> None:
        (self.lab.path / f"in-firmware-{node}").unlink(missing_ok=True)

    def close(self) -> None:
        for node in list(self.running):
            self.lose(node)
