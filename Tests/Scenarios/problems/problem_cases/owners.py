"""Hosts as their owners have set them up: with a resolver, hardened, or on version 8."""

import json
import time

import problem_services as services
from problem_cases.guests import skip_boot
from problem_hosts import ROOT, write
from problem_lab import DOMAIN, NETWORK, SETUP, case
from rig.name_server import NameServer
from rig.waiting import wait

DNSMASQ = 'dnsmasq --keep-in-foreground --no-resolv --user=root --pid-file= --conf-file=/run/lan'
# Longer than the agent waits between two attempts to listen.
RETRY_SECONDS = 6
OUTSIDE = '10.66.0.1'
ANSWERS = {'names [': DOMAIN, 'other networks': NETWORK, 'Serve it': 'no'}


def start_dnsmasq(host, lines=''):
    write(host.path('/run/lan'), 'host-record=printer.lan,10.77.0.50\n' + lines)
    process = host.spawn(DNSMASQ)
    wait('dnsmasq answers',
         lambda: process.poll() or host.dns.resolve('printer.lan') == ['10.77.0.50'])
    assert process.poll() is None, 'dnsmasq has lost its port'
    return process


def stop(process):
    process.terminate()
    process.wait()


@case('name_server_down', hosts=1, bare=True)
def a_resolver_keeps_its_port_until_the_operator_takes_it(lab):
    host = lab.leader
    dnsmasq = start_dnsmasq(host)
    lab.start()
    problem = lab.see('name_server_down', words='leaves it alone')
    assert 'is taken by dnsmasq' in host.run('pipamctl status')
    stop(dnsmasq)
    host.run('systemctl restart pipam')
    time.sleep(RETRY_SECONDS)
    dnsmasq = start_dnsmasq(host)

    said = problem.type('pipamctl setup', host, answers=ANSWERS)
    assert f'{host.address}:53 is taken by dnsmasq' in said, said
    problem.ends()
    stop(dnsmasq)
    dnsmasq = start_dnsmasq(host, said[said.index('# dnsmasq: '):])
    assert host.dns.resolve(f'web1.{DOMAIN}') == ['10.0.5.1']

    stop(dnsmasq)
    lab.reconfigure({'nameserver': None})
    problem = lab.see('name_server_down', words='leaves it alone')
    problem.type('rm /var/lib/pipam/port-53-in-use', host)
    problem.ends()
    lab.await_health()


@case('name_server_down', 'member_port_closed', hosts=2, bare=True)
def a_host_is_renumbered_while_it_runs(lab):
    lab.start()
    lab.set_up()
    host = lab.follower
    host.ip(f'address delete {host.address}/24 dev vmbr0', 'address add 10.77.0.99/24 dev vmbr0')
    host.address = '10.77.0.99'
    problem = lab.see('name_server_down', on=[host], words='into /etc/hosts')
    write(host.path('/etc/hosts'), f'127.0.0.1 localhost\n{host.address} {host}\n')
    problem.ends()
    assert host.dns.resolve(f'web1.{DOMAIN}') == ['10.0.5.1']
    lab.proxmox.tell_members()
    problem = lab.see('member_port_closed', on=[host])
    problem.type('systemctl restart pipam', host)
    problem.ends()
    lab.await_health()


def set_pveproxy(host, **values):
    """Its file is closed to the agent's user."""
    text = ''.join(f'{name}="{value}"\n' for name, value in values.items())
    write(host.path('/etc/default/pveproxy'), text, mode=0o640)
    host.run('systemctl restart pveproxy')


def page(host, source, options='', at=None):
    """The status and body of the page's answer about the session; status 000 without one."""
    # curl's statuses for a connection that is refused, or closed before an answer.
    answer = host.run(f'curl -sk --interface {source} -w "%{{http_code}}" {options} '
                      f'https://{at or host.address}:8053/session', status=(0, 7, 35, 52, 55, 56))
    return answer[-3:], answer[:-3]


