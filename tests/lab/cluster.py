# SPDX-License-Identifier: GPL-2.0-or-later
"""cluster: corosync and pacemaker on a node: their configuration, made from the lab's, and their
start. The first CIB is seeded, so that a fresh lab is fenced and elects its DC in a second."""
import os
import re
import socket
import subprocess
import time
from pathlib import Path

import power
import sbd
import tree
import wire

PROGRAMS = ("corosync", "corosync-cmapctl", "pacemakerd", "crm_mon")
# The first CIB is of pacemaker 2.1.5, or of an older one that runs here.
FEATURE_SET = "3.16.1"
SCHEMA = 9  # pacemaker-3.9
FENCING = "fencing"
LOG = Path("/var/log/corosync/corosync.log")
PID_FILE = Path("/run/corosync.pid")
# Corosync's main thread spins on a lock of its logging thread, which has a lower real-time priority. When
# several start at once, they occupy all CPUs for a second. So the priority comes later, and for all threads.
WITHOUT_REAL_TIME = ("nice", "-n", "-20", "setpriv", "--bounding-set", "-sys_nice")
WITHOUT_SPIN = ("env", f"LD_PRELOAD={tree.LAB}/no_spin.so")
DAEMON_ENVIRONMENT = {"PCMK_logfacility": "none"}  # its own file is enough; syslog is for agents


def fast_totem(token):
    """Below a second knet's own pings must be slower than the token, or links flap for ever. A new
    membership often waits for a second round of join messages: 30 ms is corosync's least."""
    return f"""
	token_retransmits_before_loss_const: {4 if token >= 200 else 2}
	join: 30
	interface {{
		linknumber: 0
		knet_ping_interval: 200
		knet_ping_timeout: 1000
		knet_pong_count: 1
	}}"""


def knet_timeouts(token: int) -> str:
    """What relevo join writes."""
    return f"""
	interface {{
		linknumber: 0
		knet_ping_interval: 200
		knet_ping_timeout: {token // 2}
		knet_pong_count: 2
	}}"""


def ring_member(config, number, name):
    """With sbd, the third node is a quorum node, and has the ID that relevo join gives it."""
    node_id = {2: 3, 3: 2}.get(number, number) if config.get("sbd") and len(config["nodes"]) == 3 else number
    return f"""
	node {{
		nodeid: {node_id}
		name: {name}
		ring0_addr: {wire.address(config["network"], number)}
	}}"""


def corosync_conf(config):
    token = config["token_ms"]
    nodes = config["nodes"]
    links = knet_timeouts(token) if config.get("sbd") else ""
    members = "".join(ring_member(config, i, name) for i, name in enumerate(nodes, config.get("first", 1)))
    return f"""totem {{
	version: 2
	cluster_name: {config["name"]}
	transport: knet
	crypto_cipher: none
	crypto_hash: none
	token: {token}
	token_coefficient: 0
	seqno_unchanged_const: {8 if config.get("saves_cpu") else 30}
	consensus: {config["consensus_ms"] or token * 12 // 10}{fast_totem(token) if token < 1000 else links}
}}
nodelist {{{members}
}}
quorum {{
	provider: corosync_votequorum{'''
	two_node: 1''' if len(nodes) == 2 else ""}
}}
logging {{
	to_syslog: no
	to_stderr: no
	to_logfile: yes
	logfile: {LOG}
	timestamp: hires
}}
"""


def pairs(prefix, values):
    return "".join(f'<nvpair id="{prefix}-{name}" name="{name}" value="{value}"/>'
                   for name, value in values.items())


def feature_set() -> str:
    """With one that is newer than its own, pacemaker never elects a DC."""
    said = subprocess.run(["pacemakerd", "--features"], text=True, stdout=subprocess.PIPE,
                          check=True).stdout
    own = re.search(r"Supporting v([0-9.]+)", said)
    return min(FEATURE_SET, own.group(1) if own else FEATURE_SET,
               key=lambda text: [int(part) for part in text.split(".")])


def schema() -> str:
    """With one that is newer than its own, pacemaker takes no configuration."""
    own = [int(path.stem.rpartition(".")[2])
           for path in Path("/usr/share/pacemaker").glob("pacemaker-3.*.rng")]
    return f"pacemaker-3.{min(SCHEMA, max(own, default=SCHEMA))}"


