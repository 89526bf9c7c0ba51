"""The first process of a user-mode Linux: makes the layouts that Proxmox VE makes, with the same
commands, and compares what pipam-observer says of each interface with what was configured."""
import ctypes
import fcntl
import glob
import itertools
import json
import os
import random
import socket
import struct
import subprocess
import sys
import time

MODULES = ["bridge", "8021q", "dummy", "veth", "tun", "bonding", "vxlan", "macvlan"]
PROPOSALS = [
    "vlan_of_aware_bridge", "tag_on_plain_bridge", "default_vlan",
    "vlan_of_bond_under_plain_bridge", "vlan_of_plain_bridge", "vlan_of_bond_under_aware_bridge",
    "vlan_that_the_uplink_lacks", "second_nic", "declared_tag_that_cuts_off"]
FINIT_MODULE = {"x86_64": 313, "aarch64": 273}
CLONE_NEWNET = 0x40000000
LIBRARY = ctypes.CDLL(None, use_errno=True)


def load_modules():
    """Loads the modules as modprobe does, which this host may not have."""
    folder = glob.glob("/usr/lib/uml/modules/*")[0]
    with open(f"{folder}/modules.dep") as file:
        needs = dict(line.strip().split(":") for line in file)
    for path, others in needs.items():
        if os.path.basename(path).split(".")[0] in MODULES:
            for module in others.split()[::-1] + [path]:
                with open(f"{folder}/{module}", "rb") as file:
                    LIBRARY.syscall(FINIT_MODULE[os.uname().machine], file.fileno(), b"", 0)


def do(*commands):
    """Runs commands of ip and bridge, in as few processes as their order allows."""
    for program, group in itertools.groupby(commands, lambda command: command.split()[0]):
        lines = "".join(command.partition(" ")[2] + "\n" for command in group)
        result = subprocess.run(
            [program, "-batch", "-"], input=lines, capture_output=True, text=True)
        if result.returncode != 0:
            raise RuntimeError(f"{lines.strip()}: {result.stderr.strip()}")


class Host:
    """A host in a namespace of its own, and what is expected of its guests' interfaces."""

    def __init__(self):
        if LIBRARY.unshare(CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), "unshare")
        self.expected = {}
        self.bridges = {}
        self.made = set()

    def card(self, name):
        do(f"ip link add {name} type dummy", f"ip link set {name} up")

    def bond(self, name, *cards):
        do(f"ip link add {name} type bond mode active-backup")
        for card in cards:
            do(f"ip link set {card} down", f"ip link set {card} master {name}")
        do(f"ip link set {name} up")

    def vlan(self, name, below, number):
        do(f"ip link add link {below} name {name} type vlan id {number}", f"ip link set {name} up")

    def pair(self, one, other):
        do(f"ip link add {one} type veth peer name {other}", f"ip link set {one} up",
           f"ip link set {other} up")

    def bridge(self, name, port=None, aware=False, uplink=None, vlan=None, native=1):
        """`uplink`: the link by which traffic leaves; `vlan`: the VLAN in which it does, if any."""
        do(f"ip link add {name} type bridge vlan_filtering {int(aware)} vlan_default_pvid {native}",
           f"ip link set {name} up")
        if port:
            do(f"ip link set {port} master {name}")
        if aware:
            do(f"bridge vlan add dev {name} vid 2-4094 self")
            if port:
                do(f"bridge vlan add dev {port} vid 2-4094",
                   f"bridge vlan add dev {port} vid {native} pvid untagged")
        self.bridges[name] = (aware, port, uplink or port, vlan)

    def plug(self, name, bridge, tag=None, trunks=(), firewall=False):
        """Connects a guest's interface as `tap_plug` of PVE::Network does."""
        aware, port, uplink, vlan = self.bridges[bridge]
        if name.startswith("tap"):
            do(f"ip tuntap add {name} mode tap")
        else:
            do(f"ip link add {name} type veth peer name in{name[4:]}")
        do(f"ip link set {name} up")
        outer = name
        if firewall:
            guest, number = name.lstrip("tapveh").split("i")
            inner, outer = f"fwln{guest}i{number}", f"fwpr{guest}p{number}"
            own = f"fwbr{guest}i{number}"
            do(f"ip link add {own} type bridge", f"ip link set {own} up",
               f"ip link add {inner} type veth peer name {outer}",
               f"ip link set {name} master {own}", f"ip link set {inner} master {own}",
               f"ip link set {inner} up", f"ip link set {outer} up")
        target = bridge
        if tag and not aware:
            target = f"{bridge}v{tag}"
            if target not in self.made:
                self.made.add(target)
                self.vlan(f"{port}.{tag}", port, tag)
                do(f"ip link add {target} type bridge", f"ip link set {target} up",
                   f"ip link set {port}.{tag} master {target}")
        do(f"ip link set {outer} master {target}")
        if aware and tag:
            do(f"bridge vlan del dev {outer} vid 1-4094",
               f"bridge vlan add dev {outer} vid {tag} pvid untagged")
        if aware:
            # VLAN 1, whatever the bridge's own default is.
            own = [] if tag else ["1 pvid untagged"]
            do(*(f"bridge vlan add dev {outer} vid {vlan}"
                 for vlan in own + list(trunks or ([] if tag else ["2-4094"]))))
        self.expected[name] = (str(tag or vlan or "-"), bridge, uplink or "-")

    def check(self, title, program):
        text = subprocess.run(
            [program, "--once"], capture_output=True, text=True, check=True).stdout
        found = {}
        for line in text.splitlines():
            name, vlan, bridge, uplinks, *_ = line.split("\t")
            found[name] = (vlan, bridge, uplinks)
        wrong = 0
        for name in sorted(set(found) | set(self.expected)):
            if found.get(name) != self.expected.get(name):
                wrong += 1
                print(f"WRONG {title}: {name} is {found.get(name)}, not {self.expected.get(name)}")
        print(f"ok {title}: {len(self.expected) - wrong} interfaces")
        return wrong


