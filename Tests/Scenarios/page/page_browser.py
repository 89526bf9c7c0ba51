#!/usr/bin/env python3
"""The page in Chromium, before a real agent and a real PowerDNS.

    page_browser.py

Each view and each change, markup from guests, a restart of the agent, axe, and who is refused.
Prints a line for each check, and ends with 1 if one fails.
"""

import http.server
import json
import re
import ssl
import sys
import threading
import urllib.request

sys.dont_write_bytecode = True
import page_lab  # noqa: E402
from axe_playwright_python.sync_playwright import Axe  # noqa: E402
from children import stop  # noqa: E402
from page_lab import container  # noqa: E402
from page_visit import CHANGING, LOOKING, MARKUP, Visit, expect_outcome, press, submit  # noqa: E402
from playwright.sync_api import Page, expect  # noqa: E402
from rig.waiting import DEADLINE, check, wait  # noqa: E402

SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.5.0/24", "2001:db8:5::/64"]
[network.lan]
prefix = "10.0.5.0/24"
gateway = "10.0.5.1"
dhcp = "10.0.5.200-10.0.5.254"
[dns.powerdns]
url = "{direct}"
api_key = "{key}"
"""
GUESTS = [
    container(101, "web1", "10.0.5.11/24,ip6=2001:db8:5::11/64", tags="shop"),
    container(102, "db1", "10.0.5.12/24"),
    dict(container(103, "db1-clone", "10.0.5.12/24"), status="stopped"),
    {
        "vmid": 104,
        "name": MARKUP,
        "config": {
            "agent": "1",
            "net0": "virtio=BC:24:11:00:00:68,bridge=vmbr0",
            "tags": MARKUP,
            "description": f"```pipam\naliases = ['{MARKUP}']\n'{MARKUP}' = 1\n```",
        },
        "agent": {
            "get-host-name": {"host-name": MARKUP},
            "interfaces": [
                {
                    "name": MARKUP,
                    "hardware-address": "bc:24:11:00:00:68",
                    "ip-addresses": [
                        {"ip-address": "10.0.5.14", "ip-address-type": "ipv4", "prefix": 24}
                    ],
                }
            ],
        },
    },
    {"vmid": 105, "name": "silent", "config": {"net0": "virtio=BC:24:11:00:00:69,bridge=vmbr0"}},
]
# The path of each view, and something that it has to show.
VIEWS = {
    "": "of 4 have a name",
    "search?q=img": "VM 104",
    "guests": "web1.lab.example",
    "guests/101": "2001:db8:5::11",
    "guests/104": MARKUP,
    "guests/105": "no name",
    "networks": "1 conflict",
    "networks/10.0.5.0/24": "db1-clone",
    "networks/2001:db8:5::/64": "web1",
    "records": "note.lab.example",
    "activity": "The record note.lab.example TXT was added.",
    "cluster": "Leader",
    "plans": "Waits for approval",
    "topology": "vmbr0",
}
RECORD = {"name": "forged.lab.example", "type": "A", "data": ["10.0.5.99"]}
# The MAC addresses that stand on more than one line.
BROKEN_MACS = """() => {
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const broken = [];
  for (let node; (node = texts.nextNode()); ) {
    for (const { 0: mac, index } of node.data.matchAll(/(\\w\\w:){5}\\w\\w/g)) {
      const range = new Range();
      range.setStart(node, index);
      range.setEnd(node, index + mac.length);
      if (new Set([...range.getClientRects()].map(({ top }) => top)).size > 1) broken.push(mac);
    }
  }
  return broken;
}"""


def views(visit: Visit, page: Page) -> None:
    expect(page.locator("#search")).to_be_focused()
    page.keyboard.type("/")
    expect(page.locator("#search")).to_have_value("")
    expect(page.locator("header")).to_contain_text("lab.example on ")
    expect(page).to_have_title(re.compile("Guests · lab.example on .+ · pipam"))
    fetched = page.evaluate("performance.getEntriesByType('resource').map((one) => one.name)")
    check("the first view waits for one script", sum(url.endswith(".js") for url in fetched), 1)
    serious = []
    for path, text in VIEWS.items():
        visit.go(page, path, text)
        for scheme, width in (("light", 1200), ("dark", 360)):
            page.emulate_media(color_scheme=scheme)
            page.set_viewport_size({"width": width, "height": 800})
            serious += [
                (path, scheme, one["id"], one["nodes"][0]["html"])
                for one in Axe().run(page).response["violations"]
                if one["impact"] in ("serious", "critical")
            ]
            if page.evaluate("document.documentElement.scrollWidth") > width:
                serious.append((path, "is wider than the window"))
        check(f"#/{path} is shown, with markup as text", page.locator("#planted").count(), 0)
    page.set_viewport_size({"width": 1200, "height": 800})
    check("axe finds nothing serious", serious, [])


def search(visit: Visit, page: Page) -> None:
    for text in ("web", "10.0.5.11", "bc24.1100.0065", "101", "shop", "10.0.5.8/30"):
        visit.go(page, "records", "Records")
        page.locator("#search").press_sequentially(text)
        expect(page.locator("h1")).to_contain_text(f"“{text}”")
        expect(page.locator("main")).to_contain_text("web1")
    page.locator("#search").fill("web1")
    expect(page.locator("h1")).to_contain_text("“web1”")
    page.keyboard.press("Enter")
    expect(page).to_have_url(f"{visit.node.url}/#/guests/101")
    expect(page.locator("h1")).to_have_text("web1")
    press(page, "10.0.5.11")
    expect(page.locator(".toast")).to_contain_text("Copied")
    check(
        "search finds, a click copies", page.evaluate("navigator.clipboard.readText()"), "10.0.5.11"
    )


def offers_of_a_scan(visit: Visit, page: Page) -> None:
    def offers(where: Page, text: str) -> list[str]:
        visit.go(where, f"search?q={text}", f"“{text}”")
        return where.locator("main .offer .button").all_inner_texts()

    for text in ("fridge", "30:05:5c:ab:cd:ef", "10.0.5.77", "10.0.5.210"):
        check(f"a search for {text} offers a scan", offers(page, text), ["Scan lan"])
    others = ("web1", "lan", "10.0.5.11", "999", "192.0.2.1", "192.0.2.0/24", "2001:db8:5::77")
    check("other searches offer none", [text for text in others if offers(page, text)], [])
    viewer = visit.open(visit.ticket("vera@pve", LOOKING))
    check("who may only look is offered none", offers(viewer, "fridge"), [])
    viewer.close()


def changes(visit: Visit, page: Page) -> None:
    for address, name in (("10.0.5.30", "new"), ("10.0.5.31", "tv")):
        visit.go(page, "networks/10.0.5.0/24", "Map")
        press(page, f"{address}: not known to be in use")
        page.get_by_label("Name", exact=True).fill(name)
        press(page, "Add entry", "dialog")
        expect(page.locator(f".cell.is-used[title^='{address}:']")).to_be_visible()
    visit.go(page, "records", "note.lab.example")
    press(page, "Add a record")
    page.get_by_label("Name", exact=True).fill("nas.lab.example")
    page.get_by_label("Data").fill("10.0.5.400")
    press(page, "Add", "dialog")
    expect(page.get_by_role("alert")).to_contain_text("10.0.5.400")
    page.get_by_label("Data").fill("10.0.5.40")
    press(page, "Add", "dialog")
    expect(page.locator("main")).to_contain_text("10.0.5.40")
    check("a record is added", "10.0.5.40" in visit.records(), True)
    press(page, "Remove nas.lab.example A")
    expect(page.locator("dialog")).to_contain_text("10.0.5.40")
    press(page, "Remove", "dialog")
    expect(page.locator("main")).not_to_contain_text("nas.lab.example")
    check("a record is removed", "10.0.5.40" in visit.records(), False)
    check(
        "the history has the user", "ann@pve" in visit.node.ctl("history", "nas.lab.example"), True
    )
    visit.go(page, "guests/101", "web1.lab.example")
    press(page, "Hide")
    expect(page.locator("dialog")).to_contain_text("web1.lab.example")
    press(page, "Hide", "dialog")
    press(page, "Publish again")
    check("a guest is hidden", "10.0.5.11" in visit.records(), False)
    press(page, "Publish", "dialog")
    wait("the name again", lambda: "10.0.5.11" in visit.records())


def expect_rows(page: Page, *texts: str) -> None:
    rows = page.locator("main table.sorts tbody tr")
    expect(rows).to_have_count(len(texts))
    expect(rows).to_contain_text(list(texts))


def removing_several(visit: Visit, page: Page) -> None:
    def own() -> set[str]:
        return {one["data"] for one in visit.node.ask("record", "list")["records"]} & set(values)

    visit.go(page, "records", "note.lab.example")
    for is_undone in (True, False):
        press(page, "Add a zone")
        submit(page, "Add", {"Name": "own.example"})
        expect_outcome(page, "own.example is added")
        if is_undone:
            press(page, "Undo", "#outcome")
            submit(page, "Undo", {})
            expect_outcome(page, "undone")
    values = ["192.0.2.9", "192.0.2.10", "192.0.2.100", "192.0.2.200"]
    for name, value in zip(("b.own", "b.own", "a.own", "c.lab"), values, strict=True):
        visit.node.ctl("record", "add", f"{name}.example", "A", value)
    page.get_by_label("Zone").select_option("own.example")
    expect_rows(page, "a.own", "b.own", "b.own")
    page.get_by_role("link", name="Data").click()
    expect_rows(page, *values[:3])
    page.get_by_role("link", name="Clear").click()
    for what in ("c.lab.example A", "b.own.example A 192.0.2.9", "a.own.example A"):
        page.get_by_label(f"Select {what}").check()
    page.keyboard.press("Delete")
    expect(page.locator("dialog")).to_contain_text("Remove 3 records?")
    visit.node.ctl("record", "set", "a.own.example", "A", "192.0.2.77")
    submit(page, "Remove", {})
    expect(page.get_by_role("alert")).to_contain_text("nothing was removed")
    check("if one record has changed, all stay", len(own()), 3)
    press(page, "Cancel", "dialog")
    expect(page.locator("main")).to_contain_text("192.0.2.77")
    press(page, "Remove selected")
    submit(page, "Remove", {})
    expect_outcome(page, "2 records are removed")
    check("just the ticked records go", own(), {"192.0.2.10"})
    press(page, "Undo", "#outcome")
    submit(page, "Undo", {})
    expect_outcome(page, "undone")
    check("one undo brings them back", len(own()), 3)


def leases(visit: Visit, page: Page) -> None:
    """A key's names go one by one, among selected records, and by age."""
    node, file = visit.node, visit.node.directory / "leases.zone"
    lease = "pad{0} 60 IN A 10.0.5.21{0}\npad{0} 60 IN TXT 31{0:032}\n"
    file.write_text("".join(map(lease.format, range(3))) + "mine 60 IN TXT own\n")
    node.ctl("key", "add", "router", "--for", "kea")
    node.ctl("zone", "import", str(file), "--merge", "--zone", "lab.example", "--key", "router")
    visit.go(page, "records", "Written 20")
    press(page, "Remove pad0.lab.example A of key router")
    submit(page, "Remove", {})
    expect_outcome(page, "pad0.lab.example A is removed")
    for what in ("pad1.lab.example A", "mine.lab.example TXT"):
        page.get_by_label(f"Select {what}").check()
    press(page, "Remove selected")
    submit(page, "Remove", {})
    expect_outcome(page, "2 records are removed")
    press(page, "Remove old names")
    submit(page, "Show", {})
    expect(page.locator("dialog")).to_contain_text("no name that old")
    submit(page, "Show", {"Days since the last write": "0"})
    press(page, "Remove 2 record sets", "dialog")
    expect_outcome(page, "old names of key router are removed")
    check("the key has nothing left", node.ask("key", "list")["keys"][0]["sets"], 0)


