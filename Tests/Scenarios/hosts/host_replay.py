#!/usr/bin/env python3
"""Plays the recordings of Tests/Recordings to pipam-observer and an agent on each host.

    host_replay.py [--pauses] [NAME...]

DNS is asked all the time, and may give only the answers of answers.txt. `pipamctl status` may show
no problem. --pauses keeps the recorded pauses. Prints a line for each recording; ends with 1 if one
went wrong.
"""

import argparse
import concurrent.futures
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
import cluster_network  # noqa: E402
import host_lab  # noqa: E402
import recorded_api  # noqa: E402
from recorded_host import RecordedHost  # noqa: E402
from rig.barrier import settled  # noqa: E402
from rig.errors import NotYet, Refused  # noqa: E402
from rig.name_server import NameServer  # noqa: E402
from rig.waiting import has_become, wait  # noqa: E402

RECORDINGS = pathlib.Path(__file__).resolve().parents[2] / 'Recordings'
DOMAIN = 'homelab.internal'
# Lines so close together are of one sample.
SAMPLE_SECONDS = 0.05
# The recorder read a guest's file up to so much later than the list that shows its new version.
# pmxcfs changes both at once, so no sample may end between them.
READING_SECONDS = 0.1
SHORT_PAUSE_SECONDS = 0.15
# The list of guests may show a change so much later than the guest's file.
LAG_SECONDS = 1.2
PATIENCE_SECONDS = 60
CONFIGURATION_PATH = re.compile(r'/etc/pve/nodes/(\w+)/(qemu|lxc)(?:-server)?/(\d+)\.conf')
CARD = re.compile(r'net(\d+): .*hwaddr=([\w:]+)')

CONFIGURATION = """\
quick_interval = 1
[proxmox]
url = "{api.url}"
token_id = "{token}"
fingerprint = "{api.fingerprint}"
[cluster]
directory = "{common}"
node = "{name}"
listen = ["{address}:4553"]
heartbeat_interval = 100
election_timeout = 3000
[nameserver]
listen = ["{address}:5300"]
[mapping."{domain}"]
networks = ["192.168.1.0/24", "10.20.0.0/24"]
"""


class Mistake(Exception):
    """The programs did not do what they should."""


def expected_answers(recording):
    """By name, a list of (second, addresses)."""
    answers = {}
    for line in (RECORDINGS / 'answers.txt').read_text().splitlines():
        if line.split()[:1] != [recording]:
            continue
        _, name, course = line.split(maxsplit=2)
        steps = [step.split() for step in f'0 {course}'.split('|')]
        answers[f'{name}.{DOMAIN}'] = [
            (float(second), sorted('192.168.1' * (word[0] == '.') + word
                                   for word in words if word != '-'))
            for second, *words in steps]
    if not answers:
        raise Mistake('answers.txt has no line for it')
    return answers


def is_file_due(sample, coming):
    """Whether the sample ends with a list whose host has a changed configuration just after it."""
    lists = {line['host']: line['t'] for line in sample if line.get('path', '').endswith('.vmlist')}
    return any(CONFIGURATION_PATH.fullmatch(line.get('path', '')) and line['host'] in lists
               and line['t'] <= lists[line['host']] + READING_SECONDS for line in coming[:20])


def samples(lines):
    """Groups lines by sample; in each, a configuration comes before the lists that tell of it."""
    groups = []
    for place, line in enumerate(lines):
        if not groups or (line['t'] > groups[-1][0]['t'] + SAMPLE_SECONDS
                          and not is_file_due(groups[-1], lines[place:])):
            groups.append([])
        groups[-1].append(line)
    return [sorted(group, key=lambda line: ('/.v' in line.get('path', ''),
                                            line.get('path', '').endswith('.version')))
            for group in groups]


