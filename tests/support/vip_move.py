# SPDX-License-Identifier: GPL-2.0-or-later
"""Special cases of a live move of an address: vip_move.py CASE ARGUMENT...

move_case in vip-move.bash runs it in new namespaces. Each host is a network namespace, and this
process holds both ends of every connection."""
import contextlib
import ctypes
import os
import socket
import subprocess
import sys
import time

TIMEOUT = 10
NETWORKS = "10.78.0.{}/24", "26.78.0.{}/24", "fd98::{}/64", "fd99::{}/64"
WARNING = "firewall drops the packets that are forwarded"
# The resources' names are unique, so that the log of an earlier case is not mistaken for this one's.
RUN = os.urandom(3).hex()


def run(*command, text=None):
    return subprocess.run(command, input=text, check=True, text=True, stdout=subprocess.PIPE).stdout


def run_on(host, *command, text=None):
    return run("ip", "netns", "exec", host, *command, text=text)


def configure(host, *lines):
    run("ip", "-n", host, "-batch", "-", text="\n".join(lines))


def load_ruleset(host, text):
    run_on(host, "nft", "-f", "/dev/stdin", text=text)


def wait_until(condition):
    end = time.monotonic() + 2 * TIMEOUT
    while not condition():
        assert time.monotonic() < end, "timed out"
        time.sleep(0.05)


def add_host(host):
    run("ip", "netns", "add", host)
    configure(host, "link set lo up")
    # Duplicate address detection of link-local addresses would delay each IPv6 case.
    run_on(host, "sh", "-c", "echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad")


def add_switch(switch):
    run("ip", "link", "add", "name", switch, "up", "type", "bridge")


def plug(host, number, link="eth0", switch="lan"):
    run("ip", "link", "add", "name", f"{switch}{number}", "up", "master", switch,
        "type", "veth", "peer", "name", link, "netns", host)
    configure(host, f"link set dev {link} up", *(
        f"address add {network.format(number)} dev {link} {'nodad' if ':' in network else ''}"
        for network in NETWORKS))


def add_container(node):
    """Adds a host that is routed through the node, and returns its name."""
    container = f"{node}-container"
    add_host(container)
    run_on(node, "sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1")
    configure(node, f"link add docker0 up type veth peer name eth0 netns {container}",
              "address add 172.17.0.1/24 dev docker0", "address add fd17::1/64 dev docker0 nodad")
    configure(container, "link set eth0 up", "address add 172.17.0.2/24 dev eth0",
              "address add fd17::2/64 dev eth0 nodad", "route add default via 172.17.0.1",
              "route add ::/0 via fd17::1")
    return container


def open_socket(host, family):
    def enter(namespace):
        assert ctypes.CDLL(None).setns(namespace.fileno(), 0) == 0

    with open("/proc/self/ns/net") as home, open(f"/run/netns/{host}") as namespace:
        enter(namespace)
        opened = socket.socket(family)
        enter(home)
    opened.settimeout(TIMEOUT)
    return opened


class Connection:
    def __init__(self, client_host, server_host, ip, port=80, server_port=None):
        with open_socket(server_host, socket.AF_INET6) as listener:
            listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            listener.bind(("::", server_port or port))
            listener.listen()
            self.client = open_socket(client_host, socket.AF_INET6 if ":" in ip else socket.AF_INET)
            self.client.connect((ip, port))
            self.server = listener.accept()[0]
        self.server.settimeout(TIMEOUT)
        self.assert_works()

    def assert_works(self):
        for sender, receiver in (self.client, self.server), (self.server, self.client):
            sender.send(b"?")
            assert receiver.recv(1) == b"?"

    def assert_reset(self, send=True):
        with contextlib.suppress(ConnectionResetError):
            if send:
                self.client.send(b"?")
            self.client.recv(1)
            raise AssertionError("the connection was not reset")

    def close(self):
        self.client.close()
        self.server.close()


class Resource:
    count = 0

    def __init__(self, ip, host="old", **parameters):
        Resource.count += 1
        self.name, self.ip, self.host = f"{RUN}-{Resource.count}", ip, host
        self.parameters = {"ip": ip, "nic": "eth0", **parameters}
        self.call("start", host)

    def call(self, action, host):
        parameters = {f"OCF_RESKEY_{name}": value for name, value in self.parameters.items()}
        subprocess.run(["ip", "netns", "exec", host, os.environ["VIP"], action], check=True, env={
            **os.environ, **parameters, "OCF_RESOURCE_INSTANCE": f"{host}-{self.name}",
            "META_migrate_source": "other"})

    def move(self, target="new"):
        self.call("migrate_to", self.host)
        self.call("migrate_from", target)
        self.call("stop", self.host)
        self.host = target

    def passing_record(self):
        return f"/run/relevo/vip-new-{self.name}+passing"

    def wait_for_end(self):
        wait_until(lambda: not os.path.exists(self.passing_record()))

    def count_warnings(self):
        with open("/var/log/messages", errors="replace") as log:
            return sum(self.name in line and WARNING in line for line in log)


def assert_clean(host):
    left = run_on(host, "sh", "-c", "ip rule; ip -6 rule; ip route show table all;"
                  "ip neighbour show nud permanent; nft list tables 2>&1 || true")
    assert not any(word in left for word in ("lookup 7199", "table 7199", "PERMANENT", "relevo")), left


def similar_addresses(first_ip, second_ip):
    first, second = Resource(first_ip), Resource(second_ip)
    connection = Connection("client", "old", first_ip)
    first.move()
    second.move()
    second.call("stop", "new")
    connection.assert_works()
    first.call("stop", "new")
    assert_clean("new")


