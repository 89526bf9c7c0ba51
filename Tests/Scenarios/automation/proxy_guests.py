#!/usr/bin/env python3
"""Foreman's calls, in its order, for hosts that are guests of Proxmox.

    proxy_guests.py

Prints a line for each check, and ends with 1 if one fails.
"""

import sys

sys.dont_write_bytecode = True
import page_lab  # noqa: E402
import proxy_client  # noqa: E402
from children import free_port  # noqa: E402
from page_lab import container  # noqa: E402
from rig.waiting import check, wait  # noqa: E402

SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.5.0/24"]
[network.lan]
prefix = "10.0.5.0/24"
gateway = "10.0.5.1"
ranges = "10.0.5.50-10.0.5.99"
[smart_proxy]
enabled = true
http_listen = ["127.0.0.1:{port}"]
probe = false
"""
DHCP, IPAM = "/dhcp/10.0.5.0", "/ipam/subnet/10.0.5.0/24"


def mac(vmid: int) -> str:
    return f"bc:24:11:00:00:{vmid:02x}"


class Foreman:
    """Each method is one step of Foreman's, and returns the statuses that it got."""

    def __init__(self, lab: page_lab.Lab, port: int):
        self.lab, self.node = lab, lab.nodes[0]
        self.proxy = proxy_client.Client("127.0.0.1", port, None, is_secure=False)

    def status(self, method: str, path: str, form: dict | None = None) -> int:
        return self.proxy.ask(method, path, form)[0]

    def offer(self, card: str) -> str:
        return self.proxy.get(f"{IPAM}/next_ip?mac={card}")["data"]

    def reserve(self, name: str, card: str, address: str, **more: str) -> int:
        return self.status("POST", DHCP, {"hostname": name, "mac": card, "ip": address, **more})

    def register(self, address: str) -> tuple[bool, int]:
        """Whether the address is said to exist, and the status of adding it."""
        exists = self.proxy.ask("GET", f"{IPAM}/{address}")[1] == "true"
        return exists, self.status("POST", f"{IPAM}/{address}")

    def name(self, name: str, address: str) -> list[int]:
        values = (("A", address), ("PTR", proxy_client.reverse(address)))
        return [
            self.status("POST", "/dns/", {"fqdn": name, "value": value, "type": kind})
            for kind, value in values
        ]

    def delete(self, name: str, card: str, address: str) -> None:
        for path in (
            f"{DHCP}/mac/{card}",
            f"{IPAM}/{address}",
            f"/dns/{name}/A",
            f"/dns/{proxy_client.reverse(address)}",
        ):
            self.status("DELETE", path)

    def boot(self, vmid: int, name: str, address: str) -> None:
        self.lab.proxmox.do("add", guest=container(vmid, name, f"{address}/24"))
        self.node.ctl("collect")
        wait("the guest", lambda: address in self.node.ctl("guest", "show", str(vmid)))

    def destroy(self, vmid: int) -> None:
        self.lab.proxmox.do("destroy", vmid=vmid)

        def is_gone() -> bool:
            self.node.ctl("collect")
            return self.node.ask("guest", "show", str(vmid))["is_gone"]

        wait("the guest's end", is_gone, pause=1)


def provision(foreman: Foreman) -> None:
    address = foreman.offer(mac(1))
    check(
        "DHCP and External IPAM make one host",
        (foreman.reserve("metal.lab.example", mac(1), address), foreman.register(address)),
        (200, (False, 201)),
    )
    check("and the address is then taken", foreman.register(address)[0], True)

    name, address = "ct.lab.example", foreman.offer(mac(2))
    foreman.boot(102, "ct", address)
    check(
        "a container that took the offer is no obstacle",
        (foreman.reserve(name, mac(102), address), foreman.register(address)),
        (200, (False, 201)),
    )
    foreman.name(name, address)

    foreman.delete(name, mac(102), address)
    address = "10.0.5.70"
    check(
        "a guest that runs gets another address",
        [foreman.reserve(name, mac(102), address), *foreman.name(name, address)],
        [200] * 3,
    )

    foreman.boot(103, "again", "10.0.5.71")
    foreman.destroy(103)
    name, address = "again.lab.example", "10.0.5.71"
    check(
        "a deleted host is made again at its address",
        [foreman.reserve(name, mac(104), address), *foreman.name(name, address)],
        [200] * 3,
    )

    check("a stranger's address is taken", foreman.register("10.0.5.11")[0], True)
    refused = [
        foreman.reserve("r.lab.example", mac(5), "10.0.5.1"),
        foreman.reserve("b.lab.example", mac(6), "10.0.5.72", filename="a\nb"),
    ]
    check("a router's address and an unusable boot file are refused", refused, [409, 400])


def main() -> None:
    port = free_port()
    with page_lab.Lab([container(101, "web1", "10.0.5.11/24")], SETTINGS.format(port=port)) as lab:
        wait("the proxy", lambda: page_lab.is_listening(port))
        wait("the guest", lambda: "vmid" in lab.nodes[0].ask("guest", "show", "web1"))
        provision(Foreman(lab, port))


if __name__ == "__main__":
    main()
