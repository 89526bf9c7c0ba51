"""The page's server, which counts as the client, and what a browser asks of it."""

import contextlib
import http.client
import json
import ssl

import page_lab
from children import stop
from meter import Meter, Usage, wait_until_idle
from rig.errors import Refused
from rig.waiting import DEADLINE, wait
from routes import make_link
from sites import STOP_SECONDS, Site
from steps import Recipe, Work, prepare, work

PATHS = """
/ /session /v1/status /v1/hosts /v1/guests /v1/guests/1001 /v1/networks
/v1/networks/addresses?network=10.0.0.0/24 /v1/search?limit=200 /v1/search?text=vm12
/v1/search?records=true&limit=200 /v1/topology?per_group=50 /v1/history?limit=200&brief=true
""".split()


def serve(site: Site) -> Usage:
    packaged = site.version.folder.parent / "share/pipam/page"
    files = packaged if packaged.is_dir() else page_lab.page_folder(site.version.folder)
    words = ("web", "serve", "--directory", site.folder / "web", "--page", files)
    site.page_server = site.main.spawn(*words)
    wait("the page's server", lambda: page_lab.is_listening(site.main.web_port))
    wait_until_idle([site.page_server.pid])
    return Meter([]).read([site.page_server.pid])


def ask(site: Site, path: str, body: dict | None = None) -> Usage:
    """One request over a new connection, with the cookie of the last login."""
    place, pids = f"127.0.0.1:{site.main.web_port}", [site.page_server.pid]
    headers = {"Origin": f"https://{place}", "Pipam-Page": "1", "Content-Type": "application/json"}
    headers["Cookie"] = site.values.get("cookie", "")
    trust = ssl.create_default_context(cafile=site.folder / "web/ca.crt")
    meter = Meter(pids)
    connection = http.client.HTTPSConnection(place, timeout=DEADLINE, context=trust)
    with contextlib.closing(connection):
        connection.request("POST" if body else "GET", path, body and json.dumps(body), headers)
        answer = connection.getresponse()
        octets = answer.read()
    if answer.status != 200:
        raise Refused(f"{path} at the page's server", answer.status, octets.decode())
    if cookie := answer.getheader("Set-Cookie"):
        site.values["cookie"] = cookie.partition(";")[0]
    wait_until_idle(pids)
    return meter.read(pids)


def log_in(site: Site) -> Usage:
    return ask(site, "/session", {"code": site.values["code"]})


def request(path: str, body: dict | None = None) -> Work:
    return work(f"page: {'POST' if body else 'GET'} {path}", lambda site: ask(site, path, body))


ENTRY = {"address": "10.200.0.1"}

RECIPES = [
    Recipe(
        "pipam web prepare --directory {folder}/web",
        work("pipam web serve, until it listens", serve, "pipam web serve"),
        prepare(make_link),
        work("page: login", log_in),
        needed=True,
    ),
    Recipe("pipamctl web"),
    *(Recipe(request(path)) for path in PATHS),
    Recipe(
        request("/v1/addresses/add", ENTRY | {"name": "new.lab.example"}),
        request("/v1/addresses/remove", ENTRY),
    ),
    Recipe(prepare(lambda site: stop(site.page_server, STOP_SECONDS)), needed=True),
]
