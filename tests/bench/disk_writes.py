# SPDX-License-Identifier: GPL-2.0-or-later
"""Random and sequential writes to a VM's disk as `relevo add` configures it, and with the defaults of DRBD and
virt-install. qemu-io stands in for the VM: it has qemu's block layer, and gets the modes of each <driver>."""
from __future__ import annotations

import random
import re
import statistics
import xml.etree.ElementTree as ElementTree
from typing import Any

import calls
import replicated_disk
from joined import FIRST, HOSTS
from replicated_disk import VM, ReplicatedDisk
from waiting import wait_until

NETWORK = "10.86.0"
RUNS, SIZE_MIB = 3, 20480
RANDOM_WRITES, SEQUENTIAL_MIB = 8192, 512
BATCH = 16
EXTENT = 4 << 20  # of DRBD's activity log


def read_drivers(disk: ReplicatedDisk) -> dict[str, dict[str, str]]:
    commands = {"relevo": f"cat /etc/relevo/{VM}.xml",
                "default": "virt-install --print-xml 1 --import --name peer --memory 64 --osinfo linux2022 "
                           f"--network none --check all=off --disk {disk.device}"}
    return {settings: ElementTree.fromstring(disk.cluster.run(FIRST, command)).findall(".//disk/driver")[0].attrib
            for settings, command in commands.items()}


def time_writes(disk: ReplicatedDisk, driver: dict[str, str], offsets: list[int], size: str) -> float:
    """The seconds for these writes and a flush."""
    commands = "".join(f"aio_write -q {offset} {size}\n" + ("" if number % BATCH else "aio_flush\n")
                       for number, offset in enumerate(offsets, 1))
    disk.cluster.write(FIRST, "/run/writes", f"{commands}aio_flush\nflush\n")
    began, ended = disk.cluster.run(FIRST, f"""date +%s.%N
        qemu-io -f raw -t {driver["cache"]} -i {driver.get("io", "threads")} {disk.device} </run/writes >/run/output
        date +%s.%N; ! grep -o 'aio_write failed.*' /run/output >&2""").split()
    return float(ended) - float(began)


def check_durability(disk: ReplicatedDisk, driver: dict[str, str]) -> None:
    """No speed may come from a weaker protocol, or from flushes that are left out."""
    for host in HOSTS:
        state = disk.cluster.run(host, f"cat /proc/drbd; drbdsetup show {VM}")
        if (driver["cache"] != "none" or not re.search(r"ds:UpToDate/UpToDate C .* wo:f ", state, re.S)
                or re.search(r"(flushes|drain|al-updates)\s+no", state)):
            raise RuntimeError(f"writes are less durable than by default on {host}: {driver} {state}")


def answers_while_suspended(disk: ReplicatedDisk, io: str) -> bool:
    """True if the VM's QEMU reports disk statistics while DRBD holds back the firmware's first read."""
    disk.cluster.run(FIRST, f"""sed -E 's/ io=.(io_uring|threads)./ io="{io}"/' /etc/relevo/{VM}.xml >/run/vm.xml
        virsh create --paused /run/vm.xml; drbdadm suspend-io {VM}; virsh resume {VM}""")
    blocked: list[set[str]] = []

    def has_blocked_thread() -> bool:
        """The same thread is in uninterruptible sleep at three looks in a row."""
        threads = disk.cluster.run(FIRST, f"ps -L -o tid=,state= -p $(cat /run/libvirt/qemu/{VM}.pid)")
        blocked.append(set(re.findall(r"(\d+) D", threads)))
        return len(blocked) >= 3 and bool(set.intersection(*blocked[-3:]))

    wait_until("a read that waits for DRBD", has_blocked_thread, 60, pause=1)
    answers = disk.cluster.succeeds(FIRST, f"timeout 10 virsh domblkstat {VM}")
    disk.cluster.run(FIRST, f"drbdadm resume-io {VM}; virsh destroy {VM}")
    return answers


def measure(disk: ReplicatedDisk, settings: str, driver: dict[str, str], share: float) -> tuple[float, float]:
    """Random writes per second and sequential MiB/s. Each extent is written once before, as by a VM that has
    run for a while."""
    disk.use(settings)
    size = int(SIZE_MIB * share) << 20
    time_writes(disk, driver, list(range(0, size, EXTENT)), "4k")
    scattered = random.Random(1).choices(range(0, size, 4096), k=int(RANDOM_WRITES * share))
    in_order = [mib << 20 for mib in range(int(SEQUENTIAL_MIB * share))]
    rates = (len(scattered) / time_writes(disk, driver, scattered, "4k"),
             len(in_order) / time_writes(disk, driver, in_order, "1M"))
    check_durability(disk, driver)
    return rates


def bench(report: dict[str, Any], runs: int = RUNS, share: float = 1) -> None:
    """share: the fraction of the writes that is done."""
    with replicated_disk.create("bench-disk", NETWORK, SIZE_MIB) as disk:
        disk.use("default")
        drivers = read_drivers(disk)
        # Not a default, because all of the activity log is resynchronized after a crash.
        disk.files["large_log"] = disk.files["relevo"].replace("disk {", "disk { al-extents 6433;")
        drivers["large_log"] = drivers["relevo"]
        # Not a default either, because it blocks qemu's main loop while DRBD suspends I/O.
        disk.files["native_aio"] = disk.files["relevo"]
        drivers["native_aio"] = drivers["relevo"] | {"io": "native"}
        disk.files["threads"] = disk.files["relevo"]
        drivers["threads"] = drivers["relevo"] | {"io": "threads"}
        if not answers_while_suspended(disk, drivers["relevo"].get("io", "threads")):
            raise RuntimeError(f"QEMU does not answer while DRBD suspends I/O: {drivers['relevo']}")
        calls.record(report, {"disk_native_aio_answers": answers_while_suspended(disk, "native")})
        results = [[measure(disk, settings, driver, share) for settings, driver in drivers.items()]
                   for _ in range(runs)]
    for index, (pattern, unit) in enumerate((("random", "per_s"), ("sequential", "mib_s"))):
        ours, default, large_log, native_aio, threads = (statistics.median(rates[index] for rates in side)
                                                         for side in zip(*results))
        calls.record(report, {f"disk_{pattern}_{unit}": ours, f"disk_{pattern}_peer_{unit}": default,
                              f"disk_{pattern}_speedup": ours / default,
                              f"disk_{pattern}_large_log_speedup": large_log / default,
                              f"disk_{pattern}_native_aio_speedup": native_aio / default,
                              f"disk_{pattern}_threads_speedup": threads / default})
