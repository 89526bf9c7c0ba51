#!/usr/bin/env python3
"""Releases' marks at NetBox and phpIPAM still tell our rows from those that a person edited.

An archive has the requests that made the rows, and a data directory with the claims for them.
"""

import json
import urllib.error
import urllib.parse
import urllib.request

import host_lab
from ipam_people import SharedNetBox, SharedPHPIPAM
from page_lab import ROOT
from released_agent import ReleasedAgent
from rig.waiting import becomes, check

# With these bodies, `pipam setup netbox` only tries its permissions.
TRIALS = ("[]", '[{"id":0}]')


def descriptions_of_070() -> None:
    agent = ReleasedAgent(ROOT / "Tests/Released/state-896ec09e.tar.gz", "sevens", "sevens.toml")
    expected = agent.expected["sevens"]
    servers = {"netbox": SharedNetBox(), "phpipam": SharedPHPIPAM()}
    for name, method, path, body in json.loads((agent.folder / "ipam.json").read_text()):
        if body not in TRIALS:
            path = path.removeprefix("/api/").removeprefix("pipam/")
            servers[name].ask(method, path, json.loads(body) if body else None)
    servers["phpipam"].subnets = [1]
    agent.connect("netbox", servers["netbox"].url, servers["netbox"].token)
    agent.connect("phpipam", servers["phpipam"].url, servers["phpipam"].code)

    def descriptions() -> dict[str, str]:
        rows = (row for server in servers.values() for row in server.addresses().items())
        return {address: row["description"] for address, row in rows}

    written = {address: text for address, (_, text) in expected["rows"].items()}
    check("the servers have the rows of 0.7.0", descriptions(), written)
    with agent:
        for claim in agent.get("/v1/addresses")["claims"]:
            if claim["address"] in written:
                agent.ctl("address", "release", claim["subnet"], "--id", claim["key"])
        edited = {address: written[address] for address in expected["edited"]}
        becomes("a release deletes all rows but the edited ones", descriptions, edited)


def reserve(agent: ReleasedAgent, address: str, mac: str) -> int:
    """The status of Foreman's request, which needs NetBox to answer."""
    (proxy,) = agent.settings["smart_proxy"]["http_listen"]
    url = f"http://{proxy}/dhcp/{address.rpartition('.')[0]}.0"
    body = urllib.parse.urlencode({"ip": address, "mac": mac, "name": f"host{mac[-2:]}"})
    try:
        with urllib.request.urlopen(url, body.encode()) as answer:
            return answer.status
    except urllib.error.HTTPError as error:
        return error.code


def masks_and_vrfs_of_080() -> None:
    agent = ReleasedAgent(ROOT / "Tests/Released/state-7dea3bfd.tar.gz", "eights", "eights.toml")
    expected, netbox = agent.expected["eights"], SharedNetBox()
    for method, path, body in json.loads((agent.folder / "netbox.json").read_text()):
        if body not in TRIALS:
            netbox.ask(method, path.removeprefix("/api/"), json.loads(body) if body else None)
    agent.connect("netbox", netbox.url, netbox.token)

    def rows() -> list[list]:
        """The path, mask and VRF of each address that expected.json has."""
        return sorted(
            [f"/api/ipam/ip-addresses/{row['id']}/", mask, (row["vrf"] or {}).get("name")]
            for row in netbox.rows("ipam/ip-addresses/")
            for address, mask in [row["address"].split("/")]
            if address in expected["rows"]
        )

    def named() -> list[str]:
        return [address for address in guests if netbox.addresses()[address]["dns_name"]]

    guests = [address for address in expected["rows"] if not address.startswith("10.50.")]
    check("NetBox has the rows of 0.8.0", rows(), sorted(expected["rows"].values()))
    check("and the guests' names", named(), guests)
    with agent:
        for claim in agent.get("/v1/addresses")["claims"]:
            agent.ctl("address", "release", claim["subnet"], "--id", claim["key"])
        for guest in ("web1", "web2", "mover1", "mover2"):
            agent.ctl("guest", "hide", guest)
        moved = [address for address in guests if expected["rows"][address][2]]
        becomes("guests' rows lose their names, but not in another VRF", named, moved)
        kept = [*guests, *expected["edited"]]
        wanted = sorted(expected["rows"][address] for address in kept)
        becomes("of the claims' rows, only those with another mask stay", rows, wanted)
        # A record led to the address before its reservation ended.
        for n in (1, 2):
            macs = ("52:54:00:00:00:99", f"52:54:00:00:00:0{n}")
            statuses = [reserve(agent, f"10.11{n}.0.61", mac) for mac in macs]
            check("only its MAC address gets an ended reservation back", statuses, [409, 200])


def main() -> None:
    host_lab.enter()
    descriptions_of_070()
    masks_and_vrfs_of_080()


if __name__ == "__main__":
    main()
