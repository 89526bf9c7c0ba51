"""Other people's servers, as this benchmark needs them."""

import base64
import json
import os
import pathlib
import socketserver
import threading
import urllib.request
from typing import NamedTuple

import dns.tsig
import dns_peers
import page_lab
from rig.waiting import DEADLINE
from sites import Site

KEY_SECRET = base64.b64encode(os.urandom(32)).decode()
KEY = dns.tsig.Key("pipam", KEY_SECRET)


class ZoneFile(NamedTuple):
    """A zone for dns_peers."""

    apex: str
    text: str

    def zone_file(self) -> str:
        return self.text


class Peer(dns_peers.Peer):
    key = KEY

    @property
    def pid(self) -> int:
        return self.process.pid


class Knot(Peer, dns_peers.Knot):
    """Lets anybody on this computer transfer its last zone."""

    def configure(self) -> list[str]:
        words = super().configure()
        rule = "acl:\n  - id: local\n    address: 127.0.0.1\n    action: transfer\n"
        self.write("knot.conf", rule + pathlib.Path(words[-1]).read_text() + "    acl: local\n")
        return words


class BIND(Peer, dns_peers.BIND):
    """Lets KEY update its zones, and anybody transfer them."""

    def configure(self) -> list[str]:
        words = super().configure()
        rights = "type primary; allow-update { key pipam; }; allow-transfer { any; };"
        key = f'key pipam {{ algorithm hmac-sha256; secret "{KEY_SECRET}"; }};\n'
        text = pathlib.Path(words[-1]).read_text()
        self.write("named.conf", key + text.replace("type primary;", rights))
        return words


class PowerDNS:
    """Has no caches, so that DNS shows each change at once."""

    CACHES = ("cache-ttl", "query-cache-ttl", "negquery-cache-ttl", "zone-cache-refresh-interval")

    def __init__(self, site: Site):
        settings = (f"--setting={name}=0" for name in self.CACHES)
        server = site.serve(page_lab.HERE / "powerdns.py", *settings)
        self.url, self.key, self.port = (server.facts[one] for one in ("direct", "key", "dns_port"))
        parent = server.process.pid
        self.pid = int(pathlib.Path(f"/proc/{parent}/task/{parent}/children").read_text())

    def create(self, zone: str) -> None:
        body = {"name": f"{zone}.", "kind": "Native", "nameservers": ["ns.example.net."]}
        request = urllib.request.Request(
            f"{self.url}/api/v1/servers/localhost/zones",
            json.dumps(body).encode(),
            {"X-API-Key": self.key},
        )
        urllib.request.urlopen(request, timeout=DEADLINE).close()


class MailSink(socketserver.StreamRequestHandler):
    """Accepts every message (RFC 5321), and drops it."""

    def handle(self) -> None:
        self.wfile.write(b"220 localhost\r\n")
        for line in self.rfile:
            if line.upper() == b"DATA\r\n":
                self.wfile.write(b"354 go on\r\n")
                while self.rfile.readline() not in (b".\r\n", b""):
                    pass
            self.wfile.write(b"221 bye\r\n" if line.upper() == b"QUIT\r\n" else b"250 done\r\n")


def accept_mail() -> None:
    server = socketserver.TCPServer(("127.0.0.1", 25), MailSink)
    threading.Thread(target=server.serve_forever, daemon=True).start()
