"""Debian's postfix on the hosts of a problem lab, and root's .forward, where Proxmox takes mail."""

import contextlib
import email
import email.policy
import signal
import time

from problem_hosts import ROOT, write
from problem_lab import SETUP, shown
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
        self.seconds += int(60 * minutes)
        self.lab.proxmox.api.seconds_ahead = self.seconds
        for host in self.lab.hosts:
            host.set_clock(self.seconds)
        time.sleep(ROUND_SECONDS)
        return self.unread()

    def pass_by(self, minutes):
        """Moves the clocks inside a wait, which goes on."""
        self.skip(minutes)

    def expect(self, *words):
        """Lets time pass until a message has these words; returns the host that sent it."""
        while True:
            path, host = min(wait(f'mail: {words}', lambda: self.unread() or self.skip(16), 180)
                             .items())
            self.read.add(path)
            text = parse(path).get_content()
            if all(word in text for word in words):
                return host

    def begin(self):
        """Starts postfix on every host, and turns notifications on."""
        for host in self.lab.hosts:
            self.serve(host)
        self.lab.leader.run(f'{SETUP} --notify')
        self.lab.await_health()
        return self

    def see(self, code, **where):
        """Lets time pass until hosts show a problem that has to last first; see `Lab.see`."""
        host, words = where.get('on', self.lab.both)[0], where.get('words', '')
        wait(f'{code} has lasted', lambda: shown(host, code, words) or self.pass_by(2.25))
        return self.lab.see(code, **where)

    def expect_codes(self, *codes):
        """Lets time pass until each of these problems was sent, in any order."""
        for code in codes:
            wait(f'mail: {code}', lambda code=code: self.count(f'({code})') or self.pass_by(8))

    def count(self, words):
        return sum(words in parse(path).get_content() for path in {*self.read, *self.unread()})


def parse(path):
    return email.message_from_bytes(path.read_bytes(), policy=email.policy.strict)
