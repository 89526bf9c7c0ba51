#!/usr/bin/env python3
"""The first plan at a NetBox that others filled reads like a review, and what others have stays.

    NETBOX_DUMP=netbox.sql Tests/NetBox/server .build/servers/bin/python \\
        Tests/Scenarios/ipam/netbox_review.py --program .build/debug/pipam

The guests of the simulated Proxmox cluster are derived from what the NetBox has: names and
addresses of VMs, addresses of devices, prefixes. The database is compared row by row. The same is
done with clusters as netbox-proxbox and netbox-sync leave them. Prints a line for each check; the
status is 1 if one fails. --show prints the plans.
"""

import argparse
import collections
import glob
import ipaddress
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time

from netbox_guests import ADDRESS, INTERFACE, MAC, VM
from netbox_lab import Agent, NetBox

CLUSTER, VLAN = 'virtualization/clusters/', 'ipam/vlans/'
MORE = '[mapping."lab.example"]\nnetworks = ["172.16.0.0/12", "192.168.0.0/16", "198.18.0.0/15"]'
# Tables that NetBox writes by itself whenever somebody reads or writes.
OWN_BOOKS = {'users_token', 'users_user', 'django_session', 'core_objectchange',
             'extras_cachedvalue', 'core_objecttype', 'django_content_type'}


class Database:
    """NetBox's PostgreSQL, which listens at the port after NetBox's."""

    def __init__(self, url):
        self.psql = [sorted(glob.glob('/usr/lib/postgresql/*/bin/psql'))[-1], '-h', '127.0.0.1',
                     '-p', str(int(url.split('/')[2].rsplit(':', 1)[1]) + 1), '-U', 'netbox',
                     '-d', 'netbox', '-Atq']

    def ask(self, query):
        """The lines of the answer to a query."""
        return subprocess.run(self.psql, input=query, capture_output=True, text=True,
                              check=True).stdout.splitlines()

    def rows(self):
        """Every row of every table, as text by table and number."""
        tables = [name for name in self.ask(
            "SELECT table_name FROM information_schema.columns WHERE table_schema = 'public' "
            "AND column_name = 'id' ORDER BY 1") if name not in OWN_BOOKS]
        found = {}
        for line in self.ask(''.join(
                "SELECT '{0}', id, row_to_json(t) FROM \"{0}\" t;".format(name)
                for name in tables)):
            name, number, row = line.split('|', 2)
            found[name, number] = row
        return found


def card(number, address=None, length=24, tag=None):
    """A container's interface."""
    return 'name=eth0,bridge=vmbr0,hwaddr={0}{1}{2}'.format(
        mac(number), ',ip={0}/{1}'.format(address, length) if address else '',
        ',tag={0}'.format(tag) if tag else '')


def mac(number):
    """The hardware address of a guest."""
    return 'BC:24:11:EE:{0:02X}:{1:02X}'.format(number >> 8, number & 255)


def guest(number, name, **more):
    """A container."""
    return {'vmid': number, 'name': name, 'status': 'running', 'node': 'pve1', 'type': 'lxc',
            'config': {'net0': card(number, **more), 'cores': 2, 'memory': 1024}}


