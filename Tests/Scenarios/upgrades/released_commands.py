#!/usr/bin/env python3
"""Everyday commands give the exit statuses, output and DNS answers that the last release gave.

Run it in a network namespace of its own. PIPAM_PROGRAMS names the folder of the programs.
Tests/Recordings/commands/README.md explains the script and its recordings.
"""

import argparse
import contextlib
import json
import pathlib
import re
import shlex
import subprocess
import sys
import time
import tomllib
from collections.abc import Iterator

from comparing.results import differences, promised
from comparing.set_up_host import Answers, SetUpHost, changes
from page_lab import PROGRAMS, ROOT, Lab, container
from released_answers import Client, compact, isolate
from rig.commands import ANY_STATUS, run_command
from rig.waiting import wait

ACCEPTED = pathlib.Path(__file__).parent / "accepted/commands.toml"
FOLDER = ROOT / "Tests/Recordings/commands"
SETTINGS = """\
[mapping."lab.example"]
networks = ["10.20.0.0/16"]
[network.lan]
prefix = "10.20.5.0/24"
gateway = "10.20.5.1"
ranges = "10.20.5.50-10.20.5.99"
dhcp = "10.20.5.100-10.20.5.120"
"""
GUESTS = [
    container(101, "db", "10.20.5.11/24"),
    container(102, "web", "10.20.5.12/24"),
    {**container(103, "off", "10.20.5.13/24"), "status": "stopped"},
    container(104, "dh", "10.20.5.105/24"),
]
# These only read, and may be ahead of what the agent does in the background.
QUESTIONS = re.compile(
    r"pipamctl (status|topology|conflicts|history|cluster |\w+ (list|show))|pipam health|curl "
)
# The title of a section for a host after `setup` begins so.
HOST = "host: "
# Longer than the 15 s after which an agent compares its zones, which a metric shows.
PATIENCE_SECONDS = 20
SETTLING_SECONDS = 0.3


class Terminal:
    """Types the lines of the script at a new agent."""

    def __init__(self, lab: Lab):
        self.node, self.client = lab.nodes[0], Client(lab, {})
        self.answers, self.seen = Answers(self.node.dns), set()
        wait("the guests", lambda: self.client.send("POST", "collect")[0] == 200)
        for name in ("db", "web", "dh", "pve1"):
            wait(name, lambda n=name: f'"{n}.lab' in self.client.transcribe("GET records"))
        self.dns_changes()

    def type(self, line: str) -> dict:
        words = shlex.split(line)
        done = self.update(line) if words[0] == "update" else self.run(words[1:])
        output = json.loads(done.stdout) if done.stdout.startswith("{") else done.stdout
        return {
            "status": done.returncode,
            "output": self.client.mask(output, words[1]),
            "dns": self.dns_changes(),
        }

    def run(self, words: list[str]) -> subprocess.CompletedProcess:
        def unless_early() -> subprocess.CompletedProcess | None:
            done = self.node.pipamctl(*words, status=ANY_STATUS, cwd=FOLDER / "files")
            return None if "secret yet" in done.stdout + done.stderr else done

        return wait("the cluster's secret", unless_early)

    def update(self, line: str) -> subprocess.CompletedProcess:
        key = self.node.directory / "key"
        key.write_text(self.node.ctl("key", "set", "k", "--for", "nsupdate"))
        script = f"server 127.0.0.1 {self.node.dns_port}\nzone lab.example\n{line}\nsend\n"
        return run_command(["nsupdate", "-v", "-k", key], (0, 2), input=script, stdin=None)

    def dns_changes(self) -> list[str]:
        listed = json.loads(self.client.send("GET", "records?stale=false")[2])["records"]
        before, self.seen = self.seen, self.answers.to(listed)
        return changes(before, self.seen)


@contextlib.contextmanager
def terminal_for(title: str) -> Iterator[Terminal | SetUpHost]:
    if title.startswith(HOST):
        with SetUpHost(PROGRAMS) as host:
            yield host
    else:
        with Lab(GUESTS, SETTINGS) as lab:
            yield Terminal(lab)


def sections(name: str) -> dict[str, list[str]]:
    """The lines of a file below each [title]."""
    file = FOLDER / f"{name}.txt"
    parts = re.split(r"^\[(.*)\]\n", file.read_text() if file.exists() else "", flags=re.MULTILINE)
    pairs = zip(parts[1::2], parts[2::2], strict=True)
    return {title: text.strip().splitlines() for title, text in pairs}


def record() -> None:
    """Appends the sections that this release's recording lacks."""
    release = run_command([PROGRAMS / "pipam", "--version"]).stdout.strip()
    for title, lines in sections("script").items():
        if title in sections(release):
            continue
        text = f"[{title}]\n"
        with terminal_for(title) as terminal:
            for line in lines:
                time.sleep(PATIENCE_SECONDS if line.startswith("curl ") else SETTLING_SECONDS)
                text += f"{line} => {compact(terminal.type(line))}\n"
        with open(FOLDER / f"{release}.txt", "a") as file:
            file.write(text)


def expectations(release: str, title: str, lines: list[str]) -> Iterator[dict]:
    """The recorded result of each line."""
    rows = sections(release).get(title)
    assert rows, f"{release} has not recorded [{title}]"
    for line, row in zip(lines, rows, strict=True):
        yield promised(line, json.loads(row.removeprefix(f"{line} => ")))


def accepted_differences() -> set[tuple[str, str]]:
    """Each with its line."""
    return {
        (command["line"], difference)
        for correction in tomllib.loads(ACCEPTED.read_text()).get("correction", [])
        if correction["wrong"]
        for command in correction["command"]
        for difference in command["differences"]
    }


def check(terminal: Terminal | SetUpHost, line: str, wanted: dict, accepted: set) -> set:
    """The differences of a line, in the form of the accepted ones."""
    end = time.monotonic() + (PATIENCE_SECONDS if QUESTIONS.match(line) else 0)
    while True:
        result = promised(line, terminal.type(line))
        found = {(line, str(difference)) for difference in differences(wanted, result)}
        if found <= accepted or time.monotonic() > end:
            return found
        time.sleep(SETTLING_SECONDS)


def replay() -> None:
    (release,) = (file.stem for file in FOLDER.glob("[0-9]*"))
    count, accepted, seen = 0, accepted_differences(), set()
    for title, lines in sections("script").items():
        count += len(lines)
        with terminal_for(title) as terminal:
            for line, wanted in zip(lines, expectations(release, title, lines), strict=True):
                found = check(terminal, line, wanted, accepted)
                seen |= found
                if texts := [text for _, text in sorted(found - accepted)]:
                    print(f"[{title}] {line}", *texts, sep="\n    ", flush=True)
    if unexpected := seen - accepted:
        sys.exit(f"{count} commands have {len(unexpected)} differences from {release}")
    if unused := accepted - seen:
        sys.exit(f"these accepted differences did not occur: {unused}")
    print(f"{count} commands do what they did in {release}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--record", action="store_true", help="record a release, or new sections")
    play = record if parser.parse_args().record else replay
    isolate()
    play()


if __name__ == "__main__":
    main()
