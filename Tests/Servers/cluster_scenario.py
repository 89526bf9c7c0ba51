"""Common parts of the cluster scenarios: setting up, waiting, and printing figures."""

import argparse
import http.client
import json
import pathlib
import random
import shutil
import signal
import sys
import tempfile
import time

import cluster_network
from cluster_agents import Agent
from cluster_guests import Guests, Proxmox

PATIENCE_SECONDS = 120.0
PAUSE_SECONDS = 0.05
# The status after a wait that ran out of time, see Tests/Runner/sandbox.py.
TIMED_OUT = 75


class WaitTimedOut(TimeoutError):
    """What `wait` waited for did not happen in time."""


class NotYet(Exception):
    """Raised by a condition of `wait` in place of returning False, to say what it has seen."""


def wait(what, condition, seconds=PATIENCE_SECONDS):
    """Waits until `condition` returns something true; returns that.

    A failed assertion ends the wait at once. After any other error in the last try it raises no
    WaitTimedOut, so nothing is repeated, unless the error says that nobody has answered.
    """
    deadline = time.monotonic() + seconds
    last = None
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
            last = None
        except AssertionError:
            raise
        except Exception as error:  # an agent that is not up yet answers in many ways
            last = error
        time.sleep(PAUSE_SECONDS)
    is_late = last is None or isinstance(last, (NotYet, OSError, http.client.HTTPException))
    raise (WaitTimedOut if is_late else TimeoutError)(
        '{0}: not within {1} s; {2!r}'.format(what, seconds, last))


def have_votes(agents):
    """Whether each of these agents lists all of them as voters."""
    for agent in agents:
        members = agent.ask('GET', '/v1/cluster/members?stale=true')[1]['members']
        voters = {member['name'] for member in members if member['is_voter']}
        if not {'pve{0}'.format(other.node) for other in agents} <= voters:
            return False
    return True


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
