# SPDX-License-Identifier: GPL-2.0-or-later
"""What `relevo status` costs in the largest pool: 32 hosts with a BMC each, and 320 VMs.

The CIB has what `relevo join` and `relevo add` write for VMs on shared storage, and each host has
probed each resource. Pacemaker's real tools read it from a file.

status_cpu_ratio is the CPU time of status with its children while the forecasts are current, divided
by that of one crm_mon. Before each run, the CIB changes in a way that does not affect a forecast.
status_growth is relevo's own CPU time while it makes all forecasts, divided by that for a quarter of
the hosts and VMs. status_peak_mib is the memory of all processes together, from a first call without
forecasts until its background process has made them, with more calls in between."""
import ctypes
import hashlib
import json
import os
import resource
import statistics
import subprocess
import threading
import time
from pathlib import Path

import scale

SIZES, SHORT_SIZES = (8, 32), (2, 4)  # in hosts
VMS_PER_HOST = 10
RUNS = 3
CIB = Path("/run/pool.xml")
CACHE = Path("/run/relevo/forecast.json")
ENVIRONMENT = {"PATH": scale.SYSTEM_PATH, "HOME": "/root", "CIB_file": str(CIB)}
PR_SET_CHILD_SUBREAPER = 36


def parameters(name: str) -> dict[str, str]:
    if not name.startswith("fence-"):
        return {"config": f"/etc/relevo/{name}.xml"}
    host = name.removeprefix("fence-")
    return {"ip": f"192.0.2.{host[1:]}", "username": "cluster", "pcmk_host_list": host}


def vm_resource(vm: str) -> str:
    return "".join([
        f'<primitive id="{vm}" class="ocf" provider="relevo" type="domain">',
        scale.pairs("meta_attributes", vm, {"allow-migrate": "true"}),
        scale.pairs("instance_attributes", vm, dict(parameters(vm))),
        scale.pairs("utilization", vm, {"host_memory": 1024}),
        scale.operations(vm, {"start": 120, "stop": 120, "migrate_to": 300, "migrate_from": 60,
                              "reload-agent": 90, "monitor": 30}),
        "</primitive>"])


def vm_constraints(vm: str, home: str, hosts: list[str]) -> str:
    return "".join([
        f'<rsc_location id="{vm}-home" rsc="{vm}" node="{home}" score="100"/>',
        f'<rsc_location id="{vm}.allowed-pool" rsc="{vm}" resource-discovery="never">',
        f'<rule id="{vm}.allowed-pool-rule" score="-INFINITY" boolean-op="and">',
        *(f'<expression id="{vm}.allows.{host}" attribute="#uname" operation="ne" value="{host}"/>'
          for host in hosts),
        "</rule></rsc_location>"])


def device(host: str) -> str:
    name = f"fence-{host}"
    return "".join([
        f'<primitive id="{name}" class="stonith" type="fence_ipmi">',
        scale.pairs("instance_attributes", name, dict(parameters(name))),
        scale.operations(name, {"monitor": 60}), "</primitive>"])


def running(name: str, host: str, call: int) -> str:
    """Without the digests of their parameters, the scheduler would restart all resources."""
    def add_digest(record: str, values: dict[str, str]) -> str:
        text = " ".join(f'{key}="{value}"' for key, value in sorted(values.items()))
        digest = hashlib.md5(f" <parameters {text}/>\n".encode()).hexdigest()
        return record.replace("/>", f' op-digest="{digest}"/>')

    timeout = {"CRM_meta_timeout": "60000" if name.startswith("fence-") else "30000"}
    return (add_digest(scale.record(name, host, "start", call), parameters(name))
            + add_digest(scale.record(name, host, "monitor", call + 1, interval=10000), parameters(name) | timeout))


def node_state(number: int, host: str, places: dict[str, str]) -> str:
    entries = []
    for call, (name, place) in enumerate(places.items(), 1):
        agent = ('class="stonith" type="fence_ipmi"' if name.startswith("fence-")
                 else 'class="ocf" provider="relevo" type="domain"')
        records = (running(name, host, 2 * call) if place == host
                   else scale.record(name, host, "monitor", 2 * call, code=7, expected=7))
        entries.append(scale.history(name, agent, records))
    return (f'<node_state id="{number}" uname="{host}" in_ccm="true" crmd="online" join="member" '
            f'expected="member"><lrm id="{number}"><lrm_resources>{"".join(entries)}</lrm_resources>'
            "</lrm></node_state>")


