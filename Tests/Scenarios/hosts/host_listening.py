#!/usr/bin/env python3
"""Machines without a guest agent, as taps that are fed with frames.

    host_listening.py [vlans]

Each way in which frames mislead, forged frames, a flood, restarts, and asking. Prints a line for
each check, and ends with 1 if one fails. With `vlans` it tries a VLAN-aware bridge instead, which
not every kernel has.
"""

import json
import pathlib
import socket
import subprocess
import sys
import threading
import time

sys.dont_write_bytecode = True
import guest_frames as frames  # noqa: E402
from guest_frames import REPLY, arp, udp  # noqa: E402
from host_lab import mac  # noqa: E402
from host_scenario import Lab  # noqa: E402
from rig.waiting import check, wait  # noqa: E402

CONFIGURATION = """\
[mapping."lab.example"]
networks = ["10.20.0.0/16", "2001:db8::/64"]
[brake]
count = 1000
percent = 100
[network.lab]
prefix = "10.20.0.0/16"
gateway = "10.20.0.1"
"""
LISTENING = "[listening]\nenabled = true\n"
GATEWAY, SERVER, STRANGER = "10.20.0.1", "02:00:00:00:00:01", "02:00:00:00:00:99"
(
    LEASED,
    PROXY,
    ROUTER,
    KEEPALIVED,
    MACVLAN,
    BRIDGED,
    PROBING,
    PRIVATE,
    TRUNK,
    FIREWALLED,
    FORGER,
    FLOODER,
    IGNORED,
    BOOTING,
    FIREWALL,
) = GUESTS = range(100, 115)
CONTAINER = 200
# Sources count in the second sample, and samples are ten seconds apart.
SAMPLES_SECONDS = 12


def own(vmid: int) -> str:
    return f"10.20.0.{vmid}"


def add_guests(lab: Lab) -> None:
    """A tap for each machine and one for the DHCP server, and a container."""
    host = lab.host
    host.bridge("vmbr0", "eno0")
    host.ip(
        f"link add fwbr{FIREWALLED}i0 up type bridge forward_delay 0",
        f"link add fwln{FIREWALLED}i0 type veth peer name fwpr{FIREWALLED}p0",
        f"link set fwln{FIREWALLED}i0 master fwbr{FIREWALLED}i0 up",
        f"link set fwpr{FIREWALLED}p0 master vmbr0 up",
    )
    for vmid in GUESTS:
        notes = "#pipam%3A ignore\n" * (vmid == IGNORED)
        lab.put_vm(vmid, "bridge=vmbr0" + ",firewall=1" * (vmid == FIREWALLED), notes)
    start_machines(lab)
    lab.taps["server"] = frames.Tap("server")
    host.ip("link set server master vmbr0 up")
    lab.put_container(CONTAINER, "bridge=vmbr0")
    host.start_container(CONTAINER, "vmbr0", own(CONTAINER) + "/16")


def start_machines(lab: Lab) -> None:
    for vmid in GUESTS:
        lab.start_vm(vmid, f"fwbr{vmid}i0" if vmid == FIREWALLED else "vmbr0")


def reboot_host(lab: Lab) -> None:
    """The programs begin before the machines, with an empty neighbour table."""
    host = lab.host
    for vmid in GUESTS:
        lab.taps[vmid].close()
        host.stop_machine(vmid)
    lab.stop_pipam()
    host.ip("neighbour flush dev vmbr0")
    host.start_observer()
    host.start_agent()
    wait("a stop", lambda: host.guest(LEASED).get("status") == "stopped")
    start_machines(lab)
    wait("a start", lambda: host.guest(GUESTS[-1]).get("status") == "running")


def heard(lab: Lab, vmid: int) -> dict[str, str]:
    """By address, why it does not count."""
    interfaces = lab.host.guest(vmid).get("interfaces") or [{}]
    return {one["address"]: one.get("reason", "") for one in interfaces[0].get("heard", [])}


def lease(lab: Lab, vmid: int, address: str, more: bytes = b"") -> None:
    lab.taps[vmid].send(frames.lease_request(mac(vmid), address, more))
    lab.taps["server"].send(frames.lease_grant(SERVER, mac(vmid), address))


