"""The one way to ask DNS. Neither silence nor an error counts as an empty answer."""

import concurrent.futures
import ctypes
import ipaddress
import socket
from dataclasses import dataclass

import dns.exception
import dns.flags
import dns.inet
import dns.message
import dns.query
import dns.rcode
import dns.tsig

from rig.errors import NoAnswer, Refused

NAMESPACES = "/run/netns"


@dataclass(frozen=True)
class NameServer:
    address: str
    port: int = 53
    # The network namespace, and the address in it, from which to ask.
    namespace: str | None = None
    source: str | None = None
    # How long an answer may take, and how often to send: a busy machine drops some datagrams.
    seconds: float = 5
    tries: int = 1

    def resolve(self, name: str, kind: str = "A", **options) -> list[str]:
        """The data of the answer, as `dig +short` has it, with each record set sorted."""
        sets = self.query(name, kind, **options).answer
        return [data for records in sets for data in sorted(one.to_text() for one in records)]

    def reverse(self, address: str) -> list[str]:
        return self.resolve(ipaddress.ip_address(address).reverse_pointer, "PTR")

    def serial(self, zone: str) -> int:
        return self.query(zone, "SOA").answer[0][0].serial

    def query(
        self,
        name: str,
        kind: str = "A",
        refused: str = "",
        dnssec: bool = False,
        key: dns.tsig.Key | None = None,
        tcp: bool = False,
    ) -> dns.message.Message:
        """The answer, whose response code has to be NOERROR or NXDOMAIN, or else `refused`."""
        question = dns.message.make_query(name, kind, use_edns=0, want_dnssec=dnssec)
        # As dig does, so that a resolver says whether it has validated the answer.
        question.flags |= dns.flags.AD
        if key:
            question.use_tsig(key)
        answer = self.exchange(question, tcp)
        code = dns.rcode.to_text(answer.rcode())
        if code not in ([refused] if refused else ["NOERROR", "NXDOMAIN"]):
            raise Refused(f"{name} {kind} at {self.address}, port {self.port}", code)
        return answer

    def exchange(self, message: dns.message.Message, tcp: bool = False) -> dns.message.Message:
        """Any answer, for a test that judges the response code by itself."""
        if not self.namespace:
            return self._send(message, tcp)
        # A thread cannot easily return from a namespace, so a new one goes there.
        with concurrent.futures.ThreadPoolExecutor(1, initializer=self._enter) as thread:
            return thread.submit(self._send, message, tcp).result()

    def _enter(self) -> None:
        with open(f"{NAMESPACES}/{self.namespace}") as namespace:
            assert ctypes.CDLL(None).setns(namespace.fileno(), 0) == 0, self.namespace

    def _send(self, message: dns.message.Message, tcp: bool) -> dns.message.Message:
        for _ in range(self.tries):
            try:
                return self._over_tcp(message) if tcp else self._over_udp(message)
            except dns.tsig.PeerError as error:
                raise Refused(f"the key at {self.address}", type(error).__name__) from error
            except (OSError, EOFError, dns.exception.Timeout) as error:
                failure = error
        raise NoAnswer(f"{self.address}, port {self.port}: {failure!r}") from failure

    def _over_tcp(self, message: dns.message.Message) -> dns.message.Message:
        return dns.query.tcp(message, self.address, self.seconds, self.port, self.source)

    def _over_udp(self, message: dns.message.Message) -> dns.message.Message:
        with socket.socket(dns.inet.af_for_address(self.address), socket.SOCK_DGRAM) as channel:
            channel.setblocking(False)
            channel.bind((self.source or "", 0))
            # Only a connected socket learns at once that the port is closed.
            channel.connect((self.address, self.port))
            answer = dns.query.udp(message, self.address, self.seconds, self.port, sock=channel)
        return self._over_tcp(message) if answer.flags & dns.flags.TC else answer
