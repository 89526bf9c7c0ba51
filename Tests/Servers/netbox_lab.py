"""A NetBox, a Proxmox cluster, and an agent between them whose requests are seen or lost."""

import asyncio
import json
import os
import pathlib
import secrets
import shutil
import subprocess
import threading
import time
import urllib.error
import urllib.request

from children import ProxmoxServer, free_port
from fake_clock import FAKETIME, set_ahead
from powerdns_proxy import Proxy
from rig.commands import run_command
from rig.control import Control
from rig.waiting import wait

HERE = pathlib.Path(__file__).resolve().parent
PATIENCE_SECONDS = 600.0
CLOSING = b'Connection: close\r\n\r\n'

CONFIGURATION = '''
data_dir = "{directory}/state"
collect_interval = 3600
quick_interval = 3600
[proxmox]
url = "{proxmox[url]}"
token_id = "{proxmox[token]}"
fingerprint = "{proxmox[fingerprint]}"
[cluster]
directory = "{directory}/shared"
listen = ["127.0.0.1:{ports[0]}"]
node = "pve1"
[nameserver]
listen = ["127.0.0.1:{ports[1]}"]
[control]
socket = "{directory}/s"
[metrics]
enabled = false
[mapping."example.com"]
networks = ["10.0.0.0/8"]
[ipam.netbox]
url = "{url}"
token = "{token}"
cluster = "{name}"
insecure = true
delay = 0
{more}
'''


class NetBox:
    """Its API as people use it."""

    def __init__(self, url, token):
        self.url, self.token = url, token
        version = self.ask('GET', 'status/')['netbox-version']
        self.version = tuple(map(int, version.split('-')[0].split('.')[:2]))

    def ask(self, method, path, body=None):
        """An answer of the API, read as JSON."""
        request = urllib.request.Request(
            '{0}/api/{1}'.format(self.url, path), method=method,
            data=None if body is None else json.dumps(body).encode(), headers={
                'Authorization': 'Token ' + self.token, 'Content-Type': 'application/json'})
        try:
            with urllib.request.urlopen(request, timeout=600) as answer:
                return json.loads(answer.read() or b'null')
        except urllib.error.HTTPError as error:
            raise RuntimeError('{0} {1}: {2} {3}'.format(
                method, path, error.code, error.read()[:500])) from error

    def rows(self, path, query=''):
        """All objects of a list."""
        found, start = [], 0
        after = 'start={0}' if self.version >= (4, 6) else 'ordering=id&id__gte={0}'
        while True:
            page = self.ask('GET', '{0}?limit=1000&{1}{2}'.format(
                path, after.format(start), query))
            found += page['results']
            if not page['next']:
                return found
            start = page['results'][-1]['id'] + 1

    def make(self, path, objects):
        """Several at once; returns their numbers."""
        return [row['id'] for row in self.ask('POST', path, objects)]

    def make_token(self, name, permissions):
        """A user who may do just this, by model; returns a token for him, of version 2 where
        NetBox has that, and the numbers of the permissions."""
        user = self.ask('POST', 'users/users/', {'username': name, 'password': name + '-Pipam1'})
        numbers = {model: self.ask('POST', 'users/permissions/', {
            'name': '{0} {1}'.format(name, model), 'object_types': [model], 'actions': actions,
            'users': [user['id']]})['id'] for model, actions in permissions.items()}
        own = secrets.token_hex(20)
        if self.version < (4, 5):
            self.ask('POST', 'users/tokens/', {'user': user['id'], 'key': own})
            return own, numbers
        token = self.ask('POST', 'users/tokens/', {'user': user['id'], 'version': 2, **(
            # Up to 4.6, NetBox does not show a token that it makes.
            {'token': own} if self.version < (4, 7) else {})})
        token['token'] = token['token'] or own
        return 'nbt_{key}.{token}'.format(**token), numbers


class Relay(Proxy):
    """Between an agent and NetBox: counts what is written, and loses what it is told to."""

    def __init__(self, port):
        super().__init__(port)
        self.is_away = False
        self.writes = self.reads = 0
        # Before the answer to so many further writes goes out, this is called instead.
        self.writes_left, self.then = None, None
        # What was asked and answered, if anybody wants to know.
        self.exchanges = None
        ready = threading.Event()
        threading.Thread(target=self.serve_forever, args=[ready], daemon=True).start()
        ready.wait()

    def serve_forever(self, ready):
        """The thread's work."""
        async def work():
            self.url = 'http://127.0.0.1:{0}'.format(await self.start())
            ready.set()
            await asyncio.Event().wait()
        asyncio.run(work())

    def count(self):
        """(reads, writes) since the last such call."""
        counted, self.reads, self.writes = (self.reads, self.writes), 0, 0
        return counted

    async def forward(self, head, body):
        """Asks the server, which may keep the connection."""
        reader, writer = await asyncio.open_connection('127.0.0.1', self.upstream_port)
        try:
            writer.write(head[:-2] + CLOSING + body)
            await writer.drain()
            start = await reader.readuntil(b'\r\n\r\n')
            lines = [line.partition(b':') for line in start.lower().split(b'\r\n')]
            length = next((value for name, _, value in lines if name == b'content-length'), None)
            body = await (reader.readexactly(int(length)) if length else reader.read())
            return start[:-2] + CLOSING + body
        finally:
            writer.close()

    async def answer(self, method, head, body):
        if self.is_away:
            return None
        if method == 'GET':
            # The agent checks on a timer that NetBox is there, which belongs to no comparison.
            self.reads += not head.startswith(b'GET /api/status/')
            return await self.forward(head, body)
        self.writes += 1
        answer = await self.forward(head, body)
        if self.writes_left is not None:
            self.writes_left -= 1
            if self.writes_left == 0:
                self.writes_left = None
                self.then()
                return None
        return answer


