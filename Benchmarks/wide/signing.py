"""DNSSEC: the commands sign the zone of all own records, and the routes an empty zone."""

from meter import wait_until_idle
from rig.waiting import wait
from routes import post
from sites import Site
from steps import Command, Recipe

PATH = "/v1/signing"
CALM_SECONDS = 0.3
SMALL = {"zone": "signed.example"}


def signed(site: Site) -> None:
    """The signer works in the background, with pauses."""
    wait_until_idle(site.agents(), CALM_SECONDS)
    wait("all signatures", lambda: not any(z["waiting"] for z in site.main.get(PATH)["zones"]))


def dnssec(verb: str) -> Command:
    return Command(f"pipamctl zone dnssec {verb} big.example", until=signed)


RECIPES = [
    Recipe(
        dnssec("enable"),
        dnssec("status"),
        dnssec("ds-seen"),
        dnssec("roll"),
        dnssec("disable"),
        dnssec("disable --parent-removed"),
        dnssec("allow-unsigned"),
        once=True,
    ),
    Recipe(
        Command("pipamctl zone add signed.example", is_timed=False),
        post("signing/enable", **SMALL),
        post("signing/parent", **SMALL),
        post("signing/roll", **SMALL),
        post("signing/disable", **SMALL),
        Command("pipamctl zone dnssec disable --parent-removed signed.example", is_timed=False),
        post("signing/allow-unsigned", **SMALL),
        Command("pipamctl zone remove --yes signed.example", is_timed=False),
        once=True,
    ),
]
