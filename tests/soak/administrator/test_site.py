# SPDX-License-Identifier: GPL-2.0-or-later
"""test_site: the hosts of the soak `operator`, with their own kernels, systemd and BMCs, and the cluster of
`relevo join` on them. A pair has DRBD and a quorum node. A pool has three hosts with two LUNs and an NFS export of
the server d, and local volume groups for DRBD."""
from __future__ import annotations

import json
import os
import shutil
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Callable, Iterable

from lab import REPOSITORY, Lab, LabError

HERE = Path(__file__).resolve().parent
SYSTEMD_HOST = REPOSITORY / "tests/lab/systemd-host"
NODES = ("a", "b", "c")
KINDS = ("pair", "pool")
IMAGE, TEMPLATE, BACKUPS = "/var/log/counter.raw", "/var/log/template.xml", "/var/log/backups"
NO_ANSWER = -1
# With a UUID, as virsh dumpxml writes it.
TEMPLATE_XML = f"""<domain type='qemu'><name>template</name><uuid>7b0c5d1e-3f52-4c1a-9d55-0e6a1c2b3d4f</uuid>
<memory unit='MiB'>64</memory><vcpu>1</vcpu><os><type arch='x86_64' machine='pc'>hvm</type></os>
<features><acpi/></features><devices>
<disk type='file' device='disk'><driver name='qemu' type='raw'/><source file='{IMAGE}'/>
<target dev='vda' bus='virtio'/></disk>
<interface type='bridge'><source bridge='br0'/><model type='virtio'/></interface></devices></domain>
"""


@dataclass(frozen=True)
class Result:
    code: int
    text: str


def for_each(act: Callable[[str], object], hosts: Iterable[str]) -> dict:
    hosts = list(hosts)
    with ThreadPoolExecutor(len(NODES)) as pool:
        return dict(zip(hosts, pool.map(act, hosts)))


class Site:
    def __init__(self, kind: str, state: str, network: str, stage: str | None) -> None:
        self.kind, self.network = kind, network
        self.hosts = NODES if kind == "pool" else NODES[:2]  # those that run VMs
        nodes = (*NODES, "d") if kind == "pool" else NODES
        self.lab = Lab("operator", state, network, "uml", nodes, stage=stage, plain=nodes, cluster=False, disks=2,
                       disk_mib=200, memory_mib=1600, volumes=True, with_ssh=True, two_cables=True, gateway=True,
                       die_with_parent=True)
        self.dark: set[str] = set()  # hosts that do not boot, whatever their BMC is told
        self.ready: set[str] = set()
        self.boots = dict.fromkeys(NODES, 0)
        self._power = {node: threading.RLock() for node in NODES}
        self._closed = threading.Event()

    def _helper(self, *words: object) -> None:
        variables = dict(os.environ, STATE=str(self.lab.path), NETWORK=self.network)
        log = self.lab.path / "building.log"
        with open(log, "a") as file:
            if subprocess.run(["bash", HERE / "hosts.bash", *map(str, words)], env=variables,
                              stdin=subprocess.DEVNULL, stdout=file, stderr=file).returncode:
                raise LabError(f"{words[0]} has failed (see {log})")

    def _make_image(self) -> None:
        image = self.lab.path / "counter.raw"
        subprocess.run(["as", "-o", f"{image}.o", REPOSITORY / "tests/support/counter.s"], check=True)
        subprocess.run(["objcopy", "-O", "binary", "-j", ".text", f"{image}.o", image], check=True)
        os.truncate(image, 8 << 20)
        for node in NODES:
            shutil.copy(image, self.path_on(node, IMAGE))
            self.path_on(node, TEMPLATE).write_text(TEMPLATE_XML)

    def up(self) -> None:
        self.lab.up()
        for leftover in self.lab.path.glob("in-firmware-*"):
            leftover.unlink()
        (self.lab.path / "slow-firmware").touch()
        self._make_image()
        if self.kind == "pool":
            self._helper("serve_storage")
        for number, node in enumerate(NODES, 21):
            self._helper("make_bmc", node, number)
        for_each(self._start_system, NODES)
        for node in NODES:
            self.must(node, "umask 077; echo pass-w0rd >/etc/bmc; sync")
            threading.Thread(target=self._be_firmware, args=(node,), daemon=True).start()
        if self.kind == "pool":
            self.must("a", "vgcreate --quiet san /dev/sdb /dev/sda")
        self.must("a", f"{self.join_command('b c' if self.kind == 'pool' else 'b --vote=c', NODES)} --no-watchdog")

    def down(self) -> None:
        self._closed.set()
        self.lab.down()

    def join_command(self, words: str, nodes: Iterable[str]) -> str:
        bmcs = ",".join(f"{node}:{self.network}.{21 + NODES.index(node)}" for node in nodes)
        return f"relevo join {words} --bmc={bmcs} --bmc-password-file=/etc/bmc --yes"

    def path_on(self, host: str, path: str) -> Path:
        return self.lab.log_dir(host) / Path(path).relative_to("/var/log")

    def run(self, host: str, command: str, seconds: float = 60) -> Result:
        """The code is NO_ANSWER if the host is off, or the time has passed."""
        try:
            done = self.lab.run(host, [SYSTEMD_HOST, "sh", "-c", command], stdin=subprocess.DEVNULL, timeout=seconds,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
        except (LabError, subprocess.TimeoutExpired) as error:
            return Result(NO_ANSWER, str(error))
        return Result(done.returncode if self.lab.is_on(host) else NO_ANSWER, done.stdout)

    def must(self, host: str, command: str) -> str:
        result = self.run(host, command, 600)
        if result.code:
            raise LabError(f"'{command}' has failed on {host}: {result.text.strip()}")
        return result.text

    def ask(self, host: str, command: str) -> dict | None:
        """The JSON object that the command prints."""
        lines = [line for line in self.run(host, command).text.splitlines() if line.startswith("{")]
        try:
            return json.loads(lines[-1])
        except (IndexError, ValueError):
            return None

    def probe(self, host: str, words: str) -> dict | None:
        return self.ask(host, f"python3 -S -E -B {HERE}/host_probe.py {words}")

    def running(self) -> list[str]:
        return [node for node in NODES if node in self.ready and self.lab.is_on(node)]

    def _start_system(self, node: str) -> None:
        if self.kind == "pool":
            self._helper("attach_storage", node)
        if self.lab.run(node, [SYSTEMD_HOST, "boot"], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL).returncode:
            raise LabError(f"systemd has not started on {node}")
        self.ready.add(node)

    def cut_power(self, node: str) -> None:
        with self._power[node]:
            self.dark.add(node)
            self.ready.discard(node)
            self.lab.kill(node)

    def give_power(self, node: str) -> None:
        with self._power[node]:
            self.dark.discard(node)
            self._boot(node)

    def _boot(self, node: str) -> None:
        """A BMC may cut the power again meanwhile."""
        if self.lab.is_on(node) and node in self.ready:
            return
        self.ready.discard(node)
        self.boots[node] += 1
        try:
            self.lab.kill(node)
            self.lab.on(node)
            (self.lab.path / f"in-firmware-{node}").unlink(missing_ok=True)
            self._start_system(node)
        except LabError:
            pass

    def _be_firmware(self, node: str) -> None:
        while not self._closed.wait(1):
            with self._power[node]:
                if node not in self.dark and not self._closed.is_set():
                    self._boot(node)
