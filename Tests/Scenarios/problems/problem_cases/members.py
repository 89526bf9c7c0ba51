"""Members that fail, leave and come back."""

import signal
import subprocess
import threading

import cluster_agents
import problem_services as services
from problem_lab import ANEW, DOMAIN, UNITS, Text, case, shown
from rig.waiting import wait


@case('no_quorum', 'guests_not_recorded', slow=True)
def the_other_voters_are_started(lab):
    for host in lab.both:
        lab.lead()
        others = [other for other in lab.hosts if other is not host]
        lab.each('systemctl crash pipam', others)
        problem = lab.see('no_quorum', on=[host])
        lab.proxmox.add_container(host, 110 + host.node, f'new{host.node}', f'10.0.5.1{host.node}')
        waiting = lab.see('guests_not_recorded', on=[host])
        assert 'no quorum' in waiting.type('pipamctl cluster status', host)
        for other in others:
            problem.says(other.name)
            problem.type('systemctl start pipam', other)
        problem.ends()
        waiting.ends()
        wait('the guest has its name',
             lambda host=host: host.dns.resolve(f'new{host.node}.{DOMAIN}'))


@case('member_port_closed')
def another_program_gives_up_the_port_of_the_members(lab):
    for host in lab.both:
        host.run('systemctl stop pipam')
        program = services.occupy(host, 8553)
        host.run('systemctl start pipam')
        problem = lab.see('member_port_closed', on=[host])
        problem.says('stop ')
        program.kill()
        problem.ends()
        lab.await_health()


@case('log_not_writable', slow=True)
def room_is_made_on_the_disk(lab):
    for host in lab.both:
        host.signal(signal.SIGSTOP)
        cluster_agents.Agent.shrink_log(host)
        subprocess.run(['cp', '/dev/zero', host.directory / 'lib/ballast'], check=False,
                       capture_output=True)
        host.signal(signal.SIGCONT)
        for number in range(30):
            wait('a change is made', lambda name=f'n{number}.{host}.{DOMAIN}': lab.hosts[2].run(
                f'pipamctl record add {name} TXT {"a" * 250}'))
        problem = lab.see('log_not_writable', on=[host])
        (host.directory / 'lib/ballast').unlink()
        problem.ends()
        lab.await_health()


@case('join_waiting')
def a_reinstalled_host_takes_its_place(lab):
    lost = lab.hosts[2]
    former = lost.get('/v1/cluster')['node']['id']
    lost.run(ANEW)
    problem = lab.see('join_waiting')
    lost.type('pipamctl cluster recover --yes-i-lost-the-majority',
              refused="has not loaded the cluster's state")
    assert former in problem.type('pipamctl cluster replace pve3', lab.follower)
    problem.ends()


@case(hosts=2, bare=True)
def one_of_two_hosts_is_reinstalled(lab):
    lab.start()
    lab.set_up()
    lab.follower.run(f'systemctl crash pipam; {ANEW}')
    lab.see('no_quorum', on=[lab.leader])
    for verb in ('remove', 'replace'):
        refusal = Text(lab, lab.leader.type(
            f'pipamctl cluster {verb} pve2', refused='start pve2 if it is only down'))
        refusal.says('pipamctl cluster recover')
    refusal.type('pipamctl cluster recover --yes-i-lost-the-majority', lab.leader)
    lab.await_health()


@case('host_removed')
def a_removed_host_joins_again(lab):
    for host in lab.both:
        host.run('pipamctl cluster leave')
        problem = lab.see('host_removed', on=[host])
        problem.type('pipam reset', host)
        problem.ends()
        lab.await_health()


@case()
def a_new_leader_tells_a_late_voter_from_a_dead_one(lab):
    third = lab.hosts[2]
    third.signal(signal.SIGSTOP)
    # By then no other host remembers its last answer.
    wait('it is missed', lambda: lab.leader.get('/v1/cluster')['quorum']['reachable'] == 2)
    lab.leader.run('pipamctl cluster leave', refused='would lose its quorum')
    third.signal(signal.SIGCONT)
    lab.await_health()
    lab.change(third, 'back')

    lab.follower.signal(signal.SIGSTOP)
    lab.leader.run(f'pipamctl cluster transfer {third}')
    threading.Timer(1, lab.follower.signal, [signal.SIGCONT]).start()
    lab.leader.run('pipamctl cluster leave')
    lab.leader.run(ANEW)


@case('leader_silent', slow=True)
def a_leader_answers_again(lab):
    lab.reconfigure({'cluster': {'election_timeout': 60000}}, lab.hosts[1:])
    lab.await_health()
    lab.leader.signal(signal.SIGSTOP)
    problem = lab.see('leader_silent', on=[lab.follower])
    lab.leader.signal(signal.SIGCONT)
    problem.type('pipamctl status', lab.leader)
    problem.ends()
    lab.reconfigure({'cluster': {'election_timeout': 3000}}, lab.hosts[1:])


