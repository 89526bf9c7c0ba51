"""The answers that the page can get, as types of JSDoc."""

import textwrap


def write(document: dict) -> str:
    schemas = document["components"]["schemas"]
    fields: dict[str, list[str]] = {}

    def type_of(schema: dict) -> str:
        if "$ref" in schema:
            name = schema["$ref"].rpartition("/")[2]
            return declared(name) if "properties" in schemas[name] else type_of(schemas[name])
        if schema["type"] == "array":
            return type_of(schema["items"]) + "[]"
        if schema["type"] == "object":
            return f"Record<string,{type_of(schema['additionalProperties'])}>"
        return "number" if schema["type"] == "integer" else schema["type"]

    def declared(name: str) -> str:
        if name not in fields:
            fields[name] = []
            for key, value in schemas[name]["properties"].items():
                mark = "" if key in schemas[name].get("required", []) else "?"
                fields[name].append(f"{key}{mark}:\0{type_of(value)}")
        return name

    for methods in document["paths"].values():
        for operation in methods.values():
            content = operation["responses"]["200"]["content"].get("application/json")
            if content and "x-remote" in operation:
                type_of(content["schema"])
    # No line is broken at a zero.
    lines = [
        textwrap.fill(
            f" * @typedef {{{{{', '.join(members)}}}}}\0{name}", 100, subsequent_indent=" *   "
        ).replace("\0", " ")
        for name, members in sorted(fields.items())
    ]
    return "\n".join(["", "/**", *lines, " */", "", "export {};", ""])
