"""Proxmox's API as a recording has it: the list of guests and what guest agents answer.

Configurations come from the recorded files. The rest is what a cluster without SDN answers.
"""

import hashlib
import http.server
import json
import re
import threading
import urllib.parse

import host_lab
import serving

TOKEN = 'pipam@pve!test'
SECRET = '00000000-1111-2222-3333-444444444444'
PRIVILEGES = ('VM.Audit', 'VM.GuestAgent.Audit', 'Sys.Audit', 'SDN.Audit', 'Pool.Audit')
RESOURCES = '/cluster/resources?type=vm'


def values(text):
    """What the API makes of a configuration: the values before the first section."""
    found = dict(re.findall(r'^(\w+): (.*)$', re.split(r'^\[', text, flags=re.M)[0], re.M))
    return {**found, 'digest': hashlib.sha1(text.encode()).hexdigest()}


class RecordedAPI:
    """Serves until the process ends."""

    def __init__(self, address, nodes):
        """nodes: their addresses, by name."""
        # By path, as {"code", "data" or "reason"}.
        self.replies = {}
        # By (node, "qemu" or "lxc", VMID).
        self.configurations = {}
        # Rows of the list beside the recorded ones.
        self.more_rows = []
        status = [{'type': 'node', 'name': name, 'ip': ip, 'online': 1}
                  for name, ip in nodes.items()]
        self.fixed = {
            '/version': {'version': '9.2.11', 'release': '9.2'},
            '/access/permissions': {'/': dict.fromkeys(PRIVILEGES, 1)},
            '/cluster/status': [{'type': 'cluster', 'name': 'lab', 'quorate': 1}, *status],
            '/cluster/options': {}, '/cluster/sdn/vnets': [], '/cluster/sdn/zones': [],
            **{f'/nodes/{name}/network': [] for name in nodes}}
        self.keep, certificate, key, self.fingerprint = serving.make_certificate()
        server = http.server.ThreadingHTTPServer((address, 0), self.handler())
        context = serving.server_context(certificate, key)
        server.socket = context.wrap_socket(server.socket, server_side=True)
        self.url = f'https://{address}:{server.server_port}'
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def reply(self, target):
        """The reply to a path with its query."""
        path = urllib.parse.urlsplit(target).path
        if target == RESOURCES:
            rows = self.replies.get(RESOURCES, {}).get('data', [])
            return {'code': 200, 'data': rows + self.more_rows}
        if path in self.fixed:
            return {'code': 200, 'data': self.fixed[path]}
        if match := re.fullmatch(r'/nodes/(\w+)/(qemu|lxc)/(\d+)/config', path):
            if (text := self.configurations.get(match.groups())) is not None:
                return {'code': 200, 'data': values(text)}
            file = f'nodes/{match[1]}/{host_lab.FOLDERS[match[2]]}/{match[3]}.conf'
            return {'code': 500, 'reason': f"Configuration file '{file}' does not exist"}
        if re.fullmatch(r'/nodes/\w+/lxc/\d+/interfaces', path):
            return {'code': 200, 'data': None}
        return self.replies.get(path, {'code': 500, 'reason': 'QEMU guest agent is not running'})

    def handler(self):
        """The class that answers requests."""
        api = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = 'HTTP/1.1'

            def do_GET(self):
                reply = api.reply(self.path.removeprefix('/api2/json'))
                body = json.dumps({'data': reply.get('data')}).encode()
                self.send_response(reply['code'], reply.get('reason'))
                self.send_header('Content-Length', str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        return Handler
