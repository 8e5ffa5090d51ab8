# SPDX-License-Identifier: GPL-2.0-or-later
"""The story of two sites that are both active: what happens to them, act by act, and what is true
after each. g1 is at home at site a, g3 at site b; each is asked for through its site's address."""
import time
from pathlib import Path

import pacemaker
from sites import Sites, other
from sites_files import ADDRESSES, ARBITRATOR, GUESTS, HOMES, THROUGH

NAMES = {  # in the order in which they are played
    "power_cut": "site a loses power",
    "rejoin": "site a has power again: it rejoins, and DRBD resynchronises",
    "uplink_cut": "the uplink of site b is pulled, and its host stays up",
    # These two fill the minute for which a host that had a fault gets no services.
    "network_pause": "the whole network pauses for 4 s, as when a switch fails over",
    "replication_cut": "the replication link fails",
    "live_move": "failback: the virtual IP and g3 return to site b while clients download",
    "ring_cut": "both links between the sites fail; the quorum node reaches both sites",
    "site_lost": "all of site a is lost, including its BMC",
}
CUT = "power cut"
SLOWEST = 120  # seconds: a guest that boots, or a mirror that catches up
MORE_RECORDS = 3
NETWORK_PAUSE_S = 4  # what relevo join promises
# Of tests/lab/uml. Without it the nodes have a kernel that cannot pass open connections on: they are only counted.
NEWER_KERNEL = Path(__file__).resolve().parents[2] / "build/uml"


