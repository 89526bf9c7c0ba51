"""The checks of page_jobs.py on guests whose frames do not leave the host.

The lab has no bridges, so the agent's answers get the keys that Tests/Layouts sees on real ones.
"""

from collections.abc import Callable

from page_visit import MARKUP, Visit, expect_outcome, press, submit
from playwright.sync_api import Page, Route, expect

REASON = f"VLAN 5 ends at bond0.5 {MARKUP}"


def amend(page: Page, path: str, change: Callable[[dict], None]) -> None:
    def answer(route: Route) -> None:
        response = route.fetch()
        body = response.json()
        change(body)
        route.fulfill(response=response, json=body)

    page.route(f"**/v1/{path}*", answer)


def cut_off_vlan_20(topology: dict) -> None:
    host = topology["hosts"][0]
    host["links"].append({"name": "eno1", "type": "physical", "master": "vmbr0"})
    for group in host["groups"]:
        group["has_uplink"] = group.get("vlan") != 20


def lost_uplinks(visit: Visit, page: Page) -> None:
    amend(page, "topology", cut_off_vlan_20)
    visit.go(page, "topology", "VLAN 20, no uplink")
    expect(page.locator("main")).not_to_contain_text("Untagged, no uplink")
    amend(page, "guests/102", lambda guest: guest["interfaces"][0].update(lost_replies=REASON))
    visit.go(page, "guests/102", f"It has no network: {REASON}.")
    amend(page, "addresses/add", lambda entry: entry["guest"].update(warning=REASON))
    visit.go(page, "networks/10.0.5.0/24", "Map")
    press(page, "Add an entry")
    submit(page, "Add entry", {"Name": "stranded"})
    expect_outcome(page, "stranded has", REASON)
    page.unroute_all(behavior="wait")
    print("a lost uplink shows in the topology, at the guest, and beside a new guest's fields")
