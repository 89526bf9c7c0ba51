"""Proxmox hosts without an API: bridges and guests in network namespaces, files like those below
/etc/pve, and the programs that read both.

Everything is made inside of namespaces that `enter` makes, so that nothing is left behind on the
machine and nothing of it is touched.
"""

import json
import os
import pathlib
import signal
import subprocess
import sys
import threading
import time

from rig.control import Control, is_wanted
from rig.name_server import NameServer
from rig.waiting import DEADLINE

PORT = 5300
# The name server of a lone host.
LOCAL = NameServer('127.0.0.1', PORT)
PROGRAMS = pathlib.Path(os.environ.get(
    'PIPAM_PROGRAMS', pathlib.Path(__file__).resolve().parents[2] / '.build/release'))
NAMESPACES = '/run/netns'
FOLDERS = {'qemu': 'qemu-server', 'lxc': 'lxc'}
GROUPS = {'qemu': 'qemu.slice/{0}.scope', 'lxc': 'lxc/{0}'}


def enter():
    """Starts the program again in namespaces of its own, which nobody else sees and which end with
    it."""
    if os.environ.get('HOST_LAB') != 'inside':
        if os.geteuid() != 0:
            sys.exit('needs root, to make network namespaces')
        os.environ['HOST_LAB'] = 'inside'
        os.execvp('unshare', [
            'unshare', '--net', '--mount', '--propagation', 'private', '--pid', '--fork',
            '--kill-child', '--mount-proc', sys.executable, *sys.argv])
    # Swift's test runner passes on its blocked signals, and programs would not end at SIGTERM.
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    os.makedirs(NAMESPACES, exist_ok=True)
    subprocess.run(['mount', '-t', 'tmpfs', 'tmpfs', NAMESPACES], check=True)
    ip('link set lo up')


def ip(*lines, inside=None):
    """Runs commands of ip(8) in one process."""
    place = ['-n', inside] if inside else []
    done = subprocess.run(['ip', *place, '-batch', '-'], input='\n'.join(lines) + '\n', text=True,
                          capture_output=True, check=False)
    if done.returncode != 0:
        raise RuntimeError('ip {0}: {1}: {2}'.format(place, lines, done.stderr.strip()))


def mac(vmid, number=0):
    """The hardware address of a guest's interface."""
    return 'bc:24:{0:02x}:{1:02x}:{2:02x}:{3:02x}'.format(
        number, vmid >> 16 & 255, vmid >> 8 & 255, vmid & 255)


class Watcher:
    """Asks for names over and over, and keeps the answers that were not allowed."""

    def __init__(self, servers, pause=0.001, port=PORT):
        self.servers, self.pause, self.port = servers, pause, port
        # By name, the answers that are right at the moment.
        self.allowed = {}
        self.wrong = []
        self.asked = 0
        self.is_over = False
        self.threads = [threading.Thread(target=self._watch, args=[server], daemon=True)
                        for server in servers]
        for thread in self.threads:
            thread.start()

    def _watch(self, server):
        while not self.is_over:
            for name in list(self.allowed):
                before = self.allowed[name]
                # On a busy machine an answer may be late; one that never comes is wrong.
                try:
                    answer = NameServer(server, self.port).resolve(name)
                except Exception as error:  # a watcher that dies unseen proves nothing
                    answer = repr(error)
                # What is allowed may change while the answer is on its way.
                if answer not in before and answer not in self.allowed[name]:
                    self.wrong.append('{0} answered {1} for {2}, not one of {3}'.format(
                        server, answer, name, before))
                self.asked += 1
            time.sleep(self.pause)

    def end(self):
        self.is_over = True
        for thread in self.threads:
            thread.join()


class Files:
    """A host's copy of /etc/pve, as pmxcfs shows it."""

    def __init__(self, root, node):
        self.root, self.node = root / 'etc/pve', node
        self.guests = {}
        self.version = 0
        self.start = 1
        self.quorate = None
        self.root.mkdir(parents=True)

    def path(self, vmid, kind, node):
        return self.root / 'nodes' / node / FOLDERS[kind] / '{0}.conf'.format(vmid)

    def write(self, path, text):
        """Writes a new file and moves it into place, so that nobody reads half of it."""
        path.parent.mkdir(parents=True, exist_ok=True)
        new = path.with_name(path.name + '.tmp')
        new.write_text(text)
        new.replace(path)

    def put(self, vmid, kind, text, node=None):
        """Adds a guest or changes its configuration; `tell` has to follow."""
        self.version += 1
        node = node or self.node
        self.guests[vmid] = {'node': node, 'type': kind, 'version': self.version}
        self.write(self.path(vmid, kind, node), text)

    def move(self, vmid, node):
        """Moves a guest to another host; `tell` has to follow."""
        guest = self.guests[vmid]
        old = self.path(vmid, guest['type'], guest['node'])
        new = self.path(vmid, guest['type'], node)
        new.parent.mkdir(parents=True, exist_ok=True)
        self.version += 1
        self.guests[vmid] = dict(guest, node=node, version=self.version)
        old.rename(new)

    def remove(self, vmid):
        """Destroys a guest; `tell` has to follow."""
        guest = self.guests.pop(vmid)
        self.version += 1
        self.path(vmid, guest['type'], guest['node']).unlink()

    def tell(self):
        """Updates the lists of members and guests, and last the counters that announce changes."""
        members = {'nodename': self.node, 'version': 0 if self.quorate is None else 2}
        if self.quorate is not None:
            members['cluster'] = {
                'name': 'lab', 'version': 2, 'nodes': 2, 'quorate': self.quorate}
        self.write(self.root / '.members', json.dumps(members))
        listed = {'ids': self.guests} if self.guests else {}
        self.write(self.root / '.vmlist', json.dumps({'version': self.version, **listed}))
        self.write(self.root / '.version', json.dumps({
            'starttime': self.start, 'clinfo': self.quorate or 0, 'vmlist': self.version}))


