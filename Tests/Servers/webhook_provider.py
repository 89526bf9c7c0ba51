"""A provider for external-dns of the tests' own, at a free port of 127.0.0.1, or of its argument.

It speaks the webhook protocol and keeps record sets in memory. Real providers deviate from the
protocol in many ways, which options imitate. Options of the command "set", all off at first:

    filter       the domain filter that it sends
    no_txt       TXT records are dropped without an error; "hidden": none is listed either
    no_txt_in    TXT records in this zone are refused
    case         names are sent with capital letters and a dot at the end
    bare         texts are sent without quotes
    ttl          every set has this time to live; 0: none is sent
    split        one endpoint for each target
    refused_type adjustendpoints leaves this type out
    unlisted     sets of this type are written and not listed, as PTR at Cloudflare and Route 53
    room         the zone holds so many sets
    null         an empty list is sent as null
    blind        no record is listed, as by a provider that may not read its host
    expired      listing and writing fail, as with a token that the DNS host no longer accepts
    joins        a new set is joined with the existing one, as with dynamic updates
    rules        sets are kept as filtering rules, as for AdGuard Home: "important" for the flag at
                 their ends, else "plain", where a text loses what stands after its last comma
    proxy        sets have the property "proxied", as at Cloudflare: "false" unless they say
                 otherwise, and no time to live where it is "true"

Faults of the command "fault", for the next "count" changes or for all, after "after" more:

    pass         none
    nothing      answer 204 and do nothing
    half         do the first half, then answer with "status", 500 unless told otherwise
    fail         answer with "status" and do nothing
    name         answer 500 and do nothing if "name" is among the changes
    late         show the changes after "looks" more looks only
    slow         do them, and answer after "seconds"
    drop         do them, and hang up instead of answering
    drop_before  hang up
    empty        list no record at all, for the next "count" looks
    no_list      answer 500, for the next "count" looks
"""

import asyncio
import json
import sys

from serving import obey, say

MEDIA_TYPE = 'application/external.dns.webhook+json;version=1'


class Refusal(Exception):
    """A change that a DNS host refuses."""


def key(endpoint):
    """The name and type of a set."""
    return endpoint['dnsName'].lower().rstrip('.'), endpoint['recordType']


