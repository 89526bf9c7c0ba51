#!/usr/bin/env python3
"""Hosts are lost; a new cluster gets what the old one had from its backup.

    unshare --net --mount --pid --fork --kill-child --mount-proc \\
        python cluster_backup.py --program .build/debug/pipam [--hosts 1] \\
            [--later .build/later/pipam]

A cluster has two zones of its own, one of them signed, records with comments, claims, a hidden
guest and a secondary (Knot). It is backed up, open and encrypted. All hosts lose their disks and
are founded anew, by another build if one is given. The encrypted backup has to restore the same
records, claims and DS records; Knot follows by itself, and resolvers that trust the old DS record
validate its answers. With another build, the older one then refuses a backup of the new cluster.
Needs root and knotd. Prints one JSON object; the status is 1 if a check fails or takes too long.
"""

import argparse
import shutil
import subprocess
import sys

import cluster_network
import cluster_scenario
from cluster_history import API_PORT, KEY, POWERDNS, expect, start_powerdns
from cluster_scenario import have_votes, leader
from rig.barrier import settled
from rig.commands import said
from rig.name_server import NameServer
from rig.waiting import wait

ZONE, PLAIN = 'corp.example.', 'plain.example.'
ZONES = (ZONE, PLAIN)
CHANGED = 'intranet.' + ZONE
KNOT_PORT = 5302
KNOT = '''
server:
  rundir: {0}
  listen: {1}@{2}
database:
  storage: {0}
remote:
{3}
acl:
  - id: notices
    address: 10.77.0.0/24
    action: notify
template:
  - id: default
    storage: {0}
    master: [{4}]
    acl: notices
zone:
{5}
log:
  - target: stderr
    any: info
'''


class Knot:
    """A secondary that copies the zone from any host."""

    def __init__(self, directory, agents):
        self.configuration = directory / 'knot.conf'
        names = ['n{0}'.format(agent.node) for agent in agents]
        remotes = ''.join('  - id: {0}\n    address: {1}@5300\n'.format(
            name, cluster_network.address(agent.node)) for name, agent in zip(names, agents))
        self.configuration.write_text(KNOT.format(
            directory, cluster_network.HUB, KNOT_PORT, remotes, ', '.join(names),
            '\n'.join('  - domain: ' + zone for zone in ZONES)))
        with open(directory / 'knot.log', 'wb') as log:
            self.process = subprocess.Popen(
                ['knotd', '-c', self.configuration], stdout=log, stderr=log)

    def refresh(self):
        """Makes Knot look for a later serial now instead of within five minutes."""
        subprocess.run(['knotc', '-c', self.configuration, 'zone-refresh'], capture_output=True,
                       timeout=30, check=False)


def serials(place, port):
    """The serials of the zones at a name server."""
    return [NameServer(place, port).serial(zone) for zone in ZONES]


def is_believed(directory, keys):
    """Whether Knot's answer is valid for a resolver that trusts the zone's former DS record."""
    anchors = ''.join('  {0} static-ds {1} {2} {3} "{4}";\n'.format(ZONE, *key[2].split()[3:])
                      for key in keys)
    (directory / 'anchors').write_text('trust-anchors {\n' + anchors + '};\n')
    return '; fully validated' in subprocess.run(
        ['delv', '@' + cluster_network.HUB, '-p', str(KNOT_PORT), '-a', str(directory / 'anchors'),
         '+root=' + ZONE, CHANGED, 'A'],
        check=True, capture_output=True, text=True, timeout=30).stdout


def at_powerdns(*addresses):
    """Whether the provider has these addresses of a name, and no others."""
    return POWERDNS.resolve('www.example.com') == sorted(addresses)


def is_in_step(agent):
    """Whether the provider's records count as this cluster's. Conflicts in reverse zones do not
    matter, since the provider has none."""
    conflicts = agent.ask('conflicts')['conflicts']
    return not [entry for entry in conflicts if entry['name'].endswith('example.com.')]


