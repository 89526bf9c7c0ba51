#!/usr/bin/env python3
"""`network set --domain` and `setup --domain` take turns on a host that setup has set up. Needs
root."""

import host_lab
from home_lab import DOMAIN
from installed_home import installed_home
from rig.commands import said
from rig.waiting import check, wait


def take_turns(home) -> None:
    def is_named(name: str, address: str) -> None:
        wait(name, lambda: home.dns.resolve(name) == [address])

    def waits(command: str) -> None:
        check(f"{command} waits", "plan apply" in said(home.host.shell(command, status=2)), True)

    home.lab.proxmox.add_container(home.host, 201, "films", "10.0.5.12")
    home.lab.proxmox.add_container(home.host, 202, "hub", "10.0.6.12")
    home.set_up("10.0.5.0/24")
    home.type("pipamctl address add 10.0.5.30 --name printer")
    home.type(f"pipamctl record add www.{DOMAIN} A 192.0.2.1")
    waits("pipamctl network set 10.0.5.0/24 --name lan --domain own.example")
    is_named(f"films.{DOMAIN}", "10.0.5.12")
    home.type("pipamctl plan apply")
    is_named("films.own.example", "10.0.5.12")
    is_named("printer.own.example", "10.0.5.30")
    check("an own record stays in the old domain", home.dns.resolve(f"www.{DOMAIN}"), ["192.0.2.1"])

    home.type(f"pipamctl network add iot 10.0.6.0/24 --domain {DOMAIN}")
    text = home.type("pipamctl setup --yes --domain new.example")
    kept = f"keep their own domain: lan (10.0.5.0/24): own.example iot (10.0.6.0/24): {DOMAIN}"
    check("setup names the networks that do not follow", kept in text or text, True)
    is_named("films.own.example", "10.0.5.12")
    is_named(f"hub.{DOMAIN}", "10.0.6.12")

    waits("pipamctl network set lan --domain none")
    home.type("pipamctl plan apply")
    is_named("films.new.example", "10.0.5.12")
    check("the entry follows too", home.dns.reverse("10.0.5.30"), ["printer.new.example."])


if __name__ == "__main__":
    host_lab.enter()
    with installed_home(1) as installed:
        take_turns(installed)
