"""The option actions_only on the real engine, which PAWL_BIN names."""

import json
import tempfile
import unittest
from pathlib import Path

import pawl


class Plain(pawl.Actor):
    def run(self) -> int:
        return 1


class Quick(Plain, actions_only=True):
    pass


class OneCommit(unittest.TestCase):
    def test_only_the_declared_type_begins_early(self):
        with tempfile.TemporaryDirectory() as directory:
            trace = Path(directory, "trace")
            pawl.connect(f"local:{directory}/data?trace={trace}")
            try:
                pawl.serve(Plain, Quick)
                Quick.ref("q").run()
                Plain.ref("p").run()
            finally:
                pawl.close()
            events = [json.loads(line) for line in trace.read_text().splitlines()]
        self.assertEqual([e.get("at_once", False) for e in events if e["kind"] == "begin"], [True, False])
