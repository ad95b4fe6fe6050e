"""This process replaces an old one, which drains while one of its actions is slow."""

import os
import subprocess
import sys
import threading
import unittest

import pawl
import replica
from program import Program
from replica import gate

PATIENCE = 120  # seconds


def note_lines(output) -> None:
    for line in output:
        replica.note(line.strip())


@unittest.skipIf(sys.platform == "win32", "Windows has no SIGTERM")
class Drain(Program):
    def spawn(self, *command, **options):
        process = subprocess.Popen(
            command,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            bufsize=1,
            **options,
        )
        self.addCleanup(process.__exit__, None, None, None)
        self.addCleanup(process.kill)
        return process

    def seen(self, *events):
        for event in events:
            self.assertTrue(gate(event).wait(PATIENCE), f"{event} is missing in {replica.events}")

    def assert_end_here(self, invocations):
        self.assertEqual({invocation.result() for invocation in invocations}, {"new"})

    def test_a_drain_holds_up_only_the_slow_run_and_repeats_no_action(self):
        desk, meter, order, async_order = replica.define()
        engine = f"unix:{self.data}/pawl.sock"
        server = self.spawn(
            os.environ["PAWL_BIN"], "serve", "--data", self.data, "--durability", "process", "--listen="
        )
        next(line for line in server.stdout if "msg=serving" in line)
        old = self.spawn(
            sys.executable, replica.__file__, env={**os.environ, "PAWL_ENGINE": engine, "PAWL_SUSPEND_AFTER": "1h"}
        )
        reader = threading.Thread(target=note_lines, args=[old.stdout])
        reader.start()
        self.seen("ready")
        pawl.connect(engine)
        self.addCleanup(pawl.close, "1ms")
        pawl.serve(desk)
        self.assertEqual(meter.ref("idle").where(), "old")

        def start(who, until):
            return pawl.start((async_order if "async" in who else order).ref(who), until)

        kinds = "calling", "cleaning", "async cleaning", "async branching"
        early, late = ([start(f"{kind} {when}", when) for kind in kinds] for when in ("early", "late"))
        methods = [pawl.start(meter.ref("method").step), pawl.start(meter.ref("async method").async_step)]
        halted = [start("run", "step"), start("async run", "step"), *methods]
        slow = start("slow", "slow")
        calling = [f"{kind} {when}" for kind in kinds for when in ("early", "late")]
        stepping = "slow", "run", "async run", "method", "async method", "async branching early", "async branching late"
        before = [f"first of {who} on old" for who in stepping] + [f"call of {who}" for who in calling]
        self.seen(*before)

        pawl.serve(meter, order, async_order)
        old.terminate()
        self.eventually(lambda: meter.ref("idle").where() == "new")
        print("step", file=old.stdin)
        self.assert_end_here(halted)
        gate("early").set()
        self.assert_end_here(early)
        print("slow", file=old.stdin)
        self.assertEqual(old.wait(PATIENCE), 0)
        reader.join()
        gate("late").set()
        self.assert_end_here([slow, *late])

        after = [f"second of {who} on new" for who in stepping]
        after += [f"last of {who} on new" for who in ("slow", "run", "async run", *calling)]
        self.assertCountEqual(replica.events, ["ready", *before, *after])
        self.assertEqual(self.lines(), [])
