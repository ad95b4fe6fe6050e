"""A step owns the actions that it has begun. On the real engine, which PAWL_BIN names."""

import asyncio
import contextlib
import contextvars
import inspect
import os
import subprocess
import sys
import tempfile
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

import pawl
from pawl import act, undo
from pawl._wire.errors import InDoubt
from pawl.testing import explore

scripts, books = [], []
pool = ThreadPoolExecutor(2)


class OutOfStock(pawl.Failure):
    pass


class Purchase(pawl.Actor):
    """Runs functions of the test as its methods."""

    def run(self, index: int):
        return scripts[index](self)

    async def arun(self, index: int):
        return await scripts[index](self)

    def refund(self):
        books.append(f"refund {self.id}")

    def ping(self):
        pass


def begin(script, id="a"):
    scripts.append(script)
    order = Purchase.ref(id)
    return pawl.start(order.arun if inspect.iscoroutinefunction(script) else order.run, len(scripts) - 1)


def inside(script, id="a"):
    """Returns the outcome of a script, after the undos."""
    scripts.append(script)
    order = Purchase.ref(id)
    method = order.arun if inspect.iscoroutinefunction(script) else order.run
    try:
        return asyncio.run(call(method, len(scripts) - 1))
    except (pawl.PawlException, InDoubt) as e:
        return e
    finally:
        order.ping()


async def call(method, index):
    return await pawl.call(method, index)


def round_trips():
    """Lets the engine take all that this process has sent."""
    with pawl.outside():
        for _ in range(3):
            Purchase.ref("other").ping()


def throw(e):
    raise e


class Speaker:
    """An action that returns the text so far when it is stopped, in the first attempt."""

    def __init__(self):
        self.speaking = asyncio.Event()

    async def __call__(self, key):
        if pawl.current().attempt > 1:
            return "whole"
        self.speaking.set()
        with contextlib.suppress(asyncio.CancelledError):
            await asyncio.Event().wait()
        return "half"


