# SPDX-License-Identifier: GPL-2.0-or-later
"""flash: writes a file of UEFI variables as OVMF does, and stops where a real one cannot be stopped.

    flash.py FILE add TEXT...     appends a variable for each text
    flash.py FILE tear TEXT       the same, but stops before the variable is valid
    flash.py FILE gap TEXT        appends a variable behind one that a live migration has lost
    flash.py FILE compact BYTES   begins a compaction, and stops after writing back BYTES
    flash.py FILE resume          completes that compaction
    flash.py FILE steady          appends a variable every 5 ms, until it is killed
    flash.py FILE fill            leaves no free space, so that the firmware has to compact
"""
import os
import struct
import sys
import time

STORE_END, QUEUE, SPARE = 0x40000, 0x41020, 0x42000  # in OVMF_VARS_4M.fd
HEADER = struct.Struct("<HBBI28xII16s")
NAME = "Test\0".encode("utf-16-le")
ADDED, HEADER_ONLY, DELETED = 0x3F, 0x7F, 0x3C


def find_end(flash):
    data, at = os.pread(flash, STORE_END, 0), 100
    while data[at:at + 2] == b"\xaa\x55":
        *_, name, size, _ = HEADER.unpack_from(data, at)
        at += (HEADER.size + name + size + 3) // 4 * 4
    return at


def append(flash, data, state=ADDED, at=None):
    """Returns the offset of the next variable."""
    at = at or find_end(flash)
    os.pwrite(flash, HEADER.pack(0x55AA, 0xFF, 0, 7, len(NAME), len(data), b"relevo's tests.."), at)
    os.pwrite(flash, bytes([HEADER_ONLY]), at + 2)
    os.pwrite(flash, NAME + data, at + HEADER.size)
    os.pwrite(flash, bytes([state]), at + 2)
    return at + (HEADER.size + len(NAME) + len(data) + 3) // 4 * 4


def compact(flash, written):
    store = os.pread(flash, STORE_END, 0)
    os.pwrite(flash, struct.pack("<B23xQQ", 0xFC, 1, 0), QUEUE)
    os.pwrite(flash, struct.pack("<B7xQQQq", 0xFF, 0, 72, STORE_END - 72, -SPARE), QUEUE + 40)
    os.pwrite(flash, store, SPARE)
    os.pwrite(flash, b"\xfd", QUEUE + 40)
    os.pwrite(flash, b"\xff" * STORE_END, 0)
    os.pwrite(flash, store[:written], 0)


def resume(flash):
    os.pwrite(flash, os.pread(flash, STORE_END, SPARE), 0)
    os.pwrite(flash, b"\xf9", QUEUE + 40)
    os.pwrite(flash, b"\xf8", QUEUE)
    os.pwrite(flash, b"\xff" * STORE_END, SPARE)


def main(path, action, *arguments):
    flash = os.open(path, os.O_RDWR)
    if action in ("add", "tear"):
        for text in arguments:
            append(flash, text.encode(), ADDED if action == "add" else HEADER_ONLY)
    elif action == "gap":
        append(flash, arguments[0].encode(), at=find_end(flash) + HEADER.size + 16)
    elif action == "compact":
        compact(flash, int(arguments[0]))
    elif action == "resume":
        resume(flash)
    elif action == "steady":
        at = find_end(flash)
        while at < STORE_END - 100:
            at = append(flash, b"steady", at=at)
            time.sleep(0.005)
    elif action == "fill":
        while find_end(flash) < STORE_END - 200:
            append(flash, b"x" * min(4000, STORE_END - 180 - find_end(flash)), DELETED)
    else:
        sys.exit(__doc__)


main(*sys.argv[1:])
