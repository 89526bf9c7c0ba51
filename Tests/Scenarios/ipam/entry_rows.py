#!/usr/bin/env python3
"""An entry's row at NetBox or phpIPAM follows it through moves and undo, and spares others' rows.

PIPAM_PROGRAMS names the folder of the programs, and PIPAM_NETBOX_TEST a real NetBox.
"""

from edit_site import Site
from ipam_people import SharedNetBox, SharedPHPIPAM
from page_lab import Lab, container
from rig.waiting import becomes, check, wait

SETTINGS = """\
claim_networks = ["10.0.5.0/24"]
[mapping."lab.example"]
networks = ["10.0.5.0/24"]
[network.lan]
prefix = "10.0.5.0/24"
ranges = "10.0.5.50-10.0.5.59"
"""
# Each command, and the last numbers of the rows after it.
STEPS = [
    ("address add lan --name printer", [50]),
    ("address add 10.0.5.70 --name tv", [50]),
    ("address set tv --address 10.0.5.71", [50]),
    ("address remove printer", []),
    ("undo", [50]),
    ("address set printer --address 10.0.5.60 --name plotter", [60]),
    ("undo", [50]),
    ("record set printer.lab.example A 10.0.5.61", [61]),
]


def check_entries(site, server):
    def rows():
        return sorted({int(ip.rpartition(".")[2]) for ip in server.addresses()} - {250})

    for line, wanted in STEPS:
        site.run(line)
        becomes(line, rows, wanted)
    server.describe("10.0.5.61")
    site.run("address remove printer")
    wait("an edited row loses its mark", lambda: not server.marks()["10.0.5.61"])
    site.run("undo")
    wait("undo takes it back", lambda: server.marks()["10.0.5.61"])
    said = site.run("address set printer --address 10.0.5.62").stdout
    check("a move says what stays", "10.0.5.61 stays in use" in said, True)
    becomes("an edited row stays beside the new one", rows, [61, 62])
    site.run("address remove printer")
    becomes("the new one goes", rows, [61])
    server.add_address("10.0.5.62")
    wait("search shows the colleague's row", lambda: "ipam" in site.run("search 10.0.5.62").stdout)
    site.run("undo")
    wait("a conflict", lambda: "two holders: the entry printer" in site.run("conflicts").stdout)
    check("the colleague's row has no mark", bool(server.marks()["10.0.5.62"]), False)


def run(server):
    server.add_subnet("10.0.5.0/24")
    lab = Lab([container(101, "wiki", "10.0.5.250/24")], server.settings + SETTINGS)
    if isinstance(server, SharedNetBox):
        lab.nodes[0].run("setup", "netbox", "--yes")
    with lab:
        wait("the guest's address", server.addresses, pause=0.5)
        check_entries(Site(lab), server)
    if server.server:
        server.server.end()


if __name__ == "__main__":
    run(SharedPHPIPAM())
    run(SharedNetBox())
