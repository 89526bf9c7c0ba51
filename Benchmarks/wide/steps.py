"""What recipes are made of. A step is a row of the table, unless it only prepares the next one.

Lines, paths and bodies may have placeholders for `Site.values`. {n} is a number that no earlier
turn has had, for fresh names.
"""

import json
import pathlib
import re
from collections.abc import Callable
from dataclasses import KW_ONLY, dataclass

from meter import Usage
from rig.commands import Status
from rig.errors import Refused
from sites import Site

PLACEHOLDER = re.compile(r"\{(\w+)\}")
# The status of a command that has done its work, and may have found something that needs attention.
DONE = (0, 2)


def filled(text: str, site: Site) -> str:
    return PLACEHOLDER.sub(lambda found: str(site.values[found[1]]), text)


@dataclass
class Step:
    # A command line, or a method and a path. It says which command or route the step covers.
    line: str
    _: KW_ONLY
    # The row's name, if the line is too long or says too little.
    label: str = ""
    host: str = "pve1"
    # Waits for what the step has set off, whose cost belongs to it.
    until: Callable[[Site], object] | None = None
    is_timed: bool = True
    # False where the figure is the cost up to a moment, such as the first answer.
    waits_for_idle: bool = True

    @property
    def name(self) -> str:
        line = self.line.removeprefix("pipamctl ").replace("{folder}/", "")
        return self.label or PLACEHOLDER.sub(lambda found: found[1].upper(), line)

    def perform(self, site: Site) -> Usage | None:
        """Does the step, and returns what its client has taken, if that is one of the programs."""
        raise NotImplementedError


@dataclass
class Command(Step):
    status: Status = 0

    def perform(self, site: Site) -> Usage:
        return site.run(filled(self.line, site), self.host, self.status)


@dataclass
class Route(Step):
    # JSON, or the name of a file in the site's folder.
    body: dict | pathlib.PurePath | None = None

    def content(self, site: Site) -> object:
        if isinstance(self.body, pathlib.PurePath):
            return (site.folder / self.body).read_bytes()
        return json.loads(filled(json.dumps(self.body), site))

    def perform(self, site: Site) -> None:
        method, path = filled(self.line, site).split()
        reply = site.hosts[self.host].exchange(method, path, self.content(site))
        if reply.status not in (200, 204):
            raise Refused(self.line, reply.status, reply.text)


@dataclass
class Work(Step):
    """Anything else. Its line is empty unless it stands for a command."""

    act: Callable[[Site], Usage | None]

    def perform(self, site: Site) -> Usage | None:
        return self.act(site)


def work(label: str, act: Callable[[Site], Usage | None], line: str = "", **options) -> Work:
    return Work(line, act, label=label, **options)


def prepare(act: Callable[[Site], object]) -> Work:
    """A step that is no row."""
    return Work("", act, is_timed=False)


class Recipe:
    """Steps that leave a site as they found it, so that they can be repeated; unless `once`.

    A string stands for a command or a route. A `needed` recipe is one that later recipes of its
    part build on. One that mostly waits runs at all sites `together`.
    """

    def __init__(self, *steps: Step | str, once=False, needed=False, together=False):
        self.steps = [
            step
            if isinstance(step, Step)
            else (Command if step.startswith("pipam") else Route)(step)
            for step in steps
        ]
        self.once, self.needed, self.together = once or needed or together, needed, together
