#!/usr/bin/env python3
"""Hosts are provisioned through the Smart Proxies of three agents, as Foreman does it.

    unshare --net --mount --pid --fork --kill-child --mount-proc \\
        python proxy_cluster.py --program .build/debug/pipam

First a host is provisioned, changed and deleted, each step at the next agent. Then 20 and 200
callers ask for addresses at once, while an agent is killed. No address may be given twice, those of
guests and of leases included, and each that was confirmed is there afterwards, on every node. Needs
root. Prints one JSON object; the status is 1 if a check fails, and the logs are kept then.
"""

import ipaddress
import itertools
import json
import statistics
import time

import cluster_network
import cluster_scenario
import proxy_client
from callers import Caller, call_at_once
from rig.name_server import NameServer
from rig.waiting import wait

NODES = [1, 2, 3]
PORT = 8443
SUBNET = '10.0.1.0'
LEASED = '10.0.1.77'
MORE = '''
[smart_proxy.dhcp]
lease_files = ["{leases}"]
[smart_proxy.networks."10.0.1.0/24"]
routers = ["10.0.1.254"]
name_servers = ["10.77.0.1"]
domain = "example.com"
group = "Lab / one"
[smart_proxy.networks."10.0.4.0/22"]
range = ["10.0.4.10", "10.0.7.250"]
'''


def mac(number):
    """A hardware address that nobody else has."""
    return '52:54:00:{0:02x}:{1:02x}:{2:02x}'.format(
        number >> 16 & 255, number >> 8 & 255, number & 255)


class Proxies:
    """The agents' Smart Proxies, and their clients."""

    def __init__(self, cluster, directory):
        self.agents = cluster.agents
        self.files = directory / 'tls'
        self.authority = proxy_client.Authority(self.files)
        self.authority.make(proxy_client.FOREMAN)
        for agent in self.agents:
            address = cluster_network.address(agent.node)
            name = 'pve{0}'.format(agent.node)
            self.authority.make(name, alternative='IP:' + address)
            leases = agent.directory / 'leases'
            with open(agent.configuration, 'a', encoding='ascii') as text:
                text.write(proxy_client.CONFIGURATION.format(
                    address=address, port=PORT, files=self.files, name=name, probe='false',
                    more=MORE.format(leases=leases)))
        # Only this host knows of the lease.
        (self.agents[0].directory / 'leases').write_text(
            '{0} 52:54:00:ff:00:01 {1} printer *\n'.format(int(time.time()) + 86400, LEASED))

    def client(self, node):
        """Foreman as a client of this node."""
        return proxy_client.Client(cluster_network.address(node), PORT, self.files)


def name_server(node):
    return NameServer(cluster_network.address(node), 5300)


