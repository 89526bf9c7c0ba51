#!/usr/bin/env python3
"""Devices that are no guests: the kernel's own stacks on a switch, which three hosts hear.

    host_devices.py [STEP ...]

Probes before claims, hearing, duplicate addresses, scans, proxy ARP and a flood, all in network
namespaces of its own. Prints a line for each check, and ends with 1 if one fails.
"""

import concurrent.futures
import json
import pathlib
import socket
import subprocess
import sys
import time

sys.dont_write_bytecode = True
import cluster_network  # noqa: E402
import guest_frames as frames  # noqa: E402
import host_lab  # noqa: E402
from host_lab import ip, mac  # noqa: E402
from host_scenario import Lab, inside  # noqa: E402
from rig.name_server import NameServer  # noqa: E402
from rig.waiting import check, wait  # noqa: E402

CONFIGURATION = """\
[listening]
devices = true
[mapping."lab.example"]
networks = ["10.20.0.0/16"]
[network.lan]
prefix = "10.20.0.0/24"
gateway = "10.20.0.1"
ranges = ["10.20.0.50-10.20.0.149"]
dhcp = ["10.20.0.200-10.20.0.209"]
[network.proxied]
prefix = "10.20.1.0/24"
ranges = ["10.20.1.50-10.20.1.99"]
[network.tagged]
prefix = "10.20.2.0/24"
bridge = "vmbr0"
vlan = 30
ranges = ["10.20.2.50-10.20.2.99"]
[network.unprobed]
prefix = "10.20.3.0/24"
ranges = ["10.20.3.50-10.20.3.99"]
probe = false
"""
WEB, WEB_ADDRESS = 200, "10.20.0.20"
BEYOND_PROXY = 201
# The observers read their sockets every two seconds.
HEARING_SECONDS = 3
DROP_ALL = "add table ip f; add chain ip f i { type filter hook input priority 0; policy drop; }"


def run(namespace: str, *words: str) -> None:
    subprocess.run(inside(namespace, *words), check=True, capture_output=True)


def speak(namespace: str, address: str, link: str = "card") -> None:
    """One request for an address that nobody has, as for a router that is away."""
    program = (
        "import socket, sys; s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW); "
        "s.bind((sys.argv[1], 0)); f = bytes.fromhex(sys.argv[2]); own = s.getsockname()[4]; "
        "s.send(f[:6] + own + f[12:22] + own + f[28:])"
    )
    frame = frames.arp(frames.EVERYBODY, address, "10.20.0.254").hex()
    run(namespace, sys.executable, "-c", program, link, frame)


class Device:
    """A network stack on the switch."""

    count = 0

    def __init__(self, *addresses: str, own: str = ""):
        Device.count += 1
        self.name, self.mac = f"d{Device.count}", own or f"02:00:00:00:01:{Device.count:02x}"
        ip(
            f"netns add {self.name}",
            f"link add {self.name} type veth peer name card address {self.mac} netns {self.name}",
            f"link set {self.name} master br0 up",
        )
        added = (f"address add dev card {address}" for address in addresses)
        ip("link set card up", *added, inside=self.name)

    def leave(self) -> None:
        ip(f"link delete {self.name}")


def start(lab: Lab) -> None:
    """Three hosts on one switch. The third has no address in the devices' networks."""
    for node, host in enumerate(lab.hosts, 1):
        host.ip(
            "link add vmbr0 type bridge forward_delay 0",
            "address flush dev eth0",
            "link set eth0 master vmbr0",
            f"address add {lab.addresses[host]}/24 dev vmbr0",
            f"link set vmbr0 address 02:00:00:00:00:{node:02x} up",
        )
    first, second, _ = lab.hosts
    first.ip(*(f"address add 10.20.{n}.2/24 dev vmbr0" for n in (0, 1, 3)))
    second.ip("address add 10.20.0.3/24 dev vmbr0")
    for vmid, address in ((WEB, WEB_ADDRESS), (BEYOND_PROXY, "10.20.1.20")):
        lab.put_container(vmid, "bridge=vmbr0,ip=dhcp", second)
        second.start_container(vmid, "vmbr0", f"{address}/24")
    lab.start_pipam(CONFIGURATION)
    for host in lab.hosts:
        sockets = pathlib.Path(f"/proc/{host.observer.pid}/net/packet")
        wait("a socket", lambda s=sockets: " 0806 " in s.read_text())
        wait("the guest", lambda host=host: WEB_ADDRESS in str(host.guest(WEB)))
    wait("the hosts", lambda: lab.uses("10.20.1.2") and lab.uses("10.20.0.3"))


