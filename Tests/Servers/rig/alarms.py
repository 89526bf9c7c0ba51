"""The problems by which pipam reports a wrong result, or work that stands still."""

from collections.abc import Iterable

from rig.control import Control

CODES = {
    "states_differ",
    "zones_not_served",
    "member_stalled",
    "work_failing",
    "settings_not_in_force",
}


def alarms(hosts: Iterable[Control]) -> list[str]:
    """The messages of these problems. After faults that are over, each is a false alarm."""
    return [
        f"{host}: {problem['message']}"
        for host in hosts
        for problem in host.get("/v1/status")["problems"]
        if problem.get("code") in CODES
    ]
