"""A folder of write_directories.py, and copies of it that lack something."""

import contextlib
import json
import pathlib
import shutil
import time
from collections.abc import Callable, Iterator

from directories.agent import LoneAgent, lone_agent, snapshots
from directories.facts import line_of

# Takes something from a data directory.
Harm = Callable[[pathlib.Path], None]


class StoredDirectory:
    """Has `state`, config.toml, commands.txt and expected.json. Nothing changes them."""

    def __init__(self, folder: pathlib.Path):
        self.folder, self.state = folder, folder / "state"
        self.expected = json.loads((folder / "expected.json").read_text())

    def is_past(self, history_line: str) -> bool:
        """Whether the item is about the stored log, and not about what an opening has added."""
        return index_of(history_line) <= self.expected["last_index"]

    @contextlib.contextmanager
    def copy(self, programs: pathlib.Path, *harms: Harm) -> Iterator[LoneAgent]:
        """An agent that is not started yet. Its clock shows the same time in every run."""
        with lone_agent(programs) as agent:
            shutil.copytree(self.state, agent.state)
            for harm in harms:
                harm(agent.state)
            agent.configure((self.folder / "config.toml").read_text())
            agent.offset = int(self.expected["time"] - time.time())
            yield agent


def index_of(history_line: str) -> int:
    return int(history_line.split()[0])


def history_files(state: pathlib.Path) -> list[pathlib.Path]:
    return sorted(state.glob("history/*/*.jsonl"))


def stored_history(state: pathlib.Path) -> set[str]:
    """The items that the files have whole."""
    lines = (line for file in history_files(state) for line in file.read_bytes().split(b"\n")[:-1])
    return {line_of("history", item) for item in map(json.loads, lines) if "index" in item}


def delete_snapshots(state: pathlib.Path) -> None:
    for file in state.glob("log/snapshots/*"):
        file.unlink()


def delete_last_snapshot(state: pathlib.Path) -> None:
    for file in state.glob(f"log/snapshots/*-{snapshots(state)[-1]:016x}-*"):
        file.unlink()


def cut_history(state: pathlib.Path) -> None:
    """Takes the last third away, as a rule from within a line, as a power cut may."""
    for file in history_files(state)[-1:]:
        octets = file.read_bytes()
        file.write_bytes(octets[: len(octets) * 2 // 3])


def delete_history(state: pathlib.Path) -> None:
    shutil.rmtree(state / "history")
