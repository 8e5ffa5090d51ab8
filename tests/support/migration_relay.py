# SPDX-License-Identifier: GPL-2.0-or-later
"""migration_relay: a TCP relay that holds qemu's migration stream at two points.

usage: migration_relay.py LISTEN-ADDRESS DESTINATION-ADDRESS PORT

It stops itself as soon as it listens. After SIGCONT it forwards the stream up to the command that
starts the VM on the destination in post-copy, and stops itself again.
"""
import os
import re
import select
import signal
import socket
import sys

# QEMU_VM_COMMAND with MIG_CMD_PING, then with MIG_CMD_POSTCOPY_RUN (postcopy_start() in qemu).
# The ping has the value 3, or 0x42 since qemu 10.2, which stays in the state postcopy-device until it
# gets that pong (MIG_RP_MSG_PONG).
POSTCOPY_RUN = re.compile(rb"\x08\0\x02\0\x04\0\0\0([\x03\x42])\x08\0\x05\0\0")
PACKAGE_LOADED = b"\0\x02\0\x04\0\0\0\x42"
CHUNK = 4096


def accept_stream(server: socket.socket) -> socket.socket:
    """Skips the empty connection with which the agent checks that the address is reachable."""
    while True:
        connection, _ = server.accept()
        if connection.recv(1, socket.MSG_PEEK):
            return connection
        connection.close()


def forward(sender: socket.socket, receiver: socket.socket) -> bytes:
    data = sender.recv(CHUNK)
    if not data:
        sys.exit("migration_relay: the migration ended before post-copy")
    receiver.sendall(data)
    return data


def forward_until_postcopy(source: socket.socket, destination: socket.socket) -> None:
    """Replies too, because with the capability switchover-ack the source waits for one."""
    recent = replies = b""
    while not (command := POSTCOPY_RUN.search(recent)):
        if destination in select.select([source, destination], [], [])[0]:
            forward(destination, source)
        else:
            recent = recent[-CHUNK:] + forward(source, destination)
    while command[1] == PACKAGE_LOADED[-1:] and PACKAGE_LOADED not in replies:
        replies += forward(destination, source)


def main(listen_address: str, destination_address: str, port: str) -> None:
    server = socket.create_server((listen_address, int(port)))
    server.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 * CHUNK)
    os.kill(os.getpid(), signal.SIGSTOP)
    source = accept_stream(server)
    destination = socket.create_connection((destination_address, int(port)))
    forward_until_postcopy(source, destination)
    os.kill(os.getpid(), signal.SIGSTOP)


if __name__ == "__main__":
    main(*sys.argv[1:])
