# SPDX-License-Identifier: GPL-2.0-or-later
"""xen_node: process 1 of dom0 of a node of kind xen. What node.py is to kind ns."""
import json
import os
import termios
import time
import traceback

import cluster
import emulator
import environment
import gate
import hypervisor
import init
import kernel
import kernel_log
import node
import power
import ssh
import tree
import wire
import xen_system


def furnish(job):
    """The tree that programs see."""
    tree.own_terminals()
    kernel.mount("log", emulator.LOGS, "9p", 0, "trans=virtio,version=9p2000.L,cache=mmap")
    share = emulator.SHARE
    tree.lay_over_usr([tree.hold(f"{share}/layer{number}") for number in range(job["layers"])])
    tree.bind(tree.hold(f"{share}/repository"), job["repository"])
    tree.own_folders(tree.hold(emulator.LOGS))
    kernel_log.keep()
    os.makedirs("/var/log/xen/console", exist_ok=True)
    os.makedirs(tree.LAB)
    with open(f"{tree.LAB}/lab.json", "w") as file:
        json.dump(job["config"], file)


def connect(config, number):
    """The card that is not the gate's."""
    prefix, hardware = (f"{wire.address(config['network'], number)}/24",
                        wire.mac(config["network"], number))
    if config["links"]:
        wire.ip(f"link set dev card name eth0 address {hardware}")
        wire.configure_node(prefix, hardware)
    else:
        wire.configure_alone(prefix)


def start_libvirtd():
    """Until it takes requests. The lab limits the whole boot, whose speed depends on the machine's load."""
    pid = node.start("libvirtd", hypervisor.start)
    while not os.path.exists(hypervisor.SOCKET):
        if os.waitpid(pid, os.WNOHANG)[0]:
            raise RuntimeError("libvirtd has exited (see libvirt/libvirtd.log)")
        time.sleep(0.2)


def install(config: dict, name: str) -> None:
    """Writes the lab's configuration files."""
    number = node.number_of(config, name)
    node.write_hosts(config)
    if config["cluster"]:
        cluster.configure(config)
    if name not in config["plain"]:
        hypervisor.configure(wire.address(config["network"], number), number)
    if config.get("ssh"):
        ssh.configure(config["ssh"], with_pam=False)


def boot(job):
    name, config = job["name"], job["config"]
    number = node.number_of(config, name)
    furnish(job)
    is_full = emulator.choose_model(config) == emulator.FULL
    if is_full:
        xen_system.mount_disks(config)
        xen_system.prefer_dom0()
    node.write_name(name)
    connect(config, number)
    if not xen_system.is_installed():
        install(config, name)
        if is_full:
            xen_system.finish_installation()
    if config["cluster"]:
        cluster.DAEMON_ENVIRONMENT["PCMK_logpriority"] = "notice"  # each line costs
    if name not in config["plain"]:
        start_libvirtd()
    if config.get("ssh"):
        node.start("sshd", ssh.start)


def main(ready):
    """ready: where it is said that the node is."""
    os.environ.clear()
    os.environ.update(environment.CLEAN)
    try:
        with open(f"{emulator.SHARE}/job") as file:
            job = json.load(file)
        boot(job)
        log, wake = init.open_log(), init.wake_on_child()
        ways = gate.listen(f"{tree.LAB}/{power.SOCKET}")  # before anyone is told that it is ready
    except Exception as error:
        traceback.print_exc()
        os.write(ready, f"{error}\n".encode())
        termios.tcdrain(ready)
        kernel.power_off()
    node.start("the gate", lambda: gate.serve(*ways))
    if job["config"]["cluster"]:
        node.start("the cluster", lambda: cluster.start(job["config"]))
    if xen_system.is_installed():
        node.start("the enabled units", xen_system.start_units)
    os.write(ready, b"ready\n")
    init.serve(log, wake)