def stories(visit: Visit, page: Page) -> None:
    visit.go(page, "activity", "Guest 101 (web1) was published again.")
    for line, story in (
        ("address add 10.0.5.50 --name fax", "The entry fax.lab.example at 10.0.5.50 was added."),
        ("guest set 102 --alias sql", "Guest 102 (db1) got the alias sql."),
        ("undo --yes", "A change was undone: guest 102 (db1) lost the alias sql."),
        ("network add far 10.8.0.0/16 --vlan 8", "The network far was added."),
        ("record add hifi.lab.example A 192.0.2.8", "hifi.lab.example was given 192.0.2.8."),
        (
            "problem mute guest_no_agent 101 102",
            "The problem guest_no_agent was muted for 101 and 102.",
        ),
    ):
        visit.node.ctl(*line.split())
        expect(page.locator("main tbody p").first).to_have_text(story)
    check("Activity has sentences, and folds the rest", page.locator(".change:visible").count(), 0)


def macs_on_a_phone(visit: Visit, page: Page) -> None:
    mac, faults = "30:05:5c:12:34:56", []
    visit.node.ctl("address", "add", "10.0.5.51", "--name", "copier", "--mac", mac)
    visit.node.ctl("address", "add", "192.168.178.208", "--mac", "30:05:5c:00:00:00")
    visit.node.ctl("record", "add", "wake.lab.example", "TXT", mac, "--comment", f"wakes {mac}")
    for width in (320, 360):
        page.set_viewport_size({"width": width, "height": 800})
        for path, text in (
            ("guests/101", "bc:24:11:00:00:65"),
            ("networks/10.0.5.0/24", mac),
            ("search?q=30:05:5c", "192.168.178.208"),
            ("records", mac),
            ("activity", mac),
        ):
            visit.go(page, path, text)
            page.locator("main details").evaluate_all("all => all.map((one) => (one.open = true))")
            faults += [(path, width, one) for one in page.evaluate(BROKEN_MACS)]
            if page.evaluate("document.documentElement.scrollWidth") > width:
                faults.append((path, width, "is wider than the window"))
    page.set_viewport_size({"width": 1200, "height": 800})
    check("no MAC address breaks on a phone", faults, [])


