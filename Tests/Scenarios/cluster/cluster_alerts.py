#!/usr/bin/env python3
"""Faults of every kind, from the alert to its end, by docs/operating/troubleshooting.md alone.

    unshare --net --mount --pid --fork --kill-child --mount-proc \\
        python cluster_alerts.py --program .build/debug/pipam

Prometheus watches three agents with the rules of packaging/monitoring, whose alerts fire without
delay. Each fault has to raise its alert, and the remedy in the document has to end it. Needs root,
prometheus and pdns_server. Prints one JSON object; the status is 1 if a check fails or takes too
long.
"""

import json
import os
import pathlib
import re
import shutil
import subprocess
import time
import urllib.request

import cluster_network
import cluster_scenario
from cluster_history import API_PORT, KEY, start_powerdns
from cluster_scenario import have_votes, leader
from rig.waiting import wait

NODES = [1, 2, 3]
ROOT = pathlib.Path(__file__).resolve().parents[3]
RULES = ROOT / 'packaging/monitoring/pipam-alerts.yaml'
PROMETHEUS = os.environ.get('PROMETHEUS', 'prometheus')
CONFIGURATION = '''
global: {{scrape_interval: 1s, scrape_timeout: 1s, evaluation_interval: 1s}}
rule_files: [{0}/rules.yaml]
scrape_configs:
  - job_name: pipam
    static_configs: [{{targets: [{1}]}}]
'''
SHARED = '[mapping."example.com"]\nnetworks = ["10.0.0.0/16"]\n[dns]\n' \
    'reverse_zones = ["10.0.0.0/16"]\n'


def start_prometheus(directory):
    """Starts Prometheus with our rules, whose alerts fire without delay."""
    rules = re.sub(r'for: \d+\w', 'for: 0s', RULES.read_text())
    (directory / 'rules.yaml').write_text(rules)
    targets = ', '.join('"{0}:9553"'.format(cluster_network.address(node)) for node in NODES)
    (directory / 'prometheus.yaml').write_text(CONFIGURATION.format(directory, targets))
    with open(directory / 'prometheus.log', 'wb') as log:
        return subprocess.Popen(
            [PROMETHEUS, '--config.file=' + str(directory / 'prometheus.yaml'),
             '--storage.tsdb.path=' + str(directory / 'data'),
             '--web.listen-address=127.0.0.1:9090'], stdout=log, stderr=log)


def alerts():
    """The alerts that fire: (name, node)."""
    with urllib.request.urlopen('http://127.0.0.1:9090/api/v1/alerts', timeout=10) as answer:
        found = json.load(answer)['data']['alerts']
    return {(alert['labels']['alertname'],
             int(alert['labels'].get('instance', '.0:').split(':')[0].split('.')[-1]))
            for alert in found if alert['state'] == 'firing'}


class Trial:
    """Causes one fault after the other, and notes how long each alert takes to fire and to end."""

    def __init__(self):
        self.seconds = {}

    def __call__(self, alert, agent, cause, remedy):
        """Causes a fault until its alert fires, and applies the remedy until the alert ends."""
        begun = time.monotonic()
        cause()
        wait(alert + ' fires', lambda: (alert, agent.node) in alerts())
        noticed = time.monotonic()
        remedy()
        wait(alert + ' ends', lambda: (alert, agent.node) not in alerts())
        self.seconds['{0} {1}'.format(len(self.seconds) + 1, alert)] = [
            round(noticed - begun), round(time.monotonic() - noticed)]


def change(agents):
    """Writes more than the current page of each log has room for. Each change may take several
    attempts, since the agent with the full disk may have been the leader."""
    for number in range(30):
        wait('a change is agreed on', lambda: agents[0].ctl(
            'record', 'add', 'disk{0}.example.com'.format(number), 'TXT', 'a' * 250))


def occupy(agent):
    """Starts another program on the port of the name server."""
    listen = 'import socket,time;s=socket.socket(socket.AF_INET,socket.SOCK_DGRAM);' \
        's.bind(("{0}",5300));time.sleep(600)'.format(cluster_network.address(agent.node))
    return subprocess.Popen(
        cluster_network.Network.inside(agent.node) + ['python3', '-c', listen])


