#!/usr/bin/env python3
"""A guest is made from the line that a claim prints, as Proxmox would make it. Real frames then
tell whether it reaches its router and the host still does, and pipam must have said the same.

    proposals.py LAYOUT       needs a kernel with VLANs; layouts.py runs each in user-mode Linux
"""

import os
import re
import subprocess
import sys

sys.dont_write_bytecode = True
import host_lab  # noqa: E402
from host_scenario import Lab, inside  # noqa: E402
from rig.waiting import check, wait  # noqa: E402

HOST, ROUTER = "10.0.5.2", "10.0.5.1"
SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.5.0/24"]
"""
STATED = """\
[network.lan]
prefix = "10.0.5.0/24"
gateway = "10.0.5.1"
bridge = "vmbr0"
vlan = 5
"""


def vlans(*lines: str) -> None:
    for line in lines:
        subprocess.run(["bridge", "vlan", *line.split()], check=True)


def reaches_router(namespace: str | None = None) -> bool:
    """Whether the router refuses a connection, after it was asked for by ARP anew."""
    host_lab.ip("neigh flush all", inside=namespace)
    words = ["timeout", "3", "bash", "-c", f"echo > /dev/tcp/{ROUTER}/9"]
    command = inside(namespace, *words) if namespace else words
    return "refused" in subprocess.run(command, capture_output=True, text=True, check=False).stderr


def wire(lab: Lab, aware: bool, tag: int | None = 5, default: int = 1) -> None:
    """vmbr0 over a bond, and at the other end of its cable the router, in a VLAN or in none."""
    host_lab.ip("netns add router")
    lab.host.ip(
        "link add eno0 type veth peer name eno0 netns router",
        "link add bond0 type bond mode active-backup",
        "link set eno0 master bond0",
        f"link add vmbr0 up type bridge vlan_filtering {int(aware)} vlan_default_pvid {default}",
        "link set bond0 master vmbr0 up",
    )
    tagged = [f"link add link eno0 name lan up type vlan id {tag}"] if tag else []
    address = f"address add {ROUTER}/24 dev {'lan' if tag else 'eno0'}"
    host_lab.ip("link set eno0 up", *tagged, address, inside="router")


def put_host_on(lab: Lab, link: str) -> None:
    below, _, tag = link.partition(".")
    if tag:
        lab.host.ip(f"link add link {below} name {link} up type vlan id {tag}")
    lab.host.ip(f"address add {HOST}/24 dev {link}", f"route add default via {ROUTER}")
    wait("the host's own network", reaches_router)


def claim(lab: Lab, settings: str = "") -> tuple[dict[str, str], str]:
    """The options of the printed line, and what the claim warns of."""
    lab.start_pipam(SETTINGS + settings)
    wait("the host's links", lambda: "bond0" in lab.host.ctl("topology"), pause=0.3)
    done = lab.host.pipamctl("address", "claim", "10.0.5.0/24", "--key", "web", "--print", "net0")
    answer = lab.host.ask("address", "claim", "10.0.5.0/24", "--key", "web")
    warning = answer["guest"].get("warning", "")
    check("pipamctl warns as the API does", warning in done.stderr, True)
    return dict(re.findall(r"(\w+)=([^,\s]+)", done.stdout)), warning


def start_guest(lab: Lab, options: dict[str, str]) -> None:
    """Starts container 100, and connects it as `tap_plug` of PVE::Network does."""
    bridge, tag = options["bridge"], options.get("tag")
    lab.put_container(100, ",".join(f"{k}={v}" for k, v in options.items() if k != "name"))
    shown = subprocess.check_output(["ip", "-d", "link", "show", bridge], text=True)
    is_aware = "vlan_filtering 1" in shown
    if tag and not is_aware:
        bridge = f"{bridge}v{tag}"
        lab.host.ip(f"link add {bridge} up type bridge")
        if subprocess.run(["ip", "link", "show", f"bond0.{tag}"], capture_output=True).returncode:
            lab.host.ip(f"link add link bond0 name bond0.{tag} up type vlan id {tag}")
        lab.host.ip(f"link set bond0.{tag} master {bridge}")
    lab.host.start_container(100, bridge, options["ip"])
    if is_aware:
        vlans("del dev veth100i0 vid 1-4094", f"add dev veth100i0 vid {tag or 1} pvid untagged")
    lab.named("the guest's name", 100, options["ip"].partition("/")[0])


def has_uplink(lab: Lab) -> bool | None:
    return lab.host.ask("topology")["hosts"][0]["interfaces"][0].get("has_uplink")


def works(lab: Lab, place: tuple[str, str | None], settings: str = "") -> None:
    options, warning = claim(lab, settings)
    check("the line", (options.get("bridge"), options.get("tag"), warning), (*place, ""))
    start_guest(lab, options)
    wait("the guest's network", lambda: reaches_router("ct100"))
    check("the host keeps its network", reaches_router(), True)
    wait("the uplink in the topology", lambda: has_uplink(lab), pause=0.3)


def is_withheld(lab: Lab, link: str) -> None:
    options, warning = claim(lab)
    check("the line has no place", {"bridge", "tag"} & set(options), set())
    check("the warning names the link", f"cut the host off at {link}" in warning, True)
    start_guest(lab, options | {"bridge": "vmbr0", "tag": "5"})
    check("that place does cut the host off", reaches_router(), False)


def is_warned_of(lab: Lab, words: str, settings: str = "") -> None:
    options, warning = claim(lab, settings)
    check("the line stays", (options["bridge"], options["tag"]), ("vmbr0", "5"))
    check(f"the warning: {warning}", words in warning, True)
    start_guest(lab, options)
    check("the guest has no network", reaches_router("ct100"), False)
    wait("the mark", lambda: "VLAN 5, no uplink" in lab.host.ctl("topology"), pause=0.3)
    check("which is no error", lab.host.ask("status")["problems"], [])


def vlan_of_aware_bridge(lab: Lab) -> None:
    wire(lab, aware=True)
    vlans("add dev bond0 vid 2-4094", "add dev vmbr0 vid 5 self")
    put_host_on(lab, "vmbr0.5")
    works(lab, ("vmbr0", "5"))


def tag_on_plain_bridge(lab: Lab) -> None:
    """The host is in another network, without a tag."""
    wire(lab, aware=False)
    host_lab.ip("address add 10.0.1.1/24 dev eno0", inside="router")
    lab.host.ip("address add 10.0.1.2/24 dev vmbr0", "route add default via 10.0.1.1")
    works(lab, ("vmbr0", "5"), STATED)


def default_vlan(lab: Lab) -> None:
    """bridge-pvid 200"""
    wire(lab, aware=True, tag=None, default=200)
    put_host_on(lab, "vmbr0")
    works(lab, ("vmbr0", "200"))


def vlan_of_bond_under_plain_bridge(lab: Lab) -> None:
    wire(lab, aware=False)
    put_host_on(lab, "bond0.5")
    is_withheld(lab, "bond0.5")


def vlan_of_plain_bridge(lab: Lab) -> None:
    wire(lab, aware=False)
    put_host_on(lab, "vmbr0.5")
    is_withheld(lab, "vmbr0.5")


def declared_tag_that_cuts_off(lab: Lab) -> None:
    wire(lab, aware=False)
    put_host_on(lab, "bond0.5")
    lab.start_pipam(SETTINGS + STATED)
    wait("the host's links", lambda: "bond0" in lab.host.ctl("topology"), pause=0.3)
    line = ("address", "claim", "lan", "--key", "web", "--print", "net0")
    done = lab.host.pipamctl(*line, refused="cut the host off at bond0.5")
    check("no line is printed", done.stdout, "")
    check("nothing is claimed", lab.host.ask("address", "list")["claims"], [])


def vlan_of_bond_under_aware_bridge(lab: Lab) -> None:
    wire(lab, aware=True)
    vlans("add dev bond0 vid 2-4094")
    put_host_on(lab, "bond0.5")
    is_warned_of(lab, "bond0.5 takes them")
    check("guest show", "has no network" in lab.host.ctl("guest", "show", 100), True)
    check("the host keeps its network", reaches_router(), True)


def vlan_that_the_uplink_lacks(lab: Lab) -> None:
    wire(lab, aware=True)
    is_warned_of(lab, "bond0 does not carry VLAN 5", STATED)
    vlans("add dev bond0 vid 5")
    wait("the remedy's effect", lambda: reaches_router("ct100"))
    wait("the end of the mark", lambda: has_uplink(lab), pause=0.3)


def second_nic(lab: Lab) -> None:
    """The host has the lowest free addresses on a NIC without a bridge, and on the loopback."""
    wire(lab, aware=False, tag=None)
    put_host_on(lab, "vmbr0")
    lab.host.ip(
        "link add eno1 up type dummy",
        "address add 10.0.5.3/24 dev eno1 noprefixroute",
        "address add 10.0.5.4/32 dev lo",
    )
    check("the claim passes both", claim(lab)[0]["ip"], "10.0.5.5/24")


def main() -> None:
    os.environ["LC_ALL"] = "C"
    with Lab.opened() as lab:
        globals()[sys.argv[1]](lab)


if __name__ == "__main__":
    main()
