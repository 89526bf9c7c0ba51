"""Problems reach root's .forward, where Proxmox takes them, through Debian's postfix."""

import sys

from home_resolvers import Dnsmasq
from problem_lab import SETUP, case, shown
from problem_mail import Mailbox, parse
from rig.waiting import wait

# A mail server that turns one client away for now.
BUSY = ("import socket; client = socket.create_server(('127.0.0.1', 25)).accept()[0]; "
        "client.sendall(b'451 later\\r\\n'); client.recv(99)")


@case(hosts=1, bare=True)
def a_mail_server_that_is_absent_or_hangs_holds_up_nothing(lab):
    mail, host = Mailbox(lab), lab.leader
    host.run('pipamctl notify test', refused='localhost:25')
    busy = host.spawn(f'{sys.executable} -c "{BUSY}"')
    wait('a busy server listens', lambda: host.run('ss -Hlt sport = 25'))
    host.run('pipamctl notify test', refused="451; see why in the mail server's log")
    busy.wait()
    host.run('pipamctl publish pause')
    lab.proxmox.add_container(host, 120, 'küche', '10.0.8.1')
    wait('it has no name', lambda: 'küche' in host.run('pipamctl status'))
    mail.skip(6)
    assert 'cannot send a notification' not in host.log(), 'mail is off at first'
    host.run(f'{SETUP} --notify --web')
    wait('an attempt fails', lambda: mail.skip(6) or 'cannot send a notification' in host.log())
    mail.see('work_failing', words='pipamctl notify test')
    mail.serve(host)
    with mail.hanging(host):
        wait('an attempt hangs', lambda: mail.skip(6) or host.run('ss -Ht dport = 25'))
        lab.change(host, 'meanwhile')
        host.run('pipamctl notify test', refused='Timeout')
    mail.expect('Run pipamctl publish resume', 'küche', f'https://{host.address}:8053/')
    wait('mail works again', lambda: not shown(host, 'work_failing'))
    host.run(f'{SETUP} --no-notify')
    said = host.run('pipamctl notify test')
    assert 'system-mail' in said and 'are off' in said, said
    mail.expect('This is a test')
    senders = {(parse(path)['From'], parse(path)['Return-Path']) for path in mail.read}
    assert senders == {('pipam <root@origin.example>', '<root@origin.example>')}, senders


@case('resolver_failing', hosts=2, bare=True)
def a_new_leader_reports_a_reinstalled_resolver(lab):
    mail, resolver = Mailbox(lab), Dnsmasq(lab.new_host('router'))
    mail.serve(lab.leader)
    lab.leader.run(f'{SETUP} --notify')
    lab.lead(lab.follower)
    resolver.start(lab.leader.run('pipamctl resolver dnsmasq'))
    lab.leader.run(f'pipamctl resolver watch {resolver.address}')
    wait('it passes', lambda: ':53 passed' in lab.leader.run('pipamctl events'))
    resolver.start()
    lab.lead()
    mail.expect(f'fail at the resolver {resolver.address}')
    problem = lab.see('resolver_failing', words='does not forward')
    resolver.start(problem.type('pipamctl resolver dnsmasq', lab.follower).replace('\r', ''))
    mail.skip(1)
    problem.ends()


@case(bare=True)
def a_killed_leader_is_reported_and_nothing_is_repeated(lab):
    mail, (first, second, third) = Mailbox(lab), lab.hosts
    for host in lab.hosts:
        mail.serve(host)
    for host in (first, second):
        host.configure({'web': {'enabled': False}})
    third.run(f'{SETUP} --notify --web')
    lab.await_health()
    first.run('pipamctl publish pause')
    assert mail.expect('(publishing_paused)', f'https://{third.address}:8053/') is first
    wait('the others know', lambda: all((host.state / 'mail.json').exists() for host in lab.hosts))
    first.run('systemctl crash pipam')
    lab.each('systemctl restart pipam', [second, third])
    wait('it is missed', lambda: shown(second, 'voter_dead'))
    assert mail.expect('pve1, a voter, does not answer').role() == 'leader'
    first.run('systemctl start pipam')
    mail.expect('Ended: ', '(voter_dead pve1)')
    assert mail.count('(publishing_paused)') == 1


@case(bare=True, slow=True)
def each_host_sends_its_own_errors_unless_they_are_muted(lab):
    mail = Mailbox(lab)
    for host in lab.hosts:
        mail.serve(host)
    lab.leader.run(f'{SETUP} --notify')
    lab.each('systemctl stop pipam-observer', lab.hosts)
    lab.see('observer_down', on=lab.hosts)
    lab.leader.run('pipamctl problem mute observer_down pve1')
    one = mail.expect('(observer_down)')
    other = mail.expect('(observer_down)')
    mail.skip(16)
    assert {one, other} == set(lab.hosts[1:]) and mail.count('(observer_down)') == 2
    times = sorted(parse(path)['Date'].datetime.timestamp() for path in mail.read)
    assert times[1] - times[0] >= 15 * 60, 'the limit is that of the cluster'


@case(hosts=(2, 5), bare=True, slow=True)
def one_host_reports_that_there_is_no_leader(lab):
    mail, dead, left = Mailbox(lab), lab.hosts[::2], lab.hosts[1::2]
    for host in lab.hosts:
        mail.serve(host)
    lab.leader.run(f'{SETUP} --notify')
    lab.each('systemctl crash pipam', dead)
    lab.see('no_quorum', on=left)
    sender = mail.expect('No quorum: ')
    wait('it is recorded', lambda: 'no_quorum' in (sender.state / 'mail.json').read_text())
    sender.run('systemctl restart pipam')
    for _ in range(3):
        mail.skip(16)
    lab.each('systemctl start pipam', dead)
    mail.expect('Ended: ', '(no_quorum)')
    assert mail.count('No quorum: ') == 1
