# SPDX-License-Identifier: GPL-2.0-or-later
"""harm: the faults that tests/soak/sites does to a site, and how each ends. What may come of them
is the business of chaos.py."""
import threading
from dataclasses import dataclass
from typing import Callable

from lab import THIRD_LOCATION_MS
from sites_files import ARBITRATOR, GUESTS, SITES, uuid

PACEMAKER = ("pacemakerd", *(f"pacemaker-{name}" for name in (
    "based", "fenced", "execd", "attrd", "schedulerd", "controld")))
DAEMONS = {"corosync": ("corosync",), "pacemaker": PACEMAKER, "libvirtd": ("libvirtd",),
           "haproxy": ("haproxy",), "ringd": ("ringd",)}
FENCED_FOR = ("corosync", "pacemaker")  # a node without these is lost to its cluster
VAR = ("/var/lib/pacemaker", "/var/lib/corosync", "/var/lib/libvirt", "/var/cache/libvirt")
FILL = """for place in {}; do
used=$(df -k --output=used "$place" | tail -n 1)
mount -o "remount,size=$((used > 4 ? used : 4))k" "$place"
done"""
EMPTY = 'for place in {}; do mount -o remount,size=50% "$place"; done'
KILL_AGENT = """until found=$(pgrep -af '^/usr/lib/ocf/resource.d/relevo/'); do :; done
set -- $found
kill -KILL "$1" && echo "${2##*/} $3 killed" """
# A new disk below a mirror that is whole, if possible one that is primary here. It is synchronised so
# slowly that an administrator's order comes in between.
REPLACE = r"""mirror=$(sed -n 's/^ *\([0-9]*\): cs:Connected ro:\(.\).*ds:UpToDate.UpToDate.*/\2 r\1/p' \
/proc/drbd | sort | sed -n '1s/.* //p')
[ "$mirror" ] || exit
sed 's/c-max-rate 500M/c-max-rate 400K/' /etc/drbd.conf >/run/slow.conf
drbdadm detach "$mirror"
drbdadm create-md --force "$mirror" </dev/null
drbdadm -c /run/slow.conf attach "$mirror"
rm /run/slow.conf"""
HURRY = "for mirror in r1 r3; do drbdadm disk-options --c-max-rate=500M $mirror; done"
# The replicas are on device-mapper volumes, so that they can return errors. A reboot cures that.
MAP_DISK = """modprobe dm_mod
echo "0 $(blockdev --getsz /dev/{disk}) linear /dev/{disk} 0" >/run/table-{mirror}
dmsetup create --noudevsync {mirror} /run/table-{mirror}
dmsetup mknodes
sed -i --follow-symlinks 's,/dev/{disk};,/dev/mapper/{mirror};,' /etc/drbd.conf"""
BREAK_DISKS = "dmsetup wipe_table --noudevsync r1 r3"
REPAIR_DISKS = """for mirror in r1 r3; do
dmsetup load $mirror /run/table-$mirror && dmsetup resume --noudevsync $mirror
done"""
DISKS = "qemu-storage-daemon"  # outside of the node's kernel, as its disks are
SLOW = f"""trap 'pkill -CONT -f ^{DISKS}' EXIT
while read -r -t 0.05 _ || [ $? -gt 128 ]; do
pkill -STOP -f ^{DISKS}; sleep 0.3; pkill -CONT -f ^{DISKS}
done"""


# The kernel stands still, and softdog with it, until the standard input ends.
STALL = """trap 'pkill -CONT -x linux.uml' EXIT
pkill -STOP -x linux.uml; read -r _"""


@dataclass(frozen=True)
class Kind:
    """begin and end take the chaos and the step; end is None if there is nothing to end. fences:
    whether the site may be fenced for it. victims: who may be, if the place is not a single node."""
    begin: Callable
    end: Callable = None
    places: tuple = SITES
    parts: tuple = ("",)
    lasts: tuple = (0, 0)
    fences: bool = False
    victims: tuple = ()


def daemon(name):
    """What pkill finds a daemon by: its whole name, which may be longer than the kernel's."""
    return f"-f '^(/[a-z/]*/)?{name}( |$)'"


def signal_daemon(number):
    def send(chaos, step):
        chaos.says(step.where, f"pkill -{number} {daemon(step.part)}")
    return send


def signal_guest(number):
    def send(chaos, step):
        for site in filter(chaos.lab.is_on, SITES):
            chaos.says(site, f"pkill -{number} -f '[-]uuid {uuid(step.where)}'")
    return send


def cut_power(chaos, step):
    chaos.held_off.add(step.where)
    chaos.lab.kill(step.where)


def give_power(chaos, step):
    """chaos.py gives it to each site that nobody holds off."""
    chaos.held_off.discard(step.where)


def cut_link(chaos, step):
    chaos.lab.cut(step.where, step.part)


def heal_link(chaos, step):
    chaos.lab.heal(step.where, step.part)


def pause_network(chaos, step) -> None:
    threading.Thread(target=chaos.lab.pause, args=(step.where, step.lasts), daemon=True).start()


