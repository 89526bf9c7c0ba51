#!/usr/bin/env python3
"""Real clients send dynamic updates to three agents, which are killed and restored.

    unshare --net --mount --pid --fork --kill-child --mount-proc \\
        python cluster_update_clients.py --program .build/debug/pipam [--only CHECK...]

Each function of CHECKS says what it shows; the clients get the settings that `pipamctl key add`
prints. Needs root and `Tests/Servers/install long`. Prints one JSON object; the status is 1 if a
check fails, and the logs are kept then.
"""

import base64
import concurrent.futures
import contextlib
import itertools
import random
import sys
import threading

import cluster_backup
import cluster_history
import update_clients as clients
import update_differential
import update_lab
from cluster_agents import Agent
from cluster_guests import Guests, Proxmox
from cluster_network import HUB, run
from rig.barrier import settled
from rig.errors import NoAnswer
from rig.waiting import has_become, wait
from update_lab import Lab, expect
from update_messages import ZONE, Sender, pointer

SEEDED_UPDATES = 200
# So many updates are confirmed before a leader is killed, and after it is back.
CONFIRMED_UPDATES = 60


def start(lab: Lab) -> None:
    """Starts the agents with PowerDNS as their provider."""
    cluster_history.start_powerdns(lab.directory)
    lab.start(f'[dns.powerdns]\nurl = "http://{HUB}:{cluster_history.API_PORT}"\n'
              f'api_key = "{cluster_history.KEY}"\ndelay = 0\nauto_approve = true\n')


def kea_names_a_lease(lab: Lab) -> None:
    """A lease, its renewal, its release and its expiry; a laptop that calls itself as a guest."""
    key = lab.key('kea', 'kea')
    ddns, dhcp = clients.KeaDDNS(lab.directory), clients.KeaDHCP(lab.directory)
    ddns.start(key.settings, 'DHCP_DDNS_STARTED')
    dhcp.serve(ZONE)

    def is_named(name: str, address: str, is_leased: bool = True) -> None:
        lab.see(name, 'A', *[address] * is_leased)
        lab.see(pointer(address), 'PTR', *[f'{name}.{ZONE}'] * is_leased)
    laptop = clients.Laptop(lab.directory, 'laptop', '10.0.50.150')
    is_named('laptop', '10.0.50.150')
    expect(lab.covers('laptop', 'A', 'kea'), [None])
    # A renewal brings back a name that is missing, as after an election.
    expect(key.at[0].delete('laptop', 'A'), 'NOERROR')
    laptop.renew()
    wait('the name is back', lambda: key.at[0].data('laptop', 'A'))
    is_named('laptop', '10.0.50.150')
    laptop.release()
    is_named('laptop', '10.0.50.150', False)
    lab.see('laptop', 'DHCID')
    wait('the history leaves the renewal out', lambda: has_become(
        [bool(item['to']) for item in lab.first.ask('history', pointer('10.0.50.150'))['items']
         if item['subject'].endswith(' PTR')], [True, False]))

    # The guest has an address that Kea gives out, and its system has another name.
    lab.cluster.guests.move(lab.cluster.proxmox, 103, (50, 151))
    is_named('app103', '10.0.50.151')
    guest = clients.Laptop(lab.directory, 'ubuntu', '10.0.50.151')
    namesake = clients.Laptop(lab.directory, 'app100', '10.0.50.152')
    wait('its PTR is covered', lambda: lab.covers(
        pointer('10.0.50.151'), 'PTR', 'kea') == ['guest 103'])
    wait('Kea is told that the name is taken', lambda: 'app100.' + ZONE in ddns.log())
    lab.see('ubuntu', 'A', '10.0.50.151')
    is_named('app103', '10.0.50.151')
    is_named('app100', '10.0.1.1')
    for computer in (laptop, guest, namesake):
        computer.stop()
    lab.see('ubuntu', 'A')
    wait('all leases have expired', lambda: not [
        record for record in lab.first.ask('record', 'list')['records']
        if record.get('key') == 'kea'])
    is_named('app103', '10.0.50.151')
    the_router_is_reset(lab, dhcp, ddns)
    for server in (dhcp, ddns):
        server.stop()


def the_router_is_reset(lab: Lab, dhcp: clients.KeaDHCP, ddns: clients.KeaDDNS) -> None:
    """Its old names block new leases until the operator removes them, by name or by age."""
    old = {'tablet': '10.0.50.160', 'radio': '10.0.50.161'}
    computers = [clients.Laptop(lab.directory, *lease) for lease in old.items()]
    for name, address in old.items():
        lab.see(pointer(address), 'PTR', f'{name}.{ZONE}')
    for computer in computers:
        computer.stop()
    dhcp.reset()
    tablet = clients.Laptop(lab.directory, 'tablet-new', '10.0.50.162')
    wait('Kea tries the name', lambda: '10.0.50.162' in ddns.log())
    lab.see('tablet', 'A', old['tablet'])
    expect(lab.first.ask('record', 'remove', 'tablet.' + ZONE, '--key', 'kea')['removed'], 4)
    tablet.renew()
    lab.see('tablet', 'A', '10.0.50.162')
    tablet.stop()
    by_age = 'record', 'remove', '--key', 'kea', '--older-than'
    expect(lab.first.ask(*by_age, '1d')['outcome'], 'unchanged')
    wait('the rest goes', lambda: 'radio' in lab.first.ctl(*by_age, '1s'))
    for address in old.values():
        lab.see(pointer(address), 'PTR')
    lab.first.ctl('undo')
    lab.see('radio', 'A', old['radio'])
    lab.first.ctl('key', 'remove', 'kea')


