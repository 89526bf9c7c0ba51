#!/usr/bin/env python3
"""Faults and changes on a Proxmox host without an API, while DNS is asked for its guests.

    host_life.py

Programs and /etc/pve disappear and return, guests get interfaces and other addresses, and run
Docker and keepalived. Prints a line for each check, and ends with 1 if one fails or an answer was
wrong meanwhile.
"""

import pathlib
import signal
import sys
import tempfile
import time

sys.dont_write_bytecode = True
import host_lab  # noqa: E402
from host_lab import LOCAL, ip  # noqa: E402
from rig.waiting import seconds_until, wait  # noqa: E402

CONFIGURATION = """\
[cluster]
listen = "127.0.0.1:8553"
[nameserver]
listen = ["127.0.0.1:5300"]
[mapping."lab.example"]
networks = ["10.0.0.0/8", "172.16.0.0/12", "fd00::/8"]
"""
AAAA = 28


def name(vmid):
    return 'g{0}.lab.example'.format(vmid)


def settings(vmid, interfaces=1):
    lines = ['hostname: g{0}'.format(vmid)]
    lines += ['net{0}: name=eth{0},bridge=vmbr0,hwaddr={1},ip=dhcp'.format(
        number, host_lab.mac(vmid, number)) for number in range(interfaces)]
    return '\n'.join(lines) + '\n'


