#!/usr/bin/env python3
"""Who may use the page, and how much of it: barred users, logins, and each user's share.

Prints a line for each check, and ends with 1 if one fails.
"""

import contextlib
import http.client
import itertools
import json
import pathlib
import signal
import ssl
import subprocess
import tempfile
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

from children import stop
from page_lab import HERE, Lab, Node, Server, container
from rig.barrier import settled
from rig.waiting import DEADLINE, check, wait

SETTINGS = """\
[mapping."lab.example"]
networks = ["10.20.0.0/24"]
"""
GUESTS = [container(200, "web1", "10.20.0.10/24"), container(201, "payroll", "10.20.0.11/24")]
LOOK = {"/": ["Sys.Audit", "VM.Audit"]}
FOLLOW = "/v1/events?follow=true&new=true"
STREAMS = 16
NUMBERS = itertools.count()


def ticket(lab: Lab, user: str, grants: dict) -> dict[str, str]:
    value = lab.proxmox.do("login", user=user, grants=grants)
    return {"Cookie": "PVEAuthCookie=" + urllib.parse.quote(value)}


def token(lab: Lab, name: str, grants: dict) -> dict[str, str]:
    secret = lab.proxmox.do("token", name=name, grants=grants)
    return {"Authorization": f"PVEAPIToken={name}={secret}"}


def connect(node: Node) -> http.client.HTTPSConnection:
    trust = ssl.create_default_context(cafile=node.authority)
    connection = http.client.HTTPSConnection(
        "127.0.0.1", node.port, timeout=DEADLINE, context=trust
    )
    connection.connect()
    return connection


def begin(node: Node, path: str, headers: dict[str, str]) -> http.client.HTTPSConnection:
    """Sends a request, and leaves its answer unread."""
    connection = connect(node)
    connection.request("GET", path, headers=headers)
    return connection


def barred_users(lab: Lab, node: Node) -> None:
    auditor = ticket(lab, "auditor@pve", LOOK)
    check("an auditor sees all", "payroll" in str(node.call("/v1/guests", auditor)), True)
    for login, reason in (
        (ticket(lab, "walled@pve", {}), "lacks VM.Audit on /vms/201"),
        (token(lab, "walled@pve!a", {}), "lacks VM.Audit on /vms/201"),
        (ticket(lab, "noprop@pve", {}), "does not propagate"),
    ):
        for path in ("/v1/guests", "/v1/search?text=pay", "/v1/status", "/v1/history", FOLLOW):
            status, answer = node.call(path, login)
            check(f"{path}: {reason}", (status, reason in answer.get("error", "")), (403, True))
        check("the page knows it", node.call("/session", login)[1]["may_look"], False)
    status, _ = node.call("/v1/addresses", token(lab, "walled@pve!b", {}))
    check("a barred token still lists its own claims", status, 200)


def logins(lab: Lab, node: Node) -> None:
    tokens = [token(lab, f"ci{number}@pve!a", LOOK) for number in range(30)]
    lab.proxmox.do("latency", seconds=0.5)
    with ThreadPoolExecutor(len(tokens)) as pool:
        found = set(pool.map(lambda login: node.call("/v1/zones", login)[0], tokens))
    lab.proxmox.do("latency", seconds=0)
    check("30 valid tokens at once from one address", found, {200})


def first_lines(node: Node, connections: list[http.client.HTTPSConnection]) -> list[dict]:
    """What each stream brings first. Records change until all have brought something."""

    def read(connection: http.client.HTTPSConnection) -> dict:
        return json.loads(next(line for line in connection.getresponse() if line.strip()))

    def have_come() -> bool:
        node.ctl("record", "add", f"r{next(NUMBERS)}.lab.example", "TXT", "a")
        return all(line.done() for line in lines)

    with ThreadPoolExecutor(len(connections)) as pool:
        lines = [pool.submit(read, connection) for connection in connections]
        wait("events", have_come)
        return [line.result() for line in lines]


def can_follow(node: Node, login: dict[str, str]) -> bool:
    with contextlib.closing(begin(node, FOLLOW, login)) as connection:
        return "index" in first_lines(node, [connection])[0]


def streams(lab: Lab, node: Node) -> None:
    greedy, other = token(lab, "greedy@pve!a", LOOK), token(lab, "other@pve!a", LOOK)
    follower = subprocess.Popen(
        node.command("events", "--follow"),
        stdout=subprocess.DEVNULL,
    )
    connections = [begin(node, FOLLOW, greedy) for _ in range(70)]
    served = sum("index" in line for line in first_lines(node, connections))
    check("a user gets 16 event streams", served, STREAMS)
    check("and no more", can_follow(node, greedy), False)
    check("another user follows events meanwhile", can_follow(node, other), True)
    check("and so does pipamctl", follower.poll(), None)
    stop(follower, 10)
    for connection in connections:
        connection.close()
    wait("a place", lambda: can_follow(node, greedy))
    print("a stream that was closed gives up its place", flush=True)


def waiting_reads(lab: Lab, node: Node) -> None:
    greedy, other = token(lab, "waiting@pve!a", LOOK), token(lab, "quick@pve!a", LOOK)
    for login in (greedy, other):
        node.call("/v1/zones", login)

    def overtakes() -> list[int] | None:
        """The statuses of two requests, unless a read has ended before them."""
        # Reads wait only until the leader is missed, so the handshakes come first.
        settled(lab.nodes)
        connections = [connect(node) for _ in range(100)]
        lab.nodes[1].agent.send_signal(signal.SIGSTOP)
        with ThreadPoolExecutor(100) as pool:
            try:
                for connection in connections:
                    connection.request("GET", "/v1/provisioned", headers=greedy)
                reads = [pool.submit(connection.getresponse) for connection in connections]
                listed = node.call("/v1/guests", other)
                claim = node.call("/v1/addresses/claim", greedy, {"nonsense": 1})
                return None if any(read.done() for read in reads) else [listed[0], claim[0]]
            finally:
                lab.nodes[1].agent.send_signal(signal.SIGCONT)

    # On a busy machine, the first reads may give up before the last is sent.
    statuses = wait("answers while 100 reads wait", overtakes)
    check("100 reads hold up neither another user nor a change", statuses, [200, 400])


def failed_logins(lab: Lab, node: Node) -> None:
    valid = token(lab, "known@pve!a", LOOK)
    node.call("/v1/zones", valid)
    wrong = [{"Authorization": f"PVEAPIToken=nobody@pve!a={number}"} for number in range(14)]
    with ThreadPoolExecutor(len(wrong)) as pool:
        found = sorted(pool.map(lambda login: node.call("/v1/zones", login)[0], wrong))
    check("of 14 wrong tokens, Proxmox is asked about 10", found, [401] * 10 + [429] * 4)
    check("a token that worked goes on working", node.call("/v1/zones", valid)[0], 200)


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        guests = pathlib.Path(folder, "guests.json")
        guests.write_text(json.dumps({"guests": GUESTS}))
        proxmox = Server(HERE / "recorded_access.py", guests, "--nodes", 2)
        with Lab(proxmox, SETTINGS, count=2) as lab:
            node = lab.nodes[0]
            wait("the guests", lambda: "payroll.lab.example" in node.ctl("guest", "list"))
            for part in (barred_users, logins, streams, waiting_reads, failed_logins):
                part(lab, node)


if __name__ == "__main__":
    main()
