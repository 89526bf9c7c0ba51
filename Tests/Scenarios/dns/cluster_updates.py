#!/usr/bin/env python3
"""Three agents take dynamic updates from nsupdate and from hand-made messages.

    unshare --net --mount --pid --fork --kill-child --mount-proc \\
        python cluster_updates.py --program .build/debug/pipam [--only CHECK...]

Each function of CHECKS says what it shows; cluster_update_clients.py has the slow checks. Needs
root. Prints one JSON object; the status is 1 if a check fails, and the logs are kept then.
"""

import base64
import concurrent.futures
import contextlib
import time
import unittest.mock

import dns.rcode
import dns.rdata
import dns.tsig
import dns.xfr
import update_lab
from cluster_agents import Agent
from rig.errors import Refused
from rig.waiting import wait
from update_lab import Lab, expect
from update_messages import REVERSE, ZONE, Sender, pointer

DHCID = 'AAEBY2/AuCccgoJbsaxcQc9TUapptP69lOjxfNuVAA2kjEA='
FORGERIES = 30


def start(lab: Lab) -> None:
    """With a key for transfers."""
    secret = lab.directory / 'secondary.key'
    secret.write_bytes(base64.b64encode(bytes(range(32))))
    secret.chmod(0o600)
    lab.start(f'[nameserver.keys.secondary]\nsecret_file = "{secret}"\n')


def nsupdate_writes_at_any_host(lab: Lab) -> None:
    """Over UDP and TCP; the host that answers serves the change already."""
    key, name = lab.key('script', 'nsupdate'), 'nas.' + ZONE
    for node, host in enumerate(lab.unsigned, 1):
        expect(lab.nsupdate(key, node, f'update delete {name} A',
                            f'update add {name} 60 A 10.0.60.{node}', tcp=node == 2), '')
        expect(host.data(name, 'A'), [f'10.0.60.{node}'])
    lab.see(name, 'A', '10.0.60.3')
    expect(lab.covers(name, 'A', 'script'), [None])
    expect(lab.nsupdate(key, 1, f'prereq nxdomain {name}', f'update add {name} 60 TXT late'),
           'update failed: YXDOMAIN')
    expect(lab.unsigned[0].data(name, 'TXT'), [])
    wait('the history names the key', lambda: 'script' in lab.first.ctl('history', name))
    assert 'script' in lab.first.ctl('search', 'nas')


def imported_leases_go_to_a_key(lab: Lab) -> None:
    """Those of Kea and ISC dhcpd, whichever zone comes first; what the router wrote stays."""
    key, reverse = lab.key('dhcpd', 'kea'), pointer('10.0.70.2')
    files = {ZONE: f'pad A 10.0.70.1\npad DHCID {DHCID}\npod A 10.0.70.2\npod TXT 31{"ab" * 16}\n',
             REVERSE: f'2.70 PTR pod.{ZONE}\n'}

    def load(zone: str, *options: str, **outcome) -> dict:
        file = lab.directory / 'leases.zone'
        file.write_text(f'$ORIGIN {zone}\n$TTL 60\n' + files[zone])
        words = ('zone', 'import', str(file), '--merge', '--zone', zone, *options)
        return lab.first.ask(*words, **outcome)

    def owners() -> list[str | None]:
        return [one.get('key') for one in lab.records('pod', 'A') + lab.records(reverse, 'PTR')]
    for order in ([ZONE, REVERSE], [REVERSE, ZONE]):
        numbers = [load(zone, '--key', 'dhcpd')['edit']['undo'] for zone in order]
        expect(owners(), ['dhcpd'] * 2)
        assert reverse.rstrip('.') in lab.first.ctl('search', 'pod')
        expect([load(zone)['outcome'] for zone in order], ['unchanged'] * 2)
        for number in reversed(numbers):
            lab.first.ctl('undo', str(number))
        expect(owners(), [])
    load(ZONE, refused='add --key dhcpd')
    lab.first.ctl('key', 'remove', 'dhcpd')
    for zone in files:
        assert '--key KEY' in str(load(zone)['findings'])
    key = lab.key('dhcpd', 'kea')
    expect(key.at[0].add('pad', 'A', '10.0.70.9'), 'NOERROR')
    load(ZONE, '--key', 'dhcpd')
    lab.first.ctl('zone', 'undo', ZONE)
    expect(owners(), [None] * 2)
    lab.first.ctl('zone', 'undo', ZONE, '--redo')
    expect(owners(), ['dhcpd'] * 2)
    lab.see('pad', 'A', '10.0.70.9')
    expect(key.at[0].add('plain', 'A', '10.0.70.3'), 'NOERROR')
    files[ZONE] = 'plain A 10.0.70.3\n'
    assert 'the update key dhcpd has it already' in str(load(ZONE, '--dry-run')['findings'])
    expect(lab.covers('pad', 'DHCID', 'dhcpd'), [None])
    lab.first.ctl('key', 'remove', 'dhcpd')


