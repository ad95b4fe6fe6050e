import json
import unittest
from pathlib import Path

from pawl._wire.duration import seconds

CASES = Path(__file__).resolve().parents[3] / "internal/sys/human/testdata/durations.json"


class Durations(unittest.TestCase):
    def test_are_read_as_the_engine_reads_them(self):
        for text, want in json.loads(CASES.read_text(encoding="utf-8")).items():
            with self.subTest(text):
                if want is None:
                    self.assertRaisesRegex(ValueError, "is not a duration", seconds, text)
                else:
                    self.assertEqual(seconds(text), want)