def make_cib(count: int, update: int = 0) -> str:
    hosts = [f"h{number}" for number in range(1, count + 1)]
    numbered = list(enumerate(hosts, 1))
    homes = {f"vm{number}": hosts[number % count] for number in range(count * VMS_PER_HOST)}
    places = {f"fence-{host}": hosts[number % count] for number, host in numbered} | homes
    return "".join([
        f'<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="{update}" '
        'admin_epoch="0" have-quorum="1" dc-uuid="1"><configuration><crm_config>',
        scale.pairs("cluster_property_set", "options",
                    {"stonith-enabled": "true", "placement-strategy": "balanced"}),
        "</crm_config><nodes>",
        *(f'<node id="{number}" uname="{host}">{scale.pairs("utilization", host, {"host_memory": 32768})}</node>'
          for number, host in numbered),
        "</nodes><resources>",
        *map(device, hosts), *map(vm_resource, homes),
        "</resources><constraints>",
        *(scale.ban(f"fence-{host}", host) for host in hosts),
        *(vm_constraints(vm, home, hosts) for vm, home in homes.items()),
        "</constraints><rsc_defaults>",
        scale.pairs("meta_attributes", "defaults", {"resource-stickiness": 200}),
        "</rsc_defaults></configuration><status>",
        *(node_state(number, host, places) for number, host in numbered),
        "</status></cib>"]).replace("><", ">\n<")


def run(command: list[str]) -> tuple[float, float, str]:
    """The CPU seconds of a program alone, those with its children, and its output."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    with subprocess.Popen(command, env=ENVIRONMENT, text=True, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE) as process:
        assert process.stdout
        output = process.stdout.read()
        os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
        own = time.clock_gettime(~process.pid << 3 | 2)  # what clock_getcpuclockid(3) returns
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if process.returncode not in (0, 1) or not output:
        raise RuntimeError(f"'{' '.join(command)}' ended with {process.returncode}")
    return own, after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, output


def has_all_forecasts() -> bool:
    services = json.loads(run(["relevo", "status", "--json", "--timeout=30s"])[2])["services"]
    return all(one["if_host_fails"][one["nodes"][0]]["result"] == "moves" for one in services)


def run_with_forecasts(count: int, timeout: str) -> tuple[float, float]:
    own, total, output = run(["relevo", "status", f"--timeout={timeout}"])
    if output.count(" moves to h") < count * VMS_PER_HOST:
        raise RuntimeError(f"relevo status lacks forecasts for {count} hosts")
    return own, total


def own_time_without_forecasts(count: int) -> float:
    CIB.write_text(make_cib(count))
    CACHE.unlink(missing_ok=True)
    return run_with_forecasts(count, "1h")[0]


def memory_of_descendants(parent: int) -> float:
    """In MiB. A page that several processes share counts once."""
    total = 0.0
    try:
        for task in Path(f"/proc/{parent}/task").iterdir():
            for child in (task / "children").read_text().split():
                words = Path(f"/proc/{child}/smaps_rollup").read_text().split()
                total += int(words[words.index("Pss:") + 1]) / 1024 + memory_of_descendants(int(child))
    except (OSError, ValueError):
        pass  # the process has just ended
    return total


def measure_background(count: int) -> tuple[float, float, float]:
    """The peak memory in MiB, and the seconds until the first answer and until all forecasts."""
    samples, done = [0.0], threading.Event()

    def sample() -> None:
        while not done.wait(0.05):
            samples.append(memory_of_descendants(os.getpid()))

    CIB.write_text(make_cib(count))
    CACHE.unlink(missing_ok=True)
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    sampler = threading.Thread(target=sample)
    sampler.start()
    start = time.monotonic()
    try:
        run(["relevo", "status"])
        first = time.monotonic() - start
        while not has_all_forecasts():
            if time.monotonic() - start > 3600:
                raise RuntimeError("the forecasts are not ready after an hour")
            time.sleep(5)
    finally:
        done.set()
        sampler.join()
    return max(samples), first, time.monotonic() - start


def bench(report: dict[str, object], sizes: tuple[int, int] = SIZES) -> None:
    few, many = sizes
    peak, first, complete = measure_background(many)
    ours, theirs = [], []
    for update in range(1, RUNS + 1):
        CIB.write_text(make_cib(many, update))
        ours.append(run_with_forecasts(many, "10s")[1])
        theirs.append(run(["crm_mon", "--one-shot"])[1])
    small = statistics.median(own_time_without_forecasts(few) for _ in range(RUNS))
    large = own_time_without_forecasts(many)
    results = {"status_cpu_ratio": statistics.median(ours) / statistics.median(theirs),
               "status_growth": large / small, "status_peak_mib": peak,
               "status_cpu_s": statistics.median(ours), "status_own_cpu_s": large,
               "status_first_answer_s": first, "status_all_forecasts_s": complete}
    for key, value in results.items():
        report[key] = round(value, 2)
        print(f"{key:24} {value:8.2f}", flush=True)
