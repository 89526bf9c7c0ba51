#!/usr/bin/env python3
"""Gives the programs inputs with seeded mistakes, and checks that none of them ends by it.

    mutated_inputs.py --programs .build/shipped [--seed 1] [--rounds 1] [--only settings]

settings: configuration files, for check-config and for the reload of a running agent.
guests:   what a guest's owner controls: name, notes, tags, configuration, its agent's answers.
commands: the words of pipamctl, zone files and lists of records.

A mistake in a file or in notes has to be named with its line. Prints how many inputs were taken and
how many refused. The status is 1 after a finding, and 75 if only a wait ran out of time.
"""

import argparse
import collections
import json
import pathlib
import random
import re
import signal
import subprocess
import sys
import tempfile

from children import ProxmoxServer, die_with_parent, free_port
from rig.commands import ANY_STATUS, run_command
from rig.errors import TIMED_OUT, Broken, WaitTimedOut
from rig.name_server import NameServer
from rig.waiting import wait

# What people mistype, and what parsers stumble over.
PIECES = [
    *'"\'\\[]{}=.,:;#*&!|>%@`~-_+/()$ \t\n\r', '"""', "\'\'\'", '\\s', '\\u', '\\ud800', '\\x',
    '060', '0x', '1e999', '1__0', '-0', '+', '-1', '0', '4294967296', '9223372036854775807',
    '99999999999999999999', '1979-05-27T', 'inf', 'true', 'null', '[[', ']]', '---', '```', '<<: ',
    '&a ', '*a', '!!', '..', '::', '/0', '/33', '/129', '%eth0', '%0a', 'xn--', 'ü', 'ß', 'İ', '“',
    '\u00a0', '\u0301', '\u180e', '\u2028', '\u202e', '\u3000', '\ufeff', '漢', '😀', '\x01',
    '\x1b', '\x7f', '\x85', 'a' * 64, 'a.' * 130, '[' * 40, '9' * 400,
]
# Mistakes that only TOMLKit finds, by an exception of C++.
KNOWN_NOTES = 'tags = ["OFFICE\\sales"]'
KNOWN_SETTING = 'collect_interval = 060\n'

TOML = """\
collect_interval = 60
skip_cidrs = ["10.9.0.0/16", 'fd00::/8']
ip_map = { "10.0.5.0/24" = "192.0.2.0/24" }
[proxmox]
url = "https://127.0.0.1:1"  # never asked
token_id = "pipam@pve!test"
token_uuid = "00000000-1111-2222-3333-444444444444"
[mapping."lab.example"]
networks = [{ cidr = "10.0.0.0/16" }, "2001:db8::/64"]
trusted_tags = ["web"]
[dns]
reverse_zones = ["10.0.0.0/16"]
"""
YAML = """\
collect_interval: 90s
proxmox:
  url: https://127.0.0.1:1
  token_id: "pipam@pve!test"
  token_uuid: 00000000-1111-2222-3333-444444444444
mapping:
  lab.example:
    networks:
      - cidr: 10.0.0.0/16
    trusted_tags: [web, 'db']
"""
JSON = json.dumps({
    'collect_interval': 60, 'mapping': {'lab.example': {'networks': ['10.0.0.0/16']}},
    'proxmox': {'url': 'https://127.0.0.1:1', 'token_id': 'a@pve!b', 'token_uuid': '1'}}, indent=1)