def certify(directory, days):
    """Makes a certificate for DNS over TLS that ends in so many days."""
    cluster_network.run(
        'openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes',
        '-days', str(days), '-subj', '/CN=pve2', '-keyout', str(directory / 'new.key'), '-out',
        str(directory / 'new.crt'))
    for name in ('key', 'crt'):
        (directory / ('new.' + name)).chmod(0o600)
        (directory / ('new.' + name)).rename(directory / ('dot.' + name))


def damage(agent):
    """Changes an octet in the middle of the log."""
    agent.kill()
    path = max(agent.state.glob('log/wal/*.wal'), key=lambda path: path.stat().st_size)
    content = bytearray(path.read_bytes())
    content[len(content.rstrip(b'\0')) // 2] ^= 0xFF
    path.write_bytes(content)
    agent.start()


def replace(agent, other):
    """Follows the document's steps for a damaged log."""
    agent.kill()
    for path in agent.state.iterdir():
        shutil.rmtree(path) if path.is_dir() else path.unlink()
    agent.enroll()
    agent.start()
    wait('it waits', lambda: 'pipamctl cluster replace' in other.ctl('status'))
    other.ctl('cluster', 'replace', 'pve{0}'.format(agent.node))


def carry_out(agents):
    """Runs the scenario; returns its figures."""
    directory = agents[0].directory.parent
    shared = directory / 'shared'
    shared.mkdir(mode=0o755)
    (shared / 'cluster.toml').write_text(SHARED)
    certify(directory, 90)
    powerdns = [start_powerdns(directory)]
    for agent in agents:
        text = agent.configuration.read_text()
        text = text[:text.index('[mapping.')].replace(
            '[cluster]\n', '[cluster]\nsettings_file = "{0}/cluster.toml"\n'.format(shared))
        text = text.replace('[control]', (
            '[nameserver.tls]\nlisten = ["{0}:8530"]\ncertificate_file = "{1}/dot.crt"\n'
            'key_file = "{1}/dot.key"\n[control]').format(
                cluster_network.address(agent.node), directory))
        text += '[dns.powerdns]\nurl = "http://{0}:{1}"\napi_key = "{2}"\ndelay = 0\n'.format(
            cluster_network.HUB, API_PORT, KEY)
        agent.configuration.write_text(text)
        agent.enroll()
        agent.start()
    wait('the cluster forms', lambda: have_votes(agents) and leader(agents))
    wait('there is the zone', lambda: agents[0].get('/v1/zones/example.com'))
    prometheus = start_prometheus(directory)
    wait('Prometheus answers', lambda: alerts() is not None)
    first, second, third = agents
    trial = Trial()
    trial('PipamDown', second, second.kill, second.start)
    trial('PipamNoMajority', first, lambda: (second.kill(), third.kill()),
          lambda: (second.start(), third.start()))
    wait('somebody leads', lambda: leader(agents))
    trial('PipamLogNotWritable', third, lambda: (third.fill(), change(agents)), third.free)
    trial('PipamTLSCertificateEnding', second, lambda: certify(directory, 3),
          lambda: certify(directory, 90))
    head = wait('somebody leads', lambda: leader(agents))
    trial('PipamProviderDown', head, lambda: (powerdns[0].kill(), powerdns[0].wait()),
          lambda: powerdns.append(start_powerdns(directory)))
    stranger = []
    trial('PipamNameServerSilent', second,
          lambda: (second.kill(), stranger.append(occupy(second)), time.sleep(1), second.start()),
          lambda: stranger[0].kill())
    settings = shared / 'cluster.toml'
    trial('PipamSettingsHidden', first, lambda: settings.write_text('[mapping'),
          lambda: settings.write_text(SHARED))
    wait('all is quiet', lambda: not [alert for alert in alerts() if alert[0] == 'PipamDown'])
    trial('PipamDown', third, lambda: damage(third), lambda: replace(third, first))
    wait('all are members', lambda: first.ctl('cluster', 'members').count('voter') >= 3)
    prometheus.kill()
    powerdns[-1].kill()
    return {'seconds from fault to alert, and from remedy to its end': trial.seconds}


if __name__ == '__main__':
    cluster_scenario.main(__doc__, NODES, 'pca', carry_out)
