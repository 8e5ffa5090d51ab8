# SPDX-License-Identifier: GPL-2.0-or-later
"""Failover of many VMs on real DRBD: the time from the fencing until the last VM runs, with relevo's agents and on
request with the stock agents. The floor is libvirt alone, which starts the same VMs on replicas that are Primary.
`relevo add` creates one VM, and the others are copies of its volumes, files and CIB entries. The hosts lose power
in turn. many_stand_ins.py then measures what these slow hosts cannot show."""
from __future__ import annotations

import base64
import re
import statistics
import uuid
import xml.etree.ElementTree as ElementTree
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Sequence

import calls
import cpu_profile
import many_stand_ins
import pacemaker
from joined import FIRST, HOSTS, SECOND, THIRD, JoinedCluster
from many_failover import Entries, Figures, add_vms, fail_over, medians, names, peer_of
from waiting import wait_until

NETWORK = "10.84.0"
COUNTS, STAND_INS, RUNS = (1, 8, 24), 64, 1
MODEL, DISK_MIB = "web-00", 4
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


class ManyVms:
    def __init__(self, cluster: JoinedCluster) -> None:
        self.cluster = cluster
        self.vms: list[str] = []  # those in the CIB
        self.lost: str | None = None  # the host that is off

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
        diskless = re.sub(r"(?s)<disk .*?</disk>", "", definition)
        script = [f"cat >/etc/relevo/warm-up <<'END'\n{diskless}\nEND"]
        for number, name in enumerate(names(count), 1):
            for path, text in ((f"/etc/drbd.d/{name}.res", resource), (f"/etc/relevo/{name}.xml", definition)):
                for old, new in ((MODEL, name), (r"/dev/drbd\d+", f"/dev/drbd{100 + number}"),
                                 (r":\d+;", f":{7900 + number};"), (r"<uuid>[^<]*", f"<uuid>{uuid.uuid4()}"),
                                 (r"52:54:00(:\w\w){3}", f"52:54:00:00:00:{number:02x}")):
                    text = re.sub(old, new, text)
                script.append(f"cat >{path} <<'END'\n{text}\nEND")
        for host in HOSTS:
            self.cluster.write(host, "/run/copies", "\n".join(script) + "\n")
        vms = " ".join(names(count))
        self.on_hosts(f"""sh -e /run/copies
            for vm in {vms}; do
                echo lvcreate -qy -An -Wn -L {DISK_MIB}M -n $vm vg; echo lvcreate -qy -An -Wn -L 4M -n $vm.md vg
            done | lvm
            for vm in {vms}; do
                test -b /dev/vg/$vm; dd if=/dev/vg/{MODEL} of=/dev/vg/$vm bs=4096 count=1 conv=fsync
            done
            drbdadm create-md --force {vms}""")

    def connect(self, vms: Sequence[str]) -> None:
        self.on_hosts(f"drbdadm up {' '.join(vms)}")
        self.cluster.run(FIRST, f"drbdadm wait-connect {' '.join(vms)}")

    def prepare(self, count: int) -> Entries:
        """Afterwards the VMs exist and their replicas are connected, but they are not in the CIB."""
        self.cluster.settle()
        self.cluster.add_idle_vm(MODEL, DISK_MIB)
        self.copy_model(count)
        entries = Entries(self.read_entries("resources"), self.read_entries("constraints"))
        self.cluster.run(FIRST, f"crm_resource --resource {MODEL} --set-parameter force_stop --parameter-value true")
        self.cluster.settle()
        self.cluster.relevo(f"remove {MODEL}")
        self.connect(names(count))
        self.cluster.run(FIRST, f"drbdadm new-current-uuid --clear-bitmap {' '.join(names(count))}")
        return entries

    def warm_up(self, host: str) -> None:
        """Loads QEMU into the page cache."""
        self.cluster.run(host, f"virsh 'create /etc/relevo/warm-up; destroy {MODEL}'")

    def measure_floor(self, count: int) -> float:
        """Two clients at a time keep the host's one CPU busy."""
        vms = names(count)
        clients = "".join("virsh -q '" + ";".join(f"create /etc/relevo/{vm}.xml" for vm in share) + "' >&2 & "
                          for share in (vms[::2], vms[1::2]) if share)
        began, ended = self.cluster.run(SECOND, f"""drbdadm primary {" ".join(vms)}
            date +%s.%N; {clients} wait; date +%s.%N""").split()
        self.check_running(SECOND, vms)
        self.cluster.run(SECOND, f"virsh '{';'.join(f'destroy {vm}' for vm in vms)}'; drbdadm secondary {' '.join(vms)}")
        print(f"{count} VMs: floor_s {float(ended) - float(began):.3g}", flush=True)
        return float(ended) - float(began)

    def list_running(self, host: str) -> list[str]:
        return sorted(self.cluster.run(host, "virsh -q list --name --state-running").split())

    def check_running(self, host: str, vms: list[str]) -> None:
        if (running := self.list_running(host)) != vms:
            raise RuntimeError(f"{len(vms)} VMs should run on {host}, but these do: {running}")

    def is_redundant(self, host: str) -> bool:
        return (self.cluster.run(host, "cat /proc/drbd").count("ds:UpToDate/UpToDate") == len(self.vms) and
                pacemaker.replicas_are_ready(self.cluster.lab, THIRD))

    def recover(self) -> str:
        """Brings the lost host back, if there is one. Returns the host on which the VMs run."""
        if lost := self.lost:
            self.cluster.boot(lost)
            self.warm_up(lost)
            wait_until("replicas that are ready for a failover", lambda: self.is_redundant(lost), 900, pause=5)
            self.cluster.settle(900)
            self.lost = None
        return SECOND if self.list_running(SECOND) else FIRST

    def grow(self, entries: Entries, count: int, is_stock: bool) -> None:
        home, new = self.recover(), names(count)[len(self.vms):]
        self.connect(new)
        if is_stock:
            self.cluster.run(home, f"drbdadm primary {' '.join(new)}")
        add_vms(self.cluster, entries, new, home)
        self.vms += new

    def measure_failover(self) -> Figures:
        host = self.recover()
        self.check_running(host, self.vms)
        wait_until("replicas that are ready for a failover", lambda: self.is_redundant(host), 120, pause=5)
        self.cluster.run(peer_of(host), cpu_profile.START_ACCOUNTING)
        figures = fail_over(self.cluster, host, self.vms, [peer_of(host)])[1]
        accounts = base64.b64decode(self.cluster.run(peer_of(host), f"base64 {cpu_profile.ACCOUNTS}"))
        figures |= {f"cpu_{group}_s": used for group, used in cpu_profile.seconds_by_program(accounts).items()}
        figures["own_share"] = (figures["cpu_relevo_s"] + figures["cpu_tools_s"]) / figures["cpu_all_s"]
        self.lost = host
        print(f"{len(self.vms)} VMs: " + ", ".join(f"{key} {value:.3g}" for key, value in figures.items()), flush=True)
        print(f"{len(self.vms)} VMs, CPU seconds of the programs that ended: {cpu_profile.describe(accounts)}", flush=True)
        self.check_running(peer_of(host), self.vms)
        return figures


