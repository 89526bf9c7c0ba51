#!/usr/bin/env python3
"""Released programs write data directories under random commands, for released_directories.py.

Each release gets a directory for each seed. The last release then opens it, and what it shows is
stored as expected.json. commands.txt tells what was done. Needs root.
"""

import argparse
import concurrent.futures
import contextlib
import json
import pathlib
import random
import shutil
import sys

import host_lab
from directories import grammar
from directories.agent import LoneAgent, lone_agent, snapshots
from directories.facts import await_quiet, copy_of, differences, facts_of
from directories.stored import StoredDirectory, delete_snapshots
from directories.writer import Release, Writer
from random_commands import seed_range
from rig.waiting import wait

# What becomes of a host, by its seed. It is set up with the release itself, or with earlier ones.
# Or it is set up anew with the release, and gets the backup of an earlier one.
LIVES = ("restored", "one release", "upgraded", "one release", "one release", "upgraded")
# Claims, grace times and pauses last multiples of ten minutes, so nothing ends at these times.
SECONDS_UNTIL_OPENED = (300, 3900)
PAUSES = (0, 0, 600, 2400, 93_600)
SNAPSHOT_SHARE = 0.5
# The lines before the end that come too fast for the history of a host that is killed.
LAST_LINES = 8


def play_release(writer: Writer, release: Release, length: int, may_fill_log: bool) -> None:
    dice = writer.dice
    writer.install(release)
    for line in grammar.opening(dice):
        writer.do(line)
    first = dice.randrange(length // 2 + 1)
    writer.play(first)
    if may_fill_log if release.level == 1 else dice.random() < SNAPSHOT_SHARE:
        writer.cause_snapshot()
    second = dice.randrange(length - first + 1)
    writer.play(second)
    if pause := dice.choice(PAUSES):
        writer.do(f"later {pause}")
    writer.play(length - first - second)


def live(writer: Writer, releases: list[Release], life: str, length: int) -> None:
    """Ends with the last of the releases, whose agent still runs."""
    dice, (*earlier, last) = writer.dice, releases
    if life == "one release" or not earlier:
        # Filling the log of level 1 takes a minute.
        play_release(writer, last, length, may_fill_log=life == "restored")
        return
    chain = sorted(dice.sample(earlier, min(len(earlier), dice.choice((1, 2)))))
    share = length // (len(chain) + 1)
    for release in chain:
        play_release(writer, release, share, may_fill_log=False)
    if life == "upgraded":
        play_release(writer, last, share, may_fill_log=False)
        return
    # Level 1 has no backups.
    if writer.level == 1:
        writer.install(releases[1])
    writer.back_up("older.backup")
    writer.wipe()
    writer.install(last)
    for line in grammar.before_restore(dice):
        writer.do(line)
    if dice.random() < SNAPSHOT_SHARE:
        writer.cause_snapshot()
    writer.restore("older.backup")
    writer.play(share)


def copies_of_zones(agent: LoneAgent) -> dict[str, dict]:
    zones = agent.get("/v1/zones")["zones"]
    return {zone["name"]: copy_of(agent.transfer(zone["name"])) for zone in zones}


def write(target: pathlib.Path, releases: list[Release], seed: int, length: int) -> None:
    dice = random.Random(target.name)
    with (
        lone_agent(releases[-1].programs) as agent,
        contextlib.closing(Writer(agent, dice)) as host,
    ):
        live(host, releases, LIVES[seed % len(LIVES)], length)
        host.play(LAST_LINES)
        expected = {
            "copies": wait("the zones", lambda: copies_of_zones(agent)),
            "last_index": agent.get("/v1/cluster")["commit_index"],
            "secrets": host.clients.secrets,
        }
        host.end()
        expected["time"] = agent.now + dice.choice(SECONDS_UNTIL_OPENED)
        shutil.copytree(agent.state, target / "state")
        (target / "config.toml").write_text(host.configuration)
        (target / "commands.txt").write_text("\n".join(host.diary) + "\n")
        (target / "expected.json").write_text(json.dumps(expected))


def add_what_is_shown(target: pathlib.Path, reference: Release) -> None:
    """The release has to show the same with and without snapshots, or it is no yardstick."""
    stored, views = StoredDirectory(target), []
    for harms in ((), (delete_snapshots,)):
        with stored.copy(reference.programs, *harms) as agent:
            agent.start()
            await_quiet(agent)
            # Whether a start applies a file that differs is not a matter of the data directory.
            assert not agent.get("/v1/config/difference")["differences"], "unapplied settings"
            facts = facts_of(agent, stored.expected["secrets"])
        facts["history"] = [line for line in facts["history"] if stored.is_past(line)]
        views.append(facts)
    unsteady = differences(*views)
    assert not unsteady, "\n    ".join([f"{reference.version} differs from itself:", *unsteady])
    expected = stored.expected | {"shown_by": reference.version, "shown": views[0]}
    (target / "expected.json").write_text(json.dumps(expected, indent=1) + "\n")


def make(target: pathlib.Path, releases: list[Release], reference: Release, *how: int) -> str:
    write(target, releases, *how)
    add_what_is_shown(target, reference)
    return f"snapshots at {snapshots(target / 'state')}"


def options_given() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("target", type=pathlib.Path, help="the folder that gets the directories")
    parser.add_argument("releases", type=Release.at, nargs="+", help="folders with programs")
    parser.add_argument("--seeds", type=seed_range, default="1-6", help="one, or FIRST-LAST")
    parser.add_argument("--length", type=int, default=90, help="the lines of a directory")
    parser.add_argument("--jobs", type=int, default=2, help="the agents that run at a time")
    return parser.parse_args()


def main() -> None:
    options = options_given()
    host_lab.enter()
    releases, jobs, failed = sorted(options.releases), {}, []
    with concurrent.futures.ProcessPoolExecutor(options.jobs) as pool:
        for seed in options.seeds:
            for count, release in enumerate(releases, 1):
                target = options.target.resolve() / f"{release.version}-{seed}"
                if not target.exists():
                    how = (releases[:count], releases[-1], seed, options.length)
                    jobs[target] = pool.submit(make, target, *how)
        for target, job in jobs.items():
            if error := job.exception():
                failed.append(target.name)
            print(f"{target.name}: {f'{type(error).__name__}: {error}' if error else job.result()}")
    if failed:
        sys.exit(f"These are missing or incomplete; delete them to try again: {' '.join(failed)}")


if __name__ == "__main__":
    sys.stdout.reconfigure(line_buffering=True)
    main()
