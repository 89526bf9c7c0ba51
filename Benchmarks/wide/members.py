"""A cluster of three, and members that come and go. The agents' times are added up."""

from dataclasses import replace

from rig.waiting import wait
from routes import post
from sites import Site
from steps import Command, Recipe, Step, prepare, work
from update_messages import Sender, key_in

JOIN = "pipamctl cluster join --token-file {folder}/token"


def agree(site: Site) -> None:
    """Waits until the hosts that run are the voters, and have applied the same."""
    running = [host for host in site.hosts.values() if host.is_running]

    def are_voters() -> bool:
        members = site.main.get("/v1/cluster/members")["members"]
        return len(members) == sum(member["is_voter"] for member in members) == len(running)

    wait("all voters", are_voters)
    for host in running:
        # Before it answers this, a member asks the leader for its commit index, and applies that.
        wait(f"the state of {host.name}", lambda host=host: host.get("/v1/keys?stale=false"))


def newcomer(name: str) -> Step:
    """Starts a host without a cluster, and makes its token."""

    def start(site: Site) -> None:
        site.values["token"] = site.main.post("/v1/cluster/token", {})["token"]
        site.write("token", site.values["token"])
        host = site.add_host(name)
        text = host.configuration.read_text()
        host.configuration.write_text(text.replace("[cluster]", '[cluster]\ndirectory = ""'))
        host.start()
        wait("the new host", lambda: host.check() or host.exchange("GET", "/v1/cluster"))

    return prepare(start)


def stopped(name: str) -> Step:
    return prepare(lambda site: site.hosts[name].stop())


def joined(name: str) -> list[Step]:
    return [newcomer(name), Command(JOIN, host=name, until=agree, is_timed=False)]


def reinstalled(name: str) -> list[Step]:
    return [stopped(name), newcomer(name), Command(JOIN, host=name, status=2, is_timed=False)]


def leaving(step: Step) -> list[Step]:
    """The step that takes its host out of the cluster, and that host's end."""
    return [step, stopped(step.host), prepare(agree)]


def at_follower(line: str) -> Command:
    step = Command(f"pipamctl {line}", host="pve2")
    return replace(step, label=f"three members: {step.name}")


def lead(site: Site) -> None:
    """A busy leader may have lost an election."""
    if site.main.get("/v1/cluster")["role"] != "leader":
        site.main.ctl("cluster", "transfer", "pve1")


def add_key(site: Site) -> None:
    settings = site.main.ctl("key", "add", "members", "--for", "nsupdate")
    site.values["key"] = key_in("members", settings)
    agree(site)


def update(site: Site) -> None:
    sender = Sender("127.0.0.1", site.values["key"], site.hosts["pve2"].dns_port)
    code = sender.add(f"u{site.values['n']}.lab.example.", "A", "10.200.3.1", "lab.example.")
    assert code == "NOERROR", code


RECIPES = [
    Recipe(
        newcomer("pve2"),
        Command(JOIN, label="cluster join, until it votes", host="pve2", until=agree),
        newcomer("pve3"),
        replace(post("cluster/join", host="pve3", token="{token}"), until=agree),
        prepare(add_key),
        needed=True,
        together=True,
    ),
    Recipe(at_follower("status")),
    Recipe(at_follower("cluster status")),
    Recipe(at_follower("cluster members")),
    Recipe(at_follower("address claim pool --key new{n}")),
    Recipe(at_follower("guest set 1001 --name new{n}")),
    Recipe(at_follower("record add new{n}.big.example A 10.200.2.1")),
    Recipe(at_follower("network set lan --description floor{n}")),
    Recipe(work("three members: a dynamic update", update)),
    Recipe("pipamctl cluster token"),
    Recipe(post("cluster/token", witness=False)),
    Recipe(prepare(lead), "pipamctl cluster transfer pve2", post("cluster/transfer", node="pve1")),
    Recipe(
        *reinstalled("pve3"),
        Command("pipamctl cluster replace pve3", until=agree),
        *reinstalled("pve3"),
        replace(post("cluster/replace", node="pve3"), until=agree),
        together=True,
    ),
    Recipe(
        *leaving(Command("pipamctl cluster leave", host="pve3")),
        *leaving(post("cluster/leave", host="pve2", force=False)),
        needed=True,
        together=True,
    ),
    Recipe(
        *joined("pve2"),
        "pipamctl cluster remove pve2",
        stopped("pve2"),
        *joined("pve2"),
        post("cluster/remove", node="pve2"),
        stopped("pve2"),
        together=True,
    ),
]
