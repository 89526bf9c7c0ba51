#!/usr/bin/env python3
"""The IPv6 prefix of 40 guests changes, ten of them stopped; pipam also writes to PowerDNS.

    host_prefixes.py radvd | dnsmasq | flood

radvd reboots and leaves the old prefix out, also while pipam is stopped. dnsmasq loses its WAN and
deprecates the old prefix. The flood is of forged advertisements. The guests are network stacks of
the kernel, with a ULA beside the global prefix. Prints a line for each check.
"""

import json
import pathlib
import re
import signal
import subprocess
import sys
import threading
import time
import urllib.request

sys.dont_write_bytecode = True
import guest_frames  # noqa: E402
import home_lab  # noqa: E402
import host_lab  # noqa: E402
import powerdns  # noqa: E402
from home_lab import DOMAIN, LISTENING, ULA, Guest, Home  # noqa: E402
from home_network import advertisement  # noqa: E402
from rig.waiting import DEADLINE, becomes, check, stays  # noqa: E402

FIRST, SECOND, THIRD = (f"2001:db8:{night}:1" for night in "abc")
WITH_AGENT, WITHOUT_AGENT, DHCPV6, CONFIGURED = range(100, 104)
GUESTS, STOPPED, STOPPED_VM = range(100, 140), range(130, 140), 139
FIXED, LEASED = f"{FIRST}::53", f"{FIRST}::d6"
# Temporary addresses beside a lasting one that does not show the MAC address.
PRIVACY = "net.ipv6.conf.eth0.use_tempaddr=2 net.ipv6.conf.eth0.addr_gen_mode=3"
PROVIDER = """\
[dns.powerdns]
url = "{0}"
api_key = "{1}"
zones = ["{2}"]
auto_approve = true
delay = 1
"""
# Longer than the minute for which an address may be out of sight.
OUTAGE_SECONDS = 70
# Forged addresses run out both during the flood and after it.
FLOOD_SECONDS, FORGED_SECONDS = 20, 15
ADVERTISEMENTS, FLOOD_KILOBYTES = 100 * FLOOD_SECONDS, 30_000


