#!/usr/bin/env python3
"""Three agents give addresses that a NetBox gives out, to 20 and 200 callers at once.

    unshare --net --mount --pid --fork --kill-child --mount-proc \\
        python claims_cluster.py --program .build/debug/pipam

Callers ask in every way there is: for DHCP and External IPAM at the Smart Proxy, and at the control
socket. An agent is killed meanwhile. No address may be given twice, those of guests and of others
at NetBox included; each that was given stands there once, and none is left when all are given back.
NETBOX_URL and NETBOX_TOKEN name a real server, which the agents have to reach. Needs root. Prints
one JSON object; the status is 1 if something is not so, and the logs are kept then.
"""

import itertools
import json
import os
import pathlib
import statistics
import subprocess
import sys
import time
import urllib.request

import cluster_network
import cluster_scenario
import proxy_client
from callers import Caller, call_at_once
from proxy_cluster import NODES, PORT, mac
from rig.barrier import settled
from rig.errors import NotSent, Wrong
from rig.waiting import wait

SUBNET = '10.0.4.0'
LENGTH = 22
MORE = '''
[smart_proxy.networks."10.0.4.0/22"]
routers = ["10.0.4.1"]
[ipam.netbox]
url = "{url}"
token = "{token}"
insecure = true
claim_networks = ["10.0.4.0/22"]
'''
FIELDS = [('pipam_guest', 'text'), ('pipam_written', 'json')]
MARKED = ['virtualization.cluster', 'virtualization.virtualmachine', 'virtualization.vminterface',
          'ipam.ipaddress']
# A real server takes about as long to write an address.
WRITE_SECONDS = 0.05


