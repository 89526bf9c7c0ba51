"""What LD_PRELOAD names for an agent whose clock a test sets; see steady_timers.c."""

import pathlib

STEADY_TIMERS = pathlib.Path(__file__).resolve().parents[2] / ".build/servers/steady_timers.so"
LIBFAKETIME = "/usr/$LIB/faketime/libfaketime.so.1"
FAKETIME = f"{STEADY_TIMERS}:{LIBFAKETIME}"
