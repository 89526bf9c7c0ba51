#!/usr/bin/env python3
"""A scan from the page, in Chromium, finds a silent device, which is then named and moved.
The hardware database and a router with dnsmasq tell which device is the printer.

    page_scan.py

All in network namespaces of its own. Ends with 1 if a check fails.
"""

import pathlib
import signal
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
import host_lab  # noqa: E402
import page_lab  # noqa: E402
from host_devices import Device  # noqa: E402
from host_lab import LOCAL, ip  # noqa: E402
from page_lab import PROGRAMS  # noqa: E402
from page_visit import expect_outcome, press, submit  # noqa: E402
from playwright.sync_api import Page, expect  # noqa: E402
from rig.waiting import DEADLINE, check, wait  # noqa: E402

PORT = 8053
PRINTER = "brn30055c123456.lab.example"
CONFIGURATION = """\
nameserver.listen = ["127.0.0.1:5300"]
[cluster]
directory = "{folder}/common"
node = "pve1"
listen = ["127.0.0.1:4553"]
[listening]
devices = true
[web]
enabled = true
listen = "127.0.0.1:{port}"
socket = "{folder}/web.sock"
[mapping."lab.example"]
networks = ["10.20.0.0/24"]
"""


def start_host(folder: pathlib.Path) -> tuple[host_lab.Host, subprocess.Popen]:
    """A host whose bridge leads to the switch br0, and its page's server."""
    (folder / "common").mkdir(mode=0o700)
    # A link gets its link-local address a moment later. Chromium takes that for another network,
    # and drops the requests that are under way (ERR_NETWORK_CHANGED).
    pathlib.Path("/proc/sys/net/ipv6/conf/default/disable_ipv6").write_text("1")
    ip(
        "link add br0 up type bridge forward_delay 0",
        "link add vmbr0 up type bridge forward_delay 0",
        "link add eth0 type veth peer name port",
        "link set eth0 master vmbr0 up",
        "link set port master br0 up",
        "address add 10.20.0.2/24 dev vmbr0",
        "route add default via 10.20.0.1",
    )
    host = host_lab.Host("pve1", folder / "pve1", None)
    host.configure(CONFIGURATION.format(folder=folder, port=PORT))
    host.files.tell()
    host.start_observer()
    place = ("--directory", folder / "web")
    for words in (("enroll",), ("web", "prepare", *place)):
        subprocess.run([PROGRAMS / "pipam", *words, "--config", host.configuration], check=True)
    host.start_agent()
    page = page_lab.page_folder(PROGRAMS)
    server = host.start("pipam", "web", "serve", *place, "--page", page)
    wait("the host's address", lambda: "pve1" in host.ctl("search", "10.20.0.2"))
    wait("the page's server", lambda: page_lab.is_listening(PORT))
    return host, server


def start_router(folder: pathlib.Path) -> subprocess.Popen:
    """Its leases name the printer and a phone. A third device has markup for a name."""
    router = Device("10.20.0.1/24")
    leases = ""
    for address, mac, name in (
        ("10.20.0.57", "30:05:5c:12:34:56", "BRN30055C123456"),
        ("10.20.0.133", "da:11:22:33:44:55", "pixel-8"),
        ("10.20.0.134", "da:11:22:33:44:56", "*"),
    ):
        Device(f"{address}/24", own=mac)
        leases += f"0 {mac} {address} {name} *\n"
    (folder / "leases").write_text(leases)
    command = (
        f"ip netns exec {router.name} dnsmasq -k -C /dev/null --user=root --pid-file= --no-resolv "
        f"--no-hosts --bogus-priv --domain=lan --dhcp-range=10.20.0.50,10.20.0.150 --log-queries "
        f"--dhcp-leasefile={folder}/leases --log-facility={folder}/router.log "
        "--ptr-record=134.0.20.10.in-addr.arpa,<b>bold.lan"
    )
    (folder / "router.log").touch()
    process = subprocess.Popen(command.split())
    wait("the router", lambda: "started" in (folder / "router.log").read_text())
    return process


def scan_from_a_search(page: Page) -> None:
    page.get_by_role("searchbox").fill("brother")
    expect(page.locator("main")).to_contain_text("Nothing matches")
    press(page, "Scan 10.20.0.0/24")
    submit(page, "Scan", {})
    expect_outcome(page, "254 of 254")
    expect(page.locator("main")).to_contain_text("10.20.0.57")
    check("a search finds it after its scan", page.locator("main .offer").count(), 0)
    page.go_back()
    expect(page.locator("#outcome")).to_be_empty()


