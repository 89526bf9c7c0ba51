"""Frames as guests send them, and the guest's end of a tap to send them from."""

import fcntl
import os
import socket
import struct
from typing import NamedTuple

EVERYBODY = "ff:ff:ff:ff:ff:ff"
TUNSETIFF, TAP_WITHOUT_HEADER = 0x400454CA, 0x1002
REQUEST, REPLY = 1, 2


def octets(mac: str) -> bytes:
    return bytes.fromhex(mac.replace(":", ""))


def ethernet(source: str, kind: int, body: bytes, to: str = EVERYBODY) -> bytes:
    return octets(to) + octets(source) + struct.pack("!H", kind) + body


def tagged(frame: bytes, vlan: int) -> bytes:
    return frame[:12] + struct.pack("!HH", 0x8100, vlan) + frame[12:]


def arp(
    mac: str,
    sender: str,
    target: str,
    operation: int = REQUEST,
    inner: str = "",
    to: str = EVERYBODY,
) -> bytes:
    """`inner` is the sender's hardware address in the packet, if it is not the frame's."""
    body = struct.pack("!HHBBH", 1, 0x0800, 6, 4, operation) + octets(inner or mac)
    body += socket.inet_aton(sender) + bytes(6) + socket.inet_aton(target)
    return ethernet(mac, 0x0806, body, to)


def udp(mac: str, source: str, ports=(4000, 4000), body=bytes(20), ttl=64, to=EVERYBODY) -> bytes:
    head = struct.pack("!BBHIBBH", 0x45, 0, 28 + len(body), 0, ttl, 17, 0)
    head += socket.inet_aton(source) + bytes([255] * 4)
    total = sum(struct.unpack("!10H", head))
    total = (total & 0xFFFF) + (total >> 16)
    head = head[:10] + struct.pack("!H", ~(total + (total >> 16)) & 0xFFFF) + head[12:]
    return ethernet(mac, 0x0800, head + struct.pack("!4H", *ports, 8 + len(body), 0) + body, to)


def dhcp(client: str, options: bytes, given: str = "0.0.0.0") -> bytes:
    body = struct.pack("!4BI", 1, 1, 6, 0, 7) + bytes(8) + socket.inet_aton(given) + bytes(8)
    return body + octets(client) + bytes(202) + bytes([99, 130, 83, 99]) + options + b"\xff"


def lease_request(mac: str, address: str, more: bytes = b"") -> bytes:
    options = bytes([53, 1, 3, 50, 4]) + socket.inet_aton(address) + more
    return udp(mac, "0.0.0.0", (68, 67), dhcp(mac, options))


def lease_grant(server: str, client: str, address: str) -> bytes:
    options = bytes([53, 1, 5, 1, 4, 255, 255, 0, 0])
    return udp(server, "10.20.0.1", (67, 68), dhcp(client, options, address))


def duplicate_detection(mac: str, address: str) -> bytes:
    head = struct.pack("!IHBB", 6 << 28, 24, 58, 255) + bytes(32)
    message = bytes([135]) + bytes(7) + socket.inet_pton(socket.AF_INET6, address)
    return ethernet(mac, 0x86DD, head + message, "33:33:ff:00:00:01")


class Question(NamedTuple):
    """An ARP request that a guest gets."""

    to: str
    source: str
    vlan: int
    sender: str
    target: str

    @classmethod
    def of(cls, frame: bytes) -> "Question | None":
        vlan = 0
        if frame[12:14] == b"\x81\0":
            vlan, frame = int.from_bytes(frame[14:16], "big"), frame[:12] + frame[16:]
        if frame[12:22] != struct.pack("!HHHBBH", 0x0806, 1, 0x0800, 6, 4, REQUEST):
            return None
        addresses = map(socket.inet_ntoa, (frame[28:32], frame[38:42]))
        return cls(frame[:6].hex(":"), frame[6:12].hex(":"), vlan, *addresses)

    def answer(self) -> bytes:
        frame = arp(self.to, self.target, self.sender, REPLY, to=self.source)
        return tagged(frame, self.vlan) if self.vlan else frame


class Tap:
    """What QEMU holds of a tap. What is sent here comes from the guest."""

    def __init__(self, name: str):
        self.file = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
        fcntl.ioctl(self.file, TUNSETIFF, struct.pack("16sH", name.encode(), TAP_WITHOUT_HEADER))

    def send(self, *frames: bytes) -> None:
        for frame in frames:
            os.write(self.file, frame)

    def receive(self) -> list[bytes]:
        """The frames that wait for the guest."""
        frames = []
        try:
            while True:
                frames.append(os.read(self.file, 2048))
        except BlockingIOError:
            return frames

    def close(self) -> None:
        os.close(self.file)
