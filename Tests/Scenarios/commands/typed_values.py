#!/usr/bin/env python3
"""What commands make of names and numbers, and what a dry run foretells. PIPAM_PROGRAMS names the
folder of the programs."""

from page_lab import Lab, Node, container
from rig.commands import said
from rig.waiting import check, wait

SETTINGS = '[mapping."lab.example"]\nnetworks = ["10.0.5.0/24"]\n'
GUESTS = [container(101, "web", "10.0.5.11/24"), container(102, "db", "10.0.5.12/24")]
NUMBERS = [-(2**63), 0, 2**32 - 1, 2**63 - 1, 2**64 - 1]
WITH_NUMBERS = [
    "address claim 10.0.5.0/24 --key a --ttl={}",
    "address claim 10.0.5.0/24 --key a --vmid={}",
    "address release 10.0.5.0/24 --key a --fence={}",
    "backup . --keep={}",
    "cluster token --expires={}",
    "events --from={}",
    "guest list --vlan={}",
    "history --since={}",
    "history --limit={}",
    "record add a.lab.example TXT a --dry-run --ttl={}",
    "record remove --key a --older-than={}s",
    "undo --dry-run -- {}",
    "zone add a.example --dry-run --days={}",
]


def names(node: Node) -> None:
    node.ctl("guest", "set", "web", "--name", "series", "--alias", "küche")
    node.ctl("guest", "set", "db", "--alias", "web")
    for state in ("published", "hidden"):
        for name in ("series", "Series.", "series.lab.example", "Küche", "web"):
            check(f"{name}, {state}", node.ask("guest", "show", name)["vmid"], 101)
        node.ctl("guest", "hide", "series")
    node.ctl("guest", "show", "serie", refused="there is no guest")
    wait("the history", lambda: "guest 101" in node.ctl("history", "küche"))
    node.ctl("address", "add", "10.0.5.30", "--name", "büro")
    wait("an entry's history", lambda: "10.0.5.30" in node.ctl("history", "büro"))
    node.ctl("guest", "set", "web", "--name", "NEW-NAME", refused="is a placeholder")
    node.ctl("guest", "set", "web", "--name", "none")
    for name in ("series", "none"):
        node.ctl("guest", "show", name, refused="there is no guest")


def dry_runs(node: Node) -> None:
    zone = node.directory / "list"
    zone.write_text("db 60 IN A 10.0.5.99\n")
    node.ctl("record", "add", "own.lab.example", "TXT", "a")
    for line, option in (
        ("record add db.lab.example A 10.0.5.99", "--replace"),
        ("record set db.lab.example CNAME example.org.", "--replace"),
        ("zone add db.lab.example", "--replace"),
        (f"zone import {zone} --zone lab.example --merge", "--replace"),
        ("zone remove lab.example", "--with-records"),
    ):
        words = line.split()
        node.ctl(*words, refused=option)
        told = [f"needs {option}" in node.ctl(*words, "--dry-run", *on) for on in ([], [option])]
        check(f"{line}: the dry run names {option} unless it is given", told, [True, False])


def numbers(node: Node) -> None:
    for line in WITH_NUMBERS:
        for number in NUMBERS:
            words = line.format(number).split()
            text = said(node.pipamctl(*words, cwd=node.directory, status=(0, 1, 64)))
            assert "Unknown option" not in text, text
    check("the agent is still there", len(node.ask("guest", "list")["guests"]), len(GUESTS))


def large_files(node: Node) -> None:
    file = node.directory / "config.xml"
    for size in (5 << 20, 33 << 20):
        file.write_text(f"<pfsense><rrddata>{'A' * size}</rrddata></pfsense>")
        node.ctl("address", "import", str(file), refused="Skip RRD data")
    file = node.directory / "list"
    for text, words in (
        ("IP,Name\n" + "10.0.5.9,nas\n" * 400_000, "larger than 4 MiB"),
        ("[\n" + "0," * 2_000_000 + "0]", "YAML: more than 2000000 values"),
    ):
        file.write_text(text)
        refusal = said(node.pipamctl("address", "import", str(file), refused=words))
        assert "RRD" not in refusal, refusal


def main() -> None:
    with Lab(GUESTS, SETTINGS) as lab:
        node = lab.nodes[0]
        wait("the guests", lambda: node.ask("collect")["guests"] == len(GUESTS))
        for part in (names, dry_runs, numbers, large_files):
            part(node)


if __name__ == "__main__":
    main()