def measure(runs: int, counts: Sequence[int], is_stock: bool) -> tuple[Entries, dict[int, Figures]]:
    """The entries of `relevo add`, and the medians for each number of VMs."""
    most, results = max(counts), {}
    with JoinedCluster("bench-many", NETWORK, disk_mib=100 + 8 * most, memory_mib=1024 + 100 * most) as cluster:
        vms = ManyVms(cluster)
        entries = vms.prepare(most)
        vms.warm_up(SECOND)
        floors = {count: statistics.median(vms.measure_floor(count) for _ in range(runs)) for count in counts}
        vms.on_hosts(f"drbdadm down all; {STOCK_HANDLERS if is_stock else ':'}; sync /dev/vda")
        cluster.save_system()
        for count in sorted(counts):
            vms.grow(Entries(STOCK_RESOURCES, STOCK_CONSTRAINTS) if is_stock else entries, count, is_stock)
            results[count] = medians([vms.measure_failover() for _ in range(runs)]) | {"floor_s": floors[count]}
    return entries, results


def bench(report: dict[str, Any], runs: int = RUNS, counts: Sequence[int] = COUNTS, with_stock: bool = False,
          stand_ins: int = STAND_INS) -> None:
    """The keys without a number are those of the most VMs. many_growth compares them with the next smaller number."""
    *smaller, most = sorted(set(counts))
    entries, results = measure(runs, [*smaller, most], False)
    for count, figures in results.items():
        calls.record(report, {f"many_{count}_{key}": figure for key, figure in figures.items()})
    calls.record(report, {"many_floor_ratio": results[most]["s"] / results[most]["floor_s"]})
    if smaller:
        per_vm = [results[count]["cpu_all_s"] / count for count in (smaller[-1], most)]
        calls.record(report, {"many_growth": per_vm[1] / per_vm[0]})
    many_stand_ins.bench(report, entries, runs, most, stand_ins)
    if with_stock:
        stock = measure(runs, [*smaller, most], True)[1]
        calls.record(report, {f"many_{count}_peer_s": figures["s"] for count, figures in stock.items()})
        calls.record(report, {"many_speedup": stock[most]["s"] / results[most]["s"]})
