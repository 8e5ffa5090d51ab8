# SPDX-License-Identifier: GPL-2.0-or-later
"""cib_cache: the layer that puts tests/support/cached-cibadmin in the place of cibadmin, with cib_schemas."""
from __future__ import annotations

import contextlib
import shutil
import tempfile
from pathlib import Path
from typing import Iterator

import cib_schemas
from suites import ROOT, TESTS

SCHEMAS = "/usr/libexec/lab/schemas"


@contextlib.contextmanager
def layer() -> Iterator[Path]:
    """For `lab once --overlay`. Each suite gets a new one, so its copy of cibadmin is the installed one."""
    with tempfile.TemporaryDirectory(prefix="layer.", dir=ROOT / "build") as name:
        for source, target in ((TESTS / "support/cached-cibadmin", "usr/sbin"),
                               (Path("/usr/sbin/cibadmin"), "usr/libexec/lab")):
            (Path(name) / target).mkdir(parents=True)
            shutil.copyfile(source, Path(name) / target / "cibadmin")
        for path in Path(name).rglob("*"):
            path.chmod(0o755)
        cib_schemas.write(Path(name + SCHEMAS))
        yield Path(name)
