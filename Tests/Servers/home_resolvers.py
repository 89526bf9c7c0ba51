"""An owner's resolvers and his laptop, each on a machine of problem_lab.py. The resolvers have a
wildcard that sends his domain to a reverse proxy."""

import re
import subprocess

from forwarding_resolvers import RESOLVED
from problem_hosts import Host, write
from problem_lab import wait

PARENT, PROXY = "home.example", "10.0.5.80"


class Resolver:
    kind: str
    command: str

    def __init__(self, machine: Host):
        self.machine, self.address, self.process = machine, machine.address, None

    def settings(self, recipe: str) -> str:
        raise NotImplementedError

    def start(self, recipe: str = "") -> None:
        """Starts it anew, with the owner's settings and these lines."""
        self.stop()
        write(self.machine.path("/run/resolver.conf"), self.settings(recipe))
        self.process = self.machine.spawn(f"{self.command} /run/resolver.conf &> /run/resolver.log")
        wait(f"{self.kind} answers", lambda: self.dig(f"tv.{PARENT}") == [PROXY])

    def stop(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()

    def dig(self, name: str) -> list[str]:
        command = ["dig", "+short", "+tries=1", "+time=3", f"@{self.address}", name]
        return subprocess.run(command, capture_output=True, text=True, check=False).stdout.split()


class Dnsmasq(Resolver):
    kind, command = "dnsmasq", "dnsmasq -k -C"

    def settings(self, recipe: str) -> str:
        own = "no-resolv no-hosts user=root pid-file= stop-dns-rebind leasefile-ro no-ping"
        return "\n".join([*own.split(), f"address=/{PARENT}/{PROXY}", recipe, ""])


class Unbound(Resolver):
    kind, command = "unbound", "unbound -d -p -c"

    def settings(self, recipe: str) -> str:
        return f"""server:
  interface: {self.address}
  access-control: 10.0.0.0/8 allow
  chroot: ""
  username: ""
  use-syslog: no
  private-address: 10.0.0.0/8
  local-zone: "{PARENT}" redirect
  local-data: "{PARENT} A {PROXY}"
{recipe}"""


class BIND(Resolver):
    kind, command = "bind", "named -g -n 1 -c"

    def settings(self, recipe: str) -> str:
        zone = f"$TTL 60\n@ SOA ns admin 1 60 60 60 5\n@ NS ns\nns A {self.address}\n* A {PROXY}\n"
        write(self.machine.path("/run/parent.zone"), zone)
        options, mark, zones = recipe.partition("// 2.")
        return f"""options {{
  directory "/run"; pid-file none; session-keyfile none; dnssec-validation yes;
  {options}
}};
controls {{ }};
zone "{PARENT}" {{ type primary; file "parent.zone"; }};
{mark}{zones}"""


def noted(recipe: str, start: str) -> str:
    """The line that a recipe's notes offer for copying."""
    return re.search(rf"(?m)^(?:#|//)   ({re.escape(start)}.*)$", recipe)[1]


class Laptop:
    def __init__(self, machine: Host):
        self.machine = machine
        write(machine.path("/etc/nsswitch.conf"), "hosts: files dns\n")

    def use(self, address: str, search: str = "") -> None:
        write(self.machine.path("/etc/resolv.conf"), f"nameserver {address}\n{search}\n")

    def lease(self) -> None:
        """Takes resolver and search list from the DHCP server."""
        hook = 'printf "nameserver $dns\\nsearch $search\\n" > /etc/resolv.conf'
        write(self.machine.path("/run/hook"), f"#!/bin/sh\n{hook}\n", 0o755)
        self.machine.run("busybox udhcpc -i vmbr0 -q -n -f -O search -s /run/hook")

    def start_resolved(self, recipe: str) -> None:
        settings = "#" + recipe.partition("# Before 258")[2]
        write(self.machine.path("/etc/systemd/resolved.conf.d/pipam.conf"), settings)
        self.machine.run(
            "id systemd-resolve || echo systemd-resolve:x:0:0::/:/bin/false >> /etc/passwd; "
            "ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf"
        )
        self.machine.spawn(f"{RESOLVED} &> /run/resolved.log")

    def finds(self, name: str) -> str:
        return self.machine.attempt(f"getent hosts {name}").stdout.partition(" ")[0]
