#!/usr/bin/env python3
"""No name keeps a dead IPv6 address, and the brake lets ordinary work pass.

One installation that `pipamctl setup` has made. The routers are dnsmasq and radvd; the VMs run
systemd-networkd and dhcpcd, the containers udhcpc. Prints a line for each check.
"""

import concurrent.futures
import sys
import time
import traceback

sys.dont_write_bytecode = True
import host_lab  # noqa: E402
from home_lab import DOMAIN, ULA, Guest  # noqa: E402
from installed_home import InstalledHome, Machine, installed_home  # noqa: E402
from rig.commands import ANY_STATUS  # noqa: E402
from rig.errors import TIMED_OUT, WaitTimedOut  # noqa: E402
from rig.waiting import becomes, check, stays  # noqa: E402

# The numbers of the bridges. Only the last one's network has no domain.
DUAL, PLAIN, SLOW, EXPIRING, LATE, UNMAPPED = range(6)
GLOBAL, SLOW_PREFIX, SHORT_PREFIX = (f"2001:db8:{number}:1" for number in "abc")
OTHER_ULA = "fd12:3456:789a:2"
CLIENTS = ("networkd", "dhcpcd")
VALID_SECONDS = 30
# Longer than the minute for which an address may be out of sight.
OUTAGE_SECONDS = 70


def four(bridge: int, vmid: int) -> str:
    return f"192.168.{bridge + 1}.{vmid}"


def serve(home: InstalledHome, bridge: int, more: str = "") -> None:
    """Starts dnsmasq, which has an address for each guest, and on the first bridge two."""
    hosts = (
        f"--dhcp-host={host_lab.mac(vmid)},{four(bridge, vmid)}"
        + f",[{ULA}::{vmid}]" * (bridge == DUAL)
        for vmid in range(100, 180)
    )
    home.routers[bridge].dnsmasq(
        f"--dhcp-authoritative --no-ping --dhcp-range={four(bridge, 0)},static,1h {more} "
        + " ".join(hosts)
    )


def start_routers(home: InstalledHome) -> None:
    router = home.routers[DUAL]
    router.ip(*(f"address add {one}::1/64 dev eth0 nodad" for one in (GLOBAL, ULA)))
    # dnsmasq gives up on an interface without a link-local address.
    becomes("the router is up", lambda: "fe80" in router.run("ip address show -tentative"))
    ranges = f"--dhcp-range={GLOBAL}::,ra-only --dhcp-range={ULA}::1000,{ULA}::2000,64,1h"
    serve(home, DUAL, f"--enable-ra --ra-param=eth0,4,1800 {ranges}")
    for bridge in (PLAIN, SLOW, EXPIRING, LATE, UNMAPPED):
        serve(home, bridge)
    home.routers[SLOW].radvd(SLOW_PREFIX)
    home.routers[EXPIRING].radvd(SHORT_PREFIX, valid=VALID_SECONDS)
    home.routers[UNMAPPED].radvd(OTHER_ULA)


def container(home: InstalledHome, vmid: int, bridge: int, options: str = "ip=dhcp") -> Guest:
    return Guest(home, vmid, "lxc", [options], f"vmbr{bridge}").start()


def ipv6(guest: Guest):
    return lambda: guest.answer("AAAA")


def dual(home: InstalledHome, vmid: int, client: str) -> tuple[Machine, str, str]:
    """A VM with its name for a lease, an address of its own making, and a DHCPv6 lease."""
    machine = Machine(home, vmid, client).boot()
    own, leased = machine.own(GLOBAL), f"{ULA}::{vmid}"
    becomes(f"{client}: SLAAC and DHCPv6 give AAAA records", ipv6(machine), [own, leased])
    becomes("and the lease a PTR record", lambda: home.dns.reverse(leased), [f"g{vmid}.{DOMAIN}."])
    return machine, own, leased


def another_address(home: InstalledHome, vmid: int, client: str) -> None:
    machine, own, leased = dual(home, vmid, client)
    machine.boot("private")
    becomes(f"{client}: a reboot with another address ends the old one", ipv6(machine), [leased])
    check("guest show says why", "no longer answers" in machine.show(), True)
    machine.boot()
    becomes(f"{client}: it returns when it is heard", ipv6(machine), [own, leased])