class Life:
    """What Foreman does with one host, each step at the next agent."""

    def __init__(self, proxies):
        self.proxies = proxies
        self.nodes = itertools.cycle(NODES)

    def step(self):
        """The next agent's number, and its client."""
        node = next(self.nodes)
        return node, self.proxies.client(node)

    def name(self, host, address):
        """Adds forward and reverse records, and checks at once that the agent asked answers with
        them."""
        node, proxy = self.step()
        proxy.expect(200, 'POST', '/dns/', {'fqdn': host, 'value': address, 'type': 'A'})
        found = name_server(node).resolve(host)
        if found != [address]:
            raise RuntimeError('{0} answers {1} for {2}'.format(node, found, host))
        node, proxy = self.step()
        arpa = proxy_client.reverse(address)
        proxy.expect(200, 'POST', '/dns/', {'fqdn': host, 'value': arpa, 'type': 'PTR'})
        found = name_server(node).reverse(address)
        if found != [host + '.']:
            raise RuntimeError('{0} answers {1} for {2}'.format(node, found, address))

    def unname(self, host, address):
        """Removes both records."""
        self.step()[1].expect((200, 404), 'DELETE', '/dns/{0}/A'.format(host))
        self.step()[1].expect((200, 404), 'DELETE', '/dns/' + proxy_client.reverse(address))

    def run(self):
        """Runs all steps, from the first look at the proxy to the end of the host."""
        features = self.step()[1].get('/v2/features')
        for module in ('dns', 'dhcp', 'externalipam', 'logs'):
            if features[module]['state'] != 'running':
                raise RuntimeError('{0}: {1}'.format(module, features[module]))
        if self.step()[1].get('/version')['modules'].keys() != features.keys():
            raise RuntimeError('the version has other modules')
        network = self.step()[1].get('/dhcp')[0]
        if (network['network'], network['netmask']) != (SUBNET, '255.255.255.0'):
            raise RuntimeError('another network: {0}'.format(network))
        host, card = 'web1.example.com', mac(0xA00001)
        address = self.offer(card)
        if self.offer(card) != address:
            raise RuntimeError('another address for the same interface')
        self.reserve(host, card, address)
        self.name(host, address)
        self.rebuild(host, card, address)
        self.rename(host, 'web2.example.com', card, address)
        self.delete('web2.example.com', card, address)
        return address

    def offer(self, card):
        """A free address for an interface, at the next agent."""
        return self.step()[1].get('/dhcp/{0}/unused_ip?mac={1}'.format(SUBNET, card))['ip']

    def reserve(self, host, card, address):
        """Looks for conflicts, and confirms the address; doing that twice does no harm."""
        for path in ('mac/' + card, 'ip/' + address):
            self.step()[1].expect(404, 'GET', '/dhcp/{0}/{1}'.format(SUBNET, path))
        form = {'hostname': host, 'mac': card, 'ip': address, 'network': SUBNET,
                'nextServer': '10.0.1.9', 'filename': 'pxelinux.0', 'name': host,
                'related_macs': ''}
        for _ in range(2):
            self.step()[1].expect(200, 'POST', '/dhcp/' + SUBNET, form)
        record = self.step()[1].get('/dhcp/{0}/mac/{1}'.format(SUBNET, card))
        if (record['ip'], record['type'], record['filename']) != (
                address, 'reservation', 'pxelinux.0'):
            raise RuntimeError('the record says {0}'.format(record))
        self.step()[1].expect(409, 'POST', '/dhcp/' + SUBNET, {**form, 'mac': mac(0xA00002)})

    def rebuild(self, host, card, address):
        """Removes everything of a host, and adds it again with the same address."""
        self.step()[1].expect(200, 'DELETE', '/dhcp/{0}/mac/{1}'.format(SUBNET, card))
        self.unname(host, address)
        self.reserve(host, card, address)
        self.name(host, address)

    def rename(self, former, host, card, address):
        """Gives another name to the same interface and address."""
        self.unname(former, address)
        self.step()[1].expect(200, 'DELETE', '/dhcp/{0}/mac/{1}'.format(SUBNET, card))
        self.reserve(host, card, address)
        self.name(host, address)

    def delete(self, host, card, address):
        """Deletes a host, and checks that no node has anything left of it."""
        self.unname(host, address)
        self.step()[1].expect(200, 'DELETE', '/dhcp/{0}/mac/{1}'.format(SUBNET, card))
        for node in NODES:
            self.proxies.client(node).expect(404, 'GET', '/dhcp/{0}/mac/{1}'.format(SUBNET, card))
            wait('node {0} forgets the name'.format(node),
                 lambda n=node: not name_server(n).resolve(host))


