#!/usr/bin/env python3
"""A simulated Proxmox host, on which `pipamctl setup` is tried by hand and in scripts. Needs root;
runs in namespaces of its own, with fakepve as its API and a stand-in for pveum.

    proxmox_host.py PROGRAMS [SHELL COMMAND]

PROGRAMS is the folder of pipam and pipamctl. Prints a line for each check, and ends with 1 at the
first that fails. With a command, runs that on the host instead.
"""

import asyncio
import json
import os
import pathlib
import pty
import re
import select
import shutil
import signal
import subprocess
import sys
import threading
import time

from rig.commands import ANY_STATUS, run_command
from rig.name_server import NameServer

HERE = pathlib.Path(__file__).resolve().parent
COMMANDS = HERE.parents[1] / 'Servers/pve_commands'
STATE = pathlib.Path('/run/pveum.json')
AGENT = 990
PATIENCE = 90
DNS = NameServer('10.0.5.2', tries=3)
GUESTS = [('web1', 101, '10.0.5.11'), ('db1', 102, '10.0.6.12')]
# So many guests that the brake would hold back a change of all of them.
GUESTS += [(f'app{number}', 100 + number, f'10.0.6.{number}') for number in range(20, 40)]


def run(*words, **options):
    return subprocess.run(words, check=True, text=True, capture_output=True, **options).stdout


def make_host():
    """Makes files, users, bridges and addresses that only this process and its children see."""
    run('mount', '-t', 'sysfs', 'sysfs', '/sys')
    keep = {name: pathlib.Path('/etc', name).read_bytes()
            for name in ('passwd', 'group', 'nsswitch.conf', 'ld.so.cache')}
    ssl = pathlib.Path('/run/ssl')
    for place in ('/run', '/var/lib', '/etc'):
        if place == '/etc':
            shutil.copytree('/etc/ssl', ssl, symlinks=True)
        run('mount', '-t', 'tmpfs', '-o', 'mode=755', 'tmpfs', place)
    shutil.copytree(ssl, '/etc/ssl', symlinks=True)
    keep['passwd'] += f'pipam:x:{AGENT}:{AGENT}::/var/lib/pipam:/bin/sh\n'.encode()
    keep['group'] += f'pipam:x:{AGENT}:\n'.encode()
    keep['hosts'] = b'127.0.0.1 localhost\n10.0.5.2 pve1\n'
    for name, content in keep.items():
        pathlib.Path('/etc', name).write_bytes(content)
    for place, owner in (('/var/lib/pipam', AGENT), ('/run/pipam', AGENT), ('/etc/pipam', 0)):
        os.mkdir(place, 0o750)
        os.chown(place, owner, AGENT)
    shutil.copy(HERE.parents[2] / 'packaging/config.toml', '/etc/pipam/config.toml')
    for folder in ('/etc/pve', '/etc/pve/nodes', '/etc/pve/nodes/pve1'):
        os.mkdir(folder)
    os.mkdir('/etc/pve/priv', 0o700)
    os.symlink('nodes/pve1', '/etc/pve/local')
    set_members(quorate=1)
    run('hostname', 'pve1')
    run('ip', 'link', 'set', 'lo', 'up')
    for name, address in (('vmbr0', '10.0.5.2/24'), ('vmbr1', '10.0.6.2/24')):
        run('ip', 'link', 'add', name, 'type', 'bridge')
        run('ip', 'address', 'add', address, 'dev', name)
        run('ip', 'link', 'set', name, 'up')
    STATE.write_text('{"version": 9}')


def set_members(quorate):
    members = {'nodename': 'pve1', 'version': 3,
               'cluster': {'name': 'Lab_1', 'version': 1, 'nodes': 1, 'quorate': quorate},
               'nodelist': {'pve1': {'id': 1, 'online': 1, 'ip': '10.0.5.2'}}}
    pathlib.Path('/etc/pve/.members').write_text(json.dumps(members))


def serve_api():
    """Starts fakepve at port 8006, which knows pveum's tokens. Returns once it answers."""
    from fakepve import FakePve
    from fakepve.certs import make_cert

    class Host(FakePve):
        def _authenticate(self, request):
            state = json.loads(STATE.read_text())
            self.apitokens = dict(state.get('secrets', {}))
            self.acl = {}
            for entry in state.get('acl', []):
                self.grant(entry['ugid'], entry['path'], *state['roles'][entry['roleid']])
            return super()._authenticate(request)

    os.mkdir('/run/api')
    certificate, key, _ = make_cert('/run/api', hosts=('127.0.0.1',))
    for place in ('/etc/pve/pve-root-ca.pem', '/etc/pve/local/pve-ssl.pem'):
        shutil.copy(certificate, place)
        os.chmod(place, 0o640)
    ready = threading.Event()

    async def serve():
        api = Host(host='127.0.0.1', port=8006)
        for name, number, address in GUESTS:
            network = f'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:{number - 100:02d},ip={address}/24'
            api.add_ct(number, name, node='pve1', status='running', config={'net0': network})
        await api.start(certificate, key)
        ready.set()
        await asyncio.Event().wait()

    threading.Thread(target=lambda: asyncio.run(serve()), daemon=True).start()
    assert ready.wait(PATIENCE)


