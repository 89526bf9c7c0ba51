"""Procedures that are killed, or meet a full disk, at each of their changes to files in turn.

After each, the host runs as before, or a start or the same command finishes the work. The seed
chooses the fault and what follows it, so that seeds 1 to 4 have every combination.
"""

import contextlib
import itertools
import pathlib
from collections.abc import Iterator

from problem_hosts import Host, write
from problem_lab import ANEW, DOMAIN, NETWORK, TIMERS, UNITS
from problem_proxmox import Files
from rig.errors import Refused
from rig.waiting import has_become, wait

from owner.procedures import procedure
from owner.site import RECOVER, Site, enlarge_disk

# With a file outside /etc/pipam, it leaves systemd alone. Its agent would inherit the faults.
RESET = "pipam reset --yes --config /run/config.toml"
# Proxmox lets a lock expire before a host is up again.
EXPIRE = "rm -rf /etc/pve/priv/lock/pipam"
STATE, SHARED = "/var/lib/pipam", "/etc/pve/priv/pipam"
ANY_STATUS = (0, 1, 75, 137, -9)
KEPT = f"kept.{DOMAIN}"


def points(site: Site, host: Host, name: str) -> Iterator[str]:
    """Yields the command that sets each fault, until one is past the last change."""
    kind = ("kill", "full")[site.seed % 2]
    done = host.path("/run/fault.done")
    for number in itertools.count(site.chance.randint(1, site.stride), site.stride):
        done.unlink(missing_ok=True)
        yield f"echo {kind} {number} > /run/fault"
        if not done.exists():
            assert number > site.stride, "no fault has struck"
            return
        print(f"interrupted {name} {kind} at {number}: {done.read_text()}", flush=True)


def repeats(site: Site) -> bool:
    return site.seed // 2 % 2 == 1


def interrupt(host: Host, fault: str, command: str) -> None:
    host.run(f"{fault}; faulty-disk {command}", status=ANY_STATUS)
    host.run(f"rm -f /run/fault; {EXPIRE}")


def keep(site: Site, host: Host) -> None:
    site.type(host, f"pipamctl record add {KEPT} A 10.0.9.1")
    host.run("cp /etc/pipam/config.toml /run/config.toml")


def await_kept(host: Host) -> None:
    wait("it has the record", lambda: has_become(host.dns.resolve(KEPT), ["10.0.9.1"]))


def save_image(host: Host, *folders: str) -> str:
    """Copies folders, and returns the command that puts them back."""
    host.run(f"systemctl crash pipam; tar -cPf /run/image {' '.join(folders)}")
    return f"systemctl crash pipam; rm -r {' '.join(folders)}; tar -xPf /run/image"


def await_backup(host: Host) -> pathlib.Path:
    """The backup of the state that was put aside with the record in it."""
    logs = [log.parent for log in host.state.glob("former/*/log/wal")]
    assert len(logs) == 1, f"the old log is in {logs}"
    backup = logs[0].with_name("pipam.backup")
    wait("a backup of the old state", backup.exists)
    return pathlib.Path(STATE, backup.relative_to(host.state))


@procedure(most=0)
def interrupt_reset(site: Site) -> None:
    """For three hosts."""
    host = site.any_host()
    keep(site, host)
    for fault in points(site, host, "reset"):
        host.run(f"systemctl stop pipam; rm -rf {STATE}/former")
        interrupt(host, fault, RESET)
        if repeats(site):
            site.type(host, RESET)
        host.run("systemctl start pipam")
        await_kept(host)
        site.await_health()


