"""Builds what the chosen tests need, and runs them. The targets of Tests/rules.mk call it.

main.py TIER [NAME ...] [--jobs N] [--repeat N] [-- ARGUMENTS OF THE SCENARIOS]
"""

import argparse
import contextlib
import difflib
import os
import signal
import subprocess
import sys
from dataclasses import replace

import report
import schedule
from parts import IS_DEBUG, IS_SHIPPED, LOGS, LONG, ROOT, SYSTEM, Part, Scenario, Suite
from progress import Progress
from scenarios import SCENARIOS
from schedule import CORES, Phase
from suites import QUICK_WITHIN, SUITES, TARGETS, shards, suite

PARTS = [*SUITES, *SCENARIOS]
# The parts that are neither long nor the sample of another.
WHOLE = [part for part in PARTS if part.tiers != LONG and not part.name.endswith("-sample")]
TIERS = ("check", "test", "test-system", "test-shipped", "test-long")


def of_tier(tier: str) -> list[Part]:
    if tier == "test-shipped":
        return [part for part in WHOLE if "programs" in part.needs]
    return [part for part in PARTS if tier in part.tiers]


def named(name: str) -> list[Part]:
    """A part, all variants of a script, a folder of scenarios, or some tests of a suite."""
    if name in TARGETS or name in QUICK_WITHIN:
        return shards(suite(name))
    if name == "seeds":
        return [part for part in PARTS if isinstance(part, Suite) and part.all_seeds]
    if exact := [part for part in PARTS if part.name == name]:
        return exact
    if family := [part for part in WHOLE if name in families(part)]:
        return family
    if name.partition(".")[0] in TARGETS:
        return [suite(name)]
    similar = difflib.get_close_matches(name, [part.name for part in PARTS])
    hint = f"did you mean {' or '.join(similar)}?" if similar else "see Tests/README.md"
    sys.exit(f"no suite or scenario is called {name}; {hint}")


def families(part: Part) -> list[str]:
    return [part.name.partition("-")[0], part.subject if isinstance(part, Scenario) else ""]


def with_arguments(part: Part, arguments: list[str]) -> Part:
    """Other arguments give other figures, and may ask for hours of work."""
    if not (isinstance(part, Scenario) and part.subject):
        sys.exit(f"{part.name} takes no ARGS; name a script of Tests/Scenarios with ONLY")
    return replace(part, command=(*part.command, *arguments), expect=None, seconds=20_000)


def repeated(parts: list[Part], count: int) -> list[Part]:
    """Each run has a name, and so a log, of its own."""
    return [replace(part, name=f"{part.name}-run{n + 1}") for part in parts for n in range(count)]


def phases_for(parts: list[Part], builds_all: bool) -> list[Phase]:
    """With `builds_all`, suites that do not run are compiled too, so that tiers share a build."""
    needs = {need for part in parts for need in part.needs}
    phases = []
    if "servers" in needs:
        is_long = any("test-long" in part.tiers for part in parts)
        command = ("Tests/Servers/install", *["long"] * is_long)
        phases.append(Phase("servers", "installing the servers", command))
    if "demo-servers" in needs:
        command = ("Tests/Servers/install", "demo")
        phases.append(Phase("demo-servers", "installing the demo's servers", command, ("servers",)))
    if "tests" in needs or "programs" in needs:
        phases.append(Phase("fetch", "fetching Swift packages", ("make", "fetch")))
    if "tests" in needs:
        targets = sorted({part.target for part in parts if isinstance(part, Suite)})
        products = ["pipamPackageTests"] * bool(targets)
        products += sorted({helper for part in parts for helper in part.helpers})
        command = ("make", "build", f"PRODUCTS={' '.join(products)}")
        if builds_all:
            command = ("make", "build-tests")
        elif targets:
            command += (f"PIPAM_TESTS={','.join(targets)}",)
        # apt may replace a header that the compiler reads.
        earlier = tuple(phase.name for phase in phases)
        phases.append(Phase("tests", "compiling the tests", command, earlier))
    # SwiftPM runs one build at a time. Programs in any other folder are taken as they are.
    earlier = tuple(phase.name for phase in phases)
    if "programs" in needs and IS_SHIPPED:
        phases.append(Phase("programs", "building the package", ("make", "shipped"), earlier))
    elif "programs" in needs and IS_DEBUG:
        # Once all tests are built, so are the programs, and this finds nothing to do.
        command = ("make", "build-tests" if builds_all else "build")
        phases.append(Phase("programs", "compiling the programs", command, earlier))
    return phases


def return_files() -> None:
    """After root has run tests in a user's checkout, that user can still build there."""
    owner = ROOT.stat()
    if os.geteuid() == 0 and owner.st_uid != 0:
        # The root file systems of `make vm-test` keep their owners.
        made = [path for path in (ROOT / ".build").iterdir() if path.name != "machines"]
        chown = ["chown", "--no-dereference", "--from=0", f"{owner.st_uid}:{owner.st_gid}"]
        subprocess.run([*chown, ROOT / ".build"], check=False)
        subprocess.run([*chown, "--recursive", *made], check=False)


def main(words: list[str]) -> bool:
    end = words.index("--") if "--" in words else len(words)
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("tier", choices=TIERS)
    parser.add_argument("names", nargs="*")
    parser.add_argument("--jobs", type=int, help="how many parts run at a time")
    parser.add_argument("--repeat", type=int, help="how often each part runs, without retries")
    options = parser.parse_args(words[:end])
    names = " ".join(options.names).replace(",", " ").split()
    parts = list(dict.fromkeys(part for name in names for part in named(name)))
    parts = parts or of_tier(options.tier)
    if arguments := words[end + 1 :]:
        parts = [with_arguments(part, arguments) for part in parts]
    if options.repeat is not None:
        if options.repeat < 1 or not names:
            sys.exit("REPEAT needs a number above 0, and ONLY: make check ONLY=NAME REPEAT=20")
        os.environ["PIPAM_NO_RETRIES"] = "1"
        parts = repeated(parts, options.repeat)

    LOGS.mkdir(parents=True, exist_ok=True)
    print(f"Building and testing. All output goes to {LOGS.relative_to(ROOT)}.")
    jobs = options.jobs or (CORES if options.tier == "test-long" else 3 * CORES)
    outcomes = []
    progress = Progress()
    phases = phases_for(parts, builds_all=not names and options.tier != "check")
    with contextlib.closing(schedule.run(phases, parts, jobs, progress.show)) as run:
        for outcome in run:
            progress.clear()
            report.print_outcome(outcome)
            outcomes.append(outcome)
    report.print_times(outcomes)
    has_passed = report.print_verdict(outcomes, len(parts), not os.environ.get("PIPAM_NO_SKIPS"))
    if options.tier == "test" and not names:
        report.print_left(outcomes, sum(scenario.tiers == SYSTEM for scenario in SCENARIOS))
    return has_passed


if __name__ == "__main__":
    sys.stdout.reconfigure(line_buffering=True)
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        sys.exit(not main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit("interrupted")
    finally:
        return_files()
