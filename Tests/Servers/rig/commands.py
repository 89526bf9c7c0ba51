"""The one way to run a command whose outcome counts."""

import os
import shlex
import signal
import subprocess
from collections.abc import Iterable

from rig.errors import Broken, Refused
from rig.waiting import DEADLINE

# Every exit status that pipamctl documents, for a test that records or judges it by itself.
ANY_STATUS = (0, 1, 2, 3, os.EX_USAGE)
# How a shell reports that its program has crashed.
CRASHES = [128 + one for one in (signal.SIGILL, signal.SIGTRAP, signal.SIGABRT, signal.SIGSEGV)]

Status = int | tuple[int, ...]


def run_command(
    command: Iterable, status: Status | None = None, refused: str = "", **options
) -> subprocess.CompletedProcess:
    """Runs a command, whose outcome has to be as expected. The options are for subprocess.run."""
    words = [str(word) for word in command]
    options = {"timeout": DEADLINE, "stdin": subprocess.DEVNULL} | options
    done = subprocess.run(words, capture_output=True, text=True, check=False, **options)
    expect_outcome(shlex.join(words), done.returncode, done.stdout + done.stderr, status, refused)
    return done


def expect_outcome(
    line: str, found: int, output: str, status: Status | None = None, refused: str = ""
) -> None:
    """The status has to be 0, or with `refused` 1, unless another is given.

    `refused` has words of the reason, which the command has to say.
    """
    assert status != 1 or refused, "name the reason of an expected refusal, as refused=..."
    if status is None:
        status = 1 if refused else 0
    if found not in (status if isinstance(status, tuple) else (status,)):
        if found < 0 or found in (os.EX_USAGE, *CRASHES):
            raise Broken(f"{line}: status {found}\n{output}")
        assert found != 0, f"{line} has succeeded, and should end with {status}\n{output}"
        raise Refused(line, found, output)
    if refused not in " ".join(output.split()):
        raise Refused(f"{line}, without the words {refused!r}", found, output)


def said(done: subprocess.CompletedProcess) -> str:
    """All that a command has printed, in one line."""
    return " ".join((done.stdout + done.stderr).split())