@procedure(most=0)
def interrupt_founding(site: Site) -> None:
    """For one host."""
    host = site.any_host()
    keep(site, host)
    old = host.get("/v1/cluster")["id"]
    put_back = save_image(host, STATE, SHARED)
    for fault in points(site, host, "reset --alone"):
        host.run(put_back)
        interrupt(host, fault, f"{RESET} --alone")
        if repeats(site):
            host.run(f"{RESET} --alone")
        host.run("systemctl start pipam")
        if wait("a cluster", lambda: host.get("/v1/cluster")["id"]) != old:
            site.type(host, f"pipamctl restore {await_backup(host)}")
        else:
            assert not repeats(site), "the cluster has not ended"
        await_kept(host)
        site.claim(host, confirms=False)
        site.claims.pop(site.offered.pop())


@contextlib.contextmanager
def faulty_agent(host: Host) -> Iterator[None]:
    host.run("touch /run/units/pipam.faulty")
    yield
    host.run("rm /run/units/pipam.faulty; systemctl restart pipam")


@procedure(most=0)
def interrupt_recovery(site: Site) -> None:
    """For two hosts. The faults reach into the start that follows, up to its first change."""
    host = site.any_host()
    keep(site, host)
    await_kept(host)
    site.each("systemctl crash pipam", site.others(host))
    put_back = save_image(host, STATE)

    def is_recovered() -> bool:
        if len(host.get("/v1/cluster/members?stale=true")["members"]) > 1:
            host.run(RECOVER)
        return host.role() == "leader"

    with faulty_agent(host):
        for fault in points(site, host, "recover"):
            host.run(f"{put_back}; systemctl start pipam")
            wait("it has its state", lambda: host.dns.resolve(DOMAIN, "NS"))
            host.run(fault)
            wait("it goes on alone", is_recovered)
            host.run("rm -f /run/fault")
            site.type(host, f"pipamctl record add later.{DOMAIN} A 10.0.9.2")
            await_kept(host)
            assert len(list(host.state.glob("log.*"))) == 1, list(host.state.iterdir())
    for other in site.others(host):
        site.join_anew(other)


@procedure(most=0)
def interrupt_restore(site: Site) -> None:
    """For one host."""
    host = site.any_host()
    keep(site, host)
    host.run("pipamctl backup /run/backup")
    address = next(iter(site.claims.values()))
    with faulty_agent(host):
        for fault in points(site, host, "restore"):
            host.run(ANEW)
            wait("a zone", lambda: host.dns.resolve(DOMAIN, "NS"))
            with contextlib.suppress(Refused):
                host.run(f"{fault}; pipamctl restore /run/backup")
            host.run("rm -f /run/fault")
            site.type(host, "pipamctl zone list --consistent")
            is_restored = bool(host.dns.resolve(KEPT))
            assert (address in host.ctl("address", "list")) == is_restored, "half of it is there"
            if repeats(site) or not is_restored:
                site.type(host, "pipamctl restore /run/backup")
            await_kept(host)


@procedure(most=0)
def interrupt_merge(site: Site) -> None:
    """For one host, which is off while a second one comes with a cluster of its own."""
    first, host = site.any_host(), site.lab.new_host()
    cluster = first.get("/v1/cluster")["id"]
    enlarge_disk(host)
    host.configure(TIMERS)
    alone = Files(site.lab.directory / "alone", site.proxmox.pem)
    write(alone.root / "pipam/cluster.toml", f'[mapping."{DOMAIN}"]\nnetworks = ["{NETWORK}"]\n')
    write(host.directory / "run/pve/members", f'{{"nodename": "{host}", "version": 0}}')
    site.proxmox.mount(host, alone)
    host.run(f"systemctl start {UNITS}")
    keep(site, host)
    site.each("systemctl stop pipam", [first, host])
    site.proxmox.add_host(host)
    put_back = save_image(host, STATE, SHARED)
    for fault in points(site, host, "merge"):
        host.run(put_back)
        interrupt(host, fault, "pipam enroll")
        host.run("systemctl start pipam")
        assert cluster in (host.state / "node.json").read_text()
        assert KEPT in host.run(f"cat {await_backup(host).with_name('records.txt')}")
    host.run(f"rm {STATE}/former/*/records.txt")
    site.hosts.append(host)
    site.type(first, "systemctl start pipam")
