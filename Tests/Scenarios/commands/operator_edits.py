#!/usr/bin/env python3
"""The operator's last word: guest set, entries, import and export, undo.

Each command is typed on a follower of three hosts that write to a real PowerDNS. What it changed
has to outlast a restart of all hosts, and a restore into a new cluster. PIPAM_PROGRAMS names the
folder of the programs.
"""

import json
import re
import urllib.request

from page_lab import HERE, Lab, Node, Server, container
from rig.name_server import NameServer
from rig.waiting import DEADLINE, check, has_become, wait

SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.5.0/24"]
[network.lan]
prefix = "10.0.5.0/24"
gateway = "10.0.5.1"
ranges = "10.0.5.50-10.0.5.99"
[dns.powerdns]
url = "{url}"
api_key = "{key}"
delay = 0
auto_approve = true
"""
NO_CACHES = [f"--setting={kind}cache-ttl=0" for kind in ("", "query-", "negquery-")]
GUESTS = [
    container(101, "sonarr", "10.0.5.11/24"),
    container(102, "web", "10.0.5.12/24", "pve2"),
]
SHEET = (
    "Address plan;;;;\r\nIP-Adresse;Hostname;MAC;Description;VLAN\r\nOffice;;;;\r\n"
    "10.0.5.12;web;;the shop;5\r\n"
    "10.0.5.50;Living room TV;00-00-5E-00-53-01;;5\r\n"
    "10.0.5.51;;00:00:5E:00:53:02;=UPS;5\r\n"
    '010.0.5.052;Küche;;"first; ""second""";5\r\n'
    "10.0.5.53;;;;5\r\n10.0.5.54;free;;;5\r\n10.0.5.55;web;;;5\r\n"
)
EXPORT = """\
address,name,mac,note,status
10.0.5.12,,,the shop,used
10.0.5.44,printer.lab.example,00:00:5e:00:53:07,second floor,used
10.0.5.50,living-room-tv.lab.example,00:00:5e:00:53:01,Living room TV,used
10.0.5.51,,00:00:5e:00:53:02,'=UPS,used
10.0.5.52,kueche.lab.example,,"Küche; first; ""second""\",used
10.0.5.55,,,web,used
"""


def run(node: Node, *words: object, **options) -> str:
    """All that pipamctl prints."""
    done = node.pipamctl(*words, **options)
    return done.stdout + done.stderr


def says(text: str, *parts: str) -> None:
    if missing := [part for part in parts if part not in text]:
        raise AssertionError(f"{missing} are not in: {text}")


class Site:
    """Three hosts, and the PowerDNS that they write to."""

    def __init__(self, lab: Lab, powerdns: Server):
        self.lab = lab
        listen = r'nameserver.listen = \["127.0.0.1:(\d+)'
        self.ports = [re.search(listen, node.configuration.read_text())[1] for node in lab.nodes]
        self.ports.append(str(powerdns.facts["dns_port"]))

    @property
    def follower(self) -> Node:
        def find() -> list[Node]:
            roles = [node.ask("cluster", "status").get("role") for node in self.lab.nodes]
            pairs = zip(self.lab.nodes, roles, strict=True)
            return [node for node, role in pairs if role == "follower"]

        return wait("a follower", find)[0] if len(self.lab.nodes) > 1 else self.lab.nodes[0]

    def answers(self, name: str, *wanted: str) -> None:
        """Every host and PowerDNS answer so for a label, or for an address in reverse."""
        for port in self.ports:
            server = NameServer("127.0.0.1", int(port))

            def is_right(server: NameServer = server) -> bool:
                is_address = name[0].isdigit()
                found = (
                    server.reverse(name) if is_address else server.resolve(f"{name}.lab.example")
                )
                return has_become(found, list(wanted))

            wait(f"{name} at port {port}", is_right)


