#!/usr/bin/env python3
"""From `pipamctl setup` to `getent hosts web1` on a laptop, through dnsmasq, Unbound, BIND and
systemd-resolved, with only what pipam prints. Then the resolvers break, and the watch reports it.
All other names stay as they were, also while the host is off. Needs root.

    laptop_names.py check|watch|others
"""

import contextlib
import itertools
import json
import re
import sys

import host_lab
from home_resolvers import (
    BIND,
    NAS,
    PARENT,
    PROXY,
    PUBLIC,
    SPARE,
    UPSTREAM,
    Dnsmasq,
    Laptop,
    Resolver,
    Unbound,
    Upstream,
    noted,
)
from installed_home import installed_lab
from problem_hosts import ROOT, write
from problem_lab import NETWORK, Lab
from rig.commands import ANY_STATUS
from rig.errors import NotYet
from rig.name_server import NameServer
from rig.waiting import check, wait

ZONE, WEB1 = f"vm.{PARENT}", "10.0.5.1"


class Home:
    def __init__(self, lab: Lab):
        self.lab, self.host, self.seconds = lab, lab.leader, 0
        self.host.use_clock()
        lab.start()
        self.host.run(f"pipamctl setup --yes --domain {ZONE} --network {NETWORK} --no-web")
        self.resolvers = [kind(lab.new_host(kind.kind)) for kind in (Dnsmasq, Unbound, BIND)]
        self.dnsmasq, self.unbound, _ = self.resolvers
        self.laptop = Laptop(lab.new_host("laptop"))
        self.upstreams = [Upstream(address, lab.directory) for address in (UPSTREAM, SPARE)]
        self.numbers = itertools.count(1)

    @contextlib.contextmanager
    def host_off(self):
        self.lab.network.deafen(self.host.node, [one.node for one in self.lab.machines[1:]])
        yield
        self.lab.network.heal()

    def other_names(self, database: str = "hosts") -> dict:
        """What the laptop gets for names that are not pipam's, and which upstreams were asked.
        The number keeps caches out."""
        number = next(self.numbers)
        own = ("nas", "nas.lan", f"tv.{PARENT}")
        found = {name: self.laptop.finds(name, database) for name in own}
        for what, name, query in (
            ("public", f"www{number}.public.example", None),
            ("mistyped", f"www{number}.pubilc.example", None),
            ("reverse", f"10.9.9.{number}", f"{number}.9.9.10.in-addr.arpa"),
        ):
            found[what] = self.laptop.finds(name, "hosts" if query else database)
            asked = [one.address for one in self.upstreams if one.was_asked(query or name)]
            found[f"{what} goes to"] = asked
        return found

    def await_guest(self, name: str = f"web1.{ZONE}") -> None:
        wait(f"the laptop finds {name}", lambda: self.laptop.finds(name) == WEB1)

    def recipe(self, kind: str) -> str:
        return self.host.run(f"pipamctl resolver {kind}")

    def paste(self) -> None:
        for resolver in self.resolvers:
            resolver.start(self.recipe(resolver.kind))

    def expect(self, what: str, resolver: Resolver, status: int, words: str) -> str:
        done = self.host.shell(
            f"pipamctl resolver check web1 --server {resolver.address}", status=ANY_STATUS
        )
        found = (done.returncode, words in " ".join(done.stdout.split()) or done.stdout)
        check(f"{resolver.kind}: {what}", found, (status, True))
        return done.stdout

    def await_notices(self, what: str, count: int, words: str = "") -> None:
        """Lets time pass until so many resolvers are reported."""

        def look() -> bool:
            status = self.host.get("/v1/status")
            if all(one.get("checked_at", 0) > status["time"] - 60 for one in status["resolvers"]):
                self.seconds += 300
                self.lab.proxmox.api.seconds_ahead = self.seconds
                self.host.set_clock(self.seconds)
            notices = [one for one in status["notices"] if one["code"] == "resolver_failing"]
            text = self.host.run("pipamctl status")
            if "failing:" in text and "Nothing needs" in text:
                sys.exit(text)
            if [words in one["message"] for one in notices] != [True] * count:
                raise NotYet(notices, status["resolvers"])
            return True

        wait(what, look, 180)
        print(what, flush=True)