class Provisioner(Caller):
    """Provisions one host: gets an address, then reserves it."""

    def __init__(self, number, proxies, network):
        super().__init__(mac(number))
        self.network, self.seconds = network, []
        self.proxies, self.first = proxies, number % len(NODES)

    def call(self):
        self.address = self.ask('GET', '/dhcp/{0}/unused_ip?mac={1}'.format(
            self.network, self.card))['ip']
        self.ask('POST', '/dhcp/' + self.network, {
            'hostname': 'h{0}.example.com'.format(self.card.replace(':', '')),
            'mac': self.card, 'ip': self.address})

    def ask(self, method, path, form=None):
        """Asks one agent after the other, until one answers."""
        last = None
        deadline = time.monotonic() + 60
        for node in itertools.cycle(NODES[self.first:] + NODES[:self.first]):
            begun = time.monotonic()
            try:
                status, text, _ = self.proxies.client(node).ask(method, path, form)
            except OSError as error:
                last = repr(error)
            else:
                if status == 200:
                    self.seconds.append(time.monotonic() - begun)
                    return json.loads(text) if text else None
                last = '{0} {1}'.format(status, text)
                if status < 500:
                    raise RuntimeError('{0} {1}: {2}'.format(method, path, last))
            if time.monotonic() > deadline:
                raise TimeoutError('{0} {1}: {2}'.format(method, path, last))
            time.sleep(0.05)


def judge(proxies, callers, taken, network):
    """Checks that no address was given twice, and that every node knows all of them."""
    addresses = [caller.address for caller in callers]
    twice = {address for address in addresses if addresses.count(address) > 1}
    if twice or set(addresses) & taken:
        raise RuntimeError('given twice: {0}, {1}'.format(twice, set(addresses) & taken))
    wanted = {(caller.card, caller.address) for caller in callers}
    for node in NODES:
        found = proxies.client(node).get('/dhcp/' + network)['reservations']
        missing = wanted - {(record['mac'], record['ip']) for record in found}
        if missing:
            raise RuntimeError('node {0} lacks {1}'.format(node, sorted(missing)[:3]))


def check_addresses_alone(proxies):
    """External IPAM confirms an address without saying whose it is."""
    path = '/ipam/subnet/{0}/24'.format(SUBNET)
    card = mac(0xB00001)
    address = proxies.client(1).get('{0}/next_ip?mac={1}&group='.format(path, card))['data']
    if proxies.client(2).get('{0}/{1}'.format(path, address)) is not False:
        raise RuntimeError('an address that is only offered counts as taken')
    proxies.client(3).expect(201, 'POST', '{0}/{1}?group=Lab+%2F+one'.format(path, address))
    proxies.client(1).expect(500, 'POST', '{0}/{1}?group='.format(path, address))
    if proxies.client(2).get('{0}/{1}'.format(path, address)) is not True:
        raise RuntimeError('a confirmed address counts as free')
    return address


def check_other_interfaces(proxies):
    """Foreman asks for an address before it knows the interface, and for all interfaces of a host
    with the MAC address of the first. For a guest's address the answer names the guest."""
    for question, card in (('', mac(0xC00001)), ('?mac=' + mac(0xC00002), mac(0xC00003))):
        address = proxies.client(1).get('/dhcp/{0}/unused_ip{1}'.format(SUBNET, question))['ip']
        form = {'hostname': 'late.example.com', 'mac': card, 'ip': address}
        proxies.client(2).expect(200, 'POST', '/dhcp/' + SUBNET, form)
        proxies.client(3).expect(409, 'POST', '/dhcp/' + SUBNET, {**form, 'mac': mac(0xC00004)})
        proxies.client(1).expect(200, 'DELETE', '/dhcp/{0}/mac/{1}'.format(SUBNET, card))
    holder = proxies.client(3).get('/dhcp/{0}/ip/10.0.1.1'.format(SUBNET))[0]
    if (holder['name'], holder['type']) != ('app100.example.com', 'reservation'):
        raise RuntimeError('the address of a guest is said to be of {0}'.format(holder))


def check_signed(proxies, agent):
    """In a signed zone, too, a record is served before the reply is sent."""
    wait('the zone is to be signed', lambda: agent.post(
        '/v1/signing/enable', {'zone': 'example.com.'}))
    wait('it is signed', lambda: agent.get('/v1/signing?zone=example.com.')[
        'zones'][0]['state'] == 'signed')
    life = Life(proxies)
    for number in range(1, 7):
        life.name('signed{0}.example.com'.format(number), '10.0.9.{0}'.format(number))


