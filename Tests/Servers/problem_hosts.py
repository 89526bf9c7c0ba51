"""Hosts on which a command can be typed as it is printed.

Each has its own network, host name, /etc, /run and /var/lib, with the package's users and default
paths. The folder problem_host has stand-ins for systemctl and journalctl.
"""

import json
import os
import pathlib
import pty
import re
import select
import shutil
import subprocess
import time
import tomllib

import cluster_network
import host_lab
from cluster_agents import DISK_OCTETS
from fake_clock import LIBFAKETIME, STEADY_TIMERS
from page_lab import page_folder
from rig.commands import expect_outcome, run_command
from rig.errors import WaitTimedOut
from rig.name_server import NameServer

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
COMMAND_SECONDS = 240
AGENT, AGENT_GROUP, PAGE = 990, 991, 992
USERS = f'pipam:x:{AGENT}:{AGENT}::/var/lib/pipam:/bin/sh\npipam-web:x:{PAGE}:{PAGE}::/:/bin/sh\n'
GROUPS = f'pipam:x:{AGENT}:\npipam-agent:x:{AGENT_GROUP}:pipam\npipam-web:x:{PAGE}:pipam\n'
MOUNTS = '''
hostname {name}
mount -t sysfs sysfs /sys
mount --bind sys/fs/cgroup /sys/fs/cgroup
mount -t tmpfs tmpfs /dev/shm
mount --bind etc /etc
mount --rbind lib /var/lib
mount --rbind run /run
mount -t tmpfs tmpfs /var/backups
echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start
echo ready
exec sleep infinity
'''


def quoted(key):
    return key if re.fullmatch(r'\w+', key) else f'"{key}"'


def toml(table, path=()):
    """A table as the text of a settings file."""
    plain = ''.join(f'{quoted(key)} = {json.dumps(value)}\n' for key, value in table.items()
                    if not isinstance(value, dict))
    names = '.'.join(map(quoted, path))
    return (f'[{names}]\n' if path and plain else '') + plain + ''.join(
        toml(value, (*path, key)) for key, value in table.items() if isinstance(value, dict))


def merge(table, changes):
    """Applies changes to a table; None removes a key."""
    for key, value in changes.items():
        if value is None:
            table.pop(key, None)
        elif isinstance(value, dict):
            merge(table.setdefault(key, {}), value)
        else:
            table[key] = value
    return table


def write(path, text, mode=0o644, group=0):
    """Replaces a file, so that nobody reads half of it."""
    path.parent.mkdir(parents=True, exist_ok=True)
    new = path.with_name('.' + path.name + '.new')
    new.write_text(text)
    new.chmod(mode)
    os.chown(new, 0, group)
    new.replace(path)


def edit(path, changes, **access):
    """Changes keys of a settings file."""
    table = tomllib.loads(path.read_text()) if path.exists() else {}
    write(path, toml(merge(table, changes)), **access)


