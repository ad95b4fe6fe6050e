import json
import unittest
from pathlib import Path

from pawl._values.sqlstate import class_of

CASES = Path(__file__).resolve().parents[3] / "internal/rules/sqlstate/testdata/classes.json"


class DriverError(Exception):
    def __init__(self, severity: str, sqlstate: str) -> None:
        self.severity, self.sqlstate = severity, sqlstate


class SqlStates(unittest.TestCase):
    def test_have_the_classes_that_the_engine_gives_them(self) -> None:
        for want, entries in json.loads(CASES.read_text(encoding="utf-8")).items():
            for entry in entries:
                with self.subTest(entry):
                    wrapped = RuntimeError("wrapped")
                    wrapped.__cause__ = DriverError(*entry.split())
                    self.assertEqual(class_of(wrapped), want)
