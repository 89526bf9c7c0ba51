#!/usr/bin/env python3
"""The page's modules, read as text.

    page_modules.py

The page may call each route that it names, and no modules import each other in a circle.
Ends with 1 if that is not so.
"""

import graphlib
import re
import sys

sys.dont_write_bytecode = True
import yaml  # noqa: E402
from page_lab import ROOT  # noqa: E402
from rig.waiting import check  # noqa: E402

PAGE = ROOT / "Sources/Serve/WebServing/page"
DOCUMENT = yaml.safe_load((ROOT / "Sources/Serve/ControlServing/openapi.yaml").read_text())
MODULES = {path: path.read_text() for path in PAGE.rglob("*.js")}


def routes() -> None:
    allowed = {
        re.sub(r"\{.*?\}", "*", path)
        for path, methods in DOCUMENT["paths"].items()
        if any("x-remote" in operation for operation in methods.values())
    }
    named = {
        re.sub(r"\$\{.*?\}", "*", path)
        for text in MODULES.values()
        for path in re.findall(r"['`](/v1/[^'`?]*)", text)
    }
    check(f"{len(named)} routes are open to the page", named - allowed, set())


def imports() -> None:
    graph = {
        path: {(path.parent / name).resolve() for name in re.findall(r" from '(.*)';", text)}
        for path, text in MODULES.items()
    }
    # Raises an error that names the circle.
    ordered = set(graphlib.TopologicalSorter(graph).static_order())
    check("no modules import each other, or one that is not there", ordered, set(MODULES))
    joinable = r"import \{(\s+\w+,?)+\s\} from '|export (const|class|(async )?function) \w+[ (]"
    others = [
        line
        for text in MODULES.values()
        for line in re.findall(rf"^(?!{joinable})((?:import|export|await) .*)", text, re.MULTILINE)
    ]
    check("the server can join them", [line[-1] for line in others], ["export {};"])


if __name__ == "__main__":
    routes()
    imports()
