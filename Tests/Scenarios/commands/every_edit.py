#!/usr/bin/env python3
"""Every edit can be previewed, repeated and undone, and is kept beside a simultaneous one.

The edits are the operations of openapi.yaml whose answer has `edit`, and each needs an example
here. They are typed on one of two hosts, and judged by the zone files and lists of the other.
PIPAM_PROGRAMS names the folder of the programs.
"""

import dataclasses
import re
import sys
import time

import yaml
from children import stop
from edit_site import Site
from page_lab import ROOT, Lab, container
from rig.waiting import DEADLINE, check, wait

SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.5.0/24"]
[network.lan]
prefix = "10.0.5.0/24"
ranges = "10.0.5.50-10.0.5.99"
"""
GUESTS = [
    container(101, "sonarr", "10.0.5.11/24"),
    container(102, "web", "10.0.5.12/24"),
    container(103, "db", "10.0.6.13/24"),
]
MISSING_GUEST = container(104, "lost", "10.0.5.14/24")
APEX = "$ORIGIN own.example.\n$TTL 300\n@ SOA ns admin 1 7200 900 604800 60\n"
FILES = {
    "first.zone": APEX + "one A 192.0.2.1\nboth TXT first\n",
    "second.zone": APEX + "two A 192.0.2.2\nboth TXT second\n",
    "soa.zone": APEX.replace("7200", "3600") + "two A 192.0.2.2\nboth TXT second\n",
    "leases.zone": f"pad 60 IN A 10.0.5.21\npad 60 IN TXT 31{'ab' * 16}\n",
    "plan.csv": "address,name,note\n10.0.5.40,tv,hall\n10.0.5.12,,shop\n",
}


@dataclasses.dataclass
class Example:
    operation: str
    line: str
    refusal: str = ""  # of its repetition


# Each builds on those before it.
UNDOABLE = [
    Example("hideGuest", "guest hide 101"),
    Example("unhideGuest", "guest unhide 101"),
    Example("setGuest", "guest set 101 --name web --alias shop --replace"),
    Example("muteProblem", "problem mute guest_no_agent 101 web"),
    Example("unmuteProblem", "problem unmute guest_no_agent 101"),
    Example("watchResolver", "resolver watch 127.0.0.1:5399"),
    Example("unwatchResolver", "resolver unwatch 127.0.0.1:5399"),
    Example("dismissResolverStep", "resolver dismiss"),
    Example("moveGuest", "guest move 102 101"),
    Example("unsetGuest", "guest unset 101"),
    Example("addEntry", "address add lan --name printer --mac 00:00:5e:00:53:07"),
    Example("setEntry", "address set 10.0.5.50 --name plotter"),
    Example("removeEntry", "address remove plotter", "no entry has the name"),
    Example("importEntries", "address import plan.csv"),
    Example("addZone", "zone add own.example", "own.example. already"),
    Example("importZone", "zone import first.zone"),
    Example("importZone", "zone import second.zone"),
    Example("importZone", "zone import soa.zone"),
    Example("addRecord", "record add both.own.example TXT third"),
    Example("setRecord", "record set two.own.example A 192.0.2.3 --ttl 60"),
    Example("removeRecords", "record remove both.own.example", "no such record"),
    Example("removeZone", "zone remove own.example --with-records", "has no records of your own"),
    Example("addNetwork", "network add dmz 10.0.6.0/24 --domain lab.example"),
    Example("addNetwork", "network add spare 10.0.7.0/24 --domain lab.example"),
    Example("setNetwork", "network set spare --gateway 10.0.7.1"),
    Example("removeNetwork", "network remove spare", "no network spare"),
    Example("importZone", "zone import leases.zone --merge --zone lab.example --key script"),
    Example("removeRecords", "record remove pad.lab.example --key script", "has no such record"),
    Example("setUpdateKey", "key set script --type TXT"),
]
FINAL = [
    Example("addUpdateKey", "key add router --for kea", "router already"),
    Example("removeUpdateKey", "key remove script", "no key script"),
    Example("forgetGuests", "guest forget 104", "does not wait for"),
]
UNDOING = [Example("undo", "undo"), Example("undoZone", "zone undo own.example")]
# A command, and what each host adds to it.
RACES = [
    ("address set 10.0.5.30", "--name scanner", "--note attic"),
    ("key set script", "--type A --type PTR", "--network 10.0.5.0/24"),
    ("network set race", "--vlan 8", "--gateway 10.0.8.1"),
    ("guest set 101", "--name series", "--alias films"),
    ("record add race.lab.example TXT", "left", "right"),
]
ROUNDS = 3


def documented_edits() -> set[str]:
    document = yaml.safe_load((ROOT / "Sources/Serve/ControlServing/openapi.yaml").read_text())
    found = set()
    for methods in document["paths"].values():
        for operation in methods.values():
            for content in operation["responses"]["200"].get("content", {}).values():
                schema = content["schema"]
                if "$ref" in schema:
                    schema = document["components"]["schemas"][schema["$ref"].split("/")[-1]]
                if "edit" in schema.get("properties", {}):
                    found.add(operation["operationId"])
    return found


def check_lines(site: Site, line: str, edit: dict, before: set, after: set) -> None:
    changed = {
        f"{sign} {fact[1]}"
        for sign, facts in (("-", before - after), ("+", after - before))
        for fact in facts
        if fact[0] == "record"
    }
    records = (one for one in edit["lines"] if re.match(r". \S+\. (?!SOA)[A-Z]+ ", one))
    listed = {re.sub(r" \(.*\)$", "", one) for one in records}
    site.expect(f"{line}: the records in its lines", listed, changed)


def walk(site: Site, example: Example, before: set) -> tuple[dict, set]:
    """Previews, makes and repeats an edit. Returns its report, and the facts after it."""
    line = example.line
    preview = site.edit(f"{line} --dry-run")
    site.expect(f"{line}: the dry run", (preview["outcome"], preview.get("undo")), ("shown", None))
    site.expect(f"{line}: after the dry run", site.facts(), before)
    edit, after = site.edit(line), site.facts()
    site.expect(f"{line}: the outcome", edit["outcome"], "done")
    site.expect(f"{line}: changes something", after != before, True)
    site.expect(f"{line}: has lines", any(edit["lines"]), True)
    site.expect(f"{line}: the lines of the dry run", preview["lines"], edit["lines"])
    site.expect(f"{line}: has a number", "undo" in edit, example in UNDOABLE)
    site.expect(f"{line}: is final", edit.get("is_final", False), example in FINAL)
    check_lines(site, line, edit, before, after)
    if example.refusal:
        site.run(line, refused=example.refusal)
    else:
        again = site.edit(line)
        found = (again["outcome"], again["lines"], again.get("undo"))
        site.expect(f"{line}: repeated", found, ("unchanged", [], None))
    site.expect(f"{line}: after the repetition", site.facts(), after)
    return edit, after


def undo(site: Site, line: str, number: int, before: set, after: set) -> None:
    edit = site.edit(f"undo {number}")
    site.expect(f"{line}: after its undo", site.facts(), before)
    check_lines(site, f"undo of {line}", edit, after, before)


def restart(site: Site) -> None:
    """An agent that is stopped writes a snapshot, and starts from that."""
    for node in site.nodes:
        stop(node.agent, DEADLINE)
        snapshots = node.directory.glob("state/log/snapshots/*.state")
        site.expect(f"{node.name} has a snapshot", any(snapshots), True)
    for node in site.nodes:
        node.start_agent()
    for node in site.nodes:
        site.wait_until_done("zone list --consistent", node)


def undoable_edits(site: Site) -> None:
    made, before = [], site.facts()
    for example in UNDOABLE:
        edit, after = walk(site, example, before)
        undo(site, example.line, edit["undo"], before, after)
        made.append((example.line, site.edit(example.line)["undo"], before, after))
        before = after
    restart(site)
    site.expect("after the restart", site.facts(), before)
    for step in reversed(made):
        undo(site, *step)


def undoing_edits(site: Site) -> None:
    site.edit("zone import first.zone")
    before = site.facts()
    for example in UNDOING:
        site.edit("zone import second.zone")
        site.expect(f"after {example.line}", walk(site, example, site.facts())[1], before)


def final_edits(site: Site) -> None:
    for example in FINAL:
        line = example.line
        site.edit(f"record add earlier.lab.example TXT {example.operation}")
        shown = site.run(f"{line} --dry-run")
        site.expect(f"{line}: warns", "cannot be undone" in shown.stdout + shown.stderr, True)
        after = walk(site, example, site.facts())[1]
        site.run("undo", refused="cannot be undone")
        site.expect(f"{line}: after the refused undo", site.facts(), after)


def waiting_change(site: Site) -> None:
    site.edit("network add dmz 10.0.6.0/24 --domain lab.example")
    before = site.facts()
    edit = site.edit("network remove dmz", status=2)
    site.expect("a change that removes names", edit["outcome"], "waiting")
    site.expect("it is in the plan", "settings" in site.ask("plan show"), True)
    site.expect("its repetition", site.edit("network remove dmz", status=2).get("undo"), None)
    site.edit(f"undo {edit['undo']}")
    site.expect("the plan after its undo", site.ask("plan show").get("settings"), None)
    site.expect("after its undo", site.facts(), before)


def access(site: Site) -> None:
    """An administrator on the page is neither root nor on a host."""
    name = "admin@pve!edits"
    secret = site.lab.proxmox.do(
        "token", name=name, grants={"/": ["Sys.Audit", "VM.Audit", "Sys.Modify"]}
    )
    headers = {"Authorization": f"PVEAPIToken={name}={secret}", "Content-Type": "application/json"}
    for line, status, left in (
        ("guest hide 101", 200, "unchanged"),
        ("key set script --type TXT", 403, "done"),
        ("zone import second.zone", 403, "done"),
    ):
        number = site.edit(line)["undo"]
        found = site.nodes[0].call("/v1/undo", headers, {"index": number})[0]
        site.expect(f"{line}: undo on the page", found, status)
        site.expect(f"{line}: then by root", site.edit(f"undo {number}")["outcome"], left)


def simultaneous_edits(site: Site) -> None:
    """Two edits at once have the result of one after the other."""
    site.edit("address add 10.0.5.30 --name copier")
    site.edit("network add race 10.0.8.0/24")
    for command, *endings in RACES:
        lines = [f"{command} {ending}" for ending in endings]
        numbers, wanted = {site.edit(line)["undo"] for line in lines}, site.facts()
        for _ in range(ROUNDS):
            for number in sorted(numbers, reverse=True):
                site.edit(f"undo {number}")
            numbers = {answer["edit"]["undo"] for answer in site.at_once(*lines)}
            site.expect(f"{command} at once: numbers", len(numbers), 2)
            site.expect(f"{command} at once", site.facts(), wanted)


def simultaneous_repetition(site: Site) -> None:
    for number in range(ROUNDS):
        mac = f"00:00:5e:00:53:{0x20 + number:x}"
        answers = site.at_once(*[f"address add lan --mac {mac}"] * 2)
        site.expect(f"{mac}: the address", answers[0]["address"], answers[1]["address"])
        site.expect(f"{mac}: numbers", sum("undo" in answer["edit"] for answer in answers), 1)
        site.expect(f"{mac}: claims", site.ask("address list")["claims"], [])
        site.expect(f"{mac}: entries", site.text("address export").count(mac), 1)


def history(site: Site) -> None:
    def read(options: str) -> list[dict]:
        return site.ask(f"history {options}")["items"]

    last = site.edit("record add last.lab.example TXT end")["undo"]
    wait("the last edit in the history", lambda: read("--limit 1")[-1]["index"] >= last)
    full = read("--limit 10000")
    for limit in (1, 2, 7, 50, 200, len(full)):
        # The changes of one log entry stay together.
        wanted = [item for item in full if item["index"] >= full[-limit]["index"]]
        site.expect(f"history --limit {limit}", read(f"--limit {limit}") == wanted, True)
    for item in (full[0], full[len(full) // 2], full[-1]):
        began = int(time.time())
        age = began - item["time"] + 1
        found = read(f"--since {age}s --limit 10000")
        # pipamctl read the clock at some time during its run.
        moments = range(began, int(time.time()) + 1)
        possible = [[one for one in full if one["time"] >= now - age] for now in moments]
        site.expect(f"history --since {age}s", found in possible, True)


def equal_digests(site: Site) -> None:
    index = site.ask("zone list --consistent")["index"]

    def are_equal() -> bool:
        found = re.search(r"equal on all nodes .* at (\d+)", site.text("cluster status"))
        return bool(found) and int(found[1]) >= index

    wait("equal digests", are_equal)


def wait_for_guests(lab: Lab, count: int) -> None:
    wait("guests", lambda: len(lab.nodes[0].ask("guest", "list")["guests"]) == count)


def backup_with_missing_guest() -> str:
    """Only a restore leaves a guest to forget."""
    with Lab([*GUESTS, MISSING_GUEST], SETTINGS) as lab:
        wait_for_guests(lab, len(GUESTS) + 1)
        Site(lab).wait_until_done("backup backup")
        return (lab.directory / "backup").read_text()


def main() -> None:
    examples = {example.operation for example in UNDOABLE + FINAL + UNDOING}
    check("an example for each edit", documented_edits() ^ examples, set())
    files = FILES | {"backup": backup_with_missing_guest()}
    with Lab(GUESTS, SETTINGS, count=2) as lab:
        site = Site(lab)
        for name, text in files.items():
            (lab.directory / name).write_text(text)
        wait_for_guests(lab, len(GUESTS))
        site.wait_until_done("restore backup")
        site.wait_until_done("key add script --for nsupdate")
        for node in site.nodes:
            site.wait_until_done("collect", node)
        site.update("script", "nas.lab.example 300 A 10.0.5.20")
        for part in (
            undoable_edits,
            undoing_edits,
            waiting_change,
            access,
            simultaneous_edits,
            simultaneous_repetition,
            final_edits,
            history,
            equal_digests,
        ):
            part(site)
            print(part.__name__.replace("_", " "), flush=True)
    print(f"{site.failures} of {site.checks} checks failed")
    sys.exit(bool(site.failures))


if __name__ == "__main__":
    main()
