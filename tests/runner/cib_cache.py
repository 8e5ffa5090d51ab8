# SPDX-License-Identifier: GPL-2.0-or-later
"""cib_cache: the layer that puts tests/support/cached-query in the place of two tools, with cib_schemas."""
from __future__ import annotations

import contextlib
import shutil
import tempfile
from pathlib import Path
from typing import Iterator

import cib_schemas
from suites import ROOT, TESTS

TOOLS = ("cibadmin", "crm_mon")
SCHEMAS = "/usr/libexec/lab/schemas"


@contextlib.contextmanager
def layer() -> Iterator[Path]:
    """For `lab once --overlay`. Each suite gets a new one, so its copies of the tools are the installed ones."""
    with tempfile.TemporaryDirectory(prefix="layer.", dir=ROOT / "build") as name:
        for tool in TOOLS:
            for source, target in ((TESTS / "support/cached-query", "usr/sbin"),
                                   (Path("/usr/sbin") / tool, "usr/libexec/lab")):
                (Path(name) / target).mkdir(parents=True, exist_ok=True)
                shutil.copyfile(source, Path(name) / target / tool)
        for path in Path(name).rglob("*"):
            path.chmod(0o755)
        cib_schemas.write(Path(name + SCHEMAS))
        yield Path(name)
