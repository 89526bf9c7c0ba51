"""A host of host_lab.py that does what a recording says: real links, and files below its root."""

import re

import host_lab

BRIDGES = ('vmbr0', 'vmbr1', 'labnet')
# The recordings lack this file.
SDN = '{"vnets": {"ids": {"labnet": {"type": "vnet", "zone": "lab"}}}}'


class RecordedHost(host_lab.Host):
    """Takes the lines of a recording that are about it."""

    def __init__(self, name, directory, namespace, macs):
        """macs: the hardware addresses of containers' interfaces, by the name of the link."""
        super().__init__(name, directory, namespace)
        self.macs = macs
        # The recorded index of each link that exists.
        self.links = {}
        # By container and interface: the addresses that it should have, and those that it has.
        self.wanted, self.inside = {}, {}
        self.files.write(self.files.root / 'sdn/.running-config', SDN)
        for number, bridge in enumerate(BRIDGES):
            self.bridge(bridge, f'eno{number}')

    def take_file(self, path, content):
        """A file of pmxcfs or of a control group; None removes it."""
        place = self.directory / path.lstrip('/')
        if content is None:
            place.unlink(missing_ok=True)
        else:
            self.files.write(place, content)

    def take_link(self, name, state):
        """A link of the host; None removes it."""
        index = state and state.get('ifindex')
        if name in self.links and (state is None or self.links[name] not in (None, index)):
            self.remove(name)
        if state is None:
            return
        for link in filter(None, (state['master'], name)):
            if link not in self.links and link not in BRIDGES:
                self.add(link)
        self.links[name] = index
        master = f'master {state["master"]}' if state['master'] else 'nomaster'
        self.ip(f'link set {name} {master} {"up" if state["up"] else "down"}')

    def add(self, name):
        kind, vmid, number = re.fullmatch(r'([a-z]+)(\d+)[ip](\d+)', name).groups()
        self.links[name] = None
        if kind == 'tap':
            self.ip(f'tuntap add {name} mode tap')
        elif kind == 'fwbr':
            self.ip(f'link add {name} type bridge forward_delay 0')
        elif kind == 'veth':
            space = self.space(vmid)
            if not self.has_links(vmid, besides=name):
                host_lab.ip(f'netns add {space}')
            self.ip(f'link add {name} type veth peer name eth{number} '
                    f'address {self.macs[name]} netns {space}')
            host_lab.ip(f'link set eth{number} addrgenmode none', f'link set eth{number} up',
                        inside=space)
            self.inside[vmid, f'eth{number}'] = set()
        else:
            self.ip(f'link add fwln{vmid}i{number} type veth peer name fwpr{vmid}p{number}')
            self.links.update({f'fwln{vmid}i{number}': None, f'fwpr{vmid}p{number}': None})

    def remove(self, name):
        kind, vmid, number = re.fullmatch(r'([a-z]+)(\d+)[ip](\d+)', name).groups()
        self.ip(f'link delete {name}')
        del self.links[name]
        if kind in ('fwln', 'fwpr'):
            self.links.pop(f'fwln{vmid}i{number}', None)
            self.links.pop(f'fwpr{vmid}p{number}', None)
        elif kind == 'veth':
            del self.inside[vmid, f'eth{number}']
            if not self.has_links(vmid):
                host_lab.ip(f'netns delete {self.space(vmid)}')

    def space(self, vmid):
        return f'{self.name}ct{vmid}'

    def has_links(self, vmid, besides=None):
        return any(link.startswith(f'veth{vmid}i') and link != besides for link in self.links)

    def take_addresses(self, vmid, addresses):
        """The addresses inside a container, by interface. `settle` has to follow."""
        self.wanted[vmid] = addresses or {}

    def settle(self):
        """Gives the interfaces that exist by now their addresses."""
        for (vmid, card), present in self.inside.items():
            if card not in self.wanted.get(vmid, {}):
                continue
            wanted = {text for text in self.wanted[vmid][card] if 'tentative' not in text}
            lines = [f'address add {text} dev {card}' + ' nodad' * (':' in text)
                     for text in sorted(wanted - present)]
            lines += [f'address delete {text} dev {card}' for text in present - wanted]
            if lines:
                host_lab.ip(*lines, inside=self.space(vmid))
            self.inside[vmid, card] = wanted