class Proxmox(ProxmoxServer):
    """The simulated cluster, with its guests in a directory."""

    def __init__(self, directory, guests):
        super().__init__(directory / 'guests.json', guests)


class Agent(Control):
    """`pipam run` on a cluster of its own, with a clock that can be set."""

    def __init__(self, program, directory, name, guests, netbox_port, token, more=''):
        self.program, self.directory = program, directory / name
        super().__init__(self.directory / 's', program + 'ctl')
        self.directory.mkdir()
        (self.directory / 'shared').mkdir(mode=0o700)
        self.proxmox = Proxmox(self.directory, guests)
        self.relay = Relay(netbox_port)
        self.configuration = self.directory / 'c.toml'
        self.configuration.write_text(CONFIGURATION.format(
            directory=self.directory, proxmox=self.proxmox.ready, url=self.relay.url, token=token,
            name=name, ports=[free_port(), free_port()], more=more))
        self.configuration.chmod(0o600)
        self.clock = self.directory / 'clock'
        self.set_clock(0)
        self.environment = {
            **os.environ, 'PIPAM_PROXMOX_TOKEN_UUID': self.proxmox.ready['secret'],
            'PIPAM_SOCKET': str(self.directory / 's')}
        self.process = None

    def set_clock(self, seconds):
        """So far ahead from now on, and so is Proxmox."""
        self.proxmox.command(do='clock', seconds=seconds)
        set_ahead(self.clock, seconds)

    def run(self, verb, *options, status=(0, 2)):
        """A verb of `pipam` that is no agent; returns (status, output). With conflicts it is 2."""
        done = run_command([self.program, *verb.split(), '--config', self.configuration, *options],
                           status, env=self.environment, timeout=PATIENCE_SECONDS)
        return done.returncode, done.stdout + done.stderr

    def approve(self, name='netbox', status=(0, 2)):
        """Applies a provider's plan; returns the output. With conflicts the status is 2."""
        done = self.pipamctl(
            'plan', 'apply', '--provider', name, status=status, timeout=PATIENCE_SECONDS)
        return done.stdout + done.stderr

    def collect(self):
        """Has all guests read now."""
        self.ctl('collect')

    def start(self):
        """Starts it and waits until it answers, or was killed."""
        self.run('enroll')
        environment = {
            **self.environment, 'LD_PRELOAD': FAKETIME, 'FAKETIME_CACHE_DURATION': '1',
            'FAKETIME_TIMESTAMP_FILE': str(self.clock), 'FAKETIME_DONT_FAKE_MONOTONIC': '1'}
        with open(self.directory / 'log', 'ab') as log:
            # libfaketime changes the environment of the first program it is in, and Swift finds a
            # program's arguments beside that.
            self.process = subprocess.Popen(
                ['env', self.program, 'run', '--config', str(self.configuration)],
                env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        wait('the agent answers', lambda: self.has_ended() or self.get('/v1/status'), 60)

    def has_ended(self):
        """It runs no more. While another thread kills it, Popen.poll() says that it does."""
        try:
            self.process.wait(0.2)
        except subprocess.TimeoutExpired:
            return False
        return True

    def kill(self):
        """kill -9."""
        if self.process:
            self.process.kill()
            self.process.wait()

    def lose_data(self):
        """Its data directory is gone."""
        self.kill()
        shutil.rmtree(self.directory / 'state')

    def provider(self, name='netbox'):
        """How a provider stands, as `pipamctl status` has it."""
        status = self.get('/v1/status')
        # An agent that starts knows none yet.
        return {one['name']: one for one in status['providers']}[name]

    def wait_until(self, state, name='netbox'):
        """How long it takes until a provider stands so."""
        begun = time.monotonic()
        wait('{0} is {1}'.format(name, state), lambda: self.provider(name)['state'] == state,
             PATIENCE_SECONDS)
        return time.monotonic() - begun
