#!/usr/bin/env python3
"""Machines get the addresses that were reserved for them, and printers keep theirs.

    unshare --net --mount --pid --fork --kill-child --mount-proc \\
        python proxy_dhcp.py --program .build/debug/pipam

An agent writes reservations for a real dnsmasq, and DHCP clients in namespaces of their own ask it.
Addresses are probed before they are offered. The hosts at them are made here: one refuses
connections, one has a firewall that drops everything, and one answers nothing at all. Needs root.
Prints one JSON object; the status is 1 if a check fails, and the logs are kept then.
"""

import pathlib
import subprocess
import threading
import time

import cluster_network
import cluster_scenario
import proxy_client
from cluster_network import run
from rig.waiting import wait

PORT = 8443
BOOT_FILE = 'boot\\x64\\ipxe.efi?a=1,2'
NETWORK = '10.88.0.0'
REFUSING, SILENT, DEAF = '10.88.0.20', '10.88.0.21', '10.88.0.22'
DROP = 'table inet faults { chain input { type filter hook input priority 0; policy drop; }; }'
MORE = '''
[smart_proxy.dhcp]
hosts_directory = "{directory}/hosts"
options_directory = "{directory}/options"
lease_files = ["{directory}/leases"]
[smart_proxy.networks."10.88.0.0/24"]
[smart_proxy.networks."10.89.0.0/24"]
'''
# udhcpc calls this script with the settings that it received.
SCRIPT = '''#!/bin/sh
[ "$1" = bound ] && printf %s "$ip ${boot_file:-$bootfile} ${siaddr:-$serverid}" > "$OUTCOME"
exit 0
'''


