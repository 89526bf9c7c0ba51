"""A cluster restarts, loses its majority, is given up, and comes back from a backup."""

import fill
from members import joined
from meter import wait_until_idle
from rig.waiting import wait
from routes import post, upload
from sites import STOP_SECONDS, Site
from steps import DONE, Command, Recipe, Step, prepare, work

RECOVER = "pipamctl cluster recover --yes-i-lost-the-majority"
CALM_SECONDS = 1


def lose_majority(site: Site) -> None:
    other = site.hosts["pve2"]
    other.agent.kill()
    other.stop()
    wait("no leader", lambda: not site.main.get("/v1/cluster?stale=true").get("leader"))


def start_again(site: Site) -> None:
    """The agent exits after a recovery. Its time is counted from the new start."""
    site.main.agent.wait(STOP_SECONDS)
    site.main.start()
    site.main.wait_for_leader()


def recovery(step: Step) -> Recipe:
    step.until = start_again
    return Recipe(*joined("pve2"), prepare(lose_majority), step, together=True)


def restart(site: Site) -> None:
    site.main.start()
    fill.wait_for_names(site.main, fill.guest_names(range(1)))


def start_empty(site: Site) -> None:
    fill.first_start(site)
    # A new cluster needs a moment for its secret, without which it refuses a backup with keys.
    wait_until_idle(site.agents(), CALM_SECONDS)


RECIPES = [
    Recipe(
        prepare(lambda site: site.main.stop()),
        work("a restart, until the first answer", restart, waits_for_idle=False),
        prepare(lambda site: site.main.wait_for_leader()),
    ),
    recovery(Command(RECOVER, label="cluster recover, from the next start")),
    recovery(post("cluster/recover", majority_is_lost=True)),
    Recipe(
        Command("pipamctl backup {folder}/backup", is_timed=False),
        prepare(lambda site: site.main.stop()),
        "pipam reset --alone --yes",
        prepare(start_empty),
        upload("restore?dry_run=true", "backup"),
        Command("pipamctl restore {folder}/backup", label="restore", status=DONE),
        together=True,
    ),
]