@case('api_failing', hosts=1)
def the_page_follows_the_settings_of_pveproxy(lab):
    host = lab.leader
    host.ip(f'address replace {OUTSIDE}/32 dev lo')
    assert f'https://{host.address}:8053/\n' in host.run(f'{SETUP} --web')
    renewal = host.spawn('pipam web prepare --follow')
    wait('the page is open', lambda: page(host, OUTSIDE)[0] == '401')
    for option, status in (('', 301), ('-d x', 308)):
        moved = host.run(f'curl -s {option} -w "%{{http_code}} %{{redirect_url}}" pve1:8053/v1/?a')
        assert moved == f'{status} https://pve1:8053/v1/?a', moved

    set_pveproxy(host, LISTEN_IP=OUTSIDE, ALLOW_FROM='10.77.0.0/24', DENY_FROM='all')
    wait('the page moves', lambda: page(host, host.address, at=OUTSIDE)[0] == '401')
    wait('it leaves the other addresses', lambda: page(host, host.address)[0] == '000')
    wait('it bars others', lambda: page(host, OUTSIDE, at=OUTSIDE)[0] == '000')
    from_outside = NameServer(host.address, namespace=host.namespace, source=OUTSIDE)
    assert from_outside.resolve(f'web1.{DOMAIN}') == ['10.0.5.1']
    # The agent reads that file again, which breaks off a collection.
    wait('the agent is barred', lambda: host.shell('pipamctl collect', refused='bars this host'))
    problem = lab.see('api_failing', words='/etc/default/pveproxy bars this host itself')
    problem.says(f'allow {OUTSIDE} there')
    login = '-H "Authorization: PVEAPIToken=$(cat /etc/pve/priv/pipam/proxmox-token)"'
    assert '/etc/default/pveproxy' in page(host, host.address, login, OUTSIDE)[1]

    set_pveproxy(host, LISTEN_IP=OUTSIDE, ALLOW_FROM=f'10.77.0.0/24,{OUTSIDE}', DENY_FROM='all')
    problem.type('systemctl restart pveproxy', host)
    problem.ends()
    wait('logins work', lambda: page(host, host.address, login, OUTSIDE)[0] == '200')
    stop(renewal)
    set_pveproxy(host)


@case('page_narrowed', hosts=1)
def an_upgrade_narrows_the_page_until_the_owner_decides(lab):
    host = lab.leader
    host.ip(f'address replace {OUTSIDE}/32 dev lo')
    # The files as earlier versions wrote them.
    host.run('sed -i /first_level/d /etc/pve/priv/pipam/cluster.json')
    lab.proxmox.configure({'web': None})
    set_pveproxy(host, DENY_FROM=OUTSIDE, LISTEN_IP=host.address)
    lab.reconfigure({'web': {'enabled': True}})
    host.run('systemctl restart pipam-web')
    problem = lab.see('page_narrowed', words='web.proxmox_access_list')
    problem.says('unless web.listen is set')
    wait('the page is served', lambda: page(host, host.address)[0] == '401')
    assert page(host, OUTSIDE)[0] == page(host, host.address, at=OUTSIDE)[0] == '000'
    host.configure({'web': {'listen': '[::]:8053'}})
    host.run(f'{SETUP} --no-proxmox-access-list')
    problem.type('systemctl restart pipam', host)
    problem.ends()
    wait('the page is open again', lambda: page(host, OUTSIDE, at=OUTSIDE)[0] == '401')
    set_pveproxy(host)


@case()
def one_setup_turns_the_page_on_for_all_hosts(lab):
    first, second, third = lab.hosts

    def has_page(host):
        is_prepared = host.shell('pipam web prepare --dry-run', status=(0, 2)).returncode == 0
        link = host.shell('pipamctl web 2>&1 || true').stdout
        return {is_prepared, '#link=' in link, host.path('/run/pipam-web/agent.sock').exists()}
    lab.reconfigure({'web': {'enabled': False}}, [third])
    first.run(f'{SETUP} --web')
    for host, is_on in ((first, True), (second, True), (third, False)):
        wait(f'{host} follows', lambda host=host, is_on=is_on: has_page(host) == {is_on})
    wait('it is served', lambda: page(second, second.address)[0] == '401')
    lab.await_health()
    second.run(f'{SETUP} --no-web')
    for host in lab.hosts:
        wait(f'{host} has none', lambda host=host: has_page(host) == {False})
    lab.await_health()


