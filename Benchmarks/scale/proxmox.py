#!/usr/bin/env python3
"""A Proxmox cluster of any size that answers what an agent asks, and little else.

    proxmox.py GUESTS [PER_NETWORK]

With PER_NETWORK, so many guests share a /24; without it, all share a /8.
Half of the guests are machines with an agent, half are containers; all are running, on 32 nodes.
It exists for its speed: fakepve, which the tests use, takes a second to list 100,000 guests.
Prints what fakepve_cluster.py prints. Commands on standard input:

    {"do": "rename", "number": 7, "name": "web"}   a container gets another name
    {"do": "traffic"}                              {"requests", "octets"} since the last such one
"""

import asyncio
import json
import pathlib
import re
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / 'Tests/Servers'))
import serving  # noqa: E402  it lies with the servers of the tests

NODES = 32
FIRST_VMID = 1000
TOKEN = 'pipam@pve!bench'
SECRET = '00000000-1111-2222-3333-444444444444'
GUEST_PATH = re.compile(r'/nodes/pve\d+/(?:qemu|lxc)/(\d+)/(.*)')
PRIVILEGES = ('Pool.Audit', 'SDN.Audit', 'Sys.Audit', 'VM.Audit', 'VM.GuestAgent.Audit')


def is_container(number):
    return number % 2 == 1


def usual_name(number):
    return '{0}{1}'.format('ct' if is_container(number) else 'vm', number)


def address(number, per_network=200):
    """A host's address in 10.0.0.0/8, never a network's first or last."""
    network, host = divmod(number, per_network)
    return '10.{0}.{1}.{2}'.format(network // 250, network % 250, host + 10)


def hardware_address(number):
    return 'BC:24:11:{0:02X}:{1:02X}:{2:02X}'.format(
        number >> 16, number >> 8 & 255, number & 255)


class Guests:
    """What the cluster knows of its guests, each by its number from 0 on."""

    def __init__(self, count, per_network=None):
        self.per_network, self.prefix = (per_network, 24) if per_network else (200, 8)
        self.names = [usual_name(number) for number in range(count)]
        self.items = [self.item(number) for number in range(count)]
        self.body = None

    def item(self, number):
        """A list entry with all fields that a cluster in use sends."""
        kind = 'lxc' if is_container(number) else 'qemu'
        return json.dumps({
            'id': '{0}/{1}'.format(kind, FIRST_VMID + number), 'type': kind,
            'node': 'pve{0}'.format(number % NODES + 1), 'name': self.names[number],
            'vmid': FIRST_VMID + number, 'status': 'running', 'template': 0, 'tags': 'prod',
            'cpu': 0.0213498713, 'maxcpu': 2, 'mem': 1067108864, 'maxmem': 4294967296,
            'disk': 0, 'maxdisk': 34359738368, 'diskread': 914857984, 'diskwrite': 5548394496,
            'netin': 97365874, 'netout': 12387456, 'uptime': 1000000}).encode()

    def rename(self, number, name):
        self.names[number] = name
        self.items[number] = self.item(number)
        self.body = None

    def listed(self):
        if self.body is None:
            self.body = b'{"data":[' + b','.join(self.items) + b']}'
        return self.body

    def configuration(self, number):
        name = self.names[number]
        device = 'bridge=vmbr0'
        if is_container(number):
            net = 'name=eth0,{0},hwaddr={1},ip=dhcp'.format(device, hardware_address(number))
            return {'hostname': name, 'net0': net, 'memory': 4096, 'digest': name}
        return {'name': name, 'agent': '1', 'memory': '4096', 'digest': name,
                'net0': 'virtio={0},{1}'.format(hardware_address(number), device)}

    def interfaces(self, number):
        return [{'name': 'eth0', 'hardware-address': hardware_address(number).lower(),
                 'ip-addresses': [{'ip-address-type': 'inet' if is_container(number) else 'ipv4',
                                   'ip-address': address(number, self.per_network),
                                   'prefix': self.prefix}]}]

    def answer(self, number, question):
        """The data of an answer; None for a path that the agent does not ask for."""
        if question.startswith('config'):
            return self.configuration(number)
        if question == 'interfaces':
            return self.interfaces(number)
        if question == 'agent/network-get-interfaces':
            return {'result': self.interfaces(number)}
        if question == 'agent/get-host-name':
            return {'result': {'host-name': self.names[number]}}
        return None


def cluster_answers():
    """The answers about the cluster as a whole, by path."""
    nodes = [{'type': 'node', 'id': 'node/pve{0}'.format(n), 'name': 'pve{0}'.format(n),
              'nodeid': n, 'ip': '192.0.2.{0}'.format(n), 'online': 1, 'local': int(n == 1)}
             for n in range(1, NODES + 1)]
    cluster = {'type': 'cluster', 'id': 'cluster', 'name': 'bench', 'nodes': NODES, 'quorate': 1,
               'version': NODES}
    return {
        '/version': {'version': '9.0.10', 'release': '9.0', 'repoid': 'bench'},
        '/access/permissions': {'/': {privilege: 1 for privilege in PRIVILEGES}},
        '/cluster/status': [cluster] + nodes,
        '/cluster/options': {},
        '/cluster/sdn/vnets': [],
        '/cluster/sdn/zones': [],
    }


class API(asyncio.Protocol):
    """One connection: answers requests without a body in their order."""

    guests = None
    cluster = cluster_answers()
    requests = 0
    octets = 0

    def connection_made(self, transport):
        self.transport = transport
        self.rest = b''

    def data_received(self, data):
        self.rest += data
        while b'\r\n\r\n' in self.rest:
            head, self.rest = self.rest.split(b'\r\n\r\n', 1)
            path = head.split(b' ', 2)[1].decode().removeprefix('/api2/json')
            status, body = self.answer(path)
            API.requests += 1
            API.octets += len(body)
            self.transport.write(
                b'HTTP/1.1 %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n'
                % (status, len(body)))
            self.transport.write(body)

    def answer(self, path):
        if path.startswith('/cluster/resources'):
            return b'200 OK', self.guests.listed()
        guest = GUEST_PATH.fullmatch(path)
        if guest:
            data = self.guests.answer(int(guest[1]) - FIRST_VMID, guest[2])
        elif path.endswith('/network'):
            data = [{'iface': 'vmbr0', 'type': 'bridge', 'active': 1, 'cidr': '192.0.2.1/24'}]
        else:
            data = self.cluster.get(path.partition('?')[0])
        if data is None:
            return b'501 Not Implemented', b'{"data":null}'
        return b'200 OK', json.dumps({'data': data}).encode()


async def obey(command):
    if command['do'] == 'rename':
        return API.guests.rename(command['number'], command['name'])
    if command['do'] == 'traffic':
        seen = {'requests': API.requests, 'octets': API.octets}
        API.requests = API.octets = 0
        return seen
    raise ValueError('no such command: {0}'.format(command['do']))


async def main():
    API.guests = Guests(*map(int, sys.argv[1:]))
    keep, certificate, key, fingerprint = serving.make_certificate()
    with keep:
        server = await asyncio.get_running_loop().create_server(
            API, '127.0.0.1', 0, ssl=serving.server_context(certificate, key))
        port = server.sockets[0].getsockname()[1]
        serving.say(url='https://127.0.0.1:{0}'.format(port), fingerprint=fingerprint,
                    token=TOKEN, secret=SECRET)
        await serving.obey(obey)
        server.close()


if __name__ == '__main__':
    asyncio.run(main())
