"""What a script can rely on in the result of a command, and how two results differ in that."""

import csv
import json
import re
from collections.abc import Iterator
from typing import NamedTuple

# Sentences for people may be worded anew, and numbers of log entries differ from run to run.
IGNORED_KEYS = {"error", "remedy", "warning", "warnings", "findings", "undo", "undoable"}
IGNORED_KEYS |= {"fingerprint", "explanations", "fence"}
IGNORED_COLUMNS = {"AGE", "EXPIRES", "FENCE", "LAST SUCCESS", "SERIAL", "SINCE", "TIME"}
IGNORED_COLUMNS |= {"PROBLEM"}
# All that these print is data.
VERBATIM = re.compile(r"--csv|--print|pipamctl (\w+ export|topology|key (add|set))|^(cat|grep) ")
HEADING = re.compile(r"[A-Z]+(?: [A-Z]+)*")
HEADER = re.compile(rf"{HEADING.pattern}(  +{HEADING.pattern})+")
CHANGING_METRICS = re.compile(r"_(seconds|total|bytes|index|term|serial|level|version)|^process_")
NOTHING = "nothing"


class Difference(NamedTuple):
    """One field or record, with the earlier value and today's, each as JSON or NOTHING."""

    place: str
    was: str
    now: str

    def __str__(self) -> str:
        return f"{self.place}: {self.was} => {self.now}"


def promised(line: str, result: dict) -> dict:
    """The part of a result that has to stay. Of plain text, that is its tables and changes."""
    output = result["output"]
    if "--csv" in line:
        output = {output.partition("\n")[0]: list(csv.DictReader(output.splitlines()))}
    elif isinstance(output, str):
        output = output.splitlines() if VERBATIM.search(line) else read_text(output)
    return without_sentences({**result, "output": output})


def without_sentences(value: object) -> object:
    if isinstance(value, dict):
        return {key: without_sentences(value[key]) for key in value if key not in IGNORED_KEYS}
    return [without_sentences(item) for item in value] if isinstance(value, list) else value


def read_text(text: str) -> dict:
    """The rows of each table under its header, and the lines that begin with + or -."""
    found, columns = {}, []
    for line in text.splitlines():
        if HEADER.fullmatch(line):
            columns = [(match[0], match.start()) for match in HEADING.finditer(line)]
            rows = found.setdefault(",".join(heading for heading, _ in columns), [])
        elif columns and is_row(line, [start for _, start in columns]):
            ends = [start for _, start in columns[1:]] + [None]
            cells = zip(columns, ends, strict=True)
            rows.append(
                {
                    heading: line[start:end].strip()
                    for (heading, start), end in cells
                    if heading not in IGNORED_COLUMNS
                }
            )
        else:
            columns = []
            if re.match(r" *[-+] ", line):
                found.setdefault("changes", []).append(line.strip())
    return found


def read_metrics(text: str) -> dict:
    """The type of each metric, and the value of each series that only depends on the commands."""
    types = dict(re.findall(r"(?m)^# TYPE (\S+) (\S+)", text))
    text = re.sub(r'version="[^"]*"', "version", text)
    series = re.findall(r"(?m)^([^#\s].*) (\S+)$", text)
    values = {name: "#" if CHANGING_METRICS.search(name) else value for name, value in series}
    return {"types": types, "series": values}


def is_row(line: str, starts: list[int]) -> bool:
    return len(line) > starts[1] and not any(line[at - 2 : at].strip() for at in starts[1:])


def differences(earlier: dict, today: dict) -> list[Difference]:
    """A refusal and a success have nothing in common in their output."""
    if earlier["status"] != today["status"]:
        earlier = {key: value for key, value in earlier.items() if key != "output"}
    return [found for key in earlier for found in compare(earlier[key], today[key], key)]


def compare(was: object, now: object, place: str) -> Iterator[Difference]:
    """Today's objects may have more keys."""
    if isinstance(was, dict) and isinstance(now, dict):
        for key, value in was.items():
            if key in now:
                yield from compare(value, now[key], f"{place}.{key}")
            else:
                yield Difference(f"{place}.{key}", text_of(value), NOTHING)
    elif isinstance(was, list) and isinstance(now, list):
        yield from compare_lists(was, now, place)
    elif type(was) is not type(now) or was != now:
        yield Difference(place, text_of(was), text_of(now))


def is_kept(was: object, now: object) -> bool:
    return was == now or not any(compare(was, now, ""))


def compare_lists(was: list, now: list, place: str) -> Iterator[Difference]:
    """Names the items that only one list has, or else says that the order differs."""
    lost, gained, is_in_order = [], list(now), True
    last = 0
    for item in was:
        match = next((at for at, other in enumerate(gained) if is_kept(item, other)), None)
        if match is None:
            lost.append(item)
        else:
            del gained[match]
            is_in_order, last = is_in_order and match >= last, match
    if len(lost) == len(gained) and all(isinstance(item, dict) for item in lost):
        for pair in zip(lost, gained, strict=True):
            yield from compare(*pair, f"{place}[]")
    else:
        yield from (Difference(place, text_of(item), NOTHING) for item in lost)
        yield from (Difference(place, NOTHING, text_of(item)) for item in gained)
    if not (lost or gained or is_in_order):
        yield Difference(f"order of {place}", text_of(was), text_of(now))


def text_of(value: object) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"), sort_keys=True)
