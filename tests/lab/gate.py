# SPDX-License-Identifier: GPL-2.0-or-later
"""gate: the way into a node that has a kernel of its own, and out of it to the power switch: TCP
between the node and the process that holds its kernel. A caller sends a line of JSON (command,
environment, folder), then frames; the node answers with frames. A frame: its kind, the length of
its data (5 bytes, big endian), the data. When the caller goes away, its command is killed.
usage, on the machine's side: gate.py -- COMMAND..."""
from __future__ import annotations

import contextlib
import json
import os
import selectors
import signal
import socket
import struct
import sys
from collections.abc import Callable
from io import RawIOBase

HOST, NODE = "169.254.7.1", "169.254.7.2"
LENGTH = 30
LINK = "gate"
CARD = LINK, "02:00:a9:fe:07:02"  # the node's end: its tap, its hardware address
COMMANDS, POWER = 101, 102  # ports: the node's, the machine's
HEAD = struct.Struct(">BI")
INPUT, OUTPUT, ERROR, EXIT = range(4)
PIECE = 65536


def send(peer, kind, data):
    peer.sendall(HEAD.pack(kind, len(data)) + data)


def receive(peer, size):
    """Exactly so many bytes; raises ConnectionError if they do not come."""
    data = b""
    while len(data) < size:
        piece = peer.recv(size - len(data))
        if not piece:
            raise ConnectionError("the node is gone")
        data += piece
    return data


def receive_frame(peer):
    kind, size = HEAD.unpack(receive(peer, HEAD.size))
    return kind, receive(peer, size)


# In the node


def hand_in(peer: socket.socket, stdin: RawIOBase) -> None:
    """Takes one frame of input, and closes the command's input after the last one."""
    _, data = receive_frame(peer)
    with contextlib.suppress(OSError):
        if data and not stdin.closed:
            stdin.write(data)
            return
    stdin.close()


def hand_out(peer, outputs, events):
    """Sends what is there to be read now."""
    for fd in list(outputs):
        while fd in outputs:
            try:
                data = os.read(fd, PIECE)
            except BlockingIOError:
                break
            if data:
                send(peer, outputs[fd], data)
            else:
                events.unregister(fd)
                del outputs[fd]


def relay(peer: socket.socket, pid: int, stdin: RawIOBase, outputs: dict[int, int]) -> None:
    """Passes input and output on, until the command has ended. outputs: the kind of frame for each descriptor."""
    with open(os.pidfd_open(pid), "rb", buffering=0) as ended, selectors.DefaultSelector() as events:
        for fd in outputs:
            os.set_blocking(fd, False)
        for source in (*outputs, ended, peer):
            events.register(source, selectors.EVENT_READ)
        ready = []
        while ended not in ready:
            ready = [key.fileobj for key, _ in events.select()]
            if peer in ready:
                hand_in(peer, stdin)
            hand_out(peer, outputs, events)


def attend(peer: socket.socket) -> None:
    """Runs the command of one caller."""
    import subprocess  # not above, where each caller would load it too
    with peer.makefile("rb", buffering=0) as lines:
        job = json.loads(lines.readline())
    try:
        command = subprocess.Popen(job["command"], bufsize=0, cwd=job.get("folder") or "/", env=job["environment"],
                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                   start_new_session=True)
    except OSError as error:
        send(peer, ERROR, f"lab: cannot run '{job['command'][0]}': {error.strerror}\n".encode())
        send(peer, EXIT, b"127" if isinstance(error, FileNotFoundError) else b"126")
        return
    with command:
        try:
            relay(peer, command.pid, command.stdin, {command.stdout.fileno(): OUTPUT, command.stderr.fileno(): ERROR})
        except OSError:
            os.killpg(command.pid, signal.SIGKILL)
            raise
    send(peer, EXIT, str(command.returncode if command.returncode >= 0 else 128 - command.returncode).encode())


def forward(peer):
    """Hands one request to the machine's power switch, and its answer back."""
    with socket.create_connection((HOST, POWER)) as power:
        power.sendall(peer.recv(PIECE))
        while True:
            answer = power.recv(PIECE)
            if not answer:
                return
            peer.sendall(answer)


def listen(power_socket):
    """Where callers come in and requests to the power switch go out; for serve()."""
    out = socket.socket(socket.AF_UNIX)
    out.bind(power_socket)
    out.listen(16)
    return socket.create_server((NODE, COMMANDS), backlog=64), out


def answer(handler: Callable[[socket.socket], None], peer: socket.socket) -> None:
    with peer, contextlib.suppress(OSError, json.JSONDecodeError):  # the caller has gone away
        handler(peer)
        # Unread input would reset the connection, and the end of the answer could be lost.
        peer.shutdown(socket.SHUT_WR)
        while peer.recv(PIECE):
            pass


def serve(callers, requests):
    """Doesn't return: lets callers in, and requests to the power switch out. Each gets a thread, because
    a fork of Python costs more than most commands do under these kernels."""
    import threading
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    ways = selectors.DefaultSelector()
    ways.register(callers, selectors.EVENT_READ, attend)
    ways.register(requests, selectors.EVENT_READ, forward)
    while True:
        for way, _ in ways.select():
            with contextlib.suppress(OSError, RuntimeError):  # a node out of memory loses only this caller
                threading.Thread(target=answer, args=(way.data, way.fileobj.accept()[0])).start()


# On the machine's side


def around():
    """The words of `ip` that make the machine's end, a tap."""
    return (f"tuntap add dev {LINK} mode tap", f"addr add {HOST}/{LENGTH} dev {LINK}",
            f"link set dev {LINK} up")


def call(command, folder=None):
    """Runs a command in the node; its exit code."""
    node = socket.create_connection((NODE, COMMANDS))
    # A booted node that resets itself closes nothing, but refuses the first probe once it is back.
    node.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option, value in ((socket.TCP_KEEPIDLE, 10), (socket.TCP_KEEPINTVL, 10), (socket.TCP_KEEPCNT, 120)):
        node.setsockopt(socket.IPPROTO_TCP, option, value)
    job = {"command": command, "environment": dict(os.environ), "folder": folder}
    node.sendall(json.dumps(job).encode() + b"\n")
    events = selectors.DefaultSelector()
    events.register(node, selectors.EVENT_READ)
    try:
        events.register(0, selectors.EVENT_READ)
    except OSError:  # a file, which is always ready, or no input
        feed(node)
    while True:
        for key, _ in events.select():
            if key.fd == 0:
                data = os.read(0, PIECE)
                send(node, INPUT, data)
                if not data:
                    events.unregister(0)
                continue
            kind, data = receive_frame(node)
            if kind == EXIT:
                return int(data)
            write_all(kind, data)


def feed(node):
    """Sends all of an input that is a file."""
    try:
        while True:
            data = os.read(0, PIECE)
            send(node, INPUT, data)
            if not data:
                return
    except OSError:
        send(node, INPUT, b"")


def write_all(fd, data):
    while data:
        data = data[os.write(fd, data):]


def main(words, folder=None):
    if words[:1] == ["--"]:
        del words[0]
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    try:
        return call(words, folder)
    except (ConnectionError, OSError) as error:
        print(f"lab: the node's gate does not answer: {error}", file=sys.stderr)
        return 255


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
