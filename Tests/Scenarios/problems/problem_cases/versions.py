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
