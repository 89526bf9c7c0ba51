"""The agent, its servers and its settings."""

import problem_services as services
from cluster_network import HUB
from problem_hosts import write
from problem_lab import DOMAIN, case
from rig.name_server import NameServer
from rig.waiting import wait


@case('agent_stopped')
def a_stopped_agent_is_started(lab):
    for host in lab.both:
        host.run('systemctl stop pipam')
        problem = lab.see('agent_stopped', on=[host])
        assert 'pipam stopped' in problem.type('journalctl -u pipam', host)
        problem.type('systemctl start pipam', host)
        problem.ends()


@case('name_server_down', 'metrics_down', 'smart_proxy_down')
def other_programs_give_up_the_ports(lab):
    ports = {'metrics_down': (9553, '127.0.0.1'), 'name_server_down': (53,),
             'smart_proxy_down': (8443,)}
    programs = {code: [] for code in ports}
    for host in lab.both:
        services.certify(host)
        host.configure(services.SMART_PROXY)
        host.run('systemctl stop pipam')
        for code, place in ports.items():
            programs[code].append(services.occupy(host, *place))
        host.run('systemctl start pipam')
    for code, (port, *_) in ports.items():
        problem = lab.see(code)
        problem.says(f':{port}')
        for program in programs[code]:
            program.kill()
        problem.ends()


@case('control_socket_down')
def the_folder_of_a_socket_is_closed_to_others(lab):
    # The page's socket, since the status of an agent without its own cannot be asked for.
    lab.each('install -d -o pipam -g pipam-web -m 0777 /run/open')
    lab.reconfigure({'web': {'enabled': True, 'socket': '/run/open/agent.sock'}})
    lab.each('systemctl restart pipam-web')
    problem = lab.see('control_socket_down')
    for host in lab.both:
        problem.type('chmod o-w /run/open', host)
    problem.ends()


@case('tls_certificate_unusable', 'smart_proxy_files', 'tls_certificate_dates')
def certificates_are_protected_and_renewed(lab):
    for host in lab.both:
        services.certify(host, days_before=89, days_after=1)
        host.path(services.KEY).chmod(0o644)
    lab.reconfigure(services.DNS_OVER_TLS | services.SMART_PROXY)
    for problem in [lab.see('tls_certificate_unusable'), lab.see('smart_proxy_files')]:
        for host in lab.both:
            problem.type(f'chmod o=,g-w {services.KEY}', host)
        problem.ends()
    problem = lab.see('tls_certificate_dates')
    problem.says('renew its files')
    for host in lab.both:
        services.certify(host)
    problem.ends()


@case('name_servers_unreachable')
def name_servers_are_named_with_their_addresses(lab):
    for host in lab.both:
        host.ip(f'address add 10.77.1.{host.node}/24 dev vmbr0')
    lab.reconfigure(lambda host: {'nameserver': {'listen': [f'10.77.1.{host.node}:53']}})
    problem = lab.see('name_servers_unreachable')
    problem.says('in dns.name_servers, such as ns1 = ["10.77.1.1"]')
    lab.proxmox.configure({'dns': {'name_servers': {'ns1': ['10.77.1.1']}}})
    problem.ends()
    lab.reconfigure({'nameserver': {'listen': None}})


@case('sdn_gateway_taken')
def the_name_server_leaves_a_gateway_to_sdn(lab):
    for host in lab.both:
        host.ip('address add 10.0.8.1/24 dev lo')
        write(host.path('/etc/dnsmasq.d/lab/10-vnet1.conf'),
              'dhcp-option=tag:lab-10.0.8.0-24,option:router,10.0.8.1\ninterface=vnet1\n')
    lab.reconfigure(lambda host: {'nameserver': {'listen': [f'{host.address}:53', '10.0.8.1:53']}})
    problem = lab.see('sdn_gateway_taken')
    problem.says('take that address out of nameserver.listen, restart pipam')
    lab.reconfigure(lambda host: {'nameserver': {'listen': [f'{host.address}:53']}})
    problem.ends()


@case('configuration_unusable')
def a_mistake_in_the_own_file_is_corrected(lab):
    for host in lab.both:
        host.configure({'colect_interval': 5})
        host.fail_unit('systemctl reload pipam', 'colect_interval')
    problem = lab.see('configuration_unusable', words='colect_interval')
    for host in lab.both:
        host.configure({'colect_interval': None})
        problem.type('systemctl reload pipam', host)
    problem.ends()


@case('provider_unused')
def a_netbox_without_a_token_is_taken_out(lab):
    lab.proxmox.configure({'ipam': {'netbox': {'url': 'https://127.0.0.1:9'}}})
    problem = lab.see('provider_unused', words='ipam.netbox.token')
    lab.proxmox.configure({'ipam': None})
    problem.type('systemctl reload pipam', lab.follower)
    problem.ends()


@case('smart_proxy_down')
def the_smart_proxy_is_told_whom_to_trust(lab):
    def version(host):
        return host.run(f'curl -sk https://{host.address}:8443/version', status=(0, 7))
    for host in lab.both:
        services.certify(host)
        host.configure(services.SMART_PROXY)
    lab.reconfigure({'smart_proxy': {'trusted_hosts': None}})
    problem = lab.see('smart_proxy_down', words='lacks trusted_hosts')
    problem.find(r'/etc/pipam/config\.toml:\d+')
    for host in lab.both:
        assert not version(host)
        assert host.dns.resolve(f'web1.{DOMAIN}') == ['10.0.5.1']
        host.configure(services.SMART_PROXY)
        problem.type('systemctl restart pipam', host)
        wait('it serves', lambda host=host: version(host))
    problem.ends()
    lab.reconfigure({'smart_proxy': None})


