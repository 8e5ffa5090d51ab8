# SPDX-License-Identifier: GPL-2.0-or-later
"""booted_host: process 1 of the namespaces around a node of kind booted. It ties the node's cable to
an emulated machine. Its death is the node's power cut, and it ends when the machine powers off.
The node counts as on at once, as a server does: commands fail with 255 until it has booted.
usage: booted_host.py NAME GO READY: as node.py"""
from __future__ import annotations

import os
import subprocess
import sys
from typing import Any

import booted_clock
import environment
import kernel
import tree
import uml_host
import wire

Config = dict[str, Any]
Cards = list[tuple[str, str]]

DISKS, LOGS = "/run/disks", "/run/log"
# With SVM and nested paging, all in software, the node has a /dev/kvm of its own.
PROCESSOR = "qemu64,+svm,+npt,+rdrand,+ssse3,+sse4.1,+sse4.2,+popcnt"
# Programs at other addresses each time would have to be translated each time.
# While Corosync waits for the quorum device it spins at real-time priority, and a node has only one CPU.
# qemu's chipset has a watchdog that does not reset the machine, so a node gets another one.
KERNEL_WORDS = ("root=LABEL=root ro console=ttyS0 loglevel=4 mitigations=off nokaslr norandmaps "
                "init_on_alloc=0 cryptomgr.notests sysctl.kernel.sched_rt_runtime_us=400000 "
                "module_blacklist=iTCO_wdt")


def connect(config: Config, number: int) -> Cards:
    cards, lines = uml_host.cards(config, number)
    wire.ip(*lines)
    return cards


def furnish(_config: Config, name: str) -> int:
    """qemu can write to the node's disks and logs, and to nothing else. Returns a descriptor of the lab's folder."""
    state = tree.hold(tree.LAB)
    tree.own_mounts()
    disks = tree.hold(f"{tree.LAB}/disk/{name}")
    logs = tree.hold(f"{tree.LAB}/log/{name}")
    kernel.make_read_only("/")
    tree.tmpfs("/run")
    uml_host.bind_writable(disks, DISKS)
    uml_host.bind_writable(logs, LOGS)
    kernel.mount("proc", "/proc", "proc")
    return state


def devices(config: Config, cards: Cards) -> list[str]:
    words = ["-device", "virtio-scsi-pci,addr=5", "-device", "virtio-rng-pci,addr=6", "-device", "i6300esb,addr=7"]
    for slot, (tap, hardware) in enumerate(cards, 3):
        words += ["-netdev", f"tap,id={tap},ifname={tap},script=no,downscript=no",
                  "-device", f"virtio-net-pci,netdev={tap},addr={slot},mac={hardware},romfile="]
    for disk in ("system", *range(config["disks"])):
        words += ["-drive", f"if=none,id=disk-{disk},format=raw,cache=unsafe,discard=unmap,file={DISKS}/{disk}",
                  "-device", f"scsi-hd,drive=disk-{disk},serial=disk-{disk}"]
    if config["evidence"]:  # the second serial line, for booted.JOURNAL_UNIT
        words += ["-chardev", f"file,id=journal,path={LOGS}/journal.log,append=on", "-serial", "chardev:journal"]
    return words


def boot(config: Config, cards: Cards, number: int) -> tuple[subprocess.Popen[bytes], int]:
    """Returns qemu and a pipe that it holds open. One CPU is emulated faster than each of two."""
    reader, writer = os.pipe()
    os.write(writer, b"ready\n")
    command = ["qemu-system-x86_64", "-nodefaults", "-no-user-config", "-display", "none", "-machine", "q35",
               "-accel", "tcg,tb-size=1024", "-cpu", PROCESSOR, "-smp", "1", "-m", str(config["memory_mib"]),
               "-uuid", f"00000000-0000-4000-8000-{number:012}",
               "-kernel", f"{DISKS}/vmlinuz", "-initrd", f"{DISKS}/initrd", "-append", KERNEL_WORDS,
               "-serial", "stdio", *devices(config, cards)]
    variables = environment.CLEAN | booted_clock.variables(config)
    machine = subprocess.Popen(command, env=variables, stdin=subprocess.DEVNULL, pass_fds=[writer])
    os.close(writer)
    return machine, reader


if __name__ == "__main__":
    uml_host.main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), connect, furnish, boot)
