"""Features that cases of problem_cases turn on, and the servers of others that these need."""

import json
import subprocess
import sys
import urllib.request

import cluster_history
from cluster_network import HUB
from problem_hosts import AGENT_GROUP, HERE, edit, write
from problem_lab import DOMAIN
from problem_proxmox import certificate
from rig.waiting import wait

CERTIFICATE, KEY = '/etc/pipam/server.crt', '/etc/pipam/server.key'
DNS_OVER_TLS = {'nameserver': {'tls': {'certificate_file': CERTIFICATE, 'key_file': KEY}}}
SMART_PROXY = {'smart_proxy': {'enabled': True, 'certificate_file': CERTIFICATE, 'key_file': KEY,
                               'ca_file': CERTIFICATE, 'trusted_hosts': ['foreman.example.com']}}
SECONDARY = {'nameserver': {'secondaries': {'knot': {'address': HUB}}}}
REVERSE = '5.0.10.in-addr.arpa'
LISTEN = ('import socket, time; s = socket.create_server(("{0}", {1})); print(flush=True); '
          'time.sleep(3600)')
KNOT = '''
server:
  listen: {hub}@53
  rundir: {directory}
database:
  storage: {directory}
remote:
  - id: pipam
    address: [{addresses}]
acl:
  - id: pipam
    address: [{addresses}]
    action: notify
template:
  - id: default
    storage: {directory}
    master: pipam
    acl: pipam
zone:
  - domain: {domain}
  - domain: {reverse}
'''


def certify(host, **days):
    """Gives a host a certificate for its servers."""
    for name, text in zip((CERTIFICATE, KEY), certificate(**days), strict=True):
        write(host.path(name), text, mode=0o640, group=AGENT_GROUP)


def occupy(host, port, address=None):
    """Starts another program on a TCP port of the host."""
    process = host.spawn(f"python3 -c '{LISTEN.format(address or host.address, port)}'")
    assert process.stdout.readline(), f'port {port} of {host} is not free'
    return process


def start_secondary(lab):
    """Starts Knot as a secondary of all hosts."""
    directory = lab.directory / 'knot'
    write(directory / 'knot.conf', KNOT.format(
        hub=HUB, directory=directory, domain=DOMAIN, reverse=REVERSE,
        addresses=', '.join(host.address for host in lab.hosts)))
    return subprocess.Popen(['knotd', '--config', directory / 'knot.conf'],
                            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def share_secret(lab, name, secret):
    write(lab.proxmox.files.root / 'priv/pipam' / name, secret, mode=0o600)
    for host in lab.hosts:
        wait(f'{host} has {name}', host.path(f'/run/pipam-files/{name}').exists)


class PowerDNS:
    """A real PowerDNS with the zone of the guests."""

    URL = f'http://{HUB}:{cluster_history.API_PORT}'
    SETTINGS = {'dns': {'powerdns': {'url': URL, 'insecure': True, 'delay': 0}}}

    def __init__(self, lab):
        self.directory = lab.directory / 'powerdns'
        self.directory.mkdir()
        self.start()
        self.create(REVERSE)
        share_secret(lab, 'powerdns-api-key', cluster_history.KEY)

    @classmethod
    def of(cls, lab, **settings):
        """The lab's server, which pipam writes to."""
        if cls not in lab.servers:
            lab.servers[cls] = cls(lab)
        lab.proxmox.configure({'dns': {'powerdns': cls.SETTINGS['dns']['powerdns'] | settings}})

        def is_written_to():
            codes = {problem['code'] for problem in lab.leader.problems()}
            if 'settings_waiting' in codes:
                lab.leader.run('pipamctl plan apply --provider settings')
            elif 'provider_zone_unapproved' in codes:
                lab.leader.run('pipamctl plan apply')
            return not codes and lab.servers[cls].addresses('web1')
        wait('PowerDNS is written to', is_written_to)
        lab.await_health()
        return lab.servers[cls]

    def start(self):
        self.process = cluster_history.start_powerdns(self.directory)
        wait('PowerDNS answers', lambda: self.call('GET', ''))

    def stop(self):
        self.process.kill()
        self.process.wait()

    def call(self, method, path, body=None):
        request = urllib.request.Request(
            f'{self.URL}/api/v1/servers/localhost/zones{path}', body and json.dumps(body).encode(),
            {'X-API-Key': cluster_history.KEY, 'Content-Type': 'application/json'}, method=method)
        with urllib.request.urlopen(request, timeout=30) as answer:
            return json.loads(answer.read() or 'null')

    def create(self, zone):
        self.call('POST', '', {'name': zone + '.', 'kind': 'Native'})

    def addresses(self, label, zone=DOMAIN):
        return [record['content'] for rrset in self.call('GET', f'/{zone}.')['rrsets']
                if (rrset['name'], rrset['type']) == (f'{label}.{zone}.', 'A')
                for record in rrset['records']]

    def set(self, label, *addresses, kind='A'):
        """Changes the addresses of a name, as somebody else would; none removes them."""
        self.call('PATCH', f'/{DOMAIN}.', {'rrsets': [{
            'name': f'{label}.{DOMAIN}.', 'type': kind, 'ttl': 300,
            'changetype': 'REPLACE' if addresses else 'DELETE',
            'records': [{'content': address, 'disabled': False} for address in addresses]}]})


class Fake:
    """A fake server of this folder, which takes commands."""

    def __init__(self, script, *arguments):
        self.process = subprocess.Popen([sys.executable, HERE / script, *arguments],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.ready = json.loads(self.process.stdout.readline())

    def command(self, **fields):
        print(json.dumps(fields), file=self.process.stdin, flush=True)
        answer = json.loads(self.process.stdout.readline())
        assert answer['ok'], answer
        return answer['result']


class NetBox(Fake):
    """The fake of netbox.py, with pipam's custom fields."""

    TOKEN = 'a' * 40

    def __init__(self, lab):
        super().__init__('netbox.py', '--host', HUB)
        share_secret(lab, 'netbox-token', self.TOKEN)
        self.settings = {'ipam': {'netbox': {
            'url': self.ready['url'], 'insecure': True, 'delay': 0, 'timeout': 5,
            'auto_approve': True}}}
        token = '/etc/pve/priv/pipam/netbox-token'
        edit(lab.leader.path('/run/netbox.toml'), self.settings)
        lab.leader.run(f'PIPAM_NETBOX_TOKEN=$(cat {token}) pipam setup netbox --yes '
                       f'--config /run/netbox.toml --admin-token-file {token}')

    def call(self, method, path, body=None):
        request = urllib.request.Request(
            f'{self.ready["url"]}/api/{path}', body and json.dumps(body).encode(),
            {'Authorization': f'Token {self.TOKEN}', 'Content-Type': 'application/json'},
            method=method)
        with urllib.request.urlopen(request, timeout=30) as answer:
            return json.loads(answer.read() or 'null')

    def addresses(self):
        """The list of addresses, as text."""
        return json.dumps(self.call('GET', 'ipam/ip-addresses/'))


class Webhook(Fake):
    """The fake of webhook_provider.py, whose DNS host has a record of somebody else."""

    def __init__(self):
        super().__init__('webhook_provider.py', HUB)
        self.command(put=[{'dnsName': DOMAIN, 'recordType': 'A', 'targets': ['203.0.113.1']}])
        self.settings = {'dns': {'webhook': {'outside': {
            'url': self.ready['url'], 'private_addresses': True, 'delay': 0,
            'auto_approve': True}}}}
