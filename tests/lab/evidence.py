# SPDX-License-Identifier: GPL-2.0-or-later
"""evidence: keeps the logs of test hosts in the directory that LAB_EVIDENCE names. They are written
there from the start, so they survive any end of a host, a lab or a suite:
    NAME-N/power.log, NAME-N/building.log, NAME-N/HOST/   a lab; the lab's state has links to them
    once-N/                                               a host of `lab once`
A host's directory is its /var/log. `console` has the messages of its kernel, and `messages.all` is the
syslog, which unlike `messages` no suite truncates.
usage: evidence.py STATE DIR: copies the present logs of a lab to a new directory in DIR, and prints it"""
from __future__ import annotations

import contextlib
import itertools
import os
import shutil
import sys
from pathlib import Path

VARIABLE = "LAB_EVIDENCE"
LAB_LOGS = ("power.log", "building.log")
FULL_SYSLOG = "messages.all"
# Suites keep other files in /var/log too, because it outlives a power cut.
IMAGE_SUFFIXES = (".raw", ".qcow2", ".img", ".iso", ".tar", ".deb")
LARGE_BYTES = 1 << 20


def new_directory(parent: Path, name: str) -> Path:
    """Creates parent/name-N, with the first number that is free."""
    parent.mkdir(parents=True, exist_ok=True)
    numbers = itertools.count(1)
    while True:
        with contextlib.suppress(FileExistsError):
            path = parent.resolve() / f"{name}-{next(numbers)}"
            path.mkdir()
            return path


def begin_lab(state: Path, name: str, hosts: list[str]) -> str | None:
    """Creates the directory for a lab's logs, and links the state to it. None without LAB_EVIDENCE."""
    if not os.environ.get(VARIABLE):
        return None
    logs = new_directory(Path(os.environ[VARIABLE]), name)
    (state / "log").symlink_to(logs)
    for log in LAB_LOGS:
        (logs / log).touch()
        (state / log).symlink_to(logs / log)
    for host in hosts:
        (logs / host).mkdir()
        (logs / host / FULL_SYSLOG).touch()
    return str(logs)


def is_linked(state: Path) -> bool:
    """Whether the state's `log` is a link that begin_lab() has made, and not one of the user's."""
    links = [state / log for log in LAB_LOGS]
    return all(link.is_symlink() and link.resolve().parent == (state / "log").resolve() for link in links)


def begin_once() -> str | None:
    """Creates the /var/log of a host of `lab once`. None without LAB_EVIDENCE."""
    if not os.environ.get(VARIABLE):
        return None
    logs = new_directory(Path(os.environ[VARIABLE]), "once")
    (logs / FULL_SYSLOG).touch()
    return str(logs)


def is_kept() -> bool:
    """In a host: whether its /var/log is evidence."""
    return os.path.exists(f"/var/log/{FULL_SYSLOG}")


def is_image(path: Path) -> bool:
    """A log may have null bytes too, after a truncation."""
    if path.suffix == ".log" or path.name in ("console", "messages", FULL_SYSLOG):
        return False
    if path.suffix in IMAGE_SUFFIXES:
        return True
    if path.stat().st_size < LARGE_BYTES:
        return False
    with open(path, "rb") as file:
        return b"\0" in file.read(4096)


def regular_files(directory: Path) -> list[Path]:
    paths = (Path(parent, name) for parent, _, names in os.walk(directory) for name in names)
    return [path for path in paths if path.is_file() and not path.is_symlink()]


def remove_images(logs: Path) -> None:
    for path in regular_files(logs):
        with contextlib.suppress(FileNotFoundError):
            if is_image(path):
                path.unlink()


def copy_logs(state: Path, parent: Path) -> Path:
    """Copies the logs of a lab, which may be running, to a new directory in parent."""
    logs = (state / "log").resolve(strict=True)
    target = new_directory(parent, state.resolve().name)
    sources = {path.relative_to(logs): path for path in regular_files(logs)}
    sources.update({Path(log): state / log for log in LAB_LOGS})
    for name, source in sources.items():
        with contextlib.suppress(FileNotFoundError):  # a host has removed it meanwhile
            if not is_image(source):
                (target / name).parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(source, target / name)
    return target


def main(arguments: list[str]) -> int:
    if len(arguments) != 2:
        print("usage: evidence.py STATE DIR", file=sys.stderr)
        return 2
    try:
        print(copy_logs(Path(arguments[0]), Path(arguments[1])))
    except OSError as error:
        print(f"evidence: cannot copy the logs of '{arguments[0]}': {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
