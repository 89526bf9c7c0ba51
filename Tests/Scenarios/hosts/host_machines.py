#!/usr/bin/env python3
"""Real virtual machines without a guest agent, on two hosts behind a real dnsmasq.

    host_machines.py

QEMU emulates them; they run Debian's kernel and busybox. One has a fixed address and a TCP
connection from before pipam starts. The other asks for a lease, gets another one, and migrates.
Prints a line for each check, and ends with 1 if one fails.
"""

import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
import cluster_network  # noqa: E402
import host_lab  # noqa: E402
from host_lab import ip, mac, wait_for  # noqa: E402

KERNEL = pathlib.Path(__file__).resolve().parents[3] / ".build/servers/kernel"
FIXED, LEASED = 100, 101
ROUTER = "10.20.0.1"
CONFIGURATION = """\
[cluster]
directory = "{common}"
node = "{name}"
listen = ["{address}:4553"]
[nameserver]
listen = ["{address}:5300"]
[mapping."lab.example"]
networks = ["10.20.0.0/16"]
[listening]
enabled = true
"""
INIT = """\
#!/bin/busybox sh
/bin/busybox --install /bin
mount -t devtmpfs dev /dev
# Kernels differ in which of these needs which.
for round in 1 2 3 4; do
    for module in /virtio.ko* /virtio_ring* /virtio_pci* /*failover* /virtio_net*; do
        insmod "$module"
    done
done 2> /dev/null
ip link set eth0 up
echo booted
exec sh
"""
LEASE_SCRIPT = """\
#!/bin/sh
ip -4 address flush eth0
[ "$1" != bound ] || ip address add "$ip/$mask" dev eth0
"""


def inside(namespace: str) -> list[str]:
    return ["nsenter", f"--net={host_lab.NAMESPACES}/{namespace}", "--"]


def pack_system(directory: pathlib.Path) -> pathlib.Path:
    root = directory / "system"
    for folder in ("bin", "dev"):
        (root / folder).mkdir(parents=True)
    shutil.copy(shutil.which("busybox") or "/bin/busybox", root / "bin")
    for module in KERNEL.glob("*.ko*"):
        shutil.copy(module, root)
    for name, text in (("init", INIT), ("lease", LEASE_SCRIPT)):
        (root / name).write_text(text)
        (root / name).chmod(0o755)
    subprocess.run("find . | cpio --quiet -o -H newc > ../initrd", shell=True, cwd=root, check=True)
    return directory / "initrd"


class Machine:
    """One QEMU, with a shell on its serial port."""

    def __init__(self, vmid: int, host: host_lab.Host, initrd: pathlib.Path, *more: str):
        self.monitor = host.directory / f"{vmid}.monitor"
        self.said = b""
        host.start_machine(vmid, "vmbr0")
        self.process = subprocess.Popen(
            [
                *inside(host.namespace),
                "qemu-system-x86_64",
                "-nodefaults",
                "-display",
                "none",
                "-m",
                "160",
                "-kernel",
                KERNEL / "vmlinuz",
                "-initrd",
                initrd,
                "-append",
                "console=ttyS0 quiet no_timer_check",
                "-serial",
                "stdio",
                "-monitor",
                f"unix:{self.monitor},server,nowait",
                "-netdev",
                f"tap,id=net0,ifname=tap{vmid}i0,script=no,downscript=no",
                "-device",
                f"virtio-net-pci,netdev=net0,mac={mac(vmid)},romfile=",
                *more,
            ],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            bufsize=0,
        )
        os.set_blocking(self.process.stdout.fileno(), False)

    def wait(self, text: str) -> None:
        def has_said() -> bool:
            self.said += self.process.stdout.read() or b""
            return text.encode() in self.said

        try:
            wait_for(has_said, f"{text} from a machine", pause=0.02)
        except SystemExit:
            print(self.said.decode(errors="replace"), file=sys.stderr)
            raise
        self.said = b""

    def run(self, command: str) -> None:
        self.process.stdin.write(f"{command} && echo do''ne\n".encode())
        self.wait("done")

    def tell(self, command: str) -> str:
        """Gives QEMU's monitor a command, and returns its answer."""
        with socket.socket(socket.AF_UNIX) as monitor:
            monitor.settimeout(host_lab.DEADLINE)
            monitor.connect(str(self.monitor))
            monitor.sendall(command.encode() + b"\n")
            answer = b""
            while answer.count(b"(qemu)") < 2 and (part := monitor.recv(4096)):
                answer += part
        return answer.decode()