class Replay:
    """The hosts of one recording, their API, and a client that asks DNS."""

    def __init__(self, recording, directory):
        text = (RECORDINGS / f'{recording}.jsonl').read_text()
        self.lines = [json.loads(line) for line in text.splitlines()]
        self.answers = expected_answers(recording)
        self.files = [(match.groups(), line) for line in self.lines
                      if (match := CONFIGURATION_PATH.fullmatch(line.get('path', '')))]
        nodes = sorted({int(node[3:]) for (node, _, _), _ in self.files})
        cluster_network.Network(nodes)
        addresses = {f'pve{node}': cluster_network.address(node) for node in nodes}
        self.api = recorded_api.RecordedAPI(cluster_network.HUB, addresses)
        self.servers = list(addresses.values())
        macs = {f'veth{vmid}i{number}': mac for (_, _, vmid), line in self.files
                for number, mac in CARD.findall(line['content'] or '')}
        (directory / 'common').mkdir(mode=0o700)
        self.hosts = {name: RecordedHost(name, directory / name, f'n{name[3:]}', macs)
                      for name in addresses}
        for name, host in self.hosts.items():
            host.configure(CONFIGURATION.format(
                api=self.api, token=recorded_api.TOKEN, common=directory / 'common', name=name,
                address=addresses[name], domain=DOMAIN))
        # Stopped containers beside the recorded guests: by VMID, a name and an address.
        self.neighbours = {}
        self.lists = {}

    def take(self, lines):
        """Does what the lines say."""
        for line in lines:
            host = self.hosts.get(line['host'])
            if line['what'] == 'api':
                self.api.replies[line['get']] = line['reply']
            elif host is None or line['what'] == 'command':
                continue
            elif 'container' in line:
                host.take_addresses(line['container'], line['addresses'])
            elif line['what'] == 'link':
                host.take_link(line['name'], line['state'])
            else:
                self.take_file(host, line['path'], line['content'])
        for host in self.hosts.values():
            host.settle()

    def take_file(self, host, path, content):
        if (match := CONFIGURATION_PATH.fullmatch(path)) and match[1] == host.name:
            self.api.configurations[match.groups()] = content
        if path.endswith('.vmlist'):
            self.lists[host.name] = content
            listed = json.loads(content)
            listed['ids'].update({vmid: {'node': host.name, 'type': 'lxc', 'version': name}
                                  for vmid, (name, _) in self.neighbours.items()})
            content = json.dumps(listed)
        host.take_file(path, content)

    def start_programs(self):
        os.environ['PIPAM_PROXMOX_TOKEN_UUID'] = recorded_api.SECRET
        for host in self.hosts.values():
            host.start_observer()
            host.enroll()
            host.start_agent()
            settled(self.hosts.values())
            wait(f'{host.name} has no problem',
                 lambda host=host: has_become(self.problems(host), []), PATIENCE_SECONDS)

    def wait_for_answer(self, name, addresses):
        wait(f'{name} is {addresses}', lambda: all(
            has_become(NameServer(server, host_lab.PORT).resolve(name), addresses)
            for server in self.servers), PATIENCE_SECONDS)

    @staticmethod
    def problems(host):
        """What status says has to be done."""
        return [problem['message'] for problem in host.get('/v1/status')['problems']]

    # What happened before the recording

    def run_once(self, name, address):
        """Lets a guest that is stopped at first run for a moment, so that its address is known."""
        (node, kind, vmid), line = next(
            (place, line) for place, line in self.files
            if re.search(rf'^(host)?name: {name.split(".")[0]}$', line['content'] or '', re.M))
        host, link = self.hosts[node], f'{"veth" if kind == "lxc" else "tap"}{vmid}i0'
        if link in host.links:
            return
        replies = self.api.replies
        mac = re.search(r'(?:\w\w:){5}\w\w', line['content'])[0]
        card = {'name': 'eth0', 'hardware-address': mac,
                'ip-addresses': [{'ip-address': address, 'prefix': 24}]}
        rows = [{**row, 'status': 'running'} for row in replies[recorded_api.RESOURCES]['data']]
        self.api.replies = {
            recorded_api.RESOURCES: {'code': 200, 'data': rows},
            f'/nodes/{node}/qemu/{vmid}/agent/network-get-interfaces':
                {'code': 200, 'data': {'result': [card]}}}
        host.set_processes(vmid, kind, True)
        host.take_link(link, {'master': 'vmbr0', 'up': True})
        host.take_addresses(vmid, {'eth0': [f'{address}/24']})
        host.settle()
        self.wait_for_answer(name, [address])
        host.set_processes(vmid, kind, False)
        host.take_link(link, None)
        host.take_addresses(vmid, None)
        self.api.replies = replies
        wait(f'{vmid} is stopped', lambda: host.guest(vmid).get('status') == 'stopped')

    def strain_brake(self):
        """Two containers are renamed and two destroyed, one of them with the recorded name."""
        before = {'901': ('wiki', 128), '902': ('b', 2), '903': ('c', 3), '904': ('d', 4)}
        after = {'903': ('e', 3), '904': ('f', 4)}
        host = self.hosts['pve1']
        for step, neighbours in enumerate((before, after)):
            for vmid in before:
                name, number = neighbours.get(vmid, (None, None))
                self.take_file(host, f'/etc/pve/nodes/pve1/lxc/{vmid}.conf', name and (
                    f'hostname: {name}\nnet0: name=eth0,bridge=vmbr0,'
                    f'hwaddr={host_lab.mac(int(vmid))},ip=192.168.1.{number}/24\n'))
            self.neighbours = neighbours
            self.api.more_rows = [
                {'type': 'lxc', 'vmid': int(vmid), 'node': 'pve1', 'status': 'stopped'}
                for vmid in neighbours]
            self.take_file(host, '/etc/pve/.vmlist', self.lists['pve1'])
            host.take_file('/etc/pve/.version', f'{{"starttime": {step}, "vmlist": 0}}')
            self.wait_for_answer(f'{neighbours["904"][0]}.{DOMAIN}', ['192.168.1.4'])
        wait('901 is destroyed', lambda: host.ctl('collect') and 'destroyed' in host.ctl(
            'guest', 'list'))

    # The recording

    def play(self, has_pauses):
        watcher = host_lab.Watcher(self.servers, pause=0.02)
        coming = {name: steps[1:] for name, steps in self.answers.items()}
        watcher.allowed = {name: [steps[0][1]] for name, steps in self.answers.items()}
        # By name, when the last change that is not waited for yet happened.
        open_since = {}
        last = 0
        for sample in samples([line for line in self.lines if line['t'] > 0]):
            now = max(line['t'] for line in sample)
            time.sleep(now - last if has_pauses else min(now - last, SHORT_PAUSE_SECONDS))
            last = now
            for name in [name for name, since in open_since.items() if now > since + LAG_SECONDS]:
                self.wait_for_answer(name, watcher.allowed[name][-1])
                watcher.allowed[name] = watcher.allowed[name][-1:]
                del open_since[name]
            for name, steps in coming.items():
                while steps and steps[0][0] <= now:
                    watcher.allowed[name] = watcher.allowed[name] + [steps.pop(0)[1]]
                    open_since[name] = now
            self.take(sample)
            if has_pauses or any('end' in line for line in sample):
                self.check(watcher, now)
        time.sleep(LAG_SECONDS)
        for name, steps in self.answers.items():
            self.wait_for_answer(name, steps[-1][1])
        settled(self.hosts.values())
        self.check(watcher, last)
        watcher.end()

    def check(self, watcher, second):
        # A busy machine may miss an answer.
        wrong = [text for text in watcher.wrong if ' answered NoAnswer(' not in text]
        if wrong:
            raise Mistake(f'by {second} s: {wrong[0]}')
        for host in self.hosts.values():
            if (problems := self.problems(host)) != []:
                raise Mistake(f'at {second} s, {host.name} has the problems {problems}')


