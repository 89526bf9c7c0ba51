#!/usr/bin/env python3
"""What an administrator does to a Proxmox host in the months after the installation.

The host gets a new certificate, joins a Proxmox cluster, is given NetBox by the shared file, gets
an SDN gateway at its name server's address, and starts with a full disk. The script starts what the
package's units start, on an /etc and a /run of its own. Start it in namespaces of its own, as
cluster_faults.py.
"""

import argparse
import http.server
import json
import os
import pathlib
import shutil
import ssl
import subprocess
import sys
import threading
import uuid

from cluster_history import expect
from cluster_network import run
from rig.control import Control
from rig.errors import TIMED_OUT, WaitTimedOut
from rig.name_server import NameServer
from rig.waiting import wait

ROOT = pathlib.Path(__file__).resolve().parents[3]
PVE = pathlib.Path('/etc/pve')
COPIES = pathlib.Path('/run/pipam-files')
# The copies belong to pve2. Another host must not find its token there.
WITHOUT_COPIES = ('unshare', '--mount', 'sh', '-c',
                  f'mount -t tmpfs tmpfs {COPIES} && exec "$@"', '-')
CONFIGURATION = """
data_dir = "/run/{name}/state"
control.socket = "/run/{name}/s"
metrics.enabled = false
nameserver.listen = ["{address}:53"]
[cluster]
node = "{name}"
listen = ["{address}:8553"]
heartbeat_interval = 100
election_timeout = 1000
"""


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def new_proxmox(name, domain, is_cluster):
    """Makes /etc/pve that of a host, with a domain for its guests."""
    shutil.rmtree(PVE, ignore_errors=True)
    (PVE / 'priv').mkdir(parents=True)
    write(PVE / 'pipam/cluster.toml', f'[mapping."{domain}"]\nnetworks = ["10.0.0.0/24"]\n')
    set_members(name, {'name': 'lab', 'quorate': 1} if is_cluster else None)


def set_members(name, cluster):
    write(PVE / '.members', json.dumps({'nodename': name, 'cluster': cluster}))


class Host(Control):
    """The agent of one host."""

    def __init__(self, program, name, address, settings=''):
        self.program = program
        self.directory = pathlib.Path('/run', name)
        super().__init__(self.directory / 's', program + 'ctl')
        self.state = self.directory / 'state'
        self.state.mkdir(parents=True)
        run('mount', '-t', 'tmpfs', '-o', 'mode=700,size=64m', 'tmpfs', str(self.state))
        run('ip', 'address', 'add', f'{address}/32', 'dev', 'lo')
        self.file = self.directory / 'config.toml'
        write(self.file, CONFIGURATION.format(name=name, address=address) + settings)
        self.process = None

    def enroll(self):
        return subprocess.run([self.program, 'enroll', '--if-shared', '--config', self.file],
                              check=False, capture_output=True, text=True, timeout=60)

    def start(self, *wrapper):
        with open(self.directory / 'log', 'ab') as log:
            self.process = subprocess.Popen(
                [*wrapper, self.program, 'run', '--config', self.file], stdout=log, stderr=log)

    def problems(self):
        """Its problems and notices, by their codes."""
        answer = self.get('/v1/status')
        return {problem['code']: problem for problem in answer['problems'] + answer['notices']}


