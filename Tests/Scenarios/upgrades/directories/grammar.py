"""What people, guests and other programs do to a host: the grammar of `comparing`, and more.

A line is for the shell, unless its first word is one of `Writer.actors`. A release that does not
know a command or an option refuses the line, which then does not count.
"""

import random

from comparing.sequences import GRAMMAR as EVERYDAY
from comparing.sequences import expand
from comparing.set_up_host import ADDRESSES, DOMAIN, NETWORKS

LAN = NETWORKS[0]
NAMES = ["nas", "printer", "tv", "web", "db", "office"]
# Sequential claims get these, so guests, entries and records stand in their way.
LOW_ADDRESSES = [f"10.0.5.{host}" for host in range(1, 10)]
# Most entries would be refused at those.
QUIET_ADDRESSES = [f"10.0.5.{host}" for host in range(100, 130)]
VMIDS = [str(vmid) for vmid in range(101, 107)]
CHILD = f"office.{DOMAIN}"

# Lines that aim at a rule which some level has changed. Within a story, {a} and {b} are two
# addresses, {n} and {m} two names, {g} a guest and {k} a key of a claim.
STORIES = [
    # What a claim avoids.
    ["pipamctl record add {n}.{d} A <next>", "<take>", "<take>"],
    ["proxmox create {g} {n} <next>", "proxmox destroy {g}", "<take>", "<take>"],
    ["proxmox create {g} {n} <next>", "proxmox stop {g}", "<take>"],
    ["settings inner", "<take>", "<take>", "<take>"],
    ["pipamctl network add inner 10.0.5.8/30", "<take>", "<take>"],
    ["settings declared", "<take>", "<claim6>"],
    ["foreman reserve <next> <mac> {n}", "<take>", "foreman add {n}.{d} {b}", "<take>"],
    ["pipamctl address claim {lan} --key {k} --address <spared>", "{confirm}"],
    # Which free address comes first.
    ["{claim}", "{confirm}", "<take>", "pipamctl address release {lan} --key {k}", "<take>"],
    ["{claim} --ttl 60", "<take>", "later 600", "<take>", "{claim}", "{confirm}"],
    ["pipamctl address add <next> --name {n}", "pipamctl address set {n} --address {b}", "<take>"],
    # Claims and their guests.
    ["proxmox create {g} {n} {a}", "{claim} --vmid {g}", "{confirm}"],
    ["proxmox create {g} {n} {a}", "{claim} --address {a} --name {n}", "{confirm}"],
    ["{claim} --address {a} --follow-guest", "proxmox create {g} {n} {a}", "<maybe_gone>"],
    [
        "pipamctl address claim {lan} --id the-id-of-the-claim-{k} --name {n} --follow-guest",
        "pipamctl address confirm {lan} --id the-id-of-the-claim-{k}",
        "pipamctl address claim {lan} --id the-id-of-the-claim-{k}",
    ],
    # Entries and their records.
    ["{entry}", "pipamctl record set {n}.{d} A {b} --ttl 900 --comment <note>"],
    ["{entry}", "pipamctl record remove {n}.{d}", "<maybe_undo>"],
    ["{entry}", "pipamctl record set {n}.{d} A 10.0.5.255"],
    ["{entry}", "pipamctl record set {ptr} PTR {m}.{d}.", "<maybe_undo>"],
    ["{entry}", "pipamctl record remove {ptr}", "pipamctl address set {a} --note <note>"],
    ["{entry}", "{ttl}", "pipamctl address set {a} --name {m} --replace", "<maybe_undo>"],
    ["{entry}", "pipamctl record add {m}.{d} A {a}", "pipamctl address set {a} --address {b}"],
    ["pipamctl record add {n}.{d} A {a}", "pipamctl address add {a} --name {m}"],
    ["{entry} --alias {m}", "pipamctl address remove {a}", "pipamctl undo", "pipamctl undo"],
    ["{entry}", "proxmox create {g} {n} {a}", "pipamctl guest set {g} --alias {m}"],
    # Names that guests and own records both want.
    ["proxmox create {g} {n} {a}", "pipamctl record add {n}.{d} <data><replace>"],
    ["pipamctl record add {n}.{d} <data>", "proxmox create {g} {n} {a}"],
    # Zones inside zones, and their undo.
    ["pipamctl record add {n}.{d} CNAME {m}.{d}.", "pipamctl zone add {n}.{d}<replace>"],
    [
        "pipamctl record add {child} NS ns.{child}.",
        "pipamctl record add ns.{child} A {a}",
        "pipamctl zone add {child}<replace>",
        "pipamctl record add {n}.{child} A {b}",
    ],
    [
        "pipamctl zone add office.example",
        "pipamctl address add {a} --name {n}.office.example",
        "pipamctl zone remove office.example --with-records",
        "pipamctl zone undo office.example",
    ],
    ["{entry}", "<zone_file> --zone {d} <merge>", "pipamctl zone undo {d}"],
    ["<zone_file> --zone office.example", "pipamctl zone dnssec enable office.example"] * 2,
    # Undo behind other changes.
    ["{claim}", "{entry}", "{claim}", "pipamctl undo"],
    ["{entry}", "<take>", "pipamctl undo"],
    ["pipamctl key set kea --type A", "pipamctl undo", "update kea add {n}.{d} TXT <note>"],
    # Keys beside other owners.
    ["update kea lease {n}.{d} {a}", "pipamctl record add {n}.{d} <data><replace>"],
    ["pipamctl record add {n}.{d} TXT <note>", "update kea lease {n}.{d} {a}"],
    ["update kea lease {n}.{d} {a}", "proxmox create {g} {n} {b}", "update kea delete {n}.{d}"],
    [
        "pipamctl record add _acme-challenge.{n}.{d} TXT own",
        "update certbot add _acme-challenge.{n}.{d} TXT <note>",
    ],
    # Mutes.
    ["pipamctl record add {k}.{d} CNAME no.{d}.", "pipamctl problem mute record_target_missing"],
    ["proxmox create 105 {n} {a}", "proxmox create 106 {n} {b}", "pipamctl problem mute <code>"],
]
# What most hosts begin with, so that later lines find guests, keys and signed zones.
OPENING = [
    "proxmox create 101 db <low>",
    "proxmox create 102 web <low>",
    "proxmox create 103 <name> <address>",
    "pipamctl key add kea --for kea",
    "pipamctl key add certbot --for certbot",
    "pipamctl problem mute guest_no_address <guest>",
    f"pipamctl zone dnssec enable {DOMAIN} <signing>",
    f"pipamctl zone add {CHILD}",
    f"pipamctl zone dnssec enable {CHILD} <signing>",
    "delegate",
    "pipamctl guest set 102 --alias www",
    "pipamctl guest set 101 <guest_edit>",
    "update kea lease <owner> <address>",
    "foreman reserve <low> <mac> metal",
]
# What may happen before a restore, which is refused where records or keys were made.
BEFORE_RESTORE = [
    "pipamctl address claim <network> --key early<key> --strategy random",
    "take 10.0.6.0/24 --strategy random",
    "proxmox <proxmox>",
]
ZONE_FILE = (
    "printf '%s\\n' '@ <ttl> SOA ns hostmaster <serial> 7200 900 1209600 300' '@ 3600 NS ns' "
    "'ns 3600 A <address>' '<name> <ttl> <data>' '<name> <ttl> A <address>' > zone; "
    "pipamctl zone import zone"
)