class Steps(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        data = tempfile.TemporaryDirectory()
        cls.addClassCleanup(data.cleanup)
        cls.addClassCleanup(pawl.close)
        pawl.connect(f"local:{data.name}?durability=process")
        pawl.serve(Purchase)

    def setUp(self):
        books.clear()

    def test_a_refund_follows_the_charge_that_was_open_when_its_method_failed(self):
        charging, refused = threading.Event(), threading.Event()

        def charge(key):
            charging.set()
            refused.wait()
            round_trips()
            books.append("charge")

        def reserve(key):
            charging.wait()
            raise OutOfStock

        async def gathered(order):
            try:
                await asyncio.gather(
                    act(order, "charge", lambda key: asyncio.to_thread(charge, key), undo(order.refund)),
                    act(order, "reserve", lambda key: asyncio.to_thread(reserve, key)),
                )
            finally:
                refused.set()

        def pooled(order):
            pool.submit(lambda: act(order, "charge", charge, undo(order.refund)))
            try:
                act(order, "reserve", reserve)
            finally:
                refused.set()

        for script in gathered, pooled:
            self.assertIsInstance(inside(script), OutOfStock)
            self.assertEqual(books, ["charge", "refund a"])
            for state in books, charging, refused:
                state.clear()

    def test_with_a_death_at_every_point_no_charge_stays_and_none_follows_its_refund(self):
        async def charge(key):
            await asyncio.sleep(0)
            books.append("charge")

        async def script(order):
            reserve = act(order, "reserve", lambda key: throw(OutOfStock()))
            await asyncio.gather(act(order, "charge", charge, undo(order.refund)), reserve)

        def scenario():
            books.clear()
            self.assertTrue(isinstance(e := inside(script), OutOfStock) or pawl.outcome_unknown(e))
            self.assertRegex(",".join(books), "^(charge,)*(refund a,?)+$")

        explore([Purchase], scenario, failures=1)

    def test_only_a_cancel_of_the_invocation_keeps_the_text_so_far(self):
        async def fails(order):
            reply = Speaker()

            async def busy():
                if pawl.current().attempt == 1:
                    await reply.speaking.wait()
                    raise pawl.Retry("busy", after=0)

            return (await asyncio.gather(act(order, "reply", reply), busy()))[0]

        async def times_out(order):
            reply = Speaker()
            work = asyncio.ensure_future(act(order, "reply", reply))
            if pawl.current().attempt == 1:
                await reply.speaking.wait()
                with contextlib.suppress(asyncio.TimeoutError):
                    await asyncio.wait_for(work, 0.001)
                raise pawl.Retry("late", after=0)
            return await work

        self.assertEqual([inside(fails), inside(times_out)], ["whole", "whole"])

    def test_the_end_of_the_event_loop_records_no_text(self):
        program = """if True:
            import asyncio, contextlib, sys, pawl
            class Chat(pawl.Actor):
                async def think(self) -> str:
                    async def reply(key):
                        speaking.set()
                        with contextlib.suppress(asyncio.CancelledError):
                            await asyncio.sleep(3600 * (sys.argv[1] == "stop"))
                            return "whole"
                        return "half"
                    return await pawl.act(self, "reply", reply)
            async def main():
                pawl.serve(Chat)
                turn = await pawl.start(Chat.ref("a").think, key="k")
                if sys.argv[1] == "stop":
                    await speaking.wait()
                    asyncio.get_running_loop().run_in_executor(None, pawl.close, 0.5)
                else:
                    print(await turn.aresult())
            speaking = asyncio.Event()
            asyncio.run(main())"""
        with tempfile.TemporaryDirectory() as data:
            for how in "stop", "finish":
                command, env = [sys.executable, "-c", program, how], os.environ | {"PAWL_ENGINE": data}
                done = subprocess.run(command, env=env, capture_output=True, text=True, check=True)
        self.assertEqual(done.stdout, "whole\n")

    def test_a_method_that_returns_ends_after_its_running_tries_and_begins_no_further_one(self):
        scarce = pawl.Limit("scarce", rate=1, per=3600)

        async def script(order):
            begun, failed, returned = asyncio.Event(), asyncio.Event(), asyncio.Event()

            async def slow(key):
                begun.set()
                await returned.wait()
                await asyncio.to_thread(round_trips)
                books.append(f"slow, cancelled: {pawl.cancelled()}")

            async def chain():
                await act(order, "slow", slow, undo(order.refund))
                await act(order, "next", lambda key: books.append("next"))

            def down(key):
                failed.set()
                raise pawl.Retry("503", after=3600)

            await act(order, "spend", len, scarce)
            work = chain(), act(order, "down", down), act(order, "limited", books.append, scarce)
            asyncio.gather(*work, return_exceptions=True)
            await asyncio.gather(begun.wait(), failed.wait())
            returned.set()
            return "first"

        self.assertEqual((inside(script), books), ("first", ["slow, cancelled: False"]))

    def test_no_try_begins_for_which_an_earlier_attempt_was_waiting(self):
        async def script(order):
            down = asyncio.ensure_future(act(order, "down", lambda key: throw(pawl.Retry("503", after=3600))))
            down.add_done_callback(lambda task: task.cancelled() or task.exception())
            return await act(order, "up", lambda key: "quote")

        def scenario():
            began = pawl.now()
            self.assertEqual(begin(script).result(), "quote")
            self.assertLess((pawl.now() - began).total_seconds(), 60)

        explore([Purchase], scenario, failures=1)

    def test_a_task_that_a_method_leaves_behind_performs_its_action(self):
        async def script(order):
            order._task = asyncio.create_task(act(order, "mail", lambda key: books.append("mail")))

        self.assertEqual((inside(script), books), (None, ["mail"]))

    def behind_shared_worker(self, charge):
        """Runs a charge of the second order in the context of the first, which then fails."""
        contexts, begun, charged = [], threading.Event(), threading.Event()

        def first(order):
            contexts.append(contextvars.copy_context())
            begun.set()
            charged.wait()
            raise OutOfStock

        failing = begin(first, "first")
        begun.wait()
        outcome = inside(lambda order: contexts[0].run(charge, order), "second")
        charged.set()
        self.assertRaises(OutOfStock, failing.result)
        Purchase.ref("first").ping()
        return outcome

    def test_an_action_that_names_its_actor_belongs_to_it_in_any_context(self):
        def charge(order):
            return act(order, "charge", lambda key: pawl.current().actor, undo(order.refund))

        self.assertEqual((self.behind_shared_worker(charge), books), ("Purchase/second", []))
        self.assertEqual(inside(lambda order: pool.submit(charge, order).result()), "Purchase/a")

    def test_an_action_whose_undo_is_of_another_actor_is_refused(self):
        error = self.behind_shared_worker(lambda order: act("charge", books.append, undo(order.refund)))
        self.assertIn("write act(self", str(error))
        self.assertEqual(books, [])

    def test_a_failure_a_retry_and_a_cancel_mean_the_same_in_a_group(self):
        def group(*errors):
            return BaseExceptionGroup("outer", [BaseExceptionGroup("inner", errors)])

        async def in_task_group(order, code):
            async with asyncio.TaskGroup() as tasks:
                tasks.create_task(act(order, "a", code))

        async def refused(order):
            await in_task_group(order, lambda key: throw(OutOfStock()))

        self.assertIsInstance(inside(refused), OutOfStock)
        error = inside(lambda order: act(order, "a", lambda key: throw(group(OutOfStock())), undo(order.refund)))
        self.assertEqual((type(error), books), (OutOfStock, []))
        again = group(OutOfStock(), pawl.Retry("busy", after=0))
        self.assertIs(inside(lambda _: pawl.current().attempt > 1 or throw(again)), True)
        policy = pawl.backoff(first=0.001, on=KeyError)
        for error in again, group(KeyError()), group(asyncio.CancelledError()):
            errors = [error]
            code = lambda key, errors=errors: throw(errors.pop()) if errors else "second"
            self.assertEqual(inside(lambda order, code=code: act(order, "a", code, policy)), "second")

        begun = threading.Event()

        async def waits(order):
            await in_task_group(order, lambda key: begun.set() or asyncio.Event().wait())

        started = begin(waits)
        begun.wait()
        started.cancel()
        with self.assertRaises(pawl.PawlError) as caught:
            started.result()
        self.assertEqual(caught.exception.code, "canceled")

    def test_a_stray_cancelled_error_is_a_failed_try(self):
        async def stray(key):
            books.append("try")
            raise asyncio.CancelledError

        async def script(order):
            await act(order, "a", stray, pawl.backoff(attempts=2, first=0.001))

        self.assertIn("after try 2", str(inside(script)))
        self.assertEqual(books, ["try", "try"])

    def test_a_misuse_is_logged_even_if_its_error_is_swallowed(self):
        def script(order):
            pool.submit(pawl.defer, order.ping).exception()
            for name, code in ("twice", len), ("twice", len), ("model", lambda key: act(order, "tool", len)):
                with contextlib.suppress(pawl.PawlError):
                    act(order, name, code)

        pawl._running.misuse._logged.clear()
        with self.assertLogs("pawl") as logs:
            self.assertEqual(inside(script, "misuse").code, "parked")
        self.assertRegex(str(logs.output), 'defer works only in a method.*"twice" twice.*inside the action "model"')

    def test_later_needs_a_time(self):
        self.assertIn("later needs a delay", str(inside(lambda order: pawl.later(None, order.ping))))
