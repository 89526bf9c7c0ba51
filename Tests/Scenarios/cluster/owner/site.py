"""An owner's hosts, what pipam has confirmed to the owner, and the checks after each step."""

import itertools
import random
import re

from problem_hosts import Host
from problem_lab import ANEW, DOMAIN, SETUP, TIMERS, UNITS, Lab, shown
from rig.barrier import settled
from rig.errors import NotYet, Refused
from rig.waiting import has_become, wait

# The manual's table: of so many hosts, how many vote and how many may fail.
TABLE = {1: (1, 0), 2: (2, 0), 3: (3, 1), 4: (3, 1), 5: (5, 2)}
CLAIMED = {"prefix": "10.0.6.0/24", "ranges": ["10.0.6.10-10.0.6.250"]}
RECOVER = "pipamctl cluster recover --yes-i-lost-the-majority"
REMEDY = re.compile(r"\brun (pipam.*?)(?: on (pve\d+).*)?$")


def enlarge_disk(host: Host) -> None:
    """Every reset and recovery leaves a log behind, for which the lab's disk is too small."""
    host.run("mount -o remount,size=512m /var/lib")


class Site:
    def __init__(self, lab: Lab, chance: random.Random, seed: int, stride: int):
        # For owner/interruptions.py.
        self.seed, self.stride = seed, stride
        self.lab, self.proxmox, self.chance = lab, lab.proxmox, chance
        self.hosts = lab.hosts
        self.numbers = itertools.count(20)
        # The confirmed addresses by key, and the guests' addresses by VMID.
        self.claims: dict[str, str] = {}
        self.guests: dict[int, str] = {}
        self.offered: list[str] = []
        for host in self.hosts:
            enlarge_disk(host)
        lab.start()
        lab.leader.run(f"{SETUP} --no-web --no-listen-to-guests")
        self.proxmox.configure({"network": {"lan": CLAIMED}})

    def any_host(self, besides: Host | None = None) -> Host:
        return self.chance.choice(self.others(besides))

    def leader(self) -> Host:
        return wait("a leader", lambda: [host for host in self.hosts if host.role() == "leader"])[0]

    def others(self, host: Host | None) -> list[Host]:
        return [other for other in self.hosts if other is not host]

    # What the owner does

    def type(self, host: Host, command: str) -> str:
        """Types a command, and again as long as it says that it cannot be done just now."""
        print(f"    {host}# {command}", flush=True)
        refusals = set()

        def attempt() -> list[str]:
            try:
                return [host.type(command)]
            except Refused as refusal:
                # The first one may be the cause of all later ones.
                if str(refusal) not in refusals:
                    print(f"      refused: {refusal}", flush=True)
                refusals.add(str(refusal))
                raise

        return wait(f"{host}# {command}", attempt)[0]

    def each(self, command: str, hosts: list[Host]) -> None:
        for host in self.chance.sample(hosts, len(hosts)):
            self.type(host, command)

    def follow_remedy(self, host: Host, code: str) -> None:
        """Waits for a problem, and types its remedy. A condition after it is for other causes."""
        problem = wait(f"{host} shows {code}", lambda: shown(host, code))
        steps = problem["remedy"].split("; if ")[0].split("; ")
        commands = [found for step in steps if (found := REMEDY.search(step))]
        assert commands, problem
        for found in commands:
            place = next((one for one in self.lab.machines if one.name == found[2]), host)
            for command in found[1].split(" && "):
                self.type(place, command)

    def install(self) -> None:
        host = self.lab.new_host()
        enlarge_disk(host)
        self.proxmox.add_host(host)
        host.configure(TIMERS)
        self.hosts.append(host)
        self.type(host, f"systemctl start {UNITS}")

    def retire(self, host: Host) -> None:
        """Switches a host off for good, and deletes it and its guests from Proxmox."""
        self.hosts.remove(host)
        self.type(host, f"systemctl crash {UNITS}")
        self.proxmox.delete_host(host)

    def forget_guests(self) -> None:
        """Ends the guests of the host that Proxmox no longer has."""
        self.follow_remedy(self.leader(), "guest_not_listed")

    def join_anew(self, host: Host) -> None:
        """Gives a host that is no member a new identity, in today's way or the earlier one."""
        self.type(host, self.chance.choice(["pipam reset", ANEW]))

    def claim(self, host: Host, confirms: bool = True) -> None:
        """Claims an address. That also confirms the offer of the claim before, if it is open."""
        key = f"key{next(self.numbers)}"
        words = ("lan", "--key", key)
        address = wait(
            f"{host} claims", lambda: host.ctl("address", "claim", *words, "--print", "address")
        ).strip()
        assert address not in self.claims.values(), f"{key} gets {address}: {self.claims}"
        self.claims[key] = address
        self.offered.append(key)
        while confirms and self.offered:
            command = ("address", "confirm", "lan", "--key", self.offered.pop())
            wait(f"{host} confirms", lambda command=command: host.ctl(*command))

    def add_guest(self, host: Host) -> int:
        number = next(self.numbers)
        vmid, address = 200 + number, f"10.0.5.{number}"
        self.proxmox.add_container(host, vmid, f"guest{vmid}", address)
        self.guests[vmid] = address
        return vmid

    # What has to hold

    def check(self) -> None:
        self.await_health()
        settled(self.hosts)
        for host in self.hosts:
            rows = [line.split() for line in host.ctl("address", "list").splitlines()]
            for key, address in self.claims.items():
                held = [row for row in rows if address in row]
                assert len(held) == 1 and key in " ".join(held[0]), f"{host} lost {key}: {held}"
        for host in self.hosts:
            self.add_guest(host)
        self.claim(self.any_host())
        self.await_names()
        self.check_tolerance()

    def await_health(self) -> None:
        for host in self.hosts:
            wait(f"{host} is well", lambda host=host: self.is_well(host))

    def is_well(self, host: Host) -> bool:
        if errors := host.get("/v1/status")["problems"]:
            raise NotYet([(error["message"], error["remedy"]) for error in errors])
        members = host.get("/v1/cluster/members")["members"]
        servers = [name.split(".")[0] for name in host.dns.resolve(DOMAIN, "NS")]
        names = sorted(one.name for one in self.hosts)
        return (
            has_become(sorted(member["name"] for member in members), names)
            and has_become({member["state"] for member in members} - {"leader", "up"}, set())
            and has_become(sum(member["is_voter"] for member in members), TABLE[len(names)][0])
            and has_become(sorted(servers), names)
        )

    def await_names(self) -> None:
        wanted = {vmid: [ip] for vmid, ip in self.guests.items() if vmid in self.proxmox.guests}
        for host in self.hosts:
            wait(
                f"{host} has all guests' names",
                lambda host=host: has_become(
                    {vmid: host.dns.resolve(f"guest{vmid}.{DOMAIN}") for vmid in wanted}, wanted
                ),
            )

    def check_tolerance(self) -> None:
        """As many voters fail as the manual allows, and changes go on."""
        members = wait("members", lambda: self.hosts[0].get("/v1/cluster/members"))["members"]
        voters = {member["name"] for member in members if member["is_voter"]}
        shuffled = self.chance.sample(self.hosts, len(self.hosts))
        failing = [host for host in shuffled if host.name in voters][: TABLE[len(shuffled)][1]]
        self.each("systemctl crash pipam", failing)
        self.claim(next(host for host in shuffled if host not in failing))
        self.each("systemctl start pipam", failing)
        self.await_health()
