"""The one way to wait, and the checks that print what they have shown."""

import http.client
import os
import subprocess
import time
from collections.abc import Callable

from rig.errors import NotYet, WaitTimedOut, Wrong

# The seconds that anything may take.
DEADLINE = int(os.environ.get("DEADLINE", "180"))
SHORTEST_PAUSE, LONGEST_PAUSE = 0.05, 0.5
# Nobody has answered so far.
LATE = (NotYet, OSError, http.client.HTTPException)
# There is an answer, but it is an error, or lacks what the condition looks up.
UNWANTED = (Wrong, LookupError, subprocess.CalledProcessError)

Look = Callable[[], object]


def wait(what: str, condition: Look, seconds: float = DEADLINE, *, pause: float | None = None):
    """Waits until `condition` returns something true, and returns that.

    An error never fulfils the condition. After a LATE or UNWANTED one it is tried again; any other
    ends the wait at once. When the time is up, this raises WaitTimedOut. If the last try was
    UNWANTED, it raises a plain TimeoutError, for which no scenario is repeated.

    Without a fixed `pause` the pauses grow, since a condition may start a program.
    """
    begun = time.monotonic()
    while True:
        # Read before the try, so that a machine that has stalled gets one more.
        waited, last = time.monotonic() - begun, None
        try:
            if found := condition():
                return found
        except WaitTimedOut:
            raise
        except LATE + UNWANTED as error:
            last = error
        if waited >= seconds:
            kind = TimeoutError if isinstance(last, UNWANTED) else WaitTimedOut
            seen = f"; {type(last).__name__}: {last}" if last else ""
            raise kind(f"{what}: not within {seconds} s{seen}") from last
        time.sleep(pause or min(LONGEST_PAUSE, max(SHORTEST_PAUSE, waited / 4)))


def seconds_until(what: str, condition: Look, *, pause: float) -> float:
    """Waits, and returns how long that took."""
    begun = time.monotonic()
    wait(what, condition, pause=pause)
    return time.monotonic() - begun


def has_become(found: object, wanted: object) -> bool:
    """A condition for `wait`, which shows both values if it waits in vain."""
    if found != wanted:
        raise NotYet(f"{found!r}, and not {wanted!r}")
    return True


def becomes(what: str, look: Look, wanted: object = True, seconds: float = DEADLINE) -> None:
    """Waits until `look` returns what is wanted, and prints how long that took."""
    begun = time.monotonic()
    wait(what, lambda: has_become(look(), wanted), seconds)
    print(f"{what} ({time.monotonic() - begun:.1f} s)", flush=True)


def stays(what: str, look: Look, wanted: object, seconds: float) -> None:
    """Checks for so long that `look` returns what is wanted."""
    end = time.monotonic() + seconds
    while (found := look()) == wanted and time.monotonic() < end:
        time.sleep(2 * LONGEST_PAUSE)
    check(what, found, wanted)


def check(what: str, found: object, wanted: object) -> None:
    assert found == wanted, f"{what}: {found!r}, and not {wanted!r}"
    print(what, flush=True)
