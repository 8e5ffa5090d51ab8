# SPDX-License-Identifier: GPL-2.0-or-later
"""Waiting for a condition, with a time limit."""
from __future__ import annotations

import time
from typing import Callable


def wait_until(what: str, is_true: Callable[[], object], seconds: float = 180, pause: float = 0.2) -> None:
    deadline = time.monotonic() + seconds
    while not is_true():
        if time.monotonic() > deadline:
            raise RuntimeError(f"not within {seconds} s: {what}")
        time.sleep(pause)
