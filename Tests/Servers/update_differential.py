"""Sends the same seeded updates to BIND and to the agents, and compares codes and zones."""

import collections
import random

import dns.update
from update_messages import Sender

ZONE = 'compared.example.'
# Names below others, a wildcard, and a name that only the wildcard may answer for.
NAMES = ['a', 'B', 'b', 'c.a', 'd.e', 'e', '*.w', 'x.w']
DATA = {
    'A': ['10.0.70.1', '10.0.70.2', '10.0.70.3'],
    'AAAA': ['fd00::1', 'fd00::2'],
    'CNAME': ['one.example.org.', 'two.example.org.'],
    'TXT': ['"one"', '"One"', '"two" "parts"', '""'],
    'MX': ['10 one.example.org.', '20 one.example.org.'],
    'SRV': ['0 0 443 one.example.org.'],
    'DHCID': ['AAEBY2/AuCccgoJbsaxcQc9TUapptP69lOjxfNuVAA2kjEA='],
}
CODES = {'NOERROR', 'NXDOMAIN', 'YXDOMAIN', 'NXRRSET', 'YXRRSET'}


def fill(message: dns.update.UpdateMessage, seed: int) -> dns.update.UpdateMessage:
    """Adds up to two prerequisites and up to four changes, which follow from the seed."""
    chance = random.Random(seed)

    def record() -> tuple[str, str, str]:
        kind = chance.choice(['A', 'A', 'TXT', *DATA])
        return chance.choice(NAMES), kind, chance.choice(DATA[kind])
    # No two messages are equal, since pipam answers a repeat as it answered the first.
    message.absent(f'unused{seed}')
    for _ in range(chance.choice([0, 0, 1, 1, 2])):
        if chance.random() < 0.5:
            message.present(*record()[:chance.randint(1, 3)])
        else:
            message.absent(*record()[:chance.randint(1, 2)])
    for _ in range(chance.randint(0, 4)):
        name, kind, data = record()
        if chance.random() < 0.6:
            message.add(name, chance.choice([0, 60, 60, 300]), kind, data)
        else:
            message.delete(*(name, kind, data)[:chance.randint(1, 3)])
    return message


def content(server: Sender) -> set[tuple[str, int, str, str]]:
    """The zone without the records of the name servers."""
    return {record for record in server.transfer(ZONE) if record[0] not in (ZONE, 'ns.' + ZONE)}


def with_placeholders(records: set[tuple[str, int, str, str]]) -> set[tuple[str, int, str, str]]:
    """BIND's records, and those by which pipam keeps wildcards from wpad and isatap."""
    bases = {name[2:] for name, *_ in records if name.startswith('*.')}
    return records | {(f'{label}.{base}', 60, 'PTR', 'reserved.invalid.')
                      for base in bases for label in ('wpad', 'isatap')}


def compare(bind: Sender, hosts: list[Sender], count: int) -> None:
    """Sends each update to BIND and to the next host, and compares after each."""
    codes = collections.Counter()
    for seed in range(count):
        host, is_tcp = hosts[seed % len(hosts)], seed % 2 == 0
        message = fill(host.message(ZONE), seed)
        theirs, ours = bind.send(fill(bind.message(ZONE), seed), is_tcp), host.send(message, is_tcp)
        assert ours == theirs, f'seed {seed}: {ours}, but {theirs} from BIND: {message}'
        codes[ours] += 1
        theirs, ours = with_placeholders(content(bind)), content(host)
        assert ours == theirs, (
            f'seed {seed}: only pipam has {ours - theirs}, only BIND {theirs - ours}: {message}')
    assert set(codes) == CODES, codes
