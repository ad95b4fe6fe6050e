"""The standard error of programs that do not configure their logging."""

import os
import subprocess
import sys
import tempfile
import unittest

WORKFLOWS = """
def wait() -> None:
    pawl.receive("go", bool)
order, refund = pawl.workflow(name="order")(wait), pawl.workflow(name="refund")(wait)
"""


class DefaultOutput(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = directory.name

    def stderr(self, code: str, engine: str = "") -> str:
        command = [sys.executable, "-c", f"import pawl{WORKFLOWS}{code}\npawl.close()"]
        env = os.environ | {"PAWL_ENGINE": engine}
        done = subprocess.run(command, cwd=self.directory, env=env, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stderr

    def test_serving_prints_nothing(self) -> None:
        self.assertEqual(self.stderr("pawl.serve(order); pawl.serve(refund)"), "")

    def test_a_check_creates_no_data_directory(self) -> None:
        for engine in "", "local:my%20data?durability=process":
            printed = self.stderr("assert not pawl.check(order); pawl.rehearse(order)", engine=engine)
            self.assertRegex(printed, "(?s)data does not exist.*replayed 0 runs")
            self.assertEqual(os.listdir(self.directory), [])

    def test_a_check_counts_the_runs_and_misses_a_workflow(self) -> None:
        engine = "local:my%20data?durability=process"
        self.stderr("pawl.serve(order); pawl.start(order.ref('1'))", engine=engine)
        self.assertIn(
            "replayed 1 run\n", self.stderr("assert not pawl.check(order); assert pawl.check(refund)", engine=engine)
        )