def content(agent):
    """What the new cluster has to have in common with the old one."""
    records = agent.ask('record', 'list', '--consistent')['records']
    own = sorted(
        [record[name] for name in ('zone', 'name', 'type', 'ttl', 'data')] + [
            record.get('comment')]
        for record in records if record['origin'] == 'static')
    claims = agent.ask('address', 'list')['claims']
    signing = agent.ask('zone', 'dnssec', 'status')['zones']
    return {
        'records': own,
        'claims': sorted([claim['address'], claim['key'], claim['state']] for claim in claims),
        'keys': sorted([key['tag'], key['stage'], key.get('ds')]
                       for zone in signing for key in zone['keys'])}


def fill(agent):
    """Makes the changes that people made in the old cluster."""
    for zone in ZONES:
        agent.ctl('zone', 'add', zone)
        agent.ctl('record', 'add', 'intranet.' + zone, 'A', '10.0.9.1',
                  '--comment', 'the old server')
    agent.ctl('record', 'add', ZONE, 'MX', '10', 'mail.example.com')
    agent.ctl('record', 'add', 'www.example.com', 'A', '10.0.9.7')
    agent.ctl('address', 'claim', '--key', 'printer', '10.0.200.0/24')
    agent.ctl('address', 'confirm', '--key', 'printer', '10.0.200.0/24')
    wait('the zone is signed', lambda: agent.ctl(
        'zone', 'dnssec', 'enable', ZONE, '--key-ttl', '1', '--propagation', '1'))
    wait('signatures are there', lambda: any(
        line.startswith('A ') for line in agent.dns.resolve(CHANGED, 'RRSIG', tcp=True)))
    agent.ctl('guest', 'hide', '101', '--comment', 'a test')


def back_up(agent, directory):
    """Makes an open and an encrypted backup; returns the latter's key, and the heads of both."""
    key, public = directory / 'backup.key', directory / 'backup.pub'
    cluster_network.run('openssl', 'genpkey', '-algorithm', 'X25519', '-out', str(key))
    cluster_network.run('openssl', 'pkey', '-in', str(key), '-pubout', '-out', str(public))
    agent.ctl('backup', str(directory / 'open.backup'))
    agent.ctl('backup', '--to', str(public), str(directory / 'closed.backup'))
    heads = {name: (directory / (name + '.backup')).read_text().split('\n\n')[0]
             for name in ('open', 'closed')}
    expect('the open one warns', 'Protection: NONE' in heads['open'], heads)
    expect('the other one names its key', 'Protection: encrypted' in heads['closed'], heads)
    return key, heads


def lose(agents, directory, program):
    """Empties all disks, and founds new hosts of the same names."""
    for agent in agents:
        agent.kill()
    for path in (directory / 'common').iterdir():
        shutil.rmtree(path) if path.is_dir() else path.unlink()
    for agent in agents:
        for path in agent.state.iterdir():
            shutil.rmtree(path) if path.is_dir() else path.unlink()
        agent.program = program
        agent.enroll()
        agent.start()


def refuse(agent, former, directory):
    """Checks that an older build refuses a backup of this one, says what to do, and changes
    nothing."""
    later = directory / 'later.backup'
    agent.ctl('backup', str(later))
    agent.stop()
    lose([agent], directory, former)
    wait('an older one is alone', lambda: agent.get('/v1/zones/example.com'))
    before = content(agent)
    refusal = said(agent.pipamctl('restore', later, refused='cannot read it'))
    expect('nothing was changed', content(agent) == before, content(agent))
    return refusal


