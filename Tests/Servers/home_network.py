"""The kernel's network stacks as guests, devices and a router, for the hosts of host_lab.py."""

import contextlib
import json
import select
import signal
import socket
import struct
import subprocess
import threading

import guest_frames
import host_lab
from rig.waiting import wait

GATEWAY = "192.168.1.1"
# It leaves other addresses alone, as dhclient's script does.
LEASE_SCRIPT = """\
#!/bin/sh
old=$(cat "$0.address" 2>/dev/null)
case $1 in bound | renew | deconfig) ;; *) exit ;; esac
[ -z "$old" ] || [ "$old" = "$ip" ] || ip address delete "$old/24" dev "$interface"
[ -z "$ip" ] || ip address replace "$ip/24" dev "$interface" valid_lft $lease preferred_lft $lease
echo "$ip" > "$0.address"
echo "$1" >> "$0.events"
"""


def advertisement(mac: str, prefixes: dict[str, int], valid: int = 7200) -> bytes:
    """A default router's advertisement of /64 prefixes, each preferred for so many seconds."""
    ends = b"\xfe\x80" + bytes(8) + guest_frames.octets(mac) + b"\xff\x02" + bytes(13) + b"\x01"
    message = bytearray(struct.pack("!B3xBxH8x", 134, 64, min(valid, 1800)))
    for prefix, preferred in prefixes.items():
        message += struct.pack("!4BII4x", 3, 4, 64, 0xC0, valid, preferred)
        message += socket.inet_pton(socket.AF_INET6, prefix + "::")
    total = sum(word for (word,) in struct.iter_unpack("!H", ends + message)) + len(message) + 58
    struct.pack_into("!H", message, 2, -total % 0xFFFF)
    head = struct.pack("!IHBB", 6 << 28, len(message), 58, 255) + ends
    return guest_frames.ethernet(mac, 0x86DD, head + message, "33:33:00:00:00:01")


class Wire:
    """Carries frames between two new taps, as QEMU does between a port and a VM's card."""

    def __init__(self, port: str, card: str):
        self.taps = (guest_frames.Tap(port), guest_frames.Tap(card))
        self.is_cut = False
        self.thread = threading.Thread(target=self._carry, daemon=True)
        self.thread.start()

    def _carry(self) -> None:
        while not self.is_cut:
            select.select([tap.file for tap in self.taps], [], [], 0.2)
            for source, target in (self.taps, self.taps[::-1]):
                # A tap that is down takes no frames.
                with contextlib.suppress(OSError):
                    target.send(*source.receive())

    def cut(self) -> None:
        self.is_cut = True
        self.thread.join()
        for tap in self.taps:
            tap.close()


