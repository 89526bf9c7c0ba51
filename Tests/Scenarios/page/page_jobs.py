#!/usr/bin/env python3
"""Everyday jobs on the page, in Chromium, before a real agent.

    page_jobs.py

Prints a line for each check, and ends with 1 if one fails.
"""

import csv
import pathlib
import subprocess
import sys

sys.dont_write_bytecode = True
import page_lab  # noqa: E402
from page_lab import container  # noqa: E402
from page_tabs import tabs, two_tabs  # noqa: E402
from page_uplinks import lost_uplinks  # noqa: E402
from page_visit import CHANGING, LOOKING, MARKUP, Visit, expect_outcome, press, submit  # noqa: E402
from playwright.sync_api import Page, expect  # noqa: E402
from rig.waiting import DEADLINE, check, wait  # noqa: E402

SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.5.0/24"]
[network.lan]
prefix = "10.0.5.0/24"
gateway = "10.0.5.1"
"""
GUESTS = [
    container(101, "web", "10.0.5.71/24", tags="shop"),
    container(102, "db", "10.0.5.9/24"),
    container(103, "cam", "10.0.20.5/24,tag=20"),
    container(104, "=cmd", "10.0.5.14/24,tag=20"),
    {"vmid": 105, "name": "silent", "config": {"net0": "virtio=BC:24:11:00:00:69,bridge=vmbr0"}},
]


def expect_guests(page: Page, *names: str) -> None:
    expect(page.locator("main tbody td:first-child")).to_have_text(list(names))


def guest_list(visit: Visit, page: Page) -> None:
    visit.go(page, "", "2 of 5 have a name")
    page.get_by_role("link", name="Address").click()
    expect_guests(page, "db", "=cmd", "web", "cam", "silent")
    page.get_by_label("VLAN").select_option("20")
    expect_guests(page, "=cmd", "cam")
    page.reload()
    with page.expect_download() as saved:
        press(page, "Export CSV")
    rows = csv.DictReader(pathlib.Path(saved.value.path()).read_text().splitlines())
    check(
        "the list is sorted, filtered and exported, without formulas",
        [(row["name"], row["addresses"]) for row in rows],
        [("'=cmd", "10.0.5.14"), ("cam", "10.0.20.5")],
    )
    visit.go(page, "guests?network=lan&tag=shop&state=running&host=pve1", "1 of 5 guests")
    links = [page.get_by_role("link", name=name) for name in ("Open web", "Console of web")]
    query = "console=lxc&xtermjs=1&vmid=101&vmname=web&node=pve1"
    check(
        "a guest links to itself and to its console",
        [link.get_attribute("href") for link in links],
        ["http://web.lab.example/", f"{visit.lab.proxmox.facts['url']}/?{query}"],
    )


def on_a_phone(visit: Visit, page: Page) -> None:
    size = page.viewport_size
    page.set_viewport_size({"width": 375, "height": 667})
    visit.go(page, "", "Needs you")
    tabs = page.locator("#tabs a:visible")
    expect(tabs).to_have_text(["Guests", "Networks", "Records", "Activity", "Status"])
    expect(page.get_by_role("link", name="Open web")).to_be_visible()
    top = page.locator("main table").bounding_box()["y"]
    check("on a phone the list begins in the upper half", top < 667 / 2, True)
    page.set_viewport_size(size)
    expect(page.get_by_role("columnheader", name="Host")).to_be_hidden()


def finding(visit: Visit, page: Page) -> None:
    visit.node.ctl("record", "add", "wifi.lab.example", "A", "10.0.5.7")
    box = page.get_by_role("searchbox")
    box.fill("10.0.5.7")
    expect(page.locator("main tbody tr").first).to_contain_text("wifi")
    for key, text in (("ArrowDown", "wifi"), ("ArrowDown", "web"), ("ArrowUp", "wifi")):
        page.keyboard.press(key)
        expect(page.locator("tr:focus-within")).to_contain_text(text)
    box.fill("web")
    expect(page.locator("h1")).to_contain_text("“web”")
    held = []
    page.route("**/v1/search*", lambda route: held.append(route))
    box.fill("db")
    page.keyboard.press("Enter")
    wait("the search", lambda: page.wait_for_timeout(50) or held)
    held[0].continue_()
    page.unroute("**/v1/search*")
    expect(page.locator("h1")).to_have_text("db")
    print("the holder is first, arrow keys move, and Enter waits for its own results")


def networks(visit: Visit, page: Page) -> None:
    visit.go(page, "", "No domain: 10.0.20.0/24")
    check("the first screen names no command", "pipamctl" in page.inner_text("main"), False)
    press(page, "Name this network")
    unnamed = page.get_by_role("button", name="Keep out of DNS")
    check("no names need no domain", unnamed.evaluate("button => button.formNoValidate"), True)
    submit(page, "Save", {})
    expect(page.locator("main")).to_contain_text("cam.lab.example")
    visit.go(page, "networks", "vlan20")
    press(page, "Add a network")
    submit(page, "Save", {"Name": "vlan20", "Prefix": "10.0.0.0/16"})
    expect(page.get_by_role("alert")).to_contain_text("is there already")
    check("an error names no command", "pipamctl" in page.inner_text("dialog"), False)
    submit(page, "Save", {"Name": "site", "DHCP pool": "10.0.9.1 - 10.0.9.99"})
    expect(page.locator("tr", has_text="vlan20")).to_contain_text("inside 10.0.0.0/16")
    page.get_by_role("link", name="site").click()
    press(page, "Edit network")
    submit(page, "Save", {"Gateway": "10.0.0.1"})
    expect_outcome(page, "is changed")
    site = visit.node.ask("network", "show", "site")["network"]
    check(
        "a network is declared with its pool, and changed",
        (site["gateway"], site["dhcp"]),
        ("10.0.0.1", [{"first": "10.0.9.1", "last": "10.0.9.99"}]),
    )
    visit.go(page, "networks/10.0.20.0/24", "vlan20")
    # The view before it has that name and that button too.
    expect(page.locator("h1")).to_contain_text("vlan20")
    # Naming its guests has not declared it.
    press(page, "Use for new guests")
    submit(page, "Save", {})
    expect_outcome(page, "is added")
    press(page, "Remove network")
    submit(page, "Remove", {})
    expect_outcome(page, "waits for approval", "cam.lab.example")
    page.get_by_role("link", name="Review").click()
    press(page, "Approve the settings")
    # As if other settings had been shown.
    stale = '{"provider": "settings", "seen": 1}'
    page.route("**/v1/plan/apply", lambda route: route.continue_(post_data=stale), times=1)
    submit(page, "Approve", {})
    expect(page.get_by_role("alert")).to_contain_text("The plan has changed")
    submit(page, "Approve", {})
    expect_outcome(page, "The settings are applied")
    check("a removal waits for approval", "10.0.20.5" in visit.records(), False)


def reserved_ranges(visit: Visit, page: Page) -> None:
    """In a network that only its guest shows."""
    visit.go(page, "networks/10.0.20.0/24", "Reserve a range")
    for first, last in (("10.0.20.200", "10.0.20.209"), ("10.0.20.230", "10.0.20.239")):
        press(page, "Reserve a range")
        submit(page, "Reserve", {"First address": first, "Last address": last})
        expect(page.locator("main")).to_contain_text(last)
    press(page, "Edit network")
    submit(page, "Save", {"Name": "cameras"})
    expect(page.locator("h1")).to_contain_text("cameras")
    shown = visit.node.ask("network", "show", "cameras")
    edited = [one["fields"] for one in shown["origins"] if one["kind"] == "command"]
    found = len(shown["network"]["reserved"]), edited
    check("the page sets only what was edited", found, (2, [["name", "reserved"]]))
    press(page, "Discard my edits")
    submit(page, "Discard", {})
    expect(page.locator("main")).not_to_contain_text("10.0.20.239")


def records(visit: Visit, page: Page) -> None:
    visit.go(page, "records", "wifi.lab.example")
    for fields, told in (
        ({"Type": "MX", "Name": "@", "Target (mail server)": "web"}, "10 web.lab.example."),
        ({"Type": "SRV", "Name": "_ldap._tcp", "Port": "389", "Target": "db"}, "10 0 389 db."),
        ({"Type": "CAA", "Name": "@", "Value": "ca.example"}, '0 issue "ca.example"'),
        ({"Type": "TXT", "Name": "key", "Data (text)": "p=" + "Ab" * 300}, "p=AbAb"),
        ({"Type": "CNAME", "Name": "shop", "Target": "wbe"}, "shop.lab.example CNAME"),
    ):
        press(page, "Add a record")
        submit(page, "Add", {**fields, "Why, for the history": MARKUP})
        expect_outcome(page, told)
    expect(page.locator("#outcome .note")).to_contain_text("wbe.lab.example")
    row = page.locator("main tr", has_text="key.lab.example")
    check("a long text folds", row.bounding_box()["height"] < 100, True)
    press(page, "Add a record")
    submit(page, "Add", {"Name": "db", "Data (IPv4 address)": "10.0.5.99"})
    expect(page.get_by_role("alert")).to_contain_text("102 (db.lab.example. A)")
    check("a guest's name is not taken unasked", "--" in page.inner_text("dialog"), False)
    press(page, "Cancel", "dialog")
    for what, fields in (("lab.example MX", {"Priority": "20"}), ("key.lab.example TXT", {})):
        press(page, f"Edit {what}")
        submit(page, "Save", {**fields, "TTL in seconds": "77"})
        expect_outcome(page, f"{what} is changed")
    found = visit.node.ask("record", "list")["records"]
    check(
        "a record is edited in place",
        sorted(one["data"].replace('" "', "") for one in found if one["ttl"] == 77),
        [f'"p={"Ab" * 300}"', "20 web.lab.example."],
    )


def updates(visit: Visit, page: Page) -> None:
    key = visit.node.directory / "router.key"
    key.write_text(visit.node.ctl("key", "add", "router", "--for", "nsupdate"))
    lines = [f"server 127.0.0.1 {visit.node.dns_port}", "zone lab.example"]
    lines += [f"update add {name}.lab.example 60 A 10.0.5.240" for name in ("phone", "db")]
    text = "\n".join([*lines, "send", ""]).encode()
    wait("the key", lambda: not subprocess.run(["nsupdate", "-k", key], input=text).returncode)
    visit.go(page, "records", "phone.lab.example")
    rows = page.locator("main tr", has_text="Key router")
    expect(rows).to_contain_text(["covered by guest", "phone.lab.example"])
    check("a key's records are not edited", rows.get_by_role("button", name="Edit").count(), 0)


def guests(visit: Visit, page: Page) -> None:
    visit.go(page, "", "No guest agent: silent")
    press(page, "Set the address")
    submit(page, "Save", {"Address": "10.0.5.15"})
    expect_outcome(page, "silent.lab.example A")
    page.get_by_role("link", name="silent", exact=True).click()
    expect(page.locator("h1")).to_have_text("silent")
    press(page, "Rename")
    submit(page, "Rename", {"Name": "series"})
    expect_outcome(page, "series.lab.example A", "silent.lab.example A")
    press(page, "Add an alias")
    submit(page, "Add", {"Alias": "*.apps"})
    expect(page.locator("main")).to_contain_text("*.apps.lab.example")
    check("a guest gets an address and names", visit.answers("series"), ["10.0.5.15"])
    press(page, "Remove the name series")
    submit(page, "Remove", {})
    expect_outcome(page, "no longer")
    check("and its own name back", visit.answers("silent"), ["10.0.5.15"])
    press(page, "Rename")
    submit(page, "Rename", {"Name": "db"})
    expect(page.get_by_role("alert")).to_contain_text("102")
    submit(page, "Replace", {})
    expect_outcome(page, "is named db", "10.0.5.9")
    check("another guest's name is taken on request", visit.answers("db"), ["10.0.5.15"])
    press(page, "Undo", "#outcome")
    submit(page, "Undo", {})
    expect_outcome(page, "undone")


def devices(visit: Visit, page: Page) -> None:
    def cell(address: str, holder: str = "not known to be in use") -> None:
        press(page, f"{address}: {holder}")

    visit.go(page, "networks/10.0.5.0/24", "Map")
    cell("10.0.5.30")
    submit(page, "Add entry", {"Name": "printer", "Note": MARKUP})
    press(page, "Edit 10.0.5.30")
    submit(page, "Save", {"Address": "10.0.5.31"})
    expect_outcome(page, "has moved", "10.0.5.30")
    check("a printer is added and moved", visit.answers("printer"), ["10.0.5.31"])
    expect(page.locator("main tr", has_text="10.0.5.31")).to_contain_text(MARKUP)
    cell("10.0.5.44")
    submit(page, "Add entry", {"Name": "printer"})
    expect(page.get_by_role("alert")).to_contain_text("10.0.5.31")
    submit(page, "Move it here", {})
    expect_outcome(page, "moved to 10.0.5.44", "10.0.5.31")
    check("its name at another address moves it", visit.answers("printer"), ["10.0.5.44"])
    press(page, "Undo", "#outcome")
    submit(page, "Undo", {})
    expect_outcome(page, "undone")
    check("that is undone", visit.answers("printer"), ["10.0.5.31"])
    visit.node.ctl("address", "claim", "lan", "--key", "later", "--address", "10.0.5.60")
    cell("10.0.5.60", "Claim later")
    submit(page, "Release", {})
    cell("10.0.5.60")
    submit(page, "Add entry", {"Note": "for the heat pump"})
    expect_outcome(page, "10.0.5.60 is reserved")
    page.get_by_role("searchbox").fill("heat pump")
    expect(page.locator("h1")).to_contain_text("heat pump")
    press(page, "Release 10.0.5.60")
    submit(page, "Release", {})
    expect(page.locator("main")).to_contain_text("Nothing matches")
    print("a claim is released; a reservation is found by its note, and released")


def importing(visit: Visit, page: Page) -> None:
    visit.go(page, "networks", "lan")
    press(page, "Import")
    submit(page, "Preview", {"Paste rows": "10.0.5.81 scanner\n"})
    expect(page.get_by_role("alert")).to_contain_text("scanner.lab.example")
    plan = "| IP | Service | Also |\n|---|---|---|\n| 10.0.5.82 | fax | telefax |\n"
    submit(page, "Preview", {"Paste rows": plan})
    expect(page.get_by_label("Service", exact=True)).to_have_value("name")
    page.get_by_label("Also", exact=True).select_option("alias")
    expect(page.get_by_role("alert")).to_contain_text("telefax.lab.example")
    submit(page, "Import", {})
    expect_outcome(page, "telefax.lab.example")
    press(page, "Import")
    for encoding in ("cp1251", "utf-16", "utf-16-le", "utf-8-sig"):
        saved_as = f"IP;Name;Note\n10.0.5.83;Сервер;{encoding} €\n".encode(encoding)
        page.get_by_label("Or choose a file").set_input_files(
            {"name": "lan.csv", "mimeType": "text/csv", "buffer": saved_as}
        )
        submit(page, "Preview", {})
        is_marked = encoding in ("utf-16", "utf-8-sig")
        expect(page.get_by_role("alert")).to_contain_text("Сервер" if is_marked else "CSV UTF-8")
    # Larger than other requests may be.
    sheet = f"IP;Name;Description\n10.0.5.80;tv;{MARKUP}\n" + ";;\n" * 25_000
    page.get_by_label("Or choose a file").set_input_files(
        {"name": "lan.csv", "mimeType": "text/csv", "buffer": sheet.encode()}
    )
    submit(page, "Preview", {})
    expect(page.get_by_role("alert")).to_contain_text("tv.lab.example")
    check("a preview changes nothing", visit.answers("tv"), [])
    submit(page, "Import", {})
    expect_outcome(page, "The import made")
    with page.expect_download() as saved:
        page.get_by_role("link", name="Export CSV").click()
    check("a file is imported", "10.0.5.80" in pathlib.Path(saved.value.path()).read_text(), True)
    visit.go(page, "activity", "tv.lab.example")
    page.locator("main tr", has_text="tv.lab.example").get_by_role("button", name="Undo").click()
    submit(page, "Undo", {})
    expect_outcome(page, "undone")
    check("Activity undoes it", visit.answers("tv"), [])


def staying_true(visit: Visit, page: Page) -> None:
    visit.go(page, "records", "wifi.lab.example")
    remove = page.get_by_role("button", name="Remove wifi.lab.example A")
    page.locator("main summary").click()
    remove.focus()
    visit.node.ctl("record", "add", "aaa.lab.example", "A", "10.0.5.8")
    expect(page.locator("main")).to_contain_text("aaa.lab.example")
    expect(remove).to_be_focused()
    expect(page.locator("main details[open]")).to_have_count(1)
    sent = []
    page.on("request", lambda request: request.method == "POST" and sent.append(request))
    remove.dblclick()
    page.locator("dialog").get_by_role("button", name="Remove").dblclick()
    expect_outcome(page, "wifi.lab.example A is removed")
    check(
        "focus stays, and a double click acts once",
        [request.post_data_json.get("dry_run") for request in sent],
        [True, None],
    )


def muting(visit: Visit, page: Page) -> None:
    visit.go(page, "", "Needs you")
    heading = page.locator(".cause").first.inner_text()
    cause = page.locator(".cause", has_text=heading)
    cause.click()
    page.locator("dialog").get_by_role("button", name="Mute: ").first.click()
    page.get_by_role("button", name="Mute", exact=True).click()
    expect(cause).to_have_count(0)
    visit.go(page, "cluster", "Muted")
    page.get_by_role("button", name="Unmute").first.click()
    expect_outcome(page, "is unmuted")
    visit.go(page, "", heading.split(":")[0])
    print("a problem is muted and unmuted")


def new_guest(visit: Visit, page: Page) -> None:
    visit.go(page, "networks/10.0.5.0/24", "Map")
    press(page, "Add an entry")
    mac = {"MAC address": "bc:24:11:00:00:77"}
    submit(page, "Add entry", {"Name": "Home Assistant", "Note": "hall", "Link": "8123", **mac})
    expect(page.get_by_label("Name", exact=True)).to_have_value("home-assistant")
    page.keyboard.press("Enter")
    expect_outcome(page, "home-assistant has", "a DHCP server may use", "gw=10.0.5.1")
    page.keyboard.press("Tab")
    expect(page.locator("#outcome :focus")).to_have_text("Undo")
    labels, values = (page.locator(f"#outcome {tag}").all_text_contents() for tag in ("dt", "dd"))
    fields = dict(zip(labels, values, strict=True))
    name, net = fields["Hostname or Name"], fields["A container\u2019s net0"]
    typed = {f"ip={fields['IPv4/CIDR']}", f"gw={fields['Gateway (IPv4)']}"}
    check("the fields of Proxmox's dialog say what net0 says", typed - set(net.split(",")), set())
    opening = page.get_by_role("link", name=f"Open {name}")
    expect(opening).to_have_attribute("href", "http://home-assistant.lab.example:8123/")
    press(page, "Add an entry")
    submit(page, "Add entry", {"Name": "twin", **mac})
    expect_outcome(page, "twin has", "which stays")
    press(page, "Add an entry")
    submit(page, "Add entry", {"Name": "uplink", "Address": "10.0.5.1"})
    expect_outcome(page, "uplink has 10.0.5.1.")
    check("no guest is to be its own gateway", page.locator("#outcome dd").count(), 0)
    visit.node.ctl("address", "add", "fd00:5::7", "--name", "twin.lab.example", "--link", "81")
    visit.go(page, "guests?kind=devices", "Entry")
    twin = page.get_by_role("link", name="Open twin")
    expect(twin).to_have_attribute("href", "http://twin.lab.example:81/")
    expect(opening).to_have_attribute("href", "http://home-assistant.lab.example:8123/")
    guest = container(106, name, "dhcp")
    guest["config"]["net0"] = net
    visit.lab.proxmox.do("add", guest=guest)
    wait("the new guest", lambda: name in visit.node.ctl("guest", "list"))
    visit.go(page, "guests/106", "hall")
    expect(opening).to_have_attribute("href", "http://home-assistant.lab.example:8123/")
    conflicts = visit.node.ask("network", "show", "lan")["conflicts"]
    check("a guest with what was pasted has its name, and no conflict", conflicts, [])
    press(page, "Set the link")
    submit(page, "Save", {"Link": "javascript:alert(1)"})
    expect(page.get_by_role("alert")).to_contain_text("neither")
    submit(page, "Save", {"Link": "https://home.example/a"})
    expect(opening).to_have_attribute("href", "https://home.example/a")
    visit.go(page, "guests", name)
    expect(opening).to_have_attribute("href", "https://home.example/a")


def resolver(visit: Visit, page: Page) -> None:
    visit.go(page, "", "Next step")
    press(page, "Show how")
    page.get_by_label("Your resolver").select_option("Unbound")
    recipe = visit.node.ctl("resolver", "unbound")
    check("the page has the recipe", page.locator("dialog pre").text_content(), recipe)
    submit(page, "Watch", {"Its address": "127.0.0.1:5399"})
    expect(page.get_by_label("Next step")).to_have_count(0)
    visit.go(page, "cluster", "lab.example: not forwarded")
    press(page, "Unwatch: 127.0.0.1:5399")
    visit.go(page, "", "Next step")
    press(page, "Dismiss")
    expect(page.get_by_label("Next step")).to_have_count(0)


def proxied(visit: Visit, page: Page) -> None:
    visit.lab.proxmox.do("add", guest=container(110, "cinema", "10.0.5.110/24"))
    wait("the guest's name", lambda: visit.answers("cinema"))
    visit.go(page, "networks", "lan")
    press(page, "Import")
    submit(page, "Preview", {"Paste rows": "10.0.5.111 gate cinema\n"})
    expect(page.get_by_role("alert")).to_contain_text("10.0.5.110")
    submit(page, "Import", {})
    press(page, "Use the list: cinema.lab.example", "#outcome")
    expect_outcome(page, "Kept")
    visit.go(page, "guests/110", "leads to gate.lab.example")
    opening = page.get_by_role("link", name="Open cinema")
    expect(opening).to_have_attribute("href", "http://cinema.lab.example/")
    visit.node.ctl("guest", "set", "110", "--link", "https:8443")
    press(page, "Give it a second name")
    submit(page, "Rename", {})
    expect(opening).to_have_attribute("href", "https://cinema-ct.lab.example:8443")


def reader(visit: Visit) -> None:
    page = visit.open(visit.ticket("eve@pve", LOOKING))
    offered = set()
    for path, text in (
        ("", "Needs you"),
        ("guests/105", "Set by you"),
        ("networks/10.0.5.0/24", MARKUP),
        ("networks", "site"),
        ("networks/10.0.0.0/16", "DHCP pool"),
        ("records", "aaa.lab.example"),
        ("activity?hours=24&who=ann@pve", MARKUP),
    ):
        visit.go(page, path, text)
        offered.update(page.locator("main button.button").all_inner_texts())
    check("a reader is offered no change", offered, {"Export CSV"})
    check("markup stays text", page.locator("#planted").count(), 0)


def main() -> None:
    expect.set_options(timeout=DEADLINE * 1000)
    with page_lab.Lab(GUESTS, SETTINGS) as lab, page_lab.chromium() as browser:
        visit = Visit(lab, browser)
        wait("the first name", lambda: "10.0.5.71" in visit.records())
        ticket = visit.ticket("ann@pve", CHANGING)
        page = visit.open(ticket)
        on_a_phone(visit, page)
        for job in (guest_list, finding, networks, reserved_ranges, records, staying_true):
            job(visit, page)
        for job in (guests, devices, importing, updates, muting, resolver, new_guest, two_tabs):
            job(visit, page)
        proxied(visit, page)
        lost_uplinks(visit, page)
        page.context.close()
        tabs(visit, ticket)
        reader(visit)
        check("no error in a script, no request to elsewhere", visit.complaints, [])


if __name__ == "__main__":
    main()
