# SPDX-License-Identifier: GPL-2.0-or-later
"""booted_clock: the time of a lab of kind booted, which passes more slowly than real time. An emulated
machine is so slow that Corosync's, sbd's and systemd's timeouts expire without a fault. With a slower
clock it does more work in each of its seconds. All nodes agree on the time, also after a power cut.
usage: booted_clock.py ADDRESS: answers SNTP requests (RFC 4330) with that time, in the lab's client"""
from __future__ import annotations

import socket
import struct
import sys
import sysconfig
import time
from pathlib import Path
from typing import Any

import node

Config = dict[str, Any]

SLOWDOWN = 3
LIBRARY = Path("/usr/lib", str(sysconfig.get_config_var("MULTIARCH")), "faketime/libfaketimeMT.so.1")
SECONDS_BEFORE_1970 = 2208988800


def now(config: Config) -> float:
    created: float = config["created"]
    return created + (time.time() - created) / SLOWDOWN


def variables(config: Config) -> dict[str, str]:
    """The environment in which a program runs on the lab's time."""
    return {"LD_PRELOAD": str(LIBRARY), "FAKETIME": f"{now(config) - time.time():+.3f} x{1 / SLOWDOWN:.9f}"}


def serve(config: Config, address: str) -> None:
    server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    server.bind((address, 123))
    while True:
        request, client = server.recvfrom(512)
        stamp = struct.pack("!Q", int((now(config) + SECONDS_BEFORE_1970) * 2**32))
        # Version 4, server, stratum 1; then the reference, originate, receive and transmit times.
        server.sendto(b"\x24\x01\x06\xec" + bytes(8) + b"LOCL" + stamp + request[40:48] + stamp + stamp, client)


if __name__ == "__main__":
    serve(node.load_config(), sys.argv[1])
