"""All that differs on purpose from what a release did. Only a wrong result may be corrected."""

import json
from typing import NamedTuple


class Difference(NamedTuple):
    """What a command of released_commands.py does otherwise than some releases."""

    releases: str
    # The beginning of pipamctl's arguments.
    command: str
    # The parts of the result that may differ, with blanks between them.
    places: str
    # What today's result has to contain, as JSON.
    right: str
    # The wrong result that this corrects.
    wrong: str

    def covers(self, release: str, line: str, difference: str, result: dict) -> bool:
        return (
            release in self.releases.split()
            and line.startswith(f"pipamctl {self.command}")
            and difference.startswith(tuple(f".{place}" for place in self.places.split()))
            and self.right in json.dumps(result)
        )


STALE_POINTER = "an entry's PTR record did not follow its name"
ONE_COLUMN = "only one column of names was read, and the import removed the names of the other"
TWIN = "a nameless twin of the entry appeared, and the name stayed behind"

COMMANDS = [
    Difference(
        "0.4.0 0.5.0",
        "zone import both.csv",
        "dns output.added output.differences output.edit.lines",
        '"added": 4',
        ONE_COLUMN,
    ),
    Difference(
        "0.4.0",
        "zone import both2.csv",
        "dns output.added output.differences output.edit.lines",
        '"added": 3',
        ONE_COLUMN,
    ),
    Difference(
        "0.4.0 0.5.0",
        "zone import host.csv",
        "dns output.added output.differences output.edit.lines",
        '"added": 3',
        ONE_COLUMN,
    ),
    Difference(
        "0.4.0",
        "record set svc.lab.example",
        "dns",
        "30.5.20.10.in-addr.arpa. 300 PTR svc",
        STALE_POINTER,
    ),
    Difference("0.4.0", "record set standby.lab.example", "dns", "300 PTR standby", STALE_POINTER),
    Difference("0.4.0", "record set shop.lab.example", "dns", "300 PTR shop", STALE_POINTER),
    Difference("0.4.0", "record remove tv.lab.example", "dns", "300 PTR tv", STALE_POINTER),
    Difference("0.4.0", "record add tv.lab.example", "dns", "300 PTR tv", STALE_POINTER),
    Difference(
        "0.5.0",
        "record set svc.lab.example A 10.20.5.30",
        "dns output",
        "+ svc.lab.example. 300 A 10.20.5.30",
        "the failover before it was refused, so the way back changed nothing",
    ),
    Difference(
        "0.4.0 0.5.0",
        "record set 50.5.20.10.in-addr.arpa PTR",
        "dns output.edit.lines",
        'PTR nas.lab.example.", "+ 50.5.20.10.in-addr.arpa. 300 PTR storage.lab.example.", '
        '"+ storage',
        "the new name did not answer in 0.4.0, and the old one not in 0.5.0",
    ),
    Difference(
        "0.5.0",
        "address claim lan --key next",
        "output.claim.address output.guest",
        "10.20.5.53",
        "the claim got the address that a device may still have",
    ),
    Difference(
        "0.4.0",
        "address claim lan --key dh",
        "output.claim.address output.claim.state output.guest",
        "10.20.5.52",
        "the claim got a leased address, which the DHCP server goes on giving out",
    ),
    Difference(
        "0.4.0",
        "address add lan --mac",
        "output.address output.changes output.outcome",
        '"unchanged"',
        "each repetition gave the same device another address",
    ),
    Difference(
        "0.4.0 0.5.0",
        "address import moved.csv",
        "dns output.changes output.edit.lines",
        "+ camera.lab.example. 300 A 10.20.7.22",
        TWIN,
    ),
    Difference(
        "0.4.0 0.5.0",
        "address import moved-by-name.csv",
        "output.changes output.edit output.outcome",
        "run pipamctl address set 10.20.5.23 --address 10.20.7.23",
        TWIN,
    ),
    Difference(
        "0.4.0 0.5.0",
        "address import twice.csv",
        "dns output.changes output.edit.lines",
        '"to": ["lamp.lab.example.", "00:00:5e:00:53:40"]',
        "two devices silently became one",
    ),
    Difference(
        "0.4.0",
        "undo",
        "status dns output",
        "(key add) cannot be undone",
        "it reverted the unrelated edit before the key",
    ),
    Difference(
        "0.4.0 0.5.0",
        "undo --yes",
        "status dns output",
        "(address release) cannot be undone",
        "it reverted the unrelated edit before the release",
    ),
    Difference(
        "0.4.0",
        "key add k3 --for kea",
        "output",
        "Override client update",
        "the recipe left out two settings that OPNsense needs",
    ),
]

