#!/usr/bin/env python3
"""The control API answers and refuses as release 0.8.0 did; answers may have more keys.

Run it in a network namespace of its own. PIPAM_PROGRAMS names the folder of the programs. To add
an exchange, write its request into the recording, and run --record with the programs of 0.8.0.

The lines of the recording, with paths below /v1:

    [name]                                       start a new agent, of those in AGENTS
    METHOD path body => status answer            as JSON; a JSON string stands for plain text
    METHOD path body => status code | error | remedy

<ab*3> is ababab, <correct> is the usual remedy, and # is a masked value. In a request, <fence>,
<link> and <backup> are the last ones that an agent gave.
"""

import argparse
import contextlib
import json
import re
import subprocess
import sys
import time
import urllib.request
from collections.abc import Iterator

from accepted.exchanges import EXCHANGES
from page_lab import HERE, PROGRAMS, ROOT, Lab, Server, container
from rig.control import Reply
from rig.waiting import DEADLINE, check, wait

RELEASE = "0.8.0"
RECORDING = ROOT / f"Tests/Recordings/control-{RELEASE}.txt"

SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.5.0/24"]
[network.lan]
prefix = "10.0.5.0/24"
gateway = "10.0.5.1"
ranges = "10.0.5.50-10.0.5.99"
"""
POWERDNS = '[dns.powerdns]\nurl = "{url}"\napi_key = "{key}"\ndelay = 0\n'
GUESTS = [
    container(101, "db", "10.0.5.11/24", tags="prod"),
    container(102, "web", "10.0.5.12/24"),
    {**container(103, "off", "10.0.5.13/24"), "status": "stopped"},
]
AGENTS = {"first": GUESTS, "restored": GUESTS[:2], "powerdns": GUESTS[:1]}

USUAL_REMEDY = "correct that value and try again"
# Patterns for the end of "path.key.key".
MASKED_KEYS = re.compile(
    r"""( [._](index|version|level|serial|time|at|since|until|expires|fence|term)
        | \.(id|secret|token|problems|notices|cluster_codes|lag|size_octets|(age|uptime)_seconds)
        | ^status\.(cluster|host) | ^health\.checks | ^history\.(items|is_cut)
        | ^events\..*\.(kind|message) | ^restore\.cluster | ^resolvers/recipes\.recipes
        | ^signing.*\.(dnskey|ds|tag|next_step) | ^signing/.*\.waiting | ^signing/enable.*\.state
        )$""",
    re.VERBOSE,
)
MASKED_TEXT = re.compile(
    r"""\d{4}-\d\d-\d\d[T ]\d\d:\d\d[\d:.]*Z?
      | ((?<=127\.0\.0\.1[: ]) | (?<=_port\ =\ ) | (?<="port":\ )) \d+
      | ((?<=to\ version\ ) | (?<=by\ command\ ) | (?<=^key\ ) | (?<=serial\ )) \d+
      | (?<=\.\ )\d{10}(?=\ )  # the serial of an SOA record
      | [\w+/]{43}= | (?<=link=)\w+  # secrets
    """,
    re.VERBOSE,
)
# These depend on the log's indexes. The recordings of commands have their own rule for them.
MASKED_NUMBERS = re.compile(r'((?<="undo":)|(?<="fingerprint":))\d+')
EVENT_KEYS = ("index", "time", "kind", "message")
# For all questions together, so that a failing run ends soon.
PATIENCE_SECONDS = 20
SETTLING_SECONDS = 0.3


def expand(text: str) -> str:
    text = re.sub(r"<([^<>]+)\*(\d+)>", lambda found: found[1] * int(found[2]), text)
    return text.replace("<correct>", USUAL_REMEDY)


def shorten(text: str) -> str:
    text = re.sub(r"(\w)\1{15,}", lambda found: f"<{found[1]}*{len(found[0])}>", text)
    return text.replace(USUAL_REMEDY, "<correct>")


def compact(value: object) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"), sort_keys=True)


def mask(value: object, place: str, prepare=lambda value, _: value) -> object:
    """Puts # for what differs from run to run. `prepare` gets each value first, with its place."""
    value = prepare(value, place)
    if MASKED_KEYS.search(place):
        return "#"
    if isinstance(value, dict):
        return {key: mask(item, f"{place}.{key}", prepare) for key, item in value.items()}
    if isinstance(value, list):
        items = [mask(item, place, prepare) for item in value]
        # Signing keys come in the order of their random tags.
        return sorted(items, key=compact) if place.endswith(".zones.keys") else items
    return MASKED_TEXT.sub("#", value) if isinstance(value, str) else value


