# SPDX-License-Identifier: GPL-2.0-or-later
"""migration_relay: a TCP relay that holds qemu's migration stream at two points.

usage: migration_relay.py LISTEN-ADDRESS DESTINATION-ADDRESS PORT

It stops itself as soon as it listens. After SIGCONT it forwards the stream up to the command that
starts the VM on the destination in post-copy, and stops itself again. Each further SIGCONT lets one
chunk pass, because since 10.2 qemu stays in the state postcopy-device while a write blocks.
"""
import os
import re
import select
import signal
import socket
import sys
import threading

# QEMU_VM_COMMAND with MIG_CMD_PING, then with MIG_CMD_POSTCOPY_RUN (postcopy_start() in qemu).
# The ping has the value 3, or 0x42 since qemu 10.2.
POSTCOPY_RUN = re.compile(rb"\x08\0\x02\0\x04\0\0\0[\x03\x42]\x08\0\x05\0\0")
CHUNK = 4096


def accept_stream(server: socket.socket) -> socket.socket:
    """Skips the empty connection with which the agent checks that the address is reachable."""
    while True:
        connection, _ = server.accept()
        if connection.recv(1, socket.MSG_PEEK):
            return connection
        connection.close()


def forward(source: socket.socket, destination: socket.socket) -> bytes:
    """Forwards a chunk of the stream, and the replies before it, such as that for switchover-ack."""
    while True:
        is_reply = destination in select.select([source, destination], [], [])[0]
        sender, receiver = (destination, source) if is_reply else (source, destination)
        if not (data := sender.recv(CHUNK)):
            sys.exit("migration_relay: the migration has ended")
        receiver.sendall(data)
        if not is_reply:
            return data


def forward_until_postcopy(source: socket.socket, destination: socket.socket) -> None:
    recent = b""
    while not POSTCOPY_RUN.search(recent):
        recent = recent[-CHUNK:] + forward(source, destination)


def forward_requested_pages(server: socket.socket, address: tuple[str, int]) -> None:
    """With the capability postcopy-preempt they have a second connection, which the destination waits for."""
    source, _ = server.accept()
    destination = socket.create_connection(address)
    while data := source.recv(CHUNK):
        destination.sendall(data)


def main(listen_address: str, destination_address: str, port: str) -> None:
    server = socket.create_server((listen_address, int(port)))
    server.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 * CHUNK)
    os.kill(os.getpid(), signal.SIGSTOP)
    source = accept_stream(server)
    destination = socket.create_connection((destination_address, int(port)))
    threading.Thread(target=forward_requested_pages, args=(server, destination.getpeername()), daemon=True).start()
    forward_until_postcopy(source, destination)
    while True:
        os.kill(os.getpid(), signal.SIGSTOP)
        forward(source, destination)


if __name__ == "__main__":
    main(*sys.argv[1:])