def speak(lab: Lab, vmid: int, address: str = "") -> None:
    lab.taps[vmid].send(arp(mac(vmid), address or own(vmid), GATEWAY))


LISTENED = len(GUESTS)  # the bridge, and all guests but the ignored one


def sockets() -> int:
    """How many ports and bridges have a packet socket. A new one is on link 0 at first."""
    lines = pathlib.Path("/proc/net/packet").read_text().splitlines()[1:]
    return len({line.split()[4] for line in lines} - {"0"})


def begin(lab: Lab) -> None:
    host = lab.host
    lab.start_pipam(CONFIGURATION)
    wait("the container's name", lambda: lab.answer(CONTAINER))
    wish = f"listening on their ports would name {len(GUESTS) - 1} VMs"
    wait("the proposal", lambda: wish in " ".join(host.ctl("status").split()), pause=0.2)
    check("nobody listens unasked", sockets(), 0)
    lab.restart_agents(CONFIGURATION + LISTENING)
    wait("a socket for all but the ignored", lambda: sockets() == LISTENED)


def leases(lab: Lab) -> None:
    lab.taps["server"].send(frames.lease_grant(SERVER, mac(LEASED), "10.20.9.9"))
    for address in (own(LEASED), "10.20.1.100"):
        lease(lab, LEASED, address)
        lab.named("a lease counts at once", LEASED, address)
    lease(lab, FIREWALLED, own(FIREWALLED))
    lab.named("also behind the firewall's bridge", FIREWALLED, own(FIREWALLED))
    speak(lab, FIREWALL, "10.20.0.254")
    lab.named("the sender of an ARP request counts", FIREWALL, "10.20.0.254")


def misleading(lab: Lab) -> None:
    """Frames that name nothing, for as long as two samples take."""
    private = "2001:db8::1234:5678:9abc:def0"
    for _ in range(SAMPLES_SECONDS):
        sent = {
            PROXY: [
                arp(mac(PROXY), "10.20.7.1", GATEWAY, REPLY),
                udp(mac(PROXY), "10.20.7.1", ttl=63),
            ],
            ROUTER: [udp(mac(ROUTER), "10.20.7.2", ttl=127)],
            MACVLAN: [
                arp(mac(MACVLAN), "10.20.7.3", GATEWAY, REPLY),
                arp(mac(MACVLAN), "10.20.7.3", GATEWAY, inner=STRANGER),
            ],
            BRIDGED: [arp(STRANGER, "10.20.7.4", GATEWAY), udp(STRANGER, "10.20.7.4")],
            PROBING: [arp(mac(PROBING), "0.0.0.0", "10.20.7.5")],
            PRIVATE: [frames.duplicate_detection(mac(PRIVATE), private)],
            IGNORED: [arp(mac(IGNORED), own(IGNORED), GATEWAY)],
            BOOTING: [frames.lease_request(mac(BOOTING), "10.20.7.7", b"\x3c\x09PXEClient")],
        }
        for vmid, some in sent.items():
            lab.taps[vmid].send(*some)
        lab.taps["server"].send(frames.lease_grant(SERVER, mac(BOOTING), "10.20.7.7"))
        time.sleep(1)
    named = [vmid for vmid in sent if lab.answer(vmid) or lab.answer(vmid, "AAAA")]
    check("what misleads names nothing", named, [])
    check("guest show has the reason", "ARP replies" in heard(lab, PROXY)["10.20.7.1"], True)
    check("silence is a notice", "no guest agent" in lab.host.ctl("status"), True)
    for vmid in (PROXY, ROUTER, MACVLAN, PROBING, BOOTING):
        speak(lab, vmid)
        lab.named(f"machine {vmid} gets its own address", vmid, own(vmid))
    lab.taps[TRUNK].send(frames.tagged(arp(mac(TRUNK), own(TRUNK), GATEWAY), 0))
    lab.named("tag 0 is no tag", TRUNK, own(TRUNK))
    lab.taps[TRUNK].send(frames.tagged(arp(mac(TRUNK), "10.20.7.6", GATEWAY), 60))
    both = sorted([own(TRUNK), "10.20.7.6"])
    wait("a tagged address", lambda: sorted(lab.answer(TRUNK)) == both)
    check("another MAC address is shown", STRANGER in heard(lab, BRIDGED)["10.20.7.4"], True)
    stable = f"2001:db8::be24:ff:fe00:{PRIVATE:x}"
    lab.taps[PRIVATE].send(frames.duplicate_detection(mac(PRIVATE), stable))
    lab.named("of IPv6 the address of the card counts", PRIVATE, stable, "AAAA")
    speak(lab, KEEPALIVED)
    lab.named("a virtual router has a name", KEEPALIVED, own(KEEPALIVED))
    lab.taps[KEEPALIVED].send(arp(mac(KEEPALIVED), "10.20.7.8", "10.20.7.8"))
    # An address on lo, or on another card, is in requests too.
    speak(lab, KEEPALIVED, "10.20.7.9")
    wait("further addresses", lambda: len(heard(lab, KEEPALIVED)) == 3)
    check("further addresses replace nothing", lab.answer(KEEPALIVED), [own(KEEPALIVED)])


