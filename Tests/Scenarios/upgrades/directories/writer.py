"""Lets released programs write a data directory."""

import ipaddress
import os
import pathlib
import random
import re
import shutil
import signal
import subprocess
import time
from typing import NamedTuple

from children import stop
from comparing.set_up_host import DOMAIN, NETWORKS
from directories import grammar
from directories.actors import Proxmox, UpdateClients, foreman
from directories.agent import DNS_PORT, PEER_PORT, PLACEHOLDER, PROXY_PORT, LoneAgent, snapshots
from rig.commands import ANY_STATUS, run_command
from rig.waiting import DEADLINE, wait

CONFIGURATION = f"""\
data_dir = "{PLACEHOLDER}/state"
control.socket = "{PLACEHOLDER}/control.sock"
metrics.enabled = false
[proxmox]
url = "{{url}}"
token_id = "{{token}}"
token_uuid = "{{secret}}"
fingerprint = "{{fingerprint}}"
[nameserver]
listen = ["127.0.0.1:{DNS_PORT}"]
transfer.allow = ["127.0.0.1"]
[cluster]
node = "pve1"
listen = ["127.0.0.1:{PEER_PORT}"]
heartbeat_interval = 100
election_timeout = 500
[mapping."{DOMAIN}"]
networks = ["{NETWORKS[0]}", "{NETWORKS[1]}"]
"""
# Parts of the file, each with the first level that knows it.
SECTIONS = {
    "ttl": (1, "[dns]\nttl_static = 1200\n"),
    "domain": (1, '[mapping."more.example"]\nnetworks = ["10.0.8.0/24"]\n'),
    "proxy": (
        2,
        f'[smart_proxy]\nenabled = true\nhttp_listen = ["127.0.0.1:{PROXY_PORT}"]\nprobe = false\n'
        f'[smart_proxy.networks."{NETWORKS[0]}"]\nrange = ["10.0.5.2", "10.0.5.99"]\n',
    ),
    "inner": (3, '[network.small]\nprefix = "10.0.5.8/29"\n'),
    "declared": (3, f'[network.second]\nprefix = "{NETWORKS[1]}"\ngateway = "10.0.6.1"\n'),
}
UNKNOWN = ("unknown", str(os.EX_USAGE))
# Level 1 writes a snapshot only after so many entries.
SNAPSHOT_ENTRIES = 10_000
# Later levels write one at a stop if applying the log has taken 25 ms.
FROZEN_SECONDS, THAWED_SECONDS = 0.03, 0.002


class Release(NamedTuple):
    version: str
    programs: pathlib.Path

    @classmethod
    def at(cls, folder: str) -> "Release":
        programs = pathlib.Path(folder).resolve()
        printed = run_command([programs / "pipam", "--version"]).stdout
        return cls(re.search(r"\d+\.\d+\.\d+", printed)[0], programs)

    @property
    def level(self) -> int:
        return int(self.version.split(".")[1])


