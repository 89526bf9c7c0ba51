"""The servers of an office that `pipamctl provider` connects: all real, beside the lab's hosts."""

import asyncio
import http.client
import http.server
import json
import ssl
import subprocess
import threading
import urllib.request

from cluster_history import SCHEMA
from cluster_network import HUB
from problem_hosts import write
from problem_proxmox import certificate
from rig.name_server import NameServer
from rig.waiting import wait

COMPANY = "office.example"
GUESTS = f"vm.{COMPANY}"
REVERSE = "5.0.10.in-addr.arpa"
UNBOUND = """
server:
  interface: {hub}@5303
  access-control: 0.0.0.0/0 allow
  username: ""
  chroot: ""
  directory: "{directory}"
  pidfile: ""
  use-syslog: no
  module-config: "iterator"
  cache-max-ttl: 0
  cache-max-negative-ttl: 0
stub-zone:
  name: "."
  stub-addr: {hub}@5301
stub-zone:
  name: "{zone}"
  stub-addr: {hub}@5301
"""
BIND_SETTINGS = """
options {{ directory "{directory}"; pid-file none; session-keyfile none; recursion no;
    listen-on port 5302 {{ {hub}; }}; listen-on-v6 {{ none; }}; dnssec-validation no; }};
controls {{ }};
include "{directory}/writer.key";
include "{directory}/successor.key";
include "{directory}/reader.key";
zone "{zone}" {{
    type primary;
    file "zone";
    update-policy {{ grant writer subdomain {names} A AAAA CNAME TXT;
        grant successor subdomain {guests} A AAAA CNAME TXT; }};
    allow-transfer {{ key writer; key successor; key reader; }};
}};
"""
BIND_ZONE = """
zone "{zone}" {{ type primary; file "{zone}"; allow-transfer {{ key writer; }}; {policy} }};
"""
ZONE = "@ 60 SOA ns admin 1 3600 600 86400 60\n@ 60 NS ns\nns 60 A 10.0.9.53\nmail 60 A 10.0.9.25\n"


def start(directory, *words):
    with open(directory / "log", "ab") as log:
        return subprocess.Popen(words, stdout=log, stderr=log)


class PowerDNS:
    """Has the company's zone with records made by hand, and lets only some hosts at its API."""

    KEY = "the-office-key"
    URL = f"http://{HUB}:8081"
    dns = NameServer(HUB, 5301)

    def __init__(self, lab, hosts):
        self.directory = lab.directory / "office"
        self.directory.mkdir()
        with open(SCHEMA) as schema:
            subprocess.run(["sqlite3", self.directory / "db"], stdin=schema, check=True)
        self.start(hosts)
        self.create(COMPANY)
        self.set(f"mail.{COMPANY}", "10.0.9.25")

    def start(self, hosts):
        allowed = ",".join([HUB, *(host.address for host in hosts)])
        self.process = start(
            self.directory,
            "pdns_server",
            "--no-config",
            "--launch=gsqlite3",
            f"--gsqlite3-database={self.directory}/db",
            f"--socket-dir={self.directory}",
            f"--local-address={HUB}:5301",
            "--security-poll-suffix=",
            "--cache-ttl=0",
            "--api=yes",
            f"--api-key={self.KEY}",
            f"--webserver-address={HUB}",
            f"--webserver-allow-from={allowed}",
        )
        wait("PowerDNS answers", lambda: self.call("GET", "") is not None)

    def stop(self):
        self.process.kill()
        self.process.wait()

    def call(self, method, path, body=None):
        request = urllib.request.Request(
            f"{self.URL}/api/v1/servers/localhost/zones{path}",
            body and json.dumps(body).encode(),
            {"X-API-Key": self.KEY, "Content-Type": "application/json"},
            method=method,
        )
        with urllib.request.urlopen(request, timeout=30) as answer:
            return json.loads(answer.read() or "null")

    def create(self, zone):
        self.call("POST", "", {"name": f"{zone}.", "kind": "Native"})

    def set(self, name, address):
        """Makes a record by hand."""
        rrset = {"name": f"{name}.", "type": "A", "ttl": 300, "changetype": "REPLACE"}
        rrset["records"] = [{"content": address, "disabled": False}]
        self.call("PATCH", f"/{COMPANY}.", {"rrsets": [rrset]})

    def records(self, zone=COMPANY):
        """The data of all record sets but the SOA, by name."""
        return {
            rrset["name"].rstrip("."): [record["content"] for record in rrset["records"]]
            for rrset in self.call("GET", f"/{zone}.")["rrsets"]
            if rrset["type"] != "SOA"
        }


