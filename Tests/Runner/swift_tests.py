"""Runs Swift tests that are built, one after the other, since some block their threads.

A test is repeated, once, only if all that went wrong in it is the error WaitTimedOut. A wrong
value, any other error and a crash fail at once, and so does a choice that matches no test.
A test may skip itself only through `Needs`, in Tests/Support/TestServers.
"""

import json
import os
import pathlib
import re
import subprocess
import tempfile

import ledger
from parts import (
    COUNTED,
    MAXIMUM_REPEATED,
    REPEATED,
    ROOT,
    SKIPPED,
    SLOW_TESTS,
    Failure,
    Suite,
    allows_retries,
    log_of,
)
from processes import finish

PROGRAM = ROOT / ".build/debug/pipamPackageTests.xctest"
# Not `swift test`, which allows only one run at a time.
TESTS = [str(PROGRAM), "--testing-library", "swift-testing"]
# How swift-testing begins the issue of a test that threw WaitTimedOut.
TIMED_OUT = "Caught error: WaitTimedOut: "
CANCELLED = ("testCancelled", "testCaseCancelled")


class Run:
    """A run of tests: how each of them ended."""

    def __init__(self, wanted):
        self.wanted = set(wanted)
        self.names, self.running, self.wrong, self.timed_out = set(), set(), set(), set()
        self.cancelled: set[str] = set()
        self.skipped: set[str] = set()
        self.has_ended = False
        names = "|".join(map(re.escape, wanted))
        with tempfile.TemporaryDirectory() as folder:
            events = pathlib.Path(folder) / "events"
            self.status = finish(
                [
                    *TESTS,
                    "--no-parallel",
                    "--filter",
                    f"^({names})(/|$)",
                    "--event-stream-output-path",
                    str(events),
                    "--event-stream-version",
                    "6.3",
                ]
            )
            if events.exists():
                with events.open(encoding="utf-8") as lines:
                    for line in lines:
                        self.record(line)

    def record(self, line):
        """Records a line of swift-testing's event stream."""
        try:
            record = json.loads(line)
        except ValueError:
            return  # a crash cut it
        payload = record["payload"]
        if record["kind"] == "test":
            if payload["kind"] == "function":
                self.names.add(name_of(payload["id"]))
            return
        name = name_of(payload.get("testID", ""))
        if payload["kind"] == "runEnded":
            self.has_ended = True
        elif payload["kind"] in CANCELLED:
            self.cancelled.add(name)
        elif payload["kind"] == "testSkipped":
            self.skipped.add(name or payload["testID"])
        elif payload["kind"] == "issueRecorded" and not payload["issue"].get("isKnown"):
            is_wait = name in self.names and TIMED_OUT in caught_error(payload)
            (self.timed_out if is_wait else self.wrong).add(name)
        elif name in self.names and payload["kind"] == "testStarted":
            self.running.add(name)
        elif name in self.names and payload["kind"] == "testEnded":
            self.running.discard(name)

    def failure(self):
        """What went wrong other than in a wait; None if nothing did."""
        if not self.has_ended or self.status not in (0, 1):
            return f"the tests ended with {self.status} during: {listed(self.running)}"
        if missing := self.wanted - self.names:
            return f"not run: {listed(missing)}"
        if self.wrong or len(self.timed_out) > MAXIMUM_REPEATED:
            return f"failed: {listed(self.wrong | self.timed_out)}"
        if self.skipped:
            return f"disabled: {listed(self.skipped)}"
        if self.status != 0 and not self.timed_out:
            return "the tests failed"
        return None


def name_of(identifier):
    """TARGET.SUITE/TEST() of an identifier that ends with the place in the source."""
    return identifier.rpartition("/")[0]


def caught_error(payload):
    """The beginning of an issue's description, without the words about its test and place."""
    text = payload["messages"][0]["text"]
    return text[: len(TIMED_OUT)]


def listed(names):
    return ", ".join(sorted(names)) or "no test"


def is_slow(name: str) -> bool:
    return name.partition("(")[0] in SLOW_TESTS


def chosen(suite: Suite) -> list[str]:
    """The names of a suite's tests, with the slow ones that it leaves to a later tier."""

    def is_in(tests, name):
        return re.match(re.escape(tests) + "([./(]|$)", name)

    listing = subprocess.check_output([*TESTS, "--list-tests"], text=True)
    # Some names are followed by their place in the source.
    known = set(re.findall(r"^.*\)", listing, re.MULTILINE))
    names = [name for name in known if is_in(suite.tests, name) and not is_in(suite.skipped, name)]
    if not names:
        raise Failure(f"there is no test in {suite.tests}")
    if suite.tests == suite.target:
        listed_slow = {name for name in SLOW_TESTS if is_in(suite.target, name)}
        if gone := listed_slow - {name.partition("(")[0] for name in names}:
            raise Failure(f"Tests/Runner/slow-tests names tests that are gone: {listed(gone)}")
    if suite.slow:
        names = filter(is_slow, names)
    if suite.is_rest:
        names = set(names) - ledger.noted(PROGRAM, suite.target)
    first, step = suite.shard
    return sorted(names)[first::step]


def run(suite: Suite) -> None:
    """Runs the tests, and what is to be repeated; raises Failure."""
    # Each HTTP client would parse all public CAs. OpenSSL still finds them in their folder.
    os.environ["SSL_CERT_FILE"] = os.devnull
    if suite.all_seeds:
        os.environ.setdefault("PIPAM_SEEDS", "all")
    if suite.is_plain:
        del os.environ["PIPAM_PROGRAMS"]
    if not (names := chosen(suite)):
        print("make test has run all of these tests")
        return
    later = set(filter(is_slow, names)) if suite.slow is False else set()
    first = Run([name for name in names if name not in later])
    log = log_of(suite.name).read_text(errors="replace")
    left = {name for name in first.cancelled if SKIPPED + name.rpartition("/")[2] not in log}
    done = first.names - first.cancelled
    print(f"{COUNTED}{len(done)} {len(left | later)}")
    if failure := first.failure():
        raise Failure(failure)
    if left and not suite.is_plain:
        raise Failure(f"no tier runs: {listed(left)}")
    if first.timed_out:
        repeat(first.timed_out)
    if suite.is_plain:
        ledger.note(PROGRAM, suite.target, done)


def repeat(names: set[str]) -> None:
    if not allows_retries():
        raise Failure(f"a wait ran out of time: {listed(names)}")
    for name in sorted(names):
        print(REPEATED + name, flush=True)
    second = Run(names)
    if second.failure() or second.timed_out:
        raise Failure(second.failure() or f"failed twice: {listed(second.timed_out)}")
