#!/usr/bin/env python3
"""What each release stored opens whole, also after a restart, and its backups are restored.

    released_state.py [COMMIT ...]

The truth is what the release itself showed: expected.json in each archive of Tests/Released. A
later level may add to that, but nothing of it may be missing.
"""

import functools
import json
import re
import sys
import time
import urllib.request
from collections.abc import Iterable
from unittest import mock

import dns.rdata
import dns.reversename
import dns.tsig
import host_lab
from page_lab import ROOT
from released_agent import ReleasedAgent
from rig.barrier import settled
from rig.waiting import wait

# The data directories and backups of each archive.
STORED = {
    "ac1c36e": ["state"],
    "543b995e": ["state", "plain.backup"],
    "161026e1": ["state", "plain.backup", "restored", "heard"],
    "74d62cd2": ["state", "plain.backup", "restored", "heard", "heard.backup"],
    "e49599fb": ["state", "plain.backup", "restored", "heard", "heard.backup", "aged"],
    "5a5fcb31": [
        *("state", "plain.backup", "restored", "heard", "heard.backup", "aged"),
        *("daily", "daily.backup", "sixes", "sixes.backup"),
    ],
    "896ec09e": ["sevens", "sevens.backup", "behind", "behind.backup"],
    "7dea3bfd": ["eights", "eights.backup", "sighted", "sighted.backup"],
}
OWN_SETTINGS = ("heard", "aged", "daily", "sixes", "sevens", "behind", "eights", "sighted")
# A table of expected.json: the command that lists it, the list's key, and the table's columns, of
# which earlier releases have only the first.
TABLES = {
    "own": ("record list", "records", "zone name type ttl data comment"),
    "keyed": ("record list", "records", "key name type ttl data since last_written"),
    "claims": ("address list", "claims", "address key user follows_guest is_id name vmid"),
    "table": ("address list", "addresses", "address routing_domain kind"),
    "entries": (
        "address list",
        "addresses",
        "address routing_domain name mac note since aliases link",
    ),
    "devices": ("network show heard", "rows", "address routing_domain mac since last_seen"),
    "guests": ("guest list", "guests", "vmid name"),
    "keys": ("key list", "keys", "name client algorithm zones networks types sets last_success_at"),
    "added": ("network list", "networks", "name prefix no_names dhcp"),
    "networks": (
        "network list",
        "networks",
        "prefix routing_domain name description bridges vlan domain gateway name_servers ranges",
    ),
    "edited_networks": (
        "network list",
        "networks",
        "name prefix is_declared description group probe reserved dhcp ranges gateway "
        "search_domain guest_domain has_own_domain sdn_zone",
    ),
    "moved_entries": (
        "address list",
        "addresses",
        "address routing_domain name mac note aliases link",
    ),
    "own_domains": ("network list", "networks", "prefix is_declared domain"),
    "behind": ("network show lan", "rows", "address routing_domain vmid mac since last_seen"),
    "notes": ("address list", "addresses", "address routing_domain name note"),
    "holders": ("network show lan", "rows", "address routing_domain vmid"),
    "hosts": ("network show lan", "rows", "address routing_domain name"),
    "history": ("history --limit 1000", "items", "index time subject from to cause user"),
}


def expect_all(what: str, wanted: Iterable, found: list) -> None:
    missing = [item for item in wanted if item not in found]
    assert not missing, f"{what}: {len(missing)} are missing, such as {missing[:5]}"


def records(zone_file: str) -> list[str]:
    lines = (line.split() for line in zone_file.splitlines() if line[:1] not in ("", ";"))
    return [" ".join(words) for words in lines if words[3] != "SOA"]


def in_later_form(first: dict) -> dict:
    """The archive of 0.1.0 has the output of commands, where later ones have tables."""
    zones, claims, guests = (json.loads(first[key])[key] for key in ("zones", "claims", "guests"))
    return {
        "serials": {zone["name"]: zone["serial"] for zone in zones},
        "zones": {"lab.example.": records(first["lab"]), "example.org.": records(first["org"])},
        "dnskey": {"example.org": first["dnskey"]},
        "claims": [[one["address"], one["key"]] for one in claims if one["state"] == "confirmed"],
        "guests": [[guest["vmid"], guest["name"]] for guest in guests],
    }


def after_restore(expected: dict) -> dict:
    """In the `restored` of 0.4.0 and later, the operator has told pipam to forget guest 502."""

    def without(rows: list) -> list:
        its = r"^\[502,|series2|10\.20\.0\.(42|162)\b"
        return [row for row in rows if not re.search(its, json.dumps(row))]

    zones = {zone: without(lines) for zone, lines in expected["zones"].items()}
    tables = {name: without(expected[name]) for name in ("guests", "table", "set")}
    return expected | tables | {"zones": zones}


