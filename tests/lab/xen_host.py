# SPDX-License-Identifier: GPL-2.0-or-later
"""xen_host: process 1 of the namespaces around a node of kind xen. It ties the node's cables to an
emulated host and forwards its requests to the power switch. Its death is the node's power cut.
usage: xen_host.py NAME GO READY: as node.py"""
import os
import sys

import emulator
import tree
import uml_host
import wire
import xen


def connect(config, number):
    """The network around the host; returns tap and hardware address of its cards."""
    (own, the_gate), lines = uml_host.cards(config, number)
    wire.ip(*lines)
    return the_gate, own


def furnish(config, name):
    """The mounts of the emulator. Returns a descriptor of the lab's state folder."""
    state, logs = tree.hold(tree.LAB), tree.hold(f"{tree.LAB}/log/{name}")
    is_full = emulator.choose_model(config) == emulator.FULL
    disks = tree.hold(f"{tree.LAB}/disk/{name}") if is_full else None
    emulator.furnish_node(config["layers"], {"name": name, "config": config})
    uml_host.bind_writable(logs, emulator.LOGS)
    if disks is not None:
        uml_host.mount_disks(f"/proc/{os.getpid()}/fd/{state}/lossy", disks)
    return state


def boot(config, cards, _number):
    """Starts the emulator. Returns the file with its word that the node is ready, and that one's descriptor."""
    disks = [f"{uml_host.DISKS}/{name}" for name in (xen.SYSTEM_DISK, *range(config["disks"]))]
    said = emulator.boot(cards, model=emulator.choose_model(config), disks=disks)
    return said, said.fileno()


if __name__ == "__main__":
    uml_host.main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), connect, furnish, boot)
