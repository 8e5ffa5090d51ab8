# SPDX-License-Identifier: GPL-2.0-or-later
"""Failover of many VMs on real DRBD: the time from the fencing until the last VM runs, with relevo's agents
and with the stock agents in the same cluster. The floor is libvirt alone, which
starts the same VMs on replicas that are Primary.
`relevo add` creates one VM, and the others are copies of its volumes, files and CIB entries."""
from __future__ import annotations

import re
import statistics
import subprocess
import uuid
import xml.etree.ElementTree as ElementTree
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Sequence

import calls
import cpu_profile
import events
from joined import FIRST, HOSTS, NODES, SECOND, THIRD, JoinedCluster
from pair import time_of
from waiting import wait_until

NETWORK = "10.84.0"
COUNTS, RUNS = (1, 8, 24), 1
MODEL, DISK_MIB = "web-00", 4
FENCED = re.compile(r"Peer \S+ was terminated \(\w+\) by \S+ on behalf of .*: OK")
STARTED = re.compile(r"Result of start operation for (web-\d+) on \S+: ok")
# As in LINBIT's guide, with the timeouts that relevo's VMs have.
STOCK_RESOURCES = """<clone id="{vm}-clone"><meta_attributes id="{vm}-meta">
<nvpair id="{vm}-promotable" name="promotable" value="true"/><nvpair id="{vm}-notify" name="notify" value="true"/>
<nvpair id="{vm}-max" name="clone-max" value="2"/></meta_attributes>
<primitive id="{vm}-drbd" class="ocf" provider="linbit" type="drbd">
<instance_attributes id="{vm}-drbd-options"><nvpair id="{vm}-name" name="drbd_resource" value="{vm}"/></instance_attributes>
<operations><op id="{vm}-up" name="start" interval="0" timeout="240"/>
<op id="{vm}-promote" name="promote" interval="0" timeout="120"/><op id="{vm}-notified" name="notify" interval="0" timeout="120"/>
<op id="{vm}-primary" name="monitor" interval="29" timeout="60" role="Promoted"/>
<op id="{vm}-secondary" name="monitor" interval="31" timeout="60" role="Unpromoted"/></operations></primitive></clone>
<primitive id="{vm}" class="ocf" provider="heartbeat" type="VirtualDomain">
<instance_attributes id="{vm}-options"><nvpair id="{vm}-config" name="config" value="/etc/relevo/{vm}.xml"/>
<nvpair id="{vm}-uri" name="hypervisor" value="qemu:///system"/></instance_attributes>
<operations><op id="{vm}-start" name="start" interval="0" timeout="120"/>
<op id="{vm}-monitor" name="monitor" interval="30" timeout="60"/></operations></primitive>"""
STOCK_CONSTRAINTS = f"""<rsc_order id="{{vm}}-order" first="{{vm}}-clone" first-action="promote" then="{{vm}}" then-action="start"/>
<rsc_colocation id="{{vm}}-with" rsc="{{vm}}" with-rsc="{{vm}}-clone" with-rsc-role="Promoted" score="INFINITY"/>
<rsc_location id="{{vm}}-home" rsc="{{vm}}" node="{FIRST}" score="100"/>
<rsc_location id="{{vm}}-hosts" rsc-pattern="^{{vm}}" node="{THIRD}" score="-INFINITY" resource-discovery="never"/>"""
STOCK_HANDLERS = r"sed -i -E 's/mirror-fence-peer ((un)?fence-peer)/crm-\1.9.sh/' /etc/drbd.d/web-*.res"


def names(count: int) -> list[str]:
    return [f"web-{number:02}" for number in range(1, count + 1)]


