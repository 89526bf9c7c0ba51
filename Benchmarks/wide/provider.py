"""An agent that writes to a real PowerDNS: first one without reverse zones, then one with them.

Other providers are only tried, with --dry-run: a real BIND, and the fakes of NetBox and phpIPAM.
"""

import json
import time

import fill
import page_lab
import proxmox
import servers
from meter import wait_until_idle
from rig.name_server import NameServer
from rig.waiting import wait
from routes import post
from sites import Site
from steps import DONE, Command, Recipe, Step, prepare, work

SECTION = """\
[dns.powerdns]
url = "{url}"
api_key = "{key}"
zones = ["lab.example", "big.example", "10.in-addr.arpa"]
delay = 0
auto_approve = true
"""
# Longer than any pause between two writes of one plan.
CALM_SECONDS = 1


def calm(site: Site) -> None:
    wait_until_idle([*site.agents(), site.values["powerdns"].pid], CALM_SECONDS)


def start_powerdns(site: Site) -> None:
    server = site.values["powerdns"] = servers.PowerDNS(site)
    server.create("lab.example")
    server.create("big.example")


def connect(site: Site) -> None:
    server = site.values["powerdns"]
    site.main.reload(site.main.configuration.read_text() + SECTION.format(**vars(server)))
    some = range(0, site.size, 100)
    records = {f"h{n}.big.example": fill.address(fill.RECORDS, n) for n in some}
    fill.wait_for_names(site.main, records | fill.guest_names(some), server.port)
    calm(site)


def has_reverse_names(site: Site) -> None:
    server = NameServer("127.0.0.1", site.values["powerdns"].port)
    wait("a PTR record at PowerDNS", lambda: server.reverse(proxmox.address(site.size - 1)))
    calm(site)


def rest(site: Site) -> None:
    time.sleep(site.values["rest"])


def is_renamed(site: Site) -> None:
    wanted = {f"new{site.values['n']}.lab.example": proxmox.address(3)}
    server = site.values["powerdns"]
    fill.wait_for_names(site.main, wanted, server.port)
    wait_until_idle([*site.agents(), server.pid], 0.1)


def start_bind(site: Site) -> None:
    zone = servers.ZoneFile("lab.example.", fill.zone_file("lab.example", 0))
    server = servers.BIND(site.folder, [zone])
    site.cleanup.callback(server.stop)
    server.start()
    site.values["place"] = f"127.0.0.1:{server.port}"
    site.write("secret", servers.KEY_SECRET)


def start_ipam(script: str, *words: str) -> Step:
    def start(site: Site) -> None:
        site.values["place"] = site.serve(page_lab.HERE / script, *words).facts["url"]
        site.write("secret", "a" * 40)

    return prepare(start)


def write_netbox_settings(site: Site) -> None:
    section = f'[ipam.netbox]\nurl = "{site.values["place"]}"\ntoken = "{"a" * 40}"\n'
    site.write("netbox.toml", site.main.configuration.read_text() + section)


def write_pasted_secret(site: Site) -> None:
    site.write("pasted", json.dumps({"name": "netbox-token", "octets": list(b"a" * 40)}))


def trial(provider: str, option: str) -> Command:
    line = f"pipamctl provider add {provider} --dry-run"
    return Command(
        f"{line} {option} {{place}} --secret-file {{folder}}/secret",
        label=line.removeprefix("pipamctl "),
    )


def stage(name: str) -> list[Recipe]:
    """What is timed both without and with reverse zones."""
    rename = "pipamctl guest set 1003 --name new{n}"
    return [
        Recipe(work(f"at rest, PowerDNS {name}", rest), together=True),
        # The first change after much work also brings a snapshot.
        Recipe(Command(rename, until=is_renamed, is_timed=False), needed=True, once=True),
        Recipe(Command(rename, label=f"one rename, PowerDNS {name}", until=is_renamed)),
        Recipe(Command("pipamctl address claim pool --key new{n}", label=f"a claim, {name}")),
        Recipe(Command("pipamctl conflicts", label=f"conflicts, {name}")),
    ]


RECIPES = [
    Recipe(
        prepare(start_powerdns),
        work("all names go to PowerDNS", connect),
        needed=True,
        together=True,
    ),
    *stage("without reverse zones"),
    Recipe(
        prepare(lambda site: site.values["powerdns"].create("10.in-addr.arpa")),
        Command(
            "pipam reconcile",
            label="pipam reconcile, which writes all PTR records",
            status=DONE,
            until=has_reverse_names,
        ),
        needed=True,
        together=True,
    ),
    *stage("with reverse zones"),
    Recipe("pipamctl provider list"),
    Recipe("pipamctl plan show"),
    Recipe("pipamctl plan apply"),
    Recipe("pipamctl adopt lab.example"),
    Recipe("pipamctl publish pause", "pipamctl publish resume"),
    Recipe(Command("pipam health", label="pipam health, with PowerDNS")),
    Recipe("pipam clean --dry-run"),
    Recipe("GET /v1/providers"),
    Recipe("GET /v1/plan"),
    Recipe(post("plan/apply", force=False)),
    Recipe(post("adopt", zone="lab.example")),
    Recipe(post("publishing/pause"), post("publishing/resume")),
    Recipe(post("reconcile", dry_run=False)),
    Recipe(post("clean", dry_run=True)),
    Recipe("pipamctl provider add powerdns --yes", once=True),
    Recipe("pipamctl provider remove powerdns --keep-records --yes", needed=True),
    Recipe(prepare(start_bind), trial("rfc2136", "--server"), once=True),
    Recipe(
        start_ipam("netbox.py"),
        prepare(write_netbox_settings),
        "pipam setup netbox --yes --config {folder}/netbox.toml",
        trial("netbox", "--url"),
        once=True,
    ),
    Recipe(start_ipam("phpipam.py", "--code", "a" * 40), trial("phpipam", "--url"), once=True),
    Recipe(prepare(write_pasted_secret), "pipam try-provider secret < {folder}/pasted"),
]
