#!/usr/bin/env python3
"""Two people change things on two hosts, the leader dies, and a third host names them.

    unshare --net --mount --pid --fork --kill-child --mount-proc \\
        python cluster_history.py --program .build/debug/pipam

Anna changes a record on pve1 and Bert approves a plan for PowerDNS on pve2, both by sudo. The
leader is killed. pve3 has to tell who did what where, with old and new values, also after a
restart, and each change once. A host that joins later asks the others for the history before. The
history also has to say that this host joined, that Bert removed it, and that Anna let pve3 go on
alone when the majority was lost. Needs root, sudo and pdns_server. Prints one JSON object; the
status is 1 if a check fails or takes too long.
"""

import json
import os
import pathlib
import shutil
import subprocess
import tempfile

import cluster_network
import cluster_scenario
from cluster_scenario import have_votes, leader
from rig.commands import run_command
from rig.name_server import NameServer
from rig.waiting import wait

NODES = [1, 2, 3, 4]
NAME = 'www.example.com'
USERS = {'anna': 2001, 'bert': 2002}
API_PORT, DNS_PORT, KEY = 8081, 5301, 'key'
POWERDNS = NameServer(cluster_network.HUB, DNS_PORT)
SCHEMA = '/usr/share/pdns-backend-sqlite3/schema/schema.sqlite3.sql'


def add_users(directory):
    """Adds users who may use sudo, in this mount namespace only."""
    lines = {
        'passwd': '{0}:x:{1}:{1}::/tmp:/bin/sh\n', 'shadow': '{0}:*:19000:0:99999:7:::\n',
        'sudoers': '{0} ALL=(ALL) NOPASSWD: ALL\n'}
    for name, line in lines.items():
        place = pathlib.Path('/etc') / name
        copy = directory / name
        copy.write_text(place.read_text() + ''.join(
            line.format(user, number) for user, number in USERS.items()))
        copy.chmod(place.stat().st_mode & 0o777)
        cluster_network.run('mount', '--bind', str(copy), str(place))


def log_in(user):
    """Makes this process that of a user who has just logged in, as pam_loginuid does."""
    number = USERS[user]
    with open('/proc/self/loginuid', 'w') as file:
        file.write(str(number))
    os.setgroups([])
    os.setgid(number)
    os.setuid(number)


def sudo(user, agent, *words, **options):
    """Runs pipamctl as a user, through sudo."""
    run_command(['sudo', '-n', *agent.command(*words)], preexec_fn=lambda: log_in(user), **options)


def start_powerdns(directory):
    """Starts a PowerDNS that the agents reach; its zone is made the first time and then kept."""
    is_new = not (directory / 'pdns.sqlite3').exists()
    if is_new:
        with open(SCHEMA) as schema:
            subprocess.run(['sqlite3', directory / 'pdns.sqlite3'], stdin=schema, check=True)
    options = {
        'launch': 'gsqlite3', 'gsqlite3-database': directory / 'pdns.sqlite3',
        'local-address': cluster_network.HUB, 'local-port': DNS_PORT, 'socket-dir': directory,
        'api': 'yes', 'api-key': KEY, 'webserver': 'yes',
        'webserver-address': cluster_network.HUB, 'webserver-port': API_PORT,
        'webserver-allow-from': '10.77.0.0/24', 'setuid': '', 'setgid': ''}
    (directory / 'pdns.conf').write_text(''.join(
        '{0}={1}\n'.format(name, value) for name, value in options.items()))
    if is_new:
        cluster_network.run(
            'pdnsutil', '--config-dir=' + str(directory), 'create-zone', 'example.com')
    with open(directory / 'pdns.log', 'wb') as log:
        return subprocess.Popen(
            ['pdns_server', '--config-dir=' + str(directory)], stdout=log, stderr=log)


def history(agent, *words):
    """The history as a host tells it."""
    return agent.ask('history', *words, '--limit', '10000')


def stop_with_snapshot(agent):
    """Stops an agent so that it writes a snapshot. It does that only if its log would take a while
    to apply, so a large zone is imported first, as often as it takes."""
    snapshots = set(agent.state.glob('log/snapshots/*.state'))
    file = agent.directory / 'ballast.zone'
    head = '@ 300 IN SOA ns hostmaster 1 3600 600 86400 300\n@ 300 IN NS ns.example.net.\n'
    for turn in range(10):
        file.write_text(head + ''.join(
            'h{0} 300 IN TXT "{1} {2}"\n'.format(number % 50, turn, number)
            for number in range(20000)))
        wait('the ballast is imported', lambda: agent.ctl(
            'zone', 'import', str(file), '--zone', 'ballast.test', '--replace', '--yes'), 30)
        agent.stop()
        if set(agent.state.glob('log/snapshots/*.state')) - snapshots:
            return
        agent.start()
    raise RuntimeError('no snapshot was written')


def expect(what, is_so, found):
    """Ends the run unless a condition holds."""
    if not is_so:
        raise AssertionError('{0}: {1}'.format(what, json.dumps(found)))


