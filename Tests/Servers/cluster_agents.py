"""`pipam run` as processes that are killed, frozen, starved of disk and started again."""

import os
import signal
import subprocess
import threading
import time
import typing
import urllib.request

import cluster_network
from rig.control import Control
from rig.name_server import NameServer

# Far below the defaults of 500 ms and 5 s, so that a round takes seconds.
HEARTBEAT_MILLISECONDS = 100
ELECTION_MILLISECONDS = 1000
# Room for five of the log's segments and the other files.
DISK_OCTETS = 64 << 20
PAGE_OCTETS = os.sysconf('SC_PAGE_SIZE')
# How often agents that ended are started again; systemd would wait for RestartSec, 5 s.
RESTART_SECONDS = 0.3
# For so long after the disk has room again, an agent may still end because it was full.
FULL_SECONDS = 2.0

CONFIGURATION = '''
data_dir = "{directory}/state"
collect_interval = 5
quick_interval = 1
log.level = "debug"
brake = {{ count = 1000000, percent = 100 }}
[proxmox]
url = "{url}"
token_id = "{token}"
fingerprint = "{fingerprint}"
timeout = 5
[cluster]
directory = "{common}"
listen = ["{address}:4553"]
node = "pve{node}"
heartbeat_interval = {heartbeat}
election_timeout = {election}
[nameserver]
listen = ["{address}:5300"]
[control]
socket = "{directory}/s"
[metrics]
listen = "{address}:9553"
[mapping."example.com"]
networks = ["10.0.0.0/16"]
[dns]
reverse_zones = ["10.0.0.0/16"]
'''


class End(typing.NamedTuple):
    """An end of an agent that the test did not cause."""

    moment: float
    status: int
    was_full: bool
    last_words: str


