"""The commands and routes that a version of the programs has, by its own account."""

import json
import pathlib
import re
from collections.abc import Iterator

import yaml
from rig.commands import run_command
from rig.control import Control

METHODS = ("get", "post", "put", "patch", "delete")


def leaves(command: dict, parents: str = "") -> Iterator[str]:
    """The commands that do something, such as "pipamctl zone add"."""
    name = f"{parents} {command['commandName']}".strip()
    if not command.get("subcommands"):
        yield name
    for child in command.get("subcommands", []):
        yield from leaves(child, name)


class Version:
    """The programs in a folder. Its routes are known once `read_routes` has asked an agent."""

    def __init__(self, folder: pathlib.Path):
        self.folder = folder.resolve()
        self.name = run_command([self.folder / "pipam", "version"]).stdout.strip()
        self.routes: list[str] = []
        self.commands: list[str] = []
        for program in ("pipamctl", "pipam"):
            dump = run_command([self.folder / program, "--experimental-dump-help"]).stdout
            self.commands += leaves(json.loads(dump)["command"])

    def __str__(self) -> str:
        return self.name

    def read_routes(self, agent: Control) -> None:
        paths = yaml.safe_load(agent.get("/v1/openapi.yaml"))["paths"]
        self.routes = [
            f"{method.upper()} {path}"
            for path in paths
            for method in METHODS
            if method in paths[path]
        ]

    def operation(self, line: str) -> str | None:
        """The command or route that a line such as "GET /v1/guests/7?stale=true" uses."""
        for command in self.commands:
            if f"{line} ".startswith(f"{command} "):
                return command
        for route in self.routes:
            if re.fullmatch(re.sub(r"\{\w+\}", "[^/]+", route), line.partition("?")[0]):
                return route
        return None
