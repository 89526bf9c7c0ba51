"""What owners do to their sites, as docs/operating/sites.md and printed remedies say it."""

import concurrent.futures
from collections.abc import Callable

from problem_hosts import Host
from problem_lab import ANEW, DOMAIN, UNITS, shown
from rig.waiting import wait
from site_lab import Installation

from owner.estate import Estate, answers, facts

# Each procedure by its name, with whether it is possible now.
SITE_PROCEDURES: dict[str, tuple[Callable[[Estate], None], Callable[[Estate], object]]] = {}


def procedure(when: Callable[[Estate], object] = lambda estate: estate.joined):
    def declare(function):
        SITE_PROCEDURES[function.__name__] = (function, when)
        return function

    return declare


def each(command: str, hosts: list[Host]) -> None:
    for host in hosts:
        host.run(command)


def answers_all(estate: Estate, hosts: list[Host]) -> None:
    """These hosts answer every name that was seen so far."""
    sites = {site.name: site for site in estate.sites}
    for name, (site, vmid) in estate.holders.items():
        for host in hosts * (vmid in sites[site].guests):
            answers(host, name, facts(sites[site], vmid)[1])


@procedure(when=lambda estate: estate.apart)
def join(estate: Estate) -> None:
    site = estate.chance.choice(estate.apart)
    site.host = estate.at(site)
    said = " ".join(site.join(estate.at(estate.lab.proxmox)).split())
    assert f"web1 is taken, so {site.name}:101 becomes web1-{site.name}." in said, said
    estate.joined.append(site)
    for host in estate.hosts:
        former = [f"web1-{site.name}.{DOMAIN}.", facts(site, 101)[1]]
        wait("its former name", lambda h=host, f=former: h.dns.resolve(f"web1.{site.domain}") == f)


@procedure()
def leave(estate: Estate) -> None:
    site = estate.chance.choice(estate.joined)
    site.host = estate.at(site)
    site.leave()
    estate.part_with(site)


@procedure()
def remove(estate: Estate) -> None:
    """Home removes a site, which runs or is off, and then starts again."""
    site = estate.chance.choice(estate.joined)
    each("systemctl crash pipam", estate.chance.choice([site.hosts, []]))
    said = estate.at(estate.lab.proxmox).type(f"pipamctl site remove {site.name}")
    assert f"web1-{site.name}.{DOMAIN}" in said, said
    each("systemctl restart pipam", site.hosts)
    wait("the remedy", lambda: shown(site.host, "host_removed", "pipamctl site leave"))
    site.leave()
    estate.part_with(site)


@procedure()
def claims_at_once(estate: Estate) -> None:
    askers = [(site, host) for site in estate.sites for host in site.hosts] * 3
    with concurrent.futures.ThreadPoolExecutor(len(askers)) as pool:
        list(pool.map(lambda asker: estate.claim(*asker), askers))


@procedure()
def destroy(estate: Estate) -> None:
    """One site destroys its guest of a VMID that all have."""
    site = estate.chance.choice(estate.sites)
    site.destroy(max(site.guests))


@procedure()
def site_off(estate: Estate) -> None:
    site = estate.chance.choice(estate.joined)
    each(f"systemctl crash {UNITS}", site.hosts)
    rest = [other for other in estate.sites if other is not site]
    estate.add_guests(estate.sites)
    for other in rest:
        estate.claim(other, estate.at(other))
        answers_all(estate, other.hosts)
    each(f"systemctl start {UNITS}", site.hosts)


def waits_for_home(estate: Estate, site: Installation) -> None:
    estate.add_guests([site])
    host = estate.at(site)
    host.run("systemctl restart pipam")
    wait("it says what waits", lambda: shown(host, "home_unreachable"))
    answers_all(estate, site.hosts)


@procedure()
def home_off(estate: Estate) -> None:
    each("systemctl crash pipam", estate.lab.hosts)
    waits_for_home(estate, estate.chance.choice(estate.joined))
    each("systemctl start pipam", estate.lab.hosts)


@procedure()
def cut(estate: Estate) -> None:
    site = estate.chance.choice(estate.joined)
    rest = [host.node for host in estate.hosts if host not in site.hosts]
    estate.lab.network.part([host.node for host in site.hosts], rest)
    estate.claim(estate.lab.proxmox, estate.at(estate.lab.proxmox))
    waits_for_home(estate, site)
    estate.lab.network.heal()


@procedure()
def reset(estate: Estate) -> None:
    """A host of a site loses its state."""
    estate.at(estate.chance.choice(estate.joined)).type("pipam reset")


@procedure()
def restore(estate: Estate) -> None:
    """Home is installed anew, and gets its backup. Then it invites the sites again."""
    host, hosts = estate.at(estate.lab.proxmox), estate.lab.hosts
    host.run("pipamctl backup /run/backup")
    each("systemctl crash pipam", hosts)
    host.run(ANEW)
    # An installation takes longer than the sites need to miss their leader.
    for site in estate.joined:
        for other in site.hosts:
            wait(f"{other} has no leader", lambda h=other: not h.get("/v1/cluster").get("leader"))
    host.type("pipam reset --alone --yes-i-lost-the-others")
    wait("the restore", lambda: host.type("pipamctl restore /run/backup"))
    each(ANEW, [other for other in hosts if other is not host])
    for site in estate.joined:
        site.join(host)


@procedure()
def upgrade(estate: Estate) -> None:
    estate.upgrade()
