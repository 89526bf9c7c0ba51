#!/usr/bin/env python3
"""Which guests the inventory and the targets list, and at which address."""

import ssl
import urllib.request

from page_lab import Lab, container
from rig.waiting import DEADLINE, check, wait

SETTINGS = '[mapping."lab.example"]\nnetworks = ["10.0.0.0/16"]\n'


def guests():
    two_nics = container(101, "web", "10.0.9.11/24")
    two_nics["config"]["net1"] = "name=eth1,bridge=vmbr1,hwaddr=BC:24:11:01:00:65,ip=10.0.1.11/24"
    ignored = container(105, "ignored", "10.9.0.5/24", description="```pipam\nignore = true\n```\n")
    return [
        two_nics,
        container(102, "outside", "10.9.0.2/24"),
        ignored,
        container(103, "twin", "10.9.0.3/24"),
        container(104, "twin", "10.9.0.4/24"),
        container(106, "hidden", "10.9.0.6/24"),
    ]


def header(lab, name, grants):
    return {
        "Authorization": f"PVEAPIToken={name}={lab.proxmox.do('token', name=name, grants=grants)}"
    }


def main():
    with Lab(guests(), SETTINGS) as lab:
        node = lab.nodes[0]
        wait("the guests", lambda: len(node.ask("guest", "list")["guests"]) == 6)
        node.ctl("guest", "hide", "106")
        auditor = header(lab, "ann@pve!a", {"/": ["Sys.Audit", "VM.Audit"]})

        def inventory(query):
            hosts = node.call("/v1/inventory" + query, auditor)[1]["_meta"]["hostvars"]
            return {name: host["ansible_host"] for name, host in hosts.items()}

        named = {"web.lab.example": "10.0.9.11"}
        check("the primary address is not the lowest", inventory(""), named)
        everybody = {
            **named,
            "outside": "10.9.0.2",
            "guest_103": "10.9.0.3",
            "guest_104": "10.9.0.4",
        }
        check(
            "unnamed guests, but no hidden or ignored ones", inventory("?unnamed=true"), everybody
        )
        targets = node.call("/v1/targets?port=9100&unnamed=true", auditor)[1]
        check(
            "the same as targets",
            {target["targets"][0] for target in targets},
            {f"{address}:9100" for address in everybody.values()},
        )

        claimer = header(lab, "ci@pve!a", {"/sdn/zones/localnetwork/vmbr0": ["SDN.Use"]})
        request = urllib.request.Request(node.url + "/v1/openapi.yaml", None, claimer)
        trust = ssl.create_default_context(cafile=node.authority)
        with urllib.request.urlopen(request, None, DEADLINE, context=trust) as answer:
            check("any token reads the document", b"/v1/addresses/claim" in answer.read(), True)
        check("but no inventory", node.call("/v1/inventory", claimer)[0], 403)


if __name__ == "__main__":
    main()
