"""A signed zone and its parent, judged by delv."""

import re
import subprocess

from problem_hosts import write
from problem_lab import DOMAIN, case
from rig.waiting import wait

CHILD = f'lab.{DOMAIN}'


def record(host, zone):
    """The data of the DS record that `zone dnssec status` shows."""
    return re.search(r' IN DS ([^;\n]+)', host.run(f'pipamctl zone dnssec status {zone}'))[1]


def validates(lab, name):
    """Whether delv, which trusts the key of the outer zone, accepts the name's address."""
    anchor = lab.directory / 'anchor'
    write(anchor, 'trust-anchors {{ {} static-ds {} {} {} "{}"; }};'.format(
        DOMAIN, *record(lab.leader, DOMAIN).split()))
    return 'fully validated' in subprocess.run(
        ['delv', f'@{lab.follower.address}', '-a', anchor, f'+root={DOMAIN}', name],
        check=True, capture_output=True, text=True).stdout


@case('ds_mismatch', bare=True)
def the_record_of_a_former_server_is_replaced(lab):
    lab.start()
    lab.set_up()
    host, name = lab.leader, f'nas.{CHILD}'
    host.run(f'pipamctl zone add {CHILD}')
    host.run(f'pipamctl record add {name} A 10.0.9.1')
    host.run(f'pipamctl record add {CHILD} DS 12345 13 2 {"AB" * 32}')
    for zone in (DOMAIN, CHILD):
        host.run(f'pipamctl zone dnssec enable {zone}')
    wait('the parent validates', lambda: validates(lab, f'web1.{DOMAIN}'))
    problem = lab.see('ds_mismatch', words='DS 12345 13 2')
    assert not validates(lab, name)
    problem.type(f'pipamctl record remove {CHILD}. DS', lab.follower)
    problem.ends()
    warning = host.run(f'pipamctl zone dnssec ds-seen {CHILD}')
    host.run(re.search(r'pipamctl record add .*', warning)[0])
    wait('the child validates', lambda: validates(lab, name))
    lab.await_health()