def cell(item: dict, column: str) -> object:
    # The tables leave out the key of a claim that has an id in its place.
    return "" if column == "key" and item.get("is_id") else item.get(column)


def check_tables(agent: ReleasedAgent, expected: dict, names: set[str]) -> None:
    ask = functools.cache(agent.ask)
    for name in sorted(names & expected.keys()):
        command, key, columns = TABLES[name]
        # A key's records end with whether they are covered, which the zones show.
        columns = columns.split()[: len(expected[name][0]) - (name == "keyed")]
        found = [
            [cell(item | use, column) for column in columns]
            for item in ask(*command.split())[key]
            for use in (item.get("holder", {}), *item.get("others", []))
        ]
        expect_all(name, (row[: len(columns)] for row in expected[name]), found)


def check_zones(agent: ReleasedAgent, expected: dict) -> None:
    for zone, lines in expected["zones"].items():
        expect_all(zone, lines, records(agent.get(f"/v1/zones/{zone}/file")))
    for zone, keys in expected["dnskey"].items():
        served = wait(zone, lambda zone=zone: agent.dns.resolve(zone, "DNSKEY"))
        assert served == sorted(str(dns.rdata.from_text("IN", "DNSKEY", key)) for key in keys), zone
    for zone, serial in expected["serials"].items():
        assert agent.dns.serial(zone) >= serial, f"{zone}: a lower serial"


def check_secrets(agent: ReleasedAgent, expected: dict, label: str) -> None:
    """The agent can still sign: a new record in each signed zone, and an answer to each key."""
    for zone in expected["dnskey"]:
        name = f"{label}.{zone}"
        agent.ctl("record", "add", name, "TXT", "new")
        settled([agent])
        assert len(agent.dns.resolve(name, "TXT", dnssec=True)) > 1, f"{name} is not signed"
    # The archive of 0.5.0 lacks the secrets of keys that only got imported leases.
    for name, _, algorithm, *_ in expected.get("keys", []):
        if name.startswith("dhcp") and name not in expected["secrets"]:
            continue
        key = dns.tsig.Key(name, expected["secrets"][name], algorithm)
        with mock.patch("time.time", return_value=time.time() + agent.offset):
            assert agent.dns.query("lab.example", "SOA", key=key, tcp=True).had_tsig, name


def check_edits(agent: ReleasedAgent, expected: dict) -> None:
    guests = agent.ask("guest", "list")["guests"]
    hidden = [str(guest["vmid"]) for guest in guests if guest.get("is_hidden")]
    expect_all("hidden guests", expected.get("hidden", {}), hidden)
    for vmid, *wanted in expected.get("set", []):
        found = agent.get(f"/v1/guests/{vmid}")["overrides"]
        values = [found.get(key) for key in ("name", "aliases", "addresses", "link")]
        assert values[: len(wanted)] == wanted, found
    mutes = agent.ask("problem", "list")["mutes"]
    muted = [[mute["code"], subject] for mute in mutes for subject in mute["subjects"]]
    expect_all("mutes", expected.get("mutes", []), muted)
    for mac, wanted in expected.get("reservations", {}).items():
        (proxy,) = agent.settings["smart_proxy"]["http_listen"]
        with urllib.request.urlopen(f"http://{proxy}/dhcp/10.20.5.0/mac/{mac}") as answer:
            expect_all(f"the reservation of {mac}", wanted, list(json.load(answer).values()))


def check_past(agent: ReleasedAgent, expected: dict) -> None:
    """What only the data directory has: the history, and what can be undone."""
    check_tables(agent, expected, {"history"})
    undoable = agent.ask("history", "--limit", 1000).get("undoable", [])
    expect_all("changes to undo", (row[0] for row in expected.get("revisions", [])), undoable)
    for zone, lines in expected.get("undo", {}).items():
        redo = ["--redo"] * zone.startswith("undone")
        answer = agent.ask("zone", "undo", zone, "--dry-run", *redo)
        found = answer.get("edit", {}).get("lines", []) + [
            f"{sign} {change['name']} {change['type']} {data}"
            for change in answer["differences"]
            for sign, side in (("-", "from"), ("+", "to"))
            for data in change[side]
        ]
        expect_all(f"the undo of {zone}", lines, found)


