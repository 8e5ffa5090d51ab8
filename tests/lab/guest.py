# SPDX-License-Identifier: GPL-2.0-or-later
"""guest: the domain of the tests' guest (built by the script of this name) for libvirt: plain
emulation, a network card on the node's br0, its console in the node's /var/log/libvirt/qemu."""
from xml.sax.saxutils import escape

# What shortens the boot: no self-tests of ciphers, no patches for a real CPU's faults, no search for a
# boot ROM on the card, no patches for a single CPU, no test of the timer, no files for tracing and slabs.
EMULATED = ("tsc=unstable noreplace-smp no_timer_check initcall_blacklist=trace_eval_init,tracer_init_tracefs,"
            "ftrace_check_for_weak_functions,slab_sysfs_init,crypto_kdf108_init")
COMMAND_LINE = f"console=ttyS0 quiet panic=1 cryptomgr.notests mitigations=off {EMULATED}"
QUOTES = {"'": "&apos;"}

# Without the capability libvirt reads the CPU's features from qemu by 2 questions in place of 400,
# which take most of a start here: 0.8 s, and 11 s under a kernel that is a process.
DOMAIN = """<domain type='qemu' xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'>
  <name>{name}</name>
  <uuid>{uuid}</uuid>
  <memory unit='MiB'>96</memory>
  <vcpu>1</vcpu>
  <os>
    <type arch='x86_64' machine='pc'>hvm</type>{boot}
  </os>
  <features><acpi/></features>
  <cpu mode='custom' match='exact' check='none'><model fallback='forbid'>qemu64</model></cpu>
  <on_poweroff>destroy</on_poweroff>
  <on_reboot>restart</on_reboot>
  <on_crash>destroy</on_crash>
  <devices>{disk}
    <interface type='bridge'>
      <source bridge='br0'/>
      <mac address='{mac}'/>
      <model type='virtio'/>
      <rom enabled='no'/>
    </interface>
    <serial type='file'><source path='/var/log/libvirt/qemu/{name}.console' append='on'/></serial>
    <memballoon model='none'/>
  </devices>
  <qemu:capabilities><qemu:del capability='cpu-unavailable-features'/></qemu:capabilities>{memory}
</domain>
"""
# An emulating qemu before 9.0 misses some of what a guest writes while it moves live, which then may
# hang at its target: "physmem: Fix migration dirty bitmap coherency with TCG memory access". It misses
# nothing if the memory's size is no multiple of 256 KiB. libvirt rounds to MiB, so qemu is told itself.
ODD_MEMORY = """
  <qemu:commandline>
    <qemu:arg value='-object'/><qemu:arg value='memory-backend-ram,id=odd,size=98312k'/>
    <qemu:arg value='-machine'/><qemu:arg value='memory-backend=odd'/>
    <qemu:arg value='-m'/><qemu:arg value='98312k'/>
  </qemu:commandline>"""
KERNEL = """
    <kernel>{kernel}</kernel>
    <initrd>{initrd}</initrd>
    <cmdline>{command_line} host={host} ip4={address}{writer}</cmdline>"""
DISK = """
    <disk type='block' device='disk'>
      <driver name='qemu' type='raw' cache='none'/>
      <source dev='{disk}'/>
      <target dev='vd{letter}' bus='virtio'/>
    </disk>"""

# Shareable: nothing but the cluster keeps a second copy off it, as with a mirrored block device.
STAMPED = """
    <disk type='file' device='disk'>
      <driver name='qemu' type='raw' cache='none'/>
      <source file='{disk}'/>
      <target dev='vda' bus='virtio'/>
      <shareable/>
    </disk>"""


# What a cloud image takes its name and address from.
SEED = """
    <disk type='file' device='cdrom'>
      <driver name='qemu' type='raw'/>
      <source file='{seed}'/>
      <target dev='hda' bus='ide'/>
      <readonly/>
    </disk>"""


def cloud_xml(name, uuid, mac, disk, seed):
    """A guest that boots from its disk, a block device or a raw file with the image that `guest cloud`
    has built. seed: an ISO file."""
    values = {key: escape(str(value), QUOTES) for key, value in
              {"name": name, "uuid": uuid, "mac": mac, "disk": disk, "seed": seed}.items()}
    first = (DISK if str(disk).startswith("/dev/") else STAMPED).format(letter="a", **values)
    return DOMAIN.format(**{**values, "boot": "", "memory": "",
                            "disk": first + SEED.format(**values)})


def guest_xml(name, uuid, address, mac, kernel, initrd, host=None, disks=(), stamped=None,
              writes=False, pause=None, moves=False):
    """address: with its length, as 10.77.0.150/24. host: what the guest's page calls it, by
    default its name. disks: block devices. stamped: instead, a file that the guest stamps
    (stamps.py), which several nodes may share. writes: it stamps the first of the disks. pause: so
    many seconds between its stamps. moves: it is to move live, and its memory keeps its size."""
    values = {"name": name, "uuid": uuid, "address": address, "mac": mac, "kernel": kernel,
              "initrd": initrd, "host": host or name, "command_line": COMMAND_LINE,
              "writer": (" writer=vda" if stamped or writes else "") +
                        (f" pause={pause}" if pause else "")}
    escaped = {key: escape(str(value), QUOTES) for key, value in values.items()}
    escaped["disk"] = "".join(
        DISK.format(disk=escape(str(disk), QUOTES), letter=chr(ord("a") + number))
        for number, disk in enumerate(disks))
    if stamped:
        escaped["disk"] = STAMPED.format(disk=escape(str(stamped), QUOTES))
    return DOMAIN.format(boot=KERNEL.format(**escaped), memory=ODD_MEMORY if moves else "", **escaped)
