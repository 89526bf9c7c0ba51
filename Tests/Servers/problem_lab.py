"""A cluster in which problems are brought about, seen, and ended by their remedies."""

import dataclasses
import json
import os
import re

import cluster_network
from problem_hosts import ROOT, Host
from problem_proxmox import Proxmox
from rig.barrier import settled
from rig.errors import NotYet, Wrong
from rig.waiting import wait

DOMAIN = 'example.com'
NETWORK = '10.0.5.0/24'
SETUP = f'pipamctl setup --yes --domain {DOMAIN} --network {NETWORK}'
# What is left of a host that is installed anew. Before `pipam reset`, remedies said this too.
ANEW = 'systemctl stop pipam && find /var/lib/pipam -mindepth 1 -delete && systemctl start pipam'
UNITS = 'pveproxy pipam-files pipam-observer pipam'
# Shorter than the defaults, and long enough for a busy machine.
TIMERS = {'collect_interval': 2, 'quick_interval': 1,
          'cluster': {'heartbeat_interval': 200, 'election_timeout': 3000}}
NODES = range(1, 6)
COMMAND = re.compile(r'\b(pipamctl|systemctl|journalctl|pveum|pvesh|pdnsutil|qm|pct|chmod) '
                     r'|\bpipam (enroll|reset|clean|reconcile|check-config)')
CASES = []


@dataclasses.dataclass
class Case:
    name: str
    function: object
    codes: tuple
    hosts: int
    is_slow: bool
    is_bare: bool
    needs_old: bool


def case(*codes, hosts=3, slow=False, bare=False, old=False):
    """Declares a function of a `Lab` that has to see these codes begin and end.

    The cases of a file that ask for as many `hosts` share a cluster, which each leaves healthy.
    With several numbers, the case runs for each. `slow` is for `make test-long`. A `bare` case gets
    hosts of its own, on which nothing is started yet. `old` needs an earlier release's programs.
    """
    def declare(function):
        counts = hosts if isinstance(hosts, tuple) else (hosts,)
        for count in counts:
            name = function.__name__ + (f'_of_{count}' if len(counts) > 1 else '')
            CASES.append(Case(name, function, codes, count, slow, bare, old))
        return function
    return declare


class Text:
    """Advice to an operator, whose commands can be typed."""

    def __init__(self, lab, text):
        self.lab, self.text = lab, ' '.join(text.split())
        self.typed = []

    def says(self, words):
        """Checks that the advice has these words, before a case does what they say."""
        assert words in self.text, f'"{words}" is not in: {self.text}'

    def type(self, command, host, answers=None, status=None, refused='', paste='', **placeholders):
        """Types a command of the advice on a host. Only `placeholders`, such as ZONE, are filled
        in. Returns what it printed."""
        assert re.search(rf'(?<![\w-]){re.escape(command)}(?![\w-]| --)', self.text), (
            f'"{command}" is not in: {self.text}')
        for name, value in placeholders.items():
            command = command.replace(name, str(value))
        self.typed.append(command)
        if command.startswith(('qm ', 'pct ')):
            return self.lab.proxmox.type(command)
        return host.type(command, answers, paste, status=status, refused=refused)

    def find(self, pattern):
        """The part of the advice that matches, for a command with a number or name in it."""
        found = re.search(pattern, self.text)
        assert found, f'"{pattern}" is not in: {self.text}'
        return found[0]


class Shown(Text):
    """A problem that hosts show. Its text is the message and the remedy of the first one."""

    def __init__(self, lab, code, problems):
        self.code, self.problems = code, problems
        first = next(iter(problems.values()))
        super().__init__(lab, f'{first["message"]}; {first["remedy"]}')

    def on(self, host):
        """The same with the text of this host."""
        own = Shown(self.lab, self.code, {host: self.problems[host]})
        own.typed = self.typed
        return own

    def ends(self):
        """Waits until none of the hosts shows it."""
        # What follows a condition is for other causes.
        advice = self.text.split('; if ')[0]
        assert self.typed or not COMMAND.search(advice), f'not typed: {self.text}'
        for host in self.problems:
            wait(f'{self.code} ends on {host}', lambda host=host: not shown(host, self.code))
        self.lab.ended.add(self.code)


def shown(host, code, words=''):
    """The host's problem with this code, if it has one."""
    return next((problem for problem in host.problems()
                 if problem.get('code') == code
                 and words in '{message}; {remedy}'.format(**problem)), None)


def is_in_every_view(host, problem):
    """Checks that people and monitoring are told the same as the status."""
    code, is_error = problem['code'], problem['severity'] == 'error'
    health = host.shell('pipam health --json', status=(0, 1, 2))
    answer = json.loads(health.stdout)
    if code in ('configuration_unusable', 'shared_settings_unusable') and 'problems' not in answer:
        # It reads the files itself, and fails at their mistake.
        assert health.returncode and '.toml:' in health.stdout, health
    else:
        assert code in [one['code'] for one in answer['problems'] + answer['notices']], answer
        assert health.returncode == (2 if answer['problems'] else 0), health
    if code == 'agent_stopped':
        return True
    status = host.shell('pipamctl status --exit-code', status=(0, 2))
    assert problem['remedy'] in ' '.join(status.stdout.split()), status
    assert status.returncode == 2 or not is_error, status
    # Events begin with the cluster's state.
    events = [] if code == 'no_cluster' else ['pipamctl events --json']
    for command in ['pipamctl cluster status --json', *events]:
        assert re.search(f'"code" ?: ?"{code}"', host.run(command)), f'{command} lacks it'
    if code != 'metrics_down':
        metrics = host.run('curl --silent http://127.0.0.1:9553/metrics')
        assert f'pipam_problems{{code="{code}"' in metrics, 'the metrics lack it'
    return True


