"""The checks of page_jobs.py in which somebody else changes things behind an open page."""

from page_visit import Visit, expect_outcome, press, submit
from playwright.sync_api import Page, expect
from rig.waiting import check


def two_tabs(visit: Visit, page: Page) -> None:
    other = page.context.new_page()
    for tab, name, address in ((page, "one", "10.0.5.90"), (other, "two", "10.0.5.91")):
        visit.go(tab, "networks/10.0.5.0/24", "Map")
        press(tab, "Add an entry")
        submit(tab, "Add entry", {"Name": name, "Address": address})
        expect_outcome(tab, f"{name} has")
    press(page, "Undo", "#outcome")
    submit(page, "Undo", {})
    expect_outcome(page, "undone")
    left = visit.answers("one") + visit.answers("two")
    check("Undo takes back its own change", left, ["10.0.5.91"])
    page.get_by_role("button", name="Release 10.0.5.91").focus()
    press(other, "Edit 10.0.5.91")
    submit(other, "Save", {"Name": "three"})
    expect(page.locator("main")).to_contain_text("three")
    check("no button stays focused for another device", page.locator("button:focus").count(), 0)
    other.close()
    outdated_dialogs(visit, page)
    outdated_rows(visit, page)


def outdated_dialogs(visit: Visit, page: Page) -> None:
    lan, site, free = "networks/10.0.5.0/24", "networks/10.0.0.0/16", "not known to be in use"
    for path, button, meanwhile, verb, fields in (
        (lan, "Release 10.0.5.91", "address set 10.0.5.91 --name four", "Release", {}),
        (site, "Remove network", "network set site --gateway 10.0.0.2", "Remove", {}),
        (lan, "Edit 10.0.5.91", "address set 10.0.5.91 --name five", "Save", {"Note": "a"}),
        (site, "Edit network", "network set site --vlan 7", "Save", {"VLAN": "8"}),
        (lan, f"10.0.5.92: {free}", "address add 10.0.5.92 --note a", "Add entry", {"Name": "a"}),
        ("guests/102", "Rename", "guest set 102 --name sql", "Rename", {"Name": "pg"}),
        ("guests/102", "Remove the name sql", "guest set 102 --name maria", "Remove", {}),
    ):
        visit.go(page, path, {lan: "Map", site: "DHCP pool"}.get(path, "Container 102"))
        press(page, button)
        expect(page.locator("dialog")).to_be_visible()
        visit.node.ctl(*meanwhile.split())
        submit(page, verb, fields)
        expect(page.get_by_role("alert")).to_contain_text("has changed since it was shown")
        press(page, "Cancel", "dialog")
    print("a dialog does not act on what has changed behind it")


def outdated_rows(visit: Visit, page: Page) -> None:
    claim = ("address", "claim", "lan", "--address", "10.0.5.93", "--key")
    visit.node.ctl(*claim, "earlier")
    visit.go(page, "networks/10.0.5.0/24", "earlier")
    page.route("**/v1/networks/addresses*", lambda route: route.abort())
    # A new refresh, which fails, discards one that is under way.
    page.evaluate("window.dispatchEvent(new Event('changed'))")
    visit.node.ctl("address", "release", "lan", "--key", "earlier")
    visit.node.ctl(*claim, "later")
    visit.node.ctl("address", "set", "10.0.5.91", "--name", "six")
    for address in ("10.0.5.91", "10.0.5.93"):
        press(page, f"Release {address}")
        expect_outcome(page, f"{address} has changed")
    page.unroute("**/v1/networks/addresses*")
    print("an outdated row releases nobody else's address")


def tabs(visit: Visit, ticket: str) -> None:
    first = visit.open(ticket)
    expect(first.locator("main")).to_contain_text("web")
    others = [first.context.new_page() for _ in range(6)]
    for tab in others:
        visit.go(tab, "records", "aaa.lab.example")
    first.close()
    visit.node.ctl("record", "add", "late.lab.example", "TXT", "late")
    for tab in others:
        expect(tab.locator("main")).to_contain_text("late.lab.example")
    first.context.close()
    print("seven tabs follow the events, also when the first one is closed")
