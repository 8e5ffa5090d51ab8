# SPDX-License-Identifier: GPL-2.0-or-later
"""stale: faults of tests/soak/sites that leave a site with old replicas in charge, with quorum and without the other
site. Its VMs may wait until the other site returns, which ends the fault. A VM that starts on old data instead loses
records. Each fault follows one of LAGS at the same site."""
from __future__ import annotations

import contextlib
import time
from typing import TYPE_CHECKING, Callable

import sbd
from harm import DISK_FAILED, Kind
from lab import LabError
from pacemaker import ClusterError
from scenario import StepFailed
from sites import other
from sites_files import ARBITRATOR, FOLDER, GUESTS, SITES

if TYPE_CHECKING:
    from chaos import Chaos
    from plan import Step

NODES = (*SITES, ARBITRATOR)
LAGS = (DISK_FAILED, "replication_cut")
LAG_S = 15  # DRBD notices the fault, and the VMs write some records
BOOT_GAP_S = 10
PATIENCE_S = 240
ALONE_S = (25, 45)  # enough for a VM to start and write
OLD_CIB = f"{FOLDER}/old-configuration.xml"  # on the quorum node; chaos.py saves it before each round
EDITS = ("crm_resource --refresh --resource {guest}; "
         "crm_standby --node {site} --update on; crm_attribute --node {site} --name standby --delete")


def switch_off(chaos: Chaos, *nodes: str) -> None:
    chaos.held_off.update(nodes)
    for node in nodes:
        chaos.lab.kill(node)


def wait(chaos: Chaos, is_done: Callable[[], object], what: str) -> None:
    """Meanwhile other faults end, and nodes boot."""
    end = time.monotonic() + PATIENCE_S
    while time.monotonic() < end:
        with contextlib.suppress(ClusterError, LabError):
            if is_done():
                return
        chaos.pause(2)
    raise StepFailed(f"not within {PATIENCE_S} s: {what}")


def await_fencing(chaos: Chaos, site: str) -> None:
    wait(chaos, lambda: chaos.is_fenced(site), f"the fencing of {site}")


def blackout(chaos: Chaos, step: Step) -> None:
    """The step's site returns before the other site. The part is the position of the quorum node."""
    order = [step.where, other(step.where)]
    order.insert(int(step.part) - 1, ARBITRATOR)
    switch_off(chaos, *NODES)
    for node in order[:2]:
        chaos.held_off.discard(node)
        chaos.pause(BOOT_GAP_S)
    if order[2] in SITES:
        await_fencing(chaos, order[2])


def edit_alone(chaos: Chaos, step: Step) -> None:
    """The site boots isolated, and the edits make its CIB the newest. Then the other site fails."""
    site = step.where
    switch_off(chaos, site)
    await_fencing(chaos, site)
    chaos.lab.cut(site, "ring")
    chaos.held_off.discard(site)
    wait(chaos, lambda: (chaos.says(site, "crmadmin --dc_lookup --quiet --timeout=2s") or "").strip() == site,
         f"{site} as its own DC")
    for guest in GUESTS:
        chaos.insist(site, ["sh", "-ec", EDITS.format(guest=guest, site=site)])
    switch_off(chaos, other(site))
    chaos.lab.heal(site, "ring")
    await_fencing(chaos, other(site))


def lose_cib(chaos: Chaos, step: Step) -> None:
    """The site misses a failover, and returns beside a quorum node that has lost its CIB."""
    switch_off(chaos, step.where)
    await_fencing(chaos, step.where)
    chaos.pause(LAG_S)
    switch_off(chaos, other(step.where), ARBITRATOR)
    (chaos.lab.log_dir(ARBITRATOR) / sbd.KEPT_CIB.name).unlink()
    chaos.held_off -= {step.where, ARBITRATOR}
    await_fencing(chaos, other(step.where))


def load_old_cib(chaos: Chaos, step: Step) -> None:
    """The configuration from before the round is restored. Then the other site fails."""
    chaos.insist(ARBITRATOR, ["cibadmin", "--replace", "--scope", "configuration", "--xml-file", OLD_CIB])
    switch_off(chaos, other(step.where))
    await_fencing(chaos, other(step.where))


def restore_power(chaos: Chaos, step: Step) -> None:
    chaos.held_off.clear()


KINDS = {name: Kind(begin, restore_power, parts=parts, lasts=ALONE_S, fences=True, victims=NODES)
         for name, begin, parts in (("blackout", blackout, ("1", "2", "3")), ("lone_edits", edit_alone, ("",)),
                                    ("cib_lost", lose_cib, ("",)), ("cib_old", load_old_cib, ("",)))}
