"""One Proxmox host with an API, behind the router of home_network.py."""

import os
import pathlib
import re
import socket
import subprocess
import sys
import threading

import host_lab
from children import ProxmoxServer
from fake_clock import FAKETIME, set_ahead
from home_network import GATEWAY, Router, Stack, Wire
from host_scenario import Lab
from rig.name_server import NameServer
from rig.waiting import becomes, wait

DOMAIN = "home.example"
NETWORK = "192.168.1.0/24"
ULA = "fd12:3456:789a:1"
SETTINGS = f"""\
[proxmox]
url = "{{url}}"
fingerprint = "{{fingerprint}}"
token_id = "{{token}}"
token_uuid = "{{secret}}"
[cluster]
node = "pve1"
listen = "127.0.0.1:8553"
[nameserver]
listen = ["127.0.0.1:5300", "192.168.1.2:53"]
[dns.name_servers]
ns1 = ["192.168.1.2"]
[mapping."{DOMAIN}"]
networks = ["{NETWORK}", "{ULA}::/64"]
"""
LISTENING = "[listening]\nenabled = true\nask = true\ndevices = true\n"


class Guest(Stack):
    """A container or a VM, stopped at first. Each of `nics` is the end of a NIC's line."""

    def __init__(
        self, home: "Home", vmid: int, kind: str, nics=("",), bridge="vmbr0", **config: str
    ):
        super().__init__(f"g{vmid}", host_lab.mac(vmid), home.host.directory)
        self.home, self.vmid, self.kind, self.bridge = home, vmid, kind, bridge
        self.address = f"192.168.1.{vmid}"
        self.config = {"hostname" if kind == "lxc" else "name": self.name, **config}
        self.wires: list[Wire] = []
        self.is_running = False
        listed = {"vmid": vmid, "type": kind, "name": self.name, "status": "stopped"}
        home.tell_api(do="add", guest=listed)
        self.set_nics(*nics)

    def set_nics(self, *nics: str) -> None:
        self.numbers = range(len(nics))
        for number, options in enumerate(nics):
            model = f"name=eth{number},hwaddr" if self.kind == "lxc" else "virtio"
            mac = host_lab.mac(self.vmid, number).upper()
            line = f"{model}={mac},bridge={self.bridge},{options}"
            self.config[f"net{number}"] = line.rstrip(",")
        self.home.tell_api(do="set", vmid=self.vmid, config=self.config)
        text = "".join(f"{key}: {value}\n" for key, value in self.config.items())
        with self.home.lock:
            self.home.host.files.put(self.vmid, self.kind, text)
            self.home.host.files.tell()

    def start(self, sysctls: str = "") -> "Guest":
        """Starts it without an address."""
        self._set_running(True)
        lines = [f"netns add {self.name}"]
        for number in self.numbers:
            card = f"name eth{number} address {host_lab.mac(self.vmid, number)} netns {self.name}"
            if self.kind == "lxc":
                port = f"veth{self.vmid}i{number}"
                lines.append(f"link add {port} type veth peer {card}")
            else:
                port = f"tap{self.vmid}i{number}"
                self.wires.append(Wire(port, f"card{self.vmid}i{number}"))
                lines.append(f"link set card{self.vmid}i{number} {card}")
            lines.append(f"link set {port} master {self.bridge} up")
        host_lab.ip(*lines)
        self.run(f"sysctl -w net.ipv4.conf.all.promote_secondaries=1 {sysctls}")
        if self.kind == "qemu" and self.home.is_listening and "agent" not in self.config:
            # A real VM's firmware leaves the observer time for this.
            wait(f"a socket on {port}", lambda: has_socket(port))
        self.ip("link set lo up", *(f"link set eth{number} up" for number in self.numbers))
        return self

    def stop(self) -> None:
        for role in list(self.programs):
            self.kill(role)
        self._set_running(False)
        while self.wires:
            self.wires.pop().cut()
        ports = [f"link delete veth{self.vmid}i{n}" for n in self.numbers if self.kind == "lxc"]
        host_lab.ip(*ports, f"netns delete {self.name}")

    def _set_running(self, is_running: bool) -> None:
        self.is_running = is_running
        self.home.host.set_processes(self.vmid, self.kind, is_running)
        status = "running" if is_running else "stopped"
        self.home.tell_api(do="set", vmid=self.vmid, status=status)

    def update_agent(self) -> None:
        """Its guest agent lists what the kernel has now, in the kernel's order."""
        families = {"inet": "ipv4", "inet6": "ipv6"}
        interfaces = [
            {
                "name": link["ifname"],
                "hardware-address": link["address"],
                "ip-addresses": [
                    {
                        "ip-address": one["local"],
                        "ip-address-type": families[one["family"]],
                        "prefix": one["prefixlen"],
                    }
                    for one in link["addr_info"]
                ],
            }
            for link in self.links()
        ]
        self.home.tell_api(do="set", vmid=self.vmid, agent={"interfaces": interfaces})

    def answer(self, kind: str = "A"):
        return self.home.dns.resolve(f"{self.name}.{DOMAIN}", kind)

    def status(self):
        return self.home.host.guest(self.vmid)["status"]

    def show(self) -> str:
        return self.home.type(f"pipamctl guest show {self.vmid}")

    def notices(self) -> list[str]:
        """The codes of the problems that name it."""
        problems = self.home.problems()
        return sorted(one["code"] for one in problems if self.name in one["message"])


