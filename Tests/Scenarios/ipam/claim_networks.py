#!/usr/bin/env python3
"""In claim_networks, an address typed into Foreman reaches the IPAM server and goes with its host.

Claims also pass over subnets that a colleague nests in phpIPAM, and entries over a colleague's
addresses. PIPAM_PROGRAMS names the folder of the programs, and PIPAM_NETBOX_TEST a real NetBox.
"""

import itertools
import json

from children import free_port
from edit_site import Site
from ipam_people import SharedNetBox, SharedPHPIPAM
from page_lab import Lab, container, is_listening
from proxy_client import Client
from rig.waiting import check, wait

SETTINGS = """\
claim_networks = ["10.0.5.0/24", "10.1.0.0/16"]
[mapping."lab.example"]
networks = ["10.0.5.0/24"]
[network.lan]
prefix = "10.0.5.0/24"
[smart_proxy]
enabled = true
probe = false
http_listen = ["127.0.0.1:{port}"]
"""


class Host:
    """Foreman's requests for one host. Each returns its status."""

    def __init__(self, port, number):
        self.client = Client("127.0.0.1", port, None, is_secure=False)
        self.name, self.address = f"metal{number}.lab.example", f"10.0.5.{number}"
        self.mac = f"52:54:00:00:00:{number:02x}"
        self.ipam = f"/ipam/subnet/10.0.5.0/24/{self.address}"

    def make(self, part):
        path, form = {
            "dns": ("/dns/", {"fqdn": self.name, "value": self.address, "type": "A"}),
            "dhcp": ("/dhcp/10.0.5.0", {"name": self.name, "ip": self.address, "mac": self.mac}),
            "ipam": (self.ipam, {}),
        }[part]
        if part == "ipam":
            assert self.client.ask("GET", path)[1] == "false"
        return self.client.ask("POST", path, form)[0]

    def remove(self, part):
        paths = {"dns": f"/dns/{self.name}/A", "dhcp": f"/dhcp/10.0.5.0/mac/{self.mac}"}
        return self.client.ask("DELETE", paths.get(part, self.ipam))[0]


