"""A user in Chromium before the page of a lab."""

import urllib.parse

import page_lab
from playwright.sync_api import Page, expect
from rig.waiting import DEADLINE

MARKUP = '<img src=x id=planted onerror="document.title=1">'
LOOKING = {"/": ["Sys.Audit"], "/vms": ["VM.Audit"]}
CHANGING = {"/": ["Sys.Audit", "Sys.Modify"], "/vms": ["VM.Audit"]}
CLIPBOARD = ["clipboard-read", "clipboard-write"]


class Visit:
    """The lab, and browsers that each have their own cookies."""

    def __init__(self, lab: page_lab.Lab, browser):
        self.lab, self.node, self.browser = lab, lab.nodes[0], browser
        self.complaints: list[str] = []

    def ticket(self, user: str, grants: dict, **more: int) -> str:
        return self.lab.proxmox.do("login", user=user, grants=grants, **more)

    def open(self, ticket: str = "", url: str = "") -> Page:
        context = self.browser.new_context(ignore_https_errors=True, permissions=CLIPBOARD)
        context.set_default_timeout(DEADLINE * 1000)
        page = context.new_page()
        page.on("pageerror", lambda error: self.complaints.append(str(error)))
        page.on("console", lambda line: "Policy" in line.text and self.complaints.append(line.text))
        page.on("request", lambda sent: "127.0.0.1" in sent.url or self.complaints.append(sent.url))
        if ticket:
            # As Proxmox's own page sets it.
            page.context.add_cookies(
                [
                    {
                        "name": "PVEAuthCookie",
                        "value": urllib.parse.quote(ticket),
                        "secure": True,
                        "domain": "127.0.0.1",
                        "path": "/",
                        "sameSite": "Lax",
                    }
                ]
            )
        page.goto(url or self.node.url)
        return page

    def go(self, page: Page, path: str, text: str) -> None:
        page.goto(f"{self.node.url}/#/{path}")
        expect(page.locator("main")).to_contain_text(text)

    def answers(self, name: str) -> list[str]:
        found = self.node.ask("record", "list", "--name", f"{name}.lab.example")
        return [one["data"] for one in found["records"]]

    def records(self) -> str:
        return self.node.ctl("zone", "show", "lab.example", "--zonefile")


def press(page: Page, name: str, inside: str = "main") -> None:
    page.locator(inside).get_by_role("button", name=name, exact=True).click()


def submit(page: Page, verb: str, fields: dict[str, str]) -> None:
    """Fills the open dialog's fields, by their labels, and presses one of its buttons."""
    for label, value in fields.items():
        control = page.locator("dialog").last.get_by_label(label, exact=True)
        (control.select_option if label == "Type" else control.fill)(value)
    page.locator("dialog").last.get_by_role("button", name=verb, exact=True).click()


def expect_outcome(page: Page, *texts: str) -> None:
    for text in texts:
        expect(page.locator("#outcome")).to_contain_text(text)
