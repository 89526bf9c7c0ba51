#!/usr/bin/env python3
"""Shows the main job: a Proxmox cluster of three nodes with an agent on each, a PowerDNS server
and dig; then the leader's agent is killed, and a second Proxmox installation joins.

The story goes to standard output; what is checked beside it, and all logs, go to the file LOG.

Run by `make demo`. Everything listens on loopback; DEMO=keep leaves it running until Ctrl-C, and
prints a link to the page. DEMO=pictures saves pictures of that page in .build/pictures.
"""

import contextlib
import json
import os
import pathlib
import shlex
import signal
import ssl
import subprocess
import sys
import tempfile
import time
import traceback
import urllib.parse
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / 'Tests/Servers'))

import household  # noqa: E402
from children import free_port  # noqa: E402
from page_lab import is_listening, page_folder  # noqa: E402
from rig.barrier import settled  # noqa: E402
from rig.commands import run_command  # noqa: E402
from rig.control import Control  # noqa: E402
from rig.waiting import wait  # noqa: E402
from second_site import Attic  # noqa: E402

HERE = pathlib.Path(__file__).resolve().parent
PIPAM = pathlib.Path(os.environ.get('PIPAM', ROOT / '.build/debug/pipam'))
PIPAMCTL = PIPAM.with_name('pipamctl')
PYTHON = ROOT / '.build/servers/bin/python'
LOG = ROOT / '.build/logs/demo-cluster.log'
NODES = ['pve1', 'pve2', 'pve3']
# What an operator has prepared at PowerDNS: the zones, and a record of his own.
ZONES = ['lab.example.', '0.10.in-addr.arpa.', '2.0.192.in-addr.arpa.', '8.b.d.0.1.0.0.2.ip6.arpa.']
PRINTER = {'name': 'printer.lab.example.', 'type': 'A', 'ttl': 300, 'changetype': 'REPLACE',
           'records': [{'content': '10.0.5.200'}]}
# Shorter than the defaults of 500 ms and 5 s, so that nobody has to wait; the output says so.
HEARTBEAT_MILLISECONDS = 100
ELECTION_MILLISECONDS = 1000

CONFIGURATION = """\
data_dir = "{directory}/{node}"

[cluster]
directory = "{directory}/shared"
listen = ["127.0.0.1:{peer_port}"]
node = "{node}"
heartbeat_interval = {heartbeat}
election_timeout = {election}

[proxmox]
url = "{url}"
user = "pipam"
realm = "pve"
token_id = "test"
token_uuid_file = "{directory}/token"
ca_file = "{authority}"

[nameserver]
listen = ["127.0.0.1:{port}"]

[mapping."lab.example"]
networks = ["10.0.1.0/24", "10.0.5.0/24", "2001:db8:5::/64"]
services = ["www"]
trusted_tags = ["web"]

[mapping."infra.lab.example"]
networks = [{{ cidr = "10.0.7.0/24" }}, {{ cidr = "192.0.2.0/24" }}]

[network.home]
prefix = "10.0.1.0/24"
gateway = "10.0.1.1"
bridge = "vmbr0"
ranges = "10.0.1.60-10.0.1.127"
dhcp = "10.0.1.192-10.0.1.254"
description = "The house"

[web]
enabled = true
listen = "127.0.0.1:{web_port}"
socket = "{directory}/{node}-web.sock"

[dns]
zones = ["lab.example."]
reverse_zones = ["10.0.0.0/16", "2001:db8::/32", "192.0.2.0/24"]

[dns.powerdns]
url = "{powerdns}"
api_key_file = "{directory}/powerdns-key"
delay = 1

[control]
socket = "{directory}/{node}.sock"

[metrics]
enabled = false
"""


def not_started(name, output):
    """Names a server that has ended at its start, with the last lines of its output."""
    lines = output.decode(errors='replace').strip().splitlines()[-5:]
    return '\n    '.join(['demo: {0} did not start:'.format(name), *lines])


def aside():
    """Within this, what is printed goes to the log."""
    return contextlib.redirect_stdout(sys.stderr)


def chapter(title):
    print('== {0}\n'.format(title), flush=True)


