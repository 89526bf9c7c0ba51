"""Two installations with data are joined. Then home moves, and the former one is removed."""

import json
import re
import shutil

from problem_hosts import ROOT
from problem_lab import DOMAIN, NETWORK, SETUP, UNITS, Lab, case
from rig.waiting import becomes, wait
from site_lab import Installation
from tofu_lab import MAY_CLAIM, TOFU

from problem_cases.versions import upgrade

LAN = {"prefix": NETWORK, "bridge": "vmbr0", "gateway": "10.0.5.254"}
USER, SECRET = "tofu@pve!claims", "0f8f2f6e-1c1d-4b53-9f0a-3a5f4c7d2e10"


class Project:
    """The package's example for OpenTofu, on a host."""

    def __init__(self, place, host):
        self.host = host
        accounts = json.loads(place.accounts.read_text())
        accounts.setdefault("secrets", {})[USER] = SECRET
        accounts.setdefault("roles", {})["Claims"] = MAY_CLAIM
        accounts.setdefault("acl", []).append({"ugid": USER, "path": "/", "roleid": "Claims"})
        place.accounts.write_text(json.dumps(accounts))
        folder = host.directory / "run/tofu"
        shutil.copytree(ROOT / "packaging/examples/tofu", folder)
        wait("the page's CA", lambda: host.shell("cp /var/lib/pipam-web/ca.crt /run/tofu"))
        self.run(f"init -plugin-dir={TOFU / 'plugins'}")

    def run(self, words: str) -> str:
        variables = (
            f"PIPAM_TOKEN='{USER}={SECRET}' TF_VAR_url=https://{self.host.address}:8053 "
            "TF_VAR_names='[\"db\"]'"
        )
        return self.host.run(f"cd /run/tofu && {variables} {TOFU / 'bin/tofu'} {words} -no-color")


def fill(host, label: str, number: int) -> None:
    for command in (
        f"address add 10.0.5.{number} --name {label} --note 'made at {label}'",
        f"record add {label}-mail.{DOMAIN} MX '10 {label}.{DOMAIN}.'",
        f"zone add {label}.example.org",
        f"record add www.{label}.example.org TXT {label}",
        f"address claim lan --key {label} --address 10.0.5.{number + 1}",
        f"address confirm lan --key {label}",
        f"guest set 101 --alias {label}-app",
    ):
        host.run(f"pipamctl {command}")


def exports(host) -> set[str]:
    """Entries, records, claims and aliases, a line each."""
    records = json.loads(host.ctl("record", "list", "--json"))["records"]
    claims = json.loads(host.ctl("address", "list", "--json"))["claims"]
    zone = host.ctl("zone", "export", DOMAIN).splitlines()
    return {
        *host.ctl("address", "export").splitlines(),
        *(f"{one['name']} {one['type']} {one['data']}" for one in records if one["type"] != "SOA"),
        *(f"{one['address']} {one['key']}".replace("shop:", "") for one in claims),
        *(line.split()[0] for line in zone if "-app" in line),
    }


@case(hosts=1, bare=True, slow=True, old=True)
def two_installations_are_upgraded_and_joined(lab: Lab) -> None:
    shop = Installation(lab, "shop")
    shop.domain = DOMAIN
    hosts = [lab.leader, shop.host]
    for host in hosts:
        host.install(lab.old)
    lab.start()
    lab.set_up()
    shop.start()
    shop.host.run(f"{SETUP} --web")
    for place, host, first in ((lab.proxmox, lab.leader, 50), (shop, shop.host, 70)):
        ranges = f"10.0.5.{first}-10.0.5.{first + 9}"
        place.configure({"network": {"lan": LAN | {"ranges": ranges}}})
        wait("the network", lambda host=host: "lan" in host.ctl("network", "list"))
    fill(lab.leader, "nas", 20)
    fill(shop.host, "till", 30)
    project = Project(shop, shop.host)
    wait("a claim by OpenTofu", lambda: project.run("apply -auto-approve"))
    ours, theirs = exports(lab.leader), exports(shop.host)
    # The preview announces these two names.
    renamed = {re.sub(r"^pve1\.", "pve1-shop.", line) for line in theirs}
    before = ours | {line.replace("web1.", "web1-shop.") for line in renamed}
    upgrade(hosts, lab)
    token = wait("home has level 9", lambda: shop.invitation(lab.leader))
    wait("shop has it", lambda: shop.host.run(f"pipamctl site join {token} --dry-run"))
    print(shop.host.type("pipamctl site join -", paste=token))
    for host in hosts:
        becomes("nothing is lost", lambda host=host: before - exports(host), set())
    wait("no change", lambda: "No changes" in project.run("plan -detailed-exitcode"))

    shop.configure({"network": {"lan": LAN | {"ranges": "10.0.5.50-10.0.5.59"}}})
    wait("shop is ready", lambda: shop.host.run("pipamctl site set-home shop --dry-run"))
    lab.leader.type("pipamctl site set-home shop")
    print(shop.host.type("pipamctl site remove office"))
    lab.leader.run(f"systemctl crash {UNITS}")
    # Office's guest, host and claim have gone with it, and the zones name another server.
    lost = (ours | renamed) - exports(shop.host)
    assert lost == {line for line in ours if re.search(r"10\.0\.5\.21|nas-app|web1|pve1", line)} | {
        line for line in renamed if " NS " in line
    }, lost
    assert "No changes" in project.run("plan -detailed-exitcode")


