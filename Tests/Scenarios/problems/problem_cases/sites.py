"""Several Proxmox installations that are one pipam."""

import re
import socket

import guest_frames
import host_lab
from problem_lab import DOMAIN, NETWORK, UNITS, Lab, case
from rig.waiting import becomes, wait
from site_lab import Installation

from problem_cases.hearing import open_tap

RECOVER = "pipamctl cluster recover --yes-i-lost-the-majority"


def with_shop(lab: Lab, **options) -> Installation:
    lab.start()
    lab.set_up()
    shop = Installation(lab, "shop", **options)
    shop.start()
    shop.join(lab.leader)
    return shop


@case("site_away", "home_unreachable", hosts=1, bare=True, slow=True)
def each_site_is_off_in_turn(lab: Lab) -> None:
    shop = with_shop(lab)
    name, address = f"web1-shop.{DOMAIN}", ["10.0.5.2"]
    shop.host.run(f"systemctl crash {UNITS}")
    problem = lab.see("site_away", on=[lab.leader])
    assert [one["code"] for one in lab.leader.problems()] == ["site_away"]
    assert lab.leader.dns.resolve(name) == address
    problem.type("pipamctl problem mute site_away shop", lab.leader)
    shop.host.run(f"systemctl start {UNITS}")
    problem.ends()

    lab.leader.run("systemctl crash pipam")
    problem = lab.see("home_unreachable", on=[shop.host])
    problem.says("start the hosts of office")
    assert shop.host.dns.resolve(name) == address
    lab.leader.run("systemctl start pipam")
    problem.ends()


def recover_during_an_outage(lab: Lab, removes_home: bool):
    """Returns the site, and the problem that both show once they meet."""
    shop = with_shop(lab)
    lab.network.part([lab.leader.node], [shop.host.node])
    lab.see("home_unreachable", on=[shop.host])
    shop.host.type(RECOVER)
    if removes_home:
        becomes("shop leads", shop.host.role, "leader")
        shop.host.type("pipamctl site remove office")
    lab.network.heal()
    problem = lab.see("two_homes", on=[lab.leader] if removes_home else [shop.host, lab.leader])
    lab.change(lab.leader, "unfenced")
    return shop, problem


@case(hosts=1, bare=True, slow=True)
def a_recovered_site_removes_its_former_home(lab: Lab) -> None:
    recover_during_an_outage(lab, removes_home=True)


@case("two_homes", hosts=1, bare=True, slow=True)
def a_site_is_recovered_during_an_outage(lab: Lab) -> None:
    shop, problem = recover_during_an_outage(lab, removes_home=False)
    problem.type("pipam reset", shop.host)
    problem.ends()
    becomes("shop follows", lambda: shop.host.dns.resolve(f"unfenced.{DOMAIN}"), ["10.0.9.1"])


@case(hosts=1, bare=True, slow=True)
def one_prefix_stands_for_two_networks(lab: Lab) -> None:
    lab.start()
    lab.set_up()
    shop = Installation(lab, "shop")
    shop.start()
    shop.host.ip("address add 10.0.5.3/24 dev vmbr0")
    shop.add_container(shop.host, 102, "twin", "10.0.5.1")
    lab.each(f"pipamctl network add lan {NETWORK}", [lab.leader, shop.host])
    shop.host.type(f"pipamctl site join - --separate {NETWORK}", paste=shop.invitation(lab.leader))
    for name in ("web1", "twin"):
        becomes(name, lambda name=name: lab.leader.dns.resolve(f"{name}.{DOMAIN}"), ["10.0.5.1"])
    wait("the host's address", lambda: "10.0.5.3" in lab.leader.ctl("address", "list"))
    claim = ("address", "claim", NETWORK, "--print", "address", "--key")
    found = [lab.leader.ctl(*claim, "a"), lab.leader.ctl(*claim, "b"), shop.host.ctl(*claim, "c")]
    found.append(lab.leader.ctl(*claim, "d", "--site", "shop"))
    assert "".join(found).split() == ["10.0.5.2", "10.0.5.3", "10.0.5.4", "10.0.5.5"], found
    release = "pipamctl address release lan --key c"
    assert "name its site" in " ".join(lab.leader.run(release).split())
    assert "10.0.5.4" in lab.leader.run(f"{release} --site shop")


