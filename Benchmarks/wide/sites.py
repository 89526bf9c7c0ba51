"""A site is one version of the programs before a simulated Proxmox cluster of one size."""

import concurrent.futures
import contextlib
import os
import pathlib
import shlex
import signal
import subprocess
import tempfile

import isolation
import page_lab
from children import die_with_parent, free_port, stop
from meter import Usage
from rig.commands import Status, expect_outcome
from rig.control import Control
from rig.errors import Broken
from rig.waiting import wait
from versions import Version

HERE = pathlib.Path(__file__).resolve().parent
STOP_SECONDS = 30
GUESTS_PER_NETWORK = 200

# Proxmox is polled as seldom as the settings allow, so that no poll falls into a measurement.
CONFIGURATION = """\
data_dir = "{folder}/state"
collect_interval = 86400
quick_interval = 3600
agent_interval = 86400
[control]
socket = "{folder}/control"
[metrics]
enabled = false
[nameserver]
listen = ["127.0.0.1:{dns_port}"]
[nameserver.transfer]
allow = ["127.0.0.1"]
[cluster]
node = "{name}"
listen = ["127.0.0.1:{peer_port}"]
[proxmox]
url = "{url}"
token_id = "{token}"
token_uuid = "{secret}"
fingerprint = "{fingerprint}"
[web]
enabled = true
listen = "127.0.0.1:{web_port}"
socket = "{folder}/web.sock"
[mapping."lab.example"]
networks = ["10.0.0.0/8"]
[network.lan]
prefix = "10.0.0.0/14"
ranges = ["10.0.0.10-10.3.255.250"]
probe = false
[network.pool]
prefix = "10.128.0.0/14"
probe = false
"""


class Host(Control):
    """An agent with its files."""

    def __init__(self, site: "Site", name: str, folder: pathlib.Path):
        self.site, self.name, self.folder = site, name, folder
        super().__init__(folder / "control", site.version.folder / "pipamctl")
        self.dns_port, self.web_port = free_port(), free_port()
        self.configuration = folder / "etc/pipam/config.toml"
        self.configuration.parent.mkdir(parents=True)
        self.agent: subprocess.Popen | None = None
        self.environment = {
            "XDG_CONFIG_HOME": str(folder / "etc"),
            "PIPAM_SOCKET": str(self.control_socket),
        }
        self.configuration.touch(0o600)
        self.configuration.write_text(
            CONFIGURATION.format(peer_port=free_port(), **vars(self), **site.proxmox.facts)
        )

    @property
    def is_running(self) -> bool:
        return self.agent is not None

    def spawn(self, *words: object) -> subprocess.Popen:
        """Starts pipam, which ends with the site at the latest."""
        with open(self.folder / "log", "ab") as log:
            process = subprocess.Popen(
                [*self.site.entrance, self.site.version.folder / "pipam", *words],
                env=os.environ | self.environment,
                stdout=log,
                stderr=log,
                preexec_fn=die_with_parent,
            )
        self.site.cleanup.callback(stop, process, STOP_SECONDS)
        return process

    def start(self) -> None:
        self.agent = self.spawn("run")

    def stop(self) -> None:
        stop(self.agent, STOP_SECONDS)
        self.agent = None

    def reload(self, settings: str) -> None:
        self.configuration.write_text(settings)
        self.agent.send_signal(signal.SIGHUP)

    def check(self) -> None:
        """Raises an error if the agent has ended by itself."""
        if self.agent.poll() is not None:
            log = (self.folder / "log").read_text()[-2000:]
            raise Broken(f"{self.name} has ended with {self.agent.returncode}:\n{log}")

    def wait_for_leader(self) -> None:
        wait("a leader", lambda: self.check() or self.get("/v1/cluster").get("leader"))


class Site:
    """Has the host pve1 from the start. `values` fill the placeholders of recipes."""

    def __init__(self, version: Version, size: int, guests: int | None = None):
        self.version, self.size = version, size
        self.cleanup = contextlib.ExitStack()
        self.folder = pathlib.Path(
            self.cleanup.enter_context(tempfile.TemporaryDirectory(prefix="pipam-wide-"))
        )
        # It lasts as long as the site, since a child is killed when the thread that made it ends.
        self.thread = concurrent.futures.ThreadPoolExecutor(1)
        self.cleanup.callback(self.thread.shutdown, wait=False)
        # The words before each command of the programs.
        self.entrance: list = []
        self.proxmox = self.serve(
            HERE.parent / "scale/proxmox.py", size if guests is None else guests, GUESTS_PER_NETWORK
        )
        self.hosts: dict[str, Host] = {}
        self.page_server: subprocess.Popen | None = None
        self.main = self.add_host("pve1")
        if isolation.is_entered():
            self.entrance = isolation.own_etc(self.main.folder / "etc", self.cleanup)
            self.main.environment["XDG_CONFIG_HOME"] = "/etc"
        self.launcher = self.serve(HERE / "launcher.py", *self.entrance)
        self.values = {"folder": self.folder, "dns": f"127.0.0.1:{self.main.dns_port}", "n": 0}

    def __str__(self) -> str:
        return f"{self.version} at {self.size:,}"

    def __enter__(self) -> "Site":
        return self

    def __exit__(self, *_) -> None:
        self.cleanup.close()

    def serve(self, script: pathlib.Path, *words: object) -> page_lab.Server:
        server = page_lab.Server(script, *words)
        self.cleanup.callback(server.end)
        return server

    def add_host(self, name: str) -> Host:
        """A host that was never started. It takes the place of an earlier one of that name."""
        self.hosts[name] = Host(self, name, pathlib.Path(tempfile.mkdtemp(dir=self.folder)))
        return self.hosts[name]

    def agents(self) -> list[int]:
        running = [host for host in self.hosts.values() if host.is_running]
        for host in running:
            host.check()
        return [host.agent.pid for host in running]

    def write(self, name: str, text: str) -> pathlib.Path:
        file = self.folder / name
        file.touch(0o600)
        file.write_text(text)
        return file

    def run(self, line: str, host: str = "pve1", status: Status = 0) -> Usage:
        """Runs pipam or pipamctl, which has to end with this status. `output` has what it said."""
        command, _, source = line.partition(" < ")
        program, *words = shlex.split(command)
        errors = self.folder / "errors"
        done = self.launcher.do(
            "run",
            words=[str(self.version.folder / program), *words],
            environment=self.hosts[host].environment,
            source=source or os.devnull,
            output=str(self.folder / "output"),
            errors=str(errors),
        )
        with open(self.folder / "output", errors="replace") as output:
            expect_outcome(line, done["status"], output.read(2000) + errors.read_text(), status)
        return Usage(done["ms"], done["mib"])

    @property
    def output(self) -> str:
        """What the last command has printed."""
        return (self.folder / "output").read_text()