def name_by_maker(page: Page) -> None:
    expect_outcome(page, "private address", "pixel-8", "<b>bold")
    expect(page.locator("main")).to_contain_text("private address · pixel-8")
    check("the router's name is not published", LOCAL.resolve(PRINTER), [])
    page.locator("#outcome tr", has_text="Brother").get_by_role("button", name="Name it").click()
    submit(page, "Add entry", {})
    wait("two clicks name the printer", lambda: LOCAL.resolve(PRINTER) == ["10.20.0.57"])


def named_devices(page: Page, host: host_lab.Host) -> None:
    """The printer has an entry, the phone a record of a key, and the third device no name."""
    lease = host.configuration.with_name("lease.zone")
    lease.write_text(f"phone 60 IN A 10.20.0.133\nphone 60 IN TXT 31{0:032}\n")
    host.ctl("key", "add", "router", "--for", "kea")
    host.ctl("zone", "import", str(lease), "--merge", "--zone", "lab.example", "--key", "router")
    press(page, "Scan")
    submit(page, "Scan", {})
    expect_outcome(page, "254 of 254", PRINTER, "phone.lab.example")
    for address, offered in (("57", ["Edit"]), ("133", []), ("134", ["Name it"])):
        row = page.locator("#outcome tr", has_text=f"10.20.0.{address}")
        texts = row.locator(".button").all_inner_texts()
        check(f"a scan offers {offered} for 10.20.0.{address}", texts, offered)
    press(page, "Edit 10.20.0.57", "#outcome")
    expect(page.locator("dialog h2")).to_have_text(f"Edit {PRINTER}")
    press(page, "Cancel", "dialog")
    press(page, "Dismiss", "#outcome")
    row = page.locator("main tr", has_text="phone.lab.example")
    expect(row).to_contain_text("Device")
    expect(row).not_to_contain_text("Name it")
    press(page, "Remove 10.20.0.133")
    submit(page, "Remove", {})
    expect_outcome(page, "phone.lab.example A is removed")
    expect(page.get_by_role("button", name="Name it 10.20.0.133")).to_be_visible()


def hints_in_commands(host: host_lab.Host, router: subprocess.Popen) -> None:
    for text, address in (("brother", "10.20.0.57"), ("PIXEL", "10.20.0.133")):
        rows = host.ask("search", text)["addresses"]
        check(f"search finds {text}", [row["address"] for row in rows], [address])
    router.send_signal(signal.SIGSTOP)
    for command in (
        "network scan 10.20.0.0/24",
        "network show 10.20.0.0/24",
        "address list",
        "address list --csv",
    ):
        usual = host.ctl(*command.split())
        chosen = host.ctl(*command.split(), "--columns", "vendor,reported-name")
        found = ["Brother" in usual, "Brother" in chosen, "BRN30055C123456" in chosen]
        check(f"{command}: a pipe gets hints on request", found, [False, True, True])


def main() -> None:
    host_lab.enter()
    expect.set_options(timeout=DEADLINE * 1000)
    folder = tempfile.TemporaryDirectory(prefix="pipam-scan-")
    host, server = start_host(pathlib.Path(folder.name))
    printer = Device("10.20.0.180/24")
    router, log = start_router(pathlib.Path(folder.name)), pathlib.Path(folder.name, "router.log")
    with folder, page_lab.chromium() as browser:
        page = browser.new_page(ignore_https_errors=True)
        page.set_default_timeout(DEADLINE * 1000)
        page.goto(host.ctl("web").strip())
        page.get_by_role("link", name="Networks").click()
        page.get_by_role("link", name="10.20.0.0/24").click()
        check("the router is not asked unprompted", "query[" in log.read_text(), False)
        scan_from_a_search(page)
        press(page, "Scan")
        submit(page, "Scan", {})
        expect_outcome(page, "254 of 254", printer.mac)
        name_by_maker(page)
        named_devices(page, host)
        press(page, f"10.20.0.180: Device {printer.mac}")
        submit(page, "Add entry", {"Name": "printer"})
        expect_outcome(page, "printer.lab.example A")
        found = host.ctl("search", "printer", "--json")
        check("a device is found, and named with its MAC address", printer.mac in found, True)
        press(page, "Edit 10.20.0.180")
        submit(page, "Save", {"Aliases": "scanner, fax", "Address": "10.20.0.120"})
        expect_outcome(page, "fax.lab.example CNAME")
        press(page, "Edit 10.20.0.120")
        submit(page, "Save", {"Aliases": "scanner.lab.example, copier"})
        expect_outcome(page, "copier.lab.example CNAME", "fax.lab.example CNAME")
        # The device is still at its former address.
        page.get_by_role("link", name="Guests").first.click()
        press(page, "Move it")
        submit(page, "Move", {})
        expect_outcome(page, "It is at 10.20.0.180")
        hints_in_commands(host, router)
        router.kill()
        for process in (server, host.agent, host.observer):
            host_lab.end(process)


if __name__ == "__main__":
    main()