def proxmox_writes_only_challenges(lab: Lab) -> None:
    """With the lines that its ACME plugin gives to nsupdate."""
    key, name = lab.key('acme', 'proxmox', '--zone', 'ns1.' + ZONE), '_acme-challenge.ns1.' + ZONE
    expect(lab.nsupdate(key, 1, f'update add {name} 60 in txt "token"'), '')
    lab.see(name, 'TXT', '"token"')
    lab.first.ctl('record', 'add', name, 'TXT', 'token')
    assert '"token"' in lab.first.ctl('undo'), 'an edit is listed although the answer stays'
    expect(lab.nsupdate(key, 1, f'update delete {name} txt'), '')
    for other in ('ns1', '_acme-challenge.app100'):
        expect(key.at[0].add(other, 'TXT', 'token'), 'REFUSED')


def one_of_three_hosts_succeeds(lab: Lab) -> None:
    """Updates that each demand an unused name arrive at all hosts at once."""
    key = lab.key('race', 'nsupdate')

    def take(name: str, number: int) -> str:
        message = key.at[number].message()
        message.absent(name)
        message.add(name, 60, 'TXT', str(number))
        return key.at[number].send(message)
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        for name in (f'race{number}' for number in range(5)):
            codes = list(pool.map(take, [name] * 3, range(3)))
            expect(sorted(codes), ['NOERROR', 'YXDOMAIN', 'YXDOMAIN'])
            lab.see(name, 'TXT', f'"{codes.index("NOERROR")}"')


def a_repeat_gets_the_first_answer(lab: Lab) -> None:
    """Kea sends an update again after 100 ms, under a new id."""
    host = lab.key('hasty', 'kea').at[1]
    for _ in range(2):
        message = host.message()
        message.absent('phone')
        message.add('phone', 60, 'A', '10.0.60.20')
        message.add('phone', 60, 'DHCID', DHCID)
        expect(host.send(message), 'NOERROR')
    lab.see('phone', 'DHCID', 'AAEBY2/AuCccgoJbsaxcQc9TUapptP69 lOjxfNuVAA2kjEA=')


def history_leaves_renewals_out(lab: Lab) -> None:
    """Also those of a covered record. A real deletion stays, and reaches the files."""
    host = lab.key('renewing', 'kea').at[0]
    for name in ('radio', 'app102'):
        # Enough for snapshots to fall between the halves of some.
        for _ in range(150):
            expect(host.add(name, 'A', '10.0.60.25'), 'NOERROR')
            expect(host.delete(name), 'NOERROR')

    def changes(agent: Agent) -> list[bool]:
        items = agent.get('/v1/history?after=0&limit=10000')['items']
        return [bool(item['to']) for item in items if item['cause'].endswith('renewing')]
    for agent in lab.agents:
        wait('each came and went once', lambda agent=agent: changes(agent) == [True, False] * 2)


def guests_keep_their_names(lab: Lab) -> None:
    """A key's records at a guest's name and address are kept, and not served."""
    host, reverse = lab.key('router', 'kea').at[0], pointer('10.0.1.1')
    message = host.message(REVERSE)
    message.delete(reverse, 'PTR')
    message.add(reverse, 60, 'PTR', 'ubuntu.' + ZONE)
    expect(host.send(message), 'NOERROR')
    expect(host.add('app100', 'A', '10.0.60.30'), 'NOERROR')
    expect(host.add('app100', 'AAAA', 'fd00::30'), 'NOERROR')
    for name, kind, data in ((reverse, 'PTR', ['app100.' + ZONE]), ('app100', 'A', ['10.0.1.1']),
                             ('app100', 'AAAA', [])):
        expect(host.data(name, kind), data)
        expect(lab.covers(name, kind, 'router'), ['guest 100'])
    assert 'covered by guest 100' in lab.first.ctl('record', 'list')
    expect(lab.first.ctl('guest', 'hide', '100', '--dry-run').count('the key router wrote'), 3)
    expect(host.delete('app100'), 'NOERROR')
    expect(host.delete(reverse, zone=REVERSE), 'NOERROR')
    expect(lab.covers('app100', 'A', 'router'), [])
    lab.see('app100', 'A', '10.0.1.1')
    lab.see(reverse, 'PTR', 'app100.' + ZONE)
    message = host.message()
    message.absent('app101')
    expect(host.send(message), 'YXDOMAIN')