def check_words(problem):
    """Checks what terminal, page and mail say. With PIPAM_PRINT_PROBLEMS set, prints it too."""
    assert problem.get('explanations') or problem['code'] == 'agent_stopped', problem
    for one in problem.get('explanations', []):
        text = '\n  '.join([one['summary'], *one['advice']])
        if os.environ.get('PIPAM_PRINT_PROBLEMS'):
            print(f'[{problem["code"]}] {text}\n  (all: {problem["remedy"]})', flush=True)
        assert one['advice'] and 'VMID' not in text, text


def visible(programs, place):
    """Shows a folder of programs where the package's users may run them."""
    place.mkdir()
    cluster_network.run('mount', '--bind', str(programs), str(place))
    return place


class Lab:
    """Proxmox hosts. `leader` is made to lead, and `follower` is another one, if there is one."""

    def __init__(self, directory, programs, old, count):
        self.directory, self.programs, self.old = directory, programs, old
        self.network = cluster_network.Network(NODES)
        self.proxmox = Proxmox(directory)
        self.machines = []
        for _ in range(count):
            self.proxmox.add_host(self.new_host())
        self.hosts = list(self.machines)
        self.leader, self.follower = self.hosts[0], self.hosts[:2][-1]
        self.both = self.hosts[:2]
        # Servers of others that cases have started, by name.
        self.servers = {}
        self.ended = set()

    def new_host(self, name=None, proxmox=None):
        """A further machine, which is no Proxmox host yet. It is for the lab's own Proxmox, unless
        another is given."""
        node, proxmox = len(self.machines) + 1, proxmox or self.proxmox
        name = name or f'pve{node}'
        if node not in NODES:
            self.network.join(node)
            self.network.nodes = [*self.network.nodes, node]
        self.machines.append(Host(node, name, proxmox.directory / name, self.programs,
                                  {'PVEUM_STATE': str(proxmox.accounts)}))
        return self.machines[-1]

    def start(self, timers=TIMERS):
        """Installs pipam on each host, which has one container."""
        for host in self.hosts:
            host.configure(timers)
            self.proxmox.add_container(
                host, 100 + host.node, f'web{host.node}', f'10.0.5.{host.node}')
            host.run(f'systemctl start {UNITS}')
        self.lead()

    def set_up(self):
        """Gives the guests their names, as `pipamctl setup` does in a script."""
        self.leader.run(f'{SETUP} --no-web --no-listen-to-guests')
        self.await_health()

    def await_token(self):
        """Waits until every host asks Proxmox's API. Others read setup's token seconds later."""
        for host in self.hosts:
            wait(f'{host} has the token', lambda host=host: any(
                source['name'] == 'proxmox' for source in host.get('/v1/status')['sources']))

    def lead(self, host=None):
        """Makes a host the leader."""
        host = host or self.leader
        wait(f'{host} leads', lambda: host.role() == 'leader' or not host.run(
            f'pipamctl cluster transfer {host}'))

    def await_health(self, hosts=None):
        """Waits until the hosts vote, have no problem, and answer for a guest."""
        hosts = hosts or self.hosts
        expected = ['two_hosts'] if len(hosts) == 2 else []

        def is_well(host):
            problems = host.problems()
            if [problem['code'] for problem in problems] != expected:
                raise NotYet(problems)
            members = host.get('/v1/cluster/members?stale=true')['members']
            if [member['is_voter'] for member in members] != [True] * len(hosts):
                raise NotYet(members)
            if (standing := host.get('/v1/cluster')['standing']) != 'member':
                raise NotYet(standing)
            return host not in self.hosts or host.dns.resolve(f'web1.{DOMAIN}') == ['10.0.5.1']
        for host in hosts:
            wait(f'{host} is well', lambda host=host: is_well(host))
        self.lead(hosts[0])
        settled(hosts)

    def each(self, command, hosts=None):
        """Runs a command on the leader and the follower, or on these hosts."""
        for host in hosts or self.both:
            host.run(command)

    def reconfigure(self, changes, hosts=None):
        """Changes the own files of hosts, and restarts their agents. `changes` may be a function of
        the host."""
        for host in hosts or self.both:
            host.configure(changes(host) if callable(changes) else changes)
            host.run('systemctl restart pipam')

    def see(self, code, on=None, words=''):
        """Waits until the leader and the follower show a code, in every view.

        `on` names other hosts, for a problem with which no host can lead. `words` have to be in the
        message or the remedy.
        """
        def look(host):
            if not on:
                self.lead()
            problem = shown(host, code, words)
            if not problem:
                raise NotYet(host.problems())
            try:
                return is_in_every_view(host, problem) and problem
            except AssertionError as error:
                # The views are read one after the other. If they never agree, the case fails.
                raise Wrong(f'the views differ: {error}') from error
        problems = {host: wait(f'{host} shows {code}', lambda host=host: look(host))
                    for host in on or self.both}
        check_words(next(iter(problems.values())))
        return Shown(self, code, problems)

    def manual(self, title, page='operating/cluster.md'):
        """A section of the manual."""
        document = (ROOT / 'docs' / page).read_text()
        return Text(self, document.split(f'\n## {title}\n')[1].split('\n## ')[0])

    def change(self, host, label):
        """Checks that the cluster makes changes: a record that is added is answered."""
        name = f'{label}.{DOMAIN}'
        wait(f'{host} adds {name}', lambda: host.run(f'pipamctl record add {name} A 10.0.9.1'))
        settled([host])
        assert host.dns.resolve(name) == ['10.0.9.1'], f'{host} lacks {name}'
