"""Backups that are missing, and what a restore leaves to do."""

import json

import problem_services as services
from problem_hosts import write
from problem_lab import ANEW, DOMAIN, NETWORK, case, shown
from rig.waiting import wait

SHARED = '/etc/pve/pipam/cluster.toml'
RECORD = '/var/lib/pipam/backups.json'


@case('backup_missing', hosts=1)
def a_host_without_a_backup_makes_one(lab):
    host = lab.leader
    assert 'There is no backup' in host.run('pipamctl backup list')
    cluster = host.get('/v1/status')['cluster']
    host.run('systemctl stop pipam')
    write(host.path(RECORD), json.dumps(
        {'version': 1, 'cluster': cluster, 'running_seconds': 3 * 86_400}))
    host.run('systemctl start pipam')
    problem = lab.see('backup_missing')
    assert 'Newest backup: none yet' in host.run('pipamctl status')
    problem.type('systemctl start pipam-backup', host)
    problem.ends()
    listed, = json.loads(host.run('pipamctl backup list --json'))['backups']
    assert listed['cluster'] == cluster, listed
    assert f'It holds: {listed["holds"]}.' in host.run(
        f'pipamctl restore --dry-run {listed["file"]}')
    newest = host.get('/v1/status')['backup']['newest_at']
    assert f'pipam_backup_last_success_timestamp_seconds {newest}' in host.run(
        'curl --silent http://127.0.0.1:9553/metrics')


@case(hosts=1)
def an_emptied_host_keeps_the_backups_of_its_former_self(lab):
    host, folder = lab.leader, '/var/backups/pipam'
    host.run('pipamctl key add router --for kea && openssl genpkey -algorithm X25519 -out /run/key'
             ' && openssl pkey -in /run/key -pubout -out /etc/pipam/backup.pub')
    former = f'{folder}/pipam-20200101T030000Z-daily.backup'

    def back_up():
        return json.loads(host.run(f'pipamctl backup --automatic daily --keep 1 --json {folder}'))
    host.run(f'mv {back_up()["file"]} {former}')
    cluster = host.get('/v1/status')['cluster']
    host.run(f'rm /etc/pipam/backup.pub && {ANEW}')
    wait('it has that id again', lambda: host.get('/v1/status').get('cluster') == cluster)
    lab.await_health()
    assert back_up()['removed'] == []
    host.run(f'pipamctl restore --key /run/key {former}')
    assert 'router' in host.run('pipamctl key list')
    assert back_up()['head'][-1].startswith('Protection: encrypted')
    host.run(f'rm -r /etc/pve/pipam/backup.pub {folder} && pipamctl key remove router')
    lab.await_health()


def lose_everything(lab):
    """Leaves the host with the settings of a first setup, and a backup of what it had."""
    host = lab.leader
    host.run('pipamctl backup /run/backup')
    secrets = '{/etc/pve/priv/pipam,/run/pipam-files}/{*-key,netbox-token}'
    host.run(f'systemctl stop pipam && rm -f {SHARED} {secrets}')
    host.run(ANEW)
    lab.set_up()


@case('provider_not_back', hosts=1, bare=True)
def a_backup_and_the_secrets_bring_the_providers_back(lab):
    host = lab.leader
    lab.start()
    lab.set_up()
    powerdns, netbox = services.PowerDNS.of(lab), services.NetBox(lab)
    netbox.settings['ipam']['netbox']['claim_networks'] = [NETWORK]
    lab.proxmox.configure(netbox.settings)
    host.run(f'echo "# Ours, by hand." >> {SHARED}')
    wait('NetBox is written to', lambda: '10.0.5.1' in netbox.addresses())
    written = host.run(f'cat {SHARED}')
    wait('the agent has that file', lambda: 'by hand' in host.run(
        'pipamctl backup - | sed "1,/^$/d" | base64 -d | tr -cd "[:print:]"'))
    lose_everything(lab)

    said = host.run('pipamctl restore /run/backup', status=(2,))
    assert written in said and 'dns.powerdns.api_key, ipam.netbox.token' in said, said
    problem = lab.see('provider_not_back', words='netbox')
    assert not shown(host, 'provider_abandoned')
    # Without PowerDNS's key the file would be invalid.
    refusal = host.shell('pipamctl restore /run/backup --write-settings', status=(2,)).stderr
    assert '/etc/pve/priv/pipam/powerdns-api-key' in refusal, refusal
    assert 'powerdns' not in host.run(f'cat {SHARED}')

    secrets = {'api_key': services.cluster_history.KEY, 'token': netbox.TOKEN}
    said = problem.type(
        'pipamctl restore FILE --write-settings', host, answers=secrets, FILE='/run/backup')
    assert not [secret for secret in secrets.values() if f'): {secret}' in said], said
    assert host.run(f'cat {SHARED}') == written
    problem.ends()
    host.run(f'pipamctl record add back.{DOMAIN} A 10.0.9.1')
    wait('PowerDNS gets changes', lambda: powerdns.addresses('back') == ['10.0.9.1'])
    lab.await_health()

    host.run(f'pipamctl record remove back.{DOMAIN} A')
    lose_everything(lab)
    host.run('pipamctl restore /run/backup', status=(2,))
    for name in ('netbox', 'powerdns'):
        problem = lab.see('provider_not_back', words=name)
        problem.type(f'pipamctl provider remove {name} --keep-records', host)
    problem.ends()
    lab.await_health()
