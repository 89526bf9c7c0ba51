#!/usr/bin/env python3
"""Addresses behind guests: keepalived, a load balancer, macvlan, and addresses that were left.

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
MACVLAN = "02:42:c0:a8:01:50"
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
    other = f"address claim lan --key four --address {BALANCED[0]}".split()
    told = home.host.pipamctl(*other, refused="--allow-device").stderr
    check("a claim by number is refused", node.mac in told, True)
    own = claim(home, f"lan --name g103 --address {BALANCED[1]}")
    check("the guest's own is not", own.get("warning"), None)
    check("and does not expire", own["claim"].get("expires_at"), None)
    node.ip("route add local 192.168.1.70 dev lo")
    node.talk("192.168.1.70")
    becomes("hearing needs no scan", lambda: users(home, "192.168.1.70"), ["behind g103"])
    check("none of it is a notice", home.codes(), [])


def old_evidence(home: Home) -> None:
    """A VM has a macvlan container and a further address, and gives both up in silence."""
    inner, further = "192.168.1.80", "192.168.1.81"
    docker = Guest(home, 104, "qemu").start()
    docker.ip(f"address add {docker.address}/24 dev eth0")
    docker.talk(docker.address)
    becomes("the VM has its name", docker.answer, [docker.address])
    docker.ip(
        f"link add inner link eth0 address {MACVLAN} up type macvlan",
        f"address add {inner}/32 dev inner",
        f"address add {further}/32 dev eth0",
    )
    docker.run("sysctl -w net.ipv4.conf.all.arp_ignore=1")
    for link, address, user in [("inner", inner, MACVLAN), ("eth0", further, "behind g104")]:
        docker.spawn("announce", f"busybox arping -q -U -I {link} {address}")
        becomes(f"{address} is listed", lambda address=address: users(home, address), [user])
        docker.kill("announce")
    claim(home, f"lan --name g104 --address {further}")
    home.type("pipamctl network scan lan")
    check("a scan leaves what answers", users(home, inner), [MACVLAN])
    check("also the claim", expiry(home, further), None)
    docker.ip("link delete inner", f"address delete {further}/32 dev eth0")
    rival = Guest(home, 105, "qemu").start()
    rival.ip(f"address add {further}/24 dev eth0")
    rival.talk(further)
    becomes("a rival has the VM asked on its port", lambda: expiry(home, further) is not None)
    check("which ends nothing else", users(home, inner), [MACVLAN])
    home.type("pipamctl network scan lan")
    check("a scan ends the container's address at once", users(home, inner), [])
    rival.stop()
    silent_move(home, docker)


def silent_move(home: Home, docker: Guest) -> None:
    """A macvlan container moves from a VM to another machine, where it only answers."""
    address = "192.168.1.82"
    container = [
        f"link add inner link eth0 address {MACVLAN} up type macvlan",
        f"address add {address}/32 dev inner",
    ]

    def is_on_port() -> list[bool]:
        return ["of guest 104" in use["evidence"] for use in home.uses(address)]

    docker.ip(*container)
    docker.spawn("announce", f"busybox arping -q -U -I inner {address}")
    becomes("the container is listed on the VM's port", is_on_port, [True])
    docker.kill("announce")
    docker.ip("link delete inner")
    home.router.run("sysctl -w net.ipv4.conf.all.arp_ignore=1")
    home.router.ip(*container)

    def after_scan() -> list[bool]:
        home.type("pipamctl network scan lan")
        return is_on_port()

    becomes("a scan shows that it has left the VM", after_scan, [False])


def expiry(home: Home, address: str) -> int | None:
    claims = json.loads(home.type("pipamctl address list --json"))["claims"]
    return next(one for one in claims if one["address"] == address).get("expires_at")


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
        old_evidence(home)
        home.restart_agents(home_lab.LISTENING)
        home.hears("lan")
        load_balancer(home)
        default_network(home)


if __name__ == "__main__":
    main()
