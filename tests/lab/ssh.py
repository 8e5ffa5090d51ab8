# SPDX-License-Identifier: GPL-2.0-or-later
"""ssh: a node's own sshd, and the way for root from each node into the others without a question:
one key, made for the lab, is that of every host and of every user."""
from __future__ import annotations

import os
import subprocess
from pathlib import Path

PROGRAMS = ["ssh", "sshd", "ssh-keygen"]
KEY = "/etc/ssh/lab"
# Nothing of root's home, which may be the machine's: bash runs the .bashrc there for the first shell of an
# ssh session, so it is told that there is one around it.
SERVER = f"""HostKey {KEY}
AuthorizedKeysFile {KEY}.pub
PasswordAuthentication no
PrintMotd no
PrintLastLog no
SetEnv SHLVL=1
Subsystem sftp /usr/lib/openssh/sftp-server
"""
CLIENT = f"""IdentityFile {KEY}
GlobalKnownHostsFile {KEY}.known
KexAlgorithms curve25519-sha256
"""


def make_key() -> dict[str, str]:
    """By the endings of its files."""
    import tempfile  # here, because each node and each call of the lab imports this module
    with tempfile.TemporaryDirectory() as folder:
        key = Path(folder, "key")
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "lab", "-f", key],
                       check=True, stdin=subprocess.DEVNULL)
        public = key.with_suffix(".pub").read_text()
        return {"": key.read_text(), ".pub": public, ".known": f"* {public}"}


def configure(key: dict[str, str], with_pam: bool = True) -> None:
    """In the node's own /etc. PAM needs files that only the scripts of its packages write."""
    os.umask(0o022)
    for ending, text in key.items():
        Path(f"{KEY}{ending}").write_text(text)
    os.chmod(KEY, 0o600)
    Path("/etc/ssh/sshd_config").write_text(f"{SERVER}UsePAM {'yes' if with_pam else 'no'}\n")
    Path("/etc/ssh/ssh_config").write_text(CLIENT)


def start() -> None:
    """Doesn't return: the process becomes sshd."""
    os.makedirs("/run/sshd", exist_ok=True)
    os.execv("/usr/sbin/sshd", ["/usr/sbin/sshd", "-D"])  # by its path, or it refuses
