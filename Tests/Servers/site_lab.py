"""Further Proxmox installations beside that of a problem_lab.py's `Lab`, each with its own pipam.

    lab = Lab(...); lab.start(); lab.set_up()
    shop = Installation(lab, "shop")
    shop.start()
    shop.join(lab.leader)

All have hosts called pve1 and so on, a bridge vmbr0, and guests 101 called web1 and so on, in the
same network. The lab's own installation becomes the site `HOME`.
"""

import cluster_network
from problem_hosts import Host
from problem_lab import NETWORK, TIMERS, UNITS, Lab
from problem_proxmox import Proxmox
from rig.waiting import has_become, wait

HOME = "office"


class Installation(Proxmox):
    """A lone host, or a Proxmox cluster."""

    def __init__(self, lab: Lab, name: str, count: int = 1, first: int = 1):
        # The number of its first machine, which no other installation has.
        self.number = len(lab.machines) + 1
        address = f"10.77.0.{200 + self.number}"
        cluster_network.run("ip", "address", "add", f"{address}/24", "dev", "br0")
        (lab.directory / name).mkdir()
        super().__init__(lab.directory / name, address, name)
        self.is_cluster, self.domain = count > 1, f"{name}.example"
        self.api.nodes.clear()
        for place in range(first, first + count):
            host = lab.new_host(f"pve{place}", self)
            host.vmid_offset = 1000 * self.number
            host.environment["PROXMOX_API"] = address
            self.add_host(host)
        self.host = self.hosts[0]

    def start(self) -> None:
        """Installs pipam on each host, which has one container, and runs setup."""
        for place, host in enumerate(self.hosts, 1):
            host.configure(TIMERS)
            self.add_container(host, 100 + place, f"web{place}", f"10.0.5.{host.node}")
            host.run(f"systemctl start {UNITS}")
        options = f"--domain {self.domain} --network {NETWORK} --no-web --no-listen-to-guests"
        wait(f"{self.name} is set up", lambda: self.host.run(f"pipamctl setup --yes {options}"))
        self.await_members()

    def invitation(self, home: Host) -> str:
        return home.run(f"pipamctl site invite {self.name} --home {HOME}").splitlines()[0]

    def join(self, home: Host) -> str:
        """Types the two commands, and returns what the second has printed."""
        said = self.host.type("pipamctl site join -", paste=self.invitation(home))
        self.await_members(f"{self.name}:")
        return said

    def leave(self, options: str = "") -> str:
        said = self.host.type(f"pipamctl site leave {options}")
        self.await_members()
        return said

    def await_members(self, prefix: str = "") -> None:
        """Waits until all hosts are members, each under its name with this prefix."""
        names = {prefix + host.name for host in self.hosts}

        def has_all(host: Host) -> bool:
            members = host.get("/v1/cluster/members")["members"]
            present = {one["name"] for one in members if one["state"] in ("leader", "up")}
            return has_become(names - present, set())

        for host in self.hosts:
            wait(f"{self.name}:{host} is a member", lambda host=host: has_all(host))
