"""Address tags. Tests/Package/tests/tags tries them in the sandbox of their unit."""

import json
import os
import random
import re
import shlex
import socket
import time

import host_lab
from problem_hosts import ROOT, write
from problem_lab import case
from rig.waiting import wait

SEED = 84
# What keeps pipam from writing, and a word of its reason.
OBSTACLES = {
    "lock: backup\n": "locked it (backup)",
    "password is deprecated, hunter2\n": "cannot parse",
    "hotplug: disk,cloudinit\n": "cloud-init",
    "onboot=1\n": "cannot parse",
    "cores: many\n": "cannot parse",
    "\n[PENDING]\ndelete: !sata0\n": "pending",
    "\n[pve:pending]\nmemory: 64\n": "pending",
}
# Proxmox warns about this line of a container, and keeps it.
DEPRECATED = "lxc.cgroup.devices.allow: c 10:200 rwm\n"
SNAPSHOT = "parent: clean\n\n[clean]\ntags: web\n"
OTHERS = [
    "web",
    "10.0.5.9",
    "ip-10.0.5",
    "ip-10.0.5.256",
    "ip-010.0.5.1",
    "ip-fd00--1",
    "zip-1.2.3.4",
]


def backdate(file):
    """Saves the minute for which a file has to rest, and some more for coarse clocks. `file` is a
    path or a descriptor."""
    if (changed := os.stat(file).st_mtime) > time.time() - 65:
        os.utime(file, (changed - 70, changed - 70))


def tags_in(text):
    line = re.search(r"(?m)^tags: (.*)", text.split("\n[")[0])
    return set(re.split("[;, ]", line[1])) if line else set()


class Guest:
    def __init__(self, lab, vmid):
        self.lab, self.vmid = lab, vmid
        host, kind, _ = lab.proxmox.guests[vmid]
        self.path = lab.proxmox.files.path(vmid, kind, host.name)

    def tags(self):
        """Also announces the file's change, as pmxcfs does by itself. It reads first, so that
        what it returns has been announced."""
        tags = tags_in(self.path.read_text())
        files = self.lab.proxmox.files
        files.guests[self.vmid]["version"] = files.version + 1
        files.tell()
        return tags

    def gets(self, *tags):
        wait(f"{self.vmid} gets {tags}", lambda: self.rest() == set(tags))

    def rest(self):
        """Backdates the file and returns its tags, but only once the agent has seen them, as it
        would within a real minute. Otherwise it takes the tag that it just wrote for removed."""
        # A write replaces the file, so the descriptor never backdates a newer version.
        with self.path.open() as file:
            tags = self.tags()
            if self.seen_tags() != {tag for tag in tags if tag.startswith("ip-")}:
                return None
            backdate(file.fileno())
            return tags if tags == tags_in(file.read()) else None

    def seen_tags(self):
        answer = self.lab.leader.get(f"/v1/guests/{self.vmid}")
        return set(answer.get("address_tags", {}).get("tags", []))

    def says(self, words):
        command = f"pipamctl guest show {self.vmid}"
        wait(f"{self.vmid}: {words}", lambda: words in self.lab.leader.run(command))

    def set(self, **changes):
        self.lab.proxmox.set(self.vmid, **changes)

    def set_snapshot_tags(self):
        """Leaves it with a snapshot, and with just the tags of that."""
        head = re.sub(r"(?m)^(tags|parent): .*\n", "", self.path.read_text().split("\n[")[0])
        write(self.path, f"{head}tags: web\n{SNAPSHOT}", mode=0o640)
        self.tags()

    def stop(self):
        self.lab.proxmox.guests[self.vmid][0].stop_container(self.vmid)
        self.says("does not run")

    def start(self):
        host = self.lab.proxmox.guests[self.vmid][0]
        host.start_container(self.vmid, "vmbr0", f"10.0.5.{self.vmid - 100}/24")


