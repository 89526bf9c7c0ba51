"""The commands that one agent without a provider can carry out."""

import fill
from rig.waiting import wait
from sites import Site
from steps import DONE, Command, Recipe, Step, prepare

RESOLVERS = """
adguard-home bind dnsmasq macos mikrotik none openwrt opnsense pfsense pi-hole powerdns powerdns-4
systemd-resolved tailscale technitium unbound unifi windows wireguard
""".split()

READING = [
    "pipamctl help",
    "pipamctl status",
    "pipamctl search vm12",
    "pipamctl search 10.0.0.1",
    "pipamctl search bc-24-11-00-00-01",
    "pipamctl guest list",
    "pipamctl guest show 1001",
    "pipamctl guest show ct1",
    Command("pipamctl guest show 10.0.0.11", label="guest show ADDRESS"),
    "pipamctl address list",
    "pipamctl address list 10.0.0.0/24",
    "pipamctl address export",
    "pipamctl network list",
    "pipamctl network show 10.0.0.0/24",
    "pipamctl network show pool",
    "pipamctl record list",
    "pipamctl record list --name ct1.lab.example",
    "pipamctl problem list",
    "pipamctl history",
    Command("pipamctl history 1001", label="history VMID"),
    "pipamctl resolver list",
    Command(
        "pipamctl resolver check --server {dns} --router {dns}", label="resolver check", status=DONE
    ),
    *(f"pipamctl resolver {name}" for name in RESOLVERS),
    "pipamctl zone list",
    "pipamctl zone show big.example",
    "pipamctl zone export big.example",
    "pipamctl zone dnssec status",
    "pipamctl key list",
    Command("pipamctl conflicts", label="conflicts, with none"),
    "pipamctl provisioned",
    "pipamctl cluster status",
    "pipamctl cluster members",
    "pipamctl config diff",
    "pipamctl topology",
    "pipamctl events",
    "pipam help",
    "pipam version",
    "pipam check-config",
    "pipam health",
]


def write_small_zone(site: Site) -> None:
    site.write("small.zone", fill.zone_file("small.example", 3))


def withdrawal(step: Step) -> Recipe:
    """Gives the step settings to withdraw: they wait for approval, since they remove a name."""
    skipping = 'skip_cidrs = ["10.0.0.11/32"]\n'

    def propose(site: Site) -> None:
        site.main.reload(skipping + site.main.configuration.read_text())
        wait("settings that wait", lambda: site.main.get("/v1/plan").get("settings"))

    def take_back(site: Site) -> None:
        site.main.reload(site.main.configuration.read_text().removeprefix(skipping))

    return Recipe(prepare(propose), step, prepare(take_back), once=True)


RECIPES = [
    *map(Recipe, READING),
    Recipe(
        Command("pipamctl zone add tiny.example", is_timed=False),
        Command("pipamctl zone show tiny.example", label="zone show of an empty zone"),
        Command("pipamctl zone remove --yes tiny.example", is_timed=False),
    ),
    Recipe("pipamctl guest set 1001 --name new{n}", "pipamctl guest unset 1001"),
    Recipe("pipamctl guest hide 1001", "pipamctl guest unhide 1001"),
    Recipe("pipamctl guest forget --yes"),
    Recipe(
        "pipamctl address add 10.200.0.{n} --name new{n}.lab.example",
        "pipamctl address set 10.200.0.{n} --note text",
        "pipamctl address remove --yes 10.200.0.{n}",
    ),
    Recipe(
        prepare(lambda site: site.write("one", "10.200.1.1 imported.lab.example\n")),
        Command("pipamctl address import --yes {folder}/one", label="address import of one entry"),
        "pipamctl undo --yes",
    ),
    Recipe(
        "pipamctl address claim pool --key new{n}",
        "pipamctl address confirm pool --key new{n}",
        "pipamctl address release pool --key new{n}",
    ),
    Recipe("pipamctl address claim lan --key new{n}"),
    Recipe("pipamctl network set lan --description floor{n}"),
    Recipe("pipamctl network add spare 10.240.0.0/24", "pipamctl network remove spare"),
    Recipe(
        "pipamctl record add new.big.example A 10.200.2.1",
        "pipamctl record set new.big.example A 10.200.2.2",
        "pipamctl record remove --yes new.big.example A",
    ),
    Recipe("pipamctl zone add empty.example", "pipamctl zone remove --yes empty.example"),
    Recipe(
        prepare(write_small_zone),
        Command("pipamctl zone import --yes {folder}/small.zone", label="zone import of 3 records"),
        "pipamctl zone undo --yes small.example",
    ),
    Recipe("pipamctl problem mute two_hosts", "pipamctl problem unmute two_hosts"),
    Recipe("pipamctl resolver watch {dns}", "pipamctl resolver unwatch {dns}"),
    Recipe("pipamctl resolver dismiss"),
    Recipe(
        "pipamctl key add new --for nsupdate",
        "pipamctl key set new --new-secret --yes",
        "pipamctl key remove new",
    ),
    Recipe("pipamctl notify test"),
    Recipe("pipamctl backup {folder}/backup{n}"),
    Recipe("pipamctl config apply"),
    withdrawal(Command("pipamctl config withdraw")),
    Recipe("pipamctl collect"),
    Recipe("pipam output"),
    Recipe("pipam enroll"),
    Recipe(Command("pipamctl setup --yes --domain lab.example", status=DONE)),
]
