"""Workflows on real time: new releases under open runs, and the timers, hooks and handlers of Python."""

import asyncio
import contextlib
import os
import queue
import subprocess
import sys
import tempfile
import time
import unittest
from dataclasses import dataclass
from unittest import mock

import pawl
from pawl import act, act_on, receive, workflow
from test_replay import Mailer, Receipt, do, mailer, plain_do, seen, world

PATIENCE = 120

SPINNERS = """
import logging, queue, pawl
halted = queue.Queue()
logging.getLogger("pawl").addFilter(lambda record: "is halted" in record.getMessage() and halted.put(1))

@pawl.workflow
async def spins():
    while True:
        try: await pawl.sleep("nap", "1d")
        except: pass

@pawl.workflow
def spins_plainly():
    while True:
        try: pawl.sleep("nap", "1d")
        except: pass

@pawl.workflow
async def works(): return "not starved"

pawl.serve(spins, spins_plainly, works)
for flow in spins, spins_plainly:
    pawl.start(flow.ref("a"))
    halted.get()
print(pawl.start(works.ref("a")).result())
pawl.close(0.1)
"""


@dataclass
class Renamed:
    amount: int = 0


class OpenRuns(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.engine = f"local:{stack.enter_context(tempfile.TemporaryDirectory())}?durability=process"
        stack.enter_context(mock.patch.dict(os.environ, PAWL_SUSPEND_AFTER="0"))
        stack.callback(pawl.close)
        pawl.connect(self.engine)
        self.suspensions = queue.Queue()
        world.clear()
        seen.clear()

    def release(self, function):
        pawl.close()
        flow = workflow(name="flow")(function)
        pawl.serve(Mailer, flow)
        return flow.ref("1")

    @contextlib.contextmanager
    def suspension(self):
        try:
            yield
        except asyncio.CancelledError:
            self.suspensions.put(None)
            raise

    def pause(self):
        with self.suspension():
            receive("go", bool)

    def upgraded(self, first, second):
        """Runs one release up to its pause, and returns the result of the run under another."""
        pawl.start(self.release(first))
        self.suspensions.get(timeout=PATIENCE)
        ref = self.release(second)
        pawl.offer(ref, "go", True)
        return pawl.attach(ref).result()

    def mailing(self, *names):
        def flow():
            sent = [mailer.send(name) for name in names]
            self.pause()
            return sent

        return flow

    def test_an_added_call_does_not_take_the_record_of_another(self):
        with self.assertRaisesRegex(pawl.PawlError, "nondeterministic replay"):
            self.upgraded(self.mailing("bob"), self.mailing("ann", "bob"))
        self.assertCountEqual(world.values(), ["bob"])

    def test_calls_in_another_order_get_their_own_results(self):
        self.assertEqual(self.upgraded(self.mailing(*"abc"), self.mailing(*"cab")), list("cab"))
        self.assertCountEqual(world.values(), "abc")

    def test_a_patch_is_only_for_the_future(self):
        def second():
            answers = []
            for round_ in (1, 2):
                answers.append(pawl.patched("audit"))
                if round_ == 1:
                    self.pause()
            return answers

        self.assertEqual(self.upgraded(self.mailing(), second), [False, True])

    def test_a_renamed_field_parks_the_run(self):
        def first():
            act("charge", lambda key: Receipt(500), returns=Receipt)
            self.pause()

        def second():
            try:
                act("charge", lambda key: Renamed(500), returns=Renamed)
            finally:
                act_on("refund", plain_do, "refund")

        with self.assertRaisesRegex(pawl.PawlError, r'"charge"\.cents is recorded') as raised:
            self.upgraded(first, second)
        self.assertEqual((raised.exception.code, world), ("parked", {}))

    def test_a_time_out_of_asyncio_comes_in_each_attempt(self):
        async def flow():
            try:
                await asyncio.wait_for(receive("paid", int), 0.2)
            except TimeoutError:
                await act_on("remind", do, "remind")
            with self.suspension():
                return await receive("go", bool)

        self.assertEqual((self.upgraded(flow, flow), list(world.values())), (True, ["remind"]))

    def test_a_run_goes_to_disk_after_its_last_timer_and_job(self):
        async def dawdle():
            await asyncio.sleep(0.1)
            await asyncio.to_thread(time.sleep, 0.1)

        async def flow():
            with self.suspension():
                return await asyncio.gather(receive("go", bool), dawdle())

        self.assertEqual(self.upgraded(flow, flow), [True, None])

    def test_quiet_actions_record_the_clock(self):
        async def flow():
            for _ in range(3):
                await act("slow", lambda key: asyncio.sleep(0.002))
                await act_on("stamp", do, pawl.now().isoformat())
            with self.suspension():
                return await receive("go", bool)

        self.assertEqual((self.upgraded(flow, flow), len(set(world.values()))), (True, 3))

    def test_a_short_wait_keeps_the_run_in_memory(self):
        def upload(folder, key):
            seen.append(os.path.exists(folder))
            if len(seen) == 1:
                raise pawl.Retry("busy", after=2.5)

        def flow():
            with tempfile.TemporaryDirectory() as folder, self.suspension():
                act_on("upload", upload, folder)

        del os.environ["PAWL_SUSPEND_AFTER"]
        self.release(flow)()
        self.assertEqual((seen, self.suspensions.qsize()), ([True, True], 0))

    def test_hooks_see_a_call_once_and_no_error_of_a_suspension(self):
        @contextlib.contextmanager
        def hook(operation):
            yield
            seen.append((operation.kind, operation.name))

        with mock.patch("pawl._running.context._hooks", [hook]):
            self.upgraded(self.mailing("ann"), self.mailing("ann"))
        self.assertEqual(seen.count(("call", "send")), 1)
        self.assertGreater(seen.count(("method", "@workflow")), 1)

    def test_a_loop_that_catches_its_suspension_is_halted(self):
        env = os.environ | {"PAWL_ENGINE": self.engine}
        output = subprocess.check_output([sys.executable, "-c", SPINNERS], env=env, text=True, timeout=PATIENCE)
        self.assertEqual(output, "not starved\n")
