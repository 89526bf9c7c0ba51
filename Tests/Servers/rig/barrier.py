"""The one barrier between a change and the checks of it."""

import functools
from collections.abc import Iterable

import dns.serial

from rig.control import Control
from rig.errors import NotYet
from rig.name_server import NameServer
from rig.waiting import DEADLINE, wait


def settled(members: Iterable[Control], seconds: float = DEADLINE) -> None:
    """Waits until every running member has applied the leader's commit index, and serves the zones
    of that index, with their signatures. That needs a majority.

    It knows nothing of what is not in the log yet, such as a guest that nobody has seen, nor of
    providers and secondaries.
    """
    running = [member for member in members if member.is_running]
    assert running, "no member runs"
    for member in running:
        wait(f"{member.control_socket} is settled", functools.partial(is_settled, member), seconds)


def is_settled(member: Control) -> bool:
    # Before it answers this, a member asks the leader for its commit index, and applies that.
    zones = member.get("/v1/zones?stale=false")["zones"]
    if unsigned := [one["zone"] for one in member.get("/v1/signing")["zones"] if one["waiting"]]:
        raise NotYet(f"changes of {unsigned} are not signed")
    if server := name_server_of(member):
        for zone in zones:
            if dns.serial.Serial(served := server.serial(zone["name"])) < zone["serial"]:
                raise NotYet(f"{zone['name']} is served at {served}, and is at {zone['serial']}")
    return True


def name_server_of(member: Control) -> NameServer | None:
    """None if it is switched off."""
    status = member.get("/v1/status").get("name_server")
    if status is None:
        return None
    if not status["endpoints"]:
        raise NotYet(f"the name server does not listen: {status}")
    address, _, port = status["endpoints"][0].rpartition(":")
    address = {"0.0.0.0": "127.0.0.1", "[::]": "::1"}.get(address, address.strip("[]"))
    return NameServer(address, int(port), member.namespace)