class Site:
    """The guests, PowerDNS, and what both it and pipam should answer."""

    def __init__(self, home: Home):
        self.home = home
        self.provider = powerdns.PowerDNS(home.host.directory, "gsqlite3", [])
        becomes("PowerDNS runs", lambda: bool(self.provider.start()))
        self.call("", {"name": DOMAIN + ".", "kind": "Native"})
        self.settings = LISTENING + PROVIDER.format(self.provider.url, powerdns.KEY, DOMAIN)
        home.start_pipam(self.settings)
        self.guests = {vmid: self.start(vmid) for vmid in GUESTS}
        self.guests[DHCPV6].ip(f"address add {LEASED}/128 dev eth0 valid_lft 900 preferred_lft 900")
        self.guests[CONFIGURED].ip(f"address add {FIXED}/64 dev eth0")
        threading.Thread(target=self.run_guest_agent, daemon=True).start()
        self.follows("all have their names", FIRST)
        for vmid in STOPPED:
            self.guests[vmid].stop()
        becomes("ten are stopped", self.guests[STOPPED[-1]].status, "stopped")
        self.follows("they keep their names", FIRST)

    def start(self, vmid: int) -> Guest:
        if vmid == WITH_AGENT:
            guest = Guest(self.home, vmid, "qemu", agent="1").start(PRIVACY)
        elif vmid in (WITHOUT_AGENT, STOPPED_VM):
            guest = Guest(self.home, vmid, "qemu").start()
        else:
            ip6 = {DHCPV6: "dhcp", CONFIGURED: f"{FIXED}/64"}.get(vmid, "auto")
            guest = Guest(self.home, vmid, "lxc", [f"ip=dhcp,ip6={ip6}"])
            guest.start("" if ip6 == "auto" else "net.ipv6.conf.eth0.autoconf=0")
        guest.ip(f"address add {guest.address}/24 dev eth0")
        if guest.kind == "qemu":
            guest.talk(guest.address)
        return guest

    def run_guest_agent(self) -> None:
        """Updates the guest agent's answer whenever the kernel changes an address."""
        guest = self.guests[WITH_AGENT]
        monitor = subprocess.Popen(
            [*guest.inside, "ip", "monitor", "address"], stdout=subprocess.PIPE
        )
        guest.update_agent()
        while monitor.stdout.read1():
            guest.update_agent()
            time.sleep(0.1)

    def call(self, path: str, body=None) -> dict:
        request = urllib.request.Request(
            f"{self.provider.url}/api/v1/servers/localhost/zones{path}",
            body and json.dumps(body).encode(),
            {"X-API-Key": powerdns.KEY},
        )
        with urllib.request.urlopen(request, timeout=DEADLINE) as answer:
            return json.load(answer)

    def wanted(self, guest: Guest, prefix: str) -> set[str]:
        """The IPv6 addresses that a guest's name should have while this prefix is the link's."""
        if guest.vmid == CONFIGURED:
            return {FIXED}
        if guest.vmid == DHCPV6:
            return {LEASED} if prefix == FIRST else set()
        prefixes = (ULA, prefix) if guest.is_running or prefix == FIRST else (ULA,)
        if guest.vmid != WITH_AGENT:
            return {f"{one}:be24:ff:fe00:{guest.vmid:x}" for one in prefixes}
        lasting = re.findall(r"inet6 (\S+)/", guest.run("ip -6 address show -temporary"))
        return {next((a for a in lasting if a.startswith(one + ":")), one) for one in prefixes}

    def differences(self, prefix: str) -> list[str]:
        """What pipam and PowerDNS have too much (+) or lack (-). A brake ends the test."""
        if brakes := [one for one in self.home.problems() if "brake" in one["code"]]:
            sys.exit(f"a brake has tripped: {brakes}")
        rrsets = [one for one in self.call(f"/{DOMAIN}.")["rrsets"] if one["type"] in ("A", "AAAA")]
        lines = []
        for guest in self.guests.values():
            wanted = self.wanted(guest, prefix) | {guest.address}
            own = [one["records"] for one in rrsets if one["name"] == f"{guest.name}.{DOMAIN}."]
            for place, found in (
                ("pipam", {*guest.answer(), *guest.answer("AAAA")}),
                ("PowerDNS", {record["content"] for records in own for record in records}),
            ):
                signed = [f"{'+' if one in found else '-'}{one}" for one in sorted(found ^ wanted)]
                lines += [f"{guest.name} at {place}: {' '.join(signed)}"] if signed else []
        return lines

    def follows(self, what: str, prefix: str) -> None:
        becomes(what, lambda: self.differences(prefix), [])
        notices = [] if prefix == FIRST else ["guest_prefix_ended"]
        becomes(f"status has {' '.join(notices) or 'no notice'}", self.home.codes, notices)

    def is_unchanged(self, what: str, seconds: int) -> None:
        stays(what, lambda: self.differences(FIRST) + self.home.codes(), [], seconds)

    def is_deprecated(self, prefix: str) -> bool:
        return prefix in self.guests[WITHOUT_AGENT].run("ip -6 address show deprecated")


def radvd(home: Home) -> None:
    router = home.router
    router.radvd(ULA, FIRST)
    site = Site(home)
    router.kill("radvd", signal.SIGTERM)
    becomes("radvd's last advertisement deprecates the prefix", lambda: site.is_deprecated(FIRST))
    site.is_unchanged("a router that is down changes nothing", 5)
    router.radvd(ULA)
    site.is_unchanged("nor one that is back with only its ULA", 15)
    router.radvd(ULA, FIRST)
    becomes("the prefix is back", lambda: site.is_deprecated(FIRST), False)
    site.is_unchanged("nor does that", 3)
    router.radvd(ULA, SECOND)
    site.follows("names leave a prefix that is left out", SECOND)
    check("guests still prefer it", site.is_deprecated(FIRST), False)
    check("guest show has what ended", FIRST in site.guests[STOPPED[0]].show(), True)
    home.stop_pipam()
    router.radvd(ULA, THIRD)
    unheard = site.guests[WITHOUT_AGENT]
    becomes("guests take the next one", lambda: THIRD in unheard.run("ip address show -tentative"))
    home.start_pipam(site.settings)
    # Its check for duplicates has passed unheard, so it has to use the address.
    unheard.spawn("ping", f"busybox ping6 -q {THIRD}::1")
    site.follows("names follow a change that pipam has missed", THIRD)


