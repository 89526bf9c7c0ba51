"""Those who change a host without pipamctl. Each method returns a word for the outcome."""

import pathlib
import re

import dns.exception
import dns.tsig
import dns.update
from children import ProxmoxServer
from comparing.set_up_host import DOMAIN, NETWORKS
from directories.agent import PROXMOX_PORT, PROXY_PORT, LoneAgent
from host_lab import mac
from proxy_client import Client, reverse
from rig.errors import Refused

BRIDGE = {"iface": "vmbr0", "type": "bridge", "active": 1, "cidr": "10.0.5.20/24"}
LEASE_TTL = 600
SECRET = re.compile(r"[A-Za-z0-9+/]{43}=")


class Proxmox(ProxmoxServer):
    """One host, with containers whose addresses are in their configuration."""

    def __init__(self, folder: pathlib.Path):
        super().__init__(folder / "guests.json", [], "--nodes", "1", "--port", str(PROXMOX_PORT))
        self.command(do="network", node="pve1", interfaces=[BRIDGE | {"gateway": "10.0.5.1"}])
        self.vmids: set[int] = set()

    def end(self) -> None:
        self.process.stdin.close()
        self.process.wait()

    def act(self, verb: str, guest: str, *values: str) -> str:
        vmid = int(guest)
        if verb != "create" and vmid not in self.vmids:
            return "unknown"
        match verb:
            case "create":
                self.create(vmid, *values)
            case "destroy":
                self.command(do="destroy", vmid=vmid)
                self.vmids.remove(vmid)
            case "rename":
                self.command(do="set", vmid=vmid, config={"hostname": values[0]})
            case "move":
                self.command(do="set", vmid=vmid, config=self.interface(vmid, values[0]))
            case _:
                status = {"start": "running", "stop": "stopped"}[verb]
                self.command(do="set", vmid=vmid, status=status)
        return "done"

    def create(self, vmid: int, name: str, address: str) -> None:
        """A guest that has the VMID is destroyed first."""
        self.act("destroy", str(vmid))
        self.vmids.add(vmid)
        config = self.interface(vmid, address) | {"hostname": name}
        self.command(do="add", guest={"vmid": vmid, "type": "lxc", "name": name, "config": config})

    @staticmethod
    def interface(vmid: int, address: str) -> dict[str, str]:
        return {"net0": f"name=eth0,bridge=vmbr0,hwaddr={mac(vmid).upper()},ip={address}/24"}


class UpdateClients:
    """Send dynamic updates, with the secret that pipamctl has last printed for their key."""

    def __init__(self, agent: LoneAgent):
        self.agent = agent
        self.secrets: dict[str, list[str]] = {}

    def learn(self, name: str, settings: str) -> None:
        if secret := SECRET.search(settings):
            self.secrets.setdefault(name, []).append(secret[0])

    def act(self, key: str, verb: str, name: str, *values: str) -> str:
        if key not in self.secrets:
            return "unknown"
        if verb == "lease":
            pointer = self.send(key, "5.0.10.in-addr.arpa", reverse(values[0]), "PTR", f"{name}.")
            return f"{self.send(key, DOMAIN, name, 'A', values[0])} {pointer}"
        return self.send(key, DOMAIN, name, *values)

    def send(self, key: str, zone: str, name: str, kind: str = "", *data: str) -> str:
        """Adds a record, or without a type deletes the name."""
        message = dns.update.UpdateMessage(zone, keyring=dns.tsig.Key(key, self.secrets[key][-1]))
        if kind:
            message.add(f"{name}.", LEASE_TTL, kind, " ".join(data))
        else:
            message.delete(f"{name}.")
        try:
            with self.agent.its_clock():
                return self.agent.dns.exchange(message, tcp=True).rcode().name
        except (Refused, dns.exception.DNSException):
            return "refused"


def foreman(verb: str, *values: str) -> str:
    client = Client("127.0.0.1", PROXY_PORT, None, is_secure=False)
    subnet = f"/dhcp/{NETWORKS[0].partition('/')[0]}"
    match verb, values:
        case "reserve", (address, card, name):
            form = {"ip": address, "mac": card, "hostname": f"{name}.{DOMAIN}", "name": name}
            requests = [("POST", subnet, form)]
        case "free", (card,):
            requests = [("DELETE", f"{subnet}/mac/{card}")]
        case "add", (name, address):
            records = (("A", address), ("PTR", reverse(address)))
            forms = ({"fqdn": name, "type": kind, "value": value} for kind, value in records)
            requests = [("POST", "/dns/", form) for form in forms]
        case _:
            requests = [("DELETE", f"/dns/{values[0]}/A")]
    return " ".join(str(client.ask(*request)[0]) for request in requests)
