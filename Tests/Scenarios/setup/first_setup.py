#!/usr/bin/env python3
"""first_setup.py PROGRAMS: a healthy first `pipamctl setup` leaves no warning in the agent's log.

The host is that of proxmox_host.py. As on a real one, the agent may not read the shared settings,
and is told to read them before pipam-files has made their copy. Needs root.
"""

import os
import pathlib
import subprocess
import sys

import proxmox_host
from proxmox_host import AGENT, COMMANDS, HERE, STATE
from rig.commands import run_command
from rig.errors import Refused
from rig.waiting import wait

# Does what the unit does at a reload. Proxmox's file system gives every file this mode.
LOG = pathlib.Path('/run/agent.log')
SYSTEMCTL = """#!/bin/sh
case "$*" in reload*pipam.service) ;; *) exit 0 ;; esac
chmod 0640 /etc/pve/pipam/cluster.toml
(sleep 1; RUNTIME_DIRECTORY=/run/pipam-files sh {copy} once) > /dev/null 2>&1 &
kill -HUP {agent}
HOME=/ setpriv --reuid={user} --regid={user} --clear-groups {programs}/pipam check-config \\
    > /dev/null 2> /run/check.log
"""


def wait_for_log(text):
    wait(f'the log has "{text}"', lambda: text in LOG.read_text())
    return LOG.read_text()


def main():
    programs = os.path.abspath(sys.argv[1])
    if 'PROXMOX_HOST' not in os.environ:
        os.environ['PROXMOX_HOST'] = '1'
        os.execvp('unshare', [
            'unshare', '--mount', '--net', '--uts', '--pid', '--fork', '--kill-child',
            '--mount-proc', '--propagation', 'private', sys.executable, __file__, programs])
    proxmox_host.make_host()
    pathlib.Path('/etc/pve/.version').write_text('{"starttime": 1, "clinfo": 1, "vmlist": 1}')
    pathlib.Path('/etc/pve/.vmlist').write_text('{"version": 1}')
    for folder in ('systemd/system', 'bin', 'pipam-files', 'pipam-observer'):
        os.makedirs(f'/run/{folder}')
        os.chown(f'/run/{folder}', 0, AGENT)
        os.chmod(f'/run/{folder}', 0o2755)
    os.environ.update(
        PATH=f'/run/bin:{COMMANDS}:{os.environ["PATH"]}', PVEUM_STATE=str(STATE), HOME='/root')
    proxmox_host.serve_api()
    subprocess.Popen([programs + '/pipam-observer'], group=AGENT, stderr=subprocess.DEVNULL)
    wait('the observer listens', pathlib.Path('/run/pipam-observer/socket').exists)
    agent = proxmox_host.Agent(programs)
    wait_for_log('the cluster has a new secret')
    systemctl = pathlib.Path('/run/bin/systemctl')
    systemctl.write_text(SYSTEMCTL.format(
        copy=HERE.parents[2] / 'systemd/copy-files', agent=agent.process.pid, user=AGENT,
        programs=programs))
    systemctl.chmod(0o755)
    run_command([programs + '/pipamctl', 'setup', '--yes'])
    log = wait_for_log('guests changed')
    assert not [line for line in log.splitlines() if line.startswith(('warning', 'error'))], log
    check = pathlib.Path('/run/check.log').read_text()
    assert not check, check


if __name__ == '__main__':
    try:
        main()
    except (Refused, TimeoutError):
        print(LOG.read_text())
        raise