def long_lists(visit: Visit, page: Page) -> None:
    sheet = visit.node.directory / "hosts"
    lines = (f"10.8.{n // 100}.{n % 100 + 1} d{n}.own.example\n" for n in range(300))
    sheet.write_text("".join(lines))
    visit.node.ctl("address", "import", "--yes", str(sheet))
    visit.go(page, "networks/10.8.0.0/16?holder=Entry&sort=-holder&limit=2", "300 of")
    expect_rows(page, "d299.", "d298.")
    visit.go(page, "guests?vlan=8", "No guest matches")
    page.get_by_label("Kind").select_option("Entries")
    page.get_by_role("link", name="Show more").click()
    link = page.get_by_role("link", name="d250", exact=True)
    link.click()
    expect(page.locator("h1")).to_contain_text("10.8.2.51")
    page.go_back()
    expect(link).to_be_in_viewport()
    expect(link).to_be_focused()
    print("long lists are sorted whole, devices are listed, and Back keeps the place")


def zones_at(powerdns: dict, path: str, body: dict | None = None) -> str:
    request = urllib.request.Request(
        f"{powerdns['direct']}/api/v1/servers/localhost/zones{path}",
        body and json.dumps(body).encode(),
        {"X-API-Key": powerdns["key"], "Content-Type": "application/json"},
    )
    with urllib.request.urlopen(request, timeout=30) as answer:
        return answer.read().decode()


