"""A lone agent of any release, in a scratch folder and a network namespace of its own."""

import contextlib
import ctypes
import pathlib
import subprocess
import tempfile
import time
from collections.abc import Iterator
from unittest import mock

import dns.exception
import dns.query
import dns.rdatatype
import host_lab
from released_agent import ReleasedAgent
from rig.control import Control
from rig.errors import NotYet
from rig.name_server import NameServer
from rig.waiting import DEADLINE, wait

DNS_PORT, PROXMOX_PORT, PROXY_PORT, PEER_PORT = range(20001, 20005)
# A stored config.toml has this word in place of its folder.
PLACEHOLDER = "DIRECTORY"
CLONE_NEWNET = 0x40000000


class LoneAgent(ReleasedAgent):
    """Its folder has config.toml and the data directory, `state`."""

    def __init__(self, folder: pathlib.Path, programs: pathlib.Path):
        Control.__init__(self, folder / "control.sock", programs / "pipamctl")
        self.folder, self.programs, self.offset = folder, programs, 0
        self.configuration, self.state = folder / "config.toml", folder / "state"
        self.dns = NameServer("127.0.0.1", DNS_PORT, tries=3)
        self.process: subprocess.Popen | None = None

    def install(self, programs: pathlib.Path) -> None:
        self.programs, self.pipamctl_path = programs, programs / "pipamctl"

    def configure(self, text: str) -> None:
        self.configuration.touch(0o600)
        self.configuration.write_text(text.replace(PLACEHOLDER, str(self.folder)))

    @property
    def now(self) -> int:
        return int(time.time() + self.offset)

    def its_clock(self) -> contextlib.AbstractContextManager:
        """Gives this process the agent's time, which TSIG signatures have to carry."""
        return mock.patch("time.time", return_value=self.now)

    def kill(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()

    def transfer(self, zone: str) -> list[str]:
        """The records that the name server has in a zone, of which the first is the SOA."""
        messages = dns.query.xfr(
            "127.0.0.1", zone, port=DNS_PORT, relativize=False, lifetime=DEADLINE
        )
        try:
            lines = [
                f"{records.name} {records.ttl} {dns.rdatatype.to_text(records.rdtype)} {data}"
                for message in messages
                for records in message.answer
                for data in records
            ]
        except (EOFError, dns.exception.DNSException) as error:
            raise NotYet(f"no transfer of {zone}: {error!r}") from error
        return list(dict.fromkeys(lines))

    def settle(self) -> None:
        """As `settled`, which fails at a zone that an old release has added at a CNAME record."""

        def is_settled() -> bool:
            zones = self.get("/v1/zones?stale=false")["zones"]
            if any(zone["waiting"] for zone in self.get("/v1/signing")["zones"]):
                return False
            return all(serial_of(self.transfer(zone["name"])) == zone["serial"] for zone in zones)

        wait("the zones are signed and served", is_settled)


def serial_of(records: list[str]) -> int:
    return int(records[0].split()[5])


def snapshots(state: pathlib.Path) -> list[int]:
    """The log indexes of a data directory's snapshots."""
    files = state.glob("log/snapshots/*.descriptor")
    return sorted(int(file.name.split("-")[1], 16) for file in files)


@contextlib.contextmanager
def lone_agent(programs: pathlib.Path) -> Iterator[LoneAgent]:
    """Moves this process to a new network namespace. The agent is not started yet."""
    assert ctypes.CDLL(None).unshare(CLONE_NEWNET) == 0, "no network namespace"
    host_lab.ip("link set lo up")
    with tempfile.TemporaryDirectory(prefix="pipam-directory-") as folder:
        agent = LoneAgent(pathlib.Path(folder), programs)
        try:
            yield agent
        finally:
            agent.kill()
