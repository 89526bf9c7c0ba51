#!/usr/bin/env python3
"""Guests that move between two hosts while DNS is asked for them all the time.

    host_moves.py [--rounds N] [--seed N] [--agents 1|2]

No host has an API. A virtual machine migrates live: for a while both hosts have its interface, then
its configuration belongs to the other host, which each host notices at its own time, and at last
the first host removes the interface. A container is stopped, and started on the other host, now and
then with another address. With one agent, the other host has none, and only Proxmox's files report
its guests. Each name has to lead to its guest all the time. Prints figures; ends with 1 if an
answer was wrong.
"""

import argparse
import random
import sys
import time

sys.dont_write_bytecode = True
import host_lab  # noqa: E402
from host_scenario import Lab  # noqa: E402
from rig.waiting import seconds_until  # noqa: E402

MACHINES = (105, 106, 107)
CONTAINERS = (205, 206, 207)
# Changes made on other hosts are looked for once a second.
LAG_SECONDS = 1.5

CONFIGURATION = """\
cluster.heartbeat_interval = 100
cluster.election_timeout = 1000
[mapping."lab.example"]
networks = ["10.20.0.0/16"]
"""


def address(vmid, generation=0):
    return '10.20.{0}.{1}'.format(generation, vmid)


def settings(vmid):
    name, mac = 'g{0}'.format(vmid), host_lab.mac(vmid)
    if vmid in CONTAINERS:
        return 'hostname: {0}\nnet0: name=eth0,bridge=vmbr0,hwaddr={1},ip=dhcp\n'.format(name, mac)
    return ('name: {0}\nnet0: virtio={1},bridge=vmbr0\nide2: local:vm-{2}-cloudinit\n'
            'ipconfig0: ip={3}/16\n').format(name, mac, vmid, address(vmid))


class Guests:
    """Which guest runs on which of the lab's two hosts, and with which address."""

    def __init__(self, lab, agents):
        self.lab, self.hosts = lab, lab.hosts
        for host in self.hosts:
            host.bridge('vmbr0', 'eno0')
        self.agents = self.hosts[:agents]
        # Containers begin on hosts with an agent, since nothing else reports their addresses.
        self.places = {vmid: self.hosts[vmid % 2 if vmid in MACHINES else vmid % agents]
                       for vmid in MACHINES + CONTAINERS}
        self.addresses = {vmid: address(vmid) for vmid in self.places}
        for vmid, place in self.places.items():
            lab.put_guest(vmid, 'lxc' if vmid in CONTAINERS else 'qemu', settings(vmid), place)
            self.start(vmid)

    def start(self, vmid):
        host = self.places[vmid]
        if vmid in CONTAINERS:
            host.start_container(vmid, 'vmbr0', self.addresses[vmid] + '/16')
        else:
            host.start_machine(vmid, 'vmbr0')

    def named(self, vmid):
        return self.lab.named('the address of {0}'.format(vmid), vmid, self.addresses[vmid])

    def hand_over(self, vmid, target, chance):
        """Both hosts see the move in their files, each at its own time."""
        for host in chance.sample(self.hosts, 2):
            host.files.move(vmid, target.name)
            host.files.tell()
            time.sleep(chance.choice([0, chance.uniform(0, LAG_SECONDS)]))

    def move_machine(self, vmid, target, chance):
        source, self.places[vmid] = self.places[vmid], target
        self.start(vmid)
        time.sleep(chance.uniform(0, 0.3))
        self.hand_over(vmid, target, chance)
        source.stop_machine(vmid)

    def move_container(self, vmid, target, chance, watcher):
        """Returns the seconds until DNS answers with the new address, if there is one."""
        self.places[vmid].stop_container(vmid)
        self.hand_over(vmid, target, chance)
        self.places[vmid] = target
        former, name = self.addresses[vmid], 'g{0}.lab.example'.format(vmid)
        # Without an agent on its host, nothing reports a container's new address.
        if target in self.agents and chance.random() < 0.5:
            self.addresses[vmid] = address(vmid, chance.randint(1, 200))
        watcher.allowed[name] = [[former], [self.addresses[vmid]]]
        self.start(vmid)
        taken = self.named(vmid)
        watcher.allowed[name] = [[self.addresses[vmid]]]
        return taken

    def is_known(self, vmid):
        """Whether every agent knows on which host the guest runs."""
        return all(host.guest(vmid).get('node') == self.places[vmid].name for host in self.agents)


def play(lab, guests, rounds, chance):
    watcher = host_lab.Watcher(lab.servers)
    for vmid in guests.places:
        watcher.allowed['g{0}.lab.example'.format(vmid)] = [[guests.addresses[vmid]]]
    known, answered = [], []
    for _ in range(rounds):
        vmid = chance.choice(MACHINES + CONTAINERS)
        target, = [host for host in lab.hosts if host is not guests.places[vmid]]
        if vmid in CONTAINERS:
            answered.append(guests.move_container(vmid, target, chance, watcher))
        else:
            guests.move_machine(vmid, target, chance)
        known.append(seconds_until(
            'where {0} is'.format(vmid), lambda: guests.is_known(vmid), pause=0.01))
        for host in lab.agents:
            if host.guest(vmid)['is_gone'] or host.agent.poll() is not None:
                sys.exit('{0} has lost guest {1}'.format(host.name, vmid))
    watcher.end()
    print('moves={0}'.format(rounds))
    print('queries={0}'.format(watcher.asked))
    print('place_known_max_ms={0:.0f}'.format(1000 * max(known)))
    print('address_answered_max_ms={0:.0f}'.format(1000 * max(answered, default=0)))
    print('wrong_answers={0}'.format(len(watcher.wrong)))
    return watcher.wrong


def main():
    parser = argparse.ArgumentParser(description=__doc__.split('\n', maxsplit=1)[0])
    parser.add_argument('--rounds', type=int, default=20)
    parser.add_argument('--seed', type=int, default=1)
    parser.add_argument('--agents', type=int, choices=[1, 2], default=2)
    options = parser.parse_args()
    with Lab.opened(2) as lab:
        guests = Guests(lab, options.agents)
        lab.start_pipam(CONFIGURATION, guests.agents)
        for vmid in guests.places:
            guests.named(vmid)
        wrong = play(lab, guests, options.rounds, random.Random(options.seed))
    if wrong:
        sys.exit('\n'.join(wrong[:20]))


main()