def switch() -> socket.socket:
    """A socket for the ARP frames of the switch."""
    wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(0x0806))
    wire.bind(("br0", 0x0806))
    return wire


def claim(lab: Lab, key: str, *words: str, network: str = "lan", host=None) -> tuple[str, str]:
    """The address and the warning."""
    answer = (host or lab.host).ask("address", "claim", network, "--key", key, *words)
    return answer["claim"]["address"], answer.get("warning", "")


def refusal(lab: Lab, key: str, *words: str) -> str:
    line = ("address", "claim", "lan", "--key", key, *words)
    return lab.host.pipamctl(*line, refused="--allow-device").stderr


def reports(lab: Lab) -> int:
    """How many commands about devices the log has had."""
    return lab.host.ctl("events").count(" seen in 10.20.")


def is_heard(lab: Lab, device: Device, address: str, network: str = "lan") -> bool:
    speak(device.name, address)
    return (address, device.mac) in lab.devices(network)


def await_hearing(lab: Lab) -> None:
    """Waits until the hosts have judged what was sent so far."""
    marker = Device()
    address = f"10.20.0.{210 + Device.count}"
    wait("a later device", lambda: is_heard(lab, marker, address), pause=0.3)
    time.sleep(HEARING_SECONDS)


def probing(lab: Lab) -> None:
    printer, deaf = Device("10.20.0.50/24"), Device("10.20.0.51/24")
    run(deaf.name, "nft", DROP_ALL)
    check("a claim passes two silent devices", claim(lab, "a"), ("10.20.0.52", ""))
    both = {("10.20.0.50", printer.mac), ("10.20.0.51", deaf.mac)}
    check("they are in the table", lab.devices(), both)
    told = refusal(lab, "b", "--address", "10.20.0.50")
    check("by number it is refused", printer.mac in told, True)
    address, warning = claim(lab, "b", "--address", "10.20.0.50", "--allow-device")
    check("the flag takes it, with a warning", printer.mac in warning, True)
    deaf.leave()
    check("one that has left frees it", claim(lab, "i", "--address", "10.20.0.51")[0], "10.20.0.51")
    lab.host.ctl("address", "release", "lan", "--key", "a")
    Device("10.20.0.52/24")
    check("a key leaves its former address to a device", claim(lab, "a")[0], "10.20.0.53")
    address, warning = claim(lab, "c", host=lab.hosts[2])
    check("a host without an address there says so", "was not probed" in warning, True)
    Device("10.20.3.50/24")
    check("probing can be turned off", claim(lab, "d", network="unprobed"), ("10.20.3.50", ""))
    lab.host.ip("address add 2001:db8::2/64 dev vmbr0 nodad")
    Device("2001:db8::10/64 nodad")
    six = claim(lab, "six", "--range", "2001:db8::10-2001:db8::20", network="2001:db8::/64")
    check("IPv6 is probed too", six[0], "2001:db8::11")
    Device("10.20.0.150/24")
    last = Device("10.20.0.151/24")
    told = refusal(lab, "e", "--range", "10.20.0.150-10.20.0.151")
    check("devices fill a range", "devices use all addresses" in told, True)
    check("and each is recorded", ("10.20.0.151", last.mac) in lab.devices(), True)
    Device("10.20.0.60/24", "10.20.0.61/24")
    started = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(50) as pool:
        given = set(pool.map(lambda number: claim(lab, f"many{number}")[0], range(50)))
    check("fifty claims at once", (len(given), given & {"10.20.0.60", "10.20.0.61"}), (50, set()))
    print(f"fifty_claims_seconds={time.monotonic() - started:.1f}")


