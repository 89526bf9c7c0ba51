"""A Proxmox cluster for the hosts of problem_hosts.py: /etc/pve, the API and guests that agree."""

import asyncio
import copy
import datetime
import ipaddress
import json
import shlex
import threading

from aiohttp import web
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

import cluster_network
import host_lab
from fakepve_cluster import Cluster, add_guest
from problem_hosts import edit, write


def certificate(days_before=400, days_after=400):
    """A self-signed certificate for this host and its key, in PEM."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, 'lab')])
    now, day = datetime.datetime.now(datetime.UTC), datetime.timedelta(days=1)
    names = [x509.DNSName('localhost')] + [
        x509.IPAddress(ipaddress.ip_address(text)) for text in ('127.0.0.1', cluster_network.HUB)]
    made = x509.CertificateBuilder(
        name, name, key.public_key(), x509.random_serial_number(),
        (now - days_before * day).replace(tzinfo=None),
        (now + days_after * day).replace(tzinfo=None),
    ).add_extension(x509.SubjectAlternativeName(names), False).sign(key, hashes.SHA256())
    pem = serialization.Encoding.PEM
    return made.public_bytes(pem).decode(), key.private_bytes(
        pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()).decode()


class API(Cluster):
    """fakepve with the lab's addresses, and the tokens and privileges that pveum has made."""

    def __init__(self, accounts, address):
        super().__init__(address, 8006)
        self.accounts = accounts
        # Endings of paths that are answered with status 500.
        self.broken = set()
        # Guests that the cluster's list leaves out.
        self.unlisted = set()
        self.options = {}
        self.addresses = {}

    def _authenticate(self, request):
        state = json.loads(self.accounts.read_text())
        self.apitokens, self.acl = dict(state.get('secrets', {})), {}
        for entry in state.get('acl', []):
            held = state['roles'][entry['roleid']]
            # fakepve checks the privileges of version 9.
            implied = ['VM.GuestAgent.Audit'] if 'VM.Monitor' in held else []
            self.grant(entry['ugid'], entry['path'], *held, *implied)
        return super()._authenticate(request)

    async def _answer(self, request, handler, generic, path_node):
        self.paths.clear()
        if request.path.endswith(tuple(self.broken)):
            return web.json_response({'data': None}, status=500, reason='Internal Server Error')
        if self.version.startswith('8.') and '/agent/' in request.path and (
                'VM.Monitor' not in json.loads(self.accounts.read_text())['roles']['Pipam']):
            vmid = request.path.split('/')[-3]
            return web.json_response({'data': None}, status=403,
                                     reason=f'Permission check failed (/vms/{vmid}, VM.Monitor)')
        response = await super()._answer(request, handler, generic, path_node)
        if response.status != 200 or '/cluster/' not in request.path:
            return response
        data = json.loads(response.text)['data']
        if request.path.endswith('/options'):
            data = self.options
        elif request.path.endswith('/resources'):
            data = [item for item in data if item.get('vmid') not in self.unlisted]
        elif request.path.endswith('/status'):
            for item in data:
                if 'ip' in item:
                    item['ip'] = self.addresses[item['name']]
        return web.json_response({'data': data})


class Files(host_lab.Files):
    """/etc/pve, which all hosts of a Proxmox cluster share. Each mounts its own .members."""

    def __init__(self, root, pem):
        super().__init__(root, None)
        (self.root / 'priv').mkdir(mode=0o700)
        for name, text in (('.members', ''), ('pve-root-ca.pem', pem), ('local/pve-ssl.pem', pem)):
            self.write(self.root / name, text)
        self.tell()

    def write(self, path, text):
        write(path, text, mode=0o640)

    def tell(self):
        self.version += 1
        listed = {'ids': self.guests} if self.guests else {}
        self.write(self.root / '.vmlist', json.dumps({'version': self.version, **listed}))
        self.write(self.root / '.version', json.dumps(
            {'starttime': 1, 'clinfo': self.version, 'vmlist': self.version}))