def start_unbound(lab):
    """The office's resolver, which gets the company's zone from PowerDNS."""
    directory = lab.directory / "unbound"
    write(directory / "conf", UNBOUND.format(hub=HUB, directory=directory, zone=COMPANY))
    start(directory, "unbound", "-d", "-c", directory / "conf")
    return NameServer(HUB, 5303)


class BIND:
    """Has the company's zone. Each key but `reader` may update the guests' names, and `writer`
    all of `names`. That key may also update `zones`, and read `read_only`."""

    ADDRESS = f"{HUB}:5302"
    dns = NameServer(HUB, 5302)

    def __init__(self, lab, names=GUESTS, zones=(), read_only=()):
        directory = lab.directory / "bind"
        self.keys = {name: self.new_key(name) for name in ("writer", "successor", "reader")}
        for name, text in self.keys.items():
            write(directory / f"{name}.key", text)
        write(directory / "zone", ZONE)
        settings = BIND_SETTINGS.format(
            hub=HUB, directory=directory, zone=COMPANY, guests=GUESTS, names=names
        )
        for zone in (*zones, *read_only):
            write(directory / zone, ZONE)
            policy = "allow-update { key writer; };" if zone in zones else ""
            settings += BIND_ZONE.format(zone=zone, policy=policy)
        write(directory / "conf", settings)
        self.process = start(directory, "named", "-g", "-n", "1", "-c", directory / "conf")
        wait("BIND answers", lambda: self.dns.resolve(f"mail.{COMPANY}"))

    @staticmethod
    def new_key(name):
        return subprocess.check_output(["tsig-keygen", "-a", "hmac-sha512", name], text=True)


class Front:
    """A proxy with PowerDNS under the path /dns. `answer` may give a request another answer: it is
    called with method and path, and returns status, headers and body, or nothing."""

    def __init__(self):
        self.answer = lambda method, path: None
        front = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def relay(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0))) or None
                path = self.path.removeprefix("/dns")
                status, headers, octets = front.answer(self.command, path) or self.ask(path, body)
                self.send_response(status)
                for name, value in (headers | {"Content-Length": len(octets)}).items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(octets)

            def ask(self, path, body):
                connection = http.client.HTTPConnection(HUB, 8081, timeout=30)
                key = {"X-API-Key": self.headers["X-API-Key"]}
                connection.request(self.command, path, body, key)
                answer = connection.getresponse()
                return answer.status, {}, answer.read()

            def log_message(self, *_):
                pass

        for method in ("GET", "PUT", "PATCH", "POST"):
            setattr(Handler, f"do_{method}", Handler.relay)
        server = http.server.ThreadingHTTPServer((HUB, 0), Handler)
        self.url = f"http://{HUB}:{server.server_port}/dns"
        threading.Thread(target=server.serve_forever, daemon=True).start()


class TLSProxy:
    """Puts TLS in front of a port of the hub. `pem` has its certificate and its private key."""

    def __init__(self, lab, port):
        self.port, self.pem = port, "".join(certificate())
        write(lab.directory / "proxy.pem", self.pem)
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        context.load_cert_chain(lab.directory / "proxy.pem")
        loop = asyncio.new_event_loop()
        server = loop.run_until_complete(asyncio.start_server(self.relay, HUB, 0, ssl=context))
        self.url = f"https://{HUB}:{server.sockets[0].getsockname()[1]}"
        threading.Thread(target=loop.run_forever, daemon=True).start()

    async def relay(self, reader, writer):
        far_reader, far_writer = await asyncio.open_connection(HUB, self.port)

        async def copy(source, target):
            while octets := await source.read(1 << 16):
                target.write(octets)
            target.close()

        await asyncio.gather(
            copy(reader, far_writer), copy(far_reader, writer), return_exceptions=True
        )
