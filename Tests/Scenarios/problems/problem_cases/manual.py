"""The procedures of docs/operating/cluster.md, in clusters of one, two and three hosts."""

from problem_lab import ANEW, DOMAIN, Text, case, shown
from rig.waiting import wait

UUID = r'[0-9a-f]{8}-[0-9a-f-]{27}'
RECOVER = 'pipamctl cluster recover --yes-i-lost-the-majority'


def begin(lab):
    lab.start()
    lab.set_up()
    lab.change(lab.leader, 'before')


def identity(host):
    return host.get('/v1/cluster')['node']['id']


def is_whole(lab):
    """Checks that all hosts work together, and have lost nothing."""
    lab.await_health()
    lab.change(lab.hosts[-1], 'after')
    for host in lab.hosts:
        assert host.dns.resolve(f'before.{DOMAIN}') == ['10.0.9.1'], host


def is_enrolled(lab, node):
    return (lab.proxmox.files.root / f'priv/pipam/nodes/{node}.json').exists()


def recover(lab, steps):
    wait('there is no majority', lambda: shown(lab.leader, 'no_quorum', 'A lost host'))
    steps.type(RECOVER, lab.leader)
    lab.change(lab.leader, 'alone')


@case(hosts=(2, 3), bare=True, slow=True)
def a_host_loses_its_disk(lab):
    begin(lab)
    steps, former = lab.manual('A lost host'), identity(lab.follower)
    lab.follower.run('systemctl crash pipam')
    lab.follower.run(ANEW)
    if len(lab.hosts) == 2:
        recover(lab, steps)
    else:
        wait('it asks to join', lambda: shown(lab.leader, 'join_waiting'))
        steps.type('pipamctl cluster replace pve2', lab.leader)
    is_whole(lab)
    wait('the daily run forgets the old member',
         lambda: lab.follower.run('pipam enroll') and not is_enrolled(lab, former))


@case(hosts=1, bare=True, slow=True)
def the_only_host_loses_its_disk(lab):
    begin(lab)
    lab.leader.run('pipamctl backup /run/backup')
    lab.leader.run(ANEW)
    lab.await_health()
    lab.manual('The log is damaged', 'operating/troubleshooting.md').type(
        'pipamctl restore FILE', lab.leader, FILE='/run/backup')
    is_whole(lab)


@case('guests_not_back', hosts=1, bare=True, slow=True)
def guests_of_a_backup_come_back_or_are_forgotten(lab):
    begin(lab)
    for vmid in (228, 229):
        lab.proxmox.add_container(lab.leader, vmid, f'lost{vmid}', f'10.0.5.{vmid}')
        wait('it has a name', lambda vmid=vmid: lab.leader.dns.resolve(f'lost{vmid}.{DOMAIN}'))
    lab.leader.run('pipamctl backup /run/backup')
    lab.proxmox.destroy(228, 229)
    # Otherwise the new cluster hears of them from the observer, and sees them being destroyed.
    wait('both are gone', lambda: lab.leader.run('pipamctl guest list').count(' destroyed ') == 2)
    lab.leader.run(ANEW)
    lab.await_health()
    lab.leader.run('pipamctl restore /run/backup')
    wait('both are missed', lambda: shown(lab.leader, 'guests_not_back', '2 guests'))
    lab.proxmox.add_container(lab.leader, 228, 'lost228', '10.0.5.228')
    problem = lab.see('guests_not_back', words='1 guest')
    problem.type('pipamctl guest forget', lab.leader)
    problem.ends()
    assert lab.leader.dns.resolve(f'lost228.{DOMAIN}') == ['10.0.5.228']
    assert not lab.leader.dns.resolve(f'lost229.{DOMAIN}')


@case(hosts=(2, 3), bare=True, slow=True)
def a_host_does_not_come_back(lab):
    begin(lab)
    steps, former = lab.manual('A lost host'), identity(lab.follower)
    lab.follower.run('systemctl crash pipam')
    lab.hosts.remove(lab.follower)
    if len(lab.hosts) == 1:
        recover(lab, steps)
    else:
        assert former in steps.type('pipamctl cluster remove pve2', lab.leader)
    lab.leader.run('pipam enroll')
    assert is_enrolled(lab, former), 'Proxmox still has the host'
    lab.manual('What lies where').type('pipam enroll --forget ID', lab.leader, ID=former)
    assert not is_enrolled(lab, former)
    is_whole(lab)


@case(hosts=(2, 3), bare=True, slow=True)
def the_majority_is_lost(lab):
    begin(lab)
    lab.each('systemctl crash pipam', lab.hosts[1:])
    recover(lab, lab.manual('After the majority is lost'))
    lab.each(ANEW, lab.hosts[1:])
    is_whole(lab)


@case(hosts=(1, 2, 3), bare=True, slow=True)
def a_host_gets_another_address(lab):
    begin(lab)
    host = lab.leader
    lab.proxmox.renumber(host, '10.77.0.99')
    lab.manual('Another address or name').type('systemctl restart pipam', host)
    is_whole(lab)


@case(hosts=(1, 2, 3), bare=True, slow=True)
def a_host_gets_another_name(lab):
    begin(lab)
    steps, host = lab.manual('Another address or name'), lab.follower
    former = identity(host)
    if host is not lab.leader:
        assert former in steps.type('pipamctl cluster leave', host)
    host.run('systemctl stop pipam')
    lab.proxmox.rename(host, 'pve9')
    if host is lab.leader:
        host.fail_unit('systemctl start pipam', 'pipam enroll --forget')
        log = Text(lab, host.log())
        log.type(log.find(f'pipam enroll --forget {UUID}'), host)
        host.run('systemctl start pipam')
    else:
        steps.type('pipam reset', host)
        assert not is_enrolled(lab, former)
    is_whole(lab)


@case(hosts=(2, 3), bare=True, slow=True)
def the_founder_leaves_and_joins_again(lab):
    begin(lab)
    steps = lab.manual('Before maintenance, and for good')
    steps.type('pipamctl cluster transfer pve2', lab.leader)
    assert lab.follower.role() == 'leader'
    steps.type('pipamctl cluster leave', lab.leader)
    lab.change(lab.follower, 'between')
    lab.leader.run(ANEW)
    is_whole(lab)


@case(hosts=1, bare=True, slow=True)
def a_cluster_is_ended(lab):
    begin(lab)
    steps = lab.manual('Before maintenance, and for good')
    steps.type('pipamctl cluster leave', lab.leader, refused='is the last member')
    steps.type('pipam clean', lab.leader)
    steps.type('pipam reset --alone', lab.leader)
    lab.set_up()
    assert not lab.leader.dns.resolve(f'before.{DOMAIN}')
