#!/usr/bin/env python3
"""What people made opens exactly, from data directories that releases wrote under random commands.

Each is opened as it is, without its snapshots, and with its history cut or deleted. In the output,
"-" is what expected.json has and today's programs lack, and "+" what only they have. Needs root.
"""

import argparse
import concurrent.futures
import contextlib
import pathlib
import subprocess
import sys
import tarfile
import tempfile
import time
from collections.abc import Iterator
from typing import NamedTuple

import dns.serial
import host_lab
from directories.agent import LoneAgent, snapshots
from directories.facts import PROBE, Facts, await_quiet, copy_of, differences, facts_of
from directories.stored import (
    Harm,
    StoredDirectory,
    cut_history,
    delete_history,
    delete_last_snapshot,
    delete_snapshots,
    history_files,
    index_of,
    stored_history,
)
from page_lab import PROGRAMS, ROOT
from rig.errors import NotYet
from rig.waiting import DEADLINE, wait

KEPT = ROOT / "Tests/Released/directories"


class Way(NamedTuple):
    name: str
    harms: tuple[Harm, ...] = ()

    @property
    def harms_history(self) -> bool:
        return cut_history in self.harms or delete_history in self.harms

    def applies_to(self, state: pathlib.Path) -> bool:
        """False if another way comes to the same, since there is too little to take away."""
        needed = max((SNAPSHOTS_NEEDED.get(harm, 0) for harm in self.harms), default=0)
        has_history = bool(history_files(state))
        return len(snapshots(state)) >= needed and (has_history or not self.harms_history)


SNAPSHOTS_NEEDED = {delete_snapshots: 1, delete_last_snapshot: 2}
AS_IT_IS = Way("as it is")
WAYS = (
    AS_IT_IS,
    Way("no last snapshot", (delete_last_snapshot,)),
    Way("no snapshots", (delete_snapshots,)),
    Way("history cut", (cut_history,)),
    Way("no history", (delete_history,)),
    Way("log alone", (delete_snapshots, delete_history)),
)


class Secondary:
    """Has the zones as the writer last served them, and judges each version that it gets."""

    def __init__(self, agent: LoneAgent, expected: dict):
        self.agent, self.faults = agent, []
        zones = {line.split()[0] for line in expected["shown"]["zone"]}
        self.copies = {zone: copy for zone, copy in expected["copies"].items() if zone in zones}
        # The keys to trust, of the zones that were signed when the writer ended, and still are.
        self.anchors = {
            zone: keys
            for zone, copy in self.copies.items()
            if copy["is_signed"] and (keys := served_keys(expected["shown"], zone))
        }
        self.validated = set()

    def refresh(self) -> None:
        for zone, former in self.copies.items():
            try:
                records = self.agent.transfer(zone)
            except NotYet:
                continue
            self.copies[zone] = copy = copy_of(records)
            if dns.serial.Serial(copy["serial"]) < former["serial"]:
                self.faults.append(f"{zone} goes from {former['serial']} to a lower serial")
            elif copy["serial"] == former["serial"] and copy != former:
                self.faults.append(f"{zone} has other records under the same serial")
            if zone in self.anchors and copy["digest"] not in self.validated:
                self.validated.add(copy["digest"])
                self.validate(zone, records)

    def validate(self, zone: str, records: list[str]) -> None:
        keys, file = self.agent.folder / "anchors", self.agent.folder / "zone"
        keys.write_text("\n".join(self.anchors[zone]) + "\n")
        file.write_text("\n".join(records) + "\n")
        moment = time.strftime("%Y%m%d%H%M%S", time.gmtime(self.agent.now))
        command = ["ldns-verify-zone", "-t", moment, "-k", keys, file]
        done = subprocess.run(command, capture_output=True, text=True, timeout=DEADLINE)
        if done.returncode != 0:
            reason = (done.stderr + done.stdout).partition("\n")[0]
            self.faults.append(f"{zone} does not validate: {reason}")


def served_keys(shown: Facts, zone: str) -> list[str]:
    lines = (line.removesuffix(f" in {zone}") for line in shown["served"])
    return [line for line in lines if line.split()[:3:2] == [zone, "DNSKEY"]]


def start_watched(agent: LoneAgent, secondary: Secondary) -> None:
    """The secondary asks from the first moment on."""

    def is_up() -> bool:
        with contextlib.suppress(OSError):
            secondary.refresh()
        return agent.is_upgraded()

    agent.launch()
    wait("the cluster at the agent's level", is_up)


