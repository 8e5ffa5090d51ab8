# SPDX-License-Identifier: GPL-2.0-or-later
"""waits: the states of a lab that suites wait for. Each `missing_...` function looks once and returns
what is still missing, in words; `wait` repeats it. They ask Pacemaker and libvirt, not the lab's fence
agent, so they also fit other fence devices and clusters that a suite has started itself. Nodes must
have the lab's names in the cluster. Heartbeat labs have no idle or fenced state to ask for."""
from __future__ import annotations

import subprocess
import time
import xml.etree.ElementTree as ElementTree
from collections.abc import Callable, Sequence

import online
from lab import Lab, LabError

CLUSTER_SECONDS = 240
GONE_SECONDS = 80
USABLE_SECONDS = {"ns": 30, "uml": 120, "xen": 120, "booted": 120}
PAUSE_SECONDS = 0.5
SETTLE_SECONDS = 0.3  # the controller may still be idle just after a change
NO_CONTROLLER = 3
# Without a controller crmadmin (2.1.5) retries for ever, and takes a CPU for that.
IS_IDLE = f"pgrep -x pacemaker-contr >/dev/null || exit {NO_CONTROLLER}; exec timeout 10 is_idle"


class NoAnswer(Exception):
    """A node could not be asked; one line."""


def wait(lab: Lab, goal: str, look: Callable[[], list[str]], seconds: float) -> None:
    """Raises LabError with what the last look missed. Pauses at least as long as a look took, because
    what is waited for needs the CPU too."""
    end = time.monotonic() + seconds
    while True:
        began = time.monotonic()
        try:
            missing = look()
        except NoAnswer as error:
            missing = [str(error)]
        if not missing:
            return
        now = time.monotonic()
        if now >= end or not lab.is_up():
            raise LabError(f"{goal} after {seconds:g} s: {'; '.join(missing)}")
        time.sleep(min(max(PAUSE_SECONDS, now - began), end - now))


def _run(lab: Lab, node: str, *command: str) -> subprocess.CompletedProcess[str]:
    if not lab.is_on(node):
        raise NoAnswer(f"node '{node}' is off")
    try:
        return lab.run(node, command, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                       timeout=online.ANSWER_SECONDS)
    except (subprocess.TimeoutExpired, LabError):  # LabError: it has just lost power
        raise NoAnswer(f"node '{node}' does not answer") from None


def _output(lab: Lab, node: str, *command: str) -> str:
    done = _run(lab, node, *command)
    if done.returncode != 0:
        why = done.stderr.strip().partition("\n")[0] or f"exit code {done.returncode}"
        raise NoAnswer(f"{command[0]} fails on '{node}': {why}")
    return done.stdout


def _xml(lab: Lab, node: str, *command: str) -> ElementTree.Element:
    try:
        return ElementTree.fromstring(_output(lab, node, *command))
    except ElementTree.ParseError:
        raise NoAnswer(f"{command[0]} on '{node}' prints no XML") from None


def _cluster_node(lab: Lab) -> str:
    """The first node on which Pacemaker's controller runs."""
    for node in lab.config["nodes"]:
        if lab.is_on(node) and _run(lab, node, "pgrep", "-x", "pacemaker-contr").returncode == 0:
            return str(node)
    raise NoAnswer("Pacemaker runs on no node")


def missing_idle(lab: Lab, asked: str = "") -> list[str]:
    """The DC has nothing to do, at two looks in a row."""
    asked = asked or _cluster_node(lab)
    for pause in (0, SETTLE_SECONDS):
        time.sleep(pause)
        code = _run(lab, asked, "sh", "-c", IS_IDLE).returncode
        if code == NO_CONTROLLER:
            return [f"Pacemaker does not run on '{asked}'"]
        if code != 0:
            return [f"the cluster of '{asked}' has no DC, or is in a transition"]
    return []


def missing_fenced(lab: Lab, node: str) -> list[str]:
    """The node is off, and no fencing is pending or still to come that would switch it off again.
    That is also true of a node that was shut down cleanly."""
    if lab.is_on(node):
        return [f"node '{node}' has power"]
    asked = _cluster_node(lab)
    status = _xml(lab, asked, "crm_mon", "-1", "--output-as=xml")
    entry = status.find(f"nodes/node[@name='{node}']")
    if entry is None:
        return [f"the cluster of '{asked}' has no node '{node}'"]
    if entry.get("unclean") == "true":
        has_quorum = status.find("summary/current_dc[@with_quorum='true']") is not None
        return [f"node '{node}' is unclean" + ("" if has_quorum else f", and '{asked}' has no quorum")]
    if entry.get("online") == "true":
        return [f"node '{node}' is still online in Pacemaker"]
    if status.find(f".//fence_event[@target='{node}'][@status='pending']") is not None:
        return [f"a fencing of '{node}' is pending"]
    # After `stonith_admin --fence`, the cluster may fence the node again when Corosync misses it.
    if "= joined" in _output(lab, asked, "corosync-cmapctl", f"runtime.members.{entry.get('id')}."):
        return [f"node '{node}' is still a member in Corosync"]
    return missing_idle(lab, asked)


def missing_resource_gone(lab: Lab, name: str) -> list[str]:
    """The name is nowhere in the CIB, not even as part of another name. Pacemaker deletes a resource's
    history some time after the resource has left the configuration."""
    cib = _xml(lab, _cluster_node(lab), "cibadmin", "--query")
    tags = {element.tag for element in cib.iter()
            if any(name in text for text in (element.text or "", *element.attrib.values()))}
    return [f"the CIB has '{name}' in {', '.join(sorted(tags))}"] if tags else []


def missing_vm_gone(lab: Lab, name: str, node: str) -> list[str]:
    """libvirt removes a transient domain some time after its process has ended."""
    uri = "xen:///system" if lab.config["kind"] == "xen" else "qemu:///system"
    names = _output(lab, node, "virsh", "-c", uri, "list", "--all", "--name").splitlines()
    return [f"libvirt on '{node}' has the domain '{name}'"] if name in names else []


def missing_online(lab: Lab, nodes: Sequence[str]) -> list[str]:
    """Each node is asked, because for a token timeout the others still see a dead node as online."""
    for node in nodes:
        members = [node] if lab.config["alone"] else nodes
        seen = online.ask(lab, node)
        if seen is not None:
            seen = seen[0] & set(members), seen[1]
        missing = online.missing(seen, members, len(members), node)
        if missing:
            return list(missing)
    return []


def wait_usable(lab: Lab, nodes: Sequence[str], seconds: float) -> None:
    """The nodes have power. If the lab has started their cluster, they are also online, and it is idle."""
    def look() -> list[str]:
        off = [node for node in nodes if not lab.is_on(node)]
        if off:  # waiting does not bring the power back
            raise LabError(f"the lab is not usable: no power on {', '.join(map(repr, off))}")
        if not lab.config["cluster"]:
            return []
        if lab.config["haresources"]:
            return list(lab.missing(len(nodes)))
        members = [node for node in nodes if node in (lab.config["alone"] or nodes)]
        return missing_online(lab, members) or missing_idle(lab, members[0] if members else "")

    wait(lab, "the lab is not usable", look, seconds)
