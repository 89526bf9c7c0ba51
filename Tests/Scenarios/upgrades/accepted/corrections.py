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


def leads_to_a_note_of_its_name(steps: Steps) -> bool:
    """An earlier line may have put the record's name into a note at the new address."""
    name, address = re.search(r"set (\w+)\S+ A (\S+)", steps[-1][0]).groups()
    return any(name in line and address in line for line, _ in steps[:-1])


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


def misread(release: str, file: str, wrong: str) -> Correction:
    """A file that the release took for another format, so that any result may differ."""
    return Correction(release, file, ".*", lambda _: True, wrong)


CORRECTIONS = [
    *(
        Correction(release, r"record (add|set) \S+ CNAME ", ".*", closes_a_loop, "an alias looped")
        for release in ("0.6.0", "0.7.0", "0.8.0")
    ),
    misread("0.7.0", "IP,Name,Notes .*host x .* address import", "a cell made CSV a dhcpd.conf"),
    misread("0.7.0", "<!-- .*<opnsense", "Markdown was refused as a config.xml"),
    misread("0.7.0", "# ADDRESS .* address import", "a list was refused as RouterOS's screen"),
    misread("0.7.0", r"Local DNS Record\?", "a device was named no"),
    misread("0.7.0", '"enabled": false.* address import', "a disabled host was imported"),
    *(
        misread(release, "IP,Name,Notes .*domain-needed", "a cell made CSV dnsmasq's settings")
        for release in ("0.6.0", "0.7.0")
    ),
    Correction(
        "0.7.0",
        r"record set \S+ A ",
        ".*",
        leads_to_a_note_of_its_name,
        "an entry was merged into another because of its note",
    ),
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
