# SPDX-License-Identifier: GPL-2.0-or-later
"""observation: one look at all hosts, and at what `relevo status` says of them."""
from __future__ import annotations

import time
from dataclasses import dataclass, field
from xml.etree import ElementTree

from test_site import Site, for_each

SETTLE_S, MEMBERSHIP_S = 240, 40
# relevo health writes these at any time.
AUTOMATIC_PREFIX = "relevo-health"


@dataclass
class Observation:
    asked: str | None = None  # the host whose status this is
    status: dict = field(default_factory=lambda: {"problems": [], "services": [], "nodes": []})
    hosts: dict[str, dict] = field(default_factory=dict)  # the answers of host_probe.py
    cib: list[str] | None = None

    def has_no_problems(self) -> bool:
        return self.asked is not None and not self.status["problems"]

    def services(self) -> dict[str, dict]:
        return {service["name"]: service for service in self.status["services"]}

    def members(self) -> set[str]:
        return {node["name"] for node in self.status["nodes"]}

    def places(self, vm: str) -> list[str]:
        return [host for host, seen in self.hosts.items() if vm in seen["vms"]]

    def working(self) -> dict[str, tuple[str, int]]:
        """The host and the number of boots of each VM that writes to its disk."""
        return {name: (host, vm["boots"]) for host, seen in self.hosts.items()
                for name, vm in seen["vms"].items() if vm["works"]}

    def replicas(self, vm: str) -> dict[str, list[int]]:
        return {host: seen["replicas"][vm] for host, seen in self.hosts.items() if vm in seen["replicas"]}

    def changes_since(self, before: Observation) -> list[str]:
        """Of the CIB's configuration, the hosts' files and volumes, and the VMs' processes."""
        pairs = {"the CIB": (before.cib, self.cib)}
        for host in self.hosts.keys() & before.hosts.keys():
            both = before.hosts[host], self.hosts[host]
            pairs[host] = tuple(seen["configuration"] for seen in both)
            pairs[f"the VMs of {host}"] = tuple([f"{name} {vm['pid']}" for name, vm in seen["vms"].items()]
                                                for seen in both)
        return [f"{place}: {sorted(set(old) ^ set(new))}" for place, (old, new) in pairs.items()
                if old is not None and new is not None and set(old) != set(new)]


def read_cib(site: Site, host: str) -> list[str] | None:
    try:
        root = ElementTree.fromstring(site.run(host, "cibadmin --query --scope configuration").text)
    except ElementTree.ParseError:
        return None
    return [f"{element.tag} {sorted(element.attrib.items())}" for element in root.iter()
            if not element.get("id", "").startswith(AUTOMATIC_PREFIX)]


def await_idle(site: Site, host: str) -> None:
    """A fault can keep an action pending for ever, so the end of the time is no violation."""
    site.run(host, "crm_resource --wait --timeout=60s", 90)


def ask_status(site: Site, hosts: list[str]) -> tuple[str | None, dict | None]:
    """Waits a while for the cluster to notice which hosts have power."""
    end = time.monotonic() + MEMBERSHIP_S
    while True:
        found: tuple[str | None, dict | None] = None, None
        for host in hosts:
            await_idle(site, host)
            status = site.ask(host, "relevo status --json")
            if status and status.get("nodes") and status["quorate"]:
                found = host, status
                break
        is_current = found[1] and all((node["state"] == "off") == (node["name"] in site.dark)
                                      for node in found[1]["nodes"])
        if is_current or time.monotonic() > end:
            return found
        time.sleep(1)


def await_boots(site: Site) -> None:
    end = time.monotonic() + SETTLE_S
    while set(site.running()) | site.dark != set(site.boots) and time.monotonic() < end:
        time.sleep(1)


def observe(site: Site, cut_off: set[str], stamp: tuple[int, int] | None) -> Observation:
    """cut_off: hosts whose storage may hang. stamp: the block that the working VMs then write, and its value."""
    await_boots(site)
    seen = Observation()
    seen.asked, status = ask_status(site, sorted(site.running(), key=lambda host: host in cut_off))
    if status:
        seen.status, seen.cib = status, read_cib(site, seen.asked)
    read = " ".join(["read", *map(str, stamp or ())])
    answers = for_each(lambda host: site.probe(host, "list" if host in cut_off else read),
                       [host for host in site.running() if host in site.hosts])
    seen.hosts = {host: answer for host, answer in answers.items() if answer}
    return seen
