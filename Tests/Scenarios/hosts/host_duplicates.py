#!/usr/bin/env python3
"""Duplicate addresses among network stacks of the kernel, and what the host sends to find them.

    host_duplicates.py guests | devices | unheard

In `guests`, guests come to the addresses of quiet devices, or move to a host without pipam. In
`devices`, two machines that are no guests have one address. `unheard` has a scan without listening.
The agent's clock jumps ahead. Prints a line for each check.
"""

import contextlib
import json
import os
import socket
import subprocess
import sys
import threading
import time

sys.dont_write_bytecode = True
import guest_frames  # noqa: E402
import home_lab  # noqa: E402
import host_lab  # noqa: E402
from fake_clock import FAKETIME  # noqa: E402
from home_lab import NETWORK, Guest, Home, becomes, stays  # noqa: E402
from home_network import GATEWAY, Stack  # noqa: E402
from host_lab import check  # noqa: E402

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


class Lab:
    """Starts pipam with a clock that can jump, and captures the ARP frames on all of its links."""

    def __init__(self, home: Home, settings: str = home_lab.LISTENING):
        self.home, self.ahead, self.count = home, 0, 0
        self.clock = home.host.directory / "clock"
        # The link, the MAC address that it went to, the sender's address, and the target's.
        self.requests: list[tuple[str, str, str, str]] = []
        wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ALL_PROTOCOLS))
        wire.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 22)
        threading.Thread(target=self.capture, args=(wire,), daemon=True).start()
        self.jump(0)
        home.host.start_agent = self.start_agent
        home.start_pipam(settings + NETWORKS)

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

    def start_agent(self) -> None:
        host = self.home.host
        clock = {
            "LD_PRELOAD": FAKETIME,
            "FAKETIME_TIMESTAMP_FILE": str(self.clock),
            "FAKETIME_CACHE_DURATION": "1",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        }
        line = ["env", host_lab.PROGRAMS / "pipam", "run", "--config", host.configuration]
        with open(host.directory / "pipam.log", "ab") as log:
            host.agent = subprocess.Popen(line, env=os.environ | clock, stdout=log, stderr=log)

    def jump(self, minutes: int) -> None:
        self.ahead += 60 * minutes
        self.home.tell_api(do="clock", seconds=self.ahead)
        self.clock.with_suffix(".new").write_text(f"+{self.ahead}")
        self.clock.with_suffix(".new").rename(self.clock)
        # libfaketime reads the file once a second.
        time.sleep(2 if minutes else 0)

    def device(self, *addresses: str, mac: str = "") -> Stack:
        """A device that says nothing by itself."""
        self.count += 1
        mac = mac or f"02:00:00:00:01:{self.count:02x}"
        device = Stack(f"d{self.count}", mac, self.home.host.directory)
        device.plug_in(f"eno{self.count}")
        device.ip(*(f"address add {address}/24 dev eth0" for address in addresses))
        return device

    def devices(self, address: str) -> set[str]:
        rows = json.loads(self.home.type(f"pipamctl search {address} --json"))["addresses"]
        rows = [row for row in rows if row["address"] == address]
        uses = [use for row in rows for use in [row.get("holder"), *row["others"]] if use]
        return {use["mac"] for use in uses if use["kind"] == "device"}

    def hear(self, device: Stack, address: str, link: str = "eth0", mac: str = "") -> Stack:
        device.spawn("talk", f"busybox arping -q -b -I {link} -s {address} 192.168.1.254")
        becomes(f"{address} is heard", lambda: (mac or device.mac) in self.devices(address))
        device.kill("talk")
        return device

    def known(self, address: str, mac: str = "") -> Stack:
        return self.hear(self.device(address, mac=mac), address)

    def container(self, vmid: int, address: str) -> Guest:
        guest = Guest(self.home, vmid, "lxc", [f"ip={address}/24"]).start()
        guest.ip(f"address add {address}/24 dev eth0")
        becomes(f"{guest.name} runs", guest.status, "running")
        return guest

    def notices(self) -> dict[str, str]:
        notices = self.home.ask("/v1/status").get("notices", [])
        texts = [one["message"] for one in notices if one["code"] == "address_used_by_device"]
        return {text.split()[0]: text for text in texts}

    def told(self) -> set[str]:
        return set(self.notices())

    def names(self, address: str, *words: str) -> bool:
        return all(word in self.notices().get(address, "") for word in words)


def guests(home: Home) -> None:
    lab = Lab(home)
    taken, replaced, heard, far = "192.168.1.60", "192.168.1.61", "192.168.1.62", "192.168.2.60"
    printer = lab.known(taken)
    machine = Guest(home, 103, "qemu").start()
    machine.ip(f"address add {heard}/24 dev eth0")
    machine.talk(heard)
    becomes("a VM is heard", machine.answer, [heard])
    machine.kill("talk")
    lab.jump(60)
    old = lab.known(replaced)
    old.ip("address flush dev eth0")
    lab.container(101, replaced)
    becomes("a device that was replaced is asked", lambda: lab.asked(replaced), {old.mac})
    stays("and is no duplicate", lab.told, set(), 5)
    wiki = lab.container(100, taken)
    becomes("a quiet printer is one", lambda: lab.names(taken, wiki.mac, printer.mac))
    check("it alone was asked", lab.asked(taken), {printer.mac})
    twin = lab.known(heard)
    becomes("so is a device beside a heard VM", lambda: lab.names(heard, machine.mac, twin.mac))
    home.type("pipamctl network scan lan")
    check("a scan keeps both", lab.told(), {taken, heard})
    lab.container(102, far)
    lab.known(far)
    becomes("where the host has no address, hearing is enough", lab.told, {taken, heard, far})
    twin.ip("address flush dev eth0")
    home.stop_pipam()
    lab.jump(11)
    home.start_pipam(home_lab.LISTENING + NETWORKS)
    becomes("ten minutes and a restart leave the one that answers", lab.told, {taken})
    lab.jump(60)
    stays("so does an hour", lab.told, {taken}, 8)
    printer.ip("address flush dev eth0")
    lab.jump(10)
    becomes("it ends when the printer has left", lab.told, set())
    check("nothing was asked in the other network", lab.asked(far), set())
    moving(lab)
    lab.check_senders()


