"""What an agent shows, as lines of text by kind, and how that differs from what is expected."""

import csv
import hashlib
import json
import time
from collections.abc import Iterable

import dns.tsig
from directories.agent import LoneAgent, serial_of
from rig.errors import Refused
from rig.waiting import wait

Facts = dict[str, list[str]]

# A later version may derive more of these, and the history grows.
MAY_GROW = {"guest's name", "served", "history"}
FIELDS = {
    "claim": "address key subnet routing_domain state user is_id name vmid follows_guest fence "
    "expires_at",
    "entry": "address name mac note routing_domain aliases link",
    "record": "name type data ttl zone comment",
    "key's record": "name type data ttl key",
    "Foreman's record": "name type data mac",
    "reservation": "address mac name",
    "zone": "name is_static expires_at",
    "network": "prefix name routing_domain is_declared is_added gateway ranges dhcp reserved "
    "name_servers domain search_domain no_names description group probe vlan",
    "key": "name client algorithm zones networks types",
    "guest's edit": "vmid name aliases addresses interface link",
    "signed zone": "zone state algorithm denial",
    "signing key": "dnskey role",
    "history": "index time user cause kind subject from to",
}
# These change whenever a zone is signed.
SIGNATURE_TYPES = ("RRSIG", "NSEC", "NSEC3", "CDS", "CDNSKEY")
# The name of the record that the checker adds to each signed zone.
PROBE = "probe-of-the-checker"
QUIET_SECONDS = 2


def line_of(kind: str, item: dict) -> str:
    """The first field, and then each other that has a value, with its name."""
    first, *others = FIELDS[kind].split()
    values = (f"{key}={json.dumps(item[key], sort_keys=True)}" for key in others if item.get(key))
    return " ".join([str(item[first]), *values])


def addresses_and_records(agent: LoneAgent) -> dict[str, Iterable[dict]]:
    table, records = agent.get("/v1/addresses"), agent.get("/v1/records")["records"]
    uses = [row | use for row in table["addresses"] for use in (row["holder"], *row["others"])]
    return {
        "claim": table["claims"],
        "entry": csv.DictReader(agent.get("/v1/addresses/export").splitlines()),
        "reservation": [use for use in uses if use["kind"] == "reservation"],
        "record": [record for record in records if record["origin"] == "static"],
        "key's record": [record for record in records if "key" in record],
        "Foreman's record": agent.get("/v1/provisioned")["entries"],
    }


def guests_facts(agent: LoneAgent) -> Facts:
    guests = agent.get("/v1/guests")["guests"]
    edits = {one["vmid"]: agent.get(f"/v1/guests/{one['vmid']}").get("overrides") for one in guests}
    return {
        "guest's name": [f"{guest['vmid']} {name}" for guest in guests for name in guest["names"]],
        "hidden guest": [str(guest["vmid"]) for guest in guests if guest.get("is_hidden")],
        "guest's edit": [
            line_of("guest's edit", edit | {"vmid": vmid}) for vmid, edit in edits.items() if edit
        ],
    }


def served(agent: LoneAgent, zones: list[dict]) -> Iterable[str]:
    """What the name server has, without serials and signatures."""
    for zone in zones:
        for line in agent.transfer(zone["name"]):
            words = line.split()
            if words[2] == "SOA":
                words[5] = "SERIAL"
            if words[2] not in SIGNATURE_TYPES:
                yield f"{' '.join(words)} in {zone['name']}"


def accepted_secrets(agent: LoneAgent, secrets: dict[str, list[str]], zone: str) -> Iterable[str]:
    for name, all_it_had in secrets.items():
        for number, secret in enumerate(all_it_had, 1):
            try:
                with agent.its_clock():
                    agent.dns.query(zone, "SOA", key=dns.tsig.Key(name, secret), tcp=True)
            except Refused:
                continue
            yield f"{name}, its secret number {number}"


def facts_of(agent: LoneAgent, secrets: dict[str, list[str]]) -> Facts:
    agent.settle()
    zones, signed = agent.get("/v1/zones")["zones"], agent.get("/v1/signing")["zones"]
    networks = agent.get("/v1/networks")["networks"]
    items = addresses_and_records(agent) | {
        "zone": zones,
        "network": [one for one in networks if one["is_declared"] or "fingerprint" in one],
        "key": agent.get("/v1/keys")["keys"],
        "signed zone": signed,
        "signing key": [key for zone in signed for key in zone["keys"]],
        "history": history_of(agent),
    }
    facts = {kind: [line_of(kind, item) for item in items[kind]] for kind in items}
    mutes = agent.get("/v1/problems")["mutes"]
    facts |= guests_facts(agent) | {
        "mute": [f"{mute['code']} {subject}" for mute in mutes for subject in mute["subjects"]],
        "served": served(agent, zones),
        "secret": accepted_secrets(agent, secrets, zones[0]["name"]),
    }
    return {kind: sorted({line for line in facts[kind] if PROBE not in line}) for kind in facts}


def history_of(agent: LoneAgent) -> list[dict]:
    history = agent.get("/v1/history?limit=10000")
    assert not history["is_cut"], "the history is longer than one answer"
    return history["items"]


def await_quiet(agent: LoneAgent) -> None:
    """Waits until the leader has done what was due at the start, such as ending claims."""

    def is_quiet() -> bool:
        before = agent.get("/v1/cluster")["commit_index"]
        time.sleep(QUIET_SECONDS)
        return agent.get("/v1/cluster")["commit_index"] == before

    wait("a log that rests", is_quiet)


def copy_of(records: list[str]) -> dict:
    """A zone as a secondary would have it: its serial, and a digest of the records."""
    digest = hashlib.sha256("\n".join(sorted(records)).encode()).hexdigest()
    is_signed = any(line.split()[2] == "RRSIG" for line in records)
    return {"serial": serial_of(records), "digest": digest[:16], "is_signed": is_signed}


def differences(expected: Facts, found: Facts) -> list[str]:
    lines = []
    for kind, wanted in expected.items():
        lost = set(wanted) - set(found[kind])
        new = set() if kind in MAY_GROW else set(found[kind]) - set(wanted)
        lines += [f"{'-' if one in lost else '+'} {kind} {one}" for one in sorted(lost | new)]
    return lines
