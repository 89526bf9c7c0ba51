#!/usr/bin/env python3
"""The marks that 0.7.0 left at NetBox and phpIPAM still tell our rows from those a person edited.

ipam.json in its archive has the requests that made the rows, and `sevens` the claims for them.
"""

import json

import host_lab
from ipam_people import SharedNetBox, SharedPHPIPAM
from page_lab import ROOT
from released_agent import ReleasedAgent
from rig.waiting import becomes, check

# With these bodies, `pipam setup netbox` only tries its permissions.
TRIALS = ("[]", '[{"id":0}]')


def main() -> None:
    host_lab.enter()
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


if __name__ == "__main__":
    main()
