"""Hosts to type edits on, and what they serve and list, to hold the edits' answers against."""

import concurrent.futures
import json
import subprocess
import sys

import dns.rdatatype
import dns.zone
from page_lab import Lab, Node
from rig.barrier import settled
from rig.waiting import DEADLINE, wait


class Site:
    """Two hosts. Commands are typed on the first, unless another is named."""

    def __init__(self, lab: Lab):
        self.lab, self.nodes = lab, lab.nodes
        self.checks = self.failures = 0

    def expect(self, what: str, found: object, wanted: object) -> None:
        """Goes on after a failure, so that one wrong edit does not hide the others."""
        self.checks += 1
        if found != wanted:
            if isinstance(found, set):
                found, wanted = sorted(found - wanted), sorted(wanted - found)
            self.failures += 1
            print(f"{what}: {found!r}, and not {wanted!r}", file=sys.stderr, flush=True)

    def run(self, line: str, node: Node | None = None, **options) -> subprocess.CompletedProcess:
        return (node or self.nodes[0]).pipamctl(*line.split(), cwd=self.lab.directory, **options)

    def text(self, line: str, node: Node | None = None, status: int = 0) -> str:
        return self.run(line, node, status=status).stdout

    def ask(self, line: str, node: Node | None = None, status: int = 0) -> dict:
        return json.loads(self.text(f"{line} --json", node, status))

    def edit(self, line: str, node: Node | None = None, status: int = 0) -> dict:
        return self.ask(line, node, status)["edit"]

    def at_once(self, *lines: str) -> list[dict]:
        """The answers to one command on each host."""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            return list(pool.map(self.ask, lines, self.nodes))

    def facts(self) -> set[tuple]:
        """All that edits can change, as the second host has it. A fact begins with its kind."""
        settled(self.nodes[1:])
        found, get = set(), self.nodes[1].get
        for zone in get("/v1/zones")["zones"]:
            file = get(f"/v1/zones/{zone['name']}/file")
            records = dns.zone.from_text(file, zone["name"], relativize=False, check_origin=False)
            for name, ttl, data in records.iterate_rdatas():
                if data.rdtype == dns.rdatatype.SOA:
                    found.add(("zone", f"{name} {data.replace(serial=0)}", ttl))
                else:
                    found.add(("record", f"{name} {data.rdtype.name} {data}", ttl))
        found |= {("entry", row) for row in get("/v1/addresses/export").splitlines()}
        found |= {("mute", str(one)) for one in get("/v1/problems")["mutes"]}
        status = get("/v1/status")
        found |= {("resolver", one["address"]) for one in status.get("resolvers", [])}
        found.add(("next step", status.get("needs_resolver", False)))
        for kind in ("network", "key", "guest"):
            items = get(f"/v1/{kind}s")[f"{kind}s"]
            found |= {(kind, json.dumps(item, sort_keys=True)) for item in items}
        return found

    def update(self, key: str, record: str) -> None:
        """Adds a record to lab.example with nsupdate."""
        file = self.lab.directory / "key"
        file.write_text(self.text(f"key set {key} --for nsupdate"))
        script = f"server 127.0.0.1 {self.nodes[0].dns_port}\nzone lab.example\n"
        script += f"update add {record}\nsend\n"
        subprocess.run(
            ["nsupdate", "-v", "-k", file], input=script, text=True, timeout=DEADLINE, check=True
        )

    def wait_until_done(self, line: str, node: Node | None = None) -> None:
        wait(line, lambda: self.run(line, node))
