#!/usr/bin/env python3
"""Guests in live VLANs of a host's bridges get these at a real NetBox, of several with the number.

    Tests/NetBox/server .build/servers/bin/python Tests/Scenarios/ipam/netbox_vlans.py \\
        --programs .build/debug

The bridges are in user-mode Linux (Tests/Layouts). What pipam-observer reports there is recorded
and played to an agent here. Prints a line for each check; the status is 1 if one fails.
"""

import argparse
import base64
import json
import os
import pathlib
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import time

HERE = pathlib.Path(__file__).resolve().parent

CONFIGURATION = '''
data_dir = "{directory}/state"
observer_socket = "{directory}/observer"
[cluster]
listen = "127.0.0.1:{ports[0]}"
[control]
socket = "{directory}/control"
[metrics]
enabled = false
[nameserver]
listen = ["127.0.0.1:{ports[1]}"]
[mapping."lab.example"]
networks = ["10.20.0.0/16"]
[ipam.netbox]
url = "{url}"
token = "{token}"
cluster = "pve1"
insecure = true
auto_approve = true
delay = 0
'''
# By number: the bridge, the VLAN in the configuration, and the VLAN in which the container is.
GUESTS = {101: ('vmbr0', 50, 50), 102: ('vmbr0', 50, 60), 103: ('vmbr0', None, 70),
          104: ('vmbr0', 50, None), 105: ('vmbr1', None, 80)}


def write_files(directory):
    """Writes the containers' configuration files."""
    folder = directory / 'etc/pve/nodes/pve1/lxc'
    folder.mkdir(parents=True)
    for number, (bridge, tag, _) in GUESTS.items():
        (folder / '{0}.conf'.format(number)).write_text(
            'hostname: ct{0}\nnet0: name=eth0,bridge={1},hwaddr=BC:24:11:00:00:{0:02X}'
            ',ip=10.20.0.{0}/16{2}\n'.format(
                number, bridge, ',tag={0}'.format(tag) if tag else ''))
    ids = {number: {'node': 'pve1', 'type': 'lxc', 'version': number} for number in GUESTS}
    for name, content in {'vmlist': {'version': 1, 'ids': ids}, 'members': {'nodename': 'pve1'},
                          'version': {'starttime': 1, 'vmlist': 1}}.items():
        (directory / 'etc/pve' / ('.' + name)).write_text(json.dumps(content))


# In user-mode Linux

def listen(stream, seconds):
    """Prints, in base64, what the observer sends within so many seconds."""
    ends, told = time.monotonic() + seconds, b''
    while time.monotonic() < ends:
        try:
            told += stream.recv(65536)
        except TimeoutError:
            pass
    text = base64.b64encode(told).decode()
    for start in range(0, len(text), 500):
        print('stream:' + text[start:start + 500])
    print('part:', flush=True)


def be_host(observer, directory):
    """Runs as the first process: makes a bridge with VLANs, one on a VLAN of a card, and
    containers."""
    sys.path.insert(0, str(HERE.parents[1] / 'Layouts'))
    import layouts
    for kind, path in [('proc', '/proc'), ('sysfs', '/sys'), ('tmpfs', '/run')]:
        os.system('/bin/mount -t {0} {0} {1}'.format(kind, path))
    os.environ['PATH'] = '/usr/sbin:/usr/bin:/sbin:/bin'
    try:
        layouts.load_modules()
        host = layouts.Host()
        host.card('eno1'), host.card('eno2')
        host.bridge('vmbr0', 'eno1', aware=True)
        host.vlan('eno2.80', 'eno2', 80)
        host.bridge('vmbr1', 'eno2.80')
        for number, (bridge, _, vlan) in GUESTS.items():
            host.plug('veth{0}i0'.format(number), bridge, tag=vlan if bridge == 'vmbr0' else None)
        subprocess.Popen([observer, '--root', directory, '--socket', '/run/observer'])
        with socket.socket(socket.AF_UNIX) as stream:
            while stream.connect_ex('/run/observer'):
                time.sleep(0.1)
            stream.settimeout(1)
            listen(stream, 8)
            layouts.do('bridge vlan del dev veth101i0 vid 1-4094',
                       'bridge vlan add dev veth101i0 vid 60 pvid untagged')
            listen(stream, 8)
    except Exception as error:
        print('part: {0!r}'.format(error))
    finally:
        sys.stdout.flush()
        os.system('/sbin/poweroff -f -f')


# Outside user-mode Linux

def record(observer, directory):
    """Records two parts of a stream: as it is, and after a container moved to another VLAN."""
    console = subprocess.run(
        ['linux.uml', 'mem=256M', 'rootfstype=hostfs', 'rootflags=/', 'ro', 'quiet', 'con=null',
         'con0=null,fd:1', 'init=' + sys.executable, '--', __file__, '--inside', str(observer),
         str(directory)], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT, text=True, errors='replace', timeout=900).stdout
    parts, text = [], ''
    for line in console.splitlines():
        if line.startswith('stream:'):
            text += line[7:].strip()
        elif line.startswith('part:'):
            parts, text = parts + [base64.b64decode(text)], ''
    if len(parts) != 2 or not parts[0]:
        sys.exit('no host was seen in user-mode Linux: ' + console[-2000:])
    return parts


