# SPDX-License-Identifier: GPL-2.0-or-later
"""The files that the two sites of acts.py read: the example in docs/examples/active-active/, made to fit the lab.

The lab has two guests of the four, one for each site: emulated under a kernel that is a process,
a guest needs half a minute to boot, and four would take the two cores from each other. A lab
without sbd is fenced by its power switch. Its libvirtd has no certificates, and its guests no balloon. Its
nodes are always busy, which must not make pacemaker start one thing after the other.
"""
import os
import re
import secrets

import guest
import watchdog
import wire
from lab import Lab

HERE = os.path.dirname(os.path.abspath(__file__))
EXAMPLE = os.path.join(HERE, "../../docs/examples/active-active")
EXAMPLE_NETWORK = "192.0.2."
PAUSE_S = 1  # between a guest's records
FOLDER = "/var/log"  # of a node: it outlives a power cut
SITES, ARBITRATOR = ("a", "b"), "c"
GUESTS = {"g1": "a", "g3": "b"}  # and their homes
ADDRESSES = {"vip1": 101, "vip2": 102}
THROUGH = {"g1": "vip1", "g3": "vip2"}  # the address by which the client asks for a guest
HOMES = {**GUESTS, **{THROUGH[name]: site for name, site in GUESTS.items()}}
DISKS = {"r1": "vda", "r3": "vdb"}
AGENTS = {**dict.fromkeys(GUESTS, "relevo:domain"), **dict.fromkeys(DISKS, "relevo:mirror"),
          **dict.fromkeys(ADDRESSES, "relevo:vip"), "balancer": "relevo:balancer"}

LEFT_OUT = re.compile(r"(node|property|primitive|clone|order|colocation|location) "
                      r"([grm][24]\b|room-)|node |#")
MEMORY = re.compile(r" memory=1024M| params 1: rule .* memory=2048M| utilization host_memory=\d+"
                    r"| placement-strategy=\w+")
# A resync begins soon.
NET = "net {{ protocol {}; connect-int 3;"


def example(name):
    with open(os.path.join(EXAMPLE, name)) as file:
        return file.read()


def address(lab, number):
    return wire.address(lab.config["network"], number)


def cluster(lab):
    lines = [MEMORY.sub("", line) for line in example("cluster.crm").splitlines()
             if line and not LEFT_OUT.match(line)]
    text = "\n".join(lines) + "\n"
    if lab.config["sbd"]:
        text = watchdog.add_levels(text)
    else:
        text = re.sub(r"(?m)^(primitive|location) fence-.*\n", "", text)
    text = text.replace("migration_transport=tls", f"drbdconf={FOLDER}/drbd.conf "
                        "migration_transport=tcp")
    text = text.replace("role_by=consumer", f"role_by=consumer drbdconf={FOLDER}/drbd.conf")
    # These nodes write the loss of another into the CIB in 0.2 s: to plan before that costs 1 s.
    text = re.sub(r" transition-delay=\S+", " node-action-limit=8 transition-delay=300ms", text)
    return text.replace("/etc/relevo", FOLDER).replace(EXAMPLE_NETWORK, address(lab, ""))


def mirrors(lab, protocol):
    """DRBD's configuration, on the lab's second link."""
    text = "".join(part for part in re.split(r"(?m)^(?=resource )", example("drbd.res"))
                   if re.match(r"resource r[13] ", part))
    for mirror, disk in DISKS.items():
        text = text.replace(f"/dev/vg/{mirror};", f"/dev/{disk};")
    text = text.replace("net { protocol C;", NET.format(protocol))
    text = text.replace("<SECRET>", secrets.token_hex(24))
    return text.replace(EXAMPLE_NETWORK, wire.second(lab.config["network"]) + ".")


def balancer(lab):
    """Beside the example's own way, a client that names a guest is led to that one alone. An
    emulated guest has more time to answer a check."""
    text = example("haproxy.cfg").replace(EXAMPLE_NETWORK, address(lab, ""))
    text = re.sub(r"(?m)^\tserver g[24] .*\n", "", text)
    wanted = "".join(f"\tuse_backend {name} if {{ hdr(host) {name} }}\n" for name in GUESTS)
    text = text.replace("\tdefault_backend", f"{wanted}\tdefault_backend")
    for name in GUESTS:
        place = re.search(rf"(?m)^\tserver {name} (\S+) .*$", text)
        text = text.replace(place[0], f"\tserver {name} {place[1]} track {name}/{name}")
        text += (f"\nbackend {name}\n\toption httpchk GET /\n\ttimeout connect 500ms\n"
                 f"\ttimeout check 3s\n"
                 f"\tserver {name} {place[1]} check inter 1s downinter 300ms fall 3 rise 1\n")
    return text


def uuid(name):
    return f"7d2f6c11-9a0b-4b7e-8c52-3a5d8c1a7b0{name[1:]}"


def guest_address(lab: Lab, name: str) -> str:
    return address(lab, 150 + int(name[1:]))


def domain(lab, name, site, stamped=None):
    """A guest's XML, on its mirror or a file. Which site booted it is in its page."""
    folder = os.path.join(os.path.dirname(lab.stage), "guest")
    if not os.path.exists(os.path.join(folder, "initrd")):
        raise FileNotFoundError(f"no guest in {folder} (tests/lab/guest builds it)")
    number = int(name[1:])
    return guest.guest_xml(
        name, uuid(name), f"{guest_address(lab, name)}/24",
        f"52:54:00:00:02:9{number}", os.path.join(folder, "vmlinuz"),
        os.path.join(folder, "initrd"), site, [] if stamped else [f"/dev/drbd{number}"],
        stamped=stamped, writes=True, pause=PAUSE_S, moves=True)


def write(lab, protocol):
    """All of them, into the folders that outlive the nodes."""
    shared = {"drbd.conf": mirrors(lab, protocol), "haproxy.cfg": balancer(lab)}
    for site in SITES:
        folder = lab.log_dir(site)
        files = dict(shared)
        files.update({f"{name}.xml": domain(lab, name, site) for name in GUESTS})
        for name, text in files.items():
            (folder / name).write_text(text)