def name_a_guest(site: Site, node: Node) -> None:
    words = (
        "guest",
        "set",
        "101",
        "--name",
        "series",
        "--alias",
        "*.apps",
        "--address",
        "10.0.5.7",
    )
    says(run(node, *words, "--dry-run"), "would change", "+ series.lab.example. A 10.0.5.7")
    site.answers("sonarr", "10.0.5.11")
    says(run(node, *words), "- sonarr.lab.example. A 10.0.5.11")
    says(run(node, *words), "Nothing was changed")
    site.answers("x.apps", "series.lab.example.", "10.0.5.7")
    site.answers("sonarr")
    says(run(node, "guest", "show", "101"), "alias *.apps", "pipamctl guest set")
    wait("the notice", lambda: "is set to 10.0.5.7, but has 10.0.5.11" in node.ctl("status"))

    says(run(node, "guest", "set", "101", "--name", "web", refused="guest 102"), "--replace")
    run(node, "guest", "set", "101", "--address", "10.0.5.12", refused="guest 102")
    says(run(node, "guest", "set", "101", "--name", "web", "--replace"), "- web.lab.example. A")
    site.answers("web", "10.0.5.7")
    says(run(node, "undo"), "guest set")
    says(run(node, "undo"), "Undone already")
    site.answers("web", "10.0.5.12")
    site.lab.proxmox.do("set", vmid=101, node="pve3")
    wait("move", lambda: node.ctl("collect") and "on pve3" in node.ctl("guest", "show", "101"))
    site.answers("series", "10.0.5.7")


def keep_a_printer(site: Site, node: Node) -> None:
    fields = ("--name", "printer", "--mac", "00:00:5E:00:53:07", "--note", "second floor")
    run(node, "address", "add", "10.0.5.30", *fields)
    site.answers("10.0.5.30", "printer.lab.example.")
    run(node, "address", "add", "10.0.5.12", "--name", "nas", refused="guest 102")
    run(node, "address", "add", "10.0.5.31", "--name", "printer", refused="10.0.5.30")
    moved = node.ask("address", "set", "10.0.5.30", "--address", "10.0.5.44")["index"]
    site.answers("printer", "10.0.5.44")
    site.answers("10.0.5.30")
    says(run(node, "search", "floor"), "10.0.5.44")
    says(run(node, "history", "10.0.5.44"), "root", f"pipamctl undo {moved}")
    run(node, "address", "claim", "lan", "--key", "new", "--address", "10.0.5.30")
    run(node, "undo", str(moved), refused="10.0.5.30 belongs to the claim of new")

    check(
        "the next address",
        node.ask("address", "add", "lan", "--name", "nas")["address"],
        "10.0.5.50",
    )
    says(run(node, "address", "remove", "nas"), "- nas.lab.example. A 10.0.5.50")
    run(node, "undo")
    site.answers("nas", "10.0.5.50")
    run(node, "address", "remove", "10.0.5.50")


def import_a_sheet(site: Site, node: Node) -> None:
    file, before = site.lab.directory / "plan.csv", run(node, "address", "export")
    file.write_bytes((SHEET + "10.0.5.300;typo;;;\r\n").encode())
    says(run(node, "address", "import", file, refused="line 11"), "10.0.5.300")
    for encoding in ("cp1252", "utf-16-le"):
        file.write_bytes(SHEET.encode(encoding))
        run(node, "address", "import", file, refused='as "CSV UTF-8"')
    file.write_bytes(SHEET.encode("utf-8-sig"))
    says(run(node, "address", "import", file), "line 10", "guest 102")
    run(node, "undo")
    check("the entries after the undo", run(node, "address", "export"), before)
    file.write_bytes(SHEET.encode("utf-16"))
    run(node, "address", "import", file)
    site.answers("living-room-tv", "10.0.5.50")
    says(run(node, "search", "küche"), "10.0.5.52")
    says(run(node, "address", "claim", "lan", "--key", "next"), "10.0.5.53")
    file.write_text(EXPORT)
    says(run(node, "address", "import", file), "Nothing was changed")