def check_heard(agent: ReleasedAgent, expected: dict, is_restored: bool) -> None:
    for vmid, (evidence, addresses) in expected["heard"].items():
        (interface,) = agent.get(f"/v1/guests/{vmid}")["interfaces"]
        found = [[heard["address"], heard["evidence"]] for heard in interface["heard"]]
        expect_all(f"what was heard of {vmid}", evidence, found)
        assert agent.dns.resolve(f"g{vmid}.heard.example") == addresses, vmid
    for vmid, (published, known, notices) in expected.get("endings", {}).items():
        guest = agent.get(f"/v1/guests/{vmid}")
        expect_all(f"the addresses of {vmid}", known, [one["value"] for one in guest["addresses"]])
        name = f"g{vmid}.heard.example"
        assert agent.dns.resolve(name) + agent.dns.resolve(name, "AAAA") == published, vmid
        # A backup's prefixes go to the host that reports its links, and here none does.
        for words in (one for one in notices if not is_restored or one != ["guest_prefix_ended"]):
            assert all(word in json.dumps(guest["problem"]) for word in words), guest
    check_tables(agent, expected, {"devices"})


def check_aged(agent: ReleasedAgent, expected: dict) -> None:
    check_tables(agent, expected, {"keyed", "keys"})
    assert expected["waiting"] in agent.ask("history")["undoable"]
    assert "settings_waiting" in agent.ctl("status", "--json")


def check_daily(agent: ReleasedAgent, expected: dict, is_restored: bool) -> None:
    shown = expected["shown"]
    tables = {
        "edited_networks": shown["networks"],
        "moved_entries": shown["entries"],
        "own": shown["own"],
    }
    check_tables(agent, tables, set(tables))
    status = agent.ask("status")
    assert [one["address"] for one in status["resolvers"]] == shown["resolvers"], status
    for name, targets in shown["ceded"]:
        assert agent.dns.resolve(name, "CNAME") == targets, name
    guests = agent.ask("guest", "list")["guests"]
    assert [guest["link"] for guest in guests if "link" in guest] == shown["links"]
    expect_all("offered aliases", shown["offered"], re.findall(r"\w+", json.dumps(status)))
    if not is_restored:
        undoable = agent.ask("history", "--limit", 1000)["undoable"]
        # 0.6.0 itself does not list the first dismissal.
        steps = [index for step, index in expected["steps"].items() if step != "dismiss1"]
        expect_all("changes to undo", steps, undoable)
        agent.ctl("undo", "--dry-run", refused=f"pipamctl undo {steps[-1]}")


def check_sixes(agent: ReleasedAgent, expected: dict) -> None:
    for vmid, (published, known) in expected["shown"].items():
        guest = agent.get(f"/v1/guests/{vmid}")
        expect_all(f"the addresses of {vmid}", known, [one["value"] for one in guest["addresses"]])
        name = f"{guest['name']}.six.example"
        assert agent.dns.resolve(name) + agent.dns.resolve(name, "AAAA") == published, vmid


def check_sevens(agent: ReleasedAgent, expected: dict, is_restored: bool) -> None:
    shown = expected["shown"]
    tables = shown | {"own_domains": shown["networks"]}
    check_tables(agent, tables, {"own_domains", "entries", "claims", "own"})
    for name, targets in shown["ceded"]:
        assert agent.dns.resolve(name, "CNAME") == targets, name
    names = "films.plain music.plain late.plain mover.own nas.plain meant{0}.plain losing{0}.plain"
    questions = [f"{name.format(n)}{n}.example" for n in (1, 2) for name in names.split()]
    answers = sorted(data for name in questions for data in agent.dns.resolve(name))
    assert answers == shown["answers"], answers
    mutes = agent.get("/v1/problems")["mutes"]
    muted = [[mute["code"], subject] for mute in mutes for subject in mute["subjects"]]
    expect_all("mutes", shown["mutes"], muted)
    notices = " ".join(one["message"] for one in agent.get("/v1/status")["notices"])
    expect_all("lost addresses", shown["lost"], re.findall(r"has lost ([\d.]+),", notices))
    assert not re.search("films|music|mover", notices), f"they gave their names away: {notices}"
    if not is_restored:
        history = agent.ask("history", "--limit", 1000)
        named = [[item["index"], item.get("guest_name")] for item in history["items"]]
        expect_all("guests' names in the history", expected["history"], named)
        expect_all("changes to undo", expected["steps"].values(), history["undoable"])
        # A repeated claim came after it.
        assert f"Undo change {expected['steps']['last2']} " in agent.ctl("undo", "--dry-run")


def check_behind(agent: ReleasedAgent, shown: dict) -> None:
    check_tables(agent, shown, {"behind"})
    names = [f"{guest['name']}.behind.example" for guest in agent.get("/v1/guests")["guests"]]
    answers = [agent.dns.resolve(name, kind) for name in names for kind in ("A", "AAAA")]
    assert sorted(data for answer in answers for data in answer) == shown["answers"], answers


