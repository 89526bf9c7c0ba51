#!/usr/bin/env python3
"""Stands in for `pihole-FTL --config KEY [VALUE]`, as src/config/cli.c of FTL 6.4 has it. The
settings are in /run/pihole.json. While its `reloads` is above 0, a write is confirmed and then
lost, as when FTL saves what it had read before."""

import json
import pathlib
import sys

FILE = pathlib.Path("/run/pihole.json")


def shown(value) -> str:
    if isinstance(value, list):
        return f"[ {', '.join(map(shown, value))} ]" if value else "[]"
    return json.dumps(value)[1:-1] if isinstance(value, str) else json.dumps(value)


if __name__ == "__main__":
    settings, key = json.loads(FILE.read_text()), sys.argv[2]
    value = json.loads(sys.argv[3]) if sys.argv[3:] else settings[key]
    if sys.argv[3:]:
        change = {"reloads": settings["reloads"] - 1} if settings["reloads"] else {key: value}
        FILE.write_text(json.dumps(settings | change))
    print(shown(value))
