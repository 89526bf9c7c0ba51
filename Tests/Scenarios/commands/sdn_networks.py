#!/usr/bin/env python3
"""Claims in the subnets of Proxmox's SDN, as its API and its files were recorded, and in networks
whose bridges have routing domains. Needs root, for a network namespace of its own."""

import json
import pathlib
import tempfile

import host_lab
from page_lab import ROOT, Lab, container
from rig.barrier import settled
from rig.waiting import check, wait

RECORDED = ROOT / "Tests/Recordings/access"
MAPPING = '[mapping."lab.example"]\nnetworks = ["10.0.5.0/24"]\n'
SUBNETS = "cluster/sdn/vnets/vnet3/subnets?running=1"
ZONES = "cluster/sdn/zones?running=1"
ENTRIES = "cluster/sdn/ipams/pve/status"


def claim(node, network, key, *options):
    answer = node.ask("address", "claim", network, "--key", key, *options)
    return answer["claim"]["address"]


def networks(node):
    listed = node.ask("network", "list")["networks"]
    return {(one["prefix"], one["routing_domain"]): one for one in listed}


def holders(node, network):
    rows = node.ask("address", "list", network)["addresses"]
    return {row["address"]: row.get("holder", {}).get("kind") for row in rows}


def attached(vmid, name, net0):
    return {**container(vmid, name, ""), "config": {"net0": f"name=eth0,{net0}"}}


def restart(node, old="", new=""):
    node.kill_agent()
    node.configuration.write_text(node.configuration.read_text().replace(old, new, 1))
    node.start_agent()
    settled([node])


def the_api_shows_subnets(lab):
    node = lab.nodes[0]
    answers = json.loads((RECORDED / "proxmox-sdn-answers.json").read_text())
    printer = {"zone": "zone2", "subnet": "10.60.0.0/24", "ip": "10.60.0.101", "vnet": "vnet3"}
    answers[ENTRIES]["data"].append({**printer, "mac": "02:00:00:00:00:07"})
    lab.proxmox.do("sdn", answers=answers)
    node.ctl("collect")
    found = wait("the subnet", lambda: networks(node).get(("10.60.0.0/24", "global")))
    shown = (found["gateway"], found["bridges"], found["sdn_zone"])
    check("a subnet is a network", shown, ("10.60.0.1", ["vnet3"], "zone2"))
    check("an entry that is a guest's own is no conflict", found["conflicts"], 0)
    check("a claim avoids range and entries", claim(node, "10.60.0.0/24", "a"), "10.60.0.102")
    for last, use in ((1, "a gateway"), (3, "guest 161"), (50, "DHCP range"), (101, "00:00:07")):
        by_number = ("--key", "b", "--address", f"10.60.0.{last}")
        node.ctl("address", "claim", "10.60.0.0/24", *by_number, refused=use)
    guest = node.ask("address", "claim", "tenants", "--key", "c")["guest"]
    check(
        "a declared network is joined with its subnet",
        guest["net"],
        "name=eth0,bridge=vnet4,ip=10.70.0.2/24,gw=10.70.0.1",
    )
    token = "ci@pve!a"
    secret = lab.proxmox.do("token", name=token, grants={"/sdn/zones/zone2/vnet3": ["SDN.Use"]})
    status, _ = node.call(
        "/v1/addresses/claim",
        {"Authorization": f"PVEAPIToken={token}={secret}", "Content-Type": "application/json"},
        {"subnet": "10.60.0.0/24", "key": "d"},
    )
    check("who may use the vnet may claim there", status, 200)

    lab.proxmox.do(
        "add",
        guest=attached(170, "squatter", "bridge=vnet3,hwaddr=BC:24:11:00:00:AA,ip=10.60.0.101/24"),
    )
    node.ctl("collect")
    wait("a guest at another's entry is in status", lambda: "squatter" in node.ctl("status"))

    lab.proxmox.do("unapplied", deleted=["vnet3"])
    restart(node)
    node.ctl("collect")
    check("a deleted vnet runs on", holders(node, "10.60.0.0/24")["10.60.0.3"], "sdn")
    lab.proxmox.do("unapplied", deleted=[])
    lab.proxmox.do("sdn", answers={SUBNETS: None, ENTRIES: None})
    # The subnets cannot be read from here on, until they are removed.
    node.ctl("collect", status=2)
    check("silence is not absence", holders(node, "10.60.0.0/24")["10.60.0.3"], "sdn")
    zones = [{**zone, "dhcp": None} for zone in answers[ZONES]["data"]]
    lab.proxmox.do("sdn", answers={ZONES: {"data": zones}})
    node.ctl("collect", status=2)
    wait("no DHCP and no guest", lambda: "10.60.0.3" not in holders(node, "10.60.0.0/24"))
    lab.proxmox.do("sdn", answers={ZONES: answers[ZONES]})
    node.ctl("collect", status=2)
    wait("DHCP is back", lambda: "10.60.0.3" in holders(node, "10.60.0.0/24"))
    lab.proxmox.do("sdn", answers={SUBNETS: {"data": []}, ENTRIES: {"data": []}})
    node.ctl("collect")
    wait("a removed subnet goes", lambda: "10.60.0.3" not in holders(node, "10.60.0.0/24"))