def carry_out(agents, later):
    """Runs the scenario; returns its figures."""
    directory = agents[0].directory.parent
    former = agents[0].program
    first, second, third = (agents * 3)[:3]
    powerdns = start_powerdns(directory)
    provider = '[dns.powerdns]\nurl = "http://{0}:{1}"\napi_key = "{2}"\ndelay = 0\n'.format(
        cluster_network.HUB, API_PORT, KEY)
    for agent in agents:
        text = agent.configuration.read_text().replace(
            '[control]', '[nameserver.transfer]\nallow = ["10.77.0.0/24"]\n[control]') + provider
        agent.configuration.write_text(text)
        agent.enroll()
        agent.start()
    wait('the cluster forms', lambda: have_votes(agents) and leader(agents))
    wait('there is the zone', lambda: first.get('/v1/zones/example.com'))
    wait('there is the guest', lambda: first.get('/v1/guests/101'))
    fill(first)
    wait('the plan waits', lambda: 'approval' in first.ctl('status'))
    # PowerDNS has no zone for the other records.
    first.ctl('plan', 'apply', status=2)
    wait('PowerDNS has the record', lambda: at_powerdns('10.0.9.7'))
    knot = Knot(directory, agents)

    def follows(address):
        knot.refresh()
        return all(NameServer(cluster_network.HUB, KNOT_PORT).resolve('intranet.' + zone)
                   == [address] for zone in ZONES)
    wait('Knot has the zones', lambda: follows('10.0.9.1'))
    key, heads = back_up(second, directory)
    before = content(third)
    # The backup lacks this change, so it is lost, and Knot has later serials than the backup.
    for zone in ZONES:
        first.ctl('record', 'add', 'intranet.' + zone, 'A', '10.0.9.2')
        first.ctl('record', 'remove', 'intranet.' + zone, 'A', '10.0.9.1')
    wait('Knot has the last change', lambda: follows('10.0.9.2'))
    last = serials(cluster_network.HUB, KNOT_PORT)
    wait('it is believed', lambda: is_believed(directory, before['keys']))
    lose(agents, directory, later or former)
    text = bring_back(agents, directory, key, before)
    wait('Knot follows', lambda: follows('10.0.9.1'))
    new = serials(cluster_network.HUB, KNOT_PORT)
    expect('by higher serials', all(a < b for a, b in zip(last, new)), [last, new])
    wait('it is believed again', lambda: is_believed(directory, before['keys']))
    wait('what stands at PowerDNS is ours', lambda: is_in_step(first))
    third.ctl('record', 'add', 'www.example.com', 'A', '10.0.9.8')
    wait('PowerDNS gets changes', lambda: at_powerdns('10.0.9.7', '10.0.9.8'))
    refusal = refuse(first, former, directory) if later else None
    for process in (knot.process, powerdns):
        process.kill()
    return {'heads': heads, 'text': text, 'before': before, 'serials': [last, new],
            'refusal': refusal}


def bring_back(agents, directory, key, before):
    """Restores the encrypted backup into the new cluster; returns pipamctl's output."""
    first, second, third = (agents * 3)[:3]
    wait('a new cluster forms', lambda: have_votes(agents) and leader(agents))
    wait('the guest is seen', lambda: second.get('/v1/guests/101'))
    words = [str(directory / 'closed.backup'), '--key', str(key)]
    wait('it is shown', lambda: second.ctl('restore', '--dry-run', *words))
    text = wait('there is a secret', lambda: second.ctl('restore', *words))
    settled(agents)
    after = content(third)
    for name, value in before.items():
        expect('the same ' + name, after[name] == value, {'old': value, 'new': after[name]})
    guest = first.ctl('guest', 'show', '101', '--consistent')
    expect('the guest is hidden', 'hidden by the operator: a test' in guest, guest)
    return text


def main():
    """Removes this script's own options before cluster_scenario reads the others."""
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument('--hosts', type=int, default=3)
    parser.add_argument('--later')
    options, sys.argv[1:] = parser.parse_known_args()
    cluster_scenario.main(__doc__, list(range(1, options.hosts + 1)), 'pcb',
                          lambda agents: carry_out(agents, options.later))


if __name__ == '__main__':
    main()
