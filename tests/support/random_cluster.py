# SPDX-License-Identifier: GPL-2.0-or-later
"""random_cluster: writes an existing cluster and a VM to add to it, for add-property.bats. The same seed gives
the same files: resources.xml, constraints.xml, source.xml, and those in /etc/relevo and /etc/drbd.d.
It prints DRBD's version, the new VM's name and the options of relevo add.
usage: random_cluster.py SEED"""
import random
import sys
from pathlib import Path

WORDS = "web db mail proxy net disk on volume options g1 r0 ms mirror mirrors home after no 01 Shop".split()
DEVICES = [
    "<interface type='bridge'><source bridge='br0'/><model type='e1000'/></interface>",
    "<interface type='bridge'><source bridge='br0'/><model type='virtio'/><driver queues='2'/></interface>",
    "<disk type='file' device='cdrom'><source file='/srv/a &amp; b.iso'/><target dev='sdd' bus='sata'/></disk>",
    "<disk type='block' device='cdrom'><source dev='/dev/sr0'/><target dev='sde' bus='sata'/></disk>",
    "<graphics type='vnc' port='5901' autoport='no'/>",
    "<serial type='file'><source path='/var/log/console'/></serial>",
    "<channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>",
    "<watchdog model='i6300esb'/>",
    "<controller type='scsi' model='lsilogic'/>",
]
DISK_PARTS = ["<serial>S-1</serial>", "<boot order='1'/>", "<iotune><total_iops_sec>9</total_iops_sec></iotune>"]
SIZES = ["", "<vcpu>2</vcpu><cpu><topology sockets='2' cores='1' threads='1'/></cpu>", "<vcpu current='1'>4</vcpu>"]
PARAMETERS = {"probe": "http://192.0.2.10/", "migration_transport": "ssh", "memory": "100M", "cpus": "1"}
OPTIONS = ["net { protocol A; }", "net { ping-int 5; timeout 30; }", "disk { resync-rate 9M; on-io-error detach; }",
           "startup { wfc-timeout 9; }", 'handlers { split-brain "/bin/mail \\"a b\\""; }']


def some(items):
    return random.sample(items, random.randint(0, min(3, len(items))))


def new_name(taken):
    while True:
        name = random.choice(WORDS[:-2]) + "".join(random.choice("-_.") + word for word in some(WORDS)[:2])
        if not taken & {name, f"{name}-mirror", f"{name}-mirrors"}:
            taken.add(name)
            return name


def domain(name, kind, source):
    bus, target = random.choice([("virtio", "vda"), ("sata", "sda"), ("scsi", "sda")])
    return (f"<domain type='qemu'><name>{name}</name><memory>131072</memory>{random.choice(SIZES)}"
            f"<os><type arch='x86_64' machine='{random.choice(['pc', 'q35'])}'>hvm</type></os><devices>"
            f"<disk type='{kind}'>{source}<target dev='{target}' bus='{bus}'/>{''.join(some(DISK_PARTS))}</disk>"
            f"{''.join(some(DEVICES))}</devices></domain>\n")


def primitive(name, agent, parameters):
    pairs = "".join(f"<nvpair id='{name}--{key}' name='{key}' value='{value}'/>" for key, value in parameters.items())
    return (f"<primitive id='{name}' class='ocf' provider='relevo' type='{agent}'>"
            f"<instance_attributes id='{name}--'>{pairs}</instance_attributes></primitive>")


def drbd_resource(name, minor, version):
    ends = [f"192.0.2.{host}:{7780 + minor};" for host in (1, 2)]
    hosts = f"on kvm-01 {{ address {ends[0]} }}\non kvm-02 {{ address {ends[1]} }}"
    if version.startswith("9") and random.random() < 0.5:
        hosts = ("on kvm-01 { node-id 0; }\non kvm-02 { node-id 1; }\n"
                 f"connection {{ host kvm-01 address {ends[0]} host kvm-02 address {ends[1]} }}")
    return (f'resource "{name}"{random.choice([" ", chr(10)])}{{\ndevice /dev/drbd{minor}; disk /dev/vg/lv{minor};\n'
            f"meta-disk internal;\n{random.choice(OPTIONS)}\n{hosts}\n}}\n")


def main(seed):
    random.seed(seed)
    version, taken = random.choice(["8.4.11", "9.2.16"]), set()
    guests, resources, constraints, drbd = [], "", "", ""
    for minor in random.sample(range(12), random.randint(0, 3)):
        guest, clone, mirror, order = (new_name(taken) for _ in range(4))
        guests.append(guest)
        parameters = {"config": f"/etc/relevo/{guest}.xml", "mirrors": mirror, **dict(some(list(PARAMETERS.items())))}
        resources += (primitive(guest, "domain", parameters) +
                      f"<clone id='{clone}'>{primitive(mirror, 'mirror', {'drbd_resource': mirror})}</clone>")
        constraints += random.choice([
            f"<rsc_order id='{order}' first='{clone}' then='{guest}'/>",
            f"<rsc_order id='{order}'><resource_set id='{order}--'><resource_ref id='{clone}'/>"
            f"<resource_ref id='{guest}'/></resource_set></rsc_order>",
            f"<rsc_location id='{order}' rsc='{guest}'><rule id='{order}--' score='-INFINITY'>"
            f"<expression id='{order}---' attribute='pingd' operation='not_defined'/></rule></rsc_location>"])
        drbd += drbd_resource(mirror, minor, version)
        Path(f"/etc/relevo/{guest}.xml").write_text(domain(guest, "block", f"<source dev='/dev/drbd{minor}'/>"))
    name = new_name(taken)
    Path("resources.xml").write_text(resources)
    Path("constraints.xml").write_text(constraints)
    Path("/etc/drbd.d/all.res").write_text(drbd)
    source = f"<driver name='qemu' type='qcow2'/><source file='{Path.cwd()}/system.qcow2'/>"
    Path("source.xml").write_text(domain(name, "file", source))
    origins = ["--adopt", "--image=system.qcow2", *(f"--image=system.qcow2 --like={guest}" for guest in guests[:1])]
    print(version, name, random.choice(origins), *some(["--vcpus=3", "--memory=200MB", "--size=1.5G"]))


main(int(sys.argv[1]))
