#!/usr/bin/env python3
"""Addresses behind guests: keepalived in two VMs, and a load balancer in a container.

Claims send no probe here, so that only what pipam has heard keeps them from an address. Prints a
line for each check.
"""

import json
import signal
import sys

sys.dont_write_bytecode = True
import home_lab  # noqa: E402
from home_lab import NETWORK, Guest, Home  # noqa: E402
from rig.waiting import becomes, check, stays  # noqa: E402

FLOATING = "192.168.1.10"
BALANCED = [f"192.168.1.{number}" for number in range(20, 60)]
KEEPALIVED = """\
vrrp_instance web {{
    interface eth0
    virtual_router_id 51
    priority {priority}
    virtual_ipaddress {{
        {address}/24
    }}
}}
"""


def start_keepalived(guest: Guest, priority: int) -> None:
    path = guest.directory / "keepalived.conf"
    path.write_text(KEEPALIVED.format(priority=priority, address=FLOATING))
    guest.spawn(
        "keepalived",
        f"keepalived --dont-fork --vrrp --log-console --no-syslog --use-file {path} "
        f"--pid {path}.pid --vrrp_pid {path}.vrrp.pid",
    )


def users(home: Home, address: str) -> list[str]:
    return [use["name"] for use in home.uses(address)]


def claim(home: Home, options: str) -> dict:
    return json.loads(home.type(f"pipamctl address claim {options} --json"))


def next_free(home: Home, first: str, key: str) -> str:
    return claim(home, f"lan --key {key} --range {first}-192.168.1.99")["claim"]["address"]


def failover(home: Home) -> None:
    """The VMs have no guest agent."""
    pair = [Guest(home, vmid, "qemu").start() for vmid in (101, 102)]
    for guest in pair:
        guest.ip(f"address add {guest.address}/24 dev eth0")
        guest.talk(guest.address)
        becomes(f"{guest.name} has its name", guest.answer, [guest.address])
    start_keepalived(pair[0], 200)
    becomes("the floating address is listed", lambda: users(home, FLOATING), ["behind g101"])
    start_keepalived(pair[1], 100)
    check("a claim passes it", next_free(home, FLOATING, "one"), "192.168.1.11")
    pair[0].kill("keepalived", signal.SIGTERM)
    becomes("the list follows a failover", lambda: users(home, FLOATING), ["behind g102"])
    stays("which is no notice", home.codes, [], 15)
    check("and moves no name", [one.answer() for one in pair], [[one.address] for one in pair])
    pair[1].kill("keepalived", signal.SIGTERM)
    for guest in pair:
        guest.stop()
        becomes(f"{guest.name} has stopped", guest.status, "stopped")
    check("a claim still passes it", next_free(home, FLOATING, "two"), "192.168.1.12")


def load_balancer(home: Home) -> None:
    """The container answers for addresses that none of its interfaces has, as MetalLB does."""
    node = home.container(103, "192.168.1.103")
    node.ip(*(f"route add local {address} dev lo" for address in BALANCED))
    found = json.loads(home.type("pipamctl network scan lan --json"))["devices"]
    behind = [one["address"] for one in found if one.get("behind") == "g103 (CT 103)"]
    check("a scan finds 40 addresses behind a container", behind, BALANCED)
    check("a claim passes them", next_free(home, BALANCED[0], "three"), "192.168.1.60")
    other = claim(home, f"lan --key four --address {BALANCED[0]}")
    check("a claim by number is warned", node.mac in other["warning"], True)
    own = claim(home, f"lan --name g103 --address {BALANCED[1]}")
    check("the guest's own is not", own.get("warning"), None)
    check("and does not expire", own["claim"].get("expires_at"), None)
    node.ip("route add local 192.168.1.70 dev lo")
    node.talk("192.168.1.70")
    becomes("hearing needs no scan", lambda: users(home, "192.168.1.70"), ["behind g103"])
    check("none of it is a notice", home.codes(), [])


def default_network(home: Home) -> None:
    home.type("pipamctl network add far 192.168.9.0/24")
    answer = claim(home, "--key five")
    check("a claim goes to the declared network", answer["claim"]["subnet"], "192.168.9.0/24")
    check("and names that of the guests", f"most are in {NETWORK}" in answer["warning"], True)


def main() -> None:
    with Home.opened() as home:
        home.start_pipam(home_lab.LISTENING.replace("devices = true", "devices = false"))
        becomes("the network is known", lambda: NETWORK in home.host.ctl("network", "list"))
        home.type(f"pipamctl network set {NETWORK} --name lan --no-probe")
        failover(home)
        home.restart_agents(home_lab.LISTENING)
        home.hears("lan")
        load_balancer(home)
        default_network(home)


if __name__ == "__main__":
    main()
