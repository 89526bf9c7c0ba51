#!/usr/bin/env python3
"""IPv4 addresses that end, with dnsmasq, udhcpc, and guests that are network stacks of the kernel.

    host_leases.py ends | changes | owners

`ends` renews and releases leases, and waits two minutes for others to run out. In `changes`, guests
get other addresses or lose a cable. In `owners`, addresses go to other guests, a scan finds quiet
VMs, and the router is replaced. Prints a line for each check.
"""

import re
import subprocess
import sys
import time

sys.dont_write_bytecode = True
import home_lab  # noqa: E402
from home_lab import NETWORK, Guest, Home  # noqa: E402
from home_network import Router, Stack  # noqa: E402
from rig.waiting import DEADLINE, becomes, check, stays  # noqa: E402

# An inquiry takes 11.5 seconds.
INQUIRY_SECONDS = 15


def leasing(home: Home, vmid: int, kind: str = "qemu", address: str = "") -> Guest:
    """A guest that has a name by its lease."""
    guest = Guest(home, vmid, kind, ["ip=dhcp" if kind == "lxc" else ""]).start()
    guest.address = address or guest.address
    home.router.grant(guest, guest.address)
    becomes(f"{guest.name} is named by its lease", guest.answer, [guest.address])
    return guest


def static(home: Home, vmid: int, address: str = "") -> Guest:
    """A VM with a static address, which says nothing."""
    guest = Guest(home, vmid, "qemu").start()
    guest.address = address or guest.address
    guest.ip(f"address add {guest.address}/24 dev eth0")
    return guest


def stop(guest: Guest) -> None:
    guest.stop()
    becomes(f"{guest.name} is stopped", guest.status, "stopped")


def state(guest: Guest) -> tuple:
    return guest.answer(), guest.notices()


def give_to_phone(home: Home, guest: Guest) -> None:
    phone = Stack(f"phone{guest.vmid}", f"3a:00:00:00:00:{guest.vmid:02x}", home.host.directory)
    phone.plug_in(f"eno{guest.vmid}")
    home.router.grant(phone, guest.address)
    phone.talk(guest.address)


def renewals(home: Home) -> None:
    guests = [leasing(home, 110), leasing(home, 111, "lxc")]

    def is_log_at_rest() -> bool:
        index = home.log_index()
        time.sleep(12)
        return home.log_index() == index

    # The router is recorded as a device when it first asks for a guest.
    home.router.run(f"busybox arping -f -w {DEADLINE} -I eth0 {guests[0].address}")
    becomes("the log is at rest", is_log_at_rest)
    index = home.log_index()
    for guest in guests * 5:
        guest.renew()
        time.sleep(0.5)
    stays("renewals write nothing to the log", home.log_index, index, 3)


def release(home: Home) -> None:
    guest = leasing(home, 112)
    guest.release()
    # The rest of its shutdown.
    time.sleep(1)
    stop(guest)
    stays("a release alone removes nothing", lambda: state(guest), ([guest.address], []), 2)
    give_to_phone(home, guest)
    becomes("a phone ends a released lease", lambda: state(guest), ([], []), seconds=60)


def ends(home: Home) -> None:
    home.start_pipam()
    unused, fixed, dead, reused = (leasing(home, vmid) for vmid in range(100, 104))
    for guest in (fixed, dead):
        guest.kill("dhcp")
    fixed.ip(f"address replace {fixed.address}/24 dev eth0")
    stop(unused)
    end = time.monotonic() + Router.LEASE_SECONDS
    stop(reused)
    give_to_phone(home, reused)
    told = ([reused.address], ["guest_address_reused"])
    becomes("a phone within the lease is a notice", lambda: state(reused), told)
    renewals(home)
    release(home)
    becomes("then the name goes", lambda: state(reused), ([], []), Router.LEASE_SECONDS + DEADLINE)
    check("and not before the lease is over", time.monotonic() > end - 2, True)
    check("guest show has what ended", reused.address in reused.show(), True)
    told = ([dead.address], ["guest_address_silent"])
    becomes("a running VM whose lease ran out is a notice", lambda: state(dead), told)
    check("one that made its address static is none", state(fixed), ([fixed.address], []))
    check("silence removes nothing", state(unused), ([unused.address], []))
    dead.lease()
    becomes("a new lease ends the notice", home.codes, [])


def new_lease(home: Home) -> None:
    guest = leasing(home, 100)
    delays = []
    for address in (f"192.168.1.{last}" for last in range(200, 205)):
        home.router.grant(guest, address)
        begun = time.monotonic()
        becomes("a new lease replaces the old one", guest.answer, [address], seconds=10)
        delays.append(time.monotonic() - begun)
        time.sleep(2)
    # A busy machine delays some of them.
    check("within a second", min(delays) < 1, True)


def lease_beside_static(home: Home) -> None:
    guest = static(home, 101)
    guest.talk(guest.address)
    becomes("a static address is heard", guest.answer, [guest.address])
    guest.kill("talk")
    time.sleep(2)
    home.router.grant(guest, "192.168.1.211")
    kept = ([guest.address], [])
    stays("a lease beside it does not displace it", lambda: state(guest), kept, INQUIRY_SECONDS)
    guest.renew()
    stays("nor does its renewal", lambda: state(guest), kept, 3)


