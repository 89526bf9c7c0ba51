"""The runner hides nothing: made-up scenarios fail, are repeated and are cleared up."""

import contextlib
import io
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

import ledger
import main
import parts
import report
import schedule
from expectations import says
from processes import children, finish
from progress import Progress
from scenarios import SCENARIOS, SCRIPTS, shell
from suites import SUITES, TARGETS

sys.path.append(str(parts.ROOT / "Tests/Servers"))
from rig.errors import WaitTimedOut  # noqa: E402
from rig.waiting import wait  # noqa: E402


class RunnerTests(unittest.TestCase):
    def setUp(self):
        parts.LOGS = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.dict(os.environ, PIPAM_NO_RETRIES=""))

    def run_one(self, line, **fields):
        (outcome,) = schedule.run([], [shell("one", line, (), **fields)], 1)
        return outcome.has_passed, report.log_text(outcome)

    def test_a_failure_is_not_repeated_and_keeps_the_logs(self):
        has_passed, log = self.run_one("echo try; echo why > $TMPDIR/agent.log; exit 1")
        self.assertEqual((has_passed, log.count("try")), (False, 1))
        self.assertIn("agent.log: why", log)

    def test_the_verdict_says_why(self):
        line = "seq 100; echo the cause; seq -f 'ok case %g' 100; exit 1"
        outcomes = list(schedule.run([], [shell("one", line, ())], 1))
        with contextlib.redirect_stdout(io.StringIO()) as output:
            self.assertFalse(report.print_verdict(outcomes, 1))
        self.assertIn("    the cause", output.getvalue().splitlines()[-5:])

    def test_a_wait_is_repeated_once(self):
        has_passed, log = self.run_one("echo try; exit 75")
        self.assertEqual((has_passed, log.count("try")), (False, 2))

    def test_a_repetition_names_the_wait(self):
        log = self.run_one("echo 'rig.errors.WaitTimedOut: a leader: not within 9 s'; exit 75")[1]
        self.assertIn(f"{parts.REPEATED}one: a leader: not within 9 s\n", log)

    def test_a_hunt_runs_a_part_so_often_and_retries_none(self):
        racy = shell("racy", "echo try; ! mkdir $TMPDIR/tried || exit 75", ())
        with mock.patch.object(main, "PARTS", [racy]), contextlib.redirect_stdout(io.StringIO()):
            self.assertTrue(main.main(["check", "racy"]))
            self.assertFalse(main.main(["check", "racy", "--repeat", "3"]))
        tries = [log.read_text().count("try") for log in parts.LOGS.glob("racy-run*")]
        self.assertEqual(tries, [1, 1, 1])

    def test_without_a_terminal_each_minute_has_a_line(self):
        building = schedule.Phase("tests", "compiling", ("true",))
        parts.log_of("tests").write_text("[1/9] Compiling Records\n[2/9] Compiling Zones\n")
        progress = Progress(now=iter(range(151)).__next__)
        with contextlib.redirect_stderr(io.StringIO()) as output:
            for _ in range(150):
                progress.show([(building, 0)])
        lines = [f"...     compiling {minute}:00 [2/9] Compiling Zones" for minute in (1, 2)]
        self.assertEqual(output.getvalue().splitlines(), lines)

    def test_many_repetitions_fail_the_run(self):
        line = "! mkdir $TMPDIR/tried || exit 75"
        outcomes = list(schedule.run([], [shell(f"slow{n}", line, ()) for n in range(6)], 6))
        with contextlib.redirect_stdout(io.StringIO()):
            self.assertTrue(report.print_verdict(outcomes[:5], 5))
            self.assertFalse(report.print_verdict(outcomes, 6))

    def test_the_output_counts(self):
        self.assertTrue(self.run_one("echo wrong=0", expect=says("wrong=0"))[0])
        self.assertFalse(self.run_one("echo wrong=1", expect=says("wrong=0"))[0])

    def test_temporary_files_go(self):
        has_passed, log = self.run_one("mktemp")
        self.assertTrue(has_passed)
        self.assertFalse(pathlib.Path(log.strip()).parent.exists())

    def test_a_leaked_process_is_named_and_ended(self):
        with self.assertRaisesRegex(parts.Failure, "left running: .*sleep 600"):
            finish(["bash", "-c", "sleep 600 &"], grace=0.5)
        self.assertEqual(children(), [])

    def test_nothing_runs_on_a_failed_build(self):
        broken = schedule.Phase("programs", "building", ("false",))
        outcomes = schedule.run([broken], [shell("one", "true", ("programs",))], 1)
        self.assertEqual([(each.job, each.has_passed) for each in outcomes], [(broken, False)])

    def test_a_failed_assertion_ends_a_wait(self):
        self.assertRaises(AssertionError, wait, "wrong", self.fail, 5)
        self.assertRaises(WaitTimedOut, wait, "not up yet", lambda: open("/nowhere/socket"), 0.1)

    def test_a_skip_is_named_and_fails_where_none_is_allowed(self):
        outcomes = list(schedule.run([], [shell("one", "echo no kernel; exit 77", ())], 1))
        with contextlib.redirect_stdout(io.StringIO()) as output:
            self.assertTrue(report.print_verdict(outcomes, 1))
            self.assertFalse(report.print_verdict(outcomes, 1, allows_skips=False))
        self.assertIn("one: no kernel\nparts: 1, passed: 0, skipped: 1", output.getvalue())

    def test_the_ledger_holds_for_one_build(self):
        ledger.FOLDER = parts.LOGS
        program = parts.LOGS / "tests"
        program.write_text("one build")
        self.assertEqual(ledger.noted(program, "ATests"), set())
        ledger.note(program, "ATests", {"a()"})
        self.assertEqual(ledger.noted(program, "ATests"), {"a()"})
        program.write_text("another build")
        self.assertEqual(ledger.noted(program, "ATests"), set())

    def test_no_suite_is_forgotten(self):
        manifest = (parts.ROOT / "Package.swift").read_text()
        self.assertEqual(sorted(re.findall(r'suite\(\s*"(?:\w+/)?(\w+)"', manifest)), TARGETS)
        in_ci = [suite for suite in SUITES if {"test", "test-system"} & set(suite.tiers)]
        self.assertEqual({suite.tests for suite in in_ci if not suite.is_plain}, set(TARGETS))

    def test_every_slow_test_is_in_the_second_tier(self):
        second = {suite.tests for suite in SUITES if suite.tiers == parts.SYSTEM}
        self.assertLessEqual({test.partition(".")[0] for test in parts.SLOW_TESTS}, second)

    def test_every_script_is_in_a_tier_or_has_its_command_in_the_manual(self):
        listed = {scenario.name.partition("-")[0] for scenario in SCENARIOS}
        manual = (parts.ROOT / "docs/development/TESTING.md").read_text()
        by_hand = re.findall(r"^\| `(\w+)\.py` \|.*`.+`", manual, re.MULTILINE)
        self.assertEqual(SCRIPTS.keys() - listed, set(by_hand))

    def test_only_the_projects_own_files_are_checked(self):
        root = parts.LOGS
        own = [".gitignore", "tools/project-files", "tools/root-entries"]
        for name in ("test.log", "venv/a.py", "tools/a.py.orig", "tools/a.log", "tools/untracked"):
            (root / name).parent.mkdir(exist_ok=True)
            (root / name).touch()
        for name in own:
            shutil.copy(parts.ROOT / name, root / name)

        def listed():
            return subprocess.check_output([root / "tools/project-files"], text=True).split()

        self.assertEqual(listed(), [*own, "tools/untracked"])
        subprocess.run("git init --quiet && git add venv", shell=True, cwd=root, check=True)
        self.assertEqual(listed(), [*own, "tools/untracked", "venv/a.py"])


if __name__ == "__main__":
    unittest.main()
