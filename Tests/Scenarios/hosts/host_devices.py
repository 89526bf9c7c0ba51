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
import tempfile
import time

sys.dont_write_bytecode = True
import cluster_network  # noqa: E402
import guest_frames as frames  # noqa: E402
import host_lab  # noqa: E402
from host_lab import check, ip, mac, wait_for  # noqa: E402

CONFIGURATION = """\
[cluster]
directory = "{common}"
node = "{name}"
listen = ["{address}:4553"]
[nameserver]
listen = ["{address}:5300"]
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
NODES = (1, 2, 3)
WEB, WEB_ADDRESS = 200, "10.20.0.20"
BEYOND_PROXY = 201
# The observers read their sockets every two seconds.
HEARING_SECONDS = 3
DROP_ALL = "add table ip f; add chain ip f i { type filter hook input priority 0; policy drop; }"


def inside(namespace: str, *words: str) -> list[str]:
    return ["nsenter", f"--net={host_lab.NAMESPACES}/{namespace}", "--", *words]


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


class Lab:
    """Three hosts on one switch. The third has no address in the devices' networks."""

    def __init__(self, directory: pathlib.Path):
        self.directory, self.hosts = directory, []
        (directory / "common").mkdir(mode=0o700)
        cluster_network.Network(NODES)
        self.wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(0x0806))
        self.wire.bind(("br0", 0x0806))
        for node in NODES:
            self.hosts.append(self.make_host(node))
        self.first, self.second, self.third = self.hosts
        self.first.ip(*(f"address add 10.20.{n}.2/24 dev vmbr0" for n in (0, 1, 3)))
        self.second.ip("address add 10.20.0.3/24 dev vmbr0")
        for vmid, address in ((WEB, WEB_ADDRESS), (BEYOND_PROXY, "10.20.1.20")):
            text = f"hostname: g{vmid}\nnet0: name=eth0,bridge=vmbr0,hwaddr={mac(vmid)},ip=dhcp\n"
            for host in self.hosts:
                host.files.put(vmid, "lxc", text, self.second.name)
                host.files.tell()
            self.second.start_container(vmid, "vmbr0", f"{address}/24")

    def make_host(self, node: int) -> host_lab.Host:
        host = host_lab.Host(f"pve{node}", self.directory / str(node), f"n{node}")
        address = cluster_network.address(node)
        host.files.quorate = 1
        host.ip(
            "link add vmbr0 type bridge forward_delay 0",
            "address flush dev eth0",
            "link set eth0 master vmbr0",
            f"address add {address}/24 dev vmbr0",
            f"link set vmbr0 address 02:00:00:00:00:{node:02x} up",
        )
        common = self.directory / "common"
        host.configure(CONFIGURATION.format(common=common, name=host.name, address=address))
        return host

    def start(self) -> None:
        for host in self.hosts:
            host.start_observer()
            enroll = [host_lab.PROGRAMS / "pipam", "enroll", "--config", host.configuration]
            subprocess.run(enroll, check=True, capture_output=True)
            host.start_agent()
            wait_for(lambda host=host: "leader" in host.ctl("cluster", "status"), "a leader", 0.1)
        for host in self.hosts:
            sockets = pathlib.Path(f"/proc/{host.observer.pid}/net/packet")
            wait_for(lambda s=sockets: " 0806 " in s.read_text(), "a socket", 0.1)
            wait_for(lambda host=host: WEB_ADDRESS in str(host.guest(WEB)), "the guest", 0.1)
        wait_for(lambda: self.uses("10.20.1.2") and self.uses("10.20.0.3"), "the hosts", 0.1)

    @staticmethod
    def ask(host: host_lab.Host, *words: str) -> dict:
        return json.loads(host.ctl(*words, "--json") or "{}")

    def claim(self, key: str, *words: str, network: str = "lan", host=None) -> tuple[str, str]:
        """The address and the warning."""
        answer = self.ask(host or self.first, "address", "claim", network, "--key", key, *words)
        if "claim" not in answer:
            sys.exit(f"no address for {key}: {answer}")
        return answer["claim"]["address"], answer.get("warning", "")

    def rows(self, *words: str) -> list[tuple[str, dict]]:
        answer = self.ask(self.first, *words, "--consistent")
        return [
            (row["address"], use)
            for row in answer.get("rows", answer.get("addresses", []))
            for use in [row.get("holder"), *row["others"]]
            if use
        ]

    def uses(self, address: str) -> list[dict]:
        return [use for found, use in self.rows("search", address) if found == address]

    def devices(self, network: str = "lan") -> set[tuple[str, str]]:
        rows = self.rows("network", "show", network)
        return {(address, use["mac"]) for address, use in rows if use["kind"] == "device"}

    def notices(self, code: str, host=None) -> list[str]:
        notices = self.ask(host or self.first, "status")["notices"]
        return [notice["message"] for notice in notices if notice["code"] == code]

    def reports(self) -> int:
        """How many commands about devices the log has had."""
        return self.first.ctl("events").count(" seen in 10.20.")

    def is_heard(self, device: Device, address: str, network: str = "lan") -> bool:
        speak(device.name, address)
        return (address, device.mac) in self.devices(network)

    def settle(self) -> None:
        """Waits until the hosts have judged what was sent so far."""
        marker = Device()
        address = f"10.20.0.{210 + Device.count}"
        wait_for(lambda: self.is_heard(marker, address), "a later device", 0.3)
        time.sleep(HEARING_SECONDS)


