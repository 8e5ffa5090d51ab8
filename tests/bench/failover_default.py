# SPDX-License-Identifier: GPL-2.0-or-later
"""Failover of an address and a VM with the settings of `relevo join` and `relevo add`, with a quorum node and
with qnetd. The hosts are namespaces, because those with DRBD are too slow for the default token. So the VM's
disk is a shared file; the benchmark `many` has DRBD."""
from __future__ import annotations

import random
import statistics
import subprocess
import time
from typing import Any, Callable

import calls
from joined import FIRST, HOSTS, SECOND, TESTS, THIRD, JoinedCluster
from listener import Listener
from phases import Logs
from series import Series
from waiting import wait_until

NETWORK = "10.87.0"
VIP, VM = f"{NETWORK}.101", f"{NETWORK}.151"
RUNS = 25  # for each kind of vote
SLOW_S = 0.9  # Pacemaker sleeps for a second if it schedules while its own updates are pending
Run = dict[str, Any]


def configure(cluster: JoinedCluster) -> None:
    shared = cluster.lab.path / "shared"
    shared.mkdir(exist_ok=True)
    (shared / "web-01.qcow2").unlink(missing_ok=True)
    for host in HOSTS:  # relevo add asks for a network file system, which namespaces cannot have
        cluster.write(host, "/run/stat", "#!/bin/sh\necho nfs\n")
        cluster.run(host, "chmod 755 /run/stat; mount --bind /run/stat /usr/bin/stat")
    cluster.relevo(f"add web-01 --image={TESTS.parent}/build/guest/cloud.qcow2 --size=48M --memory=128M --vcpus=1 "
                   f"--system=linux2016 --address={VM}/24 --home={FIRST} --hosts={FIRST},{SECOND} --folder={shared}")
    example = (TESTS.parent / "docs/examples/active-active/addresses.crm").read_text().splitlines()
    lines = [line.replace("192.0.2", NETWORK) for line in example if line.startswith("primitive vip1 ")]
    lines.append(f"location vip1-home vip1 50: {FIRST}")
    if not cluster.qnetd:
        lines.append(f"location vip1-hosts vip1 resource-discovery=never -inf: {THIRD}")
    cluster.write(FIRST, "/run/address.crm", "\n".join(lines) + "\n")
    cluster.run(FIRST, "crm configure load update /run/address.crm")
    cluster.settle()
    cluster.save_system()


def await_page(cluster: JoinedCluster) -> float:
    wait_until("the VM's page", lambda: cluster.succeeds("client", f"curl -sf --connect-timeout 0.2 -m 2 {VM}"),
               pause=0.02)
    return time.time()


def fail_over(cluster: JoinedCluster, logs: Logs) -> Run:
    """Cuts the power of the host with the address and the VM, and brings that host back."""
    await_page(cluster)
    controller = cluster.run(FIRST, "crmadmin --dc_lookup --quiet").split()[-1]
    with Listener(cluster.lab, VIP) as listener:
        host = listener.wait_steady()
        cluster.run(host, "virsh domstate web-01 | grep -x running")
        time.sleep(random.random())  # at any phase of the heartbeats
        zero = time.time()
        cluster.cut_power(host)
        answered = listener.wait_other(host, zero) - zero
    vm_s = await_page(cluster) - zero
    phases = logs.since(zero, "vip1") | {"answered": answered}
    if phases.get("fenced", answered) >= answered:
        raise RuntimeError(f"the address moved before {host} was fenced")
    cluster.boot(host)
    cluster.settle()
    detection, fencing = phases["quorum"], phases["fenced"] - phases["fencing"]
    return {"cut": host, "controller": controller, "phases": phases, "answer_s": answered, "vm_s": vm_s,
            "detection_s": detection, "fencing_s": fencing, "overhead_s": answered - detection - fencing}


def bench(report: dict[str, Any], series: list[Series], save: Callable[[], None], runs: int = RUNS) -> None:
    """Appends its rows to the series, and calls save() after each run."""
    subprocess.run([TESTS / "lab/guest", "cloud"], check=True)
    slow = 0
    for prefix, qnetd in (("default", False), ("default_qnetd", True)):
        row = Series(f"{prefix}_vip", f"relevo join, {'qnetd' if qnetd else 'quorum node'}")
        series.append(row)
        with JoinedCluster("bench-join", NETWORK, qnetd) as cluster:
            configure(cluster)
            logs = Logs(cluster.lab)
            for _ in range(runs):
                row.add(fail_over(cluster, logs), runs)
                save()
        calls.record(report, {f"{prefix}_{key}": statistics.median(run[key] for run in row.runs)
                              for key in ("vm_s", "detection_s", "fencing_s", "overhead_s")})
        slow += sum(run["overhead_s"] > SLOW_S for run in row.runs)
    calls.record(report, {"default_slow_runs": slow})
