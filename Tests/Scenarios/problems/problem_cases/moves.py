"""Guests that move to another VMID or site, and a home that moves."""

import host_lab
import problem_services as services
from problem_lab import DOMAIN, NETWORK, UNITS, Lab, case
from rig.waiting import becomes, wait
from site_lab import Installation

from problem_cases.sites import with_shop

ID = "7b1c0d52-5a7e-4c1b-9a57-0f3f6d2c9e11"
NAME, ALIAS = f"db.{DOMAIN}", f"wiki.{DOMAIN}"


def add_copy(place, host, vmid: int, mac: str, address: str, **config) -> None:
    """Makes a stopped container db with this MAC address."""
    net0 = f"name=eth0,bridge=vmbr0,hwaddr={mac},ip={address}/24"
    place.add_stopped_container(host, vmid, "db", address, net0=net0, **config)


def start(host, vmid: int, address: str) -> None:
    host.start_container(vmid, "vmbr0", f"{address}/24")


def make_original(lab: Lab, place, host) -> tuple[str, str]:
    """Makes db, guest 110, with a claim and an alias. Returns its MAC address and its address."""
    address = host.run(
        f"pipamctl address claim {NETWORK} --id {ID} --name db --vmid 110 --follow-guest "
        "--print address"
    ).strip()
    place.add_container(host, 110, "db", address)
    becomes("db has its name", lambda: lab.leader.dns.resolve(NAME), [address])
    host.run("pipamctl guest set 110 --alias wiki --link https://db.example")
    return host_lab.mac(110 + host.vmid_offset).upper(), address


def has_all(lab: Lab, vmid: int, address: str) -> None:
    def edits() -> bool:
        return "https://db.example" in lab.leader.ctl("guest", "show", str(vmid))

    wait(f"{vmid} has the link", edits)
    becomes("the alias leads there", lambda: lab.leader.dns.resolve(ALIAS)[-1:], [address])
    claim = f"pipamctl address claim {NETWORK} --id {ID} --name db --vmid {vmid} --print address"
    assert lab.leader.run(claim).strip() == address


@case("guest_copied", hosts=1, bare=True)
def a_guest_is_restored_under_another_vmid(lab: Lab) -> None:
    lab.start()
    lab.set_up()
    host = lab.leader
    mac, address = make_original(lab, lab.proxmox, host)
    host.run("pipamctl guest unset 110 --alias")
    lab.proxmox.destroy(110)
    add_copy(lab.proxmox, host, 114, mac, address)
    start(host, 114, address)
    problem = lab.see("guest_copied")
    problem.type("pipamctl guest move 110 114", host)
    problem.ends()
    assert "https://db.example" in host.ctl("guest", "show", "114")


def with_netbox(lab: Lab) -> tuple[Installation, services.NetBox]:
    shop = with_shop(lab)
    netbox = services.NetBox(lab)
    lab.proxmox.configure(netbox.settings)
    return shop, netbox


def machines(netbox: services.NetBox) -> list[tuple[int, str, str]]:
    found = netbox.call("GET", "virtualization/virtual-machines/")["results"]
    return [
        (vm["id"], vm["cluster"]["name"], vm["description"])
        for vm in found
        if not vm["name"].startswith("web")
    ]


def write_on_machine(netbox: services.NetBox) -> int:
    number = wait("NetBox has db", lambda: machines(netbox))[0][0]
    netbox.call("PATCH", f"virtualization/virtual-machines/{number}/", {"description": "mine"})
    return number


def has_followed(netbox: services.NetBox, number: int) -> None:
    def found() -> list:
        return [(one, cluster != "shop", text) for one, cluster, text in machines(netbox)]

    becomes("NetBox has the one VM", found, [(number, True, "mine")])


def migrate(lab: Lab, deletes: bool) -> None:
    """The steps of `pct remote-migrate --restart`, from shop to office."""
    shop, netbox = with_netbox(lab)
    mac, address = make_original(lab, shop, shop.host)
    number = write_on_machine(netbox)
    watcher = host_lab.Watcher([lab.leader.address, shop.host.address], port=53)
    watcher.allowed[NAME] = [[address]]
    shop.set(110, lock="migrate")
    shop.host.stop_container(110)
    add_copy(lab.proxmox, lab.leader, 114, mac, address, lock="create")
    for lock in (None, "migrate"):
        lab.proxmox.set(114, lock=lock)
    wait("the copy waits", lambda: "locked (migrate)" in lab.leader.ctl("guest", "show", "114"))
    lab.proxmox.set(114, lock=None)
    start(lab.leader, 114, address)
    if deletes:
        shop.remove_stopped(110)
    has_all(lab, 114, address)
    has_followed(netbox, number)
    watcher.end()
    assert watcher.asked and not watcher.wrong, watcher.wrong
    assert "moved from shop:110" in lab.leader.ctl("history")
    becomes("no problem is left", lab.leader.problems, [])


@case(hosts=1, bare=True, slow=True)
def a_guest_migrates_and_its_source_stays(lab: Lab) -> None:
    migrate(lab, deletes=False)


