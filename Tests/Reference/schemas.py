"""JSON schemas for the Swift types of answers."""

import re

import yaml
from swift_source import Declaration, Property, Source, Type, scoped

COUNT = {"type": "integer", "format": "int64", "minimum": 0}
PLAIN = {
    "String": {"type": "string"},
    "Bool": {"type": "boolean"},
    "Double": {"type": "number"},
    "Int": COUNT,
    "UInt64": COUNT,
    "UInt32": COUNT | {"maximum": 2**32 - 1},
    "UInt16": {"type": "integer", "minimum": 0, "maximum": 2**16 - 1},
    "UInt8": {"type": "integer", "minimum": 0, "maximum": 2**8 - 1},
}


def snake_case(name: str) -> str:
    """A key as JSONEncoder's convertToSnakeCase writes it."""
    return re.sub(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", "_", name).lower()


def reference(name: str) -> dict:
    return {"$ref": f"#/components/schemas/{name}"}


def described(text: str, schema: dict) -> dict:
    rest = {key: value for key, value in schema.items() if key != "description"}
    text = " ".join(filter(None, [text, schema.get("description")]))
    return {"description": text} | rest if text else rest


def object_schema(properties: dict, required: list[str]) -> dict:
    schema = {"type": "object", "additionalProperties": False}
    return schema | ({"required": required} if required else {}) | {"properties": properties}


class Schemas:
    def __init__(self, source: Source, named: dict[str, dict]):
        self.source = source
        # The document's schemas, to which each type is added when it is first used.
        self.named = named
        self.owners: dict[str, Type] = {}

    def words(self, text: str, scope: str) -> str:
        """A comment for readers of JSON: constants as numbers, properties by their keys."""

        def translated(found: re.Match) -> str:
            for name in scoped(found[1], scope):
                if name in self.source.constants:
                    return str(self.source.constants[name])
            if found[1] == "nil":
                return "missing"
            return snake_case(found[0]) if found[1][0].islower() else found[0]

        return re.sub(r"`([\w.]+)`", translated, text)

    def of(self, written: str, user: Declaration, scope: str = "") -> dict:
        """The schema of a type as it is written in `user`, a declaration within `scope`."""
        written = written.removesuffix("?")
        if written in PLAIN:
            return PLAIN[written]
        if found := re.fullmatch(r"\[String: (.*)\]", written):
            return {"type": "object", "additionalProperties": self.of(found[1], user, scope)}
        if found := re.fullmatch(r"\[(.*)\]", written):
            return {"type": "array", "items": self.of(found[1], user, scope)}
        if not (declared := self.source.find(written, scope)):
            raise user.fault(f"{written} has no schema; name a type of Control or one of PLAIN")
        if declared.has_own_encoding or f"{declared.name}.CodingKeys" in self.source.types:
            if len(declared.properties) != 1:
                raise declared.fault("only a wrapper of one value may have its own encoding")
            (only,) = declared.properties.values()
            return self.of(only.type, only, declared.name)
        if declared.kind == "enum" and "." in declared.name and "Name" not in declared.notes:
            return self.of_enum(declared)
        return reference(self.add(declared))

    def add(self, declared: Type) -> str:
        name = declared.notes.get("Name", declared.name.rpartition(".")[2])
        if self.owners.get(name) is declared:
            return name
        if name in self.owners or name in self.named:
            raise declared.fault(f'the schema {name} is another; add "- Name: ..." to the comment')
        self.owners[name] = declared
        if declared.kind == "enum":
            schema = self.of_enum(declared)
        elif declared.kind == "typealias":
            schema = self.of(declared.bases[0], declared)
        else:
            schema = self.of_struct(declared)
        self.named[name] = described(self.words(declared.text, declared.name), schema)
        return name

    def of_enum(self, declared: Type) -> dict:
        if "String" not in declared.bases:
            raise declared.fault("an enum of the API needs raw values of String")
        meanings: dict[str, list[str]] = {}
        for case in declared.cases:
            if case.text and case.line != declared.line:
                meanings.setdefault(case.text, []).append(f'"{case.name}"')
        text = " ".join(f"{', '.join(names)}: {meaning}" for meaning, names in meanings.items())
        schema = {"type": "string", "enum": [case.name for case in declared.cases]}
        return described(self.words(text, declared.name), schema)

    def of_struct(self, declared: Type) -> dict:
        members = {snake_case(name): each for name, each in declared.properties.items()}
        properties = {
            key: self.annotated(self.of(each.type, each, declared.name), each, declared)
            for key, each in members.items()
        }
        required = [key for key, each in members.items() if not each.type.endswith("?")]
        return object_schema(properties, required)

    def annotated(self, schema: dict, member: Property, owner: Type) -> dict:
        """A schema with what the comment of its property says, or that in a protocol."""
        bounds = yaml.safe_load(self.words(member.notes.get("Schema", "{}"), owner.name))
        if isinstance(bounds, str):
            schema, bounds = reference(bounds), {}
        return described(self.words(self.comment(member.name, owner), owner.name), schema | bounds)

    def comment(self, name: str, owner: Type) -> str:
        if name in owner.properties and owner.properties[name].text:
            return owner.properties[name].text
        bases = filter(None, map(self.source.find, owner.bases))
        return next(filter(None, (self.comment(name, base) for base in bases)), "")
