"""A cluster in the middle of an upgrade. `upgrade_unfinished` needs the programs of a release
before 0.8.0, and the other cases those of 0.8.0."""

from problem_lab import SETUP, UNITS, case


def upgrade(hosts, lab):
    for host in hosts:
        host.install(lab.programs)
        host.run(f'systemctl restart {UNITS}')


def upgrade_the_last_host_late(lab, code, remedy):
    for host in lab.hosts:
        host.install(lab.old)
    lab.start()
    lab.leader.run(SETUP)
    upgrade(lab.both, lab)
    problem = lab.see(code, on=lab.both)
    problem.says(remedy)
    upgrade(lab.hosts[2:], lab)
    problem.ends()
    lab.await_health()


@case('versions_differ', bare=True, slow=True, old=True)
def the_last_host_of_the_release_before_is_upgraded(lab):
    upgrade_the_last_host_late(lab, 'versions_differ', 'upgrade the rest')


@case('upgrade_unfinished', bare=True, slow=True, old=True)
def the_last_host_of_an_older_release_is_upgraded(lab):
    upgrade_the_last_host_late(lab, 'upgrade_unfinished', 'upgrade the package on pve3')


@case('host_too_old', hosts=2, bare=True, slow=True, old=True)
def a_joining_host_is_upgraded(lab):
    lab.start()
    lab.set_up()
    host = lab.new_host()
    lab.proxmox.add_host(host)
    host.install(lab.old)
    host.run(f'systemctl start {UNITS}')
    problem = lab.see('host_too_old')
    problem.says('upgrade the package on pve3')
    assert 'too old for this cluster' in host.log()
    host.install(lab.programs)
    host.run(f'systemctl restart {UNITS}')
    problem.ends()
    lab.await_health([*lab.hosts, host])
