#!/usr/bin/env python3
"""The recipes of automation.md, as printed, with a clone, an existing guest and a second user.

    recipes.py [tofu]

Prints a line for each check, and ends with 1 if one fails.
"""

import json
import re
import shutil
import subprocess
import sys
import textwrap

sys.dont_write_bytecode = True
from page_lab import PROGRAMS, ROOT, container  # noqa: E402
from rig.waiting import DEADLINE, check  # noqa: E402
from tofu_lab import PROJECT, TOFU, Project, Site, host, says  # noqa: E402

DAY = 86_400
# The bridge lies on VLAN 20 itself, so that guests need no tag.
SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.0.0/16"]
[network.lan]
prefix = "10.0.5.0/24"
domain = "lab.example"
gateway = "10.0.5.1"
name_servers = ["10.0.5.2"]
bridge = "vmbr0"
vlan = 20
ranges = "10.0.5.50-10.0.5.99"
dhcp = "10.0.5.100-10.0.5.199"
[brake]
count = 1000
percent = 100
"""
LINKS = [
    {"iface": "vmbr0", "type": "bridge", "bridge_ports": "eno0.20", "active": 1},
    {"iface": "eno0.20", "type": "vlan", "vlan-id": "20", "vlan-raw-device": "eno0", "active": 1},
]
ORIGINAL = "10.0.5.10/24"
MANUAL = (ROOT / "docs/integrations/automation.md").read_text()


def block(part: str) -> str:
    """The manual's first example with this text."""
    examples = re.findall(r"(?m)(?:^    .*\n+)+", MANUAL)
    return textwrap.dedent(next(text for text in examples if part in text))


def line(part: str) -> str:
    return next(text for text in block(part).splitlines() if part in text)


def address_in(text: str) -> str:
    return re.findall(r"\bip=([\d./]+)", text)[-1]


