#!/usr/bin/env python3
"""Certificates at their end, a wrong clock, a wrong zone, and /etc/pve away.

    unshare --net --mount --pid --fork --kill-child --mount-proc \\
        python cluster_runbook.py --program .build/debug/pipam

Each fault has to raise its alert, `pipamctl status` has to name it first, and the commands that end
it stand in the alert's entry of troubleshooting.md. Three agents were enrolled 85 days ago, by
clocks that libfaketime sets. Needs root, prometheus and faketime. Prints one JSON object; the
status is 1 if a check fails or takes too long.
"""

import hashlib
import json
import pathlib
import re
import shutil
import zlib

import cluster_network
import cluster_scenario
from cluster_alerts import RULES, ROOT, SHARED, alerts, start_prometheus
from cluster_history import expect, stop_with_snapshot
from cluster_scenario import have_votes, leader
from fake_clock import FAKETIME
from rig.waiting import wait

NODES = [1, 2, 3]
DAY = 86400
PROXMOX = pathlib.Path('/etc/pve')
NAME = 'www.example.com'
RIGHT, WRONG = bytes([10, 0, 9, 1]), bytes([10, 0, 9, 9])


def make_proxmox(directory):
    """Makes the directory that stands for Proxmox's shared files, in this mount namespace alone."""
    files = directory / 'etc'
    shutil.copytree('/etc', files, symlinks=True)
    (files / 'pve').mkdir()
    cluster_network.run('mount', '--bind', str(files), '/etc')
    shared = directory / 'pve'
    (shared / 'priv').mkdir(parents=True)
    (shared / 'pipam').mkdir()
    (shared / 'pipam/cluster.toml').write_text(SHARED)
    (shared / '.members').write_text('{}')
    show_proxmox(directory)


def show_proxmox(directory):
    """Mounts /etc/pve, as if pve-cluster ran."""
    cluster_network.run('mount', '--bind', str(directory / 'pve'), str(PROXMOX))


def hide_proxmox():
    """Unmounts /etc/pve, as if pve-cluster had ended."""
    cluster_network.run('umount', '--lazy', str(PROXMOX))


class Host:
    """One of the hosts, with the commands that a person on call runs there."""

    def __init__(self, agent):
        self.agent = agent
        self.name = 'pve{0}'.format(agent.node)
        self.clock = agent.directory / 'clock'
        agent.environment.update(
            LD_PRELOAD=FAKETIME, FAKETIME_TIMESTAMP_FILE=str(self.clock),
            FAKETIME_CACHE_DURATION='1', FAKETIME_DONT_FAKE_MONOTONIC='1')
        text = agent.configuration.read_text()
        text = re.sub(r'directory = ".*/common"\n', '', text[:text.index('[mapping.')])
        agent.configuration.write_text(text)
        self.commands = {
            'pipam enroll': self.enroll,
            'systemctl restart pipam': self.restart,
            'pipam reset': self.reset,
        }

    def set_clock(self, seconds):
        """Sets the host's clock so far off the real time."""
        self.clock.with_suffix('.new').write_text('{0:+d}'.format(seconds))
        self.clock.with_suffix('.new').rename(self.clock)

    def enroll(self, *options):
        """Runs `pipam enroll` on the host."""
        self.pipam('enroll', *options)

    def pipam(self, verb, *options):
        """Runs a command of `pipam` on the host."""
        if (PROXMOX / '.members').exists():
            (PROXMOX / '.members').write_text(json.dumps({
                'nodename': self.name, 'cluster': {'name': 'lab', 'quorate': 1}}))
        cluster_network.run(
            'env', *('{0}={1}'.format(*item) for item in self.agent.environment.items()),
            *cluster_network.Network.inside(self.agent.node), self.agent.program, verb,
            '--config', str(self.agent.configuration), *options)

    def start(self):
        """Enrols and starts the agent, as its unit does."""
        self.enroll('--if-shared')
        self.agent.start()

    def restart(self):
        """Stops, enrols and starts the agent, as its unit does."""
        self.agent.stop()
        self.start()

    def reset(self):
        """Runs `pipam reset`, and does what systemd would."""
        self.agent.stop()
        self.pipam('reset', '--yes')
        self.start()

    def first_problem(self):
        """The first problem that `pipamctl status` shows."""
        problems = self.agent.get('/v1/status')['problems']
        return '{about}: {message}'.format(**problems[0]) if problems else ''


class Entry:
    """The entry of docs/operating/troubleshooting.md that an alert leads to."""

    def __init__(self, alert):
        rule = RULES.read_text().split('- alert: ' + alert + '\n')[1]
        anchor = re.search(r'runbook_url: \S+#(\S+)', rule)[1]
        document = (ROOT / 'docs/operating/troubleshooting.md').read_text()
        titles = re.findall('^## (.*)$', document, re.MULTILINE)
        title = next(t for t in titles if t.lower().replace(' ', '-') == anchor)
        self.text = document.split('\n## ' + title + '\n')[1].split('\n## ')[0]

    def type(self, command, host):
        """Runs a command on a host, after checking that the entry has it."""
        expect('the entry has it', '`' + command + '`' in self.text, command)
        if command.startswith('pipamctl '):
            return host.agent.ctl(*command.split()[1:])
        return host.commands[command]()

    def names(self, command):
        """Checks that the entry has a command that cannot be run here as it stands."""
        expect('the entry has it', '`' + command + '`' in self.text, command)