def has_socket(port: str) -> bool:
    index = str(socket.if_nametoindex(port))
    lines = pathlib.Path("/proc/net/packet").read_text().splitlines()
    return any(line.split()[4] == index for line in lines)


class Home(Lab):
    """The host, its API and the router."""

    domain = DOMAIN
    dns = NameServer("127.0.0.1", host_lab.PORT, seconds=10)

    def __init__(self, directory: pathlib.Path):
        super().__init__(directory)
        host_lab.ip(
            "link add vmbr0 address 02:00:00:00:00:02 up type bridge forward_delay 0",
            "address add 192.168.1.2/24 dev vmbr0",
            f"route add default via {GATEWAY}",
        )
        self.router = Router(directory)
        self.api = ProxmoxServer(directory / "guests.json", [], "--nodes", "1")
        self.lock = threading.Lock()
        self.is_listening = False
        self.clock = directory / "clock"
        self.seconds_ahead = 0
        self.device_count = 0

    def tell_api(self, **fields) -> None:
        with self.lock:
            self.api.command(**fields)

    def configure(self, host: host_lab.Host, settings: str) -> None:
        self.is_listening = LISTENING in settings
        host.configure(SETTINGS.format(**self.api.ready) + settings)

    def start_pipam(self, settings: str = LISTENING) -> None:
        super().start_pipam(settings)

    def fake_clock(self) -> None:
        """From its next start on, the agent's clock follows `jump`."""
        self.jump(0)
        self.host.start_agent = self._start_agent_on_clock

    def _start_agent_on_clock(self) -> None:
        host = self.host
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
        self.seconds_ahead += 60 * minutes
        self.tell_api(do="clock", seconds=self.seconds_ahead)
        set_ahead(self.clock, self.seconds_ahead)

    def device(self, *addresses: str, mac: str = "") -> Stack:
        """A device that says nothing by itself."""
        self.device_count += 1
        mac = mac or f"02:00:00:00:01:{self.device_count:02x}"
        device = Stack(f"d{self.device_count}", mac, self.host.directory)
        device.plug_in(f"eno{self.device_count}")
        device.ip(*(f"address add {address}/24 dev eth0" for address in addresses))
        return device

    def hear(self, device: Stack, address: str, link: str = "eth0", mac: str = "") -> Stack:
        device.spawn("talk", f"busybox arping -q -b -I {link} -s {address} 192.168.1.254")
        becomes(f"{address} is heard", lambda: (mac or device.mac) in self.devices_at(address))
        device.kill("talk")
        return device

    def known(self, address: str, mac: str = "") -> Stack:
        return self.hear(self.device(address, mac=mac), address)

    def container(self, vmid: int, address: str) -> Guest:
        guest = Guest(self, vmid, "lxc", [f"ip={address}/24"]).start()
        guest.ip(f"address add {address}/24 dev eth0")
        becomes(f"{guest.name} runs", guest.status, "running")
        return guest

    def log_index(self) -> int:
        return self.host.get("/v1/cluster")["applied_index"]

    def problems(self) -> list[dict]:
        status = self.host.get("/v1/status")
        return status["problems"] + status.get("notices", [])

    def codes(self) -> list[str]:
        return sorted(problem["code"] for problem in self.problems())

    def type(self, command: str) -> str:
        """Runs a line of pipamctl, which has to succeed; returns its words."""
        return " ".join(self.host.ctl(*command.removeprefix("pipamctl ").split()).split())

    def remedy(self, code: str, pattern: str) -> str:
        """Waits for a problem whose remedy has a command, and returns that."""

        def commands() -> list[str]:
            remedies = [one["remedy"] for one in self.problems() if one["code"] == code]
            return re.findall(pattern, "; ".join(remedies))

        becomes(f"{code} names a command", lambda: bool(commands()) or self.problems())
        return commands()[0]


def run(variants: dict) -> None:
    """Runs the function that the command line names, with a new `Home`."""
    if len(sys.argv) != 2 or sys.argv[1] not in variants:
        sys.exit(f"name one of: {', '.join(variants)}")
    with Home.opened() as home:
        variants[sys.argv[1]](home)
