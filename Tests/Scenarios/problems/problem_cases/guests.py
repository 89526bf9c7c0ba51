"""Guests without a name, and the hosts' networks."""

import time

from problem_hosts import write
from problem_lab import DOMAIN, case
from rig.waiting import DEADLINE, wait

BOOT_SECONDS = 120


def is_named(lab, name, address):
    wait(f'{name} is answered', lambda: lab.leader.dns.resolve(f'{name}.{DOMAIN}') == [address])


def skip_boot(host, vmid):
    """Saves the two minutes in which a VM that has just started raises no notice."""
    wait('the VM runs', lambda: 'running on' in host.run(f'pipamctl guest show {vmid}'))
    host.run('systemctl restart pipam')


@case('guest_agent_not_running', slow=True)
def a_vm_has_two_minutes_to_start_its_guest_agent(lab):
    end = time.monotonic() + BOOT_SECONDS
    lab.proxmox.add_vm(lab.follower, 201, 'late', agent='1')
    wait('the VM runs', lambda: 'running on' in lab.follower.run('pipamctl guest show 201'))
    lab.follower.run('systemctl reload pipam')
    first = wait('a notice', lab.leader.problems, BOOT_SECONDS + DEADLINE)
    assert time.monotonic() >= end, f'while it boots: {first}'
    problem = lab.see('guest_agent_not_running')
    lab.proxmox.start_guest_agent(201, '10.0.5.201')
    problem.ends()


@case('guest_no_agent', 'guest_agent_not_running')
def a_vm_gets_a_guest_agent(lab):
    lab.proxmox.add_vm(lab.follower, 200, 'vm')
    problem = lab.see('guest_no_agent')
    problem.type('qm set 200 --agent 1', lab.follower)
    lab.proxmox.restart_vm(200)
    problem.ends()
    skip_boot(lab.follower, 200)
    problem = lab.see('guest_agent_not_running')
    problem.says('start qemu-guest-agent')
    problem.type('pipamctl guest hide 200', lab.follower)
    problem.ends()
    lab.follower.run('pipamctl guest unhide 200')
    problem = lab.see('guest_agent_not_running')
    lab.proxmox.start_guest_agent(200, '10.0.5.200')
    problem.ends()
    is_named(lab, 'vm', '10.0.5.200')


@case('guest_too_large')
def a_vm_gives_up_addresses(lab):
    vms = {210 + host.node: host for host in lab.both}
    for vmid, host in vms.items():
        lab.proxmox.add_vm(host, vmid, f'crowded{vmid}', agent='1')
        lab.proxmox.start_guest_agent(
            vmid, f'10.0.5.{vmid}', *(f'10.{vmid}.{n // 200}.{n % 200 + 1}' for n in range(2000)))
    problem = lab.see('guest_too_large')
    for vmid, host in vms.items():
        problem.on(host).type(f'qm agent {vmid} network-get-interfaces', host)
        lab.proxmox.start_guest_agent(vmid, f'10.0.5.{vmid}')
    problem.ends()


@case('guest_locked')
def a_guest_is_unlocked(lab):
    lab.proxmox.add_container(lab.follower, 220, 'restored', '10.0.5.220', lock='create')
    problem = lab.see('guest_locked')
    assert not any('action' in one for one in problem.problems.values()), 'no button ends a lock'
    problem.type('pct unlock 220', lab.follower)
    problem.ends()
    is_named(lab, 'restored', '10.0.5.220')


@case('guest_no_address')
def a_guest_gets_an_address(lab):
    lab.proxmox.add_container(lab.follower, 221, 'waiting')
    problem = lab.see('guest_no_address')
    problem.says('check its network')
    lab.proxmox.set_address(221, '10.0.5.221')
    is_named(lab, 'waiting', '10.0.5.221')
    problem.ends()


@case('guest_no_usable_name', 'guest_name_taken')
def a_guest_is_renamed(lab):
    lab.proxmox.add_container(lab.follower, 222, 'web_1', '10.0.5.222')
    problem = lab.see('guest_no_usable_name')
    problem.type('pipamctl guest set 222 --name NEW-NAME', lab.follower, **{'NEW-NAME': 'own'})
    problem.ends()
    lab.follower.run('pipamctl guest unset 222 --name')
    lab.see('guest_no_usable_name').says('rename it in Proxmox')
    lab.proxmox.set(222, hostname='web1')
    problem.ends()
    problem = lab.see('guest_name_taken')
    problem.type('pipamctl guest set 222 --name NEW-NAME', lab.follower, **{'NEW-NAME': 'web-1'})
    problem.ends()
    is_named(lab, 'web-1', '10.0.5.222')


@case('guest_name_withheld')
def a_guest_is_given_or_trusted_with_its_name(lab):
    lab.proxmox.add_container(lab.follower, 230, f'db.prod.{DOMAIN}', '10.0.5.230')
    problem = lab.see('guest_name_withheld')
    problem.type(f'pipamctl guest set 230 --name db.prod.{DOMAIN}.', lab.leader)
    problem.ends()
    is_named(lab, 'db.prod', '10.0.5.230')
    lab.proxmox.add_container(lab.follower, 223, f'www.shop.{DOMAIN}', '10.0.5.223')
    lab.see('guest_name_withheld')
    assert 'does not trust' in lab.leader.run('pipamctl guest show 223')
    lab.proxmox.configure({'mapping': {DOMAIN: {'trust': 'all'}}})
    is_named(lab, 'www.shop', '10.0.5.223')


