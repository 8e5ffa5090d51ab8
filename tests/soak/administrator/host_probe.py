# SPDX-License-Identifier: GPL-2.0-or-later
"""host_probe: runs on a test host, and prints one line of JSON: the VMs that run there, what their disks and the
local volumes contain, and the host's configuration. It asks relevo nothing.
usage: host_probe.py list                 only the VMs' processes, for a host whose storage may hang
       host_probe.py read [BLOCK VALUE]   then fill that block of each working VM's disks, through its QEMU"""
from __future__ import annotations

import hashlib
import json
import mmap
import os
import re
import struct
import subprocess
import sys
import time
from pathlib import Path
from xml.etree import ElementTree

# The blocks that the soak writes lie behind the boot sector and the record of tests/support/counter.s.
FIRST_BYTE, BLOCK_BYTES, BLOCKS = 1 << 20, 4096, 256
RECORD_BYTE = 512
TORN = -1
PROGRESS_S, TOOL_S = 3, 20
CONFIGURATION = ("/etc/relevo", "/etc/drbd.d", "/etc/corosync")


def tool(*words: str) -> str:
    try:
        return subprocess.run(words, capture_output=True, text=True, timeout=TOOL_S, check=True).stdout
    except subprocess.SubprocessError as error:
        raise OSError(str(error)) from None


def read_start(path: str, image_format: str) -> bytes:
    """Past the page cache, which is stale where another host writes."""
    size = FIRST_BYTE + BLOCKS * BLOCK_BYTES
    if image_format != "raw":
        tool("qemu-img", "convert", "-U", "-T", "none", "-f", image_format, "-O", "raw", path, "/run/probed-disk")
        with open("/run/probed-disk", "rb") as copy:
            return copy.read(size)
    descriptor = os.open(path, os.O_RDONLY | os.O_DIRECT)
    try:
        buffer = mmap.mmap(-1, size)
        if os.readv(descriptor, [buffer]) != size:
            raise OSError(f"{path} is too short")
        return bytes(buffer)
    finally:
        os.close(descriptor)


def blocks_of(data: bytes) -> list[int]:
    blocks = (data[at:at + BLOCK_BYTES] for at in range(FIRST_BYTE, len(data), BLOCK_BYTES))
    return [block[0] if block.count(block[0]) == BLOCK_BYTES else TORN for block in blocks]


def find_vms() -> dict[str, int]:
    found = {}
    for process in Path("/proc").glob("[0-9]*"):
        try:
            name = re.match(rb"[^\0]*qemu-system.*?\0guest=([^,]+),", (process / "cmdline").read_bytes())
        except OSError:
            continue
        if name:
            found[name[1].decode()] = int(process.name)
    return found


def open_disks(name: str, pid: int) -> dict[str, tuple[str, str, str]]:
    """For each target: the file that QEMU has open, whatever its path names by now, its format, and its device."""
    files = {os.readlink(link).removesuffix(" (deleted)"): str(link) for link in Path(f"/proc/{pid}/fd").iterdir()}
    found = {}
    for disk in ElementTree.parse(f"/run/libvirt/qemu/{name}.xml").iterfind("domain/devices/disk[@device='disk']"):
        source = disk.find("source").attrib
        path = source.get("dev") or source["file"]
        found[disk.find("target").get("dev")] = (
            files.get(path) or files[os.path.realpath(path)], disk.find("driver").get("type"),
            f"/machine/peripheral/{disk.find('alias').get('name')}/virtio-backend")
    return found


def look_at(name: str, pid: int, stamp: list[int]) -> dict:
    disks = open_disks(name, pid)
    data = {target: read_start(path, image_format) for target, (path, image_format, _) in disks.items()}
    count, boots = struct.unpack_from("<II", data["vda"], RECORD_BYTE)
    end, works = time.monotonic() + PROGRESS_S, False
    while not works and time.monotonic() < end:
        time.sleep(0.3)
        later, boots = struct.unpack_from("<II", read_start(*disks["vda"][:2]), RECORD_BYTE)
        works = later != count
    seen = {"pid": pid, "boots": boots, "works": works, "acknowledged": {},
            "disks": {target: blocks_of(content) for target, content in data.items()}}
    for target, (path, image_format, device) in disks.items() if works and stamp else ():
        block, value = stamp
        seen["acknowledged"][target] = False
        monitor = f"qemu-monitor-command {name} --hmp 'qemu-io -d {device}"
        try:
            tool("virsh", f"""{monitor} "write -q -P {value} {FIRST_BYTE + block * BLOCK_BYTES} {BLOCK_BYTES}"'; """
                 f"""{monitor} "flush"'""")
            seen["acknowledged"][target] = blocks_of(read_start(path, image_format))[block] == value
        except OSError:
            pass
    return seen


def read_replicas() -> dict[str, list[int]]:
    found = {}
    for resource in Path("/etc/drbd.d").glob("*.res"):
        try:
            found[resource.stem] = blocks_of(read_start(f"/dev/vg/{resource.stem}", "raw"))
        except OSError:
            continue
    return found


def read_configuration() -> list[str]:
    lines = [f"{path} {hashlib.sha1(path.read_bytes()).hexdigest()}"
             for directory in CONFIGURATION for path in Path(directory).rglob("*") if path.is_file()]
    lines += tool("lvs", "--noheadings", "--separator= ", "--options=lv_full_name,lv_size,lv_uuid").splitlines()
    return [*lines, *map(str, Path("/srv/vms").glob("*"))]


def main(verb: str, *stamp: str) -> None:
    vms = {name: {"pid": pid, "works": False} for name, pid in find_vms().items()}
    answer = {"vms": vms, "replicas": {}, "configuration": None}
    if verb == "read":
        answer["replicas"] = read_replicas()
        for name, vm in vms.items():
            try:
                vms[name] = look_at(name, vm["pid"], [int(word) for word in stamp])
            except (OSError, KeyError, ElementTree.ParseError) as error:
                vm["error"] = repr(error)
        try:
            answer["configuration"] = read_configuration()
        except OSError:
            pass
    print(json.dumps(answer))


if __name__ == "__main__":
    main(*sys.argv[1:])
