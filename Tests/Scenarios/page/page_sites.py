#!/usr/bin/env python3
"""The page of a site that has joined, in Chromium. Home has a guest 101 called web1 on a host pve1
too, and each link and edit has to mean the right one.

    page_sites.py

All in namespaces of its own. Ends with 1 if a check fails.
"""

import os
import pathlib
import sys
import tempfile

sys.dont_write_bytecode = True
import cluster_network  # noqa: E402
import host_lab  # noqa: E402
from page_lab import chromium  # noqa: E402
from page_visit import expect_outcome, press, submit  # noqa: E402
from playwright.sync_api import Page, expect  # noqa: E402
from problem_hosts import Host  # noqa: E402
from problem_lab import DOMAIN, NETWORK, Lab, visible  # noqa: E402
from rig.waiting import DEADLINE, becomes, check, wait  # noqa: E402
from site_lab import Installation  # noqa: E402

BOTH = ["#/guests/office:101", "#/guests/shop:101"]


def go(page: Page, path: str, heading: str) -> None:
    page.evaluate("(path) => (location.hash = `#/${path}`)", path)
    expect(page.locator("h1")).to_contain_text(heading)


def guest_links(page: Page) -> list[str]:
    links = page.locator("main a[href^='#/guests/'][href$='101']")
    return sorted(set(links.evaluate_all("(all) => all.map((one) => one.hash)")))


def lists(page: Page) -> None:
    rows = page.locator(".dense tbody tr", has_text="CT 101")
    expect(rows.locator("td:nth-child(2)")).to_have_text(["office", "shop"])
    expect(rows.filter(has_text="Console")).to_contain_text("shop")
    page.get_by_label("Site", exact=True).select_option("office")
    expect(rows.locator("td:nth-child(2)")).to_have_text(["office"])
    page.get_by_role("link", name="shop:pve1").click()
    expect(rows.locator("td:nth-child(2)")).to_have_text(["shop"])
    for path, heading in (
        ("search?q=101", "Results"),
        ("topology", "Topology"),
        (f"networks/{NETWORK}", NETWORK),
    ):
        go(page, path, heading)
        check(f"{path} leads to both guests", guest_links(page), BOTH)
    press(page, "10.0.5.1: Guest web1 (office:101)")
    expect(page.locator(".title")).to_contain_text("Container office:101")


def edits(page: Page, host: Host) -> None:
    """Of home's guest, which a bare VMID does not mean here."""
    press(page, "Rename")
    submit(page, "Rename", {"Name": "till"})
    expect_outcome(page, "web1 (office:101) is named till")
    becomes("it is renamed", lambda: host.dns.resolve(f"till.{DOMAIN}"), ["10.0.5.1"])
    press(page, "Undo guest office:101")
    submit(page, "Undo", {})
    expect_outcome(page, "It is undone")
    press(page, "Hide")
    submit(page, "Hide", {})
    expect(page.locator("main")).to_contain_text("Guest office:101 (web1) was hidden")
    guests = host.get("/v1/guests")["guests"]
    check("only it is hidden", [one["site"] for one in guests if one.get("is_hidden")], ["office"])


def history(page: Page, host: Host) -> None:
    host.run("pipamctl guest hide 101")
    go(page, "activity", "Activity")
    expect(page.locator("main")).to_contain_text("The site shop was added")
    # This one was stored before the sites had names.
    expect(page.locator("main")).to_contain_text("Guest office:101 (web1) appeared on office:pve1")
    expect(page.locator("main p", has_text="was hidden")).to_have_count(2)
    check("the history leads to both guests", guest_links(page), BOTH)


def joined_host(folder: pathlib.Path) -> Host:
    lab = Lab(folder, visible(host_lab.PROGRAMS, folder / "programs"), None, 1)
    lab.start()
    lab.set_up()
    shop = Installation(lab, "shop")
    shop.start()
    shop.host.configure({"web": {"enabled": True}})
    shop.join(lab.leader)
    shop.host.run("systemctl start pipam-web")
    wait("the page's server", lambda: shop.host.run("curl --insecure https://127.0.0.1:8053/"))
    wait("the guest's new name", lambda: shop.host.dns.resolve(f"web1-shop.{DOMAIN}"))
    return shop.host


def main(folder: pathlib.Path) -> None:
    expect.set_options(timeout=DEADLINE * 1000)
    # Chromium takes a link's late link-local address for another network, and drops its requests.
    pathlib.Path("/proc/sys/net/ipv6/conf/default/disable_ipv6").write_text("1")
    host = joined_host(folder)
    with chromium({host.address: host.address}) as browser:
        page = browser.new_page(ignore_https_errors=True)
        page.set_default_timeout(DEADLINE * 1000)
        errors: list[Exception] = []
        page.on("pageerror", lambda error: errors.append(error))
        page.goto(host.run("pipamctl web").strip())
        lists(page)
        edits(page, host)
        history(page, host)
        check("no error in a script", errors, [])


if __name__ == "__main__":
    host_lab.enter()
    os.umask(0o022)
    with tempfile.TemporaryDirectory(prefix="pp") as directory:
        # The lab mounts the programs in it, which must not be deleted with the folder.
        cluster_network.run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", directory)
        try:
            main(pathlib.Path(directory))
        finally:
            cluster_network.run("umount", "--lazy", directory)