AGENT = """\
data_dir = "{directory}/state"
[proxmox]
url = "{url}"
token_id = "{token}"
token_uuid = "{secret}"
fingerprint = "{fingerprint}"
[cluster]
node = "pve1"
listen = ["127.0.0.1:{ports[0]}"]
[nameserver]
listen = ["127.0.0.1:{ports[1]}"]
[control]
socket = "{directory}/s"
[metrics]
enabled = false
[mapping."lab.example"]
networks = ["10.0.0.0/16", "2001:db8::/64"]
trust = "all"
"""
NOTES = """\
name = "web"
aliases = ["shop", 'www.lab.example']
primary_mac = "bc:24:11:aa:bb:01"
ignore = false
tags = ["shop"]
[mapping]
"10.0.0.0/16" = "lab.example"
"""
FILES = {
    'zone': """\
$ORIGIN own.example.
$TTL 1h
@ IN SOA ns hm ( 1 3600 600 86400 60 )
@ NS ns
ns A 192.0.2.1
www 60 AAAA 2001:db8::1
@ MX 10 mail.example.org.
t TXT "a \\" b" "c\\195"
_s._tcp SRV 0 5 5060 www
@ CAA 0 issue "ca.example"
h HTTPS 1 . alpn=h2 port=443
l LOC 52 22 23.000 N 4 53 32.000 E -2.00m
x TYPE65300 \\# 2 0102
$GENERATE 1-3 h$ A 192.0.2.$
""",
    'hosts': '192.0.2.1 a.own.example a\n2001:db8::1 b  # second\n',
    'csv': 'Name;Type;Value;TTL\na;A;192.0.2.1;60\n"b";TXT;"x;y";1h\n',
    'json': '[{"name": "a.own.example", "type": "A", "content": "192.0.2.1", "ttl": 60}]\n',
    'yaml': 'a:\n  type: A\n  ttl: 60\n  values: [192.0.2.1]\n',
    'toml': '[dns]\nhosts = ["192.0.2.1 a.own.example"]\ncnameRecords = ["b.own.example,a"]\n',
}
COMMANDS = [
    'record add printer.lab.example 10.0.9.9 --ttl 1h', 'record add t.lab.example TXT text',
    'record add lab.example MX 10 mail.example.org.', 'record remove printer.lab.example',
    'record list --zone lab.example', 'guest show 100', 'guest list --columns vmid,name',
    'zone show lab.example', 'zone export lab.example', 'address claim 10.0.8.0/24 --key a',
    'address release 10.0.8.0/24 --key a', 'address list 10.0.8.0/24', 'history --since 2h',
    'history printer.lab.example --limit 5', 'topology pve1', 'plan show --zone lab.example',
]


class Finding(Exception):
    """A program did what it must not."""


def mutate(chance, text):
    """The text with one to three mistakes."""
    for _ in range(chance.choice([1, 1, 1, 2, 3])):
        start = chance.randrange(len(text) + 1)
        end = start + chance.choice([0, 0, 1, 1, 3, 12])
        numbers = [found.span() for found in re.finditer(r'\d+', text)]
        if numbers and chance.random() < 0.2:
            start, end = chance.choice(numbers)
        piece = chance.choice([*[chance.choice(PIECES)] * 5, '', text[start:end] * 2,
                               chr(chance.randrange(0x80, 0x3100))])
        text = text[:start] + piece + text[end:]
    return text


def mutate_within(chance, value):
    """A JSON value in which one part has a mistake, or is of another kind."""
    if isinstance(value, dict) and value and chance.random() < 0.9:
        key = chance.choice(sorted(value))
        return {**value, key: mutate_within(chance, value[key])}
    if isinstance(value, list) and value and chance.random() < 0.9:
        return [mutate_within(chance, value[0]), *value[1:]]
    if isinstance(value, str) and chance.random() < 0.7:
        return mutate(chance, value)
    return chance.choice([None, True, -1, 0, 129, 2**31, 2**63, 1e300, 0.5, '', [], {}, [[value]]])