def short_names(home: Home) -> None:
    for resolver in home.resolvers:
        resolver.start()
        text = home.expect("the parent's wildcard is found", resolver, 2, "a wildcard answers")
        check("no reverse zone is asked for", "arpa" in text.partition("To do")[2], False)
        resolver.start(recipe := home.recipe(resolver.kind))
        home.expect("the recipe passes", resolver, 0, f"resolver watch {resolver.address}")
        home.laptop.use(resolver.address, noted(recipe, "search "))
        check("the laptop finds web1", home.laptop.finds("web1"), WEB1)
    recipe = home.recipe("dnsmasq")
    home.dnsmasq.start(f"{recipe}dhcp-range=10.77.0.100,10.77.0.110\n{noted(recipe, 'dhcp-')}")
    home.laptop.lease()
    check("with the search list of a lease", home.laptop.finds("web1"), WEB1)


BEFORE = {
    "nas": NAS,
    "nas.lan": NAS,
    f"tv.{PARENT}": PROXY,
    "public": PUBLIC,
    "public goes to": [UPSTREAM],
    "mistyped": "",
    "mistyped goes to": [UPSTREAM],
    "reverse": "",
    "reverse goes to": [],
}


def compare_stages(home: Home, kind: str, paste, cost_while_off: dict) -> None:
    """`paste` gives the resolver a recipe in place of the one before."""
    paste("")
    check(f"{kind}: before pipam", home.other_names(), BEFORE)
    for stage, options in (("with the recipe", ""), ("pasted again", "--guests-only all")):
        paste(home.recipe(f"{kind} {options}"))
        home.await_guest()
        check(f"{kind}: {stage}", home.other_names(), BEFORE)
    home.await_guest(WEB1)
    with home.host_off():
        home.laptop.finds(f"new.{ZONE}")
        check(f"{kind}: the host is off", home.other_names(), BEFORE | cost_while_off)
    home.host.run(f"pipamctl record add {kind}.{ZONE} A {WEB1}")
    home.await_guest(f"{kind}.{ZONE}")
    check(f"{kind}: the host is back", home.other_names(), BEFORE)
    paste("")
    check(f"{kind}: taken out", home.other_names(), BEFORE)
    check("the wildcard has the guest's name again", home.laptop.finds(f"web1.{ZONE}"), PROXY)


def other_names_at_resolvers(home: Home) -> None:
    for resolver in home.resolvers:
        resolver.has_upstream = True
        home.laptop.use(resolver.address, "search lan")
        compare_stages(home, resolver.kind, resolver.start, {})
        resolver.start(recipe := home.recipe(resolver.kind))
        home.laptop.use(resolver.address, noted(recipe, "search "))
        home.await_guest("web1")
        check("with the search list", home.other_names(), BEFORE)
        with home.host_off():
            found = home.other_names("ahosts")
        check("it costs only what the recipe says", found | {"mistyped": ""}, BEFORE)


def other_names_at_resolved(home: Home) -> None:
    laptop, router, recipe = home.laptop, home.dnsmasq, home.recipe("systemd-resolved")
    router.start()
    cost = {"mistyped": "hangs", "reverse": "hangs"}
    compare_stages(
        home, "systemd-resolved", lambda text: laptop.start_resolved(text, router.address), cost
    )
    check("the recipe names that cost", "does not exist then hangs" in prose(recipe), True)
    laptop.start_resolved(recipe.replace(f"=~{ZONE}", f"={ZONE}"), router.address)
    home.await_guest("web1")
    with home.host_off():
        check("searching pipam's domain first costs what it says", laptop.finds("nas"), "hangs")
    # The other way to short names is for a domain that no wildcard covers.
    router.start(f"local=/{ZONE}/")
    search = noted(recipe, "nmcli").split()[-1].replace(",", " ")
    laptop.start_resolved(recipe, router.address, search)
    home.await_guest("web1")
    with home.host_off():
        check("the connection's search list keeps the NAS", laptop.finds("nas", "ahosts"), NAS)


def prose(recipe: str) -> str:
    return recipe.replace("\n# ", " ")


