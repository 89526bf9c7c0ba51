"""What owners do with copies of their hosts, and to several hosts at once."""

import concurrent.futures
import signal

import cluster_network
from problem_hosts import Host, write
from problem_lab import ANEW, TIMERS, UNITS, shown
from problem_proxmox import Files
from rig.barrier import settled
from rig.waiting import has_become, wait

from owner.procedures import procedure
from owner.site import RECOVER, Site, enlarge_disk

ROLL_BACK = "rm -r /var/lib/pipam && mv /run/snapshot /var/lib/pipam"


def take_snapshot(site: Site, host: Host) -> None:
    host.signal(signal.SIGSTOP)
    site.type(host, "cp -a /var/lib/pipam /run/snapshot")
    host.signal(signal.SIGCONT)


def voters(host: Host) -> list[str]:
    members = host.get("/v1/cluster/members?stale=true")["members"]
    return sorted(member["name"] for member in members if member["is_voter"])


@procedure(most=1)
def clone(site: Site) -> None:
    """The only host's disk is copied for a second one, which is reset and added to Proxmox."""
    original, host = site.any_host(), site.lab.new_host()
    enlarge_disk(host)
    host.configure(TIMERS)
    files = Files(site.lab.directory / f"pmxcfs-{host}", site.proxmox.pem)
    original.signal(signal.SIGSTOP)
    cluster_network.run("cp", "-a", str(original.state), str(host.state))
    for name in ("priv", "pipam"):
        cluster_network.run("cp", "-a", str(site.proxmox.files.root / name), str(files.root))
    original.signal(signal.SIGCONT)
    write(host.directory / "run/pve/members", f'{{"nodename": "{host}", "version": 0}}')
    site.proxmox.mount(host, files)
    host.fail_unit(f"systemctl start {UNITS}", "pipam reset")
    site.type(host, "pipam reset")
    wait("it runs alone", lambda: has_become(voters(host), [host.name]))
    site.proxmox.add_host(host)
    site.hosts.append(host)


@procedure(least=2, most=2)
def roll_back_to_the_night(site: Site) -> None:
    """One host is off when the other's snapshot is taken, and runs when that is put back."""
    host = site.any_host()
    sleeper = site.any_host(besides=host)
    site.type(sleeper, "mkdir /run/pipam/going-away && systemctl stop pipam")
    wait("it has the only vote", lambda: has_become(voters(host), [host.name]))
    site.claim(host)
    take_snapshot(site, host)
    site.type(sleeper, "systemctl start pipam")
    site.await_health()
    site.claim(sleeper)
    settled(site.hosts)
    site.type(host, f"systemctl crash pipam; {ROLL_BACK}; systemctl start pipam")
    host.ctl("address", "claim", "lan", "--key", "old", refused="older copy")
    site.follow_remedy(site.any_host(), "host_rolled_back")


@procedure(least=3, most=3)
def restore_two_of_three(site: Site) -> None:
    """They run before the third, which has the newest state, is on again."""
    third = site.any_host()
    restored = site.others(third)
    if site.chance.random() < 0.5:
        site.each("systemctl stop pipam", site.hosts)
        site.each("cp -a /var/lib/pipam /run/snapshot", restored)
        site.each("systemctl start pipam", site.hosts)
        site.await_health()
        site.type(site.leader(), "systemctl restart pipam")
    else:
        for host in restored:
            take_snapshot(site, host)
    site.claim(third)
    settled(site.hosts)
    site.each("systemctl crash pipam", site.hosts)
    site.each(f"{ROLL_BACK}; systemctl start pipam", restored)
    for number in range(site.chance.choice([1, 25])):
        site.type(restored[0], f"pipamctl address claim lan --key lost{number}")
    site.type(third, "systemctl start pipam")
    remedy = f"{RECOVER} on {third}"
    for host in site.hosts:
        wait(f"{host} names {third}", lambda host=host: shown(host, "host_rolled_back", remedy))
    site.follow_remedy(site.any_host(), "host_rolled_back")
    for host in restored:
        if shown(host, "host_rolled_back") or shown(host, "host_removed"):
            site.type(host, "pipam reset")


@procedure(least=4, most=4)
def lose_all_voters(site: Site) -> None:
    """The learner runs on, and is recovered."""
    lost = [host for host in site.hosts if host.name in voters(site.hosts[0])]
    (learner,) = set(site.hosts) - set(lost)
    settled(site.hosts)
    site.each("systemctl crash pipam", lost)
    wait("it knows", lambda: shown(learner, "no_quorum"))
    site.type(learner, RECOVER)
    site.claim(learner)
    for host in lost:
        site.join_anew(host)


@procedure(least=2)
def reset_all_at_once(site: Site) -> None:
    """As one play of Ansible does. Those that the majority needs are refused."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        done = pool.map(lambda host: host.shell("pipam reset --yes", status=(0, 1)), site.hosts)
    refusals = [one.stderr for one in done if one.returncode]
    assert refusals, "none was refused"
    assert all("no majority" in refusal for refusal in refusals), refusals


@procedure(least=2)
def lose_shared_directory(site: Site) -> None:
    """One host is installed anew and founds a cluster, to which the others do not give way."""
    host = site.any_host()
    keeper = site.any_host(besides=host)
    site.type(keeper, "pipamctl backup /run/backup")
    host.run("cd /etc/pve/priv/pipam && rm -r cluster.json ca.* nodes")
    host.type("pipam reset", refused="has lost the cluster's identity")
    site.type(host, ANEW)
    site.each("systemctl restart pipam", site.others(host))
    for other in site.others(host):
        wait(f"{other} stays", lambda other=other: shown(other, "two_clusters", "restore FILE"))
    host.path("/run/backup").write_bytes(keeper.path("/run/backup").read_bytes())
    site.type(host, "pipamctl restore /run/backup")
    site.each("pipam reset", site.others(host))
