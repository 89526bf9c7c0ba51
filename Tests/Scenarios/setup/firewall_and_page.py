#!/usr/bin/env python3
"""Proxmox's firewall and the page's certificates, on the host of proxmox_host.py. Each program runs
as the user that its unit gives it. Needs root.

    firewall_and_page.py PROGRAMS
"""

import json
import os
import pathlib
import shutil
import ssl
import subprocess
import sys
import threading
import unittest.mock
import urllib.error
import urllib.request

import proxmox_host as host
from rig.barrier import settled
from rig.control import Control
from rig.waiting import wait

PROGRAMS = os.path.abspath(sys.argv[1])
AGENT = Control(pathlib.Path("/run/pipam/control.sock"), f"{PROGRAMS}/pipamctl")
ROOT = host.HERE.parents[2]
PVE = pathlib.Path("/etc/pve")
PAGE_USER = 991
CA = pathlib.Path("/var/lib/pipam-web/ca.crt")


def setup(*words: str) -> str:
    status, text = host.Checks(PROGRAMS).in_script("--yes", *words)
    assert status == 0, text
    return text


def blocked() -> dict | None:
    status = AGENT.ask("status")
    return next((one for one in status["problems"] if one["code"] == "firewall_blocks"), None)


def write(path: str, text: str) -> None:
    """A file of Proxmox's, which the agent's user may not read."""
    (PVE / path).parent.mkdir(exist_ok=True)
    (PVE / path).touch(0o640)
    (PVE / path).write_text(text)


def firewall() -> None:
    rules = "[OPTIONS]\n\nenable: 1\n\n[RULES]\nIN SSH(ACCEPT) -log nolog\n"
    write("firewall/cluster.fw", rules)
    # The agent has just started, and names the port of DNS once it listens there.
    wait("status names the firewall", lambda: "53/udp" in str(blocked()))
    message = blocked()["message"]
    assert all(port in message for port in ("53/udp", " 53/tcp", "8053/tcp", "8553/tcp")), message
    text = setup()
    assert "answers on this host" in text and (PVE / "firewall/cluster.fw").read_text() == rules
    for line in text.splitlines():
        if line.startswith("  pvesh "):
            host.run("sh", "-c", line)
    wait("the commands that setup prints open the ports", lambda: not blocked())
    opened = "IN ACCEPT -source 10.0.5.0/24,10.0.6.0/24 -p udp -dport 53\n"
    assert opened in (PVE / "firewall/cluster.fw").read_text()
    assert "-source 10.0.5.0/24 -p tcp -dport 8053\n" in (PVE / "firewall/cluster.fw").read_text()

    write("local/host.fw", "[RULES]\nIN DROP -p tcp -dport 8000:8100\n")
    problem = wait("a rule of the host counts", blocked)
    assert problem["message"].endswith("blocks 8053/tcp (the page)"), problem
    host.run("sh", "-c", problem["remedy"].removeprefix("run "))
    wait("and the remedy of status goes before it", lambda: not blocked())
    assert "firewall" not in setup()


def shown() -> bytes | None:
    try:
        return ssl.PEM_cert_to_DER_cert(ssl.get_server_certificate(("127.0.0.1", 8053)))
    except OSError:
        return None


def is_issued_by_ca() -> bool:
    try:
        trust = ssl.create_default_context(cafile=CA)
        urllib.request.urlopen("https://127.0.0.1:8053/", context=trust).close()
    except OSError:
        return False
    return True


def login_status(number: int) -> object:
    """The status for a token that the page has not seen yet, so that it has to ask Proxmox."""
    state = json.loads(host.STATE.read_text())
    name = f"pipam@pve!t{number}"
    state["secrets"][name] = "secret"
    host.STATE.with_suffix(".new").write_text(json.dumps(state))
    host.STATE.with_suffix(".new").rename(host.STATE)
    request = urllib.request.Request(
        "https://127.0.0.1:8053/session", headers={"Authorization": f"PVEAPIToken={name}=secret"}
    )
    try:
        with urllib.request.urlopen(request, context=ssl._create_unverified_context()) as answer:
            return answer.status
    except urllib.error.HTTPError as refusal:
        return f"{refusal}: {refusal.read().decode()}"
    except OSError as error:
        return str(error)


class Page:
    """What pipam-web.service and pipam-web-renew.service run."""

    def __enter__(self) -> "Page":
        web = [f"{PROGRAMS}/pipam", "web"]
        host.run(*web, "prepare")
        user = ["setpriv", f"--reuid={PAGE_USER}", f"--regid={PAGE_USER}", "--clear-groups"]
        self.processes = [
            subprocess.Popen([*user, *web, "serve", "--page", "/run/page"]),
            subprocess.Popen([*web, "prepare", "--follow"]),
        ]
        return self

    def __exit__(self, kind, *_) -> None:
        for process in self.processes:
            assert kind or process.poll() is None, f"{process.args} has ended"
            process.terminate()
            assert process.wait(host.PATIENCE) == 0 or kind


class API:
    """Proxmox's API, whose certificate can be changed."""

    def __init__(self) -> None:
        self.context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        self.context.sni_callback = lambda client, *_: setattr(client, "context", self.context)
        with unittest.mock.patch("ssl.create_default_context", return_value=self.context):
            host.serve_api()

    def show(self, certificate: os.PathLike, key: os.PathLike) -> None:
        """A context that is in use would fail handshakes between loading the one and the other."""
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        context.load_cert_chain(certificate, key)
        self.context = context