def hearing(lab: Lab) -> None:
    router, phone = Device("10.20.0.1/24"), Device()
    leases = lab.directory / "leases"
    server = subprocess.Popen(
        inside(router.name, "dnsmasq", "--no-daemon", "--port=0", "--no-ping", "--conf-file=")
        + ["--dhcp-range=10.20.0.200,10.20.0.200,1h", f"--dhcp-leasefile={leases}"],
        stderr=subprocess.DEVNULL,
    )
    run(phone.name, "busybox", "udhcpc", "-i", "card", "-qf", "-T", "1", "-s", "/bin/true")
    host_lab.end(server)
    ip("address add 10.20.0.200/24 dev card", inside=phone.name)
    run(phone.name, "busybox", "ping", "-c1", "10.20.0.1")
    wait("a phone with a lease", lambda: ("10.20.0.200", phone.mac) in lab.devices(), pause=0.3)
    found = {address for address, _ in lab.rows("search", phone.mac)}
    check("search finds a phone by its MAC address", found, {"10.20.0.200"})
    names = NameServer(lab.servers[0], host_lab.PORT).reverse("10.20.0.200")
    check("it has no name", names, [])
    switch().send(frames.tagged(frames.arp("02:00:00:00:02:01", "10.20.2.50", "10.20.2.1"), 30))
    wait("a device in a VLAN", lambda: lab.devices("tagged"), pause=0.3)
    check("a claim avoids what was heard", claim(lab, "f", network="tagged")[0], "10.20.2.51")

    def writes_nothing() -> bool:
        before = reports(lab)
        speak(phone.name, "10.20.0.200")
        speak(f"ct{WEB}", WEB_ADDRESS, "eth0")
        speak("n2", "10.20.0.3", "vmbr0")
        time.sleep(HEARING_SECONDS)
        return reports(lab) == before > 0

    # Devices that were probed send their first request some seconds later, which is news.
    wait("known devices, guests and hosts write nothing", writes_nothing)
    items = lab.hosts[2].ask("history", phone.mac)["items"]
    check("three hosts make one line of history", [item["to"] for item in items], [[phone.mac]])
    phone.leave()


def duplicates(lab: Lab) -> None:
    code, container = "address_used_by_device", f"ct{WEB}"
    ip("link add inner link eth0 type macvlan", "link set inner up", inside=container)
    speak(container, WEB_ADDRESS, "inner")
    speak(Device(own="00:00:5e:00:01:07").name, WEB_ADDRESS)
    lab.host.ip("link add second type veth peer name back netns 1", "link set second up")
    ip("link set back master br0 up")
    speak("n1", "10.20.0.2", "second")
    speak(Device().name, claim(lab, "plain", "--address", "10.20.0.30")[0])
    owner, squatter = Device(), Device("10.20.0.31/24")
    speak(squatter.name, claim(lab, owner.mac, "--address", "10.20.0.31", "--allow-device")[0])
    await_hearing(lab)
    check("inner and own interfaces, virtual routers and unused claims", lab.notices(code), [])
    ip("link delete inner", inside=container)
    lab.host.ip("link delete second")
    twin, usurper = Device(f"{WEB_ADDRESS}/24"), Device()
    speak(twin.name, WEB_ADDRESS)
    speak(usurper.name, "10.20.0.3")
    ip("address add 10.20.0.31/24 dev card", inside=owner.name)
    speak(owner.name, "10.20.0.31")
    wait("three duplicate addresses", lambda: len(lab.notices(code, lab.hosts[2])) == 3, pause=0.3)
    told = lab.notices(code, lab.hosts[2])
    pairs = [("02:00:00:00:00:02", usurper.mac), (mac(WEB), twin.mac), (owner.mac, squatter.mac)]
    named = [all(one in text for one in pair) for pair, text in zip(pairs, told, strict=True)]
    check("a host, a guest and a claim are told with both MAC addresses", named, [True] * 3)
    answer = lab.answer(WEB)
    check("the guest keeps its name", answer, [WEB_ADDRESS])
    squatter.leave()
    scan(lab)
    told = lab.notices(code)
    check("a scan keeps only the duplicate that answers", [twin.mac in one for one in told], [True])
    twin.leave()