@case('address_in_use_twice')
def one_of_two_guests_gets_another_address(lab):
    lab.proxmox.add_container(lab.follower, 224, 'clone', '10.0.5.3')
    problem = lab.see('address_in_use_twice')
    assert '10.0.5.3' in problem.type('pipamctl topology', lab.leader)
    lab.proxmox.set_address(224, '10.0.5.224')
    problem.ends()


@case('address_contested')
def a_claim_for_another_guest_is_released(lab):
    lab.leader.run('pipamctl address claim 10.0.5.0/24 --key shop --name shop --address 10.0.5.226')
    lab.proxmox.add_container(lab.follower, 226, 'squatter', '10.0.5.226')
    problem = lab.see('address_contested')
    problem.type('pipamctl address release 10.0.5.0/24 --key shop', lab.follower)
    problem.ends()


@case('guest_address_contradicted')
def a_wrong_address_is_unset(lab):
    lab.proxmox.add_container(lab.follower, 228, 'mistaken', '10.0.5.228')
    is_named(lab, 'mistaken', '10.0.5.228')
    lab.follower.run('pipamctl guest set 228 --address 10.0.5.229')
    problem = lab.see('guest_address_contradicted')
    problem.type('pipamctl guest unset 228 --address', lab.follower)
    problem.ends()
    is_named(lab, 'mistaken', '10.0.5.228')


@case('guest_alias_taken')
def an_alias_that_was_set_twice_is_unset(lab):
    lab.proxmox.add_container(lab.follower, 196, 'first', '10.0.5.196')
    lab.proxmox.add_container(lab.follower, 197, 'second')
    is_named(lab, 'first', '10.0.5.196')
    wait('both are known', lambda: 'second' in lab.follower.run('pipamctl guest list'))
    lab.follower.run('pipamctl guest set 197 --alias films')
    lab.follower.run('pipamctl guest set 196 --alias films')
    lab.proxmox.set_address(197, '10.0.5.197')
    problem = lab.see('guest_alias_taken', words='first')
    problem.type('pipamctl guest unset 197 --alias films', lab.follower)
    problem.ends()


@case('network_not_applied')
def a_change_of_the_network_is_reverted(lab):
    pending = lab.hosts[2].path('/etc/network/interfaces.new')
    write(pending, 'auto vmbr1\n')
    problem = lab.see('network_not_applied', words='pve3')
    problem.says('Revert')
    pending.unlink()
    problem.ends()


@case('network_drift')
def an_interface_is_put_on_its_bridge(lab):
    lab.hosts[2].ip('link set veth103i0 nomaster')
    problem = lab.see('network_drift')
    assert '103' in problem.type('pipamctl topology', lab.follower)
    lab.hosts[2].ip('link set veth103i0 master vmbr0')
    problem.ends()


@case('listening_failed')
def the_observer_gets_its_capability_back(lab):
    lab.proxmox.configure({'listening': {'enabled': True}})
    for host in lab.both:
        write(host.path('/run/units/pipam-observer.limits'), '--bounding-set=-net_raw\n')
        host.run('systemctl restart pipam-observer')
        lab.proxmox.add_vm(host, 230 + host.node, f'silent{host.node}')
    problem = lab.see('listening_failed')
    for host in lab.both:
        assert 'CAP_NET_RAW' in problem.type('systemctl cat pipam-observer', host)
        host.path('/run/units/pipam-observer.limits').unlink()
        host.run('systemctl restart pipam-observer')
    problem.ends()
    lab.proxmox.destroy(231, 232)


@case('settings_waiting')
def settings_that_remove_names_are_withdrawn_or_approved(lab):
    lab.proxmox.add_container(lab.follower, 240, 'old', '10.0.5.240')
    is_named(lab, 'old', '10.0.5.240')
    lab.proxmox.configure({'skip_cidrs': ['10.0.5.240/32']})
    problem = lab.see('settings_waiting')
    assert f'old.{DOMAIN}' in problem.type('pipamctl plan show', lab.follower)
    problem.type('pipamctl config withdraw', lab.follower)
    problem.ends()
    is_named(lab, 'old', '10.0.5.240')
    lab.proxmox.configure({'skip_cidrs': ['10.0.5.240/31']})
    problem = lab.see('settings_waiting')
    problem.type('pipamctl plan apply --provider settings', lab.follower)
    problem.ends()
    wait('the name goes', lambda: not lab.leader.dns.resolve(f'old.{DOMAIN}'))


@case('zone_brake')
def the_brake_is_released(lab):
    vmids = range(150, 158)
    for vmid in vmids:
        lab.proxmox.add_container(lab.follower, vmid, f'app{vmid}', f'10.0.5.{vmid}')
    is_named(lab, 'app157', '10.0.5.157')
    for vmid in vmids:
        lab.proxmox.set_address(vmid, f'10.9.9.{vmid}')
    wait('all have moved', lambda: '10.9.9.157' in lab.leader.run('pipamctl guest show 157'))
    problem = lab.see('zone_brake')
    assert '--domain' in lab.leader.run('pipamctl status').partition('plan apply --force')[0]
    assert 'app157' in problem.type('pipamctl plan show', lab.follower)
    problem.type('pipamctl plan apply --force', lab.follower)
    problem.ends()
    wait('the name goes', lambda: not lab.leader.dns.resolve(f'app157.{DOMAIN}'))
    lab.proxmox.destroy(*vmids)