class Host(Control):
    """A Proxmox host: its bridges, guests, files and programs."""

    # Added to a VMID in the names of namespaces and in hardware addresses, since another Proxmox
    # installation may have the same VMID.
    vmid_offset = 0

    def __init__(self, name, directory, namespace=None):
        super().__init__(directory / 'control', PROGRAMS / 'pipamctl')
        self.name, self.directory, self.namespace = name, directory, namespace
        directory.mkdir(exist_ok=True)
        self.files = Files(directory, name)
        self.configuration = directory / 'config.toml'
        self.observer = self.agent = None

    @property
    def is_running(self):
        return is_wanted(self.agent)

    def ip(self, *lines):
        ip(*lines, inside=self.namespace)

    def bridge(self, name, uplink):
        """Makes a bridge. Its uplink stands for a network card: the other end of its pair is
        unused."""
        ip('netns add {0}'.format(self.name + uplink))
        self.ip('link add {0} type bridge forward_delay 0'.format(name),
                'link set {0} up'.format(name),
                'link add {0} type veth peer name out netns {1}'.format(
                    uplink, self.name + uplink),
                'link set {0} master {1} up'.format(uplink, name))

    # Guests

    def set_processes(self, vmid, kind, is_running):
        group = self.directory / 'sys/fs/cgroup' / GROUPS[kind].format(vmid)
        group.mkdir(parents=True, exist_ok=True)
        (group / 'cgroup.events').write_text('populated {0}\n'.format(int(is_running)))

    def start_container(self, vmid, bridge, *addresses):
        """Starts a container, in a namespace that is called ct and its number."""
        name = 'ct{0}'.format(vmid + self.vmid_offset)
        ip('netns add ' + name)
        self.set_processes(vmid, 'lxc', True)
        self.plug_in(vmid, 0, bridge)
        ip('link set lo up', 'link set eth0 up',
           *('address add {0} dev eth0'.format(address) for address in addresses), inside=name)

    def plug_in(self, vmid, number, bridge):
        """Gives a container an interface."""
        link, unique = 'veth{0}i{1}'.format(vmid, number), vmid + self.vmid_offset
        self.ip('link add {0} type veth peer name eth{1} address {2} netns ct{3}'.format(
                    link, number, mac(unique, number), unique),
                'link set {0} master {1} up'.format(link, bridge))

    def stop_container(self, vmid):
        """Stops a container as LXC does: the processes end, then the interface goes."""
        self.set_processes(vmid, 'lxc', False)
        self.ip('link delete veth{0}i0'.format(vmid))
        ip('netns delete ct{0}'.format(vmid + self.vmid_offset))

    def start_machine(self, vmid, bridge):
        """Starts a machine as Proxmox does: the interface exists before it is on its bridge."""
        link = 'tap{0}i0'.format(vmid)
        self.ip('tuntap add {0} mode tap'.format(link), 'link set {0} up'.format(link))
        self.set_processes(vmid, 'qemu', True)
        self.ip('link set {0} master {1}'.format(link, bridge))

    def stop_machine(self, vmid):
        link = 'tap{0}i0'.format(vmid)
        self.ip('link set {0} nomaster'.format(link), 'link set {0} down'.format(link))
        self.set_processes(vmid, 'qemu', False)
        self.ip('tuntap delete {0} mode tap'.format(link))

    # Programs

    def start(self, program, *words):
        """Starts a program, whose log lies in the host's directory."""
        place = ['nsenter', '--net={0}/{1}'.format(NAMESPACES, self.namespace), '--']
        with open(self.directory / (program + '.log'), 'ab') as log:
            return subprocess.Popen(
                [*(place if self.namespace else []), PROGRAMS / program, *words],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def start_observer(self):
        self.observer = self.start(
            'pipam-observer', '--root', self.directory, '--socket', self.directory / 'observer')

    def configure(self, text):
        self.configuration.touch(0o600)
        self.configuration.write_text(
            'data_dir = "{0}/state"\nobserver_socket = "{0}/observer"\n'
            'control.socket = "{0}/control"\nmetrics.enabled = false\n{1}'.format(
                self.directory, text))

    def start_agent(self):
        self.agent = self.start('pipam', 'run', '--config', self.configuration)

    def enroll(self):
        subprocess.run([PROGRAMS / 'pipam', 'enroll', '--config', self.configuration],
                       check=True, capture_output=True, timeout=DEADLINE)

    def guest(self, vmid):
        """A guest as the cluster knows it."""
        return self.get('/v1/guests/{0}'.format(vmid))

    def log(self):
        return (self.directory / 'pipam.log').read_text()


def end(process, number=signal.SIGTERM):
    """Ends a program that was started here."""
    if process and process.poll() is None:
        process.send_signal(number)
        process.wait(timeout=30)
