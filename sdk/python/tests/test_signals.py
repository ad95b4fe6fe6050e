"""A terminal and systemd send their signals to the program and to its engine."""

import signal
import subprocess
import sys
import tempfile
import unittest

PROGRAM = """
import os, signal, sys, pawl
number = int(sys.argv[1])
signal.signal(number, lambda *_: None)
class Till(pawl.Actor):
    def count(self) -> None: ...
    def pay(self) -> None:
        print("begins")
        os.killpg(os.getpid(), number)
        for _ in range(100):
            Till.ref("other").count()
        print("ends")
pawl.connect("local:data?durability=process")
pawl.serve(Till)
Till.ref("t").pay()
"""


@unittest.skipIf(sys.platform == "win32", "Windows has no such signals")
class ProcessGroup(unittest.TestCase):
    def test_the_engine_lets_a_running_method_end(self) -> None:
        for number in signal.SIGINT, signal.SIGTERM:
            with self.subTest(number), tempfile.TemporaryDirectory() as folder:
                line = [sys.executable, "-c", PROGRAM, str(number.value)]
                said = subprocess.check_output(line, cwd=folder, text=True, timeout=120, start_new_session=True)
                self.assertEqual(said, "begins\nends\n")