def host(name, address=None, mac=None):
    """Makes a host on the network, with an address or without."""
    run('ip', 'netns', 'add', name)
    run('ip', 'link', 'add', 'v' + name, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', name)
    run('ip', 'link', 'set', 'v' + name, 'master', 'br0', 'up')
    if mac:
        run('ip', '-n', name, 'link', 'set', 'eth0', 'address', mac)
    if address:
        run('ip', '-n', name, 'address', 'add', address + '/24', 'dev', 'eth0')
    run('ip', '-n', name, 'link', 'set', 'lo', 'up')
    run('ip', '-n', name, 'link', 'set', 'eth0', 'up')


def inside(name):
    """The words that run a program on a host."""
    return ['nsenter', '--net={0}/{1}'.format(cluster_network.NAMESPACES, name), '--']


def boot(directory, name):
    """What a host receives by DHCP: address, file and server; None without an answer."""
    outcome = directory / ('outcome-' + name)
    script = directory / 'script'
    script.write_text(SCRIPT)
    script.chmod(0o755)
    outcome.unlink(missing_ok=True)
    subprocess.run(
        inside(name) + ['busybox', 'udhcpc', '-i', 'eth0', '-n', '-q', '-f', '-t', '5', '-T', '1',
                        '-s', str(script), '-O', 'bootfile'],
        env={'PATH': '/usr/sbin:/usr/bin:/sbin:/bin', 'OUTCOME': str(outcome)},
        capture_output=True, text=True, timeout=60, check=False)
    return outcome.read_text().split() if outcome.exists() else None


class Dnsmasq(threading.Thread):
    """The DHCP server of the agent's host. As by the units of foreman.md, it is restarted at
    each change, since it keeps what it has read until then."""

    def __init__(self, directory):
        super().__init__(daemon=True)
        self.directory = directory
        self.is_wanted = True
        # The MAC address whose lease is over at the next start; leases last for at least two
        # minutes.
        self.ended = None
        self.process = self._start()

    def _start(self):
        leases = self.directory / 'leases'
        if self.ended and leases.exists():
            lines = leases.read_text().splitlines(keepends=True)
            leases.write_text(''.join(line for line in lines if self.ended not in line))
        with open(self.directory / 'dnsmasq.log', 'ab') as log:
            return subprocess.Popen(
                inside('n1') + [
                    'dnsmasq', '--keep-in-foreground', '--conf-file=/dev/null', '--port=0',
                    '--user=root', '--interface=eth0', '--bind-interfaces', '--pid-file=',
                    '--dhcp-range=10.88.0.0,static,255.255.255.0', '--log-dhcp',
                    '--interface=eth1', '--dhcp-range=10.89.0.0,static,255.255.255.0',
                    '--dhcp-hostsdir={0}/hosts'.format(self.directory), '--log-facility=-',
                    '--dhcp-optsdir={0}/options'.format(self.directory),
                    '--dhcp-leasefile={0}/leases'.format(self.directory)], stdout=log, stderr=log)

    def run(self):
        known = hosts(self.directory)
        while self.is_wanted:
            found = hosts(self.directory)
            if found != known:
                self.end()
                self.process = self._start()
            known = found
            time.sleep(0.05)
        self.end()

    def end(self):
        """Ends the server with SIGTERM."""
        self.process.terminate()
        self.process.wait()


def hosts(directory):
    """The last octets of the MAC addresses for which dnsmasq has a file."""
    return {int(path.name[-2:], 16) for path in (directory / 'hosts').iterdir()
            if not path.name.startswith('.')}


def reserve(proxy, name, mac, address, related=''):
    """Reserves an address as Foreman does."""
    proxy.expect(200, 'POST', '/dhcp/{0}.0'.format(address.rsplit('.', 1)[0]), {
        'hostname': name + '.example.com', 'mac': mac, 'ip': address, 'nextServer': '10.88.0.9',
        'filename': BOOT_FILE, 'related_macs[]': related})


def check_boot(directory, name, wanted):
    """Checks that a host receives just that address, and its boot file."""
    told = boot(directory, name)
    if not told or told[0] != wanted or BOOT_FILE not in told:
        raise RuntimeError('{0} was told {1}, wanted {2}'.format(name, told, wanted))


def make_trunk():
    """Makes a NIC with the MAC address of host two, in a second network of the agent's host."""
    run('ip', 'netns', 'add', 'trunk')
    run('ip', '-n', 'n1', 'link', 'add', 'eth1', 'type', 'veth', 'peer', 'name', 'eth0',
        'address', '52:54:00:00:00:02', 'netns', 'trunk')
    run('ip', '-n', 'n1', 'address', 'add', '10.89.0.1/24', 'dev', 'eth1')
    run('ip', '-n', 'n1', 'link', 'set', 'eth1', 'up')
    run('ip', '-n', 'trunk', 'link', 'set', 'eth0', 'up')


def check_several_nics(proxy, directory):
    """Either NIC of a bond gets its address, and one NIC gets an address in each network."""
    def is_written(text):
        return any(text in path.read_text() for path in (directory / 'hosts').glob('pipam-*'))

    bond = {'four': '52:54:00:00:00:04', 'five': '52:54:00:00:00:05'}
    for (name, mac), related in zip(bond.items(), reversed(bond.values())):
        host(name, mac=mac)
        reserve(proxy, 'bond', mac, '10.88.0.54', related)
    reserve(proxy, 'two', '52:54:00:00:00:02', '10.89.0.52')
    wait('all are told of', lambda: is_written(bond['five']) and is_written('10.89.0.52'))
    for name in bond:
        check_boot(directory, name, '10.88.0.54')
    check_boot(directory, 'trunk', '10.89.0.52')
    check_boot(directory, 'two', '10.88.0.52')


def carry_out(cluster):
    """Runs the scenario; returns its figures."""
    agent = cluster.agents[0]
    directory = agent.directory
    files = directory / 'tls'
    authority = proxy_client.Authority(files)
    authority.make(proxy_client.FOREMAN)
    authority.make('pve1', alternative='IP:' + cluster_network.address(1))
    for name in ('hosts', 'options'):
        pathlib.Path(directory / name).mkdir()
    with open(agent.configuration, 'a', encoding='ascii') as text:
        text.write(proxy_client.CONFIGURATION.format(
            address=cluster_network.address(1), port=PORT, files=files, name='pve1', probe='true',
            more=MORE.format(directory=directory)))
    run('ip', '-n', 'n1', 'address', 'add', '10.88.0.1/24', 'dev', 'eth0')
    host('refusing', REFUSING)
    host('silent', SILENT)
    run(*inside('silent'), 'nft', '-f', '-', text=DROP)
    host('deaf', DEAF)
    run('ip', '-n', 'deaf', 'link', 'set', 'eth0', 'arp', 'off')
    host('one', mac='52:54:00:00:00:01')
    host('two', mac='52:54:00:00:00:02')
    host('three', mac='52:54:00:00:00:03')
    make_trunk()
    agent.enroll()
    agent.start()
    proxy = proxy_client.Client(cluster_network.address(1), PORT, files)
    wait('the proxy answers', lambda: proxy.get('/dhcp'))
    question = '/dhcp/{0}/unused_ip?mac=52:54:00:00:00:0{1}&from={2}&to={3}'
    # The address of a host that answers is never offered.
    for number in (7, 8):
        if proxy.get(question.format(NETWORK, number, REFUSING, SILENT))['ip'] is not None:
            raise RuntimeError('the address of a host that stands there was offered')
    offered = proxy.get(question.format(NETWORK, 9, REFUSING, DEAF))['ip']
    if offered != DEAF:
        raise RuntimeError('{0} was offered, wanted {1}'.format(offered, DEAF))
    server = Dnsmasq(directory)
    server.start()
    try:
        reserve(proxy, 'one', '52:54:00:00:00:01', '10.88.0.51')
        wait('its file is there', lambda: any((directory / 'hosts').iterdir()))
        check_boot(directory, 'one', '10.88.0.51')
        wait('its lease is known', lambda: proxy.get('/dhcp/' + NETWORK)['leases'])
        reserve(proxy, 'two', '52:54:00:00:00:02', '10.88.0.52')
        wait('both are told of', lambda: hosts(directory) == {1, 2})
        check_boot(directory, 'two', '10.88.0.52')
        # The host is set up again.
        proxy.expect(200, 'DELETE', '/dhcp/{0}/mac/52:54:00:00:00:02'.format(NETWORK))
        reserve(proxy, 'two', '52:54:00:00:00:02', '10.88.0.52')
        # The first host goes, and another one gets its address.
        server.ended = '52:54:00:00:00:01'
        proxy.expect(200, 'DELETE', '/dhcp/{0}/mac/52:54:00:00:00:01'.format(NETWORK))
        reserve(proxy, 'three', '52:54:00:00:00:03', '10.88.0.51')
        wait('it is told of in its place', lambda: hosts(directory) == {2, 3})
        check_boot(directory, 'three', '10.88.0.51')
        check_boot(directory, 'two', '10.88.0.52')
        check_several_nics(proxy, directory)
    finally:
        server.is_wanted = False
        server.join()
    return {'offered': offered}


if __name__ == '__main__':
    cluster_scenario.run(__doc__, [1], 'pdh', carry_out)