def facts_wanted(expected: dict, way: Way, state: pathlib.Path) -> Facts:
    """The history has to keep what its files have. If they are unharmed, it also has to have what
    people did in the last seconds before a kill."""
    kept = stored_history(state)
    if way.harms_history and kept:
        # The items of the last entry may be incomplete, and so the agent drops them.
        last = max(map(index_of, kept))
        kept = {line for line in kept if index_of(line) < last}
    history = [
        line
        for line in expected["shown"]["history"]
        if line in kept or (" user=" in line and not way.harms_history)
    ]
    return expected["shown"] | {"history": history}


def compare(agent: LoneAgent, wanted: Facts, secrets: dict) -> list[str]:
    if not differences(wanted, facts_of(agent, secrets)):
        return []
    await_quiet(agent)
    return differences(wanted, facts_of(agent, secrets))


def check(folder: pathlib.Path, way: Way) -> list[str]:
    """Also changes each signed zone, and restarts a directory that was opened as it is."""
    stored = StoredDirectory(folder)
    secrets = stored.expected["secrets"]
    with stored.copy(PROGRAMS, *way.harms) as agent:
        wanted = facts_wanted(stored.expected, way, agent.state)
        secondary = Secondary(agent, stored.expected)
        start_watched(agent, secondary)
        for zone in secondary.anchors:
            record = {"name": f"{PROBE}.{zone}", "type": "TXT", "data": ["new"], "zone": zone}
            wait(f"a change of {zone}", lambda body=record: agent.post("/v1/records/add", body))
        agent.settle()
        secondary.refresh()
        found = compare(agent, wanted, secrets)
        if way == AS_IT_IS:
            agent.restart()
            later = compare(agent, wanted, secrets)
            found += [f"{line} (after a restart)" for line in later if line not in found]
            secondary.refresh()
    return found + [f"! {fault}" for fault in dict.fromkeys(secondary.faults)]


def directories_in(path: pathlib.Path, scratch: str) -> Iterator[pathlib.Path]:
    """Unpacks archives into the scratch folder."""
    if (path / "expected.json").exists():
        yield path
    elif path.is_dir():
        for inner in sorted(path.iterdir()):
            yield from directories_in(inner, scratch)
    elif ".tar" in path.suffixes:
        unpacked = pathlib.Path(tempfile.mkdtemp(dir=scratch))
        with tarfile.open(path) as archive:
            archive.extractall(unpacked)
        yield from directories_in(unpacked, scratch)


def report(name: str, jobs: dict[Way, concurrent.futures.Future]) -> bool:
    """Prints each difference once, under the ways that have it. True if there is none."""
    ways_of, lines_of = {}, {}
    for way, job in jobs.items():
        error = job.exception()
        for line in [f"! {type(error).__name__}: {error}"] if error else job.result():
            ways_of.setdefault(line, []).append(way.name)
    for line, ways in ways_of.items():
        lines_of.setdefault("; ".join(ways), []).append(line)
    for ways, lines in lines_of.items():
        print(f"{name} differs ({ways}):", *lines, sep="\n    ")
    if not lines_of:
        print(f"{name} is right ({'; '.join(way.name for way in jobs)})")
    return not lines_of


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument(
        "paths", type=pathlib.Path, nargs="*", default=[KEPT], help="directories, or their archives"
    )
    parser.add_argument("--jobs", type=int, default=2, help="the agents that run at a time")
    options = parser.parse_args()
    host_lab.enter()
    with (
        tempfile.TemporaryDirectory(prefix="pipam-directories-") as scratch,
        concurrent.futures.ProcessPoolExecutor(options.jobs) as pool,
    ):
        folders = [folder for path in options.paths for folder in directories_in(path, scratch)]
        assert folders, "no data directory was found"
        jobs = {
            folder: {
                way: pool.submit(check, folder, way)
                for way in WAYS
                if way.applies_to(folder / "state")
            }
            for folder in folders
        }
        wrong = [folder.name for folder in jobs if not report(folder.name, jobs[folder])]
    if wrong:
        sys.exit(f"{len(wrong)} of {len(jobs)} data directories differ: {' '.join(wrong)}")
    print(f"All {len(jobs)} data directories open with what people made")


if __name__ == "__main__":
    sys.stdout.reconfigure(line_buffering=True)
    main()
