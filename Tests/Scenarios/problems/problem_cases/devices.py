"""Devices that are no guests, on the hosts' switch."""

import json
import socket

import cluster_network
import guest_frames
from problem_lab import case, shown
from rig.waiting import wait

DEVICE = '02:00:00:00:01:01'
SCAN = 'pipamctl network scan 10.77.0.0/24'


def send_until(lab, code, frames):
    """Sends frames into the switch until a host shows the code."""
    lab.proxmox.configure({'listening': {'enabled': True, 'devices': True}})
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as wire:
        wire.bind(('br0', 0))
        wait(code, lambda: all(map(wire.send, frames)) and shown(lab.leader, code))


def conflicts(host):
    """The addresses in conflict, by `conflicts`, by the list of addresses, and on the map."""
    answers = [json.loads(host.run(f'pipamctl {words} --json')) for words in (
        'conflicts', 'address list --state conflict', 'network show 10.77.0.0/24')]
    return [[row['address'] for row in answer[key] if row['is_conflict']]
            for answer, key in zip(answers, ('addresses', 'addresses', 'rows'), strict=True)]


@case('address_used_by_device', slow=True)
def a_device_leaves_the_address_of_a_host(lab):
    # A second address, since the other hosts would send the cluster's traffic to the device.
    host = lab.follower
    host.ip('address add 10.77.0.99/24 dev vmbr0')
    request = guest_frames.arp(DEVICE, '10.77.0.99', '10.77.0.98')
    send_until(lab, 'address_used_by_device', [request])
    problem = lab.see('address_used_by_device', words=DEVICE)
    problem.says('give one of the two another address')
    for asked in lab.both:
        assert conflicts(asked) == [['10.77.0.99']] * 3, conflicts(asked)
        said = asked.shell('pipamctl conflicts --exit-code')
        assert '10.77.0.99' in said.stdout and DEVICE in said.stderr, said
    problem.type(SCAN, lab.leader)
    problem.ends()
    assert conflicts(host) == [[]] * 3, conflicts(host)
    assert host.run('pipamctl conflicts').strip() == 'No conflicts.'
    host.ip('address delete 10.77.0.99/24 dev vmbr0')


@case('entry_moved', slow=True)
def an_entry_follows_its_device(lab):
    mac = '02:00:00:00:01:47'
    lab.leader.run(f'pipamctl address add 10.77.0.60 --name plotter.example.com --mac {mac}')
    send_until(lab, 'entry_moved', [guest_frames.arp(mac, '10.77.0.61', cluster_network.HUB)])
    problem = lab.see('entry_moved', words=mac)
    listed = lab.leader.run('pipamctl address list --kind device')
    assert '10.77.0.61' in listed and 'web1' not in listed, listed
    problem.type('pipamctl address set 10.77.0.60 --address 10.77.0.61', lab.follower)
    problem.ends()


@case('network_limit_exceeded')
def a_host_loses_its_many_addresses(lab):
    host = lab.leader
    addresses = [f'10.88.{number // 250}.{number % 250 + 1}/32' for number in range(1030)]
    host.ip(*(f'address add {address} dev lo' for address in addresses))
    problem = lab.see('network_limit_exceeded', on=[host], words='further addresses')
    chosen = {'NETWORK': '10.77.0.0/24', 'FIRST-LAST': '10.77.0.250-10.77.0.251'}
    problem.type('pipamctl network set NETWORK --reserved FIRST-LAST', host, **chosen)
    host.run('pipamctl undo --yes')
    problem.says('remove unused ones')
    host.ip(*(f'address delete {address} dev lo' for address in addresses))
    problem.ends()


@case('too_many_devices', slow=True)
def a_flood_ends(lab):
    flood = [
        guest_frames.arp(f'06:00:00:00:{round_:02x}:{last:02x}', f'10.77.0.{last}',
                         cluster_network.HUB)
        for round_ in range(3) for last in range(100, 200)
    ]
    send_until(lab, 'too_many_devices', flood)
    problem = lab.see('too_many_devices', words='flood')
    problem.says('stop the sender')
    problem.type(SCAN, lab.follower)
    problem.ends()
