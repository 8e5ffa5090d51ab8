#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""scenes: status files of two sites and an arbitrator in good times and bad ones, for who draws them.
Pacemaker's scheduler places the services; what agents would have reported is added.
usage: scenes.py FOLDER               writes SCENE.xml for each
       scenes.py --past SCENE FOLDER  writes what relevo has kept until then, outages and a drill, and prints
                                      the fencer's history"""
from __future__ import annotations

import json
import shutil
import subprocess
import sys
import time
import xml.etree.ElementTree as xml
from pathlib import Path
from typing import Callable

HOUR, DAY = 3600, 86400
GUESTS = {"web": "a", "shop": "a", "mail": "b", "orders": "b"}
OPTIONS = {"stonith-enabled": "true", "no-quorum-policy": "stop", "cluster-name": "relevo"}


def pairs(kind: str, owner: str, values: dict[str, str]) -> str:
    inner = "".join(f'<nvpair id="{owner}-{kind}-{name}" name="{name}" value="{value}"/>'
                    for name, value in values.items())
    return f'<{kind} id="{owner}-{kind}">{inner}</{kind}>' if values else ""


def primitive(name: str, agent: str, **parameters: str) -> str:
    provided, _, kind = agent.rpartition(":")
    words = provided.split(":")
    provider = f'provider="{words[1]}" ' if len(words) > 1 else ""
    return (f'<primitive id="{name}" class="{words[0]}" {provider}type="{kind}">'
            f'{pairs("instance_attributes", name, parameters)}<operations>'
            f'<op id="{name}-monitor" name="monitor" interval="10s" timeout="60s"/></operations></primitive>')


def clone(name: str, inner: str) -> str:
    return f'<clone id="{name}">{inner}{pairs("meta_attributes", name, {"clone-max": "2", "interleave": "true"})}</clone>'


def home(name: str, node: str, score: str = "100") -> str:
    return f'<rsc_location id="{name}-at-{node}" rsc="{name}" node="{node}" score="{score}"/>'


def configuration(guests: dict[str, str]) -> str:
    """Each guest on a mirror of its own, an address at each site, and a balancer on both."""
    resources, constraints = [], []
    for name, node in guests.items():
        resources += [clone(f"mirror-{name}", primitive(f"{name}-disk", "ocf:relevo:mirror", drbd_resource=name,
                                                        role_by="consumer")),
                      primitive(name, "ocf:relevo:domain", mirrors=name)]
        constraints += [
            f'<rsc_colocation id="{name}-on" rsc="{name}" with-rsc="mirror-{name}" score="INFINITY"/>',
            f'<rsc_order id="{name}-after" first="mirror-{name}" then="{name}" kind="Mandatory"/>', home(name, node)]
    resources.append(clone("balancers", primitive("balancer", "ocf:relevo:balancer")))
    for number, node in enumerate("ab", 1):
        resources.append(primitive(f"address{number}", "ocf:relevo:vip", ip=f"192.0.2.10{number}"))
        constraints.append(home(f"address{number}", node))
    for node in "abc":
        resources.append(primitive(f"fence-{node}", "stonith:fence_ipmi", pcmk_host_list=node))
        constraints.append(home(f"fence-{node}", node, "-INFINITY"))
    constraints.append('<rsc_location id="arbitrator" rsc-pattern="^([^f]|f[^e])" node="c" score="-INFINITY" '
                       'resource-discovery="never"/>')
    nodes = "".join(f'<node id="{number}" uname="{name}"/>' for number, name in enumerate("abc", 1))
    options = pairs("cluster_property_set", "cib-bootstrap-options", OPTIONS)
    return ('<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">'
            f"<configuration><crm_config>{options}</crm_config><nodes>{nodes}</nodes>"
            f'<resources>{"".join(resources)}</resources><constraints>{"".join(constraints)}</constraints>'
            "</configuration><status/></cib>")


