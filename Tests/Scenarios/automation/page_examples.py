#!/usr/bin/env python3
"""The examples of the package, run by OpenTofu, Ansible and Prometheus against three agents.

    page_examples.py [tofu]

Prints a line for each check, and ends with 1 if one fails.
"""

import contextlib
import json
import select
import shutil
import socket
import socketserver
import subprocess
import sys
import threading
import urllib.request
from collections.abc import Iterator

sys.dont_write_bytecode = True
import page_lab  # noqa: E402
from children import die_with_parent, free_port, stop  # noqa: E402
from page_lab import PROGRAMS, ROOT, container  # noqa: E402
from rig.waiting import DEADLINE, check, wait  # noqa: E402

TOFU = ROOT / ".build/servers/tofu"
SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.0.0/16"]
[network.lan]
prefix = "10.0.5.0/24"
gateway = "10.0.5.1"
name_servers = ["10.0.5.2"]
bridge = "vmbr0"
ranges = "10.0.5.100-10.0.5.199"
[network.tiny]
prefix = "10.0.6.0/24"
bridge = "vmbr0"
ranges = "10.0.6.9"
[brake]
count = 1000
percent = 100
"""
GUESTS = [
    dict(container(101, "web1", "10.0.5.11/24", tags="web"), pool="shop"),
    container(102, "mail", "10.0.5.12/24", "pve2"),
]
BRIDGE = "/sdn/zones/localnetwork/vmbr"
NAMES = [f"node{number}" for number in range(20)]


class Client:
    """Somebody with a copy of the examples, the cluster's certificate and a token."""

    def __init__(self, lab: page_lab.Lab):
        self.lab, self.folder = lab, lab.directory / "examples"
        shutil.copytree(ROOT / "packaging/examples", self.folder)
        for tool in ("tofu", "ansible", "prometheus"):
            shutil.copy(lab.nodes[0].authority, self.folder / tool)
        self.token = self.make_token(
            "ci@pve!a", {BRIDGE + "0": ["SDN.Use"], "/": ["Sys.Audit"], "/vms": ["VM.Audit"]}
        )
        self.leader = next(
            node for node in lab.nodes if node.ask("cluster", "status").get("role") == "leader"
        )
        self.node, self.other = (node for node in lab.nodes if node is not self.leader)

    def make_token(self, name: str, grants: dict) -> str:
        return f"{name}={self.lab.proxmox.do('token', name=name, grants=grants)}"

    def start(self, tool: str, *words: object, **variables: str) -> subprocess.Popen:
        environment = {
            "PATH": f"{PROGRAMS}:/usr/bin:/bin",
            "HOME": str(self.folder),
            "ANSIBLE_REMOTE_TMP": str(self.folder / "tmp"),
            "LANG": "C.UTF-8",
            "PIPAM_URL": self.node.url,
            "PIPAM_TOKEN": self.token,
            **variables,
        }
        return subprocess.Popen(
            words,
            cwd=self.folder / tool,
            env=environment,
            text=True,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            preexec_fn=die_with_parent,
        )

    def run(self, tool: str, *words: object, status: int = 0, **variables: str) -> str:
        process = self.start(tool, *words, **variables)
        text = process.communicate(timeout=5 * DEADLINE)[0]
        if process.returncode != status:
            sys.exit(f"{words} ended with {process.returncode}: {text}")
        return text

    def call(self, verb: str, token: str, subnet: str = "lan", key: str = "a") -> tuple[int, dict]:
        return self.other.call(
            f"/v1/addresses/{verb}",
            {"Authorization": f"PVEAPIToken={token}"},
            {"subnet": subnet, "key": key},
        )

    def claims(self) -> list[dict]:
        return self.node.ask("address", "list")["claims"]


@contextlib.contextmanager
def dropping(port: int) -> Iterator[str]:
    """The URL of a relay to this port that drops its first connection."""
    connections = []

    class Relay(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            connections.append(self.client_address)
            if len(connections) == 1:
                return
            with socket.create_connection(("127.0.0.1", port)) as server:
                other = {server: self.request, self.request: server}
                with contextlib.suppress(ConnectionError):
                    while data := (ready := select.select(other, [], [])[0][0]).recv(65536):
                        other[ready].sendall(data)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Relay) as relay:
        threading.Thread(target=relay.serve_forever, daemon=True).start()
        yield f"https://127.0.0.1:{relay.server_address[1]}"
        relay.shutdown()


