# SPDX-License-Identifier: GPL-2.0-or-later
"""One DRBD resource for the benchmarks resync and disk, by turns with the options that `relevo add` has
written and with DRBD's defaults."""
from __future__ import annotations

import contextlib
import re
from typing import Iterator

from joined import FIRST, HOSTS, THIRD, JoinedCluster

VM = "db-01"
FILE = f"/etc/drbd.d/{VM}.res"
SETTINGS = ("relevo", "default")


class ReplicatedDisk:
    def __init__(self, cluster: JoinedCluster) -> None:
        self.cluster = cluster
        # Without Pacemaker no handler could answer.
        own = re.sub(r"\t\tfencing .*\n|\thandlers \{[^}]*\}\n", "", cluster.run(FIRST, f"cat {FILE}"))
        self.files = {"relevo": own, "default": re.sub(r"\t(net|disk) \{[^}]*\}\n", "", own)}
        self.device = cluster.run(FIRST, f"drbdadm sh-dev {VM}").strip()

    def use(self, settings: str) -> None:
        """Afterwards the resource has new metadata, is in sync, and is Primary on the first host."""
        for host in HOSTS:
            self.cluster.write(host, FILE, self.files[settings])
            self.cluster.run(host, f"drbdadm down {VM}; drbdadm create-md --force {VM}")
        for host in HOSTS:
            self.cluster.run(host, f"drbdadm up {VM}")
        self.cluster.run(FIRST, f"drbdadm wait-connect {VM}; drbdadm new-current-uuid --clear-bitmap {VM}; "
                                f"drbdadm primary {VM}")


@contextlib.contextmanager
def create(name: str, network: str, size_mib: int) -> Iterator[ReplicatedDisk]:
    """The volume grows only after `relevo add`, which would zero all of it. The VM and the cluster are stopped."""
    with JoinedCluster(name, network, qnetd=True, disk_mib=size_mib + 100) as cluster:
        cluster.add_idle_vm(VM, 4)
        cluster.run(FIRST, "crm_attribute --name maintenance-mode --update true")
        cluster.settle()
        for host in HOSTS:
            cluster.run(host, f"systemctl stop pacemaker ringd corosync-qdevice corosync; lvextend -L {size_mib}M vg/{VM}")
        cluster.run(FIRST, f"virsh destroy {VM}; drbdadm secondary {VM}")
        cluster.lab.kill(THIRD)
        yield ReplicatedDisk(cluster)