def two_links(ip):
    """The move on eth0 ends while the same address is being handed over on eth1."""
    add_switch("wan")
    add_host("other")
    add_host("client2")
    for number, host in enumerate(("client2", "other", "new"), 11):
        plug(host, number, "eth1", "wan")
    first, second = Resource(ip, handover="3s"), Resource(ip, "other", nic="eth1")
    connection = Connection("client2", "other", ip)
    first.move()
    first.move("old")
    second.move()
    assert os.path.exists(second.passing_record())
    first.wait_for_end()
    connection.assert_works()


def connect_through_dnat(ip, target):
    """The target is "container", or "port" for another port of the same address."""
    resource = Resource(ip)
    server = add_container("old") if target == "container" else "old"
    if ":" in ip:
        family, destination = "ip6", "[fd17::2]" if target == "container" else f"[{ip}]"
    else:
        family, destination = "ip", "172.17.0.2" if target == "container" else ip
    load_ruleset("old", f"""table {family} nat {{ chain in {{
        type nat hook prerouting priority dstnat; tcp dport 80 dnat to {destination}:8080; }}; }}""")
    return resource, Connection("client", server, ip, server_port=8080)


def dnat(ip, target):
    resource, connection = connect_through_dnat(ip, target)
    resource.move()
    time.sleep(4)  # a handover without connections ends after 3 s
    connection.assert_works()
    with open(resource.passing_record()) as record:
        assert "left=1\n" in record.read()
    connection.close()
    resource.wait_for_end()


def dnat_and_back(ip, target):
    resource, connection = connect_through_dnat(ip, target)
    resource.move()
    connection.assert_works()
    resource.move("old")
    connection.assert_works()


def local_client(ip, expected):
    resource = Resource(ip.replace("::ffff:", ""))
    connection = Connection("new", "old", ip)
    resource.move()
    if "." not in ip:
        # An IPv6 socket uses its cached route to the old node until the routes change, then lo.
        connection.assert_works()
        configure("new", "route add fd98::99 dev eth0")
    if expected == "kept":
        connection.assert_works()
    else:
        connection.assert_reset(send=expected != "reset-while-waiting")
    Connection("new", "new", ip)


def container_client(ip):
    resource, container = Resource(ip), add_container("new")
    load_ruleset("new", """table inet nat { chain out {
        type nat hook postrouting priority srcnat; iifname docker0 masquerade; }; }""")
    connection = Connection(container, "old", ip)
    resource.move()
    connection.assert_reset()


def firewall(ip, hook, rule, *expected):
    """`expected` is "kept" or "reset", for a connection to port 80 and one to port 81."""
    resource = Resource(ip)
    connections = [Connection("client", "old", ip, port) for port in (80, 81)]
    load_ruleset("new", f"""table inet firewall {{ chain out {{
        type filter hook {hook} priority filter; policy drop;
        ct state established,related accept; meta l4proto ipv6-icmp accept; {rule}; }}; }}""")
    resource.move()
    for connection, outcome in zip(connections, expected):
        if outcome == "kept":
            connection.assert_works()
        else:
            connection.assert_reset()
    if "reset" in expected:
        wait_until(resource.count_warnings)
    else:
        time.sleep(1.5)
        assert resource.count_warnings() == 0


def saved_ruleset(ip, link):
    """The ruleset loads on a host that does not have the link yet, as at boot."""
    add_switch("wan")
    for number, host in enumerate(("client", "old", "new"), 11):
        configure(host, "link delete eth0")
        plug(host, number, link, "wan")
    resource = Resource(ip, nic=link)
    connection = Connection("client", "old", ip)
    resource.move()
    connection.assert_works()
    Connection("client", "new", ip)
    saved = run_on("new", "nft", "list", "ruleset")
    assert "relevo-move-" in saved
    add_host("booted")
    load_ruleset("booted", saved)


def flushed_ruleset(ip):
    resource = Resource(ip)
    connection = Connection("client", "old", ip)
    resource.move()
    run_on("new", "nft", "flush", "ruleset")
    connection.assert_reset()
    Connection("client", "new", ip)
    resource.call("stop", "new")
    assert_clean("new")


def legacy_record(ip, neighbour, action):
    """Release 0.19 has left a record, a table and a neighbour on the new node."""
    resource = Resource(ip)
    connection = Connection("client", "old", ip)
    with open(resource.passing_record(), "w") as record:
        record.write(f"relevo-state 1\naddress={ip}\nlink=eth0\nold=02:00:00:00:00:01\nturn=1\n")
    family = "ip6" if ":" in ip else "ip"
    run_on("new", "nft", "--json", "--file", "/dev/stdin", text=(
        f'{{"nftables": [{{"add": {{"table": {{"family": "{family}", "name": "relevo-move-{ip}"}}}}}}]}}'))
    configure("new", f"neighbour add {neighbour} lladdr 02:00:00:00:00:01 dev eth0",
              f"route add {neighbour} dev eth0 table 7199")
    run_on("new", "ip", "-6" if ":" in ip else "-4", "rule", "add", "to", neighbour, "table", "7199",
           "priority", "99")
    if action == "move":
        resource.move()
        connection.assert_works()
        action = "stop"
    with contextlib.suppress(subprocess.CalledProcessError):  # monitor returns "not running"
        resource.call(action, "new")
    assert_clean("new")


def main(case, *arguments):
    for directory in "/run/netns", "/run/relevo":
        os.makedirs(directory, exist_ok=True)
        run("mount", "-t", "tmpfs", "-o", "mode=700", "tmpfs", directory)
    add_switch("lan")
    for number, host in enumerate(("client", "old", "new"), 1):
        add_host(host)
        plug(host, number)
    globals()[case](*arguments)


if __name__ == "__main__":
    main(*sys.argv[1:])