def turn_on(lab, first, second):
    second.set(tags="web;10.0.5.9;ip-10.0.5.99")
    second.says("ip-10.0.5.99 web")
    shown = lab.leader.run("pipamctl setup --address-tags --yes")
    for words in ("102 web2:  - ip-10.0.5.99  + ip-10.0.5.2", "Tree Shape", "ignore_changes"):
        assert words in shown, shown
    second.set(memory="64")
    second.says("unchanged for a minute")
    for guest in (first, second):
        backdate(guest.path)
    problem = lab.see("address_tags_failing")
    history = lab.leader.run("pipamctl history")
    for host in lab.hosts:
        problem.type("systemctl restart pipam-tags.socket", host)
    first.gets("ip-10.0.5.1")
    second.gets("web", "10.0.5.9", "ip-10.0.5.2")
    problem.ends()
    second.says("Address tags: ip-10.0.5.2\n")
    assert lab.leader.get("/v1/guests/102")["tags"] == ["10.0.5.9", "web"]
    assert "tag_ip" not in str(lab.leader.get("/v1/inventory"))
    assert lab.leader.run("pipamctl history") == history


def leave_out(lab, guest):
    lab.leader.run("pipamctl guest hide 101")
    guest.gets()
    guest.says("you have hidden it")
    lab.leader.run("pipamctl guest unhide 101")
    guest.gets("ip-10.0.5.1")
    lab.proxmox.configure({"address_tags": {"skip_tags": ["plain"]}})
    guest.set(tags="ip-10.0.5.1;plain")
    guest.gets("plain")
    guest.set(tags=None)
    guest.gets("ip-10.0.5.1")


def roll_back(guest):
    """Nobody sees the lock, which lasts a tenth of a second."""
    for _ in range(3):
        guest.stop()
        guest.set_snapshot_tags()
        guest.start()
        guest.gets("web", "ip-10.0.5.2")


def make_template(lab):
    lab.proxmox.add_container(lab.leader, 103, "base", "10.0.5.3", tags="web")
    guest = Guest(lab, 103)
    guest.gets("web", "ip-10.0.5.3")
    guest.stop()
    guest.set(tags="ip-10.0.5.3;web", template="1")
    guest.gets("web")
    guest.says("it is a template")


def fight_terraform(lab, guest):
    """It leaves the same tags as a rollback, and may reboot the guest afterwards."""
    guest.set_snapshot_tags()
    guest.stop()
    guest.start()
    guest.gets("web", "ip-10.0.5.2")
    guest.says("Address tags: ip-10.0.5.2\n")
    lab.follower.run("systemctl restart pipam")
    guest.set_snapshot_tags()
    backdate(guest.path)
    problem = lab.see("address_tag_removed", on=[lab.follower], words="web2 (CT 102)")
    assert guest.tags() == {"web"}
    problem.says("add ip-10.0.5.2 to its tags")
    guest.set(tags="web;ip-10.0.5.2")
    problem.ends()
    host_lab.ip(*(f"address add 10.0.5.{n}/24 dev eth0" for n in range(20, 26)), inside="ct102")
    guest.gets("web", "ip-10.0.5.2", "ip-10.0.5.20", "ip-10.0.5.21", "ip-10.0.5.22")


@case("address_tags_failing", "address_tag_removed", hosts=2)
def address_tags_come_and_go(lab):
    first, second = Guest(lab, 101), Guest(lab, 102)
    turn_on(lab, first, second)
    leave_out(lab, first)
    make_template(lab)
    roll_back(second)
    fight_terraform(lab, second)
    lab.follower.stop_container(102)
    first.set(tags="ip-10.0.5.1", lock="backup")
    left = lab.leader.run("pipamctl setup --no-address-tags --yes").partition("are left")[2]
    assert "101 web1:  - ip-10.0.5.1  (not now: Proxmox has locked it (backup))" in left, left
    assert second.tags() == {"web"}
    first.set(lock=None)
    first.gets()


def ask_helper(host, line):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(str(host.directory / "run/pipam-tags.sock"))
        connection.sendall(line.encode())
        connection.shutdown(socket.SHUT_WR)
        return connection.recv(4096).decode()


