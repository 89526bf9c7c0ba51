#!/usr/bin/env python3
"""What hosts answer while they start, what `pipam health` says on each, and a full disk.

Start it in namespaces of its own, as cluster_faults.py.
"""

import concurrent.futures
import pathlib
import re
import subprocess
import urllib.error
import urllib.request

import cluster_network
import cluster_scenario
from cluster_history import API_PORT, KEY, POWERDNS, expect, start_powerdns
from cluster_night import status
from cluster_scenario import have_votes, leader
from rig.barrier import settled
from rig.errors import NotYet
from rig.waiting import wait

DOCUMENT = pathlib.Path(__file__).parents[3] / 'Sources/Serve/ControlServing/openapi.yaml'
SETTINGS = """
[dns.name_servers]
ns1 = ["10.77.0.1"]
ns2 = ["10.77.0.2"]
[dns.powerdns]
url = "http://{hub}:{port}"
api_key = "{key}"
delay = 0
timeout = 4
auto_approve = true
[smart_proxy]
enabled = true
http_listen = ["{address}:8000"]
trusted_hosts = ["foreman.example.com"]
"""


def proxy_status(agent):
    url = f'http://{cluster_network.address(agent.node)}:8000/features'
    try:
        with urllib.request.urlopen(url, timeout=60) as answer:
            return answer.status
    except urllib.error.HTTPError as error:
        return error.code


def a_host_without_state_says_so(agent):
    """The founder is off, so this host cannot get the state."""
    wait('status is answered', lambda: agent.get('/v1/status'))
    routes = re.findall(r'^  (/v1/\S+):\n    (get|post):', DOCUMENT.read_text(), re.M)
    expect('the routes are found', len(routes) > 50, routes)
    always = ('/v1/status', '/v1/health', '/v1/cluster')

    def refuse(route):
        path, method = route[0].format(vmid=100, zone='example.com'), route[1].upper()
        agent.request(method, path, {} if method == 'POST' else None, refused=(503, 'loaded'))

    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        list(pool.map(refuse, [one for one in routes if not one[0].startswith(always)]))
    for path in ('/v1/status', '/v1/cluster', '/v1/cluster/members?stale=true'):
        agent.get(path)
    agent.get('/v1/health', refused=(503, '"checks"'))
    expect('so does the Smart Proxy', wait('it listens', lambda: proxy_status(agent)) == 503, '')


def guests_of(agent):
    try:
        return agent.get('/v1/guests')
    except OSError as error:
        raise AssertionError('a starting agent has dropped the connection') from error


def a_restart_gives_no_empty_answer(agent):
    count = len(agent.get('/v1/guests')['guests'])
    for _ in range(3):
        agent.stop()
        agent.start()
        answer = wait('it answers', lambda: guests_of(agent), pause=0.002)
        expect('the first answer has all guests', len(answer['guests']) == count, answer)


def health(agent):
    return subprocess.run(
        [agent.program, 'health', '--config', agent.configuration], env=agent.environment,
        check=False, capture_output=True, text=True, timeout=120)


def is_well(agent):
    """Raises an error that names what is wrong, so that a wait in vain shows it."""
    found = status(agent)
    if list(found) != ['two_hosts']:
        raise NotYet(found)
    return True


def all_are_healthy(agents, powerdns, directory):
    for agent in agents:
        wait('it is well', lambda agent=agent: is_well(agent))
    for agent in agents:
        done = health(agent)
        expect('it is healthy', done.returncode == 0 and 'powerdns' in done.stdout, done.stdout)
        is_well(agent)
    powerdns.terminate()
    powerdns.wait()
    for agent in agents:
        # A write that is under way has to fail first.
        wait('a provider that is down is found', lambda agent=agent: health(agent).returncode == 2)
    start_powerdns(directory)
    wait('it is over', lambda: all('provider_failing' not in status(one) for one in agents))


def mended_drift_ends(agent, directory):
    """The next comparison of everything would be in an hour."""
    name = 'drift.example.com'
    agent.ctl('record', 'add', name, 'A', '10.0.9.1')
    wait('it is written', lambda: POWERDNS.resolve(name))

    def set_address(address):
        cluster_network.run('sqlite3', '-cmd', '.timeout 10000', str(directory / 'pdns.sqlite3'),
                            f"update records set content = '{address}' where name = '{name}'")

    set_address('10.0.9.2')
    wait('it is found', lambda: agent.ctl('plan', 'show') and any(
        code in status(agent) for code in ('provider_conflict', 'provider_drift')))
    set_address('10.0.9.1')
    wait('it is over', lambda: is_well(agent), 50)


def a_full_disk_is_named(agent):
    agent.stop()
    agent.fill()
    agent.start()
    wait('status says so', lambda: 'log_not_writable' in status(agent))
    record = {'name': 'full.example.com', 'type': 'A', 'data': ['10.0.9.1']}
    wait('its state is loaded', lambda: agent.get('/v1/zones'))
    for path, body in (('/v1/records/add', record), ('/v1/publishing/pause', {})):
        agent.post(path, body, refused=(503, 'No space left'))
    agent.free()
    wait('it goes on', lambda: agent.post('/v1/records/add', record))


def carry_out(cluster):
    first, second = agents = cluster.agents
    directory = first.directory.parent / 'pdns'
    directory.mkdir()
    powerdns = start_powerdns(directory)
    cluster_network.run('pdnsutil', f'--config-dir={directory}', 'create-zone', '0.10.in-addr.arpa')
    for agent in agents:
        agent.keep_leader()
        agent.configuration.write_text(agent.configuration.read_text() + SETTINGS.format(
            hub=cluster_network.HUB, port=API_PORT, key=KEY,
            address=cluster_network.address(agent.node)))
        agent.enroll()
    second.start()
    a_host_without_state_says_so(second)
    first.start()
    wait('both vote', lambda: have_votes(agents) and leader(agents))
    wait('the Smart Proxy answers', lambda: proxy_status(second) == 200)
    wait('all guests are known', lambda: len(
        second.get('/v1/guests')['guests']) == len(cluster.guests.all()))
    settled(agents)
    all_are_healthy(agents, powerdns, directory)
    mended_drift_ends(leader(agents), directory)
    a_restart_gives_no_empty_answer(second)
    a_full_disk_is_named(second)
    return {}


if __name__ == '__main__':
    cluster_scenario.run(__doc__, [1, 2], 'plk', carry_out)
