#!/usr/bin/env python3
"""Three members of 0.8.0 are a cluster again, and still know an old copy of one of them.

`members` in its archive has their data directories, after two renames and a reset, and the
directory that they share. `old` is an earlier copy of `third`, and `fenced` one that was told so.
"""

import contextlib
import json
import pathlib
import tarfile
import tempfile
import time

import host_lab
from page_lab import PROGRAMS, ROOT
from released_agent import ReleasedAgent
from rig.barrier import settled
from rig.control import Control
from rig.name_server import NameServer
from rig.waiting import becomes, check, wait

SETTINGS = """\
data_dir = "{members}/{state}"
observer_socket = "{folder}/observer"
control.socket = "{folder}/control.sock"
metrics.enabled = false
nameserver.listen = ["{address}:5300"]
[cluster]
directory = "{members}/common"
node = "{name}"
listen = ["{address}:8553"]
heartbeat_interval = 100
election_timeout = 1000
"""
WEST = ("west", "127.0.8.3")
PLACES = {
    "first": ("pve1", "127.0.8.1"),
    "second": ("east", "127.0.8.2"),
    **dict.fromkeys(("third", "old", "fenced"), WEST),
}


class Member(ReleasedAgent):
    """Runs on one data directory of an archive that all members share."""

    def __init__(self, archive: pathlib.Path, state: str, offset: int):
        self.folder, self.offset = pathlib.Path(tempfile.mkdtemp(dir=archive)), offset
        Control.__init__(self, self.folder / "control.sock", PROGRAMS / "pipamctl")
        name, address = PLACES[state]
        self.configuration = self.folder / "config.toml"
        values = {"folder": self.folder, "state": state, "name": name, "address": address}
        self.configuration.write_text(SETTINGS.format(members=archive / "members", **values))
        self.dns = NameServer(address, 5300)

    def start(self) -> None:
        self.launch()

    def members(self) -> list[list]:
        listed = self.get("/v1/cluster/members")["members"]
        return sorted([one["name"], one["id"], one["is_voter"]] for one in listed)

    def is_fenced(self) -> bool:
        return any(one["code"] == "host_rolled_back" for one in self.get("/v1/status")["problems"])


def main() -> None:
    host_lab.enter()
    with tempfile.TemporaryDirectory(prefix="pipam-") as folder, contextlib.ExitStack() as stack:
        archive = pathlib.Path(folder)
        with tarfile.open(ROOT / "Tests/Released/state-7dea3bfd.tar.gz") as files:
            files.extractall(archive)
        expected = json.loads((archive / "expected.json").read_text())["members"]
        offset = int(expected["time"] - time.time())

        def member(state: str) -> Member:
            return Member(archive, state, offset)

        with member("fenced") as copy:
            wait("a copy that was told so knows it alone", copy.is_fenced)
        first, second = (stack.enter_context(member(state)) for state in ("first", "second"))
        becomes("the members have their names and votes", first.members, expected["members"])
        with member("old") as copy:
            wait("an old copy is told so", copy.is_fenced)
        third = stack.enter_context(member("third"))
        wait("the cluster at the agents' level", third.is_upgraded)
        third.ctl("zone", "add", "new.example")
        settled([first, second, third])
        for one in (first, second, third):
            check("a member has the same members", one.members(), expected["members"])
            check("and the new zone", bool(one.dns.resolve("new.example", "SOA")), True)


if __name__ == "__main__":
    main()
