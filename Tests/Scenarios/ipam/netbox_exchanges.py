#!/usr/bin/env python3
"""What an agent and a real NetBox said to each other, which holds the stand-in to the truth.

    netbox_exchanges.py            has netbox.py answer the same again, and prints what differs
    Tests/NetBox/server netbox_exchanges.py --record PIPAM     writes the file anew, at a real one

Objects are numbered from 1 on in both, so that numbers are equal. Of lists, all that pipam reads is
compared; of writes, the status, the numbers of objects, and why something was refused.
"""

import argparse
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import urllib.error
import urllib.request

from netbox_guests import ADDRESS, INTERFACE, VM, guest
from netbox_lab import Agent, NetBox
from rig.waiting import wait

FILE = pathlib.Path(__file__).resolve().parents[2] / 'NetBox/exchanges.jsonl'
HOUR = 3600


def plain(name, value):
    """A field as far as pipam reads it: of other objects their numbers, of tags their slugs."""
    if isinstance(value, list):
        return [plain(name, one) for one in value]
    if not isinstance(value, dict) or name == 'custom_fields':
        return value
    for key in ('value', 'slug' if name == 'tags' else 'id'):
        if key in value:
            return value[key]
    return value


def worth_keeping(method, answer):
    """What a client reads of an answer."""
    if isinstance(answer, dict) and 'netbox-version' in answer:
        return None
    if isinstance(answer, dict) and method == 'GET' and 'results' in answer:
        return [{name: plain(name, value) for name, value in row.items() if name != 'last_updated'}
                for row in answer['results']]
    if isinstance(answer, list):
        return [worth_keeping(method, row) for row in answer]
    if isinstance(answer, dict) and 'id' in answer:
        return {name: answer[name] for name in ('id', 'address') if name in answer}
    return answer


def read(octets):
    """(status, body) of an answer as it came."""
    head, _, body = octets.partition(b'\r\n\r\n')
    try:
        return int(head.split()[1]), json.loads(body or b'null')
    except ValueError:
        return int(head.split()[1]), None


class Recording:
    """Records the requests and answers that pass a relay."""

    def __init__(self, relay):
        self.relay, self.lines = relay, []
        self.forward, relay.forward = relay.forward, self.pass_on

    async def pass_on(self, head, body):
        """Forwards one request and records it."""
        answer = await self.forward(head, body)
        first, *headers = head.decode().split('\r\n')
        method, target, _ = first.split(' ')
        status, content = read(answer)
        if status >= 500:
            return answer
        line = {'method': method, 'target': target, 'status': status,
                'answer': worth_keeping(method, content)}
        if body:
            line['body'] = json.loads(body)
        if any(header.lower().startswith('if-match') for header in headers):
            line['if_match'] = True
        self.lines.append(line)
        return answer


def record(program):
    """Records what is exchanged while a few guests are published and change."""
    directory = pathlib.Path(tempfile.mkdtemp(prefix='nbx'))
    url, token = os.environ['PIPAM_NETBOX_TEST'].split()
    agent = Agent(str(pathlib.Path(program).resolve()), directory, 'pve1',
                  [guest(number) for number in range(101, 107)], int(url.rsplit(':', 1)[1]), token)
    recording = Recording(agent.relay)
    colleague, proxmox = NetBox(agent.relay.url, token), agent.proxmox
    try:
        agent.run('setup netbox', '--yes')
        site = colleague.ask('POST', 'dcim/sites/', {'name': 'Lab', 'slug': 'lab'})['id']
        colleague.ask('POST', 'ipam/prefixes/', {'prefix': '10.0.0.0/24'})
        colleague.ask('POST', 'ipam/vlans/', {'vid': 50, 'name': 'db', 'site': site})
        colleague.ask('POST', ADDRESS, {'address': '10.0.0.105/24', 'dns_name': 'Hers'})
        agent.start()
        agent.collect()
        agent.wait_until('awaiting_approval')
        agent.approve()
        agent.run('reconcile')
        live(agent, colleague, proxmox)
        refuse(colleague)
        agent.run('clean')
    finally:
        agent.kill()
        FILE.write_text(
            ''.join(json.dumps(line, sort_keys=True) + '\n' for line in recording.lines))
    print('{0} exchanges, {1} octets'.format(len(recording.lines), FILE.stat().st_size))


