"""Runs a command so that nothing of it stays, and nothing that it leaves running goes unnoticed."""

import ctypes
import os
import pathlib
import signal
import subprocess
import time
from collections.abc import Sequence

from parts import ROOT, Failure

# See prctl(2): processes whose parent has ended become children of this one.
PR_SET_CHILD_SUBREAPER = 36
# Test servers end by themselves when their test has, on a busy machine not at once.
GRACE_SECONDS = 60.0


def finish(command: Sequence[str], grace: float = GRACE_SECONDS, **options) -> int:
    """Returns the command's status. Raises Failure if it succeeded and left a process running."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    try:
        process = subprocess.Popen(command, cwd=ROOT, stdin=subprocess.DEVNULL, **options)
        while True:
            # Also for what was orphaned: tests wait for its end.
            ended, status = os.waitpid(-1, 0)
            if ended == process.pid:
                break
        process.returncode = os.waitstatus_to_exitcode(status)
        if process.returncode == 0 and (leaked := survivors(grace)):
            raise Failure("left running: " + "; ".join(map(command_line, leaked)))
        return process.returncode
    finally:
        kill_children()


def survivors(grace: float) -> list[int]:
    """The children that do not end within so many seconds."""
    deadline = time.monotonic() + grace
    while children() and time.monotonic() < deadline:
        if os.waitpid(-1, os.WNOHANG)[0] == 0:
            time.sleep(0.05)
    return children()


def kill_children() -> None:
    while orphans := children():
        for orphan in orphans:
            os.kill(orphan, signal.SIGKILL)
        # Any of them: the first process of a namespace ends only after the others were waited for.
        os.wait()


def children() -> list[int]:
    path = pathlib.Path(f"/proc/self/task/{os.getpid()}/children")
    return [int(child) for child in path.read_text().split()]


def command_line(process: int) -> str:
    return pathlib.Path(f"/proc/{process}/cmdline").read_text().replace("\0", " ").strip()[:200]