def aware_bond(host):
    host.card("eno1"), host.card("eno2")
    host.bond("bond0", "eno1", "eno2")
    host.bridge("vmbr0", "bond0", aware=True)
    host.plug("tap100i0", "vmbr0", tag=5)
    host.plug("tap101i0", "vmbr0")
    host.plug("tap102i0", "vmbr0", tag=7, trunks=["10", "20-30"])
    host.plug("tap103i0", "vmbr0", tag=9, firewall=True)
    host.plug("veth200i0", "vmbr0", tag=4094)
    host.plug("veth201i31", "vmbr0", firewall=True)


def plain(host):
    host.card("eno1"), host.card("eno2")
    host.bridge("vmbr0", "eno1")
    host.vlan("eno2.30", "eno2", 30)
    host.bridge("vmbr1", "eno2.30", uplink="eno2", vlan=30)
    host.bridge("vmbr9")
    host.plug("tap100i0", "vmbr0", tag=50)
    host.plug("tap100i1", "vmbr0", tag=50, firewall=True)
    host.plug("tap101i0", "vmbr0")
    host.plug("tap102i0", "vmbr1")
    host.plug("veth200i0", "vmbr9")
    host.plug("veth200i1", "vmbr0", tag=51)


def native(host):
    """The host's untagged traffic is in VLAN 99, that of guests without a tag in VLAN 1."""
    host.card("eno1")
    host.bridge("vmbr0", "eno1", aware=True, native=99)
    host.plug("tap100i0", "vmbr0")
    host.expected["tap100i0"] = ("1", "vmbr0", "-")
    host.plug("tap101i0", "vmbr0", tag=5)
    host.plug("tap102i0", "vmbr0", tag=99)


def vnets(host):
    """Vnets of PVE::Network::SDN::Zones: VlanPlugin, SimplePlugin, VxlanPlugin."""
    host.card("eno1")
    host.bridge("vmbr0", "eno1", aware=True)
    host.vlan("vmbr0.100", "vmbr0", 100)
    host.bridge("vnet1", "vmbr0.100", uplink="eno1", vlan=100)
    host.bridge("simple1")
    do("ip link add vxlan_vnet2 type vxlan id 2000 dstport 4789 remote 192.0.2.1 dev eno1")
    host.bridge("vnet2", "vxlan_vnet2")
    host.plug("tap100i0", "vnet1")
    host.plug("veth200i0", "vnet1", firewall=True)
    host.plug("tap101i0", "simple1")
    host.plug("tap102i0", "vnet2")
    host.plug("tap103i0", "vmbr0", tag=100)


