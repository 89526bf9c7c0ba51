"""NetBox and phpIPAM as a colleague uses them, and the settings that lead an agent there."""

import ipaddress
import json
import os
import shlex
import subprocess
import urllib.error
import urllib.request

from netbox_lab import NetBox
from page_lab import HERE, Server
from rig.waiting import DEADLINE


def call(method: str, url: str, headers: dict[str, str], body: object = None) -> dict:
    """The JSON of an answer; empty for "not found"."""
    data = None if body is None else json.dumps(body).encode()
    headers = {**headers, "Content-Type": "application/json"}
    try:
        request = urllib.request.Request(url, data, headers, method=method)
        with urllib.request.urlopen(request, timeout=DEADLINE) as answer:
            return json.loads(answer.read() or b"{}")
    except urllib.error.HTTPError as error:
        if error.code != 404:
            raise
        return {}


class SharedNetBox(NetBox):
    """The NetBox of PIPAM_NETBOX_TEST ("URL TOKEN"), or else the stand-in."""

    def __init__(self) -> None:
        place = os.environ.get("PIPAM_NETBOX_TEST", "").split()
        self.server = None if place else Server(HERE / "netbox.py")
        super().__init__(*place or (self.server.facts["url"], "0" * 40))
        self.settings = (
            f'[ipam.netbox]\nurl = "{self.url}"\ntoken = "{self.token}"\ncluster = "pve1"\n'
            "insecure = true\nauto_approve = true\ndelay = 0\n"
        )

    def add_subnet(self, prefix: str) -> int:
        return self.ask("POST", "ipam/prefixes/", {"prefix": prefix})["id"]

    def add_address(self, address: str) -> None:
        self.ask("POST", "ipam/ip-addresses/", {"address": f"{address}/24"})

    def path(self, address: str) -> str:
        return f"ipam/ip-addresses/{self.addresses()[address]['id']}/"

    def describe(self, address: str, text: str = "rule 17") -> None:
        self.ask("PATCH", self.path(address), {"description": text})

    def renumber(self, address: str, new: str) -> None:
        self.ask("PATCH", self.path(address), {"address": f"{new}/24"})

    def unmark(self, address: str) -> None:
        self.ask("PATCH", self.path(address), {"custom_fields": {"pipam_guest": None}})

    def marks(self) -> dict[str, str]:
        return {ip: row["custom_fields"].get("pipam_guest") for ip, row in self.addresses().items()}

    def addresses(self) -> dict[str, dict]:
        return {row["address"].split("/")[0]: row for row in self.rows("ipam/ip-addresses/")}


class SharedPHPIPAM:
    """The phpIPAM at a place ("URL APP CODE"), or else the stand-in."""

    def __init__(self, place: str = "") -> None:
        self.server = None if place else Server(HERE / "phpipam.py", "--code", "code")
        self.url, self.app, self.code = place.split() or (self.server.facts["url"], "pipam", "code")
        self.subnets = []
        self.settings = (
            f'[ipam.phpipam]\nurl = "{self.url}"\napp = "{self.app}"\ntoken = "{self.code}"\n'
            "insecure = true\nauto_approve = true\ndelay = 0\n"
        )

    def ask(self, method: str, path: str, body: object = None) -> dict:
        return call(method, f"{self.url}/api/{self.app}/{path}", {"token": self.code}, body)

    def add_subnet(self, prefix: str, parent: int = 0) -> int:
        subnet, mask = prefix.split("/")
        body = {"subnet": subnet, "mask": mask, "sectionId": 1, "masterSubnetId": parent}
        self.subnets.append(int(self.ask("POST", "subnets/", body)["id"]))
        return self.subnets[-1]

    def add_address(self, address: str) -> None:
        """In the subnet that was added last."""
        self.ask("POST", "addresses/", {"ip": address, "subnetId": self.subnets[-1]})

    def path(self, address: str) -> str:
        return f"addresses/{self.addresses()[address]['id']}/"

    def describe(self, address: str, text: str = "rule 17") -> None:
        self.ask("PATCH", self.path(address), {"description": text})

    def renumber(self, address: str, new: str) -> None:
        """The API cannot. PIPAM_PHPIPAM_SQL is a command that runs SQL at a real server."""
        row = int(self.addresses()[address]["id"])
        if self.server:
            self.server.do("renumber", row=row, ip=new)
            return
        sql = f"UPDATE ipaddresses SET ip_addr = {int(ipaddress.ip_address(new))} WHERE id = {row}"
        command = shlex.split(os.environ["PIPAM_PHPIPAM_SQL"])
        subprocess.run(command, input=sql, text=True, timeout=DEADLINE, check=True)

    def unmark(self, address: str) -> None:
        self.ask("PATCH", self.path(address), {"custom_pipam": ""})

    def marks(self) -> dict[str, str]:
        return {ip: row["custom_pipam"] for ip, row in self.addresses().items()}

    def addresses(self) -> dict[str, dict]:
        answers = (self.ask("GET", f"subnets/{one}/addresses/") for one in self.subnets)
        return {row["ip"]: row for answer in answers for row in answer.get("data", [])}
