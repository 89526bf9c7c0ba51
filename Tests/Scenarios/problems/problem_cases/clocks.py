"""Wrong clocks, and what ends with time: certificates, keys and signatures."""

from problem_lab import DOMAIN, case
from rig.waiting import wait

DAY = 86400


def start(lab):
    """Starts the cluster with clocks that can be set."""
    for host in lab.hosts:
        host.use_clock()
    lab.start()
    lab.set_up()


def set_clocks(lab, seconds, hosts=None):
    lab.proxmox.api.seconds_ahead = seconds
    for host in hosts or lab.hosts:
        host.set_clock(seconds)


def await_health_days_later(lab):
    """The lab has no timer, which would have made the backups of the days that have passed."""
    for host in lab.hosts:
        wait(f'{host} makes a backup', lambda host=host: host.shell('systemctl start pipam-backup'))
    lab.await_health()


@case('clock_off', bare=True, slow=True)
def a_clock_is_set(lab):
    start(lab)
    for host in lab.both:
        host.set_clock(3600)
        problem = lab.see('clock_off', words='ahead of', on=[host])
        problem.says('set the clocks')
        host.set_clock(0)
        problem.ends()
        lab.await_health()


@case('join_refused', bare=True, slow=True)
def a_host_that_slept_for_months_is_enrolled_again(lab):
    start(lab)
    for turn, host in enumerate(lab.both, 1):
        others = [other for other in lab.hosts if other is not host]
        lab.network.part([host.node], [other.node for other in others])
        now = turn * 100 * DAY
        # Its certificate has ended, though not by its own clock.
        set_clocks(lab, now, others)
        host.set_clock(now - 90 * DAY)
        lab.each('systemctl restart pipam', others)
        lab.network.heal()
        problem = lab.see('join_refused', on=[host])
        problem.says('clocks')
        host.set_clock(now)
        problem.type('pipam enroll', host)
        problem.ends()
        await_health_days_later(lab)


@case('member_certificate_ending', 'member_certificate_ended', bare=True, slow=True)
def member_certificates_are_renewed(lab):
    start(lab)
    set_clocks(lab, 85 * DAY)
    problem = lab.see('member_certificate_ending')
    for host in lab.hosts:
        problem.type('pipam enroll', host)
        problem.type('systemctl status pipam-enroll.timer', host)
    problem.ends()
    await_health_days_later(lab)
    set_clocks(lab, 180 * DAY)
    problem = lab.see('member_certificate_ended', on=lab.both)
    for host in lab.hosts:
        problem.type('pipam enroll', host)
    problem.ends()
    lab.change(lab.follower, 'after')


@case('ca_ending', bare=True, slow=True)
def the_ca_is_replaced_in_its_last_year(lab):
    start(lab)
    now = 3300 * DAY
    set_clocks(lab, now)
    lab.each('pipam enroll', lab.hosts)
    problem = lab.see('ca_ending')
    problem.type('pipam enroll --rotate-ca', lab.follower)
    lab.each('pipam enroll', lab.hosts)
    problem = lab.see('ca_ending', words='a new CA takes over')
    set_clocks(lab, now + DAY)
    for host in lab.hosts:
        problem.type('pipam enroll', host)
    problem.ends()
    lab.change(lab.follower, 'after')


@case('key_waits_for_parent', 'signatures_ending', bare=True, slow=True)
def keys_are_changed_and_signatures_renewed(lab):
    start(lab)
    lab.leader.run(f'pipamctl zone dnssec enable {DOMAIN}')
    wait('a key is replaced', lambda: lab.leader.run(f'pipamctl zone dnssec roll {DOMAIN}'))
    set_clocks(lab, DAY)
    problem = lab.see('key_waits_for_parent')
    problem.type(problem.find(r'pipamctl zone dnssec ds-seen \S+ \d+'), lab.follower)
    problem.ends()
    for weeks, host in enumerate(lab.both, 1):
        await_health_days_later(lab)
        others = [other for other in lab.hosts if other is not host]
        lab.each('systemctl crash pipam', others)
        set_clocks(lab, 14 * weeks * DAY)
        problem = lab.see('signatures_ending', on=[host])
        wait('the cause is named', lambda problem=problem, host=host: 'no quorum' in problem.type(
            'pipamctl cluster status', host))
        lab.each('systemctl start pipam', others)
        lab.change(host, f'week{weeks}')
        problem.type(f'pipamctl zone dnssec status {DOMAIN}.', host)
        problem.ends()


@case('keys_on_too_few_hosts', 'zone_not_signed', 'keys_not_readable', bare=True, slow=True)
def keys_are_handed_over(lab):
    lab.start()
    lab.set_up()
    lab.leader.run(f'pipamctl zone dnssec enable {DOMAIN}')
    wait('it is signed', lambda: lab.hosts[2].dns.resolve(
        f'web1.{DOMAIN}', dnssec=True)[1].startswith('A 13 '))
    lab.each('systemctl stop pipam', lab.hosts)
    lab.each('rm /var/lib/pipam/sealing.key && systemctl start pipam')
    few = lab.see('keys_on_too_few_hosts')
    wait('a record is added', lambda: lab.leader.run(f'pipamctl record add a.{DOMAIN} A 10.0.9.1'))
    unsigned = lab.see('zone_not_signed')
    unsigned.type(f'pipamctl zone dnssec status {DOMAIN}.', lab.follower)
    assert 'down' in few.type('pipamctl cluster members', lab.follower)
    lab.hosts[2].run('systemctl start pipam')
    few.ends()
    unsigned.ends()
    lab.await_health()
    for host in lab.both:
        lab.each('systemctl stop pipam', lab.hosts)
        host.run('rm /var/lib/pipam/sealing.key && systemctl start pipam')
        problem = lab.see('keys_not_readable', on=[host])
        lab.each('systemctl start pipam', lab.hosts)
        problem.ends()
        lab.await_health()
