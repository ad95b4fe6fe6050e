"""The installed package beside the usual tools of Python. DATABASE_URL names a PostgreSQL with Pawl's tables.

Each program is a process of its own, since it installs a tracker or gets a signal.
"""

import json
import os
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAMS = Path(__file__).with_name("programs.py")


class Tools(unittest.TestCase):
    def start(self, *arguments):
        data = tempfile.TemporaryDirectory()
        self.addCleanup(data.cleanup)
        env = os.environ | {"PAWL_ENGINE": f"local:{data.name}?durability=process"}
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        process = subprocess.Popen([sys.executable, "-u", PROGRAMS, *arguments], env=env, text=True, **pipes)
        self.addCleanup(process.kill)
        return process

    def result(self, process):
        out, self.stderr = process.communicate(timeout=300)
        self.assertTrue(out, self.stderr)
        return json.loads(out.splitlines()[-1])

    def test_fastapi_answers_while_a_plain_action_blocks(self):
        self.assertEqual(self.result(self.start("fastapi")), {"during": "ok", "result": "parsed"})

    def test_an_async_workflow_uses_an_ordinary_sessionmaker(self):
        self.assertEqual(self.result(self.start("sessionmaker")), {"before": 1, "after_undo": 0})

    def test_the_outbox_refuses_a_row_that_no_rollback_would_take_back(self):
        self.assertEqual(self.result(self.start("outbox")), {"refused": True, "rows": 1})

    @unittest.skipIf(sys.platform == "win32", "Windows has no such signal")
    def test_ctrl_c_ends_a_loop_at_its_next_save(self):
        process = self.start("interrupted")
        self.assertEqual(process.stdout.readline(), "copying\n")
        process.send_signal(signal.SIGINT)
        self.assertEqual(self.result(process), "the save has raised")

    def test_sentry_gets_the_line_the_run_and_the_step(self):
        raised, parked = self.result(self.start("sentry"))
        self.assertEqual(raised["line"], 'return document["title"]')
        self.assertRegex(raised["message"], '^the action "parse" of ingest/doc-17 raised an exception')
        self.assertEqual((raised["pawl"]["actor"], raised["pawl"]["action"]), ("ingest/doc-17", "parse"))
        self.assertRegex(parked["message"], "parked.* actor=ingest/doc-17 .*KeyError")

    def test_a_retry_and_a_replay_that_differs_reach_logging(self):
        retry, differs = self.result(self.start("logging"))
        self.assertRegex(retry, "^WARNING an action failed, and will be retried: actor=ingest/doc-17 .*action=fetch ")
        self.assertRegex(differs, "actor=ingest/doc-17 .*fetch")
        self.assertEqual(self.stderr, "")

    def test_a_busy_server_is_asked_again_after_its_retry_after(self):
        waits = self.result(self.start("busy"))
        self.assertEqual(len(waits), 11)
        for case, hours in waits.items():
            self.assertEqual(hours, 0 if case == "without the header" else 2, case)


if __name__ == "__main__":
    unittest.main()
