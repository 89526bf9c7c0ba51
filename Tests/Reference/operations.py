"""The entries of `paths`, from the routes that control-fixture lists and from their comments."""

import yaml
from schemas import Schemas, described, object_schema, reference
from swift_source import Operation, Property, Type

ONE_LINE = r"^[^\x00-\x1F\x7F-\x9F]*$"
# What GivenField.swift checks beside lengths, by the case of FieldRule.
TEXTS = {
    "text": {"minLength": 1, "pattern": "^[!-~]+$"},
    "lookup": {"minLength": 1, "pattern": r"^[^\x00-\x20\x7F]+$"},
    "phrase": {"pattern": ONE_LINE},
    "typedName": {"pattern": ONE_LINE},
    "name": {"minLength": 1, "pattern": r"^[^\x00-\x1F\x7F]+$"},
    "domainName": {
        "minLength": 1,
        "pattern": r"^(\.|[^\x00-\x20.\x7F]+(\.[^\x00-\x20.\x7F]+)*\.?)$",
    },
    "recordType": {"minLength": 1, "pattern": "^[A-Za-z0-9-]+$"},
    "address": {"format": "address", "minLength": 2, "pattern": "^[0-9A-Fa-f.:]+$"},
    "network": {
        "format": "subnet",
        "minLength": 1,
        "pattern": "^([0-9A-Fa-f.:]+/[0-9]{1,3}|[A-Za-z][A-Za-z0-9._-]*)$",
    },
}
ERRORS = {"400": "Invalid", "403": "NotPermitted", "500": "Broken", "503": "Unavailable"}
ACTION_ERRORS = {
    "404": "NotFound",
    "409": "Conflicting",
    "413": "TooLarge",
    "504": "UnknownOutcome",
}
ROOT_ONLY = "Only for root and the agent's own user."


def rule_schema(field: dict) -> dict:
    """The schema of a FieldRule that is no type of its own."""
    match field["rule"]:
        case "flag":
            return {"type": "boolean"}
        case "number":
            bounds = {"minimum": field["minimum"], "maximum": field["maximum"]}
            return {"type": "integer", "format": "int64"} | bounds
        case "texts":
            items = rule_schema(field | {"rule": "phrase"})
            return {"type": "array", "maxItems": field["count"], "items": items}
        case rule:
            return {"type": "string", "maxLength": field["length"]} | TEXTS[rule]


def is_informative(field: dict) -> bool:
    """Whether a field's default is worth stating."""
    return not field["required"] and field.get("default") not in (None, "", [])


