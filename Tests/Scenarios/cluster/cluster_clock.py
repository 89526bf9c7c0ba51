#!/usr/bin/env python3
"""Three agents run for a moment with their clocks two hours ahead.

Once the clocks are right again, a resolver must believe the signed zone, new records must be
answered, and no agent may complain of its clock. Then two hosts are off, and the third still makes
a backup. Start it in namespaces of its own, as cluster_faults.py.
"""

import subprocess
import time

import cluster_network
import cluster_scenario
from cluster_history import expect
from cluster_scenario import have_votes, leader
from fake_clock import FAKETIME
from rig.waiting import wait

ZONE = 'example.com.'


def set_clocks(agents, seconds):
    """Restarts all agents with their clocks so far ahead."""
    for agent in agents:
        agent.stop()
    for agent in agents:
        agent.environment.update(
            LD_PRELOAD=FAKETIME, FAKETIME=f'{seconds:+d}', FAKETIME_DONT_FAKE_MONOTONIC='1')
        agent.start()
    wait('somebody leads', lambda: leader(agents))


def add(agent, label):
    """Adds a record, and returns its name."""
    name = f'{label}.{ZONE}'
    wait(f'{name} is added', lambda: agent.ctl('record', 'add', name, 'A', '10.0.9.1'))
    return name


def validation(agent, name):
    """What a resolver that trusts the zone's key says of a name."""
    keys = agent.get(f'/v1/signing?zone={ZONE}')['zones'][0]['keys']
    anchors = agent.directory / 'anchors'
    anchors.write_text('trust-anchors {{ {} static-ds {} {} {} "{}"; }};'.format(
        ZONE, *keys[0]['ds'].split()[3:]))
    answer = subprocess.run(
        ['delv', f'@{cluster_network.address(agent.node)}', '-p', '5300', '-a', str(anchors),
         f'+root={ZONE}', name, 'A'], check=False, capture_output=True, text=True, timeout=30)
    return answer.stdout + answer.stderr


def is_valid(agent, name):
    text = validation(agent, name)
    return text.startswith('; fully validated') and '10.0.9.1' in text


def codes(agent):
    return [problem['code'] for problem in agent.get('/v1/status')['problems']]


def carry_out(agents):
    """Runs the scenario; returns its figures."""
    first, second, third = agents
    for agent in agents:
        agent.enroll()
        agent.start()
    wait('the cluster forms', lambda: have_votes(agents) and leader(agents))
    before = add(first, 'before')
    wait('it is to be signed', lambda: first.ctl('zone', 'dnssec', 'enable', ZONE))
    wait('it is believed', lambda: is_valid(second, before))

    set_clocks(agents, 7200)
    during = add(first, 'during')
    wait('a signature is not valid yet', lambda: 'not begun' in validation(second, during))

    set_clocks(agents, 0)
    begun = time.monotonic()
    for name in (add(first, 'after'), during, before):
        wait(f'{name} is believed', lambda name=name: is_valid(third, name))
    healed = time.monotonic() - begun
    wait('no clock is blamed', lambda: all('clock_off' not in codes(agent) for agent in agents))

    second.stop()
    third.stop()
    wait('there is no majority', lambda: 'no_quorum' in codes(first))
    said = first.ctl('backup', str(first.directory / 'backup'))
    expect('the backup says how old it is', 'no majority answered' in said, said)
    return {'seconds_to_heal': round(healed, 1)}


if __name__ == '__main__':
    cluster_scenario.main(__doc__, [1, 2, 3], 'pck', carry_out)
