"""Hosts that are not set up, or not in a cluster yet."""

import hashlib
import re
import ssl

import problem_services as services
from cluster_network import HUB
from problem_hosts import write
from problem_lab import DOMAIN, NETWORK, SETUP, UNITS, case
from problem_proxmox import Files
from rig.name_server import NameServer
from rig.waiting import wait


def token(member, *options):
    return max(member.run(' '.join(['pipamctl cluster token', *options])).split(), key=len)


def give_up_own_cluster(steps, host, **settings):
    steps.says('directory = ""')
    host.configure({'cluster': {'directory': '', **settings}})
    steps.type('pipam reset', host)


@case('no_domain', 'token_missing', bare=True)
def setup_is_run_for_the_first_time(lab):
    lab.start()
    lab.proxmox.add_vm(lab.follower, 200, 'vm', agent='1')
    lab.proxmox.start_guest_agent(200, '10.0.5.200')
    problems = [lab.see('no_domain'), lab.see('token_missing')]
    said = lab.leader.type('pipamctl status --exit-code', status=2)
    assert said.strip() == 'pipam is not set up yet. Run pipamctl setup', said
    problems[0].type('pipamctl setup', lab.follower, answers={
        'names [': DOMAIN, 'other networks': NETWORK})
    problems[1].type('pipamctl setup', lab.leader)
    for problem in problems:
        problem.ends()
    lab.await_health()


@case('api_not_configured', 'no_cluster', hosts=1, bare=True, slow=True)
def hosts_outside_proxmox_are_set_up_and_joined(lab):
    lab.start()
    lab.set_up()
    secret = (lab.proxmox.files.root / 'priv/pipam/proxmox-token').read_text()
    first, second = lab.new_host('dns1'), lab.new_host('dns2')
    lab.each('systemctl start pipam', [first, second])
    problem = lab.see('api_not_configured', on=[first, second])
    fingerprint = hashlib.sha256(ssl.PEM_cert_to_DER_cert(lab.proxmox.pem)).hexdigest()
    for host in (first, second):
        problem.type('pipamctl setup', host, answers={
            "Proxmox's API": HUB, 'SHA-256': fingerprint, 'Paste': secret.strip(),
            'names [': DOMAIN, 'etworks': NETWORK})
    problem.ends()
    give_up_own_cluster(lab.manual('Add a host'), second)
    problem = lab.see('no_cluster', on=[second])
    assert 'enroll' not in problem.text, problem.text
    problem.type('pipamctl cluster join -', second, paste=token(first))
    problem.ends()
    wait('a guest has its name', lambda: second.dns.resolve(f'web1.{DOMAIN}') == ['10.0.5.1'])

    steps = lab.manual('Settings')
    second.configure({'dns': {'ttl_guest': 120}})
    steps.type('systemctl reload pipam', second)
    wait('the file differs', lambda: 'dns.ttl_guest' in steps.type('pipamctl config diff', second))
    steps.type('pipamctl config apply', second)
    wait('it is in force', lambda: first.dns.query(f'web1.{DOMAIN}').answer[0].ttl == 120)


@case(hosts=2, bare=True, slow=True)
def a_muted_host_is_off_at_night(lab):
    def is_quiet(*codes):
        status = first.get('/v1/status')
        assert all(one.get('is_muted') for one in status['problems'] + status['notices']), status
        return {one['code'] for one in status['muted']} >= set(codes)

    lab.start()
    lab.set_up()
    first, second = lab.hosts
    second.run('pipamctl problem mute two_hosts')
    first.run('pipamctl problem mute proxmox_host_offline pve2')
    first.run('pipamctl resolver dismiss')
    assert 'Nothing needs to be done' in first.run('pipamctl status --exit-code')
    second.run('systemctl crash pipam')
    lab.proxmox.set_offline(second)
    lab.proxmox.set_quorum(False)
    wait('the night begins', lambda: is_quiet('no_quorum'))
    lab.proxmox.add_container(first, 120, 'late', '10.0.5.120')
    wait('all of it is muted', lambda: is_quiet('proxmox_no_quorum', 'guests_not_recorded'))
    for command in ('pipam health', 'pipamctl status --exit-code'):
        first.run(command, status=2)
    lab.proxmox.set_quorum(True)
    lab.proxmox.set_offline()
    second.run('systemctl start pipam')
    wait('the night ends', lambda: is_quiet() and not first.problems())
    first.run('systemctl crash pipam')
    assert 'is_muted' not in lab.see('no_quorum', on=[second]).problems[second]


