# SPDX-License-Identifier: GPL-2.0-or-later
"""clean: makes a lab that is up as good as a fresh one, for the next suite: power and cables as at
first, the cluster's configuration that which it was seeded with, and of what ran nothing left. A
node on which something stays gets its power cut and comes back. What is not clean then is an error."""
from __future__ import annotations

import contextlib
import subprocess
import time
import xml.etree.ElementTree as ElementTree

import cluster
import waits
from lab import Lab, LabError

REST_SECONDS = 120
FENCE_SECONDS = 40  # a suite may have left the cluster without a working fence device
# What a node has in a fresh lab, by the names of its processes.
DAEMONS = ("python3", "corosync", "pacemakerd", "pacemaker-", "libvirtd")
# Prints what there is besides, and shows itself as sh and ps.
LOOK = "ls -A /run/relevo 2>/dev/null; ps -eo comm="
FORGET = """
for log in $(find /var/log -type f); do : >"$log"; done
rm -rf /run/relevo /var/log/cores
"""


class NotClean(Exception):
    """What could not be made clean; one line."""


def _said(lab: Lab, node: str, *command: str, **options: str) -> str:
    done = lab.run(node, command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                   timeout=60, **options)
    if done.returncode != 0:
        raise NotClean(f"{command[0]} on {node}: {done.stdout.strip() or done.returncode}")
    return str(done.stdout)


def _missing(lab: Lab) -> list[str]:
    nodes = lab.config["nodes"]
    return lab.missing(len(nodes)) or waits.missing_online(lab, nodes) or waits.missing_idle(lab, nodes[0])


def _may_start(lab: Lab, off: list[str]) -> list[str]:
    """A node that starts before it has been fenced loses its power again. Fencing needs a quorum, so
    the nodes for that start first."""
    nodes = lab.config["nodes"]
    running = [node for node in nodes if node not in off]
    lacking = len(nodes) // 2 + 1 - len(running)
    if lacking > 0:
        return off[:lacking]
    return [] if any(waits.missing_fenced(lab, node) for node in off) else off


def _power(lab: Lab) -> None:
    """All nodes are on, online, and the cluster wants nothing of them."""
    nodes = lab.config["nodes"]
    began = time.monotonic()
    for node in nodes + ["client"]:
        lab.heal(node)
    if not lab.is_on("client"):
        lab.on("client")
    while True:
        waited = time.monotonic() - began
        missing = off = [node for node in nodes if not lab.is_on(node)]
        with contextlib.suppress(LabError, waits.NoAnswer):  # a node is starting, or was just fenced
            if off:
                for node in off if waited > FENCE_SECONDS else _may_start(lab, off):
                    lab.on(node)
            elif not (missing := _missing(lab)):
                return
        if waited > REST_SECONDS:
            raise NotClean(f"not all nodes are online: {'; '.join(missing)}")
        time.sleep(waits.PAUSE_SECONDS)


def seed(config: dict) -> str:
    """The first configuration, of a cluster that knows its nodes by now."""
    root = ElementTree.fromstring(cluster.cib_xml(config))
    configuration = root.find("configuration")
    assert configuration is not None
    nodes = configuration.find("nodes")
    assert nodes is not None
    for number, name in enumerate(config["nodes"], 1):
        ElementTree.SubElement(nodes, "node", id=str(number), uname=name)
    return ElementTree.tostring(configuration, encoding="unicode")


def ids(configuration: ElementTree.Element) -> set[str]:
    return {element.get("id", "") for element in configuration.iter()}


def active(text: str) -> list[str]:
    """The resources that crm_mon shows as active or failed, but for the lab's own."""
    root = ElementTree.fromstring(text)
    found = [resource.get("id") or "" for resource in root.iter("resource")
             if resource.get("active") == "true" or resource.get("failed") == "true"]
    return [name for name in found if name != cluster.FENCING]


def _await_rest(lab: Lab, node: str) -> None:
    """What was taken out of the configuration is stopped by the cluster."""
    def look() -> list[str]:
        return waits.missing_idle(lab, node) or active(
            _said(lab, node, "crm_mon", "-1", "--inactive", "--output-as=xml"))

    try:
        waits.wait(lab, "the cluster is not at rest", look, REST_SECONDS)
    except LabError as error:
        raise NotClean(str(error)) from None


def _configure(lab: Lab, node: str) -> None:
    wanted = seed(lab.config)
    _said(lab, node, "cibadmin", "--replace", "--scope", "configuration", "--xml-text", wanted)
    _await_rest(lab, node)
    _said(lab, node, "crm_resource", "--refresh")
    _said(lab, node, "stonith_admin", "--cleanup", "--history", "*")
    _await_rest(lab, node)
    there = ElementTree.fromstring(_said(lab, node, "cibadmin", "--query", "--scope",
                                         "configuration"))
    more = ids(there) ^ ids(ElementTree.fromstring(wanted))
    # The cluster adds what it knows of itself.
    more = {name for name in more if not name.startswith("cib-bootstrap-options-")}
    if more:
        raise NotClean(f"the configuration differs from the first one in {', '.join(sorted(more))}")


def remains(text: str) -> list[str]:
    """What LOOK printed that no fresh node has."""
    names = {line.strip() for line in text.splitlines() if line.strip()}
    return sorted(name for name in names - {"sh", "ps", "ls"} if not name.startswith(DAEMONS))


def clean(lab: Lab) -> None:
    first = lab.config["nodes"][0]
    lab.repair_network()
    _power(lab)
    _configure(lab, first)
    unclean = [node for node in lab.config["nodes"] + ["client"] if remains(_said(lab, node, "sh", "-c", LOOK))]
    for node in unclean:
        lab.kill(node)
    if unclean:
        _power(lab)
        _await_rest(lab, first)
    for node in lab.config["nodes"] + ["client"]:
        _said(lab, node, "sh", "-c", FORGET)
        left = remains(_said(lab, node, "sh", "-c", LOOK))
        if left:
            raise NotClean(f"there is still something on {node}: {', '.join(left)}")
    (lab.path / "power.log").write_text("")