# Queries with dig.


def dig(port, *words):
    """The answer section, as the reader would see it."""
    command = ['dig', '-r', '@127.0.0.1', '-p', str(port), '+noall', '+answer', '+time=5',
               '+tries=1', *words]
    return run_command(command).stdout


def await_answer(port, *words):
    return wait('an answer to dig ' + ' '.join(words), lambda: dig(port, *words))


def show(port, *words):
    answer = await_answer(port, *words)
    print('$ dig @127.0.0.1 -p {0} +noall +answer {1}'.format(port, ' '.join(words)))
    print(answer, flush=True)


# The servers around the agents.


class ProxmoxAPI:
    """Just enough of a client to create a container as an administrator would."""

    headers = {}

    def __init__(self, cluster):
        self.base = cluster['url'] + '/api2/json'
        self.context = ssl.create_default_context(cafile=cluster['authority'])
        session = self.post('/access/ticket', username='root@pam', password='secret')
        self.headers = {'Cookie': 'PVEAuthCookie=' + session['ticket'],
                        'CSRFPreventionToken': session['CSRFPreventionToken']}

    def post(self, path, **fields):
        request = urllib.request.Request(
            self.base + path, urllib.parse.urlencode(fields).encode(), self.headers)
        with urllib.request.urlopen(request, context=self.context, timeout=30) as answer:
            return json.load(answer)['data']

    def create_container(self, node, vmid, name, address):
        self.post('/nodes/{0}/lxc'.format(node), vmid=vmid, hostname=name, start=1,
                  rootfs='local-lvm:4', ostemplate='local:vztmpl/debian-13.tar.zst',
                  net0='name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:03:{0:02X},ip={1}/24,tag=5'.format(
                      vmid - 300, address))


class PowerDNS:
    """The work of an operator at PowerDNS, by hand."""

    def __init__(self, server):
        self.url = server['direct']
        self.key = server['key']
        self.port = server['dns_port']
        self.version = server['version']

    def call(self, method, path, body):
        request = urllib.request.Request(
            self.url + '/api/v1/servers/localhost/zones' + path, json.dumps(body).encode(),
            {'X-API-Key': self.key, 'Content-Type': 'application/json'}, method=method)
        urllib.request.urlopen(request, timeout=30).close()

    def prepare(self):
        for zone in ZONES:
            self.call('POST', '', {'name': zone, 'kind': 'Native',
                                   'nameservers': ['ns1.lab.example.']})
        self.call('PATCH', '/lab.example.', {'rrsets': [PRINTER]})