@case(hosts=1, bare=True, slow=True)
def scripts_that_claim_go_on_working(lab: Lab) -> None:
    """Each side has one network called lan, which is its default."""
    lab.start()
    lab.set_up()
    shop = Installation(lab, "shop")
    shop.start()
    office = lab.leader
    for host, number in ((office, 5), (shop.host, 6)):
        net = f"10.0.{number}"
        options = f"--range {net}.50-{net}.59 --bridge vmbr{number}"
        host.run(f"pipamctl network add lan {net}.0/24 {options}")

    def claim(host, words: str, part: str = "address") -> str:
        return host.run(f"pipamctl address claim {words} --print {part}").strip()

    assert claim(shop.host, "lan --key db") == "10.0.6.50"
    shop.join(office)
    for host in (office, shop.host):
        assert {claim(host, "lan --key db"), claim(host, "--key db")} == {"10.0.6.50"}
    assert claim(office, "--key ours") == "10.0.5.50"
    assert claim(shop.host, "--key theirs") == "10.0.6.51"
    assert claim(office, "lan --key db --site office") == "10.0.5.51"
    # Neither a second release nor the next claim reaches the other site's claim with that key.
    for _ in range(2):
        shop.host.run("pipamctl address release lan --key db")
    assert "has one in 10.0.6.0/24" in office.run("pipamctl address release lan --key theirs")
    assert claim(shop.host, "lan --key db --routing-domain global") == "10.0.6.50"
    assert "10.0.5.51" in office.ctl("address", "list")
    office.run("pipamctl network set lan-shop --prefix 10.0.6.0/23")
    assert claim(shop.host, "lan --key db", "cidr") == "10.0.6.50/23"
    # The former name of a removed network does not come to mean office's, and undo restores it.
    office.run("pipamctl network remove lan-shop")
    becomes("shop knows", lambda: "lan-shop" in shop.host.ctl("network", "list"), False)
    shop.host.run("pipamctl address claim lan --key new", refused="which was removed")
    office.type("pipamctl undo")
    wait("the network is back", lambda: claim(shop.host, "lan --key new") == "10.0.6.52")

    shop.configure({"mapping": {shop.domain: None, DOMAIN: {"networks": [NETWORK]}}})
    wait("shop is ready", lambda: shop.host.run("pipamctl site set-home shop --dry-run"))
    shop.host.type("pipamctl site set-home shop")
    shop.host.type("pipamctl site remove office")
    office.run(f"systemctl crash {UNITS}")
    assert "bridge=vmbr6," in claim(shop.host, "lan --key later", "net0")
    alias = f"web1.{shop.domain}. CNAME web1.{DOMAIN}."
    wait("the former name follows its guest", lambda: alias in exports(shop.host))


@case(hosts=1, bare=True, slow=True)
def a_shared_name_passes_to_the_guests_of_the_new_home(lab: Lab) -> None:
    lab.start()
    lab.set_up()
    shop = Installation(lab, "shop")
    shop.domain = DOMAIN
    shop.start()
    name = f"workers.{DOMAIN}"
    theirs = wait("shop's guest", lambda: shop.host.dns.resolve(f"web1.{DOMAIN}"))
    network = f'{{ cidr = "{NETWORK}", service_record = "workers" }}'
    text = f'[mapping."{DOMAIN}"]\nnetworks = [{network}]\n'
    lab.proxmox.settings.write_text(text)
    wait("the name at office", lambda: lab.leader.dns.resolve(name))
    shop.join(lab.leader)
    shop.settings.write_text(text)
    wait("shop is ready", lambda: shop.host.run("pipamctl site set-home shop --dry-run"))
    assert f"{name} is then for the guests of shop" in shop.host.type("pipamctl site set-home shop")
    for host in (lab.leader, shop.host):
        becomes("it leads to shop", lambda host=host: host.dns.resolve(name), theirs)
