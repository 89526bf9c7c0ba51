"""Debian's resolvers, which validate and filter private addresses, each on a loopback address of
its own and configured with what `pipamctl resolver` prints; and a signed root zone that they trust.
"""

import json
import os
import pathlib
import shlex
import signal
import subprocess

from children import end_with_parent

ROOT_SERVER = '198.18.0.53'
# A name in the signed root zone: a validated answer for it shows that a resolver validates.
SIGNED_NAME = 'www.signed-test'
PATH = os.environ.get('PATH', '') + ':/usr/sbin:/sbin'
RESOLVED = (pathlib.Path(__file__).resolve().parents[2]
            / '.build/servers/resolved/lib/systemd/systemd-resolved')

ROOT_ZONE = '''$TTL 60
. IN SOA ns.root-test. admin.root-test. 1 3600 600 86400 5
. IN NS ns.root-test.
ns.root-test. IN A {0}
{1}. IN A 198.18.0.80
'''

HINTS = '''. 3600 IN NS ns.root-test.
ns.root-test. 3600 IN A {0}
'''.format(ROOT_SERVER)


def run(*words, cwd=None):
    """Runs a program; returns its output."""
    return subprocess.run(words, cwd=cwd, env=dict(os.environ, PATH=PATH), check=True,
                          capture_output=True, text=True, timeout=30).stdout


class Server:
    """A program that serves until it is stopped."""

    name = None

    def __init__(self, directory):
        self.directory = directory / self.name
        self.directory.mkdir(parents=True)
        self.process = None

    def write(self, name, text):
        """Writes a file into the server's directory; returns its path."""
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return str(path)

    def launch(self, *command):
        """Starts the program, which ends with this process."""
        with open(self.directory / 'log', 'wb') as log:
            self.process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                preexec_fn=end_with_parent, env=dict(os.environ, PATH=PATH))

    def stop(self):
        """Kills the program."""
        if self.process:
            self.process.send_signal(signal.SIGKILL)
            self.process.wait()


class RootServer(Server):
    """A signed root zone without `example.com` and private reverse zones, so that validating
    resolvers get a proof that these do not exist."""

    name = 'root'

    def start(self, records):
        """Makes the key and the zone, with `records` added, and serves it."""
        key = run('dnssec-keygen', '-q', '-a', 'ECDSAP256SHA256', '-f', 'KSK', '.',
                  cwd=self.directory).strip()
        text = (self.directory / (key + '.key')).read_text()
        self.write('zone', ROOT_ZONE.format(ROOT_SERVER, SIGNED_NAME) + records + text)
        run('dnssec-signzone', '-z', '-o', '.', '-f', 'signed', 'zone', cwd=self.directory)
        # Key tag, algorithm, digest type and digest.
        self.anchor = run('dnssec-dsfromkey', '-2', key, cwd=self.directory).split()[3:]
        self.launch('knotd', '-c', self.write('knot.conf', '''
server:
    rundir: {0}
    listen: {1}@53
log:
  - target: stderr
    any: error
database:
    storage: {0}
zone:
  - domain: .
    file: {0}/signed
    zonefile-sync: -1
    journal-content: none
'''.format(self.directory, ROOT_SERVER)))


class Resolver(Server):
    """A resolver that trusts the root's key. `recipe` is what pipamctl prints, or a part of it."""

    kind = None
    # The last part of its address.
    number = None
    # Whether it validates signed zones that it forwards to other servers.
    validates_forwarded = True

    def __init__(self, directory, anchor, recipe, number=None):
        self.number = number or self.number
        if number:
            self.name = '{0}-{1}'.format(self.name, number)
        super().__init__(directory)
        self.address = '127.0.0.{0}'.format(self.number)
        self.anchor = anchor
        self.start(recipe)

    def start(self, recipe):
        """Configures and starts it."""
        raise NotImplementedError


class Unbound(Resolver):
    name = kind = 'unbound'
    number = 11

    def start(self, recipe):
        self.launch('unbound', '-d', '-c', self.write('unbound.conf', '''
server:
  interface: {0}
  directory: "{1}"
  chroot: ""
  username: ""
  pidfile: ""
  use-syslog: no
  do-daemonize: no
  root-hints: "{2}"
  trust-anchor: ". IN DS {3}"
  private-address: 10.0.0.0/8
remote-control:
  control-enable: no
include: "{4}"
'''.format(self.address, self.directory, self.write('hints', HINTS), ' '.join(self.anchor),
           self.write('pipam.conf', recipe))))