GRAMMAR = EVERYDAY | {
    "name": NAMES,
    "low": LOW_ADDRESSES,
    "address": [*ADDRESSES, *LOW_ADDRESSES],
    # The writer puts in one of the first addresses that no claim has.
    "next": ["NEXT"],
    "spared": ["10.0.5.1", "10.0.5.8", "10.0.5.11", "10.0.5.20"],
    "guest": VMIDS,
    "guest_name": ["<name>", "<name>", "<name>", "<name>.home", f"<name>.{CHILD}"],
    "key": ["one", "two", "three", "<name>", "<mac>"],
    "trial": [""],
    "form": [""],
    "ttl": ["60", "900", "7200"],
    "serial": ["7", "2030010101", "2030010150"],
    "merge": ["--merge", "--merge --replace", "--replace"],
    "own_zone": ["office.example", CHILD, f"tv.{DOMAIN}", "6.0.10.in-addr.arpa"],
    "any_zone": [DOMAIN, DOMAIN, CHILD, "<own_zone>", "5.0.10.in-addr.arpa"],
    "signing": ["", "", "--separate-keys", "--denial nsec3", "--algorithm ed25519"],
    "client": ["kea", "certbot", "nsupdate"],
    "zone_file": [ZONE_FILE],
    "take": [f"take {LAN}", f"take {LAN}", f"take {LAN} --strategy random"],
    "claim6": [f"take {NETWORKS[1]}"],
    "guest_edit": ["--name <name> --replace", "--address <address>", "--link 8080"],
    "maybe_undo": ["pipamctl undo", ""],
    "maybe_gone": ["proxmox destroy {g}", ""],
    "proxmox": [
        *["create <guest> <guest_name> <address>"] * 2,
        "rename <guest> <guest_name>",
        "move <guest> <address>",
        *["start <guest>", "stop <guest>", "destroy <guest>"],
    ],
    "zones": [
        "record add <name>.<any_zone> <data> --ttl <ttl> --comment <note><replace>",
        "record add <owner> <data> --ttl <ttl> --if-absent",
        "record remove <owner> --if-version 1",
        "zone add <own_zone><replace>",
        "zone add <own_zone> --days 1",
        "zone remove <own_zone> --with-records",
        "zone undo <any_zone>",
        "zone dnssec enable <any_zone> <signing>",
        "zone dnssec roll <any_zone>",
        "zone dnssec ds-seen <any_zone>",
        "zone dnssec disable <own_zone> --parent-removed",
    ],
    "upkeep": [
        "key add <client> --for nsupdate",
        "key set <client> --zone <any_zone>",
        "key set <client> --new-secret",
        "key remove <client>",
        "guest set <guest> <guest_edit>",
        "guest hide <guest>",
        "problem mute guest_name_taken <guest>",
        "problem unmute <code>",
        "network add iot 10.0.7.0/24 --domain iot.example",
        "network set <network> --description <note>",
        "network remove iot",
    ],
    "code": ["record_target_missing", "guest_name_taken", "guest_address_contradicted"],
    "update": [
        "kea lease <owner> <address>",
        "<client> add <owner> <data>",
        "<client> delete <owner>",
        "certbot add _acme-challenge.<owner> TXT <note>",
    ],
    "foreman": [
        *["reserve <low> <mac> <name>", "add <owner> <address>"] * 2,
        *["free <mac>", "remove <owner>"],
    ],
    "command": [
        *["pipamctl <edit>"] * 8,
        *["pipamctl <claim>", "<take>", "proxmox <proxmox>", "pipamctl <zones>"] * 3,
        *["pipamctl <upkeep>", "update <update>", "foreman <foreman>", "pipamctl undo"] * 2,
        "<import>",
        "<zone_file> --zone <own_zone><replace>",
        "settings <change>",
    ],
    "change": ["inner", "declared", "ttl", "domain"],
}
STORY_SHARE, OPENING_SHARE = 0.45, 0.8


