"""A client sends from a plain function that an event loop has called."""

import asyncio
import gc
import os
import subprocess
import sys
from typing import Any

import pawl
from pawl.testing import advance, explore
from program import Program


class Tally(pawl.Actor):
    count: int = 0

    def add(self) -> None:
        self.count += 1

    def read(self) -> int:
        return self.count


async def collect() -> list[int]:
    return [await pawl.receive("number", int) for _ in range(20)]


SCRIPT = """
import asyncio, os, sys, pawl
@pawl.workflow
def order() -> None: ...
def discards():
    pawl.start(order.ref("discarded"))
    os._exit(0)
def returns():
    return pawl.start(order.ref("returned"))
async def main():
    globals()[sys.argv[1]]()
asyncio.run(main())
"""


class PlainHelpers(Program):
    def setUp(self) -> None:
        super().setUp()
        self.order = self.release("v1", collect, Tally)
        self.ref, self.tally = self.order.ref("1"), Tally.ref("t")

    def under_handler(self, helper: Any) -> Any:
        async def handler() -> Any:
            return helper()

        return asyncio.run(handler())

    def test_each_request_is_sent_when_the_helper_goes_on(self) -> None:
        def helper() -> None:
            pawl.start(self.ref)
            pawl.start(self.order.ref("2"))
            for number in range(20):
                pawl.offer(self.ref, "number", number)
            pawl.cancel_run(self.order.ref("2"))
            pawl.schedule("daily", "1d", self.tally.add)

        self.under_handler(helper)
        self.assertEqual([schedule.name for schedule in pawl.schedules(self.tally)], ["daily"])
        self.assertEqual(pawl.attach(self.ref).result(), list(range(20)))
        self.assertEqual(self.settled(self.order, "canceled").id, "2")

    def test_the_helper_gets_errors_and_values(self) -> None:
        def helper() -> tuple[bool, bool]:
            with self.assertRaises(pawl.PawlError) as caught:
                pawl.pause_schedule("missing", self.tally)
            self.assertEqual(caught.exception.code, "not_found")
            return pawl.start(self.ref).began, bool(pawl.cancel_run(self.order.ref("missing")))

        self.assertEqual(self.under_handler(helper), (True, False))

    def test_a_returned_start_is_awaited_and_counts_once(self) -> None:
        def helper() -> pawl.Invocation[None]:
            return pawl.start(self.tally.add)

        async def handler() -> None:
            for started in await asyncio.gather(helper(), helper(), *[pawl.start(self.tally.add) for _ in range(3)]):
                await started.aresult()

        asyncio.run(handler())
        self.assertEqual((self.tally.read(), self.lines()), (5, []))

    def test_a_returned_start_waits_for_the_await_of_its_variable(self) -> None:
        def place(id: str) -> pawl.Done:
            return pawl.start(self.order.ref(id))

        def helper(id: str) -> pawl.Done:
            return place(id)

        async def handler(id: str, commits: bool) -> None:
            pending = helper(id)
            await pawl.call(self.tally.add)
            self.assertNotIn(id, [run.id for run in await asyncio.to_thread(self.order.runs)])
            if commits:
                await pending

        asyncio.run(handler("committed", True))
        asyncio.run(handler("rolled back", False))
        self.assertRegex(self.logged("start was never awaited").getMessage(), r"test_plain_helpers.py:\d+")
        self.assertEqual([run.id for run in self.order.runs()], ["committed"])

    def test_a_returned_start_that_the_handler_does_not_await_is_sent(self) -> None:
        def helper() -> pawl.Invocation[None]:
            return pawl.start(self.tally.add)

        async def handler() -> int:
            helper()
            kept = helper()
            self.effects.append(kept)
            self.assertTrue(helper().id)
            return await pawl.call(self.tally.read)

        self.assertEqual(asyncio.run(handler()), 3)

    def test_requests_of_several_messages_keep_their_order(self) -> None:
        def steps(key: str) -> list[pawl.Done]:
            return [pawl.cancel_run(self.ref), pawl.start(self.ref, new_run=key)]

        def withdrawn(id: str) -> list[pawl.Done]:
            return [pawl.start(self.order.ref(id)), pawl.cancel_run(self.order.ref(id))]

        async def handler() -> None:
            await pawl.start(self.ref)
            for key in "abcde":
                found, started = [await step for step in steps(key)]
                self.assertTrue(found and started.began)
                self.assertTrue([await step for step in withdrawn(key)][1])

        asyncio.run(handler())

    def test_a_returned_start_leaves_the_loop_free_in_an_outage(self) -> None:
        pawl.close()
        pawl.connect(f"unix:{self.data}/nobody.sock")

        def helper() -> pawl.Done:
            return pawl.start(self.ref)

        async def handler() -> None:
            await asyncio.wait_for(helper(), 0.01)

        self.assertRaises(asyncio.TimeoutError, asyncio.run, handler())

    def test_returned_offers_keep_their_order(self) -> None:
        def helper(number: int) -> pawl.Done:
            return pawl.offer(self.ref, "number", number)

        async def handler() -> None:
            for number in range(0, 20, 2):
                helper(number)
                await pawl.offer(self.ref, "number", number + 1)

        asyncio.run(handler())
        self.assertEqual(pawl.start(self.ref).result(), list(range(20)))

    def test_an_error_that_nobody_awaits_is_logged(self) -> None:
        self.under_handler(lambda: pawl.pause_schedule("missing", self.tally))
        self.assertRegex(self.logged("pause_schedule failed").getMessage(), r"test_plain_helpers.py:\d+")

    def test_a_start_outlasts_its_script(self) -> None:
        for helper in "discards", "returns":
            env = os.environ | {"PAWL_ENGINE": self.data}
            subprocess.run([sys.executable, "-c", SCRIPT, helper], env=env, check=True, timeout=120)
        self.assertEqual(sorted(run.id for run in self.order.runs()), ["discarded", "returned"])

    def test_an_async_function_that_drops_a_start_is_named(self) -> None:
        async def handler() -> int:
            pawl.start(self.ref)
            return sys._getframe().f_lineno - 1

        line = asyncio.run(handler())
        gc.collect()
        (record,) = self.records
        self.assertEqual(record.levelname, "ERROR")
        self.assertIn(f"test_plain_helpers.py:{line}: start was never awaited", record.getMessage())
        self.assertEqual(self.order.runs(), [])

    def test_a_new_run_does_not_block_the_loop_of_the_undo_for_which_it_waits(self) -> None:
        async def handler() -> None:
            undoing, release = asyncio.Event(), asyncio.Event()

            @pawl.undo_function
            async def refund() -> None:
                undoing.set()
                await release.wait()

            @pawl.workflow
            async def trial(fails: bool) -> None:
                await pawl.act("charge", lambda key: self.effects.append(fails), pawl.undo(refund))
                if fails:
                    raise pawl.Failure("no")

            def helper() -> None:
                pawl.start(trial.ref("1"), False, new_run="again")

            pawl.serve(trial, refund)
            await pawl.start(trial.ref("1"), True)
            await undoing.wait()
            helper()
            release.set()
            await asyncio.to_thread(self.eventually, lambda: self.effects == [True, False])

        asyncio.run(handler())

    def test_an_async_scenario_sends_too(self) -> None:
        def helper() -> None:
            pawl.start(self.tally.add)

        async def scenario() -> None:
            helper()
            await advance()
            self.assertEqual(await pawl.call(self.tally.read), 1)

        self.assertGreater(explore([Tally], scenario, failures=1).runs, 1)