class Agent(Control):
    """One node's agent, started and restarted as systemd would."""

    def __init__(self, node, program, directory, proxmox, common):
        self.node = node
        self.begun = time.monotonic()
        self.program = program
        self.directory = directory / 'n{0}'.format(node)
        super().__init__(self.directory / 's', program + 'ctl')
        self.dns = NameServer(cluster_network.address(node), 5300)
        self.state = self.directory / 'state'
        self.state.mkdir(parents=True)
        cluster_network.run(
            'mount', '-t', 'tmpfs', '-o', 'mode=700,size={0}'.format(DISK_OCTETS), 'tmpfs',
            str(self.state))
        self.configuration = self.directory / 'c.toml'
        self.configuration.write_text(CONFIGURATION.format(
            directory=self.directory, common=common, node=node,
            address=cluster_network.address(node), heartbeat=HEARTBEAT_MILLISECONDS,
            election=ELECTION_MILLISECONDS, **{
                name: proxmox[name] for name in ('url', 'token', 'fingerprint')}))
        self.configuration.chmod(0o600)
        self.environment = {**os.environ, 'PIPAM_PROXMOX_TOKEN_UUID': proxmox['secret']}
        self.lock = threading.RLock()
        self.process = None
        self.is_wanted = False
        self.is_disk_full = False
        self.freed = float('-inf')
        self.last_words = ''
        self.ends = []
        self.processes = []

    @property
    def is_running(self):
        return self.is_wanted

    def metrics(self):
        """The numbers that it gives to Prometheus, by name; those with labels are left out."""
        url = 'http://{0}:9553/metrics'.format(cluster_network.address(self.node))
        with urllib.request.urlopen(url, timeout=10) as answer:
            lines = answer.read().decode().splitlines()
        words = [line.split() for line in lines if line[:1] not in ('', '#') and '{' not in line]
        return {name: float(value) for name, value in words}

    def keep_leader(self):
        """Sets a longer election timeout, so that a stall of the machine causes no election."""
        self.configuration.write_text(self.configuration.read_text().replace(
            'election_timeout = {0}'.format(ELECTION_MILLISECONDS), 'election_timeout = 3000'))

    def enroll(self):
        """Gives the node its place in the cluster's directory."""
        subprocess.run([self.program, 'enroll', '--config', str(self.configuration)], check=True,
                       env=self.environment, capture_output=True, text=True, timeout=60)

    def start(self):
        """Starts it unless it runs."""
        with self.lock:
            self.is_wanted = True
            if self.process and self.process.poll() is None:
                return
            self.process = subprocess.Popen(
                cluster_network.Network.inside(self.node)
                + [self.program, 'run', '--config', str(self.configuration)],
                env=self.environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT)
            self.processes.append(self.process)
            self.logging = threading.Thread(
                target=self._log, args=[self.process.stdout], daemon=True)
            self.logging.start()

    def _log(self, output):
        """Writes the agent's output to a file, with the run's clock in front, as the journal
        would."""
        with output, open(self.directory / 'log', 'ab', buffering=0) as log:
            for line in output:
                self.last_words = line.decode(errors='replace').strip()
                log.write('{0:8.3f} '.format(time.monotonic() - self.begun).encode() + line)

    def supervise(self):
        """Starts it again if it ended by itself."""
        with self.lock:
            if self.is_wanted and self._has_ended():
                self.start()

    def _has_ended(self):
        """Whether the agent has ended by itself; such an end is noted."""
        if not self.process or self.process.poll() is None:
            return False
        # The cause may date from before the disk had room again.
        was_full = self.is_disk_full or time.monotonic() - self.freed < FULL_SECONDS
        self.logging.join(RESTART_SECONDS)
        self.ends.append(
            End(time.monotonic(), self.process.returncode, was_full, self.last_words))
        return True

    def _want_no_more(self):
        """Stops the supervision; returns whether the agent had ended by itself before."""
        is_over = self.is_wanted and self._has_ended()
        self.is_wanted = False
        return is_over

    def crashes(self):
        """The signals that ended its processes, other than those that tests send."""
        numbers = [-(process.poll() or 0) for process in self.processes]
        return [signal.Signals(number).name for number in numbers
                if number > 0 and number not in (signal.SIGKILL, signal.SIGTERM)]

    def signal(self, number):
        """Sends a signal to the program itself, since nsenter replaces itself with it."""
        with self.lock:
            if self.process and self.process.poll() is None:
                self.process.send_signal(number)

    def kill(self):
        """Sends SIGKILL; the agent stays down until it is started."""
        with self.lock:
            self._want_no_more()
            self.signal(signal.SIGKILL)
            self.process.wait()

    def stop(self):
        """Stops the agent as systemd does; returns its exit status."""
        with self.lock:
            if self._want_no_more():
                return 0
            self.signal(signal.SIGTERM)
            try:
                return self.process.wait(30)
            except subprocess.TimeoutExpired:
                self.signal(signal.SIGKILL)
                self.process.wait()
                return 'no end within 30 s'

    def shrink_log(self):
        """Releases the space that the log has reserved, as if on a thin volume: the next page that
        it writes needs a free one. The content of the files stays."""
        for path in self.state.glob('log/wal/*'):
            content = path.read_bytes()
            used = -(-len(content.rstrip(b'\0')) // PAGE_OCTETS) * PAGE_OCTETS
            if used < len(content):
                cluster_network.run('fallocate', '--punch-hole', '--offset', str(used), '--length',
                                    str(len(content) - used), str(path))

    def fill(self):
        """Fills the disk to the last octet."""
        self.is_disk_full = True
        # The agent must not write to a file between its reading and its shrinking.
        self.signal(signal.SIGSTOP)
        self.shrink_log()
        self._fill()
        self.signal(signal.SIGCONT)

    def _fill(self):
        with open(self.state / 'ballast', 'ab', buffering=0) as file:
            for size in (1 << 20, 4096):
                try:
                    while True:
                        file.write(b'\0' * size)
                except OSError:
                    continue

    def free(self):
        """Makes room on the disk again."""
        (self.state / 'ballast').unlink(missing_ok=True)
        self.freed = time.monotonic()
        self.is_disk_full = False
