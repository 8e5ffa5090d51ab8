# SPDX-License-Identifier: GPL-2.0-or-later
"""A planned move of an address, while clients open a thousand connections a second and keep others: ours
and IPaddr2 by turns in one cluster, then keepalived without one. The same HAProxy answers on both nodes
all the time. In a lab of namespaces, or in one whose nodes have kernels of their own."""
import json
import subprocess
import time
from pathlib import Path

import ring
import vrrp
from failover import FAILURES
from listener import NoAnswer

VISITORS = Path(__file__).resolve().parent.parent / "support/visitors.py"
RUNS = 20
# New connections a second. A kernel that is a process answers no thousand: they would pile up.
RATES = {"ns": 1000, "uml": 200}
STAY = 6
ENDED_S = 20  # how long keepalived may take to end
STILL_S = 5  # for how long the same clients come while nothing moves, for comparison
# resource: the end of its keys in the report
KEYS = {"vip": "", "ipaddr2": "_peer"}
KEEPALIVED = "_keepalived"
# kind of lab: what its keys in the report have after "vip_move", and its token in ms
LABS = {"ns": ("", 1000), "uml": ("_uml", 3000)}
CONFIGURATION = """global
	maxconn 8000
defaults
	mode http
	timeout client 60s
	timeout connect 5s
	timeout server 5s
frontend web
	bind :80
	http-request return status 200 content-type text/plain lf-string "%H %[req.hdr(x-token)]"
"""


def start_servers(lab, nodes):
    for node in nodes:
        (lab.log_dir(node) / "haproxy.cfg").write_text(CONFIGURATION)
        lab.run(node, ["haproxy", "-D", "-f", "/var/log/haproxy.cfg"], check=True)


class Ring(ring.Ring):
    """Of both, as they move when an administrator says so: ours has allow-migrate."""

    def prepare(self):
        start_servers(self.lab, ring.SITES)

    def configuration(self):
        return super().configuration().replace(
            "ocf:relevo:vip params", "ocf:relevo:vip meta allow-migrate=true params")

    def move(self, resource, node):
        self.ask("crm_resource", "--resource", resource, "--move", "--node", node)
        self.settle()
        self.ask("crm_resource", "--resource", resource, "--clear")


class Vrrp(vrrp.Vrrp):
    """keepalived that ends as it should: it says so to the other one, which takes the address."""

    def prepare(self):
        start_servers(self.lab, vrrp.NODES)

    def move(self, node):
        until = time.monotonic() + ENDED_S
        self.lab.run(node, ["sh", "-c", "kill $(cat /run/keepalived.pid)"], check=True)
        self.daemons[node].wait()
        while True:
            try:
                return self.start(node)
            except NoAnswer:  # the one before has not quite ended
                if time.monotonic() > until:
                    raise


def visit(lab, address, move):
    """What has happened to the clients of one move."""
    with lab.popen("client", ["python3", "-B", str(VISITORS), str(RATES[lab.config["kind"]]), str(STAY),
                              address], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                   text=True) as visitors:
        before = json.loads(visitors.stdout.readline())
        move(next(iter(before["open_nodes"])))
        return json.loads(visitors.communicate()[0].splitlines()[-1])


class Total:
    """Of all moves of one kind."""

    def __init__(self, kind, key, title):
        self.lab, self.key, self.title, self.moves = LABS[kind][0], key, title, []

    def add(self, move, runs):
        self.moves.append(move)
        print(f"move{self.lab} {self.title:12} {len(self.moves):2} of {runs}: {move['failed']} of "
              f"{move['new']} new connections failed, {move['waited']} waited over 100 ms, "
              f"the slowest took {move['slowest_ms']} ms, {move['answered_ms']} to an "
              f"answer (the client was late by {move['late_ms']}); {move['cut']} of {move['open']} open "
              "ones were cut", flush=True)

    def keys(self):
        return {f"vip_move{self.lab}_{what}{self.key}": figure for what, figure in (
            ("new", sum(move["new"] for move in self.moves)),
            ("failed", sum(move["failed"] for move in self.moves)),
            ("waited", sum(move["waited"] for move in self.moves)),
            ("open", sum(move["open"] for move in self.moves)),
            ("cut", sum(move["cut"] for move in self.moves)),
            ("gap_ms", max(move["slowest_ms"] for move in self.moves)),
            ("answered_ms", max(move["answered_ms"] for move in self.moves)),
            ("late_ms", max(move["late_ms"] for move in self.moves)))}


def other(node):
    return next(site for site in ring.SITES if site != node)


def cluster(report, runs, kind):
    totals = {name: Total(kind, key, ring.ADDRESSES[name][0].split(":")[2])
              for name, key in KEYS.items()}
    with Ring(token_ms=LABS[kind][1], kind=kind) as cluster_ring:
        for name, total in totals.items():
            cluster_ring.choose(name, ring.SITES[0])
            still = visit(cluster_ring.lab, ring.ADDRESSES[name][1], lambda _: time.sleep(STILL_S))
            report[f"vip_still{total.lab}_gap_ms{total.key}"] = still["slowest_ms"]
            for _ in range(runs):
                total.add(visit(cluster_ring.lab, ring.ADDRESSES[name][1],
                                lambda node: cluster_ring.move(name, other(node))), runs)
                report.update(total.keys())


def keepalived(report, runs, kind):
    total = Total(kind, KEEPALIVED, "keepalived")
    with Vrrp(1000, vrrp.DEFAULT_PRIORITY, kind) as pair:
        with pair.listen() as listener:
            listener.wait_steady()
        for _ in range(runs):
            total.add(visit(pair.lab, vrrp.ADDRESS, pair.move), runs)
            report.update(total.keys())


def bench(report, runs=RUNS, kind="ns"):
    try:
        cluster(report, runs, kind)
        keepalived(report, runs, kind)
    except FAILURES as why:
        raise RuntimeError(f"move: {why}") from why