def probing(lab: Lab) -> None:
    printer, deaf = Device("10.20.0.50/24"), Device("10.20.0.51/24")
    run(deaf.name, "nft", DROP_ALL)
    check("a claim passes two silent devices", lab.claim("a"), ("10.20.0.52", ""))
    both = {("10.20.0.50", printer.mac), ("10.20.0.51", deaf.mac)}
    check("they are in the table", lab.devices(), both)
    address, warning = lab.claim("b", "--address", "10.20.0.50")
    check("by number it is granted with a warning", printer.mac in warning, True)
    lab.first.ctl("address", "release", "lan", "--key", "a")
    newcomer = Device("10.20.0.52/24")
    address, warning = lab.claim("a")
    check("so is a key's former address", (address, newcomer.mac in warning), ("10.20.0.52", True))
    address, warning = lab.claim("c", host=lab.third)
    check("a host without an address there says so", "was not probed" in warning, True)
    Device("10.20.3.50/24")
    check("probing can be turned off", lab.claim("d", network="unprobed"), ("10.20.3.50", ""))
    lab.first.ip("address add 2001:db8::2/64 dev vmbr0 nodad")
    Device("2001:db8::10/64 nodad")
    six = lab.claim("six", "--range", "2001:db8::10-2001:db8::20", network="2001:db8::/64")
    check("IPv6 is probed too", six[0], "2001:db8::11")
    Device("10.20.0.150/24")
    last = Device("10.20.0.151/24")
    address, warning = lab.claim("e", "--range", "10.20.0.150-10.20.0.151")
    check("answers alone fill no range", "02:00:00:00:01:" in warning, True)
    check("and each is recorded", ("10.20.0.151", last.mac) in lab.devices(), True)
    Device("10.20.0.60/24", "10.20.0.61/24")
    started = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(50) as pool:
        given = {address for address, _ in pool.map(lab.claim, map("many{}".format, range(50)))}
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
    wait_for(lambda: ("10.20.0.200", phone.mac) in lab.devices(), "a phone with a lease", 0.3)
    found = {address for address, _ in lab.rows("search", phone.mac)}
    check("search finds a phone by its MAC address", found, {"10.20.0.200"})
    check("it has no name", host_lab.ask("200.0.20.10.in-addr.arpa", "10.77.0.1", 12), [])
    lab.wire.send(frames.tagged(frames.arp("02:00:00:00:02:01", "10.20.2.50", "10.20.2.1"), 30))
    wait_for(lambda: lab.devices("tagged"), "a device in a VLAN", 0.3)
    check("a claim avoids what was heard", lab.claim("f", network="tagged")[0], "10.20.2.51")

    def writes_nothing() -> bool:
        before = lab.reports()
        speak(phone.name, "10.20.0.200")
        speak(f"ct{WEB}", WEB_ADDRESS, "eth0")
        speak("n2", "10.20.0.3", "vmbr0")
        time.sleep(HEARING_SECONDS)
        return lab.reports() == before > 0

    # Devices that were probed send their first request some seconds later, which is news.
    wait_for(writes_nothing, "known devices, guests and hosts write nothing")
    items = lab.ask(lab.third, "history", phone.mac)["items"]
    check("three hosts make one line of history", [item["to"] for item in items], [[phone.mac]])
    phone.leave()


def duplicates(lab: Lab) -> None:
    code, container = "address_used_by_device", f"ct{WEB}"
    ip("link add inner link eth0 type macvlan", "link set inner up", inside=container)
    speak(container, WEB_ADDRESS, "inner")
    speak(Device(own="00:00:5e:00:01:07").name, WEB_ADDRESS)
    lab.first.ip("link add second type veth peer name back netns 1", "link set second up")
    ip("link set back master br0 up")
    speak("n1", "10.20.0.2", "second")
    speak(Device().name, lab.claim("plain", "--address", "10.20.0.30")[0])
    owner, squatter = Device(), Device("10.20.0.31/24")
    speak(squatter.name, lab.claim(owner.mac, "--address", "10.20.0.31")[0])
    lab.settle()
    check("inner and own interfaces, virtual routers and unused claims", lab.notices(code), [])
    ip("link delete inner", inside=container)
    lab.first.ip("link delete second")
    twin, usurper = Device(f"{WEB_ADDRESS}/24"), Device()
    speak(twin.name, WEB_ADDRESS)
    speak(usurper.name, "10.20.0.3")
    ip("address add 10.20.0.31/24 dev card", inside=owner.name)
    speak(owner.name, "10.20.0.31")
    wait_for(lambda: len(lab.notices(code, lab.third)) == 3, "three duplicate addresses", 0.3)
    told = lab.notices(code, lab.third)
    pairs = [("02:00:00:00:00:02", usurper.mac), (mac(WEB), twin.mac), (owner.mac, squatter.mac)]
    named = [all(one in text for one in pair) for pair, text in zip(pairs, told, strict=True)]
    check("a host, a guest and a claim are told with both MAC addresses", named, [True] * 3)
    answer = host_lab.ask(f"g{WEB}.lab.example", cluster_network.address(1))
    check("the guest keeps its name", answer, [WEB_ADDRESS])
    squatter.leave()
    scan(lab)
    told = lab.notices(code)
    check("a scan keeps only the duplicate that answers", [twin.mac in one for one in told], [True])
    twin.leave()