class Provider:
    """Record sets, by name and type."""

    def __init__(self):
        self.sets = {}
        self.shown = {}
        self.options = {}
        self.fault = {'kind': 'pass'}
        self.looks = 0
        self.changes = []
        self.lists = 0

    def told(self):
        """The endpoints as this provider lists them."""
        if self.looks > 0:
            self.looks -= 1
        else:
            self.shown = dict(self.sets)
        endpoints = []
        for _, endpoint in sorted(self.shown.items()):
            endpoint = dict(endpoint)
            if endpoint['recordType'] == self.options.get('unlisted'):
                continue
            if self.options.get('case'):
                endpoint['dnsName'] = endpoint['dnsName'].upper() + '.'
            if endpoint['recordType'] == 'TXT':
                if self.options.get('no_txt') == 'hidden':
                    continue
                texts = [text.strip('"') for text in endpoint['targets']]
                if not self.options.get('bare'):
                    texts = ['"' + text + '"' for text in texts]
                endpoint['targets'] = texts
            if self.options.get('rules'):
                endpoint = self.ruled(endpoint)
            if 'ttl' in self.options:
                endpoint['recordTTL'] = self.options['ttl']
            if not endpoint.get('recordTTL'):
                endpoint.pop('recordTTL', None)
            if self.options.get('split'):
                endpoints += [dict(endpoint, targets=[one]) for one in endpoint['targets']]
            else:
                endpoints.append(endpoint)
        if self.options.get('blind'):
            endpoints = []
        return endpoints or (None if self.options.get('null') else [])

    def steps(self, changes):
        """One step for each set, in the order in which hosts get them."""
        steps = [('delete', one) for one in changes.get('delete') or []]
        old, new = changes.get('updateOld') or [], changes.get('updateNew') or []
        if [key(one) for one in old] != [key(one) for one in new]:
            raise Refusal('old and new do not stand at equal places')
        steps += [('update', one) for one in new]
        return steps + [('create', one) for one in changes.get('create') or []]

    def do(self, kind, endpoint):
        """Carries out one step, as strictly as DNS hosts do."""
        place = key(endpoint)
        if kind != 'create' and place not in self.sets:
            raise Refusal('{0} is not there'.format(place))
        if kind == 'create' and place in self.sets and self.options.get('joins'):
            there = self.sets[place]['targets']
            targets = there + [one for one in endpoint['targets'] if one not in there]
            endpoint = dict(endpoint, targets=targets)
        elif kind == 'create' and place in self.sets:
            raise Refusal('{0} is there already'.format(place))
        elif kind == 'create' and len(self.sets) >= self.options.get('room', float('inf')):
            raise Refusal('the zone is full')
        elif place[1] == 'TXT' and place[0].endswith('.' + self.options.get('no_txt_in', '.')):
            raise Refusal('the policy allows no TXT record there')
        if kind == 'delete':
            del self.sets[place]
        elif not (endpoint['recordType'] == 'TXT' and self.options.get('no_txt')):
            self.sets[place] = endpoint

    def ruled(self, endpoint):
        """A set as read back from its rules: NAME^$dnsrewrite=NOERROR;TYPE;TARGET,FLAGS."""
        flag = ',important' if self.options['rules'] == 'important' else ''
        rules = [target + flag for target in endpoint['targets']]
        targets = [rule[:rule.rfind(',')] if rule.rfind(',') > 0 else rule for rule in rules]
        return {'dnsName': endpoint['dnsName'], 'recordType': endpoint['recordType'],
                'targets': targets}

    def adjusted(self, endpoint):
        """A wanted endpoint as this provider adjusts it."""
        if self.options.get('proxy'):
            given = endpoint.get('providerSpecific') or [{'name': 'proxied', 'value': 'false'}]
            endpoint = dict(endpoint, providerSpecific=given)
            if given[0]['value'] == 'true':
                endpoint.pop('recordTTL', None)
        return endpoint

    def next_fault(self, of_looks=False):
        """The fault for this request."""
        fault = self.fault
        if (fault['kind'] in ('empty', 'no_list')) != of_looks:
            return {'kind': 'pass'}
        if fault.get('after', 0) > 0:
            fault['after'] -= 1
            return {'kind': 'pass'}
        if fault.get('count') is not None:
            fault['count'] -= 1
            if fault['count'] <= 0:
                self.fault = {'kind': 'pass'}
        return fault

    async def change(self, changes):
        """Returns the status to answer with, or None to hang up."""
        steps = self.steps(changes)
        self.changes.append(changes)
        fault = self.next_fault()
        kind = fault['kind']
        if kind in ('nothing', 'fail', 'drop_before'):
            return {'nothing': 204, 'drop_before': None}.get(kind, fault.get('status', 500))
        if kind == 'name' and any(key(one)[0] == fault['name'] for _, one in steps):
            return 500
        if kind == 'late':
            self.looks = fault['looks']
        if kind == 'half':
            steps = steps[:len(steps) // 2]
        for step in steps:
            self.do(*step)
        if kind == 'slow':
            await asyncio.sleep(fault['seconds'])
        return {'half': fault.get('status', 500), 'drop': None}.get(kind, 204)

    async def answer(self, method, path, body):
        """Returns status and document, or None to hang up."""
        if (method, path) == ('GET', '/'):
            return 200, self.options.get('filter', {})
        self.lists += (method, path) == ('GET', '/records')
        if path == '/records' and self.options.get('expired'):
            return 500, None
        if (method, path) == ('GET', '/records'):
            kind = self.next_fault(of_looks=True)['kind']
            return {'empty': (200, []), 'no_list': (500, None)}.get(kind) or (200, self.told())
        if (method, path) == ('POST', '/adjustendpoints'):
            refused = self.options.get('refused_type')
            taken = [one for one in json.loads(body) if one['recordType'] != refused]
            return 200, [self.adjusted(one) for one in taken]
        if (method, path) == ('POST', '/records'):
            status = await self.change(json.loads(body))
            return None if status is None else (status, None)
        return 404, None

    async def serve(self, reader, writer):
        """One connection with one request."""
        try:
            method, path, _ = (await reader.readline()).decode().split()
            length = 0
            while (line := (await reader.readline()).decode().strip()):
                name, value = line.split(':', 1)
                length = int(value) if name.lower() == 'content-length' else length
            try:
                answer = await self.answer(method, path, await reader.readexactly(length))
            except Refusal as refusal:
                answer = 500, str(refusal)
            if answer is not None:
                status, document = answer
                octets = b'' if status == 204 else json.dumps(document).encode()
                writer.write(
                    'HTTP/1.1 {0} -\r\nContent-Type: {1}\r\nContent-Length: {2}\r\n'
                    'Connection: close\r\n\r\n'.format(status, MEDIA_TYPE, len(octets)).encode()
                    + octets)
                await writer.drain()
        except (ConnectionError, ValueError, asyncio.IncompleteReadError):
            pass  # whoever asked went away
        finally:
            writer.close()

    async def obey(self, command):
        """Carries out a command of a test."""
        if 'set' in command:
            self.options.update(command['set'])
        if 'fault' in command:
            self.fault = command['fault']
        for endpoint in command.get('put', []):
            self.sets[key(endpoint)] = endpoint
        for name, kind in command.get('remove', []):
            self.sets.pop((name, kind), None)
        if command.get('take_changes'):
            taken, self.changes = self.changes, []
            return taken
        if command.get('take_lists'):
            taken, self.lists = self.lists, 0
            return taken
        return [one for _, one in sorted(self.sets.items())]


async def main():
    """Serve until standard input closes."""
    provider = Provider()
    host = sys.argv[1] if len(sys.argv) > 1 else '127.0.0.1'
    server = await asyncio.start_server(provider.serve, host, 0)
    port = server.sockets[0].getsockname()[1]
    say(url='http://{0}:{1}'.format(host, port))
    await obey(provider.obey)


asyncio.run(main())