def stacked(host):
    """Bridges on VLANs of other bridges, and one of the operator's own with a name like those that
    Proxmox makes."""
    host.card("eno1"), host.card("eno2")
    host.bridge("vmbr0", "eno1", aware=True)
    host.vlan("vmbr0.45", "vmbr0", 45)
    host.bridge("vmbr1", "vmbr0.45", aware=True, uplink="eno1", vlan=45)
    host.bridge("vmbr2", "eno2")
    host.vlan("vmbr2.10", "vmbr2", 10)
    host.bridge("vmbr3", "vmbr2.10", uplink="eno2", vlan=10)
    host.vlan("eno2.5", "eno2", 5)
    host.bridge("vmbr2v5", "eno2.5", uplink="eno2", vlan=5)
    host.plug("tap100i0", "vmbr1")
    host.plug("tap101i0", "vmbr1", tag=46, firewall=True)
    host.plug("veth200i0", "vmbr3")
    host.plug("tap102i0", "vmbr2v5")
    # This bridge looks like one of Proxmox's; only the guest's configuration says that it is not.
    host.expected["tap102i0"] = ("5", "vmbr2", "eno2")


def zones(host):
    """PVE::Network::SDN::Zones: QinQPlugin, with a vnet in a VLAN of the zone and one in none, and
    VlanPlugin on a bridge without VLANs of its own. A tunnel joins a bridge to another place."""
    host.card("eno1")
    host.bridge("vmbr0", "eno1")
    host.vlan("sv_zone", "eno1", 10)
    host.bridge("z_zone", "sv_zone", aware=True)
    host.pair("ln_zone", "pr_zone")
    host.vlan("z_zone.100", "z_zone", 100)
    host.bridge("vnet1", "z_zone.100", uplink="eno1", vlan=100)
    host.bridge("vnet2", "pr_zone", uplink="eno1", vlan=10)
    host.vlan("eno1.200", "eno1", 200)
    host.bridge("vmbr0v200", "eno1.200")
    host.pair("pr_vnet3", "ln_vnet3")
    host.bridge("vnet3", "ln_vnet3", uplink="eno1", vlan=200)
    do("ip link set ln_zone master z_zone", "ip link set pr_vnet3 master vmbr0v200",
       "ip tuntap add tap0 mode tap", "ip link set tap0 up")
    host.bridge("vmbr1", "tap0")
    host.plug("tap100i0", "vnet1")
    host.plug("tap101i0", "vnet2", firewall=True)
    host.plug("veth200i0", "vnet3")
    host.plug("tap102i0", "vmbr1")


def by_hand(host):
    """Links on links, as people make them: VLANs that are bonded, a macvlan, and a bridge that only
    a VLAN of another one leads to."""
    for number in range(1, 5):
        host.card(f"eno{number}")
    host.vlan("eno1.100", "eno1", 100), host.vlan("eno2.100", "eno2", 100)
    host.bond("bond3", "eno1.100", "eno2.100")
    host.bridge("vmbr3", "bond3", vlan=100)
    do("ip link add mv0 link eno3 type macvlan mode passthru", "ip link set mv0 up")
    host.bridge("lan", "mv0", uplink="eno3")
    host.bridge("vmbr0", aware=True, uplink="eno4")
    host.vlan("vmbr0.5", "vmbr0", 5)
    host.bridge("br-wan", "eno4")
    do("ip link set vmbr0.5 master br-wan")
    host.plug("tap100i0", "vmbr3")
    host.plug("veth200i0", "lan", firewall=True)
    host.plug("tap101i0", "vmbr0", tag=5)
    host.plug("tap102i0", "vmbr0", tag=6)
    host.expected["tap102i0"] = ("6", "vmbr0", "-")
    host.plug("tap103i0", "br-wan")


def chance(host):
    """A random configuration; the output has its seed."""
    cards = [f"eno{number}" for number in range(1, 4)]
    for card in cards:
        host.card(card)
    bridges = []
    for number, card in enumerate(cards):
        name, port, vlan = f"vmbr{number}", card, None
        if random.random() < 0.3:
            vlan = random.randint(2, 4000)
            port = f"up{number}"
            host.vlan(port, card, vlan)
        host.bridge(name, port, aware=random.random() < 0.5, uplink=card, vlan=vlan)
        bridges.append(name)
    for guest in range(100, 120):
        name = f"{random.choice(['tap', 'veth'])}{guest}i{random.randint(0, 31)}"
        tag = random.choice([None, random.randint(2, 4094), 77])
        host.plug(name, random.choice(bridges), tag=tag, firewall=random.random() < 0.4)


def plug_in(name):
    """Opens a machine's interface, as QEMU does."""
    plug = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(plug, 0x400454CA, struct.pack("16sH22x", name.encode(), 0x1002))
    return plug


