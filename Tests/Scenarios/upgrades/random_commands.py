#!/usr/bin/env python3
"""Random sequences of everyday commands have the same results as with an earlier release.

It compares exit statuses, JSON values, piped tables, DNS answers and free addresses, and prints the
shortest sequence for each kind of difference. PIPAM_PROGRAMS names today's programs. Needs root.
"""

import argparse
import collections
import pathlib
import re
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from accepted.corrections import CORRECTIONS, Steps
from comparing.results import Difference, differences, promised
from comparing.sequences import sequence
from comparing.set_up_host import SetUpHost
from page_lab import PROGRAMS

SHOWN_DIFFERENCES = 6


class Finding(NamedTuple):
    lines: list[str]
    # Those of the last line.
    differences: list[Difference]

    @property
    def kind(self) -> tuple[str, str]:
        command = re.search(r"pipamctl (search|[a-z]+( [a-z]+)?)", self.lines[-1])[1]
        return command, self.differences[0].place


class Comparison:
    """Types the same lines at two hosts."""

    def __init__(self, earlier: SetUpHost, today: SetUpHost):
        self.hosts, self.threads = (earlier, today), ThreadPoolExecutor(2)
        self.corrected = collections.Counter()
        self.statuses = collections.Counter()

    def first_difference(self, lines: list[str]) -> Finding | None:
        list(self.threads.map(SetUpHost.reset, self.hosts))
        steps = []
        for at, line in enumerate(lines):
            results = self.threads.map(SetUpHost.type, self.hosts, [line] * 2)
            earlier, today = (promised(line, result) for result in results)
            steps.append((line, earlier))
            self.statuses[earlier["status"]] += 1
            found = causes(differences(earlier, today))
            if unexpected := [one for one in found if not self.is_correction(steps, one)]:
                return Finding(lines[: at + 1], unexpected)
            if found:
                # The hosts may have different states now.
                return self.first_difference(lines[:at] + lines[at + 1 :])
        return None

    def is_correction(self, steps: Steps, difference: Difference) -> bool:
        release = self.hosts[0].version
        reasons = {one.wrong for one in CORRECTIONS if one.covers(release, steps, difference)}
        self.corrected.update(reasons)
        return bool(reasons)

    def shortened(self, finding: Finding) -> Finding:
        """Leaves out ever smaller parts, until the difference needs each line that is left."""
        size = len(finding.lines) - 1
        while size:
            before = finding
            for start in reversed(range(0, len(finding.lines) - 1, size)):
                *earlier, last = finding.lines
                other = self.first_difference([*earlier[:start], *earlier[start + size :], last])
                if other and other.kind == finding.kind:
                    finding = other
            if size > 1 or finding.lines == before.lines:
                size //= 2
        return finding


def causes(found: list[Difference]) -> list[Difference]:
    """Another status explains other effects, and other effects explain another output."""
    statuses = [one for one in found if one.place == "status"]
    return statuses or [one for one in found if "output" not in one.place] or found


def report(seed: int, finding: Finding) -> None:
    shown = [f"{one!s:.400}" for one in finding.differences[:SHOWN_DIFFERENCES]]
    print(f"\nSeed {seed}:", *(f"$ {line}" for line in finding.lines), *shown, sep="\n    ")


def seed_range(text: str) -> range:
    first, _, last = text.partition("-")
    if not (seeds := range(int(first), int(last or first) + 1)):
        raise ValueError(text)
    return seeds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("old", type=pathlib.Path, help="the folder of the earlier programs")
    parser.add_argument("--seeds", type=seed_range, default="1-40", help="one, or FIRST-LAST")
    parser.add_argument("--length", type=int, default=30, help="the commands of a sequence")
    options = parser.parse_args()
    kinds = set()
    with SetUpHost(options.old.resolve()) as earlier, SetUpHost(PROGRAMS) as today:
        print(f"Comparing {earlier.version} => {today.version}")
        comparison = Comparison(earlier, today)
        for seed in options.seeds:
            finding = comparison.first_difference(sequence(seed, options.length))
            if finding and finding.kind not in kinds:
                kinds.add(finding.kind)
                report(seed, comparison.shortened(finding))
    for wrong, count in comparison.corrected.items():
        print(f"accepted {count} times: {wrong}")
    if kinds:
        sys.exit(f"\nKinds of differences from {earlier.version}: {len(kinds)}")
    typed, succeeded = comparison.statuses.total(), comparison.statuses[0]
    assert 3 * succeeded > typed, f"too few commands succeed: {comparison.statuses}"
    print(f"{typed} commands, of which {succeeded} succeed, do what they did in {earlier.version}")


if __name__ == "__main__":
    sys.stdout.reconfigure(line_buffering=True)
    main()
