"""Proxmox's API, the token, and the observer."""

import json

from problem_hosts import write
from problem_lab import DOMAIN, case
from rig.waiting import wait


def collect(lab, **outcome):
    """Hosts whose guests rest would ask the API only minutes later. A reload may break a
    collection off."""
    for host in lab.both:
        wait(f'{host} collects', lambda host=host: host.shell('pipamctl collect', **outcome))


def change_accounts(lab, change):
    accounts = json.loads(lab.proxmox.accounts.read_text())
    change(accounts)
    write(lab.proxmox.accounts, json.dumps(accounts))


@case('api_failing')
def pveproxy_is_started(lab):
    lab.each('systemctl stop pveproxy')
    collect(lab, refused='cannot be reached')
    problem = lab.see('api_failing')
    for host in lab.both:
        problem.type('systemctl restart pveproxy', host)
    problem.ends()


@case('api_failing')
def a_deleted_token_is_replaced(lab):
    lab.leader.run('pveum user token remove pipam@pve cluster')
    collect(lab, refused='refuses the token')
    problem = lab.see('api_failing')
    problem.type('pipamctl setup --new-token', lab.follower)
    problem.ends()


@case('token_lacks_privilege')
def setup_grants_a_lost_privilege(lab):
    change_accounts(lab, lambda accounts: accounts['roles']['Pipam'].remove('SDN.Audit'))
    collect(lab, status=2, refused='lacks SDN.Audit')
    problem = lab.see('token_lacks_privilege')
    problem.type('pipamctl setup', lab.follower)
    problem.ends()


@case('api_failing', slow=True)
def a_token_without_rights_gets_them(lab):
    def revoke(accounts):
        accounts['acl'].clear()
        # Proxmox has this role built in.
        accounts['roles']['PVEAuditor'] = accounts['roles']['Pipam']
    change_accounts(lab, revoke)
    collect(lab, refused='has no right to see any guest')
    problem = lab.see('api_failing', words='no right')
    problem.type(problem.find(r'pveum acl modify [^;]*'), lab.follower)
    problem.ends()


@case('api_not_read_yet', slow=True)
def the_first_collection_ends(lab):
    lab.proxmox.api.slow_network(20)
    lab.reconfigure({'proxmox': {'timeout': 120}})
    problem = lab.see('api_not_read_yet')
    problem.says('wait')
    lab.proxmox.api.slow_network(0)
    problem.ends()


@case('api_call_failed')
def a_failed_request_is_repeated(lab):
    lab.proxmox.api.broken.add('/network')
    collect(lab, status=2, refused='500 Internal')
    problem = lab.see('api_call_failed')
    problem.type('journalctl -u pveproxy', lab.leader)
    lab.proxmox.api.broken.clear()
    problem.ends()


@case('proxmox_no_quorum')
def proxmox_gets_its_quorum_back(lab):
    lab.proxmox.set_quorum(False)
    collect(lab, status=2, refused='has no quorum')
    problem = lab.see('proxmox_no_quorum')
    problem.says('start more of its hosts')
    lab.proxmox.set_quorum(True)
    problem.ends()


@case('proxmox_host_offline')
def a_proxmox_host_is_started(lab):
    lab.proxmox.set_offline(lab.hosts[2])
    lab.leader.run('pipamctl collect', status=2, refused='pve3: offline')
    lab.follower.run('pipamctl collect', status=(0, 2))
    problem = lab.see('proxmox_host_offline')
    problem.says('start the host')
    lab.proxmox.set_offline()
    problem.ends()


@case('observer_down', 'guest_not_listed')
def a_guest_is_listed_again_and_the_observer_started(lab):
    lab.each('systemctl stop pipam-observer')
    down = lab.see('observer_down')
    lab.proxmox.api.unlisted.update(100 + host.node for host in lab.both)
    collect(lab, status=2, refused='does not list it')
    problem = lab.see('guest_not_listed')
    assert lab.leader.dns.resolve(f'web2.{DOMAIN}') == ['10.0.5.2']
    lab.proxmox.api.unlisted.clear()
    problem.ends()
    for host in lab.both:
        down.type('systemctl restart pipam-observer', host)
    down.ends()


@case('api_caution')
def trusted_tags_are_registered(lab):
    lab.proxmox.configure({'mapping': {DOMAIN: {'trusted_tags': ['edge']}}})
    problem = lab.see('api_caution')
    problem.says('Registered Tags')
    lab.proxmox.api.options['registered-tags'] = ['edge']
    problem.ends()


@case('clock_off', slow=True)
def the_clock_of_the_api_is_set(lab):
    lab.proxmox.api.seconds_ahead = 3600
    collect(lab, status=2, refused='the clock of this host')
    problem = lab.see('clock_off', words='that of the Proxmox host')
    lab.proxmox.api.seconds_ahead = 0
    problem.ends()