@case('page_unusable', hosts=1)
def the_page_gets_its_missing_certificate(lab):
    host = lab.leader
    services.certify(host)
    # The agent's user cannot look into the second folder.
    for folder, mode in (('/etc/open', 755), ('/etc/closed', 700)):
        host.run(f'mkdir -m {mode} {folder}')
        lab.reconfigure({'web': {
            'enabled': True, 'certificate_file': f'{folder}/page.pem', 'key_file': services.KEY}})
        host.fail_unit('systemctl restart pipam-web', f'{folder}/page.pem')
        assert f'{folder}/page.pem' in host.shell('pipam check-config').stderr
        problem = lab.see('page_unusable', words=f'there is no {folder}/page.pem')
        host.run(f'cp {services.CERTIFICATE} {folder}/page.pem')
        problem.type('systemctl restart pipam pipam-web', host)
        problem.ends()


@case('guest_no_address', hosts=1, bare=True)
def version_8_does_without_commands_in_guests(lab):
    lab.proxmox.accounts.write_text('{"version": 8}')
    lab.proxmox.api.version = '8.4.1'
    lab.start()
    said = lab.leader.type('pipamctl setup', answers=ANSWERS)
    assert 'get their names from listening' in said, said
    assert 'VM.Monitor' not in json.loads(lab.proxmox.accounts.read_text())['roles']['Pipam']
    lab.await_health()
    lab.proxmox.add_vm(lab.leader, 200, 'silent', agent='1')
    lab.proxmox.start_guest_agent(200, '10.0.5.200')
    skip_boot(lab.leader, 200)
    problem = lab.see('guest_no_address', words='may not ask its guest agent')
    problem.type('pipamctl setup --guest-agents', lab.leader)
    problem.ends()


@case(hosts=1, bare=True)
def a_script_gets_the_proposed_token_on_version_8(lab):
    def may_run_commands(options=''):
        lab.leader.run(f'{SETUP} {options}')
        return 'VM.Monitor' in json.loads(lab.proxmox.accounts.read_text())['roles']['Pipam']
    lab.proxmox.accounts.write_text('{"version": 8}')
    lab.proxmox.api.version = '8.4.1'
    lab.start()
    assert not may_run_commands()
    assert may_run_commands('--guest-agents')
    assert may_run_commands()


def package_script(host, name, action):
    """Runs a script of the package, without the parts that debhelper adds."""
    return host.run(f'function deb-systemd-invoke {{ systemctl "$@"; }}; '
                    f'. {ROOT}/packaging/debian/pipam.{name} {action}')


@case(bare=True)
def hosts_without_pipam_are_neither_advertised_nor_counted(lab):
    def expect_servers(*hosts):
        wait(f'the NS records name {hosts}', lambda: sorted(
            lab.leader.dns.resolve(DOMAIN, 'NS')) == [f'{host}.{DOMAIN}.' for host in hosts])

    lab.start()
    lab.set_up()
    first, second, third = lab.hosts
    expect_servers(first, second, third)
    package_script(second, 'prerm', 'remove')
    expect_servers(first, third)
    second.run('systemctl start pipam-files pipam')
    expect_servers(first, second, third)
    third.run('systemctl crash pipam')
    wait('it is removed', lambda: first.run('pipamctl cluster remove pve3'))
    expect_servers(first, second)
    assert first.dns.resolve(f'pve3.{DOMAIN}') == [third.address]

    package_script(second, 'prerm', 'remove')
    assert 'others still count pve2' in package_script(second, 'postrm', 'purge')
    expect_servers(first)
    package_script(first, 'prerm', 'remove')
    assert 'No other host has pipam' in package_script(first, 'postrm', 'purge')