# For released_answers.py: the start of the request, the recorded text, today's, and the reason.
# An empty recorded text stands for the whole answer.
EXCHANGES: list[tuple[str, str, str, str]] = [
    ("POST keys/", "pipam, nsupdate |", "pipam, nsupdate, proxmox |", "there is one more client"),
    ("POST records/", "; records of guests go with their guests", "", "no guest has that name"),
    (
        'POST networks/set {"network":"lan","vlan":5}',
        "",
        "409 conflict | the bridge and VLAN of network lan belong to [network.lan] in "
        "#/pve1/config.toml | set vlan there",
        "the refusal names the key",
    ),
    (
        'POST networks/remove {"network":"lan"}',
        "",
        "409 conflict | 10.0.5.0/24 comes from [network.lan] in #/pve1/config.toml | "
        "remove it there",
        "no change of the section removes it",
    ),
    (
        "POST networks/add",
        "; [mapping] in the same file gives its guests names",
        "",
        "a command may have named them",
    ),
    (
        "POST networks/add",
        "the first and the last address in full",
        "the lowest and then the highest address",
        "the order matters, and the last one may be short",
    ),
    ("POST networks/", " was added |", " is known |", "a network need not be added to be edited"),
    (
        "POST keys/add",
        "algorithm and secret.",
        r"algorithm and secret.\n# There, turn on \"Override client update\" and "
        r"\"Update on renew\".",
        "OPNsense has both off by default",
    ),
    (
        'POST addresses/claim {"subnet":"10.0.5.0/24","key":"b","strategy":"exact",'
        '"address":"10.0.5.11"}',
        "",
        "409 address_conflict | in use by guest 101 (db) | ask for another address, or give that "
        "guest another one; a claim for that guest needs its VMID or name, and VM.Config.Network "
        "on it",
        "a number alone does not get a guest's address, as in 0.3.0",
    ),
    (
        'POST addresses/add {"address":"10.0.5.45","mac":"00:00:5e:00:53:07"',
        '"warnings":[]',
        '"warnings":["00:00:5e:00:53:07 also has the entry for 10.0.5.44, which stays"]',
        "one device rarely has two addresses on purpose",
    ),
    (
        'POST records/add {"name":"i.s.test","type":"CNAME","data":["b.test."],"replace":true}',
        "get no address",
        "get no address; print their configuration again with pipamctl resolver, or b.test. itself "
        "may stop resolving",
        "dnsmasq then needs no-negcache",
    ),
    (
        'POST addresses/import?dry_run=true "IP;Hostname',
        "is only kept in the note, since web.lab.example. is a name of guest 102",
        "is not added to DNS, since web.lab.example. is a name of guest 102; it is only kept in "
        "the note",
        "the warning did not say that the name is missing in DNS",
    ),
    (
        'POST networks/add {"network":"held","prefix":"10.0.9.0/24"',
        "",
        '200 {"name":"held","named_guests":0,"outcome":"added","prefix":"10.0.9.0/24"}',
        "a second domain does not rename the hosts",
    ),
    (
        "",
        "not a text of 1 to 1004 visible ASCII characters",
        "empty, too long, or not a name",
        "that bound is of escaped names, and helps nobody",
    ),
    *(
        (
            start,
            "",
            f'400 invalid | "{given}" is not a legal host name; "{legal}" would be | use only '
            "letters, digits and hyphens in a name",
            "a name is proposed",
        )
        for start, given, legal in (
            ("GET guests?name=a%20b", "a b", "a-b"),
            ('POST guests/101/set {"name":"a b"}', "a b", "a-b"),
            ('POST guests/101/set {"name":"ü b"}', "ü b", "ue-b"),
            ('POST guests/101/set {"aliases":["ü b"]}', "ü b", "ue-b"),
            ('POST static-zones/add {"zone":"ü b"}', "ü b", "ue-b"),
        )
    ),
]