def in_file(name: str) -> bytes:
    return ssl.PEM_cert_to_DER_cert((PVE / "local" / name).read_text())


def proxmox_certificate(api: API) -> None:
    from fakepve.certs import make_cert

    write("local/pve-ssl.key", pathlib.Path("/run/api/fakepve.key").read_text())
    setup("--proxmox-certificate")
    with Page():
        wait("the page has the installer's certificate", lambda: shown() == in_file("pve-ssl.pem"))
        statuses, is_over = [], threading.Event()

        def log_in() -> None:
            while not is_over.wait(0.1):
                statuses.append(login_status(len(statuses)))

        client = threading.Thread(target=log_in, daemon=True)
        client.start()
        for name in ("ordered", "renewed"):
            certificate, key, _ = make_cert("/run/api", name)
            write("local/pveproxy-ssl.key", pathlib.Path(key).read_text())
            write("local/pveproxy-ssl.pem", pathlib.Path(certificate).read_text())
            api.show(certificate, key)
            wait(f"then one that was {name}", lambda: shown() == in_file("pveproxy-ssl.pem"))
        for ending in ("pem", "key"):
            (PVE / f"local/pveproxy-ssl.{ending}").unlink()
        api.show(PVE / "local/pve-ssl.pem", PVE / "local/pve-ssl.key")
        wait("and the first once these are deleted", lambda: shown() == in_file("pve-ssl.pem"))
        is_over.set()
        client.join()
        assert set(statuses) == {200}, statuses
        print("no request was dropped", flush=True)
        certificate, key, _ = make_cert("/run/api", "apart")
        write("local/pveproxy-ssl.pem", pathlib.Path(certificate).read_text())
        os.mkdir("/etc/default")
        pathlib.Path("/etc/default/pveproxy").write_text(f'TLS_KEY_FILE="{key}"\n')
        wait("a key may be in TLS_KEY_FILE", lambda: shown() == in_file("pveproxy-ssl.pem"))


def links() -> None:
    """Mail has the same address of the page as pipamctl web."""
    os.remove("/etc/default/pveproxy")
    for names, wanted in (
        ("DNS:example.net,DNS:*.example.net", f"{os.uname().nodename}.example.net"),
        ("DNS:proxmox.example.net", "proxmox.example.net"),
    ):
        order = "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=x"
        files = f"-keyout {PVE}/local/pveproxy-ssl.key -out {PVE}/local/pveproxy-ssl.pem"
        host.run(*f"{order} {files} -addext subjectAltName={names}".split())
        host.run(f"{PROGRAMS}/pipam", "web", "prepare")
        for text in (setup(), AGENT.ctl("web")):
            assert f"https://{wanted}:8053/" in text, text
    assert "example.net" not in setup("--no-proxmox-certificate")


def another_cluster() -> None:
    """pvecm add replaces /etc/pve with that of another cluster."""
    setup("--no-proxmox-certificate")
    with Page():
        wait("by default the page has a certificate of the cluster's CA", is_issued_by_ca)
        former = CA.read_text()
        shutil.rmtree(PVE / "priv/pipam")
        pathlib.Path("/run/other.toml").write_text('data_dir = "/run/other"\n')
        host.run(f"{PROGRAMS}/pipam", "enroll", "--config", "/run/other.toml")
        wait("after pvecm add, ca.crt is the new cluster's", lambda: CA.read_text() != former)
        wait("and so is the page's certificate", is_issued_by_ca)


def main() -> None:
    if "PROXMOX_HOST" not in os.environ:
        os.environ["PROXMOX_HOST"] = "1"
        spaces = ["--mount", "--net", "--uts", "--pid", "--fork", "--kill-child", "--mount-proc"]
        os.execvp("unshare", ["unshare", *spaces, sys.executable, __file__, PROGRAMS])
    host.make_host()
    with open("/etc/passwd", "a") as users, open("/etc/group", "a") as groups:
        users.write(f"pipam-web:x:{PAGE_USER}:{PAGE_USER}::/:/bin/sh\n")
        groups.write(f"pipam-web:x:{PAGE_USER}:\n")
    os.environ.update(PATH=f"{host.COMMANDS}:{os.environ['PATH']}", PVEUM_STATE=str(host.STATE))
    shutil.copytree(ROOT / "Sources/Serve/WebServing/page", "/run/page")
    os.mkdir("/run/pipam-files")
    api = API()
    (PVE / ".members").chmod(0o440)
    copies = os.environ | {"RUNTIME_DIRECTORY": "/run/pipam-files"}
    subprocess.Popen(["sh", ROOT / "systemd/copy-files"], env=copies, group=host.AGENT)
    agent = host.Agent(PROGRAMS)
    setup("--web")
    agent.stop()
    host.Agent(PROGRAMS)
    settled([AGENT])
    try:
        firewall()
        proxmox_certificate(api)
        links()
        another_cluster()
    except AssertionError:
        print(pathlib.Path("/run/agent.log").read_text()[-3000:])
        raise


if __name__ == "__main__":
    main()
