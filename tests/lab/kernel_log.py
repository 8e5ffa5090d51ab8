# SPDX-License-Identifier: GPL-2.0-or-later
"""kernel_log: makes the logs of a host with a kernel of its own complete up to a panic or a reset."""
import os
import time
from pathlib import Path

import evidence


def keep() -> None:
    """Only for process 1 of such a host, when it has its /var/log. Does nothing without LAB_EVIDENCE."""
    if not evidence.is_kept():
        return
    # The console is written synchronously. Level 7 includes DRBD's state changes.
    Path("/proc/sys/kernel/printk").write_text("7\n")
    Path("/sys/module/printk/parameters/time").write_text("Y\n")
    Path("/dev/kmsg").write_text(f"<6>lab: booted at {time.time():.3f}\n")
    # This process writes the syslog, and must do so before the sender of a line resets the host.
    os.sched_setscheduler(0, os.SCHED_FIFO | os.SCHED_RESET_ON_FORK,
                          os.sched_param(os.sched_get_priority_max(os.SCHED_FIFO)))