def later_owners_win(lab: Lab) -> None:
    """The operator and a guest cover what a key had first; another key does not."""
    first, second = (lab.key(name, 'nsupdate').at[0] for name in ('first', 'second'))
    expect(first.add('wiki', 'A', '10.0.60.40'), 'NOERROR')
    expect(second.add('wiki', 'A', '10.0.60.41'), 'NOERROR')
    expect(lab.covers('wiki', 'A', 'second'), ['key first'])
    expect(second.delete('wiki'), 'NOERROR')
    lab.see('wiki', 'A', '10.0.60.40')
    lab.first.ctl('record', 'add', 'wiki.' + ZONE, 'A', '10.0.60.42')
    lab.see('wiki', 'A', '10.0.60.42')
    lab.first.ctl('record', 'remove', 'wiki.' + ZONE, 'A', '10.0.60.42')
    lab.see('wiki', 'A', '10.0.60.40')
    lab.cluster.proxmox.command(do='set', vmid=104, config={'hostname': 'wiki'})
    lab.see('wiki', 'A', '10.0.1.5')
    expect(lab.covers('wiki', 'A', 'first'), ['guest 104'])


def addresses_are_in_use(lab: Lab) -> None:
    """Nobody gets an address that a key has named."""
    host = lab.key('leases', 'kea').at[0]
    expect(host.add('tv', 'A', '10.0.61.1'), 'NOERROR')
    claim = {'subnet': '10.0.61.0/24', 'key': 'new', 'strategy': 'exact', 'address': '10.0.61.1'}
    lab.first.post('/v1/addresses/claim', claim, refused=(409, 'tv.'))
    expect(host.delete('tv'), 'NOERROR')
    lab.first.post('/v1/addresses/claim', claim)


def rights_are_kept(lab: Lab) -> None:
    """What lies outside a key's rights is refused, with all else in its message."""
    host = lab.key('narrow', 'external-dns', '--zone', 'k8s.' + ZONE).at[0]
    expect(host.add('shop.k8s', 'A', '10.0.60.50'), 'NOERROR')
    expect(host.add('shop.k8s', 'MX', '10 mail.example.org.'), 'REFUSED')
    # Rights are checked before the data is.
    for name, code in (('cut', 'REFUSED'), ('wpad.k8s', 'REFUSED'), ('cut.k8s', 'FORMERR')):
        message = host.message()
        message.add(name, 60, dns.rdata.GenericRdata(1, 16, b'\x09cut'))
        expect(host.send(message), code)
    expect(host.add('sub.k8s', 'NS', 'ns.example.org.'), 'REFUSED')
    expect(host.add(pointer('10.0.60.50'), 'PTR', 'shop.k8s.' + ZONE, REVERSE), 'REFUSED')
    message = host.message()
    message.add('cart.k8s', 60, 'A', '10.0.60.51')
    message.add('cart', 60, 'A', '10.0.60.51')
    expect(host.send(message), 'REFUSED')
    expect(host.data('cart.k8s', 'A'), [])
    for record, word, rights in (
            (('*.cart', 'MX', '10 mail.example.org.'), '*.cart',
             '--zone cart.example.com --type MX'),
            ((pointer('10.0.60.51'), 'PTR', ZONE, REVERSE), REVERSE,
             '--network 10.0.0.0/16 --type PTR')):
        expect(host.add(*record), 'REFUSED')
        command = lab.notice('update_refused', 'narrow', word)['remedy'].split('pipamctl ')[1]
        expect(command, f'key set narrow --add {rights}')
        lab.first.ctl(*command.split())
        expect(host.add(*record), 'NOERROR')
    lab.see('shop.k8s', 'A', '10.0.60.50')
    expect(host.add('wpad', 'A', '10.0.60.51'), 'REFUSED')
    assert 'key set' not in lab.notice('update_refused', 'wpad')['remedy']
    lab.first.ctl('key', 'set', 'narrow', '--zone', ZONE)
    expect(host.add('cart', 'A', '10.0.60.51'), 'NOERROR')
    expect(host.add('wpad', 'A', '10.0.60.51'), 'REFUSED')
    lab.first.ctl('key', 'remove', 'narrow')
    lab.see('cart', 'A')
    lab.see('shop.k8s', 'A')
    assert 'narrow' not in [key['name'] for key in lab.first.ask('key', 'list')['keys']]
    expect(rejection(host), 'PeerBadKey')
    lab.notice('signature_refused', 'narrow', 'removed')