def check(answer):
    """Checks that both users are named, with what they changed."""
    change = [item for item in answer['items']
              if item.get('name') == NAME + '.' and item['cause'] == 'records remove']
    expect('one change by Anna', len(change) == 1, answer)
    found = {name: change[0].get(name) for name in ('user', 'login', 'host', 'from', 'to')}
    expect('who changed the record', found == {
        'user': 'root', 'login': 'anna', 'host': 'pve1', 'from': ['10.0.9.1', '10.0.9.2'],
        'to': ['10.0.9.2']}, found)
    approval = [item for item in answer['items']
                if item['kind'] == 'publishing' and item['to'] == ['approved']]
    expect('one approval by Bert', len(approval) == 1, answer)
    found = {name: approval[0].get(name) for name in ('login', 'host', 'cause', 'subject')}
    expect('who approved the plan', found == {
        'login': 'bert', 'host': 'pve2', 'cause': 'plan apply',
        'subject': 'example.com. at powerdns'}, found)


def check_members(agent):
    """Checks that the history has the host that joined, and who removed it."""
    sudo('bert', agent, 'cluster', 'remove', 'pve4')
    wait('the removal is in the history', lambda: any(
        item['subject'] == 'member pve4' and item.get('to') == ['removed']
        for item in history(agent)['items']))
    found = [[item.get(name) for name in ('login', 'host', 'cause', 'to')]
             for item in history(agent)['items'] if item['subject'] == 'member pve4']
    expect('who came and went', found == [
        [None, 'pve4', 'asked to join', ['joined']],
        ['bert', 'pve3', 'cluster remove', ['removed']]], found)


def check_recovery(agent, other):
    """Checks that the history has who let a host go on alone when the majority was lost."""
    other.kill()
    wait('the majority is lost', lambda: (
        agent.get('/v1/cluster').get('leader') is None))
    items = history(agent)['items']
    sudo('anna', agent, 'cluster', 'recover', '--yes-i-lost-the-majority')
    agent.process.wait(30)
    agent.start()
    wait('pve3 leads itself', lambda: leader([agent]))
    agent.ctl('record', 'add', NAME, 'A', '10.0.9.3')
    answer = history(agent)
    expect('nothing is lost', answer['items'][:len(items)] == items and not answer['gaps'], answer)
    found = [[item.get(name) for name in ('login', 'host', 'cause', 'subject', 'to')]
             for item in answer['items'][len(items):len(items) + 3]]
    expect('who had it go on alone', found == [
        ['anna', 'pve3', 'cluster recover', 'member ' + name, [what]] for name, what in (
            ('pve3', 'goes on alone'), ('pve1', 'removed'), ('pve2', 'removed'))], found)


def carry_out(agents):
    """Runs the scenario; returns its figures."""
    directory = pathlib.Path(tempfile.mkdtemp(prefix='pch'))
    directory.chmod(0o755)
    add_users(directory)
    powerdns = start_powerdns(directory)
    provider = '[dns.powerdns]\nurl = "http://{0}:{1}"\napi_key = "{2}"\ndelay = 0\n'
    for agent in agents:
        text = agent.configuration.read_text()
        agent.configuration.write_text(
            text + provider.format(cluster_network.HUB, API_PORT, KEY))
        agent.enroll()
    first, second, third, late = agents
    for agent in agents[:3]:
        agent.start()
    wait('the cluster forms', lambda: have_votes(agents[:3]) and leader(agents[:3]))
    wait('there is the zone', lambda: first.get('/v1/zones/example.com'))
    wait('all vote', lambda: len([
        member for member in first.get('/v1/cluster/members')['members']
        if member['is_voter']]) == 3)
    if leader(agents[:3]) is not first:
        wait('pve1 leads', lambda: first.ctl('cluster', 'transfer', 'pve1'))
    wait('pve1 leads for all', lambda: leader(agents[:3]) is first)
    for address in ('10.0.9.1', '10.0.9.2'):
        sudo('anna', first, 'record', 'add', NAME, 'A', address)
    sudo('anna', first, 'record', 'remove', NAME, 'A', '10.0.9.1')
    wait('the plan waits', lambda: 'approval' in second.ctl('status'))
    # PowerDNS has no reverse zone.
    sudo('bert', second, 'plan', 'apply', status=2)
    first.kill()
    wait('another leads', lambda: leader([second, third]))
    wait('the approval is in the history', lambda: any(
        item.get('cause') == 'plan apply' for item in history(third)['items']))
    check(history(third))
    text = third.ctl('history', NAME)
    before = history(third)['items']
    third.kill()
    third.start()
    last = before[-1]['index']
    again = wait('pve3 is back', lambda: (
        lambda answer: answer if answer['index'] >= last else None)(history(third)))
    expect('nothing twice, nothing lost', again['items'][:len(before)] == before, again)
    expect('no gap', not again['gaps'] and 'begins' not in again, again)
    late.start()
    wait('pve4 is there', lambda: 'pve4' in third.ctl('cluster', 'members'))
    check(wait('pve4 has read the log', lambda: (
        lambda answer: answer if answer['index'] >= last else None)(history(late))))
    # A host that was given a snapshot does not have the history before it.
    stop_with_snapshot(late)
    shutil.rmtree(late.state / 'history')
    late.start()
    told = wait('pve4 asks the others', lambda: (
        lambda answer: answer if answer['hosts'] else None)(history(late)))
    check(told)
    check_members(third)
    late.kill()
    check_recovery(third, second)
    powerdns.kill()
    return {'items': len(before), 'late': told['hosts'], 'text': text}


if __name__ == '__main__':
    cluster_scenario.main(__doc__, NODES, 'pch', carry_out)
