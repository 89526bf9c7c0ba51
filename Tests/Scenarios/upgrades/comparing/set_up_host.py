"""A host as `pipamctl setup` leaves it, at which a script types commands.

Each host is a process with namespaces of its own, so that two versions can have the same addresses.
"""

import json
import os
import pathlib
import re
import subprocess
import sys

import dns.message
import host_lab
from comparing.results import VERBATIM, read_metrics, read_text
from dns.rcode import Rcode
from installed_home import installed_lab
from page_lab import Server
from problem_lab import UNITS, Lab
from released_answers import mask
from rig.commands import ANY_STATUS
from rig.name_server import NameServer
from rig.waiting import wait

DOMAIN = "lab.example"
NETWORKS = ("10.0.5.0/24", "10.0.6.0/24")
GUESTS = {101: ("db", "10.0.5.11"), 102: ("web", "10.0.5.12")}
# After each command, a claim is tried for each of these.
ADDRESSES = [f"10.0.{network}.{host}" for network in (5, 6) for host in (2, 3, 4, 5)]
# The history begins with the founding of the cluster, whose steps come in any order.
HISTORY = "TIME,WHO,HOST,WHAT,OLD,NEW,WHY"


class SetUpHost(Server):
    """Starts the process of a host with the programs in this folder."""

    def __init__(self, programs: pathlib.Path):
        super().__init__(pathlib.Path(__file__), programs)
        self.version = self.facts["version"]

    def __enter__(self) -> "SetUpHost":
        return self

    def __exit__(self, *_) -> None:
        self.end()

    def type(self, line: str) -> dict:
        """The exit status and output of a line of the shell, and what it has changed: the answers
        of the name server, the addresses that no claim can get, and the claims."""
        return self.do("type", line=line)

    def reset(self) -> None:
        """Takes the agent's state back to just after `setup`."""
        self.do("reset")


class Answers:
    """Asks a name server for every name and type that its zones have or had."""

    def __init__(self, server: NameServer):
        self.server, self.questions = server, set()

    def to(self, records: list[dict]) -> set[str]:
        self.questions |= {(one["name"], one["type"]) for one in records if one["type"] != "SOA"}
        found = set()
        for name, kind in self.questions:
            reply = self.server.exchange(dns.message.make_query(name, kind))
            # A name whose zone is gone is refused.
            assert reply.rcode() in (Rcode.NOERROR, Rcode.NXDOMAIN, Rcode.REFUSED), reply
            for answer in reply.answer:
                found.update(answer.to_text().replace(" IN ", " ").splitlines())
        return found


def changes(before: set[str], after: set[str]) -> list[str]:
    lost, gained = sorted(before - after), sorted(after - before)
    return [f"- {one}" for one in lost] + [f"+ {one}" for one in gained]


class Shell:
    """The host, within its process."""

    def __init__(self, lab: Lab):
        self.host = lab.leader
        for vmid, (name, address) in GUESTS.items():
            lab.proxmox.add_container(self.host, vmid, name, address)
        self.host.run(f"mkdir -p ~ && systemctl start {UNITS}")
        networks = " ".join(f"--network {network}" for network in NETWORKS)
        self.host.run(f"pipamctl setup --yes --domain {DOMAIN} {networks}")
        self.await_agent()
        self.host.run("systemctl stop pipam && cp -a /var/lib/pipam /run/set-up")
        self.reset()

    def reset(self) -> None:
        self.host.run(
            "systemctl crash pipam && rm -r /var/lib/pipam && cp -a /run/set-up /var/lib/pipam "
            "&& systemctl start pipam"
        )
        self.await_agent()
        self.answers = Answers(self.host.dns)
        self.seen = self.look()

    def await_agent(self) -> None:
        wait("the guests", lambda: self.host.post("/v1/collect", {}))
        wait("a healthy agent", lambda: not self.host.get("/v1/status")["problems"])

    def type(self, line: str) -> dict:
        done = self.host.shell(f"cd && {line}", status=ANY_STATUS)
        if done.stdout.startswith("{"):
            output = json.loads(done.stdout)
        elif done.stdout.startswith("# HELP"):
            output = read_metrics(done.stdout)
        elif VERBATIM.search(line):
            output = done.stdout
        else:
            # Masks would move the columns.
            output = read_text(done.stdout)
            if HISTORY in output:
                output[HISTORY] = [row for row in output[HISTORY] if row["WHO"] != "-"]
        subject = re.search(r"pipamctl (\w+)|$", line)[1] or ""
        before, self.seen = self.seen, self.look()
        effects = {key: changes(before[key], self.seen[key]) for key in before}
        return {"status": done.returncode, "output": mask(output, subject), **effects}

    def look(self) -> dict[str, set[str]]:
        claims = self.host.get("/v1/addresses")["claims"]
        return {
            "dns": self.answers.to(self.host.get("/v1/records?stale=false")["records"]),
            "taken": {address for address in ADDRESSES if not self.is_free(address)},
            "claims": {"{key} {address} {state}".format(**claim) for claim in claims},
        }

    def is_free(self, address: str) -> bool:
        network = address.rpartition(".")[0] + ".0/24"
        claim = {"subnet": network, "key": "trial", "strategy": "exact", "address": address}
        status = self.host.exchange("POST", "/v1/addresses/claim", claim | {"dry_run": True}).status
        assert status in (200, 409), f"the trial claim of {address} has the status {status}"
        return status == 200


def serve(programs: str) -> None:
    os.environ["PIPAM_PROGRAMS"] = programs
    host_lab.enter()
    version = subprocess.check_output([f"{programs}/pipam", "--version"], text=True).strip()
    with installed_lab() as lab:
        shell = Shell(lab)
        print(json.dumps({"version": version}), flush=True)
        for line in sys.stdin:
            request = json.loads(line)
            result = shell.type(request["line"]) if request["do"] == "type" else shell.reset()
            print(json.dumps({"result": result}), flush=True)


if __name__ == "__main__":
    serve(sys.argv[1])
