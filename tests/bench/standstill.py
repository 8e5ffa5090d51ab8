# SPDX-License-Identifier: GPL-2.0-or-later
"""standstill: where the time goes in which a guest that moves live is silent, by the times of qemu's own
events on both hosts. Their clocks need not agree."""
from __future__ import annotations

import re
from pathlib import Path

# Prints the events of all guests of a host.
LISTEN = ["stdbuf", "-oL", "virsh", "qemu-monitor-event", "--loop"]
SHARES = {"copy": "the last copy of memory", "start": "libvirt's start at the target",
          "rest": "the rest, as until the guest answers there"}
COMPLETED = '"completed"'
EVENT = re.compile(r"event (\w+) at ([\d.]+) for domain '(\S+)': (.*)")


def moment(log: Path, guest: str, event: str, words: str = "") -> float:
    """Of the last such event."""
    times = [float(at) for name, at, who, rest in EVENT.findall(log.read_text(errors="replace"))
             if (name, who) == (event, guest) and words in rest]
    if not times:
        raise RuntimeError(f"qemu has not told of {event} of {guest} in {log}")
    return times[-1]


def shares(source: Path, target: Path, guest: str, silent: float) -> dict[str, float]:
    """Of its last move, in seconds. source, target: what LISTEN has printed there. silent: in all."""
    copy = moment(source, guest, "MIGRATION", COMPLETED) - moment(source, guest, "STOP")
    start = moment(target, guest, "RESUME") - moment(target, guest, "MIGRATION", COMPLETED)
    return {"copy": copy, "start": start, "rest": silent - copy - start}
