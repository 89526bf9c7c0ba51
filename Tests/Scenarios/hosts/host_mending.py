#!/usr/bin/env python3
"""Problems of Proxmox's API end soon after their cause, although the next full collection would be
in an hour. Needs root; prints a line for each problem."""

import pathlib
import tempfile

import host_lab
from children import ProxmoxServer
from rig.waiting import seconds_until, wait

# A problem, its cause, and the status and words with which `pipamctl collect` then ends.
CAUSES = [
    ('proxmox_no_quorum', {'do': 'quorum', 'quorate': False}, 2, 'has no quorum'),
    ('proxmox_host_offline', {'do': 'offline', 'node': 'pve2'}, 2, 'pve2: offline'),
    ('token_lacks_privilege', {'do': 'filter', 'vmids': [100]}, 2, 'lacks VM.Audit'),
    ('api_failing', {'do': 'revoke'}, 1, 'refuses the token'),
]
NETWORK = f'name=eth0,bridge=vmbr0,hwaddr={host_lab.mac(100).upper()},ip=10.0.0.10/24'
SETTINGS = """
collect_interval = 3600
quick_interval = 3600
nameserver.listen = ["127.0.0.1:53"]
[cluster]
node = "pve1"
listen = ["127.0.0.1:8553"]
[proxmox]
url = "{url}"
token_id = "{token}"
token_uuid = "{secret}"
fingerprint = "{fingerprint}"
[mapping."lab.example"]
networks = ["10.0.0.0/24"]
"""


def codes(host):
    return {problem['code'] for problem in host.ask('status')['problems']}


def main():
    host_lab.enter()
    with tempfile.TemporaryDirectory() as name:
        directory = pathlib.Path(name)
        guest = {'vmid': 100, 'type': 'lxc', 'name': 'web', 'config': {'net0': NETWORK}}
        proxmox = ProxmoxServer(directory / 'guests.json', [guest], '--nodes', '2')
        host = host_lab.Host('pve1', directory / 'pve1')
        host.bridge('vmbr0', 'eno1')
        host.files.tell()
        host.start_observer()
        host.configure(SETTINGS.format(**proxmox.ready))
        host.start_agent()
        wait('a healthy host', lambda: codes(host) == set(), pause=0.3)
        for code, command, status, words in CAUSES:
            proxmox.command(**command)
            host.ctl('collect', status=status, refused=words)
            wait(code, lambda code=code: code in codes(host), pause=0.3)
            proxmox.command(do='heal')
            seconds = seconds_until(f'the end of {code}', lambda: codes(host) == set(), pause=0.3)
            print(f'{code} ended after {seconds:.0f} s', flush=True)
        host_lab.end(host.agent)
        host_lab.end(host.observer)


if __name__ == '__main__':
    main()
