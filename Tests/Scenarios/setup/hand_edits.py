#!/usr/bin/env python3
"""`pipamctl setup` beside edits by hand and the operator's own records. Needs root."""

import host_lab
from home_lab import DOMAIN
from installed_home import installed_home
from rig.commands import said
from rig.waiting import becomes, check, wait

FILE = "/etc/pve/pipam/cluster.toml"
ADDRESS = "10.0.5.12"


def setup(home, options: str, *, says: str, never: str = "set up already", status: int = 0) -> None:
    text = " ".join(said(home.host.shell(f"pipamctl setup {options}", status=status)).split())
    check(f"setup {options}", (says in text and never not in text) or text, True)


def resolves(home, name: str, address: str = ADDRESS) -> None:
    becomes(name, lambda: home.dns.resolve(name)[-1:], [address])


def a_typo_keeps_waiting(home) -> None:
    home.host.run(f"""sed -i '1i skip_cidrs = ["10.0.5.240/8"]' {FILE}""")
    setup(home, "--dry-run", says=f"films.{DOMAIN}")
    for options in ("--yes", "--yes --domain one.example"):
        setup(home, options, says="does not approve", never="work until", status=2)
        resolves(home, f"films.{DOMAIN}")


def a_repetition_finishes_beside_a_harmless_edit(home) -> None:
    home.host.run(f"sed -i s,240/8,240/28, {FILE}")
    wait("the corrected file", lambda: "films.one.example" in home.type("pipamctl plan show"))
    # The leader then no longer proposes this file by itself.
    home.type("pipamctl config withdraw")
    setup(home, f"--yes --domain one.example --wait {2**64 - 1}", says="work until")
    for domain in (DOMAIN, "one.example"):
        resolves(home, f"films.{domain}")
        resolves(home, f"printer.{domain}", "10.0.5.30")


def own_records_stay(home) -> None:
    home.type("pipamctl record add '*.apps.one.example' A 10.0.5.80")
    for option in ("--dry-run", "--yes"):
        setup(home, f"--domain {DOMAIN} {option}", says="*.apps.one.example A", never="work until")
    check("the earlier redirection is gone", home.dns.resolve(f"films.{DOMAIN}"), [ADDRESS])
    resolves(home, f"printer.{DOMAIN}", "10.0.5.30")
    resolves(home, "git.apps.one.example", "10.0.5.80")
    home.type(f"pipamctl record add {DOMAIN} A 10.0.5.81")
    setup(home, "--domain two.example --yes", says="until you remove it", never="work until")
    resolves(home, f"films.{DOMAIN}")
    resolves(home, DOMAIN, "10.0.5.81")
    check("no zone takes records along a month later", ending_zones(home), [])


def ending_zones(home) -> list[str]:
    return [zone["name"] for zone in home.host.ask("zone", "list")["zones"] if "until" in zone]


def main() -> None:
    host_lab.enter()
    with installed_home(1) as home:
        home.lab.proxmox.add_container(home.host, 201, "films", ADDRESS)
        home.set_up("10.0.5.0/24")
        home.type("pipamctl address add 10.0.5.30 --name printer")
        a_typo_keeps_waiting(home)
        a_repetition_finishes_beside_a_harmless_edit(home)
        check("the redirection ends by itself", ending_zones(home), [f"{DOMAIN}."])
        own_records_stay(home)


if __name__ == "__main__":
    main()
