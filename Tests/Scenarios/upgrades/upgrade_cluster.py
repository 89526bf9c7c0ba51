#!/usr/bin/env python3
"""A cluster of an older release, upgraded host by host under queries, through the rise of the level.

    upgrade_cluster.py --old /usr/bin/pipam --new .build/debug/pipam

Both are commands, split at spaces, that become `pipam`. Three agents of the older program have
guests, claims, and the operator's records and zones. Then each gets the newer program, while its
name server is asked all the time. The script checks what follows, and ends with 1 if that fails:

    mixed       agents of both programs hold the same claims and zones, whichever leads
    level       it rises once the last host was upgraded, and not before
    unchanged   no zone has another content or serial for it
    answers     no host gave a wrong answer; how long each gave none
    quiet       no host reports different data or stalled work

`make upgrade-test` runs it.
"""

import argparse
import os
import shutil
import threading
import time

import mixed_cluster
from mixed_cluster import Lab, fail
from rig.alarms import alarms
from rig.errors import NoAnswer, Refused
from rig.name_server import NameServer

OLD, NEW = 'the older', 'the newer'
NAMES = ('pve1', 'pve2', 'pve3')
ZONE_FILE = """$ORIGIN corp.example.
$TTL 300
@ IN SOA ns1.corp.example. hostmaster.corp.example. 7 3600 600 86400 300
@ IN NS ns1
ns1 IN A 10.0.9.1
printer IN A 10.0.9.2
branch IN NS ns.branch
ns.branch IN A 10.0.9.3
"""


class Questions(threading.Thread):
    """Asks one name server for one guest, ten times a second, and counts what comes."""

    def __init__(self, agent):
        super().__init__(daemon=True)
        self.agent = agent
        self.server = NameServer('127.0.0.1', agent.dns_port, seconds=0.2)
        self.has_ended = False
        self.right = self.wrong = 0
        self.longest = 0.0

    def run(self):
        last = time.monotonic()
        while not self.has_ended:
            try:
                is_right = self.server.resolve('vm101.example.com') == ['10.0.0.101']
            except NoAnswer:
                time.sleep(0.02)
                continue
            except Refused:
                is_right = False
            now = time.monotonic()
            if is_right:
                self.right += 1
                self.longest = max(self.longest, now - last)
                last = now
            else:
                self.wrong += 1
            time.sleep(0.1)


def zones(agent):
    """The text of every zone, serials included, once nothing changes any more."""
    names = [zone['name'] for zone in agent.get('/v1/zones')['zones']]
    return {name: agent.get('/v1/zones/{0}/file'.format(name)) for name in names}


def operate(lab):
    """Makes what an operator would make: records, a zone, claims."""
    agent = lab.agents['pve1']
    file = lab.directory / 'corp.zone'
    file.write_text(ZONE_FILE)
    for words in (['record', 'add', 'mail.example.com', 'A', '10.0.9.9'],
                  ['record', 'add', 'example.com', 'MX', '10 mail.example.com.'],
                  ['zone', 'import', str(file)]):
        agent.ctl(*words)
    for name in NAMES:
        lab.claim(lab.agents[name], next(lab.numbers))


def levels(lab):
    return {agent.get('/v1/cluster')['level'] for agent in lab.running}


def upgrade(lab, name, first_levels, last):
    agent = lab.agents[name]
    agent.stop()
    agent.start(NEW)
    lab.catch_up(name)
    if not last:
        if levels(lab) != first_levels:
            fail('the level rose before {0} hosts could follow'.format(len(NAMES)), lab)
        lab.lead(name)
        refusal = (503, 'wait for the upgrade') if max(first_levels) < 4 else None
        agent.post('/v1/addresses/add', {'address': '10.0.9.30'}, refused=refusal)
        lab.compare()
        lab.lead(NAMES[-1])
        lab.compare()


def run(lab):
    lab.begin()
    for name in NAMES:
        lab.join(name, OLD, is_voter=True)
    lab.until('the guests', lambda: 'vm119' in zones(lab.agents['pve3']).get('example.com.', ''))
    operate(lab)
    lab.compare()
    before = zones(lab.leader())
    questions = [Questions(lab.agents[name]) for name in NAMES]
    for thread in questions:
        thread.start()
    first_levels = levels(lab)
    for name in NAMES:
        upgrade(lab, name, first_levels, last=name == NAMES[-1])
    level = lab.until(
        'a higher level', lambda: max(levels(lab)) > max(first_levels) and levels(lab))
    lab.until('one level', lambda: len(levels(lab)) == 1)
    lab.say('level: {0} on all hosts'.format(max(level)))
    lab.compare()
    for agent in lab.running:
        after = zones(agent)
        for zone in sorted(before.keys() | after.keys()):
            if before.get(zone) != after.get(zone):
                fail('{0} was\n{1}\nand is\n{2}'.format(
                    zone, before.get(zone), after.get(zone)), lab)
    lab.say('unchanged: {0} zones, content and serials'.format(len(before)))
    for thread in questions:
        thread.has_ended = True
        thread.join()
        if thread.wrong or not thread.right:
            fail('{0}: {1} wrong answers, {2} right'.format(
                thread.agent, thread.wrong, thread.right), lab)
        lab.say('answers: {0}: {1} right, none wrong, silent for {2:.2f} s at most'.format(
            thread.agent.name, thread.right, thread.longest))
    if found := alarms(lab.running):
        fail('; '.join(found), lab)
    lab.say('quiet: no false alarm')


def main():
    parser = argparse.ArgumentParser(description=__doc__.split('\n', 1)[0])
    parser.add_argument('--old', required=True, help='pipam of the release before; pipamctl beside it')
    parser.add_argument('--new', required=True, help='pipam of this one')
    parser.add_argument('--directory', default='/dev/shm')
    options = parser.parse_args()
    mixed_cluster.NODES = len(NAMES)
    lab = Lab({OLD: options.old, NEW: options.new}, options.directory)
    try:
        run(lab)
        lab.say('all of it is so')
    finally:
        lab.end()
        if os.environ.get('MIXED') != 'keep':
            shutil.rmtree(lab.directory, ignore_errors=True)


if __name__ == '__main__':
    main()