class Writer:
    """A host through its life. `diary` gets each line with its outcome."""

    def __init__(self, agent: LoneAgent, dice: random.Random):
        self.agent, self.dice, self.level = agent, dice, 0
        self.proxmox, self.clients = Proxmox(agent.folder), UpdateClients(agent)
        self.sections, self.diary, self.taken = {"proxy"}, [], 0
        self.actors = {
            "proxmox": self.change_guest,
            "update": self.clients.act,
            "foreman": lambda *words: foreman(*words) if self.level > 1 else "unknown",
            "settings": self.toggle_section,
            "delegate": self.add_ds_record,
            "take": self.take_address,
            "later": self.restart_later,
        }

    def close(self) -> None:
        self.proxmox.end()

    # The agent's life

    @property
    def configuration(self) -> str:
        sections = (SECTIONS[name] for name in sorted(self.sections))
        known = "".join(text for level, text in sections if level <= self.level)
        return CONFIGURATION.format(**self.proxmox.ready) + known

    def install(self, release: Release) -> None:
        """Upgrades the host, or sets it up."""
        self.end()
        self.diary.append(f"# {release.version}")
        self.level = release.level
        self.agent.install(release.programs)
        self.agent.configure(self.configuration)
        self.start()
        self.apply_settings()

    def start(self) -> None:
        self.proxmox.command(do="clock", seconds=self.agent.offset)
        self.agent.start()
        self.collect()

    def end(self) -> None:
        """Stops or kills the agent."""
        if self.agent.process and self.agent.process.poll() is None:
            is_killed = self.dice.random() < 0.5
            self.diary.append("# kill" if is_killed else "# stop")
            if is_killed:
                self.agent.kill()
            else:
                stop(self.agent.process, DEADLINE)

    def wipe(self) -> None:
        self.end()
        self.diary.append("# the data directory is deleted")
        shutil.rmtree(self.agent.state)

    def back_up(self, backup: str) -> None:
        wait("a backup", lambda: self.agent.pipamctl("backup", backup, cwd=self.agent.folder))
        self.diary.append(f"pipamctl backup {backup}  # 0")

    def restore(self, backup: str) -> None:
        def restored() -> subprocess.CompletedProcess:
            return self.agent.pipamctl("restore", backup, status=(0, 2), cwd=self.agent.folder)

        self.diary.append(f"pipamctl restore {backup}  # {wait('a restore', restored).returncode}")
        self.apply_settings()
        self.collect()

    def restart_later(self, seconds: str) -> str:
        self.end()
        self.agent.offset += int(seconds)
        self.start()
        return "done"

    def cause_snapshot(self) -> None:
        before = snapshots(self.agent.state)
        if self.level == 1:
            self.fill_log()
        else:
            self.end()
            self.start_slowly()
            stop(self.agent.process, DEADLINE)
            self.start()
        self.diary.append(f"# snapshots at {before} => {snapshots(self.agent.state)}")

    def fill_log(self) -> None:
        """Repeats a claim, as a script that has run for months."""
        claim = {"subnet": NETWORKS[1], "key": "repeated"}
        for _ in range(SNAPSHOT_ENTRIES):
            if snapshots(self.agent.state):
                return
            self.agent.post("/v1/addresses/claim", claim)

    def start_slowly(self) -> None:
        """Freezes the agent most of the time while it applies its log, as a busy host would."""

        def is_up() -> bool:
            for _ in range(10):
                self.agent.process.send_signal(signal.SIGSTOP)
                time.sleep(FROZEN_SECONDS)
                self.agent.process.send_signal(signal.SIGCONT)
                time.sleep(THAWED_SECONDS)
            return self.agent.control_socket.exists()

        self.agent.control_socket.unlink(missing_ok=True)
        self.agent.launch()
        wait("the socket of a slow agent", is_up, pause=THAWED_SECONDS)
        wait("the slow agent", self.agent.is_upgraded)

    # Lines

    def play(self, count: int) -> None:
        """Goes on until the release has known so many lines."""
        while count > 0:
            count -= sum(self.do(line) for line in grammar.next_lines(self.dice))

    def do(self, line: str) -> bool:
        """Whether the release knows the line. It may have refused it."""
        if "NEXT" in line:
            line = line.replace("NEXT", self.next_address())
        actor, *words = line.split()
        outcome = self.actors[actor](*words) if actor in self.actors else self.shell(line)
        if outcome not in UNKNOWN:
            self.diary.append(f"{line}  # {outcome}")
        return outcome not in UNKNOWN

    def shell(self, line: str) -> str:
        function = f'pipamctl() {{ "$0" "$@" --socket {self.agent.control_socket}; }}'
        command = ["sh", "-c", f"{function}; {line}", self.agent.pipamctl_path]
        done = run_command(command, ANY_STATUS, cwd=self.agent.folder)
        if key := re.match(r"pipamctl key (?:add|set) (\w+)", line):
            self.clients.learn(key[1], done.stdout)
        return outcome_of(done).replace(str(self.agent.folder), PLACEHOLDER)

    def collect(self) -> None:
        wait("the guests", lambda: self.agent.ctl("collect") is not None)

    def change_guest(self, *words: str) -> str:
        outcome = self.proxmox.act(*words)
        self.collect()
        return outcome

    def toggle_section(self, name: str) -> str:
        if SECTIONS[name][0] > self.level:
            return "unknown"
        self.sections ^= {name}
        self.end()
        self.agent.configure(self.configuration)
        self.start()
        return self.apply_settings()

    def apply_settings(self) -> str:
        return f"{self.shell('pipamctl config apply')}, {self.shell('pipamctl plan apply')}"

    def add_ds_record(self) -> str:
        """Gives the child zone's key to its parent."""
        for zone in self.agent.get("/v1/signing")["zones"]:
            if zone["zone"] == f"{grammar.CHILD}.":
                for record in (key["ds"] for key in zone["keys"] if key.get("ds")):
                    self.do(f"pipamctl record add {record.replace(' IN ', ' ')}")
        return "done"

    def take_address(self, network: str, *options: str) -> str:
        """Claims an address under a new key, and confirms it."""
        self.taken += 1
        claim = f"{network} --key taken{self.taken}"
        self.do(f"pipamctl address claim {claim} {' '.join(options)}".strip())
        return self.shell(f"pipamctl address confirm {claim}")

    def next_address(self) -> str:
        """One of those that the next sequential claims would like to have."""
        network = ipaddress.ip_network(NETWORKS[0])
        claims = self.agent.get("/v1/addresses")["claims"]
        claimed = {claim["address"] for claim in claims}
        free = [str(address) for address in network.hosts() if str(address) not in claimed]
        return self.dice.choice(free[:6])


def outcome_of(done: subprocess.CompletedProcess) -> str:
    """The exit status, and for a refusal its first line."""
    if done.returncode != 1:
        return str(done.returncode)
    return "1 " + done.stderr.partition("\n")[0]
