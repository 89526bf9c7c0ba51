"""What goes wrong at a provider while pipam has nothing to write there."""

from problem_lab import DOMAIN, NETWORK, case, shown
from problem_mail import Mailbox
from problem_services import NetBox, PowerDNS, Webhook
from rig.waiting import wait


@case('provider_failing', bare=True, slow=True)
def rows_that_netbox_refuses_keep_no_others(lab):
    mail, netbox = Mailbox(lab).begin(), NetBox(lab)
    netbox.call('POST', 'ipam/prefixes/', {'prefix': NETWORK})
    netbox.settings['ipam']['netbox']['claim_networks'] = [NETWORK]
    lab.proxmox.configure(netbox.settings)
    wait('NetBox has a guest', lambda: '10.0.5.1/' in netbox.addresses())
    lab.leader.run(f'pipamctl network add lan {NETWORK} --range 10.0.5.50-10.0.5.59')
    stuck, *others, lost = (
        lab.leader.run(f'pipamctl address claim lan --key k{number} --print cidr').strip()
        for number in range(4))
    lab.leader.run('pipamctl address confirm lan --key k3')
    netbox.command(do='protect', address=stuck)
    for number in range(3):
        lab.leader.run(f'pipamctl address release lan --key k{number}')
    wait('the others go', lambda: not any(other in netbox.addresses() for other in others))
    assert not shown(lab.leader, 'provider_failing'), 'it has not lasted yet'
    mail.skip(3)
    problem = lab.see('provider_failing', words=stuck.split('/')[0])
    problem.says('1 dependent objects were found')
    mail.expect(stuck.split('/')[0], 'dependent objects')
    problem.says('delete there what depends on it')
    netbox.command(do='protect')
    problem.ends()
    assert stuck not in netbox.addresses()

    row, = netbox.call('GET', f'ipam/ip-addresses/?address={lost.split("/")[0]}')['results']
    netbox.call('DELETE', f'ipam/ip-addresses/{row["id"]}/')
    netbox.command(do='forbid', permission='ipam.add_ipaddress')
    mail.skip(61)
    wait('restoring fails', lambda: 'retrying to restore' in lab.leader.log())
    mail.skip(3)
    problem = lab.see('provider_failing', words=lost.split('/')[0])
    problem.says('the permission ipam.add_ipaddress')
    netbox.command(do='forbid', permission='ipam.add_ipaddress', allow=True)
    mail.skip(1)
    problem.ends()
    assert lost in netbox.addresses()


@case(slow=True)
def a_zone_that_was_made_anew_is_filled(lab):
    server = PowerDNS.of(lab)
    server.call('DELETE', f'/{DOMAIN}.')
    server.call('POST', '', {'name': f'{DOMAIN}.', 'kind': 'Native', 'rrsets': [{
        'name': f'{DOMAIN}.', 'type': 'SOA', 'ttl': 300,
        'records': [{'content': f'ns.{DOMAIN}. admin.{DOMAIN}. 2100000000 1 1 1 1'}]}]})
    wait('it is filled', lambda: server.addresses('web1') == ['10.0.5.1'], 150)


@case('provider_failing', bare=True, slow=True)
def the_token_of_a_dns_host_is_renewed(lab):
    mail, webhook = Mailbox(lab).begin(), Webhook()
    webhook.command(fault={'kind': 'fail'})
    lab.proxmox.configure(webhook.settings)
    # By then, pipam has given up on the marks and tried the records.
    wait('the records are refused', lambda: shown(lab.leader, 'provider_conflict'))
    webhook.command(fault={'kind': 'pass'})
    names = {f'{mark}web{host.node}.{DOMAIN}' for host in lab.hosts for mark in ('', '_pipam.a.')}
    wait('the records have marks', lambda: names <= {one['dnsName'] for one in webhook.command()})
    lab.await_health()

    webhook.command(set={'expired': True}, take_lists=True)
    mail.skip(4)
    wait('the leader notices by itself', lambda: shown(lab.leader, 'provider_failing'))
    assert webhook.command(take_lists=True) <= 2
    problem = lab.see('provider_failing', words='token')
    mail.expect('webhook.outside', 'token')
    webhook.command(set={'expired': False})
    mail.skip(1)
    problem.ends()