@case(hosts=1, bare=True, slow=True)
def a_guest_migrates_and_its_source_is_deleted(lab: Lab) -> None:
    migrate(lab, deletes=True)


@case("record_target_missing", hosts=1, bare=True, slow=True)
def a_guest_is_restored_at_another_site(lab: Lab) -> None:
    shop, netbox = with_netbox(lab)
    mac, address = make_original(lab, shop, shop.host)
    number = write_on_machine(netbox)
    add_copy(lab.proxmox, lab.leader, 114, mac, "10.0.5.114")
    start(lab.leader, 114, "10.0.5.114")
    lab.see("guest_copied", on=[lab.leader], words="keeps everything")
    assert lab.leader.dns.resolve(ALIAS)[-1] == address
    lab.leader.stop_container(114)
    shop.host.stop_container(110)
    lab.proxmox.set(114, net0=f"name=eth0,bridge=vmbr0,hwaddr={mac},ip={address}/24")
    wait("the original is stopped", lambda: "stopped" in shop.host.ctl("guest", "show", "110"))
    start(lab.leader, 114, address)
    problem = lab.see("record_target_missing", on=[lab.leader])
    assert lab.leader.dns.resolve(NAME) == [address]
    wait("NetBox has the copy too", lambda: len(machines(netbox)) == 2)
    problem.type("pipamctl guest move shop:110 office:114", lab.leader)
    problem.ends()
    has_all(lab, 114, address)
    has_followed(netbox, number)


@case(hosts=1, bare=True, slow=True)
def a_guest_of_a_dead_site_is_moved_and_that_is_undone(lab: Lab) -> None:
    shop = with_shop(lab)
    mac, address = make_original(lab, shop, shop.host)
    shop.host.run(f"systemctl crash {UNITS}")
    add_copy(lab.proxmox, lab.leader, 114, mac, address)
    start(lab.leader, 114, address)
    lab.see("guest_copied", on=[lab.leader], words="does not answer")
    lab.leader.type("pipamctl guest move shop:110 114")
    assert "https://db.example" in lab.leader.ctl("guest", "show", "114")
    assert lab.leader.dns.resolve(ALIAS)[-1] == address
    lab.leader.type("pipamctl undo")
    assert "https://db.example" in lab.leader.ctl("guest", "show", "shop:110")


@case(hosts=1, bare=True, slow=True)
def home_moves_and_the_old_host_is_removed(lab: Lab) -> None:
    shop, netbox = with_netbox(lab)
    wait("NetBox has the guests", lambda: "10.0.5.2" in netbox.addresses())
    lab.change(lab.leader, "kept")
    lab.leader.type("pipamctl site leave", refused="set-home")
    said = shop.host.type("pipamctl site set-home shop", refused="nothing was changed")
    assert "lacks the provider netbox" in said and f'[mapping."{DOMAIN}"]' in said, said
    shop.configure({"mapping": {shop.domain: None, DOMAIN: {"networks": [NETWORK]}}})
    secret = "priv/pipam/netbox-token"
    (shop.files.root / secret).write_text((lab.proxmox.files.root / secret).read_text())
    shop.configure(netbox.settings)
    shop.host.run("systemctl restart pipam")
    wait("shop is ready", lambda: shop.host.run("pipamctl site set-home shop --dry-run"))
    assert "shop is home" in shop.host.type("pipamctl site set-home shop")
    assert (shop.host.role(), lab.leader.role()) == ("leader", "learner")
    shop.host.type("pipamctl site remove office")
    lab.leader.run(f"systemctl crash {UNITS}")
    shop.add_container(shop.host, 120, "later", "10.0.5.120")
    becomes("a new name", lambda: shop.host.dns.resolve(f"later.{DOMAIN}"), ["10.0.5.120"])
    wait("NetBox has it", lambda: "10.0.5.120" in netbox.addresses())
    assert shop.host.dns.resolve(f"kept.{DOMAIN}") == ["10.0.9.1"]
    becomes("no problem is left", shop.host.problems, [])


@case(hosts=2, bare=True, slow=True)
def a_sites_host_joins_the_proxmox_cluster_of_home(lab: Lab) -> None:
    shop = with_shop(lab, first=3)
    host = shop.host
    address = host.run(f"pipamctl address claim {NETWORK} --key kept --print address")
    host.run(f"pipamctl record add nas.{DOMAIN} A 10.0.5.77")
    shop.destroy(101)
    del host.environment["PROXMOX_API"]
    lab.proxmox.add_host(host)

    def members() -> dict[str, str]:
        found = lab.leader.get("/v1/cluster/members")
        return {one["name"]: one["state"] for one in found["members"]}

    wait("the host is a member at office", lambda: members().get("office:pve3") == "up")
    assert host.run(f"pipamctl address claim {NETWORK} --key kept --print address") == address
    assert host.dns.resolve(f"nas.{DOMAIN}") == ["10.0.5.77"]
    assert "shop:102" not in lab.leader.ctl("guest", "list")