def certificates_are_issued(lab: Lab) -> None:
    """To certbot and Traefik for one name, despite each other's leftovers; also below an alias."""
    resolver, pebble = clients.Dnsmasq(lab.directory), clients.Pebble(lab.directory)
    resolver.start(lab.first.ctl('resolver', 'dnsmasq'))
    wait('the resolver finds a guest', lambda: Sender(resolver.address).data('app100', 'A'))
    pebble.start(lab.unsigned[2].address)
    names = ['*.app100.example.com', 'app100.example.com']
    proxy = lab.key('traefik', 'traefik')
    expect(proxy.at[0].add('_acme-challenge.app100', 'TXT', 'left'), 'NOERROR')
    certbot = lab.key('certbot', 'certbot')
    expect(clients.Certbot(lab.directory).obtain(certbot.settings, pebble, names), names)
    lab.see('_acme-challenge.app100', 'TXT', '"left"')
    expect(certbot.at[0].add('_acme-challenge.app100', 'TXT', 'more'), 'NOERROR')
    expect([record['key'] for record in lab.records('_acme-challenge.app100', 'TXT')],
           ['traefik', 'certbot'])
    assert '_acme-challenge' not in lab.first.ctl('history')
    if clients.TRAEFIK.exists():
        lab.first.ctl('guest', 'set', '101', '--alias', '*.apps')
        lab.see('shop.apps', 'A', '10.0.1.2')
        traefik, name = clients.Traefik(lab.directory), 'shop.apps.example.com'
        lab.first.ctl('record', 'add', 'app101.' + ZONE, 'TXT', 'mine')
        expect(traefik.obtain(proxy.settings, pebble, name), [name])
        lab.see('app101', 'TXT', '"mine"')
        traefik.stop()
        expect(traefik.obtain(proxy.settings, pebble, names[1]), names[1:])
        lab.see('_acme-challenge.app100', 'TXT', '"more"')
        traefik.stop()
    else:
        print('Traefik is not installed, and is skipped', file=sys.stderr)
    for server in (pebble, resolver):
        server.stop()


def a_second_pipam_keeps_its_guests_here(lab: Lab) -> None:
    """They come, move and are hidden; the name of a guest of ours is a conflict there."""
    key, directory = lab.key('branch', 'pipam'), lab.directory / 'second'
    (directory / 'common').mkdir(mode=0o700, parents=True)
    lab.cluster.network.join(4)
    guests = Guests([4], random.Random(1))
    proxmox = Proxmox(directory / 'guests.json', guests, 4)
    proxmox.command(do='set', vmid=404, config={'hostname': 'app100'})
    second = Agent(4, lab.agents[0].program, directory, proxmox.ready, directory / 'common')
    secret = directory / 'tsig-branch'
    secret.touch(0o600)
    secret.write_bytes(base64.b64encode(key.tsig.secret))
    second.configuration.write_text(second.configuration.read_text() + key.settings.replace(
        '/etc/pipam/', f'{directory}/'))
    second.enroll()
    second.start()
    wait('its plan waits', lambda: 'app400' in second.ctl('plan', 'show'))
    wait('it is approved', lambda: second.ctl('plan', 'apply', status=2))
    lab.see('app400', 'A', '10.0.4.1')
    lab.see(pointer('10.0.4.1'), 'PTR', 'app400.' + ZONE)
    guests.move(proxmox, 400, (4, 99))
    lab.see('app400', 'A', '10.0.4.99')
    lab.see(pointer('10.0.4.1'), 'PTR')
    lab.see('app401', 'A', '10.0.4.2')
    second.ctl('guest', 'hide', '401')
    lab.see('app401', 'A')
    lab.see('_pipam.a.app401', 'TXT')
    wait('the name is a conflict', lambda: 'app100' in second.ctl('conflicts'))
    lab.see('app100', 'A', '10.0.1.1')
    expect(second.stop(), 0)


def bind_does_the_same(lab: Lab) -> None:
    """Seeded updates give the same codes and the same zone."""
    zone = update_differential.ZONE
    lab.first.ctl('zone', 'add', zone)
    key, bind = lab.key('compared', 'nsupdate', '--zone', zone), clients.Bind(lab.directory)
    bind.start(key.settings, 'compared', zone)
    theirs = Sender(HUB, key.tsig, bind.port)
    wait('BIND serves', lambda: theirs.data(zone, 'SOA') and theirs.transfer(zone))
    update_differential.compare(theirs, key.at, SEEDED_UPDATES)
    bind.stop()


