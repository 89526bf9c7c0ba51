"""Today's agent on an archive of Tests/Released, with no Proxmox to ask."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tarfile
import tempfile
import time
import tomllib

from children import stop
from fake_clock import FAKETIME
from page_lab import PROGRAMS
from rig.control import Control
from rig.name_server import NameServer
from rig.waiting import DEADLINE, wait


class ReleasedAgent(Control):
    """Runs on one data directory of the archive, or on a new one, at the archive's own ports.

    Its clock shows the hour after the archive was made, so that the same has expired in every run.
    A state that has a `time` of its own in expected.json gets that.
    """

    # The folder of the programs that it runs.
    programs = PROGRAMS

    def __init__(self, archive: pathlib.Path, state: str | None, configuration: str):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="pipam-released-"))
        super().__init__(self.folder / "control.sock", PROGRAMS / "pipamctl")
        with tarfile.open(archive) as files:
            files.extractall(self.folder)
            made = max(file.mtime for file in files)
        self.expected = json.loads((self.folder / "expected.json").read_text())
        own = self.expected.get(configuration.removesuffix(".toml"), {})
        self.offset = int(own.get("time", made + 3600) - time.time())
        self.configuration = self.folder / configuration
        text = self.configuration.read_text()
        former = os.path.dirname(tomllib.loads(text)["data_dir"])
        text = text.replace(f"{former}/state", f"{former}/{state or 'new'}")
        text = re.sub("ca_file = .*\n", "", text.replace(former, str(self.folder)))
        self.configuration.write_text(text)
        self.settings = tomllib.loads(text)
        port = int(self.settings["nameserver"]["listen"][0].rpartition(":")[2])
        self.dns = NameServer("127.0.0.1", port, tries=3)
        for server in ("netbox", "phpipam"):
            shutil.copy(self.folder / "token", self.folder / f"{server}-token")

    def connect(self, provider: str, url: str, token: str) -> None:
        """Leads an IPAM server of the settings to one that runs. Call it before the start."""
        former = self.settings["ipam"][provider]["url"]
        self.configuration.write_text(self.configuration.read_text().replace(former, url))
        (self.folder / f"{provider}-token").write_text(token)

    def __enter__(self) -> "ReleasedAgent":
        self.start()
        return self

    def __exit__(self, failure, *_) -> None:
        stop(self.process, DEADLINE)
        if not failure:
            shutil.rmtree(self.folder)

    def start(self) -> None:
        self.launch()
        wait("the cluster at the agent's level", self.is_upgraded)

    def launch(self) -> None:
        clock = {
            "LD_PRELOAD": FAKETIME,
            "FAKETIME": f"{self.offset:+d}",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        }
        with open(self.folder / "log", "ab") as log:
            # libfaketime disturbs the first program that it is in.
            self.process = subprocess.Popen(
                ["env", self.programs / "pipam", "run", "--config", self.configuration],
                env=os.environ | clock,
                stderr=log,
            )

    def is_upgraded(self) -> bool:
        assert self.process.poll() is None, (self.folder / "log").read_text()
        level = self.get("/v1/cluster")["level"]
        members = self.get("/v1/cluster/members")["members"]
        version = self.get("/v1/status")["version"]
        return {(member["version"], member["level"]) for member in members} == {(version, level)}

    def restart(self) -> None:
        stop(self.process, DEADLINE)
        assert self.process.returncode == 0, f"the agent ended with {self.process.returncode}"
        self.start()

    def restore(self, backup: str) -> None:
        def is_restored() -> bool:
            done = self.pipamctl("restore", self.folder / backup, status=(0, 1))
            # A new cluster takes a moment to make its secret.
            assert done.returncode == 0 or "the cluster's secret yet" in done.stderr, done
            return done.returncode == 0

        wait(backup, is_restored)
