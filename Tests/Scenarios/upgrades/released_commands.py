#!/usr/bin/env python3
"""Everyday commands give the exit statuses, output and DNS answers that each release gave.

Run it in a network namespace of its own. PIPAM_PROGRAMS names the folder of the programs.
Tests/Recordings/commands/README.md explains the script and its recordings.
"""

import argparse
import json
import re
import shlex
import subprocess
import sys
import time
from collections.abc import Iterator

import dns.message
import dns.query
from accepted.differences import COMMANDS, Difference
from page_lab import DEADLINE, PROGRAMS, ROOT, Lab, container, wait_for
from released_answers import Client, compact, compare, isolate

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
# Sentences for people may be worded anew, and numbers of log entries differ from run to run.
IGNORED_KEYS = {"error", "remedy", "warning", "warnings", "findings", "undo", "undoable"}
IGNORED_KEYS |= {"fingerprint"}
# These only read, and may be ahead of what the agent does in the background.
QUESTIONS = re.compile(r"pipamctl (status|topology|conflicts|cluster |\w+ (list|show))")
PATIENCE_SECONDS = 10
SETTLING_SECONDS = 0.3


class Terminal:
    """Types the lines of the script at a new agent."""

    def __init__(self, lab: Lab):
        self.node, self.client = lab.nodes[0], Client(lab, {})
        self.questions, self.answers = set(), set()
        wait_for(lambda: self.client.send("POST", "collect")[0] == 200, "the guests")
        for name in ("db", "web", "dh", "pve1"):
            wait_for(lambda n=name: f'"{n}.lab' in self.client.ask("GET records"), name)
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
            done = start([PROGRAMS / "pipamctl", *words, "--socket", socket])
            return None if "secret yet" in done.stdout + done.stderr else done

        socket = self.node.directory / "control"
        return wait_for(unless_early, "the cluster's secret")

    def update(self, line: str) -> subprocess.CompletedProcess:
        key = self.node.directory / "key"
        key.write_text(self.node.ctl("key", "set", "k", "--for", "nsupdate"))
        script = f"server 127.0.0.1 {self.node.dns_port}\nzone lab.example\n{line}\nsend\n"
        return start(["nsupdate", "-v", "-k", key], script)

    def dns_changes(self) -> list[str]:
        """Asks the name server for every name and type that the zones have or had."""
        listed = json.loads(self.client.send("GET", "records?stale=false")[2])["records"]
        self.questions |= {(one["name"], one["type"]) for one in listed if one["type"] != "SOA"}
        former, self.answers = self.answers, set()
        for name, kind in self.questions:
            query = dns.message.make_query(name, kind)
            for records in dns.query.udp(query, "127.0.0.1", DEADLINE, self.node.dns_port).answer:
                self.answers.update(records.to_text().replace(" IN ", " ").splitlines())
        return [f"- {one}" for one in sorted(former - self.answers)] + [
            f"+ {one}" for one in sorted(self.answers - former)
        ]


def start(command: list, text: str = "") -> subprocess.CompletedProcess:
    return subprocess.run(
        command,
        input=text,
        cwd=FOLDER / "files",
        capture_output=True,
        text=True,
        timeout=DEADLINE,
        check=False,
    )


def sections(name: str) -> dict[str, list[str]]:
    """The lines of a file below each [title]."""
    file = FOLDER / f"{name}.txt"
    parts = re.split(r"^\[(.*)\]\n", file.read_text() if file.exists() else "", flags=re.MULTILINE)
    pairs = zip(parts[1::2], parts[2::2], strict=True)
    return {title: text.strip().splitlines() for title, text in pairs}


def record() -> None:
    """Appends the sections that this release's recording lacks."""
    release = start([PROGRAMS / "pipam", "--version"]).stdout.strip()
    for title, lines in sections("script").items():
        if title in sections(release):
            continue
        text = f"[{title}]\n"
        with Lab(GUESTS, SETTINGS) as lab:
            terminal = Terminal(lab)
            for line in lines:
                time.sleep(SETTLING_SECONDS)
                text += f"{line} => {compact(terminal.type(line))}\n"
        with open(FOLDER / f"{release}.txt", "a") as file:
            file.write(text)


def promised(value: object) -> object:
    if isinstance(value, dict):
        return {key: promised(item) for key, item in value.items() if key not in IGNORED_KEYS}
    return [promised(item) for item in value] if isinstance(value, list) else value


def expectations(title: str, lines: list[str]) -> Iterator[dict[str, dict]]:
    """For each line, the results that count, keyed by release. A success overrules a refusal."""
    recorded = {file.stem: sections(file.stem)[title] for file in sorted(FOLDER.glob("[0-9]*"))}
    for line, *rows in zip(lines, *recorded.values(), strict=True):
        results = {
            release: promised(json.loads(row.removeprefix(f"{line} => ")))
            for release, row in zip(recorded, rows, strict=True)
        }
        successes = {release: one for release, one in results.items() if one["status"] == 0}
        yield successes or dict([results.popitem()])


def differences(line: str, wanted: dict, result: dict, used: set[Difference]) -> list[str]:
    found = []
    for release, recorded in wanted.items():
        for text in compare(recorded, result, ""):
            excuses = [one for one in COMMANDS if one.covers(release, line, text, result)]
            used.update(excuses)
            found += [] if excuses else [f"{release}: {text}"]
    return found


def replay() -> None:
    count, differing, used = 0, 0, set()
    for title, lines in sections("script").items():
        with Lab(GUESTS, SETTINGS) as lab:
            terminal = Terminal(lab)
            for line, wanted in zip(lines, expectations(title, lines), strict=True):
                end = time.monotonic() + (PATIENCE_SECONDS if QUESTIONS.match(line) else 0)
                while found := differences(line, wanted, terminal.type(line), used):
                    if time.monotonic() > end:
                        print(f"[{title}] {line}", *found[:8], sep="\n    ", flush=True)
                        break
                    time.sleep(SETTLING_SECONDS)
                count, differing = count + 1, differing + bool(found)
    if differing:
        sys.exit(f"{differing} of {count} commands differ from a release")
    if unused := set(COMMANDS) - used:
        sys.exit(f"these accepted differences did not occur: {unused}")
    print(f"{count} commands do what they did in each release")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--record", action="store_true", help="record a release, or new sections")
    play = record if parser.parse_args().record else replay
    isolate()
    play()


if __name__ == "__main__":
    main()