class NetBox:
    """The stand-in of netbox.py, where all nodes reach it, or a real one."""

    def __init__(self):
        self.url, self.token = os.environ.get('NETBOX_URL'), os.environ.get('NETBOX_TOKEN')
        if not self.url:
            self.process = subprocess.Popen(
                [sys.executable, str(pathlib.Path(__file__).parents[2] / 'Servers/netbox.py'), '--host',
                 cluster_network.HUB, '--delay', str(WRITE_SECONDS)],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
            self.url = json.loads(self.process.stdout.readline())['url']
            self.token = '0' * 40

    def ask(self, method, path, body=None):
        """An answer of the API, read as JSON."""
        request = urllib.request.Request(
            '{0}/api/{1}'.format(self.url, path), method=method,
            data=None if body is None else json.dumps(body).encode(), headers={
                'Authorization': 'Token ' + self.token, 'Content-Type': 'application/json'})
        with urllib.request.urlopen(request, timeout=120) as answer:
            return json.loads(answer.read() or b'null')

    def prepare(self):
        """Makes the prefix, with addresses of others all over it; returns these addresses."""
        known = {field['name'] for field in self.ask('GET', 'extras/custom-fields/')['results']}
        for name, kind in FIELDS:
            if name not in known:
                self.ask('POST', 'extras/custom-fields/', {
                    'name': name, 'type': kind, 'object_types': MARKED, 'filter_logic': 'exact'})
        self.ask('POST', 'ipam/prefixes/', {'prefix': '{0}/{1}'.format(SUBNET, LENGTH)})
        others = ['10.0.{0}.{1}'.format(4 + number // 250, 2 + number % 250)
                  for number in range(0, 1000, 7)]
        self.ask('POST', 'ipam/ip-addresses/', [
            {'address': '{0}/{1}'.format(address, LENGTH)} for address in others])
        return set(others)

    def addresses(self):
        """The addresses at NetBox, ours and others'; one that was entered twice is there twice."""
        found = self.ask(
            'GET', 'ipam/ip-addresses/?limit=1000&parent={0}/{1}'.format(SUBNET, LENGTH))['results']
        ours, others = [], []
        for row in found:
            marked = row['custom_fields'].get('pipam_guest')
            (ours if marked else others).append(row['address'].split('/')[0])
        return ours, others


class Claimant(Caller):
    """Gets an address and confirms it at the first agent that answers."""

    def __init__(self, number, clients, agents):
        super().__init__(mac(number))
        self.way, self.seconds = number % 3, 0.0
        self.clients, self.agents, self.first = clients, agents, number // 3 % len(NODES)

    def call(self):
        begun = time.monotonic()
        [self.by_dhcp, self.by_ipam, self.by_socket][self.way]()
        self.seconds = time.monotonic() - begun

    def by_dhcp(self):
        """Gets an address as Foreman does with a DHCP server."""
        self.address = self.ask('GET', '/dhcp/{0}/unused_ip?mac={1}'.format(
            SUBNET, self.card))['ip']
        self.ask('POST', '/dhcp/' + SUBNET, {
            'hostname': 'h{0}.example.com'.format(self.card.replace(':', '')), 'mac': self.card,
            'ip': self.address})

    def by_ipam(self):
        """Gets an address as Foreman does without a DHCP server."""
        path = '/ipam/subnet/{0}/{1}'.format(SUBNET, LENGTH)
        self.address = self.ask(
            'GET', '{0}/next_ip?mac={1}&group='.format(path, self.card))['data']
        self.ask('POST', '{0}/{1}?group='.format(path, self.address))

    def by_socket(self):
        """Gets an address as pipamctl does."""
        holder = {'subnet': '{0}/{1}'.format(SUBNET, LENGTH), 'key': self.card}
        self.address = self.tell('claim', {
            **holder, 'strategy': 'sequential', 'ttl_seconds': 1800})['claim']['address']
        self.tell('confirm', {**holder, 'address': self.address})

    def each(self, attempt):
        """Tries one agent after the other; returns the first good answer."""
        last, deadline = None, time.monotonic() + 120
        for place in itertools.count(self.first):
            try:
                status, answer = attempt(place % len(NODES))
            except (OSError, NotSent, ValueError) as error:
                last = repr(error)
            else:
                if status in (200, 201):
                    return answer
                last = '{0} {1}'.format(status, answer)
                # The address was entered by the attempt before, whose answer got lost.
                if self.way == 1 and status == 500 and 'Unable to add' in last:
                    return None
                if status < 500:
                    raise RuntimeError(last)
            if time.monotonic() > deadline:
                raise TimeoutError(last)
            time.sleep(0.05)

    def ask(self, method, path, form=None):
        """Asks a Smart Proxy."""
        def attempt(place):
            status, text, _ = self.clients[place].ask(method, path, form)
            return status, json.loads(text) if text and status == 200 else text
        return self.each(attempt)

    def tell(self, verb, body):
        """Asks a control socket."""
        def attempt(place):
            reply = self.agents[place].exchange('POST', '/v1/addresses/' + verb, body, 60)
            return reply.status, reply.value
        return self.each(attempt)


def judge(callers, forbidden, netbox, agents):
    """Checks that no address was given twice, all nodes know all, and NetBox has each once."""
    addresses = [caller.address for caller in callers]
    twice = {address for address in addresses if addresses.count(address) > 1}
    if twice or set(addresses) & forbidden:
        raise RuntimeError('given twice: {0}, {1}'.format(twice, set(addresses) & forbidden))
    for agent in agents:
        claims = agent.get('/v1/addresses')['claims']
        missing = set(addresses) - {
            claim['address'] for claim in claims if claim['state'] == 'confirmed'}
        if missing:
            raise RuntimeError('node {0} lacks {1}'.format(agent.node, sorted(missing)[:3]))
    ours = wait_for_netbox(netbox, set(addresses))
    if len(set(ours)) != len(ours):
        raise RuntimeError('NetBox has addresses twice')


def wait_for_netbox(netbox, wanted):
    """Waits until exactly these addresses of ours are at NetBox; returns them."""
    def look():
        ours, _ = netbox.addresses()
        if set(ours) == wanted:
            return ours or ['']
        raise Wrong('NetBox lacks {0} and has {1} too many'.format(
            sorted(wanted - set(ours))[:3], sorted(set(ours) - wanted)[:3]))
    return wait('NetBox has what was given', look, 90)


def give_back(callers, agent):
    """Releases all claims."""
    for claim in agent.get('/v1/addresses')['claims']:
        if claim['subnet'] == '{0}/{1}'.format(SUBNET, LENGTH):
            agent.post('/v1/addresses/release', {'subnet': claim['subnet'], 'key': claim['key']})


def carry_out(cluster):
    """Runs the whole scenario; returns its figures."""
    directory, agents = cluster.agents[0].directory.parent, cluster.agents
    netbox = NetBox()
    others = netbox.prepare()
    files = directory / 'tls'
    authority = proxy_client.Authority(files)
    authority.make(proxy_client.FOREMAN)
    for agent in agents:
        address, name = cluster_network.address(agent.node), 'pve{0}'.format(agent.node)
        authority.make(name, alternative='IP:' + address)
        with open(agent.configuration, 'a', encoding='ascii') as text:
            text.write(proxy_client.CONFIGURATION.format(
                address=address, port=PORT, files=files, name=name, probe='false',
                more=MORE.format(url=netbox.url, token=netbox.token)))
        # The row of a request that an election breaks off stays for ten minutes.
        agent.keep_leader()
        agent.enroll()
        agent.start()
    clients = [proxy_client.Client(cluster_network.address(node), PORT, files) for node in NODES]
    # A guest has the address that NetBox would give next, and NetBox does not know it.
    cluster.guests.move(cluster.proxmox, 100, (4, 3))
    for agent, client in zip(agents, clients):
        wait('the proxy of node {0} answers'.format(agent.node), lambda c=client: c.get('/dhcp'))
        wait('the guest is known', lambda a=agent: '10.0.4.3' in json.dumps(
            a.get('/v1/guests')))
    wait('all vote', lambda: cluster_scenario.have_votes(agents))
    forbidden = others | {'10.0.4.3', '10.0.4.0', '10.0.7.255'}
    few = call_at_once([Claimant(number, clients, agents) for number in range(1, 21)])
    judge(few, forbidden, netbox, agents)
    many = call_at_once(
        [Claimant(number, clients, agents) for number in range(1000, 1200)], agents[1], after=1.0)
    agents[1].start()
    wait('node 2 is back', lambda: clients[1].get('/dhcp'))
    settled(agents)
    judge(few + many, forbidden, netbox, agents)
    give_back(few + many, agents[2])
    wait_for_netbox(netbox, set())
    if set(netbox.addresses()[1]) != others:
        raise RuntimeError('addresses of others are not as they were')
    return {'callers': len(few + many), 'others': len(others),
            'few_median_s': round(statistics.median(caller.seconds for caller in few), 2),
            'many_median_s': round(statistics.median(caller.seconds for caller in many), 2),
            'many_longest_s': round(max(caller.seconds for caller in many), 2)}


if __name__ == '__main__':
    cluster_scenario.run(__doc__, NODES, 'pcl', carry_out)
