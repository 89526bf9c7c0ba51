#!/usr/bin/env python3
"""Each view with long values, on a phone, a tablet and a laptop.

    page_widths.py [FOLDER]

No view may be wider than the window, and no text may stand one letter under the other. With a
folder, it saves a picture of each view there.
"""

import re
import subprocess
import sys

sys.dont_write_bytecode = True
import page_lab  # noqa: E402
from page_lab import container  # noqa: E402
from page_visit import CHANGING, Visit  # noqa: E402
from playwright.sync_api import expect  # noqa: E402
from rig.waiting import DEADLINE, check, wait  # noqa: E402

DOMAIN = "servers.second-floor.head-office.example"
NETWORK = "servers-on-the-second-floor"
GUEST = "customer-portal-frontend-staging-replica-with-a-long-name-07"
KEY = "branch-office-in-the-north"
IPV6 = "2001:db8:aaaa:bbbb:cccc:dddd:eeee:ffff"
NOTE = "https://wiki.example/" + "a-long-path-without-spaces/" * 6
SETTINGS = f"""\
[mapping."{DOMAIN}"]
networks = ["10.0.5.0/24", "2001:db8:aaaa:bbbb::/64"]
[network.{NETWORK}]
prefix = "10.0.5.0/24"
description = "{NOTE}"
"""
GUESTS = [
    container(101, GUEST, f"10.0.5.11/24,ip6={IPV6}/64", tags=f"{NETWORK};{KEY}"),
    container(102, f"{GUEST[:-1]}8", "10.0.5.11/24"),
]
# The path of each view, and something that it has to show.
VIEWS = {
    "": GUEST,
    "search?q=10.0.5": "Results for",
    "guests/101": IPV6,
    "guests/102": "10.0.5.11",
    "networks": NETWORK,
    "networks/10.0.5.0/24": "printer",
    "networks/2001:db8:aaaa:bbbb::/64": IPV6,
    "records": KEY,
    "activity": "printer",
    "cluster": "Leader",
    "plans": "Plans",
    "topology": "vmbr0",
}
WIDTHS = (360, 768, 1366)
# The texts that have fewer than six letters in a line, on three lines or more.
UPRIGHT = """() => {
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const found = [];
  for (let node; (node = texts.nextNode()); ) {
    const range = new Range();
    range.selectNodeContents(node);
    const lines = new Set([...range.getClientRects()].map(({ top }) => Math.round(top))).size;
    if (lines > 2 && node.data.trim().length < 6 * lines) found.push(node.data);
  }
  return found;
}"""


def fill(node) -> None:
    """Adds an entry, a record, an alias, and the record of another pipam with its mark."""
    node.ctl("address", "add", "10.0.5.30", "--name", f"printer-{NETWORK}", "--note", NOTE)
    node.ctl("record", "add", f"{GUEST[:-1]}9.{DOMAIN}", "TXT", NOTE, "--comment", NOTE)
    node.ctl("guest", "set", "101", "--alias", f"shop-{NETWORK}", "--link", NOTE)
    secret = re.search(r"[\w+/]{43}=", node.ctl("key", "add", KEY, "--for", "pipam"))[0]
    port = re.search(r'nameserver.listen = \["127.0.0.1:(\d+)', node.configuration.read_text())[1]
    mark = "heritage=pipam,cluster={0},seal={0}".format("5e68c0ed" * 4)
    update = (
        f"server 127.0.0.1 {port}\nkey hmac-sha256:{KEY} {secret}\nzone {DOMAIN}\n"
        f"update add till.{DOMAIN} 60 A 10.0.5.21\n"
        f'update add _pipam.a.till.{DOMAIN} 60 TXT "{mark}"\nsend\n'
    )
    subprocess.run(["nsupdate"], input=update, text=True, timeout=DEADLINE, check=True)


def main() -> None:
    expect.set_options(timeout=DEADLINE * 1000)
    with page_lab.Lab(GUESTS, SETTINGS) as lab, page_lab.chromium() as browser:
        visit = Visit(lab, browser)
        wait("the first name", lambda: IPV6 in visit.node.ctl("guest", "list"))
        fill(visit.node)
        page = visit.open(visit.ticket("ann@pve", CHANGING))
        faults = []
        for number, (path, text) in enumerate(VIEWS.items()):
            visit.go(page, path, text)
            for width in WIDTHS:
                page.set_viewport_size({"width": width, "height": 800})
                faults += [(path, width, text) for text in page.evaluate(UPRIGHT)]
                if page.evaluate("document.documentElement.scrollWidth") > width:
                    faults.append((path, width, "is wider than the window"))
                for folder in sys.argv[1:]:
                    page.screenshot(path=f"{folder}/{number}-{width}.png", full_page=True)
        visit.go(page, "records", KEY)
        check("every view can be read", faults, [])
        expect(page.locator("tbody tr").last).to_contain_text("_pipam.a.till")


if __name__ == "__main__":
    main()