def a_name_of_the_settings_is_refused(lab: Lab) -> None:
    """The key for transfers keeps its name."""
    lab.first.ctl(
        'key', 'add', 'secondary', '--for', 'nsupdate', refused='[nameserver.keys.secondary]')


def a_batch_is_written_and_transferred(lab: Lab) -> None:
    """As external-dns does: 50 names with TTL 0 over TCP, one of them a guest's."""
    host = lab.key('kubernetes', 'external-dns').at[2]
    message = host.message()
    for name in ['app200', *(f'svc{number}' for number in range(49))]:
        message.add(name, 0, 'A', '10.0.60.60')
        message.add('a-' + name, 0, 'TXT', '"heritage=external-dns,external-dns/owner=k"')
    expect(host.send(message, tcp=True), 'NOERROR')
    zone = host.transfer()
    expect(len([record for record in zone if record[1:] == (0, 'A', '10.0.60.60')]), 49)
    expect(host.data('app200', 'A'), ['10.0.2.1'])


def a_long_text_is_read_back(lab: Lab) -> None:
    """As dnsweaver does: 3,500 octets outside the key's --zone, read by an unsigned query."""
    host = lab.key('docker', 'dnsweaver', '--zone', 'apps.' + ZONE).at[0]
    catalog = ' '.join(f'"{number:0249}"' for number in range(14))
    hashes = f'{"0a" * 8}.{"f9" * 16}'
    for name in ('_dnsweaver-catalog-0', '_dnsweaver-state', '_dw-p.' + hashes):
        expect(host.add(name, 'TXT', catalog), 'NOERROR')
        lab.see(name, 'TXT', catalog)
        expect(host.add(name, 'A', '10.0.60.61'), 'REFUSED')
        expect(host.delete(name, 'TXT', catalog), 'NOERROR')
    for name in (hashes, '_acme-challenge.' + hashes, '_dw-p.a.db', f'_dw-p.{hashes}.app100'):
        expect(host.add(name, 'TXT', 'no'), 'REFUSED')


def names_in_data_may_have_capitals(lab: Lab) -> None:
    """In an addition, a prerequisite and a deletion. Other capitals stay."""
    host = lab.key('capitals', 'nsupdate').at[0]
    for kind, data in (('HTTPS', '1 {}.org. alpn="H2"'), ('SVCB', '0 {}.org.'), ('MX', '1 {}.org.'),
                       ('SRV', '0 0 65 {}.org.'), ('CNAME', '{}.org.'), ('PTR', '{}.org.')):
        expect(host.add('mixed', kind, data.format('Web')), 'NOERROR')
        expect(host.data('mixed', kind), [data.format('web')])
        message = host.message()
        message.present('mixed', kind, data.format('wEb'))
        message.delete('mixed', kind, data.format('weB'))
        expect((host.send(message), host.data('mixed', kind)), ('NOERROR', []))


def a_caa_value_may_be_empty(lab: Lab) -> None:
    """From a key and from the operator."""
    expect(lab.key('caa', 'nsupdate').at[0].add('nocert', 'CAA', '0 issue ""'), 'NOERROR')
    lab.first.ctl('record', 'add', 'nowild.' + ZONE, 'CAA', '0 issuewild ""')
    lab.see('nocert', 'CAA', '0 issue ""')
    lab.see('nowild', 'CAA', '0 issuewild ""')


def rejection(host: Sender) -> str:
    """The response code, or the TSIG error, for an update that the host must not take."""
    message = host.message()
    message.add('forged', 60, 'TXT', str(message.id))
    try:
        return dns.rcode.to_text(host.server.exchange(message, tcp=True).rcode())
    except Refused as refusal:
        return refusal.status


def a_secret_is_replaced(lab: Lab) -> None:
    """The records stay, and all hosts tell of a client with the old secret, MD5 or a slow clock."""
    old = lab.key('gateway', 'kea')
    lab.first.ctl('key', 'set', 'gateway', '--new-secret', '--dry-run')
    expect(old.at[1].add('tablet', 'A', '10.0.60.70'), 'NOERROR')
    new = lab.printed('gateway', lab.first.ctl('key', 'set', 'gateway', '--new-secret'))
    expect({rejection(host) for host in old.at}, {'PeerBadSignature'})
    expect(rejection(Sender(new.at[1].address, dns.tsig.Key(
        'gateway', new.tsig.secret, dns.tsig.HMAC_MD5))), 'PeerBadKey')
    with unittest.mock.patch('time.time', return_value=time.time() - 7200):
        expect(rejection(new.at[2]), 'PeerBadTime')
    for cause in ('secret', 'md5', 'behind'):
        lab.notice('signature_refused', 'gateway', cause)
    successes = {key['last_success_at'] for agent in lab.agents
                 for key in agent.ask('key', 'list')['keys']
                 if key['name'] == 'gateway'}
    expect(len(successes), 1)
    lab.see('tablet', 'A', '10.0.60.70')
    expect(new.at[2].delete('tablet'), 'NOERROR')
    lab.see('tablet', 'A')