def moving(lab: Lab) -> None:
    """The host's kernel remembers two destroyed guests, of which one runs elsewhere."""
    home = lab.home
    moved, dead = (lab.container(vmid, f"192.168.1.{vmid}") for vmid in (110, 111))
    for guest in (moved, dead):
        subprocess.run(["busybox", "ping", "-c1", guest.address], check=True, capture_output=True)
        guest.stop()
        home.tell_api(do="destroy", vmid=guest.vmid)
        home.host.files.remove(guest.vmid)
        home.host.files.tell()
    lab.device(moved.address, mac=moved.mac)
    for guest in (moved, dead):
        becomes(f"{guest.name} is destroyed", lambda one=guest: "destroyed" in one.show())
    line = f"pipamctl address claim lan --key new --range {moved.address}-192.168.1.112 --json"
    answer = json.loads(home.type(line))
    found = (answer["claim"]["address"], answer.get("warning"))
    check("a claim passes the destroyed guest that answers", found, (dead.address, None))
    check("which is a device", lab.devices(moved.address), {moved.mac})
    lab.known("192.168.1.112", mac=dead.mac)


def two_nics(lab: Lab, first: str, second: str) -> None:
    """Linux answers for both addresses on both NICs, and sends from both on the first."""
    server, mac = lab.device(first), "02:00:00:00:02:01"
    host_lab.ip(
        f"link add second type veth peer name eth1 address {mac} netns {server.name}",
        "link set second master vmbr0 up",
    )
    server.ip("link set eth1 up", f"address add {second}/24 dev eth1")
    lab.hear(server, first)
    lab.hear(server, second, "eth1", mac)
    lab.hear(server, second)
    becomes("both NICs are asked for the other address", lambda: mac in lab.asked(first))


def devices(home: Home) -> None:
    lab = Lab(home)
    named, plain, shared, passed = (f"192.168.1.{last}" for last in range(70, 74))
    two_nics(lab, "192.168.1.80", "192.168.1.200")
    lab.known(shared)
    lab.known(shared, mac="00:00:5e:00:01:07")
    lab.known(passed).ip("address flush dev eth0")
    lab.known(passed)
    becomes("both holders of a lease are asked", lambda: len(lab.asked(passed)), 2)
    stays("two NICs, a virtual router and a successor are no duplicates", lab.told, set(), 5)
    lab.hear(home.router, GATEWAY)
    rival = lab.known(GATEWAY)
    becomes("two routers are", lambda: lab.names(GATEWAY, home.router.mac, rival.mac, "gateway"))
    host_lab.ip(f"neighbour replace {GATEWAY} dev vmbr0 lladdr {home.router.mac} nud reachable")
    before = len(lab.requests)
    lab.jump(6)
    again = ("vmbr0", rival.mac, HOST, GATEWAY)
    becomes("they are asked again", lambda: again in lab.requests[before:])
    line = ["ip", "neighbour", "show", GATEWAY, "dev", "vmbr0"]
    kept = home.router.mac.encode()
    becomes("the host keeps its router", lambda: kept in subprocess.check_output(line))
    nas = lab.device(named)
    home.type(f"pipamctl address add {named} --name nas --mac {nas.mac}")
    twin = lab.known(named)
    becomes("a named device has a twin", lambda: lab.names(named, nas.mac, twin.mac, "entry nas"))
    check("nobody else was asked", guest_frames.EVERYBODY in lab.asked(named), False)
    quiet = [lab.device(plain).mac for _ in range(2)]
    rival.ip("address flush dev eth0")
    home.type("pipamctl network scan lan")
    check("a scan finds two quiet devices", lab.names(plain, *quiet), True)
    check("and ends what is over", lab.told(), {named, plain})
    repeating(lab)
    lab.check_senders()


def repeating(lab: Lab) -> None:
    """A Wi-Fi repeater lends its MAC address to a camera, and then to twenty phones."""
    camera, *phones = (f"192.168.1.{last}" for last in range(120, 141))
    repeater = lab.hear(lab.device(camera, *phones), camera)
    for phone in phones:
        repeater.spawn(phone, f"busybox arping -q -b -I eth0 -s {phone} 192.168.1.254")
    becomes("the phones are heard", lambda: all(map(lab.devices, phones)))
    lab.home.type("pipamctl network scan lan")
    check("a repeater is no proxy", "too_many_devices" in lab.home.codes(), False)
    given = lab.home.type(f"pipamctl address claim lan --key new --range {camera}-192.168.1.141")
    check("and a claim passes its clients", "192.168.1.141" in given, True)
    for phone in phones:
        repeater.kill(phone)


def unheard(home: Home) -> None:
    lab = Lab(home, "")
    lab.device(GATEWAY)
    becomes("the host's links are known", lambda: "vmbr0" in home.type("pipamctl topology"))
    home.type("pipamctl network scan lan")
    check("a scan finds two routers", lab.told(), {GATEWAY})
    lab.check_senders()
    lab.requests.clear()
    lab.jump(11)
    becomes("the notice lasts ten minutes", lab.told, set())
    stays("and nobody is asked again", lambda: lab.asked(GATEWAY), set(), 6)


if __name__ == "__main__":
    home_lab.run({"guests": guests, "devices": devices, "unheard": unheard})
