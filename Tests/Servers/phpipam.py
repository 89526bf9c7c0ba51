"""A small fake of phpIPAM's REST API: as much as pipam uses, with what a client trips over.

It was compared with phpIPAM 1.8.2; `--version` makes it behave like older ones. Commands: `store`
returns the numbers of writes and logins, `expire` ends all tokens, `fail` answers with nothing
after some writes, `app` changes what the app may do, `password` the user's password, and `block`
refuses all logins, as after many wrong ones from an address. `column` adds a custom field with a
default, `memory` makes PHP die at long lists, `renumber` changes an address, and `stick`
keeps one from being deleted.
"""

import argparse
import asyncio
import base64
import ipaddress
import json
import re
import urllib.parse

import canned

LENGTHS = {'description': 64, 'hostname': 255, 'mac': 20, 'owner': 128, 'port': 32}
COLUMNS = {'description', 'hostname', 'mac', 'owner', 'tag', 'deviceId', 'location', 'port', 'note',
           'is_gateway', 'excludePing', 'PTRignore', 'customer_id'}
TAGS = {1: 'Offline', 2: 'Used', 3: 'Reserved', 4: 'DHCP'}


class Refused(Exception):
    """A request is refused with this status and message."""

    def __init__(self, status, message):
        super().__init__(message)
        self.status, self.message = status, message