def simulate(path: Path, *options: str) -> None:
    """It also ends with 1 if something cannot be done, as without a quorum."""
    subprocess.run(["crm_simulate", "--xml-file", path, "--simulate", "--save-output", path, *options],
                   check=False, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


class Scene:
    """A status file that is changed as nodes and agents would."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.root = xml.parse(path).getroot()

    def state(self, node: str) -> xml.Element:
        found = self.root.find(f"status/node_state[@uname='{node}']")
        assert found is not None, node
        return found

    def attribute(self, node: str, name: str, value: str) -> None:
        state = self.state(node)
        sets = state.find("transient_attributes/instance_attributes")
        if sets is None:
            sets = xml.SubElement(xml.SubElement(state, "transient_attributes", id=state.get("id", "")),
                                  "instance_attributes", id=f"status-{node}")
        xml.SubElement(sets, "nvpair", id=f"status-{node}-{name}", name=name, value=value)

    def degrade(self, node: str, resource: str, reason: str) -> None:
        """The last monitor says so."""
        record = self.state(node).find(f".//lrm_resource[@id='{resource}']/lrm_rsc_op[@operation='monitor']")
        assert record is not None, resource
        record.set("rc-code", "190")
        record.set("exit-reason", reason)

    def lose(self, node: str) -> None:
        """It was not seen to end."""
        self.state(node).attrib.update({"in_ccm": "false", "crmd": "offline", "join": "down", "expected": "member"})

    def age(self, seconds: int) -> None:
        """All began so long ago, and took some time."""
        for record in self.root.iter("lrm_rsc_op"):
            if record.get("operation") in ("start", "promote"):
                record.set("exec-time", "2400" if "disk" not in record.get("id", "") else "600")
            record.set("last-rc-change", str(int(time.time()) - seconds))

    def write(self) -> None:
        xml.ElementTree(self.root).write(self.path)


def lose_power(scene: Scene) -> None:
    """With its site the node's BMC has no power, too: nobody can fence it."""
    scene.lose("a")
    for name in GUESTS:
        scene.degrade("b", f"{name}-disk", f"mirror '{name}' has lost 'a': not connected since 2026-12-20 03:12:44")


def resync(scene: Scene) -> None:
    """A site is back, and gets what was written meanwhile."""
    for name, done in (("web", "40.2% finish 0:09:12"), ("shop", "87.5% finish 0:01:30")):
        scene.attribute("b", f"mirror-{name}-resync", done)
        scene.degrade("b", f"{name}-disk", f"mirror '{name}' is being synchronised: SyncTarget since 2026-12-20 03:31:02")


def split(scene: Scene) -> None:
    """As the site sees it that has lost the others: it has stopped all."""
    for node in "ac":
        scene.lose(node)
    scene.root.set("have-quorum", "0")


def enable_watchdog(scene: Scene) -> None:
    xml.SubElement(scene.root.findall(".//cluster_property_set")[0], "nvpair", id="watchdog-timeout",
                   name="stonith-watchdog-timeout", value="20s")


SCENES: dict[str, tuple[dict[str, str], tuple[str, ...], Callable[[Scene], None] | None]] = {
    "well": (GUESTS, (), enable_watchdog),
    "dark": (GUESTS, (), lose_power),
    "moved": (GUESTS, ("--node-fail", "a"), None),
    "resync": (GUESTS, (), resync),
    "split": (GUESTS, (), split),
    "many": ({f"guest{number}": "ab"[number % 2] for number in range(1, 201)}, (), None),
}


DRILL = """drill site a at 2026-12-20T15:04:27Z, seen from c: ok
  web went from a to b live, and is back
  the failover took 2.02 s (last time 2.40 s), the failback 2.00 s (last time 2.90 s)
  192.0.2.100:80 had a longest downtime of 0.48 s (last time 0.57 s)
    total of its 2 outages: 0.48 s (last time 0.57 s) during failover, 0.47 s (last time 0.53 s) during failback
"""


def past(scene: str, folder: Path) -> None:
    """A site without power three hours ago, if the scene comes after that; and older outages."""
    now = time.time()
    then = now - 3 * HOUR - 760

    def month(back: int) -> str:
        return time.strftime("%Y-%m", time.localtime(now - back * 30.4 * DAY))

    services: dict[str, dict[str, object]] = {
        "web": {"months": {month(1): 45.2, month(3): 12}}, "shop": {"months": {month(1): 43.9}},
        "mail": {"months": {month(4): 260}}, "orders": {"months": {}}}
    fenced = ""
    if scene in ("moved", "resync"):
        for name, seconds in (("web", 34), ("shop", 36)):
            services[name] = {"months": {month(0): seconds, month(1): 44}, "recent": [[then, then + seconds]]}
        fenced = ('<fence_event action="reboot" target="a" client="pacemaker-controld.1" origin="c" status="success" '
                  f'completed="{time.strftime("%Y-%m-%d %H:%M:%SZ", time.gmtime(then + 12))}"/>')
    if scene == "dark":
        for name in ("web", "shop", "address1"):
            services.setdefault(name, {"months": {}})["seen"] = now - 240
    report = folder / "drills/site-a.2026-12-20T15-04-27Z"
    report.parent.mkdir(parents=True, exist_ok=True)
    (folder / "metrics.json").write_text(json.dumps(
        {"version": 1, "began": now - 170 * DAY, "services": services, "nodes": {}}))
    Path(f"{report}.json").write_text('{"ok": true}')
    Path(f"{report}.txt").write_text(DRILL)
    shutil.copy(Path(__file__).resolve().parents[2] / "docs/relevo-drill.svg", f"{report}.svg")
    print(f"<pacemaker-result><list>{fenced}</list></pacemaker-result>")


def main(folder: str) -> None:
    for name, (guests, then, change) in SCENES.items():
        path = Path(folder) / f"{name}.xml"
        path.write_text(configuration(guests))
        simulate(path, "--quorum=1", "--node-up=a", "--node-up=b", "--node-up=c")
        simulate(path)
        if then:
            simulate(path, *then)
        scene = Scene(path)
        scene.age(3 * DAY + 5 * HOUR)
        if change:
            change(scene)
        scene.write()
        if name == "split":
            simulate(path, "--quorum=0")


if __name__ == "__main__":
    if len(sys.argv) == 4 and sys.argv[1] == "--past":
        past(sys.argv[2], Path(sys.argv[3]))
    elif len(sys.argv) == 2:
        main(sys.argv[1])
    else:
        sys.exit(__doc__)
