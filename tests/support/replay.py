#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""replay: what somebody who lacks the key of fence_xvm gets by requests that he has heard. usage:
hear LINK FILE                    writes each request that comes by LINK to FILE
send FILE ADDRESS                 sends the requests for "off" that came from ADDRESS again, from there
multicast FILE ADDRESS            the same; ringd's challenge is put to ringd itself
tcp FILE ADDRESS HOST OTHER-HOST  the same over TCP; HOST's challenge is put to OTHER-HOST
fence_virt's requests have the ADDRESS 0.0.0.0. The last two print how far they came."""
from __future__ import annotations

import os
import socket
import sys

PORT, GROUP, SIZE, CHALLENGE = 1229, "225.0.0.12", 176, 64
IPV4, TCP, UDP, OFF = 0x0800, 6, 17, 1
ADDRESS, SEQUENCE = slice(68, 72), slice(104, 108)  # in a request
WAIT = 6  # seconds; ringd closes a connection after five


def payload(packet: bytes) -> bytes:
    """Of an IPv4 packet to fence_xvm's port."""
    head = (packet[0] & 15) * 4
    if int.from_bytes(packet[head + 2:head + 4], "big") != PORT:
        return b""
    if packet[9] == UDP:
        return packet[head + 8:]
    return packet[head + (packet[head + 12] >> 4) * 4:] if packet[9] == TCP else b""


def hear(link: str, path: str) -> None:
    ends = [socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(IPV4))]
    ends[0].bind((link, IPV4))
    try:
        ends.append(socket.create_server(("", PORT)))  # fence_virt sends only to who listens
    except OSError:
        pass  # ringd does
    with open(path, "wb", buffering=0) as file:
        while True:
            request = payload(ends[0].recv(2000))
            if len(request) == SIZE:
                file.write(request)


def read(path: str, address: str) -> list[bytes]:
    """One packet of each request for "off" from this address."""
    with open(path, "rb") as file:
        heard = list(iter(lambda: file.read(SIZE), b""))
    return list({one[SEQUENCE]: one for one in heard
                 if one[0] == OFF and one[ADDRESS] == socket.inet_aton(address)}.values())


def send(path: str, address: str) -> None:
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as end:
        end.bind((address, 0))
        for request in read(path, address):
            end.sendto(request, (GROUP, PORT))


def ask(end: socket.socket, words: bytes, size: int) -> bytes:
    """What comes back, or nothing if the connection ends before."""
    answer = b""
    try:
        end.sendall(words)
        while len(answer) < size and (part := end.recv(size - len(answer))):
            answer += part
    except OSError:
        pass
    return answer if len(answer) == size else b""


def reflect(first: socket.socket, second: socket.socket) -> str:
    answer = ask(first, os.urandom(CHALLENGE), 2 * CHALLENGE)
    if not answer:
        return "the request is refused"
    answer = ask(second, answer[CHALLENGE:], 2 * CHALLENGE)
    if not answer:
        return "the challenge is refused"
    result = ask(first, answer[:CHALLENGE], 1)
    return f"served: {result[0]}" if result else "the response is refused"


def by_multicast(path: str, address: str) -> str:
    with socket.create_server((address, PORT)) as listener:
        listener.settimeout(WAIT)
        send(path, address)
        try:
            ends = [listener.accept()[0] for _ in range(2)]
        except TimeoutError:
            return "the request is refused"
        for end in ends:
            end.settimeout(WAIT)
        return reflect(*ends)


def by_tcp(path: str, address: str, *hosts: str) -> str:
    ends = [socket.create_connection((host, PORT), WAIT) for host in hosts]
    for end, request in zip(ends, read(path, address)):
        end.sendall(request)
    return reflect(*ends)


if __name__ == "__main__":
    verb, *words = sys.argv[1:]
    if verb in ("hear", "send"):
        {"hear": hear, "send": send}[verb](*words)
    else:
        print({"multicast": by_multicast, "tcp": by_tcp}[verb](*words))
