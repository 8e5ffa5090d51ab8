# SPDX-License-Identifier: GPL-2.0-or-later
"""time_server: answers SNTP requests (RFC 4330) with this machine's time, for the hosts of a lab.
usage: time_server.py ADDRESS"""
import socket
import struct
import sys
import time

SECONDS_BEFORE_1970 = 2208988800

server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind((sys.argv[1], 123))
while True:
    request, client = server.recvfrom(512)
    now = struct.pack("!Q", int((time.time() + SECONDS_BEFORE_1970) * 2**32))
    # Version 4, server, stratum 1; then the reference, originate, receive and transmit times.
    server.sendto(b"\x24\x01\x06\xec" + bytes(8) + b"LOCL" + now + request[40:48] + now + now, client)
