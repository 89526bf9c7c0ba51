"""What owners do to their hosts, as docs/operating/cluster.md and printed remedies say it."""

import re
import signal
from collections.abc import Callable

from problem_hosts import Host
from problem_lab import ANEW, DOMAIN, UNITS, shown
from rig.barrier import settled
from rig.waiting import has_become, stays, wait

from owner.site import RECOVER, Site

# Each procedure by its name, with whether it is meant for so many hosts.
PROCEDURES: dict[str, tuple[Callable[[Site], None], Callable[[Site], bool]]] = {}


def procedure(least: int = 1, most: int = 5):
    def declare(function):
        PROCEDURES[function.__name__] = (function, lambda site: least <= len(site.hosts) <= most)
        return function

    return declare


@procedure(most=4)
def add(site: Site) -> None:
    site.install()


@procedure(most=0)
def add_at_rest(site: Site) -> None:
    """For three hosts. After half a minute without a change, agents seldom ask Proxmox."""

    def servers() -> list[str]:
        return sorted(site.hosts[0].dns.resolve(DOMAIN, "NS"))

    stays("the name servers stay", servers, servers(), seconds=45)
    site.install()
    site.await_health()
    before, leader = servers(), site.leader()
    site.type(leader, "systemctl restart pipam")
    site.leader()
    wait("DNS answers again", servers)
    stays("the next leader keeps the new host", servers, before, seconds=10)


@procedure(least=2)
def leave(site: Site) -> None:
    host = site.any_host()
    old = site.add_guest(site.any_host(besides=host))
    site.await_names()
    assert "resolvers" in site.type(host, "pipamctl cluster leave")
    new = site.add_guest(site.any_host(besides=host))
    host.dns.query(f"guest{new}.{DOMAIN}", refused="REFUSED")
    assert host.dns.resolve(f"guest{old}.{DOMAIN}") == [site.guests[old]]
    if site.chance.random() < 0.5:
        site.retire(host)
        site.forget_guests()
    else:
        site.follow_remedy(host, "host_removed")


@procedure(least=2)
def remove(site: Site) -> None:
    host = site.any_host()
    site.retire(host)
    command = RECOVER if len(site.hosts) == 1 else f"pipamctl cluster remove {host}"
    site.type(site.any_host(), command)
    site.forget_guests()


@procedure(least=2)
def replace(site: Site) -> None:
    host = site.any_host()
    site.type(host, f"systemctl crash pipam; {ANEW}")
    if len(site.hosts) == 2:
        site.type(site.any_host(besides=host), RECOVER)
    else:
        site.follow_remedy(site.any_host(besides=host), "join_waiting")


@procedure()
def reset(site: Site) -> None:
    host = site.any_host()
    if len(site.hosts) > 1:
        host.type("pipam reset --alone --yes-i-lost-the-others", refused="which runs")
    if len(site.hosts) == 2:
        host.type("pipam reset", refused="pipamctl cluster leave")
        site.type(host, "pipamctl cluster leave")
    said = site.type(host, "pipam reset")
    if len(site.hosts) == 1:
        site.type(host, re.search(r"pipamctl restore \S+", " ".join(said.split()))[0])


@procedure()
def rename(site: Site) -> None:
    host = site.any_host()
    leaves = len(site.hosts) > 1 and site.chance.random() < 0.5
    if leaves:
        site.type(host, "pipamctl cluster leave")
    site.type(host, "systemctl stop pipam")
    site.proxmox.rename(host, f"pve{next(site.numbers)}")
    if leaves:
        site.type(host, "pipam reset")
    else:
        host.fail_unit("systemctl start pipam", "pipam enroll --forget")
        site.type(host, re.findall(r"renamed, run (pipam enroll --forget \S+)", host.log())[-1])
        site.type(host, "systemctl start pipam")


def renumber(site: Site, hosts: list[Host]) -> None:
    for host in hosts:
        site.proxmox.renumber(host, f"10.77.0.{next(site.numbers)}")
    site.each("systemctl restart pipam", hosts)


@procedure()
def renumber_one(site: Site) -> None:
    renumber(site, [site.any_host()])


