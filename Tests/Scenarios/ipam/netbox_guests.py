#!/usr/bin/env python3
"""Guests of a Proxmox cluster at a real NetBox: what stays, what follows, and what gets lost.

    Tests/NetBox/server .build/servers/bin/python Tests/Scenarios/ipam/netbox_guests.py --program PIPAM

Prints a line for each thing shown; the status is 1 if one is not so, and the logs are kept then.
`make netbox-test` runs it with 500 guests; --guests 60 --rounds 5 takes a few minutes.
"""

import argparse
import json
import os
import pathlib
import shutil
import sys
import tempfile
import time

from netbox_lab import PATIENCE_SECONDS, Agent, NetBox
from rig.errors import Refused
from rig.waiting import wait

VM, INTERFACE, MAC, ADDRESS = ('virtualization/virtual-machines/', 'virtualization/interfaces/',
                               'dcim/mac-addresses/', 'ipam/ip-addresses/')
LISTS = [VM, INTERFACE, MAC, ADDRESS, 'ipam/prefixes/', 'ipam/vlans/', 'ipam/services/',
         'extras/tags/', 'tenancy/tenants/']
# What NetBox counts or derives, and nobody wrote.
DERIVED = ('_count', 'tagged_items', 'children', '_depth')
# What docs/integrations/netbox.md asks for.
EVERYTHING = ['view', 'add', 'change', 'delete']
PERMISSIONS = {
    'virtualization.virtualmachine': EVERYTHING, 'virtualization.vminterface': EVERYTHING,
    'dcim.macaddress': EVERYTHING, 'ipam.ipaddress': EVERYTHING,
    'virtualization.cluster': ['view', 'add', 'change'],
    'virtualization.clustertype': ['view', 'add'], 'extras.tag': ['view', 'add'],
    'ipam.prefix': ['view'], 'ipam.iprange': ['view'], 'ipam.vrf': ['view'], 'ipam.vlan': ['view'],
    'ipam.vlangroup': ['view'], 'ipam.service': ['view'], 'extras.customfield': ['view'],
    'dcim.device': ['view'], 'extras.journalentry': ['view'], 'extras.imageattachment': ['view'],
    'tenancy.contactassignment': ['view'], 'vpn.tunneltermination': ['view'],
    'core.objectchange': ['view']}
HOUR = 3600