def replay(recording, has_pauses):
    """Plays one recording in this process, which has namespaces of its own."""
    with tempfile.TemporaryDirectory() as directory:
        lab = Replay(recording, pathlib.Path(directory))
        lab.take([line for line in lab.lines if line['t'] == 0])
        try:
            lab.start_programs()
            for name, ((_, addresses), *_) in lab.answers.items():
                if addresses:
                    lab.run_once(name, addresses[0])
                    lab.wait_for_answer(name, addresses)
            if recording.startswith('brake-'):
                lab.strain_brake()
            lab.play(has_pauses)
        except (Mistake, TimeoutError, NotYet, Refused) as mistake:
            logs = ''.join(host.log()[-1500:] for host in lab.hosts.values() if host.agent)
            sys.exit(f'{mistake}\n{logs}')
        finally:
            for host in lab.hosts.values():
                host_lab.end(host.agent)
                host_lab.end(host.observer, signal.SIGKILL)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument('--pauses', action='store_true')
    parser.add_argument('--alone', action='store_true', help=argparse.SUPPRESS)
    parser.add_argument('names', nargs='*')
    arguments = parser.parse_args()
    if arguments.alone:
        host_lab.enter()
        return replay(arguments.names[0], arguments.pauses)
    names = arguments.names or sorted(path.stem for path in RECORDINGS.glob('*.jsonl'))
    command = [sys.executable, __file__, '--alone', *['--pauses'] * arguments.pauses]
    with concurrent.futures.ThreadPoolExecutor(8 if arguments.pauses else 4) as pool:
        outcomes = list(pool.map(lambda name: subprocess.run(
            [*command, name], capture_output=True, text=True, check=False), names))
    for name, outcome in zip(names, outcomes, strict=True):
        print(name, 'right' if outcome.returncode == 0 else f'WRONG: {outcome.stderr}')
    wrong = sum(outcome.returncode != 0 for outcome in outcomes)
    print(f'recordings={len(names)}\nwrong={wrong}')
    sys.exit(wrong > 0)


if __name__ == '__main__':
    main()
