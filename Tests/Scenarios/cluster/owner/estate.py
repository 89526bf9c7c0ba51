"""An owner's Proxmox installations, which of them are one pipam, and the checks after each step."""

import itertools
import random

from problem_hosts import Host
from problem_lab import DOMAIN, NETWORK, SETUP, UNITS, Lab
from problem_proxmox import Proxmox
from rig.barrier import settled
from rig.errors import NotYet
from rig.waiting import becomes, has_become, wait
from site_lab import HOME, Installation

from owner.site import enlarge_disk

LAN = {"prefix": NETWORK, "ranges": ["10.0.5.130-10.0.5.250"]}
SITES_LEVEL = 9


class Estate:
    """The lab's own installation is home. All others begin as pipams of their own."""

    def __init__(self, lab: Lab, chance: random.Random, count: int):
        self.lab, self.chance = lab, chance
        lab.proxmox.name = HOME
        names = ("shop", "barn", "attic")[:count]
        self.others = [Installation(lab, name, chance.choice([1, 1, 2])) for name in names]
        self.joined: list[Installation] = []
        self.numbers, self.addresses = itertools.count(200), itertools.count(20)
        # The confirmed addresses by site and key.
        self.claims: dict[tuple[str, str], str] = {}
        # Who was seen to have a name in the joint domain, as site and VMID.
        self.holders: dict[str, tuple[str, int]] = {}
        for host in lab.machines:
            enlarge_disk(host)
            host.install(lab.old or lab.programs)
        lab.start()
        lab.leader.run(f"{SETUP} --no-web --no-listen-to-guests")
        lab.proxmox.configure({"network": {"lan": LAN}})
        for other in self.others:
            other.start()
        # Without its range, home would give out the addresses of the others' guests.
        wait("the network lan", lambda: lab.leader.ctl("network", "show", "lan"))
        if lab.old:
            self.upgrade()

    @property
    def sites(self) -> list[Proxmox]:
        return [self.lab.proxmox, *self.joined]

    @property
    def hosts(self) -> list[Host]:
        return [host for site in self.sites for host in site.hosts]

    @property
    def apart(self) -> list[Installation]:
        return [other for other in self.others if other not in self.joined]

    def at(self, site: Proxmox) -> Host:
        return self.chance.choice(site.hosts)

    # What the owner does

    def upgrade(self) -> None:
        """Installs the present programs on every host, in any order, and restarts them."""
        for host in self.chance.sample(self.lab.machines, len(self.lab.machines)):
            host.install(self.lab.programs)
            host.run(f"systemctl restart {UNITS}")
        for host in self.lab.machines:
            becomes(f"{host} has the new level", lambda host=host: can_have_sites(host))

    def add_guests(self, sites: list[Proxmox]) -> None:
        """Gives each of them a guest with the same VMID and name."""
        vmid = next(self.numbers)
        for site in self.chance.sample(sites, len(sites)):
            site.add_container(self.at(site), vmid, f"g{vmid}", f"10.0.5.{next(self.addresses)}")

    def claim(self, site: Proxmox, host: Host) -> None:
        key = f"key{next(self.numbers)}"
        body = {"subnet": NETWORK, "key": key}
        answer = wait("a claim", lambda: host.post("/v1/addresses/claim", body))
        wait("its confirmation", lambda: host.post("/v1/addresses/confirm", body))
        self.claims[site.name, key] = answer["claim"]["address"]

    def part_with(self, site: Installation) -> None:
        """Checks what a site has taken along, and then gives that up, so that it can join again."""
        self.joined.remove(site)
        self.holders = {}
        own = {key: address for (name, key), address in self.claims.items() if name == site.name}
        assert claims_at(site.host) == own, (claims_at(site.host), own)
        site.host.ctl("address", "claim", "lan", "--key", "new", refused="has no range")
        for key in own:
            del self.claims[site.name, key]
            site.host.ctl("address", "release", "lan", "--key", key)
        site.host.ctl("network", "remove", "lan")

    # What has to hold

    def check(self) -> None:
        for host in self.lab.machines:
            wait(f"{host} is well", lambda host=host: is_well(host))
        self.add_guests([self.lab.proxmox, *self.others])
        self.check_guests()
        for other in self.apart:
            for host, vmid in itertools.product(other.hosts, other.guests):
                name, address = facts(other, vmid)
                answers(host, f"{name}.{other.domain}", address)
        site = self.chance.choice(self.sites)
        self.claim(site, self.at(site))
        settled(self.hosts)
        wanted = {key: address for (_, key), address in self.claims.items()}
        used = [facts(site, vmid)[1] for site in self.sites for vmid in site.guests]
        assert len({*used, *wanted.values()}) == len(used) + len(wanted), f"twice: {self.claims}"
        for host in self.hosts:
            assert claims_at(host) == wanted, (host, claims_at(host), wanted)

    def check_guests(self) -> None:
        """Every host knows each guest as its own Proxmox has it, and no name has changed hands."""
        wanted = {
            (site.name, vmid): facts(site, vmid) for site in self.sites for vmid in site.guests
        }

        def listed(host: Host) -> dict:
            guests = host.get("/v1/guests")["guests"]
            found = {(one.get("site", HOME), one["vmid"]): one for one in guests}
            found = {key: one for key, one in found.items() if not one["is_gone"]}
            shown = {key: (one["name"], *one["addresses"]) for key, one in found.items()}
            return has_become(shown, wanted) and found

        for host in self.hosts:
            guests = wait(f"{host} has all guests", lambda host=host: listed(host))
            for key, guest in guests.items():
                label, address = wanted[key]
                [name] = [name for name in guest["names"] if name.endswith(f".{DOMAIN}.")]
                assert name in (f"{label}.{DOMAIN}.", f"{label}-{key[0]}.{DOMAIN}."), guest
                holder = self.holders.setdefault(name, key)
                assert holder == key or holder not in wanted, f"{key} has taken {name} of {holder}"
                answers(host, name, address)


def facts(site: Proxmox, vmid: int) -> tuple[str, str]:
    """A container's name and address, as its Proxmox has them."""
    config = site.guests[vmid][2]
    return config["hostname"], config["net0"].split(",ip=")[1].split("/")[0]


def answers(host: Host, name: str, address: str) -> None:
    wait(f"{host} answers {name}", lambda: has_become(host.dns.resolve(name), [address]))


def claims_at(host: Host) -> dict[str, str]:
    claims = wait(f"{host} lists claims", lambda: host.get("/v1/addresses"))["claims"]
    return {claim["key"]: claim["address"] for claim in claims}


def is_well(host: Host) -> bool:
    if errors := host.get("/v1/status")["problems"]:
        raise NotYet([(error["message"], error["remedy"]) for error in errors])
    members = host.get("/v1/cluster/members")["members"]
    return has_become({member["state"] for member in members} - {"leader", "up"}, set())


def can_have_sites(host: Host) -> bool:
    return host.get("/v1/cluster")["level"] >= SITES_LEVEL
