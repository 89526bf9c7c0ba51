#!/usr/bin/env python3
"""Hosts are shut down one after the other, and started again in every order.

Of two hosts, the one that stays goes on. With hand_over_vote the same holds for three. Hosts that
start before the last voter answer DNS and commit nothing, and whatever was confirmed is there in
the end. Start it in namespaces of its own, as cluster_faults.py.
"""

import itertools
import time

import cluster_scenario
from cluster_agents import ELECTION_MILLISECONDS
from cluster_history import expect
from cluster_scenario import have_votes, leader
from rig.barrier import settled
from rig.waiting import wait

ZONE = 'example.com.'


def shut_down(agent):
    """Stops an agent as its unit does when the host goes down; returns the seconds it took."""
    begun = time.monotonic()
    (agent.directory / 'going-away').mkdir()
    expect('the agent ends well', agent.stop() == 0, agent.last_words)
    return time.monotonic() - begun


def add(agent, confirmed):
    """Adds a record, which needs a majority."""
    name = f'night{len(confirmed)}.{ZONE}'
    wait(f'{name} is added', lambda: agent.ctl('record', 'add', name, 'A', '10.0.9.1'), 30)
    confirmed.append(name)


def answers(agent, names):
    """Whether the agent's name server has all these names."""
    return all(agent.dns.resolve(name) == ['10.0.9.1'] for name in names)


def status(agent):
    """The problems and notices of an agent, by their codes."""
    answer = agent.get('/v1/status')
    return {problem['code']: problem for problem in answer['problems'] + answer['notices']}


def voters(agent):
    members = agent.get('/v1/cluster/members?stale=true')['members']
    return [member['name'] for member in members if member['is_voter']]


def night(evening, morning, confirmed):
    """Shuts the hosts down in one order, and starts them in another; returns the longest stop."""
    last = evening[-1]
    wait('all vote', lambda: have_votes(evening) and leader(evening))
    add(last, confirmed)
    settled(evening)
    expect('all have it', all(answers(agent, confirmed) for agent in evening), confirmed)
    known = list(confirmed)
    seconds = []
    for agent in evening[:-1]:
        seconds.append(shut_down(agent))
        add(last, confirmed)
    expect('the last host has the only vote', voters(last) == [f'pve{last.node}'], voters(last))
    shut_down(last)

    early = morning[:morning.index(last)]
    for agent in early:
        agent.start()
        wait('it answers what it knew', lambda agent=agent: answers(agent, known))
    if early:
        time.sleep(3 * ELECTION_MILLISECONDS / 1000)
    for agent in early:
        remedy = status(agent)['no_quorum']['remedy']
        expect('it names the last voter', f'pve{last.node}' in remedy, remedy)
    for agent in morning[len(early):]:
        agent.start()
        add(agent, confirmed)
    settled(evening)
    expect('nothing is lost', all(answers(agent, confirmed) for agent in evening), confirmed)
    return max(seconds)


def two_hosts(first, second, confirmed):
    wait('both vote', lambda: have_votes([first, second]) and leader([first, second]))
    expect('status says what a crash means', 'two_hosts' in status(first), status(first))
    second.stop()
    expect('a restart hands nothing over', len(voters(first)) == 2, voters(first))
    second.start()
    seconds = night([first, second], [first, second], confirmed)
    # The host that stayed is the leader, and goes first now.
    return max(seconds, night([second, first], [first, second], confirmed))


def carry_out(agents):
    """Runs the scenario; returns its figures."""
    confirmed = []
    for agent in agents[:2]:
        agent.enroll()
        agent.start()
    seconds = [two_hosts(*agents[:2], confirmed)]

    agents[2].enroll()
    agents[2].start()
    wait('three vote', lambda: have_votes(agents) and leader(agents))
    shut_down(agents[0])
    add(agents[2], confirmed)
    shut_down(agents[1])
    expect('unless it is set, three hosts keep their votes', len(voters(agents[2])) == 3,
           voters(agents[2]))
    agents[2].stop()
    for agent in agents:
        agent.configuration.write_text('hand_over_vote = true' + agent.configuration.read_text())
        agent.start()
    seconds += [night(agents, list(order), confirmed) for order in itertools.permutations(agents)]
    return {'confirmed': len(confirmed), 'longest_stop_seconds': round(max(seconds), 1)}


if __name__ == '__main__':
    cluster_scenario.main(__doc__, [1, 2, 3], 'pcn', carry_out)
