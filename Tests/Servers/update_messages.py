"""Dynamic updates (RFC 2136) and signed questions, made by dnspython."""

import ipaddress
import re

import dns.message
import dns.query
import dns.rcode
import dns.rdatatype
import dns.tsig
import dns.update
from rig.name_server import NameServer

ZONE = 'example.com.'
REVERSE = '0.10.in-addr.arpa.'
ANSWER_SECONDS = 30


def pointer(address: str) -> str:
    """The name of an address's PTR record."""
    return ipaddress.ip_address(address).reverse_pointer + '.'


def key_in(name: str, settings: str) -> dns.tsig.Key:
    """The key in what `pipamctl key add` prints, for whichever client."""
    return dns.tsig.Key(name, re.search(r'[A-Za-z0-9+/]{43}=', settings)[0])


class Sender:
    """Sends messages to one server, signed with the key if there is one."""

    def __init__(self, address: str, key: dns.tsig.Key | None = None, port: int = 53,
                 seconds: float = ANSWER_SECONDS) -> None:
        self.address, self.key, self.port = address, key, port
        self.server = NameServer(address, port, seconds=seconds)

    def message(self, zone: str = ZONE) -> dns.update.UpdateMessage:
        """An update without prerequisites and changes."""
        return dns.update.UpdateMessage(zone, keyring=self.key)

    def exchange(self, message: dns.message.Message, tcp: bool = False) -> dns.message.Message:
        """The answer. That to a signed message has to be signed too."""
        answer = self.server.exchange(message, tcp)
        assert answer.had_tsig or not message.had_tsig, f'not signed: {answer}'
        return answer

    def send(self, message: dns.message.Message, tcp: bool = False) -> str:
        """The response code of the answer."""
        return dns.rcode.to_text(self.exchange(message, tcp).rcode())

    def add(self, name: str, kind: str, data: str, zone: str = ZONE) -> str:
        """Adds one record; returns the response code."""
        message = self.message(zone)
        message.add(name, 60, kind, data)
        return self.send(message)

    def delete(self, name: str, *which: str, zone: str = ZONE) -> str:
        """Deletes a name, a type or a record; returns the response code."""
        message = self.message(zone)
        message.delete(name, *which)
        return self.send(message)

    def data(self, name: str, kind: str) -> list[str]:
        """The data of a record set, in order. A name without a final dot is in ZONE."""
        name = name if name.endswith('.') else f'{name}.{ZONE}'
        answer = self.server.query(name, kind, key=self.key, tcp=True)
        assert answer.had_tsig or not self.key, f'not signed: {answer}'
        return sorted(record.to_text() for records in answer.answer
                      for record in records if records.rdtype == dns.rdatatype.from_text(kind))

    def transfer(self, zone: str = ZONE) -> set[tuple[str, int, str, str]]:
        """Name, TTL, type and data of all records of a zone."""
        return {(records.name.to_text().lower(), records.ttl,
                 dns.rdatatype.to_text(records.rdtype), record.to_text())
                for message in dns.query.xfr(
                    self.address, zone, port=self.port, keyring=self.key, relativize=False,
                    lifetime=self.server.seconds)
                for records in message.answer for record in records}