@case(hosts=1, bare=True, slow=True)
def a_site_listens_and_tags_by_its_own_settings(lab: Lab) -> None:
    shop = with_shop(lab)
    preview = shop.host.run("pipamctl setup --address-tags --dry-run")
    assert "shop:101 web1:  + ip-10.0.5.2" in preview and "office:" not in preview, preview
    shop.configure({"listening": {"enabled": True, "devices": True}})
    shop.add_vm(shop.host, 250, "quiet")
    tap = open_tap(shop.host, 250)
    request = guest_frames.arp(host_lab.mac(250 + shop.host.vmid_offset), "10.0.5.250", "10.0.5.9")

    def answer() -> list[str]:
        tap.send(request)
        return lab.leader.dns.resolve(f"quiet.{DOMAIN}")

    becomes("a VM without a guest agent", answer, ["10.0.5.250"])
    frame = guest_frames.arp("02:00:00:00:01:01", "10.77.0.60", "10.77.0.98")
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as wire:
        wire.bind(("br0", 0))
        devices = ("address", "list", "--kind", "device")
        wait("a device", lambda: wire.send(frame) and "10.77.0.60" in lab.leader.ctl(*devices))


@case("settings_not_in_force", hosts=1, bare=True, slow=True)
def a_network_in_a_sites_own_file_is_taken_out(lab: Lab) -> None:
    lab.start()
    lab.set_up()
    shop = Installation(lab, "shop")
    shop.start()
    token = shop.invitation(lab.leader)
    said = shop.host.type("pipamctl site join -", {"Your resolver": "unbound"}, paste=token)
    assert f'name: "{DOMAIN}"' in said, said
    shop.configure({"network": {"lan": {"prefix": "10.0.8.0/24"}}})
    problem = lab.see("settings_not_in_force", on=[shop.host], words="the network lan")
    problem.says("take it out")
    shop.configure({"network": None})
    problem.ends()


@case(hosts=1, bare=True, slow=True)
def a_site_brings_its_data_once_nothing_collides(lab: Lab) -> None:
    lab.start()
    lab.set_up()
    shop = Installation(lab, "shop")
    shop.start()
    claim = "pipamctl address claim lan --print address --key"
    for host, first in ((lab.leader, 50), (shop.host, 60)):
        host.run(f"pipamctl network add lan {NETWORK} --range 10.0.5.{first}-10.0.5.{first + 9}")
        host.run("pipamctl address add 10.0.5.9 --name printer --note attic")
    lab.leader.run("pipamctl address add 10.0.5.8 --name nas")
    for command in (
        "address add 10.0.5.8 --name tv",
        f"record add txt.{shop.domain} TXT kept",
        "zone add own.example",
        "record add www.own.example A 192.0.2.1",
        "guest set 101 --alias till",
        "problem mute guest_no_agent 101",
    ):
        shop.host.run(f"pipamctl {command}")
    address = shop.host.run(f"{claim} db")
    key = shop.host.run(f"pipamctl key add router --for kea --zone {shop.domain}")
    token = shop.invitation(lab.leader)
    said = shop.host.type("pipamctl site join -", paste=token, refused="nothing was changed")
    assert "brings along 2 entries, 2 records, 1 zone, 1 claim" in said, said
    assert "pipamctl address remove 10.0.5.8" in said and "1 collision" in said, said
    shop.host.run("pipamctl address set 10.0.5.8 --address 10.0.5.7")
    shop.host.type("pipamctl site join -", paste=token)
    for host in (lab.leader, shop.host):
        assert host.run(f"{claim} db") == address
        assert host.dns.resolve(f"tv.{DOMAIN}") == ["10.0.5.7"]
        assert host.dns.resolve(f"tv.{shop.domain}")[-1] == "10.0.5.7"
        assert host.dns.resolve(f"till.{DOMAIN}")[-1] == "10.0.5.2"
        assert host.dns.resolve("www.own.example") == ["192.0.2.1"]
        assert "kept" in host.ctl("record", "list")
    secret = re.search(r"[\w+/]{43}=", key)[0]
    assert secret in lab.leader.run("pipamctl key set router")
    becomes("no problem is left", shop.host.problems, [])


@case(hosts=1, bare=True, slow=True)
def a_removed_host_does_not_leave_for_its_site(lab: Lab) -> None:
    lab.start()
    lab.set_up()
    shop = Installation(lab, "shop", count=2)
    shop.start()
    shop.join(lab.leader)
    lab.leader.type("pipamctl cluster remove shop:pve2")
    removed = shop.hosts[1]
    wait("a refusal", lambda: removed.shell("pipamctl site leave --yes", refused="no member"))
    assert "shop" in lab.leader.ctl("site", "list")