def story(dice: random.Random) -> list[str]:
    lines = dice.choice(STORIES)
    is_about_entry = any("{entry}" in line for line in lines)
    a, b = dice.sample(QUIET_ADDRESSES if is_about_entry else LOW_ADDRESSES, 2)
    n, m = dice.sample(NAMES, 2)
    key = f"k{dice.randrange(100)}"
    values = {"a": a, "b": b, "n": n, "m": m, "k": key, "g": dice.choice(VMIDS)}
    values |= {"d": DOMAIN, "child": CHILD, "lan": LAN}
    values |= {
        "ptr": f"{a.rpartition('.')[2]}.5.0.10.in-addr.arpa",
        "claim": f"pipamctl address claim {LAN} --key {key}",
        "confirm": f"pipamctl address confirm {LAN} --key {key}",
        "entry": f"pipamctl address add {a} --name {n} --replace",
        "ttl": f"pipamctl record set {n}.{DOMAIN} A {a} --ttl 900 --comment kept",
    }
    drawn = (expand(line, dice, GRAMMAR).format(**values) for line in lines)
    return [line for line in drawn if line]


def opening(dice: random.Random) -> list[str]:
    return [expand(line, dice, GRAMMAR) for line in OPENING if dice.random() < OPENING_SHARE]


def before_restore(dice: random.Random) -> list[str]:
    return [expand(line, dice, GRAMMAR) for line in BEFORE_RESTORE if dice.random() < 0.5]


def next_lines(dice: random.Random) -> list[str]:
    return story(dice) if dice.random() < STORY_SHARE else [expand("<command>", dice, GRAMMAR)]