class ManyVms:
    def __init__(self, cluster: JoinedCluster) -> None:
        self.cluster, self.lab = cluster, cluster.lab
        self.entries = {"stock": (STOCK_RESOURCES, STOCK_CONSTRAINTS)}

    def on_hosts(self, script: str) -> None:
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda host: self.cluster.run(host, script), HOSTS))

    def read_entries(self, scope: str) -> str:
        section = ElementTree.fromstring(self.cluster.run(FIRST, f"cibadmin --query --scope {scope}"))
        return "".join(ElementTree.tostring(entry, encoding="unicode").replace(MODEL, "{vm}")
                       for entry in section if entry.attrib["id"].startswith(MODEL))

    def copy_model(self, count: int) -> None:
        resource = self.cluster.run(FIRST, f"cat /etc/drbd.d/{MODEL}.res")
        definition = self.cluster.run(FIRST, f"cat /etc/relevo/{MODEL}.xml")
        for number, name in enumerate(names(count), 1):
            for path, text in ((f"/etc/drbd.d/{name}.res", resource), (f"/etc/relevo/{name}.xml", definition)):
                for old, new in ((MODEL, name), (r"/dev/drbd\d+", f"/dev/drbd{100 + number}"),
                                 (r":\d+;", f":{7900 + number};"), (r"<uuid>[^<]*", f"<uuid>{uuid.uuid4()}"),
                                 (r"52:54:00(:\w\w){3}", f"52:54:00:00:00:{number:02x}")):
                    text = re.sub(old, new, text)
                for host in HOSTS:
                    self.cluster.write(host, path, text)
        self.on_hosts(f"""for vm in {" ".join(names(count))}; do
            lvcreate -qy -L {DISK_MIB}M -n $vm vg; lvcreate -qy -L 4M -n $vm.md vg
            dd if=/dev/vg/{MODEL} of=/dev/vg/$vm bs=4096 count=1 conv=fsync; drbdadm create-md --force $vm
        done""")

    def connect(self, count: int) -> None:
        self.on_hosts(f"drbdadm up {' '.join(names(count))}")
        self.cluster.run(FIRST, f"drbdadm wait-connect {' '.join(names(count))}")

    def prepare(self, count: int) -> None:
        """Saves the state from which each run begins: the VMs exist, but are not in the CIB."""
        self.cluster.settle()
        self.cluster.add_idle_vm(MODEL, DISK_MIB)
        self.copy_model(count)
        self.entries["relevo"] = (self.read_entries("resources"), self.read_entries("constraints"))
        self.cluster.run(FIRST, f"crm_resource --resource {MODEL} --set-parameter force_stop --parameter-value true")
        self.cluster.settle()
        self.cluster.relevo(f"remove {MODEL}")
        self.connect(count)
        self.cluster.run(FIRST, f"drbdadm new-current-uuid --clear-bitmap {' '.join(names(count))}")
        self.on_hosts("drbdadm down all; sync /dev/vda")
        self.cluster.save_system()
        self.copy_disks("0", "saved")

    def copy_disks(self, source: str, target: str) -> None:
        for host in HOSTS:
            subprocess.run(["cp", "--sparse=always", source, target], cwd=self.lab.path / "disk" / host, check=True)

    def reset(self, count: int) -> None:
        for node in NODES:
            self.lab.kill(node)
        self.copy_disks("saved", "0")
        with ThreadPoolExecutor() as pool:
            list(pool.map(self.cluster.boot, NODES))
        self.connect(count)
        self.cluster.settle()
        self.measure_floor(1)  # loads qemu into the page cache

    def measure_floor(self, count: int) -> float:
        """Two clients at a time keep the host's one CPU busy."""
        vms = names(count)
        clients = "".join("virsh -q '" + ";".join(f"create /etc/relevo/{vm}.xml" for vm in share) + "' >&2 & "
                          for share in (vms[::2], vms[1::2]) if share)
        began, ended = self.cluster.run(SECOND, f"""drbdadm primary {" ".join(vms)}
            date +%s.%N; {clients} wait; date +%s.%N""").split()
        self.check_running(SECOND, count)
        self.cluster.run(SECOND, f"virsh '{';'.join(f'destroy {vm}' for vm in vms)}'; drbdadm secondary {' '.join(vms)}")
        return float(ended) - float(began)

    def check_running(self, host: str, count: int) -> None:
        running = sorted(self.cluster.run(host, "virsh -q list --name --state-running").split())
        if running != names(count):
            raise RuntimeError(f"{count} VMs should run on {host}, but these do: {running}")

    def follow_log(self, host: str) -> events.Follower:
        log = events.Follower(f"{self.lab.log_dir(host)}/pacemaker/pacemaker.log")
        list(log.lines())
        return log

    @staticmethod
    def await_starts(log: events.Follower, count: int) -> dict[str, float]:
        """The time of each VM's start, and of the fencing if there was one."""
        times: dict[str, float] = {}

        def all_have_started() -> bool:
            for line in log.lines():
                if FENCED.search(line):
                    times.setdefault("fenced", time_of(line))
                if started := STARTED.search(line):
                    times[started[1]] = time_of(line)
            return times.keys() >= set(names(count))

        wait_until(f"the start of {count} VMs", all_have_started, 120 + 60 * count)
        return times

    def start(self, agents: str, count: int) -> None:
        resources, constraints = ("".join(part.format(vm=vm) for vm in names(count)) for part in self.entries[agents])
        if agents == "stock":
            self.on_hosts(STOCK_HANDLERS)
            self.cluster.run(FIRST, f"drbdadm primary {' '.join(names(count))}")
        log = self.follow_log(FIRST)
        self.cluster.write(FIRST, "/run/vms.xml", f"<configuration><resources>{resources}</resources>"
                                                  f"<constraints>{constraints}</constraints></configuration>")
        self.cluster.run(FIRST, "cibadmin --modify --scope configuration --xml-file /run/vms.xml")
        self.await_starts(log, count)
        self.cluster.settle()
        self.check_running(FIRST, count)

    def measure_failover(self, count: int) -> tuple[float, dict[str, float]]:
        """The seconds, and where they go: the surviving host's CPU time, and the scheduler's runs on the DC."""
        log, dc_logs = self.follow_log(SECOND), [self.follow_log(node) for node in (SECOND, THIRD)]
        before = self.cluster.run(SECOND, cpu_profile.SNAPSHOT)
        self.cluster.cut_power(FIRST)
        times = self.await_starts(log, count)
        used = cpu_profile.seconds_between(before, self.cluster.run(SECOND, cpu_profile.SNAPSHOT))
        profile = {f"cpu_{group}_s": seconds for group, seconds in used.items()}
        profile["transitions"] = sum("Calculated transition" in line for dc_log in dc_logs for line in dc_log.lines())
        if times.get("fenced") != min(times.values()):
            raise RuntimeError(f"a VM started before {FIRST} was fenced")
        self.check_running(SECOND, count)
        return max(times.values()) - times["fenced"], profile

    def measure(self, count: int, with_stock: bool) -> dict[str, float]:
        """The figures, by the ends of their keys in the report."""
        self.reset(count)
        floor = self.measure_floor(count)
        self.start("relevo", count)
        seconds, profile = self.measure_failover(count)
        figures = {"s": seconds, "floor_s": floor, **profile}
        if with_stock:
            self.reset(count)
            self.start("stock", count)
            figures["peer_s"] = self.measure_failover(count)[0]
        return figures


def bench(report: dict[str, Any], runs: int = RUNS, counts: Sequence[int] = COUNTS, with_stock: bool = True) -> None:
    """The keys without a number are those of the most VMs."""
    most = max(counts)
    with JoinedCluster("bench-many", NETWORK, disk_mib=100 + 8 * most, memory_mib=1024 + 100 * most) as cluster:
        vms = ManyVms(cluster)
        vms.prepare(most)
        for count in sorted(counts):
            results = [vms.measure(count, with_stock) for _ in range(runs)]
            medians = {key: statistics.median(result[key] for result in results) for key in results[0]}
            calls.record(report, {f"many_{count}_{key}": figure for key, figure in medians.items()})
            calls.record(report, {"many_floor_ratio": medians["s"] / medians["floor_s"]})
            if with_stock:
                calls.record(report, {"many_speedup": medians["peer_s"] / medians["s"]})