def operations(document: str) -> list[str]:
    return sorted(re.findall(r"^  /v1/(\S+):$", document, re.MULTILINE))


def unless_early(answer: Reply) -> Reply | None:
    """A new cluster makes its secret a moment after it has a leader."""
    return None if answer.status == 503 and "secret yet" in answer.text else answer


class Client:
    """Sends requests and gives answers, both in the notation of the recording."""

    def __init__(self, lab: Lab, remembered: dict):
        self.lab, self.remembered = lab, remembered

    def send(self, method: str, target: str, body: str = "") -> Reply:
        text = json.loads(body, strict=False) if body.startswith('"') else body
        return self.lab.nodes[0].exchange(method, f"/v1/{target}", text.encode())

    def transcribe(self, request: str) -> str:
        request = re.sub(r"<(\w+)>", lambda key: str(self.remembered.get(key[1])), expand(request))
        words = request.split(" ", 2)
        path = words[1].partition("?")[0]
        status, kind, text = wait(path, lambda: unless_early(self.send(*words)))
        value = json.loads(text) if kind == "application/json" else {kind: self.gist(path, text)}
        if status >= 400 and "error" in value:
            parts = (self.mask(value.get(key), "") for key in ("code", "error", "remedy"))
            return f"{status} " + " | ".join(map(str, parts)).replace("\n", "\\n")
        return f"{status} " + MASKED_NUMBERS.sub('"#"', compact(self.mask(value, path)))

    def gist(self, path: str, text: str) -> object:
        """What is compared of an answer that is not JSON."""
        if path == "openapi.yaml":
            return dict.fromkeys(operations(text), 1)
        if path == "events":
            events = map(json.loads, text.splitlines())
            return [{key: event[key] for key in EVENT_KEYS} for event in events]
        if path == "backup":
            self.remembered["backup"] = json.dumps(text)[1:-1]
            return text.partition("\n")[0]
        return text

    def mask(self, value: object, place: str) -> object:
        return mask(value, place, self.notice)

    def notice(self, value: object, place: str) -> object:
        """Remembers what later requests need, and masks the lab's folder."""
        if place.endswith(".fence"):
            self.remembered["fence"] = value
        if place == "web/link.url":
            self.remembered["link"] = value.rpartition("=")[2]
        return value.replace(str(self.lab.directory), "#") if isinstance(value, str) else value


@contextlib.contextmanager
def agent(name: str, remembered: dict) -> Iterator[Client]:
    with contextlib.ExitStack() as stack:
        settings = SETTINGS
        if name == "powerdns":
            powerdns = Server(HERE / "powerdns.py")
            stack.callback(powerdns.end)
            settings += POWERDNS.format(**powerdns.facts)
            url = powerdns.facts["direct"] + "/api/v1/servers/localhost/zones"
            for zone in ("lab.example.", "5.0.10.in-addr.arpa."):
                body = json.dumps({"name": zone, "kind": "Native"}).encode()
                request = urllib.request.Request(url, body, {"X-API-Key": powerdns.facts["key"]})
                urllib.request.urlopen(request, None, DEADLINE).close()
        client = Client(stack.enter_context(Lab(AGENTS[name], settings)), remembered)
        wait("the guests", lambda: client.send("POST", "collect")[0] == 200)
        wait("their records", lambda: "10.0.5.11" in client.transcribe("GET records"))
        wait("the host's name", lambda: "pve1.lab" in client.transcribe("GET records"))
        yield client