def signatures_and_the_provider_follow(lab: Lab) -> None:
    """The zone stays validly signed; PowerDNS gets the address, and no challenge."""
    host, provider = lab.key('signed', 'nsupdate').at[1], Sender(HUB, port=cluster_history.DNS_PORT)
    wait('it is to be signed', lambda: lab.first.ctl(
        'zone', 'dnssec', 'enable', ZONE, '--key-ttl', '1', '--propagation', '1'))
    wait('it is signed', lambda: host.data('app100', 'RRSIG') and host.data(ZONE, 'DNSKEY'))

    def verify() -> str:
        text = ''.join('{} {} IN {} {}\n'.format(*record) for record in host.transfer())
        (lab.directory / 'signed.zone').write_text(text)
        run('dnssec-verify', '-z', '-o', ZONE, str(lab.directory / 'signed.zone'))
        return text
    expect(host.add('_acme-challenge.printer', 'TXT', 'token'), 'NOERROR')
    expect(host.add('printer', 'A', '10.0.60.70'), 'NOERROR')
    assert f'printer.{ZONE} 60 IN RRSIG A ' in verify()
    wait('PowerDNS has it', lambda: provider.data('printer', 'A') == ['10.0.60.70'])
    expect(provider.data('_acme-challenge.printer', 'TXT'), [])
    expect(host.delete('printer'), 'NOERROR')
    assert '10.0.60.70' not in verify()
    wait('PowerDNS has lost it', lambda: provider.data('printer', 'A') == [])
    phones = {f'phone{number}': f'10.0.60.{80 + number}' for number in range(8)}
    expect({host.add(name, 'A', address) for name, address in phones.items()}, {'NOERROR'})
    wait('PowerDNS has the phones', lambda: all(provider.data(name, 'A') for name in phones))
    expect({host.delete(name) for name in phones}, {'NOERROR'})
    wait('no brake holds them', lambda: not any(provider.data(name, 'A') for name in phones))


def no_confirmed_update_is_lost(lab: Lab) -> None:
    """A client at each host adds names while the leader is killed twice."""
    key, confirmed, is_over = lab.key('steady', 'nsupdate'), [], threading.Event()

    def send(number: int) -> None:
        host = Sender(key.at[number].address, key.tsig, seconds=5)
        for count in itertools.count():
            if is_over.wait(0.02):
                return
            with contextlib.suppress(NoAnswer):
                if host.add(f'n{number}-{count}', 'TXT', 'steady') == 'NOERROR':
                    confirmed.append(f'n{number}-{count}.{ZONE}')

    def go_on() -> None:
        wanted = len(confirmed) + CONFIRMED_UPDATES
        wait('updates are confirmed', lambda: len(confirmed) >= wanted)
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        senders = pool.map(send, range(3))
        try:
            for _ in range(2):
                go_on()
                former = lab.leader()
                former.kill()
                go_on()
                former.start()
                lab.await_cluster()
        finally:
            is_over.set()
        list(senders)
    settled(lab.agents)
    for host in key.at:
        expect(set(confirmed) - {record[0] for record in host.transfer()}, set())


def keys_outlast_restart_and_restore(lab: Lab) -> None:
    """With their secrets, rights and records, the covered ones too."""
    key = lab.key('kept', 'kea', '--network', '10.0.62.0/24')
    expect(key.at[0].add('camera', 'A', '10.0.62.1'), 'NOERROR')
    expect(key.at[0].add('app300', 'A', '10.0.62.2'), 'NOERROR')

    def content() -> tuple:
        return lab.first.ask('key', 'list')['keys'], [
            [record.get(field) for field in ('key', 'name', 'type', 'ttl', 'data')]
            for record in lab.first.ask('record', 'list')['records'] if 'key' in record]
    before, backup = content(), str(lab.directory / 'updates.backup')

    def is_as_before() -> None:
        wait('all is as before', lambda: has_become(content(), before))
        lab.see('camera', 'A', '10.0.62.1')
        expect(lab.covers('app300', 'A', 'kept'), ['guest 300'])
        for host in key.at:
            wait(f'{host.address} knows the key', lambda host=host: host.data(ZONE, 'SOA'))
            expect(host.add('camera', 'TXT', host.address), 'NOERROR')
            expect(host.delete('camera', 'TXT', host.address), 'NOERROR')
    lab.first.ctl('backup', backup)
    for agent in lab.agents:
        expect(agent.stop(), 0)
    for agent in lab.agents:
        agent.start()
    lab.await_cluster()
    is_as_before()
    cluster_backup.lose(lab.agents, lab.directory, lab.agents[0].program)
    lab.await_cluster()
    expect(content(), ([], []))
    wait('it is restored', lambda: lab.first.ctl('restore', backup))
    is_as_before()


CHECKS = [
    kea_names_a_lease, certificates_are_issued, a_second_pipam_keeps_its_guests_here,
    bind_does_the_same, signatures_and_the_provider_follow, no_confirmed_update_is_lost,
    keys_outlast_restart_and_restore]

if __name__ == '__main__':
    update_lab.main(__doc__, CHECKS, start)
