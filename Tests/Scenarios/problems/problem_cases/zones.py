"""A disk that has changed a record without anybody noticing."""

import re

import cluster_runbook
from problem_lab import DOMAIN, case
from problem_mail import Mailbox
from rig.waiting import wait


def whole_snapshots(host):
    """A snapshot's descriptor is written last."""
    return {path.with_suffix('.state') for path in host.state.glob('log/snapshots/*.descriptor')}


def falsify(lab, host, change=cluster_runbook.change_address):
    """Changes a record in the snapshot that the agent writes when it stops. It writes one only
    if its log would take a while to apply, so a large zone is imported, as often as it takes."""
    lab.change(host, 'www')
    earlier = whole_snapshots(host)
    for turn in range(10):
        host.run('(echo "@ 300 IN SOA ns hostmaster 1 3600 600 86400 300"; '
                 'echo "@ 300 IN NS ns.example.net."; '
                 f'seq -f "h%g 300 IN TXT {host}-{turn}" 10000) > /run/ballast.zone')
        wait('the ballast is imported', lambda: host.run(
            'pipamctl zone import /run/ballast.zone --zone ballast.test --replace --yes'))
        host.run('systemctl stop pipam')
        written = whole_snapshots(host) - earlier
        if written:
            cluster_runbook.falsify(max(written), change)
        host.run('systemctl start pipam')
        if written:
            return
    raise RuntimeError('no snapshot was written')


def join_anew(lab, problem, host):
    """A restart does not help, since the fault is on the disk."""
    problem.type('systemctl restart pipam', host)
    problem = lab.see(problem.code, on=[host])
    problem.type('pipamctl cluster leave', host)
    removal = lab.see('host_removed', on=[host])
    removal.type('pipam reset', host)


@case('zone_withheld', 'zone_differs_elsewhere', 'states_differ', slow=True)
def a_host_with_a_wrong_zone_joins_anew(lab):
    for host in lab.both:
        others = [other for other in lab.hosts if other is not host]
        falsify(lab, host)
        elsewhere = lab.see('zone_differs_elsewhere', on=others)
        withheld = lab.see('zone_withheld', on=[host])
        states = lab.see('states_differ', on=others, words=f'pipam reset on {host}')
        states.type('pipamctl cluster status', others[0])
        assert 'most voters' in elsewhere.type('pipamctl status', host)
        join_anew(lab, withheld, host)
        for problem in (withheld, elsewhere, states):
            problem.ends()
        lab.await_health()


@case('zone_disputed', hosts=2, slow=True)
def two_hosts_find_out_which_is_wrong(lab):
    falsify(lab, lab.follower)
    problem = lab.see('zone_disputed')
    right, wrong = (problem.type(f'pipamctl zone show --zonefile {DOMAIN}.', host)
                    for host in lab.both)
    assert '10.0.9.1' in right and '10.0.9.9' in wrong
    join_anew(lab, problem, lab.follower)
    problem.ends()


def miscount_signatures(record):
    """Raises the count of publications in a signed zone's record, so later ones are refused."""
    if not record.startswith(b'\xf2\x01'):
        return record
    # Field 5 is the count. Field 6 follows it, and then field 7 or the end.
    return re.sub(rb'(?s)\x28.(?=\x30\x01(\x3a|$))', b'\x28\x7f', record)


@case('zones_not_served', 'states_differ', bare=True, slow=True)
def a_host_that_takes_no_signatures_copies_the_others_data(lab):
    mail, host, name = Mailbox(lab).begin(), lab.follower, f'later.{DOMAIN}'
    wait('signing is enabled', lambda: lab.leader.run(f'pipamctl zone dnssec enable {DOMAIN}'))
    wait('the zone is signed', lambda: host.dns.resolve(DOMAIN, 'DNSKEY'))
    falsify(lab, host, miscount_signatures)
    states = lab.see('states_differ', words=f'pipam reset on {host}')
    lab.change(lab.leader, 'later')
    assert not host.dns.resolve(name)
    outdated = mail.see('zones_not_served', on=[host])
    mail.expect_codes('states_differ', 'zones_not_served')
    outdated.type('pipamctl cluster leave && pipam reset', host)
    states.typed = outdated.typed
    for problem in (outdated, states):
        problem.ends()
    wait('it has the record', lambda: host.dns.resolve(name))
    lab.await_health()
