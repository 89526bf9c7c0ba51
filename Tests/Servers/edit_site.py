"""Hosts to type edits on, and what they serve and list, to hold the edits' answers against."""

import concurrent.futures
import contextlib
import json
import subprocess
import sys

import dns.rdatatype
import dns.zone
from cluster_agents import SocketConnection
from page_lab import DEADLINE, PROGRAMS, Lab, Node, wait_for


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

    def run(self, line: str, node: Node | None = None) -> subprocess.CompletedProcess:
        path = (node or self.nodes[0]).directory / "control"
        return subprocess.run(
            [PROGRAMS / "pipamctl", *line.split(), "--socket", path],
            cwd=self.lab.directory,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=DEADLINE,
            check=False,
        )

    def text(self, line: str, node: Node | None = None, status: int = 0) -> str:
        done = self.run(line, node)
        assert done.returncode == status, done
        return done.stdout

    def ask(self, line: str, node: Node | None = None, status: int = 0) -> dict:
        return json.loads(self.text(f"{line} --json", node, status))

    def edit(self, line: str, node: Node | None = None, status: int = 0) -> dict:
        return self.ask(line, node, status)["edit"]

    def at_once(self, *lines: str) -> list[dict]:
        """The answers to one command on each host."""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            return list(pool.map(self.ask, lines, self.nodes))

    def read(self, path: str) -> str:
        """A GET at the second host, which is much faster than starting pipamctl."""
        socket = str(self.nodes[1].directory / "control")
        with contextlib.closing(SocketConnection(socket, DEADLINE)) as connection:
            connection.request("GET", f"/v1/{path}")
            answer = connection.getresponse()
            text = answer.read().decode()
        assert answer.status == 200, f"{path}: {text}"
        return text

    def facts(self) -> set[tuple]:
        """All that edits can change, as the second host has it. A fact begins with its kind."""
        found = set()
        # After one consistent read, the host has every confirmed edit.
        for zone in json.loads(self.read("zones?stale=false"))["zones"]:
            file = self.read(f"zones/{zone['name']}/file")
            records = dns.zone.from_text(file, zone["name"], relativize=False, check_origin=False)
            for name, ttl, data in records.iterate_rdatas():
                if data.rdtype == dns.rdatatype.SOA:
                    found.add(("zone", f"{name} {data.replace(serial=0)}", ttl))
                else:
                    found.add(("record", f"{name} {data.rdtype.name} {data}", ttl))
        found |= {("entry", row) for row in self.read("addresses/export").splitlines()}
        found |= {("mute", str(one)) for one in json.loads(self.read("problems"))["mutes"]}
        status = json.loads(self.read("status"))
        found |= {("resolver", one["address"]) for one in status.get("resolvers", [])}
        found.add(("next step", status.get("needs_resolver", False)))
        for kind in ("network", "key", "guest"):
            items = json.loads(self.read(f"{kind}s"))[f"{kind}s"]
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
        wait_for(lambda: self.run(line, node).returncode == 0, line)