def dnsmasq(home: Home) -> None:
    router = home.router
    router.ip(*(f"address add {prefix}::1/64 dev eth0 nodad" for prefix in (ULA, FIRST)))
    router.dnsmasq("--dhcp-range=::,constructor:eth0,ra-only,12h --ra-param=eth0,4,1800")
    site = Site(home)
    router.ip(f"address delete {FIRST}::1/64 dev eth0")
    becomes("dnsmasq deprecates the prefix", lambda: site.is_deprecated(FIRST))
    site.is_unchanged("the loss of the WAN changes nothing", OUTAGE_SECONDS)
    router.ip(f"address add {SECOND}::1/64 dev eth0 nodad")
    site.follows("names leave a deprecated prefix for its successor", SECOND)
    router.ip(f"address delete {SECOND}::1/64 dev eth0", f"address add {THIRD}::1/64 dev eth0")
    site.follows("also when both happen at once", THIRD)


def kilobytes(home: Home) -> int:
    """The memory of agent and observer."""
    paths = [pathlib.Path(f"/proc/{p.pid}/status") for p in (home.host.agent, home.host.observer)]
    return sum(int(re.search(r"RssAnon:\s+(\d+)", path.read_text())[1]) for path in paths)


def forge(port: guest_frames.Tap) -> None:
    """Deprecates the real prefixes, and advertises 1,000 others a second from 16 routers."""
    for number in range(ADVERTISEMENTS):
        prefixes = {f"2001:db8:f{number:03x}:{n:x}": FORGED_SECONDS for n in range(1, 11)}
        sender = f"02:00:00:00:66:{number % 16:02x}"
        port.send(advertisement(sender, {FIRST: 0, ULA: 0, **prefixes}, valid=FORGED_SECONDS))
        time.sleep(0.01)


def flood(home: Home) -> None:
    home.router.radvd(ULA, FIRST)
    site = Site(home)
    port = guest_frames.Tap("eno1")
    host_lab.ip("link set eno1 master vmbr0 up")
    index, memory = home.log_index(), kilobytes(home)
    watcher = host_lab.Watcher(["127.0.0.1"], pause=1)
    watcher.allowed = {f"{one.name}.{DOMAIN}": [[one.address]] for one in site.guests.values()}
    forger = threading.Thread(target=forge, args=[port], daemon=True)
    forger.start()
    configured = site.guests[CONFIGURED]
    stays("a configured address stays", lambda: configured.answer("AAAA"), [FIXED], FLOOD_SECONDS)
    forger.join()
    grown = kilobytes(home) - memory
    check(f"the flood took {grown} kB", grown < FLOOD_KILOBYTES, True)
    site.follows("names recover", FIRST)
    watcher.end()
    check("no IPv4 address was removed", watcher.wrong, [])
    # Each of 30 guests takes and drops two dozen forged addresses. How many of these changes share
    # an entry depends on timing, but the advertisements themselves must cost none.
    entries = home.log_index() - index
    check(f"flood and recovery took {entries} log entries", entries < ADVERTISEMENTS, True)
    home.router.radvd(ULA, SECOND)
    site.follows("a real change is still followed", SECOND)


if __name__ == "__main__":
    home_lab.run({"radvd": radvd, "dnsmasq": dnsmasq, "flood": flood})