class Lab:
    """Two hosts whose uplinks end at a router."""

    def __init__(self, directory: pathlib.Path):
        self.directory, self.initrd, self.dnsmasq = directory, pack_system(directory), None
        (directory / "common").mkdir(mode=0o700)
        cluster_network.Network([1, 2])
        ip("netns add router")
        ip(
            "link add lan up type bridge forward_delay 0",
            f"address add {ROUTER}/16 dev lan",
            inside="router",
        )
        self.hosts = [self.add_host(node) for node in (1, 2)]

    def add_host(self, node: int) -> host_lab.Host:
        host = host_lab.Host(f"pve{node}", self.directory / str(node), f"n{node}")
        host.files.quorate = 1
        host.bridge("vmbr0", "eno0")
        ip(f"link set out netns router name port{node}", inside=host.name + "eno0")
        ip(f"link set port{node} master lan up", inside="router")
        host.configure(
            CONFIGURATION.format(
                common=self.directory / "common",
                name=host.name,
                address=cluster_network.address(node),
            )
        )
        for vmid in (FIXED, LEASED):
            text = f"name: g{vmid}\nnet0: virtio={mac(vmid)},bridge=vmbr0\n"
            host.files.put(vmid, "qemu", text, "pve1")
        host.files.tell()
        return host

    def start_programs(self) -> None:
        for host in self.hosts:
            host.start_observer()
            subprocess.run(
                [host_lab.PROGRAMS / "pipam", "enroll", "--config", host.configuration],
                check=True,
                capture_output=True,
                timeout=60,
            )
            host.start_agent()
            wait_for(lambda h=host: "leader" in h.ctl("cluster", "status"), "a leader", pause=0.1)

    def lease(self, machine: Machine, address: str) -> None:
        """Starts dnsmasq with this one address, and lets the machine ask for it."""
        host_lab.end(self.dnsmasq)
        self.dnsmasq = subprocess.Popen(
            [
                *inside("router"),
                "dnsmasq",
                "--no-daemon",
                "--conf-file=/dev/null",
                "--port=0",
                "--no-ping",
                "--leasefile-ro",
                "--interface=lan",
                f"--dhcp-range={address},{address}",
            ],
            stderr=subprocess.DEVNULL,
        )
        machine.run("udhcpc -q -T 1 -s /lease")

    def answers(self, vmid: int) -> list:
        return [host_lab.ask(f"g{vmid}.lab.example", cluster_network.address(n)) for n in (1, 2)]

    def named(self, what: str, vmid: int, address: str) -> None:
        taken = wait_for(lambda: self.answers(vmid) == [[address]] * 2, what, pause=0.01)
        print(f"{what} ({taken:.1f} s)", flush=True)

    def migrate(self, machine: Machine) -> Machine:
        source, target = self.hosts
        channel = self.directory / "migration"
        moved = Machine(LEASED, target, self.initrd, "-incoming", f"unix:{channel}")
        wait_for(channel.exists, "the target of the migration", pause=0.05)
        machine.tell(f"migrate unix:{channel}")
        wait_for(lambda: "running" in moved.tell("info status"), "the migration", pause=0.1)
        for host in self.hosts:
            host.files.move(LEASED, target.name)
            host.files.tell()
        host_lab.end(machine.process)
        source.stop_machine(LEASED)
        wait_for(lambda: source.guest(LEASED).get("node") == target.name, "the move", pause=0.1)
        return moved


def show(lab: Lab) -> None:
    fixed, leased = (Machine(vmid, lab.hosts[0], lab.initrd) for vmid in (FIXED, LEASED))
    fixed.wait("booted")
    leased.wait("booted")
    # The router never asks for the machine, and TCP keeps the machine from asking.
    ip(f"neighbour add 10.20.0.100 lladdr {mac(FIXED)} dev lan", inside="router")
    listener = subprocess.Popen(
        [*inside("router"), "busybox", "nc", "-l", "-p", "9000"],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
    )
    fixed.run("ip address add 10.20.0.100/16 dev eth0")
    fixed.run(f"(while sleep 1; do echo; done | (until nc {ROUTER} 9000; do :; done) &)")
    listener.stdout.read(1)
    lab.start_programs()
    lab.named("a fixed address with steady TCP is named", FIXED, "10.20.0.100")
    for what, address in (("a lease is named", "10.20.1.1"), ("so is the next one", "10.20.1.2")):
        lab.lease(leased, address)
        lab.named(what, LEASED, address)
    watcher = host_lab.Watcher([cluster_network.address(node) for node in (1, 2)], pause=0.02)
    watcher.allowed[f"g{LEASED}.lab.example"] = [["10.20.1.2"]]
    moved = lab.migrate(leased)
    time.sleep(2)
    watcher.end()
    if watcher.wrong:
        sys.exit(watcher.wrong[0])
    print("the name outlasts a migration")
    lab.lease(moved, "10.20.1.3")
    lab.named("and the new host listens", LEASED, "10.20.1.3")


def main() -> None:
    host_lab.enter()
    with tempfile.TemporaryDirectory(prefix="pipam-machines-") as folder:
        lab = Lab(pathlib.Path(folder))
        try:
            show(lab)
        finally:
            for host in lab.hosts:
                host_lab.end(host.agent)


if __name__ == "__main__":
    main()