def guest(vmid, is_container):
    """A guest without a mistake."""
    mac, address = f'BC:24:11:00:{vmid >> 8:02X}:{vmid & 255:02X}', f'10.0.{vmid >> 8}.{vmid & 255}'
    result = {'vmid': vmid, 'name': f'g{vmid}', 'type': 'lxc' if is_container else 'qemu'}
    if is_container:
        card = f'name=eth0,bridge=vmbr0,hwaddr={mac},ip={address}/16,ip6=2001:db8::{vmid}/64,tag=5'
        return {**result, 'config': {'net0': card, 'tags': 'web;db', 'searchdomain': 'lab.example'}}
    told = {'ip-address': address, 'ip-address-type': 'ipv4', 'prefix': 16}
    return {**result, 'config': {
        'agent': '1', 'tags': 'web', 'net0': f'virtio={mac},bridge=vmbr0,trunks=2;5-7',
        'ipconfig0': f'ip={address}/16,gw=10.0.0.1', 'smbios1': f'uuid={vmid:08}-0-0-0-0'},
        'agent': {'get-host-name': {'host-name': f'g{vmid}'}, 'interfaces': [
            {'name': 'eth0', 'hardware-address': mac.lower(), 'ip-addresses': [told]}]}}


def mutated_guest(chance, vmid):
    result = guest(vmid, is_container=chance.random() < 0.4)
    settings = result['config']
    part = chance.choice(['notes', 'notes', 'notes', 'fence', 'name', 'config', 'agent'])
    if part == 'notes':
        settings['description'] = f'```pipam\n{mutate(chance, NOTES)}\n```\n'
    elif part == 'fence':
        settings['description'] = mutate(chance, '# Shop\n```pipam\nname: web\n```\npipam: no\n')
    elif part == 'name':
        result['name'] = mutate(chance, result['name'])
    elif part == 'agent' and 'agent' in result:
        result['agent'] = {name: mutate_within(chance, answer) or answer
                           for name, answer in result['agent'].items()}
    else:
        key = chance.choice(sorted(settings))
        settings[key] = mutate(chance, settings[key])
    return result


class Lab:
    """An agent with one good guest and the given ones, and the programs that talk to it."""

    def __init__(self, programs, directory, guests):
        self.programs, self.directory = programs, directory
        self.counts = collections.Counter()
        self.proxmox = ProxmoxServer(directory / 'guests.json', [guest(100, True), *guests])
        ports = [free_port(), free_port()]
        self.port = ports[1]
        self.settings = AGENT.format(directory=directory, ports=ports, **self.proxmox.ready)
        self.file = self.write('agent.toml', self.settings)
        with open(directory / 'log', 'wb') as log:
            self.agent = subprocess.Popen([programs / 'pipam', 'run', '--config', self.file],
                                          stderr=log, preexec_fn=die_with_parent)

    def close(self):
        self.agent.kill()
        self.agent.wait()
        self.proxmox.process.stdin.close()
        self.proxmox.process.wait()

    def write(self, name, text):
        file = self.directory / name
        file.touch(0o600)
        file.write_bytes(text.encode())
        return file

    def log(self):
        return (self.directory / 'log').read_text(errors='replace')

    def run(self, program, *words, about='', status=ANY_STATUS):
        """Runs a program, which has to end by itself and leave the agent running."""
        try:
            result = run_command([self.programs / program, *words], status, errors='replace',
                                 env={'PIPAM_SOCKET': f'{self.directory}/s'})
        except Broken as crash:
            raise Finding(f'{about!r}: {crash}') from crash
        self.expect_running(f'{words} {about!r}')
        return result

    def expect_running(self, about):
        if self.agent.poll() is not None:
            raise Finding(f'the agent ended with {self.agent.poll()}: {about} {self.log()[-3000:]}')

    def until(self, what, condition):
        wait(what, lambda: self.agent.poll() is not None or condition())
        self.expect_running(what)

    def wait_for_answer(self):
        server = NameServer('127.0.0.1', self.port)
        self.until('the good guest is answered',
                   lambda: server.resolve('g100.lab.example') == ['10.0.0.100'])

    def count(self, result):
        self.counts['taken' if result.returncode == 0 else 'refused'] += 1


