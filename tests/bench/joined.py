# SPDX-License-Identifier: GPL-2.0-or-later
"""A cluster as users get it: `relevo join` on bare hosts with simulated BMCs, and VMs by `relevo add`."""
from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pacemaker
from lab import Lab
from waiting import wait_until
from watchdog import FIRST_BMC, Bmcs

TESTS = Path(__file__).resolve().parent.parent
FIRST, SECOND, THIRD = NODES = ("kvm-01", "kvm-02", "quorum")
HOSTS = (FIRST, SECOND)
# Debian's file with a log for the benchmarks to read. relevo join keeps the log.
COROSYNC_CONF = """totem {
	version: 2
	cluster_name: debian
}
logging {
	to_logfile: yes
	logfile: /var/log/corosync/corosync.log
	timestamp: hires
}
nodelist {
	node {
		name: node1
		nodeid: 1
		ring0_addr: 127.0.0.1
	}
}
"""
SYSTEMCTL = "cp /var/log/systemctl /run/ && mount --bind /run/systemctl /usr/bin/systemctl"
# A test host loses these at a power cut.
SYSTEM_FILES = ("etc/corosync etc/drbd.d etc/hosts etc/libvirt etc/lvm etc/pki etc/relevo "
                "var/lib/enabled-units var/lib/libvirt/images var/lib/pacemaker/cib")
HALTING_BOOT_SECTOR = b"\xfa\xf4".ljust(510, b"\0") + b"\x55\xaa"  # cli, hlt


class JoinedCluster:
    """Runs from the `with` statement to its end. With disk_mib the hosts have their own kernels, LVM and DRBD."""

    def __init__(self, name: str, network: str, qnetd: bool = False, disk_mib: int = 0,
                 memory_mib: int = 1024) -> None:
        self.qnetd, self.has_drbd = qnetd, disk_mib > 0
        self.members = HOSTS if qnetd else NODES
        self.lab = Lab(name, network=network, kind="uml" if self.has_drbd else "ns", nodes=NODES,
                       plain=[THIRD], cluster=False, with_ssh=True, disks=int(self.has_drbd),
                       disk_mib=disk_mib or 1, volumes=self.has_drbd, memory_mib=memory_mib,
                       die_with_parent=True)
        self.bmcs = Bmcs(self.lab)

    def __enter__(self) -> JoinedCluster:
        self.lab.up()
        try:
            self.bmcs.install()
            self.join()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.bmcs.close()
        self.lab.down()
        shutil.rmtree(self.lab.path / "disk", ignore_errors=True)

    def run(self, node: str, script: str, seconds: int = 600) -> str:
        output: str = pacemaker.ask(self.lab, node, ["sh", "-ec", script], timeout=seconds)
        return output

    def succeeds(self, node: str, script: str) -> bool:
        return bool(self.lab.run(node, ["sh", "-ec", script], stdin=subprocess.DEVNULL,
                                 capture_output=True, timeout=600).returncode == 0)

    def write(self, node: str, path: str, data: str | bytes) -> None:
        self.lab.run(node, ["sh", "-c", 'cat >"$0"', path], check=True,
                     input=data.encode() if isinstance(data, str) else data)

    def relevo(self, arguments: str) -> str:
        return self.run(FIRST, f"relevo {arguments} --yes --timeout=120s </dev/null")

    def join(self) -> None:
        for node in NODES:
            shutil.copy(TESTS / "lab/systemctl", self.lab.log_dir(node))
            self.run(node, SYSTEMCTL)
            self.write(node, "/etc/corosync/corosync.conf", COROSYNC_CONF)
        for node in NODES:
            wait_until(f"sshd on {node}", lambda: self.succeeds(FIRST, f"ssh {node} true"))
        bmcs = ",".join(f"{node}:{self.lab.config['network']}.{number}"
                        for number, node in enumerate(self.members, FIRST_BMC))
        self.relevo(f"join {SECOND} --vote={'qnetd:' if self.qnetd else ''}{THIRD} --bmc={bmcs} "
                    f"--bmc-password-file=/var/log/bmc-{FIRST}")

    def add_idle_vm(self, name: str, size_mib: int) -> None:
        """The VM has the devices of a current Linux, and halts after its firmware."""
        self.write(FIRST, "/run/idle.raw", HALTING_BOOT_SECTOR.ljust(1 << 20, b"\0"))
        self.relevo(f"add {name} --image=/run/idle.raw --size={size_mib}M --memory=64M --vcpus=1 "
                    f"--home={FIRST} --hosts={FIRST},{SECOND} --volume-group=vg")

    def save_system(self) -> None:
        for node in self.members:
            self.run(node, f"tar -C / --ignore-failed-read -cf /var/log/system.tar {SYSTEM_FILES}; sync")

    def cut_power(self, node: str) -> None:
        """The cable goes first. Otherwise the machine's kernel would close the connections of a host that is
        a namespace, and qnetd would learn of the failure at once."""
        self.lab.cut(node)
        self.lab.kill(node)

    def switch_on(self, node: str) -> None:
        """The host gets the files of save_system()."""
        self.bmcs.leave_firmware(node)
        self.lab.on(node)
        self.lab.heal(node)
        self.run(node, f"tar -C / -xf /var/log/system.tar; {SYSTEMCTL}")

    def start_services(self, node: str, preamble: str = "") -> None:
        self.run(node, f"""{preamble}
            for unit in corosync corosync-qdevice ringd pacemaker; do
                if systemctl is-enabled $unit; then systemctl start $unit; fi
            done >/dev/null 2>&1""")

    def boot(self, node: str) -> None:
        self.switch_on(node)
        self.start_services(node)

    def is_settled(self) -> bool:
        """True if all members are online, and Pacemaker has nothing left to do."""
        try:
            status = pacemaker.ask_xml(self.lab, SECOND, ["crm_mon", "-1"])
        except pacemaker.ClusterError:
            return False
        return pacemaker.members(status) == sorted(self.members) and self.succeeds(SECOND, "is_idle")

    def settle(self, seconds: int = 180) -> None:
        for _ in range(2):  # the controller is also idle between two transitions
            wait_until("an idle cluster", self.is_settled, seconds, pause=3 if self.has_drbd else 0.3)
