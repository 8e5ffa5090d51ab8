# SPDX-License-Identifier: GPL-2.0-or-later
"""outlets: a switched socket with the command line of APC's firmware 6, by telnet, as far as fence_apc
needs it. Runs in the lab's client; what it switches is noted in the lab's folder, in the file switched.
usage: outlets.py NODE...   (those of the outlets 1, 2, ...)"""
from __future__ import annotations

import re
import socketserver
import sys
import time

import chassis

LOGIN = ("apc", "pass-w0rd")
TELNET = re.compile(rb"\xff[\xfb-\xfe].|\0", re.S)  # its options, which nobody needs here
VERBS = {"olOn": "on", "olOff": "off"}


class Session(socketserver.BaseRequestHandler):
    typed = b""

    def ask(self, prompt: str) -> str:
        self.request.sendall(prompt.encode())
        while not (line := re.match(rb"[\r\n]*([^\r\n]+)[\r\n]", self.typed)):
            piece = self.request.recv(256)
            if not piece:
                raise EOFError
            self.typed = TELNET.sub(b"", self.typed + piece)
        self.typed = self.typed[line.end():]
        return line[1].decode()

    def serve(self, nodes: dict[str, str]) -> None:
        user = self.ask("User Name : ")
        self.request.sendall(b"\r\n")
        time.sleep(0.2)  # fence_apc takes the first piece for the echo
        if (user, self.ask("Password  : ")) != LOGIN:
            return
        said = "Network Management Card AOS v6.5.6\r\n"
        while (words := self.ask(f"\r\n{said}apc>").split())[0] in ("olStatus", *VERBS):
            if words[0] in VERBS:
                with open(f"{chassis.LAB}/switched", "a") as file:
                    print(VERBS[words[0]], nodes[words[1]], file=file)
                chassis.ask(VERBS[words[0]], nodes[words[1]])
            said = "".join(f" {number}: {node}: {chassis.ask('status', node).title()}\r\n"
                           for number, node in nodes.items())

    def handle(self) -> None:
        try:
            self.serve({str(number): node for number, node in enumerate(sys.argv[1:], 1)})
        except EOFError:
            pass


if __name__ == "__main__":
    socketserver.ThreadingTCPServer(("", 23), Session).serve_forever()
