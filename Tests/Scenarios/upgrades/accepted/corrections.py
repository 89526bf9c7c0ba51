"""What random_commands.py may find, since the earlier release had a wrong result there."""

import itertools
import re
import shlex
from collections.abc import Callable
from typing import NamedTuple

from comparing.results import Difference

# The lines so far, each with its result in the earlier release. The last one differs.
Steps = list[tuple[str, dict]]


class Correction(NamedTuple):
    release: str
    # Patterns for a part of the command, and for one whole difference as it is printed.
    command: str
    difference: str
    # Whether this is the case that was wrong. It gets the groups of `difference` too.
    applies: Callable[..., bool]
    wrong: str

    def covers(self, release: str, steps: Steps, difference: Difference) -> bool:
        match = re.fullmatch(self.difference, str(difference))
        return bool(
            release == self.release
            and re.search(self.command, steps[-1][0])
            and match
            and self.applies(steps, *match.groups())
        )


def rows(line: str) -> list[list[str]]:
    """The cells of the list that a line imports."""
    return [re.split("[ ,]", row) for row in shlex.split(line.partition(" > ")[0])[2:]]


def has_name_of_an_entry(steps: Steps, address: str) -> bool:
    """The row of this address has a name that an own record has had before."""
    made = [change for _, result in steps[:-1] for change in result["dns"] if " 300 A " in change]
    cells = [cell for row in rows(steps[-1][0]) if address in row for cell in row]
    return any(change.startswith(f"+ {cell}.") for change in made for cell in cells)


def is_host_of_another_row(steps: Steps, name: str, address: str) -> bool:
    own = [row[2] for row in rows(steps[-1][0]) if row[1] == name]
    return bool(own) and address not in own


def was_cut(steps: Steps) -> bool:
    (table,) = steps[-1][1]["output"].values()
    return len(table) >= 200


def follows_a_repeated_claim(steps: Steps) -> bool:
    """Since the claims last changed, there was an edit, and then a claim or a confirmation."""
    since = itertools.takewhile(lambda step: not step[1]["claims"], reversed(steps))
    lines = [line for line, result in since if result["status"] == 0 and "--dry-run" not in line]
    latest_first = " ".join(lines)
    return bool(re.search(r"(claim|confirm) .* (add|(un)?(set|hide)|remove|import) ", latest_first))


CORRECTIONS = [
    Correction(
        "0.6.0",
        "address import",
        r'taken: nothing => "\+ (\S+)"',
        has_name_of_an_entry,
        "a device's second address stayed free",
    ),
    Correction(
        "0.6.0",
        "Name,Hostname,IP .* zone import",
        r'dns: "\+ (\w+)\.\S+ 300 A (\S+)" => nothing',
        is_host_of_another_row,
        "a host name also led to the address of another row",
    ),
    Correction(
        "0.6.0",
        "history",
        r'output\.TIME\S+: nothing => \{.*"WHY":"address import"\}',
        was_cut,
        "a pipe got only 200 rows of a change",
    ),
    Correction(
        "0.6.0",
        "undo",
        "status: 1 => 0",
        follows_a_repeated_claim,
        "a claim that had changed nothing blocked the undo",
    ),
]