def speak(plug, last):
    """Asks for the host by ARP, as the machine with 10.0.0.LAST does."""
    mac, address = bytes.fromhex("bc24110000") + bytes([last]), bytes([10, 0, 0, last])
    header = b"\xff" * 6 + mac + b"\x08\x06" + struct.pack("!HHBBH", 1, 0x0800, 6, 4, 1)
    os.write(plug, header + mac + address + bytes(6) + bytes([10, 0, 0, 1]))


def write_files(root, machines):
    folder = f"{root}/etc/pve/nodes/pve1/qemu-server"
    os.makedirs(folder)
    for number, last in machines.items():
        with open(f"{folder}/{number}.conf", "w") as file:
            file.write(f"net0: virtio=BC:24:11:00:00:0{last},bridge=vmbr0\n")
    ids = {number: {"node": "pve1", "type": "qemu", "version": 1} for number in machines}
    files = {"vmlist": {"version": 1, "ids": ids}, "members": {"nodename": "pve1"},
             "version": {"starttime": 1, "vmlist": 1}}
    for name, content in files.items():
        with open(f"{root}/etc/pve/.{name}", "w") as file:
            json.dump(content, file)


def hear(path, wanted):
    """Returns for each sequence of octets whether the observer sends it within ten seconds."""
    ends = time.monotonic() + 10
    told = b""
    with socket.socket(socket.AF_UNIX) as stream:
        while stream.connect_ex(path) != 0 and time.monotonic() < ends:
            time.sleep(0.1)
        stream.send(b"\2")
        stream.settimeout(1)
        while time.monotonic() < ends:
            try:
                told += stream.recv(65536)
            except TimeoutError:
                pass
    return [text in told for text in wanted]


def neighbours(program):
    """The observer reports addresses from the neighbour table, except those that others claim."""
    host = Host()
    host.bridge("vmbr0", aware=True)
    do("ip address add 10.0.0.1/24 dev vmbr0")
    machines = {100: 5, 101: 6, 102: 7}
    plugs = {}
    for number in machines:
        host.plug(f"tap{number}i0", "vmbr0")
        plugs[number] = plug_in(f"tap{number}i0")
    for number, last in [(100, 5), (101, 6), (101, 7)]:
        speak(plugs[number], last)
    write_files("/run/host", machines)
    observer = subprocess.Popen([program, "--root", "/run/host", "--socket", "/run/observer"])
    # An address in a guest's frame: its length, the address, and the length of its prefix.
    found = hear("/run/observer", [bytes([4, 10, 0, 0, last, 24]) for last in (5, 6, 7)])
    observer.kill()
    is_right = found == [True, True, False]
    print(f"{'ok' if is_right else 'WRONG'} neighbours: {found}")
    return int(not is_right)


def scenario(program, path, argument):
    """Runs a scenario with the agent that lies beside the observer."""
    socket.sethostname("pve1")
    script = os.path.join(os.path.dirname(__file__), path)
    done = subprocess.run(
        [sys.executable, script, argument], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
        env=dict(os.environ, TMPDIR="/run", PIPAM_PROGRAMS=os.path.dirname(program),
                 PYTHONPATH=os.path.join(os.path.dirname(__file__), "../Servers")))
    print(f"{'WRONG' if done.returncode else 'ok'} {os.path.basename(path)} {argument}: "
          f"{done.stdout.splitlines()}")
    return int(done.returncode != 0)


def main():
    for kind, path in [("proc", "/proc"), ("sysfs", "/sys"), ("tmpfs", "/run")]:
        os.system(f"/bin/mount -t {kind} {kind} {path}")
    os.environ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin"
    load_modules()
    wrong = 0
    layouts = [aware_bond, plain, native, vnets, stacked, zones, by_hand] + [chance] * 2
    try:
        for seed, layout in enumerate(layouts):
            random.seed(seed)
            host = Host()
            layout(host)
            wrong += host.check(f"{layout.__name__} {seed}", sys.argv[1])
        wrong += neighbours(sys.argv[1])
        for name in "host_listening", "host_ports":
            wrong += scenario(sys.argv[1], f"../Scenarios/hosts/{name}.py", "vlans")
        for name in PROPOSALS:
            wrong += scenario(sys.argv[1], "proposals.py", name)
        print(f"layouts: {len(layouts)}, {wrong} wrong")
    except Exception as error:
        print(f"WRONG {error!r}")
    finally:
        sys.stdout.flush()
        # The kernel panics if its first process ends.
        os.system("/sbin/poweroff -f -f")


if __name__ == "__main__":
    main()
