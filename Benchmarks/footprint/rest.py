#!/usr/bin/env python3
"""What the agent costs a Proxmox host at rest, alone and as one of three, with default settings.

Needs root. Prints name=value lines for the `lone` agent, a `leader` and a `follower`:

    rest_ROLE_wakeups_per_s       how often one of its threads goes to sleep
    rest_ROLE_written_mb_per_day  what it has the kernel write to the disk, without the file
                                  system's own journal
"""

import os
import pathlib
import subprocess
import sys
import tempfile
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.append(str(ROOT / 'Tests/Servers'))

import host_lab  # noqa: E402
from problem_lab import Lab  # noqa: E402

SETTLING_SECONDS = 30
REST_SECONDS = 600


def figure(path: pathlib.Path, name: str) -> int:
    return int(path.read_text().split(f'\n{name}:')[1].split()[0])


def wakeups(process: pathlib.Path) -> dict[str, int]:
    """By thread."""
    counts = {}
    for thread in (process / 'task').iterdir():
        try:
            counts[thread.name] = figure(thread / 'status', 'voluntary_ctxt_switches')
        except OSError:
            continue
    return counts


def measure(agents: dict[str, pathlib.Path]) -> None:
    """`agents` has the folder in /proc of each role."""
    first = {role: wakeups(process) for role, process in agents.items()}
    written = {role: figure(process / 'io', 'write_bytes') for role, process in agents.items()}
    last = {role: {} for role in agents}
    # Every second, since a thread that ends takes its count with it.
    for _ in range(REST_SECONDS):
        time.sleep(1)
        for role, process in agents.items():
            last[role] |= wakeups(process)
    for role, process in agents.items():
        count = sum(now - first[role].get(thread, 0) for thread, now in last[role].items())
        megabytes = (figure(process / 'io', 'write_bytes') - written[role]) / 1e6
        print(f'rest_{role}_wakeups_per_s={count / REST_SECONDS:.1f}')
        print(f'rest_{role}_written_mb_per_day={megabytes * 86_400 / REST_SECONDS:.1f}')


def run_cluster(directory: pathlib.Path, count: int) -> None:
    os.umask(0o022)
    programs = directory / 'programs'
    programs.mkdir(parents=True)
    subprocess.run(['mount', '--bind', host_lab.PROGRAMS, programs], check=True)
    lab = Lab(directory, programs, None, count)
    for host in lab.hosts:
        host.run(f'mkdir {host.directory}/disk && mount --bind {host.directory}/disk /var/lib')
    lab.start(timers={})
    lab.set_up()
    time.sleep(SETTLING_SECONDS)
    roles = {'lone': lab.leader} if count == 1 else {'leader': lab.leader, 'follower': lab.follower}
    measure({role: pathlib.Path(f'/proc/{host.agent_process()}') for role, host in roles.items()})


def main() -> None:
    if len(sys.argv) > 1:
        run_cluster(pathlib.Path(sys.argv[1]), int(sys.argv[2]))
        return
    if os.geteuid() != 0:
        sys.exit('footprint: the hosts at rest need root, for their namespaces')
    # /tmp may be in memory, where no write is counted.
    with tempfile.TemporaryDirectory(dir='/var/tmp') as folder:
        os.chmod(folder, 0o755)
        clusters = [subprocess.Popen([
            'unshare', '--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc',
            sys.executable, __file__, f'{folder}/{count}', count]) for count in ('1', '3')]
        sys.exit(max(cluster.wait() for cluster in clusters))


if __name__ == '__main__':
    main()
