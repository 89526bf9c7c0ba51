#!/usr/bin/env python3
"""Real OpenTofu through a simulated month: no running guest's address changes, and none is given
twice. `Project.apply` checks both at each apply.

    tofu_month.py [--whole]

Without --whole, the month has only its main events. Prints a line for each check, and ends with 1
if one fails.
"""

import shutil
import sys
import zipfile

sys.dont_write_bytecode = True
from children import free_port  # noqa: E402
from page_lab import ROOT  # noqa: E402
from rig.waiting import check  # noqa: E402
from tofu_lab import PROJECT, Project, Site, host, says  # noqa: E402

DAY = 86_400
OLD_MODULE = ROOT / "Tests/Released/tofu-address-7dea3bfd.tf"
OLD_PROJECT = """\
variable "url" {}
variable "token" { sensitive = true }

module "address" {
  source   = "../address"
  for_each = toset(["mail"])
  url      = var.url
  token    = var.token
  ca_file  = "ca.crt"
  network  = "lan"
  name     = each.key
}

output "addresses" { value = module.address }
"""


class Month:
    """Ann may change guests' networks; Bob may only claim and look."""

    def __init__(self, site: Site):
        self.site = site
        self.ann, self.bob = site.token("ann@pve!t", "VM.Config.Network"), site.token("bob@pve!t")
        self.production = Project(site, "production", self.ann)
        self.staging = Project(site, "staging", self.ann)

    def two_projects_with_a_saved_plan(self) -> None:
        self.production.guests, self.staging.guests = {"web1": {}, "db1": {}}, {"web1": {}}
        self.staging.run("plan", "-out=saved")
        check("plan claims nothing", self.site.claims(), [])
        self.site.later(DAY)
        self.production.apply()
        self.staging.apply("saved")
        check("two projects have a web1 each", len(self.site.claims()), 3)
        self.site.back_up()

    def two_users(self) -> None:
        claims = self.site.claims()
        self.production.plan_is_empty(PIPAM_TOKEN=self.bob)
        check("another user has the same claims", self.site.claims(), claims)

    def imports(self) -> None:
        site, project = self.site, self.production
        project.vmids["wiki"] = site.create("wiki", "10.0.5.20/24", 120)
        project.vmids["git"] = site.create("git", "10.0.5.70/24", 121)
        project.guests |= {"wiki": {"vmid": 120}, "git": {"address": "10.0.5.70/24"}}
        project.apply()
        check(
            "guests are imported by VMID and by address",
            (project.held["wiki"], project.held["git"]),
            ("10.0.5.20", "10.0.5.70"),
        )

    def slow_rebuild(self) -> None:
        site, project = self.site, self.production
        project.run("plan", "-out=saved")
        site.destroy(project.vmids.pop("web1"))
        site.later(DAY)
        check("a claim ends after its guest", project.held["web1"] in site.claims(), False)
        self.staging.guests["db1"] = {}
        self.staging.apply(PIPAM_TOKEN=self.bob)
        project.apply("saved")
        project.plan_is_empty()
        check("a rebuilt guest has its claim again", project.held["web1"] in site.claims(), True)

    def wider_prefix(self) -> None:
        self.site.change_settings("10.0.5.0/24", "10.0.4.0/23")
        for project in (self.production, self.staging):
            project.apply()
        lengths = {found["address"][-3:] for found in self.production.outputs().values()}
        check("a wider prefix changes only the length", lengths, {"/23"})

    def older_backup(self) -> None:
        site = self.site
        site.later(28 * DAY - site.ahead)
        site.restore()
        says("the old CA is refused", self.staging.refusal(), "certificate", "ca.crt")
        for project in site.projects:
            project.trust()
        check("the backup has three claims", len(site.claims()), 3)
        text = self.staging.plan_is_empty(PIPAM_TOKEN=self.bob)
        says("a lost claim is a warning for Bob", text, "Warning", "VM.Config.Network")
        check("and he takes no other address", len(site.claims()), 3)
        self.staging.guests["cache"] = {}
        for project in reversed(site.projects):
            project.apply()
        held = sorted(address for project in site.projects for address in project.held.values())
        check("Ann claims all that was lost", site.claims(), held)

    def no_secret(self) -> None:
        found = []
        for project in (self.production, self.staging):
            with zipfile.ZipFile(project.folder / "saved") as plan:
                contents = [plan.read(name) for name in plan.namelist()]
            contents += [file.read_bytes() for file in project.folder.glob("terraform.tfstate*")]
            for token in (self.ann, self.bob):
                found += [token for text in contents if token.split("=")[1].encode() in text]
        check("no state or saved plan has a secret", found, [])

    def from_the_old_module(self) -> None:
        """Follows the changelog's steps, for an owner who still has a copy of that module."""
        (self.site.directory / "address").mkdir()
        shutil.copy(OLD_MODULE, self.site.directory / "address/main.tf")
        project = Project(self.site, "old", self.ann, OLD_PROJECT)
        project.apply(TF_VAR_token=self.ann)
        project.plan_is_empty(TF_VAR_token=self.ann)
        project.guests = {"mail": {"address": project.outputs()["mail"]["address"]}}
        project.run("state", "rm", "module.address")
        project.initialize(PROJECT)
        text = project.run("apply", "-auto-approve", "-target=module.address", status=1)
        says("the old module's claim is named while it lasts", text, "mail", "ann@pve")
        self.site.node.ctl("address", "release", "lan", "--key", "mail", "--user", "ann@pve")
        project.apply("-target=module.address")
        project.apply()
        check("a guest moves to the new module", project.held["mail"] in self.site.claims(), True)

    def changed_variables(self) -> None:
        project, claims = self.staging, self.site.claims()
        for change in ({"network": "dmz"}, {"address": "10.0.5.90"}):
            project.guests["web1"] = change
            says(f"{change} renumbers nothing", project.refusal(), project.held["web1"], "-replace")
        for change in ({"network": "10.0.5.0/24"}, {"name": "www"}, {}):
            project.guests["web1"] = change
            project.plan_is_empty()
        check("a prefix for the name, or a new name, keeps the claim", self.site.claims(), claims)
        project.guests["web1"] = {"address": "10.0.5.90"}
        self.site.destroy(project.vmids.pop("web1"))
        old = project.held.pop("web1")
        project.apply('-replace=module.address["web1"].terraform_data.claim')
        self.site.back_up()
        check(
            "-replace gives the wanted address, and releases the old one",
            (project.held["web1"], old in self.site.claims()),
            ("10.0.5.90", False),
        )

    def somebody_else_has_it(self) -> None:
        site, project = self.site, Project(self.site, "late", self.bob)
        project.guests = {"shop": {}}
        project.apply(creates=False)
        site.later(DAY)
        squatter = site.create("squatter", project.held["shop"] + "/24")
        says("plan names the holder", project.refusal(), project.held["shop"], "squatter")
        project.run("destroy", "-auto-approve")
        print("and destroy works all the same")
        project.held.clear()
        site.destroy(squatter)

    def mistakes(self) -> None:
        project = Project(self.site, "dmz", self.bob)
        project.guests = {"other": {"vmid": 100}}
        text = project.run("apply", "-auto-approve", status=1)
        says("an import needs the right to the guest", text, "VM.Config.Network")
        project.guests = {"proxy": {"network": "dmz"}}
        text = project.run("apply", "-auto-approve", status=1, PIPAM_TOKEN="")
        says("a missing token is named", text, "PIPAM_TOKEN")
        says("pipam's warnings are shown", project.apply(creates=False), "Warning", "DHCP server")
        found = project.outputs()["proxy"]
        check(
            "with bridge, VLAN and domain",
            [found[key] for key in ("bridge", "vlan", "domain")],
            ["vmbr1", 20, "dmz.example"],
        )
        down = f"https://127.0.0.1:{free_port()}"
        says("plan fails without pipam", project.refusal(TF_VAR_url=down), "does not answer")
        self.site.node.server.terminate()
        self.site.node.server.wait()
        project.run("destroy", "-auto-approve")
        self.site.node.start_server()
        project.held.clear()
        self.site.later(DAY)
        check("destroy does not", host(found["address"]) in self.site.claims(), False)


def main() -> None:
    is_whole = sys.argv[1:] == ["--whole"]
    with Site() as site:
        month = Month(site)
        month.two_projects_with_a_saved_plan()
        if is_whole:
            month.changed_variables()
            month.somebody_else_has_it()
            month.mistakes()
            month.from_the_old_module()
        month.two_users()
        month.imports()
        month.slow_rebuild()
        month.wider_prefix()
        month.older_backup()
        month.no_secret()


if __name__ == "__main__":
    main()