def rate_limit(home: Home) -> None:
    """setup asks for all guests, at a resolver that drops queries as AdGuard Home does."""
    host, resolver = home.host, home.dnsmasq
    resolver.start()
    for number in range(110, 140):
        home.lab.proxmox.add_container(host, number, f"app{number}", f"10.0.5.{number}")
    wait("the guests", lambda: host.dns.resolve(f"app139.{ZONE}"))
    write(host.path("/etc/resolv.conf"), f"nameserver {resolver.address}\n")
    rule = "udp dport 53 limit rate over 20/second burst 20 packets counter drop"
    resolver.machine.run(f"nft add rule inet faults input {rule}")
    said = host.run(f"pipamctl setup --domain pve.{PARENT} --dry-run 2>&1")
    check("setup finds only the wildcard", "a wildcard of yours" in said or said, True)
    check("it says to paste again", "resolver needs its configuration again" in said, True)
    rules = resolver.machine.run("nft list ruleset")
    check("no query is dropped", "counter packets 0 " in rules or rules, True)
    for address, status in ((WEB1, 2), ("10.77.0.53", 1)):
        done = host.shell(f"pipamctl resolver check {address}", status=ANY_STATUS)
        told = [part in done.stderr for part in (f"({resolver.address})", f"--server {address}")]
        check("an address is still a guest", (done.returncode, told), (status, [True, True]))


def mac(home: Home) -> None:
    machine = home.laptop.machine
    write(machine.path("/run/pasted"), 'sudo() { "$@"; }\n' + (recipe := home.recipe("macos")))
    said = machine.run("cd /run && setsid --wait zsh -f -i < pasted 2>&1")
    check("zsh has no complaint", re.findall("sh: .*", said), [])
    content = f"nameserver {home.host.address}\nport 53\n"
    check("the Mac has its file", machine.run(f"cat /etc/resolver/{ZONE}"), content)
    machine.run(noted(recipe, "sudo rm").removeprefix("sudo "))
    check("it is taken out", machine.run("ls /etc/resolver"), "")


def false_passes(home: Home) -> None:
    dnsmasq, recipe = home.dnsmasq, home.recipe("dnsmasq")
    lease = f"host-record=web1.{ZONE},{WEB1}\n"
    dnsmasq.start(f"{lease}local=/{ZONE}/")
    home.expect("a lease is no forwarding", dnsmasq, 2, "only from a lease")
    home.unbound.start(
        home.recipe("opnsense")
        + f"forward-zone:\n name: {ZONE}\n forward-addr: {dnsmasq.address}\n"
    )
    home.expect("OPNsense's own domain", home.unbound, 2, f"setup --domain pve.{ZONE}")
    dnsmasq.start(lease + recipe.replace("rebind-domain-ok", "#"))
    home.expect("a lease does not hide the protection", dnsmasq, 2, "rebinding protection")
    dnsmasq.start(f"{recipe}{lease}host-record=web1.{ZONE},10.0.5.99")
    home.expect("a wrong address beside the right one", dnsmasq, 2, "remove its own record")
    dnsmasq.start(f"{recipe}address=/{ZONE}/{WEB1}")
    home.expect("a wildcard with the right address", dnsmasq, 2, "remove its wildcard")


def own_wildcards(home: Home) -> None:
    home.host.run(noted(home.recipe("unbound"), "pipamctl record").replace("PROXY-ADDRESS", PROXY))
    check("Unbound's warning is gone", "record add" in home.recipe("unbound"), False)
    for what in ("a wildcard in pipam", "one that leads outside"):
        home.paste()
        for resolver in home.resolvers:
            home.expect(what, resolver, 0, "All servers know")
        check("no-negcache", "no-negcache" in home.recipe("dnsmasq"), "outside" in what)
        home.host.run(f"pipamctl record remove '*.{ZONE}'")
        said = home.host.run(f"pipamctl record add '*.{ZONE}' CNAME shop.example.net. 2>&1")
    check("record add asks for the recipe", "configuration again" in " ".join(said.split()), True)


def firewall(home: Home) -> None:
    host, resolver = home.host, home.dnsmasq
    rules = "[OPTIONS]\nenable: 1\n[RULES]\nIN ACCEPT -source 10.77.0.5\n"
    write(host.path("/etc/pve/firewall/cluster.fw"), rules)
    host.run("nft add rule inet faults input ip saddr 10.77.0.2 udp dport 53 drop")
    host.run(f"pipamctl resolver watch {resolver.address}")
    wait("status names it", lambda: "not to the watched resolver" in str(host.problems()))
    text = home.expect("it is shut out", resolver, 2, "firewall does not let it")
    host.run(re.search("pvesh .*", text)[0])
    wait("the remedy ends it", lambda: "not to the watched resolver" not in str(host.problems()))


