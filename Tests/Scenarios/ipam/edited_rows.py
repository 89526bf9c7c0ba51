#!/usr/bin/env python3
"""Whatever a person does to a row at NetBox or phpIPAM, their data outlasts its removal.

Each kind of row meets each edit at both servers. With --fields, every writable field of NetBox's
schema is edited instead. PIPAM_PROGRAMS names the folder of the programs, and PIPAM_NETBOX_TEST and
PIPAM_PHPIPAM_TEST real servers.
"""

import argparse
import itertools
import json
import os
import pathlib
import tempfile

from children import free_port
from ipam_people import SharedNetBox, SharedPHPIPAM
from netbox_fields import Fields, record_schema
from netbox_lab import Agent
from page_lab import PROGRAMS, container, is_listening
from proxy_client import Client
from rig.commands import said
from rig.waiting import check, wait

SETTINGS = """\
auto_approve = true
fields = ["name", "status", "device", "vcpus", "memory", "disk", "tags", "comments", "primary_ip",
    "enabled", "vlan", "dns_name"]
claim_networks = ["10.0.5.0/24"]
{phpipam}claim_networks = ["10.0.6.0/24"]
[network.netbox]
prefix = "10.0.5.0/24"
ranges = "10.0.5.60-10.0.5.99"
[network.phpipam]
prefix = "10.0.6.0/24"
[brake]
count = 1000
percent = 100
[smart_proxy]
enabled = true
probe = false
http_listen = ["127.0.0.1:{port}"]
"""
NETWORKS = {"netbox": 5, "phpipam": 6}
KINDS = ("entry", "claim", "foreman", "guest", "claimed guest")
EDITS = ("none", "append", "replace", "renumber", "delete", "take over", "unmark")
# Longer than a destroyed guest keeps its rows.
GRACE_SECONDS = 900


class Office:
    """An agent between Proxmox, Foreman and both servers."""

    def __init__(self, directory, programs):
        netbox, phpipam = SharedNetBox(), SharedPHPIPAM(os.environ.get("PIPAM_PHPIPAM_TEST", ""))
        self.servers, self.port = {"netbox": netbox, "phpipam": phpipam}, free_port()
        for server, number in itertools.product((netbox, phpipam), NETWORKS.values()):
            server.add_subnet(f"10.0.{number}.0/24")
        self.agent = Agent(
            str(programs / "pipam"),
            directory,
            "pve1",
            [container(100, "wiki", "10.0.5.250/24")],
            int(netbox.url.rpartition(":")[2]),
            netbox.token,
            SETTINGS.format(phpipam=phpipam.settings, port=self.port),
        )
        self.agent.run("setup netbox", "--yes")

    def start(self):
        self.agent.start()
        wait("the guests", lambda: self.agent.ctl("collect"))
        wait("the Smart Proxy", lambda: is_listening(self.port))
        self.reconcile_until(lambda: all(s.addresses() for s in self.servers.values()), "a row")

    def type(self, words, *more):
        return said(self.agent.pipamctl(*words.split(), *more))

    def foreman(self, *request):
        answer = Client("127.0.0.1", self.port, None, is_secure=False).ask(*request)
        assert answer[0] == 200, answer

    def reconcile_until(self, condition, what):
        def attempt():
            self.agent.run("reconcile")
            return condition()

        wait(what, attempt, pause=1)

    def use_new_programs(self):
        """Upgrades the agent, if an earlier release has made the rows."""
        if self.agent.program != str(PROGRAMS / "pipam"):
            self.agent.kill()
            self.agent.program = str(PROGRAMS / "pipam")
            self.start()

    def pass_grace_time(self):
        self.agent.collect()
        self.agent.set_clock(GRACE_SECONDS)
        self.agent.collect()

    def plans(self):
        answer = json.loads(self.agent.run("reconcile", "--dry-run", "--json")[1])
        return {plan["provider"]: plan for plan in answer["plans"]}