class Recipes:
    """Ann and Bob have a token each. qm and pct only say what they were given."""

    def __init__(self, site: Site):
        self.site, self.folder = site, site.directory / "examples"
        self.ann, self.bob = (
            site.token(f"{user}@pve!t", "VM.Config.Network") for user in ("ann", "bob")
        )
        shutil.copytree(ROOT / "packaging/examples", self.folder)
        shutil.copy(site.node.authority, self.folder / "ansible")
        for name in ("qm", "pct"):
            (self.folder / name).symlink_to("/bin/echo")
        site.proxmox.do("network", node="pve1", interfaces=LINKS)
        site.collect()

    def type(self, text: str, status: int = 0, token: str = "", at: Project | None = None) -> str:
        """What a shell prints for this text, in one line."""
        node = self.site.node
        run = subprocess.run(
            ["sh", "-c", text.replace("https://pve1:8053", node.url)],
            cwd=(at or self).folder,
            env={
                "PATH": f"{self.folder}:{PROGRAMS}:/usr/bin:/bin:{TOFU / 'bin'}",
                "HOME": str((at or self).folder),
                "LANG": "C.UTF-8",
                "ANSIBLE_REMOTE_TMP": str(self.folder / "tmp"),
                "TF_CLI_ARGS": "-no-color",
                "TF_VAR_url": node.url,
                "TF_VAR_guests": json.dumps(at and at.guests),
                "PIPAM_SOCKET": str(node.directory / "control"),
                "PIPAM_URL": node.url,
                "PIPAM_TOKEN": token or self.ann,
            },
            input="yes\n",
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=5 * DEADLINE,
            check=False,
        )
        if run.returncode != status:
            sys.exit(f"{text} ended with {run.returncode}: {run.stdout}")
        return " ".join(run.stdout.split())

    def clone(self, vmid: int, name: str, address: str = ORIGINAL, **config: str) -> None:
        guest = container(vmid, name, address, **config) | {"status": "stopped"}
        self.site.proxmox.do("add", guest=guest)
        self.site.collect()

    def is_new(self, what: str, address: str) -> None:
        is_free = host(address) not in self.site.running.values()
        check(what, (is_free, host(address) in self.site.claims()), (True, True))

    # qm and pct

    def new_guests(self) -> None:
        text = self.type(line("pct create"))
        says("pct gets the neighbours' bridge and no tag", text, "name=eth0,bridge=vmbr0,ip=")
        self.site.create("wiki", address_in(text), 201)
        self.clone(210, "wiki", address_in(text))
        text = self.type(line("pct create"), 1)
        says("a second wiki is refused for the original's sake", text, "--vmid 201")
        check("and pct is not called", "--hostname" in text, False)
        text = self.type(line("--print cidr") + " 2>/dev/null")
        check("the community scripts get an address alone", text, "10.0.5.51/24")
        self.site.create("photos", "10.0.5.21/24", 211)
        says("but none for an existing guest", self.type(line("--print cidr"), 1), "--vmid 211")

    def guests_by_number(self) -> None:
        self.clone(103, "web3")
        text = self.type(line("qm set"))
        self.is_new("a clone gets a free address", address_in(text))
        says("and a warning", text, "guest 103 has 10.0.5.10")
        check("a colleague gets the same", address_in(self.type(line("qm set"))), address_in(text))
        self.site.create("db2", "10.0.5.22/24", 202)
        check("a guest keeps its own", address_in(self.type(line("pct set"))), "10.0.5.22/24")

    # Ansible and Prometheus

    def play(self, text: str, status: int = 0, token: str = "") -> str:
        """The playbook's messages, which have to be those of --check."""
        claims = self.site.claims()
        told = self.type(f"{text} --check", status, token)
        if self.site.claims() != claims:
            sys.exit(f"{text} --check has claimed")
        done = self.type(text, status, token)
        # A dry run sends no probe.
        apart = r"(; |Warning: )[\d.]+ was not probed[^\"]*?(?=\"|\. To )| would be claimed or kept"
        told, done = (re.findall(r'"msg": "([^"]+)"', re.sub(apart, "", t)) for t in (told, done))
        if told != done:
            sys.exit(f"{text} says {done}, and with --check {told}")
        return " ".join(done)

    def existing_guest(self) -> None:
        self.site.create("db1", "10.0.5.23/24", 102)
        for user, token in (("Ann", self.ann), ("Bob", self.bob)):
            text = self.play(line("claim.yaml"), 2, token)
            says(f"the playbook stops {user}", text, "10.0.5.23", "-e vmid=102", "-e new_address")
            text = self.play(line("-e vmid"), 0, token)
            check("with vmid the guest keeps its address", address_in(text), "10.0.5.23/24")
        check("Ann's key has it", address_in(self.type(line("claim.yaml"))), "10.0.5.23/24")
        text = self.type(line("-e new_address"), 0, self.bob)
        self.is_new("Bob can have a new one", address_in(text))
        says("with a warning", text, "Warning", "already runs at 10.0.5.23")
        self.site.destroy(102)

    def lease_and_clone(self) -> None:
        self.site.create("db1", "10.0.5.120/24", 104)
        text = self.play(line("-e vmid").replace("102", "104"), 2, self.bob)
        says("a lease is not made fixed", text, "DHCP", "-e new_address")
        check("and vmid is not advised again", "-e vmid" in text, False)
        self.site.destroy(104)
        self.clone(102, "db1")
        text = self.play(line("-e vmid"), 0, self.site.token("eve@pve!t", "VM.Config.Network"))
        self.is_new("a clone gets a free address", address_in(text))
        says("and a warning", text, "Warning", "guest 102 has 10.0.5.10")

    def lists(self) -> None:
        self.site.proxmox.do("set", vmid=100, config={"tags": "web"})
        self.clone(105, "other", tags="web")
        # Hosts are only listed, so that nothing is sent to their addresses.
        text = self.type(line("tag_web") + " --list-hosts", token=self.bob)
        check("the inventory has the original alone", text, "hosts (1): other.lab.example")
        path = line("/v1/targets").partition(":8053")[2]
        _, groups = self.site.node.call(path, {"Authorization": f"PVEAPIToken {self.bob}"})
        check("so has Prometheus", [group["targets"] for group in groups], [["10.0.5.10:9100"]])

    # OpenTofu

    def project(self, name: str, text: str = PROJECT) -> Project:
        return Project(self.site, name, self.ann, text)

    def example(self) -> None:
        text = (self.folder / "tofu/main.tf").read_text()
        says("the manual shows the example", text, block('module "address"'))
        project = self.project("example", text)
        self.site.create("web1", "10.0.5.21/24", 101)
        self.clone(102, "web2")
        text = self.type(line("tofu apply -var"), at=project)
        says("an existing guest is a warning", text, "Warning", "runs at 10.0.5.21", "vmid = 101")
        for name, found in project.outputs().items():
            self.is_new(f"{name} gets a free address", found["address"])
        self.site.create("web1", project.outputs()["web1"]["address"])
        text = project.plan_is_empty(PIPAM_TOKEN=self.bob)
        check("with its own guest there, a colleague's plan is quiet", "Warning" in text, False)
        self.type(line("terraform_data.claim"), at=project)
        found = project.outputs()["web1"]
        self.is_new("-replace gives another address", found["address"])
        check("also to first", found.pop("first"), found)

    def whole_vm(self) -> None:
        """A resource that any change replaces stands in for the provider's."""
        module, _, body = re.split(r"(?m)^(resource .*)\{", block("bpg/proxmox"))
        module = module[module.index("module") :].replace("https://pve1:8053", self.site.node.url)
        project = self.project("vm", module)
        (project.folder / ".ssh").mkdir()
        (project.folder / ".ssh/id_ed25519.pub").write_text("ssh-ed25519 AAAA\n")

        def write(more: str = "", comment: str = "sales") -> None:
            (project.folder / "main.tf").write_text(
                module.replace("}", f"depends_on = [terraform_data.pool]\n{more}\n}}")
                + f'resource "terraform_data" "pool" {{ input = "{comment}" }}\n'
                + 'resource "terraform_data" "vm" {\n'
                + f"triggers_replace = {{{body.replace(' {', ' = {')}}}\n"
                + 'output "addresses" { value = terraform_data.vm.triggers_replace }\n'
            )

        self.site.create("shop", "10.0.5.22/24", 110)
        self.clone(111, "shop", "10.0.5.22/24")
        write()
        claims, text = self.site.claims(), self.type("tofu apply", 1, at=project)
        says("the switch stops", text, "vmid = 110", "stop_if_name_in_use = false")
        check("without VM or claim", ("vm: Creat" in text, self.site.claims()), (False, claims))
        write("vmid = 110")
        self.type("tofu apply", at=project)
        vm = project.outputs()
        check(
            "with vmid the VM keeps its address, on the neighbours' bridge and without a tag",
            [vm["network_device"], *map(vm["initialization"].get, ("ip_config", "dns"))],
            [
                {"bridge": "vmbr0", "vlan_id": None},
                {"ipv4": {"address": "10.0.5.22/24", "gateway": "10.0.5.1"}},
                {"domain": "lab.example", "servers": ["10.0.5.2"]},
            ],
        )
        write("vmid = 110", "sales and support")
        text = self.type("tofu apply", token=self.bob, at=project)
        says("a change in depends_on leaves the VM alone", text, "0 added, 1 changed, 0 destroyed")

    def hold(self, vmid: int, address: str | None) -> None:
        nic = f"name=eth1,bridge=vmbr0,hwaddr=BC:24:11:01:00:{vmid:02X},ip={address}"
        self.site.proxmox.do("set", vmid=vmid, config={"net1": address and nic})
        self.site.collect()

    def virtual_address(self) -> None:
        site, project = self.site, self.project("cluster")
        self.clone(120, "copy")
        project.guests = {"api": {"name": None}, "late": {}, "copy": {"vmid": 120}}
        says("a clone is a warning", project.apply(creates=False), "guest 120 has 10.0.5.10")
        self.is_new("and gets a free address", project.held["copy"])
        api, late = project.held["api"], project.held["late"]
        site.later(DAY)
        check("only a claim for no guest lasts", {api, late} & set(site.claims()), {api})
        self.hold(100, f"{api}/24")
        self.hold(101, f"{late}/24")
        project.guests = {"api": {"name": None}, "late": {"name": None}}
        says("a lost one is a warning", project.apply(creates=False), "plan once with vmid = 101")
        check("which adds no tag", project.outputs()["late"]["vlan"], None)
        for vmid in (101, None):
            project.guests["late"]["vmid"] = vmid
            project.plan_is_empty()
        self.hold(100, f"{late}/24")
        self.hold(101, f"{api}/24")
        site.later(DAY)
        text = project.plan_is_empty(PIPAM_TOKEN=self.bob)
        check("any node may hold them", text if "Warning" in text else "", "")
        self.type("tofu destroy -target module.address", at=project)
        project.held.clear()
        check("destroy releases them", {api, late} & set(site.claims()), set())

    def first_answer(self) -> None:
        site, project = self.site, self.project("first")
        project.guests = {"web1": {"name": "old"}}
        project.apply(creates=False)
        before = project.outputs()["web1"]["first"]
        site.create("old", before["address"])
        site.change_settings("10.0.5.0/24", "10.0.4.0/23")
        project.apply(creates=False)
        found = project.outputs()["web1"]
        check("all but first follow", (found["address"][-3:], found.pop("first")), ("/23", before))
        self.type(line("terraform_data.first"), at=project)
        check("until it is replaced", project.outputs()["web1"]["first"], found)
        self.type("tofu destroy", at=project)
        check("destroy releases the claim", project.held["web1"] in site.claims(), False)


def main() -> None:
    with Site(SETTINGS) as site:
        recipes = Recipes(site)
        if sys.argv[1:] == ["tofu"]:
            recipes.example()
            recipes.whole_vm()
            recipes.virtual_address()
            recipes.first_answer()
        else:
            recipes.new_guests()
            recipes.guests_by_number()
            recipes.existing_guest()
            recipes.lease_and_clone()
            recipes.lists()


if __name__ == "__main__":
    main()
