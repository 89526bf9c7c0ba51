"""OpenTofu projects that use the package's modules, and an agent whose clock can be set ahead."""

import json
import os
import shutil
import signal
import subprocess
import sys

import page_lab
from children import die_with_parent, stop
from fake_clock import FAKETIME, set_ahead
from page_lab import PROGRAMS, ROOT, container
from rig.waiting import DEADLINE, check, wait

TOFU = ROOT / ".build/servers/tofu"
SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.0.0/16"]
[network.lan]
prefix = "10.0.5.0/24"
gateway = "10.0.5.1"
name_servers = ["10.0.5.2"]
bridge = "vmbr0"
ranges = "10.0.5.50-10.0.5.99"
[network.dmz]
prefix = "10.0.6.0/24"
bridge = "vmbr1"
vlan = 20
domain = "dmz.example"
[brake]
count = 1000
percent = 100
"""
MAY_CLAIM = ["SDN.Use", "Sys.Audit", "VM.Audit"]
PROJECT = """\
variable "url" {}
variable "guests" { type = any }

module "address" {
  source   = "./claim"
  for_each = var.guests
  url      = var.url
  ca_file  = "ca.crt"
  network  = try(each.value.network, "lan")
  name     = try(each.value.name, each.key)
  vmid     = try(each.value.vmid, null)
  address  = try(each.value.address, null)
}