class Stack:
    """A network namespace with a card eth0, and the programs in it."""

    def __init__(self, name: str, mac: str, directory):
        self.name, self.mac, self.directory = name, mac, directory / name
        self.directory.mkdir()
        self.inside = ["nsenter", f"--net={host_lab.NAMESPACES}/{name}", "--"]
        self.programs: dict[str, subprocess.Popen] = {}

    def plug_in(self, port: str, bridge: str = "vmbr0") -> None:
        """Makes it a device behind one of the host's network cards."""
        host_lab.ip(
            f"netns add {self.name}",
            f"link add {port} type veth peer name eth0 address {self.mac} netns {self.name}",
            f"link set {port} master {bridge} up",
        )
        self.ip("link set lo up", "link set eth0 up")

    def ip(self, *lines: str) -> None:
        host_lab.ip(*lines, inside=self.name)

    def run(self, line: str) -> str:
        return subprocess.check_output(self.inside + line.split(), text=True)

    def spawn(self, role: str, line: str) -> None:
        """Starts a program in place of the one that had this role."""
        self.kill(role)
        with open(self.directory / f"{role}.log", "w") as log:
            self.programs[role] = subprocess.Popen(
                self.inside + line.split(), stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )

    def kill(self, role: str, number: int = signal.SIGKILL) -> None:
        host_lab.end(self.programs.pop(role, None), number)

    def links(self) -> list[dict]:
        return json.loads(self.run("ip -json address"))

    def talk(self, source: str) -> None:
        """Asks for the gateway once a second."""
        self.spawn("talk", f"busybox arping -q -b -I eth0 -s {source} {GATEWAY}")

    def lease(self) -> None:
        """Starts udhcpc, and waits for its lease."""
        script = self.directory / "lease"
        script.write_text(LEASE_SCRIPT)
        script.chmod(0o755)
        with self._awaiting("bound"):
            self.spawn("dhcp", f"busybox udhcpc -f -i eth0 -t 0 -T 1 -s {script}")

    def renew(self) -> None:
        with self._awaiting("renew", "bound"):
            self.programs["dhcp"].send_signal(signal.SIGUSR1)

    def release(self) -> None:
        with self._awaiting("deconfig"):
            self.programs["dhcp"].send_signal(signal.SIGUSR2)

    @contextlib.contextmanager
    def _awaiting(self, *events: str):
        path = self.directory / "lease.events"
        path.write_text("")
        yield
        wait(f"{events[0]} in {self.name}", lambda: set(events) & set(path.read_text().split()))


class Router(Stack):
    """The gateway, with dnsmasq and radvd. A prefix is the first four groups of a /64."""

    # The shortest that dnsmasq grants.
    LEASE_SECONDS = 120

    def __init__(self, directory, number: int = 0):
        """It is on the bridge with this number, where 192.168.1.0/24 is followed by the others."""
        super().__init__(f"router{number}", f"02:00:00:00:{number:02x}:fe", directory)
        self.network = f"192.168.{number + 1}"
        self.plug_in(f"eno{number}", f"vmbr{number}")
        self.run("sysctl -w net.ipv6.conf.all.forwarding=1")
        self.ip(f"address add {self.network}.1/24 dev eth0")
        self.reserved: dict[str, str] = {}

    def dnsmasq(self, options: str) -> None:
        self.spawn(
            "dnsmasq",
            "dnsmasq --no-daemon --conf-file=/dev/null --port=0 --interface=eth0 --leasefile-ro "
            + options,
        )
        wait("dnsmasq starts", lambda: "started" in (self.directory / "dnsmasq.log").read_text())

    def grant(self, client: Stack, address: str) -> None:
        """Leases an address to a client. The router restarts, and so forgets who had it."""
        self.reserved = {mac: one for mac, one in self.reserved.items() if one != address}
        self.reserved[client.mac] = address
        network = address.rpartition(".")[0]
        self.dnsmasq(
            f"--dhcp-authoritative --no-ping --dhcp-range={network}.0,static,{self.LEASE_SECONDS} "
            + " ".join(f"--dhcp-host={mac},{one}" for mac, one in self.reserved.items())
        )
        client.lease()

    def radvd(self, *prefixes: str, valid: int = 86400) -> None:
        """Starts or reloads radvd. At SIGTERM it deprecates the global prefixes."""
        path = self.directory / "radvd.conf"
        blocks = "".join(
            f"prefix {one}::/64 {{ DeprecatePrefix {'off' if one.startswith('fd') else 'on'};\n"
            f"AdvValidLifetime {valid}; AdvPreferredLifetime {min(valid, 14400)}; }};\n"
            for one in prefixes
        )
        path.write_text(
            "interface eth0 { AdvSendAdvert on; AdvDefaultLifetime 1800;\n"
            f"MinRtrAdvInterval 3; MaxRtrAdvInterval 4;\n{blocks}}};\n"
        )
        if "radvd" in self.programs:
            self.programs["radvd"].send_signal(signal.SIGHUP)
        else:
            self.spawn("radvd", f"radvd -n -m stderr -C {path} -p {self.directory}/radvd.pid")
