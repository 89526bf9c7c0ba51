#!/usr/bin/env python3
"""Three members of 0.8.0 are a cluster again, and still know an old copy of one of them. Three of
0.3.0 pause until none of that version is left.

`members` in each archive has their data directories, and the directory that they share. Those of
0.8.0 have seen two renames and a reset; `old` is an earlier copy of `third`, and `fenced` one that
was told so. Of those of 0.3.0, `first` was stopped before the others confirmed the last claims.
"""

import contextlib
import json
import pathlib
import tarfile
import tempfile
import time
from collections.abc import Callable, Iterator

import host_lab
from page_lab import PROGRAMS, ROOT
from released_agent import ReleasedAgent
from rig.barrier import settled
from rig.control import Control
from rig.name_server import NameServer
from rig.waiting import DEADLINE, becomes, check, wait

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

    def has(self, code: str) -> bool:
        return any(one["code"] == code for one in self.get("/v1/status")["problems"])

    def is_fenced(self) -> bool:
        return self.has("host_rolled_back")

    def claims(self) -> dict[str, str]:
        return {one["key"]: one["address"] for one in self.get("/v1/addresses")["claims"]}


@contextlib.contextmanager
def unpacked(name: str) -> Iterator[tuple[Callable[[str], Member], dict]]:
    """Gives what makes a member of an archive, and what the members showed."""
    with tempfile.TemporaryDirectory(prefix="pipam-") as folder:
        archive = pathlib.Path(folder)
        with tarfile.open(ROOT / "Tests/Released" / name) as files:
            files.extractall(archive)
        expected = json.loads((archive / "expected.json").read_text())["members"]
        offset = int(expected["time"] - time.time())
        yield (lambda state: Member(archive, state, offset)), expected


def pause_until_the_last_is_removed() -> None:
    with unpacked("members-161026e1.tar.gz") as (member, expected), member("first") as first:
        wait("the first host says that it pauses", lambda: first.has("upgrade_unfinished"))
        check("it answers queries", first.dns.resolve("www.old.example"), ["192.0.2.80"])
        first.ctl("zone", "add", "new.example", refused="paused until every host is upgraded")
        with member("second") as second:
            wait("the third is removed", lambda: second.ctl("cluster", "remove", "west", "--force"))
            wait("the cluster at the agents' level", second.is_upgraded)
            first.ctl("zone", "add", "new.example")
            settled([first, second])
            for one in (first, second):
                check("a member has every confirmed claim", one.claims(), expected["claims"])
                check("and no pause", one.has("upgrade_unfinished"), False)
                serial = one.dns.serial("old.example")
                check("and a later serial", serial > expected["serial"], True)


def recover_during_the_pause() -> None:
    with unpacked("members-161026e1.tar.gz") as (member, expected), member("third") as third:
        wait("the host says that it pauses", lambda: third.has("upgrade_unfinished"))
        third.ctl("cluster", "recover", "--yes-i-lost-the-majority")
        third.process.wait(DEADLINE)
        third.start()
        wait("the cluster at the agent's level", third.is_upgraded)
        third.ctl("zone", "add", "new.example")
        check("it has every confirmed claim", third.claims(), expected["claims"])


def know_old_copies() -> None:
    with unpacked("state-7dea3bfd.tar.gz") as (member, expected), contextlib.ExitStack() as stack:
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


def main() -> None:
    host_lab.enter()
    know_old_copies()
    pause_until_the_last_is_removed()
    recover_during_the_pause()


if __name__ == "__main__":
    main()
