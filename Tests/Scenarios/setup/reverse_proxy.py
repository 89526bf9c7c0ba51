#!/usr/bin/env python3
"""A home with dnsmasq and nginx gets pipam by the lines of reverse-proxy.md. Needs root."""

import re
import signal

import host_lab
from home_lab import Guest
from home_network import GATEWAY, Stack
from installed_home import InstalledHome, installed_home
from problem_hosts import ROOT, write
from rig.name_server import NameServer
from rig.waiting import check, wait

MANUAL = (ROOT / "docs/integrations/reverse-proxy.md").read_text()
HOST, PROXY, SITE = "192.168.1.2", "192.168.1.80", "203.0.113.7"
PLACE = f"--network 192.168.1.0/24 --listen {HOST} --no-web"


def printed(start: str) -> str:
    """The block of the manual that begins so."""
    return re.search(rf"(?s)\n    ({re.escape(start)}.*?)\n\n", MANUAL)[1]


class Services:
    """The guest `films` behind the guest `proxy`, and the router's dnsmasq."""

    def __init__(self, home: InstalledHome):
        self.home, self.router = home, home.routers[0]
        host_lab.ip(f"address add {HOST}/24 dev vmbr0")
        write(home.host.path("/etc/resolv.conf"), f"nameserver {GATEWAY}\n")
        self.proxy = self.guest(101, "proxy", PROXY)
        self.films = self.guest(102, "films", "192.168.1.12")
        (self.films.directory / "index.html").write_text("the films")
        self.films.spawn("web", f"busybox httpd -f -p 8096 -h {self.films.directory}")

    def guest(self, vmid: int, name: str, address: str) -> Guest:
        guest = Guest(self.home, vmid, "lxc", ("ip=dhcp",), hostname=name).start()
        self.router.grant(guest, address)
        return guest

    def start_resolver(self, *lines: str) -> None:
        path = self.router.directory / "resolver.conf"
        path.write_text("\n".join(["no-resolv", "no-hosts", "local=/#/", *lines, ""]))
        self.router.spawn("resolver", f"dnsmasq --no-daemon --conf-file={path}")
        wait("dnsmasq answers", lambda: NameServer(GATEWAY).query("nothing.invalid"))

    def start_proxy(self, server: str) -> None:
        start_nginx(self.proxy, server)

    def fetch(self) -> str:
        """What the proxy answers; nothing if it takes too long (status 28)."""
        return self.home.host.run("curl -s -m 5 http://films.home.example/", status=(0, 28))

    def await_films(self, what: str) -> None:
        wait(what, lambda: self.fetch() == "the films")
        print(what, flush=True)

    def warning(self, command: str) -> str:
        return self.home.type(f"pipamctl {command} --dry-run 2>&1")


def nginx_settings(server: str) -> str:
    kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    return (
        "daemon off; master_process off; pid nginx.pid; events {}\nhttp { access_log off;\n"
        + "".join(f"{kind}_temp_path {kind};\n" for kind in kinds)
        + f"{server}\n}}\n"
    )


def start_nginx(stack: Stack, server: str) -> None:
    (stack.directory / "nginx.conf").write_text(nginx_settings(server))
    stack.spawn("web", f"nginx -e stderr -p {stack.directory} -c nginx.conf")


def has(what: str, text: str, *parts: str) -> None:
    check(what, all(part in text for part in parts) or text, True)


def moving_in(services: Services) -> None:
    home = services.home
    own = [
        printed("address="),
        f"host-record=www.home.example,{SITE}",
        "mx-host=home.example,mx.test",
    ]
    services.start_resolver(*own, "host-record=phone.leases.example,192.168.1.150")
    services.start_proxy("server { location / { proxy_pass http://192.168.1.12:8096; } }")
    services.await_films("the service works before setup")
    wait("films is known", lambda: "films" in home.type("pipamctl guest list"))
    lost = (f"www.home.example (now {SITE})", "mail for home.example", "*.home.example")
    text = services.warning(f"setup {PLACE} --domain home.example")
    has("setup lists what would change", text, *lost, f"films.home.example (now {PROXY}, then")
    has("leases", services.warning(f"setup {PLACE} --domain leases.example"), "seems to have names")
    check(
        "a free domain", "subdomain" in services.warning(f"setup {PLACE} --domain a.example"), False
    )
    text = home.host.type(f"pipamctl setup {PLACE}", {".internal]": "home.example"})
    has("Enter takes the subdomain", text, "[vm.home.example]", "a wildcard of yours")
    has("as the manual does", home.type(printed("pipamctl setup") + " --yes"), "set up already")
    services.start_resolver(*own, home.host.run("pipamctl resolver dnsmasq"))
    home.type("pipamctl resolver check")
    check("the service works after setup", services.fetch(), "the films")
    has("so does the web site", home.type("getent hosts www.home.example"), SITE)
    for edit in (
        "zone add",
        "network add a 10.9.0.0/24 --domain",
        "network set 192.168.1.0/24 --domain",
    ):
        text = home.type(f"pipamctl {edit} home.example --dry-run")
        has(f"{edit} warns", text, *lost)
    services.router.programs["resolver"].send_signal(signal.SIGSTOP)
    check("a silent resolver", "in use" in services.warning("zone add home.example"), False)
    services.router.programs["resolver"].send_signal(signal.SIGCONT)


def upstream_by_name(services: Services) -> None:
    home = services.home
    # The resolver keeps an address for its TTL.
    home.type("printf '[dns]\\nttl_guest = 2\\n' >> /etc/pve/pipam/cluster.toml")
    wait("the TTL", lambda: NameServer(HOST).query("films.vm.home.example").answer[0].ttl == 2)
    recipe = home.host.run("pipamctl resolver dnsmasq")
    home.type("systemctl stop pipam")
    services.start_resolver(printed("address="), recipe)
    services.start_proxy(printed("server {"))
    wait("nginx starts without pipam", lambda: services.proxy.run("ss -Hlt sport = 80"))
    check("the service waits for pipam", services.fetch() == "the films", False)
    home.type("systemctl start pipam")
    services.await_films("the proxy has started before pipam")
    services.router.grant(services.films, "192.168.1.13")
    check("the old address is gone", "192.168.1.12/" in services.films.run("ip address"), False)
    services.await_films("the service follows a new lease")


def wildcard_in_pipam(services: Services) -> None:
    home = services.home
    home.type("set -e\n" + printed("pipamctl zone add"))
    services.start_resolver(home.host.run("pipamctl resolver dnsmasq"))
    services.await_films("the wildcard works in pipam")
    home.type("pipamctl guest set proxy --alias wiki")
    services.proxy.stop()
    home.lab.proxmox.api.cts.remove(home.lab.proxmox.api.guest(101))
    home.host.files.remove(101)
    home.host.files.tell()
    wait("the proxy is gone", lambda: "destroyed" in home.type("pipamctl guest list"))
    text = home.type("pipamctl history")
    has("the history names its alias", text, "alias wiki destroyed")
    services.proxy = services.guest(103, "proxy", "192.168.1.81")
    services.start_proxy(printed("server {"))
    services.await_films("the wildcard outlasts a rebuild")


if __name__ == "__main__":
    host_lab.enter()
    with installed_home(1) as installed:
        running = Services(installed)
        for step in (moving_in, upstream_by_name, wildcard_in_pipam):
            step(running)
