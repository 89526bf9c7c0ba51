#!/usr/bin/env python3
"""A cluster of an older release, upgraded host by host under queries, through the rise of the level.

    upgrade_cluster.py --old /usr/bin/pipam --new .build/debug/pipam [--older PIPAM] [--lost]

All are commands, split at spaces, that become `pipam`. Three agents of the old program have guests,
claims, and the operator's records and zones. With --older, that program has written the beginning
of their logs. Then each gets the new program, while its name server is asked all the time; with
--lost, the last one is removed instead. The script checks what follows, and ends with 1 if that
fails:

    mixed       from the release before: both programs hold the same claims and zones, whichever
                leads
    paused      from an older log: an upgraded host refuses changes and says so, and the claims that
                the others confirm meanwhile stay
    level       it rises once the last host was upgraded, and not before
    unchanged   no zone has another content for it, nor a lower serial; without a pause, the same one
    answers     no host gave a wrong answer; how long each gave none
    quiet       no host reports different data or stalled work

`make upgrade-test` runs it.
"""

import argparse
import os
import re
import shutil
import threading
import time

import mixed_cluster
from mixed_cluster import Lab, fail
from rig.alarms import alarms
from rig.errors import NoAnswer, Refused
from rig.name_server import NameServer

OLDER, OLD, NEW = 'the older', 'the old', 'the new'
PREVIOUS_LEVEL = 8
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


def replace(lab, name, program, is_killed=False):
    lab.agents[name].stop(is_killed)
    lab.agents[name].start(program)


def work_together(lab, name):
    lab.catch_up(name)
    lab.lead(name)
    lab.agents[name].post('/v1/addresses/add', {'address': '10.0.9.30'})
    lab.compare()
    lab.lead(NAMES[-1])
    lab.compare()


def pause(lab, name):
    agent = lab.agents[name]
    lab.until('the pause in the status', lambda: any(
        problem['code'] == 'upgrade_unfinished' for problem in agent.get('/v1/status')['problems']))
    agent.post('/v1/addresses/add', {'address': '10.0.9.30'}, refused=(503, 'paused'))
    if name != NAMES[0]:
        return
    for other in NAMES[1:] * 2:
        key = 'chosen-{0}'.format(next(lab.numbers))
        body = {'subnet': '10.0.0.0/16', 'key': key}
        claim = lab.until('a claim', lambda: lab.agents[other].post('/v1/addresses/claim', body))
        lab.until('its confirmation', lambda: lab.agents[other].post('/v1/addresses/confirm', body))
        lab.granted[key] = claim['claim']['address']
    for one in lab.running:
        one.ctl('cluster', 'status')
    if found := alarms(lab.running):
        fail('; '.join(found), lab)
    lab.say('paused: {0}, while the others confirm claims'.format(agent))


def prepare(lab):
    """Returns whether the logs have entries from before the previous release."""
    first = OLDER if OLDER in lab.programs else OLD
    for name in NAMES:
        lab.join(name, first, is_voter=True)
    lab.until('the guests', lambda: 'vm119' in zones(lab.agents['pve3']).get('example.com.', ''))
    operate(lab)
    is_old = max(levels(lab)) < PREVIOUS_LEVEL
    for name in NAMES if first == OLDER else ():
        # A stop could write a snapshot.
        replace(lab, name, OLD, is_killed=True)
        lab.catch_up(name)
    if first == OLDER:
        lab.until('the level of the old program', lambda: levels(lab) == {PREVIOUS_LEVEL})
    lab.compare()
    return is_old


def serial_apart(text):
    serial = re.search(r'SOA\s+\S+\s+\S+\s+\(?\s*(\d+)', text)[1]
    return text.replace(serial, 'SERIAL'), int(serial)


def check_zones(lab, before, may_skip):
    for agent in lab.running:
        after = zones(agent)
        for zone in sorted(before.keys() | after.keys()):
            (old, first), (new, last) = (serial_apart(one[zone]) for one in (before, after))
            if old != new or last < first or last != first and not may_skip:
                fail('{0} was\n{1}\nand is\n{2}'.format(zone, before[zone], after[zone]), lab)
    lab.say('unchanged: {0} zones'.format(len(before)))


def run(lab, is_last_lost):
    lab.begin()
    is_old = prepare(lab)
    before = zones(lab.leader())
    questions = [Questions(lab.agents[name]) for name in NAMES]
    for thread in questions:
        thread.start()
    first_level = max(levels(lab))
    for name in NAMES[:-1]:
        replace(lab, name, NEW, is_killed=OLDER in lab.programs)
        (pause if is_old else work_together)(lab, name)
        if levels(lab) != {first_level}:
            fail('the level rose before {0} hosts could follow'.format(len(NAMES)), lab)
    if is_last_lost:
        lab.remove(NAMES[-1])
        its_records = r'^.*\sNS\s+{0}\..*\n'.format(NAMES[-1])
        before = {zone: re.sub(its_records, '', text, flags=re.M) for zone, text in before.items()}
    else:
        replace(lab, NAMES[-1], NEW, is_killed=OLDER in lab.programs)
    lab.until('a higher level', lambda: min(levels(lab)) > PREVIOUS_LEVEL)
    lab.say('level: {0} on all hosts'.format(max(levels(lab))))
    for agent in lab.running:
        lab.claim(agent, next(lab.numbers))
    lab.compare()
    check_zones(lab, before, may_skip=is_old)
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
    parser.add_argument('--old', required=True, help='pipam of an earlier release; pipamctl beside it')
    parser.add_argument('--new', required=True, help='pipam of this one')
    parser.add_argument('--older', help='pipam of a release before that')
    parser.add_argument('--lost', action='store_true', help='the last host never returns')
    parser.add_argument('--directory', default='/dev/shm')
    options = parser.parse_args()
    mixed_cluster.NODES = len(NAMES)
    programs = {OLDER: options.older, OLD: options.old, NEW: options.new}
    lab = Lab({kind: one for kind, one in programs.items() if one}, options.directory)
    try:
        run(lab, options.lost)
        lab.say('all of it is so')
    finally:
        lab.end()
        if os.environ.get('MIXED') != 'keep':
            shutil.rmtree(lab.directory, ignore_errors=True)


if __name__ == '__main__':
    main()
