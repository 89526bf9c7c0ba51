"""The demo's second site: a lone host that is also called pve1, and also has a guest 101."""

import os
import pathlib
import subprocess

from children import free_port
from rig.commands import run_command
from rig.control import Control
from rig.waiting import DEADLINE, wait

CONFIGURATION = """\
data_dir = "{directory}/state"
control.socket = "{directory}/control"
metrics.enabled = false
nameserver.listen = ["127.0.0.1:{port}"]
mapping."attic.example".networks = ["10.0.5.0/24"]

[cluster]
directory = "{directory}/shared"
listen = ["127.0.0.1:{peer_port}"]
node = "pve1"

[proxmox]
url = "{url}"
token_id = "{token}"
token_uuid = "{secret}"
ca_file = "{authority}"
"""


class Attic(Control):
    def __init__(self, directory: pathlib.Path, pipam: pathlib.Path, processes):
        super().__init__(directory / "control", pipam.with_name("pipamctl"))
        self.pipam, self.processes, self.port = pipam, processes, free_port()
        guests = pathlib.Path(__file__).with_suffix(".json")
        api = processes.start_server("a second Proxmox", "fakepve_cluster.py", guests, "--nodes", 1)
        for folder in (directory, directory / "shared", directory / "pipam"):
            folder.mkdir(0o700)
        settings = directory / "pipam/config.toml"
        settings.touch(0o600)
        settings.write_text(
            CONFIGURATION.format(directory=directory, port=self.port, peer_port=free_port(), **api)
        )
        # The demo restarts this agent by itself, and must not touch this computer's services.
        (directory / "systemctl").symlink_to("/bin/true")
        self.environment = os.environ | {"XDG_CONFIG_HOME": str(directory), "PATH": str(directory)}
        self.start()
        wait("the attic's guest", lambda: self.get("/v1/guests")["guests"][0]["names"])

    def start(self) -> None:
        run_command([self.pipam, "enroll"], env=self.environment)
        self.agent = self.processes.start(self.pipam, "run", env=self.environment)

    def join(self, home: Control) -> None:
        token = home.ctl("site", "invite", "attic", "--home", "house")
        print("pve1$ pipamctl site invite attic\nattic$ pipamctl site join - --yes", flush=True)
        joining = self.processes.start(
            *self.command("site", "join", "-", "--yes"),
            env=self.environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        print(token, file=joining.stdin, flush=True)
        wait("the switch", lambda: self.agent.poll() is not None or joining.poll())
        assert not joining.poll(), "site join has failed"
        self.start()
        lines = joining.communicate(timeout=DEADLINE)[0].splitlines()
        assert joining.returncode == 0, lines
        print(*lines[:4], "...\n", sep="\n", flush=True)