def approval(visit: Visit, page: Page, powerdns: dict) -> None:
    def theirs() -> str:
        return zones_at(powerdns, "/lab.example.")

    visit.go(page, "plans", "web1.lab.example")
    check("nothing is written before", "10.0.5.11" in theirs(), False)
    press(page, "Approve lab.example at powerdns")
    press(page, "Cancel", "dialog")
    visit.go(page, "", "at powerdns to approve")
    press(page, "Approve all zones")
    expect(page.locator("dialog")).to_contain_text("Nothing is removed")
    press(page, "Approve", "dialog")
    wait("the approved plan", lambda: "10.0.5.11" in theirs())
    visit.go(page, "guests/102", "Conflict at powerdns: db1.lab.example A")
    print("a plan is approved, and a guest shows its conflict")


def restart(visit: Visit, page: Page) -> None:
    visit.go(page, "guests", "web1")
    visit.node.kill_agent()
    expect(page.locator("#connection")).to_contain_text("Cut off")
    visit.node.start_agent()
    expect(page.locator("#connection")).to_be_empty()
    visit.lab.proxmox.do("add", guest=container(106, "later", "10.0.5.16/24"))
    expect(page.locator("main")).to_contain_text("later.lab.example")
    print("the page says that it is cut off, and follows the events again")


