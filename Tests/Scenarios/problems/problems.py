#!/usr/bin/env python3
"""Brings about each problem with the shipped programs, follows its remedy, and sees it end.

    problems.py [--slow | --sample] [--old PROGRAMS] [CASE | CODE | FILE ...]

The cases are in problem_cases; problem_lab.py has what they work with. Without names, it runs the
quick ones, with --slow the others, and with --sample those that the files of SAMPLE run in a shared
cluster. Needs root; every cluster has namespaces of its own. Prints a line for each case. A case
that only ran out of time in a wait is repeated once, and at most three cases are.
"""

import argparse
import concurrent.futures
import importlib
import itertools
import logging
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import traceback

sys.dont_write_bytecode = True
import host_lab  # noqa: E402
from problem_lab import CASES, Lab, visible  # noqa: E402
from rig.errors import TIMED_OUT, WaitTimedOut  # noqa: E402

FOLDER = pathlib.Path(__file__).with_name('problem_cases')
# A cluster waits most of the time, so several run beside each other.
CLUSTERS = 4
# The files whose cases `make test-system` has time for.
SAMPLE = ('backups', 'entries', 'guests', 'members', 'providers')
LOG_LINES = 8
TRACEBACK = 'Traceback (most recent call last):'
# Each repetition of a case takes one, in whichever cluster.
REPETITIONS = threading.Semaphore(3)


def run_inside(cases, options):
    """Runs cases in one cluster, up to the first that fails; returns the exit status."""
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    os.umask(0o022)
    logging.getLogger('aiohttp.server').setLevel(logging.CRITICAL)
    directory = pathlib.Path(options.inside)
    directory.chmod(0o755)
    old = options.old and visible(options.old, directory / 'old')
    lab = Lab(directory, visible(host_lab.PROGRAMS, directory / 'programs'), old, cases[0].hosts)
    try:
        if not cases[0].is_bare:
            lab.start()
            lab.set_up()
            lab.await_token()
        for case in cases:
            begun, lab.ended = time.monotonic(), set()
            case.function(lab)
            assert lab.ended >= set(case.codes), f'not seen to end: {set(case.codes) - lab.ended}'
            if not case.is_bare:
                lab.await_health()
            print(f'ok {case.name} ({time.monotonic() - begun:.0f} s)', flush=True)
    except Exception as error:
        for host in lab.machines:
            for line in host.log().splitlines()[-LOG_LINES:]:
                print(f'{host}: {line}', file=sys.stderr)
        traceback.print_exc()
        return TIMED_OUT if isinstance(error, WaitTimedOut) else 1
    return 0


def run_cluster(cases, options):
    """Runs cases that share a cluster, with a new one after a failure; returns the failures."""
    failed, repeated = [], set()
    while cases:
        directory = tempfile.mkdtemp(prefix='pp')
        with tempfile.TemporaryFile('w+') as errors, subprocess.Popen(
            ['unshare', '--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc',
             sys.executable, __file__, '--inside', directory,
             *(['--old', options.old] if options.old else []), *(case.name for case in cases)],
            stdout=subprocess.PIPE, stderr=errors, text=True,
        ) as process:
            for line in process.stdout:
                print(line, end='', flush=True)
                cases = cases[line.startswith('ok '):]
            process.wait()
            errors.seek(0)
            report = errors.read()
        shutil.rmtree(directory, ignore_errors=True)
        if not cases:
            break
        name = cases[0].name
        is_late = process.returncode == TIMED_OUT and name not in repeated and not options.once
        if is_late and REPETITIONS.acquire(blocking=False):
            repeated.add(name)
            # Tests/Runner counts the lines that begin so.
            print(f'{report}\nrepeated, since a wait ran out of time: {name}', flush=True)
        else:
            print(f'{report}FAILED {name}', flush=True)
            failed.append(f'FAILED {cases.pop(0).name}: {report.rpartition(TRACEBACK)[2]}')
    return failed


def file_of(case):
    return case.function.__module__.split('.')[-1]


def chosen(options):
    """The cases that the command line asks for."""
    if options.inside:
        return [case for case in CASES if case.name in options.names]
    cases = [case for case in CASES if options.old or not case.needs_old]
    if options.sample:
        cases = [case for case in cases if file_of(case) in SAMPLE and not case.is_bare]
    if not options.names:
        return [case for case in cases if case.is_slow == options.slow]
    names = [(case, {case.name, case.function.__name__, file_of(case), *case.codes})
             for case in cases]
    if unknown := set(options.names).difference(*(known for _, known in names)):
        sys.exit(f'no case, code or file is called {", ".join(sorted(unknown))}')
    return [case for case, known in names if known & set(options.names)]


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('names', nargs='*')
    parser.add_argument('--slow', action='store_true')
    parser.add_argument('--sample', action='store_true')
    parser.add_argument('--old', help='the folder of the programs of an earlier release')
    parser.add_argument('--once', action='store_true', help='repeat no case',
                        default=bool(os.environ.get('PIPAM_NO_RETRIES')))
    parser.add_argument('--inside', help=argparse.SUPPRESS)
    options = parser.parse_args()
    for path in sorted(FOLDER.glob('*.py')):
        importlib.import_module(f'{FOLDER.name}.{path.stem}')
    cases = chosen(options)
    if options.inside:
        sys.exit(run_inside(cases, options))
    if os.geteuid() != 0:
        sys.exit('needs root, to make namespaces')

    def cluster_of(case):
        return file_of(case), case.hosts, case.name if case.is_bare else ''
    groups = [list(group) for _, group
              in itertools.groupby(sorted(cases, key=cluster_of), cluster_of)]
    with concurrent.futures.ThreadPoolExecutor(CLUSTERS) as pool:
        failed = sum(pool.map(lambda group: run_cluster(group, options),
                              sorted(groups, key=len, reverse=True)), [])
    print(*failed, sep='', end='')
    print(f'problems: {len(cases) - len(failed)} of {len(cases)} cases pass')
    sys.exit(bool(failed))


if __name__ == '__main__':
    main()