class Life:
    """One host with a few containers, and a watcher that asks for them."""

    def __init__(self, host):
        self.host = host
        host.bridge('vmbr0', 'eno0')
        self.watcher = None
        for vmid in (200, 201, 202):
            host.files.put(vmid, 'lxc', settings(vmid))
            host.start_container(vmid, 'vmbr0', '10.20.0.{0}/16'.format(vmid))
        host.files.tell()
        host.configure(CONFIGURATION)
        host.start_observer()
        host.start_agent()

    def expect(self, vmid, *answers):
        """From now on only these answers are right."""
        self.watcher.allowed[name(vmid)] = [sorted(answer) for answer in answers]

    def seen(self, what, vmid, *addresses):
        """Waits until the name leads to these addresses and no others."""
        taken = seconds_until(
            what, lambda: LOCAL.resolve(name(vmid)) == sorted(addresses), pause=0.002)
        self.expect(vmid, addresses)
        print('{0} ({1:.0f} ms)'.format(what, 1000 * taken), flush=True)

    def change(self, vmid, old, new):
        """Replaces an address of a container, as DHCP may."""
        self.expect(vmid, [old], [old, new], [new])
        ip('address delete {0}/16 dev eth0'.format(old), 'address add {0}/16 dev eth0'.format(new),
           inside='ct{0}'.format(vmid))

    # Faults of the host

    def restart_observer(self):
        host_lab.end(self.host.observer, signal.SIGKILL)
        self.change(200, '10.20.0.200', '10.20.1.200')
        self.host.start_observer()
        self.seen('what changed while the observer was away is answered', 200, '10.20.1.200')

    def restart_agent(self):
        self.watcher.end()
        host_lab.end(self.host.agent)
        ip('address delete 10.20.1.200/16 dev eth0', 'address add 10.20.2.200/16 dev eth0',
           inside='ct200')
        self.host.start_agent()
        wait('names after a restart', lambda: LOCAL.resolve(name(201)) == ['10.20.0.201'])
        self.seen('what changed while the agent was away is answered', 200, '10.20.2.200')
        self.watch()

    def restart_files(self):
        """Acts like a restart of pve-cluster: an empty directory, then new counters."""
        files = self.host.files
        away = files.root.with_name('away')
        files.root.rename(away)
        files.root.mkdir()
        self.change(200, '10.20.2.200', '10.20.3.200')
        self.seen('without /etc/pve a new address is answered', 200, '10.20.3.200')
        time.sleep(3)
        files.root.rmdir()
        away.rename(files.root)
        files.start, files.version = 2, 0
        files.put(203, 'lxc', settings(203))
        files.tell()
        self.host.start_container(203, 'vmbr0', '10.20.0.203/16')
        self.seen('with /etc/pve back, a new guest is answered for', 203, '10.20.0.203')

    def lose_quorum(self):
        """Without quorum the lists may be old, so a guest that they lack is not gone."""
        files = self.host.files
        guest = files.guests.pop(202)
        files.quorate, files.version = 0, files.version + 1
        files.tell()
        self.change(200, '10.20.3.200', '10.20.4.200')
        self.seen('without quorum a new address is answered', 200, '10.20.4.200')
        time.sleep(3)
        if self.host.guest(202)['is_gone']:
            sys.exit('without quorum a guest was taken for gone')
        files.guests[202], files.quorate = guest, 1
        files.tell()

    # Changes of guests

    def plug_in(self):
        files = self.host.files
        files.put(201, 'lxc', settings(201, interfaces=2))
        files.tell()
        self.expect(201, ['10.20.0.201'], ['10.20.0.201', '10.30.0.201'])
        self.host.plug_in(201, 1, 'vmbr0')
        ip('link set eth1 up', 'address add 10.30.0.201/16 dev eth1', inside='ct201')
        self.seen('a second interface is answered with', 201, '10.20.0.201', '10.30.0.201')

    def start_again(self):
        """Restarts a container, which gets its address from DHCP late."""
        self.host.stop_container(202)
        time.sleep(1)
        self.expect(202, ['10.20.0.202'], ['10.20.1.202'])
        self.host.start_container(202, 'vmbr0')
        time.sleep(2)
        ip('address add 10.20.1.202/16 dev eth0', inside='ct202')
        self.seen('a container that starts again has its new address', 202, '10.20.1.202')

    def fill(self):
        """Adds Docker's bridge, a container in it, and a macvlan: their addresses are not the
        guest's."""
        ip('netns add inner')
        ip('link add docker0 type bridge', 'address add 172.17.0.1/16 dev docker0',
           'link set docker0 up', 'link add br-0123456789ab type bridge',
           'address add 172.18.0.1/16 dev br-0123456789ab',
           'link add veth1a2b3c4 type veth peer name eth0 netns inner',
           'link set veth1a2b3c4 master docker0 up', 'link add link eth0 name mac0 type macvlan',
           'link set mac0 up', 'address add 10.20.9.9/16 dev mac0', inside='ct202')
        ip('link set eth0 up', 'address add 172.17.0.2/16 dev eth0', inside='inner')
        self.expect(202, ['10.20.1.202'], ['10.20.1.202', '10.20.2.202'])
        ip('address add 10.20.2.202/16 dev eth0', inside='ct202')
        self.seen('what Docker has inside is not published', 202, '10.20.1.202', '10.20.2.202')

    def carry(self):
        """Moves a virtual address from one container to another, as keepalived does: it belongs to
        neither."""
        for place in ('ct202', 'ct203', 'ct202'):
            ip('address add 10.20.8.1/32 dev eth0', inside=place)
            time.sleep(1)
            ip('address delete 10.20.8.1/32 dev eth0', inside=place)
        self.seen('a virtual address is nobody\'s own', 203, '10.20.0.203')

    def watch(self):
        allowed = self.watcher.allowed if self.watcher else {}
        self.watcher = host_lab.Watcher(['127.0.0.1'])
        self.watcher.allowed = allowed

    def check(self):
        self.watcher.end()
        if self.watcher.wrong:
            sys.exit('\n'.join(self.watcher.wrong[:20]))
        print('queries={0}'.format(self.watcher.asked))


def main():
    with tempfile.TemporaryDirectory(prefix='pipam-life-') as folder:
        life = Life(host_lab.Host('pve1', pathlib.Path(folder)))
        try:
            for vmid in (200, 201, 202):
                wait('names', lambda: LOCAL.resolve(name(vmid)))
            life.watch()
            for vmid in (200, 201, 202):
                life.expect(vmid, ['10.20.0.{0}'.format(vmid)])
            for step in (life.restart_observer, life.restart_agent, life.restart_files,
                         life.lose_quorum, life.plug_in, life.start_again, life.fill, life.carry):
                step()
            life.check()
        except (Exception, SystemExit):
            print(life.host.log()[-4000:], file=sys.stderr)
            raise
        finally:
            host_lab.end(life.host.agent)


host_lab.enter()
main()
