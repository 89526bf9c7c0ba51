#!/usr/bin/env python3
"""A device's name, aliases, reverse name and note stay together, and hosts keep their domain.

PIPAM_PROGRAMS names the folder of the programs.
"""

import contextlib
import sys
from collections.abc import Iterator

from edit_site import Site
from every_edit import equal_digests, restart, wait_for_guests
from page_lab import Lab, container
from rig.waiting import wait

SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.5.0/24"]
[mapping."annex.example"]
networks = ["10.0.4.0/24"]
"""
PRINTER = {
    "printer.lab.example. A 10.0.5.30",
    "30.5.0.10.in-addr.arpa. PTR printer.lab.example.",
    "scan.lab.example. CNAME printer.lab.example.",
    "*.ipp.lab.example. CNAME printer.lab.example.",
}
ALIASES = {record for record in PRINTER if "CNAME" in record}


def records(site: Site, word: str) -> set[str]:
    return {fact[1] for fact in site.facts() if fact[0] == "record" and word in fact[1]}


def printer(old: str, new: str) -> set[str]:
    return {record.replace(old, new) for record in PRINTER}


def noted(site: Site) -> list[str]:
    return [row["address"] for row in site.ask("search upstairs")["addresses"]]


def notices(site: Site, word: str) -> list[str]:
    return [one["code"] for one in site.ask("status")["notices"] if word in one["message"]]


@contextlib.contextmanager
def undone(site: Site, line: str, waits: bool = False) -> Iterator[dict]:
    """Makes an edit, and checks after the block that its undo leaves all as it was."""
    before = site.facts()
    edit = site.edit(line, status=2 if waits else 0)
    if waits:
        site.text("plan apply --provider settings")
    yield edit
    site.edit(f"undo {edit['undo']}")
    site.expect(f"{line}: after its undo", site.facts(), before)


def aliases(site: Site) -> None:
    site.edit("address add 10.0.5.30 --name printer --alias scan --alias *.ipp --note upstairs")
    site.expect("added", records(site, "printer"), PRINTER)
    site.expect("shown", "also *.ipp.lab.example." in site.text("search scan"), True)
    with undone(site, "address set printer --name laser"):
        site.expect("renamed", records(site, "laser"), printer("printer", "laser"))
    with undone(site, "address set printer --name scan --alias printer --remove-alias *.ipp"):
        wanted = {"printer.lab.example. CNAME scan.lab.example."}
        site.expect("swapped", records(site, "CNAME"), wanted)
    for line in ("set printer --alias none", "set printer --name none", "remove printer"):
        with undone(site, f"address {line}"):
            site.expect(line, records(site, "CNAME"), set())
    for alias, reason in (
        ("web", "guests would lose names: 102"),
        ("pve1", "is the name of a host"),
        ("tv", "is given twice"),
        ("scan", "CNAME record of yours"),
        ("printer", "A record of yours"),
        ("x.example.org", "is in none of the zones"),
        ("*.lab.example", "would answer for every guest"),
    ):
        site.run(f"address add 10.0.5.31 --name tv --alias {alias}", refused=reason)
    with (
        undone(site, "address add fd00::30 --name printer.lab.example --alias scan"),
        undone(site, "address remove fd00::30"),
    ):
        site.expect("the other address keeps the alias", records(site, "printer"), PRINTER)


def record_edits(site: Site) -> None:
    with undone(site, "record set printer.lab.example A 10.0.5.44") as edit:
        site.expect("what is free", "10.0.5.30 is free" in edit["warnings"][0], True)
        site.expect("moved", records(site, "printer"), printer("30", "44"))
        site.expect("with its note", noted(site), ["10.0.5.44"])
    with undone(site, "record set 10.0.5.30 PTR laser.lab.example"):
        both = {"printer.lab.example. A 10.0.5.30", "laser.lab.example. A 10.0.5.30"}
        site.expect("both names answer", records(site, " A 10.0.5.30"), both)
        with undone(site, "address set printer --address 10.0.5.44"):
            moved = {record.replace("30", "44") for record in both}
            site.expect("both move", records(site, " A 10.0.5.44"), moved)
            with undone(site, "address remove laser"):
                site.expect("both go", records(site, "laser") | records(site, "printer"), set())
    for address, use in (("10.0.5.12", "guest 102"), ("10.0.5.255", "broadcast")):
        before = site.facts()
        failover = site.text(f"record set printer.lab.example A {address}")
        site.expect("the entry stays", (use in failover, noted(site)), (True, ["10.0.5.30"]))
        site.edit("record set printer.lab.example A 10.0.5.30")
        site.expect("the way back", site.facts(), before)
    preview = site.text("record remove printer.lab.example --dry-run")
    site.expect("the entry is named", "10.0.5.30 stays without a name" in preview, True)
    with undone(site, "record remove printer.lab.example"):
        site.expect("the note stays", noted(site), ["10.0.5.30"])
        with undone(site, "address set 10.0.5.30 --note attic"):
            site.expect("only name and PTR go", records(site, "printer"), ALIASES)
            with undone(site, "address set 10.0.5.30 --name laser"):
                site.expect("named again", records(site, "laser"), printer("printer", "laser"))
    for wanted in (printer("30", "44"), printer("printer", "printer2"), ALIASES):
        lines = [f"{record}\n" for record in wanted if "PTR" not in record]
        (site.lab.directory / "zone").write_text("$TTL 300\n" + "".join(lines))
        with undone(site, "zone import zone --zone lab.example"):
            site.expect("imported", records(site, "printer"), wanted)


def edits_in_a_failover(site: Site) -> None:
    (site.lab.directory / "hosts").write_text("10.0.5.35 shop\n")
    site.edit("address import hosts")
    site.edit("record set shop.lab.example A 10.0.5.12")
    for line in ("set 10.0.5.35 --note broken", "set 10.0.5.35 --note broken", "import hosts"):
        site.edit(f"address {line}")
    site.edit("record set shop.lab.example A 10.0.5.35")
    site.expect("whole", "10.0.5.35,shop.lab.example,,broken," in site.text("address export"), True)
    site.edit("address remove shop")


def domains(site: Site) -> None:
    servers = records(site, " NS ")
    site.expect("the file's first zone", "lab.example. NS pve1.lab.example." in servers, True)
    words = "network add iot 10.0.6.0/24 --domain aaa.example"
    site.expect("a new zone", "pipamctl resolver" in site.text(words + " --dry-run"), True)
    site.edit(words)
    restart(site)
    site.wait_until_done("address add 10.0.6.9 --name camera --alias door")
    site.expect("hosts keep their names", servers - records(site, " NS "), set())
    for key, domain in (("all", "lab"), ("iot --network 10.0.6.0/24", "aaa")):
        recipe = site.text(f"key add {key} --for kea")
        site.expect(f"Kea for {key}", f'suffix": "{domain}.example."' in recipe, True)
    site.edit("record set camera.aaa.example A 10.0.6.9 --ttl 77")
    site.edit("address add 10.0.6.8 --name early.lab.example")
    site.edit("address add 10.0.6.7 --name camera2")
    site.edit("record set 10.0.6.7 PTR camera3.aaa.example")
    before = records(site, "camera")
    for domain in ("home", "lab", "iot.aaa"):
        with undone(site, f"network set iot --domain {domain}.example", waits=True):
            wanted = {record.replace("aaa", domain) for record in before}
            site.expect(f"entries follow to {domain}", records(site, "camera"), wanted)
    site.edit("address add 10.0.6.10 --name web")
    with undone(site, "network set iot --domain lab.example", waits=True):
        site.expect("a guest keeps its name", records(site, " A 10.0.6.10"), set())
        site.expect("that is told", notices(site, "web.aaa"), ["record_outside_zones"])
        with undone(site, "record remove web.aaa.example") as edit:
            site.expect("it is listed", "- web.aaa.example. A 10.0.6.10" in edit["lines"], True)


def targets(site: Site) -> None:
    site.edit("record add lab.example MX 10 web.lab.example")
    site.edit("record add _ipp._tcp.lab.example SRV 0 0 631 scan.lab.example")
    for line, key in (
        ("guest set 102 --name shop", "lab.example. MX"),
        ("guest hide 102", "lab.example. MX"),
        ("address remove printer", "_tcp.lab.example. SRV"),
        ("record remove printer.lab.example", "_tcp.lab.example. SRV"),
    ):
        site.expect(f"{line} names it", f"{key} loses" in site.text(f"{line} --dry-run"), True)
        with undone(site, line):
            site.expect(f"{line}: notice", notices(site, key), ["record_target_missing"])
    found = site.ask("search web.lab.example")["records"]
    site.expect("found by its target", [record["type"] for record in found], ["MX"])


def planned_guests(site: Site) -> None:
    site.edit("address add 10.0.5.60 --name mealie --note recipes --link 9000")
    site.edit("address add 10.0.5.61 --name other --mac 00:00:5e:00:53:07")
    for vmid, name in ((160, "mealie"), (161, "other")):
        site.lab.proxmox.do("add", guest=container(vmid, name, f"10.0.5.{vmid - 100}/24"))
    wait_for_guests(site.lab, 3)
    wait("the other MAC's conflict", lambda: "address_contested" in notices(site, "10.0.5.61"))
    guest = site.ask("guest show 160")
    site.expect("no conflict", (notices(site, "mealie"), guest.get("problem")), ([], None))
    names = [(item["value"], item["is_published"]) for item in guest["names"]]
    site.expect("its name", names, [("mealie.lab.example.", True)])
    site.expect("its note", "Note: recipes" in site.text("guest show mealie"), True)


def links(site: Site) -> None:
    def exported() -> list[str]:
        return [row for row in site.text("address export").splitlines() if "10.0.5.7" in row]

    for line, link in (("--link https://a.example/", "https://a.example/"), ("--name a", "9000")):
        with undone(site, f"guest set 160 {line}"):
            site.expect(f"{line}: own link or entry's", site.ask("guest show 160")["link"], link)
    site.edit("address add 10.0.5.70 --name nas --link http://nas:81/a,b")
    site.edit("address set nas --name files --address 10.0.5.71")
    site.edit("record set files.lab.example A 10.0.5.72")
    rows = exported()
    site.expect("it moves", rows, ['10.0.5.72,files.lab.example,,,used,,"http://nas:81/a,b"'])
    sheet = site.lab.nodes[0].directory / "links.csv"
    sheet.write_text(site.text("address export"))
    site.edit("address set files --link none")
    site.expect("it is removed", "http" in site.text("address list"), False)
    site.edit(f"address import {sheet}")
    site.expect("and imported", exported(), rows)


def claims(site: Site) -> None:
    def claim(key: str) -> str:
        return site.ask(f"address claim few --key {key}")["claim"]["address"]

    site.edit("network add few 10.0.8.0/24 --range 10.0.8.50-10.0.8.52")
    for _ in range(2):
        said = site.text("address add few --name till.lab.example")
        site.expect("the address is printed", "10.0.8.50" in said, True)
    site.edit("address set till --address 10.0.8.9")
    number = site.edit("address add 10.0.8.8 --note unrelated")["undo"]
    site.expect("the old address is spared", claim("a"), "10.0.8.51")
    restart(site)
    site.wait_until_done("address add 10.0.8.8 --note unrelated")
    site.run("undo", refused="(address claim) cannot")
    site.expect("it is taken last", [claim("b"), claim("c")], ["10.0.8.52", "10.0.8.50"])
    for line in ("address confirm few --key a", "address release few --key a", "publish resume"):
        site.text(line, site.nodes[1])
        site.run("undo", refused=f"pipamctl undo {number}")
    site.expect("by its number", site.edit(f"undo {number}")["outcome"], "done")


def main() -> None:
    with Lab([container(102, "web", "10.0.5.12/24")], SETTINGS, count=2) as lab:
        site = Site(lab)
        wait_for_guests(lab, 1)
        wait("the second name server", lambda: records(site, "NS pve2"))
        parts = (aliases, record_edits, edits_in_a_failover, domains, targets, planned_guests)
        for part in (*parts, links, claims, equal_digests):
            part(site)
            print(part.__name__.replace("_", " "), flush=True)
    print(f"{site.failures} of {site.checks} checks failed")
    sys.exit(bool(site.failures))


if __name__ == "__main__":
    main()