def tofu(client: Client) -> None:
    program, proxmox = TOFU / "bin/tofu", client.lab.proxmox
    variables = {
        "TF_VAR_url": client.node.url,
        "TF_VAR_names": json.dumps(NAMES),
    }
    plugins = next(TOFU.glob("**/registry.terraform.io")).parent
    client.run("tofu", program, "init", f"-plugin-dir={plugins}")
    apply = client.start("tofu", program, "apply", "-auto-approve", "-no-color", **variables)
    text = ""
    while "Creation complete" not in text:
        line = apply.stdout.readline()
        text += line or sys.exit(f"tofu ended before its first claim: {text}")
    client.leader.kill_agent()
    text = apply.communicate(timeout=5 * DEADLINE)[0]
    check("apply outlasts the leader", text if apply.returncode else "", "")
    found = json.loads(client.run("tofu", program, "output", "-json", "addresses"))
    addresses = [found[name]["address"] for name in NAMES]
    check("each claim is another address", len(set(addresses)), len(NAMES))
    check(
        "with gateway and name servers",
        (found["node0"]["gateway"], found["node0"]["name_servers"]),
        ("10.0.5.1", ["10.0.5.2"]),
    )
    client.leader.start_agent()
    for vmid, (name, address) in enumerate(zip(NAMES, addresses, strict=True), 500):
        proxmox.do("add", guest=container(vmid, name, address, client.node.name))
    client.node.ctl("collect")
    confirmed = ["confirmed"] * len(NAMES)
    wait("the guests", lambda: [one["state"] for one in client.claims()] == confirmed)
    with dropping(client.other.port) as url:
        client.run("tofu", program, "plan", "-detailed-exitcode", **variables | {"TF_VAR_url": url})
    print("their guests confirm them, and plan changes nothing, on any host")
    for vmid in range(500, 500 + len(NAMES)):
        proxmox.do("destroy", vmid=vmid)

    def seconds_left() -> list[int]:
        client.node.ctl("collect")
        answer = client.node.ask("address", "list")
        return [
            one["expires_at"] - answer["time"] for one in answer["claims"] if "expires_at" in one
        ]

    wait("the end of the guests", lambda: len(seconds_left()) == len(NAMES), pause=1)
    check("all come back within ten minutes", max(seconds_left()) <= 600, True)
    stranger = client.make_token("other@pve!b", {BRIDGE + "1": ["SDN.Use"]})
    text = client.run("tofu", program, "plan", status=1, **variables | {"PIPAM_TOKEN": stranger})
    check("tofu shows the missing privilege", "SDN.Use" in text, True)


def ansible(client: Client) -> None:
    play = ("ansible-playbook", "ansible/claim.yaml")
    text = client.run(".", *play, "--check")
    check("--check claims nothing", ("would be claimed" in text, client.claims()), (True, []))
    with dropping(client.node.port) as url:
        texts = [client.run(".", *play, PIPAM_URL=url)]
    texts += [client.run("ansible", "ansible-playbook", "claim.yaml", "--check")]
    (claim,) = client.claims()
    check(
        "Ansible claims through a dropped connection, and --check shows the same",
        [f"ip={claim['address']}/24,gw=10.0.5.1" in text for text in texts],
        [True, True],
    )
    stranger = client.make_token("other@pve!b", {BRIDGE + "1": ["SDN.Use"]})
    text = client.run(".", *play, "-vvv", status=2, PIPAM_TOKEN=stranger)
    check(
        "it shows a refusal, and no secret",
        ("SDN.Use" in text, stranger.split("=")[1] in text),
        (True, False),
    )
    with dropping(client.node.port) as url:
        text = client.run(
            ".", "ansible-inventory", "-i", "ansible/inventory", "--list", PIPAM_URL=url
        )
    groups = json.loads(text[text.index("{") :])
    check(
        "its inventory has tags and pools",
        [groups[name]["hosts"] for name in ("tag_web", "pool_shop")],
        [["web1.lab.example"]] * 2,
    )


