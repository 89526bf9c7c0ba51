"""Common parts of the cluster scenarios: setting up, finding the leader, and printing figures."""

import argparse
import json
import pathlib
import random
import shutil
import signal
import sys
import tempfile
import traceback

import cluster_network
from cluster_agents import Agent
from cluster_guests import Guests, Proxmox
from rig.errors import TIMED_OUT, WaitTimedOut


def have_votes(agents):
    """Whether each of these agents lists all of them as voters."""
    for agent in agents:
        members = agent.get('/v1/cluster/members?stale=true')['members']
        voters = {member['name'] for member in members if member['is_voter']}
        if not {'pve{0}'.format(other.node) for other in agents} <= voters:
            return False
    return True


def leader(agents):
    """The leader that all agents name; None if they differ, or name none."""
    names = {agent.get('/v1/cluster').get('leader', {}).get('name') for agent in agents}
    return next((a for a in agents if names == {'pve{0}'.format(a.node)}), None)


class Cluster:
    """A network with a host for each node, Proxmox's API, and agents that are not started yet."""

    def __init__(self, program, nodes, directory, chance):
        self.network = cluster_network.Network(nodes)
        self.guests = Guests(nodes, chance)
        self.proxmox = Proxmox(directory / 'guests.json', self.guests, len(nodes))
        common = directory / 'common'
        common.mkdir(mode=0o700)
        self.agents = [Agent(node, program, directory, self.proxmox.ready, common)
                       for node in nodes]


def new_directory(prefix):
    """A directory for a run, with a short path, since that of a socket has little room."""
    return pathlib.Path(tempfile.mkdtemp(prefix=prefix))


def main(description, nodes, prefix, carry_out):
    """Runs a scenario that needs nothing but the agents."""
    run(description, nodes, prefix, lambda cluster: carry_out(cluster.agents))


def run(description, nodes, prefix, carry_out):
    """Runs a scenario, and prints the figures that it returns; the status is 0 if it succeeds."""
    parser = argparse.ArgumentParser(description=description.splitlines()[0])
    parser.add_argument('--program', required=True)
    options = parser.parse_args()
    # The caller may have blocked signals, and child processes would inherit that.
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    directory = new_directory(prefix)
    cluster = Cluster(options.program, nodes, directory, random.Random(1))
    failure = None
    try:
        figures = carry_out(cluster)
    except Exception as error:
        traceback.print_exc()
        failure = error
    finally:
        for agent in cluster.agents:
            if agent.process:
                agent.kill()
    if crashes := [crash for agent in cluster.agents for crash in agent.crashes()]:
        failure = RuntimeError('agents crashed: {0}; {1!r}'.format(crashes, failure))
    if failure:
        print(json.dumps({'finding': repr(failure)}), flush=True)
        print('logs in {0}'.format(directory), file=sys.stderr)
        # An agent that ended by itself explains a wait in vain better than a busy machine does.
        is_whole = not any(agent.ends for agent in cluster.agents)
        sys.exit(TIMED_OUT if isinstance(failure, WaitTimedOut) and is_whole else 1)
    print(json.dumps(figures), flush=True)
    shutil.rmtree(directory, ignore_errors=True)
