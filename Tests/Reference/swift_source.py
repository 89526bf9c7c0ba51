"""The types and operations of the target Control, with their doc comments.

This reads lines, and relies on the layout that `swift format` enforces.
"""

import pathlib
import re
from dataclasses import dataclass, field

ACCESS = r"(?:(?:package|private|fileprivate|internal)(?:\(set\))? )*"
TYPE = re.compile(ACCESS + r"(struct|enum|protocol|extension|typealias) ([\w.]+)(.*)")
PROPERTY = re.compile(ACCESS + r"(?:let|var) `?(\w+)`?(?:: ([^={]+?))?(?: = ?(.*)| \{ get.*\})?")
CONSTANT = re.compile(ACCESS + r"static let (\w+)(?:: \w+)? = ([\d_]+)")
OPERATION = re.compile(r"package static let \w+ = ControlOperation<(.+), (.+)>\((.*)")
LITERALS = {"true|false": "Bool", r"[\d_]+": "Int", '".*"': "String"}


@dataclass
class Declaration:
    name: str
    path: pathlib.Path
    line: int
    # The doc comment without its callouts; paragraphs are one line each.
    text: str
    # Callouts, such as "- Schema: Error".
    notes: dict[str, str]

    def fault(self, words: str) -> SystemExit:
        return SystemExit(f"{self.path}:{self.line}: {self.name}: {words}")


@dataclass
class Property(Declaration):
    type: str


@dataclass
class Type(Declaration):
    kind: str
    # What it conforms to, or is an alias of.
    bases: list[str]
    properties: dict[str, Property] = field(default_factory=dict)
    # They have their raw values as names.
    cases: list[Declaration] = field(default_factory=list)
    has_own_encoding: bool = False


@dataclass
class Operation(Declaration):
    """Its name is the method and the path."""

    subject: Type
    request: str
    answer: str


def parse_comment(lines: list[str]) -> tuple[str, dict[str, str]]:
    text, *callouts = re.split(r"(?:^|\n)- ([\w`]+): ", "\n".join(lines))
    paragraphs = [" ".join(paragraph.split()) for paragraph in text.strip().split("\n\n")]
    values = [" ".join(value.split()) for value in callouts[1::2]]
    return "\n\n".join(paragraphs), dict(zip(callouts[::2], values, strict=True))


def inferred(value: str) -> str:
    """The type of an initial value."""
    found = (name for pattern, name in LITERALS.items() if re.fullmatch(pattern, value))
    return next(found, value.removesuffix("()"))


def scoped(name: str, scope: str) -> list[str]:
    """What a name may stand for within a type, the nearest first."""
    parts = scope.split(".")
    return [".".join([*parts[:depth], name]) for depth in range(len(parts), -1, -1)]


class Source:
    def __init__(self, folder: pathlib.Path):
        self.types: dict[str, Type] = {}
        self.constants: dict[str, int] = {}
        self.operations: dict[str, Operation] = {}
        # The names of requests' fields, each with the key path of a property that holds it.
        self.bindings: list[tuple[str, str]] = []
        for path in sorted(folder.rglob("*.swift")):
            self.read(path)

    def find(self, name: str, scope: str = "") -> Type | None:
        return next((self.types[each] for each in scoped(name, scope) if each in self.types), None)

    def read(self, path: pathlib.Path) -> None:
        text = path.read_text(encoding="utf-8")
        self.bindings += re.findall(r'Field(?:<\w+>)?\(\s*"(\w+)",\s+\\\.([\w.]+)', text)
        lines = text.splitlines()
        scopes: list[str] = []
        comment: list[str] = []
        for number, line in enumerate(lines, 1):
            code = line.strip()
            if not code or code.startswith("//"):
                comment += [code[4:]] * code.startswith("///")
                continue
            depth = (len(line) - len(code)) // 4
            place, comment = (path, number, *parse_comment(comment)), []
            if depth > len(scopes) or code == "{":
                continue
            del scopes[depth:]
            if found := TYPE.fullmatch(code):
                scopes.append(found[2])
                if found[1] != "extension":
                    bases = re.findall(r"\w+", found[3].partition("{")[0])
                    added = Type(".".join(scopes), *place, found[1], bases)
                    self.types[added.name] = added
                    self.read_member(added, found[3].partition("{")[2].strip(" }"), place)
            elif owner := self.types.get(".".join(scopes)):
                if OPERATION.match(code):
                    code += "".join(each.strip() for each in lines[number : number + 2])
                self.read_member(owner, code, place)

    def read_member(self, owner: Type, code: str, place: tuple) -> None:
        if found := OPERATION.fullmatch(code):
            method, path = re.findall(r'\.(get|post)\("(.*?)"', found[3])[0]
            name = f"{method.upper()} {path}"
            self.operations[name] = Operation(name, *place, owner, found[1], found[2])
        elif found := CONSTANT.fullmatch(code):
            self.constants[f"{owner.name}.{found[1]}"] = int(found[2])
        elif found := PROPERTY.fullmatch(code.partition("  //")[0]):
            written = found[2] or inferred(found[3])
            owner.properties[found[1]] = Property(found[1], *place, written)
        elif re.fullmatch(r"(@\S+ )*" + ACCESS + "(let|var) [^{]*", code):
            raise Declaration(owner.name, *place).fault("write one property with its type per line")
        elif code.startswith("case "):
            if code.endswith(","):
                raise Declaration(owner.name, *place).fault("begin each line with `case`")
            for name, raw in re.findall(r'(\w+)`?(?: = "(.*?)")?', code.removeprefix("case")):
                owner.cases.append(Declaration(raw or name, *place))
        elif "func encode(to" in code:
            owner.has_own_encoding = True