class Agent:
    """pipam as its unit runs it: root enrols, and a user without privileges does the rest."""

    def __init__(self, programs):
        self.log = open('/run/agent.log', 'w+b')
        run(programs + '/pipam', 'enroll')
        self.process = subprocess.Popen(
            ['setpriv', f'--reuid={AGENT}', f'--regid={AGENT}', '--clear-groups',
             '--inh-caps=+net_bind_service', '--ambient-caps=+net_bind_service',
             programs + '/pipam', 'run'], stderr=self.log, stdout=self.log)

    def stop(self):
        self.process.terminate()
        self.process.wait(PATIENCE)


def on_terminal(words, answers):
    """Runs a program on a terminal; each answer is typed once the text before it was printed.

    Prompts that may be left empty, which end in "[none]: ", are left empty.
    """
    process, terminal = pty.fork()
    if process == 0:
        os.execv(words[0], words)
    text, seen, end = '', 0, time.monotonic() + PATIENCE
    answers = list(answers)
    while time.monotonic() < end:
        if text.endswith('[none]: ') and seen < len(text):
            seen = len(text)
            os.write(terminal, b'\n')
        elif answers and answers[0][0] in text[seen:]:
            prompt, answer = answers.pop(0)
            seen = text.index(prompt, seen) + len(prompt)
            os.write(terminal, answer.encode() + b'\n')
        if not select.select([terminal], [], [], 1)[0]:
            continue
        try:
            part = os.read(terminal, 65536)
        except OSError:
            break
        text += part.decode()
    else:
        os.kill(process, signal.SIGKILL)
    return os.waitstatus_to_exitcode(os.waitpid(process, 0)[1]), text.replace('\r', '')


