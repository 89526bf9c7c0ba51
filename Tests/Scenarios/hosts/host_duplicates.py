#!/usr/bin/env python3
"""Duplicate addresses among network stacks of the kernel, and what the host sends to find them.

    host_duplicates.py guests | devices | unheard

In `guests`, guests come to the addresses of quiet devices, or move to a host without pipam. In
`devices`, two machines that are no guests have one address. `unheard` has a scan without listening.
The agent's clock jumps ahead. Prints a line for each check.
"""

import contextlib
import json
import socket
import subprocess
import sys
import threading

sys.dont_write_bytecode = True
import guest_frames  # noqa: E402
import home_lab  # noqa: E402
import host_lab  # noqa: E402
from home_lab import NETWORK, Guest, Home  # noqa: E402
from home_network import GATEWAY  # noqa: E402
from rig.waiting import becomes, check, stays, wait  # noqa: E402

HOST = "192.168.1.2"
NETWORKS = f"""\
[network.lan]
prefix = "{NETWORK}"
gateway = "{GATEWAY}"
bridge = "vmbr0"
[network.far]
prefix = "192.168.2.0/24"
bridge = "vmbr0"
"""
ALL_PROTOCOLS = 3


class Capture:
    """The ARP requests that leave on any of the host's links."""

    def __init__(self):
        # The link, the MAC address that it went to, the sender's address, and the target's.
        self.requests: list[tuple[str, str, str, str]] = []
        wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ALL_PROTOCOLS))
        wire.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 22)
        threading.Thread(target=self.capture, args=(wire,), daemon=True).start()

    def capture(self, wire: socket.socket) -> None:
        while True:
            # A link may go before its name is looked up.
            with contextlib.suppress(OSError):
                frame, (link, _, kind, *_) = wire.recvfrom(60)
                if kind == socket.PACKET_OUTGOING and frame[12:14] + frame[21:22] == b"\x08\x06\1":
                    ends = map(socket.inet_ntoa, (frame[28:32], frame[38:42]))
                    self.requests.append((link, frame[:6].hex(":"), *ends))

    def asked(self, address: str) -> set[str]:
        """To whom the host has sent requests for an address on the bridge."""
        return {to for link, to, _, one in self.requests if (link, one) == ("vmbr0", address)}

    def check_senders(self) -> None:
        senders = {(link, sender) for link, _, sender, _ in self.requests}
        own = {sender for link, sender in senders if link == "vmbr0"}
        check("on the bridge, the host asks from its own address", own, {HOST})
        check("nothing is sent from 0.0.0.0", [one for one in senders if "0.0.0.0" in one], [])


def start(home: Home, settings: str = home_lab.LISTENING) -> Capture:
    capture = Capture()
    home.fake_clock()
    home.start_pipam(settings + NETWORKS)
    return capture


def duplicates(home: Home) -> dict[str, str]:
    """The notices of duplicate addresses, by address."""
    return {text.split()[0]: text for text in home.notices("address_used_by_device")}


def told(home: Home) -> set[str]:
    return set(duplicates(home))


def names(home: Home, address: str, *words: str) -> bool:
    return all(word in duplicates(home).get(address, "") for word in words)


def guests(home: Home) -> None:
    capture = start(home)
    taken, replaced, heard, far = "192.168.1.60", "192.168.1.61", "192.168.1.62", "192.168.2.60"
    printer = home.known(taken)
    machine = Guest(home, 103, "qemu").start()
    machine.ip(f"address add {heard}/24 dev eth0")
    machine.talk(heard)
    becomes("a VM is heard", machine.answer, [heard])
    machine.kill("talk")
    home.jump(60)
    old = home.known(replaced)
    old.ip("address flush dev eth0")
    home.container(101, replaced)
    becomes("a device that was replaced is asked", lambda: capture.asked(replaced), {old.mac})
    stays("and is no duplicate", lambda: told(home), set(), 5)
    wiki = home.container(100, taken)
    becomes("a quiet printer is one", lambda: names(home, taken, wiki.mac, printer.mac))
    check("it alone was asked", capture.asked(taken), {printer.mac})
    twin = home.known(heard)
    becomes("so is a device beside a heard VM", lambda: names(home, heard, machine.mac, twin.mac))
    home.type("pipamctl network scan lan")
    check("a scan keeps both", told(home), {taken, heard})
    home.container(102, far)
    home.known(far)
    three = {taken, heard, far}
    becomes("where the host has no address, hearing is enough", lambda: told(home), three)
    twin.ip("address flush dev eth0")
    home.stop_pipam()
    home.jump(11)
    home.start_pipam(home_lab.LISTENING + NETWORKS)
    becomes("ten minutes and a restart leave the one that answers", lambda: told(home), {taken})
    home.jump(60)
    stays("so does an hour", lambda: told(home), {taken}, 8)
    printer.ip("address flush dev eth0")
    home.jump(10)
    becomes("it ends when the printer has left", lambda: told(home), set())
    check("nothing was asked in the other network", capture.asked(far), set())
    moving(home)
    short_life(home)
    capture.check_senders()


def short_life(home: Home) -> None:
    """A guest comes and goes between two polls, so that the API never lists it."""
    # The next full collection is then far off.
    home.host.ctl("collect", status=(0, 2))
    home.put_container(113, "bridge=vmbr0,ip=192.168.1.113/24")
    wait("g113 is known", lambda: home.host.guest(113))
    home.host.files.remove(113)
    home.host.files.tell()
    becomes("g113 is destroyed", lambda: home.host.guest(113)["is_gone"], seconds=25)


