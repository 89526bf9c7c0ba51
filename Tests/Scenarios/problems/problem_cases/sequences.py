"""Seeded sequences of an owner's commands, with a real PowerDNS and a real BIND as providers.

After each step, every guest's name and reverse name is right at each provider, or a problem names
the provider with that zone or name. Records made by hand never change. At the end the remedies are
followed, and all names have to be right.
"""

import json
import os
import random

import office_servers
from office_servers import COMPANY, GUESTS
from problem_cases.connecting import ADD, REMOVE, codes, saved, set_up_office
from problem_lab import case
from rig.errors import NotYet
from rig.waiting import becomes, check, wait

ZONES = ("example.net", "10.in-addr.arpa")
DOMAINS = (GUESTS, f"lab.{COMPANY}", "vm.example.net", "example.net")
SECOND_DOMAINS = (f"iot.{COMPANY}", "iot.example.net")
SECOND = "10.0.6.0/24"
BY_HAND = {f"mail.{COMPANY}": ["10.0.9.25"]}


class Owner:
    """Types commands, and knows which names guests have to have."""

    def __init__(self, lab, seed):
        set_up_office(lab)
        self.host, self.random = lab.leader, random.Random(seed)
        powerdns = office_servers.PowerDNS(lab, lab.hosts)
        for zone in ZONES:
            powerdns.create(zone)
        bind = office_servers.BIND(lab, names=COMPANY, zones=ZONES)
        self.servers = {"powerdns": powerdns.dns, "rfc2136": bind.dns}
        self.options = {
            "powerdns": f"--url {powerdns.URL} --secret-file {saved(self.host, powerdns.KEY, 'a')}",
            "rfc2136": f"--server {bind.ADDRESS} "
            f"--secret-file {saved(self.host, bind.keys['writer'], 'b')}",
        }
        self.connected, self.domain, self.second = set(), GUESTS, None
        lab.proxmox.add_container(self.host, 120, "lamp", "10.0.6.1")

    def names(self):
        second = {f"lamp.{self.second}": "10.0.6.1"} if self.second else {}
        return {f"web1.{self.domain}": "10.0.5.1"} | second

    def run(self, command):
        print(command, flush=True)
        self.host.run(command, status=(0, 2))

    def toggle_provider(self, name=None):
        name = name or self.random.choice(sorted(self.servers))
        self.connected ^= {name}
        if name in self.connected:
            self.run(f"{ADD} {name} --yes {self.options[name]}")
            return
        self.run(f"{REMOVE} {name} --delete-records --yes")
        for guest in self.names():
            check(f"{guest} is gone from {name}", self.servers[name].resolve(guest), [])

    def change_domain(self):
        self.domain = self.random.choice([one for one in DOMAINS if one != self.domain])
        flags = [f"--add-to-provider {name}" for name in self.servers if self.random.random() < 0.5]
        self.run(f"pipamctl setup --yes --domain {self.domain} {' '.join(flags)}")

    def change_network(self):
        verb = "set iot" if self.second else f"add iot {SECOND}"
        self.second = self.random.choice([d for d in (*SECOND_DOMAINS, None) if d != self.second])
        words = f"{verb} --domain {self.second}" if self.second else "remove iot"
        self.run(f"pipamctl network {words}")
        if "settings_waiting" in codes(self.host):
            self.run("pipamctl plan apply --provider settings")

    def wrong_names(self, provider):
        server = self.servers[provider]
        for name, address in self.names().items():
            if server.resolve(name) != [address]:
                yield name
            targets = [one.rstrip(".") for one in server.reverse(address)]
            # While the provider lacks the name, one of a former domain may stand for it.
            stands_in = server.resolve(name) != [address] and [
                server.resolve(one) for one in targets
            ] == [[address]]
            if targets != [name] and not stands_in:
                yield ".".join(reversed(address.split("."))) + ".in-addr.arpa"

    def is_accounted_for(self):
        problems = self.host.problems()
        assert "provider_drift" not in [one["code"] for one in problems], problems
        listed = self.host.get("/v1/conflicts")["conflicts"]
        gaps = [(one["provider"], one["name"]) for one in listed] + [
            tuple(one["about"].split())
            for one in problems
            if one["code"] != "provider_zone_left" and len(one["about"].split()) == 2
        ]
        for provider in self.connected:
            for name in self.wrong_names(provider):
                if not any(at == provider and f".{name}.".endswith(f".{gap}") for at, gap in gaps):
                    raise NotYet(f"{name} is wrong at {provider}: {json.dumps(problems)}")
        return True

    def verify(self):
        for name, address in self.names().items():
            becomes(name, lambda name=name: self.host.dns.resolve(name), [address])
        wait("every name is right, or reported", self.is_accounted_for)
        for name, server in self.servers.items():
            check(f"made by hand at {name}", {one: server.resolve(one) for one in BY_HAND}, BY_HAND)

    def follow_remedies(self):
        zones = " ".join(f"--add-zone {one}" for one in (COMPANY, ZONES[0]))
        for name in sorted(self.connected):
            self.run(f"{ADD} {name} --yes {zones}")
            self.run(f"pipamctl plan apply --force --provider {name}")
            becomes(f"wrong at {name}", lambda name=name: list(self.wrong_names(name)), [])


def play(lab, seed, steps):
    owner = Owner(lab, seed)
    for name in owner.servers:
        owner.toggle_provider(name)
    moves = [owner.change_domain, owner.change_network] * 2 + [owner.toggle_provider]
    for _ in range(steps):
        owner.random.choice(moves)()
        owner.verify()
    owner.follow_remedies()


@case(bare=True, hosts=1)
def providers_follow_a_few_changes(lab):
    play(lab, 1, 5)


@case(bare=True, hosts=1, slow=True)
def providers_follow_many_changes(lab):
    first = os.environ.get("PIPAM_SEEDS", "").partition("-")[0]
    play(lab, int(first) if first.isdigit() else 2, 25)
