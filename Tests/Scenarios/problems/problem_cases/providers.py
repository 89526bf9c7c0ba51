"""Servers that pipam writes to."""

from problem_lab import DOMAIN, case, shown
from problem_services import NetBox, PowerDNS
from rig.waiting import wait

OTHER = 'example.org'


def configure_and_approve(lab, changes):
    """Changes settings in a way that removes names."""
    lab.proxmox.configure(changes)
    wait('the settings wait', lambda: shown(lab.leader, 'settings_waiting'))
    lab.leader.run('pipamctl plan apply --provider settings')


def take_out(lab):
    lab.proxmox.configure({'dns': {'powerdns': None}})
    wait('PowerDNS has left the settings', lambda: shown(lab.leader, 'provider_abandoned'))


@case('provider_zone_blocked', 'provider_zone_unapproved', 'provider_zone_left')
def a_zone_is_created_approved_and_given_up(lab):
    server = PowerDNS.of(lab)
    lab.proxmox.add_container(lab.follower, 120, 'shop', '10.0.6.1')
    lab.proxmox.configure({'mapping': {OTHER: {'networks': ['10.0.6.0/24'], 'reverse': False}}})
    problem = lab.see('provider_zone_blocked')
    problem.says('create it there')
    server.create(OTHER)
    problem.ends()
    problem = lab.see('provider_zone_unapproved')
    assert OTHER in problem.type('pipamctl plan show', lab.follower)
    problem.type('pipamctl plan apply', lab.follower)
    problem.ends()
    wait('the new zone is written', lambda: server.addresses('shop', OTHER))
    configure_and_approve(lab, {'mapping': {OTHER: None}})
    problem = lab.see('provider_zone_left')
    options = f'--provider powerdns --zone {OTHER}'
    assert 'shop' in problem.type(f'pipamctl plan show {options}', lab.follower)
    problem.type(f'pipamctl plan apply {options}', lab.follower)
    problem.ends()
    assert not server.addresses('shop', OTHER) and server.addresses('web1')
    lab.proxmox.destroy(120)


@case('provider_zone_warning')
def a_zone_that_pipam_creates_is_approved(lab):
    PowerDNS.of(lab)
    lab.proxmox.add_container(lab.follower, 121, 'blog', '10.0.7.1')
    configure_and_approve(lab, {
        'mapping': {'example.net': {'networks': ['10.0.7.0/24'], 'reverse': False}},
        'dns': {'name_servers': {f'ns1.{DOMAIN}': [lab.leader.address]},
                'powerdns': {'create_zones': True}}})
    problem = lab.see('provider_zone_warning', words='it is created')
    assert 'example.net' in problem.type('pipamctl plan show', lab.follower)
    lab.follower.run('pipamctl plan apply')
    problem.ends()


@case('provider_failing')
def a_provider_is_started(lab):
    server = PowerDNS.of(lab)
    server.stop()
    lab.change(lab.follower, 'late')
    problem = lab.see('provider_failing')
    server.start()
    problem.ends()
    wait('PowerDNS has the record', lambda: server.addresses('late'))


@case('publishing_paused')
def publishing_is_resumed(lab):
    PowerDNS.of(lab)
    lab.leader.run('pipamctl publish pause')
    problem = lab.see('publishing_paused')
    problem.type('pipamctl publish resume', lab.follower)
    problem.ends()


@case('provider_conflict')
def a_record_of_somebody_else_is_removed_or_adopted(lab):
    server = PowerDNS.of(lab)
    server.set('theirs', '10.0.9.9')
    lab.change(lab.follower, 'theirs')
    problem = lab.see('provider_conflict')
    assert '10.0.9.9' in problem.type('pipamctl conflicts', lab.follower)
    server.set('theirs')
    problem.ends()
    wait('PowerDNS has the record', lambda: server.addresses('theirs') == ['10.0.9.1'])
    server.set('same', '10.0.9.1')
    lab.change(lab.follower, 'same')
    problem = lab.see('provider_conflict')
    problem.type('pipamctl conflicts', lab.follower)
    lab.manual('Conflicts', 'operating/troubleshooting.md').type(
        'pipamctl adopt ZONE', lab.follower, ZONE=DOMAIN)
    problem.ends()