def try_random_guest(lab, dice, vmid):
    """Returns whether the guest's file had to change."""
    host, kind = lab.leader, dice.choice(["qemu", "lxc"])
    is_on, runs, has_rested = (dice.random() < 0.8 for _ in range(3))
    others = dice.sample(OTHERS, dice.randrange(4)) + [
        f"t{n}" for n in range(2000 * (vmid % 9 == 0))
    ]
    old, new = ({f"ip-10.0.5.{dice.randrange(9)}" for _ in range(dice.randrange(3))} for _ in "ab")
    obstacle = list(OBSTACLES)[vmid % len(OBSTACLES)] if dice.random() < 0.35 else ""
    listed = dice.choice(";, ").join(sorted(old) + others)
    is_template = dice.random() < 0.25
    text = "#tags%3A ip-1.1.1.1\nsata0: local:disk\n" + f"tags: {listed}\n" * bool(listed)
    text += "template: 1\n" * is_template + DEPRECATED * (kind == "lxc" and vmid % 2) + obstacle
    text += dice.choice(["", "\n[before]\nlock: snapshot\ntags: ip-10.0.5.1;old\n"])
    path = lab.proxmox.files.path(vmid, kind, host.name)
    write(path, text)
    if has_rested:
        backdate(path)
    host.set_processes(vmid, kind, runs and not is_template)
    lab.proxmox.configure({"address_tags": {"enabled": is_on}})
    reply = ask_helper(host, " ".join([str(vmid), *(tag[3:] for tag in sorted(new))]) + "\n")
    assert "hunter2" not in reply + host.log(), reply
    is_due = old != new and has_rested and (runs if is_on and not is_template else not new)
    after = path.read_text()
    if not is_due or obstacle:
        assert after == text and (not is_due or OBSTACLES[obstacle] in reply), (vmid, reply, after)
        return False
    assert tags_in(after) == new | set(others), (vmid, reply, after)
    rests = [re.sub(r"(?<=disk\n)tags: .*\n", "", one) for one in (text, after)]
    assert rests[0] == rests[1], (vmid, rests)
    return True


def replay_recording(lab):
    """The stand-in for qm and pct ends, warns and writes as they did."""
    for line in (ROOT / "Tests/Recordings/tags/tags-in-use.jsonl").read_text().splitlines():
        recorded = json.loads(line)
        program, verb, vmid, *_ = shlex.split(recorded["command"])
        if "after" not in recorded:
            continue
        path = lab.proxmox.files.path(int(vmid), "qemu" if program == "qm" else "lxc", "pve1")
        before = [one for one in recorded["after"] if verb != "set" or not one.startswith("tags")]
        write(path, "\n".join(before) + "\n")
        style = recorded["topic"] if "ordering" in recorded["topic"] else "shape=full"
        write(lab.proxmox.files.root / "datacenter.cfg", f"tag-style: {style}\n")
        # As with PrivateDevices.
        hidden = f"unshare --mount sh -c 'mount -t tmpfs tmpfs /dev; {recorded['command']}'"
        done = lab.leader.shell(hidden, status=(recorded["exit"],))
        assert set(done.stderr.splitlines()) == set(recorded["stderr"].splitlines()), done
        assert path.read_text().splitlines() == recorded["after"], path.read_text()
        path.unlink()
    (lab.proxmox.files.root / "datacenter.cfg").unlink()


@case(hosts=1, bare=True)
def the_helper_changes_only_address_tags(lab):
    host = lab.leader
    replay_recording(lab)
    host.run("systemctl start pipam-tags.socket")
    wait("its socket", (host.directory / "run/pipam-tags.sock").exists)
    lab.proxmox.add_container(host, 101, "web1", tags="ip-10.0.5.1")
    backdate(Guest(lab, 101).path)
    assert "are off" in ask_helper(host, "101\n")
    five = " ".join(f"10.0.5.{n}" for n in range(5))
    for line in ("", "101", "101 web\n", "101 fd00::1\n", "../101\n", f"101 {five}\n", "1" * 999):
        assert ask_helper(host, line).startswith("refused: a request is"), line
    dice = random.Random(SEED)
    assert sum(try_random_guest(lab, dice, vmid) for vmid in range(200, 330)) > 20
