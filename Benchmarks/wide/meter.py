"""The processor time and the memory of running processes."""

import contextlib
import pathlib
import time
from typing import NamedTuple

from rig.waiting import wait

# A process is idle if it takes less than IDLE_MS in IDLE_SECONDS, and no thread waits for its turn.
IDLE_SECONDS = 0.02
IDLE_MS = 0.5


class Usage(NamedTuple):
    """Processor time, and the peak of resident memory."""

    ms: float
    mib: float


def cpu_ms(pid: int) -> float:
    """Of all threads, also those that have ended: the clock of clock_getcpuclockid(3)."""
    return 1000 * time.clock_gettime(~pid << 3 | 2)


def memory_mib(pid: int, field: str) -> float:
    status = pathlib.Path(f"/proc/{pid}/status").read_text()
    return int(status.split(f"{field}:")[1].split()[0]) / 1024


def is_at_work(pid: int) -> bool:
    """Whether a thread runs, or waits for a processor or the disk."""
    for stat in pathlib.Path(f"/proc/{pid}/task").glob("*/stat"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if stat.read_text().rpartition(") ")[2][0] in "RD":
                return True
    return False


def wait_until_idle(pids: list[int], seconds: float = IDLE_SECONDS) -> None:
    def are_idle() -> bool:
        before = [cpu_ms(pid) for pid in pids]
        time.sleep(seconds)
        allowed = IDLE_MS * (seconds / IDLE_SECONDS) ** 0.5
        return all(
            cpu_ms(pid) - start < allowed and not is_at_work(pid)
            for pid, start in zip(pids, before, strict=True)
        )

    wait("an idle agent", are_idle, pause=0.001)


class Meter:
    """Counts from now on. A process that starts later counts from its start."""

    def __init__(self, pids: list[int]):
        for pid in pids:
            # This resets VmHWM (proc_pid_clear_refs(5)).
            pathlib.Path(f"/proc/{pid}/clear_refs").write_text("5")
        self.before = {pid: cpu_ms(pid) for pid in pids}

    def read(self, pids: list[int]) -> Usage | None:
        """The time of all these processes together, and the memory of the largest."""
        if not pids:
            return None
        return Usage(
            sum(cpu_ms(pid) - self.before.get(pid, 0) for pid in pids),
            max(memory_mib(pid, "VmHWM") for pid in pids),
        )
