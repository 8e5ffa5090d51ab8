# SPDX-License-Identifier: GPL-2.0-or-later
"""sbd: diskless sbd on a node of kind uml, started as its unit would start it. With it all nodes can
reset at once, so the CIB has to outlive its node, as it does on a real disk."""
import os
import shutil
import subprocess
import time
from pathlib import Path

SCRIPTS = "/usr/libexec/relevo"
CIB = Path("/var/lib/pacemaker/cib/cib.xml")
KEPT_CIB = Path("/var/log/cib-kept.xml")
HAS_RUN = Path("/var/log/sbd-has-run")
COPY_SECONDS = 0.2


def keep_cib() -> None:
    """Does not return."""
    seen = None
    while True:
        try:
            changed = CIB.stat().st_mtime_ns
            if changed != seen:
                shutil.copyfile(CIB, f"{KEPT_CIB}.new")
                os.replace(f"{KEPT_CIB}.new", KEPT_CIB)
                seen = changed
        except FileNotFoundError:
            pass  # Pacemaker is replacing it
        time.sleep(COPY_SECONDS)


def await_uptime(settings: dict[str, str]) -> None:
    """Before corosync starts. As with relevo join, the first start has no delay."""
    subprocess.run([f"{SCRIPTS}/watchdog-host", "set",
                    *(f"{name}={value}" for name, value in settings.items())], check=True)
    if HAS_RUN.exists():
        subprocess.run([f"{SCRIPTS}/watchdog-host", "await-uptime"], check=True)
    HAS_RUN.touch()


def start() -> dict[str, str]:
    """Returns the variables that Pacemaker's unit shares with sbd's."""
    # softdog's restart does not end a kernel that is a process; its panic does.
    Path("/etc/modprobe.d").mkdir(exist_ok=True)
    Path("/etc/modprobe.d/lab.conf").write_text("options softdog soft_panic=1\n")
    subprocess.run([f"{SCRIPTS}/watchdog-device", "select"], check=True, stdout=subprocess.DEVNULL)
    variables = dict(line.split("=", 1) for line in Path("/etc/default/sbd").read_text().splitlines()
                     if line.startswith("SBD_") and not line.startswith("SBD_DELAY_START="))
    subprocess.run(["sbd", "-p", "/run/sbd.pid", "watch"], check=True, env={**os.environ, **variables})
    return variables
