#!/usr/bin/env python3
"""Takes a network of every origin through every edit, its undo, a backup and a restore."""

import json
import re
import shlex
import urllib.request

from children import free_port
from page_lab import ROOT, Lab, container
from rig.commands import said
from rig.waiting import check, wait

FOREMAN_PORT = free_port()
SETTINGS = f"""\
[mapping."lab.example"]
networks = ["10.0.5.0/24"]
[mapping."dmz.example"]
networks = ["10.0.15.0/24"]
skip_tags = ["secret"]
[network."10.0.7.0/24"]
[network.iot]
prefix = "10.0.17.0/24"
domain = "iot.example"
dhcp = ["10.0.17.100-10.0.17.199"]
probe = true
[smart_proxy]
enabled = true
http_listen = ["127.0.0.1:{FOREMAN_PORT}"]
probe = false
[smart_proxy.networks."10.0.11.0/24"]
routers = ["10.0.11.1"]
"""
ORIGINS = {
    "mapping": "10.0.5",
    "section": "10.0.7",
    "command": "10.0.9",
    "foreman": "10.0.11",
    "seen": "10.0.13",
    "sdn": "10.60.0",
}
GUESTS = [
    container(100 + number, name, f"{start}.20/24,gw={start}.1,tag={start.split('.')[2]}")
    for number, (name, start) in enumerate({**ORIGINS, "hub": "10.0.17"}.items())
    if name != "sdn"
] + [container(110, "sdn", "10.60.0.120/24"), container(111, "wide", "10.70.9.5/22,tag=70")]


def edits(origin: str, start: str) -> dict[str, dict]:
    """The options of each edit, and the only values that it may change."""

    def span(first: int, last: int) -> list[dict]:
        return [{"first": f"{start}.{first}", "last": f"{start}.{last}"}]

    domain = f"{origin}.example"
    named = {"domain": domain, "guest_domain": domain, "has_own_domain": True, "no_names": None}
    pool = span(2, 100) if origin == "sdn" else []
    bridges = ["vnet3" if origin == "sdn" else "vmbr0", "vmbr9"]
    return {
        f"--dhcp {start}.200-{start}.209": {"dhcp": span(200, 209) + pool},
        f"--reserved {start}.210-{start}.219": {"reserved": span(210, 219)},
        f"--range {start}.200-{start}.229": {"ranges": span(200, 229)},
        f"--gateway {start}.220": {"gateway": f"{start}.220"},
        f"--name-server {start}.221": {"name_servers": [f"{start}.221"]},
        f"--bridge {','.join(bridges)}": {"bridges": bridges},
        "--vlan 99": {"vlan": 99},
        "--sdn-zone zone9": {"sdn_zone": "zone9"},
        "--description 'Büro, 2nd floor'": {"description": "Büro, 2nd floor"},
        "--group office": {"group": "office"},
        "--no-probe": {"probe": False},
        "--no-names": {"no_names": True, "domain": None, "guest_domain": None},
        f"--domain {domain}": named,
        "--search-domain example.net": {"search_domain": "example.net", "domain": "example.net"},
        **({} if origin == "command" else {f"--name {origin}": {"name": origin}}),
    }


def run(node, line: str, **options) -> str:
    return said(node.pipamctl(*shlex.split(line), **options))


def change(node, line: str) -> None:
    if "is not changed yet" in run(node, line, status=(0, 2)):
        run(node, "plan apply")


def networks(node) -> dict[str, dict]:
    counts = ("used", "available", "fingerprint")
    return {
        one["prefix"]: {key: value for key, value in one.items() if key not in counts}
        for one in node.get("/v1/networks")["networks"]
    }


def names(node) -> set[str]:
    return {name for guest in node.get("/v1/guests")["guests"] for name in guest["names"]}


def ready(lab):
    node = lab.nodes[0]
    answers = (ROOT / "Tests/Recordings/access/proxmox-sdn-answers.json").read_text()
    lab.proxmox.do("sdn", answers=json.loads(answers))
    node.ctl("collect")
    wait("the subnet", lambda: "sdn_zone" in networks(node).get("10.60.0.0/24", {}))
    wait("the guests", lambda: len(node.get("/v1/guests")["guests"]) == len(GUESTS))
    return node


def walk(node, origin: str, start: str) -> None:
    prefix = f"{start}.0/24"
    for options, values in edits(origin, start).items():
        if origin == "section" and values.keys() & {"bridges", "vlan", "sdn_zone"}:
            run(node, f"network set {prefix} {options}", refused=f'[network."{prefix}"]')
            continue
        before = networks(node), names(node)
        wanted = {k: v for k, v in {**before[0][prefix], **values}.items() if v is not None}
        change(node, f"network set {prefix} {options}")
        check(f"{origin}: {options}", networks(node), {**before[0], prefix: wanted})
        run(node, "undo --yes")
        check("one undo takes it back", (networks(node), names(node)), before)
        change(node, f"network set {prefix} {options}")
    shown = node.ask("network", "show", origin)["origins"]
    check("its origin stays", [one["kind"] for one in shown if "prefix" in one["fields"]], [origin])
    check("its guest is renamed", f"{origin}.{origin}.example." in names(node), True)
    run(node, f"network set {origin} --name other", refused="cannot be renamed")


def claims_obey(node, key: str, number: int) -> None:
    for origin, start in ORIGINS.items():
        answer = node.ask("address", "claim", origin, "--key", key)
        found = answer["claim"]["address"], answer["guest"]["domain"], answer.get("warning")
        check(f"{origin}: a claim", found, (f"{start}.{number}", "example.net", None))
    url = f"http://127.0.0.1:{FOREMAN_PORT}/ipam/groups/office/subnets"
    with urllib.request.urlopen(url) as answer:
        check("Foreman's group has them all", len(json.load(answer)), len(ORIGINS))


