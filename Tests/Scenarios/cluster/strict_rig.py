#!/usr/bin/env python3
"""The rig takes no error of real agents for an answer, and its barrier holds what it promises."""

import signal
import unittest
from unittest import mock

from children import free_port
from page_lab import PROGRAMS, Lab, container
from rig import barrier
from rig.barrier import settled
from rig.commands import run_command
from rig.control import Control
from rig.errors import Broken, NoAnswer, NotSent, Refused, WaitTimedOut
from rig.name_server import NameServer
from rig.waiting import wait

SETTINGS = '[mapping."lab.example"]\nnetworks = ["10.0.5.0/24"]\n'
GUESTS = [container(100, "web", "10.0.5.10/24")]
ABSENT = ("zone", "show", "absent.example")


class RigTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.nodes = cls.enterClassContext(Lab(GUESTS, SETTINGS, count=3)).nodes
        cls.node = cls.nodes[0]
        wait("the guest", lambda: cls.node.dns.resolve("web.lab.example"))

    def with_role(self, role):
        def find():
            return [node for node in self.nodes if node.get("/v1/cluster")["role"] == role]

        return wait(f"a {role}", find)[0]

    def test_an_error_is_raised(self):
        self.assertRaises(Refused, self.node.ctl, *ABSENT)
        self.assertRaises(Refused, self.node.ask, *ABSENT)
        self.assertRaises(Refused, self.node.get, "/v1/zones/absent.example")
        self.assertRaises(Refused, self.node.dns.resolve, "absent.example")
        self.assertEqual(self.node.dns.resolve("absent.lab.example"), [])

    def test_silence_is_raised(self):
        nobody = Control(self.node.directory / "nobody", PROGRAMS / "pipamctl")
        self.assertRaises(Refused, nobody.ask, "status")
        self.assertRaises(NotSent, nobody.get, "/v1/status")
        self.assertRaises(NoAnswer, NameServer("127.0.0.1", free_port()).resolve, "lab.example")

    def test_an_expected_refusal_needs_its_reason(self):
        self.node.ctl(*ABSENT, refused="no zone absent.example")
        self.assertRaises(Refused, self.node.ctl, *ABSENT, refused="no quorum")
        self.assertRaises(AssertionError, self.node.ctl, *ABSENT, status=1)
        self.assertRaises(AssertionError, self.node.ctl, "zone", "list", refused="lab.example")
        path = "/v1/zones/absent.example"
        self.node.get(path, refused=(404, "no zone"))
        self.assertRaises(Refused, self.node.get, path, refused=(404, "no quorum"))
        self.assertRaises(AssertionError, self.node.get, "/v1/zones", refused=(404, "zones"))

    def test_a_lasting_error_fails_a_wait_without_a_retry(self):
        with self.assertRaisesRegex(TimeoutError, "no zone absent.example") as caught:
            wait("the zone", lambda: self.node.ask(*ABSENT), 0)
        self.assertNotIsInstance(caught.exception, WaitTimedOut)

    def test_a_crash_or_a_typo_ends_a_wait(self):
        for command in (["sh", "-c", "kill -KILL $$"], self.node.command("status", "--typo")):
            self.assertRaises(Broken, wait, "it", lambda line=command: run_command(line), 5)

    def test_after_the_barrier_a_member_that_was_behind_serves_the_edit(self):
        leader, late = self.with_role("leader"), self.with_role("follower")
        late.kill_agent()
        leader.ctl("record", "add", "new.lab.example", "A", "10.0.5.77")
        settled(self.nodes)
        late.start_agent()
        settled(self.nodes)
        self.assertEqual(late.dns.resolve("new.lab.example"), ["10.0.5.77"])

    def test_a_member_that_ended_by_itself_is_not_settled(self):
        late = self.with_role("follower")
        late.agent.send_signal(signal.SIGKILL)
        self.assertRaises(WaitTimedOut, settled, [late], 0)
        late.kill_agent()
        late.start_agent()
        settled(self.nodes)

    def test_an_outdated_zone_is_not_settled(self):
        zones = {one["name"]: one["serial"] for one in self.node.get("/v1/zones")["zones"]}
        self.node.ctl("record", "add", "later.lab.example", "TXT", "later")
        with mock.patch.object(barrier.NameServer, "serial", lambda _, zone: zones[zone]):
            self.assertRaisesRegex(WaitTimedOut, "is served at", settled, [self.node], 0)


if __name__ == "__main__":
    unittest.main()
