# SPDX-License-Identifier: GPL-2.0-or-later
"""A guest's live move as its clients see it: by ocf:relevo:domain, by VirtualDomain and by virsh alone, by
turns. Some clients open a connection each, whatever became of those before, and one pings all the time.
A connection whose first packet is lost begins again only after a second."""
from __future__ import annotations

import json
import os
import statistics
import subprocess
from pathlib import Path

import calls
import domain
import migration
import standstill

VISITORS = Path(__file__).resolve().parent.parent / "support/visitors.py"
RUNS = 8
RATE = 8  # a second: while it stands still, no more come than an emulated guest lets wait
PEER = f"{calls.AGENTS}/heartbeat/VirtualDomain"
WAYS = {"": migration.AGENT, "_peer": [PEER, "migrate_to"], "_bare": migration.VIRSH}
TITLES = {"": "relevo", "_peer": "VirtualDomain", "_bare": "virsh"}
EVENTS = {migration.HERE: Path("/run/events-here"), migration.THERE: Path("/run/events-there")}


def listen(uri: str) -> subprocess.Popen:
    with open(EVENTS[uri], "w") as log:
        return subprocess.Popen(standstill.LISTEN, env={**os.environ, "LIBVIRT_DEFAULT_URI": uri},
                                stdin=subprocess.DEVNULL, stdout=log, stderr=subprocess.DEVNULL)


def visit(client: migration.Client, words: list[str], env: dict[str, str]) -> dict[str, float]:
    """One move, and the guest is back. Figures in ms, but how many connections failed."""
    with subprocess.Popen(["python3", "-B", str(VISITORS), str(RATE), "0", migration.ADDRESS],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as visitors:
        visitors.stdout.readline()
        _, silent = migration.send(client, words, env)
        found = json.loads(visitors.communicate()[0].splitlines()[-1])
    shares = standstill.shares(*EVENTS.values(), "migrating", silent / 1000)
    migration.bring_back()
    return {"silent_ms": silent, "wait_ms": found["slowest_ms"], "failed": found["failed"],
            **{f"{share}_ms": 1000 * seconds for share, seconds in shares.items()}}


def keep(report: dict[str, object], key: str, moves: list[dict[str, float]]) -> None:
    """After each move, so that a failure loses nothing."""
    for figure in ("silent_ms", "wait_ms", *(f"{share}_ms" for share in standstill.SHARES)):
        values = [move[figure] for move in moves]
        report[f"guest_move_{figure}{key}"] = round(statistics.median(values))
        report[f"guest_move_{figure.replace('_ms', '_max_ms')}{key}"] = round(max(values))
    report[f"guest_move_failed{key}"] = sum(move["failed"] for move in moves)
    report["guest_move_runs"] = len(moves)


def bench(report: dict[str, object]) -> None:
    daemon = domain.start_libvirtd()
    host = migration.prepare()
    client = migration.Client()
    client.start()
    listeners = [listen(uri) for uri in EVENTS]
    env = calls.environment({**migration.PARAMETERS, "hypervisor": domain.URI}, "migrating")
    moves: dict[str, list[dict[str, float]]] = {key: [] for key in WAYS}
    try:
        migration.wait_for("the guest does not answer", lambda: client.heard)
        for _ in range(RUNS):
            for key, words in WAYS.items():
                moves[key].append(visit(client, words, env))
                keep(report, key, moves[key])
    finally:
        client.ended = True
        for process in (*listeners, host, daemon):
            process.kill()
    for key, title in TITLES.items():
        print(f"guest_move {title:14} silent for {report[f'guest_move_silent_ms{key}']} ms (at most "
              f"{report[f'guest_move_silent_max_ms{key}']}), the slowest connection took "
              f"{report[f'guest_move_wait_ms{key}']} ms (at most "
              f"{report[f'guest_move_wait_max_ms{key}']}), {report[f'guest_move_failed{key}']} failed",
              flush=True)
        print(f"guest_move {title:14} " + ", ".join(
            f"{words} {report[f'guest_move_{share}_ms{key}']} ms"
            for share, words in standstill.SHARES.items()), flush=True)
    for figure in ("silent", "wait"):
        report[f"guest_move_{figure}_ratio"] = round(
            report[f"guest_move_{figure}_ms"] / report[f"guest_move_{figure}_ms_peer"], 2)
