"""One zone of own records at each version of pipam, and at the best other server for each row."""

import contextlib
import re
import socket
import struct
from collections.abc import Callable, Iterator

import fill
import names
import servers
import table
from meter import cpu_ms, memory_mib, wait_until_idle
from rig.barrier import settled
from rig.commands import run_command
from rig.errors import Wrong
from sites import Site
from update_messages import Sender, key_in
from versions import Version

ZONE = "big.example."
TURNS = 3
CONNECTIONS = 2000
# All turns together stay within a key's burst of 1,000 updates.
UPDATES = 300
# Longer than the pauses in what a server does after its start.
CALM_SECONDS = 0.5


class Agent:
    """pipam with the zone, and no guests."""

    def __init__(self, site: Site):
        self.site, self.host, self.port = site, site.main, site.main.dns_port
        self.host.start()
        self.host.wait_for_leader()
        file = site.write("big.zone", fill.zone_file("big.example", site.size))
        self.host.ctl("zone", "import", "--yes", file)
        self.key = key_in("bench", self.host.ctl("key", "add", "bench", "--for", "nsupdate"))

    @property
    def pid(self) -> int:
        return self.host.agent.pid

    def stop(self) -> None:
        settled([self.host])
        wait_until_idle([self.pid], CALM_SECONDS)
        self.host.stop()

    def start(self) -> None:
        """Returns at the first answer."""
        self.host.start()
        fill.wait_for_names(self.host, {"h0.big.example": fill.address(fill.RECORDS, 0)})

    def sign(self) -> None:
        self.host.ctl("zone", "dnssec", "enable", ZONE)
        settled([self.host])


Server = Agent | servers.Knot | servers.BIND


def best_ms(server: Server, act: Callable[[int], object]) -> float:
    """The least processor time of the server in some turns."""
    taken = []
    for turn in range(TURNS):
        wait_until_idle([server.pid], CALM_SECONDS)
        before = cpu_ms(server.pid)
        act(turn)
        wait_until_idle([server.pid])
        taken.append(cpu_ms(server.pid) - before)
    return min(taken)


def start_ms(server: Server) -> float:
    taken = []
    for _ in range(TURNS):
        server.stop()
        server.start()
        taken.append(cpu_ms(server.pid))
    return min(taken)


def anonymous_mib(server: Server) -> float:
    """At rest after a start, so that nothing is left of the import or the signing."""
    server.stop()
    server.start()
    wait_until_idle([server.pid], CALM_SECONDS)
    return memory_mib(server.pid, "RssAnon")


def connection_microseconds(server: Server) -> float:
    query = names.question(1, "h0.big.example")

    def connect(_: int) -> None:
        for _ in range(CONNECTIONS):
            with socket.create_connection(("127.0.0.1", server.port), 10) as connection:
                connection.sendall(struct.pack("!H", len(query)) + query)
                with connection.makefile("rb") as stream:
                    answer = stream.read(int.from_bytes(stream.read(2)))
            if names.address(answer, len(query)) != fill.address(fill.RECORDS, 0):
                raise Wrong(f"a wrong answer over TCP: {answer.hex()}")

    return 1000 * best_ms(server, connect) / CONNECTIONS


def update_ms(server: Server) -> float:
    sender = Sender("127.0.0.1", server.key, server.port)

    def update(turn: int) -> None:
        for number in range(turn * UPDATES, (turn + 1) * UPDATES):
            code = sender.add(f"u{number}.{ZONE}", "A", fill.address(200, number), ZONE)
            if code != "NOERROR":
                raise Wrong(f"an update is answered with {code}")

    return best_ms(server, update) / UPDATES


def transfer(server: Server, section: str) -> str:
    words = ["dig", "@127.0.0.1", "-p", server.port, "+time=60", "+noall", "+stats", section]
    text = run_command([*words, ZONE, "AXFR"]).stdout
    if "XFR size" not in text:
        raise Wrong(f"the transfer has failed: {text[-500:]}")
    return text


def transfer_ms(server: Server) -> float:
    return best_ms(server, lambda _: transfer(server, "+noanswer"))


UNSIGNED = [
    ("start until the first answer, ms", servers.Knot, start_ms),
    ("anonymous memory, MiB", servers.Knot, anonymous_mib),
    ("a new TCP connection with one query, µs", servers.Knot, connection_microseconds),
    ("a single dynamic update, ms", servers.BIND, update_ms),
]
SIGNED = [
    ("anonymous memory with a signed zone, MiB", servers.Knot, anonymous_mib),
    ("a signed zone's transfer, ms", servers.Knot, transfer_ms),
]


@contextlib.contextmanager
def peer_with_zone_of(agent: Agent, kind: type) -> Iterator[Server]:
    """Another server with the very records that the agent has now."""
    peer = kind(agent.site.folder, [servers.ZoneFile(ZONE, transfer(agent, "+answer"))])
    try:
        peer.start()
        yield peer
    finally:
        peer.stop()


def print_rows(rows: list, agents: list[Agent]) -> None:
    for name, kind, measure in rows:
        with peer_with_zone_of(agents[-1], kind) as peer:
            figures = [measure(server) for server in (*agents, peer)]
        cells = [*map(table.number, figures), kind.__name__, f"{figures[-2] / figures[-1]:.2f}"]
        table.line(name, [cells], 14)


def compare(versions: list[Version], count: int, only: re.Pattern) -> None:
    unsigned, signed = ([row for row in rows if only.search(row[0])] for rows in (UNSIGNED, SIGNED))
    if not unsigned + signed:
        return
    print()
    title = f"## peers, with {count:,} names; times are processor time"
    table.line(title, [[*map(str, versions), "peer", "", "ratio"]], 14)
    with contextlib.ExitStack() as stack:
        agents = [Agent(stack.enter_context(Site(one, count, guests=0))) for one in versions]
        print_rows(unsigned, agents)
        if signed:
            for agent in agents:
                agent.sign()
            print_rows(signed, agents)