class Checks:
    """The checks, in their order."""

    def __init__(self, programs):
        self.programs = programs
        self.setup = [programs + '/pipamctl', 'setup']

    def in_script(self, *words):
        result = run_command(self.setup + list(words), ANY_STATUS)
        return result.returncode, result.stdout + result.stderr

    def secrets(self):
        return json.loads(STATE.read_text()).get('secrets', {})

    def a_script_without_yes_changes_nothing(self):
        status, text = self.in_script()
        assert status == 1 and 'add --yes' in text, text
        assert 'pveum role add Pipam --privs Pool.Audit,SDN.Audit,Sys.Audit,VM.Audit,' in text, text
        assert not self.secrets() and not os.path.exists('/etc/pve/pipam'), text

    def without_quorum_nothing_begins(self):
        set_members(quorate=0)
        status, text = self.in_script('--yes')
        set_members(quorate=1)
        assert status == 1 and 'no quorum' in text and not self.secrets(), text

    def a_person_answers_and_a_name_resolves(self):
        status, text = on_terminal(self.setup, [
            ("names [lab-1.internal]: ", ''), ('networks [1 2]: ', str(-2**63)),
            ('networks [1 2]: ', '1'), ('[10.0.5.2]: ', ''),
            ('Listen to them [yes]: ', ''), ('Send notifications [yes]: ', ''),
            ('Serve it [yes]: ', ''), ('certificate [no]: ', ''),
            ('Do this? [Y/n] ', 'yse'), ('Do this? [Y/n] ', '')])
        assert status == 0, text
        assert 'at 10.0.5.2:53 answers: web1.lab-1.internal is 10.0.5.11.' in text, text
        answer = DNS.resolve('web1.lab-1.internal', 'A')
        assert answer == ['10.0.5.11'], answer
        listening = '[listening]\nenabled = true\nask = true\ndevices = true'
        assert listening in pathlib.Path('/etc/pve/pipam/cluster.toml').read_text()
        assert '[notify]\nenabled = true' in pathlib.Path('/etc/pve/pipam/cluster.toml').read_text()
        assert '[web]\nenabled = true' in pathlib.Path('/etc/pve/pipam/cluster.toml').read_text()

    def nobody_sees_the_secret(self):
        secret, = self.secrets().values()
        calls = json.dumps(json.loads(STATE.read_text())['calls'])
        log = pathlib.Path('/run/agent.log').read_text()
        assert secret not in calls + log
        kept = pathlib.Path('/etc/pve/priv/pipam/proxmox-token')
        assert kept.read_text() == f'pipam@pve!cluster={secret}\n'
        for path, owner in ((kept, 0), (pathlib.Path('/var/lib/pipam/proxmox-token'), AGENT)):
            assert (path.stat().st_mode & 0o777, path.stat().st_uid) == (0o600, owner), path

    def a_second_run_does_nothing(self):
        before = self.secrets()
        status, text = self.in_script()
        assert status == 0 and 'Everything is set up already.' in text, text
        assert self.secrets() == before

    def enter_accepts_what_is_new_after_an_upgrade(self):
        path = pathlib.Path('/etc/pve/pipam/cluster.toml')
        listening, web = '[listening]\nenabled = true\nask = true\ndevices = true\n', '[web]\nenabled = true\n'
        before = path.read_text()
        path.write_text(before.replace(listening, '').replace(web, '') + '# Ours.\n')
        # Enter opens no port on hosts that have done without it.
        status, text = on_terminal(self.setup, [
            (prompt, 'y' if 'Serve' in prompt else '')
            for prompt in ('internal]: ', 'networks [1]: ', '[10.0.5.2]: ', 'them [yes]: ',
                           'Serve it [no]: ', 'certificate [no]: ', '[Y/n] ')])
        assert status == 0, text
        assert all(lines in path.read_text() for lines in (listening, web, '# Ours.')), text
        path.write_text(before)

    def what_a_person_wrote_is_changed_after_a_question(self):
        path = pathlib.Path('/etc/pve/pipam/cluster.toml')
        path.write_text('# Ours.\n' + path.read_text() + 'trust = "all"  # for now\n')
        before = path.read_text()
        words = self.setup + ['--network', '10.0.5.0/24', '--network', '10.0.6.0/24']
        status, text = on_terminal(words, [('Do this? [y/N] ', '')])
        assert status == 1 and 'nothing was changed' in text and path.read_text() == before, text
        assert '- networks = ["10.0.5.0/24"]\n' in text, text
        status, text = on_terminal(words, [('Do this? [y/N] ', 'y')])
        assert status == 0, text
        assert path.read_text() == before.replace('.0/24"]', '.0/24", "10.0.6.0/24"]'), text

    def a_new_token_takes_the_place_of_the_old_one(self):
        before = self.secrets()
        status, text = self.in_script('--new-token', '--yes')
        assert status == 0 and 'pveum user token remove pipam@pve cluster' in text, text
        assert self.secrets().keys() == before.keys() and self.secrets() != before

    def what_stands_in_the_way_is_said(self):
        status, text = self.in_script('--network', '10.9.0.0/24', '--yes', '--wait', '20')
        assert status == 2 and 'web1: 10.0.5.11: its network has no domain' in text, text
        assert 'networks, run pipamctl setup again.' in text, text

    def former_names_go_on_after_a_change_of_domain(self):
        before = [DNS.reverse(address) for _, _, address in GUESTS]
        assert all(name.endswith('.lab-1.internal.') for (name,) in before), before
        status, text = self.in_script('--domain', 'example.test', '--yes')
        assert status == 0 and 'web1.example.test is 10.0.5.11' in text, text
        for name, _, address in GUESTS:
            assert DNS.reverse(address) == [f'{name}.example.test.']
            answer = DNS.resolve(f'{name}.lab-1.internal')
            assert answer[-2:] == [f'{name}.example.test.', address], answer

    def a_change_back_makes_them_the_first_again(self):
        status, text = self.in_script('--domain', 'lab-1.internal', '--yes')
        assert status == 0 and 'web1.lab-1.internal is 10.0.5.11' in text, text
        assert DNS.resolve('web1.lab-1.internal') == ['10.0.5.11']

    def names_go_only_where_somebody_agrees(self):
        words = self.setup + ['--domain', 'lab-1.internal', '--network', '10.0.5.0/24']
        prompts = [('Do this? [y/N] ', 'y')]
        status, text = on_terminal(words, prompts + [('Do this? [y/N] ', 'n')])
        assert status == 2 and 'and others, 42 in all' in text, text
        assert DNS.resolve('db1.lab-1.internal') == ['10.0.6.12']

    def run(self):
        for name in ('a_script_without_yes_changes_nothing', 'without_quorum_nothing_begins',
                     'a_person_answers_and_a_name_resolves', 'nobody_sees_the_secret',
                     'a_second_run_does_nothing', 'enter_accepts_what_is_new_after_an_upgrade',
                     'what_a_person_wrote_is_changed_after_a_question',
                     'a_new_token_takes_the_place_of_the_old_one',
                     'former_names_go_on_after_a_change_of_domain',
                     'a_change_back_makes_them_the_first_again',
                     'names_go_only_where_somebody_agrees', 'what_stands_in_the_way_is_said'):
            start = time.monotonic()
            getattr(self, name)()
            print(f'{name.replace("_", " ")} ({time.monotonic() - start:.1f} s)', flush=True)


def main():
    programs = os.path.abspath(sys.argv[1])
    if 'PROXMOX_HOST' not in os.environ:
        os.environ['PROXMOX_HOST'] = '1'
        os.execvp('unshare', ['unshare', '--mount', '--net', '--uts', '--propagation', 'private',
                              sys.executable, __file__, programs, *sys.argv[2:]])
    make_host()
    os.environ.update(PATH=f'{COMMANDS}:{os.environ["PATH"]}', PVEUM_STATE=str(STATE), HOME='/root')
    serve_api()
    agent = Agent(programs)
    try:
        if len(sys.argv) > 2:
            sys.exit(subprocess.run(['bash', '-c', sys.argv[2]], check=False).returncode)
        Checks(programs).run()
    except AssertionError:
        print(re.sub('^', 'agent: ', pathlib.Path('/run/agent.log').read_text(), flags=re.M))
        raise
    finally:
        agent.stop()


if __name__ == '__main__':
    main()
