#!/usr/bin/env python3
"""Where a network is: its bridge and tag, where its devices are heard, and isolated copies.

    host_ports.py [vlans]

With `vlans`, the steps that need a kernel with VLANs; Tests/Layouts runs them in user-mode Linux.
"""

import json
import pathlib
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
import guest_frames as frames  # noqa: E402
import host_lab  # noqa: E402
from host_lab import ask, check, mac, wait_for  # noqa: E402

CONFIGURATION = """\
cluster.node = "pve1"
cluster.listen = "127.0.0.1:8553"
nameserver.listen = ["127.0.0.1:5300"]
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


class Lab:
    """One host, whose uplink is a tap."""

    def __init__(self, host: host_lab.Host):
        self.host, self.uplink = host, frames.Tap("eno0")
        host.ip("link add vmbr0 up type bridge forward_delay 0", "link set eno0 master vmbr0 up")
        host.files.tell()
        host.start_observer()
        self.restart()

    def restart(self, more: str = "") -> None:
        host_lab.end(self.host.agent)
        self.host.configure(CONFIGURATION.format(more=more))
        self.host.start_agent()
        wait_for(lambda: "network" in self.show("lan"), "the agent", 0.3)

    def ask(self, *words: str) -> dict:
        return json.loads(self.host.ctl(*words, "--json") or "{}")

    def show(self, network: str) -> dict:
        return self.ask("network", "show", network)

    def is_deaf(self, network: str, why: str) -> None:
        wait_for(lambda: why in self.host.ctl("network", "show", network), why, 0.3)

    def hears(self, network: str) -> None:
        wait_for(lambda: "unheard" not in self.show(network), f"no gap in {network}", 0.3)

    def container(self, vmid: int, bridge: str, address: str) -> None:
        card = f"name=eth0,hwaddr={mac(vmid)},bridge={bridge},ip={address}/24"
        self.host.files.put(vmid, "lxc", f"hostname: g{vmid}\nnet0: {card}\n")
        self.host.files.tell()
        self.host.start_container(vmid, bridge, f"{address}/24")

    def machine(self, vmid: int, bridge: str, address: str, tag: int = 0) -> frames.Tap:
        """Starts a VM without a guest agent, and waits until it is heard."""
        card = f"virtio={mac(vmid)},bridge={bridge}" + f",tag={tag}" * bool(tag)
        self.host.files.put(vmid, "qemu", f"name: g{vmid}\nnet0: {card}\n")
        self.host.files.tell()
        self.host.start_machine(vmid, bridge)
        if tag:
            add_vlan(f"tap{vmid}i0", f"{tag} pvid untagged")
        tap = frames.Tap(f"tap{vmid}i0")

        def is_named() -> bool:
            tap.send(request(mac(vmid), address))
            return ask(f"g{vmid}.lab.example") == [address]

        wait_for(is_named, f"the name of {vmid}", 0.5)
        return tap

    def speak(self, address: str, tag: int = 0) -> None:
        frame = request(CAMERA, address)
        self.uplink.send(frames.tagged(frame, tag) if tag else frame)

    def devices(self, network: str) -> list[str]:
        rows = self.show(network)["rows"]
        return [row["address"] for row in rows if row.get("holder", {}).get("kind") == "device"]

    def finds(self, network: str, address: str, tag: int = 0) -> None:
        wait_for(lambda: self.speak(address, tag) or address in self.devices(network), address, 0.5)

    def place(self, network: str) -> str:
        line = self.ask("address", "claim", network, "--key", "new")["guest"]["net"]
        return ",".join(part for part in line.split(",") if part.startswith(("bridge=", "tag=")))

    def notices(self, code: str) -> list[dict]:
        return [one for one in self.ask("status").get("notices", []) if one["code"] == code]


def request(sender: str, address: str) -> bytes:
    return frames.arp(sender, address, address.rpartition(".")[0] + ".1")


def add_vlan(port: str, words: str) -> None:
    subprocess.run(["bridge", "vlan", "add", "dev", port, "vid", *words.split()], check=True)


def heard_machine(lab: Lab) -> None:
    lab.is_deaf("lan", "bridge is not known")
    lab.machine(100, "vmbr0", "10.0.1.10")
    check("a heard VM shows the bridge", lab.place("lan"), "bridge=vmbr0")
    lab.hears("lan")
    lab.machine(101, "vmbr0", "10.0.2.10")
    lab.finds("10.0.2.0/24", "10.0.2.50")


def isolated_copy(lab: Lab) -> None:
    lab.host.ip("link add trial up type bridge")
    lab.container(900, "trial", "10.0.1.10")
    wait_for(lambda: "no uplink" in str(lab.notices("address_contested")), "the copy", 0.3)
    check("a copy is no error", lab.ask("status")["problems"], [])
    check("the original keeps its name", ask("g100.lab.example"), ["10.0.1.10"])
    check("new guests join the original", lab.place("lan"), "bridge=vmbr0")
    remedy = lab.notices("address_contested")[0]["remedy"]
    check("the remedy", '"trial" = "isolated" to [proxmox.routing_domains]' in remedy, True)
    lab.restart('[proxmox.routing_domains]\n"trial" = "isolated"')
    wait_for(lambda: not lab.notices("address_contested"), "the end of the notice", 0.3)
    wait_for(lambda: not lab.ask("status")["problems"], "no problem", 0.3)
    check("also after the remedy", ask("g100.lab.example"), ["10.0.1.10"])


def stopped_observer(lab: Lab) -> None:
    for restarts in (False, True):
        if restarts:
            host_lab.end(lab.host.agent)
        host_lab.end(lab.host.observer)
        if restarts:
            lab.restart()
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
    lab.machine(120, "vmbr20", "10.0.20.10")
    tap = lab.machine(130, "vmbr0", "10.0.30.10", tag=30)
    check("a bridge over a VLAN needs no tag", lab.place("10.0.20.0/24"), "bridge=vmbr20")
    check("a VLAN-aware one does", lab.place("10.0.30.0/24"), "bridge=vmbr0,tag=30")
    lab.finds("10.0.20.0/24", "10.0.20.50", 20)
    lab.hears("10.0.20.0/24")
    lab.is_deaf("things", "not in VLAN 40 of vmbr0; set listening.all_vlans")
    add_vlan("vmbr0", "40 self")
    lab.hears("things")
    lab.finds("things", "10.0.40.50", 40)
    subprocess.run(["bridge", "vlan", "del", "dev", "vmbr0", "vid", "40", "self"], check=True)
    lab.restart("listening.all_vlans = true")
    lab.finds("10.0.30.0/24", "10.0.30.50", 30)
    lab.speak("10.0.40.66", 41)
    lab.speak("10.0.99.66", 99)
    lab.finds("things", "10.0.40.51", 40)
    found = lab.devices("things") + lab.devices("far")
    check("frames count in their own VLAN alone", found, ["10.0.40.50", "10.0.40.51"])
    lab.hears("things")
    lab.is_deaf("far", "no uplink of vmbr0 carries VLAN 99")

    def is_duplicate() -> bool:
        tap.send(request(mac(130), "10.0.30.10"))
        lab.speak("10.0.30.10", 30)
        return CAMERA in str(lab.notices("address_used_by_device"))

    wait_for(is_duplicate, "a device at a heard VM's address", 0.5)


def main() -> None:
    plain = [heard_machine, isolated_copy, stopped_observer]
    host_lab.enter()
    with tempfile.TemporaryDirectory(prefix="pipam-ports-") as folder:
        host = host_lab.Host("pve1", pathlib.Path(folder))
        try:
            lab = Lab(host)
            for step in [vlans] if sys.argv[1:] == ["vlans"] else plain:
                step(lab)
        except SystemExit:
            print(host.ctl("status"), host.log()[-3000:], file=sys.stderr)
            raise
        finally:
            host_lab.end(host.agent)


if __name__ == "__main__":
    main()