def moving(home: Home) -> None:
    """The host's kernel remembers two destroyed guests, of which one runs elsewhere."""
    moved, dead = (home.container(vmid, f"192.168.1.{vmid}") for vmid in (110, 111))
    for guest in (moved, dead):
        subprocess.run(["busybox", "ping", "-c1", guest.address], check=True, capture_output=True)
        guest.stop()
        home.tell_api(do="destroy", vmid=guest.vmid)
        home.host.files.remove(guest.vmid)
        home.host.files.tell()
    home.device(moved.address, mac=moved.mac)
    for guest in (moved, dead):
        becomes(f"{guest.name} is destroyed", lambda one=guest: "destroyed" in one.show())
    line = f"pipamctl address claim lan --key new --range {moved.address}-{dead.address} --json"
    answer = json.loads(home.type(line))
    found = (answer["claim"]["address"], answer.get("warning"))
    check("a claim passes the destroyed guest that answers", found, (dead.address, None))
    check("which is a device", home.devices_at(moved.address), {moved.mac})
    home.known("192.168.1.112", mac=dead.mac)


def two_nics(home: Home, capture: Capture, first: str, second: str) -> None:
    """Linux answers for both addresses on both NICs, and sends from both on the first."""
    server, mac = home.device(first), "02:00:00:00:02:01"
    host_lab.ip(
        f"link add second type veth peer name eth1 address {mac} netns {server.name}",
        "link set second master vmbr0 up",
    )
    server.ip("link set eth1 up", f"address add {second}/24 dev eth1")
    home.hear(server, first)
    home.hear(server, second, "eth1", mac)
    home.hear(server, second)
    becomes("both NICs are asked for the other address", lambda: mac in capture.asked(first))


def devices(home: Home) -> None:
    capture = start(home)
    named, plain, shared, passed = (f"192.168.1.{last}" for last in range(70, 74))
    two_nics(home, capture, "192.168.1.80", "192.168.1.200")
    home.known(shared)
    home.known(shared, mac="00:00:5e:00:01:07")
    home.known(passed).ip("address flush dev eth0")
    home.known(passed)
    becomes("both holders of a lease are asked", lambda: len(capture.asked(passed)), 2)
    stays("two NICs, a virtual router and a successor are none", lambda: told(home), set(), 5)
    home.hear(home.router, GATEWAY)
    rival = home.known(GATEWAY)
    becomes("two routers are", lambda: names(home, GATEWAY, home.router.mac, rival.mac, "gateway"))
    host_lab.ip(f"neighbour replace {GATEWAY} dev vmbr0 lladdr {home.router.mac} nud reachable")
    before = len(capture.requests)
    home.jump(6)
    again = ("vmbr0", rival.mac, HOST, GATEWAY)
    becomes("they are asked again", lambda: again in capture.requests[before:])
    line = ["ip", "neighbour", "show", GATEWAY, "dev", "vmbr0"]
    kept = home.router.mac.encode()
    becomes("the host keeps its router", lambda: kept in subprocess.check_output(line))
    nas = home.device(named)
    home.type(f"pipamctl address add {named} --name nas --mac {nas.mac}")
    twin = home.known(named)
    becomes("a named device has a twin", lambda: names(home, named, nas.mac, twin.mac, "entry nas"))
    check("nobody else was asked", guest_frames.EVERYBODY in capture.asked(named), False)
    quiet = [home.device(plain).mac for _ in range(2)]
    rival.ip("address flush dev eth0")
    home.type("pipamctl network scan lan")
    check("a scan finds two quiet devices", names(home, plain, *quiet), True)
    check("and ends what is over", told(home), {named, plain})
    repeating(home)
    capture.check_senders()


def repeating(home: Home) -> None:
    """A Wi-Fi repeater lends its MAC address to a camera, and then to twenty phones."""
    camera, *phones = (f"192.168.1.{last}" for last in range(120, 141))
    repeater = home.hear(home.device(camera, *phones), camera)
    for phone in phones:
        repeater.spawn(phone, f"busybox arping -q -b -I eth0 -s {phone} 192.168.1.254")
    becomes("the phones are heard", lambda: all(map(home.devices_at, phones)))
    home.type("pipamctl network scan lan")
    check("a repeater is no proxy", "too_many_devices" in home.codes(), False)
    given = home.type(f"pipamctl address claim lan --key new --range {camera}-192.168.1.141")
    check("and a claim passes its clients", "192.168.1.141" in given, True)
    for phone in phones:
        repeater.kill(phone)


def unheard(home: Home) -> None:
    capture = start(home, "")
    home.device(GATEWAY)
    becomes("the host's links are known", lambda: "vmbr0" in home.type("pipamctl topology"))
    home.type("pipamctl network scan lan")
    check("a scan finds two routers", told(home), {GATEWAY})
    capture.check_senders()
    capture.requests.clear()
    home.jump(11)
    becomes("the notice lasts ten minutes", lambda: told(home), set())
    stays("and nobody is asked again", lambda: capture.asked(GATEWAY), set(), 6)


if __name__ == "__main__":
    home_lab.run({"guests": guests, "devices": devices, "unheard": unheard})
