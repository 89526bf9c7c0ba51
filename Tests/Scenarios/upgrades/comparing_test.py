#!/usr/bin/env python3
"""The comparison of releases sees what breaks a script, and nothing else."""

import unittest

from comparing.results import differences, promised

TABLE = "NAME  KNOWN FROM  SINCE\nnas   an entry    1 s ago\n"


def between(was: object, now: object, line: str = "pipamctl search nas") -> list[str]:
    results = (promised(line, {"status": 0, "output": output}) for output in (was, now))
    return [str(difference) for difference in differences(*results)]


class Results(unittest.TestCase):
    def test_added_keys_and_new_sentences_are_no_difference(self):
        was, now = {"a": [{"b": 1}], "remedy": "x"}, {"a": [{"b": 1, "c": 2}], "remedy": "y"}
        self.assertEqual(between(was, now), [])
        self.assertEqual(between(f"{TABLE}That is all.\n", TABLE.replace("1 s", "2 s")), [])

    def test_each_field_or_item_is_one_difference(self):
        self.assertEqual(
            between({"a": 1, "b": [{"c": 1}], "d": ["x", "y"]}, {"b": [{"c": 2}], "d": ["y"]}),
            ["output.a: 1 => nothing", "output.b[].c: 1 => 2", 'output.d: "x" => nothing'],
        )

    def test_order_and_repetition_count(self):
        self.assertEqual(between([1, 2], [2, 1]), ["order of output: [1,2] => [2,1]"])
        self.assertEqual(between([1], [1, 1]), ["output: nothing => 1"])

    def test_tables_keep_their_cells_and_columns(self):
        self.assertEqual(
            between(TABLE, TABLE.replace("nas", "-  ")),
            ['output.NAME,KNOWN FROM,SINCE[].NAME: "nas" => "-"'],
        )
        self.assertEqual(len(between(TABLE, TABLE.replace("SINCE", "SINCE    MAKER"))), 1)
        self.assertEqual(len(between("a\n1\n", "a,b\n1,2\n", "pipamctl guest list --csv")), 1)


if __name__ == "__main__":
    unittest.main()
