# SPDX-License-Identifier: GPL-2.0-or-later
"""leftovers: what a site has that it had not when all was new: old processes, descriptors, files in
/run/relevo, rules of the firewall and neighbours that somebody wrote."""
import re
from collections import Counter

from sites_files import ADDRESSES, GUESTS

OLD_S = 90  # a process that is younger may be at work
WRAPPED_S = 10 ** 9  # ps reports an age of 130 years for a process that starts while it runs
THING = re.compile(rf"(?:domain|vip)-({'|'.join((*GUESTS, *ADDRESSES))})\b")  # whose file it is
MORE_DESCRIPTORS = 24  # a daemon may have so many more, for its clients of this moment
LIST = """ps -eo ppid=,pid=,etimes=,comm= | while read -r parent pid age name; do
[ "$parent" != 2 ] && [ "$pid" != 2 ] && echo "process $age $name"
done
for name in ringd libvirtd haproxy corosync pacemaker-execd pacemaker-controld; do
for pid in $(pgrep -f "^(/[a-z/]*/)?$name( |$)"); do
set -- /proc/$pid/fd/*; echo "descriptors $# $name"; done; done
ls /run/relevo | sed 's/^/file 0 /'
nft list ruleset 2>/dev/null | sed 's/^/rule 0 /'
ip neigh show nud permanent | sed 's/^/neighbour 0 /'
true"""


def parse(text):
    """{kind: [(number, name)]}"""
    found = {}
    for line in text.splitlines():
        kind, number, name = line.split(" ", 2)
        found.setdefault(kind, []).append((int(number), name.strip()))
    return found


def names(found, kind, oldest=0):
    return Counter(name for number, name in found.get(kind, ()) if oldest <= number < WRAPPED_S)


def most(found):
    """{daemon: its descriptors, of the process that has the most}"""
    return {name: number for number, name in sorted(found.get("descriptors", ()))}


def files(before, now, here):
    """Locks stay by design: who waits for one must find the same file. The files of guests and
    addresses go with them."""
    for name in names(now, "file"):
        thing = THING.match(name)
        known = thing[1] in here if thing else name in names(before, "file")
        if not known and not name.endswith(".lock"):
            yield f"file {name}"


def compare(before, now, here=()):
    """What is left over, in words. here: the guests and addresses that the site has now."""
    was, has = parse(before), parse(now)
    extra = names(has, "process", OLD_S) - names(was, "process")
    yield from (f"{count} {name} more" for name, count in extra.items()
                if not name.startswith("qemu"))
    at_first = most(was)
    yield from (f"{name} has {number} descriptors, {at_first[name]} at first"
                for name, number in most(has).items()
                if number > at_first.get(name, number) + MORE_DESCRIPTORS)
    yield from files(was, has, here)
    for kind in ("rule", "neighbour"):
        yield from (f"{kind} {name}" for name in names(has, kind) - names(was, kind))
