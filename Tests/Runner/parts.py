"""The parts of a run. Each has processes, a temporary folder and a log of its own."""

import os
import pathlib
import re
from collections.abc import Callable
from dataclasses import dataclass

ROOT = pathlib.Path(__file__).resolve().parents[2]
LOGS = ROOT / ".build/logs"
SERVERS = ROOT / ".build/servers"
PROGRAMS = (ROOT / os.environ.get("PIPAM_PROGRAMS", ".build/debug")).resolve()
IS_SHIPPED = PROGRAMS == (ROOT / ".build/shipped").resolve()
IS_DEBUG = PROGRAMS == (ROOT / ".build/debug").resolve()
# The targets of make that run a part. `make test-shipped` runs those that start the programs.
QUICK = ("check", "test")
PLAIN = ("test",)
SYSTEM = ("test-system",)
SHIPPED = ("test-shipped",)
LONG = ("test-long",)
SLOW_TESTS = re.findall(r"^\w\S+", (ROOT / "Tests/Runner/slow-tests").read_text(), re.MULTILINE)
# Lines of a log that begin so are printed again at the end of the run.
REPEATED = "repeated, since a wait ran out of time: "
SKIPPED = "skipped: "
# A suite's log has this line with two numbers.
COUNTED = "tests run, and left to make test-system: "
# More repeated tests than these in one run are no accident.
MAXIMUM_REPEATED = 5


class Failure(Exception):
    """Why a part has failed."""


@dataclass(frozen=True)
class Part:
    name: str
    # The targets of make that run it.
    tiers: tuple[str, ...] = SYSTEM
    # The phases that come before it: demo-servers, servers, tests, programs.
    needs: tuple[str, ...] = ()
    # Programs of Tests/Support that it starts.
    helpers: tuple[str, ...] = ()
    # About how long it takes; the longest start first.
    seconds: int = 20
    # It keeps a core busy most of the time, where others mostly wait.
    computes: bool = False

    @property
    def time_limit(self) -> int:
        return max(1200, 5 * self.seconds)


@dataclass(frozen=True)
class Suite(Part):
    """Swift tests."""

    # A target, such as ZonesTests, or ZonesTests.JournalTests, or that with /aTest.
    tests: str = ""
    skipped: str = ""
    # (1, 3) is the second third of the tests.
    shard: tuple[int, int] = (0, 1)
    all_seeds: bool = False
    # As under plain `swift test`, a test that starts a program or needs root skips itself.
    is_plain: bool = False
    # It leaves out the tests that a plain run of this build has run.
    is_rest: bool = False
    # It runs only the SLOW_TESTS if True, and only the others if False.
    slow: bool | None = None

    @property
    def target(self) -> str:
        return self.tests.partition(".")[0]


@dataclass(frozen=True)
class Scenario(Part):
    """A script that ends with 0 if all is well. To skip, it prints why and ends with 77."""

    command: tuple[str, ...] = ()
    # The folder of Tests/Scenarios.
    subject: str = ""
    # Asserts that the standard output shows enough work for a success to mean something.
    expect: Callable[[str], None] | None = None
    # A file below .build/servers that not every machine can get; without it, it is skipped.
    requires: str = ""
    # It fetches or compiles, for which it needs the caller's environment.
    builds: bool = False


def allows_retries() -> bool:
    return not os.environ.get("PIPAM_NO_RETRIES")


def log_of(name: str) -> pathlib.Path:
    return LOGS / (name.replace("/", "-") + ".log")
