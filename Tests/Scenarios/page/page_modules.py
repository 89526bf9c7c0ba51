#!/usr/bin/env python3
"""The page's modules, read as text.

    page_modules.py

types.js says what openapi.yaml says, the page may call each route that it names, and no modules
import each other in a circle. Ends with 1 if that is not so.
"""

import graphlib
import re
import sys

sys.dont_write_bytecode = True
import yaml  # noqa: E402
from page_lab import ROOT, check  # noqa: E402

PAGE = ROOT / "Sources/Serve/WebServing/page"
DOCUMENT = yaml.safe_load((ROOT / "Sources/Serve/ControlServing/openapi.yaml").read_text())
SCHEMAS = DOCUMENT["components"]["schemas"]
MODULES = {path: path.read_text() for path in PAGE.rglob("*.js")}


def type_of(schema: dict, written: str) -> str:
    """As JSDoc writes it. An object without a name gets the one that types.js has `written`."""
    if "$ref" in schema:
        name = schema["$ref"].rpartition("/")[2]
        return name if "properties" in SCHEMAS[name] else type_of(SCHEMAS[name], written)
    if schema["type"] == "array":
        return type_of(schema["items"], written.removesuffix("[]")) + "[]"
    if "properties" in schema:
        return written if SCHEMAS.setdefault(written, schema) is schema else "object"
    return "number" if schema["type"] == "integer" else schema["type"]


def is_right(field: str, schema: dict) -> bool:
    """Whether a field such as `vlan?: number` is so in the schema."""
    key, mark, written = re.fullmatch(r"(\w+)(\??): (.*)", field).groups()
    value = schema.get("properties", {}).get(key)
    is_optional = key not in schema.get("required", [])
    return bool(value) and (bool(mark), written) == (is_optional, type_of(value, written))


def types() -> None:
    text = re.sub(r"\n \* +", " ", MODULES[PAGE / "types.js"])
    found = re.findall(r"@typedef \{\{([^{}]*)\}\} (\w+)", text)
    check("every type is read", len(found), text.count("@typedef"))
    wrong = [
        (name, field)
        for fields, name in found
        for field in fields.split(", ")
        if not is_right(field, SCHEMAS.get(name, {}))
    ]
    check(f"{len(found)} types are as the document has them", wrong, [])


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
    types()
    routes()
    imports()