@case('provider_name_shared', slow=True)
def an_address_of_another_machine_is_removed(lab):
    server = PowerDNS.of(lab)
    server.set('web1', '2001:db8::99', kind='AAAA')
    lab.leader.run('pipam reconcile')
    problem = lab.see('provider_name_shared', words='web1')
    assert server.addresses('web1') == ['10.0.5.1']
    server.set('web1', kind='AAAA')
    lab.leader.run('pipam reconcile')
    problem.ends()


@case('provider_drift', slow=True)
def a_removed_record_is_written_again_and_a_restored_one_is_reported(lab):
    lab.proxmox.configure({'drift_check_interval': 60})
    server = PowerDNS.of(lab)
    lab.proxmox.add_container(lab.follower, 122, 'old', '10.0.5.22')
    wait('PowerDNS has the guest', lambda: server.addresses('old'))
    saved = [rrset | {'changetype': 'REPLACE'}
             for rrset in server.call('GET', f'/{DOMAIN}.')['rrsets']
             if rrset['name'].startswith('old.')]
    lab.proxmox.set(122, hostname='new')
    wait('the guest is renamed', lambda: not server.addresses('old'))
    server.call('PATCH', f'/{DOMAIN}.', {'rrsets': saved})
    server.set('web2')
    problem = lab.see('provider_drift')
    wait('what was missing is back', lambda: server.addresses('web2') == ['10.0.5.2'])
    assert 'old' in problem.type('pipamctl plan show', lab.follower)
    problem.type('pipam reconcile', lab.follower)
    problem.ends()
    assert not server.addresses('old')


@case('provider_brake')
def the_brake_at_a_provider_is_released(lab):
    server = PowerDNS.of(lab)
    for vmid in range(150, 158):
        lab.proxmox.add_container(lab.follower, vmid, f'app{vmid}', f'10.0.5.{vmid}', tags='inner')
    wait('PowerDNS has the guests', lambda: server.addresses('app157'))
    lab.proxmox.configure({'dns': {'powerdns': {'skip_tags': ['inner']}}})
    problem = lab.see('provider_brake')
    assert 'app157' in problem.type('pipamctl plan show', lab.follower)
    problem.type('pipamctl plan apply --force', lab.follower)
    problem.ends()
    assert not server.addresses('app157')


@case('provider_abandoned')
def a_former_provider_is_cleaned_and_forgotten(lab):
    server = PowerDNS.of(lab)
    take_out(lab)
    problem = lab.see('provider_abandoned')
    assert server.addresses('web1')
    problem.says('put [dns.powerdns] back')
    PowerDNS.of(lab)
    asked = problem.type('pipam clean --provider powerdns', lab.follower)
    assert asked.index('web1') < asked.index('Delete these?'), asked
    take_out(lab)
    problem.type('pipamctl publish resume', lab.follower)
    problem.type('pipam clean --provider powerdns --forget', lab.follower)
    problem.ends()
    assert not server.addresses('web1')


@case('providers_differ', slow=True)
def the_settings_of_a_provider_are_shared(lab):
    PowerDNS.of(lab)
    lab.hosts[2].configure({'dns': {'webhook': {'own': {'url': 'http://127.0.0.1:8888'}}}})
    lab.hosts[2].run('systemctl reload pipam')
    problem = lab.see('providers_differ', words='dns.webhook')
    lab.hosts[2].configure({'dns': None})
    lab.hosts[2].run('systemctl reload pipam')
    problem.ends()


@case('provider_lacks_permission', slow=True)
def the_token_of_netbox_gets_a_permission(lab):
    netbox = NetBox(lab)
    netbox.command(do='forbid', permission='dcim.view_device')
    lab.proxmox.configure(netbox.settings)
    wait('NetBox has a guest', lambda: '10.0.5.1/' in netbox.addresses())
    # Devices are looked for when everything is read, and the cluster is there.
    lab.leader.run('pipam reconcile')
    problem = lab.see('provider_lacks_permission', words='dcim.view_device')
    netbox.command(do='forbid', permission='dcim.view_device', allow=True)
    # It may be meant to stay, so pipam would look again only minutes later.
    lab.leader.run('pipam reconcile')
    problem.ends()
