"""A clock that a test sets, by libfaketime. FAKETIME is for LD_PRELOAD; see steady_timers.c."""

import pathlib
import time

STEADY_TIMERS = pathlib.Path(__file__).resolve().parents[2] / ".build/servers/steady_timers.so"
LIBFAKETIME = "/usr/$LIB/faketime/libfaketime.so.1"
FAKETIME = f"{STEADY_TIMERS}:{LIBFAKETIME}"
# With FAKETIME_CACHE_DURATION=1, libfaketime reads its file again when the whole seconds differ by
# more than one. That takes up to two seconds.
CACHE_SECONDS = 2.1


def set_ahead(clock: pathlib.Path, seconds: int) -> None:
    """Writes a FAKETIME_TIMESTAMP_FILE, and returns when running programs follow it."""
    is_first = not clock.exists()
    clock.with_suffix(".new").write_text(f"{seconds:+d}")
    clock.with_suffix(".new").rename(clock)
    if not is_first:
        time.sleep(CACHE_SECONDS)
