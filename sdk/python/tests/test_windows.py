"""What differs on Windows, played on any system."""

import subprocess
import sys
import tempfile
import unittest


def run(program):
    with tempfile.TemporaryDirectory() as folder:
        line = [sys.executable, "-c", program]
        done = subprocess.run(line, check=False, cwd=folder, capture_output=True, text=True, timeout=120)
    return done.stdout + done.stderr


class Signals(unittest.TestCase):
    def test_ctrl_break_ends_wait_in_order(self):
        said = run("""
import signal, threading, time, pawl
signal.SIGBREAK = getattr(signal, "SIGBREAK", None) or signal.SIGUSR1
class A(pawl.Actor):
    def m(self): pass
def press():
    for _ in range(1000):
        if callable(signal.getsignal(signal.SIGTERM)): break
        time.sleep(0.01)
    signal.raise_signal(signal.SIGBREAK)
pawl.serve(A)
threading.Thread(target=press).start()
pawl.wait()
print("closed")
""")
        self.assertIn("closed", said)

    def test_the_command_waits_for_its_program_after_ctrl_c(self):
        said = run("""
import signal, subprocess, sys, pawl.__main__
def call(_):
    signal.raise_signal(signal.SIGINT)
    print("waited")
signal.signal(signal.SIGINT, signal.default_int_handler)
sys.platform, subprocess.call = "win32", call
pawl.__main__.main()
""")
        self.assertEqual(said, "waited\n")
