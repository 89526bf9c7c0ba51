"""A small fake of NetBox's REST API: what pipam uses, with the behaviour that surprises clients.

`make netbox-test` runs the same tests against a real NetBox, which keeps this one true. Commands:
`forbid` takes a permission away, `fail` answers 503 after some writes,
`refuse` answers as a proxy in front would, `rule` refuses objects that lack a field, as validators,
protection rules and permissions do, and `protect` the deletion of one address.
"""

import argparse
import asyncio
import collections
import datetime
import ipaddress
import json
import pathlib
import re
import urllib.parse

import canned

LISTS = {
    'virtualization/cluster-types/': 'virtualization.clustertype',
    'virtualization/cluster-groups/': 'virtualization.clustergroup',
    'virtualization/clusters/': 'virtualization.cluster',
    'virtualization/virtual-machines/': 'virtualization.virtualmachine',
    'virtualization/interfaces/': 'virtualization.vminterface',
    'dcim/mac-addresses/': 'dcim.macaddress',
    'ipam/ip-addresses/': 'ipam.ipaddress',
    'ipam/ip-ranges/': 'ipam.iprange',
    'ipam/prefixes/': 'ipam.prefix',
    'ipam/vlans/': 'ipam.vlan',
    'ipam/vlan-groups/': 'ipam.vlangroup',
    'ipam/vrfs/': 'ipam.vrf',
    'ipam/services/': 'ipam.service',
    'dcim/sites/': 'dcim.site',
    'dcim/devices/': 'dcim.device',
    'extras/journal-entries/': 'extras.journalentry',
    'extras/image-attachments/': 'extras.imageattachment',
    'tenancy/contact-assignments/': 'tenancy.contactassignment',
    'vpn/tunnel-terminations/': 'vpn.tunneltermination',
    'core/object-changes/': 'core.objectchange',
    'dcim/regions/': 'dcim.region',
    'dcim/device-roles/': 'dcim.devicerole', 'dcim/device-types/': 'dcim.devicetype',
    'dcim/manufacturers/': 'dcim.manufacturer', 'dcim/platforms/': 'dcim.platform',
    'extras/config-templates/': 'extras.configtemplate', 'tenancy/tenants/': 'tenancy.tenant',
    'ipam/vlan-translation-policies/': 'ipam.vlantranslationpolicy', 'users/owners/': 'users.owner',
    'virtualization/virtual-machine-types/': 'virtualization.virtualmachinetype',
    'extras/tags/': 'extras.tag',
    'extras/custom-fields/': 'extras.customfield',
}
VM, INTERFACE, MAC, IP = ('virtualization.virtualmachine', 'virtualization.vminterface',
                          'dcim.macaddress', 'ipam.ipaddress')
DEFAULTS = {
    VM: dict(status='active', vcpus=None, memory=None, disk=None, tags=[], comments='',
             primary_ip4=None, primary_ip6=None, role=None, tenant=None, virtual_disk_count=0,
             description='', device=None, start_on_boot='off'),
    INTERFACE: dict(enabled=True, mode=None, untagged_vlan=None, tagged_vlans=[],
                    primary_mac_address=None, description=''),
    IP: dict(vrf=None, status='active', role=None, dns_name='', assigned_object_type=None,
             assigned_object_id=None, description=''),
    'virtualization.cluster': dict(status='active', group=None, scope_type=None, scope_id=None),
    'dcim.site': dict(region=None),
    'extras.tag': dict(object_types=[]),
    'extras.customfield': dict(required=False, default=None),
    'ipam.prefix': dict(vrf=None, status='active', mark_utilized=False),
    'ipam.iprange': dict(vrf=None, status='active', mark_populated=False, mark_utilized=False),
    'ipam.vlan': dict(group=None, site=None),
    'ipam.vlangroup': dict(scope_type=None, scope_id=None),
}
REFERENCES = {'site': 'dcim.site', 'region': 'dcim.region', 'cluster': 'virtualization.cluster',
              'type': 'virtualization.clustertype',
              'virtual_machine': VM, 'untagged_vlan': 'ipam.vlan', 'vrf': 'ipam.vrf',
              'group': 'ipam.vlangroup', 'primary_mac_address': MAC, 'primary_ip4': IP,
              'primary_ip6': IP, 'device': 'dcim.device'}