class Player:
    """Plays pipam-observer's frames at its socket, and says every few seconds that it still
    looks."""

    def __init__(self, path, parts):
        self.parts, self.moved = [self.frames(part) for part in parts], threading.Event()
        self.server = socket.socket(socket.AF_UNIX)
        self.server.bind(str(path))
        self.server.listen()
        threading.Thread(target=self.serve, daemon=True).start()

    @staticmethod
    def frames(octets):
        """(kind, content) of each; kind 6 says that the observer still looks."""
        found = []
        while octets:
            length, _, kind = struct.unpack('=IIB', octets[:9])
            found.append((kind, octets[9:length]))
            octets = octets[length:]
        return found

    def serve(self):
        """Serves one agent after the other."""
        while True:
            stream, _ = self.server.accept()
            number, waiting = 0, list(self.parts[0])
            has_moved = False
            try:
                while True:
                    for kind, content in waiting:
                        head = struct.pack('=IIB', 9 + len(content), number, kind)
                        stream.sendall(head + content)
                        number += 1
                    waiting = [(6, struct.pack('=I', 0))]
                    if self.moved.wait(5) and not has_moved:
                        has_moved, waiting = True, self.parts[1]
                    elif has_moved:
                        time.sleep(5)
            except OSError:
                pass  # the agent went


def fill(netbox):
    """VLANs of the same numbers for two sites and two clusters; returns ours, by number."""
    ask, wanted = netbox.ask, {}
    kind = ask('POST', 'virtualization/cluster-types/', {'name': 'By hand', 'slug': 'by-hand'})
    for name in ('pve2', 'pve1'):
        site = ask('POST', 'dcim/sites/', {'name': name, 'slug': name})['id']
        cluster = ask('POST', 'virtualization/clusters/', {
            'name': name, 'type': kind['id'], 'scope_type': 'dcim.site', 'scope_id': site})['id']
        group = ask('POST', 'ipam/vlan-groups/', {
            'name': name, 'slug': name, 'scope_type': 'virtualization.cluster',
            'scope_id': cluster})['id']
        # VLAN 60 exists twice: the cluster's own counts before its site's.
        for number, place in [(60, {'site': site}), (70, {'site': site}), (80, {'site': site}),
                              (50, {'group': group}), (60, {'group': group})]:
            wanted[number] = ask('POST', 'ipam/vlans/', {
                'vid': number, 'name': 'lan{0}'.format(number), **place})['id']
    return wanted


def compare(netbox, wanted, text, vlans):
    """Waits until guests have the right VLANs; prints the outcome, and returns whether it
    failed."""
    from rig.waiting import wait
    right = {'ct{0}'.format(number): wanted.get(vlan) for number, vlan in vlans.items()}

    def shown():
        return {row['virtual_machine']['name']: (row['untagged_vlan'] or {}).get('id')
                for row in netbox.rows('virtualization/interfaces/')}
    try:
        wait(text, lambda: shown() == right, 120)
    except TimeoutError:
        print('FAILED {0}: {1}, not {2}'.format(text, shown(), right))
        return True
    print('ok     {0}: {1}'.format(text, ', '.join(
        '{0} in {1}'.format(*pair) for pair in vlans.items())), flush=True)
    return False


def main():
    """Exits with 0 if all checks succeed."""
    from netbox_lab import NetBox, free_port
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--programs', required=True)
    programs = pathlib.Path(parser.parse_args().programs).resolve()
    url, token = os.environ['PIPAM_NETBOX_TEST'].split()
    netbox = NetBox(url, token)
    with tempfile.TemporaryDirectory(prefix='nbv') as folder:
        directory = pathlib.Path(folder)
        write_files(directory)
        player = Player(
            directory / 'observer', record(programs / 'pipam-observer', directory))
        wanted = fill(netbox)
        configuration, admin = directory / 'c.toml', directory / 'admin'
        for path, text in [(admin, token), (configuration, CONFIGURATION.format(
                directory=folder, url=url, token=token, ports=[free_port(), free_port()]))]:
            path.touch(0o600)
            path.write_text(text)
        subprocess.run([programs / 'pipam', 'setup', 'netbox', '--yes', '--config', configuration,
                        '--admin-token-file', admin], check=True, stdout=subprocess.DEVNULL)
        with open(directory / 'log', 'wb') as log:
            agent = subprocess.Popen(
                [programs / 'pipam', 'run', '--config', configuration], stderr=log)
        try:
            live = {number: vlan for number, (_, _, vlan) in GUESTS.items()}
            has_failed = compare(netbox, wanted, 'each guest has its live VLAN', live)
            player.moved.set()
            has_failed |= compare(
                netbox, wanted, 'one that moved has the other', {**live, 101: 60})
        finally:
            agent.kill()
            agent.wait()
        if has_failed:
            print((directory / 'log').read_text()[-4000:], file=sys.stderr)
    sys.exit(has_failed)


if __name__ == '__main__':
    if sys.argv[1:2] == ['--inside']:
        # The kernel appends words of its own to the arguments.
        be_host(*sys.argv[2:4])
    main()