@case('shared_settings_unusable')
def a_mistake_in_the_shared_file_is_corrected(lab):
    lab.proxmox.configure({'dns': {'ttl_guest': 'long'}})
    problem = lab.see('shared_settings_unusable')
    problem.type('pipam check-config', lab.follower, refused='dns.ttl_guest')
    lab.proxmox.configure({'dns': {'ttl_guest': None}})
    problem.ends()


@case('shared_settings_unusable', slow=True)
def proxmox_files_are_mounted_again(lab):
    lab.each('systemctl stop pve-cluster')
    problem = lab.see('shared_settings_unusable', words='not mounted')
    entry = lab.manual('The shared settings cannot be seen', 'operating/troubleshooting.md')
    for host in lab.both:
        problem.type('systemctl status pve-cluster', host, status=3)
        entry.type('systemctl restart pve-cluster', host)
    problem.ends()


@case('secondary_behind', slow=True)
def a_secondary_is_started(lab):
    lab.reconfigure(services.SECONDARY)
    lab.change(lab.leader, 'notified')
    problem = lab.see('secondary_behind')
    problem.says('check that it runs')
    services.start_secondary(lab)
    problem.ends()
    wait('it has the record', lambda: '10.0.9.1' in NameServer(HUB).resolve(f'notified.{DOMAIN}'))


@case('dnstap_unread', slow=True)
def the_reader_of_dnstap_is_started(lab):
    lab.reconfigure({'nameserver': {'dnstap': {'socket': '/run/dnstap.sock'}}})
    problem = lab.see('dnstap_unread', words='nobody reads dnstap')
    problem.says('start the program that reads dnstap')
    readers = [host.spawn('sh -c "umask 0; exec fstrm_capture -t protobuf:dnstap.Dnstap'
                          ' -u /run/dnstap.sock -w /run/queries.dnstap"') for host in lab.both]
    problem.ends()
    lab.reconfigure({'nameserver': {'dnstap': None}})
    for reader in readers:
        reader.kill()


@case('update_refused', 'signature_refused')
def a_key_gets_the_rights_and_secret_that_its_client_needs(lab):
    settings = lab.leader.run(f'pipamctl key add script --for nsupdate --zone apps.{DOMAIN}')

    def update(host, refused=''):
        write(host.path('/run/script.key'), settings, 0o600)
        host.run(
            f"printf '%s\\n' 'server {host.address}' 'update add nas.{DOMAIN} 60 TXT here' send"
            ' | nsupdate -k /run/script.key', status=2 if refused else 0, refused=refused)
    update(lab.follower, refused='failed: REFUSED')
    problem = lab.see('update_refused')
    problem.says(f'nas.{DOMAIN}')
    problem.type(f'pipamctl key set script --add --zone nas.{DOMAIN}', lab.follower)
    problem.ends()
    update(lab.follower)
    lab.leader.run('pipamctl key set script --new-secret')
    update(lab.follower, refused='BADSIG')
    problem = lab.see('signature_refused', words='secret')
    settings = problem.type('pipamctl key set script', lab.leader)
    update(lab.follower)
    problem.ends()
    lab.leader.run('pipamctl key remove script')


@case('update_covered')
def a_record_gives_way_to_a_lease(lab):
    name, host = f'pad.{DOMAIN}', lab.leader
    write(host.path('/run/lease.key'), host.run('pipamctl key add lease --for nsupdate'), 0o600)
    host.run(f"printf '%s\\n' 'server {host.address}' 'update add {name} 60 A 192.0.2.2' send"
             ' | nsupdate -k /run/lease.key')
    for kind, address in (('A', '192.0.2.1'), ('AAAA', '2001:db8::1')):
        host.run(f'pipamctl record add {name} {kind} {address}')
        problem = lab.see('update_covered')
        problem.says('192.0.2.2')
        problem.type(f'pipamctl record remove {name}. {kind}', lab.follower)
        problem.ends()
    host.run('pipamctl key remove lease')


@case('firewall_blocks', 'firewall_limits')
def the_firewall_gets_its_rules(lab):
    vpn = '[RULES]\nIN ACCEPT -source 10.66.0.0/24\nIN ACCEPT -p tcp -dport 8553\n'
    for code, rules in (('firewall_blocks', ''), ('firewall_limits', vpn)):
        write(lab.proxmox.files.root / 'firewall/cluster.fw', f'[OPTIONS]\nenable: 1\n{rules}',
              mode=0o640)
        problem = lab.see(code)
        for host in lab.both:
            own = problem.on(host)
            own.type(own.find('pvesh create [^;]*'), host)
        problem.ends()
    (lab.proxmox.files.root / 'firewall/cluster.fw').unlink()


@case('unit_down')
def a_timer_is_started(lab):
    lab.each('systemctl stop pipam-enroll.timer')
    problem = lab.see('unit_down')
    for host in lab.both:
        problem.type('systemctl restart pipam-enroll.timer', host)
    problem.ends()
