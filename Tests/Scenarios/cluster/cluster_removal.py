#!/usr/bin/env python3
"""Hosts that `pipamctl cluster recover` left behind are switched on again.

They must give out no address and write to no provider, and the others have to name them. A
reinstalled host removes nobody, and of two recoveries the later one counts. Start it in namespaces
of its own, as cluster_faults.py.
"""

import shutil

import cluster_network
import cluster_scenario
from cluster_history import API_PORT, KEY, POWERDNS, expect, start_powerdns
from cluster_night import shut_down, status, voters
from cluster_scenario import have_votes, leader
from rig.waiting import wait

SETTINGS = f"""
[network.lan]
prefix = "10.0.64.0/24"
ranges = ["10.0.64.10-10.0.64.200"]
[dns.powerdns]
url = "http://{cluster_network.HUB}:{API_PORT}"
api_key = "{KEY}"
delay = 0
timeout = 4
auto_approve = true
"""


def claim(agent, key, **options):
    return agent.post('/v1/addresses/claim', {'subnet': 'lan', 'key': key}, **options)


def gives(agent, key):
    wait(f'pve{agent.node} gives an address', lambda: claim(agent, key))


def recover(agent):
    wait('the recovery is accepted', lambda: agent.post(
        '/v1/cluster/recover', {'majority_is_lost': True}))
    agent.process.wait(60)
    agent.start()


def reinstall(agent):
    agent.stop()
    for path in agent.state.iterdir():
        if path.is_dir():
            shutil.rmtree(path)
        else:
            path.unlink()
    agent.enroll()
    agent.start()


def is_fenced(agent):
    """Waits until the host says that it was removed, and checks that it changes nothing."""
    wait(f'pve{agent.node} knows', lambda: 'host_removed' in status(agent))
    index = wait('it has its state', lambda: agent.get('/v1/zones') and agent.get(
        '/v1/status')['state_index'])
    claim(agent, 'twice', refused=(503, 'removed'))
    agent.post('/v1/reconcile', {}, refused=(503, 'this host was removed'))
    cluster = agent.get('/v1/cluster')
    expect('it does not lead', (cluster['standing'], cluster.get('leader')) == ('removed', None),
           cluster)
    expect('it commits nothing', agent.get('/v1/status')['state_index'] <= index + 1,
           index)


def the_last_voter_returns(first, last):
    shut_down(first)
    wait('one vote is left', lambda: voters(last) == ['pve2'])
    last.stop()
    last.start()
    gives(last, 'night')
    shut_down(last)
    first.start()
    recover(first)
    gives(first, 'one')
    wait('a record is added', lambda: first.ctl(
        'record', 'add', 'new.example.com', 'A', '10.0.9.1'))
    wait('it is at PowerDNS', lambda: POWERDNS.resolve('new.example.com'))

    last.start()
    # The very first request that is answered must not get an address.
    reply = wait('pve2 answers', lambda: last.exchange(
        'POST', '/v1/addresses/claim', {'subnet': 'lan', 'key': 'two'}))
    expect('no address is given twice', reply.status == 503, reply)
    is_fenced(last)
    problem = wait('pve1 says that it is back', lambda: status(first)['removed_host_back'])
    expect('it is named', 'systemctl stop pipam on pve2' in problem['remedy'], problem)
    # No second recovery beside a running one.
    last.post('/v1/cluster/recover', {'majority_is_lost': True},
              refused=(409, 'pve1 has removed this host'))
    expect('the record stays', POWERDNS.resolve('new.example.com'), '')
    last.stop()
    wait('the problem ends', lambda: 'removed_host_back' not in status(first))

    first.stop()
    last.start()
    is_fenced(last)


def the_later_recovery_counts(first, last):
    recover(last)
    gives(last, 'later')
    first.start()
    is_fenced(first)
    last.stop()
    last.start()
    gives(last, 'still')


def a_reinstalled_host_removes_nobody(first, last):
    reinstall(first)
    wait('both vote', lambda: have_votes([first, last]))
    shut_down(first)
    wait('one vote is left', lambda: voters(last) == ['pve2'])
    last.stop()
    reinstall(first)
    last.start()
    gives(last, 'reinstalled')
    wait('it takes its place', lambda: last.ctl('cluster', 'replace', 'pve1'))
    wait('the old member is gone', lambda: len(
        last.get('/v1/cluster/members')['members']) == 2 and have_votes([first, last]))
    expect('nobody was removed', 'host_removed' not in status(last), status(last))


def a_majority_learns_after_a_partition(network, agents):
    first, second, third = agents
    third.enroll()
    third.start()
    wait('three vote', lambda: have_votes(agents) and leader(agents))
    network.part([third.node], [first.node, second.node])
    recover(third)
    gives(third, 'parted')
    network.heal()
    is_fenced(first)
    is_fenced(second)
    gives(third, 'healed')


def carry_out(cluster):
    first, last, _ = agents = cluster.agents
    directory = first.directory.parent / 'pdns'
    directory.mkdir()
    start_powerdns(directory)
    for agent in agents:
        agent.configuration.write_text(agent.configuration.read_text() + SETTINGS)
    for agent in (first, last):
        agent.enroll()
        agent.start()
    wait('both vote', lambda: have_votes([first, last]) and leader([first, last]))
    the_last_voter_returns(first, last)
    the_later_recovery_counts(first, last)
    a_reinstalled_host_removes_nobody(first, last)
    a_majority_learns_after_a_partition(cluster.network, agents)
    return {}


if __name__ == '__main__':
    cluster_scenario.run(__doc__, [1, 2, 3], 'prm', carry_out)
