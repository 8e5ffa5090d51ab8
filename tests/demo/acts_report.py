# SPDX-License-Identifier: GPL-2.0-or-later
"""The report of acts.py: one flat JSON object, an act's figures under its name; and the table."""
import re

from acts import NAMES
from sites_files import ADDRESSES, GUESTS

# The address needs 6.6 s for the detection, and then the CPU of a host that also emulates a VM. A wait for the
# watchdog would take more than 30 s.
LIMITS = {"vip_outage_s": 20.0, "domain_outage_s": 60.0, "records_lost": 0, "double_primary": 0,
          "site_lost_domain_outage_s": 60.0, "network_pause_resets": 0}
FIGURES = ("vip_outage_s", "domain_outage_s", "records_acked", "records_lost", "double_primary",
           "seconds", "moves", "actions")
COUNTED = ("live_move_bytes_wrong", "live_move_connections_cut", "live_move_connections_ended",
           "power_cut_survivor_pause_s", "site_lost_survivor_pause_s", "network_pause_s")
SUMS = ("records_acked", "records_lost", "double_primary")
SCREEN_LINES = 60  # of a tall terminal
STORY = (  # what relevo log must tell of the acts, in this order
    "a is lost", "a was fenced", r"g1 failed over from a to b, \d+ s after", "a is back",
    "b has a fault: its uplink", "g1 migrated live from b to a",
    "DRBD .* has lost its peer", "DRBD .* no longer reports a problem", "g3 migrated live from a to b",
    "[ab] is lost", "[ab] was fenced", r"g[13] failed over from [ab] to [ab], \d+ s after", "[ab] is back",
    "a is lost", "a was fenced", r"g1 failed over from a to b, \d+ s after")


def empty(token_ms):
    report = {"ok": False, "error": None, "token_ms": token_ms, "wall_s": None, "log": [],
              "commands": [], "events": []}
    report.update(dict.fromkeys((*LIMITS, "live_move_gap_s", *SUMS, *COUNTED)))
    for act in NAMES:
        report[f"{act}_ok"] = False
        report.update(dict.fromkeys(f"{act}_{figure}" for figure in FIGURES))
    return report


def merge(report, figures):
    """What was measured in the acts that were played."""
    for act, found in figures.items():
        report.update({f"{act}_{figure}": value for figure, value in found.items()})
    for figure in SUMS:
        values = [found[figure] for found in figures.values() if figure in found]
        report[figure] = sum(values) if values else None
    report["vip_outage_s"] = report["power_cut_vip_outage_s"]
    report["domain_outage_s"] = report["power_cut_domain_outage_s"]
    report["live_move_gap_s"] = figures.get("live_move", {}).get("g3_outage_s")


def log_shortcomings(lines: list[str]) -> list[str]:
    rest = iter(lines)
    for event in STORY:
        if not any(re.search(f"  {event}", line) for line in rest):
            return [f"relevo log lacks '{event}', or has it out of order"]
    return [f"relevo log has {len(lines)} lines, more than a screen"] if len(lines) > SCREEN_LINES else []


def shortcomings(report):
    for figure in ("live_move_gap_s", *LIMITS):
        if report[figure] is None:
            yield f"{figure} was not measured"
        elif figure in LIMITS and report[figure] > LIMITS[figure]:
            yield f"{figure} is {report[figure]}, more than {LIMITS[figure]:g}"
    for act in NAMES:
        if not report[f"{act}_records_acked"]:
            yield f"no records in act {act}"
        wrong = [key for key, value in report.items() if key.startswith(f"{act}_")
                 and value is False and key != f"{act}_ok"]
        yield from (f"{key} is not proven" for key in wrong)
        if not report[f"{act}_ok"] and not wrong:
            yield f"act {act} is not ok"
    yield from log_shortcomings(report["log"])


def judge(report):
    """Sets ok, and error if nothing else had set it."""
    wrong = list(shortcomings(report))
    report["ok"] = report["error"] is None and not wrong
    if wrong and report["error"] is None:
        report["error"] = "; ".join(wrong)


def seconds(value):
    return "-" if value is None else f"{value:.1f} s"


def table(report):
    """A row for each act."""
    names = (*ADDRESSES, *GUESTS)
    lines = [f"  {'longest downtime':<18}" + "".join(f"{name:>9}" for name in names)
             + "    acked  lost  took"]
    for act in NAMES:
        if report[f"{act}_seconds"] is None:
            continue
        silent = "".join(f"{seconds(report.get(f'{act}_{name}_outage_s')):>9}" for name in names)
        lines.append(f"  {act:<18}{silent}{report[f'{act}_records_acked']:>9}"
                     f"{report[f'{act}_records_lost']:>6}  {seconds(report[f'{act}_seconds'])}")
    return "\n".join(lines)