class WebServer(http.server.HTTPServer):
    """pveproxy, as far as TLS goes. `is_asked`: a client has accepted its present certificate."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):  # noqa: N802
            self.server.is_asked = self.connection.context is self.server.context
            self.send_error(503)

        def log_message(self, *_):
            pass

    def __init__(self):
        super().__init__(('127.0.0.1', 8006), self.Handler)
        self.renew()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def renew(self):
        (PVE / 'local').mkdir(exist_ok=True)
        files = [str(PVE / f'local/pveproxy-ssl.{ending}') for ending in ('pem', 'key')]
        run('openssl', 'req', '-x509', '-newkey', 'ed25519', '-nodes', '-subj', '/CN=pve2.example',
            '-out', files[0], '-keyout', files[1])
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*files)
        self.context, self.is_asked = context, False

    def get_request(self):
        plain, client = self.socket.accept()
        return self.context.wrap_socket(plain, server_side=True), client


def a_new_certificate_is_followed(host):
    server = WebServer()
    write(PVE / 'priv/pipam/proxmox-token', f'pipam@pve!cluster={uuid.uuid4()}')
    wait('the first certificate is accepted', lambda: server.is_asked)
    server.renew()
    wait('the next one is accepted', lambda: server.is_asked)
    expect('no pin is advised', 'pin ' not in json.dumps(host.problems()), host.problems())


def missing_files_put_nothing_aside(host, cluster):
    shutil.rmtree(PVE)
    set_members('pve2', {'name': 'lab', 'quorate': 0})
    host.enroll()
    shutil.copytree(cluster / 'priv', PVE / 'priv')
    host.enroll()
    expect('the state stays without a quorum', not (host.state / 'former').exists(), '')
    expect('the agent goes on', host.process.poll() is None, '')


def the_host_joins_a_cluster(host, cluster):
    shutil.copytree(cluster / 'pipam', PVE / 'pipam')
    set_members('pve2', {'name': 'lab', 'quorate': 1})
    wait('the agent ends', lambda: host.process.poll() == 1)
    done = host.enroll()
    expect('the old state is put aside', done.returncode == 0 and 'aside' in done.stdout, done)
    host.start()
    wait('it is a member', lambda: 'pve1' in host.ctl('cluster', 'members'))
    notice = wait('its records are named', lambda: host.problems()['records_left_behind'])
    expect('the notice names one', 'nas.own.example' in notice['message'], notice)
    folder, = (host.state / 'former').iterdir()
    # The status is 2, since the backup's settings differ from the cluster's.
    wait('the backup has the record', lambda: 1 == host.ask(
        'restore', '--dry-run', folder / 'pipam.backup', status=2)['records'])
    (folder / 'records.txt').unlink()
    wait('the notice ends', lambda: 'records_left_behind' not in host.problems())


def a_provider_is_written_once(host):
    write(PVE / 'priv/pipam/netbox-token', 'a' * 40)
    (PVE / 'priv/pipam/netbox-token').chmod(0o600)
    with open(PVE / 'pipam/cluster.toml', 'a') as file:
        file.write('[ipam.netbox]\nurl = "http://127.0.0.1:8491"\ncluster = "lab"\n')
    # The other host reads no shared file.
    problem = wait('the hosts differ', lambda: host.problems()['providers_differ'])
    expect('the key is named', 'ipam.netbox' in problem['message'], problem)
    wait('the secret is copied', (COPIES / 'netbox-token').exists)
    expect('no key is copied', not list(COPIES.glob('*.key')), list(COPIES.iterdir()))
    host.enroll()
    expect('the secret is kept for a start', (host.state / 'secrets/netbox-token').exists(), '')


def an_sdn_gateway_is_named(host):
    write(pathlib.Path('/etc/dnsmasq.d/lab/10-vnet1.conf'),
          'dhcp-option=tag:lab-10.0.0.0-24,option:router,10.0.0.12\ninterface=vnet1\n')
    problem = wait('it is found', lambda: host.problems()['sdn_gateway_taken'])
    expect('the unit is named', 'dnsmasq@lab' in problem['message'], problem)


def a_full_disk_holds_up_no_start(host):
    host.process.terminate()
    host.process.wait()
    # So that enrolment has something to write.
    host.file.write_text(host.file.read_text().replace(':8553', ':8554'))
    subprocess.run(['cp', '/dev/zero', host.state / 'ballast'], check=False, capture_output=True)
    done = host.enroll()
    expect('enrolment is put off', done.returncode == 0 and 'No space' in done.stderr, done)
    host.start()
    wait('DNS is answered', lambda: NameServer('10.0.0.12').resolve('lab.example', 'SOA'))


def carry_out(program):
    run('mount', '-t', 'tmpfs', '-o', 'mode=755', 'tmpfs', '/run')
    run('cp', '-a', '/etc', '/run/etc')
    run('mount', '--bind', '/run/etc', '/etc')
    run('ip', 'link', 'set', 'lo', 'up')
    pathlib.Path('/etc/hosts').unlink(missing_ok=True)
    write(pathlib.Path('/etc/hosts'), '127.0.0.1 localhost\n')

    new_proxmox('pve1', 'lab.example', is_cluster=True)
    first = Host(program, 'pve1', '10.0.0.11',
                 'settings_file = ""\ndirectory = "/etc/pve/priv/pipam"\n'
                 + (PVE / 'pipam/cluster.toml').read_text())
    first.enroll()
    cluster = shutil.move(PVE, pathlib.Path('/run/cluster'))

    new_proxmox('pve2', 'own.example', is_cluster=False)
    host = Host(program, 'pve2', '10.0.0.12')
    COPIES.mkdir()
    subprocess.Popen(['sh', ROOT / 'systemd/copy-files'],
                     env=dict(os.environ, RUNTIME_DIRECTORY=str(COPIES)))
    host.enroll()
    host.start()
    wait('a record is added', lambda: host.ctl(
        'record', 'add', 'nas.own.example', 'A', '10.0.0.5'))

    a_new_certificate_is_followed(host)
    missing_files_put_nothing_aside(host, cluster)
    first.start(*WITHOUT_COPIES)
    the_host_joins_a_cluster(host, cluster)
    a_provider_is_written_once(host)
    an_sdn_gateway_is_named(host)
    a_full_disk_holds_up_no_start(host)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--program', required=True)
    try:
        carry_out(os.path.abspath(parser.parse_args().program))
    except Exception as error:
        for log in pathlib.Path('/run').glob('pve?/log'):
            print(log.read_text()[-3000:], file=sys.stderr)
        if not isinstance(error, WaitTimedOut):
            raise
        print(error, file=sys.stderr)
        sys.exit(TIMED_OUT)


if __name__ == '__main__':
    main()
