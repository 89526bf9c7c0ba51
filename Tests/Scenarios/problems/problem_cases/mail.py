"""Problems reach root's .forward, where Proxmox takes them, through Debian's postfix."""

import contextlib
import email
import email.policy
import signal
import time

from home_resolvers import Dnsmasq
from problem_hosts import ROOT, write
from problem_lab import SETUP, case, shown
from rig.waiting import wait

# An agent decides every ten seconds.
ROUND_SECONDS = 11
POSTFIX = ROOT / '.build/servers/postfix'
SETTINGS = f'''compatibility_level = 3.6
daemon_directory = {POSTFIX}/usr/lib/postfix/sbin
import_environment = LD_LIBRARY_PATH={POSTFIX}/usr/lib/postfix
queue_directory = /run/postfix
data_directory = /run/postfix
mail_owner = mail
setgid_group = news
inet_interfaces = loopback-only
inet_protocols = ipv4
alias_maps =
myorigin = origin.example
forward_path = /run/forward.$user
'''
FORWARD = '"|cd /run/mail && cat > .$$ && mv .$$ $(date +%s%N)"\n'
PREPARE = f'''set -e
sed -E 's/^(([^ #]+ +){{4}})y/\\1n/' {POSTFIX}/usr/share/postfix/master.cf.dist \\
    > /etc/postfix/master.cf
install -d -m 777 /run/mail
install -d -o mail /run/postfix/{{,pid,public,private,incoming,active,deferred,defer,maildrop}}
'''


class Mailbox:
    """Root's mail on all hosts, and their clocks."""

    def __init__(self, lab):
        self.lab, self.seconds, self.read, self.servers = lab, 0, set(), {}
        for host in lab.hosts:
            host.use_clock()
            host.environment['smtp_proxy'] = 'http://127.0.0.1:9'
            write(host.directory / 'etc/postfix/main.cf', SETTINGS)
            write(host.directory / 'run/forward.root', FORWARD)
            host.run(PREPARE)
        lab.start()
        lab.set_up()

    def serve(self, host):
        self.servers[host] = host.spawn(
            f'env LD_LIBRARY_PATH={POSTFIX}/usr/lib/postfix {POSTFIX}/usr/lib/postfix/sbin/master')
        wait('postfix listens', lambda: host.run('ss -Hlt sport = 25'))

    @contextlib.contextmanager
    def hanging(self, host):
        """Postfix, which has had no client yet, takes connections and says nothing."""
        self.servers[host].send_signal(signal.SIGSTOP)
        yield
        self.servers[host].send_signal(signal.SIGCONT)

    def unread(self):
        return {path: host for host in self.lab.hosts
                for path in host.directory.glob('run/mail/[0-9]*') if path not in self.read}

    def skip(self, minutes):
        """Moves the clocks, and returns the mail of the next round."""
        self.seconds += 60 * minutes
        self.lab.proxmox.api.seconds_ahead = self.seconds
        for host in self.lab.hosts:
            host.set_clock(self.seconds)
        time.sleep(ROUND_SECONDS)
        return self.unread()

    def expect(self, *words):
        """Lets time pass until a message has these words; returns the host that sent it."""
        while True:
            path, host = min(wait(f'mail: {words}', lambda: self.unread() or self.skip(16), 180)
                             .items())
            self.read.add(path)
            text = parse(path).get_content()
            if all(word in text for word in words):
                return host

    def count(self, words):
        return sum(words in parse(path).get_content() for path in {*self.read, *self.unread()})


def parse(path):
    return email.message_from_bytes(path.read_bytes(), policy=email.policy.strict)


@case(hosts=1, bare=True)
def a_mail_server_that_is_absent_or_hangs_holds_up_nothing(lab):
    mail, host = Mailbox(lab), lab.leader
    host.run('pipamctl notify test', refused='localhost:25')
    host.run('pipamctl publish pause')
    lab.proxmox.add_container(host, 120, 'küche', '10.0.8.1')
    wait('it has no name', lambda: 'küche' in host.run('pipamctl status'))
    mail.skip(6)
    assert 'cannot send a notification' not in host.log(), 'mail is off at first'
    host.run(f'{SETUP} --notify --web')
    wait('an attempt fails', lambda: mail.skip(6) or 'cannot send a notification' in host.log())
    mail.serve(host)
    with mail.hanging(host):
        wait('an attempt hangs', lambda: mail.skip(6) or host.run('ss -Ht dport = 25'))
        lab.change(host, 'meanwhile')
        host.run('pipamctl notify test', refused='Timeout')
    mail.expect('Run pipamctl publish resume', 'küche', f'https://{host.address}:8053/')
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
