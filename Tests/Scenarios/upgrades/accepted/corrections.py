"""What random_commands.py may find, since the earlier release had a wrong result there."""

import json
import re
from collections.abc import Callable
from typing import NamedTuple

from comparing.results import NOTHING, Difference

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


def closes_a_loop(steps: Steps) -> bool:
    """The aliases that were published before lead from the new target to the new alias."""
    name, target = re.search(r"(\S+) CNAME (\S+)", steps[-1][0]).groups()
    aliases = {}
    changes = [change.split() for _, result in steps[:-1] for change in result["dns"]]
    for sign, owner, _, _, data in (words for words in changes if words[3:4] == ["CNAME"]):
        if sign == "+":
            aliases[owner] = data
        elif aliases.get(owner) == data:
            del aliases[owner]
    while target != f"{name}." and target in aliases:
        target = aliases.pop(target)
    return target == f"{name}."


def keeps_a_comment(steps: Steps, was: str, now: str) -> bool:
    """Today's value has an imported line's comment, or the earlier one is that line without it."""
    for address, name, comment in re.findall(r"'([\d.]+) (\S+) # ([^']+)'", steps[-1][0]):
        # A note has the names of all lines with that address.
        is_note = was.startswith('"\\"') and name in json.loads(was).strip('"').split("; ")
        is_bare = (is_note and comment not in was) or was.startswith(f'"+ entry {address}: ')
        if comment in now or (now == NOTHING and is_bare):
            return True
    return False


CORRECTIONS = [
    Correction("0.8.0", r"record (add|set) \S+ CNAME ", ".*", closes_a_loop, "an alias looped"),
    Correction(
        "0.8.0",
        "address import",
        r"output\.\S+: (.*) => (.*)",
        keeps_a_comment,
        "an import dropped a line's comment",
    ),
]
