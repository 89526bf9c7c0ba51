"""What VMs say on their ports, and networks that nobody has mapped."""

import ctypes
import threading

import cluster_network
import guest_frames
import host_lab
from problem_lab import DOMAIN, case
from rig.waiting import wait

NETWORK_NAMESPACE = 0x40000000


def open_tap(host, vmid):
    """The guest's end of a VM's port. A thread enters the host's namespace for it."""
    taps = []

    def enter_and_open():
        with open(f'{cluster_network.NAMESPACES}/n{host.node}') as namespace:
            assert ctypes.CDLL(None).setns(namespace.fileno(), NETWORK_NAMESPACE) == 0
        taps.append(guest_frames.Tap(f'tap{vmid}i0'))
    thread = threading.Thread(target=enter_and_open)
    thread.start()
    thread.join()
    return taps[0]


class Machine:
    """A VM without a guest agent on the follower, which listens to it."""

    def __init__(self, lab, vmid, **config):
        self.lab, self.vmid = lab, vmid
        lab.proxmox.configure({'listening': {'enabled': True}})
        lab.proxmox.add_vm(lab.follower, vmid, f'vm{vmid}', **config)
        self.tap = open_tap(lab.follower, vmid)

    def speak(self, address):
        self.tap.send(guest_frames.arp(host_lab.mac(self.vmid), address, '10.0.5.254'))

    def is_heard(self, address):
        self.speak(address)
        return address in self.lab.leader.run(f'pipamctl guest show {self.vmid}')

    def answer(self):
        return self.lab.leader.dns.resolve(f'vm{self.vmid}.{DOMAIN}')


@case('guest_address_doubted')
def a_vm_is_heard_with_its_published_address_again(lab):
    machine = Machine(lab, 250)
    wait('it has a name', lambda: machine.is_heard('10.0.5.250') and machine.answer())
    wait('its doubt is said', lambda: machine.is_heard('10.0.5.251') and lab.leader.problems())
    problem = lab.see('guest_address_doubted', words='10.0.5.251')
    problem.says('if it still has 10.0.5.250, ping that address')
    machine.speak('10.0.5.250')
    problem.ends()
    assert machine.answer() == ['10.0.5.250']
    machine.tap.close()
    lab.proxmox.destroy(250)


@case('guest_address_refused')
def a_vm_leaves_the_address_of_a_container(lab):
    machine = Machine(lab, 252)
    wait('it is heard', lambda: machine.is_heard('10.0.5.1'))
    problem = lab.see('guest_address_refused', words='web1 (CT 101)')
    problem.says('give vm252 (VM 252) another address')
    machine.speak('10.0.5.252')
    problem.ends()
    wait('it has a name', lambda: machine.answer() == ['10.0.5.252'])


@case('network_unmapped')
def networks_get_a_domain_or_none(lab):
    for vmid, network, option in ((253, '10.0.6', f'--domain {DOMAIN}'),
                                  (254, '10.0.7', '--no-names')):
        lab.proxmox.add_container(lab.follower, vmid, f'far{vmid}', f'{network}.9')
        problem = lab.see('network_unmapped', words=f'{network}.0/24')
        problem.type(problem.find(rf'pipamctl network set \S+ {option}'), lab.follower)
        problem.ends()
    wait('it has a name', lambda: lab.leader.dns.resolve(f'far253.{DOMAIN}') == ['10.0.6.9'])
    assert not lab.leader.dns.resolve(f'far254.{DOMAIN}')


@case('network_split')
def an_ipv6_prefix_follows_to_the_new_domain(lab):
    lab.leader.run(f'pipamctl network add four 10.0.8.0/24 --domain {DOMAIN}')
    lab.leader.run(f'pipamctl network add six fd00:8::/64 --domain {DOMAIN}')
    lab.proxmox.add_vm(lab.follower, 255, 'both', ide2='local:vm-255-cloudinit',
                       ipconfig0='ip=10.0.8.9/24,ip6=fd00:8::9/64')
    wait('it has a name', lambda: lab.leader.dns.resolve(f'both.{DOMAIN}') == ['10.0.8.9'])
    lab.leader.run(f'pipamctl network set four --domain media.{DOMAIN}')
    problem = lab.see('network_split', words='fd00:8::/64')
    problem.type(f'pipamctl network set six --domain media.{DOMAIN}', lab.leader, status=2)
    lab.leader.run('pipamctl plan apply --provider settings')
    problem.ends()