CHOICES = {'status', 'mode', 'role', 'action', 'start_on_boot'}
STATES = {'offline', 'active', 'planned', 'staged', 'failed', 'decommissioning', 'paused'}
DONE = {'POST': 'created', 'PATCH': 'updated', 'DELETE': 'deleted'}
WORDS = {'virtualization.cluster': 'Cluster', VM: 'VirtualMachine', INTERFACE: 'VMInterface',
         IP: 'IPAddress', MAC: 'MACAddress'}
# What a real NetBox says of its fields; `edited_rows.py --record` writes it.
SCHEMA = pathlib.Path(__file__).resolve().parents[1] / 'NetBox/schema.json'
NOT_ALLOWED = 'You do not have permission to perform this action'
# Roles with which an address may exist several times.
SHARED_ROLES = {'anycast', 'vip', 'vrrp', 'hsrp', 'glbp', 'carp'}


class Refused(Exception):
    """A request is refused with this status and body."""

    def __init__(self, status, body):
        super().__init__(body)
        self.status, self.body = status, body


class NetBox(canned.CannedServer):
    """Objects by model and number."""

    def __init__(self, version, delay=0.0):
        super().__init__()
        self.version = version
        # Seconds between a write and its answer.
        self.delay = delay
        self.objects = {model: {} for model in LISTS.values()}
        # The last number of each kind; numbers are not given again, even if a list was refused.
        self.last = collections.Counter()
        self.ticks = 0
        self.forbidden = set()
        # Fields that objects have to have, by action and model.
        self.rules = {}
        self.protected = None
        self.writes = 0
        self.writes_left = None
        # Answers of a proxy to the next requests.
        self.refusals = []

    # HTTP

    def answer(self, method, target, headers, body):
        self.requests.append({'method': method, 'target': target, 'body': body.decode()})
        path, _, query = target.partition('?')
        if self.refusals:
            return canned.Answer(*self.refusals.pop(0))
        try:
            status, value = self.route(method, path, query, headers, body)
        except Refused as refusal:
            status, value = refusal.status, refusal.body
        octets = b'' if status == 204 else json.dumps(value).encode()
        told = {'Content-Type': 'application/json'}
        # 4.2 tells its version only in answers to requests that have this type.
        if self.version != '4.2' or headers.get('content-type') == 'application/json':
            told['API-Version'] = self.version
        return canned.Answer(
            status, 'Status', octets, told,
            delay=self.delay if method == 'POST' else 0.0)

    def route(self, method, path, query, headers, body):
        if not headers.get('authorization', '').startswith(('Token ', 'Bearer nbt_')):
            raise Refused(403, {'detail': 'Invalid v1 token'})
        if path == '/api/status/':
            return 200, {'netbox-version': self.version + '.0'}
        prefix = re.fullmatch(r'/api/ipam/prefixes/(\d+)/available-ips/', path)
        if prefix and method == 'POST':
            return self.give(int(prefix[1]), headers, json.loads(body))
        found = re.fullmatch(r'/api/([a-z-]+/[a-z-]+/)(?:(\d+)/)?', path)
        if not found or found[1] not in LISTS:
            return 404, {'detail': 'Not found.'}
        if method == 'OPTIONS':
            return 200, {'actions': {'POST': json.loads(SCHEMA.read_text())[found[1]]}}
        model = LISTS[found[1]]
        action = {'GET': 'view', 'POST': 'add', 'PATCH': 'change', 'DELETE': 'delete'}[method]
        app, name = model.split('.')
        if '{0}.{1}_{2}'.format(app, action, name) in self.forbidden:
            raise Refused(403, {'detail': NOT_ALLOWED + '.'})
        if method == 'GET' and found[2]:
            row = self.objects[model].get(int(found[2]))
            return (200, self.shown(model, row)) if row else (404, {'detail': 'Not found.'})
        if method == 'GET':
            return 200, self.listed(model, urllib.parse.parse_qsl(query))
        return self.write(method, model, found[2], headers, json.loads(body or b'null'))

    def give(self, number, headers, data):
        """Makes the next address that is free in a prefix."""
        prefix = self.objects['ipam.prefix'].get(number)
        if not prefix:
            return 404, {'detail': 'No Prefix matches the given query.'}
        if 'ipam.add_ipaddress' in self.forbidden:
            raise Refused(403, {'detail': NOT_ALLOWED + '.'})
        network = ipaddress.ip_network(prefix['prefix'])
        taken = {ipaddress.ip_interface(row['address']).ip for row in self.objects[IP].values()
                 if row['vrf'] == prefix['vrf']}
        ranges = [[ipaddress.ip_interface(row[end]).ip for end in ('start_address', 'end_address')]
                  for row in self.objects['ipam.iprange'].values() if row['mark_populated']]
        free = next((host for host in network.hosts() if host not in taken
                     and not any(first <= host <= last for first, last in ranges)), None)
        if not free:
            raise Refused(409, {
                'detail': 'Insufficient resources are available to satisfy the request'})
        return self.write('POST', IP, None, headers, dict(
            data, address='{0}/{1}'.format(free, network.prefixlen), vrf=prefix['vrf']))

    def write(self, method, model, number, headers, data):
        if self.writes_left is not None:
            if self.writes_left == 0:
                raise Refused(503, {'detail': 'Service unavailable'})
            self.writes_left -= 1
        if number and 'if-match' in headers:
            known = self.objects[model].get(int(number))
            if known and headers['if-match'] not in ('*', self.tag(known)):
                raise Refused(412, {'detail': 'Precondition failed.'})
        if number:
            data = dict(data or {}, id=int(number))
        items = data if isinstance(data, list) else [data]
        if items:
            self.writes += 1
        if number and int(number) not in self.objects[model]:
            return 404, {'detail': 'No {0} matches the given query.'.format(WORDS[model])}
        if isinstance(data, list) and method != 'POST' and self.names_errors():
            self.check_numbers(model, [item['id'] for item in items])
        elif method != 'POST':
            # Objects that are gone are skipped. Of one that is named twice, the last part counts.
            items = [item for item in {item['id']: item for item in items}.values()
                     if item['id'] in self.objects[model]]
        saved = json.dumps(self.objects)
        results, errors = [], []
        for place, item in enumerate(items):
            try:
                results.append({'POST': self.create, 'PATCH': self.change,
                                'DELETE': self.delete}[method](model, item))
            except Refused as refusal:
                if not isinstance(data, list) or not self.names_errors() or refusal.status == 500:
                    self.take_back(saved)
                    raise
                at = {'index': place} if method == 'POST' else {'id': item['id']}
                errors.append({**at, 'errors': refusal.body})
        if errors:
            self.take_back(saved)
            status = 403 if NOT_ALLOWED in json.dumps(errors) else 400
            raise Refused(status, {'detail': '{0} of {1} objects could not be {2}.'.format(
                len(errors), len(items), DONE[method]), 'errors': errors})
        shown = [self.shown(model, row) for row in results if row]
        status = {'POST': 201, 'PATCH': 200, 'DELETE': 204}[method]
        return status, shown if isinstance(data, list) else (shown or [None])[0]

    def names_errors(self):
        """Whether this version names each wrong object when it refuses a list."""
        return float(self.version) >= 4.7

    def take_back(self, saved):
        """Restores all objects: if a part of a list is refused, nothing of it counts."""
        self.objects = {name: {int(key): value for key, value in rows.items()}
                        for name, rows in json.loads(saved).items()}

    def check_numbers(self, model, numbers):
        """Refuses a whole list that names an object twice, or one that does not exist."""
        for text, verdict, wrong in [
                ('Each object may be specified only once; ID {0} is listed 2 times',
                 'are listed more than once',
                 [number for number in dict.fromkeys(numbers) if numbers.count(number) > 1]),
                ('Object with ID {0} does not exist', 'could not be found',
                 [number for number in numbers if number not in self.objects[model]])]:
            if wrong:
                raise Refused(400, {
                    'detail': '{0} of {1} objects {2}.'.format(len(wrong), len(numbers), verdict),
                    'errors': [{'id': number, 'errors': {'id': [text.format(number)]}}
                               for number in wrong]})

    @staticmethod
    def tag(row):
        return 'W/"{0}"'.format(row['last_updated'].replace('Z', '+00:00'))

    # Reading

    def listed(self, model, query):
        rows = sorted(self.objects[model].values(), key=lambda row: row['id'])
        filters, limit, fields = {}, 50, None
        for name, value in query:
            if name == 'limit':
                limit = min(int(value) or 1000, 1000)
            elif name == 'start':
                rows = [row for row in rows if row['id'] >= int(value)]
            elif name == 'fields':
                fields = value.split(',')
            else:
                filters.setdefault(name, []).append(value)
        for name, values in filters.items():
            gone = [value for value in values if int(value) not in self.objects[VM]] \
                if (model, name) == (INTERFACE, 'virtual_machine_id') else []
            if gone:
                raise Refused(400, {name: [
                    'Select a valid choice. {0} is not one of the available choices.'.format(
                        gone[0])]})
            rows = [row for row in rows if self.passes(model, row, name, values)]
        shown = [self.shown(model, row) for row in rows[:limit]]
        if fields:
            shown = [{name: row[name] for name in fields if name in row} for row in shown]
        return {'count': len(rows), 'previous': None, 'results': shown,
                'next': 'http://elsewhere/?offset=1' if len(rows) > limit else None}

    def passes(self, model, row, name, values):
        if name == 'id__gt':
            return row['id'] > int(values[0])
        if name == 'id':
            return str(row['id']) in values
        if name == 'name':
            return row['name'] in values
        if name == 'name__ie':
            return row['name'].lower() in [value.lower() for value in values]
        if name == 'mac_address' and model == INTERFACE:
            known = {value.lower() for value in values}
            return any(mac['mac_address'].lower() in known for mac in self.macs_of(row))
        if name in ('required', 'mark_populated', 'mark_utilized'):
            return row[name]
        if name == 'available_at_site':
            return self.is_available(row, int(values[0]))
        if name.startswith('cf_'):
            return row['custom_fields'].get(name[3:]) in values
        if name == 'virtual_machine_id' and model == INTERFACE:
            return str(row['virtual_machine']) in values
        if name == 'virtual_machine_id' and model == IP:
            holder = self.objects[INTERFACE].get(row['assigned_object_id'])
            return bool(holder) and str(holder['virtual_machine']) in values
        if name == 'vminterface_id' and model == IP:
            return str(row['assigned_object_id']) in values
        if name == 'prefix':
            return row['prefix'] in values
        if name == 'parent':
            network = ipaddress.ip_network(values[0])
            return ipaddress.ip_interface(row.get('address') or row['start_address']).ip in network
        if name == 'address':
            return row['address'].split('/')[0] in values
        return True  # unknown names are ignored

    def is_available(self, vlan, site):
        """A site may use its own VLANs, those of its region, and those that are for all."""
        group = self.objects['ipam.vlangroup'].get(vlan['group']) or {}
        scope = (group.get('scope_type'), group.get('scope_id'))
        return vlan['site'] == site or scope in [
            ('dcim.site', site), ('dcim.region', self.objects['dcim.site'][site]['region'])
        ] or (vlan['site'], scope) == (None, (None, None))

    def macs_of(self, interface):
        return [mac for mac in self.objects[MAC].values()
                if mac.get('assigned_object_id') == interface['id']]

    def shown(self, model, row):
        row = dict(row)
        for name, value in row.items():
            if value is not None and name in REFERENCES:
                kind = 'virtualization.clustergroup' if (model, name) == (
                    'virtualization.cluster', 'group') else REFERENCES[name]
                other = self.objects[kind].get(value, {})
                row[name] = {key: other[key] for key in ('id', 'name', 'address', 'slug', 'vid')
                             if key in other}
            elif isinstance(value, str) and name in CHOICES:
                row[name] = {'value': value, 'label': value.title()}
        if model == INTERFACE:
            macs = self.macs_of(row)
            primary = (row['primary_mac_address'] or {}).get('id')
            row['mac_addresses'] = [
                {name: mac[name] for name in ('id', 'mac_address')} for mac in macs]
            row['tagged_vlans'] = [{'id': vlan} for vlan in row['tagged_vlans']]
            row['mac_address'] = next(
                (mac['mac_address'] for mac in macs if mac['id'] == primary), None)
        if model == IP:
            holder = self.objects[INTERFACE].get(row['assigned_object_id'])
            row['assigned_object'] = holder and {
                'id': holder['id'], 'name': holder['name'], 'virtual_machine': {
                    'name': self.objects[VM][holder['virtual_machine']]['name']}}
        if 'tags' in row:
            row['tags'] = [{'slug': slug} for slug in row['tags']]
        return row

    # Writing

    def create(self, model, item):
        self.last[model] += 1
        row = dict(DEFAULTS.get(model, {}), id=self.last[model])
        row['custom_fields'] = {
            field['name']: field['default']
            for field in self.objects['extras.customfield'].values()
            if model in field['object_types']}
        self.objects[model][row['id']] = row
        try:
            self.assign(model, row, dict(item))
            self.check_new(model, row, item)
            self.check_rule('add', model, row)
        except Refused:
            # A refused object never existed.
            del self.objects[model][row['id']]
            self.last[model] -= 1
            raise
        if model == 'extras.customfield' and row['default'] is not None:
            for kind in row['object_types']:
                for other in self.objects[kind].values():
                    other['custom_fields'][row['name']] = row['default']
        if model in (VM, INTERFACE, IP):
            self.create('core.objectchange', {
                'action': 'create', 'changed_object_type': model, 'changed_object_id': row['id'],
                'postchange_data': {'custom_fields': dict(row['custom_fields']), **{
                    name: row[name] for name in ('name', 'site', 'address', 'vrf')
                    if name in row}}})
        return row

    def check_new(self, model, row, item):
        """Defaults of custom fields count only where a request names none of them."""
        for field in self.objects['extras.customfield'].values():
            known = item.get('custom_fields', {field['name']: field['default']})
            if model in field['object_types'] and field['required'] \
                    and known.get(field['name']) is None:
                raise Refused(400, {'__all__': [
                    "Missing required custom field '{0}'.".format(field['name'])]})
        if model == IP:
            host = ipaddress.ip_interface(row['address']).ip
            for place in self.objects['ipam.iprange'].values():
                first, last = (ipaddress.ip_interface(place[end]).ip
                               for end in ('start_address', 'end_address'))
                if place['mark_populated'] and first <= host <= last:
                    raise Refused(400, {'address': [
                        'Cannot create IP address {0} inside range {1}-{2}.'.format(
                            row['address'], first, last)]})

    def change(self, model, item):
        row = self.objects[model][item['id']]
        before = json.dumps(row)
        try:
            self.assign(model, row, dict(item))
            self.check_rule('change', model, row)
        except Refused:
            row.update(json.loads(before))
            raise
        return row

    def assign(self, model, row, item):
        custom = item.pop('custom_fields', {})
        for name in custom:
            if name not in row['custom_fields']:
                raise Refused(400, {'custom_fields': {name: (
                    "Custom field '{0}' does not exist for this object type.").format(name)}})
        row['custom_fields'].update(custom)
        mac = item.pop('mac_address', None) if model == INTERFACE else None
        self.assign_tags(row, item)
        for name, value in item.items():
            if name != 'id':
                row[name] = value.strip() if isinstance(value, str) else value
        self.ticks += 1
        row['last_updated'] = (datetime.datetime(2026, 1, 1) + datetime.timedelta(
            seconds=self.ticks)).strftime('%Y-%m-%dT%H:%M:%S.%fZ')
        getattr(self, 'check_' + model.replace('.', '_'), lambda row: None)(row)
        if mac and float(self.version) >= 4.7:
            self.assign_mac(row, mac)

    def assign_mac(self, interface, text):
        """Makes an object for the new hardware address; the old one stays on the interface."""
        if 'dcim.add_macaddress' in self.forbidden:
            raise Refused(403, {'__all__': [NOT_ALLOWED + ' on this object.']})
        self.last[MAC] += 1
        self.objects[MAC][self.last[MAC]] = dict(
            id=self.last[MAC], mac_address=text.upper(), assigned_object_type=INTERFACE,
            assigned_object_id=interface['id'], custom_fields={}, last_updated='')
        interface['primary_mac_address'] = self.last[MAC]

    def assign_tags(self, row, item):
        slugs = {name: {tag['slug'] for tag in item.pop(name, [])}
                 for name in ('add_tags', 'remove_tags')}
        if 'tags' in item:
            row['tags'] = [tag['slug'] for tag in item.pop('tags')]
        if 'tags' in row:
            row['tags'] = sorted(set(row['tags']) | slugs['add_tags'] - slugs['remove_tags'])
            row['tags'] = [slug for slug in row['tags'] if slug not in slugs['remove_tags']]
            known = {tag['slug']: tag for tag in self.objects['extras.tag'].values()}
            if not set(row['tags']) <= set(known):
                raise Refused(400, {'tags': ['Related object not found']})
            for slug in row['tags']:
                if known[slug]['object_types'] and VM not in known[slug]['object_types']:
                    raise Refused(400, {'detail': 'Tag {0} cannot be assigned to virtualmachine '
                                                  'objects.'.format(known[slug]['name'])})

    def check_virtualization_virtualmachine(self, row):
        if row['status'] not in STATES:
            raise Refused(400, {'status': ['{0} is not a valid choice.'.format(row['status'])]})
        if any(other['name'].lower() == row['name'].lower() and other['id'] != row['id']
               and other['cluster'] == row['cluster'] for other in self.objects[VM].values()):
            raise Refused(400, {'__all__': [
                'Virtual machine name must be unique per cluster and tenant.']})
        for name in ('primary_ip4', 'primary_ip6'):
            address = self.objects[IP].get(row[name])
            holder = self.objects[INTERFACE].get((address or {}).get('assigned_object_id'), {})
            if row[name] and holder.get('virtual_machine') != row['id']:
                raise Refused(400, {name: [
                    'The specified IP address is not assigned to this VM.']})

    def check_virtualization_vminterface(self, row):
        if row['virtual_machine'] not in self.objects[VM]:
            raise Refused(400, {'virtual_machine': [
                'Related object not found using the provided numeric ID: {0}'.format(
                    row['virtual_machine'])]})
        if any(other['name'] == row['name'] and other['id'] != row['id']
               and other['virtual_machine'] == row['virtual_machine']
               for other in self.objects[INTERFACE].values()):
            raise Refused(400, {'__all__': ['Interface with this name already exists.']})
        if not row['mode']:
            row['untagged_vlan'] = None
        if row['mode'] != 'tagged':
            row['tagged_vlans'] = []

    def check_dcim_macaddress(self, row):
        row['mac_address'] = row['mac_address'].upper()

    def check_ipam_ipaddress(self, row):
        row['dns_name'] = row['dns_name'].lower()
        address = ipaddress.ip_interface(row['address'])
        row['address'] = str(address)
        self.check_place(row, address)
        for other in self.objects[IP].values():
            if other['id'] != row['id'] and other['vrf'] == row['vrf'] \
                    and ipaddress.ip_interface(other['address']).ip == address.ip \
                    and row['role'] not in SHARED_ROLES:
                raise Refused(400, {'address': [
                    'Duplicate IP address found in global table: ' + other['address']]})
        holder = self.objects[INTERFACE].get(row['assigned_object_id'], {})
        for machine in self.objects[VM].values():
            if row['id'] in (machine['primary_ip4'], machine['primary_ip6']) \
                    and holder.get('virtual_machine') != machine['id']:
                raise Refused(400, {'__all__': [
                    'Cannot reassign IP address while it is designated as the primary IP for the '
                    'parent object']})

    @staticmethod
    def check_place(row, address):
        """Refuses a network's own address and its broadcast address for interfaces."""
        network = address.network
        if row['assigned_object_id'] is None or network.prefixlen >= network.max_prefixlen - 1:
            return
        for word, other in [('network ID', network.network_address),
                            ('broadcast address', network.broadcast_address)]:
            if address.ip == other and (address.version == 4 or word == 'network ID'):
                raise Refused(400, {'__all__': [
                    '{0} is a {1}, which may not be assigned to an interface.'.format(
                        address.ip, word)]})

    def check_rule(self, action, model, row):
        """Applies the rule of a validator, a protection rule or a permission's constraints."""
        rule = self.rules.get((action, model))
        if not rule or row.get(rule['field']):
            return
        if rule['fails']:
            raise Refused(500, {'error': "'NoneType' object has no attribute 'name'",
                                'exception': 'AttributeError', 'netbox_version': self.version})
        if rule['is_permission']:
            raise Refused(403, {'__all__': [NOT_ALLOWED + ' on this object.']}
                          if self.names_errors() else {'detail': NOT_ALLOWED + '.'})
        text = "Custom validation failed for {0}: ['This field must not be empty.']".format(
            rule['field'])
        if action == 'delete':
            text = 'Deletion is prevented by a protection rule: ["{0}"]'.format(text)
        raise Refused(400, {'__all__': [text]})

    def delete(self, model, item):
        self.check_rule('delete', model, self.objects[model][item['id']])
        if model == IP and self.objects[IP][item['id']]['address'] == self.protected:
            raise Refused(409, {'detail': 'Unable to delete object. 1 dependent objects were '
                                          'found: gateway (1)'})
        row = self.objects[model].pop(item['id'])
        below = {VM: (INTERFACE, 'virtual_machine'), INTERFACE: (IP, 'assigned_object_id')}
        if model in below:
            kind, name = below[model]
            for other in [one for one in self.objects[kind].values() if one[name] == row['id']]:
                self.delete(kind, other)
        if model == INTERFACE:
            self.objects[MAC] = {key: mac for key, mac in self.objects[MAC].items()
                                 if mac.get('assigned_object_id') != row['id']}
        if model == IP:
            for machine in self.objects[VM].values():
                for name in ('primary_ip4', 'primary_ip6'):
                    if machine[name] == row['id']:
                        machine[name] = None
        return None

    # Commands

    def do_forbid(self, permission, allow=False):
        """Takes a permission from the token, or gives it back."""
        (self.forbidden.discard if allow else self.forbidden.add)(permission)

    def do_rule(self, action, model, field=None, is_permission=False, fails=False):
        """Requires a field of objects for this action; None removes the rule."""
        self.rules[action, model] = field and {
            'field': field, 'is_permission': is_permission, 'fails': fails}

    def do_protect(self, address=None):
        """Another object depends on this address, with its prefix length; None for no address."""
        self.protected = address

    def do_refuse(self, status, times, page='', headers=None):
        """A proxy in front answers the next requests itself."""
        self.refusals = [(status, 'Status', page.encode(), headers)] * times

    def do_fail(self, after=None):
        """Lets writes fail after so many more; None for never."""
        self.writes_left = after


if __name__ == '__main__':
    parser = argparse.ArgumentParser()
    parser.add_argument('--version', default='4.7')
    parser.add_argument('--host', default='127.0.0.1')
    parser.add_argument('--delay', type=float, default=0.0)
    options = parser.parse_args()
    asyncio.run(NetBox(options.version, options.delay).run(host=options.host))
