"""Runs commands for the benchmark, and says what each has taken.

Its arguments, if any, are a command such as nsenter, under which it starts anew.

The kernel counts the memory of a parent into its child's peak, so this parent stays small.
"""

import json
import os
import sys


def run(words: list[str], environment: dict, source: str, output: str, errors: str) -> dict:
    writing = os.O_WRONLY | os.O_CREAT | os.O_TRUNC
    files = [
        (os.POSIX_SPAWN_OPEN, 0, source, os.O_RDONLY, 0),
        (os.POSIX_SPAWN_OPEN, 1, output, writing, 0o600),
        (os.POSIX_SPAWN_OPEN, 2, errors, writing, 0o600),
    ]
    pid = os.posix_spawn(words[0], words, os.environ | environment, file_actions=files)
    _, status, usage = os.wait4(pid, 0)
    return {
        "status": os.waitstatus_to_exitcode(status),
        "ms": 1000 * (usage.ru_utime + usage.ru_stime),
        "mib": usage.ru_maxrss / 1024,
    }


if sys.argv[1:]:
    os.execvp(sys.argv[1], [*sys.argv[1:], sys.executable, __file__])
print("{}", flush=True)
for line in sys.stdin:
    request = json.loads(line)
    del request["do"]
    print(json.dumps({"result": run(**request)}), flush=True)
