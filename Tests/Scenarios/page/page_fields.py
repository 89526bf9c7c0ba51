#!/usr/bin/env python3
"""Each field of each edit is kept, cleared and set, by its command and by the page's form.

Both ways have to give the field its value, leave the other fields alone, and end in the same state
with the same warnings. PIPAM_PROGRAMS names the folder of the programs.
"""

import csv
import json
import shlex
from collections.abc import Callable
from typing import NamedTuple

import page_lab
from ipam_people import SharedPHPIPAM
from page_visit import CHANGING, Visit, expect_outcome, press, submit
from playwright.sync_api import Page, expect
from rig.waiting import DEADLINE, check, wait

SETTINGS = '[mapping."lab.example"]\nnetworks = ["10.0.5.0/24", "fd00:5::/64"]\n'
GUEST = page_lab.container(
    101, "web", "10.0.5.11/24", net1="name=eth1,bridge=vmbr1,hwaddr=BC:24:11:00:01:65"
)
MAC = "00:00:5e:00:53:0"
START = [
    "guest set 101 --name series --alias films --link 8123",
    "guest set series --address 10.0.5.12/25 --address fd00:5::12 --interface net1",
    f"address add 10.0.5.30 --name radio --alias tuner --mac {MAC}1 --note hall --link 80",
    "record add mail.lab.example TXT hello --ttl 77 --comment old",
    "network add iot 10.0.7.128/25 --gateway 10.0.7.129 --domain iot.example --vlan 7"
    " --dhcp 10.0.7.200-10.0.7.209 --range 10.0.7.210-10.0.7.219 --reserved 10.0.7.220"
    " --bridge vmbr0 --name-server 10.0.5.2 --description things --search-domain s.example"
    " --group house",
]


class Case(NamedTuple):
    """What is typed into a field, the command's options for the same, and the value after it."""

    typed: str | bool
    # Or whole commands, with " && " between them.
    options: str
    value: object = None
    warning: str = ""
    # Other values that follow from it.
    also: dict | None = None
    # Words of the refusal, if both ways refuse it.
    refusal: str = ""


class Field(NamedTuple):
    label: str
    key: str
    # Kept, cleared and set, as far as the field can be.
    cases: list[Case]


class Form(NamedTuple):
    path: str
    button: str
    verb: str
    command: str
    read: Callable[[page_lab.Node], dict]
    fields: list[Field]


def plain(label: str, key: str, option: str, old: str, new: str, *more: Case, shape=str) -> Field:
    """A field that takes the same text as its option, and that `none` clears."""
    kept, changed = (Case(text, f"{option} {text}", shape(text)) for text in (old, new))
    return Field(label, key, [kept, Case("", f"{option} none"), changed, *more])


def refused(typed: str, option: str, words: str) -> Case:
    return Case(typed, f"{option} {typed}", refusal=words)


def ranges(text: str) -> list[dict]:
    ends = (one.split("-") for one in text.split(","))
    return [{"first": pair[0], "last": pair[-1]} for pair in ends]


def pool(
    label: str, key: str, option: str, old: str, new: str, *more: Case, **doubts: str
) -> Field:
    odd = (Case(text, f"{option} {text}", ranges(text), word) for word, text in doubts.items())
    return plain(label, key, option, old, new, *more, *odd, shape=ranges)


def guest(node: page_lab.Node) -> dict:
    return node.get("/v1/guests/101")["overrides"]


def entry(node: page_lab.Node) -> dict:
    (row,) = csv.DictReader(node.get("/v1/addresses/export").splitlines())
    return {key: value.replace(".lab.example", "") for key, value in row.items()}


def record(node: page_lab.Node) -> dict:
    (found,) = node.get("/v1/records?name=mail.lab.example")["records"]
    return {key: found.get(key) for key in ("data", "ttl", "comment")}


def network(node: page_lab.Node) -> dict:
    (found,) = (one for one in node.get("/v1/networks")["networks"] if one.get("name") == "iot")
    return {field.key: found.get(field.key) for field in NETWORK}


