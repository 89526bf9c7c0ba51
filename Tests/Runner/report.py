"""What a run prints: a line for each phase and part, what failed and why, and the times."""

import itertools
import os
import re

from parts import COUNTED, MAXIMUM_REPEATED, REPEATED, ROOT, SKIPPED, Part, log_of
from sandbox import LOGS_FOLLOW
from schedule import Outcome, Phase

SLOWEST = 10
SHOWN_LINES, SHOWN_LOG_LINES, SHOWN_COLUMNS = 60, 5, 2000
# The verdict repeats so many, since a CI service may show only the end of the output.
VERDICT_LINES = 10
# Tests that begin, pass or are left out, and the compiler's progress.
ROUTINE = re.compile(
    r"(?:[◇✔➜]|ok) |.*\) started\.$|\[\d+/\d+\] |warning: .* is not used by any target"
)
ERROR = re.compile("✘ |: error: |^FAILED ")


def clock(seconds: float) -> str:
    return "{}:{:02}".format(*divmod(round(seconds), 60))


def log_text(outcome: Outcome) -> str:
    return log_of(outcome.job.name).read_text(errors="replace")


def is_skipped(outcome: Outcome) -> bool:
    return f"{SKIPPED}{outcome.job.name}: " in log_text(outcome)


def swift_tests(outcomes: list[Outcome]) -> tuple[int, int]:
    """How many Swift tests ran, and how many were left to `make test-system`."""
    counts = re.findall(rf"{COUNTED}(\d+) (\d+)", "".join(map(log_text, outcomes)))
    return sum(int(run) for run, _ in counts), sum(int(left) for _, left in counts)


def row(title: str, seconds: float, cpu_seconds: float) -> str:
    return f"{title:<44}{clock(seconds):>6}{cpu_seconds:>7.0f} CPU-s"


def row_of(outcome: Outcome) -> str:
    title = outcome.job.title if isinstance(outcome.job, Phase) else outcome.job.name
    return row(title, outcome.seconds, outcome.cpu_seconds)


def said_by(outcome: Outcome, count: int) -> list[str]:
    """The last lines that are no routine, after as many earlier errors."""
    said = log_text(outcome).partition(LOGS_FOLLOW)[0]
    lines = [line for line in said.splitlines() if line and not ROUTINE.match(line)]
    if len(lines) <= count:
        return lines
    errors = dict.fromkeys(filter(ERROR.search, lines[:-count]))
    return [*list(errors)[:count], "...", *lines[-count:]]


def indented(lines: list[str]) -> list[str]:
    return ["    " + line[:SHOWN_COLUMNS] for line in lines]


def print_outcome(outcome: Outcome) -> None:
    if outcome.has_passed:
        print("skipped" if is_skipped(outcome) else "ok     ", row_of(outcome))
        return
    print("FAILED ", row_of(outcome))
    lines = said_by(outcome, SHOWN_LINES)
    logged = log_text(outcome).partition(LOGS_FOLLOW)[2]
    for _, log in itertools.groupby(logged.splitlines(), lambda line: line.partition(":")[0]):
        lines += list(log)[-SHOWN_LOG_LINES:]
    print(*indented(lines), sep="\n")


def print_times(outcomes: list[Outcome]) -> None:
    def together(title: str, some: list[Outcome]) -> str:
        seconds = max(each.ended for each in some) - min(each.began for each in some)
        return row(title, seconds, sum(each.cpu_seconds for each in some))

    parts = [outcome for outcome in outcomes if isinstance(outcome.job, Part)]
    if len(parts) <= SLOWEST:
        return
    rows = [row_of(outcome) for outcome in outcomes if isinstance(outcome.job, Phase)]
    late = [part for part in parts if "programs" in part.job.needs]
    early = [part for part in parts if "tests" in part.job.needs and part not in late]
    rows += [together("tests without the programs", early)] if early else []
    rows += [together("tests with the programs", late)] if late else []
    print("\nPhases, which overlap:", *rows, together("in all", outcomes), sep="\n        ")
    slowest = sorted(parts, key=lambda part: -part.seconds)[:SLOWEST]
    print("The slowest parts:", *map(row_of, slowest), sep="\n        ")


def print_verdict(outcomes: list[Outcome], planned: int, allows_skips: bool = True) -> bool:
    """Returns whether the run has passed."""
    lines = [line for outcome in outcomes for line in log_text(outcome).splitlines()]
    skipped = sorted({line for line in lines if line.startswith(SKIPPED)})
    repeated = [line for line in lines if line.startswith(REPEATED)]
    failures = []
    for outcome in outcomes:
        if not outcome.has_passed:
            log = os.path.relpath(log_of(outcome.job.name), ROOT)
            failures.append(f"FAILED {outcome.job.name}: see {log}")
            failures += indented(said_by(outcome, VERDICT_LINES))
    if len(repeated) > MAXIMUM_REPEATED:
        failures.append(f"FAILED: more than {MAXIMUM_REPEATED} tests had to be repeated")
    if skipped and not allows_skips:
        failures.append("FAILED: tests were skipped, and PIPAM_NO_SKIPS is set")
    skipped_parts = sum(map(is_skipped, outcomes))
    passed = sum(outcome.has_passed for outcome in outcomes if isinstance(outcome.job, Part))
    print("", *skipped, *repeated, *failures, sep="\n")
    print(
        f"parts: {planned}, passed: {passed - skipped_parts}, skipped: {skipped_parts}, "
        f"repeated tests: {len(repeated)}"
    )
    if count := swift_tests(outcomes)[0]:
        print(f"{count} Swift tests ran, {len(skipped) - skipped_parts} were skipped.")
    return not failures and passed == planned


def print_left(outcomes: list[Outcome], scenarios: int) -> None:
    if left := swift_tests(outcomes)[1]:
        print(
            f"Left to make test-system: {left} Swift tests and {scenarios} scenarios, "
            "which are slow, start servers or need root."
        )
