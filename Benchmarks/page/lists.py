"""The agent's CPU time for each list, in a cluster and in one that has ten times as much of all.

For each unit of size there are four guests, two entries and two networks. One network is declared,
and mapped to a zone of its own; the other is only seen on guests. Every tenth unit has a claim,
and every hundredth a network that a command added.

    LIST_cpu_ms_SIZE   the least of three rounds, since the agent's own work only adds to it
    LIST_ratio         of the two; it should be at most 12
"""

import sys
from collections.abc import Iterator

import page_lab
from churn import cpu_seconds
from rig.waiting import wait

ROUND_SECONDS = 0.1
LISTS = {
    "networks": "networks",
    "network_show": "networks/addresses?network=10.0.0.0/8&limit=65536",
    "addresses": "addresses",
    "addresses_of_vlan": "addresses?vlan=7",
    "export": "addresses/export",
    "guests": "guests",
    "guest_show": "guests/1001",
    "inventory": "inventory",
    "records": "records",
    "zones": "zones",
    "search": "search?text=10.&limit=10000",
    "topology": "topology",
    "hosts": "hosts",
    "history": "history?limit=200",
    "status": "status",
}


def stem(number: int) -> str:
    """The first three octets of a network, as Benchmarks/scale/proxmox.py numbers them."""
    return f"10.{number // 250}.{number % 250}"


def settings(size: int) -> str:
    return '[dns]\nreverse_zones = ["10.0.0.0/8"]\n' + "".join(
        f'[network.n{n}]\nprefix = "{stem(n)}.0/24"\ngateway = "{stem(n)}.1"\nvlan = 7\n'
        f'[mapping."n{n}.example"]\nnetworks = ["{stem(n)}.0/24"]\n'
        for n in range(size)
    )


def fill(node: page_lab.Node, size: int) -> None:
    sheet = node.directory / "hosts"
    sheet.write_text(
        "".join(f"{stem(n)}.{k} e{k}.n{n}.example\n" for n in range(size) for k in (100, 102))
    )
    commands = [("address", "import", "--yes", str(sheet))]
    for n in range(0, size, 10):
        commands.append(("address", "claim", f"n{n}", "--key", f"key{n}"))
    for n in range(0, size, 100):
        commands.append(("network", "add", f"added{n}", f"{stem(2 * size + n)}.0/24"))
    for command in commands:
        node.ctl(*command)


def get(node: page_lab.Node, path: str) -> None:
    """The answer is not parsed, since that is not the agent's time."""
    reply = node.exchange("GET", f"/v1/{path}")
    if reply.status != 200:
        sys.exit(f"{path}: {reply.text}")


def cpu_milliseconds(node: page_lab.Node, path: str) -> float:
    start, count = cpu_seconds(node), 0
    while not count or cpu_seconds(node) - start < ROUND_SECONDS:
        get(node, path)
        count += 1
    return 1000 * (cpu_seconds(node) - start) / count


def costs(size: int) -> dict[str, float]:
    proxmox = page_lab.Server(page_lab.ROOT / "Benchmarks/scale/proxmox.py", 4 * size, 2)
    with page_lab.Lab(proxmox, settings(size)) as lab:
        node = lab.nodes[0]
        wait(
            "all names",
            lambda: node.ask("status").get("guests", {}).get("named") == 2 * size,
            pause=1,
        )
        fill(node, size)
        rounds = [{name: cpu_milliseconds(node, LISTS[name]) for name in LISTS} for _ in range(3)]
    return {name: min(taken[name] for taken in rounds) for name in LISTS}


def measure(size: int) -> Iterator[tuple[str, float]]:
    found = {}
    for each in (size, 10 * size):
        found[each] = costs(each)
        yield from ((f"{name}_cpu_ms_{each}", cost) for name, cost in found[each].items())
    yield from ((f"{name}_ratio", found[10 * size][name] / found[size][name]) for name in LISTS)