def forged(lab: Lab) -> None:
    claim = lab.host.ask("address", "claim", "lab", "--key", "other", "--address", "10.20.0.3")
    wanted = [own(CONTAINER), own(PROXY), claim["claim"]["address"], "192.168.1.5"]
    for address in wanted:
        speak(lab, FORGER, address)
    lab.taps[FORGER].send(arp(mac(FORGER), GATEWAY, GATEWAY))
    wait("forged addresses", lambda: len(heard(lab, FORGER)) == 5)
    check("each has a reason", all(heard(lab, FORGER).values()), True)
    answers = [lab.answer(FORGER), lab.answer(PROXY), lab.answer(CONTAINER)]
    check("forged frames take nothing", answers, [[], [own(PROXY)], [own(CONTAINER)]])


def flood(lab: Lab) -> None:
    is_over = threading.Event()
    many = [arp(mac(FLOODER), f"10.20.8.{number}", GATEWAY) for number in range(1, 250)]

    def send() -> None:
        while not is_over.is_set():
            lab.taps[FLOODER].send(*many)
            time.sleep(0.02)

    flooder = threading.Thread(target=send)
    flooder.start()
    try:
        lease(lab, LEASED, "10.20.2.100")
        lab.named("a flood delays no other guest", LEASED, "10.20.2.100")
        wait("the flood", lambda: heard(lab, FLOODER))
    finally:
        is_over.set()
        flooder.join()
    check("and is bounded", (len(heard(lab, FLOODER)) <= 8, len(lab.answer(FLOODER))), (True, 1))


def reboot(lab: Lab) -> None:
    before = [lab.answer(vmid) for vmid in GUESTS]
    reboot_host(lab)
    wait("sockets after a reboot", lambda: sockets() == LISTENED)
    lease(lab, BRIDGED, own(BRIDGED))
    lab.named("listening goes on after a reboot", BRIDGED, own(BRIDGED))
    before[GUESTS.index(BRIDGED)] = [own(BRIDGED)]
    check("what was heard stays", [lab.answer(vmid) for vmid in GUESTS], before)
    speak(lab, PROXY, "10.20.3.101")
    wait("another address", lambda: "10.20.3.101" in heard(lab, PROXY))
    check("a new port is no reason to believe it", lab.answer(PROXY), [own(PROXY)])
    check("nothing is sent unasked", [q for tap in lab.taps.values() for q in questions(tap)], [])


def questions(tap: frames.Tap) -> list[frames.Question]:
    """The ARP requests that were sent to a machine alone."""
    found = map(frames.Question.of, tap.receive())
    return [question for question in found if question and question.to != frames.EVERYBODY]


