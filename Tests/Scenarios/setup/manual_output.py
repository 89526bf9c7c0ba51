#!/usr/bin/env python3
"""Types the manual's `pve1#` lines on one simulated Proxmox host, and compares their output.

In the manual, a line "..." stands for any lines. Needs root, and namespaces of its own.
"""

import functools
import os
import pathlib
import re
import sys
import tempfile

import cluster_network
import host_lab
from problem_hosts import ROOT, Host
from problem_lab import UNITS, Lab, visible
from rig.errors import TIMED_OUT, NotYet, WaitTimedOut
from rig.waiting import check, wait

# Each page builds on what the earlier ones have done.
PAGES = ("start/getting-started.md", "guides/networks.md", "guides/names-and-entries.md")
EXAMPLE = re.compile(r"^    pve1# (.*)\n((?:(?:    (?!pve1#).*)?\n)*)", re.MULTILINE)
# The numbers of edits, times and ages.
VARYING = re.compile(r"(?:undo|change) \d+|\S+T[\d:]+Z|\d+ (?:s|min) ago|(?<=  )now")
# These commands change nothing, so they are repeated until the agent has caught up.
READING = re.compile(r"status|list|show")


def lines(text: str) -> list[str]:
    return [" ".join(line.split()) for line in VARYING.sub("_", text).splitlines() if line.strip()]


def compare(host: Host, command: str, shown: str) -> bool:
    printed = host.type(command, {"Domain of": "lab.example"})
    pattern = "\n".join(".*" if line == "..." else re.escape(line) for line in lines(shown))
    if not re.fullmatch(pattern, "\n".join(lines(printed)), re.DOTALL):
        raise NotYet(f"{command} printed:\n{printed}")
    return True


def try_everyday_commands(host: Host) -> None:
    asked = re.findall(r"(?m)^(.*) \[.*\]:? ", host.type("pipamctl setup --proxmox-access-list"))
    check("one switch asks one question", asked, ["Do this?"])
    host.run("pipamctl record add note.lab.example TXT hello")
    host.run("pipamctl record remove note.lab.example TXT")
    left = host.run("pipamctl record list")
    check("a TXT record is removed without its text", "hello" in left, False)
    host.run("pipamctl address add 10.0.5.31 --name scanner")
    for command, start, word in (
        ("network show", "l", "lan"),
        ("address remove", "s", "scanner.lab.example"),
    ):
        request = f"---completion {command} -- positional@0 3 1 pipamctl {command} {start}"
        check(f"{command} is completed", host.run(f"pipamctl {request}").split(), [word])


def main(directory: pathlib.Path) -> None:
    lab = Lab(directory, visible(host_lab.PROGRAMS, directory / "programs"), None, 1)
    host = lab.leader
    host.run("ip address add 10.0.5.2/24 dev vmbr0")
    lab.proxmox.add_container(host, 101, "web1", "10.0.5.11")
    lab.proxmox.add_container(host, 102, "db1", "10.0.5.12")
    host.run(f"systemctl start {UNITS}")
    lab.lead()
    wait("the guests are known", lambda: len(host.get("/v1/guests")["guests"]) == 2)
    for page in PAGES:
        examples = EXAMPLE.findall((ROOT / "docs" / page).read_text())
        assert examples, f"{page} shows no output"
        for command, shown in examples:
            check = functools.partial(compare, host, command, shown)
            if READING.search(command):
                wait(page, check)
            else:
                check()
            print(f"ok {page}: {command}", flush=True)
    try_everyday_commands(host)


if __name__ == "__main__":
    os.umask(0o022)
    with tempfile.TemporaryDirectory(prefix="pp") as folder:
        # The lab mounts the programs in it, which must not be deleted with the folder.
        cluster_network.run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", folder)
        try:
            main(pathlib.Path(folder))
        except WaitTimedOut as error:
            print(error, file=sys.stderr)
            sys.exit(TIMED_OUT)
        finally:
            cluster_network.run("umount", "--lazy", folder)