class PHPIPAM(canned.CannedServer):
    """Sections, subnets, VRFs and addresses by number."""

    def __init__(self, options):
        super().__init__()
        self.version = tuple(int(part) for part in options.version.split('.'))
        self.has_strings = options.strings
        self.is_nested = options.nested
        self.field = options.field or None
        self.field_type = options.field_type
        # A column that must not be empty, and has no default.
        self.required = None
        # Further custom fields: how each is listed, and what the database fills in.
        self.columns = {}
        self.longest_list = float('inf')
        self.code = options.code
        self.user, self.password = 'pipam', 'secret'
        self.token, self.tokens, self.logins = None, 0, 0
        self.is_blocked = False
        self.permissions, self.is_enabled = 2, True
        self.lengths = dict(LENGTHS, owner=options.owner_length)
        self.is_strict = not options.cuts
        self.sections = {1: {'id': 1, 'name': 'Customers', 'strictMode': '1'}}
        self.vrfs, self.subnets, self.addresses = {}, {}, {}
        self.last = 0
        self.writes, self.writes_left = 0, None
        self.stuck = None, None

    # HTTP

    def answer(self, method, target, headers, body):
        self.requests.append({'method': method, 'target': target, 'body': body.decode()})
        path, _, query = target.partition('?')
        values = dict(urllib.parse.parse_qsl(query))
        try:
            if body:
                values.update(json.loads(body))
            status, document = self.route(method, path, headers, values)
        except Refused as refusal:
            status, document = refusal.status, {'message': refusal.message}
        if status is None:  # PHP died
            return canned.Answer(500, 'Internal Server Error')
        document = dict(document, code=status, success=status < 300, time=0.003)
        if status == 404 and self.version < (1, 5) and document.pop('nothing', False):
            status, document['code'] = 200, 200
        document.pop('nothing', None)
        return canned.Answer(status, 'Status', json.dumps(document).encode(), {
            'Content-Type': 'application/json; charset=utf-8'})

    @staticmethod
    def nothing(message):
        """An empty result, for which older versions send 200."""
        return 404, {'message': message, 'nothing': True}

    def route(self, method, path, headers, values):
        found = re.fullmatch(r'/api/([^/]+)/([a-z]+)/?(.*?)/?', path)
        if not self.is_enabled:
            raise Refused(503, 'API server disabled')
        if not found or found[1] != 'pipam':
            raise Refused(400, 'Invalid application id')
        parts = [part for part in found[3].split('/') if part]
        if found[2] == 'user':
            return self.log_in(method, headers)
        if headers.get('token') not in ({self.code} if self.code else {self.token} - {None}):
            raise Refused(401, 'Unauthorized')
        if method != 'GET':
            if self.permissions < 2:
                raise Refused(401, 'invalid permissions')
            if self.writes_left == 0:
                return None, {}
            if self.writes_left:
                self.writes_left -= 1
            self.writes += 1
        handler = getattr(self, '{0}_{1}'.format(method.lower(), found[2]), None)
        if not handler:
            raise Refused(400, 'Invalid controller')
        return handler(parts, values)

    def log_in(self, method, headers):
        if self.code and method == 'GET':
            raise Refused(409, 'Authentication not needed')
        if 'authorization' not in headers:
            raise Refused(400, 'Please provide username and password')
        self.logins += 1
        if self.is_blocked:
            raise Refused(500, 'Your IP has been blocked for 5 minutes because of excessive login '
                               'failures')
        given = base64.b64decode(headers['authorization'].split(' ')[1]).decode()
        if given != '{0}:{1}'.format(self.user, self.password):
            raise Refused(500, 'Invalid username or password')
        if not self.token:
            self.tokens += 1
            self.token = 'token-{0}'.format(self.tokens)
        return 200, {'data': {'token': self.token, 'expires': '2026-12-24 00:00:00'}}

    # Reading

    def shown(self, row):
        row = {name: value for name, value in row.items()}
        custom = {self.field: row.pop(self.field, None)} if self.field else None
        for name, (_, filled) in self.columns.items():
            custom[name] = row.pop(name, filled)
        if self.is_nested:
            # Rows lack custom fields without a value.
            row['custom_fields'] = custom and {
                name: value for name, value in custom.items() if value is not None}
        else:
            row.update(custom or {})
        return {name: str(value) if isinstance(value, int) and self.has_strings else value
                for name, value in row.items()}

    def listed(self, rows, message):
        rows = [self.shown(row) for row in rows]
        return (200, {'data': rows}) if rows else self.nothing(message)

    def get_sections(self, parts, values):
        if parts[1:] == ['subnets']:
            found = [one for one in self.subnets.values() if int(one['sectionId']) == int(parts[0])]
            return (200, {'data': found}) if found else self.nothing('No subnets found')
        return 200, {'data': list(self.sections.values())}

    def get_vrf(self, parts, values):
        return (200, {'data': list(self.vrfs.values())}) if self.vrfs \
            else self.nothing('No vrfs configured')

    def get_subnets(self, parts, values):
        if parts in ([], ['all']):
            if not self.subnets:
                raise Refused(500, 'Unable to read subnets')
            return 200, {'data': list(self.subnets.values())}
        subnet = self.subnets.get(int(parts[0]))
        if not subnet:
            raise Refused(400, 'Invalid subnet Id ({0})'.format(parts[0]))
        rows = [row for row in self.addresses.values() if row['subnetId'] == subnet['id']]
        if len(rows) > self.longest_list:
            return None, {}
        return self.listed(rows, 'No addresses found')

    def get_addresses(self, parts, values):
        if parts == ['custom_fields']:
            if not self.field:
                return self.nothing('No custom fields defined')
            fields = {self.field: {
                'name': self.field, 'type': self.field_type, 'Null': 'YES', 'Default': None}}
            if self.required:
                fields[self.required] = {'name': self.required, 'type': 'varchar(20)', 'Null': 'NO',
                                         'Default': None}
            fields.update({name: column for name, (column, _) in self.columns.items()})
            return 200, {'data': fields}
        if parts in ([], ['all']):
            return self.all_addresses(values)
        if parts[0] == 'search':
            address = str(ipaddress.ip_address(parts[1]))
            return self.listed([row for row in self.addresses.values() if row['ip'] == address],
                               'Address not found')
        if parts[0] == 'first_free':
            address = self.first_free(int(parts[1]))
            return (200, {'data': address}) if address \
                else self.nothing('No free addresses found')
        if not parts[0].isdigit():
            raise Refused(400, 'Invalid Id')
        row = self.addresses.get(int(parts[0]))
        if not row:
            raise Refused(404, 'Invalid Id')
        return 200, {'data': self.shown(row)}

    def all_addresses(self, values):
        if self.version < (1, 4):
            raise Refused(400, 'Address ID is required')
        if not self.addresses:
            raise Refused(500, 'Unable to read addresses')
        rows = list(self.addresses.values())
        # The filter runs in PHP, after all rows were read.
        if len(rows) > self.longest_list:
            return None, {}
        if 'filter_by' in values:
            name, value = values['filter_by'], values['filter_value']
            if name not in rows[0]:
                raise Refused(400, 'Invalid filter_by')
            rows = [row for row in rows if value in str(row[name] or '')]
            if not rows:
                raise Refused(404, 'No results (filter applied)')
        return self.listed(rows, '')

    def first_free(self, subnet):
        if any(int(other['masterSubnetId']) == subnet for other in self.subnets.values()):
            return None
        taken = {row['ip'] for row in self.addresses.values() if row['subnetId'] == subnet}
        network = self.subnets.get(subnet)
        if not network or int(network.get('isFull') or 0):
            return None
        hosts = ipaddress.ip_network('{subnet}/{mask}'.format(**network)).hosts()
        return next((str(host) for host in hosts if str(host) not in taken), None)

    # Writing

    def post_sections(self, parts, values):
        number = len(self.sections) + 1
        self.sections[number] = dict(values, id=number, strictMode='1')
        return 201, {'message': 'Section created', 'id': str(number)}

    def post_vrf(self, parts, values):
        number = len(self.vrfs) + 1
        self.vrfs[number] = dict(values, vrfId=number, rd=None)
        return 201, {'message': 'VRF created', 'id': str(number)}

    def post_subnets(self, parts, values):
        self.last += 1
        self.subnets[self.last] = dict(
            dict(vrfId=None, masterSubnetId=0, isFolder=0, isPool=0, DNSrecursive=0), **values)
        self.subnets[self.last]['id'] = self.last
        return 201, {'message': 'Subnet created', 'id': str(self.last)}

    def post_addresses(self, parts, values):
        if parts[:1] == ['first_free']:
            values['subnetId'] = int(parts[1])
            values['ip'] = self.first_free(values['subnetId'])
            if not values['ip']:
                raise Refused(404, 'No free addresses found')
            values.setdefault('description', 'API created')
        subnet = self.subnets.get(int(values.get('subnetId', 0)))
        if not subnet:
            raise Refused(404, 'Invalid subnet Id')
        address = ipaddress.ip_address(values['ip'])
        network = ipaddress.ip_network('{subnet}/{mask}'.format(**subnet))
        edges = {network.network_address, network.broadcast_address} \
            if address.version == 4 and network.prefixlen < 31 and not subnet['isPool'] else set()
        if address not in network or address in edges:
            raise Refused(500, '{0} is not a valid address for subnet {1}'.format(
                address, network))
        if any(row['ip'] == str(address) and row['subnetId'] == subnet['id']
               for row in self.addresses.values()):
            raise Refused(409, 'IP address already exists')
        if self.required and not values.get(self.required):
            raise Refused(500, "Error: SQLSTATE[HY000]: General error: 1364 Field '{0}' doesn't "
                               'have a default value'.format(self.required))
        self.last += 1
        row = dict.fromkeys(sorted(COLUMNS), None)
        row.update(id=self.last, subnetId=subnet['id'], ip=str(address), tag=2, is_gateway=0)
        if self.field:
            row[self.field] = None
        values = {name: value for name, value in values.items() if name not in ('ip', 'subnetId')}
        self.assign(row, values)
        self.addresses[row['id']] = row
        # The id of a new address is a string, whatever form other numbers have.
        answer = {'message': 'Address created', 'id': str(row['id'])}
        return 201, dict(answer, data=row['ip']) if parts else answer

    def patch_addresses(self, parts, values):
        row = self.addresses.get(int(parts[0]))
        if not row:
            raise Refused(404, 'Address does not exist')
        if 'ip' in values or 'subnetId' in values:
            raise Refused(400, 'IP address cannot be changed')
        # A change that does not name the tag resets it.
        values = dict({'tag': 2}, **values)
        # All other fields are written again, and lose what looks like HTML.
        for name, (_, filled) in self.columns.items():
            values.setdefault(name, row.get(name, filled))
        self.assign(row, values)
        return 200, {'message': 'Address updated'}

    def delete_addresses(self, parts, values):
        ip, status = self.stuck
        if ip and self.addresses.get(int(parts[0]), {}).get('ip') == ip:
            if status:
                raise Refused(status, 'Failed to delete address')
            return None, {}
        if not self.addresses.pop(int(parts[0]), None):
            raise Refused(404, 'Address does not exist')
        return 200, {'message': 'Address deleted'}

    def assign(self, row, values):
        if self.is_nested:
            values.update(values.pop('custom_fields', {}))
        saved = dict(row)
        for name, value in values.items():
            if name not in COLUMNS | {self.field, *self.columns}:
                raise Refused(400, 'Invalid request key ' + name)
            if name == 'tag' and int(value) not in TAGS:
                raise Refused(400, 'Tag does not exist')
            if name == 'mac' and value:
                digits = re.sub('[:.-]', '', value.lower())
                if not re.fullmatch('[0-9a-f]{12}', digits):
                    raise Refused(400, 'Invalid MAC address')
                value = ':'.join(re.findall('..', digits))
            row[name] = self.stored(name, value, lambda: row.update(saved))
        row['tag'] = int(row['tag'])

    def stored(self, name, value, undo):
        if not isinstance(value, str):
            return value
        value = re.sub('<[^>]*>', '', value)
        length = self.lengths.get(name)
        if name == self.field:
            length = int(re.sub(r'\D', '', self.field_type) or 65535)
        if length and len(value) > length:
            if self.is_strict:
                undo()
                raise Refused(500, "Error: SQLSTATE[22001]: Data too long for column '{0}'".format(
                    name))
            value = value[:length]
        return value or None

    # Commands

    def do_store(self):
        """The numbers of writes and of logins."""
        return {'writes': self.writes, 'logins': self.logins}

    def do_field(self, name):
        """An administrator makes the custom field."""
        self.field = name
        for row in self.addresses.values():
            row.setdefault(name, None)

    def do_require(self, name=None):
        """From now on another field is required, or none."""
        self.required = name

    def do_column(self, name, kind, default, filled, null='YES'):
        """An administrator makes a custom field, which the database fills in every row."""
        self.columns[name] = {'name': name, 'type': kind, 'Null': null, 'Default': default}, filled

    def do_memory(self, rows):
        """PHP's memory_limit is too low for a list of more addresses."""
        self.longest_list = rows

    def do_renumber(self, row, ip):
        """Somebody gives a row another address, which only phpIPAM's form allows."""
        self.addresses[int(row)]['ip'] = ip

    def do_stick(self, ip=None, status=None):
        """The deletion of this address is refused with a status; without one, PHP dies at it."""
        self.stuck = ip, status

    def do_expire(self):
        """Ends all tokens."""
        self.token = None

    def do_password(self, password):
        """Changes the user's password."""
        self.password, self.token = password, None

    def do_block(self, blocked=True):
        """Refuses all logins, or no longer."""
        self.is_blocked, self.token = blocked, None

    def do_app(self, permissions=2, enabled=True):
        """Sets what the app may do: 1 is to read, 2 also to write."""
        self.permissions, self.is_enabled = permissions, enabled

    def do_fail(self, after=None):
        """PHP dies at every write after so many more."""
        self.writes_left = after


def main():
    """Serve until standard input closes."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--version', default='1.8')
    parser.add_argument('--strings', action='store_true', help='numbers are strings')
    parser.add_argument('--nested', action='store_true', help='custom fields stand apart')
    parser.add_argument('--field', default='custom_pipam', help='the custom field; empty for none')
    parser.add_argument('--field-type', default='varchar(255)')
    parser.add_argument('--owner-length', type=int, default=128)
    parser.add_argument('--cuts', action='store_true', help='too long texts are cut')
    parser.add_argument('--code', help="the app's code; without, users log in")
    parser.add_argument('--host', default='127.0.0.1')
    options = parser.parse_args()
    asyncio.run(PHPIPAM(options).run(host=options.host))


if __name__ == '__main__':
    main()