class Dnsmasq(Resolver):
    name = kind = 'dnsmasq'
    number = 12
    validates_forwarded = False

    def start(self, recipe):
        self.launch('dnsmasq', '--keep-in-foreground', '--conf-file=' + self.write(
            'dnsmasq.conf', '''
no-resolv
no-hosts
server={0}
listen-address={1}
bind-interfaces
bogus-priv
domain-needed
stop-dns-rebind
dnssec
dnssec-check-unsigned
trust-anchor=.,{2}
log-facility=-
pid-file=
user=root
conf-file={3}
'''.format(ROOT_SERVER, self.address, ','.join(self.anchor), self.write('pipam.conf', recipe))))


class PiHole(Dnsmasq):
    """Pi-hole's resolver is dnsmasq, which gets the lines that Pi-hole's program is given."""

    name = kind = 'pi-hole'
    number = 13

    def start(self, recipe):
        words = shlex.split(recipe, comments=True)
        super().start('\n'.join(json.loads(words[-1])) + '\n')


class BIND(Resolver):
    name = kind = 'bind'
    number = 14

    def start(self, recipe):
        options, _, zones = recipe.partition('// 2.')
        self.launch('named', '-g', '-n', '1', '-c', self.write('named.conf', '''
options {{
    directory "{0}";
    pid-file none;
    session-keyfile "{0}/session.key";
    listen-on {{ {1}; }};
    listen-on-v6 {{ none; }};
    dnssec-validation yes;
    {2}
}};
trust-anchors {{ . static-ds {3} "{4}"; }};
zone "." {{ type hint; file "{5}"; }};
controls {{ }};
//{6}
'''.format(self.directory, self.address, options, ' '.join(self.anchor[:3]), self.anchor[3],
           self.write('hints', HINTS), zones)))


class PowerDNS(Resolver):
    name = 'powerdns'
    kind = 'powerdns-4'
    number = 15

    def start(self, recipe):
        settings, _, anchors = recipe.partition('# 2.')
        self.write('recursor.d/pipam.conf', settings)
        anchors = '\n'.join(line for line in anchors.splitlines() if line.startswith('add'))
        script = self.write('recursor.lua', "clearTA()\naddTA('.', '{0}')\n{1}\n".format(
            ' '.join(self.anchor), anchors))
        self.write('recursor.conf', '''
hint-file={0}
include-dir={1}/recursor.d
local-address={2}
lua-config-file={3}
security-poll-suffix=
socket-dir={1}
dnssec=validate
threads=1
'''.format(self.write('hints', HINTS), self.directory, self.address, script))
        self.launch('pdns_recursor', '--config-dir={0}'.format(self.directory), '--daemon=no',
                    '--write-pid=no')


class Resolved(Resolver):
    """systemd-resolved in a file system of its own, with a link whose server is the root's."""

    name = kind = 'systemd-resolved'
    # Its address is always 127.0.0.53.
    number = 53
    validates_forwarded = False

    def start(self, recipe):
        _, _, settings = recipe.partition('# Before 258')
        self.write('run/resolved.conf.d/pipam.conf', '#' + settings)
        self.write('run/resolved.conf.d/test.conf',
                   '[Resolve]\nDNSSEC=yes\nLLMNR=no\nMulticastDNS=no\n')
        link = run('ip', '-o', 'link', 'show', 'br0').split(':')[0]
        self.write('run/netif/links/' + link, '''ADMIN_STATE=configured
OPER_STATE=routable
DNS={0}
DNSSEC=yes
'''.format(ROOT_SERVER))
        (self.directory / 'run/resolve').mkdir()
        self.write('anchors/root.positive', '. IN DS {0}\n'.format(' '.join(self.anchor)))
        assert 'list these zones, also signed ones' in recipe, recipe
        zones = settings.partition('Domains=')[2].partition('\n')[0]
        self.write('anchors/pipam.negative', zones.replace('~', '').replace(' ', '\n') + '\n')
        users = pathlib.Path('/etc/passwd').read_text()
        if 'systemd-resolve:' not in users:
            users += 'systemd-resolve:x:0:0::/:/bin/false\n'
        self.write('passwd', users)
        self.launch('unshare', '--mount', 'sh', '-ec', '''
mount -t tmpfs tmpfs /run
mkdir /run/systemd
mount --bind "$0/run" /run/systemd
mount --bind "$0/passwd" /etc/passwd
mkdir -p /run/dnssec-trust-anchors.d
mount --bind "$0/anchors" /run/dnssec-trust-anchors.d
exec "$1"
''', str(self.directory), str(RESOLVED))


ALL = (Unbound, Dnsmasq, PiHole, BIND, PowerDNS, Resolved)
