# SPDX-License-Identifier: GPL-2.0-or-later
"""The failover of many stand-in VMs, on hosts that are namespaces. Pacemaker, ringd, the agents and the handler are
real; stand_in_tools.c plays DRBD and libvirt. Pacemaker's floor is the same failover with replicas that stay connected,
so that no handler is called and no monitor reports anything."""
from __future__ import annotations

import os
import subprocess
import uuid
from pathlib import Path
from typing import Any

import calls
import pacemaker
from joined import FIRST, HOSTS, NODES, SECOND, THIRD, JoinedCluster
from many_failover import Entries, Figures, add_vms, fail_over, medians, names
from waiting import wait_until

NETWORK = "10.88.0"
DIRECTORY, RECORD = "/run/stand-ins", 128  # as in stand_in_tools.c
START_MS = 500
TOOLS = ("/usr/sbin/drbdsetup", "/usr/sbin/drbdadm", "/usr/sbin/modprobe", "/usr/libexec/relevo/virt")
# Pacemaker runs two actions for each core.
TWO_CORES, MANY_CORES = 4, 64
CONNECTED = "cs:Connected ro:Secondary/Secondary ds:UpToDate/UpToDate"
FOLLOWING = "cs:Connected ro:Secondary/Primary ds:UpToDate/UpToDate"
LOST = "cs:WFConnection ro:Secondary/Unknown ds:UpToDate/DUnknown"
DEFINITION = """<domain type='test'><name>{vm}</name><uuid>{uuid}</uuid><memory unit='MiB'>64</memory><devices>
<disk type='block' device='disk'><source dev='/dev/drbd{minor}'/><target dev='vda'/></disk></devices></domain>"""
# Any hypervisor but the local QEMU and Xen is asked only through the helper. The floor would spend time on the
# utilization attributes, which a failover with DRBD postpones.
PARAMETERS = {"hypervisor": "test:///default", "autoset_utilization_cpu": "false",
              "autoset_utilization_host_memory": "false", "autoset_utilization_hv_memory": "false"}


def compile_stand_ins() -> dict[str, bytes]:
    files = {}
    for name, options in (("stand_in_tools", []), ("stand_in_proc", ["-shared", "-fPIC"])):
        subprocess.run([os.environ.get("CC", "cc"), "-O2", *options, "-o", calls.OUT / name,
                        Path(__file__).with_name(f"{name}.c")], check=True)
        files[name] = (calls.OUT / name).read_bytes()
    return files


def use_stand_ins(entries: Entries) -> Entries:
    """The VM is the last primitive of its entries."""
    pairs = "".join(f'<nvpair id="{{vm}}-stand-in-{name}" name="{name}" value="{value}"/>'
                    for name, value in PARAMETERS.items())
    head, end, tail = entries.resources.rpartition("</primitive>")
    options = f'<instance_attributes id="{{vm}}-stand-in" score="1">{pairs}</instance_attributes>'
    return entries._replace(resources=head + options + end + tail)