def begin_edit(proxies):
    """Deletes the reservation of an address that has got a second name. Returns its form."""
    form = {'hostname': 'edited.example.com', 'mac': mac(0xD00001), 'ip': '10.0.4.5'}
    proxies.client(1).expect(200, 'POST', '/dhcp/10.0.4.0', form)
    proxies.agents[0].post(
        '/v1/records/add', {'name': 'git.example.com', 'type': 'A', 'data': [form['ip']]})
    proxies.client(1).expect(200, 'DELETE', '/dhcp/10.0.4.0/mac/' + form['mac'])
    return form


def check_told(agent, hosts):
    """Checks that operators see what was given out."""
    given = agent.get('/v1/provisioned')
    if sum(entry['type'] == 'DHCP' for entry in given['entries']) != hosts:
        raise RuntimeError('{0} reservations are told of'.format(len(given['entries'])))
    if agent.metrics()['pipam_reserved_addresses'] < hosts or not given['requests']:
        raise RuntimeError('the metrics tell of fewer')


def carry_out(cluster):
    """Runs the scenario; returns its figures."""
    directory = cluster.agents[0].directory.parent
    proxies = Proxies(cluster, directory)
    for agent in cluster.agents:
        agent.enroll()
        agent.start()
    for agent in cluster.agents:
        wait('the proxy of node {0} answers'.format(agent.node),
             lambda node=agent.node: proxies.client(node).get('/dhcp'))
        wait('its guests are known', lambda a=agent: len(
            a.get('/v1/guests')['guests']) == len(cluster.guests.numbers))
    wait('the lease is known everywhere', lambda: LEASED in {
        claim['address'] for claim in cluster.agents[2].get('/v1/addresses')['claims']})
    wait('all vote', lambda: cluster_scenario.have_votes(cluster.agents))
    address = Life(proxies).run()
    noted = check_addresses_alone(proxies)
    check_other_interfaces(proxies)
    check_signed(proxies, cluster.agents[1])
    taken = {'10.0.{0}.{1}'.format(*place) for place in cluster.guests.numbers.values()}
    taken |= {LEASED, noted, '10.0.1.254', '10.0.1.0', '10.0.1.255'}
    few = call_at_once([Provisioner(number, proxies, SUBNET) for number in range(1, 21)])
    judge(proxies, few, taken, SUBNET)
    victim = cluster.agents[1]
    many = call_at_once(
        [Provisioner(number, proxies, SUBNET) for number in range(1000, 1200)], victim)
    victim.start()
    wait('node 2 is back', lambda: proxies.client(2).get('/dhcp'))
    judge(proxies, few + many, taken, SUBNET)
    check_told(cluster.agents[2], len(few + many))
    edited = begin_edit(proxies)
    statuses = [agent.stop() for agent in cluster.agents]
    if any(statuses):
        raise RuntimeError('the agents ended with {0}'.format(statuses))
    for agent in cluster.agents:
        agent.start()
    wait('all are back', lambda: all(proxies.client(node).get('/dhcp') for node in NODES))
    judge(proxies, few + many, taken, SUBNET)
    proxies.client(3).expect(409, 'POST', '/dhcp/10.0.4.0', {**edited, 'mac': mac(0xD00002)})
    proxies.client(3).expect(200, 'POST', '/dhcp/10.0.4.0', edited)
    claims = cluster.agents[0].get('/v1/addresses')['claims']
    if ipaddress.ip_address(noted) and noted not in {claim['address'] for claim in claims}:
        raise RuntimeError('{0} is forgotten'.format(noted))
    return {'address': address, 'callers': len(few + many),
            'median_ms': round(1000 * statistics.median(few[0].seconds), 1)}


if __name__ == '__main__':
    cluster_scenario.run(__doc__, NODES, 'ppx', carry_out)