def guests_keep_their_network(node) -> None:
    for origin, third in (("mapping", 5), ("command", 9), ("seen", 13)):
        old, new = f"10.0.{third}.0/24", f"10.0.{third - 1}.0/23"
        before = networks(node), names(node)
        edit = node.ask("network", "set", old, "--prefix", new)["edit"]
        check(f"{origin}: one network grows", networks(node).keys() ^ before[0].keys(), {old, new})
        check("the names stay", names(node), before[1])
        guest = node.ask("address", "claim", new, "--key", "try")["guest"]
        place = guest["bridge"], guest["vlan"], guest["gateway"]
        check("a claim has its place", place, ("vmbr0", third, f"10.0.{third}.1"))
        run(node, f"address release {new} --key try")
        run(node, f"undo {edit['undo']} --yes")
        check("one undo takes it back", (networks(node), names(node)), before)
    run(node, "network add narrow 10.70.9.0/24")
    found = networks(node)["10.70.9.0/24"]["vlan"], "10.70.8.0/22" in networks(node)
    check("a guest with a wider mask belongs to it", found, (70, False))
    wait("the remedy", lambda: "network set narrow --domain" in run(node, "status"))


def a_change_goes_on_waiting(node) -> None:
    prefix, before = "10.0.5.0/24", networks(node)
    run(node, f"network set {prefix} --prefix 10.0.50.0/24", status=2)
    assert "replaces the change" in run(
        node, f"network set {prefix} --domain own.example", status=2
    )
    first = node.ask("network", "set", prefix, "--dhcp", "10.0.5.100-199")["edit"]["undo"]
    assert "still waits" in run(node, f"network set {prefix} --name lan")
    run(node, f"undo {first} --yes", refused="has changed")
    run(node, "plan apply")
    lan = networks(node)[prefix]
    found = lan["name"], lan["domain"], lan["dhcp"][0]["last"]
    check("edits come beside the change that waits", found, ("lan", "own.example", "10.0.5.199"))
    change(node, "network remove lan")
    check("nothing else is left of them", networks(node), before)


def the_file_goes_first(node) -> None:
    path = node.configuration
    for options, words in {
        "iot --dhcp none": f"dhcp of network iot is set in [network.iot] in {path}",
        "iot --no-probe": "change probe there",
        "iot --domain other.example": f"is set to iot.example in [network.iot] in {path}",
        "10.0.15.0/24 --domain other.example": f"to dmz.example in {path}, with skip_tags",
        "10.0.15.0/24 --prefix 10.0.14.0/23": 'networks in [mapping."dmz.example"]',
        "10.0.7.0/24 --prefix 10.0.6.0/23": "change prefix there",
        "10.0.11.0/24 --prefix 10.0.10.0/23": "smart_proxy.networks",
        "10.60.0.0/24 --prefix 10.60.0.0/23": "Proxmox's SDN",
        "10.0.5.0/24 --name iot": "is declared as network iot",
        "10.0.5.0/24 --name command": "is there already",
        "10.0.5.0/24 --reserved 10.0.6.1-10.0.6.9": "is not within",
        "10.99.0.0/24 --vlan 5": "no network 10.99.0.0/24",
    }.items():
        run(node, f"network set {options}", refused=words)
    assert "search domain iot.example" in run(node, "network show iot")
    run(node, re.search(r"network set iot --domain [\w.]+", run(node, "status"))[0])
    check("the remedy has the written domain", "hub.iot.example." in names(node), True)


def ranges_get_their_command(node) -> None:
    def follow(text: str) -> list[str]:
        run(node, re.search(r"network set iot --reserved \S+", text)[0])
        return [one["last"] for one in networks(node)["10.0.17.0/24"]["reserved"]]

    check(
        "address add",
        follow(run(node, "address add 10.0.17.30-39", refused="--reserved")),
        ["10.0.17.39"],
    )
    plan = node.directory / "plan.csv"
    plan.write_text(
        "address,name\n10.0.17.9,lamp\n10.0.17.40 - 10.0.17.49,MetalLB\n"
        "10.0.17.50-.59,VPN\n10.0.17.100-10.0.17.199,DHCP\n"
    )
    before = networks(node)
    text = run(node, f"address import {plan} --yes")
    check("an import only prints it", networks(node), before)
    check("nothing is replaced", follow(text), ["10.0.17.39", "10.0.17.49", "10.0.17.59"])


def main() -> None:
    with Lab(GUESTS, SETTINGS) as lab:
        node = ready(lab)
        run(node, "network add command 10.0.9.0/24")
        untouched = networks(node)["10.0.5.0/24"]
        guests_keep_their_network(node)
        a_change_goes_on_waiting(node)
        the_file_goes_first(node)
        ranges_get_their_command(node)
        for origin, start in ORIGINS.items():
            walk(node, origin, start)
        claims_obey(node, "first", 222)
        run(node, f"backup {lab.directory}/backup")
        backup, before = (lab.directory / "backup").read_text(), (networks(node), names(node))
    with Lab(GUESTS, SETTINGS) as lab:
        node = ready(lab)
        (lab.directory / "backup").write_text(backup)
        run(node, f"restore {lab.directory}/backup")
        check("a restore brings all back", (networks(node), names(node)), before)
        claims_obey(node, "second", 223)
        change(node, "network remove mapping")
        check("a removal leaves what the file says", networks(node)["10.0.5.0/24"], untouched)
        run(node, "network add seen 10.0.13.0/24")
        declared = {**before[0]["10.0.13.0/24"], "is_declared": True, "is_added": True}
        check("a declaration keeps what was set", networks(node)["10.0.13.0/24"], declared)


if __name__ == "__main__":
    main()