def address(number, network=0):
    """The address of a guest."""
    return '10.{0}.{1}.{2}'.format(network, number // 250, number % 250 + 1)


def is_machine(number):
    """It is no container."""
    return number % 10 == 5


def guest(number, network=0):
    """A container with an address; every tenth is a machine without one, in a VLAN."""
    mac = 'BC:24:11:{0:02X}:{1:02X}:{2:02X}'.format(network, number >> 8, number & 255)
    shown = {'vmid': number, 'name': 'app{0}'.format(number), 'status': 'running',
             'node': 'pve{0}'.format(number % 3 + 1),
             'type': 'qemu' if is_machine(number) else 'lxc'}
    if is_machine(number):
        config = {'net0': 'virtio={0},bridge=vmbr0,tag=50'.format(mac), 'cores': 2, 'memory': 2048}
    else:
        config = {'net0': 'name=eth0,bridge=vmbr0,hwaddr={0},ip={1}/16'.format(
            mac, address(number, network)), 'cores': 2, 'memory': 1024}
    return {**shown, 'config': config}


def fill_by_hand(netbox):
    """What others have at NetBox, some of it in the way; returns how many objects that is."""
    ask, make = netbox.ask, netbox.make
    kind = ask('POST', 'virtualization/cluster-types/', {'name': 'By hand', 'slug': 'by-hand'})
    hers, ours = make('virtualization/clusters/', [
        {'name': name, 'type': kind['id']} for name in ('hers', 'pve1')])
    # Five have the names of guests.
    names = ['app{0}'.format(number) for number in range(110, 115)]
    machines = make(VM, [
        {'name': names[number] if number < 5 else 'legacy{0}'.format(number), 'vcpus': 3,
         'cluster': ours if number < 25 else hers, 'comments': 'hers'} for number in range(50)])
    macs = ['02:00:00:00:00:{0:02X}'.format(place) for place in range(50)]
    interfaces = make(INTERFACE, [
        {'virtual_machine': machine, 'name': 'eth0', 'mac_address': mac}
        for machine, mac in zip(machines, macs)])
    if netbox.version < (4, 7):
        make(MAC, [{'mac_address': mac, 'assigned_object_type': 'virtualization.vminterface',
                    'assigned_object_id': interface} for interface, mac in zip(interfaces, macs)])
    # Five of the free ones are addresses of guests.
    make(ADDRESS, [
        {'address': '10.0.200.{0}/24'.format(place + 1), 'dns_name': 'legacy{0}'.format(place),
         'assigned_object_type': 'virtualization.vminterface', 'assigned_object_id': interface}
        for place, interface in enumerate(interfaces[:40])] + [
        {'address': '{0}/24'.format(address(number))} for number in range(120, 125)])
    make('ipam/prefixes/', [{'prefix': '10.0.0.0/16'}, {'prefix': '10.0.200.0/24'}])
    groups = make('ipam/vlan-groups/', [
        {'name': name, 'slug': name, 'scope_type': 'virtualization.cluster', 'scope_id': cluster}
        for name, cluster in (('pve1', ours), ('hers', hers))])
    make('ipam/vlans/', [{'vid': 50, 'name': 'db', 'group': group} for group in groups + [None]])
    make('extras/tags/', [{'name': 'Important', 'slug': 'important'}])
    make('tenancy/tenants/', [{'name': 'Sales', 'slug': 'sales'}])
    parent = {'virtual_machine': machines[0]} if netbox.version < (4, 3) else {
        'parent_object_id': machines[0], 'parent_object_type': 'virtualization.virtualmachine'}
    make('ipam/services/', [{'name': 'www', 'protocol': 'tcp', 'ports': [443], **parent}])
    return len(snapshot(netbox))


def snapshot(netbox, wanted=None):
    """Objects as they are told, to the octet, by list and number; those wanted or all."""
    found = {}
    for path in LISTS:
        for row in netbox.rows(path):
            if wanted is None or (path, row['id']) in wanted:
                found[path, row['id']] = json.dumps({
                    name: value for name, value in row.items() if not name.endswith(DERIVED)})
    return found


class Scenario:
    """The steps, in the order in which they are shown."""

    def __init__(self, options, directory):
        self.options, self.directory, self.failures = options, directory, 0
        url, token = os.environ['PIPAM_NETBOX_TEST'].split()
        self.netbox, self.admin = NetBox(url, token), directory / 'admin-token'
        self.port = int(url.rsplit(':', 1)[1])
        self.admin.write_text(token)
        self.guests = range(101, 101 + options.guests)
        self.began = time.monotonic()

    def show(self, text, is_so, otherwise=''):
        """One line."""
        print('{0} {1:5.0f} s  {2}{3}'.format(
            'ok    ' if is_so else 'FAILED', time.monotonic() - self.began, text,
            '' if is_so else ': {0}'.format(str(otherwise)[:1500])), flush=True)
        self.failures += not is_so

    def machine(self, number):
        """A guest's VM."""
        return self.netbox.rows(VM, '&cluster_id={0}&name={1}'.format(
            self.cluster, 'app{0}'.format(number)))[0]

    def ours(self, path):
        """Those with a mark."""
        return [row for row in self.netbox.rows(path) if row['custom_fields'].get('pipam_guest')]

    def run(self):
        """All of it."""
        self.set_up()
        self.plan_first()
        self.kill_between_chunks()
        self.write_nothing()
        self.keep_edits()
        self.follow_guests()
        self.be_away()
        self.lack_a_permission()
        self.keep_a_colleagues_fields()
        self.lose_the_data()
        self.share_with_another_cluster()
        self.show('{0} objects of others are to the octet as they were'.format(len(self.others)),
                  *self.unchanged(self.others))

    def unchanged(self, before):
        """(whether these are as they were, which are not)."""
        now = snapshot(self.netbox, before)
        return now == before, [
            (before[key], now.get(key)) for key in before if now.get(key) != before[key]][:2]

    # What is shown

    def set_up(self):
        """A token that may do all but one thing, then all."""
        count = fill_by_hand(self.netbox)
        lacking = {**PERMISSIONS, 'ipam.ipaddress': ['view', 'add', 'change']}
        token, self.permissions = self.netbox.make_token('pipam', lacking)
        self.agent = Agent(self.options.program, self.directory, 'pve1',
                           [guest(number) for number in self.guests], self.port, token)
        setup = ('setup netbox', '--yes', '--admin-token-file', str(self.admin))
        status, output = self.agent.run(*setup)
        self.show('setup makes the fields and names the one permission that the token lacks',
                  status == 2 and output.count("token lacks") == 1
                  and 'lacks ipam.delete_ipaddress' in output, output)
        self.allow('ipam.ipaddress', EVERYTHING)
        status, output = self.agent.run(*setup)
        self.show('setup is content with the permissions that netbox.md lists', status == 0,
                  output)
        self.cluster = self.netbox.rows('virtualization/clusters/', '&name=pve1')[0]['id']
        self.others = snapshot(self.netbox)
        self.show('{0} objects of others stand there'.format(count), count >= 200, count)

    def allow(self, model, actions):
        """Changes what the agent's token may do."""
        self.netbox.ask('PATCH', 'users/permissions/{0}/'.format(self.permissions[model]),
                        {'actions': actions})

    def plan_first(self):
        """Nothing is written before a person saw the plan."""
        self.agent.relay.count()
        self.agent.start()
        self.agent.collect()
        self.agent.wait_until('awaiting_approval')
        output = self.agent.ctl('plan', 'show', '--provider', 'netbox')
        self.show('the first plan tells what would be made and what is in the way',
                  output.count('adopt pve1 takes it over') >= 10, output)
        self.show('nothing was written before it was approved', self.agent.relay.writes == 0)
        (self.directory / 'first-plan').write_text(output)

    def kill_between_chunks(self):
        """kill -9 after writes of which nobody heard the answer."""
        agent, kills = self.agent, 0
        begun = time.monotonic()
        agent.relay.writes_left, agent.relay.then = 2, agent.kill
        # The outcome is unknown, since the agent is killed before it answers.
        agent.approve(status=3)
        for writes in (1, 3):
            if not agent.has_ended():
                break
            kills += 1
            agent.relay.writes_left, agent.relay.then = writes, agent.kill
            agent.start()
            wait('it goes on or is killed', lambda: agent.has_ended() or self.is_filled(),
                 PATIENCE_SECONDS)
        agent.relay.writes_left = None
        if agent.has_ended():
            kills += 1
            agent.start()
        wait('all are there', self.is_filled, PATIENCE_SECONDS)
        self.show('{0} guests came in {1:.0f} s, with kill -9 between chunks {2} times'.format(
            len(self.guests), time.monotonic() - begun, kills), kills >= 3, kills)
        names = [row['name'] for row in self.ours(VM)]
        addresses = [row['address'] for row in self.ours(ADDRESS)]
        self.show('each is there once', len(names) == len(set(names)) == len(self.guests) - 5
                  and len(addresses) == len(set(addresses)) == self.address_count(),
                  (len(names), len(addresses)))
        vlans = [row['untagged_vlan']['id'] for row in self.ours(INTERFACE)
                 if row['untagged_vlan']]
        wanted = self.netbox.rows('ipam/vlans/', '&group=pve1')[0]['id']
        self.show('VLANs are those of the cluster, of several with the number',
                  set(vlans) == {wanted} and len(vlans) == sum(map(is_machine, self.guests)), vlans)

    def is_filled(self):
        """Everybody is there but those whose name somebody has. Addresses come last."""
        provider = self.agent.provider()
        return (provider['owed_entries'] == 0 and len(self.ours(VM)) == len(self.guests) - 5
                and len(self.ours(ADDRESS)) == self.address_count())

    def address_count(self):
        """How many addresses are ours: somebody has made ten, and machines have none."""
        return len(self.guests) - 10 - sum(map(is_machine, self.guests))

    def reconcile(self):
        """(status, what the agent says, reads, writes) of a look at everything that may write."""
        self.agent.relay.count()
        status, output = self.agent.run('reconcile')
        return (status, output, *self.agent.relay.count())

    def write_nothing(self):
        """The second run."""
        self.reconcile()
        before = snapshot(self.netbox)
        status, output, reads, writes = self.reconcile()
        self.show('a further run writes nothing, and reads {0} times'.format(reads),
                  writes == 0 and reads <= 10 + 2 * (len(self.guests) // 1000), (writes, output))
        self.show('no object was touched by it', *self.unchanged(before))

    def keep_edits(self):
        """20 of ours are edited by hand."""
        sales = self.netbox.rows('tenancy/tenants/')[0]['id']
        edits = [{'name': 'renamed by hand {0}'}, {'comments': 'see wiki {0}'}, {'tenant': sales},
                 {'tags': [{'slug': 'important'}]}, {'description': 'rack {0}'}]
        wanted = {}
        for place, number in enumerate(self.guests[24:44]):
            edit = {name: value.format(number) if isinstance(value, str) else value
                    for name, value in edits[place % len(edits)].items()}
            row = self.netbox.ask(
                'PATCH', '{0}{1}/'.format(VM, self.machine(number)['id']), edit)
            wanted[VM, row['id']] = None
        edited = snapshot(self.netbox, wanted)
        _, output, _, writes = self.reconcile()
        self.show('20 of ours that people edited survive to the octet', *self.unchanged(edited))
        self.show('and nothing else is written for it', writes == 0, (writes, output))

    def until(self, what, condition):
        """What follows a guest."""
        self.agent.collect()
        try:
            return self.show(what, wait(what, condition, 120))
        except TimeoutError as error:
            return self.show(what, False, error)

    def follow_guests(self):
        """Renamed, migrated, a second card, a new hardware address, destroyed."""
        proxmox, number = self.agent.proxmox, self.guests[45]
        machine = self.machine(number)['id']
        at = '{0}{1}/'.format(VM, machine)
        proxmox.command(do='set', vmid=number, config={'hostname': 'shop'}, node='pve3')
        self.until('a guest that is renamed and migrated keeps its objects',
                   lambda: self.netbox.ask('GET', at)['name'] == 'shop')
        proxmox.command(do='set', vmid=number, config={
            'net1': 'name=eth1,bridge=vmbr1,hwaddr=BC:24:11:AA:00:01,ip=10.0.99.1/16'})
        cards = lambda: {row['name']: row for row in self.netbox.rows(
            INTERFACE, '&virtual_machine_id={0}'.format(machine))}
        self.until('a second card comes with its address', lambda: 'net1' in cards()
                   and self.netbox.rows(ADDRESS, '&address=10.0.99.1'))
        proxmox.command(do='set', vmid=number, config={
            'net0': 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:AA:00:02,ip={0}/16'.format(
                address(number))})
        self.until('a new hardware address leaves no old one behind', lambda: [
            mac['mac_address'] for mac in cards()['net0']['mac_addresses']
        ] == ['BC:24:11:AA:00:02'])
        proxmox.command(do='destroy', vmid=number)
        self.agent.collect()
        self.agent.set_clock(HOUR // 4)
        self.until('a destroyed guest goes with its cards and addresses, 10 minutes later',
                   lambda: not self.netbox.rows(VM, '&id={0}'.format(machine))
                   and not self.netbox.rows(MAC, '&mac_address=BC:24:11:AA:00:02')
                   and not self.netbox.rows(ADDRESS, '&address=10.0.99.1'))

    def be_away(self):
        """The agent's clock goes on by an hour while nobody answers."""
        agent, numbers = self.agent, self.guests[46:50]
        agent.relay.is_away = True
        for number in numbers:
            agent.proxmox.command(do='set', vmid=number, config={'cores': 7})
        agent.collect()
        agent.wait_until('failing')
        agent.set_clock(HOUR // 4 + HOUR)
        time.sleep(self.options.away)
        agent.collect()
        problem = agent.provider().get('problem', '')
        agent.relay.is_away = False
        self.until(
            'what changed while NetBox was away for {0} s, an hour by the agent\'s clock, '
            'follows by itself'.format(self.options.away),
            lambda: all(self.machine(number)['vcpus'] == 7 for number in numbers))
        self.show('status told of it', 'NetBox does not answer' in problem, problem)

    def lack_a_permission(self):
        """The token may not change VMs any more."""
        agent, number = self.agent, self.guests[51]
        self.allow('virtualization.virtualmachine', ['view', 'add', 'delete'])
        agent.proxmox.command(do='set', vmid=number, config={'cores': 6})
        agent.collect()
        agent.wait_until('failing')
        provider = agent.provider()
        self.show('a token without one permission is told of by its name',
                  'virtualization.change_virtualmachine' in provider.get('remedy', ''), provider)
        self.allow('virtualization.virtualmachine', EVERYTHING)
        self.until('and all goes on with it', lambda: self.machine(number)['vcpus'] == 6)

    def keep_a_colleagues_fields(self):
        """Role, comment, tag and primary address are hers, the rest follows."""
        number = self.guests[53]
        machine = self.machine(number)
        at = '{0}{1}/'.format(VM, machine['id'])
        role = self.netbox.ask('POST', 'dcim/device-roles/', {
            'name': 'Database', 'slug': 'database', 'vm_role': True})['id']
        card = self.netbox.rows(INTERFACE, '&virtual_machine_id={0}'.format(machine['id']))[0]
        hers = self.netbox.ask('POST', ADDRESS, {
            'address': '10.0.210.1/24', 'assigned_object_type': 'virtualization.vminterface',
            'assigned_object_id': card['id']})['id']
        self.netbox.ask('PATCH', at, {
            'role': role, 'comments': 'ask Eve',
            'tags': [{'slug': tag['slug']} for tag in machine['tags']] + [{'slug': 'important'}],
            'primary_ip4': hers})
        kept = lambda row: {name: row[name] for name in ('role', 'comments', 'tags', 'primary_ip4')}
        before, late = kept(self.netbox.ask('GET', at)), 0
        for number_of_round in range(self.options.rounds):
            cores = 2 + number_of_round % 9 + 1
            self.agent.proxmox.command(do='set', vmid=number, config={'cores': cores})
            self.agent.collect()
            wait('the vCPUs follow', lambda: self.netbox.ask('GET', at)['vcpus'] == cores, 120)
            late += kept(self.netbox.ask('GET', at)) != before
        self.show('role, comment, tag and primary address that a colleague set survive {0} rounds '
                  'in which the vCPUs change'.format(self.options.rounds), late == 0, late)

    def lose_the_data(self):
        """The agent begins anew, with what the cluster's directory tells."""
        before = snapshot(self.netbox)
        self.agent.lose_data()
        self.agent.relay.count()
        self.agent.start()
        self.agent.collect()
        self.agent.wait_until('awaiting_approval')
        output = self.agent.approve()
        self.show('an agent that lost its data knows its objects again and writes nothing',
                  self.agent.relay.count()[1] == 0, output)
        self.show('nor is any of them touched', *self.unchanged(before))

    def share_with_another_cluster(self):
        """A second cluster with the same numbers and names, and some of the same addresses."""
        token, _ = self.netbox.make_token('second', PERMISSIONS)
        self.netbox.ask('POST', 'ipam/vrfs/', {'name': 'customer', 'enforce_unique': True})
        before = snapshot(self.netbox)
        guests = [guest(number, 1) for number in range(101, 121)]
        guests += [guest(number) for number in range(131, 141)]
        for one in guests[25:]:
            one['config']['net0'] = one['config']['net0'].replace('vmbr0', 'vmbr7')
        other = Agent(self.options.program, self.directory, 'pve2', guests, self.port, token,
                      '[proxmox.routing_domains]\nvmbr7 = "customer"')
        try:
            other.start()
            other.collect()
            other.approve()
            other.wait_until('in_step')
            count = len(self.ours(VM))
            output = other.ctl('conflicts')
            theirs = output.count('of the cluster pve1')
            self.show('addresses of both clusters are told of, unless they are in a VRF',
                      theirs == 4 == len(output.splitlines()) - 1, output)
            _, output, _, writes = self.reconcile()
            self.show('another cluster with the same names has its own VMs beside ours',
                      writes == 0 and count >= 20, (writes, count, output))
            status, output = other.run('clean')
            self.show('it can be taken away, and ours are to the octet as they were',
                      status == 0 and self.unchanged(before)[0],
                      (output, self.unchanged(before)[1]))
        finally:
            other.kill()


def main():
    """Status 0 if all was so."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--program', required=True)
    parser.add_argument('--guests', type=int, default=500)
    parser.add_argument('--rounds', type=int, default=100)
    parser.add_argument('--away', type=int, default=60, help='seconds that NetBox is away')
    options = parser.parse_args()
    options.program = str(pathlib.Path(options.program).resolve())
    directory = pathlib.Path(tempfile.mkdtemp(prefix='nb'))
    scenario = Scenario(options, directory)
    try:
        scenario.run()
    except (TimeoutError, Refused, RuntimeError, OSError, LookupError, TypeError) as error:
        scenario.show('all of it was tried', False, repr(error))
    finally:
        if hasattr(scenario, 'agent'):
            scenario.agent.kill()
    if scenario.failures:
        print('logs in {0}'.format(directory), file=sys.stderr)
        sys.exit(1)
    shutil.rmtree(directory)


if __name__ == '__main__':
    main()
