"""What the scenarios about hosts share: a lab of host_lab.py's hosts, and ways to wait."""

import contextlib
import json
import pathlib
import sys
import tempfile
import time
from collections.abc import Iterator

import cluster_network
import cluster_scenario
import host_lab
from cluster_scenario import TIMED_OUT, NotYet, WaitTimedOut
from guest_frames import Tap
from host_lab import Host, mac, wait_for

A, AAAA = 1, 28
PAUSE_SECONDS = 0.5
PLACE = """\
cluster.node = "{name}"
cluster.listen = ["{address}:8553"]
nameserver.listen = ["{address}:5300"]
"""


def becomes(what: str, look, wanted=True, seconds: float = host_lab.DEADLINE) -> None:
    """Waits until `look` returns what is wanted, and prints how long that took."""

    def is_there() -> bool:
        if (found := look()) != wanted:
            time.sleep(min(PAUSE_SECONDS, (time.monotonic() - begun) / 4))
            raise NotYet(f"{found}, and not {wanted}")
        return True

    begun = time.monotonic()
    cluster_scenario.wait(what, is_there, seconds)
    print(f"{what} ({time.monotonic() - begun:.1f} s)", flush=True)


def stays(what: str, look, wanted, seconds: float) -> None:
    """Checks for so long that `look` returns what is wanted."""
    end = time.monotonic() + seconds
    while (found := look()) == wanted and time.monotonic() < end:
        time.sleep(2 * PAUSE_SECONDS)
    host_lab.check(what, found, wanted)


def inside(namespace: str, *words: str) -> list[str]:
    """The command that runs these words in a network namespace."""
    return ["nsenter", f"--net={host_lab.NAMESPACES}/{namespace}", "--", *words]


