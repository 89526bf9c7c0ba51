"""What a released OpenAPI document says and the present one lacks."""

from collections.abc import Iterator

WORDS = {"description", "summary", "example"}
# A pattern, and one that accepts all of that and more.
WIDER = ("^[!-~]+$", r"^[^\x00-\x20\x7F]+$")


def resolved(node: dict, document: dict) -> dict:
    """Follows $ref. Keywords beside it go first."""
    if "$ref" not in node:
        return node
    target = document
    for key in node["$ref"].split("/")[1:]:
        target = target[key]
    return resolved(target, document) | {key: node[key] for key in node if key != "$ref"}


def normal(node: dict, document: dict) -> dict:
    node = dict(resolved(node, document))
    if "parameters" in node:
        found = [resolved(each, document) for each in node["parameters"]]
        node["parameters"] = {f"{each['in']} {each['name']}": each for each in found}
    if "anyOf" in node:
        node["anyOf"] = dict(enumerate(node["anyOf"]))
    if node.get("minLength") and node.get("pattern") == "^[!-~]*$":
        node["pattern"] = "^[!-~]+$"
    if "properties" in node:
        node["required"] = sorted(node.get("required", []))
    elif "in" in node or "content" in node:
        node.setdefault("required", False)
    return node


def requested(node: object, document: dict, is_request: bool = False) -> Iterator[str]:
    """The names of the schemas that bodies of requests have."""
    if isinstance(node, dict):
        if is_request and "$ref" in node:
            yield node["$ref"].rpartition("/")[2]
        for key, value in (resolved(node, document) if is_request else node).items():
            yield from requested(value, document, is_request or key == "requestBody")
    elif isinstance(node, list):
        for value in node:
            yield from requested(value, document, is_request)


def losses(released: dict, present: dict) -> list[str]:
    answers = present["components"]["schemas"].keys() - set(requested(present["paths"], present))
    promises = {f"schema {name} required" for name in answers}

    def compare(old: object, new: object, place: str) -> Iterator[str]:
        if not (isinstance(old, dict) and isinstance(new, dict)):
            if (old, new) == WIDER:
                return
            may_grow = place.endswith(" enum") or place in promises
            if not (set(old) <= set(new or []) if may_grow else old == new):
                yield f"{place}: was {old}, is {new}"
            return
        are_names = place.endswith(" properties")
        if not are_names:
            # A schema is compared once, under its name.
            if old.keys() - WORDS == {"$ref"} == new.keys() - WORDS and "/schemas/" in old["$ref"]:
                if old["$ref"] == new["$ref"]:
                    return
            old, new = normal(old, released), normal(new, present)
        for key, value in old.items():
            if are_names or key not in WORDS:
                yield from compare(value, new.get(key), f"{place} {key}")

    schemas = (document["components"]["schemas"] for document in (released, present))
    return [*compare(released["paths"], present["paths"], "path"), *compare(*schemas, "schema")]