def check_orders(server, port):
    orders = [one for n in (2, 3) for one in itertools.permutations(("dns", "dhcp", "ipam"), n)]
    hosts = {order: Host(port, number) for number, order in enumerate(orders, 200)}
    for order, host in hosts.items():
        check(f"saved by {order}", {host.make(part) // 100 for part in order}, {2})
        check("the server has the address", host.address in server.addresses(), True)
    for order, host in hosts.items():
        check(f"deleted by {order}", {host.remove(part) // 100 for part in order}, {2})
    wait("the addresses go", lambda: list(server.addresses()) == ["10.0.5.250"], pause=0.5)


def check_edited_hosts(server, port):
    """Foreman edits a reservation by deleting it and making it again."""
    host = Host(port, 231)
    host.make("dhcp")
    edits = {(host.remove("dhcp"), host.make("dhcp")) for _ in range(5)}
    check("a host is edited", (edits, host.address in server.marks()), ({(200, 200)}, True))
    server.describe(host.address)
    host.remove("dhcp")
    wait("the edited row is released", lambda: not server.marks().get(host.address), pause=0.2)
    for row in ("the released row", "a colleague's earlier row"):
        check(f"{row} lets the host return", (host.make("dhcp"), host.remove("dhcp")), (200, 200))
    host.mac = "52:54:00:00:01:02"
    check("and keeps another host out", host.make("dhcp"), 409)
    host = Host(port, 232)
    check("a host is deleted", (host.make("dhcp"), host.remove("dhcp")), (200, 200))
    wait("its address goes", lambda: host.address not in server.addresses(), pause=0.2)
    server.add_address(host.address)
    check("a later row keeps it out", host.make("dhcp"), 409)


def check_refused_write(phpipam, port):
    host = Host(port, 230)
    host.make("dns")
    phpipam.server.do("app", permissions=1)
    check("what phpIPAM refuses is not confirmed", host.make("ipam"), 500)
    phpipam.server.do("app")
    check("Foreman can try again", host.make("ipam"), 201)
    check("phpIPAM has the address then", host.address in phpipam.addresses(), True)


def check_kept_address(site, server):
    site.ask("address claim lan --key noted --address 10.0.5.240")
    server.describe("10.0.5.240")
    said = site.run("address release lan --key noted").stdout
    assert "10.0.5.240 stays in use at" in said and "somebody set description" in said, said


def check_own_groups(site, phpipam, port):
    """phpIPAM is down, and its sections were never read."""
    site.ask("network set lan --group Own")
    phpipam.server.do("app", enabled=False)
    paths = ("groups", "groups/Own/subnets", "groups/Customers", "subnet/10.1.0.0/24?group=Own")
    found = [Host(port, 0).client.ask("GET", f"/ipam/{path}")[0] for path in paths]
    check("only pipam's own groups are answered", found, [200, 200, 500, 500])
    phpipam.server.do("app")


def check_sections(phpipam, port):
    def ipam(path, method="GET"):
        status, text = Host(port, 0).client.ask(method, f"/ipam/{path}")[:2]
        return status, text and json.loads(text)

    for prefix in ("10.2.0.0/24", "10.1.0.0/24"):
        phpipam.add_subnet(prefix)
    phpipam.add_address("10.1.0.2")
    subnets = [one["subnet"] for one in ipam("groups/Customers/subnets")[1]]
    check("a section is a group", ipam("groups/Customers")[1]["name"], "Customers")
    check("with its subnets in claim_networks", subnets, ["10.0.5.0", "10.1.0.0"])
    check("and no others", ipam("subnet/10.2.0.0/24?group=Customers")[0], 404)
    offer = ipam("subnet/10.1.0.0/24/next_ip?mac=52:54:00:00:01:01&group=Customers")
    check("an undeclared subnet gives addresses", offer, (200, {"data": "10.1.0.3"}))
    path = "subnet/10.1.0.0/24/10.1.0.3?group=Customers"
    check("Foreman saves the host", (ipam(path)[1], ipam(path, "POST")[0]), (False, 201))
    check("phpIPAM has its address", "10.1.0.3" in phpipam.addresses(), True)
    check("Foreman deletes the host", ipam(path, "DELETE")[0], 204)
    wait("its address goes", lambda: "10.1.0.3" not in phpipam.addresses(), pause=0.5)
    status, answer = ipam("subnet/10.1.0.0/24?group=Nobody")
    check("an unknown group is explained", (status, "--group" in answer["error"]), (200, True))


def check_nesting(site, phpipam, port):
    parent = phpipam.subnets[0]
    first = site.ask("address claim lan --key old")["claim"]["address"]
    phpipam.add_subnet("10.0.5.0/26", parent)
    second = site.ask("address claim lan --key new")["claim"]["address"]
    check("a claim passes over the nested subnet", (first, second), ("10.0.5.2", "10.0.5.64"))
    check("its row is in the parent", phpipam.addresses()[second]["subnetId"], parent)
    again = site.ask("address claim lan --key old")["claim"]["address"]
    check("the older claim stays", again, first)
    site.run(
        "address claim lan --key named --address 10.0.5.9", refused="nested subnet 10.0.5.0/26"
    )
    check("Foreman is refused there", Host(port, 9).make("dhcp"), 409)
    for prefix in ("10.0.5.64/26", "10.0.5.128/25"):
        phpipam.add_subnet(prefix, parent)
    site.run("address claim lan --key last", refused="outside its nested subnets")


def check_entries(site, server):
    def warnings(words):
        return " ".join(site.ask(f"address {words}")["warnings"])

    server.add_subnet("10.0.6.0/24")
    site.ask("network add iot 10.0.6.0/24 --no-names --range 10.0.6.10-10.0.6.99")
    for number in (10, 11, 20):
        server.add_address(f"10.0.6.{number}")
    for flag in ("--dry-run", ""):
        chosen = site.ask(f"address add iot --note lamp {flag}")["address"]
        check(f"an entry passes over a colleague's addresses {flag}", chosen, "10.0.6.12")
    site.run("address claim iot --key tv --address 10.0.6.10", refused="10.0.6.10 at that server")
    check("a free number has no warning", warnings("add 10.0.6.30 --note fan"), "")
    for words in ("add 10.0.6.10 --note tv", "set 10.0.6.30 --address 10.0.6.20"):
        check(f"{words} warns", "is in use at" in warnings(words), True)
    if server.server:
        server.server.end()
        said = warnings("add 10.0.6.40 --note bell")
        check("a server that is down holds up no entry", "could not be asked" in said, True)


def run(server):
    port = free_port()
    server.add_subnet("10.0.5.0/24")
    guests = [container(101, "wiki", "10.0.5.250/24")]
    lab = Lab(guests, server.settings + SETTINGS.format(port=port))
    if isinstance(server, SharedNetBox):
        lab.nodes[0].run("setup", "netbox", "--yes")
    with lab:
        wait("the guest's address", lambda: is_listening(port) and server.addresses(), pause=0.5)
        check_orders(server, port)
        check_edited_hosts(server, port)
        check_kept_address(Site(lab), server)
        if isinstance(server, SharedPHPIPAM):
            check_own_groups(Site(lab), server, port)
            check_sections(server, port)
            check_refused_write(server, port)
            check_nesting(Site(lab), server, port)
        check_entries(Site(lab), server)


if __name__ == "__main__":
    run(SharedPHPIPAM())
    run(SharedNetBox())
