# SPDX-License-Identifier: GPL-2.0-or-later
"""xen: the kind of lab whose nodes are hosts with the Xen hypervisor, emulated: what runs in a node
runs in dom0. Around each is a node of kind ns; the client is one. A kind offers what ns does."""
import subprocess
import sys
from pathlib import Path

import emulator
import environment
import ns
import uml
from ns import node_pid, pid, start, stop

__all__ = ("missing", "node_pid", "pid", "start", "stop", "way")
SYSTEM_DISK, SYSTEM_MIB = "system", 1024


def missing(config):
    """What the machine lacks for such a lab."""
    return (ns.missing(dict(config, plain=config["nodes"], cluster=False)) +
            emulator.missing(emulator.choose_model(config)) + (uml.missing(config) if config["uml"] else []))


def create_system_disk(folder: Path) -> None:
    """Where a full host keeps what it changes in /etc and /var/lib: see xen_system.py."""
    subprocess.run(["mke2fs", "-q", "-t", "ext4", "-E", "lazy_itable_init=0", folder / SYSTEM_DISK, f"{SYSTEM_MIB}M"],
                   check=True, stdout=subprocess.DEVNULL, env=environment.CLEAN)


def way(node, target):
    """The words that, put before a command, run it in the node whose process 1 is the target."""
    words = ns.way(node, target)
    return words if node == "client" else words + [sys.executable, "-S", "-E", "-B", f"{emulator.SHARE}/code/gate.py", "--"]