def live(agent, colleague, proxmox):
    """Guests change, and a colleague edits their objects."""
    machine = colleague.ask('GET', VM + '?name=app101&fields=id')['results'][0]['id']
    colleague.ask('PATCH', '{0}{1}/'.format(VM, machine), {'comments': ' hers '})
    for changes in [{'config': {'hostname': 'shop', 'cores': 4}},
                    {'config': {'net1': 'name=eth1,bridge=vmbr1,hwaddr=BC:24:11:AA:00:01,'
                                        'ip=10.0.99.1/16'}},
                    {'config': {'net0': 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:AA:00:02,'
                                        'ip=10.0.0.102/16'}},
                    {'status': 'stopped'}]:
        proxmox.command(do='set', vmid=101, **changes)
        agent.collect()
        agent.run('reconcile')
    proxmox.command(do='destroy', vmid=102)
    agent.collect()
    agent.set_clock(HOUR)
    agent.collect()
    wait('it is gone', lambda: not colleague.ask(
        'GET', VM + '?name=app102&fields=id')['results'], 60)


def refuse(colleague):
    """Sends requests that NetBox refuses."""
    cluster = colleague.ask('GET', 'virtualization/clusters/?fields=id')['results'][0]['id']
    address = colleague.ask('GET', ADDRESS + '?address=10.0.0.103&fields=id')['results']
    for method, path, body in [
            ('POST', VM, {'name': 'SHOP', 'cluster': cluster}),
            ('POST', VM, [{'name': name, 'cluster': cluster} for name in ('one', 'ONE')]),
            ('POST', VM, [{'name': 'two', 'cluster': cluster, 'status': 'running'}]),
            ('PATCH', VM, [{'id': 9999, 'vcpus': 1}]),
            ('DELETE', VM, [{'id': 9999}]),
            ('PATCH', VM + '9999/', {'vcpus': 1}),
            ('POST', ADDRESS, {'address': '10.0.0.105/32'}),
            ('PATCH', ADDRESS, [{'id': address[0]['id'] if address else 1,
                                 'assigned_object_type': None, 'assigned_object_id': None}]),
            ('POST', ADDRESS, {'address': '10.0.5.5/24', 'custom_fields': {'nope': 1}}),
            ('POST', INTERFACE, {'virtual_machine': 9999, 'name': 'net0'})]:
        try:
            colleague.ask(method, path, body)
        except RuntimeError:
            pass  # which is what is recorded


def answer_again(url, line):
    """(status, what a client reads) of the stand-in's answer to a recorded request."""
    headers = {'Authorization': 'Token ' + '0' * 40, 'Content-Type': 'application/json'}
    if line.get('if_match'):
        headers['If-Match'] = '"stale"' if line['status'] == 412 else '*'
    request = urllib.request.Request(
        url + line['target'], method=line['method'], headers=headers,
        data=json.dumps(line['body']).encode() if 'body' in line else None)
    try:
        with urllib.request.urlopen(request, timeout=30) as answer:
            status, octets = answer.status, answer.read()
    except urllib.error.HTTPError as error:
        status, octets = error.code, error.read()
    return status, worth_keeping(line['method'], json.loads(octets or b'null'))


def compare():
    """How many answers of the stand-in differ from the recorded ones."""
    server = subprocess.Popen(
        [sys.executable, str(pathlib.Path(__file__).parents[2] / 'Servers/netbox.py')],
        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    url, different = json.loads(server.stdout.readline())['url'], 0
    for number, text in enumerate(FILE.read_text().splitlines(), 1):
        line = json.loads(text)
        status, answer = answer_again(url, line)
        if (status, answer) != (line['status'], line['answer']):
            different += 1
            print('{0}: {1} {2} {3}\n  NetBox   {4} {5}\n  stand-in {6} {7}'.format(
                number, line['method'], line['target'], json.dumps(line.get('body', ''))[:300],
                line['status'], json.dumps(line['answer'])[:900], status, json.dumps(answer)[:900]))
    server.stdin.close()
    server.wait()
    return different


if __name__ == '__main__':
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--record', metavar='PIPAM')
    options = parser.parse_args()
    if options.record:
        record(options.record)
    else:
        sys.exit(1 if compare() else 0)
