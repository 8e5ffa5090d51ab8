#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""downloads: clients that keep their connections through a balancer's addresses open: for each address
one that downloads a guest's file slowly, and one that asks for its counter each second. Each ends after
some seconds, and begins again. As a program it runs in the client's namespace until its standard input
ends, and tells of each connection when it opens and when it has ended.
usage: downloads.py SECONDS ADDRESS=HOST..."""
from __future__ import annotations

import json
import os
import socket
import subprocess
import sys
import threading
import time
from operator import ne

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lab"))
import asker  # noqa: E402  (found by the path above)

FILE, COUNTER = "/program", "/n"
LASTS_S = 12
PATIENCE_S = 10
PART = 16 << 10
ROOM = 32 << 10  # of a socket, so that the file is not in the client's kernel at once
HEAD_END = b"\r\n\r\n"


class Broken(Exception):
    """What came is not what should have."""


class Answer:
    """Of one request on a connection: its length, and as much of its body as came with the head."""

    def __init__(self, connection: socket.socket, host: str, path: str) -> None:
        connection.sendall(f"GET {path} HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
        got = b""
        while HEAD_END not in got:
            part = connection.recv(PART)
            if not part:
                raise Broken("closed")
            got += part
        head, _, self.body = got.partition(HEAD_END)
        status, *lines = head.decode("latin-1").lower().split("\r\n")
        if status.split()[1] != "200":
            raise Broken(status)
        self.length = int(dict(line.split(": ", 1) for line in lines)["content-length"])


class Stayer(threading.Thread):
    """One client."""

    first: dict[str, bytes] = {}  # host: its file, as it came first

    def __init__(self, lasts_s: float, address: str, host: str, path: str) -> None:
        super().__init__(daemon=True)
        self.lasts_s, self.address, self.host, self.path = lasts_s, address, host, path
        self.wrong = 0  # bytes of the last file that differed or were missing

    def tell(self, **found: object) -> None:
        asker.tell(t=time.time(), who=f"{self.address}{self.path}", **found)

    def download(self, connection: socket.socket) -> None:
        answer = Answer(connection, self.host, self.path)
        body, began = answer.body, time.monotonic()
        try:
            while len(body) < answer.length:
                part = connection.recv(PART)
                if not part:
                    raise Broken("closed")
                body += part
                time.sleep(max(0.0, began + self.lasts_s * len(body) / answer.length - time.monotonic()))
        finally:
            whole = self.first.setdefault(self.host, body) if len(body) == answer.length else \
                self.first.get(self.host, b"")
            self.wrong = answer.length - len(body) + (
                0 if whole.startswith(body) else sum(map(ne, whole, body)))
        if self.wrong:
            raise Broken(f"{self.wrong} bytes differ")

    def count(self, connection: socket.socket) -> None:
        began, last = time.monotonic(), -1
        while time.monotonic() < began + self.lasts_s:
            answer = Answer(connection, self.host, self.path)
            while len(answer.body) < answer.length:
                answer.body += connection.recv(PART) or b"closed"
            now = int(answer.body)
            if now < last:
                raise Broken(f"{now} after {last}")
            last = now
            time.sleep(1)

    def run(self) -> None:
        while True:
            self.wrong, why = 0, ""
            try:
                with socket.socket() as connection:
                    connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, ROOM)
                    connection.settimeout(PATIENCE_S)
                    connection.connect((self.address, 80))
                    self.tell(kind="open")
                    (self.download if self.path == FILE else self.count)(connection)
            except (OSError, ValueError, KeyError, Broken) as error:
                why = str(error) or type(error).__name__
            self.tell(kind="ended", why=why, wrong=self.wrong)
            time.sleep(1 if why else 0)


class Downloads:
    """The program, started by a lab. open: {who: since when}; broken: what each that did not end well
    told."""

    def __init__(self, lab: object, hosts: dict[str, str], lasts_s: float = LASTS_S) -> None:
        """hosts: {address: the host whose page is asked for through it}"""
        self.open: dict[str, float] = {}
        self.broken: list[dict] = []
        self.ended = 0
        self.streams = 2 * len(hosts)
        self.process = lab.popen("client", [sys.executable, "-B", os.path.abspath(__file__), str(lasts_s),
                                            *(f"{address}={host}" for address, host in hosts.items())],
                                 stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                                 start_new_session=True)
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self) -> None:
        for line in self.process.stdout:
            told = json.loads(line)
            if told["kind"] == "open":
                self.open[told["who"]] = told["t"]
                continue
            began = self.open.pop(told["who"], None)
            if told["why"] and began:
                self.broken.append({**told, "began": began})
            self.ended += not told["why"]

    def all_open(self, since: float = 0) -> bool:
        """Each client has a connection that it opened after that."""
        return len(self.open) == self.streams and min([*self.open.values()], default=0) > since

    def close(self) -> None:
        asker.end(self.process, self.reader)


def main() -> None:
    for words in sys.argv[2:]:
        address, _, host = words.partition("=")
        for path in (FILE, COUNTER):
            Stayer(float(sys.argv[1]), address, host, path).start()
    sys.stdin.read()


if __name__ == "__main__":
    main()