@case('voter_dead', 'member_silent', bare=True, slow=True)
def dead_members_are_removed(lab):
    lab.start()
    lab.set_up()
    voter, fourth = lab.hosts[2], lab.new_host()
    lab.proxmox.add_host(fourth)
    fourth.run(f'systemctl start {UNITS}')
    wait('the fourth has joined', lambda: fourth.role() == 'learner')
    lab.each('systemctl crash pipam', [voter, fourth])
    lab.proxmox.set_offline(voter, fourth)
    for code, host in (('member_silent', fourth), ('voter_dead', voter)):
        problem = lab.see(code, words='cluster remove')
        problem.type(f'pipamctl cluster remove {host}', lab.follower)
        problem.ends()
    lab.change(lab.follower, 'after')


@case('removed_host_back', slow=True)
def a_removed_host_that_runs_is_stopped(lab):
    host = lab.hosts[2]
    lab.leader.run('pipamctl cluster remove pve3')
    problem = lab.see('removed_host_back')
    problem.type('systemctl stop pipam', host)
    problem.ends()
    host.run('systemctl start pipam')
    lab.see('host_removed', on=[host]).type('pipam reset', host)


@case('host_rolled_back', slow=True)
def a_host_that_was_rolled_back_is_reset(lab):
    """The agent has not started since the snapshot, so only the leader's log shows the rollback."""
    host = lab.hosts[2]
    host.signal(signal.SIGSTOP)
    host.run('cp -a /var/lib/pipam /run/snapshot')
    host.signal(signal.SIGCONT)
    lab.change(host, 'later')
    host.run('systemctl crash pipam; rm -r /var/lib/pipam; mv /run/snapshot /var/lib/pipam')
    host.run('systemctl start pipam', status=(0, 1))
    problem = lab.see('host_rolled_back', on=lab.hosts)
    problem.type('pipam reset', host)
    problem.ends()
    wait('it has the record', lambda: host.dns.resolve(f'later.{DOMAIN}'))


@case('host_split_off', bare=True, slow=True)
def a_host_that_was_split_off_is_not_let_in_again(lab):
    lab.start()
    lab.set_up()
    host = lab.hosts.pop()
    lab.proxmox.split_off(host, '10.77.0.200')
    lab.see('host_split_off', on=[*lab.hosts, host]).type('pipamctl cluster leave', host)
    host.run(ANEW)
    problem = lab.see('host_split_off', words='is not let in')
    wait('it says the same', lambda: shown(host, 'host_removed', 'pipam reset --alone'))
    problem.type('pipam reset --alone', host)
    problem.ends()
    lab.see('guest_not_listed', on=[lab.leader], words='guest forget').type(
        'pipamctl guest forget --host pve3', lab.follower)
    lab.await_health()


@case(hosts=1, bare=True, slow=True)
def a_host_is_rolled_back_to_when_it_was_alone(lab):
    lab.start()
    lab.set_up()
    first, second = lab.leader, lab.new_host()
    first.signal(signal.SIGSTOP)
    first.run('cp -a /var/lib/pipam /run/snapshot')
    first.signal(signal.SIGCONT)
    lab.proxmox.add_host(second)
    second.run(f'systemctl start {UNITS}')
    lab.await_health([first, second])
    lab.change(second, 'later')
    first.run('systemctl crash pipam; rm -r /var/lib/pipam; mv /run/snapshot /var/lib/pipam')
    first.run('systemctl start pipam')
    first.run(f'pipamctl record add twice.{DOMAIN} A 10.0.9.2', refused='older copy')
    problem = lab.see('host_rolled_back', on=[first, second], words='majority on pve2')
    recover = 'pipamctl cluster recover --yes-i-lost-the-majority'
    wait('the other recovers', lambda: problem.type(recover, second))
    wait('the copy is reset', lambda: problem.type('pipam reset', first))
    lab.await_health([first, second])
    assert first.dns.resolve(f'later.{DOMAIN}') == ['10.0.9.1']


@case('two_clusters', hosts=2, bare=True)
def a_second_log_under_the_same_id_is_reset(lab):
    """As after a clone that has kept its original's cluster was added to Proxmox."""
    first, second = lab.hosts
    # Each is the only host that the directory has, and so founds the log.
    for host in (second, first):
        host.run('rm -rf /etc/pve/priv/pipam/nodes; systemctl start pipam')
        wait(f'{host} leads', lambda host=host: host.get('/v1/cluster/members')['members'])
        host.run('systemctl stop pipam')
    lab.start()
    problem = lab.see('two_clusters', on=lab.hosts)
    problem.type('pipam reset', second)
    problem.ends()
    lab.set_up()
