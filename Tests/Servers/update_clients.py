"""Real programs that send dynamic updates, set up with what `pipamctl key add` prints.

They run in the namespaces of a scenario, beside the bridge of cluster_network.py.
"""

import json
import pathlib
import signal
import socket
import ssl
import subprocess

from cluster_network import HUB, NAMESPACES, Network, run
from forwarding_resolvers import Server
from rig.errors import NotYet
from rig.waiting import wait

TRAEFIK = pathlib.Path(__file__).resolve().parents[2] / '.build/servers/traefik/bin/traefik'
ACME = 'https://127.0.0.1:14000/dir'
LEASE_SECONDS = 20
# udhcpc calls it. Without the address, a renewal or release would not reach the server.
LEASE_SCRIPT = '''#!/bin/sh
[ "$1" != bound ] || ip address replace "$ip/24" dev "$interface"
'''


def names_in(certificate: bytes) -> list[str]:
    """The DNS names of a certificate in PEM that pebble issued."""
    text = run('openssl', 'x509', '-noout', '-issuer', '-ext', 'subjectAltName',
               text=certificate.decode())
    if 'Pebble' not in text:
        raise NotYet(text)
    return sorted(word.strip(',')[4:] for word in text.split() if word.startswith('DNS:'))


class Bind(Server):
    """A primary for one zone, which a key may update and transfer."""

    name = 'bind'
    port = 5353

    def start(self, key_file: str, key: str, zone: str) -> None:
        """Serves the zone with nothing but its name server in it."""
        file = self.write('zone', '@ 60 SOA ns hostmaster 1 60 60 600 1\n@ 60 NS ns\n'
                          f'ns 60 A {HUB}\n')
        self.launch('named', '-g', '-n', '1', '-c', self.write('named.conf', f'''
options {{
    directory "{self.directory}";
    pid-file none;
    session-keyfile "{self.directory}/session.key";
    listen-on port {self.port} {{ {HUB}; }};
    listen-on-v6 {{ none; }};
    recursion no;
    dnssec-validation no;
    notify no;
}};
controls {{ }};
{key_file}
zone "{zone}" {{
    type primary;
    file "{file}";
    check-names ignore;
    allow-update {{ key "{key}"; }};
    allow-transfer {{ key "{key}"; }};
}};
'''))


class Dnsmasq(Server):
    """The resolver of all programs in these namespaces, at a second address of the first host."""

    name = 'dnsmasq'
    address = '10.77.0.53'

    def start(self, recipe: str) -> None:
        """Starts it with what `pipamctl resolver dnsmasq` prints, as resolvers.md says."""
        run(*Network.inside(1), 'ip', 'address', 'replace', self.address + '/24', 'dev', 'eth0')
        self.launch(*Network.inside(1), 'dnsmasq', '--keep-in-foreground', '--log-facility=-',
                    '--pid-file', '--conf-file=' + self.write('pipam.conf', recipe), '--no-resolv',
                    '--bind-dynamic', '--listen-address=' + self.address)
        run('mount', '--bind', self.write('resolv.conf', f'nameserver {self.address}\n'),
            '/etc/resolv.conf')


class KeaServer(Server):
    """One of Kea's two programs."""

    def start(self, configuration: str, started: str) -> None:
        """Starts it, and waits for the word `started` in its log."""
        self.launch('env', f'KEA_PIDFILE_DIR={self.directory}',
                    f'KEA_LOCKFILE_DIR={self.directory}', self.name,
                    '-c', self.write('kea.conf', configuration))
        wait(f'{self.name} starts', lambda: started in self.log())

    def log(self) -> str:
        """What it has printed."""
        return (self.directory / 'log').read_text()


class KeaDDNS(KeaServer):
    """Turns the leases into updates."""

    name = 'kea-dhcp-ddns'


class KeaDHCP(KeaServer):
    """Gives leases in 10.0.50.0/24, on a bridge of its own."""

    name = 'kea-dhcp4'

    def serve(self, zone: str) -> None:
        """Starts it with the settings that docs/integrations/update-keys.md gives."""
        run('ip', 'link', 'add', 'lan', 'type', 'bridge')
        run('ip', 'address', 'add', '10.0.50.1/24', 'dev', 'lan')
        # A bridge without a port is not running, and Kea would not listen on it.
        run('ip', 'link', 'add', 'lan0', 'master', 'lan', 'up', 'type', 'veth', 'peer', 'lan1')
        run('ip', 'link', 'set', 'lan1', 'up')
        run('ip', 'link', 'set', 'lan', 'up')
        wait('the bridge runs', lambda: 'state UP' in run('ip', 'link', 'show', 'lan'))
        self.start(json.dumps({'Dhcp4': {
            'interfaces-config': {'interfaces': ['lan']},
            'lease-database': {'type': 'memfile', 'persist': False},
            'valid-lifetime': LEASE_SECONDS,
            'expired-leases-processing': {'reclaim-timer-wait-time': 1},
            'subnet4': [{'id': 1, 'subnet': '10.0.50.0/24',
                         'pools': [{'pool': '10.0.50.100 - 10.0.50.199'}]}],
            'dhcp-ddns': {'enable-updates': True},
            'ddns-qualifying-suffix': zone,
            'ddns-override-client-update': True,
            'ddns-update-on-renew': True}}), 'DHCP4_STARTED')

    def reset(self) -> None:
        """Starts it again, without its leases."""
        self.stop()
        self.start((self.directory / 'kea.conf').read_text(), 'DHCP4_STARTED')


