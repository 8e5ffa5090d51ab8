# SPDX-License-Identifier: GPL-2.0-or-later
"""Two active sites to which everything is done that plan.py draws: the steps of a round, each at its
time, then a look at what the promises say of it. What systemd would do on a site is done here."""
import contextlib
import subprocess
import threading
import time

import forecast
import leftovers
import plan
import stale
from harm import DISK_FAILED, MAP_DISK, PAUSED, STALLED
from lab import LabError
from pacemaker import ClusterError
from scenario import StepFailed
from sites import Sites, other
from sites_files import ADDRESSES, ARBITRATOR, DISKS, GUESTS, SITES
from witnesses import Copies, Owners

HEALTHY_S = 180
SETTLED_S = 12  # longer than a monitor's interval
GRACE_S = 60  # a site may be fenced so long after its fault has ended
QUERY_S = 144  # 1.2 times stonith-timeout: see "Timeouts" in docs/watchdog.md
MEMBERSHIP_S = 9  # from a fault to the new membership
REBOOT_S = 3  # a site that was fenced has its power again after that
INSIST_S = 180  # an administrator tries a command so long
ORDER_S = 200  # a command that is still at work then is ended
END_S = 5
WAKE_S = 5  # a site that stalled beyond its watchdog timeout resets itself at once

# As systemd does by the units of ringd, libvirt and pacemaker, which starts its corosync as well.
KEEPER = """again() { while :; do "$@"; sleep 1; done; }
after() { until pid=$(pgrep -x "$1"); do sleep 1; done; tail --pid="$pid" -f /dev/null; sleep 1; }
(again ringd --multicast=false >>/var/log/ringd 2>&1) &
(after libvirtd; again libvirtd --listen) &
(after pacemakerd; set -a; . /etc/default/sbd; PCMK_logfacility=none
until pgrep -x corosync || corosync; pacemakerd || [ $? = 100 ]; do sleep 1; done) &"""
MOVING = "ls /run/relevo | grep -E 'leaving|passing'; ip rule | grep 7199; true"
STATE = """cat /proc/drbd; ringd --status | head -n 4; timeout 20 virsh list --all
ps -eo stat,etimes,args --ppid 2 -p 2 --deselect | cut -c -120"""


