"""Runs one part in a process that was forked for it, and clears up after it, also at Ctrl-C."""

import ctypes
import os
import pathlib
import re
import resource
import signal
import subprocess
import tempfile

import swift_tests
from parts import (
    PROGRAMS,
    REPEATED,
    SERVERS,
    SKIPPED,
    Failure,
    Part,
    Scenario,
    Suite,
    allows_retries,
    log_of,
)
from processes import finish, kill_children

# The status of a scenario after a wait that ran out of time (EX_TEMPFAIL).
TIMED_OUT = 75
WAIT_IN_VAIN = re.compile(r"^(?:\S*WaitTimedOut: )?(.*: not within .{0,200})", re.MULTILINE)
# The status of a scenario that cannot run on this machine, as in Automake.
CANNOT_RUN = 77
CLONE_NEWNS = 0x20000
# A login allows 1,024, which tests with many connections pass; a container may allow a billion.
OPEN_FILES = 20_000
ENDING_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGALRM)
# What a failure keeps of the logs that programs wrote to the temporary folder.
KEPT_LOGS, KEPT_LINES = 12, 100
LOGS_FOLLOW = "The programs' logs end with:"


def run(part: Part) -> bool:
    """Whether the part passes. The caller has blocked ENDING_SIGNALS."""

    def end(number: int, _frame: object) -> None:
        signal.pthread_sigmask(signal.SIG_BLOCK, ENDING_SIGNALS)
        is_late = number == signal.SIGALRM
        raise Failure(f"not done within {part.time_limit} s" if is_late else "interrupted")

    # Ctrl-C reaches the scheduler alone, which passes it on.
    os.setpgid(0, 0)
    # Short, since the path of a socket has little room; some tests run as other users.
    scratch = pathlib.Path(tempfile.mkdtemp(prefix="p", dir="/tmp"))
    scratch.chmod(0o1777)
    try:
        for number in ENDING_SIGNALS:
            signal.signal(number, end)
        signal.alarm(part.time_limit)
        signal.pthread_sigmask(signal.SIG_SETMASK, [])
        separate(part, scratch)
        if isinstance(part, Suite):
            swift_tests.run(part)
        else:
            run_scenario(part)
        return True
    except Failure as failure:
        print(failure)
        print_logs(scratch)
        return False
    finally:
        signal.pthread_sigmask(signal.SIG_BLOCK, ENDING_SIGNALS)
        kill_children()
        remove(scratch)


def separate(part: Part, scratch: pathlib.Path) -> None:
    """Gives this process an environment of its own, and mounts that end with it if it may."""
    os.umask(0o022)
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(OPEN_FILES, most_files), most_files))
    builds = isinstance(part, Scenario) and part.builds
    if not builds:
        for name in list(os.environ):
            if not name.startswith(("PIPAM_", "DEADLINE")):
                del os.environ[name]
        os.environ.update(
            PATH=f"{SERVERS}/sbin:/usr/sbin:/usr/bin:/sbin:/bin", HOME=str(scratch), LANG="C.UTF-8"
        )
    os.environ.update(
        TMPDIR=str(scratch), PIPAM_PROGRAMS=str(PROGRAMS), PYTHONDONTWRITEBYTECODE="1"
    )
    if "servers" in part.needs and ctypes.CDLL(None).unshare(CLONE_NEWNS) == 0:
        subprocess.run(["mount", "--make-rprivate", "/"], check=True)
        # libfaketime leaves files there, named by process ids that recur in other namespaces.
        subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/dev/shm"], check=True)
        # An agent asks its host's resolver about each new domain. Tests must not depend on it.
        if not builds and os.path.exists("/etc/resolv.conf"):
            own = pathlib.Path("/dev/shm/resolv.conf")
            own.write_text("nameserver 127.0.0.1\n")
            subprocess.run(["mount", "--bind", own, "/etc/resolv.conf"], check=True)


def run_scenario(scenario: Scenario) -> None:
    if scenario.requires and not (SERVERS / scenario.requires).exists():
        print(f"{SKIPPED}{scenario.name}: this machine lacks .build/servers/{scenario.requires}")
        return
    status, output = attempt(scenario)
    if status == TIMED_OUT and allows_retries():
        waits = WAIT_IN_VAIN.findall(log_of(scenario.name).read_text(errors="replace"))
        print(": ".join([REPEATED + scenario.name, *waits[:1]]), flush=True)
        status, output = attempt(scenario)
    if status == CANNOT_RUN:
        reason = log_of(scenario.name).read_text(errors="replace").strip().rpartition("\n")[2]
        print(f"{SKIPPED}{scenario.name}: {reason}")
        return
    if status != 0:
        raise Failure(f"it ended with {status}")
    try:
        if scenario.expect:
            scenario.expect(output)
    except AssertionError as error:
        raise Failure(error) from error


def attempt(scenario: Scenario) -> tuple[int, str]:
    """The status of one run, and its standard output if something is expected of that."""
    if not scenario.expect:
        return finish(scenario.command), ""
    with tempfile.TemporaryFile("w+", errors="replace") as file:
        try:
            status = finish(scenario.command, stdout=file)
        finally:
            file.seek(0)
            print(output := file.read(), end="", flush=True)
    return status, output


def print_logs(scratch: pathlib.Path) -> None:
    logs = [path for name in ("log", "*.log") for path in scratch.rglob(name) if path.is_file()]
    if logs:
        print(LOGS_FOLLOW)
    for path in sorted(logs)[:KEPT_LOGS]:
        for line in path.read_text(errors="replace").splitlines()[-KEPT_LINES:]:
            print(f"{path.relative_to(scratch)}: {line}")


def remove(scratch: pathlib.Path) -> None:
    """Removes the folder, and nothing of what a broken-off test has mounted in it."""
    mounts = pathlib.Path("/proc/self/mounts").read_text().splitlines()
    for place in reversed([line.split()[1] for line in mounts]):
        if place.startswith(f"{scratch}/"):
            subprocess.run(["umount", "--lazy", place], check=True)
    subprocess.run(["rm", "-rf", "--one-file-system", scratch], check=True)
