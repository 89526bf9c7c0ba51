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
import time

sys.dont_write_bytecode = True
import host_lab  # noqa: E402
from host_lab import ip, mac  # noqa: E402
from host_scenario import Lab, inside  # noqa: E402
from rig.waiting import DEADLINE, wait  # noqa: E402

KERNEL = pathlib.Path(__file__).resolve().parents[3] / ".build/servers/kernel"
BUSYBOX = KERNEL.parent / "busybox/busybox"
FIXED, LEASED = 100, 101
ROUTER = "10.20.0.1"
CONFIGURATION = """\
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


def pack_system(directory: pathlib.Path) -> pathlib.Path:
    root = directory / "system"
    for folder in ("bin", "dev"):
        (root / folder).mkdir(parents=True)
    shutil.copy(BUSYBOX, root / "bin")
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

    def expect(self, text: str) -> None:
        def has_said() -> bool:
            self.said += self.process.stdout.read() or b""
            return text.encode() in self.said

        try:
            wait(f"{text} from a machine", has_said)
        except TimeoutError:
            print(self.said.decode(errors="replace"), file=sys.stderr)
            raise
        self.said = b""

    def run(self, command: str) -> None:
        self.process.stdin.write(f"{command} && echo do''ne\n".encode())
        self.expect("done")

    def tell(self, command: str) -> str:
        """Gives QEMU's monitor a command, and returns its answer."""
        with socket.socket(socket.AF_UNIX) as monitor:
            monitor.settimeout(DEADLINE)
            monitor.connect(str(self.monitor))
            monitor.sendall(command.encode() + b"\n")
            answer = b""
            while answer.count(b"(qemu)") < 2 and (part := monitor.recv(4096)):
                answer += part
        return answer.decode()


def add_router(lab: Lab) -> None:
    """The uplinks of both hosts end at a router."""
    ip("netns add router")
    ip(
        "link add lan up type bridge forward_delay 0",
        f"address add {ROUTER}/16 dev lan",
        inside="router",
    )
    for host in lab.hosts:
        host.bridge("vmbr0", "eno0")
        ip(f"link set out netns router name {host.name}", inside=host.name + "eno0")
        ip(f"link set {host.name} master lan up", inside="router")


def lease(machine: Machine, address: str) -> None:
    """Starts dnsmasq with this one address, and lets the machine ask for it."""
    dnsmasq = subprocess.Popen(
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
    host_lab.end(dnsmasq)


def migrate(lab: Lab, machine: Machine, initrd: pathlib.Path) -> Machine:
    source, target = lab.hosts
    channel = lab.directory / "migration"
    moved = Machine(LEASED, target, initrd, "-incoming", f"unix:{channel}")
    wait("the target of the migration", channel.exists)
    machine.tell(f"migrate unix:{channel}")
    wait("the migration", lambda: "running" in moved.tell("info status"))
    for host in lab.hosts:
        host.files.move(LEASED, target.name)
        host.files.tell()
    host_lab.end(machine.process)
    source.stop_machine(LEASED)
    wait("the move", lambda: source.guest(LEASED).get("node") == target.name)
    return moved


def show(lab: Lab) -> None:
    initrd = pack_system(lab.directory)
    for vmid in (FIXED, LEASED):
        lab.put_vm(vmid, "bridge=vmbr0")
    fixed, leased = (Machine(vmid, lab.hosts[0], initrd) for vmid in (FIXED, LEASED))
    fixed.expect("booted")
    leased.expect("booted")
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
    lab.start_pipam(CONFIGURATION)
    lab.named("a fixed address with steady TCP is named", FIXED, "10.20.0.100")
    for what, address in (("a lease is named", "10.20.1.1"), ("so is the next one", "10.20.1.2")):
        lease(leased, address)
        lab.named(what, LEASED, address)
    watcher = host_lab.Watcher(lab.servers, pause=0.02)
    watcher.allowed[f"g{LEASED}.lab.example"] = [["10.20.1.2"]]
    moved = migrate(lab, leased, initrd)
    time.sleep(2)
    watcher.end()
    if watcher.wrong:
        sys.exit(watcher.wrong[0])
    print("the name outlasts a migration")
    lease(moved, "10.20.1.3")
    lab.named("and the new host listens", LEASED, "10.20.1.3")


def main() -> None:
    with Lab.opened(2) as lab:
        add_router(lab)
        show(lab)


if __name__ == "__main__":
    main()
