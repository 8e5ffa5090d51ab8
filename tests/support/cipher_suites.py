#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""cipher_suites: a BMC up to the choice of a cipher suite (IPMI 2.0, 13.17 and 22.15), on a port of 127.0.0.1.

usage: cipher_suites.py PORT NAMES TAKES [BREAKS]   (cipher suites, with commas between them)

It names NAMES when it is asked for its list, or does not answer if there are none, and refuses to
open a session with any suite but TAKES and BREAKS. With BREAKS it opens one, and then says no more.
Each suite that it is offered is a line on standard output."""
from __future__ import annotations

import socket
import sys

ALGORITHMS = {3: (1, 1, 1), 17: (3, 4, 1)}
AUTHENTICATION_CAPABILITIES, CIPHER_SUITES = 0x38, 0x54
NO_MATCH = 0x11


def numbers(words: str) -> list[int]:
    return [int(word) for word in words.split(",") if word]


def with_checksum(data: bytes) -> bytes:
    return data + bytes([-sum(data) & 0xff])


def answer_command(message: bytes, names: list[int]) -> bytes | None:
    """The data for a command outside of a session, or None."""
    if message[5] == AUTHENTICATION_CAPABILITIES:
        return bytes([0, 1, 0x97, 0x04, 0x03, 0, 0, 0, 0])
    if message[5] != CIPHER_SUITES or not names:
        return None
    records = b"".join(bytes([0xc0, suite, ALGORITHMS[suite][0], 0x40 | ALGORITHMS[suite][1],
                              0x80 | ALGORITHMS[suite][2]]) for suite in names)
    first = 16 * (message[8] & 0x3f)
    return bytes([0, 1]) + records[first:first + 16]


def answer_open(header: bytes, request: bytes, status: int) -> bytes:
    """The answer to the request for a session, with what was offered if it is opened."""
    data = bytes([request[0], status, 0 if status else 4, 0]) + request[4:8]
    if status == 0:
        data += bytes([1, 0, 0, 0]) + request[8:32]
    return header + bytes([6, 0x11]) + bytes(8) + bytes([len(data), 0]) + data


def answer(packet: bytes, names: list[int], takes: list[int],
           breaks: list[int]) -> bytes | None:
    if packet[4] == 6 and packet[5] == 0x10:
        request = packet[16:]
        offer = (request[12], request[20], request[28])
        suite = next((suite for suite, wanted in ALGORITHMS.items() if wanted == offer), offer)
        print(suite, flush=True)
        if suite in takes:
            return None
        return answer_open(packet[:4], request, 0 if suite in breaks else NO_MATCH)
    if packet[4] != 0:
        return None
    message = packet[14:]
    data = answer_command(message, names)
    if data is None:
        return None
    body = with_checksum(bytes([message[3], message[1] | 4])) + \
        with_checksum(bytes([message[0], message[4], message[5]]) + data)
    return packet[:13] + bytes([len(body)]) + body


def main() -> None:
    port, suites = int(sys.argv[1]), [numbers(words) for words in (sys.argv[2:] + [""])[:3]]
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
        server.bind(("127.0.0.1", port))
        print("ready", flush=True)
        while True:
            packet, client = server.recvfrom(1024)
            said = answer(packet, *suites)
            if said:
                server.sendto(said, client)


if __name__ == "__main__":
    main()