def switched_off(home: InstalledHome, vmid: int, client: str) -> None:
    machine, _, leased = dual(home, vmid, client)
    machine.boot("off")
    becomes(f"{client}: without IPv6, both records go", ipv6(machine), [])
    check("and the PTR record", home.dns.reverse(leased), [])
    check("the A record stays", (machine.answer(), machine.notices()), ([four(DUAL, vmid)], []))


def moved(home: InstalledHome, vmid: int, client: str) -> None:
    machine, own, leased = dual(home, vmid, client)
    for bridge, wanted in ((PLAIN, []), (DUAL, [own, leased])):
        machine.bridge = f"vmbr{bridge}"
        host_lab.ip(f"link set tap{vmid}i0 master {machine.bridge}")
        machine.set_nics("")
        if bridge == DUAL:
            machine.boot()
        becomes(f"{client}: IPv6 follows a move to {machine.bridge}", ipv6(machine), wanted)
        stays("and stays so", ipv6(machine), wanted, 10)
        check("the VM has its address on either", machine.has(own), True)


def slow_router(home: InstalledHome) -> None:
    machines = [Machine(home, 110 + n, one, f"vmbr{SLOW}").boot() for n, one in enumerate(CLIENTS)]
    wanted = [[one.own(SLOW_PREFIX)] for one in machines]

    def answers() -> list:
        return [one.answer("AAAA") for one in machines]

    becomes("two VMs have addresses from radvd", answers, wanted)
    home.routers[SLOW].kill("radvd")
    for machine in machines:
        machine.boot()
    stays("a reboot before a slow router changes nothing", answers, wanted, 12)
    check("they have no address yet", any(one.has(one.own(SLOW_PREFIX)) for one in machines), False)
    home.routers[SLOW].radvd(SLOW_PREFIX)
    stays("nor does its advertisement", answers, wanted, 25)


def expiring_guests(home: InstalledHome) -> list[Guest]:
    """A stopped container and a running one with SLAAC, and one with a fixed address."""
    guests = [container(home, vmid, EXPIRING) for vmid in (112, 113, 114)]
    guests[2].run("sysctl -w net.ipv6.conf.eth0.autoconf=0")
    guests[2].ip(
        "address flush dev eth0 scope global", f"address add {SHORT_PREFIX}::53/64 dev eth0"
    )
    for guest in guests:
        guest.lease()
        becomes(f"{guest.name} has IPv6", lambda guest=guest: len(guest.answer("AAAA")), 1)
    guests[0].stop()
    becomes("one is stopped", guests[0].status, "stopped")
    return guests


def prefix_expires(home: InstalledHome, guests: list[Guest]) -> None:
    def counts() -> list[int]:
        return [len(guest.answer("AAAA")) for guest in guests]

    home.host.run("systemctl stop pipam-observer")
    stays("time in which nobody listens ends no prefix", counts, [1, 1, 1], VALID_SECONDS + 5)
    home.routers[EXPIRING].kill("radvd")
    home.host.run("systemctl start pipam-observer")
    stays("its valid time begins anew", lambda: counts()[0], 1, VALID_SECONDS - 10)
    becomes("then it ends, but for what a guest reports", counts, [0, 0, 1])
    home.routers[EXPIRING].radvd(SHORT_PREFIX, valid=VALID_SECONDS)
    becomes("and returns with the router", counts, [1, 1, 1])


def no_a_record(home: InstalledHome) -> None:
    guest, meant = container(home, 115, UNMAPPED), container(home, 116, UNMAPPED, "ip6=auto")
    becomes("a ULA does not hide a missing lease", guest.notices, ["guest_dhcp_unanswered"])
    guest.lease()
    becomes("nor a network without a domain", guest.notices, ["network_unmapped"])
    becomes("a guest may be IPv6-only", lambda: len(meant.answer("AAAA")), 1)
    check("without a notice", meant.notices(), [])
    guest.stop()


def full_name(home: InstalledHome) -> None:
    name = f"db.prod.{DOMAIN}"
    guest = Guest(home, 117, "qemu", name=name).start()
    guest.lease()
    command = home.remedy("guest_name_withheld", r"pipamctl guest set [^;]*")
    check("guest show has the same command", command in guest.show(), True)
    home.type(command)
    becomes("it gives a VM its full name", lambda: home.dns.resolve(name), [four(DUAL, 117)])


