"""Says on standard error what is running: on a terminal in one line that changes, and elsewhere in
a new line after each minute of silence."""

import os
import re
import sys
import time
from collections.abc import Callable

from parts import log_of
from report import clock
from schedule import Phase, Running

# SwiftPM's lines, such as "[17/205] Compiling Zones".
STEP = re.compile(r"^\[\d+/\d+\] \w+ \S+", re.MULTILINE)
SILENT_SECONDS = 60


class Progress:
    def __init__(self, now: Callable[[], float] = time.monotonic):
        self.now = now
        self.silent_since = now()

    def show(self, running: Running) -> None:
        now = self.now()
        if sys.stderr.isatty():
            if not may_ask_for_password(running):
                draw(describe(running, now))
        elif now - self.silent_since >= SILENT_SECONDS:
            print("...    ", describe(running, now), file=sys.stderr, flush=True)
            self.silent_since = now

    def clear(self) -> None:
        """Makes room for a line of the report."""
        self.silent_since = self.now()
        if sys.stderr.isatty():
            draw("")


def output_of(phase: Phase) -> str:
    log = log_of(phase.name)
    return log.read_text(errors="replace") if log.exists() else ""


def may_ask_for_password(running: Running) -> bool:
    """Until a phase has printed something, sudo may be asking."""
    phases = [job for job, _ in running if isinstance(job, Phase)]
    return bool(phases) and not output_of(phases[0])


def describe(running: Running, now: float) -> str:
    for job, began in running:
        if isinstance(job, Phase):
            return " ".join([job.title, clock(now - began), *STEP.findall(output_of(job))[-1:]])
    return "running " + ", ".join(job.name for job, _ in running)


def draw(text: str) -> None:
    columns = os.get_terminal_size(sys.stderr.fileno()).columns or 80
    print(f"\r{text[: columns - 1]}\033[K", end="", file=sys.stderr, flush=True)
