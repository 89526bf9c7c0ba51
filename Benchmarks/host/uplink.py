#!/usr/bin/env python3
"""What hearing ARP on an uplink costs the host's own traffic; `run` starts it.

The host talks to a peer through a bridge and its uplink, in turns with and without a socket like
the observer's. The observer itself opens one only where the kernel has VLAN-aware bridges. One
thread is both ends, so half of its processor time counts as the host's, and all that the socket
adds. Prints name=value lines, each the median of 1,001 rounds:

    uplink_small_ns      the host's processor time to receive and send 64 octets over TCP
    uplink_bulk_ns       the same for 32 KiB
    uplink_small_ratio   the first with the socket, divided by that without
    uplink_bulk_ratio    the same for the second
"""

import ctypes
import os
import pathlib
import socket
import statistics
import struct
import sys
import time

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Servers"))
import host_lab  # noqa: E402
from host_lab import ip  # noqa: E402

ROUNDS = 11 if os.environ.get("REST_SECONDS") == "0" else 1001
EXCHANGES = 200
SIZES = {"small": 64, "bulk": 32768}
SO_ATTACH_FILTER, SOL_PACKET, PACKET_IGNORE_OUTGOING, ETH_P_ALL = 26, 263, 23, 3
# As PortFilter.arp.
FILTER = [(0x28, 0, 0, 12), (0x15, 0, 1, 0x0806), (0x06, 0, 0, 42), (0x06, 0, 0, 0)]


def listener() -> socket.socket:
    made = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in FILTER))
    program = struct.pack("HP", len(FILTER), ctypes.addressof(code))
    made.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, program)
    made.setsockopt(SOL_PACKET, PACKET_IGNORE_OUTGOING, 1)
    return made


def connect() -> tuple[socket.socket, socket.socket]:
    """Both ends of a connection. This thread ends up in the peer's namespace."""
    server = socket.create_server(("10.20.0.2", 0))
    with open(f"{host_lab.NAMESPACES}/peer") as namespace:
        if ctypes.CDLL(None).setns(namespace.fileno(), 0) != 0:
            sys.exit("cannot enter the peer's namespace")
    ends = socket.create_connection(server.getsockname()), server.accept()[0]
    for end in ends:
        end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return ends


def nanoseconds(peer: socket.socket, host: socket.socket, size: int) -> float:
    data = bytearray(size)
    started = time.thread_time_ns()
    for _ in range(EXCHANGES):
        peer.sendall(data)
        host.recv_into(data, size, socket.MSG_WAITALL)
        host.sendall(data)
        peer.recv_into(data, size, socket.MSG_WAITALL)
    return (time.thread_time_ns() - started) / EXCHANGES


def main() -> None:
    host_lab.enter()
    ip(
        "netns add peer",
        "link add vmbr0 up type bridge forward_delay 0",
        "link add eno0 up master vmbr0 type veth peer name card netns peer",
        "address add 10.20.0.2/24 dev vmbr0",
    )
    ip("link set card up", "address add 10.20.0.3/24 dev card", inside="peer")
    listening, ends = listener(), connect()
    times = {(name, link): [] for name in SIZES for link in ("lo", "eno0")}
    for _ in range(ROUNDS):
        # On lo, no frame passes the socket.
        for link in ("lo", "eno0"):
            listening.bind((link, ETH_P_ALL))
            for name, size in SIZES.items():
                times[name, link].append(nanoseconds(*ends, size))
    for name in SIZES:
        print(f"uplink_{name}_ns={statistics.median(times[name, 'lo']) / 2:.0f}")
    for name in SIZES:
        pairs = zip(times[name, "lo"], times[name, "eno0"], strict=True)
        ratio = statistics.median(1 + (heard - plain) / (plain / 2) for plain, heard in pairs)
        print(f"uplink_{name}_ratio={ratio:.3f}")


main()