NAME = [
    Case("series", "--name series", "series"),
    Case("", "guest unset series --name"),
    Case("küche", "--name küche", "xn--kche-0ra"),
    Case("none", "--name none"),
    refused("NEW-NAME", "--name", "is a placeholder"),
]
ALIAS = [
    Case("films", "--alias films", ["films"]),
    refused("none", "--alias", "would become the alias"),
]
ADDRESS = [
    Case("10.0.5.12, fd00:5::12", START[1], ["10.0.5.12", "fd00:5::12"]),
    Case("", "guest unset films --address"),
    Case(
        "10.0.5.12",
        "guest unset 101 --address && --address 10.0.5.12/25 --interface net1",
        ["10.0.5.12"],
    ),
    Case("10.0.5.13/24", "guest unset 101 --address && --address 10.0.5.13/24", ["10.0.5.13"]),
]
ENTRY = [
    Field(
        "Name",
        "name",
        [
            Case("radio", "--name radio", "radio"),
            Case("", "--name none", also={"aliases": None}),
            Case("küche", "--name küche && address set Küche --note hall", "xn--kche-0ra"),
            refused("NEW-NAME", "--name", "is a placeholder"),
        ],
    ),
    Field(
        "Aliases",
        "aliases",
        [
            Case("tuner", "--alias tuner", "tuner"),
            Case("", "--alias none"),
            Case("music", "--alias music --remove-alias tuner", "music"),
        ],
    ),
    plain("MAC address", "mac", "--mac", f"{MAC}1", f"{MAC}2"),
    plain("Note", "note", "--note", "hall", "attic"),
    plain("Link", "link", "--link", "80", "8080"),
    Field("Address", "address", [Case("10.0.5.31", "--address 10.0.5.31", "10.0.5.31", "is free")]),
]
RECORD = [
    Field("Data (text)", "data", [Case(text, text, f'"{text}"') for text in ("hello", "bye")]),
    Field("TTL in seconds", "ttl", [Case("", "hello", 77), Case("60", "hello --ttl 60", 60)]),
    Field(
        "Why, for the history",
        "comment",
        [
            *(Case(text, f"hello --comment '{text}'", text) for text in ("old", "", "new")),
            Case("none", "hello --comment none", "none", "is taken as the comment"),
        ],
    ),
]
EDGE = refused("10.0.7.255", "--gateway", "broadcast")
NETWORK = [
    Field(
        "Prefix",
        "prefix",
        [
            Case("10.0.7.0/24", "--prefix 10.0.7.0/24", "10.0.7.0/24"),
            refused("10.0.7.192/26", "--prefix", "outside"),
        ],
    ),
    plain("Gateway", "gateway", "--gateway", "10.0.7.129", "10.0.7.254", EDGE),
    plain("Domain", "guest_domain", "--domain", "iot.example", "lab.example"),
    pool(
        "DHCP pool",
        "dhcp",
        "--dhcp",
        "10.0.7.200-10.0.7.209",
        "10.0.7.230-10.0.7.239",
        refused("10.0.7.230,10.0.7.239", "--dhcp", "10.0.7.230-10.0.7.239"),
        single="10.0.7.230,10.0.7.231",
    ),
    pool(
        "Give out from",
        "ranges",
        "--range",
        "10.0.7.210-10.0.7.219",
        "10.0.7.230-10.0.7.239",
        overlaps="10.0.7.205-10.0.7.219",
    ),
    pool("Reserved", "reserved", "--reserved", "10.0.7.220", "10.0.7.221,10.0.7.223"),
    plain("VLAN", "vlan", "--vlan", "7", "8", shape=int),
    plain("Bridges", "bridges", "--bridge", "vmbr0", "vmbr1", shape=str.split),
    plain("DNS servers", "name_servers", "--name-server", "10.0.5.2", "10.0.5.3", shape=str.split),
    plain("Description", "description", "--description", "things", "lamps"),
    plain("DNS search suffix", "search_domain", "--search-domain", "s.example", "t.example"),
    plain("Foreman group", "group", "--group", "house", "shed"),
    Field(
        "Keep its guests out of DNS",
        "no_names",
        [Case(True, "--no-names", True, also={"guest_domain": None})],
    ),
    Field(
        "Check that an address is unused before giving it out",
        "probe",
        [Case(False, "--no-probe", False)],
    ),
]
FORMS = [
    *(
        Form("guests/101", button, verb, "guest set 101", guest, [field])
        for button, verb, field in (
            ("Rename", "Rename", Field("Name", "name", NAME)),
            ("Add an alias", "Add", Field("Alias", "aliases", ALIAS)),
            ("Set the address", "Save", Field("Address", "addresses", ADDRESS)),
            ("Set the link", "Save", plain("Link", "link", "--link", "8123", "8443")),
        )
    ),
    Form("networks/10.0.5.0/24", "Edit 10.0.5.30", "Save", "address set radio", entry, ENTRY),
    Form(
        "records",
        "Edit mail.lab.example TXT",
        "Save",
        "record set mail.lab.example TXT",
        record,
        RECORD,
    ),
    Form("networks/10.0.7.128/25", "Edit network", "Save", "network set iot", network, NETWORK),
]


def filled(values: dict) -> dict:
    return {key: value for key, value in values.items() if value not in (None, "", [])}