class Processes:
    """All processes that were started, to be stopped at the end."""

    def __init__(self):
        self.running = []

    def start(self, *command, **options):
        process = subprocess.Popen([str(word) for word in command],
                                   **{'stderr': sys.stderr, **options})
        self.running.append(process)
        return process

    def start_server(self, name, script, *words):
        """Starts one of Tests/Servers; returns the JSON that it prints about itself."""
        logged = LOG.stat().st_size
        server = self.start(PYTHON, ROOT / 'Tests/Servers' / script, *words,
                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        ready = server.stdout.readline()
        if not ready:
            server.wait()
            sys.exit(not_started(name, LOG.read_bytes()[logged:]))

        def tell(**command):
            print(json.dumps(command), file=server.stdin, flush=True)
            server.stdout.readline()
        return dict(json.loads(ready), tell=tell)

    def stop(self):
        for process in reversed(self.running):
            if process.poll() is None:
                process.send_signal(signal.SIGTERM)
        for process in reversed(self.running):
            try:
                process.wait(timeout=10)
            except subprocess.TimeoutExpired:
                process.kill()


class Node(Control):
    """A Proxmox node with an agent on it."""

    def __init__(self, name, directory, processes):
        self.name = name
        self.directory = directory
        self.processes = processes
        self.port = free_port()
        self.web_port = free_port()
        super().__init__(directory / (name + '.sock'), PIPAMCTL)
        self.configuration = directory / (name + '.toml')
        self.log = directory / (name + '.log')
        self.agent = None

    def configure(self, cluster, powerdns):
        self.configuration.touch(0o600)
        self.configuration.write_text(CONFIGURATION.format(
            directory=self.directory, node=self.name, url=cluster['url'],
            authority=cluster['authority'], port=self.port, peer_port=free_port(),
            powerdns=powerdns.url, heartbeat=HEARTBEAT_MILLISECONDS,
            election=ELECTION_MILLISECONDS, web_port=self.web_port))

    def run(self, verb):
        """Runs a verb of pipam that ends by itself."""
        print('{0}$ pipam {1}'.format(self.name, verb), flush=True)
        subprocess.run([PIPAM, verb, '--config', self.configuration], check=True, timeout=60,
                       stdout=sys.stderr, stderr=sys.stderr)

    def start(self):
        print('{0}$ pipam run'.format(self.name), flush=True)
        with open(self.log, 'a', encoding='utf-8') as log:
            self.agent = self.processes.start(
                PIPAM, 'run', '--config', self.configuration, stderr=log)
        wait('the agent of ' + self.name,
             lambda: self.agent.poll() is not None or is_listening(self.port))
        if self.agent.poll() is not None:
            sys.exit(not_started('the agent of ' + self.name, self.log.read_bytes()))

    def serve_page(self):
        """Starts the page's server; returns a link to it."""
        place = ['--directory', self.directory / 'web']
        subprocess.run([PIPAM, 'web', 'prepare', '--config', self.configuration, *place],
                       check=True, timeout=60)
        self.processes.start(PIPAM, 'web', 'serve', *place, '--page', page_folder(PIPAM.parent),
                             stderr=subprocess.DEVNULL)
        wait('the page', lambda: is_listening(self.web_port))
        return self.ctl('web').strip()

    def kill(self):
        self.agent.kill()
        self.agent.wait()

    def stop(self):
        self.agent.send_signal(signal.SIGTERM)
        if self.agent.wait(timeout=15) != 0:
            sys.exit('demo: the agent of {0} ended with {1}'.format(
                self.name, self.agent.returncode))

    def control(self, *words):
        """Runs pipamctl and shows what it printed."""
        run = self.pipamctl(*words)
        print('{0}$ pipamctl {1}'.format(self.name, shlex.join(words)))
        print(run.stdout + run.stderr, flush=True)
        return run.stdout

    def role(self):
        return self.ask('cluster', 'status').get('role')

    def voters(self):
        members = self.ask('cluster', 'members')['members']
        return sum(member['is_voter'] for member in members)


def leader_of(nodes):
    leader = wait(
        'a leader', lambda: next((node for node in nodes if node.role() == 'leader'), None))
    return leader


def records(zone_file):
    """The records of a zone that providers get, each as a tuple of words."""
    lines = (tuple(line.split()) for line in zone_file.splitlines() if line[:1] not in (';', ''))
    return {line for line in lines if line[3] in ('A', 'AAAA', 'CNAME', 'PTR')
            and not is_of_host(line[0]) and not is_of_host(line[4])}


def is_of_host(name):
    """Whether a name is a host's: hosts are name servers of our own zones, and not in PowerDNS."""
    return name.split('.')[0] in NODES


def compare_with_powerdns(node, powerdns):
    """Checks that PowerDNS has all records of a node, and besides them only the printer's."""
    by_hand = set()
    for zone in ZONES:
        ours = records(node.ctl('zone', 'show', zone, '--zonefile'))
        theirs = records(dig(powerdns.port, zone, 'AXFR'))
        if ours - theirs:
            sys.exit('demo: PowerDNS lacks {0}'.format(sorted(ours - theirs)))
        by_hand |= theirs - ours
    if {line[0] for line in by_hand} != {PRINTER['name']}:
        sys.exit('demo: PowerDNS has {0}'.format(sorted(by_hand)))
    print("PowerDNS has all guests' records. {0}, made there by hand, is untouched.\n".format(
        PRINTER['name'].rstrip('.')), flush=True)


# The steps of the demonstration.


def start_agents(nodes):
    (nodes[0].directory / 'shared').mkdir(0o700)
    for node in nodes:
        node.run('enroll')
        print()
    for node in nodes:
        node.start()
        # Two guests are called web1; that of the first node is to have the name.
        await_answer(node.port, 'web1.lab.example', 'A')
    print()
    # Each node reports its own guests, and every node answers for all of them.
    for node in nodes:
        for guest in ('web1.lab.example', 'web2.lab.example', 'db1.infra.lab.example'):
            await_answer(node.port, guest, 'A')
    wait('three voters', lambda: nodes[0].voters() == len(nodes))
    settled(nodes)
    nodes[0].control('cluster', 'members')


def ask_for_names(nodes):
    first, second, third = nodes
    first.control('guest', 'list', '--columns', 'vmid,node,status,name,published-name,address')
    print('Where a guest has no name, as the second web1, pipamctl guest show says why.\n')
    show(first.port, 'web1.lab.example', 'A')
    show(third.port, '-x', '10.0.5.11')
    with aside():
        show(second.port, 'web1.lab.example', 'AAAA')
        show(first.port, '-x', '2001:db8:7::53')
        show(second.port, 'www.lab.example', 'A')
        show(third.port, 'shop.lab.example', 'A')


def show_powerdns(node, powerdns):
    """Applies the first plan, and compares both servers."""
    wait('a plan', lambda: 'create' in node.ctl('plan', 'show'))
    with aside():
        show(powerdns.port, 'lab.example', 'AXFR')
        node.control('plan', 'show', '--zone', 'lab.example.')
    node.control('plan', 'apply')
    show(powerdns.port, 'fresh.lab.example', 'A')
    compare_with_powerdns(node, powerdns)


def create_container(api, node, vmid, name, address, nodes):
    print('The container "{0}" is created on {1} ...'.format(name, node.name), end=' ', flush=True)
    started = time.monotonic()
    api.create_container(node.name, vmid, name, address)
    for other in nodes:
        await_answer(other.port, name + '.lab.example', 'A')
    print('and {0} hosts answer for it {1:.1f} s later.'.format(
        len(nodes), time.monotonic() - started))


def claim(node, key):
    node.control('address', 'claim', '10.0.5.0/24', '--key', key, '--range', '10.0.5.100-10.0.5.150')


def lose_the_leader(nodes, api, powerdns):
    """Kills the leader's agent, and returns its node."""
    leader = leader_of(nodes)
    left = [node for node in nodes if node is not leader]
    print('$ kill -9 {0}    # the agent of {1}, which leads'.format(leader.agent.pid, leader.name))
    leader.kill()
    killed = time.monotonic()
    with aside():
        for node in left:
            show(node.port, 'web1.lab.example', 'A')
        answered = time.monotonic() - killed
        claim(left[1], 'bc:24:11:00:09:02')
        claimed = time.monotonic() - killed
        leader_of(left).control('cluster', 'status')
    print('The other two have answered dig after {0:.2f} s, and given out an address after {1:.1f} s.'
          .format(answered, claimed))
    create_container(api, left[0], 301, 'later', '10.0.5.98', left)
    await_answer(powerdns.port, 'later.lab.example', 'A')
    await_answer(powerdns.port, '-x', '10.0.5.98')
    with aside():
        compare_with_powerdns(left[0], powerdns)
    print('PowerDNS has it too.\n')
    return leader


def bring_back(lost, nodes):
    started = time.monotonic()
    lost.start()
    await_answer(lost.port, 'later.lab.example', 'A')
    settled(nodes)
    print('After {0:.1f} s, {1} has caught up:'.format(time.monotonic() - started, lost.name))
    show(lost.port, 'later.lab.example', 'A')
    with aside():
        lost.control('address', 'list')
        lost.control('cluster', 'members')
        lost.control('status')


def fill_the_house(node, cluster):
    print('More guests move in ...')
    household.move_in(cluster['tell'], node.ctl)
    node.ctl('collect')
    wait('the last of them', lambda: all(
        node.ask('guest', 'show', name) for name, _, _ in household.CONTAINERS[-3:]))
    wait('PowerDNS', lambda: node.get('/v1/status')['providers'][0]['state'] == 'in_step')
    node.control('network', 'list')
    node.control('search', 'jelly')


def join_a_site(node, directory, processes):
    attic = Attic(directory / 'attic', PIPAM, processes)
    attic.join(node)
    wait('the second site', lambda: node.get('/v1/sites')['sites'][0]['hosts'])
    node.control('site', 'list')
    show(attic.port, 'web1.lab.example', 'A')
    show(node.port, 'web1-attic.lab.example', 'A')


def run(directory, processes):
    cluster = processes.start_server('the simulated Proxmox', 'fakepve_cluster.py',
                                     HERE / 'guests.json', '--nodes', len(NODES))
    powerdns = PowerDNS(processes.start_server('PowerDNS', 'powerdns.py'))
    powerdns.prepare()
    for name, secret in (('token', cluster['secret']), ('powerdns-key', powerdns.key)):
        (directory / name).touch(0o600)
        (directory / name).write_text(secret)
    nodes = [Node(name, directory, processes) for name in NODES]
    for node in nodes:
        node.configure(cluster, powerdns)
    print('\nThree agents run on a simulated Proxmox cluster, with short timers: an election takes '
          '{0} s.'.format(ELECTION_MILLISECONDS // 1000))
    print('They poll its API every few seconds; a real host tells them of changes at once.\n',
          flush=True)
    with aside():
        nodes[0].run('output')
        start_agents(nodes)
    chapter('Guests have names, forward and reverse, on every host')
    ask_for_names(nodes)
    chapter('A new guest gets its own')
    api = ProxmoxAPI(cluster)
    create_container(api, nodes[1], 300, 'fresh', '10.0.5.99', nodes)
    show(nodes[2].port, 'fresh.lab.example', 'A')
    chapter('A claim gets an address that nobody has')
    claim(next(node for node in nodes if node is not leader_of(nodes)), 'bc:24:11:00:09:01')
    chapter('PowerDNS {0} follows, once you approve the first plan'.format(powerdns.version))
    show_powerdns(nodes[0], powerdns)
    chapter('A host dies, and comes back')
    bring_back(lose_the_leader(nodes, api, powerdns), nodes)
    with aside():
        fill_the_house(nodes[0], cluster)

    if os.environ.get('DEMO') == 'pictures':
        household.save_pictures(nodes[0].serve_page(), ROOT / '.build/pictures')
    chapter('A host that is in no cluster joins as a second site')
    join_a_site(nodes[0], directory, processes)
    if os.environ.get('DEMO') == 'keep':
        for node in nodes:
            print('{0}: dig @127.0.0.1 -p {1}; pipamctl --socket {2}/{0}.sock'.format(
                node.name, node.port, directory))
        print('Running; Ctrl-C ends it. The page, whose certificate your browser does not know:')
        print(nodes[0].serve_page(), flush=True)
        try:
            nodes[0].agent.wait()
        except KeyboardInterrupt:
            pass
        return
    for node in nodes:
        node.stop()
    print('The agents stopped cleanly. make demo DEMO=keep leaves them running, with the page.')


def main():
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    LOG.parent.mkdir(parents=True, exist_ok=True)
    # The user's settings must not matter: a proxy cannot reach loopback, pipam refuses files that
    # a group may write, and a long TMPDIR leaves no room in the path of a socket.
    os.environ['no_proxy'] = '*'
    os.umask(0o022)
    with (tempfile.TemporaryDirectory(prefix='pipam-demo-', dir='/tmp') as name,
          open(LOG, 'w', buffering=1, encoding='utf-8') as file, contextlib.redirect_stderr(file)):
        directory = pathlib.Path(name)
        # The servers' own temporary files go with it, however they end.
        os.environ['TMPDIR'] = name
        processes = Processes()
        try:
            run(directory, processes)
        except KeyboardInterrupt:
            sys.exit(130)
        except (Exception, SystemExit) as error:
            traceback.print_exc()
            sys.exit('{0}\nThe demo has failed. The logs are in {1}.'.format(error, LOG))
        finally:
            signal.signal(signal.SIGINT, signal.SIG_IGN)
            processes.stop()
            for log in sorted(directory.glob('*.log')):
                file.write('{0}:\n{1}'.format(log.name, log.read_text()))


main()