class Laptop(Server):
    """A computer in Kea's network that asks for a lease under its name, up to any "-"."""

    def __init__(self, directory: pathlib.Path, name: str, address: str) -> None:
        self.name = name
        super().__init__(directory)
        run('ip', 'netns', 'add', name)
        run('ip', 'link', 'add', name, 'master', 'lan', 'up', 'type', 'veth', 'peer', 'name',
            'eth0', 'netns', name)
        run('ip', '-n', name, 'link', 'set', 'eth0', 'up')
        script = pathlib.Path(self.write('script', LEASE_SCRIPT))
        script.chmod(0o755)
        self.launch('nsenter', f'--net={NAMESPACES}/{name}', 'busybox', 'udhcpc', '-f', '-i',
                    'eth0', '-s', str(script), '-r', address, '-A', '1',
                    '-x', 'hostname:' + name.split('-')[0])

    def renew(self) -> None:
        """Renews the lease now."""
        self.process.send_signal(signal.SIGUSR1)

    def release(self) -> None:
        """Gives the lease back."""
        self.process.send_signal(signal.SIGUSR2)


class Pebble(Server):
    """A CA that checks DNS-01 challenges at one name server."""

    name = 'pebble'

    def start(self, name_server: str) -> None:
        """Starts it; clients have to trust `self.certificate`."""
        self.certificate, key = str(self.directory / 'tls.pem'), str(self.directory / 'tls.key')
        run('openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256',
            '-nodes', '-subj', '/CN=localhost', '-addext', 'subjectAltName=IP:127.0.0.1',
            '-keyout', key, '-out', self.certificate)
        configuration = self.write('pebble.json', json.dumps({'pebble': {
            'listenAddress': '127.0.0.1:14000', 'certificate': self.certificate, 'privateKey': key,
            'httpPort': 5002, 'tlsPort': 5001}}))
        self.launch('env', 'PEBBLE_VA_NOSLEEP=1', 'PEBBLE_WFE_NONCEREJECT=0', 'pebble', '-config',
                    configuration, '-dnsserver', name_server + ':53')
        wait('pebble listens', lambda: socket.create_connection(('127.0.0.1', 14000)).close()
             is None)


class Certbot(Server):
    """certbot with its plugin for RFC 2136."""

    name = 'certbot'

    def obtain(self, settings: str, pebble: Pebble, names: list[str]) -> list[str]:
        """Gets a certificate; returns the names in it."""
        credentials = pathlib.Path(self.write('pipam.ini', settings))
        credentials.chmod(0o600)
        done = subprocess.run(
            ['certbot', 'certonly', '--non-interactive', '--agree-tos', '--server', ACME,
             '--register-unsafely-without-email', '--cert-name', 'test', '--dns-rfc2136',
             '--dns-rfc2136-credentials', credentials, '--dns-rfc2136-propagation-seconds', '2',
             *(f'--{kind}-dir={self.directory}' for kind in ('config', 'work', 'logs')),
             '--domains', ','.join(names)],
            env={'PATH': '/usr/bin:/bin', 'REQUESTS_CA_BUNDLE': pebble.certificate},
            capture_output=True, text=True, timeout=300, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return names_in((self.directory / 'live/test/cert.pem').read_bytes())


class Traefik(Server):
    """A proxy with one router, for which it gets a certificate by DNS-01."""

    name = 'traefik'

    def obtain(self, settings: str, pebble: Pebble, name: str) -> list[str]:
        """Waits until it serves a certificate of pebble; returns the names in it."""
        routers = self.write('routers.yml', json.dumps({'http': {'routers': {'one': {
            'rule': f'Host(`{name}`)', 'service': 'noop@internal',
            'tls': {'certResolver': 'pipam'}}}}}))
        variables = [line for line in settings.splitlines() if line and not line.startswith('#')]
        acme = '--certificatesresolvers.pipam.acme'
        self.launch(
            'env', *variables, 'LEGO_CA_CERTIFICATES=' + pebble.certificate, str(TRAEFIK),
            '--global.checknewversion=false', '--global.sendanonymoususage=false',
            '--log.level=DEBUG', '--entrypoints.tls.address=127.0.0.1:8443',
            '--providers.file.filename=' + routers, f'{acme}.caserver={ACME}',
            f'{acme}.storage={self.directory}/acme.json', f'{acme}.keytype=EC256',
            f'{acme}.dnschallenge.provider=rfc2136')
        return wait('Traefik has a certificate', lambda: names_in(self.served(name)))

    @staticmethod
    def served(name: str) -> bytes:
        """The certificate that a client gets for a name. pebble's root is new at each start."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        with context.wrap_socket(socket.create_connection(('127.0.0.1', 8443), 10),
                                 server_hostname=name) as channel:
            return ssl.DER_cert_to_PEM_cert(channel.getpeercert(binary_form=True)).encode()
