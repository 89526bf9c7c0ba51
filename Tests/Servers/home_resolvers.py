"""An owner's resolvers and his laptop, each on a machine of problem_lab.py. The resolvers have a
wildcard that sends his domain to a reverse proxy, a NAS in the router's domain, and an upstream."""

import pathlib
import re
import subprocess

import host_lab
from forwarding_resolvers import RESOLVED
from problem_hosts import Host, write
from rig.name_server import NameServer
from rig.waiting import wait

PARENT, PROXY = "home.example", "10.0.5.80"
NAS, PUBLIC = "10.77.0.20", "198.19.0.7"
UPSTREAM, SPARE = "10.77.0.251", "10.77.0.252"


class Upstream:
    """A provider's server. It has all names below public.example, and no others."""

    def __init__(self, address: str, folder: pathlib.Path):
        self.address, self.log = address, folder / f"upstream-{address}.log"
        host_lab.ip(f"address add {address}/24 dev br0")
        command = (
            "dnsmasq -C /dev/null --user=root --pid-file= --no-resolv --no-hosts --bind-interfaces "
            f"--listen-address={address} --local=/#/ --address=/public.example/{PUBLIC} "
            f"--local=/public.example/ --log-queries --log-facility={self.log}"
        )
        subprocess.run(command.split(), check=True)

    def was_asked(self, name: str) -> bool:
        return f"] {name} from" in self.log.read_text()


class Resolver:
    kind: str
    command: str
    has_upstream = False

    def __init__(self, machine: Host):
        self.machine, self.address, self.process = machine, machine.address, None

    def settings(self, recipe: str) -> str:
        raise NotImplementedError

    def start(self, recipe: str = "") -> None:
        """Starts it anew, with the owner's settings and these lines."""
        self.stop()
        write(self.machine.path("/run/resolver.conf"), self.settings(recipe))
        self.process = self.machine.spawn(f"{self.command} /run/resolver.conf &> /run/resolver.log")
        server = NameServer(self.address, seconds=3)
        wait(f"{self.kind} answers", lambda: server.resolve(f"tv.{PARENT}") == [PROXY])

    def stop(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()


class Dnsmasq(Resolver):
    kind, command = "dnsmasq", "dnsmasq -k -C"

    def settings(self, recipe: str) -> str:
        own = "no-resolv no-hosts user=root pid-file= stop-dns-rebind leasefile-ro no-ping"
        own += f" bogus-priv domain-needed local=/lan/ local=/{PARENT}/ host-record=nas.lan,{NAS}"
        own += f" strict-order server={UPSTREAM} server={SPARE}" * self.has_upstream
        return "\n".join([*own.split(), f"address=/{PARENT}/{PROXY}", recipe, ""])


class Unbound(Resolver):
    kind, command = "unbound", "unbound -d -p -c"

    def settings(self, recipe: str) -> str:
        upstream = f'forward-zone:\n  name: "."\n  forward-addr: {UPSTREAM}' * self.has_upstream
        return f"""server:
  interface: {self.address}
  access-control: 10.0.0.0/8 allow
  chroot: ""
  username: ""
  use-syslog: no
  private-address: 10.0.0.0/8
  local-zone: "{PARENT}" redirect
  local-data: "{PARENT} A {PROXY}"
  local-zone: "lan" static
  local-data: "nas.lan A {NAS}"
{upstream}
{recipe}"""


class BIND(Resolver):
    kind, command = "bind", "named -g -n 1 -c"

    def settings(self, recipe: str) -> str:
        zone = f"$TTL 60\n@ SOA ns admin 1 60 60 60 5\n@ NS ns\nns A {self.address}\n"
        write(self.machine.path("/run/parent.zone"), f"{zone}* A {PROXY}\n")
        write(self.machine.path("/run/lan.zone"), f"{zone}nas A {NAS}\n")
        upstream = f"forwarders {{ {UPSTREAM}; }};" * self.has_upstream
        options, mark, zones = recipe.partition("// 2.")
        return f"""options {{
  directory "/run"; pid-file none; session-keyfile none; dnssec-validation yes;
  {upstream}
  {options}
}};
controls {{ }};
zone "{PARENT}" {{ type primary; file "parent.zone"; }};
zone "lan" {{ type primary; file "lan.zone"; }};
{mark}{zones}"""


def noted(recipe: str, start: str) -> str:
    """The line that a recipe's notes offer for copying, with the router's domain filled in."""
    line = re.search(rf"(?m)^(?:#|//)   ({re.escape(start)}.*)$", recipe)[1]
    return line.replace("PRESENT-DOMAIN", "lan")


class Laptop:
    def __init__(self, machine: Host):
        self.machine, self.resolved = machine, None
        write(machine.path("/etc/nsswitch.conf"), "hosts: files dns\n")

    def use(self, address: str, search: str = "") -> None:
        write(self.machine.path("/etc/resolv.conf"), f"nameserver {address}\n{search}\n")

    def lease(self) -> None:
        """Takes resolver and search list from the DHCP server."""
        hook = 'printf "nameserver $dns\\nsearch $search\\n" > /etc/resolv.conf'
        write(self.machine.path("/run/hook"), f"#!/bin/sh\n{hook}\n", 0o755)
        self.machine.run("busybox udhcpc -i vmbr0 -q -n -f -O search -s /run/hook")

    def start_resolved(self, recipe: str, server: str, search: str = "lan") -> None:
        """Starts it anew, with this server and search list on the link, as from DHCP."""
        if self.resolved:
            self.resolved.kill()
            self.resolved.wait()
        link = self.machine.run("cat /sys/class/net/vmbr0/ifindex").strip()
        write(
            self.machine.path(f"/run/systemd/netif/links/{link}"),
            f"ADMIN_STATE=configured\nOPER_STATE=routable\nDNS={server}\nDOMAINS={search}\n",
        )
        own = "[Resolve]\nDNSSEC=no\nLLMNR=no\nMulticastDNS=no\nFallbackDNS=\n"
        write(self.machine.path("/etc/systemd/resolved.conf.d/own.conf"), own)
        settings = "#" + recipe.partition("# Before 258")[2]
        write(self.machine.path("/etc/systemd/resolved.conf.d/pipam.conf"), settings)
        self.machine.run(
            "id systemd-resolve || echo systemd-resolve:x:0:0::/:/bin/false >> /etc/passwd; "
            "ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf"
        )
        self.resolved = self.machine.spawn(f"{RESOLVED} &> /run/resolved.log")
        wait("systemd-resolved answers", lambda: self.finds("nas.lan") == NAS)

    def finds(self, name: str, database: str = "hosts") -> str:
        """The address; empty if there is none; "hangs" if it takes nearly a time-out of glibc.
        The database `hosts` asks for IPv6 first, and `ahosts` for both families, as ssh does."""
        # getent ends with 2 if it finds nothing.
        done = self.machine.shell(f"timeout 4 getent {database} {name}", status=(0, 2, 124))
        return "hangs" if done.returncode == 124 else done.stdout.partition(" ")[0]