def cib_xml(config):
    options = {
        "cluster-name": config["name"],
        "dc-deadtime": "1s",
        "transition-delay": f"{config['transition_delay_ms']}ms",
        "stonith-enabled": "true",
        "stonith-action": "off",
    }
    fencing = {
        "pcmk_host_list": " ".join(config["nodes"]),
        "pcmk_host_check": "static-list",
        "socket": f"{tree.LAB}/{power.SOCKET}",
    }
    device = f"""<primitive id="{FENCING}" class="stonith" type="fence_lab">
<instance_attributes id="{FENCING}-params">
{pairs(FENCING + "-params", fencing)}
</instance_attributes>
<operations><op id="{FENCING}-monitor" name="monitor" interval="3600s" timeout="20s"/></operations>
</primitive>"""
    if config.get("sbd"):
        device = ""
        del options["stonith-action"]
    return f"""<cib crm_feature_set="{feature_set()}" validate-with="{schema()}" epoch="1"
 num_updates="0" admin_epoch="0"><configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">
{pairs("cib-bootstrap-options", options)}
</cluster_property_set></crm_config>
<nodes/>
<resources>{device}</resources>
<constraints/>
</configuration><status/></cib>
"""


def configure(config):
    with open("/etc/corosync/corosync.conf", "w") as file:
        file.write(corosync_conf(config))
    path = "/var/lib/pacemaker/cib/cib.xml"
    with open(path, "w") as file:
        file.write(sbd.KEPT_CIB.read_text() if sbd.KEPT_CIB.exists() else cib_xml(config))
    os.chmod(path, 0o600)
    os.chown(path, *tree.owner_ids("hacluster"))


def members(offset: int) -> int:
    """The size of the last membership that Corosync has logged after the offset, or 0. The log is read
    because each connection of a tool costs Corosync several megabytes of shared memory."""
    with open(LOG, "rb") as log:
        log.seek(offset)
        sizes = re.findall(rb"\[QUORUM\] Members\[(\d+)\]", log.read())
    return int(sizes[-1]) if sizes else 0


def within_reach(config):
    """How many of the cluster's nodes this one can see, with itself."""
    there = set(power.ask(f"{tree.LAB}/{power.SOCKET}", "ring").split()) & set(config["nodes"])
    return len(there) if socket.gethostname() in there else 1


def await_members(config, offset):
    """Pacemaker is started when corosync answers (before that it would sleep a second) and, if
    that happens soon, when it sees every node within reach: the first DC fences the unseen.
    Kernels of their own may be ready half a minute apart."""
    slow = config["kind"] == "uml"
    answer = time.monotonic() + (120 if slow else 20)
    patience = time.monotonic() + (60 if slow else 3) + 2 * config["token_ms"] / 1000
    while True:
        seen = members(offset)
        now = time.monotonic()
        if not seen and now > answer:
            raise RuntimeError("corosync does not answer (see corosync/corosync.log here)")
        if seen and (now > patience or seen >= within_reach(config)):
            return
        time.sleep(0.1)


def start(config):
    """Doesn't return: the process becomes pacemakerd."""
    if config.get("sbd"):
        subprocess.run(["setsid", "--fork", "relevo-tiebreak"], check=True)  # as relevo join enables it
        sbd.await_uptime(config["sbd"])
    LOG.touch()
    offset = LOG.stat().st_size  # the log outlives a power cut
    shares_cpus = config["kind"] == "ns" and config["saves_cpu"]
    subprocess.run([*(WITHOUT_REAL_TIME + WITHOUT_SPIN if shares_cpus else ()), "corosync"], check=True)
    await_members(config, offset)
    if shares_cpus:  # like Corosync, go on if the machine does not permit it
        subprocess.run(["chrt", "--all-tasks", "--rr", "--pid", "99", PID_FILE.read_text().strip()])
    os.environ.update(DAEMON_ENVIRONMENT)
    if config.get("sbd"):
        os.environ.update(sbd.start())
    os.execvp("pacemakerd", ["pacemakerd"])
