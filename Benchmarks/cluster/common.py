"""What the parts of this benchmark share."""

import math
import pathlib
import statistics
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / 'Tests/Servers'))

from children import free_ports  # noqa: E402, F401

PYTHON = ROOT / '.build/servers/bin/python'
PIPAM = ROOT / '.build/release/pipam'
BENCH = ROOT / '.build/release/cluster-bench'
DEADLINE_SECONDS = 180


def output(*words):
    return subprocess.run(list(map(str, words)), check=True, capture_output=True, text=True,
                          timeout=DEADLINE_SECONDS).stdout


def quantile(values, share):
    """The quantile by nearest rank: the least value that so large a share does not exceed."""
    ordered = sorted(values)
    return ordered[max(0, math.ceil(share * len(ordered)) - 1)]


def show(name, value, digits=2):
    print('{0}={1:.{2}f}'.format(name, value, digits), flush=True)


median = statistics.median