def check_eights(agent: ReleasedAgent, expected: dict, is_restored: bool) -> None:
    shown, stored = expected["shown"], expected["stored"]
    check_tables(agent, shown | {"notes": shown["entries"]}, {"notes", "claims", "own"})
    names = [f"twice{n}{twin}.plain{n}.example" for n in (1, 2) for twin in (1, 2)]
    assert [data for name in names for data in agent.dns.resolve(name)] == shown["answers"]
    zones = agent.ask("zone", "dnssec", "status")["zones"]
    keys = [key | {"zone": zone["zone"]} for zone in zones for key in zone["keys"]]
    expect_all("keys", shown["keys"], [[key["zone"], key["tag"], key["role"]] for key in keys])
    for zone, tag in expected["former_keys"].items():
        # Its successor has not been in caches long enough.
        assert f" {tag} {zone}. " in str(agent.dns.query(zone, "SOA", dnssec=True)), zone
    if is_restored:
        return
    columns = ("zone", "tag", "stage", "ds_ready", "ds_ready_at")
    deadlines = [[key.get(column) for column in columns] for key in keys]
    expect_all("deadlines", stored["deadlines"], deadlines)
    problems = agent.get("/v1/status")["problems"]
    held = json.dumps([one for one in problems if one["code"] == "secondary_has_signed_copy"])
    assert sorted(set(re.findall(r"(\w+)\.example", held))) == stored["held"], held
    items = agent.ask("history", "--limit", 1000)["items"]
    values = [[item["index"], item.get("values")] for item in items]
    expect_all("the history's values", expected["history"], values)
    for n, (address, *_) in enumerate(shown["entries"], 1):
        undone = agent.ctl("zone", "undo", f"own{n}.example", "--dry-run")
        assert f"+ {dns.reversename.from_address(address)} PTR nas.own{n}." in undone, undone


def check_sighted(agent: ReleasedAgent, expected: dict, is_restored: bool) -> None:
    shown, stored = expected["shown"], expected["stored"]
    tables = {"behind": shown["sightings"], "holders": shown["guests"]}
    check_tables(agent, tables, set(tables))
    ports = re.findall(r"on net0 of guest \d+", json.dumps(agent.ask("network", "show", "lan")))
    assert len(ports) >= len(shown["sightings"]), ports
    # A backup has no hosts' links.
    if not is_restored:
        check_tables(agent, stored, {"hosts"})
        (host,) = agent.get("/v1/topology")["hosts"]
        uplinks = [[one["vmid"], one.get("has_uplink")] for one in host["interfaces"]]
        expect_all("uplinks", stored["uplinks"], uplinks)


def check(agent: ReleasedAgent, stored: str, label: str) -> None:
    if stored.startswith("eights"):
        check_eights(agent, agent.expected["eights"], stored.endswith(".backup"))
        return
    if stored.startswith("sighted"):
        check_sighted(agent, agent.expected["sighted"], stored.endswith(".backup"))
        return
    if stored.startswith("sevens"):
        check_sevens(agent, agent.expected["sevens"], stored.endswith(".backup"))
        return
    if stored.startswith("behind"):
        check_behind(agent, agent.expected["behind"]["shown"])
        return
    expected = agent.expected if "level" in agent.expected else in_later_form(agent.expected)
    if stored.startswith("heard"):
        check_heard(agent, expected, stored.endswith(".backup"))
        return
    if stored == "aged":
        check_aged(agent, expected["aged"])
        return
    if stored.startswith("daily"):
        check_daily(agent, expected["daily"], stored.endswith(".backup"))
        return
    if stored.startswith("sixes"):
        check_sixes(agent, expected["sixes"])
        return
    if stored == "restored" and "awaited" in expected:
        expected = after_restore(expected)
    check_zones(agent, expected)
    check_tables(agent, expected, TABLES.keys() - {"history", "devices", "holders", "hosts"})
    check_edits(agent, expected)
    if expected.get("former_provider"):
        assert "provider_abandoned" in agent.ctl("status", "--json")
    if stored == "state":
        check_past(agent, expected)
    check_secrets(agent, expected, label)


def main() -> None:
    host_lab.enter()
    for commit, all_stored in STORED.items():
        if sys.argv[1:] and commit not in sys.argv[1:]:
            continue
        archive = ROOT / f"Tests/Released/state-{commit}.tar.gz"
        for stored in all_stored:
            print(f"{archive.name}: {stored}", flush=True)
            is_backup = stored.endswith(".backup")
            stem = stored.partition(".")[0]
            configuration = f"{stem}.toml" if stem in OWN_SETTINGS else "config.toml"
            with ReleasedAgent(archive, None if is_backup else stored, configuration) as agent:
                if is_backup:
                    agent.restore(stored)
                check(agent, stored, "opened")
                agent.restart()
                check(agent, stored, "restarted")


if __name__ == "__main__":
    main()
