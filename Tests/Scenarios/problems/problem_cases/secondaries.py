"""Real secondaries that accept every NOTIFY, and do not get the zone."""

import contextlib
import itertools
import os
import subprocess
import time

import cluster_network
from cluster_network import HUB
from problem_hosts import write
from problem_lab import ANEW, DOMAIN, case, shown
from rig.name_server import NameServer
from rig.waiting import wait

SECRET = 'dGVzdC10ZXN0LXRlc3QtdGVzdC10ZXN0LXRlc3QtMTI='
# A second address of the secondary.
OTHER = '10.77.0.253'
NUMBERS = itertools.count()


def bind(directory, primaries, key):
    servers = ''.join(f'{address} {f"key {key}" if key else ""};' for address in primaries)
    keys = ''.join(f'key {name} {{ algorithm hmac-sha256; secret "{SECRET}"; }};'
                   for name in ('xfr', 'other'))
    return ['named', '-g', '-n', '1', '-c'], f'''
        {keys} controls {{}};
        options {{ directory "{directory}"; pid-file none; session-keyfile none; recursion no;
            notify no; dnssec-validation no; listen-on {{ {HUB}; }}; listen-on-v6 {{ none; }};
            allow-notify {{ any; }}; }};
        zone {DOMAIN} {{ type secondary; primaries {{ {servers} }}; }};'''


def knot(directory, primaries, key, source=HUB):
    return ['knotd', '--config'], f'''
server:
  listen: {HUB}@53
  rundir: {directory}
database:
  storage: {directory}
key:
  - id: xfr
    algorithm: hmac-sha256
    secret: {SECRET}
remote:
  - id: pipam
    address: [{', '.join(primaries)}]
    via: {source}
    {f'key: {key}' if key else ''}
acl:
  - id: pipam
    key: xfr
    action: notify
  - id: unsigned
    address: 10.77.0.0/24
    action: notify
zone:
  - domain: {DOMAIN}
    storage: {directory}
    master: pipam
    acl: [pipam, unsigned]
'''


def nsd(directory, primaries, key):
    requests = '\n'.join(f'request-xfr: {address} {key or "NOKEY"}' for address in primaries)
    return ['nsd', '-d', '-c'], f'''
        server:
            ip-address: {HUB}
            username: ""
            database: ""
            zonesdir: "{directory}"
            pidfile: "{directory}/pid"
            xfrdfile: "{directory}/xfrd"
            zonelistfile: "{directory}/zones"
            xfrdir: "{directory}"
        remote-control:
            control-enable: no
        key:
            name: xfr
            algorithm: hmac-sha256
            secret: "{SECRET}"
        zone:
            name: {DOMAIN}
            allow-notify: 10.77.0.0/24 xfr
            {requests}
'''


@contextlib.contextmanager
def running(lab, server, primaries, key, **options):
    """Runs a secondary that has no zone yet."""
    directory = lab.directory / f'secondary-{next(NUMBERS)}'
    command, text = server(directory, [host.address for host in primaries], key, **options)
    write(directory / 'conf', text)
    with open(directory / 'log', 'w') as log:
        process = subprocess.Popen([*command, directory / 'conf'], stdout=log, stderr=log)
    try:
        yield
    finally:
        process.terminate()
        process.wait()


def declare(lab, key):
    lab.reconfigure({'nameserver': {
        'keys': {'xfr': {'secret': SECRET}},
        'secondaries': {'ns2': {'address': HUB, 'key': key, 'zones': [DOMAIN]}}}})
    lab.await_health()


def follows(lab):
    """Changes the zone, and waits until the secondary has that."""
    label = f'copied{next(NUMBERS)}'
    lab.change(lab.leader, label)
    wait('it has the record', lambda: NameServer(HUB).resolve(f'{label}.{DOMAIN}'))


def forget(lab):
    lab.reconfigure({'nameserver': {'secondaries': None, 'keys': None}})


def is_refused(lab, words):
    """Sees the problem, within 30 seconds of the secondary's start."""
    start = time.monotonic()
    wait(words, lambda: shown(lab.leader, 'secondary_behind', words))
    assert time.monotonic() < start + 30, f'it took {time.monotonic() - start:.0f} s'
    return lab.see('secondary_behind', words=words)


def stays_quiet(lab, meanwhile):
    end = time.monotonic() + 30
    while time.monotonic() < end:
        meanwhile()
        for host in lab.both:
            assert not shown(host, 'secondary_behind'), host.problems()
        time.sleep(2)


@case('secondary_behind', slow=True)
def secondaries_get_the_key_for_their_transfers(lab):
    declare(lab, 'xfr')
    # With an unknown key, BIND's SOA query is refused already, and no transfer follows.
    for server, key, reason in ((bind, None, 'no key'), (knot, None, 'no key'),
                                (nsd, None, 'no key'), (bind, 'other', 'unknown key other')):
        with running(lab, server, lab.both, key):
            problem = is_refused(lab, reason)
        problem.says('sign its transfers with the key xfr')
        with running(lab, server, lab.both, 'xfr'):
            follows(lab)
            problem.ends()
    # The hosts tell each other of the refused signatures for an hour, unless all forget them.
    lab.each('systemctl stop pipam', lab.hosts)
    lab.each('systemctl start pipam', lab.hosts)
    forget(lab)


@case('secondary_behind', slow=True)
def a_secondary_transfers_from_its_own_address(lab):
    cluster_network.run('ip', 'address', 'add', f'{OTHER}/24', 'dev', 'br0')
    declare(lab, None)
    with running(lab, knot, lab.both, None, source=OTHER):
        problem = is_refused(lab, f'transfers from {OTHER}')
    problem.says(f'let it transfer from {HUB}')
    with running(lab, knot, lab.both, None):
        follows(lab)
        problem.ends()
    cluster_network.run('ip', 'address', 'delete', f'{OTHER}/24', 'dev', 'br0')
    forget(lab)