@case('two_hosts', hosts=2, bare=True)
def two_hosts_get_a_witness(lab):
    lab.start()
    lab.set_up()
    problem = lab.see('two_hosts')
    problem.says('add a witness')
    steps, witness = lab.manual('Add a host'), lab.new_host('witness')
    witness.run('systemctl start pipam')
    steps.says('role = "witness"')
    give_up_own_cluster(steps, witness, role='witness')
    secret = token(lab.leader, '--witness')
    refusal = steps.type('pipamctl cluster join -', witness, paste=secret, refused='pipam enroll')
    signer = re.search(r'run pipam enroll as root on pve(\d)', refusal)
    assert signer, refusal
    steps.type('pipam enroll', lab.hosts[int(signer[1]) - 1])
    steps.type('pipamctl cluster join -', witness, paste=secret)
    problem.ends()
    lab.await_health([*lab.hosts, witness])
    lab.leader.run('systemctl crash pipam')
    lab.change(lab.follower, 'after')


@case('records_left_behind', hosts=1, bare=True, slow=True)
def a_host_brings_its_records_into_a_cluster(lab):
    lab.start()
    lab.set_up()
    host = lab.new_host()
    alone = Files(lab.directory / 'alone', lab.proxmox.pem)
    write(alone.root / 'pipam/cluster.toml', f'[mapping."{DOMAIN}"]\nnetworks = ["{NETWORK}"]\n')
    write(host.directory / 'run/pve/members', '{"nodename": "pve2", "version": 0}')
    lab.proxmox.mount(host, alone)
    host.run(f'systemctl start {UNITS}')
    lab.change(host, 'nas')
    lab.proxmox.add_host(host)
    lab.hosts.append(host)
    lab.see('records_left_behind', on=[host])
    lab.lead(host)
    problem = lab.see('records_left_behind', on=[host])
    problem.type(problem.find(r'pipamctl zone import \S+ --zone ZONE'), host, ZONE=DOMAIN)
    problem.type(problem.find(r'rm \S+/records.txt'), host)
    problem.ends()
    wait('the record is there', lambda: lab.leader.dns.resolve(f'nas.{DOMAIN}') == ['10.0.9.1'])
    lab.await_health()


@case(bare=True)
def a_cluster_with_every_feature_has_nothing_to_say(lab):
    for host in lab.hosts:
        services.certify(host)
        for feature in (services.DNS_OVER_TLS, services.SMART_PROXY, services.SECONDARY):
            host.configure(feature)
    services.start_secondary(lab)
    lab.start()
    for host in lab.hosts:
        host.run(f'{SETUP} --web --listen-to-guests')
    lab.await_health()
    netbox = services.NetBox(lab)
    lab.proxmox.configure(netbox.settings)
    server = services.PowerDNS.of(lab, auto_approve=True)
    lab.leader.run(f'pipamctl zone dnssec enable {DOMAIN}')
    lab.proxmox.add_vm(lab.follower, 200, 'vm', agent='1')
    lab.proxmox.start_guest_agent(200, '10.0.5.200')
    lab.follower.run(f'pipamctl address claim {NETWORK} --key next')
    wait('PowerDNS has the VM', lambda: server.addresses('vm'))
    wait('NetBox has the VM', lambda: '10.0.5.200' in netbox.addresses())
    wait('the secondary has the VM, signed', lambda: NameServer(HUB).resolve(
        f'vm.{DOMAIN}', dnssec=True)[1].startswith('A 13 '))
    lab.await_health()
    for host in lab.hosts:
        host.run(f'curl --fail --silent --insecure https://{host.address}:8053/')
        for command in ('pipam health', 'pipamctl status --exit-code', 'pipam check-config',
                        'pipamctl cluster status --exit-code'):
            host.run(command)
        assert not host.problems(), 'looking has changed something'
    said = [f'{host}: {line}' for host in lab.hosts for line in host.log().splitlines()
            if re.match('warning|error|critical', line)]
    assert not said, '\n'.join(said)
