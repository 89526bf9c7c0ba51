"""Agents that serve the page, before a simulated Proxmox, and Chromium to look at it."""

import contextlib
import json
import os
import pathlib
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import urllib.error
import urllib.request
from collections.abc import Iterator

from children import die_with_parent, free_port, stop
from rig.barrier import settled
from rig.commands import run_command
from rig.control import Control, is_wanted
from rig.name_server import NameServer
from rig.waiting import DEADLINE, wait

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
PROGRAMS = pathlib.Path(os.environ.get("PIPAM_PROGRAMS", ROOT / ".build/debug")).resolve()

CONFIGURATION = """\
data_dir = "{own}/state"
control.socket = "{own}/control"
metrics.enabled = false
nameserver.listen = ["127.0.0.1:{dns_port}"]
[cluster]
directory = "{common}"
node = "{name}"
listen = ["127.0.0.1:{peer_port}"]
heartbeat_interval = 200
election_timeout = 2000
[proxmox]
url = "{url}"
token_id = "{token}"
token_uuid = "{secret}"
fingerprint = "{fingerprint}"
[web]
enabled = true
listen = "127.0.0.1:{port}"
socket = "{own}/web.sock"
"""


def page_folder(programs: pathlib.Path) -> pathlib.Path:
    """The page of the package, if these programs came out of one."""
    shipped = programs / "page"
    return shipped if shipped.is_dir() else ROOT / "Sources/Serve/WebServing/page"


def is_listening(port: int) -> bool:
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0


@contextlib.contextmanager
def chromium(addresses: dict[str, str] | None = None) -> Iterator:
    """Debian's Chromium. Guests' names lead to this computer, and only `addresses` elsewhere."""
    from playwright.sync_api import sync_playwright

    rules = "".join(f"MAP {name} {address}, " for name, address in (addresses or {}).items())
    rules += "MAP *.lab.example 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"
    with sync_playwright() as driver:
        browser = driver.chromium.launch(
            executable_path=shutil.which("chromium"), args=[f"--host-resolver-rules={rules}"]
        )
        try:
            yield browser
        finally:
            browser.close()


class Server:
    """One of the servers beside this file, which take commands on standard input."""

    def __init__(self, script: pathlib.Path, *words: object):
        self.process = subprocess.Popen(
            [sys.executable, script, *map(str, words)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        self.facts = json.loads(self.process.stdout.readline())

    def do(self, verb: str, **values: object):
        print(json.dumps({"do": verb, **values}), file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline())["result"]

    def end(self) -> None:
        self.process.stdin.close()
        self.process.wait(timeout=30)


class Node(Control):
    """A host with the agent and the page's server."""

    def __init__(self, name: str, directory: pathlib.Path, proxmox: Server, settings: str):
        self.name, self.directory, self.port = name, directory / name, free_port()
        self.url, self.dns_port = f"https://127.0.0.1:{self.port}", free_port()
        super().__init__(self.directory / "control", PROGRAMS / "pipamctl")
        self.dns = NameServer("127.0.0.1", self.dns_port)
        self.authority = self.directory / "web/ca.crt"
        self.configuration = self.directory / "config.toml"
        self.agent = self.server = None
        self.directory.mkdir()
        self.configuration.touch(0o600)
        self.configuration.write_text(
            CONFIGURATION.format(
                own=self.directory,
                common=directory / "common",
                name=name,
                port=self.port,
                dns_port=self.dns_port,
                peer_port=free_port(),
                **proxmox.facts,
            )
            + settings
        )

    @property
    def is_running(self) -> bool:
        return is_wanted(self.agent)

    def run(self, *words: object) -> None:
        run_command([PROGRAMS / "pipam", *words, "--config", self.configuration])

    def start(self, *words: object) -> subprocess.Popen:
        with open(self.directory / "log", "ab") as log:
            return subprocess.Popen(
                [PROGRAMS / "pipam", *words], stderr=log, preexec_fn=die_with_parent
            )

    def start_agent(self) -> None:
        self.agent = self.start("run", "--config", self.configuration)

    def kill_agent(self) -> None:
        self.agent.send_signal(signal.SIGKILL)
        self.agent.wait()

    def start_server(self) -> None:
        place = ("--directory", self.directory / "web")
        self.run("web", "prepare", *place)
        self.server = self.start("web", "serve", *place, "--page", page_folder(PROGRAMS))
        wait("the page's server", lambda: is_listening(self.port))

    def call(self, path: str, headers: dict[str, str], body: object = None) -> tuple[int, dict]:
        """The status and the JSON that the page's server answers with."""
        data = None if body is None else json.dumps(body).encode()
        trust = ssl.create_default_context(cafile=self.authority)
        try:
            answer = urllib.request.urlopen(
                urllib.request.Request(self.url + path, data, headers),
                None,
                DEADLINE,
                context=trust,
            )
        except urllib.error.HTTPError as refusal:
            answer = refusal
        with answer:
            return answer.status, json.load(answer)


class Lab:
    """A cluster of `count` hosts with these settings, before a Proxmox or guests for fakepve."""

    def __init__(self, proxmox: Server | list[dict], settings: str, count: int = 1):
        self.folder = tempfile.TemporaryDirectory(prefix="pipam-page-")
        self.directory = pathlib.Path(self.folder.name)
        (self.directory / "common").mkdir(mode=0o700)
        if isinstance(proxmox, list):
            guests = self.directory / "guests.json"
            guests.write_text(json.dumps({"guests": proxmox}))
            proxmox = Server(HERE / "fakepve_cluster.py", guests, "--nodes", count)
        self.proxmox = proxmox
        self.nodes = [
            Node(f"pve{number + 1}", self.directory, self.proxmox, settings)
            for number in range(count)
        ]

    def __enter__(self) -> "Lab":
        for node in self.nodes:
            node.run("enroll")
            node.start_agent()
        for node in self.nodes:
            node.start_server()
        wait("all voters", lambda: self.voters() == len(self.nodes))
        settled(self.nodes)
        return self

    def voters(self) -> int:
        members = self.nodes[0].get("/v1/cluster/members")["members"]
        return sum(member["is_voter"] for member in members)

    def __exit__(self, kind, *_) -> None:
        for node in self.nodes:
            if kind:
                print((node.directory / "log").read_text()[-2000:], file=sys.stderr)
            for process in filter(None, (node.server, node.agent)):
                stop(process, 10)
        self.proxmox.end()
        self.folder.cleanup()


def container(vmid: int, name: str, address: str, node: str = "pve1", **config: str) -> dict:
    """A running container of fakepve_cluster.py; `address` has its prefix length."""
    mac = f"BC:24:11:{vmid >> 16:02X}:{vmid >> 8 & 255:02X}:{vmid & 255:02X}"
    config["net0"] = f"name=eth0,bridge=vmbr0,hwaddr={mac},ip={address}"
    return {"vmid": vmid, "type": "lxc", "name": name, "node": node, "config": config}