def only_replies(home: InstalledHome, guest: Guest) -> None:
    home.routers[PLAIN].run(f"busybox arping -f -w 60 -I eth0 {four(PLAIN, guest.vmid)}")
    becomes("a VM that leased before setup replies", guest.notices, ["guest_address_refused"])
    advice = [one for one in home.problems() if guest.name in one["message"]]
    check("no advice pins its address", "guest set" in str(advice) or "action" in advice[0], False)
    guest.renew()
    becomes("its renewal names it", guest.answer, [four(PLAIN, guest.vmid)])


def many_move(home: InstalledHome) -> None:
    """Containers with fixed addresses, and with DHCP and SLAAC, go to a bridge without IPv6."""

    def start(guest: Guest, bridge: int) -> None:
        own = f"{four(bridge, guest.vmid)}/24"
        six = [f"{GLOBAL}::{guest.vmid}/64"] * (bridge == DUAL)
        guest.bridge = f"vmbr{bridge}"
        if guest.vmid % 2:
            guest.set_nics("ip=dhcp,ip6=auto")
            guest.start().lease()
        else:
            guest.set_nics(",ip6=".join([f"ip={own}", *six]))
            guest.start("net.ipv6.conf.eth0.autoconf=0")
            guest.ip(*(f"address add {one} dev eth0" for one in (own, *six)))

    guests = [Guest(home, vmid, "lxc") for vmid in range(120, 136)]
    for guest in guests:
        start(guest, DUAL)
    becomes("16 containers have IPv6", lambda: all(one.answer("AAAA") for one in guests))
    for guest in guests:
        guest.stop()
        becomes(f"{guest.name} is stopped", guest.status, "stopped")
        start(guest, PLAIN)
    wanted = [([four(PLAIN, one.vmid)], []) for one in guests]
    becomes("names follow", lambda: [(one.answer(), one.answer("AAAA")) for one in guests], wanted)
    check("without the brake", "zone_brake" in home.codes(), False)


def power_cut(home: InstalledHome) -> None:
    guests = [container(home, vmid, LATE) for vmid in range(140, 153)]
    for guest in guests:
        guest.lease()
    wanted = [[four(LATE, one.vmid)] for one in guests]

    def answers() -> list:
        return [one.answer() for one in guests]

    becomes("13 containers have leases", answers, wanted)
    for guest in guests:
        guest.stop()
    becomes("the power is off", guests[-1].status, "stopped")
    for guest in guests:
        guest.start()
        time.sleep(1)
    stays("they start in turn, before their router", answers, wanted, OUTAGE_SECONDS)
    becomes("the brake holds them", lambda: "zone_brake" in home.codes())
    for guest in guests:
        guest.lease()
        stays(f"{guest.name} is back", answers, wanted, 0.5)
    becomes("no problem is left", home.codes, [])
    for guest in guests[:5]:
        guest.stop()
        guest.set_nics(f"ip=192.168.5.{guest.vmid + 50}/24")
    wanted[:5] = [[f"192.168.5.{one.vmid + 50}"] for one in guests[:5]]
    becomes("and the hour is free for five other changes", answers, wanted)


def together(*steps: tuple) -> None:
    with concurrent.futures.ThreadPoolExecutor(len(steps)) as pool:
        for future in [pool.submit(*step) for step in steps]:
            future.result()


def live(home: InstalledHome) -> None:
    start_routers(home)
    first, early = container(home, 100, PLAIN), Guest(home, 101, "qemu", bridge="vmbr1").start()
    for guest in (first, early):
        guest.lease()
    networks = [f"{four(bridge, 0)}/24" for bridge in range(UNMAPPED)]
    home.set_up(*networks, f"{ULA}::/64", f"{OTHER_ULA}::/64")
    only_replies(home, early)
    stories = [(s, one) for s in (another_address, switched_off, moved) for one in CLIENTS]
    together(
        *((story, home, 102 + n, client) for n, (story, client) in enumerate(stories)),
        *((story, home) for story in (slow_router, no_a_record, full_name, many_move)),
    )
    prefix_expires(home, expiring_guests(home))
    power_cut(home)


def main() -> None:
    host_lab.enter()
    with installed_home(UNMAPPED + 1) as home:
        try:
            live(home)
        except Exception as error:
            print(home.host.run("pipamctl status", status=ANY_STATUS), home.host.log()[-3000:])
            traceback.print_exc()
            sys.exit(TIMED_OUT if isinstance(error, WaitTimedOut) else 1)


if __name__ == "__main__":
    main()
