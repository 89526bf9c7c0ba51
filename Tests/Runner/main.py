"""Builds what the chosen tests need, and runs them. `make check`, `test` and `test-long` call it.

main.py TIER [NAME ...] [--jobs N] [-- ARGUMENTS OF THE SCENARIOS]
"""

import argparse
import contextlib
import difflib
import signal
import sys
from dataclasses import replace

import report
import schedule
from parts import LOGS, PROGRAMS, ROOT, Part, Scenario, Suite
from scenarios import SCENARIOS
from schedule import CORES, Phase
from suites import SUITES, TARGETS, suite

PARTS = [*SUITES, *SCENARIOS]
IS_SHIPPED = PROGRAMS == (ROOT / ".build/shipped").resolve()
IS_DEBUG = PROGRAMS == (ROOT / ".build/debug").resolve()


def named(name: str) -> list[Part]:
    """A part, all variants of a script, a folder of scenarios, or some tests of a suite."""
    if exact := [part for part in PARTS if part.name == name]:
        return exact
    if family := [part for part in PARTS if "test" in part.tiers and name in families(part)]:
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


def phases_for(parts: list[Part]) -> list[Phase]:
    needs = {need for part in parts for need in part.needs}
    phases = []
    if "servers" in needs:
        is_long = any("test-long" in part.tiers for part in parts)
        command = ("Tests/Servers/install", *["long"] * is_long)
        phases.append(Phase("servers", "installing the servers", command))
    if "tests" in needs or "programs" in needs:
        phases.append(Phase("fetch", "fetching Swift packages", ("make", "fetch")))
    if "tests" in needs:
        targets = sorted({part.target for part in parts if isinstance(part, Suite)})
        products = ["pipamPackageTests"] * bool(targets)
        products += sorted({helper for part in parts for helper in part.helpers})
        command = ("make", "build", f"PRODUCTS={' '.join(products)}")
        if targets == TARGETS:
            command = ("make", "build-tests")
        elif targets:
            command += (f"PIPAM_TESTS={','.join(targets)}",)
        # apt may replace a header that the compiler reads.
        phases.append(Phase("tests", "compiling the tests", command, ("fetch", "servers")))
    # SwiftPM runs one build at a time. Programs in any other folder are taken as they are.
    earlier = tuple(phase.name for phase in phases)
    if "programs" in needs and IS_SHIPPED:
        phases.append(Phase("programs", "building the package", ("make", "shipped"), earlier))
    elif "programs" in needs and IS_DEBUG:
        phases.append(Phase("programs", "compiling the programs", ("make", "build"), earlier))
    return phases


def main(words: list[str]) -> bool:
    end = words.index("--") if "--" in words else len(words)
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("tier", choices=("check", "test", "test-long"))
    parser.add_argument("names", nargs="*")
    parser.add_argument("--jobs", type=int, help="how many parts run at a time")
    options = parser.parse_args(words[:end])
    names = " ".join(options.names).replace(",", " ").split()
    parts = list(dict.fromkeys(part for name in names for part in named(name))) or [
        part
        for part in PARTS
        if options.tier in part.tiers and (IS_SHIPPED or part.name != "install")
    ]
    if arguments := words[end + 1 :]:
        parts = [with_arguments(part, arguments) for part in parts]

    LOGS.mkdir(parents=True, exist_ok=True)
    print(f"Building and testing. All output goes to {LOGS.relative_to(ROOT)}.")
    jobs = options.jobs or (CORES if options.tier == "test-long" else 3 * CORES)
    outcomes = []
    with contextlib.closing(schedule.run(phases_for(parts), parts, jobs)) as run:
        for outcome in run:
            report.print_outcome(outcome)
            outcomes.append(outcome)
    report.print_times(outcomes)
    return report.print_verdict(outcomes, len(parts))


if __name__ == "__main__":
    sys.stdout.reconfigure(line_buffering=True)
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        sys.exit(not main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit("interrupted")
