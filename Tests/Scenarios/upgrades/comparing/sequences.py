"""Sequences of everyday commands. They draw from few names and addresses, so that commands meet."""

import random
import re

from comparing.set_up_host import ADDRESSES, DOMAIN, GUESTS, NETWORKS

# <word> in a text stands for one of these. What is listed twice is drawn twice as often.
GRAMMAR = {
    "name": ["nas", "nas", "printer", "tv", "web"],
    "owner": [f"<name>.{DOMAIN}"],
    "address": [*ADDRESSES, GUESTS[102][1]],
    "entry": ["<name>", "<address>"],
    "mac": ["00:00:5e:00:53:01", "00:00:5e:00:53:02"],
    "note": ["cellar", "attic", "nas"],
    "guest": [str(vmid) for vmid in GUESTS],
    "network": [*NETWORKS, NETWORKS[0], "lan"],
    "key": ["one", "two"],
    "data": ["A <address>", "A <address>", "CNAME <owner>.", "TXT <note>", "MX 10 <owner>."],
    "zone": ["office.example", "office.example", f"{DOMAIN} --merge"],
    "detail": ["--name <name>", "--mac <mac>", "--note <note>", "--alias <name>"],
    "setting": ["--gateway 10.0.5.1", "--range 10.0.5.3-10.0.5.5", "--dhcp 10.0.5.2-10.0.5.3"],
    "replace": ["", "", " --replace"],
    "trial": ["", "", "", "", " --dry-run"],
    "form": ["", " --json"],
    "edit": [
        "address add <address> --name <name><replace>",
        "address add <address> --name <name> <detail>",
        "address add <address> <detail>",
        "address add <network> --name <name>",
        "address set <entry> --address <address>",
        "address set <entry> <detail><replace>",
        "address remove <entry>",
        "record add <owner> <data><replace>",
        "record add <owner> TXT <note>",
        "record set <owner> <data><replace>",
        "record remove <owner>",
        "record remove <owner> A",
        "record remove <owner> TXT",
        "record remove <owner> <data>",
        "guest set <guest> --name <name><replace>",
        "guest set <guest> --alias <name><replace>",
        "guest set <guest> --address <address>",
        "guest unset <guest>",
        "guest hide <guest>",
        "guest unhide <guest>",
        f"network add lan {NETWORKS[0]} <setting>",
        "network set <network> <setting>",
        "network remove lan",
    ],
    "claim": [
        "address claim <network> --key <key><form>",
        "address claim <network> --key <key> --print address",
        "address claim <network> --key <key> --address <address><form>",
        "address claim <network> --name <name><form>",
        "address confirm <network> --key <key><form>",
        "address release <network> --key <key><form>",
    ],
    "file": [
        "'<address> <name>'",
        "'<address> <name>' '<address> <name> <name>'",
        "IP,Name,MAC <address>,<name>,<mac> <address>,<name>,",
        "IP,Name,Notes <address>,<name>,<note> <address>,free,",
        "Name,Hostname,IP <name>,<name>,<address> <name>,<name>,<address>",
        "<mixed>",
        "<mixed>",
    ],
    # Lists with the signs of other formats.
    "mixed": [
        "IP,Name,Notes '<address>,<name>,<sign>' <address>,<name>,",
        "'<!-- plan -->' 'See <sign>' '|IP|Name|' '|-|-|' '|<address>|<name>|'",
        "'<address> <name> # <sign>' '<address> <name>'",
        "'# ADDRESS MAC-ADDRESS SERVER' '<address> <mac> <name>'",
        "'IP,Name,Notes,Local DNS Record?' <address>,<name>,,yes <address>,,<note>,no",
        """'[{<lease>, "enabled": false},' '{<lease>}]'""",
    ],
    "sign": ["host x { fixed-address <address>; }", "<opnsense >", "domain-needed", "config host"],
    "lease": ['"hostname": "<name>", "ip-address": "<address>", "hw-address": "<mac>"'],
    "import": [
        "printf '%s\\n' <file> > list; pipamctl address import list<form>",
        "printf '%s\\n' <file> > list; pipamctl address import list<form>",
        "printf '%s\\n' <file> > list; pipamctl zone import list --zone <zone><form>",
    ],
    "list": [
        "address list<form>",
        "address list --csv",
        "address export",
        "conflicts --exit-code<form>",
        "guest list<form>",
        "history",
        "network list<form>",
        "network show <network><form>",
        "record list<form>",
        "search <entry><form>",
        "zone list<form>",
    ],
    "command": [
        *["pipamctl <edit><trial><form>"] * 4,
        *["pipamctl <claim>", "<import>", "pipamctl <list>"] * 2,
        "pipamctl undo<form>",
    ],
}
# More rows than any screen has. It makes each later command dear, so it comes last.
LARGE_IMPORT = "seq 101 220 | sed 's/.*/10.0.6.& d&/' > list; pipamctl address import list<form>"
REPETITIONS = 0.2


def expand(text: str, dice: random.Random, grammar: dict[str, list[str]] = GRAMMAR) -> str:
    def drawn(word: re.Match) -> str:
        return expand(dice.choice(grammar[word[1]]), dice, grammar)

    return re.sub(r"<(\w+)>", drawn, text)


def sequence(seed: int, length: int) -> list[str]:
    """Lines of the shell. Some come again, as when a script runs twice."""
    dice, lines = random.Random(seed), []
    while len(lines) < length:
        is_repeated = lines and dice.random() < REPETITIONS
        lines.append(dice.choice(lines) if is_repeated else expand("<command>", dice))
    if seed % 10 == 0:
        ending = [LARGE_IMPORT, *(f"pipamctl {words}" for words in GRAMMAR["list"])]
        lines += [expand(line, dice) for line in ending]
    return lines