def refusals(visit: Visit, ticket: str) -> None:
    node = visit.node
    for what, cookie, text in (
        ("no ticket", "", "Log in to Proxmox"),
        ("an expired ticket", visit.ticket("old@pve", CHANGING, seconds=-1), "has expired"),
        ("half a login", visit.ticket("!tfa!ann@pve", CHANGING), "not logged in"),
        ("too few privileges", visit.ticket("bob@pve", {"/": ["Sys.Audit"]}), "VM.Audit"),
    ):
        page = visit.open(cookie)
        expect(page.locator("main")).to_contain_text(text)
        check(f"{what} is refused", "web1" in page.content(), False)
        page.close()
    own = {"Origin": node.url, "Pipam-Page": "1"}
    viewer = {"Cookie": "PVEAuthCookie=" + visit.ticket("eve@pve", LOOKING), **own}
    status, answer = node.call("/v1/records/add", viewer, RECORD)
    check("looking is not changing", (status, "Sys.Modify" in json.dumps(answer)), (403, True))
    admin = {"Cookie": "PVEAuthCookie=" + ticket, **own}
    kept = ["/v1/backup", "/v1/web/link", "/v1/web/redeem", "/v1/signing/enable"]
    check(
        "keys and backups stay on the socket",
        {node.call(path, admin, {})[0] for path in kept},
        {403},
    )
    link, pages = node.ctl("web").strip(), []
    for text in ("running guests", "link was used"):
        pages.append(visit.open(url=link))
        expect(pages[-1].locator("main")).to_contain_text(text)
    stop(node.server, 10)
    node.start_server()
    pages[0].reload()
    expect(pages[0].locator("main")).to_contain_text("running guests")
    print("a link works once, and its session outlasts the server")
    kept = [path for path in node.directory.rglob("*") if path.is_file()]
    secret = ticket.rpartition(":")[2].encode()
    check("no file has a ticket", [path for path in kept if secret in path.read_bytes()], [])


def form_of_a_guest(visit: Visit, ticket: str) -> None:
    """A guest's page is the same site as the host's, so the browser sends the ticket along."""
    target = f"https://pve1.lab.example:{visit.node.port}/v1/records/add"
    field = json.dumps({**RECORD, "comment": ""})[:-2]

    class Guest(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.send_header("Content-Type", "text/html")
            self.end_headers()
            self.wfile.write(
                f"<form method=post enctype=text/plain action={target}>"
                f"<input name='{field}' value='\"}}'><button>Go</button></form>".encode()
            )

        def log_message(self, *_) -> None:
            pass

    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Guest)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(visit.node.directory / "web/server.pem")
    server.socket = context.wrap_socket(server.socket, True, do_handshake_on_connect=False)
    server.handle_error = lambda *_: None
    threading.Thread(target=server.serve_forever, daemon=True).start()
    page = visit.browser.new_page(ignore_https_errors=True)
    page.context.add_cookies(
        [
            {
                "name": "PVEAuthCookie",
                "value": ticket,
                "secure": True,
                "domain": "pve1.lab.example",
                "path": "/",
                "sameSite": "Lax",
            }
        ]
    )
    page.goto(f"https://web1.lab.example:{server.server_port}/")
    with page.expect_response(target) as sent:
        page.click("button")
    has_ticket = ticket in sent.value.request.all_headers().get("cookie", "")
    check(
        "a guest's form is refused",
        (has_ticket, sent.value.status, "forged" in visit.records()),
        (True, 403, False),
    )


def guessing(visit: Visit) -> None:
    statuses = [
        visit.node.call("/v1/status", {"Authorization": f"PVEAPIToken=a@pve!b={n}"})[0]
        for n in range(12)
    ]
    check("failed logins are limited", (statuses[0], statuses[-1]), (401, 429))


def main() -> None:
    expect.set_options(timeout=DEADLINE * 1000)
    powerdns = page_lab.Server(page_lab.HERE / "powerdns.py")
    zone = {"name": "lab.example.", "kind": "Native", "nameservers": ["ns1.lab.example."]}
    by_hand = {"name": "db1.lab.example.", "type": "A", "ttl": 60}
    zone["rrsets"] = [{**by_hand, "records": [{"content": "10.0.5.98"}]}]
    zones_at(powerdns.facts, "", zone)
    settings = SETTINGS.format(**powerdns.facts)
    with page_lab.Lab(GUESTS, settings) as lab, page_lab.chromium() as browser:
        visit = Visit(lab, browser)
        wait("the first name", lambda: "10.0.5.11" in visit.records())
        visit.node.ctl("record", "add", "note.lab.example", "TXT", MARKUP)
        ticket = visit.ticket("ann@pve", CHANGING)
        page = visit.open(ticket)
        for step in (views, search, offers_of_a_scan, changes):
            step(visit, page)
        approval(visit, page, powerdns.facts)
        for step in (removing_several, leases, stories, macs_on_a_phone, long_lists, restart):
            step(visit, page)
        refusals(visit, ticket)
        form_of_a_guest(visit, ticket)
        guessing(visit)
        check("no error in a script, no request to elsewhere", visit.complaints, [])
    powerdns.end()


if __name__ == "__main__":
    main()