def asking(lab: Lab) -> None:
    """Machines are heard with a second address, and answer for what `has` says."""
    lab.restart_agents(CONFIGURATION + LISTENING + "ask = true\n")
    has = {
        PROXY: ["10.20.3.101"],
        KEEPALIVED: [own(KEEPALIVED), "10.20.3.103"],
        TRUNK: [own(TRUNK), "10.20.3.108"],
    }
    speak(lab, KEEPALIVED, "10.20.3.103")
    lab.taps[TRUNK].send(frames.tagged(arp(mac(TRUNK), "10.20.3.108", GATEWAY), 60))
    asked: list[frames.Question] = []
    is_over = threading.Event()

    def answer() -> None:
        while not is_over.wait(0.02):
            for vmid, addresses in has.items():
                for question in questions(lab.taps[vmid]):
                    asked.append(question)
                    if question.target in addresses:
                        lab.taps[vmid].send(question.answer())

    def is_settled() -> bool:
        return all("question" in lab.host.guest(vmid).get("interfaces", [{}])[0] for vmid in has)

    answerer = threading.Thread(target=answer)
    answerer.start()
    try:
        wait("the answers", is_settled, pause=0.5)
    finally:
        is_over.set()
        answerer.join()
    lab.named("an address that alone answers takes over", PROXY, "10.20.3.101")
    check("also with a tag", sorted(lab.answer(TRUNK)), has[TRUNK])
    check("one that still answers stays", lab.answer(KEEPALIVED), [own(KEEPALIVED)])
    check("guest show says so", "both answered" in lab.host.ctl("guest", "show", "103"), True)
    check("the senders are nobody's", {one.sender for one in asked}, {"192.0.0.8", "10.20.0.0"})
    others = questions(lab.taps[LEASED]) + questions(lab.taps["server"])
    check("no other machine is asked", others, [])


def neighbours(lab: Lab) -> None:
    """Without listening, the host learns of a machine that asks for it."""
    host = lab.host
    lab.restart_agents("neighbour_hints = true\n" + CONFIGURATION)
    wait("the end of listening", lambda: sockets() == 0)
    host.ip("address add 10.20.0.2/16 dev vmbr0")
    with socket.socket(type=socket.SOCK_DGRAM) as asker:

        def is_named() -> bool:
            asker.sendto(b"", ("10.20.4.1", 9))
            lab.taps[FORGER].send(arp(mac(FORGER), "10.20.4.1", "10.20.0.2", REPLY, to=bridge))
            return lab.answer(FORGER) == ["10.20.4.1"]

        bridge = json.loads(subprocess.check_output("ip -j link show vmbr0".split()))[0]["address"]
        wait("a neighbour's name", is_named, pause=0.5)
    reboot_host(lab)
    check("a neighbour's address outlasts a reboot", lab.answer(FORGER), ["10.20.4.1"])


def vlans(lab: Lab) -> None:
    """Two machines get access ports in VLAN 50, one behind the firewall's bridge."""
    lab.host.ip("link set vmbr0 type bridge vlan_filtering 1")
    for port in (f"tap{LEASED}i0", f"fwpr{FIREWALLED}p0", "server"):
        subprocess.run(["bridge", *f"vlan add dev {port} vid 50 pvid untagged".split()], check=True)
    subprocess.run(["bridge", *f"vlan add dev tap{TRUNK}i0 vid 60".split()], check=True)
    for vmid in (LEASED, TRUNK):
        lab.taps[vmid].send(frames.tagged(arp(mac(vmid), "10.20.7.6", GATEWAY), 60))
    for vmid in (LEASED, FIREWALLED):
        lease(lab, vmid, own(vmid))
        lab.named(f"machine {vmid} has its lease in VLAN 50", vmid, own(vmid))
    speak(lab, TRUNK)
    both = sorted([own(TRUNK), "10.20.7.6"])
    wait("a trunk's addresses", lambda: sorted(lab.answer(TRUNK)) == both)
    check("an access port carries no tag", "VLAN tag 60" in heard(lab, LEASED)["10.20.7.6"], True)


def main() -> None:
    steps = (
        [vlans]
        if sys.argv[1:] == ["vlans"]
        else [leases, misleading, forged, flood, reboot, asking, neighbours]
    )
    with Lab.opened() as lab:
        for step in (add_guests, begin, *steps):
            step(lab)


if __name__ == "__main__":
    main()
