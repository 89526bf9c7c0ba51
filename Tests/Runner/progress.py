"""A line on the terminal that says what is running. It is on standard error, so `tee` skips it."""

import os
import re
import sys
import time

from parts import log_of
from report import clock
from schedule import Phase, Running

# SwiftPM's lines, such as "[17/205] Compiling Zones".
STEP = re.compile(r"^\[\d+/\d+\] \w+ \S+", re.MULTILINE)


def show(running: Running) -> None:
    if not sys.stderr.isatty():
        return
    phases = [(job, began) for job, began in running if isinstance(job, Phase)]
    if not phases:
        draw("running " + ", ".join(job.name for job, _ in running))
        return
    phase, began = phases[0]
    # Until a phase has printed something, sudo may be asking for a password.
    if log_of(phase.name).exists() and (said := log_of(phase.name).read_text(errors="replace")):
        draw(" ".join([phase.title, clock(time.monotonic() - began), *STEP.findall(said)[-1:]]))


def clear() -> None:
    if sys.stderr.isatty():
        draw("")


def draw(text: str) -> None:
    columns = os.get_terminal_size(sys.stderr.fileno()).columns or 80
    print(f"\r{text[: columns - 1]}\033[K", end="", file=sys.stderr, flush=True)
