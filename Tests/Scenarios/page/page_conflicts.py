#!/usr/bin/env python3
"""A guest's view in Chromium shows its conflict at NetBox, and no other guest's.

page_conflicts.py
"""

import sys

sys.dont_write_bytecode = True
from ipam_people import SharedNetBox  # noqa: E402
from page_lab import Lab, chromium, container  # noqa: E402
from page_visit import LOOKING, Visit  # noqa: E402
from playwright.sync_api import expect  # noqa: E402
from rig.waiting import DEADLINE, check, wait  # noqa: E402

SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.5.0/24"]
"""
GUESTS = [container(101, "web1", "10.0.5.11/24"), container(102, "db1", "10.0.5.12/24")]


def main() -> None:
    expect.set_options(timeout=DEADLINE * 1000)
    netbox = SharedNetBox()
    netbox.add_subnet("10.0.5.0/24")
    netbox.add_address("10.0.5.12")
    lab = Lab(GUESTS, netbox.settings + SETTINGS)
    lab.nodes[0].run("setup", "netbox", "--yes")
    with lab, chromium() as browser:
        visit = Visit(lab, browser)
        wait("the conflict", lambda: visit.node.get("/v1/conflicts")["conflicts"])
        page = visit.open(visit.ticket("eve@pve", LOOKING))
        visit.go(page, "guests/102", "Conflict at netbox: address db1 (102) 10.0.5.12")
        visit.go(page, "guests/101", "web1.lab.example")
        expect(page.locator("main")).not_to_contain_text("Conflict")
        check("no error in a script", visit.complaints, [])
    if netbox.server:
        netbox.server.end()


if __name__ == "__main__":
    main()