def flap_network(chaos, step) -> None:
    """The part is the seconds for which the link is down each time."""
    down = float(step.part)
    threading.Thread(target=chaos.lab.flap, daemon=True,
                     args=(step.where, down, FLAP_UP_S, int(step.lasts // (down + FLAP_UP_S)))).start()


def ends_by_itself(chaos, step) -> None:
    """Only the time of the end is recorded."""


def lose_packets(percent: float) -> tuple[Callable, Callable]:
    return (lambda chaos, step: chaos.lab.lose(step.where, percent),
            lambda chaos, step: chaos.lab.lose(step.where, 0))


def slow_down(chaos, step) -> None:
    chaos.lab.delay(step.where, float(step.part))


def speed_up(chaos, step) -> None:
    chaos.lab.delay(step.where, THIRD_LOCATION_MS)


def without_bmc(begin: Callable, end: Callable) -> tuple[Callable, Callable]:
    """The same fault for the whole site: only the watchdog can fence it."""
    def begin_both(chaos, step):
        chaos.bmcs.lose(step.where)
        begin(chaos, step)

    def end_both(chaos, step):
        chaos.bmcs.restore(step.where)
        end(chaos, step)
    return begin_both, end_both


def stall(chaos, step):
    chaos.outside(step, ["bash", "-c", STALL])


def fill(*places):
    """No byte more fits in there."""
    def begin(chaos, step):
        chaos.says(step.where, FILL.format(" ".join(places)))

    def end(chaos, step):
        chaos.says(step.where, EMPTY.format(" ".join(places)))
    return begin, end


def jump(chaos, step):
    chaos.says(step.where, f"date -s \"@$(($(date +%s) + {step.part}))\"")


def set_clock(chaos, step):
    chaos.says(step.where, f"date -s @{chaos.now():.0f}")


def slow_disk(chaos, step):
    chaos.outside(step, ["bash", "-c", SLOW])


def kill_agent(chaos, step):
    chaos.inside(step, ["timeout", "30", "sh", "-c", KILL_AGENT])


def replace_disk(chaos, step):
    chaos.says(step.where, REPLACE)


def break_disks(chaos, step) -> None:
    chaos.says(step.where, BREAK_DISKS)


def repair_disks(chaos, step) -> None:
    chaos.says(step.where, REPAIR_DISKS)
    chaos.attach_disks(step.where)


def hurry(chaos, step):
    chaos.says(step.where, HURRY)


def end_other(chaos, step):
    chaos.end_process(step)


REPLACED, STALLED, PAUSED = "disk_replaced", "site_stalled", "network_paused"
DISK_FAILED = "disk_failed"
FLAP_UP_S = 2
STOPPED_S, CUT_S, FULL_S, LOST_S = (3, 40), (5, 40), (10, 40), (5, 70)
KINDS = {
    "power_cut": Kind(cut_power, give_power, lasts=CUT_S, fences=True),
    "ring_cut": Kind(cut_link, heal_link, parts=("ring",), lasts=CUT_S, fences=True),
    "replication_cut": Kind(cut_link, heal_link, parts=("replication",), lasts=CUT_S),
    "both_cut": Kind(cut_link, heal_link, lasts=CUT_S, fences=True),
    "site_lost": Kind(*without_bmc(cut_power, give_power), lasts=LOST_S, fences=True),
    "site_cut_off": Kind(*without_bmc(cut_link, heal_link), lasts=LOST_S, fences=True),
    STALLED: Kind(*without_bmc(stall, end_other), lasts=LOST_S, fences=True),
    "vote_lost": Kind(*without_bmc(cut_power, give_power), places=(ARBITRATOR,), lasts=CUT_S,
                      fences=True),
    PAUSED: Kind(pause_network, ends_by_itself, places=("all", "a,b", *SITES), lasts=(1, 4),
                 victims=(*SITES, ARBITRATOR)),
    "network_down": Kind(pause_network, ends_by_itself, places=("all",), lasts=(10, 60), fences=True,
                         victims=(*SITES, ARBITRATOR)),
    "packets_lost": Kind(*lose_packets(2), places=("all",), lasts=(30, 60)),
    "sites_parted": Kind(*lose_packets(100), places=("a,b", "a:b", "b:a"), lasts=(20, 120), fences=True,
                         victims=SITES),
    "sites_flapping": Kind(flap_network, ends_by_itself, places=("a,b",), parts=("1", "5", "9"),
                           lasts=(25, 60), fences=True, victims=SITES),
    "vote_flapping": Kind(flap_network, ends_by_itself, places=(ARBITRATOR, "a,c", "b,c"),
                          parts=("1", "5", "9"), lasts=(25, 60), fences=True, victims=(ARBITRATOR,)),
    "vote_slow": Kind(slow_down, speed_up, places=(ARBITRATOR,), parts=("100", "300"), lasts=FULL_S),
    **{f"{name}_killed": Kind(signal_daemon("KILL"), parts=parts, fences=name in FENCED_FOR)
       for name, parts in DAEMONS.items()},
    **{f"{name}_stopped": Kind(signal_daemon("STOP"), signal_daemon("CONT"), parts=parts,
                               lasts=STOPPED_S, fences=name in FENCED_FOR)
       for name, parts in DAEMONS.items()},
    "qemu_killed": Kind(signal_guest("KILL"), places=tuple(GUESTS)),
    "qemu_stopped": Kind(signal_guest("STOP"), signal_guest("CONT"), places=tuple(GUESTS),
                         lasts=STOPPED_S),
    "run_full": Kind(*fill("/run"), lasts=FULL_S),
    "var_full": Kind(*fill(*VAR), lasts=FULL_S),
    "clock_jump": Kind(jump, set_clock, parts=("-7200", "-90", "90", "7200"), lasts=FULL_S),
    "slow_disk": Kind(slow_disk, end_other, lasts=FULL_S),
    DISK_FAILED: Kind(break_disks, repair_disks, lasts=FULL_S),
    REPLACED: Kind(replace_disk, hurry, lasts=(30, 60)),
    "agent_killed": Kind(kill_agent, end_other, lasts=(30, 30)),
}