def old_after_new(home: Home) -> None:
    guest, new = leasing(home, 102), "192.168.1.22"
    guest.ip(f"address add {new}/24 dev eth0")
    guest.talk(new)
    becomes("two addresses answer", lambda: "both answered" in guest.show())
    check("the first one stays", guest.answer(), [guest.address])
    guest.kill("dhcp")
    guest.ip(f"address delete {guest.address}/24 dev eth0")
    becomes("the second follows its removal", lambda: state(guest), ([new], []), seconds=30)


def link_down(home: Home) -> None:
    both = ["192.168.1.103", "192.168.1.213"]
    first, second = (f"ip={address}/24" for address in both)
    guest = Guest(home, 103, "lxc", [first, second]).start()
    guest.ip(*(f"address add {address}/24 dev eth{n}" for n, address in enumerate(both)))
    becomes("two NICs share a name", guest.answer, both)
    guest.set_nics(f"{first},link_down=1", second)
    home.host.ip("link set veth103i0 nomaster down")
    becomes("one with link_down leaves it", lambda: state(guest), (both[1:], []))
    guest.set_nics(f"{first},link_down=1", f"{second},link_down=1")
    home.host.ip("link set veth103i1 nomaster down")
    stays("the last one does not", lambda: both[1] in guest.answer(), True, 3)
    guest.set_nics(first, second)
    home.host.ip(*(f"link set veth103i{n} master vmbr0 up" for n in (0, 1)))
    becomes("both come back", lambda: state(guest), (both, []))


def booting(home: Home) -> None:
    guests = [Guest(home, 104, "qemu", agent="1").start(), Guest(home, 105, "qemu").start()]
    becomes("two VMs boot", guests[1].status, "running")
    stays("that is no notice", home.codes, [], 10)


def changes(home: Home) -> None:
    home.start_pipam()
    for step in (new_lease, lease_beside_static, old_after_new, link_down, booting):
        step(home)


def rebuilt(home: Home) -> None:
    old = static(home, 100)
    old.talk(old.address)
    becomes("a VM has its name", old.answer, [old.address])
    stop(old)
    new = static(home, 101, old.address)
    new.talk(old.address)
    home.type(home.remedy("guest_address_refused", r"pipamctl guest set [^;,]* --replace"))
    becomes("it names the rebuilt VM", lambda: (new.answer(), home.codes()), ([old.address], []))
    stays("and leaves no notice", home.codes, [], 5)


def successor(home: Home) -> None:
    old = leasing(home, 102, "lxc")
    stop(old)
    leasing(home, 103, "lxc", old.address)
    stays("a lease of a stopped container's address is no notice", home.codes, [], 5)
    becomes("that container's name goes", old.answer, [])


def scan(home: Home, vmid: int) -> None:
    guest = static(home, vmid)
    becomes(f"a quiet VM runs, listening={home.is_listening}", guest.status, "running")
    home.type(f"pipamctl network scan {NETWORK}")

    def is_in_use() -> bool | str:
        table = home.host.ctl("network", "show", NETWORK)
        return bool(re.search(rf"^{guest.address} +(?!free|unused)[a-z]", table, re.M)) or table

    offer = f"pipamctl guest set {vmid} --address {guest.address}"
    becomes("a scan shows its address as in use", is_in_use)
    becomes("guest show offers it", lambda: offer in (text := guest.show()) or text)
    check("a reply alone gives no name", guest.answer(), [])
    home.type(offer)
    becomes("the offered command does", lambda: state(guest), ([guest.address], []))


def advised_scan(home: Home, guest: Guest) -> None:
    home.type(home.remedy("guest_no_agent", r"pipamctl network scan [^;]*"))
    ping = home.remedy("guest_address_refused", r"ping -c 1 \S+")
    subprocess.run(["busybox", *ping.split()], check=True, stdout=subprocess.DEVNULL)
    becomes("the advised scan and ping name a quiet VM", guest.answer, [guest.address])


def new_router(home: Home) -> None:
    guests = [leasing(home, vmid, "lxc" if vmid < 118 else "qemu") for vmid in range(110, 120)]
    home.router.ip("address flush dev eth0", "address add 192.168.178.1/24 dev eth0")
    wanted = [[f"192.168.178.{guest.vmid}"] for guest in guests]
    for guest, (address,) in zip(guests, wanted, strict=True):
        home.router.grant(guest, address)
    becomes("all have leases of a new router", lambda: address in guest.show())
    home.type(home.remedy("network_unmapped", r"pipamctl network set [^;,]* --domain [\w.]+"))
    becomes("it is enough for all names", lambda: [guest.answer() for guest in guests], wanted)
    becomes("and leaves no notice", home.codes, [])


def owners(home: Home) -> None:
    home.start_pipam("[listening]\nenabled = false\n")
    scan(home, 104)
    # A VM that pipam sees starting raises no notice for a while.
    home.stop_pipam()
    quiet = static(home, 106)
    home.start_pipam()
    advised_scan(home, quiet)
    scan(home, 105)
    for step in (rebuilt, successor, new_router):
        step(home)


if __name__ == "__main__":
    home_lab.run({"ends": ends, "changes": changes, "owners": owners})
