#!/usr/bin/env python3
"""Servers follow each kind of edit and its undo, while a colleague works in them.

A real PowerDNS, a webhook and NetBox must have what the agent's own zones have, plus what the
colleague made. PIPAM_PROGRAMS names the folder of the programs, and PIPAM_NETBOX_TEST a real
NetBox.
"""

import dns.reversename
import dns.zone
from edit_site import Site
from ipam_people import SharedNetBox, call
from page_lab import HERE, Lab, Server, container
from rig.waiting import becomes, check, wait

SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.5.0/24"]
[brake]
count = 1000
percent = 100
[dns.powerdns]
url = "{powerdns[direct]}"
api_key = "{powerdns[key]}"
auto_approve = true
delay = 0
[dns.webhook.all]
url = "{hooks[0]}"
private_addresses = true
auto_approve = true
delay = 0
[dns.webhook.listed]
url = "{hooks[1]}"
zones = ["lab.example"]
private_addresses = true
auto_approve = true
delay = 0
"""
ZONES = ("lab.example.", "dmz.example.", "10.in-addr.arpa.")
TYPES = ("A", "AAAA", "CNAME", "PTR")
GUESTS = {101: ("wiki", "10.0.5.11"), 102: ("web", "10.0.5.12"), 103: ("proxy", "10.0.6.13")}
# Each is made, undone and made again, and builds on those before it.
EDITS = [
    "guest hide 101",
    "guest unhide 101",
    "guest set 101 --name docs --alias manual",
    "guest unset 101",
    "address add 10.0.5.30 --name printer",
    "address set 10.0.5.30 --name plotter",
    "address remove plotter",
    "record add pool.lab.example A 192.0.2.1",
    "record add pool.lab.example A 192.0.2.2",
    "record remove pool.lab.example",
    "network add dmz 10.0.6.0/24 --domain lab.example",
    "network set dmz --domain dmz.example",
    "network remove dmz",
]


class PowerDNS(Server):
    def __init__(self):
        super().__init__(HERE / "powerdns.py")
        self.by_hand = set()
        for zone in ZONES:
            self.ask("POST", "", {"name": zone, "kind": "Native", "nameservers": ["ns.example."]})

    def ask(self, method, path, body=None):
        url = f"{self.facts['direct']}/api/v1/servers/localhost/zones{path}"
        return call(method, url, {"X-API-Key": self.facts["key"]}, body)

    def sets(self, *zones):
        found = (one for zone in zones for one in self.ask("GET", f"/{zone}")["rrsets"])
        return [one for one in found if one["type"] in TYPES]

    def records(self):
        """A set that has only comments left shows too."""
        return {
            (one["name"], one["type"], record.get("content"))
            for one in self.sets(*ZONES)
            for record in one["records"] or [{}]
        }

    def put(self, zone, sets):
        self.ask("PATCH", f"/{zone}", {"rrsets": [dict(s, changetype="REPLACE") for s in sets]})

    def save(self):
        """As PowerDNS-Admin does: one comment for each record, and none has an account."""
        for zone in ZONES:
            sets = self.sets(zone)
            for one in sets:
                count = len(one["records"])
                texts = [comment["content"] for comment in one["comments"]] + [""] * count
                one["comments"] = [{"content": text, "account": ""} for text in texts[:count]]
            if sets:
                self.put(zone, sets)

    def copy(self, source, name, address):
        """Writes an A record with the comments of a set."""
        (one,) = (one for one in self.sets(ZONES[0]) if one["name"] == source)
        self.put(ZONES[0], [dict(one, name=name, records=[{"content": address}])])
        self.by_hand.add((name, "A", address))


class Servers:
    def __init__(self):
        self.powerdns, self.netbox = PowerDNS(), SharedNetBox()
        self.hooks = [Server(HERE / "webhook_provider.py") for _ in range(2)]
        urls = [hook.facts["url"] for hook in self.hooks]
        self.lab = Lab(
            [container(vmid, name, f"{address}/24") for vmid, (name, address) in GUESTS.items()],
            SETTINGS.format(powerdns=self.powerdns.facts, hooks=urls) + self.netbox.settings,
        )
        self.site = Site(self.lab)

    def served(self):
        found = set()
        for zone in (one["name"] for one in self.site.ask("zone list")["zones"]):
            text = self.site.text(f"zone export {zone}")
            parsed = dns.zone.from_text(text, zone, relativize=False, check_origin=False)
            found |= {(f"{n}", d.rdtype.name, f"{d}") for n, _, d in parsed.iterate_rdatas()}
        return {one for one in found if one[1] in TYPES and "pve1." not in one[0] + one[2]}

    def found(self):
        hooks = [
            {f"{one['dnsName']}." for one in hook.do("list") if one["recordType"] in TYPES}
            for hook in self.hooks
        ]
        names = {address: row["dns_name"] for address, row in self.netbox.addresses().items()}
        return self.powerdns.records(), hooks, names

    def expect_first_sync(self, what):
        served = self.served()
        forward = {name for name, kind, _ in served if kind != "PTR"}
        pointers = {name: data[:-1] for name, kind, data in served if kind == "PTR"}
        wanted = (
            served | self.powerdns.by_hand,
            [forward, {name for name in forward if name.endswith(ZONES[0])}],
            {a: pointers.get(f"{dns.reversename.from_address(a)}", "") for _, a in GUESTS.values()},
        )
        becomes(what, self.found, wanted)
        # This queues behind pipam's write, so that the colleague's does not find SQLite locked.
        self.site.run("plan show --provider powerdns")

    def edit(self, line):
        self.powerdns.save()
        done = self.site.run(line, status=(0, 2))
        if done.returncode == 2:
            self.site.text("plan apply --provider settings")
        self.expect_first_sync(line)
        return done.stdout

    def problems(self):
        problems = self.lab.nodes[0].ask("status")["problems"]
        return [one["message"] for one in problems if one["code"].startswith("provider")]


def check_edits(servers):
    for line in EDITS:
        answers = [servers.site.run(f"{line} --dry-run").stdout, servers.edit(line)]
        if "dmz.example" in line:
            warned = [[one.split()[0] for one in a.splitlines() if "loses" in one] for a in answers]
            check("preview and answer say who loses names", warned, [["webhook.listed"]] * 2)
        servers.edit("undo")
        servers.edit(line)
    becomes("no problem is left", servers.problems, [])


def check_vlans(servers):
    netbox, path = servers.netbox, "virtualization/interfaces/"

    def make(number, **more):
        return netbox.make("ipam/vlans/", [{"vid": number, "name": f"v{number}", **more}])[0]

    def interface():
        return next(row for row in netbox.rows(path) if row["virtual_machine"]["name"] == "wiki")

    def move(what, number, vlan, note=""):
        nic = container(101, "wiki", f"10.0.5.11/24,tag={number}")["config"]
        servers.lab.proxmox.do("set", vmid=101, config=nic)
        servers.site.text("collect")
        if note:
            wait(note, lambda: note in servers.site.run("plan show --provider netbox").stdout)
        becomes(what, lambda: (interface()["untagged_vlan"] or {}).get("id"), vlan)

    group = netbox.ask("POST", "ipam/vlan-groups/", {"name": "all", "slug": "all"})["id"]
    plain = make(20)
    move("a VLAN without site or group", 20, plain)
    move("a VLAN that NetBox lacks", 30, None, "no VLAN 30")
    move("a VLAN in a group without a scope", 40, make(40, group=group))
    make(20, group=group)
    move("two such VLANs", 20, None, "VLAN 20 2 times")
    netbox.ask("PATCH", f"{path}{interface()['id']}/", {"mode": "access", "untagged_vlan": plain})
    move("a colleague's VLAN stays", 50, plain, "no VLAN 50")


def check_saves(servers):
    powerdns = servers.powerdns
    powerdns.save()
    before = powerdns.sets(*ZONES)
    servers.lab.nodes[0].run("reconcile")
    check("nothing is written to restore an account", powerdns.sets(*ZONES), before)
    powerdns.copy("web.lab.example.", "web.lab.example.", "192.0.2.9")
    servers.site.run("plan show")
    check("an edited set is a conflict", "web.lab" in servers.site.run("conflicts").stdout, True)
    servers.edit("guest hide 102")


def main():
    servers = Servers()
    servers.lab.nodes[0].run("setup", "netbox", "--yes")
    with servers.lab:
        servers.site.wait_until_done("collect")
        wait("the names of two guests", lambda: len(servers.served()) == 4)
        servers.expect_first_sync("the first sync")
        servers.powerdns.copy("wiki.lab.example.", "copy.lab.example.", "10.0.5.11")
        vms = "virtualization/virtual-machines/"
        vm = f"{vms}{servers.netbox.rows(vms)[0]['id']}/"
        servers.netbox.ask("PATCH", vm, {"comments": "ask Ann"})
        check_edits(servers)
        check_vlans(servers)
        check_saves(servers)
        check("a colleague's comment stays", servers.netbox.ask("GET", vm)["comments"], "ask Ann")
    for server in filter(None, (servers.powerdns, servers.netbox.server, *servers.hooks)):
        server.end()


if __name__ == "__main__":
    main()