class Host(host_lab.Host):
    """One host, with the package installed and nothing started."""

    def __init__(self, node, name, directory, programs, environment):
        super().__init__(name, directory, f'n{node}')
        self.node, self.address = node, cluster_network.address(node)
        self.control_socket = directory / 'run/pipam/control.sock'
        self.configuration = directory / 'etc/pipam/config.toml'
        self.state = directory / 'lib/pipam'
        self.clock = directory / 'run/clock'
        self.environment = {
            'PATH': f'/run/host:/run/programs:{HERE}/pve_commands:/usr/sbin:/usr/bin',
            'HOME': '/run/root', 'CHECKOUT': str(ROOT), 'PROXMOX_API': cluster_network.HUB,
            'FAKETIME_TIMESTAMP_FILE': '/run/clock', 'FAKETIME_CACHE_DURATION': '1',
            'FAKETIME_DONT_FAKE_MONOTONIC': '1', **environment}
        self._make_files(programs)
        self.install(programs)
        self.ip('link add vmbr0 type bridge forward_delay 0', 'address flush dev eth0',
                'link set eth0 master vmbr0', f'address add {self.address}/24 dev vmbr0',
                f'link set vmbr0 address 02:00:00:00:00:{node:02x} up')
        self.holder = subprocess.Popen(
            [*cluster_network.Network.inside(node), 'unshare', '--mount', '--uts', 'sh', '-ec',
             MOUNTS.format(name=name)], cwd=directory, stdout=subprocess.PIPE, text=True)
        assert self.holder.stdout.readline() == 'ready\n', f'{name} has no files of its own'

    def __repr__(self):
        return self.name

    def _make_files(self, programs):
        etc = self.directory / 'etc'
        shutil.rmtree(etc)
        cluster_network.run('cp', '-a', '/etc', str(etc))
        for name in ('pve', 'pipam', 'dnsmasq.d', 'network'):
            shutil.rmtree(etc / name, ignore_errors=True)
        for name, lines in (('passwd', USERS), ('group', GROUPS)):
            write(etc / name, re.sub(r'(?m)^(pipam.*|.*:x:99[012]:.*)\n', '',
                                     (etc / name).read_text()) + lines)
        write(etc / 'hosts', f'127.0.0.1 localhost\n{self.address} {self.name}\n')
        write(etc / 'resolv.conf', 'nameserver 127.0.0.1\n')
        for folder in ('run/units', 'run/journal', 'run/programs', 'run/systemd/system',
                       'run/pve/store', 'lib', 'sys/fs/cgroup'):
            (self.directory / folder).mkdir(parents=True)
        cluster_network.run('mount', '-t', 'tmpfs', '-o', f'mode=755,size={DISK_OCTETS}', 'tmpfs',
                            str(self.directory / 'lib'))
        shutil.copytree(HERE / 'problem_host', self.directory / 'run/host')
        shutil.copy(STEADY_TIMERS, self.directory / 'run/host')
        shutil.copytree(page_folder(programs), self.directory / 'run/page')
        self.set_clock(0)
        write(self.configuration, (ROOT / 'packaging/config.toml').read_text())

    def install(self, programs):
        """Puts these programs in place, as the package would; nothing is restarted."""
        for name in ('pipam', 'pipamctl', 'pipam-observer'):
            link = self.directory / 'run/programs' / name
            link.unlink(missing_ok=True)
            link.symlink_to(programs / name)
        self.pipamctl_path = programs / 'pipamctl'

    def path(self, name):
        """Where a file of the host is seen from outside."""
        return pathlib.Path(f'/proc/{self.holder.pid}/root{name}')

    def configure(self, changes):
        """Changes keys of the host's own file."""
        edit(self.configuration, changes, mode=0o640, group=AGENT_GROUP)

    def use_clock(self):
        """Programs that start from now on follow `set_clock`."""
        self.environment['HOST_CLOCK'] = f'/run/host/{STEADY_TIMERS.name}:{LIBFAKETIME}'

    def set_clock(self, seconds):
        """Sets the clock so far off the real time."""
        write(self.clock, f'{seconds:+d}')

    # Commands

    def _entering(self, command):
        return ['nsenter', '--target', str(self.holder.pid), '--net', '--mount', '--uts',
                'bash', '-c', command]

    def shell(self, command, **options):
        """Runs a command as a script of root would. It has to succeed; `run_command` has the
        options that say otherwise."""
        return run_command(
            self._entering(command), env=self.environment, timeout=COMMAND_SECONDS, **options)

    def run(self, command, **options):
        """What such a command prints on standard output."""
        return self.shell(command, **options).stdout

    def fail_unit(self, command, reason):
        """Runs a command of systemctl that has to fail. The reason is in the journal."""
        before = self.log().count(reason)
        self.run(command, status=(1,))
        assert self.log().count(reason) > before, f'{command} has not logged "{reason}"'

    def spawn(self, command):
        """Starts a program that goes on running."""
        return subprocess.Popen(self._entering('exec ' + command), env=self.environment, text=True,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)

    def type(self, command, answers=None, paste='', **outcome):
        """Runs a command on a terminal, and returns what it printed. A question is answered with
        Enter, unless it has one of the keys of `answers` in it; "[y/N]" with yes. `paste`
        is a line that the command reads without asking. `outcome` is for `expect_outcome`."""
        terminal, far_end = pty.openpty()
        process = subprocess.Popen(
            ['setsid', '--ctty', *self._entering(command)], env=self.environment, stdin=far_end,
            stdout=far_end, stderr=far_end)
        os.close(far_end)
        with open(terminal, 'r+b', buffering=0) as file:
            file.write(paste.encode() + b'\n' * bool(paste))
            text = converse(file, (answers or {}) | {'[y/N]': 'y'})
            # A program that has closed its output may still run, and would be hung up on.
            process.wait(COMMAND_SECONDS)
        expect_outcome(f'{self}# {command}', process.returncode, text, **outcome)
        return text

    # The agent

    @property
    def is_running(self):
        return (self.directory / 'run/units/pipam.wanted').exists()

    @property
    def dns(self):
        """Whatever answers at the host's address, asked from the host itself."""
        return NameServer(self.address, namespace=self.namespace)

    def problems(self):
        """The errors and notices of its status, or of `pipam health` if no agent runs."""
        if self.is_running:
            answer = self.get('/v1/status')
        else:
            answer = json.loads(self.run('pipam health --json', status=(0, 2)))
        return answer['problems'] + answer.get('notices', [])

    def role(self):
        return self.get('/v1/cluster')['role']

    def agent_process(self):
        return int((self.directory / 'run/units/pipam.pid').read_text())

    def signal(self, number):
        os.kill(self.agent_process(), number)

    def log(self):
        """What pipam's units have logged."""
        return ''.join(path.read_text(errors='replace')
                       for path in sorted(self.directory.glob('run/journal/pipam*')))


def converse(terminal, answers):
    """Reads a terminal until its program ends, and answers each question."""
    text, answered, deadline = '', 0, time.monotonic() + COMMAND_SECONDS
    while time.monotonic() < deadline:
        if select.select([terminal], [], [], 0.2)[0]:
            try:
                text += terminal.read(1 << 16).decode(errors='replace').replace('\r', '')
            except OSError:
                return text
        elif len(text) > answered and text.endswith((': ', '] ')):
            answered, question = len(text), text.rsplit('\n', 1)[-1]
            answer = next((answers[key] for key in answers if key in question), '')
            terminal.write(answer.encode() + b'\n')
    raise WaitTimedOut(f'a command does not end:\n{text}')
