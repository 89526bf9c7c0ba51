"""Fills a site with as many guests, entries, own records and claims as its size says."""

import concurrent.futures
import contextlib
import json

import names
import proxmox
from meter import Usage
from rig.control import SocketConnection
from rig.errors import Refused
from rig.waiting import DEADLINE
from sites import Host, Site
from steps import Command, Recipe, prepare, work

# The second octet of the first address of each kind. Guests begin at 10.0.0.0.
ENTRIES, CLAIMS, RECORDS = 64, 128, 150
# One import of entries may change about 10,000.
IMPORT_ROWS = 7500
CLAIM_CONNECTIONS = 32
ZONE_HEAD = """\
$ORIGIN {zone}.
$TTL 300
@ SOA ns.example.net. admin.example.net. 1 3600 600 86400 60
@ NS ns.example.net.
"""


def address(kind: int, number: int) -> str:
    network, host = divmod(number, 250)
    return f"10.{kind + network // 256}.{network % 256}.{host + 1}"


def zone_file(zone: str, count: int) -> str:
    records = (f"h{number} A {address(RECORDS, number)}\n" for number in range(count))
    return ZONE_HEAD.format(zone=zone) + "".join(records)


def wait_for_names(host: Host, wanted: dict[str, str], port: int | None = None) -> None:
    """Waits until each name has its address, at the host or at another port."""
    with contextlib.closing(names.Client(port or host.dns_port)) as client:
        client.wait(wanted, DEADLINE, 0.1 if len(wanted) > 1 else 0.002, host.check)


def guest_names(numbers: range) -> dict[str, str]:
    return {f"{proxmox.usual_name(n)}.lab.example": proxmox.address(n) for n in numbers}


def first_start(site: Site) -> None:
    site.main.start()
    wait_for_names(site.main, guest_names(range(site.size)))


def import_entries(site: Site) -> Usage:
    used = []
    for first in range(0, site.size, IMPORT_ROWS):
        numbers = range(first, min(first + IMPORT_ROWS, site.size))
        rows = "".join(f"{address(ENTRIES, n)} e{n}.lab.example\n" for n in numbers)
        used.append(site.run(f"pipamctl address import --yes {site.write('hosts', rows)}"))
    return Usage(sum(one.ms for one in used), max(one.mib for one in used))


def claim_all(site: Site) -> None:
    def claim(first: int) -> None:
        with contextlib.closing(SocketConnection(site.main.control_socket, DEADLINE)) as connection:
            for number in range(first, site.size, CLAIM_CONNECTIONS):
                body = {
                    "subnet": "pool",
                    "key": f"key{number}",
                    "address": address(CLAIMS, number),
                    "strategy": "exact",
                    "ttl_seconds": 86400,
                }
                headers = {"Content-Type": "application/json"}
                connection.request("POST", "/v1/addresses/claim", json.dumps(body), headers)
                answer = connection.getresponse()
                text = answer.read().decode()
                if answer.status != 200:
                    raise Refused("a claim", answer.status, text)

    with concurrent.futures.ThreadPoolExecutor(CLAIM_CONNECTIONS) as threads:
        list(threads.map(claim, range(CLAIM_CONNECTIONS)))


RECIPES = [
    Recipe(
        work("the first start, until all guests have names", first_start, "pipam run"),
        work("address import of all entries", import_entries, "pipamctl address import"),
        prepare(lambda site: site.write("big.zone", zone_file("big.example", site.size))),
        Command("pipamctl zone import --yes {folder}/big.zone", label="zone import of all records"),
        needed=True,
    ),
    Recipe(work("all claims, over 32 connections", claim_all), needed=True, together=True),
]
