#!/usr/bin/env python3
"""Resolvers get what `pipamctl resolver` prints, and guests are found through them.

    unshare --net --mount --pid --fork --kill-child --mount-proc \\
        python cluster_resolvers.py --program .build/debug/pipam

Two agents serve at port 5300. Unbound, dnsmasq, Pi-hole's lines in dnsmasq, BIND, PowerDNS Recursor
and systemd-resolved, all of which validate, find a guest's name and the name of its address, trust
a signed zone, see a change within the time to live, and go on when an agent dies. `pipamctl
resolver check` names the faults of other resolvers. Needs root. Prints one JSON object; the status
is 1 if a check fails.
"""

import json
import time

import cluster_network
import cluster_scenario
import dns.flags
import forwarding_resolvers as resolvers
from rig.barrier import settled
from rig.errors import Wrong
from rig.name_server import NameServer
from rig.waiting import wait

NODES = [1, 2]
TTL_SECONDS = 3
# A resolver may have asked just before the change, and machines are busy.
SLACK_SECONDS = 3
ANSWER_SECONDS = 5
ZONE = 'example.com'
SIGNED = 'signed.example.'


def at(server):
    """A resolver, to be asked."""
    return NameServer(server.address, seconds=ANSWER_SECONDS, tries=4)


def is_validated(answer):
    """Whether a resolver vouches for its answer."""
    return bool(answer.flags & dns.flags.AD)


def recipe(agent, kind, options=('--guests-only', '10.0.0.0/16')):
    """What pipamctl prints for a resolver."""
    done = agent.pipamctl('resolver', kind, *options)
    text = done.stdout + done.stderr
    if 'did not answer' in text:
        raise Wrong('{0}: {1}'.format(kind, text))
    return text


def states(agent, address, *options):
    """What `pipamctl resolver check` finds: its exit status, and a state for name and address."""
    done = agent.pipamctl(
        'resolver', 'check', '--json', '--server', address, *options, 'app100', status=(0, 2))
    steps = [step for step in json.loads(done.stdout)['steps'] if step['role'] == 'resolver']
    return [done.returncode] + [step['state'] for step in steps]


def expect(what, found, wanted):
    """Ends the scenario unless the two are equal."""
    if found != wanted:
        raise AssertionError('{0}: {1!r}, wanted {2!r}'.format(what, found, wanted))


def start_agents(agents):
    """Starts two agents, and waits until they know the guests."""
    for agent in agents:
        agent.keep_leader()
        text = agent.configuration.read_text()
        agent.configuration.write_text(text.replace(
            '[dns]\n', '[dns]\nttl_guest = {0}\nsoa_minimum = 1\n'.format(TTL_SECONDS)))
        agent.enroll()
        agent.start()
    for node in NODES:
        wait('the guests of node {0} are known'.format(node), lambda: agents[0].dns.resolve(
            'app{0}00.{1}'.format(node, ZONE)) == ['10.0.{0}.1'.format(node)])
    settled(agents)
    wait('each knows where the other one answers', lambda: recipe(agents[0], 'unbound', ()))


def sign(agent):
    """Makes a signed zone; returns its delegation, the records for the parent zone."""
    for path, body in (
            ('/v1/static-zones/add', {'zone': SIGNED}),
            ('/v1/records/add', {'name': 'www.' + SIGNED, 'type': 'A', 'data': ['10.0.0.9']}),
            ('/v1/signing/enable', {'zone': SIGNED}),
            ('/v1/signing/parent', {'zone': SIGNED})):
        wait(path, lambda: agent.post(path, body))

    def signed():
        zone = agent.get('/v1/signing?zone=' + SIGNED)['zones'][0]
        return zone['state'] == 'signed' and zone['keys'][0]['ds']
    return '{0} IN NS ns.{0}\nns.{0} IN A {1}\n{2}\n'.format(
        SIGNED, cluster_network.address(agent.node), wait('it is signed', signed))


def look(servers):
    """Checks that every resolver validates, and finds a guest."""
    for server in servers:
        wait(server.name + ' validates', lambda: is_validated(
            at(server).query(resolvers.SIGNED_NAME)), 20)
        deny_parent(server)
        expect(server.name, at(server).resolve('app100.' + ZONE), ['10.0.1.1'])
        expect(server.name, at(server).reverse('10.0.1.1'), ['app100.' + ZONE + '.'])
        answer = at(server).query('www.' + SIGNED)
        expect(server.name, '10.0.0.9' in answer.to_text(), True)
        expect(server.name, is_validated(answer), server.validates_forwarded)


def deny_parent(server):
    """Lets a resolver learn from the root that the parent of our zone does not exist."""
    at(server).query('printer.com')
    # systemd-resolved passes no name of one label on.
    at(server).query('com', refused='REFUSED' if server.kind == 'systemd-resolved' else '')


def outlast_denied_parent(agent, directory, anchor, servers):
    """Checks that names that no cache has are still found then, and that a loss is explained."""
    for server in servers:
        deny_parent(server)
        expect(server.name + ' after a denial', at(server).resolve('app200.' + ZONE), ['10.0.2.1'])
    former = resolvers.Unbound(directory, anchor, recipe(agent, 'unbound').replace(
        'stub-no-cache: yes', '') + 'server:\n  cache-min-ttl: 60\n', 25)
    try:
        wait('it answers at first', lambda: at(former).resolve('app100.' + ZONE), 20)
        deny_parent(former)
        expect('without stub-no-cache', states(agent, former.address)[:2], [2, 'denies_parent'])
        text = agent.ctl('resolver', 'check', '--server', former.address, 'app200', status=2)
        expect(text, 'has cached that com does not exist' in ' '.join(text.split()), True)
    finally:
        former.stop()


