#!/usr/bin/env python3
"""One agent shows its guests at a NetBox and at a phpIPAM, each by its own plan and pace.

    ipam_servers.py --program .build/debug/pipam --guests 500

The servers are the stand-ins, or those of PIPAM_NETBOX_TEST ("URL TOKEN") and PIPAM_PHPIPAM_TEST
("URL APP CODE"), which are changed. Prints a line for each check; the status is 1 if one fails, and
the logs are kept then.
"""

import argparse
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.request

from netbox_guests import address, guest
from netbox_lab import HERE, Agent, NetBox, Relay
from rig.waiting import wait

SECTION = '''
[ipam.phpipam]
url = "{url}"
app = "{app}"
token = "{code}"
sections = ["{section}"]
insecure = true
delay = 0
'''
NAMES = ['netbox', 'phpipam']


def start(script, *words):
    """Starts a stand-in; returns its process and URL."""
    server = subprocess.Popen([sys.executable, str(HERE / script), *words], text=True,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    return server, json.loads(server.stdout.readline())['url']


class PHPIPAM:
    """phpIPAM's API as people use it."""

    def __init__(self, url, app, code):
        self.url, self.app, self.code = url, app, code

    def ask(self, method, path, **body):
        """`data` of an answer, or the number of what was made."""
        request = urllib.request.Request(
            '{0}/api/{1}/{2}'.format(self.url, self.app, path), method=method,
            data=json.dumps(body).encode() if body else None,
            headers={'token': self.code, 'Content-Type': 'application/json'})
        with urllib.request.urlopen(request, timeout=60) as answer:
            found = json.load(answer)
        return found.get('data') if method == 'GET' else found.get('id')


class Scenario:
    """The steps, in the order in which they are printed."""

    def __init__(self, options, directory):
        self.failures, self.began = 0, time.monotonic()
        self.guests = range(101, 101 + options.guests)
        real = os.environ.get('PIPAM_NETBOX_TEST', '').split()
        self.servers = []
        if not real:
            server, url = start('netbox.py')
            self.servers.append(server)
            real = [url, '0' * 40]
        self.netbox = NetBox(*real)
        place = os.environ.get('PIPAM_PHPIPAM_TEST', '').split()
        if not place:
            server, url = start('phpipam.py', '--code', 'code')
            self.servers.append(server)
            place = [url, 'pipam', 'code']
        self.phpipam = PHPIPAM(*place)
        # Others may have the same subnet.
        self.section = 'servers {0}'.format(os.getpid())
        self.relay = Relay(int(place[0].rsplit(':', 1)[1]))
        self.agent = Agent(
            options.program, directory, 'pve1', [guest(number) for number in self.guests],
            int(real[0].rsplit(':', 1)[1]), real[1],
            SECTION.format(url=self.relay.url, app=place[1], code=place[2], section=self.section))
        self.relays = {'netbox': self.agent.relay, 'phpipam': self.relay}

    def show(self, text, is_so, otherwise=''):
        """Prints the outcome of one check."""
        print('{0} {1:5.0f} s  {2}{3}'.format(
            'ok    ' if is_so else 'FAILED', time.monotonic() - self.began, text,
            '' if is_so else ': {0}'.format(str(otherwise)[:1500])), flush=True)
        self.failures += not is_so

    def writes(self):
        """Requests that wrote since the last such call, by server."""
        return {name: relay.count()[1] for name, relay in self.relays.items()}

    def row(self, number):
        """A guest's address at phpIPAM."""
        found = self.phpipam.ask('GET', 'addresses/search/{0}/'.format(address(number)))
        return found[0] if found else {}

    def run(self):
        """Runs all steps."""
        agent = self.agent
        section = self.phpipam.ask('POST', 'sections/', name=self.section)
        self.phpipam.ask('POST', 'subnets/', subnet='10.0.0.0', mask='16', sectionId=section)
        agent.run('setup netbox', '--yes')
        agent.start()
        agent.collect()
        self.writes()
        for name in NAMES:
            agent.wait_until('awaiting_approval', name)
        self.show('each has a plan of its own to approve', self.writes() == dict.fromkeys(NAMES, 0))
        for name in NAMES:
            begun = time.monotonic()
            output = agent.approve(name)
            agent.wait_until('in_step', name)
            self.show('{0} guests came to {1} in {2:.0f} s'.format(
                len(self.guests), name, time.monotonic() - begun),
                      self.writes()[name] > 0, output)
        agent.run('reconcile')
        self.writes()
        _, output = agent.run('reconcile')
        writes = self.writes()
        self.show('a further run writes nothing at either', not any(writes.values()),
                  (writes, output))
        self.lose_one()

    def lose_one(self):
        """One server is away: the other one is kept in step, and the first one follows later."""
        agent, number = self.agent, self.guests[3]
        self.relays['netbox'].is_away = True
        agent.proxmox.command(do='set', vmid=number, config={'hostname': 'shop'})
        agent.collect()
        wait('phpIPAM follows', lambda: 'shop' in self.row(number).get('owner', ''), 120)
        states = [agent.provider(name)['state'] for name in NAMES]
        self.show('phpIPAM follows while NetBox is away', states[1] == 'in_step', states)
        self.relays['netbox'].is_away = False
        seconds = agent.wait_until('in_step')
        names = {row['name'] for row in self.netbox.rows('virtualization/virtual-machines/')}
        self.show('NetBox follows {0:.0f} s after it came back'.format(seconds), 'shop' in names)


def main():
    """Exits with 0 if all checks succeed."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--program', required=True)
    parser.add_argument('--guests', type=int, default=500)
    options = parser.parse_args()
    options.program = str(pathlib.Path(options.program).resolve())
    directory = pathlib.Path(tempfile.mkdtemp(prefix='ips'))
    scenario = Scenario(options, directory)
    try:
        scenario.run()
    finally:
        scenario.agent.kill()
        for server in scenario.servers:
            server.stdin.close()
    if scenario.failures:
        print('logs in {0}'.format(directory), file=sys.stderr)
        sys.exit(1)
    shutil.rmtree(directory)


if __name__ == '__main__':
    main()
