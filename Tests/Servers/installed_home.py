"""The home of home_lab.py on a host that `pipamctl setup` has set up, and real DHCP clients."""

import asyncio
import contextlib
import ctypes
import ipaddress
import pathlib
import shlex
import subprocess
import tempfile
import threading

import cluster_network
import host_lab
import problem_lab
from fakepve_cluster import Driver
from home_lab import DOMAIN, Guest, Home
from home_network import Router
from rig.name_server import NameServer

# Each client gets its own /run and /var/lib, and a machine id for its DUID.
PRIVATE = """\
mount -t tmpfs tmpfs /run
mount -t sysfs -o ro sysfs /sys
mount --bind {folder}/lib /var/lib
mount --bind {folder}/machine-id /etc/machine-id
"""
NETWORKD = """\
mkdir -p /run/systemd/network
cat > /run/systemd/network/eth0.network <<END
[Match]
Name=eth0
[Network]
DHCP={dhcp}
LinkLocalAddressing={link_local}
IPv6AcceptRA={has_ipv6}
[IPv6AcceptRA]
Token={token}
END
exec /lib/systemd/systemd-networkd
"""
DHCPCD = """\
mkdir -p /var/lib/dhcpcd
printf 'duid\\nnoipv4ll\\nnodelay\\nslaac {slaac}\\n{only}\\n' > /run/dhcpcd.conf
exec dhcpcd --nobackground --config /run/dhcpcd.conf --script /bin/true eth0
"""


class InstalledHome(Home):
    """A host with the package's units and paths, and a router on each of its bridges."""

    def __init__(self, lab: problem_lab.Lab, bridges: int):
        self.lab = lab
        self.host = self.lab.leader
        self.dns = NameServer(self.host.address, seconds=10, tries=3)
        self.host.files = self.lab.proxmox.files
        self.host.files.node = self.host.name
        self.lock, self.is_listening = threading.Lock(), False
        # From here on, taps and links are made on the host. The API stays outside.
        with open(f"{host_lab.NAMESPACES}/{self.host.namespace}") as space:
            assert ctypes.CDLL(None).setns(space.fileno(), 0) == 0
        for number in range(1, bridges):
            host_lab.ip(f"link add vmbr{number} up type bridge forward_delay 0")
        self.routers = [Router(lab.directory, number) for number in range(bridges)]
        self.host.run(f"systemctl start {problem_lab.UNITS}")

    def set_up(self, *networks: str) -> None:
        options = " ".join(f"--network {network}" for network in networks)
        self.host.run(f"pipamctl setup --yes --domain {DOMAIN} {options} --listen-to-guests")
        self.is_listening = True

    def tell_api(self, **fields) -> None:
        with self.lock:
            asyncio.run(Driver(self.lab.proxmox.api, None, None)(fields))

    def type(self, command: str) -> str:
        return " ".join(self.host.run(command).split())


def silence_hub(host: problem_lab.Host) -> None:
    """Ends ARP between a host and Proxmox's API. Kernels renew their neighbours at random times,
    and pipam would then list the API's address as a device."""

    def mac(link: str, *options: str) -> str:
        return cluster_network.run("ip", *options, "-brief", "link", "show", link).split()[2]

    own = mac("vmbr0", "-n", host.namespace)
    host_lab.ip(f"neighbour replace {host.address} lladdr {own} dev br0 nud permanent")
    host.ip(f"neighbour replace {cluster_network.HUB} lladdr {mac('br0')} dev vmbr0 nud permanent")


@contextlib.contextmanager
def installed_lab():
    """A host in a file system of its own. Nothing is deleted there: it has the programs mounted."""
    folder = pathlib.Path(tempfile.mkdtemp(prefix="pipam-installed-"))
    subprocess.run(["mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", folder], check=True)
    try:
        programs = problem_lab.visible(host_lab.PROGRAMS, folder / "programs")
        lab = problem_lab.Lab(folder, programs, None, 1)
        silence_hub(lab.leader)
        yield lab
    finally:
        subprocess.run(["umount", "--lazy", folder], check=True)
        folder.rmdir()


@contextlib.contextmanager
def installed_home(bridges: int):
    with installed_lab() as lab:
        yield InstalledHome(lab, bridges)


class Machine(Guest):
    """A VM without a guest agent, whose network is set up by systemd-networkd or dhcpcd."""

    def __init__(self, home: InstalledHome, vmid: int, client: str, bridge: str = "vmbr0"):
        super().__init__(home, vmid, "qemu", bridge=bridge)
        self.client = client
        (self.directory / "lib").mkdir()
        (self.directory / "machine-id").write_text(f"{vmid:032x}\n")

    def own(self, prefix: str) -> str:
        """The address that its MAC address gives it in a prefix."""
        return str(ipaddress.ip_address(f"{prefix}:be24:ff:fe00:{self.vmid:x}"))

    def boot(self, ipv6: str = "eui64") -> "Machine":
        """Starts it, or reboots it from inside, so that its port stays. `ipv6` may be "private" or
        "off"."""
        if not self.is_running:
            self.start()
        self.kill("client")
        # dhcpcd has helpers, which outlive it.
        subprocess.run(f"ip netns pids {self.name} | xargs -r kill -KILL", shell=True, check=False)
        self.ip("link set eth0 down", "address flush dev eth0")
        # Both clients read advertisements themselves.
        self.run(
            "sysctl -w net.ipv6.conf.eth0.accept_ra=0 "
            f"net.ipv6.conf.eth0.disable_ipv6={int(ipv6 == 'off')}"
        )
        self.ip("link set eth0 up")
        script = PRIVATE.format(folder=shlex.quote(str(self.directory))) + self._client(ipv6)
        (self.directory / "client").write_text(script)
        self.spawn("client", f"unshare --mount sh -e {self.directory}/client")
        return self

    def _client(self, ipv6: str) -> str:
        if self.client == "dhcpcd":
            slaac = "private" if ipv6 == "private" else "hwaddr"
            return DHCPCD.format(slaac=slaac, only="ipv4only" * (ipv6 == "off"))
        return NETWORKD.format(
            dhcp="ipv4" if ipv6 == "off" else "yes",
            link_local="no" if ipv6 == "off" else "ipv6",
            has_ipv6=ipv6 != "off",
            token="prefixstable" if ipv6 == "private" else "eui64",
        )

    def has(self, address: str) -> bool:
        return f" {address}/" in self.run("ip address")