@case(slow=True)
def refusals_alone_raise_nothing(lab):
    def ask_and_change():
        for host in lab.both:
            said = subprocess.run(['dig', f'@{host.address}', DOMAIN, 'AXFR'], check=True,
                                  capture_output=True, text=True).stdout
            assert 'Transfer failed' in said, said
        lab.change(lab.leader, f'busy{next(NUMBERS)}')
    declare(lab, 'xfr')
    with running(lab, bind, [lab.follower], 'xfr'):
        follows(lab)
        stays_quiet(lab, ask_and_change)
    with running(lab, knot, [lab.follower], 'xfr'):
        follows(lab)
        stays_quiet(lab, ask_and_change)
    forget(lab)


@case('secondary_lagging', slow=True)
def a_secondary_gets_a_primary_that_serves_it(lab):
    # The third host knows no secondary, so the other two see no request.
    with running(lab, bind, lab.hosts[2:], None):
        declare(lab, 'xfr')
        end = time.monotonic() + 200
        while time.monotonic() < end:
            assert not shown(lab.leader, 'secondary_lagging'), 'too early'
            time.sleep(10)
        problem = lab.see('secondary_lagging', words=f'has no copy of {DOMAIN}')
        assert not shown(lab.leader, 'secondary_behind')
    problem.says('has the hosts as its primaries')
    with running(lab, bind, lab.both, 'xfr'):
        follows(lab)
        problem.ends()
    forget(lab)


@case('secondary_has_signed_copy', hosts=1, bare=True)
def a_new_cluster_leaves_a_signed_copy_alone(lab):
    host, copy = lab.leader, NameServer(HUB)

    def sign():
        host.run(f'pipamctl zone dnssec enable {DOMAIN}')
        return wait('the secondary has the keys', lambda: copy.resolve(DOMAIN, 'DNSKEY'))

    def install_anew(keys):
        host.run(ANEW)
        problem = lab.see('secondary_has_signed_copy', words=HUB)
        for _ in range(3):
            subprocess.run(['ldns-notify', '-z', DOMAIN, HUB], check=True, capture_output=True)
            time.sleep(1)
        assert copy.resolve(DOMAIN, 'DNSKEY') == keys
        return problem

    lab.start()
    lab.set_up()
    declare(lab, None)
    with running(lab, bind, [host], None):
        problem = install_anew(sign())
        problem.type(f'pipamctl zone dnssec allow-unsigned {DOMAIN}.', host)
        problem.ends()
        follows(lab)
        assert not copy.resolve(DOMAIN, 'DNSKEY')
        keys = sign()
        host.run('pipamctl backup /run/pipam.backup')
        problem = install_anew(keys)
        problem.type('pipamctl restore FILE', host, FILE='/run/pipam.backup')
        problem.ends()
        follows(lab)
        assert copy.resolve(DOMAIN, 'DNSKEY') == keys


def bind_with_file(directory, primaries, key, copy, options=''):
    """BIND, which keeps its copy in this file."""
    command, text = bind(directory, primaries, key)
    text = text.replace('secondary;', f'secondary; file "{copy}"; masterfile-format text;')
    return command, text.replace('recursion no;', f'recursion no; {options}')


@case('secondary_has_other_copy', hosts=1, bare=True)
def a_secondary_that_was_down_keeps_its_copy(lab):
    host, file, name = lab.leader, lab.directory / 'copy', f'only.{DOMAIN}'

    def secondary(options=''):
        return running(lab, bind_with_file, [host], None, copy=file, options=options)

    def lose_host():
        host.run(ANEW)
        lab.change(host, 'new')
        # It has been off for an hour, and so asks at once.
        os.utime(file, (time.time() - 3600,) * 2)

    def see_it_held():
        problem = lab.see('secondary_has_other_copy', words=HUB)
        for _ in range(2):
            subprocess.run(['ldns-notify', '-z', DOMAIN, HUB], check=True, capture_output=True)
            time.sleep(1)
        assert 'only' in file.read_text()
        assert not shown(host, 'secondary_behind')
        return problem

    lab.start()
    lab.set_up()
    declare(lab, None)
    lab.change(host, 'only')
    host.run('pipamctl backup /run/pipam.backup')
    with secondary():
        follows(lab)
    lose_host()
    # It does not let us ask, so only its IXFR shows the copy.
    with secondary('allow-query { none; };'):
        see_it_held()
    with secondary():
        problem = see_it_held()
        host.run(f'pipamctl record remove new.{DOMAIN} A')
        problem.type('pipamctl restore FILE', host, FILE='/run/pipam.backup')
        problem.ends()
        follows(lab)
        assert NameServer(HUB).resolve(name)
    lose_host()
    with secondary('allow-transfer { any; };'):
        problem = see_it_held()
        host.run(f'dig @{HUB} {DOMAIN} AXFR > /run/copy.zone')
        problem.type('pipamctl zone import FILE', host, FILE='/run/copy.zone')
        problem.ends()
        follows(lab)
        assert NameServer(HUB).resolve(name)
    # The restore has put the serial days ahead of a new cluster's.
    lose_host()
    with secondary():
        problem = see_it_held()
        problem.type(f'pipamctl zone dnssec allow-unsigned {DOMAIN}.', host)
        problem.ends()
        follows(lab)
        assert not NameServer(HUB).resolve(name)