def pi_hole(home: Home) -> None:
    machine, own = home.dnsmasq.machine, ["address=/shop.example/10.0.5.9", 'txt-record=a,"b c"']
    own.append(f"rebind-domain-ok=/{ZONE}/plex.direct/")
    settings = {
        "dns.domain.name": ZONE,
        "dns.domain.local": True,
        "misc.dnsmasq_lines": [*own, f"server=/{ZONE}/10.77.0.77#53"],
        "reloads": 1,
    }
    write(machine.path("/run/pihole.json"), json.dumps(settings))
    program = (ROOT / "Tests/Servers/pihole_config.py").read_text()
    write(machine.path("/run/host/pihole-FTL"), program, 0o755)
    write(machine.path("/run/recipe"), home.recipe("pi-hole"))
    machine.run("sh /run/recipe")
    settings = json.loads(machine.path("/run/pihole.json").read_text())
    check("a write that Pi-hole loses is repeated", settings["dns.domain.local"], False)
    ours = [f"server=/{ZONE}/{home.host.address}#53", f"rebind-domain-ok=/{ZONE}/"]
    check("the owner's lines stay", settings["misc.dnsmasq_lines"], own + ours)
    shown = home.host.type("pipamctl resolver pihole").splitlines()
    check("a terminal gets the lines alone", [one for one in shown if one[:1] not in "#"], ours)


def late_vpn(home: Home) -> None:
    host, vpn = home.host, "100.64.0.1"
    home.lab.reconfigure({"nameserver": {"listen": [vpn, host.address]}}, [host])
    wait("the LAN is answered", lambda: host.dns.resolve(f"web1.{ZONE}") == [WEB1])
    check("the missing address is reported", vpn in str(host.problems()), True)
    listening = f"ss -Hlne src {host.address}:53 | grep -o 'ino:[0-9]*' | sort"
    sockets = host.run(listening)
    host.ip(f"address add {vpn}/32 dev lo")
    at_vpn = NameServer(vpn, namespace=host.namespace)
    wait("the VPN is answered", lambda: at_vpn.resolve(f"web1.{ZONE}") == [WEB1])
    check("the LAN's listener was left alone", host.run(listening) or None, sockets)


def watching(home: Home) -> None:
    host = home.host
    check("the next step", "Next step" in host.run("pipamctl status --exit-code"), True)
    home.paste()
    for resolver in home.resolvers:
        text = home.expect("the recipe passes", resolver, 0, "All servers know")
        host.run(re.search("pipamctl resolver watch .*", text)[0])
    wait("all pass", lambda: host.run("pipamctl status").count(f"answers for {ZONE}") == 3)
    check("the step is done", "Nothing needs to be done" in host.run("pipamctl status"), True)
    host.run(f"pipamctl zone add own.{PARENT}")
    wait("a new zone is checked", lambda: "not forwarded: own." in host.run("pipamctl status"))
    for resolver in home.resolvers:
        resolver.start()
    host.run("systemctl restart pipam")
    home.await_notices("reinstalled resolvers are reported", 3, f"names in {ZONE} fail")
    wait("health passes", lambda: host.run("pipam health"))
    home.paste()
    home.await_notices("the recipes end that", 0)


def new_domain(home: Home) -> None:
    home.host.run(f"pipamctl setup --yes --domain pve.{PARENT}")
    home.await_notices("a new domain is reported", 3, f"names in pve.{PARENT} fail")
    home.paste()
    home.await_notices("the recipes end that", 0)


def new_address(home: Home) -> None:
    home.host.ip("address add 10.77.0.99/24 dev vmbr0")
    home.host.run("pipamctl setup --yes --listen 10.77.0.99")
    home.await_notices("a new address is reported", 3, "old address")
    home.paste()
    home.await_notices("the recipes end that", 0)
    home.laptop.use(home.unbound.address, noted(home.recipe("unbound"), "search "))
    check("the laptop finds web1 again", home.laptop.finds("web1"), WEB1)


STEPS = {
    "check": (short_names, false_passes, pi_hole, mac, own_wildcards, firewall, late_vpn),
    "watch": (watching, new_domain, new_address),
    "others": (other_names_at_resolvers, other_names_at_resolved, rate_limit),
}

if __name__ == "__main__":
    host_lab.enter()
    with installed_lab() as installed:
        owners = Home(installed)
        for step in STEPS[sys.argv[1]]:
            step(owners)