class Proxmox:
    """The cluster. `api` is fakepve, for faults of the API alone."""

    def __init__(self, directory, address=cluster_network.HUB, name='lab'):
        self.name = name
        self.pem, key = certificate()
        write(directory / 'api.pem', self.pem + key)
        self.accounts = directory / 'pveum.json'
        self.accounts.write_text('{}')
        self.directory = directory
        self.is_cluster = True
        self._begin(address, Files(directory / 'pmxcfs', self.pem))

    def _begin(self, address, files):
        """Starts the API of an installation without hosts."""
        self.files = files
        self.settings = self.files.root / 'pipam/cluster.toml'
        self.api = API(self.accounts, address)
        self.hosts = []
        self.guests = {}
        loop = asyncio.new_event_loop()
        pem = self.directory / 'api.pem'
        loop.run_until_complete(self.api.start(pem, pem))
        threading.Thread(target=loop.run_forever, daemon=True).start()

    def configure(self, changes):
        """Changes keys of the shared settings."""
        edit(self.settings, changes, mode=0o640)

    def add_host(self, host):
        """As `pvecm add`: the host's /etc/pve becomes the cluster's."""
        if host.name not in self.api.nodes:
            self.api.add_node(host.name)
        self.hosts.append(host)
        self.set_quorum(True)
        self.mount(host, self.files)

    def delete_host(self, host):
        """As `pvecm delnode`, and then the removal of the host's folder."""
        self.hosts.remove(host)
        self.tell_members()
        for vmid in [vmid for vmid, guest in self.guests.items() if guest[0] is host]:
            self._forget(vmid)
        del self.api.nodes[host.name]
        self.files.tell()

    def split_off(self, host, api_address):
        """Separates a host without reinstalling it, as pvecm(1) describes; returns its Proxmox."""
        host.run('systemctl stop pveproxy pve-cluster')
        cluster_network.run('ip', 'address', 'add', f'{api_address}/24', 'dev', 'br0')
        alone = copy.copy(self)
        alone.is_cluster = False
        alone._begin(api_address, Files(self.directory / f'pmxcfs-{host}', self.pem))
        for name in ('priv', 'pipam'):
            cluster_network.run('cp', '-a', str(self.files.root / name), str(alone.files.root))
        alone.api.nodes.clear()
        alone.api.add_node(host.name)
        for vmid, (place, kind, config) in self.guests.items():
            if place is host:
                alone._add(host, vmid, kind, dict(config))
        self.delete_host(host)
        alone.add_host(host)
        host.environment['PROXMOX_API'] = api_address
        host.run('systemctl restart pveproxy pipam-observer')
        return alone

    def renumber(self, host, address):
        """Gives a host another address, also in its /etc/hosts."""
        host.ip(f'address delete {host.address}/24 dev vmbr0',
                f'address add {address}/24 dev vmbr0')
        host.address = address
        write(host.path('/etc/hosts'), f'127.0.0.1 localhost\n{address} {host}\n')
        self.tell_members()

    def rename(self, host, name):
        """Gives a host another name; its guests stay on it."""
        self.api.add_node(name)
        self.api.addresses[name] = host.address
        del self.api.nodes[host.name]
        host.name = name
        host.run(f'hostname {name} && echo {host.address} {name} >> /etc/hosts')
        for vmid, (place, *_) in self.guests.items():
            if place is host:
                self.api.guest(vmid).node = name
                self.files.move(vmid, name)
        self.tell_members()
        host.run('systemctl restart pipam-observer')

    def mount(self, host, files):
        host.run(f'systemctl stop pve-cluster && mkdir -p /etc/pve && '
                 f'mount --bind {files.root} /run/pve/store && systemctl start pve-cluster')

    def set_quorum(self, is_held):
        self.api.quorate = is_held
        self.tell_members()

    def set_offline(self, *hosts):
        """From now on Proxmox takes these hosts for offline, and all others for online."""
        for host in self.hosts:
            self.api.set_node_offline(host.name, host in hosts)
        self.tell_members()

    def tell_members(self):
        nodes = {host.name: {'id': host.node, 'online': int(self.api.nodes[host.name]['online']),
                             'ip': host.address} for host in self.hosts}
        cluster = {'name': self.name, 'version': len(nodes), 'nodes': len(nodes),
                   'quorate': int(self.api.quorate)}
        for host in self.hosts:
            self.api.addresses[host.name] = host.address
            self.api.networks[host.name] = [{
                'iface': 'vmbr0', 'type': 'bridge', 'active': 1, 'bridge_ports': 'eth0',
                'address': host.address, 'netmask': '24', 'cidr': host.address + '/24'}]
            shared = {'cluster': cluster, 'nodelist': nodes} if self.is_cluster else {}
            text = json.dumps({'nodename': host.name, 'version': 2, **shared})
            # In place and of one length, since it is mounted and read meanwhile.
            (host.directory / 'run/pve/members').touch(0o640)
            with open(host.directory / 'run/pve/members', 'r+') as file:
                file.write(text.ljust(1024))
        self.files.tell()

    # Guests

    def add_container(self, host, vmid, name, address=None, **config):
        """Makes and starts a container; without an address it waits for DHCP."""
        self.add_stopped_container(host, vmid, name, address, **config)
        host.start_container(vmid, 'vmbr0', *([f'{address}/24'] if address else []))

    def add_stopped_container(self, host, vmid, name, address, **config):
        net0 = f'name=eth0,bridge=vmbr0,hwaddr={host_lab.mac(vmid + host.vmid_offset).upper()},ip='
        self._add(host, vmid, 'lxc', {
            'hostname': name, 'net0': net0 + (f'{address}/24' if address else 'dhcp'), **config})

    def add_vm(self, host, vmid, name, **config):
        """Makes and starts a VM, in which no guest agent runs."""
        net0 = f'virtio={host_lab.mac(vmid + host.vmid_offset).upper()},bridge=vmbr0'
        self._add(host, vmid, 'qemu', {'name': name, 'net0': net0, **config})
        host.start_machine(vmid, 'vmbr0')

    def _add(self, host, vmid, kind, config):
        self.guests[vmid] = (host, kind, {})
        add_guest(self.api, {'vmid': vmid, 'type': kind, 'node': host.name,
                             'name': config.get('name') or config['hostname']})
        self.set(vmid, **config)

    def set(self, vmid, **changes):
        """Changes a guest's configuration; None removes a key."""
        host, kind, config = self.guests[vmid]
        guest = self.api.guest(vmid)
        for key, value in changes.items():
            if key == 'lock':
                guest.lock = value
            elif key == 'name':
                guest.name = value
            for table in (config, guest.config):
                table.pop(key, None) if value is None else table.update({key: value})
        lines = [f'#{value}' if key == 'description' else f'{key}: {value}'
                 for key, value in config.items()]
        self.files.put(vmid, kind, '\n'.join(lines) + '\n', host.name)
        self.files.tell()

    def set_address(self, vmid, address):
        """Gives a running container another address."""
        net0 = self.guests[vmid][2]['net0']
        self.set(vmid, net0=f'{net0.split(",ip=")[0]},ip={address}/24')
        host_lab.ip('address flush dev eth0', f'address add {address}/24 dev eth0',
                    inside=f'ct{vmid + self.guests[vmid][0].vmid_offset}')

    def start_guest_agent(self, vmid, *addresses):
        """A guest agent in the VM answers from now on."""
        self.api.guest(vmid).agent = {'interfaces': [{
            'name': 'eth0', 'hardware-address': host_lab.mac(vmid), 'ip-addresses': [
                {'ip-address': address, 'ip-address-type': 'ipv4', 'prefix': 24}
                for address in addresses]}]}

    def restart_vm(self, vmid):
        host = self.guests[vmid][0]
        host.stop_machine(vmid)
        host.start_machine(vmid, 'vmbr0')

    def destroy(self, *vmids):
        for vmid in vmids:
            host, kind, _ = self.guests[vmid]
            (host.stop_container if kind == 'lxc' else host.stop_machine)(vmid)
            self._forget(vmid)
        self.files.tell()

    def remove_stopped(self, vmid):
        self._forget(vmid)
        self.files.tell()

    def _forget(self, vmid):
        kind = self.guests.pop(vmid)[1]
        (self.api.cts if kind == 'lxc' else self.api.vms).remove(self.api.guest(vmid))
        self.files.remove(vmid)

    def type(self, command):
        """Stands in for the commands of qm and pct that remedies name."""
        program, verb, vmid, *rest = shlex.split(command)
        kind = self.guests[int(vmid)][1]
        assert program == {'qemu': 'qm', 'lxc': 'pct'}[kind], f'{command}: it is a {kind} guest'
        match verb, rest:
            case 'unlock', []:
                return self.set(int(vmid), lock=None)
            case 'set', ['--agent', value]:
                return self.set(int(vmid), agent=value)
            case 'agent', ['network-get-interfaces']:
                return json.dumps(self.api.guest(int(vmid)).agent['interfaces'])
        raise AssertionError(f'no stand-in for {command}')