class StandIns:
    def __init__(self, cluster: JoinedCluster, entries: Entries) -> None:
        self.cluster, self.entries, self.files = cluster, use_stand_ins(entries), compile_stand_ins()
        # The nodes see the load of the whole machine, and would throttle each other.
        cluster.run(FIRST, "crm_attribute --name load-threshold --update 10000%")
        cluster.run(FIRST, "crm_attribute --name dc-deadtime --update 2s")  # only shortens reset()
        cluster.run(FIRST, f"crm_attribute --name node-action-limit --update {MANY_CORES}")
        cluster.settle()
        cluster.save_system()

    def set_replicas(self, host: str, count: int, state: str) -> None:
        lines = ["version: 8.4.11 (api:1/proto:86-101)".ljust(RECORD - 1)]
        lines += [f"{minor}: {state} C r-----".rjust(RECORD - 1) for minor in range(1, count + 1)]
        self.cluster.write(host, f"{DIRECTORY}/new", "\n".join(lines) + "\n")
        self.cluster.run(host, f"mv {DIRECTORY}/new {DIRECTORY}/drbd")

    def install(self, host: str, count: int, uuids: list[uuid.UUID]) -> None:
        self.cluster.run(host, f"mkdir -p {DIRECTORY} /etc/relevo")
        for name, data in self.files.items():
            self.cluster.write(host, f"{DIRECTORY}/{name}", data)
        script = [f"chmod 755 {DIRECTORY}/stand_in_tools"]
        script += [f"mount --bind {DIRECTORY}/stand_in_tools {tool}" for tool in TOOLS]
        for minor, vm in enumerate(names(count), 1):
            script.append(f"mknod /dev/drbd{minor} b 147 {minor}; cat >/etc/relevo/{vm}.xml <<END\n"
                          f"{DEFINITION.format(vm=vm, uuid=uuids[minor - 1], minor=minor)}\nEND")
        self.cluster.run(host, "\n".join(script))

    def reset(self, count: int, actions: int) -> None:
        """Afterwards the VMs run on the first host."""
        uuids = [uuid.uuid4() for _ in range(count)]
        for node in NODES:
            self.cluster.lab.kill(node)
        self.cluster.boot(THIRD)
        for host in HOSTS:
            self.cluster.switch_on(host)
            self.install(host, count, uuids)
            self.set_replicas(host, count, CONNECTED if host == FIRST else FOLLOWING)
            self.cluster.start_services(host, f"export LD_PRELOAD={DIRECTORY}/stand_in_proc "
                                              f"PCMK_node_action_limit={actions}")
        self.cluster.write(SECOND, f"{DIRECTORY}/start-ms", str(START_MS))
        self.cluster.settle()
        add_vms(self.cluster, self.entries, names(count), FIRST)
        wait_until("replicas that are ready for a failover",
                   lambda: pacemaker.replicas_are_ready(self.cluster.lab, THIRD), 120, pause=1)

    def measure(self, count: int, actions: int, state: str = LOST) -> Figures:
        """first_s is the time until the VM with the highest priority runs, which is in the middle of the CIB."""
        vms = names(count)
        first = vms[count // 2]
        self.reset(count, actions)
        self.cluster.run(FIRST, f"crm_resource --resource {first} --meta --set-parameter priority "
                                "--parameter-value 10")
        self.cluster.settle()
        self.set_replicas(SECOND, count, state)
        fenced, figures = fail_over(self.cluster, FIRST, vms, (SECOND, THIRD))
        constraints = self.cluster.run(SECOND, "cibadmin --query").count('<rsc_location id="drbd-fence-by-handler')
        if constraints:  # the handler has not used ringd
            raise RuntimeError(f"the failover of {count} stand-in VMs has left {constraints} constraints")
        return figures | {"first_s": float(self.cluster.run(SECOND, f"stat -c %.3Y {DIRECTORY}/{first}")) - fenced}


def bench(report: dict[str, Any], entries: Entries, runs: int, at_once: int, most: int) -> None:
    """at_once: so many VMs start at the same time. most: so many are compared with Pacemaker's floor."""
    cases = {"single": (1, MANY_CORES, LOST), "at_once": (at_once, MANY_CORES, LOST),
             "most": (most, TWO_CORES, LOST), "floor": (most, TWO_CORES, CONNECTED)}
    with JoinedCluster("bench-stand", NETWORK) as cluster:
        stand_ins = StandIns(cluster, entries)
        results = [{name: stand_ins.measure(*case) for name, case in cases.items()} for _ in range(runs)]
    single, together, many, floor = (medians([run[name] for run in results]) for name in cases)
    calls.record(report, {
        "many_single_s": single["first_s"], "many_first_s": together["first_s"], "many_last_s": together["s"],
        "many_first_ratio": together["first_s"] / single["first_s"],
        f"many_{most}_cpu_s": many["cpu_all_s"], f"many_{most}_cpu_floor_s": floor["cpu_all_s"],
        f"many_{most}_cpu_ratio": many["cpu_all_s"] / floor["cpu_all_s"],
        f"many_{most}_stand_in_transitions": many["transitions"]})
