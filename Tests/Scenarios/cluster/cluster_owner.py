#!/usr/bin/env python3
"""Takes one to five hosts through the manual's procedures, in an order that a seed chooses.

    cluster_owner.py [--seeds 1-40] [--steps 5] [--hosts N] [--stride 1] [PROCEDURE ...]
    cluster_owner.py --sites N [--old PROGRAMS] [--seeds 1-40] [--steps 5] [PROCEDURE ...]

Named procedures are carried out instead of chosen ones. owner/procedures.py and owner/copies.py
have them, and owner/site.py what is checked after each. Those of owner/interruptions.py run only
by name. Needs root; every seed has namespaces of its own. Prints the steps of each seed that
fails, how often each procedure has passed, and at how many points each was interrupted.

With --sites, there are so many further Proxmox installations. Their procedures are in
owner/sites.py, and the checks in owner/estate.py. With --old, all begin on an earlier release.
"""

import argparse
import collections
import concurrent.futures
import logging
import os
import pathlib
import random
import re
import signal
import subprocess
import sys
import tempfile
import traceback

import host_lab
import owner.copies
import owner.interruptions  # noqa: F401
from owner.estate import Estate
from owner.procedures import PROCEDURES
from owner.site import Site
from owner.sites import SITE_PROCEDURES
from problem_lab import Lab, visible
from rig.errors import TIMED_OUT, WaitTimedOut

LOG_LINES = 12
NAMESPACES = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]


def tell_story(seed: int, options: argparse.Namespace) -> int:
    """Runs one seed, within its namespaces; returns the exit status."""
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    os.umask(0o022)
    logging.getLogger("aiohttp.server").setLevel(logging.CRITICAL)
    options.inside.chmod(0o755)
    chance = random.Random(seed)
    programs = visible(host_lab.PROGRAMS, options.inside / "programs")
    old = options.old and visible(options.old, options.inside / "old")
    lab = Lab(options.inside, programs, old, options.hosts or chance.randint(1, 5 - options.sites))
    try:
        if options.sites:
            subject, procedures = Estate(lab, chance, options.sites), SITE_PROCEDURES
        else:
            subject, procedures = Site(lab, chance, seed, options.stride), PROCEDURES
        subject.check()
        for named in options.procedures or [None] * options.steps:
            possible = [name for name, (_, when) in procedures.items() if when(subject)]
            name = named or chance.choice(possible)
            print(f"{name}, of {subject.hosts}", flush=True)
            procedures[name][0](subject)
            print("  the checks", flush=True)
            subject.check()
            print(f"passed {name}", flush=True)
    except Exception as error:
        for host in lab.machines:
            for line in host.run("journalctl -u pipam").splitlines()[-LOG_LINES:]:
                print(f"{host.address} {host}: {line}")
        traceback.print_exc(file=sys.stdout)
        return TIMED_OUT if isinstance(error, WaitTimedOut) else 1
    return 0


def run_seed(seed: int) -> subprocess.CompletedProcess:
    with tempfile.TemporaryDirectory(prefix="po") as directory:
        inner = [f"--seeds={seed}", "--inside", directory]
        done = subprocess.run(
            [*NAMESPACES, sys.executable, "-B", *sys.argv, *inner],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
    print(f"{done.stdout}FAILED seed {seed}" if done.returncode else f"ok seed {seed}", flush=True)
    return done


def seed_range(text: str) -> range:
    first, _, last = text.partition("-")
    return range(int(first), int(last or first) + 1)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("procedures", nargs="*", help=", ".join(PROCEDURES | SITE_PROCEDURES))
    parser.add_argument("--seeds", type=seed_range, default="1")
    parser.add_argument("--steps", type=int, default=5)
    parser.add_argument("--hosts", type=int, choices=range(1, 6), help="at the beginning")
    parser.add_argument("--sites", type=int, choices=range(4), default=0, help="beside home")
    parser.add_argument("--old", type=pathlib.Path, help="the programs of an earlier release")
    parser.add_argument("--stride", type=int, default=1, help="between two interrupted changes")
    parser.add_argument("--jobs", type=int, default=4, help="how many seeds run at once")
    parser.add_argument("--inside", type=pathlib.Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.inside:
        return tell_story(options.seeds[0], options)
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        runs = list(pool.map(run_seed, options.seeds))
    said = "".join(run.stdout for run in runs)
    for pattern in (r"(?m)^passed (\w+)", r"(?m)^(interrupted .*) at \d+:"):
        counts = sorted(collections.Counter(re.findall(pattern, said)).items())
        print(", ".join(f"{name} {count}" for name, count in counts))
    failures = [run.returncode for run in runs if run.returncode]
    print(f"{len(runs) - len(failures)} of {len(runs)} seeds pass")
    return min(failures, default=0)


if __name__ == "__main__":
    sys.exit(main())
