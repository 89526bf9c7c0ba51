"""Which Swift tests `make test` has run, so that `make test-system` runs exactly the others.

Only a run shows whether a test starts a program or needs root. What is noted here holds for one
build of the tests; without a note, `make test-system` runs the test.
"""

import json
import pathlib

from parts import ROOT

FOLDER = ROOT / ".build/ledger"


def build_of(program: pathlib.Path) -> list[int]:
    facts = program.stat()
    return [facts.st_mtime_ns, facts.st_size]


def note(program: pathlib.Path, target: str, tests: set[str]) -> None:
    FOLDER.mkdir(exist_ok=True)
    (FOLDER / target).write_text(json.dumps({"build": build_of(program), "tests": sorted(tests)}))


def noted(program: pathlib.Path, target: str) -> set[str]:
    try:
        entry = json.loads((FOLDER / target).read_text())
    except (FileNotFoundError, ValueError):
        return set()
    return set(entry["tests"]) if entry["build"] == build_of(program) else set()