def compare(wanted: object, found: object, place: str) -> Iterator[str]:
    if isinstance(wanted, dict) and isinstance(found, dict):
        for key, value in wanted.items():
            if key in found:
                yield from compare(value, found[key], f"{place}.{key}")
            else:
                yield f"{place}.{key} is missing"
    elif isinstance(wanted, list) and isinstance(found, list) and len(wanted) == len(found):
        for number, pair in enumerate(zip(wanted, found, strict=True)):
            yield from compare(*pair, f"{place}[{number}]")
    elif compact(wanted) != compact(found):
        yield f"{place} was {compact(wanted):.300}\n    {place} is  {compact(found):.300}"


def differences(request: str, recorded: str, answer: str) -> list[str]:
    def against(wanted: str) -> list[str]:
        if wanted[:5] == answer[:5] and answer[4] in "[{":
            return list(compare(json.loads(wanted[4:]), json.loads(answer[4:]), ""))
        return [] if wanted == answer else [f"was {wanted:.300}\n    is  {answer:.300}"]

    changed = recorded
    for start, old, new, _ in EXCHANGES:
        if request.startswith(start):
            changed = changed.replace(old, new) if old else new
    return against(expand(recorded)) and against(expand(changed))


def exchanges(lines: list[str]) -> Iterator[tuple[int, Client, str, str]]:
    """The index of each line with a request, its agent, the request and the recorded answer."""
    remembered = {}
    with contextlib.ExitStack() as stack:
        for number, line in enumerate(lines):
            if line.startswith("["):
                stack.close()
                client = stack.enter_context(agent(line[1:-1], remembered))
            elif line and not line.startswith("#"):
                request, _, recorded = line.partition(" => ")
                yield number, client, request, recorded


def record(lines: list[str]) -> None:
    version = subprocess.check_output([PROGRAMS / "pipam", "--version"], text=True).strip()
    check("the version of the programs", version, RELEASE)
    settled = 0.0
    for number, client, request, _ in exchanges(lines):
        if request.startswith("GET"):
            time.sleep(max(0, settled - time.monotonic()))
        answer = client.transcribe(request)
        if request.startswith("POST") and answer.startswith("200"):
            settled = time.monotonic() + SETTLING_SECONDS
        lines[number] = f"{request} => {shorten(answer)}"
    RECORDING.write_text("\n".join(lines) + "\n")


def replay(lines: list[str]) -> None:
    count, differing, patience = 0, 0, PATIENCE_SECONDS
    for number, client, request, recorded in exchanges(lines):
        # A question may be ahead of what the agent does in the background.
        waits = request.startswith("GET") and recorded.startswith("200")
        while (found := differences(request, recorded, client.transcribe(request))) and waits:
            if (patience := patience - 0.1) < 0:
                break
            time.sleep(0.1)
        count, differing = count + 1, differing + bool(found)
        if found:
            print(f"{RECORDING.name}:{number + 1}: {request}", *found[:5], sep="\n    ")
    if differing:
        sys.exit(f"{differing} of {count} exchanges differ from {RELEASE}")
    print(f"{count} exchanges are as with {RELEASE}")


def check_coverage(lines: list[str]) -> None:
    """The recorded document names the release's operations; the replay finds them in today's."""
    document = next(line for line in lines if line.startswith("GET openapi.yaml => 200"))
    missing = []
    for path in json.loads(document.partition(" => 200 ")[2])["application/yaml"]:
        pattern = re.compile(r"(GET|POST) " + re.sub(r"{\w+}", "[^/ ]+", path) + "[ ?]")
        if not any(map(pattern.match, lines)):
            missing.append(path)
    check("no operation lacks an exchange", missing, [])


def isolate() -> None:
    if subprocess.check_output(["ip", "link", "show", "up"]):
        sys.exit("the agent must not see this machine's networks: run this with unshare --net")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--record", action="store_true", help="write the answers anew")
    play = record if parser.parse_args().record else replay
    isolate()
    lines = RECORDING.read_text().splitlines()
    play(lines)
    check_coverage(lines)


if __name__ == "__main__":
    main()