output "addresses" { value = module.address }
"""


def host(address: str) -> str:
    return address.partition("/")[0]


def says(what: str, text: str, *parts: str) -> None:
    check(what, "" if all(part in text for part in parts) else text or "nothing", "")


class Site(page_lab.Lab):
    """One host. `running` has the address of each guest by VMID, apart from what pipam knows."""

    def __init__(self, settings: str = SETTINGS):
        super().__init__([container(100, "other", "10.0.5.10/24")], settings)
        self.node, self.ahead, self.running = self.nodes[0], 0, {100: "10.0.5.10"}
        self.clock, self.projects, self.vmids = self.directory / "clock", [], iter(range(200, 999))
        self.clock.write_text("+0")
        self.node.start_agent = self.start_agent

    def start_agent(self) -> None:
        clock = {
            "LD_PRELOAD": FAKETIME,
            "FAKETIME_TIMESTAMP_FILE": str(self.clock),
            "FAKETIME_CACHE_DURATION": "1",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        }
        with open(self.node.directory / "log", "ab") as log:
            # libfaketime disturbs the first program that it is in.
            self.node.agent = subprocess.Popen(
                ["env", PROGRAMS / "pipam", "run", "--config", self.node.configuration],
                env=os.environ | clock,
                stderr=log,
                preexec_fn=die_with_parent,
            )

    def token(self, name: str, *privileges: str) -> str:
        grants = {"/": [*MAY_CLAIM, *privileges]}
        return f"{name}={self.proxmox.do('token', name=name, grants=grants)}"

    def collect(self) -> None:
        """Twice, since a guest is gone only when two collections have missed it."""
        for _ in range(2):
            wait("a collection", lambda: self.node.ask("collect"), pause=0.5)

    def create(self, name: str, address: str, vmid: int | None = None) -> int:
        if host(address) in self.running.values():
            sys.exit(f"{name} got {address}, at which a guest runs")
        vmid = vmid or next(self.vmids)
        self.proxmox.do("add", guest=container(vmid, name, address))
        self.running[vmid] = host(address)
        self.collect()
        return vmid

    def destroy(self, vmid: int) -> None:
        self.proxmox.do("destroy", vmid=vmid)
        del self.running[vmid]
        self.collect()

    def claims(self) -> list[str]:
        listing = wait("the claims", lambda: self.node.ask("address", "list"))
        return sorted(claim["address"] for claim in listing["claims"])

    def later(self, seconds: int) -> None:
        """Returns when the cluster has acted on the new time: a claim that is due has ended."""
        hourglass = "address claim lan --key hourglass --address 10.0.5.250 --ttl".split()
        wait("a claim", lambda: self.node.ask(*hourglass, str(seconds - 5)))
        self.ahead += seconds
        self.proxmox.do("clock", seconds=self.ahead)
        set_ahead(self.clock, self.ahead)
        self.collect()
        wait("the passing of time", lambda: "10.0.5.250" not in self.claims(), pause=0.5)

    def change_settings(self, old: str, new: str) -> None:
        file = self.node.configuration
        file.write_text(file.read_text().replace(old, new))
        self.node.agent.send_signal(signal.SIGHUP)

        def is_in_force() -> bool:
            self.node.ctl("config", "apply")
            return new in self.node.ctl("network", "list")

        wait("the new settings", is_in_force, pause=0.5)

    def back_up(self) -> None:
        self.node.ctl("backup", str(self.directory / "backup"))

    def restore(self) -> None:
        """The host is installed anew, with a new CA, and gets the backup."""
        node = self.node
        for process in (node.server, node.agent):
            stop(process, 10)
        for folder in (node.directory / "state", node.directory / "web", self.directory / "common"):
            shutil.rmtree(folder)
        (self.directory / "common").mkdir(mode=0o700)
        self.__enter__()
        # With 2 it says that the settings have changed since the backup.
        wait("restore", lambda: node.ask("restore", self.directory / "backup", status=(0, 2)))
        self.collect()


class Project:
    """A folder with a state. `guests` has the module's variables for each guest."""

    def __init__(self, site: Site, name: str, token: str, text: str = PROJECT):
        self.site, self.folder, self.token = site, site.directory / name, token
        self.guests, self.vmids, self.held = {}, {}, {}
        shutil.copytree(ROOT / "packaging/examples/tofu", self.folder)
        site.projects.append(self)
        self.trust()
        self.initialize(text)

    def trust(self) -> None:
        shutil.copy(self.site.node.authority, self.folder)

    def initialize(self, text: str) -> None:
        (self.folder / "main.tf").write_text(text)
        self.run("init", f"-plugin-dir={TOFU / 'plugins'}")

    def run(self, *words: str, status: int = 0, **variables: str) -> str:
        """What OpenTofu prints, in one line."""
        environment = {
            "PATH": "/usr/bin:/bin",
            "HOME": str(self.folder),
            "TF_CLI_ARGS": "-no-color",
            "TF_VAR_url": self.site.node.url,
            "TF_VAR_guests": json.dumps(self.guests),
            "PIPAM_TOKEN": self.token,
        }
        run = subprocess.run(
            [TOFU / "bin/tofu", *words],
            cwd=self.folder,
            env=environment | variables,
            text=True,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=5 * DEADLINE,
            check=False,
        )
        if run.returncode != status:
            sys.exit(f"{self.folder.name}: tofu {words} ended with {run.returncode}: {run.stdout}")
        return " ".join(run.stdout.split())

    def outputs(self) -> dict[str, dict]:
        state = json.loads((self.folder / "terraform.tfstate").read_text())
        return state["outputs"]["addresses"]["value"]

    def apply(self, *words: str, creates: bool = True, **variables: str) -> str:
        """Applies, and does what Proxmox's provider would. Ends the test if an address of the state
        has changed, or is another project's or another guest's."""
        text = self.run("apply", "-auto-approve", *words, **variables)
        addresses = {name: found["address"] for name, found in self.outputs().items()}
        for name in self.held.keys() - addresses.keys():
            del self.held[name]
            if name in self.vmids:
                self.site.destroy(self.vmids.pop(name))
        for name, address in addresses.items():
            before = self.site.running.get(self.vmids.get(name)) or self.held.get(name)
            if before not in (None, host(address)):
                sys.exit(f"{self.folder.name}: {name} is renumbered from {before} to {address}")
            self.held[name] = host(address)
            if creates and name not in self.vmids:
                self.vmids[name] = self.site.create(name, address)
        held = [address for project in self.site.projects for address in project.held.values()]
        if len(held) != len(set(held)):
            sys.exit(f"an address is given twice: {sorted(held)}")
        return text

    def plan_is_empty(self, **variables: str) -> str:
        return self.run("plan", "-detailed-exitcode", **variables)

    def refusal(self, **variables: str) -> str:
        """Why plan fails."""
        return self.run("plan", status=1, **variables)