def change(cluster, servers):
    """Gives a guest another address; returns the seconds until the last resolver has it."""
    cluster.guests.move(cluster.proxmox, 100, (9, 9))
    wait('it has moved', lambda: cluster.agents[0].dns.resolve('app100.' + ZONE) == ['10.0.9.9'])
    settled(cluster.agents)
    begun = time.monotonic()
    for server in servers:
        wait(server.name + ' has it', lambda: at(server).resolve(
            'app100.' + ZONE) == ['10.0.9.9'], TTL_SECONDS + SLACK_SECONDS)
    return time.monotonic() - begun


def die(agent, servers):
    """Kills an agent, and looks up names that no resolver has cached; returns the longest wait."""
    agent.kill()
    longest = 0
    for server in servers:
        for vmid in (101, 102, 103, 104, 201, 202, 203, 204):
            begun = time.monotonic()
            address = '10.0.{0}.{1}'.format(vmid // 100, vmid % 100 + 1)
            expect('{0} without an agent'.format(server.name),
                   at(server).resolve('app{0}.{1}'.format(vmid, ZONE)), [address])
            longest = max(longest, time.monotonic() - begun)
    return longest


def find_faults(agent, directory, anchor):
    """Checks what pipamctl finds at resolvers that lack a part of their configuration."""
    text = recipe(agent, 'unbound')

    def without(word):
        return '\n'.join(line for line in text.splitlines() if word not in line) + '\n'
    cases = [
        (resolvers.Unbound(directory, anchor, '', 21), ['not_forwarded', 'left_to_others']),
        (resolvers.Unbound(directory, anchor, without('private-domain'), 22),
         ['rebinding_protection', 'answers']),
        (resolvers.Unbound(directory, anchor, without('domain-insecure'), 23),
         ['not_validated', 'not_validated']),
        (resolvers.Dnsmasq(directory, anchor, '', 24), ['not_forwarded', 'left_to_others']),
    ]
    try:
        for server, wanted in cases:
            wait(server.name + ' answers', lambda: at(server).query(resolvers.SIGNED_NAME), 20)
            expect(server.name, states(agent, server.address), [2] + wanted)
        expect('nobody', states(agent, '127.0.0.99'), [2, 'port_closed', 'port_closed'])
    finally:
        for server, _ in cases:
            server.stop()


def find_lost_names(agent, directory, anchor):
    """Checks that a phone keeps its reverse name by default, and that a loss of it is found."""
    router = resolvers.Dnsmasq(directory, anchor, 'host-record=phone.lan,10.0.1.77\n', 31)
    asking = 'rev-server=10.0.0.0/8,{0}\n'.format(router.address)
    keeping = resolvers.Dnsmasq(directory, anchor, asking + recipe(agent, 'dnsmasq', ()), 32)
    losing = resolvers.Dnsmasq(directory, anchor, asking + recipe(agent, 'dnsmasq'), 33)
    try:
        wait('the phone has its name', lambda: at(keeping).reverse(
            '10.0.1.77') == ['phone.lan.'], 20)
        wait('the other one answers', lambda: at(losing).resolve('app100.' + ZONE), 20)
        expect('by default', states(agent, keeping.address, '--router', router.address),
               [0, 'answers', 'left_to_others'])
        expect('with the reverse zone', states(agent, losing.address, '--router', router.address),
               [2, 'answers', 'answers', 'hides_others'])
    finally:
        for server in (router, keeping, losing):
            server.stop()


def carry_out(cluster):
    """Runs the scenario; returns its figures."""
    # BIND listens only at addresses that an interface has by name, not at all of 127.0.0.0/8.
    for address in (resolvers.ROOT_SERVER, '127.0.0.{0}'.format(resolvers.BIND.number)):
        cluster_network.run('ip', 'address', 'add', address + '/32', 'dev', 'lo')
    directory = cluster.agents[0].directory.parent
    root = resolvers.RootServer(directory)
    servers = []
    try:
        start_agents(cluster.agents)
        root.start(sign(cluster.agents[0]))
        settled(cluster.agents)
        for kind in resolvers.ALL:
            servers.append(
                kind(directory, root.anchor, recipe(cluster.agents[0], kind.kind)))
        look(servers)
        for server in servers:
            expect(server.name, states(cluster.agents[0], server.address),
                   [0, 'answers', 'answers'])
        outlast_denied_parent(cluster.agents[0], directory, root.anchor, servers)
        find_faults(cluster.agents[0], directory, root.anchor)
        find_lost_names(cluster.agents[0], directory, root.anchor)
        seconds = change(cluster, servers)
        return {'resolvers': [server.name for server in servers],
                'change_seconds': round(seconds, 1),
                'death_seconds': round(die(cluster.agents[0], servers), 1)}
    finally:
        for server in servers + [root]:
            server.stop()


if __name__ == '__main__':
    cluster_scenario.run(__doc__, NODES, 'pcr', carry_out)