class Acts(Sites):
    names = NAMES

    def __init__(self, lab, screen, begun):
        super().__init__(lab, screen, begun)
        self.played = []  # (name, begin, end)
        self.counted = {}  # what an act has counted beside its proofs
        self.told = 0  # of the double primaries

    def play(self, name, figures):
        """One act; `figures` keeps what was measured, also of one that fails."""
        self.step(f"act {list(self.names).index(name) + 1} of {len(self.names)}: {self.names[name]}")
        self.prepare_act(name)
        places = self.places()
        self.begin()
        acked, lost, first = self.ledger.acked(), len(self.ledger.lost), len(self.events)
        figures.update(ok=False)
        self.counted = {}
        try:
            proofs = getattr(self, name)()
            figures["disks_agree"] = self.read_disks()
            figures.update(proofs)
            figures["ok"] = all(figures[proof] is True for proof in (*proofs, "disks_agree"))
        finally:
            self.look()
            self.measure(figures)
            figures.update(
                self.counted,
                seconds=round(time.time() - self.zero, 1),
                records_acked=self.ledger.acked() - acked,
                records_lost=len(self.ledger.lost) - lost,
                double_primary=len(self.primaries.doubles) - self.told,
                actions=self.actions(self.events[first:]))
            self.told = len(self.primaries.doubles)
            self.played.append((name, self.zero, time.time()))
        now = self.places()
        figures["moves"] = [f"{thing}: {places[thing]} -> {now[thing]}" for thing in now
                            if places[thing] != now[thing]]
        figures["ok"] &= not figures["records_lost"] and not figures["double_primary"]
        self.say(figures)

    def prepare_act(self, name: str) -> None:
        """What is done here counts for no act."""

    def measure(self, figures):
        for guest in GUESTS:
            figures[f"{THROUGH[guest]}_outage_s"] = self.outage(guest, "icmp", self.zero)
            figures[f"{guest}_outage_s"] = self.outage(guest, "http", self.zero)
        figures["vip_outage_s"] = max(figures[f"{name}_outage_s"] for name in ADDRESSES)
        figures["domain_outage_s"] = max(figures[f"{name}_outage_s"] for name in GUESTS)

    def say(self, figures):
        silent = ", ".join(f"{name} {figures[f'{name}_outage_s']:.1f} s"
                           for name in (*ADDRESSES, *GUESTS))
        self.screen.say(f"  moved: {'; '.join(figures['moves']) or 'nothing'}\n"
                        f"  longest downtime: {silent}")

    @staticmethod
    def actions(events):
        return [{key: event[key] for key in ("node", "agent", "resource", "action", "rc", "ms")}
                for event in events if event["kind"] == "action" and event["action"] != "monitor"]

    def boots(self):
        """{guest: the boot that the client last heard of}"""
        return {guest: client.latest["http"]["body"].split()[0]
                for guest, client in self.clients.items()}

    def records_go_on(self):
        """Each guest goes on to write, as the client hears."""
        before = {guest: self.ledger.acked(guest) for guest in GUESTS}
        self.wait(lambda: all(self.ledger.acked(guest) >= before[guest] + MORE_RECORDS
                              for guest in GUESTS), SLOWEST, "more records of each guest")

    def all_at(self, site):
        """All that there is runs at this site, and the client is served."""
        return self.all_serve() and all(place == site for place in self.places().values())

    def was_fenced(self, site, since):
        """Somebody asked its BMC or the power switch again, and only pacemaker's fencing does."""
        return pacemaker.fenced(self.lab, ARBITRATOR, site) and (
            self.bmcs.has_switched_on(site) or site in self.switched_off(since))

    def without_power(self) -> list[str]:
        """The nodes that were switched off, or have reset themselves."""
        return [node for node in self.lab.config["nodes"] if not self.lab.is_on(node)]

    def lose_services(self, site: str) -> None:
        for name, place in self.place.items():
            self.place[name] = None if place == site else place

    def count_survivor_pause(self) -> None:
        self.counted = {"survivor_pause_s": self.write_pause("g3", self.zero)}

    # -- the acts ----------------------------------------------------------------------------

    def power_cut(self):
        boots = self.boots()
        self.lab.kill("a")
        dark = time.time()
        self.lose_services("a")
        self.event("a", "off", CUT)
        self.wait(lambda: self.all_at("b"), SLOWEST, "all served by site b")
        self.records_go_on()
        self.count_survivor_pause()
        now = self.boots()
        return {"fenced": self.was_fenced("a", dark), "guest_is_new": now["g1"] != boots["g1"],
                "other_guest_ran_on": now["g3"] == boots["g3"]}

    def rejoin(self):
        boots, places = self.boots(), self.places()
        self.power_on("a")
        self.await_whole(SLOWEST)
        return {"guests_ran_on": self.boots() == boots, "nothing_moved": self.places() == places}

    def move_home(self, thing):
        home = HOMES[thing]
        self.order(thing, home)
        self.wait(lambda: self.places()[thing] == home, SLOWEST, f"{thing} at site {home}")
        self.take_back(thing)

    def live_move(self):
        boots, windows, first = self.boots(), len(self.primaries.windows), len(self.events)
        downloads = self.watch_connections(lambda: [self.move_home(thing)
                                                    for thing in ("vip2", "g3")])
        self.records_go_on()
        self.await_whole(SLOWEST)
        self.counted = {"bytes_wrong": sum(broken["wrong"] for broken in downloads.broken),
                        "connections_cut": len(downloads.broken),
                        "connections_ended": downloads.ended}
        kept = {"no_connection_cut": not downloads.broken and downloads.ended > 0} if NEWER_KERNEL.exists() else {}
        return {**kept, "guests_ran_on": self.boots() == boots, "guest_moved": self.places()["g3"] == "b",
                "window_was_open": len(self.primaries.windows) == windows + 1,
                "mirrors_were_left_alone": not [
                    action for action in self.actions(self.events[first:])
                    if action["agent"] == "relevo:mirror"]}

    def network_pause(self) -> dict[str, bool]:
        boots, places = self.boots(), self.places()
        self.event("client", "cut", "no switch forwards a packet")
        self.lab.pause("all", NETWORK_PAUSE_S)
        self.event("client", "healed", "the network is back")
        self.counted = {"s": NETWORK_PAUSE_S}
        try:
            self.records_go_on()
            self.await_whole(SLOWEST)
        finally:
            self.counted["resets"] = len(self.without_power())
        return {"nobody_reset": not self.counted["resets"], "guests_ran_on": self.boots() == boots,
                "nothing_moved": self.places() == places}

    def ring_cut(self):
        boots = self.boots()
        self.lab.lose("a,b", 100)
        self.event("c", "cut", "a and b cannot reach each other")
        self.wait(self.without_power, 60, "one of the sites is fenced", every=0.2)
        loser = self.without_power()[0]
        self.event(loser, "off", f"site {loser} is off")
        self.lose_services(loser)
        self.wait(lambda: self.bmcs.has_switched_on(loser), 60, "the end of the fencing", every=0.2)
        stayed = [guest for guest, site in GUESTS.items() if site == other(loser)]
        is_only_one = self.without_power() == [loser]
        self.lab.lose("a,b", 0)
        self.power_on(loser)
        self.wait(lambda: self.all_at(other(loser)), SLOWEST, "all served by one site")
        self.await_whole(SLOWEST)
        return {"one_site_fenced": is_only_one and not self.without_power(),
                "other_guest_ran_on": all(self.boots()[guest] == boots[guest]
                                          for guest in stayed)}

    def replication_cut(self):
        boots, since = self.boots(), time.time()
        self.lab.cut("b", "replication")
        self.event("b", "cut", "the replication cable is unplugged")
        self.wait(lambda: not self.mirrors_are("cs:Connected", "a") and
                  not self.mirrors_are("cs:Connected", "b"), 60, "the mirrors parted")
        self.event("b", "parted", "DRBD is disconnected, and runs its fence-peer handler")
        self.records_go_on()
        self.event("client", "answer", "writes continue without replication")
        self.lab.heal("b", "replication")
        self.event("b", "healed", "the cable is plugged in again")
        self.await_whole(SLOWEST)
        return {"guests_ran_on": self.boots() == boots,
                "nobody_fenced": not self.switched_off(since)}

    def uplink_cut(self) -> dict[str, bool]:
        boots, since = self.boots(), time.time()
        self.lab.cut("b", "ring")
        self.event("b", "cut", "the uplink is unplugged")
        self.wait(lambda: self.all_at("a"), SLOWEST, "all served by site a")
        self.lab.heal("b", "ring")
        self.event("b", "healed", "the uplink is plugged in again")
        self.records_go_on()
        return {"guests_ran_on": self.boots() == boots, "nobody_fenced": not self.switched_off(since)}

    def site_lost(self) -> dict[str, bool]:
        boots = self.boots()
        self.bmcs.lose("a")
        self.lab.kill("a")
        self.lose_services("a")
        self.event("a", "off", f"{CUT}, and the BMC is unreachable")
        self.wait(lambda: self.serves("g1") and self.boots()["g1"] != boots["g1"], SLOWEST,
                  "g1 served by site b", every=0.2)
        self.wait(lambda: self.all_at("b"), SLOWEST, "all served by site b")
        self.records_go_on()
        self.count_survivor_pause()
        return {"fenced_by_watchdog": pacemaker.fenced(self.lab, ARBITRATOR, "a")
                and not self.bmcs.has_switched_on("a"),
                "other_guest_ran_on": self.boots()["g3"] == boots["g3"],
                "nobody_else_reset": self.without_power() == ["a"]}

    def restore_site(self) -> None:
        """After the last act: only site a has the log of what it has started."""
        self.step("site a has power again")
        self.bmcs.restore("a")
        self.power_on("a")

    def show_log(self) -> list[str]:
        """Shows the log of the last act, and returns that of all acts."""
        self.step("relevo log tells what has happened in the last act")
        self.screen.say(self.log_since(self.played[-1][1]).rstrip())
        return self.log_since(self.played[0][1]).splitlines()

    def log_since(self, moment: float) -> str:
        return self.tell("b", "relevo", "log", f"--since=@{moment:.0f}", "--timeout=60s")


def play(acts, figures):
    """All of them; `figures` gets {act: what was measured}."""
    acts.set_up()
    for name in NAMES:
        figures[name] = {}
        acts.play(name, figures[name])