class Scenario:
    """The steps, in the order in which they are printed."""

    def __init__(self, options, directory):
        self.options, self.directory, self.failures = options, directory, 0
        self.began = time.monotonic()
        url, self.token = os.environ['PIPAM_NETBOX_TEST'].split()
        self.netbox, self.database = NetBox(url, self.token), Database(url)
        self.port = int(url.split('/')[2].rsplit(':', 1)[1])
        self.admin = directory / 'admin-token'
        self.admin.write_text(self.token)

    def show(self, text, is_so, otherwise=''):
        """Prints the outcome of one check."""
        print('{0} {1:5.0f} s  {2}{3}'.format(
            'ok    ' if is_so else 'FAILED', time.monotonic() - self.began, text,
            '' if is_so else ': {0}'.format(str(otherwise)[:3000])), flush=True)
        self.failures += not is_so

    def guests(self):
        """(the largest cluster's name, guests that overlap with what is there)."""
        machines = self.netbox.rows(VM)
        count = collections.Counter(
            row['cluster']['name'] for row in machines if row['cluster'])
        cluster = count.most_common(1)[0][0] if count else 'pve1'
        ours = [row['name'] for row in machines if (row['cluster'] or {}).get('name') == cluster]
        others = [row['name'] for row in machines if row['name'] not in ours]
        addresses = self.netbox.rows(ADDRESS, '&vrf_id=null')
        held = [row['address'] for row in addresses
                if row['assigned_object_id'] and row['family']['value'] == 4][:5]
        free = self.free_addresses({row['address'].split('/')[0] for row in addresses})
        found = [guest(101 + place, name.upper() if place % 2 else name, address=next(free))
                 for place, name in enumerate(ours[:10])]
        found += [guest(121 + place, name, address=next(free))
                  for place, name in enumerate(others[:5])]
        found += [guest(131 + place, 'new{0}'.format(place), address=next(free))
                  for place in range(10)]
        found += [guest(141 + place, 'clash{0}'.format(place), address=address.split('/')[0])
                  for place, address in enumerate(held)]
        return cluster, found

    def free_addresses(self, taken):
        """Addresses in prefixes that nobody has."""
        prefixes = [ipaddress.ip_network(row['prefix']) for row in self.netbox.rows(
            'ipam/prefixes/', '&vrf_id=null&family=4') if row['status']['value'] != 'container']
        prefixes = [one for one in prefixes if one.is_private and one.prefixlen < 30]
        prefixes.append(ipaddress.ip_network('10.250.0.0/24'))
        for place in range(200):
            for prefix in prefixes:
                host = prefix.network_address + 1 + place
                if host in prefix and str(host) not in taken:
                    yield str(host)

    def agent_for(self, cluster, guests):
        """An agent with its custom fields at NetBox, and a first plan."""
        directory = pathlib.Path(tempfile.mkdtemp(dir=self.directory))
        agent = Agent(self.options.program, directory, 'a', guests, self.port, self.token, MORE)
        text = agent.configuration.read_text().replace('cluster = "a"', 'cluster = ' + json.dumps(
            cluster))
        agent.configuration.write_text(text)
        status, output = agent.run('setup netbox', '--yes', '--admin-token-file', str(self.admin))
        if status:
            raise RuntimeError(output)
        return agent

    def first_plan(self, agent):
        """What `plan show` says before anything was written."""
        agent.start()
        agent.collect()
        agent.wait_until('awaiting_approval')
        output = agent.ctl('plan', 'show', '--provider', 'netbox')
        if self.options.show:
            print(output)
        return output

    def unchanged(self, before, but=()):
        """(whether others' rows are as before, those that are not)."""
        now = self.database.rows()
        different = [(key, row, now.get(key)) for key, row in before.items()
                     if now.get(key) != row and key not in but]
        return not different, different[:4]

    def write_nothing(self, agent):
        """Checks that a further run writes nothing."""
        agent.run('reconcile')
        agent.relay.count()
        _, output = agent.run('reconcile')
        reads, writes = agent.relay.count()
        self.show('a further run writes nothing, and reads {0} times'.format(reads), writes == 0,
                  (writes, output))

    def review(self):
        """Checks the plan at a NetBox that others filled."""
        cluster, guests = self.guests()
        agent = self.agent_for(cluster, guests)
        try:
            before = self.database.rows()
            number = self.netbox.rows(CLUSTER, '&name=' + cluster.replace(' ', '%20'))
            but = {('virtualization_cluster', str(row['id'])) for row in number}
            self.first_plan(agent)
            self.show('the first plan writes nothing', *self.unchanged(before))
            output = agent.approve()
            if self.options.show:
                print(output)
            agent.run('reconcile')
            count = len([row for row in self.netbox.rows(VM) if row['custom_fields'].get(
                'pipam_guest')])
            self.show('{0} of {1} guests are shown, and {2} rows of others are as they were'.format(
                count, len(guests), len(before)), *self.unchanged(before, but))
            self.write_nothing(agent)
            output = agent.ctl('conflicts')
            if self.options.show:
                print(output)
        finally:
            agent.kill()

    # Other programs

    def leave_as_proxbox(self, cluster, guests):
        """netbox-proxbox: VMs on devices, with interfaces named as in Proxmox."""
        ask, make = self.netbox.ask, self.netbox.make
        tag = ask('POST', 'extras/tags/', {'name': 'Proxbox', 'slug': 'proxbox'})['id']
        kind = ask('POST', 'virtualization/cluster-types/', {
            'name': 'Proxmox Cluster', 'slug': 'proxmox-cluster', 'tags': [tag]})['id']
        place = ask('POST', CLUSTER, {'name': cluster, 'type': kind, 'tags': [tag]})['id']
        site = ask('POST', 'dcim/sites/', {'name': 'Proxbox', 'slug': 'proxbox'})['id']
        maker = ask('POST', 'dcim/manufacturers/', {'name': 'Proxbox', 'slug': 'proxbox'})['id']
        model = ask('POST', 'dcim/device-types/', {
            'manufacturer': maker, 'model': 'Proxbox', 'slug': 'proxbox'})['id']
        roles = [ask('POST', 'dcim/device-roles/', {
            'name': name, 'slug': name, 'vm_role': True})['id'] for name in ('node', 'lxc')]
        device = ask('POST', 'dcim/devices/', {
            'name': 'pve1', 'device_type': model, 'role': roles[0], 'site': site,
            'cluster': place})['id']
        for name in ('proxmox_vm_id', 'proxmox_start_at_boot'):
            ask('POST', 'extras/custom-fields/', {
                'name': name, 'type': 'integer' if name.endswith('id') else 'boolean',
                'object_types': ['virtualization.virtualmachine'], 'filter_logic': 'loose'})
        machines = make(VM, [{
            'name': one['name'], 'cluster': place, 'device': device, 'status': 'active', 'vcpus': 2,
            'memory': 1024, 'disk': 8589, 'role': roles[1], 'tags': [tag], 'custom_fields': {
                'proxmox_vm_id': one['vmid'], 'proxmox_start_at_boot': False}} for one in guests])
        make(INTERFACE, [{
            'virtual_machine': machine, 'name': 'net0', 'enabled': True, 'tags': [tag],
            'mac_address': mac(one['vmid'])} for machine, one in zip(machines, guests)])
        return len(machines)

    def leave_as_sync(self, cluster, guests):
        """netbox-sync: interfaces with names of its own, disks, addresses, a second tenant."""
        ask, make = self.netbox.ask, self.netbox.make
        tag = ask('POST', 'extras/tags/', {'name': 'NetBox-synced', 'slug': 'netbox-synced'})['id']
        kind = ask('POST', 'virtualization/cluster-types/', {'name': 'Sync', 'slug': 'sync'})['id']
        site = ask('POST', 'dcim/sites/', {'name': 'Sync', 'slug': 'sync'})['id']
        place = ask('POST', CLUSTER, {
            'name': cluster, 'type': kind, 'scope_type': 'dcim.site', 'scope_id': site})['id']
        lan = ask('POST', VLAN, {'vid': 50, 'name': 'vmbr0', 'site': site})['id']
        machines = make(VM, [{
            'name': one['name'], 'cluster': place, 'site': site, 'status': 'active', 'vcpus': 2,
            'memory': 1024, 'tags': [tag]} for one in guests])
        cards = make(INTERFACE, [{
            'virtual_machine': machine, 'name': 'vNIC1 (vmbr0)', 'mode': 'access',
            'untagged_vlan': lan} for machine in machines])
        macs = make(MAC, [{
            'mac_address': mac(one['vmid']), 'assigned_object_type': 'virtualization.vminterface',
            'assigned_object_id': found} for found, one in zip(cards, guests)])
        for found, number in zip(cards, macs):
            ask('PATCH', '{0}{1}/'.format(INTERFACE, found), {'primary_mac_address': number})
        make('virtualization/virtual-disks/', [
            {'virtual_machine': machine, 'name': 'Hard disk 1', 'size': 8192}
            for machine in machines])
        addresses = make(ADDRESS, [{
            'address': '198.18.0.{0}/32'.format(one['vmid'] - 100), 'status': 'active',
            'dns_name': one['name'] + '.Example.com', 'tags': [tag], 'assigned_object_id': found,
            'assigned_object_type': 'virtualization.vminterface'}
            for found, one in zip(cards, guests)])
        for machine, address in zip(machines, addresses):
            ask('PATCH', '{0}{1}/'.format(VM, machine), {'primary_ip4': address})
        return len(machines)

    def come_from(self, program, leave):
        """Checks that a program's objects are taken over, and none is made twice."""
        cluster = 'left by ' + program
        guests = [guest(number, '{0}{1}'.format(program, number), length=24,
                        address='198.18.{0}.{1}'.format(int(program != 'sync'), number - 100))
                  for number in range(101, 111)]
        count = leave(cluster, guests)
        agent = self.agent_for(cluster, guests)
        try:
            output = self.first_plan(agent)
            self.show('{0}: the first plan lists {1} VMs to take over'.format(program, count),
                      output.count('takes it over') == count, output)
            done = agent.pipamctl('adopt', cluster.replace(' ', '-'), status=(0, 2))
            status, output = done.returncode, done.stdout + done.stderr
            if self.options.show:
                print(output)
            agent.approve()
            agent.wait_until('in_step')
            found = [row for row in self.netbox.rows(VM) if row['cluster']
                     and row['cluster']['name'] == cluster]
            cards = [row for row in self.netbox.rows(INTERFACE)
                     if row['virtual_machine']['id'] in {one['id'] for one in found}]
            self.show('{0}: they and {1} interfaces are taken over, and none is there twice'.format(
                program, len(cards)), len(found) == count == len(cards)
                and all(row['custom_fields']['pipam_guest'] for row in found + cards)
                and all(row['primary_ip4'] for row in found)
                and all(len(row['mac_addresses']) == 1 and row['count_ipaddresses'] == 1
                        for row in cards), (output, len(found), cards[:1]))
            self.write_nothing(agent)
            output = agent.ctl('conflicts')
            self.show('{0}: nothing is in the way'.format(program), 'No conflicts' in output,
                      output)
        finally:
            agent.kill()


def main():
    """Exits with 0 if all checks succeed."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--program', required=True)
    parser.add_argument('--show', action='store_true', help='print the plans')
    parser.add_argument('--only', choices=['review', 'proxbox', 'sync'])
    options = parser.parse_args()
    options.program = str(pathlib.Path(options.program).resolve())
    directory = pathlib.Path(tempfile.mkdtemp(prefix='nbr'))
    scenario = Scenario(options, directory)
    for name, step in [
            ('review', scenario.review),
            ('proxbox', lambda: scenario.come_from('proxbox', scenario.leave_as_proxbox)),
            ('sync', lambda: scenario.come_from('sync', scenario.leave_as_sync))]:
        if options.only in (None, name):
            step()
    if scenario.failures:
        print('logs in {0}'.format(directory), file=sys.stderr)
        sys.exit(1)
    shutil.rmtree(directory)


if __name__ == '__main__':
    main()