def undo_the_rest(site: Site, node: Node) -> None:
    changes = [
        ("record", "add", "lab.example", "MX", "10", "web.lab.example"),
        ("record", "set", "printer.lab.example", "A", "10.0.5.45"),
        ("guest", "hide", "102"),
        ("network", "add", "dmz", "10.0.6.0/24", "--domain", "lab.example"),
        ("zone", "add", "other.example"),
    ]

    def content() -> list:
        records = node.ask("record", "list", "--consistent")["records"]
        kept = [(one["name"], one["data"]) for one in records if one["type"] != "SOA"]
        return [kept, node.ask("network", "list")["networks"]]

    before = content()
    for words in changes:
        run(node, *words)
        check(f"{words} changes something", content() != before, True)
        run(node, "undo")
        check(f"what is left of {words}", content(), before)


def is_as_left(site: Site) -> None:
    site.answers("x.apps", "series.lab.example.", "10.0.5.7")
    site.answers("10.0.5.44", "printer.lab.example.")
    check("the entries", run(site.follower, "address", "export"), EXPORT)


def main() -> None:
    powerdns = Server(HERE / "powerdns.py", *NO_CACHES)
    try:
        for zone in ("lab.example.", "5.0.10.in-addr.arpa."):
            body = json.dumps({"name": zone, "kind": "Native"}).encode()
            url = powerdns.facts["direct"] + "/api/v1/servers/localhost/zones"
            headers = {"X-API-Key": powerdns.facts["key"]}
            urllib.request.urlopen(
                urllib.request.Request(url, body, headers), None, DEADLINE
            ).close()
        backup = edit(powerdns)
        restore(powerdns, backup)
    finally:
        powerdns.end()


def edit(powerdns: Server) -> str:
    """Returns a backup of the cluster."""
    with Lab(GUESTS, SETTINGS.format(**powerdns.facts), count=3) as lab:
        site = Site(lab, powerdns)
        site.answers("web", "10.0.5.12")
        node = site.follower
        for part in (name_a_guest, keep_a_printer, import_a_sheet, undo_the_rest):
            part(site, node)
        run(node, "guest", "set", "102", "--alias", "shop")
        for one in lab.nodes:
            one.kill_agent()
        for one in lab.nodes:
            one.start_agent()
        is_as_left(site)
        run(site.follower, "backup", lab.directory / "backup")
        return (lab.directory / "backup").read_text()


def restore(powerdns: Server, backup: str) -> None:
    guests = [{**guest, "node": "pve1"} for guest in GUESTS]
    with Lab(guests, SETTINGS.format(**powerdns.facts)) as lab:
        site, node = Site(lab, powerdns), lab.nodes[0]
        wait("the guests", lambda: node.ask("guest", "show", "102").get("vmid"))
        (lab.directory / "backup").write_text(backup)
        wait("the restore", lambda: "Restored" in node.ctl("restore", lab.directory / "backup"))
        is_as_left(site)
        site.answers("shop", "web.lab.example.", "10.0.5.12")
        run(node, "undo")
        site.answers("shop")
        run(node, "guest", "unset", "101", "--alias", "*.apps")
        site.answers("x.apps")
        # What was set ends with the guest.
        lab.proxmox.do("destroy", vmid=101)
        wait("its end", lambda: node.ctl("collect") and "destroyed" in node.ctl("guest", "list"))
        lab.proxmox.do("add", guest=container(101, "radarr", "10.0.5.11/24"))
        node.ctl("collect")
        site.answers("radarr", "10.0.5.11")
        wait("the new guest's history", lambda: "radarr on pve1" in node.ctl("history", "101"))
        items = node.ask("history", "101")["items"]
        arrival = next(item for item in items if item["to"] == ["radarr on pve1"])
        check("a guest with a destroyed one's VMID is new, not renamed", arrival["from"], [])


if __name__ == "__main__":
    main()
