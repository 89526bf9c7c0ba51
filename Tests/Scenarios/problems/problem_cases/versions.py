"""A cluster in the middle of an upgrade."""

import problem_services as services
from problem_lab import SETUP, UNITS, case


@case('versions_differ', 'leader_problem', bare=True, slow=True, old=True)
def the_last_host_is_upgraded(lab):
    last = lab.hosts[2]
    for host in lab.hosts:
        host.install(lab.old)
    lab.start()
    lab.leader.run(SETUP)
    for host in lab.both:
        host.install(lab.programs)
        host.run(f'systemctl restart {UNITS}')
    versions = lab.see('versions_differ')

    settings = services.PowerDNS.SETTINGS['dns']['powerdns'] | {'api_key': 'none'}
    lab.reconfigure({'dns': {'powerdns': settings}}, [last])
    lab.lead(last)
    problem = lab.see('leader_problem', on=lab.both)
    assert 'PowerDNS does not answer' in problem.type('pipamctl status', last)
    lab.reconfigure({'dns': None}, [last])
    lab.lead(last)
    problem.ends()

    versions.says('upgrade the rest')
    last.install(lab.programs)
    last.run(f'systemctl restart {UNITS}')
    versions.ends()
    lab.await_health()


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
