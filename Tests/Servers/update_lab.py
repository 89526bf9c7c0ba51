"""Three agents that take dynamic updates at port 53, and checks that run against them."""

import argparse
import dataclasses
import pathlib
import subprocess
import sys
import time
from collections.abc import Callable

import cluster_network
import cluster_scenario
import dns.tsig
from cluster_agents import Agent
from cluster_scenario import have_votes, leader
from rig.barrier import settled
from rig.name_server import NameServer
from rig.waiting import has_become, wait
from update_messages import ZONE, Sender, key_in

NODES = [1, 2, 3]
NAME_SERVERS = '[dns.name_servers]\n' + ''.join(
    f'"ns{node}.{ZONE}" = ["{cluster_network.address(node)}"]\n' for node in NODES)


@dataclasses.dataclass
class Key:
    """What `pipamctl key add` printed, and a sender with that key for each host."""

    settings: str
    tsig: dns.tsig.Key
    at: list[Sender]


def expect(found: object, wanted: object) -> None:
    """Ends the scenario unless the two are equal."""
    assert found == wanted, f'{found!r}, wanted {wanted!r}'


class Lab:
    """The cluster. Its guests are app100 at 10.0.1.1 to app304 at 10.0.3.5."""

    def __init__(self, cluster: cluster_scenario.Cluster) -> None:
        self.cluster, self.agents = cluster, cluster.agents
        self.first = self.agents[0]
        self.directory: pathlib.Path = self.agents[0].directory.parent
        self.unsigned = [Sender(cluster_network.address(node)) for node in NODES]

    def start(self, more: str = '') -> None:
        """Starts the agents, with `more` at the end of their configuration."""
        for agent in self.agents:
            # Updates fail during an election.
            agent.keep_leader()
            agent.dns = NameServer(cluster_network.address(agent.node))
            agent.configuration.write_text(
                agent.configuration.read_text().replace(':5300', ':53')
                .replace('[dns]\n', '[dns]\nsoa_minimum = 1\n') + NAME_SERVERS + more)
            agent.enroll()
            agent.start()
        self.await_cluster()

    def await_cluster(self) -> None:
        """Waits until all hosts vote, and answer for the guests of all."""
        wait('the cluster forms', lambda: have_votes(self.agents) and leader(self.agents))
        for node in NODES:
            self.see(f'app{node}00', 'A', f'10.0.{node}.1')
        settled(self.agents)

    def leader(self) -> Agent:
        """The agent that leads."""
        return wait('somebody leads', lambda: leader(self.agents))

    def key(self, name: str, client: str, *options: str) -> Key:
        """Adds a key."""
        return self.printed(name, self.first.ctl('key', 'add', name, '--for', client, *options))

    def printed(self, name: str, settings: str) -> Key:
        """The key in a client's settings. All hosts have to know it at once."""
        tsig = key_in(name, settings)
        key = Key(settings, tsig, [Sender(host.address, tsig) for host in self.unsigned])
        for host in key.at:
            host.data(ZONE, 'SOA')
        return key

    def notice(self, code: str, *words: str) -> dict:
        """Waits until all hosts show a notice with these words in its message."""
        def find(agent: Agent) -> list[dict]:
            return [notice for notice in agent.ask('status')['notices']
                    if notice['code'] == code and all(word in notice['message'] for word in words)]
        for agent in self.agents:
            found = wait(f'{code} says {words}', lambda agent=agent: find(agent))
        return found[0]

    def see(self, name: str, kind: str, *data: str) -> None:
        """Waits until all hosts answer with exactly these records."""
        for host in self.unsigned:
            wait(f'{host.address} has {name} {kind} {data}',
                 lambda host=host: has_become(host.data(name, kind), sorted(data)))

    def records(self, name: str, kind: str) -> list[dict]:
        """The entries of `record list` for a name and a type."""
        name = name if name.endswith('.') else f'{name}.{ZONE}'
        return [record for record in self.first.ask('record', 'list')['records']
                if (record['name'], record['type']) == (name, kind)]

    def covers(self, name: str, kind: str, key: str) -> list[str | None]:
        """Who covers the key's record set, by `record list`; empty if the key has none."""
        return [record.get('covered_by') for record in self.records(name, kind)
                if record.get('key') == key]

    def nsupdate(self, key: Key, node: int, *lines: str, tcp: bool = False) -> str:
        """Sends one update with the printed key file; returns what nsupdate complains of."""
        file = self.directory / 'nsupdate.key'
        file.write_text(key.settings)
        done = subprocess.run(
            ['nsupdate', '-k', file, '-u', '20', *(['-v'] if tcp else [])], text=True, timeout=120,
            input='\n'.join([f'server {cluster_network.address(node)}', *lines, 'send', '']),
            capture_output=True, check=False)
        expect(done.returncode != 0, bool(done.stderr))
        return done.stderr.strip()


def main(description: str, checks: list[Callable[[Lab], object]],
         start: Callable[[Lab], None] = Lab.start) -> None:
    """Runs the checks, or those that `--only` names, and prints the seconds that each took."""
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument('--only', nargs='+', choices=[check.__name__ for check in checks])
    options, sys.argv[1:] = parser.parse_known_args()

    def carry_out(cluster: cluster_scenario.Cluster) -> dict:
        lab, seconds = Lab(cluster), {}
        chosen = [check for check in checks if not options.only or check.__name__ in options.only]
        for step in [start, *chosen]:
            print(step.__name__, file=sys.stderr, flush=True)
            begun = time.monotonic()
            step(lab)
            seconds[step.__name__] = round(time.monotonic() - begun, 1)
        return {'seconds': seconds}
    cluster_scenario.run(description, NODES, 'pcu', carry_out)
