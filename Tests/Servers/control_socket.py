"""Reads from an agent's control API, which costs much less than a start of pipamctl."""

import contextlib
import json
import pathlib

from cluster_agents import NotSent, SocketConnection

TIMEOUT_SECONDS = 120


def read_text(socket: pathlib.Path, path: str) -> str:
    """The answer to a GET, also of an error. Empty if the agent does not listen."""
    with contextlib.closing(SocketConnection(str(socket), TIMEOUT_SECONDS)) as connection:
        try:
            connection.request("GET", path)
        except NotSent:
            return ""
        return connection.getresponse().read().decode()


def read_json(socket: pathlib.Path, path: str) -> dict:
    return json.loads(read_text(socket, path) or "{}")