def scan(lab: Lab) -> None:
    silent = Device("10.20.0.180/24")
    listener = switch()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 20)
    listener.setblocking(False)
    answer = lab.hosts[2].ask("network", "scan", "lan")
    check("a host with an address scans", (answer["host"], answer["asked"]), ("pve1", 254))
    found = {"address": "10.20.0.180", "mac": silent.mac, "vendor": "private address"}
    check("it finds a silent device", found in answer["devices"], True)
    senders = set()
    try:
        while frame := listener.recv(60):
            if frame[22:28] == frames.octets("02:00:00:00:00:01"):
                senders.add(socket.inet_ntoa(frame[28:32]))
    except BlockingIOError:
        check("from its own address", senders - {cluster_network.address(1)}, {"10.20.0.2"})
    for network, words in (("tagged", "no host can scan"), ("10.20.0.0/21", "too large")):
        lab.hosts[2].ask("network", "scan", network, refused=words)


def proxy(lab: Lab) -> None:
    router = Device("10.20.1.1/29")
    ip(
        "link add far type veth peer name end",
        "link set end up",
        "link set far up",
        "route add 10.20.1.0/24 dev far",
        inside=router.name,
    )
    settings = ("ip_forward=1", "conf.card.proxy_arp=1", "neigh.card.proxy_delay=0")
    run(router.name, "sysctl", *(f"net.ipv4.{setting}" for setting in settings))
    address, warning = claim(lab, "g", network="proxied")
    check("proxy ARP leaves addresses to give out", router.mac in warning, True)
    answer = lab.host.ask("network", "scan", "proxied")
    check("a scan leaves it out", (answer["devices"], answer["proxies"]), ([], [router.mac]))
    check("it does not fill the table", len(lab.devices("proxied")) <= 1, True)
    told = lab.notices("too_many_devices")
    check("it is one notice", [router.mac in one for one in told], [True])
    duplicate = [one for one in lab.notices("address_used_by_device") if router.mac in one]
    check("and no duplicate address", duplicate, [])
    router.leave()


def flood(lab: Lab) -> None:
    code, wire = "too_many_devices", switch()
    devices, before = lab.devices(), reports(lab)
    duplicated = lab.notices("address_used_by_device")

    def is_told() -> bool:
        for number in range(2540):
            forged = f"06:00:00:00:{number >> 8:02x}:{number & 255:02x}"
            wire.send(frames.arp(forged, f"10.20.0.{number % 254 + 1}", "10.20.0.1"))
            time.sleep(0 if number % 100 else 0.001)
        return any("flood" in one for one in lab.notices(code))

    # A host may read the first frames apart from the rest.
    wire.send(frames.arp("06:00:00:00:00:01", "10.20.0.2", "10.20.0.1"))
    wait("its first frame", lambda: ("10.20.0.2", "06:00:00:00:00:01") in lab.devices(), pause=0.3)
    wait("a flood", is_told, pause=0.5)
    time.sleep(HEARING_SECONDS)
    check("a flood is one notice", sum("10.20.0.0/24" in one for one in lab.notices(code)), 1)
    check("it does not fill the log", reports(lab) - before < 12, True)
    check("nor the table", len(lab.devices() - devices) < 64, True)
    check("it displaces no device", devices - lab.devices(), set())
    check("it is no duplicate", set(lab.notices("address_used_by_device")) <= set(duplicated), True)
    check("it leaves addresses to give out", claim(lab, "h")[1], "")
    status = lab.host.ask("cluster", "status")
    check("the hosts agree", "states_differ" in json.dumps(status), False)


def gaps(lab: Lab) -> None:
    first, second, third = lab.hosts
    lab.hears("lan", second)
    host_lab.end(third.observer)
    lab.is_deaf("lan", "cannot hear devices on pve3: pipam-observer is down", second)
    host_lab.end(third.agent)
    for host in (first, second):
        lab.is_deaf("lan", "cannot hear devices on pve3: its agent is down", host)


def main() -> None:
    steps = {step.__name__: step for step in (probing, hearing, duplicates, proxy, flood, gaps)}
    with Lab.opened(3) as lab:
        start(lab)
        for name in sys.argv[1:] or steps:
            steps[name](lab)


if __name__ == "__main__":
    main()
