#!/usr/bin/env python3
"""Where a network is: its bridge and tag, where its devices are heard, and isolated copies.

    host_ports.py [vlans]

With `vlans`, the steps that need a kernel with VLANs; Tests/Layouts runs them in user-mode Linux.
"""

import subprocess
import sys

sys.dont_write_bytecode = True
import guest_frames as frames  # noqa: E402
import host_lab  # noqa: E402
from host_lab import mac  # noqa: E402
from host_scenario import Lab  # noqa: E402
from rig.waiting import check, wait  # noqa: E402

CONFIGURATION = """\
listening.enabled = true
listening.devices = true
{more}
[mapping."lab.example"]
networks = ["10.0.0.0/8"]
[network.lan]
prefix = "10.0.1.0/24"
[network.things]
prefix = "10.0.40.0/24"
bridge = "vmbr0"
vlan = 40
[network.far]
prefix = "10.0.99.0/24"
bridge = "vmbr0"
vlan = 99
"""
CAMERA = "02:00:00:00:01:01"


def start(lab: Lab) -> None:
    """One host, whose uplink is a tap."""
    lab.taps["uplink"] = frames.Tap("eno0")
    lab.host.ip("link add vmbr0 up type bridge forward_delay 0", "link set eno0 master vmbr0 up")
    lab.start_pipam(CONFIGURATION.format(more=""))


def restart(lab: Lab, more: str = "") -> None:
    lab.restart_agents(CONFIGURATION.format(more=more))
    wait("the network", lambda: lab.host.ask("network", "show", "lan"), pause=0.3)


def machine(lab: Lab, vmid: int, bridge: str, address: str, tag: int = 0) -> None:
    """Starts a VM without a guest agent, and waits until it is heard."""
    lab.put_vm(vmid, f"bridge={bridge}" + f",tag={tag}" * bool(tag))
    lab.start_vm(vmid, bridge)
    if tag:
        add_vlan(f"tap{vmid}i0", f"{tag} pvid untagged")

    def is_named() -> bool:
        lab.taps[vmid].send(request(mac(vmid), address))
        return lab.answer(vmid) == [address]

    wait(f"the name of {vmid}", is_named, pause=0.5)


def finds(lab: Lab, network: str, address: str, tag: int = 0) -> None:
    def is_found() -> bool:
        speak(lab, address, tag)
        return (address, CAMERA) in lab.devices(network)

    wait(address, is_found, pause=0.5)


def speak(lab: Lab, address: str, tag: int = 0) -> None:
    frame = request(CAMERA, address)
    lab.taps["uplink"].send(frames.tagged(frame, tag) if tag else frame)


def place(lab: Lab, network: str) -> str:
    line = lab.host.ask("address", "claim", network, "--key", "new")["guest"]["net"]
    return ",".join(part for part in line.split(",") if part.startswith(("bridge=", "tag=")))


def request(sender: str, address: str) -> bytes:
    return frames.arp(sender, address, address.rpartition(".")[0] + ".1")


def add_vlan(port: str, words: str) -> None:
    subprocess.run(["bridge", "vlan", "add", "dev", port, "vid", *words.split()], check=True)


def heard_machine(lab: Lab) -> None:
    lab.is_deaf("lan", "bridge is not known")
    machine(lab, 100, "vmbr0", "10.0.1.10")
    check("a heard VM shows the bridge", place(lab, "lan"), "bridge=vmbr0")
    lab.hears("lan")
    machine(lab, 101, "vmbr0", "10.0.2.10")
    finds(lab, "10.0.2.0/24", "10.0.2.50")


def isolated_copy(lab: Lab) -> None:
    lab.host.ip("link add trial up type bridge")
    lab.put_container(900, "bridge=trial,ip=10.0.1.10/24")
    lab.host.start_container(900, "trial", "10.0.1.10/24")
    wait("the copy", lambda: "no uplink" in str(lab.notices("address_contested")), pause=0.3)
    check("a copy is no error", lab.host.ask("status")["problems"], [])
    check("the original keeps its name", lab.answer(100), ["10.0.1.10"])
    check("new guests join the original", place(lab, "lan"), "bridge=vmbr0")
    remedy = lab.notices("address_contested", part="remedy")[0]
    check("the remedy", '"trial" = "isolated" to [proxmox.routing_domains]' in remedy, True)
    restart(lab, '[proxmox.routing_domains]\n"trial" = "isolated"')
    wait("the end of the notice", lambda: not lab.notices("address_contested"), pause=0.3)
    wait("no problem", lambda: not lab.host.ask("status")["problems"], pause=0.3)
    check("also after the remedy", lab.answer(100), ["10.0.1.10"])


def stopped_observer(lab: Lab) -> None:
    for restarts in (False, True):
        if restarts:
            host_lab.end(lab.host.agent)
        host_lab.end(lab.host.observer)
        if restarts:
            restart(lab)
        lab.is_deaf("lan", "cannot hear devices on pve1: pipam-observer is down")
        lab.host.start_observer()
        lab.hears("lan")


def vlans(lab: Lab) -> None:
    lab.host.ip(
        "link set eno0 nomaster down",
        "link add bond0 type bond mode active-backup",
        "link set eno0 master bond0",
        "link set bond0 master vmbr0 up",
        "link set vmbr0 type bridge vlan_filtering 1",
        "link add link bond0 name bond0.20 up type vlan id 20",
        "link add vmbr20 up type bridge forward_delay 0",
        "link set bond0.20 master vmbr20",
    )
    add_vlan("bond0", "30-50")
    machine(lab, 120, "vmbr20", "10.0.20.10")
    machine(lab, 130, "vmbr0", "10.0.30.10", tag=30)
    check("a bridge over a VLAN needs no tag", place(lab, "10.0.20.0/24"), "bridge=vmbr20")
    check("a VLAN-aware one does", place(lab, "10.0.30.0/24"), "bridge=vmbr0,tag=30")
    finds(lab, "10.0.20.0/24", "10.0.20.50", 20)
    lab.hears("10.0.20.0/24")
    lab.is_deaf("things", "not in VLAN 40 of vmbr0; set listening.all_vlans")
    add_vlan("vmbr0", "40 self")
    lab.hears("things")
    finds(lab, "things", "10.0.40.50", 40)
    subprocess.run(["bridge", "vlan", "del", "dev", "vmbr0", "vid", "40", "self"], check=True)
    restart(lab, "listening.all_vlans = true")
    finds(lab, "10.0.30.0/24", "10.0.30.50", 30)
    speak(lab, "10.0.40.66", 41)
    speak(lab, "10.0.99.66", 99)
    finds(lab, "things", "10.0.40.51", 40)
    found = sorted(address for name in ("things", "far") for address, _ in lab.devices(name))
    check("frames count in their own VLAN alone", found, ["10.0.40.50", "10.0.40.51"])
    lab.hears("things")
    lab.is_deaf("far", "no uplink of vmbr0 carries VLAN 99")

    def is_duplicate() -> bool:
        lab.taps[130].send(request(mac(130), "10.0.30.10"))
        speak(lab, "10.0.30.10", 30)
        return CAMERA in str(lab.notices("address_used_by_device"))

    wait("a device at a heard VM's address", is_duplicate, pause=0.5)


def main() -> None:
    plain = [heard_machine, isolated_copy, stopped_observer]
    with Lab.opened() as lab:
        start(lab)
        for step in [vlans] if sys.argv[1:] == ["vlans"] else plain:
            step(lab)


if __name__ == "__main__":
    main()
