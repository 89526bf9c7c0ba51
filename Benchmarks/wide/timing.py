"""Runs a recipe at every site, and takes the figures of its steps."""

import re
import time
import traceback
from typing import NamedTuple

from meter import Meter, Usage, wait_until_idle
from rig.errors import Wrong
from sites import Site
from steps import Recipe, Step

TURNS = 3
# A recipe is not repeated once it has taken so long for each of its steps.
SLOW_SECONDS = 0.3


class Cost(NamedTuple):
    """A route has no client, and some commands run without an agent."""

    client: Usage | None
    agent: Usage | None

    @property
    def ms(self) -> float:
        return sum(usage.ms for usage in self if usage)


class Outcome(NamedTuple):
    """What a recipe has given at one site: costs by the names of rows, and what has ended it."""

    costs: dict[str, Cost]
    error: str = ""


def rows(recipe: Recipe, only: re.Pattern) -> list[str]:
    return [step.name for step in recipe.steps if step.is_timed and only.search(step.name)]


def cost(step: Step, site: Site) -> Cost:
    meter = Meter(site.agents())
    client = step.perform(site)
    if step.until:
        step.until(site)
    if step.waits_for_idle:
        wait_until_idle(site.agents())
    return Cost(client, meter.read(site.agents()))


def take_turn(recipe: Recipe, site: Site, best: dict[str, Cost]) -> None:
    site.values["n"] += 1
    for step in recipe.steps:
        if step.line and not site.version.operation(step.line):
            continue
        found = cost(step, site)
        if step.is_timed and (step.name not in best or found.ms < best[step.name].ms):
            best[step.name] = found


def run_at(recipe: Recipe, site: Site) -> Outcome:
    best: dict[str, Cost] = {}
    try:
        wait_until_idle(site.agents())
        begun = time.monotonic()
        for _ in range(1 if recipe.once else TURNS):
            take_turn(recipe, site, best)
            if time.monotonic() - begun > SLOW_SECONDS * len(recipe.steps):
                break
    except Wrong as error:
        return Outcome({}, f"{site}: {error}")
    except Exception:
        return Outcome({}, f"{site}: {traceback.format_exc()}")
    return Outcome(best)


def run(recipe: Recipe, sites: list[Site], in_turn: bool) -> list[Outcome]:
    """The versions run at once, size after size, unless they have to run `in_turn`."""
    groups: dict[object, list[Site]] = {}
    for site in sites:
        key = "all" if recipe.together else site if in_turn else site.size
        groups.setdefault(key, []).append(site)
    outcomes = {}
    for group in groups.values():
        running = {site: site.thread.submit(run_at, recipe, site) for site in group}
        outcomes |= {site: future.result() for site, future in running.items()}
    return [outcomes[site] for site in sites]