class Lab:
    """Proxmox hosts without bridges or guests yet. Guest 100 is called g100.

    A lone host is in the scenario's own network namespace. Each of several has one to itself, on
    the switch br0. Whatever takes a `host` means the first one if none is given.
    """

    domain = "lab.example"

    def __init__(self, directory: pathlib.Path, count: int = 1):
        self.directory = directory
        # The scenario's ends of taps: a VM's by its VMID, others by name.
        self.taps: dict[int | str, Tap] = {}
        if count == 1:
            self.addresses = {Host("pve1", directory): "127.0.0.1"}
        else:
            nodes = range(1, count + 1)
            (directory / "common").mkdir(mode=0o700)
            cluster_network.Network(nodes)
            self.addresses = {
                Host(f"pve{n}", directory / str(n), f"n{n}"): cluster_network.address(n)
                for n in nodes
            }
        self.hosts = list(self.addresses)
        self.host = self.hosts[0]
        for host in self.hosts:
            host.files.quorate = 1 if count > 1 else None
            host.files.tell()

    @classmethod
    @contextlib.contextmanager
    def opened(cls, *arguments) -> Iterator:
        """A lab in namespaces of its own. A failure shows what the agents say."""
        host_lab.enter()
        with tempfile.TemporaryDirectory(prefix="pipam-lab-", ignore_cleanup_errors=True) as folder:
            lab = cls(pathlib.Path(folder), *arguments)
            try:
                yield lab
            except (Exception, SystemExit) as error:
                for host in lab.agents:
                    print(host.ctl("status"), host.log()[-3000:], file=sys.stderr)
                programs = [one for host in lab.agents for one in (host.agent, host.observer)]
                if isinstance(error, WaitTimedOut) and all(one.poll() is None for one in programs):
                    print(error, file=sys.stderr)
                    sys.exit(TIMED_OUT)
                raise
            finally:
                lab.stop_pipam()

    # Programs

    @property
    def agents(self) -> list[Host]:
        """The hosts on which pipam was started."""
        return [host for host in self.hosts if host.agent]

    def configure(self, host: Host, settings: str) -> None:
        common = f'cluster.directory = "{self.directory}/common"\n' * (len(self.hosts) > 1)
        place = PLACE.format(name=host.name, address=self.addresses[host])
        host.configure(common + place + settings)

    def start_pipam(self, settings: str, hosts: list[Host] | None = None) -> None:
        for host in hosts or self.hosts:
            self.configure(host, settings)
            host.start_observer()
            if len(self.hosts) > 1:
                host.enroll()
            self.start_agent(host)

    def start_agent(self, host: Host) -> None:
        host.start_agent()
        wait_for(lambda: host.get("/v1/cluster").get("leader"), "a leader", 0.1)

    def restart_agents(self, settings: str) -> None:
        for host in self.agents:
            host_lab.end(host.agent)
            self.configure(host, settings)
            self.start_agent(host)

    def stop_pipam(self) -> None:
        for host in self.hosts:
            host_lab.end(host.agent)
            host_lab.end(host.observer)

    # Guests

    def put_guest(self, vmid: int, kind: str, text: str, host: Host | None = None) -> None:
        """Writes the configuration of a host's guest, which all hosts then see."""
        for each in self.hosts:
            each.files.put(vmid, kind, text, (host or self.host).name)
            each.files.tell()

    def put_container(self, vmid: int, nic: str, host: Host | None = None) -> None:
        text = f"hostname: g{vmid}\nnet0: name=eth0,hwaddr={mac(vmid)},{nic}\n"
        self.put_guest(vmid, "lxc", text, host)

    def put_vm(self, vmid: int, nic: str, more: str = "", host: Host | None = None) -> None:
        self.put_guest(vmid, "qemu", f"{more}name: g{vmid}\nnet0: virtio={mac(vmid)},{nic}\n", host)

    def start_vm(self, vmid: int, bridge: str) -> None:
        """Starts a VM of a lone host, as a tap that the scenario feeds with frames."""
        self.host.start_machine(vmid, bridge)
        self.taps[vmid] = Tap(f"tap{vmid}i0")

    # What pipam says

    @property
    def servers(self) -> list[str]:
        return [self.addresses[host] for host in self.agents]

    def answer(self, vmid: int, kind: int = A, host: Host | None = None) -> list[str] | None:
        return host_lab.ask(f"g{vmid}.{self.domain}", self.addresses[host or self.host], kind, 5)

    def named(self, what: str, vmid: int, address: str, kind: int = A) -> float:
        """Waits until every agent answers a guest's name with this address; returns the seconds."""

        def is_named() -> bool:
            return all(self.answer(vmid, kind, host) == [address] for host in self.agents)

        seconds = wait_for(is_named, what, 0.01)
        print(f"{what} ({seconds:.1f} s)", flush=True)
        return seconds

    def ctl(self, *words: str, host: Host | None = None) -> dict:
        """The JSON that pipamctl prints, also of an error."""
        return json.loads((host or self.host).ctl(*words, "--json") or "{}")

    def notices(self, code: str, host: Host | None = None, part: str = "message") -> list[str]:
        notices = (host or self.host).get("/v1/status")["notices"]
        return [notice[part] for notice in notices if notice["code"] == code]

    def rows(self, *words: str) -> list[tuple[str, dict]]:
        """Each address that a command lists, with each of its uses."""
        answer = self.ctl(*words, "--consistent")
        return [
            (row["address"], use)
            for row in answer.get("rows", answer.get("addresses", []))
            for use in [row.get("holder"), *row["others"]]
            if use
        ]

    def uses(self, address: str) -> list[dict]:
        return [use for found, use in self.rows("search", address) if found == address]

    def devices(self, network: str = "lan") -> set[tuple[str, str]]:
        """The address and MAC address of each device in a network."""
        rows = self.rows("network", "show", network)
        return {(address, use["mac"]) for address, use in rows if use["kind"] == "device"}

    def devices_at(self, address: str) -> set[str]:
        return {use["mac"] for use in self.uses(address) if use["kind"] == "device"}

    def is_deaf(self, network: str, why: str, host: Host | None = None) -> None:
        """Waits until a network says why its devices cannot be heard."""
        wait_for(lambda: why in (host or self.host).ctl("network", "show", network), why, 0.3)

    def hears(self, network: str, host: Host | None = None) -> None:
        def has_no_gap() -> bool:
            answer = self.ctl("network", "show", network, host=host)
            return "network" in answer and "unheard" not in answer

        wait_for(has_no_gap, f"no gap in {network}", 0.3)
