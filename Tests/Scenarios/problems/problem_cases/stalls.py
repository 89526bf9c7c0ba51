"""Work that makes no progress, and what the agent would otherwise only log."""

import re

from problem_hosts import write
from problem_lab import case
from problem_mail import Mailbox


@case('settings_not_in_force', 'restart_needed', 'work_failing', hosts=1, bare=True)
def what_was_left_aside_is_reported(lab):
    mail, host = Mailbox(lab).begin(), lab.leader

    def skip_the_guest():
        lab.proxmox.configure({'skip_cidrs': ['10.0.5.1/32']})
        lab.see('settings_waiting').type('pipamctl config withdraw', host)

    host.run('chmod -R u-w /var/lib/pipam/history && systemctl restart pipam')
    skip_the_guest()
    host.configure({'history_days': 30})
    host.run('systemctl reload pipam')
    lab.change(host, 'unrecorded')
    settings = mail.see('settings_not_in_force')
    restart, history = mail.see('restart_needed'), mail.see('work_failing', words='the history')
    mail.expect_codes('settings_not_in_force', 'work_failing')
    host.run('chmod -R u+w /var/lib/pipam/history')
    history.ends()
    assert 'skip_cidrs' in settings.type('pipamctl config diff', host)
    lab.proxmox.configure({'skip_cidrs': None})
    settings.ends()
    skip_the_guest()
    restart.type('systemctl restart pipam', host)
    restart.ends()


@case('settings_not_in_force', bare=True, slow=True)
def a_change_that_was_withdrawn_is_applied_after_all(lab):
    mail = Mailbox(lab)
    lab.proxmox.configure({'skip_cidrs': ['10.0.5.2/32']})
    lab.see('settings_waiting').type('pipamctl config withdraw', lab.follower)
    problem = mail.see('settings_not_in_force')
    problem.type('pipamctl config apply', lab.follower, status=(0, 2))
    problem.ends()
    lab.see('settings_waiting')


@case('work_failing', bare=True, slow=True)
def a_host_hears_the_leader_but_cannot_propose(lab):
    mail, host = Mailbox(lab).begin(), lab.follower
    rule = f'to {lab.leader.address} ipproto tcp dport 8553 blackhole'
    host.run(f'ip rule add {rule}')
    problem = mail.see('work_failing', on=[host], words='takes no change')
    mail.expect_codes('work_failing')
    problem.says('check that the firewalls let this host connect')
    host.run(f'ip rule delete {rule}')
    problem.ends()


@case('work_failing', bare=True, slow=True)
def the_name_of_a_host_loses_its_address(lab):
    mail, host = Mailbox(lab).begin(), lab.follower
    hosts = host.directory / 'etc/hosts'
    intact = hosts.read_text()
    write(hosts, intact.replace(host.address, '127.0.1.1'))
    problem = mail.see('work_failing', on=[host], words='cannot tell the cluster its address')
    mail.expect_codes('work_failing')
    problem.says('/etc/hosts')
    write(hosts, intact)
    problem.ends()


@case('member_stalled', bare=True, slow=True)
def a_replacement_that_nobody_reaches_does_not_end(lab):
    mail, new = Mailbox(lab).begin(), lab.new_host('new')
    new.use_clock()
    new.run('systemctl start pipam')
    new.configure({'cluster': {'directory': '', 'role': 'witness', 'node': 'pve3',
                               'advertise': ['10.77.0.99:8553']}})
    new.type('pipam reset')
    secret = max(lab.leader.run('pipamctl cluster token --witness').split(), key=len)
    new.type('pipamctl cluster join -', paste=secret, refused='pipam enroll')
    lab.each('pipam enroll', lab.hosts)
    joining = new.spawn(f'pipamctl cluster join - <<< {secret}')
    lab.see('join_waiting').type('pipamctl cluster replace pve3', lab.leader)
    problem = mail.see('member_stalled', words='10.77.0.99:8553')
    mail.expect_codes('member_stalled')
    problem.type(re.search(r'pipamctl cluster remove [\w-]+', problem.text)[0], lab.leader)
    problem.ends()
    joining.kill()