def fires(alert, host, words):
    """Waits for the alert, and until the host's first problem has these words; returns it."""
    wait(alert + ' fires', lambda: (alert, host.agent.node) in alerts())
    return wait('status names it first', lambda: (
        lambda text: text if words in text else None)(host.first_problem()))


def ends(alert, host):
    """Waits for the end of the alert."""
    wait(alert + ' ends', lambda: (alert, host.agent.node) not in alerts())


def snapshot(agent):
    """The path of the agent's last snapshot."""
    return max(agent.state.glob('log/snapshots/*.state'), key=lambda path: path.name)


def change_address(record):
    return record.replace(RIGHT, WRONG)


def falsify(path, change=change_address):
    """Changes the records of a snapshot, but not their lengths, and corrects all checksums."""
    octets, new, start, number = path.read_bytes(), b'', 0, 0
    while start < len(octets):
        size = int.from_bytes(octets[start:start + 4], 'little')
        record = change(octets[start + 8:start + 8 + size])
        head = octets[start:start + 4]
        crc = zlib.crc32(number.to_bytes(8, 'little') + head + record)
        new += head + crc.to_bytes(4, 'little') + record
        start, number = start + 8 + size, number + 1
    expect('something is another', new != octets, str(path))
    path.write_bytes(new)
    note = path.with_suffix('.descriptor')
    content = note.read_bytes()[:-32].replace(
        hashlib.sha256(octets).digest(), hashlib.sha256(new).digest())
    note.write_bytes(content + hashlib.sha256(content).digest())


def let_certificates_age(hosts):
    """The certificates end in five days, and are renewed."""
    said = fires('PipamCertificateEnding', hosts[1], 'member certificate expires')
    entry = Entry('PipamCertificateEnding')
    for host in hosts:
        entry.type('pipam enroll', host)
        ends('PipamCertificateEnding', host)
    return said


def put_clock_off(host, others):
    """The clock of one host is an hour ahead."""
    host.set_clock(3600)
    said = fires('PipamClockOff', host, 'clock: ')
    wrong = [other.name for other in others if 'clock' in other.first_problem()]
    expect('nobody else is blamed', not wrong, wrong)
    entry = Entry('PipamClockOff')
    entry.names('chronyc makestep')
    host.set_clock(0)
    ends('PipamClockOff', host)
    return said


def withhold_zone(host, other):
    """The host has a wrong address on its disk."""
    stop_with_snapshot(host.agent)
    expect('the snapshot has the record', RIGHT in snapshot(host.agent).read_bytes(), host.name)
    falsify(snapshot(host.agent))
    host.start()
    said = fires('PipamZoneWithheld', host, 'differs from what most voters have')
    entry = Entry('PipamZoneWithheld')
    entry.type('systemctl restart pipam', host)
    wait('it comes back', lambda: 'most voters' in host.first_problem())
    entry.type('pipamctl cluster leave', host)
    entry.type('pipam reset', host)
    ends('PipamZoneWithheld', host)
    wait('it votes again', lambda: other.agent.ctl('cluster', 'members').count('voter') >= 3)
    return said


def take_proxmox_away(host, directory):
    """pve-cluster ends, and the agent is restarted meanwhile."""
    hide_proxmox()
    said = fires('PipamSettingsHidden', host, 'file system is not mounted')
    host.restart()
    wait('it goes on', lambda: host.agent.get('/v1/zones/example.com'))
    Entry('PipamSettingsHidden').names('systemctl restart pve-cluster')
    show_proxmox(directory)
    ends('PipamSettingsHidden', host)
    return said


def let_certificate_end(host, others):
    """One host has not renewed its certificate for three months, and starts without enrolment."""
    for one in [host, *others]:
        one.set_clock(61 * DAY)
    for other in others:
        other.enroll()
    for one in [host, *others]:
        one.set_clock(95 * DAY)
    host.agent.stop()
    host.agent.start()
    # Not the first problem: Proxmox has the real time, so the clock is off too.
    said = wait('it says so', lambda: next((
        problem['message'] for problem in host.agent.get('/v1/status')['problems']
        if problem['code'] == 'member_certificate_ended'), None))
    Entry('PipamCertificateEnding').type('pipam enroll', host)
    wait('it is let in', lambda: host.agent.ctl('record', 'list', '--name', NAME))
    return said


def carry_out(agents):
    """Runs the scenario; returns the first problem that each status showed."""
    directory = agents[0].directory.parent
    make_proxmox(directory)
    hosts = [Host(agent) for agent in agents]
    for host in hosts:
        host.set_clock(-85 * DAY)
        host.start()
    wait('the cluster forms', lambda: have_votes(agents) and leader(agents))
    wait('there is the zone', lambda: agents[0].get('/v1/zones/example.com'))
    for host in hosts:
        host.set_clock(0)
    prometheus = start_prometheus(directory)
    wait('Prometheus answers', lambda: alerts() is not None)
    first, second, third = hosts
    said = {'certificate': let_certificates_age(hosts)}
    wait('a record is there', lambda: agents[0].ctl('record', 'add', NAME, 'A', '10.0.9.1'))
    said['clock'] = put_clock_off(third, [first, second])
    said['zone'] = withhold_zone(third, first)
    said['settings'] = take_proxmox_away(second, directory)
    prometheus.kill()
    said['ended'] = let_certificate_end(third, [first, second])
    return said


if __name__ == '__main__':
    cluster_scenario.main(__doc__, NODES, 'pcn', carry_out)