def scan(lab: Lab) -> None:
    silent = Device("10.20.0.180/24")
    listener = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(0x0806))
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 20)
    listener.bind(("br0", 0x0806))
    listener.setblocking(False)
    answer = lab.ask(lab.third, "network", "scan", "lan")
    check("a host with an address scans", (answer["host"], answer["asked"]), ("pve1", 254))
    found = {"address": "10.20.0.180", "mac": silent.mac}
    check("it finds a silent device", found in answer["devices"], True)
    senders = set()
    try:
        while frame := listener.recv(60):
            if frame[22:28] == frames.octets("02:00:00:00:00:01"):
                senders.add(socket.inet_ntoa(frame[28:32]))
    except BlockingIOError:
        check("from its own address", senders - {cluster_network.address(1)}, {"10.20.0.2"})
    for network, words in (("tagged", "no host has"), ("10.20.0.0/21", "too large")):
        error = lab.ask(lab.third, "network", "scan", network)["error"]
        check(f"{network} is not scanned", words in error, True)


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
    address, warning = lab.claim("g", network="proxied")
    check("proxy ARP leaves addresses to give out", router.mac in warning, True)
    answer = lab.ask(lab.first, "network", "scan", "proxied")
    check("a scan leaves it out", (answer["devices"], answer["proxies"]), ([], [router.mac]))
    check("it does not fill the table", len(lab.devices("proxied")) <= 1, True)
    told = lab.notices("too_many_devices")
    check("it is one notice", [router.mac in one for one in told], [True])
    duplicate = [one for one in lab.notices("address_used_by_device") if router.mac in one]
    check("and no duplicate address", duplicate, [])
    router.leave()


def flood(lab: Lab) -> None:
    code = "too_many_devices"
    devices, before = lab.devices(), lab.reports()
    duplicated = lab.notices("address_used_by_device")

    def is_told() -> bool:
        for number in range(2540):
            forged = f"06:00:00:00:{number >> 8:02x}:{number & 255:02x}"
            lab.wire.send(frames.arp(forged, f"10.20.0.{number % 254 + 1}", "10.20.0.1"))
            time.sleep(0 if number % 100 else 0.001)
        return any("flood" in one for one in lab.notices(code))

    wait_for(is_told, "a flood", 0.5)
    time.sleep(HEARING_SECONDS)
    check("a flood is one notice", sum("10.20.0.0/24" in one for one in lab.notices(code)), 1)
    check("it does not fill the log", lab.reports() - before < 12, True)
    check("nor the table", len(lab.devices() - devices) < 64, True)
    check("it displaces no device", devices - lab.devices(), set())
    check("it is no duplicate", set(lab.notices("address_used_by_device")) <= set(duplicated), True)
    check("it leaves addresses to give out", lab.claim("h")[1], "")
    status = lab.ask(lab.first, "cluster", "status")
    check("the hosts agree", "states_differ" in json.dumps(status), False)


def gaps(lab: Lab) -> None:
    def says(host: host_lab.Host, text: str) -> None:
        wait_for(lambda: text in host.ctl("network", "show", "lan"), text, 0.3)

    wait_for(lambda: "unheard" not in lab.ask(lab.second, "network", "show", "lan"), "no gap", 0.3)
    host_lab.end(lab.third.observer)
    says(lab.second, "cannot hear devices on pve3: pipam-observer is down")
    host_lab.end(lab.third.agent)
    for host in (lab.first, lab.second):
        says(host, "cannot hear devices on pve3: its agent is down")


def main() -> None:
    steps = {step.__name__: step for step in (probing, hearing, duplicates, proxy, flood, gaps)}
    host_lab.enter()
    with tempfile.TemporaryDirectory(prefix="pipam-devices-") as folder:
        lab = Lab(pathlib.Path(folder))
        try:
            lab.start()
            for name in sys.argv[1:] or steps:
                steps[name](lab)
        except SystemExit:
            shown = [lab.first.ctl("status"), lab.first.ctl("network", "show", "lan")]
            print(*shown, lab.first.log()[-3000:], file=sys.stderr)
            raise
        finally:
            for host in lab.hosts:
                host_lab.end(host.agent)


if __name__ == "__main__":
    main()
