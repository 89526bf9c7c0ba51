"""The one way to run pipamctl, and to ask an agent's socket."""

import contextlib
import http.client
import json
import os
import pathlib
import signal
import socket
import subprocess
from typing import NamedTuple

from rig.commands import run_command
from rig.errors import Broken, NotSent, Refused
from rig.waiting import DEADLINE


def is_wanted(agent: subprocess.Popen | None) -> bool:
    """Whether a test has started the agent, and not ended it. One that has crashed is wanted."""
    return agent is not None and agent.returncode not in (0, -signal.SIGTERM, -signal.SIGKILL)


class Reply(NamedTuple):
    status: int
    content_type: str
    text: str

    @property
    def value(self):
        return json.loads(self.text) if self.content_type == "application/json" else self.text


class SocketConnection(http.client.HTTPConnection):
    """HTTP over a unix socket."""

    def __init__(self, path: pathlib.Path, timeout: float):
        super().__init__("localhost", timeout=timeout)
        self.path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        try:
            self.sock.connect(str(self.path))
        except OSError as error:
            raise NotSent(f"{self.path}: {error}") from error


class Control:
    """Talks to one agent. The hosts of every lab are subclasses."""

    # The network namespace of its host, unless the test can reach its name server from outside.
    namespace: str | None = None

    def __init__(self, control_socket: pathlib.Path, pipamctl: str | os.PathLike):
        self.control_socket, self.pipamctl_path = control_socket, pipamctl

    @property
    def is_running(self) -> bool:
        """False if the test has stopped the agent, or not started it. `settled` then skips it."""
        return True

    # pipamctl

    def command(self, *words: object) -> list:
        return [self.pipamctl_path, *words, "--socket", self.control_socket]

    def pipamctl(self, *words: object, **options) -> subprocess.CompletedProcess:
        """Runs pipamctl, which has to succeed. `run_command` has the options that say otherwise."""
        return run_command(self.command(*words), **options)

    def ctl(self, *words: object, **options) -> str:
        """What pipamctl prints on standard output."""
        return self.pipamctl(*words, **options).stdout

    def ask(self, *words: object, **options) -> dict:
        """What pipamctl prints with --json."""
        return json.loads(self.ctl(*words, "--json", **options))

    # The socket, which costs much less than a start of pipamctl

    def get(self, path: str, **options):
        return self.request("GET", path, **options)

    def post(self, path: str, body: object, **options):
        return self.request("POST", path, body, **options)

    def request(
        self,
        method: str,
        path: str,
        body: object = None,
        refused: tuple[int, str] | None = None,
        seconds: float = DEADLINE,
    ):
        """The answer, which has to have the status 200, or the status and words of `refused`."""
        reply = self.exchange(method, path, body, seconds)
        what = f"{method} {path} at {self.control_socket}"
        status, words = refused or (200, "")
        if reply.status == status and words in reply.text:
            return reply.value
        if reply.status == 500:
            raise Broken(f"{what}: {reply.text}")
        assert reply.status != 200, f"{what}: {reply}, and not {status} {words}"
        raise Refused(what, reply.status, reply.text)

    def exchange(
        self, method: str, path: str, body: object = None, seconds: float = DEADLINE
    ) -> Reply:
        """Any reply, for a test that records or judges the status by itself.

        Bytes are sent as they are, any other body as JSON. After an error other than NotSent, the
        outcome is unknown.
        """
        headers = {}
        if not isinstance(body, bytes | None):
            body, headers = json.dumps(body), {"Content-Type": "application/json"}
        with contextlib.closing(SocketConnection(self.control_socket, seconds)) as connection:
            connection.request(method, path, body, headers)
            answer = connection.getresponse()
            return Reply(answer.status, answer.headers.get_content_type(), answer.read().decode())
