#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""visitors: the clients of an address that moves. Some open a connection, ask once and go, RATE a second;
others keep theirs open, and ask again and again, or once at the beginning and once at the end. The server
answers with its node's name and what it was sent. usage: visitors.py RATE OPEN ADDRESS... Runs until its
standard input ends; then it prints what has happened, as JSON. A line on standard input is answered by one
with what is so up to now."""
from __future__ import annotations

import json
import os
import secrets
import select
import socket
import struct
import sys
import threading
import time
from collections import Counter

PORT = 80
PATIENCE_S = int(os.environ.get("VISITORS_PATIENCE") or 5)
LONG_S = 0.1  # who waits longer until it is connected has noticed something
# Closed by a reset: no port is kept for a minute.
AT_ONCE = struct.pack("ii", 1, 0)
HEAD_END = b"\r\n\r\n"


def request(token: str) -> bytes:
    return f"GET / HTTP/1.1\r\nHost: visitors\r\nX-Token: {token}\r\n\r\n".encode()


def parse(answer: bytes) -> str | None:
    """The body of a whole answer."""
    head, end, body = answer.partition(HEAD_END)
    lengths = [int(line.split(b":")[1]) for line in head.lower().split(b"\r\n")
               if line.startswith(b"content-length:")]
    return body.decode() if end and lengths and len(body) >= lengths[0] else None


def family(address: str) -> socket.AddressFamily:
    return socket.AF_INET6 if ":" in address else socket.AF_INET


class Guests:
    """Those who come and go. What they waited while this program did not run, as on a machine with other
    work, does not count."""

    def __init__(self, addresses: list[str], rate: int) -> None:
        self.addresses, self.rate = addresses, rate
        self.poll = select.epoll()
        self.waiting: dict[int, tuple[socket.socket, float, bytearray]] = {}
        self.own = 0.0  # seconds by which it was woken too late
        self.count = self.failed = self.waited = 0
        self.slowest = self.answered = self.late = 0.0
        self.why: Counter[str] = Counter()
        self.nodes: Counter[str] = Counter()
        self.over = False

    def come(self) -> None:
        address = self.addresses[self.count % len(self.addresses)]
        self.count += 1
        guest = socket.socket(family(address), socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        guest.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, AT_ONCE)
        error = guest.connect_ex((address, PORT))
        self.waiting[guest.fileno()] = guest, time.monotonic() - self.own, bytearray()
        self.poll.register(guest.fileno(), select.EPOLLOUT)
        if error not in (0, 115):
            self.leave(guest.fileno(), os.strerror(error))

    def leave(self, number: int, why: str | None = None) -> None:
        guest, began, _ = self.waiting.pop(number)
        waited = time.monotonic() - self.own - began
        self.answered = max(self.answered, waited)
        if why:
            self.slowest = max(self.slowest, waited)
            self.failed += 1
            self.why[why] += 1
        self.poll.unregister(number)
        guest.close()

    def attend(self, number: int, event: int) -> None:
        guest, began, answer = self.waiting[number]
        try:
            if event & select.EPOLLOUT:
                error = guest.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
                if error:
                    raise OSError(error, os.strerror(error))
                waited = time.monotonic() - self.own - began
                self.slowest = max(self.slowest, waited)
                self.waited += waited > LONG_S
                guest.send(request("guest"))
                self.poll.modify(number, select.EPOLLIN)
                return
            part = guest.recv(65536)
            answer += part
            body = parse(bytes(answer))
            if body is not None:
                self.nodes[body.split()[0]] += 1
                self.leave(number)
            elif not part:
                self.leave(number, "closed too early")
        except OSError as error:
            self.leave(number, error.strerror or str(error))

    def run(self) -> None:
        due = time.monotonic()
        while not self.over or self.waiting:
            now = time.monotonic()
            while due <= now and not self.over:
                self.come()
                due = max(due + 1 / self.rate, now - 0.01)
            began = time.monotonic()
            events = self.poll.poll(max(0.0, due - began))
            late = max(0.0, time.monotonic() - max(due, began) - 0.002)
            self.own += late
            self.late = max(self.late, late)
            for number, event in events:
                self.attend(number, event)
            for number in [number for number, (_, began, _) in self.waiting.items()
                           if now - self.own - began > PATIENCE_S]:
                self.leave(number, "no answer")


class Resident(threading.Thread):
    """One who stays. It is silent for `pause_s` after each answer."""

    def __init__(self, address: str, pause_s: float) -> None:
        super().__init__(daemon=True)
        self.address, self.pause_s = address, pause_s
        self.over = threading.Event()
        self.connected = threading.Event()
        self.node = self.why = ""
        self.asked = 0
        self.slowest = 0.0

    def ask(self, connection: socket.socket) -> None:
        token, answer, body = secrets.token_hex(2000), b"", None
        began = time.monotonic()
        connection.sendall(request(token))
        while body is None:
            part = connection.recv(65536)
            if not part:
                raise OSError("closed")
            answer += part
            body = parse(answer)
        node, echo = body.split()
        if echo != token or node != (self.node or node):
            raise OSError(f"another answer, from {node}")
        self.node = node
        self.asked += 1
        self.slowest = max(self.slowest, time.monotonic() - began)
        self.connected.set()

    def run(self) -> None:
        try:
            with socket.create_connection((self.address, PORT), PATIENCE_S) as connection:
                connection.settimeout(PATIENCE_S)
                self.ask(connection)
                while not self.over.wait(self.pause_s):
                    self.ask(connection)
                self.ask(connection)
        except OSError as error:
            self.why = str(error)
            self.connected.set()


def say(guests: Guests, residents: list[Resident]) -> None:
    print(json.dumps({
        "new": guests.count, "failed": guests.failed, "waited": guests.waited,
        "slowest_ms": round(1000 * guests.slowest), "answered_ms": round(1000 * guests.answered),
        "late_ms": round(1000 * guests.late), "why": guests.why, "nodes": guests.nodes,
        "open": len(residents), "cut": sum(bool(one.why) for one in residents),
        "cut_why": Counter(one.why for one in residents if one.why),
        "open_nodes": Counter(one.node for one in residents),
        "stalled_ms": round(1000 * max((one.slowest for one in residents), default=0)),
        "asked": sum(one.asked for one in residents)}), flush=True)


def main() -> None:
    rate, count, addresses = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3:]
    residents = [Resident(addresses[number % len(addresses)], (0.02, 3600)[number // 2 % 2])
                 for number in range(count)]
    for one in residents:
        one.start()
    for one in residents:
        one.connected.wait()
    guests = Guests(addresses, rate)
    runner = threading.Thread(target=guests.run, daemon=True)
    runner.start()
    say(guests, residents)
    for _ in sys.stdin:
        say(guests, residents)
    for one in residents:
        one.over.set()
    for one in residents:
        one.join()
    guests.over = True
    runner.join()
    say(guests, residents)


if __name__ == "__main__":
    main()
