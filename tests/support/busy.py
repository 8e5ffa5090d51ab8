#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""busy: a datagram relay (noise.py) to a BMC that for a while says that it cannot now. It changes
the first TIMES answers of a kind, which must be neither signed nor encrypted (auth=none, cipher=0):
busy or timeout, the power's state (completion code 0xC0 or 0xC3); slots, the request for a session.
Says the port that it listens on. Ends with standard input, and then says how many it has changed.
usage: busy.py PORT busy|timeout|slots TIMES"""
import sys

import noise

# The function and command of the answer, and its new completion code (IPMI 2.0, 5.2 and 22.17).
COMMANDS = {"busy": (1, 0x01, 0xc0), "timeout": (1, 0x01, 0xc3), "slots": (7, 0x3a, 0x81)}
RMCP_PLUS, SESSION_OPENED, NO_RESOURCES = 6, 0x11, 1


def refuse_session(answer):
    """As a BMC of IPMI 2.0 does (13.18): without the part on algorithms."""
    data = bytes([answer[16], NO_RESOURCES, 0, 0]) + answer[20:24]
    return answer[:14] + bytes([len(data), 0]) + data


def refuse(answer, kind):
    """What the BMC says instead, or None if the answer is of another kind."""
    plus = answer[4] == RMCP_PLUS
    if plus and answer[5] == SESSION_OPENED:
        return refuse_session(answer) if kind == "slots" else None
    head = 16 if plus else 14
    message = bytearray(answer[head:])
    function, command, code = COMMANDS[kind]
    if answer[4] not in (0, RMCP_PLUS) or (message[1] >> 2, message[5]) != (function, command):
        return None
    message[6] = code
    message[-1] = -sum(message[3:-1]) & 0xff
    return answer[:head] + bytes(message)


def main(port, kind, times):
    refused = 0

    def refuse_first(answer):
        nonlocal refused
        refusal = refuse(answer, kind) if refused < times else None
        refused += refusal is not None
        return [refusal or answer]

    noise.relay(port, refuse_first)
    print(refused, flush=True)


if __name__ == "__main__":
    main(int(sys.argv[1]), sys.argv[2], int(sys.argv[3]))
