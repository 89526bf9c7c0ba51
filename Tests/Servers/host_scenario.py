"""What the scenarios about hosts share: a lab of host_lab.py's hosts."""

import contextlib
import pathlib
import sys
import tempfile
from collections.abc import Iterator

import cluster_network
import host_lab
from guest_frames import Tap
from host_lab import Host, mac
from rig.barrier import settled
from rig.commands import ANY_STATUS
from rig.errors import TIMED_OUT, WaitTimedOut
from rig.name_server import NameServer
from rig.waiting import seconds_until, wait

PLACE = """\
cluster.node = "{name}"
cluster.listen = ["{address}:8553"]
nameserver.listen = ["{address}:5300"]
"""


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
                    print(
                        host.ctl("status", status=ANY_STATUS), host.log()[-3000:], file=sys.stderr
                    )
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
        settled([host])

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

    def answer(self, vmid: int, kind: str = "A", host: Host | None = None) -> list[str]:
        server = NameServer(self.addresses[host or self.host], host_lab.PORT)
        return server.resolve(f"g{vmid}.{self.domain}", kind)

    def named(self, what: str, vmid: int, address: str, kind: str = "A") -> float:
        """Waits until every agent answers a guest's name with this address; returns the seconds."""

        def is_named() -> bool:
            return all(self.answer(vmid, kind, host) == [address] for host in self.agents)

        seconds = seconds_until(what, is_named, pause=0.01)
        print(f"{what} ({seconds:.1f} s)", flush=True)
        return seconds

    def notices(self, code: str, host: Host | None = None, part: str = "message") -> list[str]:
        notices = (host or self.host).get("/v1/status")["notices"]
        return [notice[part] for notice in notices if notice["code"] == code]

    def rows(self, *words: str) -> list[tuple[str, dict]]:
        """Each address that a command lists, with each of its uses."""
        answer = self.host.ask(*words, "--consistent")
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
        wait(why, lambda: why in (host or self.host).ctl("network", "show", network), pause=0.3)

    def hears(self, network: str, host: Host | None = None) -> None:
        def has_no_gap() -> bool:
            return "unheard" not in (host or self.host).ask("network", "show", network)

        wait(f"no gap in {network}", has_no_gap, pause=0.3)