def try_settings(lab, chance):
    texts = [('toml', KNOWN_SETTING), *(
        (kind, mutate(chance, text))
        for kind, text in chance.choices([('toml', TOML)] * 3 + [('yaml', YAML), ('json', JSON)],
                                         k=1000))]
    for kind, text in texts:
        result = lab.run('pipam', 'check-config', '--config', lab.write(f'c.{kind}', text),
                         about=text)
        lab.count(result)
        # What is missing has no line.
        if result.returncode and not re.search(rf'c\.{kind}(:\d+|: \S+: missing)', result.stderr):
            raise Finding(f'no line is named: {text!r} {result.stderr}')
    # Only mistakes reach the agent: a valid file could name anybody's address.
    for start in [KNOWN_SETTING, *(mutate(chance, 'skip_tags = ["a"]') + '\n' for _ in range(40))]:
        text = start + lab.settings
        if lab.run('pipam', 'check-config', '--config', lab.write('c.toml', text)).returncode:
            before = lab.log().count('agent.toml:')
            lab.write('agent.toml', text)
            lab.agent.send_signal(signal.SIGHUP)
            lab.until(f'the log names the line of {start!r}',
                     lambda before=before: lab.log().count('agent.toml:') > before)


def try_guests(lab, _):
    lab.until('all guests are read', lambda: lab.run('pipamctl', 'collect', status=0))
    for words in (['status'], ['guest', 'list'], ['topology'], ['history'], ['zone', 'list']):
        lab.run('pipamctl', *words, status=0)
    lab.run('pipam', 'health', '--config', lab.file, status=(0, 2))
    lab.run('pipam', 'output', '--config', lab.file, status=(0, 2))
    for entry in json.loads(lab.run('pipamctl', 'guest', 'list', '--json').stdout)['guests']:
        text = lab.run('pipamctl', 'guest', 'show', str(entry['vmid']), '--json').stdout
        # Notes that were read may still ask for a MAC address that the guest lacks.
        problem = next((item['reason'] for item in json.loads(text)['names']
                        if item['value'] == 'notes' and 'on none of its' not in item['reason']),
                       None)
        lab.counts['refused' if problem else 'taken'] += 1
        if problem and not re.search(r'line \d+', problem):
            raise Finding(f'no line is named: guest {entry["vmid"]}: {problem}')


def try_commands(lab, chance):
    for _ in range(600):
        words = chance.choice(COMMANDS).split()
        index = chance.randrange(min(2, len(words) - 1), len(words))
        words[index] = mutate(chance, words[index])
        lab.count(lab.run('pipamctl', *words))
    for kind in chance.choices([*FILES, *['zone'] * 5], k=600):
        text = mutate(chance, FILES[kind])
        lab.count(lab.run('pipamctl', 'zone', 'import', '--zone', 'own.example', '--yes',
                          lab.write(f'records.{kind}', text), about=text))


PARTS = {'settings': try_settings, 'guests': try_guests, 'commands': try_commands}


def try_part(programs, part, seed):
    """Returns how many inputs were taken and refused."""
    chance, guests = random.Random(seed), []
    if part == 'guests':
        guests = [guest(101, True), *(mutated_guest(chance, vmid) for vmid in range(102, 900))]
        guests[0]['config']['description'] = f'```pipam\n{KNOWN_NOTES}\n```\n'
    with tempfile.TemporaryDirectory(prefix='pipam-mutated-') as directory:
        lab = Lab(programs, pathlib.Path(directory), guests)
        try:
            lab.wait_for_answer()
            PARTS[part](lab, chance)
            lab.wait_for_answer()
        finally:
            lab.close()
    return lab.counts


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--programs', type=pathlib.Path, required=True)
    parser.add_argument('--seed', type=int, default=1)
    parser.add_argument('--rounds', type=int, default=1)
    parser.add_argument('--only', choices=PARTS)
    options = parser.parse_args()
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    counts = collections.defaultdict(collections.Counter)
    for seed in range(options.seed, options.seed + options.rounds):
        for part in [options.only] if options.only else PARTS:
            try:
                counts[part] += try_part(options.programs.resolve(), part, seed)
            except (Finding, WaitTimedOut) as error:
                print(f'--seed {seed} --only {part}: {error}', file=sys.stderr)
                sys.exit(1 if isinstance(error, Finding) else TIMED_OUT)
    print(json.dumps(counts))


if __name__ == '__main__':
    main()
