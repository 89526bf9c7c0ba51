"""Agents' network: one namespace per node, joined by a bridge, with nftables for partitions.

The caller has to be in new namespaces (unshare --net --mount --pid), so that nothing is left behind
on the machine, and nothing of the machine is touched.
"""

import os
import subprocess

HUB = '10.77.0.254'
NAMESPACES = '/run/netns'


def run(*words, text=None):
    """Runs a program and returns its output; raises an error if it fails."""
    done = subprocess.run(words, input=text, text=True, capture_output=True, timeout=20)
    if done.returncode != 0:
        raise RuntimeError('{0}: {1}'.format(' '.join(words), done.stderr.strip()))
    return done.stdout


def address(node):
    """The IPv4 address of a node."""
    return '10.77.0.{0}'.format(node)


class Network:
    """A bridge that joins Proxmox's API and all nodes."""

    def __init__(self, nodes):
        self.nodes = nodes
        os.makedirs(NAMESPACES, exist_ok=True)
        # Without this, two runs would share the machine's directory with the names of namespaces.
        run('mount', '-t', 'tmpfs', 'tmpfs', NAMESPACES)
        run('ip', 'link', 'set', 'lo', 'up')
        run('ip', 'link', 'add', 'br0', 'type', 'bridge')
        run('ip', 'address', 'add', HUB + '/24', 'dev', 'br0')
        run('ip', 'link', 'set', 'br0', 'up')
        for node in nodes:
            self.join(node)

    def join(self, node):
        """Gives a node its namespace and its link to the bridge."""
        name = 'n{0}'.format(node)
        run('ip', 'netns', 'add', name)
        run('ip', 'link', 'add', 'v{0}'.format(node), 'type', 'veth', 'peer', 'name', 'eth0',
            'netns', name)
        run('ip', 'link', 'set', 'v{0}'.format(node), 'master', 'br0', 'up')
        for words in (['address', 'add', address(node) + '/24', 'dev', 'eth0'],
                      ['link', 'set', 'lo', 'up'], ['link', 'set', 'eth0', 'up']):
            run('ip', '-n', name, *words)
        run(*self.inside(node), 'nft', '-f', '-', text=(
            'table inet faults {\n'
            '  set deaf { type ipv4_addr; }\n'
            '  chain input { type filter hook input priority 0; ip saddr @deaf drop; }\n'
            '}\n'))

    @staticmethod
    def inside(node):
        """The words that run a program in a node's namespace."""
        return ['nsenter', '--net={0}/n{1}'.format(NAMESPACES, node), '--']

    def deafen(self, node, others):
        """From now on the node receives nothing from these nodes, which still hear it."""
        elements = ', '.join(address(other) for other in others)
        run(*self.inside(node), 'nft', 'add element inet faults deaf {{ {0} }}'.format(elements))

    def part(self, one, other):
        """Separates two groups of nodes in both directions."""
        for node in one:
            self.deafen(node, other)
        for node in other:
            self.deafen(node, one)

    def unplug(self, node):
        """Separates a node from everything, Proxmox's API included."""
        run('ip', 'link', 'set', 'v{0}'.format(node), 'down')

    def heal(self):
        """Undoes all of these faults."""
        for node in self.nodes:
            run(*self.inside(node), 'nft', 'flush', 'set', 'inet', 'faults', 'deaf')
            run('ip', 'link', 'set', 'v{0}'.format(node), 'up')
