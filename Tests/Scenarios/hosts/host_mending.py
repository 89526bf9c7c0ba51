#!/usr/bin/env python3
"""Problems of Proxmox's API end soon after their cause, although the next full collection would be
in an hour. Needs root; prints a line for each problem."""

import json
import pathlib
import tempfile

import host_lab
from children import ProxmoxServer

CAUSES = [
    ('proxmox_no_quorum', {'do': 'quorum', 'quorate': False}),
    ('proxmox_host_offline', {'do': 'offline', 'node': 'pve2'}),
    ('token_lacks_privilege', {'do': 'filter', 'vmids': [100]}),
    ('api_failing', {'do': 'revoke'}),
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
    """`None` while the agent does not answer."""
    text = host.ctl('status', '--json')
    problems = json.loads(text or '{}').get('problems')
    return None if problems is None else {problem['code'] for problem in problems}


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
        host_lab.wait_for(lambda: codes(host) == set(), 'a healthy host', 0.3)
        for code, command in CAUSES:
            proxmox.command(**command)
            host.ctl('collect')
            host_lab.wait_for(lambda code=code: code in codes(host), code, 0.3)
            proxmox.command(do='heal')
            seconds = host_lab.wait_for(lambda: codes(host) == set(), f'the end of {code}', 0.3)
            print(f'{code} ended after {seconds:.0f} s', flush=True)
        host_lab.end(host.agent)
        host_lab.end(host.observer)


if __name__ == '__main__':
    main()