def claims_follow_their_network(lab):
    node = lab.nodes[0]
    check("a claim avoids the guest of its VLAN", claim(node, "dmz", "first"), "10.0.20.51")
    restart(
        node, "[web]", '[proxmox.routing_domains]\n"vmbr0.20" = "dmz"\n"vmbr0.30" = "iot"\n[web]'
    )
    wait(
        "network and guest have moved",
        lambda: (
            holders(node, "dmz").get("10.0.20.50") == "guest"
            and ("10.0.20.0/24", "global") not in networks(node)
        ),
    )
    for network in ("dmz", "10.0.20.0/24"):
        check(
            f"the claim is still there, as {network}",
            claim(node, network, "first", "--strategy", "none"),
            "10.0.20.51",
        )
    check("the next claim avoids both", claim(node, "dmz", "second"), "10.0.20.52")
    added = node.ask("network", "add", "iot", "10.0.20.0/24", "--bridge", "vmbr0", "--vlan", "30")
    check("an added network has the domain of its VLAN", added["network"]["routing_domain"], "iot")


def the_host_shows_subnets(directory):
    host = host_lab.Host("pve1", directory / "pve1")
    sdn = host.files.root / "sdn"
    host.files.write(
        sdn / ".running-config", (RECORDED / "proxmox-sdn-running-config.json").read_text()
    )
    host.files.write(
        sdn / "pve-ipam-state.json", (RECORDED / "proxmox-sdn-ipam-state.json").read_text()
    )
    host.files.tell()
    host.configure(
        'nameserver.enabled = false\n[cluster]\nnode = "pve1"\nlisten = ["127.0.0.1:7000"]\n'
        + MAPPING
    )
    host.start_observer()
    host.start_agent()
    try:
        wait("the entry", lambda: holders(host, "10.70.0.0/24").get("10.70.0.2") == "sdn")
        check("the files' gateway and entry", claim(host, "10.70.0.0/24", "a"), "10.70.0.3")
        check("the files' range", claim(host, "10.60.0.0/24", "a"), "10.60.0.101")
        check("a gone guest's entry, with DHCP", holders(host, "10.60.0.0/24")["10.60.0.3"], "sdn")
        applied = json.loads((sdn / ".running-config").read_text())
        del applied["zones"]["ids"]["zone2"]["dhcp"]
        host.files.write(sdn / ".running-config", json.dumps(applied))
        host.files.version += 1
        host.files.tell()
        wait("and without DHCP", lambda: "10.60.0.3" not in holders(host, "10.60.0.0/24"))
        host.files.write(sdn / ".running-config", '{"subnets": {"ids"')
        host.files.write(sdn / "pve-ipam-state.json", '{"zones": {}}')
        host.files.version += 1
        host.files.tell()
        wait("a removed entry goes", lambda: "10.70.0.2" not in holders(host, "10.70.0.0/24"))
        check(
            "a broken file removes nothing", holders(host, "10.70.0.0/24")["10.70.0.1"], "gateway"
        )
    finally:
        host_lab.end(host.agent)
        host_lab.end(host.observer)


def main():
    host_lab.enter()
    guests = [
        attached(101, "shop", "bridge=vmbr0,tag=20,hwaddr=BC:24:11:00:00:65,ip=10.0.20.50/24"),
        attached(160, "leased1", "bridge=vnet3,hwaddr=BC:24:11:E7:71:71,ip=10.60.0.2/24"),
    ]
    settings = MAPPING + (
        '[network.tenants]\nprefix = "10.70.0.0/24"\n'
        '[network.dmz]\nprefix = "10.0.20.0/24"\nbridge = "vmbr0"\nvlan = 20\n'
        'ranges = ["10.0.20.50-10.0.20.99"]\n'
    )
    with Lab(guests, settings) as lab:
        wait("the guests", lambda: holders(lab.nodes[0], "dmz"))
        the_api_shows_subnets(lab)
        claims_follow_their_network(lab)
    with tempfile.TemporaryDirectory() as directory:
        the_host_shows_subnets(pathlib.Path(directory))


if __name__ == "__main__":
    main()