class Case:
    """One row, with what a person does to it."""

    def __init__(self, office, place, number, kind, edit):
        self.office, self.place, self.kind, self.edit = office, place, kind, edit
        self.server, self.network = office.servers[place], f"10.0.{NETWORKS[place]}"
        self.address, self.other = (f"{self.network}.{number + n}" for n in (0, 100))
        self.vmid = NETWORKS[place] * 100 + number
        self.name = f"n{self.vmid}"
        self.mac = f"52:54:00:00:{NETWORKS[place]:02x}:{number:02x}"
        self.key = ("--key", f"{self.name}<b>&co")
        self.is_guest = "guest" in kind
        # What the person has left at the server: address, id and description.
        self.theirs = None

    def __str__(self):
        return f"{self.place}, {self.kind}, {self.edit}"

    def make(self):
        office = self.office
        if self.kind == "entry":
            answer = office.type(f"address add {self.place} --name {self.name} --json")
            self.address = json.loads(answer)["address"]
        if "claim" in self.kind:
            office.type(f"address claim {self.place} --address {self.address}", *self.key)
            office.type(f"address confirm {self.place}", *self.key)
        if self.kind == "foreman":
            host = {"name": self.name, "ip": self.address, "mac": self.mac}
            office.foreman("POST", f"/dhcp/{self.network}.0", host)
        if self.is_guest:
            guest = container(self.vmid, self.name, f"{self.address}/24")
            office.agent.proxmox.command(do="add", guest=guest)

    def apply_edit(self):
        server, address = self.server, self.address
        if self.edit in ("delete", "take over"):
            server.ask("DELETE", server.path(address))
        match self.edit:
            case "none" | "delete":
                return
            case "append":
                text = server.addresses()[address].get("description") or ""
                server.describe(address, f"{text} do not delete")
            case "replace":
                server.describe(address, "claimed for the fair")
            case "renumber":
                server.renumber(address, self.other)
                address = self.other
            case "take over":
                server.add_address(address)
                server.describe(address, "the cash desk")
            case "unmark":
                server.unmark(address)
                server.describe(address, "the cash desk")
        row = server.addresses()[address]
        self.theirs = (address, row["id"], row.get("description"))

    def check_preview(self, plan):
        def about(address, items):
            return [one for one in items if one["name"].split()[-1] == address]

        steps = [step for group in plan["groups"] for step in group["steps"]]
        actions = [step["action"] for step in about(self.address, steps)]
        check(f"{self}: the preview", actions, ["create"] * (self.edit in ("delete", "renumber")))
        reasons = [one["reason"] for one in about(self.address, plan["conflicts"])]
        check(f"{self}: conflicts", len(reasons), int(self.edit in ("take over", "unmark")))
        if reasons and not self.is_guest:
            holder = self.mac if self.kind == "foreman" else self.name
            assert holder in reasons[0] and "the cash desk" in reasons[0], reasons
        if self.edit == "renumber":
            releases = [step for step in steps if step["action"] == "release"]
            assert about(self.other, plan["conflicts"] + releases), f"{self}: it is not reported"

    def check_claim(self):
        """No claim gets the address to which a person has moved the row."""
        if self.edit == "renumber":
            claim = {"subnet": self.place, "key": "x", "strategy": "exact", "address": self.other}
            self.office.agent.post("/v1/addresses/claim", claim, refused=(409, "held by others"))

    def remove(self):
        said = None
        if self.kind == "entry":
            said = self.office.type(f"address remove {self.address}")
        if "claim" in self.kind:
            said = self.office.type(f"address release {self.place}", *self.key)
        if self.kind == "foreman":
            self.office.foreman("DELETE", f"/dhcp/{self.network}.0/mac/{self.mac}")
        if self.is_guest:
            self.office.agent.proxmox.command(do="destroy", vmid=self.vmid)
        elif said and self.edit in ("append", "replace", "renumber"):
            assert f"{self.theirs[0]} stays in use at {self.place}, since somebody" in said, said
        elif said:
            assert "stays in use" not in said, said

    def rows(self, found):
        addresses = {self.address, self.other} & found.keys()
        return {(ip, found[ip]["id"], found[ip].get("description")) for ip in addresses}

    def is_written(self, marks):
        return (f"/{self.vmid}/" if self.is_guest else "/claim/") in (marks.get(self.address) or "")

    def is_ended(self, marks):
        """At phpIPAM, a guest's renumbered row keeps its mark, and stays a conflict."""
        keeps_mark = self.is_guest and self.place == "phpipam"
        return not marks.get(self.address) and (keeps_mark or not marks.get(self.other))


def run(office):
    table = list(enumerate(itertools.product(KINDS, EDITS), 20))
    cases = [Case(office, place, number, *row) for place in NETWORKS for number, row in table]

    def all_are(test):
        marks = {place: server.marks() for place, server in office.servers.items()}
        return all(test(case, marks[case.place]) for case in cases)

    def found():
        rows = {place: server.addresses() for place, server in office.servers.items()}
        return [(case, case.rows(rows[case.place])) for case in cases]

    office.start()
    for case in cases:
        case.make()
    office.agent.collect()
    office.reconcile_until(lambda: all_are(Case.is_written), "all rows")
    # Otherwise the agent could mend a row before the preview.
    office.type("publish pause")
    office.use_new_programs()
    for case in cases:
        case.apply_edit()
    plans = office.plans()
    for case in cases:
        case.check_preview(plans[case.place])
    office.type("publish resume")
    for case in cases:
        case.check_claim()
    office.agent.run("reconcile")
    for case, rows in found():
        check(f"{case}: reconcile leaves a row", case.address in {row[0] for row in rows}, True)
        check(f"{case}: and the person's data", {case.theirs} - {None} - rows, set())
    for case in cases:
        case.remove()
    office.pass_grace_time()
    office.reconcile_until(lambda: all_are(Case.is_ended), "all removals")
    for case, rows in found():
        check(f"{case}: only the person's data is left", rows, {case.theirs} - {None})


def run_fields(office):
    fields = Fields(office.servers["netbox"], office.agent.proxmox)
    office.start()
    fields.make()
    office.agent.collect()
    office.reconcile_until(fields.is_written, "all objects")
    office.type("publish pause")
    office.use_new_programs()
    fields.edit()
    office.type("publish resume")
    fields.change_guests()
    office.agent.collect()
    office.reconcile_until(fields.has_followed, "all changes")
    fields.check_kept("after the guests have changed")
    fields.destroy_guests()
    office.pass_grace_time()
    office.reconcile_until(fields.is_ended, "all removals")
    fields.check_kept("after the guests are gone")
    fields.check_untouched_is_deleted()
    fields.edit_shared()
    office.agent.run("reconcile")
    fields.check_kept("the cluster, its type and the tag")


def main():
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument(
        "--writer", type=pathlib.Path, default=PROGRAMS, help="a release's programs, to make rows"
    )
    parser.add_argument("--fields", action="store_true", help="edit the fields of NetBox's schema")
    parser.add_argument("--record", action="store_true", help="save a real NetBox's schema")
    options = parser.parse_args()
    if options.record:
        record_schema(SharedNetBox())
        return
    with tempfile.TemporaryDirectory(prefix="pipam-rows-") as folder:
        office = Office(pathlib.Path(folder), options.writer)
        try:
            (run_fields if options.fields else run)(office)
        finally:
            office.agent.kill()


if __name__ == "__main__":
    main()
