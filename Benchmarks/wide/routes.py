"""The routes that one agent without a provider can answer."""

import re
from pathlib import PurePath

from commands import withdrawal, write_small_zone
from sites import Site
from steps import Recipe, Route, prepare

READING = """
addresses addresses?subnet=10.0.0.0/24 addresses/export cluster cluster/members config/difference
conflicts events forwarding guests guests?name=ct1 guests/1001 health history history?about=1001
hosts inventory keys networks networks/addresses?network=10.0.0.0/24 openapi.yaml problems
provisioned records records?name=ct1.lab.example resolvers/firewall?address=127.0.0.1
resolvers/recipes search?text=vm12 search?text=10.&limit=10000 signing status targets?port=9100
topology zones zones/big.example zones/big.example/file
""".split()


def post(path: str, host: str = "pve1", **body: object) -> Route:
    return Route(f"POST /v1/{path}", body or None, host=host)


def upload(path: str, file: str, label: str = "") -> Route:
    return Route(f"POST /v1/{path}", PurePath(file), label=label)


def make_link(site: Site) -> None:
    url = site.main.post("/v1/web/link", None)["url"]
    site.values["code"] = re.search(r"[\w-]+$", url)[0]


def copy_settings(site: Site) -> None:
    site.write("settings", site.main.configuration.read_text())


CLAIM = {"subnet": "pool", "key": "new{n}"}
RECORD = {"name": "new.big.example", "type": "A"}

RECIPES = [
    *(Recipe(f"GET /v1/{path}") for path in READING),
    Recipe(post("guests/1001/set", name="new{n}"), post("guests/1001/unset", name=True)),
    Recipe(post("guests/1001/hide", comment="text"), post("guests/1001/unhide", dry_run=False)),
    Recipe(post("missing-guests/forget", dry_run=False)),
    Recipe(
        post("addresses/add", address="10.200.0.1", name="new{n}.lab.example"),
        post("addresses/set", address="10.200.0.1", note="text"),
        post("addresses/remove", address="10.200.0.1"),
    ),
    Recipe(
        prepare(lambda site: site.write("one", "10.200.1.1 imported.lab.example\n")),
        upload("addresses/import", "one"),
        post("undo", dry_run=False),
    ),
    Recipe(*(post(f"addresses/{verb}", **CLAIM) for verb in ("claim", "confirm", "release"))),
    Recipe(
        post("networks/add", network="spare", prefix="10.240.0.0/24"),
        post("networks/set", network="spare", description="text"),
        post("networks/remove", network="spare"),
    ),
    Recipe(
        post("records/add", data=["10.200.2.1"], **RECORD),
        post("records/set", data=["10.200.2.2"], **RECORD),
        post("records/remove", **RECORD),
    ),
    Recipe(*(post(f"static-zones/{verb}", zone="empty.example") for verb in ("add", "remove"))),
    Recipe(
        prepare(write_small_zone),
        upload("static-zones/import", "small.zone"),
        post("static-zones/undo", zone="small.example"),
    ),
    Recipe(*(post(f"problems/{verb}", code="two_hosts") for verb in ("mute", "unmute"))),
    Recipe(*(post(f"resolvers/{verb}", address="{dns}") for verb in ("watch", "unwatch"))),
    Recipe(post("resolvers/dismiss", dry_run=False)),
    Recipe(
        post("keys/add", name="new", client="nsupdate"),
        post("keys/set", name="new", new_secret=True),
        post("keys/remove", name="new"),
    ),
    Recipe(post("notify/test")),
    Recipe(Route("POST /v1/backup", {})),
    Recipe(post("backup/saved")),
    Recipe(post("config/apply")),
    withdrawal(post("config/withdraw")),
    Recipe(
        prepare(copy_settings),
        upload(
            "config/preview?path=/etc/pipam/config.toml&domain=lab.example",
            "settings",
            label="POST /v1/config/preview",
        ),
    ),
    Recipe(post("collect")),
    Recipe(post("web/link")),
    Recipe(prepare(make_link), post("web/redeem", code="{code}")),
]
