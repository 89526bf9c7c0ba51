#!/usr/bin/env python3
"""Lists, search and changes of records as people type them, and the Go program's settings."""

import csv
import io
import shlex
import subprocess

from page_lab import PROGRAMS, Lab, container
from rig.waiting import DEADLINE, check, wait

SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.5.0/24", { cidr = "10.0.6.0/24", service_record = "workers" }]
[mapping."shop.example"]
trust = "all"
[network.k8s]
prefix = "10.0.6.0/24"
bridge = "vmbr0"
vlan = 6
"""
TOP = 'name_source = "agent"\nipv6_inherit_ipv4_fqdn = true\n'
LONG = "a-guest-with-a-name-that-is-rather-long"
SIX = "fd12:3456:789a:bcde:1111:22ff:fe33:4444"


def vm(vmid, name, host_name, *addresses):
    mac = f"bc:24:11:00:01:{vmid % 256:02x}"
    told = [
        {
            "ip-address": one,
            "ip-address-type": "ipv6" if ":" in one else "ipv4",
            "prefix": 64 if ":" in one else 24,
        }
        for one in addresses
    ]
    return {
        "vmid": vmid,
        "name": name,
        "node": "pve1",
        "status": "running",
        "config": {"agent": "1", "net0": f"virtio={mac},bridge=vmbr0"},
        "agent": {
            "get-host-name": {"host-name": host_name},
            "interfaces": [{"name": "eth0", "hardware-address": mac, "ip-addresses": told}],
        },
    }


def guests():
    return [
        container(101, "web10", "10.0.5.71/24", tags="web"),
        container(102, "web2", "10.0.5.9/24", tags="web;db"),
        container(103, "node1", "10.0.6.11/24,tag=6"),
        {**container(104, "node2", "10.0.6.12/24,tag=6"), "status": "stopped"},
        container(105, "db.shop.example", "10.0.5.72/24"),
        vm(106, "clone-of-base", LONG + ".localdomain", "10.0.5.130", SIX),
        vm(107, "fresh", "debian", "10.0.5.131"),
        vm(108, "second", "node2", "10.0.5.132"),
    ]


def rows(node, words):
    return list(csv.DictReader(io.StringIO(node.ctl(*shlex.split(words), "--csv"))))


def column(node, words, name):
    return [row[name] for row in rows(node, words)]


def data(node, name):
    return sorted(column(node, f"record list --name {name}", "data"))


def the_settings_name_guests(node):
    def published():
        return sum(bool(one["addresses"]) for one in node.get("/v1/guests")["guests"])

    wait("all guests", lambda: published() == len(guests()))
    wait("a VM has its own host name", lambda: len(data(node, f"{LONG}.lab.example")) == 2)
    check("a unique local address inherits it", data(node, f"{LONG}.lab.example")[1], SIX)
    check("an image's host name is none", data(node, "fresh.lab.example"), ["10.0.5.131"])
    wait("a taken host name gives way", lambda: data(node, "second.lab.example"))
    check("also to a stopped guest", data(node, "node2.lab.example"), ["10.0.6.12"])
    check("a service record", data(node, "workers.lab.example"), ["10.0.6.11", "10.0.6.12"])
    check("a domain without a network", data(node, "db.shop.example"), ["10.0.5.72"])


def records_are_replaced_and_merged(node):
    name = "wifi.lab.example"
    node.ctl("record", "add", name, "A", "10.0.5.6", "--comment", "=under the roof")
    node.ctl("record", "set", name, "A", "10.0.5.7", "--dry-run")
    check("a dry run changes nothing", data(node, name), ["10.0.5.6"])
    node.ctl("record", "set", name, "10.0.5.7")
    found = [(row["data"], row["comment"]) for row in rows(node, f"record list --name {name}")]
    check("the comment stays, and is no formula", found, [("10.0.5.7", "'=under the roof")])
    for value in ("10 a.example.", "20 b.example."):
        node.ctl("record", "add", "shop.example", "MX", value)
    change = ("record", "set", "shop.example", "MX", "30 c.example.", "--old")
    check(
        "a missing old value",
        node.ask(*change[:4], "5 x.example.", "--old", "9 y.example.", refused="not_found")["code"],
        "not_found",
    )
    outcomes = [node.ask(*change, "20 b.example")["outcome"] for _ in range(2)]
    check("repeating it changes nothing", outcomes, ["done", "unchanged"])
    check(
        "the other value stays",
        column(node, "record list --type MX", "data"),
        ["10 a.example.", "30 c.example."],
    )

    node.ctl("record", "add", "www.lab.example", "CNAME", "web2.lab.example")
    file = node.directory / "more.zone"
    file.write_text(
        "küche 60 A 10.0.5.40\nwifi 60 A 10.0.5.8\nwww 60 CNAME web10\nblog 60 CNAME www\n"
    )
    merge = ("zone", "import", "--merge", "--zone", "lab.example", str(file))
    check("a dry run of a merge", node.ask(*merge, "--dry-run")["removed"], 0)
    check("a merge", node.ask(*merge)["outcome"], "done")
    check(
        "removes no value",
        data(node, name) + data(node, "www.lab.example"),
        ["10.0.5.7", "10.0.5.8", "web2.lab.example."],
    )
    check("a second merge", node.ask(*merge)["outcome"], "unchanged")


def lists_are_filtered_and_sorted(node):
    node.ctl("address", "claim", "k8s", "--key", "next", "--address", "10.0.6.50")
    node.ctl("address", "add", "10.0.5.201", "--name", "nas")
    for words, name, wanted in [
        ("guest list --tag WEB --sort name", "name", "web2 web10"),
        ("guest list --tag web --sort address --reverse", "address", "10.0.5.71 10.0.5.9"),
        ("guest list --vlan 6 --state stopped", "vmid", "104"),
        ("guest list --network k8s --host pve1", "vmid", "103 104"),
        ("guest list --host pve9", "vmid", ""),
        ("guest list --pool none", "vmid", ""),
        ("guest list --tag db", "aliases", "blog.lab.example. www.lab.example."),
        ("address list --vlan 6", "address", "10.0.6.11 10.0.6.12 10.0.6.50"),
        ("address list --state held", "key", "next"),
        ("address list --kind claim", "key", "next"),
        ("address list --kind guest --vlan 6", "address", "10.0.6.11 10.0.6.12"),
        ("address list --kind device", "address", ""),
        ("address list --kind entry --network 10.0.5.200/29", "holder", "nas.lab.example."),
        ("address list --tag web --sort holder", "holder", "web2 web10"),
        ("record list --tag db --sort type,name", "type", "A CNAME CNAME PTR"),
        ("record list --state stopped --type A", "data", "10.0.6.12 10.0.6.12"),
        ("record list --network 10.0.5.40/32", "name", "xn--kche-0ra.lab.example."),
    ]:
        check(words, " ".join(column(node, words, name)), wanted)
    check(
        "guest show has the operator's alias",
        "blog.lab.example." in node.ctl("guest", "show", "102"),
        True,
    )


def search_puts_the_holder_first(node):
    found = node.ask("search", "10.0.5.7")
    check(
        "an address",
        (found["order"][0], found["addresses"][0]["holder"]["name"]),
        ("addresses", "wifi.lab.example."),
    )
    check("an alias", [one["vmid"] for one in node.ask("search", "blog")["guests"]], [102])
    check("a name", [one["vmid"] for one in node.ask("search", "db")["guests"]], [105, 102])
    for text in ("pve1", "pve1.lab.example"):
        check(f"a host as {text}", node.ask("search", text)["order"][0], "hosts")
    for text, wanted in (("KÜCHE", "10.0.5.40"), ("küch", "10.0.5.40"), ("roof", "10.0.5.7")):
        check(text, node.ask("search", text)["records"][0]["data"][0], wanted)


def narrow_terminals_cut_nothing(node):
    for words in ("guest list", "guest show 106", "record list", "search rather", "address list"):
        command = f"stty cols 80; {PROGRAMS}/pipamctl {words} --socket {node.directory}/control"
        text = subprocess.run(
            ["script", "--quiet", "--command", command, "/dev/null"],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=DEADLINE,
            check=True,
        ).stdout
        wanted = ("clone-of-base" if words == "address list" else LONG, SIX, "10.0.5.130")
        check(f"{words} in 80 columns", [one for one in wanted if one not in text], [])


def main():
    lab = Lab(guests(), SETTINGS)
    node = lab.nodes[0]
    node.configuration.write_text(TOP + node.configuration.read_text())
    with lab:
        the_settings_name_guests(node)
        records_are_replaced_and_merged(node)
        lists_are_filtered_and_sorted(node)
        search_puts_the_holder_first(node)
        narrow_terminals_cut_nothing(node)


if __name__ == "__main__":
    main()