def state(node: page_lab.Node) -> tuple:
    records = [one for one in node.get("/v1/records")["records"] if one["type"] != "SOA"]
    return (
        [(one["name"], one["type"], one["ttl"], one["data"]) for one in records],
        node.get("/v1/networks")["networks"],
        node.get("/v1/guests/101")["fingerprint"],
    )


def by_command(node: page_lab.Node, form: Form, case: Case) -> tuple[list[dict], list[str]]:
    """The answers, and the warnings in them."""
    lines = [
        line if line.startswith(("guest ", "address ")) else f"{form.command} {line}"
        for line in case.options.split(" && ")
    ]
    answers = [node.ask(*shlex.split(line)) for line in lines]
    parts = [*answers, *(answer["edit"] for answer in answers)]
    return answers, [text for part in parts for text in part.get("warnings", [])]


def by_form(page: Page, form: Form, field: Field, case: Case) -> tuple[list[dict], list[str]]:
    """The answers, and the warnings that the page shows."""
    responses = []

    def note(response) -> None:
        responses.append(response)

    press(page, form.button)
    control = page.locator("dialog").get_by_label(field.label, exact=True)
    control.wait_for(state="attached")
    if control.is_hidden():
        page.locator("dialog summary").click()
    (control.set_checked if isinstance(case.typed, bool) else control.fill)(case.typed)
    page.on("response", note)
    press(page, form.verb, "dialog")
    expect(page.locator("dialog")).to_have_count(0)
    page.remove_listener("response", note)
    answers = [one.json() for one in responses if one.request.method == "POST"]
    return answers, page.locator("#outcome .note").all_inner_texts()


def refuse(visit: Visit, page: Page, form: Form, field: Field, case: Case) -> None:
    node, before = visit.node, state(visit.node)
    page.goto("about:blank")
    page.goto(f"{node.url}/#/{form.path}")
    press(page, form.button)
    page.locator("dialog").get_by_label(field.label, exact=True).fill(case.typed)
    press(page, form.verb, "dialog")
    expect(page.locator("dialog .bad")).to_contain_text(case.refusal)
    status = 64 if case.options.startswith("--dhcp") else 1
    node.ctl(*f"{form.command} {case.options}".split(), refused=case.refusal, status=status)
    check(f"{field.label} = {case.typed}: nothing has changed", state(node), before)


def compare(visit: Visit, page: Page, form: Form, field: Field, case: Case) -> None:
    node, what = visit.node, f"{form.button}, {field.label} = {json.dumps(case.typed)}"
    wanted = filled(form.read(node) | {field.key: case.value} | (case.also or {}))
    page.goto("about:blank")
    page.goto(f"{node.url}/#/{form.path}")
    ends = []
    for way in (lambda: by_form(page, form, field, case), lambda: by_command(node, form, case)):
        answers, warnings = way()
        check(f"{what}: the values", filled(form.read(node)), wanted)
        found = [(case.warning and case.warning in text) or text for text in warnings]
        check(f"{what}: the warnings", found, [True] if case.warning else [])
        # What follows a semicolon is the remedy, which names a button or a command.
        ends.append((state(node), [text.split(";")[0].lower().rstrip(".") for text in warnings]))
        for answer in reversed(answers):
            if "undo" in answer["edit"]:
                node.post("/v1/undo", {"index": answer["edit"]["undo"]})
    check(f"{what}: page and command agree", *ends)


def release_warns(visit: Visit, page: Page, server: SharedPHPIPAM) -> None:
    address = "10.0.6.60"
    visit.node.ctl("network", "add", "office", "10.0.6.0/24")
    for verb in (f"claim office --address {address}", "confirm office"):
        visit.node.ctl("address", *verb.split(), "--key", "desk")
    server.describe(address)
    visit.go(page, "networks/10.0.6.0/24", "desk")
    press(page, f"{address}: Claim desk")
    submit(page, "Release", {})
    expect_outcome(page, "stays in use at phpipam")


def main() -> None:
    expect.set_options(timeout=DEADLINE * 1000)
    server = SharedPHPIPAM()
    server.add_subnet("10.0.6.0/24")
    settings = SETTINGS + server.settings + 'claim_networks = ["10.0.6.0/24"]\n'
    with page_lab.Lab([GUEST], settings) as lab, page_lab.chromium() as browser:
        visit = Visit(lab, browser)
        wait("the first name", lambda: "10.0.5.11" in visit.records())
        for line in START:
            visit.node.ctl(*line.split())
        page = visit.open(visit.ticket("ann@pve", CHANGING))
        for form in FORMS:
            for field in form.fields:
                for case in field.cases:
                    (refuse if case.refusal else compare)(visit, page, form, field, case)
        release_warns(visit, page, server)
        check("no error in a script", visit.complaints, [])


if __name__ == "__main__":
    main()
