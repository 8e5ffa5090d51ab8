# SPDX-License-Identifier: GPL-2.0-or-later
"""xen_host: process 1 of the namespaces around a node of kind xen. It ties the node's cables to an
emulated host and forwards its requests to the power switch. Its death is the node's power cut.
usage: xen_host.py NAME GO READY: as node.py"""
import sys

import emulator
import tree
import uml_host
import wire


def connect(config, number):
    """The network around the host; returns tap and hardware address of its cards."""
    (own, the_gate), lines = uml_host.cards(config, number)
    wire.ip(*lines)
    return the_gate, own


def furnish(config, name):
    """The mounts of the emulator. Returns a descriptor of the lab's state folder."""
    state, logs = tree.hold(tree.LAB), tree.hold(f"{tree.LAB}/log/{name}")
    emulator.furnish_node(config["layers"], {"name": name, "config": config})
    uml_host.bind_writable(logs, emulator.LOGS)
    return state


def boot(_config, cards, _number):
    """Starts the emulator. Returns the file with its word that the node is ready, and that one's descriptor."""
    said = emulator.boot(cards)
    return said, said.fileno()


if __name__ == "__main__":
    uml_host.main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), connect, furnish, boot)