def forgeries_never_reach_the_log(lab: Lab) -> None:
    """Unsigned updates, and those with a wrong secret or an unknown key."""
    key = lab.key('honest', 'nsupdate')
    before = lab.first.ask('cluster', 'status')['applied_index']
    for tsig, wanted in ((None, 'REFUSED'), (dns.tsig.Key('honest', bytes(32)), 'PeerBadSignature'),
                         (dns.tsig.Key('unknown', key.tsig.secret), 'PeerBadKey')):
        for number in range(FORGERIES):
            expect(rejection(Sender(key.at[number % 3].address, tsig)), wanted)
    expect(key.at[0].add('genuine', 'TXT', 'yes'), 'NOERROR')
    lab.see('genuine', 'TXT', '"yes"')
    # The agents write a few entries of their own meanwhile.
    assert lab.first.ask('cluster', 'status')['applied_index'] - before < FORGERIES
    for agent in lab.agents:
        log = b''.join(path.read_bytes() for path in agent.state.glob('log/wal/*.wal'))
        expect((b'genuine' in log, b'forged' in log), (True, False))
    secret = base64.b64encode(key.tsig.secret).decode()
    for text in (lab.first.ctl('key', 'list', '--json'), lab.first.ctl('history', '--json'),
                 *((agent.directory / 'log').read_text() for agent in lab.agents)):
        assert secret not in text


def keys_for_certificates_do_no_more(lab: Lab) -> None:
    """They transfer no zone, and Traefik's writes only where a challenge can be."""
    for client in ('certbot', 'proxmox', 'traefik'):
        key = lab.key('issuer', client)
        with contextlib.suppress(dns.xfr.TransferError):
            expect(key.at[1].transfer(), 'no transfer')
        expect(key.at[1].add('_acme-challenge.app102', 'TXT', 'value'), 'NOERROR')
        for name in ('app102', ZONE, '_dmarc', 'app102'):
            expect(key.at[1].add(name, 'TXT', 'value'), 'REFUSED')
        if client != 'traefik':
            lab.first.ctl('key', 'remove', 'issuer')
    assert '--add --zone' in lab.notice('update_refused', 'issuer', 'app102')['remedy']
    aliases = {'_acme-challenge.shop': 'hop', 'hop': 'app102', 'plain': 'app103'}
    for name, target in aliases.items():
        lab.first.ctl('record', 'add', f'{name}.{ZONE}', 'CNAME', f'{target}.{ZONE}')
    expect(key.at[0].add('app102', 'TXT', 'value'), 'NOERROR')
    expect(key.at[0].add('app103', 'TXT', 'value'), 'REFUSED')
    for name in aliases:
        lab.first.ctl('record', 'remove', f'{name}.{ZONE}', 'CNAME')
    expect(key.at[0].delete('app102', 'TXT'), 'NOERROR')
    lab.first.ctl('key', 'set', 'issuer', '--zone', f'acme.{ZONE}')
    expect(key.at[0].add('acme', 'TXT', 'value'), 'NOERROR')
    expect(key.at[0].add('below.acme', 'TXT', 'value'), 'REFUSED')
    lab.first.ctl('key', 'remove', 'acme')


CHECKS = [
    # It needs a moment without any key for Kea.
    imported_leases_go_to_a_key,
    nsupdate_writes_at_any_host, one_of_three_hosts_succeeds, a_repeat_gets_the_first_answer,
    history_leaves_renewals_out,
    guests_keep_their_names, later_owners_win, addresses_are_in_use, rights_are_kept,
    a_secret_is_replaced,
    a_name_of_the_settings_is_refused, a_batch_is_written_and_transferred,
    a_long_text_is_read_back, names_in_data_may_have_capitals, proxmox_writes_only_challenges,
    keys_for_certificates_do_no_more, a_caa_value_may_be_empty, forgeries_never_reach_the_log]

if __name__ == '__main__':
    update_lab.main(__doc__, CHECKS, start)
