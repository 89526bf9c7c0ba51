"""Published addresses whose lease or prefix has ended."""

import socket

import guest_frames
import host_lab
from home_network import advertisement
from problem_cases.guests import BOOT_SECONDS
from problem_cases.hearing import Machine
from problem_lab import DOMAIN, case, shown
from rig.waiting import DEADLINE, wait

ROUTER, PHONE = '02:00:00:00:02:01', '3a:00:00:00:02:02'
LISTENING = {'listening': {'enabled': True, 'ask': True, 'devices': True}}
DAY_SECONDS = 86400


def send(frame):
    """Sends a frame into the hosts' switch."""
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as wire:
        return wire.sendto(frame, ('br0', 0))


def lease(machine, address, seconds=DAY_SECONDS):
    """The VM requests an address and is granted it, until its name leads there."""
    mac = host_lab.mac(machine.vmid)
    options = bytes([53, 1, 5, 1, 4, 255, 255, 255, 0, 51, 4]) + seconds.to_bytes(4, 'big')

    def is_named():
        machine.tap.send(guest_frames.lease_request(mac, address))
        send(guest_frames.udp(
            ROUTER, '10.0.5.254', (67, 68), guest_frames.dhcp(mac, options, address)))
        return machine.answer() == [address]
    wait('it has a name', is_named)


@case('guest_address_silent', slow=True)
def a_vm_renews_its_lease_again(lab):
    lab.proxmox.configure(LISTENING)
    machine = Machine(lab, 160)
    lease(machine, '10.0.5.160', seconds=5)
    problem = lab.see('guest_address_silent', words='has not renewed that lease')
    assert machine.answer() == ['10.0.5.160']
    problem.says('restart the DHCP client')
    lease(machine, '10.0.5.160')
    problem.ends()


@case('guest_address_silent', slow=True)
def a_vm_takes_the_address_of_cloud_init(lab):
    lab.proxmox.configure(LISTENING)
    machine = Machine(lab, 161, ipconfig0='ip=10.0.5.161/24', ide2='local:vm-161-cloudinit')
    wait('it has had two minutes to boot', lab.leader.problems, BOOT_SECONDS + DEADLINE)
    problem = lab.see('guest_address_silent', words='from cloud-init')
    assert machine.answer() == ['10.0.5.161'] and not shown(lab.leader, 'guest_no_agent')
    problem.says('install cloud-init in it')
    machine.speak('10.0.5.161')
    problem.ends()


@case('guest_dhcp_unanswered', slow=True)
def a_dhcp_server_answers_at_last(lab):
    machine, mac = Machine(lab, 162), host_lab.mac(162)
    discover = guest_frames.udp(mac, '0.0.0.0', (68, 67), guest_frames.dhcp(mac, bytes([53, 1, 1])))
    for words in ('it has no name', 'its name still leads to 10.0.5.162'):
        wait('it asks in vain', lambda: machine.tap.send(discover) or lab.leader.problems())
        problem = lab.see('guest_dhcp_unanswered', words=words)
        problem.says('that the DHCP server has a free address')
        lease(machine, '10.0.5.162')
        problem.ends()


@case('guest_address_reused')
def a_stopped_vm_whose_address_a_phone_has_is_hidden(lab):
    lab.proxmox.configure(LISTENING)
    machine = Machine(lab, 163)
    lease(machine, '10.0.5.163')
    machine.tap.close()
    lab.proxmox.api.guest(163).status = 'stopped'
    lab.follower.stop_machine(163)
    wait('it is stopped', lambda: 'stopped on' in lab.leader.run('pipamctl guest show 163'))
    request = guest_frames.arp(PHONE, '10.0.5.163', '10.0.5.254')
    wait('the phone is heard', lambda: send(request) and lab.leader.problems())
    problem = lab.see('guest_address_reused', words=PHONE)
    assert machine.answer() == ['10.0.5.163']
    problem.type('pipamctl guest hide 163', lab.follower)
    problem.ends()
    assert not machine.answer()


@case('guest_prefix_ended')
def a_container_gets_an_address_in_the_new_prefix(lab):
    def configure(address):
        lab.proxmox.set(164, net0=f'{net0},ip6={address}/64')
        host_lab.ip('address flush dev eth0 to 2001:db8::/32',
                    f'address add {address}/64 dev eth0 nodad', inside='ct164')
        wait(f'it has {address}', lambda: address in answer())

    def answer():
        return lab.leader.dns.resolve(f'fixed.{DOMAIN}', 'AAAA')

    old, new = '2001:db8:a:1', '2001:db8:b:1'
    lab.proxmox.configure(LISTENING)
    lab.proxmox.add_container(lab.follower, 164, 'fixed', '10.0.5.164')
    net0 = lab.proxmox.guests[164][2]['net0']
    configure(f'{old}::53')
    change = advertisement(ROUTER, {old: 0, new: 3600})
    wait('the change is heard', lambda: send(change) and lab.leader.problems())
    problem = lab.see('guest_prefix_ended', words=f'{old}::53')
    assert f'{old}::53' in answer()
    problem.says('set ip6 of its net0')
    configure(f'{new}::53')
    problem.ends()
