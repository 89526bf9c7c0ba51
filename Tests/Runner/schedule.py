"""Starts each phase and part as soon as what it needs is there, and there is room for it."""

import os
import resource
import signal
import sys
import time
import traceback
from collections.abc import Callable, Iterator
from dataclasses import dataclass

import sandbox
from parts import ROOT, Part, log_of
from processes import children

CORES = len(os.sched_getaffinity(0))
# How many phases and parts that compute run at a time. Even they wait now and then.
COMPUTING = CORES + CORES // 2


@dataclass(frozen=True)
class Phase:
    """Installing or building."""

    name: str
    title: str
    command: tuple[str, ...]
    needs: tuple[str, ...] = ()


@dataclass(frozen=True)
class Outcome:
    job: Phase | Part
    has_passed: bool
    began: float
    ended: float
    cpu_seconds: float

    @property
    def seconds(self) -> float:
        return self.ended - self.began


# The jobs that run, each with the time at which it began.
Running = list[tuple[Phase | Part, float]]


def run(
    phases: list[Phase],
    parts: list[Part],
    jobs: int,
    every_second: Callable[[Running], None] = lambda _: None,
) -> Iterator[Outcome]:
    """Runs up to `jobs` parts at a time. What needs a phase that has failed is not run."""
    waiting = [*phases, *sorted(parts, key=lambda part: -part.seconds)]
    missing = {phase.name for phase in phases}
    running: dict[int, tuple[Phase | Part, float]] = {}

    def has_room(job: Phase | Part) -> bool:
        if isinstance(job, Phase):
            return True
        busy = [other for other, _ in running.values()]
        computing = sum(isinstance(other, Phase) or other.computes for other in busy)
        return len(busy) < jobs and not (job.computes and computing >= COMPUTING)

    try:
        while True:
            signal.pthread_sigmask(signal.SIG_BLOCK, sandbox.ENDING_SIGNALS)
            for job in list(waiting):
                if missing.isdisjoint(job.needs) and has_room(job):
                    waiting.remove(job)
                    running[start(job)] = job, time.monotonic()
            signal.pthread_sigmask(signal.SIG_SETMASK, [])
            if not running:
                return
            while not (ended := next_end(seconds=1)):
                every_second(list(running.values()))
            process, status, usage = ended
            job, began = running.pop(process)
            if status == 0:
                missing.discard(job.name)
            yield Outcome(
                job, status == 0, began, time.monotonic(), usage.ru_utime + usage.ru_stime
            )
    finally:
        signal.pthread_sigmask(signal.SIG_BLOCK, sandbox.ENDING_SIGNALS)
        for process in (left := children()):
            os.kill(process, signal.SIGTERM)
        for process in left:
            os.waitpid(process, 0)
        signal.pthread_sigmask(signal.SIG_SETMASK, [])


def next_end(seconds: float) -> tuple[int, int, resource.struct_rusage] | None:
    """What wait4(2) says of the next child that ends; None if none does in time."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        if (ended := os.wait4(-1, os.WNOHANG))[0]:
            return ended
        time.sleep(0.05)
    return None


def start(job: Phase | Part) -> int:
    """Forks a process for the job, which writes to its log."""
    sys.stdout.flush()
    if process := os.fork():
        return process
    has_passed = False
    try:
        with log_of(job.name).open("w") as log:
            os.dup2(log.fileno(), 1)
            os.dup2(log.fileno(), 2)
        if isinstance(job, Phase):
            os.chdir(ROOT)
            signal.signal(signal.SIGPIPE, signal.SIG_DFL)
            signal.pthread_sigmask(signal.SIG_SETMASK, [])
            os.execvp(job.command[0], job.command)
        has_passed = sandbox.run(job)
    except Exception:
        traceback.print_exc()
    finally:
        sys.stdout.flush()
        os._exit(0 if has_passed else 1)