def prometheus(client: Client) -> None:
    folder, port = client.folder / "prometheus", free_port()
    (folder / "token").write_text(client.token + "\n")
    settings = folder / "prometheus.yaml"
    # The targets are found and then dropped, so that nothing is sent to their addresses.
    settings.write_text(
        settings.read_text().replace("https://pve1:8053", client.node.url)
        + "    relabel_configs: [{action: drop}]\n"
    )
    process = client.start(
        "prometheus",
        "prometheus",
        "--config.file=prometheus.yaml",
        "--log.level=error",
        f"--web.listen-address=127.0.0.1:{port}",
        "--storage.tsdb.path=data",
    )

    def found() -> list[dict]:
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{port}/api/v1/targets") as answer:
                return json.load(answer)["data"]["droppedTargets"]
        except OSError:
            return []

    targets = wait("Prometheus's targets", found)
    stop(process, 10)
    check(
        "Prometheus finds a tag's guests",
        [one["discoveredLabels"]["__address__"] for one in targets],
        ["10.0.5.11:9100"],
    )


def shell(client: Client) -> None:
    """qm and pct only say what they were given."""
    tools = client.folder / "tools"
    tools.mkdir()
    for name in ("qm", "pct"):
        (tools / name).symlink_to("/bin/echo")
    lines = client.run(
        ".",
        "./create-guests",
        PATH=f"{tools}:{PROGRAMS}",
        PIPAM_SOCKET=str(client.node.directory / "control"),
    ).splitlines()
    claims = {one["key"]: one["address"] for one in client.claims()}
    check(
        "qm and pct get their options",
        [line for line in lines if "was not probed for devices" not in line],
        [
            f"set 103 --ipconfig0 ip={claims['web3']}/24,gw=10.0.5.1",
            f"set 202 --net0 name=eth0,bridge=vmbr0,ip={claims['db2']}/24,gw=10.0.5.1",
        ],
    )


def tokens(client: Client) -> None:
    first, second = (
        client.make_token(f"{user}@pve!t", {BRIDGE + "0": ["SDN.Use"]}) for user in ("ann", "bob")
    )
    status, answer = client.call(
        "claim", client.make_token("eve@pve!t", {BRIDGE + "1": ["SDN.Use"]})
    )
    check(
        "a token for another bridge is refused", (status, BRIDGE + "0" in str(answer)), (403, True)
    )
    address = client.call("claim", first, "tiny", "secret-key")[1]["claim"]["address"]
    status, answer = client.call("claim", second, "tiny", "secret-key")
    check("a full network is named", (status, "10.0.6.0/24" in answer["error"]), (409, True))
    client.call("release", second, "tiny", "secret-key")
    confirmation = client.call("confirm", second, "tiny", "secret-key")[0]
    lists = [
        client.other.call("/v1/addresses", {"Authorization": f"PVEAPIToken={token}"})[1]
        for token in (second, client.token)
    ]
    history = client.other.call("/v1/history", {"Authorization": f"PVEAPIToken={client.token}"})[1]
    check(
        "others neither see, confirm nor release a claim",
        (
            "secret-key" in str([lists, history]),
            confirmation,
            address in [one["address"] for one in client.claims()],
        ),
        (False, 409, True),
    )
    client.lab.proxmox.do("token", name="ann@pve!t")
    wait("a refusal", lambda: client.call("claim", first, "tiny", "secret-key")[0] == 401, pause=1)
    print("a deleted token is refused")


def main() -> None:
    steps = [tofu] if sys.argv[1:] == ["tofu"] else [ansible, prometheus, shell, tokens]
    with page_lab.Lab(GUESTS, SETTINGS, count=3) as lab:
        for name in ("web1", "mail"):
            wait(name, lambda name=name: "vmid" in lab.nodes[0].ask("guest", "show", name))
        client = Client(lab)
        for step in steps:
            step(client)


if __name__ == "__main__":
    main()