@procedure(least=2)
def renumber_all(site: Site) -> None:
    # Corosync may be the last to learn the new addresses.
    site.proxmox.set_quorum(site.chance.random() < 0.5)
    renumber(site, site.hosts)
    site.proxmox.set_quorum(True)


@procedure(least=2, most=3)
def remove_after_move(site: Site) -> None:
    """A running host is removed before the cluster has recorded the other's new address."""
    host = site.leader()
    other = site.any_host(besides=host)
    renumber(site, [other])
    site.type(host, f"pipamctl cluster transfer {other}")
    site.type(other, f"pipamctl cluster remove {host}")
    site.follow_remedy(host, "host_removed")


@procedure(least=2)
def split_off(site: Site) -> None:
    host = site.any_host()
    staying = site.any_host(besides=host)
    ours, theirs = site.add_guest(staying), site.add_guest(host)
    site.await_names()
    site.hosts.remove(host)
    alone = site.proxmox.split_off(host, f"10.77.0.{next(site.numbers)}")
    alone.add_stopped_container(host, ours, "twin", "10.0.5.250")
    for side in (host, staying):
        wait(f"{side} tells of the split", lambda side=side: shown(side, "host_split_off"))
    stays(
        "    both sides keep their guests",
        lambda: [staying.dns.resolve(f"guest{vmid}.{DOMAIN}") for vmid in (ours, theirs)],
        [[site.guests[ours]], [site.guests[theirs]]],
        seconds=3,
    )
    site.follow_remedy(site.chance.choice([host, staying]), "host_split_off")
    wait("it has its own", lambda: has_become(host.dns.resolve(f"twin.{DOMAIN}"), ["10.0.5.250"]))
    assert host.get("/v1/cluster")["id"] != staying.get("/v1/cluster")["id"]
    site.forget_guests()
    site.await_health()
    site.type(host, f"systemctl crash {UNITS}")


@procedure()
def roll_back(site: Site) -> None:
    host, saved = site.any_host(), dict(site.claims)
    host.signal(signal.SIGSTOP)
    site.type(host, "cp -a /var/lib/pipam /run/snapshot")
    host.signal(signal.SIGCONT)
    for _ in range(site.chance.randint(1, 2)):
        site.type(host, "systemctl restart pipam")
        site.claim(host)
    settled(site.hosts)
    down = site.chance.choice([[host], site.hosts])
    site.each("systemctl crash pipam", down)
    site.type(host, "rm -r /var/lib/pipam && mv /run/snapshot /var/lib/pipam")
    site.each("systemctl start pipam", down)
    if len(site.hosts) == 1:
        site.claims = saved
        return
    wait("it knows", lambda: shown(host, "host_rolled_back"))
    host.ctl("address", "claim", "lan", "--key", "old", refused="older copy")
    site.follow_remedy(site.any_host(), "host_rolled_back")


@procedure()
def cut_power(site: Site) -> None:
    down = site.chance.sample(site.hosts, site.chance.randint(1, len(site.hosts)))
    site.claim(site.any_host())
    site.each("systemctl crash pipam", down)
    site.each("systemctl start pipam", down)


@procedure(least=2)
def recover(site: Site) -> None:
    host = site.any_host()
    # A claim that is still unconfirmed is the last entry, which only a later write would flush.
    site.claim(host, confirms=False)
    site.each("systemctl crash pipam", site.hosts)
    site.type(host, "systemctl start pipam")
    site.type(host, RECOVER)
    site.claim(host)
    for other in site.others(host):
        site.join_anew(other)


@procedure()
def restore(site: Site) -> None:
    """All hosts are installed anew, and get the /etc/pve that they had."""
    host = site.any_host()
    site.type(host, "pipamctl backup /run/backup")
    site.each("systemctl crash pipam", site.hosts)
    early = site.chance.choice([[host], site.hosts])
    site.each(ANEW, early)
    # A host that has always been alone begins anew by itself.
    said = host.type("pipamctl restore /run/backup", status=(0, 1))
    if "Restored" not in said:
        site.type(host, re.search(r"pipam reset[ a-z-]*", " ".join(said.split()))[0])
        site.type(host, "pipamctl restore /run/backup")
    site.each(ANEW, [other for other in site.hosts if other not in early])
