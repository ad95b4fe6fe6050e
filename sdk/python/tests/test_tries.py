"""A try learns that it is over, a plain function stays off the event loop, and unsafe code is refused."""

import asyncio
import contextlib
import threading

import pawl
from pawl import act, act_on, workflow
from pawl.testing import explore
from program import Program


class Progress(Program):
    def copier(self, policy=None, save=pawl.save_progress):
        """Returns an async workflow whose plain action saves chunks until `self.enough`, and survives each Exception."""
        self.enough, self.ended = threading.Event(), threading.Event()
        self.addCleanup(self.enough.set)

        def copy(key):
            if saved := pawl.saved_progress(int):
                return saved
            try:
                while not self.enough.wait(0.005):
                    self.effects.append("chunk")
                    with contextlib.suppress(Exception):
                        save(len(self.effects))
            finally:
                self.ended.set()

        @workflow
        async def ingest():
            return await act("copy", copy, policy)

        self.deploy(ingest)
        self.run_of_it = pawl.start(ingest.ref("1"))
        self.eventually(lambda: self.effects)
        return ingest

    def test_a_save_ends_the_loop_after_a_cancel(self):
        ingest = self.copier()
        self.run_of_it.cancel()
        self.assertEqual(self.settled(ingest).status, "canceled")
        self.assertTrue(self.ended.is_set())

    def test_the_value_of_the_save_that_raises_is_recorded(self):
        self.copier(pawl.backoff(timeout="200ms", first="1ms"), pawl.commit_progress)
        self.assertEqual(self.run_of_it.result(), len(self.effects))

    def test_a_save_ends_the_loop_when_the_process_has_lost_the_run(self):
        self.copier()
        pawl.close(within="1ms")
        self.assertTrue(self.ended.wait(60))


class PlainFunctions(Program):
    def test_they_run_side_by_side_and_what_they_return_is_awaited(self):
        together = threading.Barrier(40, timeout=60)  # more than the threads of the loop's executor

        async def later(n):
            await asyncio.sleep(0)
            return n

        def fetch(n, key):
            together.wait()
            return later(n) if pawl.workflow_id() == "1" and n % 2 else n

        @workflow
        async def order():
            return await asyncio.gather(*(act_on("fetch", fetch, n) for n in range(40)))

        self.deploy(order)
        self.assertEqual(pawl.start(order.ref("1")).result(), list(range(40)))

    def test_explore_repeats_their_runs(self):
        @workflow
        async def order():
            return await asyncio.gather(*(act_on("echo", lambda n, key: n, n) for n in range(2)))

        report = explore([order], lambda: self.assertEqual(pawl.start(order.ref("1")).result(), [0, 1]), failures=1)
        self.assertTrue(report.complete)

    def test_a_plain_activate_has_no_loop_either(self):
        class Client(pawl.Actor):
            def activate(self):
                self._thread = threading.get_ident()

            async def is_on_loop(self):
                return self._thread == threading.get_ident()

        self.deploy(Client)
        self.assertFalse(asyncio.run(Client.ref("a").is_on_loop()))


class Mistakes(Program):
    def refuses(self, method, text):
        class Till(pawl.Actor):
            total: int = 0
            items: list[int] = []  # noqa: RUF012 - each actor gets a copy
            seats: pawl.Map[str, list[int]]

            def run(till):
                with contextlib.suppress(pawl.PawlError) if "changes" in text else contextlib.nullcontext():
                    method(till)

        self.deploy(Till)
        self.assertRaisesRegex(pawl.PawlError, text, Till.ref("a").run)
        self.assertEqual(self.effects, [])

    def test_an_action_without_its_actor(self):
        self.refuses(lambda _: act_on("charge", self.do, "charge"), "must name its actor")

    def test_an_action_that_assigns_a_field(self):
        self.refuses(
            lambda till: act(till, "add", lambda key: self.do(setattr(till, "total", 1), key)), "changes Till.total"
        )

    def test_an_action_that_changes_a_field_in_place(self):
        self.refuses(lambda till: act(till, "add", lambda key: till.items.append(1)), "changes Till.items")

    def test_a_changed_copy_of_an_entry(self):
        def method(till):
            till.seats["a"] = [1]
            till.seats["a"].append(2)

        self.refuses(method, "is a copy")

    def test_a_question_as_a_condition(self):
        self.refuses(
            lambda till: pawl.ask("ok", bool) and act(till, "pay", lambda key: self.do(1, key)), "as a condition"
        )

    def test_a_call_on_a_thread_that_each_replay_would_repeat(self):
        effects = self.effects

        class Bank(pawl.Actor):
            def pay(self):
                effects.append("paid")

        def pay():
            with contextlib.suppress(asyncio.CancelledError):
                Bank.ref("a").pay()

        def order():
            (thread := threading.Thread(target=pay)).start()
            thread.join()

        order = self.release("v1", order, Bank)
        pawl.start(order.ref("1"))
        run = self.settled(order)
        self.assertRegex(f"{run.status}: {run.why}", "parked: .*a thread without its context")
        self.assertEqual(effects, [])
