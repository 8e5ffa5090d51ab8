# SPDX-License-Identifier: GPL-2.0-or-later
"""booted: the kind of lab whose nodes are emulated machines that boot Debian from a disk, with its
kernel, systemd, udev and AppArmor. booted-image builds the disks, and booted_host.py runs a machine.
A kind offers what ns does."""
from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import uuid
from pathlib import Path
from typing import Any

import booted_clock
import environment
import gate
import ns
import wire
from ns import node_pid, pid, start, stop

__all__ = ("create_disks", "missing", "node_pid", "pid", "start", "stop", "way")

HERE = Path(__file__).resolve().parent
CACHE = Path(os.environ.get("BOOTED_CACHE", HERE.parent.parent / "build/booted"))
RELEASES = (12, 13)
Config = dict[str, Any]

# It starts before the network and is not stopped at a shutdown, so that tests can watch both.
GATE_UNIT = f"""[Unit]
DefaultDependencies=no
After=sys-subsystem-net-devices-enp0s4.device
Wants=sys-subsystem-net-devices-enp0s4.device
[Service]
ExecStartPre=ip address replace {gate.NODE}/{gate.LENGTH} dev enp0s4
ExecStartPre=ip link set enp0s4 up
WorkingDirectory=/srv
ExecStart=python3 -SB -c "import gate; gate.serve(*gate.listen('/run/power.sock'))"
"""
# With LAB_EVIDENCE. The journal has the kernel's messages too, and is on a disk that is not kept.
JOURNAL_UNIT = """[Unit]
DefaultDependencies=no
After=systemd-journald.service
[Service]
Environment=SYSTEMD_COLORS=0
ExecStart=-journalctl --boot --follow --lines=all --no-pager --output=short-unix
StandardOutput=file:/dev/ttyS1
"""


def images(config: Config) -> Path:
    return CACHE / f"debian-{config['release']}"


def missing(config: Config) -> list[str]:
    """What the machine lacks for such a lab."""
    lacking = environment.lacking(["ip", "nsenter", "setpriv", "qemu-system-x86_64", "debugfs", "ssh-keygen"])
    if not booted_clock.LIBRARY.exists():
        lacking.append(str(booted_clock.LIBRARY))
    if not (images(config) / "version").exists():
        lacking.append(f"{images(config)} (tests/lab/booted-image {config['release']} builds it)")
    return lacking


def way(node: str, target: str) -> list[str]:
    """The words that, put before a command, run it in the node whose process 1 is the target."""
    words = ns.way(node, target)
    if node == "client":
        return words
    return [*words, "env", "HOME=/root", sys.executable, "-S", "-E", "-B", f"{HERE}/gate.py", "--"]


def installer_files(config: Config, number: int) -> dict[str, str]:
    """What an installer asks for, and the bridge of the tutorial's "Before you begin"."""
    name, network = f"kvm-{number:02}", config["network"]
    return {
        "/etc/hostname": f"{name}.example.org\n",
        "/etc/hosts": f"127.0.0.1\tlocalhost\n127.0.1.1\t{name}.example.org\t{name}\n::1\tlocalhost ip6-localhost\n",
        "/etc/machine-id": f"{uuid.uuid4().hex}\n",
        "/etc/fstab": "LABEL=root / ext4 errors=remount-ro 0 1\n",
        "/etc/resolv.conf": "",
        "/etc/apt/sources.list": "deb [trusted=yes] file:/srv/repo ./\n",
        "/etc/systemd/timesyncd.conf": f"[Time]\nNTP={wire.address(network, wire.CLIENT)}\nFallbackNTP=\n",
        "/etc/network/interfaces": "auto lo br0\niface lo inet loopback\niface br0 inet static\n"
                                   f"\taddress {wire.address(network, number)}/24\n\tbridge_ports enp0s3\n",
        "/etc/systemd/system/lab-gate.service": GATE_UNIT,
        **({"/etc/systemd/system/lab-journal.service": JOURNAL_UNIT} if config["evidence"] else {}),
        "/srv/gate.py": (HERE / "gate.py").read_text(),
    }


def customize(disk: Path, files: dict[str, str]) -> None:
    """By debugfs, which needs no mount. It ends with 0 whatever fails, so the result is read back."""
    key = "/etc/ssh/ssh_host_ed25519_key"
    commands = [f"rm {path}" for path in ("/usr/sbin/policy-rc.d", "/var/lib/dbus/machine-id")]
    commands += [f"rm /etc/ssh/ssh_host_{kind}_key{end}" for kind in ("rsa", "ecdsa") for end in ("", ".pub")]
    commands += [f"symlink /etc/systemd/system/sysinit.target.wants/{unit} ../{unit}"
                 for unit in (Path(path).name for path in files if path.endswith(".service"))]
    with tempfile.TemporaryDirectory() as work:
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", f"{work}/key"], check=True)
        sources = {key: f"{work}/key", f"{key}.pub": f"{work}/key.pub"}
        for number, (path, text) in enumerate(files.items()):
            sources[path] = f"{work}/{number}"
            Path(sources[path]).write_text(text)
        for path, source in sources.items():
            commands += [f"rm {path}", f"write {source} {path}"]
        subprocess.run(["debugfs", "-w", "-f", "-", disk], input="\n".join(commands) + "\n", text=True,
                       capture_output=True, check=True)
    for path, text in files.items():
        if subprocess.run(["debugfs", "-R", f"cat {path}", disk], capture_output=True, text=True).stdout != text:
            raise OSError(f"cannot write {path} to {disk}")


def create_disks(config: Config, folder: Path) -> None:
    """A system disk for each node, beside its kernel. The lab has made the empty ones."""
    for number, node in enumerate(config["nodes"], 1):
        own = folder / node
        own.mkdir(parents=True, exist_ok=True)
        image = "bare.raw" if node in config["bare"] else "node.raw" if node in config["plain"] else "site.raw"
        for source, target in ((image, "system"), ("vmlinuz", "vmlinuz"), ("initrd", "initrd")):
            subprocess.run(["cp", "--sparse=always", images(config) / source, own / target], check=True)
        customize(own / "system", installer_files(config, number))
