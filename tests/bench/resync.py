# SPDX-License-Identifier: GPL-2.0-or-later
"""How fast a replica catches up, with the options of `relevo add` and with DRBD's defaults: idle, and beside
a process that writes 4 KiB blocks as fast as it can. The link has 1 Gbit/s. All rates are MiB/s."""
from __future__ import annotations

import re
import statistics
import subprocess
import time
from typing import Any

import calls
import replicated_disk
from joined import FIRST, SECOND
from replicated_disk import SETTINGS, VM, ReplicatedDisk
from waiting import wait_until

NETWORK = "10.85.0"
RUNS, SECONDS, SIZE_MIB = 3, 20, 4096
PROBE_MIB = 512
SINK = """import socket
server = socket.create_server(("", 5001))
print(flush=True)
peer, buffer = server.accept()[0], bytearray(1 << 20)
while peer.recv_into(buffer): pass"""


def measure_copy(disk: ReplicatedDisk, host: str, operands: str) -> float:
    output = disk.cluster.run(host, f"bash -c 'dd bs=4M count={PROBE_MIB // 4} {operands}' 2>&1")
    return PROBE_MIB / float(re.findall(r"copied, (\S+) s", output)[0])


def measure_limits(disk: ReplicatedDisk) -> dict[str, float]:
    """What the source's disk, the link and the target's disk can each do alone."""
    with disk.cluster.lab.popen(SECOND, ["timeout", "120", "python3", "-c", SINK], stdout=subprocess.PIPE) as sink:
        sink.stdout.readline()
        link = measure_copy(disk, FIRST, f"if=/dev/zero >/dev/tcp/{SECOND}/5001")
    return {"link": link, "read": measure_copy(disk, FIRST, f"if=/dev/vg/{VM} iflag=direct of=/dev/null"),
            "write": measure_copy(disk, SECOND, f"if=/dev/zero of=/dev/vg/{VM} oflag=direct")}


def read_counters(disk: ReplicatedDisk) -> tuple[float, float, float]:
    """The Primary's clock, the MiB that are out of sync, and the MiB that were written to the device."""
    text = disk.cluster.run(FIRST, "cat /proc/uptime /proc/drbd")
    written, behind = re.findall(r" dw:(\d+) .* oos:(\d+)", text)[0]
    return float(text.split()[0]), int(behind) / 1024, int(written) / 1024


def measure_rates(disk: ReplicatedDisk, seconds: float) -> tuple[float, float]:
    """The rates of the resync and of the writer. Ends early if the resync does."""
    first = last = read_counters(disk)
    while last[0] - first[0] < seconds and (last[1] or not first[1]):
        time.sleep(1)
        last = read_counters(disk)
    return (first[1] - last[1]) / (last[0] - first[0]), (last[2] - first[2]) / (last[0] - first[0])


def begin_resync(disk: ReplicatedDisk) -> None:
    disk.cluster.run(SECOND, f"drbdadm invalidate {VM}")
    wait_until("the resync", lambda: disk.cluster.succeeds(FIRST, "grep -q SyncSource /proc/drbd"))


def measure_idle(disk: ReplicatedDisk, settings: str, seconds: float) -> dict[str, float]:
    disk.use(settings)
    begin_resync(disk)
    return {"idle": measure_rates(disk, seconds)[0]}


def measure_busy(disk: ReplicatedDisk, settings: str, seconds: float) -> dict[str, float]:
    """The writer stays in the last MiB, because each block that it writes needs no resync."""
    disk.use(settings)
    writer = f"""import mmap, os
device, block = os.open("{disk.device}", os.O_WRONLY | os.O_DIRECT), mmap.mmap(-1, 4096)
print(os.getpid(), flush=True)
while True:
    for offset in range({(SIZE_MIB - 1) << 20}, {SIZE_MIB << 20}, 4096): os.pwrite(device, block, offset)"""
    with disk.cluster.lab.popen(FIRST, ["python3", "-c", writer], stdout=subprocess.PIPE) as process:
        pid = int(process.stdout.readline())
        try:
            alone = measure_rates(disk, seconds / 4)[1]
            begin_resync(disk)
            resync, beside = measure_rates(disk, seconds)
        finally:
            disk.cluster.run(FIRST, f"kill {pid}")
    return {"busy": resync, "writer": beside / alone}


def bench(report: dict[str, Any], runs: int = RUNS, seconds: float = SECONDS) -> None:
    results: dict[str, list[dict[str, float]]] = {name: [] for name in (*SETTINGS, "limits")}
    with replicated_disk.create("bench-resync", NETWORK, SIZE_MIB) as disk:
        disk.cluster.lab.shape(FIRST, "ring", "rate", "1gbit")
        for _ in range(runs):
            disk.use("default")
            results["limits"].append(measure_limits(disk))
            for settings in SETTINGS:
                results[settings].append(measure_idle(disk, settings, seconds) | measure_busy(disk, settings, seconds))
    ours, default, limits = ({key: statistics.median(row[key] for row in rows) for key in rows[0]}
                             for rows in results.values())
    figures = {f"resync_{name}_mib_s": rate for name, rate in limits.items()}
    for suffix, rates in (("", ours), ("_peer", default)):
        figures |= {f"resync_idle{suffix}_mib_s": rates["idle"], f"resync_busy{suffix}_mib_s": rates["busy"],
                    f"resync_writer{suffix}_fraction": rates["writer"]}
    figures |= {"resync_busy_speedup": ours["busy"] / default["busy"],
                "resync_idle_fraction": ours["idle"] / min(limits.values())}
    calls.record(report, figures)