class Entry:
    """One operation of the document."""

    def __init__(self, route: dict, declared: Operation, schemas: Schemas, texts: dict[str, dict]):
        self.route, self.declared, self.schemas, self.texts = route, declared, schemas, texts
        self.notes = declared.subject.notes | declared.notes
        self.request = schemas.source.find(declared.request)
        self.example = yaml.safe_load(self.notes.get("Example", "{}"))

    def note(self, name: str) -> str:
        if name not in self.notes:
            raise self.declared.fault(f'add "- {name}: ..." to the comment')
        return self.notes[name]

    def build(self) -> dict:
        summary, _, more = self.schemas.words(self.declared.text, "").partition("\n\n")
        remote = self.route["remote"]
        entry = {
            "operationId": self.note("ID"),
            "x-remote": None if remote in ("nobody", "server") else remote,
            "tags": [self.note("Group")],
            "summary": summary.removesuffix("."),
            "description": f"{ROOT_ONLY} {more}".strip() if self.route["root"] else more,
            "parameters": self.parameters(),
            "requestBody": self.upload() if "upload" in self.route else self.body(),
            "responses": self.responses(),
        }
        return {key: value for key, value in entry.items() if value}

    def holder(self, name: str) -> tuple[Property, Type] | None:
        """The property that holds a field, and its type; None if the request is a single value."""
        source = self.schemas.source
        for path in (path for field, path in source.bindings if field == name):
            owner, (outer, _, last) = self.request, path.rpartition(".")
            if owner and outer:
                member = owner.properties.get(outer)
                owner = member and source.find(member.type)
            if owner and last in owner.properties:
                return owner.properties[last], owner
        return None

    def field_schema(self, field: dict) -> dict:
        holder = self.holder(field["name"])
        written = holder[0].type.removesuffix("?") if holder else ""
        if holder and self.schemas.source.find(written, holder[1].name):
            schema = self.schemas.of(written, holder[0], holder[1].name)
        else:
            schema = self.shared(field) or rule_schema(field)
        if is_informative(field):
            schema = schema | {"default": field["default"]}
        if holder:
            schema = self.schemas.annotated(schema, *holder)
        own = self.notes.get(f"`{field['name']}`")
        return schema | {"description": own} if own else schema

    def shared(self, field: dict) -> dict | None:
        """A reference to the schema that the frame names for fields like this one."""
        for name, text in self.texts.items():
            if text["fields"].items() <= field.items():
                schema = described(text["description"], rule_schema(field))
                if self.schemas.named.setdefault(name, schema) == schema:
                    return reference(name)
        return None

    def parameters(self) -> list[dict]:
        found = []
        for field in self.route["fields"]:
            if field["place"] == "body":
                continue
            schema = self.field_schema(field)
            parameter = {
                "name": field["name"],
                "in": field["place"],
                "required": field["required"],
                "description": schema.get("description"),
                "schema": {key: value for key, value in schema.items() if key != "description"},
                "example": self.example.get(field["name"]),
            }
            found.append({key: value for key, value in parameter.items() if value})
        if "stale" in self.route:
            name = "StaleUnlessTold" if self.route["stale"] else "StaleIfTold"
            found.append({"$ref": f"#/components/parameters/{name}"})
        return found

    def upload(self) -> dict:
        return {
            "description": f"{self.note('Body')} It may have at most {self.route['upload']} bytes.",
            "required": True,
            "content": {"text/plain": {"schema": {"type": "string", "minLength": 1}}},
        }

    def body(self) -> dict | None:
        fields = [field for field in self.route["fields"] if field["place"] == "body"]
        if not fields:
            return None
        properties = {field["name"]: self.field_schema(field) for field in fields}
        required = [field["name"] for field in fields if field["required"]]
        content = {"schema": self.body_schema(properties, required)}
        if example := {key: value for key, value in self.example.items() if key in properties}:
            content["example"] = example
        return {"required": bool(required), "content": {"application/json": content}}

    def body_schema(self, properties: dict, required: list[str]) -> dict:
        """Operations share a schema if they differ at most in what they require."""
        if self.request:
            name = self.notes.get("Request", self.request.name)
            text = self.schemas.words(self.request.text, self.request.name)
            # An optional property is one that some operation does without.
            always = [key for key in required if not self.holder(key)[0].type.endswith("?")]
        else:
            name, text, always = self.note("Request"), "", required
        schema = described(text, object_schema(properties, always))
        if self.schemas.named.setdefault(name, schema) != schema:
            raise self.declared.fault(f'{name} has other fields; add "- Request: NAME"')
        return reference(name) | ({} if always == required else {"required": required})

    def responses(self) -> dict:
        media = self.note("Media") if self.declared.answer == "String" else self.notes.get("Media")
        schema = self.schemas.of(self.declared.answer, self.declared)
        content = {media or "application/json": {"schema": {"type": "string"} if media else schema}}
        errors = ERRORS | ({"404": "NotFound"} if self.route["fields"] else {})
        if self.route["method"] == "POST":
            errors |= ACTION_ERRORS
        answer = {"description": self.notes.get("Returns", "The answer."), "content": content}
        return {"200": answer} | {
            status: {"$ref": f"#/components/responses/{name}"}
            for status, name in sorted(errors.items())
        }