class Chaos(Sites):
    def __init__(self, lab, screen, begun, promises):
        super().__init__(lab, screen, begun)
        self.promises = promises
        self.held_off, self.powering = set(), {}
        self.due, self.running = [], {}  # (when, kind, step) to end; {step: process}
        self.history = []  # [kind, step, begin, end, what it said]
        self.witnesses, self.fresh = [], {}
        self.has_power = dict.fromkeys((*SITES, ARBITRATOR), True)
        self.ends = []  # (when, who) was switched off or has reset itself, since the last judgement

    # -- what harm and orders use ---------------------------------------------------------------

    @staticmethod
    def now():
        return time.time()

    def inside(self, step, command, node=None):
        """Begins a command of a step in a node."""
        with contextlib.suppress(LabError):
            self.running[step] = self.lab.popen(
                node or step.where, command, text=True, stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def outside(self, step, command):
        """The same around its kernel, where its disks are."""
        pid = self.lab.kind.node_pid(str(self.lab.path), step.where)
        if pid:
            self.running[step] = subprocess.Popen(
                [*self.lab.kind.around(str(pid)), *command], text=True, stdin=subprocess.PIPE,
                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def is_at_work(self, step):
        """Whether a command of it has still to end by itself."""
        process = self.running.get(step)
        return process is not None and process.stdin is None and process.poll() is None

    def end_process(self, step):
        """Ends the command of a step, and keeps what it said."""
        process = self.running.pop(step, None)
        if process is None:
            return
        if process.stdin:
            process.stdin.close()
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(END_S)
        process.kill()
        said = " ".join(process.stdout.read().split())
        process.wait()
        entry = next(entry for entry in self.history if entry[1] == step)
        entry[4] = said
        self.event(step.where, "said", f"{step.kind}: exit {process.returncode}, {said[-300:]}")

    def insist(self, node, command):
        """A command that is tried until it succeeds."""
        end = time.monotonic() + INSIST_S
        while True:
            try:
                return self.tell(node, *command)
            except (ClusterError, LabError) as why:  # the node may be without power
                if time.monotonic() > end:
                    raise StepFailed(str(why)) from None
                self.event(node, "refused", str(why))
                self.turn()

    def is_fenced(self, name: str) -> bool:
        status = self.status()
        return status.find("summary/current_dc[@with_quorum='true']") is not None and any(
            node.get("name") == name and node.get("online") == node.get("unclean") == "false"
            for node in status.iterfind("nodes/node"))

    def attach_disks(self, site: str) -> None:
        """As relevo status advises after a disk error."""
        for mirror, state in self.mirrors(site).items():
            if "ds:Diskless" in state or "cs:Unconfigured" in state:  # the latter if it is also StandAlone
                self.says(site, f"drbdadm attach {mirror}")

    # -- power ------------------------------------------------------------------------------------

    def prepare(self, site: str) -> None:
        super().prepare(site)
        self.tell(site, "sh", "-ec", "\n".join(MAP_DISK.format(mirror=mirror, disk=disk)
                                               for mirror, disk in DISKS.items()))

    def start_ringd(self, site):
        self.tell(site, "sh", "-c", f"({KEEPER}) >/dev/null 2>&1 </dev/null")

    def give_power(self, node):
        try:
            time.sleep(REBOOT_S)
            if node in self.held_off:
                return
            self.lab.on(node)
            self.bmcs.leave_firmware(node)
            if node in SITES:
                self.prepare(node)
                self.start_ringd(node)
        except (LabError, ClusterError, OSError) as why:
            self.event(node, "dark", f"no power yet: {why}")

    def tend_power(self):
        """Whoever was fenced, or has reset itself, boots again."""
        for node, had_power in self.has_power.items():
            self.has_power[node] = self.lab.is_on(node)
            if had_power and not self.has_power[node]:
                self.ends.append((time.time(), node))
            at_work = self.powering.get(node)
            if node in self.held_off or self.has_power[node] or at_work and at_work.is_alive():
                continue
            self.event(node, "on", f"{node} gets its power again")
            self.powering[node] = threading.Thread(target=self.give_power, args=(node,), daemon=True)
            self.powering[node].start()

    def fencing_delay(self) -> int:
        """Pacemaker may wait this long for a fencer that was stopped when another fault asked for fencing."""
        return QUERY_S * any(
            step.part == "pacemaker-fenced" and other_step != step and kind.fences and
            begin <= other_begin <= (end or other_begin)
            for _, step, begin, end, _ in self.history for kind, other_step, other_begin, _, _ in self.history)

    def was_harmed(self, when: float, node: str) -> bool:
        """Whether somebody lost the node, or had its agent's stop killed, at about that time."""
        grace = GRACE_S + self.fencing_delay()
        return any(node in (kind.victims or (step.where,)) and begin - 1 <= when <= (end or when) + grace and (
            kind.fences or " stop" in said or " demote" in said or self.was_prolonged(step, begin))
            for kind, step, begin, end, said in self.history)

    def was_prolonged(self, step: plan.Step, begin: float) -> bool:
        """Whether a short pause came while a membership was changing anyway, which uses up the tolerance."""
        return step.kind == PAUSED and any(
            other_step != step and (kind.fences or other_step.kind == PAUSED) and
            other_begin - MEMBERSHIP_S <= begin <= other_begin + MEMBERSHIP_S
            for kind, other_step, other_begin, _, _ in self.history)

    def excused(self, when, node):
        """A node also resets itself when it has lost both others, and so its quorum."""
        return self.was_harmed(when, node) or all(
            self.was_harmed(when, peer) for peer in self.has_power if peer != node)

    def never_resumed(self, when: float, node: str, ends: list[tuple[float, str]]) -> bool:
        """Whether the node was stalled at that time, and reset itself as soon as it woke. Its kernel
        cannot report that it is no longer primary."""
        return any(step.kind == STALLED and step.where == node and end and begin <= when <= end and
                   any(who == node and begin <= off <= end + WAKE_S for off, who in ends)
                   for _, step, begin, end, _ in self.history)

    def missing(self):
        for site in SITES:
            if "joined, quorate" not in (self.says(site, "ringd --status") or ""):
                return f"ringd on {site}"
        return super().missing()

    # -- a round ------------------------------------------------------------------------------------

    def turn(self):
        self.look()
        self.tend_power()
        time.sleep(0.1)

    def pause(self, seconds):
        """Ends in the meantime what is due."""
        end = time.monotonic() + seconds
        while True:
            now = time.monotonic()
            for entry in sorted(self.due, key=lambda entry: entry[0]):
                if entry[0] <= now and (not self.is_at_work(entry[2]) or now > entry[0] + ORDER_S):
                    self.finish(entry)
            if now >= end:
                return
            self.turn()

    def finish(self, entry):
        self.due.remove(entry)
        _, kind, step = entry
        self.event(step.where, "healed", f"{step.kind} ends")
        with contextlib.suppress(LabError):  # a site without power has nothing to end
            kind.end(self, step)
        next(found for found in self.history if found[1] == step)[3] = time.time()

    def do(self, step):
        kind = plan.KINDS[step.kind]
        self.pause(step.pause)
        self.event(step.where, "fault", step.kind)
        now = time.time()
        self.promises.note(now, step)
        self.history.append([kind, step, now, None if kind.end else now, ""])
        with contextlib.suppress(LabError):  # a site without power has nothing to break
            kind.begin(self, step)
        if kind.end:
            self.due.append((time.monotonic() + step.lasts, kind, step))

    def play(self, steps):
        """A round. The seconds from its last fault until all was healthy."""
        self.begin()
        self.history = []
        self.tell(ARBITRATOR, "sh", "-c", f"cibadmin --query --scope configuration >{stale.OLD_CIB}")
        for step in steps:
            self.do(step)
        while self.due:
            self.pause(0.5)
        took = self.await_health(time.monotonic())
        if took is None:
            self.show_state()
        else:
            self.move_in_peace()
        self.judge()
        if took is None:
            raise StepFailed(f"not healthy within {HEALTHY_S} s")
        return took

    def check_forecast(self) -> None:
        """After a round, with whatever its faults have left behind in the cluster."""
        forecast.check(self)
        is_healthy = self.await_health(time.monotonic()) is not None
        self.judge()
        if not is_healthy:
            raise StepFailed(f"not healthy within {HEALTHY_S} s after the check of the forecast")

    def move_in_peace(self) -> None:
        """Nothing is wrong now: whoever is connected through an address notices no move."""
        things = (*ADDRESSES, *GUESTS)
        thing = things[(self.promises.round - 1) % len(things)]
        site = other(self.places()[thing])

        def move() -> None:
            self.order(thing, site)
            self.wait(lambda: self.places()[thing] == site, 60, f"{thing} at site {site}")
            self.take_back(thing)

        downloads = self.watch_connections(move)
        if downloads.broken:
            self.promises.break_("connections_kept", f"{len(downloads.broken)} as {thing} moved: "
                                 f"{downloads.broken[0]['why']}", downloads.broken[0]["t"])
        self.wait(lambda: not any(self.says(site, MOVING) for site in SITES), 30,
                  "the end of the rules of the move")
        self.await_whole(60)

    def show_state(self):
        """For whoever reads the log."""
        for node, script in ((ARBITRATOR, "crm_mon -1 -r -f"), *((site, STATE) for site in SITES)):
            with contextlib.suppress(LabError):
                self.screen.say(f"{node}:\n{self.says(node, script)}")

    def await_health(self, began):
        """The seconds that it took, None if it did not come to stay. The cluster's monitors notice
        some faults only later."""
        since = None
        while (now := time.monotonic()) < began + HEALTHY_S + self.fencing_delay() or since:
            missing = "the cluster's answer"
            with contextlib.suppress(ClusterError, LabError):
                # DRBD refuses to attach an old disk to a primary while its peer is away.
                for site in {step.where for _, step, *_ in self.history if step.kind == DISK_FAILED}:
                    self.attach_disks(site)
                missing = self.missing()
            since = None if missing else since or now
            if since and now - since > SETTLED_S:
                return round(since - began, 1)
            self.turn()
        self.promises.break_("healthy", f"missing is {missing}")
        return None

    def judge(self):
        self.tend_power()
        ends, self.ends = self.ends, []
        for when, node in ends:
            if not self.excused(when, node):
                self.promises.break_("no_needless_fencing", f"{node} was fenced or reset", when)
        agree = self.read_disks()
        for when, node, mirror, _ in self.primaries.doubles:
            if not self.never_resumed(when, other(node), ends):
                self.promises.break_("one_primary", f"{mirror} became primary on {node} too", when)
        self.primaries.doubles.clear()
        places = self.places()
        for site in filter(self.lab.is_on, SITES):
            self.look_for_leftovers(site, [thing for thing in places if places[thing] == site])
        self.judge_disks(agree)

    def judge_disks(self, agree):
        """What is wrong with them stays so: other disks are needed then."""
        lost = sorted(self.ledger.lost)
        if lost:
            self.promises.break_("no_record_lost", f"{len(lost)}, the first is {lost[0]}")
        elif not agree:
            self.promises.break_("guest_once", "two copies have written to a disk, or none is good")
        if lost or not agree:
            raise StepFailed("the guests' disks are spoiled")

    def look_for_leftovers(self, site, here):
        found = list(leftovers.compare(self.fresh[site], self.says(site, leftovers.LIST) or "", here))
        if found:
            self.promises.break_("nothing_left", f"on {site}: {'; '.join(found)}")

    def set_up(self):
        super().set_up()
        self.lab.set_distances()
        copies = Copies(self.lab, SITES, self.promises)
        self.witnesses = [Owners(self.lab, self.promises), copies]
        # Its shell must be in the baseline, or it counts as a process that was left behind.
        self.wait(lambda: len(copies.seen) == len(SITES), 60, "the first report from each site")
        for site in SITES:
            self.fresh[site] = self.says(site, leftovers.LIST) or ""

    def close(self):
        for witness in self.witnesses:
            witness.close()
        for process in self.running.values():
            process.kill()
        super().close()
